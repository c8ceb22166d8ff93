/* withdrawal.h: what an earlier withdrawal means.  Its results may come later, or again.  Pure.
 */
#ifndef NODE_PUBLISH_WITHDRAWAL_H
#define NODE_PUBLISH_WITHDRAWAL_H

#include "node/results/publish/identity.h"

/* An earlier withdrawal for the order and patient of a message. */
struct withdrawal {
    struct version version;
    uint32_t reason;
    uint64_t program; /* withdrawal_program; 0: not noted */
    bool unsaid; /* the results were only in process again: it reaches older versions alone */
    bool
        from_table; /* It has the title and time of its own rows, and not of a table's first. */
    /* Its tests had no result, so it reaches only versions that are known to be earlier. */
    bool took_nothing;
    uint64_t service; /* identity_service_of; 0: of any */
    int64_t collected_first_s, collected_last_s;
    uint64_t specimen, container; /* withdrawal_text of each; 0: of any */
    size_t test_count;            /* 0: all results of the order */
    const uint64_t *tests;        /* withdrawal_test of each, and withdrawal_item */
    const uint64_t *times_s; /* when each was observed; 0: not stated; NULL: nobody noted it */
    const uint64_t *values;  /* withdrawal_name_value of each result whose value it stated */
    size_t value_count;      /* the number of hashes in `values` */
    int64_t turn;            /* when it first arrived (plan.h); 0: not noted */
};

/* The keyed hashes that name a test by its sender's code and by that of the catalog (0: it has
 * none), and the time of its observation (0: not stated). */
uint64_t withdrawal_test(const uint8_t ledger_key[KEY_BYTES], const Hr__Item *item);
uint64_t withdrawal_item(const uint8_t ledger_key[KEY_BYTES], const Hr__Item *item);
uint64_t withdrawal_time(const Hr__Item *item);

/* A keyed hash of the program that sent a report. */
uint64_t withdrawal_program(const uint8_t ledger_key[KEY_BYTES], const Hr__Report *report);

/* A keyed hash of a text that tells specimens apart; 0: it is empty. */
uint64_t withdrawal_text(const uint8_t ledger_key[KEY_BYTES], const char *text);

/* Write the keyed hashes of a result's test, catalog item and value. */
enum { WITHDRAWAL_VALUE_HASHES = 3 };
void withdrawal_name_value(const uint8_t ledger_key[KEY_BYTES], const struct result *result,
                           uint64_t out[WITHDRAWAL_VALUE_HASHES]);

/* Compare a result's value with those that a withdrawal stated for its test. */
enum withdrawn_value { WITHDRAWN_UNKNOWN, WITHDRAWN_SAME, WITHDRAWN_OTHER };
enum withdrawn_value withdrawal_compare(const struct withdrawal *withdrawal,
                                        const uint8_t ledger_key[KEY_BYTES],
                                        const struct result *result);

/* Does it mean this result?  One without an item stands for the whole order.  If not `surely`,
 * the result may have been observed at another time. */
bool withdrawal_means(const struct withdrawal *w, const uint8_t ledger_key[KEY_BYTES],
                      const struct result *r, bool surely);

#endif
