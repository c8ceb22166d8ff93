/* import/message.c: texts and places of an HL7 v2 message. */
#include "node/results/import/hl7.h"
#include "node/results/import/markup.h"
#include "proto/text.h"
#include "proto/words.h"

char *
message_text(struct message *m, struct view leaf)
{
    struct hl7_unescape_notes notes = {0};
    leaf = text_trim(leaf);
    if (leaf.count == 0 || hl7_is_null(leaf)) {
        return report_text(m->run->arena, text_view(""));
    }
    size_t n = hl7_unescape(&m->d, m->charset, leaf, m->scratch, &notes);
    if (notes.unknown) {
        import_warn(m->run, (struct place){0}, _("an unknown escape sequence was kept as text"),
                    text_view(""));
    }
    if (notes.switched) {
        import_warn(m->run, (struct place){0}, _("a switch of the character set was dropped"),
                    text_view(""));
    }
    return report_text(m->run->arena, text_trim((struct view){m->scratch, n}));
}

char *
message_sentences(struct message *m, struct view leaf, bool *cut)
{
    static char mark[] = "…（来源系统在此截断）";
    leaf = text_trim(leaf);
    bool ends = m->d.truncation != 0 && leaf.count > 1 &&
                leaf.bytes[leaf.count - 1] == (uint8_t)m->d.truncation;
    *cut = *cut || ends;
    leaf.count -= ends;
    char *text = markup_to_text(m->run, message_text(m, leaf));
    return ends ? report_join(m->run->arena, text, "", mark) : text;
}

char *
message_value(struct message *m, const struct hl7_segment *s, uint32_t n, uint32_t c)
{
    return message_text(m, hl7_value(&m->d, s, n, c));
}

struct place
message_place(const struct hl7_segment *s, uint32_t field)
{
    return (struct place){s->name, s->number, field};
}

const struct hl7_segment *
segment_at(const struct message *m, uint32_t i)
{
    return i == NO_SEGMENT ? NULL : &m->segments[i];
}
