#include "node/results/publish/specimen_names.h"

#include "proto/base.h"

static bool
are_listed(const char *reading, const char *code, const char *text)
{
    json_auto_t *parsed = json_loads(reading, 0, NULL);
    struct view rest = text_view(json_text(parsed, "specimens")), line;
    char pair[400];
    snprintf(pair, sizeof pair, "%s\t%s", code, text);
    while (text_next_line(&rest, &line)) {
        if (text_is(line, pair)) {
            return true;
        }
    }
    return false;
}

static bool
lists_names(const char *reading)
{
    return reading != NULL && strstr(reading, "\"specimens\"") != NULL;
}

static bool
rename_specimen(char **name, const Hr__Report *earlier, const char *reading)
{
    for (size_t i = 0; (*name)[0] != '\0' && i < earlier->n_items; i++) {
        const char *stored = identity_specimen(&(struct result){earlier, earlier->items[i]});
        if (strcmp(stored, *name) != 0 &&
            (are_listed(reading, stored, *name) || are_listed(reading, *name, stored))) {
            *name = text_lend(stored);
            return true;
        }
    }
    return false;
}

static void
adopt_earlier_names(struct publisher *publisher, const Hr__Report *earlier, const char *reading,
                    const struct publish_message **message)
{
    Hr__Report *report =
        lists_names(reading) ? report_editable(publisher->arena, (*message)->report) : NULL;
    struct publish_message *copy =
        report == NULL ? NULL : report_alloc(publisher->arena, sizeof *copy);
    if (copy == NULL) {
        return;
    }

    bool is_renamed = rename_specimen(&report->specimen, earlier, reading);
    for (size_t i = 0; i < report->n_items; i++) {
        is_renamed |= rename_specimen(&report->items[i]->specimen, earlier, reading);
    }

    if (is_renamed) {
        *copy = **message;
        copy->report = report;
        *message = copy;
    }
}

bool
specimen_names_follow(struct publisher *publisher, const Hr__Identifier *id,
                      const struct found *found, const struct publish_message **message)
{
    const struct publish_message *sent = *message;
    for (size_t i = 0; lists_names(sent->reading) && i < found->replaced.count; i++) {
        const Hr__Report *gone;
        if (standing_open(publisher, &found->replaced.at[i], id, &gone) == STATUS_OK &&
            strcmp(gone->report_id, sent->report->report_id) == 0) {
            adopt_earlier_names(publisher, gone, sent->reading, message);
        }
    }

    /* A cancellation may give only the specimen's code, so fall back on the names in the
     * published report's reading. */
    for (const struct standing *at = found->at; at != NULL && at < found->at + found->count;
         at++) {
        adopt_earlier_names(publisher, at->report,
                            lists_names(sent->reading) ? sent->reading : at->reading, message);
    }
    return *message != sent;
}
