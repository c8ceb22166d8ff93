#include "node/exchange/lookup/listing.h"

#include "proto/bigend.h"
#include "proto/list.h"
#include "store/index.h"

static_assert(LISTING_ITEMS_MAX * sizeof(struct listing_item) <= RECORD_BYTES_MAX,
              "a listing travels like a record");

/* ---- the issuer ---- */

/* The leaves of our log under one pseudonym. */
struct leaves {
    uint32_t log;
    uint64_t newest;
    uint64_t *at;
    size_t count, room;
};

static bool
collect_leaf(void *ctx, uint32_t log, uint64_t leaf)
{
    struct leaves *all = ctx;
    if (log != all->log || leaf > all->newest) {
        return true;
    }
    list_grow(&all->at, &all->room, all->count + 1, sizeof leaf);
    all->at[all->count++] = leaf;
    return true;
}

static enum status
add_item(const struct disclosure_request *request, const uint8_t *ledger_key, size_t pseudonym,
         uint64_t leaf, struct listing *out)
{
    struct disclosure disclosure;
    TRY(disclosure_judge(request, leaf, &disclosure));
    if (!disclosure.entry.private_summary) {
        return STATUS_OK;
    }

    out->withheld += disclosure.live && disclosure.verdict != DISCLOSE_OPEN;
    if (disclosure.verdict == DISCLOSE_NOTHING) {
        return STATUS_OK;
    }

    list_grow(&out->at, &out->room, out->count + 1, sizeof *out->at);
    struct listing_item *item = &out->at[out->count++];
    *item = (struct listing_item){.pseudonym = (uint8_t)pseudonym, .listed = LISTED_RESTRICTED};
    put_be64(item->leaf, leaf);
    if (disclosure.verdict == DISCLOSE_MISFILED) {
        item->listed = LISTED_WITHDRAWN;
    } else if (disclosure.verdict == DISCLOSE_OPEN) {
        item->listed = LISTED_KEY;
        summary_key(ledger_key, &disclosure.entry.sealed, item->key);
        out->keys++;
    }
    return STATUS_OK;
}

enum status
listing_answer(const struct disclosure_request *request, const char *origin,
               const uint8_t ledger_key[KEY_BYTES], const Hr__Asked *asked, struct listing *out)
{
    struct leaves all = {.log = request->log};
    size_t budget = LISTING_ITEMS_MAX;
    enum status st = asked->n_listing <= LISTING_PSEUDONYMS_MAX ? STATUS_OK : STATUS_TOO_BIG;
    *out = (struct listing){0};

    for (size_t i = 0; st == STATUS_OK && i < asked->n_listing && budget > 0; i++) {
        struct ledger_entry named;
        if (strcmp(asked->listing[i]->origin, origin) != 0) {
            continue;
        }
        all.count = 0;
        all.newest = asked->listing[i]->index;
        st = ledger_entry(request->txn, request->log, all.newest, &named);

        /* Each requested leaf must be a report, because the patient's access sheet finds this
         * request through those leaves. */
        if (st == STATUS_OK && named.private_summary &&
            strcmp(named.member, request->member) == 0) {
            st = store_index_find(request->txn, named.token, collect_leaf, &all);
        }
        for (; st == STATUS_OK && all.count > 0 && budget > 0; budget--) {
            st = add_item(request, ledger_key, i, all.at[--all.count], out);
        }
    }

    free(all.at);
    return st;
}

/* ---- the requester ---- */

static bool
needs_key(const struct candidate *candidate)
{
    return candidate->closed && candidate->listed == LISTED_SILENT &&
           (candidate->state == CANDIDATE_LIVE || candidate->state == CANDIDATE_WITHDRAWN);
}

const char *
listing_next_issuer(const struct candidates *found, const char *after)
{
    const char *next = NULL;
    for (size_t i = 0; i < found->count; i++) {
        const char *issuer = found->at[i].holder;
        if (needs_key(&found->at[i]) && strcmp(issuer, after) > 0 &&
            (next == NULL || strcmp(issuer, next) < 0)) {
            next = issuer;
        }
    }
    return next;
}

size_t
listing_wanted(const struct candidates *found, const char *issuer, bool only_corrections,
               const struct candidate *out[LISTING_PSEUDONYMS_MAX])
{
    size_t count = 0;
    for (size_t i = found->count; i-- > 0 && count < LISTING_PSEUDONYMS_MAX;) {
        const struct candidate *candidate = &found->at[i];
        bool wanted = needs_key(candidate) && !candidate->unused &&
                      strcmp(candidate->holder, issuer) == 0 &&
                      (!only_corrections || candidate->correct || candidate->follows > 0);
        for (size_t k = 0; wanted && k < count; k++) {
            wanted = out[k]->log != candidate->log ||
                     memcmp(&out[k]->token, &candidate->token, TOKEN_BYTES) != 0;
        }
        if (wanted) {
            out[count++] = candidate;
        }
    }
    return count;
}

/* Return the number under which the candidates have this log, or 0. */
static uint32_t
log_number(const struct candidates *found, const char *origin)
{
    for (size_t i = 0; i < found->count; i++) {
        if (strcmp(found->at[i].origin, origin) == 0) {
            return found->at[i].log;
        }
    }
    return 0;
}

static void
take_item(struct candidate *candidate, const struct patient_keys *patients,
          const struct listing_item *item)
{
    if (item->listed == LISTED_KEY) {
        /* If the key is wrong, the record is still fetched and shows the items. */
        (void)candidate_open(candidate, patients, item->key);
        candidate->listed = LISTED_KEY;
    } else if (item->listed == LISTED_RESTRICTED) {
        candidate_restrict(candidate);
    } else if (item->listed == LISTED_WITHDRAWN) {
        candidate->listed = LISTED_WITHDRAWN;
    }
}

bool
listing_take(struct candidates *found, const struct patient_keys *patients, const char *issuer,
             const Hr__Answered *answered, struct view items)
{
    uint32_t logs[LISTING_PSEUDONYMS_MAX];
    const size_t pseudonyms = answered == NULL ? 0 : answered->n_listed;
    if (pseudonyms > LISTING_PSEUDONYMS_MAX || items.count % sizeof(struct listing_item) != 0) {
        return false;
    }

    for (size_t i = 0; i < found->count; i++) {
        if (strcmp(found->at[i].holder, issuer) == 0) {
            found->at[i].listed = LISTED_NOT;
        }
    }

    for (size_t i = 0; i < pseudonyms; i++) {
        logs[i] = log_number(found, answered->listed[i]->origin);
    }

    for (size_t at = 0; at < items.count; at += sizeof(struct listing_item)) {
        const struct listing_item *item = (const struct listing_item *)(items.bytes + at);
        if (item->pseudonym >= pseudonyms) {
            return false;
        }
        const struct candidate *candidate =
            candidates_at(found, logs[item->pseudonym], get_be64(item->leaf));
        if (candidate != NULL && candidate->closed && strcmp(candidate->holder, issuer) == 0) {
            take_item(&found->at[candidate - found->at], patients, item);
        }
    }
    return true;
}
