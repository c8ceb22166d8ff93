#include "node/results/rules/prices.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/sha256.h"
#include "node/core/table/columns.h"
#include "node/core/table/spreadsheet.h"
#include "proto/civil.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum { ITEM, YUAN, FROM, COLUMNS };

struct price {
    uint64_t item;
    int32_t from;
    int64_t fen;
};

struct price_list {
    const struct hr_catalog *catalog; /* while the list is read */
    struct sheet sheet;
    size_t count, room;
    struct price *at; /* sorted by item and day */
    char *error;
    size_t error_bytes;
};

uint64_t
price_item(const char *code)
{
    struct hash hash;
    sha256((const uint8_t *)code, strlen(code), &hash);
    return hash_number(&hash);
}

/* ---- reading --------------------------------------------------------------------------------
 */

static enum status
complain(struct price_list *p, size_t row, const char *what)
{
    snprintf(p->error, p->error_bytes, _("line %u: %s"), (unsigned)p->sheet.rows[row].line,
             what);
    return STATUS_MALFORMED;
}

static const char *const names[COLUMNS] = {
    "item 项目 项目代码 规范代码 互认代码", "yuan 价格 单价 金额 元 收费标准 收费金额",
    "from 起始日期 执行日期 生效日期 开始日期 执行时间 日期"};
static const struct columns_wanted wanted = {.names = names,
                                             .count = COLUMNS,
                                             .needed = {1 << ITEM, 1 << YUAN, 1 << FROM},
                                             .ignored =
                                                 "name 名称 项目名称 序号 备注 说明 单位"};

bool
price_read_fen(struct view cell, int64_t *fen)
{
    size_t point = 0, digits;
    uint32_t yuan = 0, rest = 0;
    while (point < cell.count && cell.bytes[point] != '.') {
        point++;
    }
    digits = point == cell.count ? 0 : cell.count - point - 1;
    bool ok = text_to_u32((struct view){cell.bytes, point}, &yuan) && digits <= 2 &&
              (point == cell.count ||
               text_to_u32((struct view){cell.bytes + point + 1, digits}, &rest));
    *fen = (int64_t)yuan * 100 + (digits == 1 ? rest * 10 : rest);
    return ok;
}

static enum status
read_row(struct price_list *p, const struct columns *c, size_t row)
{
    struct civil from;
    struct view cells[COLUMNS];
    for (size_t k = 0; k < COLUMNS; k++) {
        cells[k] = text_view(columns_cell(&p->sheet, c, row, k));
    }
    struct hr_text item = {(const char *)cells[ITEM].bytes, cells[ITEM].count};
    if (item.size == 0 || item.size > CODE_CHARS_MAX ||
        hr_catalog_by_code(p->catalog, item) == NULL) {
        return complain(p, row, _("the catalog has no such item"));
    }
    struct price price;
    if (!price_read_fen(cells[YUAN], &price.fen)) {
        return complain(p, row, _("yuan is a number like 25 or 25.50"));
    }
    if (spreadsheet_time(cells[FROM], text_view(""), &from) != NULL ||
        from.precision != CIVIL_DAY) {
        return complain(p, row, _("from is a day like 2026-01-01"));
    }
    price.item = price_item(item.bytes);
    price.from = civil_days(from.year, from.month, from.day);
    list_grow(&p->at, &p->room, p->count + 1, sizeof *p->at);
    p->at[p->count++] = price;
    return STATUS_OK;
}

static int
price_order(const void *left, const void *right)
{
    const struct price *a = left, *b = right;
    return a->item != b->item   ? (a->item < b->item ? -1 : 1)
           : a->from != b->from ? (a->from < b->from ? -1 : 1)
                                : 0;
}

enum status
price_list_read(struct view table, const struct hr_catalog *catalog, struct price_list **out,
                char *error, size_t error_bytes)
{
    struct price_list *p = xcalloc(1, sizeof *p);
    struct columns columns;
    char missing[COLUMNS_SAID_CHARS];
    *out = NULL;
    error[0] = '\0';
    p->catalog = catalog;
    p->error = error;
    p->error_bytes = error_bytes;
    enum status st = text_trim(table).count == 0
                         ? STATUS_OK /* without rows: see below */
                         : sheet_read(table, _("price list"), &p->sheet, error, error_bytes);
    if (st == STATUS_OK && p->sheet.row_count > 0 &&
        !columns_find(&p->sheet, &wanted, &columns, missing)) {
        st = complain(p, 0, _("the first row must name the columns item, yuan and from"));
    }
    for (size_t row = st == STATUS_OK && p->sheet.row_count > 0 ? columns.begin : 0;
         st == STATUS_OK && (row = columns_next(&p->sheet, &columns, row)) != SIZE_MAX; row++) {
        st = read_row(p, &columns, row);
    }
    sheet_free(&p->sheet);
    list_sort(p->at, p->count, sizeof *p->at, price_order);
    for (size_t i = 1; st == STATUS_OK && i < p->count; i++) {
        if (price_order(&p->at[i - 1], &p->at[i]) == 0) {
            snprintf(error, error_bytes, "%s", _("an item has two prices from one day on"));
            st = STATUS_MALFORMED;
        }
    }
    if (st == STATUS_OK && p->count == 0) {
        snprintf(error, error_bytes, "%s", _("the list has no prices"));
        st = STATUS_MALFORMED;
    }
    if (st != STATUS_OK) {
        price_list_free(p);
        return st == STATUS_NO_MEMORY ? st : STATUS_MALFORMED;
    }
    *out = p;
    return STATUS_OK;
}

void
price_list_free(struct price_list *p)
{
    if (p != NULL) {
        free(p->at);
    }
    free(p);
}

int64_t
price_of(const struct price_list *p, uint64_t item, int32_t day)
{
    size_t low; /* the first row after this item and day */
    LIST_PLACE(low, p->count,
               p->at[low].item < item || (p->at[low].item == item && p->at[low].from <= day));
    return low > 0 && p->at[low - 1].item == item ? p->at[low - 1].fen : -1;
}
