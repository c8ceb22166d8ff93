/* lookup/daemon/stated.h: what a caller states of a look-up or an outcome besides the patient:
 * the encounter, the purpose, who asks.  An entry gets codes and salted hashes of it; the texts
 * stay in the home (node/core/logs/kept.h). */
#ifndef NODE_ENGINE_STATED_H
#define NODE_ENGINE_STATED_H

#include "node/core/engine/core.h"
#include "node/core/logs/kept.h"

enum { SPELLING_STATED, SPELLING_FOLDED, STATED_SPELLINGS };

struct stated {
    /* As given; they belong to the arguments of the call.  "": not stated. */
    const char *encounter, *order, *person;
    const char *department;
    const char *member;                /* the hosted member that acts, or "" */
    const char *token;                 /* id of the access token; "" at the command line */
    uint32_t purpose, title, informed; /* the numbers of log.proto; 0: not stated */
    uint8_t hashes[KEPT_PERSON + 1][SHORT_HASH_BYTES]; /* by enum kept_what */
    /* The hashes of the visit's number as it was stated, and folded (logs/visit_number.h).  A
     * row that names a visit stands under the second, or under the first if an older release
     * wrote it. */
    uint8_t spellings[STATED_SPELLINGS][SHORT_HASH_BYTES];
};

/* Read it from the arguments of a call.  False: one cannot be, and the sink was told which. */
bool engine_stated(struct network *n, const json_t *args, struct stated *out,
                   struct call_sink *sink);

/* Name the person afterwards.  `person` must live as long as `s`. */
void stated_set_person(struct network *n, struct stated *s, const char *person);

/* Opened.why of log.proto. */
enum {
    OPENED_SAMPLE = 1,
    OPENED_PATIENT = 2,
    OPENED_IMAGES = 3,    /* of others */
    OPENED_IMAGES_TO = 4, /* ours, to others */
    OPENED_IMAGE_KEPT = 5,
    OPENED_IMAGES_COPIED = 6, /* ours, by others */
    OPENED_REVIEWED = 7,      /* an emergency access */
    OPENED_OPTED_OUT = 8,     /* a patient, whom only the kept texts name */
    OPENED_OPTED_IN = 9,
    OPENED_ERASURE_PREVIEW = 10,
    OPENED_HOLDERS = 11,      /* a clerk saw which hospitals hold results of a patient */
    OPENED_IMAGES_SHOWN = 12, /* an image was delivered; `what` is as in OPENED_IMAGES_TO */
    OPENED_IMAGES_REFUSED = 13,
    OPENED_PRINTED = 14, /* staff printed a report of a patient */
    OPENED_RECALL = 15,  /* staff or a program saw the values of a recall */
    OPENED_GRANTED = 16, /* a restricted report; only the kept texts say which, and to whom */
    OPENED_GRANT_REVOKED = 17
};

/* The name of a purpose; NULL: it has none. */
const char *stated_purpose(uint32_t purpose);

/* The hash as a field of an entry; of no bytes if the text was not stated. */
ProtobufCBinaryData stated_hash(const struct stated *s, enum kept_what what);

#endif
