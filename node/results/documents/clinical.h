/* documents/clinical.h: converts WS/T 500 (CDA R2) reports to HL7 v2 messages.  It reads
 * laboratory reports (检验报告, C0007) and examination reports (检查报告, C0006) by the numbers
 * and names of their data elements, in any section.  It also reads plain coded observations, as
 * used in other countries.  Pure. */
#ifndef NODE_DOCUMENTS_CLINICAL_H
#define NODE_DOCUMENTS_CLINICAL_H

#include "proto/base.h"

#include "node/results/documents/message.h"
#include "node/results/documents/tree.h"

enum { CLINICAL_NAME_CHARS = 80 };

/* Is the document a laboratory or examination report?  Without a WS/T 500 code, any title with
 * 报告 (report) counts.  `name` receives its title or type in either case. */
bool clinical_is_report(const struct tree *document, char name[CLINICAL_NAME_CHARS]);

/* Write a report as an HL7 message.  Return how many results were left out, or 1 if the whole
 * document was; *why then gets an untranslated reason.  With `wants_refused`, write only a
 * document that has negated results (including them), or the header of an oversized one.  Such
 * a message only serves to announce a waiting report, and must not be published. */
size_t clinical_write(const struct tree *document, bool wants_refused,
                      struct message_writer *writer, const char **why);

/* Write a message from the document's header alone, to announce a report that cannot be read.
 * It is marked confidential, since its tests are unknown.  Nothing is written unless the header
 * has exactly one complete patient element. */
void clinical_write_unread(const struct tree *document, struct message_writer *writer);

#endif
