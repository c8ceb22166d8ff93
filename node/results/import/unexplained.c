#include "node/results/import/unexplained.h"

bool
unexplained_takes_default(struct import_run *run, const struct profile *profile, enum fact fact,
                          struct view text)
{
    /* Nothing is noted, because the operator's task is derived from the profile. */
    if (fact == FACT_PATIENT) {
        return profile == NULL || profile->own_numbers || profile->numbers != NUMBERS_OPEN;
    }

    const json_t *senders =
        json_object_get(json_array_get(codemap_members(run->o->map), 0), "senders");
    char name[sizeof run->issuer.sender] = "=";
    text_show(run->sender.names[0], name + 1, sizeof name - 1);
    const bool is_known = json_flag(senders, name);
    char *noted = NULL;
    if (fact == FACT_ISSUER && (is_known || json_flag(senders, run->issuer.sender))) {
        noted = run->assumed.issuer;
    } else if (fact == FACT_SPECIMEN && is_known && profile == NULL) {
        noted = run->assumed.specimen;
    } else if (fact == FACT_ZONE && is_known) {
        noted = run->assumed.zone;
    }

    if (noted != NULL) {
        text_show(text, noted, ASSUMED_CHARS);
    }
    return noted != NULL;
}
