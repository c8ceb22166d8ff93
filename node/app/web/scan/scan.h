/* web/scan/scan.h: reads the QR codes of a printed report on the order page.
 *
 * Complete reports become the member `qr_codes` of the view's question, so every later look-up
 * of that order verifies them again.  The codes of an incomplete one wait in the view. */
#ifndef NODE_LIVE_SCAN_SCAN_H
#define NODE_LIVE_SCAN_SCAN_H

#include "node/app/web/turn.h"

/* The route that decodes a photograph.  It names no patient, so launched sessions have it too.
 */
extern const struct route scan_routes[];

/* Write the input for QR codes.  Call this once per page, inside the order's form. */
void scan_put_field(struct page *page, const struct live_session *session);
/* Write the message about the last scan, if any, and clear it. */
void scan_put_note(struct page *page, const struct live_view *view);

/* Whether the posted form contains a QR code. */
bool scan_was_sent(const struct turn *turn);
/* Return a copy of the view's request with the posted QR codes added.  Return NULL if a code is
 * refused or they complete no new report; scan_put_note then shows any reason. */
json_t *scan_question(const struct turn *turn, struct live_view *view);
/* Save the reason for a refusal in a view's `asked` object, for scan_put_note, and discard any
 * partial scan. */
void scan_refuse(json_t *asked, const char *why);

#endif
