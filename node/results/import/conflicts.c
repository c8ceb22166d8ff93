#include "node/results/import/conflicts.h"

#include "node/core/vocabulary/own_lines.h"
#include "node/results/clinical/culture.h"
#include "node/results/import/isolates.h"
#include "node/results/publish/assessment.h"

void
conflicts_add(struct import_run *run, struct draft *draft, Hr__Item *result,
              struct code_conflict conflict)
{
    if (conflict.named == NULL) {
        return;
    }

    struct code_conflict *grown =
        report_grow(run->arena, draft->conflicts, draft->conflict_count, &draft->conflict_room,
                    sizeof conflict);
    if (grown != NULL) {
        conflict.result = result;
        grown[draft->conflict_count++] = conflict;
        draft->conflicts = grown;
    }
}

/* With a NULL `test`, the result is judged as it is. */
static bool
is_critical_as(const struct import_run *run, const Hr__Report *report, Hr__Item result,
               const struct catalog_item *test)
{
    if (test != NULL) {
        result.code = report_text(run->arena, text_view(test->code));
    }
    return value_critical(codemap_clinical(run->o->map), report, &result);
}

void
conflicts_flag(struct import_run *run, const struct draft *draft)
{
    const Hr__Report *report = draft->report;
    for (size_t i = 0; i < draft->conflict_count; i++) {
        const struct code_conflict *conflict = &draft->conflicts[i];
        Hr__Item *result = conflict->result;

        /* A drug in an antibiogram may have its culture's code, and the name of a drug level.
         */
        const bool is_drug = isolate_is_susceptibility(result);
        const bool has_value = result->value[0] != '\0' &&
                               said_value(text_view(result->value), false) == SAID_VALUE;
        if (result->code[0] != '\0' || is_drug || !has_value ||
            is_critical_as(run, report, *result, NULL)) {
            continue;
        }

        if (is_critical_as(run, report, *result, conflict->named) ||
            is_critical_as(run, report, *result, conflict->coded)) {
            result->critical = true;
            result->note =
                report_join(run->arena, own_line_with(run->arena, OWN_CODE_CONFLICT, ""), "\n",
                            result->note);
        }
    }
}

void
conflicts_unflag(struct import_run *run, Hr__Item *result)
{
    if (result->code[0] != '\0' && own_note_says(result->note, OWN_CODE_CONFLICT)) {
        result->critical = false;
        result->note = own_note_without(run->arena, result->note, OWN_CODE_CONFLICT);
    }
}
