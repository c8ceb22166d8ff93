#include "node/exchange/lookup/changing.h"

#include "proto/base.h"

#include "node/results/clinical/limits.h"
#include "node/results/clinical/specialty.h"
#include "proto/civil.h"

enum { CHILD_YEARS = 14, CHILD_DAYS = CHILD_YEARS * 365 + 4 };

bool
changing_department(const char *code, const char *name)
{
    return (specialties_of(code, name) &
            (SPECIALTY_GYNAECOLOGY | SPECIALTY_PAEDIATRICS | SPECIALTY_ONCOLOGY)) != 0;
}

/* Return the birth date in a resident's card number (GB 11643), or an empty view. */
static struct view
birth_date_of_card(const struct lookup_question *question)
{
    enum { CARD_CHARS = 18, BIRTH_AT = 6, BIRTH_CHARS = 8 };
    const bool is_card = text_is_any(text_view(question->type), "RI|RP") &&
                         strlen(question->value) == CARD_CHARS;
    return is_card ? (struct view){(const uint8_t *)question->value + BIRTH_AT, BIRTH_CHARS}
                   : text_view("");
}

/* A date without its month or day is taken for the latest one that it may be. */
static bool
is_born_within_childhood(struct view birth_date, struct civil today)
{
    struct civil born;
    if (civil_parse(birth_date, &born) != STATUS_OK) {
        return false;
    }
    if (today.year != born.year + CHILD_YEARS) {
        return today.year < born.year + CHILD_YEARS;
    }
    if (born.precision < CIVIL_MONTH || today.month != born.month) {
        return born.precision < CIVIL_MONTH || today.month < born.month;
    }
    return born.precision < CIVIL_DAY || today.day < born.day;
}

static bool
has_report_of_child(const struct lookup *lookup)
{
    const int64_t today = lookup_day(lookup->question.at_s);
    for (const struct lookup_result *result = lookup->results;
         result < lookup->results + lookup->result_count; result++) {
        const struct lookup_leaf *leaf = &lookup->leaves[result->leaf];
        const double days_since = (double)(today - lookup_day(result->examined_ms / 1000));
        if (result->item != NULL && !leaf->in_doubt &&
            clinical_age_days(leaf->report) + days_since < (double)CHILD_DAYS) {
            return true;
        }
    }
    return false;
}

bool
changing_patient_is_child(const struct lookup *lookup)
{
    const struct lookup_question *question = &lookup->question;
    const struct civil today = civil_from_days((int32_t)lookup_day(question->at_s));
    const struct view of_card = birth_date_of_card(question);
    if (of_card.count > 0) {
        return is_born_within_childhood(of_card, today);
    }

    const char *stated = question->birth_date == NULL ? "" : question->birth_date;
    return is_born_within_childhood(text_view(stated), today) || has_report_of_child(lookup);
}
