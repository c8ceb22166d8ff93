#include "node/exchange/bundle/state.h"
#include "node/exchange/bundle/letter.h"

#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/logs/heard.h"
#include "node/exchange/bundle/lines.h"
#include "node/exchange/bundle/pieces.h"
#include "node/exchange/bundle/statement.h"
#include "proto/bigend.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "store/log.h"
#include "store/spaces.h"

static_assert(PIECE_BYTES >= 4 + MESSAGE_BYTES_MAX, "the first piece has the message");
static_assert(PIECES_BYTES_MAX > 4 + MESSAGE_BYTES_MAX + BUNDLE_LINES_BYTES_MAX,
              "every state can be kept");

/* What its maker signs; `plain` gets the message without its signature. */
static struct statement
statement_of(const Hr__State *s, Hr__State *plain)
{
    *plain = *s;
    plain->signature = (ProtobufCBinaryData){0, NULL};
    return (struct statement){"huren state v1\n", &plain->base, {NULL, 0}};
}

enum status
bundle_state_sign(Hr__State *s, const struct sign_key *statement,
                  uint8_t out[MESSAGE_BYTES_MAX], size_t *count)
{
    uint8_t signature[SIGNATURE_BYTES];
    Hr__State plain;
    struct statement what = statement_of(s, &plain);
    statement_sign(&what, statement, signature);
    s->signature = (ProtobufCBinaryData){sizeof signature, signature};
    enum status st = pb_pack(&s->base, out, MESSAGE_BYTES_MAX, count);
    s->signature = (ProtobufCBinaryData){0, NULL};
    return st;
}

enum status
bundle_state_number(struct store_txn *txn, const char *network, const char *exch,
                    uint64_t *number)
{
    return statement_number(txn, SPACE_HOME, network, text_view("state"), exch, number);
}

/* ---- reading ---- */

/* Whether these are frontier lines in rising order, and the ones that the message names. */
static bool
lines_fit(const Hr__State *m, struct view lines)
{
    struct view rest = lines, line, before = {(const uint8_t *)"", 0};
    struct frontier_line read;
    struct hash hash;
    while (line_take(&rest, &line) == STATUS_OK) {
        if (frontier_read(line, &read) != STATUS_OK || view_compare(before, line) >= 0) {
            return false;
        }
        before = line;
    }
    sha256(lines.bytes, lines.count, &hash);
    return rest.count == 0 && m->lines.len == HASH_BYTES &&
           memcmp(hash.bytes, m->lines.data, HASH_BYTES) == 0;
}

static bool
fields_fit(const Hr__State *m)
{
    struct origin exch;
    bool fits = keys_vet_name(m->institution, INSTITUTION_CHARS_MAX) == STATUS_OK &&
                origin_parse(text_view(m->exch), &exch) == STATUS_OK &&
                exch.log == ORIGIN_EXCH && strcmp(exch.network, m->network) == 0 &&
                strcmp(exch.institution, m->institution) == 0 && m->number > 0 &&
                m->at_ms <= INT64_MAX && m->signature.len == SIGNATURE_BYTES &&
                (m->challenge.len == 0 || m->challenge.len == BUNDLE_CHALLENGE_BYTES) &&
                m->n_heard <= BUNDLE_HEARD_MAX && m->n_mail <= BUNDLE_MAIL_MAX;
    for (size_t i = 0; fits && i < m->n_heard; i++) {
        fits = m->heard[i]->challenge.len == BUNDLE_CHALLENGE_BYTES;
    }
    return fits;
}

enum status
bundle_state_open(struct view message, struct view lines, const char *network,
                  struct bundle_state *out)
{
    *out = (struct bundle_state){.message = message, .lines = lines};
    enum status st = pb_open(&out->box, &hr__state__descriptor, message, MESSAGE_BYTES_MAX);
    const Hr__State *m = out->box.message;
    if (st == STATUS_OK && lines.count > BUNDLE_LINES_BYTES_MAX) {
        st = STATUS_TOO_BIG;
    } else if (st == STATUS_OK && strcmp(m->network, network) != 0) {
        st = STATUS_REFUSED;
    } else if (st == STATUS_OK && (!fields_fit(m) || !lines_fit(m, lines))) {
        st = STATUS_MALFORMED;
    }
    out->m = st == STATUS_OK ? m : NULL;
    return st;
}

void
bundle_state_close(struct bundle_state *s)
{
    pb_close(&s->box);
    free(s->kept);
    s->kept = NULL;
    s->m = NULL;
}

enum status
bundle_state_check(const struct bundle_state *s, const struct charter *c, int64_t now_s)
{
    const Hr__MemberRow *row = charter_member(c, s->m->institution);
    int64_t at_s = (int64_t)(s->m->at_ms / 1000);
    Hr__State plain;
    struct statement what = statement_of(s->m, &plain);
    if (row == NULL) {
        return STATUS_UNKNOWN_KEY;
    }
    enum status st = statement_check(&what, row, at_s, s->m->signature.data);
    if (st != STATUS_OK) {
        return st;
    }
    return at_s > now_s + CHARTER_SKEW_S_MAX ? STATUS_NOT_YET : STATUS_OK;
}

bool
bundle_state_find(const struct bundle_state *s, enum frontier_what what, struct view name,
                  struct frontier_line *out)
{
    struct view rest = s->lines, line;
    while (line_take(&rest, &line) == STATUS_OK) {
        if (frontier_read(line, out) == STATUS_OK && out->what == what &&
            view_equal(out->name, name)) {
            return true;
        }
    }
    return false;
}

/* ---- keeping ---- */

uint64_t
bundle_state_records(const struct bundle_state *s, struct view origin, uint64_t size)
{
    for (size_t i = 0; s->m != NULL && i < s->m->n_records; i++) {
        if (text_is(origin, s->m->records[i]->origin)) {
            return s->m->records[i]->to;
        }
    }
    return size;
}

bool
bundle_state_is_newer(const struct bundle_state *s, const struct bundle_state *kept)
{
    return strcmp(s->m->exch, kept->m->exch) == 0 ? s->m->number > kept->m->number
                                                  : s->m->at_ms > kept->m->at_ms;
}

enum status
bundle_state_keep(struct store_txn *txn, const struct bundle_state *s, bool *news)
{
    struct bundle_state kept;
    enum status st = bundle_state_glance(txn, s->m->network, s->m->institution, &kept);
    *news = st == STATUS_NOT_FOUND || (st == STATUS_OK && bundle_state_is_newer(s, &kept));
    bundle_state_close(&kept);
    if (!*news) {
        return st;
    }
    size_t count = 4 + s->message.count + s->lines.count;
    uint8_t *all = xmalloc(count);
    put_be32(all, (uint32_t)s->message.count);
    memcpy(all + 4, s->message.bytes, s->message.count);
    if (s->lines.count > 0) {
        memcpy(all + 4 + s->message.count, s->lines.bytes, s->lines.count);
    }
    st = pieces_put(txn, SPACE_STATE, text_view(s->m->network), text_view(s->m->institution),
                    (struct view){all, count});
    free(all);
    return st;
}

enum status
bundle_state_newest(struct store_txn *txn, const char *network, const char *institution,
                    struct bundle_state *out)
{
    uint8_t *all;
    size_t count;
    *out = (struct bundle_state){.m = NULL};
    pb_box_init(&out->box);
    enum status st =
        pieces_get(txn, SPACE_STATE, text_view(network), text_view(institution), &all, &count);
    size_t message = count < 4 ? 0 : get_be32(all);
    if (st == STATUS_OK && (count < 4 || message > count - 4)) {
        st = STATUS_CORRUPT;
    }
    if (st == STATUS_OK) {
        st = bundle_state_open((struct view){all + 4, message},
                               (struct view){all + 4 + message, count - 4 - message}, network,
                               out);
        st = st == STATUS_OK ? st : STATUS_CORRUPT;
    }
    out->kept = all;
    return st;
}

enum status
bundle_state_glance(struct store_txn *txn, const char *network, const char *institution,
                    struct bundle_state *out)
{
    struct view begin; /* the message fits into it */
    *out = (struct bundle_state){.m = NULL};
    pb_box_init(&out->box);
    enum status st =
        pieces_begin(txn, SPACE_STATE, text_view(network), text_view(institution), &begin);
    if (st != STATUS_OK) {
        return st;
    }
    size_t message = begin.count < 4 ? SIZE_MAX : get_be32(begin.bytes);
    st = begin.count < 4 || message > begin.count - 4
             ? STATUS_CORRUPT
             : pb_open(&out->box, &hr__state__descriptor,
                       (struct view){begin.bytes + 4, message}, MESSAGE_BYTES_MAX);
    out->m = st == STATUS_OK ? out->box.message : NULL;
    return st == STATUS_OK ? st : STATUS_CORRUPT;
}

/* ---- what they show of our log ---- */

static bool
shows_more(struct store_txn *txn, const struct bundle_state *s, struct view origin)
{
    static const enum frontier_what shown[] = {FRONTIER_LOG, FRONTIER_COSIGNED};
    struct frontier_line line;
    struct store_log log;
    struct hash root;
    bool more = bundle_state_find(s, FRONTIER_FORK, origin, &line);
    for (size_t i = 0; i < 2 && !more; i++) {
        if (bundle_state_find(s, shown[i], origin, &line)) {
            more = store_log_find(txn, origin, &log) != STATUS_OK || line.number > log.size ||
                   (shown[i] == FRONTIER_LOG &&
                    (store_root_at(txn, log.id, line.number, &root) != STATUS_OK ||
                     !hash_equal(&root, &line.hash)));
        }
    }
    return more;
}

bool
bundle_state_shows_loss(struct store_txn *txn, const struct charter *c, const char *origin,
                        const struct charter_witness *witnesses, size_t count)
{
    bool loss = false;
    for (size_t i = 0; i < count && !loss; i++) {
        struct bundle_state s;
        enum status st =
            bundle_state_newest(txn, charter_network(c), witnesses[i].member->institution, &s);
        loss =
            st == STATUS_OK ? shows_more(txn, &s, text_view(origin)) : st != STATUS_NOT_FOUND;
        bundle_state_close(&s);
    }
    return loss;
}

bool
bundle_has_courier(struct store_txn *txn, const char *network, const char *institution,
                   int64_t now_ms)
{
    struct bundle_state s;
    struct view made;
    int64_t passed_s;
    if (heard_get(txn, network, institution, HEARD_PASSED_ON, now_ms / 1000, &passed_s) ==
            STATUS_OK &&
        passed_s != 0 &&
        store_kv_get(txn, SPACE_HOME, text_view(network), text_view("state"), &made) !=
            STATUS_OK) {
        return false; /* Its states come by line, and this node has never written a drive. */
    }
    bool has = bundle_state_glance(txn, network, institution, &s) == STATUS_OK &&
               s.m->at_ms + (uint64_t)LETTER_DAYS * 86400 * 1000 > (uint64_t)now_ms;
    bundle_state_close(&s);
    return has;
}
