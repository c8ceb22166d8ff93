#include "node/oversight/office/form.h"

#include "proto/base.h"

#include "node/exchange/paper/form.h"
#include "node/oversight/office/sheets.h"
#include "node/results/rules/prices.h"

bool
office_column(size_t index, struct office_column *out)
{
#define COLUMN(name, heading) {name, heading},
    static const char *const all[][2] = {FORM_COLUMNS(COLUMN)};
#undef COLUMN
    enum { NAMES = 3 }; /* Skip the text columns: institution, name and class. */
    if (NAMES + index >= sizeof all / sizeof *all) {
        return false;
    }
    const char *name = all[NAMES + index][0];
    *out = (struct office_column){name, _(all[NAMES + index][1]), strstr(name, "yuan") != NULL,
                                  strncmp(name, "by_", 3) == 0};
    return true;
}

struct office_text
office_column_text(const struct office_column *column, const json_t *value)
{
    struct office_text out = {""};
    const long long number = json_integer_value(value);
    if (value != NULL && (column->money || column->rate)) {
        snprintf(out.text, sizeof out.text, "%lld.%02lld", number / 100, number % 100);
    } else if (value != NULL) {
        snprintf(out.text, sizeof out.text, "%lld", number);
    }
    return out;
}

bool
office_column_read(const struct office_column *column, const char *text, int64_t *out)
{
    uint8_t narrow[sizeof "４２９４９６７２９５．００"];
    if (strlen(text) > sizeof narrow) {
        return false;
    }
    const struct view figure = {narrow, text_narrow(text_view(text), narrow)};
    if (!price_read_fen(figure, out)) {
        return false;
    }
    *out /= column->money ? 1 : 100;
    return column->money || !text_has_any(figure, ".");
}

json_t *
office_form_corrected(const json_t *row, const json_t *record)
{
    json_t *copy = json_deep_copy(row), *rows = json_pack("[o]", copy);
    struct office_column column;
    for (size_t i = 0; office_column(i, &column); i++) {
        const json_t *correction =
            json_object_get(json_object_get(record, "corrections"), column.name);
        if (column.rate) {
            json_object_del(copy, column.name);
        } else if (correction != NULL) {
            json_object_set(copy, column.name, json_object_get(correction, "value"));
        }
    }

    /* The items that were recognized after a prompt are among all recognized ones. */
    if (json_object_get(json_object_get(record, "corrections"), "recognized") == NULL &&
        json_number(copy, "heeded") > json_number(copy, "recognized")) {
        json_set_number(copy, "recognized", json_number(copy, "heeded"));
    }

    form_finish(rows);
    return rows;
}

bool
office_form_field(size_t index, const char **member, const char **label)
{
    static const char *const all[][2] = {{"compiled_by", N_("Compiled by")},
                                         {"checked_by", N_("Checked by")},
                                         {"telephone", N_("Contact telephone")},
                                         {"remark", N_("Remark")}};
    if (index >= sizeof all / sizeof *all) {
        return false;
    }
    *member = all[index][0];
    *label = _(all[index][1]);
    return true;
}

void
office_csv_corrections(struct page *page, const json_t *row, const json_t *record)
{
    const char *member, *label;
    struct office_column column;
    OFFICE_CSV_ROW(page, _("Line of the form"), _("Counted from the log"), _("Corrected to"),
                   _("Reason or entry"));
    for (size_t i = 0; office_column(i, &column); i++) {
        const json_t *correction =
            json_object_get(json_object_get(record, "corrections"), column.name);
        if (correction != NULL) {
            OFFICE_CSV_ROW(
                page, column.heading,
                office_column_text(&column, json_object_get(row, column.name)).text,
                office_column_text(&column, json_object_get(correction, "value")).text,
                json_text(correction, "reason"));
        }
    }

    for (size_t i = 0; office_form_field(i, &member, &label); i++) {
        OFFICE_CSV_ROW(page, label, "", "", json_text(record, member));
    }
}
