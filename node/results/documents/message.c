#include "node/results/documents/message.h"

#include "proto/base.h"

#include "proto/hl7/hl7v2.h"
#include "proto/list.h"

static const struct hl7_delimiters delimiters = {
    .field = '|', .component = '^', .repetition = '~', .escape = '\\', .subcomponent = '&'};

static void
put_raw(struct message_writer *writer, const char *text)
{
    list_add_bytes(&writer->text, &writer->count, &writer->room, text, strlen(text));
}

void
message_segment(struct message_writer *writer, const char *name)
{
    if (writer->count > 0) {
        put_raw(writer, "\r");
    }
    put_raw(writer, name);
    writer->field = 0;
    writer->component = 1;
}

void
message_put(struct message_writer *writer, uint32_t field, uint32_t component,
            struct view value)
{
    value = text_trim(value);
    if (value.count == 0) {
        return;
    }
    for (; writer->field < field; writer->field++) {
        put_raw(writer, "|");
        writer->component = 1;
    }
    for (; writer->component < component; writer->component++) {
        put_raw(writer, "^");
    }
    list_grow(&writer->text, &writer->room, writer->count + 5 * value.count, 1);
    writer->count += hl7_escape(&delimiters, value, writer->text + writer->count);
}

void
message_put_text(struct message_writer *writer, uint32_t field, uint32_t component,
                 const char *text)
{
    message_put(writer, field, component, text_view(text == NULL ? "" : text));
}

void
message_repeat(struct message_writer *writer)
{
    put_raw(writer, "~");
    writer->component = 1;
}

void
message_begin(struct message_writer *writer, const char *application, struct view facility,
              const char *aliases, struct view made, struct view id)
{
    message_segment(writer, "MSH|^~\\&");
    writer->field = 2;
    message_put_text(writer, 3, 1, application);
    message_put(writer, 4, 1, facility);
    for (struct view rest = text_view(aliases), line; text_next_line(&rest, &line);) {
        if (writer->field == 4) {
            message_repeat(writer);
        }
        message_put(writer, 4, 2, line);
    }

    message_put(writer, 7, 1, made);
    message_put_text(writer, 9, 1, "ORU");
    message_put_text(writer, 9, 2, "R01");
    message_put(writer, 10, 1, id);
    message_put_text(writer, 11, 1, "P");
    message_put_text(writer, 12, 1, "2.5.1");
    message_put_text(writer, 18, 1, "UNICODE UTF-8");
}
