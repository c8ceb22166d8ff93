/* lookup/answer/caveat_correction.c: the caveat of a value that was used here and has changed
 * since.
 */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_find.h"
#include "node/results/clinical/unit_text.h"
#include "node/results/publish/fingerprint.h"

enum { SENTENCE_CHARS = 512 };

static void
what_became(const Hr__Answer__Correction *c, char out[SENTENCE_CHARS])
{
    const struct quantity_text used = quantity_text(c->used_value),
                               now = quantity_text(c->new_value);
    const char *old = used.text[0] != '\0' ? used.text : _("the earlier result");
    const char *critical = c->critical ? _(", a CRITICAL VALUE") : "";
    bool valued = now.text[0] != '\0';
    if (c->state == HR__ANSWER__CORRECTION__STATE__withdrawn) {
        snprintf(out, SENTENCE_CHARS, _("%s was WITHDRAWN"), old);
    } else if (c->state == HR__ANSWER__CORRECTION__STATE__awaited) {
        snprintf(out, SENTENCE_CHARS,
                 _("the report with %s was CORRECTED; the new value has not arrived yet"), old);
    } else if (c->state == HR__ANSWER__CORRECTION__STATE__restricted) {
        snprintf(out, SENTENCE_CHARS,
                 _("the report with %s was CORRECTED and is restricted or erased now; ask its "
                   "issuer for the new value"),
                 old);
    } else if (c->state == HR__ANSWER__CORRECTION__STATE__uncompared) {
        snprintf(
            out, SENTENCE_CHARS,
            _("the report with %s was CORRECTED; this node cannot tell whether this result "
              "changed, so read it again%s"),
            old, critical);
    } else if (valued && !fingerprint_same_text(old, now.text)) {
        snprintf(out, SENTENCE_CHARS, "%s%s → %s%s", _("CORRECTED, "), old, now.text, critical);
    } else if (valued) {
        snprintf(out, SENTENCE_CHARS,
                 _("CORRECTED: still %s%s, but its flag, reference, note, specimen, time or "
                   "patient changed; read it again"),
                 now.text, critical);
    } else {
        snprintf(out, SENTENCE_CHARS, _("%s was CORRECTED; read the new report%s"), old,
                 critical);
    }
}

void
caveat_add_correction(struct caveat_list *list, const Hr__Answer__Correction *c)
{
    char sentence[SENTENCE_CHARS], when[ALERT_TIME_CHARS];
    bool recognized = strcmp(c->outcome, "recognized") == 0;
    what_became(c, sentence);
    struct caveat *found = caveat_add(
        list, recognized || c->critical ? CAVEAT_KIND_correction : CAVEAT_KIND_correction_seen,
        recognized ? _("%s from %s: %s. It was recognized here on %s%s%s.")
                   : _("%s from %s: %s. It was shown here on %s%s%s."),
        c->name, c->issuer_name, sentence, alerts_moment(c->used_at, when),
        c->person[0] == '\0' ? "" : _(", physician "), c->person);
    found->acknowledge = c->decision;
    found->retry = c->state == HR__ANSWER__CORRECTION__STATE__awaited;
}
