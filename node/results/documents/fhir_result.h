/* documents/fhir_result.h: reads Observations and Specimens into an outline.  Pure. */
#ifndef NODE_DOCUMENTS_FHIR_RESULT_H
#define NODE_DOCUMENTS_FHIR_RESULT_H

#include "node/results/documents/outline.h"
#include "node/results/documents/resources.h"

/* One report that is being read. */
struct fhir_report {
    const struct resources *all;
    const json_t *resource, *patient; /* the report and its Patient, which may be NULL */
    struct outline outline;
    json_t *seen;       /* the set of Observations already read, keyed by fhir_key */
    const char *issued; /* the latest time at which one of the Observations was issued */
    const char *corrected;
    /* The reason for refusing the report over a result's invalid status, or NULL.  Its content
     * is still readable. */
    const char *odd_status;
    const char *refusal; /* why the report cannot be taken, marked for translation; or NULL */
};

/* What a result inherits from its report or panel, unless it states its own. */
struct fhir_context {
    struct outline_result common;
    const char *specimen_notes;
    bool sampled;         /* the collection time comes from a Specimen resource */
    bool ambiguous;       /* Several kinds of specimen are named, or one that was not sent. */
    const char *organism; /* the organism that a parent Observation identified, or NULL */
    int depth;
};

enum { FHIR_KEY_CHARS = 24 };
const char *fhir_key(const json_t *resource, char out[FHIR_KEY_CHARS]);

/* What a Reference in `owner`, a part of the report, refers to; or NULL. */
const json_t *fhir_find(const struct fhir_report *report, const json_t *owner,
                        const json_t *reference);

/* Convert a FHIR status to its letter in HL7 table 0085.  Return "" for "unknown", and NULL if
 * it is not a FHIR R4 status. */
const char *fhir_status(const char *status);

/* Convert a FHIR date or time to the HL7 v2 format. */
const char *fhir_time(struct outline *outline, const char *time);
const char *fhir_later(const char *a, const char *b);

/* The name of a person or institution that a Reference means. */
const char *fhir_name(const struct fhir_report *report, const json_t *owner,
                      const json_t *reference);

/* List, one per line, the resource's performers that are institutions, or the others if
 * `institutions` is false. */
const char *fhir_performers(struct fhir_report *report, const json_t *resource,
                            bool institutions);
/* The identifiers and names of the first institution among the report's performers, one a line.
 */
const char *fhir_issuer_aliases(struct fhir_report *report);

/* Consume a CodeableConcept (fhir_unread.h) into two codings.  A LOINC coding becomes
 * `first`. */
void fhir_take_code(struct outline *outline, json_t *concept, struct outline_code *first,
                    struct outline_code *other);
void fhir_take_notes(struct outline *outline, json_t *rest, const char **notes);

/* Read the time and specimens of `resource` into `context`, and delete them from `rest`, its
 * working copy. */
void fhir_take_sampling(struct fhir_report *report, const json_t *resource, json_t *rest,
                        struct fhir_context *context);

/* Add an Observation with its components and members. */
void fhir_take_observation(struct fhir_report *report, const json_t *observation,
                           const struct fhir_context *above);

#endif
