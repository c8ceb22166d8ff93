#include "node/oversight/authority/prevailing.h"

#include "proto/base.h"

#include "node/core/charter/hosts.h"
#include "node/core/charter/pack_row.h"
#include "node/core/charter/quality_row.h"
#include "node/oversight/authority/items/narrower.h"
#include "node/results/rules/duty.h"
#include "node/results/rules/jurisdiction.h"
#include "policy/text.h"
#include "proto/imaging.h"
#include "proto/json/json_set.h"

enum { MANY_DETECTOR_ROWS = 256, NAMES_SHOWN = 60 };

static void
add_name(json_t *names, const struct policy_set *policy, const char *code)
{
    char name[ITEM_TEXT_BYTES];
    json_set_flag(names, item_name_of(policy, code, name), true);
}

static void
put_names(struct page *page, json_t *names)
{
    const char *name;
    json_t *unused;
    size_t count = 0;
    json_object_foreach(names, name, unused)
    {
        if (count == NAMES_SHOWN) {
            page_put(page, _(" and %zu more"), json_object_size(names) - count);
            break;
        }
        page_put(page, "%s", count++ == 0 ? "" : _(", "));
        page_put_foreign(page, name);
    }
}

/* ---- an exclusion ---- */

static const struct hr_pack *
rules_of(const struct comparing *comparing, const Hr__PolicyRow *row)
{
    const size_t at = row == NULL ? SIZE_MAX : decision_pack(comparing->policy, row);
    return at == SIZE_MAX ? NULL : policy_set_pack(comparing->policy, at);
}

/* Whether a pack applies anywhere that the list's own does.  `own` is NULL if it is not known.
 */
static bool
overlaps(const struct comparing *comparing, const Hr__PolicyRow *row, const Hr__PolicyRow *own)
{
    const struct hr_pack *rules = rules_of(comparing, row),
                         *own_rules = rules_of(comparing, own);
    if (rules == NULL || own_rules == NULL || row == own) {
        return rules != NULL;
    }
    if (pack_local_territory(own->pack) != NULL) {
        return jurisdiction_overlaps(rules, pack_local_territory(own->pack));
    }

    for (size_t i = 0; i < charter_member_count(comparing->after); i++) {
        const Hr__MemberRow *member = charter_member_at(comparing->after, i);
        if (charter_is_hospital(member) && jurisdiction_digits(rules, member->territory) > 0 &&
            jurisdiction_digits(own_rules, member->territory) > 0) {
            return true;
        }
    }
    return false;
}

/* Return the codes that the list excludes, each with whether a row names it.  The others are
 * narrower than such an item.  The rows that name no known item go to `unknown`. */
static json_t *
find_excluded(const json_t *record, json_t *unknown)
{
    struct policy_set *built_in = policy_set_load_catalog();
    const struct hr_catalog *catalog = policy_set_catalog(built_in);
    json_t *codes = json_object();
    JSON_EACH (row, json_object_get(record, "items")) {
        const char *code = json_text(row, json_has_text(row, "item") ? "item" : "perhaps");
        if (!json_flag(row, "excluded")) {
            continue;
        }
        if (code[0] == '\0') {
            json_set_flag(unknown, json_text(row, "text"), true);
            continue;
        }

        json_set_flag(codes, code, true);
        const struct hr_item *wider = policy_set_item(built_in, code);
        for (size_t i = 0; wider != NULL && i < hr_catalog_count(catalog); i++) {
            char narrower[CODE_CHARS_MAX + 1];
            if (item_is_narrower(catalog, hr_catalog_at(catalog, i), wider)) {
                text_show(rule_view(hr_catalog_at(catalog, i)->code), narrower,
                          sizeof narrower);
                json_set_flag(codes, narrower, json_flag(codes, narrower));
            }
        }
    }
    policy_set_free(built_in);
    return codes;
}

static struct hr_decision
decide(const struct comparing *comparing, const Hr__PolicyRow *row, const char *code)
{
    return duty_of_item(comparing->policy, row, rule_text(code), HR_LEVEL_UNKNOWN, 0);
}

static bool
is_listed(const struct hr_decision *decision)
{
    return decision->checks[HR_ITEM_LISTED] != HR_FALSE &&
           decision->checks[HR_KIND_COVERED] != HR_FALSE;
}

/* Add a warning that ends with `names`, unless there are none. */
__attribute__((format(printf, 3, 4))) static void
warn(const struct comparing *comparing, json_t *names, const char *format, ...)
{
    if (json_object_size(names) == 0) {
        return;
    }

    char beginning[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(beginning, sizeof beginning, format, arguments);
    va_end(arguments);

    struct page page = {0};
    page_put(&page, "%s", beginning);
    put_names(&page, names);
    changes_add(comparing->out, CHANGE_WARNING, page.bytes);
    free(page.bytes);
}

/* `is_own` says that the list decides which items the pack has. */
static void
ask_pack(const struct comparing *comparing, const Hr__PolicyRow *row, bool is_own,
         json_t *excluded)
{
    json_auto_t *listed = json_object(), *marked = json_object();
    const Hr__PolicyRow *was = charter_pack(comparing->before, row->pack);
    const char *code;
    json_t *is_named;
    json_object_foreach(excluded, code, is_named)
    {
        if (is_own && !json_is_true(is_named)) {
            continue; /* The list may have a row of its own for a narrower item. */
        }
        const struct hr_decision decision = decide(comparing, row, code);
        if (is_listed(&decision)) {
            add_name(listed, comparing->policy, code);
        } else if (decision.caps[HR_ITEM_LISTED] >= HR_SHOULD &&
                   rules_of(comparing, was) != NULL &&
                   decide(comparing, was, code).checks[HR_ITEM_LISTED] == HR_TRUE) {
            add_name(marked, comparing->policy, code);
        }
    }

    warn(comparing, listed,
         _("Wherever the rules %s apply, these items must still be recognized, because this "
           "list "
           "cannot overrule them: "),
         changes_pack_title(comparing->policy, row->pack).text);
    warn(comparing, marked,
         _("Under the rules %s, a consortium should still recognize the results of these items "
           "that already carry the mark: "),
         changes_pack_title(comparing->policy, row->pack).text);
}

void
prevailing_over_list(const struct comparing *comparing, const json_t *record)
{
    char day[CHARTER_DATE_CHARS];
    json_auto_t *unknown = json_object();
    json_auto_t *excluded = find_excluded(record, unknown);
    const Hr__PolicyRow *own = charter_pack(comparing->after, json_text(record, "pack"));
    charter_date(comparing->at_s, day);
    for (size_t i = 0; i < charter_pack_count(comparing->after); i++) {
        const Hr__PolicyRow *row = charter_pack_at(comparing->after, i);
        if (pack_has_ended(row, day) || !overlaps(comparing, row, own)) {
            continue;
        }

        const bool is_own = row == own && hr_pack_reads_annex(rules_of(comparing, row));
        ask_pack(comparing, row, is_own, excluded);
        if (!is_own) {
            warn(comparing, unknown,
                 _("This list cannot overrule the rules %s, and Huren cannot tell whether they "
                   "include these rows, which name no item of the catalog: "),
                 changes_pack_title(comparing->policy, row->pack).text);
        }
    }
}

/* ---- a failure ---- */

/* If a new result of the item earns a mark, add it to `by_pack`, under the title of its rules.
 */
static enum status
ask_item(const struct comparing *comparing, const char *institution, const char *code,
         json_t *by_pack)
{
    const struct mark_issuer_state issuer = {comparing->after, comparing->policy, institution,
                                             comparing->at_s};
    struct mark_probe probe = {
        .at_s = comparing->at_s, .detector_rows = MANY_DETECTOR_ROWS, .names_device = true};
    struct mark_verdict verdict;
    snprintf(probe.code, sizeof probe.code, "%s", code);
    TRY(mark_cause_find(&issuer, &probe, &verdict));
    if (verdict.cause == MARK_GIVEN) {
        char pack[CODE_CHARS_MAX + 1];
        text_show(rule_view(hr_pack_id(verdict.pack)), pack, sizeof pack);
        add_name(json_object_in(by_pack, changes_pack_title(comparing->policy, pack).text),
                 comparing->policy, code);
    }
    return STATUS_OK;
}

/* A round may be of a whole modality, such as CT. */
static enum status
ask_items(const struct comparing *comparing, const Hr__QualityRow *row, json_t *by_pack)
{
    const char *failed = quality_item(row->item);
    if (!imaging_is_modality(failed)) {
        return ask_item(comparing, row->institution, failed, by_pack);
    }

    const struct hr_catalog *catalog = policy_set_catalog(comparing->policy);
    for (size_t i = 0; i < hr_catalog_count(catalog); i++) {
        char code[CODE_CHARS_MAX + 1], modality[IMAGING_MODALITY_CHARS];
        text_show(rule_view(hr_catalog_at(catalog, i)->code), code, sizeof code);
        imaging_modality(code, modality);
        if (strcmp(modality, failed) == 0) {
            TRY(ask_item(comparing, row->institution, code, by_pack));
        }
    }
    return STATUS_OK;
}

static const char *
reason_of(const struct comparing *comparing, const Hr__QualityRow *row, const Hr__Round *round)
{
    char today[CHARTER_DATE_CHARS];
    charter_date(comparing->at_s, today);
    const Hr__Round *last = quality_last_round(row, NULL, today);
    if (organiser_is_local(round->organiser) &&
        decision_quality_row(comparing->after, row->institution, quality_item(row->item)) !=
            NULL) {
        return _("national and provincial rounds prevail over a local one");
    }
    if (last != NULL && last->passed && strcmp(last->date, round->date) > 0) {
        return _("a later round was passed");
    }
    return _("they do not go by this round");
}

enum status
prevailing_over_failure(const struct comparing *comparing, const Hr__QualityRow *row,
                        const Hr__Round *round, struct page *out)
{
    json_auto_t *by_pack = json_object();
    TRY(ask_items(comparing, row, by_pack));

    const char *title;
    json_t *names;
    json_object_foreach(by_pack, title, names)
    {
        page_put(out, _(" The rules %s still recognize these, because %s: "), title,
                 reason_of(comparing, row, round));
        put_names(out, names);
    }
    return STATUS_OK;
}
