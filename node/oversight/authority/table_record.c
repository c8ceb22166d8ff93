#include "node/oversight/authority/table_record.h"

#include "proto/base.h"

#include "node/core/charter/quality_row.h"
#include "node/oversight/authority/items/list.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/page.h"

enum { HOSPITALS_NAMED = 50 };

void
record_answer(json_t *record, const char *text, const char *means)
{
    json_set_text(json_object_in(record, "answers"), text, means);
}

void
record_ruling(json_t *record, const char *sheet, const char *text, json_t *failed)
{
    json_array_append_new(
        json_array_in(record, "rulings"),
        json_pack("{s:s,s:s,s:O*}", "sheet", sheet, "text", text, "failed", failed));
}

void
record_list(json_t *record, const struct item_preview *preview)
{
    const char *text;
    json_t *means;
    json_object_foreach(preview->answers, text, means)
    {
        record_answer(record, text, json_string_value(means));
    }

    for (const struct item_row *row = preview->rows; row < preview->rows + preview->count;
         row++) {
        if (row->fate == ITEM_OTHER) {
            continue;
        }
        json_t *item = json_pack("{s:s,s:s,s:s,s:s,s:b,s:i,s:s}", "sheet", row->sheet,
                                 "section", row->section, "text", row->text, "item", row->code,
                                 "excluded", row->fate == ITEM_EXCLUDED, "limit_days",
                                 (int)row->limit_days, "remark", row->remark);
        json_set_stated(item, "perhaps", row->suggestion);
        if (row->fate != ITEM_EXCLUDED &&
            json_object_get(preview->answers, row->remark) != NULL) {
            json_set_flag(item, "unchecked", true);
        }
        json_array_append_new(json_array_in(record, "items"), item);
    }
}

void
record_absent(json_t *record, const char *member)
{
    json_array_append_new(json_array_in(record, "absent"), json_string(member));
}

/* ---- in words ---- */

/* Add the page's text as one sentence, and empty the page. */
static void
say_page(struct changes *out, enum change_kind kind, struct page *page)
{
    char *sentence = page_take(page);
    changes_add(out, kind, sentence);
    free(sentence);
    *page = (struct page){0};
}

static void
put_passes(struct page *page, const char *hospital, json_t *items)
{
    const char *chinese;
    json_t *english;
    size_t count = 0;
    page_put(page, _("%s (%zu): "), hospital, json_object_size(items));
    json_object_foreach(items, chinese, english)
    {
        const char *name = words_english() ? json_string_value(english) : chinese;
        page_put(page, "%s%s", count++ == 0 ? "" : _(", "),
                 name[0] != '\0' ? name : _("the whole institution"));
    }
}

char *
record_effect(json_t *failed)
{
    if (json_object_size(failed) == 0) {
        return xstrdup(_("Keep the results as written"));
    }

    struct page page = {0};
    const char *hospital;
    json_t *items;
    size_t count = 0;
    page_put(&page, "%s", _("Also fail these passes: "));
    json_object_foreach(failed, hospital, items)
    {
        page_put(&page, "%s", count == 0 ? "" : _("; "));
        if (count++ == HOSPITALS_NAMED) {
            page_put(&page, _("and those of %zu more hospitals"),
                     json_object_size(failed) - HOSPITALS_NAMED);
            break;
        }
        put_passes(&page, hospital, items);
    }
    return page_take(&page);
}

static void
describe_rulings(const json_t *rulings, struct changes *out)
{
    JSON_EACH (ruling, rulings) {
        struct page page = {0};
        char *effect = record_effect(json_object_get(ruling, "failed"));
        page_put(&page, "\"");
        page_put_foreign(&page, json_text(ruling, "text"));
        page_put(&page, "\"%s", json_has_text(ruling, "sheet") ? _(", on the sheet ") : "");
        page_put_foreign(&page, json_text(ruling, "sheet"));
        page_put(&page, "%s%s", _(": "), effect);
        say_page(out, CHANGE_ANSWER, &page);
        free(effect);
    }
}

static const char *
label_of(enum charter_kind kind, const char *means)
{
    static const char *const rulings[CHARTER_KIND_COUNT][2] = {
        [CHARTER_POLICY] = {N_("Answered as recognized, although Huren checks no condition "
                               "that such a text states"),
                            N_("Answered as NOT recognized")},
        [CHARTER_QUALITY] = {N_("Answered as passed"), N_("Answered as FAILED")},
        [CHARTER_MEMBERS] = {N_("Answered as applying as it stands"),
                             N_("Answered as left out")}};
    static const char *const others[][2] = {
        {"-", N_("Answered as not counting here")},
        {"name", N_("Answered as the column of the items' names")},
        {"时限", N_("Answered as the column of time limits")},
        {"kind", N_("Answered as the column of categories")},
        {"remark", N_("Answered as the column of remarks")},
        {"new", N_("Answered as a new item")},
        {"lab", N_("Answered as a new laboratory test")},
        {"imaging", N_("Answered as a new imaging examination")},
        {"pathology", N_("Answered as a new item of pathology")},
        {"all", N_("Answered as all such examinations")},
        {RECORD_NO_RESULT, N_("Answered as meaning no result")},
        {RECORD_NOT_OURS, N_("Answered as not of this network")}};
    if (text_is_any(text_view(means), "yes|no") && rulings[kind][0] != NULL) {
        return _(rulings[kind][text_is_any(text_view(means), "no")]);
    }
    return list_label(others, sizeof others / sizeof *others, means, NULL);
}

/* Write one sentence for each meaning, with all the texts that have it. */
static void
describe_answers(json_t *answers, enum charter_kind kind, const struct policy_set *policy,
                 struct changes *out)
{
    json_auto_t *by_meaning = json_object();
    const char *answered;
    json_t *answer;
    json_object_foreach(answers, answered, answer)
    {
        if (json_is_string(answer)) {
            json_array_append_new(json_array_in(by_meaning, json_string_value(answer)),
                                  json_string(answered));
        }
    }

    const char *means;
    json_t *texts;
    json_object_foreach(by_meaning, means, texts)
    {
        struct page page = {0};
        char name[ITEM_TEXT_BYTES];
        const char *label = label_of(kind, means);
        if (label != NULL) {
            page_put(&page, "%s", label);
        } else {
            if (text_is_any(text_view(means), "national|provincial|city|county|consortium")) {
                text_show(text_view(organiser_title(means)), name, sizeof name);
            } else if (item_name_of(policy, means, name)[0] == '\0') {
                text_show(text_view(means), name, sizeof name);
            }
            page_put(&page, _("Answered as \"%s\""), name);
        }
        JSON_EACH (text, texts) {
            page_put(&page, "%s\"", text_at == 0 ? _(": ") : _("; "));
            page_put_foreign(&page, json_string_value(text));
            page_put(&page, "\"");
        }
        say_page(out, CHANGE_ANSWER, &page);
    }
}

static bool
is_same_place(const json_t *one, const json_t *other)
{
    return other != NULL && json_says(one, "sheet", json_text(other, "sheet")) &&
           json_says(one, "section", json_text(other, "section")) &&
           json_flag(one, "excluded") == json_flag(other, "excluded");
}

static void
put_place(struct page *page, const json_t *item)
{
    page_put(page, "%s",
             json_flag(item, "excluded") ? _("NOT recognized by this list")
                                         : _("To be recognized"));
    if (json_has_text(item, "sheet")) {
        page_put(page, "%s", _(", on the sheet "));
        page_put_foreign(page, json_text(item, "sheet"));
    }
    if (json_has_text(item, "section")) {
        page_put(page, "%s", _(", under "));
        page_put_foreign(page, json_text(item, "section"));
    }
    page_put(page, "%s", _(": "));
}

static void
put_item(struct page *page, const json_t *item, const struct policy_set *policy)
{
    char name[ITEM_TEXT_BYTES];
    page_put_foreign(page, json_text(item, "text"));
    if (item_name_of(policy, json_text(item, "item"), name)[0] != '\0' &&
        !json_says(item, "text", name)) {
        page_put(page, " = %s", name);
    }
    if (json_number(item, "limit_days") != ITEM_NO_LIMIT) {
        page_put(page, "%s", _(", "));
        page_put(page, _("%d days"), (int)json_number(item, "limit_days"));
    }
    if (json_has_text(item, "remark")) {
        page_put(page, " [");
        page_put_foreign(page, json_text(item, "remark"));
        page_put(page, "%s]",
                 json_flag(item, "unchecked") ? _("; Huren does not check this") : "");
    }
}

/* Write one sentence for each run of items with the same place and fate. */
static void
describe_items(const json_t *items, const struct policy_set *policy, struct changes *out)
{
    struct page page = {0};
    JSON_EACH (item, items) {
        if (page.size == 0) {
            put_place(&page, item);
        }
        put_item(&page, item, policy);
        if (is_same_place(item, json_array_get(items, item_at + 1))) {
            page_put(&page, "%s", _("; "));
        } else {
            say_page(out, CHANGE_TABLE, &page);
        }
    }
}

void
record_describe(const json_t *record, enum charter_kind kind, const struct policy_set *policy,
                struct changes *out)
{
    describe_rulings(json_object_get(record, "rulings"), out);
    describe_answers(json_object_get(record, "answers"), kind, policy, out);
    describe_items(json_object_get(record, "items"), policy, out);

    struct page page = {0};
    JSON_EACH (member, json_object_get(record, "absent")) {
        page_put(&page, "%s%s", member_at == 0 ? _("These members have no row: ") : _("; "),
                 json_string_value(member));
    }
    if (page.size > 0) {
        say_page(out, CHANGE_TABLE, &page);
    }
}
