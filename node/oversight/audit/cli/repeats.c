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

/* Decode the decision entry of a finding into `box`, and set *places to its list in
 * maker->places. The caller closes `box`, even on failure. */
static enum status
open_decision(struct maker *maker, const json_t *finding, struct pb_box *box, json_t **places)
{
    const json_t *at = json_object_get(finding, "other");
    const char *log = json_text(at, "log");
    uint8_t *bytes = NULL;
    size_t count = 0;
    struct hash leaf;
    pb_box_init(box);
    struct snapshot snapshot = {0};
    TRY(snapshot_prepare(&snapshot, maker->charters.store));
    const enum status found = proof_entry(&maker->sources, snapshot.txn, log,
                                          (uint64_t)json_number(at, "entry"), &bytes, &count);
    snapshot_release(&snapshot);
    TRY(found);
    tree_leaf_hash(bytes, count, &leaf);
    const enum status st = exch_open(box, (struct view){bytes, count});
    free(bytes);
    TRY(st);
    const Hr__ExchEntry *entry = box->message;
    if (entry->what_case != HR__EXCH_ENTRY__WHAT_DECIDED || entry->decided->input == NULL) {
        return STATUS_MALFORMED;
    }

    *places = json_array_in(maker->places, decision_key_of(log, leaf.bytes).text);
    if (json_array_size(*places) == 0) {
        json_array_append_new(*places, json_pack("[sI]", log, json_number(at, "entry")));
    }
    return STATUS_OK;
}

static struct replay_state
adopted_before(const struct maker *maker, const char *log, uint64_t index)
{
    for (size_t i = maker->adoption_count; i-- > 0;) {
        if (maker->adoptions[i].index < index && strcmp(maker->adoptions[i].log, log) == 0) {
            return maker->adoptions[i].state;
        }
    }
    return (struct replay_state){0};
}

static void
note_adoption_or_outcome(void *ctx, uint64_t index, struct view entry)
{
    struct maker *maker = ctx;
    struct glance glance;
    struct pb_box box;
    if (glance_read(entry, &glance) != STATUS_OK) {
        return;
    }

    if (glance.kind == HR__EXCH_ENTRY__WHAT_CHARTER_ADOPTED) {
        struct adoption next = {maker->log, index, adopted_before(maker, maker->log, index)};
        replay_skim(&next.state, entry);
        list_grow(&maker->adoptions, &maker->adoption_room, maker->adoption_count + 1,
                  sizeof next);
        maker->adoptions[maker->adoption_count++] = next;
    }

    if (glance.kind != HR__EXCH_ENTRY__WHAT_OUTCOME &&
        glance.kind != HR__EXCH_ENTRY__WHAT_UNDONE) {
        return;
    }

    if (exch_open(&box, entry) == STATUS_OK) {
        const Hr__ExchEntry *exchange = box.message;
        const ProtobufCBinaryData *decided = glance.kind == HR__EXCH_ENTRY__WHAT_UNDONE
                                                 ? &exchange->undone->decided
                                                 : &exchange->outcome->decided;
        if (decided->len == HASH_BYTES) {
            json_array_append_new(
                json_object_get(maker->places, decision_key_of(maker->log, decided->data).text),
                json_pack("[sI]", maker->log, (json_int_t)index));
        }
    }
    pb_close(&box);
}

/* Scan each log of the hospitals in `findings` once, for outcomes and charter adoptions.  All
 * logs of a hospital are needed, because after a restore an outcome may be in a different log
 * than its decision. */
static enum status
scan_logs(struct maker *maker, const json_t *findings)
{
    for (size_t i = 0; i < maker->sources.count; i++) {
        maker->log = maker->sources.at[i].origin;
        JSON_EACH (finding, findings) {
            if (strncmp(json_text(finding, "log"), maker->log, author_chars(maker->log) + 1) ==
                0) {
                TRY(proof_scan(&maker->sources, maker->charters.store, maker->log,
                               note_adoption_or_outcome, maker));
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
    struct maker *maker = ctx;
    maker->versions[kind] = *version;
    return charters_one(&maker->charters, network, kind, version, out);
}

static enum status
add_facts(struct maker *maker, const struct origin *origin, const json_t *place,
          const Hr__ExchEntry *entry, struct making *to)
{
    const Hr__Decided *decided = entry->decided;
    const struct replay replay = {version_release, maker->policy, lend_charter, maker};
    const struct replay_state adopted =
        adopted_before(maker, json_text(place, "log"), (uint64_t)json_number(place, "entry"));
    const struct replay_case replay_case = {origin->network,
                                            party_code(origin->institution, entry->member),
                                            &adopted,
                                            decided,
                                            offer_issuer(decided, ""),
                                            NULL,
                                            NULL};
    struct replay_found found;

    for (enum charter_kind kind = CHARTER_MEMBERS; kind < CHARTER_KIND_COUNT; kind++) {
        maker->versions[kind] =
            adopted.kinds[kind].now != 0 ? adopted.kinds[kind].now : UINT64_MAX;
    }

    TRY(replay_decided(&replay, &replay_case, &found));

    for (enum charter_kind kind = CHARTER_MEMBERS; kind < CHARTER_KIND_COUNT; kind++) {
        uint64_t version = maker->versions[kind];
        enum status st =
            charters_one(&maker->charters, origin->network, kind, &version, &to->charter);

        /* The auditor may lack the document version that the hospital adopted.  A different
         * version would make a correct decision look wrong, so one is substituted only for the
         * member registry, which every evidence file needs. */
        const bool is_other = adopted.kinds[kind].now != 0 && version != maker->versions[kind];
        if ((st == STATUS_NOT_FOUND || is_other) && kind != CHARTER_MEMBERS) {
            continue;
        }
        if (st == STATUS_NOT_FOUND) {
            st = charters_one(&maker->charters, origin->network, kind, &(uint64_t){UINT64_MAX},
                              &to->charter);
        }
        TRY(st);
        making_add_note(to, charter_document(to->charter, kind));
        if (kind == CHARTER_MEMBERS) {
            making_add_roots(to);
        }

        /* Each of these calls adds rows only if to->charter holds the kind of document that the
         * call reads. */
        making_add_row_of(to, CHARTER_MEMBERS, replay_case.receiver, NULL);
        making_add_row_of(to, CHARTER_MEMBERS, replay_case.issuer, NULL);
        making_add_quality(to, replay_case.issuer,
                           decided->input->item == NULL ? "" : decided->input->item);
        for (size_t i = 0; i < charter_pack_count(to->charter); i++) {
            making_add_row_of(to, CHARTER_POLICY, charter_pack_at(to->charter, i)->pack, NULL);
        }
    }
    return to->status;
}

static enum status
add_signers(struct maker *maker, const struct origin *origin, const Hr__ExchEntry *entry,
            struct making *to)
{
    TRY(charters_one(&maker->charters, origin->network, CHARTER_MEMBERS,
                     &(uint64_t){UINT64_MAX}, &to->charter));
    making_add_roots(to);
    making_add_note(to, charter_document(to->charter, CHARTER_MEMBERS));
    making_add_row_of(to, CHARTER_MEMBERS, party_code(origin->institution, entry->member),
                      NULL);
    making_add_row_of(to, CHARTER_MEMBERS, offer_issuer(entry->decided, origin->institution),
                      NULL);
    making_add_signers(to, origin->institution, (int64_t)time(NULL));
    return to->status;
}

/* ---- one file ---- */

/* Add to the file the network-defined items that the decision names, and its rule pack unless
 * that is built into the program.  The caller frees file->pack. */
static enum status
add_rules(const struct maker *maker, const Hr__Decided *decided, struct making *to,
          Hr__RepeatFile *file)
{
    const char *const codes[] = {decided->item, offer_ordered(decided), decided->input->item};
    const size_t fields_max = sizeof codes / sizeof *codes * REPEAT_ITEM_FIELDS;
    const struct network_item *item;
    struct pack_file pack;
    file->items = making_take(to, fields_max * sizeof *file->items);
    for (size_t i = 0; (item = policy_set_network_item(maker->policy, i, NULL)) != NULL; i++) {
        const bool is_named = strcmp(item->code, codes[0]) == 0 ||
                              strcmp(item->code, codes[1]) == 0 ||
                              (codes[2] != NULL && strcmp(item->code, codes[2]) == 0);
        for (size_t k = 1; is_named && k <= REPEAT_ITEM_FIELDS && file->n_items < fields_max;
             k++) {
            file->items[file->n_items++] = text_lend(network_item_get(item, k));
        }
    }
    if (decided->pack_hash.len != HASH_BYTES ||
        again_rules(maker->built_in, decided->pack_hash) != NULL) {
        return STATUS_OK;
    }

    TRY(policy_set_file(maker->policy,
                        policy_set_find_hash(maker->policy, decided->pack_hash.data), &pack));
    return pack_file_encode(&pack, NULL, &file->pack.data, &file->pack.len);
}

/* Whether `proof` passes the verifier's check under the charter `signers`.  This avoids writing
 * an evidence file that proves nothing. */
static bool
is_signed(const struct charter *signers, struct view proof)
{
    const struct knowledge known = {.charter = signers, .now_s = (int64_t)time(NULL)};
    char reason[CLAIM_REASON_CHARS];
    struct logfile logfile;
    struct logfile_claim read;
    struct judgement judged;
    return logfile_read(proof, &logfile) &&
           logfile_claim(&logfile, (struct view){NULL, 0}, &read) == STATUS_OK &&
           claim_judge(&known, &read.claim, &judged, reason) == STATUS_OK;
}

/* Add an inclusion proof for each entry in `places`.  Returns STATUS_BAD_SIGNATURE if a log's
 * checkpoint is not valid under to->charter, and STATUS_NOT_FOUND if `places` has no
 * outcome. */
static enum status
add_proofs(const struct maker *maker, const json_t *places, struct making *to,
           Hr__RepeatFile *file)
{
    file->proofs = making_take(to, json_array_size(places) * sizeof *file->proofs);
    JSON_EACH (place, places) {
        ProtobufCBinaryData *proof = &file->proofs[file->n_proofs++];
        proof->data = making_take(to, TLOGPROOF_BYTES_MAX);
        TRY(proof_make(
            &maker->sources, maker->charters.store, json_string_value(json_array_get(place, 0)),
            (uint64_t)json_integer_value(json_array_get(place, 1)), proof->data, &proof->len));
        if (!is_signed(to->charter, (struct view){proof->data, proof->len})) {
            return STATUS_BAD_SIGNATURE;
        }
    }
    return file->n_proofs > 1 ? STATUS_OK : STATUS_NOT_FOUND;
}

static struct view
encode_repeat_file(const Hr__RepeatFile *file, struct making *to)
{
    const size_t count = REPEAT_HEAD_BYTES + hr__repeat_file__get_packed_size(file);
    uint8_t *bytes = making_take(to, count + HASH_BYTES);
    struct hash sum;
    memcpy(bytes, REPEAT_HEAD, REPEAT_HEAD_BYTES);
    hr__repeat_file__pack(file, bytes + REPEAT_HEAD_BYTES);
    sha256(bytes, count, &sum);
    memcpy(bytes + count, sum.bytes, HASH_BYTES);
    return (struct view){bytes, count + HASH_BYTES};
}

static enum status
write_repeat(struct cli *cli, struct maker *maker, const json_t *finding, const char *folder,
             char error[FILE_ERROR_CHARS])
{
    char path[FILE_PATH_CHARS_MAX];
    struct making *signers = making_open(NULL), *facts = making_open(NULL);
    Hr__RepeatFile repeat_file = HR__REPEAT_FILE__INIT;
    struct pb_box box;
    struct origin origin;
    json_t *places = NULL;
    repeat_file.signers = &signers->e;
    repeat_file.facts = &facts->e;

    enum status st = open_decision(maker, finding, &box, &places);
    const Hr__ExchEntry *entry = box.message;
    THEN(st, origin_parse(text_view(json_text(finding, "log")), &origin));
    THEN(st, add_signers(maker, &origin, entry, signers));
    THEN(st, add_proofs(maker, places, signers, &repeat_file));
    THEN(st, add_facts(maker, &origin, json_object_get(finding, "other"), entry, facts));
    THEN(st, add_rules(maker, entry->decided, facts, &repeat_file));

    if (st == STATUS_OK && folder == NULL) {
        const struct view file = encode_repeat_file(&repeat_file, facts);
        (void)fwrite(file.bytes, 1, file.count, cli->bytes);
    } else if (st == STATUS_OK) {
        snprintf(path, sizeof path, "%s/%s.repeat", folder, json_text(finding, "id"));
        st = file_write(path, encode_repeat_file(&repeat_file, facts), 0600, true, error);
    }

    free(repeat_file.pack.data);
    pb_close(&box);
    making_close(signers);
    making_close(facts);
    return st;
}

/* ---- all files ---- */

/* List the logs to read in maker->sources.  A log that was handed over as a file is used if the
 * data directory does not have all of it, or if the audit found damage in it. */
static enum status
list_logs(struct cli *cli, struct maker *maker, const json_t *logs)
{
    struct sources *sources = &maker->sources;
    JSON_EACH (log, logs) {
        const bool is_held = json_number(log, "damages") == 0 &&
                             json_number(log, "home_size") >= json_number(log, "size");
        if (json_has_text(log, "path") && !is_held) {
            sources_add(sources, json_text(log, "path"), json_text(log, "log"));
        }
    }
    const struct audit_work all_held = {.home = cli->home, .logs = &(struct audit_logs){0}};
    return sources_list(sources, &all_held, maker->charters.store, NULL, NULL);
}

int
repeats_write(struct cli *cli, const json_t *findings, const json_t *logs, const char *folder)
{
    char error[FILE_ERROR_CHARS] = "";
    struct maker maker = {.places = json_object()};
    struct hash unused;
    int code = CLI_YES;

    enum status st = sources_home(cli->home, &maker.charters.store);
    if (st == STATUS_OK && maker.charters.store == NULL) {
        snprintf(error, sizeof error, "%s", _("it needs the charter of a data directory"));
        st = STATUS_NOT_FOUND;
    }

    THEN(st, sources_rules(maker.charters.store, &maker.policy, &unused));
    THEN(st, sources_rules(NULL, &maker.built_in, &unused));
    THEN(st, list_logs(cli, &maker, logs));

    JSON_EACH (finding, findings) {
        struct pb_box box;
        json_t *places;
        pb_box_init(&box);
        THEN(st, open_decision(&maker, finding, &box, &places));
        pb_close(&box);
    }

    THEN(st, scan_logs(&maker, findings));

    JSON_EACH (finding, findings) {
        THEN(st, write_repeat(cli, &maker, finding, folder, error));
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

    json_decref(maker.places);
    free(maker.adoptions);
    policy_set_free(maker.policy);
    policy_set_free(maker.built_in);
    charters_free(&maker.charters);
    sources_free(&maker.sources);
    store_close(maker.charters.store);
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
