/* session.h: one session with another member: turns received bytes into frames, and frames into
 * bytes to send.
 *
 * Source: DESIGN 11; Noise (crypto/noise.h).  The stream opens with the line
 * `huren 1 <network>` LF in clear, which is the Noise prologue, LF included; then
 *
 *   dialler   u16 96 || message 1        answerer   u16 48 || message 2
 *   dialler, answerer   u16 length || transport message, again and again
 *
 * lengths big-endian.  The transport messages, decrypted and joined, are a stream of frames
 * (proto/frame.h); the first of each side is HELLO.  Frames that wait together share a message;
 * an empty message only says "still here". Anything else, at any byte, ends the session.
 *
 * Pure: the caller provides the time, the ephemeral keys and the list of members.  The session
 * is up when the other side's HELLO was read: only the holder of the member's key can have
 * sealed it in this handshake.  */
#ifndef NODE_NET_SESSION_H
#define NODE_NET_SESSION_H

#include <stddef.h>
#include <stdint.h>

#include "crypto/keys.h"
#include "proto/frame.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

struct session;

/* The time by both clocks, read by the caller. */
struct session_time {
    int64_t now_ms;   /* monotonic */
    int64_t clock_ms; /* Unix time, sent in HELLO, only to report clock skew */
};

/* Options that all sessions of a node share; they must outlive the sessions. */
struct session_options {
    void *ctx;
    /* Return whether the holder of this session key is a member of `network`, and write its
     * institution code.  Called once in each handshake, before anything is answered. */
    bool (*member)(void *ctx, const char *network, const uint8_t session_public[KEY_BYTES],
                   char institution[INSTITUTION_CHARS_MAX + 1]);
    /* May this member open one more session now?  Called once in each handshake that it begins,
     * when message 1 was read, which may be a replay.  NULL: always. */
    bool (*may_open)(void *ctx, const char *network, const char *institution);
    /* Our keys in `network`; NULL if we are not in it. */
    const struct network_keys *(*keys)(void *ctx, const char *network);
    /* Other keys of ours, from i = 0, that a caller may still use or already use when our
     * listed keys change; NULL: no more.  The function itself may be NULL. */
    const struct network_keys *(*keys_more)(void *ctx, const char *network, size_t i);
    uint8_t instance[INSTANCE_BYTES];      /* random, drawn at start; sent in HELLO */
    char software[SOFTWARE_CHARS_MAX + 1]; /* sent in HELLO; printable ASCII */
    /* time limit until the session is up; SESSION_OPEN_MS_MAX */
    int64_t open_ms_max;
};

/* The node at the other end. */
struct session_peer {
    char network[NETWORK_CHARS_MAX + 1];
    char institution[INSTITUTION_CHARS_MAX + 1]; /* "" until message 1 was read */
    uint8_t session_public[KEY_BYTES];
    uint8_t instance[INSTANCE_BYTES]; /* this and the fields below come from HELLO */
    char software[SOFTWARE_CHARS_MAX + 1];
    uint32_t version;
    int64_t skew_ms;
};

/* Receives the frames of the peer.  Their views are valid during the call, which may send on
 * this session but not free it. */
struct session_sink {
    void *ctx;
    void (*up)(void *ctx);
    void (*frame)(void *ctx, const struct frame *f);
};

/* Begin a session as the side that dials, or as the side that answers.  `ephemeral_secret`: 32
 * random bytes for this session alone.
 *
 * STATUS_OK
 * STATUS_NOT_FOUND  (dial) we have no keys in `network`.
 * STATUS_MALFORMED  (dial) the name of the network or institution is invalid.
 * STATUS_BAD_KEY    (dial) the peer's key is of low order. */
MUST_USE enum status session_dial(const struct session_options *o, const char *network,
                                  const char *institution,
                                  const uint8_t session_public[KEY_BYTES],
                                  const uint8_t ephemeral_secret[KEY_BYTES],
                                  struct session_time t, struct session **out);
MUST_USE struct session *session_answer(const struct session_options *o,
                                        const uint8_t ephemeral_secret[KEY_BYTES],
                                        struct session_time t);

/* Wipe the keys and free the session.  NULL does nothing. */
void session_free(struct session *s);

/* Return where to put the next received bytes, and in *count how many fit (never 0).  The
 * place stays valid until session_take. */
uint8_t *session_space(struct session *s, size_t *count);

/* Can `count` more bytes complete message 1 of a caller?  It takes a third of a millisecond to
 * answer that, and nobody knows yet who calls. */
bool session_is_knock(const struct session *s, size_t count);

/* Process `count` bytes that were put at session_space; they may be a piece of any size.
 *
 * STATUS_OK, or the reason why the session ended.  session_reason gives it in words, and every
 * later call returns it again:
 *
 * STATUS_MALFORMED    the bytes break the protocol.
 * STATUS_UNSUPPORTED  another version of the protocol.
 * STATUS_NOT_FOUND    we have no keys in this network.
 * STATUS_BAD_KEY      the bytes were changed on the way, or sealed with other keys.
 * STATUS_REFUSED      not a member of the network.
 * STATUS_TOO_BIG      a frame is too large, or too many requests are in flight.
 * STATUS_BUSY         the peer sends requests but does not read the answers. */
MUST_USE enum status session_take(struct session *s, size_t count, struct session_time t,
                                  const struct session_sink *sink);

/* Queue a frame; the rules and statuses are those of net_send (node/core/net/net.h). */
MUST_USE enum status session_send(struct session *s, const struct frame *f);

/* Get the next sealed bytes to send, none if nothing waits.  They stay in place until
 * session_sent has counted all of them as sent. */
MUST_USE enum status session_output(struct session *s, int64_t now_ms, struct view *out);
void session_sent(struct session *s, size_t count);

/* Return whether session_output would give any bytes. */
bool session_has_output(const struct session *s);

/* Call this when the deadline has passed: it keeps the session alive, or ends it.
 *
 * STATUS_OK, or STATUS_UNAVAILABLE: the session was not up in time, or the peer was silent
 * for too long. */
MUST_USE enum status session_tick(struct session *s, int64_t now_ms);
int64_t session_deadline_ms(const struct session *s);

bool session_is_up(const struct session *s);

/* The bytes of queued frames that are not sealed yet. */
size_t session_waiting(const struct session *s);

/* Return whether no request is in flight in either direction and nothing waits to be sent. */
bool session_is_idle(const struct session *s);

const struct session_peer *session_peer(const struct session *s);

/* Why the session ended, in one line without any text of the peer; "" while it is open. */
const char *session_reason(const struct session *s);

#endif
