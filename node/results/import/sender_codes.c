/* import/sender_codes.c: the codes and patient numbers of a sender, as its profile explains
 * them. */
#include "proto/base.h"

#include "node/results/import/run.h"
#include "node/results/import/specimen.h"
#include "proto/patient/person.h"

/* Return the HL7 standard's meaning of a code, in the terms that profiles use, or NULL. */
static const char *
standard_meaning(size_t field, struct view code)
{
    char letter;
    if (field == COLUMN_SEX) {
        return text_is_any(text_view(person_sex(code)), "M|F") ? person_sex(code) : "U";
    }
    if (field == COLUMN_FLAGS) {
        return field_find_meaning(field, code);
    }

    const char *word = item_status_word(code, &letter);
    if (word != NULL && strchr("RIO", letter) != NULL) {
        return "unreviewed";
    }
    if (word != NULL && strchr("DWXN", letter) != NULL) {
        return "withdrawn";
    }
    return letter == 'A' ? "corrected" : word;
}

struct view
import_code(const struct import_run *run, enum csv_column field, struct view sent)
{
    assert(field == COLUMN_STATUS || field == COLUMN_FLAGS || field == COLUMN_SEX);
    const char *meaning = profile_meaning(import_profile(run), field, sent);
    if (meaning == NULL && run->o->code_seen == NULL) {
        return sent;
    }

    const char *standard = standard_meaning(field, sent);
    const bool reads_as_sent =
        meaning == NULL && standard == NULL && field == COLUMN_FLAGS && is_flag(sent);
    if (run->o->code_seen != NULL && sent.count > 0 && !reads_as_sent) {
        run->o->code_seen(run->handler->user, field, sent,
                          meaning != NULL ? meaning : standard);
    }

    /* Keep the sent code if the profile agrees with the standard, because the code says more: W
     * means both "withdrawn" and "wrong patient". */
    const bool differs =
        meaning != NULL && (standard == NULL || strcmp(meaning, standard) != 0);
    return differs ? text_view(meaning) : sent;
}

char *
import_specimen_code(struct import_run *run, char *sent)
{
    const struct view text = text_view(sent);
    const char *meaning = profile_meaning(import_profile(run), COLUMN_SPECIMEN, text);
    if (run->o->code_seen != NULL && text.count > 0 && import_specimen(run, text) == 0 &&
        (text.bytes[0] < 0x80 || specimen_is_tube(text))) {
        run->o->code_seen(run->handler->user, COLUMN_SPECIMEN, text, meaning);
    }
    return meaning == NULL ? sent : report_text(run->arena, text_view(meaning));
}

struct view
import_own_number(struct import_run *run, struct view number, bool is_unclear)
{
    const struct profile *profile = import_profile(run);
    if (profile == NULL || !(profile->own_numbers || is_unclear) ||
        text_is_made_of(number, "0") || number.count == 0) {
        return number;
    }
    char *source = report_text(run->arena, text_view(profile->name));
    return text_view(report_join(run->arena, source, "/", report_text(run->arena, number)));
}
