/* images/daemon/offers.h: remembers which members serve images, and which results a look-up has
 * offered for opening.  images.c opens them. */
#ifndef NODE_IMAGES_DAEMON_OFFERS_H
#define NODE_IMAGES_DAEMON_OFFERS_H

#include "crypto/tlog/origin.h"
#include "node/core/logs/kept.h"
#include "node/exchange/access/basis.h"
#include "node/exchange/images/daemon/images.h"
#include "node/exchange/images/daemon/viewings.h"
#include "proto/imaging.h"

enum { SHOWN_MAX = 8192, UNSEEN_MAX = 256 };

/* An examination that a look-up showed. */
struct shown {
    const struct network *network;
    int64_t until_ms; /* when the permission to open the result expires */
    char origin[ORIGIN_CHARS_MAX + 1], institution[INSTITUTION_CHARS_MAX + 1];
    uint64_t leaf;
    uint8_t k[KEY_BYTES];
    char type[IDENTIFIER_CHARS_MAX + 1], value[IDENTIFIER_CHARS_MAX + 1];
    char modality[IMAGING_MODALITY_CHARS];
    /* `member` is the hosted clinic that looked up the result, and `issuer` the hosted clinic
     * that issued it at `institution`.  Each is "" if that side is not a hosted clinic. */
    char member[INSTITUTION_CHARS_MAX + 1], issuer[INSTITUTION_CHARS_MAX + 1];
    bool has_images, has_attachments;
    struct basis_logged basis; /* the legal basis of the last look-up that offered the result */
};

/* What this node knows about whether another member serves images. */
struct images_member {
    struct images_member *next;
    const struct network *network;
    char institution[INSTITUTION_CHARS_MAX + 1];
    /* These identify the last IMAGES_PROBE sent; `request` is 0 once it is answered. */
    uint32_t session, request;
    int64_t probed_ms;
    bool shows;
};

struct images_here {
    /* A ring buffer of the most recently opened studies.  Each `viewing` is logged when the
     * first request by its handle is answered with success. */
    struct {
        uint8_t door[IMAGES_DOOR_BYTES];
        bool parcel;
        struct viewing viewing;
        /* The ID of any access token, and any hosted clinic, that opened the study. */
        char token[KEPT_NAME_CHARS_MAX + 1], member[INSTITUTION_CHARS_MAX + 1];
    } unseen[UNSEEN_MAX];
    size_t opened_count;
    /* A ring buffer whose first `shown_count` entries are in use. */
    struct shown shown[SHOWN_MAX];
    size_t next, shown_count;
    struct images_run *runs;
    uint64_t last_run;
    struct images_member *members;
};

/* Return the remembered result if `member` has looked it up, and either that was recent or its
 * images are being copied.  Otherwise return NULL. */
const struct shown *images_find_shown(const struct network *network, const char *member,
                                      const char *origin, uint64_t leaf);
/* Find or add a member. */
struct images_member *images_note_member(const struct network *network,
                                         const char *institution);
/* Ask a member whether it serves images. */
void images_probe(struct network *network, struct images_member *member, uint32_t session);

enum status images_send_ask(struct network *network, uint32_t session, uint32_t request,
                            const Hr__ImageAsk *ask);

#endif
