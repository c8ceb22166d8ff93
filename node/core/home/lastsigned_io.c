/* HOME/last-signed (home/home_io.h).  It is a text that an operator can read:
 *
 *   huren last-signed v1
 *   machine <machine id, or ->
 *   data <device> <inode>
 *   written <Unix milliseconds>
 *   log <origin> <size> <root, hex>      one for each own log
 *   sum <SHA-256 of all lines above, hex>
 *
 * The inode number does not prove that this is the original file: a file system reuses the
 * numbers of removed files, so a home that was removed and restored from a copy may get the
 * old number.  But no copying program can set the time at which a file was born.  Therefore it
 * must be close to the time after "written".  Where the file system does not know it, the last
 * change of the inode (st_ctime) counts, which chown and many backup programs move, too.
 *
 * The device stands there for earlier releases and is not compared: disks are numbered anew at
 * a reboot. */
#define _GNU_SOURCE /* statx */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "node/core/home/home_io.h"
#include "node/core/home/owner_io.h"
#include "proto/memory.h"
#include "proto/words.h"

#define FIRST_LINE "huren last-signed v1\n"

enum {
    LINE_CHARS_MAX = ORIGIN_CHARS_MAX + 128,
    FILE_BYTES_MAX = HOME_IO_HEADS_MAX * LINE_CHARS_MAX + 1024,
    HEX_CHARS = 2 * HASH_BYTES,
    WRITTEN_MS_MAX = 2000, /* largest difference between `written` and the file's time */
    LEAD_MS_MAX = FILE_WAIT_MS_MAX,
    WRITE_TRIES = 4
};

static void
to_hex(const struct hash *hash, char out[HEX_CHARS + 1])
{
    sodium_bin2hex(out, HEX_CHARS + 1, hash->bytes, HASH_BYTES);
}

/* What the file says of its place. */
struct place {
    char machine[HOME_IO_MACHINE_CHARS + 1]; /* "-": it has no id */
    uintmax_t device, inode;                 /* of the data file */
};

/* STATUS_NOT_FOUND: there is no store. */
static enum status
here(const char *home, struct place *out)
{
    char path[HOME_IO_PATH_CHARS];
    struct stat data;
    enum status st = home_io_path(home, "store/data.mdb", path);

    if (st == STATUS_OK && stat(path, &data) != 0) {
        st = errno == ENOENT ? STATUS_NOT_FOUND : STATUS_IO;
    }
    if (st != STATUS_OK) {
        return st;
    }
    out->device = data.st_dev;
    out->inode = data.st_ino;
    st = home_io_machine(out->machine);
    if (st == STATUS_NOT_FOUND) { /* no id: no start is clean */
        memcpy(out->machine, "-", 2);
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static int64_t
milliseconds(int64_t s, int64_t ns)
{
    return s * 1000 + ns / 1000000;
}

/* When the file was born and when its inode changed last, in Unix milliseconds. */
struct file_times {
    int64_t born_ms, changed_ms;
    bool born; /* else born_ms is the other time */
};

static enum status
times_of(const char *path, struct file_times *out)
{
    struct statx x;
    struct stat file;

    if (lstat(path, &file) != 0) {
        return STATUS_IO;
    }
    out->born = false;
    out->born_ms = out->changed_ms = milliseconds(file.st_ctim.tv_sec, file.st_ctim.tv_nsec);
    if (statx(AT_FDCWD, path, AT_SYMLINK_NOFOLLOW, STATX_BTIME, &x) == 0 &&
        (x.stx_mask & STATX_BTIME) != 0) {
        out->born_ms = milliseconds(x.stx_btime.tv_sec, x.stx_btime.tv_nsec);
        out->born = true;
    }
    return STATUS_OK;
}

static bool
is_close(int64_t a_ms, int64_t b_ms)
{
    return a_ms - b_ms >= -WRITTEN_MS_MAX && a_ms - b_ms <= WRITTEN_MS_MAX;
}

/* Is this the file that was written then? */
static bool
is_original(const struct file_times *t, int64_t written)
{
    return is_close(t->born_ms, written) || is_close(t->changed_ms, written);
}

/* Compose the text.  `written` is set `lead_ms` ahead: the file is renamed only then. */
static enum status
compose(const char *home, const struct home_head *heads, size_t count, int64_t lead_ms,
        char *text, size_t *bytes, int64_t *written)
{
    char hex[HEX_CHARS + 1];
    struct timespec now;
    struct hash sum;
    struct place place;

    if (here(home, &place) != STATUS_OK) {
        return STATUS_IO;
    }
    size_t n = (size_t)snprintf(text, LINE_CHARS_MAX, FIRST_LINE "machine %s\ndata %ju %ju\n",
                                place.machine, place.device, place.inode);
    (void)clock_gettime(CLOCK_REALTIME, &now);
    *written = milliseconds(now.tv_sec, now.tv_nsec) + lead_ms;
    n += (size_t)snprintf(text + n, LINE_CHARS_MAX, "written %" PRId64 "\n", *written);
    for (size_t i = 0; i < count; i++) {
        to_hex(&heads[i].root, hex);
        n += (size_t)snprintf(text + n, LINE_CHARS_MAX, "log %s %" PRIu64 " %s\n",
                              heads[i].origin, heads[i].size, hex);
    }
    sha256((const uint8_t *)text, n, &sum);
    to_hex(&sum, hex);
    n += (size_t)snprintf(text + n, LINE_CHARS_MAX, "sum %s\n", hex);
    *bytes = n;
    return STATUS_OK;
}

enum status
home_io_signed(const char *home, const struct home_head *heads, size_t count,
               char error[HOME_IO_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    char *text;
    struct file_times times;
    int64_t written = 0, lead_ms = 0, late_ms = 0, ahead_ms = 0;
    size_t n;
    enum status st = STATUS_OK;

    if (count > HOME_IO_HEADS_MAX || home_io_path(home, "last-signed", path) != STATUS_OK) {
        (void)snprintf(error, HOME_IO_ERROR_CHARS, _("write last-signed: too many logs"));
        return STATUS_TOO_BIG;
    }
    text = xmalloc(FILE_BYTES_MAX);
    /* On a disk that takes seconds to sync, and where files have no time of birth, st_ctime
     * would be too far from `written`.  Then `written` is set to a moment in the future, and
     * the file is renamed at that moment. */
    for (int i = 0; i < WRITE_TRIES; i++) {
        st = compose(home, heads, count, lead_ms + ahead_ms, text, &n, &written);
        if (st != STATUS_OK) {
            (void)snprintf(
                error, HOME_IO_ERROR_CHARS,
                _("write HOME/last-signed: the store's data file or the machine's id "
                  "cannot be read"));
            break;
        }
        st = file_write_own(path, (struct view){(const uint8_t *)text, n}, 0600,
                            lead_ms > 0 ? written : 0, error);
        if (st != STATUS_OK || times_of(path, &times) != STATUS_OK ||
            is_close(times.born_ms, written)) {
            break;
        }
        if (times.born) { /* this process has another clock than the system, or it was set */
            ahead_ms += times.born_ms - written;
            continue;
        }
        late_ms = times.changed_ms - written + lead_ms;
        lead_ms = late_ms > 0 ? late_ms + late_ms / 2 + 1000 : 0;
        lead_ms = lead_ms < LEAD_MS_MAX ? lead_ms : LEAD_MS_MAX;
    }
    free(text);
    (void)owner_io_keep(home);
    return st;
}

static bool __attribute__((format(printf, 2, 3))) unclean(char *why, const char *format, ...)
{
    va_list args;

    va_start(args, format);
    (void)vsnprintf(why, HOME_IO_ERROR_CHARS, format, args);
    va_end(args);
    return false;
}

/* Compare one line "log ..." with the logs of the store.  *seen counts the logs. */
static bool
log_agrees(const char *line, const struct home_head *heads, size_t count, home_root_fn root_at,
           void *context, char *why)
{
    char origin[ORIGIN_CHARS_MAX + 1], hex[HEX_CHARS + 1], ours[HEX_CHARS + 1];
    struct hash root;
    uint64_t size;

    static_assert(ORIGIN_CHARS_MAX == 160 && HEX_CHARS == 64, "widths in the format below");
    if (sscanf(line, "log %160s %" SCNu64 " %64s", origin, &size, hex) != 3) {
        return unclean(why, _("last-signed has a line that is not understood"));
    }
    for (size_t i = 0; i < count; i++) {
        if (strcmp(heads[i].origin, origin) != 0) {
            continue;
        }
        if (size > heads[i].size) {
            return unclean(why,
                           _("%s was signed at size %" PRIu64
                             ", and the store holds only %" PRIu64
                             ": it is older than the signature"),
                           origin, size, heads[i].size);
        }
        root = heads[i].root;
        if (size < heads[i].size && root_at(context, origin, size, &root) != STATUS_OK) {
            return unclean(why, _("%s: its root at size %" PRIu64 " cannot be read"), origin,
                           size);
        }
        to_hex(&root, ours);
        return strcmp(ours, hex) == 0 ||
               unclean(why, _("%s: the store differs from what was signed at size %" PRIu64),
                       origin, size);
    }
    return unclean(why, _("%s was signed, and the store does not have it"), origin);
}

/* Check that the text ends with the sum of the lines before it. */
static bool
sum_agrees(const char *text, size_t count, size_t *body)
{
    char hex[HEX_CHARS + 1], line[HEX_CHARS + 6];
    struct hash sum;
    size_t tail = sizeof line - 1; /* "sum ", hex, LF */

    if (count < sizeof FIRST_LINE - 1 + tail ||
        memcmp(text, FIRST_LINE, sizeof FIRST_LINE - 1) != 0) {
        return false;
    }
    *body = count - tail;
    sha256((const uint8_t *)text, *body, &sum);
    to_hex(&sum, hex);
    (void)snprintf(line, sizeof line, "sum %s\n", hex);
    return memcmp(text + *body, line, tail) == 0 && memchr(text, 0, count) == NULL;
}

/* Does the head of the text, up to *rest, name this place and file? */
static bool
head_agrees(const struct place *place, const struct file_times *times, const char *text,
            char **rest, char *why)
{
    char machine[HOME_IO_MACHINE_CHARS + 1];
    uintmax_t device, inode;
    int64_t written;
    int n = 0;

    static_assert(HOME_IO_MACHINE_CHARS == 64, "width in the format below");
    if (strcmp(place->machine, "-") == 0) {
        return unclean(why, _("this machine has no id (/etc/machine-id)"));
    }
    if (sscanf(text, "machine %64s data %ju %ju written %" SCNd64 "%n", machine, &device,
               &inode, &written, &n) != 4 ||
        text[n] != '\n') {
        return unclean(why, _("last-signed has a line that is not understood"));
    }
    if (strcmp(machine, place->machine) != 0 || inode != place->inode) {
        return unclean(why, _("the store was copied, or moved from another machine"));
    }
    if (!is_original(times, written)) {
        return unclean(why, _("last-signed was copied, or put back from a copy"));
    }
    *rest = (char *)(uintptr_t)text + n;
    return true;
}

/* Compare the text with this home. */
static bool
lines_agree(const struct place *place, const struct file_times *times, char *text, size_t count,
            const struct home_head *heads, size_t heads_count, home_root_fn root_at,
            void *context, char *why)
{
    size_t body;
    char *at, *rest = text;

    if (!sum_agrees(text, count, &body)) {
        return unclean(why, _("last-signed is damaged"));
    }
    text[body] = 0;
    if (!head_agrees(place, times, text + sizeof FIRST_LINE - 1, &rest, why)) {
        return false;
    }
    for (at = rest + 1; *at != 0;) {
        char *end = strchr(at, '\n');
        if (end == NULL) {
            return unclean(why, _("last-signed has a line that is not understood"));
        }
        *end = 0;
        if (!log_agrees(at, heads, heads_count, root_at, context, why)) {
            return false;
        }
        at = end + 1;
    }
    return true;
}

enum status
home_io_is_clean(const char *home, const struct home_head *heads, size_t count,
                 home_root_fn root_at, void *context, bool *clean,
                 char why[HOME_IO_ERROR_CHARS])
{
    char path[HOME_IO_PATH_CHARS];
    struct place place;
    struct file_times times;
    uint8_t *bytes;
    size_t got;
    enum status st = home_io_path(home, "last-signed", path);

    why[0] = 0;
    *clean = false;
    st = st == STATUS_OK ? file_read_own(path, FILE_BYTES_MAX, &bytes, &got, why) : st;
    if (st != STATUS_OK) { /* a missing or foreign file is a finding, not a failure */
        return st == STATUS_NOT_FOUND || st == STATUS_REFUSED || st == STATUS_TOO_BIG
                   ? STATUS_OK
                   : st;
    }
    st = here(home, &place);
    st = st == STATUS_OK ? times_of(path, &times) : st;
    if (st != STATUS_OK) {
        (void)unclean(
            why, _("the store's data file, the machine's id or last-signed cannot be read"));
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    } else {
        *clean = lines_agree(&place, &times, (char *)bytes, got, heads, count, root_at, context,
                             why);
    }
    free(bytes);
    return st;
}
