/* authority/cli/draft.h: the one way in which `huren network` and the official's pages change a
 * signed document.
 *
 * A draft is the next version of the document in force.  Officials sign it, and it is published
 * once it has enough signatures, unless another version came into force meanwhile.  There is
 * one draft of each kind, the file HOME/drafts/NETWORK.KIND:
 *
 *     huren draft v1
 *     base <version> <hash of that document in hexadecimal; zeros if there was none>
 *     version <the highest that the draft uses>
 *     <the document's file; nothing if the draft was discarded>
 *
 * A discarded draft leaves its version behind, which is not used again: a downloaded copy may
 * still be signed, and two signed texts of one version would split the network.
 *
 * Functions that return an int return an exit code, and report errors by cli_error. */
#ifndef NODE_AUTHORITY_CLI_DRAFT_H
#define NODE_AUTHORITY_CLI_DRAFT_H

#include "node/core/home/file_io.h"
#include "node/oversight/authority/cli/charter.h"
#include "node/oversight/authority/govern.h"

/* Exclusive access to the drafts of one network. */
struct drafts {
    struct cli *cli;
    struct charter *charter; /* the charter in force */
    /* The officials' secret keys.  Set them before drafts_open; drafts_close wipes them. */
    struct signing_keys keys;
    bool amends; /* A signed draft may be changed, which voids its signatures. */
    int lock;
    const char
        *yielded; /* The kind of draft that is being prepared without the lock, or NULL. */
    struct file_seen seen;
};

/* Load the network's charter, and lock the folder of drafts.  `network` may be NULL if the node
 * has only one.  Call drafts_close even after a failure. */
MUST_USE int drafts_open(struct cli *cli, const char *network, struct drafts *out);
void drafts_close(struct drafts *drafts);
/* Release the lock while a table for the draft of this kind is read, so that others can work,
 * for example on a revocation. drafts_resume takes the lock again, and fails if that draft has
 * changed meanwhile. */
void drafts_yield(struct drafts *drafts, enum charter_kind kind);
MUST_USE int drafts_resume(struct drafts *drafts);

/* The path of HOME/drafts/NETWORK.NAME. */
void drafts_path(const struct drafts *drafts, const char *name, char out[FILE_PATH_CHARS_MAX]);

/* Prepare `next`, whose valid_days may be set, for a change.  Its base is the unsigned draft if
 * there is one, else the document in force.  A signed draft has to be published or discarded
 * first, unless drafts->amends is set.  Call charter_next_end in any case. */
MUST_USE int draft_begin(struct drafts *drafts, enum charter_kind kind,
                         struct charter_next *next);
/* Move the start of the document's validity to `from_s`, and keep the length of the
 * validity. */
void draft_start_at(struct charter_header *header, int64_t from_s);
/* Store next->file as the draft. */
MUST_USE int draft_save(struct drafts *drafts, const struct charter_next *next);

/* Fill *out with the state of a document and of its draft. out->changes is filled only if
 * `describe` is set; free it even after a failure. */
MUST_USE int draft_state(struct drafts *drafts, enum charter_kind kind, bool describe,
                         struct document_state *out);
/* Read the draft, or fail if it is missing or outdated.  Free *out in any case. */
MUST_USE int draft_read(struct drafts *drafts, enum charter_kind kind,
                        struct charter_opened *out);

/* Build the charter as it would be with the draft of this kind. *out is NULL if there is no
 * such draft, or if it is outdated. */
MUST_USE int draft_charter(struct drafts *drafts, enum charter_kind kind, struct charter **out);

/* Collect the documents that are signed together with `draft`, as succession_open does, and add
 * the member list that a new local pack needs. */
struct succession;
MUST_USE int draft_succession(struct drafts *drafts, const struct charter_document *draft,
                              struct succession *out);

/* In draft_sign, draft_publish and draft_discard, `hash` is the hash of the draft that the
 * official saw.  They fail if the stored draft has another; NULL skips this check. */

/* Sign the draft with the keys in drafts->keys. */
MUST_USE int draft_sign(struct drafts *drafts, enum charter_kind kind, const char *hash);
MUST_USE int draft_publish(struct drafts *drafts, enum charter_kind kind, const char *hash);
MUST_USE int draft_discard(struct drafts *drafts, enum charter_kind kind, const char *hash);

/* Add the signatures from `copy`, which was signed elsewhere, to a draft or to a document that
 * accompanies one. *kind is set to the kind of that draft. */
MUST_USE int draft_merge(struct drafts *drafts, struct view copy, enum charter_kind *kind);

#endif
