/* audit/log.c: checks which entries of a log replace others. */
#include <stdlib.h>
#include <string.h>

#include "node/core/digest/make.h"
#include "node/core/upgrade/entry.h"
#include "node/oversight/audit/audit.h"
#include "proto/list.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/words.h"

bool
audit_claim_read(struct view entry, struct audit_claim *out, bool *readable)
{
    struct pb_box box;
    const ProtobufCBinaryData *token = NULL;
    bool claims = false, digest = false;

    *readable = false;
    if (pub_open(&box, entry) == STATUS_OK) {
        const Hr__PubEntry *e = box.message;
        claims = e->what_case == HR__PUB_ENTRY__WHAT_CORRECT ||
                 e->what_case == HR__PUB_ENTRY__WHAT_WITHDRAW;
        if (e->what_case == HR__PUB_ENTRY__WHAT_CORRECT) {
            token = &e->correct->token;
            out->replaces = e->correct->replaces;
        } else if (e->what_case == HR__PUB_ENTRY__WHAT_WITHDRAW) {
            token = &e->withdraw->token;
            out->replaces = e->withdraw->replaces;
        } else if (e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH) {
            token = &e->publish->token;
        }
        digest = e->what_case == HR__PUB_ENTRY__WHAT_DIGEST;
        *readable = digest || (token != NULL && token->len == TOKEN_BYTES);
        if (digest) {
            out->replaces = AUDIT_DIGEST;
            memset(out->token, 0, TOKEN_BYTES);
        } else if (*readable) {
            memcpy(out->token, token->data, TOKEN_BYTES);
        }
    }
    pb_close(&box);
    return digest || (claims && *readable);
}

bool
audit_sealed_of(struct view origin, struct view entry, uint8_t sealed[HASH_BYTES])
{
    struct pb_box box;
    const ProtobufCBinaryData *hash = NULL;

    (void)origin;
    if (pub_open(&box, entry) == STATUS_OK) {
        const Hr__PubEntry *e = box.message;
        hash = e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH   ? &e->publish->sealed
               : e->what_case == HR__PUB_ENTRY__WHAT_CORRECT ? &e->correct->sealed
                                                             : NULL;
    }
    bool is = hash != NULL && hash->len == HASH_BYTES;
    if (is) {
        memcpy(sealed, hash->data, HASH_BYTES);
    }
    pb_close(&box);
    return is;
}

static int
by_target(const void *a, const void *b)
{
    const struct audit_claim *x = a, *y = b;

    if (x->replaces != y->replaces) {
        return x->replaces < y->replaces ? -1 : 1;
    }
    return x->leaf < y->leaf ? -1 : x->leaf > y->leaf;
}

/* What is wrong with a claim on an entry that no earlier claim replaced; NULL if nothing
 * is. */
static const char *
claim_fault(const struct audit_claim *claim, const struct audit_claim *target, bool readable,
            bool withdraw)
{
    if (claim->replaces >= claim->leaf) {
        return _("which does not come before it");
    }
    if (!readable || memcmp(claim->token, target->token, TOKEN_BYTES) != 0) {
        return _("which stands under another token");
    }
    return withdraw ? _("which is a withdrawal itself") : NULL;
}

/* Check all claims that replace the same entry.  They are sorted by their place in the log. */
static enum status
judge_target(const struct audit_claim *claims, size_t count, struct view origin,
             audit_entry_fn entry, void *context, struct audit_sink *sink)
{
    struct audit_claim target;
    struct view bytes;
    bool readable = false, withdraw = false, taken = false;
    uint64_t by = 0;
    enum status st = entry(context, claims[0].replaces, &bytes);

    if (st != STATUS_OK && st != STATUS_NOT_FOUND && st != STATUS_CORRUPT) {
        return st;
    }
    if (st == STATUS_OK && pub_is_newer(bytes)) {
        return STATUS_OK; /* nobody here can tell what was replaced */
    }
    if (st == STATUS_OK) {
        struct pb_box box;
        (void)audit_claim_read(bytes, &target, &readable);
        withdraw =
            pub_open(&box, bytes) == STATUS_OK &&
            ((const Hr__PubEntry *)box.message)->what_case == HR__PUB_ENTRY__WHAT_WITHDRAW;
        pb_close(&box);
    }
    for (size_t i = 0; i < count; i++) {
        const struct audit_claim *c = &claims[i];
        const char *fault = claim_fault(c, &target, readable, withdraw);
        if (fault == NULL && taken) {
            audit_report(sink, AUDIT_CONTRADICTION, "entry", origin, &c->leaf,
                         _("replaces entry %llu, which entry %llu replaced before"),
                         (unsigned long long)c->replaces, (unsigned long long)by);
        } else if (fault != NULL) {
            audit_report(sink, AUDIT_CONTRADICTION, "entry", origin, &c->leaf,
                         _("replaces entry %llu, %s"), (unsigned long long)c->replaces, fault);
        } else {
            taken = true;
            by = c->leaf;
        }
    }
    return STATUS_OK;
}

/* Compute the set of patients that a Digest names. */
static enum status
judge_digest(uint64_t leaf, struct view origin, audit_entry_fn entry, void *context,
             struct audit_sink *sink)
{
    struct view bytes;
    struct digest_entry d = {.from = 0};
    enum status st = entry(context, leaf, &bytes);
    st = st == STATUS_OK ? digest_read(bytes, &d) : st;
    st = st == STATUS_OK ? digest_check(&d, leaf, origin, entry, context) : st;
    if (st == STATUS_BAD_PROOF) {
        audit_report(sink, AUDIT_CONTRADICTION, "entry", origin, &leaf,
                     _("says which patients the %llu entries from %llu on have, and it is not "
                       "true: a patient is missing, or was made up"),
                     (unsigned long long)(d.to - d.from), (unsigned long long)d.from);
    } else if (st == STATUS_MALFORMED) {
        audit_report(
            sink, AUDIT_CONTRADICTION, "entry", origin, &leaf,
            _("says which patients other entries have, in a form that nobody can use"));
    }
    bool lost = st == STATUS_NOT_FOUND || st == STATUS_CORRUPT; /* was told as damage */
    return st == STATUS_BAD_PROOF || st == STATUS_MALFORMED || lost ? STATUS_OK : st;
}

enum status
audit_claims(struct audit_claim *claims, size_t count, struct view origin, audit_entry_fn entry,
             void *context, struct audit_sink *sink)
{
    enum status st = STATUS_OK;

    list_sort(claims, count, sizeof *claims, by_target);
    for (size_t i = 0, n; i < count && st == STATUS_OK; i += n) {
        n = 1;
        if (claims[i].replaces == AUDIT_DIGEST) {
            st = judge_digest(claims[i].leaf, origin, entry, context, sink);
            continue;
        }
        while (i + n < count && claims[i + n].replaces == claims[i].replaces) {
            n++;
        }
        st = judge_target(&claims[i], n, origin, entry, context, sink);
    }
    return st;
}
