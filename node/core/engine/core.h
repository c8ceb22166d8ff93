/* core.h: the state of an open home, and what all files of the engine use.  The core calls
 * none of them. */
#ifndef NODE_ENGINE_CORE_H
#define NODE_ENGINE_CORE_H

#include <stdint.h>

#include "crypto/keys.h"
#include "node/core/charter/charter.h"
#include "node/core/charter/keychoice.h"
#include "node/core/gossip/gossip.h"
#include "node/core/home/config.h"
#include "node/core/home/file_io.h"
#include "node/core/home/home_io.h"
#include "node/core/home/log_level.h"
#include "node/core/home/seeds_io.h"
#include "node/core/logs/candidates.h"
#include "node/core/logs/coverage.h"
#include "node/core/logs/witnessed.h"
#include "node/core/net/call.h"
#include "node/core/net/net.h"
#include "node/core/net/reason.h"
#include "proto/json/json_read.h"
#include "proto/log.pb-c.h"
#include "store/log.h"
#include "store/spaces.h"
#include "store/store.h"

enum {
    ENGINE_NETWORKS_MAX = 8,
    ENGINE_HEAD_BYTES_MAX = 1024,
    ENGINE_SIGN_MS = 100,        /* own heads are signed so long after the log grew */
    ENGINE_INDEX_IDLE_MS = 2000, /* the index is written after so much idle time */
    ENGINE_READERS_MS = 60000,   /* time between calls of store_reader_check */
    ENGINE_ASKING_MS = 5000,     /* for witnesses to confirm the exchange logs (recover.c) */
    ENGINE_FULL_MS = 10000,      /* time until a write that found no room is tried again */
    ENGINE_SAY_AGAIN_MS = 60000, /* time until the daemon's log repeats a line */
    ENGINE_ROOM_CHARS = 1024
};

/* A log of our own. */
struct own_log {
    uint32_t id;
    char origin[ORIGIN_CHARS_MAX + 1];
    struct note_signer signer;
    uint64_t signed_size; /* of `head` */
    bool has_head;
    bool dirty;      /* grew since it was signed, or must be signed again */
    int64_t sign_ms; /* when to sign what is new; 0: nothing was seen to be new */
    int64_t rest_ms; /* not before this time */
    uint8_t head[ENGINE_HEAD_BYTES_MAX];
    size_t head_count;
};

/* The entries that the jobs of the open transaction append (engine/txn.c). */
enum { GATHERED_MAX = 256 };
struct gathered {
    uint64_t first; /* index of entries[0] in the exch log */
    size_t count;
    struct view entries[GATHERED_MAX]; /* of the exch log */
    uint8_t *bytes[GATHERED_MAX];      /* malloced */
};

/* When each member was last heard (engine/members.c). */
struct heard {
    int64_t at_ms;    /* when it was found out; 0: find it out again */
    uint64_t changes; /* store_log_changes then */
    size_t count;
    int64_t *at_s; /* by place in the charter; 0: never; malloced */
    /* For look-ups: the same, but -1 if a head came without its entries; in the memory of at_s.
     */
    int64_t *copy_s;
    /* These are read from the store when at_ms is 0, and then follow the sessions. */
    struct coverage_node us;
    struct coverage_member *members; /* malloced */
};

/* A bundle that is being applied.  To gossip it is a peer, which a command plays by calls
 * (bundle/daemon/bundle.c). */
struct bundle_peer {
    uint32_t session;        /* 0: there is none */
    struct frame_queue asks; /* for the command to answer */
    bool closed;             /* gossip wants no more of it */
};
enum { BUNDLE_SESSION_FIRST = 0x40000000 }; /* sessions of nng are counted from 1 */

/* What gossip stored since the start. */
struct stored_counts {
    uint64_t actions, entries, records;
    uint64_t failed; /* writes that the store did not take, */
    enum status why; /* and why the last of them failed */
};

/* What changed in a network; parts.h tells it to whom it concerns. */
enum changed {
    CHANGED_CHARTER = 1,  /* documents were adopted */
    CHANGED_QUALITY = 2,  /* among them a quality document, by gossip */
    CHANGED_BLOBS = 4,    /* a part of a pack arrived */
    CHANGED_GATE = 8,     /* whether our logs may be signed */
    CHANGED_DIGESTS = 16, /* digests arrived */
    CHANGED_ROOM = 32,    /* the store has room again */
    CHANGED_RETIRED = 64, /* the charter is being replaced: drop all pointers into it */
    CHANGED_EXCH = 128, /* a new exchange log has begun, and the old one is not signed again */
    CHANGED_RECALLS = 256,    /* a correction notice was stored */
    CHANGED_REBUILT = 512,    /* after a restore, our own log was replayed */
    CHANGED_RESTRICTED = 1024 /* restricted results were published */
};

struct network {
    struct engine *engine;
    unsigned changed; /* not yet told: the sum of enum changed */
    const struct config_network *config;
    bool deleted; /* from config.yaml, so it has no `config` or `gossip` (departure.h) */
    char name[NETWORK_CHARS_MAX + 1];
    struct network_keys keys; /* our keys that are in force */
    size_t generation_count;
    struct network_keys *generations; /* all of ours, oldest first; malloced */
    struct keychoice choice;
    bool dialling; /* true during our call of net_dial, ... */
    size_t dial;   /* ... which uses the keys of this generation */
    struct note_signer witness;
    uint8_t ledger_key[KEY_BYTES];
    struct charter *charter;              /* NULL until a root and members are adopted */
    char members_day[CHARTER_DATE_CHARS]; /* the day whose members gossip knows */
    struct witnessed_policy witnessed; /* the rules for cosignatures, from the configuration */
    struct network_key epochs[NETWORK_KEY_EPOCHS_MAX];
    size_t epoch_count;
    /* The key under which results are published: the last of `epochs`.  NULL: there is none. */
    const struct network_key *current_key;
    bool left; /* this institution has left the network */
    /* Network keys sealed to us that did not open or did not match their check value. */
    size_t epochs_bad;
    struct own_log pub, exch;
    bool exch_fresh; /* nobody can know more of the exch log than this home does */
    bool recovering; /* a new log is being begun */
    struct gossip *gossip;
    struct stored_counts stored;
    struct bundle_peer bundle;
    struct gathered gathered;
    struct heard heard;
    bool listening;   /* at its address, if it has one */
    bool clock_ahead; /* cosignatures here are later than our clock (when last checked) */
    int64_t clock_checked_ms;
    size_t clock_next;
    struct fair_queue *queues; /* engine/fair_queue.c */
};

/* A write that waits for the next transaction.  `write` returns STATUS_OK; any other status
 * undoes the whole transaction, and then each job is tried alone.  So `write` may be called
 * twice and must change nothing but the store.  `done` is called once, after the commit or
 * the failure.  `written`, if there is one, is called before each try to commit: it may send
 * only what does no harm if the commit then fails. */
struct job {
    struct job *next;
    enum store_purpose purpose;
    uint64_t bytes;
    enum status (*write)(struct store_txn *txn, void *ctx);
    void (*written)(void *ctx); /* mostly NULL */
    void (*done)(void *ctx, enum status st);
    void *ctx;
    bool english; /* the language of its texts: that of the call which queued it */
};

/* How much room the store has (engine/room.c). */
enum engine_room {
    ROOM_ENOUGH,
    ROOM_NEAR,    /* 80 % of what publishing may use */
    ROOM_RESERVE, /* publishing has stopped; the rest is reserved for answers */
    ROOM_NONE     /* answering has stopped too */
};

/* Types of the engine's files for work under way. */
struct retired;
struct gossip_run;
struct part;
struct reading;

struct engine {
    char path[HOME_IO_PATH_CHARS];
    struct home *home;
    struct config *config;
    struct store *store;
    struct policy_set *policy; /* the feature `rules` loads it for all others */
    struct net *net;
    struct control *control;
    uint8_t seed[KEY_BYTES]; /* the first seed, which protects data of the home itself */
    struct seeds seeds;
    uint8_t instance[INSTANCE_BYTES];
    /* Institution code, in lower case as in origins. */
    char institution[INSTITUTION_CHARS_MAX + 1];
    struct network networks[ENGINE_NETWORKS_MAX];
    size_t network_count, deleted_count; /* The deleted networks follow the configured ones. */
    const struct part *const *parts;
    struct part_state *states; /* the private state of the parts (parts.c) */
    size_t state_bytes;
    struct job *jobs, **jobs_end;
    bool send_early;         /* a part has something to send while the next commit is written */
    size_t charter_users;    /* look-ups under way, which may use a retired charter */
    struct retired *retired; /* old charters that running look-ups still use */
    struct reading *readings; /* engine/log_scan.c */
    struct gossip_run *gossip_runs;
    /* where browsers and laboratory systems reach this node; "": nowhere
     * (serve/serve.c) */
    char http[128], mllp[128];
    bool stop;
    int64_t checked_ms; /* when it was last said, or looked, how the check of the store goes */
    bool renewed; /* the exchange logs were begun at this unclean start, or at one before it */
    /* Until then witnesses may say whether the exchange logs go on; nothing is written before
     * (recover.c).  0: that is decided. */
    int64_t asking_until_ms;
    bool confirmed; /* they said so */
    bool restored;  /* the store has signed heads but no last-signed file: it is a backup */
    bool heard_all_queued;
    struct job heard_all_job; /* notes that the witnesses have answered (own_logs.c) */
    bool unclean;    /* this start is not clean, and some witnesses have not answered since */
    bool daemon;     /* true: huren serve, which listens and gossips; false: a single command */
    bool for_status; /* see engine_open_for_status */
    int64_t idle_since_ms;
    int64_t readers_checked_ms, unclean_looked_ms;
    int64_t config_looked_ms;
    struct file_seen config_seen;
    int64_t keys_looked_ms;
    int64_t packs_looked_ms;
    int64_t day_looked_ms;
    int64_t later_looked_ms;
    bool later_runs; /* a document whose day has come is being adopted */
    int64_t up_s;    /* when this daemon started to check logs */
    /* When the sizes of logs at the end of an epoch were last checked. */
    int64_t logs_noted_ms;
    int64_t rechecked_ms;   /* when connected peers were last checked for membership */
    int64_t seen_noted_ms;  /* when our log last named the heads that we know (seen.c) */
    int64_t heard_noted_ms; /* when it was last stored when members were heard */
    uint64_t committed;     /* number of committed transactions */
    /* Free bytes when a write for this purpose was last refused; 0: never. */
    uint64_t refused_free[2];
    enum engine_room room; /* the last state of the store's room that was logged */
    int64_t room_since_s;  /* since when it is so; 0: since the start */
    int64_t room_looked_ms;
    int64_t index_after_ms; /* do not write rows of the index before this time */
    bool index_soon;        /* somebody waits for them */
    int64_t mend_said_ms;   /* when the last failed write to a full disk was logged */
    /* When the last failure to write HOME/last-signed was logged. */
    int64_t signed_said_ms;
    log_writer *say; /* writes a line to the daemon's log */
};

/* ---- services of the core (engine/core.c) ---- */

int64_t engine_now_ms(void); /* wall clock, Unix */

struct network *engine_network(struct engine *e,
                               const char *name); /* without a name: the only network */
/* These two include the deleted networks. */
struct network *engine_stored_network(struct engine *e, const char *name);
static inline size_t
engine_stored_count(const struct engine *e)
{
    return e->network_count + e->deleted_count;
}

/* Translate `format`, and write a line to the daemon's log.  It must not identify a patient. */
__attribute__((format(printf, 3, 4))) void engine_log(struct engine *e, enum log_level level,
                                                      const char *format, ...);
#define engine_say(e, ...) engine_log(e, LOG_LEVEL_INFO, __VA_ARGS__)
#define engine_warn(e, ...) engine_log(e, LOG_LEVEL_WARNING, __VA_ARGS__)
#define engine_error(e, ...) engine_log(e, LOG_LEVEL_ERROR, __VA_ARGS__)

/* Whether the budget allows another log line about this member (gossip.h). */
bool engine_may_say(struct network *n, const char *institution);

/* The context of a job that needs nothing but its network. */
struct network_job {
    struct job job;
    struct network *network;
};

/* Queue a job.  `bytes` is roughly how much it writes: the engine checks for that much room
 * first.  The job and `ctx` must live until `done`. */
void engine_write(struct engine *e, struct job *job, enum store_purpose purpose, uint64_t bytes,
                  enum status (*write)(struct store_txn *txn, void *ctx),
                  void (*done)(void *ctx, enum status st), void *ctx);
/* `done` of a write that nobody waits for: frees its context. */
void engine_written(void *ctx, enum status st);

/* Dial a member at one of its addresses; the caller's charter gives its session key. */
MUST_USE enum status engine_net_dial(struct network *n, const char *institution,
                                     const char *url, const uint8_t session_public[KEY_BYTES],
                                     uint32_t *session);
/* Dial a member at the addresses that the charter gives. */
void engine_dial(struct network *n, const char *institution);

/* Tell the caller why its call fails, or a warning.  `format` and the rest make the reason's
 * values (net/reason.h) as json_pack does; "{}": it has none. */
void engine_note(struct call_sink *sink, enum call_reason reason, const char *format, ...);
/* The same, and end the call: it could not be done. */
void engine_fail(struct call_sink *sink, enum call_reason reason, const char *format, ...);
/* The same, and end the call: the answer is no. */
void engine_refuse(struct call_sink *sink, enum call_reason reason, const char *format, ...);

/* Give up n->charter, which is freed when the last look-up that uses it has ended. */
void engine_retire_charter(struct network *n);
/* Free what was given up, if no look-up is under way. */
void engine_free_retired(struct engine *e);

/* Write a line of JSON to a sink. */
void engine_json(struct call_sink *sink, const json_t *o);
/* The same, and release the object. */
void engine_answer(struct call_sink *sink, json_t *o);

#endif
