/* import/cli/removed_sources.h: keeps a retry from publishing the quarantined records of a
 * removed source.  Only that source's profile could tell whether they are void or
 * confidential. */
#ifndef NODE_IMPORT_CLI_REMOVED_SOURCES_H
#define NODE_IMPORT_CLI_REMOVED_SOURCES_H

#include <jansson.h>

#include "node/core/commands/caller.h"
#include "node/results/import/import.h"

enum { REMOVED_REASON_CHARS = 500 };

/* Return an object that maps each removed source's name to the time of its removal, or NULL
 * after printing an error. */
json_t *removed_sources_read(struct cli *cli, struct caller *caller);

/* Was the record's source removed after options->arrived_s?  Then `reason` says what to do. */
bool removed_source_holds(const char *home, json_t *removals,
                          const struct import_options *options, struct view raw,
                          char reason[REMOVED_REASON_CHARS]);

#endif
