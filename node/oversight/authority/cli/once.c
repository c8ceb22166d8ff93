/* authority/cli/once.c: a key signs one text of each version of a document.
 *
 * Two signed texts of one version part a network: some members adopt the one and refuse all
 * that follows the other.  So what a key signed stands beside it, in KEYFILE.signed, one line
 * for each text: "root 2 of yx.cn HASH TIME". */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "crypto/tlog/origin.h"
#include "node/core/charter/build.h"
#include "node/core/charter/impl.h"
#include "node/core/commands/files.h"
#include "node/core/home/file_io.h"
#include "node/oversight/authority/cli/charter.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { LIST_BYTES_MAX = 4 * 1024 * 1024, LINE_CHARS = 400, HEX_CHARS = 2 * HASH_BYTES + 1 };

/* Find what the list says of this version: whether this text stands there, and the hash and
 * time of another one (NULL: there is none). */
static const char *
find_signed(const char *list, const char *what, const char *hex, bool *same)
{
    const char *other = NULL;
    size_t n = strlen(what);
    *same = false;
    for (const char *line = list; line != NULL && *line != '\0';) {
        if (strncmp(line, what, n) == 0 && line[n] == ' ') {
            bool is_this = strncmp(line + n + 1, hex, HEX_CHARS - 1) == 0;
            *same = *same || is_this;
            other = is_this ? other : line + n + 1;
        }
        line = strchr(line, '\n');
        line = line == NULL ? NULL : line + 1;
    }
    return other;
}

/* Note beside the key that it signs this text, and refuse if it signed another text of the same
 * version; with `again` it may. */
static int
sign_once(struct cli *cli, const char *key_path, const struct charter_header *header,
          bool again)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS], what[CHARTER_WHAT_CHARS];
    char hex[HEX_CHARS], at[CHARTER_TIME_CHARS], line[LINE_CHARS];
    uint8_t *list = NULL;
    size_t count = 0;
    bool same;
    if (snprintf(path, sizeof path, "%s.signed", key_path) >= (int)sizeof path) {
        return cli_error(cli, CLI_TROUBLE, "the name of the file is too long");
    }
    enum status st = file_read(path, LIST_BYTES_MAX, &list, &count, error);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    snprintf(what, sizeof what, "%s %llu of %s", charter_kind_text(header->kind),
             (unsigned long long)header->version, header->network);
    sodium_bin2hex(hex, sizeof hex, header->hash.bytes, HASH_BYTES);
    charter_time_text((int64_t)time(NULL), at);
    const char *other = find_signed((const char *)list, what, hex, &same);
    int code = CLI_YES;
    if (other != NULL && !same && !again) {
        code =
            cli_error(cli, CLI_NO,
                      "%s signed another text of %s before (hash %.16s...): two signed texts "
                      "of one version part the network. If anybody may have the other one, "
                      "build a higher version; if nobody has, sign with --again",
                      key_path, what, other);
    } else if (!same) {
        int n = snprintf(line, sizeof line, "%s %s %s\n", what, hex, at);
        size_t room = count;
        list_add_bytes(&list, &count, &room, line, (size_t)n);
        code = write_or_say(cli, path, (struct view){list, count}, 0644, true);
    }
    free(list);
    return code;
}

int
charter_sign_opened(struct cli *cli, struct charter_opened *doc, const char *what,
                    const struct signing_keys *keys, size_t i, const char *name)
{
    struct note_signer signer;
    char reason[CHARTER_REASON_CHARS], full_name[KEY_NAME_CHARS_MAX + 1];
    uint8_t *out;
    size_t count;
    origin_charter_name(doc->doc.header.network, name, full_name);
    enum status st =
        note_signer_make(text_view(full_name), NOTE_KEY_ED25519, keys->at[i].secret, &signer);
    if (st == STATUS_OK) {
        st = charter_sign((struct view){doc->bytes, doc->count}, &signer, &out, &count, reason);
    } else {
        snprintf(reason, sizeof reason, "%s", status_text(st));
    }
    note_signer_wipe(&signer);
    if (st != STATUS_OK) {
        return cli_error(cli, st == STATUS_EXISTS ? CLI_NO : CLI_TROUBLE, "%s: %s", what,
                         reason);
    }
    int code = keys->paths[i] == NULL
                   ? CLI_YES
                   : sign_once(cli, keys->paths[i], &doc->doc.header, keys->again);
    if (code != CLI_YES) {
        free(out);
        return code;
    }
    charter_opened_free(doc);
    doc->bytes = out;
    doc->count = count;
    st = charter_document_decode((struct view){out, count}, &doc->doc, reason);
    return st == STATUS_OK ? CLI_YES : cli_error(cli, CLI_TROUBLE, "%s: %s", what, reason);
}
