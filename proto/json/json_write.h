/* json_write.h: a fast writer of single-line JSON. json_dumps of jansson 2.14 spends nine
 * tenths of its time checking for cycles.  This writer does not check, so values must have
 * none. */
#ifndef PROTO_JSON_WRITE_H
#define PROTO_JSON_WRITE_H

#include <jansson.h>
#include <stddef.h>

/* Serialize like json_dumps with JSON_COMPACT, but escape unprintable characters too.  The
 * caller frees the NUL-terminated result, which is NULL if `value` is NULL. */
char *json_write(const json_t *value, size_t *count);

/* Like json_write, but produce exactly the text of json_dumps with JSON_COMPACT |
 * JSON_SORT_KEYS, for hashing.  No key may contain NUL. */
char *json_write_sorted(const json_t *value, size_t *count);

/* A writer that takes a document piece by piece.  It makes the text of json_write without a
 * tree in between. */
enum { JSON_OUT_DEPTH_MAX = 12 };
struct json_out { /* All members are private. */
    json_malloc_t take;
    char *text; /* NULL after a failure */
    bool sorted;
    size_t count, room, depth;
    char closing[JSON_OUT_DEPTH_MAX];
};

/* Open the top-level object, with an estimated size of `bytes`. json_out_finish closes it, and
 * returns the text as json_write would. */
void json_out_begin_text(struct json_out *out, size_t bytes);
char *json_out_finish(struct json_out *out, size_t *count);

/* These functions add values to the open container.  In an array, `name` is NULL; in an object,
 * it must be unique and need no escaping.  A NULL value, or text that is not UTF-8, adds
 * nothing, as in jansson. */
void json_out_object(struct json_out *out, const char *name);
void json_out_array(struct json_out *out, const char *name);
void json_out_close(struct json_out *out);
void json_out_string(struct json_out *out, const char *name, const char *text);
void json_out_stringn(struct json_out *out, const char *name, const char *text, size_t count);
void json_out_integer(struct json_out *out, const char *name, json_int_t value);
/* Add `value`, and release the caller's reference to it. */
void json_out_new(struct json_out *out, const char *name, json_t *value);

/* Add the members of `object` to the object that was just opened.  `span` begins as zeros and
 * remembers where their text is, so that a later call with the same object only copies it. */
struct json_span {
    size_t at, count;
};
void json_out_members(struct json_out *out, json_t *object, struct json_span *span);

#endif
