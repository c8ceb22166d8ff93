/* lookup/answer/warnings.c: the warnings of a look-up in words. */
#include <stdio.h>

#include "node/exchange/access/basis.h"
#include "node/exchange/lookup/answer/show.h"
#include "node/exchange/lookup/lookup.h"
#include "proto/plural.h"
#include "proto/words.h"

/* Why a holder did not answer.  NULL: there is nothing useful to
 * say.  Held reports are shown elsewhere. */
static const char *const refusals[] = {
    [REASON_NOT_MEMBER] = N_("by its charter this hospital is no member"),
    [REASON_RECEIPT] = N_("it has no receipt of questions that it answered before"),
    [REASON_BUSY] = N_("this hospital asks more than it takes of one member"),
    [REASON_NOT_HERE] =
        N_("it does not have what it published any more; if it was restored from a "
           "backup, ask again later"),
    [REASON_FORBIDDEN] = N_("the question is not addressed to it"),
    [REASON_FULL] =
        N_("its store is full, and it cannot log what it would give; tell it, and ask "
           "again later"),
    [REASON_DENIED + BASIS_MISSING] =
        N_("its copy of the network's policy requires a legal basis; state one, and ask again"),
    [REASON_DENIED + BASIS_NOT_ACCEPTED] =
        N_("its copy of the network's policy does not accept this legal basis"),
    [REASON_DENIED + BASIS_NO_USER] =
        N_("its copy of the network's policy requires a named user; name one, and ask again"),
};

/* Warnings about the state of this home, by their number. */
static const char *const warnings[] = {
    [HR__ANSWER__WARNING__WHAT__clock_wrong] =
        N_("this machine's clock is wrong: set it right; every decision that depends on time "
           "is doubtful"),
    [HR__ANSWER__WARNING__WHAT__no_policy] =
        N_("the charter has no policy document yet, so nothing is decided"),
    [HR__ANSWER__WARNING__WHAT__no_pack] =
        N_("a pack in force is not used by this node; huren status says which one and why"),
    [HR__ANSWER__WARNING__WHAT__no_annex] =
        N_("an annex (item list) of a pack in force is not here, so what it lists is unknown; "
           "huren "
           "status says which"),
    [HR__ANSWER__WARNING__WHAT__left_out] = N_(
        "a member has published more under this patient than a look-up shows: its oldest were "
        "left out"),
    [HR__ANSWER__WARNING__WHAT__contradictions] =
        N_("damaged or contradictory entries were found and left out; huren audit verify names "
           "them"),
    [HR__ANSWER__WARNING__WHAT__own_behind] =
        N_("UNCONFIRMED: this node may have been restored from a backup and has not caught up "
           "yet; this hospital's own results may have been corrected, withdrawn or erased"),
    [HR__ANSWER__WARNING__WHAT__removed] =
        N_("REMOVED: this hospital is no member of the network any more, so it gets no results "
           "or corrections of other hospitals"),
    [HR__ANSWER__WARNING__WHAT__relative] =
        N_("NOT SEARCHED: by name or birth date the patient may be a child, and the ID "
           "document a parent's. Its results are not shown. If the name or birth date is wrong "
           "or missing, correct it and look up again."),
    [HR__ANSWER__WARNING__WHAT__no_key] =
        N_("NOT SEARCHED: this node lacks a network key, so it cannot find the results that "
           "were published under that key; the operator finds the remedy in huren todo"),
    [HR__ANSWER__WARNING__WHAT__journal_lost] =
        N_("UNCONFIRMED: this node cannot read some of its own earlier decisions, so this "
           "hospital's own results may be missing or outdated; the operator finds the remedy "
           "in huren todo"),
};

void
lookup_show_warning(const Hr__Answer__Warning *w, char out[LOOKUP_WARNING_CHARS])
{
    size_t what = (size_t)w->what;
    if (what < sizeof warnings / sizeof *warnings && warnings[what] != NULL) {
        snprintf(out, LOOKUP_WARNING_CHARS, "%s", _(warnings[what]));
    } else if (w->what == HR__ANSWER__WARNING__WHAT__unlinked) {
        snprintf(
            out, LOOKUP_WARNING_CHARS,
            _("%s goes on in another log, which the members document does not name yet: what "
              "it published there is not seen; the authority has to name it"),
            w->institution);
    } else if (w->what == HR__ANSWER__WARNING__WHAT__posted) {
        snprintf(out, LOOKUP_WARNING_CHARS,
                 _("%s is silent: the question goes with the next USB drive (huren bundle "
                   "exchange), "
                   "and huren lookup --waiting tells when the answer is here"),
                 w->institution);
    } else if (w->what == HR__ANSWER__WARNING__WHAT__travels) {
        snprintf(
            out, LOOKUP_WARNING_CHARS,
            _("%s was asked before: the question is on its way by USB drive, and the answer is "
              "not here yet"),
            w->institution);
    } else if (w->what == HR__ANSWER__WARNING__WHAT__uncovered) {
        plural_snprintf(
            out, LOOKUP_WARNING_CHARS,
            w->count == 0
                ? _("what %s published in the last %u hours is not known here: if the "
                    "patient was there, ask there")
                : _("what %s published in the last %u hours is not known here, nor of %u "
                    "more: if the patient was there, ask there"),
            w->institution, w->hours, w->count);
    } else if (w->what == HR__ANSWER__WARNING__WHAT__refused) {
        const char *why =
            w->reason < sizeof refusals / sizeof *refusals ? refusals[w->reason] : NULL;
        snprintf(out, LOOKUP_WARNING_CHARS, _("%s refuses: %s"), w->institution,
                 why == NULL ? "" : _(why));
    } else {
        enum charter_kind kind =
            w->document < CHARTER_KIND_COUNT ? (enum charter_kind)w->document : CHARTER_ROOT;
        snprintf(out, LOOKUP_WARNING_CHARS,
                 _("the charter's %s document is past its stale_after: its facts count as "
                   "unknown"),
                 _(charter_kind_text(kind)));
    }
}
