/* worklist/cli/docket.h: one clinic's entries, while a request or the worker handles them. */
#ifndef NODE_WORKLIST_CLI_DOCKET_H
#define NODE_WORKLIST_CLI_DOCKET_H

#include "node/results/import/cli/ingest.h"
#include "proto/base.h"

struct docket {
    struct cli *cli;
    const char *network; /* NULL: that of the pages */
    struct ingest in;
    int lock; /* lets one request at a time read and change the entries */
    int64_t now_ms;
    json_t *entries; /* the clinic's worklist entries, except the expired and withdrawn ones */
    json_t *withdrawn;
    json_t *index;   /* both of them by their kin_keys, or NULL until that is needed */
    json_t *changed; /* the entries that docket_close has to store or delete */
    size_t erased;   /* the number of reports skipped because their patient was erased */
};

/* Lock and list the entries of cli->member.  Published ones are only heads (head.h) until they
 * are loaded.  Call docket_close in either case. */
enum status docket_open(struct docket *docket, struct cli *cli, const char *network);

/* Turn the heads among `entries` into whole entries. */
enum status docket_load(struct docket *docket, const json_t *entries);

/* Append the entries that have a key in common with `entry` (kin.h).  Those that
 * may be its report are loaded. */
enum status docket_neighbours(struct docket *docket, const json_t *entry, json_t *others,
                              json_t *withdrawn);

/* Load at once what docket_neighbours would load for each of `entries`. */
enum status docket_load_relatives(struct docket *docket, const json_t *entries);

/* Add new entries to the list.  They are stored once they are touched. */
void docket_add(struct docket *docket, json_t *entries);

/* Have the entry stored or deleted when the docket closes. */
void docket_touch(struct docket *docket, json_t *entry, bool is_deleted);

/* Store at once that the first versions among `entries` are about to be sent.  If the node dies
 * before their outcomes are stored, the next docket_open takes these from the log. */
enum status docket_note_attempt(struct docket *docket, json_t *entries);

/* Send the reports that wait in the importer, so that their entries get their outcomes. */
enum status docket_flush(struct docket *docket);

/* Store the changed entries if `st` is STATUS_OK, free the docket, and return the exit code.
 * For STATUS_REFUSED, the caller has already printed a message. */
int docket_close(struct docket *docket, enum status st);

/* Send the entry's report as its members say.  When the importer is flushed, the entry gets the
 * outcome.  With `follows`, the report may take the place of a withdrawn one. */
enum status docket_send(struct docket *docket, json_t *entry, bool follows);

/* Send a copy of a published entry in the form in which it was published, so that it corrects
 * nothing.  The copy gets the outcome. */
enum status docket_send_again(struct docket *docket, json_t *version);

/* Resend a published entry if a restore has lost its current version.  That may be the same
 * report, which the node had published again to mark a dispute.  Else nothing changes. */
enum status docket_refill(struct docket *docket, json_t *entry);

/* Resend, once, an entry that a release up to 0.17.0 has published, which gave all rows the
 * time point of the first and joined their texts (publish/planner/pooled.c). */
enum status docket_unpool(struct docket *docket, json_t *entry);

/* Tell other hospitals not to rely on the published version of this corrected draft. */
enum status docket_announce(struct docket *docket, json_t *entry);

#endif
