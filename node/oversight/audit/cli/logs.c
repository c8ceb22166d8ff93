/* audit/cli/logs.c: huren audit verify, replay, reconcile and find, for exchange logs. */
#include "node/oversight/audit/cli/logs.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "node/core/home/home_io.h"
#include "node/oversight/audit/child_io.h"
#include "node/oversight/audit/cli/repeats.h"
#include "node/oversight/audit/cli/said.h"
#include "node/oversight/audit/cli/short_findings.h"
#include "node/oversight/audit/group.h"
#include "node/oversight/audit/ledger_io.h"
#include "node/oversight/audit/marks_io.h"
#include "proto/json/json_read.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/misses.h"

static bool
read_number(struct cli *cli, const char *name, const char *text, uint32_t most, unsigned *out)
{
    uint32_t n;
    if (text == NULL) {
        return true;
    }
    if (!text_to_u32(text_view(text), &n) || n > most) {
        return cli_fail(cli, "%s needs a number from 0 to %u", name, most);
    }
    *out = n;
    return true;
}

bool
audit_threads(struct cli *cli, const char *text, uint32_t *out)
{
    long processors = sysconf(_SC_NPROCESSORS_ONLN);
    *out = processors < 1 ? 1 : processors > 4 ? 4 : (uint32_t)processors;
    if (text != NULL && (!text_to_u32(text_view(text), out) || *out < 1 || *out > 16)) {
        return cli_fail(cli, "--threads needs a number from 1 to 16");
    }
    return true;
}

void
audit_name_command(const struct cli *cli, int argc, char **argv, struct hash *out)
{
    char folder[FILE_PATH_CHARS_MAX] = "";
    struct stat program = {0};
    (void)stat("/proc/self/exe", &program);
    const int64_t version[] = {(int64_t)program.st_ino, program.st_mtim.tv_sec,
                               program.st_mtim.tv_nsec,
                               words_english()}; /* findings are kept in words */
    (void)!getcwd(folder, sizeof folder);
    sha256_3((struct view){(const uint8_t *)version, sizeof version}, text_view(folder),
             text_view(cli->home), out);
    for (int i = 0; i < argc; i++) { /* with the zero at its end */
        sha256_2((struct view){out->bytes, sizeof out->bytes},
                 (struct view){(const uint8_t *)argv[i], strlen(argv[i]) + 1}, out);
    }
}

bool
audit_arguments(struct cli *cli, int *argc, char **argv, struct audit_arguments *out)
{
    const char *skew, *other, *own, *moment, *late, *least, *reordered, *backdated, *altered,
        *omitted, *open, *silent, *browsing, *threads;
    const struct cli_option options[] = {{"--vkey", .value = &out->vkey},
                                         {"--evidence", .value = &out->evidence},
                                         {"--all", .flag = &out->all},
                                         {"--skew", .value = &skew},
                                         {"--other", .value = &other},
                                         {"--own", .value = &own},
                                         {"--moment", .value = &moment},
                                         {"--late", .value = &late},
                                         {"--least", .value = &least},
                                         {"--reordered", .value = &reordered},
                                         {"--browsing", .value = &browsing},
                                         {"--backdated", .value = &backdated},
                                         {"--altered", .value = &altered},
                                         {"--omitted", .value = &omitted},
                                         {"--open", .value = &open},
                                         {"--silent", .value = &silent},
                                         {"--threads", .value = &threads},
                                         SHORT_OPTIONS(out->form),
                                         {0}};
    struct note_key key;
    unsigned skew_s = (unsigned)(trail_limits_default.skew_ms / 1000);
    *out = (struct audit_arguments){.limits = trail_limits_default};
    audit_name_command(cli, *argc, argv, &out->command);
    if (!cli_options(cli, options, argc, argv)) {
        return false;
    }
    if (out->vkey != NULL && note_key_parse(text_view(out->vkey), &key) != STATUS_OK) {
        return cli_fail(cli, "--vkey needs a key as huren log vkey prints it");
    }
    bool ok = audit_threads(cli, threads, &out->threads) &&
              read_number(cli, "--skew", skew, 86400, &skew_s) &&
              read_number(cli, "--other", other, 100, &out->limits.other) &&
              read_number(cli, "--own", own, 100, &out->limits.own) &&
              read_number(cli, "--moment", moment, 100, &out->limits.moment) &&
              read_number(cli, "--late", late, 100, &out->limits.late) &&
              read_number(cli, "--least", least, 1000000, &out->limits.least) &&
              read_number(cli, "--reordered", reordered, 100, &out->limits.reordered) &&
              read_number(cli, "--backdated", backdated, 100, &out->limits.backdated) &&
              read_number(cli, "--altered", altered, 100, &out->limits.altered) &&
              read_number(cli, "--omitted", omitted, 100, &out->limits.omitted) &&
              read_number(cli, "--open", open, 100, &out->limits.open) &&
              read_number(cli, "--silent", silent, 100, &out->limits.silent) &&
              read_number(cli, "--browsing", browsing, 1000000, &out->limits.browsing);
    out->limits.skew_ms = (int64_t)skew_s * 1000;
    return ok;
}

/* ---- findings ------------------------------------------------------------------------------
 */

struct told {
    struct cli *cli;
    unsigned by;
    bool all;
    bool reads_store;      /* An exported log may be out of date. */
    struct ledger *ledger; /* NULL: there is no home to keep one */
    uint64_t grades[3];    /* findings that were named */
    uint64_t quiet;        /* those that somebody has dealt with */
    json_t *repeats;       /* the findings whose evidence is wanted; NULL: none is */
    struct said said;
    int64_t now_s;
    bool is_short;
    struct short_findings table;
};

static void
print_place(struct cli *cli, const json_t *o)
{
    char log[ORIGIN_CHARS_MAX + 1];
    const json_t *entry = json_object_get(o, "entry");
    text_show(text_view(json_text(o, "log")), log, sizeof log);
    fputs(log, cli->out);
    if (entry != NULL) {
        cli_print(cli, ", entry %lld", (long long)json_integer_value(entry));
    }
}

static void
print_finding(struct told *t, json_t *f)
{
    struct cli *cli = t->cli;
    const json_t *other = json_object_get(f, "other");
    long long count = json_number(f, "count");
    char what[2 * TRAIL_WHAT_CHARS];
    const char *grade = json_text(f, "grade");
    if (cli->json) {
        cli_answer(cli, f);
        return;
    }
    text_show(text_view(json_text(f, "what")), what, sizeof what);
    fprintf(cli->out, "%s: ",
            strcmp(grade, "proof") == 0   ? _("proof")
            : strcmp(grade, "doubt") == 0 ? _("doubt")
                                          : _("could not tell"));
    if (json_object_get(f, "hospital") != NULL) {
        cli_print(cli, "%s in %s: %lld of %lld: ", json_text(f, "hospital"),
                  json_text(f, "month"), count, json_number(f, "base"));
    } else if (json_object_get(f, "log") != NULL) {
        print_place(cli, f);
        fputs(": ", cli->out);
    }
    fputs(what, cli->out);
    if (count > 1 && json_object_get(f, "hospital") == NULL) {
        cli_print(cli, " (%lld entries)", count);
    }
    if (other != NULL) {
        fputs(_("; compare "), cli->out);
        print_place(cli, other);
    }
    fprintf(cli->out, " [%s]\n", json_text(f, "id"));
}

/* Print with `print`, line by line, what the output does not have. */
static void
tell(struct told *t, void (*print)(struct told *t, json_t *o), json_t *o)
{
    FILE *out = t->cli->out, *bytes = t->cli->bytes;
    char *text = NULL;
    size_t count;
    FILE *memory = open_memstream(&text, &count);
    if (memory == NULL) {
        print(t, o);
        return;
    }
    t->cli->out = t->cli->bytes = memory; /* JSON is written to `bytes` */
    print(t, o);
    (void)fclose(memory);
    t->cli->out = out;
    t->cli->bytes = bytes;
    for (char *line = text, *end; line != NULL && (end = strchr(line, '\n')) != NULL;
         line = end + 1) {
        *end = '\0';
        if (!said_take(&t->said, line)) {
            fprintf(out, "%s\n", line);
        }
    }
    free(text);
    fflush(out); /* whole lines */
}

bool
audit_goes_on(struct cli *cli, const json_t *o)
{
    const json_t *goes_on = json_object_get(o, "goes_on");
    if (goes_on != NULL) {
        cli_error(cli, CLI_YES,
                  "this audit was interrupted and goes on: %lld of %lld logs were read before",
                  (long long)json_integer_value(goes_on), json_number(o, "of"));
    }
    return goes_on != NULL;
}

bool
audit_read(struct cli *cli, struct audit_work *work, json_t *(*run)(const struct audit_work *),
           struct audit_result *out)
{
    if (!audit_run(cli->progress, work, run, out)) {
        cli_error(cli, CLI_TROUBLE, "no process could be made: %s", _(strerror(errno)));
    }
    char miss[STORE_MISS_CHARS];
    if (store_miss_text(miss)) {
        return cli_fail(cli, "%s", miss);
    }
    if (out->counts == NULL) {
        cli_error(cli, CLI_TROUBLE,
                  "the logs could not be read to the end; huren audit verify checks this data "
                  "directory");
    }
    return out->counts != NULL;
}

bool
audit_says_none(struct cli *cli, const json_t *counts)
{
    bool none = home_io_is_home(cli->home) && json_number(counts, "hospitals") == 0;
    if (none) {
        cli_error(cli, CLI_TROUBLE,
                  "the data directory %s holds the exchange log of no hospital: members hand "
                  "them to who "
                  "has the role auditor; or name the folders of logs that were handed over",
                  cli->home);
    }
    return none;
}

/* The short form only counts doubts.  A proof, and whatever was not checked, keeps its line. */
static void
keep_for_short_form(struct told *t, json_t *f)
{
    if (!json_says(f, "grade", "unknown")) {
        short_findings_add(&t->table, t->cli, f);
    }
    if (!json_says(f, "grade", "doubt")) {
        struct cli held = {.out = short_form_stream(&t->table.details)};
        print_finding(&(struct told){.cli = &held}, f);
        (void)fclose(held.out);
    }
}

/* A finding arrived from the child. */
static void
take_finding(void *context, json_t *f)
{
    struct told *t = context;
    if (audit_goes_on(t->cli, f)) {
        json_decref(f);
        return;
    }
    const char *id = json_text(f, "id"), *grade = json_text(f, "grade");
    bool unknown = strcmp(grade, "unknown") == 0;
    const char *state = t->ledger == NULL ? NULL : ledger_state(t->ledger, id);
    if (t->repeats != NULL && finding_is_improper_repeat(f)) {
        json_array_append_new(t->repeats, json_deep_copy(f));
    }
    if (state != NULL && t->reads_store) {
        (void)!ledger_regroup(t->ledger, f); /* ledger_save reports a failure. */
    }
    if (state != NULL && strcmp(state, "new") != 0 && !t->all) {
        t->quiet++;
        json_decref(f);
        return;
    }
    t->grades[trail_grade_of(grade)]++;
    if (t->is_short) {
        keep_for_short_form(t, f);
    } else {
        tell(t, print_finding, f);
    }
    if (t->ledger != NULL && state == NULL && !unknown) {
        (void)!ledger_add(t->ledger, f, t->now_s); /* ledger_save reports a failure. */
    }
    json_decref(f);
}

/* ---- summaries ---- */

/* Print of one log whether it is sound, and how it relates to what the home knows. */
static void
print_log(struct cli *cli, const json_t *l)
{
    const json_t *others = json_object_get(l, "others");
    const char *log = json_text(l, "log");
    char path[FILE_PATH_CHARS_MAX]; /* a hospital may have named the folder */
    text_show(text_view(json_text(l, "path")), path, sizeof path);
    cli_print(cli, "%s: %s\n", path[0] != '\0' ? path : log,
              json_number(l, "damages") > 0    ? _("DAMAGED")
              : json_number(l, "unknowns") > 0 ? _("could not be checked to the end")
                                               : _("intact"));
    cli_print(cli, "  %s: %lld of %lld entries, %lld tiles, %lld cosignatures\n", log,
              json_number(l, "entries"), json_number(l, "size"), json_number(l, "tiles"),
              json_number(l, "cosignatures"));
    if (json_number(l, "home_size") > json_number(l, "size")) {
        cli_print(
            cli,
            "  it has grown since it was handed over: this data directory has %lld entries\n",
            json_number(l, "home_size"));
    }
    for (size_t i = 0; i < json_array_size(others); i++) {
        const json_t *o = json_array_get(others, i);
        cli_print(cli, "  its author also has the log %s with %lld entries: check it, too\n",
                  json_text(o, "log"), json_number(o, "size"));
    }
}

/* What the first release said of a folder; programs rely on it. */
static json_t *
log_json(const json_t *l)
{
    const bool complete = json_number(l, "unknowns") == 0,
               sound = json_number(l, "damages") == 0;
    json_t *o = json_pack("{s:O,s:b,s:b,s:O,s:i}", "path", json_object_get(l, "path"), "sound",
                          complete && sound, "complete", complete, "damages",
                          json_object_get(l, "damages"), "contradictions", 0);
    json_t *counts = json_copy((json_t *)(uintptr_t)l);
    json_object_set_new(counts, "contradictions", json_integer(0));
    json_object_set_new(o, "counts", counts);
    return o;
}

/* One object for each folder that was checked, and in the last one the summary. */
static void
print_json(struct told *t, json_t *counts)
{
    const json_t *logs = json_object_get(counts, "logs");
    json_t *last = json_object();
    for (size_t i = 0; t->by == TRAIL_VERIFY && i < json_array_size(logs); i++) {
        const json_t *l = json_array_get(logs, i);
        if (!json_is_string(json_object_get(l, "path"))) {
            continue; /* a log of the home */
        }
        if (json_object_size(last) > 0) {
            cli_answer(t->cli, last);
        }
        json_decref(last);
        last = log_json(l);
    }
    json_object_set(last, "summary", counts);
    cli_answer_new(t->cli, last);
}

static void
print_dealt_with(struct told *t)
{
    if (t->quiet > 0) {
        cli_print(t->cli, "%" PRIu64 " more were dealt with: huren audit ledger\n", t->quiet);
    }
}

static void
print_skipped(struct cli *cli, const json_t *counts)
{
    const json_t *codes = json_object_get(counts, "skipped");
    if (codes == NULL) {
        return;
    }

    cli_print(cli,
              "These exported logs are not enough to look for the following faults, so their "
              "checks were skipped wholly or in part:\n");
    for (size_t i = 0; i < json_array_size(codes); i++) {
        const char *code = json_string_value(json_array_get(codes, i));
        fprintf(cli->out, "  %-10s %s\n", code, trail_code_words(code));
    }
    cli_print(cli, "To run them all, name an auditor's data directory with --home, and write "
                   "exch in place of the exported logs.\n");
}

static void
print_summary(struct told *t, json_t *counts)
{
    struct cli *cli = t->cli;
    json_t *logs = json_object_get(counts, "logs");
    if (cli->json) {
        json_object_set_new(counts, "dealt_with", json_integer((json_int_t)t->quiet));
        print_json(t, counts);
        return;
    }
    for (size_t i = 0; t->by == TRAIL_VERIFY && i < json_array_size(logs); i++) {
        print_log(cli, json_array_get(logs, i));
    }
    print_skipped(cli, counts);
    cli_print(cli,
              "%zu logs with %lld entries read: %" PRIu64 " proofs, %" PRIu64
              " to be looked at, %" PRIu64 " could not be told\n",
              json_array_size(logs), json_number(counts, "entries"), t->grades[TRAIL_PROOF],
              t->grades[TRAIL_DOUBT], t->grades[TRAIL_UNKNOWN]);
    print_dealt_with(t);
}

/* Without it the next run names the findings again. */
static void
save_ledger(struct told *t)
{
    char error[FILE_ERROR_CHARS];
    bool told = fflush(t->cli->out) == 0 && !ferror(t->cli->out);
    if (told && t->ledger != NULL && ledger_save(t->ledger, error) != STATUS_OK) {
        cli_error(t->cli, CLI_TROUBLE, "the findings are not in the ledger: %s", error);
    }
    ledger_close(t->ledger);
}

int
audit_logs(struct cli *cli, unsigned by, const struct audit_arguments *a, int argc, char **argv)
{
    bool held = argc < 2 || (argc == 2 && strcmp(argv[1], "exch") == 0);
    struct told told = {
        .cli = cli, .by = by, .all = a->all, .reads_store = held, .now_s = (int64_t)time(NULL)};
    struct audit_logs logs = {.by = by,
                              .limits = a->limits,
                              .now_ms = told.now_s * 1000,
                              .count = held ? 0 : (size_t)argc - 1,
                              .names = argv + 1,
                              .evidence = a->evidence};
    struct audit_work work = {.home = cli->home,
                              .vkey = a->vkey,
                              .charter = a->charter,
                              .threads = a->threads,
                              .logs = &logs};
    struct audit_result result = {.found = take_finding, .context = &told};
    char error[FILE_ERROR_CHARS], note[FILE_PATH_CHARS_MAX];
    if (a->evidence != NULL && mkdir(a->evidence, 0700) != 0 && errno != EEXIST) {
        return cli_error(cli, CLI_TROUBLE, "the folder %s cannot be made: %s", a->evidence,
                         _(strerror(errno)));
    }
    if (!a->only_reads && home_io_is_home(cli->home) &&
        ledger_open(cli->home, &told.ledger, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    told.repeats = a->evidence == NULL ? NULL : json_array();
    told.is_short = by != TRAIL_VERIFY && short_form_is_wanted(cli, a->form);
    work.marks = a->only_reads ? NULL : marks_open(&a->command);
    if (work.marks != NULL) {
        marks_path(work.marks, "output", note);
        said_open(&told.said, fileno(cli->bytes), note);
    }
    bool whole = audit_read(cli, &work, audit_trail, &result);
    bool none = whole && held && audit_says_none(cli, result.counts);
    if (a->only_reads) { /* huren verify states its own limits. */
        (void)json_object_del(result.counts, "skipped");
    }
    if (told.is_short) {
        const bool has_skipped = json_object_get(result.counts, "skipped") != NULL;
        short_findings_print(&told.table, cli, result.counts,
                             whole && !none && told.grades[TRAIL_UNKNOWN] == 0 && !has_skipped);
        print_skipped(cli, result.counts);
        print_dealt_with(&told);
    } else if (whole) {
        (void)json_object_update(result.counts, a->remarks);
        tell(&told, print_summary, result.counts);
    }
    save_ledger(&told);
    marks_close(work.marks, whole);
    said_close(&told.said);
    if (whole && json_array_size(told.repeats) > 0) {
        whole = repeats_write(cli, told.repeats, json_object_get(result.counts, "logs"),
                              a->evidence) == CLI_YES;
        if (whole && told.is_short) {
            cli_print(cli,
                      "Wrote %zu files of evidence to %s. To check one: huren verify FILE\n",
                      json_array_size(told.repeats), a->evidence);
        }
    }
    json_decref(told.repeats);
    audit_result_free(&result);
    return told.grades[TRAIL_PROOF] + told.grades[TRAIL_DOUBT] > 0 ? CLI_NO
           : whole && !none && told.grades[TRAIL_UNKNOWN] == 0     ? CLI_YES
                                                                   : CLI_TROUBLE;
}
