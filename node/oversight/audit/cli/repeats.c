#include "node/oversight/audit/cli/repeats.h"

#include "proto/base.h"
#include <sodium.h>
#include <time.h>

#include "crypto/tlog/origin.h"
#include "node/core/commands/version.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "node/core/upgrade/glance.h"
#include "node/exchange/evidence/making.h"
#include "node/oversight/audit/charters_io.h"
#include "node/oversight/audit/logfile.h"
#include "node/oversight/audit/offer.h"
#include "node/oversight/audit/proof_io.h"
#include "node/oversight/audit/services.h"
#include "node/oversight/audit/snapshot.h"
#include "node/results/rules/items.h"
#include "node/results/rules/pack/file.h"
#include "node/results/rules/replay.h"
#include "proto/json/json_set.h"
#include "proto/list.h"
#include "proto/repeat.pb-c.h"

/* The charter versions that the author of `log` had adopted as of entry `index`. */
struct adoption {
    const char *log;
    uint64_t index;
    struct replay_state state;
};

struct maker {
    struct sources sources;
    struct charters charters; /* also holds the open store */
    struct policy_set *policy, *built_in;
    /* Maps a decision_key to a list of [log, index] pairs: first the decision, then its
     * outcomes. */
    json_t *places;
    const char *log; /* the name of the log that is being scanned */
    /* The version of each charter document that the current evidence file needs. */
    uint64_t versions[CHARTER_KIND_COUNT];
    struct adoption *adoptions;
    size_t adoption_count, adoption_room;
};

/* ---- finding the outcomes ---- */

/* The length of NETWORK/INSTITUTION/exch, which all logs of one hospital have in common. */
static size_t
author_chars(const char *log)
{
    const char *slash = strrchr(log, '/');
    return slash == NULL ? 0 : (size_t)(slash - log);
}

struct decision_key {
    char text[ORIGIN_CHARS_MAX + 2 * HASH_BYTES + 1];
};

static struct decision_key
decision_key_of(const char *log, const uint8_t leaf[HASH_BYTES])
{
    struct decision_key key;
    char hex[2 * HASH_BYTES + 1];
    snprintf(key.text, sizeof key.text, "%.*s%s", (int)author_chars(log), log,
             sodium_bin2hex(hex, sizeof hex, leaf, HASH_BYTES));
    return key;
}

/* Decode the decision entry of a finding into `box`, and set *places to its list in m->places.
 * The caller closes `box`, even on failure. */
static enum status
open_decision(struct maker *m, const json_t *finding, struct pb_box *box, json_t **places)
{
    const json_t *at = json_object_get(finding, "other");
    const char *log = json_text(at, "log");
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct hash leaf;
    pb_box_init(box);
    struct snapshot snapshot = {0};
    TRY(snapshot_prepare(&snapshot, m->charters.store));
    const enum status found = proof_entry(&m->sources, snapshot.txn, log,
                                          (uint64_t)json_number(at, "entry"), &bytes, &count);
    snapshot_release(&snapshot);
    TRY(found);
    tree_leaf_hash(bytes, count, &leaf);
    const enum status st = exch_open(box, (struct view){bytes, count});
    free(bytes);
    TRY(st);
    const Hr__ExchEntry *e = box->message;
    if (e->what_case != HR__EXCH_ENTRY__WHAT_DECIDED || e->decided->input == NULL) {
        return STATUS_MALFORMED;
    }
    *places = json_array_in(m->places, decision_key_of(log, leaf.bytes).text);
    if (json_array_size(*places) == 0) {
        json_array_append_new(*places, json_pack("[sI]", log, json_number(at, "entry")));
    }
    return STATUS_OK;
}

static struct replay_state
adopted_before(const struct maker *m, const char *log, uint64_t index)
{
    for (size_t i = m->adoption_count; i-- > 0;) {
        if (m->adoptions[i].index < index && strcmp(m->adoptions[i].log, log) == 0) {
            return m->adoptions[i].state;
        }
    }
    return (struct replay_state){0};
}

static void
note_adoption_or_outcome(void *ctx, uint64_t index, struct view entry)
{
    struct maker *m = ctx;
    struct glance g;
    struct pb_box box;
    if (glance_read(entry, &g) != STATUS_OK) {
        return;
    }

    if (g.kind == HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED) {
        struct adoption next = {m->log, index, adopted_before(m, m->log, index)};
        replay_skim(&next.state, entry);
        list_grow(&m->adoptions, &m->adoption_room, m->adoption_count + 1, sizeof next);
        m->adoptions[m->adoption_count++] = next;
    }

    if (g.kind != HR__EXCH_ENTRY__WHAT_OUTCOME && g.kind != HR__EXCH_ENTRY__WHAT_UNDONE) {
        return;
    }
    if (exch_open(&box, entry) == STATUS_OK) {
        const Hr__ExchEntry *e = box.message;
        const ProtobufCBinaryData *decided =
            g.kind == HR__EXCH_ENTRY__WHAT_UNDONE ? &e->undone->decided : &e->outcome->decided;
        if (decided->len == HASH_BYTES) {
            json_array_append_new(
                json_object_get(m->places, decision_key_of(m->log, decided->data).text),
                json_pack("[sI]", m->log, (json_int_t)index));
        }
    }
    pb_close(&box);
}

/* Scan each log of the hospitals in `findings` once, for outcomes and charter adoptions.  All
 * logs of a hospital are needed, because after a restore an outcome may be in a different log
 * than its decision. */
static enum status
scan_logs(struct maker *m, const json_t *findings)
{
    for (size_t i = 0; i < m->sources.count; i++) {
        m->log = m->sources.at[i].origin;
        JSON_EACH (finding, findings) {
            if (strncmp(json_text(finding, "log"), m->log, author_chars(m->log) + 1) == 0) {
                TRY(proof_scan(&m->sources, m->charters.store, m->log, note_adoption_or_outcome,
                               m));
                break;
            }
        }
    }
    return STATUS_OK;
}

/* ---- the charter ---- */

/* Give the replay a charter, and record which version it asked for.  The replay tries the
 * versions that the hospital could have used, and stops at one that agrees with the decision.
 * So if any agrees, it is the last one recorded. */
static enum status
lend_charter(void *ctx, const char *network, enum charter_kind kind, uint64_t *version,
             const struct charter **out)
{
    struct maker *m = ctx;
    m->versions[kind] = *version;
    return charters_one(&m->charters, network, kind, version, out);
}

static enum status
add_facts(struct maker *m, const struct origin *o, const json_t *place, const Hr__ExchEntry *e,
          struct making *to)
{
    const Hr__Decided *d = e->decided;
    const struct replay r = {version_release, m->policy, lend_charter, m};
    const struct replay_state adopted =
        adopted_before(m, json_text(place, "log"), (uint64_t)json_number(place, "entry"));
    const struct replay_case c = {o->network,
                                  party_code(o->institution, e->member),
                                  &adopted,
                                  d,
                                  offer_issuer(d, ""),
                                  NULL,
                                  NULL};
    struct replay_found found;

    for (enum charter_kind kind = CHARTER_MEMBERS; kind < CHARTER_KIND_COUNT; kind++) {
        m->versions[kind] = adopted.kinds[kind].now != 0 ? adopted.kinds[kind].now : UINT64_MAX;
    }
    TRY(replay_decided(&r, &c, &found));

    for (enum charter_kind kind = CHARTER_MEMBERS; kind < CHARTER_KIND_COUNT; kind++) {
        uint64_t version = m->versions[kind];
        enum status st = charters_one(&m->charters, o->network, kind, &version, &to->charter);

        /* The auditor may lack the document version that the hospital adopted.  A different
         * version would make a correct decision look wrong, so one is substituted only for the
         * member registry, which every evidence file needs. */
        const bool is_other = adopted.kinds[kind].now != 0 && version != m->versions[kind];
        if ((st == STATUS_NOT_FOUND || is_other) && kind != CHARTER_MEMBERS) {
            continue;
        }
        if (st == STATUS_NOT_FOUND) {
            st = charters_one(&m->charters, o->network, kind, &(uint64_t){UINT64_MAX},
                              &to->charter);
        }
        TRY(st);
        making_add_note(to, charter_document(to->charter, kind));
        if (kind == CHARTER_MEMBERS) {
            making_add_roots(to);
        }
        /* Each of these calls adds rows only if to->charter holds the kind of document that the
         * call reads. */
        making_add_row_of(to, CHARTER_MEMBERS, c.receiver, NULL);
        making_add_row_of(to, CHARTER_MEMBERS, c.issuer, NULL);
        making_add_quality(to, c.issuer, d->input->item == NULL ? "" : d->input->item);
        for (size_t i = 0; i < charter_pack_count(to->charter); i++) {
            making_add_row_of(to, CHARTER_POLICY, charter_pack_at(to->charter, i)->pack, NULL);
        }
    }
    return to->status;
}

static enum status
add_signers(struct maker *m, const struct origin *o, const Hr__ExchEntry *e, struct making *to)
{
    TRY(charters_one(&m->charters, o->network, CHARTER_MEMBERS, &(uint64_t){UINT64_MAX},
                     &to->charter));
    making_add_roots(to);
    making_add_note(to, charter_document(to->charter, CHARTER_MEMBERS));
    making_add_row_of(to, CHARTER_MEMBERS, party_code(o->institution, e->member), NULL);
    making_add_row_of(to, CHARTER_MEMBERS, offer_issuer(e->decided, o->institution), NULL);
    making_add_signers(to, o->institution, (int64_t)time(NULL));
    return to->status;
}

/* ---- one file ---- */

/* Add to the file the network-defined items that the decision names, and its rule pack unless
 * that is built into the program.  The caller frees f->pack. */
static enum status
add_rules(const struct maker *m, const Hr__Decided *d, struct making *to, Hr__RepeatFile *f)
{
    const char *const codes[] = {d->item, offer_ordered(d), d->input->item};
    const size_t fields_max = sizeof codes / sizeof *codes * REPEAT_ITEM_FIELDS;
    const struct network_item *item;
    struct pack_file pack;
    f->items = making_take(to, fields_max * sizeof *f->items);
    for (size_t i = 0; (item = policy_set_network_item(m->policy, i, NULL)) != NULL; i++) {
        const bool is_named = strcmp(item->code, codes[0]) == 0 ||
                              strcmp(item->code, codes[1]) == 0 ||
                              (codes[2] != NULL && strcmp(item->code, codes[2]) == 0);
        for (size_t k = 1; is_named && k <= REPEAT_ITEM_FIELDS && f->n_items < fields_max;
             k++) {
            f->items[f->n_items++] = (char *)(uintptr_t)network_item_get(item, k);
        }
    }
    if (d->pack_hash.len != HASH_BYTES || again_rules(m->built_in, d->pack_hash) != NULL) {
        return STATUS_OK;
    }
    TRY(policy_set_file(m->policy, policy_set_find_hash(m->policy, d->pack_hash.data), &pack));
    return pack_file_encode(&pack, NULL, &f->pack.data, &f->pack.len);
}

/* Whether `proof` passes the verifier's check under the charter `signers`.  This avoids writing
 * an evidence file that proves nothing. */
static bool
is_signed(const struct charter *signers, struct view proof)
{
    const struct knowledge known = {.charter = signers, .now_s = (int64_t)time(NULL)};
    char reason[CLAIM_REASON_CHARS];
    struct logfile l;
    struct logfile_claim read;
    struct judgement judged;
    return logfile_read(proof, &l) &&
           logfile_claim(&l, (struct view){NULL, 0}, &read) == STATUS_OK &&
           claim_judge(&known, &read.claim, &judged, reason) == STATUS_OK;
}

/* Add an inclusion proof for each entry in `places`.  Returns STATUS_BAD_SIGNATURE if a log's
 * checkpoint is not valid under to->charter, and STATUS_NOT_FOUND if `places` has no
 * outcome. */
static enum status
add_proofs(const struct maker *m, const json_t *places, struct making *to, Hr__RepeatFile *f)
{
    f->proofs = making_take(to, json_array_size(places) * sizeof *f->proofs);
    JSON_EACH (place, places) {
        ProtobufCBinaryData *proof = &f->proofs[f->n_proofs++];
        proof->data = making_take(to, TLOGPROOF_BYTES_MAX);
        TRY(proof_make(
            &m->sources, m->charters.store, json_string_value(json_array_get(place, 0)),
            (uint64_t)json_integer_value(json_array_get(place, 1)), proof->data, &proof->len));
        if (!is_signed(to->charter, (struct view){proof->data, proof->len})) {
            return STATUS_BAD_SIGNATURE;
        }
    }
    return f->n_proofs > 1 ? STATUS_OK : STATUS_NOT_FOUND;
}

static struct view
encode_repeat_file(const Hr__RepeatFile *f, struct making *to)
{
    const size_t count = REPEAT_HEAD_BYTES + hr__repeat_file__get_packed_size(f);
    uint8_t *bytes = making_take(to, count + HASH_BYTES);
    struct hash sum;
    memcpy(bytes, REPEAT_HEAD, REPEAT_HEAD_BYTES);
    hr__repeat_file__pack(f, bytes + REPEAT_HEAD_BYTES);
    sha256(bytes, count, &sum);
    memcpy(bytes + count, sum.bytes, HASH_BYTES);
    return (struct view){bytes, count + HASH_BYTES};
}

static enum status
write_repeat(struct cli *cli, struct maker *m, const json_t *finding, const char *folder,
             char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    struct making *signers = making_open(NULL), *facts = making_open(NULL);
    Hr__RepeatFile f = HR__REPEAT_FILE__INIT;
    struct pb_box box;
    struct origin o;
    json_t *places = NULL;
    f.signers = &signers->e;
    f.facts = &facts->e;

    enum status st = open_decision(m, finding, &box, &places);
    const Hr__ExchEntry *e = box.message;
    THEN(st, origin_parse(text_view(json_text(finding, "log")), &o));
    THEN(st, add_signers(m, &o, e, signers));
    THEN(st, add_proofs(m, places, signers, &f));
    THEN(st, add_facts(m, &o, json_object_get(finding, "other"), e, facts));
    THEN(st, add_rules(m, e->decided, facts, &f));

    if (st == STATUS_OK && folder == NULL) {
        const struct view file = encode_repeat_file(&f, facts);
        (void)fwrite(file.bytes, 1, file.count, cli->bytes);
    } else if (st == STATUS_OK) {
        snprintf(path, sizeof path, "%s/%s.repeat", folder, json_text(finding, "id"));
        st = file_write(path, encode_repeat_file(&f, facts), 0600, true, error);
    }

    free(f.pack.data);
    pb_close(&box);
    making_close(signers);
    making_close(facts);
    return st;
}

/* ---- all files ---- */

/* List the logs to read in m->sources.  A log that was handed over as a file is used if the
 * data directory does not have all of it, or if the audit found damage in it. */
static enum status
list_logs(struct cli *cli, struct maker *m, const json_t *logs)
{
    struct sources *s = &m->sources;
    JSON_EACH (log, logs) {
        const bool is_held = json_number(log, "damages") == 0 &&
                             json_number(log, "home_size") >= json_number(log, "size");
        if (json_has_text(log, "path") && !is_held) {
            sources_add(s, json_text(log, "path"), json_text(log, "log"));
        }
    }
    const struct audit_work all_held = {.home = cli->home, .logs = &(struct audit_logs){0}};
    return sources_list(s, &all_held, m->charters.store, NULL, NULL);
}

int
repeats_write(struct cli *cli, const json_t *findings, const json_t *logs, const char *folder)
{
    char error[FILE_ERROR_CHARS] = "";
    struct maker m = {.places = json_object()};
    struct hash unused;
    int code = CLI_YES;

    enum status st = sources_home(cli->home, &m.charters.store);
    if (st == STATUS_OK && m.charters.store == NULL) {
        snprintf(error, sizeof error, "%s", _("it needs the charter of a data directory"));
        st = STATUS_NOT_FOUND;
    }
    THEN(st, sources_rules(m.charters.store, &m.policy, &unused));
    THEN(st, sources_rules(NULL, &m.built_in, &unused));
    THEN(st, list_logs(cli, &m, logs));

    JSON_EACH (finding, findings) {
        struct pb_box box;
        json_t *places;
        pb_box_init(&box);
        THEN(st, open_decision(&m, finding, &box, &places));
        pb_close(&box);
    }
    THEN(st, scan_logs(&m, findings));

    JSON_EACH (finding, findings) {
        THEN(st, write_repeat(cli, &m, finding, folder, error));
        if (st == STATUS_BAD_SIGNATURE) {
            /* Report this finding, and go on with the files of other hospitals. */
            code =
                cli_error(cli, CLI_TROUBLE,
                          "%s has no evidence, because no valid key has signed the log %s. If "
                          "the hospital's key was revoked, ask for the log again.",
                          json_text(finding, "id"), json_text(finding, "log"));
            st = STATUS_OK;
        }
    }

    json_decref(m.places);
    free(m.adoptions);
    policy_set_free(m.policy);
    policy_set_free(m.built_in);
    charters_free(&m.charters);
    sources_free(&m.sources);
    store_close(m.charters.store);
    if (st == STATUS_OK) {
        return code;
    }
    return cli_error(cli, CLI_TROUBLE, "the evidence of a repeat could not be made: %s",
                     error[0] != '\0' ? error : _(status_text(st)));
}

int
repeats_deliver(struct cli *cli, const char *decision)
{
    const char *slash = strrchr(decision, '/');
    assert(slash != NULL);

    json_auto_t *log = json_stringn(decision, (size_t)(slash - decision));
    json_auto_t *findings =
        json_pack("[{s:s,s:O,s:{s:O,s:I}}]", "id", decision, "log", log, "other", "log", log,
                  "entry", strtoll(slash + 1, NULL, 10));
    return repeats_write(cli, findings, NULL, NULL);
}
