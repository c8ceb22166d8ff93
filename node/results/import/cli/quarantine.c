/* import/cli/quarantine.c: huren quarantine: look at the records that import could not
 * take in, and drop those that never will be. */
#include <assert.h>
#include <jansson.h>
#include <string.h>
#include <unistd.h>

#include "node/core/commands/caller.h"
#include "node/core/home/file_label.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/ingest.h"
#include "node/results/import/cli/removed_sources.h"
#include "node/results/import/import.h"
#include "node/results/import/reader_io.h"
#include "node/results/import/services.h"
#include "node/results/publish/obstacle.h"
#include "proto/json/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_quarantine;

enum { ID_CHARS = 64, REASON_CHARS = 600 };

/* What is wanted of the records. */
struct quarantine {
    struct cli *cli;
    char last[ID_CHARS + 1]; /* the page after this one comes next */
    size_t seen;
    const struct import_options *options; /* to list records; NULL = do not */
    json_t *removals;
    json_t *listed;   /* what is known of the record that comes next */
    const char *show; /* beginning of the id of the record to print; NULL = do not */
    bool found;
    json_t *drop;                  /* ids to drop; NULL = none */
    const char *const *beginnings; /* of them; none: all records */
    size_t beginning_count;
    const char *ambiguous; /* a beginning that several ids have */
    /* Records that came after this time get their reason, and so do `explained` that came then.
     */
    char since[32];
    size_t explained;
    json_t *arrivals; /* If not NULL, this gets the time of each record. */
    json_t *clinics;  /* how many of the dropped records are each hosted clinic's */
    const char *from; /* and only records of this file or sender; NULL: of all */
};

struct explanation {
    char *reason;
    const char *obstacle; /* This is what the daemon found, or "". */
    bool names_report;    /* A page cannot show the record, so a refusal names its report. */
};

static enum status
refused_reason(void *user, const struct problem *p)
{
    const struct explanation *x = user;
    char *reason = x->reason;
    if (p->kind == PROBLEM_REFUSED && reason[0] == '\0') {
        struct problem only = *p;
        only.record = 0; /* it is alone here; the list has its place in the file */
        char report[80] = "", text[REASON_CHARS - 100];
        if (x->names_report && p->legible != NULL) {
            text_show(text_view(p->legible->report->report_id), report, sizeof report);
        }
        if (report[0] == '\0') {
            problem_describe(&only, reason, REASON_CHARS);
            return STATUS_OK;
        }
        problem_describe(&only, text, sizeof text);
        (void)snprintf(reason, REASON_CHARS, _("report %s: %s"), report, text);
    }
    return STATUS_OK;
}

static enum status
waiting_reason(void *user, const struct imported *n)
{
    const struct explanation *x = user;
    char *reason = x->reason;
    const char *why = n->waits || n->lacking || n->unnamed || n->action == IMPORT_MERGE
                          ? n->action_reason
                          : "";
    if (n->unnamed && x->obstacle[0] != '\0') {
        why = x->obstacle;
    }
    if (why == NULL) { /* the home found it, from what is published */
        why = _("a merge of patients that a person has to decide: huren move");
    }
    if (reason[0] == '\0' && why[0] != '\0') { /* its sender finds it by the report's number */
        char report[80], text[REASON_CHARS - 100];
        text_show(text_view(n->report->report_id), report, sizeof report);
        text_show(text_view(why), text, sizeof text);
        (void)snprintf(reason, REASON_CHARS, report[0] == '\0' ? "%s%s" : _("report %s: %s"),
                       report, text);
    }
    return STATUS_OK;
}

/* Read a record again to say what stands in its way now, in the language of who asks. */
static void
find_reason(const struct quarantine *q, const json_t *record, struct view raw,
            char out[REASON_CHARS])
{
    const char *file = json_text(record, "file");
    const struct import_options options = {
        .map = q->options->map,
        .profiles = q->options->profiles,
        .sender = json_has_text(record, "sender") ? json_text(record, "sender")
                                                  : importer_sender(file),
        .institution = json_text(record, "member"),
        .live = importer_sender(file) != NULL,
        .offset_min = q->options->offset_min,
        .today = q->options->today,
        .arrived_s = importer_arrived_s(record),
        .had_all_columns = importer_waits_for_patient(record),
        .now_s = q->options->now_s};
    if (removed_source_holds(q->cli->home, q->removals, &options, raw, out)) {
        return;
    }
    struct explanation x = {out, obstacle_text(json_number(record, "obstacle")), q->cli->bare};
    const struct import_handler handler = {
        .user = &x, .report = waiting_reason, .problem = refused_reason};
    struct import_counts counts;
    out[0] = '\0';
    enum status st = reader_import(q->cli->home, &options, file, raw, &handler, &counts);
    if (out[0] == '\0' || json_says(record, "waits", OBSTACLE_PACKED)) {
        (void)snprintf(out, REASON_CHARS, "%s", x.obstacle);
    }
    if (st != STATUS_OK || out[0] == '\0') {
        (void)snprintf(out, REASON_CHARS, "%s",
                       st != STATUS_OK ? status_text(st)
                                       : _("it can be read now: huren import --retry"));
    }
}

/* Whether the record is among the newest.  Of those that came in the last second that counts,
 * the first ones are. */
static bool
is_explained(struct quarantine *q, const json_t *record)
{
    const int order = strcmp(json_text(record, "at"), q->since);
    if (order != 0 || q->explained == 0) {
        return order > 0;
    }
    q->explained--;
    return true;
}

static void
list_record(struct quarantine *q, json_t *o, struct view raw)
{
    char file[200], reason[REASON_CHARS] = "";
    if (is_explained(q, o)) {
        find_reason(q, o, raw, reason);
    }
    if (q->cli->json) {
        (void)json_object_set_new(o, "reason", json_string(reason));
        cli_answer(q->cli, o);
        return;
    }
    const int used = json_has_text(o, "member")
                         ? snprintf(file, sizeof file, "[%.64s] ", json_text(o, "member"))
                         : 0;
    text_show(text_view(json_text(o, "file")), file + used, sizeof file - (size_t)used);
    cli_print(q->cli, "%.12s  %s, record %lld: %s\n", json_text(o, "id"), file,
              json_number(o, "record"), reason);
}

/* One object of the answer describes one record. */
static void
take_data(void *ctx, struct view json)
{
    struct quarantine *q = ctx;
    json_t *o = json_loadb((const char *)json.bytes, json.count, JSON_ALLOW_NUL, NULL);
    const char *id = json_string_value(json_object_get(o, "id"));
    if (id == NULL || strlen(id) != ID_CHARS) {
        json_decref(o);
        return;
    }
    for (size_t i = 0; i < q->beginning_count; i++) { /* The ids come in sorted order. */
        if (text_begins(text_view(id), q->beginnings[i]) &&
            text_begins(text_view(q->last), q->beginnings[i])) {
            q->ambiguous = q->beginnings[i];
        }
    }
    memcpy(q->last, id, ID_CHARS + 1);
    q->seen++;
    if (q->arrivals != NULL) {
        json_array_append_new(q->arrivals, json_string(json_text(o, "at")));
    }
    if (q->drop != NULL) {
        bool wanted =
            q->beginning_count == 0 && (q->from == NULL || json_says(o, "file", q->from));
        for (size_t i = 0; i < q->beginning_count; i++) {
            wanted = wanted || text_begins(text_view(id), q->beginnings[i]);
        }
        const char *clinic = json_text(o, "member");
        if (wanted && strcmp(clinic, q->cli->member) != 0 && clinic[0] != '\0') {
            json_set_number(q->clinics, clinic, json_number(q->clinics, clinic) + 1);
        }
        if (wanted) {
            (void)json_array_append_new(q->drop, json_string(id));
        }
    }
    json_decref(q->listed);
    q->listed = o;
}

/* The record itself follows its object. */
static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct quarantine *q = ctx;
    if (q->options != NULL && q->listed != NULL) {
        list_record(q, q->listed, bytes);
    }
    if (q->show != NULL && !q->found && text_begins(text_view(name), q->show)) {
        q->found = true;
        if (!isatty(fileno(q->cli->bytes))) {
            fwrite(bytes.bytes, 1, bytes.count, q->cli->bytes); /* to be mended, or sent on */
            return;
        }
        for (size_t i = 0; i < bytes.count; i++) { /* segments of HL7 end with CR */
            fputc(bytes.bytes[i] == '\r' ? '\n' : bytes.bytes[i], q->cli->out);
        }
    }
}

/* Go through all records, a page at a time. */
static int
read_all(struct quarantine *q, struct caller *caller)
{
    struct call_sink sink = {.ctx = q, .data = take_data, .blob = take_blob};
    int exit_code = CLI_YES;
    for (size_t before = SIZE_MAX; exit_code == CLI_YES && before != q->seen && !q->found;) {
        before = q->seen;
        json_auto_t *args = json_pack("{s:s}", "after", q->last);
        struct call call = {.command = "quarantine-list", .args = args};
        exit_code = caller_run(caller, &call, &sink);
    }
    return exit_code;
}

static int
drop(struct quarantine *q, struct caller *caller)
{
    size_t count = json_array_size(q->drop);
    json_t *args = json_pack("{s:O}", "hashes", q->drop);
    struct call call = {.command = "quarantine-drop", .args = args};
    int exit_code = count == 0 ? CLI_NO : caller_run(caller, &call, NULL);
    json_decref(args);
    if (exit_code != CLI_TROUBLE && !q->cli->json) {
        cli_print(q->cli, "%zu records dropped\n", count);
        const char *clinic;
        json_t *records;
        json_object_foreach(q->clinics, clinic, records)
        {
            cli_print(q->cli, "  of the hosted clinic %s: %lld\n", clinic,
                      (long long)json_integer_value(records));
        }
    } else if (exit_code != CLI_TROUBLE && json_object_size(q->clinics) > 0) {
        cli_answer_new(q->cli, json_pack("{s:I,s:O}", "dropped", (json_int_t)count, "clinics",
                                         q->clinics));
    }
    return exit_code;
}

/* List, show or drop as `q` says, and release its members. */
static int
run_with(struct quarantine *q, struct caller *caller)
{
    q->clinics = json_object();
    int exit_code = read_all(q, caller);
    /* A person means one record, while programs may rely on dropping every match. */
    const bool at_terminal = !q->cli->json && isatty(STDIN_FILENO) && isatty(STDOUT_FILENO);
    if (exit_code == CLI_YES && q->ambiguous != NULL && at_terminal) {
        exit_code = cli_error(
            q->cli, CLI_TROUBLE,
            "several ids begin with %s: give the id as huren quarantine list shows it",
            q->ambiguous);
    } else if (exit_code == CLI_YES && q->drop != NULL) {
        exit_code = drop(q, caller);
    } else if (exit_code == CLI_YES && q->show != NULL && !q->found) {
        exit_code = cli_error(q->cli, CLI_NO, "no record in quarantine has the id %s", q->show);
    }
    json_decref(q->drop);
    json_decref(q->clinics);
    json_decref(q->listed);
    return exit_code;
}

static int
run(struct quarantine *q)
{
    struct caller *caller = caller_open(q->cli);
    const int exit_code = run_with(q, caller);
    caller_close(caller);
    return exit_code;
}

static bool
are_ids(struct cli *cli, const char *const *ids, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strlen(ids[i]) < 4) { /* a slip must not drop half of them */
            return cli_fail(cli, "%s is too short for an id", ids[i]);
        }
    }
    return true;
}

static int
later_first(const void *a, const void *b)
{
    return strcmp(*(const char *const *)b, *(const char *const *)a);
}

/* Make `q` explain only the newest `count` records.  The daemon lists them by their ids, so
 * this takes a pass of its own. */
static int
choose_newest(struct quarantine *q, struct caller *caller, size_t count)
{
    json_auto_t *arrivals = json_array();
    const int code =
        run_with(&(struct quarantine){.cli = q->cli, .arrivals = arrivals}, caller);
    const size_t all = json_array_size(arrivals);
    if (code != CLI_YES || all <= count) {
        return code;
    }

    const char **times = xcalloc(all, sizeof *times);
    JSON_EACH (at, arrivals) {
        times[at_at] = json_string_value(at);
    }
    qsort(times, all, sizeof *times, later_first);
    snprintf(q->since, sizeof q->since, "%s", times[count - 1]);
    q->explained = 0;
    for (size_t i = 0; i < count; i++) {
        q->explained += strcmp(times[i], q->since) == 0;
    }
    free(times);
    return code;
}

int
quarantine_list(struct cli *cli, size_t explained)
{
    struct ingest in;
    json_auto_t *removals = ingest_begin(&in, cli, INGEST_REQUEST)
                                ? removed_sources_read(cli, in.importer->caller)
                                : NULL;
    struct quarantine q = {
        .cli = cli, .options = &in.options, .removals = removals, .explained = explained};
    int code = removals == NULL ? CLI_TROUBLE : CLI_YES;
    if (explained == 0) {
        q.since[0] = '~'; /* It sorts after every time. */
    } else if (code == CLI_YES && explained != SIZE_MAX) {
        code = choose_newest(&q, in.importer->caller, explained);
    }

    code = code == CLI_YES ? run_with(&q, in.importer->caller) : code;
    ingest_end(&in);
    return code;
}

int
quarantine_drop(struct cli *cli, const char *const *ids, size_t count)
{
    struct quarantine q = {.cli = cli, .beginnings = ids, .beginning_count = count};
    assert(count > 0); /* without any id, all records would match */
    if (!are_ids(cli, ids, count)) {
        return CLI_TROUBLE;
    }
    q.drop = json_array();
    return run(&q);
}

int
cmd_quarantine(struct cli *cli, int argc, char **argv)
{
    bool all;
    struct quarantine q = {.cli = cli};
    const struct cli_option options[] = {
        {"--all", .flag = &all}, {"--from", .value = &q.from}, {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    const struct file_label from = file_label(q.from == NULL ? "" : q.from);
    q.from = q.from == NULL ? NULL : from.text;
    const char *what = argc < 2 ? "" : argv[1];
    bool many = all != (q.from != NULL);
    bool lists = strcmp(what, "list") == 0 && argc == 2 && !many;
    bool shows = strcmp(what, "show") == 0 && argc == 3 && !many;
    bool drops = strcmp(what, "drop") == 0 && (many ? argc == 2 : argc > 2 && !all);
    if (!lists && !shows && !drops) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected list, show ID, or drop ID... (drop --all for all records, "
                         "drop --from NAME for those of one file or sender)");
    }
    const char *const *ids = (const char *const *)argv + 2;
    if (lists) {
        return quarantine_list(cli, SIZE_MAX);
    }
    if (drops && !many) {
        return quarantine_drop(cli, ids, (size_t)argc - 2);
    }
    q.show = shows ? argv[2] : NULL;
    q.drop = drops ? json_array() : NULL;
    return are_ids(cli, ids, shows) ? run(&q) : CLI_TROUBLE;
}
