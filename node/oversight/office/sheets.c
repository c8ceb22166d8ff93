#include "node/oversight/office/sheets.h"

#include "proto/base.h"

#include "node/oversight/office/marks.h"

void
office_csv_row(struct page *p, const char *const *cells)
{
    for (size_t i = 0; cells[i] != NULL; i++) {
        page_put(p, "%s", i == 0 ? "" : ",");
        page_put_csv(p, cells[i]);
    }
    page_put(p, "\r\n");
}

static void
put_cell(struct page *p, const char *text)
{
    page_put_csv(p, text);
    page_put(p, ",");
}

static void
put_yuan(struct page *p, uint64_t fen)
{
    page_put(p, "%" PRIu64 ".%02u", fen / 100, (unsigned)(fen % 100));
}

static void
put_row(struct page *p, const struct office_view *v, const struct office_row *r,
        const char *name, enum office_key key)
{
    put_cell(p, name);
    put_cell(p, r->code);
    put_cell(p, r->aside);
    put_cell(p, r->prompts == 0 ? "" : office_tenths(office_rate(r)).text);
    page_put(p, "%" PRIu64, r->prompts);
    /* As in `huren figures`, the unrecorded items include those too old to need an answer. */
    for (size_t s = 0; s < OFFICE_GREY; s++) {
        page_put(p, ",%" PRIu64,
                 s == OFFICE_UNRECORDED ? office_count(r, OFFICE_OPEN) : r->count[s]);
    }
    if (v->prices != NULL) {
        page_put(p, ",");
        put_yuan(p, r->fen);
        page_put(p, ",%" PRIu64, r->unpriced);
    }
    page_put(p, ",");
    const char *mark = v->tables[key].has_median ? _("clearly below the median")
                                                 : _("clearly below the average");
    put_cell(p, r->low ? mark : "");
    page_put(p, "%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",", r->advised,
             r->lacking[OFFICE_UNEXPLAINED], r->lacking[OFFICE_UNSIGNED]);
    const int adjusted = office_adjusted_rate(r);
    page_put(p, "%" PRIu64 ",%" PRIu64 ",%s", r->advised_by_network, r->count[OFFICE_GREY],
             adjusted < 0 ? "" : office_tenths(adjusted).text);
    if (key == OFFICE_HOSPITAL && v->has_cities) {
        const struct office_member *m = office_member(v, r->key);
        page_put(p, ",%s", m == NULL ? "" : m->city);
    }
    page_put(p, ",%" PRIu64, r->count[OFFICE_REORDERED]);
    if (key == OFFICE_HOSPITAL) {
        const int lookups = office_share(r->looked_up);
        page_put(p, ",%s,", lookups < 0 ? "" : office_tenths(lookups).text);
        page_put_csv(p, office_is_doubtful(r) ? _("rate in doubt") : "");
    }
    page_put(p, "\n");
}

static const char *
detail_heading(enum office_key key)
{
    if (key == OFFICE_HOSPITAL) {
        return _("Hospital level");
    }
    return key == OFFICE_PERSON ? office_key_name(OFFICE_DEPARTMENT) : _("Detail");
}

void
office_csv_table(struct page *p, const struct office_view *v, enum office_key key)
{
    const struct office_table *t = &v->tables[key];
    put_cell(p, office_key_name(key));
    put_cell(p, _("Code or number"));
    put_cell(p, detail_heading(key));
    put_cell(p, _("Rate, %"));
    put_cell(p, _("Prompts"));
    for (enum office_state s = 0; s < OFFICE_GREY; s++) {
        put_cell(p, office_state_name(s));
    }
    if (v->prices != NULL) {
        put_cell(p, _("Saved, yuan"));
        put_cell(p, _("Without a price"));
    }
    put_cell(p, _("Remark"));
    put_cell(p, _("Justified, on advice"));
    put_cell(p, _("Repeats not explained"));
    put_cell(p, office_duty_name(OFFICE_UNSIGNED));
    put_cell(p, _("Advised by the network's limits"));
    put_cell(p, office_state_name(OFFICE_GREY));
    put_cell(p, _("Adjusted rate, %"));
    if (key == OFFICE_HOSPITAL && v->has_cities) {
        put_cell(p, office_key_name(OFFICE_CITY));
    }
    OFFICE_CSV_ROW(p, _("Accepted, then done again within three days"),
                   key == OFFICE_HOSPITAL ? _("Look-up rate, %") : NULL, _("Second remark"));
    for (size_t i = 0; i < t->count; i++) {
        put_row(p, v, &t->rows[i], t->rows[i].name, key);
    }
    put_row(p, v, &t->total, _("Total"), key);
}

void
office_csv_cases(struct page *p, const struct office_view *v, bool commission)
{
    put_cell(p, _("Ordered on"));
    put_cell(p, commission ? office_key_name(OFFICE_HOSPITAL) : _("Visit code"));
    put_cell(p, office_key_name(OFFICE_DEPARTMENT));
    if (!commission) {
        put_cell(p, office_key_name(OFFICE_PERSON));
    }
    OFFICE_CSV_ROW(p, office_key_name(OFFICE_ITEM), _("Result from"), _("Examined on"),
                   _("What happened"), office_key_name(OFFICE_REASON), _("Decision ID"),
                   v->prices != NULL ? _("Price, yuan") : NULL);
    for (size_t i = 0; i < v->case_count; i++) {
        const struct office_case *c = &v->cases[i];
        put_cell(p, office_date(c->at_s).text);
        put_cell(p, commission ? c->names[OFFICE_HOSPITAL] : c->encounter);
        put_cell(p, c->names[OFFICE_DEPARTMENT]);
        if (!commission) {
            put_cell(p, c->names[OFFICE_PERSON]);
        }
        put_cell(p, c->names[OFFICE_ITEM]);
        put_cell(p, c->issuer);
        put_cell(p, c->examined_s == 0 ? "" : office_date(c->examined_s).text);
        put_cell(p, office_state_name(c->state));
        put_cell(p, c->names[OFFICE_REASON]);
        page_put_csv(p, c->decision);
        page_put(p, "%s", v->prices != NULL ? "," : "");
        if (v->prices != NULL && c->fen >= 0) {
            put_yuan(p, (uint64_t)c->fen);
        }
        page_put(p, "\r\n");
    }
}

void
office_csv_list(struct page *p, enum office_list list, const json_t *table)
{
    /* office/tables.c must accept these headings when the table is uploaded again. */
    static const char *const headings[2][OFFICE_LISTS][OFFICE_CELLS] = {
        {{"科室代码", "科室名称", "参加排名"},
         {"医师代码", "姓名", "科室"},
         {"项目代码", "价格（元）", "执行日期"}},
        {{"code", "name", "ranked"}, {"code", "name", "department"}, {"code", "yuan", "from"}}};
    const char *const *h = headings[words_english()][list];
    const json_t *rows = json_object_get(table, "rows");
    const char *name_heading = words_english() ? "name" : "项目名称";
    OFFICE_CSV_ROW(p, h[0], h[1], h[2], list == OFFICE_PRICES ? name_heading : NULL);
    JSON_EACH (row, rows) {
        const char *extra = office_list_cell(row, OFFICE_EXTRA);
        if (list == OFFICE_DEPARTMENTS && !words_english() && extra[0] != '\0') {
            extra = strcmp(extra, "no") == 0 ? "否" : "是";
        }
        OFFICE_CSV_ROW(p, office_list_cell(row, OFFICE_KEY),
                       office_list_cell(row, OFFICE_VALUE), extra,
                       list == OFFICE_PRICES ? "" : NULL);
    }
}
