/* authority/cli/succession.h: the documents and keys that accompany a draft.
 *
 * After a change of officials, the other documents may lack valid signatures, and the new
 * officials cannot decrypt the network keys.  Whoever signs the drafted root therefore also
 * signs the present and future documents again, and encrypts the keys for the new officials.
 * Both are kept as HOME/drafts/NETWORK.succession-* until the draft is published.  A draft of
 * the policy may likewise be accompanied by reissued versions (timetable.h), and by a member
 * list (local_listings.h).
 *
 * Functions that return an int return an exit code, and report errors by cli_error. */
#ifndef NODE_AUTHORITY_CLI_SUCCESSION_H
#define NODE_AUTHORITY_CLI_SUCCESSION_H

#include "node/oversight/authority/cli/draft.h"
#include "node/oversight/authority/officials.h"

enum { SUCCESSION_DOCUMENTS_MAX = GOVERN_ACCOMPANYING_MAX };

struct succession {
    struct drafts *drafts;
    /* The drafted root, or NULL if the draft changes neither officials nor thresholds. */
    const struct charter_document *root;
    const struct charter_document *judge; /* the root under which the documents are signed */
    /* For a draft of the policy, the last published version that has yet to begin; else 0. */
    uint64_t replaced;
    bool has_listings; /* The last of `documents` is the member list for a new local pack. */
    struct officials before, after;
    size_t count;
    struct charter_opened documents[SUCCESSION_DOCUMENTS_MAX];
};

/* Collect the documents that must be signed together with `draft`.  The draft may be of any
 * kind, and must outlive *out.  Call succession_close even after a failure. */
MUST_USE int succession_open(struct drafts *drafts, const struct charter_document *draft,
                             struct succession *out);
void succession_close(struct succession *succession);
MUST_USE enum status succession_add_listings(struct succession *succession,
                                             const struct charter_document *members);

/* Return the largest number of signatures that any of succession->documents still lacks. */
size_t succession_missing(const struct succession *succession);
/* Whether a document that lacks signatures could get one from this key. */
bool succession_awaits(const struct succession *succession,
                       const uint8_t public_key[KEY_BYTES]);
/* Add sentences to `out` that tell the official what is signed along with the draft. */
void succession_describe(const struct succession *succession, struct changes *out);

/* Sign the documents with the keys of succession->drafts.  If succession->root is set and the
 * network keys are stored encrypted, also prepare their file for the new officials. */
MUST_USE int succession_sign(struct succession *succession);
/* If `copy`, which was signed offline, is one of succession->documents, set *taken and store
 * its signatures. */
MUST_USE int succession_merge(struct succession *succession,
                              const struct charter_document *copy, bool *taken);
/* If succession->root is set and the authority's file of network keys is encrypted, replace it
 * by the one for the new officials. */
MUST_USE int succession_hand_over(struct succession *succession);
/* Delete the accompanying documents and network keys that were stored for the draft of this
 * kind. */
void succession_forget(const struct drafts *drafts, enum charter_kind kind);

#endif
