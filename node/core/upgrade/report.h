/* report.h: a report as version 1 would have sealed and named it.  Pure. */
#ifndef NODE_UPGRADE_REPORT_H
#define NODE_UPGRADE_REPORT_H

#include "proto/base.h"
#include "proto/report.h"

/* Copy a table's report as releases up to 0.17.0 read it: all rows have the title and the
 * report time of the first.  Returns NULL if the arena is full. */
const Hr__Report *report_version17(struct report_arena *arena, const Hr__Report *report);

/* Copy a report without the fields that version 2 lacked, such as specimen details, the
 * organism and the time of sending.  Returns NULL if the arena is full. */
const Hr__Report *report_version2(struct report_arena *arena, const Hr__Report *report);

/* A copy without the fields that version 1 did not know: packed, it has the bytes that version
 * 1 made of the same message.  It lives in the arena.  NULL: the arena is full. */
const Hr__Report *report_version1(struct report_arena *arena, const Hr__Report *report);

/* Compute a report's handle as version 1 did: from its kind, sender and number, regardless of
 * the patient and the day. */
void report_handle1(const uint8_t ledger_key[KEY_BYTES], const Hr__Report *report,
                    uint8_t out[TOKEN_BYTES]);

#endif
