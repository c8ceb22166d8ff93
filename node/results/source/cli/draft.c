/* source/cli/draft.c: the services behind the pages of sources.  web/source/draft.c describes
 * the members of a draft. */
#include "proto/base.h"
#include <unistd.h>

#include "node/core/commands/files.h"
#include "node/core/commands/form_revision.h"
#include "node/core/home/config.h"
#include "node/core/net/call.h"
#include "node/results/import/cli/command.h"
#include "node/results/rules/cli/backlog.h"
#include "node/results/source/cli/database.h"
#include "node/results/source/cli/kept_rows.h"
#include "node/results/source/cli/run.h"
#include "node/results/source/cli/source.h"
#include "node/results/source/meaning_table.h"
#include "node/results/source/profiles_io.h"
#include "node/results/source/services.h"

/* Apply the draft's login and password to `settings`.  A stored password is kept only for the
 * same server and account. */
static bool
apply_login(struct cli *cli, const json_t *draft, json_t *settings)
{
    json_t *login = json_object_get(draft, "login");
    bool same = json_equal(login, json_object_get(settings, "login")) ||
                !json_has_text(login, "address");
    if (login == NULL || (same && json_has_text(settings, "database"))) {
        return !json_has_text(draft, "password") ||
               json_set_text(settings, "password", json_text(draft, "password")) == 0;
    }
    return database_take_login(cli, settings, login) &&
           json_object_set(settings, "login", login) == 0 &&

           json_set_text(settings, "password", json_text(draft, "password")) == 0;
}

static struct view
file_of(const json_t *draft)
{
    const json_t *file = json_object_get(draft, "file");
    return (struct view){(const uint8_t *)json_string_value(file), json_string_length(file)};
}

static bool
read_sample(struct cli *cli, const json_t *draft, json_t *settings, struct sample *sample)
{
    if (json_object_update(settings, json_object_get(draft, "settings")) != 0 ||
        !source_check_folder(cli, settings) || !apply_login(cli, draft, settings)) {
        return false;
    }
    if (json_has_text(settings, "database")) {
        sample->kind = PROFILE_DATABASE;
        return database_sample(cli, settings, &sample->rows);
    }
    if (file_of(draft).count > 0) {
        return sample_of_file(cli, json_text(draft, "name"), file_of(draft), sample);
    }
    if (!json_flag(draft, "exists")) {
        return cli_fail(cli, "%s", _("Choose a file that is not empty."));
    }
    return sample_of_waiting(cli, json_text(draft, "name"), sample);
}

static bool
apply_pairs(struct cli *cli, struct profile *profile, enum source_answer kind, json_t *pairs)
{
    const char *key;
    json_t *value;
    json_object_foreach(pairs, key, value)
    {
        json_auto_t *answer = json_sprintf("%s=%s", key, json_string_value(value));
        bool vanished =
            kind == ANSWER_COLUMN && profile_column(profile, text_view(key)) == NULL;
        if (!vanished &&
            (answer == NULL || !source_answer(cli, profile, kind, json_string_value(answer)))) {
            return false;
        }
    }
    return true;
}

static bool
apply_answers(struct cli *cli, struct profile *profile, const json_t *draft)
{
    const char *note;
    json_t *routine;
    json_object_foreach(json_object_get(draft, "notes"), note, routine)
    {
        if (!source_answer_note(cli, profile, note, json_is_true(routine))) {
            return false;
        }
    }

    json_object_foreach(json_object_get(draft, "wordings"), note, routine)
    {
        profile_set_wording(profile, note, json_is_true(routine));
    }

    if (json_flag(draft, "hospital_numbers")) {
        profile->numbers = NUMBERS_CONFIRMED;
    } else if (json_object_get(draft, "hospital_numbers") != NULL &&
               profile->numbers == NUMBERS_CONFIRMED) {
        profile->numbers = NUMBERS_OPEN;
    }

    if (json_object_get(draft, "fill_down") != NULL) {
        profile->fill_down = json_flag(draft, "fill_down");
    }

    meaning_table_apply(profile, json_object_get(draft, "meanings"));
    return apply_pairs(cli, profile, ANSWER_COLUMN, json_object_get(draft, "columns")) &&
           apply_pairs(cli, profile, ANSWER_CONSTANT, json_object_get(draft, "constants")) &&
           apply_pairs(cli, profile, ANSWER_MEANS, json_object_get(draft, "codes"));
}

/* Refuse a draft whose source has changed since it was opened.  The draft then takes the
 * changes of the settings that the operator has left alone, so that she can check and confirm
 * it again. */
static int
check_revision(struct cli *cli, json_t *draft)
{
    json_auto_t *seen = json_incref(json_object_get(draft, "stored")),
                *now = source_revision(cli, json_text(draft, "name"));
    json_t *settings = json_object_get(draft, "settings");
    for (size_t i = 0; i < SOURCE_SHOWN; i++) {
        const char *before = json_text(seen, source_shown[i][1]);
        if (seen != NULL && !json_says(now, source_shown[i][1], before) &&
            json_says(settings, source_shown[i][0], before)) {
            json_object_set(settings, source_shown[i][0],
                            json_object_get(now, source_shown[i][1]));
        }
    }

    json_object_set(draft, "stored", seen == NULL ? NULL : now);
    return form_revision_check(cli, seen, now);
}

static int
try_draft(struct cli *cli, json_t *draft, bool confirm)
{
    const char *name = json_text(draft, "name");
    json_auto_t *settings = NULL;
    if (!source_settings(cli, name, &settings)) {
        return CLI_TROUBLE;
    }
    if (settings != NULL && !json_flag(draft, "exists")) {
        return cli_error(cli, CLI_TROUBLE, "Another source has this name. Choose a new one.");
    }

    if (settings == NULL) {
        settings = json_object();
    }

    struct sample sample = {0};
    struct profile *profile =
        read_sample(cli, draft, settings, &sample) ? source_propose(cli, name, &sample) : NULL;
    bool done = profile != NULL && json_object_update(profile->settings, settings) == 0 &&
                apply_answers(cli, profile, draft) && source_judge(cli, profile, &sample);
    if (done && confirm) {
        const json_t *trial = json_object_get(draft, "trial");
        const bool reopens = json_number(json_object_get(trial, "changes"), "reopens") > 0;
        done = source_check_trial(cli, trial, json_object_get(draft, "stored")) &&
               sample_flatten(cli, &sample, profile, CLI_TROUBLE) &&
               source_confirm(cli, profile, &sample, trial, true,
                              json_object_get(draft, "stored")) &&
               (!reopens || source_reopen(cli, profile, &sample));
    } else if (done) {
        /* Describe the columns even if flattening fails, so that the operator can correct
         * them. */
        bool flattened = sample_flatten(cli, &sample, profile, CLI_TROUBLE);
        done =
            json_object_set_new(draft, "trial", source_describe(cli, profile, &sample)) == 0 &&
            flattened;
        json_auto_t *backlog = source_backlog(cli, profile, &sample);
        (void)json_object_set_new(json_object_get(draft, "trial"), "unmarked",
                                  backlog_warning(cli, backlog));
    }

    profile_free(profile);
    sample_free(&sample);
    return done ? CLI_YES : CLI_TROUBLE;
}

int
source_try_draft(struct cli *cli, json_t *draft, bool confirm)
{
    if (confirm && check_revision(cli, draft) != CLI_YES) {
        return CLI_NO;
    }
    return try_draft(cli, draft, confirm);
}

int
source_open_draft(struct cli *cli, json_t *draft)
{
    json_auto_t *stored = NULL;
    if (json_flag(draft, "exists")) {
        json_object_set_new(draft, "stored", source_revision(cli, json_text(draft, "name")));
        if (!source_settings(cli, json_text(draft, "name"), &stored)) {
            return CLI_TROUBLE;
        }
        if (stored == NULL) {
            return cli_error(cli, CLI_TROUBLE, "no source is named %s",
                             json_text(draft, "name"));
        }
        json_set_flag(draft, "database", json_has_text(stored, "database"));
        json_object_set(draft, "login", json_object_get(stored, "login"));
        for (size_t i = 0; i < SOURCE_SHOWN; i++) {
            json_object_set(json_object_get(draft, "settings"), source_shown[i][0],
                            json_object_get(stored, source_shown[i][0]));
        }
    }
    if (json_flag(draft, "database")) {
        json_object_set_new(draft, "drivers", database_drivers(cli));
    }
    return CLI_YES;
}

int
source_upload(struct cli *cli, const char *name, struct view file, outcome_told *told,
              void *user)
{
    return import_upload_from(cli, name, (struct upload_file){"", file}, false, told, user);
}

/* Withdraw a removed database's stand-ins in every network, and say whether it had any. */
static bool
end_stand_ins(struct cli *cli, const char *name, bool *had_any)
{
    char error[FILE_ERROR_CHARS];
    struct config *config = NULL;
    if (config_load(cli->home, &config, error, sizeof error) != STATUS_OK) {
        return cli_fail(cli, "%s", error);
    }

    bool ok = true;
    for (size_t i = 0; i < config->network_count; i++) {
        json_auto_t *answer = NULL;
        json_t *args =
            json_pack("{s:s,s:s}", "source", name, "network", config->networks[i].name);
        ok = call_run_read(cli, "source-end", args, &answer) == CLI_YES && ok;
        *had_any = *had_any || json_flag(answer, "withdrew");
    }

    config_free(config);
    return ok;
}

static json_t *
saved_revision(const struct cli *cli, const char *name)
{
    json_auto_t *revisions = profiles_revisions(cli->home);
    return json_integer(json_number(revisions, name));
}

int
source_saved_revision(struct cli *cli, const char *name)
{
    cli_answer_new(cli, json_pack("{s:o}", "revision", saved_revision(cli, name)));
    return CLI_YES;
}

int
source_delete(struct cli *cli, const char *name, const json_t *seen)
{
    char error[FILE_ERROR_CHARS];
    struct profiles all;
    json_auto_t *removals = profiles_removals(cli->home, error);
    if (removals == NULL || profiles_read(cli->home, &all, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    const struct profile *profile = profiles_find(&all, text_view(name));
    const bool is_database = profile != NULL && profile->kind == PROFILE_DATABASE;
    profiles_free(&all);
    const int lock = lock_or_say(cli, PROFILES_FILE);
    if (lock < 0) {
        return CLI_TROUBLE;
    }
    json_auto_t *now = saved_revision(cli, name);
    if (seen != NULL && !json_equal(seen, now)) {
        (void)close(lock);
        return form_revision_refuse(cli, NULL, NULL);
    }

    const enum status st = profiles_write(cli->home, name, NULL, error);
    (void)close(lock);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    const bool is_repeated = json_object_get(removals, name) != NULL;
    bool had_stand_ins = false;
    if ((is_database || is_repeated) && !end_stand_ins(cli, name, &had_stand_ins)) {
        return cli_error(cli, CLI_TROUBLE,
                         "the source is removed, but its stand-ins could not be withdrawn. "
                         "When the node can publish again, run huren source remove %s",
                         name);
    }
    if (st == STATUS_NOT_FOUND && !had_stand_ins) {
        return cli_error(cli, CLI_NO, "no source is named %s", name);
    }
    return kept_rows_settle(cli, name) ? CLI_YES : CLI_TROUBLE;
}

int
source_dismiss(struct cli *cli, const char *name)
{
    json_auto_t *settings = NULL, *poll = json_pack("{s:s}", SOURCE_RESEND_FOR, "");
    if (!source_settings(cli, name, &settings)) {
        return CLI_TROUBLE;
    }
    if (settings == NULL) {
        return cli_error(cli, CLI_NO, "no source is named %s", name);
    }
    json_auto_t *state = run_state(cli, name, poll);
    return state != NULL ? CLI_YES : CLI_TROUBLE;
}

int
source_explain_files(struct cli *cli, const char *name)
{
    char error[FILE_ERROR_CHARS];
    struct profiles all;
    if (profiles_read(cli->home, &all, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }

    const struct profile *profile = profiles_find(&all, text_view(name));
    const char *folder = profile == NULL ? "" : json_text(profile->settings, "folder");
    const char *argv[] = {"import", "--dry-run", "--sender", name, folder, NULL}, *preface = "";
    const int code = folder[0] == '\0' ? cli_error(cli, CLI_NO, "no source is named %s", name)
                                       : import_command(cli, 5, (char **)(uintptr_t)argv, false,
                                                        NULL, &preface);
    profiles_free(&all);
    return code;
}
