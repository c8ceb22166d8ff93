/* readings.h: stores how the importer interpreted an entry's message, where the record does not
 * show it.
 *
 * A reading is the importer's JSON object (import/mapping.h), stored encrypted.  If the message
 * named the patient only by local patient numbers, they are added as `numbers`.  An entry may
 * have no reading if an earlier release wrote it, or it was polled from a database, moved, or
 * returned after a restore.
 *
 * SPACE_MEANINGS lists the sources that have published by local numbers, and counts the changes
 * of patient tables that may affect their reports. */
#ifndef NODE_PUBLISH_READINGS_H
#define NODE_PUBLISH_READINGS_H

#include "node/results/publish/persons.h"

/* Store publisher->reading for a new entry, or copy that of the entry whose results it takes
 * over. */
MUST_USE enum status readings_note(struct publisher *publisher, uint64_t leaf,
                                   const struct plan_step *step);
/* Delete an entry's reading.  Returns STATUS_NOT_FOUND if it has none. */
MUST_USE enum status readings_drop(struct publisher *publisher, uint64_t leaf);

/* Get an entry's reading as JSON or as text; *out is NULL if it has none.  The caller owns the
 * JSON object, but not the text. */
MUST_USE enum status readings_get(struct publisher *publisher, uint64_t leaf, json_t **out);
MUST_USE enum status readings_text(struct publisher *publisher, uint64_t leaf,
                                   const char **out);

/* Add to publisher->reading the local patient numbers of a message that has no identifier. */
MUST_USE enum status readings_add_numbers(struct publisher *publisher,
                                          const struct publish_message *message);

/* Call this after a patient table or ADT message has linked `number` to a person.  It counts
 * the change if published reports may be affected. */
MUST_USE enum status readings_note_holder(struct publisher *publisher, const char *number);
MUST_USE enum status readings_table_changes(struct store_txn *txn, const char *network,
                                            uint64_t *count);

/* Whether the current patient tables still give a report's local number to the same patient. */
enum holder {
    HOLDER_SAME,
    HOLDER_OTHER,
    HOLDER_UNCLEAR, /* the number was reassigned, and the report has no patient name */
    /* The report has no patient name, and its source's own table lacks the number. */
    HOLDER_NONE
};

/* Check a published report against the current patient tables.  With HOLDER_OTHER, *id is the
 * new patient, and the publisher holds the report's local numbers and reading. */
MUST_USE enum status readings_holder(struct publisher *publisher,
                                     const struct reopened *reopened, enum holder *out,
                                     const Hr__Identifier **id);

#endif
