/* live/desk/desk.h: the doctor's page: what others hold of a patient, and what was done with
 * it. Texts are in the present language.  Pure. */
#ifndef NODE_LIVE_DESK_H
#define NODE_LIVE_DESK_H

#include "node/live/session.h"
#include "node/rules/page.h"
#include "node/rules/rules.h"

struct desk {
    struct page *p;
    const struct live_session *s;
    const struct live_view *v;
    const struct policy_set *policy;
    bool printed; /* the sheet for the chart, where nothing can be unfolded */
};

/* The form that asks; `asked` (may be NULL) fills it in. */
void desk_ask(struct page *p, const struct live_session *s, const json_t *asked);

/* The answer to a look-up: what must still be ordered, what needs a person, one line for each
 * result. */
void desk_answer(const struct desk *d);

/* The answer to a look-up of all reports: the patient's page. */
void desk_patient(const struct desk *d);

/* One result with all that is known of it, and what can be done with it. */
void desk_result(const struct desk *d, size_t row);

/* One sheet for the patient's chart. */
void desk_sheet(const struct desk *d);

#endif
