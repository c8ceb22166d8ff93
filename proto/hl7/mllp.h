/* mllp.h: the bytes of a connection become HL7 messages (INTERFACES 1.1).
 *
 * A frame is 0x0B, a message, 0x1C 0x0D; neither 0x0B nor 0x1C can be part of a character. Some
 * senders leave the 0x0D out, and some texts hold a 0x1C.  So 0x1C ends the frame at the
 * beginning of a line, else if no text follows it; in a text it becomes a blank.  Bytes between
 * frames are skipped: the CR or LF behind 0x1C, zero bytes, another protocol.  A second 0x0B
 * begins the frame anew if a message begins behind it, because its sender gave up the first
 * one; else it belongs to the text, where Word writes it for a line break.  Pure. */
#ifndef PROTO_MLLP_H
#define PROTO_MLLP_H

#include "proto/status.h"
#include "proto/view.h"

enum { MLLP_BEGIN = 0x0B, MLLP_END = 0x1C };

/* All zero: a new connection. */
struct mllp_reader {
    uint8_t *bytes; /* of the open frame, malloced */
    size_t count, room;
    bool open;    /* inside of a frame */
    bool unsure;  /* the last byte was 0x1C in a line: the end, unless text follows */
    bool too_big; /* the frame is over HL7_MESSAGE_BYTES_MAX; the rest is not kept */
};

/* A message as it came.  Free `bytes`. */
struct mllp_frame {
    uint8_t *bytes;
    size_t count;
    bool cut; /* it was too big, and this is its beginning */
};

/* Take bytes from the beginning of *input, up to the end of a frame.
 *
 * STATUS_OK        *out is a message; more may follow in *input.
 * STATUS_NOT_YET   *input is used up. */
MUST_USE enum status mllp_take(struct mllp_reader *r, struct view *input,
                               struct mllp_frame *out);

/* Nothing follows a reader that is unsure: the frame has ended. */
void mllp_end(struct mllp_reader *r, struct mllp_frame *out);

/* Forget the open frame. */
void mllp_reader_free(struct mllp_reader *r);

#endif
