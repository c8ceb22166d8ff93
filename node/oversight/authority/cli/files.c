/* huren charter adopt, merge, show, diff, export: documents in files and in the home. */
#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "crypto/line.h"
#include "node/core/charter/diff.h"
#include "node/core/charter/later.h"
#include "node/core/charter/show_io.h"
#include "node/core/charter/signed.h"
#include "node/core/charter/store.h"
#include "node/core/commands/files.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/net/call.h"
#include "node/oversight/authority/cli/charter.h"
#include "proto/json/json_read.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

enum { FILES_MAX = 256 }; /* the most files that one call may carry */

/* ---- opening ---------------------------------------------------------------- */

bool
charter_read_kind(struct cli *cli, const char *text, enum charter_kind *kind)
{
    if (charter_kind_parse(text_view(text), kind)) {
        return true;
    }
    return cli_fail(cli, "'%s' is not root, members, quality or policy", text);
}

void
charter_opened_free(struct charter_opened *o)
{
    charter_document_free(&o->doc);
    free(o->bytes);
    memset(o, 0, sizeof *o);
}

/* Decode o->bytes; `name` is for messages. */
static bool
decode_opened(struct cli *cli, const char *name, struct charter_opened *o, int *code)
{
    char reason[CHARTER_REASON_CHARS] = "";
    enum status st =
        charter_document_decode((struct view){o->bytes, o->count}, &o->doc, reason);
    if (st != STATUS_OK) {
        charter_opened_free(o);
        *code = cli_error(cli, st == STATUS_BAD_PROOF ? CLI_NO : CLI_TROUBLE, "%s: %s", name,
                          reason[0] != 0 ? reason : status_text(st));
        return false;
    }
    return true;
}

bool
charter_open(struct cli *cli, const char *path, struct charter_opened *out, int *code)
{
    char error[FILE_ERROR_CHARS];
    memset(out, 0, sizeof *out);
    if (file_read(path, CHARTER_FILE_BYTES_MAX, &out->bytes, &out->count, error) != STATUS_OK) {
        *code = cli_error(cli, CLI_TROUBLE, "%s", error);
        return false;
    }
    return decode_opened(cli, path, out, code);
}

enum status
charter_open_stored(struct store_txn *txn, const char *network, enum charter_kind kind,
                    uint64_t version, struct charter_opened *out)
{
    char reason[CHARTER_REASON_CHARS];
    memset(out, 0, sizeof *out);
    enum status st = charter_store_file(txn, network, kind, version, &out->bytes, &out->count);
    return st == STATUS_OK ? charter_document_decode((struct view){out->bytes, out->count},
                                                     &out->doc, reason)
                           : st;
}

/* See charter_beside, whose store is open. */
static bool
find_network(struct cli *cli, struct store_txn *txn, char out[NETWORK_CHARS_MAX + 1])
{
    struct view name, more;
    if (store_charter_next_network(txn, (struct view){NULL, 0}, &name) != STATUS_OK ||
        name.count > NETWORK_CHARS_MAX) {
        cli_error(cli, CLI_NO,
                  "no charter was adopted in %s; join a network with huren join, or found one "
                  "with huren network create",
                  cli->home);
        return false;
    }
    memcpy(out, name.bytes, name.count);
    out[name.count] = 0;
    if (store_charter_next_network(txn, text_view(out), &more) == STATUS_OK) {
        return cli_fail(cli,
                        "this data directory is in several networks: name one with --network");
    }
    return true;
}

bool
charter_beside(struct cli *cli, const char *given, struct beside *b,
               char network[NETWORK_CHARS_MAX + 1])
{
    enum status st = beside_open(cli, b);
    if (st != STATUS_OK) {
        return cli_fail(cli, "store of %s: %s", cli->home, status_text(st));
    }
    if (given != NULL) {
        snprintf(network, NETWORK_CHARS_MAX + 1, "%s", given);
    } else if (!find_network(cli, b->txn, network)) {
        beside_close(b);
        return false;
    }
    return true;
}

/* Read an operand like "members:3"; "members" and "members:newest" mean the newest version. */
static bool
read_reference(const char *text, enum charter_kind *kind, uint64_t *version)
{
    const char *colon = strchr(text, ':');
    size_t n = colon == NULL ? strlen(text) : (size_t)(colon - text);
    if (!charter_kind_parse((struct view){(const uint8_t *)text, n}, kind)) {
        return false;
    }
    *version = UINT64_MAX;
    return colon == NULL || strcmp(colon + 1, "newest") == 0 ||
           (line_decimal(text_view(colon + 1), UINT64_MAX, version) == STATUS_OK &&
            *version > 0);
}

/* Open a document: a file like charter_open, or KIND:VERSION (version 0: the newest) from
 * the home. */
static bool
charter_open_any(struct cli *cli, const char *operand, const char *network,
                 struct charter_opened *out, int *code)
{
    enum charter_kind kind;
    uint64_t version;
    char name[NETWORK_CHARS_MAX + 1];
    struct stat sb;
    struct beside b;
    if (stat(operand, &sb) == 0 || !read_reference(operand, &kind, &version)) {
        return charter_open(cli, operand, out, code);
    }
    memset(out, 0, sizeof *out);
    bool good = charter_beside(cli, network, &b, name);
    if (good) {
        enum status st = STATUS_OK;
        if (version == UINT64_MAX) {
            struct charter *c = NULL;
            char reason[CHARTER_REASON_CHARS];
            st = charter_store_load(b.txn, name, &c, reason);
            const struct charter_document *d =
                st == STATUS_OK ? charter_document(c, kind) : NULL;
            st = d == NULL && st == STATUS_OK ? STATUS_NOT_FOUND : st;
            version = d == NULL ? 0 : d->header.version;
            charter_free(c);
        }
        st = st == STATUS_OK
                 ? charter_store_file(b.txn, name, kind, version, &out->bytes, &out->count)
                 : st;
        good = st == STATUS_OK;
        if (!good) {
            *code = cli_error(cli, CLI_TROUBLE, "%s of %s in %s: %s", operand, name, cli->home,
                              st == STATUS_NOT_FOUND ? _("this version is not kept here")
                                                     : status_text(st));
        }
    }
    beside_close(&b);
    if (!good && *code == CLI_YES) {
        *code = CLI_TROUBLE; /* charter_the_network wrote the error */
    }
    return good && decode_opened(cli, operand, out, code);
}

/* ---- the root that signatures are checked against ------------------------------- */

bool
charter_judge_open(struct cli *cli, const char *root_path, const char *network,
                   struct charter_judge *out)
{
    int code;
    memset(out, 0, sizeof *out);
    if (root_path != NULL) {
        if (!charter_open(cli, root_path, &out->file, &code)) {
            return false;
        }
        if (out->file.doc.header.kind != CHARTER_ROOT ||
            strcmp(out->file.doc.header.network, network) != 0) {
            return cli_fail(cli, "%s is not a root of %s", root_path, network);
        }
        return true;
    }
    if (home_io_is_home(cli->home)) {
        (void)!beside_charter(cli, network, &out->home);
    }
    return true;
}

void
charter_judge_close(struct charter_judge *j)
{
    charter_opened_free(&j->file);
    charter_free(j->home);
    j->home = NULL;
}

/* The root document that the signatures of `d` are checked against, or NULL when there is
 * none. */
static const struct charter_document *
charter_judge_root(const struct charter_judge *j, const struct charter_document *d)
{
    bool is_root = d->header.kind == CHARTER_ROOT;
    if (j->file.bytes != NULL) {
        return &j->file.doc;
    }
    if (j->home == NULL) {
        return NULL;
    }
    if (is_root) {
        return charter_root_version(j->home, d->header.version - 1);
    }
    const struct charter_document *held = charter_document(j->home, d->header.kind);
    bool in_hand = held != NULL && hash_equal(&held->header.hash, &d->header.hash);
    return in_hand
               ? charter_root_version(j->home, charter_signed_under(j->home, d->header.kind))
               : charter_document(j->home, CHARTER_ROOT);
}

int
charter_show_one(struct cli *cli, const struct charter_document *d,
                 const struct charter_judge *judge)
{
    const struct charter_document *root = charter_judge_root(judge, d);
    enum status st = cli->json ? charter_show_json(cli->out, d, root, time(NULL))
                               : charter_show(cli->out, d, root, time(NULL));
    if (st == STATUS_OK && !cli->json) {
        st = charter_show_unassessed(cli->out, d, judge->home, time(NULL));
    }
    return st == STATUS_OK ? CLI_YES : cli_error(cli, CLI_TROUBLE, "%s", status_text(st));
}

/* ---- adopt ---------------------------------------------------------------- */

/* File names, allocated here. */
struct names {
    size_t count;
    char *at[FILES_MAX];
};

static bool
add_name(struct cli *cli, struct names *n, const char *folder, const char *name)
{
    size_t room = strlen(folder) + strlen(name) + 2;
    if (n->count == FILES_MAX) {
        return cli_fail(cli, "more than %d files: adopt them in parts, roots first", FILES_MAX);
    }
    char *path = xmalloc(room);
    snprintf(path, room, "%s%s%s", folder, folder[0] != 0 ? "/" : "", name);
    n->at[n->count++] = path;
    return true;
}

static bool
add_folder(struct cli *cli, struct names *n, const char *folder)
{
    DIR *dir = opendir(folder);
    struct dirent *entry;
    size_t before = n->count;
    bool good = dir != NULL;
    if (!good) {
        return cli_fail(cli, "%s: %s", folder, _(strerror(errno)));
    }
    while (good && (entry = readdir(dir)) != NULL) {
        size_t length = strlen(entry->d_name);
        if (length > 8 && entry->d_name[0] != '.' &&
            strcmp(entry->d_name + length - 8, ".charter") == 0) {
            good = add_name(cli, n, folder, entry->d_name);
        }
    }
    closedir(dir);
    if (good && n->count == before) {
        return cli_fail(cli, "%s: no file *.charter in this folder", folder);
    }
    qsort(n->at + before, n->count - before, sizeof n->at[0], text_order);
    return good;
}

static void
show_adopted(struct cli *cli, const json_t *o, void *ctx)
{
    const char *result = json_text(o, "result"), *kind = json_text(o, "kind");
    bool adopted = strcmp(result, "adopted") == 0, *quality = ctx;
    const char *reason = json_text(o, "reason");
    if (strcmp(result, "refused") == 0) {
        cli_error(cli, CLI_NO, "refused: %s", reason);
    } else if (!adopted && reason[0] != '\0') {
        fprintf(cli->out, "%s\n", reason); /* for example "... is adopted already" */
    } else {
        cli_print(cli, adopted ? N_("%s %lld of %s: adopted") : N_("%s %lld of %s: in hand"),
                  kind, json_number(o, "version"), json_text(o, "network"));
        fprintf(cli->out, "%s%s\n", reason[0] == '\0' ? "" : ": ", reason);
    }
    *quality = *quality || (adopted && strcmp(kind, "quality") == 0);
}

/* Releases `args`. */
static int
adopt_files(struct cli *cli, const struct names *names, json_t *args)
{
    struct charter_opened *opened = xcalloc(names->count, sizeof *opened);
    struct view *blobs = xcalloc(names->count, sizeof *blobs);
    json_t *files = json_array();
    int code = CLI_YES;
    for (size_t i = 0; code == CLI_YES && i < names->count; i++) {
        if (!charter_open(cli, names->at[i], &opened[i], &code)) {
            break;
        }
        blobs[i] = (struct view){opened[i].bytes, opened[i].count};
        json_array_append_new(files, json_string(names->at[i]));
        if (strcmp(opened[i].doc.header.network, opened[0].doc.header.network) != 0) {
            code = cli_error(cli, CLI_TROUBLE,
                             "%s is of another network than %s: adopt one network at a time",
                             names->at[i], names->at[0]);
        }
    }
    json_object_set_new(args, "files", files);
    if (code == CLI_YES && !charter_check_founding(cli, opened, names->count)) {
        code = CLI_TROUBLE;
    }
    if (code == CLI_YES) {
        bool quality = false, dry_run = json_flag(args, "dry_run");
        code = call_run_files(cli, "charter-adopt", json_incref(args), blobs, names->count,
                              show_adopted, &quality);
        if (quality && !dry_run) {
            charter_impact_after(cli, opened[0].doc.header.network);
        }
    }
    json_decref(args);
    for (size_t i = 0; i < names->count; i++) {
        charter_opened_free(&opened[i]);
    }
    free(opened);
    free(blobs);
    return code;
}

int
cmd_charter_adopt(struct cli *cli, int argc, char **argv)
{
    const char *root;
    bool dry_run, announced;
    const struct cli_option options[] = {{"--dry-run", .flag = &dry_run},
                                         {"--announced", .flag = &announced},
                                         {"--root", .value = &root},
                                         {0}};
    struct names names = {0};
    struct stat sb;
    int code = CLI_YES;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc < 2) {
        return cli_error(cli, CLI_TROUBLE, "name 1 to %d files, or a folder of them",
                         FILES_MAX);
    }
    for (int i = 1; code == CLI_YES && i < argc; i++) {
        bool folder = stat(argv[i], &sb) == 0 && S_ISDIR(sb.st_mode);
        bool good =
            folder ? add_folder(cli, &names, argv[i]) : add_name(cli, &names, "", argv[i]);
        code = good ? CLI_YES : CLI_TROUBLE;
    }
    if (code == CLI_YES) {
        code = adopt_files(cli, &names,
                           json_pack("{s:b,s:b,s:s*}", "dry_run", dry_run, "announced",
                                     announced, "root", root));
    }
    while (names.count > 0) {
        free(names.at[--names.count]);
    }
    return code;
}

/* ---- merge ------------------------------------------------------------------ */

static int
merge_opened(struct cli *cli, const struct charter_opened *opened, char **names, size_t count,
             const char *root_path, const char *out)
{
    const struct charter_document *list[FILES_MAX];
    struct charter_opened joined = {0};
    struct charter_judge judge;
    char reason[CHARTER_REASON_CHARS];
    size_t added = 0, bad = 0;
    int code = CLI_YES;
    for (size_t i = 0; i < count; i++) {
        list[i] = &opened[i].doc;
    }
    if (!charter_judge_open(cli, root_path, list[0]->header.network, &judge)) {
        charter_judge_close(&judge);
        return CLI_TROUBLE;
    }
    enum status st = charter_join(charter_judge_root(&judge, list[0]), list, count,
                                  &joined.bytes, &joined.count, &added, &bad, reason);
    if (st != STATUS_OK) {
        code = cli_error(
            cli, st == STATUS_REFUSED || st == STATUS_BAD_SIGNATURE ? CLI_NO : CLI_TROUBLE,
            "%s: %s; nothing was written", names[bad], reason);
    } else if (decode_opened(cli, out, &joined, &code)) {
        code = write_or_say(cli, out, (struct view){joined.bytes, joined.count}, 0644, true);
        code = code == CLI_YES ? charter_show_one(cli, &joined.doc, &judge) : code;
    }
    if (code == CLI_YES && !cli->json) {
        fprintf(cli->out, _("%s written: %zu signature%s came from the other files\n"), out,
                added, added == 1 ? "" : "s");
    }
    charter_opened_free(&joined);
    charter_judge_close(&judge);
    return code;
}

int
cmd_charter_merge(struct cli *cli, int argc, char **argv)
{
    const char *out, *root;
    const struct cli_option options[] = {
        {"-o", .value = &out}, {"--root", .value = &root}, {0}};
    int code = CLI_YES;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc < 2 || argc - 1 > FILES_MAX || out == NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "usage: huren charter merge FILE... -o FILE [--root FILE]");
    }
    size_t count = (size_t)argc - 1, open = 0;
    struct charter_opened *opened = xcalloc(count, sizeof *opened);
    while (open < count && charter_open(cli, argv[open + 1], &opened[open], &code)) {
        open++;
    }
    if (open == count) {
        code = merge_opened(cli, opened, argv + 1, count, root, out);
    }
    while (open > 0) {
        charter_opened_free(&opened[--open]);
    }
    free(opened);
    return code;
}

/* ---- show ------------------------------------------------------------------- */

/* Name the documents that wait for their day (charter/later.h). */
static void
show_later(struct cli *cli, struct store_txn *txn, const struct charter *c)
{
    const char *network = charter_network(c);
    struct charter_later at = {0};
    while (charter_later_next(txn, network, &at) == STATUS_OK) {
        char when[CHARTER_TIME_CHARS];
        if (charter_later_is_overtaken(txn, c, &at)) {
            continue;
        }
        charter_time_text(at.valid_from_s, when);
        cli_print(cli, "%s %" PRIu64 " of %s waits, and comes into force at %s\n",
                  charter_kind_text(at.kind), at.version, network, when);
    }
}

/* Show all documents in force of one network; *shown is set when there are any. */
static int
show_network(struct cli *cli, struct store_txn *txn, const char *network, bool *shown)
{
    struct charter_judge judge = {0};
    char reason[CHARTER_REASON_CHARS];
    enum status st = charter_store_load(txn, network, &judge.home, reason);
    if (st == STATUS_NOT_FOUND) {
        return CLI_YES;
    }
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "charter of %s: %s%s%s", network, status_text(st),
                         reason[0] != 0 ? ": " : "", reason);
    }
    int code = CLI_YES;
    for (unsigned k = 0; code == CLI_YES && k < CHARTER_KIND_COUNT; k++) {
        const struct charter_document *d = charter_document(judge.home, (enum charter_kind)k);
        if (d != NULL) {
            code = charter_show_one(cli, d, &judge);
        } else if (!cli->json) {
            fprintf(cli->out, _("%s of %s: none adopted\n"),
                    charter_kind_text((enum charter_kind)k), network);
        }
        if (!cli->json) {
            fputc('\n', cli->out);
        }
    }
    if (!cli->json) {
        show_later(cli, txn, judge.home);
    }
    if (!cli->json && time(NULL) < charter_newest_issued_s(judge.home)) {
        fprintf(cli->out,
                _("CLOCK WRONG: this clock is earlier than the date of an adopted document\n"));
    }
    charter_judge_close(&judge);
    *shown = true;
    return code;
}

static int
show_home(struct cli *cli, const char *network)
{
    struct beside b;
    char name[NETWORK_CHARS_MAX + 1] = "";
    struct view next;
    bool shown = false;
    int code = CLI_YES;
    enum status st = beside_open(cli, &b);
    if (st != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "store of %s: %s", cli->home, status_text(st));
    }
    if (network != NULL) {
        code = show_network(cli, b.txn, network, &shown);
    }
    while (network == NULL && code == CLI_YES &&
           (st = store_charter_next_network(b.txn, text_view(name), &next)) == STATUS_OK &&
           next.count <= NETWORK_CHARS_MAX) {
        memcpy(name, next.bytes, next.count);
        name[next.count] = 0;
        code = show_network(cli, b.txn, name, &shown);
    }
    beside_close(&b);
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        code = cli_error(cli, CLI_TROUBLE, "store of %s: %s", cli->home, status_text(st));
    }
    if (code == CLI_YES && !shown) {
        code = cli_error(cli, CLI_NO,
                         "no charter was adopted in %s%s%s; join a network with huren join, or "
                         "found one with huren network create",
                         cli->home, network != NULL ? _(" for ") : "",
                         network != NULL ? network : "");
    }
    return code;
}

int
cmd_charter_show(struct cli *cli, int argc, char **argv)
{
    const char *network, *root;
    const struct cli_option options[] = {
        {"--network", .value = &network}, {"--root", .value = &root}, {0}};
    int code = CLI_YES;
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc == 1) {
        return show_home(cli, network);
    }
    for (int i = 1; code == CLI_YES && i < argc; i++) {
        struct charter_opened o;
        struct charter_judge judge;
        if (charter_open_any(cli, argv[i], network, &o, &code)) {
            code = charter_judge_open(cli, root, o.doc.header.network, &judge)
                       ? charter_show_one(cli, &o.doc, &judge)
                       : CLI_TROUBLE;
            charter_judge_close(&judge);
            charter_opened_free(&o);
        }
    }
    return code;
}

/* ---- diff ------------------------------------------------------------------- */

int
cmd_charter_diff(struct cli *cli, int argc, char **argv)
{
    const char *network;
    const struct cli_option options[] = {{"--network", .value = &network}, {0}};
    struct charter_opened a, b;
    char reason[CHARTER_REASON_CHARS];
    int code = CLI_YES;
    if (!cli_operands(
            cli, options, &argc, argv, 2, 2,
            "name two documents: files, or KIND:VERSION of the data directory, as members:3")) {
        return CLI_TROUBLE;
    }
    if (!charter_open_any(cli, argv[1], network, &a, &code)) {
        return code;
    }
    if (!charter_open_any(cli, argv[2], network, &b, &code)) {
        charter_opened_free(&a);
        return code;
    }
    json_t *diff = NULL;
    enum status st = charter_diff(&a.doc, &b.doc, &diff, reason);
    if (st != STATUS_OK) {
        code = cli_error(cli, CLI_TROUBLE, "%s", reason[0] != 0 ? reason : status_text(st));
    } else if (cli->json) {
        cli_answer(cli, diff);
    } else {
        charter_diff_text(cli->out, diff);
    }
    json_decref(diff);
    charter_opened_free(&a);
    charter_opened_free(&b);
    return code;
}

/* ---- export ----------------------------------------------------------------- */

/* Write all versions of one kind, newest first; *written counts them. */
static int
export_kind(struct cli *cli, struct beside *b, const char *network, enum charter_kind kind,
            const char *folder, size_t *written)
{
    struct store_charter_key key = {
        .network = text_view(network), .kind = charter_store_kind(kind), .version = UINT64_MAX};
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    struct view note;
    uint32_t rows;
    enum status st;
    while ((st = store_charter_newest(b->txn, &key, &note, &rows)) == STATUS_OK) {
        uint8_t *file = NULL;
        size_t count = 0;
        st = charter_store_file(b->txn, network, kind, key.version, &file, &count);
        if (st == STATUS_OK &&
            snprintf(path, sizeof path, "%s/%s-%s-%" PRIu64 ".charter", folder, network,
                     charter_kind_text(kind), key.version) >= (int)sizeof path) {
            st = STATUS_TOO_BIG;
        }
        snprintf(error, sizeof error, "%s %" PRIu64 ": %s", charter_kind_text(kind),
                 key.version, status_text(st));
        st = st == STATUS_OK ? file_write(path, (struct view){file, count}, 0644, true, error)
                             : st;
        free(file);
        if (st != STATUS_OK) {
            return cli_error(cli, CLI_TROUBLE, "%s", error);
        }
        if (cli->json) {
            json_t *o = json_pack("{s:s,s:s,s:I,s:s}", "network", network, "kind",
                                  charter_kind_text(kind), "version", (json_int_t)key.version,
                                  "file", path);
            cli_answer_new(cli, o);
        } else {
            fprintf(cli->out, "%s\n", path);
        }
        ++*written;
        if (key.version-- == 1) {
            break;
        }
    }
    return st == STATUS_OK || st == STATUS_NOT_FOUND
               ? CLI_YES
               : cli_error(cli, CLI_TROUBLE, "store of %s: %s", cli->home, status_text(st));
}

int
cmd_charter_export(struct cli *cli, int argc, char **argv)
{
    const char *given;
    const struct cli_option options[] = {{"--network", .value = &given}, {0}};
    char network[NETWORK_CHARS_MAX + 1];
    struct beside b;
    size_t written = 0;
    int code = CLI_YES;
    if (!cli_operands(cli, options, &argc, argv, 1, 1, "name the folder to write to")) {
        return CLI_TROUBLE;
    }
    if (mkdir(argv[1], 0755) != 0 && errno != EEXIST) {
        return cli_error(cli, CLI_TROUBLE, "%s: %s", argv[1], _(strerror(errno)));
    }
    if (!charter_beside(cli, given, &b, network)) {
        return CLI_TROUBLE;
    }
    for (unsigned k = 0; code == CLI_YES && k < CHARTER_KIND_COUNT; k++) {
        code = export_kind(cli, &b, network, (enum charter_kind)k, argv[1], &written);
    }
    beside_close(&b);
    if (code == CLI_YES && written == 0) {
        code = cli_error(cli, CLI_TROUBLE, "no charter of %s was adopted in %s", network,
                         cli->home);
    }
    return code;
}
