/* audit/cli/report.c: huren audit report: the monthly form, counted from exchange logs. */
#include "node/oversight/audit/cli/report.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "node/core/charter/charter.h"
#include "node/core/commands/files.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/table/open_io.h"
#include "node/core/table/write_io.h"
#include "node/exchange/paper/form.h"
#include "node/exchange/paper/repeats.h"
#include "node/oversight/audit/child_io.h"
#include "node/oversight/audit/cli/logs.h"
#include "node/oversight/audit/cli/persons.h"
#include "node/oversight/audit/cli/stale.h"
#include "node/oversight/audit/marks_io.h"
#include "node/oversight/figures/overview_io.h"
#include "node/oversight/figures/update_io.h"
#include "proto/base.h"
#include "proto/civil.h"
#include "proto/page.h"
#include "proto/text.h"
#include "proto/words.h"

enum { TABLE_BYTES_MAX = 16 * 1024 * 1024 };

struct report_arguments {
    const char *stale; /* a sentence on logs that are not current, or NULL */
    struct hash command;
    const char *month_text, *by, *html, *xlsx, *check, *vkey, *prices, *network;
    char default_network[NETWORK_CHARS_MAX + 1];
    bool csv, notice;
    enum trail_apart apart;
    uint32_t threads;
    int32_t month;
    int64_t now_ms;
};

bool
audit_month(const char *text, int32_t *month)
{
    struct civil t;
    if (civil_parse_rfc3339(text_view(text), &t) != STATUS_OK || t.precision != CIVIL_MONTH ||
        t.year < 1970) {
        return false;
    }
    *month = (t.year - 1970) * 12 + t.month - 1;
    return true;
}

/* ---- counting ---- */

struct counting {
    bool is_for_page;
    struct cli *cli;
    bool sound;
};

/* A log that is not sound counts what it has, and the form says so. */
static void
take_finding(void *context, json_t *f)
{
    struct counting *c = context;
    char what[2 * TRAIL_WHAT_CHARS], log[ORIGIN_CHARS_MAX + 1];
    if (audit_goes_on(c->cli, f)) {
        json_decref(f);
        return;
    }
    text_show(text_view(json_text(f, "what")), what, sizeof what);
    text_show(text_view(json_text(f, "log")), log, sizeof log);
    cli_error(c->cli, CLI_TROUBLE, "%s%s%s", log, log[0] == '\0' ? "" : ": ", what);
    c->sound = false;
    json_decref(f);
}

/* Whether a log was cut before it was handed over, or has grown since, looks the same.  Either
 * way the numbers lack something. */
static void
say_shorter(struct cli *cli, const json_t *logs)
{
    for (size_t i = 0; i < json_array_size(logs); i++) {
        const json_t *l = json_array_get(logs, i);
        if (json_number(l, "home_size") > json_number(l, "size")) {
            cli_error(cli, CLI_YES,
                      "%s: %lld entries were handed over and counted, and this data directory "
                      "has %lld: "
                      "name exch to count all",
                      json_text(l, "log"), json_number(l, "size"), json_number(l, "home_size"));
        }
    }
}

/* Count the rows of the form: a new reference, or NULL after an error was written. */
static json_t *
count_rows(struct counting *c, const struct report_arguments *a, int argc, char **argv)
{
    bool held = argc < 2 || (argc == 2 && strcmp(argv[1], "exch") == 0);
    struct audit_logs logs = {.by = a->notice ? TRAIL_NOTICE : TRAIL_FORM,
                              .limits = trail_limits_default,
                              .now_ms = a->now_ms,
                              .count = held ? 0 : (size_t)argc - 1,
                              .names = argv + 1,
                              .month = a->month,
                              .network = a->network,
                              .prices = a->prices,
                              .apart = a->notice ? TRAIL_DEPARTMENTS : a->apart,
                              .read = held && a->vkey == NULL ? update_read : NULL};
    if (c->is_for_page) {
        logs.read = update_read_early;
    }
    struct audit_work work = {
        .home = c->cli->home, .vkey = a->vkey, .threads = a->threads, .logs = &logs};
    struct audit_result result = {.found = take_finding, .context = c};
    work.marks = logs.read == NULL ? marks_open(&a->command) : NULL; /* the cache resumes too */
    bool whole = audit_read(c->cli, &work, audit_trail, &result);
    marks_close(work.marks, whole);
    json_t *rows = NULL;
    if (whole && !(held && audit_says_none(c->cli, result.counts))) {
        say_shorter(c->cli, json_object_get(result.counts, "logs"));
        rows = json_incref(json_object_get(result.counts, a->notice ? "repeats" : "form"));
    }
    for (size_t i = json_array_size(rows); c->cli->member[0] != '\0' && i-- > 0;) {
        const char *code = json_text(json_array_get(rows, i), "institution"); /* or CODE/PART */
        if (!text_is((struct view){(const uint8_t *)code, strcspn(code, "/")},
                     c->cli->member)) {
            json_array_remove(rows, i);
        }
    }
    audit_result_free(&result);
    return rows;
}

json_t *
figures_form(struct cli *cli, const char *network, int32_t month)
{
    const struct report_arguments a = {
        .network = network, .threads = 1, .month = month, .now_ms = (int64_t)time(NULL) * 1000};
    char *no_logs[] = {NULL};
    json_t *rows =
        count_rows(&(struct counting){.cli = cli, .is_for_page = true}, &a, 1, no_logs);
    if (rows != NULL) {
        form_finish(rows);
    }
    return rows;
}

/* ---- printing ------------------------------------------------------------------------------
 */

static void
print_json(struct cli *cli, json_t *row)
{
    static const char *const rates[] = {"by_prompt", "by_retrieval", "by_existing", "yuan",
                                        "dr_yuan",   "mr_yuan",      "ct_yuan",     "lab_yuan"};
    for (size_t i = 0; i < sizeof rates / sizeof *rates; i++) {
        const json_t *n = json_object_get(row, rates[i]);
        if (n != NULL) {
            json_object_set_new(row, rates[i], json_real((double)json_integer_value(n) / 100));
        }
    }
    json_dumpf(row, cli->out, JSON_COMPACT | JSON_REAL_PRECISION(8));
    fputc('\n', cli->out);
}

static void
print_rate(struct cli *cli, const json_t *row, const char *name)
{
    long long n = json_number(row, name);
    if (json_object_get(row, name) != NULL) {
        fprintf(cli->out, " (%lld.%02lld %%)", n / 100, n % 100);
    }
}

static void
print_row(struct cli *cli, const json_t *row)
{
    char name[256];
    bool all = strcmp(json_text(row, "institution"), "all") == 0;
    text_show(text_view(json_text(row, "name")), name, sizeof name);
    fprintf(cli->out, "%s%s%s\n", all ? _("all hospitals") : json_text(row, "institution"),
            name[0] == '\0' ? "" : "  ", name);
    cli_print(cli, "  recognized: %lld of %lld results that should or must be",
              json_number(row, "heeded"), json_number(row, "prompts"));
    print_rate(cli, row, "by_prompt");
    cli_print(cli, "; %lld of %lld retrieved", json_number(row, "recognized"),
              json_number(row, "retrievals"));
    print_rate(cli, row, "by_retrieval");
    cli_print(cli, "\n  reports: %lld of %lld that were found", json_number(row, "reports"),
              json_number(row, "found"));
    print_rate(cli, row, "by_existing");
    cli_print(cli, "\n  repeated: %lld; without an outcome: %lld\n",
              json_number(row, "repeated"), json_number(row, "open"));
    if (json_number(row, "unexplained") > 0) {
        cli_print(cli, "  repeats not explained to the patient: %llu\n",
                  (unsigned long long)json_number(row, "unexplained"));
    }
    if (json_number(row, "unsigned") > 0) {
        cli_print(cli, "  repeats not yet signed: %llu\n",
                  (unsigned long long)json_number(row, "unsigned"));
    }
    if (json_object_get(row, "yuan") != NULL) {
        long long fen = json_number(row, "yuan");
        cli_print(cli, "  saved: %lld.%02lld yuan\n", fen / 100, fen % 100);
    }
}

struct differences {
    struct cli *cli;
    uint64_t count;
};

static void
print_difference(void *ctx, const struct form_difference *d)
{
    struct differences *all = ctx;
    all->count++;
    if (all->cli->json) {
        json_t *o = json_pack("{s:s,s:s,s:s,s:s}", "institution", d->institution, "column",
                              d->column, "reported", d->reported, "computed", d->computed);
        cli_answer_new(all->cli, o);
    } else {
        cli_print(all->cli, "%s, %s: reported \"%s\", counted \"%s\"\n", d->institution,
                  d->column, d->reported, d->computed);
    }
}

/* The workbook that a hospital downloads, in either language, has a second sheet. */
static enum status
open_form(const char *path, uint8_t **bytes, size_t *count, char error[FILE_ERROR_CHARS])
{
    static const char *const form_sheets[] = {"Monthly form", "月报表"};
    char unused[FILE_ERROR_CHARS];
    enum status st = table_open(path, TABLE_BYTES_MAX, form_is_heading, bytes, count, error);
    for (size_t i = 0; st == STATUS_MALFORMED && !table_has_wish() && i < 2; i++) {
        table_wish_sheet(form_sheets[i]);
        if (table_open(path, TABLE_BYTES_MAX, form_is_heading, bytes, count, unused) ==
            STATUS_OK) {
            st = STATUS_OK;
            error[0] = '\0';
        }
        table_wish_sheet(NULL);
    }
    return st;
}

static int
check_table(struct cli *cli, const json_t *rows, const char *path)
{
    char error[FILE_ERROR_CHARS], said[FORM_SAID_CHARS] = "";
    struct differences all = {.cli = cli};
    uint8_t *bytes;
    size_t count;
    if (open_form(path, &bytes, &count, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    if (error[0] != '\0') {
        (void)cli_error(cli, CLI_YES, "%s", error);
    }
    enum status st =
        form_check(rows, (struct view){bytes, count}, print_difference, &all, said);
    free(bytes);
    if (st != STATUS_OK || said[0] != '\0') {
        (void)cli_error(cli, CLI_YES, "%s: %s", path, said[0] != '\0' ? said : status_text(st));
    }
    if (st != STATUS_OK) {
        return CLI_TROUBLE;
    }
    const json_t *sum = json_array_get(rows, json_array_size(rows) - 1);
    if (all.count == 0 && !cli->json) {
        cli_print(cli, json_object_get(sum, "yuan") != NULL
                           ? "all numbers are right\n"
                           : N_("all numbers are right, but money was not compared: that needs "
                                "--prices\n"));
    }
    return all.count == 0 ? CLI_YES : CLI_NO;
}

/* Add a sentence at the end of a page. */
static void
add_note(char **html, const char *note)
{
    struct page p = {0};
    char *end = strstr(*html, "</body>");
    assert(end != NULL);
    *end = '\0';
    page_markup(&p, *html);
    page_html(&p, "<p><b>%s</b></p>\n</body>\n</html>\n", note);
    free(*html);
    *html = page_take(&p);
}

/* The note gets its own sheet, so that programs read the table as before. */
static int
write_noted_book(struct cli *cli, const struct report_arguments *a, const char *title,
                 char *csv)
{
    char error[FILE_ERROR_CHARS] = "";
    struct page note = {0};
    uint8_t *bytes = NULL;
    size_t count = 0;
    page_put_csv(&note, a->stale);
    const struct workbook_sheet sheets[] = {
        {.title = title, .csv = text_view(csv), .signs = true},
        {.name = _("Logs that are not current"),
         .title = title,
         .csv = {(const uint8_t *)note.bytes, note.size}}};
    enum status st = workbook_make(sheets, 2, &bytes, &count);
    THEN(st, file_write(a->xlsx, (struct view){bytes, count}, 0644, true, error));
    free(bytes);
    free(note.bytes);
    free(csv);
    if (st == STATUS_OK) {
        return CLI_YES;
    }
    return cli_error(cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
}

/* Write the table of the month that was made: a page, a workbook, or CSV. */
static int
write_table(struct cli *cli, const struct report_arguments *a, const char *title, char *text)
{
    char titled[200], month[8];
    if (a->stale != NULL && a->html != NULL) {
        add_note(&text, a->stale);
    }
    if (a->html != NULL || a->xlsx == NULL) {
        return text_or_say(cli, a->html, 0644, text);
    }
    trail_month_name(a->month, month);
    snprintf(titled, sizeof titled, "%.150s %s", title, month);
    if (a->stale != NULL) {
        return write_noted_book(cli, a, titled, text);
    }
    return book_or_say(cli, a->xlsx, titled, text, true);
}

/* ---- the hospital's own notice --------------------------------------------------------------
 */

static int
write_notice(struct cli *cli, const json_t *rows, const struct report_arguments *a)
{
    char month[8], why[1024];
    trail_month_name(a->month, month);
    if (a->html != NULL || a->xlsx != NULL || a->csv) {
        char *text = a->html != NULL ? repeats_html(rows, month) : repeats_csv(rows);
        return write_table(cli, a, _("Repeats against the rules"), text);
    }
    for (size_t i = 0; i < json_array_size(rows); i++) {
        const json_t *row = json_array_get(rows, i);
        if (cli->json) {
            cli_answer(cli, row);
            continue;
        }
        repeats_why(row, why, sizeof why);
        fprintf(cli->out, "%s %s %s: %lld: %s\n", json_text(row, "institution"),
                json_text(row, "department"), json_text(row, "name"), json_number(row, "count"),
                why);
    }
    if (!cli->json && json_array_size(rows) == 0) {
        cli_print(cli, "no repeat against the rules in %s\n", month);
    }
    return CLI_YES;
}

/* ---- the command ----------------------------------------------------------------------------
 */

static int
write_form(struct cli *cli, json_t *rows, const struct report_arguments *a)
{
    char month[8], due[CHARTER_DATE_CHARS];
    size_t i;
    json_t *row;
    bool table = a->html != NULL || a->xlsx != NULL || a->csv;
    trail_month_name(a->month, month);
    if (table) {
        char *text = a->html != NULL ? form_html(rows, month) : form_csv(rows, a->xlsx == NULL);
        int code = write_table(cli, a, _("Recognition of results"), text);
        if (code != CLI_YES) {
            return code;
        }
    }
    json_array_foreach(rows, i, row)
    {
        if (cli->json) {
            print_json(cli, row);
        } else if (!table) {
            print_row(cli, row);
        }
    }
    if (a->now_ms < trail_due_ms(a->month) && !cli->json && !a->csv) {
        charter_date(trail_due_ms(a->month) / 1000 - 1, due);
        cli_print(cli, "provisional: outcomes count until %s\n", due);
    }
    return CLI_YES;
}

static int
finish_form(struct cli *cli, json_t **rows, const struct report_arguments *a)
{
    if (a->apart == TRAIL_PERSONS && !persons_name(cli, *rows)) {
        return CLI_TROUBLE;
    }
    if (a->by != NULL && strcmp(a->by, "class") == 0) {
        json_t *by_class = form_by_class(*rows);
        json_decref(*rows);
        *rows = by_class;
    }
    form_finish(*rows);
    return a->check != NULL ? check_table(cli, *rows, a->check) : write_form(cli, *rows, a);
}

bool
report_choose_network(struct cli *cli, const char **network, char chosen[NETWORK_CHARS_MAX + 1])
{
    char error[FILE_ERROR_CHARS];
    struct overview_choice choice;
    if (*network != NULL || !home_io_is_home(cli->home)) {
        return true;
    }
    const char *member = cli->member[0] != '\0' ? cli->member : NULL;
    if (overview_choose(cli->home, member, NULL, &choice, error) != STATUS_OK) {
        return cli_fail(cli, "%s", error);
    }
    if (choice.network[0] != '\0') {
        *network = memcpy(chosen, choice.network, sizeof choice.network);
    }
    if (choice.all != NULL) {
        cli_error(cli, CLI_YES, "this counts the network %s; --network names another one",
                  choice.network);
    }
    json_decref(choice.all);
    return true;
}

int
audit_report_form(struct cli *cli, int argc, char **argv)
{
    struct report_arguments a = {.now_ms = (int64_t)time(NULL) * 1000};
    const char *threads;
    const struct cli_option options[] = {
        {"--month", .value = &a.month_text}, {"--by", .value = &a.by},
        {"--csv", .flag = &a.csv},           {"--html", .value = &a.html},
        {"--xlsx", .value = &a.xlsx},        {"--notice", .flag = &a.notice},
        {"--threads", .value = &threads},    {"--check", .value = &a.check},
        {"--vkey", .value = &a.vkey},        {"--prices", .value = &a.prices},
        {"--network", .value = &a.network},  {0}};
    struct counting c = {.cli = cli, .sound = true};
    audit_name_command(cli, argc, argv, &a.command);
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (!audit_threads(cli, threads, &a.threads)) {
        return CLI_TROUBLE;
    }
    a.month = trail_month_of(a.now_ms) - 1; /* the one before this */
    if (a.month_text != NULL && !audit_month(a.month_text, &a.month)) {
        return cli_error(cli, CLI_TROUBLE, "--month needs a month like 2026-11");
    }
    a.apart = a.by == NULL                      ? TRAIL_HOSPITALS
              : strcmp(a.by, "department") == 0 ? TRAIL_DEPARTMENTS
              : strcmp(a.by, "person") == 0     ? TRAIL_PERSONS
                                                : TRAIL_HOSPITALS;
    if (a.notice && (a.by != NULL || a.check != NULL || a.prices != NULL)) {
        return cli_error(cli, CLI_TROUBLE,
                         "--notice is no form: --by, --check and --prices do not go with it");
    }
    if (a.by != NULL && strcmp(a.by, "class") != 0 && a.apart == TRAIL_HOSPITALS) {
        return cli_error(cli, CLI_TROUBLE, "--by needs class, department or person");
    }
    const bool held = argc < 2 || (argc == 2 && strcmp(argv[1], "exch") == 0);
    if (held && !report_choose_network(cli, &a.network, a.default_network)) {
        return CLI_TROUBLE;
    }
    json_t *rows = count_rows(&c, &a, argc, argv);
    if (rows == NULL) {
        return CLI_TROUBLE;
    }
    char *stale = held ? stale_sentence_now(cli->home, a.month, a.now_ms) : NULL;
    if (stale != NULL) {
        cli_error(cli, CLI_YES, "%s", stale);
    }
    a.stale = stale;
    const int code = a.notice ? write_notice(cli, rows, &a) : finish_form(cli, &rows, &a);
    free(stale);
    json_decref(rows);
    return code == CLI_YES && !c.sound ? CLI_TROUBLE : code;
}
