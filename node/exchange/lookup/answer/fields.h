/* lookup/answer/fields.h: writes the fields of the answer's messages as the JSON members that
 * members.h describes.  Pure but for memory. */
#ifndef NODE_LOOKUP_FIELDS_H
#define NODE_LOOKUP_FIELDS_H

#include "node/exchange/lookup/answer/members.h"
#include "proto/answer.pb-c.h"
#include "proto/json/json_write.h"

/* A mask that selects all JSON members.  Bit i selects row i of an answer_member table. */
#define FIELDS_ALL UINT64_MAX

/* Add the chosen members that come from `message`, which is NULL if the report was not opened.
 * Computed members are skipped. */
void fields_add(struct json_out *out, const ProtobufCMessage *message,
                const struct answer_member *all, uint64_t chosen);

/* Return the message that supplies part `part` of a result's JSON members: the result, item,
 * report or row.  All but the first are NULL if the report was not opened. */
const ProtobufCMessage *fields_part(const Hr__Answer__Result *result, size_t part);

/* Return a result's text for one of the members of answer_shown_at, or "". */
const char *fields_text(const Hr__Answer__Result *result, const struct answer_member *shown);

/* Add a number in a form other than ANSWER_PLAIN. */
void fields_add_formed(struct json_out *out, const char *name, int64_t value,
                       enum answer_form form);

/* Return a bit mask of the members that are equal in all messages, and neither computed nor
 * marked `in_row`. */
uint64_t fields_shared(const ProtobufCMessage *const *messages, size_t count,
                       const struct answer_member *all);

#endif
