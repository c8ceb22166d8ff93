#include "node/oversight/authority/items/name_cell.h"

#include "proto/base.h"

#include "node/oversight/authority/items/limit.h"
#include "node/oversight/authority/items/narrower.h"

static void
read_limit(const struct reading *reading, const struct block *block,
           const struct item_cells *cells, struct item_row *row)
{
    const char *text = cells->cell[COLUMN_LIMIT],
               *unit = item_answer(&reading->answers, block->limit_heading);
    uint32_t hours = limit_unit_of(text_view(unit != NULL ? unit : block->limit_heading));
    hours = hours != 0 ? hours : limit_unit_of(text_view(block->limit_heading));
    hours = hours != 0 ? hours : limit_unit_of(text_view(cells->cell[COLUMN_UNIT]));
    if (text[0] == '\0' && reading->list->limit != NULL) {
        text = reading->list->limit;
        hours = 0;
    }

    const char *answer = item_answer(&reading->answers, text);
    row->limit_text = text;

    /* An empty cell means "no limit" only if the column is missing, or has Huren's own heading
     * limit_days. */
    if (text[0] == '\0') {
        bool none = block->at[COLUMN_LIMIT] == SIZE_MAX ||
                    strcmp(block->limit_heading, "limit_days") == 0;
        row->doubts[DOUBT_NO_LIMIT] = none ? NULL : "";
    } else if (!limit_read(text_view(answer != NULL ? answer : text), hours,
                           &row->limit_days)) {
        row->doubts[DOUBT_LIMIT] = text;
    }
}

/* Judge the texts that govern an item's row.  Return whether the official has said no to one,
 * and raise a doubt for each that she has yet to answer. */
static bool
is_denied(const struct reading *reading, const struct block *block,
          const struct item_cells *cells, struct item_row *row)
{
    const struct {
        const char *text;
        enum plain_role role;
        enum item_doubt doubt;
    } texts[] = {{cells->context[IN_COLUMN], PLAIN_SECTION, DOUBT_SECTION},
                 {reading->sheet->rows[reading->row].remark, PLAIN_REMARK, DOUBT_REMARK},
                 {cells->cell[COLUMN_REMARK], PLAIN_REMARK, DOUBT_REMARK}};
    bool denied = reading->is_denied || block->is_denied ||
                  reading->denials[block - reading->blocks].is_active;
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        const enum ruling ruling = item_judge(&reading->answers, texts[i].role, texts[i].text);
        denied |= ruling == RULING_NO;
        if (ruling == RULING_OPEN) {
            row->doubts[texts[i].doubt] = texts[i].text;
        }
    }
    return denied;
}

/* Read the terms of an identified item from the row's other cells: whether it is recognized,
 * and its time limit, remark and citation. */
static void
read_terms(const struct reading *reading, const struct block *block,
           const struct item_cells *cells, struct item_row *row)
{
    const char *recognized =
        block->at[COLUMN_RECOGNIZED] != SIZE_MAX ? cells->cell[COLUMN_RECOGNIZED] : "yes";
    const char *sensitive = cells->cell[COLUMN_SENSITIVE];
    const char *answer = item_answer(&reading->answers, recognized),
               *citation = cells->cell[COLUMN_CITATION];
    recognized = answer != NULL ? answer : recognized;
    row->section = reading->section;
    row->is_alone = reading->is_alone;
    row->remark = cells->cell[COLUMN_REMARK];
    if (row->fate == ITEM_EXCLUDED || item_is_no(recognized) ||
        is_denied(reading, block, cells, row)) {
        row->code[row->fate == ITEM_NEW ? 0 : strlen(row->code)] = '\0';
        row->fate = ITEM_EXCLUDED;
        memset(row->doubts, 0, sizeof row->doubts);
        return;
    }

    row->fate = row->fate == ITEM_OTHER ? ITEM_TO_CONFIRM : row->fate;
    if (!item_is_yes(recognized)) {
        row->doubts[DOUBT_YES_NO] = recognized;
    }
    if (!item_is_yes(sensitive) && !item_is_no(sensitive) && sensitive[0] != '\0') {
        row->doubts[DOUBT_FIELD] = sensitive;
    }

    read_limit(reading, block, cells, row);
    if (citation[0] == '\0') {
        citation = reading->list->citation != NULL ? reading->list->citation : reading->title;
    }

    reading_copy_text(text_view(citation), row->citation);
    row->doubts[DOUBT_CITATION] = citation[0] == '\0' ? "" : NULL;
}

/* Move the row's remark into the name, if it is a qualifier that the name could have, or makes
 * it that of another test of the same specimen: 葡萄糖 with the remark 餐后2小时 is
 * 葡萄糖（餐后2小时）. */
static void
qualify(const struct reading *reading, struct item_cells *cells, char name[ITEM_TEXT_BYTES])
{
    char qualified[2 * ITEM_TEXT_BYTES];
    const char *remark = cells->cell[COLUMN_REMARK];
    const struct view qualifier = item_remark_qualifier(remark);
    const struct view words = qualifier.count > 0 ? qualifier : text_view(remark);
    const bool widens = qualifier.count == 0 && text_has_any(words, "包括|含|及|和|或");
    if (words.count == 0 || widens || item_answer(&reading->answers, name) != NULL ||
        item_ruling(&reading->answers, remark) == RULING_NO) {
        return;
    }

    snprintf(qualified, sizeof qualified, "%s（%.*s）", name, (int)words.count,
             (const char *)words.bytes);
    const struct catalog_item *item = item_plainly_named(reading->names, cells, qualified);
    if (item == NULL) {
        return;
    }
    const struct catalog_item *wider = item_plainly_named(reading->names, cells, name);
    const bool is_other_test = wider != NULL && wider != item &&
                               text_begins(text_view(item->kind), "lab") &&
                               (item->specimens & wider->specimens) != 0;
    if (qualifier.count > 0 || is_other_test) {
        reading_copy_text(text_view(qualified), name);
        cells->cell[COLUMN_REMARK] = "";
    }
}

/* Add one row for a name, or one for each item of the panel or class that it stands for. */
static void
add_item(struct reading *reading, const struct block *block, const struct item_cells *printed,
         struct view name)
{
    char text[ITEM_TEXT_BYTES];
    struct item_group group;
    struct item_cells cells = *printed;
    reading_copy_text(name, text);
    qualify(reading, &cells, text);
    if (!item_expand(reading->names, &cells, text, &group) || group.may_be_heading) {
        struct item_row *row = reading_add_row(reading, text_view(text));
        item_identify(reading->names, &cells, row);
        read_terms(reading, block, &cells, row);
        return;
    }
    for (size_t i = 0; i < group.count; i++) {
        struct item_row *row = reading_add_row(reading, text_view(text));
        item_take_member(reading->names, &cells, group.items[i], row);
        read_terms(reading, block, &cells, row);
    }
}

bool
name_cell_is_known(const struct reading *reading, const struct item_cells *cells,
                   const char *name)
{
    struct item_group group;
    return item_is_known(reading->names, cells, name) ||
           (item_expand(reading->names, cells, name, &group) && !group.may_be_heading);
}

bool
name_cell_next(struct view *rest, char out[ITEM_TEXT_BYTES])
{
    size_t at = 0, mark = 0;
    for (int depth = 0; at < rest->count; at++) {
        const struct view here = view_from(*rest, at);
        depth += (text_begins_any(here, "(|（") > 0) - (text_begins_any(here, ")|）") > 0);
        if (depth <= 0 && (mark = text_begins_any(here, "、|，|；|;|。|\n")) > 0) {
            break;
        }
    }
    reading_copy_text(text_trim((struct view){rest->bytes, at}), out);
    *rest = view_from(*rest, at + mark);
    return at + mark > 0;
}

/* Add the items in the brackets of a plain word, as in 脊柱（颈椎、胸椎）.  Returns false, and
 * adds nothing, unless the name is of that form and all of them are known. */
static bool
add_enumerated(struct reading *reading, const struct block *block,
               const struct item_cells *cells, const char *name)
{
    const char *open = strstr(name, "（"), *close = open == NULL ? NULL : strstr(open, "）");
    if (close == NULL || item_is_known(reading->names, cells, name)) {
        return false;
    }

    char part[ITEM_TEXT_BYTES];
    snprintf(part, sizeof part, "%.*s%s", (int)(open - name), name, close + strlen("）"));
    open += strlen("（");
    struct view inside = {(const uint8_t *)open, (size_t)(close - open)};
    bool is_enumeration =
        text_has(inside, "、") && plain_is(&reading->list->plain, PLAIN_SECTION, part);
    for (struct view rest = inside; is_enumeration && name_cell_next(&rest, part);) {
        is_enumeration = item_is_known(reading->names, cells, part);
    }

    while (is_enumeration && name_cell_next(&inside, part)) {
        add_item(reading, block, cells, text_view(part));
    }
    return is_enumeration;
}

void
name_cell_read(struct reading *reading, const struct block *block,
               const struct item_cells *cells, const char *cell)
{
    char name[ITEM_TEXT_BYTES];
    struct view whole = text_view(cell);
    size_t parts = 0, known = 0;
    whole = text_trim(view_from(whole, section_numbering(whole)));
    whole.count -= text_ends_any(whole, "。|；|;");
    for (struct view rest = whole; name_cell_next(&rest, name);) {
        parts += name[0] != '\0';
        known += name[0] != '\0' && name_cell_is_known(reading, cells, name);
    }

    reading_copy_text(whole, name);
    if (parts < 2 || 2 * known < parts || item_is_known(reading->names, cells, name)) {
        add_item(reading, block, cells, whole);
        return;
    }

    struct item_cells one = *cells; /* Blank the cells that can describe only a single item. */
    one.cell[COLUMN_CODE] = one.cell[COLUMN_LOINC] = one.cell[COLUMN_UNIT] = "";
    one.cell[COLUMN_ENGLISH] = one.cell[COLUMN_ABBREVIATION] = "";
    while (name_cell_next(&whole, name)) {
        const bool is_remark = plain_is(&reading->list->plain, PLAIN_REMARK, name);
        if (!is_remark && !add_enumerated(reading, block, &one, name)) {
            add_item(reading, block, &one, text_view(name));
        }
    }
}
