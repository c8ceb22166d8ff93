/* erase/daemon/remainder.c: finds the data that an erasure does not reach: results at other
 * hospitals, linked identity documents, and imported files. */
#include <sodium.h>

#include "node/core/digest/collection.h"
#include "node/core/engine/acting.h"
#include "node/core/logs/candidates.h"
#include "node/exchange/erase/daemon/erase.h"
#include "node/results/publish/daemon/snapshot.h"
#include "node/results/source/profiles_io.h"
#include "proto/json/json_set.h"
#include "store/archive.h"

/* Add the hospitals whose logs are known only by digests.  A digest names a patient but not the
 * results, so each hit counts as one. */
static enum status
add_by_digest(const struct network *network, const struct erase_who *who, struct store_txn *txn,
              json_t *all)
{
    struct digest_hits hits = {.at = NULL};
    enum status st = digest_search(txn, network->name, who->tokens, who->token_count, 0, &hits);
    for (size_t i = 0; st == STATUS_OK && i < hits.count; i++) {
        const struct view origin = text_view(hits.at[i].origin);
        struct store_log copy;
        struct origin parsed;
        if ((store_log_find(txn, origin, &copy) != STATUS_OK || copy.size <= hits.at[i].leaf) &&
            origin_parse(origin, &parsed) == STATUS_OK) {
            json_set_number(all, parsed.institution, json_number(all, parsed.institution) + 1);
        }
    }
    digest_hits_free(&hits);
    return st;
}

/* Count the results of the patient that other hospitals publish: only they can erase them. */
enum status
erase_other_holders(const struct network *network, const struct erase_who *who,
                    struct store_txn *txn, json_t *list)
{
    json_auto_t *all = json_object();
    uint16_t today = 0;
    const char *name;
    json_t *count;
    enum status st = token_day_of_ms(engine_now_ms(), &today);

    for (size_t i = 0; st == STATUS_OK && i < who->named_count; i++) {
        struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX];
        struct candidates found = {.at = NULL};
        for (size_t k = 0; k < network->epoch_count; k++) {
            THEN(st, token_patient_keys(&network->epochs[k], who->named[i].type,
                                        who->named[i].value, &keys[k]));
        }
        THEN(st,
             candidates_find(txn, network->name, keys, network->epoch_count,
                             token_quarter_of_day(0), token_quarter_of_day(today) + 1, &found));
        for (size_t k = 0; k < found.count; k++) {
            const struct candidate *candidate = &found.at[k];
            if (candidate->state == CANDIDATE_LIVE &&
                strcmp(candidate->institution, acting_institution(network, who->member)) != 0) {
                json_set_number(all, candidate->institution,
                                json_number(all, candidate->institution) + 1);
            }
        }
        sodium_memzero(keys, sizeof keys);
        candidates_free(&found);
    }

    THEN(st, add_by_digest(network, who, txn, all));
    THEN(st, store_archive_status(txn));

    json_object_foreach(all, name, count)
    {
        const Hr__MemberRow *member = charter_member(network->charter, name);
        json_array_append_new(list, json_pack("{s:s,s:s,s:O}", "institution", name, "name",
                                              member == NULL ? name : member->name, "results",
                                              count));
    }

    return st;
}

enum status
erase_find_linked(struct network *network, struct erase_who *who, struct store_txn *txn,
                  json_t *linked)
{
    struct erased_persons seen = who->persons;
    struct linked all;
    enum status st = STATUS_OK;

    for (size_t i = 0; st == STATUS_OK && i < who->named_count; i++) {
        Hr__Identifier id = {.type = who->named[i].type, .value = who->named[i].value};
        st = snapshot_linked(network, who->member, txn, &id, &all);
        for (size_t k = 1; st == STATUS_OK && k < all.count; k++) {
            uint8_t person[HANDLE_BYTES];
            id = (Hr__Identifier){.type = all.at[k].type, .value = all.at[k].value};
            identity_person(who->key, &id, person);
            if (erased_has(&seen, person, sizeof person)) {
                continue;
            }
            if (seen.count < ERASED_PERSONS_MAX) {
                memcpy(seen.at[seen.count++], person, sizeof person);
            }
            json_t *one = json_pack("{s:s,s:s,s:b}", "type", id.type, "value", id.value,
                                    "uncertain", linked_is_uncertain(&all, k));
            st = json_array_append_new(linked, one) == 0 ? STATUS_OK : STATUS_NO_MEMORY;
        }
    }

    sodium_memzero(&all, sizeof all);
    return st;
}

void
erase_add_folders(const struct engine *engine, const char *member, json_t *answer)
{
    struct profiles all;
    char why[FILE_ERROR_CHARS];
    if (profiles_read(engine->path, &all, why) != STATUS_OK) {
        return; /* The operator is still told that imported files stay. */
    }
    json_t *folders = json_array();
    for (size_t i = 0; i < all.count; i++) {
        const char *folder = json_text(all.at[i]->settings, "folder");
        if (folder[0] != '\0' && (member[0] == '\0' || profile_serves(all.at[i], member))) {
            json_array_append_new(folders, json_sprintf("%s/done", folder));
        }
    }
    json_set_if_any(answer, "folders", folders);
    profiles_free(&all);
}
