/* hl7ack.h: the answer to an HL7 v2 message (INTERFACES 1.4; HL7 v2 chapter 2).  Pure. */
#ifndef PROTO_HL7ACK_H
#define PROTO_HL7ACK_H

#include "proto/view.h"

struct hl7_ack {
    const char *code; /* MSA-1: AA AE AR, or CA CE CR */
    const char *id;   /* MSH-10 of the answer */
    const char *time; /* MSH-7 */
    const char *text; /* for people; "" = none */
    /* Number in table 0357 of what is wrong, and where; 0: nothing is, so there is no ERR. */
    uint32_t error;
    const char *segment; /* "" = not known */
    uint32_t number, field;
};

enum { HL7_ACK_BYTES_MAX = 16 * 1024 };

/* Write the answer to the message whose first line is `header`, in UTF-8, with a final CR.  It
 * has the delimiters of the message and repeats its control id, version and character set;
 * fields of an unlikely length are left out.  Any text may stand in place of a header.
 * Return the length. */
size_t hl7_ack_write(struct view header, const struct hl7_ack *a,
                     uint8_t out[HL7_ACK_BYTES_MAX]);

#endif
