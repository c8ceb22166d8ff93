/* charter/diff_mean.c: what a change of the charter means for the institutions and people
 * concerned. */
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#include "node/core/charter/diff_impl.h"
#include "node/core/charter/impl.h"
#include "node/core/charter/quality_row.h"
#include "node/core/charter/settings_diff.h"
#include "proto/list.h"
#include "proto/plural.h"
#include "proto/words.h"

enum { WORDS_MAX = 640 };

__attribute__((format(printf, 5, 6))) static void
say(struct diff *d, const char *what, const char *row, bool alarm, const char *format, ...)
{
    char text[WORDS_MAX];
    va_list args;
    va_start(args, format);
    plural_vsnprintf(text, sizeof text, format, args);
    va_end(args);
    json_array_append_new(d->meaning, json_pack("{s:s,s:s,s:s,s:b}", "what", what, "row", row,
                                                "text", text, "alarm", alarm));
}

/* ---- root ------------------------------------------------------------------- */

static bool
has_role(const Hr__RootRow *r, const char *role)
{
    return r != NULL && list_has_text(r->roles, r->n_roles, role);
}

static void
mean_key(struct diff *d, const Hr__RootRow *a, const Hr__RootRow *b)
{
    const char *name = a != NULL ? a->name : b->name;
    bool other = a != NULL && b != NULL &&
                 (a->public_key.len != b->public_key.len ||
                  memcmp(a->public_key.data, b->public_key.data, a->public_key.len) != 0);
    if (other) {
        say(d, "key_added", name, false, _("%s signs with another key from now on"), name);
    }
    for (unsigned k = 0; k < CHARTER_KIND_COUNT; k++) {
        const char *role = charter_kind_text((enum charter_kind)k);
        bool before = has_role(a, role), after = has_role(b, role);
        if (before != after) {
            say(d,
                a == NULL   ? "key_added"
                : b == NULL ? "key_removed"
                            : "roles",
                name, false, "%s %s %s", name, after ? _("may sign") : _("may no longer sign"),
                role);
        }
    }
}

static void
mean_root(struct diff *d, const Hr__RootRow *a, const Hr__RootRow *b)
{
    const Hr__RootRow *r = b != NULL ? b : a;
    if (strncmp(r->name, "threshold/", 10) == 0) {
        uint32_t from = a == NULL ? 0 : a->threshold, to = b == NULL ? 0 : b->threshold;
        if (from != to) {
            say(d, "threshold", r->name, to < from,
                _("%s needs %" PRIu32 " signatures instead of %" PRIu32), r->name + 10, to,
                from);
        }
    } else if (strncmp(r->name, "void/", 5) == 0) {
        size_t from = a == NULL ? 0 : a->n_hashes, to = b == NULL ? 0 : b->n_hashes;
        if (to > from) {
            say(d, "void", r->name, true,
                _("%zu text%s of %s: void from now on, also where adopted, since keys were "
                  "misused"),
                to - from, to - from == 1 ? "" : "s", r->name + 5);
        } else if (to < from) {
            say(d, "void", r->name, false,
                _("%zu %s documents that were declared void are missing from this version's "
                  "list; they stay void, because earlier versions of the root list them"),
                from - to, r->name + 5);
        }
    } else if (strcmp(r->name, "previous") != 0) {
        mean_key(d, a, b);
    }
}

/* ---- members ------------------------------------------------------------------ */

static bool
same_listing(const Hr__Listing *a, const Hr__Listing *b)
{
    return strcmp(a->pack, b->pack) == 0 && strcmp(a->status, b->status) == 0 &&
           strcmp(a->from, b->from) == 0 && strcmp(a->to, b->to) == 0;
}

static bool
has_listing(const Hr__MemberRow *m, const Hr__Listing *l)
{
    for (size_t i = 0; m != NULL && i < m->n_listings; i++) {
        if (same_listing(m->listings[i], l)) {
            return true;
        }
    }
    return false;
}

static void
mean_listings(struct diff *d, const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    const char *name = b->institution;
    for (size_t i = 0; i < b->n_listings; i++) {
        const Hr__Listing *l = b->listings[i];
        if (!has_listing(a, l)) {
            say(d, "listing", name, strcmp(l->status, "listed") != 0,
                _("%s: %s in %s from %s%s%s"), name, l->status, l->pack,
                l->from[0] != '\0' ? l->from : _("ever"), l->to[0] != '\0' ? " to " : "",
                l->to);
        }
    }
    for (size_t i = 0; a != NULL && i < a->n_listings; i++) {
        const Hr__Listing *l = a->listings[i];
        if (!has_listing(b, l)) {
            say(d, "listing", name, false, _("%s: no more said: %s in %s from %s%s%s"), name,
                l->status, l->pack, l->from[0] != '\0' ? l->from : _("ever"),
                l->to[0] != '\0' ? " to " : "", l->to);
        }
    }
}

static bool
is_auditing_hospital(const Hr__MemberRow *m)
{
    return m != NULL && charter_has_role(m, "hospital") && charter_has_role(m, "auditor");
}

static void
mean_roles(struct diff *d, const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    static const char *const roles[] = {"hospital", "witness", "auditor", "authority"};
    if (is_auditing_hospital(b) && !is_auditing_hospital(a)) {
        say(d, "roles", b->institution, true,
            _("%s is a hospital and an auditor, so it can link all other hospitals' look-ups "
              "to its own patients"),
            b->institution);
    }
    for (size_t i = 0; i < sizeof roles / sizeof *roles; i++) {
        bool before = a != NULL && charter_has_role(a, roles[i]);
        bool after = charter_has_role(b, roles[i]);
        if (a != NULL && before != after) {
            say(d, "roles", b->institution, false,
                after ? _("%s is from now on %s") : _("%s is no longer %s"), b->institution,
                roles[i]);
        }
    }
}

static void
mean_keys(struct diff *d, const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    char when[CHARTER_TIME_CHARS];
    for (size_t i = 0; a != NULL && i < b->n_keys; i++) {
        const Hr__PublicKeys *k = b->keys[i], *old = charter_log_key_set(a, k->log.data);
        if (old == NULL) {
            charter_time_text((int64_t)k->from, when);
            say(d, "keys", b->institution, false, _("%s has new keys from %s"), b->institution,
                k->from == 0 ? _("ever") : when);
        } else if (old->to != k->to || old->revoked != k->revoked) {
            charter_time_text((int64_t)k->to, when);
            say(d, "keys", b->institution, true,
                _("%s: keys %s%s; what was logged before stays"), b->institution,
                k->to == 0 ? _("hold again") : _("end at "), k->to == 0 ? "" : when);
        }
    }
}

static void
mean_epochs(struct diff *d, const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    for (size_t i = 0; b != NULL && i < b->n_epochs; i++) {
        if (a == NULL || i >= a->n_epochs) {
            say(d, "epoch", _("(network keys)"), false, _("epoch %u of the network key begins"),
                (unsigned)b->epochs[i]->epoch);
        } else if (a->epochs[i]->ended == 0 && b->epochs[i]->ended != 0) {
            char when[CHARTER_TIME_CHARS];
            charter_time_text((int64_t)b->epochs[i]->ended, when);
            say(d, "epoch", _("(network keys)"), false,
                _("epoch %u of the network key ends at %s"), (unsigned)b->epochs[i]->epoch,
                when);
        }
    }
}

static void
mean_member(struct diff *d, const Hr__MemberRow *a, const Hr__MemberRow *b)
{
    if ((a != NULL ? a : b)->institution[0] == '\0') {
        mean_epochs(d, a, b);
        return;
    }
    if (b == NULL) {
        say(d, "removed", a->institution, true,
            _("%s stands no more in the roster: its old results cannot be checked; a member "
              "that "
              "leaves keeps its row, with `left`"),
            a->institution);
        return;
    }
    if (a == NULL) {
        say(d, "joined", b->institution, false, _("%s (%s) joins"), b->institution, b->name);
    } else if (a->left[0] == '\0' && b->left[0] != '\0') {
        say(d, "left", b->institution, true,
            _("%s leaves on %s: no look-ups and no sessions from that day"), b->institution,
            b->left);
    } else if (a->left[0] != '\0' && b->left[0] == '\0') {
        say(d, "returned", b->institution, false, _("%s is a member again"), b->institution);
    }
    mean_roles(d, a, b);
    mean_keys(d, a, b);
    mean_listings(d, a, b);
}

/* ---- quality -------------------------------------------------------------------- */

/* Whether the row has a round of this organiser and day, whatever its result. */
static bool
has_same_round(const Hr__QualityRow *q, const Hr__Round *r)
{
    const struct round_list rounds = quality_rounds(q);
    for (size_t i = 0; i < rounds.count; i++) {
        if (strcmp(rounds.at[i]->organiser, r->organiser) == 0 &&
            strcmp(rounds.at[i]->date, r->date) == 0) {
            return true;
        }
    }
    return false;
}

static void
mean_rounds(struct diff *d, const char *name, const Hr__QualityRow *a, const Hr__QualityRow *b)
{
    char issued[CHARTER_DATE_CHARS];
    charter_date(d->a->header.issued_at_s, issued);
    const struct round_list before = quality_rounds(a), after = quality_rounds(b);
    for (size_t i = 0; i < after.count; i++) {
        const Hr__Round *r = after.at[i];
        bool past = strcmp(r->date, issued) <= 0;
        if (charter_has_round(a, r)) {
            continue;
        }
        if (!r->passed && past) {
            say(d, "retroactive", name, true,
                _("%s FAILED the %s round of %s, before version %" PRIu64
                  " was issued: recognitions since then leaned on it (huren charter impact "
                  "lists them)"),
                name, r->organiser, r->date, d->a->header.version);
        } else {
            say(d, r->passed ? "round_passed" : "round_failed", name, !r->passed,
                _("%s %s the %s round of %s"), name, r->passed ? _("passed") : _("FAILED"),
                r->organiser, r->date);
        }
    }
    for (size_t i = 0; i < before.count; i++) {
        if (!has_same_round(b, before.at[i])) {
            say(d, "round_removed", name, true, _("%s: the %s round of %s (%s) stands no more"),
                name, before.at[i]->organiser, before.at[i]->date,
                before.at[i]->passed ? _("passed") : _("failed"));
        }
    }
}

static void
mean_halves(struct diff *d, const char *name, const Hr__QualityRow *a, const Hr__QualityRow *b)
{
    for (size_t i = 0; i < b->n_institution_halves; i++) {
        const Hr__HalfYear *h = b->institution_halves[i];
        bool there = false;
        for (size_t k = 0; a != NULL && k < a->n_institution_halves; k++) {
            there = there || (strcmp(a->institution_halves[k]->half, h->half) == 0 &&
                              a->institution_halves[k]->passed == h->passed);
        }
        if (!there) {
            say(d, "half", name, !h->passed, _("%s %s the evaluation of %s"), name,
                h->passed ? _("passed") : _("FAILED"), h->half);
        }
    }
    for (size_t i = 0; a != NULL && i < a->n_institution_halves; i++) {
        const Hr__HalfYear *h = a->institution_halves[i];
        bool there = false;
        for (size_t k = 0; k < b->n_institution_halves; k++) {
            there = there || strcmp(b->institution_halves[k]->half, h->half) == 0;
        }
        if (!there) {
            say(d, "half_removed", name, true,
                _("%s: the evaluation of %s (%s) stands no more"), name, h->half,
                h->passed ? _("passed") : _("failed"));
        }
    }
}

static void
mean_quality(struct diff *d, const char *name, const Hr__QualityRow *a, const Hr__QualityRow *b)
{
    if (b == NULL) {
        say(d, "removed", name, true,
            _("nothing is known of %s any more: it counts as unknown"), name);
        return;
    }
    mean_rounds(d, name, a, b);
    mean_halves(d, name, a, b);
    uint32_t before = a == NULL ? 0 : a->inspection_failed_year;
    if (b->inspection_failed_year != before && b->inspection_failed_year != 0) {
        say(d, "inspection", name, true, _("%s failed its inspection in %" PRIu32), name,
            b->inspection_failed_year);
    }
    if (b->inspection_failed_year < before) {
        say(d, "inspection_removed", name, true,
            _("%s: the failed inspection of %" PRIu32 " stands no more"), name, before);
    }
}

/* ---- policy ---------------------------------------------------------------------- */

static void
mean_policy(struct diff *d, const char *name, const Hr__PolicyRow *a, const Hr__PolicyRow *b)
{
    const char *from = b == NULL ? "" : b->in_force_from, *to = b == NULL ? "" : b->in_force_to;
    if ((a != NULL ? a : b)->pack[0] == '\0') {
        char changed[WORDS_MAX];
        const bool is_only_access =
            settings_diff(a == NULL ? NULL : a->settings, b == NULL ? NULL : b->settings,
                          changed, sizeof changed);
        if (changed[0] != '\0') {
            say(d, "settings", name, false, _("these settings of the network change: %s"),
                changed);
            json_set_flag(json_array_get(d->meaning, json_array_size(d->meaning) - 1),
                          "only_access", is_only_access);
        }
        return;
    }
    if (a == NULL) {
        say(d, "pack_starts", name, false, _("pack %s is in force from %s%s%s"), name,
            from[0] != '\0' ? from : _("ever"), to[0] != '\0' ? " to " : "", to);
        return;
    }
    if (b == NULL) {
        say(d, "pack_ends", name, true,
            _("pack %s ends as soon as this version is adopted: its row is gone"), name);
        return;
    }
    if (a->hash.len != b->hash.len || memcmp(a->hash.data, b->hash.data, a->hash.len) != 0) {
        say(d, "pack_changed", name, true, _("pack %s has other rules under the same name"),
            name);
    }
    if (strcmp(a->in_force_from, from) != 0) {
        say(d, "pack_starts", name, false, _("pack %s is in force from %s instead of %s"), name,
            from[0] != '\0' ? from : _("ever"),
            a->in_force_from[0] != '\0' ? a->in_force_from : _("ever"));
    }
    if (strcmp(a->in_force_to, to) != 0) {
        say(d, "pack_ends", name, false, _("pack %s ends %s%s (before: %s)"), name,
            to[0] != '\0' ? _("after ") : _("no more"), to,
            a->in_force_to[0] != '\0' ? a->in_force_to : _("open"));
    }
}

/* ---------------------------------------------------------------------------------- */

void
charter_diff_mean(struct diff *d, const char *name, const ProtobufCMessage *a,
                  const ProtobufCMessage *b)
{
    switch (d->b->header.kind) {
    case CHARTER_ROOT:
        mean_root(d, (const Hr__RootRow *)a, (const Hr__RootRow *)b);
        break;
    case CHARTER_MEMBERS:
        mean_member(d, (const Hr__MemberRow *)a, (const Hr__MemberRow *)b);
        break;
    case CHARTER_QUALITY:
        mean_quality(d, name, (const Hr__QualityRow *)a, (const Hr__QualityRow *)b);
        break;
    case CHARTER_POLICY:
        mean_policy(d, name, (const Hr__PolicyRow *)a, (const Hr__PolicyRow *)b);
        break;
    case CHARTER_KIND_COUNT:
        break;
    }
}

void
charter_diff_mean_whole(struct diff *d)
{
    const struct charter_header *a = &d->a->header, *b = &d->b->header;
    char stale[CHARTER_TIME_CHARS];
    if (hash_equal(&a->hash, &b->hash)) {
        return;
    }
    if (a->version == b->version) {
        say(d, "chain", "", true,
            _("two texts of one version: if both are signed, somebody misuses keys; keep both "
              "files"));
    } else if (a->version > b->version) {
        say(d, "chain", "", false, _("the first is the newer one; this is the way back"));
    } else if (a->kind == CHARTER_ROOT && b->version == a->version + 1 &&
               !charter_root_follows(d->b, &a->hash)) {
        say(d, "chain", "", true,
            _("root %" PRIu64 " names another root %" PRIu64 " as the one before it"),
            b->version, a->version);
    }
    charter_time_text(b->stale_after_s, stale);
    say(d, "stale", "", false, _("version %" PRIu64 " holds until %s"), b->version, stale);
}
