#include "served.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/brief.h"
#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/treebuild.h"
#include "proto/log.pb-c.h"
#include "proto/wire.pb-c.h"

/* ---- entries and their tree ---- */

static size_t
noise_entry(uint64_t index, size_t count, uint8_t *out)
{
    uint64_t x = index * UINT64_C(0x9e3779b97f4a7c15) + 1;
    for (size_t k = 0; k < count; k++) {
        x ^= x << 13;
        x ^= x >> 7;
        x ^= x << 17;
        out[k] = (uint8_t)x;
    }
    return count;
}

static size_t
planted_entry(const struct served *s, uint64_t index, uint8_t *out)
{
    const struct brief says = {.day = 20000, .status = BRIEF_FINAL, .more = true};
    uint8_t sealed[HASH_BYTES] = {1}, brief[BRIEF_BYTES], bytes[TOKEN_BYTES], empty[256];
    Hr__Publish publish;
    Hr__PubEntry entry;
    hr__publish__init(&publish);
    hr__pub_entry__init(&entry);
    memcpy(sealed + 8, &index, sizeof index);
    memcpy(bytes, s->token.bytes, sizeof bytes);
    publish.token = (ProtobufCBinaryData){sizeof bytes, bytes};
    publish.epoch = 1;
    publish.sealed = (ProtobufCBinaryData){sizeof sealed, sealed};
    entry.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
    entry.publish = &publish;
    size_t count = hr__pub_entry__pack(&entry, empty);
    if (brief_seal(&says, s->patient.brief_key, s->origin, (struct view){empty, count},
                   brief) != STATUS_OK) {
        die("a brief cannot be sealed");
    }
    publish.brief = (ProtobufCBinaryData){sizeof brief, brief};
    return hr__pub_entry__pack(&entry, out);
}

static size_t
entry_of(const struct served *s, uint64_t index, uint8_t *out)
{
    return s->kind == SERVED_NOISE ? noise_entry(index, s->entry_bytes, out)
                                   : planted_entry(s, index, out);
}

static enum status
keep_node(void *ctx, unsigned level, uint64_t index, const struct hash *node)
{
    struct served *s = ctx;
    if (level % 8 == 0 && level / 8 < SERVED_LEVELS) {
        s->levels[level / 8][index] = *node;
    }
    return STATUS_OK;
}

static struct tree_edge edge;

void
served_build(struct served *s, uint64_t size)
{
    static uint8_t entry[SERVED_ENTRY_BYTES_MAX];
    s->size = size;
    for (unsigned l = 0; l < SERVED_LEVELS; l++) {
        s->levels[l] = calloc((size >> (8 * l)) + 1, sizeof *s->levels[l]);
        if (s->levels[l] == NULL) {
            die("memory");
        }
    }
    memset(&edge, 0, sizeof edge);
    for (uint64_t i = 0; i < size; i++) {
        struct hash leaf;
        tree_leaf_hash(entry, entry_of(s, i, entry), &leaf);
        if (tree_edge_append(&edge, &leaf, keep_node, s) != STATUS_OK) {
            die("tree");
        }
    }
}

void
served_sign(struct served *s, const struct party *me, bool numbered, uint32_t number)
{
    struct note_signer signer;
    struct origin o = {.log = ORIGIN_PUB, .numbered = numbered, .number = number};
    char *origin = s->origins[s->log_count];
    snprintf(o.network, sizeof o.network, "%s", me->network);
    snprintf(o.institution, sizeof o.institution, "%s", me->institution);
    origin_write(&o, origin);
    struct view name = {(const uint8_t *)origin, strlen(origin)};
    struct checkpoint head = {.origin = name, .size = s->size};
    tree_edge_root(&edge, &head.root);
    if (note_signer_make(name, NOTE_KEY_ED25519, me->keys.log.secret_key, &signer) !=
            STATUS_OK ||
        checkpoint_sign(&signer, &head, s->heads[s->log_count], sizeof s->heads[0],
                        &s->head_counts[s->log_count]) != STATUS_OK) {
        die("a head cannot be signed");
    }
    s->log_count++;
}

/* ---- answers ---- */

struct late {
    uint8_t kind; /* FRAME_RANGE or FRAME_LOOKUP */
    uint32_t request, count;
    uint64_t from;
    int64_t at_ms;
};
enum { LATE_MAX = 4096 };
static struct late lates[LATE_MAX];
static size_t late_first, late_count;
static struct served *serving;

static void
answer(struct mate *m, uint32_t request, uint8_t kind, const ProtobufCMessage *message,
       struct view raw)
{
    uint8_t out[2048];
    size_t count = protobuf_c_message_get_packed_size(message);
    if (count > sizeof out) {
        die("an answer that does not fit");
    }
    protobuf_c_message_pack(message, out);
    struct frame f = {.request = request,
                      .kind = (uint8_t)(kind | FRAME_ANSWER),
                      .last = true,
                      .message = {out, count},
                      .raw = raw};
    m->answered += mate_send_frame(m, &f);
}

static void
answer_range(struct mate *m, uint32_t request, uint32_t count, struct view raw)
{
    Hr__RangeTell t;
    hr__range_tell__init(&t);
    t.status = count > 0 ? STATUS_OK : STATUS_NOT_FOUND;
    t.count = count;
    answer(m, request, FRAME_RANGE, &t.base, raw);
}

static void
answer_late(struct mate *m, const struct late *ask)
{
    static uint8_t raw[FRAME_BYTES_MAX], entry[SERVED_ENTRY_BYTES_MAX];
    struct served *s = serving;
    uint32_t most = s->most > 0 && s->most < ask->count ? s->most : ask->count, count = 0;
    size_t used = 0;
    if (ask->kind == FRAME_LOOKUP) {
        Hr__LookupTell nothing;
        hr__lookup_tell__init(&nothing);
        answer(m, ask->request, FRAME_LOOKUP, &nothing.base, (struct view){NULL, 0});
        return;
    }
    while (count < most && ask->from + count < s->size) {
        size_t n = entry_of(s, ask->from + count, entry);
        if (tile_bundle_add((struct view){entry, n}, raw, sizeof raw - 8192, &used) !=
            STATUS_OK) {
            break; /* the node asks for the rest again */
        }
        count++;
    }
    s->given += count;
    s->given_bytes += used;
    answer_range(m, ask->request, count, (struct view){raw, used});
}

static void
answer_head(struct mate *m, const struct frame *f)
{
    Hr__HeadAsk *ask = hr__head_ask__unpack(NULL, f->message.count, f->message.bytes);
    Hr__HeadTell t;
    hr__head_tell__init(&t);
    if (ask == NULL) {
        die("the node sent a request that cannot be read");
    }
    t.origin = ask->origin;
    for (size_t i = 0; i < serving->log_count; i++) {
        if (strcmp(ask->origin, serving->origins[i]) == 0) {
            t.note = (ProtobufCBinaryData){serving->head_counts[i], serving->heads[i]};
        }
    }
    answer(m, f->request, FRAME_HEAD, &t.base, (struct view){NULL, 0});
    hr__head_ask__free_unpacked(ask, NULL);
}

static void
put_off(struct late ask)
{
    if (late_count < LATE_MAX) {
        ask.at_ms = now_ms() + serving->delay_ms;
        lates[(late_first + late_count++) % LATE_MAX] = ask;
    }
}

static bool
serve(struct mate *m, const struct frame *f)
{
    if (f->kind == FRAME_HEAD) {
        answer_head(m, f);
        return true;
    }
    if (f->kind == FRAME_LOOKUP) {
        put_off((struct late){.kind = f->kind, .request = f->request});
        return true;
    }
    if (f->kind != FRAME_RANGE) {
        return false;
    }
    Hr__RangeAsk *ask = hr__range_ask__unpack(NULL, f->message.count, f->message.bytes);
    if (ask == NULL) {
        die("the node sent a request that cannot be read");
    }
    if (ask->what == 1 && ask->level < SERVED_LEVELS) {
        const struct hash *tile = serving->levels[ask->level] + TILE_HASHES * ask->from;
        answer_range(m, f->request, ask->count,
                     (struct view){tile->bytes, (size_t)ask->count * HASH_BYTES});
    } else if (ask->what == 2) {
        put_off((struct late){f->kind, f->request, ask->count, ask->from, 0});
    } else {
        answer_range(m, f->request, 0, (struct view){NULL, 0});
    }
    hr__range_ask__free_unpacked(ask, NULL);
    return true;
}

/* ---- life ---- */

static void
push_heads(const struct served *s, struct mate *m)
{
    uint8_t out[2048];
    for (size_t i = 0; i < s->log_count; i++) {
        Hr__HeadTell t;
        hr__head_tell__init(&t);
        t.origin = (char *)(uintptr_t)s->origins[i];
        t.note = (ProtobufCBinaryData){s->head_counts[i], (uint8_t *)(uintptr_t)s->heads[i]};
        struct frame f = {.kind = FRAME_HEAD, .last = true};
        f.message = (struct view){out, hr__head_tell__pack(&t, out)};
        (void)mate_send_frame(m, &f);
    }
}

unsigned
served_run(struct served *s, struct mate *m, const struct party *me, const struct party *node,
           int64_t until_ms)
{
    unsigned again = 0;
    serving = s;
    m->serve = serve;
    push_heads(s, m);
    while (now_ms() < until_ms) {
        struct frame f;
        int why = LATE;
        if (m->fd < 0 || (!mate_frame(m, 20, &f, &why) && why == CLOSED)) {
            mate_close(m);
            late_first = late_count = 0;
            sleep_ms(200);
            if (mate_try(m, me, node, 0)) {
                again++;
                m->serve = serve;
                push_heads(s, m);
            }
        }
        while (late_count > 0 && lates[late_first].at_ms <= now_ms()) {
            answer_late(m, &lates[late_first]);
            late_first = (late_first + 1) % LATE_MAX;
            late_count--;
        }
    }
    return again;
}
