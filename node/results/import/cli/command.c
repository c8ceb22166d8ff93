/* import/cli/command.c: entry points of an import by command or by the operator's page.  If
 * config.yaml asks for it, a first pass (the survey) maps codes whose names match exactly, so
 * that a file gives the same reports every time.  Otherwise a file that is sent again after a
 * restore would match only the superseded, unmapped versions.  Input that cannot be surveyed,
 * such as standard input, is matched by name without adding a row. */
#include "node/results/import/cli/command.h"

#include "proto/base.h"

#include "node/core/commands/short_form.h"
#include "node/core/home/config.h"
#include "node/results/import/cli/folder.h"
#include "node/results/import/services.h"

cli_run cmd_import;

/* Make *survey a silent copy of `cli` that collects unmapped codes; the real import reports any
 * errors.  Return false if `map_exact` is off or no survey is possible. */
static bool
survey_begin(const struct cli *cli, struct cli *survey)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config = NULL;
    const bool wanted =
        config_read(cli->home, &config, error, sizeof error) == STATUS_OK && config->map_exact;
    config_free(config);
    FILE *nowhere = wanted ? fopen("/dev/null", "we") : NULL;
    *survey = *cli;
    survey->out = survey->err = survey->bytes = survey->progress = nowhere;
    survey->json = true;
    survey->answers = nowhere == NULL ? NULL : json_array();
    return nowhere != NULL;
}

/* Map what the survey found.  False: an error was written. */
static bool
survey_end(struct cli *cli, struct cli *survey)
{
    (void)fclose(survey->out);
    const bool good = map_before_import(cli, survey->answers);
    json_decref(survey->answers);
    return good;
}

int
import_watched(struct cli *cli, int argc, char **argv, struct folder_watch *watch)
{
    struct cli survey;
    struct page mapped = {0};
    const char *preface = "";
    bool is_mapped = true;
    if ((watch == NULL || !watch->retries) && survey_begin(cli, &survey)) {
        char **copy = xcalloc((size_t)argc + 1, sizeof *copy); /* parsing reorders arguments */
        memcpy(copy, argv, (size_t)argc * sizeof *copy);
        (void)import_command(&survey, argc, copy, true, watch, &preface);
        free(copy);

        FILE *out = cli->out;
        cli->out = short_form_stream(&mapped);
        is_mapped = survey_end(cli, &survey);
        (void)fclose(cli->out);
        cli->out = out;
        preface = page_take(&mapped);
    }

    const int code =
        is_mapped ? import_command(cli, argc, argv, false, watch, &preface) : CLI_TROUBLE;
    fputs(preface, cli->out);
    free(mapped.bytes);
    return code;
}

int
cmd_import(struct cli *cli, int argc, char **argv)
{
    return import_watched(cli, argc, argv, NULL);
}

int
import_by_hand(struct cli *cli, const struct page_upload *upload, struct import_totals *totals)
{
    struct cli survey;
    if (!upload->patients && upload->source == NULL && survey_begin(cli, &survey)) {
        import_survey_upload(&survey, upload->file);
        if (!survey_end(cli, &survey)) {
            return CLI_TROUBLE;
        }
    }
    return import_from_page(cli, upload, totals);
}
