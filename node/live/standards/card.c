#include "node/live/standards/card.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/live/desk/desk_plan.h"
#include "node/live/reason.h"
#include "node/live/standards/alert.h"
#include "node/live/standards/card_id.h"
#include "node/rules/page.h"
#include "proto/json_alloc.h"
#include "proto/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    SHORT_CHARS = 36, /* of a name or value in a summary */
    LISTED_MAX = 20,  /* reports that a card of a patient names */
    TEXT_BYTES = 1200 /* of an impression in a card */
};

/* ---- texts ---- */

/* The first characters of a text from outside, as plain text. */
static const char *
shorten(const char *text, size_t most, char out[4 * CARD_SUMMARY_CHARS_MAX + 4])
{
    char shown[4 * CARD_SUMMARY_CHARS_MAX + 1];
    size_t size = text_show(text_view(text), shown, sizeof shown), at = 0, count = 0;
    uint32_t point;
    while (at < size && count < most) {
        at += text_next((struct view){(const uint8_t *)shown, size}, at, &point);
        count++;
    }
    snprintf(out, 4 * CARD_SUMMARY_CHARS_MAX + 4, "%.*s%s", (int)at, shown,
             at < size ? "…" : "");
    return out;
}

/* Add text from outside to a detail, which clients read as Markdown: none of its signs may
 * become a link, a picture or a tag. */
static void
put(struct page *p, const char *text)
{
    char shown[TEXT_BYTES];
    (void)text_show(text_view(text), shown, sizeof shown);
    for (const char *c = shown; *c != '\0'; c++) {
        bool link =
            (*c == ':' && c[1] == '/') || (*c == '.' && c > shown && c[-1] == 'w') || *c == '@';
        page_put(p, link || strchr("\\`*_[]<>&|~#!", *c) != NULL ? "\\%c" : "%c", *c);
    }
}

static const char *
item_name(const struct cards *c, const char *code, char out[200])
{
    const struct hr_item *item = policy_set_item(c->policy, code);
    struct hr_text t = item == NULL      ? (struct hr_text){code, strlen(code)}
                       : words_english() ? item->name_en
                                         : item->name_zh;
    snprintf(out, 200, "%.*s", (int)t.size, t.bytes);
    return out;
}

/* The item's name as its issuer writes it, else as the catalog does. */
static const char *
result_name(const struct cards *c, const json_t *r, char out[200])
{
    return json_text(r, "name")[0] != '\0' ? json_text(r, "name")
                                           : item_name(c, json_text(r, "item"), out);
}

/* What the rules say of a result; but first whatever speaks against it. */
static void
put_verdict(struct page *p, const json_t *r)
{
    const json_t *d = desk_decision(r);
    json_t *alerts = json_array();
    alerts_add(r, alerts);
    page_put(p, ": ");
    for (size_t i = 0; i < json_array_size(alerts); i++) {
        page_put(p, "%s", i == 0 ? "" : " ");
        put(p, json_string_value(json_array_get(alerts, i)));
    }
    if (json_array_size(alerts) == 0) {
        put(p, json_text(json_object_get(d, "title"), words_english() ? "en" : "zh"));
    }
    if (json_array_size(alerts) == 0 && json_text(d, "document")[0] != '\0') {
        page_put(p, " (");
        put(p, json_text(d, "document"));
        page_put(p, ")");
    }
    json_decref(alerts);
}

/* One result in a detail: "- 钾 4.10 mmol/L (3.5-5.3), county hospital, 2026-12-22 08:05: ...".
 */
static void
put_result(struct page *p, const struct cards *c, const json_t *r)
{
    char name[200];
    const char *side = json_text(r, "interval"), *when = json_text(r, "examined_at");
    page_put(p, "- **");
    put(p, result_name(c, r, name));
    page_put(p, "** ");
    put(p, json_text(r, json_text(r, "value")[0] != '\0' ? "value" : "impression"));
    page_put(p, " ");
    put(p, json_text(r, "unit"));
    page_put(p, "%s",
             strcmp(side, "above") == 0   ? " ↑"
             : strcmp(side, "below") == 0 ? " ↓"
                                          : "");
    if (json_text(r, "reference")[0] != '\0') {
        page_put(p, " (");
        put(p, json_text(r, "reference"));
        page_put(p, ")");
    }
    if (json_flag(r, "critical")) {
        page_put(p, ", **%s**", _("critical value"));
    }
    page_put(p, ", ");
    put(p, json_text(r, "issuer_name"));
    page_put(p, ", %.10s %.5s", when, strlen(when) > 11 ? when + 11 : "");
    put_verdict(p, r);
    page_put(p, "\n");
}

/* ---- one card ---- */

/* A card with what all have.  Takes the detail. */
static json_t *
make_card(const struct cards *c, const char *summary, struct page *detail,
          const char *indicator)
{
    char line[4 * CARD_SUMMARY_CHARS_MAX + 4], *text = NULL;
    json_t *card = json_pack("{s:s,s:s,s:{s:s}}", "summary",
                             shorten(summary, CARD_SUMMARY_CHARS_MAX - 1, line), "indicator",
                             indicator, "source", "label", c->source);
    if (page_finish(detail, &text) == STATUS_OK && text[0] != '\0') {
        json_object_set_new(card, "detail", json_string(text));
    }
    free(text);
    if (c->url != NULL) {
        json_object_set_new(card, "links",
                            json_pack("[{s:s,s:s,s:s}]", "label", _("Look at it and decide"),
                                      "url", c->url, "type", "absolute"));
    }
    return card;
}

json_t *
cards_trouble(const struct cards *c, const char *why)
{
    struct page detail = {0};
    page_put(&detail, "%s", ""); /* a text of its own, also without a reason */
    put(&detail, why);
    return json_pack("[o]", make_card(c, _("Results of other hospitals could not be looked up"),
                                      &detail, "warning"));
}

/* Name each hospital that did not answer in time, and what else may be missing: without a card
 * a doctor takes it that nobody has a result.  NULL: the answer is whole. */
static json_t *
gaps_card(const struct cards *c)
{
    const json_t *names = json_object_get(c->answer, "silent_names");
    json_t *gaps = json_array();
    struct page detail = {0};
    char line[4 * CARD_SUMMARY_CHARS_MAX + 4], summary[8 * CARD_SUMMARY_CHARS_MAX] = "";
    size_t used = 0;
    alerts_add_gaps(c->answer, gaps);
    if (json_array_size(names) + json_array_size(gaps) == 0) {
        json_decref(gaps);
        return NULL;
    }
    for (size_t i = 0; i < json_array_size(names); i++) {
        const char *one = json_string_value(json_array_get(names, i));
        shorten(one == NULL ? "" : one, SHORT_CHARS, line);
        if (used + strlen(line) + 4 < sizeof summary / 2) {
            used += (size_t)snprintf(summary + used, sizeof summary - used, "%s%s",
                                     i == 0 ? "" : _(", "), line);
        }
        page_put(&detail, "- ");
        put(&detail, one == NULL ? "" : one);
        page_put(&detail, "\n");
    }
    if (json_array_size(names) > 0) {
        page_put(&detail, "\n%s\n\n",
                 _("They may hold results. Open the page and look up again, or ask there."));
    }
    for (size_t i = 0; i < json_array_size(gaps); i++) {
        page_put(&detail, "- ");
        put(&detail, json_string_value(json_array_get(gaps, i)));
        page_put(&detail, "\n");
    }
    json_decref(gaps);
    if (json_array_size(names) == 0) {
        return make_card(c, _("This look-up may be incomplete"), &detail, "info");
    }
    char text[sizeof summary + 100];
    snprintf(text, sizeof text, _("No answer in time: %s"), summary);
    return make_card(c, text, &detail, "warning");
}

/* ---- orders ---- */

/* What answers one order. */
struct found {
    const json_t *order;
    json_t *take, *ask; /* results, borrowed ones in lists of ours */
    size_t items,
        usable;         /* examinations that it stands for; those with a result to recognize */
    const char *beyond; /* what its panel has besides */
    uint8_t number;     /* among the orders */
};

/* May a result be suggested for this order?  One question has one side and part for all orders,
 * so what a code leaves open is compared here; the physician decides on the part of the body.
 */
static bool
fits(const struct cards *c, const json_t *order, const json_t *r)
{
    const char *code = json_text(r, "item"), *asked = json_text(order, "side");
    const char *side = json_text(r, "side");
    const struct hr_item *item = policy_set_item(c->policy, code);
    return item == NULL ||
           (!item->site_open && (item->side != HR_SIDE_OPEN || strcmp(side, "both") == 0 ||
                                 (asked[0] != '\0' && strcmp(asked, side) == 0)));
}

static void
look_for(const struct cards *c, const json_t *item, struct found *f)
{
    const json_t *results = json_object_get(c->answer, "results");
    const char *code = json_text(item, "item");
    size_t before = json_array_size(f->take);
    json_t *ask = NULL; /* the most useful one */
    for (size_t i = 0; code[0] != '\0' && i < json_array_size(results); i++) {
        json_t *r = json_array_get(results, i);
        const char *asked = json_text(r, json_text(r, "asked")[0] == '\0' ? "item" : "asked");
        enum desk_state state = strcmp(asked, code) == 0 ? desk_state(r, NULL) : DESK_NONE;
        if (state == DESK_TAKE && fits(c, f->order, r)) {
            json_array_append(f->take, r);
        } else if (state == DESK_TAKE || state == DESK_ASK) {
            ask = ask == NULL ? r : ask;
        }
    }
    if (json_array_size(f->take) == before && ask != NULL) {
        json_array_append(f->ask, ask);
    }
    f->items++;
    f->usable += json_array_size(f->take) > before;
    f->beyond = json_text(item, "beyond")[0] != '\0' ? json_text(item, "beyond") : f->beyond;
}

/* "钾 4.10 mmol/L (county hospital, 2026-12-22)", or how many of a panel. */
static void
summarize(const struct cards *c, const struct found *f, bool take, char *out, size_t cap)
{
    char name[200], a[600], b[600], value[600], unit[600];
    const json_t *list = take ? f->take : f->ask, *r = json_array_get(list, 0);
    if (take && f->items > 1) {
        snprintf(out, cap,
                 _("%s: %u of %u examinations can be recognized from other hospitals"),
                 shorten(json_text(f->order, "name"), SHORT_CHARS, a), (unsigned)f->usable,
                 (unsigned)f->items);
        return;
    }
    snprintf(out, cap,
             take ? _("Can be recognized: %s %s %s (%s, %.10s)")
                  : _("For you to judge: %s %s %s (%s, %.10s)"),
             shorten(result_name(c, r, name), SHORT_CHARS, a),
             shorten(json_text(r, "value"), SHORT_CHARS / 2, value),
             shorten(json_text(r, "unit"), SHORT_CHARS / 2, unit),
             shorten(json_text(r, "issuer_name"), SHORT_CHARS, b), json_text(r, "examined_at"));
}

/* The reasons for examining again that the rules of this decision know. */
static json_t *
override_reasons(const struct cards *c, const json_t *decision)
{
    struct reason r;
    json_t *list = json_array();
    for (size_t i = 0; reason_at(c->policy, decision, i, &r); i++) {
        json_array_append_new(list, json_pack("{s:o,s:s,s:o}", "code",
                                              json_stringn(r.code.bytes, r.code.size), "system",
                                              CARD_REASONS, "display",
                                              json_stringn(r.words.bytes, r.words.size)));
    }
    return list;
}

/* Let the card be answered: its name, the reasons against it, and, if results answer the whole
 * order, the suggestion to remove it.  A card whose decisions one name cannot hold is answered
 * on the page alone. */
static void
add_answers(const struct cards *c, const struct found *f, json_t *card)
{
    char text[CARD_ID_CHARS];
    struct card_id id = {.order = f->number};
    const json_t *first = desk_decision(json_array_get(f->take, 0));
    const char *reference = json_text(f->order, "reference");
    for (size_t i = 0; i < json_array_size(f->take); i++) {
        const json_t *d = desk_decision(json_array_get(f->take, i));
        if (!card_id_add(&id, json_text(d, "decided"))) {
            return;
        }
    }
    card_id_write(&id, false, text);
    json_object_set_new(card, "uuid", json_string(text));
    json_object_set_new(card, "overrideReasons", override_reasons(c, first));
    if (f->usable == f->items && reference[0] != '\0') {
        const char *label = _("Recognize, and remove the order");
        card_id_write(&id, true, text);
        json_object_set_new(card, "selectionBehavior", json_string("at-most-one"));
        json_object_set_new(card, "suggestions",
                            json_pack("[{s:s,s:s,s:b,s:[{s:s,s:s,s:s}]}]", "label", label,
                                      "uuid", text, "isRecommended", (int)(f->beyond == NULL),
                                      "actions", "type", "delete", "description", label,
                                      "resourceId", reference));
    }
}

/* The card of an order; NULL: no other hospital has anything for it. */
static json_t *
order_card(const struct cards *c, const struct found *f)
{
    bool take = json_array_size(f->take) > 0, critical = false;
    struct page detail = {0};
    char summary[8 * CARD_SUMMARY_CHARS_MAX];
    if (!take && json_array_size(f->ask) == 0) {
        return NULL;
    }
    for (int part = take ? 0 : 1; part < 2; part++) {
        const json_t *list = part == 0 ? f->take : f->ask;
        if (part == 1 && json_array_size(list) > 0) {
            page_put(&detail, "\n%s\n\n", _("For you to judge on the page:"));
        }
        for (size_t i = 0; i < json_array_size(list); i++) {
            const json_t *r = json_array_get(list, i);
            put_result(&detail, c, r);
            critical = critical || json_flag(r, "critical");
        }
    }
    if (f->beyond != NULL) {
        page_put(&detail, "\n%s", _("The order has besides: "));
        put(&detail, f->beyond);
        page_put(&detail, "\n");
    }
    summarize(c, f, take, summary, sizeof summary);
    json_t *card = make_card(c, summary, &detail, critical ? "critical" : "info");
    if (take) {
        add_answers(c, f, card);
    }
    return card;
}

/* ---- a patient ---- */

/* What other hospitals have examined, in one card; NULL: nothing. */
static json_t *
list_card(const struct cards *c)
{
    const json_t *results = json_object_get(c->answer, "results");
    struct page detail = {0};
    char summary[200], name[200];
    size_t others = 0;
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *r = json_array_get(results, i), *items = json_object_get(r, "items");
        if (json_flag(r, "own") || ++others > LISTED_MAX) {
            continue;
        }
        page_put(&detail, "- %.10s ", json_text(r, "examined_at"));
        put(&detail, json_text(r, "issuer_name"));
        for (size_t k = 0; k < json_array_size(items); k++) {
            const char *code = json_string_value(json_array_get(items, k));
            page_put(&detail, "%s", k == 0 ? ": " : _(", "));
            put(&detail, item_name(c, code == NULL ? "" : code, name));
        }
        page_put(&detail, "\n");
    }
    snprintf(summary, sizeof summary, _("Other hospitals have %u reports of this patient"),
             (unsigned)others);
    json_t *card = make_card(c, summary, &detail, "info");
    if (others == 0) {
        json_decref(card);
        card = NULL;
    }
    return card;
}

/* ---- all ---- */

static void
add(json_t *cards, json_t *card)
{
    if (card != NULL) {
        json_array_append_new(cards, card);
    }
}

json_t *
cards_make(const struct cards *c)
{
    unsigned long failures = json_alloc_failures();
    const json_t *items = json_object_get(c->answer, "items");
    json_t *cards = json_array();
    if (c->orders == NULL) {
        add(cards, list_card(c));
    }
    for (size_t i = 0; i < json_array_size(c->orders); i++) {
        struct found f = {.order = json_array_get(c->orders, i),
                          .number = (uint8_t)i,
                          .take = json_array(),
                          .ask = json_array()};
        for (size_t k = 0; k < json_array_size(items); k++) {
            const json_t *item = json_array_get(items, k);
            if (json_number(item, "ordered") == (json_int_t)i) {
                look_for(c, item, &f);
            }
        }
        add(cards, order_card(c, &f));
        json_decref(f.take);
        json_decref(f.ask);
    }
    add(cards, gaps_card(c));
    return json_alloc_checked(cards, failures);
}
