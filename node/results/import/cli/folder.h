/* import/cli/folder.h: the files of a folder, for huren import. */
#ifndef NODE_COMMANDS_IMPORT_FOLDER_H
#define NODE_COMMANDS_IMPORT_FOLDER_H

#include "proto/base.h"

#include "node/core/home/file_io.h"

/* Import one file.  Return false to leave it in the folder. */
typedef bool folder_take(void *user, const char *path);
/* Store everything that was imported since the last call.  Return false if some of it was not
 * stored. */
typedef bool folder_store(void *user);

/* One scan of a watched folder.  A marker file exists while a file is being read, and remains
 * if the process dies; its length counts the deaths.  After one, the file is read again in its
 * place, so that its corrections keep their order.  After two, scans pass it over, so that it
 * cannot block the others. */
struct folder_watch {
    char marks[FILE_PATH_CHARS_MAX]; /* the folder that holds the marker files */
    bool retries;                    /* Read only the file that was passed over longest. */
    /* Counts of the files that were passed over, and of those that could not be imported. */
    size_t passed_over, staying;
    bool is_listed; /* The scan got as far as the folder's files. */
    /* The scan succeeded, although individual files may have failed. */
    bool is_read;
};

struct folder_reading {
    const char *path;
    const char *done;           /* the folder to which imported files are moved, or NULL */
    struct folder_watch *watch; /* NULL unless the folder is being watched */
    folder_take *take;
    folder_store *store;
    void *user;
    bool is_survey; /* `take` only collects codes, and the import follows. */
    size_t growing; /* counts files left for the next run because they are being written */
};

bool folder_is_one(const char *path);

/* Import the files of a folder in name order, and store them in batches.  Subfolders and dot
 * files are skipped.  If `reading->done` is set, each stored file is then moved there, without
 * overwriting a file of the same name.  On failure, return false with the reason in `error`,
 * which is "" if storing failed. */
bool folder_import(struct folder_reading *reading, char error[FILE_ERROR_CHARS]);

#endif
