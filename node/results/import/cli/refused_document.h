/* import/cli/refused_document.h: the reports of a document that waits in the quarantine. */
#ifndef NODE_IMPORT_CLI_REFUSED_DOCUMENT_H
#define NODE_IMPORT_CLI_REFUSED_DOCUMENT_H

#include "node/results/import/cli/importer.h"

/* Call importer_pending for each refused report that is legible. */
MUST_USE enum status refused_document_announce(struct importer *im,
                                               const struct import_options *import_options,
                                               struct view document);

#endif
