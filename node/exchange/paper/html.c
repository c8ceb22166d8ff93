#include "node/exchange/paper/html.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "node/core/vocabulary/vocabulary.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/paper/words.h"
#include "node/results/clinical/part.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/publish/assessment.h"
#include "node/results/publish/narrative.h"
#include "node/results/rules/marks.h"
#include "node/results/rules/page_head.h"
#include "proto/imaging.h"
#include "proto/list.h"
#include "proto/page.h"
#include "proto/text.h"
#include "proto/words.h"

static struct view
view_of(struct hr_text t)
{
    return (struct view){(const uint8_t *)t.bytes, t.bytes == NULL ? 0 : t.size};
}

/* ---- document ---- */

static const char *const field_keys[] = {
#define REPORT_FIELD_KEY(name, key) [name] = key,
    REPORT_FIELD_MAP(REPORT_FIELD_KEY)
#undef REPORT_FIELD_KEY
};

const char *
report_field_key(enum report_field field)
{
    assert(field < REPORT_FIELD_COUNT);
    return field_keys[field];
}

void
report_page_begin(struct page *p, const char *title)
{
    page_head_standalone(p, title, "report");
    page_html(p, "<body>\n");
}

char *
report_page_end(struct page *p)
{
    page_html(p, "</body>\n</html>\n");
    return page_take(p);
}

/* ---- marks ---- */

static bool
is_same(const char *mark, struct hr_text t)
{
    return t.bytes != NULL && t.size > 0 && text_is(view_of(t), mark);
}

/* The entry of a rule pack that explains this mark, or NULL. */
static const struct hr_marking *
sign_of(const struct report_form *f, const char *mark)
{
    for (size_t i = 0; i < f->sign_count; i++) {
        if (is_same(mark, f->signs[i].row_sign) || is_same(mark, f->signs[i].text)) {
            return &f->signs[i];
        }
    }
    return NULL;
}

static bool
is_laboratory(const Hr__Report *r)
{
    return strcmp(r->kind, "imaging") != 0 && strcmp(r->kind, "pathology") != 0;
}

static bool
bears_marks(const struct report_form *f)
{
    return f->marks != REPORT_MARKS_NO_CHARTER && f->hold == NULL;
}

/* Whether to print this mark next to a row.  A mark that only repeats the page's mark is
 * printed on the laboratory form; elsewhere only if it is needed to tell rows apart. */
static bool
is_sign_printed(const struct report_form *f, const char *mark)
{
    const Hr__Report *r = f->report;
    const struct hr_marking *s = sign_of(f, mark);
    if (!bears_marks(f)) {
        return false;
    }
    if (s == NULL || is_laboratory(r) || !is_same("top_right", s->place)) {
        return true;
    }
    for (size_t i = 0; i < r->n_items; i++) {
        if (!list_has_text(r->items[i]->marks, r->items[i]->n_marks, mark)) {
            return true;
        }
    }
    return false;
}

/* If the source wrote a mark in front of a name, return the mark's length there, including
 * blanks, and set *mark to it. */
static size_t
claim_before(const struct report_form *f, struct view name, struct view *mark)
{
    for (size_t i = 0; i < f->sign_count; i++) {
        const struct view texts[] = {view_of(f->signs[i].row_sign), view_of(f->signs[i].text)};
        for (size_t k = 0; k < 2; k++) {
            if (texts[k].count > 0 && name.count > texts[k].count &&
                memcmp(name.bytes, texts[k].bytes, texts[k].count) == 0) {
                *mark = texts[k];
                struct view rest = {name.bytes + texts[k].count, name.count - texts[k].count};
                return name.count - (size_t)(text_trim(rest).count);
            }
        }
    }
    return 0;
}

/* The name of the item without marks that the source wrote in front of it. */
static struct view
bare_name(const struct report_form *f, const Hr__Item *item)
{
    struct view name = text_trim(text_view(item->name));
    struct view mark;
    size_t skip;
    while ((skip = claim_before(f, name, &mark)) > 0 && skip < name.count) {
        name = text_trim(view_from(name, skip));
    }
    return name;
}

static void
put_name(struct page *p, const struct report_form *f, const Hr__Item *item)
{
    for (size_t i = 0; i < item->n_marks; i++) {
        const struct hr_marking *s = sign_of(f, item->marks[i]);
        if (is_sign_printed(f, item->marks[i]) && (s == NULL || !is_same("at_row", s->place))) {
            page_html(p, "<span class=\"sign\">%s</span>", item->marks[i]);
        }
    }
    page_put_html(p, bare_name(f, item));
    for (size_t i = 0; i < item->n_marks; i++) {
        const struct hr_marking *s = sign_of(f, item->marks[i]);
        if (is_sign_printed(f, item->marks[i]) && s != NULL && is_same("at_row", s->place)) {
            page_html(p, "<span class=\"at\">%s</span>", item->marks[i]);
        }
    }
}

/* Whether the page shows this mark of a pack, on a row or (unless `rows_only`) for the
 * whole page. */
static bool
is_borne(const struct report_form *f, const struct hr_marking *s, bool rows_only)
{
    const Hr__Report *r = f->report;
    for (size_t i = 0; !rows_only && i < r->n_marks; i++) {
        if (sign_of(f, r->marks[i]) == s) {
            return true;
        }
    }
    for (size_t i = 0; i < r->n_items; i++) {
        for (size_t k = 0; k < r->items[i]->n_marks; k++) {
            const char *mark = r->items[i]->marks[k];
            if (sign_of(f, mark) == s && is_sign_printed(f, mark)) {
                return true;
            }
        }
    }
    return false;
}

static void
put_footnotes(struct page *p, const struct report_form *f)
{
    page_html(p, "<p class=\"note\">");
    if (is_laboratory(f->report)) {
        page_html(p, "%s", _("This report concerns the examined specimen only. "));
    }
    for (size_t i = 0; bears_marks(f) && i < f->sign_count; i++) {
        const struct hr_marking *s = &f->signs[i];
        struct view note = view_of(s->footnote);
        if (is_borne(f, s, note.count == 0)) {
            page_put_html(p, note.count > 0 ? note : view_of(s->alternative_footnote));
        }
    }
    page_html(p, "</p>\n");
}

static void
put_claim(struct page *p, size_t *count, size_t row, struct view mark)
{
    char where[32];
    (void)snprintf(where, sizeof where, row > 0 ? _("row %zu ") : _("the page "), row);
    if ((*count)++ == 0) {
        page_html(p, "<p class=\"small claim\">%s",
                  _("claimed by the source, not confirmed by the rules: "));
    } else {
        page_html(p, "%s", _("; "));
    }
    page_html(p, "%s“", where);
    page_put_html(p, mark);
    page_html(p, "”");
}

/* List the marks that the source claims.  A claimed mark that the rules confirm is not
 * listed. */
static void
put_claims(struct page *p, const struct report_form *f)
{
    const Hr__Report *r = f->report;
    size_t count = 0;
    for (size_t i = 0; i < r->n_claimed_marks; i++) {
        if (!bears_marks(f) || !marks_bear_out(r, NULL, r->claimed_marks[i])) {
            put_claim(p, &count, 0, text_view(r->claimed_marks[i]));
        }
    }
    for (size_t i = 0; i < r->n_items; i++) {
        const Hr__Item *item = r->items[i];
        for (size_t k = 0; k < item->n_claimed_marks; k++) {
            if (!bears_marks(f) || !marks_bear_out(r, item, item->claimed_marks[k])) {
                put_claim(p, &count, i + 1, text_view(item->claimed_marks[k]));
            }
        }
        struct view name = text_trim(text_view(item->name));
        struct view mark;
        size_t skip;
        while ((skip = claim_before(f, name, &mark)) > 0 && skip < name.count) {
            put_claim(p, &count, i + 1, mark);
            name = text_trim(view_from(name, skip));
        }
    }
    if (count > 0) {
        page_html(p, "</p>\n");
    }
}

/* ---- fields ---- */

static void
put_label(struct page *p, const char *label)
{
    page_html(p, "<div><b>%s</b>", label);
}

static void
put_field(struct page *p, const char *label, const char *value)
{
    put_label(p, label);
    page_html(p, "%s</div>\n", value);
}

static void
put_requester(struct page *p, const struct report_form *f)
{
    if (f->requester != NULL && f->requester[0] != '\0') {
        put_field(p, _("made for"), f->requester);
    }
}

/* Write "2027-01-11T08:00:00+08:00" as "2027-01-11 08:00:00".  The zone stays if it is
 * another one. */
static void
put_time(struct page *p, const char *label, const char *value)
{
    struct view v = text_view(value);
    put_label(p, label);
    if (v.count > 16 && v.bytes[10] == 'T') {
        bool china = v.count > 6 && memcmp(v.bytes + v.count - 6, "+08:00", 6) == 0;
        page_put_html(p, (struct view){v.bytes, 10});
        page_html(p, " ");
        page_put_html(p, (struct view){v.bytes + 11, v.count - 11 - (china ? 6 : 0)});
    } else {
        page_put_html(p, v);
    }
    page_html(p, "</div>\n");
}

static void
put_age(struct page *p, const Hr__Report *r)
{
    char text[PAPER_CHARS];
    paper_age(r, text);
    put_field(p, _("age"), text);
}

static void
put_patient_id(struct page *p, const struct report_form *f)
{
    char text[PAPER_CHARS];
    const char *given = f->fields[REPORT_PATIENT_ID];
    paper_patient_id(f->report->patient, text);
    put_field(p, _("patient ID"), given == NULL ? text : given);
}

static void
put_state_word(struct page *p, const char *word)
{
    page_html(p, "<div class=\"state\">%s</div>\n", word);
}

static void
put_state(struct page *p, const struct report_form *f)
{
    const char *status = f->report->status;
    const char *word = strcmp(status, "final") == 0         ? NULL
                       : strcmp(status, "corrected") == 0   ? _("corrected report")
                       : strcmp(status, "preliminary") == 0 ? _("preliminary report")
                       : strcmp(status, "cancelled") == 0   ? _("cancelled")
                                                            : _("status not stated");
    if (word != NULL) {
        put_state_word(p, word);
    }
    if (f->hold != NULL) {
        put_state_word(p, _("not published yet"));
    }
}

static void
put_top(struct page *p, const struct report_form *f, const char *title)
{
    const Hr__Report *r = f->report;
    page_html(p, "<div class=\"top\">\n<div class=\"number\">%s<br>%s</div>\n",
              _("report number"), r->report_id);
    if (bears_marks(f) && r->n_marks > 0) {
        page_html(p, "<div class=\"mark\">");
        for (size_t i = 0; i < r->n_marks; i++) {
            page_html(p, "%s%s", i == 0 ? "" : " ", r->marks[i]);
        }
        page_html(p, "</div>\n");
    }
    page_html(p, "<h1>%s%s</h1>\n", f->institution, title);
    put_state(p, f);
    page_html(p, "</div>\n");
}

static void
put_remark(struct page *p, const char *words, const char *foreign)
{
    page_html(p, "<p class=\"small\">");
    page_html(p, "%s", words);
    page_html(p, "%s</p>\n", foreign);
}

/* The bottom of every form: the note, footnotes, claimed marks, and the source of the
 * marks. */
static void
put_bottom(struct page *p, const struct report_form *f)
{
    if (f->report->note[0] != '\0') {
        page_html(p, "<p class=\"note\"><b>%s</b>%s</p>\n", _("note"), f->report->note);
    }
    put_footnotes(p, f);
    put_claims(p, f);
    if (f->hold != NULL) {
        put_remark(p, _("Not published yet, so without a mark: "), f->hold);
    } else if (f->marks == REPORT_MARKS_NO_CHARTER) {
        put_remark(p, _("No charter is loaded to verify marks, so none is printed."), "");
    } else if (f->marks == REPORT_MARKS_PUBLISHED) {
        put_remark(p, _("The marks are those with which the report was published."), "");
    }
}

/* ---- laboratory ---- */

static void
put_flag(struct page *p, const char *flag)
{
    if (flag[0] != '\0') {
        page_html(p, "<span class=\"flag\">%s</span>", flag);
    }
}

/* The caveats that a value has by itself, as a look-up would show them.  Notes and the state of
 * the specimen are not among those printed here, since put_qualifiers prints them all. */
static void
put_caveats(struct page *p, const struct report_form *f, const Hr__Item *item,
            const char *before, const char *after)
{
    struct pb_box box;
    Hr__Item alone = *item;
    alone.note = alone.specimen_state = (char *)(uintptr_t)"";
    /* The few caveats of one value need no budget, and none of them may be lost. */
    pb_arena_init(&box.arena, box.memory, sizeof box.memory, SIZE_MAX / 2);
    const struct assessment assessed = value_assess(&f->clinical, f->report, item);
    struct caveat_list list = caveats_of_value(&alone, assessed.critical, &box.arena);
    for (const struct caveat *c = list.first; c != NULL; c = c->next) {
        page_markup(p, before);
        /* The patient reads this, not only a physician. */
        if (c->kind == CAVEAT_KIND_critical && assessed.unclear) {
            page_html(p, _("<b>NOT PLAINLY NEGATIVE: %s; please ask a physician</b>"),
                      item->value);
        } else if (c->kind == CAVEAT_KIND_critical) {
            page_html(p, _("<b>CRITICAL VALUE: %s%s%s; please see a physician at once</b>"),
                      item->value[0] == '\0' ? item->name : item->value, unit_gap(item->unit),
                      unit_text(item->unit));
        } else {
            page_html(p, "<b>%s</b>", c->text);
        }
        page_markup(p, after);
    }
    pb_free(&box.arena);
}

/* Print an arrow for a value outside the reference interval, whether or not the sender flagged
 * it, and the flags that the arrow does not say as they were sent. */
static void
put_flags(struct page *p, const struct report_form *f, const Hr__Item *item)
{
    enum value_side side = value_seen(item);
    bool twice = value_critical(&f->clinical, f->report, item);
    const char *said = side == SIDE_ABOVE   ? "N|H|HH|↑|↑↑"
                       : side == SIDE_BELOW ? "N|L|LL|↓|↓↓"
                                            : "N";
    for (size_t i = 0; i < item->n_flags; i++) {
        twice = twice || text_is_any(text_view(item->flags[i]), "HH|LL|↑↑|↓↓");
    }
    put_flag(p, side == SIDE_ABOVE   ? (twice ? "↑↑" : "↑")
                : side == SIDE_BELOW ? (twice ? "↓↓" : "↓")
                                     : "");
    for (size_t i = 0; i < item->n_flags; i++) {
        put_flag(p, text_is_any(text_view(item->flags[i]), said) ? "" : item->flags[i]);
    }
    const char *s = item->status;
    put_flag(p, strcmp(s, "preliminary") == 0                              ? _("not final")
                : strcmp(s, "corrected") == 0 || strcmp(s, "amended") == 0 ? _("amended")
                : strcmp(s, "cancelled") == 0 || strcmp(s, "entered-in-error") == 0
                    ? _("cancelled")
                    : "");
}

static void
put_abbreviation(struct page *p, const struct report_form *f, const char *code)
{
    const struct hr_item *item =
        f->catalog == NULL || code[0] == '\0'
            ? NULL
            : hr_catalog_by_code(f->catalog, (struct hr_text){code, strlen(code)});
    if (item != NULL) {
        page_put_html(p, view_of(item->abbreviation));
    }
}

/* What qualifies a value, as its sender says it: the germ, minutes after a load, the state of
 * the specimen, who did the work, and the note. */
static void
put_qualifiers(struct page *p, const Hr__Item *item, const char *before, const char *after)
{
    const struct {
        const char *label, *text;
    } all[] = {{"", item->organism},
               {"", item->moment},
               {"", item->specimen_site},
               {"", item->specimen_state},
               {_("tested by: "), item->performer},
               {_("note: "), item->note}};
    bool any = false;
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if (all[i].text[0] != '\0') {
            page_markup(p, any ? "; " : before);
            page_html(p, "%s", all[i].label);
            page_html(p, "%s", all[i].text);
            any = true;
        }
    }
    page_markup(p, any ? after : "");
}

static void
put_row(struct page *p, const struct report_form *f, size_t at)
{
    const Hr__Item *item = f->report->items[at];
    page_html(p, "<tr><td>%zu</td><td>", at + 1);
    put_name(p, f, item);
    page_html(p, "</td><td>");
    put_abbreviation(p, f, item->code);
    page_html(p, "</td><td>%s", item->value);
    put_flags(p, f, item);
    page_html(p, "</td><td>%s</td><td>%s</td><td>%s</td></tr>\n", unit_text(item->unit),
              item->reference, item->method);
    put_caveats(p, f, item, "<tr class=\"sub caveat\"><td></td><td colspan=\"6\">",
                "</td></tr>\n");
    put_qualifiers(p, item, "<tr class=\"sub\"><td></td><td colspan=\"6\">", "</td></tr>\n");
}

static void
put_laboratory_head(struct page *p, const struct report_form *f)
{
    const Hr__Report *r = f->report;
    page_html(p, "<div class=\"grid\">\n");
    put_field(p, _("name"), r->patient->name);
    put_patient_id(p, f);
    put_field(p, _("specimen type"), r->specimen);
    put_field(p, _("sample number"), f->fields[REPORT_SAMPLE_NO]);
    put_field(p, _("sex"), paper_sex(r->patient));
    put_field(p, _("department"), r->department);
    put_field(p, _("ordered by"), r->orderer);
    put_field(p, _("sample barcode"), f->fields[REPORT_SAMPLE_BARCODE]);
    put_age(p, r);
    put_field(p, _("bed"), f->fields[REPORT_BED_NO]);
    put_field(p, _("patient class"), f->fields[REPORT_PATIENT_CLASS]);
    put_field(p, _("clinical diagnosis"), f->fields[REPORT_CLINICAL_DIAGNOSIS]);
    put_requester(p, f);
    page_html(p, "</div>\n");
}

/* Text results of a laboratory, such as a culture described in words, are printed below the
 * rows. */
static void
put_words(struct page *p, const char *heading, const char *text, bool always)
{
    if (text[0] != '\0' || always) {
        page_html(p, "<h2>%s</h2>\n<div class=\"text\">", heading);
        page_put_html(p, text_view(narrative_once(text)));
        page_html(p, "</div>\n");
    }
}

static void
put_laboratory(struct page *p, const struct report_form *f)
{
    static const char *const columns[] = {N_("No."),    N_("test"), N_("abbreviation"),
                                          N_("result"), N_("unit"), N_("reference interval"),
                                          N_("method")};
    const Hr__Report *r = f->report;
    page_html(p,
              "<table>\n<colgroup><col style=\"width:6%%\"><col style=\"width:25%%\"><col "
              "style=\"width:10%%\"><col style=\"width:17%%\"><col style=\"width:10%%\"><col "
              "style=\"width:15%%\"><col style=\"width:17%%\"></colgroup>\n<thead>\n<tr><th "
              "colspan=\"7\">");
    put_top(p, f, _("Laboratory Report"));
    put_laboratory_head(p, f);
    page_html(p, "</th></tr>\n<tr class=\"columns\">");
    for (size_t i = 0; i < sizeof columns / sizeof *columns; i++) {
        page_html(p, "<th>%s</th>", _(columns[i]));
    }
    page_html(p, "</tr>\n</thead>\n<tbody>\n");
    for (size_t i = 0; i < r->n_items; i++) {
        put_row(p, f, i);
    }
    page_html(p, "</tbody>\n</table>\n");
    put_words(p, _("observations"), r->findings, false);
    put_words(p, _("conclusion"), r->impression, false);
    page_html(p, "<div class=\"foot\">\n<div class=\"grid three\">\n");
    put_time(p, _("collected"), r->examined_at);
    const char *received = f->fields[REPORT_RECEIVED_AT];
    put_time(p, _("received"), received == NULL ? "" : received);
    put_field(p, _("examined by"), r->author);
    put_time(p, _("reported"), r->reported_at);
    put_time(p, _("printed"), f->printed_at);
    put_field(p, _("reviewed by"), r->reviewer);
    page_html(p, "</div>\n");
    put_bottom(p, f);
    page_html(p, "</div>\n");
}

/* ---- imaging and pathology ---- */

/* The first method that the items name, or "". */
static const char *
method_of(const Hr__Report *r)
{
    for (size_t i = 0; i < r->n_items; i++) {
        if (r->items[i]->method[0] != '\0') {
            return r->items[i]->method;
        }
    }
    return "";
}

static void
put_examination_head(struct page *p, const struct report_form *f, bool imaging)
{
    const Hr__Report *r = f->report;
    page_html(p, "<div class=\"grid\">\n");
    put_field(p, _("name"), r->patient->name);
    put_field(p, _("sex"), paper_sex(r->patient));
    put_age(p, r);
    put_patient_id(p, f);
    put_field(p, _("department"), r->department);
    put_field(p, _("bed"), f->fields[REPORT_BED_NO]);
    put_field(p, _("patient class"), f->fields[REPORT_PATIENT_CLASS]);
    put_field(p, _("ordered by"), r->orderer);
    put_requester(p, f);
    put_field(p, imaging ? _("imaging number") : _("pathology number"), r->accession);
    put_label(p, imaging ? _("body part") : _("taken from"));
    page_html(p, "%s%s%s</div>\n", site_in_words(r->body_site, ""),
              r->side[0] != '\0' && r->body_site[0] != '\0' ? " " : "", paper_side(r->side));
    put_field(p, _("technique"), method_of(r));
    put_field(p, imaging ? _("device") : _("specimen type"),
              imaging ? imaging_device(r) : r->specimen);
    page_html(p, "<div class=\"wide\"><b>%s</b>%s</div>\n</div>\n", _("clinical diagnosis"),
              f->fields[REPORT_CLINICAL_DIAGNOSIS]);
}

/* A name of several examinations is printed once, and has a mark only if each of them has one.
 */
static Hr__Item
with_common_marks(const Hr__Report *r, const Hr__Item *item)
{
    Hr__Item whole = *item;
    for (size_t i = 0; i < r->n_items; i++) {
        if (examination_is_part(r->items[i]) && r->items[i]->n_marks < item->n_marks) {
            whole.n_marks = 0;
        }
    }
    return whole;
}

static void
put_examination(struct page *p, const struct report_form *f)
{
    const Hr__Report *r = f->report;
    bool imaging = strcmp(r->kind, "imaging") == 0;
    page_html(p, "<table>\n<thead>\n<tr><th>");
    put_top(p, f, imaging ? _("Examination Report") : _("Pathology Report"));
    put_examination_head(p, f, imaging);
    page_html(p,
              "</th></tr>\n</thead>\n<tbody>\n<tr style=\"page-break-inside:auto\"><td "
              "style=\"border-top:.4mm solid;border-bottom:0\">\n<h2>%s</h2>\n",
              _("examinations"));
    for (size_t i = 0; i < r->n_items; i++) {
        if (examination_is_part(r->items[i])) {
            continue;
        }
        const Hr__Item whole = with_common_marks(r, r->items[i]), *item = &whole;
        page_html(p, "<div>");
        put_name(p, f, item);
        if (item->value[0] != '\0') {
            page_html(p, "%s%s%s%s", _(": "), item->value, unit_gap(item->unit),
                      unit_text(item->unit));
        }
        put_flags(p, f, item);
        put_caveats(p, f, item, " ", "");
        put_qualifiers(p, item, _(" ("), _(")"));
        page_html(p, "</div>\n");
    }
    if (r->n_items == 0) {
        page_html(p, "%s", r->service);
    }
    put_words(p, imaging ? _("findings") : _("gross and microscopic findings"), r->findings,
              true);
    put_words(p, imaging ? _("impression") : _("pathological diagnosis"), r->impression, true);
    page_html(
        p,
        "</td></tr>\n</tbody>\n</table>\n<div class=\"foot\">\n<div class=\"grid three\">\n");
    put_time(p, _("examined"), r->examined_at);
    put_time(p, _("reported"), r->reported_at);
    put_field(p, _("reported by"), r->author);
    put_time(p, _("printed"), f->printed_at);
    put_field(p, _("reviewed by"), r->reviewer);
    page_html(p, "</div>\n");
    put_bottom(p, f);
    page_html(p, "</div>\n");
}

/* The codes that other hospitals read. */
static void
put_codes(struct page *p, const struct report_form *f)
{
    if (f->code_count == 0) {
        return;
    }
    page_html(p, "<div class=\"codes\">");
    put_remark(p,
               _("Take this sheet with you: by these codes another hospital can check the "
                 "report and recognize it."),
               "");
    for (size_t i = 0; i < f->code_count; i++) {
        page_markup(p, f->codes[i]);
    }
    page_html(p, "</div>\n");
}

void
report_page_form(struct page *p, const struct report_form *form)
{
    page_html(p, "<section class=\"sheet\">\n");
    if (is_laboratory(form->report)) {
        put_laboratory(p, form);
    } else {
        put_examination(p, form);
    }
    put_codes(p, form);
    page_html(p, "</section>\n");
}
