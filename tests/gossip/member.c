/* Goal: one member with valid keys harms no other: it takes no places, no disk and no time that
 * are not its own, and a copy gets as far as anybody present can bring it.
 * Method: the machine, its store, and peers that serve logs of h2 as a test says. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/cosignature.h"
#include "crypto/tlog/tile.h"
#include "proto/log.pb-c.h"
#include "proto/wire.pb-c.h"
#include "tests/gossip/fixture.h"

enum { ENTRIES = 3000, PEERS = 4, DAY_MS = 24 * 3600 * 1000 };

/* ---- the log of h2 ---- */

static struct {
    size_t nonsense; /* this entry is none; ENTRIES: all are */
    struct hash leaves[ENTRIES], tiles[ENTRIES / TILE_HASHES];
    struct hash roots[ENTRIES + 1];
} published;

static struct view
entry_of(size_t i, uint8_t out[512])
{
    uint8_t token[TOKEN_BYTES] = {1}, sealed[HASH_BYTES] = {2}, brief[BRIEF_BYTES] = {3};
    Hr__Publish p;
    Hr__PubEntry e;
    hr__publish__init(&p);
    hr__pub_entry__init(&e);
    memcpy(token + 4, &i, sizeof i);
    p.token = (ProtobufCBinaryData){i == published.nonsense ? 5 : sizeof token, token};
    p.epoch = 1;
    p.sealed = (ProtobufCBinaryData){sizeof sealed, sealed};
    p.brief = (ProtobufCBinaryData){sizeof brief, brief};
    e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    e.publish = &p;
    return (struct view){out, hr__pub_entry__pack(&e, out)};
}

static enum status
keep_tile(void *ctx, unsigned level, uint64_t index, const struct hash *node)
{
    (void)ctx;
    if (level == 8) {
        published.tiles[index] = *node;
    }
    return STATUS_OK;
}

static void
publish(size_t nonsense)
{
    struct tree_edge edge = {.size = 0};
    uint8_t bytes[512];
    published.nonsense = nonsense;
    for (size_t i = 0; i < ENTRIES; i++) {
        struct view e = entry_of(i, bytes);
        tree_leaf_hash(e.bytes, e.count, &published.leaves[i]);
        assert_int_equal(tree_edge_append(&edge, &published.leaves[i], keep_tile, NULL),
                         STATUS_OK);
        tree_edge_root(&edge, &published.roots[i + 1]);
    }
}

/* A head of `size` entries under `origin`; `cosigned`: by h1, the only witness. */
static struct view
head_of(const char *origin, uint64_t size, bool cosigned)
{
    static uint8_t out[2048];
    struct note_signer signer;
    size_t count = 0, more = 0;
    struct checkpoint c = {
        .origin = text_view(origin), .size = size, .root = published.roots[size]};
    const struct network_keys *author = &keys[strncmp(origin, "n.cn/h0/", 8) == 0 ? 0 : 2];
    assert_int_equal(
        note_signer_make(c.origin, NOTE_KEY_ED25519, author->log.secret_key, &signer),
        STATUS_OK);
    assert_int_equal(checkpoint_sign(&signer, &c, out, 1024, &count), STATUS_OK);
    if (cosigned) {
        struct note note;
        char name[KEY_NAME_CHARS_MAX + 1];
        origin_witness_name(NETWORK, "h1", name);
        assert_int_equal(note_signer_make(text_view(name), NOTE_KEY_COSIGNATURE,
                                          keys[1].witness.secret_key, &signer),
                         STATUS_OK);
        assert_int_equal(note_parse((struct view){out, count}, &note), STATUS_OK);
        assert_int_equal(cosignature_line(&signer, note.text, 1800000000, out + count,
                                          sizeof out - count, &more),
                         STATUS_OK);
    }
    return (struct view){out, count + more};
}

/* ---- peers ---- */

static struct peer {
    uint32_t session;
    uint64_t size;  /* of its copy */
    bool mute;      /* it never gives a range */
    bool crumbs;    /* it gives one entry at a time */
    size_t ranges;  /* that it was asked for */
    size_t entries; /* that it gave */
} peers[PEERS];
static char origin[] = "n.cn/h2/pub";
static uint64_t room;   /* the store takes no entries beyond so many */
static bool load_early; /* the logs are loaded between each commit and the word of it */

static struct view
packed(const ProtobufCMessage *m)
{
    static uint8_t out[4096];
    return (struct view){out, protobuf_c_message_pack(m, out)};
}

static void
told(const struct peer *p, uint32_t request, uint8_t kind, const ProtobufCMessage *m,
     struct view raw)
{
    step((struct gossip_event){.type = GOSSIP_FRAME,
                               .session = p->session,
                               .request = request,
                               .kind = kind,
                               .last = true,
                               .message = packed(m),
                               .raw = raw});
}

static void
tell_head(const struct peer *p, uint32_t request, const char *name, uint64_t size,
          bool cosigned)
{
    Hr__HeadTell t;
    hr__head_tell__init(&t);
    struct view note = size == 0 ? (struct view){0} : head_of(name, size, cosigned);
    t.origin = (char *)(uintptr_t)name;
    t.note = (ProtobufCBinaryData){note.count, (uint8_t *)(uintptr_t)note.bytes};
    if (cosigned) {
        t.cosigned = t.note;
    }
    told(p, request, request == 0 ? FRAME_HEAD : FRAME_HEAD | FRAME_ANSWER, &t.base,
         (struct view){0});
}

static void
tell_range(struct peer *p, uint32_t request, const Hr__RangeAsk *ask)
{
    static uint8_t raw[FRAME_BYTES_MAX];
    size_t used = 0;
    uint8_t bytes[512];
    Hr__RangeTell t;
    hr__range_tell__init(&t);
    p->ranges++;
    if (p->mute) {
        return;
    }
    t.count = ask->what == 2 && p->crumbs ? 1 : ask->count;
    if (ask->what == 1) {
        const struct hash *hashes = ask->level == 0 ? published.leaves : published.tiles;
        used = ask->count * HASH_BYTES;
        memcpy(raw, hashes + ask->from * TILE_HASHES, used);
    } else if (ask->what == 3) { /* it has no records */
        used = ask->count * 4;
        memset(raw, 0, used);
    } else {
        assert_true(ask->from + ask->count <= p->size);
        p->entries += t.count;
        for (uint32_t i = 0; i < t.count; i++) {
            assert_int_equal(
                tile_bundle_add(entry_of(ask->from + i, bytes), raw, sizeof raw, &used),
                STATUS_OK);
        }
    }
    told(p, request, FRAME_RANGE | FRAME_ANSWER, &t.base, (struct view){raw, used});
}

static void
tell_frontier(const struct peer *p, uint32_t request)
{
    char line[FRONTIER_LINE_CHARS_MAX + 1], *lines[] = {line};
    struct frontier_line l = {.what = FRONTIER_LOG,
                              .name = text_view(origin),
                              .number = p->size,
                              .hash = published.roots[p->size]};
    Hr__Frontier t;
    hr__frontier__init(&t);
    t.all = true;
    if (p->size > 0) {
        (void)frontier_write(&l, line);
        t.lines = lines;
        t.n_lines = 1;
    }
    told(p, request, FRAME_FRONTIER | FRAME_ANSWER, &t.base, (struct view){0});
}

static void
answer(const struct gossip_action *a)
{
    struct peer *p = peers;
    while (p < peers + PEERS && p->session != a->session) {
        p++;
    }
    if (p == peers + PEERS || a->request == 0 || (a->kind & FRAME_ANSWER) != 0) {
        return;
    }
    if (a->kind == FRAME_FRONTIER) {
        tell_frontier(p, a->request);
    } else if (a->kind == FRAME_HEAD) {
        Hr__HeadAsk *ask = hr__head_ask__unpack(NULL, a->message.count, a->message.bytes);
        tell_head(p, a->request, ask->origin, strcmp(ask->origin, origin) == 0 ? p->size : 0,
                  false);
        hr__head_ask__free_unpacked(ask, NULL);
    } else if (a->kind == FRAME_RANGE) {
        Hr__RangeAsk *ask = hr__range_ask__unpack(NULL, a->message.count, a->message.bytes);
        tell_range(p, a->request, ask);
        hr__range_ask__free_unpacked(ask, NULL);
    }
}

static void
apply(const struct gossip_action *a)
{
    struct store_txn *t = NULL;
    if (a->type == GOSSIP_STORE_ENTRIES && a->first + a->count > room) {
        step((struct gossip_event){
            .type = GOSSIP_STORED, .ticket = a->ticket, .status = STATUS_NO_SPACE});
        return;
    }
    assert_int_equal(store_begin_write(store, STORE_PUBLISH, 8 << 20, &t), STATUS_OK);
    struct note_signer witness;
    char name[KEY_NAME_CHARS_MAX + 1];
    origin_witness_name(NETWORK, "h0", name);
    assert_int_equal(note_signer_make(text_view(name), NOTE_KEY_COSIGNATURE,
                                      keys[0].witness.secret_key, &witness),
                     STATUS_OK);
    enum status st = gossip_apply(t, a, &witness, NETWORK, 1800000000 + clock_ms / 1000);
    assert_int_equal(st, STATUS_OK);
    assert_int_equal(store_commit(t), STATUS_OK);
    if (load_early) {
        step((struct gossip_event){.type = GOSSIP_RELOAD});
    }
    step((struct gossip_event){.type = GOSSIP_STORED, .ticket = a->ticket, .status = st});
}

/* Do all that is to be done, then let time pass, for so long. */
static void
live(int64_t ms)
{
    for (int64_t until = clock_ms + ms;;) {
        for (size_t i = 0; i < u.count; i++) { /* grows meanwhile */
            struct gossip_action a = u.actions[i];
            if (a.ticket != 0) {
                apply(&a);
            } else if (a.type == GOSSIP_SEND) {
                answer(&a);
            }
        }
        gossip_update_reset(&u);
        if (clock_ms >= until) {
            return;
        }
        tick(250);
    }
}

static struct peer *
come(uint32_t session, const char *institution, uint64_t size)
{
    struct peer *p = peers;
    while (p->session != 0) {
        p++;
    }
    *p = (struct peer){.session = session, .size = size};
    up(session, institution);
    return p;
}

static void
leave(struct peer *p)
{
    step((struct gossip_event){.type = GOSSIP_PEER_DOWN, .session = p->session});
    p->session = 0;
}

static uint64_t
size_of(const char *name)
{
    const struct glog *log = log_find(g, text_view(name));
    return log == NULL ? UINT64_MAX : log->size;
}

static int
begin_member(void **state)
{
    memset(peers, 0, sizeof peers);
    room = UINT64_MAX;
    publish(SIZE_MAX);
    return begin(state);
}

/* ---- tests ---- */

static void
test_who_names_logs_of_another_keeps_out_none_of_them(void **state)
{
    (void)state;
    struct peer *liar = come(5, "h1", 0);
    for (int i = 0; i < 200; i++) {
        char name[64];
        snprintf(name, sizeof name, "n.cn/h2/%s%08x", i % 2 == 0 ? "pub/" : "exch/", i);
        tell_head(liar, 0, name, 0, false);
        /* And one with a head that another signed. */
        snprintf(name, sizeof name, "n.cn/h1/pub/%08x", i);
        tell_head(liar, 0, name, 100, false);
    }
    live(1000);
    assert_int_equal(gossip_log_count(g), 1); /* ours */
    struct peer *h2 = come(6, "h2", ENTRIES);
    tell_head(h2, 0, origin, ENTRIES, false);
    live(1000);
    assert_int_equal(size_of(origin), ENTRIES);
}

static void
test_missing_reports_are_not_given_up_while_nobody_can_be_asked(void **state)
{
    (void)state;
    g->full = true;
    struct peer *h2 = come(5, "h2", 100);
    tell_head(h2, 0, origin, 100, false);
    live(1000);
    leave(h2);
    live(3600 * 1000);
    (void)come(6, "h2", 100);
    live(1000);
    struct gossip_log_state state_of;
    gossip_log_get(g, 1, &state_of);
    assert_int_equal(state_of.size, 100);
    assert_int_equal(state_of.records_to, 0); /* so a bundle's maker hears what is missing */
}

static void
test_a_copy_gets_as_far_as_anybody_present_can_bring_it(void **state)
{
    (void)state;
    struct peer *h2 = come(5, "h2", ENTRIES);
    h2->mute = true; /* its head is all that ever comes of it */
    tell_head(h2, 0, origin, ENTRIES, false);
    live(1000);
    leave(h2);
    (void)come(6, "h1", 2000);
    live(5000);
    assert_int_equal(size_of(origin), 2000);
    struct gossip_log_state state_of;
    gossip_log_get(g, 1, &state_of);
    assert_int_equal(state_of.head_size, 2000);
    assert_int_equal(state_of.wanted_size, ENTRIES); /* and it says that there is more */
    h2 = come(7, "h2", ENTRIES);
    live(5000);
    assert_int_equal(size_of(origin), ENTRIES);
}

static void
test_entries_that_wait_for_the_store_are_not_fetched_again(void **state)
{
    (void)state;
    room = 3 * TILE_HASHES;
    struct peer *h2 = come(5, "h2", 2000);
    tell_head(h2, 0, origin, 2000, false);
    live(1000);
    h2->size = ENTRIES; /* a newer head comes meanwhile */
    tell_head(h2, 0, origin, ENTRIES, false);
    live(60 * 1000);
    assert_int_equal(size_of(origin), room);
    assert_int_equal(h2->entries, 2000);
    room = UINT64_MAX;
    live(60 * 1000);
    assert_int_equal(size_of(origin), ENTRIES);
    assert_int_equal(h2->entries, ENTRIES);
}

static void
test_a_source_that_gives_nothing_holds_nobody_up(void **state)
{
    (void)state;
    struct peer *mute = come(5, "h1", ENTRIES), *h2;
    mute->mute = true;
    tell_head(mute, 0, origin, ENTRIES, false);
    live(250);
    assert_true(mute->ranges > 0);
    h2 = come(6, "h2", ENTRIES);
    tell_head(h2, 0, origin, ENTRIES, false);
    live(2500); /* a time-out would take five seconds */
    assert_int_equal(size_of(origin), ENTRIES);
    assert_true(mute->ranges <= 8);
}

static void
test_who_gives_one_entry_at_a_time_is_left_for_who_has_fewer(void **state)
{
    (void)state;
    struct peer *slow = come(5, "h2", ENTRIES);
    slow->crumbs = true;
    tell_head(slow, 0, origin, ENTRIES, false);
    live(250);
    assert_true(slow->ranges < 16);
    (void)come(6, "h1", 2000);
    live(5000);
    assert_int_equal(size_of(origin), 2000);
    slow->crumbs = false;
    live(5000);
    assert_int_equal(size_of(origin), ENTRIES);
}

static void
test_of_a_log_that_members_does_not_name_only_the_head_is_known(void **state)
{
    static char other[] = "n.cn/h2/pub/00000007";
    (void)state;
    struct peer *h2 = come(5, "h2", ENTRIES);
    tell_head(h2, 0, other, ENTRIES, false);
    live(3000);
    assert_int_equal(size_of(other), 0);
    assert_int_equal(h2->ranges, 0 + (size_of(origin) == ENTRIES ? h2->ranges : 0));
    struct gossip_log_state state_of;
    gossip_log_get(g, gossip_log_count(g) - 1, &state_of);
    assert_string_equal(state_of.origin, other);
    assert_true(state_of.unlinked);
    assert_int_equal(state_of.wanted_size, ENTRIES);
    members[2].linked[members[2].linked_count++] = 7;
    assert_int_equal(
        gossip_set_members(g, members, 3, &(struct gossip_settings){.cosign_s = 10}),
        STATUS_OK);
    live(3000);
    assert_int_equal(size_of(other), ENTRIES);
}

/* Fifteen more that only have heads do not keep out the one that members names. */
static void
test_a_log_that_counts_takes_the_place_of_one_that_does_not(void **state)
{
    (void)state;
    struct peer *h2 = come(5, "h2", 0);
    for (int i = 1; i <= 40; i++) {
        char name[64];
        snprintf(name, sizeof name, "n.cn/h2/pub/%08x", i);
        tell_head(h2, 0, name, 100, false);
    }
    live(1000);
    assert_int_equal(gossip_log_count(g), 1 + 16);
    tell_head(h2, 0, origin, ENTRIES, false);
    h2->size = ENTRIES;
    live(3000);
    assert_int_equal(size_of(origin), ENTRIES);
    assert_int_equal(gossip_log_count(g), 1 + 16);
}

static void
test_nothing_is_taken_from_where_entries_are_none(void **state)
{
    (void)state;
    publish(700);
    struct peer *h2 = come(5, "h2", ENTRIES);
    tell_head(h2, 0, origin, ENTRIES, false);
    live(5000);
    assert_int_equal(size_of(origin), 700);
    size_t asked = h2->ranges;
    tell_head(h2, 0, origin, ENTRIES, false);
    live(5000);
    assert_int_equal(h2->ranges, asked);
}

static void
test_a_member_fills_no_more_than_its_day(void **state)
{
    (void)state;
    const struct gossip_settings settings = {.cosign_s = 10, .log_entries_day = 700};
    assert_int_equal(gossip_set_members(g, members, 3, &settings), STATUS_OK);
    struct peer *h2 = come(5, "h2", ENTRIES);
    tell_head(h2, 0, origin, ENTRIES, false);
    live(5000);
    assert_int_equal(size_of(origin), 700);
    struct gossip_log_state state_of;
    gossip_log_get(g, 1, &state_of);
    assert_true(state_of.waits);
    /* A restart gives no new day. */
    step((struct gossip_event){.type = GOSSIP_RELOAD});
    live(5000);
    assert_int_equal(size_of(origin), 700);
    clock_ms += DAY_MS;
    live(5000);
    assert_int_equal(size_of(origin), 1400);
    /* What the witnesses took in their time is taken at once. */
    tell_head(h2, 0, origin, 2600, true);
    live(5000);
    assert_int_equal(size_of(origin), 2600);
}

static void
test_a_hospital_with_an_empty_log_is_known_to_have_nothing(void **state)
{
    (void)state;
    struct gossip_log_state state_of;
    struct peer *h1 = come(5, "h1", 0);
    tree_empty_root(&published.roots[0]);
    struct view note = head_of(origin, 0, false);
    Hr__HeadTell t;
    hr__head_tell__init(&t);
    t.origin = origin;
    t.note = (ProtobufCBinaryData){note.count, (uint8_t *)(uintptr_t)note.bytes};
    told(h1, 0, FRAME_HEAD, &t.base, (struct view){0});
    live(1000);
    assert_int_equal(size_of(origin), 0);
    gossip_log_get(g, 1, &state_of);
    assert_true(state_of.known && state_of.changed_s > 0);
    (void)come(6, "h2", ENTRIES); /* and it may begin at any time */
    live(5000);
    assert_int_equal(size_of(origin), ENTRIES);
}

static void
test_a_witness_signs_the_last_head_of_a_hospital_that_left(void **state)
{
    (void)state;
    const struct gossip_settings settings = {.cosign_s = 10};
    struct gossip_log_state state_of;
    members[0].witness = true;
    assert_int_equal(gossip_set_members(g, members, 3, &settings), STATUS_OK);
    struct peer *h2 = come(5, "h2", ENTRIES);
    tell_head(h2, 0, origin, ENTRIES, false);
    live(5000);
    gossip_log_get(g, 1, &state_of);
    assert_true(state_of.size == ENTRIES && state_of.cosigned_by == 0);
    leave(h2); /* before it offered this head */
    members[2].left = true;
    members[2].log_keys[0].to_s = 1800000000;
    assert_int_equal(gossip_set_members(g, members, 3, &settings), STATUS_OK);
    live(2000);
    gossip_log_get(g, 1, &state_of);
    assert_true(state_of.cosigned_size == ENTRIES && state_of.cosigned_by == 1);
}

static void
restart(bool clean)
{
    const struct gossip_options o = {
        .network = NETWORK, .institution = "h0", .gate = {.clean = clean}};
    gossip_close(g);
    gossip_update_reset(&u);
    memset(peers, 0, sizeof peers);
    struct store_txn *t = reading();
    assert_int_equal(gossip_open(&o, clock_ms, t, &g), STATUS_OK);
    store_abort(t);
    assert_int_equal(
        gossip_set_members(g, members, 3, &(struct gossip_settings){.cosign_s = 10}),
        STATUS_OK);
}

/* We are a witness whose backup has 100 entries of h2, and the other witness knows more. */
static struct peer *
restore_witness(void)
{
    members[0].witness = true;
    restart(true);
    (void)come(5, "h2", 100);
    live(5000);
    assert_int_equal(size_of(origin), 100);
    restart(false);
    struct peer *h1 = come(6, "h1", ENTRIES);
    h1->mute = true;
    return h1;
}

static void
test_a_restored_witness_keeps_its_bound_however_long_it_is_cut_off(void **state)
{
    (void)state;
    (void)restore_witness();
    live(20000);
    assert_true(gossip_settled(g));
    members[2].left = true;
    members[2].log_keys[0].to_s = 1800000000;
    restart(true);
    live(3600 * 1000);
    assert_int_equal(log_find(g, text_view(origin))->witnessed_size, 0);
    tell_head(come(7, "h1", ENTRIES), 0, origin, 100, true);
    live(1000);
    assert_int_equal(log_find(g, text_view(origin))->witnessed_size, 0);
}

static void
test_a_restored_witness_waits_for_the_heads_that_a_frontier_announced(void **state)
{
    (void)state;
    struct peer *h1 = restore_witness();
    for (size_t i = 0; i < u.count; i++) {
        if (u.actions[i].kind == FRAME_FRONTIER && u.actions[i].request != 0) {
            tell_frontier(h1, u.actions[i].request);
        }
    }
    assert_true(g->settled_ms != 0);
    leave(h1);
    live(600 * 1000);
    assert_false(gossip_settled(g));
    (void)come(7, "h1", ENTRIES);
    live(5000);
    assert_true(gossip_settled(g));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, begin_member, end)

/* A restored home begins a new exchange log, which loads all logs again: also just when its own
 * last entries came back. */
static void
test_a_restored_log_is_signed_again_although_it_was_loaded_meanwhile(void **state)
{
    (void)state;
    char before[sizeof origin];
    memcpy(before, origin, sizeof origin);
    strcpy(origin, "n.cn/h0/pub");
    load_early = true;
    struct peer *h1 = come(5, "h1", ENTRIES);
    tell_head(h1, 0, origin, ENTRIES, false);
    assert_int_equal(signgate_state(gossip_gate(g), origin), SIGNGATE_ROLLBACK);
    live(10000);
    assert_int_equal(size_of(origin), ENTRIES);
    assert_true(gossip_may_sign(g, text_view(origin)));
    load_early = false;
    memcpy(origin, before, sizeof origin);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_who_names_logs_of_another_keeps_out_none_of_them),
        TEST(test_missing_reports_are_not_given_up_while_nobody_can_be_asked),
        TEST(test_a_copy_gets_as_far_as_anybody_present_can_bring_it),
        TEST(test_entries_that_wait_for_the_store_are_not_fetched_again),
        TEST(test_a_source_that_gives_nothing_holds_nobody_up),
        TEST(test_who_gives_one_entry_at_a_time_is_left_for_who_has_fewer),
        TEST(test_of_a_log_that_members_does_not_name_only_the_head_is_known),
        TEST(test_a_log_that_counts_takes_the_place_of_one_that_does_not),
        TEST(test_nothing_is_taken_from_where_entries_are_none),
        TEST(test_a_member_fills_no_more_than_its_day),
        TEST(test_a_hospital_with_an_empty_log_is_known_to_have_nothing),
        TEST(test_a_witness_signs_the_last_head_of_a_hospital_that_left),
        TEST(test_a_restored_witness_keeps_its_bound_however_long_it_is_cut_off),
        TEST(test_a_restored_witness_waits_for_the_heads_that_a_frontier_announced),
        TEST(test_a_restored_log_is_signed_again_although_it_was_loaded_meanwhile),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
