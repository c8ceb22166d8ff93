/* import/cli/importer_retry.c: reads quarantined records again. */
#include "node/results/import/cli/importer_state.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/results/import/cli/tally.h"

void
importer_forget_blobs(struct importer *im)
{
    for (size_t i = 0; i < im->blob_count; i++) {
        free(im->names[i]);
        free((void *)(uintptr_t)im->blobs[i].bytes);
    }
    im->blob_count = 0;
    im->blob_bytes = 0;
    im->blobs_full = false;
}

/* Remove the records `hashes` from the quarantine, except those listed in `im->unsettled`. */
static bool
drop_records(struct importer *im, json_t *hashes)
{
    JSON_EACH (keep, im->unsettled) {
        for (size_t k = json_array_size(hashes); k > 0; k--) {
            if (json_equal(json_array_get(hashes, k - 1), keep)) {
                (void)json_array_remove(hashes, k - 1);
            }
        }
    }
    json_array_clear(im->unsettled);
    json_auto_t *args = json_pack("{s:O,s:O}", "hashes", hashes, "obstacles", im->obstacles);
    bool ok = json_array_size(hashes) + json_array_size(im->obstacles) == 0 ||
              importer_call(im, "quarantine-drop", args, NULL, 0) == CLI_YES;
    json_array_clear(im->obstacles);
    return ok;
}

bool
importer_drop(struct importer *im, json_t *hashes)
{
    return importer_flush(im) && !im->lost && drop_records(im, hashes);
}

bool
importer_begin_due(struct importer *im)
{
    json_auto_t *args = json_pack("{s:[],s:b}", "hashes", "due", true);
    return importer_call(im, "quarantine-drop", args, NULL, 0) == CLI_YES;
}

/* Switch the importer to the network for which the quarantined record `kept` was first
 * imported.  Return false if flushing the earlier reports fails. */
static bool
enter_network(struct importer *im, const json_t *kept)
{
    const char *network = json_flag(kept, "default_network") ? "" : json_text(kept, "network");
    if (!json_has_text(kept, "network") ||
        strcmp(im->network == NULL ? "" : im->network, network) == 0) {
        return true;
    }
    bool ok = importer_flush(im);
    (void)snprintf(im->kept_network, sizeof im->kept_network, "%s", network);
    im->network = network[0] == '\0' ? NULL : im->kept_network;
    return ok;
}

/* Import record `index` of the current page of the quarantine again, with the options of its
 * first import.  Return true if it can leave the quarantine. */
static bool
retry_one(struct importer *im, const json_t *kept, const char *file, size_t index,
          importer_retry_fn each, void *user)
{
    const char *sender = im->sender, *zone = im->zone;
    const bool hold = im->hold;
    im->sender = sender != NULL ? sender : json_string_value(json_object_get(kept, "sender"));
    im->zone = zone != NULL ? zone : json_string_value(json_object_get(kept, "zone"));
    im->hold = hold || json_flag(kept, "hold");
    const size_t reports = im->count;
    im->waited = kept;
    im->waited_bytes = im->blobs[index];
    im->member = json_text(kept, "member");
    bool done = enter_network(im, kept) && each(user, file, im->blobs[index]);
    if (done || im->count != reports) {
        tally_forget(&im->tally, im->sender, im->blobs[index]);
    }

    im->waited = NULL;
    im->member = im->cli->member;
    im->sender = sender;
    im->zone = zone;
    im->hold = hold;
    return done;
}

bool
importer_retry(struct importer *im, bool due, importer_retry_fn each, void *user)
{
    const char *only = im->network;
    bool held_parts = false;
    size_t seen = 0;
    struct view blobs[RETRY_AT_ONCE];
    json_auto_t *after = json_string(""), *after_at = json_string("");
    bool ok = importer_flush(im); /* First send any reports that are still buffered. */
    im->blobs = blobs;
    im->lost = false;

    /* Each iteration reads the next page of quarantined records. */
    do {
        const bool skips_unnamed = im->unnamed_max != 0 && seen >= im->unnamed_max;
        json_auto_t *args =
            json_pack("{s:O,s:O,s:b,s:s*,s:b}", "after", after, "after_at", after_at, "due",
                      due, "remarked_by", im->remarked_by, "without_unnamed", skips_unnamed);
        json_auto_t *drop = json_array();
        importer_forget_blobs(im);
        ok = ok && importer_call(im, "quarantine-list", args, NULL, 0) == CLI_YES;

        /* Copy the answers, because each() may call the daemon and overwrite them. */
        json_auto_t *records = json_copy(im->answers);
        for (size_t i = 0; ok && i < im->blob_count; i++) {
            /* The name is "<hash> <file>". */
            size_t hash = strcspn(im->names[i], " ");
            json_string_setn(after, im->names[i], hash);
            im->retried = json_string_value(after);
            const json_t *kept = json_array_get(records, i);
            const char *network = json_text(kept, "network");
            json_string_set(after_at, json_text(kept, "at"));
            held_parts = held_parts || (json_flag(kept, "hold") &&
                                        strcmp(json_text(kept, "waits"),
                                               import_wait_word(IMPORT_WAIT_REST)) == 0);
            if (im->names[i][hash] == ' ' &&
                (only == NULL || network[0] == '\0' || strcmp(only, network) == 0) &&
                retry_one(im, kept, im->names[i] + hash + 1, i, each, user)) {
                json_array_append_new(drop, json_stringn(im->names[i], hash));
            }
        }

        /* Drop records only if every batch was stored, because a failed batch may hold their
         * reports. */
        im->retried = NULL;
        ok = importer_flush(im) && ok && !im->lost &&
             json_array_extend(drop, im->settled) == 0 && drop_records(im, drop);
        json_array_clear(im->settled);
        seen += im->blob_count;
        im->retry_was_cut = im->retry_max != 0 && seen >= im->retry_max;
    } while (ok && im->blob_count > 0 && !im->retry_was_cut);
    importer_forget_blobs(im);
    im->blobs = NULL;
    im->network = only != NULL ? only : im->network;

    /* Multi-part messages are joined next, and must keep the --hold of their parts. */
    im->hold = im->hold || held_parts;
    return ok;
}

bool
importer_count_quarantine(struct importer *im)
{
    json_auto_t *args = json_pack("{s:b}", "count", true);
    if (importer_call(im, "quarantine-list", args, NULL, 0) != CLI_YES) {
        return false;
    }
    const json_t *answer = json_array_get(im->answers, 0);
    im->counts.quarantined = (uint32_t)json_number(answer, "records");
    return true;
}
