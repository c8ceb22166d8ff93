/* person.h: sex and birth date of a patient as hospital systems write them.  Pure. */
#ifndef PROTO_PERSON_H
#define PROTO_PERSON_H

#include "proto/view.h"

enum { PERSON_DATE_CHARS = 11 };

/* Normalize a patient's sex to "M", "F", "O" (other) or "U" (unknown), or "" if the text is
 * blank.  Source: GB/T 2261.1 (0, 1, 2, 9), HL7 table 0001, and the words for them. */
const char *person_sex(struct view text);

/* Normalize a birth date (1967-05-19, 19670519, 1967年5月19日, 1967) to YYYY[-MM[-DD]]. Returns
 * false if the text is not a date, or is before 1850. */
bool person_birth_date(struct view view, char out[PERSON_DATE_CHARS]);

#endif
