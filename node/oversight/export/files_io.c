#include "node/oversight/export/files_io.h"

#include <dirent.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/home/file_io.h"
#include "node/oversight/export/rows.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { FILES_MAX = 4 * 1024 * 1024, WHAT_CHARS = 400 };

/* ---- names ----------------------------------------------------------------------------------
 */

/* Read the log from "network=yx/month=2026-11/h3-25347c31.2.csv.gz". */
static void
read_log(const char *name, char log[ORIGIN_CHARS_MAX + 1])
{
    char network[NETWORK_CHARS_MAX + 1], number[9];
    struct origin o;
    log[0] = '\0';
    const char *file = strrchr(name, '/');
    const char *dash = file == NULL ? NULL : strrchr(file, '-');
    if (dash == NULL || sscanf(name, "network=%64[^/]/", network) != 1 ||
        sscanf(dash, "-%8[0-9a-f].", number) != 1 ||
        (size_t)(dash - file) - 1 > INSTITUTION_CHARS_MAX) {
        return;
    }
    snprintf(log, ORIGIN_CHARS_MAX + 1, "%s%.*s/exch/%s", network, (int)(dash - file), file,
             number);
    if (origin_parse(text_view(log), &o) != STATUS_OK) {
        log[0] = '\0';
    }
}

static enum status
add(struct export_files *f, const char *name)
{
    list_grow(&f->at, &f->room, f->count + 1, sizeof *f->at);
    struct export_file *one = &f->at[f->count++];
    *one = (struct export_file){.name = xstrdup(name), .entries = strncmp(name, "en", 2) == 0};
    read_log(strchr(name, '/') + 1, one->log);
    return f->count == FILES_MAX ? STATUS_TOO_BIG : STATUS_OK;
}

static int
is_no_dot(const struct dirent *d)
{
    return d->d_name[0] != '.';
}

/* List the tables below a folder; `deep` is how many folders lie between. */
static enum status
walk(struct export_files *f, const char *name, int deep)
{
    char path[FILE_PATH_CHARS_MAX];
    struct dirent **names = NULL;
    enum status st = STATUS_OK;
    if ((size_t)snprintf(path, sizeof path, "%s/%s", f->folder, name) >= sizeof path) {
        return STATUS_TOO_BIG;
    }
    int count = scandir(path, &names, is_no_dot, alphasort);
    for (int i = 0; i < count; i++) {
        const char *one = names[i]->d_name;
        size_t size = strlen(one);
        bool table = size > 7 && strcmp(one + size - 7, ".csv.gz") == 0;
        if (st == STATUS_OK && (deep > 0 || table) &&
            (size_t)snprintf(path, sizeof path, "%s/%s", name, one) < sizeof path) {
            st = deep > 0 ? walk(f, path, deep - 1) : add(f, path);
        }
        free(names[i]);
    }
    free(names);
    return st;
}

static int
name_order(const void *a, const void *b)
{
    return strcmp(((const struct export_file *)a)->name, ((const struct export_file *)b)->name);
}

enum status
export_files_list(struct export_files *f)
{
    enum status st = walk(f, "decisions", 2);
    st = st == STATUS_OK ? walk(f, "entries", 2) : st;
    const size_t others = f->count;
    st = st == STATUS_OK ? walk(f, "offers", 2) : st;
    f->has_offers = f->count > others;
    const size_t earlier = f->count;
    THEN(st, walk(f, "duties", 2));
    f->has_duties = f->count > earlier;
    list_sort(f->at, f->count, sizeof *f->at, name_order);
    return st;
}

void
export_files_free(struct export_files *f)
{
    for (size_t i = 0; i < f->count; i++) {
        free(f->at[i].name);
    }
    free(f->at);
    f->at = NULL;
    f->count = f->room = 0;
}

struct export_file *
export_file_find(const struct export_files *f, const char *name)
{
    struct export_file key = {.name = (char *)(uintptr_t)name};
    return f->count == 0 ? NULL : bsearch(&key, f->at, f->count, sizeof key, name_order);
}

void
export_differs(const struct export_files *f, const char *file, const uint64_t *entry,
               const char *format, ...)
{
    char what[WHAT_CHARS];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(what, sizeof what, format, arguments);
    va_end(arguments);
    f->differs(f->ctx, file, entry, what);
}

/* ---- rows ---- */

enum status
export_rows_open(const struct export_files *f, const char *name, const char *heading,
                 struct export_rows *out)
{
    char path[FILE_PATH_CHARS_MAX];
    *out = (struct export_rows){.line = xmalloc(ROWS_LINE_BYTES_MAX)};
    if ((size_t)snprintf(path, sizeof path, "%s/%s", f->folder, name) < sizeof path) {
        out->file = gzopen(path, "rbe");
    }
    enum status st = out->file == NULL ? STATUS_NOT_FOUND
                     : !export_rows_next(out) || strcmp(out->line, heading) != 0
                         ? STATUS_MALFORMED
                         : STATUS_OK;
    out->has = false;
    if (st != STATUS_OK) {
        export_rows_close(out);
    }
    return st;
}

bool
export_rows_next(struct export_rows *r)
{
    if (r->has || r->file == NULL || gzgets(r->file, r->line, ROWS_LINE_BYTES_MAX) == NULL) {
        return r->has;
    }
    r->line[strcspn(r->line, "\n")] = '\0';
    const char *comma = strchr(r->line, ',');
    unsigned long long index;
    r->has = true;
    r->index = comma != NULL && sscanf(comma, ",%19llu,", &index) == 1 ? index : UINT64_MAX;
    return true;
}

void
export_rows_close(struct export_rows *r)
{
    if (r->file != NULL) {
        (void)gzclose(r->file);
    }
    free(r->line);
    *r = (struct export_rows){0};
}
