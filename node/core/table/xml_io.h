/* table/xml_io.h: what the decoders of workbooks in XML share, over expat. */
#ifndef NODE_TABLE_XML_IO_H
#define NODE_TABLE_XML_IO_H

#include "node/core/table/book_io.h"

/* Callbacks for xml_parse.  Element names arrive without their namespace prefix, so x:row is
 * row.  `end` and `text` may be NULL. */
struct xml_handler {
    void (*begin)(void *user, const char *name, const char **attributes);
    void (*end)(void *user, const char *name);
    void (*text)(void *user, struct view text);
};

/* Parse a document that `next` gives piece by piece, until a piece is empty.  A document that
 * is not well-formed or has a DOCTYPE fails the book.  `charset` overrides its declaration, or
 * is NULL. */
void xml_parse(struct book *book, const char *charset, struct view (*next)(void *user),
               const struct xml_handler *handler, void *user);

/* Read an attribute as text ("" if it is missing), as a number, or as a boolean. */
const char *xml_text(const char **attributes, const char *name);
uint32_t xml_number(const char **attributes, const char *name, uint32_t otherwise);
bool xml_is_set(const char **attributes, const char *name);

#endif
