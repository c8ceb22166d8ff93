/* engine/open.c: opens and closes a home. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "node/core/charter/refused.h"
#include "node/core/engine/departure.h"
#include "node/core/engine/engine.h"
#include "node/core/engine/parts.h"
#include "node/core/logs/candidates.h"
#include "node/core/net/control.h"
#include "proto/memory.h"
#include "proto/timer.h"
#include "proto/words.h"
#include "store/secrets.h"

enum { CHECK_QUIET_MS = 1000, CHECK_SAY_MS = 5000, CHECK_FIRST_MS = 60000 };

/* ---- opening ---- */

static void
derive_keys(struct engine *e, struct network *n)
{
    n->engine = e;
    engine_keys_open(n);
    keys_ledger(e->seed, n->name, n->ledger_key);
}

static bool
is_signed(void *ctx, struct view note)
{
    const struct network *n = ctx;
    return n->charter == NULL || charter_note_is_signed(n->charter, note);
}

static enum status
open_machines(struct engine *e, char why[HOME_IO_ERROR_CHARS])
{
    struct store_txn *txn;
    struct signgate_options gate = {0};
    enum status st = store_begin_read(e->store, &txn);
    if (st != STATUS_OK) {
        return st;
    }
    if ((st = engine_judge_start(e, txn, &gate, why)) != STATUS_OK) {
        store_abort(txn);
        return st;
    }
    why[0] = '\0'; /* The reason for an unclean start does not explain a failure below. */

    /* A command begins the new log only when it writes (engine_call), and the daemon when its
     * witnesses were asked. */
    e->asking_until_ms =
        !gate.clean && e->daemon && !e->renewed ? net_time_ms() + ENGINE_ASKING_MS : 0;
    if (!gate.clean && e->daemon && e->renewed) {
        store_abort(txn);
        st = engine_recover_start(e);
        st = st == STATUS_OK ? store_begin_read(e->store, &txn) : st;
        if (st != STATUS_OK) {
            return st;
        }
    }
    for (size_t i = 0; st == STATUS_OK && i < e->network_count; i++) {
        struct network *n = &e->networks[i];
        gate.wait_ms = n->config->start_wait_ms;
        struct gossip_options o = engine_gossip_options(n);
        o.network = n->name;
        o.institution = e->institution;
        o.gate = gate;
        o.fresh = n->exch_fresh ? n->exch.origin : NULL;
        o.is_signed = is_signed;
        o.ctx = n;
        memcpy(o.instance, e->instance, sizeof o.instance);
        st = gossip_open(&o, net_time_ms(), txn, &n->gossip);
        st = st == STATUS_OK ? engine_reload_charter(n, txn, NULL) : st;
        st = st == STATUS_OK ? parts_open(n, txn) : st;
    }
    for (size_t i = e->network_count; st == STATUS_OK && i < engine_stored_count(e); i++) {
        st = engine_reload_charter(&e->networks[i], txn, NULL);
    }
    store_abort(txn);
    for (size_t i = 0; st == STATUS_OK && i < e->network_count; i++) {
        struct gossip_event event = {.type = GOSSIP_TICK};
        engine_gossip(&e->networks[i], &event); /* the first tick updates the signing gate */
        e->networks[i].changed |= CHANGED_CHARTER;
    }
    if (st == STATUS_OK) {
        parts_changed(e);
    }
    return st;
}

/* Say how far the check before the opening is, once that takes longer than a second. */
static void
say_checking(void *ctx, unsigned percent)
{
    struct engine *e = ctx;
    int64_t now_ms = net_time_ms();
    e->checked_ms = e->checked_ms == 0 ? now_ms - CHECK_SAY_MS + CHECK_QUIET_MS : e->checked_ms;
    if (!timer_every(&e->checked_ms, now_ms, CHECK_SAY_MS)) {
        return;
    }
    home_io_checks(e->home, true);
    if (e->say != NULL) {
        engine_say(e, "checking the store, %u %%", percent);
    } else {
        fprintf(stderr, _("huren: checking the store, %u %%\n"), percent);
    }
}

static enum status
open_store(struct engine *e, char *error, size_t error_bytes)
{
    char path[HOME_IO_PATH_CHARS];
    struct store_options o = {.handle_of = candidates_handle_of,
                              .counts = origin_is_pub,
                              .must_exist = true,
                              .map_bytes_max = e->config->store_bytes_max,
                              .checking = say_checking,
                              .checking_context = e,
                              .beside = true,
                              .check_first_ms = CHECK_FIRST_MS};
    if (e->daemon) {
        o.readahead_bytes_max =
            (uint64_t)sysconf(_SC_PHYS_PAGES) * (uint64_t)sysconf(_SC_PAGESIZE);
    }
    const char *allowed = getenv("HUREN_CHECK_FIRST_MS");
    if (allowed != NULL && allowed[0] != '\0') {
        if (strlen(allowed) > 9 || allowed[strspn(allowed, "0123456789")] != '\0') {
            snprintf(error, error_bytes,
                     _("HUREN_CHECK_FIRST_MS must be a number of up to 9 digits"));
            return STATUS_MALFORMED;
        }
        o.check_first_ms = strtol(allowed, NULL, 10);
    }
    enum status st = home_io_path(e->path, "store", path);
    st = st == STATUS_OK ? store_open(path, &o, &e->store) : st;
    if (e->checked_ms != 0) {
        home_io_checks(e->home, false);
    }
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, _("the store %s: %s%s"), path, status_text(st),
                 st == STATUS_CORRUPT ? _("; huren audit verify names the places") : "");
        return st;
    }
    store_unlock_records(e->store, e->seed);
    st = departure_find_deleted(e);
    if (st == STATUS_TOO_BIG) {
        snprintf(error, error_bytes,
                 _("a node can have %d networks, including those that were deleted from "
                   "config.yaml; remove the one that was added last"),
                 ENGINE_NETWORKS_MAX);
        return st;
    }
    for (size_t i = e->network_count; i < engine_stored_count(e); i++) {
        derive_keys(e, &e->networks[i]);
    }
    st = st == STATUS_OK ? engine_own_logs_open(e) : st;
    if (st != STATUS_OK) {
        char why[ENGINE_ROOM_CHARS];
        snprintf(error, error_bytes, _("the store %s: opening its own logs: %s"), path,
                 engine_why(e, st, why));
    }
    return st;
}

static enum status
read_seed(struct engine *e, char *error)
{
    enum status st = seeds_io_read(e->path, config_passphrase(e->config), &e->seeds, error);
    if (st == STATUS_OK) {
        memcpy(e->seed, e->seeds.at[0], sizeof e->seed);
    }
    return st;
}

static enum status
open_all(struct engine *e, char *error, size_t error_bytes)
{
    char why[HOME_IO_ERROR_CHARS] = "";
    (void)config_changed(e->path, &e->config_seen);
    enum status st = config_load(e->path, &e->config, why, sizeof why);
    st = st == STATUS_OK ? read_seed(e, why) : st;
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, "%s", why[0] != '\0' ? why : status_text(st));
        return st;
    }
    memcpy(e->institution, e->config->institution, strlen(e->config->institution) + 1);
    for (size_t i = 0; i < e->config->network_count; i++) {
        struct network *n = &e->networks[e->network_count++];
        snprintf(n->name, sizeof n->name, "%s", e->config->networks[i].name);
        engine_configure_network(n, &e->config->networks[i]);
        derive_keys(e, n);
    }
    st = open_store(e, error, error_bytes);
    st = st == STATUS_OK ? parts_begin(e, error, error_bytes) : st;
    st = st == STATUS_OK ? engine_net_open(e, error, error_bytes) : st;
    if (st == STATUS_OK && (st = open_machines(e, why)) != STATUS_OK) {
        snprintf(error, error_bytes, _("opening %s: %s"), e->path,
                 why[0] != '\0' ? why : status_text(st));
    }
    return st;
}

static enum status
open_engine(const char *home, bool daemon, bool for_status, log_writer *say,
            struct engine **out, char *error, size_t error_bytes)
{
    *out = NULL;
    error[0] = '\0';
    if (sodium_init() < 0) {
        snprintf(error, error_bytes, _("libsodium cannot be started"));
        return STATUS_IO;
    }
    struct engine *e = xcalloc(1, sizeof *e);
    pid_t holder = 0;
    /* The keys in it stay out of the swap space, where this user may lock memory. */
    (void)sodium_mlock(e, sizeof *e);
    if (strlen(home) >= sizeof e->path) {
        snprintf(error, error_bytes, "%s", status_text(STATUS_TOO_BIG));
        free(e);
        return STATUS_TOO_BIG;
    }
    secrets_add(e, sizeof *e);
    parts_allocate(e, engine_parts);
    memcpy(e->path, home, strlen(home) + 1);
    e->daemon = daemon;
    e->for_status = for_status;
    e->say = say;
    e->jobs_end = &e->jobs;
    randombytes_buf(e->instance, sizeof e->instance);
    char why[HOME_IO_ERROR_CHARS] = "";
    enum status st = home_io_own(home, &e->home, &holder, why);
    if (st != STATUS_OK) {
        snprintf(error, error_bytes, "%s", why);
    } else {
        st = open_all(e, error, error_bytes);
    }
    if (st == STATUS_OK) {
        *out = e;
        e = NULL;
    }
    if (st != STATUS_OK && error[0] == '\0') {
        snprintf(error, error_bytes, _("opening %s: %s"), home, status_text(st));
    }
    engine_close(e);
    return st;
}

enum status
engine_open(const char *home, bool daemon, log_writer *say, struct engine **out, char *error,
            size_t error_bytes)
{
    return open_engine(home, daemon, false, say, out, error, error_bytes);
}

enum status
engine_open_for_status(const char *home, struct engine **out, char *error, size_t error_bytes)
{
    return open_engine(home, false, true, NULL, out, error, error_bytes);
}

void
engine_close(struct engine *e)
{
    if (e == NULL) {
        return;
    }
    engine_drop_jobs(e);
    parts_close(e);
    control_close(e->control);
    net_close(e->net);
    for (size_t i = 0; i < engine_stored_count(e); i++) {
        charter_free(e->networks[i].charter);
    }
    store_close(e->store);
    config_free(e->config);
    home_io_close(e->home);
    parts_free(e);
    secrets_remove(e, sizeof *e);
    (void)sodium_munlock(e, sizeof *e);
    free(e);
}
