/* import/cli/importer.h: sends imported reports and unreadable records to the process that
 * owns the home.
 *
 * Reports are packed and sent in parts.  A report counts as published only once its part is
 * committed.  Records that could not be read go to the quarantine of the home; `import
 * --retry` reads them again. */
#ifndef NODE_COMMANDS_IMPORT_IMPORTER_H
#define NODE_COMMANDS_IMPORT_IMPORTER_H

#include <jansson.h>

#include "node/core/commands/caller.h"
#include "node/core/commands/cli.h"
#include "node/results/import/codes/codemap.h"
#include "node/results/import/import.h"
#include "node/results/publish/outcome.h"

/* The quarantine has messages that came by MLLP under this and the address of their sender,
 * which the code map may name. */
#define IMPORTER_LIVE "mllp:"

/* The sender of a record in quarantine, as an option of the import; NULL: it came from a file.
 */
const char *importer_sender(const char *file);

/* The zone of times that state none, in minutes east of UTC, as config.yaml of the home says;
 * that of China without a home. */
int32_t importer_zone(const char *home);

struct importer; /* importer_state.h */

struct importer_counts {
    uint32_t published, corrected, withdrawn, repeats; /* reports */
    uint32_t refilled;                                 /* reports that a restore had lost */
    uint32_t without_results; /* those of `published` that only list their tests */
    uint32_t merged;          /* merges of patients that were carried out */
    uint32_t noted;           /* patients of whom it is known now which numbers they have */
    uint32_t waiting;         /* withdrawals of reports that are not here yet; kept */
    /* Understood but not published: no identifier, held back, stale ... */
    uint32_t kept_out;
    uint32_t incomplete;  /* They are published, but a withdrawal has kept out a value. */
    uint32_t barred;      /* Erased or too old: not published either, but nobody has to act. */
    uint32_t queued;      /* They wait until their network can publish. */
    uint32_t quarantined; /* records */
    uint32_t failed;      /* reports of parts that could not be stored */
};

/* `network` may be NULL. */
MUST_USE struct importer *importer_open(struct cli *cli, const char *network);

/* Tell the code map which items the charter of the home calls sensitive.  False: an error
 * was written, and nothing may be imported.  *known is the answer that the map has now, or
 * NULL, and is the caller's; an equal answer costs no pass over the catalog. */
MUST_USE bool importer_update_sensitive(struct importer *im, struct codemap *m, json_t **known);

/* Add a report, or an unreadable record for the quarantine.  When a part is full, it is
 * sent. */
MUST_USE enum status importer_report(struct importer *im, const struct imported *n);

/* Return when the quarantined record `kept` came, in Unix seconds, or 0 if `kept` is NULL or
 * has no time. */
int64_t importer_arrived_s(const json_t *kept);
/* Whether a source's record has waited only for the identity of its patient. */
bool importer_waits_for_patient(const json_t *kept);

/* Let a report that waits count against its published version (publish/pending.h).
 * If it has none, it may get a stand-in, whose owner is n->raw (publish/stand_in.h).
 * With `is_unclear`, even equal values become doubtful.  `n` may be NULL.  importer_report and
 * importer_problem do this by themselves. */
MUST_USE enum status importer_pending(struct importer *im, const struct imported *n,
                                      bool is_unclear);
MUST_USE enum status importer_problem(struct importer *im, const struct problem *p);

/* Keep the record of a report that waits (import.h), or that somebody has to mend. */
MUST_USE enum status importer_keep(struct importer *im, const struct imported *n);

/* Tell `told` what became of each report instead of printing it, for those added from now on.
 * A report of a part that could not be stored is not told of. */
void importer_tell(struct importer *im, outcome_told *told, void *user);

/* Send the waiting reports; false if a part could not be stored. */
MUST_USE bool importer_flush(struct importer *im);

/* Call these around the files of one command.  A replaced value that one of them brings again
 * then stands only if no later file repeats its correction (publish/plan.h, enum returning). */
void importer_begin_files(struct importer *importer);
MUST_USE bool importer_end_files(struct importer *importer);

/* Drop records by their hashes. */
MUST_USE bool importer_drop(struct importer *im, json_t *hashes);

/* Call `each` with the file name and bytes of every record in quarantine, or only of those that
 * are taken up by themselves now (`due`); one page of them
 * is in memory at a time.  Records for which it returns true are dropped once all reports
 * of their page are stored.  False: an error; the records that were not dropped stay. */
typedef bool (*importer_retry_fn)(void *user, const char *file, struct view raw);
MUST_USE bool importer_retry(struct importer *im, bool due, importer_retry_fn each, void *user);

/* Make the count `quarantined` cover all records in quarantine, and not only the new ones. */
MUST_USE bool importer_count_quarantine(struct importer *im);

void importer_close(struct importer *im);

#endif
