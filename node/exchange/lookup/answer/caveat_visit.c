/* lookup/answer/caveat_visit.c: the caveat of a test that was accepted earlier in the visit. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/alerts.h"
#include "node/exchange/lookup/answer/caveat_parts.h"

void
caveat_add_acceptance(struct caveat_list *list, const Hr__Answer__Result *result)
{
    char when[ALERT_TIME_CHARS];
    if (result->accepted_at == 0 || result->older) {
        return;
    }
    caveat_add(list, CAVEAT_KIND_accepted_in_visit,
               result->monitoring
                   ? _("This visit accepted the test on %s%s%s, so the new order is "
                       "monitoring.")
                   : _("This visit accepted the test on %s%s%s."),
               alerts_moment(result->accepted_at, when),
               result->accepted_by[0] == '\0' ? "" : _(", by physician "), result->accepted_by);
}
