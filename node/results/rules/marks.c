#include "node/results/rules/marks.h"

#include <stdlib.h>

#include "node/results/rules/jurisdiction.h"
#include "node/results/rules/local_rounds.h"
#include "node/results/rules/partners.h"
#include "policy/text.h"
#include "proto/civil.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { MARKS_MAX = 16 };

/* What a row has earned, beside the marks that stand at it. */
struct earned {
    struct hr_text page_mark;
    bool by_local_round; /* A local round has earned it some mark. */
};

int64_t
marks_moment(const Hr__Report *report, int64_t now_s)
{
    struct civil t;
    const char *texts[] = {report->reported_at, report->examined_at};
    for (size_t i = 0; i < 2; i++) {
        if (civil_parse_rfc3339(text_view(texts[i]), &t) == STATUS_OK) {
            return civil_unix_ms(&t, 480) / 1000;
        }
    }
    return now_s;
}

/* Add a mark to a list with room for MARKS_MAX, unless the list has it already. */
static bool
add(struct report_arena *arena, char ***list, size_t *count, struct hr_text mark)
{
    for (size_t i = 0; i < *count; i++) {
        if (hr_text_is(mark, (*list)[i])) {
            return true;
        }
    }
    if (*list == NULL) {
        *list = report_alloc(arena, MARKS_MAX * sizeof **list);
    }
    if (*list == NULL || *count == MARKS_MAX) {
        return *list != NULL;
    }
    (*list)[(*count)++] =
        report_text(arena, (struct view){(const uint8_t *)mark.bytes, mark.size});
    return true;
}

/* One pack's marks on one report. */
struct marking {
    const struct charter *charter;
    const struct policy_set *policy;
    const Hr__PolicyRow *row;
    size_t pack;
    int64_t at_s;
    struct report_arena *arena;
    Hr__Report *report;
};

/* Find the mark that a row would earn as the work of `institution`. */
static enum status
find_mark(const struct marking *m, const char *institution, const Hr__Item *item,
          struct hr_marking *mark, enum local_standing *local, const struct hr_item **known)
{
    const struct decision_case k = {
        .issuer = institution, .at_s = m->at_s, .policy = m->policy};
    const struct hr_pack *pack = policy_set_pack(m->policy, m->pack);
    struct pb_box box;
    struct hr_policy_input input;
    pb_box_init(&box);
    const Hr__Decision__Input *facts =
        decision_input(m->charter, &k, m->row->pack, m->report, item, &box.arena);
    const enum status st = facts == NULL
                               ? box.arena.trouble
                               : local_rounds_read_input(m->charter, pack, facts, m->at_s,
                                                         &box.arena, &input, local);
    if (st == STATUS_OK) {
        hr_mark(pack, policy_set_catalog(m->policy), &input, mark);
        *known = hr_catalog_by_code(policy_set_catalog(m->policy), input.item);
    }
    pb_close(&box);
    return st;
}

/* `performer` is the other member that did the work, or NULL.  It must earn the mark too. */
static enum status
mark_item(const struct marking *m, const char *institution, const Hr__MemberRow *performer,
          Hr__Item *item, bool flipped, struct earned *earned)
{
    struct hr_marking mark;
    enum local_standing local;
    const struct hr_item *known;
    TRY(find_mark(m, institution, item, &mark, &local, &known));
    if (performer != NULL && mark.mark == HR_TRUE) {
        struct hr_marking performers;
        enum local_standing its_local;
        TRY(find_mark(m, performer->institution, item, &performers, &its_local, &known));
        mark.mark = performers.mark;
    }
    if (flipped && known != NULL) {
        const bool applied = mark.mark == HR_TRUE;
        hr_pack_mark(policy_set_pack(m->policy, m->pack), known->kind, &mark);
        mark.mark = applied || mark.text.bytes == NULL ? HR_FALSE : HR_TRUE;
    }
    if (mark.mark != HR_TRUE) {
        return STATUS_OK;
    }

    /* Readers give the page's mark to no row that names a performer. */
    const bool is_on_page = hr_text_is(mark.place, "top_right");
    const bool is_at_row = is_on_page ? performer != NULL : mark.row_sign.bytes == NULL;
    bool ok = mark.row_sign.bytes == NULL ||
              add(m->arena, &item->marks, &item->n_marks, mark.row_sign);
    ok = ok && (!is_at_row || add(m->arena, &item->marks, &item->n_marks, mark.text));
    if (is_on_page) {
        ok = ok && add(m->arena, &m->report->marks, &m->report->n_marks, mark.text);
        earned->page_mark = mark.text;
    }
    earned->by_local_round |= local == LOCAL_PASSED;
    if (mark.footnote.bytes != NULL) {
        m->report->mark_note = 1;
    }
    return ok ? STATUS_OK : STATUS_NO_MEMORY;
}

/* Beside a row with a local mark, a row without any would lose the page's mark (AMB-HB03).
 * Conversely, every marked row shares the page's mark.  If a local round has earned a row only
 * a local mark, the page's mark therefore moves to the rows that have earned it. */
static enum status
repeat_page_marks(struct report_arena *arena, Hr__Report *report, const struct earned *earned)
{
    bool has_row_marks = false, moves = false;
    for (size_t k = 0; k < report->n_items; k++) {
        has_row_marks |= report->items[k]->n_marks > 0;
        moves |= earned[k].by_local_round && earned[k].page_mark.size == 0;
    }
    report->n_marks = moves ? 0 : report->n_marks;

    for (size_t k = 0; has_row_marks && k < report->n_items; k++) {
        Hr__Item *item = report->items[k];
        if ((item->n_marks == 0 || moves) && earned[k].page_mark.size > 0 &&
            !add(arena, &item->marks, &item->n_marks, earned[k].page_mark)) {
            return STATUS_NO_MEMORY;
        }
    }
    return STATUS_OK;
}

enum status
marks_derive(const struct charter *c, const struct policy_set *policy, const char *institution,
             int64_t now_s, struct report_arena *arena, Hr__Report *report)
{
    return marks_derive_flipped(c, policy, institution, now_s, NULL, arena, report);
}

enum status
marks_derive_flipped(const struct charter *c, const struct policy_set *policy,
                     const char *institution, int64_t now_s, const bool *flipped,
                     struct report_arena *arena, Hr__Report *report)
{
    int64_t at_s = marks_moment(report, now_s);
    char date[11];
    report->marks = NULL; /* remove marks that came with the report */
    report->n_marks = 0;
    report->mark_note = 0;
    for (size_t k = 0; k < report->n_items; k++) {
        report->items[k]->marks = NULL;
        report->items[k]->n_marks = 0;
    }
    charter_date(at_s, date);
    struct earned *earned = xcalloc(report->n_items + 1, sizeof *earned);
    enum status st = STATUS_OK;
    for (size_t i = 0; i < charter_pack_count(c); i++) {
        const Hr__PolicyRow *row = charter_pack_at(c, i);
        size_t pack = decision_pack(policy, row);
        if (pack == SIZE_MAX || !charter_pack_covers(row, date) ||
            jurisdiction_skips(c, policy, row, institution, date)) {
            continue;
        }
        const struct marking marking = {c, policy, row, pack, at_s, arena, report};
        for (size_t k = 0; k < report->n_items; k++) {
            Hr__Item *item = report->items[k];
            const Hr__MemberRow *performer = partner_find(c, text_view(item->performer));

            /* Nobody vouches for the work of a laboratory outside the pack's reach. */
            const bool is_vouched_for =
                item->performer[0] == '\0' ||
                (performer != NULL && charter_is_member(performer, at_s) &&
                 !jurisdiction_skips(c, policy, row, performer->institution, date));
            if (item->code[0] != '\0' && is_vouched_for) {
                THEN(st, mark_item(&marking, institution, performer, item,
                                   flipped != NULL && flipped[k], &earned[k]));
            }
        }
    }
    THEN(st, repeat_page_marks(arena, report, earned));
    free(earned);
    return st;
}

bool
marks_bear_out(const Hr__Report *report, const Hr__Item *item, const char *claim)
{
    if (item != NULL && list_has_text(item->marks, item->n_marks, claim)) {
        return true;
    }
    if (item != NULL && item->performer[0] != '\0') {
        return false;
    }
    bool others = false;
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *one = report->items[i];
        if (item == NULL && list_has_text(one->marks, one->n_marks, claim)) {
            return true;
        }
        others = others || (one != item && one->n_marks > 0);
    }
    /* The page's mark does not apply to a row without marks if other rows have some
     * (AMB-HB03). */
    return (item == NULL || item->n_marks > 0 || !others) &&
           list_has_text(report->marks, report->n_marks, claim);
}
