/* status/daemon/upgrade_advice.c: the steps that remain after an update. */
#include "proto/base.h"
#include "proto/day.h"
#include <time.h>
#include <unistd.h>

#include "node/core/engine/parts.h"
#include "node/core/engine/replication_warnings.h"
#include "node/core/engine/warnings.h"
#include "node/core/upgrade/copies.h"
#include "node/oversight/authority/officials.h"
#include "store/kv.h"
#include "store/log.h"

enum { ADVICE_S = 30 * DAY_S, WHOLE_TEXTS_SINCE = 16, OWN_FINDINGS_SINCE = 17 };

static struct warning
advice(const char *about, const char *command)
{
    return (struct warning){WARNING_WATCH, "upgrade", .about = about, .command = command,
                            .advice = true};
}

static void
on_status(const struct engine *engine, json_t *status)
{
    char path[HOME_IO_PATH_CHARS];
    if (home_io_path(engine->path, UPGRADE_COPY, path) == STATUS_OK &&
        access(path, F_OK) == 0) {
        warning_raise(status, ENDS_IN_SHELL, advice("copy", "huren help upgrade"),
                      _("The upgrade left a copy of the store, with patients' data, in %s. "
                        "Delete it when the node works and you have a new backup."),
                      path);
    }
}

static void
advise_officials(const struct network *network, json_t *status)
{
    struct charter_settings settings;
    struct officials all;
    charter_settings(network->charter, &settings);
    if (settings.format < CHARTER_FORMAT_5) {
        warning_raise(
            status, ENDS_ON("/govern/access"), advice("format", "huren network format 5"),
            _("The network still uses the earlier format, without private summaries and hosted "
              "clinics. Switch when all members have upgraded; the switch cannot be undone."));
    }
    if (officials_read(charter_document(network->charter, CHARTER_ROOT), &all) == STATUS_OK &&
        officials_who_sign(&all, CHARTER_ROOT) <= all.thresholds[CHARTER_ROOT]) {
        warning_raise(status, ENDS_ON("/govern/members"),
                      advice("recovery_key", "huren help official"),
                      _("If one official's key is lost, the officials can never be changed "
                        "again. Add a recovery key or another official."));
    }

    for (size_t i = 0; i < charter_member_count(network->charter); i++) {
        const Hr__MemberRow *member = charter_member_at(network->charter, i);
        if (charter_has_role(member, "hospital") && charter_has_role(member, "auditor") &&
            charter_is_member(member, engine_now_ms() / 1000)) {
            warning_raise(status, ENDS_BY_NOTED,
                          (struct warning){WARNING_SOON, "hospital_audits",
                                           .about = member->institution,
                                           .command = "huren help charter", .advice = true},
                          _("%s is a hospital and an auditor, so it can link the other "
                            "hospitals' look-ups to its own patients. Unless they agree to "
                            "that, give this role to the health commission instead."),
                          member->name);
        }
    }
}

/* The log keeps only what was read, so it cannot show which reports are concerned. */
static void
advise_issuer(struct store_txn *txn, json_t *status)
{
    uint64_t format;
    if (store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(UPDATED_FROM_NAME),
                         &format) != STATUS_OK) {
        return;
    }

    if (format < OWN_FINDINGS_SINCE) {
        warning_raise(
            status, ENDS_BY_NOTED, advice("findings", "huren help older"),
            _("Releases before 0.17.0 could publish a referrer's diagnosis as the finding "
              "of an examination, and ignored a word such as void in a file name in GBK. "
              "Withdraw such reports and send them again, and import such files again."));
    }
    if (format < WHOLE_TEXTS_SINCE) {
        warning_raise(
            status, ENDS_BY_NOTED, advice("texts", "huren help older"),
            _("Releases before 0.16.0 could drop signs and exponents from RTF or HTML, "
              "so that 3×4mm became 34mm. If a system sends such texts, import its "
              "reports again. Each text that changes is published as a correction."));
    }
}

static void
inspect(struct network *network, struct store_txn *txn, json_t *status)
{
    uint64_t updated_s;
    if (store_kv_get_u64(txn, SPACE_HOME, text_view(""), text_view(UPDATED_NAME), &updated_s) !=
            STATUS_OK ||
        (uint64_t)time(NULL) > updated_s + ADVICE_S) {
        return;
    }
    if (network_is_authority(network)) {
        advise_officials(network, status);
    }

    struct store_log log;
    if (store_log_get(txn, network->pub.id, &log) == STATUS_OK && log.size > 0) {
        advise_issuer(txn, status);
    }
}

const struct part engine_upgrade_advice_part = {.status = on_status, .inspect = inspect};
