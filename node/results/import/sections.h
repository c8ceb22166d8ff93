/* import/sections.h: the parts of a report that came as one text.
 *
 * Many imaging systems send the whole report in one OBX, under any name, with headings in the
 * text: 检查所见：... 诊断意见：...  Pure. */
#ifndef NODE_IMPORT_SECTIONS_H
#define NODE_IMPORT_SECTIONS_H

#include "node/results/import/run.h"

/* Cut the next section off *rest, up to a heading of a different part.  On entry, *part is the
 * part to assume without a heading; on return, it is the part of *piece.  Return false if
 * nothing is left. */
bool section_next(struct view *rest, enum text_part *part, struct view *piece);

/* Distribute a text over the report's fields according to its headings.  Text before any
 * heading goes to `part`.  Defined in import/texts.c. */
void put_sections(struct report_arena *arena, struct draft *draft, enum text_part part,
                  char *text);

#endif
