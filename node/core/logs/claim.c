#include "node/core/logs/claim.h"

#include "proto/base.h"

#include "crypto/tlog/origin.h"
#include "node/core/logs/linked.h"
#include "store/log.h"

enum { KEYS_MAX = 32 };

struct trial {
    const struct knowledge *known;
    const struct claim *claim;
    struct origin origin;
    const struct charter *signers;
    const Hr__MemberRow *author;
    struct judgement *out;

    /* The number of entries that the claim is about, counted from the log's beginning. */
    uint64_t reach;

    /* The node holds a valid checkpoint that is large enough to cover the claim. */
    bool is_announced;
    /* The node has also confirmed that one of its valid checkpoints does cover the claim. */
    bool is_vouched;
};

const struct charter *
claim_signers(const struct knowledge *known, const struct charter *carried)
{
    const bool is_newer = charter_version_of(carried, CHARTER_MEMBERS) >
                          charter_version_of(known->charter, CHARTER_MEMBERS);
    return is_newer ? carried : known->charter;
}

/* ---- keys ---- */

/* Verify a checkpoint of the log, and find the set of keys that signed it. */
static enum status
open_checkpoint(const struct trial *trial, struct view note, struct checkpoint_opened *opened,
                const Hr__PublicKeys **signed_by)
{
    struct note_key log_keys[KEYS_MAX], keys[1 + WITNESSES_MAX];
    struct charter_witness witnesses[WITNESSES_MAX];
    const struct view origin = text_view(trial->claim->origin);
    const size_t count = charter_log_keys(trial->signers, origin, log_keys, KEYS_MAX);
    const size_t witness_count = charter_witnesses(trial->signers, trial->origin.institution,
                                                   trial->known->now_s, witnesses);
    for (size_t i = 0; i < witness_count; i++) {
        keys[1 + i] = witnesses[i].key;
    }

    enum status st = STATUS_UNKNOWN_KEY;
    for (size_t i = 0; i < count && st == STATUS_UNKNOWN_KEY; i++) {
        keys[0] = log_keys[i];
        st =
            checkpoint_open(note, origin, keys, 1 + witness_count, trial->known->now_s, opened);
        *signed_by = charter_log_key_set(trial->author, keys[0].public_key);
    }
    return st;
}

/* Whether a checkpoint may have been signed with a stolen key.  Under a revoked key, a majority
 * of the witnesses must have cosigned before the revocation, because one witness may collude
 * with the thief.  Only a complete members document tells how many witnesses there were. */
static bool
may_be_of_thief(const struct trial *trial, const struct note *note, const Hr__PublicKeys *keys)
{
    if (!keys->revoked) {
        return false;
    }

    struct charter_witness witnesses[WITNESSES_MAX];
    const int64_t last_s = charter_log_key_end(keys) - 1;
    const size_t of =
        charter_witnesses(trial->signers, trial->origin.institution, last_s, witnesses);
    /* Cosignatures count up to CHARTER_SKEW_S_MAX after the given time. */
    const size_t by = charter_cosigned(trial->signers, trial->origin.institution, note,
                                       last_s - CHARTER_SKEW_S_MAX, NULL, NULL);
    return !charter_document(trial->signers, CHARTER_MEMBERS)->whole || 2 * by <= of;
}

/* A result counts if it was logged before the key ended and the hospital left (DESIGN 7).  The
 * last checkpoint of a hospital that left may have only later cosignatures.  Then it needs a
 * majority, since honest witnesses do not sign what they first see after that day. */
static bool
was_seen_in_time(const struct trial *trial, int64_t seen_s)
{
    const struct judgement *judgement = trial->out;
    const int64_t end_s = charter_log_key_end(judgement->signed_by);
    if ((end_s == 0 || seen_s < end_s) && charter_is_member(trial->author, seen_s)) {
        return true;
    }
    return !charter_is_member(trial->author, trial->known->now_s) &&
           !judgement->signed_by->revoked &&
           2 * judgement->cosigned_by > judgement->cosigned_of;
}

/* Count the witnesses of the input's checkpoint, and decide whether its key counts. */
static enum status
judge_key(const struct trial *trial, const struct note *note)
{
    struct charter_witness witnesses[WITNESSES_MAX];
    struct judgement *judgement = trial->out;
    const int64_t now_s = trial->known->now_s;
    int64_t oldest_s;
    judgement->cosigned_of =
        charter_witnesses(trial->signers, trial->origin.institution, now_s, witnesses);
    judgement->cosigned_by = charter_cosigned(trial->signers, trial->origin.institution, note,
                                              now_s, &oldest_s, NULL);

    if (trial->is_vouched) {
        return STATUS_OK;
    }
    if (may_be_of_thief(trial, note, judgement->signed_by)) {
        return trial->is_announced ? STATUS_UNAVAILABLE : STATUS_REFUSED;
    }

    /* An exchange log binds its author, whenever the author signed it. */
    if (trial->origin.log == ORIGIN_EXCH ||
        was_seen_in_time(trial, judgement->cosigned_by > 0 ? oldest_s : now_s)) {
        return STATUS_OK;
    }
    return trial->known->txn != NULL ? STATUS_UNAVAILABLE : STATUS_REFUSED;
}

/* ---- the node's copy of the log ---- */

/* STATUS_FORK: the first `size` entries of the copy have another root. */
static enum status
compare_root(const struct trial *trial, const struct store_log *log, uint64_t size,
             const struct hash *root)
{
    struct hash held;
    TRY(store_root_at(trial->known->txn, log->id, size, &held));
    return hash_equal(&held, root) ? STATUS_OK : STATUS_FORK;
}

/* The left siblings on an entry's path are the subtrees of all earlier entries.  Compare those
 * that the copy has, so that a rewritten log shows even in an entry beyond the copy's end. */
static enum status
compare_earlier_entries(const struct trial *trial, const struct store_log *log)
{
    const struct hash *sibling = trial->claim->path;
    struct hash root;
    uint64_t size = 0;

    for (unsigned level = 0; trial->claim->index >> level != 0; level++) {
        const uint64_t node = trial->claim->index >> level;
        if (node % 2 == 0) {
            /* The last node of a level has no right sibling. */
            sibling += node < (trial->out->head.size - 1) >> level;
            continue;
        }
        if (size > 0) {
            const struct hash right = root;
            tree_node_hash(sibling, &right, &root);
        } else if (node << level <= log->size) {
            size = node << level;
            root = *sibling;
        }
        sibling++;
    }
    return size == 0 ? STATUS_OK : compare_root(trial, log, size, &root);
}

static enum status
compare_entries(const struct trial *trial, const struct store_log *log)
{
    const struct claim *claim = trial->claim;
    if (trial->reach > log->size) {
        return claim->has_entry ? compare_earlier_entries(trial, log) : STATUS_OK;
    }

    if (claim->has_entry) {
        struct view held;
        TRY(store_entry_get(trial->known->txn, log->id, claim->index, &held));
        TRY(view_equal(held, claim->entry) ? STATUS_OK : STATUS_FORK);
    } else {
        TRY(compare_root(trial, log, trial->reach, &trial->out->head.root));
    }
    trial->out->compared = true;
    return STATUS_OK;
}

/* Compare the claim with one of the node's stored checkpoints.  The node accepted that
 * checkpoint while its key was valid, so only a revocation can have invalidated it since. */
static enum status
compare_checkpoint(struct trial *trial, const struct store_log *log, enum store_note kind)
{
    struct view note;
    struct checkpoint_opened held;
    const Hr__PublicKeys *signed_by;
    TRY(store_note_get(trial->known->txn, log->id, kind, &note));
    if (open_checkpoint(trial, note, &held, &signed_by) != STATUS_OK ||
        held.checkpoint.size < trial->reach || may_be_of_thief(trial, &held.note, signed_by)) {
        return STATUS_OK;
    }

    trial->is_announced = true;

    /* A node that has only digests, or is still fetching, has checkpoints beyond its copy. */
    if (held.checkpoint.size <= log->size) {
        trial->is_vouched = true;
    } else if (held.checkpoint.size == trial->out->head.size) {
        TRY(hash_equal(&held.checkpoint.root, &trial->out->head.root) ? STATUS_OK
                                                                      : STATUS_FORK);
        trial->is_vouched = trial->out->compared = true;
    }
    return STATUS_OK;
}

static enum status
compare_with_node(struct trial *trial)
{
    const struct view origin = text_view(trial->claim->origin);
    struct store_log log;
    trial->out->disputed =
        trial->origin.log == ORIGIN_PUB && !linked_pub(trial->signers, origin);
    enum status st = store_log_find(trial->known->txn, origin, &log);
    if (st != STATUS_OK) {
        return none_is_fine(st);
    }

    const bool is_beyond_fork =
        trial->claim->has_audited_fork ||
        ((log.flags & STORE_LOG_FROZEN) != 0 && trial->reach > log.serve_to);
    trial->out->disputed |= is_beyond_fork;

    st = compare_entries(trial, &log);
    for (enum store_note kind = STORE_NOTE_HEAD;
         kind <= STORE_NOTE_OFFERED && !trial->is_vouched; kind++) {
        THEN(st, none_is_fine(compare_checkpoint(trial, &log, kind)));
    }
    return st == STATUS_FORK && is_beyond_fork && trial->claim->is_accusation ? STATUS_OK : st;
}

/* ---- judging a claim ---- */

static enum status
judge(struct trial *trial)
{
    const struct claim *claim = trial->claim;
    struct checkpoint_opened opened;
    TRY(open_checkpoint(trial, claim->checkpoint, &opened, &trial->out->signed_by));
    trial->out->head = opened.checkpoint;
    trial->reach = opened.checkpoint.size;

    if (claim->has_entry) {
        struct hash leaf;
        tree_leaf_hash(claim->entry.bytes, claim->entry.count, &leaf);
        if (tree_check_inclusion(&opened.checkpoint.root, opened.checkpoint.size, &leaf,
                                 claim->index, claim->path, claim->path_count) != STATUS_OK) {
            return STATUS_BAD_PROOF;
        }
        trial->reach = claim->index + 1;
    }

    if (trial->known->txn != NULL) {
        TRY(compare_with_node(trial));
    }
    return judge_key(trial, &opened.note);
}

static const char *
failure_text(const struct trial *trial, enum status st)
{
    if (st == STATUS_FORK && trial->out->disputed) {
        return _("it is disputed: the log has two histories, and this node holds the other");
    }
    if (st == STATUS_FORK) {
        return _("it contradicts this node's copy, so the log's key signed two histories; "
                 "tell the authority");
    }
    if (st == STATUS_BAD_PROOF) {
        return _("the entry is not in the log under the signed head");
    }
    if (st == STATUS_UNAVAILABLE) {
        return _("its key has ended or its hospital has left, and this node lacks the entries "
                 "that would show whether it was logged before");
    }
    if (st != STATUS_REFUSED) {
        return status_text(st);
    }
    if (trial->out->signed_by->revoked) {
        return _("its key is revoked, and too few witnesses saw it before that");
    }
    return _("too few witnesses cosigned it before its key ended or its hospital left");
}

enum status
claim_judge(const struct knowledge *known, const struct claim *claim, struct judgement *out,
            char reason[CLAIM_REASON_CHARS])
{
    struct trial trial = {.known = known,
                          .claim = claim,
                          .signers = claim_signers(known, claim->carried),
                          .out = out};
    assert(trial.signers != NULL);
    *out = (struct judgement){.signed_by = NULL};

    if (origin_parse(text_view(claim->origin), &trial.origin) != STATUS_OK ||
        strcmp(trial.origin.network, charter_network(trial.signers)) != 0) {
        snprintf(reason, CLAIM_REASON_CHARS, "%s",
                 _("the log belongs to another network than the trusted root"));
        return STATUS_REFUSED;
    }

    trial.author = charter_member(trial.signers, trial.origin.institution);
    if (trial.author == NULL) {
        snprintf(reason, CLAIM_REASON_CHARS, _("%s is not a member of %s in this charter"),
                 trial.origin.institution, trial.origin.network);
        return STATUS_REFUSED;
    }

    const enum status st = judge(&trial);
    if (st != STATUS_OK && claim->has_entry) {
        snprintf(reason, CLAIM_REASON_CHARS, _("entry %llu of the log %s: %s"),
                 (unsigned long long)claim->index, claim->origin, failure_text(&trial, st));
    } else if (st != STATUS_OK) {
        (void)!checkpoint_peek(claim->checkpoint, &out->head);
        snprintf(reason, CLAIM_REASON_CHARS, _("the checkpoint of size %llu of the log %s: %s"),
                 (unsigned long long)out->head.size, claim->origin, failure_text(&trial, st));
    }
    return st;
}
