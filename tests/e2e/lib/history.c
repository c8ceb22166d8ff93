/* Gives a new node an invented history (node/oversight/figures/invent_io.h), and prints its
 * entries.
 *
 *   history HOME AUTHORITY UNTIL_S MONTHS VISITS RECOGNIZED UNRECORDED OTHER [SEED [panels]]
 *
 * HR_REORDERED is the percentage of visits whose recognized items are done again.  HR_REPEATED
 * is that of the panels that are repeated; it needs HR_HOSPITALS, the number of hospitals in
 * the network. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "node/core/engine/engine.h"
#include "node/oversight/figures/invent_io.h"

static unsigned
number(const char *text)
{
    return text == NULL ? 0 : (unsigned)strtoul(text, NULL, 10);
}

/* Append the four publications of one visit.  Every hospital gives a visit the same token. */
static enum status
publish_visit(struct store_txn *txn, uint32_t log, uint64_t visit)
{
    struct hash patient;
    sha256((const uint8_t *)&visit, sizeof visit, &patient);
    Hr__Publish publish = HR__PUBLISH__INIT;
    publish.token = (ProtobufCBinaryData){TOKEN_BYTES, patient.bytes};
    publish.sealed = (ProtobufCBinaryData){HASH_BYTES, patient.bytes};
    publish.epoch = 1;

    Hr__PubEntry entry = HR__PUB_ENTRY__INIT;
    entry.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    entry.publish = &publish;
    uint8_t bytes[128];
    const struct view one = {bytes, protobuf_c_message_pack(&entry.base, bytes)};
    return store_log_append(txn, log, (struct view[]){one, one, one, one}, 4, NULL, NULL);
}

static enum status
publish_visits(const char *home, uint64_t count, char error[FILE_ERROR_CHARS])
{
    struct engine *engine;
    TRY(engine_open(home, false, NULL, &engine, error, FILE_ERROR_CHARS));

    struct store_txn *txn = NULL;
    enum status st = store_begin_write(engine->store, STORE_EXCHANGE, count * 2048, &txn);
    for (uint64_t i = 0; i < count; i++) {
        THEN(st, publish_visit(txn, engine->networks[0].pub.id, i));
    }
    if (st == STATUS_OK) {
        st = store_commit(txn);
    } else {
        store_abort(txn);
    }

    engine_close(engine);
    snprintf(error, FILE_ERROR_CHARS, "%s", status_text(st));
    return st;
}

int
main(int argc, char **argv)
{
    char error[FILE_ERROR_CHARS];
    uint64_t entries;
    if (argc < 9 || sodium_init() < 0) {
        fputs("usage: history HOME AUTHORITY UNTIL_S MONTHS VISITS RECOGNIZED UNRECORDED OTHER "
              "[SEED [panels]]\n",
              stderr);
        return 2;
    }
    const struct history_plan plan = {.until_ms = (int64_t)number(argv[3]) * 1000,
                                      .months = number(argv[4]),
                                      .visits = number(argv[5]),
                                      .recognized = number(argv[6]),
                                      .unrecorded = number(argv[7]),
                                      .other = number(argv[8]),
                                      .reordered = number(getenv("HR_REORDERED")),
                                      .repeated = number(getenv("HR_REPEATED")),
                                      .panels = argc > 10,
                                      .seed = argc > 9 ? number(argv[9]) : 1};
    enum status st = invent_history(argv[1], argv[2], &plan, &entries, error);
    if (plan.repeated > 0) {
        const uint64_t hospitals = number(getenv("HR_HOSPITALS"));
        THEN(st, publish_visits(argv[1], hospitals * (plan.months + 1) * plan.visits, error));
    }
    if (st != STATUS_OK) {
        fprintf(stderr, "history: %s\n", error);
        return 2;
    }
    printf("%" PRIu64 "\n", entries);
    return 0;
}
