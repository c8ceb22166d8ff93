/* enrol/daemon/listener.c: the authority answers the holders of its invitations.  A holder
 * connects to the members' port as a guest, and may send one request per session.  A stranger
 * without a known invitation is disconnected during the handshake. */
#include "proto/base.h"
#include "proto/day.h"
#include <sodium.h>
#include <sys/stat.h>

#include "node/core/charter/build.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/oversight/enrol/record_io.h"
#include "node/oversight/enrol/reply.h"

enum {
    GUESTS_MAX = 32,           /* the limit on open sessions of guests */
    GUEST_ASK_MS = 5 * 1000,   /* how long a guest has to send its request */
    GUEST_READ_MS = 60 * 1000, /* how long a guest has to read the reply */
    /* The number of rate limiters.  The first byte of an invitation's public key selects
     * one. */
    RATES = 256,
    RATE_MS = 250, /* the least average interval between sessions, for each rate limiter */
    RATE_BURST = 20,
    /* How long the count of waiting requests is cached.  A recount catches changes that left
     * the directory's modification time the same. */
    RECOUNT_MS = 60 * 1000,
    CHUNK_BYTES = 256 * 1024,
    /* How long after its expiry the holder of an invitation can still ask for its state. */
    KNOWN_S = 90 * DAY_S
};

struct listener {
    struct guest {
        uint32_t session; /* 0: the slot is free */
        bool asked;
        int64_t until_ms;
    } guests[GUESTS_MAX];
    /* For each rate limiter, the theoretical arrival time of the next session (generic cell
     * rate algorithm). */
    int64_t due_ms[RATES];
};

/* The cached count of a network's join requests that wait for the officials.  Counting reads
 * every invitation, so it is repeated only when the directory or the member list changes, or at
 * `until_ms`. */
struct waiting {
    size_t count;
    struct timespec changed;
    uint64_t version;
    int64_t until_ms;
};

extern const struct part engine_enrol_listener_part;

static struct guest *
find_guest(struct listener *listener, uint32_t session)
{
    for (struct guest *guest = listener->guests; guest < listener->guests + GUESTS_MAX;
         guest++) {
        if (guest->session == session) {
            return guest;
        }
    }
    return NULL;
}

static bool
is_guest(struct network *network, const uint8_t session_public[KEY_BYTES],
         char name[INSTITUTION_CHARS_MAX])
{
    struct listener *listener = engine_state(network->engine, &engine_enrol_listener_part);
    struct enrol_record record;
    struct dh_key key;
    char error[ENROL_ERROR_CHARS];
    int64_t now_s = engine_now_ms() / 1000, now_ms = net_time_ms();
    int64_t *due_ms = &listener->due_ms[session_public[0] % RATES];
    invitation_id(session_public, name);
    if (*due_ms > now_ms + (int64_t)RATE_BURST * RATE_MS ||
        record_read(network->engine->path, network->charter, name, now_s, &record, error) !=
            STATUS_OK) {
        return false;
    }

    invitation_key(&record.invitation, &key);
    bool known = sodium_memcmp(key.public_key, session_public, KEY_BYTES) == 0 &&
                 now_s <= record.invitation.expires_s + KNOWN_S;
    sodium_memzero(&key, sizeof key);
    if (known) {
        *due_ms = (*due_ms > now_ms ? *due_ms : now_ms) + RATE_MS;
    }
    return known;
}

static void
add_document(struct reply *reply, const struct charter_document *document)
{
    struct view *file = &reply->documents[reply->document_count++];
    file->bytes =
        charter_file_make(document->note, document->rows, document->row_count, &file->count);
}

/* Add the charter documents in force and the earlier roots to the reply, so that the hospital
 * has the rules for its first import.  A large quality document is left out, and arrives by
 * gossip. */
static void
add_documents(struct reply *reply, const struct charter *charter)
{
    const struct charter_document *policy = charter_document(charter, CHARTER_POLICY),
                                  *quality = charter_document(charter, CHARTER_QUALITY),
                                  *root = charter_document(charter, CHARTER_ROOT);
    add_document(reply, charter_document(charter, CHARTER_MEMBERS));
    if (policy != NULL) {
        add_document(reply, policy);
    }
    if (quality != NULL && charter_file_bytes(quality->note, quality->rows,
                                              quality->row_count) < REPLY_BYTES_MAX / 4) {
        add_document(reply, quality);
    }

    for (; root != NULL && reply->document_count < REPLY_DOCUMENTS_MAX;
         root = charter_root_version(charter, root->header.version - 1)) {
        add_document(reply, root);
    }
}

/* Receive the join request for the invitation `id`, unless it is empty, and fill *reply.
 * Returns false if the register could not be read or written. */
static bool
decide(struct network *network, const char *id, struct view request, struct reply *reply)
{
    static const enum reply_state of_state[] = {
        [ENROL_INVITED] = REPLY_UNUSED,      [ENROL_EXPIRED] = REPLY_EXPIRED,
        [ENROL_REQUESTED] = REPLY_WAITING,   [ENROL_APPROVED] = REPLY_WAITING,
        [ENROL_ADMITTED] = REPLY_ADMITTED,   [ENROL_REFUSED] = REPLY_REFUSED,
        [ENROL_WITHDRAWN] = REPLY_WITHDRAWN, [ENROL_REPLACED] = REPLY_REPLACED};
    struct enrol_record record;
    struct request decoded;
    char error[ENROL_ERROR_CHARS];
    int64_t now_s = engine_now_ms() / 1000;
    enum status st =
        record_read(network->engine->path, network->charter, id, now_s, &record, error);
    const bool was_unused = record.state == ENROL_INVITED;
    if (st == STATUS_OK && request.count > 0) {
        st = request_decode(request, &decoded) != STATUS_OK || strcmp(decoded.id, id) != 0
                 ? STATUS_MALFORMED
                 : enrol_receive(network->engine->path, network->charter, request, now_s,
                                 &record, error);
    }
    if (st != STATUS_OK && st != STATUS_MALFORMED && st != STATUS_EXISTS &&
        st != STATUS_REFUSED) {
        engine_warn(network->engine, "%s: a request to join could not be stored: %s",
                    network->name, error);
        return false;
    }

    reply->state = st == STATUS_MALFORMED ? REPLY_INVALID : of_state[record.state];
    if ((reply->state == REPLY_WAITING || reply->state == REPLY_ADMITTED) &&
        (st == STATUS_EXISTS || request.count == 0)) {
        reply->state = REPLY_USED;
    }
    if (reply->state == REPLY_REFUSED || reply->state == REPLY_WITHDRAWN) {
        snprintf(reply->note, sizeof reply->note, "%s", record.note);
    }
    if (was_unused && reply->state == REPLY_WAITING) {
        engine_say(network->engine, "%s: %s asks to join; see huren network list",
                   network->name, record.hospital.institution);
    }
    if (reply->state == REPLY_ADMITTED) {
        add_documents(reply, network->charter);
    }
    return true;
}

static bool
answer(struct network *network, const char *id, const struct net_event *ev)
{
    struct reply reply = {0};
    char *bytes = NULL;
    size_t count = 0;
    FILE *file =
        decide(network, id, ev->frame.raw, &reply) ? open_memstream(&bytes, &count) : NULL;
    if (file != NULL) {
        reply_write(&reply, file);
    }

    bool good = file != NULL && fclose(file) == 0 && count <= REPLY_BYTES_MAX;
    for (size_t at = 0; good && at < count; at += CHUNK_BYTES) {
        bool last = count - at <= CHUNK_BYTES;
        struct view chunk = {(const uint8_t *)bytes + at, last ? count - at : CHUNK_BYTES};
        good = net_send(network->engine->net, ev->session, ev->frame.request,
                        FRAME_CHARTER | FRAME_ANSWER, last, (struct view){NULL, 0},
                        chunk) == STATUS_OK;
    }

    for (size_t i = 0; i < reply.document_count; i++) {
        free((void *)(uintptr_t)reply.documents[i].bytes);
    }

    free(bytes);
    return good;
}

static void
on_guest(struct network *network, const char *name, const struct net_event *ev)
{
    struct listener *listener = engine_state(network->engine, &engine_enrol_listener_part);
    struct guest *guest = find_guest(listener, ev->type == NET_UP ? 0 : ev->session);
    bool stays = guest != NULL;
    if (guest != NULL && ev->type == NET_UP) {
        *guest =
            (struct guest){.session = ev->session, .until_ms = net_time_ms() + GUEST_ASK_MS};
    } else if (guest != NULL && ev->type == NET_DOWN) {
        *guest = (struct guest){0};
    } else if (guest != NULL) {
        stays = !guest->asked && ev->frame.kind == FRAME_CHARTER && ev->frame.request != 0 &&
                ev->frame.message.count == 0 && ev->frame.raw.count <= REQUEST_BYTES_MAX &&
                answer(network, name, ev);
        guest->asked = true;
        guest->until_ms = net_time_ms() + GUEST_READ_MS;
    }

    if (!stays) {
        net_close_session(network->engine->net, ev->session);
    }
}

static void
on_tick(struct engine *engine, int64_t now_ms)
{
    struct listener *listener = engine_state(engine, &engine_enrol_listener_part);
    for (const struct guest *guest = listener->guests; guest < listener->guests + GUESTS_MAX;
         guest++) {
        if (guest->session != 0 && now_ms > guest->until_ms) {
            net_close_session(engine->net, guest->session);
        }
    }
}

static void
on_network_status(struct network *network, json_t *status)
{
    struct waiting *waiting = network_state(network, &engine_enrol_listener_part);
    const struct charter_document *members =
        network->charter == NULL ? NULL : charter_document(network->charter, CHARTER_MEMBERS);
    char path[FILE_PATH_CHARS_MAX], error[ENROL_ERROR_CHARS];
    struct stat sb;
    if (members == NULL ||
        record_path(network->engine->path, "", "", path, error) != STATUS_OK ||
        stat(path, &sb) != 0) {
        return;
    }

    if (net_time_ms() >= waiting->until_ms || waiting->version != members->header.version ||
        waiting->changed.tv_sec != sb.st_mtim.tv_sec ||
        waiting->changed.tv_nsec != sb.st_mtim.tv_nsec) {
        struct enrol_record *all;
        size_t count;
        *waiting = (struct waiting){.changed = sb.st_mtim,
                                    .version = members->header.version,
                                    .until_ms = net_time_ms() + RECOUNT_MS};
        if (enrol_list(network->engine->path, network->charter, engine_now_ms() / 1000, &all,
                       &count, error) != STATUS_OK) {
            engine_warn(network->engine, "%s: %s", network->name, error);
        }
        for (size_t i = 0; i < count; i++) {
            const char *host = all[i].hospital.host;
            const bool joins_with_host =
                host[0] != '\0' && charter_member(network->charter, host) == NULL;
            const bool waits =
                all[i].state == ENROL_REQUESTED || all[i].state == ENROL_APPROVED;
            waiting->count += waits && !joins_with_host;
        }
        free(all);
    }
    if (waiting->count > 0) {
        json_set_number(status, "join_requests", waiting->count);
        warning_raise(
            status, ENDS_ON("/govern"),
            (struct warning){WARNING_SOON, "join_requests", .command = "huren network list"},
            _("Hospitals wait for admission (%lld): compare their fingerprints by telephone, "
              "then sign and publish."),
            (long long)waiting->count);
    }
}

const struct part engine_enrol_listener_part = {.state_bytes = sizeof(struct listener),
                                                .network_bytes = sizeof(struct waiting),
                                                .network_status = on_network_status,
                                                .is_guest = is_guest,
                                                .guest = on_guest,
                                                .tick = on_tick};
