#include "node/results/import/sheets/flag_columns.h"

#include "node/core/table/spreadsheet.h"
#include "node/results/clinical/span.h"
#include "node/results/import/isolates.h"
#include "node/results/import/run.h"
#include "node/results/import/sheets/annotations.h"

/* These are rows of vocabulary/headings.csv. */
extern const char vocabulary_secrecy[], vocabulary_sensitivity[], vocabulary_sharing[],
    vocabulary_refusal[], vocabulary_no_secrecy[], vocabulary_critical_heading[],
    vocabulary_no_critical_heading[], vocabulary_not_secret[], vocabulary_refusing[],
    vocabulary_permission[], vocabulary_no_permission[], vocabulary_not_held[];

enum column_flag
flag_of_heading(const struct profile *profile, struct view heading)
{
    if (heading.count == 0) {
        return FLAGS_NOTHING;
    }

    /* In a document, the last step of the path decides, unless it is as vague as `@code`. */
    const struct view step = view_from(heading, span_through_last(heading, '/'));
    if (profile->kind == PROFILE_DOCUMENT &&
        !text_is_any(step, "@code|@value|code|value|flag")) {
        heading = step;
    }

    /* The pinyin initials of 危急 (critical) are also those of 文件 (file). */
    if (text_has_any(heading, vocabulary_critical_heading) &&
        !text_has_any(heading, vocabulary_no_critical_heading) &&
        heading_may_flag_critical(heading)) {
        return FLAGS_CRITICAL;
    }
    if (text_has_any(heading, vocabulary_no_secrecy)) {
        return FLAGS_NOTHING;
    }
    if (text_has_any(heading, vocabulary_sharing)) {
        return text_has_any(heading, vocabulary_refusal) ? FLAGS_SECRET : FLAGS_SHARED;
    }
    if (text_has_any(heading, vocabulary_secrecy)) {
        return FLAGS_SECRET;
    }
    if (text_has_any(heading, vocabulary_permission) &&
        !text_has_any(heading, vocabulary_no_permission)) {
        return text_has_any(heading, vocabulary_refusal) ? FLAGS_SECRET : FLAGS_UNCLEAR;
    }
    return text_has_any(heading, vocabulary_sensitivity) ? FLAGS_SENSITIVE : FLAGS_NOTHING;
}

enum column_flag
flag_of_unread(const struct profile *profile, const struct profile_column *column)
{
    const bool counts = column->field >= FIELD_UNREAD && !column->declined;
    return counts ? flag_of_heading(profile, text_view(column->heading)) : FLAGS_NOTHING;
}

bool
flag_is_raised(enum column_flag flag, struct view cell, struct view test)
{
    cell = spreadsheet_number(spreadsheet_text(cell));
    if (flag == FLAGS_CRITICAL) {
        return yes_or_no(cell) == 1 || is_critical_flag(cell) ||
               text_is_any(cell, vocabulary_critical);
    }
    if (flag == FLAGS_SHARED || flag == FLAGS_UNCLEAR) {
        return yes_or_no(cell) == 2 || text_is_any(cell, vocabulary_refusing);
    }

    /* An unknown word or level restricts.  A longer code does not, because SFBM also
     * abbreviates 收费编码 (charge code). */
    const bool is_code =
        cell.count > 3 && text_is_ascii(cell) && text_has_any(cell, "0|1|2|3|4|5|6|7|8|9");
    return cell.count > 0 && yes_or_no(cell) != 2 && !is_code &&
           !text_is_any(cell, vocabulary_not_secret) &&
           (flag == FLAGS_SECRET || !isolate_names_drug(test));
}

bool
cell_restricts(struct view cell)
{
    return cell.count > 0 && yes_or_no(cell) != 2 && !text_is_any(cell, vocabulary_not_held);
}
