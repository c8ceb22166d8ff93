/* rules/local_rounds.h: what the quality rounds of a city, a county or a consortium mean for a
 * result.
 *
 * They decide only the issuer's mark, and never enter a logged input.  A decision therefore
 * finds a marked result of unknown quality, which every release says should be recognized, and
 * auditors of all releases replay it alike.  Pure. */
#ifndef NODE_RULES_LOCAL_ROUNDS_H
#define NODE_RULES_LOCAL_ROUNDS_H

#include "node/results/rules/facts.h"

enum local_standing {
    LOCAL_NONE,    /* The issuer has no local round of the item. */
    LOCAL_IGNORED, /* It also has wider rounds, or the pack does not accept the local ones. */
    LOCAL_PASSED,
    LOCAL_ROUND_FAILED,
    LOCAL_EVALUATION_FAILED /* The issuer failed its latest half-yearly evaluation. */
};

struct local_assessment {
    enum local_standing standing;
    /* For a failure, the round's organiser ("" for an evaluation), and its day or half-year.
     * They point into the charter. */
    const char *organiser, *date;
};

/* Judge the result of `input` by the local rounds in `charter`.  A failure counts if it stood
 * on the day of the examination or of the decision. */
struct local_assessment local_rounds_judge(const struct charter *charter,
                                           const struct hr_pack *pack,
                                           const Hr__Decision__Input *input);

/* Return whether decision `decision` on `input` rests on a mark that a local failure has ended.
 * If so, *out describes that failure. */
bool local_rounds_end_mark(const struct charter *charter, const struct hr_pack *pack,
                           const Hr__Decision__Input *input, const struct hr_decision *decision,
                           struct local_assessment *out);

/* Read `input` for hr_mark, as policy_input_read does.  If a local round was passed and the
 * quality document is valid at `now_s`, *out has the rounds that any pack asks for. */
MUST_USE enum status local_rounds_read_input(const struct charter *charter,
                                             const struct hr_pack *pack,
                                             const Hr__Decision__Input *input, int64_t now_s,
                                             struct pb_arena *memory,
                                             struct hr_policy_input *out,
                                             enum local_standing *standing);

#endif
