/* lookup/daemon/admission.h: stores what links a stay to the emergency visit before it.
 *
 * The rows are in SPACE_REPEATED.  A name is the patient's handle at the member, a zero byte,
 * and one of the following.  The value is the look-up's time in milliseconds.
 *
 *   'A' and the hash of a visit number: the visit's first inpatient look-up.
 *   'B', a log and an index: a decision on a report that the patient brought, in an emergency
 *   or without a visit number.
 *
 * An erasure drops all rows under the handle, also in releases that do not read them. */
#ifndef NODE_LOOKUP_DAEMON_ADMISSION_H
#define NODE_LOOKUP_DAEMON_ADMISSION_H

#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/recall/use.h"

/* Set *first_ms to the time of the visit's first inpatient look-up, which may be this one, or
 * to INT64_MAX if there is none.  The question must have a visit number. */
MUST_USE enum status admission_read(const struct lookup_run *run, struct store_txn *txn,
                                    int64_t *first_ms);
/* Store this look-up's time if it is that first one. */
MUST_USE enum status admission_write(const struct lookup_run *run, struct store_txn *txn);

/* If the look-up is an emergency's or has no visit number, note its decisions on a brought
 * result. */
MUST_USE enum status admission_note_brought(const struct lookup_run *run, struct store_txn *txn,
                                            const struct lookup_result *result);
MUST_USE enum status admission_list_brought(const struct lookup_run *run, struct store_txn *txn,
                                            struct use_spans *spans);

/* Return whether a value in SPACE_REPEATED is of such a row, and older than keep_years. */
bool admission_has_expired(const struct engine *engine, struct view value);

#endif
