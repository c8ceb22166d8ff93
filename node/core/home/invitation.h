/* home/invitation.h: the invitation, the request that answers it, and their fingerprint.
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
    /* the authority's address; "" if requests travel as files */
    char address[ADDRESS_CHARS_MAX + 1];
    uint8_t session[KEY_BYTES]; /* the authority's public session key */
    struct hash root;           /* the hash of the root document in force */
    int64_t expires_s;
    uint8_t secret[KEY_BYTES];
};

/* Write the text of the invitation file (by convention CODE.invitation), terminated by a zero
 * byte.  Returns its length. */
size_t invitation_encode(const struct invitation *invitation, char out[INVITATION_BYTES_MAX]);

/* Read an invitation.  Comments, a byte order mark and CR LF are ignored.
 * STATUS_UNSUPPORTED, STATUS_NEWER: it is another kind of file, or of a later version.
 * STATUS_MALFORMED, STATUS_BAD_PROOF: it was altered. */
MUST_USE enum status invitation_decode(struct view file, struct invitation *out);

/* Derive the static key that the invitation's holder uses in a session with the authority.  It
 * depends on every field, so an altered invitation gives an unknown key. */
void invitation_key(const struct invitation *invitation, struct dh_key *out);
/* The ID of the invitation that has this key. */
void invitation_id(const uint8_t public_key[KEY_BYTES], char out[INVITATION_ID_CHARS + 1]);

/* A join file, and the proof that the holder of an invitation sent it. */
struct request {
    char id[INVITATION_ID_CHARS + 1];
    uint8_t proof[HASH_BYTES];
    struct view join;
};

/* Write the request for a join file of at most JOINFILE_BYTES_MAX.  Returns its length. */
size_t request_encode(const struct invitation *invitation, struct view join,
                      uint8_t out[REQUEST_BYTES_MAX]);
/* Split a request; out->join points into it, and is not checked.
 * STATUS_UNSUPPORTED, STATUS_NEWER, STATUS_MALFORMED, STATUS_TOO_BIG. */
MUST_USE enum status request_decode(struct view file, struct request *out);
bool request_is_proved(const struct request *request, const struct invitation *invitation);

/* Compute a 20-digit fingerprint of the invitation (including its root hash) and the join
 * file. */
void fingerprint_make(const struct invitation *invitation, struct view join,
                      char out[FINGERPRINT_CHARS + 1]);
/* Whether `heard` is the whole fingerprint or its last group.  Blanks and hyphens are ignored.
 */
bool fingerprint_matches(const char *fingerprint, const char *heard);

#endif
