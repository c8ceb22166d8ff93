/* import/texts.c: texts that are no results: of examinations, and remarks on numbers. */
#include <string.h>

#include "node/core/vocabulary/own_lines.h"
#include "node/results/clinical/referral.h"
#include "node/results/import/hl7.h"
#include "node/results/import/sections.h"
#include "proto/text.h"

void
add_text(struct message *m, char **to, char *more)
{
    report_append(m->run->arena, to, "\n", more);
}

/* The part of the report that a text belongs to: its suffix says so, else its code and name. */
static enum text_part
part_of(const struct observation *o)
{
    bool pathology;
    if (text_is(o->suffix, "IMP")) {
        return PART_IMPRESSION;
    }
    if (text_is(o->suffix, "GDT")) {
        return PART_FINDINGS;
    }
    if (text_is(o->suffix, "ADT")) {
        return PART_ADDENDUM;
    }
    if (text_is(o->suffix, "REC")) {
        return PART_ADVICE;
    }
    return text_part_of(o->code, o->system, o->name, false, &pathology);
}

/* Is this the name of a whole report? */
static bool
is_whole(const struct observation *o)
{
    return text_ends_any(o->name.count > 0 ? o->name : o->code,
                         "报告|报告单|报告书|内容|正文|结果|全文|文本|REPORT|NARRATIVE|TEXT") >
           0;
}

static bool
has_headings(struct view text)
{
    enum text_part part = PART_NONE;
    struct view piece;
    while (part == PART_NONE && section_next(&text, &part, &piece)) {
    }
    return part != PART_NONE;
}

/* Is a text that names no part one about the examination as a whole?  Its name says so, or it
 * has the code of the examination, or headings, or sentences. */
static bool
is_about_service(const struct observation *o, struct view service, struct view text)
{
    enum { SENTENCE_BYTES = 60 };
    if (referral_is_heading(o->name) || referral_is_heading(o->code)) {
        return false;
    }
    return (o->type.count == 0 || text_is_any(o->type, "TX|FT|ST|ED")) &&
           (o->code.count == 0 || view_equal(o->code, service) || is_whole(o) ||
            has_headings(text) || (text.count >= SENTENCE_BYTES && text_has(text, "。")));
}

static void
put_text(struct report_arena *a, struct draft *d, enum text_part part, char *text)
{
    Hr__Report *report = d->report;
    switch (part) {
    case PART_STUDY_UID:
        report->study_uid = text;
        break;
    case PART_OTHER_UID:
        break;
    case PART_IMPRESSION:
        report_append(a, &report->impression, "\n", text);
        break;
    case PART_ADDENDUM:
        if (d->addendum == NULL) {
            d->addendum = report_join(a, report_text(a, text_view(REPORT_ADDENDUM)), "", text);
        } else {
            report_append(a, &d->addendum, "\n", text);
        }
        break;
    case PART_ADVICE:
        report_append(a, &report->note, "\n", text);
        break;
    case PART_NONE:
    case PART_FINDINGS:
        report_append(a, &report->findings, "\n", text);
        break;
    }
}

void
put_sections(struct report_arena *a, struct draft *d, enum text_part part, char *text)
{
    struct view rest = text_view(text), piece, end = {rest.bytes + rest.count, 0};
    if (part == PART_ADDENDUM && section_next(&rest, &part, &piece)) { /* without its heading */
        piece = part == PART_ADDENDUM ? piece : text_view(text);
        piece.count = (size_t)(end.bytes - piece.bytes);
        put_text(a, d, PART_ADDENDUM, report_text(a, piece));
        return;
    }
    if (part != PART_NONE && part != PART_FINDINGS && part != PART_IMPRESSION) {
        put_text(a, d, part, text);
        return;
    }
    while (section_next(&rest, &part, &piece)) {
        if (piece.count > 0) {
            put_text(a, d, part, report_text(a, piece));
        }
    }
    d->part = part;
}

bool
take_text(struct message *m, struct draft *d, const struct observation *o, struct view service)
{
    bool doubtful = false;
    char letter = '\0';
    if (observation_is_number(m, o)) {
        return false;
    }
    enum text_part part = part_of(o);
    char *text = observation_value(m, o, "\n", &doubtful);
    const struct view first_line = {(const uint8_t *)text, strcspn(text, "\n")};
    const bool is_file = own_line_says(first_line, OWN_FILE_NOT_SENT);
    if (!is_file && part == PART_NONE && !is_about_service(o, service, text_view(text))) {
        return false;
    }
    Hr__Item flagged = HR__ITEM__INIT;
    add_flags(m, &flagged, o->flags);
    d->has_critical_text = d->has_critical_text || flagged.critical;
    if (is_file) {
        add_text(m, &d->report->note, text);
        return true;
    }
    const char *word = item_status_word(import_code(m->run, COLUMN_STATUS, o->status), &letter);
    bool goes_on = part == PART_NONE && view_equal(d->part_code, o->code);
    part = part == PART_IMPRESSION && is_whole(o) && has_headings(text_view(text)) ? PART_NONE
                                                                                   : part;
    part = letter == 'B' && part != PART_STUDY_UID && part != PART_OTHER_UID ? PART_ADDENDUM
           : goes_on                                                         ? d->part
                                                                             : part;
    d->part_code = o->code;
    put_sections(m->run->arena, d, part, text);
    if (word != NULL) { /* the status of a text counts as that of its report */
        d->unverified = d->unverified || letter == 'R';
        d->wrong_patient = d->wrong_patient || letter == 'W';
        d->text_status = letter;
    }
    return true;
}

bool
is_remark(struct message *m, const struct observation *o)
{
    return text_is_any(o->name,
                       "备注|附注|说明|报告备注|检验备注|结果备注|评语|检验评语|建议|检验建议|"
                       "comment|comments|remark|remarks|note|notes") &&
           codemap_field(m->run->o->map, &m->run->sender, "OBX-3", o->code) == NULL;
}

char *
remark_on(struct message *m, const struct observation *last, const struct observation *o)
{
    enum { WORD_BYTES_MAX = 24 };
    bool doubtful, number = observation_is_number(m, o);
    if (number || !observation_is_number(m, last) || o->code.count == 0 ||
        !text_is_any(o->type, "TX|FT|ST") || !view_equal(o->code, last->code) ||
        !view_equal(o->sub_id, last->sub_id) || !view_equal(o->time, last->time)) {
        return NULL;
    }
    char *text = observation_value(m, o, "\n", &doubtful);
    struct view v = text_trim(text_view(text));
    /* "3+", "<0.5" and "-" are results; a remark has letters. */
    bool result = v.count == 0 || v.bytes[0] < 'A' || text_begins(v, "≤") ||
                  text_begins(v, "≥") ||
                  (v.count <= WORD_BYTES_MAX && text_has_any(v, "阳性|阴性|positive|negative"));
    return result ? NULL : text;
}
