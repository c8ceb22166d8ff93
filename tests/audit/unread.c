/* Goal: what an auditor cannot read proves nothing against anybody.  Honest hospitals write
 * entries of other releases, and no audit finds a proof. */
#include <stdlib.h>

#include "node/core/decision/json.h"
#include "proto/formats.h"
#include "proto/log_old.pb-c.h"
#include "tests/audit/examine.h"

static uint32_t seed;
static unsigned one_in; /* so many entries are of another release */
static size_t strange;

static uint32_t
chance(uint32_t of)
{
    seed = seed * 1664525 + 1013904223;
    return (seed >> 8) % of;
}

/* ---- a later release ---- */

enum { LATER_KIND, LATER_FORMAT, LATER_TYPES, NOISE, CUT, WAYS };

static size_t
pack_later(struct hospitals *x, const Hr__ExchEntry *e, uint8_t out[ENTRY_BYTES_MAX])
{
    size_t count = hr__exch_entry__pack(e, out);
    (void)x;
    if (chance(one_in) != 0) {
        return count;
    }
    strange++;
    switch (chance(WAYS)) {
    case LATER_KIND: /* field 27 in place of its own: two bytes in place of one */
        memmove(out + 2, out + 1, count - 1);
        out[0] = 0xda;
        out[1] = 0x01;
        return count + 1;
    case LATER_TYPES: /* the date is a text */
        out[count - 1] ^= 0x5a;
        out[3] = (uint8_t)(out[3] ^ 2);
        [[fallthrough]];
    case LATER_FORMAT: /* needs = FORMAT_ENTRY + 1 */
        out[count] = 0x98;
        out[count + 1] = 0x01;
        out[count + 2] = FORMAT_ENTRY + 1;
        return count + 3;
    case NOISE:
        for (size_t i = 0; i < count; i++) {
            out[i] = (uint8_t)chance(256);
        }
        return count;
    default:
        return count - 1 - chance((uint32_t)count - 2);
    }
}

static void
what_a_later_release_wrote_proves_nothing(void **state)
{
    static const unsigned parts[] = {TRAIL_VERIFY, TRAIL_REPLAY, TRAIL_RECONCILE, TRAIL_FIND,
                                     ALL};
    (void)state;
    h.pack = pack_later; /* hospital 1 also goes on in a second log */
    for (uint32_t run = 0; run < 40; run++) {
        seed = run;
        one_in = run % 4 == 0 ? 400 : run % 4 == 1 ? 50 : run % 4 == 2 ? 10 : 2;
        strange = 0;
        hospitals_run(&h, NULL, 0);
        examine(parts[run / 4 % 5]);
        if (seen.totals.proofs > 0) {
            print_message("run %u, one in %u:\n", run, one_in);
            print_findings();
        }
        assert_int_equal(seen.totals.proofs, 0);
        assert_true(seen.totals.unread > 0 || strange < 8);
        hospitals_clear(&h);
    }
    h.pack = NULL;
}

/* ---- format 1 ---- */

static void
lengthen(ProtobufCBinaryData *hash, uint8_t room[HASH_BYTES])
{
    memcpy(room, hash->data, hash->len);
    *hash = (ProtobufCBinaryData){hash->len == 0 ? 0 : HASH_BYTES, room};
}

static size_t
pack_decided(const Hr__Decided *d, uint8_t out[ENTRY_BYTES_MAX])
{
    Hr__Old__Decided old;
    Hr__Old__Leaf leaf;
    Hr__Old__ExchEntry e;
    uint8_t question[HASH_BYTES] = {0};
    char *input = NULL;
    hr__old__decided__init(&old);
    hr__old__leaf__init(&leaf);
    hr__old__exch_entry__init(&e);
    old.at_ms = d->at_ms;
    old.asked = d->asked;
    old.question = d->question;
    lengthen(&old.question, question);
    old.item = d->item;
    old.silent = d->silent;
    old.n_silent = d->n_silent;
    if (d->leaf != NULL) {
        json_t *json = policy_message_to_json(&d->input->base);
        input = json_dumps(json, JSON_COMPACT | JSON_SORT_KEYS);
        json_decref(json);
        leaf.origin = d->leaf->origin;
        leaf.index = d->leaf->index;
        old.leaf = &leaf;
        old.pack = text_of(WORLD_PACK);
        old.pack_hash = d->pack_hash;
        old.input = (ProtobufCBinaryData){strlen(input), (uint8_t *)input};
        old.verdict = text_of(hr_verdict_name((enum hr_verdict)d->verdict));
        old.at_best = text_of(hr_verdict_name((enum hr_verdict)d->at_best));
    }
    e.what_case = HR__OLD__EXCH_ENTRY__WHAT_DECIDED;
    e.decided = &old;
    size_t count = hr__old__exch_entry__pack(&e, out);
    free(input);
    return count;
}

/* Hospital 0 was upgraded in the middle, hospital 1 never was. */
static size_t
pack_old(struct hospitals *x, const Hr__ExchEntry *e, uint8_t out[ENTRY_BYTES_MAX])
{
    uint8_t question[HASH_BYTES] = {0};
    bool is_old = x->house == 1 || (x->house == 0 && x->exchange < EXCHANGES / 2);
    if (is_old && e->what_case == HR__EXCH_ENTRY__WHAT_DECIDED) {
        strange++;
        return pack_decided(e->decided, out);
    }
    if (is_old && e->what_case == HR__EXCH_ENTRY__WHAT_ASKED) {
        lengthen(&e->asked->question, question);
    }
    return hr__exch_entry__pack(e, out);
}

static void
an_alliance_of_two_releases_is_honest(void **state)
{
    (void)state;
    h.pack = pack_old;
    strange = 0;
    hospitals_run(&h, NULL, 0);
    examine(ALL);
    print_findings();
    assert_true(strange > 100);
    assert_int_equal(seen.totals.unread, 0);
    assert_int_equal(seen.totals.proofs + seen.totals.doubts, 0);
    hospitals_clear(&h);
    h.pack = NULL;
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_alliance_of_two_releases_is_honest),
        cmocka_unit_test(what_a_later_release_wrote_proves_nothing),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
