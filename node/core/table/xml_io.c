#include "node/core/table/xml_io.h"

#include "proto/base.h"

#include <expat.h>

struct parsing {
    const struct xml_handler *handler;
    void *user;
    XML_Parser parser;
};

static const char *
local(const char *name)
{
    const char *colon = strrchr(name, ':');
    return colon == NULL ? name : colon + 1;
}

const char *
xml_text(const char **attributes, const char *name)
{
    for (; *attributes != NULL; attributes += 2) {
        if (strcmp(local(attributes[0]), name) == 0) {
            return attributes[1];
        }
    }
    return "";
}

uint32_t
xml_number(const char **attributes, const char *name, uint32_t otherwise)
{
    uint32_t number;
    return text_to_u32(text_view(xml_text(attributes, name)), &number) ? number : otherwise;
}

bool
xml_is_set(const char **attributes, const char *name)
{
    return text_is_any(text_view(xml_text(attributes, name)), "1|true");
}

static void XMLCALL
begin(void *user, const XML_Char *name, const XML_Char **attributes)
{
    const struct parsing *parsing = user;
    parsing->handler->begin(parsing->user, local(name), attributes);
}

static void XMLCALL
end(void *user, const XML_Char *name)
{
    const struct parsing *parsing = user;
    parsing->handler->end(parsing->user, local(name));
}

static void XMLCALL
text(void *user, const XML_Char *bytes, int count)
{
    const struct parsing *parsing = user;
    parsing->handler->text(parsing->user, (struct view){(const uint8_t *)bytes, (size_t)count});
}

/* Stop parsing at a DOCTYPE.  Workbooks have none, and its entities could expand without
 * limit. */
static void XMLCALL
refuse_doctype(void *user, const XML_Char *name, const XML_Char *system, const XML_Char *public,
               int internal)
{
    const struct parsing *parsing = user;
    (void)name, (void)system, (void)public, (void)internal;
    (void)XML_StopParser(parsing->parser, XML_FALSE);
}

void
xml_parse(struct book *book, const char *charset, struct view (*next)(void *user),
          const struct xml_handler *handler, void *user)
{
    struct parsing parsing = {handler, user, XML_ParserCreate(charset)};
    if (parsing.parser == NULL) {
        book_fail(book, STATUS_NO_MEMORY, NULL);
        return;
    }

    XML_SetUserData(parsing.parser, &parsing);
    XML_SetElementHandler(parsing.parser, begin, handler->end == NULL ? NULL : end);
    XML_SetCharacterDataHandler(parsing.parser, handler->text == NULL ? NULL : text);
    XML_SetStartDoctypeDeclHandler(parsing.parser, refuse_doctype);
    for (bool last = false; !last && book->status == STATUS_OK;) {
        const struct view piece = next(user);
        last = piece.count == 0;
        if (XML_Parse(parsing.parser, (const char *)piece.bytes, (int)piece.count, last) ==
            XML_STATUS_ERROR) {
            book_damaged(book);
        }
    }
    XML_ParserFree(parsing.parser);
}
