/* engine/intake.h: prepares a large quality document for its adoption, one slice in each
 * iteration of the event loop (charter/intake.h). */
#ifndef NODE_ENGINE_INTAKE_H
#define NODE_ENGINE_INTAKE_H

#include "node/core/charter/intake.h"
#include "node/core/engine/core.h"

/* The callback of engine_intake, which must free `prepared`.  If the preparation failed,
 * `prepared` is NULL; adopt the document the ordinary way then, which reports the fault.
 * `closing` means that the engine is closing and takes no more jobs. */
typedef void engine_intake_done(void *ctx, struct charter_intake *prepared, bool closing);

/* Start preparing a document, if this is a daemon, the document is a large quality document,
 * and the charter would accept its note.  Otherwise return false and never call `done`.  The
 * note and the rows must outlive the prepared document. */
MUST_USE bool engine_intake(struct engine *engine, struct view note, const struct view *rows,
                            size_t row_count, engine_intake_done *done, void *ctx);
bool engine_intake_is_running(const struct engine *engine);

#endif
