#include "node/exchange/images/frames_io.h"

#include <fcntl.h>
#include <unistd.h>

#include "node/exchange/images/dimse_io.h"

/* Open the file into which dcmdump wrote an item of the pixel data.  The "3" in its name is the
 * descriptor of dcmdump's input.  Item 0 is the uncompressed pixel data, or the offset table of
 * compressed data. */
static int
open_item(const struct frames *frames, uint64_t item)
{
    char path[SCRATCH_PATH_CHARS + 32];
    snprintf(path, sizeof path, "%s/3.%llu.raw", frames->folder,
             (unsigned long long)frames->first + item);
    return open(path, O_RDONLY | O_CLOEXEC);
}

static const char *
media_type(const char *syntax)
{
    static const char *const types[][2] = {{".4.50|.4.51|.4.57|.4.70", "image/jpeg"},
                                           {".4.80|.4.81", "image/jls"},
                                           {".4.90|.4.91", "image/jp2"},
                                           {".1.2.5", "image/dicom-rle"}};
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        if (text_ends_any(text_view(syntax), types[i][0]) > 0) {
            return types[i][1];
        }
    }
    return "application/octet-stream";
}

bool
frames_open(struct frames *frames, int fd)
{
    struct dcmtk_command command = {.grant = {frames->folder, .writes = true}};
    json_auto_t *data_set = dcmtk_read_one(fd);
    const int64_t stated = dicom_number(data_set, TAG_FRAMES);
    *frames = (struct frames){.count = stated > 1 ? (uint64_t)stated : 1};
    if (!dicom_uid_is_good(dicom_text(data_set, TAG_SYNTAX)) ||
        !scratch_folder(frames->folder)) {
        return false;
    }

    dcmtk_add_words(&command, "dcmdump -q +W");
    dcmtk_add(&command, "%s%s", frames->folder[0] == '/' ? "" : "./", frames->folder);
    struct dcmtk_output dump = {.most = (size_t)64 << 20};
    const bool written = dcmtk_run(&command, &fd, 1, &dump) == 0;

    /* An embedded icon has pixel data too, so find the file that the dump names for the
     * top-level Pixel Data element. */
    const char *pixels = written ? strstr((char *)dump.bytes, "\n(7fe0,0010)") : NULL;
    const char *name = pixels == NULL ? NULL : strstr(pixels, frames->folder);
    const bool found = name != NULL && strlen(name) > strlen(frames->folder) + strlen("/3.");
    frames->first =
        found ? strtoull(name + strlen(frames->folder) + strlen("/3."), NULL, 10) : 0;
    free(dump.bytes);
    for (int item; (item = open_item(frames, frames->fragments + 1)) >= 0;
         frames->fragments++) {
        (void)close(item);
    }

    const bool subsampled = strcmp(dicom_text(data_set, TAG_PHOTOMETRIC), "YBR_FULL_422") == 0;
    const uint64_t bits = (uint64_t)dicom_number(data_set, TAG_ROWS) *
                          (uint64_t)dicom_number(data_set, TAG_COLUMNS) *
                          (uint64_t)(subsampled ? 2 : dicom_number(data_set, TAG_SAMPLES)) *
                          (uint64_t)dicom_number(data_set, TAG_BITS);
    frames->bytes = bits % 8 == 0 ? bits / 8 : 0;
    const char *syntax =
        frames->fragments > 0 ? dicom_text(data_set, TAG_SYNTAX) : "1.2.840.10008.1.2.1";
    snprintf(frames->syntax, sizeof frames->syntax, "%s", syntax);
    frames->type = media_type(syntax);
    return found;
}

void
frames_close(const struct frames *frames)
{
    scratch_remove(frames->folder);
}

/* Return whether a fragment other than the first begins a new frame.  If the counts of frames
 * and fragments do not decide that, look for the start marker of JPEG or JPEG 2000. */
static bool
begins_frame(const struct frames *frames, int fragment)
{
    uint8_t marker[3];
    if (frames->count == 1 || frames->fragments == frames->count) {
        return frames->count > 1;
    }
    return pread(fragment, marker, sizeof marker, 0) == sizeof marker &&
           (memcmp(marker, "\xFF\xD8\xFF", 3) == 0 || memcmp(marker, "\xFF\x4F\xFF", 3) == 0);
}

bool
frames_write(const struct frames *frames, uint64_t frame, int out)
{
    bool good = frame >= 1 && frame <= frames->count;
    uint64_t current = 0;
    for (uint64_t i = frames->fragments > 0; good && i <= frames->fragments && current <= frame;
         i++) {
        const int item = open_item(frames, i);
        if (item < 0) {
            return false;
        }
        if (frames->fragments == 0) {
            current = frame;
            good = frames->bytes > 0 &&
                   dimse_copy(item, (frame - 1) * frames->bytes, frames->bytes, out);
        } else {
            current += i == 1 || begins_frame(frames, item);
            good = current != frame ||
                   dimse_copy(item, 0, (uint64_t)lseek(item, 0, SEEK_END), out);
        }
        (void)close(item);
    }
    return good && current >= frame;
}
