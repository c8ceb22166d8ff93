#include "node/exchange/images/media_types.h"

#include <strings.h>

/* Take the text up to a separator, without the blanks and quotes around it. */
static struct view
take_field(struct view *rest, char separator)
{
    const uint8_t *end = memchr(rest->bytes, separator, rest->count);
    const size_t count = end == NULL ? rest->count : (size_t)(end - rest->bytes);
    const struct view field = text_trim((struct view){rest->bytes, count});
    const bool quoted =
        field.count >= 2 && field.bytes[0] == '"' && field.bytes[field.count - 1] == '"';
    *rest = view_from(*rest, count + (end != NULL));
    return quoted ? (struct view){field.bytes + 1, field.count - 2} : field;
}

static struct view
parameter_of(struct view parameters, const char *name, const char *otherwise)
{
    while (parameters.count > 0) {
        struct view one = take_field(&parameters, ';');
        if (text_is_nocase(take_field(&one, '='), name)) {
            return take_field(&one, ';');
        }
    }
    return text_view(otherwise);
}

static bool
type_matches(struct view pattern, const char *type)
{
    if (text_ends_any(pattern, "/*") == 0) {
        return text_is_nocase(pattern, type);
    }
    return text_is(pattern, "*/*") ||
           strncasecmp((const char *)pattern.bytes, type, pattern.count - 1) == 0;
}

static bool
range_accepts(struct view range, struct media media)
{
    struct view type = take_field(&range, ';');
    if (text_is_made_of(parameter_of(range, "q", "1"), "0|.")) {
        return false;
    }
    if (media.multipart && !type_matches(type, "multipart/related")) {
        return false;
    }

    if (media.multipart) {
        type = parameter_of(range, "type", "*/*");
    }

    const bool raw_pixels = text_is_nocase(type, "application/octet-stream");
    const bool is_frame = text_begins(text_view(media.type), "image/");
    const struct view syntax =
        parameter_of(range, "transfer-syntax", raw_pixels ? SYNTAX_UNCOMPRESSED : "*");

    /* Compressed frames have had several media type names, so a matching transfer syntax
     * suffices. */
    const bool type_fits = type_matches(type, media.type) ||
                           (is_frame && (raw_pixels || text_is(syntax, media.syntax)));
    return type_fits && (text_is(syntax, "*") || text_is(syntax, media.syntax));
}

bool
media_is_accepted(const char *accept, struct media media)
{
    struct view rest = text_trim(text_view(accept));
    bool accepted = rest.count == 0;
    while (!accepted && rest.count > 0) {
        accepted = range_accepts(take_field(&rest, ','), media);
    }
    return accepted;
}
