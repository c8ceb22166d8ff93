/* audit/trail/kept.c: what is known of a log besides its facts, for a later process. */
#include <string.h>

#include "node/oversight/audit/trail/impl.h"
#include "node/oversight/audit/trail/trail.h"
#include "proto/base.h"
#include "proto/list.h"

json_t *
trail_log_keep(const struct trail *part)
{
    const struct trail_row *log = part->log;
    const struct trail_totals *n = &part->totals;
    return json_pack("[I,I,I,I,I,I,I,I,b,b]", (json_int_t)log->entries, (json_int_t)log->next,
                     (json_int_t)log->first_ms, (json_int_t)log->last_ms, (json_int_t)n->unread,
                     (json_int_t)n->proofs, (json_int_t)n->doubts, (json_int_t)n->unknowns,
                     log->holes, log->recovered);
}

enum status
trail_log_kept(const struct trail_options *options, const struct trail_log_part *which,
               const json_t *kept, struct trail **part)
{
    json_int_t entries, next, first_ms, last_ms, unread, proofs, doubts, unknowns;
    int holes, recovered;
    *part = NULL;
    if (json_unpack((json_t *)(uintptr_t)kept, "[I,I,I,I,I,I,I,I,b,b]", &entries, &next,
                    &first_ms, &last_ms, &unread, &proofs, &doubts, &unknowns, &holes,
                    &recovered) != 0) {
        return STATUS_MALFORMED;
    }
    enum status st = trail_part(options, which, part);
    if (st != STATUS_OK) {
        return st;
    }
    struct trail_row *log = (*part)->log;
    (*part)->totals = (struct trail_totals){.entries = (uint64_t)entries,
                                            .unread = (uint64_t)unread,
                                            .proofs = (uint64_t)proofs,
                                            .doubts = (uint64_t)doubts,
                                            .unknowns = (uint64_t)unknowns};
    log->entries = (uint64_t)entries;
    log->next = (uint64_t)next;
    log->first_ms = first_ms;
    log->last_ms = last_ms;
    log->holes = holes != 0;
    log->unread = unread > 0;
    log->recovered = recovered != 0;
    trail_row_months(log);
    return STATUS_OK;
}

const struct clock_runs *
trail_part_save(const struct trail *part, struct trail_saved *out)
{
    out->entries = part->log->entries;
    out->recovered = part->log->recovered;
    memcpy(out->unread, part->unread, sizeof out->unread);
    return &part->clock;
}

void
trail_part_restore(struct trail *part, const struct trail_saved *saved,
                   const struct clock_run *dates, size_t date_count)
{
    struct clock_runs *c = &part->clock;
    clock_set(c, dates, date_count);
    for (size_t i = 0; i < c->count; i++) {
        struct clock_run *run = &c->at[i];
        run->ahead = run->last_ms > part->options.now_ms + part->options.limits.skew_ms;
    }
    part->totals.entries = part->log->entries = part->log->next = saved->entries;
    part->log->recovered = saved->recovered;
    for (size_t i = 0; i < 2; i++) {
        const size_t kind =
            i ^ (saved->unread[1].first < saved->unread[0].first); /* in order */
        if (saved->unread[kind].count > 0) {
            trail_note_unread(part, kind, saved->unread[kind]);
        }
    }
}

int64_t
trail_part_last_ms(const struct trail *part)
{
    return part->log->first_ms <= part->log->last_ms ? part->log->last_ms : 0;
}

const struct clock_runs *
night_save(const struct trail *part, struct night_state *out)
{
    memset(out, 0, sizeof *out);
    out->documents = part->state;
    out->last_decided = part->last_decided;
    out->undetermined_count = part->aside_count;
    for (size_t i = 0; i < part->aside_count; i++) {
        out->undetermined[i] = part->aside[i];
        out->undetermined[i].at.log = NULL;
    }
    return trail_part_save(part, &out->saved);
}

void
night_restore(struct trail *part, const struct night_state *state,
              const struct clock_runs *dates)
{
    assert(state->undetermined_count <= TRAIL_ASIDE_MAX);
    trail_part_restore(part, &state->saved, dates->at, dates->count);
    part->totals.entries = 0;
    part->state = state->documents;
    part->last_decided = state->last_decided;
    part->aside_count = state->undetermined_count;
    for (size_t i = 0; i < part->aside_count; i++) {
        part->aside[i] = state->undetermined[i];
        part->aside[i].at.log = part->log->origin;
    }
}

enum status
night_seek(struct trail *part)
{
    part->first_decided.topic = TRAIL_LOOKUP; /* No look-up waits for trail_log_end. */
    part->last_decided.topic = 0;
    part->clock.count = 0;
    part->seen_ms = part->seen_before_ms = 0;
    return trail_end_browsing(&(struct trail_reading){.t = part});
}
