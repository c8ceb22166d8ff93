#include "node/app/web/operator/operator.h"

#include "node/app/web/review/review.h"
#include "proto/base.h"

enum { ROWS_SHOWN = 40, CELL_CHARS = 300 };
#define AST "LAB.BACT.AST"

/* The cells of a row of the code map, as huren import --unmapped names them. */
static const char *const parts[CODEMAP_CELLS] = {"sender", "system", "local_code",
                                                 "item",   "unit",   "specimen"};
enum { CODE = 2, ITEM = 3 };

static void
put_text(struct page *p, struct hr_text text)
{
    page_put_html(p, (struct view){(const uint8_t *)text.bytes, text.size});
}

/* Can one of these codes be an examination?  Most laboratory results have a unit. */
static bool
may_be_examination(const json_t *list)
{
    bool may = false;
    JSON_EACH (o, list) {
        may |= json_text(o, "unit")[0] == '\0' && json_text(o, "only_specimen")[0] == '\0';
    }
    return may;
}

/* The items to choose from while typing.  The whole catalog makes a heavy page. */
static void
put_items(struct page *p, const struct policy_set *policy, bool examinations)
{
    const struct hr_catalog *catalog = policy_set_catalog(policy);
    page_html(p, "<datalist id=items>");
    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        const struct hr_item *item = hr_catalog_at(catalog, i);
        struct hr_text name = words_english() ? item->name_en : item->name_zh;
        if (item->kind != HR_LAB && !examinations) {
            continue;
        }
        page_html(p, "<option value=\"");
        put_text(p, item->code);
        page_html(p, "\">");
        put_text(p, name);
    }
    page_html(p, "<option value=->%s<option value=no>%s</datalist>", _("not in the catalog"),
              _("never map this code"));
}

/* The name that the catalog has for a code. */
static void
put_name(struct page *p, const struct policy_set *policy, const char *code)
{
    const struct hr_item *item = policy_set_item(policy, code);
    if (item != NULL) {
        struct hr_text name = words_english() ? item->name_en : item->name_zh;
        page_html(p, " <small>");
        put_text(p, name);
        page_html(p, "</small>");
    }
}

static void
put_row(struct page *p, const struct policy_set *policy, const json_t *o, size_t i)
{
    page_html(
        p,
        "<tr><th scope=row>%s <small>%s</small></th><td data-name=\"%s\">%s %s %s</td><td "
        "data-name=\"%s\">%lld</td><td data-name=\"%s\">",
        json_text(o, "local_code"), json_text(o, "sender"), _("Printed as"),
        json_text(o, "name"), json_text(o, "unit"), json_text(o, "specimen"),
        _("Number of results"), json_number(o, "results"), _("Item"));
    for (size_t k = 0; k < CODEMAP_CELLS; k++) {
        static const char *const members[CODEMAP_CELLS] = {
            "sender", "system", "local_code", NULL, "only_unit", "only_specimen"};
        if (k != ITEM) {
            page_html(p, "<input type=hidden name=%s%zu value=\"%s\">", parts[k], i,
                      json_text(o, members[k]));
        }
    }
    page_html(p,
              "<input name=item%zu list=items maxlength=64 autocomplete=off aria-label=\"%s\" "
              "value=\"%s\">",
              i, _("Item"), json_text(o, "suggestion"));
    put_name(p, policy, json_text(o, "suggestion"));
    if (json_text(o, "advice")[0] != '\0') {
        page_html(p, "<br><small>%s</small><input type=hidden name=advised%zu value=1>",
                  json_text(o, "advice"), i);
    }
    page_html(p,
              "</td><td data-name=\"%s\"><input type=checkbox name=yes%zu value=1 "
              "aria-label=\"%s\">",
              _("Confirm"), i, _("Confirm"));
}

struct site_reply
codes_load(struct turn *t)
{
    return TURN_SERVICE(t, SITE_OBJECTS, import_list_unmapped(t->cli, true));
}

void
codes_put(struct turn *t, struct page *p, const json_t *list, const char *why)
{
    const struct site_options *o = &t->site->options;
    const struct policy_set *policy = o->policy(o->ctx);
    size_t count = json_array_size(list);
    if (count == 0 || t->session == NULL) {
        page_html(p, "<p class=done>%s</p>",
                  why == NULL
                      ? _("Every code in this hospital's results is mapped to a catalog item.")
                      : "");
    } else {
        page_html(p, "<p class=note>");
        page_html(
            p,
            _("No catalog item is mapped to %zu codes of this hospital, so other hospitals "
              "cannot find their results. Tick the correct suggestions, and save them."),
            count);
        page_html(p, " %s</p>",
                  _("This list covers up to 1,000 recent reports; huren import --unmapped "
                    "reads all."));
        html_form(p, t->session, "/codes");
        page_html(p, "<p class=do><button class=main name=exact value=1>%s</button></p></form>",
                  _("Map all exact name matches"));
        html_form(p, t->session, "/codes");
        page_html(
            p,
            "<table class=\"card stacked\"><thead><tr><th scope=col>%s<th scope=col>%s<th "
            "scope=col>%s<th "
            "scope=col>%s<th scope=col>%s</tr></thead><tbody>",
            _("Code"), _("Printed as"), _("Number of results"), _("Item"), _("Confirm"));
        size_t open = 0, antibiotics = 0;
        for (size_t i = 0; i < count && i < ROWS_SHOWN; i++) {
            put_row(p, policy, json_array_get(list, i), i);
            open += json_text(json_array_get(list, i), "suggestion")[0] == '\0' &&
                    json_text(json_array_get(list, i), "advice")[0] == '\0';
            antibiotics += strcmp(json_text(json_array_get(list, i), "suggestion"), AST) == 0;
        }
        page_html(p, "</tbody></table>");
        put_items(p, policy, may_be_examination(list));
        if (antibiotics > 1) { /* they come by the dozen */
            page_html(p, "<p><label><input type=checkbox name=antibiotics value=1> ");
            page_html(p, _("the %zu suggested as susceptibility tests are right"), antibiotics);
            page_html(p, "</label></p>");
        }
        if (open > 1) {
            page_html(p, "<p><label><input type=checkbox name=rest value=1> ");
            page_html(p,
                      _("the catalog has no item for the %zu codes without a suggestion; other "
                        "hospitals will not see their results"),
                      open);
            page_html(p, "</label></p>");
        }
        page_html(p, "<p class=do><button class=main>%s</button></p></form>",
                  _("Save the ticked rows"));
    }
    review_put(t, p, count > 0);
}

/* Write one row of the form, if it is marked, by itself or with all antibiotics; with `rest`
 * also one without an item, as one that the catalog does not have.  False: nothing is left. */
static bool
write_row(struct turn *t, size_t i, bool rest, struct page *p, size_t *written)
{
    char name[32], cells[CODEMAP_CELLS][CELL_CHARS];
    const char *row[CODEMAP_CELLS];
    for (size_t k = 0; k < CODEMAP_CELLS; k++) {
        snprintf(name, sizeof name, "%s%zu", parts[k], i);
        row[k] = turn_field(t, name, cells[k], sizeof cells[k]);
    }
    snprintf(name, sizeof name, "advised%zu", i);
    bool advised = turn_is_ticked(t, name);
    snprintf(name, sizeof name, "yes%zu", i);
    bool none = rest && !advised && cells[ITEM][0] == '\0' && cells[CODE][0] != '\0';
    bool antibiotic = strcmp(cells[ITEM], AST) == 0 && turn_is_ticked(t, "antibiotics");
    if (!turn_is_ticked(t, name) && !none && !antibiotic) {
        return cells[CODE][0] != '\0';
    }
    row[ITEM] = none ? "-" : cells[ITEM];
    struct site_reply r = TURN_SERVICE(t, SITE_TEXT, map_add(t->cli, row, 1));
    if (r.code == 0) {
        ++*written;
    } else {
        page_html(p, "<p class=alert>%s%s%s</p>", cells[CODE], _(": "), turn_reason(r.why));
    }
    site_reply_free(&r);
    return true;
}

/* Write the rows, then take up again what waited for them. */
void
codes_post(struct turn *t)
{
    struct page errors = {0}, p = {0};
    struct site_reply r = {0};
    size_t written = 0;
    bool rest = turn_is_ticked(t, "rest");
    for (size_t i = 0; i < ROWS_SHOWN && write_row(t, i, rest, &errors, &written); i++) {
    }
    bool exact = turn_is_ticked(t, "exact");
    if (exact) {
        r = TURN_SERVICE(t, SITE_TEXT, map_exact(t->cli, false));
        if (r.code > 1) {
            page_html(&errors, "<p class=alert>%s</p>", turn_reason(r.why));
        }
    } else if (written > 0) {
        r = TURN_SERVICE(t, SITE_TEXT, import_retry(t->cli));
    }
    turn_begin(t, &p, _("Codes"));
    char *text = page_take(&errors);
    page_markup(&p, text);
    if (!exact) {
        page_html(&p, "<p class=%s>", written > 0 ? "done" : "note");
        page_html(&p, _("%zu rows written to codemap.csv"), written);
        page_html(&p, "</p>");
    }
    page_html(&p, "<pre>%s</pre><p><a href=/codes>%s</a></p>", r.text, _("Back"));
    turn_page(t, &p);
    free(text);
    site_reply_free(&r);
}
