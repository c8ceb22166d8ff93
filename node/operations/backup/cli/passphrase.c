#include "node/operations/backup/cli/passphrase.h"

#include "node/core/commands/dialogue.h"
#include "proto/words.h"

enum { PASSPHRASE_BYTES_MIN = 12 };

bool
backup_passphrase_choose(struct cli *cli, const char *option, struct view *out)
{
    if (!dialogue_is_possible(cli)) {
        return cli_fail(cli,
                        "backups hold this node's keys and results, so they need a passphrase: "
                        "give %s FILE, or else --unencrypted",
                        option);
    }

    cli_print(cli, "Backups hold this node's keys, so they are encrypted. Write the passphrase "
                   "down and keep it in a safe: without it no backup can be restored.\n");
    for (;;) {
        struct view first = {0}, second = {0};
        const bool is_answered =
            passphrase_ask(cli, _("Choose a passphrase for the backups: "), &first) &&
            passphrase_ask(cli, _("Type it again: "), &second);
        const bool is_good = first.count >= PASSPHRASE_BYTES_MIN && view_equal(first, second);
        passphrase_free(second);
        if (is_good) {
            *out = first;
            return true;
        }

        passphrase_free(first);
        if (!is_answered) {
            return false;
        }
        cli_print(cli, "Type the same passphrase twice, with at least 12 characters.\n");
    }
}
