/* authority/cli/signer_change.c: drafts a root document that adds or removes officials, or
 * changes the thresholds (propose.h). */
#include "node/oversight/authority/cli/propose.h"

#include "proto/base.h"

#include "node/oversight/authority/officials.h"

static struct official *
find_named(struct officials *all, const char *name)
{
    for (size_t i = 0; i < all->count; i++) {
        if (strcmp(all->at[i].name, name) == 0) {
            return &all->at[i];
        }
    }
    return NULL;
}

static int
add_official(struct cli *cli, struct officials *all, const struct official *official)
{
    if (find_named(all, official->name) != NULL ||
        officials_find(all, official->public_key) != NULL) {
        return cli_error(cli, CLI_NO, "%s is an official already", official->name);
    }
    if (all->count == CHARTER_KEYS_MAX) {
        return cli_error(cli, CLI_NO, "a network has at most %d officials", CHARTER_KEYS_MAX);
    }
    all->at[all->count++] = *official;
    return CLI_YES;
}

static int
exchange_officials(struct cli *cli, const struct signer_proposal *proposal,
                   struct officials *all)
{
    int code = CLI_YES;
    for (size_t i = 0;
         code == CLI_YES && (i < proposal->leaving_count || i < proposal->joining_count); i++) {
        struct official place = {.signs = {true, true, true, true}};
        if (i < proposal->leaving_count) {
            struct official *leaves = find_named(all, proposal->leaving[i]);
            if (leaves == NULL) {
                return cli_error(cli, CLI_NO, "%s is not an official", proposal->leaving[i]);
            }
            place = *leaves;
            *leaves = all->at[--all->count];
        }
        if (i >= proposal->joining_count) {
            continue;
        }
        if (memcmp(place.public_key, proposal->joining[i].public_key, KEY_BYTES) == 0) {
            return cli_error(cli, CLI_NO,
                             "%s would keep the old key: write the new one to another folder "
                             "with --out",
                             place.name);
        }
        memcpy(place.name, proposal->joining[i].name, sizeof place.name);
        memcpy(place.public_key, proposal->joining[i].public_key, KEY_BYTES);
        code = add_official(cli, all, &place);
    }
    return code;
}

static int
set_thresholds(struct cli *cli, const char *given, struct officials *all)
{
    for (enum charter_kind kind = 0; kind < CHARTER_KIND_COUNT; kind++) {
        uint32_t *threshold = &all->thresholds[kind];
        const size_t count = officials_who_sign(all, kind);
        const bool is_number = given == NULL || text_to_u32(text_view(given), threshold);
        if (!is_number || *threshold == 0 || *threshold > count) {
            return cli_error(cli, CLI_NO,
                             "%s: %zu officials could sign it, so the signatures needed must "
                             "be between 1 and that number",
                             document_title(kind), count);
        }
    }
    return CLI_YES;
}

static int
change_root(struct drafts *drafts, const struct signer_proposal *proposal,
            struct charter_next *next)
{
    const struct charter_document *held = charter_document(drafts->charter, CHARTER_ROOT);
    char reason[CHARTER_REASON_CHARS] = "";
    struct officials all;
    enum status st = officials_read(next->base, &all);
    if (st == STATUS_OK &&
        (exchange_officials(drafts->cli, proposal, &all) != CLI_YES ||
         set_thresholds(drafts->cli, proposal->threshold, &all) != CLI_YES)) {
        return CLI_NO;
    }

    THEN(st,
         officials_write(&all, &next->header, held, &next->file, &next->file_bytes, reason));
    if (st != STATUS_OK) {
        return cli_error(drafts->cli, CLI_TROUBLE, "%s",
                         reason[0] != '\0' ? reason : _(status_text(st)));
    }
    return draft_save(drafts, next);
}

int
propose_signers(struct drafts *drafts, const struct signer_proposal *proposal)
{
    struct charter_next next = {0};
    int code = draft_begin(drafts, CHARTER_ROOT, &next);
    if (code == CLI_YES) {
        code = change_root(drafts, proposal, &next);
    }
    charter_next_end(&next);
    return code;
}
