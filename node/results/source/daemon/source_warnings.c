#include "node/results/source/daemon/source_warnings.h"

#include "node/core/engine/warnings.h"
#include "node/core/vocabulary/vocabulary.h"
#include "node/results/import/advice.h"
#include "node/results/import/sheets/annotations.h"
#include "node/results/import/sheets/flag_columns.h"
#include "node/results/import/sheets/heading_words.h"
#include "node/results/source/wordings.h"
#include "proto/json/json_set.h"
#include "proto/words_stored.h"

static void
warn_of_notice(json_t *status, const char *source, const json_t *notice, int64_t now_s)
{
    char text[SOURCE_NOTICE_CHARS], kind[40];
    if (json_says(notice, "kind", "silent")) {
        return; /* publish/daemon/feeds.c warns of every silent sender. */
    }
    snprintf(kind, sizeof kind, "source_%s", json_text(notice, "kind"));
    source_notice_text(source, notice, text);
    enum warning_level level =
        source_notice_is_alarm(notice, now_s) ? WARNING_SOON : WARNING_WATCH;
    if (json_flag(notice, "urgent")) {
        level = WARNING_NOW;
    }
    const struct warning warning = {level, kind, .about = source,
                                    .since_s = json_number(notice, "since"),
                                    .command = "huren source list"};
    warning_raise(status, ENDS_ON("/sources"), warning, "%s", text);
}

static struct warning
question_about(const char *source, const char *kind)
{
    return (struct warning){WARNING_SOON, kind, .about = source,
                            .command = "huren help profile"};
}

static void
ask_open_questions(json_t *status, const struct profile *profile, const json_t *state)
{
    const json_int_t staying = json_number(json_object_get(state, "poll"), "staying");
    if (staying > 0 && json_has_text(profile->settings, "folder")) {
        warning_raise(status, ENDS_ON("/todo/files"),
                      question_about(profile->name, "source_files"),
                      _("The folder of the source %s has %lld files that could not be "
                        "imported. To see why, run: huren source run %s"),
                      profile->name, staying, shell_word(profile->name).text);
    }

    const json_int_t undated = json_number(json_object_get(state, "poll"), "undated_unclear");
    if (undated > 0) {
        warning_raise(
            status, ENDS_ON("/sources"),
            (struct warning){WARNING_SOON, "source_undated", .about = profile->name,
                             .command = "huren help database"},
            _("The source %s has rows without a change time or a known status (%lld), which "
              "are not read. Are they reviewed? If so, explain their status or give them a "
              "time in the query. If not, leave them out of the query."),
            profile->name, undated);
    }

    if (profile->numbers == NUMBERS_ASSUMED && profile_asks_numbers(profile)) {
        warning_raise(
            status, ENDS_ON("/sources"),
            (struct warning){WARNING_SOON, "source_numbers", .about = profile->name,
                             .command = "huren help profile", .advice = true},
            _("The source %s has patient numbers but no names, and its numbers are taken for "
              "the hospital's. If it counts its own patients, import its patient table. "
              "Otherwise confirm: huren source add %s --hospital-numbers"),
            profile->name, profile->name);
    }
}

/* Raise a task, and list it among the `questions` that the source's page shows.  This consumes
 * `text`. */
static void
ask(json_t *status, json_t *described, struct warning warning, json_t *text)
{
    warning_raise(status, ENDS_ON("/sources"), warning, "%s", json_string_value(text));
    json_array_append_new(json_array_in(described, "questions"),
                          json_pack("{s:s,s:o}", "kind", warning.kind, "text", text));
}

static void
ask_about_secrecy(json_t *status, const struct profile *profile,
                  const struct profile_column *column, json_t *described)
{
    const struct shell_word source = shell_word(profile->name),
                            heading = shell_word(column->heading);
    struct warning warning = question_about(profile->name, "source_secrecy");

    /* A flag of uploading becomes urgent when a row waits for it. */
    if (flag_of_unread(profile, column) != FLAGS_UNCLEAR) {
        warning.level = WARNING_NOW;
    }
    ask(status, described, warning,
        json_sprintf(_("The column '%s' of the source %s may forbid sharing, but nobody has "
                       "confirmed that, and releases before 0.16.0 ignored it. "
                       "To restrict such reports, run: huren source add %s --column %s=held; "
                       "if it means something else, run: huren source add %s --column %s=-"),
                     column->heading, profile->name, source.text, heading.text, source.text,
                     heading.text));
}

/* Ask about the unread columns that may flag secrecy or a critical value, and about the first
 * one with a new value.  The heading is checked too, because profiles of earlier releases lack
 * DOUBT_CRITICAL. */
static void
ask_about_columns(json_t *status, const struct profile *profile, json_t *described)
{
    const struct shell_word source = shell_word(profile->name);
    bool has_new_value = false;
    for (const struct profile_column *column = profile->columns;
         column < profile->columns + profile->column_count; column++) {
        if (column->field < FIELD_UNREAD || column->declined) {
            continue;
        }

        const enum column_flag flag = flag_of_unread(profile, column);
        const bool may_be_critical = !profile_has_field(profile, COLUMN_CRITICAL) &&
                                     (column->doubt == DOUBT_CRITICAL ||
                                      heading_may_flag_critical(text_view(column->heading)));
        if (may_be_critical) {
            ask(status, described, question_about(profile->name, "source_critical"),
                json_sprintf(
                    _("The column '%s' of the source %s may flag critical results. Answer "
                      "critical, or - if it is no such flag: huren source add %s "
                      "--column %s=critical"),
                    column->heading, profile->name, source.text,
                    shell_word(column->heading).text));
        } else if (flag != FLAGS_NOTHING && flag != FLAGS_CRITICAL) {
            ask_about_secrecy(status, profile, column, described);
        }

        if (column->field == FIELD_OPEN && column->doubt == DOUBT_CHANGED && !has_new_value) {
            has_new_value = true;
            ask(status, described, question_about(profile->name, "source_column"),
                json_sprintf(_("The source %s has a new value in the column '%s', which is not "
                               "read, so such results are not preselected. Say what the column "
                               "means, or answer - if it does not matter: huren source add %s"),
                             profile->name, column->heading, source.text));
        }
    }
}

/* A database is read again by itself, but the node has no copy of a source's files. */
static void
ask_for_old_files(json_t *status, const struct profile *profile, const json_t *state,
                  json_t *described)
{
    const char *heading = json_text(json_object_get(state, "poll"), SOURCE_RESEND_FOR);
    const struct profile_column *column = profile_column(profile, text_view(heading));
    if (column == NULL || column->field != COLUMN_HELD || json_number(state, "last") == 0) {
        return;
    }

    const struct shell_word source = shell_word(profile->name);
    ask(status, described,
        (struct warning){WARNING_NOW, "source_resend", .about = profile->name,
                         .command = "huren help profile"},
        json_sprintf(_("Releases before 0.16.0 ignored the column '%s' of the source %s, so "
                       "its confidential reports from that time are open until you import "
                       "their files again. "
                       "Run: huren import --sender %s FILE; if there are none, run: huren "
                       "source dismiss %s"),
                     heading, profile->name, source.text, source.text));
}

/* Return whether a column other than an MIC (minimum inhibitory concentration) is read as the
 * value.  In a document, only the siblings of the column `of` count. */
static bool
list_has_value(const struct profile *profile, const struct profile_column *of)
{
    const char *slash = profile->kind == PROFILE_DOCUMENT ? strrchr(of->heading, '/') : NULL;
    const size_t path = slash == NULL ? 0 : (size_t)(slash - of->heading) + 1;
    for (const struct profile_column *column = profile->columns;
         column < profile->columns + profile->column_count; column++) {
        if (column->field == COLUMN_VALUE && strncmp(column->heading, of->heading, path) == 0 &&
            (path == 0 || strchr(column->heading + path, '/') == NULL) &&
            !heading_names_concentration(text_view(column->heading))) {
            return true;
        }
    }
    return false;
}

/* Warn about an unread column that may hold MICs or culture results.  Earlier releases saved
 * profiles without asking about such columns. */
static void
ask_about_values(const struct profile *profile, json_t *status)
{
    const uint64_t subjects = IDEA(TEST) | IDEA(ITEM) | IDEA(ORGANISM) | IDEA(UNKNOWN);
    const bool has_cultures = profile_has_field(profile, FIELD_ORGANISM);
    for (const struct profile_column *column = profile->columns;
         column < profile->columns + profile->column_count; column++) {
        const struct view heading = text_view(column->heading);
        if (column->field < FIELD_UNREAD || column->declined) {
            continue;
        }
        if (heading_names_concentration(heading) ||
            (has_cultures && !list_has_value(profile, column) &&
             !text_has_any(heading, vocabulary_inhibition_zone) &&
             (heading_ideas(heading) & ~subjects) == IDEA(RESULT))) {
            warning_raise(status, ENDS_ON("/sources"),
                          question_about(profile->name, "source_values"),
                          _("The column '%s' of the source %s may hold MICs or the results of "
                            "cultures, but it is not read. Answer value, or - if it holds "
                            "neither: huren source add %s --column %s=value"),
                          column->heading, profile->name, shell_word(profile->name).text,
                          shell_word(column->heading).text);
            return;
        }
    }
}

static void
ask_about_flags(const struct profile *profile, json_t *status)
{
    const char *flag = json_object_iter_key(json_object_iter(profile->guessed_flags));
    if (flag != NULL) {
        const char *side = json_text(profile->guessed_flags, flag);
        warning_raise(status, ENDS_ON("/sources"),
                      question_about(profile->name, "source_flags"),
                      _("The source %s reads the flag %s as %s, which an earlier release may "
                        "have guessed. Answer %s, or %s%s if the flag marks a critical value: "
                        "huren source add %s --means flags:%s=%s"),
                      profile->name, flag, side, side, side, side,
                      shell_word(profile->name).text, shell_word(flag).text, side);
    }
}

/* An unexplained column may void reports, which is urgent.  Bytes that are no text are often a
 * signature, and so only advice. */
static void
ask_about_unread_columns(const char *source, const json_t *described, json_t *status)
{
    char text[SOURCE_NOTICE_CHARS];
    if (source_columns_text(source, described, UNREAD_UNEXPLAINED, text)) {
        warning_raise(status, ENDS_ON("/sources"),
                      (struct warning){WARNING_NOW, "source_unexplained", .about = source,
                                       .command = "huren help profile"},
                      "%s", text);
    }
    if (source_columns_text(source, described, UNREAD_NO_TEXT, text)) {
        warning_raise(status, ENDS_ON("/sources"),
                      (struct warning){WARNING_SOON, "source_no_text", .about = source,
                                       .command = "huren help profile", .advice = true},
                      "%s", text);
    }
}

/* This is only advice, so that `todo` and `doctor` keep their exit codes. */
static void
ask_about_wordings(const char *source, const json_t *unanswered, json_t *status)
{
    if (json_array_size(unanswered) == 0) {
        return;
    }

    json_auto_t *notice = wordings_notice(source, unanswered);
    json_auto_t *command = json_sprintf("huren source add %s", shell_word(source).text);
    warning_raise(status, ENDS_ON("/sources"),
                  (struct warning){WARNING_SOON, "source_wordings", .about = source,
                                   .command = json_string_value(command), .advice = true},
                  "%s", json_string_value(notice));
}

static void
warn_of_failed_sweep(json_t *status, const char *source, const json_t *poll)
{
    const json_int_t since_s = json_number(poll, "sweep_failed_since");
    if (since_s == 0) {
        return;
    }

    char error[SOURCE_NOTICE_CHARS];
    words_translate_stored(json_text(poll, "sweep_error"), error, sizeof error);
    warning_raise(status, ENDS_BY_ITSELF,
                  (struct warning){WARNING_SOON, "source_sweep", .about = source,
                                   .since_s = since_s, .command = "huren help database"},
                  _("The source %s cannot compare its older reports, so their deletions go "
                    "unnoticed. Index the view, or raise the server's time limit. The node "
                    "tries again each night. The error was: %s"),
                  source, error);
}

void
source_warnings_raise(json_t *status, const struct profile *profile,
                      const struct source_register *source, json_t *described)
{
    JSON_EACH (notice, json_object_get(described, "notices")) {
        warn_of_notice(status, profile->name, notice, source->now_s);
    }

    const json_int_t undecided =
        json_number(json_object_get(source->state, "poll"), "undecided");
    if (undecided > 0 && json_array_size(profile->earlier) > 0) {
        warning_raise(status, ENDS_ON("/sources"),
                      question_about(profile->name, "source_withdrawals"),
                      _("The changed profile of %s would withdraw %lld reports, which other "
                        "hospitals still see. Name the same files again, and confirm or "
                        "undo the change."),
                      profile->name, undecided);
    }

    warn_of_failed_sweep(status, profile->name, json_object_get(source->state, "poll"));
    ask_about_wordings(profile->name, json_object_get(described, "wordings"), status);
    ask_about_unread_columns(profile->name, described, status);
    ask_about_flags(profile, status);
    ask_about_columns(status, profile, described);
    ask_for_old_files(status, profile, source->state, described);
    ask_about_values(profile, status);
    ask_open_questions(status, profile, source->state);
}
