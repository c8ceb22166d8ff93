/* trail/logs.c: finds a hospital's logs, and a log's month, for the joins and the form. */
#include "node/core/charter/hosts.h"
#include "node/oversight/audit/trail/impl.h"
#include "proto/base.h"
#include "proto/list.h"

size_t
trail_first_of(const struct trail *trail, uint64_t who)
{
    size_t low;
    LIST_PLACE(low, trail->row_count, trail->by_who[low].who < who);
    return low < trail->row_count && trail->by_who[low].who == who ? low : trail->row_count;
}

int64_t
trail_last_ms(const struct trail *trail, uint64_t who)
{
    int64_t last_ms = INT64_MIN;
    for (size_t i = trail_first_of(trail, who);
         i < trail->row_count && trail->by_who[i].who == who; i++) {
        const struct trail_row *log = &trail->rows[trail->by_who[i].log];
        bool later = log->first_ms <= log->last_ms && log->last_ms > last_ms;
        last_ms = later ? log->last_ms : last_ms;
    }
    return last_ms;
}

static struct trail_hosted *
find_hosted(const struct trail *trail, uint64_t number, size_t *place)
{
    size_t at;
    LIST_PLACE(at, trail->hosted_count, trail->hosted[at].number < number);
    *place = at;
    return at < trail->hosted_count && trail->hosted[at].number == number ? &trail->hosted[at]
                                                                          : NULL;
}

/* Find a hosted member, or add it under this name. */
static struct trail_hosted *
add_hosted(struct trail *trail, uint64_t number, const char *hospital)
{
    size_t at;
    if (find_hosted(trail, number, &at) == NULL) {
        char *name = xstrdup(hospital);
        list_insert(&trail->hosted, &trail->hosted_count, &trail->hosted_room, at,
                    sizeof *trail->hosted);
        trail->hosted[at] = (struct trail_hosted){.number = number, .hospital = name};
    }
    return &trail->hosted[at];
}

void
trail_name_members(struct trail *trail, const struct charter *charter)
{
    const int64_t month_s = trail_month_ms(trail->options.month) / 1000;
    const int64_t end_s = trail_month_ms(trail->options.month + 1) / 1000 - 1;
    for (size_t i = 0; i < trail->row_count; i++) {
        const struct trail_row *log = &trail->rows[i];
        const char *node = log->hospital + strlen(log->network) + 1;
        const Hr__MemberRow *member;
        size_t place = 0;
        while (strcmp(log->network, charter_network(charter)) == 0 &&
               (member = charter_next_hosted(charter, node, &place)) != NULL) {
            char name[ORIGIN_CHARS_MAX + 1];
            snprintf(name, sizeof name, "%s/%s", log->network, member->institution);
            struct trail_hosted *hosted =
                add_hosted(trail, trail_member(node, text_view(member->institution)), name);
            hosted->listed = charter_hosts_at(charter, node, member->institution, month_s) ||
                             charter_hosts_at(charter, node, member->institution, end_s);
        }
    }
}

static struct trail_hosted *
hosted_of(struct trail *trail, const struct trail_fact *fact)
{
    char name[ORIGIN_CHARS_MAX + 2];
    size_t at;
    struct trail_hosted *known = find_hosted(trail, fact->member, &at);
    if (known != NULL) {
        return known;
    }
    snprintf(name, sizeof name, "%s+", trail->rows[fact->log].hospital);
    return add_hosted(trail, trail->rows[fact->log].who, name);
}

const char *
trail_hospital_of(struct trail *trail, const struct trail_fact *fact)
{
    return fact->member == 0 ? trail->rows[fact->log].hospital
                             : hosted_of(trail, fact)->hospital;
}

static struct trail_month *
hosted_month(struct trail *trail, const struct trail_fact *fact, int32_t month)
{
    struct trail_hosted *hosted = hosted_of(trail, fact);
    if (month < 0 || month >= TRAIL_MONTHS_MAX) {
        return NULL;
    }
    if (hosted->months == NULL) {
        hosted->months = xcalloc(TRAIL_MONTHS_MAX, sizeof *hosted->months);
    }
    return &hosted->months[month];
}

struct trail_month *
trail_month_at(struct trail *trail, const struct trail_fact *fact, int64_t at_ms)
{
    const struct trail_row *row = &trail->rows[fact->log];
    int32_t month = trail_month_of(at_ms) - row->first_month;
    if (month < 0 || (size_t)month >= row->month_count) {
        return NULL;
    }
    return fact->member == 0 ? &row->months[month]
                             : hosted_month(trail, fact, trail_month_of(at_ms));
}
