/* import/markup.h: strips markup from a report's text.  Imaging systems send what their editor
 * stores: HTML, RTF or template tags.  Only certain markup is removed, so "<5mm" and "A&B"
 * remain.  Pure. */
#ifndef NODE_IMPORT_MARKUP_H
#define NODE_IMPORT_MARKUP_H

struct import_run;

/* Return the text without markup, in the run's arena, or `text` itself if it has none.  `text`
 * comes from report_text.  A character that cannot be decoded becomes U+FFFD, with a warning.
 */
char *markup_to_text(struct import_run *run, char *text);

#endif
