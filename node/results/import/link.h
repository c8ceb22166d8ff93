/* import/link.h: the link that opens the images of an examination, as senders write it: in a
 * column or an OBX of its own, as the text of a QR code, with a password beside it, or in a
 * field of the order that is meant for something else.  Whoever has the link sees the images,
 * so no warning repeats any of it.  Pure. */
#ifndef NODE_IMPORT_LINK_H
#define NODE_IMPORT_LINK_H

#include "node/results/import/hl7.h"

/* Does the value contain a web address or "://", or begin with a network path, javascript:,
 * data: or file:? */
bool link_is_address(struct view value);

/* Like link_is_address, but for a field reserved for links, where "http://" may be missing. */
bool link_is_written(struct view value);

/* Store the link in `value`, and any password beside it, in the draft.  A report keeps only its
 * first link.  Warn and return false if other hospitals could not open the link. */
bool link_take(struct import_run *run, struct place at, struct draft *draft, struct view value);

/* link_take_code remembers a password from a separate field, which may come before or after the
 * link. link_finish appends it to the link once the whole report is read. */
void link_take_code(struct import_run *run, struct draft *draft, struct view code);
void link_finish(struct import_run *run, struct draft *draft);

/* Move a link to the images from the findings or impression `text` into the draft, so that it
 * is not printed, and return the remaining text.  Other addresses and informative words stay in
 * the text. */
char *link_out_of(struct import_run *run, struct draft *draft, char *text);

/* Return the observation's text if it holds a web address, and its type (RP) or name shows it
 * to be a link to the images.  Otherwise, and for a pointer to a PDF file, return NULL. */
char *link_of_observation(struct message *message, const struct observation *observation);

/* link_show writes a printable form of a link, without credentials, path or query. */
enum { LINK_SHOWN_CHARS = 200 };
void link_show(const char *link, char out[LINK_SHOWN_CHARS]);

#endif
