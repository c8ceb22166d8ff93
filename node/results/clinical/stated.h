/* clinical/stated.h: compares two fields of results.  An empty field is not stated, so it
 * neither differs from another nor agrees with it.  Pure. */
#ifndef NODE_CLINICAL_STATED_H
#define NODE_CLINICAL_STATED_H

#include <string.h>

static inline bool
stated_differently(const char *a, const char *b)
{
    return a[0] != '\0' && b[0] != '\0' && strcmp(a, b) != 0;
}

static inline bool
stated_alike(const char *a, const char *b)
{
    return a[0] != '\0' && strcmp(a, b) == 0;
}

#endif
