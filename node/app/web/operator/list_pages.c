#include "node/app/web/operator/list_pages.h"

#include "proto/base.h"

#include "crypto/line.h"

enum { PAGES_MAX = 1000 * 1000 };

bool
list_page_number(struct turn *turn, uint64_t *out)
{
    const char *text = turn->rest[0] == '\0' ? "1" : turn->rest;
    if (line_decimal(text_view(text), PAGES_MAX, out) != STATUS_OK || *out == 0) {
        turn_say(turn, 404, _("This list has no such page."));
        return false;
    }
    return true;
}

struct list_page
list_page_load(struct turn *turn, struct page *page, enum oversight_list list,
               const char *network, uint64_t number)
{
    char *why;
    const uint64_t first = (number - 1) * OVERSIGHT_PAGE_ROWS;
    json_t *rows = turn_rows(
        TURN_SERVICE(turn, SITE_OBJECTS, oversight_list(turn->cli, list, network, first)),
        &why);
    struct list_page loaded = {.number = number, .rows = rows};
    const size_t count = json_array_size(rows);
    if (why != NULL) {
        html_why(page, why);
    } else if (count == 0) {
        page_html(page, "<p class=note>%s</p>",
                  _("This list is being made from the logs. Open the page again later."));
    } else {
        loaded.totals = json_incref(json_array_get(rows, count - 1));
        (void)json_array_remove(rows, count - 1);
    }
    free(why);
    return loaded;
}

void
list_page_free(struct list_page *list)
{
    json_decref(list->rows);
    json_decref(list->totals);
}

static void
put_link(struct page *page, const char *path, uint64_t number, const char *text)
{
    page_html(page, "<a class=\"btn small\" href=\"%s%lld\">%s</a> ", path, (long long)number,
              text);
}

void
list_page_put_footer(struct page *page, const struct list_page *list, const char *path)
{
    const uint64_t count = (uint64_t)json_number(list->totals, "count");
    const uint64_t pages = (count + OVERSIGHT_PAGE_ROWS - 1) / OVERSIGHT_PAGE_ROWS;
    page_html(page, "<p class=note>");
    if (list->number > 1 && pages > 0) {
        put_link(page, path, list->number > pages ? pages : list->number - 1, _("Newer rows"));
    }
    if (list->number < pages) {
        put_link(page, path, list->number + 1, _("Older rows"));
    }
    if (pages > 1 && list->number <= pages) {
        page_html(page, _("Page %lld of %lld, with %lld rows in all, newest first."),
                  (long long)list->number, (long long)pages, (long long)count);
    }

    if (json_array_size(json_object_get(list->totals, "missing")) > 0) {
        page_html(page, " %s",
                  _("Some logs are incomplete on this node, so there may be more."));
    }
    page_html(page, " %s", _("Last updated: "));
    html_time(page, json_text(list->totals, "as_of"));
    page_html(page, "</p>");
}
