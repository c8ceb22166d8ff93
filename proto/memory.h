/* memory.h: an allocation succeeds, or it ends the process.
 *
 * Without memory, the process writes one line to standard error and exits with code 2, and the
 * service starts it again.  A node acknowledges nothing before its commit, so this is a crash
 * like any other.  jansson allocates in the same way in every program that links this file.
 *
 * The caller must compare a size that comes from outside with its limit first; otherwise one
 * input could stop a daemon again and again (RELIABILITY F7).  free() releases the memory. */
#ifndef PROTO_MEMORY_H
#define PROTO_MEMORY_H

#include <stddef.h>

#define NEW_MEMORY __attribute__((warn_unused_result, returns_nonnull))

/* These behave like their namesakes in libc, but never return NULL, not even for 0 bytes. */
NEW_MEMORY void *xmalloc(size_t bytes);
NEW_MEMORY void *xcalloc(size_t count, size_t bytes);
NEW_MEMORY void *xrealloc(void *memory, size_t bytes);
NEW_MEMORY char *xstrdup(const char *text);
NEW_MEMORY char *xstrndup(const char *text, size_t count);

/* Copy `count` bytes, and add a zero byte.  `bytes` may be NULL when `count` is 0. */
NEW_MEMORY void *xmemdup(const void *bytes, size_t count);

/* End the process because memory is lacking, as the functions above do. */
[[noreturn]] void memory_exhausted(void);

#endif
