/* images/cli/parcel.h: a parcel is a folder of encrypted files that carries a result's images
 * on a USB drive.  Source: proto/FORMATS.md, Offline images.
 *
 * The file LIST is a letter to the requesting hospital (images/daemon/images_parcel.c).  It has
 * the table of contents and the secret that decrypts the other files.  Each image is a separate
 * file, so that an interrupted copy can resume. */
#ifndef NODE_COMMANDS_IMAGES_PARCEL_H
#define NODE_COMMANDS_IMAGES_PARCEL_H

#include "proto/base.h"

#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/exchange/images/images.h"

#define PARCEL_MARK ".images." /* the substring that marks a folder's name as a parcel's */
#define PARCEL_LIST "LIST"

struct parcel {
    char folder[HOME_IO_PATH_CHARS];
    uint8_t secret[KEY_BYTES];
};

/* Encrypt the whole file `plain` into the parcel as image `number`, counted from 1.  Returns
 * STATUS_OK, STATUS_TOO_BIG for an overlong path, or a status of file_trouble. */
MUST_USE enum status parcel_seal(const struct parcel *parcel, uint32_t number, FILE *plain,
                                 char error[FILE_ERROR_CHARS]);

/* Decrypt and verify a whole image.  The plaintext is written to `plain`, and the encrypted
 * file is copied into the folder `copy`.  Either may be NULL.
 *
 * Returns STATUS_NOT_FOUND if the image is absent, STATUS_CORRUPT if it is damaged, truncated
 * or from another parcel, STATUS_TOO_BIG for an overlong path, and a status of file_trouble
 * after an I/O error. */
MUST_USE enum status parcel_open(const struct parcel *parcel, uint32_t number, FILE *plain,
                                 const char *copy, char error[FILE_ERROR_CHARS]);

/* Return the size of an encrypted image in bytes, or 0 if it is absent. */
uint64_t parcel_bytes(const struct parcel *parcel, uint32_t number);

/* ---- serving images from a parcel (images/cli/parcel_show.c) ---- */

/* Render a slice of a parcel as JPEG.  `question` is {parcel, secret, images: [{frames}],
 * series, slice, window}.  The caller frees *picture. */
enum images_reason parcel_slice(const json_t *question, uint8_t **picture, size_t *count);
/* Write the DICOM file that the question's {instance} or {series, slice} selects to `out`.
 * Nothing is written for a slice that is not the first frame of its instance. */
enum images_reason parcel_original(const json_t *question, FILE *out);

#endif
