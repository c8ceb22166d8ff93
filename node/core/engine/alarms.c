/* engine/alarms.c: finds the problems of the charter and the clock that a person must
 * solve. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/charter/calendar.h"
#include "node/core/charter/hosts.h"
#include "node/core/charter/refused.h"
#include "node/core/charter/rights.h"
#include "node/core/engine/admission.h"
#include "node/core/engine/cancelled.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/departure.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/replication_warnings.h"
#include "node/core/engine/warnings.h"
#include "node/core/gossip/catch_up.h"
#include "proto/text.h"
#include "proto/timer.h"
#include "proto/words.h"

enum {
    CLOCK_LOGS_MAX = 16,       /* heads checked at a time */
    CLOCK_CHECK_MS = 10 * 1000 /* time between two checks */
};

/* ---- the clock ------------------------------------------------------------------------ */

static bool
cosigned_ahead(struct network *n, int64_t now_s)
{
    struct store_txn *txn = NULL;
    bool ahead = false;
    if (store_begin_read(n->engine->store, &txn) != STATUS_OK) {
        return false;
    }
    size_t logs = gossip_log_count(n->gossip);
    for (size_t i = 0; i < logs && i < CLOCK_LOGS_MAX && !ahead; i++) {
        struct gossip_log_state s;
        struct store_log log;
        struct origin origin;
        struct view bytes;
        struct note note;
        gossip_log_get(n->gossip, (n->clock_next + i) % logs, &s);
        if (origin_parse(text_view(s.origin), &origin) == STATUS_OK &&
            store_log_find(txn, text_view(s.origin), &log) == STATUS_OK &&
            store_note_get(txn, log.id, STORE_NOTE_COSIGNED, &bytes) == STATUS_OK &&
            note_parse(bytes, &note) == STATUS_OK) {
            ahead = charter_clock_is_slow(n->charter, origin.institution, &note, now_s);
        }
    }
    n->clock_next += logs <= CLOCK_LOGS_MAX || ahead ? 0 : CLOCK_LOGS_MAX;
    store_abort(txn);
    return ahead;
}

bool
engine_clock_wrong(struct network *n)
{
    int64_t now_s = engine_now_ms() / 1000, now_ms = net_time_ms();
    if (n->charter == NULL) {
        return false;
    }
    if (n->gossip != NULL && timer_every(&n->clock_checked_ms, now_ms, CLOCK_CHECK_MS)) {
        n->clock_ahead = cosigned_ahead(n, now_s);
    }
    return n->clock_ahead || engine_clock_differs(n->engine) ||
           engine_clock_looks_slow(n->engine) || now_s < charter_newest_issued_s(n->charter);
}

/* ---- alarms ----------------------------------------------------------------------------- */

static void
clock_alarm(const struct network *n, json_t *o)
{
    const struct warning a = {WARNING_NOW, "clock", .command = "timedatectl",
                              .in_alarms = true};
    const long long minutes = (llabs(engine_clock_error_ms()) + 30000) / 60000;
    if (minutes != 0) {
        warning_raise(
            o, ENDS_IN_SHELL, a,
            _("the clock of this machine differs from those of the other members by %lld "
              "minutes: set it right. Until then the node uses their time and deletes "
              "nothing because of its age"),
            minutes);
    } else if (engine_clock_differs(n->engine)) {
        warning_raise(
            o, ENDS_IN_SHELL, a,
            _("the clock of this machine differs from those of all connected members: find "
              "out which is right. Until then the node cosigns nothing and deletes nothing "
              "because of its age"));
    } else {
        warning_raise(
            o, ENDS_IN_SHELL, a,
            _("this machine's clock is earlier than a charter document, an entry or a "
              "cosignature "
              "that this data directory has: set it right; until then every decision says so"));
    }
}

/* Only the authority can renew a document, and the members wait for it. */
static struct ending
renewal_ending(const struct network *n)
{
    return network_is_authority(n) ? ENDS_ON("/govern/documents") : ENDS_BY_ITSELF;
}

static void
stale_alarms(const struct network *n, int64_t now_s, json_t *o)
{
    bool authority = network_is_authority(n);
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        const struct charter_document *d = charter_document(n->charter, (enum charter_kind)k);
        char when[CHARTER_TIME_CHARS], text[CHARTER_DUE_CHARS], command[64];
        struct charter_due due;
        if (d == NULL) {
            continue;
        }
        if (d->header.stale_after_s >= now_s) {
            if (charter_due(n->charter, (enum charter_kind)k, now_s, &due) &&
                due.days <= CHARTER_DUE_DAYS) {
                charter_due_text(&due, text);
                warning_raise(
                    o, renewal_ending(n),
                    (struct warning){WARNING_SOON, "due",
                                     .command = authority ? "huren network renew" : "",
                                     .in_alarms = true},
                    "%s", text);
            }
            continue;
        }
        snprintf(command, sizeof command, authority ? "huren network renew %s" : "huren ping",
                 charter_kind_text(d->header.kind));
        charter_time_text(d->header.stale_after_s, when);
        warning_raise(
            o, renewal_ending(n),
            (struct warning){WARNING_NOW, "stale", .since_s = d->header.stale_after_s,
                             .command = command, .in_alarms = true, .details = "/network"},
            _("%s %" PRIu64
              " is past its stale_after (%s): %s. Ask the authority to renew this document; if "
              "it has done so, the new version is not reaching this node."),
            charter_kind_text(d->header.kind), d->header.version, when,
            k == CHARTER_ROOT ? _("keys may have been replaced since")
                              : _("its facts count as unknown in every decision"));
    }
}

/* Documents are renewed before their year ends, so no renewal would find the key old enough. */
static void
key_age_alarm(const struct network *n, int64_t now_s, json_t *o)
{
    const Hr__NetworkEpoch *const *epochs;
    const size_t count = charter_epochs(n->charter, &epochs);
    if (!network_is_authority(n) || count == 0 || epochs[count - 1]->from == 0) {
        return;
    }
    enum { KEYS_SCARCE = 48 };
    const struct warning scarce = {WARNING_WATCH, "network_keys",
                                   .command = "huren help province", .advice = true,
                                   .extent = (int64_t)count};
    if (count == NETWORK_KEY_EPOCHS_MAX) {
        warning_raise(o, ENDS_BY_NOTED, scarce,
                      _("All %d network keys are used. A member that leaves from now on can "
                        "still compute patients' pseudonyms."),
                      NETWORK_KEY_EPOCHS_MAX);
        return;
    }
    if (count >= KEYS_SCARCE) {
        warning_raise(o, ENDS_BY_NOTED, scarce,
                      _("%zu of %d network keys are used, and each removal takes another. "
                        "Remove members together, in one command."),
                      count, NETWORK_KEY_EPOCHS_MAX);
    }
    if (epochs[count - 1]->from < (uint64_t)(now_s - (int64_t)CHARTER_EPOCH_DAYS * 86400)) {
        warning_raise(o, ENDS_ON("/govern/documents"),
                      (struct warning){WARNING_SOON, "network_key",
                                       .command = "huren network renew members",
                                       .advice = true},
                      _("The network key is more than a year old. Renew the list of members, "
                        "which replaces it."));
    }
}

/* Name the documents that the keys of the newest root have not signed, and whose keys these
 * are. */
static void
signing_alarms(const struct network *n, int64_t now_s, json_t *o)
{
    const struct charter_document *root = charter_document(n->charter, CHARTER_ROOT);
    for (unsigned k = CHARTER_ROOT + 1; k < CHARTER_KIND_COUNT; k++) {
        struct charter_due due;
        uint64_t under = charter_signed_under(n->charter, (enum charter_kind)k);
        if (under == 0 || under == root->header.version ||
            !charter_due(n->charter, (enum charter_kind)k, now_s, &due)) {
            continue;
        }
        warning_raise(
            o, renewal_ending(n),
            (struct warning){WARNING_SOON, "signatures", .since_s = root->header.issued_at_s,
                             .command = network_is_authority(n) ? "huren network renew" : "",
                             .in_alarms = true},
            _("%s %" PRIu64 " has the signatures of root %" PRIu64 " only, and whoever joins "
              "or was away cannot adopt it: %" PRIu32 " of these renew it: %s"),
            charter_kind_text((enum charter_kind)k), due.version, under, due.threshold,
            due.may_sign);
    }
}

bool
engine_is_outside(const struct network *n, char text[ENGINE_OUTSIDE_CHARS])
{
    const char *us = n->engine->institution;
    const struct charter_document *d =
        n->charter == NULL ? NULL : charter_document(n->charter, CHARTER_MEMBERS);
    const Hr__MemberRow *m = d == NULL ? NULL : charter_member(n->charter, us);
    if (d == NULL) {
        snprintf(text, ENGINE_OUTSIDE_CHARS,
                 _("there is no charter yet: `huren join` shows whether the request to join "
                   "was approved; without an invitation, ask the authority of %s for one"),
                 n->name);
    } else if (m == NULL) {
        snprintf(text, ENGINE_OUTSIDE_CHARS,
                 _("%s is not listed in version %" PRIu64
                   " of members: ask the authority of %s "
                   "for an invitation"),
                 us, d->header.version, n->name);
    } else if (!charter_is_member(m, engine_now_ms() / 1000)) {
        snprintf(text, ENGINE_OUTSIDE_CHARS,
                 _("%s left %s on %s, by version %" PRIu64 " of members"), us, n->name, m->left,
                 d->header.version);
    } else if (m->n_keys > 0 && charter_keys_newest(m)->revoked) {
        snprintf(text, ENGINE_OUTSIDE_CHARS,
                 _("the keys of %s are revoked, so it neither delivers nor receives results or "
                   "corrections. Run huren keys rotate, unless you have, and send HOME/join to "
                   "the authority (huren help keys)"),
                 us);
    } else if (!n->choice.listed && n->choice.pending < n->generation_count &&
               n->epoch_count == 0) {
        snprintf(text, ENGINE_OUTSIDE_CHARS,
                 _("the members document lists keys that this node lacks. If you have the seed "
                   "files of the last rotation, copy them into HOME and restart the node. "
                   "Otherwise send HOME/join, which has new keys, to the authority; it enters "
                   "them with keys_lost (huren help keys)"));
    } else if (n->epoch_count == 0 && charter_may(m, RIGHT_RESULTS)) {
        snprintf(
            text, ENGINE_OUTSIDE_CHARS,
            _("version %" PRIu64 " of members lists other keys for %s: send HOME/join to the "
              "authority of %s again, which enters it on its members page (huren help keys)"),
            d->header.version, us, n->name);
    } else {
        return false;
    }
    return true;
}

bool
engine_is_no_hospital(const struct network *n, char text[ENGINE_OUTSIDE_CHARS])
{
    const char *us = n->engine->institution;
    const Hr__MemberRow *m = charter_member(n->charter, us);
    if (m == NULL || charter_may(m, RIGHT_RESULTS)) {
        return false;
    }
    snprintf(text, ENGINE_OUTSIDE_CHARS,
             _("%s is no hospital of %s: only hospitals publish and look up results"), us,
             n->name);
    return true;
}

static void
warn_of_membership(const struct network *n, json_t *o)
{
    char outside[ENGINE_OUTSIDE_CHARS];
    json_set_flag(o, "departed", departure_is_complete(n));
    if (departure_is_complete(n)) {
        warning_raise(o, ENDS_IN_SHELL,
                      (struct warning){WARNING_WATCH, "departed",
                                       .command = "huren help networks", .advice = true},
                      _("This hospital has left %s, and exchanges only corrections there. "
                        "Delete that network from config.yaml when it has closed."),
                      n->name);
    } else if (admission_is_awaited(n)) {
        warning_raise(o, ENDS_BY_ITSELF,
                      (struct warning){WARNING_WATCH, "outside", .command = "huren join",
                                       .in_alarms = true},
                      _("This node waits for the authority of %s to approve its request to "
                        "join. Until then it exchanges no results."),
                      n->name);
    } else if (engine_is_outside(n, outside)) {
        warning_raise(
            o, ENDS_IN_SHELL,
            (struct warning){WARNING_NOW, "outside",
                             .command = n->left ? "huren help networks" : "huren help join",
                             .in_alarms = true},
            "%s", outside);
    }
}

/* This is only advice, because a short name may be deliberate. */
static void
warn_of_name(const struct network *n, json_t *o)
{
    const char *configured = n->engine->config->name;
    const Hr__MemberRow *us = charter_member(n->charter, n->engine->institution);
    if (us != NULL && !n->left && us->name[0] != '\0' && strcmp(us->name, configured) != 0) {
        warning_raise(
            o, ENDS_IN_SHELL, (struct warning){WARNING_WATCH, "name", .advice = true},
            _("The member list calls this institution %s, but its reports and pages say %s. "
              "Unless that is intended, change name in config.yaml and restart the node."),
            us->name, configured);
    }
}

void
engine_charter_status(struct network *n, json_t *o)
{
    json_object_set_new(o, "alarms", json_array());
    struct charter_refused_counts refused = {0};
    size_t against = 0;
    struct store_txn *txn = NULL;
    int64_t now_s = engine_now_ms() / 1000;
    bool wrong = engine_clock_wrong(n);
    if (wrong) {
        clock_alarm(n, o); /* It comes first, since it may cause the others. */
    }
    warn_of_membership(n, o);
    warn_of_name(n, o);
    if (store_begin_read(n->engine->store, &txn) == STATUS_OK) {
        enum status st = charter_refused_count(txn, n->name, &refused);
        if (st == STATUS_OK && n->charter != NULL) {
            st = charter_refused_open(txn, n->charter, &against);
        }
        if (st != STATUS_OK) {
            warning_raise(
                o, ENDS_IN_SHELL,
                (struct warning){WARNING_NOW, "store", .command = "huren audit verify",
                                 .in_alarms = true},
                _("refused charter documents cannot be read; run huren audit verify"));
        }
        store_abort(txn);
    }
    if (n->charter != NULL) {
        if (gossip_is_stranded(n->gossip, n->pub.origin, net_time_ms())) {
            warning_raise(
                o, ENDS_IN_SHELL,
                (struct warning){WARNING_NOW, "stranded", .command = "huren log retire pub",
                                 .in_alarms = true},
                _("this node signed entries that its backup lacks, and no connected member "
                  "has all of them. Wait for members that are offline; if none has them, "
                  "retire the log"));
        }
    }
    if (n->charter != NULL && !departure_is_complete(n)) {
        stale_alarms(n, now_s, o);
        key_age_alarm(n, now_s, o);
        signing_alarms(n, now_s, o);
        cancelled_warn(n, o);
    }
    if (against > 0) {
        warning_raise(
            o, ENDS_ON("/todo/contradictions"),
            (struct warning){WARNING_NOW, "contradiction", .command = "huren charter refused",
                             .in_alarms = true},
            _("documents that contradict the adopted ones have enough signatures (%zu): keys "
              "are misused; huren charter refused shows them"),
            against);
    }
    json_object_set_new(o, "clock_wrong", json_boolean(wrong));
    json_object_set_new(
        o, "refused",
        json_pack("{s:I,s:I,s:I}", "noise", (json_int_t)refused.of[CHARTER_REFUSED_NOISE],
                  "signed", (json_int_t)refused.of[CHARTER_REFUSED_SIGNED], "contradictions",
                  (json_int_t)refused.of[CHARTER_REFUSED_AGAINST]));
}
