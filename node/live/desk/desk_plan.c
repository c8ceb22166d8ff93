#include "node/live/desk/desk_plan.h"

#include <stdlib.h>
#include <string.h>

#include "proto/json_read.h"
#include "proto/words.h"

/* ---- one result ------------------------------------------------------------------------ */

const json_t *
desk_decision(const json_t *result)
{
    return json_array_get(json_object_get(result, "decisions"), 0);
}

enum hr_verdict
desk_verdict(const json_t *decision)
{
    const char *name = json_text(decision, "shown");
    name = name[0] == '\0' ? json_text(decision, "verdict") : name;
    for (unsigned v = HR_BARRED; v <= HR_MUST; v++) {
        if (strcmp(name, hr_verdict_name((enum hr_verdict)v)) == 0) {
            return (enum hr_verdict)v;
        }
    }
    return HR_NO_RULE;
}

enum desk_state
desk_state(const json_t *result, const json_t *done)
{
    const json_t *decision = desk_decision(result);
    const json_t *recorded = json_object_get(done, json_text(decision, "decided"));
    if (json_flag(recorded, "waits")) {
        return DESK_WAITS;
    }
    if (recorded != NULL) {
        return strcmp(json_text(recorded, "what"), "recognized") == 0 ? DESK_TAKEN
                                                                      : DESK_REPEATED;
    }
    if (json_flag(result, "own")) {
        return DESK_OWN;
    }
    if (decision == NULL || json_text(result, "report_id")[0] == '\0' ||
        !json_is_string(json_object_get(result, "status"))) {
        return DESK_CLOSED;
    }
    if (strcmp(json_text(result, "place"), "reported_earlier") == 0) {
        return DESK_OLDER;
    }
    return desk_verdict(decision) == HR_BARRED ? DESK_BARRED
           : json_flag(result, "preselected")  ? DESK_TAKE
                                               : DESK_ASK;
}

bool
desk_is_unchanged(const json_t *r)
{
    const char *before = json_text(json_object_get(r, "recalled"), "used_value");
    size_t same = strlen(json_text(r, "value"));
    return same > 0 && strncmp(before, json_text(r, "value"), same) == 0 &&
           (before[same] == '\0' || before[same] == ' ');
}

/* Does something about the result want the physician's eyes? */
static bool
is_remarkable(const json_t *r)
{
    static const char *const members[] = {"critical", "contradicted", "disputed", "doubtful",
                                          "newer",    "paper",        "brought"};
    bool found = json_is_object(json_object_get(r, "recalled")) && !desk_is_unchanged(r);
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        found = found || json_flag(r, members[i]);
    }
    return found;
}

bool
desk_replaced(const json_t *r, const json_t *value)
{
    const json_t *leaf = json_object_get(json_object_get(value, "other"), "leaf");
    return strcmp(json_text(value, "place"), "reported_earlier") == 0 && leaf != NULL &&
           json_equal(leaf, json_object_get(r, "leaf")) &&
           strcmp(json_text(r, "origin"), json_text(value, "origin")) == 0 &&
           strcmp(json_text(r, "item"), json_text(value, "item")) == 0;
}

/* Does the value that replaced this one have a line, which names it? */
static bool
is_replaced(const json_t *r, const json_t *results)
{
    bool found = false;
    for (size_t i = 0; i < json_array_size(results); i++) {
        found = found || desk_replaced(json_array_get(results, i), r);
    }
    return found;
}

/* Is `r` only an older result of the test that `shown` has newer? */
static bool
is_earlier(const json_t *r, const json_t *done, const json_t *shown)
{
    enum desk_state state = desk_state(r, done);
    return shown != NULL && state >= DESK_OWN && state <= DESK_TAKE && !is_remarkable(r) &&
           strcmp(json_text(r, "item"), json_text(shown, "item")) == 0 &&
           strcmp(json_text(r, "identity_in_doubt"), json_text(shown, "identity_in_doubt")) ==
               0 &&
           strcmp(json_text(r, "report_id"), json_text(shown, "report_id")) != 0 &&
           strcmp(json_text(r, "examined_at"), json_text(shown, "examined_at")) < 0;
}

const char *
desk_germ(const json_t *result)
{
    const char *item = json_text(result, "item"), *germ = json_text(result, "organism");
    germ =
        germ[0] == '\0' && strcmp(item, "LAB.BACT.ID") == 0 ? json_text(result, "value") : germ;
    return strncmp(item, "LAB.BACT.", 9) == 0 && germ[0] != '\0' ? germ : NULL;
}

bool
desk_same_germ(const json_t *a, const json_t *b)
{
    const char *x = desk_germ(a), *y = desk_germ(b);
    return x != NULL && y != NULL && strcmp(x, y) == 0 &&
           strcmp(json_text(a, "report_id"), json_text(b, "report_id")) == 0 &&
           strcmp(json_text(a, "issuer"), json_text(b, "issuer")) == 0;
}

/* ---- lines ------------------------------------------------------------------------------- */

static bool
answers(const json_t *r, const json_t *item)
{
    const char *asked =
        json_text(r, "asked")[0] == '\0' ? json_text(r, "item") : json_text(r, "asked");
    return asked[0] != '\0' && strcmp(asked, json_text(item, "item")) == 0;
}

/* Is the same examination asked for before this place? */
static bool
is_repeated(const json_t *items, size_t at)
{
    const char *code = json_text(json_array_get(items, at), "item");
    bool found = false;
    for (size_t i = 0; code[0] != '\0' && i < at; i++) {
        found = found || strcmp(json_text(json_array_get(items, i), "item"), code) == 0;
    }
    return found;
}

/* Add the lines of one examination, and count what it leaves to do. */
static void
add_item(struct desk_plan *p, const json_t *item, const json_t *results, const json_t *done)
{
    const json_t *shown = NULL;
    size_t first = p->line_count;
    enum desk_state best = json_text(item, "item")[0] == '\0' ? DESK_UNKNOWN : DESK_NONE;
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *r = json_array_get(results, i);
        if (!answers(r, item)) {
            continue;
        }
        if (desk_state(r, done) == DESK_OLDER && is_replaced(r, results)) {
            continue;
        }
        if (is_earlier(r, done, shown)) {
            p->lines[first].earlier++;
            continue;
        }
        enum desk_state state = desk_state(r, done);
        size_t same = first;
        while (same < p->line_count && !desk_same_germ(p->lines[same].result, r)) {
            same++;
        }
        if (same < p->line_count) {
            struct desk_line *l = &p->lines[same];
            l->state = state > l->state ? state : l->state;
            best = state > best ? state : best;
            continue;
        }
        shown = shown == NULL ? r : shown;
        best = state > best ? state : best;
        p->lines[p->line_count++] =
            (struct desk_line){.item = item, .result = r, .row = i, .state = state};
    }
    if (shown == NULL) {
        p->lines[p->line_count++] = (struct desk_line){.item = item, .state = best};
    }
    p->taken += best == DESK_TAKEN;
    p->take += best == DESK_TAKE;
    p->ask += best >= DESK_OWN && best <= DESK_ASK;
    p->order += best < DESK_OWN;
}

/* ---- groups ------------------------------------------------------------------------------ */

static enum hr_kind
kind_of(const struct desk_line *l, const struct policy_set *policy)
{
    const char *code = json_text(l->item, "item");
    const struct hr_item *item = policy_set_item(policy, code);
    return item == NULL ? (enum hr_kind)0 : item->kind;
}

static bool
is_same_group(const struct desk_group *a, const struct desk_group *b)
{
    return a->panel == NULL || b->panel == NULL ? a->panel == b->panel && a->kind == b->kind
                                                : strcmp(a->panel, b->panel) == 0;
}

/* Let groups with a critical value come first. */
static void
raise_critical(struct desk_plan *p, const struct desk_group *of)
{
    size_t to = 0;
    for (size_t g = 0; g < p->group_count; g++) {
        struct desk_group group = p->groups[g];
        bool critical = false;
        for (size_t i = 0; i < p->line_count; i++) {
            critical = critical || (is_same_group(&group, &of[i]) &&
                                    json_flag(p->lines[i].result, "critical"));
        }
        if (critical) {
            for (size_t k = g; k > to; k--) {
                p->groups[k] = p->groups[k - 1];
            }
            p->groups[to++] = group;
        }
    }
}

/* Bring the lines of each group together, critical ones first, all else as it was asked. */
static enum status
make_groups(struct desk_plan *p, const struct policy_set *policy)
{
    struct desk_group *of = calloc(p->line_count + 1, sizeof *of);
    struct desk_line *sorted = calloc(p->line_count + 1, sizeof *sorted);
    size_t count = 0;
    if (of == NULL || sorted == NULL) {
        free(of);
        free(sorted);
        return STATUS_NO_MEMORY;
    }
    for (size_t i = 0; i < p->line_count; i++) {
        of[i] = (struct desk_group){
            .panel = json_string_value(json_object_get(p->lines[i].item, "panel")),
            .kind = kind_of(&p->lines[i], policy)};
        size_t g = 0;
        while (g < p->group_count && !is_same_group(&p->groups[g], &of[i])) {
            g++;
        }
        if (g == p->group_count) {
            p->groups[p->group_count++] = of[i];
        }
    }
    raise_critical(p, of);
    for (size_t g = 0; g < p->group_count; g++) {
        p->groups[g].first = count;
        for (int critical = 1; critical >= 0; critical--) {
            for (size_t i = 0; i < p->line_count; i++) {
                if (is_same_group(&p->groups[g], &of[i]) &&
                    json_flag(p->lines[i].result, "critical") == (critical == 1)) {
                    sorted[count++] = p->lines[i];
                }
            }
        }
        p->groups[g].count = count - p->groups[g].first;
    }
    free(of);
    free(p->lines);
    p->lines = sorted;
    return STATUS_OK;
}

enum status
desk_plan(const json_t *answer, const json_t *done, const struct policy_set *policy,
          struct desk_plan *out)
{
    const json_t *items = json_object_get(answer, "items");
    const json_t *results = json_object_get(answer, "results");
    size_t most = json_array_size(items) + json_array_size(results) + 1;
    *out = (struct desk_plan){.lines = calloc(most, sizeof *out->lines),
                              .groups = calloc(most, sizeof *out->groups)};
    if (out->lines == NULL || out->groups == NULL) {
        desk_plan_free(out);
        return STATUS_NO_MEMORY;
    }
    for (size_t i = 0; i < json_array_size(items); i++) {
        if (!is_repeated(items, i)) {
            add_item(out, json_array_get(items, i), results, done);
        }
    }
    for (size_t i = 0; i < json_array_size(results); i++) { /* nothing may be lost */
        const json_t *r = json_array_get(results, i);
        bool there = false;
        for (size_t k = 0; !there && k < json_array_size(items); k++) {
            there = answers(r, json_array_get(items, k));
        }
        if (!there) {
            out->lines[out->line_count++] =
                (struct desk_line){.result = r, .row = i, .state = desk_state(r, done)};
        }
    }
    enum status st = make_groups(out, policy);
    if (st != STATUS_OK) {
        desk_plan_free(out);
    }
    return st;
}

void
desk_plan_free(struct desk_plan *p)
{
    free(p->lines);
    free(p->groups);
    *p = (struct desk_plan){.lines = NULL};
}

bool
desk_plan_has(const struct desk_plan *p, const json_t *item, enum desk_state state)
{
    bool found = false;
    for (size_t i = 0; i < p->line_count; i++) {
        found = found || (p->lines[i].item == item && p->lines[i].state == state);
    }
    return found;
}

const char *
desk_unseen_words(const json_t *unseen)
{
    const char *why = json_text(unseen, "why");
    return strcmp(why, "unmapped") == 0
               ? _(" has reports of this patient that cannot be searched by examination: "
                   "ask there.")
           : strcmp(why, "not_heard") == 0
               ? _(" was not heard for long, so what it published lately is not known: "
                   "ask there.")
               : _(" has not sent anything yet, so what it holds is not known.");
}
