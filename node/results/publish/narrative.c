#include "node/results/publish/narrative.h"

#include "node/core/attachments/attachment.h"
#include "node/core/vocabulary/vocabulary.h"

bool
narrative_is_file(const Hr__Item *item)
{
    return strcmp(item->value_type, NARRATIVE_FILE) == 0 ||
           attachment_is_notice(text_view(item->value));
}

bool
narrative_is_result(const Hr__Item *item)
{
    return text_is_any(text_view(item->value_type), NARRATIVE_TEXT "|" NARRATIVE_FILE);
}

bool
narrative_is_part(const Hr__Item *item)
{
    const bool is_observation = item->value_type[0] != '\0' && !narrative_is_result(item);
    return is_observation && (narrative_is_file(item) ||
                              text_is_any(text_view(item->name), vocabulary_findings) ||
                              text_is_any(text_view(item->name), vocabulary_impression));
}

bool
narrative_is_of_document(const Hr__Item *item)
{
    return strcmp(item->local_system, VOCABULARY_REPORT_TEXT) == 0;
}

struct narrative
narrative_of(struct report_arena *arena, const Hr__Report *report)
{
    struct narrative texts = {report->findings, report->impression};
    for (size_t i = 0; i < report->n_items; i++) {
        const Hr__Item *row = report->items[i];
        if (narrative_is_part(row) && !narrative_is_file(row)) {
            char **to = text_is_any(text_view(row->name), vocabulary_findings)
                            ? &texts.findings
                            : &texts.impression;
            report_append(arena, to, "\n", row->value);
        }
    }
    return texts;
}

const char *
narrative_once(const char *text)
{
    const size_t size = strlen(text) + 1;
    for (size_t n = 1; n <= size / 2; n++) {
        if (text[n - 1] == '\n' && size % n == 0 && memcmp(text, text + n, size - n - 1) == 0) {
            return text + size - n;
        }
    }
    return text;
}
