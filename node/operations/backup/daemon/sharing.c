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
#include "proto/timer.h"

#define CODEMAP_FILE "codemap.csv"
enum {
    LOOK_MS = 250,
    RETRY_MS = 5000,
    CODEMAP_BYTES_MAX = 64 << 20,
    WRITE_BYTES = 64 * 1024,
    TOKENS_SHOWN_S = 7 * 86400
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
digest_of_profile(const struct profile *p)
{
    uint64_t sum = hash_fact("", "query", json_text(p->settings, "query")) +
                   hash_fact("", "fill_down", p->fill_down ? "yes" : "no");
    for (size_t i = 0; i <= FIELD_TEST; i++) {
        const char *field = field_name(i);
        json_t *means = json_object_get(p->means, field);
        sum += hash_fact(field, "constant", i < FIELD_TEST ? p->constants[i] : NULL);
        for (size_t k = 0; k < p->column_count; k++) {
            if (p->columns[k].field == i) {
                sum += hash_fact(field, "column", p->columns[k].heading);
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
        const struct profile *p = all.at[i];
        const bool hides_its_name =
            p->kind == PROFILE_MESSAGES || profile_has_field(p, COLUMN_SENDER);
        THEN(st, set_digest(digests, hides_its_name ? SETTING_OF_ALL : SETTING_OF_SOURCE,
                            p->name, digest_of_profile(p)));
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
read_revoked(const struct network *n, struct store_txn *txn, json_t *digests)
{
    json_auto_t *set = json_object();
    struct setting s = {.name = SETTING_OF_TOKEN};
    while (settings_next(txn, n->name, &s) == STATUS_OK) {
        if (json_set_flag(set, s.name + strlen(SETTING_OF_TOKEN), true) != 0) {
            return STATUS_CORRUPT; /* The name is not UTF-8. */
        }
    }
    TRY(revoked_apply(n->engine->path, set, say, n->engine));
    (void)json_object_clear(set);
    revoked_list(n->engine->path, set);
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        TRY(set_digest(digests, SETTING_OF_TOKEN, json_object_iter_key(at), 1));
    }
    return STATUS_OK;
}

/* ---- comparing ---- */

static enum status
follow_file(struct comparison *c, struct store_txn *txn, const struct setting *stored)
{
    const uint64_t digest = (uint64_t)json_number(c->digests, stored->name);
    const bool agrees = digest == stored->digest;
    const bool shares_less = stored->digest == 0 && strcmp(stored->name, unfed) == 0;
    const bool must_wait = stored->replayed && !agrees && !shares_less && c->sink == NULL;
    struct publisher *p;
    if (must_wait || (agrees && !stored->replayed)) {
        return STATUS_OK;
    }
    c->differences++;
    if (!c->writes) {
        return STATUS_OK;
    }
    c->confirmed += stored->replayed;
    TRY(settings_put(txn, c->network->name, stored->name, digest, false));
    if (agrees || !c->journals) {
        return STATUS_OK;
    }
    TRY(engine_publisher(c->network, txn, &p));
    journal_add_setting(p, stored->name, digest);
    return publisher_flush(p);
}

static enum status
compare(struct store_txn *txn, void *ctx)
{
    struct comparison *c = ctx;
    json_auto_t *unknown = json_copy(c->digests);
    struct setting s = {0};
    enum status st;
    c->confirmed = 0;
    while ((st = settings_next(txn, c->network->name, &s)) == STATUS_OK) {
        (void)json_object_del(unknown, s.name);
        /* Skip the settings of tokens, because a revocation is never undone. */
        if (!text_begins(text_view(s.name), SETTING_OF_TOKEN)) {
            TRY(follow_file(c, txn, &s));
        }
    }
    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    for (void *at = json_object_iter(unknown); at != NULL;
         at = json_object_iter_next(unknown, at)) {
        s = (struct setting){0};
        snprintf(s.name, sizeof s.name, "%s", json_object_iter_key(at));
        TRY(follow_file(c, txn, &s));
    }
    return STATUS_OK;
}

static void
compared(void *ctx, enum status st)
{
    struct comparison *c = ctx;
    struct sharing *s = network_state(c->network, &engine_sharing_part);
    if (st != STATUS_OK) {
        s->is_due = true;
        s->looked_ms = net_time_ms() + RETRY_MS;
    } else if (c->journals) {
        c->network->pub.dirty = true;
    }
    if (c->sink != NULL && st != STATUS_OK) {
        engine_fail(c->sink, CALL_NOT_CHANGED, "{s:s}", "why", status_text(st));
    } else if (c->sink != NULL) {
        engine_answer(c->sink, json_pack("{s:I}", "confirmed", c->confirmed));
        c->sink->done(c->sink->ctx, 0);
    }
    json_decref(c->digests);
    free(c);
}

/* Return whether a backup was made, restored or configured.  Until then, changed settings need
 * no journal entry, because every future backup will contain them. */
static bool
may_have_backup(const struct engine *e)
{
    struct backup_history h;
    backup_history_read(e->path, &h);
    return h.made_s != 0 || h.restored_s != 0 || e->config->backup.target[0] != '\0' ||
           e->config->backup.external;
}

static void
begin_comparison(struct network *n, struct call_sink *sink)
{
    struct engine *e = n->engine;
    struct store_txn *txn = NULL;
    struct comparison *c = xcalloc(1, sizeof *c);
    *c = (struct comparison){.network = n, .sink = sink, .digests = json_object()};
    enum status st = store_begin_read(e->store, &txn);
    THEN(st, engine_is_rebuilt(n, txn) ? STATUS_OK : STATUS_NOT_YET);
    THEN(st, read_revoked(n, txn, c->digests));
    THEN(st, read_profiles(e->path, c->digests));
    THEN(st, read_codemap(e->path, c->digests));
    THEN(st, config_publishes_to(e->config, n->name) ? STATUS_OK
                                                     : set_digest(c->digests, unfed, "", 1));
    THEN(st, compare(txn, c));
    store_abort(txn);
    if (st != STATUS_OK || c->differences == 0) {
        compared(c, st);
        return;
    }
    c->writes = true;
    c->journals = may_have_backup(e);
    engine_write(e, &c->job, STORE_EXCHANGE, WRITE_BYTES, compare, compared, c);
}

static void
on_tick(struct engine *e, int64_t now_ms)
{
    for (struct network *n = e->networks; n < e->networks + e->network_count; n++) {
        struct sharing *s = network_state(n, &engine_sharing_part);
        char path[HOME_IO_PATH_CHARS];
        if (!timer_every(&s->looked_ms, now_ms, LOOK_MS)) {
            continue;
        }
        for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
            s->is_due |= home_io_path(e->path, files[i], path) == STATUS_OK &&
                         file_changed(path, &s->seen[i]);
        }
        s->is_due |= s->is_fed != config_publishes_to(e->config, n->name);
        s->is_fed = config_publishes_to(e->config, n->name);
        if (s->is_due && e->asking_until_ms == 0 && engine_can_journal(n)) {
            s->is_due = false;
            begin_comparison(n, NULL);
        }
    }
}

static void
on_changed(struct network *n, unsigned what)
{
    struct sharing *s = network_state(n, &engine_sharing_part);
    if ((what & CHANGED_REBUILT) != 0) {
        s->is_due = true;
        s->looked_ms = 0;
    }
}

static void
on_confirm(struct network *n, const struct call *call, struct call_sink *sink)
{
    (void)call;
    if (engine_can_journal(n) || engine_may_publish(n, sink)) {
        begin_comparison(n, sink);
    }
}

static bool
has_tokens(const struct engine *e)
{
    const struct live_tokens *tokens = tokens_current(e->path);
    return tokens != NULL && tokens->count > 0;
}

static void
inspect(struct network *n, struct store_txn *txn, json_t *o)
{
    struct setting s = {0};
    struct backup_history h;
    backup_history_read(n->engine->path, &h);
    while (settings_next(txn, n->name, &s) == STATUS_OK &&
           !text_begins(text_view(s.name), SETTING_OF_TOKEN)) {
        const char *subject = s.name + strcspn(s.name, " ") + 1;
        if (s.replayed) {
            warning_raise(
                o,
                (struct warning){WARNING_NOW, "restored_settings", .about = subject,
                                 .since_s = h.restored_s, .command = "huren help restore"},
                _("What %s says about columns, codes or sharing was changed after the "
                  "backup, so the reports that depend on it are paused. Repeat the change. If "
                  "this warning stays, check the settings and run huren restore --confirm."),
                subject);
        }
    }
    const bool awaits_journal = !engine_is_rebuilt(n, txn);
    if (awaits_journal && n->engine->restored && h.restored_s != 0 && n->current_key != NULL) {
        warning_raise(o,
                      (struct warning){WARNING_SOON, "restored_decisions",
                                       .since_s = h.restored_s, .command = "huren help restore",
                                       .advice = true},
                      "%s", restore_advice());
    }
    if (awaits_journal && engine_now_ms() / 1000 - h.restored_s < TOKENS_SHOWN_S &&
        has_tokens(n->engine)) {
        warning_raise(o,
                      (struct warning){WARNING_SOON, "restored_tokens", .since_s = h.restored_s,
                                       .command = "huren token list", .advice = true},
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
