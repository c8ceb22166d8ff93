/* whole/answer.h: what a look-up answers, as JSON, for tests. */
#ifndef TESTS_WHOLE_ANSWER_H
#define TESTS_WHOLE_ANSWER_H

#include "node/lookup/answer.h"
#include "node/lookup/show.h"

/* A result as `huren --json lookup` prints it; NULL without memory. */
static inline json_t *
result_json(struct lookup *l, const struct lookup_result *r)
{
    Hr__Answer__Lookup a = HR__ANSWER__LOOKUP__INIT;
    Hr__Answer__Result *m = lookup_answer_result(l, r);
    struct lookup_told told;
    a.results = &m;
    a.n_results = 1;
    a.at = l->question.at_s;
    json_t *all =
        m != NULL && lookup_told_open(&a, l->place.policy, &l->memory, &told) == STATUS_OK
            ? lookup_show_json(&told)
            : NULL;
    json_t *one = json_incref(json_array_get(json_object_get(all, "results"), 0));
    json_decref(all);
    return one;
}

#endif
