#include "node/operations/status/alarm.h"

#include "proto/base.h"

#include "proto/day.h"
#include "proto/page.h"

enum {
    KEY_CHARS = 400,
    /* WeCom bots refuse a text of more than 2048 bytes.  A message of up to TEXT_BYTES still
     * has room for one more problem. */
    TEXT_BYTES = 1200,
    MATTER_BYTES = 600
};

static bool
is_urgent(const json_t *todo)
{
    return !json_says(todo, "level", "watch");
}

/* Return whether the problem was already sent at its present urgency or a higher one. */
static bool
is_told(const json_t *matter)
{
    const char *told = json_text(matter, "told");
    return strcmp(told, "now") == 0 || (told[0] != '\0' && !json_says(matter, "level", "now"));
}

static bool
needs_reminder(const json_t *matter, int64_t now_s)
{
    const int64_t interval_s =
        json_says(matter, "level", "now") ? ALARM_REPEAT_NOW_S : ALARM_REPEAT_SOON_S;
    return now_s - json_number(matter, "sent") >= interval_s;
}

static bool
is_due(const json_t *matter, int64_t now_s)
{
    return (!is_told(matter) || needs_reminder(matter, now_s)) &&
           json_number(matter, "seen") == now_s &&
           now_s - json_number(matter, "first") >= ALARM_LASTS_S;
}

static bool
is_over(const json_t *matter, int64_t now_s)
{
    return now_s - json_number(matter, "seen") >= ALARM_OVER_S;
}

/* Clamp the timestamps in `known` that lie in the future, as they do after the clock was set
 * back. */
static void
turn_back(json_t *known, int64_t now_s)
{
    const char *key;
    json_t *matter;
    json_object_foreach(known, key, matter)
    {
        if (json_number(matter, "first") > now_s) {
            json_set_number(matter, "first", now_s);
        }
        if (json_number(matter, "sent") > now_s) {
            json_set_number(matter, "sent", now_s);
        }
        if (json_number(matter, "seen") > now_s) {
            json_set_number(matter, "seen", now_s - 1);
        }
    }
}

/* Return the kind under which a warning is tracked. "stale" counts as "due", so that a deadline
 * that passes is not reported as a resolved problem. */
static const char *
problem_kind(const json_t *line)
{
    return json_says(line, "kind", "stale") ? "due" : json_text(line, "kind");
}

/* Build the key of warning number `at` from its network, kind and subject.  Warnings that share
 * all three, such as two expiring documents, are told apart by a sequence number. */
static void
key_of(const json_t *todo, size_t at, char key[KEY_CHARS])
{
    const json_t *one = json_array_get(todo, at);
    const char *network = json_text(one, "network"), *kind = problem_kind(one),
               *about = json_text(one, "about");
    size_t earlier = 0;
    for (size_t i = 0; i < at; i++) {
        const json_t *other = json_array_get(todo, i);
        earlier += json_says(other, "about", about) && strcmp(problem_kind(other), kind) == 0 &&
                   json_says(other, "network", network);
    }
    snprintf(key, KEY_CHARS, earlier == 0 ? "%s|%s|%s" : "%s|%s|%s|%zu", network, kind, about,
             earlier);
}

static void
take_in(json_t *known, const json_t *todo, int64_t now_s)
{
    char key[KEY_CHARS];
    JSON_EACH (one, todo) {
        if (!is_urgent(one)) {
            continue;
        }
        key_of(todo, one_at, key);
        json_t *matter = json_object_get(known, key);
        if (matter == NULL) {
            matter = json_pack("{s:I,s:s}", "first", (json_int_t)now_s, "told", "");
            json_object_set_new(known, key, matter);
        }
        json_set_number(matter, "seen", now_s);
        json_object_set(matter, "level", json_object_get(one, "level"));
        json_object_set(matter, "text", json_object_get(one, "text"));
        json_object_set(matter, "command", json_object_get(one, "command"));
    }
}

/* Append one problem to the message, or count it in *left_out if the message is full. */
static void
put_matter(struct page *page, const char *level, const char *text, const char *command,
           size_t *left_out)
{
    char said[MATTER_BYTES], run[MATTER_BYTES / 4];
    text_show(text_view(text), said, sizeof said);
    text_show(text_view(command), run, sizeof run);
    if (page->size > TEXT_BYTES) {
        ++*left_out;
    } else {
        page_put(page, "%s %s\n%s%s", level, said, run, run[0] == '\0' ? "" : "\n");
    }
}

/* Write the problems of one level that are due, and return their number. */
static size_t
put_level(struct page *page, json_t *known, const char *level, int64_t now_s, size_t *left_out)
{
    const char *urgency = strcmp(level, "now") == 0 ? _("NOW:") : _("SOON:");
    const char *key;
    json_t *matter;
    size_t count = 0;
    json_object_foreach(known, key, matter)
    {
        if (!json_says(matter, "level", level) || !is_due(matter, now_s)) {
            continue;
        }
        char reminder[64];
        snprintf(reminder, sizeof reminder, _("%s (unresolved, day %lld)"), urgency,
                 (now_s - json_number(matter, "first")) / DAY_S + 1);
        put_matter(page, is_told(matter) ? reminder : urgency, json_text(matter, "text"),
                   json_text(matter, "command"), left_out);
        count++;
    }
    return count;
}

char *
alarm_message(json_t *known, const json_t *todo, const char *hospital, int64_t now_s)
{
    struct page page = {.size = 0};
    const char *key;
    json_t *matter;
    size_t lines = 0, left_out = 0;
    turn_back(known, now_s);
    take_in(known, todo, now_s);
    page_put(&page, _("Huren, %s:\n"), hospital);
    lines += put_level(&page, known, "now", now_s, &left_out);
    lines += put_level(&page, known, "soon", now_s, &left_out);
    json_object_foreach(known, key, matter)
    {
        if (is_over(matter, now_s) && json_has_text(matter, "told")) {
            put_matter(&page, _("OVER:"), json_text(matter, "text"), "", &left_out);
            lines++;
        }
    }

    if (left_out > 0) {
        page_put(&page, _("and %zu more: huren todo\n"), left_out);
    }

    char *text = page_take(&page);
    if (lines == 0) {
        free(text);
        text = NULL;

        /* Forget the problems that ended before they were ever sent. */
        alarm_sent(known, now_s);
    }
    return text;
}

void
alarm_sent(json_t *known, int64_t now_s)
{
    const char *key;
    json_t *matter;
    void *next;
    json_object_foreach_safe(known, next, key, matter)
    {
        json_object_del(matter, "failed");
        if (is_over(matter, now_s)) {
            json_object_del(known, key);
        } else if (is_due(matter, now_s)) {
            json_set_number(matter, "sent", now_s);
            json_object_set(matter, "told", json_object_get(matter, "level"));
        }
    }
}

bool
alarm_failed(json_t *known, int64_t now_s)
{
    const char *key;
    json_t *matter;
    int64_t said_s = 0;
    json_object_foreach(known, key, matter)
    {
        const int64_t one_s = json_number(matter, "failed");
        said_s = one_s > said_s && one_s <= now_s ? one_s : said_s;
    }
    const bool say = said_s == 0 || now_s - said_s >= ALARM_FAILED_S;
    json_object_foreach(known, key, matter)
    {
        json_object_set_new(matter, "failed", json_integer(say ? now_s : said_s));
    }
    return say;
}
