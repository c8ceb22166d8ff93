/* The nightly audit of a log in which every fifteenth decision ends in an improper repeat.  It
 * fails unless the ledger has each of them once.
 *
 *     bench_ledger HUREN [DECISIONS]     3,000,000 by default, which need 5 GB under /tmp */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/bigend.h"
#include "tests/export/home.h"

enum { IMPROPER_EVERY = 15, IN_ONE_TRANSACTION = 5000, PACE_MS = 600 };

static struct exported x;
static uint64_t decisions = 3000000;

static void
append(struct store_txn *t, uint32_t log, const Hr__ExchEntry *e, struct hash *leaf)
{
    static uint8_t bytes[ENTRY_BYTES_MAX];
    const struct view entry = {bytes, hr__exch_entry__pack(e, bytes)};
    tree_leaf_hash(entry.bytes, entry.count, leaf);
    OK(store_log_append(t, log, &entry, 1, NULL, NULL));
}

/* Store this decision many times, each for another visit and result. */
static void
multiply(struct hospitals *h, Hr__ExchEntry *e)
{
    struct store_options options = {.map_bytes = UINT64_C(1) << 34,
                                    .handle_of = candidates_handle_of};
    char path[80];
    struct store *store;
    struct store_log log;
    struct hash leaf;
    Hr__Decided *d = e->decided;
    Hr__Outcome repeat = HR__OUTCOME__INIT;
    Hr__ExchEntry outcome = HR__EXCH_ENTRY__INIT;
    outcome.what_case = HR__EXCH_ENTRY__WHAT_OUTCOME;
    outcome.outcome = &repeat;
    repeat.what = 2;
    repeat.decided = (ProtobufCBinaryData){HASH_BYTES, leaf.bytes};
    d->visit = d->encounter = d->question;
    d->offered = true;
    snprintf(path, sizeof path, "%s/store", x.home);
    OK(store_open(path, &options, &store));
    struct store_txn *t = begin_write(store);
    OK(store_log_find(t, text_view(h->now[0]->origin), &log));
    for (uint64_t i = 1; i <= decisions; i++) {
        put_be64(d->question.data, i);
        d->leaf->index = i;
        repeat.at_ms = d->at_ms += PACE_MS;
        d->input->at->second = (int64_t)(d->at_ms / 1000);
        append(t, log.id, e, &leaf);
        if (i % IMPROPER_EVERY == 0) {
            append(t, log.id, &outcome, &leaf);
        }
        if (i % IN_ONE_TRANSACTION == 0) {
            OK(store_commit(t));
            t = begin_write(store);
        }
    }
    exported_sign(&x, t, log.id);
    OK(store_commit(t));
    store_close(store);
    h->lie = NULL;
}

int
main(int argc, char **argv)
{
    enum { COPIED_BY_H0 = 102 }; /* an exchange whose first entry is its decision */
    char command[800];
    assert_true(argc > 1);
    setenv("HUREN", argv[1], 1);
    decisions = argc > 2 ? strtoull(argv[2], NULL, 10) : decisions;
    exported_open(&x);
    hospitals_begin(&x.hospitals, 0, 1);
    for (enum charter_kind k = CHARTER_ROOT; k < CHARTER_KIND_COUNT; k++) {
        hospitals_adopt(&x.hospitals, 0, k, 1, BEGIN_MS);
    }
    exported_home(&x, 0);
    x.hospitals.lie = multiply;
    hospitals_exchange(&x.hospitals, COPIED_BY_H0);
    snprintf(command, sizeof command,
             "export HUREN_HOME=$FOLDER/home; $HUREN --home $FOLDER/new init --institution h3 "
             "--name h3 --network " FIXTURE_NETWORK " >/dev/null;"
             "cp $FOLDER/new/config.yaml $HUREN_HOME; scripts/at.sh '2027-03-20 03:00:00' "
             "$HUREN audit nightly; times;"
             "$HUREN audit ledger | head; du -h $HUREN_HOME/findings $HUREN_HOME/audit/*;"
             "test $($HUREN --json audit ledger | grep finding.:.reason | cut -d, -f2 | sort "
             "-u | wc -l) = %llu",
             (unsigned long long)(decisions / IMPROPER_EVERY));
    run_shell(command);
    puts("every improper repeat is in the ledger");
    exported_close(&x);
    return 0;
}
