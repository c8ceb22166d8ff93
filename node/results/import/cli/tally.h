/* import/cli/tally.h: counts the reports of files and messages whose sender has a profile.  A
 * database counts its own (run_batch.c).  A count that is lost never fails an import. */
#ifndef NODE_IMPORT_CLI_TALLY_H
#define NODE_IMPORT_CLI_TALLY_H

#include "node/core/commands/caller.h"
#include "node/results/import/import.h"
#include "node/results/source/state.h"

/* Counts that wait to be sent to the daemon.  Initialize it with zeros, `home` and `member`. */
struct tally {
    const char *member; /* the hosted clinic that imports, or "" */
    const char *home;
    struct tally_line *lines;
    size_t count, room;
    bool has_looked; /* The profiles file has already been checked for changes. */
};

/* The names that the source of a record may have.  The first one with a profile counts. */
struct source_names {
    struct view at[3];
    size_t count;
};
struct source_names tally_names(const char *sender, struct view raw);

/* Count a report.  Return a handle for tally_outcome, which is valid until tally_send, or 0 if
 * no outcome is needed. */
size_t tally_report(struct tally *tally, const char *sender, const struct imported *imported);
void tally_outcome(struct tally *tally, size_t number, enum report_fate fate);

/* tally_problem counts a refused record. tally_forget undoes that once the record yields
 * reports.  If `sender` is NULL or has no profile, the message's header names the source. */
void tally_problem(struct tally *tally, const char *sender, const struct problem *problem);
void tally_forget(struct tally *tally, const char *sender, struct view raw);

/* Send the counts, unless `caller` is NULL, and empty the tally. */
void tally_send(struct tally *tally, struct caller *caller, const char *network);

#endif
