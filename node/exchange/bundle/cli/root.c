/* bundle/cli/root.c: a home that was never on line gets its charter from a bundle.
 *
 * Anybody can make a root.  So its hash must be that of the hospital's invitation, or the
 * operator compares it with the authority by telephone.  Then root and members are adopted as
 * if they had come as files, and all the rest as from any member. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/charter/build.h"
#include "node/core/home/pending_io.h"
#include "node/exchange/bundle/cli/bundle.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/wire.pb-c.h"

enum {
    HASH_CHARS = 2 * HASH_BYTES + 1,
    DOCUMENTS_MAX = 200,
    ANSWER_BYTES = 2 * FRAME_BYTES_MAX
};

/* A document that is put together from answers. */
struct whole {
    struct view note;
    struct view *rows; /* each malloced */
    size_t row_count, row_total, bytes;
};

static void
free_whole(struct whole *w)
{
    for (size_t i = 0; i < w->row_count; i++) {
        free((void *)(uintptr_t)w->rows[i].bytes);
    }
    free(w->rows);
    free((void *)(uintptr_t)w->note.bytes);
}

static struct view
copy_of(const ProtobufCBinaryData *from)
{
    return (struct view){xmemdup(from->data, from->len), from->len};
}

/* Take note and rows of one answer. */
static enum status
take(struct whole *w, const Hr__CharterTell *tell)
{
    if (tell->status != STATUS_OK || tell->rows_total > CHARTER_ROWS_MAX) {
        return STATUS_NOT_FOUND;
    }
    if (w->note.bytes == NULL) {
        w->row_total = tell->rows_total;
        w->rows = xcalloc(w->row_total + 1, sizeof *w->rows);
        w->note = copy_of(&tell->note);
    } else if (tell->n_rows == 0) {
        return STATUS_NOT_FOUND;
    }
    for (size_t i = 0; i < tell->n_rows; i++) {
        w->bytes += tell->rows[i].len;
        if (w->row_count == w->row_total || w->bytes > CHARTER_FILE_BYTES_MAX) {
            return STATUS_MALFORMED;
        }
        w->rows[w->row_count++] = copy_of(&tell->rows[i]);
    }
    return STATUS_OK;
}

/* Ask the file for the next rows, as the gossip machine does. */
static enum status
ask_rows(struct bundle_input *in, struct bundle_contents *contents, enum charter_kind kind,
         uint64_t version, struct whole *w)
{
    uint8_t message[128];
    struct frame ask = {.request = 1, .kind = FRAME_CHARTER, .last = true}, answer;
    struct frame_queue q = {.bytes_max = ANSWER_BYTES};
    struct pb_box box;
    Hr__CharterAsk m = HR__CHARTER_ASK__INIT;
    m.kind = (char *)(uintptr_t)charter_kind_text(kind);
    m.version = version;
    m.from_row = (uint32_t)w->row_count;
    ask.message.bytes = message;
    enum status st = pb_pack(&m.base, message, sizeof message, &ask.message.count);
    st = st == STATUS_OK ? bundle_contents_answer(contents, &ask, bundle_input_load, in, &q)
                         : st;
    struct view bytes = frame_queue_view(&q);
    if (st == STATUS_OK) {
        st = frame_decode(view_from(bytes, FRAME_LENGTH_BYTES), &answer);
    }
    if (st == STATUS_OK) {
        st = pb_open(&box, &hr__charter_tell__descriptor, answer.message, MESSAGE_BYTES_MAX);
        st = st == STATUS_OK ? take(w, box.message) : st;
        pb_close(&box);
    }
    frame_queue_free(&q);
    return st;
}

/* Read a document of the bundle as a file; out->bytes is malloced. */
static enum status
read_document(struct bundle_input *in, struct bundle_contents *contents, enum charter_kind kind,
              uint64_t version, struct view *out)
{
    struct whole w = {0};
    enum status st = ask_rows(in, contents, kind, version, &w);
    while (st == STATUS_OK && w.row_count < w.row_total) {
        st = ask_rows(in, contents, kind, version, &w);
    }
    if (st == STATUS_OK) {
        out->bytes = charter_file_make(w.note, w.rows, w.row_count, &out->count);
    }
    free_whole(&w);
    return st;
}

/* The hash of a root as people compare it; "": it is none. */
static void
root_hash(struct view file, char out[HASH_CHARS])
{
    struct charter_document d = {0};
    char reason[CHARTER_REASON_CHARS];
    out[0] = '\0';
    if (charter_document_decode(file, &d, reason) == STATUS_OK &&
        d.header.kind == CHARTER_ROOT) {
        sodium_bin2hex(out, HASH_CHARS, d.header.hash.bytes, HASH_BYTES);
    }
    charter_document_free(&d);
}

/* The hash that the operator trusts: given as such, perhaps with blanks, or as that of a file.
 */
static bool
read_trusted(struct cli *cli, const char *root, char out[HASH_CHARS])
{
    size_t n = 0;
    for (const char *c = root; *c != '\0' && n < HASH_CHARS - 1; c++) {
        if (*c != ' ' && *c != '-') {
            out[n++] = *c >= 'A' && *c <= 'F' ? (char)(*c + 'a' - 'A') : *c;
        }
    }
    out[n] = '\0';
    if (n == HASH_CHARS - 1 && strspn(out, "0123456789abcdef") == n) {
        return true;
    }
    char error[FILE_ERROR_CHARS] = "";
    uint8_t *bytes;
    size_t count;
    if (file_read(root, CHARTER_FILE_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return cli_fail(cli, "--root: neither a hash of 64 digits nor a file: %s", error);
    }
    root_hash((struct view){bytes, count}, out);
    free(bytes);
    if (out[0] == '\0') {
        return cli_fail(cli, "--root %s: not a root document", root);
    }
    return true;
}

/* Adopt the roots from the trusted one on, and the members. */
static int
adopt(struct cli *cli, struct caller *caller, const struct view *files, size_t count)
{
    struct bundle_answer a;
    int code = bundle_call(caller, "charter-adopt", json_pack("{s:b}", "dry_run", false), files,
                           count, &a);
    if (code != CLI_YES) {
        if (a.note != NULL) {
            bundle_say_why(cli, &a, code);
        } else {
            cli_error(cli, code, "the charter in this bundle: %s", json_text(a.data, "reason"));
        }
    }
    bundle_answer_free(&a);
    return code;
}

static int
say_hash(struct cli *cli, const struct bundle_input *in, const char *hash)
{
    if (cli->json) {
        fprintf(cli->out, "{\"network\":\"%s\",\"root\":\"%s\"}\n", in->label.network, hash);
    }
    return cli_error(cli, CLI_TROUBLE,
                     "this data directory has no charter of %s yet. The root in this bundle "
                     "has the hash %s. "
                     "Compare it with the authority by telephone, then add --root and the hash",
                     in->label.network, hash);
}

int
bundle_adopt_root(struct cli *cli, struct caller *caller, struct bundle_input *in,
                  struct bundle_contents *contents, const char *root)
{
    struct view files[DOCUMENTS_MAX] = {{NULL, 0}};
    char hash[HASH_CHARS] = "", trusted[HASH_CHARS] = "";
    uint64_t lowest, highest, members, unused;
    size_t count = 0;
    int code = CLI_YES;
    bundle_contents_versions(contents, CHARTER_ROOT, &lowest, &highest);
    bundle_contents_versions(contents, CHARTER_MEMBERS, &unused, &members);
    if (lowest == 0 || members == 0) {
        return cli_error(
            cli, CLI_TROUBLE,
            "%s: this data directory has no charter yet, and this bundle has none: ask the "
            "authority for one (\"huren bundle create --since start\")",
            in->label.maker);
    }
    char pinned[HASH_CHARS], error[FILE_ERROR_CHARS];
    struct invitation invited;
    if (root == NULL && pending_read(cli->home, &invited, error) == STATUS_OK &&
        strcmp(invited.network, in->label.network) == 0) {
        root = sodium_bin2hex(pinned, sizeof pinned, invited.root.bytes, HASH_BYTES);
    }
    if (root != NULL && !read_trusted(cli, root, trusted)) {
        return CLI_TROUBLE;
    }
    /* Who reads out a hash reads that of the newest root, or of the first one. */
    for (uint64_t v = highest; v >= lowest && v > 0 && count < DOCUMENTS_MAX - 1; v--) {
        if (read_document(in, contents, CHARTER_ROOT, v, &files[count]) != STATUS_OK) {
            break;
        }
        root_hash(files[count++], hash);
        if (root == NULL || strcmp(hash, trusted) == 0) {
            break;
        }
    }
    if (root == NULL) {
        code = say_hash(cli, in, hash);
    } else if (count == 0 || strcmp(hash, trusted) != 0) {
        code = cli_error(cli, CLI_NO,
                         "the root in this bundle has another hash than the one given: nothing "
                         "was adopted. Ask the authority where the bundle comes from");
    } else if (read_document(in, contents, CHARTER_MEMBERS, members, &files[count]) !=
               STATUS_OK) {
        code = cli_error(cli, CLI_TROUBLE, "the members document in this bundle is damaged");
    } else {
        code = adopt(cli, caller, files, count + 1);
    }
    for (size_t i = 0; i < DOCUMENTS_MAX; i++) {
        free((void *)(uintptr_t)files[i].bytes);
    }
    return code;
}
