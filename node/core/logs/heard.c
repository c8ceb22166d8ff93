#include "node/core/logs/heard.h"

#include "proto/bigend.h"
#include "proto/bundle.pb-c.h"
#include "proto/pbcheck.h"
#include "store/kv.h"

enum { ROW_NAME_CHARS = INSTITUTION_CHARS_MAX + sizeof "/arrived" };

int64_t
heard_believed(int64_t at_s, int64_t now_s)
{
    return at_s > now_s + CHARTER_SKEW_S_MAX ? 0 : at_s;
}

static struct view
row_name(const char *institution, enum heard_sign sign, char out[ROW_NAME_CHARS])
{
    static const char *const endings[] = {[HEARD_COMPLETE] = "",
                                          [HEARD_PASSED_ON] = "/line",
                                          [HEARD_STATE] = "/state",
                                          [HEARD_ARRIVED] = "/arrived"};
    snprintf(out, ROW_NAME_CHARS, "%s%s", institution, endings[sign]);
    return text_view(out);
}

enum status
heard_get(struct store_txn *txn, const char *network, const char *institution,
          enum heard_sign sign, int64_t now_s, int64_t *at_s)
{
    char name[ROW_NAME_CHARS];
    uint64_t stored_s = 0;
    TRY(store_kv_get_u64(txn, SPACE_HEARD, text_view(network),
                         row_name(institution, sign, name), &stored_s));
    *at_s = heard_believed((int64_t)stored_s, now_s);
    return STATUS_OK;
}

enum status
heard_note(struct store_txn *txn, const char *network, const char *institution,
           enum heard_sign sign, int64_t now_s, int64_t at_s)
{
    char name[ROW_NAME_CHARS];
    int64_t known_s;
    TRY(heard_get(txn, network, institution, sign, now_s, &known_s));
    if (at_s <= known_s) {
        return STATUS_OK;
    }
    return store_kv_put_u64(txn, SPACE_HEARD, text_view(network),
                            row_name(institution, sign, name), (uint64_t)at_s);
}

/* Raise *at_s to the time of the member's stored state, because releases before format 7 record
 * no HEARD_STATE.  The state's first piece begins with the length of its message
 * (bundle/state.c). */
static enum status
add_kept_state(struct store_txn *txn, const char *network, const char *institution,
               int64_t *at_s)
{
    char name[ROW_NAME_CHARS];
    struct view piece;
    snprintf(name, sizeof name, "%s/0", institution);
    enum status st =
        store_kv_get(txn, SPACE_STATE, text_view(network), text_view(name), &piece);
    if (st != STATUS_OK || piece.count < 4 || get_be32(piece.bytes) > piece.count - 4) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    struct pb_box box;
    st = pb_open(&box, &hr__state__descriptor,
                 (struct view){piece.bytes + 4, get_be32(piece.bytes)}, MESSAGE_BYTES_MAX);
    if (st == STATUS_OK) {
        const Hr__State *state = box.message;
        *at_s = coverage_later(*at_s, (int64_t)(state->at_ms / 1000));
    }

    pb_close(&box);
    return st;
}

enum status
heard_read(struct store_txn *txn, const struct charter *charter, const char *self,
           int64_t now_s, struct coverage_node *us, struct coverage_member *members)
{
    const char *network = charter_network(charter);
    const Hr__MemberRow *own = charter_member(charter, self);
    *us =
        (struct coverage_node){.now_s = now_s, .listens = own != NULL && own->n_addresses > 0};
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *row = charter_member_at(charter, i);
        struct coverage_member *member = &members[i];
        *member = (struct coverage_member){.listens = row->n_addresses > 0};
        if (row->n_keys == 0) {
            continue;
        }
        TRY(heard_get(txn, network, row->institution, HEARD_COMPLETE, now_s,
                      &member->complete_s));
        TRY(heard_get(txn, network, row->institution, HEARD_STATE, now_s, &member->state_s));
        TRY(heard_get(txn, network, row->institution, HEARD_ARRIVED, now_s,
                      &member->arrived_s));
        TRY(add_kept_state(txn, network, row->institution, &member->state_s));
        member->joined_s = (int64_t)row->keys[0]->from;
        member->heard_s = member->complete_s;
        member->session_s = member->complete_s > member->state_s ? member->complete_s : 0;
        us->session_s = coverage_later(us->session_s, member->session_s);
        int64_t passed_s;
        TRY(heard_get(txn, network, row->institution, HEARD_PASSED_ON, now_s, &passed_s));
        us->state_s =
            coverage_later(us->state_s, passed_s < member->state_s ? member->state_s : 0);
    }
    return STATUS_OK;
}
