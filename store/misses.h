/* misses.h: counts failed reads of archived blocks and damaged rows.  Check the counts after
 * running a request, so that a helper which takes a failed read for "no" cannot silently
 * shorten the answer. */
#ifndef STORE_MISSES_H
#define STORE_MISSES_H

#include <limits.h>
#include <stdint.h>

enum { STORE_MISS_CHARS = 768 };

void store_miss_record(const char *path);
/* The number of failed reads of blocks in the calling thread. */
uint64_t store_miss_count(void);
/* Copy the path of the block that this process last failed to read.  Returns false if there is
 * none or it was taken before, but fills `path` even then. */
bool store_miss_take(char path[PATH_MAX]);
/* Like store_miss_take, but write a message for the user that names the block. */
bool store_miss_text(char out[STORE_MISS_CHARS]);

void store_damage_record(void);
/* How often txn_heed has recorded damage in the calling thread. */
uint64_t store_damage_count(void);

#endif
