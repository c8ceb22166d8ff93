#include "node/app/web/govern/item_page.h"

#include "proto/base.h"

enum { TITLE_CHARS = 256, ITEMS_SHOWN = 10 };

static const char *
pack_title(const struct screen *screen, const char *id, char out[TITLE_CHARS])
{
    const struct policy_set *all =
        screen->turn->site->options.all_packs(screen->turn->site->options.ctx);
    const size_t at = all == NULL ? SIZE_MAX : policy_set_find(all, id, strlen(id));
    if (at == SIZE_MAX) {
        return id;
    }
    const struct hr_text title = hr_pack_title(policy_set_pack(all, at), words_english());
    text_show((struct view){(const uint8_t *)title.bytes, title.size}, out, TITLE_CHARS);
    return out;
}

/* ---- the lists in force ---- */

size_t
item_page_count(const struct screen *screen)
{
    json_auto_t *codes = json_object();
    for (size_t i = 0; i < screen->view->pack_count; i++) {
        JSON_EACH (item, json_object_get(screen->view->lists, screen->view->packs[i])) {
            json_set_flag(codes, json_text(item, "code"), true);
        }
    }
    return json_object_size(codes);
}

static void
put_items(struct page *page, const json_t *items, size_t first, size_t end)
{
    static const char *const kinds[] = {[HR_KIND_NONE] = N_("Not stated"),
                                        [HR_LAB] = N_("Laboratory"),
                                        [HR_IMAGING] = N_("Imaging examination"),
                                        [HR_PATHOLOGY] = N_("Pathology")};
    page_html(page, "<table><thead><tr><th>%s<th>%s<th>%s<tbody>", _("Item"), _("Category"),
              _("Time limit"));

    for (size_t i = first; i < end && i < json_array_size(items); i++) {
        const json_t *item = json_array_get(items, i);
        page_html(page, "<tr><th scope=row>%s<td>%s<td>", json_text(item, "name"),
                  _(kinds[json_number(item, "kind")]));
        if (json_object_get(item, "limit_days") != NULL) {
            page_html(page, _("%d days"), (int)json_number(item, "limit_days"));
        } else {
            page_html(page, "<span class=s>%s</span>", _("as the rules say"));
        }
    }
    page_html(page, "</table>");
}

static void
put_list(struct screen *screen, const char *pack, const json_t *items, bool is_waiting)
{
    struct page *page = &screen->out;
    const size_t count = json_array_size(items);
    char title[TITLE_CHARS];
    if (count == 0) {
        return;
    }

    page_html(page, "<section class=card><h2>");
    page_html(page,
              is_waiting ? _("Published, not yet in force: %s (%zu items)")
                         : _("In force: %s (%zu items)"),
              pack_title(screen, pack, title), count);
    page_html(page, "</h2>");
    put_items(page, items, 0, ITEMS_SHOWN);

    if (count > ITEMS_SHOWN) {
        page_html(page, "<details><summary class=in>");
        page_html(page, _("Show all %zu"), count);
        page_html(page, "</summary>");
        put_items(page, items, ITEMS_SHOWN, count);
        page_html(page, "</details>");
    }
    page_html(page, "</section>");
}

/* ---- fields ---- */

static void
put_fixed_note(struct screen *screen, const struct govern_table *sent)
{
    const bool is_local = sent->territory != NULL || sent->mark != NULL || sent->start != NULL;
    for (size_t i = 0; !is_local && i < screen->view->pack_count; i++) {
        if (screen->view->fixed_list[i] &&
            (sent->pack == NULL || strcmp(sent->pack, screen->view->packs[i]) == 0)) {
            char title[TITLE_CHARS];
            page_html(&screen->out, "<p class=\"note amber\">");
            page_html(&screen->out,
                      _("The rules \"%s\" come with a fixed item list. To recognize more tests "
                        "in your city or county, enter its division code below, and the mark "
                        "that its reports carry. Without these, your list only adds tests to "
                        "the catalog, and does not make them recognized."),
                      pack_title(screen, screen->view->packs[i], title));
            page_html(&screen->out, "</p>");
        }
    }
}

/* Write the fields for an item list's rule pack, territory, mark and citation.  A network that
 * has no rules yet sees the defaults as placeholders. */
static void
put_owner(struct screen *screen, const struct govern_table *sent)
{
    struct page *page = &screen->out;
    const bool is_first = screen->view->pack_count == 0;
    if (!is_first) {
        page_html(page, "<label>%s<select name=pack>", _("Rules that the list belongs to"));
        html_option(page, "",
                    _("The rules that apply in the area entered below, or else the network's"),
                    NULL);
        for (size_t i = 0; i < screen->view->pack_count; i++) {
            char title[TITLE_CHARS];
            html_option(page, screen->view->packs[i],
                        pack_title(screen, screen->view->packs[i], title), sent->pack);
        }
        page_html(page, "</select></label>");
    }

    page_html(page, "<label>%s<input name=territory value=\"%s\" placeholder=\"%s\"></label>",
              _("Division code of the territory (for a local list)"), sent->territory,
              is_first ? screen->view->territory : "");
    page_html(page, "<label>%s<input name=mark value=\"%s\" placeholder=\"%s\"></label>",
              _("Recognition mark printed on reports (required for an area's first list)"),
              sent->mark, is_first ? "互认" : "");
    screen_field(screen,
                 _("Number of the official document (required for an area's first list)"),
                 "text", "citation", sent->citation);
}

static void
put_first_day(struct screen *screen, const struct govern_table *sent)
{
    screen_field(screen, _("Takes effect on (default: in a week)"), "date", "from", sent->from);
    page_html(&screen->out,
              "<label class=tick><input type=checkbox name=announced%s> %s</label>",
              sent->announced ? " checked" : "",
              _("Take effect immediately; I confirm that the hospitals have had this list for "
                "48 hours"));
}

void
item_page_put_fields(struct screen *screen, const struct govern_table *sent)
{
    put_fixed_note(screen, sent);
    put_owner(screen, sent);
    put_first_day(screen, sent);
    screen_field(screen, _("Default for how long a result stays valid, such as 7d"), "text",
                 "limit", sent->limit);
}

/* ---- tasks ---- */

/* Begin a task's folded form.  It is open if it was just refused. */
static void
begin_form(struct screen *screen, const char *task, const char *label)
{
    char sent[16];
    const bool was_refused =
        screen->notice.trouble != NULL &&
        strcmp(turn_field(screen->turn, "task", sent, sizeof sent), task) == 0;
    page_html(&screen->out, "<details id=%s%s><summary class=btn>%s</summary>", task,
              was_refused ? " open" : "", label);

    screen_form(screen, "/govern/table");
    screen_hidden(screen, "task", task);
    page_html(&screen->out, "<div class=form>");
}

static void
end_form(struct screen *screen)
{
    page_html(&screen->out, "<p class=s>%s</p></div></form></details>",
              _("Nothing changes until the draft is signed and published."));
}

static void
put_clinical_task(struct screen *screen, const struct govern_table *sent, bool may_change)
{
    const char *whose = _("The built-in clinical table applies. No clinician has reviewed it.");
    if (screen->view->reviewed_clinical_table) {
        whose = _("The network has signed the whole clinical table as reviewed.");
    } else if (screen->view->own_clinical_table) {
        whose = _("The network has changed some rows of the built-in clinical table.");
    }

    page_html(&screen->out,
              "<section class=\"card%s\"><h2>%s</h2><div class=in><p class=s>%s</p><a "
              "class=btn href=\"/govern/clinical.xlsx\">%s</a> ",
              screen->view->reviewed_clinical_table ? "" : " unreviewed",
              _("Review the critical limits and age limits"), whose, _("Download workbook"));

    if (may_change) {
        begin_form(screen, "clinical", _("Upload it"));
        page_html(&screen->out, "<label>%s<input type=file name=file required></label>",
                  _("The workbook, as the laboratory directors corrected it"));
        put_first_day(screen, sent);
        page_html(&screen->out, "<button class=main>%s</button>", _("Upload"));
        end_form(screen);
    }
    page_html(&screen->out, "</div></section>");
}

static void
put_list_task(struct screen *screen, const struct govern_table *sent)
{
    page_html(&screen->out, "<section class=card><h2>%s</h2><div class=in><p class=s>%s</p>",
              _("Recognize more tests in your area"),
              _("You need the whole list, its document's number and your mark."));

    begin_form(screen, "list", _("Upload a new item list"));
    page_html(&screen->out, "<label>%s<input type=file name=file required></label>",
              _("The workbook or CSV file, as it was issued"));
    item_page_put_fields(screen, sent);
    page_html(&screen->out, "<button class=main>%s</button>", _("Upload"));
    end_form(screen);
    page_html(&screen->out, "</div></section>");
}

static void
put_start_task(struct screen *screen, const struct govern_table *sent)
{
    static const char *const labels[ITEM_STARTS] = {N_("Start from the province's list"),
                                                    N_("Start from the whole catalog")};
    if (!screen->view->starts[START_PROVINCE] && !screen->view->starts[START_ALL]) {
        return;
    }

    page_html(&screen->out, "<section class=card><h2>%s</h2><div class=in><p class=s>%s</p>",
              _("Put the townships under the duty"),
              _("A consortium's own list binds members of every level. You need no file, and "
                "the province's time limits are kept."));

    struct govern_table started = *sent;
    started.start = item_start_names[START_PROVINCE]; /* Such a list is always a local one. */
    begin_form(screen, "start", _("Make the consortium's list"));
    item_page_put_fields(screen, &started);
    for (enum item_start start = 0; start < ITEM_STARTS; start++) {
        if (screen->view->starts[start]) {
            page_html(&screen->out, "<button class=main name=start value=%s>%s</button>",
                      item_start_names[start], _(labels[start]));
        }
    }

    end_form(screen);
    page_html(&screen->out, "</div></section>");
}

void
item_page_put(struct screen *screen, const struct govern_table *sent)
{
    const struct document_state *policy = &screen->view->documents[CHARTER_POLICY];
    const bool may_change = policy->signed_count == 0 && !policy->outdated;

    page_html(&screen->out, "<div class=\"row item-lists\"><div>");
    const char *pack;
    json_t *items;
    json_object_foreach(screen->view->waiting_lists, pack, items)
    {
        if (!json_equal(items, json_object_get(screen->view->lists, pack))) {
            put_list(screen, pack, items, true);
        }
    }
    json_object_foreach(screen->view->lists, pack, items)
    {
        put_list(screen, pack, items, false);
    }

    if (item_page_count(screen) == 0) {
        page_html(&screen->out, "<p class=\"card empty\">%s</p>",
                  _("No item list is in force."));
    }

    page_html(&screen->out, "</div><div class=side>");
    put_clinical_task(screen, sent, may_change);
    if (may_change) {
        put_list_task(screen, sent);
        put_start_task(screen, sent);
    }
    page_html(&screen->out, "</div></div>");
}
