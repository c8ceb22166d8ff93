#include "node/results/import/cli/published_codes.h"

#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/published.h"
#include "node/results/import/cli/review_cache.h"
#include "node/results/import/review/rows.h"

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
