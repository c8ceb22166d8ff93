#include "node/app/web/desk/phrase.h"

void
phrase_add(struct phrase *to, struct view text)
{
    size_t used = strlen(to->text);
    if (used + sizeof "<U+10FFFF>..." < sizeof to->text) {
        (void)text_show(text, to->text + used, sizeof to->text - used);
    }
}

void
phrase_append(struct phrase *to, const char *separator, const char *text)
{
    phrase_add(to, text_view(to->text[0] == '\0' || text[0] == '\0' ? "" : separator));
    phrase_add(to, text_view(text));
}
