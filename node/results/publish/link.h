/* publish/link.h: protects the link to a report's images (`link` of hr.Report).  Anybody who
 * has the link can see the images, so inside the record it is encrypted a second time, under
 * the patient's key.  Evidence files and slips reveal only the report; the link is decrypted in
 * a look-up of the patient, and by the hospital itself.  Pure. */
#ifndef NODE_PUBLISH_LINK_H
#define NODE_PUBLISH_LINK_H

#include "crypto/record.h"
#include "proto/pbcheck.h"
#include "proto/report.pb-c.h"

/* The key, network and issuer under which a link is encrypted. */
struct link_place {
    const uint8_t *record_key; /* the patient's key, even if the report is restricted */
    const char *network, *institution;
};

enum { LINK_SEALED_MAX = RECORD_OVERHEAD_BYTES + LINK_CHARS_MAX + 512 };

/* Replace report->link by its encrypted form, report->sealed_link.  That points into `room`,
 * which must have LINK_SEALED_MAX bytes. */
MUST_USE enum status link_seal(const struct link_place *place, Hr__Report *report,
                               uint8_t *room);

/* Decrypt report->sealed_link into report->link, which is allocated in `memory`.  On failure,
 * report->link is
 * "". */
void link_open(const struct link_place *place, struct pb_arena *memory, Hr__Report *report);

#endif
