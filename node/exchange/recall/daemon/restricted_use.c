#include "node/exchange/recall/daemon/restricted_use.h"

#include "node/core/logs/candidates.h"
#include "node/exchange/recall/state_words.h"

static bool
is_held_entry(struct store_txn *txn, const char *origin, uint64_t leaf)
{
    struct store_log log;
    struct view entry;
    struct hash sealed;
    bool held;
    return store_log_find(txn, text_view(origin), &log) == STATUS_OK && leaf < log.size &&
           store_entry_get(txn, log.id, leaf, &entry) == STATUS_OK &&
           candidates_sealed(entry, &sealed, &held) && held;
}

static bool
is_sensitive_item(const struct network *network, const char *code)
{
    const struct hr_item *item = policy_set_item(network->engine->policy, code);
    return (item != NULL && item->sensitive) ||
           (network->charter != NULL && charter_is_sensitive(network->charter, code));
}

/* No one sign is enough: an erasure deletes the kept texts, and a node that follows digests has
 * no copy of the entries. */
bool
use_is_restricted(const struct network *network, struct store_txn *txn,
                  const struct recall_row *use, const struct correction *correction)
{
    return correction->kept->restricted || correction->state == CORRECTION_RESTRICTED ||
           is_sensitive_item(network, use->item) ||
           is_held_entry(txn, use->origin, use->leaf) ||
           is_held_entry(txn, use->origin, correction->version);
}

void
use_conceal(json_t *use)
{
    static const char *const telling[] = {"value", "new_value", "new_impression", "report_id"};
    for (size_t i = 0; i < sizeof telling / sizeof *telling; i++) {
        if (json_object_get(use, telling[i]) != NULL) {
            json_object_set_new(use, telling[i], json_null());
        }
    }
    json_set_text(use, "item", RECALL_RESTRICTED_ITEM);
    json_set_text(use, "item_name", _("A restricted test"));
}
