#include "node/results/import/cli/large_file.h"

#include "node/results/clinical/span.h"
#include "proto/base.h"
#include <sys/stat.h>
#include <unistd.h>

#include "proto/hl7/hl7v2.h"

enum { PART_BYTES = 32 * 1024 * 1024 };

/* Return the offset of the last HL7 message, or 0 if none follows the first. */
static size_t
last_message(const uint8_t *bytes, size_t count)
{
    for (size_t at = count < 4 ? 0 : count - 4; at > 0; at--) {
        const uint8_t before = bytes[at - 1];
        if (bytes[at] == 'M' && memcmp(bytes + at, "MSH", 3) == 0 &&
            (before == '\r' || before == '\n' || before == 0x0b)) {
            return before == 0x0b ? at - 1 : at;
        }
    }
    return 0;
}

/* Could the file be CSV?  Workbooks, documents and UTF-16 text are excluded, because they
 * cannot be read in parts. */
static bool
may_be_table(struct view content)
{
    const struct view start = {content.bytes, content.count < 4096 ? content.count : 4096};
    const struct view text = text_trim(start);
    return text.count > 0 && memchr(start.bytes, 0, start.count) == NULL &&
           strchr("<{[", text.bytes[0]) == NULL && !text_begins(text, "PK\x03\x04");
}

static enum status
read_all(FILE *in, uint8_t *bytes, parts_take *take, void *user)
{
    size_t held = 0;
    struct parts_one part = {.number = 0};
    while (!part.last) {
        held += fread(bytes + held, 1, PART_BYTES - held, in);
        part.last = held < PART_BYTES;
        if (ferror(in)) {
            return STATUS_IO;
        }
        part.number++;
        part.bytes = (struct view){bytes, held};
        if (part.number == 1) {
            part.messages = hl7_is_likely(part.bytes);
            if (!part.messages && !may_be_table(part.bytes)) {
                return STATUS_UNSUPPORTED;
            }
        }
        if (!part.last) {
            part.bytes.count =
                part.messages ? last_message(bytes, held) : span_through_last(part.bytes, '\n');
        }
        if (part.bytes.count == 0) {
            return part.last ? STATUS_OK : STATUS_TOO_BIG;
        }
        part.taken = part.bytes.count;
        if (!take(user, &part)) {
            return STATUS_REFUSED;
        }
        held -= part.taken;
        memmove(bytes, bytes + part.taken, held);
    }
    return STATUS_OK;
}

enum status
parts_read(const char *path, parts_take *take, void *user, char error[FILE_ERROR_CHARS])
{
    struct stat info;
    int fd;
    TRY(file_open(path, &fd, error));
    FILE *in = fstat(fd, &info) == 0 && S_ISREG(info.st_mode) ? fdopen(fd, "rb") : NULL;
    uint8_t *bytes = in == NULL ? NULL : xmalloc(PART_BYTES);
    enum status st = in == NULL ? STATUS_UNSUPPORTED : read_all(in, bytes, take, user);
    if (st == STATUS_IO) {
        st = file_trouble(errno, _("cannot read"), path, error);
    } else if (st == STATUS_TOO_BIG) {
        snprintf(error, FILE_ERROR_CHARS,
                 _("%.300s: one message or line is larger than %d MiB, so nothing from there "
                   "on was imported"),
                 path, HL7_MESSAGE_BYTES_MAX / (1024 * 1024));
    }

    free(bytes);
    (void)(in != NULL ? fclose(in) : close(fd));
    return st;
}
