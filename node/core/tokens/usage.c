#include "node/core/tokens/usage.h"

#include "proto/base.h"
#include "proto/list.h"

static size_t
find(const struct usage *usage, const char *id)
{
    const json_t *row = json_object_get(usage->rows, id);
    return row == NULL ? usage->token_count : (size_t)json_integer_value(row);
}

struct token_use
usage_of(const struct usage *usage, const char *id)
{
    size_t i = find(usage, id);
    return i < usage->token_count ? usage->tokens[i] : (struct token_use){.used_s = 0};
}

size_t
usage_row(struct usage *usage, const char *id)
{
    size_t at = find(usage, id);
    if (at < usage->token_count) {
        return at;
    }

    if (usage->rows == NULL) {
        usage->rows = json_object();
    }

    list_grow(&usage->tokens, &usage->token_room, at + 1, sizeof *usage->tokens);
    if (json_object_set_new(usage->rows, id, json_integer((json_int_t)at)) != 0) {
        return SIZE_MAX;
    }

    usage->token_count++;
    usage->tokens[at] = (struct token_use){.used_s = 0};
    snprintf(usage->tokens[at].id, sizeof usage->tokens[at].id, "%s", id);
    return at;
}

void
usage_clear(struct usage *usage)
{
    free(usage->tokens);
    json_decref(usage->rows);
    memset(usage, 0, sizeof *usage);
}

void
usage_add_code(struct usage *usage, struct usage_codes *list, const char *code)
{
    char shown[USAGE_CODE_CHARS];
    text_show(text_view(code), shown, sizeof shown);
    for (size_t i = 0; i < list->count; i++) {
        if (strcmp(list->at[i], shown) == 0) {
            return;
        }
    }
    if (list->count < USAGE_CODES_MAX) {
        memcpy(list->at[list->count++], shown, sizeof shown);
        usage->changed = true;
    }
}

void
usage_remove_code(struct usage *usage, struct usage_codes *list, size_t at)
{
    memmove(list->at[at], list->at[--list->count], USAGE_CODE_CHARS);
    usage->changed = true;
}

void
usage_merge(struct usage *usage, struct view file, bool codes)
{
    static const char department[] = "department ", order[] = "order ";
    struct view line;
    while (text_next_line(&file, &line)) {
        char text[sizeof department + USAGE_CODE_CHARS];
        struct token_use read;
        snprintf(text, sizeof text, "%.*s", (int)line.count, (const char *)line.bytes);
        if (sscanf(text, "token %8s %18" SCNd64 " %18" SCNd64, read.id, &read.used_s,
                   &read.limited_s) == 3) {
            const size_t row = usage_row(usage, read.id);
            if (row == SIZE_MAX) {
                continue;
            }
            struct token_use *use = &usage->tokens[row];
            use->used_s = read.used_s > use->used_s ? read.used_s : use->used_s;
            use->limited_s = read.limited_s > use->limited_s ? read.limited_s : use->limited_s;
        } else if (codes && text_begins(line, department)) {
            usage_add_code(usage, &usage->departments, text + strlen(department));
        } else if (codes && text_begins(line, order)) {
            usage_add_code(usage, &usage->orders, text + strlen(order));
        }
    }
}

void
usage_write(const struct usage *usage, struct page *out)
{
    for (size_t i = 0; i < usage->token_count; i++) {
        const struct token_use *use = &usage->tokens[i];
        page_put(out, "token %s %lld %lld\n", use->id, (long long)use->used_s,
                 (long long)use->limited_s);
    }
    for (size_t i = 0; i < usage->departments.count; i++) {
        page_put(out, "department %s\n", usage->departments.at[i]);
    }
    for (size_t i = 0; i < usage->orders.count; i++) {
        page_put(out, "order %s\n", usage->orders.at[i]);
    }
}
