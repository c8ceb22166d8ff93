/* import/cli/published_codes.h: finds the unmapped codes of the published reports. */
#ifndef NODE_IMPORT_CLI_PUBLISHED_CODES_H
#define NODE_IMPORT_CLI_PUBLISHED_CODES_H

#include "node/results/import/cli/importer.h"
#include "node/results/import/cli/unmapped.h"

/* Add the unmapped codes of the published reports to `list`.  Return false after printing an
 * error. */
MUST_USE bool published_list_unmapped(struct importer *im, const struct import_options *options,
                                      enum unmapped_scope scope, struct unmapped_list *list);

#endif
