/* worklist/cli/showing.c: opens the entries that a page shows. */
#include "node/core/charter/charter.h"
#include "node/core/home/backup_history_io.h"
#include "node/results/rules/cli/backlog.h"
#include "node/results/worklist/cli/disputes.h"
#include "node/results/worklist/cli/drafts.h"
#include "node/results/worklist/logged.h"
#include "node/results/worklist/review.h"
#include "node/results/worklist/services.h"
#include "proto/day.h"
#include "proto/json/json_set.h"

enum { MINUTE_MS = 60000, DAY_MIN = 24 * 60 };

/* ---- which entries ---- */

static void
note_day(const struct docket *docket, json_t *page)
{
    char day[CHARTER_DATE_CHARS];
    const int64_t minute = docket->now_ms / MINUTE_MS;
    const int64_t local = minute + docket->in.options.offset_min;
    charter_date((local / DAY_MIN - json_number(page, "days_ago")) * DAY_S, day);
    json_set_text(page, "day", day);
    charter_date(local / DAY_MIN * DAY_S, day);
    json_object_set_new(
        page, "now",
        json_sprintf("%s %02d:%02d", day, (int)(local % DAY_MIN / 60), (int)(local % 60)));
    json_set_number(page, "begins_ms", (minute - local % DAY_MIN) * MINUTE_MS);
    json_set_number(page, "now_ms", docket->now_ms);
}

static bool
is_table(const json_t *page)
{
    return json_object_get(page, "days_ago") != NULL;
}

static bool
is_wanted(const json_t *page, const json_t *entry)
{
    const json_t *view = json_object_get(entry, "view");
    if (!is_table(page)) {
        return json_says(page, "id", json_text(entry, "id")) ||
               (json_has_text(page, "report_id") &&
                json_says(page, "report_id", json_text(view, "report_id")));
    }
    if (json_has_text(page, "name")) {
        return strstr(json_text(view, "name"), json_text(page, "name")) != NULL;
    }
    if (!json_flag(entry, "published")) {
        return true;
    }

    /* A report that needs her is listed whatever its day. */
    const bool needs_her = json_flag(entry, "doubtful") || json_flag(entry, "missing");
    const bool came_today = json_number(page, "days_ago") == 0 &&
                            json_number(entry, "changed") >= json_number(page, "begins_ms");
    return needs_her || came_today ||
           text_begins(text_view(json_text(view, "examined_at")), json_text(page, "day"));
}

/* ---- the intervals that the form proposes ---- */

/* Return 1 for a man, 0 for a woman, and -1 if the patient is not known to be an adult.  A
 * resident ID number holds the year of birth, and its 17th digit is odd for a man. */
static int
sex_of_adult(const json_t *entry, long this_year)
{
    enum { CARD_CHARS = 18, YEAR_AT = 6, SEX_AT = 16, ADULT_YEARS = 19 };
    const struct view card = text_view(json_text(json_object_get(entry, "view"), "number"));
    uint32_t born;
    if (card.count != CARD_CHARS ||
        !text_to_u32((struct view){card.bytes + YEAR_AT, 4}, &born) ||
        this_year < born + ADULT_YEARS) {
        return -1;
    }
    return card.bytes[SEX_AT] % 2;
}

static int
by_recency(const void *a, const void *b)
{
    const long long one = json_number(*(json_t *const *)a, "changed");
    const long long other = json_number(*(json_t *const *)b, "changed");
    return (one < other) - (one > other);
}

/* Return the last published report of each panel for an adult of each sex, the newest first. */
static json_t *
last_of_each_panel(const json_t *entries, long this_year)
{
    enum { PANELS_MAX = 64 };
    json_t **sorted = xcalloc(json_array_size(entries) + 1, sizeof(json_t *));
    for (size_t i = 0; i < json_array_size(entries); i++) {
        sorted[i] = json_array_get(entries, i);
    }
    qsort(sorted, json_array_size(entries), sizeof(json_t *), by_recency);

    json_t *last = json_array();
    json_auto_t *seen = json_object();
    for (json_t **entry = sorted; *entry != NULL && json_array_size(last) < PANELS_MAX;
         entry++) {
        char key[32];
        const long long panel = json_number(json_object_get(*entry, "view"), "panel");
        const int sex = sex_of_adult(*entry, this_year);
        snprintf(key, sizeof key, "%lld %d", panel, sex);
        if (json_flag(*entry, "published") && panel != 0 && sex >= 0 && !json_flag(seen, key)) {
            json_set_flag(seen, key, true);
            json_array_append(last, *entry);
        }
    }
    free(sorted);
    return last;
}

static enum status
note_intervals(struct docket *docket, json_t *page)
{
    const long this_year = strtol(json_text(page, "now"), NULL, 10);
    json_auto_t *last = last_of_each_panel(docket->entries, this_year);
    json_t *intervals = json_object_in(page, "intervals");
    TRY(docket_load(docket, last));
    JSON_EACH (entry, last) {
        JSON_EACH (result, json_object_get(json_object_get(entry, "view"), "results")) {
            const struct cell_name key =
                worklist_cell_name(json_text(result, "item"), sex_of_adult(entry, this_year));
            if (json_has_text(result, "reference") &&
                json_object_get(intervals, key.text) == NULL) {
                json_object_set(intervals, key.text, result);
            }
        }
    }
    return STATUS_OK;
}

/* ---- the page ---- */

struct backlog_of_page {
    json_t *backlog;
    int64_t now_s;
};

/* A mistaken time would say nothing about the quality rounds that the clinic lacks. */
static enum status
add_to_backlog(void *user, const struct imported *imported)
{
    const struct backlog_of_page *of_page = user;
    if (imported->action == IMPORT_PUBLISH || imported->unnamed) {
        backlog_add(of_page->backlog, imported->report, of_page->now_s);
    }
    return STATUS_OK;
}

/* Review a draft again, because the host may have mapped a code since.  A published entry needs
 * that only if it has warnings, which depend on the code map and the reader's language. */
static enum status
refresh(struct docket *docket, json_t *entry, json_t *backlog)
{
    const json_t *view = json_object_get(entry, "view");
    if (!json_flag(entry, "published")) {
        TRY(worklist_review(&docket->in.options, entry, add_to_backlog,
                            &(struct backlog_of_page){backlog, docket->now_ms / 1000}));
        return drafts_mark(docket, entry);
    }
    const bool is_outdated =
        json_flag(view, "uncoded") || json_object_get(view, "warnings") != NULL;
    return is_outdated ? worklist_review(&docket->in.options, entry, NULL, NULL) : STATUS_OK;
}

static enum status
open_wanted(struct docket *docket, json_t *page)
{
    json_auto_t *backlog = json_object(), *drafts = json_array();
    json_t *wanted = json_array_in(page, "entries"),
           *disputes = json_array_in(page, "disputes");
    json_auto_t *disputed = json_object();
    TRY(disputes_find(docket, disputes));
    JSON_EACH (dispute, disputes) {
        if (json_says(page, "id", json_text(dispute, "doubt"))) {
            json_set_flag(disputed, json_text(json_object_get(dispute, "entry"), "id"), true);
        }
    }

    bool has_published = false;
    JSON_EACH (entry, docket->entries) {
        has_published |= json_flag(entry, "issued");
        if (is_wanted(page, entry) || json_flag(disputed, json_text(entry, "id"))) {
            json_array_append(wanted, entry);
            json_array_append(drafts, json_flag(entry, "published") ? NULL : entry);
        }
    }

    TRY(docket_load(docket, wanted));
    TRY(docket_load_relatives(docket, drafts));
    JSON_EACH (entry, wanted) {
        TRY(refresh(docket, entry, backlog));
        logged_follow(entry);
    }
    if (is_table(page)) {
        json_object_set_new(page, "unmarked",
                            has_published ? backlog_warning_of_lapses(docket->cli, backlog)
                                          : backlog_warning(docket->cli, backlog));
    }
    return is_table(page) ? note_intervals(docket, page) : STATUS_OK;
}

static void
find_called(json_t *call, json_t *entries)
{
    JSON_EACH (entry, entries) {
        JSON_EACH (leaf, json_object_get(entry, "leaves")) {
            if (json_equal(leaf, json_object_get(call, "leaf")) &&
                json_says(entry, "origin", json_text(call, "origin"))) {
                json_object_set(call, "entry", entry);
            }
        }
    }
}

int
worklist_show(struct cli *cli, json_t *page)
{
    struct docket docket;
    struct backup_history history;
    enum status st = docket_open(&docket, cli, NULL);
    note_day(&docket, page);
    THEN(st, open_wanted(&docket, page));
    JSON_EACH (call, json_object_get(page, "calls")) {
        find_called(call, docket.withdrawn);
        find_called(call, docket.entries);
    }

    backup_history_read(cli->home, &history);
    json_object_update_new(page, json_pack("{s:O,s:I,s:I,s:I}", "withdrawn", docket.withdrawn,
                                           "restored_s", (json_int_t)history.restored_s,
                                           "backup_s", (json_int_t)history.lost_from_s,
                                           "saved_s", (json_int_t)history.entries_s));

    /* The docket may still store these entries, so their views change only afterwards. */
    const int code = docket_close(&docket, st);
    JSON_EACH (entry, json_object_get(page, "entries")) {
        logged_show(entry, json_flag(page, "any_report"));
    }
    return code;
}
