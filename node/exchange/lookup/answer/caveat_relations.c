/* lookup/answer/caveat_relations.c: the caveats of a value that another report may tell of too
 * (relations.h). */
#include "proto/base.h"

#include "node/exchange/lookup/answer/caveat_parts.h"

static void
add_change(struct caveat_list *list, const Hr__Answer__ChangeElsewhere *change)
{
    if (change->what == HR__ANSWER__CHANGE_ELSEWHERE__WHAT__corrected) {
        caveat_add(list, CAVEAT_KIND_changed_elsewhere,
                   _("IN DOUBT: %s has corrected its result of this test from about the same "
                     "day, and this may be a copy of the old one; ask there"),
                   change->issuer_name);
    } else if (change->what == HR__ANSWER__CHANGE_ELSEWHERE__WHAT__withdrawn) {
        caveat_add(list, CAVEAT_KIND_changed_elsewhere,
                   _("IN DOUBT: %s has withdrawn its result of this test from about the same "
                     "day, and this may be a copy of it; ask there"),
                   change->issuer_name);
    } else {
        caveat_add(list, CAVEAT_KIND_changed_elsewhere,
                   _("IN DOUBT: %s has withdrawn a recent report that cannot be read, and this "
                     "may be a copy of it; ask there"),
                   change->issuer_name);
    }
}

void
caveat_add_relations(struct caveat_list *list, const Hr__Answer__Row *row)
{
    if (row->changed_elsewhere != NULL) {
        add_change(list, row->changed_elsewhere);
    }

    for (size_t i = 0; i < row->n_also_reported_by; i++) {
        const Hr__Answer__Twin *twin = row->also_reported_by[i];
        if (twin->warns) {
            caveat_add(list, CAVEAT_KIND_twin_warns,
                       _("Also reported by %s, with a FURTHER WARNING; read both reports"),
                       twin->issuer_name);
        } else {
            caveat_add(list, CAVEAT_KIND_also_reported, _("Also reported by %s"),
                       twin->issuer_name);
        }
    }

    if (row->copy_of != NULL) {
        caveat_add(list, CAVEAT_KIND_also_reported, _("It repeats the result of %s"),
                   row->copy_of->issuer_name);
    }
    if (row->requested_by[0] != '\0') {
        caveat_add(list, CAVEAT_KIND_requested_by, _("Made for %s"), row->requested_by);
    }
}
