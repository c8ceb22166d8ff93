#include "node/results/import/cli/published.h"

#include "node/core/home/config.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/review_cache.h"
#include "node/results/import/review/rows.h"
#include "proto/pbcheck.h"

/* A clinic may belong to only some of its host's networks. */
static bool
is_in_network(const json_t *members, const char *clinic, const char *network)
{
    JSON_EACH (row, members) {
        const char *its =
            json_string_value(json_array_get(json_object_get(row, "networks"), 0));
        if (json_says(row, "institution", clinic) && its != NULL && strcmp(its, network) == 0) {
            return true;
        }
    }
    return false;
}

bool
published_each_network(struct importer *im, published_network_fn *each, void *user)
{
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    struct view blobs[RETRY_AT_ONCE];
    enum status st = importer_flush(im) ? STATUS_OK : STATUS_UNAVAILABLE;
    json_auto_t *members = NULL, *args = json_object();
    if (im->cli->member[0] != '\0' &&
        importer_call(im, "own-members", args, NULL, 0) == CLI_YES) {
        members = json_incref(json_object_get(json_array_get(im->answers, 0), "members"));
    }

    const bool is_clinic = members != NULL && !json_says(json_array_get(members, 0),
                                                         "institution", im->cli->member);
    const char *named = im->all_networks ? NULL : im->network;
    im->blobs = blobs;
    im->alone = true;
    THEN(st, config_load(im->cli->home, &config, error, sizeof error));
    for (size_t i = 0; config != NULL && i < config->network_count; i++) {
        const char *network = config->networks[i].name;
        if (!is_clinic || is_in_network(members, im->cli->member, network)) {
            im->network = network;
            const enum status of_network = each(user, network);
            THEN(st, of_network);
        }
    }

    im->network = named;
    im->alone = false;
    config_free(config);
    importer_forget_blobs(im);
    im->blobs = NULL;
    if (st != STATUS_OK && (st != STATUS_UNAVAILABLE || !im->cli->said)) {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
    }
    return st == STATUS_OK;
}

enum status
published_fetch(struct importer *im, json_t *args, json_t **page)
{
    importer_forget_blobs(im);
    const int code = importer_call(im, "uncoded", args, NULL, 0);
    json_decref(args);
    if (code != CLI_YES) {
        return STATUS_UNAVAILABLE;
    }
    *page = json_incref(json_array_get(im->answers, 0));
    return json_array_size(json_object_get(*page, "reports")) == im->blob_count
               ? STATUS_OK
               : STATUS_NO_MEMORY;
}

enum status
published_fetch_from(struct importer *im, const char *which, json_int_t from, json_t **page)
{
    return published_fetch(im, json_pack("{s:s,s:I}", "which", which, "from", from), page);
}

enum status
published_read(const struct import_options *options, const json_t *facts, struct view packed,
               struct published *was, const struct import_handler *handler,
               struct import_counts *counts)
{
    struct pb_box box;
    enum status st = pb_open(&box, &hr__report__descriptor, packed, REPORT_BYTES_MAX);
    was->report = box.message;
    was->reading = json_object_get(facts, "reading");
    was->is_unexplained = json_flag(facts, "uncoded");
    THEN(st, import_again(options, was, handler, counts));
    was->report = NULL;
    pb_close(&box);
    return st;
}

/* ---- the unmapped codes ---- */

enum { NEWEST_REPORTS = 1000 };

struct listing {
    struct importer *importer;
    const struct import_options *options;
    const char *network; /* the only one to read, or NULL */
    bool only_newest;
    struct unmapped_list *list;
    size_t found; /* reports with an unmapped code */
    bool is_cut;
    const struct review_line *row; /* the one that is being added */
};

static enum status
skip_report(void *user, const struct imported *imported)
{
    (void)user, (void)imported;
    return STATUS_OK;
}

static void
collect_code(void *user, const struct import_unmapped *unmapped)
{
    const struct listing *listing = user;
    unmapped_add(listing->list, unmapped);
}

static bool
has_enough(const struct listing *listing)
{
    return listing->only_newest && listing->found >= NEWEST_REPORTS;
}

static enum status
list_between(struct listing *listing, const char *which, json_int_t from, json_int_t end)
{
    const struct import_handler handler = {listing, skip_report, NULL, collect_code};
    while (from < end && !has_enough(listing)) {
        json_auto_t *page = NULL;
        TRY(published_fetch_from(listing->importer, which, from, &page));
        JSON_EACH (facts, json_object_get(page, "reports")) {
            struct import_counts counts = {0};
            if (json_number(facts, "leaf") < end) {
                TRY(published_read(listing->options, facts, listing->importer->blobs[facts_at],
                                   &(struct published){0}, &handler, &counts));
            }
            listing->found += counts.unmapped > 0;
        }
        from = json_number(page, "next") > from ? json_number(page, "next") : end;
    }
    return STATUS_OK;
}

/* The sets of such reports can only be read forwards, so for the newest, step back through the
 * log in ranges of doubling size. */
static enum status
list_set(struct listing *listing, const char *which, json_int_t size)
{
    listing->found = 0;
    for (json_int_t end = size, span = listing->only_newest ? NEWEST_REPORTS : size; end > 0;
         end -= span, span *= 2) {
        TRY(list_between(listing, which, end > span ? end - span : 0, end));
    }
    listing->is_cut |= has_enough(listing);
    return STATUS_OK;
}

static enum status
list_network(void *user, const char *network)
{
    struct listing *listing = user;
    json_auto_t *state = NULL;
    if (listing->network != NULL && strcmp(network, listing->network) != 0) {
        return STATUS_OK;
    }

    TRY(published_fetch_from(listing->importer, "none", 0, &state));
    TRY(list_set(listing, "unchecked", json_number(state, "size")));
    return list_set(listing, "unexplained", json_number(state, "size"));
}

static void
collect_row(void *user, const struct import_unmapped *unmapped)
{
    const struct listing *listing = user;
    unmapped_add_reviewed(listing->list, unmapped, (uint32_t)listing->row->count);
}

static bool
list_reviewed(struct listing *listing)
{
    const struct import_handler handler = {.user = listing, .unmapped = collect_row};
    struct importer *im = listing->importer;
    struct review_cache cache;

    /* Without a daemon, the importer has the data directory open, which the review needs too.
     */
    caller_close(im->caller);
    const bool ok = review_open(&cache, im->cli, SIZE_MAX);
    im->caller = caller_open(im->cli);

    for (size_t i = 0; ok && i < cache.list.count; i++) {
        listing->row = cache.list.rows[i];
        if (review_is_own(&cache, listing->row)) {
            review_tell_unmapped(listing->options, listing->row, &handler);
        }
    }
    review_close(&cache);
    return ok;
}

bool
published_list_unmapped(struct importer *im, const struct import_options *options,
                        enum unmapped_scope scope, struct unmapped_list *list)
{
    const bool is_named = !im->all_networks && im->network != NULL && im->network[0] != '\0';
    struct listing listing = {.importer = im,
                              .options = options,
                              .network = is_named ? im->network : NULL,
                              .only_newest = scope != UNMAPPED_EVERY_REPORT,
                              .list = list};
    if (!published_each_network(im, list_network, &listing)) {
        return false;
    }
    return scope != UNMAPPED_EVERY_CODE || !listing.is_cut || list_reviewed(&listing);
}
