/* narrative.h: a laboratory's report that has texts or a file instead of values.  The importer
 * gives such a report a result (import/narrative_result.h).  Pure. */
#ifndef NODE_PUBLISH_NARRATIVE_H
#define NODE_PUBLISH_NARRATIVE_H

#include "proto/report.h"

/* The values of Item.value_type for a narrative result.  They appear in published entries. */
#define NARRATIVE_TEXT "report-text"
#define NARRATIVE_FILE "report-file"

bool narrative_is_result(const Hr__Item *item);
bool narrative_is_file(const Hr__Item *item);

/* Whether `item` is an observation that names no test, but holds a text or file of its
 * report. */
bool narrative_is_part(const Hr__Item *item);

/* Whether `item` is the text of a whole FHIR or WS/T 500 report, which may later be turned into
 * a note. */
bool narrative_is_of_document(const Hr__Item *item);

struct narrative {
    char *findings, *impression;
};

/* Return the report's texts, including those that came as observations. */
struct narrative narrative_of(struct report_arena *arena, const Hr__Report *report);

/* Return one copy of a text that consists of identical repetitions.  Up to 0.17.0, a table's
 * text was stored once per row. */
const char *narrative_once(const char *text);

#endif
