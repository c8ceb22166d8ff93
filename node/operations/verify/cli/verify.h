/* verify/cli/verify.h: declarations shared by the source files of `huren verify`.  Functions
 * that return an int return the exit code. */
#ifndef NODE_COMMANDS_VERIFY_H
#define NODE_COMMANDS_VERIFY_H

#include "proto/base.h"

#include "node/core/commands/cli.h"
#include "node/core/commands/store_reader.h"
#include "node/exchange/evidence/evidence.h"
#include "node/oversight/audit/logfile.h"
#include "node/oversight/authority/cli/charter.h"

/* The result of a check. */
struct verified {
    enum status status;
    struct evidence_found found;
    char reason[EVIDENCE_REASON_CHARS];
};

/* The options of `huren verify`: what to trust, and what to require beyond authenticity. */
struct demands {
    /* the root given with --root; NULL means the data directory's root */
    const struct charter_document *root;
    bool standing;
    bool is_short; /* The short form is wanted. */
    uint64_t witnesses;
    /* the identifier {type, value} of the patient whom the result must belong to, or NULL */
    json_t *patient;
    const char *vkey; /* the log's public key, given with --vkey, or NULL */
    /* the path of the file with the log entry that a proof is for, or NULL */
    const char *entry;
};

/* ---- the trusted root and keys (trust.c) ---- */

struct trust {
    /* known.root is NULL if neither --root nor the data directory supplies a root. */
    struct knowledge known;
    struct charter *node; /* the data directory's charter of the network, or NULL */
    struct beside store;
    bool is_short; /* Print the short form of the answer. */
};

/* Choose the trusted root for an input of this network, and load the data directory's charter
 * of the network, if it has one.  `carries` says that the input has root documents of its own,
 * so a gap between --root and the node's roots is allowed.  Return the exit code; call
 * trust_close even on failure. */
int trust_find(struct cli *cli, const char *path, const char *network, bool carries,
               const struct demands *more, struct trust *out);
void trust_close(struct trust *trust);
/* Check that the roots of known->charter form one chain with the trusted root.  With
 * `allows_gap`, missing versions are tolerated.  Return the exit code. */
int trust_link(struct cli *cli, const char *path, const struct knowledge *known,
               bool allows_gap);
/* Print the error that no trusted root of this network is available, and return CLI_TROUBLE. */
int trust_report_no_root(struct cli *cli, const char *path, const char *network);
/* Get a log's public keys from the charter `charter`, which may be NULL.  A key given with
 * --vkey replaces them, or, if --root is given too, must be one of them.  Return the exit code.
 */
int trust_keys(struct cli *cli, const char *path, const struct charter *charter,
               const char *log, const struct demands *more, struct audit_keys *out);
/* Return the caveat for a check without a node, which must rely on the member list in
 * `charter`, as a new object {members_version, issued_at, text}. */
json_t *trust_limits(const struct charter *charter);

/* ---- answers (answer.c) ---- */

/* Print that the file is NOT VERIFIED, with the reason, and return CLI_NO. */
int verify_refuse(struct cli *cli, const char *path, const char *reason);
/* Print why a check failed.  Return CLI_NO if the file is invalid, or CLI_TROUBLE if this
 * program could not check it. */
int verify_report_failure(struct cli *cli, const char *path, const struct verified *verified);

/* Add {code, label, text} to `caveats`.  The label names what is not proven. */
void verify_add_caveat(json_t *answer, const char *code, const char *label, const char *text);
/* Copy the flags `compared` and `disputed` from `judgement` into `answer`.  Add a caveat if the
 * log is disputed, or was not compared with a node's copy. */
void verify_add_judgement(json_t *answer, const struct trust *trust,
                          const struct judgement *judgement);

/* A callback that prints the lines below an answer's headline.  The texts in `answer` are safe
 * to print. */
typedef void verify_details(struct cli *cli, const json_t *answer);
/* Add the trusted root, if any, to `answer`, and print the answer as JSON or as text.  The
 * caller has set its `headline`. */
void verify_answer(struct cli *cli, const char *path, const struct trust *trust, json_t *answer,
                   verify_details *print);
/* Build a headline from the answer's `conclusion`, and print the answer with verify_answer.
 * Return CLI_NO if its `cosigned_by` is less than `witnesses`, and otherwise CLI_YES. */
int verify_report_signed(struct cli *cli, const char *path, const struct trust *trust,
                         json_t *answer, verify_details *print, uint64_t witnesses);
/* Describe a root document as a new JSON object {network, version, fingerprint}. */
json_t *verify_describe_root(const struct charter_document *root);
/* Print what verify_describe_root made; NULL prints nothing. */
void verify_print_root(struct cli *cli, const json_t *root);

/* ---- the kinds of input ---- */

/* Print what the verified evidence of a result proves, and return the exit code. */
int verify_report_found(struct cli *cli, const char *path, const struct trust *trust,
                        struct evidence_found *found, const struct demands *more);
/* Print what the proof of a fork shows. */
int verify_report_fork(struct cli *cli, const char *path, const struct trust *trust,
                       json_t *fork);

/* Judge a claim with claim_judge.  If that finds a fork, judge again, telling it whether the
 * audit's findings in `home` have this proof: a finding's proof may come from a rewritten log,
 * and so contradict the node's copy. */
MUST_USE enum status verify_accusation(const char *home, const struct trust *trust,
                                       struct claim *claim, struct judgement *out,
                                       char reason[CLAIM_REASON_CHARS]);

/* Check a signed checkpoint, or the inclusion proof of a log entry. */
int verify_log(struct cli *cli, const char *path, const struct logfile *file,
               const struct demands *more);

/* Return whether `path` is an exported log: a folder or archive with a readable file
 * "checkpoint".  Parse that file into `out`; its bytes are freed, so views into them are
 * invalid. */
bool verify_is_export(const char *path, struct logfile *out);
/* Check an exported log as `huren audit verify` does, but record no findings. */
int verify_export(struct cli *cli, const char *path, const char *log,
                  const struct demands *more);

/* Check the evidence of a repeated examination (audit/cli/repeats.h).  The file's rule pack and
 * items are added to `policy` if it lacks them. */
int verify_repeat(struct cli *cli, const char *path, struct view file,
                  struct policy_set *policy, const struct demands *more);

/* Check a slip, the QR-code form of evidence, against the data directory's charter of the
 * slip's network. */
int verify_slip(struct cli *cli, const char *name, struct view bytes,
                const struct demands *more);

/* ---- was the result recalled? ----
 *
 * Evidence stays authentic after a correction, but nobody may rely on it then. */

/* Look up the result in the store, which may be NULL, and add `recalled` to the JSON that
 * evidence_check made:
 *   {what, by, heard_at}: the result was recalled;
 *   false: the home's copy of the log shows no recall;
 *   null: not known, because the home has no copy of that entry, or there is no home.
 * Also add `recall_as_of`: the number of entries in the copy, or null; and `counts`: false, if
 * the copy shows that the entry is an invalid correction, which never counted.
 * STATUS_NO_MEMORY; STATUS_IO: the copy needs an unreadable block. */
MUST_USE enum status verify_recall_add(struct store_txn *txn, json_t *found);

/* Print as one line whether the result was recalled, from the members that verify_recall_add
 * put into `found`. */
void verify_recall_print(struct cli *cli, const json_t *found);

#endif
