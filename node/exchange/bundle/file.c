#include "node/exchange/bundle/file.h"

#include <assert.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>
#include <zstd_errors.h>

#include "crypto/keys.h"
#include "crypto/line.h"
#include "proto/bigend.h"
#include "proto/civil.h"
#include "proto/formats.h"
#include "proto/memory.h"
#include "proto/text.h"

enum {
    OFFSET_BYTES = 2, /* of the first frame, at the begin of each chunk */
    ZSTD_LEVEL = 3,
    /* What packed frames may grow to: so much, and as many times the bytes read. */
    UNPACKED_BYTES = 64 * 1024 * 1024,
    UNPACKED_TIMES = 64
};

/* ---- the label ---- */

static const char label_kind[] = "huren.bundle";

enum status
bundle_label_write(const struct bundle_label *l, char *out)
{
    int n = snprintf(out, BUNDLE_LABEL_CHARS + 1, "%s %s %s %s %s %u %.*s", label_kind,
                     l->network, l->maker, l->day, l->set, (unsigned)l->part,
                     (int)l->for_whom.count, (const char *)l->for_whom.bytes);
    return n > 0 && n <= BUNDLE_LABEL_CHARS ? STATUS_OK : STATUS_TOO_BIG;
}

static bool
take_word(struct view *text, char *out, size_t chars_max)
{
    struct view word = line_take_word(text);
    if (word.count == 0 || word.count > chars_max) {
        return false;
    }
    memcpy(out, word.bytes, word.count);
    out[word.count] = '\0';
    return true;
}

static bool
is_set(const char *text)
{
    return strlen(text) == BUNDLE_SET_CHARS &&
           strspn(text, "0123456789abcdef") == BUNDLE_SET_CHARS;
}

/* Institution codes with commas between them. */
static bool
are_names(struct view v)
{
    for (size_t at = 0; at <= v.count;) {
        char name[INSTITUTION_CHARS_MAX + 1];
        size_t n = 0;
        while (at + n < v.count && v.bytes[at + n] != ',') {
            n++;
        }
        if (n > INSTITUTION_CHARS_MAX) {
            return false;
        }
        memcpy(name, v.bytes + at, n);
        name[n] = '\0';
        if (keys_vet_name(name, INSTITUTION_CHARS_MAX) != STATUS_OK) {
            return false;
        }
        at += n + 1;
    }
    return true;
}

enum status
bundle_label_read(struct view text, struct bundle_label *l)
{
    struct civil day;
    *l = (struct bundle_label){.part = 0};
    if (format_refusal(text, label_kind) == STATUS_NEWER) { /* "huren.bundle3" */
        return STATUS_NEWER;
    }
    bool good = text_is(line_take_word(&text), label_kind) &&
                take_word(&text, l->network, NETWORK_CHARS_MAX) &&
                keys_vet_name(l->network, NETWORK_CHARS_MAX) == STATUS_OK &&
                take_word(&text, l->maker, INSTITUTION_CHARS_MAX) &&
                keys_vet_name(l->maker, INSTITUTION_CHARS_MAX) == STATUS_OK &&
                take_word(&text, l->day, sizeof l->day - 1) &&
                civil_parse_rfc3339(text_view(l->day), &day) == STATUS_OK &&
                day.precision == CIVIL_DAY && take_word(&text, l->set, BUNDLE_SET_CHARS) &&
                is_set(l->set) && text_to_u32(line_take_word(&text), &l->part) && l->part > 0 &&
                are_names(text);
    l->for_whom = text;
    return good ? STATUS_OK : STATUS_MALFORMED;
}

/* ---- writing ---- */

struct bundle_writer {
    struct age_stream stream;
    bundle_write_fn *write;
    void *ctx;
    uint64_t chunk, bytes;
    bool begun; /* a frame begins in `plain` */
    size_t count;
    uint8_t plain[AGE_CHUNK_BYTES];
    uint8_t sealed[AGE_SEALED_BYTES];
    size_t packed_count;
    uint8_t packed[BUNDLE_PACKED_BYTES]; /* frames that wait to be packed */
};

static enum status
write_out(struct bundle_writer *w, struct view bytes)
{
    w->bytes += bytes.count;
    return w->write(w->ctx, bytes);
}

enum status
bundle_writer_open(const struct bundle_label *label, const uint8_t (*recipients)[KEY_BYTES],
                   size_t recipient_count, const uint8_t random[KEY_BYTES],
                   bundle_write_fn *write, void *ctx, struct bundle_writer **out)
{
    char *text = xmalloc(BUNDLE_LABEL_CHARS + 1);
    struct bundle_writer *w = xcalloc(1, sizeof *w);
    uint8_t *header = NULL;
    *out = NULL;
    enum status st = bundle_label_write(label, text);
    if (st == STATUS_OK) {
        w->write = write;
        w->ctx = ctx;
        w->count = OFFSET_BYTES;
        header = xmalloc(age_header_bytes(text, recipient_count));
        size_t n =
            age_write_header(text, recipients, recipient_count, random, header, &w->stream);
        st = write_out(w, (struct view){header, n});
    }
    free(header);
    free(text);
    if (st == STATUS_OK) {
        *out = w;
        return STATUS_OK;
    }
    free(w);
    return st;
}

static enum status
end_chunk(struct bundle_writer *w, bool last)
{
    age_seal_chunk(&w->stream, w->chunk++, last, (struct view){w->plain, w->count}, w->sealed);
    enum status st = write_out(w, (struct view){w->sealed, w->count + 16});
    memset(w->plain, 0, OFFSET_BYTES);
    w->count = OFFSET_BYTES;
    w->begun = false;
    return st;
}

/* Append part of a frame; `begins`: its first bytes. */
static enum status
put(struct bundle_writer *w, struct view v, bool begins)
{
    enum status st = STATUS_OK;
    while (st == STATUS_OK && v.count > 0) {
        if (w->count == AGE_CHUNK_BYTES) { /* only now is it known not to be the last one */
            st = end_chunk(w, false);
            continue;
        }
        if (begins && !w->begun) {
            put_be16(w->plain, (uint16_t)w->count);
            w->begun = true;
        }
        begins = false;
        size_t room = AGE_CHUNK_BYTES - w->count, n = v.count < room ? v.count : room;
        memcpy(w->plain + w->count, v.bytes, n);
        w->count += n;
        v = view_from(v, n);
    }
    return st;
}

static enum status
put_frame(struct bundle_writer *w, const struct frame *f)
{
    struct frame head = {f->request, f->kind, f->last, {NULL, 0}, {NULL, 0}};
    uint8_t bytes[FRAME_LENGTH_BYTES + FRAME_HEAD_BYTES];
    frame_encode(&head, bytes);
    put_be32(bytes, (uint32_t)(frame_bytes(f) - FRAME_LENGTH_BYTES));
    put_be32(bytes + sizeof bytes - 4, (uint32_t)f->message.count);
    enum status st = put(w, (struct view){bytes, sizeof bytes}, true);
    st = st == STATUS_OK ? put(w, f->message, false) : st;
    return st == STATUS_OK ? put(w, f->raw, false) : st;
}

/* Write the frames that wait to be packed. */
static enum status
put_packed(struct bundle_writer *w)
{
    if (w->packed_count == 0) {
        return STATUS_OK;
    }
    size_t room = ZSTD_compressBound(w->packed_count);
    uint8_t *out = xmalloc(room);
    size_t n = ZSTD_compress(out, room, w->packed, w->packed_count, ZSTD_LEVEL);
    struct frame f = {.kind = BUNDLE_PACKED, .last = true, .raw = {out, n}};
    enum status st = ZSTD_isError(n) ? STATUS_NO_MEMORY : frame_check(&f);
    if (st == STATUS_OK) {
        st = put_frame(w, &f);
    } else if (st == STATUS_TOO_BIG) { /* a megabyte that does not shrink: as it is */
        st = put(w, (struct view){w->packed, w->packed_count}, true);
    }
    w->packed_count = 0;
    free(out);
    return st;
}

enum status
bundle_write_frame(struct bundle_writer *w, const struct frame *f, bool pack)
{
    size_t size = frame_bytes(f);
    enum status st = STATUS_OK;
    assert(frame_check(f) == STATUS_OK);
    if (!pack || size > BUNDLE_PACKED_BYTES - w->packed_count) {
        st = put_packed(w);
    }
    if (st != STATUS_OK || !pack || size > BUNDLE_PACKED_BYTES) {
        return st == STATUS_OK ? put_frame(w, f) : st;
    }
    frame_encode(f, w->packed + w->packed_count);
    w->packed_count += size;
    return STATUS_OK;
}

uint64_t
bundle_writer_bytes(const struct bundle_writer *w)
{
    return w->bytes + w->count + w->packed_count;
}

enum status
bundle_writer_close(struct bundle_writer *w, bool drop)
{
    if (w == NULL) {
        return STATUS_OK;
    }
    enum status st = drop ? STATUS_OK : put_packed(w);
    st = drop || st != STATUS_OK ? st : end_chunk(w, true);
    sodium_memzero(&w->stream, sizeof w->stream);
    free(w);
    return st;
}

/* ---- reading ---- */

void
bundle_reader_open(const struct age_stream *stream, struct bundle_reader *r)
{
    *r =
        (struct bundle_reader){.stream = *stream, .lost = true, .place = {.chunk = UINT64_MAX}};
    r->plain = xmalloc(AGE_CHUNK_BYTES);
    r->frames_of_packed = xmalloc(BUNDLE_PACKED_BYTES);
}

void
bundle_reader_close(struct bundle_reader *r)
{
    frame_reader_free(&r->frames);
    free(r->plain);
    free(r->frames_of_packed);
    sodium_memzero(r, sizeof *r);
}

/* STATUS_MALFORMED: not whole frames, or packed ones again. */
static enum status
read_packed(struct bundle_reader *r, struct view raw, bundle_read_fn *each, void *ctx)
{
    unsigned long long size = ZSTD_getFrameContentSize(raw.bytes, raw.count);
    if (size > BUNDLE_PACKED_BYTES) { /* errors and "not stated" are large numbers */
        return STATUS_MALFORMED;
    }
    r->unpacked += size;
    if (r->unpacked > UNPACKED_BYTES + UNPACKED_TIMES * r->read) {
        return STATUS_TOO_BIG;
    }
    size_t n = ZSTD_decompress(r->frames_of_packed, BUNDLE_PACKED_BYTES, raw.bytes, raw.count);
    if (ZSTD_isError(n)) {
        return ZSTD_getErrorCode(n) == ZSTD_error_memory_allocation ? STATUS_NO_MEMORY
                                                                    : STATUS_MALFORMED;
    }
    for (struct view rest = {r->frames_of_packed, n}; rest.count > 0;) {
        struct frame f;
        if (frame_next(&rest, &f) != STATUS_OK || f.kind == BUNDLE_PACKED) {
            return STATUS_MALFORMED;
        }
        enum status st = each(ctx, &f);
        if (st != STATUS_OK) {
            return st;
        }
        r->place.number++;
    }
    return STATUS_OK;
}

/* The frames in `input`; STATUS_MALFORMED: what follows in this chunk cannot be read. */
static enum status
read_frames(struct bundle_reader *r, struct view input, bundle_read_fn *each, void *ctx)
{
    struct frame f;
    bool got;
    for (;;) {
        bool begins = r->frames.count == 0 || r->frames.delivered;
        if (begins && r->place.chunk != r->chunk - 1) {
            r->place = (struct bundle_place){.chunk = r->chunk - 1};
        }
        enum status st = frame_reader_next(&r->frames, &input, &f, &got);
        if (st == STATUS_TOO_BIG) {
            return STATUS_MALFORMED;
        }
        if (st != STATUS_OK || !got) {
            return st;
        }
        if (f.kind != BUNDLE_PACKED) {
            st = each(ctx, &f);
            r->place.number++;
        } else if ((st = read_packed(r, f.raw, each, ctx)) == STATUS_MALFORMED) {
            r->damaged++; /* the stream itself is good behind it */
            st = STATUS_OK;
        }
        if (st != STATUS_OK) {
            return st;
        }
    }
}

/* Forget the frame that was begun, and wait for a chunk in which one begins. */
static void
lose(struct bundle_reader *r)
{
    frame_reader_free(&r->frames);
    r->damaged++;
    r->lost = true;
}

void
bundle_reader_seek(struct bundle_reader *r, uint64_t chunk)
{
    frame_reader_free(&r->frames);
    r->chunk = chunk;
    r->lost = true;
    r->place = (struct bundle_place){.chunk = UINT64_MAX};
}

enum status
bundle_read_chunk(struct bundle_reader *r, struct view sealed, bool last, bundle_read_fn *each,
                  void *ctx)
{
    enum status st = STATUS_OK;
    if (++r->chunk != r->opened) { /* single frames are often read from the same chunk */
        st = age_open_chunk(&r->stream, r->chunk - 1, last, sealed, r->plain);
        r->opened = st == STATUS_OK ? r->chunk : 0;
    }
    size_t count = sealed.count < 16 ? 0 : sealed.count - 16;
    r->read += sealed.count;
    if (st != STATUS_OK || count < OFFSET_BYTES) {
        lose(r);
        return STATUS_OK;
    }
    size_t begin = OFFSET_BYTES;
    if (r->lost) {
        begin = get_be16(r->plain);
        if (begin < OFFSET_BYTES || begin >= count) {
            return STATUS_OK;
        }
        r->lost = false;
    }
    st = read_frames(r, (struct view){r->plain + begin, count - begin}, each, ctx);
    if (st == STATUS_MALFORMED) {
        lose(r);
        st = STATUS_OK;
    }
    return st;
}
