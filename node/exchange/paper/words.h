/* paper/words.h: patient and report in the words of a printed form.  Pure. */
#ifndef NODE_PAPER_WORDS_H
#define NODE_PAPER_WORDS_H

#include "proto/report.pb-c.h"

enum { PAPER_CHARS = 128 };

/* Sex and age as reported, otherwise as encoded in the resident card number (GB 11643); ""
 * if neither is known. */
const char *paper_sex(const Hr__Patient *patient);
void paper_age(const Hr__Report *report, char out[PAPER_CHARS]);
/* The hospital's own number for the patient.  If there is none, the last digits of another
 * number: they distinguish patients with the same name, and the full number should not be
 * on paper. */
void paper_patient_id(const Hr__Patient *patient, char out[PAPER_CHARS]);

/* "left side" for "left"; other texts as they are. */
const char *paper_side(const char *side);

#endif
