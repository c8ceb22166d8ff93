#include "node/oversight/figures/check_io.h"

#include "proto/base.h"
#include <dirent.h>
#include <sys/stat.h>

#include "node/oversight/audit/nightly/nightly_io.h"
#include "node/oversight/audit/nightly/record_io.h"
#include "node/oversight/figures/cache_io.h"
#include "node/oversight/figures/overview_io.h"
#include "node/oversight/figures/update_io.h"
#include "proto/bigend.h"

/* ---- summing the cached figures ---- */

struct summing {
    const char *network;
    json_t *hospitals;
};

static void
add_sums(const struct summing *summing, const char *institution, const struct night_sums *sums)
{
    char hospital[2 * FIGURES_KEY_CHARS];
    snprintf(hospital, sizeof hospital, "%.64s/%.64s", summing->network, institution);
    record_add(summing->hospitals, hospital, sums);
}

static enum status
add_answers(void *ctx, const struct trail_answers *answers)
{
    add_sums(ctx, answers->institution,
             &(struct night_sums){.asked = answers->asked, .unanswered = answers->unanswered});
    return STATUS_OK;
}

/* Add the hospitals' checksums by item, along with their counts, or those by department.  The
 * former are read from the .sums files and the latter from the .cases files, so both get
 * checked. */
static enum status
add_table(const struct summing *summing, const struct figures_query *query,
          enum figures_key key, char error[FILE_ERROR_CHARS])
{
    struct figures_table table;
    enum status st = figures_table(query, 1U << FIGURES_HOSPITAL | 1U << key, &table, error);
    for (size_t i = 0; i < table.count; i++) {
        const struct figures_row *row = &table.rows[i];
        struct night_sums sums = {0};
        for (enum trail_state state = 0; state < TRAIL_STATES; state++) {
            const uint32_t count = (uint32_t)row->count[state];
            if (key == FIGURES_ITEM) {
                sums.cases.count[state] = count;
                sums.cases.by_item +=
                    count * trail_checksum(state, trail_ordered(row->key[key]));
            } else {
                sums.cases.by_department +=
                    count * trail_checksum(state, get_be64((const uint8_t *)row->key[key]));
            }
        }
        add_sums(summing, row->key[FIGURES_HOSPITAL], &sums);
    }

    figures_table_free(&table);
    return st;
}

/* Add a month's cached sums to `hospitals`, in the same JSON form as in the audit's record of a
 * month. */
static enum status
sum_cache(const struct figures_check *check, int32_t month, json_t *hospitals,
          char error[FILE_ERROR_CHARS])
{
    const struct figures_query query = {
        .home = check->home, .network = check->network, .month = month};
    struct summing summing = {check->network, hospitals};
    TRY(add_table(&summing, &query, FIGURES_ITEM, error));
    TRY(add_table(&summing, &query, FIGURES_DEPARTMENT, error));
    return figures_answers(&query, add_answers, &summing, error);
}

/* ---- which months to compare ---- */

/* Return a number that changes when a file is written or replaced.  It uses the ctime, which a
 * writer cannot set at will. */
static uint64_t
version_of(const struct stat *info)
{
    return info->st_ino + (uint64_t)info->st_ctim.tv_sec * 1000000000 +
           (uint64_t)info->st_ctim.tv_nsec;
}

/* Return a number that changes when the audit's record of a month, or one of its cache files,
 * changes.  Returns 0 if there is no record. */
static json_int_t
stamp_of(const struct figures_check *check, int32_t month, const char *name)
{
    char path[FILE_PATH_CHARS_MAX];
    struct stat info;
    nightly_path(check->home, record_name(month, "json").text, path);
    if (stat(path, &info) != 0) {
        return 0;
    }

    uint64_t stamp = version_of(&info);
    cache_path(path, check->home, "months/%s/%s", check->network, name);
    DIR *folder = opendir(path);
    for (const struct dirent *entry; folder != NULL && (entry = readdir(folder)) != NULL;) {
        if (entry->d_name[0] != '.' && fstatat(dirfd(folder), entry->d_name, &info, 0) == 0) {
            stamp += version_of(&info);
        }
    }

    if (folder != NULL) {
        (void)closedir(folder);
    }
    return (json_int_t)(stamp >> 1 | 1);
}

/* An open month can be compared only if the audit and the cache have read the same entries. */
static bool
is_comparable(json_t *record, const struct overview *overview)
{
    bool same = record != NULL;
    for (size_t i = 0; same && !json_flag(record, "closed") && i < overview->count; i++) {
        const struct overview_hospital *hospital = &overview->hospitals[i];
        char prefix[ORIGIN_CHARS_MAX + 1];
        const char *origin;
        json_t *log;
        uint64_t entries = 0;
        snprintf(prefix, sizeof prefix, "%s/%s/", overview->network, hospital->institution);
        json_object_foreach(json_object_get(record, "logs"), origin, log)
        {
            if (text_begins(text_view(origin), prefix)) {
                entries += (uint64_t)json_number(log, "size");
            }
        }
        same =
            entries == hospital->entries || strcmp(hospital->node, hospital->institution) != 0;
    }
    return same;
}

/* ---- comparing ---- */

/* Return the name of the first figure, other than "outcomes", in which two objects of sums
 * differ, or NULL.  A NULL object counts as all zeros. */
static const char *
difference(json_t *a, json_t *b)
{
    json_t *either = a != NULL ? a : b, *value;
    const char *name;
    json_object_foreach(either, name, value)
    {
        if (strcmp(name, "outcomes") != 0 && json_number(a, name) != json_number(b, name)) {
            return name;
        }
    }
    return NULL;
}

/* If `month` is comparable, append an object to `suspects` for each hospital whose cached sums
 * differ from the audited ones. */
static enum status
compare(const struct figures_check *check, const struct overview *overview, int32_t month,
        json_t *suspects, char error[FILE_ERROR_CHARS])
{
    json_auto_t *record = record_of_month(check->home, month), *cache = json_object();
    if (!is_comparable(record, overview)) {
        return STATUS_OK;
    }

    const enum status st = sum_cache(check, month, cache, error);
    for (size_t i = 0; st == STATUS_OK && i < overview->count; i++) {
        char hospital[ORIGIN_CHARS_MAX + 1];
        snprintf(hospital, sizeof hospital, "%s/%s", check->network,
                 overview->hospitals[i].institution);
        json_t *cached = json_object_get(cache, hospital);
        json_t *audited = json_object_get(json_object_get(record, "hospitals"), hospital);
        if (difference(cached, audited) != NULL) {
            json_array_append_new(suspects,
                                  json_pack("{s:i,s:b,s:s,s:O*,s:O*}", "month", month, "closed",
                                            json_flag(record, "closed"), "hospital", hospital,
                                            "cached", cached, "audited", audited));
        }
    }
    return st == STATUS_CORRUPT ? STATUS_OK : st; /* The next update replaces a damaged file. */
}

/* After the cache was rebuilt, report each suspect whose figures the rebuild has changed.  Skip
 * an open month that still differs from the audit's record, because its logs may have grown. */
static enum status
recount(const struct figures_check *check, const json_t *suspects, char error[FILE_ERROR_CHARS])
{
    json_auto_t *cache = json_object();
    int32_t month = -1;
    JSON_EACH (suspect, suspects) {
        if (json_number(suspect, "month") != month) {
            month = (int32_t)json_number(suspect, "month");
            json_object_clear(cache);
            TRY(sum_cache(check, month, cache, error));
        }
        struct trail_finding finding = {.code = TRAIL_CACHE,
                                        .grade = TRAIL_DOUBT,
                                        .count = 1,
                                        .base = 1,
                                        .hospital = json_text(suspect, "hospital")};
        json_t *before = json_object_get(suspect, "cached"),
               *now = json_object_get(cache, finding.hospital);
        const char *figure = difference(before, now);
        const bool has_grown = !json_flag(suspect, "closed") &&
                               difference(now, json_object_get(suspect, "audited")) != NULL;
        if (figure != NULL && !has_grown) {
            trail_month_name(month, finding.month);
            snprintf(
                finding.what, sizeof finding.what,
                _("the cache said %s = %lld, but the signed logs give %lld; it was rebuilt"),
                figure, json_number(before, figure), json_number(now, figure));
            check->found(check->ctx, trail_finding_json(&finding));
        }
    }
    return STATUS_OK;
}

static enum status
update(const struct figures_check *check, int32_t first, char error[FILE_ERROR_CHARS])
{
    struct update_result result;
    const enum status st =
        update_for_audit(check->home, check->now_ms,
                         &(struct facts_audit){check->repeat, check->ctx, first}, &result);
    memcpy(error, result.error, FILE_ERROR_CHARS);
    return st;
}

/* Compare each month from `first` on whose stamp has changed.  `stamps` maps a month's name to
 * its stamp at the last comparison, and is updated.  If `suspects` is NULL, only the stamps are
 * updated. */
static enum status
compare_changed(const struct figures_check *check, int32_t first, json_t *stamps,
                json_t *suspects, char error[FILE_ERROR_CHARS])
{
    struct overview overview;
    enum status st = overview_read(check->home, check->network, &overview, error);
    for (int32_t month = first; st == STATUS_OK && month <= trail_month_of(check->now_ms);
         month++) {
        char name[8];
        trail_month_name(month, name);
        const json_int_t stamp = stamp_of(check, month, name);
        if (stamp != json_number(stamps, name)) {
            st = suspects == NULL ? STATUS_OK
                                  : compare(check, &overview, month, suspects, error);
            json_set_number(stamps, name, stamp);
        }
    }

    overview_free(&overview);
    return st;
}

/* The first month that has changed since it was compared, or that is not final. */
static int32_t
first_changed(const struct figures_check *check, const json_t *stamps)
{
    int32_t month = CACHE_FIRST_MONTH;
    for (; trail_due_ms(month) <= check->now_ms; month++) {
        char name[8];
        trail_month_name(month, name);
        if (stamp_of(check, month, name) != json_number(stamps, name)) {
            break;
        }
    }
    return month;
}

enum status
figures_check(const struct figures_check *check, char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX], name[NETWORK_CHARS_MAX + 16];
    cache_path(path, check->home, "months/%s", check->network);
    if (!file_changed(path, &(struct file_seen){0})) {
        return STATUS_OK;
    }

    snprintf(name, sizeof name, "compared-%s", check->network);
    json_auto_t *stamps = nightly_read(check->home, name), *suspects = json_array();
    stamps = stamps == NULL ? json_object() : stamps;
    const int32_t first = first_changed(check, stamps);
    TRY(update(check, first, error));
    TRY(compare_changed(check, first, stamps, suspects, error));
    if (json_array_size(suspects) > 0) {
        TRY(update_drop(check->home, error));
        TRY(update(check, CACHE_FIRST_MONTH, error));
        TRY(compare_changed(check, CACHE_FIRST_MONTH, stamps, NULL, error));
        TRY(recount(check, suspects, error));
    }
    return nightly_write(check->home, name, stamps, error);
}
