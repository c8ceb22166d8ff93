/* authority/cli/draft.c: see authority/cli/draft.h. */
#include "node/oversight/authority/cli/draft.h"

#include "proto/base.h"
#include <time.h>
#include <unistd.h>

#include "node/core/charter/signed.h"
#include "node/core/commands/adopt.h"
#include "node/core/commands/caller.h"
#include "node/oversight/authority/cli/draft_file.h"
#include "node/oversight/authority/cli/draft_tables.h"
#include "node/oversight/authority/cli/local_listings.h"
#include "node/oversight/authority/cli/succession.h"
#include "node/oversight/authority/cli/timetable.h"
#include "node/oversight/authority/member_changes.h"
#include "node/results/rules/cli/packs.h"
#include "node/results/rules/pack/file.h"

enum { ERROR_CHARS = 1024 };

int
draft_read(struct drafts *drafts, enum charter_kind kind, struct charter_opened *out)
{
    struct draft draft;
    int code = draft_load_current(drafts, kind, NULL, &draft);
    *out = draft.opened;
    return code;
}

int
draft_charter(struct drafts *drafts, enum charter_kind kind, struct charter **out)
{
    struct draft draft;
    char reason[CHARTER_REASON_CHARS];
    int code = draft_load(drafts, kind, &draft);
    *out = NULL;
    if (code == CLI_YES && draft_exists(drafts, &draft) && !draft_is_outdated(drafts, &draft) &&
        charter_with_draft(drafts->charter, &draft.opened.doc, out, reason) != STATUS_OK) {
        code = cli_error(drafts->cli, CLI_TROUBLE, "%s", reason);
    }
    charter_opened_free(&draft.opened);
    return code;
}

/* Find the newest published version of this kind that has not taken effect yet. out->version is
 * 0 if there is none. */
static int
find_waiting(struct drafts *drafts, enum charter_kind kind, struct charter_later *out)
{
    const struct charter_document *held = charter_document(drafts->charter, kind);
    struct charter_later at = {0};
    struct beside beside;
    *out = at;
    enum status st = beside_open(drafts->cli, &beside);
    while (st == STATUS_OK &&
           (st = charter_later_next(beside.txn, charter_network(drafts->charter), &at)) ==
               STATUS_OK) {
        if (at.kind == kind && (held == NULL || at.version > held->header.version)) {
            *out = at;
        }
    }

    beside_close(&beside);
    return st == STATUS_NOT_FOUND ? CLI_YES
                                  : cli_error(drafts->cli, CLI_TROUBLE, "store of %s: %s",
                                              drafts->cli->home, status_text(st));
}

/* Fail if a published version of this kind has not taken effect yet, because a new version that
 * is not based on it would cancel it silently. */
static int
check_none_waits(struct drafts *drafts, enum charter_kind kind)
{
    struct charter_later waiting;
    char day[CHARTER_DATE_CHARS];
    int code = find_waiting(drafts, kind, &waiting);
    charter_date(waiting.valid_from_s, day);
    if (code == CLI_YES && waiting.version != 0 && kind == CHARTER_MEMBERS) {
        return cli_error(
            drafts->cli, CLI_NO,
            "%s: version %" PRIu64
            " is published and takes effect on %s. Until then you can only revoke keys, which "
            "cancels that version: discard any draft, and enter when the member's keys were "
            "exposed (huren network edit MEMBER --revoked TIME)",
            document_title(kind), waiting.version, day);
    }

    return code == CLI_YES && waiting.version != 0
               ? cli_error(drafts->cli, CLI_NO,
                           "%s: version %" PRIu64 " is published and takes effect on %s; the "
                           "next change can be made from that day",
                           document_title(kind), waiting.version, day)
               : code;
}

/* Fail if a published version of this kind has not taken effect yet, unless `file` is a newer
 * member list that revokes keys.  A revocation is urgent, so it may cancel that version. */
static int
check_may_overtake(struct drafts *drafts, enum charter_kind kind, struct view file)
{
    struct charter_later waiting;
    struct charter_document draft;
    struct charter *after = NULL;
    char reason[CHARTER_REASON_CHARS];
    const int code = find_waiting(drafts, kind, &waiting);
    if (code != CLI_YES || waiting.version == 0) {
        return code;
    }

    bool overtakes = false;
    if (kind == CHARTER_MEMBERS && charter_document_decode(file, &draft, reason) == STATUS_OK) {
        overtakes = draft.header.version > waiting.version &&
                    charter_with_draft(drafts->charter, &draft, &after, reason) == STATUS_OK &&
                    changes_revoke_keys(drafts->charter, after);
        charter_free(after);
        charter_document_free(&draft);
    }
    return overtakes ? CLI_YES : check_none_waits(drafts, kind);
}

/* ---- making a draft ---- */

void
draft_start_at(struct charter_header *header, int64_t from_s)
{
    header->stale_after_s += from_s - header->valid_from_s;
    header->valid_from_s = from_s;
}

/* Copy a draft's delayed start to the header `header` of its amended text.  A start that has
 * passed becomes one second after the time of issue, because equal times would declare the
 * draft's item list as already announced. */
static void
keep_start(const struct charter_header *draft, struct charter_header *header)
{
    const bool has_passed = draft->valid_from_s <= header->issued_at_s;
    if (draft->valid_from_s > draft->issued_at_s) {
        draft_start_at(header, has_passed ? header->issued_at_s + 1 : draft->valid_from_s);
    }
}

/* Reserve a version number for the member list that accompanies a draft of the policy.  The
 * number stays the same until that draft or the member list in force changes.  It is recorded
 * in HOME/drafts/NETWORK.listings, so that no other draft uses it. */
static int
reserve_members(struct drafts *drafts, const struct charter_document *policy, uint64_t *version)
{
    const struct charter_header *held =
        &charter_document(drafts->charter, CHARTER_MEMBERS)->header;
    struct draft members, reserved = {.is_reservation = true};
    char hash[GOVERN_HASH_CHARS];
    draft_hash_text(policy, hash);
    int code = draft_load(drafts, CHARTER_MEMBERS, &members);
    charter_opened_free(&members.opened);
    code = code == CLI_YES ? draft_file_read(drafts, &reserved) : code;
    if (code == CLI_YES &&
        (reserved.base_version != held->version || strcmp(reserved.base_hash, hash) != 0)) {
        const uint64_t used = members.version > held->version ? members.version : held->version;
        reserved.version = (reserved.version > used ? reserved.version : used) + 1;
        reserved.base_version = held->version;
        memcpy(reserved.base_hash, hash, sizeof hash);
        code = draft_store(drafts, &reserved, text_view(""));
    }

    *version = reserved.version;
    return code;
}

int
draft_begin(struct drafts *drafts, enum charter_kind kind, struct charter_next *next)
{
    struct draft draft;
    struct note note;
    next->out = document_title(kind);
    next->keys = &drafts->keys;
    int code = signing_gate(drafts->cli, charter_network(drafts->charter));
    struct charter_later waiting = {0};
    if (code == CLI_YES) {
        const bool may_overtake = kind == CHARTER_POLICY || kind == CHARTER_MEMBERS;
        code = may_overtake ? find_waiting(drafts, kind, &waiting)
                            : check_none_waits(drafts, kind);
    }
    if (code != CLI_YES || !charter_next_of(drafts->cli, drafts->charter, kind, next)) {
        return code != CLI_YES ? code : CLI_TROUBLE;
    }

    code = draft_load(drafts, kind, &draft);
    bool found = code == CLI_YES && draft_exists(drafts, &draft);
    next->draft = draft.opened;
    if (found && draft_is_outdated(drafts, &draft)) {
        return draft_refuse_outdated(drafts, &draft);
    }

    const bool is_signed =
        found && (charter_note_read(draft.opened.doc.note, &note) != STATUS_OK ||
                  note.signature_count > 0);
    if (is_signed && !drafts->amends) {
        return cli_error(drafts->cli, CLI_NO,
                         "%s: the draft of version %" PRIu64 " has signatures already. Publish "
                         "or discard it first",
                         document_title(kind), draft.opened.doc.header.version);
    }

    if (found) {
        next->base = &next->draft.doc;
        keep_start(&next->base->header, &next->header);
    }

    struct draft reserved = {.is_reservation = true};
    if (code == CLI_YES && kind == CHARTER_MEMBERS) {
        code = draft_file_read(drafts, &reserved);
        draft.version = reserved.version > draft.version ? reserved.version : draft.version;
    }

    /* Do not reuse the version of a signed or discarded draft.  Roots are exempt, because their
     * versions are consecutive; for them, the list beside each key file guards against signing
     * two texts of one version. */
    if (kind != CHARTER_ROOT && draft.version >= next->header.version) {
        next->header.version =
            found && !is_signed ? next->base->header.version : draft.version + 1;
    }
    if (waiting.version >= next->header.version) {
        next->header.version = waiting.version + 1;
    }
    return code;
}

int
draft_save(struct drafts *drafts, const struct charter_next *next)
{
    struct view file = {next->file, next->file_bytes};
    const struct charter_document *held = charter_document(drafts->charter, next->header.kind);
    struct draft draft = {.kind = next->header.kind,
                          .version = next->header.version,
                          .base_version = held != NULL ? held->header.version : 0};
    draft_hash_text(held, draft.base_hash);
    if (drafts_resume(drafts) != CLI_YES) {
        return CLI_TROUBLE;
    }

    int code =
        draft.kind == CHARTER_POLICY ? CLI_YES : check_may_overtake(drafts, draft.kind, file);
    if (code != CLI_YES) {
        return code;
    }

    struct timetable timetable = {.count = 0};
    enum status st = STATUS_OK;
    if (draft.kind == CHARTER_POLICY) {
        st = timetable_open(drafts, &timetable);
        THEN(st, timetable_fit(&timetable, file, &draft.opened, &draft.version));
    } else if (draft.kind == CHARTER_MEMBERS) {
        st = listings_complete(drafts, file, &draft.opened);
    }

    if (draft.opened.bytes != NULL) {
        file = (struct view){draft.opened.bytes, draft.opened.count};
    }

    code = st == STATUS_OK
               ? draft_tables_save(drafts, next, file)
               : cli_error(drafts->cli, CLI_TROUBLE, "%s: %s", next->out, _(status_text(st)));
    code = code == CLI_YES ? draft_store(drafts, &draft, file) : code;
    charter_opened_free(&draft.opened);
    timetable_close(&timetable);
    return code;
}

/* ---- the state of a draft ---- */

/* Return whether two policy documents have the same rows, apart from the settings row, which
 * comes first. */
static bool
has_same_packs(const struct charter *charter, const struct charter_document *held,
               const struct charter_document *draft)
{
    const bool has_settings =
        charter_pack_count(charter) < charter_document(charter, CHARTER_POLICY)->row_count;
    bool same = held->row_count == draft->row_count;
    for (size_t i = has_settings; same && i < held->row_count; i++) {
        same = view_equal(held->rows[i], draft->rows[i]);
    }
    return same;
}

/* Read the new item list that is stored beside a draft of the policy. *bytes is NULL if the
 * draft brings no new list. */
static int
read_new_annex(struct drafts *drafts, const struct charter_document *draft, uint8_t **bytes,
               size_t *count)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    struct timetable timetable = {.count = 0};
    bool is_known = draft->header.kind != CHARTER_POLICY;
    *bytes = NULL;
    if (!is_known && timetable_open(drafts, &timetable) == STATUS_OK) {
        for (size_t i = 0; i < timetable.count; i++) {
            const bool has_begun =
                i == 0 || timetable.at[i].doc.header.valid_from_s <= draft->header.valid_from_s;
            is_known |=
                has_begun && has_same_packs(drafts->charter, &timetable.at[i].doc, draft);
        }
    }

    timetable_close(&timetable);
    if (is_known) {
        return CLI_YES;
    }

    drafts_path(drafts, "hrpack", path);
    return file_read_own(path, 3 * (size_t)HR_PACK_TEXT_BYTES_MAX, bytes, count, error) ==
                   STATUS_OK
               ? CLI_YES
               : cli_error(drafts->cli, CLI_TROUBLE, "%s", error);
}

static enum status
add_annex(struct policy_set *set, const char *network, struct view file, char *error)
{
    struct pack_file annex;
    struct hash address;
    size_t count = 0;
    enum status st = policy_set_add_file(set, file, NULL, 0, &address, error, ERROR_CHARS);
    st = st == STATUS_OK || st == STATUS_EXISTS ? pack_file_decode(file, &annex) : st;
    TRY(st);
    const struct network_item *items =
        policy_annex_items(policy_set_annex(set, annex.id, address.bytes), &count);
    return count == 0 ? STATUS_OK : policy_set_add_items(set, network, items, count);
}

/* Read the pack that was derived for the draft's item list. *bytes stays NULL if no pack was
 * derived. */
static enum status
read_derived(struct drafts *drafts, uint8_t **bytes, size_t *count, char *error)
{
    char path[FILE_PATH_CHARS_MAX];
    drafts_path(drafts, "derived", path);
    return none_is_fine(
        file_read_own(path, 3 * (size_t)HR_PACK_TEXT_BYTES_MAX, bytes, count, error));
}

static int
explain_failure(struct drafts *drafts, enum status st, const char *error)
{
    if (st == STATUS_OK) {
        return CLI_YES;
    }
    return cli_error(drafts->cli, CLI_TROUBLE, "what this changes cannot be said: %s",
                     error[0] != '\0' ? error : status_text(st));
}

/* Load the packs and lists of this node, and those that the draft brings. */
static int
load_rules(struct drafts *drafts, const struct charter_document *draft, struct policy_set **out)
{
    char error[ERROR_CHARS] = "";
    uint8_t *annex, *pack = NULL;
    size_t count;
    struct hash address;
    int code = read_new_annex(drafts, draft, &annex, &count);
    if (code == CLI_YES && !policy_home_load(drafts->cli, out)) {
        code = CLI_TROUBLE;
    }
    if (code == CLI_YES && annex != NULL) {
        enum status st =
            add_annex(*out, draft->header.network, (struct view){annex, count}, error);
        THEN(st, read_derived(drafts, &pack, &count, error));
        if (pack != NULL) {
            st = policy_set_add_file(*out, (struct view){pack, count}, NULL, 0, &address, error,
                                     sizeof error);
        }
        code = explain_failure(drafts, st == STATUS_EXISTS ? STATUS_OK : st, error);
    }

    free(annex);
    free(pack);
    return code;
}

/* Describe what `draft` changes.  A draft of the policy includes the published versions that
 * take effect before it, so it is compared with the last of those. */
static int
describe_draft(struct drafts *drafts, const struct charter_document *draft, struct changes *out)
{
    struct policy_set *set = NULL;
    char error[ERROR_CHARS] = "";
    struct charter *planned = NULL;
    json_auto_t *records = NULL;
    int code = load_rules(drafts, draft, &set);
    code = code == CLI_YES ? draft_tables_read(drafts, draft, &records) : code;
    if (code == CLI_YES && draft->header.kind == CHARTER_POLICY) {
        code = explain_failure(
            drafts,
            none_is_fine(timetable_planned(drafts, draft->header.valid_from_s, &planned)),
            error);
    }

    const struct charter_document *base =
        planned == NULL ? NULL : charter_document(planned, CHARTER_POLICY);
    const bool waits = base != NULL && base->header.version < draft->header.version &&
                       base->header.version >
                           charter_document(drafts->charter, CHARTER_POLICY)->header.version;
    if (code == CLI_YES) {
        code = explain_failure(drafts,
                               changes_describe(waits ? planned : drafts->charter, draft,
                                                records, set, (int64_t)time(NULL), out, error),
                               error);
    }
    if (code == CLI_YES && waits) {
        changes_say(out, CHANGE_UNCHANGED,
                    _("It also has the changes of the waiting version %llu, which are not "
                      "repeated here."),
                    (unsigned long long)base->header.version);
    }

    charter_free(planned);
    policy_set_free(set);
    return code;
}

/* Add to `succession` a member list with the listings that the local packs of `after` need, if
 * any are missing.  The list keeps the validity of the one in force, and does not depend on the
 * clock, so that every official signs the same text. */
static int
carry_listings(struct drafts *drafts, const struct charter_document *draft,
               const struct charter *after, struct succession *succession)
{
    const struct charter_document *held = charter_document(drafts->charter, CHARTER_MEMBERS);
    struct charter_next next = {.charter = after, .base = held, .header = held->header};
    struct charter_opened members = {0};
    struct policy_set *set = NULL;
    if (next.header.issued_at_s < draft->header.issued_at_s) {
        next.header.issued_at_s = draft->header.issued_at_s;
    }

    int code = load_rules(drafts, draft, &set);
    code = code == CLI_YES ? reserve_members(drafts, draft, &next.header.version) : code;
    if (code == CLI_YES) {
        enum status st = listings_copy(drafts->cli, &next, set, &members);
        if (members.bytes != NULL) {
            THEN(st, succession_add_listings(succession, &members.doc));
        }
        code = explain_failure(drafts, st, "");
    }

    charter_opened_free(&members);
    policy_set_free(set);
    return code;
}

int
draft_succession(struct drafts *drafts, const struct charter_document *draft,
                 struct succession *out)
{
    char reason[CHARTER_REASON_CHARS] = "";
    struct charter *after = NULL;
    int code = succession_open(drafts, draft, out);
    if (code != CLI_YES || draft->header.kind != CHARTER_POLICY ||
        charter_document(drafts->charter, CHARTER_MEMBERS) == NULL) {
        return code;
    }
    code = explain_failure(drafts, charter_with_draft(drafts->charter, draft, &after, reason),
                           reason);
    if (code == CLI_YES && listings_are_needed(after, drafts->charter)) {
        code = carry_listings(drafts, draft, after, out);
    }
    charter_free(after);
    return code;
}

/* Return whether the official can still sign the draft, or an accompanying document that lacks
 * signatures. */
static bool
is_awaited(const struct succession *succession, const struct charter_document *draft,
           const struct official *official)
{
    return (official->signs[draft->header.kind] && !official_has_signed(official, draft)) ||
           succession_awaits(succession, official->public_key);
}

static void
add_signer(const struct succession *succession, const struct charter_document *draft,
           const struct official *official, struct document_state *out)
{
    const bool awaited = is_awaited(succession, draft, official);
    if (awaited || official->signs[draft->header.kind]) {
        memcpy(out->signers[out->signer_count].name, official->name, sizeof official->name);
        out->signers[out->signer_count++].has_signed = !awaited;
    }
}

static int
count_signatures(const struct succession *succession, const struct charter_document *draft,
                 struct document_state *out)
{
    struct charter_tally tally[2];
    const size_t tallies = charter_tally(
        charter_document(succession->drafts->charter, CHARTER_ROOT), draft, tally);
    if (tallies == 0) {
        return cli_error(succession->drafts->cli, CLI_TROUBLE, "%s",
                         status_text(STATUS_MALFORMED));
    }

    for (const struct official *official = succession->before.at;
         official < succession->before.at + succession->before.count; official++) {
        add_signer(succession, draft, official, out);
    }

    for (const struct official *official = succession->after.at;
         official < succession->after.at + succession->after.count; official++) {
        if (officials_find(&succession->before, official->public_key) == NULL) {
            add_signer(succession, draft, official, out);
        }
    }
    if (succession->root == NULL && succession->count == 0) {
        out->threshold = tally[0].threshold;
        out->signed_count = tally[0].signed_count;
        return CLI_YES;
    }

    /* The old officials, the new officials and each accompanying document have separate
     * thresholds.  Report the largest shortfall of signatures. */
    size_t missing = succession_missing(succession);
    for (size_t i = 0; i < tallies; i++) {
        missing = tally[i].missing > missing ? tally[i].missing : missing;
    }

    for (size_t i = 0; i < out->signer_count; i++) {
        out->signed_count += out->signers[i].has_signed;
    }

    out->threshold = out->signed_count + missing;
    return CLI_YES;
}

static void
describe_cancelled(struct drafts *drafts, const struct charter_header *draft,
                   struct changes *changes)
{
    char day[CHARTER_DATE_CHARS];
    struct charter_later at = {0};
    struct beside beside;
    const bool is_open = beside_open(drafts->cli, &beside) == STATUS_OK;
    while (is_open && charter_later_next_cancelled(beside.txn, drafts->charter, draft, &at)) {
        charter_date(at.valid_from_s, day);
        changes_say(
            changes, CHANGE_WARNING,
            _("Publishing this draft cancels version %llu, which waits for %s. Make its "
              "changes again afterwards."),
            (unsigned long long)at.version, day);
    }
    beside_close(&beside);
}

static int
examine(struct drafts *drafts, const struct charter_document *draft, bool describe,
        struct document_state *out)
{
    struct succession succession;
    int code = draft_succession(drafts, draft, &succession);
    code = code == CLI_YES ? count_signatures(&succession, draft, out) : code;
    for (size_t i = 0; code == CLI_YES && i < succession.count; i++) {
        draft_hash_text(&succession.documents[i].doc, out->accompanying[i]);
    }
    if (code == CLI_YES && describe) {
        code = describe_draft(drafts, draft, &out->changes);
        succession_describe(&succession, &out->changes);
        describe_cancelled(drafts, &draft->header, &out->changes);
    }
    succession_close(&succession);
    return code;
}

int
draft_state(struct drafts *drafts, enum charter_kind kind, bool describe,
            struct document_state *out)
{
    const struct charter_document *held = charter_document(drafts->charter, kind);
    struct charter_later waiting;
    struct draft draft = {.kind = kind};
    *out =
        (struct document_state){.kind = kind,
                                .version = held != NULL ? held->header.version : 0,
                                .stale_after_s = held != NULL ? held->header.stale_after_s : 0};
    int code = find_waiting(drafts, kind, &waiting);
    out->waiting_version = waiting.version;
    out->waiting_from_s = waiting.valid_from_s;
    code = code == CLI_YES ? draft_load(drafts, kind, &draft) : code;
    if (code == CLI_YES && draft_exists(drafts, &draft)) {
        out->draft_version = draft.opened.doc.header.version;
        out->draft_from_s = draft.opened.doc.header.valid_from_s;
        out->base_version = draft.base_version;
        out->outdated = draft_is_outdated(drafts, &draft);
        draft_hash_text(&draft.opened.doc, out->hash);
        if (!out->outdated) {
            code = examine(drafts, &draft.opened.doc, describe, out);
        }
    }

    charter_opened_free(&draft.opened);
    return code;
}

/* ---- signing ---- */

static int
sign_one(struct drafts *drafts, struct draft *draft, const struct succession *succession,
         size_t index)
{
    const struct keyfile *key = &drafts->keys.at[index];
    const struct official *official = officials_find_key(&succession->before, key);
    if (official == NULL) {
        official = officials_find_key(&succession->after, key);
    }
    if (official == NULL || !(official->signs[draft->kind] ||
                              succession_awaits(succession, official->public_key))) {
        return cli_error(drafts->cli, CLI_NO,
                         "%s: the key of %s is not among those that may sign this document",
                         document_title(draft->kind), key->name);
    }
    if (!is_awaited(succession, &draft->opened.doc, official)) {
        return cli_error(drafts->cli, CLI_NO, "%s has signed this draft already",
                         official->name);
    }
    if (!official->signs[draft->kind] || official_has_signed(official, &draft->opened.doc)) {
        return CLI_YES; /* Only the accompanying documents need this key. */
    }

    return charter_sign_opened(drafts->cli, &draft->opened, document_title(draft->kind),
                               &drafts->keys, index, official->name);
}

int
draft_sign(struct drafts *drafts, enum charter_kind kind, const char *hash)
{
    struct draft draft;
    struct succession succession = {.count = 0};
    int code = draft_load_current(drafts, kind, hash, &draft);
    code = code == CLI_YES ? signing_gate(drafts->cli, charter_network(drafts->charter)) : code;
    code = code == CLI_YES ? draft_succession(drafts, &draft.opened.doc, &succession) : code;
    for (size_t i = 0; code == CLI_YES && i < drafts->keys.count; i++) {
        code = sign_one(drafts, &draft, &succession, i);
    }

    code = code == CLI_YES ? succession_sign(&succession) : code;
    succession_close(&succession);
    if (code == CLI_YES) {
        code =
            draft_store(drafts, &draft, (struct view){draft.opened.bytes, draft.opened.count});
    }

    charter_opened_free(&draft.opened);
    return code;
}

static int
merge_into_succession(struct drafts *drafts, enum charter_kind kind,
                      const struct charter_document *copy, bool *taken)
{
    struct draft draft;
    struct succession succession;
    int code = draft_load(drafts, kind, &draft);
    if (code == CLI_YES && draft_exists(drafts, &draft) && !draft_is_outdated(drafts, &draft)) {
        code = draft_succession(drafts, &draft.opened.doc, &succession);
        code = code == CLI_YES ? succession_merge(&succession, copy, taken) : code;
        succession_close(&succession);
    }
    charter_opened_free(&draft.opened);
    return code;
}

int
draft_merge(struct drafts *drafts, struct view copy, enum charter_kind *kind)
{
    struct charter_document theirs;
    struct draft draft;
    char reason[CHARTER_REASON_CHARS] = "";
    uint8_t *joined = NULL;
    size_t count, added = 0, bad;
    if (charter_document_decode(copy, &theirs, reason) != STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "this file is not a signed draft: %s",
                         reason);
    }

    bool taken = false;
    int code = merge_into_succession(drafts, CHARTER_ROOT, &theirs, &taken);
    *kind = taken ? CHARTER_ROOT : theirs.header.kind;
    if (code == CLI_YES && (*kind == CHARTER_POLICY || *kind == CHARTER_MEMBERS)) {
        code = merge_into_succession(drafts, CHARTER_POLICY, &theirs, &taken);
        *kind = taken ? CHARTER_POLICY : *kind;
    }
    if (code != CLI_YES || taken) {
        charter_document_free(&theirs);
        return code;
    }

    code = draft_load_current(drafts, *kind, NULL, &draft);
    const struct charter_document *both[] = {&draft.opened.doc, &theirs};
    if (code != CLI_YES) {
        /* draft_load_current has reported the error. */
    } else if (!hash_equal(&both[0]->header.hash, &both[1]->header.hash)) {
        code = cli_error(drafts->cli, CLI_NO,
                         "this file has another text than the present draft: download the "
                         "draft again, and sign that");
    } else if (charter_join(charter_document(drafts->charter, CHARTER_ROOT), both, 2, &joined,
                            &count, &added, &bad, reason) != STATUS_OK) {
        code = cli_error(drafts->cli, CLI_NO, "%s", reason);
    } else if (added == 0) {
        code = cli_error(drafts->cli, CLI_NO,
                         "this file has no new signature of an official who may sign it");
    } else {
        code = draft_store(drafts, &draft, (struct view){joined, count});
    }

    free(joined);
    charter_opened_free(&draft.opened);
    charter_document_free(&theirs);
    return code;
}

/* ---- discarding and publishing ---- */

static int
close_draft(struct drafts *drafts, const struct draft *draft)
{
    if (draft->kind == CHARTER_ROOT || draft->kind == CHARTER_POLICY) {
        succession_forget(drafts, draft->kind);
    }
    const int code = draft_store(drafts, draft, text_view(""));
    if (code == CLI_YES) {
        draft_tables_forget(drafts, draft->kind);
    }
    if (code == CLI_YES && draft->kind == CHARTER_POLICY) {
        char path[FILE_PATH_CHARS_MAX];
        drafts_path(drafts, "derived", path);
        (void)unlink(path);
    }
    return code;
}

int
draft_discard(struct drafts *drafts, enum charter_kind kind, const char *hash)
{
    struct draft draft;
    int code = draft_load_seen(drafts, kind, hash, &draft);
    code = code == CLI_YES ? close_draft(drafts, &draft) : code;
    charter_opened_free(&draft.opened);
    return code;
}

static int
adopt(struct drafts *drafts, const char *call, const char *name, struct view file,
      bool announced)
{
    return adopt_quietly(drafts->cli, call,
                         json_pack("{s:[s],s:b}", "files", name, "announced", announced), &file,
                         1);
}

static int
adopt_list(struct drafts *drafts, struct view annex)
{
    const char *title = document_title(CHARTER_POLICY);
    char error[ERROR_CHARS];
    uint8_t *pack = NULL;
    size_t count;
    int code = CLI_YES;
    if (read_derived(drafts, &pack, &count, error) != STATUS_OK) {
        code = cli_error(drafts->cli, CLI_TROUBLE, "%s", error);
    } else if (pack != NULL) {
        code = adopt(drafts, "pack-adopt", title, (struct view){pack, count}, false);
    }
    free(pack);
    return code == CLI_YES ? adopt(drafts, "pack-adopt", title, annex, false) : code;
}

/* Adopt a draft and its accompanying documents in one transaction.  The network keys are handed
 * over first, so that publishing again completes an interrupted attempt. */
static int
adopt_succession(struct succession *succession, struct view draft)
{
    struct view files[1 + SUCCESSION_DOCUMENTS_MAX] = {draft};
    for (size_t i = 0; i < succession->count; i++) {
        files[1 + i] =
            (struct view){succession->documents[i].bytes, succession->documents[i].count};
    }

    int code = succession_hand_over(succession);
    if (code == CLI_YES) {
        code = adopt_quietly(succession->drafts->cli, "charter-adopt",
                             json_pack("{s:b,s:b}", "announced", true, "signed_again", true),
                             files, 1 + succession->count);
    }
    return code;
}

/* Load the charter again, which somebody may have changed by `huren charter adopt`. */
static int
reload(struct drafts *drafts)
{
    struct charter *fresh;
    if (!charter_load_home(drafts->cli, charter_network(drafts->charter), &fresh)) {
        return CLI_TROUBLE;
    }
    charter_free(drafts->charter);
    drafts->charter = fresh;
    return CLI_YES;
}

int
draft_publish(struct drafts *drafts, enum charter_kind kind, const char *hash)
{
    struct draft draft = {.kind = kind};
    struct document_state state = {.kind = kind};
    const struct charter_opened *opened = &draft.opened;
    uint8_t *annex = NULL;
    struct succession succession = {.count = 0};
    size_t count;
    int code = signing_gate(drafts->cli, charter_network(drafts->charter));
    code = code == CLI_YES ? reload(drafts) : code;
    code = code == CLI_YES ? draft_load_current(drafts, kind, hash, &draft) : code;
    code = code == CLI_YES ? draft_succession(drafts, &opened->doc, &succession) : code;
    code = code == CLI_YES && succession.replaced == 0
               ? check_may_overtake(drafts, kind, (struct view){opened->bytes, opened->count})
               : code;
    if (code == CLI_YES && succession.has_listings) {
        code = check_none_waits(drafts, CHARTER_MEMBERS);
    }

    code = code == CLI_YES ? count_signatures(&succession, &opened->doc, &state) : code;
    if (code == CLI_YES && state.signed_count < state.threshold) {
        code = cli_error(drafts->cli, CLI_NO,
                         "%s: the draft has %zu of the %zu signatures it needs",
                         document_title(kind), state.signed_count, state.threshold);
    }

    code = code == CLI_YES ? read_new_annex(drafts, &opened->doc, &annex, &count) : code;

    /* If a new item list is valid from its time of issue, the official has declared that it was
     * announced to the hospitals beforehand. */
    bool announced =
        annex != NULL && opened->doc.header.valid_from_s == opened->doc.header.issued_at_s;
    if (code == CLI_YES && annex != NULL) {
        code = !announced &&
                       opened->doc.header.valid_from_s < (int64_t)time(NULL) + CHARTER_NOTICE_S
                   ? cli_error(drafts->cli, CLI_NO,
                               "an item list has to be published 48 hours before it takes "
                               "effect. Discard the draft, and prepare it with a later day")
                   : adopt_list(drafts, (struct view){annex, count});
    }
    if (code == CLI_YES && (succession.root != NULL || succession.count > 0)) {
        code = adopt_succession(&succession, (struct view){opened->bytes, opened->count});
    } else if (code == CLI_YES) {
        code = adopt(drafts, "charter-adopt", document_title(kind),
                     (struct view){opened->bytes, opened->count}, announced);
    }

    code = code == CLI_YES ? close_draft(drafts, &draft) : code;
    free(annex);
    succession_close(&succession);
    charter_opened_free(&draft.opened);
    return code == CLI_YES ? reload(drafts) : code;
}
