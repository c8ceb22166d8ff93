#include "node/app/web/prefix.h"

#include "proto/base.h"

#include "proto/page.h"

const char *
prefix_of(const char *url)
{
    const char *host = strstr(url, "://") + strlen("://");
    return host + strcspn(host, "/");
}

const char *
prefix_strip(const char *prefix, const char *path)
{
    const char *rest = live_path_below(path, prefix);
    if (rest == NULL) {
        return path;
    }
    return rest[0] == '\0' ? "/" : rest;
}

static bool
is_rooted(const char *url)
{
    return url[0] == '/' && url[1] != '/';
}

/* Return the characters that end an attribute's value which begins with `first`. */
static const char *
value_ends(char first)
{
    if (first == '"') {
        return "\"";
    }
    return first == '\'' ? "'" : " \n>";
}

/* Copy `html` to `out`, and insert the prefix before each URL that needs it.  Users' text is
 * escaped, so "<" always opens a tag, and a quote inside a tag always delimits a value. */
static void
rewrite(const char *prefix, const char *html, struct page *out)
{
    const char *copied = html, *at = html;
    while ((at = strchr(at, '<')) != NULL) {
        at += strncmp(at, "<!", 2) == 0 ? strcspn(at, ">") : 1;
        while (*at != '>' && *at != '\0') {
            at += strspn(at, " \n");
            struct view name = {(const uint8_t *)at, strcspn(at, "= \n>")};
            at += name.count;
            if (*at++ != '=') {
                at--;
                continue;
            }
            const char *end = value_ends(*at);
            bool quoted = end[1] == '\0';
            at += quoted;
            if (is_rooted(at) && text_is_any(name, "href|action|formaction|src|data-at")) {
                page_put(out, "%.*s%s", (int)(at - copied), copied, prefix);
                copied = at;
            }
            at += strcspn(at, end);
            at += quoted && *at != '\0';
        }
    }
    page_markup(out, copied);
}

void
prefix_add(const char *prefix, struct live_answer *answer)
{
    if (prefix[0] == '\0') {
        return;
    }

    if (is_rooted(answer->location)) {
        char path[sizeof answer->location];
        memcpy(path, answer->location, sizeof path);
        snprintf(answer->location, sizeof answer->location, "%.150s%.300s", prefix, path);
    }
    if (answer->body != NULL && answer->disposition[0] == '\0' &&
        strncmp(answer->type, "text/html", 9) == 0) {
        struct page page = {0};
        rewrite(prefix, answer->body, &page);
        free(answer->body);
        answer->body = page_take(&page);
        answer->size = strlen(answer->body);
    }
}
