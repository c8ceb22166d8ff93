#include "node/exchange/lookup/answer/grouping.h"

#include "proto/base.h"

/* An older result is always shown if it is unread, critical, recalled, or perhaps of another
 * patient, or if it matters for a transfusion. */
static bool
is_mere_history(const Hr__Answer__Result *result)
{
    return result->older && result->row != NULL && !result->row->critical &&
           result->recalled == NULL && result->identity_in_doubt[0] == '\0' &&
           result->row->blood_traits == 0;
}

void
grouping_drop_history(Hr__Answer__Lookup *answer)
{
    bool any = false;
    for (size_t i = 0; i < answer->n_results; i++) {
        any |= is_mere_history(answer->results[i]);
    }

    for (size_t i = 0; any && i < answer->n_results; i++) {
        const Hr__Answer__Result *result = answer->results[i];
        const Hr__Answer__Result *named =
            is_mere_history(result) ? NULL : caveat_newer_result(answer, result);

        /* Drop nothing if a caveat cites a result that would go, or cites one that is no valid
         * recheck, because an older result may then be the recheck. */
        if (named != NULL && (is_mere_history(named) || !named->row->counts_as_recheck)) {
            return;
        }
    }

    size_t kept = 0;
    for (size_t i = 0; i < answer->n_results; i++) {
        if (!is_mere_history(answer->results[i])) {
            answer->results[kept++] = answer->results[i];
        }
    }
    answer->n_results = kept;
}

static bool
is_same_report(const Hr__Answer__Result *a, const Hr__Answer__Result *b)
{
    return a->leaf == b->leaf && strcmp(a->origin, b->origin) == 0 &&
           (a->row == NULL) == (b->row == NULL) && a->examined == b->examined;
}

static void
join_report(struct grouping *grouping, Hr__Answer__Result *const *results,
            struct grouped_row *row)
{
    for (size_t i = grouping->report_count; i-- > 0;) {
        struct grouped_report *report = &grouping->reports[i];
        if (is_same_report(results[report->first->result], results[row->result])) {
            report->last->next = row;
            report->last = row;
            return;
        }
    }
    grouping->reports[grouping->report_count++] = (struct grouped_report){row, row};
}

/* Decisions are compared with memcmp.  Unequal padding would at worst list a verdict twice. */
static bool
is_same_verdict(const struct lookup_again *a, const struct lookup_again *b)
{
    bool same = a->count == b->count;
    for (size_t i = 0; same && i < a->count; i++) {
        const unsigned char *one = (const void *)&a->decisions[i],
                            *other = (const void *)&b->decisions[i];
        same = a->packs[i] == b->packs[i] && memcmp(one, other, sizeof *a->decisions) == 0;
    }
    return same;
}

static size_t
verdict_of(struct grouping *grouping, const struct lookup_told *told, size_t result)
{
    for (size_t i = 0; i < grouping->verdict_count; i++) {
        if (is_same_verdict(&told->results[grouping->verdicts[i]], &told->results[result])) {
            return i;
        }
    }
    grouping->verdicts[grouping->verdict_count] = result;
    return grouping->verdict_count++;
}

bool
grouping_open(struct grouping *grouping, const struct lookup_told *told)
{
    const size_t count = told->answer->n_results;
    size_t caveats = 0;
    for (size_t i = 0; i < count; i++) {
        CAVEATS_EACH (caveat, &told->results[i].caveats) {
            caveats++;
        }
    }

    *grouping = (struct grouping){
        .rows = pb_take(told->memory, (count + 1) * sizeof *grouping->rows),
        .reports = pb_take(told->memory, (count + 1) * sizeof *grouping->reports),
        .verdicts = pb_take(told->memory, (count + 1) * sizeof *grouping->verdicts),
        .compared = pb_take(told->memory, (count + 1) * sizeof(ProtobufCMessage *)),
        .caveats = pb_take(told->memory, (caveats + 1) * sizeof(struct caveat *))};
    if (told->memory->trouble != STATUS_OK) {
        return false;
    }

    struct grouped_row *row = grouping->rows;
    for (size_t i = 0; i < count; i++) {
        if (told->history || !is_mere_history(told->answer->results[i])) {
            *row = (struct grouped_row){.result = i, .verdict = verdict_of(grouping, told, i)};
            join_report(grouping, told->answer->results, row++);
        }
    }

    grouping->caveat_by_text = json_object();
    return true;
}

void
grouping_close(struct grouping *grouping)
{
    json_decref(grouping->caveat_by_text);
}

size_t
grouping_caveat(struct grouping *grouping, const struct caveat *caveat)
{
    const json_t *known = json_object_get(grouping->caveat_by_text, caveat->text);
    if (known != NULL) {
        const size_t index = (size_t)json_integer_value(known);
        const struct caveat *grouped = grouping->caveats[index];
        if (grouped->kind == caveat->kind && grouped->retry == caveat->retry &&
            grouped->see_all == caveat->see_all &&
            grouped->acknowledge == caveat->acknowledge) {
            return index;
        }
    }
    json_object_set_new_nocheck(grouping->caveat_by_text, caveat->text,
                                json_integer((json_int_t)grouping->caveat_count));
    grouping->caveats[grouping->caveat_count] = caveat;
    return grouping->caveat_count++;
}
