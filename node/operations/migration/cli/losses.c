/* migration/cli/losses.c: see migration/cli/losses.h.  A feature that stores something which
 * the previous release ignores needs a line here. */
#include "node/operations/migration/cli/losses.h"

#include <time.h>
#include <unistd.h>

#include "crypto/tlog/origin.h"
#include "node/core/attachments/references.h"
#include "node/core/charter/hosts.h"
#include "node/core/charter/store.h"
#include "node/core/home/home_io.h"
#include "node/core/ledger/ledger.h"
#include "node/core/tokens/account_io.h"
#include "node/core/tokens/token_io.h"
#include "node/exchange/recall/rows.h"
#include "node/operations/migration/cli/codemap_rows.h"
#include "node/oversight/authority/network_keys_io.h"
#include "node/oversight/authority/officials.h"
#include "node/results/publish/erasure/erased_persons.h"
#include "node/results/publish/journal/opt_out.h"
#include "node/results/publish/journal/rebuild.h"
#include "node/results/publish/journal/settings.h"
#include "node/results/rules/pack/file.h"
#include "node/results/source/profiles_io.h"
#include "proto/ledger.pb-c.h"
#include "proto/page.h"
#include "proto/pbcheck.h"
#include "store/cursor.h"
#include "store/kv.h"
#include "store/log.h"

enum { SETTINGS_BYTES_MAX = 1024 * 1024, DRAFT_HEADER_LINES = 3 };

/* Append a loss to search->losses, unless `count` is 0.  `subject` names what is affected, such
 * as a network, a setting or a file. */
static enum status
add_loss(const struct loss_search *search, const char *kind, const char *subject,
         uint64_t count, const char *text)
{
    if (count == 0) {
        return STATUS_OK;
    }
    json_t *loss = json_pack("{s:s,s:s,s:I,s:s}", "kind", kind, "subject", subject, "count",
                             (json_int_t)count, "text", text);
    return json_array_append_new(search->losses, loss) == 0 ? STATUS_OK : STATUS_NO_MEMORY;
}

/* ---- losses from replacing the store by its pre-upgrade copy ---- */

/* Read from `row` when its local patient number was last moved or merged; *at_s gets 0 if it
 * never was. */
static enum status
moved_at(struct view row, int64_t *at_s)
{
    struct pb_box box;
    const enum status st =
        pb_open(&box, &hr__patient_number__descriptor, row, STORE_KV_VALUE_BYTES_MAX);
    if (st == STATUS_OK) {
        const Hr__PatientNumber *number = box.message;
        *at_s = number->changed;
    }
    pb_close(&box);
    return st;
}

/* Add to *count the rows of `in` that `other` lacks and, unless `only_missing`, those that
 * differ.  In SPACE_NUMBERS only a different time of the last move counts. */
static enum status
count_differences(struct store_txn *in, struct store_txn *other, uint8_t space,
                  const char *network, bool only_missing, uint64_t *count)
{
    struct cursor cursor = cursor_under(in, space, network, text_view(""));
    while (cursor_next(&cursor)) {
        struct view theirs = text_view("");
        const enum status st =
            store_kv_get(other, space, text_view(network), cursor.name, &theirs);
        const bool missing = st == STATUS_NOT_FOUND;
        TRY(missing ? STATUS_OK : st);
        bool differs = missing || (!only_missing && !view_equal(cursor.value, theirs));
        if (differs && space == SPACE_NUMBERS) {
            int64_t ours_s = 0, theirs_s = 0;
            TRY(moved_at(cursor.value, &ours_s));
            TRY(missing ? STATUS_OK : moved_at(theirs, &theirs_s));
            differs = ours_s != theirs_s;
        }
        *count += differs;
    }
    return cursor.status;
}

static enum status
find_decisions(const struct loss_search *search, const char *network)
{
    static const struct {
        uint8_t space;
        const char *kind, *text;
    } tables[] = {
        {SPACE_OPT_OUT, "opt_outs",
         N_("Opt-outs end: other hospitals receive the results under these patient identifiers "
            "again.")},
        {SPACE_WORKLIST, "worklists",
         N_("Reports that clinics have not yet published from their page are lost.")},
        {SPACE_ERASED, "erasures", N_("Erasures are undone, and must be repeated.")},
        {SPACE_NUMBERS, "moves",
         N_("Moves and merges of patient numbers are forgotten, and must be repeated.")},
        {SPACE_RELEASE, "grants",
         N_("Grants and revocations of restricted reports are undone, and must be repeated.")},
        {SPACE_TAKEN_BACK, "withdrawals",
         N_("Withdrawn reports may be published again if the laboratory resends them without "
            "their withdrawals.")}};
    for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
        uint64_t count = 0;
        TRY(count_differences(search->now, search->before, tables[i].space, network, false,
                              &count));

        /* Revoking a grant deletes its row, so also count the rows that only the old store
         * has. */
        if (tables[i].space == SPACE_RELEASE) {
            TRY(count_differences(search->before, search->now, SPACE_RELEASE, network, true,
                                  &count));
        }
        TRY(add_loss(search, tables[i].kind, network, count, _(tables[i].text)));
    }
    return STATUS_OK;
}

static enum status
find_entries(const struct loss_search *search)
{
    uint64_t published = 0, exchanged = 0, waiting = 0;
    struct store_log log = {.origin = text_view("")};
    enum status st;
    while ((st = store_log_next(search->now, log.origin, &log)) == STATUS_OK) {
        struct store_log old = {.size = 0};
        TRY(none_is_fine(store_log_find(search->before, log.origin, &old)));
        if ((log.flags & STORE_LOG_OWN) != 0 && log.size > old.size) {
            *(origin_is_pub(log.origin) ? &published : &exchanged) += log.size - old.size;
        }
    }

    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    TRY(count_differences(search->now, search->before, SPACE_QUARANTINE, "", true, &waiting));
    const char *us = search->config->institution;
    TRY(add_loss(search, "reports", us, published,
                 _("Entries that were published since the update lose their reports, which the "
                   "laboratory must resend.")));
    TRY(add_loss(search, "quarantine", us, waiting,
                 _("Messages that entered the quarantine since the update are lost, and must "
                   "be resent.")));
    return add_loss(search, "exchanges", us, exchanged,
                    _("Entries of the exchange log since the update, such as look-ups and "
                      "outcomes, are lost here."));
}

/* ---- features that the earlier release lacks ---- */

static enum status
find_settings(const struct loss_search *search)
{
    static const struct {
        const char *name;
        bool in_0_4;
    } added[] = {{"alarm_secret", true}, {"alarm_smtp", true},   {"audit", true},
                 {"backup", true},       {"map", true},          {"preselect_days", true},
                 {"public_url", true},   {"http_return", false}, {"archive", false}};
    char path[HOME_IO_PATH_CHARS], line[32];
    const char *refused = _("The earlier release does not start until this setting is removed "
                            "from config.yaml.");
    uint8_t *bytes;
    size_t count;
    TRY(home_io_path(search->home, "config.yaml", path));
    TRY(file_read(path, SETTINGS_BYTES_MAX, &bytes, &count, search->error));
    enum status st = STATUS_OK;
    for (size_t i = 0; i < sizeof added / sizeof *added; i++) {
        if (added[i].in_0_4 && search->format == 4) {
            continue;
        }
        snprintf(line, sizeof line, "\n%s:", added[i].name);
        const bool set = text_begins((struct view){bytes, count}, line + 1) ||
                         strstr((const char *)bytes, line) != NULL;
        THEN(st, add_loss(search, "setting", added[i].name, set, refused));
    }

    const bool mail_over_tls = text_begins(text_view(search->config->alarm_smtp), "smtps:");
    THEN(st, add_loss(search, "setting", "alarm_smtp", search->format == 4 && mail_over_tls,
                      refused));
    free(bytes);
    return st;
}

static enum status
find_sources(const struct loss_search *search)
{
    struct profiles profiles;
    char error[FILE_ERROR_CHARS]; /* A damaged file must not prevent the rollback. */
    const size_t count =
        profiles_read(search->home, &profiles, error) == STATUS_OK ? profiles.count : 1;
    enum status st = STATUS_OK;
    for (size_t i = 0; i < profiles.count; i++) {
        const struct profile *profile = profiles.at[i];
        THEN(st, add_loss(search, "patient_numbers", profile->name,
                          profile->numbers == NUMBERS_OPEN && profile_asks_numbers(profile),
                          _("The earlier release takes this source's patient numbers for the "
                            "hospital's, so a result may reach the wrong patient. Answer the "
                            "question of huren source add first.")));
    }

    profiles_free(&profiles);
    if (st != STATUS_OK || search->format >= 6) {
        return st;
    }

    return add_loss(
        search, "sources", PROFILES_FILE, count,
        search->format >= 5
            ? _("The unread columns of sources are no longer watched, and their files are no "
                "longer repaired.")
            : _("The profiles of sources are ignored: no database is polled, and files "
                "and messages are read by the built-in lists or refused."));
}

static enum status
find_removed_sources(const struct loss_search *search)
{
    char error[FILE_ERROR_CHARS];
    json_auto_t *removals = profiles_removals(search->home, error);
    const enum status st = store_kv_any(search->now, SPACE_QUARANTINE, "");
    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    const bool may_wait =
        st == STATUS_OK && (removals == NULL || json_object_size(removals) > 0);
    return add_loss(search, "removed_sources", PROFILES_FILE, may_wait,
                    _("If records of a removed source still wait, the earlier release may "
                      "publish them, even void or confidential ones. Find them with huren "
                      "quarantine list, and drop them first."));
}

static enum status
find_attachments(const struct loss_search *search)
{
    char name[ATTACHMENT_HASH_CHARS] = "";
    const enum status st = references_next(search->now, name);
    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    return add_loss(
        search, "attachments", search->config->institution, st == STATUS_OK,
        _("Attachments stay on the disk, but are neither served, backed up nor deleted."));
}

static enum status
find_network_keys(const struct loss_search *search, const char *network)
{
    char error[FILE_ERROR_CHARS];
    struct network_keys_file *file;
    const bool unreadable =
        network_keys_read(search->home, NULL, network, &file, error) != STATUS_OK ||
        file->encrypted;
    network_keys_free(file);
    return add_loss(
        search, "network_keys", network, search->format < 4 && unreadable,
        _("The earlier release cannot read the authority's encrypted network keys."));
}

enum token_rank { RANK_ESSENTIAL, RANK_VALID, RANK_ENDED, RANKS };

static enum token_rank
rank_of(const struct live_token *token, int64_t now_s)
{
    if (live_token_state(token, now_s) != LIVE_TOKEN_VALID) {
        return RANK_ENDED;
    }
    return live_token_roles(token) == 1U << LIVE_DOCTOR ? RANK_VALID : RANK_ESSENTIAL;
}

/* For a release before 0.6.0, cut search->kept_tokens down to KEPT if it has more than the
 * EARLIER_MAX tokens that the release accepts.  The margin is for JWT clients, which share the
 * token table there. */
static enum status
cut_tokens(const struct loss_search *search)
{
    enum { EARLIER_MAX = 512, KEPT = 480 };
    const struct live_tokens *all = search->kept_tokens;
    const int64_t now_s = (int64_t)time(NULL);
    struct live_tokens kept = {0};
    if (search->format >= 6 || all->count <= EARLIER_MAX) {
        return STATUS_OK;
    }

    for (unsigned rank = RANK_ESSENTIAL; rank < RANKS; rank++) {
        for (size_t i = 0; i < all->count && kept.count < KEPT; i++) {
            if (rank_of(&all->at[i], now_s) == rank) {
                live_tokens_add(&kept, &all->at[i]);
            }
        }
    }

    const enum status st = add_loss(
        search, "tokens", "tokens", all->count - kept.count,
        _("The earlier release holds only 512 access tokens, so all but 480 are deleted: "
          "first the revoked and expired ones, then the newest of physicians."));
    live_tokens_clear(search->kept_tokens);
    *search->kept_tokens = kept;
    return st;
}

/* Report the loss of security level 3 and of password accounts.  The accounts' tokens are not
 * deleted here, so that they can work again after the next upgrade. */
static enum status
find_accounts(const struct loss_search *search)
{
    const struct accounts *accounts = accounts_current(search->home);
    struct page holders = {0};
    size_t count = 0;
    TRY(add_loss(
        search, "level", "level3", accounts->level != LEVEL_2,
        _("Level 3 is turned off, so the tokens of people work again without a code.")));
    page_put(&holders, "%s",
             _("These accounts stop working, because the earlier release has no passwords. "
               "Give each holder a token with huren token new --name:"));
    for (size_t i = 0; i < search->kept_tokens->count; i++) {
        const struct live_token *token = &search->kept_tokens->at[i];
        if (token->revoked_s == 0 && json_object_get(accounts->rows, token->id) != NULL) {
            page_put(&holders, "%s %s (%s)", count++ == 0 ? "" : ",", token->id, token->name);
        }
    }

    char *text = page_take(&holders);
    const enum status st = add_loss(search, "accounts", ACCOUNTS_FILE, count, text);
    free(text);
    return st;
}

static enum status
find_tokens(const struct loss_search *search)
{
    struct live_tokens *tokens = search->kept_tokens;
    if (!tokens_load(search->home, tokens, search->error)) {
        return STATUS_MALFORMED;
    }

    TRY(find_accounts(search));
    const size_t all = tokens->count;
    struct page holders = {0};
    tokens->count = 0;
    for (size_t i = 0; i < all; i++) {
        const struct live_token token = tokens->at[i];
        const bool in_0_3 =
            token.role <= LIVE_INTEGRATION && token.expires_s == 0 && token.patients == 0;
        const bool plain = !token.bound && token.more_roles == 0;
        const bool known_role = search->format == 4 ? token.role <= LIVE_OFFICIAL : in_0_3;
        const bool has_new_role =
            (live_token_roles(&token) & (1U << LIVE_CLERK | 1U << LIVE_PROXY)) != 0;
        if (!has_new_role && (search->format >= 5 || (plain && known_role))) {
            tokens->at[tokens->count++] = token;
        } else {
            page_put(&holders, "%s%s (%s)", holders.size == 0 ? "" : ", ", token.id,
                     token.name[0] == '\0' ? live_role_name(token.role) : token.name);
        }
    }
    if (tokens->count == all) {
        return cut_tokens(search);
    }

    char *list = page_take(&holders);
    json_auto_t *text =
        json_sprintf(_("These access tokens are deleted, because the earlier release cannot "
                       "read their roles or restrictions. Their holders need new ones: %s"),
                     list);
    free(list);
    TRY(add_loss(search, "tokens", "tokens", all - tokens->count, json_string_value(text)));
    return cut_tokens(search);
}

/* Search this node's publication log for a private summary.  The present policy is no guide,
 * because it may have switched to open summaries since. */
static bool
has_private_summaries(const struct loss_search *search, const char *network)
{
    char origin[ORIGIN_CHARS_MAX + 1];
    struct store_log log;
    struct ledger_entry entry = {.private_summary = false};
    origin_pub(network, search->config->institution, origin);
    enum status st = store_log_find(search->now, text_view(origin), &log);
    for (uint64_t i = 0; st == STATUS_OK && i < log.size && !entry.private_summary; i++) {
        st = ledger_entry(search->now, log.id, log.size - 1 - i, &entry);
    }
    /* An entry that cannot be read may be private. */
    return entry.private_summary || st == STATUS_IO || st == STATUS_NO_MEMORY;
}

/* Whether a draft (authority/cli/draft.h) changes the officials.  A draft that cannot be read
 * cannot be published either, so it does not count. */
static bool
draft_changes_officials(const char *home, const struct charter *charter)
{
    const struct charter_document *root = charter_document(charter, CHARTER_ROOT);
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS], reason[CHARTER_REASON_CHARS];
    uint8_t *bytes;
    size_t count, start = 0;
    snprintf(path, sizeof path, "%s/drafts/%s.root", home, charter_network(charter));
    if (root == NULL ||
        file_read(path, CHARTER_FILE_BYTES_MAX, &bytes, &count, error) != STATUS_OK) {
        return false;
    }

    for (size_t lines = 0; lines < DRAFT_HEADER_LINES && start < count; start++) {
        lines += bytes[start] == '\n';
    }

    const struct view file = {bytes + start, count - start};
    struct charter_document draft;
    struct officials before, after;
    bool changes = false;
    if (file.count > 0 && charter_document_decode(file, &draft, reason) == STATUS_OK) {
        changes =
            draft.header.kind == CHARTER_ROOT && draft.header.version > root->header.version &&
            officials_read(root, &before) == STATUS_OK &&
            officials_read(&draft, &after) == STATUS_OK && !officials_equal(&before, &after);
        charter_document_free(&draft);
    }

    free(bytes);
    return changes;
}

static enum status
find_in_charter(const struct loss_search *search, const char *network,
                enum status (*find)(const struct loss_search *, const char *network,
                                    const struct charter *))
{
    struct charter *charter;
    char reason[CHARTER_REASON_CHARS];
    enum status st = charter_store_load(search->now, network, &charter, reason);
    if (st != STATUS_OK) {
        return none_is_fine(st);
    }
    st = find(search, network, charter);
    charter_free(charter);
    return st;
}

static enum status
find_policy(const struct loss_search *search, const char *network,
            const struct charter *charter)
{
    struct charter_settings policy;
    charter_settings(charter, &policy);
    if (policy.private_summaries || has_private_summaries(search, network)) {
        snprintf(
            search->error, FILE_ERROR_CHARS,
            _("the network %s has private summaries, which no release before 0.5.0 can read or "
              "serve"),
            network);
        return STATUS_REFUSED;
    }
    if (charter_next_hosted(charter, search->config->institution, &(size_t){0}) != NULL) {
        snprintf(search->error, FILE_ERROR_CHARS,
                 _("this node hosts clinics in the network %s, whose results an earlier "
                   "release would take for its own"),
                 network);
        return STATUS_REFUSED;
    }
    if (draft_changes_officials(search->home, charter)) {
        snprintf(
            search->error, FILE_ERROR_CHARS,
            _("a change of officials is open in the network %s, and an earlier release cannot "
              "complete it. First run huren network sign root, or huren network discard root"),
            network);
        return STATUS_REFUSED;
    }

    const bool restricts_access =
        policy.basis_required || policy.user_required || policy.basis_count > 0;
    TRY(add_loss(
        search, "access_policy", network, search->format < 4 && restricts_access,
        _("The network's rules on legal basis and named users are neither met nor enforced.")));
    return add_loss(search, "clinical_table", network, charter_clinical_rows(charter).count > 0,
                    _("The network's clinical table is ignored: the earlier release uses its "
                      "own critical limits and plausible ranges."));
}

/* Add a loss of this `kind` and `text` for each configured network that has rows in the store's
 * key space `space`. */
static enum status
find_rows(const struct loss_search *search, uint8_t space, const char *kind, const char *text)
{
    for (size_t i = 0; i < search->config->network_count; i++) {
        const char *network = search->config->networks[i].name;
        const enum status st = store_kv_any(search->now, space, network);
        TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
        TRY(add_loss(search, kind, network, st == STATUS_OK, text));
    }
    return STATUS_OK;
}

static enum status
find_long_ledger(const struct loss_search *search)
{
    enum { LEDGER_BYTES_MAX = 32 * 1024 * 1024 };
    char path[HOME_IO_PATH_CHARS];
    struct file_seen ledger = {0};
    TRY(home_io_path(search->home, "findings", path));
    (void)file_changed(path, &ledger);
    return add_loss(search, "findings", "findings", ledger.bytes > LEDGER_BYTES_MAX,
                    _("The earlier release cannot read a ledger of findings over 32 MiB, and "
                      "audits nothing until this file is moved away."));
}

/* Report the age columns with an unusual heading, because release 0.7.0 recognizes an age
 * column only by its heading. */
static enum status
find_age_columns(const struct loss_search *search)
{
    struct profiles profiles;
    char error[FILE_ERROR_CHARS];
    size_t count = 0;
    const bool is_read = profiles_read(search->home, &profiles, error) == STATUS_OK;
    for (size_t i = 0; is_read && i < profiles.count; i++) {
        for (size_t k = 0; k < profiles.at[i]->column_count; k++) {
            const struct profile_column *column = &profiles.at[i]->columns[k];
            const bool is_age = column->field == FIELD_AGE || column->field == FIELD_AGE_UNIT;
            count += is_age && field_of_age(text_view(column->heading)) != column->field;
        }
    }

    profiles_free(&profiles);
    return add_loss(
        search, "age_columns", PROFILES_FILE, count,
        _("Columns of ages with an unusual heading no longer check the ID number."));
}

static enum status
find_losses_since_0_7(const struct loss_search *search)
{
    char path[HOME_IO_PATH_CHARS];
    struct page map = {0};
    const size_t rows = codemap_rows_retire(search->home, &map);
    free(map.bytes);
    TRY(add_loss(
        search, "code_map", "codemap.csv", rows,
        _("Rows that teach a word become comments, and an examination with several items "
          "keeps only the first. After the next update, delete the # before these rows.")));
    TRY(home_io_path(search->home, "dictionary.csv", path));
    TRY(add_loss(
        search, "dictionary", "dictionary.csv", access(path, F_OK) == 0,
        _("The open questions of the order dictionary are no longer shown. Its answers "
          "stay in the code map.")));
    for (size_t i = 0; i < search->config->network_count; i++) {
        const char *network = search->config->networks[i].name;
        bool any;
        TRY(recall_row_any(search->now, network, RECALL_ALL,
                           (struct recall_row){.kind = RECALL_REISSUED}, &any));
        TRY(add_loss(
            search, "reissues", network, any,
            _("A report that was withdrawn and issued again may be recalled only as "
              "withdrawn, without its new value. Let physicians read their recalls first.")));
    }
    return find_age_columns(search);
}

static enum status
find_territories(const struct loss_search *search, const char *network,
                 const struct charter *charter)
{
    const Hr__MemberRow *us = charter_member(charter, search->config->institution);
    const bool is_authority = us != NULL && charter_has_role(us, "authority");
    size_t count = 0;
    for (size_t i = 0; is_authority && i < charter_member_count(charter); i++) {
        count += charter_member_at(charter, i)->oversees[0] != '\0';
    }
    return add_loss(
        search, "territories", network, count,
        _("Release 0.8.0 drops the auditors' territories with its next change or renewal of "
          "the members. Every auditor then gets the logs and samples of all hospitals."));
}

static enum status
find_erasures_elsewhere(const struct loss_search *search, const char *network)
{
    uint8_t person[HANDLE_BYTES] = {0};
    size_t count = 0;
    enum status st = STATUS_OK;
    while (st == STATUS_OK) {
        struct pb_box box;
        Hr__ErasedPerson *said;
        pb_box_init(&box);
        st = erased_next(search->now, network, person, &box.arena, &said);
        count += st == STATUS_OK && said->bars_only && !erased_is_lifted(said);
        pb_close(&box);
    }

    TRY(st == STATUS_NOT_FOUND ? STATUS_OK : st);
    return add_loss(
        search, "erased_elsewhere", network, count,
        _("After a restore or a correction, release 0.8.0 also deletes this network's results "
          "of patients who were erased only in another network."));
}

static enum status
find_item_lists(const struct loss_search *search)
{
    for (size_t i = 0; i < search->config->network_count; i++) {
        const char *network = search->config->networks[i].name;
        char path[FILE_PATH_CHARS_MAX];
        snprintf(path, sizeof path, "%s/drafts/%s.derived", search->home, network);
        TRY(add_loss(search, "local_list", network, access(path, F_OK) == 0,
                     _("Release 0.8.0 would publish the draft of a local list without its "
                       "rules. Publish or discard that draft first.")));
    }

    size_t lists = 0;
    struct cursor cursor = cursor_under(search->now, SPACE_PACKS, "", text_view(""));
    while (cursor_next(&cursor) && cursor.name.count == HASH_BYTES) {
        struct hash address;
        struct pack_header header;
        struct view lines;
        memcpy(address.bytes, cursor.name.bytes, HASH_BYTES);
        lists += store_blob_get(search->now, &address, &lines) == STATUS_OK &&
                 pack_header_decode(lines, &header) == STATUS_OK && header.annex;
    }

    TRY(cursor.status);
    return add_loss(search, "item_lists", search->config->institution,
                    lists >= ANNEXES_OF_0_8_MAX,
                    _("Release 0.8.0 holds only 64 item lists, so this node could publish no "
                      "further one."));
}

static enum status
find_losses_since_0_8(const struct loss_search *search)
{
    TRY(find_item_lists(search));
    TRY(add_loss(search, "setting", "publish_to", search->config->publish_to_count > 0,
                 _("The earlier release does not start until this setting is removed from "
                   "config.yaml.")));
    TRY(find_rows(
        search, SPACE_OUTBOX, "outbox",
        _("The earlier release does not publish the reports, corrections and opt-outs that "
          "wait for this network.")));
    for (size_t i = 0; i < search->config->network_count; i++) {
        TRY(find_in_charter(search, search->config->networks[i].name, find_territories));
        TRY(find_erasures_elsewhere(search, search->config->networks[i].name));
    }
    return STATUS_OK;
}

static enum status
find_deleted_networks(const struct loss_search *search)
{
    struct store_log log = {.origin = text_view("")};
    enum status st;
    while ((st = store_log_next(search->now, log.origin, &log)) == STATUS_OK) {
        struct origin origin;
        const bool is_ours = origin_is_pub(log.origin) &&
                             origin_parse(log.origin, &origin) == STATUS_OK &&
                             strcmp(origin.institution, search->config->institution) == 0;
        if (!is_ours || config_network(search->config, origin.network) != NULL) {
            continue;
        }
        const bool has_requests =
            store_kv_any(search->now, SPACE_OPT_OUT, origin.network) != STATUS_NOT_FOUND ||
            store_kv_any(search->now, SPACE_ERASED, origin.network) != STATUS_NOT_FOUND;
        TRY(add_loss(search, "deleted_network", origin.network, has_requests,
                     _("The earlier release ignores the opt-outs and erasures of this network, "
                       "which config.yaml no longer names, and may publish those patients "
                       "again. Repeat them first.")));
    }
    return none_is_fine(st);
}

static enum status
find_losses_since_0_9(const struct loss_search *search)
{
    TRY(add_loss(search, "setting", "audit_export_when", search->config->exports_at_closing,
                 _("The earlier release does not start until this setting is removed from "
                   "config.yaml.")));
    for (size_t i = 0; i < search->config->network_count; i++) {
        const char *network = search->config->networks[i].name;
        bool any;
        TRY(opted_out_any_ending(search->now, network, &any));
        TRY(add_loss(search, "opt_ins", network, any,
                     _("Patients whose opt-in waits for this network stay opted out. Repeat "
                       "huren optout in once it can publish.")));
    }
    return find_deleted_networks(search);
}

/* Clinics have had a page since format 6. */
static enum status
find_saved_reports(const struct loss_search *search)
{
    if (search->format < 6 || search->format >= 13 ||
        search->config->backup.target[0] == '\0') {
        return STATUS_OK;
    }
    return find_rows(search, SPACE_WORKLIST, "saved_reports",
                     _("The earlier release saves typed reports only with each backup. Their "
                       "copy in the backup target is deleted."));
}

enum status
losses_find(const struct loss_search *search)
{
    TRY(find_saved_reports(search));
    if (search->format >= 10) {
        return STATUS_OK;
    }

    TRY(find_losses_since_0_9(search));
    if (search->format >= 9) {
        return STATUS_OK;
    }

    TRY(find_losses_since_0_8(search));
    if (search->format >= 8) {
        return STATUS_OK;
    }

    TRY(find_losses_since_0_7(search));
    if (search->format >= 7) {
        return STATUS_OK;
    }

    TRY(find_rows(search, SPACE_STAND_INS, "stand_ins",
                  _("Other hospitals are no longer told that reports wait here: their "
                    "stand-ins are withdrawn.")));
    TRY(find_removed_sources(search));
    TRY(find_rows(search, SPACE_CRITICAL, "telephone",
                  _("Tasks to telephone about a changed critical value are no longer shown. "
                    "Finish any that huren recall list has first.")));
    if (search->format >= 6) {
        TRY(find_tokens(search));
        return find_sources(search);
    }

    if (search->before == NULL) {
        TRY(find_rows(
            search, SPACE_WORKLIST, "worklists",
            _("The earlier release has no page for clinics, so it neither publishes nor erases "
              "the reports on that page. Let clinics publish what waits there first.")));
    }

    TRY(find_rows(search, SPACE_CLAIMS, "channels",
                  _("A database no longer corrects or withdraws the reports that another "
                    "channel brought first.")));
    TRY(find_long_ledger(search));
    for (size_t i = 0; i < search->config->network_count; i++) {
        const char *network = search->config->networks[i].name;
        TRY(add_loss(
            search, "paused_sources", network,
            settings_admit(search->now, network, NULL) != STATUS_OK,
            _("Input that a restore has paused is read again, with its outdated settings.")));
    }
    if (search->format >= 5) {
        TRY(find_tokens(search));
        return find_sources(search);
    }

    for (size_t i = 0; i < search->config->network_count; i++) {
        const char *network = search->config->networks[i].name;
        bool unreadable;
        if (search->before != NULL) {
            TRY(find_decisions(search, network));
        }
        TRY(find_in_charter(search, network, find_policy));
        TRY(find_network_keys(search, network));
        TRY(rebuild_is_incomplete(search->now, network, &unreadable));
        TRY(add_loss(search, "journal", network, unreadable,
                     _("Results are shared again, although the opt-outs under the lost seed "
                       "have not been repeated.")));
    }

    if (search->before != NULL) {
        TRY(find_entries(search));
    }

    TRY(find_attachments(search));
    TRY(find_settings(search));
    TRY(find_tokens(search));
    return find_sources(search);
}
