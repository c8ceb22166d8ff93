/* authority/cli/draft_file.h: the locked folder of drafts, and the files that draft.h
 * describes. */
#ifndef NODE_AUTHORITY_CLI_DRAFT_FILE_H
#define NODE_AUTHORITY_CLI_DRAFT_FILE_H

#include "node/oversight/authority/cli/draft.h"

struct draft {
    enum charter_kind kind;
    /* The file only reserves a version number for the member list (reserve_members in
     * draft.c). */
    bool is_reservation;
    uint64_t base_version, version; /* `version` is 0 if there is no file */
    char base_hash[GOVERN_HASH_CHARS];
    struct charter_opened opened; /* the drafted document; `bytes` is NULL if there is none */
};

/* Read the draft file that out->kind or out->is_reservation selects.  A missing file is not an
 * error.  After this function and each draft_load function, free out->opened even on
 * failure. */
MUST_USE int draft_file_read(struct drafts *drafts, struct draft *out);
MUST_USE int draft_load(struct drafts *drafts, enum charter_kind kind, struct draft *out);
/* Load a draft.  Fails if there is none, or if `hash` is not NULL and differs from the draft's
 * hash. */
MUST_USE int draft_load_seen(struct drafts *drafts, enum charter_kind kind, const char *hash,
                             struct draft *out);
/* Like draft_load_seen, but also fail if the draft is not based on the version in force. */
MUST_USE int draft_load_current(struct drafts *drafts, enum charter_kind kind, const char *hash,
                                struct draft *out);
MUST_USE int draft_store(struct drafts *drafts, const struct draft *draft, struct view file);

bool draft_exists(const struct drafts *drafts, const struct draft *draft);
bool draft_is_outdated(const struct drafts *drafts, const struct draft *draft);
MUST_USE int draft_refuse_outdated(struct drafts *drafts, const struct draft *draft);
void draft_hash_text(const struct charter_document *document, char out[GOVERN_HASH_CHARS]);

#endif
