#include "node/core/engine/replication_warnings.h"

#include "crypto/tlog/origin.h"
#include "node/core/engine/warnings.h"
#include "proto/day.h"

enum {
    HOUR_S = 3600,
    OUTAGE_S = 60, /* A shorter silence may be just a restart. */
    /* Cosignatures of an own log are overdue after this long.  Online witnesses need only
     * seconds. */
    WITNESS_S = 90,
    CLOCK_S = 60, /* A larger difference between two clocks raises a warning. */
    NAMED_MAX = 20
};

bool
engine_accepts_members(const struct engine *engine)
{
    for (size_t i = 0; i < engine->network_count; i++) {
        if (engine->networks[i].config->listen[0] != '\0') {
            return true;
        }
    }
    return false;
}

bool
network_is_online(const struct network *network)
{
    return engine_accepts_members(network->engine) ||
           (network->gossip != NULL && gossip_peer_count(network->gossip) > 0);
}

bool
network_is_authority(const struct network *network)
{
    const Hr__MemberRow *us = charter_member(network->charter, network->engine->institution);
    return us != NULL && charter_has_role(us, "authority");
}

static void
await_member(struct awaited_members *members, const struct member_contact *contact,
             const char *name)
{
    if (members->count == 0 || contact->cover.known_s < members->known_s) {
        members->oldest = contact->member->institution;
        members->known_s = contact->cover.known_s;
    }
    if (members->count <= NAMED_MAX) {
        page_put(&members->names, "%s%s", members->count == 0 ? "" : _(", "),
                 members->count < NAMED_MAX ? name : "…");
    }
    members->count++;
}

void
warn_of_drive(json_t *status, struct awaited_members *awaited)
{
    if (awaited->count > 0) {
        warning_raise(status, ENDS_ON("/drive"),
                      (struct warning){WARNING_SOON, "silent", .about = awaited->oldest,
                                       .since_s = awaited->known_s,
                                       .command = "huren bundle exchange FOLDER"},
                      _("Exchange the USB drive: nothing recent has come from %s."),
                      awaited->names.bytes);
    }
    free(awaited->names.bytes);
}

void
warn_of_member(json_t *status, const struct member_contact *contact, bool online, int64_t now_s,
               struct awaited_members *awaited)
{
    const Hr__MemberRow *member = contact->member;
    if (!charter_is_member(member, now_s)) {
        return;
    }

    const char *name = member->name[0] == '\0' ? member->institution : member->name;
    const int64_t silent_s = now_s - contact->cover.known_s;
    const bool outage = silent_s > (online ? OUTAGE_S : DAY_S);
    char ping[WARNING_COMMAND_CHARS];
    snprintf(ping, sizeof ping, "huren ping %s", member->institution);

    /* A distant member's outage is only watched, because in a province some hospital is nearly
     * always down. */
    struct warning warning = {outage && !contact->concerns_others ? WARNING_SOON
                                                                  : WARNING_WATCH,
                              "silent",
                              .about = member->institution,
                              .since_s = contact->cover.known_s,
                              .command = ping,
                              .details = "/network"};

    /* A member without an address cannot be dialled.  If nothing has ever come from it, it
     * counts as an offline member. */
    const bool is_away = member->n_addresses == 0 && silent_s > COVERAGE_DRIVE_S;
    const bool is_missed = !contact->connected && (contact->dial_fails || is_away);
    const bool has_no_line = is_missed && is_away && contact->cover.known_s == 0;
    if (contact->cover.by_drive ? contact->cover.late : has_no_line) {
        await_member(awaited, contact, name);
    } else if (!contact->cover.by_drive && is_missed) {
        warning_raise(status, ENDS_BY_ITSELF, warning,
                      _("%s cannot be reached. Physicians here cannot see its results, and it "
                        "does not receive our corrections."),
                      name);
    }

    if (llabs(contact->skew_s) > CLOCK_S) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_WATCH, "clocks", .about = member->institution,
                                       .command = "timedatectl", .details = "/network"},
                      _("The clocks of %s and of this machine differ by %lld seconds: one of "
                        "them is wrong."),
                      name, llabs(contact->skew_s));
    }
}

static void
warn_of_unlinked(json_t *status, const char *origin)
{
    struct warning warning = {WARNING_NOW, "unlinked", .about = origin,
                              .command = "huren help disaster"};
    if (strstr(origin, "/pub") != NULL) {
        warning_raise(status, ENDS_BY_ITSELF, warning,
                      _("The members document does not name the log %s of this hospital, so "
                        "nobody takes its results. The node has asked the authority to accept "
                        "it; confirm this name by telephone."),
                      origin);
        return;
    }

    warning.level = WARNING_SOON;
    warning_raise(status, ENDS_BY_ITSELF, warning,
                  _("Since the restore, this node records its look-ups in a new log, %s. "
                    "Telephone the authority and ask it to accept this log. Until it does, "
                    "audits report the log as undeclared."),
                  origin);
}

void
warn_of_log(json_t *status, const struct charter *charter, const struct log_health *log,
            bool online, int64_t now_s)
{
    const struct gossip_log_state *state = log->state;
    struct origin origin;
    if (origin_parse(text_view(state->origin), &origin) != STATUS_OK) {
        return;
    }

    const char *name = warning_member_name(charter, origin.institution);
    if (state->own && !log->linked && state->size > 0) {
        warn_of_unlinked(status, state->origin);
    }
    if (state->misfit) {
        warning_raise(status, ENDS_BY_ITSELF,
                      (struct warning){WARNING_SOON, "misfit", .about = origin.institution,
                                       .command = "huren status", .details = "/state"},
                      _("The log of %s contains an invalid entry, so this node accepts none of "
                        "its later results. Tell that hospital."),
                      name);
    }

    const int64_t since_s = log->unwitnessed_since_s;
    const bool overdue = since_s > 0 && now_s - since_s > (state->own ? WITNESS_S : HOUR_S);
    if (overdue && (online || !state->own)) {
        warning_raise(status, ENDS_BY_ITSELF,
                      (struct warning){WARNING_SOON, "witnesses", .about = origin.institution,
                                       .since_s = since_s, .command = "huren status",
                                       .details = "/state"},
                      _("Too few witnesses have signed the newest results of %s. If this lasts "
                        "for days, those results are no longer relied on. Check that the "
                        "witnesses' nodes are running."),
                      name);
    }
}

static const char *
signing_remedy(const char *log, enum signgate_state state, bool online)
{
    const bool needs_witnesses = state == SIGNGATE_WAITING || state == SIGNGATE_HELD;
    if (needs_witnesses && !online) {
        /* Two rounds of the USB drive are safe, whereas `resume` could fork the log. */
        return "huren help offline";
    }
    if (needs_witnesses) {
        return state == SIGNGATE_HELD ? "huren resume" : "huren help resume";
    }
    const bool results_lost = state == SIGNGATE_LOST && strcmp(log, "pub") == 0;
    return results_lost ? "huren log retire pub" : "huren status";
}

void
warn_of_signing(json_t *status, const char *log, enum signgate_state state, bool online)
{
    if (state == SIGNGATE_OPEN) {
        return;
    }
    const struct warning warning = {state == SIGNGATE_WAITING ? WARNING_WATCH : WARNING_NOW,
                                    "signing", .about = log,
                                    .command = signing_remedy(log, state, online)};
    warning_raise(status, ENDS_IN_SHELL, warning,
                  _("Other hospitals cannot get this hospital's new results (%s)."),
                  signgate_text(state));
}
