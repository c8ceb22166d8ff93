/* patience.h: how long a look-up waits for a member.
 *
 * It usually waits LOOKUP_SILENT_MS, but only LOOKUP_GRACE_MS for a member that was late three
 * times in a row, or could not be reached when it was last dialled.  So doctors do not wait in
 * every look-up for a hospital that is down, or for a member that delays others on purpose.
 * Such a member is still asked.  One answer in time, even if the look-up no longer waited for
 * it, restores the full waiting time.
 *
 * Who lets others wait almost so long, and then gives nothing, is waited for twice.  After
 * that, answers that no look-up waited for restore the waiting time ever less often.  Pure:
 * time comes with the calls. */
#ifndef NODE_LOOKUP_PATIENCE_H
#define NODE_LOOKUP_PATIENCE_H

#include <stddef.h>
#include <stdint.h>

#include "proto/limits.h"

enum {
    LOOKUP_GRACE_MS = 60,
    LOOKUP_PERSON_MS = 300,
    PATIENCE_TIMES = 3,
    PATIENCE_VAIN_MAX = 4 /* at the latest every 16th answer is believed */
};
enum patience_answer {
    PATIENCE_GAVE = 1, /* a record that was asked for */
    PATIENCE_NOTHING,  /* no such record */
    PATIENCE_UNSEEN,   /* nobody knows: the look-up was over */
};

/* Zero it to begin. */
struct patience {
    int64_t
        timeout_ms; /* replaces LOOKUP_SILENT_MS and scales the other times; 0: it does not */
    size_t count, room;
    struct patience_member *members;
};
void patience_free(struct patience *p);

/* One of the default times, scaled to the configured timeout. */
int64_t patience_scaled(const struct patience *p, int64_t default_ms);

/* A question was sent, or waits for a session (session 0); only one question to a member is
 * measured at a time. */
void patience_asked(struct patience *p, const char *institution, uint32_t session,
                    uint32_t request, int64_t now_ms);
/* Its answer came, however late. */
void patience_answered(struct patience *p, const char *institution, uint32_t session,
                       uint32_t request, int64_t now_ms, enum patience_answer what);

/* A session with the member came up, or a dial led to none. */
void patience_reached(struct patience *p, const char *institution, bool up);
bool patience_is_reachable(const struct patience *p, const char *institution);

int64_t patience_ms(const struct patience *p, const char *institution);
/* The same while a person waits for the answer: LOOKUP_PERSON_MS, and already after one
 * question without an answer in time only LOOKUP_GRACE_MS. */
int64_t patience_person_ms(const struct patience *p, const char *institution, int64_t now_ms);

#endif
