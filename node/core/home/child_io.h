/* home/child_io.h: decodes untrusted input in a sandboxed child process (confine_io.h).
 * Whatever a damaged or hostile input does there, the parent gets only bytes or an error. */
#ifndef NODE_HOME_CHILD_IO_H
#define NODE_HOME_CHILD_IO_H

#include "proto/base.h"

struct child_work {
    /* Runs in the confined child, which has the character sets of proto/encoding/charset.h.  It
     * writes its output to `out`, and any other results to `report`. */
    enum status (*run)(void *user, FILE *out);
    void *user;
    void *report; /* `report_bytes` bytes that are copied back from the child; no pointers */
    size_t report_bytes;
    /* Unless it is NULL, this runs in the child before it is confined.  It loads what `run`
     * needs of the system, and must not parse the input. */
    enum status (*prepare)(void *user);
    unsigned cpu_s; /* The child's limit of CPU time; 0 means 60 seconds. */
};

/* Run `work` in a child process.  The caller frees *out, which ends with a zero byte that
 * *count does not include.  *out is NULL unless STATUS_OK is returned.
 *
 * STATUS_CORRUPT    the child died; the report is unchanged.
 * STATUS_TOO_BIG    the child wrote more than 2 GiB.
 * STATUS_NO_MEMORY  the child ran out of memory, or got SIGKILL, as from the OOM killer.
 * Other failures are STATUS_IO, or come from `prepare` or `run`. */
MUST_USE enum status child_run(const struct child_work *work, uint8_t **out, size_t *count);

/* ---- the steps of child_run, for forker_io.c ---- */

/* Wipe the secrets and unmap the store, which a child inherits from a command that runs without
 * a daemon. */
void child_forget_data_directory(void);

/* Confine this process, do `work`, write the answer to `fd`, and exit. */
[[noreturn]] void child_answer(const struct child_work *work, int fd);

/* Read a child's answer, and close `fd`.  The results are those of child_run, except that the
 * limit is `most` bytes with the trailer, every death of the child is STATUS_CORRUPT, and *out
 * is written only on success. */
MUST_USE enum status child_receive(const struct child_work *work, int fd, size_t most,
                                   uint8_t **out, size_t *count);

#endif
