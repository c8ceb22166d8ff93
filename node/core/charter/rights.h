/* rights.h: what a member may ask of other members and send to them, by its roles.
 *
 * Source: DESIGN 7, 9.  Only hospitals treat patients.  So they alone get the network keys,
 * which turn a resident number into pseudonyms, they alone look up results, and they alone get
 * sealed records.  An auditor reads the exchange logs of its territory; without the network
 * keys it cannot find out which patient a question was about.  Pure. */
#ifndef NODE_CHARTER_RIGHTS_H
#define NODE_CHARTER_RIGHTS_H

#include <stdint.h>

#include "proto/charter.pb-c.h"

enum charter_right {
    RIGHT_NONE = 0,
    RIGHT_INDEX,   /* heads and entries of pub logs, cosignatures, charter documents, packs */
    RIGHT_EXCH,    /* the exchange logs of others, within its territory (territory.h) */
    RIGHT_RECORDS, /* sealed records, in `full` networks */
    RIGHT_RESULTS, /* network keys; look-ups with their receipts, recalls and releases */
    RIGHT_COUNT
};

/* Whether one of the roles of this member gives it the right.  Whether it is a member at the
 * time is another question (charter_is_member). */
bool charter_may(const Hr__MemberRow *m, enum charter_right right);

/* Whether this member (NULL: nobody) may send frames of this kind (proto/frame.h) at `at_s`,
 * answers aside.  Who left may still send what concerns its log, the corrections of its results
 * and those of results that it used; it may not look up results, and gets no entries or records
 * of others (gossip/range.h).  Exchange logs and records are read with frames of kind RANGE,
 * which need RIGHT_INDEX and the right to these. */
bool charter_may_send(const Hr__MemberRow *m, uint8_t kind, int64_t at_s);

#endif
