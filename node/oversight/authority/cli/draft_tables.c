#include "node/oversight/authority/cli/draft_tables.h"

#include "proto/base.h"
#include <unistd.h>

#include "node/core/home/state_file_io.h"
#include "node/oversight/authority/cli/draft_file.h"

enum { FILE_BYTES_MAX = 256 * 1024 * 1024 };

static void
path_of(const struct drafts *drafts, enum charter_kind kind, char out[FILE_PATH_CHARS_MAX])
{
    char name[32];
    snprintf(name, sizeof name, "%s-tables", charter_kind_text(kind));
    drafts_path(drafts, name, out);
}

int
draft_tables_read(struct drafts *drafts, const struct charter_document *draft, json_t **out)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS], hash[GOVERN_HASH_CHARS];
    json_auto_t *all = NULL;
    path_of(drafts, draft->header.kind, path);
    draft_hash_text(draft, hash);
    const enum status st = state_file_read(path, FILE_BYTES_MAX, &all, error);
    *out = json_incref(json_object_get(all, hash));
    if (st == STATUS_OK || st == STATUS_NOT_FOUND) {
        return CLI_YES;
    }
    return cli_error(drafts->cli, CLI_TROUBLE,
                     "%s cannot be read (%s): discard the draft, and upload its tables again",
                     path, _(status_text(st)));
}

static int
write_records(struct drafts *drafts, json_t *all, struct view file, json_t *records)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS], hash[GOVERN_HASH_CHARS];
    char reason[CHARTER_REASON_CHARS];
    struct charter_document draft;
    if (charter_document_decode(file, &draft, reason) != STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "%s", reason);
    }

    path_of(drafts, draft.header.kind, path);
    draft_hash_text(&draft, hash);
    charter_document_free(&draft);
    json_object_set(all, hash, records);
    if (state_file_write(path, all, JSON_COMPACT, error) != STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "%s", error);
    }
    return CLI_YES;
}

int
draft_tables_save(struct drafts *drafts, const struct charter_next *next, struct view file)
{
    json_auto_t *earlier = NULL, *all = json_object(), *records = json_array();
    if (next->draft.bytes != NULL &&
        draft_tables_read(drafts, &next->draft.doc, &earlier) != CLI_YES) {
        return CLI_TROUBLE;
    }

    /* The amended draft keeps its records, in case the new one is never stored. */
    if (earlier != NULL) {
        char hash[GOVERN_HASH_CHARS];
        draft_hash_text(&next->draft.doc, hash);
        json_object_set(all, hash, earlier);
    }

    const bool is_new_list = next->header.kind == CHARTER_POLICY && next->record != NULL;
    if (earlier != NULL && !is_new_list) {
        json_array_extend(records, earlier);
    }
    if (json_object_size(next->record) > 0) {
        json_array_append(records, next->record);
    }
    if (earlier == NULL && json_array_size(records) == 0) {
        return CLI_YES;
    }
    return write_records(drafts, all, file, records);
}

void
draft_tables_forget(const struct drafts *drafts, enum charter_kind kind)
{
    char path[FILE_PATH_CHARS_MAX];
    path_of(drafts, kind, path);
    (void)unlink(path);
}
