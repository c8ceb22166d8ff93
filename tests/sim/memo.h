/* memo.h: see memo.c. */
#ifndef TESTS_SIM_MEMO_H
#define TESTS_SIM_MEMO_H

#include <stddef.h>

/* Keep the results in zeroed memory from `allocate`, which processes may share. */
void memo_keep_in(void *(*allocate)(size_t bytes));

#endif
