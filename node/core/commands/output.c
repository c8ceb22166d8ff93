#define _GNU_SOURCE /* fopencookie */
#include "node/core/commands/output.h"

#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "proto/layout.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { CHARACTER_BYTES = 4 };

struct output {
    FILE *to;
    size_t columns;                 /* where prose is wrapped; 0: nowhere */
    uint8_t begun[CHARACTER_BYTES]; /* bytes of a character whose end is still to come */
    size_t begun_count;
    struct page pending; /* the last line of a full buffer, which may end inside a command */
    char buffer[BUFSIZ]; /* of stdio */
};

static bool stdout_is_prose, stderr_is_prose, stdout_is_verbatim;
struct given_options output_given;

static void
put_code(FILE *to, uint32_t point)
{
    if (point > 0xFFFF) { /* JSON names such a character by two surrogates */
        point -= 0x10000;
        fprintf(to, "\\u%04x\\u%04x", 0xD800u | point >> 10, 0xDC00u | (point & 0x3FF));
    } else {
        fprintf(to, "\\u%04x", (unsigned)point);
    }
}

/* Write `v`.  Return how many bytes at its end were left, since they may begin a character. */
static size_t
put_text(FILE *to, struct view v, bool is_end)
{
    size_t written = 0, size;
    for (size_t at = 0; at < v.count; at += size) {
        uint32_t point = 0;
        uint8_t first = v.bytes[at];
        if (first >= ' ' && first < 0x7F) {
            size = 1;
            continue;
        }
        size = text_next(v, at, &point);
        if (size > 0 && (text_is_printable(point) || point == '\n' || point == '\t')) {
            continue;
        }
        fwrite(v.bytes + written, 1, at - written, to);
        if (size > 0) {
            put_code(to, point);
        } else if (!is_end && v.count - at < (first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2)) {
            return v.count - at;
        } else {
            fprintf(to, "\\x%02x", first);
            size = 1;
        }
        written = at + size;
    }
    fwrite(v.bytes + written, 1, v.count - written, to);
    return 0;
}

static void
put_bytes(struct output *o, const char *bytes, size_t count)
{
    uint8_t part[1024];
    for (size_t done = 0; done < count;) {
        size_t room = sizeof part - o->begun_count;
        size_t n = count - done < room ? count - done : room, total = o->begun_count + n;
        memcpy(part, o->begun, o->begun_count);
        memcpy(part + o->begun_count, bytes + done, n);
        o->begun_count = put_text(o->to, (struct view){part, total}, false);
        memcpy(o->begun, part + total - o->begun_count, o->begun_count);
        done += n;
    }
}

static bool
repeats_options(const FILE *to)
{
    const bool has_options = output_given.home != NULL || output_given.member != NULL ||
                             output_given.network != NULL;
    return has_options && (to == stderr || (to == stdout && !stdout_is_verbatim));
}

void
output_set_verbatim(void)
{
    stdout_is_verbatim = true;
}

char *
output_with_options(const char *text)
{
    return repeats_options(stdout) ? given_options_repeat(&output_given, text) : xstrdup(text);
}

static void
put_prose(struct output *o, const char *bytes, size_t count)
{
    const bool is_prose = o->to == stdout ? stdout_is_prose : stderr_is_prose;
    if (!is_prose || o->columns == 0 || memchr(bytes, '\0', count) != NULL) {
        put_bytes(o, bytes, count);
        return;
    }

    char *text = xstrndup(bytes, count), *wrapped = layout_wrap(text, o->columns);
    put_bytes(o, wrapped, strlen(wrapped));
    free(wrapped);
    free(text);
}

/* Write the pending text with the given options.  With `keeps_last_line`, an unfinished line
 * stays pending, unless it is the only one. */
static void
put_pending(struct output *o, bool keeps_last_line)
{
    /* Closing the stream must need no memory, or a finished command could still fail. */
    if (o->pending.size == 0) {
        return;
    }

    char *text = page_take(&o->pending), *line_end = strrchr(text, '\n');
    o->pending = (struct page){0};
    if (keeps_last_line && line_end != NULL) {
        page_put(&o->pending, "%s", line_end + 1);
        line_end[1] = '\0';
    }

    char *advised = given_options_repeat(&output_given, text);
    put_prose(o, advised, strlen(advised));
    free(advised);
    free(text);
}

/* The stream of a terminal is line-buffered, so this gets whole lines or a prompt.  Any other
 * stream also passes on a full buffer, wherever that ends. */
static ssize_t
output_write(void *cookie, const char *bytes, size_t count)
{
    struct output *o = cookie;
    if (repeats_options(o->to) && memchr(bytes, '\0', count) == NULL) {
        page_put(&o->pending, "%.*s", (int)count, bytes);
        put_pending(o, count >= sizeof o->buffer);
    } else {
        put_pending(o, false);
        put_prose(o, bytes, count);
    }
    return fflush(o->to) == 0 && !ferror(o->to) ? (ssize_t)count : 0;
}

static int
output_close(void *cookie)
{
    struct output *o = cookie;
    put_pending(o, false);
    (void)put_text(o->to, (struct view){o->begun, o->begun_count}, true);
    int failed = fflush(o->to);
    free(o->pending.bytes);
    free(o);
    return failed;
}

size_t
output_columns(FILE *to)
{
    struct winsize size;
    if (fileno(to) < 0 || isatty(fileno(to)) != 1 ||
        ioctl(fileno(to), TIOCGWINSZ, &size) != 0) {
        return 0;
    }
    if (size.ws_col > 0) {
        return size.ws_col;
    }

    /* A serial console has a type but no size.  A terminal with neither is a program's. */
    const char *type = getenv("TERM");
    return type == NULL || strcmp(type, "dumb") == 0 ? 0 : LAYOUT_COLUMNS;
}

void
output_set_prose(FILE *to, bool is_prose)
{
    if (to == stdout) {
        stdout_is_prose = is_prose;
    } else if (to == stderr) {
        stderr_is_prose = is_prose;
    }
}

FILE *
output_open(FILE *to)
{
    struct output *o = xcalloc(1, sizeof *o);
    o->to = to;
    o->columns = output_columns(to);
    FILE *f = fopencookie(
        o, "w", (cookie_io_functions_t){.write = output_write, .close = output_close});
    if (f == NULL) {
        free(o);
        return NULL;
    }
    (void)setvbuf(f, o->buffer, fileno(to) >= 0 && isatty(fileno(to)) == 1 ? _IOLBF : _IOFBF,
                  sizeof o->buffer);
    return f;
}

/* Does the journal of systemd read standard error?  It has times of its own, and takes the
 * urgency from the beginning of a line (sd-daemon(3), systemd.exec(5) JOURNAL_STREAM). */
bool
output_is_journal(void)
{
    const char *stream = getenv("JOURNAL_STREAM");
    char ours[64];
    struct stat s;
    if (fstat(STDERR_FILENO, &s) != 0) {
        return false;
    }
    if (stream == NULL) { /* systemd sets that variable only since its release 231. */
        return getenv("NOTIFY_SOCKET") != NULL && S_ISSOCK(s.st_mode);
    }

    snprintf(ours, sizeof ours, "%llu:%llu", (unsigned long long)s.st_dev,
             (unsigned long long)s.st_ino);
    return strcmp(stream, ours) == 0;
}

const char *
output_level_tag(enum log_level level)
{
    static const struct {
        const char *journal, *file;
    } tags[] = {[LOG_LEVEL_ERROR] = {"<3>", "[error] "},
                [LOG_LEVEL_WARNING] = {"<4>", "[warning] "},
                [LOG_LEVEL_INFO] = {"<6>", ""}};
    return output_is_journal() ? tags[level].journal : tags[level].file;
}

void
output_log(enum log_level level, const char *line)
{
    char at[40] = "";
    time_t now = time(NULL);
    struct tm t;
    if (output_is_journal()) {
        fprintf(stderr, "%s%s\n", output_level_tag(level), line);
        return;
    }
    tzset(); /* localtime_r need not */
    size_t n = localtime_r(&now, &t) == NULL ? 0 : strftime(at, sizeof at, "%FT%T%z", &t);
    if (n > 2) { /* +0800 becomes +08:00 (RFC 3339) */
        memmove(at + n - 1, at + n - 2, 3);
        at[n - 2] = ':';
    }
    fprintf(stderr, "%s %s%s\n", at, output_level_tag(level), line);
}

void
output_log_once(const char *line, size_t same)
{
    enum { LINES = 64, AGAIN_S = 3600 };
    static struct {
        char line[160];
        time_t at_s;
    } said[LINES];
    time_t now = time(NULL);
    size_t free_at = LINES;
    same = same < sizeof said->line - 1 ? same : sizeof said->line - 1;
    for (size_t i = 0; i < LINES; i++) {
        bool old = said[i].at_s == 0 || now - said[i].at_s >= AGAIN_S;
        if (!old && strncmp(said[i].line, line, same) == 0) {
            return;
        }
        free_at = old ? i : free_at;
    }
    if (free_at < LINES) { /* else too much is wrong to name all of it */
        snprintf(said[free_at].line, sizeof said->line, "%s", line);
        said[free_at].at_s = now;
        output_log(LOG_LEVEL_WARNING, line);
    }
}
