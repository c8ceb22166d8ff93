#include "node/results/publish/link.h"

#include "proto/base.h"

static const char nothing[1];

enum status
link_seal(const struct link_place *place, Hr__Report *report, uint8_t *room)
{
    struct view link = text_view(report->link);
    size_t count = 0;
    report->link = text_lend(nothing);
    report->sealed_link = (ProtobufCBinaryData){0, NULL};
    if (link.count == 0) {
        return STATUS_OK;
    }
    enum status st = record_seal(link, place->record_key, place->network, place->institution,
                                 room, LINK_SEALED_MAX, &count);
    report->sealed_link = (ProtobufCBinaryData){count, room};
    return st;
}

void
link_open(const struct link_place *place, struct pb_arena *memory, Hr__Report *report)
{
    struct view sealed = {report->sealed_link.data, report->sealed_link.len};
    size_t count = 0;
    report->link = text_lend(nothing); /* Ignore any plain-text link in the record. */
    char *text = sealed.count == 0 || sealed.count > LINK_SEALED_MAX
                     ? NULL
                     : pb_take(memory, sealed.count + 1);
    if (text != NULL &&
        record_open_with_patient(sealed, place->record_key, place->network, place->institution,
                                 (uint8_t *)text, sealed.count, &count) == STATUS_OK &&
        text_is_utf8((struct view){(uint8_t *)text, count}, NULL) &&
        memchr(text, '\0', count) == NULL) {
        text[count] = '\0';
        report->link = text;
    }
}
