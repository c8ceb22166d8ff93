/* The evidence of a repeat: no bytes crash `huren verify`, and what it accepts tells of the one
 * decision that the hospital logged.
 *
 * The first byte chooses: the input is a whole file, or an edit (place, bytes) of a good one.
 * The checksum is renewed, as a forger would do. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "node/operations/verify/cli/verify.h"
#include "node/oversight/audit/cli/repeats.h"
#include "node/oversight/audit/sources_io.h"
#include "tests/export/home.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct exported logs;
static struct cli cli;
static struct policy_set *policy;
static char *good;
static size_t good_count; /* without the checksum */
static json_t *truth;

static void
gives_no_reason(struct hospitals *h, Hr__ExchEntry *e)
{
    (void)h;
    if (e->what_case == HR__EXCH_ENTRY__WHAT_OUTCOME) {
        e->outcome->n_codes = 0;
    }
}

static void
keep_first_repeat(void *findings, json_t *f)
{
    if (json_array_size(findings) == 0 && json_says(f, "finding", "reason")) {
        json_array_append(findings, f);
    }
    json_decref(f);
}

/* Return the answer if the file is verified, else NULL.  The checksum is written after it. */
static json_t *
verified(uint8_t *file, size_t count)
{
    const struct demands more = {.root = &logs.hospitals.world.documents[CHARTER_ROOT].doc};
    struct hash sum, unused;
    if (policy == NULL) {
        OK(sources_rules(NULL, &policy, &unused));
    }
    const size_t packs = policy_set_count(policy);
    sha256(file, count, &sum);
    memcpy(file + count, sum.bytes, HASH_BYTES);
    json_array_clear(cli.answers);
    const int code =
        verify_repeat(&cli, "file", (struct view){file, count + HASH_BYTES}, policy, &more);
    if (policy_set_count(policy) > packs || policy_set_network_item(policy, 0, NULL) != NULL) {
        policy_set_free(policy); /* One input must not change the result of the next. */
        policy = NULL;
    }
    return code == CLI_YES ? json_array_get(cli.answers, 0) : NULL;
}

static void
make_good(void)
{
    json_auto_t *findings = json_array();
    FILE *nothing = fopen("/dev/null", "we");
    exported_open(&logs);
    hospitals_run(&logs.hospitals, gives_no_reason, 0);
    exported_home(&logs, 0);
    json_decref(exported_run(&logs, audit_trail, (struct audit_logs){.by = TRAIL_FIND}, NULL,
                             keep_first_repeat, findings));
    cli = (struct cli){.home = logs.home,
                       .json = true,
                       .answers = json_array(),
                       .out = nothing,
                       .err = nothing,
                       .bytes = open_memstream(&good, &good_count),
                       .command = "verify"};
    assert_int_equal(repeats_write(&cli, findings, NULL, NULL), CLI_YES);
    assert_int_equal(fclose(cli.bytes), 0);
    cli.bytes = nothing;
    run_shell("rm -rf \"$FOLDER\"");
    assert_true(good_count > HASH_BYTES);
    good_count -= HASH_BYTES;
    truth = json_incref(verified((uint8_t *)good, good_count));
    assert_true(json_flag(truth, "improper"));
}

static void
check(const json_t *answer)
{
    static const char *const proven[] = {"log", "decision", "hospital",
                                         "day", "item",     "verdict"};
    for (size_t i = 0; answer != NULL && i < sizeof proven / sizeof *proven; i++) {
        if (!json_equal(json_object_get(answer, proven[i]),
                        json_object_get(truth, proven[i]))) {
            abort();
        }
    }
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (good == NULL) {
        make_good();
    }
    if (size < 4) {
        return 0;
    }
    /* The edit has a place, the number of bytes to remove there, and the bytes to insert. */
    const bool is_whole = data[0] % 4 == 0;
    const size_t place =
        is_whole ? REPEAT_HEAD_BYTES : ((size_t)data[1] << 8 | data[2]) % good_count;
    const size_t added = size - 4, removed = data[0] % 4 == 1 ? data[3] % 64U : added;
    const size_t kept =
        is_whole || place + removed > good_count ? 0 : good_count - place - removed;
    uint8_t *file = xmalloc(place + added + kept + HASH_BYTES);
    memcpy(file, good, place);
    memcpy(file + place, data + 4, added);
    memcpy(file + place + added, good + good_count - kept, kept);
    check(verified(file, place + added + kept));
    free(file);
    return 0;
}
