/* clinical/subject.h: the side, the part of the body and the specimen that a text names.  The
 * lists of words are model-written.  Pure. */
#ifndef NODE_CLINICAL_SUBJECT_H
#define NODE_CLINICAL_SUBJECT_H

#include "proto/base.h"
#include "proto/report.pb-c.h"

/* Each function returns a set of bits, which is empty if the text names nothing that is known.
 */
enum { SUBJECT_LEFT = 1, SUBJECT_RIGHT = 2, SUBJECT_BOTH = 3 };
uint64_t subject_sides(struct view text);
uint64_t subject_sites(struct view text);
/* Return the specimens that a text names, as bits.  This is finer than import/specimen.h:
 * sputum and a throat swab differ, for example. */
uint64_t subject_specimens(struct view text);

/* Return the report's text that states a result's side or body site, or "" if there is none. */
const char *subject_side_text(const Hr__Report *report, const Hr__Item *item);
const char *subject_site_text(const Hr__Report *report, const Hr__Item *item);

/* Return whether the item with this code says little without its specimen, like a culture. */
bool subject_needs_specimen(const char *code);
/* Return whether a name is that of a pathologist's examination. */
bool subject_names_tissue(struct view text);
/* Return whether a result is a pathologist's diagnosis of tissue or cells. */
bool subject_is_tissue(const Hr__Report *report, const Hr__Item *item);
/* Return whether both are parts or versions of one issuer's report. */
bool subject_same_report(const Hr__Report *a, const Hr__Report *b);
/* Return whether two results outside the laboratory state sides or sites that exclude each
 * other. */
bool subject_is_elsewhere(const Hr__Report *report, const Hr__Item *item,
                          const Hr__Report *earlier, const Hr__Item *earlier_item);
/* Return whether a result is of another side, site or specimen than an earlier one of its item,
 * and therefore does not replace it.  Stated specimens count only if subject_needs_specimen
 * holds, and sides and sites only outside the laboratory.  Each pathology report has a specimen
 * of its own. */
bool subject_differs(const Hr__Report *report, const Hr__Item *item, const Hr__Report *earlier,
                     const Hr__Item *earlier_item);

#endif
