/* net/loop_io.h: runs the events of nng streams on one thread.
 *
 * Source: DESIGN 4 and 11; RELIABILITY N9, N12, N15.  nng calls back on threads of its own, and
 * the callbacks here only add to a queue.  loop_run, on the thread that owns the loop, takes
 * events from the queue and calls the owner's functions.  Only that thread may call the
 * functions here, except loop_wake.  A second thread, the reaper, closes and frees nng's
 * objects, so that the loop goes on even if nng hangs. */
#ifndef NODE_NET_LOOP_IO_H
#define NODE_NET_LOOP_IO_H

#include <nng/nng.h>
#include <stddef.h>
#include <stdint.h>

#include "proto/status.h"

struct loop;

/* STATUS_OK, STATUS_NO_MEMORY, or STATUS_IO: no thread could be made. */
MUST_USE enum status loop_open(struct loop **out);

/* End the loop.  Every stream, dial and listener must have been closed.  Those that nng
 * still uses are waited for, at most `wait_ms`, and `gone` is called for them as usual.
 * NULL does nothing. */
void loop_close(struct loop *l, int64_t wait_ms);

/* Wait until an event is in the queue, loop_wake is called or `deadline_ms` (loop_now_ms) is
 * reached, then handle all events of the queue.  INT64_MAX: no deadline.  Returns true if
 * loop_wake was called since the last time that it returned true. */
bool loop_run(struct loop *l, int64_t deadline_ms);

/* Make loop_run return.  Any thread may call it, at any time. */
void loop_wake(struct loop *l);

/* The time by CLOCK_MONOTONIC, and by CLOCK_REALTIME. */
int64_t loop_now_ms(void);
int64_t loop_clock_ms(void);

/* Translate a result of nng into a status. */
enum status loop_status(int nng_result);

/* ---- connected streams ---- */

struct loop_stream;

/* `received` reports the end of a loop_stream_receive, and `sent` the end of a
 * loop_stream_send that could not write at once: with STATUS_OK and the number of bytes, or
 * with another status and 0.  After loop_stream_close only `gone` is called, once: then nng
 * no longer uses the buffers. */
struct loop_stream_events {
    void (*received)(void *owner, enum status st, size_t count);
    void (*sent)(void *owner, enum status st, size_t count);
    void (*gone)(void *owner);
};

/* Take over a connected stream.  On STATUS_NO_MEMORY it was closed and freed. */
MUST_USE enum status loop_stream_open(struct loop *l, nng_stream *stream,
                                      const struct loop_stream_events *events, void *owner,
                                      struct loop_stream **out);

/* Begin to receive at least one byte; only one receive at a time (asserted).  The buffer
 * belongs to the caller and must stay in place until `received` is called. */
void loop_stream_receive(struct loop_stream *s, uint8_t *bytes, size_t count);

/* Send bytes.  Returns how many the system took at once.  If that is 0, the bytes must stay
 * in place until `sent` is called.  Only one send at a time (asserted). */
MUST_USE size_t loop_stream_send(struct loop_stream *s, const uint8_t *bytes, size_t count);

/* Close the stream; the loop frees it later. */
void loop_stream_close(struct loop_stream *s);

/* ---- dialling ---- */

struct loop_dial;

/* Connect to `url` in at most `timeout_ms`.  `done` is called once, unless
 * loop_dial_cancel came first; the callee then owns the stream (NULL on failure).
 *
 * STATUS_OK, STATUS_MALFORMED (the URL), STATUS_NO_MEMORY. */
MUST_USE enum status loop_dial(struct loop *l, const char *url, int64_t timeout_ms,
                               void (*done)(void *owner, enum status st, nng_stream *stream),
                               void *owner, struct loop_dial **out);
void loop_dial_cancel(struct loop_dial *d);

/* Close and free a stream that nobody has taken over. */
void loop_drop(struct loop *l, nng_stream *stream);

/* ---- listening ---- */

struct loop_listener;

/* Accept at `url` until closed.  `accepted` is called with each new stream and then owns it.
 * When nng reports an error, `failed` is called, and the next try is made after a pause that
 * doubles from 10 ms to a second.
 *
 * STATUS_OK, STATUS_MALFORMED, STATUS_BUSY (address in use), STATUS_UNAVAILABLE
 * (not an address of ours), STATUS_IO, STATUS_NO_MEMORY. */
struct loop_listener_events {
    void (*accepted)(void *owner, nng_stream *stream);
    void (*failed)(void *owner, enum status st);
};
MUST_USE enum status loop_listen(struct loop *l, const char *url,
                                 const struct loop_listener_events *events, void *owner,
                                 struct loop_listener **out);

/* The port of a tcp listener, 0 if it has none. */
uint16_t loop_listener_port(const struct loop_listener *k);
void loop_listener_close(struct loop_listener *k);

#endif
