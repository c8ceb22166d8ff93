#include "node/results/rules/reminders.h"

#include "node/core/charter/listing.h"
#include "node/results/rules/facts.h"
#include "proto/base.h"
#include "proto/page.h"

enum { NAMES_MAX = 8 }; /* names in the sentence; `items` lists all */
/* A loss is urgent within NOTICE_DAYS.  SIGHT_DAYS leave a laboratory time to take part in a
 * round. */
enum {
    DAY_S = 86400,
    NOTICE_DAYS = 31,
    SIGHT_DAYS = 92,
    HALF_YEAR_DAYS = 184,
    DATE_CHARS = 11
};

static const struct {
    const char *name, *text;
} causes[MARK_GIVEN] = {
    [MARK_NOT_IN_FORCE] =
        {"not_in_force",
         N_("The rules are not in force on that day. The authority sets their period.")},
    [MARK_TERRITORY] = {"territory",
                        N_("The list of members places the institution outside the region of "
                           "the rules. If that is wrong, ask the authority to correct it.")},
    [MARK_CLASS] =
        {"class", N_("The rules do not cover an institution of this level, grade or ownership. "
                     "If the list of members is wrong, ask the authority to correct it.")},
    [MARK_POLICY_EXPIRED] =
        {"policy_expired", N_("The policy document has expired. The authority must renew it.")},
    [MARK_MEMBERS_EXPIRED] =
        {"members_expired",
         N_("The list of members has expired. The authority must renew it.")},
    [MARK_FACTS_MISSING] =
        {"facts_missing",
         N_("The list of members lacks the institution's region, level, grade, ownership or "
            "assessment. The authority must complete it.")},
    [MARK_NO_ITEM_LIST] =
        {"no_item_list",
         N_("The rules need an item list, and none is here. The authority must publish it.")},
    [MARK_NOT_ON_LIST] = {"not_on_list",
                          N_("The institution is not on the list of recognized institutions "
                             "for that day. The authority must enter or extend its listing.")},
    [MARK_SUSPENDED] = {"suspended",
                        N_("The institution is listed as suspended, rectifying or withdrawn. "
                           "Medical affairs must apply to the authority for its return.")},
    [MARK_NO_DEVICE] = {"no_device", N_("The reports do not name the device or its detector "
                                        "rows. Hospital IT must send or declare them.")},
    [MARK_NEVER_ASSESSED] =
        {"never_assessed",
         N_("No quality assessment of these items is on record. The department can take part "
            "in one, and the authority enters the result.")},
    [MARK_LOCAL_ROUND] =
        {"local_round",
         N_("Only rounds below the province are on record. They count only for the items of a "
            "local list within their organiser's territory, which the authority signs.")},
    [MARK_QUALITY_EXPIRED] =
        {"quality_expired",
         N_("The quality document has expired. The authority must renew it.")},
    [MARK_INSPECTION] = {"inspection",
                         N_("The quality inspection was failed, or its result is not on "
                            "record. Medical affairs must settle that with the authority.")},
    [MARK_EVALUATION] = {"evaluation",
                         N_("The last half-yearly evaluation was failed, or is not on record. "
                            "The institution must pass one, and the authority must enter it.")},
    [MARK_LAST_YEAR] =
        {"last_year", N_("The last quality round of the year before was failed, or is not on "
                         "record. If the laboratory passed it, the authority must enter it.")},
    [MARK_ROUND_FAILED] = {"round_failed",
                           N_("The latest quality round was failed. The department must pass a "
                              "new one, and the authority must enter it.")},
    [MARK_ROUND_MISSING] = {
        "round_missing",
        N_("A required round of external quality assessment is not on record. The laboratory "
           "must take part, and the authority must enter the result.")}};

const char *
reminders_cause_text(enum mark_cause cause)
{
    assert(cause < MARK_GIVEN && causes[cause].text != NULL);
    return _(causes[cause].text);
}

/* What a reminder says, before it is put into words. */
struct reminder {
    const struct mark_issuer_state *issuer;
    struct mark_verdict verdict;
    const char *what, *level;
    char since[DATE_CHARS], by[DATE_CHARS]; /* `by` is the last day with a mark, or "". */
    json_t *items, *hospitals;
    void (*put)(struct page *, const struct reminder *);
};

/* The time of day of `at_s` on the nearest day of the next (`step` 1) or previous (-1)
 * half-year. */
static int64_t
other_half(int64_t at_s, int64_t step)
{
    char first[DATE_CHARS], day[DATE_CHARS];
    charter_date(at_s, first);
    for (int i = 0; i < HALF_YEAR_DAYS; i++) {
        at_s += step * DAY_S;
        charter_date(at_s, day);
        if ((strcmp(day + 5, "07") < 0) != (strcmp(first + 5, "07") < 0)) {
            break;
        }
    }
    return at_s;
}

/* "钾、钠等12项" */
static void
put_items(struct page *p, const struct reminder *r)
{
    const size_t count = json_array_size(r->items);
    for (size_t i = 0; i < count && i < NAMES_MAX; i++) {
        const struct hr_item *item =
            policy_set_item(r->issuer->policy, json_string_value(json_array_get(r->items, i)));
        const struct hr_text name =
            words_english() && item->name_en.size > 0 ? item->name_en : item->name_zh;
        page_put(p, "%s%.*s", i == 0 ? "" : _(", "), (int)name.size, name.bytes);
    }
    if (count > NAMES_MAX) {
        page_put(p, _(" and others, %zu in all"), count);
    }
}

/* Return the assessment that would prevent a coming loss of the mark, or NULL if none would. */
static const char *
assessment_due(enum mark_cause cause)
{
    if (cause == MARK_ROUND_MISSING || cause == MARK_LAST_YEAR) {
        return _("A round of external quality assessment");
    }
    return cause == MARK_EVALUATION ? _("A passed half-yearly evaluation") : NULL;
}

static void
put_loss(struct page *p, const struct reminder *r)
{
    const Hr__MemberRow *m = charter_member(r->issuer->charter, r->issuer->institution);
    const char *name = m != NULL && m->name[0] != '\0' ? m->name : r->issuer->institution;
    const char *due = r->by[0] == '\0' ? NULL : assessment_due(r->verdict.cause);
    if (due != NULL) {
        page_put(p,
                 _("%s is due by %s, so that these results of %s keep the recognition mark: "),
                 due, r->by, name);
        put_items(p, r);
        page_put(p, _(". %s"), _("The authority must enter its result."));
        return;
    }

    if (r->by[0] == '\0') {
        page_put(p, _("These results of %s get no recognition mark: "), name);
    } else {
        page_put(p, _("These results of %s will lose the recognition mark after %s: "), name,
                 r->by);
    }
    put_items(p, r);
    page_put(p, _(". %s"), reminders_cause_text(r->verdict.cause));
}

static void
append(json_t *list, const struct reminder *r)
{
    const struct hr_text id = hr_pack_id(r->verdict.pack), citation = r->verdict.rule->citation;
    json_t *o = json_pack("{s:s,s:s%,s:O,s:s?,s:s,s:s,s:s}", "what", r->what, "pack", id.bytes,
                          id.size, "items", r->items, "by", r->by[0] == '\0' ? NULL : r->by,
                          "cause", causes[r->verdict.cause].name, "level", r->level,
                          "institution", r->issuer->institution);
    json_array_append_new(list, o);
    for (int english = 0; english < 2; english++) {
        struct page p = {0};
        const bool before = words_speak(english != 0);
        r->put(&p, r);
        page_put(&p, " [%.*s]", (int)citation.size, citation.bytes);
        (void)words_speak(before);
        char *text = page_take(&p);
        json_object_set_new(o, english ? "en" : "zh", json_string(text));
        free(text);
    }
}

/* ---- the issuer ---- */

struct loss {
    struct mark_verdict verdict;
    int64_t from_s; /* The first day without a mark; 0: the mark is lost already. */
};

static bool
is_loss(enum mark_cause cause)
{
    return cause != MARK_GIVEN && cause != MARK_ITEM_UNLISTED;
}

static bool
is_urgent(const struct loss *loss, const struct performed_item *item, int64_t now_s)
{
    const bool is_far = loss->from_s > now_s + (int64_t)NOTICE_DAYS * DAY_S;
    const bool was_never_covered = loss->verdict.cause <= MARK_CLASS && item->long_unmarked;
    const bool was_never_assessed =
        loss->verdict.cause == MARK_NEVER_ASSESSED || loss->verdict.cause == MARK_LOCAL_ROUND;
    return !is_far && !was_never_covered && !was_never_assessed;
}

/* Append one reminder for losses[0] and all that are like it, and strike these out. */
static void
append_group(const struct mark_issuer_state *issuer, const struct performed_item *items,
             struct loss *losses, size_t count, json_t *list)
{
    const struct loss first = losses[0];
    json_auto_t *codes = json_array();
    struct reminder r = {issuer,  first.verdict,  "unmarked",
                         "watch", .items = codes, .put = put_loss};
    const char *previous = "";
    for (size_t i = 0; i < count; i++) {
        struct loss *l = &losses[i];
        if (l->verdict.cause != first.verdict.cause || l->verdict.pack != first.verdict.pack ||
            l->from_s != first.from_s) {
            continue;
        }
        if (strcmp(previous, items[i].probe.code) != 0) {
            json_array_append_new(codes, json_string(items[i].probe.code));
        }
        previous = items[i].probe.code;
        r.level = is_urgent(l, &items[i], issuer->now_s) ? "soon" : r.level;
        l->verdict.cause = MARK_GIVEN;
    }
    if (first.from_s != 0) {
        r.what = first.verdict.cause == MARK_ROUND_MISSING ? "round_due" : "mark_ends";
        charter_date(first.from_s - DAY_S, r.by);
    }
    append(list, &r);
}

/* Ask about each item at the time of its probe, and while it has a mark, at each of the `later`
 * times, which end with 0. */
static enum status
append_losses(const struct mark_issuer_state *issuer, const struct performed_item *items,
              size_t count, const int64_t *later, json_t *list)
{
    struct loss *losses = xcalloc(count + 1, sizeof *losses);
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        struct mark_probe probe = items[i].probe;
        st = mark_cause_find(issuer, &probe, &losses[i].verdict);
        for (const int64_t *at = later;
             st == STATUS_OK && *at != 0 && losses[i].verdict.cause == MARK_GIVEN; at++) {
            probe.at_s = losses[i].from_s = *at;
            st = mark_cause_find(issuer, &probe, &losses[i].verdict);
        }
    }
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        if (is_loss(losses[i].verdict.cause)) {
            append_group(issuer, items + i, losses + i, count - i, list);
        }
    }
    free(losses);
    return st;
}

/* Whether a period of the charter begins on this day, or ended the day before. */
static bool
charter_changes_on(const struct mark_issuer_state *issuer, int64_t at_s)
{
    const Hr__MemberRow *m = charter_member(issuer->charter, issuer->institution);
    char day[DATE_CHARS], eve[DATE_CHARS];
    bool changes = false;
    charter_date(at_s, day);
    charter_date(at_s - DAY_S, eve);
    for (size_t i = 0; m != NULL && i < m->n_listings; i++) {
        changes |=
            strcmp(m->listings[i]->from, day) == 0 || strcmp(m->listings[i]->to, eve) == 0;
    }
    for (size_t i = 0; i < charter_pack_count(issuer->charter); i++) {
        changes |= strcmp(charter_pack_at(issuer->charter, i)->in_force_to, eve) == 0;
    }
    return changes;
}

static void
put_rectifying(struct page *p, const struct reminder *r)
{
    page_put(p, "%s", _("this hospital is rectifying; until that is over it may not perform "));
    if (json_array_size(r->items) > 0) {
        put_items(p, r);
    } else {
        page_put(p, "%s", _("the examinations that the authority's notice names"));
    }
}

/* Hunan 2025 二（四） forbids the failed examinations during a rectification.  That is a duty
 * beside the mark. */
static void
append_rectifying(const struct mark_issuer_state *issuer, const Hr__PolicyRow *row,
                  json_t *list)
{
    const Hr__MemberRow *m = charter_member(issuer->charter, issuer->institution);
    const size_t at = decision_pack(issuer->policy, row);
    char today[DATE_CHARS], code[CODE_CHARS_MAX + 1];
    charter_date(issuer->now_s, today);
    const Hr__Listing *last = m == NULL ? NULL : listing_on(m, row->pack, today);
    if (at == SIZE_MAX || !charter_pack_covers(row, today) || last == NULL ||
        strcmp(last->status, "rectifying") != 0) {
        return;
    }
    const struct hr_pack *pack = policy_set_pack(issuer->policy, at);
    const struct hr_catalog *catalog = policy_set_catalog(issuer->policy);
    json_auto_t *failed = json_array();
    struct reminder r = {
        issuer,
        {MARK_SUSPENDED, pack, hr_pack_check_rule(pack, HR_ISSUER_NOT_RECTIFYING)},
        "rectifying",
        "watch",
        .items = failed,
        .put = put_rectifying};
    snprintf(r.by, sizeof r.by, "%s", last->to);
    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        const struct hr_text text = hr_catalog_at(catalog, i)->code;
        snprintf(code, sizeof code, "%.*s", (int)text.size, text.bytes);
        if (decision_declaration_refuted(issuer->charter, issuer->institution, code,
                                         issuer->now_s)) {
            json_array_append_new(failed, json_string(code));
        }
    }
    if (r.verdict.rule != NULL) {
        append(list, &r);
    }
}

enum status
reminders_of_issuer(const struct mark_issuer_state *issuer, const struct performed_item *items,
                    size_t count, json_t *list)
{
    const int64_t next_half_s = other_half(issuer->now_s, 1);
    int64_t later[SIGHT_DAYS + 1] = {0};
    size_t days = 0;
    for (int64_t i = 1; i <= SIGHT_DAYS; i++) {
        const int64_t at_s = issuer->now_s + i * DAY_S;
        const bool is_in_sight = i <= NOTICE_DAYS || at_s < next_half_s;
        if (at_s == next_half_s ||
            (is_in_sight && count > 0 && charter_changes_on(issuer, at_s))) {
            later[days++] = at_s;
        }
    }
    for (size_t i = 0; i < charter_pack_count(issuer->charter); i++) {
        append_rectifying(issuer, charter_pack_at(issuer->charter, i), list);
    }
    return append_losses(issuer, items, count, later, list);
}

enum status
reminders_of_backlog(const struct mark_issuer_state *issuer, const struct performed_item *items,
                     size_t count, json_t *list)
{
    return append_losses(issuer, items, count, &(const int64_t){0}, list);
}

/* ---- the authority, which enters the rounds ---- */

static void
put_missing_rounds(struct page *p, const struct reminder *r)
{
    const size_t count = json_array_size(r->hospitals);
    page_put(p,
             _("Enter the quality rounds since %s. Without them, results after %s are not "
               "recognized. They are missing for "),
             r->since, r->by);
    for (size_t i = 0; i < count && i < NAMES_MAX; i++) {
        page_put(p, "%s%s", i == 0 ? "" : _(", "),
                 json_string_value(json_array_get(r->hospitals, i)));
    }
    if (count > NAMES_MAX) {
        page_put(p, _(" and others, %zu hospitals in all"), count);
    }
}

/* Find the laboratory item of a pack that was assessed last.  Returns false if there is none,
 * or if that was on `since` or later. A single item without a round thus raises nothing,
 * because the hospital may have given it up. */
static bool
find_idle_laboratory(const struct mark_issuer_state *hospital, const struct hr_pack *pack,
                     const char *since, struct mark_probe *probe)
{
    const char *latest = "";
    for (size_t i = 0; i < hr_pack_item_count(pack) && strcmp(latest, since) < 0; i++) {
        char code[sizeof probe->code];
        const struct hr_text text = hr_pack_item(pack, i)->code;
        snprintf(code, sizeof code, "%.*s", (int)text.size, text.bytes);
        const Hr__QualityRow *row =
            charter_quality(hospital->charter, hospital->institution, code);
        for (size_t k = 0; row != NULL && k < row->n_rounds; k++) {
            const struct hr_item *item = strcmp(row->rounds[k]->date, latest) > 0
                                             ? policy_set_item(hospital->policy, code)
                                             : NULL;
            if (item != NULL && item->kind == HR_LAB) {
                latest = row->rounds[k]->date;
                memcpy(probe->code, code, sizeof code);
            }
        }
    }
    return latest[0] != '\0' && strcmp(latest, since) < 0;
}

/* Name the hospitals whose results get no mark at `at_s` for want of a round. */
static enum status
append_missing_rounds(struct reminder r, const struct hr_pack *pack, int64_t at_s, json_t *list)
{
    json_auto_t *names = json_array(), *no_items = json_array();
    struct mark_issuer_state hospital = *r.issuer;
    const int64_t last_day_s = other_half(at_s, -1);
    charter_date(last_day_s, r.by);
    charter_date(other_half(last_day_s, -1) + DAY_S, r.since);
    hospital.now_s = charter_document(hospital.charter, CHARTER_QUALITY)
                         ->header.issued_at_s; /* An expiry must not hide this task. */
    for (size_t i = 0; i < charter_member_count(hospital.charter); i++) {
        const Hr__MemberRow *m = charter_member_at(hospital.charter, i);
        struct mark_probe probe = {.at_s = at_s};
        struct mark_verdict v = {.cause = MARK_GIVEN};
        hospital.institution = m->institution;
        if (charter_is_member(m, r.issuer->now_s) &&
            find_idle_laboratory(&hospital, pack, r.since, &probe)) {
            TRY(mark_cause_find(&hospital, &probe, &v));
        }
        if (v.pack == pack && (v.cause == MARK_ROUND_MISSING || v.cause == MARK_LAST_YEAR)) {
            r.verdict = v;
            json_array_append_new(names, json_string(m->name));
        }
    }
    r.hospitals = names;
    r.items = no_items;
    r.put = put_missing_rounds;
    if (r.verdict.pack != NULL) {
        append(list, &r);
    }
    return STATUS_OK;
}

enum status
reminders_of_authority(const struct mark_issuer_state *authority, json_t *list)
{
    const struct charter *c = authority->charter;
    const int64_t next_half_s = other_half(authority->now_s, 1);
    const bool half_ends_soon = next_half_s <= authority->now_s + (int64_t)NOTICE_DAYS * DAY_S;
    for (size_t i = 0;
         charter_document(c, CHARTER_QUALITY) != NULL && i < charter_pack_count(c); i++) {
        const size_t at = decision_pack(authority->policy, charter_pack_at(c, i));
        if (at == SIZE_MAX) {
            continue;
        }
        const struct hr_pack *pack = policy_set_pack(authority->policy, at);
        TRY(append_missing_rounds(
            (struct reminder){authority, .what = "rounds_overdue", .level = "now"}, pack,
            authority->now_s, list));
        if (half_ends_soon) {
            TRY(append_missing_rounds(
                (struct reminder){authority, .what = "rounds_due", .level = "soon"}, pack,
                next_half_s, list));
        }
    }
    return STATUS_OK;
}
