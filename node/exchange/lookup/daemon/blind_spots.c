#include "node/exchange/lookup/daemon/blind_spots.h"

#include "node/core/charter/hosts.h"
#include "node/core/engine/warnings.h"
#include "node/core/gossip/catch_up.h"
#include "node/exchange/bundle/state.h"
#include "node/exchange/lookup/daemon/probes.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/journal/rebuild.h"
#include "node/results/source/daemon/sources.h"
#include "proto/day.h"

extern const struct part engine_blind_spots_part;

struct member_spots {
    int64_t copy_s[MEMBER_ROWS_MAX];
    bool cut_off[MEMBER_ROWS_MAX];
    bool line_down[MEMBER_ROWS_MAX];
    int64_t answered_s[MEMBER_ROWS_MAX]; /* when each member last answered a look-up */
    bool any_by_drive;
    /* The member's last USB bundle declared that it lacks results. */
    bool withholds[MEMBER_ROWS_MAX];
    struct gap gaps[MEMBER_ROWS_MAX];
    struct gap bundled[MEMBER_ROWS_MAX]; /* each member's gap, as reported in USB bundles */
    /* the network's heard.at_ms when `bundled` was last read */
    int64_t bundled_ms;
};

static bool
has_key(const struct network *network, uint32_t epoch)
{
    for (size_t i = 0; i < network->epoch_count; i++) {
        if (network->epochs[i].epoch == epoch) {
            return true;
        }
    }
    return false;
}

/* The first epoch of the look-back period whose key this member lacks.  It is 0 if there is
 * none, or if the member has left. */
static uint32_t
missing_epoch(const struct network *network, int64_t at_s)
{
    struct charter_settings settings;
    const Hr__NetworkEpoch *const *epochs;
    const size_t count = network->left ? 0 : charter_epochs(network->charter, &epochs);
    charter_settings(network->charter, &settings);
    const int64_t since_s = at_s - (int64_t)settings.look_back_days * DAY_S;
    for (size_t i = 0; i < count; i++) {
        const bool needed = epochs[i]->ended == 0 || (int64_t)epochs[i]->ended > since_s;
        if (needed && !has_key(network, epochs[i]->epoch)) {
            return epochs[i]->epoch;
        }
    }
    return 0;
}

bool
blind_spots_miss_results(const struct network *network, size_t place)
{
    const struct member_spots *members = network_state(network, &engine_blind_spots_part);
    return probes_miss_results(network, place) ||
           (place < network->heard.count && members->withholds[place]);
}

/* Compute for each member whether it is out of contact, and up to when its log is known.
 * engine_heard must have just updated network->heard. */
static void
update_member_coverage(struct network *network, struct member_spots *out)
{
    assert(network->heard.count <= MEMBER_ROWS_MAX);
    out->any_by_drive = false;
    for (size_t i = 0; i < network->heard.count; i++) {
        const struct coverage_member facts = probes_facts(network, i);
        const struct coverage cover = coverage_of(&network->heard.us, &facts);
        out->line_down[i] = !cover.by_drive && cover.late;
        out->any_by_drive |= cover.by_drive;

        /* For an online member, the probes decide instead. */
        out->withholds[i] &= cover.by_drive;
        out->cut_off[i] =
            !network->left && (out->line_down[i] || blind_spots_miss_results(network, i));

        /* An empty log carries no date.  It counts as current while its author is watched and
         * has not failed a probe. */
        const int64_t copy_s = network->heard.copy_s[i];
        if (copy_s == 0 && facts.watched && facts.failed_s == 0) {
            out->copy_s[i] = network->heard.us.now_s;
        } else if (cover.by_drive && cover.known_s < copy_s) {
            out->copy_s[i] = cover.known_s;
        } else {
            out->copy_s[i] = copy_s < 0 ? 0 : copy_s;
        }
    }
}

/* Merge the gaps that `node` reports into `out`, which is indexed by charter position.  Ignore
 * gaps of members that this node has never hosted. */
static void
merge_reported_gaps(const struct network *network, const char *node, const struct gaps *gaps,
                    struct gap *out)
{
    for (size_t i = 0; gaps != NULL && i < GAPS_MAX; i++) {
        const char *member = i == 0 ? node : gaps->clinics[i];
        struct gap gap = gaps->at[i];
        if (gap.since_s == 0 || !charter_ever_hosts(network->charter, node, member)) {
            continue;
        }
        const int64_t now_s = engine_now_ms() / 1000;
        const size_t place = charter_member_place(network->charter, member);
        gap.since_s = gap.since_s < now_s ? gap.since_s : now_s;
        if (place < network->heard.count) {
            gap_join(&out[place], gap);
        }
    }
}

/* Read the gaps that each member reported in its last USB bundle.  They apply until there is a
 * newer session with that member. */
static enum status
read_bundled_gaps(const struct network *network, struct store_txn *txn,
                  struct member_spots *out)
{
    memset(out->bundled, 0, network->heard.count * sizeof *out->bundled);
    for (size_t i = 0; i < network->heard.count; i++) {
        const char *node = charter_member_at(network->charter, i)->institution;
        struct bundle_state state;
        const enum status st = bundle_state_glance(txn, network->name, node, &state);
        const int64_t made_s = st == STATUS_OK ? (int64_t)(state.m->at_ms / 1000) : 0;
        if (st == STATUS_OK && made_s >= network->heard.members[i].session_s) {
            const struct gaps gaps = gaps_decode(state.m->gaps, state.m->n_gaps);
            merge_reported_gaps(network, node, &gaps, out->bundled);
        }
        out->withholds[i] = st == STATUS_OK && state.m->withholds &&
                            made_s >= network->heard.members[i].complete_s;
        bundle_state_close(&state);
        if (st == STATUS_NO_MEMORY) {
            return st;
        }
    }
    return STATUS_OK;
}

static enum status
find_gaps(struct network *network, struct store_txn *txn, struct member_spots *out)
{
    if (out->bundled_ms != network->heard.at_ms) {
        TRY(read_bundled_gaps(network, txn, out));
        out->bundled_ms = network->heard.at_ms;
    }
    memcpy(out->gaps, out->bundled, network->heard.count * sizeof *out->gaps);
    merge_reported_gaps(network, network->engine->institution,
                        engine_own_gaps(network, txn, false), out->gaps);
    for (size_t i = 0; i < network->heard.count; i++) {
        const char *node = charter_member_at(network->charter, i)->institution;
        merge_reported_gaps(network, node, gossip_gaps(network->gossip, node), out->gaps);
    }
    return STATUS_OK;
}

enum status
blind_spots_find(struct network *network, struct store_txn *txn, int64_t at_s,
                 struct blind_spots *out)
{
    struct member_spots *members = network_state(network, &engine_blind_spots_part);
    const int64_t *heard_s;
    bool journal_lost;
    TRY(engine_heard(network, txn, &heard_s));
    TRY(rebuild_is_incomplete(txn, network->name, &journal_lost));
    TRY(find_gaps(network, txn, members));
    update_member_coverage(network, members);
    *out = (struct blind_spots){.removed = network->left,
                                .no_key = missing_epoch(network, at_s) != 0,
                                .own_behind = network->current_key != NULL &&
                                              !engine_is_rebuilt(network, txn),
                                .journal_lost = journal_lost,
                                .copy_s = members->copy_s,
                                .cut_off = members->cut_off,
                                .gaps = members->gaps};
    return STATUS_OK;
}

void
blind_spots_note_answer(struct network *network, const char *node)
{
    struct member_spots *members = network_state(network, &engine_blind_spots_part);
    const size_t place = charter_member_place(network->charter, node);
    if (place < network->heard.count) {
        members->answered_s[place] = engine_now_ms() / 1000;
    }
}

uint32_t
blind_spots_lost_before(struct network *network, int64_t at_s)
{
    const struct member_spots *members = network_state(network, &engine_blind_spots_part);
    uint64_t hash = 0;
    for (size_t i = 0; i < network->heard.count; i++) {
        const bool spoke_since =
            network->heard.members[i].session_s > at_s || members->answered_s[i] >= at_s;
        if (!members->line_down[i] || spoke_since) {
            continue;
        }
        const Hr__MemberRow *member = charter_member_at(network->charter, i);
        if (charter_is_hospital(member) && !charter_is_hosted(member) &&
            charter_is_member(member, at_s) &&
            strcmp(member->institution, network->engine->institution) != 0) {
            hash = (hash * (MEMBER_ROWS_MAX + 1) + i + 1) % INT32_MAX;
        }
    }
    return (uint32_t)hash;
}

bool
blind_spots_heard_since(struct network *network, const json_t *silent, int64_t at_s)
{
    const struct member_spots *members = network_state(network, &engine_blind_spots_part);
    JSON_EACH (code, json_object_get(silent, network->name)) {
        const Hr__MemberRow *member =
            json_is_string(code) ? charter_member(network->charter, json_string_value(code))
                                 : NULL;
        const size_t place =
            member == NULL
                ? SIZE_MAX
                : charter_member_place(network->charter, charter_node_at(member, at_s));
        if (place < network->heard.count && (network->heard.members[place].session_s > at_s ||
                                             members->answered_s[place] > at_s)) {
            return true;
        }
    }
    return false;
}

void
blind_spots_describe(const struct network *network, const struct lookup *lookup,
                     const struct unseen *unseen, Hr__Answer__Unseen *out)
{
    out->institution = unseen->member->institution;
    out->name = unseen->member->name;
    out->telephone = unseen->member->telephone;
    out->reports = unseen->reports;
    out->waiting = unseen->waiting;
    out->newest = (int64_t)unseen->newest_day * DAY_S;
    out->received = unseen->reports == 0 && unseen->received;
    out->heard = out->received ? unseen->heard_s : 0;
    out->cut_off = unseen->cut_off;
    out->distant = unseen_is_distant(lookup, unseen);
    out->incomplete_since = unseen->gap.since_s;
    out->source_unreadable = unseen->gap.unreadable;

    const size_t place = charter_member_place(network->charter, out->institution);
    out->incomplete =
        unseen->cut_off && (unseen->lagging || blind_spots_miss_results(network, place));
    if (unseen->reports > 0) {
        out->why = HR__ANSWER__UNSEEN__WHY__unmapped;
    } else {
        out->why = unseen->received ? HR__ANSWER__UNSEEN__WHY__not_heard
                                    : HR__ANSWER__UNSEEN__WHY__nothing_received;
    }
}

/* The first `told` drives are those of other networks.  A hospital that sends drives to several
 * is known only up to the oldest. */
static void
add_drive(Hr__Answer__Lookup *answer, size_t told, const Hr__MemberRow *member,
          struct coverage cover)
{
    size_t at = 0;
    while (at < told && strcmp(answer->drives[at]->institution, member->institution) != 0) {
        at++;
    }

    Hr__Answer__Drive *drive = answer->drives[at < told ? at : answer->n_drives++];
    drive->institution = member->institution;
    drive->name = member->name[0] != '\0' ? member->name : member->institution;
    drive->telephone = member->telephone;
    drive->late |= cover.late;
    if (drive->known_until == 0 || cover.known_s < drive->known_until) {
        drive->known_until = cover.known_s;
    }
}

void
blind_spots_tell(struct network *network, struct pb_arena *memory, Hr__Answer__Lookup *answer)
{
    const struct member_spots *members = network_state(network, &engine_blind_spots_part);
    if (!members->any_by_drive || network->left) {
        return;
    }

    const size_t count = charter_member_count(network->charter), told = answer->n_drives;
    Hr__Answer__Drive **all = pb_new_list(memory, &hr__answer__drive__descriptor, told + count);
    if (all == NULL) {
        return;
    }
    for (size_t i = 0; i < told; i++) {
        all[i] = answer->drives[i];
    }
    answer->drives = all;

    struct store_txn *txn;
    if (store_begin_read(network->engine->store, &txn) != STATUS_OK) {
        memory->trouble = STATUS_IO;
        return;
    }

    for (size_t i = 0; i < count; i++) {
        const Hr__MemberRow *member = charter_member_at(network->charter, i);
        const struct coverage cover = engine_coverage(network, txn, member->institution);

        /* A member with known_s == 0 is listed in answer->unseen instead. */
        if (cover.by_drive && cover.known_s != 0 && charter_is_hospital(member) &&
            charter_is_member(member, answer->at)) {
            add_drive(answer, told, member, cover);
        }
    }
    store_abort(txn);
}

/* Warn of a missing network key.  Skip a node without any key, because it either is no hospital
 * or already has the alarm `outside`. */
static void
on_network_status(struct network *network, json_t *status)
{
    const uint32_t epoch = network->charter == NULL || network->epoch_count == 0
                               ? 0
                               : missing_epoch(network, engine_now_ms() / 1000);
    if (epoch != 0) {
        warning_raise(
            status, ENDS_BY_ITSELF,
            (struct warning){WARNING_SOON, "network_key", .command = "huren help lookup",
                             .in_alarms = true},
            _("this node lacks the network key of epoch %u, so its look-ups miss the "
              "results of that time: ask the authority to run \"huren network renew members\""),
            (unsigned)epoch);
    }
}

const struct part engine_blind_spots_part = {.network_bytes = sizeof(struct member_spots),
                                             .network_status = on_network_status};
