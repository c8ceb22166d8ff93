#include "proto/patient/relative.h"

#include <string.h>

#include "proto/civil.h"
#include "proto/patient/name.h"
#include "proto/text.h"

/* Dates are numbers of the form YYYYMMDD, so adding YEAR moves one by a year. */
enum { YEAR = 10000, CHILD_YEARS = 14 };

static int32_t
number_of(struct civil date)
{
    return date.year * YEAR + date.month * 100 + date.day;
}

/* Return 0 if the text is no date. */
static int32_t
date_of(struct view text)
{
    struct civil date;
    return civil_parse(text, &date) == STATUS_OK ? number_of(date) : 0;
}

/* Return the birth date in a card number (GB 11643), or 0 if the document has none. */
static int32_t
birth_of_holder(const struct stated_patient *patient)
{
    enum { CARD_CHARS = 18, BIRTH_AT = 6, BIRTH_CHARS = 8 };
    if (!text_is_any(text_view(patient->type), "RI|RP") ||
        strlen(patient->value) != CARD_CHARS) {
        return 0;
    }
    return date_of((struct view){(const uint8_t *)patient->value + BIRTH_AT, BIRTH_CHARS});
}

static bool
is_child(int32_t born, int32_t today)
{
    return born <= today && today < born + CHILD_YEARS * YEAR;
}

bool
relative_holds_document(const struct stated_patient *patient, int32_t today)
{
    const int32_t now = number_of(civil_from_days(today));
    const int32_t holder = birth_of_holder(patient);
    const int32_t born =
        patient->birth_date == NULL ? 0 : date_of(text_view(patient->birth_date));

    if (patient->name != NULL && name_is_child(patient->name)) {
        const bool is_own_card = is_child(holder, now) && (born == 0 || born == holder);
        return !is_own_card;
    }
    return holder != 0 && is_child(born, now) && born >= holder + RELATIVE_YEARS * YEAR;
}

enum ward
relative_ward(enum ward known, struct view name)
{
    if (text_has_any(name, "新生儿|NEONAT")) {
        return WARD_NEONATAL;
    }
    const bool is_ambiguous = text_has_any(name, "NICU") && !text_has_any(name, "神经|NEURO");
    return known == WARD_OTHER && is_ambiguous ? WARD_PERHAPS_NEONATAL : known;
}
