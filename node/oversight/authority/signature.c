#include "node/oversight/authority/signature.h"

#include "proto/base.h"

#include "node/core/vocabulary/plain_words.h"

size_t
han_length(struct view text)
{
    size_t length = 0;
    uint32_t point;
    while (length < text.count && text_next(text, length, &point) == HAN_BYTES &&
           point >= 0x4E00 && point <= 0x9FFF) {
        length += HAN_BYTES;
    }
    return length;
}

/* Return the length of the word of this role that begins `text`, or 0. */
static size_t
word_length(struct view text, enum plain_role role)
{
    size_t length = 0;
    for (const struct plain_row *row = vocabulary_plain; row->words != NULL && length == 0;
         row++) {
        length = row->roles == role ? text_begins_any(text, row->words) : 0;
    }
    return length;
}

static size_t
skip_blanks(struct view text, size_t at)
{
    size_t blank;
    while ((blank = text_begins_any(view_from(text, at), " |\t|\u00A0|\u3000")) > 0) {
        at += blank;
    }
    return at;
}

static size_t
label_length(struct view text)
{
    size_t at = word_length(text, PLAIN_SIGNER);
    if (at == 0) {
        return 0;
    }
    at += text_begins_any(view_from(text, at), "人员|人|者|员");
    at += text_begins_any(view_from(text, at), "签字|签名|(签字)|（签字）|(签名)|（签名）");
    at = skip_blanks(text, at);
    const size_t colon = text_begins_any(view_from(text, at), ":|：");
    return colon == 0 ? 0 : skip_blanks(text, at + colon);
}

static size_t
name_length(struct view text)
{
    const size_t surname = word_length(text, PLAIN_SURNAME);
    if (surname == 0) {
        return 0;
    }

    /* A name of two characters may be padded to the width of three: 王 芳. */
    const size_t given = skip_blanks(text, surname);
    const size_t longest = given > surname ? HAN_BYTES : 2 * HAN_BYTES;
    const size_t characters = han_length(view_from(text, given));
    for (size_t length = HAN_BYTES; length <= longest && length <= characters;
         length += HAN_BYTES) {
        if (length == characters || label_length(view_from(text, given + length)) > 0) {
            return given + length;
        }
    }
    return 0;
}

size_t
signature_length(struct view text)
{
    size_t at = label_length(text), name;
    while (at > 0 && (name = name_length(view_from(text, at))) > 0) {
        at = skip_blanks(text, at + name);
        at += text_begins_any(view_from(text, at), "、");
    }
    return at;
}
