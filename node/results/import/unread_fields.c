/* import/unread_fields.c: accounts for the fields and segments that the other files do not
 * read.  Each is judged irrelevant here, restricts the report, or becomes a remark. */
#include "proto/base.h"

#include "node/results/import/hl7.h"

#define FIELD(number) ((uint64_t)1 << (number))
#define FIELDS(first, last) ((FIELD(last) << 1) - FIELD(first))

/* For each segment, the fields that need no remark: they are read, or hold only numbers,
 * people, places, times, transport or charges.  Senders put anything in OBR-13 (clinical
 * information), so it gets a remark only if it names a specimen fault. */
static const struct {
    const char *segment;
    uint64_t accounted;
} segments[] = {
    /* OBX-20 (site) and OBX-32 (reason for an absent value) become remarks. */
    {"OBX", FIELDS(1, 19) | FIELDS(21, 31) | FIELD(33)},
    /* OBR-39 (collector's comment) becomes a remark. */
    {"OBR", FIELDS(1, 38) | FIELDS(40, 54)},
    /* SPM-22 (quality) and SPM-23 (appropriateness) become remarks. */
    {"SPM", FIELDS(1, 21) | FIELDS(24, 35)}};

/* Segments that are read, or tell of the visit, the insurance, the devices and the transport.
 */
static const char known_segments[] =
    "MSH|SFT|UAC|EVN|PID|PD1|ARV|NK1|PV1|PV2|ROL|PRT|GT1|IN1|IN2|IN3|AL1|DG1|PR1|DB1|ORC|OBR|"
    "TQ1|"
    "TQ2|CTD|CTI|FT1|BLG|OBX|NTE|SPM|SAC|SID|TCD|INV|EQU|TXA|IPC|MRG|DSC|ADD|MSA|QRD|QRF|DSP";

static void
remark(struct message *message, const struct hl7_segment *segment, uint32_t number,
       struct view field, char **note)
{
    char label[24];
    snprintf(label, sizeof label, number == 0 ? "%s" : "%s-%u", segment->name,
             (unsigned)number);
    struct view words = text_trim(hl7_component(&message->d, field, 2));
    bool single = memchr(field.bytes, message->d.repetition, field.count) == NULL;
    char *text = message_text(message, number > 0 && single && words.count > 0 ? words : field);
    if (text[0] != '\0' && !is_placeholder(text_view(text)) && strstr(*note, text) == NULL) {
        add_text(message, note,
                 report_join(message->run->arena,
                             report_text(message->run->arena, text_view(label)), ": ", text));
    }
}

void
unread_fields(struct message *message, const struct hl7_segment *segment, char **note)
{
    uint64_t accounted = 0;
    struct view rest = segment->text, field;
    bool started = false;
    for (size_t i = 0; i < sizeof segments / sizeof *segments; i++) {
        accounted =
            strcmp(segments[i].segment, segment->name) == 0 ? segments[i].accounted : accounted;
    }

    for (uint32_t n = 0;
         !segment->continued && hl7_next_piece(&rest, message->d.field, &started, &field);
         n++) {
        if (n == 0 || field.count == 0) {
            continue;
        }
        bool good = segment->name[0] == 'S' &&
                    text_is_any(hl7_component(&message->d, field, 1), "E|G|A|PR");
        bool fault = n == 13 && strcmp(segment->name, "OBR") == 0 &&
                     text_has_any(field, "标本|样本|specimen") && is_condition(field);
        if (fault || ((n >= 64 || (accounted & FIELD(n)) == 0) && !good)) {
            remark(message, segment, n, field, note);
        }
    }
}

void
unread_order(struct message *message, struct draft *draft, const struct order *order)
{
    const struct order *next =
        order + 1 < message->orders + message->order_count ? order + 1 : NULL;
    uint32_t end = next == NULL || next->obr == NO_SEGMENT ? message->count : next->obr;
    bool laboratory = strcmp(draft->report->kind, "laboratory") == 0;
    char **note = &draft->report->note;
    if (order->obr != NO_SEGMENT) {
        unread_fields(message, &message->segments[order->obr], note);
    }
    if (order->spm != NO_SEGMENT) {
        unread_fields(message, &message->segments[order->spm], note);
    }

    for (uint32_t i = order == message->orders || order->obr == NO_SEGMENT ? 0 : order->obr;
         i < end; i++) {
        const struct hl7_segment *segment = &message->segments[i];
        struct view name = text_view(segment->name),
                    rest = view_from(segment->text,
                                     segment->text.count < 4 ? segment->text.count : 4);
        if (text_is(name, "PID") && order->obr != NO_SEGMENT && i > order->obr &&
            i != order->pid) {
            break;
        }
        if (text_is(name, "SPM") && i != order->spm && order->spm != NO_SEGMENT &&
            (next == NULL || i != next->spm)) {
            /* Remark on a further specimen, because any result may come from it. */
            struct view kind = hl7_field(&message->d, segment, 4);
            remark(message, segment, 4,
                   view_equal(kind, hl7_field(&message->d, &message->segments[order->spm], 4))
                       ? view_from(kind, kind.count)
                       : kind,
                   note);
            remark(message, segment, 24, hl7_field(&message->d, segment, 24), note);
        } else if (text_is(name, "OBX") && message->owner[i] == NO_SEGMENT &&
                   is_condition(segment->text)) {
            /* An OBX that belongs to no order describes the specimen. */
            remark(message, segment, 3, hl7_field(&message->d, segment, 3), note);
            remark(message, segment, 5, hl7_field(&message->d, segment, 5), note);
        } else if (segment->name[0] == 'Z'
                       ? laboratory && (condition_is_mentioned(rest) ||
                                        text_has(rest, "危急") || status_of_title(rest) != '\0')
                       : !text_is_any(name, known_segments)) {
            remark(message, segment, 0, rest, note);
        }
    }
}

bool
unread_restricts(struct message *message, const struct hl7_segment *segment)
{
    if (strcmp(segment->name, "PD1") == 0) {
        return text_is_nocase(hl7_value(&message->d, segment, 12, 1), "Y");
    }
    if (strcmp(segment->name, "PV2") == 0) {
        return text_is_nocase(hl7_value(&message->d, segment, 22, 1), "Y");
    }
    return strcmp(segment->name, "ARV") == 0 &&
           !text_is_any(hl7_value(&message->d, segment, 2, 1), "D") &&
           !text_is_any(hl7_value(&message->d, segment, 3, 1), "NO|N|U|L|M");
}
