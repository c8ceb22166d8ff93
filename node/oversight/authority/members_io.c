/* authority/members_io.c: the rows of members, their keys, and the network keys.
 *
 * Source: DESIGN 5 and 7.  Keys come from join files.  If a member's keys differ from those
 * in the previous version, the old keys end and the new ones begin at issued_at.  Network
 * keys that were already sealed to a member are copied unchanged: a row without news then
 * keeps its bytes and need not be sent again. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/joinfile.h"
#include "crypto/tlog/origin.h"
#include "node/core/charter/calendar.h"
#include "node/core/charter/charter.h"
#include "node/core/charter/hosts.h"
#include "node/core/charter/rights.h"
#include "node/core/home/file_io.h"
#include "node/core/table/fold.h"
#include "node/core/table/sheet.h"
#include "node/oversight/authority/network_keys_io.h"
#include "node/oversight/authority/source_io.h"
#include "proto/charter.pb-c.h"
#include "proto/civil.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum { DAY_S = 86400 };

struct member_build {
    struct charter_source *s;
    Hr__MemberRow **before; /* rows of the previous version */
    bool *named;            /* which of them the source names, too */
    size_t before_count;
    struct network_keys_file *file;
    Hr__MemberRow **rows;
    bool *sealed;            /* for each row: whether the member gets network keys */
    struct host_wish *hosts; /* for each row */
    size_t count;
};

/* ---- the version before --------------------------------------------------- */

static enum status
load_before(struct member_build *b)
{
    struct charter_source *s = b->s;
    const struct charter_document *d = &s->previous;
    char reason[CHARTER_REASON_CHARS];
    b->before = source_alloc(s, (d->row_count + 1) * sizeof *b->before);
    b->named = source_alloc(s, (d->row_count + 1) * sizeof *b->named);
    for (size_t i = 0; i < d->row_count; i++) {
        ProtobufCMessage *m;
        enum status st = charter_row_decode(CHARTER_MEMBERS, d->header.network, d->rows[i],
                                            &s->arena, &m, reason);
        if (st != STATUS_OK) {
            return source_fail(s, st, "previous", NULL, "%s", reason);
        }
        b->before[b->before_count++] = (Hr__MemberRow *)m;
    }
    return STATUS_OK;
}

static Hr__MemberRow *
find_before(const struct member_build *b, const char *institution)
{
    size_t at;
    LIST_PLACE(at, b->before_count, strcmp(b->before[at]->institution, institution) < 0);
    if (at == b->before_count || strcmp(b->before[at]->institution, institution) != 0) {
        return NULL;
    }
    b->named[at] = true;
    return b->before[at];
}

/* ---- one member ----------------------------------------------------------- */

enum { AHEAD_DAYS_MAX = 2 * 366 /* 2062 is a slip of 2026 */ };

/* Set the day on which the institution leaves the network.  Its keys stay: it still corrects
 * and answers for what it published. */
static enum status
set_left(struct charter_source *s, const struct yaml_member *y, Hr__MemberRow *row)
{
    struct civil c;
    if (y->left == NULL || y->left[0] == 0) {
        return STATUS_OK;
    }
    row->left = y->left;
    if (civil_parse_rfc3339(text_view(y->left), &c) != STATUS_OK || c.precision != CIVIL_DAY) {
        return source_fail(s, STATUS_MALFORMED, row->institution, y->left,
                           _("left: '%s' is not a date YYYY-MM-DD"), y->left);
    }
    if (civil_days(c.year, c.month, c.day) - s->header.issued_at_s / DAY_S > AHEAD_DAYS_MAX) {
        return source_fail(s, STATUS_MALFORMED, row->institution, y->left,
                           _("left: '%s' is years ahead; until then the institution would "
                             "remain a member"),
                           y->left);
    }
    return STATUS_OK;
}

enum status
charter_source_lists(struct charter_source *s, const struct yaml_member *y, Hr__MemberRow *row)
{
    bool known;
    row->alliances = source_alloc(s, (y->alliances_count + 1) * sizeof *row->alliances);
    row->listings = source_alloc(s, (y->listings_count + 1) * sizeof *row->listings);
    for (uint32_t i = 0; i < y->alliances_count; i++) {
        Hr__Alliance *a = source_alloc(s, sizeof *a);
        hr__alliance__init(a);
        a->id = y->alliances[i].id;
        a->kind = y->alliances[i].kind;
        row->alliances[row->n_alliances++] = a;
    }
    for (uint32_t i = 0; i < y->listings_count; i++) {
        const struct yaml_listing *from = &y->listings[i];
        Hr__Listing *l = source_alloc(s, sizeof *l);
        hr__listing__init(l);
        l->pack = from->pack;
        l->status = from->status;
        l->from = from->from != NULL ? from->from : l->from;
        l->to = from->to != NULL ? from->to : l->to;
        l->reason = from->reason != NULL ? from->reason : l->reason;
        row->listings[row->n_listings++] = l;
    }
    enum status st = source_yes_no(s, row->institution, "alliances_known", y->alliances_known,
                                   y->alliances_count > 0, &known);
    row->alliances_known = known;
    if (st == STATUS_OK) {
        st = source_yes_no(s, row->institution, "listings_known", y->listings_known,
                           y->listings_count > 0, &known);
        row->listings_known = known;
    }
    return st;
}

/* Copy the roles in the order that the format requires. */
static enum status
set_roles(struct charter_source *s, const struct yaml_member *y, bool has_host,
          Hr__MemberRow *row)
{
    static const char *const order[] = {"hospital", "witness", "auditor", "authority"};
    const bool only_hospital =
        y->roles.at_count == 0 ||
        (y->roles.at_count == 1 && strcmp(y->roles.at[0], "hospital") == 0);
    if (has_host && row->n_keys == 0 && only_hospital) {
        return STATUS_OK; /* Roles belong to nodes. */
    }
    row->roles = source_alloc(s, (y->roles.at_count + 1) * sizeof *row->roles);
    for (size_t k = 0; k < 4; k++) {
        if (list_has_text(y->roles.at, y->roles.at_count, order[k])) {
            row->roles[row->n_roles++] = source_text(s, order[k]);
        }
    }
    if (row->n_roles != y->roles.at_count || (row->n_roles == 0 && row->left[0] == 0)) {
        return source_fail(s, STATUS_MALFORMED, row->institution, "roles",
                           _("roles of %s are one or more of hospital, witness, auditor, "
                             "authority, each once"),
                           row->institution);
    }
    return STATUS_OK;
}

/* The word "all" lifts an auditor's limit.  A dash does not, since tables use it for blanks. */
static enum status
set_oversees(struct charter_source *s, const struct yaml_member *y, Hr__MemberRow *row)
{
    if (y->oversees == NULL || y->oversees[0] == 0 || strcmp(y->oversees, "all") == 0) {
        return STATUS_OK;
    }
    if (!charter_has_role(row, "auditor")) {
        return source_fail(s, STATUS_MALFORMED, row->institution, "oversees",
                           _("%s is no auditor, so it oversees no territory: give it that "
                             "role, or clear oversees with the word all"),
                           row->institution);
    }
    row->oversees = y->oversees;
    return STATUS_OK;
}

static enum status
set_texts(struct charter_source *s, const struct yaml_member *y, const struct joinfile *join,
          const Hr__MemberRow *before, Hr__MemberRow *row)
{
    char *const *from[] = {&y->level,     &y->grade,  &y->ownership,
                           &y->territory, &y->viewer, &y->telephone};
    char **to[] = {&row->level,     &row->grade,  &row->ownership,
                   &row->territory, &row->viewer, &row->telephone};
    for (size_t i = 0; i < sizeof from / sizeof *from; i++) {
        if (*from[i] != NULL && (*from[i])[0] != 0 && strcmp(*from[i], "unknown") != 0) {
            *to[i] = *from[i];
        }
    }
    if (y->name != NULL && y->name[0] != 0) {
        row->name = y->name;
    } else if (join != NULL && join->name[0] != 0) {
        row->name = source_text(s, join->name);
    } else if (before != NULL) {
        row->name = before->name;
    }
    if (y->assessed != NULL && y->assessed[0] != 0 && strcmp(y->assessed, "unknown") != 0) {
        bool yes;
        enum status st =
            source_yes_no(s, row->institution, "assessed", y->assessed, false, &yes);
        if (st != STATUS_OK) {
            return st;
        }
        row->assessed = yes ? 1 : 2;
    }
    row->addresses = y->addresses.at;
    row->n_addresses = y->addresses.at_count;
    if (row->n_addresses == 1 && strcmp(row->addresses[0], "-") == 0) {
        row->n_addresses = 0; /* It has lost its line. */
    } else if (row->n_addresses == 0 && join != NULL) {
        row->addresses = source_alloc(s, (JOINFILE_ADDRESSES_MAX + 1) * sizeof *row->addresses);
        for (size_t i = 0; i < join->address_count; i++) {
            row->addresses[row->n_addresses++] = source_text(s, join->addresses[i]);
        }
    } else if (row->n_addresses == 0 && before != NULL) {
        row->addresses = before->addresses;
        row->n_addresses = before->n_addresses;
    }
    row->linked = y->linked.at;
    row->n_linked = y->linked.at_count;
    return STATUS_OK;
}

static enum status
read_institution(struct charter_source *s, const struct yaml_member *y,
                 const struct joinfile *join, char out[INSTITUTION_CHARS_MAX + 1])
{
    const char *given =
        y->institution != NULL && y->institution[0] != 0 ? y->institution : NULL;
    if (given == NULL && join == NULL) {
        return source_fail(s, STATUS_MALFORMED, "members", NULL,
                           _("a member has a join file, or an institution code at least"));
    }
    if (origin_fold_institution(given != NULL ? given : join->institution, out) != STATUS_OK) {
        return source_fail(s, STATUS_MALFORMED, given, NULL,
                           _("institution '%s' is not a code"), given != NULL ? given : "");
    }
    if (join != NULL && strcmp(out, join->institution) != 0) {
        return source_fail(s, STATUS_REFUSED, given, y->join,
                           _("join file %s is of %s, not of %s"), y->join, join->institution,
                           out);
    }
    return STATUS_OK;
}

/* Whether the member gets the network keys. */
static bool
hospital(const Hr__MemberRow *row)
{
    return charter_may(row, RIGHT_RESULTS);
}

/* Add a member.  Where the source is added to the version before, what it leaves out stays. */
static enum status
add_member(struct member_build *b, struct yaml_member *y)
{
    struct charter_source *s = b->s;
    struct charter_joined joined;
    const struct joinfile *join = &joined.join;
    char institution[INSTITUTION_CHARS_MAX + 1];
    bool joins = y->join != NULL && y->join[0] != 0, sealed;
    if (b->count == MEMBER_ROWS_MAX) {
        return source_fail(s, STATUS_TOO_BIG, "members", NULL, _("over %d members"),
                           MEMBER_ROWS_MAX);
    }
    enum status st = joins ? charter_source_join(s, y, &joined) : STATUS_OK;
    if (st != STATUS_OK ||
        (st = read_institution(s, y, joins ? join : NULL, institution)) != STATUS_OK) {
        return st;
    }
    for (size_t i = 0; i < b->count; i++) {
        if (strcmp(b->rows[i]->institution, institution) == 0) {
            return source_fail(s, STATUS_MALFORMED, institution, NULL,
                               _("%s is named a second time: delete one of both rows"),
                               institution);
        }
    }
    Hr__MemberRow *row = source_alloc(s, sizeof *row);
    hr__member_row__init(row);
    row->institution = source_text(s, institution);
    const Hr__MemberRow *before = find_before(b, institution);
    const bool has_host =
        (y->host != NULL && y->host[0] != 0) || (before != NULL && charter_is_hosted(before));
    b->hosts[b->count] = (struct host_wish){y->host, y->host_from};
    if (s->o->adds && before == NULL && !joins && !has_host) {
        return source_fail(s, STATUS_MALFORMED, NULL, NULL,
                           _("%s is no member yet: a new member needs the column join with its "
                             "join file"),
                           institution);
    }
    if (s->o->adds && before != NULL) {
        charter_source_fill_member(s, before, y);
    }
    if ((st = charter_source_keys(s, y, joins ? &joined : NULL, before, row)) != STATUS_OK ||
        (st = set_texts(s, y, joins ? join : NULL, before, row)) != STATUS_OK ||
        (st = set_left(s, y, row)) != STATUS_OK ||
        (st = charter_source_lists(s, y, row)) != STATUS_OK ||
        (st = set_roles(s, y, has_host, row)) != STATUS_OK ||
        (st = charter_source_exit(s, before, row)) != STATUS_OK ||
        (st = set_oversees(s, y, row)) != STATUS_OK ||
        (st = source_yes_no(s, institution, "network_key", y->network_key, hospital(row),
                            &sealed)) != STATUS_OK) {
        return st;
    }
    if (sealed && !hospital(row)) {
        return source_fail(
            s, STATUS_REFUSED, institution, "network_key",
            _("network_key of %s: only hospitals get the network keys, which open "
              "patients' pseudonyms"),
            institution);
    }
    b->sealed[b->count] = sealed && row->n_keys > 0 &&
                          charter_is_member(row, s->header.issued_at_s) &&
                          row->keys[row->n_keys - 1]->to == 0;
    b->rows[b->count++] = row;
    return source_add(s, &row->base, joins ? y->join : institution);
}

/* Are these one name, apart from blanks and signs?  With `part`, the first may be the end of
 * the second: 县人民医院 of 某县人民医院. */
static bool
is_name(const char *given, const char *name, bool part)
{
    struct folded a, b;
    size_t at = 0;
    fold(text_view(given), &at, &a);
    at = 0;
    fold(text_view(name), &at, &b);
    return a.count > 0 && (a.count == b.count || (part && a.count >= 9 && a.count < b.count)) &&
           memcmp(a.upper, b.upper + b.count - a.count, a.count) == 0;
}

/* The member of the version before with this name; `count` gets how many there are. */
static const Hr__MemberRow *
find_name(const struct member_build *b, const char *name, bool part, size_t *count)
{
    const Hr__MemberRow *found = NULL;
    *count = 0;
    for (size_t i = 0; i < b->before_count; i++) {
        if (b->before[i]->institution[0] != 0 && is_name(name, b->before[i]->name, part)) {
            found = b->before[i];
            ++*count;
        }
    }
    return found;
}

/* Whoever writes a code and a name means one member.  The name of another is a mistake in one
 * of both; a short or otherwise spelt name is no new one. */
static enum status
check_name(struct member_build *b, struct yaml_member *y)
{
    size_t count;
    char code[INSTITUTION_CHARS_MAX + 1];

    if (origin_fold_institution(y->institution, code) != STATUS_OK) {
        return STATUS_OK; /* said later */
    }
    const Hr__MemberRow *own = find_before(b, code);
    if (own != NULL && is_name(y->name, own->name, true)) {
        y->name = own->name;
        return STATUS_OK;
    }
    const Hr__MemberRow *other = find_name(b, y->name, false, &count);
    return count == 0 || other == own
               ? STATUS_OK
               : source_fail(
                     b->s, STATUS_MALFORMED, NULL, NULL,
                     _("%s is the code of '%.150s', but '%.150s' has the code %s: correct "
                       "one of both"),
                     code, own == NULL ? _("no member") : own->name, y->name,
                     other->institution);
}

/* Add a member of a table.  Where the table is added to the version before, a name that this
 * version has is enough. */
static enum status
add_table_member(void *user, const struct yaml_member *given)
{
    struct member_build *b = user;
    struct yaml_member y = *given;
    size_t count = 0;
    bool named = b->s->o->adds && y.name[0] != 0;
    if (named && y.institution[0] != 0) {
        enum status st = check_name(b, &y);
        return st == STATUS_OK ? add_member(b, &y) : st;
    }
    if (named && y.join[0] == 0) {
        const Hr__MemberRow *found = find_name(b, y.name, false, &count);
        found = count == 0 ? find_name(b, y.name, true, &count) : found;
        if (count > 1) {
            return source_fail(b->s, STATUS_MALFORMED, NULL, NULL,
                               _("two members are called '%.200s': add a column "
                                 "institution with their codes"),
                               y.name);
        }
        if (found == NULL) {
            return source_fail(b->s, STATUS_NOT_FOUND, NULL, NULL,
                               _("no member is called '%.200s'; write its name as in huren "
                                 "charter show members, or add a column institution with its "
                                 "code; a new member needs a column join with its join file"),
                               y.name);
        }
        y.institution = found->institution;
        y.name = found->name;
    }
    return add_member(b, &y);
}

/* ---- network keys --------------------------------------------------------- */

static enum status
read_network_keys(struct member_build *b)
{
    struct charter_source *s = b->s;
    char error[FILE_ERROR_CHARS];
    enum status st =
        network_keys_read(s->o->home, s->o->network_keys, s->header.network, &b->file, error);
    if (st != STATUS_OK) {
        snprintf(s->error, CHARTER_SOURCE_ERROR_CHARS, "%s", error);
    }
    for (size_t i = 0; st == STATUS_OK && i < s->o->official_count; i++) {
        (void)network_keys_unlock(b->file, &s->o->officials[i]);
    }
    return st;
}

/* The row of the previous version that lists the epochs, or NULL. */
static const Hr__MemberRow *
epochs_before(const struct member_build *b)
{
    return b->before_count > 0 && b->before[0]->institution[0] == 0 ? b->before[0] : NULL;
}

/* The epoch with this number in the previous version, or NULL. */
static const Hr__NetworkEpoch *
epoch_before(const Hr__MemberRow *old, uint32_t number)
{
    size_t at;
    LIST_PLACE(at, old->n_epochs, old->epochs[at]->epoch < number);
    return at < old->n_epochs && old->epochs[at]->epoch == number ? old->epochs[at] : NULL;
}

/* Check that the key file has the same keys as the previous version, not other keys with
 * the same epoch numbers, and take that version's times.  Any other time in the file is that of
 * a draft that was never published, and becomes the present: the members have used the old key
 * until now, and an earlier end would make their results late or void. */
static enum status
match_epochs(struct member_build *b)
{
    const Hr__MemberRow *old = epochs_before(b);
    const int64_t now_s = b->s->header.issued_at_s;
    for (size_t i = 0; old != NULL && i < b->file->keys.count; i++) {
        struct charter_epoch_key *epoch = &b->file->keys.epochs[i];
        const Hr__NetworkEpoch *listed = epoch_before(old, epoch->key.epoch);
        uint8_t check[NETWORK_KEY_CHECK_BYTES];
        network_keys_check(b->file, i, check);
        if (listed != NULL && memcmp(check, listed->check.data, sizeof check) != 0) {
            snprintf(b->s->error, CHARTER_SOURCE_ERROR_CHARS,
                     _("%.300s: its key of epoch %" PRIu32 " is not the one that version "
                       "%" PRIu64 " gave to the members (the check differs): bring back the "
                       "right file"),
                     b->file->path, listed->epoch, b->s->previous.header.version);
            return STATUS_BAD_KEY;
        }

        epoch->from_s = listed != NULL ? (int64_t)listed->from : now_s;
        if (epoch->ended_s != 0) {
            epoch->ended_s =
                listed != NULL && listed->ended != 0 ? (int64_t)listed->ended : now_s;
        }
    }
    return STATUS_OK;
}

/* The key of this epoch that the member already had, sealed to any box key; or NULL. */
static const Hr__SealedNetworkKey *
key_of_epoch(const Hr__MemberRow *before, uint32_t epoch)
{
    for (size_t i = 0; before != NULL && i < before->n_network_keys; i++) {
        if (before->network_keys[i]->epoch == epoch) {
            return before->network_keys[i];
        }
    }
    return NULL;
}

/* Whether somebody has the key of this epoch who is no hospital of the network any more. */
static bool
is_outside(const struct member_build *b, uint32_t epoch)
{
    for (size_t i = 0; i < b->count; i++) {
        const Hr__MemberRow *row = b->rows[i];
        if (key_of_epoch(find_before(b, row->institution), epoch) != NULL &&
            (!charter_is_member(row, b->s->header.issued_at_s) || !hospital(row))) {
            return true;
        }
    }
    return false;
}

/* Begin a new epoch if there is none yet, if the operator asks for one, if a member has
 * left, if keys are revoked, or if the current epoch is more than a year old.  The key file is
 * written before any key is sealed to a member, so that a published key is never lost. */
static enum status
advance_epoch(struct member_build *b)
{
    struct charter_source *s = b->s;
    struct charter_epoch_keys *k = &b->file->keys;
    const Hr__MemberRow *old = epochs_before(b);
    int64_t now = s->header.issued_at_s;
    struct charter_epoch_key *last = k->count == 0 ? NULL : &k->epochs[k->count - 1];
    uint32_t published =
        old == NULL || old->n_epochs == 0 ? 0 : old->epochs[old->n_epochs - 1]->epoch;
    uint32_t highest = last == NULL ? 0 : last->key.epoch;
    if (published > highest) {
        highest = published;
        if (!s->o->new_epoch) {
            snprintf(
                s->error, CHARTER_SOURCE_ERROR_CHARS,
                _("%.300s lacks the key of epoch %" PRIu32
                  ": bring back the file, or replace the network's shared key (--new-epoch)"),
                b->file->path, highest);
            return STATUS_NOT_FOUND;
        }
        last = NULL;
    }
    /* If the last epoch in the key file is not in the previous version, an earlier attempt
     * to build this document began it.  That epoch is used, even after a discarded draft,
     * whose copy may still be published; a member that left does not need another one. */
    bool leaves = last != NULL && last->key.epoch == published && is_outside(b, published);
    if (last != NULL && !s->o->new_epoch && !leaves && !s->revokes &&
        now - last->from_s <= (int64_t)CHARTER_EPOCH_DAYS * DAY_S) {
        return STATUS_OK;
    }
    /* No key is ever dropped, because erasures need them all.  The last one then stays. */
    const bool is_full = k->count == NETWORK_KEY_EPOCHS_MAX ||
                         (old != NULL && old->n_epochs == NETWORK_KEY_EPOCHS_MAX);
    if (is_full && last != NULL && !s->o->new_epoch) {
        return STATUS_OK;
    }
    if (is_full || highest == UINT32_MAX) {
        snprintf(s->error, CHARTER_SOURCE_ERROR_CHARS,
                 _("all %d network keys are used, so no new one can begin; keep the present "
                   "one (leave out --new-epoch)"),
                 NETWORK_KEY_EPOCHS_MAX);
        return STATUS_TOO_BIG;
    }
    const struct charter_document *root =
        b->file->encrypted ? source_in_force(s, CHARTER_ROOT) : NULL;
    network_keys_add(b->file, ++highest, now);
    return network_keys_write(b->file, root, s->error);
}

/* List the epochs of the previous version, also those whose keys the key file lacks, and then
 * the new ones.  Each epoch ends when the next one begins. */
static enum status
add_epochs_row(struct member_build *b)
{
    struct charter_source *s = b->s;
    const Hr__MemberRow *old = epochs_before(b);
    size_t count = old == NULL ? 0 : old->n_epochs;
    Hr__MemberRow *row = source_alloc(s, sizeof *row);
    Hr__NetworkEpoch **epochs =
        source_alloc(s, (count + b->file->keys.count + 1) * sizeof *epochs);
    for (size_t i = 0; i < count; i++) {
        epochs[i] = old->epochs[i];
    }

    for (size_t i = 0; i < b->file->keys.count; i++) {
        const struct charter_epoch_key *e = &b->file->keys.epochs[i];
        Hr__NetworkEpoch *last = count == 0 ? NULL : epochs[count - 1];
        if (last != NULL && e->key.epoch <= last->epoch) {
            continue;
        }

        Hr__NetworkEpoch *n = source_alloc(s, sizeof *n);
        uint8_t *check = source_alloc(s, NETWORK_KEY_CHECK_BYTES);
        hr__network_epoch__init(n);
        network_keys_check(b->file, i, check);
        n->epoch = e->key.epoch;
        n->check = (ProtobufCBinaryData){NETWORK_KEY_CHECK_BYTES, check};
        n->from = (uint64_t)e->from_s;
        if (last != NULL) {
            last->ended = n->from > last->from ? n->from : last->from;
        }
        epochs[count++] = n;
    }
    hr__member_row__init(row);
    row->epochs = epochs;
    row->n_epochs = count;
    return source_add(s, &row->base, NULL);
}

/* The network key of `epoch` as the previous version sealed it to the same box key, or
 * NULL. */
static const Hr__SealedNetworkKey *
sealed_before(const Hr__MemberRow *before, const Hr__PublicKeys *keys, uint32_t epoch)
{
    if (before == NULL || before->n_keys == 0 ||
        memcmp(before->keys[before->n_keys - 1]->box.data, keys->box.data, KEY_BYTES) != 0) {
        return NULL;
    }
    return key_of_epoch(before, epoch);
}

/* Can a look-up still find results under this key?  It searches whole quarters, and entries are
 * accepted for 60 days after their epoch has ended. */
static bool
is_searched(const struct charter_source *s, const struct charter_epoch_key *e)
{
    enum { MARGIN_DAYS = 92 + 60 };
    if (s->o->look_back_days == NULL) {
        return false;
    }
    const int64_t days = s->o->look_back_days(s->o->user, s->header.network);
    return e->ended_s + (days + MARGIN_DAYS) * DAY_S > s->header.issued_at_s;
}

static enum status
seal_to(struct member_build *b, Hr__MemberRow *row)
{
    struct charter_source *s = b->s;
    const Hr__MemberRow *before = find_before(b, row->institution);
    const Hr__PublicKeys *keys = row->keys[row->n_keys - 1];
    row->network_keys =
        source_alloc(s, (NETWORK_KEY_EPOCHS_MAX + 1) * sizeof *row->network_keys);
    for (size_t i = 0; i < b->file->keys.count; i++) {
        const struct network_key *key = &b->file->keys.epochs[i].key;
        const Hr__SealedNetworkKey *old = sealed_before(before, keys, key->epoch);
        bool back = b->file->keys.count - 1 - i <= s->o->look_back_epochs;
        bool searched = is_searched(s, &b->file->keys.epochs[i]) && !b->file->epochs[i].locked;
        if (!back && !searched && key_of_epoch(before, key->epoch) == NULL) {
            continue;
        }
        if (old == NULL && b->file->epochs[i].locked) {
            if (s->o->look_back_epochs == 0 && i + 1 < b->file->keys.count) {
                continue; /* the way on if no official can decrypt it any more */
            }
            snprintf(s->error, CHARTER_SOURCE_ERROR_CHARS,
                     _("%s needs the network key of epoch %" PRIu32
                       ", which is encrypted: give the key file of an official who can decrypt "
                       "it (--key; huren network keys lists them)"),
                     row->institution, key->epoch);
            return STATUS_BAD_KEY;
        }
        Hr__SealedNetworkKey *k = source_alloc(s, sizeof *k);
        uint8_t *sealed = source_alloc(s, NETWORK_KEY_SEALED_BYTES);
        hr__sealed_network_key__init(k);
        k->epoch = key->epoch;
        k->sealed = (ProtobufCBinaryData){NETWORK_KEY_SEALED_BYTES, sealed};
        if (old != NULL) {
            memcpy(sealed, old->sealed.data, NETWORK_KEY_SEALED_BYTES);
        } else {
            uint8_t ephemeral[KEY_BYTES];
            randombytes_buf(ephemeral, sizeof ephemeral);
            enum status st = network_key_seal(key, keys->box.data, ephemeral, sealed);
            sodium_memzero(ephemeral, sizeof ephemeral);
            if (st != STATUS_OK) {
                return source_fail(s, st, row->institution, NULL, _("box key of %s: %s"),
                                   row->institution, status_text(st));
            }
        }
        row->network_keys[row->n_network_keys++] = k;
    }
    return STATUS_OK;
}

/* A member that left, or whose keys were revoked, keeps the network keys that were sealed
 * to it before.  It gets no keys of new epochs. */
static void
keep_sealed(struct member_build *b, Hr__MemberRow *row)
{
    const Hr__MemberRow *before = find_before(b, row->institution);
    bool out = !charter_is_member(row, b->s->header.issued_at_s) ||
               (row->n_keys > 0 && row->keys[row->n_keys - 1]->to != 0);
    if (before != NULL && out) {
        row->network_keys = before->network_keys;
        row->n_network_keys = before->n_network_keys;
    }
}

/* ---- all ------------------------------------------------------------------ */

/* Members that the source does not name stay as they are if it is added to the version before.
 * Else they are missed: nobody vanishes. */
static enum status
keep_others(struct member_build *b)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < b->before_count; i++) {
        Hr__MemberRow *before = b->before[i];
        struct yaml_member y = {.institution = before->institution};
        if (before->institution[0] == 0 || b->named[i]) {
            continue;
        }
        if (!b->s->o->adds) {
            return source_fail(b->s, STATUS_MALFORMED, "members", NULL,
                               _("%s was a member in version %" PRIu64
                                 ": old results need its row; keep it, with left: YYYY-MM-DD"),
                               before->institution, b->s->previous.header.version);
        }
        st = add_member(b, &y);
    }
    return st;
}

static enum status
read_members(struct member_build *b)
{
    struct charter_source *s = b->s;
    enum status st = STATUS_OK;
    for (uint32_t i = 0; st == STATUS_OK && i < s->y->members_count; i++) {
        st = add_member(b, &s->y->members[i]);
    }
    if (st == STATUS_OK && s->y->csv != NULL) {
        uint8_t *bytes;
        size_t count;
        if ((st = source_read(s, s->y->csv, SHEET_BYTES_MAX, &bytes, &count)) == STATUS_OK) {
            st = charter_source_member_table(s, (struct view){bytes, count}, s->y->csv,
                                             add_table_member, b);
            free(bytes);
        }
    } else if (st == STATUS_OK && !s->o->renews && source_is_table(s->o)) {
        st = charter_source_member_table(s, s->text, s->o->path, add_table_member, b);
    }
    return st;
}

static enum status
set_hosts(struct member_build *b)
{
    for (size_t i = 0; i < b->count; i++) {
        Hr__MemberRow *row = b->rows[i];
        TRY(charter_source_hosts(b->s, b->rows, b->count, b->hosts[i],
                                 find_before(b, row->institution), row));
    }
    return STATUS_OK;
}

enum status
charter_source_members(struct charter_source *s)
{
    struct member_build *b = xcalloc(1, sizeof *b);
    enum status st;
    b->s = s;
    b->rows = source_alloc(s, (MEMBER_ROWS_MAX + 1) * sizeof *b->rows);
    b->sealed = source_alloc(s, (MEMBER_ROWS_MAX + 1) * sizeof *b->sealed);
    b->hosts = source_alloc(s, (MEMBER_ROWS_MAX + 1) * sizeof *b->hosts);
    if ((st = load_before(b)) == STATUS_OK && (st = read_members(b)) == STATUS_OK &&
        (st = keep_others(b)) == STATUS_OK && (st = set_hosts(b)) == STATUS_OK &&
        (st = read_network_keys(b)) == STATUS_OK && (st = match_epochs(b)) == STATUS_OK &&
        (st = advance_epoch(b)) == STATUS_OK) {
        st = add_epochs_row(b);
        for (size_t i = 0; st == STATUS_OK && i < b->count; i++) {
            if (b->sealed[i]) {
                st = seal_to(b, b->rows[i]);
            } else {
                keep_sealed(b, b->rows[i]);
            }
        }
    }
    network_keys_free(b->file);
    free(b);
    return st;
}
