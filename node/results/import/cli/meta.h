/* import/cli/meta.h: builds the JSON object for each report of the call "publish". */
#ifndef NODE_IMPORT_CLI_META_H
#define NODE_IMPORT_CLI_META_H

#include "node/results/import/cli/importer.h"

/* `attached` counts the bytes of attachments that follow the report in its blob. */
json_t *meta_of_report(const struct importer *im, const struct imported *imported,
                       size_t attached);

/* Build the JSON object for a report that waits.  The arguments are as for importer_pending. */
json_t *meta_of_pending(const struct importer *im, const struct imported *imported,
                        bool is_unclear);

#endif
