/* enrol/record_io.h: the files of the register (enrol/register_io.h). */
#ifndef NODE_ENROL_RECORD_IO_H
#define NODE_ENROL_RECORD_IO_H

#include "node/oversight/enrol/register_io.h"

/* Write the path HOME/invitations/NAME, followed by `ending`. */
MUST_USE enum status record_path(const char *home, const char *name, const char *ending,
                                 char out[FILE_PATH_CHARS_MAX], char error[ENROL_ERROR_CHARS]);

/* Create HOME/invitations if it is missing, and lock it until record_unlock. */
MUST_USE enum status record_lock(const char *home, int *lock, char error[ENROL_ERROR_CHARS]);
void record_unlock(const char *home, int lock);

/* Read one record, with the state that it has at `now_s` under the charter.
 * STATUS_NOT_FOUND: this network has no such invitation. */
MUST_USE enum status record_read(const char *home, const struct charter *charter,
                                 const char *id, int64_t now_s, struct enrol_record *out,
                                 char error[ENROL_ERROR_CHARS]);
/* Read all records of the charter's network, in no particular order.  The caller frees *out. */
MUST_USE enum status record_read_all(const char *home, const struct charter *charter,
                                     int64_t now_s, struct enrol_record **out, size_t *count,
                                     char error[ENROL_ERROR_CHARS]);
MUST_USE enum status record_write(const char *home, const struct enrol_record *record,
                                  char error[ENROL_ERROR_CHARS]);

/* Return the keyword that stands for a state in files and JSON. */
const char *record_state_word(enum enrol_state state);

#endif
