/* home/pending_io.h: the invitation that a hospital keeps, as HOME/invitation, until it is
 * admitted. */
#ifndef NODE_ENROL_PENDING_IO_H
#define NODE_ENROL_PENDING_IO_H

#include "node/core/home/file_io.h"
#include "node/core/home/invitation.h"

/* Read an invitation from a file.  `error` tells a person what is wrong. */
MUST_USE enum status invitation_read(const char *path, struct invitation *out,
                                     char error[FILE_ERROR_CHARS]);

/* STATUS_NOT_FOUND: the data directory waits for no admission. */
MUST_USE enum status pending_read(const char *home, struct invitation *out,
                                  char error[FILE_ERROR_CHARS]);
MUST_USE enum status pending_write(const char *home, const struct invitation *invitation,
                                   char error[FILE_ERROR_CHARS]);
/* The authority has decided: rename the file to HOME/invitation.ended, unless a newer
 * invitation has taken its place.  pending_read_last reads that file if none is pending. */
void pending_end(const char *home, const struct invitation *invitation);
MUST_USE enum status pending_read_last(const char *home, struct invitation *out,
                                       char error[FILE_ERROR_CHARS]);

#endif
