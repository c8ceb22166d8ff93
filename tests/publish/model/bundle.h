/* bundle.h: writes a real bundle with its state and letters, and applies it at the other node.
 */
#ifndef TESTS_PUBLISH_MODEL_BUNDLE_H
#define TESTS_PUBLISH_MODEL_BUNDLE_H

#include "node/exchange/bundle/make.h"
#include "tests/publish/model/copy.h"

enum { MAIL_SAID_MAX = 32 };

static struct mail_place
mail_of(const struct run *r, const struct node *n)
{
    return (struct mail_place){FIXTURE_NETWORK, n->name, r->now_ms};
}

/* ---- writing ---- */

/* Collect the replies that were posted, and what the recall machine has to say. */
static void
collect_frames(struct run *r, struct node *n, struct store_txn *t, struct frame_queue *q)
{
    const struct mail_place mail = mail_of(r, n);
    const struct recall_options options = options_of(r, n);
    const struct recall_event event = {
        .now_s = r->now_ms / 1000, .txn = t, .institution = n->other->name};
    struct mail_posted at = {.begun = false};
    struct recall_given given = {.kind = 0};
    struct frame f;
    uint8_t *bytes;
    size_t count;
    uint64_t since_ms;
    OK(mail_waits_since(t, &mail, n->other->name, &since_ms));
    while (mail_posted_next(t, &mail, n->other->name, &at, &bytes, &count) == STATUS_OK) {
        OK(frame_next(&(struct view){bytes, count}, &f));
        OK(frame_queue_add(q, &f));
        free(bytes);
        OK(mail_posted_drop(t, &mail, n->other->name, &at));
    }
    do {
        struct recall_update u = {0};
        OK(recall_waiting(&options, &event, since_ms, &given, &u));
        for (count = 0; count < u.count; count++) {
            f = (struct frame){.kind = u.actions[count].kind,
                               .last = true,
                               .message = u.actions[count].message};
            OK(frame_queue_add(q, &f));
        }
        recall_update_free(&u);
    } while (count > 0);
    OK(mail_left(t, &mail, n->other->name, given.left_ms));
}

static void
write_letter(struct run *r, struct node *n, struct store_txn *t, const uint8_t *box)
{
    const struct mail_place mail = mail_of(r, n);
    const struct mail_pen pen = {n->exch, &node_keys(n)->statement};
    struct frame_queue q = {.bytes_max = LETTER_RAW_BYTES_MAX - crypto_box_SEALBYTES};
    collect_frames(r, n, t, &q);
    const struct view plain = frame_queue_view(&q);
    if (plain.count > 0) {
        uint8_t *sealed = malloc(plain.count + crypto_box_SEALBYTES);
        assert_int_equal(crypto_box_seal(sealed, plain.bytes, plain.count, box), 0);
        OK(mail_write(t, &mail, &pen, n->other->name,
                      (struct view){sealed, plain.count + crypto_box_SEALBYTES}));
        free(sealed);
    }
    frame_queue_free(&q);
}

/* The state names the letters that were taken.  It claims no log, so bundles have whole logs.
 */
static void
write_state(struct run *r, struct node *n, struct store_txn *t, uint8_t *message,
            struct bundle_state *out)
{
    static struct mail_taken taken[MAIL_SAID_MAX];
    Hr__StateMail mail[MAIL_SAID_MAX], *list[MAIL_SAID_MAX];
    Hr__State s = HR__STATE__INIT;
    struct mail_taken one = {.from = ""};
    struct hash no_lines;
    size_t count;
    while (mail_taken_next(t, FIXTURE_NETWORK, &one) == STATUS_OK) {
        assert_true(s.n_mail < MAIL_SAID_MAX);
        Hr__StateMail *m = list[s.n_mail] = &mail[s.n_mail];
        taken[s.n_mail] = one;
        hr__state_mail__init(m);
        m->from = taken[s.n_mail].from;
        m->also = taken[s.n_mail++].also;
        m->to = one.to;
        m->n_also = one.also_count;
    }
    sha256((const uint8_t *)"", 0, &no_lines);
    s.network = text_of(FIXTURE_NETWORK);
    s.institution = n->name;
    s.exch = n->exch;
    s.at_ms = (uint64_t)r->now_ms;
    s.lines = (ProtobufCBinaryData){HASH_BYTES, no_lines.bytes};
    s.mail = list;
    OK(bundle_state_number(t, FIXTURE_NETWORK, n->exch, &s.number));
    OK(bundle_state_sign(&s, &node_keys(n)->statement, message, &count));
    OK(bundle_state_open((struct view){message, count}, text_view(""), FIXTURE_NETWORK, out));
}

static enum status
put_bytes(void *file, struct view bytes)
{
    return fwrite(bytes.bytes, 1, bytes.count, file) == bytes.count ? STATUS_OK : STATUS_IO;
}

static void
write_bundle(struct run *r, struct node *n, const char *path)
{
    static uint8_t message[MESSAGE_BYTES_MAX];
    const uint8_t *box =
        charter_keys_newest(charter_member(r->charter, n->other->name))->box.data;
    struct bundle_label label = {FIXTURE_NETWORK,    "", "2027-01-15",
                                 "0123456789abcdef", 1,  text_view(n->other->name)};
    struct bundle_state own;
    struct bundle_writer *w;
    uint8_t random[KEY_BYTES];
    bool done;
    struct store_txn *t = begin_write(n->store);
    write_letter(r, n, t, box);
    write_state(r, n, t, message, &own);
    OK(store_commit(t));
    struct bundle_base *base = bundle_base_make();
    struct bundle_making making = {
        .store = n->store,
        .charter = r->charter,
        .own = &own,
        .base = base,
        .readers = n->other->name,
        .asker = {.network = FIXTURE_NETWORK, .institution = n->other->name},
        .part_bytes = BUNDLE_PART_BYTES_MIN};
    FILE *file = fopen(path, "wb");
    strcpy(label.maker, n->name);
    randombytes_buf(random, sizeof random);
    bundle_base_add(base, NULL);
    OK(bundle_writer_open(&label, (const uint8_t (*)[KEY_BYTES])(uintptr_t)box, 1, random,
                          put_bytes, file, &w));
    OK(bundle_make(&making, w, &done));
    OK(bundle_writer_close(w, false));
    assert_true(done && making.damaged == 0 && fclose(file) == 0);
    bundle_base_free(base);
    bundle_state_close(&own);
}

/* ---- applying ---- */

struct applying {
    struct run *r;
    struct node *n;
    struct store_txn *txn;
};

static void
take_frames(const struct applying *a, struct view frames)
{
    const struct mail_place mail = mail_of(a->r, a->n);
    const struct recall_place place = place_of(a->r, a->n);
    struct frame f;
    while (frame_next(&frames, &f) == STATUS_OK) {
        const struct recall_event event = {.type = RECALL_FRAME,
                                           .now_ms = a->r->now_ms,
                                           .now_s = a->r->now_ms / 1000,
                                           .txn = a->txn,
                                           .institution = a->n->other->name,
                                           .kind = f.kind,
                                           .message = f.message};
        struct recall_update u = {0};
        OK(recall_take(a->n->machine, &event, &place, &u));
        for (size_t k = 0; k < u.count; k++) {
            const struct recall_action *one = &u.actions[k];
            f = (struct frame){.kind = one->kind, .last = true, .message = one->message};
            OK(one->type == RECALL_SEND ? mail_post(a->txn, &mail, event.institution, &f)
                                        : STATUS_OK);
        }
        recall_update_free(&u);
    }
}

/* The letter may be encrypted to an earlier key. */
static void
take_letter(const struct applying *a, const struct frame *f)
{
    const struct mail_place mail = mail_of(a->r, a->n);
    struct letter l;
    OK(letter_open(f->message, f->raw, FIXTURE_NETWORK, &l));
    OK(letter_check(&l, a->r->charter, a->r->now_ms / 1000));
    if (mail_take(a->txn, &mail, l.m->from, l.m->number) == STATUS_OK) {
        uint8_t *plain = malloc(l.raw.count);
        int g = a->n->generations - 1;
        while (crypto_box_seal_open(plain, l.raw.bytes, l.raw.count,
                                    a->n->keys[g].box.public_key,
                                    a->n->keys[g].box.secret_key) != 0) {
            assert_true(g-- > 0);
        }
        take_frames(a, (struct view){plain, l.raw.count - crypto_box_SEALBYTES});
        free(plain);
    }
    letter_close(&l);
}

/* States and letters stand before the logs. */
static enum status
take_front(void *ctx, const struct frame *f)
{
    const struct applying *a = ctx;
    const struct mail_place mail = mail_of(a->r, a->n);
    struct bundle_state s;
    if (f->kind == BUNDLE_LETTER) {
        take_letter(a, f);
    } else if (f->kind == BUNDLE_STATE) {
        OK(bundle_state_open(f->message, f->raw, FIXTURE_NETWORK, &s));
        OK(bundle_state_check(&s, a->r->charter, a->r->now_ms / 1000));
        OK(mail_acknowledged(a->txn, &mail, &s));
        bundle_state_close(&s);
    }
    return f->kind == FRAME_HEAD ? STATUS_EXISTS : STATUS_OK;
}

static void
apply_bundle(struct run *r, struct node *n, const char *path)
{
    struct bundle_input in;
    struct source source = {.file = &in, .contents = bundle_contents_make()};
    struct age_stream stream;
    size_t header;
    char error[FILE_ERROR_CHARS];
    OK(bundle_input_open(path, n->dir.path, &in, error));
    OK(age_read_header(in.head, &node_keys(n)->box, 1, &header, &stream));
    if (n == &r->user && r->replication != COPY_DIGEST) {
        OK(bundle_input_read(&in, &stream, header, source.contents));
        copy_log(r, &source, n);
    }
    struct applying a = {r, n, begin_write(n->store)};
    enum status st = bundle_input_front(&in, &stream, header, take_front, &a);
    assert_true(st == STATUS_OK || st == STATUS_NOT_FOUND);
    OK(store_commit(a.txn));
    bundle_contents_free(source.contents);
    bundle_input_close(&in);
}

/* Carry a bundle from this node to the other one, unless it is `lost` on the way. */
static void
carry_bundle(struct run *r, struct node *from, bool lost)
{
    char path[TEXT];
    snprintf(path, sizeof path, "%s/bundle", from->dir.path);
    write_bundle(r, from, path);
    if (!lost) {
        apply_bundle(r, from->other, path);
    }
    assert_int_equal(unlink(path), 0);
}

#endif
