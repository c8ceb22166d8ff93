#include "node/results/import/cli/pending_parts.h"

#include "proto/base.h"

#include "node/results/import/cli/importer_state.h"
#include "node/results/import/continuation.h"

enum { PARTS_MAX = 1000, HASH_CHARS = 64, FILE_CHARS = 400 };

struct part {
    char hash[HASH_CHARS + 1], file[FILE_CHARS], clinic[INSTITUTION_CHARS_MAX + 1];
    uint8_t *bytes;
    struct view text;
    struct part_names names;
    bool taken;
};

struct rest {
    struct part parts[PARTS_MAX];
    size_t count;
};

struct rest *
rest_new(void)
{
    return xcalloc(1, sizeof(struct rest));
}

void
rest_free(struct rest *rest)
{
    for (size_t i = 0; rest != NULL && i < rest->count; i++) {
        free(rest->parts[i].bytes);
    }
    free(rest);
}

void
rest_add(struct rest *rest, const char *hash, const struct problem *part)
{
    if (rest == NULL || hash == NULL || rest->count == PARTS_MAX) {
        return; /* The part stays in the quarantine. */
    }
    struct part *added = &rest->parts[rest->count];
    added->bytes = xmemdup(part->raw.bytes, part->raw.count);
    added->text = (struct view){added->bytes, part->raw.count};
    added->names = parts_names(added->text);
    (void)text_show(text_view(hash), added->hash, sizeof added->hash);
    (void)text_show(text_view(part->file), added->file, sizeof added->file);
    (void)text_show(text_view(part->clinic == NULL ? "" : part->clinic), added->clinic,
                    sizeof added->clinic);
    rest->count++;
}

/* Return the unused part that continues `part` and has the same file name and clinic, or NULL.
 */
static struct part *
next_of(struct rest *rest, const struct part *part)
{
    for (size_t i = 0; i < rest->count; i++) {
        struct part *one = &rest->parts[i];
        if (!one->taken && one != part && strcmp(one->file, part->file) == 0 &&
            strcmp(one->clinic, part->clinic) == 0 &&
            view_equal(one->names.before, part->names.behind)) {
            return one;
        }
    }
    return NULL;
}

/* Join `first` and its continuations into *text, which is empty if a part is missing. */
static void
join(struct rest *rest, struct part *first, json_t *hashes, struct view *text, uint8_t **bytes)
{
    struct part *part = first;
    *bytes = xmemdup(first->text.bytes, first->text.count);
    *text = (struct view){*bytes, first->text.count};
    for (;;) {
        (void)json_array_append_new(hashes, json_string(part->hash));
        part->taken = true;
        if (part->names.behind.count == 0) {
            return;
        }
        if ((part = next_of(rest, part)) == NULL) {
            text->count = 0;
            return;
        }
        uint8_t *both = xmalloc(text->count + part->text.count + 1);
        text->count = parts_join(*text, part->text, both);
        free(*bytes);
        text->bytes = *bytes = both;
    }
}

bool
rest_join(struct rest *rest, struct importer *im, importer_retry_fn each, void *user)
{
    bool ok = true;
    for (size_t i = 0; ok && i < rest->count; i++) {
        struct part *first = &rest->parts[i];
        if (first->taken || first->names.needs || first->names.before.count > 0) {
            continue;
        }
        json_auto_t *hashes = json_array();
        struct view text = {NULL, 0};
        uint8_t *bytes = NULL;
        join(rest, first, hashes, &text, &bytes);
        const char *member = im->member;
        im->member = first->clinic;
        if (text.count > 0 && each(user, first->file, text)) {
            ok = importer_drop(im, hashes);
        }
        im->member = member;
        free(bytes);
    }
    return ok;
}
