/* import/cli/ingest.h: imports in a long-running process (MLLP, FHIR, uploads, pages).
 *
 * The process reads the catalog, the code map and config.yaml once, and again only when a file
 * changes.  An import keeps the tables with which it began, even if another request loads newer
 * ones while it waits for the daemon.  No import begins while the code map or the profiles
 * cannot be read, because they may have just made a test sensitive. */
#ifndef NODE_IMPORT_CLI_INGEST_H
#define NODE_IMPORT_CLI_INGEST_H

#include "node/core/home/config.h"
#include "node/results/import/cli/importer.h"

enum ingest_mode {
    /* For a caller that reads the error: a broken config.yaml fails the import too, and the
     * daemon is asked each time which items are sensitive. */
    INGEST_REQUEST,
    /* For a stream of messages: the last good config.yaml stays in force, as in the daemon,
     * which is asked at most once a second. */
    INGEST_STREAM
};

struct ingest {
    struct importer *importer; /* NULL if ingest_begin failed */
    /* After a failure, these have the last good tables, if any, for answering the sender. */
    struct import_options options;
    struct ingest_tables *tables;
};

/* Load the tables if a file has changed or the last attempt failed.  Return false after
 * printing an error if a file is broken. */
MUST_USE bool ingest_load(struct cli *cli);

/* Prepare an importer and its options.  Return false after printing an error.  Call ingest_end
 * in either case. */
MUST_USE bool ingest_begin(struct ingest *in, struct cli *cli, enum ingest_mode mode);
void ingest_end(struct ingest *in);

#endif
