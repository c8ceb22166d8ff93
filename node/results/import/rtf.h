/* import/rtf.h: the text of an RTF document.  Source: Microsoft's RTF specification 1.9.1.
 * Pure. */
#ifndef NODE_IMPORT_RTF_H
#define NODE_IMPORT_RTF_H

#include <stdint.h>

/* Control characters that stand in a text for what plain text cannot show.  markup.c replaces
 * them, so that the numbers on either side do not join. */
enum text_mark {
    MARK_BASELINE = 1, /* What follows is neither raised nor lowered. */
    MARK_RAISED,
    MARK_LOWERED,
    MARK_GAP /* Something stood here, such as a picture. */
};

/* Write the text of `document`, with marks, to `out`, which is four times as large.
 * A character that cannot be decoded becomes U+FFFD. */
void rtf_to_text(const char *document, char *out);

/* Return the character that a byte shows in the font Symbol, which iconv does not know. */
uint32_t rtf_symbol(uint8_t byte);

#endif
