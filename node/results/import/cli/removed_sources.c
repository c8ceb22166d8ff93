#include "node/results/import/cli/removed_sources.h"

#include "node/results/documents/open_io.h"
#include "node/results/import/cli/tally.h"
#include "node/results/import/reader_io.h"
#include "node/results/source/profiles_io.h"

static void
take_orphans(void *removals, struct view json)
{
    json_auto_t *orphans = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    (void)json_object_update_missing(removals, orphans);
}

json_t *
removed_sources_read(struct cli *cli, struct caller *caller)
{
    char error[FILE_ERROR_CHARS];
    json_auto_t *removals = profiles_removals(cli->home, error);
    json_auto_t *args = json_object();
    if (removals == NULL) {
        (void)cli_error(cli, CLI_TROUBLE, "%s", error);
        return NULL;
    }
    const int code =
        caller_run(caller, &(struct call){.command = "source-orphans", .args = args},
                   &(struct call_sink){.ctx = removals, .data = take_orphans});
    return code == CLI_YES ? json_incref(removals) : NULL;
}

struct search {
    json_t *removals;
    const struct import_options *options;
    const char *found;
};

static void
search_names(struct search *search, struct source_names names)
{
    const struct import_options *options = search->options;
    for (size_t i = 0; i < names.count && profiles_find(options->profiles, names.at[i]) == NULL;
         i++) {
        const char *name;
        json_t *removed_s;
        json_object_foreach(search->removals, name, removed_s)
        {
            if (text_is(names.at[i], name) &&
                options->arrived_s <= json_integer_value(removed_s)) {
                search->found = name;
            }
        }
    }
}

static enum status
on_report(void *user, const struct imported *imported)
{
    struct search *search = user;
    const char *sender = search->options->sender;
    json_auto_t *reading =
        imported->reading == NULL
            ? NULL
            : json_loadb(imported->reading, strlen(imported->reading), 0, NULL);
    search_names(search,
                 (struct source_names){{text_view(sender == NULL ? "" : sender),
                                        text_view(imported->report->sending_application),
                                        text_view(json_text(reading, "facility"))},
                                       3});
    return STATUS_OK;
}

static enum status
on_problem(void *user, const struct problem *problem)
{
    return problem->legible == NULL ? STATUS_OK : on_report(user, problem->legible);
}

/* A table may name its source in a column, and a document by its format or its institution.  A
 * record that cannot be read here publishes nothing in the retry either. */
static void
search_content(struct search *search, const char *home, struct view raw)
{
    char said[DOCUMENTS_SAID_CHARS];
    struct import_counts counts;
    uint8_t *text = NULL;
    size_t count, refused;
    if (documents_are(raw) && documents_read(raw, &text, &count, &refused, said) == STATUS_OK) {
        raw = (struct view){text, count};
    }
    (void)!reader_import(home, search->options, "", raw,
                         &(struct import_handler){search, on_report, on_problem, NULL},
                         &counts);
    free(text);
}

bool
removed_source_holds(const char *home, json_t *removals, const struct import_options *options,
                     struct view raw, char reason[REMOVED_REASON_CHARS])
{
    struct search search = {removals, options, NULL};
    search_names(&search, tally_names(options->sender, raw));
    if (search.found == NULL && json_object_size(removals) > 0) {
        search_content(&search, home, raw);
    }
    if (search.found != NULL) {
        snprintf(reason, REMOVED_REASON_CHARS,
                 _("its source %s was removed. Add the source again, or drop the "
                   "record with huren quarantine drop"),
                 search.found);
    }
    return search.found != NULL;
}
