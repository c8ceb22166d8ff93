/* web/desk/desk_result.c: the page of one result, with its details and the forms that decide on
 * it. */
#include "proto/base.h"

#include "node/app/web/desk/desk_part.h"
#include "node/app/web/desk/doctor.h"
#include "node/app/web/desk/doubt.h"
#include "node/app/web/desk/doubt_receipt.h"
#include "node/app/web/desk/viewer.h"
#include "node/app/web/html.h"
#include "node/core/vocabulary/vocabulary.h"
#include "node/exchange/lookup/answer/fields.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/import/codes/word_tables.h"
#include "proto/imaging.h"

/* ---- facts ------------------------------------------------------------------------------- */

/* Write one labelled fact about a result, unless `text` is empty. */
static void
put_fact(struct page *page, const char *lead, const char *text)
{
    if (text[0] != '\0') {
        page_html(page, "<span>%s%s</span> ", lead, text);
    }
}

/* Write the study's number and, for a new reading, the report whose images were read. */
static void
put_study(struct page *page, const struct order_row *row)
{
    const Hr__Answer__Images *images = row->details->images_of;
    put_fact(page, _("study "),
             row->details->accession[0] != '\0' ? row->details->accession
                                                : row->details->study_uid);

    if (images != NULL) {
        page_html(page, "<span>%s%s%s%s</span> ", _("a new reading of images from "),
                  images->issuer_name, _(", report "), images->report_id);
    }
}

static void
put_time(struct page *page, const char *lead, const char *time)
{
    if (time[0] != '\0') {
        page_html(page, "<span>%s", lead);
        html_time(page, time);
        page_html(page, "</span> ");
    }
}

static void
put_source(struct page *page, const struct order_row *row)
{
    put_fact(page, "", row->issuer_name);
    put_time(page, "", row->examined_at);
}

/* Write a result's details, and close the paragraph that the caller has opened. */
static void
put_facts(struct page *page, const struct order_row *row)
{
    const struct answer_member *member;
    for (size_t i = 0; (member = answer_shown_at(i)) != NULL; i++) {
        if (member->below != NULL) {
            put_fact(page, _(member->below),
                     site_in_words(fields_text(row->result, member), ""));
        }
    }

    /* Silently omit a department whose name would reveal a diagnosis. */
    if (!text_has_any(text_view(row->report->department), test_words("private department"))) {
        put_fact(page, _("department: "), row->report->department);
    }

    put_fact(page, _("report "), row->report_id);
    put_study(page, row);
    for (size_t i = 0; i < row->details->n_marks; i++) {
        page_html(page, "<span>%s</span> ", row->details->marks[i]);
    }
    page_html(page, "</p>");
}

static const char *
source_of_limits(const struct desk *desk, const Hr__Answer__Row *row)
{
    if (row->network_limits) {
        return _("set by the network");
    }
    return desk->a->lookup->clinical_reviewed
               ? _("Huren's built-in table, reviewed by the network")
               : _("Huren's built-in table, not reviewed by clinicians");
}

static void
put_limits(const struct desk *desk, const Hr__Answer__Row *row)
{
    if (row->flagged) {
        page_html(desk->p, "<p class=note>%s</p>",
                  _("The laboratory itself flagged this value as critical."));
    }

    struct phrase limits = {""};
    if (row->critical_low[0] != '\0') {
        phrase_append(&limits, "", "≤");
        phrase_append(&limits, " ", row->critical_low);
    }
    if (strcmp(row->critical_high, "positive") == 0) {
        phrase_append(&limits, _(", "), _("a positive finding"));
    } else if (row->critical_high[0] != '\0') {
        phrase_append(&limits, _(", "), "≥");
        phrase_append(&limits, " ", row->critical_high);
    }

    if (!text_is_any(text_view(row->limit_unit), "1|[pH]")) {
        phrase_append(&limits, " ", unit_text(row->limit_unit));
    }
    if (limits.text[0] != '\0') {
        page_html(desk->p, _("<p class=note>Critical limit: %s (%s)</p>"), limits.text,
                  source_of_limits(desk, row));
    }
}

/* Write a part of a report, with a paragraph for each of its lines. */
static void
put_paragraphs(struct page *page, const char *class, const char *heading, const char *text)
{
    struct view rest = text_view(text), line;
    if (rest.count == 0) {
        return;
    }
    page_html(page, "<div class=%s><h2 class=s>%s</h2>", class, heading);
    while (text_next_line(&rest, &line)) {
        page_html(page, "<p>");
        page_put_html(page, line);
        page_html(page, "</p>");
    }
    page_html(page, "</div>");
}

static void
put_texts(struct page *page, const struct order_row *row)
{
    put_paragraphs(page, "impression", _("Diagnostic impression"), row->impression);
    put_paragraphs(page, "findings", _("Findings"), row->findings);
}

static void
put_signatures(struct page *page, const struct order_row *row)
{
    put_fact(page, _("reported by: "), row->report->author);
    put_fact(page, _("reviewed by: "), row->report->reviewer);
    put_time(page, _("reported at: "), row->report->reported_at);
    put_fact(page, _("scanner: "), imaging_device(row->report));
    put_fact(page, _("hospital's telephone: "), row->telephone);
}

/* ---- reasons and duties --------------------------------------------------------------- */

void
desk_rule(struct page *page, const struct hr_rule *rule)
{
    page_put_html(page, rule_view(words_english() ? rule->en : rule->zh));
    page_html(page, " <small>");
    page_put_html(page, rule_view(rule->citation));
    if (rule->other_zh.size > 0) {
        page_html(page, "</small> <small>%s", _("Another reading: "));
        page_put_html(page, rule_view(words_english() ? rule->other_en : rule->other_zh));
    }
    page_html(page, "</small>");
}

/* The rules behind a decision: first those that are not met, then what is unknown, then those
 * that are met. */
static void
put_rules(struct page *page, const struct hr_pack *pack, const struct hr_decision *decision)
{
    static const enum hr_value values[] = {HR_FALSE, HR_UNKNOWN, HR_TRUE};
    const char *const signs[] = {_("not met: "), _("not known: "), ""};
    const char *const classes[] = {"no", "open", "yes"};
    page_html(page, "<ul>");
    for (size_t i = 0; i < 3; i++) {
        for (unsigned check = 0; check < HR_CHECK_COUNT; check++) {
            const struct hr_rule *rule = hr_pack_check_rule(pack, (enum hr_check)check);
            if (rule != NULL && decision->checks[check] == values[i]) {
                page_html(page, "<li class=%s>%s", classes[i], signs[i]);
                desk_rule(page, rule);
            }
        }
    }
    page_html(page, "</ul>");
}

static void
put_duties(struct page *page, const struct order_row *row, bool if_recognized,
           const char *title)
{
    const struct hr_duty *duties[ROW_DUTIES_MAX];
    size_t count = row_duties(row, if_recognized, duties);
    if (count == 0) {
        return;
    }
    page_html(page, "<h2>%s</h2><ul>", title);
    for (size_t i = 0; i < count; i++) {
        page_html(page, "<li class=yes>");
        desk_rule(page, &duties[i]->rule);
    }
    page_html(page, "</ul>");
}

static void
put_why(struct page *page, const struct order_row *row)
{
    const Hr__Answer__Cosigned *cosigned = row->result->cosigned;
    if (row->rules == NULL) {
        return;
    }

    page_html(page, "<details><summary class=link>%s</summary>", _("Reasons and duties"));
    for (size_t i = 0; i < row->verdicts->count; i++) {
        const struct hr_decision *one = &row->verdicts->decisions[i];
        page_html(page, "<h2>");
        page_put_html(page, rule_view(hr_pack_document(row->verdicts->packs[i])));
        page_html(page, "%s%s</h2>", _(": "), hr_verdict_title(one->shown, words_english()));
        put_rules(page, row->verdicts->packs[i], one);
    }

    put_duties(page, row, true, _("If the result is recognized"));
    put_duties(page, row, false, _("If the examination is repeated"));
    page_html(page, "<p class=note>");
    if (cosigned != NULL && cosigned->of == 0) {
        page_html(page,
                  _("This is entry %lld of the issuer's signed log. The network has no other "
                    "witnesses."),
                  row->leaf);
    } else if (cosigned != NULL) {
        page_html(page,
                  _("This is entry %lld of the issuer's signed log, which %lld of %lld "
                    "witnessing institutions have also signed."),
                  row->leaf, (long long)cosigned->by, (long long)cosigned->of);
    }
    page_html(page, "%s%s</p></details>", _(" Decision "), row->decision);
}

/* ---- the forms that decide on a result ---- */

static void
begin_outcome(const struct desk *desk, const struct order_row *row)
{
    desk_form(desk, "/outcome");
    page_html(desk->p, "<input type=hidden name=decision value=\"%s\">", row->decision);
}

static void
put_actions(const struct desk *desk, const struct order_row *row)
{
    if (row_is_acceptable(row)) {
        begin_outcome(desk, row);
        desk_assistance_field(desk, row, NULL);
        page_html(desk->p, "<button name=what value=recognized class=%s>%s</button></form>",
                  row->offer == OFFER_PRESELECTED ? "main" : "second", _("Accept"));
    }

    page_html(desk->p, "<details class=again><summary class=btn>%s</summary>", _("Repeat ..."));
    begin_outcome(desk, row);
    desk_reason_fields(desk, row, NULL);
    if (row->needs_signature) {
        desk_signer_field(desk, "", "");
    }
    if (row->needs_explanation) {
        desk_informed_field(desk, "");
    }

    page_html(desk->p, "<button name=what value=repeated>%s</button></form></details>",
              _("Record the repeat"));
}

/* Write the recorded outcome.  Its text for the chart is built from an order with only this
 * result. */
static void
put_outcome(const struct desk *desk, const struct order_row *row)
{
    struct line_part part = {.item = row->item, .panel = "", .ordered = true};
    struct line_entry entry = {.row = row, .part = &part, .role = ROLE_OFFERED};
    struct line line = {
        .given = "", .parts = &part, .part_count = 1, .entries = &entry, .entry_count = 1};
    struct desk alone = *desk;
    alone.lines = &(struct order_model){.at = &line, .count = 1};
    char *text = desk_record_text(&alone);
    page_html(desk->p, "<p class=ok>%s</p><p class=chart>%s</p>",
              row->outcome == ROW_ACCEPTED
                  ? _("Recorded: recognized. For the chart:")
                  : _("Recorded: repeated. For the chart, and to tell the patient:"),
              text);
    free(text);
    int64_t undo_s = live_view_undo_s(desk->v, desk->s->used_s);
    if (undo_s != 0 && choices_find(&desk->v->choices, row->decision)->record.at_s == undo_s) {
        desk_button(desk, "/undo", 0, _("Undo"));
    }
}

/* The caveats of a result.  A culture shows its antibiogram and the caveats of all its rows,
 * because the buttons below decide on all of them. */
static void
put_caveats(const struct desk *desk, const struct order_row *row)
{
    json_auto_t *seen = json_object();
    ROWS_EACH (one, desk->a->results) {
        CAVEATS_EACH (caveat, one->caveats) {
            if ((one == row || rows_same_germ(one, row)) &&
                desk_first_time(seen, caveat->text)) {
                desk_caveat(desk, caveat, "");
            }
        }
    }

    doubt_put_receipt(desk, row);
    if (row->germ[0] != '\0') {
        desk_culture(desk, row);
    }
    if (row->germ[0] != '\0' &&
        !desk->v->unordered) { /* Further susceptibility tests may be in another log entry. */
        desk_button(desk, "/all", 0, _("Open the whole report with all susceptibility tests"));
    }
}

static void
put_state(const struct desk *desk, const struct order_row *row)
{
    if (row->outcome == ROW_WAITING) {
        page_html(desk->p, "<p class=alert>%s</p>",
                  _("This is being recorded. Load the page again."));
    } else if (row->outcome != ROW_UNDECIDED) {
        put_outcome(desk, row);
    }
}

/* A test that an open order has is decided there, so that she need not choose twice. */
static void
put_decision(const struct desk *desk, const struct order_row *row, bool is_contradicted)
{
    const struct live_view *order =
        desk->v->unordered ? doctor_order_with(desk->s, desk->v, row->item) : NULL;
    page_html(desk->p, "<div class=do>");
    if (order != NULL) {
        page_html(desk->p, "<a class=\"btn main\" href=\"%s/lookup/%s\">%s</a>", desk->s->base,
                  order->id, _("Decide in the order"));
    } else if (row->rules != NULL && !is_contradicted && !row->result->monitoring) {
        put_actions(desk, row);
    }
    doubt_form(desk, row);
    page_html(desk->p, "</div>");
}

/* Whether `other` is another value of the same report as `row`.  A large or corrected report
 * may be spread over several log entries. */
static bool
is_other_value(const struct order_row *other, const struct order_row *row)
{
    const bool has_same_number = row->report_id[0] != '\0' &&
                                 strcmp(other->report_id, row->report_id) == 0 &&
                                 rows_same_draw(other, row);
    return other != row && other->opened && !rows_same_germ(other, row) &&
           (has_same_number || rows_same_report(other, row));
}

/* List the report's other values, or write a button that fetches them.  Only a look-up of all
 * reports includes the values that nobody ordered, and it omits sensitive ones. */
static void
put_other_values(const struct desk *desk, const struct order_row *row)
{
    if (!desk->v->unordered) {
        page_html(desk->p,
                  "<p><button class=link formaction=\"%s/all\" name=report_of value=%zu>%s"
                  "</button></p>",
                  desk->s->base, row->index, _("Other values of this report"));
        return;
    }

    size_t count = 0;
    page_html(desk->p, "<section class=history><h2>%s</h2><table>",
              _("Other values of this report"));
    ROWS_EACH (other, desk->a->results) {
        if (!is_other_value(other, row)) {
            continue;
        }
        count++;
        page_html(desk->p, "<tr><td><a href=\"");
        desk_link(desk, other);
        page_html(desk->p, "\">%s</a><td>", phrase_row(desk, other).text);
        desk_value(desk, other);
        desk_qualifiers(desk, other);
        CAVEATS_EACH (caveat, other->caveats) {
            if (desk_is_printed(caveat) && (!caveat->only_earlier || other->void_value)) {
                desk_caveat(desk, caveat, "");
            }
        }
        page_html(desk->p, "<td class=s>%s", other->reference);
    }

    page_html(desk->p, "</table><p class=s>%s %s</p></section>",
              count == 0 ? _("No other value can be shown.") : "",
              desk->a->lookup->older_left_out > 0
                  ? _("Values that were measured again may be missing.")
                  : "");
}

static void
put_background(const struct desk *desk, const struct order_row *row)
{
    desk_form(desk, "/again");
    if (row->germ[0] == '\0' && row->laboratory && !row->result->paper) {
        put_other_values(desk, row);
    }
    if (row->germ[0] == '\0') {
        desk_history(desk, row);
    }
    put_why(desk->p, row);
    page_html(desk->p, "</form>");
}

/* Write the page of an examination, with the decision at the top and the images beside the
 * text. */
static void
put_report(const struct desk *desk, const struct order_row *row, const char *contradiction)
{
    struct page *page = desk->p;
    page_html(page, "<div class=\"sum of-report\"><a href=\"%s/lookup/%s\">← %s</a><h1>%s ",
              desk->s->base, desk->v->id, _("Back"), phrase_row(desk, row).text);
    if (row->value[0] != '\0') {
        desk_value(desk, row);
    }

    page_html(page, "<span class=source>");
    put_source(page, row);
    page_html(page, "</span></h1><p class=tag>%s</p>",
              contradiction != NULL ? contradiction : desk_verdict(row));
    desk_against_issuer(desk, row);
    put_decision(desk, row, contradiction != NULL);
    page_html(page, "</div><div class=report><article>");
    desk_form(desk, "/again");
    put_caveats(desk, row);
    put_state(desk, row);
    page_html(page, "<p class=opens>");
    desk_images(desk, row);
    page_html(page, "</p>");
    put_texts(page, row);
    desk_qualifiers(desk, row);
    page_html(page, "<p class=signed-by>");
    put_signatures(page, row);
    put_facts(page, row);
    page_html(page, "</form>");
    put_background(desk, row);
    page_html(page, "</article>");
    if (viewer_film(desk->v, row->index) != NULL) {
        viewer_put(desk, row);
    }
    page_html(page, "</div>");
}

void
desk_result(const struct desk *desk, const struct order_row *row)
{
    const char *contradiction = lines_contradiction(desk->lines, row);
    if ((row->opened && !row->laboratory) || viewer_film(desk->v, row->index) != NULL) {
        put_report(desk, row, contradiction);
        return;
    }

    page_html(desk->p, "<p><a href=\"%s/lookup/%s\">← %s</a></p><article>", desk->s->base,
              desk->v->id, _("Back"));
    page_html(desk->p, "<p class=tag>%s</p>",
              contradiction != NULL ? contradiction : desk_verdict(row));
    desk_against_issuer(desk, row);
    page_html(desk->p, "<h1>%s ", phrase_row(desk, row).text);
    desk_value(desk, row);
    desk_qualifiers(desk, row);
    page_html(desk->p, "</h1>");
    desk_form(desk, "/again");
    put_caveats(desk, row);
    page_html(desk->p, "<p class=note>");
    put_source(desk->p, row);
    put_facts(desk->p, row);
    put_limits(desk, row->details);
    if (!row->result->paper) { /* Its typed result is in the heading. */
        put_texts(desk->p, row);
    }
    desk_images(desk, row);
    put_state(desk, row);
    page_html(desk->p, "</form>");
    put_decision(desk, row, contradiction != NULL);
    put_background(desk, row);
    page_html(desk->p, "</article>");
}
