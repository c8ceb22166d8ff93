/* The pixel data of single frames, as they are stored in an instance.  dcmdump extracts them.
 * Source: DICOM PS3.5, 8.2 and A.4; PS3.18, 8.7.3. */
#ifndef NODE_IMAGES_FRAMES_IO_H
#define NODE_IMAGES_FRAMES_IO_H

#include "node/exchange/images/dicom.h"
#include "node/exchange/images/scratch_io.h"

struct frames {
    char folder[SCRATCH_PATH_CHARS];
    const char *type; /* the media type of a frame */
    char syntax[UID_CHARS_MAX + 1];
    /* The number of the first file into which dcmdump wrote the image's pixels. */
    uint64_t first;
    uint64_t count;
    uint64_t bytes;     /* the size of one uncompressed frame, or 0 if not whole bytes */
    uint64_t fragments; /* the number of compressed fragments, or 0 for uncompressed frames */
};

/* Extract the pixel data of the DICOM file `fd` into a temporary folder.  Returns false on
 * failure, as for a damaged file.  Call frames_close in either case. */
bool frames_open(struct frames *frames, int fd);
void frames_close(const struct frames *frames);

/* Append a frame, counted from 1, to `out`.  Returns false if there is no such frame, or on an
 * I/O error. */
bool frames_write(const struct frames *frames, uint64_t frame, int out);

#endif
