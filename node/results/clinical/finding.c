#include "node/results/clinical/finding.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/results/clinical/span.h"

/* No template is longer, and this limit bounds the work. */
enum { PLAIN_BYTES_MAX = 1000 };

#define MARKS "-|－|—|(|)|（|）|。| "
#define DIGITS "0|1|2|3|4|5|6|7|8|9"
#define BELOW_TITRE "<1:|<1：|＜1:|＜1："

/* Remove one of the words from the start of the text.  A Latin word must end there. */
static bool
take(struct view *text, const char *words)
{
    const size_t bytes = text_begins_any(*text, words);
    if (bytes == 0 || (bytes < text->count && text_is_letter(text->bytes[bytes - 1]) &&
                       text_is_letter(text->bytes[bytes]))) {
        return false;
    }
    *text = view_from(*text, bytes);
    return true;
}

/* Remove a run of words from two lists, and return whether there was one. */
static bool
take_run(struct view *text, const char *words, const char *others)
{
    const size_t before = text->count;
    while (take(text, words) || take(text, others)) {
    }
    return text->count < before;
}

bool
finding_is_negative(struct view value)
{
    if (text_is_made_of(value, MARKS)) {
        return text_has_any(value, "-|－");
    }

    /* FHIR has no field for the unit of a text, so a sender writes it into the value. */
    const bool has_word = text_has_any(value, vocabulary_negative);
    (void)take_run(&value, vocabulary_negative,
                   MARKS "|" DIGITS "|.|<|＜|S/CO|COI|IU/mL|mIU/mL|U/mL|ng/mL");
    return has_word && value.count == 0;
}

/* Take a denial such as 无细菌生长 (no bacteria grew).  A condition such as 如有细菌生长 (if
 * bacteria grow) has the same form, and also says that there is nothing yet. */
static bool
take_leading_denial(struct view *text)
{
    struct view rest = *text;
    const bool is_condition = take(&rest, "如|若|一旦");
    if (!is_condition && !take(&rest, vocabulary_denial_before)) {
        return false;
    }

    const bool has_target = take_run(&rest, vocabulary_target, vocabulary_target_detail);
    const bool has_verb =
        take(&rest, vocabulary_denial_verb) || (is_condition && take(&rest, "阳性|培养阳性"));
    if (!has_verb && (is_condition || !(has_target || rest.count == 0))) {
        return false;
    }
    *text = rest;
    return true;
}

/* Take targets that begin a test's name, as in 真菌培养 (fungal culture), or that a denial
 * follows, as in 隐球菌：阴性. */
static bool
take_subject(struct view *text)
{
    struct view rest = *text;
    if (!take(&rest, vocabulary_target)) {
        return false;
    }

    (void)take_run(&rest, vocabulary_target, "及|和|与|或|、|/");
    const bool names_test =
        text_begins_any(rest, "培养|涂片|染色|墨汁|镜检|检查|检测|抗原|荚膜抗原|荚膜多糖抗原") >
        0;
    (void)take_run(&rest, "均|:|：", " ");
    if (!names_test && text_begins_any(rest, vocabulary_denial_after) == 0) {
        return false;
    }
    *text = rest;
    return true;
}

/* A titre such as "1:160" is the last dilution that reacted, unless a denial follows it. */
static bool
begins_titre(struct view text)
{
    return take(&text, "1:|1：|1∶") && take_run(&text, DIGITS, ".") &&
           text_begins_any(text, vocabulary_denial_after) == 0;
}

/* Skip a byte, or a number whole, so that the time 11:30 is no titre. */
static struct view
skip_one(struct view text)
{
    return take_run(&text, DIGITS, ".") ? text : view_from(text, 1);
}

bool
finding_has_titre(struct view text)
{
    while (text.count > 0 && !begins_titre(text)) {
        if (!take(&text, BELOW_TITRE)) {
            text = skip_one(text);
        }
    }
    return text.count > 0;
}

/* Return whether a clause has no sign of a finding, and set *denies if it has a denial. */
static bool
read_clause(struct view text, bool *denies)
{
    const bool is_of_cells = text_has_any(text, vocabulary_cells);
    while (text.count > 0 && !begins_titre(text)) {
        if (take(&text, vocabulary_procedure) || take_subject(&text)) {
            continue;
        }
        if (take(&text, vocabulary_pending) || take_leading_denial(&text) ||
            take(&text, vocabulary_denial_after) || take(&text, BELOW_TITRE)) {
            *denies = true;
            continue;
        }

        const bool is_sign = text_is_letter(text.bytes[0]) ||
                             text_begins_any(text, vocabulary_organism_sign) > 0 ||
                             text_begins_any(text, vocabulary_finding_sign) > 0;
        if (is_sign || (!is_of_cells && text_begins_any(text, vocabulary_amount_sign) > 0)) {
            return false;
        }
        text = skip_one(text);
    }
    return text.count == 0;
}

bool
finding_is_nothing(struct view text)
{
    if (text.count > PLAIN_BYTES_MAX) {
        return false;
    }
    if (finding_is_negative(text) || text_is_made_of(text, MARKS "|/|N/A|null|NG")) {
        return true;
    }

    bool denies = false;
    while (text.count > 0) {
        if (!read_clause(span_cut(&text, SPAN_CLAUSE_ENDS), &denies)) {
            return false;
        }
    }
    return denies;
}
