#include "node/exchange/bundle/holding.h"

#include <stdlib.h>
#include <string.h>

#include "proto/memory.h"
#include "proto/page.h"
#include "proto/text.h"

enum { HEARD_MAX = 256, SHORT_MAX = 128 };

struct bundle_holding {
    uint8_t *lines;
    size_t lines_count;
    struct hash lines_hash;
    size_t heard_count, short_count;
    size_t looked; /* at so many logs, to find the short ones */
    struct {
        char institution[INSTITUTION_CHARS_MAX + 1];
        uint8_t challenge[BUNDLE_CHALLENGE_BYTES];
    } heard[HEARD_MAX];
    char short_origins[SHORT_MAX][ORIGIN_CHARS_MAX + 1];
    /* the same as fields of a state */
    Hr__StateHeard said_heard[HEARD_MAX], *heard_list[HEARD_MAX];
    Hr__StateRecords said_shorts[SHORT_MAX], *short_list[SHORT_MAX];
};

/* Note the challenges of others, to say them back. */
static enum status
collect_heard(struct bundle_holding *h, const struct charter *c, struct store_txn *txn)
{
    enum status st = STATUS_OK;
    for (size_t i = 0; st == STATUS_OK && i < charter_member_count(c); i++) {
        struct bundle_state s;
        const char *institution = charter_member_at(c, i)->institution;
        st = bundle_state_glance(txn, charter_network(c), institution, &s);
        if (st == STATUS_OK && s.m->challenge.len == BUNDLE_CHALLENGE_BYTES &&
            h->heard_count < HEARD_MAX) {
            size_t k = h->heard_count++;
            memcpy(h->heard[k].institution, institution, strlen(institution) + 1);
            memcpy(h->heard[k].challenge, s.m->challenge.data, BUNDLE_CHALLENGE_BYTES);
            Hr__StateHeard *m = h->heard_list[k] = &h->said_heard[k];
            hr__state_heard__init(m);
            m->institution = h->heard[k].institution;
            m->challenge = (ProtobufCBinaryData){BUNDLE_CHALLENGE_BYTES, h->heard[k].challenge};
        }
        bundle_state_close(&s);
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    return st;
}

/* Name the logs whose records are not all here, as many as there is room for. */
static void
collect_shorts(struct bundle_holding *h, const struct gossip *g)
{
    for (; h->looked < gossip_log_count(g) && h->short_count < SHORT_MAX; h->looked++) {
        struct gossip_log_state log;
        gossip_log_get(g, h->looked, &log);
        if (log.records_to < log.size) {
            size_t k = h->short_count++;
            Hr__StateRecords *m = h->short_list[k] = &h->said_shorts[k];
            hr__state_records__init(m);
            strcpy(h->short_origins[k], log.origin);
            m->origin = h->short_origins[k];
            m->to = log.records_to;
        }
    }
}

/* Whether this line is of a log that should have been named above.  Such a log is not listed:
 * others would take its records for complete, and never send the missing ones. */
static bool
is_left_out(const struct bundle_holding *h, const struct gossip *g, struct view text)
{
    struct frontier_line line;
    for (size_t i = h->looked; i < gossip_log_count(g); i++) {
        struct gossip_log_state log;
        gossip_log_get(g, i, &log);
        if (log.records_to < log.size && frontier_read(text, &line) == STATUS_OK &&
            line.what == FRONTIER_LOG && text_is(line.name, log.origin)) {
            return true;
        }
    }
    return false;
}

static enum status
collect_lines(struct bundle_holding *h, struct gossip *g, const char *with)
{
    struct frontier f = {.count = 0};
    enum status st = gossip_frontier(g, with, &f);
    struct page lines = {0};
    for (size_t i = 0; st == STATUS_OK && i < f.count; i++) {
        if (!is_left_out(h, g, text_view(f.lines[i]))) {
            page_put(&lines, "%s\n", f.lines[i]);
        }
    }
    h->lines_count = lines.size;
    h->lines = (uint8_t *)page_take(&lines);
    sha256(h->lines, h->lines_count, &h->lines_hash);
    frontier_free(&f);
    return st;
}

enum status
bundle_holding_make(struct gossip *g, const struct charter *c, struct store_txn *txn,
                    const char *with, struct bundle_holding **out)
{
    struct bundle_holding *h = xcalloc(1, sizeof *h);
    enum status st = collect_heard(h, c, txn);
    collect_shorts(h, g);
    st = st == STATUS_OK ? collect_lines(h, g, with) : st;
    if (st == STATUS_OK) {
        *out = h;
    } else {
        bundle_holding_free(h);
    }
    return st;
}

void
bundle_holding_free(struct bundle_holding *h)
{
    if (h != NULL) {
        free(h->lines);
        free(h);
    }
}

void
bundle_holding_say(struct bundle_holding *h, Hr__State *s)
{
    s->lines = (ProtobufCBinaryData){HASH_BYTES, h->lines_hash.bytes};
    s->heard = h->heard_list;
    s->n_heard = h->heard_count;
    s->records = h->short_list;
    s->n_records = h->short_count;
}

struct view
bundle_holding_lines(const struct bundle_holding *h)
{
    return (struct view){h->lines, h->lines_count};
}
