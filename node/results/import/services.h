/* import/services.h: the functions of this module that web pages call.  Each returns the exit
 * code of its command, and reports errors by cli_error. */
#ifndef NODE_IMPORT_SERVICES_H
#define NODE_IMPORT_SERVICES_H

#include "proto/base.h"

#include "node/results/import/codes/codemap.h"
#include "node/results/import/remap_job.h"
#include "node/results/import/totals.h"
#include "node/results/import/upload_file.h"
#include "node/results/publish/outcome.h"

struct cli;

/* Import a file, and tell the outcome of each record.  `atomic`: all or nothing.
 * Exit code 1: the file cannot be read; 2: not all of it was stored. */
int import_upload(struct cli *cli, struct view file, bool atomic, outcome_told *told,
                  void *user);
/* A page reads at most so many records of the quarantine. */
enum { IMPORT_PAGE_RECORDS = 1000 };

struct import_changes {
    struct import_totals waiting; /* what became of the records of the quarantine */
    bool has_more_waiting;        /* The worker reads the others. */
    struct remap_job job;         /* REMAP_NONE: the published reports needed nothing. */
};
/* Apply the code map to the newest published reports and the first waiting records, and leave
 * the rest to the daemon's worker.  If the wish `is_asked`, print why records still wait. */
int import_apply_changes(struct cli *cli, struct remap_wish wish, struct import_changes *out);
/* List the codes that have no item. */
int import_list_unmapped(struct cli *cli, bool only_newest);
/* Add rows of CODEMAP_CELLS cells to the code map, all or none.  `is_unmapped` says that all
 * their codes were unmapped so far; otherwise the published reports have to be compared with
 * the new rows.  Unless `seen` is NULL, it has for each row the codemap_revision that must
 * still hold, or NULL. */
int map_add(struct cli *cli, const char *const *cells, size_t rows, bool is_unmapped,
            const json_t *const *seen);
/* Map every unmapped code whose name is exactly an item's. */
int map_exact(struct cli *cli, bool only_newest, bool dry_run);
/* Add the rows of an order dictionary to the code map, and keep the table. */
int dictionary_upload(struct cli *cli, struct view file);
/* dictionary_show surveys the stored order dictionary (codes/dictionary.h), and adds "choices"
 * to the first DICTIONARY_QUESTIONS_SHOWN questions.  Unless `changed` is "", a question about
 * that name comes first. */
enum { DICTIONARY_QUESTIONS_SHOWN = 40 };
int dictionary_show(struct cli *cli, const char *changed, const json_t *sent, json_t **survey);

/* Which rows of the review (review/list.h) to show. */
struct review_query {
    const char *list;   /* "laboratory", "imaging", "order" or "tasks"; NULL for all rows */
    const char *search; /* text that a row must contain, or "" for all rows */
    size_t first, rows_max;
    bool reads_reports; /* First read some of the reports that the list lacks. */
    bool lists_catalog; /* Add `catalog`, with the items that the list's rows may get. */
};
/* Select review rows. *shown gets "rows", the index "first", the number "found" and the size of
 * each list.  It also counts the "named" and "confirmed" rows, and the "results" and
 * "confirmed_results".  It is NULL after an error. */
int review_show(struct cli *cli, const struct review_query *query, json_t **shown);
/* review_decide prints the effect of the operator's decisions, and applies them as far as
 * `mode` allows.  A decision has a row's "key", a "title" for messages, "confirm", and the
 * typed "items" unless the row was only ticked; a "fault" rejects it.  Decisions that are
 * invalid or change nothing are removed from the array. Exit code 1 means that some were
 * rejected. */
enum review_mode {
    REVIEW_PREVIEW,
    REVIEW_CONFIRM /* applies the decisions only if none changes an item */,
    REVIEW_APPLY
};
enum review_effect {
    REVIEW_SETTLED,
    REVIEW_PENDING,     /* `mode` has kept the decisions from being applied. */
    REVIEW_NEEDS_REPAIR /* They are saved, and the caller must apply them to the reports. */
};
int review_decide(struct cli *cli, json_t *decisions, const char *person, enum review_mode mode,
                  enum review_effect *effect);
/* review_write_book makes a workbook of all review rows, which the caller frees.
 * review_read_book reads the decisions from a completed workbook. */
int review_write_book(struct cli *cli, uint8_t **bytes, size_t *count);
int review_read_book(struct cli *cli, struct view file, json_t **decisions);

/* List the quarantined records with their reasons, newest first.  Unless `most` is 0, these are
 * the newest `most`, and then up to as many older ones that lack more than their patient's
 * identity.  Each then has the "total" number of records. */
int quarantine_list(struct cli *cli, size_t most);
/* List the records whose ids begin with one of `ids`, without their reasons. */
int quarantine_find(struct cli *cli, const char *const *ids, size_t count);
/* Delete the records whose ids begin with one of `ids`. */
int quarantine_drop(struct cli *cli, const char *const *ids, size_t count);
/* A file that an operator has uploaded on a page. */
struct page_upload {
    struct upload_file file;
    const char *source; /* the source whose page it was, or NULL */
    bool patients, hold;
    outcome_told *told; /* If NULL, the outcomes are printed. */
    void *user;
};
/* Import results, or a table of patients and then the reports that have waited for it. */
int import_by_hand(struct cli *cli, const struct page_upload *upload,
                   struct import_totals *totals);

#endif
