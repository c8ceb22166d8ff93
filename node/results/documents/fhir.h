/* documents/fhir.h: converts FHIR R4 results to HL7 v2 messages.  It reads each
 * DiagnosticReport with its Observations, and each Observation and ImagingStudy that no report
 * refers to, alone or in a Bundle of any type.  Only a patient, a status, a test and a time are
 * required.  Pure. */
#ifndef NODE_DOCUMENTS_FHIR_H
#define NODE_DOCUMENTS_FHIR_H

#include "node/results/documents/message.h"
#include "node/results/documents/resources.h"

/* Does the file begin like a resource in JSON? */
bool fhir_is(struct view file);

struct fhir_reading {
    /* For each message written, the path of its resource, such as
     * "Bundle.entry[3].resource". */
    json_t *records;
    /* One object for each refusal, with "expression" (the FHIRPath of the fault), "code" (a
     * FHIR IssueType) and an untranslated "text". */
    json_t *problems;
    /* Write only the refused reports whose patient is certain, as far as they can be read. */
    bool wants_refused;
};

/* Add a message for each report in `root`, which resources_parse read.  The lists belong to the
 * caller.  STATUS_NO_MEMORY: a report exceeds its budget. */
MUST_USE enum status fhir_write(json_t *root, struct message_writer *writer,
                                const struct fhir_reading *reading);

/* Count the Observations in `root` that are skipped because their category is exam or
 * procedure. */
size_t fhir_left_out(json_t *root);

#endif
