/* authority/member_changes.c: see authority/member_changes.h. */
#include "node/oversight/authority/member_changes.h"

#include "proto/base.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/listing.h"
#include "node/oversight/authority/exposure.h"
#include "node/oversight/authority/witnesses.h"
#include "policy/policy.h"
#include "proto/day.h"
#include "proto/list.h"

/* With this many witnesses, even a witness's own log gets a majority while one is absent. */
enum { WITNESSES_SAFE = 4 };

#define say changes_say

static size_t
count_role(const struct charter *charter, const char *role, int64_t at_s)
{
    size_t count = 0;
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *member = charter_member_at(charter, i);
        count += charter_is_member(member, at_s) && charter_has_role(member, role);
    }
    return count;
}

static bool
is_member(const struct comparing *comparing, const Hr__MemberRow *member)
{
    return member != NULL && charter_is_member(member, comparing->at_s);
}

static void
say_host(struct comparing *comparing, const Hr__MemberRow *member, bool moves)
{
    if (charter_final_host(member) == NULL) {
        say(comparing->out, CHANGE_OTHER, _("%s gets a node of its own."), member->name);
        return;
    }

    const Hr__Host *last = member->hosts[member->n_hosts - 1];
    const Hr__MemberRow *host = charter_member(comparing->after, last->institution);
    const char *name = host != NULL ? host->name : last->institution;
    if (moves) {
        say(comparing->out, CHANGE_OTHER,
            _("%s moves to %s on %s. Its earlier results stay where they are."), member->name,
            name, last->from);
        if (!charter_is_hosted(member)) {
            say(comparing->out, CHANGE_WARNING,
                _("Only the former node of %s can serve and correct the results that it "
                  "published. Keep it running while they are needed."),
                member->name);
        }
        char today[CHARTER_DATE_CHARS];
        charter_date(comparing->at_s, today);
        if (strcmp(last->from, today) <= 0) {
            say(comparing->out, CHANGE_WARNING,
                _("The move of %s is not in the future. Results from %s on that its former "
                  "node has published will no longer be found, and their users will hear of no "
                  "correction. Send them again to the new host, or choose a later day."),
                member->name, last->from);
        }
    }

    say(comparing->out, CHANGE_OTHER,
        _("%s is hosted by %s, which can read and publish in its name."), member->name, name);
}

static bool
lacks_address(const Hr__MemberRow *member, int64_t at_s)
{
    return member != NULL && charter_is_member(member, at_s) &&
           charter_has_role(member, "hospital") && !charter_is_hosted(member) &&
           member->n_keys > 0 && member->n_addresses == 0;
}

bool
changes_leave_without_values(const struct charter *before, const Hr__MemberRow *member,
                             int64_t at_s)
{
    struct charter_settings settings;
    charter_settings(before, &settings);
    return settings.replication != CHARTER_FULL && lacks_address(member, at_s) &&
           !lacks_address(charter_member(before, member->institution), at_s);
}

bool
changes_revoke_keys(const struct charter *before, const struct charter *after)
{
    for (size_t i = 0; i < charter_member_count(after); i++) {
        const Hr__MemberRow *member = charter_member_at(after, i);
        if (exposure_revokes(charter_member(before, member->institution), member)) {
            return true;
        }
    }
    return false;
}

static void
compare_keys(struct comparing *comparing, const Hr__MemberRow *was, const Hr__MemberRow *member)
{
    bool revokes = false;
    for (size_t i = 0; was != NULL && i < was->n_keys && i < member->n_keys; i++) {
        const Hr__PublicKeys *old = was->keys[i], *keys = member->keys[i];
        char end[CHARTER_TIME_CHARS];
        if (exposure_revokes_set(old, keys)) {
            revokes = true;
            charter_time_text((int64_t)keys->to, end);
            say(comparing->out, CHANGE_REMOVED,
                _("%s: its set of keys no. %zu is revoked, and opens no more sessions. What "
                  "most witnesses cosigned before %s stays valid."),
                member->name, i + 1, end);
        }
    }

    if (revokes && charter_keys_newest(member)->revoked) {
        say(comparing->out, CHANGE_WARNING,
            _("%s is cut off, with any clinics that it hosts, until it makes new keys (huren "
              "keys rotate) and you enter its new join file."),
            member->name);
    }
}

/* Count the duties that the former node of a hosted member still has: one as a witness, and one
 * for each member that stays hosted there.  `member` may be NULL. */
static size_t
count_former_duties(const struct charter *charter, const Hr__MemberRow *member, int64_t at_s)
{
    if (member == NULL || charter_is_hosted(member) || charter_final_host(member) == NULL) {
        return 0;
    }

    size_t duties = charter_has_role(member, "witness");
    for (size_t i = 0; i < charter_member_count(charter); i++) {
        const Hr__MemberRow *clinic = charter_member_at(charter, i);
        const char *host = charter_final_host(clinic);
        duties += host != NULL && strcmp(host, member->institution) == 0 &&
                  charter_is_member(clinic, at_s);
    }
    return duties;
}

/* Physicians, and tables of quality rounds, tell hospitals apart by their names. */
static void
warn_of_namesake(struct comparing *comparing, const Hr__MemberRow *member)
{
    for (size_t i = 0; i < charter_member_count(comparing->after); i++) {
        const Hr__MemberRow *other = charter_member_at(comparing->after, i);
        if (other != member && strcmp(other->name, member->name) == 0 &&
            is_member(comparing, other)) {
            say(comparing->out, CHANGE_WARNING,
                _("%s and %s are both called %s. Physicians cannot tell them apart."),
                member->institution, other->institution, member->name);
            break;
        }
    }
}

static void
compare_member(struct comparing *comparing, const Hr__MemberRow *was,
               const Hr__MemberRow *member)
{
    const char *name = member->name;
    compare_keys(comparing, was, member);
    if (is_member(comparing, member) && (was == NULL || strcmp(was->name, name) != 0)) {
        warn_of_namesake(comparing, member);
    }
    if (changes_leave_without_values(comparing->before, member, comparing->at_s)) {
        struct charter_settings settings;
        charter_settings(comparing->before, &settings);
        say(comparing->out, CHANGE_WARNING,
            settings.private_summaries
                ? _("%s has no address. By USB drive it gets no values at all, because "
                    "summaries are private. The node's administrator must let every hospital "
                    "store all reports (huren network format 5 --replication full), or at "
                    "least open the summaries (--open-summaries).")
                : _("%s has no address. By USB drive its first look-up of a patient shows no "
                    "values; they come with a later drive. To show them at once, the node's "
                    "administrator must let every hospital store all reports (huren network "
                    "format 5 --replication full)."),
            name);
    }
    if (!is_member(comparing, was) && is_member(comparing, member)) {
        say(comparing->out, CHANGE_ADDED,
            charter_is_hospital(member)
                ? _("%s (%s) joins. It and the other hospitals can then read each other's "
                    "results.")
                : _("%s (%s) joins, but not as a hospital: it cannot read results."),
            name, member->institution);
        if (charter_is_hosted(member)) {
            say_host(comparing, member, false);
        }
        if (charter_lacks_quality(comparing->before, member, comparing->at_s)) {
            say(comparing->out, CHANGE_WARNING,
                _("%s has no quality record yet. Where the rules require one, its results are "
                  "shown for reference only."),
                name);
        }
    } else if (is_member(comparing, was) && !is_member(comparing, member)) {
        say(comparing->out, CHANGE_REMOVED,
            _("%s (%s) leaves on %s. It can no longer look up or publish results."), name,
            member->institution, member->left);
        if (charter_has_role(was, "hospital")) {
            say(comparing->out, CHANGE_WARNING,
                _("The opt-outs and erasures at %s do not pass to a successor. After a merger "
                  "or with a new institution code, keep this member and only rename it."),
                name);
        }
    }

    if (is_member(comparing, member) && charter_has_role(member, "witness") &&
        !(is_member(comparing, was) && charter_has_role(was, "witness"))) {
        say(comparing->out, CHANGE_OTHER,
            _("%s becomes a witness: its node countersigns the logs of the others."), name);
    }

    if (count_former_duties(comparing->after, member, comparing->at_s) >
        count_former_duties(comparing->before, was, comparing->at_s)) {
        say(comparing->out, CHANGE_WARNING,
            _("%s has a host, but is also a witness or a host. Keep its own node running, or "
              "give these duties to another hospital."),
            name);
    }
}

void
member_changes_describe(struct comparing *comparing)
{
    const Hr__NetworkEpoch *const *old, *const *new;
    for (size_t i = 0; i < charter_member_count(comparing->after); i++) {
        const Hr__MemberRow *member = charter_member_at(comparing->after, i);
        compare_member(comparing, charter_member(comparing->before, member->institution),
                       member);
    }

    size_t from = count_role(comparing->before, "hospital", comparing->at_s);
    size_t to = count_role(comparing->after, "hospital", comparing->at_s);
    if (from != to) {
        say(comparing->out, to > from ? CHANGE_ADDED : CHANGE_REMOVED,
            _("The number of hospitals, not counting hosted clinics, goes from %zu to %zu."),
            from, to);
    }

    size_t witnesses = count_role(comparing->after, "witness", comparing->at_s);
    if (witnesses < WITNESSES_SAFE) {
        say(comparing->out, CHANGE_WARNING,
            _("The network has only %zu witnesses. While one of them is offline, new results "
              "may not be suggested for recognition."),
            witnesses);
    }

    struct witness_machines machines;
    const Hr__MemberRow *shares =
        witness_machines_of(comparing->after, NULL, comparing->at_s, &machines);
    if (shares != NULL) {
        say(comparing->out, CHANGE_WARNING,
            _("%s shares its machine with another witness, so both would fail together."),
            shares->name);
    }

    size_t had = charter_epochs(comparing->before, &old),
           has = charter_epochs(comparing->after, &new);
    if (had > 0 && has > 0 && new[has - 1]->epoch != old[had - 1]->epoch) {
        say(comparing->out, CHANGE_OTHER, "%s",
            _("A new network key begins. Only the hospitals in this version receive it."));
    }
}

/* Return the label for the name of a member's field, or for a fixed value such as "tertiary".
 * An unknown word is returned unchanged. */
static const char *
member_word(const char *word)
{
    static const char *const words[][2] = {{"name", N_("its name")},
                                           {"level", N_("its level")},
                                           {"grade", N_("its grade")},
                                           {"ownership", N_("its ownership")},
                                           {"telephone", N_("its telephone")},
                                           {"territory", N_("its division code")},
                                           {"addresses", N_("its addresses")},
                                           {"roles", N_("its roles")},
                                           {"keys", N_("its keys")},
                                           {"linked", N_("its accepted logs")},
                                           {"listings", N_("its places on the lists")},
                                           {"assessed", N_("its assessment by experts")},
                                           {"viewer", N_("the address of its image viewer")},
                                           {"hospital", N_("the role of a hospital")},
                                           {"auditor", N_("the role of an auditor")},
                                           {"authority", N_("the role of the authority")},
                                           {"witness", N_("the role of a witness")},
                                           {"tertiary", N_("tertiary level")},
                                           {"secondary", N_("secondary level")},
                                           {"primary", N_("primary level")},
                                           {"A", N_("grade A")},
                                           {"B", N_("grade B")},
                                           {"C", N_("grade C")},
                                           {"none", N_("not rated")},
                                           {"public", N_("public hospital")},
                                           {"private", N_("private hospital")}};
    return list_label(words, sizeof words / sizeof *words, word, word);
}

/* Add a sentence for each string that a member's list-valued field has gained or lost.  Returns
 * the number of sentences. */
static size_t
say_elements(struct comparing *comparing, const Hr__MemberRow *member, const json_t *field)
{
    size_t said = 0;
    for (unsigned lost = 0; lost < 2; lost++) {
        const json_t *list = json_object_get(field, lost ? "removed" : "added");
        for (size_t i = 0; json_is_string(json_array_get(list, i)); i++, said++) {
            say(comparing->out, CHANGE_OTHER,
                lost ? _("%s: \"%s\" loses %s.") : _("%s: \"%s\" gains %s."), member->name,
                member_word(json_text(field, "field")),
                member_word(json_string_value(json_array_get(list, i))));
        }
    }
    return said;
}

/* Whether a later period of the member covers all days of the one at `place`.  That happens
 * when an official changes her mind before the draft is published. */
static bool
is_overridden(const Hr__MemberRow *member, size_t place)
{
    const Hr__Listing *listing = member->listings[place];
    for (size_t i = place + 1; i < member->n_listings; i++) {
        const Hr__Listing *later = member->listings[i];
        const bool covers_start = strcmp(later->from, listing->from) <= 0;
        const bool covers_end = later->to[0] == '\0' ||
                                (listing->to[0] != '\0' && strcmp(later->to, listing->to) >= 0);
        if (strcmp(later->pack, listing->pack) == 0 && covers_start && covers_end) {
            return true;
        }
    }
    return false;
}

/* Whether the member is suspended on the day after this period, which must have an end. */
static bool
is_suspended_after(const Hr__MemberRow *member, const Hr__Listing *listing)
{
    char next_day[CHARTER_DATE_CHARS];
    const int64_t last = hr_date_parse((struct hr_text){listing->to, strlen(listing->to)}).day;
    charter_date((last + 1) * DAY_S, next_day);
    const Hr__Listing *next = listing_on(member, listing->pack, next_day);
    return next != NULL && strcmp(next->status, "suspended") == 0;
}

/* Describe one period of a member.  Returns false if there is no sentence for it. */
static bool
say_period(struct comparing *comparing, const Hr__MemberRow *member, const Hr__Listing *listing)
{
    const bool ends = listing->to[0] != '\0';
    const struct pack_title pack = changes_pack_title(comparing->policy, listing->pack);
    if (strcmp(listing->status, "suspended") == 0 && !ends) {
        say(comparing->out, CHANGE_REMOVED,
            _("%s is suspended under %s from %s. Its results and recalls still reach the "
              "others."),
            member->name, pack.text, listing->from);
    } else if (strcmp(listing->status, "rectifying") == 0 && ends) {
        say(comparing->out, CHANGE_REMOVED,
            _("%s must rectify under %s from %s to %s, and then returns to its earlier "
              "state. Its results and recalls still reach the others."),
            member->name, pack.text, listing->from, listing->to);
        if (is_suspended_after(member, listing)) {
            say(comparing->out, CHANGE_WARNING,
                _("%s is suspended again after %s. To end the suspension, readmit it first, "
                  "and then order the rectification."),
                member->name, listing->to);
        }
    } else if (strcmp(listing->status, "listed") == 0 && !ends) {
        say(comparing->out, CHANGE_ADDED, _("%s is on the list of %s from %s."), member->name,
            pack.text, listing->from);
    } else if (strcmp(listing->status, "listed") == 0 && listing->from[0] != '\0') {
        say(comparing->out, CHANGE_ADDED, _("%s is on the list of %s from %s to %s."),
            member->name, pack.text, listing->from, listing->to);
    } else if (strcmp(listing->status, "exited") == 0 && listing->from[0] != '\0' && !ends) {
        say(comparing->out, CHANGE_REMOVED, _("%s leaves the list of %s on %s."), member->name,
            pack.text, listing->from);
    } else {
        return false;
    }
    return true;
}

/* Describe the periods that the draft appends to a member's listings.  Returns false if it
 * appends none, or changes the listings in a way that has no sentence here. */
static bool
say_listings(struct comparing *comparing, const Hr__MemberRow *member, const json_t *field)
{
    const Hr__MemberRow *was = charter_member(comparing->before, member->institution);

    /* A readmission deletes the "exited" periods, and the earlier ones apply again.  So all
     * periods are described in that case. */
    const bool returns = was->left[0] != '\0' && member->left[0] == '\0';
    const size_t had = returns ? 0 : was->n_listings;
    if (!returns && json_array_size(json_object_get(field, "removed")) > 0) {
        return false;
    }

    bool is_sanctioned = false;
    for (size_t i = had; i < member->n_listings; i++) {
        const Hr__Listing *listing = member->listings[i];
        const bool is_sanction =
            !returns && text_is_any(text_view(listing->status), "suspended|rectifying");
        if (!returns && is_overridden(member, i)) {
            if (is_sanction) {
                say(comparing->out, CHANGE_OTHER,
                    _("An earlier sanction of %s under %s in this draft is taken back, and "
                      "has no effect."),
                    member->name, changes_pack_title(comparing->policy, listing->pack).text);
            }
        } else if (say_period(comparing, member, listing)) {
            is_sanctioned |= is_sanction;
        } else {
            return false;
        }

        const bool is_repeated =
            i > had && strcmp(listing->reason, member->listings[i - 1]->reason) == 0;
        if (listing->reason[0] != '\0' && !is_repeated &&
            strcmp(listing->reason, LISTING_UNKNOWN_BEFORE) != 0) {
            say(comparing->out, CHANGE_OTHER, _("The published reason for %s is: %s"),
                member->name, listing->reason);
        }
    }
    if (is_sanctioned) {
        say(comparing->out, CHANGE_WARNING,
            _("%s is off the list meanwhile. Other hospitals are no longer told to accept its "
              "results, and its own physicians are no longer told to accept other hospitals' "
              "results. The second effect is Huren's reading: only Hunan's regulation states "
              "it. "
              "For low rates alone, write a notice instead."),
            member->name);
    }
    return member->n_listings > had;
}

void
member_changes_of_fields(struct comparing *comparing, const Hr__MemberRow *member,
                         const json_t *fields)
{
    JSON_EACH (difference, fields) {
        const char *field = json_text(difference, "field");
        bool gains_witness =
            strcmp(field, "roles") == 0 &&
            json_array_size(json_object_get(difference, "removed")) == 0 &&
            json_array_size(json_object_get(difference, "added")) == 1 &&
            charter_has_role(member, "witness") &&
            !charter_has_role(charter_member(comparing->before, member->institution),
                              "witness");
        if (gains_witness || text_is_any(text_view(field), "network_keys|left|oversees") ||
            (strcmp(field, "listings") == 0 && say_listings(comparing, member, difference))) {
            continue;
        }
        if (strcmp(field, "hosts") == 0) {
            say_host(comparing, member, true);
        } else if (strcmp(field, "alliances") == 0) {
            say(comparing->out, CHANGE_OTHER,
                member->n_alliances == 0 ? _("%s belongs to no alliance any more.")
                                         : _("%s now belongs to the alliance %s."),
                member->name, member->n_alliances == 0 ? "" : member->alliances[0]->id);
        } else if (json_is_string(json_object_get(difference, "to"))) {
            say(comparing->out, CHANGE_OTHER, _("%s: %s changes from \"%s\" to \"%s\"."),
                member->name, member_word(field), member_word(json_text(difference, "from")),
                member_word(json_text(difference, "to")));
        } else if (say_elements(comparing, member, difference) == 0) {
            say(comparing->out, CHANGE_OTHER, _("%s: its entry \"%s\" changes."), member->name,
                member_word(field));
        }
    }
}
