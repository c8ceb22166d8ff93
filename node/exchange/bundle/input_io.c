#include "node/exchange/bundle/input_io.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/core/home/temporary_io.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/words.h"

enum { FIRST_BYTES = 4096 };

/* Read up to `count` bytes from `at` on; fewer at the end of the file, or if the stick does not
 * give them. */
static size_t
read_at(struct bundle_input *in, uint8_t *out, size_t count, uint64_t at)
{
    size_t got = 0;
    while (got < count) {
        ssize_t n = pread(in->fd, out + got, count - got, (off_t)(at + got));
        if (n < 0 && errno == EINTR) {
            continue;
        }
        if (n <= 0) {
            in->trouble = n < 0 ? errno : in->trouble;
            break;
        }
        got += (size_t)n;
    }
    return got;
}

/* Copy what a pipe gives to a file without a name. */
static enum status
spool_pipe(int pipe, const char *folder, int *fd, char error[FILE_ERROR_CHARS])
{
    uint8_t block[65536];
    ssize_t n;
    *fd = temporary_open(folder);
    if (*fd < 0) {
        return file_trouble(errno, _("write a file in"), folder, error);
    }
    while ((n = read(pipe, block, sizeof block)) != 0) {
        if (n < 0 && errno == EINTR) {
            continue;
        }
        if (n < 0) {
            return file_trouble(errno, _("read"), _("the input"), error);
        }
        if (!file_put(*fd, (struct view){block, (size_t)n})) {
            return file_trouble(errno, _("write a file in"), folder, error);
        }
    }
    return STATUS_OK;
}

enum status
bundle_input_open(const char *path, const char *spool, struct bundle_input *in,
                  char error[FILE_ERROR_CHARS])
{
    struct stat sb;
    struct view text;
    *in = (struct bundle_input){.fd = -1};
    error[0] = '\0';
    int fd = STDIN_FILENO;
    enum status st = strcmp(path, "-") == 0 ? STATUS_OK : file_open(path, &fd, error);
    if (st != STATUS_OK) {
        return st;
    }
    in->fd = fd;
    if (fstat(fd, &sb) == 0 && !S_ISREG(sb.st_mode)) {
        st = spool_pipe(fd, spool, &in->fd, error);
        if (fd != STDIN_FILENO) {
            (void)close(fd);
        }
    }
    if (st != STATUS_OK || fstat(in->fd, &sb) != 0) {
        return st == STATUS_OK ? file_trouble(errno, _("read"), path, error) : st;
    }
    in->bytes = (uint64_t)sb.st_size;
    uint8_t *head = xmalloc(AGE_HEADER_BYTES_MAX);
    in->head.bytes = head;
    /* Most files on a stick are something else: their first bytes are enough. */
    in->head.count = read_at(in, head, FIRST_BYTES, 0);
    st = age_read_label(in->head, &text);
    if (st == STATUS_MALFORMED) {
        return st;
    }
    in->head.count = read_at(in, head, AGE_HEADER_BYTES_MAX, 0);
    st = age_read_label(in->head, &text);
    st = st == STATUS_OK ? bundle_label_read(text, &in->label) : st;
    return st == STATUS_OK || st == STATUS_NEWER ? st : STATUS_MALFORMED;
}

void
bundle_input_close(struct bundle_input *in)
{
    if (in->fd >= 0) {
        (void)close(in->fd);
    }
    if (in->reading) {
        bundle_reader_close(&in->reader);
    }
    free((void *)(uintptr_t)in->head.bytes);
    free(in->sealed);
    free(in->frame);
    *in = (struct bundle_input){.fd = -1};
}

/* ---- chunks ---- */

/* Read chunk `index`; empty: it is gone. */
static struct view
chunk_at(struct bundle_input *in, uint64_t index)
{
    uint64_t at = in->header_bytes + index * AGE_SEALED_BYTES;
    uint64_t left = at < in->bytes ? in->bytes - at : 0;
    size_t want = left < AGE_SEALED_BYTES ? (size_t)left : AGE_SEALED_BYTES;
    return (struct view){in->sealed, read_at(in, in->sealed, want, at)};
}

/* Find out whether the file ends as it was written: only then its last chunk opens as such. */
static void
look_at_end(struct bundle_input *in, const struct age_stream *stream)
{
    uint64_t rest = in->bytes > in->header_bytes ? in->bytes - in->header_bytes : 0;
    in->chunks = (rest + AGE_SEALED_BYTES - 1) / AGE_SEALED_BYTES;
    in->cut = true;
    if (in->chunks == 0) {
        return;
    }
    uint8_t *plain = xmalloc(AGE_CHUNK_BYTES);
    struct view last = chunk_at(in, in->chunks - 1);
    in->cut = age_open_chunk(stream, in->chunks - 1, true, last, plain) != STATUS_OK;
    free(plain);
    if (in->cut && rest % AGE_SEALED_BYTES != 0) {
        in->chunks--; /* part of a chunk never opens */
    }
}

/* Pass the frames from chunk `first` on to `each`, until it returns another status than OK. */
static enum status
read_chunks(struct bundle_input *in, uint64_t first, bundle_read_fn *each, void *ctx)
{
    for (uint64_t i = first; i < in->chunks; i++) {
        bool last = !in->cut && i + 1 == in->chunks;
        TRY(bundle_read_chunk(&in->reader, chunk_at(in, i), last, each, ctx));
    }
    return STATUS_OK;
}

struct noting {
    struct bundle_input *in;
    struct bundle_contents *contents;
};

static enum status
note_frame(void *ctx, const struct frame *f)
{
    const struct noting *n = ctx;
    return bundle_contents_add(n->contents, f, n->in->reader.place);
}

static void
begin_reading(struct bundle_input *in, const struct age_stream *stream, size_t header_bytes)
{
    if (in->reading) {
        bundle_reader_seek(&in->reader, 0);
        return;
    }
    in->header_bytes = header_bytes;
    in->sealed = xmalloc(AGE_SEALED_BYTES);
    look_at_end(in, stream);
    bundle_reader_open(stream, &in->reader);
    in->reading = true;
}

enum status
bundle_input_front(struct bundle_input *in, const struct age_stream *stream,
                   size_t header_bytes, bundle_read_fn *each, void *ctx)
{
    begin_reading(in, stream, header_bytes);
    enum status st = read_chunks(in, 0, each, ctx);
    return st == STATUS_EXISTS ? STATUS_OK : st == STATUS_OK ? STATUS_NOT_FOUND : st;
}

enum status
bundle_input_read(struct bundle_input *in, const struct age_stream *stream, size_t header_bytes,
                  struct bundle_contents *contents)
{
    struct noting n = {in, contents};
    begin_reading(in, stream, header_bytes);
    in->reader.damaged = 0;
    enum status st = read_chunks(in, 0, note_frame, &n);
    in->damaged = in->reader.damaged;
    TRY(st);
    bundle_contents_end(contents);
    return STATUS_OK;
}

/* ---- single frames ---- */

/* Copy the wanted frame.  STATUS_EXISTS ends the reading. */
static enum status
take_frame(void *ctx, const struct frame *f)
{
    struct bundle_input *in = ctx;
    if (in->reader.place.chunk != in->wanted.chunk) {
        return STATUS_NOT_FOUND; /* another frame begins behind it */
    }
    if (in->reader.place.number != in->wanted.number) {
        return STATUS_OK;
    }
    size_t count = f->message.count + f->raw.count;
    list_grow(&in->frame, &in->frame_room, count, 1);
    if (f->message.count > 0) {
        memcpy(in->frame, f->message.bytes, f->message.count);
    }
    if (f->raw.count > 0) {
        memcpy(in->frame + f->message.count, f->raw.bytes, f->raw.count);
    }
    *in->found = *f;
    in->found->message.bytes = in->frame;
    in->found->raw.bytes = in->frame + f->message.count;
    return STATUS_EXISTS;
}

enum status
bundle_input_load(void *ctx, struct bundle_place place, struct frame *out)
{
    struct bundle_input *in = ctx;
    in->wanted = place;
    in->found = out;
    bundle_reader_seek(&in->reader, place.chunk);
    enum status st = read_chunks(in, place.chunk, take_frame, in);
    in->trouble = st == STATUS_NO_MEMORY ? ENOMEM : in->trouble; /* the file is not at fault */
    return st == STATUS_EXISTS ? STATUS_OK : STATUS_NOT_FOUND;
}
