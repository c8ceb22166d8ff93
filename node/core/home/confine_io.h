/* home/confine_io.h: takes from a parser all that it does not need.
 *
 * The limits bind the calling thread and the processes that it starts, and cannot be undone.  A
 * refused system call fails with an error.  Filtering calls needs seccomp (Linux 3.5), and
 * hiding files needs Landlock (Linux 5.13).  What the kernel or an emulator lacks is left out,
 * and `huren doctor` reports it. */
#ifndef NODE_HOME_CONFINE_IO_H
#define NODE_HOME_CONFINE_IO_H

#include "proto/base.h"

/* From now on the thread can only compute, and write to the files that it has open. */
void confine_decoder(void);

/* What a tool may use beside its open files. */
struct confine_grant {
    const char *folder; /* a folder that the tool may read, or NULL */
    bool writes;        /* The tool may also write to `folder` and to its open files. */
    bool network;       /* The tool may open sockets, except Unix domain sockets. */
};

struct confine_tool {
    const char *program; /* PATH is searched for a name without a slash. */
    int input;           /* a descriptor that the tool may reopen through /proc, read-only */
    const int *files;    /* more descriptors that the tool may reopen */
    size_t file_count;
    struct confine_grant grant;
};

/* Confine a thread that will start the tool.  The tool can also read installed programs and
 * libraries.  If this returns false, errno says why, and the tool must not start. */
MUST_USE bool confine_tool(const struct confine_tool *tool);

#endif
