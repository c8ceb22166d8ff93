#include "node/app/web/standards/card.h"

#include "proto/base.h"

#include "node/app/web/desk/other_reports.h"
#include "node/app/web/standards/card_id.h"
#include "node/app/web/standards/card_text.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/exchange/order/attention.h"
#include "node/exchange/order/reason.h"
#include "node/results/clinical/unit_text.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/plural.h"

enum {
    SHORT_CHARS = 36, /* the most characters of a name or value in a card's summary */
    /* After this many reports, the patient's card lists only those with a warning. */
    LISTED_MAX = 20,
    HEADLINE_BYTES = 4 * CARD_LINE_BYTES + 100
};

/* Build a card from its draft, and free the draft's detail text. */
static json_t *
finish(const struct cards *c, struct card_draft *d, const char *summary)
{
    char line[CARD_LINE_BYTES], *text = page_take(&d->detail);
    json_t *card = json_pack("{s:s,s:s,s:{s:s},s:s*}", "summary",
                             card_shorten(summary, CARD_SUMMARY_CHARS_MAX - 1, line),
                             "indicator", caveat_severity_name(d->worst), "source", "label",
                             c->source, "detail", text[0] == '\0' ? NULL : text);
    free(text);
    return card;
}

static json_t *
discard(struct card_draft *d)
{
    free(d->detail.bytes);
    return NULL;
}

/* ---- the card of one order ---- */

/* The results found for one order.  `line` is the order line that the physician's page would
 * show. */
struct found {
    const struct order *order;
    const struct line *line;
    struct card_draft draft;
    struct card_id id;
    bool unnamed; /* The card's decisions do not fit into one UUID. */
    /* The numbers of ordered parts that have a result to recognize, and that have any
     * result. */
    unsigned usable, reported;
    const struct order_row *first; /* the first result to recognize, or NULL */
    const struct order_row *worst; /* the first result with the worst caveat */
    bool worst_superseded;
    const struct order_row *gravest; /* the most dangerous value, or NULL */
    enum caveat_severity danger;     /* the indicator that `gravest` calls for */
    bool notable;                    /* The order has something that is worth a card. */
};

/* The card shared by all order lines whose results are merely too old. */
struct lapsed_card {
    json_t *card; /* owned by the list of cards; NULL until the first such line */
    struct phrase names;
};

static bool
is_acceptable(const struct found *f, const struct line_entry *e)
{
    return e->role == ROLE_OFFERED && line_accepts_at_once(f->line, e->row) &&
           e->compared.fit == FIT_FITS;
}

static bool
is_covered(const struct found *f, const struct line_part *part)
{
    LINE_ENTRIES (e, f->line) {
        if (e->part == part && e->role == ROLE_OFFERED && !is_acceptable(f, e)) {
            return false;
        }
    }
    return part->offered;
}

/* Put the decisions of the covered parts into the card's UUID. */
static void
take_results(struct found *f)
{
    json_auto_t *seen = json_object();
    LINE_ENTRIES (e, f->line) {
        if (f->first == NULL && is_acceptable(f, e) && is_covered(f, e->part)) {
            f->first = e->row;
        }
    }
    LINE_ENTRIES (e, f->line) {
        if (e->role == ROLE_OFFERED && is_covered(f, e->part) &&
            desk_first_time(seen, e->row->asked)) {
            f->unnamed |= !card_id_add(&f->id, e->row->decision, e->row->verdicts->count);
        }
    }
}

static bool
will_be_reread(const struct found *f, const struct line_entry *e)
{
    return e->role == ROLE_OFFERED && is_covered(f, e->part) &&
           row_assistance(e->row, false) == ASSISTANCE_REREADING;
}

/* Note in a ServiceRequest which reports are to be read again. */
static void
add_references(const struct found *f, json_t *request)
{
    LINE_ENTRIES (e, f->line) {
        if (will_be_reread(f, e)) {
            json_t *notes = json_array();
            (void)json_array_extend(notes, json_object_get(request, "note"));
            json_array_append_new(
                notes,
                json_pack("{s:s}", "text", phrase_reference(f->draft.desk, e->row).text));
            json_object_set_new(request, "note", notes);
        }
    }
}

static bool
is_read_again(const struct found *f)
{
    LINE_ENTRIES (e, f->line) {
        if (will_be_reread(f, e)) {
            return true;
        }
    }
    return false;
}

/* Return what remains to be ordered after a recognition, as a CodeableConcept; NULL if nothing.
 */
static json_t *
remaining_parts(struct found *f)
{
    json_auto_t *names = NULL;
    const char *only = NULL;
    LINE_PARTS (part, f->line) {
        f->reported += part->shown;
        if (is_covered(f, part)) {
            f->usable++;
            continue;
        }
        json_auto_t *before = names;
        only = before == NULL ? part->item : NULL;
        names =
            json_sprintf("%s%s%s", before == NULL ? "" : json_string_value(before),
                         before == NULL ? "" : _(", "), phrase_part(f->draft.desk, part).text);
    }
    if (is_read_again(f)) {
        return json_pack("{s:s++}", "text", names == NULL ? "" : json_string_value(names),
                         names == NULL ? "" : _(", "), phrase_rereading(f->line));
    }
    if (only != NULL) {
        return json_pack("{s:O,s:[{s:s,s:s}]}", "text", names, "coding", "system",
                         "urn:huren:item", "code", only);
    }
    return names == NULL ? NULL : json_pack("{s:O}", "text", names);
}

/* Keep `r` as the line's most dangerous value if it is worse than the current one.  A narrative
 * report counts only if its danger is grave. */
static void
weigh(struct found *f, const struct order_row *r, enum danger danger)
{
    if (danger == DANGER_NONE || (danger == DANGER_NOTABLE && r->in_words)) {
        return;
    }
    const enum caveat_severity severity =
        danger == DANGER_GRAVE ? CAVEAT_CRITICAL : CAVEAT_WARNING;
    if (severity > f->danger ||
        (severity == f->danger && desk_danger(r) > desk_danger(f->gravest))) {
        f->gravest = r;
        f->danger = severity;
    }
}

/* Whether no earlier line is an unknown order.  One card covers all orders that are not
 * understood. */
static bool
is_first_unknown(const struct desk *d, const struct line *l)
{
    bool is_first = true;
    for (const struct line *before = d->lines->at; is_first && before < l; before++) {
        is_first = !line_is_unknown(before);
    }
    return is_first;
}

/* Add the critical values that the page shows beside the line, and weigh all its values. */
static void
put_dangers(struct found *f)
{
    const struct desk *d = f->draft.desk;
    const struct line *l = f->line;
    ROWS_EACH (r, d->a->unresolved) {
        if (danger_is_beside(d->a, l, r) && (l->searched || is_first_unknown(d, l))) {
            card_put_result(&f->draft, r, false);
            page_put(&f->draft.detail, "  - ⚠⚠ %s\n",
                     r->opened
                         ? row_alarm_label(r)
                         : _("A report with a critical or unclear result could not be read"));
            if (r->in_doubt) {
                page_put(&f->draft.detail, "  - ⚠ %s\n", _("patient or value in doubt"));
            }
            weigh(f, r, DANGER_GRAVE);
        }
    }
    LINE_ENTRIES (e, l) {
        weigh(f, e->row, danger_of_row(d->a, e->row));
        /* An abnormal value that can still be accepted needs a warning at any age. */
        if (e->role == ROLE_OFFERED && e->row->abnormal && !e->row->details->lapsed &&
            !e->row->caveats->rechecked) {
            weigh(f, e->row, DANGER_NOTABLE);
        }
    }
    for (size_t i = 0; i < l->other_count; i++) {
        weigh(f, l->others[i].row, danger_of_other(d->a, l, l->others[i].row));
    }
}

/* Base the card's indicator and summary on the most dangerous value, unless a caveat is
 * worse. */
static void
follow_danger(struct found *f)
{
    if (f->gravest != NULL && f->danger >= f->draft.worst) {
        f->draft.worst = f->danger;
        f->worst = f->gravest;
        f->worst_superseded = f->gravest->superseded;
    }
    f->notable |= f->gravest != NULL;
}

/* Add either the newest results of the line, or the superseded ones. */
static void
put_results(struct found *f, bool superseded)
{
    LINE_ENTRIES (e, f->line) {
        const struct order_row *r = e->row;
        enum caveat_severity severity = card_severity(&f->draft, r, superseded);
        bool mere_history = e->role == ROLE_HISTORY && severity < CAVEAT_CRITICAL;
        if (mere_history || (r->superseded || e->role == ROLE_HISTORY) != superseded) {
            continue;
        }
        if (f->worst == NULL || severity > f->draft.worst) {
            f->worst = r;
            f->worst_superseded = superseded;
        }
        card_put_result(&f->draft, r, superseded);
        f->notable |=
            severity > CAVEAT_INFO || (r->standing != ROW_BARRED && r->standing != ROW_OWN);
    }
}

static void
put_recent(struct found *f)
{
    const struct desk *d = f->draft.desk;
    struct page *p = &f->draft.detail;
    struct recent_day recent;
    if (!line_lists_news(d->a, f->line) || !is_first_unknown(d, f->line)) {
        return;
    }
    page_put(p, "\n%s\n\n", _("Other recent reports"));
    for (size_t at = 0; desk_recent_day(d, &at, &recent);) {
        page_put(p, "- %s ", recent.day);
        card_put(p, recent.hospital);
        page_put(p, "%s", _(": "));
        card_put(p, recent.tests.text);
        page_put(p, "\n");
    }
    f->notable = true;
}

static void
put_line(struct found *f)
{
    const struct desk *d = f->draft.desk;
    put_results(f, false);
    put_dangers(f);
    ROWS_EACH (r, d->a->abnormal) {
        const bool is_told = r->critical && danger_is_beside(d->a, f->line, r);
        if (!r->alarm && !is_told && line_uses_draw(f->line, r)) {
            card_put_result(&f->draft, r, false);
        }
    }
    put_results(f, true);
    for (size_t i = 0; i < f->line->other_count; i++) {
        const struct line_entry *e = &f->line->others[i];
        if (f->worst == NULL ||
            card_severity(&f->draft, e->row, e->row->superseded) > f->draft.worst) {
            f->worst = e->row;
        }
        f->draft.hides_verdict = f->notable = true;
        card_put_result(&f->draft, e->row, e->row->superseded);
        /* Say how the report differs.  One that may be the ordered test already has a
         * caveat. */
        if (!row_may_be_ordered(e->row)) {
            page_put(&f->draft.detail, "  - ⚠ %s\n", e->compared.words);
        }
    }
    card_put_other_reports(&f->draft, f->line);
    LINE_PARTS (part, f->line) {
        bool warns = card_first_caveat(part->caveats) != NULL;
        const bool lacks = !part->shown && (part->absence[0] != '\0' || !part->has_lookalike);
        if (warns || lacks) {
            bool none = lacks && part->absence[0] == '\0';
            page_put(&f->draft.detail, "\n**");
            card_put(&f->draft.detail, phrase_part(d, part).text);
            page_put(&f->draft.detail, "** ");
            card_put(&f->draft.detail,
                     none ? caveat_nothing_found(d->a->lookup,
                                                 _("No result of another hospital was found"),
                                                 (char[CAVEAT_NOTHING_CHARS]){0})
                          : part->absence);
            page_put(&f->draft.detail, "\n");
            card_put_caveats(&f->draft, part->caveats);
        }
        f->notable |= warns;
    }
    put_recent(f);
    follow_danger(f);
}

static const char *
name_of_order(const struct found *f, char out[CARD_LINE_BYTES])
{
    const bool only_coded = f->order->name == f->order->code;
    return card_shorten(only_coded ? phrase_line(f->draft.desk, f->line).text : f->order->name,
                        SHORT_CHARS, out);
}

/* Write a summary that quotes one value.  Begin with the order's name if the value is only a
 * part of the order, or is not offered for it. */
static void
summarize_value(const struct found *f, const struct order_row *r, bool safe,
                char out[HEADLINE_BYTES])
{
    char name[CARD_LINE_BYTES], issuer[CARD_LINE_BYTES], value[CARD_LINE_BYTES],
        unit[CARD_LINE_BYTES];
    const struct line *l = f->line;
    const char *lead = _("Please note: ");
    if (safe) {
        lead = _("Can be recognized: ");
    } else if ((r->causes & CAUSE_GROUPS_DIFFER) != 0) {
        lead = _("Blood groups differ: ");
    } else if (r == f->worst && f->worst_superseded) {
        lead = _("Note this EARLIER result: ");
    } else if (r->offer != OFFER_NOTHING) {
        lead = _("For you to judge: ");
    }

    size_t used = 0;
    if (l->part_count > 1 || r->offer == OFFER_NOTHING) {
        used = (size_t)snprintf(out, HEADLINE_BYTES, "%s · ", name_of_order(f, name));
    }
    snprintf(out + used, HEADLINE_BYTES - used, _("%s%s %s%s%s (%s, %.10s)"), lead,
             card_shorten(phrase_row(f->draft.desk, r).text, SHORT_CHARS, name),
             card_shorten(r->value, SHORT_CHARS / 2, value), unit_gap(r->unit),
             card_shorten(unit_text(r->unit), SHORT_CHARS / 2, unit),
             card_shorten(r->issuer_name, SHORT_CHARS, issuer), r->examined_at);
}

/* Write a card's summary, such as "Can be recognized: 钾 4.10 mmol/L (county hospital,
 * 2026-12-22)".  For a panel, it usually counts the tests instead. */
static void
summarize(const struct found *f, bool safe, char out[HEADLINE_BYTES])
{
    char name[CARD_LINE_BYTES], issuer[CARD_LINE_BYTES];
    unsigned parts = (unsigned)f->line->part_count;
    const bool alarming = f->draft.worst == CAVEAT_CRITICAL || f->gravest != NULL;
    const struct order_row *r = f->first == NULL || alarming ? f->worst : f->first;
    name_of_order(f, name);
    if (r == NULL && line_is_unknown(f->line)) {
        snprintf(out, HEADLINE_BYTES,
                 _("%s: this name is not known, and other hospitals have recent reports"),
                 name);
    } else if (r == NULL) {
        snprintf(out, HEADLINE_BYTES, _("%s: results of other hospitals may be missing"), name);
    } else if (r == f->gravest && !r->opened) {
        snprintf(out, HEADLINE_BYTES, "%s%s%s", name, _(": "),
                 _("A report with a critical or unclear result could not be read"));
    } else if (f->line->lapsed && r->details->lapsed && !alarming) {
        snprintf(out, HEADLINE_BYTES, _("%s: an old result, for reference only (%s, %.10s)"),
                 name, card_shorten(r->issuer_name, SHORT_CHARS, issuer), r->examined_at);
    } else if (safe && parts > 1) {
        plural_snprintf(out, HEADLINE_BYTES,
                        _("%s: %u of %u examinations can be recognized from other hospitals"),
                        name, f->usable, parts);
    } else if (!alarming && parts > 1) {
        plural_snprintf(out, HEADLINE_BYTES,
                        _("%s: for you to judge; %u of %u examinations have results"), name,
                        f->reported, parts);
    } else {
        summarize_value(f, r, safe, out);
    }
}

/* List the elements of the ServiceRequest that were not compared with the results. */
static void
put_more(struct page *p, const json_t *more)
{
    static const char *const words[][2] = {
        {"specimen", N_("a specimen")},
        {"occurrenceTiming", N_("a repetition")},
        {"occurrenceDateTime", N_("a later time")},
        {"occurrencePeriod", N_("a period")},
        {"priority", N_("a priority")},
        {"doNotPerform", N_("that it is not to be performed")},
        {"bodySite", N_("a body site")},
        {"quantityQuantity", N_("a quantity")},
        {"note", N_("a remark")},
        {"reasonCode", N_("a reason")},
        {"code", N_("a name that says more than its code, or something else")}};
    page_put(p, "\n%s", _("Compare it yourself, because the order also states: "));
    for (size_t i = 0; i < json_array_size(more); i++) {
        const char *name = json_string_value(json_array_get(more, i));
        page_put(p, "%s", i == 0 ? "" : _(", "));
        card_put(p, list_label(words, sizeof words / sizeof *words, name, name));
    }
    page_put(p, "\n");
}

/* Mention a required or optional rereading.  A card has only one suggestion, so the physician
 * chooses an optional rereading on the page. */
static void
put_rereading(struct found *f)
{
    const struct line *l = f->line;
    const bool offers_slides = l->lead != NULL && l->parts->tissue && !l->parts->consultation;
    if (is_read_again(f)) {
        page_put(&f->draft.detail, "\n%s\n",
                 _("Read again here, with a new report. Do not scan again."));
    } else if (offers_slides && row_assistance(l->lead, true) == ASSISTANCE_REREADING) {
        page_put(&f->draft.detail, "\n%s\n",
                 _("To have the slides read again here, open the page."));
    }
}

/* Return the rule pack's reasons for a repeat, as a card's overrideReasons. */
static json_t *
override_reasons(const struct cards *c, const struct order_row *row)
{
    const struct hr_item *item = policy_set_item(c->policy, row->item);
    const bool is_imaging = item != NULL && item->kind == HR_IMAGING;

    struct reason r;
    json_t *list = json_array();
    for (size_t i = 0; reason_at(row->pack, i, &r); i++) {
        const struct view code = {(const uint8_t *)r.code.bytes, r.code.size};
        if (!is_imaging && text_is(code, REASON_BAD_IMAGES)) {
            continue;
        }
        json_array_append_new(list, json_pack("{s:o,s:s,s:o}", "code",
                                              json_stringn(r.code.bytes, r.code.size), "system",
                                              CARD_REASONS, "display",
                                              json_stringn(r.words.bytes, r.words.size)));
    }
    return list;
}

static bool
is_recommended(const struct found *f)
{
    return f->line->offer == OFFER_PRESELECTED && f->gravest == NULL;
}

/* Whether the card may have a suggestion.  The order needs an id.  Accepting it must also not
 * drop the unknown rest of a panel whose members vary: that rest cannot be ordered alone, and
 * can be waived only on the page. */
static bool
can_suggest(const struct found *f)
{
    bool can = f->order->reference[0] != '\0';
    LINE_PARTS (part, f->line) {
        can &= !part->goes_along;
    }
    return can;
}

/* Suggest to delete the order, or to reduce it to the parts in `rest`.  The latter is a single
 * update, so a client that does not support it keeps the whole order. */
static json_t *
suggestion(const struct cards *c, const struct found *f, json_t *rest)
{
    char uuid[CARD_ID_CHARS], name[CARD_LINE_BYTES];
    json_t *action;
    name_of_order(f, name);
    if (rest == NULL) {
        action = json_pack("{s:s,s:o,s:s}", "type", "delete", "description",
                           json_sprintf(_("Recognize, and remove the order %s"), name),
                           "resourceId", f->order->reference);
    } else {
        json_t *request = json_deep_copy(f->order->request);
        json_object_set(request, "code", rest);
        json_object_del(request, "text");
        add_references(f, request);
        action = json_pack("{s:s,s:o,s:o}", "type", "update", "description",
                           json_sprintf(_("Recognize, and order only %s in place of %s"),
                                        json_text(rest, "text"), name),
                           "resource", request);
    }
    card_id_write(&f->id, c->caller, true, uuid);
    return json_pack("{s:s,s:s,s:b,s:[o]}", "label", json_text(action, "description"), "uuid",
                     uuid, "isRecommended", (int)is_recommended(f), "actions", action);
}

/* Add what feedback needs: the card's UUID, its override reasons and, if can_suggest allows,
 * its suggestion.  If two orders have the same results, only the first card gets them. */
static void
add_answers(const struct cards *c, const struct found *f, json_t *rest, const json_t *before,
            json_t *card)
{
    char text[CARD_ID_CHARS];
    card_id_write(&f->id, c->caller, false, text);
    for (size_t i = 0; i < json_array_size(before); i++) {
        if (json_says(json_array_get(before, i), "uuid", text)) {
            return;
        }
    }
    json_set_text(card, "uuid", text);
    json_set_if_any(card, "overrideReasons", override_reasons(c, f->first));
    if (can_suggest(f)) {
        json_set_text(card, "selectionBehavior", "at-most-one");
        json_object_set_new(card, "suggestions", json_pack("[o]", suggestion(c, f, rest)));
    }
}

static bool
is_merely_lapsed(const struct found *f)
{
    const struct line *l = f->line;
    return l->lapsed && l->danger == DANGER_NONE && f->draft.worst == CAVEAT_INFO &&
           l->other_count == 0 && !line_lists_news(f->draft.desk->a, l);
}

/* Merge the cards of the lines whose results are merely too old.  Return `card` if it is the
 * first; otherwise merge it into the first and return NULL. */
static json_t *
share_card(const struct found *f, json_t *card, struct lapsed_card *lapsed)
{
    char name[CARD_LINE_BYTES], summary[HEADLINE_BYTES];
    phrase_append(&lapsed->names, _(", "), name_of_order(f, name));
    if (lapsed->card == NULL) {
        lapsed->card = card;
        return card;
    }
    snprintf(summary, sizeof summary, _("%s: old results, for reference only"),
             card_shorten(lapsed->names.text, 2 * SHORT_CHARS, name));
    json_set_text(lapsed->card, "summary", summary);
    json_object_set_new(
        lapsed->card, "detail",
        json_sprintf("%s\n%s", json_text(lapsed->card, "detail"), json_text(card, "detail")));
    json_decref(card);
    return NULL;
}

/* Return whether this hospital's own results, or its monitoring, leave nothing to tell about a
 * line. */
static bool
is_settled(const struct desk *d, const struct line *l)
{
    LINE_ENTRIES (e, l) {
        if (e->row->caveats->lasts || caveat_worst(e->part->caveats) > CAVEAT_INFO) {
            return false;
        }
    }
    const bool asks_nothing = line_is_redone(l) || l->cause == CAUSE_MONITORING;
    return asks_nothing && !order_line_interrupts(d->a, l);
}

/* Return an order's card, or NULL if there is nothing to report or it was merged into another
 * card. */
static json_t *
order_card(const struct cards *c, const struct desk *d, const struct line *l,
           const json_t *before, struct lapsed_card *lapsed)
{
    const struct order *o = &c->orders[l->index];
    struct found f = {
        .order = o,
        .line = l,
        .draft = {.desk = d,
                  .line = l,
                  .hides_verdict = l->lead != NULL && !line_shows_verdict(d->a, l)}};
    char summary[HEADLINE_BYTES], name[CARD_LINE_BYTES];
    if (o->foreign) {
        snprintf(summary, sizeof summary,
                 _("%s: not looked up, because the order is for another patient than the open "
                   "chart"),
                 card_shorten(o->name, SHORT_CHARS, name));
        return finish(c, &f.draft, summary);
    }
    put_line(&f);
    if (!f.notable || is_settled(d, l)) {
        return discard(&f.draft);
    }
    take_results(&f);
    json_auto_t *rest = remaining_parts(&f);
    bool take = f.first != NULL && json_array_size(o->more) == 0;
    if (json_array_size(o->more) > 0) {
        put_more(&f.draft.detail, o->more);
    }
    put_rereading(&f);
    summarize(&f, take && is_recommended(&f), summary);
    json_t *card = finish(c, &f.draft, summary);
    if (take && !f.unnamed) {
        add_answers(c, &f, rest, before, card);
    }
    return is_merely_lapsed(&f) ? share_card(&f, card, lapsed) : card;
}

/* ---- the patient, and the look-up as a whole ---- */

/* Return the card of the other hospitals' reports that belong to no order, such as restricted
 * ones, or NULL if there are none.  For patient-view, no report belongs to an order.  A silent
 * issuer's report that lists no items is left out. */
static json_t *
reports_card(const struct cards *c, const struct desk *desk)
{
    struct card_draft d = {.desk = desk};
    char summary[200];
    size_t others = 0, left = 0;
    const struct caveat *restriction = NULL;
    ROWS_EACH (r, desk->a->results) {
        if (r->standing == ROW_OWN || (r->silent && r->result->n_items == 0) ||
            lines_order(desk->lines, r->asked)) {
            continue;
        }
        others++;
        if (row_restriction(r) != NULL) {
            restriction = row_restriction(r);
        } else if (others <= LISTED_MAX || caveat_worst(r->caveats) > CAVEAT_INFO) {
            card_put_result(&d, r, false);
        } else {
            left++;
        }
    }
    if (restriction != NULL) {
        page_put(&d.detail, "%s", d.last == NULL ? "" : "\n");
        card_put_caveat(&d, restriction, NULL);
    }
    if (left > 0) {
        page_put(&d.detail, "\n");
        page_put(&d.detail, _("%u more reports are on the page."), (unsigned)left);
    }
    plural_snprintf(
        summary, sizeof summary,
        c->of_patient
            ? _("Other hospitals have %u reports of this patient")
            : _("Other hospitals have %u reports that could not be compared with the orders"),
        (unsigned)others);
    return others == 0 ? discard(&d) : finish(c, &d, summary);
}

/* Return the card with the failure or caveats of the whole look-up, or NULL if there are none.
 * Without this card, a physician would assume that no hospital has a result. */
static json_t *
lookup_card(const struct cards *c)
{
    struct card_draft d = {.worst = CAVEAT_INFO};
    const char *first = card_first_caveat(&c->answer->told.caveats);
    if (c->trouble != NULL) {
        d.worst = CAVEAT_WARNING;
        card_put(&d.detail, c->trouble);
        return finish(c, &d, _("Results of other hospitals could not be looked up"));
    }
    if (first == NULL) {
        return NULL;
    }
    const struct caveat *head = c->answer->told.caveats.first;
    const bool summary_says_all = head->next == NULL && head->kind == CAVEAT_KIND_by_drive;
    if (!summary_says_all) {
        card_put_caveats(&d, &c->answer->told.caveats);
    }
    return finish(c, &d, first);
}

json_t *
cards_make(const struct cards *c)
{
    json_auto_t *sent = json_array();
    bool orders_test = false;
    for (size_t i = 0; i < c->order_count; i++) {
        const struct order *o = &c->orders[i];
        orders_test |= json_array_size(o->items) > 0;
        json_array_append_new(sent,
                              json_pack("{s:O*,s:s,s:o}", "parts", o->foreign ? NULL : o->parts,
                                        "given", o->name, "subject", order_subject_json(o)));
    }
    struct order_model all;
    const struct desk d = {.lines = &all, .a = &all.answer, .policy = c->policy};
    const struct order_state state = {.lines = sent, .encounter = c->encounter};
    if (order_model_make(c->answer, &state, &all) != STATUS_OK) {
        order_model_free(&all);
        return NULL;
    }
    json_t *cards = json_array();
    struct lapsed_card lapsed = {0};
    LINES_EACH (l, &all) { /* Appending NULL does nothing. */
        (void)json_array_append_new(cards, order_card(c, &d, l, cards, &lapsed));
    }
    if (c->of_patient || orders_test) {
        (void)json_array_append_new(cards, reports_card(c, &d));
    }
    order_model_free(&all);
    (void)json_array_insert_new(
        cards,
        caveat_worst(&c->answer->told.caveats) == CAVEAT_CRITICAL ? 0 : json_array_size(cards),
        lookup_card(c));
    return cards;
}

void
cards_link(json_t *cards, const char *url)
{
    for (size_t i = 0; i < json_array_size(cards); i++) {
        json_object_set_new(json_array_get(cards, i), "links",
                            json_pack("[{s:s,s:s,s:s}]", "label", _("Look at it and decide"),
                                      "url", url, "type", "absolute"));
    }
}
