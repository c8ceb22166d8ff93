#include "node/import/cli/outcome.h"

#include <string.h>

#include "proto/words.h"

const char *
outcome_words(const char *outcome)
{
    static const struct {
        const char *outcome, *words;
    } list[] = {
        {"repeat", N_("there already, nothing to do")},
        {"past", N_("published once, and corrected or withdrawn since: nothing to do")},
        {"moved", N_("done")},
        {"undecided", N_("a person has to decide")},
        {"merged",
         N_("not published: its patient number was merged into another patient's, and "
            "this message names somebody new; huren move says whose the number is")},
        {"stale", N_("older than what is published, or withdrawn since: not taken")},
        {"no_identifier", N_("not published: no valid number of the patient that other "
                             "hospitals know")},
        {"left", N_("not published: this hospital has left the network, and only corrects what "
                    "it published")},
        {"erased",
         N_("not published: it is from before this patient was erased (huren erase)")},
        {"too_old", N_("not published: older than this hospital keeps results (keep_years in "
                       "config.yaml)")},
        {"no_time", N_("not published: it does not say when it was examined")},
        {"not_published", N_("not published")},
        {"waits",
         N_("withdraws a result that has not come yet; kept, and applied when it comes")},
        {"rolled_back", N_("not stored, because another report of the file was not taken")},
        {"published", N_("published")},
        {"corrected", N_("corrected")},
        {"withdrawn", N_("withdrawn")},
        {"refused", N_("refused")}};
    for (size_t i = 0; i < sizeof list / sizeof *list; i++) {
        if (strcmp(list[i].outcome, outcome) == 0) {
            return _(list[i].words);
        }
    }
    return outcome;
}
