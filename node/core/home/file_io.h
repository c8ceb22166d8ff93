/* home/file_io.h: reading and writing whole files.
 *
 * No other code does so: this file decides what remains after a crash, which links are
 * followed and how an errno is worded.  Error texts are one line: they name the file and
 * say what is wrong, and hold nothing of its content. */
#ifndef NODE_HOME_FILE_IO_H
#define NODE_HOME_FILE_IO_H

#include <limits.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"
#include "proto/view.h"

enum { FILE_ERROR_CHARS = 512, FILE_PATH_CHARS_MAX = PATH_MAX, FILE_WAIT_MS_MAX = 60 * 1000 };

/* ---- reading ------------------------------------------------------------------ */

/* Open a file for reading that a user names, or that lies in a folder which a user names. Links
 * are followed.  Besides regular files only the pipes of a shell (`<(command)`) are opened: a
 * named pipe or a device in a folder from somebody else could keep its reader waiting for ever.
 *
 * STATUS_OK         the caller closes *fd.
 * STATUS_NOT_FOUND
 * STATUS_REFUSED    a named pipe, a device, or links in a circle.
 * STATUS_IO         a folder, no permission ... */
MUST_USE enum status file_open(const char *path, int *fd, char error[FILE_ERROR_CHARS]);

/* Read such a file of at most `bytes_max` bytes; "-" is standard input.  *out is allocated
 * (free it) and has a zero byte after its *count bytes; it is NULL unless STATUS_OK.
 *
 * STATUS_OK
 * STATUS_TOO_BIG
 * Or a status of file_open. */
MUST_USE enum status file_read(const char *path, size_t bytes_max, uint8_t **out, size_t *count,
                               char error[FILE_ERROR_CHARS]);

/* The same for a file of the home, which huren itself wrote.
 * STATUS_REFUSED: it is a symbolic link, or no regular file. */
MUST_USE enum status file_read_own(const char *path, size_t bytes_max, uint8_t **out,
                                   size_t *count, char error[FILE_ERROR_CHARS]);

/* The same for a secret.  The caller must wipe *out; no other copy stays in memory.
 * STATUS_REFUSED also when the file belongs to another user, or group or others may read
 * it. */
MUST_USE enum status file_read_secret(const char *path, size_t bytes_max, uint8_t **out,
                                      size_t *count, char error[FILE_ERROR_CHARS]);

/* Read a passphrase: a file of one line, without the line's end.  "-" is standard input;
 * any other file must not be readable by group and others, but may be a link.  The caller
 * wipes and frees *out.
 * STATUS_REFUSED: the file is empty, or others may read it. */
MUST_USE enum status file_read_passphrase(const char *path, uint8_t **out, size_t *count,
                                          char error[FILE_ERROR_CHARS]);

/* ---- writing ------------------------------------------------------------------ */

/* All of a file exists or nothing, also after a crash: it is written as a draft under another
 * name and synced, then it is renamed, and its folder is synced. */
struct file_draft {
    int fd; /* open for reading and writing; -1: the draft has ended */
    char path[FILE_PATH_CHARS_MAX], name[FILE_PATH_CHARS_MAX];
    int64_t at_ms; /* see file_write_own */
};

/* Begin a draft of `path`, whose name is `path` and `ending`.  One that a crash left there is
 * removed.  `mode` is 0600 or 0644.
 *
 * STATUS_OK         the caller keeps or drops it.
 * STATUS_NOT_FOUND  there is no such folder.
 * STATUS_TOO_BIG    the path is too long.
 * STATUS_NO_SPACE, STATUS_IO */
MUST_USE enum status file_draft_begin(struct file_draft *d, const char *path,
                                      const char *ending, unsigned mode,
                                      char error[FILE_ERROR_CHARS]);
MUST_USE enum status file_draft_write(struct file_draft *d, struct view bytes,
                                      char error[FILE_ERROR_CHARS]);

/* Give the file its name.  With `replace` a regular file is replaced; without it, an existing
 * file is left alone.  The draft ends, whatever the status.
 *
 * STATUS_EXISTS
 * STATUS_REFUSED  the existing file is not a regular file.
 * STATUS_NO_SPACE, STATUS_IO */
MUST_USE enum status file_draft_keep(struct file_draft *d, bool replace,
                                     char error[FILE_ERROR_CHARS]);

/* Remove the draft, unless it has ended. */
void file_draft_drop(struct file_draft *d);

/* Begin, write and keep a draft. */
MUST_USE enum status file_write(const char *path, struct view bytes, unsigned mode,
                                bool replace, char error[FILE_ERROR_CHARS]);

/* The same for a file of the home that only one process writes, again and again.  A draft
 * that an earlier crash left behind is removed.  The file is renamed when the clock reads
 * `at_ms` (Unix milliseconds); there is no wait if that time has passed once the file is
 * synced, or is more than FILE_WAIT_MS_MAX away. */
MUST_USE enum status file_write_own(const char *path, struct view bytes, unsigned mode,
                                    int64_t at_ms, char error[FILE_ERROR_CHARS]);

/* Make the folders that the file name `path` contains (it is changed, and changed back).  Only
 * this user may enter them: an exchange log shows which hospital asked for what.  False: see
 * errno. */
bool file_make_folders(char *path);

/* Return whether `path` is a folder that can be read and holds nothing. */
bool file_is_empty_folder(const char *path);

/* How a file was when somebody looked; begins as zeros. */
struct file_seen {
    int64_t at_s, at_ns;
    uint64_t bytes, inode;
};

/* Has it changed since then, or come, or gone?  *seen becomes what it is now. */
bool file_changed(const char *path, struct file_seen *seen);

/* ---- for code that opens files itself --------------------------------------------- */

/* Open what is empty to readers and takes whatever is written: /dev/null, or a file in memory
 * where a bare root has no devices.  -1: see errno. */
int file_open_nothing(void);

/* Write all bytes.  False: see errno. */
MUST_USE bool file_put(int fd, struct view bytes);

/* Rename a draft that is synced, a folder for example, and sync the folder that holds it. */
MUST_USE enum status file_rename(const char *draft, const char *path,
                                 char error[FILE_ERROR_CHARS]);

/* Sync the folder that holds `path`, so that a new name in it survives a power failure. */
MUST_USE enum status file_sync_folder(const char *path, char error[FILE_ERROR_CHARS]);

/* Return the status for `code` (an errno); `error` gets "DOING PATH: why". */
MUST_USE enum status file_trouble(int code, const char *doing, const char *path,
                                  char error[FILE_ERROR_CHARS]);

/* Write the path of `name`, taken relative to the folder of the file `base`; an absolute
 * `name` stays as it is.  False when it does not fit. */
bool file_beside(const char *base, const char *name, char out[FILE_PATH_CHARS_MAX]);

#endif
