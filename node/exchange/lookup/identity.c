#include "node/exchange/lookup/identity.h"

#include "proto/base.h"

#include "proto/patient/name.h"

static void
mark_in_doubt(struct lookup_leaf *leaf, const char *why)
{
    leaf->in_doubt = true;
    if (strstr(leaf->doubt, why) != NULL) {
        return;
    }
    size_t used = strlen(leaf->doubt);
    snprintf(leaf->doubt + used, sizeof leaf->doubt - used, "%s%s", used == 0 ? "" : "; ", why);
}

static bool
both_given(const char *a, const char *b)
{
    return a != NULL && b != NULL && a[0] != '\0' && b[0] != '\0';
}

/* Many systems store an unknown date as 1900-01-01 or 1899-12-30. */
static bool
is_placeholder(const char *date)
{
    return strcmp(date, "1905") < 0;
}

/* Return whether two birth dates differ at the precision that both have: YYYY, YYYY-MM or
 * YYYY-MM-DD.  A placeholder differs from no date. */
static bool
dates_differ(const char *a, const char *b)
{
    size_t length = strlen(a) < strlen(b) ? strlen(a) : strlen(b);
    return length >= 4 && !is_placeholder(a) && !is_placeholder(b) &&
           strncmp(a, b, length) != 0;
}

static bool
is_known_sex(const char *sex)
{
    return strcmp(sex, "M") == 0 || strcmp(sex, "F") == 0;
}

static bool
sexes_differ(const char *a, const char *b)
{
    return both_given(a, b) && is_known_sex(a) && is_known_sex(b) && strcmp(a, b) != 0;
}

/* An 18-character resident ID number encodes the birth date and sex (GB 11643). */
static bool
has_resident_id(const struct lookup_question *question)
{
    return strcmp(question->type, "RI") == 0 && strlen(question->value) == 18;
}

static bool
states_sex(const struct lookup_question *question)
{
    return has_resident_id(question) || (question->sex != NULL && is_known_sex(question->sex));
}

static bool
states_birth_date(const struct lookup_question *question)
{
    const bool is_whole =
        question->birth_date != NULL && strlen(question->birth_date) == strlen("YYYY-MM-DD");
    return has_resident_id(question) || (is_whole && !is_placeholder(question->birth_date));
}

bool
identity_is_stated(const struct lookup_question *question)
{
    const bool has_name = question->name != NULL && question->name[0] != '\0';
    return has_name && states_sex(question) && states_birth_date(question);
}

/* What one source says of the patient.  A text is NULL or empty if it says nothing. */
struct description {
    const char *name, *sex, *birth_date;
};

/* Mark `leaf` as in doubt for each field in which `a` and `b` differ.  The same field of `why`
 * holds the message. */
static void
flag_differences(struct description a, struct description b, const struct description *why,
                 struct lookup_leaf *leaf)
{
    if (both_given(a.name, b.name) && !name_same(a.name, b.name)) {
        mark_in_doubt(leaf, why->name);
    }
    if (sexes_differ(a.sex, b.sex)) {
        mark_in_doubt(leaf, why->sex);
    }
    if (both_given(a.birth_date, b.birth_date) && dates_differ(a.birth_date, b.birth_date)) {
        mark_in_doubt(leaf, why->birth_date);
    }
}

static const struct description from_question = {
    N_("name differs from the one asked for"), N_("sex differs from the one asked for"),
    N_("birth date differs from the one asked for")};
static const struct description from_card = {"", N_("sex differs from the card number"),
                                             N_("birth date differs from the card number")};
static const struct description between_reports = {
    N_("name differs between results of this number"),
    N_("sex differs between results of this number"),
    N_("birth date differs between results of this number")};

/* The description points into `birth`. */
static struct description
description_of_card(const char *number, char birth[CHARTER_DATE_CHARS])
{
    snprintf(birth, CHARTER_DATE_CHARS, "%.4s-%.2s-%.2s", number + 6, number + 10, number + 12);
    return (struct description){NULL, (number[16] - '0') % 2 == 1 ? "M" : "F", birth};
}

/* Compare both the report and the question with the sex and birth date in the ID number.  A
 * report under that number is about the card's holder, even if it states neither.  So a
 * question about somebody else, such as her newborn, is a mismatch. */
static void
compare_card(const struct lookup_question *question, struct description reported,
             struct lookup_leaf *leaf)
{
    char birth[CHARTER_DATE_CHARS];
    const struct description card = description_of_card(question->value, birth);
    flag_differences(card, reported, &from_card, leaf);
    /* A system that counts seconds stores an unknown date as 1970-01-01. */
    const bool is_epoch =
        question->birth_date != NULL && strcmp(question->birth_date, "1970-01-01") == 0;
    if (!leaf->in_doubt) {
        flag_differences(
            card,
            (struct description){NULL, question->sex, is_epoch ? NULL : question->birth_date},
            &from_question, leaf);
    }
}

static struct description
description_of(const Hr__Patient *patient)
{
    return (struct description){patient->name, patient->sex, patient->birth_date};
}

/* Return whether the question has the birth date of the card's holder, and no other sex. */
static bool
describes_holder(const struct lookup_question *question, const Hr__Patient *reported)
{
    char birth[CHARTER_DATE_CHARS];
    const struct description holder = has_resident_id(question)
                                          ? description_of_card(question->value, birth)
                                          : description_of(reported);
    return both_given(question->birth_date, holder.birth_date) &&
           strncmp(question->birth_date, holder.birth_date, strlen(question->birth_date)) ==
               0 &&
           !sexes_differ(question->sex, holder.sex);
}

static bool
extends_reported_name(const struct lookup *lookup)
{
    const struct lookup_question *question = &lookup->question;
    for (size_t i = 0; question->name != NULL && i < lookup->leaf_count; i++) {
        const Hr__Report *report = lookup->leaves[i].report;
        if (report != NULL && name_extends(question->name, report->patient->name) &&
            !describes_holder(question, report->patient)) {
            return true;
        }
    }
    return false;
}

void
identity_compare_with(const struct lookup *lookup, struct lookup_leaf *leaf)
{
    const struct lookup_question *question = &lookup->question;
    const struct description reported = description_of(leaf->report->patient);
    flag_differences((struct description){question->name, question->sex, question->birth_date},
                     reported, &from_question, leaf);
    if (has_resident_id(question)) {
        compare_card(question, reported, leaf);
    }

    /* If a mother and her baby may share the card, a nameless report may be either's. */
    if (reported.name[0] == '\0' && extends_reported_name(lookup)) {
        mark_in_doubt(leaf, between_reports.name);
    }

    /* Compare reports with each other only in the fields that neither the question nor the ID
     * number gives, so that one hospital's wrong report casts no doubt on those of others. */
    const struct description unstated = {question->name == NULL ? reported.name : NULL,
                                         states_sex(question) ? NULL : reported.sex,
                                         states_birth_date(question) ? NULL
                                                                     : reported.birth_date};
    for (size_t i = 0; i < lookup->leaf_count; i++) {
        const Hr__Report *other = lookup->leaves[i].report;
        if (other != NULL && other != leaf->report && !lookup->leaves[i].use.only_displayed) {
            flag_differences(description_of(other->patient), unstated, &between_reports, leaf);
        }
    }
}

bool
identity_suggests_newborn(const struct lookup *lookup)
{
    bool suggests = extends_reported_name(lookup);
    for (size_t i = 0; suggests && i < lookup->leaf_count; i++) {
        const Hr__Report *report = lookup->leaves[i].report;
        suggests = report == NULL || !name_same(lookup->question.name, report->patient->name);
    }
    return suggests;
}
