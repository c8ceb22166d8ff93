#include "node/oversight/audit/skipped.h"

#include "proto/base.h"

void
skipped_note_fact(struct skipped *skipped, const struct trail_fact *fact)
{
    skipped->has_dates |= trail_is_head(fact);
    skipped->needs_dates |= fact->topic == TRAIL_DATED;
}

json_t *
skipped_checks(const struct skipped *skipped, unsigned by)
{
    const bool lacks_publications = skipped->lacks_home || skipped->lacks_publication;
    const bool lacks_other_side = skipped->lacks_charter || skipped->lacks_hospital;
    const struct {
        const char *code;
        bool is_skipped;
    } checks[] = {
        /* Only a member of the network knows what the log's author signed at other times. */
        {"history", skipped->lacks_charter},
        {"short", skipped->lacks_charter},
        {"pack", skipped->lacks_charter},
        {"fact", skipped->lacks_charter},
        /* These checks compare the logs of two hospitals. */
        {"result", lacks_other_side},
        {"unanswered", lacks_other_side},
        {"unasked", lacks_other_side},
        {"sides", lacks_other_side},
        {"doubted", lacks_other_side},
        {"silent", lacks_other_side},
        {"repeat", lacks_publications},
        {"omitted", lacks_publications},
        {"backdated", skipped->needs_dates && !skipped->has_dates}};

    json_auto_t *codes = json_array();
    for (size_t i = 0; i < sizeof checks / sizeof *checks; i++) {
        if (checks[i].is_skipped && (trail_code_by(trail_code_of(checks[i].code)) & by) != 0) {
            json_array_append_new(codes, json_string(checks[i].code));
        }
    }
    return json_array_size(codes) > 0 ? json_incref(codes) : NULL;
}
