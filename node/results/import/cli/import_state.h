/* import/cli/import_state.h: the state of one import, which import_options.c prepares and
 * import.c carries out with the help of the other files import_*.c. */
#ifndef NODE_IMPORT_CLI_IMPORT_STATE_H
#define NODE_IMPORT_CLI_IMPORT_STATE_H

#include "node/core/home/config.h"
#include "node/results/import/cli/command.h"
#include "node/results/import/cli/importer.h"
#include "node/results/import/cli/unmapped.h"
#include "node/results/import/import.h"
#include "node/results/import/totals.h"

/* The file name that an upload has in messages and in the quarantine.  Its own name may follow
 * after a slash (import_upload_label). */
#define IMPORT_UPLOAD_NAME "HTTP"

struct import {
    struct cli *cli;
    bool polled;               /* the rows come from a database */
    struct importer *importer; /* NULL in a dry run */
    const struct import_options *options;
    bool retrying, hold, due, patients;
    bool atomic; /* Store either the whole file or nothing. */
    /* Receives the outcome of each record of an upload.  If NULL, the outcomes are printed. */
    outcome_told *told;
    void *user;
    /* If not NULL, this handler receives the reports instead of the importer. */
    const struct import_handler *reader;
    uint32_t reports, refused, uncovered, ignored, results, unmapped;
    /* with --retry, collects the parts of multi-part messages */
    struct rest *rest;
    json_t *removals; /* with --retry, the result of removed_sources_read */
    bool waits;       /* a report of the current record waits for the code map */
    /* With --unmapped, collects the unmapped codes; nothing is stored. */
    struct unmapped_list *collects;
    /* the workbook to which --unmapped writes its list, or NULL */
    const char *xlsx;
    /* --done: the folder to which imported files are moved, or NULL */
    const char *done;
    /* If not NULL, only the records of this source are retried. */
    const char *source;
    json_t *backlog; /* If not NULL, reports are only noted here, not stored or printed. */
    enum unmapped_scope scope;  /* of `collects` */
    struct folder_watch *watch; /* NULL unless a watched folder is being read */
    const char *path;           /* the file argument that is being read, or NULL */
    bool folders;
    /* The retry is automatic, so records that still wait are not reported. */
    bool quiet;
    bool has_bad_file;   /* A file was refused as a whole, or stays in its folder. */
    bool withdraws;      /* --withdraw was given */
    bool keeps_patients; /* The retry leaves a changed patient table unapplied. */
    bool needs_source;   /* A problem or a report had the cause PROBLEM_NEEDS_SOURCE. */
    bool has_separated;  /* A patient table has given its source numbers of its own. */
    /* Some documents or results of the current file were refused. */
    bool partly;
    bool unkept; /* A refused record of the current file is too large for the quarantine. */
    uint32_t kept_back; /* reports that a dry run lists as "hold" */
    uint32_t open;      /* counts imaging reports that lack facts needed by the rules */
};

const struct profile *import_profile_of(const struct import_options *options);

/* Can the file or folder be read twice, unlike a pipe? */
bool import_can_reread(const char *path);
/* Before a first import at a terminal, read the files once, and ask about results that would
 * get no recognition mark. */
bool import_backlog_is_accepted(const struct import *im, const struct import_options *options,
                                int argc, char **argv);
/* Import the files or the records in quarantine, and print the counts. */
int import_execute(struct import *im, const struct import_options *options, bool retry,
                   int argc, char **argv);
/* Import the content of one file, and return the exit code. */
int import_from_memory(struct import *im, const struct import_options *options,
                       const char *name, struct view file);

/* Import a file whose workbook, if it was one, is decoded.  Frees `bytes`. */
bool import_content(struct import *im, const struct import_options *options, const char *name,
                    uint8_t *bytes, size_t count);
/* Import messages or a table.  `more` is NULL, unless `text` is a part of a large table. */
bool import_text(struct import *im, const struct import_options *options, const char *name,
                 struct view text, struct import_more *more);
/* Before a patient table is imported for a source, give that source its own patient numbers, in
 * the stored profile and in the loaded one.  A file without any patient changes nothing. */
bool import_separate_numbers(struct import *im, const struct import_options *options,
                             const char *name, struct view table);
/* import_document flattens a vendor's XML or JSON, and imports its rows. */
bool import_is_vendor_document(const struct import_options *options, struct view file);
bool import_document(struct import *im, const struct import_options *options, const char *name,
                     struct view file);

/* Return the handler that stores or prints what a reader finds.  import_take_problem is its
 * function for problems, whose `user` is the import. */
struct import_handler import_handler_of(struct import *im);
enum status import_take_problem(void *user, const struct problem *problem);

/* Read the quarantine again and, unless im->due is set, the published reports. */
bool import_retry_all(struct import *im);
/* Read only the quarantine again. */
MUST_USE bool import_retry_waiting(struct import *im);
/* Publish silently what waits in the quarantine and can be published now. */
MUST_USE bool import_release(struct cli *cli);
/* Publish the records whose patients the import of a patient `table` has identified.  Unless
 * `source` is NULL, only its records are read.  out->quarantined counts all that still wait. */
MUST_USE bool import_release_identified(const struct import *table, const char *source,
                                        struct importer_counts *out);

void import_add_counts(struct import *im, const struct import_counts *counts);
void import_print_counts(struct cli *cli, const struct importer_counts *counts,
                         bool has_totals);
/* Print the counts, and return the exit code.  `ok`: all input was read and stored. */
int import_conclude(const struct import *im, bool ok);
/* Sum up an import that had an importer, and has ended with this exit code. */
struct import_totals import_totals_of(const struct import *im, int exit_code);

#endif
