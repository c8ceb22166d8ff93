/* documents/outline.h: a report as the FHIR and WS/T 500 readers understand it, and its HL7 v2
 * message.  Pure.
 *
 * Each result has its own specimen, time, status, performers and confidentiality.  Laboratory
 * results that differ in specimen, time, panel, organism or confidentiality are written as
 * separate orders.  Every text may be NULL, which means empty; times are in the form of HL7 v2;
 * lists have one entry a line. */
#ifndef NODE_DOCUMENTS_OUTLINE_H
#define NODE_DOCUMENTS_OUTLINE_H

#include "node/results/documents/message.h"
#include "proto/report.h"

struct outline_code {
    const char *code, *name, *system;
};

struct outline_specimen {
    const char *kind, *number, *site, *collected;
    const char *states;   /* the specimen's conditions, one per line */
    bool substitute_time; /* `collected` is the time of receipt or analysis. */
};

struct outline_result {
    struct outline_code test, other; /* `other`: a second coding of the same test */
    const char *value, *unit, *reference, *observed, *method, *device, *panel;
    /* the organism that the result's panel belongs to */
    const char *organism;
    const char *flags, *performers, *notes; /* lists, with one entry per line */
    const char *status;                     /* a result status of HL7 table 0085 */
    struct outline_specimen specimen;
    bool text; /* The value is narrative: findings or an impression. */
    bool confidential;
};

struct outline {
    struct report_arena *arena;
    struct outline_code service;
    const char *number, *placer, *accession, *corrects, *reported, *reviewer, *author;
    const char *section; /* a diagnostic service section of HL7 table 0074 */
    const char *status;  /* an order's result status of HL7 table 0123 */
    const char *notes;   /* the report's notes, one per line */
    /* The specimen of an examination, or of a report without results. */
    struct outline_specimen specimen;
    struct outline_result *results;
    size_t count, room;
    /* A laboratory report's own texts, which are repeated after each of its orders. */
    struct outline_result texts[3];
    size_t text_count;
    const char **files; /* attachments in Base64 */
    size_t file_count, file_room;
    bool examination, confidential;
    /* The report exceeds REPORT_ITEMS_MAX or REPORT_BYTES_MAX, and must be refused. */
    bool too_large;
};

static inline bool
outline_has(const char *text)
{
    return text != NULL && text[0] != '\0';
}

/* The first of two texts that is not empty, or "". */
static inline const char *
outline_or(const char *a, const char *b)
{
    if (outline_has(a)) {
        return a;
    }
    return b != NULL ? b : "";
}

/* Join two texts, with `between` as the separator if neither is empty.  Once the report is too
 * large, `b` is no longer appended. */
const char *outline_join(struct outline *outline, const char *a, const char *between,
                         const char *b);

/* The same for a text of many pieces, which grows in place (report_append). */
void outline_append(struct outline *outline, const char **text, const char *between,
                    const char *more);

/* Add a line to a list that does not have it yet.  The list grows in place too. */
void outline_list(struct outline *outline, const char **list, const char *line);

void outline_add(struct outline *outline, const struct outline_result *result);

/* Is this a laboratory report with at least one non-narrative value? */
bool outline_has_values(const struct outline *outline);

/* Add a text of the whole report, with the status, flags and performers of `like`. */
void outline_add_text(struct outline *outline, const struct outline_result *like,
                      const char *name, const char *text);

/* Add an attachment without copying it.  Return false if it is not a PDF, JPEG or PNG file in
 * Base64. */
bool outline_attach(struct outline *outline, const char *encoded);

/* Choose the collection time of a result that inherits its specimen.  If the specimen has a
 * date, the result's `own` time wins only if it is on an earlier day: a later one is the
 * analysis, but a result cannot be older than its specimen. */
const char *outline_collected(const char *of_specimen, const char *own);

/* Do two wordings contradict each other, like 阳性 and "negative"? */
bool outline_contradict(const char *a, const char *b);

/* If the report exceeds a size limit, return the untranslated reason for refusing it.
 * Otherwise return NULL. */
const char *outline_excess(const struct outline *outline);

/* Write the orders and results.  The caller has written the header and the patient. */
void outline_write(struct outline *outline, struct message_writer *writer);

#endif
