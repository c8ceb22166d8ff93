/* documents/clinical_body.h: reads the entries of a CDA document into an outline.  Pure. */
#ifndef NODE_DOCUMENTS_CLINICAL_BODY_H
#define NODE_DOCUMENTS_CLINICAL_BODY_H

#include "node/results/documents/clinical_node.h"

/* Fill in the service, section, results, texts and notes of clinical->outline.  `addendum`: the
 * texts add to those of an earlier document. */
void clinical_read_body(struct clinical *clinical, bool addendum);

#endif
