/* lookup/answer/members.h: describes each JSON member of a look-up's answer, and when it is
 * present.
 *
 * All outputs share these tables: JSON (json.c), the API description (web/openapi.h), plain
 * text (text.c), and the physician's page and chart sheet (web/desk/desk_part.h).  A member
 * takes its name and type from a field in proto/answer.proto or proto/report.proto.  Pure. */
#ifndef NODE_LOOKUP_MEMBERS_H
#define NODE_LOOKUP_MEMBERS_H

#include "proto/base.h"
#include <protobuf-c/protobuf-c.h>

enum answer_when {
    ANSWER_ALWAYS = 1, /* An empty member is written too, unless `with` leaves it out. */
    ANSWER_OPENED,     /* The member is always written, as null if the report was not opened. */
    ANSWER_OR_NULL,    /* An empty member is written as null. */
    ANSWER_IF_ANY      /* An empty member is left out. */
};

/* How a numeric field is written in JSON. */
enum answer_form {
    ANSWER_PLAIN,
    ANSWER_TIME, /* Unix seconds, written as RFC 3339; 0 counts as empty */
    ANSWER_DAY,  /* Unix seconds, written as a calendar date; 0 counts as empty */
    ANSWER_COUNT /* an integer; a negative one counts as empty */
};

struct answer_member {
    const char *name;
    const char *about; /* the description in the API documentation */
    enum answer_when when;
    enum answer_form form;
    /* The `by_report` output repeats the member in each row, even if all rows agree. */
    bool in_row;
    /* The name of another field of the message, or NULL.  If both that field and this member
     * are empty, the member is left out. */
    const char *with;
    /* NULL for a protobuf field.  For a computed member, its type: a schema name, a JSON type,
     * "" for any type, or "[...]" for a list. */
    const char *made;
    /* The member's untranslated label.  Set `beside` if the member changes the meaning of the
     * result's value, and so must appear next to it.  Set `below` to show it in the details
     * under the value.  If both are NULL, it is shown elsewhere or is only for programs. */
    const char *beside, *below;
};

/* An object of the answer.  Its members come from one message, or from several. */
enum { ANSWER_PARTS_MAX = 4 };
struct answer_object {
    const char *name, *about;
    struct answer_part {
        const ProtobufCMessageDescriptor *message;
        const struct answer_member *members; /* terminated by an entry with a NULL name */
    } parts[ANSWER_PARTS_MAX];
};

/* Return the description of the answer's i-th kind of JSON object, or NULL past the last. */
const struct answer_object *answer_object_at(size_t index);
/* Return the JSON object that represents this message type.  NULL means that the message is
 * written with all its fields unchanged. */
const struct answer_object *answer_object_of(const ProtobufCMessageDescriptor *message);
/* Return the i-th member that is displayed beside or below a result's value, or NULL past the
 * last. */
const struct answer_member *answer_shown_at(size_t index);

/* Translate a result's `answers` member into a phrase in the user's language, such as "is a
 * part of it".  Return "" if the result is exactly the ordered item. */
const char *answer_words(const char *answers);

#endif
