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
#include "proto/json/json_set.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_quarantine;

enum { ID_CHARS = 64, REASON_CHARS = 600 };

/* What is wanted of the records. */
struct quarantine {
    struct cli *cli;
    /* The next page follows the record with this id and time. */
    char last[ID_CHARS + 1], last_at[32];
    size_t seen;
    size_t most;          /* Unless this is 0, no more records are wanted. */
    bool without_unnamed; /* as in struct quarantine_range */
    bool lists;
    const struct import_options *options; /* to give listed records their reason, or NULL */
    json_t *removals;
    json_t *listed; /* what is known of the record that comes next */
    bool shows, found;
    json_t *drop;                  /* the ids to drop, as the keys of an object; NULL = none */
    const char *const *beginnings; /* of the ids of the wanted records; none: all records */
    size_t beginning_count;
    const char *beginning; /* the one that is being read */
    const char *ambiguous; /* a beginning that several ids have */
    json_t *clinics;       /* how many of the dropped records are each hosted clinic's */
    const char *from;      /* and only records of this file or sender; NULL: of all */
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

static void
list_record(struct quarantine *q, json_t *o, struct view raw)
{
    char file[200], reason[REASON_CHARS] = "";
    if (q->options != NULL) {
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

static bool
has_enough(const struct quarantine *q)
{
    return q->found || (q->most != 0 && q->seen >= q->most);
}

static void
mark_for_drop(struct quarantine *q, const json_t *o)
{
    const char *id = json_text(o, "id"), *clinic = json_text(o, "member");
    if ((q->from != NULL && !json_says(o, "file", q->from)) || json_flag(q->drop, id)) {
        return;
    }
    if (strcmp(clinic, q->cli->member) != 0 && clinic[0] != '\0') {
        json_set_number(q->clinics, clinic, json_number(q->clinics, clinic) + 1);
    }
    json_set_flag(q->drop, id, true);
}

/* One object of the answer describes one record. */
static void
take_data(void *ctx, struct view json)
{
    struct quarantine *q = ctx;
    json_auto_t *o = json_loadb((const char *)json.bytes, json.count, JSON_ALLOW_NUL, NULL);
    const char *id = json_text(o, "id");
    json_decref(q->listed);
    q->listed = NULL;
    if (strlen(id) != ID_CHARS || has_enough(q)) {
        return;
    }

    const bool is_further = q->last[0] != '\0';
    memcpy(q->last, id, ID_CHARS + 1);
    snprintf(q->last_at, sizeof q->last_at, "%s", json_text(o, "at"));
    q->seen++;

    /* A daemon of an earlier release sends all records, whichever were asked for. */
    if (q->beginning != NULL && !text_begins(text_view(id), q->beginning)) {
        return;
    }
    if (q->beginning != NULL && is_further) {
        q->ambiguous = q->beginning;
    }
    if (q->drop != NULL) {
        mark_for_drop(q, o);
    }
    q->listed = json_incref(o);
}

/* The record itself follows its object. */
static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct quarantine *q = ctx;
    (void)name;
    if (q->lists && q->listed != NULL) {
        list_record(q, q->listed, bytes);
    }
    if (q->shows && q->listed != NULL) {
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

/* Read on, a page at a time. */
static int
read_pages(struct quarantine *q, struct caller *caller)
{
    struct call_sink sink = {.ctx = q, .data = take_data, .blob = take_blob};
    int exit_code = CLI_YES;
    for (size_t before = SIZE_MAX;
         exit_code == CLI_YES && before != q->seen && !has_enough(q);) {
        before = q->seen;
        json_auto_t *args = json_pack("{s:s,s:s,s:s*,s:b,s:b}", "after", q->last, "after_at",
                                      q->last_at, "begins", q->beginning, "total", q->most != 0,
                                      "without_unnamed", q->without_unnamed);
        struct call call = {.command = "quarantine-list", .args = args};
        exit_code = caller_run(caller, &call, &sink);
    }
    return exit_code;
}

static int
read_all(struct quarantine *q, struct caller *caller)
{
    int exit_code = q->beginning_count == 0 ? read_pages(q, caller) : CLI_YES;
    for (size_t i = 0; exit_code == CLI_YES && i < q->beginning_count; i++) {
        q->beginning = q->beginnings[i];
        q->last[0] = '\0';
        exit_code = read_pages(q, caller);
    }
    return exit_code;
}

/* Each call takes one turn of the daemon, during which it answers no look-up. */
static int
drop_in_batches(json_t *ids, struct caller *caller)
{
    enum { DROPS_AT_ONCE = 200 };
    int exit_code = CLI_YES;
    for (void *at = json_object_iter(ids); exit_code == CLI_YES && at != NULL;) {
        json_auto_t *args = json_object();
        json_t *hashes = json_array_in(args, "hashes");
        for (; at != NULL && json_array_size(hashes) < DROPS_AT_ONCE;
             at = json_object_iter_next(ids, at)) {
            json_array_append_new(hashes, json_string(json_object_iter_key(at)));
        }
        struct call call = {.command = "quarantine-drop", .args = args};
        exit_code = caller_run(caller, &call, NULL);
    }
    return exit_code;
}

static int
drop(struct quarantine *q, struct caller *caller)
{
    const size_t count = json_object_size(q->drop);
    const int exit_code = count == 0 ? CLI_NO : drop_in_batches(q->drop, caller);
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
    } else if (exit_code == CLI_YES && q->shows && !q->found) {
        exit_code =
            cli_error(q->cli, CLI_NO, "no record in quarantine has the id %s", q->beginning);
    }
    json_decref(q->drop);
    json_decref(q->clinics);
    json_decref(q->listed);
    q->listed = NULL;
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

int
quarantine_list(struct cli *cli, size_t most)
{
    struct ingest in;
    json_auto_t *removals = ingest_begin(&in, cli, INGEST_REQUEST)
                                ? removed_sources_read(cli, in.importer->caller)
                                : NULL;
    struct quarantine q = {
        .cli = cli, .lists = true, .options = &in.options, .removals = removals, .most = most};
    int code = removals == NULL ? CLI_TROUBLE : run_with(&q, in.importer->caller);
    if (code == CLI_YES && has_enough(&q)) {
        q.most += most;
        q.without_unnamed = true;
        code = run_with(&q, in.importer->caller);
    }
    ingest_end(&in);
    return code;
}

int
quarantine_find(struct cli *cli, const char *const *ids, size_t count)
{
    struct quarantine q = {
        .cli = cli, .lists = true, .beginnings = ids, .beginning_count = count};
    return are_ids(cli, ids, count) ? run(&q) : CLI_TROUBLE;
}

int
quarantine_drop(struct cli *cli, const char *const *ids, size_t count)
{
    struct quarantine q = {.cli = cli, .beginnings = ids, .beginning_count = count};
    assert(count > 0); /* without any id, all records would match */
    if (!are_ids(cli, ids, count)) {
        return CLI_TROUBLE;
    }
    q.drop = json_object();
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
        return quarantine_list(cli, 0);
    }
    if (drops && !many) {
        return quarantine_drop(cli, ids, (size_t)argc - 2);
    }
    q.shows = shows;
    q.beginnings = ids;
    q.beginning_count = shows;
    q.drop = drops ? json_object() : NULL;
    return are_ids(cli, ids, shows) ? run(&q) : CLI_TROUBLE;
}
