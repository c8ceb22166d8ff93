/* import/attachments.h: attaches the files in a message or table row to its report.  Pure. */
#ifndef NODE_IMPORT_ATTACHMENTS_H
#define NODE_IMPORT_ATTACHMENTS_H

#include "node/results/import/hl7.h"

/* The reader of a database puts this text in place of files that it does not fetch. */
#define ATTACHMENTS_TOO_LARGE "huren:too-large"

/* Keep an encoded file.  If it cannot be kept, a warning says why. */
void attachments_take(struct import_run *run, struct draft *draft, struct place at,
                      struct view text);
/* Attach the files of the OBX segment `at`, and return the index of the last segment that they
 * occupy.  If a file came as text or in pieces, `observation` is rewritten to name only the
 * file's type. */
uint32_t attachments_take_observation(struct message *message, struct draft *draft, uint32_t at,
                                      struct observation *observation);
/* Keep the files that the reader of a document added to its message. */
void attachments_take_document(struct message *message, struct draft *draft);
/* Leave the files of an open report out, because they may show something restricted. */
void attachments_withhold(struct import_run *run, struct draft *draft);

#endif
