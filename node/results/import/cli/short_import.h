/* import/cli/short_import.h: the short form of huren import (commands/short_form.h).  It only
 * counts the reports that were published or unchanged without a remark.  Every other line of
 * the full text follows the verdict. */
#ifndef NODE_IMPORT_CLI_SHORT_IMPORT_H
#define NODE_IMPORT_CLI_SHORT_IMPORT_H

#include "node/core/commands/short_form.h"
#include "node/results/import/cli/import_state.h"
#include "node/results/import/cli/importer.h"

/* Run import_execute, which must have an importer, and print its short form. */
int short_import_execute(struct import *im, const struct import_options *options, bool retry,
                         int argc, char **argv);

#endif
