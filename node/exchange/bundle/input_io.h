/* bundle/input_io.h: reads a bundle from a file: first all of it once, then single frames
 * again.
 *
 * The stick may be damaged, cut short, slow, or pulled out at any moment: what can be read is
 * used. */
#ifndef NODE_BUNDLE_INPUT_IO_H
#define NODE_BUNDLE_INPUT_IO_H

#include "node/core/home/file_io.h"
#include "node/exchange/bundle/contents.h"

struct bundle_input {
    int fd;
    uint64_t bytes;   /* of the file */
    struct view head; /* its first bytes: header and label; malloced */
    struct bundle_label label;
    int trouble; /* errno of the last read that failed; 0: none did */
    /* after bundle_input_read: */
    bool cut;       /* its end is missing */
    size_t damaged; /* places that could not be read */
    /* private */
    size_t header_bytes;
    uint64_t chunks;
    struct bundle_reader reader;
    bool reading;
    uint8_t *sealed;
    uint8_t *frame;
    size_t frame_room;
    struct bundle_place wanted;
    struct frame *found;
};

/* Open a file and read its label.  "-" is standard input, which is first copied to a file in
 * the folder `spool` that has no name.  End with bundle_input_close, whatever the status.
 *
 * STATUS_OK
 * STATUS_MALFORMED  not a bundle.
 * STATUS_NEWER      of a later version of bundles.
 * Or a status of file_open. */
MUST_USE enum status bundle_input_open(const char *path, const char *spool,
                                       struct bundle_input *in, char error[FILE_ERROR_CHARS]);
void bundle_input_close(struct bundle_input *in);

/* Give the frames to `each`, from the first one on, until it returns STATUS_EXISTS: enough to
 * know what the file is.  Its views are valid during the call.  Damage is passed over.
 * STATUS_OK, STATUS_NOT_FOUND (the whole file was read), or another status of `each`. */
MUST_USE enum status bundle_input_front(struct bundle_input *in,
                                        const struct age_stream *stream, size_t header_bytes,
                                        bundle_read_fn *each, void *ctx);

/* Read everything with the key that the owner of the home gave, and note what there is.
 * STATUS_OK, STATUS_TOO_BIG (it grows to more than a bundle of its size may), STATUS_NO_MEMORY.
 */
MUST_USE enum status bundle_input_read(struct bundle_input *in, const struct age_stream *stream,
                                       size_t header_bytes, struct bundle_contents *contents);

/* A bundle_load_fn; `ctx` is the struct bundle_input. */
enum status bundle_input_load(void *ctx, struct bundle_place place, struct frame *out);

#endif
