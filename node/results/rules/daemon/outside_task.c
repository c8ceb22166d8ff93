#include "node/results/rules/daemon/outside_task.h"

#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/file_io.h"
#include "node/core/table/sheet.h"
#include "node/results/rules/mark_cause.h"
#include "node/results/rules/partners.h"
#include "proto/bigend.h"
#include "proto/day.h"
#include "store/cursor.h"
#include "store/kv.h"

#define ROW_PREFIX "outside:"
enum { TASK_DAYS = 30, TASKS_MAX = 20, ROW_CHARS = 180 };

/* The cells of the code map's OBX-15 rows, which are read again when the file changes. */
struct answers {
    struct file_seen seen;
    json_t *cells;
};

extern const struct part engine_outside_task_part;

enum status
outside_task_note(const struct network *network, struct store_txn *txn,
                  const Hr__Report *report, const Hr__Item *item)
{
    /* A remark that the test was sent out leaves no question, and may speak of the patient. */
    if (item->performer[0] == '\0' || item->code[0] == '\0' || network->charter == NULL ||
        text_has_any(text_view(item->performer), "委托|外送|外包|转送|\n") ||
        partner_find(network->charter, text_view(item->performer)) != NULL) {
        return STATUS_OK;
    }

    char row[ROW_CHARS];
    if (snprintf(row, sizeof row, ROW_PREFIX "%s %s", report->institution, item->performer) >=
        ROW_CHARS) {
        return STATUS_OK;
    }

    const struct mark_issuer_state issuer = {network->charter, network->engine->policy,
                                             report->institution, engine_now_ms() / 1000};
    struct mark_probe probe = mark_probe_of(report, issuer.now_s);
    struct mark_verdict verdict;
    (void)mark_probe_set_item(&probe, item);
    TRY(mark_cause_find(&issuer, &probe, &verdict));
    if (verdict.cause == MARK_ITEM_UNLISTED) {
        return STATUS_OK;
    }

    return store_kv_put_u64(txn, SPACE_PERFORMED, text_view(network->name), text_view(row),
                            (uint64_t)(engine_now_ms() / DAY_MS));
}

/* A missing or unreadable code map has no answers; the import reports the latter. */
static json_t *
read_answers(const char *path)
{
    char error[FILE_ERROR_CHARS];
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct sheet sheet = {0};
    enum status st = file_read(path, IMPORT_FILE_BYTES_MAX, &bytes, &count, error);
    THEN(st, sheet_read((struct view){bytes, count}, path, &sheet, error, sizeof error));

    json_t *answers = json_object();
    for (size_t row = 0; st == STATUS_OK && row < sheet.row_count; row++) {
        json_auto_t *cells = json_object();
        for (size_t i = 0; i < sheet.rows[row].count; i++) {
            json_set_flag(cells, sheet_cell(&sheet, row, i), true);
        }
        if (json_flag(cells, "OBX-15") && sheet_cell(&sheet, row, 0)[0] != '#') {
            json_object_update(answers, cells);
        }
    }

    sheet_free(&sheet);
    free(bytes);
    return answers;
}

static bool
is_answered(const struct engine *engine, const char *laboratory)
{
    struct answers *answers = engine_state(engine, &engine_outside_task_part);
    char path[HOME_IO_PATH_CHARS];
    if (home_io_path(engine->path, "codemap.csv", path) == STATUS_OK &&
        file_changed(path, &answers->seen)) {
        json_decref(answers->cells);
        answers->cells = read_answers(path);
    }
    return json_flag(answers->cells, laboratory);
}

static void
inspect(struct network *network, struct store_txn *txn, json_t *status)
{
    struct cursor cursor =
        cursor_under(txn, SPACE_PERFORMED, network->name, text_view(ROW_PREFIX));
    for (size_t raised = 0; raised < TASKS_MAX && cursor_next(&cursor);) {
        char row[ROW_CHARS];
        const struct view name = view_from(cursor.name, strlen(ROW_PREFIX));
        snprintf(row, sizeof row, "%.*s", (int)name.count, (const char *)name.bytes);
        const char *blank = strchr(row, ' ');
        const bool is_recent =
            cursor.value.count == sizeof(uint64_t) &&
            get_be64(cursor.value.bytes) + TASK_DAYS >= (uint64_t)(engine_now_ms() / DAY_MS);
        if (blank == NULL || !is_recent || is_answered(network->engine, blank + 1)) {
            continue;
        }

        const struct warning warning = {WARNING_SOON, "mark", .about = row,
                                        .command = "huren map NAME ANSWER --system OBX-15",
                                        .advice = true};
        warning_raise(status, ENDS_ON("/todo/answers"), warning,
                      _("Results that %s measured get no recognition mark, because it counts "
                        "as an outside laboratory. Answer own if it belongs to the institution "
                        "that reports them, or else outside."),
                      blank + 1);
        raised++;
    }

    if (cursor.status != STATUS_OK) {
        warning_unreadable(status, _("recognition marks"));
    }
}

static void
on_close(struct engine *engine)
{
    const struct answers *answers = engine_state(engine, &engine_outside_task_part);
    json_decref(answers->cells);
}

const struct part engine_outside_task_part = {
    .state_bytes = sizeof(struct answers), .inspect = inspect, .close = on_close};
