#include "node/results/import/advice.h"

#include "proto/base.h"

#include "node/results/import/run.h"

static const char *
sender_of(struct import_run *run)
{
    const struct view name = run->sender.names[run->sender.names[0].count > 0 ? 0 : 2];
    return name.count > 0 ? report_text(run->arena, name) : "*";
}

const char *
advice_command(struct import_run *run, struct advised_row row, bool retries)
{
    char line[3 * sizeof(struct shell_word)];
    const bool looks_like_option = row.sent[0] == '-' || row.meaning[0] == '-';
    snprintf(line, sizeof line, "huren map %s--sender %s --system %s %s%s %s",
             retries ? "--retry " : "", shell_word(sender_of(run)).text, row.field,
             looks_like_option ? "-- " : "", shell_word(row.sent).text, row.meaning);
    return report_text(run->arena, text_view(line));
}

const char *
advice_row(struct import_run *run, const char *reason, struct advised_row row)
{
    char line[4 * sizeof(struct shell_word)], sender[60], sent[60];
    text_show(text_view(sender_of(run)), sender, sizeof sender);
    text_show(text_view(row.sent), sent, sizeof sent);
    run->row_helps = true;
    snprintf(line, sizeof line, _("%s, the code map needs the row %s,%s,%s,%s, so run: %s"),
             reason, sender, row.field, sent, row.meaning, advice_command(run, row, true));
    return report_text(run->arena, text_view(line));
}

static bool
fits(const struct profile *source, const json_t *headings)
{
    size_t absent = 0; /* the columns that the source reads, and the table lacks */
    for (size_t i = 0; i < source->column_count; i++) {
        absent += source->columns[i].field < FIELD_UNREAD;
    }
    JSON_EACH (heading, headings) {
        const struct profile_column *column =
            profile_column(source, text_view(json_string_value(heading)));
        if (column == NULL) {
            return false;
        }
        absent -= column->field < FIELD_UNREAD;
    }
    return absent == 0;
}

bool
advice_is_for(const struct profile *source, const char *member)
{
    return member != NULL && member[0] != '\0' ? profile_serves(source, member)
                                               : source->constants[FIELD_INSTITUTION] == NULL;
}

const struct profile *
advice_fitting_source(const struct import_options *options, enum profile_kind kind,
                      const json_t *headings)
{
    const struct profiles *all = options->profiles;
    for (size_t i = 0; all != NULL && options->sender == NULL && i < all->count; i++) {
        if (all->at[i]->kind == kind && advice_is_for(all->at[i], options->institution) &&
            fits(all->at[i], headings)) {
            return all->at[i];
        }
    }
    return NULL;
}
