/* culture.h: which rows of a report make up a culture.  Pure. */
#ifndef NODE_CLINICAL_CULTURE_H
#define NODE_CLINICAL_CULTURE_H

#include "proto/base.h"
#include "proto/report.pb-c.h"

/* Is this item of the catalog a culture, an identification or a susceptibility test? */
bool culture_is_item(const char *code);

/* Does the row have a value?  A drug's rating is one, also in the flags and without a MIC. */
bool culture_has_value(const Hr__Item *item);

/* Does the row rate a drug as S, I or R? */
bool isolate_is_susceptibility(const Hr__Item *item);

/* In a culture, is this the test of a drug or of a resistance mechanism? */
bool culture_is_drug(const Hr__Item *item);

/* Beside a culture, is the row a part of it? */
bool culture_has_row(const Hr__Item *item);

/* Is the text only a colony count, such as ">10^5 CFU/mL" or "heavy growth"? */
bool culture_is_count(const char *text);

/* Is the row that of a stain or smear, which describes what a microscope shows? */
bool culture_is_stain(const Hr__Item *item);

/* HL7 sends the drugs of each isolate in a child order.  They join their culture's report, and
 * their sub-IDs end with this mark and the number of their own order. */
#define CULTURE_CHILD_MARK "@OBR-"

/* Return that number, or "" if the row came in no child order. */
const char *culture_child_number(const Hr__Item *item);

#endif
