#include "node/core/attachments/cli/download.h"

#include "node/core/attachments/attachment.h"
#include "node/core/commands/files.h"
#include "node/core/home/file_io.h"
#include "node/core/net/call.h"
#include "proto/words.h"

struct download {
    struct cli *cli;
    struct caller *caller;
    const json_t *question;
    char path[FILE_PATH_CHARS_MAX];
    bool saved;
};

static void
save(void *ctx, const char *name, struct view content)
{
    struct download *download = ctx;
    (void)name;
    /* If the folders cannot be made, the write below fails and says so. */
    (void)file_make_folders(download->path);
    download->saved =
        write_or_say(download->cli, download->path, content, 0600, true) == CLI_YES;
}

static bool
request(struct download *download, const Hr__Answer__Result *result, const char *what,
        const char *sha256)
{
    /* Start from the look-up's arguments, which name the network and the user. */
    json_auto_t *args = json_deep_copy(download->question);
    json_set_text(args, "do", what);
    json_set_text(args, "origin", result->origin);
    json_set_number(args, "leaf", (json_int_t)result->leaf);
    json_set_text(args, "sha256", sha256);
    struct call_sink sink = {.ctx = download, .blob = save};
    return caller_run(download->caller, &(struct call){.command = "images", .args = args},
                      &sink) == CLI_YES;
}

static bool
download_one(struct download *download, const Hr__Answer__Result *result, size_t index,
             const char *folder)
{
    const Hr__Attachment *attachment = result->row->attachments[index];
    const char *by_stick = result->row->attachments_by_stick;
    if (by_stick[0] != '\0') {
        if (index == 0 && (strcmp(by_stick, "ask") != 0 ||
                           request(download, result, "ask", attachment->sha256))) {
            (void)cli_error(download->cli, CLI_NO,
                            "the attachments from %s are requested by USB drive; look up again "
                            "when it is back",
                            result->issuer);
        }
        return false;
    }

    const struct attachment_type *type = attachment_type_named(attachment->media_type);
    snprintf(download->path, sizeof download->path, "%s/%s.%s", folder, attachment->sha256,
             type == NULL ? "bin" : type->extension);
    download->saved = false;
    if (!request(download, result, "attachment", attachment->sha256) || !download->saved) {
        return false;
    }

    fprintf(download->cli->json ? download->cli->err : download->cli->out,
            _("attachment saved: %s\n"), download->path);
    return true;
}

bool
attachments_download(struct cli *cli, struct caller *caller, const json_t *question,
                     const Hr__Answer__Lookup *answer, const char *folder)
{
    struct download download = {.cli = cli, .caller = caller, .question = question};
    json_auto_t *seen = json_object(); /* Every row of a report lists the same files. */
    bool complete = true;
    for (size_t i = 0; i < answer->n_results; i++) {
        const Hr__Answer__Result *result = answer->results[i];
        for (size_t k = 0; result->row != NULL && k < result->row->n_attachments; k++) {
            if (!json_flag(seen, result->row->attachments[k]->sha256)) {
                json_set_flag(seen, result->row->attachments[k]->sha256, true);
                complete = download_one(&download, result, k, folder) && complete;
            }
        }
    }
    return complete;
}
