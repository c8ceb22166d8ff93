#include "node/app/demo/cli/laboratory.h"

#include <dlfcn.h>

#include "node/results/source/cli/database.h"

/* This library is loaded at run time.  SQLite's ODBC driver depends on it, so Huren need
 * not. */
static const char sqlite[] = "libsqlite3.so.0";

#define HOURS(east) "datetime('now', '" #east " hours')"

bool
laboratory_is_possible(struct stage *stage)
{
    json_auto_t *drivers =
        dlopen(sqlite, RTLD_NOW) == NULL ? NULL : database_drivers(stage->cli);
    JSON_EACH (driver, drivers) {
        if (strcmp(json_string_value(driver), "SQLite3") == 0) {
            return true;
        }
    }
    return false;
}

static void
execute(struct stage *stage, const char *sql)
{
    int (*open)(const char *, void **), (*close)(void *);
    int (*exec)(void *, const char *, void *, void *, char **);
    void *library = dlopen(sqlite, RTLD_NOW), *database = NULL;
    if (!stage_is_well(stage)) {
        return;
    }

    *(void **)&open = dlsym(library, "sqlite3_open");
    *(void **)&exec = dlsym(library, "sqlite3_exec");
    *(void **)&close = dlsym(library, "sqlite3_close");
    if (!stage->brief) {
        json_auto_t *prompted = json_sprintf("\nlis> %s", sql);
        stage_tell(stage, json_string_value(prompted));
    }
    if (open(LABORATORY_FILE, &database) != 0 ||
        exec(database, "PRAGMA busy_timeout = 60000", NULL, NULL, NULL) != 0 ||
        exec(database, sql, NULL, NULL, NULL) != 0) {
        stage_fail(stage, LABORATORY_FILE, status_text(STATUS_IO));
    }
    (void)close(database);
}

static void
insert(struct stage *stage, const char *number, const char *card, const char *value)
{
    json_auto_t *sql = json_sprintf("INSERT INTO JYJG VALUES ('%s', '%s', %s, '%s', 'mmol/L', "
                                    "'3.9-6.1', '3',\n         %s);",
                                    number, card, _("'Demo Patient', 'serum', 'Glucose'"),
                                    value, HOURS(5) ", " HOURS(7) ", " HOURS(8));
    execute(stage, json_string_value(sql));
}

void
laboratory_create(struct stage *stage)
{
    execute(stage,
            "CREATE TABLE JYJG (BGDH, SFZH, BRXM, BBMC, XMMC, JYJG, JLDW, CKZ, BGZT, CJSJ, "
            "BGSJ, GXSJ);");
    insert(stage, "SH001", "11010519491231002X", "4.9");
}

void
laboratory_insert(struct stage *stage)
{
    insert(stage, "SH002", DEMO_PATIENT, "5.4");
}

void
laboratory_correct(struct stage *stage)
{
    execute(stage, "UPDATE JYJG SET JYJG = '15.4', GXSJ = " HOURS(8) " WHERE BGDH = 'SH002';");
}
