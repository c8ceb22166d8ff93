/* Goal: a page asks before it changes roles, and never prolongs an account that can be used.
 * Method: a table of accounts, each in a new folder.  The expectations are model-labelled. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <time.h>

#include "node/core/commands/services.h"
#include "node/core/commands/token_file.h"
#include "node/core/tokens/account_io.h"
#include "proto/day.h"
#include "proto/json/json_set.h"
#include "tests/whole/bare_home.h"
#include "tests/whole/rows.h"

enum { NEVER = 0 };

/* A physician is made an auditor.  Expiries are days from now. */
static const struct change {
    const char *situation;
    bool has_password;
    int old_days, asked_days, expected_days;
    bool is_own, is_refused;
    const char *proposed_roles; /* A colleague has proposed these for five days. */
} changes[] = {
    {"a later expiry", .has_password = true, 30, 365, 30},
    {"an earlier expiry", .has_password = true, 30, 10, 10},
    {"no new expiry", .has_password = true, 30, NEVER, 30},
    {"no old expiry", .has_password = true, NEVER, 365, 365},
    {"no expiry at all", .has_password = true, NEVER, NEVER, NEVER},
    {"an expired account whose password would work again", .has_password = true, -1, 365, -1},
    {"an open invitation", .has_password = false, 30, 365, 30},
    {"an expired account that needs a new invitation anyway", .has_password = false, -1, 365,
     365},
    {"a proposal of the same roles", .has_password = true, 30, 365, 5,
     .proposed_roles = "auditor"},
    {"a proposal of other roles", .has_password = true, 30, 365, 30, .proposed_roles = "clerk"},
    {"an invitation that could not be accepted", .has_password = false, 30, -1, 30,
     .is_refused = true},
    {"she would lock herself out", .has_password = true, 30, 10, 30, .is_own = true,
     .is_refused = true},
    {"also without a password", .has_password = false, 30, 10, 30, .is_own = true,
     .is_refused = true}};

struct trial {
    const struct change *change;
    int64_t now_s;
    struct live_token account;
};

static int64_t
expiry_of(const struct trial *trial, int days)
{
    return days == NEVER ? 0 : trial->now_s + (int64_t)days * DAY_S;
}

static enum status
add_row(json_t *rows, void *user)
{
    const struct trial *trial = user;
    const struct change *change = trial->change;
    json_t *fields = json_pack("{s:s,s:I}", change->has_password ? "password" : "invitation",
                               "a hash", "since", (json_int_t)trial->now_s);
    account_replace(rows, trial->account.id, fields);
    if (change->proposed_roles != NULL) {
        json_object_set_new(json_object_get(rows, trial->account.id), "proposal",
                            json_pack("{s:s,s:s,s:I,s:I}", "roles", change->proposed_roles,
                                      "by", "IT2", "since", (json_int_t)trial->now_s, "expires",
                                      (json_int_t)expiry_of(trial, 5)));
    }
    return STATUS_OK;
}

static void
make_account(struct cli *cli, struct trial *trial)
{
    char text[LIVE_TOKEN_CHARS], error[FILE_ERROR_CHARS];
    struct live_tokens tokens = {0};
    json_auto_t *none = json_array();
    trial->account =
        (struct live_token){.role = LIVE_DOCTOR,
                            .name = "D1",
                            .bound = true,
                            .expires_s = expiry_of(trial, trial->change->old_days)};
    token_file_add(cli, &tokens, &trial->account, text);
    assert_true(token_file_commit(cli, &tokens, none, "IT1"));
    live_tokens_clear(&tokens);
    assert_int_equal(accounts_change(cli->home, add_row, trial, error), STATUS_OK);
}

/* Return the one token that is not revoked. */
static struct live_token
stored_account(struct cli *cli)
{
    struct live_tokens tokens = {0};
    struct live_token account = {0};
    assert_true(token_file_load(cli, &tokens));
    for (size_t i = 0; i < tokens.count; i++) {
        if (tokens.at[i].revoked_s == 0) {
            assert_int_equal(account.role, LIVE_NOBODY);
            account = tokens.at[i];
        }
    }
    live_tokens_clear(&tokens);
    return account;
}

static void
ask_and_confirm(struct cli *cli, const struct trial *trial)
{
    const struct change *row = trial->change;
    const struct live_token like = {.role = LIVE_AUDITOR,
                                    .expires_s = expiry_of(trial, row->asked_days)};
    json_auto_t *staff = json_pack("{s:n}", "D1");
    assert_row(token_invite_staff(cli, staff, &like, "IT1"), CLI_YES);
    assert_row_text(json_text(json_array_get(cli->answers, 0), "outcome"), "asks");
    assert_row(stored_account(cli).role, LIVE_DOCTOR);

    json_object_set(staff, "D1", json_object_get(json_array_get(cli->answers, 0), "revision"));
    assert_row(token_invite_staff(cli, staff, &like, "IT1"),
               row->is_refused ? CLI_TROUBLE : CLI_YES);
    assert_row(stored_account(cli).role, row->is_refused ? LIVE_DOCTOR : LIVE_AUDITOR);
    assert_row(stored_account(cli).expires_s, expiry_of(trial, row->expected_days));
    assert_row(json_has_text(json_array_get(cli->answers, 1), "invitation"),
               !row->has_password && !row->is_refused);
}

static void
a_change_of_roles_keeps_the_earlier_expiry(void **state)
{
    static const struct live_token colleague = {.role = LIVE_OPERATOR, .name = "IT1"};
    FOR_ROWS (changes) {
        assert_int_equal(bare_home_make(state), 0);
        json_auto_t *answers = json_array();
        struct cli cli = {.home = bare_home, .json = true, .bare = true};
        struct trial trial = {.change = row, .now_s = (int64_t)time(NULL)};
        cli.answers = answers;
        cli.out = cli.err = tmpfile();
        make_account(&cli, &trial);

        cli.token = row->is_own ? &trial.account : &colleague;
        ask_and_confirm(&cli, &trial);
        assert_int_equal(fclose(cli.err), 0);
        assert_int_equal(bare_home_remove(state), 0);
    }
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_change_of_roles_keeps_the_earlier_expiry)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
