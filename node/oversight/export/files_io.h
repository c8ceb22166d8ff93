/* export/files_io.h: the files of an export that is checked, and what is wrong with them. */
#ifndef NODE_EXPORT_FILES_IO_H
#define NODE_EXPORT_FILES_IO_H

#include <stddef.h>
#include <stdint.h>
#include <zlib.h>

#include "proto/limits.h"
#include "proto/status.h"

/* One file of a log and month. */
struct export_file {
    char *name;                     /* "entries/network=yx/month=2026-11/h3-25347c31.csv.gz" */
    char log[ORIGIN_CHARS_MAX + 1]; /* "" if the name is none that huren gives */
    bool entries;                   /* else decisions or offers */
    bool seen;                      /* it belongs to the export */
    uint64_t first;                 /* index in its first row */
};

struct export_files {
    const char *folder;
    size_t count, room;
    struct export_file *at; /* sorted by name */
    bool has_offers;        /* exports of releases before 0.4.0 lack that table */
    bool has_duties;        /* those before 0.6.0 lack this one */
    /* Take what is wrong; `entry` may be NULL. */
    void (*differs)(void *ctx, const char *file, const uint64_t *entry, const char *what);
    /* Take what could not be checked, and why. */
    void (*could_not)(void *ctx, const char *what, const char *why);
    void *ctx;
};

/* List the files of `folder`.  STATUS_OK, also if there are none; STATUS_TOO_BIG: more than
 * anybody exports. */
MUST_USE enum status export_files_list(struct export_files *f);
void export_files_free(struct export_files *f);

/* The file of this name; NULL: there is none. */
struct export_file *export_file_find(const struct export_files *f, const char *name);

/* Name what is wrong, in the user's language. */
__attribute__((format(printf, 4, 5))) void export_differs(const struct export_files *f,
                                                          const char *file,
                                                          const uint64_t *entry,
                                                          const char *format, ...);

/* Rows of a file, one after the other. */
struct export_rows {
    gzFile file;
    bool has;       /* `line` is a row that nobody has taken yet */
    uint64_t index; /* its second cell; UINT64_MAX: it has none */
    char *line;     /* without the end of the line; ROWS_LINE_BYTES_MAX */
};
/* Open a file, whose first line must be `heading`.  STATUS_OK, STATUS_NOT_FOUND (it cannot be
 * opened), STATUS_MALFORMED (another heading). */
MUST_USE enum status export_rows_open(const struct export_files *f, const char *name,
                                      const char *heading, struct export_rows *out);
/* Read the next row unless there is one that nobody has taken.  False: the file has ended. */
bool export_rows_next(struct export_rows *r);
void export_rows_close(struct export_rows *r);

#endif
