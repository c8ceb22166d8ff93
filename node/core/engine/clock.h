/* engine/clock.h: what the daemon knows about this machine's clock (DESIGN 10). */
#ifndef NODE_ENGINE_CLOCK_H
#define NODE_ENGINE_CLOCK_H

#include "node/core/engine/core.h"
#include "node/core/gossip/clock_vote.h"

/* ---- engine/wall_time.c, which also defines engine_now_ms ---- */

/* Return the process-wide vote of the peers on the time, which engine_now_ms follows. */
struct clock_vote *engine_clock_vote(void);

/* The system clock, uncorrected: as Unix time, and as an offset (clock_vote.h). */
int64_t engine_system_ms(void);
int64_t engine_system_offset_ms(void);

/* The system clock minus engine_now_ms.  It is 0 unless the peers overrule the clock. */
int64_t engine_clock_error_ms(void);

/* ---- engine/clock.c ---- */

/* Do the peers show that our clock is the wrong one? */
bool engine_clock_differs(const struct engine *engine);

/* May data be deleted because of its age?  With peers, they must confirm the clock.  Without
 * any, the clock must have run steadily for an hour, or since the start if no peers are
 * expected. */
bool engine_clock_is_trusted(const struct engine *engine);

/* Is the clock earlier than the newest entry that the daemon found in its own logs at the
 * start, while the peers have not agreed on a time?  That entry may be the one with the wrong
 * time, so the node does not follow it. */
bool engine_clock_looks_slow(const struct engine *engine);

/* Must the daemon date nothing yet?  After a start it waits up to five seconds for the peers to
 * agree on the time, but only while a session is opening or a peer disputes the clock. */
bool engine_clock_awaits_votes(const struct engine *engine);

/* Has the clock just jumped away from the peers' time, so that they are being asked again? */
bool engine_clock_is_being_checked(const struct engine *engine);

#endif
