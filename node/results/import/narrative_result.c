#include "node/results/import/narrative_result.h"

#include "node/core/attachments/attachment.h"
#include "node/core/home/embedded.h"
#include "node/core/vocabulary/own_lines.h"
#include "node/results/clinical/limits.h"
#include "node/results/import/codes/suggest.h"
#include "node/results/import/hold.h"
#include "node/results/import/isolates.h"
#include "node/results/import/quantity.h"
#include "node/results/import/specimen.h"
#include "node/results/publish/identity.h"

/* Classify a text as a result or a mere announcement.  One sentence may report a finding and
 * announce more, as 大肠埃希菌生长，药敏进行中 does. */
static enum said_value
text_says(const char *text)
{
    enum { PHRASE_BYTES = 36 };
    struct view view = text_view(text);
    view.count -= text_ends_any(view, "。|.");
    const bool is_under_way = presence_is_repeated(view) && text_has_any(view, "待|中");
    const bool announces = text_ends_any(view, vocabulary_announcement) > 0 || is_under_way;
    const enum said_value said = announces ? SAID_NOT_YET : said_value(view, false);
    if (said != SAID_NOT_YET) {
        return said;
    }
    if (isolate_begins(text) || text_has_any(view, "阳性|报阳|生长")) {
        return clinical_is_positive(text) ? SAID_VALUE : SAID_ELSEWHERE;
    }
    const bool is_diagnosis = text_has(view, "待查") && !text_is_any(view, "待查|结果待查");
    return is_diagnosis || view.count > PHRASE_BYTES ? SAID_ELSEWHERE : SAID_NOT_YET;
}

enum said_value
narrative_says(const struct import_run *run, const Hr__Report *report, const Hr__Item *item)
{
    const enum said_value said = text_says(item->value);
    if (said != SAID_VALUE || item->value[0] == '\0') {
        return said;
    }

    const struct catalog_item *test =
        catalog_by_code(codemap_catalog(run->o->map), text_view(item->code));
    struct clinical_item known;
    const bool is_numeric = quantity_belongs(run, item) ||
                            (clinical_find(codemap_clinical(run->o->map), item->code, &known) &&
                             known.kind == CLINICAL_NUMBER);
    bool is_of_panel = test == NULL || test->is_panel;

    /* A text that several tests share is not the result of any one.  A text that names an
     * organism is exempt, so that the growth is still flagged. */
    for (size_t i = 0; !is_of_panel && i < report->n_items && !isolate_begins(item->value);
         i++) {
        is_of_panel = strcmp(report->items[i]->value, item->value) == 0 &&
                      strcmp(report->items[i]->name, item->name) != 0;
    }
    return is_numeric || is_of_panel ? SAID_ELSEWHERE : SAID_VALUE;
}

static bool
is_panel(struct view title)
{
    char names[1000];
    for (struct view rest = embedded_find("policy/catalog/orders.csv")->data, line;
         text_next_line(&rest, &line);) {
        snprintf(names, sizeof names, "%.*s", (int)line.count, line.bytes);
        names[strcspn(names, ",")] = '\0';
        if (text_is_any(title, names)) {
            return text_has(line, ",LAB.");
        }
    }
    return false;
}

/* Is this a laboratory report?  The format readers classify a report with findings as imaging,
 * but its title or specimen may show otherwise. */
static bool
is_of_laboratory(struct import_run *run, const Hr__Report *report)
{
    if (strcmp(report->kind, "imaging") != 0 || report->n_items == 0) {
        return strcmp(report->kind, "laboratory") == 0;
    }

    const Hr__Item *first = report->items[0];
    const struct view title = text_view(first->name);
    if (first->code[0] != '\0' || report->body_site[0] != '\0' ||
        kind_of_words(title) != NULL ||
        examination_modalities(first->name) != EXAMINATION_ANY_MODALITY ||
        examination_modalities(first->method) != EXAMINATION_ANY_MODALITY) {
        return false;
    }

    const uint32_t specimens = import_specimen(run, text_view(report->specimen));
    const struct catalog_item *named =
        suggest_item(codemap_names(run->o->map), title, specimens);
    if (named != NULL) {
        return strcmp(named->kind, "laboratory") == 0;
    }

    return (specimens & (SPECIMEN_BLOOD | SPECIMEN_URINE)) != 0 || text_has(title, "培养") ||
           is_panel(title);
}

/* Does any row have a value of its own?  A text row counts if it has an item, or if it cannot
 * be joined with the others because it belongs to another order or version. */
static bool
has_value(const Hr__Report *report)
{
    const Hr__Item *first = NULL;
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *row = report->items[i];
        first = first == NULL && narrative_is_part(row) ? row : first;
        const bool joins =
            first != NULL && narrative_is_part(row) && row->code[0] == '\0' &&
            row->service_code[0] == '\0' &&
            identity_is_withdrawn(row) == identity_is_withdrawn(first) &&
            identity_same_order(&(struct result){report, row}, &(struct result){report, first});
        const bool is_empty = row->value[0] == '\0' && row->organism[0] == '\0' &&
                              !isolate_is_susceptibility(row);
        if (!is_empty && !joins && !narrative_is_file(row) && !narrative_is_of_document(row)) {
            return true;
        }
    }
    return false;
}

/* Add a row for the title.  `part` is NULL if the report has no row at all. */
static void
add_title(struct import_run *run, struct draft *draft, const Hr__Item *part)
{
    Hr__Report *report = draft->report;
    Hr__Item *row = report_add_item(run->arena, report);
    if (row == NULL) {
        return;
    }

    if (part != NULL) {
        *row = *part;
    } else {
        row->status = report_text(run->arena,
                                  text_view(item_status(letter_of_order(draft->order_status))));
    }
    if (report->service[0] == '\0' || row->code[0] != '\0') {
        return;
    }

    row->name = report->service;
    row->local_code = report->service_code;
    row->local_system = row->sub_id = report_text(run->arena, text_view(""));
    const struct codemap_key key = {
        text_view(""), view_or(text_view(row->local_code), text_view(row->name)), text_view(""),
        import_specimen(run, text_view(report->specimen))};
    const struct catalog_item *found =
        import_find_item(run, (struct place){0}, &key, text_view(row->name));
    row->code = report_text(run->arena, text_view(found == NULL ? "" : found->code));
}

static void
absorb_part(struct import_run *run, struct draft *draft, Hr__Item *row, const Hr__Item *part)
{
    hold_like(run, draft, row, part);
    row->critical = row->critical || part->critical;
    if (row->n_flags == 0 && part->n_flags > 0) {
        (void)report_add_flag(run->arena, row, part->flags[0]);
    }
    if (strstr(row->note, part->note) == NULL) {
        row->note = report_join(run->arena, row->note, "\n", part->note);
    }
    if (strcmp(row->status, "final") == 0 && !identity_is_withdrawn(part)) {
        row->status = part->status;
    }
}

/* Remove the rows that are only parts of the narrative.  If no test row remains, add one for
 * the title. */
static void
remove_parts(struct import_run *run, struct draft *draft)
{
    Hr__Report *report = draft->report;
    const Hr__Report sent = *report;
    const Hr__Item *chief = NULL;
    report->items = NULL;
    report->n_items = 0;
    for (size_t i = 0; i < sent.n_items; i++) {
        if (narrative_is_part(sent.items[i])) {
            chief = chief == NULL || identity_is_withdrawn(chief) ||
                            !narrative_is_file(sent.items[i])
                        ? sent.items[i]
                        : chief;
        } else if (report_add_item(run->arena, report) != NULL) {
            report->items[report->n_items - 1] = sent.items[i];
        }
    }

    if (report->n_items == 0) {
        add_title(run, draft, chief);
    }

    for (size_t i = 0; i < sent.n_items; i++) {
        for (size_t k = 0; narrative_is_part(sent.items[i]) && k < report->n_items; k++) {
            absorb_part(run, draft, report->items[k], sent.items[i]);
        }
    }
}

/* Choose the conclusion or the findings as the result.  A conclusion such as 请结合临床
 * (correlate clinically) must not hide growth in the findings. */
static char *
result_text(struct narrative texts)
{
    const enum said_value said = text_says(texts.impression);
    const bool concludes = texts.impression[0] != '\0' &&
                           !is_placeholder(text_view(texts.impression)) &&
                           (said == SAID_VALUE || said == SAID_NOT_OBTAINED);
    const bool hides_growth = clinical_is_positive(texts.findings) &&
                              strstr(texts.findings, "菌") != NULL &&
                              !clinical_is_positive(texts.impression);
    return texts.findings[0] != '\0' && (!concludes || hides_growth) ? texts.findings
                                                                     : texts.impression;
}

/* Handle the rows with a document's report-level texts, which every order repeats.  If the
 * report has a value, or is void or pending, they become notes; a critical one also keeps its
 * row, which carries the flag. */
static void
place_document_texts(struct import_run *run, struct draft *draft)
{
    Hr__Report *report = draft->report;
    const bool is_void =
        draft->order_status != '\0' && strchr("IWX", draft->order_status) != NULL;
    const bool are_notes = is_void || has_value(report);
    char *none = report_text(run->arena, text_view("")), *texts = none;
    bool is_repeat = false;
    size_t kept = 0;
    for (size_t i = 0; i < report->n_items; i++) {
        Hr__Item *row = report->items[i];
        if (!narrative_is_of_document(row)) {
            is_repeat = texts[0] != '\0';
            report->items[kept++] = row;
        } else if (!is_repeat) {
            report_append(run->arena, &texts, "\n", row->value);
            row->local_system = none;
            report->items[kept] = row;
            kept += !are_notes || row->critical;
        }
    }

    report->n_items = kept;
    if (are_notes) {
        draft->conclusion = texts;
        report->note = report_join(run->arena, texts, "\n", report->note);
    }
}

void
narrative_take(struct import_run *run, struct draft *draft)
{
    Hr__Report *report = draft->report;
    place_document_texts(run, draft);
    const bool is_issued =
        draft->order_status != '\0' && strchr("FCMPA", draft->order_status) != NULL;
    if ((report->n_items == 0 && !is_issued) || has_value(report) ||
        !is_of_laboratory(run, report)) {
        return;
    }

    const struct narrative texts = narrative_of(run->arena, report);
    const bool has_file = report->n_attachments + attachment_notices(report) > 0;
    if (result_text(texts)[0] == '\0' && !has_file) {
        return;
    }

    report->kind = report_text(run->arena, text_view("laboratory"));
    report->findings = texts.findings;
    report->impression = texts.impression;
    remove_parts(run, draft);
    for (size_t i = 0; i < report->n_items; i++) {
        Hr__Item *row = report->items[i];
        const char *text = result_text(
            draft->row_texts != NULL && report->n_items > 1 ? draft->row_texts[i] : texts);
        const bool is_blank = text[0] == '\0' || is_placeholder(text_view(text));
        if (is_blank && has_file) {
            const char *notice = narrative_is_file(row)
                                     ? row->value
                                     : own_line_with(run->arena, OWN_FILE_NOT_SENT, "报告");
            text = report->n_attachments > 0 ? "见附件" : notice;
        } else if (is_blank || text_says(text) == SAID_NOT_YET ||
                   strcmp(row->status, "registered") == 0) {
            text = "";
        }
        row->value = report_text(run->arena, text_view(text));
        row->value_type = report_text(
            run->arena, text_view(is_blank && has_file ? NARRATIVE_FILE : NARRATIVE_TEXT));
    }

    if (report->service[0] == '\0' && report->n_items == 1) {
        report->service = report->items[0]->name;
    }
}
