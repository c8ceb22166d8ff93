/* bundle/contents.h: what a bundle holds, and a peer that answers from it.
 *
 * Source: proto/FORMATS.md, Bundles.  The file is read once from its begin to its end; where
 * each answer stands is noted.  Then the gossip machine asks as it asks any peer, in whatever
 * order, and gets what stands in the file.  What it does not hold is "not found".  Nothing here
 * is believed: the machine checks all of it.  Pure: the caller reads the file. */
#ifndef NODE_BUNDLE_CONTENTS_H
#define NODE_BUNDLE_CONTENTS_H

#include "node/core/charter/document.h"
#include "node/core/gossip/frontier.h"
#include "node/exchange/bundle/file.h"

enum { BUNDLE_ITEMS_MAX = 1000 * 1000 }; /* answers in one file */

struct bundle_contents; /* opaque */

struct bundle_contents *bundle_contents_make(void);
void bundle_contents_free(struct bundle_contents *c); /* NULL is allowed */

/* Note the next frame, which stands at `place`.
 * STATUS_OK, or STATUS_TOO_BIG (more than BUNDLE_ITEMS_MAX). */
MUST_USE enum status bundle_contents_add(struct bundle_contents *c, const struct frame *f,
                                         struct bundle_place place);

/* All frames were noted. */
void bundle_contents_end(struct bundle_contents *c);

/* Read the frame at `place` again; its views are valid until the next call.
 * STATUS_NOT_FOUND: it cannot be read any more. */
typedef enum status bundle_load_fn(void *ctx, struct bundle_place place, struct frame *out);

/* Append the answer to one ask of the gossip machine to `out`.
 * STATUS_OK, or STATUS_BUSY: there is no room in `out` now. */
MUST_USE enum status bundle_contents_answer(struct bundle_contents *c, const struct frame *ask,
                                            bundle_load_fn *load, void *ctx,
                                            struct frame_queue *out);

/* The logs whose heads stand in the file. */
struct bundle_log {
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t size; /* of the head */
};
size_t bundle_contents_log_count(const struct bundle_contents *c);
const struct bundle_log *bundle_contents_log(const struct bundle_contents *c, size_t i);

/* What a file holds of a log without a gap: its entries, or the records of its entries. */
struct bundle_span {
    uint64_t from, to; /* without `to` */
};
/* The first span that ends behind `at`.  False: the file holds nothing from there on. */
bool bundle_contents_next(const struct bundle_contents *c, const char *origin, bool records,
                          uint64_t at, struct bundle_span *out);

/* Whether another part follows this one.  False also if that is not known. */
bool bundle_contents_goes_on(const struct bundle_contents *c);

/* The states in the file, in their order; the first is the maker's. */
size_t bundle_contents_state_count(const struct bundle_contents *c);
struct bundle_place bundle_contents_state(const struct bundle_contents *c, size_t i);

/* The lowest and the highest version of this kind of document in the file; 0: none. */
void bundle_contents_versions(const struct bundle_contents *c, enum charter_kind kind,
                              uint64_t *lowest, uint64_t *highest);

/* Find the next blob that is a policy document, which waits for its day.  *at begins at 0.
 * The file is valid until `load` is called again.  False: there is no more. */
bool bundle_contents_later(const struct bundle_contents *c, size_t *at, bundle_load_fn *load,
                           void *ctx, struct view *file);

#endif
