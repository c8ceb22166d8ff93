/* images/daemon/images.h: how nodes request and serve the images of one result.
 *
 * A look-up remembers the examinations that it showed, with their record keys.  To open one,
 * the requester logs the request and sends the key to the issuer (images.c).  The key proves
 * the look-up and decrypts the record, which names the study.  The issuer logs the request too,
 * and creates a "door" (images_door.c): a random, temporary access handle by which this one
 * member gets slices of this one study.  A separate worker process talks to the PACS
 * (images/cli/images.c), so that the daemon never parses what a PACS sends. */
#ifndef NODE_ENGINE_IMAGES_H
#define NODE_ENGINE_IMAGES_H

#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/rpc.h"
#include "node/exchange/images/images.h"
#include "node/exchange/lookup/daemon/lookup.h"
#include "node/exchange/lookup/lookup.h"
#include "proto/answer.pb-c.h"
#include "proto/wire.pb-c.h"

enum {
    IMAGES_DOOR_BYTES = 16,
    /* An access handle expires after being unused for this long. */
    IMAGES_IDLE_MS = 20 * 60 * 1000,
    IMAGES_FRESH_MS = 20 * 60 * 1000, /* Images can be opened for this long after a look-up. */
    /* How long a request waits for its answer, allowing for a slow PACS. */
    IMAGES_WAIT_MS = 60 * 1000,
    /* The most jobs, and the most attachment transfers, of one institution at a time. */
    IMAGES_TOGETHER_MAX = 8
};

/* The requester of images: another member's node, or an RPC on this node. */
struct images_asker {
    struct network *network;
    char institution[INSTITUTION_CHARS_MAX + 1];
    char member[INSTITUTION_CHARS_MAX + 1]; /* the hosted clinic that asks, or "" if none */
    uint32_t session, request;
    /* For an RPC on this node, `run` is its ID, and `own`, unless NULL, receives the answer.
     * `run` is 0 if another node asks. */
    uint64_t run;
    void (*own)(struct engine *engine, uint64_t run, const Hr__ImageTell *tell, struct view raw,
                bool last);
};

/* ---- copying into the local PACS (images/daemon/images_keep.c) ---- */

/* Create the task that tracks a copy's progress.  `sink` is answered at the first progress
 * report, which follows the check of the patient number.  Returns the task's ID, or 0 if too
 * many tasks are running. */
uint64_t engine_images_keep(struct network *network, const char *origin, uint64_t leaf,
                            const char *institution, struct call_sink *sink);

/* Return whether a task is copying this result's images.  While it runs, they can be reopened
 * without a new look-up. */
bool engine_images_copying(const struct network *network, const char *origin, uint64_t leaf);

/* ---- serving images (images/daemon/images_door.c and permission.c) ---- */

/* Check that `who` may see the result of this node that `ask` names, and decrypt it with the
 * key in `ask`.  On success, *report is the question for the PACS.  Unless `files` is NULL,
 * *files gets the hashes of any attachments that `who` may have, even if the report has no
 * images. */
enum images_reason engine_images_find(const struct images_asker *who, const Hr__ImageAsk *ask,
                                      json_t **report, json_t **files);
/* Return whether the request is a local RPC by the member that issued the result at `leaf`. */
bool engine_images_is_issuer(const struct images_asker *who, uint64_t leaf);
/* Return whether the result at `leaf` of this node's publication log is still offered to `who`.
 * The legal basis is not checked. */
bool engine_images_is_offered(const struct images_asker *who, uint64_t leaf);
/* Send the final answer to `who`: the status `why`, the access handle `door` (or NULL), and the
 * payload `raw`. */
void engine_images_tell(const struct images_asker *who, enum images_reason why,
                        const uint8_t *door, struct view raw);
void engine_images_log_refusal(const struct images_asker *who, const Hr__ImageAsk *ask);
/* Build the question (images/archive_io.h) that finds the study of a report of this node. */
json_t *engine_images_question(const struct network *network, uint64_t leaf,
                               const Hr__Report *report);
/* Answer `who` with an access handle for images that came by USB drive, or with the refusal
 * that came instead.  Takes ownership of `parcel`, a result of engine_parcel_of. */
void engine_images_parcel_door(const struct images_asker *who, uint64_t leaf, json_t *parcel);
/* Handle a request for images, from another member or from an RPC on this node. */
void engine_images_asked(const struct images_asker *who, const Hr__ImageAsk *ask);
/* Queue a copy order for the PACS worker process.  Takes ownership of `order`. */
void engine_images_order(struct engine *engine, struct network *network, json_t *order);
/* Return {archive, contradicted}: the PACS's last status, and the leaves whose images name
 * another patient.  Adds the matching warnings to `status`.  Returns JSON null if no PACS is
 * configured. */
json_t *engine_images_json(const struct engine *engine, json_t *status);

/* This part owns the `struct images_state`. */
extern const struct part engine_images_keep_part;

struct images_state {
    struct images_here *images;
    struct images_doors *images_doors; /* NULL until first used */
    struct images_tasks *images_tasks; /* NULL until the first copy begins */
    /* Whether the folder for offline images existed when it was checked at
     * parcels_looked_ms. */
    bool parcels_here;
    int64_t parcels_looked_ms;
};

static inline struct images_state *
images_of(const struct engine *engine)
{
    return engine_state(engine, &engine_images_keep_part);
}

/* Answer a request with only the status `why`, without a handle or a payload. */
void images_refuse(const struct images_asker *who, enum images_reason why);

/* The handlers of RPCs and letters, which images.c registers. */
void engine_images_kept_call(struct engine *, const struct call *, struct call_sink *);
void engine_images_stored_call(struct engine *, const struct call *, struct call_sink *);
void engine_images_next_call(struct engine *, const struct call *, struct call_sink *);
void engine_images_part_call(struct engine *, const struct call *, struct call_sink *);
void engine_images_done_call(struct engine *, const struct call *, struct call_sink *);
enum status engine_images_wanted_call(struct rpc *, struct store_txn *);
void engine_images_pack_call(struct network *, const struct call *, struct call_sink *);
enum status engine_images_own_call(struct rpc *, struct store_txn *);
enum status engine_images_recent_call(struct rpc *, struct store_txn *);
void engine_images_came_call(struct engine *, const struct call *, struct call_sink *);
MUST_USE enum status engine_images_letter(struct letter_part *part);

#endif
