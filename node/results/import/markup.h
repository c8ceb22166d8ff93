/* import/markup.h: strips markup from a report's text.  Imaging systems send what their editor
 * stores: HTML, RTF or template tags.  Only certain markup is removed, so "<5mm" and "A&B"
 * remain.  Pure. */
#ifndef NODE_IMPORT_MARKUP_H
#define NODE_IMPORT_MARKUP_H

#include "proto/report.h"

/* The text without markup; `text` itself if it has none. */
char *markup_to_text(struct report_arena *arena, char *text);

#endif
