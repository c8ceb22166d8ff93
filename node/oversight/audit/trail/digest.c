/* audit/trail/digest.c: what of an entry is compared with other entries, in few bytes. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/logs/entry.h"
#include "node/oversight/audit/trail/impl.h"
#include "node/oversight/audit/trail/trail.h"
#include "proto/bigend.h"
#include "proto/imaging.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { DAY_MS = 86400000, CHINA_MS = 8 * 3600000 };

struct trail_fact
trail_fact_of(const struct trail_reading *r, enum trail_topic topic, int role,
              const uint8_t *key)
{
    struct trail_fact f;
    memset(&f, 0, sizeof f); /* also the bytes between its fields */
    f.topic = (uint8_t)topic;
    f.role = (uint8_t)role;
    f.log = r->t->number;
    f.member = r->member;
    f.at_ms = r->at_ms;
    f.entry = r->index;
    memcpy(f.key, key, sizeof f.key);
    if (topic == TRAIL_DECISION) { /* the same entry in another log is another decision */
        uint64_t word;
        memcpy(&word, f.key, sizeof word);
        word ^= r->t->log->who;
        memcpy(f.key, &word, sizeof word);
    }
    return f;
}

bool
trail_is_wanted(const struct trail_reading *r, enum trail_topic topic)
{
    static const unsigned wanted_by[] = {
        [TRAIL_ASKING] = TRAIL_RECONCILE,
        [TRAIL_LOOKUP] = TRAIL_VERIFY,
        [TRAIL_DECISION] = TRAIL_RECONCILE | TRAIL_FIND | TRAIL_FORM | TRAIL_NOTICE,
        [TRAIL_RESULTS] = TRAIL_REPLAY,
        [TRAIL_MINUTES] = TRAIL_FIND,
        [TRAIL_DATED] = TRAIL_FIND,
        [TRAIL_DOUBTS] = TRAIL_RECONCILE,
        [TRAIL_VISITS] = TRAIL_VERIFY,
        [TRAIL_ISSUERS] = TRAIL_RECONCILE | TRAIL_FIND | TRAIL_FORM,
    };
    return (wanted_by[topic] & r->t->options.by) != 0;
}

enum status
trail_keep(const struct trail_reading *r, const struct trail_fact *f)
{
    const struct trail_options *o = &r->t->options;
    return trail_is_wanted(r, f->topic) ? o->keep(o->ctx, f) : STATUS_OK;
}

uint64_t
trail_who(const char *network, struct view institution)
{
    struct hash hash;
    sha256_3(text_view(network), text_view("/"), institution, &hash);
    return hash_number(&hash);
}

static int
leaf_order(const void *left, const void *right)
{
    const Hr__Leaf *a = *(Hr__Leaf *const *)left, *b = *(Hr__Leaf *const *)right;
    int d = strcmp(a->origin, b->origin);
    return d != 0 ? d : a->index < b->index ? -1 : a->index > b->index;
}

void
trail_digest_leaves(Hr__Leaf *const *a, size_t a_count, Hr__Leaf *const *b, size_t b_count,
                    uint8_t out[16])
{
    size_t count = a_count + b_count;
    const Hr__Leaf **all = xcalloc(count + 1, sizeof(const Hr__Leaf *));
    struct hash hash = {{0}};
    for (size_t i = 0; i < count; i++) {
        all[i] = i < a_count ? a[i] : b[i - a_count];
    }
    list_sort(all, count, sizeof *all, leaf_order);
    for (size_t i = 0; i < count; i++) {
        const struct view index = {(const uint8_t *)&all[i]->index, sizeof all[i]->index};
        sha256_3((struct view){hash.bytes, HASH_BYTES}, index, text_view(all[i]->origin),
                 &hash);
    }
    free(all);
    memcpy(out, hash.bytes, 16);
}

void
trail_digest_result(const Hr__Decision__Result *r, uint8_t out[16])
{
    struct hash hash = {{0}};
    char head[64];
    int n =
        snprintf(head, sizeof head, "%d %" PRId64 " %zu", r->has_status ? (int)r->status : 0,
                 r->examined_at == NULL ? INT64_MIN : r->examined_at->second,
                 r->marks == NULL ? 0 : r->marks->n_all);
    sha256((const uint8_t *)head, (size_t)n, &hash);
    for (size_t i = 0; r->marks != NULL && i < r->marks->n_all; i++) {
        sha256_3((struct view){hash.bytes, HASH_BYTES}, text_view(r->marks->all[i]),
                 (struct view){(const uint8_t *)"", 1}, &hash);
    }
    memcpy(out, hash.bytes, 16);
}

uint64_t
trail_visit(const struct trail *t, int64_t at_ms, struct view encounter)
{
    int64_t day = (at_ms + CHINA_MS) / DAY_MS;
    struct view which = {(const uint8_t *)&day, sizeof day};
    struct hash visit;
    which = encounter.count == SHORT_HASH_BYTES ? encounter : which;
    sha256_2(text_view(t->log->hospital), which, &visit);
    return hash_number(&visit);
}

void
trail_note_who(struct trail_fact *f, const char *department, const ProtobufCBinaryData *person)
{
    uint8_t code[8] = {0};
    if (entry_department(department)) {
        memcpy(code, department, strlen(department));
    }
    f->part = get_be64(code);
    f->person = person->len == SHORT_HASH_BYTES ? get_be64(person->data) : 0;
}

enum trail_kind
trail_kind_of(const struct hr_catalog *catalog, const char *code)
{
    static const char *const names[][3] = {
        [TRAIL_DR] = {"DR", "CR", "XR"}, [TRAIL_MR] = {"MR"}, [TRAIL_CT] = {"CT"}};
    char modality[IMAGING_MODALITY_CHARS];
    const struct hr_item *item =
        hr_catalog_by_code(catalog, (struct hr_text){code, strlen(code)});
    imaging_modality(code, modality);
    for (int kind = TRAIL_DR; kind <= TRAIL_CT; kind++) {
        for (size_t i = 0; i < 3 && names[kind][i] != NULL; i++) {
            if (strcmp(names[kind][i], modality) == 0) {
                return (enum trail_kind)kind;
            }
        }
    }
    return item != NULL && item->kind == HR_LAB ? TRAIL_LAB : TRAIL_OTHER_KIND;
}

uint64_t
trail_member(const char *node, struct view member)
{
    return member.count == 0 ? 0 : trail_who(node, member) | 1;
}

uint32_t
trail_ordered(const char *item)
{
    const uint64_t number = price_item(item);
    return (uint32_t)(number ^ number >> 32);
}

uint32_t
trail_checksum(enum trail_state state, uint64_t key)
{
    uint8_t bytes[9] = {(uint8_t)state};
    struct hash hash;
    put_be64(bytes + 1, key);
    sha256(bytes, sizeof bytes, &hash);
    return get_be32(hash.bytes);
}
