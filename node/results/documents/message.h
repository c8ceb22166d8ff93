/* documents/message.h: writes HL7 v2 messages, the form in which every document reaches the
 * import.  The caller writes segments in order, and their fields and components in ascending
 * order.  Values are escaped here.  Pure. */
#ifndef NODE_DOCUMENTS_MESSAGE_H
#define NODE_DOCUMENTS_MESSAGE_H

#include "proto/base.h"

struct message_writer {
    uint8_t *text; /* the message so far, which the caller frees */
    size_t count, room;
    uint32_t field, component; /* where the next value would be written */
    bool failed;               /* The memory budget ran out, so `text` is incomplete. */
};

/* Begin an ORU^R01 in UTF-8.  `application` and `facility` say who sends it; `made` is the time
 * when its document was made, and `id` its number, both "" if not stated.
 * `aliases` has the facility's other names and identifiers, one a line. */
void message_begin(struct message_writer *writer, const char *application, struct view facility,
                   const char *aliases, struct view made, struct view id);
void message_segment(struct message_writer *writer, const char *name);

/* Write component `component` (from 1) of field `field` (from 1).  An empty value is left out.
 */
void message_put(struct message_writer *writer, uint32_t field, uint32_t component,
                 struct view value);
/* Like message_put, for a string, which may be NULL. */
void message_put_text(struct message_writer *writer, uint32_t field, uint32_t component,
                      const char *text);

/* The next values belong to another repetition of the current field. */
void message_repeat(struct message_writer *writer);

#endif
