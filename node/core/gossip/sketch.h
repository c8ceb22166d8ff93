/* gossip/sketch.h: a summary of a frontier in two bytes per line, from which a peer can tell
 * which of its lines differ.
 *
 * A request carries the sketch in Frontier.buckets, which earlier releases ignore there:
 *
 *   16 bytes  a random key for SipHash-2-4
 *    8 bytes  the XOR of the hashes of all lines
 *    n bytes  the cells: each is the XOR of the first hash byte of the lines in that cell
 *
 * A cell hides a difference once in 256 times.  The next round has another key.  A sketch
 * without cells only asks whether anything differs.  Pure. */
#ifndef NODE_GOSSIP_SKETCH_H
#define NODE_GOSSIP_SKETCH_H

#include "node/core/gossip/frontier.h"

enum {
    SKETCH_KEY_BYTES = 16,
    SKETCH_HEAD_BYTES = SKETCH_KEY_BYTES + 8,
    SKETCH_CELLS_MAX = 4096
};

struct sketch {
    size_t cell_count;
    uint8_t bytes[SKETCH_HEAD_BYTES + SKETCH_CELLS_MAX];
};

/* Begin an empty sketch with cells for about `lines` lines. */
void sketch_begin(struct sketch *sketch, const uint64_t random[2], size_t lines);
/* Copy a peer's sketch.  False: it is malformed. */
MUST_USE bool sketch_read(struct sketch *sketch, struct view bytes);
/* XOR a frontier line into the sketch.  Doing so with all local lines turns a peer's sketch
 * into the difference between the two frontiers. */
void sketch_toggle(struct sketch *sketch, const struct frontier_line *line);
bool sketch_is_empty(const struct sketch *sketch);
/* Whether the cell of this line is not empty.  The sketch must have cells. */
bool sketch_marks(const struct sketch *sketch, const struct frontier_line *line);

#endif
