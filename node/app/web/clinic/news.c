/* web/clinic/news.c: tells the doctor what a table has changed, and what Publish will change.
 */
#include "node/app/web/clinic/pages.h"

#include "node/results/worklist/changes.h"

/* An address holds no patient, so it has only the time by which the entries know their upload.
 */
#define AFTER "/today/after/"
#define ADDED "added/"
#define SAVED "saved/"

static void
go_after(struct turn *turn, const char *what, long long number)
{
    char path[64];
    snprintf(path, sizeof path, AFTER "%s%lld", what, number);
    turn_go(turn, path);
}

void
news_go_added(struct turn *turn, int64_t at_ms)
{
    go_after(turn, ADDED, at_ms);
}

void
news_go_saved(struct turn *turn, long long count)
{
    go_after(turn, SAVED, count);
}

static bool
has_kind(const json_t *changes, enum change_kind kind)
{
    JSON_EACH (change, changes) {
        if (json_number(change, "kind") == kind) {
            return true;
        }
    }
    return false;
}

static void
put_changes(struct page *page, const json_t *changes)
{
    static const char *const words[CHANGE_KINDS] = {[CHANGE_ADDED] = N_("added"),
                                                    [CHANGE_REPLACED] = N_("changed"),
                                                    [CHANGE_REMOVED] = N_("value taken out")};
    JSON_EACH (change, changes) {
        page_html(page, _("%s%s: "), change_at == 0 ? "" : _("; "),
                  json_has_text(change, "name") ? json_text(change, "name")
                                                : _("A restricted test"));
        if (json_has_text(change, "was")) {
            page_html(page, "%s → %s", json_text(change, "was"), json_text(change, "now"));
        } else {
            page_html(page, "%s", _(words[json_number(change, "kind")]));
        }
    }
}

void
news_put_correction(struct page *page, const json_t *entry, const char *look)
{
    const json_t *stood = json_object_get(entry, "stood_values");
    if (stood == NULL || json_flag(entry, "published")) {
        return;
    }

    json_auto_t *changes = changes_since(entry, stood);
    if (json_array_size(changes) == 0) {
        return;
    }
    page_html(page, "<p class=\"%s\">%s", look, _("Changes to the published report: "));
    put_changes(page, changes);
    if (has_kind(changes, CHANGE_REMOVED)) {
        page_html(page, "<br>%s", _("Publishing withdraws each value that was taken out."));
    }
    page_html(page, "</p>");
}

static bool
came_at(const json_t *entry, long long at_ms)
{
    return at_ms > 0 && json_number(json_object_get(entry, "upload"), "at_ms") == at_ms;
}

/* Return what the entry's last table has changed in it, or NULL if that table has made it. */
static json_t *
changes_by_upload(const json_t *entry)
{
    const json_t *before = json_object_get(json_object_get(entry, "upload"), "before");
    return before == NULL ? NULL : changes_since(entry, before);
}

static void
put_counts(struct page *page, const json_t *entries, long long at_ms)
{
    size_t added = 0, grown = 0, changed = 0;
    JSON_EACH (entry, entries) {
        if (!came_at(entry, at_ms)) {
            continue;
        }
        json_auto_t *changes = changes_by_upload(entry);
        const bool has_grown = has_kind(changes, CHANGE_ADDED);
        const bool has_lost =
            has_kind(changes, CHANGE_REPLACED) || has_kind(changes, CHANGE_REMOVED);
        added += changes == NULL;
        grown += has_grown;
        changed += changes != NULL && (has_lost || !has_grown);
    }

    page_html(page, "<p class=\"tell%s\" role=status><span>", changed > 0 ? "" : " info");
    if (added + grown + changed == 0) {
        page_html(page, "%s", _("Nothing was new: the page already has these results."));
    } else {
        page_html(page,
                  _("New reports: %zu. Reports that gained a test: %zu. Reports that were "
                    "changed: %zu."),
                  added, grown, changed);
    }
}

static void
put_added(struct page *page, const json_t *entries, long long at_ms)
{
    put_counts(page, entries, at_ms);
    JSON_EACH (entry, entries) {
        json_auto_t *changes = came_at(entry, at_ms) ? changes_by_upload(entry) : NULL;
        if (changes == NULL) {
            continue;
        }

        const json_t *view = json_object_get(entry, "view");
        page_html(page, "<br>%s　%s　", json_text(view, "name"), json_text(view, "report_id"));
        put_changes(page, changes);
        if (json_array_size(changes) == 0) {
            page_html(page, "%s", _("No value has changed, but another cell has."));
        }
    }
    page_html(page, "</span></p>");
}

void
news_put_outcome(struct page *page, const struct turn *turn, const json_t *entries)
{
    const struct view path = text_view(turn->path);
    if (text_begins(path, AFTER ADDED)) {
        put_added(page, entries, strtoll(turn->rest + strlen(ADDED), NULL, 10));
    } else if (text_begins(path, AFTER SAVED)) {
        page_html(page, "<p class=tell role=status>");
        page_html(
            page,
            _("Reports that you had just edited were saved, but not published: %lld. Check "
              "them, and press Publish again."),
            strtoll(turn->rest + strlen(SAVED), NULL, 10));
        page_html(page, "</p>");
    }
}
