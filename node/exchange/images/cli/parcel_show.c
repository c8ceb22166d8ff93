/* images/cli/parcel_show.c: serves slices and original files from a parcel that came by USB
 * drive. */
#include "proto/base.h"
#include <sodium.h>
#include <unistd.h>

#include "node/exchange/images/cli/parcel.h"
#include "node/exchange/images/dimse_io.h"
#include "node/exchange/images/render_io.h"
#include "node/exchange/images/scratch_io.h"

/* Locate slice `slice` of series `series_index`, both counted from 0. *number gets the parcel's
 * image and *frame its frame, both from 1; *frame is 0 for a single-frame image.  Returns false
 * if there is no such slice. */
static bool
find(const json_t *series, size_t series_index, size_t slice, uint32_t *number, uint32_t *frame)
{
    size_t before = 0;
    for (size_t i = 0; i < series_index; i++) {
        before += json_array_size(json_object_get(json_array_get(series, i), "frames"));
    }

    const json_t *frames = json_object_get(json_array_get(series, series_index), "frames");
    JSON_EACH (counted, frames) {
        json_int_t count = json_integer_value(counted);
        if (count > 0 && slice < (size_t)count) {
            *number = (uint32_t)(before + counted_at + 1);
            *frame = count > 1 ? (uint32_t)slice + 1 : 0;
            return true;
        }
        slice -= count > 0 ? (size_t)count : 0;
    }
    return false;
}

/* An image decrypted into a temporary file. parcel_slice keeps the last one, to draw further
 * frames without decrypting it again. */
struct opened {
    struct parcel parcel;
    uint32_t number;
    FILE *file;                  /* the decrypted file, until it is handed to `source` */
    struct render_source source; /* the decrypted file, once it is prepared for drawing */
};

/* Decrypt the image that `question` names into `opened`, unless `opened` already holds it.
 * Returns STATUS_NOT_FOUND if there is no such image. */
static enum status
open_image(const json_t *question, struct opened *opened, uint32_t *frame)
{
    char error[FILE_ERROR_CHARS];
    struct parcel parcel;
    const char *hex = json_text(question, "secret");
    size_t bytes = 0;
    uint32_t number = (uint32_t)json_number(question, "instance");
    json_int_t slice = json_number(question, "slice"), at = json_number(question, "series");
    snprintf(parcel.folder, sizeof parcel.folder, "%s", json_text(question, "parcel"));
    if (at < 0 || slice < 0 ||
        (number == 0 && !find(json_object_get(question, "images"), (size_t)at, (size_t)slice,
                              &number, frame)) ||
        sodium_hex2bin(parcel.secret, KEY_BYTES, hex, strlen(hex), NULL, &bytes, NULL) != 0) {
        return STATUS_NOT_FOUND;
    }
    if (opened->source.file != NULL && opened->number == number &&
        strcmp(opened->parcel.folder, parcel.folder) == 0 &&
        memcmp(opened->parcel.secret, parcel.secret, KEY_BYTES) == 0) {
        return STATUS_OK;
    }

    render_open(&opened->source, NULL);
    *opened = (struct opened){.parcel = parcel, .number = number, .file = scratch_file()};
    enum status st = opened->file == NULL
                         ? STATUS_NO_SPACE
                         : parcel_open(&parcel, number, opened->file, NULL, error);
    if (st != STATUS_OK && opened->file != NULL) {
        (void)fclose(opened->file);
        opened->file = NULL;
    }
    return st;
}

enum images_reason
parcel_slice(const json_t *question, uint8_t **picture, size_t *count)
{
    static thread_local struct opened last;
    struct images_window window;
    uint32_t frame = 1;
    enum status st = open_image(question, &last, &frame);
    if (last.file != NULL) {
        (void)fflush(last.file);
        render_open(&last.source, last.file);
        last.file = NULL;
    }

    if (st == STATUS_NOT_FOUND) {
        return IMAGES_NO_STUDY;
    }
    if (st != STATUS_OK || !images_window(json_text(question, "window"), &window)) {
        return IMAGES_BROKEN;
    }
    return render_slice(&last.source, frame > 0 ? frame : 1, window, picture, count);
}

enum images_reason
parcel_original(const json_t *question, FILE *out)
{
    struct opened opened = {.file = NULL};
    uint32_t frame = 1;
    enum status st = open_image(question, &opened, &frame);
    if (st != STATUS_OK) {
        return st == STATUS_NOT_FOUND ? IMAGES_NO_STUDY : IMAGES_BROKEN;
    }
    const uint64_t bytes = (uint64_t)lseek(fileno(opened.file), 0, SEEK_END);
    const bool good = frame > 1 || dimse_copy(fileno(opened.file), 0, bytes, fileno(out));
    (void)fclose(opened.file);
    return good ? IMAGES_SHOWN : IMAGES_BROKEN;
}
