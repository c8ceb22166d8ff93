/* import/codes/codemap_io.h: reads the file of a code map. */
#ifndef NODE_IMPORT_CODES_CODEMAP_IO_H
#define NODE_IMPORT_CODES_CODEMAP_IO_H

#include "node/results/import/codes/codemap.h"

enum { CODEMAP_ERROR_CHARS = 1024 };

/* Add all rows of the file to `map`, or none.  On failure, `error` names the file and the
 * fault.  STATUS_NOT_FOUND means that there is no such file. */
MUST_USE enum status codemap_add_file(struct codemap *map, const char *path,
                                      char error[CODEMAP_ERROR_CHARS]);

#endif
