/* huren report: print a report on paper. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "node/core/commands/actor.h"
#include "node/core/commands/caller.h"
#include "node/core/commands/cli.h"
#include "node/core/commands/files.h"
#include "node/core/commands/own_members.h"
#include "node/core/commands/patient.h"
#include "node/core/home/file_io.h"
#include "node/core/home/file_label.h"
#include "node/core/home/home_io.h"
#include "node/exchange/evidence/cli/slips.h"
#include "node/exchange/paper/html.h"
#include "node/exchange/paper/services.h"
#include "node/exchange/paper/watermark.h"
#include "node/results/import/cli/codemap.h"
#include "node/results/import/cli/importer.h"
#include "node/results/import/import.h"
#include "node/results/publish/cli/own_reports.h"
#include "node/results/rules/cli/packs.h"
#include "node/results/rules/facts.h"
#include "node/results/rules/marks.h"
#include "node/results/rules/partners.h"
#include "node/results/worklist/review.h"
#include "proto/civil.h"
#include "proto/report.h"
#include "proto/text.h"
#include "proto/words.h"

cli_run cmd_report;

enum { MAPS_MAX = 16, SIGNS_MAX = 64, PAGE_BYTES_MAX = 64 * 1024 * 1024 };

struct print_run {
    struct cli *cli;
    struct report_home home;
    struct policy_set *policy;
    json_t *members; /* of this node, if it prints for a clinic */
    struct page page;
    const char *only;      /* print only the report with this number; NULL: all */
    char institution[256]; /* name of the institution on the paper */
    char printed_at[32];
    int64_t now_s;
    const char *fields[REPORT_FIELD_COUNT];
    size_t forms;
    bool slip;       /* print the codes by which other hospitals check the report */
    const char *png; /* write them to files of this name, too; NULL: do not */
    bool slipless;   /* a report got none, and an error says why */
    bool in_browser; /* Restricted reports are left out. */
    bool withheld;   /* One was left out. */
    const json_t
        *entered; /* If set, only a report that says no more than this view is printed. */
};

static const char *
issuer_of(const struct print_run *run)
{
    return run->cli->member[0] != '\0' ? run->cli->member : run->home.config->institution;
}

/* ---- signs ---- */

static enum hr_kind
kind_of(const Hr__Report *r)
{
    return strcmp(r->kind, "imaging") == 0     ? HR_IMAGING
           : strcmp(r->kind, "pathology") == 0 ? HR_PATHOLOGY
                                               : HR_LAB;
}

/* Collect the marks that the packs print on reports of this kind.  The packs of the charter
 * come first, so that their footnote is printed when two packs use the same mark. */
static size_t
collect_signs(const struct print_run *run, const Hr__Report *r,
              struct hr_marking signs[SIGNS_MAX])
{
    size_t count = 0;
    const struct charter *c = run->home.charter;
    for (size_t i = 0; c != NULL && i < charter_pack_count(c) && count < SIGNS_MAX; i++) {
        size_t at = decision_pack(run->policy, charter_pack_at(c, i));
        if (at != SIZE_MAX) {
            hr_pack_mark(policy_set_pack(run->policy, at), kind_of(r), &signs[count++]);
        }
    }
    for (size_t i = 0; i < policy_set_count(run->policy) && count < SIGNS_MAX; i++) {
        hr_pack_mark(policy_set_pack(run->policy, i), kind_of(r), &signs[count++]);
    }
    return count;
}

/* ---- pages ---- */

static enum status
print_form(struct print_run *run, const Hr__Report *r, enum report_marks marks,
           const char *hold, const struct slip_codes *codes)
{
    struct hr_marking signs[SIGNS_MAX];
    struct report_form form = {.report = r,
                               .clinical = {charter_clinical_rows(run->home.charter)},
                               .institution = run->institution,
                               .requester = partner_requester_name(run->home.charter, r),
                               .printed_at = run->printed_at,
                               .catalog = policy_set_catalog(run->policy),
                               .signs = signs,
                               .sign_count = collect_signs(run, r, signs),
                               .marks = marks,
                               .hold = hold,
                               .codes = codes->svg,
                               .code_count = codes->count};
    memcpy(form.fields, run->fields, sizeof form.fields);
    report_page_form(&run->page, &form);
    run->forms++;
    return run->page.size > PAGE_BYTES_MAX ? STATUS_TOO_BIG : STATUS_OK;
}

static const struct slip_codes no_codes = {.count = 0};

/* Many senders call every row of a corrected report corrected.  The log knows which changed. */
static void
unmark_unchanged(Hr__Report *report, const struct candidate *entry)
{
    static char final[] = "final";
    const struct changed_rows *changed = &entry->changed;
    if (!entry->confirms && changed->bytes == 0) {
        return;
    }
    for (size_t i = 0; i < report->n_items; i++) {
        const bool has_changed =
            i / 8 < changed->bytes && (changed->bits[i / 8] >> i % 8 & 1) != 0;
        if (!has_changed && strcmp(report->items[i]->status, "corrected") == 0) {
            report->items[i]->status = final;
        }
    }
}

static enum status
print_own(void *user, Hr__Report *r, const struct report_own *own)
{
    struct print_run *run = user;
    struct slip_codes codes = {.count = 0};
    if (run->entered != NULL && !worklist_covers(run->entered, r)) {
        return STATUS_OK;
    }
    if (run->in_browser && own->entry->held) {
        run->withheld = true;
        return STATUS_OK;
    }
    if (run->slip && !slips_make(run->cli, &run->home, own, run->now_s, &codes)) {
        run->slipless = true;
    }
    if (run->png != NULL && !slips_write(run->cli, &codes, run->png, run->forms)) {
        run->slipless = true;
    }
    unmark_unchanged(r, own->entry);
    enum status st = print_form(run, r, REPORT_MARKS_PUBLISHED, NULL, &codes);
    slips_free_codes(&codes);
    return st;
}

/* Derive the marks of a report from a file and print it. */
static enum status
print_normalised(void *user, const struct imported *n)
{
    struct print_run *run = user;
    const struct charter *c = run->home.charter;
    char id[200];
    if (run->only != NULL && strcmp(run->only, n->report->report_id) != 0) {
        return STATUS_OK;
    }
    if (n->action == IMPORT_MERGE) {
        return STATUS_OK; /* there is nothing to print */
    }
    if (n->action == IMPORT_WITHDRAW || n->action == IMPORT_IGNORE) {
        text_show(text_view(n->report->report_id), id, sizeof id);
        (void)cli_error(run->cli, CLI_NO, "report %s is not printed: %s", id,
                        n->action_reason == NULL ? _("withdrawn") : n->action_reason);
        return STATUS_OK;
    }
    struct report_arena *arena = report_arena_new(IMPORT_RECORD_BYTES_MAX);
    enum status st = STATUS_OK;
    const char *hold = n->action == IMPORT_HOLD ? n->action_reason : NULL;
    if (c != NULL) {
        partners_resolve(c, issuer_of(run), arena, n->report);
    }
    if (c != NULL && hold == NULL) {
        st = marks_derive(c, run->policy, issuer_of(run), run->now_s, arena, n->report);
    }
    if (st == STATUS_OK) {
        st = print_form(run, n->report,
                        c != NULL ? REPORT_MARKS_DERIVED : REPORT_MARKS_NO_CHARTER, hold,
                        &no_codes);
    }
    report_arena_free(arena);
    return st;
}

static enum status
print_problem(void *user, const struct problem *p)
{
    struct print_run *run = user;
    char line[1200], file[400];
    static const char *const kinds[] = {"", "ignored: ", "warning: "};
    problem_describe(p, line, sizeof line);
    text_show(text_view(p->file), file, sizeof file);
    (void)cli_error(run->cli, CLI_NO, "%s: %s%s", file, kinds[p->kind], line);
    return STATUS_OK;
}

/* ---- reports from a file, or from the home ---- */

static int
print_file(struct print_run *run, struct import_options *o, const char *path,
           const char *const *maps, size_t map_count)
{
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct import_counts counts = {0};
    const struct import_handler handler = {
        .user = run, .report = print_normalised, .problem = print_problem};
    const struct file_label label = file_label(path);
    const char *name = strcmp(path, "-") == 0 ? _("standard input") : label.text;
    char why[FILE_ERROR_CHARS];
    enum status st = file_read(path, IMPORT_FILE_BYTES_MAX, &bytes, &count, why);
    if (st != STATUS_OK) {
        return cli_error(run->cli, CLI_TROUBLE, "%s", why);
    }
    struct codemap *map = codemap_load(run->cli, maps, map_count);
    if (map == NULL) {
        free(bytes);
        return CLI_TROUBLE;
    }
    codemap_set_members(map, json_incref(run->members));
    o->map = map;
    st = import_bytes(o, name, (struct view){bytes, count}, &handler, &counts);
    codemap_free(map);
    free(bytes);
    if (st != STATUS_OK) {
        return cli_error(run->cli, CLI_TROUBLE, "%s: %s", name,
                         st == STATUS_TOO_BIG ? _("the page would be over 64 MiB; print fewer "
                                                  "reports with --only")
                                              : status_text(st));
    }
    if (run->forms == 0) {
        return cli_error(run->cli, run->only != NULL ? CLI_NO : CLI_TROUBLE,
                         run->only != NULL ? N_("%s holds no report with this number to print")
                                           : N_("%s holds no report to print"),
                         name);
    }
    return counts.refused > 0 ? CLI_NO : CLI_YES;
}

/* A report leaves only after the patient's list of accesses has it.  The store is closed first,
 * because the call opens it again if no daemon runs. */
static int
log_print(struct print_run *run, json_t *number, const char *person)
{
    json_object_set_new(number, "person_id", actor_name(run->cli, person));
    json_set_text(number, "network", run->home.network);
    json_set_flag(number, "printed", true);
    report_home_close(&run->home);
    return call_run_shown(run->cli, "who", json_incref(number), NULL, NULL);
}

static int
print_published(struct print_run *run, const char *patient, const char *id, const char *person)
{
    json_auto_t *number = json_object();
    if (!patient_argument(run->cli, "--patient", patient, number)) {
        return CLI_TROUBLE;
    }
    const int code =
        report_own_find(run->cli, &run->home, number, id, run->now_s, print_own, run);
    if (code != CLI_YES) {
        return code;
    }
    if (run->forms == 0 && !run->withheld) {
        return cli_error(run->cli, CLI_NO,
                         "The laboratory system has sent another version of this report. A "
                         "physician can print it.");
    }
    const bool leaves = !run->in_browser || (!run->slipless && !run->withheld);
    if (leaves && log_print(run, number, person) != CLI_YES) {
        return CLI_TROUBLE;
    }
    return run->slipless ? CLI_NO : CLI_YES;
}

/* End the page and write it. */
static int
write_page(struct print_run *run, const char *output, int exit_code)
{
    char *text = report_page_end(&run->page);
    size_t count = run->page.size;
    run->page = (struct page){0};
    if (output != NULL && strcmp(output, "-") != 0) {
        const struct view bytes = {(const uint8_t *)text, count};
        int written = write_or_say(run->cli, output, bytes, 0600, true);
        exit_code = written == CLI_YES ? exit_code : written;
    } else if (fwrite(text, 1, count, run->cli->out) != count || fflush(run->cli->out) != 0) {
        exit_code = cli_error(run->cli, CLI_TROUBLE, "writing: %s", status_text(STATUS_IO));
    }
    free(text);
    return exit_code;
}

/* ---- the command ---- */

static bool
read_fields(struct print_run *run, const char *const *given, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        const char *equal = strchr(given[i], '=');
        size_t size = equal == NULL ? 0 : (size_t)(equal - given[i]);
        size_t k = 0;
        while (k < REPORT_FIELD_COUNT &&
               !(equal != NULL && strlen(report_field_key((enum report_field)k)) == size &&
                 strncmp(report_field_key((enum report_field)k), given[i], size) == 0)) {
            k++;
        }
        if (k == REPORT_FIELD_COUNT) {
            return cli_fail(run->cli,
                            "--set needs KEY=TEXT with a key that huren help report lists");
        }
        run->fields[k] = equal + 1;
    }
    return true;
}

/* Set the time of printing, load the rule packs, and open the home if there is one. */
static bool
begin(struct print_run *run, const char *network, bool needs_home)
{
    run->now_s = (int64_t)time(NULL);
    charter_time_text(run->now_s, run->printed_at);
    if (!policy_home_load(run->cli, &run->policy)) {
        return false;
    }
    if (!home_io_is_home(run->cli->home)) {
        if (needs_home || network != NULL) {
            cli_error(run->cli, CLI_TROUBLE, "%s is no data directory; name it with --home",
                      run->cli->home);
        }
        return !needs_home && network == NULL;
    }
    if (run->cli->member[0] != '\0' && (run->members = own_members_ask(run->cli)) == NULL) {
        return false;
    }
    if (!report_home_open(run->cli, network, &run->home)) {
        return false;
    }
    const bool is_clinic = run->cli->member[0] != '\0' && run->home.charter != NULL;
    const Hr__MemberRow *clinic =
        is_clinic ? charter_member(run->home.charter, run->cli->member) : NULL;
    (void)snprintf(run->institution, sizeof run->institution, "%s",
                   clinic != NULL ? clinic->name : run->home.config->name);
    return true;
}

static void
begin_page(struct print_run *run, const char *person)
{
    json_auto_t *viewer = actor_name(run->cli, person);
    report_page_begin(&run->page, _("Report"));
    watermark_put_styled(&run->page, viewer == NULL ? "" : json_string_value(viewer),
                         run->now_s);
}

static void
end(struct print_run *run)
{
    report_home_close(&run->home);
    policy_set_free(run->policy);
    json_decref(run->members);
    free(run->page.bytes);
}

int
report_print_own(struct cli *cli, const char *patient, const char *id, const char *person,
                 bool slip, const json_t *entered)
{
    struct print_run run = {.cli = cli, .slip = slip, .in_browser = true, .entered = entered};
    int code = CLI_TROUBLE;
    json_auto_t *own = NULL; /* The node knows whether the pages have left their network. */
    if (call_run_read(cli, "own-members", json_object(), &own) == CLI_YES &&
        begin(&run, json_string_value(json_object_get(own, "network")), true)) {
        begin_page(&run, person);
        code = print_published(&run, patient, id, person);
    }
    if (code == CLI_YES && run.withheld) {
        code = cli_error(cli, CLI_NO,
                         "this report is restricted; print it from the laboratory system, or "
                         "ask the IT department");
    }
    if (code == CLI_YES) {
        code = write_page(&run, NULL, code);
    }
    end(&run);
    return code;
}

int
cmd_report(struct cli *cli, int argc, char **argv)
{
    const char *zone, *network, *patient, *output, *person;
    bool html;
    struct cli_values maps, fields;
    struct import_options o = {.institution = "", .offset_min = importer_zone(cli->home)};
    struct print_run run = {.cli = cli};
    const struct cli_option options[] = {
        {"--html", .flag = &html},
        {"--map", .values = &maps, .most = MAPS_MAX},
        {"--sender", .value = &o.sender},
        {"--zone", .value = &zone},
        {"--network", .value = &network},
        {"--patient", .value = &patient},
        {"--person", .value = &person},
        {"--only", .value = &run.only},
        {"--output", .value = &output},
        {"-o", .value = &output},
        {"--slip", .flag = &run.slip},
        {"--png", .value = &run.png},
        {"--set", .values = &fields, .most = REPORT_FIELD_COUNT},
        {0}};
    if (!cli_options(cli, options, &argc, argv)) {
        return CLI_TROUBLE;
    }
    if (!html || argc != 2 || (patient != NULL && run.only != NULL)) {
        return cli_error(cli, CLI_TROUBLE,
                         "expected --html and one FILE, or --html, --patient TYPE:VALUE and "
                         "one report number; huren report --help");
    }
    if ((run.slip && patient == NULL) || (run.png != NULL && !run.slip)) {
        return cli_error(cli, CLI_TROUBLE,
                         run.slip ? N_("--slip needs a report that was published: name it with "
                                       "--patient TYPE:VALUE and its number")
                                  : N_("--png writes the codes of --slip"));
    }
    if (zone != NULL && !civil_parse_offset(text_view(zone), &o.offset_min)) {
        return cli_error(cli, CLI_TROUBLE, "--zone %s is no zone; write it as +08:00", zone);
    }
    int exit_code = CLI_TROUBLE;
    if (read_fields(&run, fields.at, fields.count) && begin(&run, network, patient != NULL)) {
        begin_page(&run, person);
        o.institution = run.home.config != NULL ? issuer_of(&run) : "";
        o.imaging = run.home.config != NULL ? run.home.config->imaging : NULL;
        o.imaging_count = run.home.config != NULL ? run.home.config->imaging_count : 0;
        o.today = (int32_t)(run.now_s / 86400) + 1;
        exit_code = patient != NULL ? print_published(&run, patient, argv[1], person)
                                    : print_file(&run, &o, argv[1], maps.at, maps.count);
        if (run.forms > 1 && fields.count > 0) {
            exit_code = cli_error(cli, CLI_TROUBLE,
                                  "--set is for one report, and here are %zu; name one with "
                                  "--only",
                                  run.forms);
        } else if (exit_code != CLI_TROUBLE && run.forms > 0) {
            exit_code = write_page(&run, output, exit_code);
        }
    }
    end(&run);
    return exit_code;
}
