/* clinical/specialty.h: tells a department's specialties by its national code and its name.
 * The codes and words are in vocabulary/clinical_words.csv.  Pure. */
#ifndef NODE_CLINICAL_SPECIALTY_H
#define NODE_CLINICAL_SPECIALTY_H

enum specialty {
    SPECIALTY_GYNAECOLOGY = 1, /* with obstetrics */
    SPECIALTY_PAEDIATRICS = 2,
    SPECIALTY_ONCOLOGY = 4,  /* with haematology */
    SPECIALTY_SURGERY = 8,   /* general surgery, urology and proctology */
    SPECIALTY_EMERGENCY = 16 /* with intensive care */
};

/* Return a set of enum specialty.  The code, the name or both may be empty. */
unsigned specialties_of(const char *code, const char *name);

#endif
