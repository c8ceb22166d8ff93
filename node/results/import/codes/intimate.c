#include "node/results/import/codes/intimate.h"

#include "node/core/vocabulary/clinical_words.h"
#include "node/results/clinical/span.h"
#include "node/results/clinical/specialty.h"

static bool
has_word(struct view text, const char *words)
{
    if (!text_has_any(text, words)) { /* This is the usual case, and much faster to tell. */
        return false;
    }

    bool has = false;
    while (!has && text.count > 0) {
        has = text_has_any(span_cut(&text, vocabulary_not_intimate), words);
    }
    return has;
}

bool
intimate_organs_are_treated(unsigned specialties)
{
    return (specialties & (SPECIALTY_GYNAECOLOGY | SPECIALTY_ONCOLOGY | SPECIALTY_SURGERY |
                           SPECIALTY_EMERGENCY)) != 0;
}

bool
intimate_name(unsigned specialties, struct view name)
{
    const bool treats_pregnancy =
        (specialties & (SPECIALTY_GYNAECOLOGY | SPECIALTY_EMERGENCY)) != 0;
    return has_word(name, vocabulary_intimate_diagnosis) ||
           (!treats_pregnancy && has_word(name, vocabulary_pregnancy));
}

bool
intimate_text(unsigned specialties, struct view text)
{
    return intimate_name(specialties, text) || (!intimate_organs_are_treated(specialties) &&
                                                has_word(text, vocabulary_intimate_organ));
}

/* A study of the pelvis is mostly about intimate organs, but a finding there need not be. */
bool
intimate_study(unsigned specialties, struct view name)
{
    if (intimate_name(specialties, name)) {
        return true;
    }

    const bool has_other_part = text_has_any(name, vocabulary_other_part) &&
                                !text_has_any(name, vocabulary_no_other_part);
    return !intimate_organs_are_treated(specialties) && !has_other_part &&
           (has_word(name, vocabulary_intimate_organ) ||
            text_has_any(name, vocabulary_intimate_study));
}
