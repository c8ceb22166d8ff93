/* huren policy simulate: repeat recorded decisions under a draft of the rules; huren policy
 * adopt. */
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/origin.h"
#include "crypto/tlog/tile.h"
#include "node/core/home/file_io.h"
#include "node/core/home/file_label.h"
#include "node/core/net/call.h"
#include "node/oversight/audit/held.h"
#include "node/oversight/audit/simulate.h"
#include "node/oversight/audit/sources_io.h"
#include "node/oversight/authority/cli/policy/policy.h"
#include "node/results/rules/cli/packs.h"
#include "node/results/rules/pack/file.h"
#include "node/results/rules/pack/folder_io.h"
#include "node/results/rules/pack/vectors.h"
#include "proto/json/json_read.h"
#include "proto/memory.h"
#include "proto/page.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/misses.h"

enum {
    ERROR_CHARS = 1024,
    OPERANDS_MAX = 64,
    VKEYS_MAX = 16,
    FILES_MAX = 16,
    PATH_CHARS = 4096,
    BUNDLE_BYTES_MAX = TILE_HASHES * (ENTRY_BYTES_MAX + 2),
    PACK_FILE_BYTES_MAX = 3 * HR_PACK_TEXT_BYTES_MAX
};

/* ---- the draft ----------------------------------------------------------------- */

struct draft_pack {
    struct policy_folder folder;
    uint8_t *file;
    void *memory;
    const struct hr_pack *pack;
};

static void
draft_free(struct draft_pack *d)
{
    policy_folder_free(&d->folder);
    free(d->memory);
    free(d->file);
}

/* Load a built pack.  Its id and version may be those of a pack in this program, because it
 * is a draft. */
static enum status
load_file(struct draft_pack *d, const char *path, const struct hr_catalog *catalog, char *error)
{
    struct pack_file file;
    struct hr_load_error bad = {0, ""};
    size_t size = 0;
    size_t vectors = 0;
    enum status st = file_read(path, PACK_FILE_BYTES_MAX, &d->file, &size, error);
    if (st != STATUS_OK) {
        return st;
    }
    st = pack_file_decode((struct view){d->file, size}, &file);
    if (st == STATUS_OK && file.annex) {
        snprintf(error, ERROR_CHARS, _("%s: an annex has no rules; name a pack"), path);
        return STATUS_UNSUPPORTED;
    }
    if (st != STATUS_OK) {
        snprintf(error, ERROR_CHARS, "%.900s: %s", path, status_text(st));
        return st;
    }
    const char *text = (const char *)file.rules.bytes;
    size_t bytes = hr_pack_memory_bytes(text, file.rules.count);
    d->memory = xmalloc(bytes);
    d->pack = hr_pack_load(text, file.rules.count, d->memory, bytes, &bad);
    if (d->pack == NULL) {
        snprintf(error, ERROR_CHARS, _("%s: line %zu of its rules: %s"), path, bad.line,
                 bad.reason);
        return STATUS_MALFORMED;
    }
    return pack_vectors_run(d->pack, catalog, file.vectors, path, &vectors, error, ERROR_CHARS);
}

static enum status
load_draft(struct draft_pack *d, const char *path, const struct policy_set *set, char *error)
{
    const struct hr_catalog *catalog = policy_set_catalog(set);
    struct stat info;
    size_t vectors = 0;
    if (stat(path, &info) != 0) {
        size_t at = errno == ENOENT ? policy_set_find(set, path, strlen(path)) : SIZE_MAX;
        if (at != SIZE_MAX) { /* `path` is not a file but the id of a loaded pack */
            d->pack = policy_set_pack(set, at);
            return STATUS_OK;
        }
        snprintf(error, ERROR_CHARS, "%s: %s", path, _(strerror(errno)));
        return STATUS_NOT_FOUND;
    }
    if (!S_ISDIR(info.st_mode)) {
        return load_file(d, path, catalog, error);
    }
    enum status st = policy_folder_read(path, &d->folder, error, ERROR_CHARS);
    if (st == STATUS_OK) {
        st = policy_folder_build(&d->folder, catalog, &vectors, error, ERROR_CHARS);
        d->pack = d->folder.built.pack;
    }
    return st;
}

/* ---- logs ------------------------------------------------------------------------ */

struct simulate_run {
    struct cli *cli;
    struct simulate *simulate;
    const char *network;
    size_t key_count;
    struct note_key keys[VKEYS_MAX];
    json_t *logs;
    /* The log that is being read: */
    const char *name;
    uint8_t *checkpoint;
    size_t checkpoint_bytes;
    char error[ERROR_CHARS];
};

/* Check that the entries that were read hash to the checkpoint. */
static enum status
check_log(struct simulate_run *run)
{
    struct note note;
    struct checkpoint head;
    struct origin origin;
    struct hash root;
    struct note_verified verified;
    char *error = run->error;
    enum status st = note_parse((struct view){run->checkpoint, run->checkpoint_bytes}, &note);
    st = st == STATUS_OK ? checkpoint_parse(note.text, &head) : st;
    if (st != STATUS_OK) {
        snprintf(error, ERROR_CHARS, _("%s: checkpoint: %s"), run->name, status_text(st));
        return st;
    }
    if (origin_parse(head.origin, &origin) != STATUS_OK || origin.log != ORIGIN_EXCH) {
        snprintf(error, ERROR_CHARS, _("%s: not an exchange log: decisions stand in exch"),
                 run->name);
        return STATUS_UNSUPPORTED;
    }
    simulate_root(run->simulate, &root);
    if (simulate_size(run->simulate) != head.size || !hash_equal(&root, &head.root)) {
        snprintf(error, ERROR_CHARS,
                 _("%s: its entries do not hash to the root of its checkpoint: altered, cut or "
                   "mixed; nothing of it is used"),
                 run->name);
        return STATUS_BAD_PROOF;
    }
    if (run->key_count > 0 &&
        (st = note_verify(&note, run->keys, run->key_count, 0, &verified)) != STATUS_OK) {
        snprintf(error, ERROR_CHARS, _("%s: checkpoint: %s"), run->name, status_text(st));
        return st;
    }
    json_array_append_new(
        run->logs,
        json_pack("{s:o,s:I,s:b}", "origin",
                  json_stringn((const char *)head.origin.bytes, head.origin.count), "size",
                  (json_int_t)head.size, "signature_checked", run->key_count > 0));
    return STATUS_OK;
}

static enum status
read_folder(struct simulate_run *run)
{
    char path[PATH_CHARS];
    struct checkpoint head;
    snprintf(path, sizeof path, "%.4000s/checkpoint", run->name);
    enum status st =
        file_read(path, NOTE_BYTES_MAX, &run->checkpoint, &run->checkpoint_bytes, run->error);
    if (st != STATUS_OK) {
        return st;
    }
    if (checkpoint_peek((struct view){run->checkpoint, run->checkpoint_bytes}, &head) !=
        STATUS_OK) {
        return STATUS_OK; /* check_log reports the error */
    }
    for (uint64_t at = 0; st == STATUS_OK && at < head.size; at += TILE_HASHES) {
        unsigned width = tile_width(0, at / TILE_HASHES, head.size);
        char bundle[TILE_PATH_BYTES_MAX];
        uint8_t *bytes = NULL;
        size_t count = 0;
        tile_entries_path(at / TILE_HASHES, width, bundle);
        snprintf(path, sizeof path, "%.4000s/%s", run->name, bundle);
        st = file_read(path, BUNDLE_BYTES_MAX, &bytes, &count, run->error);
        if (st == STATUS_OK) {
            st = simulate_bundle(run->simulate, (struct view){bytes, count}, width);
        }
        if (st != STATUS_OK && run->error[0] == '\0') {
            snprintf(run->error, ERROR_CHARS, "%.900s: %s", path, status_text(st));
        }
        free(bytes);
    }
    return st;
}

static void
keep_checkpoint(void *ctx, const char *name, struct view bytes)
{
    struct simulate_run *run = ctx;
    (void)name;
    held_copy(bytes, &run->checkpoint, &run->checkpoint_bytes);
}

/* Read the entries that a checkpoint covers from the store, beside the daemon. */
static enum status
read_stored(struct simulate_run *run, const struct checkpoint *head)
{
    struct store *store;
    struct held held = {0};
    TRY(sources_home(run->cli->home, &store));
    enum status st = store == NULL ? STATUS_NOT_FOUND : held_open(store, head->origin, &held);
    for (uint64_t i = 0; st == STATUS_OK && i * TILE_HASHES < head->size; i++) {
        const unsigned width = tile_width(0, i, head->size);
        char name[TILE_PATH_BYTES_MAX];
        uint8_t *bytes;
        size_t count = 0;
        tile_entries_path(i, width, name);
        st = held_read(&held, name, BUNDLE_BYTES_MAX, &bytes, &count);
        THEN(st, simulate_bundle(run->simulate, (struct view){bytes, count}, width));
        free(bytes);
    }

    held_close(&held);
    store_close(store);
    return st;
}

/* Read the exchange log of the home, up to its newest checkpoint. */
static enum status
read_home(struct simulate_run *run)
{
    json_auto_t *args = json_pack("{s:s,s:s,s:s*}", "what", "checkpoint", "log", "exch",
                                  "network", run->network);
    struct call_sink sink = {.ctx = run, .blob = keep_checkpoint};
    const int code =
        call_run_sink(run->cli, &(struct call){.command = "log", .args = args}, &sink);

    struct checkpoint head;
    enum status st = code != CLI_YES || run->checkpoint == NULL ? STATUS_NOT_FOUND : STATUS_OK;
    THEN(st, checkpoint_peek((struct view){run->checkpoint, run->checkpoint_bytes}, &head));
    THEN(st, head.size == 0 ? STATUS_OK : read_stored(run, &head));
    if (st != STATUS_OK) {
        char missed[STORE_MISS_CHARS];
        snprintf(run->error, ERROR_CHARS, _("the exchange log of %s: %s"), run->cli->home,
                 store_miss_text(missed) ? missed : status_text(st));
    }
    return st;
}

static enum status
read_log(struct simulate_run *run, const char *name)
{
    run->name = name;
    run->error[0] = '\0';
    simulate_next_log(run->simulate);
    enum status st = strcmp(name, "home") == 0 ? read_home(run) : read_folder(run);
    st = st == STATUS_OK ? check_log(run) : st;
    free(run->checkpoint);
    run->checkpoint = NULL;
    return st;
}

/* ---- the answer -------------------------------------------------------------------- */

/* Count the changed decisions of each item or each hospital. */
static json_t *
tally(const struct simulate_row *rows, size_t count, bool hospital)
{
    json_t *o = json_object();
    for (size_t i = 0; i < count; i++) {
        const char *name = hospital ? rows[i].hospital : rows[i].item;
        json_int_t sum = json_number(o, name);
        json_object_set_new(o, name, json_integer(sum + (json_int_t)rows[i].count));
    }
    return o;
}

static json_t *
row_json(const struct simulate_row *r)
{
    return json_pack("{s:s,s:s,s:s,s:s,s:s,s:s,s:I}", "item", r->item, "hospital", r->hospital,
                     "pack", r->pack, "before", hr_verdict_name(r->before), "after",
                     hr_verdict_name(r->after), "reason", r->why, "decisions",
                     (json_int_t)r->count);
}

static json_t *
answer_json(struct simulate_run *run, const struct hr_pack *draft,
            const struct simulate_totals *t)
{
    size_t count;
    const struct simulate_row *rows = simulate_rows(run->simulate, &count);
    struct hr_text id = hr_pack_id(draft);
    struct hr_text version = hr_pack_version(draft);
    json_t *flips = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(flips, row_json(&rows[i]));
    }
    return json_pack("{s:{s:o,s:o},s:O,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:I,s:o,s:o,s:o}",
                     "draft", "pack", json_stringn(id.bytes, id.size), "version",
                     json_stringn(version.bytes, version.size), "logs", run->logs, "entries",
                     (json_int_t)t->entries, "replayed", (json_int_t)t->replayed, "flipped",
                     (json_int_t)t->flipped, "only_at_best", (json_int_t)t->best_only,
                     "without_input", (json_int_t)t->without, "other_packs",
                     (json_int_t)t->other_packs, "unreadable", (json_int_t)t->unreadable,
                     "recorded_otherwise", (json_int_t)t->unlike, "not_listed",
                     (json_int_t)t->uncounted, "by_item", tally(rows, count, false),
                     "by_hospital", tally(rows, count, true), "flips", flips);
}

/* ---- the answer for people ----------------------------------------------------------- */

/* "钾 (LAB.K)" */
static void
put_item(struct page *p, const struct hr_catalog *catalog, const char *code)
{
    const struct hr_item *item =
        hr_catalog_by_code(catalog, (struct hr_text){code, strlen(code)});
    if (item == NULL) {
        page_put(p, "%s", code);
        return;
    }
    struct hr_text name = words_english() ? item->name_en : item->name_zh;
    page_put(p, "%.*s (%s)", (int)name.size, name.bytes, code);
}

static void
put_tally(struct page *p, const struct hr_catalog *catalog, const char *title, json_t *sums)
{
    const char *name;
    json_t *sum;
    page_put(p, "%s\n", title);
    json_object_foreach(sums, name, sum)
    {
        page_put(p, "%8" JSON_INTEGER_FORMAT "  ", json_integer_value(sum));
        if (catalog != NULL) {
            put_item(p, catalog, name);
        } else {
            page_put(p, "%s", name);
        }
        page_put(p, "\n");
    }
    json_decref(sums);
}

static void
put_logs(struct page *p, const json_t *logs)
{
    for (size_t i = 0; i < json_array_size(logs); i++) {
        const json_t *l = json_array_get(logs, i);
        bool checked = json_flag(l, "signature_checked");
        page_put(p, _("%s: %lld entries, whole; %s\n"),
                 json_string_value(json_object_get(l, "origin")), json_number(l, "size"),
                 checked ? _("signature checked") : _("signature not checked"));
    }
}

static void
put_totals(struct page *p, const struct simulate_totals *t, const struct hr_pack *draft)
{
    struct hr_text title = hr_pack_title(draft, words_english()), id = hr_pack_id(draft);
    struct hr_text version = hr_pack_version(draft);
    page_put(p, _("draft: %.*s (%.*s version %.*s)\n"), (int)title.size, title.bytes,
             (int)id.size, id.bytes, (int)version.size, version.bytes);
    const struct {
        uint64_t count;
        bool always;
        const char *words;
    } lines[] = {
        {t->replayed, true, N_("decisions were made again under the draft")},
        {t->flipped, true, N_("of them have another verdict")},
        {t->best_only, false,
         N_("keep their verdict, but would have another one if all that is unknown turns "
            "out well")},
        {t->without, false, N_("had no input: nothing was held, or no pack was in force")},
        {t->other_packs, false, N_("were made under another pack and left out")},
        {t->unreadable, false, N_("could not be read")},
        {t->unlike, false, N_("are recorded otherwise than their pack says here")},
        {t->uncounted, false,
         N_("changed decisions are of further kinds that are not listed")}};
    for (size_t i = 0; i < sizeof lines / sizeof *lines; i++) {
        if (lines[i].always || lines[i].count > 0) {
            page_put(p, "%8" PRIu64 " %s\n", lines[i].count, _(lines[i].words));
        }
    }
}

/* Say what changes for one item of one hospital, and why. */
static void
put_row(struct page *p, const struct hr_catalog *catalog, const struct simulate_row *r)
{
    page_put(p, "%8" PRIu64 "  ", r->count);
    put_item(p, catalog, r->item);
    page_put(p, _(", issued by %s, decided under %s\n"), r->hospital, r->pack);
    page_put(p, _("          was: %s; under the draft: %s\n"),
             hr_verdict_title(r->before, words_english()),
             hr_verdict_title(r->after, words_english()));
    page_put(p, _("          why: %s\n"), r->words[words_english()]);
}

/* Write the answer as a page for people; the caller frees it. */
static char *
make_page(struct simulate_run *run, const struct hr_pack *draft,
          const struct hr_catalog *catalog, const struct simulate_totals *t)
{
    struct page p = {0};
    size_t count;
    const struct simulate_row *rows = simulate_rows(run->simulate, &count);
    put_logs(&p, run->logs);
    put_totals(&p, t, draft);
    if (count > 0) {
        put_tally(&p, catalog, _("changed decisions by item:"), tally(rows, count, false));
        put_tally(&p, NULL, _("by hospital that issued the result:"), tally(rows, count, true));
        page_put(&p, "%s\n", _("one by one:"));
    }
    for (size_t i = 0; i < count; i++) {
        put_row(&p, catalog, &rows[i]);
    }
    return page_take(&p);
}

static int
answer(struct simulate_run *run, const struct hr_pack *draft, const struct hr_catalog *catalog)
{
    struct simulate_totals t;
    char *text = NULL;
    simulate_totals(run->simulate, &t);
    if (run->cli->json) {
        json_t *o = answer_json(run, draft, &t);
        text = o == NULL ? NULL : json_dumps(o, JSON_COMPACT);
        json_decref(o);
    } else {
        text = make_page(run, draft, catalog, &t);
    }
    if (text == NULL) {
        return cli_error(run->cli, CLI_TROUBLE, "%s", status_text(STATUS_NO_MEMORY));
    }
    fprintf(run->cli->out, "%s%s", text, run->cli->json ? "\n" : "");
    free(text);
    return t.flipped > 0 ? CLI_NO : CLI_YES;
}

static int
simulate_logs(struct simulate_run *run, const char *pack, const char *was,
              const char *const *logs, size_t log_count)
{
    struct policy_set *set = NULL;
    struct draft_pack draft = {0};
    if (!policy_home_load(run->cli, &set)) {
        return CLI_TROUBLE;
    }
    enum status st = load_draft(&draft, pack, set, run->error);
    if (st == STATUS_OK) {
        run->simulate = simulate_open(draft.pack, set, was);
    }
    run->logs = json_array();
    for (size_t i = 0; st == STATUS_OK && i < log_count; i++) {
        st = read_log(run, logs[i]);
    }
    int code = st == STATUS_OK
                   ? answer(run, draft.pack, policy_set_catalog(set))
                   : cli_error(run->cli, CLI_TROUBLE, "%s",
                               run->error[0] != '\0' ? run->error : status_text(st));
    json_decref(run->logs);
    simulate_close(run->simulate);
    draft_free(&draft);
    policy_set_free(set);
    return code;
}

int
cmd_policy_simulate(struct cli *cli, int argc, char **argv)
{
    const char *pack, *was;
    struct cli_values logs, vkeys;
    struct simulate_run run = {.cli = cli};
    const struct cli_option options[] = {{"--pack", .value = &pack},
                                         {"--log", .values = &logs, .most = OPERANDS_MAX - 1},
                                         {"--was", .value = &was},
                                         {"--vkey", .values = &vkeys, .most = VKEYS_MAX},
                                         {"--network", .value = &run.network},
                                         {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (pack == NULL || logs.count == 0 || (size_t)argc > OPERANDS_MAX) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected --pack DRAFT and --log EXCH; huren policy simulate --help");
    }
    for (int i = 1; i < argc && logs.count < OPERANDS_MAX; i++) {
        logs.at[logs.count++] = argv[i]; /* --log A B names two logs */
    }
    for (; run.key_count < vkeys.count; run.key_count++) {
        const char *text = vkeys.at[run.key_count];
        if (note_key_parse(text_view(text), &run.keys[run.key_count]) != STATUS_OK) {
            return cli_error(cli, CLI_TROUBLE, "--vkey %s is not a verifier key", text);
        }
    }
    return simulate_logs(&run, pack, was, logs.at, logs.count);
}

/* ---- adopt -------------------------------------------------------------------------- */

static void
show_adopted(struct cli *cli, const json_t *o, void *ctx)
{
    (void)ctx;
    if (strcmp(json_text(o, "result"), "refused") == 0) {
        cli_error(cli, CLI_NO,
                  json_flag(o, "kept") ? N_("refused: %s; kept as evidence, not used")
                                       : N_("refused: %s"),
                  json_text(o, "reason"));
        return;
    }
    cli_print(cli,
              json_flag(o, "annex") ? N_("annex of %s version %lld: in this data directory; a "
                                         "policy document puts it into "
                                         "force by its address\n  %s\n")
                                    : N_("pack %s version %lld: in this data directory; a "
                                         "policy document puts it into force "
                                         "by its address\n  %s\n"),
              json_text(o, "pack"), json_number(o, "version"), json_text(o, "address"));
}

int
cmd_policy_adopt(struct cli *cli, int argc, char **argv)
{
    struct view blobs[FILES_MAX];
    uint8_t *bytes[FILES_MAX];
    size_t count = 0;
    int code = CLI_YES;
    char error[ERROR_CHARS] = "";
    if (!cli_options(cli, NULL, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (argc < 2 || argc - 1 > FILES_MAX) {
        return cli_error(cli, CLI_TROUBLE, "name 1 to %d pack files", FILES_MAX);
    }
    json_t *files = json_array();
    for (int i = 1; i < argc && code == CLI_YES; i++) {
        size_t size = 0;
        if (file_read(argv[i], PACK_FILE_BYTES_MAX, &bytes[count], &size, error) != STATUS_OK) {
            code = cli_error(cli, CLI_TROUBLE, "%s", error);
            break;
        }
        blobs[count] = (struct view){bytes[count], size};
        count++;
        json_array_append_new(files, json_string(file_label(argv[i]).text));
    }
    if (code == CLI_YES) {
        code = call_run_files(cli, "pack-adopt", json_pack("{s:O}", "files", files), blobs,
                              count, show_adopted, NULL);
    }
    json_decref(files);
    while (count > 0) {
        free(bytes[--count]);
    }
    return code;
}
