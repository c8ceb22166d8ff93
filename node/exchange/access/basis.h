/* basis.h: the legal basis of a look-up, and what the network's policy demands of it.
 *
 * Source: 个人信息保护法 (2021), articles 13, 23 and 29.  The asker states the basis, and both
 * logs record it as codes (Basis of log.proto).  No node can verify that the statement is true.
 * The exact time of a consent and the reason of an emergency stay at the asker.  Pure. */
#ifndef NODE_ACCESS_BASIS_H
#define NODE_ACCESS_BASIS_H

#include "proto/base.h"

#include "node/core/charter/charter.h"
#include "proto/log.pb-c.h"

enum { BASIS_REASON_BYTES_MAX = 500 };

/* The values of Basis.kind (log.proto).  Only the daemon uses BASIS_CORRECTION, when it fetches
 * a corrected result. */
enum basis_kind {
    BASIS_NONE,
    BASIS_CONSENT,
    BASIS_TREATMENT,
    BASIS_EMERGENCY,
    BASIS_CORRECTION
};

/* How the patient's consent was given; the values of Basis.how (log.proto). */
enum basis_how { BASIS_HOW_NONE, BASIS_WRITTEN, BASIS_ELECTRONIC, BASIS_ORAL, BASIS_GUARDIAN };

/* Why the network's policy denies a request; the values of Refused.denied (log.proto). */
enum basis_denial { BASIS_ALLOWED, BASIS_MISSING, BASIS_NOT_ACCEPTED, BASIS_NO_USER };

/* The _name functions return a value's name in JSON, and the _words functions its description
 * in the user's language.  All return "" for 0 and for unknown values. */
const char *basis_kind_name(uint32_t kind);
const char *basis_kind_words(uint32_t kind);
const char *basis_how_name(uint32_t how);
const char *basis_how_words(uint32_t how);
/* Parse the name of a basis.  Return BASIS_NONE if it is unknown or reserved for the daemon. */
enum basis_kind basis_kind_named(const char *name);
enum basis_how basis_how_named(const char *name);

/* The legal basis that the caller of a look-up states. */
struct basis {
    enum basis_kind kind;
    enum basis_how how;
    int64_t consent_s;
    /* the reason for an emergency, or ""; points into the call's arguments */
    const char *reason;
};

/* An error in a stated basis: the option, such as "--consent-how", and the rest of the
 * sentence. */
struct basis_fault {
    const char *option;
    char why[300];
};

/* Read `basis`, `consent_how`, `consent_at` (Unix seconds) and `emergency_reason`. */
MUST_USE bool basis_read(const json_t *args, int64_t now_s, struct basis *out,
                         struct basis_fault *fault);

/* A Basis message (log.proto) with the buffer for its reason.  The struct may be copied, and
 * all zeros mean that no basis was stated. */
struct basis_logged {
    Hr__Basis message;
    uint8_t reason[SHORT_HASH_BYTES];
};

/* Convert a stated basis to its logged form.  `reason_hash` is used only for an emergency, and
 * `named` says that the user's identity is recorded. */
struct basis_logged basis_log(const struct basis *basis,
                              const uint8_t reason_hash[SHORT_HASH_BYTES], bool named);
/* Copy only the known fields, so that a peer cannot write its text into our log. */
struct basis_logged basis_copy(const Hr__Basis *stated);
/* Return the Basis for a log entry or a request, or NULL if nothing is stated.  It points into
 * `logged`. */
Hr__Basis *basis_field(struct basis_logged *logged);

bool basis_is_accepted(const struct charter_settings *policy, uint32_t kind);
/* Return BASIS_ALLOWED, or why the policy denies a request with this basis.  `stated` may be
 * NULL. */
enum basis_denial basis_judge(const struct charter_settings *policy, const Hr__Basis *stated);
/* Return whether a request may get only corrected versions of reports.  That applies to an
 * automatic fetch if the policy has demands, because the fetch has no user or legal basis of
 * its own. */
bool basis_only_corrections(const struct charter_settings *policy, const Hr__Basis *stated);
/* Write to `out` a message that tells the caller what the policy requires after this denial. */
void basis_explain(const struct charter_settings *policy, enum basis_denial denial,
                   struct basis_fault *out);

#endif
