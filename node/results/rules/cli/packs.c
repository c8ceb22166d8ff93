#include "node/results/rules/cli/packs.h"

#include <sodium.h>

#include "node/core/commands/store_reader.h"
#include "node/core/home/home_io.h"

enum { ERROR_CHARS = 1024 };

/* Add one pack of the home, or all that it uses (`hash` is NULL). */
static enum status
add_home(const struct cli *cli, struct policy_set *set, const uint8_t *hash)
{
    struct beside b;
    enum status st = beside_open(cli, &b);
    if (st == STATUS_OK) {
        st = hash == NULL ? policy_home_add(b.txn, set)
                          : policy_home_add_one(b.txn, set, "", hash);
    }
    beside_close(&b);
    return st;
}

bool
policy_home_load(struct cli *cli, struct policy_set **out)
{
    char error[ERROR_CHARS] = "";
    enum status st = policy_set_load_embedded(out, error, sizeof error);
    if (st != STATUS_OK) {
        return cli_fail(cli, "packs of this binary: %s", error);
    }
    if (!home_io_is_home(cli->home)) {
        return true;
    }
    st = sodium_init() < 0 ? STATUS_IO : add_home(cli, *out, NULL);
    if (st == STATUS_NO_MEMORY) {
        policy_set_free(*out);
        *out = NULL;
        return cli_fail(cli, "packs of the data directory %s: %s", cli->home, status_text(st));
    }
    if (st != STATUS_OK && st != STATUS_NOT_FOUND) {
        cli_error(
            cli, CLI_TROUBLE,
            "the packs of the data directory %s are not used, only those of this binary: %s",
            cli->home, status_text(st));
    }
    return true;
}

static struct policy_set *kept;

struct policy_set *
packs_kept(void)
{
    if (kept == NULL) {
        kept = policy_set_load_catalog();
        policy_set_span_networks(kept);
    }
    return kept;
}

void
packs_add_items(const struct cli *cli, struct policy_set *set)
{
    struct beside b;
    if (home_io_is_home(cli->home) && sodium_init() >= 0 && beside_open(cli, &b) == STATUS_OK) {
        (void)!policy_home_add_items(b.txn,
                                     set); /* an item that is missing is refused by name */
        beside_close(&b);
    }
}

const struct catalog_texts *
packs_tables(const struct cli *cli)
{
    packs_add_items(cli, packs_kept());
    return policy_set_catalog_texts(kept);
}

void
packs_need(struct cli *cli, const uint8_t hash[HASH_BYTES])
{
    enum status st = policy_set_find_hash(packs_kept(), hash) != SIZE_MAX
                         ? STATUS_OK
                         : policy_set_add_embedded(kept, hash);
    if (st == STATUS_NOT_FOUND && sodium_init() >= 0) {
        (void)!add_home(cli, kept, hash); /* without it the answer says what is missing */
    }
    policy_set_prefer(kept, hash);
}
