/* audit/cli/oversight.c: huren audit oversight makes the two lists of the page Oversight that
 * need all exchange logs: undelivered recalls, and decisions on quality results that no longer
 * hold.  It reads the store beside the daemon, and the page reads HOME/audit/oversight. */
#include "proto/base.h"
#include <sys/resource.h>
#include <time.h>

#include "node/audit/asked.h"
#include "node/audit/cli/logs.h"
#include "node/audit/impact.h"
#include "node/audit/nightly_io.h"
#include "node/audit/recalls.h"
#include "node/audit/sources_io.h"
#include "node/charter/store.h"
#include "node/commands/services.h"
#include "node/home/config.h"
#include "node/logs/walk.h"
#include "node/recall/proof.h"
#include "node/recall/recall.h"
#include "node/upgrade/entry.h"
#include "store/archive.h"
#include "store/misses.h"
#include "store/raw.h"

enum {
    ROWS_KEPT = 200,
    PAUSE_S_MIN = 600,
    PAUSE_PER_WORK = 20 /* The lists take at most a twentieth of one processor. */
};

struct oversight {
    const char *network;
    uint64_t recall_hours;
    struct store *store;
    struct store_txn *txn;
    struct policy_set *policy;
    struct recall_audit *recalls;
    struct asked asked;
    struct impact *impact;
    bool outcomes_only; /* in the second pass */
    uint64_t logs;
};

static bool
is_replaced(void *ctx, const char *origin, uint64_t leaf, uint64_t *by)
{
    const struct oversight *o = ctx;
    struct store_log log;
    bool withdrawn;
    return store_log_find(o->txn, text_view(origin), &log) == STATUS_OK &&
           recall_replaced(o->txn, log.id, leaf, by, &withdrawn) == STATUS_OK;
}

static enum status
read_entry(struct oversight *o, const char *author, struct audited_entry at)
{
    struct view bytes;
    struct pb_box box;
    if (at.entry % ARCHIVE_BLOCK_ENTRIES ==
        0) { /* An old snapshot would make the store grow. */
        store_abort(o->txn);
        o->txn = NULL;
        store_raw_forget(o->store);
        TRY(store_begin_read(o->store, &o->txn));
    }
    TRY(store_entry_get(o->txn, at.log, at.entry, &bytes));
    enum status st = exch_open(&box, bytes);
    const Hr__ExchEntry *e = st == STATUS_OK ? box.message : NULL;
    st = st == STATUS_NO_MEMORY ? st : STATUS_OK;
    if (o->outcomes_only) {
        impact_outcome(o->impact, e);
    } else {
        THEN(st, impact_entry(o->impact, o->policy, bytes, e));
        THEN(st, recall_audit_add(o->recalls, author, at, e));
        THEN(st, asked_read(&o->asked, author, e));
    }
    pb_close(&box);
    TRY(st);
    return store_archive_status(o->txn);
}

static enum status
read_logs(struct oversight *o)
{
    char origin[ORIGIN_CHARS_MAX + 1] = "";
    struct store_log log;
    struct origin name;
    enum status st;
    while ((st = logwalk_next(o->txn, o->network, ORIGIN_EXCH, origin, &log, &name)) ==
           STATUS_OK) {
        if (!o->outcomes_only && log.size > 0) {
            impact_log(o->impact, text_view(origin));
            o->logs++;
        }
        for (uint64_t i = 0; i < log.size; i++) {
            TRY(read_entry(o, name.institution, (struct audited_entry){log.id, i}));
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* A list is its first rows, and then an object with its totals. */
static json_t *
end_list(const struct oversight *o, json_t *rows, uint64_t count, bool has_gaps)
{
    char now[CHARTER_TIME_CHARS];
    charter_time_text((int64_t)time(NULL), now);
    json_array_append_new(rows, json_pack("{s:I,s:I,s:b,s:s}", "logs", (json_int_t)o->logs,
                                          "more", (json_int_t)(count - json_array_size(rows)),
                                          "gaps", has_gaps, "at", now));
    return rows;
}

static json_t *
list_recalls(const struct oversight *o)
{
    json_t *rows = json_array();
    uint64_t count = 0;
    for (size_t i = 0; i < recall_audit_count(o->recalls); i++) {
        const struct recall_case *c = recall_audit_get(o->recalls, i);
        const enum recall_judgement j =
            recall_judge(c, (uint64_t)time(NULL) * 1000, o->recall_hours);
        char exch[ORIGIN_CHARS_MAX + 1] = "";
        struct store_log log;
        if (j == RECALL_CLOSED || j == RECALL_WAITING || count++ >= ROWS_KEPT) {
            continue;
        }
        if (store_log_get(o->txn, recall_grounds(c, j).log, &log) == STATUS_OK) {
            text_show(log.origin, exch, sizeof exch);
        }
        json_array_append_new(rows, recall_case_json(o->recalls, c, j, exch));
    }
    for (size_t i = 0; i < o->asked.count; i++) {
        if (asked_in_vain(&o->asked, &o->asked.issuers[i]) && count++ < ROWS_KEPT) {
            json_array_append_new(rows, asked_in_vain_json(&o->asked.issuers[i]));
        }
    }
    return end_list(o, rows, count, false);
}

static json_t *
list_impact(const struct oversight *o)
{
    json_t *rows = json_array();
    struct impact_totals totals;
    size_t count;
    bool has_gaps = false;
    const struct impact_row *all = impact_rows(o->impact, &count);
    for (size_t i = 0; i < count && i < ROWS_KEPT; i++) {
        json_array_append_new(rows, impact_json(&all[i]));
    }
    const struct impact_before *continued = impact_before(o->impact, &count);
    for (size_t i = 0; i < count && !has_gaps; i++) {
        struct store_log log;
        has_gaps = store_log_find(o->txn, text_view(continued[i].origin), &log) != STATUS_OK ||
                   log.size < continued[i].size;
    }
    impact_totals(o->impact, &totals);
    return end_list(o, rows, totals.count, has_gaps);
}

static enum status
make_lists(struct oversight *o, json_t *lists)
{
    size_t affected, restores;
    TRY(read_logs(o));
    (void)impact_rows(o->impact, &affected);
    (void)impact_before(o->impact, &restores);
    if (affected > 0 &&
        restores > 0) { /* An outcome may stand in another log than its decision. */
        o->outcomes_only = true;
        TRY(read_logs(o));
    }
    const bool made = json_object_set_new(lists, "recalls", list_recalls(o)) == 0 &&
                      json_object_set_new(lists, "impact", list_impact(o)) == 0;
    return made ? STATUS_OK : STATUS_NO_MEMORY;
}

static enum status
read_store(const char *home, const struct config *config, json_t *lists)
{
    char reason[CHARTER_REASON_CHARS];
    struct oversight o = {.network = config_main_network(config),
                          .recall_hours = RECALL_OVERDUE_HOURS};
    struct charter *charter = NULL;
    struct hash rules;
    TRY(o.network == NULL ? STATUS_NOT_FOUND : sources_home(home, &o.store));
    for (size_t i = 0; i < config->network_count; i++) {
        if (strcmp(config->networks[i].name, o.network) == 0 &&
            config->networks[i].recall_hours != 0) {
            o.recall_hours = config->networks[i].recall_hours;
        }
    }
    enum status st =
        o.store == NULL ? STATUS_NOT_FOUND : sources_rules(o.store, &o.policy, &rules);
    THEN(st, store_begin_read(o.store, &o.txn));
    THEN(st, charter_store_load(o.txn, o.network, &charter, reason));
    THEN(st, impact_open(charter, &o.impact));
    THEN(st, recall_audit_open(o.network, is_replaced, &o, &o.recalls));
    THEN(st, make_lists(&o, lists));
    if (o.txn != NULL) {
        store_abort(o.txn);
    }
    asked_free(&o.asked);
    recall_audit_close(o.recalls);
    impact_close(o.impact);
    charter_free(charter);
    policy_set_free(o.policy);
    store_close(o.store);
    return st;
}

static int
say_failure(struct cli *cli, const json_t *lists)
{
    if (!json_has_text(lists, "error")) {
        return CLI_YES;
    }
    return cli_error(cli, CLI_TROUBLE, "the exchange logs could not be read: %s",
                     json_text(lists, "error"));
}

int
audit_oversight(struct cli *cli, int argc, char **argv)
{
    char error[FILE_ERROR_CHARS], missed[STORE_MISS_CHARS];
    const int64_t began_s = (int64_t)time(NULL);
    struct config *config;
    if (!cli_operands(cli, (const struct cli_option[]){{0}}, &argc, argv, 0, 0, NULL)) {
        return CLI_TROUBLE;
    }
    if (config_read(cli->home, &config, error, sizeof error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    (void)setpriority(PRIO_PROCESS, 0, AUDIT_NICENESS);
    json_auto_t *lists = json_object();
    const enum status st = read_store(cli->home, config, lists);
    config_free(config);
    if (st != STATUS_OK) {
        json_set_text(lists, "error", store_miss_text(missed) ? missed : _(status_text(st)));
    }
    json_set_number(lists, "began", began_s);
    json_set_number(lists, "next",
                    began_s + PAUSE_S_MIN + ((int64_t)time(NULL) - began_s) * PAUSE_PER_WORK);
    if (nightly_write(cli->home, "oversight", lists, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    return say_failure(cli, lists);
}

int
oversight_list(struct cli *cli, const char *name)
{
    char error[FILE_ERROR_CHARS];
    json_auto_t *lists = nightly_read(cli->home, "oversight");
    if (lists == NULL) { /* An empty file makes the daemon start the worker. */
        lists = json_object();
        if (nightly_write(cli->home, "oversight", lists, error) != STATUS_OK) {
            return cli_error(cli, CLI_TROUBLE, "%s", error);
        }
    }
    JSON_EACH (row, json_object_get(lists, name)) {
        cli_answer(cli, row);
    }
    return say_failure(cli, lists);
}
