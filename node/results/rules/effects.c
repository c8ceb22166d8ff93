#include "node/results/rules/effects.h"

#include <stdlib.h>
#include <string.h>

#include "node/core/charter/listing.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/local_rounds.h"
#include "proto/civil.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum {
    PACKS_MAX = 64,
    UTC8_MIN = 480,
    DAY_S = 86400,
    CODE_BYTES = CODE_CHARS_MAX + 1,
    MARK_BYTES = 256
};

/* A charter, and its packs in force at the moment that is asked about. */
struct side {
    const struct charter *c;
    const struct policy_set *policy;
    int64_t at_s;
    char day_before[CHARTER_TIME_CHARS];
    size_t pack_count;
    struct {
        const Hr__PolicyRow *row;
        const struct hr_pack *pack;
    } packs[PACKS_MAX];
};

static void
open_side(const struct charter *c, const struct policy_set *policy, int64_t at_s,
          struct side *s)
{
    char date[CHARTER_DATE_CHARS];
    *s = (struct side){.c = c, .policy = policy, .at_s = at_s};
    charter_date(at_s, date);
    charter_time_text(at_s - DAY_S, s->day_before);
    for (size_t i = 0; i < charter_pack_count(c) && s->pack_count < PACKS_MAX; i++) {
        const Hr__PolicyRow *row = charter_pack_at(c, i);
        size_t at = charter_pack_covers(row, date) ? decision_pack(policy, row) : SIZE_MAX;
        if (at != SIZE_MAX) {
            s->packs[s->pack_count].row = row;
            s->packs[s->pack_count++].pack = policy_set_pack(policy, at);
        }
    }
}

/* What the authority did not enter counts as not passed. */
static bool
close_quality(const struct side *s, const struct hr_pack *pack, Hr__Decision__Input *input,
              struct pb_arena *memory)
{
    if (charter_is_stale(s->c, CHARTER_QUALITY, s->at_s) ||
        local_rounds_judge(s->c, pack, input).standing == LOCAL_PASSED) {
        return true;
    }
    if (input->quality == NULL) {
        input->quality = pb_new(memory, &hr__decision__quality__descriptor);
    }
    if (input->quality != NULL && input->quality->rounds == NULL) {
        input->quality->rounds = pb_new(memory, &hr__decision__rounds__descriptor);
    }
    return input->quality != NULL && input->quality->rounds != NULL;
}

/* The strongest verdict that any pack can reach for a result of this member: of the day before,
 * and with the mark that laboratories print on what they hold for recognized. */
static enum status
best(const struct side *s, const char *institution, const struct hr_item *of, const char *code,
     enum hr_verdict *out)
{
    static char status[] = "final";
    char mark[MARK_BYTES], *marks[] = {mark};
    Hr__Report report = HR__REPORT__INIT;
    Hr__Item item;
    Hr__Item *items[] = {&item};
    const struct decision_case k = {
        .issuer = institution, .at_s = s->at_s, .policy = s->policy};
    enum status st = STATUS_OK;
    *out = HR_NO_RULE;
    hr__item__init(&item);
    item.code = (char *)(uintptr_t)code;
    item.status = report.status = status;
    report.examined_at = (char *)(uintptr_t)s->day_before;
    report.marks = marks;
    report.items = items;
    report.n_items = 1;
    for (size_t i = 0; st == STATUS_OK && i < s->pack_count; i++) {
        struct pb_box box;
        struct hr_decision d;
        struct hr_marking m;
        if (!hr_pack_lists(s->packs[i].pack, of->code)) {
            continue;
        }
        hr_pack_mark(s->packs[i].pack, of->kind, &m);
        report.n_marks = m.text.size > 0 && m.text.size < sizeof mark;
        memcpy(mark, m.text.bytes == NULL ? "" : m.text.bytes,
               report.n_marks > 0 ? m.text.size : 0);
        mark[report.n_marks > 0 ? m.text.size : 0] = '\0';
        pb_box_init(&box);
        Hr__Decision__Input *input =
            decision_input(s->c, &k, s->packs[i].row->pack, &report, &item, &box.arena);
        st = input == NULL || !close_quality(s, s->packs[i].pack, input, &box.arena)
                 ? STATUS_NO_MEMORY
                 : policy_input_decide(s->packs[i].pack, policy_set_catalog(s->policy), input,
                                       &d);
        if (st == STATUS_OK && d.at_best > *out) {
            *out = d.at_best;
        }
        pb_close(&box);
    }
    return st;
}

/* ---- one hospital ------------------------------------------------------------- */

static void
name_item(struct rules_effect *e, size_t already, const struct hr_item *item)
{
    if (already < EFFECT_ITEMS_MAX) {
        e->items[already] = item;
    }
}

static enum status
compare(const struct side *before, const struct side *after, const Hr__MemberRow *m,
        struct rules_effect *e)
{
    const struct hr_catalog *catalog = policy_set_catalog(after->policy);
    struct rules_effect w = {0}, g = {0}; /* only for their items */

    /* Results outlast their issuer's membership and role, so only the rules can end a duty. */
    const Hr__MemberRow *earlier = charter_member(before->c, m->institution);
    const bool was = earlier != NULL && listing_concerns(earlier);
    const bool is = was || listing_concerns(m);

    *e = (struct rules_effect){.member = m};
    for (size_t i = 0; is && i < hr_catalog_count(catalog); i++) {
        const struct hr_item *item = hr_catalog_at(catalog, i);
        enum hr_verdict a = HR_NO_RULE, b = HR_NO_RULE;
        char code[CODE_BYTES];
        if (item->code.size >= sizeof code) {
            continue;
        }
        memcpy(code, item->code.bytes, item->code.size);
        code[item->code.size] = '\0';
        enum status st = was ? best(before, m->institution, item, code, &a) : STATUS_OK;
        THEN(st, best(after, m->institution, item, code, &b));
        if (st != STATUS_OK) {
            return st;
        }
        if (a >= HR_MAY && b < HR_MAY) {
            name_item(e, e->lost++, item);
        } else if (b >= HR_MAY && a < HR_MAY) {
            name_item(&g, e->gained++, item);
        } else if (a >= HR_MAY) {
            e->kept++;
            if (b < a) {
                name_item(&w, e->weaker++, item);
            }
        }
    }
    if (e->lost == 0) {
        memcpy(e->items, e->weaker > 0 ? w.items : g.items, sizeof e->items);
    }
    return STATUS_OK;
}

/* ---- all ------------------------------------------------------------------------ */

static int
worst_first(const void *a, const void *b)
{
    const struct rules_effect *x = a, *y = b;
    return x->lost != y->lost       ? (x->lost < y->lost ? 1 : -1)
           : x->weaker != y->weaker ? (x->weaker < y->weaker ? 1 : -1)
           : x->gained != y->gained ? (x->gained < y->gained ? 1 : -1)
                                    : strcmp(x->member->institution, y->member->institution);
}

/* The first noon at which all packs of the charter have begun, if that is later. */
static int64_t
when_all_begun(const struct charter *c, int64_t at_s)
{
    for (size_t i = 0; i < charter_pack_count(c); i++) {
        struct civil day;
        const char *from = charter_pack_at(c, i)->in_force_from;
        if (civil_parse_rfc3339(text_view(from), &day) == STATUS_OK) {
            int64_t noon_s = civil_unix_ms(&day, UTC8_MIN) / 1000 + 12 * 3600;
            at_s = noon_s > at_s ? noon_s : at_s;
        }
    }
    return at_s;
}

enum status
rules_effects(const struct charter *before, const struct charter *after,
              const struct policy_set *policy, int64_t at_s, struct rules_effect **out,
              size_t *count)
{
    /* The day on which the last pack begins may be so far ahead that other documents have run
     * out by then, and nothing seems to change: what happens at once counts, too. */
    int64_t times[2] = {at_s, when_all_begun(after, at_s)};
    size_t time_count = times[1] > at_s ? 2 : 1, used = 0;
    struct side(*sides)[2] = xcalloc(time_count, sizeof *sides);
    enum status st = STATUS_OK;
    *out = xcalloc(charter_member_count(after) + 1, sizeof **out);
    for (size_t k = 0; k < time_count; k++) {
        open_side(before, policy, times[k], &sides[k][0]);
        open_side(after, policy, times[k], &sides[k][1]);
    }
    for (size_t i = 0; st == STATUS_OK && i < charter_member_count(after); i++) {
        struct rules_effect *e = &(*out)[used], other;
        for (size_t k = 0; st == STATUS_OK && k < time_count; k++) {
            st = compare(&sides[k][0], &sides[k][1], charter_member_at(after, i), &other);
            if (st == STATUS_OK && (k == 0 || worst_first(&other, e) < 0)) {
                *e = other;
            }
        }
        used += e->lost + e->weaker + e->gained > 0;
    }
    free(sides);
    if (st != STATUS_OK) {
        free(*out);
        *out = NULL;
        return st;
    }
    list_sort(*out, used, sizeof **out, worst_first);
    *count = used;
    return STATUS_OK;
}
