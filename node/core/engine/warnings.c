#include "node/core/engine/warnings.h"
#include "proto/json/json_set.h"
#include "proto/plural.h"

enum { TEXT_CHARS = 1200 };

void
warning_raise(json_t *status, struct warning warning, const char *format, ...)
{
    static const char *const levels[] = {"now", "soon", "watch"};
    char formatted[TEXT_CHARS], text[TEXT_CHARS], since[CHARTER_TIME_CHARS] = "";
    va_list args;
    va_start(args, format);
    plural_vsnprintf(formatted, sizeof formatted, format, args);
    va_end(args);

    /* Truncation may have cut a character in half, which JSON would reject. */
    text_show(text_view(formatted), text, sizeof text);
    if (warning.since_s > 0) {
        charter_time_text(warning.since_s, since);
    }

    const char *command = warning.command == NULL ? "" : warning.command;
    json_t *item = json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:s}", "level", levels[warning.level],
                             "kind", warning.kind, "network", json_text(status, "network"),
                             "about", warning.about == NULL ? "" : warning.about, "since",
                             since, "text", text, "command", command);
    if (warning.advice) {
        json_set_flag(item, "advice", true);
    }

    json_array_append_new(json_array_in(status, "warnings"), item);
    if (warning.in_alarms) {
        json_array_append_new(json_array_in(status, "alarms"),
                              json_pack("{s:s,s:s,s:s,s:s}", "kind", warning.kind, "text", text,
                                        "since", since, "command", command));
    }
}

void
warning_unreadable(json_t *status, const char *what)
{
    warning_raise(status,
                  (struct warning){WARNING_NOW, "store", .command = "huren audit verify"},
                  _("The store of this node cannot be read: %s."), what);
}

const char *
warning_member_name(const struct charter *charter, const char *institution)
{
    const Hr__MemberRow *member = charter_member(charter, institution);
    return member == NULL || member->name[0] == '\0' ? institution : member->name;
}
