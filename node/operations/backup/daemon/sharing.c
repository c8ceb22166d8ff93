/* backup/daemon/sharing.c: keeps a restore from silently undoing settings that limit sharing.
 *
 * This part journals each change of a source's query, columns, constants or codes, or of the
 * code map's sensitive tests and issuers, and each revoked token, password and invitation
 * (publish/journal/settings.h).  Journaling begins with the first backup, or with `backup:` in
 * config.yaml.
 *
 * When the journal is replayed after a restore, the part revokes the tokens again, and warns of
 * files that lack a journaled change.  Such a lost change pauses its source.  It pauses all
 * input if it concerns the code map, publish_to, a source of the kind PROFILE_MESSAGES, or a
 * source with a sender column.  The RPC "restore-confirm" accepts the files as they are, and
 * answers {confirmed}. */
#include "proto/base.h"

#include "crypto/hash_chain.h"
#include "node/core/engine/replication_warnings.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/backup_history_io.h"
#include "node/core/tokens/account_io.h"
#include "node/core/tokens/daemon/current.h"
#include "node/core/tokens/revoked_io.h"
#include "node/operations/backup/advice.h"
#include "node/results/publish/daemon/publishing.h"
#include "node/results/publish/journal/journal.h"
#include "node/results/publish/journal/settings.h"
#include "node/results/source/profiles_io.h"
#include "proto/day.h"
#include "proto/timer.h"

#define CODEMAP_FILE "codemap.csv"
enum {
    LOOK_MS = 250,
    RETRY_MS = 5000,
    CODEMAP_BYTES_MAX = 64 << 20,
    WRITE_BYTES = 64 * 1024,
    TOKENS_SHOWN_S = 7 * DAY_S,
    DECISIONS_SHOWN_S = 30 * DAY_S /* two rounds of a weekly drive, and time to act */
};
static const char *const files[] = {PROFILES_FILE, CODEMAP_FILE, "tokens", ACCOUNTS_FILE};
/* The name of the setting that records that a network gets no new results, so that a restore
 * does not resume publishing there. */
static const char unfed[] = SETTING_OF_ALL "publish_to";

struct sharing {
    struct file_seen seen[sizeof files / sizeof *files];
    int64_t looked_ms;
    bool is_due, is_fed;
};

/* The state of comparing the settings in the files with the digests that the store has for one
 * network. */
struct comparison {
    struct job job;
    struct network *network;
    /* maps each setting's name to its digest, computed from the files */
    json_t *digests;
    /* the operator's "restore-confirm" call; NULL in a background comparison */
    struct call_sink *sink;
    bool writes, journals;
    json_int_t differences, confirmed;
};

extern const struct part engine_sharing_part;

/* ---- digests of the settings in the files ---- */

static uint64_t
hash_fact(const char *field, const char *name, const char *value)
{
    return hash_chain(hash_chain(hash_chain(0, text_view(field)), text_view(name)),
                      text_view(value == NULL ? "" : value));
}

/* Hash a source's profile as a sum, so that the order of its entries does not matter.  The
 * query is included because it may filter out confidential rows, and every field because a
 * change to it may have repaired a mistake. */
static uint64_t
digest_of_profile(const struct profile *profile)
{
    uint64_t sum = hash_fact("", "query", json_text(profile->settings, "query")) +
                   hash_fact("", "fill_down", profile->fill_down ? "yes" : "no");
    for (size_t i = 0; i <= FIELD_TEST; i++) {
        const char *field = field_name(i);
        json_t *means = json_object_get(profile->means, field);
        sum += hash_fact(field, "constant", i < FIELD_TEST ? profile->constants[i] : NULL);
        for (size_t k = 0; k < profile->column_count; k++) {
            if (profile->columns[k].field == i) {
                sum += hash_fact(field, "column", profile->columns[k].heading);
            }
        }
        for (void *at = json_object_iter(means); at != NULL;
             at = json_object_iter_next(means, at)) {
            sum += hash_fact(field, json_object_iter_key(at),
                             json_string_value(json_object_iter_value(at)));
        }
    }
    return sum;
}

static enum status
set_digest(json_t *digests, const char *prefix, const char *subject, uint64_t digest)
{
    char name[SETTING_NAME_CHARS];
    snprintf(name, sizeof name, "%s%.80s", prefix, subject);
    return json_set_number(digests, name, digest >> 1 | 1) == 0 ? STATUS_OK : STATUS_NO_MEMORY;
}

static enum status
read_profiles(const char *home, json_t *digests)
{
    char error[FILE_ERROR_CHARS];
    struct profiles all;
    enum status st = profiles_read(home, &all, error);
    for (size_t i = 0; i < all.count; i++) {
        const struct profile *profile = all.at[i];
        const bool hides_its_name =
            profile->kind == PROFILE_MESSAGES || profile_has_field(profile, COLUMN_SENDER);
        THEN(st, set_digest(digests, hides_its_name ? SETTING_OF_ALL : SETTING_OF_SOURCE,
                            profile->name, digest_of_profile(profile)));
    }
    profiles_free(&all);
    return st;
}

/* Add a digest of the code map's rows that affect sharing.  They are found by keyword; a false
 * match costs at worst a needless confirmation after a restore. */
static enum status
read_codemap(const char *home, json_t *digests)
{
    char path[HOME_IO_PATH_CHARS], error[FILE_ERROR_CHARS], *rest;
    uint64_t digest = 0;
    uint8_t *text;
    size_t count;
    TRY(home_io_path(home, CODEMAP_FILE, path));
    const enum status st = file_read(path, CODEMAP_BYTES_MAX, &text, &count, error);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }

    for (char *row = strtok_r((char *)text, "\r\n", &rest); row != NULL;
         row = strtok_r(NULL, "\r\n", &rest)) {
        if (row[0] != '#' && (strstr(row, "sensitive") != NULL ||
                              strstr(row, "member") != NULL || strstr(row, "OBX-11") != NULL)) {
            digest = hash_chain(digest, text_view(row));
        }
    }

    free(text);
    return digest == 0 ? STATUS_OK : set_digest(digests, SETTING_OF_ALL, CODEMAP_FILE, digest);
}

static void
say(void *engine, const char *line)
{
    engine_say(engine, "%s", line);
}

/* Apply the revocations that the store records to the data directory's files.  Then add an
 * entry to `digests` for each revoked credential. */
static enum status
read_revoked(const struct network *network, struct store_txn *txn, json_t *digests)
{
    json_auto_t *set = json_object();
    struct setting setting = {.name = SETTING_OF_TOKEN};
    while (settings_next(txn, network->name, &setting) == STATUS_OK) {
        if (json_set_flag(set, setting.name + strlen(SETTING_OF_TOKEN), true) != 0) {
            return STATUS_CORRUPT; /* The name is not UTF-8. */
        }
    }
    TRY(revoked_apply(network->engine->path, set, say, network->engine));
    (void)json_object_clear(set);
    revoked_list(network->engine->path, set);
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        TRY(set_digest(digests, SETTING_OF_TOKEN, json_object_iter_key(at), 1));
    }
    return STATUS_OK;
}

/* ---- comparing ---- */

static enum status
follow_file(struct comparison *comparison, struct store_txn *txn, const struct setting *stored)
{
    const uint64_t digest = (uint64_t)json_number(comparison->digests, stored->name);
    const bool agrees = digest == stored->digest;
    const bool shares_less = stored->digest == 0 && strcmp(stored->name, unfed) == 0;
    const bool must_wait =
        stored->replayed && !agrees && !shares_less && comparison->sink == NULL;
    struct publisher *publisher;
    if (must_wait || (agrees && !stored->replayed)) {
        return STATUS_OK;
    }

    comparison->differences++;
    if (!comparison->writes) {
        return STATUS_OK;
    }

    comparison->confirmed += stored->replayed;
    TRY(settings_put(txn, comparison->network->name, stored->name, digest, false));
    if (agrees || !comparison->journals) {
        return STATUS_OK;
    }

    TRY(engine_publisher(comparison->network, txn, &publisher));
    journal_add_setting(publisher, stored->name, digest);
    return publisher_flush(publisher);
}

static enum status
compare(struct store_txn *txn, void *ctx)
{
    struct comparison *comparison = ctx;
    json_auto_t *unknown = json_copy(comparison->digests);
    struct setting setting = {0};
    enum status st;
    comparison->confirmed = 0;
    while ((st = settings_next(txn, comparison->network->name, &setting)) == STATUS_OK) {
        (void)json_object_del(unknown, setting.name);
        /* Skip the settings of tokens, because a revocation is never undone. */
        if (!text_begins(text_view(setting.name), SETTING_OF_TOKEN)) {
            TRY(follow_file(comparison, txn, &setting));
        }
    }

    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    for (void *at = json_object_iter(unknown); at != NULL;
         at = json_object_iter_next(unknown, at)) {
        setting = (struct setting){0};
        snprintf(setting.name, sizeof setting.name, "%s", json_object_iter_key(at));
        TRY(follow_file(comparison, txn, &setting));
    }
    return STATUS_OK;
}

static void
compared(void *ctx, enum status st)
{
    struct comparison *comparison = ctx;
    struct sharing *sharing = network_state(comparison->network, &engine_sharing_part);
    if (st != STATUS_OK) {
        sharing->is_due = true;
        sharing->looked_ms = net_time_ms() + RETRY_MS;
    } else if (comparison->journals) {
        comparison->network->pub.dirty = true;
    }

    if (comparison->sink != NULL && st != STATUS_OK) {
        engine_fail(comparison->sink, CALL_NOT_CHANGED, "{s:s}", "why", status_text(st));
    } else if (comparison->sink != NULL) {
        engine_answer(comparison->sink, json_pack("{s:I}", "confirmed", comparison->confirmed));
        comparison->sink->done(comparison->sink->ctx, 0);
    }

    json_decref(comparison->digests);
    free(comparison);
}

/* Return whether a backup was made, restored or configured.  Until then, changed settings need
 * no journal entry, because every future backup will contain them. */
static bool
may_have_backup(const struct engine *engine)
{
    struct backup_history history;
    backup_history_read(engine->path, &history);
    return history.made_s != 0 || history.restored_s != 0 ||
           engine->config->backup.target[0] != '\0' || engine->config->backup.external;
}

static void
begin_comparison(struct network *network, struct call_sink *sink)
{
    struct engine *engine = network->engine;
    struct store_txn *txn = NULL;
    struct comparison *comparison = xcalloc(1, sizeof *comparison);
    *comparison =
        (struct comparison){.network = network, .sink = sink, .digests = json_object()};
    enum status st = store_begin_read(engine->store, &txn);
    THEN(st, engine_is_rebuilt(network, txn) ? STATUS_OK : STATUS_NOT_YET);
    THEN(st, read_revoked(network, txn, comparison->digests));
    THEN(st, read_profiles(engine->path, comparison->digests));
    THEN(st, read_codemap(engine->path, comparison->digests));
    THEN(st, config_publishes_to(engine->config, network->name)
                 ? STATUS_OK
                 : set_digest(comparison->digests, unfed, "", 1));
    THEN(st, compare(txn, comparison));
    store_abort(txn);
    if (st != STATUS_OK || comparison->differences == 0) {
        compared(comparison, st);
        return;
    }

    comparison->writes = true;
    comparison->journals = may_have_backup(engine);
    engine_write(engine, &comparison->job, STORE_EXCHANGE, WRITE_BYTES, compare, compared,
                 comparison);
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    for (struct network *network = engine->networks;
         network < engine->networks + engine->network_count; network++) {
        struct sharing *sharing = network_state(network, &engine_sharing_part);
        char path[HOME_IO_PATH_CHARS];
        if (!timer_every(&sharing->looked_ms, now_ms, LOOK_MS)) {
            continue;
        }
        for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
            sharing->is_due |= home_io_path(engine->path, files[i], path) == STATUS_OK &&
                               file_changed(path, &sharing->seen[i]);
        }
        sharing->is_due |=
            sharing->is_fed != config_publishes_to(engine->config, network->name);
        sharing->is_fed = config_publishes_to(engine->config, network->name);
        if (sharing->is_due && engine->asking_until_ms == 0 && engine_can_journal(network)) {
            sharing->is_due = false;
            begin_comparison(network, NULL);
        }
    }
}

static void
on_changed(struct network *network, unsigned what)
{
    struct sharing *sharing = network_state(network, &engine_sharing_part);
    if ((what & CHANGED_REBUILT) != 0) {
        sharing->is_due = true;
        sharing->looked_ms = 0;
    }
}

static void
on_confirm(struct network *network, const struct call *call, struct call_sink *sink)
{
    (void)call;
    if (engine_can_journal(network) || engine_may_publish(network, sink)) {
        begin_comparison(network, sink);
    }
}

static bool
has_tokens(const struct engine *engine)
{
    const struct live_tokens *tokens = tokens_current(engine->path);
    return tokens != NULL && tokens->count > 0;
}

static void
inspect(struct network *network, struct store_txn *txn, json_t *status)
{
    struct setting setting = {0};
    struct backup_history history;
    backup_history_read(network->engine->path, &history);
    while (settings_next(txn, network->name, &setting) == STATUS_OK &&
           !text_begins(text_view(setting.name), SETTING_OF_TOKEN)) {
        const char *subject = setting.name + strcspn(setting.name, " ") + 1;
        if (setting.replayed) {
            warning_raise(
                status, ENDS_IN_SHELL,
                (struct warning){WARNING_NOW, "restored_settings", .about = subject,
                                 .since_s = history.restored_s,
                                 .command = "huren help restore"},
                _("What %s says about columns, codes or sharing was changed after the "
                  "backup, so the reports that depend on it are paused. Repeat the change. If "
                  "this warning stays, check the settings and run huren restore --confirm."),
                subject);
        }
    }

    const bool awaits_journal = !engine_is_rebuilt(network, txn);
    /* Most decisions can be repeated only after the wait, and a drive may have missed days. */
    const bool may_lack_decisions =
        !network_is_online(network) &&
        engine_now_ms() / 1000 - history.restored_s < DECISIONS_SHOWN_S;
    if ((may_lack_decisions || (awaits_journal && network->engine->restored)) &&
        history.restored_s != 0 && network->current_key != NULL) {
        /* The operator repeats what happened since the task's time, so that is the backup's. */
        warning_raise(status, ENDS_BY_NOTED,
                      (struct warning){WARNING_SOON, "restored_decisions",
                                       .since_s = history.lost_from_s,
                                       .command = "huren help restore", .advice = true},
                      "%s", restore_advice());
    }
    if (awaits_journal && engine_now_ms() / 1000 - history.restored_s < TOKENS_SHOWN_S &&
        has_tokens(network->engine)) {
        warning_raise(status, ENDS_BY_NOTED,
                      (struct warning){
                          WARNING_SOON, "restored_tokens", .since_s = history.restored_s,
                          .command = "huren token list", .details = "/tokens", .advice = true},
                      _("The restore has brought back the access tokens of the backup. Revoke "
                        "again those that were revoked later."));
    }
}

static const struct part_call calls[] = {{"restore-confirm", .network = on_confirm}, {0}};

const struct part engine_sharing_part = {.network_bytes = sizeof(struct sharing),
                                         .calls = calls,
                                         .inspect = inspect,
                                         .changed = on_changed,
                                         .tick = on_tick};
