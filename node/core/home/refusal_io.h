/* home/refusal_io.h: how this module's files fail with a text. */
#ifndef NODE_HOME_REFUSAL_IO_H
#define NODE_HOME_REFUSAL_IO_H

#include <stdarg.h>
#include <stdio.h>

#include "node/core/home/file_io.h"

/* Set the error text and return `st`, so that a failure is one line. */
__attribute__((format(printf, 3, 4))) static inline enum status
refuse(enum status st, char error[FILE_ERROR_CHARS], const char *format, ...)
{
    va_list args;
    va_start(args, format);
    (void)vsnprintf(error, FILE_ERROR_CHARS, format, args);
    va_end(args);
    return st;
}

#endif
