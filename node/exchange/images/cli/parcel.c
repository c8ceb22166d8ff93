#include "node/exchange/images/cli/parcel.h"

#include "proto/base.h"
#include <sodium.h>
#include <sys/stat.h>
#include <unistd.h>

#include "crypto/age.h"
#include "node/core/home/partfile_io.h"
#include "proto/bigend.h"

enum { SALT = 16, NAME_CHARS = 12 };

/* Build the path of image `number` in `folder`.  Returns false if it is too long. */
static bool
path_of(const char *folder, uint32_t number, char out[HOME_IO_PATH_CHARS])
{
    char name[NAME_CHARS];
    snprintf(name, sizeof name, "%08u", (unsigned)number);
    return home_io_path(folder, name, out) == STATUS_OK;
}

/* Derive an image's key from the parcel's secret, the image's number and a salt, so that each
 * encryption has its own key. */
static void
key_of(const struct parcel *parcel, uint32_t number, const uint8_t salt[SALT],
       struct age_stream *out)
{
    uint8_t text[4 + SALT];
    put_be32(text, number);
    memcpy(text + 4, salt, SALT);
    crypto_generichash(out->key, sizeof out->key, text, sizeof text, parcel->secret,
                       sizeof parcel->secret);
}

/* Remove an image's file and its continuation files PATH.2, PATH.3 and so on. */
static void
remove_image(const char *path)
{
    char part[HOME_IO_PATH_CHARS + NAME_CHARS];
    (void)unlink(path);
    for (unsigned n = 2;; n++) {
        snprintf(part, sizeof part, "%s.%u", path, n);
        if (unlink(part) != 0) {
            return;
        }
    }
}

/* ---- writing ---- */

static bool
seal_chunks(struct partfile *partfile, const struct age_stream *stream, FILE *plain,
            uint8_t *block)
{
    uint8_t *sealed = block + AGE_CHUNK_BYTES;
    bool good = true, last = false;
    for (uint64_t i = 0; good && !last; i++) {
        size_t got = fread(block, 1, AGE_CHUNK_BYTES, plain);
        int next = fgetc(plain);
        last = next == EOF;
        if (!last) {
            (void)ungetc(next, plain);
        }
        age_seal_chunk(stream, i, last, (struct view){block, got}, sealed);
        good = ferror(plain) == 0 && partfile_write(partfile, sealed, got + 16);
    }
    return good;
}

enum status
parcel_seal(const struct parcel *parcel, uint32_t number, FILE *plain,
            char error[FILE_ERROR_CHARS])
{
    struct partfile partfile = {.fd = -1};
    struct age_stream stream;
    uint8_t salt[SALT], *block = xmalloc(AGE_CHUNK_BYTES + AGE_SEALED_BYTES);
    char path[HOME_IO_PATH_CHARS];
    if (!path_of(parcel->folder, number, path)) {
        free(block);
        return STATUS_TOO_BIG;
    }

    remove_image(path); /* An earlier attempt may have left files. */
    randombytes_buf(salt, sizeof salt);
    key_of(parcel, number, salt, &stream);
    bool good = fseek(plain, 0, SEEK_SET) == 0 && partfile_make(&partfile, path, true) &&
                partfile_write(&partfile, salt, sizeof salt) &&
                seal_chunks(&partfile, &stream, plain, block);
    int why = errno;
    bool closed = partfile_close(&partfile);
    why = good ? errno : why;
    sodium_memzero(&stream, sizeof stream);
    free_secret(block, AGE_CHUNK_BYTES);
    if (!good || !closed) {
        remove_image(path); /* Leave no partial image on the drive. */
        return file_trouble(why, _("write"), path, error);
    }
    return STATUS_OK;
}

/* ---- reading ---- */

/* The input, outputs and buffers for decrypting one image. */
struct opening {
    struct partfile in, out;
    bool copies;
    FILE *plain;
    uint8_t block[AGE_CHUNK_BYTES], sealed[AGE_SEALED_BYTES + 1];
};

/* Decrypt all chunks of opening->in and write the outputs.  Returns STATUS_OK, STATUS_CORRUPT,
 * or STATUS_IO with errno set. */
static enum status
open_chunks(struct opening *opening, const struct age_stream *stream)
{
    /* The bytes carried over from the last read, which takes one byte more than a chunk to see
     * whether another chunk follows. */
    size_t kept = 0;
    for (uint64_t i = 0;; i++) {
        ssize_t got =
            partfile_read(&opening->in, opening->sealed + kept, sizeof opening->sealed - kept);
        if (got < 0) {
            return STATUS_IO;
        }
        size_t count = kept + (size_t)got;
        bool last = count <= AGE_SEALED_BYTES;
        count = last ? count : AGE_SEALED_BYTES;
        if (count < 16 || age_open_chunk(stream, i, last, (struct view){opening->sealed, count},
                                         opening->block) != STATUS_OK) {
            return STATUS_CORRUPT;
        }
        if ((opening->plain != NULL &&
             fwrite(opening->block, 1, count - 16, opening->plain) != count - 16) ||
            (opening->copies && !partfile_write(&opening->out, opening->sealed, count))) {
            return STATUS_IO;
        }
        if (last) {
            return STATUS_OK;
        }
        opening->sealed[0] = opening->sealed[AGE_SEALED_BYTES];
        kept = 1;
    }
}

static enum status
open_image(struct opening *opening, const struct parcel *parcel, uint32_t number,
           const char *to)
{
    uint8_t salt[SALT];
    struct age_stream stream;
    ssize_t got = partfile_read(&opening->in, salt, sizeof salt);
    if (got != sizeof salt) {
        return got < 0 ? STATUS_IO : STATUS_CORRUPT;
    }

    if (opening->copies) {
        remove_image(to);
        if (!partfile_make(&opening->out, to, true) ||
            !partfile_write(&opening->out, salt, sizeof salt)) {
            return STATUS_IO;
        }
    }

    key_of(parcel, number, salt, &stream);
    enum status st = open_chunks(opening, &stream);
    sodium_memzero(&stream, sizeof stream);
    return st == STATUS_OK && opening->plain != NULL && fflush(opening->plain) != 0 ? STATUS_IO
                                                                                    : st;
}

enum status
parcel_open(const struct parcel *parcel, uint32_t number, FILE *plain, const char *copy,
            char error[FILE_ERROR_CHARS])
{
    char from[HOME_IO_PATH_CHARS], to[HOME_IO_PATH_CHARS] = "";
    struct opening *opening = xmalloc(sizeof *opening);
    if (!path_of(parcel->folder, number, from) ||
        (copy != NULL && !path_of(copy, number, to))) {
        free(opening);
        return STATUS_TOO_BIG;
    }

    opening->out.fd = -1;
    opening->plain = plain;
    opening->copies = copy != NULL;
    enum status st = !partfile_open(&opening->in, from, true)
                         ? STATUS_IO
                         : open_image(opening, parcel, number, to);
    int why = errno;
    (void)partfile_close(&opening->in);
    bool closed = partfile_close(&opening->out);
    if (st == STATUS_OK && !closed) {
        why = errno;
        st = STATUS_IO;
    }
    if (st != STATUS_OK && opening->copies) {
        remove_image(to);
    }

    sodium_memzero(opening->block, sizeof opening->block);
    free(opening);

    if (st != STATUS_IO) {
        return st;
    }
    if (why == ENOENT) {
        return STATUS_NOT_FOUND;
    }
    return file_trouble(why, copy == NULL ? _("read") : _("copy"), from, error);
}

uint64_t
parcel_bytes(const struct parcel *parcel, uint32_t number)
{
    char path[HOME_IO_PATH_CHARS], part[HOME_IO_PATH_CHARS + NAME_CHARS];
    struct stat sb;
    uint64_t bytes = 0;
    if (!path_of(parcel->folder, number, path) || stat(path, &sb) != 0) {
        return 0;
    }
    for (unsigned n = 2;; n++) {
        bytes += (uint64_t)sb.st_size;
        snprintf(part, sizeof part, "%s.%u", path, n);
        if (stat(part, &sb) != 0) {
            return bytes;
        }
    }
}
