/* export/parts_io.h: parts.json, which maps each file of an export to the SHA-256 of its
 * uncompressed content.  The same JSON object is used in memory.  Whoever writes a file sets
 * its hash to null, and only those hashes are computed again, so an update does not approve an
 * altered file. */
#ifndef NODE_EXPORT_PARTS_IO_H
#define NODE_EXPORT_PARTS_IO_H

#include <jansson.h>

#include "node/oversight/export/files_io.h"

/* Return the list of hashes for an export that is about to be written.  If parts.json does not
 * match logs.csv, as after an earlier release or an interrupted run, all files are listed anew
 * and *continues is false. */
json_t *export_parts_begin(const struct export_files *files, bool *continues);
MUST_USE enum status export_parts_write(const char *folder, json_t *parts, char *error);

/* Read parts.json.  Returns NULL if the file is missing, and an empty object if it is
 * damaged. */
json_t *export_parts_read(const char *folder);

/* Report the missing, altered and unlisted files of an export, except those in the set `told`,
 * which were reported already. */
void export_parts_check(const struct export_files *files, json_t *parts, const json_t *told);

#endif
