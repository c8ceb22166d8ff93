/* web/office/uploads.c: the tables of departments, physicians and prices. */
#include "proto/base.h"

#include "node/app/web/office/pages.h"

static const struct {
    const char *title, *columns;
} lists[OFFICE_LISTS] = {
    {N_("Names of departments"),
     N_("The table needs two columns: the department's national code, as the hospital's system "
        "sends it (03.01), and its name. An optional third column says whether the department "
        "is ranked (yes or no).")},
    {N_("Names of physicians"),
     N_("The table needs two columns: the staff number, as the hospital's system sends it, and "
        "the name. An optional third column gives the department.")},
    {N_("Price list"), N_("The table needs two columns: the item's code or name, and its price "
                          "in yuan. An optional third column gives the date from which the "
                          "price applies; without a date, it applies to all months.")}};

/* The table that the URL names, if this office has it; OFFICE_LISTS otherwise. */
static enum office_list
list_of(const struct office *office)
{
    enum office_list list = office->query.commission ? OFFICE_PRICES : 0;
    while (list < OFFICE_LISTS && strcmp(office->id, office_list_name(list)) != 0) {
        list++;
    }
    return list;
}

/* Say how many rows of an upload were accepted, merged and refused, and list the refused rows
 * that were kept. */
static void
put_account(struct office *office, const json_t *table, bool open)
{
    const json_t *refusals = json_object_get(table, "refusals");
    const uint64_t refused = (uint64_t)json_number(table, "refused");
    page_html(&office->out, "<p class=\"in account\">%p</p>",
              office_html(office,
                          _("Of %s rows, %s were accepted, %s were merged with another row, "
                            "and %p were refused."),
                          office_number((uint64_t)json_number(table, "read")).text,
                          office_number(json_array_size(json_object_get(table, "rows"))).text,
                          office_number((uint64_t)json_number(table, "repeated")).text,
                          office_html(office, refused > 0 ? "<b class=bad>%s</b>" : "%s",
                                      office_number(refused).text)
                              .html)
                  .html);
    page_html(&office->out, "<p class=\"s in\">%s %s</p>", json_text(table, "said"),
              json_text(table, "sheets"));
    if (refused == 0) {
        return;
    }

    page_html(&office->out, "<details%p><summary class=in>%p</summary>",
              ((struct markup){open ? " open" : ""}).html,
              office_html(office,
                          refused > OFFICE_REFUSED_KEPT ? _("The first %s refused rows")
                                                        : _("Refused rows"),
                          office_number(OFFICE_REFUSED_KEPT).text)
                  .html);
    OFFICE_TABLE(office, _("Refused rows"), _("Row"), _("Content"), _("Why it was refused"));
    page_html(&office->out, "<tbody>");
    JSON_EACH (refusal, refusals) {
        page_html(&office->out, "<tr><td>%lld<td class=w>%s<td class=w>%s",
                  json_number(refusal, "line"), json_text(refusal, "text"),
                  words_text(json_text(refusal, "why")));
    }

    office_table_end(office);
    page_html(&office->out, "</details>");
}

/* Return the name of the item that a price's row has the code of. */
static const char *
item_name(const struct office *office, const char *code)
{
    const struct site_options *site = &office->turn->site->options;
    const struct ordered_book *orders = site->orders(site->ctx);
    json_auto_t *entry = json_pack("{s:s}", "item", code);
    const struct catalog_item *item = orders == NULL ? NULL : ordered_item(orders, entry);
    if (item == NULL) {
        return code;
    }
    return words_english() && item->name_en[0] != '\0' ? item->name_en : item->name;
}

static void
put_rows(struct office *office, enum office_list list, size_t first, size_t end)
{
    static const char *const headings[OFFICE_LISTS][OFFICE_CELLS] = {
        {N_("Code"), N_("Name"), N_("Ranked")},
        {N_("Staff number"), N_("Physician"), N_("Department")},
        {N_("Item"), N_("Price in yuan"), N_("Applies from")}};
    const json_t *rows = json_object_get(office->view.lists[list], "rows");
    OFFICE_TABLE(office, _(lists[list].title), _(headings[list][OFFICE_KEY]),
                 _(headings[list][OFFICE_VALUE]), _(headings[list][OFFICE_EXTRA]));
    page_html(&office->out, "<tbody>");

    for (size_t i = first; i < end && i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        const char *key = office_list_cell(row, OFFICE_KEY);
        const char *extra = office_list_cell(row, OFFICE_EXTRA);
        if (list == OFFICE_DEPARTMENTS) {
            extra = office_department_is_ranked(row, key) ? _("yes") : _("no");
        } else if (list == OFFICE_PRICES && extra[0] == '\0') {
            extra = _("all months");
        }
        page_html(&office->out, "<tr><th scope=row>%s<td class=w>%s<td class=w>%s",
                  list == OFFICE_PRICES ? item_name(office, key) : key,
                  office_list_cell(row, OFFICE_VALUE), extra);
    }
    office_table_end(office);
}

/* Write the first rows of an uploaded table, and fold the others. */
static void
put_content(struct office *office, enum office_list list)
{
    enum { ROWS_SHOWN = 10, ROWS_MAX = 2000 };
    const size_t count = json_array_size(json_object_get(office->view.lists[list], "rows"));
    put_rows(office, list, 0, ROWS_SHOWN);
    if (count <= ROWS_SHOWN) {
        return;
    }

    page_html(&office->out, "<details><summary class=in>");
    page_html(&office->out,
              count > ROWS_MAX ? _("Show the first %zu; the download has all")
                               : _("Show all %zu"),
              count > ROWS_MAX ? (size_t)ROWS_MAX : count);
    page_html(&office->out, "</summary>");
    put_rows(office, list, ROWS_SHOWN, ROWS_MAX);
    page_html(&office->out, "</details>");
}

static void
put_list(struct office *office, enum office_list list)
{
    const json_t *table = office->view.lists[list];
    const struct markup url =
        office_html(office, "%p/x.%s", office_url(office, "tables", NULL, NULL).html,
                    office_list_name(list));
    office_card(
        office, "listed", _(lists[list].title),
        table == NULL ? TEXT(_("not uploaded yet"))
                      : office_html(office, _("uploaded on %s"),
                                    office_time(json_number(table, "uploaded")).text),
        office_html(
            office, "%p %p",
            office_link(office, office_html(office, "%p/xlsx", url.html),
                        table == NULL ? _("Download the template") : _("Download workbook"))
                .html,
            office_link(office, office_html(office, "%p/csv", url.html), "CSV").html));
    if (table != NULL) {
        put_account(office, table, list_of(office) == list);
        put_content(office, list);
    }

    page_html(&office->out,
              "<details class=upload%s><summary class=btn>%s</summary><p class=s>%s</p>",
              table == NULL ? " open" : "",
              table == NULL ? _("Upload a table") : _("Replace the table"),
              _(lists[list].columns));
    office_form_begin(office, url, true, table);
    page_html(&office->out,
              "<div class=fields><label class=field>%s<input type=file name=file "
              "required></label><p class=acts><button>%s</button></p></div></form></details>"
              "</section>",
              _("Workbook or CSV file"), _("Upload it"));
}

static void
give_list(struct office *office, enum office_list list)
{
    struct office_sheet sheet = {.name = _(lists[list].title)};
    if (office_word_is(office, "csv")) {
        page_html(&sheet.csv, "\xef\xbb\xbf");
        office_csv_list(&sheet.csv, list, office->view.lists[list]);
        office_give(office, &sheet.csv, "text/csv; charset=utf-8", sheet.name, "csv");
    } else {
        office_csv_list(&sheet.csv, list, office->view.lists[list]);
        office_give_workbook(office, sheet.name, &sheet, 1);
    }
}

void
uploads_get(struct office *office)
{
    const char *title = office->query.commission ? _("Price list") : _("Names and prices");
    if (!office_fetch(office, 0)) {
        return;
    }
    if (office->word[0] != '\0' && list_of(office) < OFFICE_LISTS) {
        give_list(office, list_of(office));
        return;
    }

    office_begin(office, title);
    office_headline(office,
                    TEXT(office->query.commission
                             ? _("Savings are counted with the prices that you upload")
                             : _("Upload the names of departments and physicians, and the "
                                 "prices for counting savings")),
                    NULL, NOTHING);
    for (enum office_list list = office->query.commission ? OFFICE_PRICES : 0;
         list < OFFICE_LISTS; list++) {
        put_list(office, list);
    }
    office_end(office);
}

/* Respond that no row of the upload was usable, so the earlier table stays in place. */
static void
refuse_all(struct office *office, const json_t *table)
{
    office->turn->a->status = 422;
    office_begin(office, _("Not done"));
    page_html(&office->out, "<p class=\"tell stop\" role=alert>%s</p><section class=card>",
              _("No row could be used, so the earlier table stays in use."));
    put_account(office, table, true);
    page_html(&office->out, "</section><p>%p</p>",
              office_link(office, office_url(office, "tables", NULL, NULL), _("Back")).html);
    office_end(office);
}

void
uploads_post(struct office *office)
{
    const enum office_list list = list_of(office);
    const struct site_options *site = &office->turn->site->options;
    char error[OFFICE_ERROR_CHARS], sheets[OFFICE_ERROR_CHARS];
    struct site_reply file;
    struct sheet sheet = {.charset = NULL};
    json_auto_t *table = NULL;
    if (list == OFFICE_LISTS) {
        office_refuse(office, 400, _("Choose a file first."));
        return;
    }
    if (!office_uploaded(office, office_list_is_heading, list == OFFICE_PRICES, &file)) {
        return;
    }

    const struct ordered_book *orders = site->orders(site->ctx);
    text_show(text_trim(text_view(file.why == NULL ? "" : file.why)), sheets, sizeof sheets);
    if (orders == NULL) {
        turn_body(office->turn, "", NULL);
    } else if (sheet_read((struct view){(const uint8_t *)file.text, file.size}, _("The file"),
                          &sheet, error, sizeof error) != STATUS_OK ||
               office_list_read(list, &sheet, orders, &table, error) != STATUS_OK) {
        office_refuse(office, 422, error);
    } else if (json_array_size(json_object_get(table, "rows")) == 0) {
        refuse_all(office, table);
    } else {
        json_set_number(table, "uploaded", office->query.now_s);
        json_object_set_new(table, "revision", turn_revision(office->turn));
        json_set_text(table, "sheets", sheets);
        if (office_save(office, list, json_incref(table))) {
            turn_go(office->turn,
                    office_html(office, "%p/x.%s",
                                office_url(office, "tables", NULL, NULL).html, office->id)
                        .html);
        }
    }

    sheet_free(&sheet);
    site_reply_free(&file);
}
