#include "node/results/publish/relocation.h"

#include "proto/base.h"
#include "proto/day.h"
#include "store/kv.h"

enum { NAME_CHARS = INSTITUTION_CHARS_MAX + 8 };

/* Build the key of a member's confirmation, which shares SPACE_RETURNED with rows keyed by log
 * name. */
static struct view
confirmation_key(const Hr__MemberRow *row, char out[NAME_CHARS])
{
    snprintf(out, NAME_CHARS, "moved %s", row->institution);
    return text_view(out);
}

/* Count the periods that the member spent at other nodes before it last came to `node`.  A
 * confirmation stores this number, so a member that leaves and returns needs another. */
static uint64_t
periods_elsewhere(const Hr__MemberRow *row, const char *node)
{
    if (row == NULL || row->n_hosts == 0) {
        return 0;
    }
    if (strcmp(row->institution, node) == 0) {
        const bool is_hosted_for_good = row->hosts[row->n_hosts - 1]->to[0] == '\0';
        return row->n_hosts - is_hosted_for_good;
    }

    const bool began_with_own_node = !charter_is_hosted(row) && row->hosts[0]->from[0] != '\0';
    uint64_t elsewhere = began_with_own_node, before_arrival = 0;
    for (size_t i = 0; i < row->n_hosts; i++) {
        if (strcmp(row->hosts[i]->institution, node) == 0) {
            before_arrival = elsewhere;
        } else {
            elsewhere++;
        }
    }
    return before_arrival;
}

enum status
relocation_is_open(struct store_txn *txn, const struct publish_context *context,
                   const Hr__MemberRow *row, bool *is)
{
    const uint64_t periods = periods_elsewhere(row, context->institution);
    uint64_t confirmed = 0;
    char name[NAME_CHARS];
    if (periods > 0) {
        TRY(store_kv_get_u64(txn, SPACE_RETURNED, text_view(context->network),
                             confirmation_key(row, name), &confirmed));
    }
    *is = confirmed < periods;
    return STATUS_OK;
}

enum status
relocation_confirm(struct store_txn *txn, const struct publish_context *context,
                   const Hr__MemberRow *row)
{
    char name[NAME_CHARS];
    return store_kv_put_u64(txn, SPACE_RETURNED, text_view(context->network),
                            confirmation_key(row, name),
                            periods_elsewhere(row, context->institution));
}

enum status
relocation_obstacle(struct store_txn *txn, const struct publish_context *context,
                    const Hr__MemberRow *row, const Hr__Report *report, enum obstacle *out,
                    const char **node)
{
    uint16_t day;
    bool is_open;
    *out = OBSTACLE_NONE;
    if (row == NULL || row->n_hosts == 0 || !publish_day(report, &day)) {
        return STATUS_OK;
    }
    *node = charter_node_at(row, (int64_t)day * DAY_S);
    TRY(relocation_is_open(txn, context, row, &is_open));
    if (strcmp(*node, context->institution) != 0) {
        *out = OBSTACLE_OTHER_HOST;
    } else if (is_open) {
        *out = OBSTACLE_NEW_HOST;
    }
    return STATUS_OK;
}
