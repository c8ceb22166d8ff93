/* Goal: what this home has to say by letter survives a power failure, no frame keeps the others
 * from travelling, and who asks or recalls without end fills no store and hides nothing.
 * Method: letters.h. */
#include "tests/bundle/daemon/letters.h"

static void
write_was_done(void *ctx, enum status st)
{
    (void)ctx;
    assert_int_equal(st, STATUS_OK);
}

/* Run one write to its end. */
static void
write_now(enum status (*write)(struct store_txn *txn, void *ctx), void *ctx)
{
    struct job job;
    engine_write(home.engine, &job, STORE_EXCHANGE, 4 << 20, write, write_was_done, ctx);
    engine_turn(home.engine, 0);
}

/* A question to h2 that stands at `index` of an exchange log which ended with a power failure,
 * after its first entry was signed. */
static enum status
post_question(struct store_txn *txn, uint64_t index)
{
    static char origin[] = HOME_NETWORK "/h1/exch/0000000a";
    const struct network *n = &home.engine->networks[0];
    const struct mail_place mail = engine_mail_place(n);
    const uint64_t now_ms = (uint64_t)now_s * 1000;
    struct waiting_question q = {.institution = "h2", .index = index, .asked_ms = now_ms};
    uint8_t bytes[1024], note[1024], message[PLAIN_MAX];
    ProtobufCBinaryData entry = make_entry(true, bytes);
    uint32_t log;
    Hr__LookupAsk ask;
    hr__lookup_ask__init(&ask);
    ask.exch_origin = origin;
    ask.exch_index = &index;
    ask.asked = &entry;
    ask.n_exch_index = ask.n_asked = 1;
    const struct frame f = {.kind = FRAME_LOOKUP,
                            .last = true,
                            .message = {message, hr__lookup_ask__pack(&ask, message)}};
    const struct view one = {entry.data, entry.len};
    tree_leaf_hash(entry.data, entry.len, &q.asked);
    const struct waiting_leaf row = {.asked = q.asked, .state = WAITING_ASKED, .at_ms = now_ms};
    if (store_log_create(txn, text_view(origin), STORE_LOG_OWN, now_s, &log) == STATUS_OK) {
        const struct view head = {note,
                                  sign_head(origin, n->keys.log.secret_key, &entry, note)};
        assert_int_equal(store_log_append(txn, log, &one, 1, NULL, NULL), STATUS_OK);
        assert_int_equal(store_note_put(txn, log, STORE_NOTE_HEAD, head), STATUS_OK);
    }
    assert_int_equal(waiting_question_put(txn, n->name, &q), STATUS_OK);
    assert_int_equal(waiting_leaf_put(txn, n->name, "", HOME_NETWORK "/h1/pub", 0, &row),
                     STATUS_OK);
    return mail_post(txn, &mail, "h2", &f);
}

static enum status
post_signed(struct store_txn *txn, void *ctx)
{
    (void)ctx;
    return post_question(txn, 0);
}

static enum status
post_lost(struct store_txn *txn, void *ctx)
{
    (void)ctx;
    return post_question(txn, 1);
}

/* A frame that fits into a session, and not into a letter. */
static enum status
post_huge(struct store_txn *txn, void *ctx)
{
    const struct mail_place mail = engine_mail_place(&home.engine->networks[0]);
    struct frame f = {.kind = FRAME_RELY, .last = true, .raw = {ctx, 0}};
    f.raw.count = FRAME_LENGTH_BYTES + FRAME_BYTES_MAX - frame_bytes(&f);
    return mail_post(txn, &mail, "h3", &f);
}

/* Make a state, as for a bundle, and tell how many letters of ours to this member wait. */
static size_t
letters_to(const char *to)
{
    struct mail_name at = {.number = 0};
    struct store_txn *txn;
    size_t count = 0;
    assert_int_equal(home_call(&home, "bundle-state", json_object(), NULL, 0), 0);
    assert_int_equal(store_begin_read(home.engine->store, &txn), STATUS_OK);
    while (mail_next(txn, HOME_NETWORK, &at) == STATUS_OK) {
        count += strcmp(at.to, to) == 0 && strstr(at.from, "/h1/") != NULL;
    }
    store_abort(txn);
    return count;
}

static bool
is_asked(void)
{
    struct store_txn *txn;
    struct waiting_leaf row;
    assert_int_equal(store_begin_read(home.engine->store, &txn), STATUS_OK);
    enum status st = waiting_leaf_get(txn, HOME_NETWORK, "", HOME_NETWORK "/h1/pub", 0, &row);
    store_abort(txn);
    return st == STATUS_OK;
}

static void
test_a_question_survives_a_power_failure_or_can_be_asked_again(void **state)
{
    (void)state;
    size_t before = letters_to("h2");
    write_now(post_signed, NULL);
    assert_int_equal(letters_to("h2"), before + 1);
    assert_true(is_asked());
    write_now(post_lost, NULL);
    assert_int_equal(letters_to("h2"), before + 1);
    assert_false(is_asked());
}

/* Whether a question travels by letter whose exchange log has this number. */
static enum status
end_lookup(struct store_txn *txn, void *ctx)
{
    struct lookup *l = calloc(1, sizeof *l);
    struct lookup_holder h = {.institution = "h2", .node = "h2", .state = ASK_READY};
    struct lookup_run run = {.stated.member = "",
                             .network = &home.engine->networks[0],
                             .exch = *(uint32_t *)ctx,
                             .lookup = l,
                             .holders = &h,
                             .holder_count = 1};
    uint8_t bytes[1024];
    assert_non_null(l);
    h.entry_count = make_entry(true, bytes).len;
    h.entry = bytes;
    hr__kept__init(&run.kept);
    if (run.exch == run.network->exch.id) { /* Every logged question has its kept texts. */
        assert_int_equal(
            kept_put(txn, run.network->ledger_key, run.exch, h.exch_index, run.salt, &run.kept),
            STATUS_OK);
    }
    assert_int_equal(engine_waiting_write(&run, txn), STATUS_OK);
    assert_int_equal(h.posted, run.exch == run.network->exch.id);
    free(l);
    return STATUS_OK;
}

static void
test_a_question_is_forgotten_with_the_log_that_was_given_up(void **state)
{
    uint32_t exch = home.engine->networks[0].exch.id, given_up = exch + 7;
    (void)state;
    write_now(end_lookup, &given_up);
    write_now(end_lookup, &exch);
}

/* Publish a result whose record has this hash. */
static void
append_result(struct store_txn *txn, uint32_t log, const struct hash *sealed)
{
    static uint8_t zero[64];
    uint8_t bytes[256];
    Hr__Publish publish;
    Hr__PubEntry pub;
    hr__publish__init(&publish);
    hr__pub_entry__init(&pub);
    publish.token = (ProtobufCBinaryData){TOKEN_BYTES, zero};
    publish.epoch = 1;
    publish.sealed = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)sealed->bytes};
    publish.brief = (ProtobufCBinaryData){52, zero};
    pub.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    pub.publish = &publish;
    const struct view entry = {bytes, hr__pub_entry__pack(&pub, bytes)};
    assert_int_equal(store_log_append(txn, log, &entry, 1, NULL, NULL), STATUS_OK);
}

/* h1 has a result of h2 in its index, and asks for it. */
static enum status
ask_for_result(struct store_txn *txn, void *ctx)
{
    static char h2[] = "h2", origin[] = HOME_NETWORK "/h2/pub";
    struct network *n = &home.engine->networks[0];
    struct waiting_question *q = ctx;
    uint8_t bytes[1024];
    struct view entry = {bytes, 0};
    struct hash sealed;
    uint32_t log;
    Hr__Leaf leaf, *leaves[] = {&leaf};
    Hr__Asked asked;
    Hr__ExchEntry e;
    hr__leaf__init(&leaf);
    hr__asked__init(&asked);
    hr__exch_entry__init(&e);
    sha256(text_view("a record").bytes, 8, &sealed);
    if (store_log_create(txn, text_view(origin), 0, now_s, &log) == STATUS_OK) {
        append_result(txn, log, &sealed);
    }
    leaf.origin = origin;
    asked.institution = h2;
    asked.leaves = leaves;
    asked.n_leaves = 1;
    e.what_case = HR__EXCH_ENTRY__WHAT_ASKED;
    e.asked = &asked;
    entry.count = hr__exch_entry__pack(&e, bytes);
    *q = (struct waiting_question){.institution = "h2", .log = n->exch.id, .asked_ms = 1};
    assert_int_equal(engine_exch_append(n, txn, entry, &q->index, &q->asked), STATUS_OK);
    return waiting_question_put(txn, n->name, q);
}

/* The answer of h2: this record, 8 bytes, and that some hospital doubts the value. */
static void
add_doubted_answer(struct frame_queue *q, const struct hash *asked, const char *record)
{
    static char h1[] = "h1", origin[] = HOME_NETWORK "/h2/pub";
    static char exch[] = HOME_NETWORK "/h2/exch/00000001";
    uint8_t raw[12] = {0, 0, 0, 8};
    uint8_t bytes[1024], message[PLAIN_MAX];
    uint32_t doubts[] = {DOUBT_VALUE};
    uint64_t index[] = {0};
    Hr__Leaf leaf, *leaves[] = {&leaf};
    Hr__Answered a;
    Hr__ExchEntry e;
    Hr__LookupTell tell;
    hr__leaf__init(&leaf);
    hr__answered__init(&a);
    hr__exch_entry__init(&e);
    hr__lookup_tell__init(&tell);
    memcpy(raw + 4, record, 8);
    leaf.origin = origin;
    a.asked = (ProtobufCBinaryData){HASH_BYTES, (uint8_t *)(uintptr_t)asked->bytes};
    a.institution = h1;
    a.leaves = leaves;
    a.doubts = doubts;
    a.n_leaves = a.n_doubts = 1;
    e.what_case = HR__EXCH_ENTRY__WHAT_ANSWERED;
    e.answered = &a;
    ProtobufCBinaryData entry = {hr__exch_entry__pack(&e, bytes), bytes};
    tell.exch_origin = exch;
    tell.exch_index = index;
    tell.answered = &entry;
    tell.n_exch_index = tell.n_answered = 1;
    const struct frame f = {.kind = FRAME_LOOKUP | FRAME_ANSWER,
                            .last = true,
                            .message = {message, hr__lookup_tell__pack(&tell, message)},
                            .raw = {raw, sizeof raw}};
    q->bytes_max = PLAIN_MAX;
    assert_int_equal(frame_queue_add(q, &f), STATUS_OK);
    add_receipt(q, &entry);
}

/* What h1 notes of that answer. */
static struct waiting_leaf
note_of_answer(const char *record, uint64_t number)
{
    const struct writer w = {2, 1, 2, 1, number, now_s};
    struct waiting_question asked;
    struct frame_queue q = {.bytes_max = 0};
    struct waiting_leaf row;
    struct store_txn *txn;
    write_now(ask_for_result, &asked);
    add_doubted_answer(&q, &asked.asked, record);
    assert_int_equal(bring(&w, &q), 1);
    frame_queue_free(&q);
    assert_int_equal(store_begin_read(home.engine->store, &txn), STATUS_OK);
    assert_int_equal(waiting_leaf_get(txn, HOME_NETWORK, "", HOME_NETWORK "/h2/pub", 0, &row),
                     STATUS_OK);
    store_abort(txn);
    return row;
}

static void
test_an_answer_by_letter_says_that_the_result_is_in_doubt(void **state)
{
    (void)state;
    struct waiting_leaf row = note_of_answer("a record", 30);
    assert_true(says("\"refused\":[]"));
    assert_int_equal(row.state, WAITING_GIVEN);
    assert_int_equal(row.doubted, DOUBT_VALUE);
}

static void
test_a_record_that_was_not_published_was_not_given(void **state)
{
    (void)state;
    struct waiting_leaf row = note_of_answer("A RECORD", 29);
    assert_true(says("another record than it published"));
    assert_int_equal(row.state, WAITING_NOT_GIVEN);
    assert_int_equal(row.doubted, 0);
}

static enum status
put_waiting(struct store_txn *txn, void *ctx)
{
    return waiting_leaf_put(txn, HOME_NETWORK, "", HOME_NETWORK "/h2/pub", 0, ctx);
}

static void
test_what_is_on_its_way_is_not_asked_for_again(void **state)
{
    struct lookup_leaf leaf = {.c = {.institution = "h2", .origin = HOME_NETWORK "/h2/pub"},
                               .state = LOOKUP_WANTED};
    struct lookup l = {.leaves = &leaf, .leaf_count = 1};
    struct lookup_run *run = calloc(1, sizeof *run);
    struct waiting_leaf row = {
        .state = WAITING_ASKED, .at_ms = (uint64_t)now_s * 1000, .doubted = DOUBT_VALUE};
    struct store_txn *txn;
    (void)state;
    run->network = &home.engine->networks[0];
    run->lookup = &l;
    run->stated.member = "";
    run->at_ms = row.at_ms + 1000;
    write_now(put_waiting, &row); /* what was given before is lost */
    assert_int_equal(store_begin_read(home.engine->store, &txn), STATUS_OK);
    assert_int_equal(engine_waiting_look(run, txn, 0), STATUS_OK);
    store_abort(txn);
    assert_true(leaf.travels && !leaf.given);
    free(run);
}

/* h2 releases this held report to h1. */
static void
bring_release(uint64_t number, int64_t at_s, uint64_t leaf)
{
    const struct writer w = {2, 1, 2, 1, number, at_s};
    static char origin[] = HOME_NETWORK "/h2/pub";
    uint64_t until = (uint64_t)now_s + 9999;
    struct frame_queue q = {.bytes_max = 0};
    Hr__Release m;
    hr__release__init(&m);
    m.origin = origin;
    m.leaf = &leaf;
    m.until = &until;
    m.n_leaf = m.n_until = 1;
    add(&q, FRAME_RELEASE, &m.base);
    assert_int_equal(bring(&w, &q), 1);
    assert_true(says("\"refused\":[]"));
    frame_queue_free(&q);
}

static void
test_an_older_list_of_releases_replaces_no_newer_one(void **state)
{
    struct released *r = calloc(1, sizeof *r);
    struct store_txn *txn;
    (void)state;
    bring_release(51, now_s, 5);
    bring_release(50, now_s - 60, 4); /* by another courier */
    assert_int_equal(store_begin_read(home.engine->store, &txn), STATUS_OK);
    assert_int_equal(released_load(txn, HOME_NETWORK, "h2", r), STATUS_OK);
    store_abort(txn);
    assert_int_equal(r->count, 1);
    assert_int_equal(r->at[0].leaf, 5);
    free(r);
}

/* What is noted of the letters of h3's log 1 cannot be read; NULL: forget it. */
static enum status
damage_taken(struct store_txn *txn, void *ctx)
{
    const struct view name = text_view("R" HOME_NETWORK "/h3/exch/00000001");
    return ctx == NULL
               ? store_kv_drop(txn, SPACE_MAIL, text_view(HOME_NETWORK), name)
               : store_kv_put(txn, SPACE_MAIL, text_view(HOME_NETWORK), name, text_view(ctx));
}

static void
test_a_fault_of_this_home_is_not_blamed_on_who_wrote_the_letter(void **state)
{
    static char damage[] = "?";
    const struct writer w = {3, 1, 3, 1, 60, now_s};
    struct frame_queue q = {.bytes_max = 0};
    (void)state;
    add_rely(&q);
    write_now(damage_taken, damage);
    assert_int_not_equal(try_copies(&w, &q, 1), 0);
    assert_false(says("\"from\""));
    write_now(damage_taken, NULL);
    assert_int_equal(bring(&w, &q), 1);
    frame_queue_free(&q);
}

/* Let answers wait for h2: more than it may have at a time. */
static enum status
post_much(struct store_txn *txn, void *ctx)
{
    const struct mail_place mail = engine_mail_place(&home.engine->networks[0]);
    struct frame f = {.kind = FRAME_RELY, .last = true, .raw = {ctx, 900 * 1000}};
    enum status st = STATUS_OK;
    for (f.request = 0; st == STATUS_OK && f.request < 38; f.request++) {
        st = mail_post(txn, &mail, "h2", &f);
    }
    return st;
}

static enum status
drop_posted(struct store_txn *txn, void *ctx)
{
    const struct mail_place mail = engine_mail_place(&home.engine->networks[0]);
    struct mail_posted at = {.begun = false};
    uint8_t *frame;
    size_t count;
    (void)ctx;
    while (mail_posted_next(txn, &mail, "h2", &at, &frame, &count) == STATUS_OK) {
        free(frame);
        assert_int_equal(mail_posted_drop(txn, &mail, "h2", &at), STATUS_OK);
    }
    return STATUS_OK;
}

/* The log of h1 has an entry, whose record is gone. */
static enum status
publish_one(struct store_txn *txn, void *ctx)
{
    const struct hash none = {{0}};
    (void)ctx;
    append_result(txn, home.engine->networks[0].pub.id, &none);
    return STATUS_OK;
}

/* What h1 logged last about a question: the reason of a refusal; 0: an answer. */
static uint32_t
last_refusal(void)
{
    struct store_txn *txn;
    struct view bytes;
    struct pb_box box;
    const uint64_t size = logged();
    assert_int_equal(store_begin_read(home.engine->store, &txn), STATUS_OK);
    assert_int_equal(store_entry_get(txn, home.engine->networks[0].exch.id, size - 1, &bytes),
                     STATUS_OK);
    assert_int_equal(pb_open(&box, &hr__exch_entry__descriptor, bytes, ENTRY_BYTES_MAX),
                     STATUS_OK);
    const Hr__ExchEntry *e = box.message;
    const bool refused = e->what_case == HR__EXCH_ENTRY__WHAT_REFUSED;
    assert_true(refused || e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED);
    const uint32_t reason = refused ? e->refused->reason : 0;
    pb_close(&box);
    store_abort(txn);
    return reason;
}

static void
test_who_asks_without_end_by_letter_fills_no_store(void **state)
{
    struct writer w = {2, 1, 2, 1, 40, now_s};
    struct frame_queue q = {.bytes_max = 0};
    uint8_t *raw = calloc(1, 900 * 1000);
    (void)state;
    write_now(publish_one, NULL);
    add_lookup(&q, true, true);
    assert_int_equal(bring(&w, &q), 1);
    assert_int_equal(last_refusal(), 0);
    write_now(post_much, raw);
    w.number++;
    assert_int_equal(bring(&w, &q), 1);
    assert_int_equal(last_refusal(), REASON_BUSY);
    write_now(drop_posted, NULL);
    frame_queue_free(&q);
    free(raw);
}

/* h2 has not acknowledged two recalls, of 5 and of 20 days ago, though it was heard today. */
static enum status
put_recalls(struct store_txn *txn, void *ctx)
{
    static char h2[] = "h2", network[] = HOME_NETWORK;
    static char exch[] = HOME_NETWORK "/h2/exch/00000001";
    uint8_t message[MESSAGE_BYTES_MAX];
    struct network_keys keys;
    struct bundle_state state;
    struct hash none;
    size_t count;
    bool news;
    Hr__State s;
    (void)ctx;
    for (uint64_t leaf = 0; leaf < 2; leaf++) {
        struct recall_row row =
            recall_row_of(RECALL_TELLING, "h2", HOME_NETWORK "/h1/pub", 10 + leaf);
        row.by = 20;
        row.at_ms = (uint64_t)(now_s - (leaf == 0 ? 5 : 20) * 86400) * 1000;
        assert_int_equal(recall_row_put(txn, HOME_NETWORK, &row), STATUS_OK);
    }
    hr__state__init(&s);
    sha256(NULL, 0, &none);
    s.network = network;
    s.institution = h2;
    s.exch = exch;
    s.number = 1;
    s.at_ms = (uint64_t)now_s * 1000;
    s.lines = (ProtobufCBinaryData){HASH_BYTES, none.bytes};
    fixture_member_keys(2, &keys);
    assert_int_equal(bundle_state_sign(&s, &keys.statement, message, &count), STATUS_OK);
    assert_int_equal(bundle_state_open((struct view){message, count}, (struct view){NULL, 0},
                                       HOME_NETWORK, &state),
                     STATUS_OK);
    assert_int_equal(bundle_state_keep(txn, &state, &news), STATUS_OK);
    bundle_state_close(&state);
    return engine_note_heard(&home.engine->networks[0], txn, "h2", now_s);
}

static void
test_who_never_says_that_letters_came_has_recalls_overdue(void **state)
{
    (void)state;
    write_now(post_signed, NULL);
    assert_true(letters_to("h2") > 0);
    write_now(put_recalls, NULL);
    assert_int_equal(home_call(&home, "recall", json_object(), NULL, 0), 1);
    char *young = strstr(home.answer.text, "\"leaf\":10,");
    char *old = strstr(home.answer.text, "\"leaf\":11,");
    assert_non_null(young);
    assert_non_null(old);
    *strchr(young, '\n') = *strchr(old, '\n') = '\0';
    assert_non_null(strstr(young, "\"overdue\":false"));
    assert_non_null(strstr(old, "\"overdue\":true"));
}

/* h2 recalled more results than a list holds, all of them in some way after one that a decision
 * here used, and h3 one that a decision used. */
static enum status
put_many_recalls(struct store_txn *txn, void *ctx)
{
    struct recall_row row = recall_row_of(RECALL_HEARD, "", HOME_NETWORK "/h2/pub", 0);
    struct recall_row use = recall_row_of(RECALL_USE, "", HOME_NETWORK "/h3/pub", 5);
    (void)ctx;
    for (row.leaf = 0; row.leaf < 10100; row.leaf++) {
        row.by = row.leaf + 20000;
        row.count = 1;
        assert_int_equal(recall_row_put(txn, HOME_NETWORK, &row), STATUS_OK);
    }
    row = recall_row_of(RECALL_HEARD, "", use.origin, use.leaf);
    assert_int_equal(recall_row_put(txn, HOME_NETWORK, &use), STATUS_OK);
    return recall_row_put(txn, HOME_NETWORK, &row);
}

static void
look_for_h3(void *ctx, struct view json)
{
    bool *found = ctx;
    char line[1024];
    snprintf(line, sizeof line, "%.*s", (int)json.count, (const char *)json.bytes);
    *found = *found || strstr(line, "\"institution\":\"h3\"") != NULL;
}

static void
ignore(void *ctx, int code)
{
    (void)ctx;
    (void)code;
}

static void
test_no_issuer_pushes_the_recall_of_another_out_of_the_list(void **state)
{
    bool found = false;
    struct call call = {.command = "recall", .args = json_object()};
    struct call_sink sink = {&found, look_for_h3, look_for_h3, home_take_blob, ignore};
    (void)state;
    write_now(put_many_recalls, NULL);
    engine_call(home.engine, &call, &sink);
    json_decref(call.args);
    assert_true(found);
}

static void
test_a_frame_that_fits_no_letter_stops_no_other(void **state)
{
    uint8_t *raw = calloc(1, FRAME_BYTES_MAX);
    (void)state;
    size_t before = letters_to("h3");
    write_now(post_huge, raw);
    free(raw);
    assert_int_equal(letters_to("h3"), before);
}

/* Its stick was slow, and another command began to apply a bundle meanwhile. */
static void
test_a_command_whose_place_was_taken_does_not_go_on_in_that_of_another(void **state)
{
    const struct view nothing = {(const uint8_t *)"", 0};
    (void)state;
    assert_int_equal(home_call(&home, "bundle-talk", json_pack("{s:i}", "run", 0), NULL, 0), 0);
    json_t *o = json_loads(home.answer.text, JSON_DISABLE_EOF_CHECK, NULL);
    json_int_t run = json_integer_value(json_object_get(o, "run"));
    json_decref(o);
    assert_true(run > 0);
    json_t *other = json_pack("{s:I}", "run", run + 1), *own = json_pack("{s:I}", "run", run);
    assert_int_equal(home_call(&home, "bundle-talk", other, &nothing, 1), 2);
    assert_true(says("bundle_busy"));
    assert_int_equal(home_call(&home, "bundle-talk", own, &nothing, 1), 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_question_survives_a_power_failure_or_can_be_asked_again),
        cmocka_unit_test(test_a_record_that_was_not_published_was_not_given),
        cmocka_unit_test(test_an_answer_by_letter_says_that_the_result_is_in_doubt),
        cmocka_unit_test(test_what_is_on_its_way_is_not_asked_for_again),
        cmocka_unit_test(test_an_older_list_of_releases_replaces_no_newer_one),
        cmocka_unit_test(test_a_fault_of_this_home_is_not_blamed_on_who_wrote_the_letter),
        cmocka_unit_test(test_who_asks_without_end_by_letter_fills_no_store),
        cmocka_unit_test(test_who_never_says_that_letters_came_has_recalls_overdue),
        cmocka_unit_test(test_a_question_is_forgotten_with_the_log_that_was_given_up),
        cmocka_unit_test(test_a_frame_that_fits_no_letter_stops_no_other),
        cmocka_unit_test(test_no_issuer_pushes_the_recall_of_another_out_of_the_list),
        cmocka_unit_test(
            test_a_command_whose_place_was_taken_does_not_go_on_in_that_of_another),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
