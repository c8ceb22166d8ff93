/* authority/cli/propose.h: the changes that become a draft (authority/cli/draft.h).
 *
 * Each function returns an exit code, and reports errors by cli_error. */
#ifndef NODE_AUTHORITY_CLI_PROPOSE_H
#define NODE_AUTHORITY_CLI_PROPOSE_H

#include "node/core/charter/key.h"
#include "node/oversight/authority/cli/draft.h"
#include "node/oversight/authority/cli/item_list.h"
#include "node/oversight/authority/cli/quality.h"

/* Admit the approved hospitals that enrol_approved_table lists. */
MUST_USE int propose_admission(struct drafts *drafts);

/* Let members, named by code or name, leave today.  Suitable hospitals, if there are any,
 * replace them as witnesses. */
MUST_USE int propose_removal(struct drafts *drafts, const char *const *members, size_t count);
/* Accept `log`, which a member began after a restore or a fork, by adding it to that member's
 * linked logs. */
MUST_USE int propose_link(struct drafts *drafts, const char *log);

/* Change a member, which is named by its code or name, or add a hosted one. */
MUST_USE int propose_edit(struct drafts *drafts, const char *member,
                          const struct member_edit *edit);
/* Suspend the member with this code, order it to rectify, or list it again.  The change applies
 * from today, under each rule pack that lists the member. */
MUST_USE int propose_listing(struct drafts *drafts, const char *member,
                             struct govern_listing listing);
/* Like propose_listing, but `given` may be the member's code or its name. */
MUST_USE int propose_listing_of(struct drafts *drafts, const char *given,
                                struct govern_listing listing);
/* Make exactly these members the witnesses. */
MUST_USE int propose_witnesses(struct drafts *drafts, const char *const *members, size_t count);
/* Apply a workbook or CSV file to the member list.  Members and cells that the file omits stay
 * unchanged.  `means` has answers about its texts, each of the form TEXT=ANSWER. */
MUST_USE int propose_member_table(struct drafts *drafts, const char *path,
                                  const struct cli_values *means);
/* Set *out to a JSON array with the names of the logs that members began after a restore, and
 * that are not linked yet. */
MUST_USE int link_requests(struct drafts *drafts, json_t **out);

/* A change of officials. joining[i] takes over the roles of leaving[i], or gets all roles if
 * there is no leaving[i]. */
struct signer_proposal {
    const char *const *leaving;
    const struct charter_public_key *joining;
    size_t leaving_count, joining_count;
    /* the number of signatures needed; NULL keeps the present thresholds */
    const char *threshold;
};
MUST_USE int propose_signers(struct drafts *drafts, const struct signer_proposal *proposal);

/* Add the table of a quality round to the draft of the quality document. *drafted is false if
 * the table held nothing new. */
MUST_USE int propose_quality(struct drafts *drafts, const struct quality_table *table,
                             bool *drafted);

struct item_proposal {
    struct item_list_options list;
    const char *pack; /* the ID of the rule pack; NULL lets list_pack_find choose */
    /* one of item_start_names, for a local list without a table; or NULL */
    const char *start;
    /* a local list's division code and mark; either may be NULL */
    const char *territory, *mark;
    /* the day on which the list takes effect; NULL means in a week */
    const char *from;
    /* The hospitals have had the list for 48 hours, so it takes effect at once. */
    bool announced;
    const char *new_items; /* the number of new items that the official has confirmed */
    /* Only for a web page: the official's answers so far, and the review that receives the
     * preview. */
    const struct review_answer *answers;
    size_t answer_count;
    struct review *review;
};
/* Replace the item list of a rule pack, or the clinical table if the file is one. */
MUST_USE int propose_items(struct drafts *drafts, const struct item_proposal *proposal);

/* What a look-up must state (access/basis.h).  A proposal replaces all three settings. */
struct access_proposal {
    struct cli_values bases; /* the accepted legal bases; an empty list accepts all */
    bool basis_required, user_required;
};
MUST_USE int propose_access(struct drafts *drafts, const struct access_proposal *proposal);

/* Draft a document again with the same content and a new period of validity.  If `valid_days`
 * is NULL, the period is as long as before.  For the member list, `new_epoch` also begins a new
 * network key. */
MUST_USE int propose_renewal(struct drafts *drafts, enum charter_kind kind,
                             const char *valid_days, bool new_epoch);

/* Read the institution code from this data directory's configuration. */
MUST_USE int own_institution(struct cli *cli, char out[INSTITUTION_CHARS_MAX + 1]);

/* Convert a status from enrol/register_io.h to an exit code, and report `error` if it is a
 * failure. */
MUST_USE int enrol_code(struct cli *cli, enum status st, const char *error);

#endif
