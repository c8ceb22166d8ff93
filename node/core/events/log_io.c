#define _DEFAULT_SOURCE /* for mknod */
#include "node/core/events/log_io.h"

#include <dirent.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#include "node/core/charter/charter.h"
#include "node/core/home/owner_io.h"
#include "proto/day.h"

#define PREFIX "events-"

enum {
    MONTHS_KEPT = 12, /* monthly files kept in addition to the current one */
    YEAR_S = 366 * DAY_S,
    MINUTE_S = 60,
    REPEATS_MAX = 10, /* the most lines per minute for identical events */
    /* Beyond this many distinct events a minute from unauthenticated callers, their address is
     * logged as "*". */
    STRANGERS_MAX = 60
};

/* ---- the files ---- */

static void
month_path(const char *home, const char *month, char out[FILE_PATH_CHARS_MAX])
{
    snprintf(out, FILE_PATH_CHARS_MAX, "%s/events-%.7s", home, month);
}

/* Build the path of the marker file for lost events.  The file is empty, so that it can be
 * created on a full disk. */
static void
loss_path(const char *home, char out[FILE_PATH_CHARS_MAX])
{
    snprintf(out, FILE_PATH_CHARS_MAX, "%s/.events-lost", home);
}

static int
is_month(const struct dirent *entry)
{
    return text_begins(text_view(entry->d_name), PREFIX "2") &&
           strlen(entry->d_name) == strlen(PREFIX "YYYY-MM");
}

static bool
list_months(const char *home, json_t *months)
{
    struct dirent **entries = NULL;
    const int count = scandir(home, &entries, is_month, alphasort);
    for (int i = 0; i < count; i++) {
        json_array_append_new(months, json_string(entries[i]->d_name + strlen(PREFIX)));
        free(entries[i]);
    }
    free(entries);
    return count >= 0;
}

/* Delete the monthly files that are both over a year old and beyond MONTHS_KEPT.  Requiring
 * both keeps a wrong clock from emptying the log. */
static void
prune(const char *home)
{
    char path[FILE_PATH_CHARS_MAX], limit[CHARTER_TIME_CHARS];
    json_auto_t *months = json_array();
    charter_time_text(time(NULL) - YEAR_S, limit);
    (void)list_months(home, months);
    for (size_t i = 0; i + MONTHS_KEPT + 1 < json_array_size(months); i++) {
        const char *month = json_string_value(json_array_get(months, i));
        if (strncmp(month, limit, strlen(month)) < 0) {
            month_path(home, month, path);
            (void)unlink(path);
        }
    }
}

/* Append `line` to the file for the month of `now`.  `line` begins with a line break, which is
 * written only if the file's last line is incomplete. */
static bool
append(const char *home, const char *now, const char *line)
{
    char path[FILE_PATH_CHARS_MAX], last = '\n';
    struct stat file;
    month_path(home, now, path);
    const int fd = open(path, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC | O_NOFOLLOW, 0600);
    if (fd < 0) {
        return false;
    }

    bool good = fstat(fd, &file) == 0 && S_ISREG(file.st_mode);
    if (good && file.st_size == 0) {
        (void)owner_io_keep(home);
        prune(home);
    } else if (good) {
        (void)!pread(fd, &last, 1, file.st_size - 1);
    }

    good = good && file_put(fd, text_view(line + (last == '\n')));
    return close(fd) == 0 && good;
}

/* Send a line to syslog with a timeout, because syslog(3) blocks forever if its daemon hangs.
 * 86 is the priority authpriv.info. */
static void
send_to_syslog(const char *text)
{
    static const struct sockaddr_un to = {AF_UNIX, "/dev/log"};
    static const struct timeval patience = {.tv_usec = 20000};
    json_auto_t *message = json_sprintf("<86>huren[%d]: %s", (int)getpid(), text);
    const int fd = message == NULL ? -1 : socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (fd >= 0) {
        (void)setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
        (void)sendto(fd, json_string_value(message), json_string_length(message), 0,
                     (const struct sockaddr *)&to, sizeof to);
        (void)close(fd);
    }
}

/* `event` is the text of a JSON object, or NULL if it could not be built. */
static void
write_event(const char *home, const char *event, json_int_t more)
{
    char now[CHARTER_TIME_CHARS], loss[FILE_PATH_CHARS_MAX], count[32] = "";
    charter_time_text(time(NULL), now);
    loss_path(home, loss);
    const bool follows_gap = access(loss, F_OK) == 0;
    if (more > 0) {
        snprintf(count, sizeof count, "\"count\":%lld,", more);
    }

    json_auto_t *line = event == NULL
                            ? NULL
                            : json_sprintf("\n{\"time\":\"%s\",%s%s%s\n", now, count,
                                           follows_gap ? "\"gap\":true," : "", event + 1);
    if (line == NULL || !append(home, now, json_string_value(line))) {
        (void)mknod(loss, S_IFREG | 0600, 0);
    } else if (follows_gap) {
        (void)unlink(loss);
    }

    if (line != NULL) {
        send_to_syslog(json_string_value(line) + 1);
    }
}

bool
events_are_lost(const char *home)
{
    char now[CHARTER_TIME_CHARS], path[FILE_PATH_CHARS_MAX], loss[FILE_PATH_CHARS_MAX];
    charter_time_text(time(NULL), now);
    month_path(home, now, path);
    loss_path(home, loss);
    return access(loss, F_OK) == 0 || (access(path, R_OK | W_OK) != 0 && errno != ENOENT);
}

enum status
events_search(const char *home, struct event_search *search)
{
    char now[CHARTER_TIME_CHARS], path[FILE_PATH_CHARS_MAX], *line = NULL;
    size_t room = 0;
    if (search->month[0] == '\0') {
        charter_time_text(time(NULL), now);
        snprintf(search->month, sizeof search->month, "%.7s", now);
    }

    month_path(home, search->month, path);
    FILE *file = list_months(home, search->months) ? fopen(path, "re") : NULL;
    if (file == NULL) {
        return errno == ENOENT ? STATUS_OK : STATUS_IO;
    }

    while (getline(&line, &room, file) > 0) {
        const bool matches = strstr(line, search->text) != NULL ||
                             (search->shows != NULL && search->shows(line, search->text));
        if (line[0] == '\n' || !matches) {
            continue;
        }
        if (search->copy != NULL && fputs(line, search->copy) == EOF) {
            break;
        }
        json_array_append_new(search->found, json_string_nocheck(line));
        if (++search->count > EVENTS_FOUND_MAX) {
            json_array_remove(search->found, 0);
        }
    }

    const bool whole = feof(file) != 0;
    free(line);
    (void)fclose(file);
    return whole ? STATUS_OK : STATUS_IO;
}

/* ---- floods ---- */

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static json_t *counts; /* maps an event's text to how often it occurred in this minute */
static time_t minute;
static unsigned strangers;

void
events_summarize(const char *home, bool ending)
{
    json_auto_t *ended = NULL;
    const char *event;
    json_t *count;
    pthread_mutex_lock(&lock);
    if (ending || minute != time(NULL) / MINUTE_S) {
        ended = counts;
        counts = NULL;
        strangers = 0;
        minute = time(NULL) / MINUTE_S;
    }

    pthread_mutex_unlock(&lock);
    json_object_foreach(ended, event, count)
    {
        if (json_integer_value(count) > REPEATS_MAX) {
            write_event(home, event, json_integer_value(count) - REPEATS_MAX);
        }
    }
}

static char *
text_of(const struct event *event, const char *address)
{
    char user[2 * EVENT_TEXT_CHARS];
    text_show(text_view(event->user), user, sizeof user);
    json_auto_t *object =
        json_pack("{s:s,s:o*,s:s,s:s,s:s,s:s,s:s*}", "user", user, "stated",
                  event->stated ? json_true() : NULL, "token", event->token, "address", address,
                  "act", event->act, "outcome", event->outcome, "reason", event->reason);
    json_object_update_missing(object, event->details);
    return json_dumps(object, JSON_COMPACT);
}

void
events_record(const char *home, const struct event *happened)
{
    char *event = text_of(happened, happened->address);
    events_summarize(home, false);
    pthread_mutex_lock(&lock);
    if (happened->stranger && json_object_get(counts, event) == NULL &&
        ++strangers > STRANGERS_MAX) {
        free(event);
        event = text_of(happened, "*");
    }

    counts = counts != NULL ? counts : json_object();
    const json_int_t count = json_integer_value(json_object_get(counts, event)) + 1;
    json_object_set_new(counts, event, json_integer(count));
    pthread_mutex_unlock(&lock);
    if (count <= REPEATS_MAX) {
        write_event(home, event, 0);
    }
    free(event);
}
