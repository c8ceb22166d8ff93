/* import/specimen.h: what a result was measured in.
 * Source: HL7 tables 0070 and 0487 (SPM-4, OBR-15), and the words that Chinese laboratories
 * print for specimens, orders and tests.  Pure.
 *
 * Potassium of urine is another result than potassium of blood, and many laboratories give both
 * one code.  Kinds are only as fine as this distinction needs: serum, plasma, whole, capillary
 * and arterial blood are all blood. */
#ifndef NODE_IMPORT_SPECIMEN_H
#define NODE_IMPORT_SPECIMEN_H

#include <stdint.h>

#include "proto/view.h"

/* Kinds are bits, because a text can name several ("血清/尿液"). */
enum specimen_kind {
    SPECIMEN_BLOOD = 1 << 0,
    SPECIMEN_URINE = 1 << 1,
    SPECIMEN_STOOL = 1 << 2,
    SPECIMEN_CSF = 1 << 3,         /* cerebrospinal fluid */
    SPECIMEN_FLUID = 1 << 4,       /* of pleura, abdomen, joint, drain, dialysis ... */
    SPECIMEN_RESPIRATORY = 1 << 5, /* sputum, swabs of nose and throat, lavage */
    SPECIMEN_GENITAL = 1 << 6,     /* secretions, semen */
    SPECIMEN_TISSUE = 1 << 7,
    SPECIMEN_MARROW = 1 << 8,
    SPECIMEN_SWEAT = 1 << 9,    /* sweat and saliva */
    SPECIMEN_UNCLEAR = 1 << 10, /* two texts that contradict each other */
    SPECIMEN_CORD = 1 << 11,    /* blood of the umbilical cord, which is the child's */
    SPECIMEN_OTHER = 1 << 12    /* stated, but none of the above */
};

/* A result has this specimen if it states none, and its report's panel is not its own. */
#define SPECIMEN_NOT_STATED "未注明"

/* The kinds that the name or code of a specimen says; 0: none that is known here. */
uint32_t specimen_of_text(struct view specimen);

/* The kinds that the name of a test or an order says by itself: 尿钾, 血钾, 脑脊液生化, U-K.
 * 0: it says none, as 钾, and 尿素 and 尿酸, which are measured in blood. */
uint32_t specimen_of_name(struct view name);

/* Does the text describe a tube, by its colour or additive? */
bool specimen_is_tube(struct view text);

/* What two texts say together; 0 in one of them adds nothing. */
uint32_t specimen_join(uint32_t a, uint32_t b);

/* Can a result of `stated` kinds be one of `wanted`?  Yes where one of them is 0. */
bool specimen_fits(uint32_t stated, uint32_t wanted);

/* "urine", or "blood, urine"; static for one kind, else in `out`. */
const char *specimen_words(uint32_t kinds, char out[80]);

/* Words that specimen_of_text takes for the first of these kinds, as a laboratory prints them.
 */
const char *specimen_text(uint32_t kinds);

/* A report keeps only its first panel.  Return the specimen that a result of another panel
 * needs so that it is not taken for one of the first, or "" if it needs none. */
const char *specimen_of_panel(struct view own, struct view first);

#endif
