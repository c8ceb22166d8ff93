/* Goal: from a bundle, a copy of a log that ends anywhere at or behind the bundle's begin comes
 * to its head; what the bundle lacks is said to be missing, and nothing else is made up.
 * Method: a log in a store is written as bundles, large and in parts; the machine that syncs
 * logs asks them as it asks any peer. */
#include "tests/store/util.h"

#include "crypto/tlog/checkpoint.h"
#include "node/core/gossip/sync.h"
#include "node/exchange/bundle/contents.h"
#include "node/exchange/bundle/make.h"
#include "proto/wire.pb-c.h"
#include "tests/charter/fixture.h"

enum { FILE_BYTES_MAX = 16 * 1024 * 1024, PARTS_MAX = 12 };
#define ORIGIN FIXTURE_NETWORK "/h1/pub"

static struct dh_key reader_key;
static struct charter *charter;
static struct test_dir dir;
static struct store *store;
static uint32_t log_id;
static struct hash root;
static uint64_t size;

/* One file in memory. */
struct file {
    uint8_t *bytes;
    size_t count;
    struct bundle_reader reader;
    struct bundle_contents *contents;
    size_t header;
    struct bundle_place wanted;
    uint8_t frame[FRAME_BYTES_MAX];
    struct frame *found;
};
static struct file files[PARTS_MAX];

static enum status
take_bytes(void *ctx, struct view bytes)
{
    struct file *f = ctx;
    assert_true(f->count + bytes.count <= FILE_BYTES_MAX);
    memcpy(f->bytes + f->count, bytes.bytes, bytes.count);
    f->count += bytes.count;
    return STATUS_OK;
}

/* ---- the log ---- */

static void
grow_log(uint64_t to)
{
    static uint8_t bytes[20000][100];
    static struct view entries[20000];
    struct network_keys keys;
    struct note_signer signer;
    struct store_txn *t;
    uint8_t head[1024];
    size_t count;
    fixture_member_keys(1, &keys);
    OK(note_signer_make(text(ORIGIN), NOTE_KEY_ED25519, keys.log.secret_key, &signer));
    while (size < to) {
        size_t n = to - size < 20000 ? (size_t)(to - size) : 20000;
        for (size_t i = 0; i < n; i++) {
            for (size_t k = 0; k < 100; k += 8) {
                uint64_t x = mix((size + i) * 100 + k);
                memcpy(bytes[i] + k, &x, k + 8 > 100 ? 100 - k : 8);
            }
            entries[i] = (struct view){bytes[i], 60 + (size + i) % 40};
        }
        OK(store_begin_write(store, STORE_PUBLISH, n * 200, &t));
        OK(store_log_append(t, log_id, entries, n, NULL, &root));
        size += n;
        struct checkpoint c = {.origin = text(ORIGIN), .size = size, .root = root};
        OK(checkpoint_sign(&signer, &c, head, sizeof head, &count));
        OK(store_note_put(t, log_id, STORE_NOTE_HEAD, (struct view){head, count}));
        OK(store_commit(t));
    }
}

static int
set_up(void **state)
{
    char reason[CHARTER_REASON_CHARS];
    struct fixture_root r = {.header = fixture_head(CHARTER_ROOT, 1),
                             .root_keys = 1,
                             .other_keys = 1,
                             .root_threshold = 1,
                             .other_threshold = 1};
    struct network_keys keys;
    struct store_txn *t;
    (void)state;
    struct fixture_doc first = fixture_make_root(&r, 1), members = fixture_members(1, 3, 0, 1);
    const struct charter_document *list[] = {&members.doc};
    OK(charter_load(&first.doc, list, 1, &charter, reason));
    fixture_member_keys(2, &keys);
    reader_key = keys.box;
    dir = dir_make();
    OK(store_open(dir.path, &(struct store_options){.read_only = false}, &store));
    OK(store_begin_write(store, STORE_PUBLISH, 65536, &t));
    OK(store_log_create(t, text(ORIGIN), STORE_LOG_OWN, 0, &log_id));
    OK(store_charter_put(
        t, &(struct store_charter_key){text(FIXTURE_NETWORK), STORE_CHARTER_ROOT, 1},
        first.doc.note, first.doc.rows, first.doc.row_count));
    OK(store_charter_put(
        t, &(struct store_charter_key){text(FIXTURE_NETWORK), STORE_CHARTER_MEMBERS, 1},
        members.doc.note, members.doc.rows, members.doc.row_count));
    OK(store_commit(t));
    fixture_doc_free(&first);
    fixture_doc_free(&members);
    return 0;
}

static int
tear_down(void **state)
{
    (void)state;
    charter_free(charter);
    store_close(store);
    dir_remove(&dir);
    return 0;
}

/* ---- states ---- */

/* A state of h<who> that shows the log at `holds`. */
static void
open_state(unsigned who, uint64_t holds, struct bundle_state *out)
{
    static uint8_t message[2][MESSAGE_BYTES_MAX];
    static char lines[2][256];
    static unsigned turn;
    char institution[8], exch[64];
    struct network_keys keys;
    struct store_txn *t;
    struct hash hash, at;
    struct frontier_line line = {.what = FRONTIER_LOG, .name = text(ORIGIN), .number = holds};
    size_t count, n;
    Hr__State s;
    turn = 1 - turn;
    OK(store_begin_read(store, &t));
    OK(store_root_at(t, log_id, holds, &at));
    store_abort(t);
    line.hash = at;
    n = frontier_write(&line, lines[turn]);
    lines[turn][n++] = '\n';
    sha256((const uint8_t *)lines[turn], n, &hash);
    snprintf(institution, sizeof institution, "h%u", who);
    snprintf(exch, sizeof exch, FIXTURE_NETWORK "/h%u/exch/00000001", who);
    hr__state__init(&s);
    s.network = (char *)(uintptr_t)FIXTURE_NETWORK;
    s.institution = institution;
    s.exch = exch;
    s.number = 1;
    s.at_ms = (uint64_t)FIXTURE_NOW * 1000;
    s.lines = (ProtobufCBinaryData){HASH_BYTES, hash.bytes};
    fixture_member_keys(who, &keys);
    OK(bundle_state_sign(&s, &keys.statement, message[turn], &count));
    OK(bundle_state_open((struct view){message[turn], count},
                         (struct view){(const uint8_t *)lines[turn], n}, FIXTURE_NETWORK, out));
}

/* ---- writing and reading files ---- */

static enum status
note_frame(void *ctx, const struct frame *frame)
{
    struct file *f = ctx;
    return bundle_contents_add(f->contents, frame, f->reader.place);
}

static enum status
read_chunks(struct file *f, uint64_t from, bundle_read_fn *each)
{
    enum status st = STATUS_OK;
    for (size_t at = f->header + from * AGE_SEALED_BYTES; st == STATUS_OK && at < f->count;) {
        bool last = f->count - at <= AGE_SEALED_BYTES;
        struct view sealed = {f->bytes + at, last ? f->count - at : AGE_SEALED_BYTES};
        st = bundle_read_chunk(&f->reader, sealed, last, each, f);
        at += sealed.count;
    }
    return st;
}

static void
open_file(struct file *f)
{
    struct age_stream stream;
    OK(age_read_header((struct view){f->bytes, f->count}, &reader_key, 1, &f->header, &stream));
    bundle_reader_open(&stream, &f->reader);
    f->contents = bundle_contents_make();
    assert_non_null(f->contents);
    OK(read_chunks(f, 0, note_frame));
    bundle_contents_end(f->contents);
}

/* Write the log for h2, who holds `holds` entries, in parts of so many bytes. */
static size_t
write_files(uint64_t holds, uint64_t part_bytes)
{
    static const uint8_t random[KEY_BYTES] = {5};
    uint8_t recipient[1][KEY_BYTES];
    struct bundle_label label = {FIXTURE_NETWORK,    "h1", "2026-12-17",
                                 "0123456789abcdef", 1,    {(const uint8_t *)"h2", 2}};
    struct bundle_state own, theirs;
    size_t parts = 0;
    bool done = false;
    memcpy(recipient[0], reader_key.public_key, KEY_BYTES);
    open_state(1, size, &own);
    open_state(2, holds, &theirs);
    struct bundle_base *base = bundle_base_make();
    assert_non_null(base);
    bundle_base_add(base, &theirs);
    struct bundle_making m = {.store = store,
                              .charter = charter,
                              .own = &own,
                              .base = base,
                              .readers = "h2",
                              .asker = {.network = FIXTURE_NETWORK, .institution = "h2"},
                              .part_bytes = part_bytes};
    while (!done) {
        struct bundle_writer *w;
        assert_true(parts < PARTS_MAX);
        struct file *f = &files[parts++];
        *f = (struct file){.bytes = malloc(FILE_BYTES_MAX)};
        assert_non_null(f->bytes);
        OK(bundle_writer_open(&label, (const uint8_t(*)[KEY_BYTES])recipient, 1, random,
                              take_bytes, f, &w));
        OK(bundle_make(&m, w, &done));
        OK(bundle_writer_close(w, false));
        label.part++;
        open_file(f);
    }
    assert_int_equal(m.damaged, 0);
    bundle_base_free(base);
    bundle_state_close(&own);
    bundle_state_close(&theirs);
    return parts;
}

static void
close_files(size_t parts)
{
    for (size_t i = 0; i < parts; i++) {
        bundle_contents_free(files[i].contents);
        bundle_reader_close(&files[i].reader);
        free(files[i].bytes);
    }
}

/* ---- asking ---- */

static enum status
keep_frame(void *ctx, const struct frame *frame)
{
    struct file *f = ctx;
    if (f->reader.place.chunk != f->wanted.chunk) {
        return STATUS_NOT_FOUND;
    }
    if (f->reader.place.number != f->wanted.number) {
        return STATUS_OK;
    }
    *f->found = *frame;
    memcpy(f->frame, frame->message.bytes, frame->message.count);
    f->found->message.bytes = f->frame;
    if (frame->raw.count > 0) {
        memcpy(f->frame + frame->message.count, frame->raw.bytes, frame->raw.count);
    }
    f->found->raw.bytes = f->frame + frame->message.count;
    return STATUS_EXISTS;
}

static enum status
load(void *ctx, struct bundle_place place, struct frame *out)
{
    struct file *f = ctx;
    f->wanted = place;
    f->found = out;
    bundle_reader_seek(&f->reader, place.chunk);
    return read_chunks(f, place.chunk, keep_frame) == STATUS_EXISTS ? STATUS_OK
                                                                    : STATUS_NOT_FOUND;
}

static enum status
own_tile(void *ctx, unsigned level, uint64_t index, unsigned width, struct view *out)
{
    return store_tile_get(ctx, log_id, level, index, width, out);
}

/* Ask a file for what the copy wants next.  Returns the count of the answer. */
static uint32_t
ask_file(struct file *f, struct sync *s, const struct sync_ask *wanted, struct store_txn *t)
{
    struct frame_queue q = {.bytes_max = 4 * FRAME_BYTES_MAX};
    uint8_t message[256];
    struct frame ask = {.request = 9, .kind = FRAME_RANGE, .last = true}, answer;
    struct pb_box box;
    uint32_t blame;
    Hr__RangeAsk m;
    hr__range_ask__init(&m);
    m.origin = (char *)(uintptr_t)ORIGIN;
    m.what = wanted->what;
    m.level = wanted->level;
    m.from = wanted->from;
    m.count = wanted->count;
    m.size = size;
    ask.message.bytes = message;
    OK(pb_pack(&m.base, message, sizeof message, &ask.message.count));
    OK(bundle_contents_answer(f->contents, &ask, load, f, &q));
    struct view bytes = frame_queue_view(&q);
    OK(frame_decode((struct view){bytes.bytes + 4, bytes.count - 4}, &answer));
    assert_int_equal(answer.request, 9);
    OK(pb_open(&box, &hr__range_tell__descriptor, answer.message, MESSAGE_BYTES_MAX));
    const Hr__RangeTell *tell = box.message;
    uint32_t count = tell->status == STATUS_OK ? tell->count : 0;
    if (count > 0) {
        OK(sync_answer(s, wanted, answer.raw, count, 1, own_tile, t, &blame));
    } else {
        sync_abandon(s, wanted);
    }
    pb_close(&box);
    frame_queue_free(&q);
    return count;
}

/* Bring a copy of `stored` entries as far as the file allows; returns how far. */
static uint64_t
sync_from(struct file *f, uint64_t stored)
{
    struct store_txn *t;
    struct sync_ask ask;
    struct sync_batch batch;
    if (stored == size) {
        return size;
    }
    struct sync *s = sync_open(stored, size, &root);
    assert_non_null(s);
    OK(store_begin_read(store, &t));
    while (stored < size && sync_next(s, &ask) && ask_file(f, s, &ask, t) > 0) {
        while (sync_take(s, true, &batch) == STATUS_OK) {
            assert_int_equal(batch.first, stored);
            stored += batch.count;
            free(batch.entries);
            free(batch.leaves);
            sync_stored(s, true);
        }
    }
    store_abort(t);
    sync_close(s);
    return stored;
}

/* The first entry from `at` on that the file holds. */
static uint64_t
next_entry(const struct file *f, uint64_t at)
{
    struct bundle_span span;
    assert_true(bundle_contents_next(f->contents, ORIGIN, false, at, &span));
    return span.from > at ? span.from : at;
}

/* ---- tests ---- */

static void
test_any_later_copy_comes_to_the_head(void **state)
{
    (void)state;
    static const uint64_t holds[] = {0, 1, 255, 256, 300, 999, 1000};
    grow_log(1000);
    for (size_t h = 0; h < sizeof holds / sizeof *holds; h++) {
        assert_int_equal(write_files(holds[h], UINT64_MAX), 1);
        uint64_t begin = holds[h] - holds[h] % 256;
        for (size_t i = 0; i < sizeof holds / sizeof *holds && holds[h] < size; i++) {
            uint64_t stored = holds[i];
            assert_int_equal(sync_from(&files[0], stored), stored < begin ? stored : size);
        }
        if (holds[h] == size) { /* nothing of the log is in it */
            assert_int_equal(bundle_contents_log_count(files[0].contents), 0);
        } else {
            assert_int_equal(next_entry(&files[0], 0), begin);
        }
        close_files(1);
    }
}

static void
test_parts_fit_together(void **state)
{
    (void)state;
    grow_log(70000);
    size_t parts = write_files(300, BUNDLE_PART_BYTES_MIN);
    uint64_t stored = 300;
    assert_true(parts > 1);
    assert_int_equal(sync_from(&files[1], 300), 300); /* it is early */
    assert_true(next_entry(&files[1], 300) > 300);
    for (size_t i = 0; i < parts; i++) {
        assert_true(files[i].count <= BUNDLE_PART_BYTES_MIN);
        assert_true(i == parts - 1 || files[i].count > BUNDLE_PART_BYTES_MIN / 4 * 3);
        assert_int_equal(bundle_contents_goes_on(files[i].contents), i < parts - 1);
        uint64_t next = sync_from(&files[i], stored);
        assert_true(next > stored);
        stored = next;
    }
    assert_int_equal(stored, size);
    struct bundle_span none;
    assert_false(bundle_contents_next(files[0].contents, ORIGIN, true, 0, &none));
    close_files(parts);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_any_later_copy_comes_to_the_head),
        cmocka_unit_test(test_parts_fit_together),
    };
    return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, set_up, tear_down);
}
