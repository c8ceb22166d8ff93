/* recall/state.h: state and functions shared by the parts of the recall machine (only for the
 * .c files of node/exchange/recall). */
#ifndef NODE_RECALL_STATE_H
#define NODE_RECALL_STATE_H

#include "node/exchange/recall/recall.h"
#include "node/exchange/recall/sweep.h"
#include "node/exchange/recall/watch.h"
#include "proto/wire.pb-c.h"

enum { TICKETS_MAX = 4096, RECALL_SENT_KINDS = 4 };

/* What this process knows about one other institution. */
struct peer {
    char institution[INSTITUTION_CHARS_MAX + 1];
    uint32_t session;    /* 0: there is no session */
    bool work;           /* there are messages for it */
    bool early;          /* a notice must wait until our log is signed */
    int64_t due_ms;      /* time of the next try */
    int64_t tried_ms;    /* time of the last try; 0: never */
    int64_t backoff_ms;  /* the pause after the last try */
    unsigned waiting;    /* messages of this round without an answer */
    unsigned writes;     /* writes under way because of its messages */
    int64_t budget;      /* new rows that it may still cause, in thousandths */
    int64_t budget_ms;   /* time of the last change of `budget` */
    int64_t said_ms;     /* time of the last log line about it; 0: never */
    struct recall_pass { /* the last rows that were sent, of each kind */
        struct recall_row at;
        bool begun;
    } pass[RECALL_SENT_KINDS];
};

struct ticket {
    uint64_t number; /* 0: free */
    uint32_t session;
    struct recall_store store;
};

struct recall {
    struct recall_options options;
    char pub[ORIGIN_CHARS_MAX + 1]; /* the log that is scanned */
    uint64_t scanned;
    uint64_t scanned_stored; /* the value of `scanned` in the store */
    uint64_t scan_ticket;    /* 0: no write under way */
    bool scan_more;
    int64_t scan_ms; /* earliest time of the next scan, after a failure */
    struct sweep sweep;
    /* By the number of a log in the store: entries of our copy below `read` were checked by
     * recall_watch_copies, and those below `seen` are checked next.  Malloced. */
    struct watched {
        uint64_t read, seen;
        bool known;
    } * watched;
    size_t watched_count, watched_room;
    uint64_t tickets_drawn;
    struct ticket tickets[TICKETS_MAX];
    size_t ticket_count;
    struct peer *peers; /* not sorted: there are few */
    size_t peer_count, peer_room;
};

/* One step of the machine. */
struct recall_context {
    struct recall *r;
    const struct recall_event *e;
    struct recall_update *u;
    enum status status;
};

/* recall/act.c: actions. NULL or false: there is no room now */
struct recall_action *recall_act(struct recall_context *s, enum recall_action_type type);
void recall_send_bytes(struct recall_context *s, uint32_t session, uint8_t kind,
                       const uint8_t *bytes, size_t count);
bool recall_send_message(struct recall_context *s, uint32_t session, uint8_t kind,
                         const ProtobufCMessage *m);
void recall_send_rely(struct recall_context *s, uint32_t session, const char *origin,
                      uint64_t index, const char *relier, bool kept);
void recall_send_acknowledged(struct recall_context *s, uint32_t session, const char *origin,
                              uint64_t old, uint64_t by);
struct ticket *recall_write(struct recall_context *s, struct peer *p, uint32_t session,
                            const struct recall_store *store);
/* Is the same write under way already? */
bool recall_under_way(const struct recall *r, const struct recall_store *store);
struct recall_store recall_store_of(enum recall_store_type type, const char *who,
                                    const char *origin, uint64_t leaf, uint64_t by);
bool recall_has_row(struct recall_context *s, struct recall_row *row);
/* Is this a pub log, in our network, of this institution? */
bool recall_is_log_of(const struct recall_context *s, const char *origin,
                      const char *institution);

/* recall/peer.c */
struct peer *recall_peer_find(struct recall_context *s,
                              const char *institution); /* added if it is new */
void recall_peer_hurry(struct recall_context *s, struct peer *p);
void recall_peer_work(struct recall_context *s, struct peer *p);
/* takes so many new rows from the budget */
bool recall_peer_budget(struct recall_context *s, struct peer *p, int64_t rows);
void recall_peer_answered(struct recall_context *s, struct peer *p);
void recall_complain(struct recall_context *s, struct peer *p, const char *what);

/* recall/delivery.c */
/* Find the peers for which there is work. `fresh`: some of the work is new. */
void recall_find_work(struct recall_context *s, bool fresh);
void recall_try_peers(struct recall_context *s);

/* recall/delivery.c: append what waits for the institution of the event since then */
void recall_send_waiting(struct recall_context *s, uint64_t since_ms,
                         struct recall_given *given);

/* recall/recall.c: a write was committed */
void recall_stored(struct recall_context *s);

/* recall/frame.c */
void recall_take_frame(struct recall_context *s);

/* recall/doubt_hear.c */
void recall_take_doubt(struct recall_context *s, struct peer *p, const Hr__Doubt *m);

/* recall/doubt_say.c */
/* The row of our own entry about this leaf, which the other side has to know. */
struct recall_row recall_doubt_ours(const struct recall_context *s, const char *other,
                                    const char *origin, uint64_t leaf);
/* Send our doubt or answer about this leaf.  False: nothing was sent. */
bool recall_send_doubt(struct recall_context *s, struct peer *p, const struct recall_row *row);
/* Tell that our log has what this row, DOUBTED or CONFIRMED, says. */
void recall_send_doubt_kept(struct recall_context *s, uint32_t session, struct recall_row row);
/* The same of an entry with this leaf hash, about the row's result. */
void recall_send_kept(struct recall_context *s, uint32_t session, const struct recall_row *row,
                      const uint8_t hash[HASH_BYTES]);

/* recall/recovery.c */
bool restored_is_recent(const struct recall_context *s); /* as restored_lately, now */
bool restored_send_request(struct recall_context *s, struct peer *p,
                           const struct recall_row *row);
void restored_send_answer(struct recall_context *s, uint32_t session, uint64_t restored_ms);
void restored_take(struct recall_context *s, struct peer *p, const Hr__Rely *m);

/* recall/scan.c */
enum status recall_scan_begin(struct recall *r, struct store_txn *txn);
void recall_scan_some(struct recall_context *s);

#endif
