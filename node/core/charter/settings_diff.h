/* charter/settings_diff.h: names and carries over the settings in which two policy documents
 * differ.  Pure. */
#ifndef NODE_CHARTER_SETTINGS_DIFF_H
#define NODE_CHARTER_SETTINGS_DIFF_H

#include "proto/base.h"
#include "proto/charter.pb-c.h"

/* List the settings that differ between `before` and `after`, as in "copy_days (31 → 7),
 * prices".  Either may be NULL, which means the defaults.  Return whether they differ only in
 * the rules of access. */
bool settings_diff(const Hr__NetworkSettings *before, const Hr__NetworkSettings *after,
                   char *out, size_t cap);

/* Copy from `source` to `to` each setting that differs between `before` and `after`.  Settings
 * that are only valid together are copied together.  `to` borrows the memory of `source`. */
void settings_merge(Hr__NetworkSettings *to, const Hr__NetworkSettings *before,
                    const Hr__NetworkSettings *after, const Hr__NetworkSettings *source);

/* Switch a network to replication by digests.  Because such a network is large, also set a
 * longer checkpoint interval unless one is set. */
void settings_use_digests(Hr__NetworkSettings *settings);

#endif
