/* net/stream.h: the rest of a long body, which is made piece by piece while it is sent.
 *
 * The answer's file holds the first piece.  The server asks for the next one only when that has
 * been sent, so a slow client occupies neither a thread nor more disk space. */
#ifndef NODE_LIVE_STREAM_H
#define NODE_LIVE_STREAM_H

enum live_piece { PIECE_MORE, PIECE_LAST, PIECE_FAILED };

/* Both functions are called without the site's lock. */
struct live_stream {
    /* Replace the content of the answer's file.  A failure cuts the connection. */
    enum live_piece (*next)(struct live_stream *stream);
    void (*close)(struct live_stream *stream);
};

#endif
