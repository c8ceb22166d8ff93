/* sample.h: one result in its report, for the tables of this folder.  Include after cmocka.h.
 */
#ifndef TESTS_CLINICAL_SAMPLE_H
#define TESTS_CLINICAL_SAMPLE_H

#include "node/results/clinical/limits.h"
#include "tests/whole/rows.h"

/* These resident ID numbers follow GB 11643, in which an odd 17th digit means a man. */
#define CARD_OF_MAN "110105194912310011"
#define CARD_OF_WOMAN "11010519491231002X"
#define CARD_OF_BABY "110105202403290013"

/* What a report states.  A missing text is empty, and the examination is on 30 March 2024. */
struct stated {
    const char *code, *value, *unit;
    const char *name, *reference, *organism, *specimen, *report_specimen, *title, *examined;
    const char *born, *sex, *card, *card_type;
    bool lacks_patient;
    const char *network_rows;
};

struct sample {
    Hr__Identifier numbers[2], *identifiers[2];
    Hr__Patient patient;
    Hr__Report report;
    Hr__Item result;
    struct clinical_table table;
    struct clinical_item item;
};

static inline char *
sample_text(const char *text, const char *otherwise)
{
    return text_lend(text != NULL ? text : otherwise);
}

/* The hospital's own number precedes the card, as it does in most messages. */
static inline void
sample_describe_patient(struct sample *s, const struct stated *stated)
{
    for (size_t i = 0; i < 2; i++) {
        hr__identifier__init(&s->numbers[i]);
        s->identifiers[i] = &s->numbers[i];
    }
    s->numbers[0].type = sample_text(NULL, "MR");
    s->numbers[0].value = sample_text(NULL, "0042");
    s->numbers[1].type = sample_text(stated->card_type, "RI");
    s->numbers[1].value = sample_text(stated->card, "");

    hr__patient__init(&s->patient);
    s->patient.identifiers = s->identifiers;
    s->patient.n_identifiers = stated->card != NULL ? 2 : 1;
    s->patient.birth_date = sample_text(stated->born, "");
    s->patient.sex = sample_text(stated->sex, "");
}

/* The sample is valid until the next call.  Without a code, its item has no rows. */
static inline const struct sample *
sample_of(const struct stated *stated)
{
    static struct sample s;
    sample_describe_patient(&s, stated);

    hr__report__init(&s.report);
    s.report.patient = stated->lacks_patient ? NULL : &s.patient;
    s.report.examined_at = sample_text(stated->examined, "2024-03-30T08:00:00+08:00");
    s.report.specimen = sample_text(stated->report_specimen, "");
    s.report.service = sample_text(stated->title, "");

    hr__item__init(&s.result);
    s.result.code = sample_text(stated->code, "");
    s.result.name = sample_text(stated->name, "");
    s.result.value = sample_text(stated->value, "");
    s.result.unit = sample_text(stated->unit, "");
    s.result.reference = sample_text(stated->reference, "");
    s.result.organism = sample_text(stated->organism, "");
    s.result.specimen = sample_text(stated->specimen, "");

    s.table.rows = text_view(sample_text(stated->network_rows, ""));
    s.item = (struct clinical_item){0};
    assert_true(stated->code == NULL || clinical_find(&s.table, stated->code, &s.item));
    return &s;
}

/* The first three members of a `struct stated`. */
#define RESULT(its_code, its_value, its_unit)                                                  \
    .code = (its_code), .value = (its_value), .unit = (its_unit)

#endif
