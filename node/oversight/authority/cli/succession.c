/* authority/cli/succession.c: see authority/cli/succession.h. */
#include "node/oversight/authority/cli/succession.h"

#include "proto/base.h"
#include <dirent.h>
#include <sodium.h>
#include <unistd.h>

#include "node/core/charter/later.h"
#include "node/core/charter/signed.h"
#include "node/core/commands/files.h"
#include "node/oversight/authority/cli/timetable.h"
#include "node/oversight/authority/network_keys_io.h"
#include "store/kv.h"

/* Build the path under which an accompanying document is stored; it ends in the document's
 * hash.  The network keys are stored under the path for the new root. */
static void
kept_path(const struct succession *succession, const struct charter_document *of,
          char out[FILE_PATH_CHARS_MAX])
{
    char hash[GOVERN_HASH_CHARS];
    sodium_bin2hex(hash, sizeof hash, of->header.hash.bytes, HASH_BYTES);
    snprintf(out, FILE_PATH_CHARS_MAX, "%s/drafts/%s.%s-%s", succession->drafts->cli->home,
             of->header.network, succession->root != NULL ? "succession" : "reissue", hash);
}

void
succession_forget(const struct drafts *drafts, enum charter_kind kind)
{
    char path[FILE_PATH_CHARS_MAX], prefix[NETWORK_CHARS_MAX + sizeof ".succession-"];
    snprintf(path, sizeof path, "%s/drafts", drafts->cli->home);
    snprintf(prefix, sizeof prefix, "%s.%s-", charter_network(drafts->charter),
             kind == CHARTER_ROOT ? "succession" : "reissue");
    DIR *folder = opendir(path);
    if (folder == NULL) {
        return;
    }
    for (const struct dirent *entry; (entry = readdir(folder)) != NULL;) {
        if (text_begins(text_view(entry->d_name), prefix)) {
            (void)unlinkat(dirfd(folder), entry->d_name, 0);
        }
    }
    closedir(folder);
}

/* ---- the documents ---- */

/* Add a document, with the signatures that it has collected so far. */
static enum status
add_document(struct succession *succession, const struct charter_document *document)
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS], reason[CHARTER_REASON_CHARS];
    if (succession->count == SUCCESSION_DOCUMENTS_MAX) {
        return STATUS_TOO_BIG;
    }

    struct charter_opened *opened = &succession->documents[succession->count++];
    kept_path(succession, document, path);
    enum status st =
        file_read_own(path, CHARTER_FILE_BYTES_MAX, &opened->bytes, &opened->count, error);
    if (st == STATUS_NOT_FOUND) {
        size_t added, bad;
        st = charter_join(succession->judge, &document, 1, &opened->bytes, &opened->count,
                          &added, &bad, reason);
    }

    TRY(st);
    TRY(charter_document_decode((struct view){opened->bytes, opened->count}, &opened->doc,
                                reason));
    return hash_equal(&opened->doc.header.hash, &document->header.hash) ? STATUS_OK
                                                                        : STATUS_CORRUPT;
}

static enum status
add_waiting(struct succession *succession, struct store_txn *txn,
            const struct charter_later *at)
{
    char reason[CHARTER_REASON_CHARS];
    struct charter_document document;
    struct view file;
    if (at->kind == CHARTER_ROOT ||
        charter_later_is_overtaken(txn, succession->drafts->charter, at)) {
        return STATUS_OK;
    }
    TRY(store_blob_get(txn, &at->file, &file));
    TRY(charter_document_decode(file, &document, reason));
    const enum status st = add_document(succession, &document);
    charter_document_free(&document);
    return st;
}

static enum status
add_documents(struct succession *succession, struct store_txn *txn)
{
    const struct charter *charter = succession->drafts->charter;
    struct charter_later at = {0};
    enum status st;
    for (enum charter_kind kind = CHARTER_MEMBERS; kind < CHARTER_KIND_COUNT; kind++) {
        if (charter_document(charter, kind) != NULL) {
            TRY(add_document(succession, charter_document(charter, kind)));
        }
    }
    while ((st = charter_later_next(txn, charter_network(charter), &at)) == STATUS_OK) {
        TRY(add_waiting(succession, txn, &at));
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

static enum status
add_reissued(struct succession *succession, const struct charter_document *draft)
{
    struct timetable now, again = {.count = 0};
    enum status st = timetable_open(succession->drafts, &now);
    THEN(st, timetable_reissue(&now, draft, &again));
    if (st == STATUS_OK && now.count > 1) {
        succession->replaced = now.at[now.count - 1].doc.header.version;
    }
    for (size_t i = 0; i < again.count; i++) {
        THEN(st, add_document(succession, &again.at[i].doc));
    }
    timetable_close(&again);
    timetable_close(&now);
    /* STATUS_ROLLBACK means that a newer version was published meanwhile.  That is not an error
     * here, because draft_publish refuses such a draft. */
    return st == STATUS_ROLLBACK ? STATUS_OK : st;
}

enum status
succession_add_listings(struct succession *succession, const struct charter_document *members)
{
    succession->has_listings = true;
    return add_document(succession, members);
}

static enum status
load(struct succession *succession, const struct charter_document *draft)
{
    const struct charter_document *held =
        charter_document(succession->drafts->charter, CHARTER_ROOT);
    struct beside beside;
    TRY(officials_read(held, &succession->before));
    succession->judge = draft->header.kind == CHARTER_ROOT ? draft : held;
    TRY(officials_read(succession->judge, &succession->after));
    if (draft->header.kind == CHARTER_POLICY) {
        return add_reissued(succession, draft);
    }
    if (officials_equal(&succession->before, &succession->after)) {
        return STATUS_OK;
    }

    succession->root = draft;
    enum status st = beside_open(succession->drafts->cli, &beside);
    THEN(st, add_documents(succession, beside.txn));
    beside_close(&beside);
    return st;
}

int
succession_open(struct drafts *drafts, const struct charter_document *draft,
                struct succession *out)
{
    *out = (struct succession){.drafts = drafts};
    const enum status st = load(out, draft);
    return st == STATUS_OK ? CLI_YES
                           : cli_error(drafts->cli, CLI_TROUBLE, "%s/drafts: %s",
                                       drafts->cli->home, _(status_text(st)));
}

void
succession_close(struct succession *succession)
{
    while (succession->count > 0) {
        charter_opened_free(&succession->documents[--succession->count]);
    }
}

static size_t
missing_of(const struct succession *succession, const struct charter_document *document)
{
    struct charter_tally tally[2];
    return charter_tally(succession->judge, document, tally) == 0 ? 1 : tally[0].missing;
}

size_t
succession_missing(const struct succession *succession)
{
    size_t most = 0;
    for (size_t i = 0; i < succession->count; i++) {
        const size_t missing = missing_of(succession, &succession->documents[i].doc);
        most = missing > most ? missing : most;
    }
    return most;
}

static bool
can_add_signature(const struct official *official, const struct charter_document *document)
{
    return official != NULL && official->signs[document->header.kind] &&
           !official_has_signed(official, document);
}

bool
succession_awaits(const struct succession *succession, const uint8_t public_key[KEY_BYTES])
{
    const struct official *official = officials_find(&succession->after, public_key);
    for (size_t i = 0; i < succession->count; i++) {
        const struct charter_document *document = &succession->documents[i].doc;
        if (can_add_signature(official, document) && missing_of(succession, document) > 0) {
            return true;
        }
    }
    return false;
}

static void
describe_reissued(const struct succession *succession, struct changes *out)
{
    char day[CHARTER_DATE_CHARS];
    changes_say(
        out, CHANGE_WARNING,
        _("Version %llu waits for its first day, and is replaced. Where both change the "
          "same list or rule, this draft holds."),
        (unsigned long long)succession->replaced);
    for (size_t i = 0; i < succession->count - succession->has_listings; i++) {
        const struct charter_header *header = &succession->documents[i].doc.header;
        charter_date(header->valid_from_s, day);
        changes_say(
            out, CHANGE_OTHER,
            header->valid_from_s > header->issued_at_s
                ? _("You also sign version %llu, which keeps the other changes that wait for "
                    "%s.")
                : _("You also sign version %llu, which continues the present rules from %s."),
            (unsigned long long)header->version, day);
    }
}

void
succession_describe(const struct succession *succession, struct changes *out)
{
    if (succession->has_listings) {
        changes_add(out, CHANGE_OTHER,
                    _("You also sign a member list, in which the territory's hospitals have "
                      "the same standing under the new rules as today, suspensions included. "
                      "Publish any other draft of the member list first."));
    }
    if (succession->replaced != 0) {
        describe_reissued(succession, out);
    }
    if (succession->root == NULL) {
        return;
    }

    changes_add(out, CHANGE_OTHER,
                _("The documents in force are signed again, with the same content and dates."));
    for (size_t i = 0; i < succession->count; i++) {
        const struct charter_header *header = &succession->documents[i].doc.header;
        const struct charter_document *held =
            charter_document(succession->drafts->charter, header->kind);
        char day[CHARTER_DATE_CHARS];
        if (held == NULL || header->version > held->header.version) {
            charter_date(header->valid_from_s, day);
            changes_say(out, CHANGE_OTHER,
                        _("%s: the version that takes effect on %s is signed again too."),
                        document_title(header->kind), day);
        }
    }

    changes_add(
        out, CHANGE_OTHER,
        _("The network keys pass to the officials of the new list, so admissions go on."));
}

static int
keep(struct succession *succession, const struct charter_document *document, struct view file)
{
    char path[FILE_PATH_CHARS_MAX];
    kept_path(succession, document, path);
    return write_or_say(succession->drafts->cli, path, file, 0600, true);
}

int
succession_merge(struct succession *succession, const struct charter_document *copy,
                 bool *taken)
{
    for (size_t i = 0; i < succession->count; i++) {
        const struct charter_document *both[] = {&succession->documents[i].doc, copy};
        char reason[CHARTER_REASON_CHARS];
        uint8_t *joined;
        size_t count, added, bad;
        *taken = hash_equal(&both[0]->header.hash, &copy->header.hash);
        if (!*taken) {
            continue;
        }
        if (charter_join(succession->judge, both, 2, &joined, &count, &added, &bad, reason) !=
            STATUS_OK) {
            return cli_error(succession->drafts->cli, CLI_NO, "%s", reason);
        }
        const int code = keep(succession, copy, (struct view){joined, count});
        free(joined);
        return code;
    }
    return CLI_YES;
}

/* ---- the network keys ---- */

/* For each epoch of `file` that could not be decrypted, take the encrypted copies from `kept`,
 * which an earlier signer wrote. */
static void
take_copies(struct network_keys_file *file, const struct network_keys_file *kept)
{
    for (size_t i = 0; i < file->keys.count && i < kept->keys.count; i++) {
        struct encrypted_epoch *epoch = &file->epochs[i];
        if (epoch->locked &&
            memcmp(epoch->check, kept->epochs[i].check, sizeof epoch->check) == 0) {
            *epoch = kept->epochs[i];
        }
    }
}

static int
encrypt_keys(struct succession *succession, bool is_final)
{
    struct drafts *drafts = succession->drafts;
    struct network_keys_file *file = NULL, *kept = NULL;
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    if (succession->root == NULL) {
        return CLI_YES;
    }

    kept_path(succession, succession->root, path);
    enum status st = network_keys_read(drafts->cli->home, NULL,
                                       succession->root->header.network, &file, error);
    THEN(st, network_keys_read(drafts->cli->home, path, succession->root->header.network, &kept,
                               error));
    if (st == STATUS_OK && file->encrypted) {
        for (size_t i = 0; i < drafts->keys.count; i++) {
            (void)network_keys_unlock(file, &drafts->keys.at[i]);
        }
        take_copies(file, kept);
        if (!is_final) {
            memcpy(file->path, path, sizeof file->path);
        }
        st = network_keys_write(file, succession->root, error);
        if (st == STATUS_OK && is_final && !network_keys_follow(file, &succession->after)) {
            cli_error(drafts->cli, CLI_YES,
                      "some network keys were not handed over, because no key that decrypts "
                      "them was used here: the node's administrator must encrypt them again "
                      "with such a key (huren network keys --encrypt)");
        }
    }

    network_keys_free(file);
    network_keys_free(kept);
    return st == STATUS_OK ? CLI_YES : cli_error(drafts->cli, CLI_TROUBLE, "%s", error);
}

int
succession_hand_over(struct succession *succession)
{
    return encrypt_keys(succession, true);
}

int
succession_sign(struct succession *succession)
{
    struct drafts *drafts = succession->drafts;
    int code = CLI_YES;
    for (struct charter_opened *opened = succession->documents;
         opened < succession->documents + succession->count; opened++) {
        for (size_t i = 0; code == CLI_YES && i < drafts->keys.count; i++) {
            const struct official *by =
                officials_find_key(&succession->after, &drafts->keys.at[i]);
            if (can_add_signature(by, &opened->doc)) {
                code = charter_sign_opened(drafts->cli, opened,
                                           document_title(opened->doc.header.kind),
                                           &drafts->keys, i, by->name);
            }
        }
        if (code == CLI_YES) {
            code = keep(succession, &opened->doc, (struct view){opened->bytes, opened->count});
        }
    }
    return code == CLI_YES ? encrypt_keys(succession, false) : code;
}
