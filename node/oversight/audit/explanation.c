#include "node/oversight/audit/explanation.h"

#include "proto/base.h"

/* The explanation of each kind of finding.  For a statistical pattern it says what was counted;
 * otherwise it says what is wrong and why that matters. */
/* NOLINTBEGIN(bugprone-suspicious-missing-comma): long sentences are split */
static const char *const sentences[TRAIL_CODE_COUNT] = {
    [TRAIL_HISTORY] = N_("The log differs from what the hospital signed earlier, or this copy "
                         "of it is damaged."),
    [TRAIL_SHORT] = N_("The end of the log is missing, so its latest activity is not counted."),
    [TRAIL_UNLINKED] =
        N_("The hospital keeps a second log without a reason, so cases may count twice."),
    [TRAIL_TIME] = N_("Entries have a wrong date, so cases may count in the wrong month."),
    [TRAIL_TWICE] =
        N_("The same look-up was logged more than once, which inflates the figures."),
    [TRAIL_VERDICT] = N_("The hospital recorded another verdict than the rules give."),
    [TRAIL_PACK] = N_("The hospital decided by rules that were not in force."),
    [TRAIL_FACT] = N_("The hospital decided on facts that the network's documents contradict."),
    [TRAIL_RESULT] = N_("Hospitals recorded different details for the same result."),
    [TRAIL_UNANSWERED] =
        N_("Another hospital logged an answer from this one, whose own log lacks it."),
    [TRAIL_UNASKED] =
        N_("Another hospital answered a request from this one, whose own log lacks it."),
    [TRAIL_SIDES] = N_("The two hospitals' records of one exchange disagree."),
    [TRAIL_REFERENCE] = N_("The log refers to a request or decision that it does not contain."),
    [TRAIL_DOUBTED] =
        N_("Another hospital disputed a result, and has had no answer for a week."),
    [TRAIL_REASON] = N_("Examinations were repeated without a reason that the rules accept."),
    [TRAIL_OTHER] = N_("Repeats gave only the reason \"other\"."),
    [TRAIL_OWN] = N_("The hospital registered its own results as recognized."),
    [TRAIL_MOMENT] = N_("Results were judged as of another day than that of the look-up."),
    [TRAIL_LATE] = N_("Outcomes were entered more than three days after the decision."),
    [TRAIL_CHANGED] = N_("Outcomes were changed after the monthly form was due."),
    [TRAIL_EMERGENCY] = N_("Results were looked up in an emergency, without consent. The "
                           "hospital has to review each access."),
    [TRAIL_BROWSING] = N_("Many patients were looked up in a short time without an encounter."),
    [TRAIL_REORDERED] = N_("Items were registered as recognized and then examined anyway, so "
                           "the rate may be too high."),
    [TRAIL_BACKDATED] =
        N_("Results were published long after the examination, just before they were used."),
    [TRAIL_REPEAT] =
        N_("The result cited for a repeat is not this hospital's result for that patient."),
    [TRAIL_ALTERED] =
        N_("Repeats are said to have given another result; compare them with the charts."),
    [TRAIL_OMITTED] = N_("Examinations were repeated, and their results were not cited."),
    [TRAIL_OPEN] =
        N_("Eligible items have no outcome; the hospital's system may not be reporting them."),
    [TRAIL_SILENT] = N_("Other hospitals asked for its results and got no answer."),
    [TRAIL_CACHE] = N_("This node showed other figures than the signed logs give, and has "
                       "counted them again. That is no fault of the hospital: find out who can "
                       "write to this node's data directory."),
    [TRAIL_UNCOUNTED] = N_("These repeats had no accepted reason, but do not count as "
                           "improper. A later outcome replaced them, the item was not "
                           "eligible, or they were recorded after the form was final."),
    [TRAIL_DIGEST] = N_("The hospital signed a list of its patients that its own log "
                        "contradicts, so other hospitals may have missed results."),
    [TRAIL_UNREAD] = N_("This node could not read part of the logs."),
};
/* NOLINTEND(bugprone-suspicious-missing-comma) */

const char *
finding_sentence(enum trail_code code)
{
    return _(sentences[code]);
}

const char *
nightly_words(const struct nightly_group *group, char out[NIGHTLY_WORDS_CHARS])
{
    const char *sentence = finding_sentence(group->code);
    if (group->grade == TRAIL_UNKNOWN) {
        snprintf(out, NIGHTLY_WORDS_CHARS, _("This could not be checked: %s"), group->what);
        return trail_code_title(TRAIL_UNREAD);
    }

    if (group->limit > 0 && group->base > 0) {
        snprintf(
            out, NIGHTLY_WORDS_CHARS,
            _("%s In %s: %" PRIu64 " of %" PRIu64 " (%" PRIu64 "%%); up to %u%% is tolerated."),
            sentence, group->month, group->count, group->base,
            (group->count * 100 + group->base / 2) / group->base, group->limit);
    } else {
        snprintf(out, NIGHTLY_WORDS_CHARS, _("%s Cases in %s: %" PRIu64 "."), sentence,
                 group->month, group->count);
    }
    return trail_code_title(group->code);
}
