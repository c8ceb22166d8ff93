#include "node/exchange/paper/words.h"

#include <stdio.h>
#include <string.h>

#include "proto/list.h"
#include "proto/patient/identifier.h"
#include "proto/plural.h"
#include "proto/text.h"
#include "proto/words.h"

const char *
paper_side(const char *side)
{
    return strcmp(side, "left") == 0    ? _("left side")
           : strcmp(side, "right") == 0 ? _("right side")
           : strcmp(side, "both") == 0  ? _("both sides")
                                        : side;
}

/* ---- the patient ---- */

/* The number of the patient's resident identity card, or NULL. */
static const char *
card_of(const Hr__Patient *patient)
{
    for (size_t i = 0; i < patient->n_identifiers; i++) {
        const Hr__Identifier *id = patient->identifiers[i];
        if (strcmp(id->type, "RI") == 0 && strlen(id->value) == 18) {
            return id->value;
        }
    }
    return NULL;
}

/* The date of birth as reported, otherwise as it is encoded in the resident card number (GB
 * 11643); "" if neither is known. */
static const char *
birth_of(const Hr__Patient *patient, char out[11])
{
    const char *card = card_of(patient);
    if (patient->birth_date[0] != '\0') {
        return patient->birth_date;
    }
    out[0] = '\0';
    if (card != NULL) {
        (void)snprintf(out, 11, "%.4s-%.2s-%.2s", card + 6, card + 10, card + 12);
    }
    return out;
}

const char *
paper_sex(const Hr__Patient *patient)
{
    static const char *const words[][2] = {
        {"M", N_("male")}, {"F", N_("female")}, {"O", N_("other")}, {"U", N_("unknown")}};
    const char *card = card_of(patient);
    const char *sex = patient->sex;
    if (card != NULL && (sex[0] == '\0' || strcmp(sex, "U") == 0)) {
        sex = (card[16] - '0') % 2 == 1 ? "M" : "F";
    }
    return list_label(words, sizeof words / sizeof *words, sex, sex);
}

/* Completed years between two dates.  If a date lacks the month or the day, only the parts
 * that both dates have are compared.  False if the dates are not usable. */
static bool
age_years(const char *born, const char *at, uint32_t *years)
{
    uint32_t b[3] = {0}, a[3] = {0};
    static const size_t from[] = {0, 5, 8}, size[] = {4, 2, 2};
    for (size_t i = 0; i < 3; i++) {
        bool has = strlen(born) >= from[i] + size[i] && strlen(at) >= from[i] + size[i];
        has =
            has && text_to_u32((struct view){(const uint8_t *)born + from[i], size[i]}, &b[i]);
        if (!has ||
            !text_to_u32((struct view){(const uint8_t *)at + from[i], size[i]}, &a[i])) {
            b[i] = a[i] = 0;
            if (i == 0) {
                return false;
            }
            break;
        }
    }
    bool before = a[1] < b[1] || (a[1] == b[1] && a[2] < b[2]);
    if (a[0] < b[0] + (before ? 1 : 0)) {
        return false;
    }
    *years = a[0] - b[0] - (before ? 1 : 0);
    return true;
}

void
paper_age(const Hr__Report *r, char out[PAPER_CHARS])
{
    char day[11];
    uint32_t years;
    const char *born = birth_of(r->patient, day);
    const char *at = r->examined_at[0] != '\0' ? r->examined_at : r->reported_at;
    out[0] = '\0';
    if (age_years(born, at, &years) && years > 0) {
        (void)plural_snprintf(out, PAPER_CHARS, _("%u years"), (unsigned)years);
    } else if (born[0] != '\0') { /* for infants the date of birth is more precise */
        (void)snprintf(out, PAPER_CHARS, _("born %s"), born);
    }
}

void
paper_patient_id(const Hr__Patient *patient, char out[PAPER_CHARS])
{
    out[0] = '\0';
    for (size_t i = 0; i < patient->n_identifiers; i++) {
        if (!identifier_is_person_wide(patient->identifiers[i]->type)) {
            (void)snprintf(out, PAPER_CHARS, "%s", patient->identifiers[i]->value);
            return;
        }
    }
    if (patient->n_identifiers > 0) {
        const char *other = patient->identifiers[0]->value;
        size_t size = strlen(other);
        (void)snprintf(out, PAPER_CHARS, _("(number ending in %s)"),
                       size > 4 ? other + size - 4 : "");
    }
}
