/* enrol/reply.h: what the authority answers the holder of an invitation.
 *
 * The format is in proto/FORMATS.md.  Pure. */
#ifndef NODE_ENROL_REPLY_H
#define NODE_ENROL_REPLY_H

#include "proto/base.h"

enum {
    REPLY_NOTE_CHARS = 512,
    REPLY_DOCUMENTS_MAX = 64,
    REPLY_BYTES_MAX = 15 * 1024 * 1024 /* small enough for a session's send queue */
};

enum reply_state {
    REPLY_UNUSED,  /* the invitation awaits its request */
    REPLY_WAITING, /* the request waits for the officials' approval or publication */
    REPLY_ADMITTED,
    /* `huren join` treats the states below as final. */
    REPLY_USED, /* another request has used the invitation */
    REPLY_EXPIRED,
    REPLY_REFUSED,
    REPLY_WITHDRAWN,
    REPLY_REPLACED,
    REPLY_INVALID,
    REPLY_STATES
};

struct reply {
    enum reply_state state;
    char note[REPLY_NOTE_CHARS]; /* the official's reason for a refusal; printable */
    /* Only with REPLY_ADMITTED: the charter documents in force, except a large quality
     * document, and the earlier roots. */
    size_t document_count;
    struct view documents[REPLY_DOCUMENTS_MAX];
};

/* Return the keyword that stands for a state on the wire and in JSON. */
const char *reply_word(enum reply_state state);

void reply_write(const struct reply *reply, FILE *out);
/* Parse a reply.  Its documents point into `bytes`, and are not verified.  Fails with
 * STATUS_UNSUPPORTED, STATUS_NEWER or STATUS_MALFORMED. */
MUST_USE enum status reply_decode(struct view bytes, struct reply *out);

#endif
