#include "node/results/clinical/finding.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/core/vocabulary/vocabulary.h"
#include "node/results/clinical/span.h"

/* No template is longer, and this limit bounds the work. */
enum { PLAIN_BYTES_MAX = 1000 };

#define MARKS "-|－|—|(|)|（|）|。| "
#define DIGITS "0|1|2|3|4|5|6|7|8|9"
#define BELOW_TITRE "<1:|<1：|＜1:|＜1："
#define CONDITIONS "如|若|一旦"
/* skip_one passes a number whole, so this does not match the end of 10条/300视野. */
#define ZERO_COUNT "0条/|0 条/|0条抗酸杆菌/"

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
    const bool is_condition = take(&rest, CONDITIONS);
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
    if (!names_test && text_begins_any(rest, vocabulary_denial_after) == 0 &&
        text_begins_any(rest, ZERO_COUNT) == 0) {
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

/* Skip a byte, or a number whole, so that the time 11:30 is no titre, and >0 no zero. */
static struct view
skip_one(struct view text)
{
    return take_run(&text, DIGITS, ".|>0|＞0") ? text : view_from(text, 1);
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
            take(&text, vocabulary_denial_after) || take(&text, BELOW_TITRE "|" ZERO_COUNT)) {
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

/* ---- wordings that a laboratory may confirm ---- */

/* Take a word that denies what follows it.  A bare 无 or 未 counts only before known words,
 * because it also begins names, such as 未分型沙门菌 (untyped Salmonella). */
static bool
take_denying_word(struct view *text)
{
    struct view rest = *text;
    const bool is_bare =
        text_begins_any(rest, vocabulary_denial_before) == text_begins_any(rest, "无|未");
    return (!is_bare || take_leading_denial(&rest)) && take(text, vocabulary_denial_before);
}

/* Take words that neither deny nor report anything. */
static bool
take_neutral(struct view *text)
{
    return take(text, vocabulary_procedure) || take_subject(text) ||
           take(text, vocabulary_pending) ||
           (text_begins_any(*text, CONDITIONS) > 0 && take_leading_denial(text));
}

/* Return whether another statement begins inside a clause, as in 未见真菌 厌氧瓶报警. */
static bool
begins_statement(struct view text)
{
    if (text_begins_any(text, ". |但| but ") > 0) {
        return true;
    }
    return take(&text, " |　|(|（") && text.count > 0 && text.bytes[0] >= 0x80 &&
           !finding_is_negative(text);
}

/* Skip a Latin word, a number or a byte, and return whether a known sign began there. */
static bool
skip_sign(struct view *text, bool is_of_cells)
{
    const struct view start = *text;
    struct view word = {start.bytes, 0};
    while (word.count < start.count && text_is_letter(start.bytes[word.count])) {
        word.count++;
    }
    if (word.count > 0) {
        *text = view_from(start, word.count);
        return text_has_any(word, vocabulary_organism_name) ||
               text_is_any(word, vocabulary_resistance) || text_is_nocase(word, "positive");
    }

    *text = skip_one(start);
    return text_begins_any(start, vocabulary_organism_sign) > 0 ||
           text_begins_any(start, vocabulary_finding_sign) > 0 ||
           (!is_of_cells && text_begins_any(start, vocabulary_amount_sign) > 0);
}

/* Return whether a clause has a denial, and no known sign that its denials do not reach. */
static bool
denies_its_signs(struct view text)
{
    /* A denial of a resistance or of further organisms leaves the organism before it standing.
     */
    const bool denies_something_else = text_has_any(text, vocabulary_resistance) ||
                                       text_has_any(text, vocabulary_something_else);
    const bool is_of_cells = text_has_any(text, vocabulary_cells);
    bool has_denial = false, is_in_denial = false, has_open_sign = false;
    while (text.count > 0) {
        if (begins_statement(text)) {
            if (has_open_sign) {
                return false;
            }
            is_in_denial = false;
        }

        if (take(&text, FINDING_NEGATIVE_NAMES)) {
            has_open_sign |= !is_in_denial;
        } else if (take_neutral(&text)) {
            continue;
        } else if (take_denying_word(&text)) {
            has_denial = is_in_denial = true;
            has_open_sign &= denies_something_else;
        } else if (take(&text, vocabulary_denial_after) ||
                   take(&text, BELOW_TITRE "|" ZERO_COUNT)) {
            has_denial = true;
            is_in_denial = false;
            has_open_sign &= denies_something_else;
        } else if (is_in_denial && take(&text, vocabulary_denial_verb)) {
            is_in_denial = false;
        } else {
            /* An amount or 见 (seen) is never the object of a denial. */
            is_in_denial &= text_begins_any(text, vocabulary_amount_sign) == 0;
            has_open_sign |= skip_sign(&text, is_of_cells) && !is_in_denial;
        }
    }
    return has_denial && !has_open_sign;
}

bool
finding_may_be_template(struct view text)
{
    if (text.count > PLAIN_BYTES_MAX || finding_is_nothing(text) || finding_has_titre(text)) {
        return false;
    }

    bool denies = false;
    while (text.count > 0) {
        const struct view clause = span_cut(&text, SPAN_CLAUSE_ENDS);
        if (read_clause(clause, &denies)) {
            continue;
        }
        if (!denies_its_signs(clause)) {
            return false;
        }
        denies = true;
    }
    return denies;
}
