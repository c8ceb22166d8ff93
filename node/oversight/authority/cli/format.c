#include "node/oversight/authority/cli/format.h"

#include "proto/base.h"
#include <time.h>

#include "node/core/charter/settings_diff.h"
#include "node/core/commands/dialogue.h"
#include "node/core/net/call.h"
#include "node/oversight/authority/cli/member_dialogue.h"
#include "node/oversight/authority/cli/propose.h"

enum { DIALS_AT_ONCE = 32, POLLS = 30, POLL_NS = 100 * 1000 * 1000 };

static bool
has_node(const Hr__MemberRow *member)
{
    return member->n_keys > 0 && charter_is_member(member, time(NULL));
}

static bool
knows_format_5(const char *software)
{
    static const char early[] = "huren 0.";
    if (strncmp(software, early, sizeof early - 1) == 0) {
        return strtol(software + sizeof early - 1, NULL, 10) >= 5;
    }
    return strpbrk(software, "123456789") != NULL;
}

static int
check_some(struct drafts *drafts, const Hr__MemberRow *const *members, size_t count)
{
    json_auto_t *releases = NULL;
    json_auto_t *dial = json_array();
    for (size_t i = 0; i < count; i++) {
        json_array_append_new(dial, json_string(members[i]->institution));
    }

    bool waiting = true;
    for (int poll = 0; waiting && poll < POLLS; poll++) {
        nanosleep(&(struct timespec){.tv_nsec = poll == 0 ? 0 : POLL_NS}, NULL);
        json_decref(releases);
        json_t *args = json_pack("{s:s,s:O*}", "network", charter_network(drafts->charter),
                                 "dial", poll == 0 ? dial : NULL);
        const int code = call_run_read(drafts->cli, "releases", args, &releases);
        if (code != CLI_YES) {
            return code;
        }
        waiting = false;
        for (size_t i = 0; i < count; i++) {
            waiting |= members[i]->n_addresses > 0 &&
                       json_object_get(releases, members[i]->institution) == NULL;
        }
    }

    for (size_t i = 0; i < count; i++) {
        const Hr__MemberRow *member = members[i];
        const char *software =
            json_string_value(json_object_get(releases, member->institution));
        if (software == NULL) {
            cli_error(drafts->cli, CLI_YES,
                      "%s (%s) could not be reached: ask whether it runs release 0.5 or later",
                      member->name, member->institution);
        } else if (!knows_format_5(software)) {
            cli_error(drafts->cli, CLI_YES, "%s (%s) runs %s and needs an update", member->name,
                      member->institution, software);
        }
    }
    return CLI_YES;
}

int
format_check_nodes(struct drafts *drafts)
{
    const Hr__MemberRow *some[DIALS_AT_ONCE];
    const size_t members = charter_member_count(drafts->charter);
    char own[INSTITUTION_CHARS_MAX + 1];
    size_t count = 0;
    int code = own_institution(drafts->cli, own);
    for (size_t i = 0; code == CLI_YES && i < members; i++) {
        const Hr__MemberRow *member = charter_member_at(drafts->charter, i);
        if (has_node(member) && strcmp(member->institution, own) != 0) {
            some[count++] = member;
        }
        if (count == DIALS_AT_ONCE || i + 1 == members) {
            code = check_some(drafts, some, count);
            count = 0;
        }
    }
    return code;
}

static bool
proposes_open_summaries(const struct drafts *drafts)
{
    struct charter_settings settings;
    charter_settings(drafts->charter, &settings);
    for (size_t i = 0; !settings.private_summaries && i < charter_member_count(drafts->charter);
         i++) {
        const Hr__MemberRow *member = charter_member_at(drafts->charter, i);
        if (has_node(member) && charter_has_role(member, "hospital") &&
            member->n_addresses == 0) {
            cli_error(drafts->cli, CLI_YES,
                      "%s (%s) has no address, so summaries stay open. If it is online, add "
                      "--private-summaries",
                      member->name, member->institution);
            return true;
        }
    }
    return false;
}

struct format_edit {
    bool keeps_format, open_summaries, full, digest, done;
};

static void
set_format(ProtobufCMessage *row, void *user)
{
    struct format_edit *edit = user;
    Hr__NetworkSettings *settings = ((Hr__PolicyRow *)row)->settings;
    if (settings != NULL) {
        static char full[] = "full";
        settings->format = edit->keeps_format ? settings->format : CHARTER_FORMAT_5;
        settings->open_summaries = edit->open_summaries && settings->format >= CHARTER_FORMAT_5;
        settings->replication = edit->full ? full : settings->replication;
        if (edit->digest) {
            settings_use_digests(settings);
        }
        edit->done = true;
    }
}

static int
propose_settings(struct drafts *drafts, struct format_edit edit)
{
    struct charter_next next = {0};
    int code = draft_begin(drafts, CHARTER_POLICY, &next);
    if (code == CLI_YES && next.base != NULL &&
        !charter_next_copy(drafts->cli, &next, set_format, &edit)) {
        code = CLI_TROUBLE;
    }
    if (code == CLI_YES && !edit.done) {
        code = cli_error(drafts->cli, CLI_NO,
                         "the policy has no settings yet: add settings.format: 5 to its "
                         "source; huren help charter");
    }
    if (code == CLI_YES) {
        code = draft_save(drafts, &next);
    }

    charter_next_end(&next);
    return code;
}

int
propose_format(struct drafts *drafts, enum format_summaries summaries)
{
    if (summaries == FORMAT_SUMMARIES_DIGEST) {
        struct charter_settings now;
        charter_settings(drafts->charter, &now);
        return propose_settings(
            drafts,
            (struct format_edit){.open_summaries = !now.private_summaries, .digest = true});
    }
    const bool opens = summaries == FORMAT_SUMMARIES_PROPOSED
                           ? proposes_open_summaries(drafts)
                           : summaries != FORMAT_SUMMARIES_PRIVATE;
    return propose_settings(drafts,
                            (struct format_edit){.open_summaries = opens,
                                                 .full = summaries == FORMAT_SUMMARIES_FULL});
}

int
propose_for_offline(struct drafts *drafts, bool *drafted)
{
    struct charter *after = NULL;
    bool any = false;
    const int code = draft_charter(drafts, &after);
    for (size_t i = 0; after != NULL && !any && i < charter_member_count(after); i++) {
        any = changes_leave_without_values(drafts->charter, charter_member_at(after, i),
                                           time(NULL));
    }

    charter_free(after);
    struct charter_settings settings;
    charter_settings(drafts->charter, &settings);
    const struct format_edit edit = {
        .keeps_format = true,
        .open_summaries = true,
        .full = any && dialogue_agrees(drafts->cli, dialogue_replication_question(), false)};
    *drafted =
        edit.full || (any && settings.private_summaries &&
                      dialogue_agrees(drafts->cli,
                                      _("With open summaries it can at least request values by "
                                        "drive, but every hospital can read the days and items "
                                        "of new reports without a trace. Open the summaries?"),
                                      false));
    return *drafted ? propose_settings(drafts, edit) : code;
}
