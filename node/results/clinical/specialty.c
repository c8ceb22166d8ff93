#include "node/results/clinical/specialty.h"

#include "proto/base.h"

#include "node/core/vocabulary/clinical_words.h"

static bool
has_word(struct view name, const char *words)
{
    while (name.count > 0) {
        const size_t harmless = text_begins_any(name, vocabulary_not_specialty_name);
        if (harmless == 0 && text_begins_any(name, words) > 0) {
            return true;
        }
        name = view_from(name, harmless > 0 ? harmless : 1);
    }
    return false;
}

unsigned
specialties_of(const char *code, const char *name)
{
    static const struct {
        enum specialty specialty;
        const char *codes, *words;
    } known[] = {
        {SPECIALTY_GYNAECOLOGY, vocabulary_gynaecology_code, vocabulary_gynaecology_name},
        {SPECIALTY_PAEDIATRICS, vocabulary_paediatrics_code, vocabulary_paediatrics_name},
        {SPECIALTY_ONCOLOGY, vocabulary_oncology_code, vocabulary_oncology_name},
        {SPECIALTY_SURGERY, vocabulary_surgery_code, vocabulary_surgery_name},
        {SPECIALTY_EMERGENCY, vocabulary_emergency_code, vocabulary_emergency_name}};
    uint8_t *bytes = xmalloc(strlen(name) + 1);
    const struct view narrow = {bytes, text_narrow(text_view(name), bytes)};

    unsigned found = 0;
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (text_begins_any(text_view(code), known[i].codes) > 0 ||
            has_word(narrow, known[i].words)) {
            found |= known[i].specialty;
        }
    }
    free(bytes);
    return found;
}
