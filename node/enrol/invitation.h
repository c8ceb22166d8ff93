/* enrol/invitation.h: the invitation, the request that answers it, and their fingerprint.
 *
 * The formats are in proto/FORMATS.md.  Pure. */
#ifndef NODE_ENROL_INVITATION_H
#define NODE_ENROL_INVITATION_H

#include "crypto/joinfile.h"
#include "crypto/tlog/tree.h"

enum {
    INVITATION_BYTES_MAX = 4096,
    INVITATION_VALID_S = 7 * 86400,
    INVITATION_ID_CHARS = 24,
    REQUEST_BYTES_MAX = JOINFILE_BYTES_MAX + 256,
    FINGERPRINT_CHARS = 5 * 5 - 1 /* five groups of four digits */
};

struct invitation {
    char network[NETWORK_CHARS_MAX + 1];
    char institution[INSTITUTION_CHARS_MAX + 1], name[JOINFILE_NAME_BYTES_MAX + 1];
    char authority[INSTITUTION_CHARS_MAX + 1];
    char address[ADDRESS_CHARS_MAX + 1]; /* of the authority; "": requests travel as files */
    uint8_t session[KEY_BYTES];          /* the authority's public session key */
    struct hash root;                    /* of the root document in force */
    int64_t expires_s;
    uint8_t secret[KEY_BYTES];
};

/* Write the file for the hospital, by convention CODE.invitation, with a zero byte.  Returns
 * its length. */
size_t invitation_encode(const struct invitation *v, char out[INVITATION_BYTES_MAX]);

#endif
