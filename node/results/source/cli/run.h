/* source/cli/run.h: one reading of a database.  run_database.c chooses the rows, run_rows.c
 * fetches them, run_batch.c publishes them, run_comparison.c finds what vanished, and
 * run_calls.c talks to the daemon.  A function that returns false has written its error. */
#ifndef NODE_SOURCE_CLI_RUN_H
#define NODE_SOURCE_CLI_RUN_H

#include "node/results/import/cli/folder.h"
#include "node/results/import/profile.h"
#include "node/results/source/cli/database_link.h"
#include "node/results/source/sighting.h"
#include "node/results/source/undated.h"

enum { RUN_CALL_BLOBS = 500, RUN_REPORT_BYTES_MAX = 32 * 1024 * 1024 };

struct run {
    /* The node's list of lost files (missing_load), or NULL if this database can restore
     * none. */
    json_t *lost_files;
    struct cli *cli;
    const struct profile *profile;
    bool scheduled, quick, all, withdraw, keep; /* the options of the command */
    bool retry; /* reports that were turned down are tried again */
    /* the run's start in Unix seconds, and the same time shifted to the hospital's time zone */
    int64_t now_s, local_s;
    /* how many corrections and withdrawals the operator approved when saving the profile */
    size_t approved;
    json_t *poll; /* the source's polling state, which is stored between runs */

    /* The rows are read once, and compared with the register of each of these networks. */
    json_t *networks;
    const char *network; /* the network that run_call addresses */

    struct folder_watch watch;
    struct database database;
    size_t keys[SQL_KEYS_MAX];      /* the column index of each of database.statement.keys */
    char uses[CSV_COLUMNS_MAX + 1]; /* the enum cell_use of each column of the query */
    /* the highest position (change column value) read so far, ignoring any beyond `horizon` */
    int64_t cursor;
    /* Positions above this one lie in the future, and do not advance `cursor`. */
    int64_t horizon;
    /* The lowest position of a report that waits for a confirmation, its patient or its date; 0
     * if there is none. */
    int64_t waiting_from;
    /* Hashes of what was read: the last 8 key bytes of each report, and the hash of each row
     * group that awaits a confirmation.  A report that was held back (compared.kept_back) is
     * listed a second time with its bits inverted. */
    uint64_t *seen;
    size_t seen_count, seen_room;
    /* The reports that are too large to read.  Only their keys and change column are filled
     * in. */
    struct rows oversized;
    /* These are sent to the daemon for the members of the same names in struct
     * source_register. */
    int64_t hold_below, aged_until_day;
    /* the number of changes held back, as when a report lost rows */
    size_t held;
    /* While this is set, a report that may replace one of an earlier day is deferred instead of
     * published (compared.earlier). */
    bool defers;
    /* the set of reports that deferred ones may replace, keyed by the last 8 bytes of their
     * keys */
    json_t *replaced;
    /* The lowest position among the reports in `replaced`, and among the deferred reports;
     * INT64_MAX if there are none. */
    int64_t replaced_from, deferred_from;

    struct undated undated;
    bool fails_for_good; /* The source will not become readable by itself. */
    size_t unchanged, published, corrected, withdrawn, waiting, refused;
    /* how many rows the patient query returned, and how many of them were usable */
    size_t patient_rows, patients;
};

/* Record that the process of a scheduled run died, unless the source is already marked as
 * broken. */
void run_note_death(struct cli *cli, const char *source);

/* Return whether the run may connect now.  A manual run always may.  A scheduled run observes
 * the pause that limits the database's load, and backs off after refused logins. */
bool run_may_connect(struct run *run);
MUST_USE bool run_database(struct run *run);

/* Check that the query still has the columns that the profile needs, and choose the key columns
 * that group its rows into reports. */
MUST_USE bool run_find_keys(struct run *run);
/* Read and publish each report that has a row in the span. */
MUST_USE bool run_read(struct run *run, struct span span);
MUST_USE bool run_patients(struct run *run);
/* Return a position (change column value) at least `seconds` before `position`, or 0 if none is
 * known. */
int64_t run_before(const struct run *run, int64_t position, int64_t seconds);
/* Return the span that a poll reads: all after the stored cursor and, if the cursor moved
 * recently, an overlap before it for late commits. */
struct span run_newest(const struct run *run);

/* Read from `read_from` to the end of `span`, and find the span's reports that the database no
 * longer has.  Withdraw them, keep them, or ask the operator. */
MUST_USE bool run_compare(struct run *run, struct span span, int64_t read_from);
/* Like run_read, but leave the counts of unchanged, waiting and refused reports as they are. */
MUST_USE bool run_read_again(struct run *run, struct span span);
/* Lower span->to, if necessary, so that the span holds about 10,000 known reports at most. */
MUST_USE bool run_slice(struct run *run, struct span *span);

/* Publish rows, which are sorted by their keys and hold only whole reports.
 * With `oversized`, refuse the report of each row as too large. */
MUST_USE bool run_batch(struct run *run, const struct rows *rows, bool oversized);

/* Direct the following run_call calls to the network at `index` in run->networks. */
void run_enter_network(struct run *run, size_t index);
/* A copy of the blob with which the daemon answered run_call.  The caller frees `bytes`. */
struct run_answer {
    void *bytes;
    size_t count;
};
/* Call the daemon about this source.  `answer` may be NULL if no blob is expected. */
MUST_USE bool run_call(struct run *run, const char *command, const struct view *blobs,
                       size_t count, struct run_answer *answer);
/* Merge `poll` into the stored state.  Returns the whole state, or NULL. */
MUST_USE json_t *run_state(struct cli *cli, const char *source, json_t *poll);
/* Return whether `st` is STATUS_OK, and print it as an error if not. */
MUST_USE bool run_check(struct run *run, enum status st);

/* Set run->lost_files if the node has lost attachments and this source delivers attachments.
 * After a new loss, reset the cursor so that all rows are read again; a scheduled run does so
 * only once the loss is two minutes old. */
void run_find_lost_files(struct run *run);
struct imported;
/* Send the daemon each attachment of the report `imported` that is listed in run->lost_files.
 */
MUST_USE bool run_repair_files(struct run *run, const struct imported *imported);

#endif
