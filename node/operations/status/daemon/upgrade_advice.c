/* status/daemon/upgrade_advice.c: the steps that remain after an upgrade.  They are shown until
 * the operator deletes the copy of the store that the upgrade left. */
#include "proto/base.h"
#include <unistd.h>

#include "node/core/engine/parts.h"
#include "node/core/engine/replication_warnings.h"
#include "node/core/engine/warnings.h"
#include "node/core/upgrade/copies.h"
#include "node/oversight/authority/officials.h"

static bool
has_copy(const struct engine *engine, char path[HOME_IO_PATH_CHARS])
{
    return home_io_path(engine->path, UPGRADE_COPY, path) == STATUS_OK &&
           access(path, F_OK) == 0;
}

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
    if (has_copy(engine, path)) {
        warning_raise(status, advice("copy", "huren help upgrade"),
                      _("The upgrade left a copy of the store, with patients' data, in %s. "
                        "Delete it when you are sure that you will not roll back."),
                      path);
    }
}

static void
on_network_status(struct network *network, json_t *status)
{
    char path[HOME_IO_PATH_CHARS];
    struct charter_settings settings;
    struct officials all;
    if (!network_is_authority(network) || !has_copy(network->engine, path)) {
        return;
    }

    charter_settings(network->charter, &settings);
    if (settings.format < CHARTER_FORMAT_5) {
        warning_raise(
            status, advice("format", "huren network format 5"),
            _("The network still uses the earlier format, without private summaries and hosted "
              "clinics. Switch when all members have upgraded; the switch cannot be undone."));
    }
    if (officials_read(charter_document(network->charter, CHARTER_ROOT), &all) == STATUS_OK &&
        officials_who_sign(&all, CHARTER_ROOT) <= all.thresholds[CHARTER_ROOT]) {
        warning_raise(status, advice("recovery_key", "huren help official"),
                      _("If one official's key is lost, the officials can never be changed "
                        "again. Add a recovery key or another official."));
    }

    for (size_t i = 0; i < charter_member_count(network->charter); i++) {
        const Hr__MemberRow *member = charter_member_at(network->charter, i);
        if (charter_has_role(member, "hospital") && charter_has_role(member, "auditor") &&
            charter_is_member(member, engine_now_ms() / 1000)) {
            warning_raise(status,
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

const struct part engine_upgrade_advice_part = {.status = on_status,
                                                .network_status = on_network_status};
