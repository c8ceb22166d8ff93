#include "node/results/publish/cli/own_reports.h"

#include <sodium.h>
#include <string.h>

#include "crypto/record.h"
#include "node/core/charter/store.h"
#include "node/core/home/seeds_io.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/parties.h"
#include "node/core/logs/sealed_report.h"
#include "node/results/publish/restricted_keys.h"
#include "proto/json/json_read.h"
#include "proto/list.h"
#include "proto/patient/identifier.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/words.h"
#include "store/log.h"

enum { LOOK_BACK_QUARTERS = 80 };

/* ---- the home ---- */

static bool
choose_network(struct cli *cli, const char *name, struct report_home *h)
{
    const struct config_network *n = NULL;
    if (name != NULL) {
        n = config_network(h->config, name);
    } else if (h->config->network_count == 1) {
        n = &h->config->networks[0];
    }
    if (n == NULL && (name != NULL || h->config->network_count > 1)) {
        cli_error(cli, CLI_TROUBLE,
                  name != NULL
                      ? "%s is no network of this data directory; huren status lists them"
                      : N_("name the network with --network; huren status lists them"),
                  name);
        return false;
    }
    h->network = n == NULL ? NULL : n->name;
    return true;
}

bool
report_home_open(struct cli *cli, const char *network, struct report_home *h)
{
    char error[CONFIG_ERROR_CHARS] = "", reason[CHARTER_REASON_CHARS] = "";
    enum status st = config_load(cli->home, &h->config, error, sizeof error);
    if (st != STATUS_OK) {
        return cli_fail(cli, "%s", error[0] != '\0' ? error : status_text(st));
    }
    h->institution = party_code(h->config->institution, cli->member);
    if (!choose_network(cli, network, h)) {
        return false;
    }
    st = beside_open(cli, &h->beside);
    if (st == STATUS_OK && h->network != NULL) {
        st = charter_store_load(h->beside.txn, h->network, &h->charter, reason);
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    if (st != STATUS_OK) {
        return cli_fail(cli, "reading the store of %s: %s%s%s", cli->home, status_text(st),
                        reason[0] != '\0' ? ": " : "", reason);
    }
    return true;
}

void
report_home_close(struct report_home *h)
{
    charter_free(h->charter);
    beside_close(&h->beside);
    config_free(h->config);
    memset(h, 0, sizeof *h);
}

/* ---- the patient's keys ---- */

/* Write the patient's number as it is published under.  False: an error was written. */
static bool
normalise(struct cli *cli, const struct charter *c, const json_t *patient,
          char value[IDENTIFIER_CHARS_MAX + 1])
{
    const char *type = json_text(patient, "type"), *why = "";
    struct charter_settings settings;
    enum status st =
        identifier_normalise(type, text_view(json_text(patient, "value")),
                             (struct view){NULL, 0}, IDENTIFIER_ANY_DAY, value, &why);
    charter_settings(c, &settings);
    if (st == STATUS_UNSUPPORTED &&
        list_has_text(settings.identifier_types, settings.identifier_type_count, type)) {
        st = STATUS_OK;
    }
    if (st != STATUS_OK) {
        cli_error(cli, CLI_TROUBLE, "the patient's number %s",
                  why[0] != '\0' ? why : _("is of no type that is published under"));
    }
    return st == STATUS_OK;
}

/* Derive the patient's keys from all network keys.  *count is 0 when the home has no
 * network key. */
static enum status
patient_keys_of(struct cli *cli, const struct report_home *h, const char *type,
                const char *value, struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX],
                size_t *count, uint8_t ledger_key[KEY_BYTES])
{
    char error[FILE_ERROR_CHARS] = "";
    struct network_keys own;
    struct network_key epochs[NETWORK_KEY_EPOCHS_MAX];
    size_t n = 0;
    *count = 0;
    struct seeds seeds;
    enum status st = seeds_io_read(cli->home, config_passphrase(h->config), &seeds, error);
    if (st != STATUS_OK) {
        cli_error(cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
        return STATUS_IO;
    }
    keys_ledger(seeds.at[0], h->network, ledger_key);
    store_unlock_records(h->beside.store, seeds.at[0]);
    st = STATUS_NOT_FOUND;
    for (size_t i = seeds.count; i-- > 0 && st != STATUS_OK && n == 0;) {
        keys_derive(seeds.at[i], h->network, &own);
        st = charter_network_keys(h->charter, h->config->institution, &own.box, epochs, &n,
                                  NULL);
        keys_wipe(&own);
    }
    seeds_io_wipe(&seeds);
    st = st == STATUS_BAD_KEY || st == STATUS_NOT_FOUND ? STATUS_OK : st;
    for (size_t i = 0; st == STATUS_OK && i < n; i++) {
        st = token_patient_keys(&epochs[i], type, value, &keys[i]);
        *count += st == STATUS_OK;
    }
    sodium_memzero(epochs, sizeof epochs);
    if (st != STATUS_OK || *count == 0) {
        cli_error(cli, CLI_TROUBLE, "%s",
                  st != STATUS_OK
                      ? status_text(st)
                      : _("no network key is sealed to this hospital yet: huren status "
                          "says why"));
    }
    return st == STATUS_OK && *count == 0 ? STATUS_UNAVAILABLE : st;
}

/* ---- the record ---- */

struct report_search {
    const char *report_id;
    report_own_fn each;
    void *user;
    size_t found, damaged;
    uint8_t ledger_key[KEY_BYTES];
};

static enum status
try_leaf(const struct report_home *h, const struct candidate *c,
         const struct patient_keys *keys, struct report_search *s)
{
    Hr__Report *report = NULL;
    struct pb_box box;
    uint8_t k[KEY_BYTES] = {0};
    struct report_own own = {.entry = c, .k = k};
    pb_box_init(&box);
    enum status st = store_record_get(h->beside.txn, c->log, c->leaf, &c->sealed, &own.record);
    THEN(st, c->held ? held_k(h->beside.txn, s->ledger_key, c->log, c->leaf, k)
                     : record_k(own.record, keys[c->patient].record_key, k));
    THEN(st, sealed_report_open((struct sealed_report){own.record, h->network, c->institution},
                                k, &box.arena, &report));
    if (st == STATUS_OK && report->patient == NULL) {
        st = STATUS_MALFORMED;
    }
    if (st != STATUS_OK) {
        s->damaged += st != STATUS_NO_MEMORY;
        st = st == STATUS_NO_MEMORY ? st : STATUS_OK;
    } else if (strcmp(report->report_id, s->report_id) == 0) {
        s->found++;
        st = s->each(s->user, report, &own);
    }
    sodium_memzero(k, sizeof k);
    pb_close(&box);
    return st;
}

static enum status
search_leaves(const struct report_home *h, const struct patient_keys *keys, size_t key_count,
              int64_t now_s, struct report_search *s)
{
    struct candidates found;
    uint16_t day = 0;
    enum status st = token_day_of_ms(now_s * 1000, &day);
    uint32_t last = token_quarter_of_day(day) + 1;
    if (st != STATUS_OK || last < LOOK_BACK_QUARTERS) {
        return STATUS_MALFORMED;
    }
    st = candidates_find(h->beside.txn, h->network, keys, key_count, last - LOOK_BACK_QUARTERS,
                         last, &found);
    candidates_open_own(&found, keys, h->institution, s->ledger_key);
    for (size_t i = 0; st == STATUS_OK && i < found.count; i++) {
        const struct candidate *c = &found.at[i];
        if (c->state == CANDIDATE_LIVE && strcmp(c->institution, h->institution) == 0 &&
            strcmp(c->node, h->config->institution) == 0) {
            st = try_leaf(h, c, keys, s);
        }
    }
    candidates_free(&found);
    return st;
}

int
report_own_find(struct cli *cli, const struct report_home *h, const json_t *patient,
                const char *report_id, int64_t now_s, report_own_fn each, void *user)
{
    char value[IDENTIFIER_CHARS_MAX + 1];
    struct patient_keys keys[NETWORK_KEY_EPOCHS_MAX];
    struct report_search s = {.report_id = report_id, .each = each, .user = user};
    size_t count = 0;
    if (h->network == NULL || h->charter == NULL) {
        return cli_error(cli, CLI_TROUBLE,
                         "this data directory has no charter yet, so it published nothing; "
                         "huren join shows whether the authority has admitted this hospital");
    }
    if (!normalise(cli, h->charter, patient, value)) {
        return CLI_TROUBLE;
    }
    enum status st =
        patient_keys_of(cli, h, json_text(patient, "type"), value, keys, &count, s.ledger_key);
    if (st == STATUS_OK) {
        st = search_leaves(h, keys, count, now_s, &s);
        if (st != STATUS_OK) {
            cli_error(cli, CLI_TROUBLE, "searching our own log: %s", status_text(st));
        }
    }
    sodium_memzero(keys, sizeof keys);
    sodium_memzero(value, sizeof value);
    sodium_memzero(s.ledger_key, sizeof s.ledger_key);
    if (st != STATUS_OK) {
        return CLI_TROUBLE;
    }
    if (s.damaged > 0) {
        cli_error(cli, CLI_NO, "%zu records of this patient could not be read", s.damaged);
    }
    return s.found > 0 ? CLI_YES
                       : cli_error(cli, CLI_NO,
                                   "no report with this number stands for this patient in our "
                                   "log (perhaps withdrawn, or published under another number "
                                   "of the patient)");
}
