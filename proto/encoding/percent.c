#include "proto/encoding/percent.h"

#include <stdio.h>
#include <string.h>

#include "proto/text.h"

bool
percent_append(char *out, size_t room, struct view text, const char *plain)
{
    size_t used = strlen(out), at = 0;
    for (; at < text.count && used + strlen("%00") < room; at++) {
        const uint8_t byte = text.bytes[at];
        const bool is_listed =
            strchr("0123456789-._", byte) != NULL || strchr(plain, byte) != NULL;
        const bool stays = text_is_letter(byte) || (byte != 0 && is_listed);
        used += (size_t)snprintf(out + used, room - used, stays ? "%c" : "%%%02X", byte);
    }
    return at == text.count;
}

void
percent_put(struct page *page, struct view text, const char *plain)
{
    for (size_t at = 0; at < text.count; at++) {
        char encoded[sizeof "%00"] = "";
        (void)percent_append(encoded, sizeof encoded, (struct view){text.bytes + at, 1}, plain);
        page_put(page, "%s", encoded);
    }
}
