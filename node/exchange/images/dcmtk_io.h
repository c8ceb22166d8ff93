/* images/dcmtk_io.h: runs the command-line programs of the DICOM toolkit dcmtk in a sandbox. */
#ifndef NODE_IMAGES_DCMTK_IO_H
#define NODE_IMAGES_DCMTK_IO_H

#include "node/core/home/confine_io.h"
#include "proto/base.h"

enum { DCMTK_FILES_MAX = 16, DCMTK_ABSENT = -1 };

/* A command line, which is run without a shell.  Initialize it to {0}. */
struct dcmtk_command {
    char **argv;
    size_t count, room;
    bool failed;
    /* True if the attributes of dictionary_io.h suffice for the program. */
    bool short_dictionary;
    /* What the program may do in the sandbox besides reading the files passed to it. */
    struct confine_grant grant;
};

/* Add one argument. */
__attribute__((format(printf, 2, 3))) void dcmtk_add(struct dcmtk_command *command,
                                                     const char *format, ...);
/* Split `literal` at its spaces, and add each word as an argument. */
void dcmtk_add_words(struct dcmtk_command *command, const char *literal);
void dcmtk_free(struct dcmtk_command *command);

struct dcmtk_output {
    size_t most;    /* the most bytes of output to keep; the rest is discarded */
    bool log;       /* true to capture standard error as well as standard output */
    uint8_t *bytes; /* the output, followed by a zero byte; the caller frees it */
    size_t count;
};

/* Run the command and free it.  Paths for the descriptors `fds`, which may be unlinked files,
 * become its last arguments.  `out` may be NULL.  Returns the exit code, 1 if a signal ended
 * the program, or DCMTK_ABSENT if it did not start. */
int dcmtk_run(struct dcmtk_command *command, const int fds[], size_t fd_count,
              struct dcmtk_output *out);

/* Choose what dcmtk_run does in this thread when a program cannot start for lack of memory, or
 * dies of SIGKILL, which says nothing about its files.  By default it ends this process
 * (proto/memory.h).  With a `flag` it sets *flag instead, and the caller must discard the
 * results.  NULL restores the default. */
void dcmtk_note_shortage(bool *flag);

/* Return the data sets of the files in `folder` (which may be NULL) and of `fds`, in the format
 * of dicom_from_dump.  Returns NULL if dcmdump does not start or prints too much. */
json_t *dcmtk_read(const char *folder, const int fds[], size_t fd_count);
json_t *dcmtk_read_one(int fd);

#endif
