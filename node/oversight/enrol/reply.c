#include "node/oversight/enrol/reply.h"

#include "crypto/line.h"
#include "proto/base.h"
#include "proto/formats.h"

static const char mark[] = "huren enrolment v1";

const char *
reply_word(enum reply_state state)
{
    static const char *const words[REPLY_STATES] = {"unused",    "waiting",  "admitted",
                                                    "used",      "expired",  "refused",
                                                    "withdrawn", "replaced", "invalid"};
    return words[state];
}

void
reply_write(const struct reply *reply, FILE *out)
{
    fprintf(out, "%s\nstate %s\n", mark, reply_word(reply->state));
    if (reply->note[0] != '\0') {
        fprintf(out, "note %s\n", reply->note);
    }
    for (size_t i = 0; i < reply->document_count; i++) {
        fprintf(out, "document %zu\n", reply->documents[i].count);
        fwrite(reply->documents[i].bytes, 1, reply->documents[i].count, out);
    }
}

enum status
reply_decode(struct view bytes, struct reply *out)
{
    struct view rest = bytes, value;
    uint64_t count;
    *out = (struct reply){.state = REPLY_STATES};
    if (line_take(&rest, &value) != STATUS_OK || !text_is(value, mark)) {
        return format_refusal(bytes, mark);
    }
    if (!line_take_value(&rest, "state", &value)) {
        return STATUS_MALFORMED;
    }

    for (enum reply_state state = 0; state < REPLY_STATES; state++) {
        out->state = text_is(value, reply_word(state)) ? state : out->state;
    }

    if (line_take_value(&rest, "note", &value)) {
        text_show(value, out->note, sizeof out->note);
    }

    while (rest.count > 0) {
        if (out->document_count == REPLY_DOCUMENTS_MAX ||
            !line_take_value(&rest, "document", &value) ||
            line_decimal(value, rest.count, &count) != STATUS_OK) {
            return STATUS_MALFORMED;
        }
        out->documents[out->document_count++] = (struct view){rest.bytes, count};
        rest = view_from(rest, count);
    }
    return out->state == REPLY_STATES ? STATUS_MALFORMED : STATUS_OK;
}
