#include "node/core/logs/candidates.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/logs/entry_proof.h"
#include "node/core/logs/parties.h"
#include "node/core/upgrade/entry.h"
#include "proto/list.h"
#include "proto/log.pb-c.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "store/index.h"
#include "store/log.h"

enum { WITHDRAW_CORRECTED = 4 }; /* Withdraw.reason of log.proto */

/* What all three kinds of entries have in common. */
struct parts {
    ProtobufCBinaryData token, sealed, brief, summary, changed;
    uint32_t epoch;
    uint64_t replaces;
    uint64_t follows;       /* 1 + the leaf whose unchanged results a Publish has */
    bool confirms;          /* set by a Correct */
    bool corrected, erased; /* set by a Withdraw */
    Hr__PubEntry__WhatCase what;
};

static bool
take_apart(const Hr__PubEntry *e, struct parts *p)
{
    memset(p, 0, sizeof *p);
    p->what = e->what_case;
    p->summary = e->summary;
    switch (e->what_case) {
    case HR__PUB_ENTRY__WHAT_PUBLISH:
        p->token = e->publish->token;
        p->sealed = e->publish->sealed;
        p->brief = e->publish->brief;
        p->epoch = e->publish->epoch;
        p->follows = e->publish->follows;
        break;
    case HR__PUB_ENTRY__WHAT_CORRECT:
        p->token = e->correct->token;
        p->sealed = e->correct->sealed;
        p->brief = e->correct->brief;
        p->epoch = e->correct->epoch;
        p->replaces = e->correct->replaces;
        p->confirms = e->correct->confirms;
        p->changed = e->correct->changed;
        break;
    case HR__PUB_ENTRY__WHAT_WITHDRAW:
        p->token = e->withdraw->token;
        p->epoch = e->withdraw->epoch;
        p->replaces = e->withdraw->replaces;
        p->corrected = e->withdraw->reason == WITHDRAW_CORRECTED;
        p->erased = pub_erases(e);
        break;
    case HR__PUB_ENTRY__WHAT_DIGEST:
    case HR__PUB_ENTRY__WHAT__NOT_SET:
    case _HR__PUB_ENTRY__WHAT__CASE_IS_INT_SIZE:
        return false;
    }
    return p->token.len == TOKEN_BYTES &&
           (p->what == HR__PUB_ENTRY__WHAT_WITHDRAW || p->sealed.len == HASH_BYTES);
}

bool
candidates_sealed(struct view entry, struct hash *sealed, bool *held)
{
    struct pb_box box;
    struct parts p;
    bool found = pub_open(&box, entry) == STATUS_OK && take_apart(box.message, &p) &&
                 p.what != HR__PUB_ENTRY__WHAT_WITHDRAW;
    if (found) {
        memcpy(sealed->bytes, p.sealed.data, HASH_BYTES);
        *held = p.brief.len == 0 && p.summary.len == 0;
    }
    pb_close(&box);
    return found;
}

bool
candidates_replaces(struct view entry, struct token *token, uint64_t *leaf)
{
    struct pb_box box;
    struct parts p;
    bool found = pub_open(&box, entry) == STATUS_OK && take_apart(box.message, &p);
    if (found) {
        memcpy(token->bytes, p.token.data, TOKEN_BYTES);
        *leaf = p.what == HR__PUB_ENTRY__WHAT_PUBLISH ? UINT64_MAX : p.replaces;
    }
    pb_close(&box);
    return found;
}

bool
candidates_corrects(struct view entry)
{
    struct pb_box box;
    struct parts p;
    bool corrects = pub_open(&box, entry) == STATUS_OK && take_apart(box.message, &p) &&
                    (p.what == HR__PUB_ENTRY__WHAT_CORRECT || p.corrected);
    pb_close(&box);
    return corrects;
}

bool
candidates_erases(struct view entry)
{
    struct pb_box box;
    struct parts p;
    bool erases = pub_open(&box, entry) == STATUS_OK && take_apart(box.message, &p) && p.erased;
    pb_close(&box);
    return erases;
}

bool
candidates_handle_of(struct view origin, struct view entry, uint8_t handle[TOKEN_BYTES])
{
    enum { PUBLISH_TAG = 0x0a, CORRECT_TAG = 0x12, WITHDRAW_TAG = 0x1a, TOKEN_TAG = 0x0a };
    const uint8_t *b = entry.bytes;
    /* the tag and length of the kind, one byte or two, come before the token */
    size_t at = entry.count > 1 && b[1] < 0x80 ? 2 : 3;
    if (entry.count < at + 2 + TOKEN_BYTES ||
        (b[0] != PUBLISH_TAG && b[0] != CORRECT_TAG && b[0] != WITHDRAW_TAG) ||
        b[at] != TOKEN_TAG || b[at + 1] != TOKEN_BYTES || !origin_is_pub(origin)) {
        return false;
    }
    memcpy(handle, b + at + 2, TOKEN_BYTES);
    return true;
}

/* Decrypt the brief. Its associated data is the packed entry with an empty brief. */
static void
read_brief(Hr__PubEntry *e, const struct parts *p, const struct patient_keys *keys,
           struct candidate *c)
{
    if (p->brief.len == 0 && p->summary.len > 0) {
        c->closed = c->brief_bad = c->brief.more = true;
        c->summary.count =
            p->summary.len < SUMMARY_BYTES_MAX ? (uint8_t)p->summary.len : SUMMARY_BYTES_MAX;
        memcpy(c->summary.bytes, p->summary.data, c->summary.count);
        return;
    }
    c->held = p->brief.len == 0;
    if (c->held) {
        return;
    }
    uint8_t packed[512];
    size_t count;
    if (p->what == HR__PUB_ENTRY__WHAT_PUBLISH) {
        e->publish->brief = (ProtobufCBinaryData){0, NULL};
    } else {
        e->correct->brief = (ProtobufCBinaryData){0, NULL};
    }
    c->brief_bad = p->epoch != keys->epoch ||
                   pb_pack(&e->base, packed, sizeof packed, &count) != STATUS_OK ||
                   brief_open((struct view){p->brief.data, p->brief.len}, keys->brief_key,
                              c->origin, (struct view){packed, count}, &c->brief) != STATUS_OK;
}

void
candidate_restrict(struct candidate *c)
{
    c->held = true;
    c->closed = c->brief_bad = false;
    c->brief = (struct brief){0};
}

bool
candidate_open(struct candidate *c, const struct patient_keys *patients,
               const uint8_t key[KEY_BYTES])
{
    if (!summary_open(&c->summary, key, patients[c->patient].brief_key, &c->brief,
                      &c->changed)) {
        return false;
    }
    c->closed = c->brief_bad = false;
    if (c->brief.status == SUMMARY_RESTRICTED) {
        candidate_restrict(c);
    } else {
        memcpy(c->summary_key, key, KEY_BYTES);
    }
    return true;
}

void
candidates_open_own(struct candidates *found, const struct patient_keys *patients,
                    const char *member, const uint8_t ledger_key[KEY_BYTES])
{
    uint8_t key[KEY_BYTES];
    for (size_t i = 0; i < found->count; i++) {
        struct candidate *c = &found->at[i];
        if (c->closed && strcmp(c->institution, member) == 0) {
            summary_key(ledger_key, &c->sealed, key);
            (void)candidate_open(c, patients, key); /* After a lost seed it stays closed. */
        }
    }
    sodium_memzero(key, sizeof key);
}

/* Describe an entry that has a record. */
static void
fill(Hr__PubEntry *e, const struct parts *p, const struct origin *origin, struct view name,
     const struct patient_keys *keys, struct candidate *c)
{
    memset(c, 0, sizeof *c);
    memcpy(c->origin, name.bytes, name.count);
    strcpy(c->node, origin->institution);
    strcpy(c->institution,
           party_code(origin->institution, e->member)); /* pub_open has vetted it */
    strcpy(c->holder, party_code(origin->institution, e->member));
    if (strcmp(c->institution, c->node) != 0) {
        strcat(strcat(c->holder, "@"), origin->institution);
    }
    c->epoch = p->epoch;
    memcpy(c->sealed.bytes, p->sealed.data, HASH_BYTES);
    c->correct = p->what == HR__PUB_ENTRY__WHAT_CORRECT;
    c->confirms = p->confirms;
    c->replaces = p->replaces;
    c->follows = p->follows;
    c->waits_s = (uint32_t)e->waits_at;
    memcpy(c->token.bytes, p->token.data, TOKEN_BYTES);
    if (p->changed.len > 0 && p->changed.len <= sizeof c->changed.bits) {
        c->changed.bytes = (uint8_t)p->changed.len;
        memcpy(c->changed.bits, p->changed.data, p->changed.len);
    }
    read_brief(e, p, keys, c);
}

bool
candidates_read(struct view entry, const char *origin, uint64_t leaf,
                const struct patient_keys *patients, size_t patient_count,
                struct candidate *out)
{
    struct pb_box box;
    struct parts p;
    struct origin o;
    size_t patient = 0;
    bool is = pub_open(&box, entry) == STATUS_OK && take_apart(box.message, &p) &&
              p.what != HR__PUB_ENTRY__WHAT_WITHDRAW &&
              origin_parse(text_view(origin), &o) == STATUS_OK && patient_count > 0;
    if (is) {
        while (patient + 1 < patient_count && patients[patient].epoch != p.epoch) {
            patient++;
        }
        fill(box.message, &p, &o, text_view(origin), &patients[patient], out);
        out->leaf = leaf;
        out->patient = patient;
    }
    pb_close(&box);
    return is;
}

struct hit {
    uint32_t log, quarter;
    uint64_t leaf;
    size_t patient;
    struct token token;
    const struct elsewhere *elsewhere; /* NULL: the entry is in our copy of the log */
    bool withdraw, correct, corrected, erased, gone, disputed;
    bool newer; /* a later release wrote it, and it may replace any entry before it */
    char member[INSTITUTION_CHARS_MAX + 1];
    uint64_t replaces;
};
struct candidate_search {
    struct hit *at;
    size_t count, room;
    size_t left_out;
    size_t patient;
    uint32_t quarter;
    struct token token;
};

static int
by_place(uint32_t log_a, uint64_t leaf_a, uint32_t log_b, uint64_t leaf_b)
{
    if (log_a != log_b) {
        return log_a < log_b ? -1 : 1;
    }
    return leaf_a < leaf_b ? -1 : leaf_a > leaf_b;
}

static int
candidates_by_place(const void *a, const void *b)
{
    const struct candidate *x = a;
    const struct candidate *y = b;
    return by_place(x->log, x->leaf, y->log, y->leaf);
}

static int
hits_by_place(const void *a, const void *b)
{
    const struct hit *x = a;
    const struct hit *y = b;
    return by_place(x->log, x->leaf, y->log, y->leaf);
}

/* Keep the newest CANDIDATES_LOG_MAX hits of each log; they are in order. */
static void
keep_newest(struct candidate_search *s)
{
    size_t kept = 0;
    for (size_t from = 0, to; from < s->count; from = to) {
        for (to = from; to < s->count && s->at[to].log == s->at[from].log; to++) {
        }
        size_t over = to - from > CANDIDATES_LOG_MAX ? to - from - CANDIDATES_LOG_MAX : 0;
        memmove(&s->at[kept], &s->at[from + over], (to - from - over) * sizeof *s->at);
        kept += to - from - over;
        s->left_out += over;
    }
    s->count = kept;
}

/* Drop the older half of the hits of the log that has most of them. */
static void
make_room(struct candidate_search *s)
{
    size_t from = 0;
    size_t most = 0;
    size_t run = 0;
    qsort(s->at, s->count, sizeof *s->at, hits_by_place);
    for (size_t i = 0; i < s->count; i++) {
        run = i > 0 && s->at[i].log == s->at[i - 1].log ? run + 1 : 1;
        if (run > most) {
            most = run;
            from = i + 1 - run;
        }
    }
    size_t drop = (most + 1) / 2;
    memmove(&s->at[from], &s->at[from + drop], (s->count - from - drop) * sizeof *s->at);
    s->count -= drop;
    s->left_out += drop;
}

static bool
take_hit(void *context, uint32_t log, uint64_t leaf)
{
    struct candidate_search *s = context;
    if (s->count == CANDIDATES_MAX) {
        make_room(s);
    }
    list_grow(&s->at, &s->room, s->count + 1, sizeof *s->at);
    s->at[s->count++] = (struct hit){.log = log,
                                     .leaf = leaf,
                                     .patient = s->patient,
                                     .token = s->token,
                                     .quarter = s->quarter};
    return true;
}

/* Add the entries that were shown to us and that our copies do not have.  A log without a copy
 * gets a number that no log in the store has. */
static enum status
add_elsewhere(struct candidate_search *s, struct store_txn *txn,
              const struct patient_keys *patients, size_t patient_count,
              const struct elsewhere *more, size_t count)
{
    enum status st = STATUS_OK;
    uint32_t number = 0;
    for (size_t i = 0; st == STATUS_OK && i < count; i++) {
        const struct proven *p = &more[i].proven;
        struct store_log log = {.size = 0};
        struct pb_box box;
        struct parts parts;
        if (i == 0 || strcmp(more[i].origin, more[i - 1].origin) != 0) {
            number = UINT32_MAX - (uint32_t)i;
        }
        st = store_log_find(txn, text_view(more[i].origin), &log);
        log.id = st == STATUS_OK ? log.id : number;
        st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
        if (st != STATUS_OK || p->leaf < log.size ||
            !candidates_handle_of(text_view(more[i].origin), p->entry, s->token.bytes)) {
            continue;
        }
        s->patient = 0;
        s->quarter = 0;
        if (pub_open(&box, p->entry) == STATUS_OK && take_apart(box.message, &parts)) {
            while (s->patient + 1 < patient_count &&
                   patients[s->patient].epoch != parts.epoch) {
                s->patient++;
            }
        }
        pb_close(&box);
        (void)take_hit(s, log.id, p->leaf);
        s->at[s->count - 1].elsewhere = &more[i];
    }
    return st;
}

/* Find the log of a hit, and its entry if it is a pub log of this network (else no bytes). */
static enum status
open_hit(struct store_txn *txn, const char *network, const struct hit *h, struct store_log *log,
         struct origin *origin, struct view *entry)
{
    *entry = (struct view){NULL, 0};
    enum status st = store_log_get(txn, h->log, log);
    if (h->elsewhere != NULL && (st == STATUS_OK || st == STATUS_NOT_FOUND)) {
        log->flags = st == STATUS_OK ? log->flags : 0;
        log->origin = text_view(h->elsewhere->origin);
        st = STATUS_OK;
    }
    if (st != STATUS_OK || origin_parse(log->origin, origin) != STATUS_OK ||
        origin->log != ORIGIN_PUB || strcmp(origin->network, network) != 0) {
        return st;
    }
    if (h->elsewhere != NULL) {
        *entry = h->elsewhere->proven.entry;
        return STATUS_OK;
    }
    return store_entry_get(txn, h->log, h->leaf, entry);
}

/* Note in a hit whose entry it is, and what that entry replaces. */
static void
note_replacement(struct hit *h, const Hr__PubEntry *e, const struct parts *p)
{
    h->replaces = p->replaces;
    strcpy(h->member, e->member);
    h->withdraw = p->what == HR__PUB_ENTRY__WHAT_WITHDRAW;
    h->correct = p->what == HR__PUB_ENTRY__WHAT_CORRECT;
}

/* Read the entry of one hit, and make a candidate from it unless it is a Withdraw. */
static enum status
read_hit(struct store_txn *txn, const char *network, const struct patient_keys *patients,
         struct hit *h, struct candidates *out)
{
    struct store_log log;
    struct view entry;
    struct origin origin;
    enum status st = open_hit(txn, network, h, &log, &origin, &entry);
    h->gone = true;
    if (st != STATUS_OK || entry.count == 0) {
        return st;
    }
    struct pb_box box;
    struct parts p;
    st = pub_open(&box, entry);
    if (st == STATUS_OK && take_apart(box.message, &p) &&
        memcmp(p.token.data, h->token.bytes, TOKEN_BYTES) == 0 &&
        p.epoch == patients[h->patient].epoch) { /* the entry names the epoch of its key */
        h->gone = false;
        note_replacement(h, box.message, &p);
        h->corrected = p.corrected;
        h->erased = p.erased;
        h->disputed = (log.flags & STORE_LOG_FROZEN) != 0 && h->leaf >= log.serve_to;
        if (!h->withdraw) {
            struct candidate *c = &out->at[out->count++];
            fill(box.message, &p, &origin, log.origin, &patients[h->patient], c);
            c->log = h->log;
            c->leaf = h->leaf;
            c->patient = h->patient;
            c->quarter = h->quarter;
            c->elsewhere = h->elsewhere;
            c->disputed = h->disputed;
        }
    } else {
        /* the log's author published an entry under this token that is not usable */
        h->newer = st == STATUS_NEWER;
        out->findings++;
    }
    pb_close(&box);
    return STATUS_OK;
}

static struct candidate *
find_candidate(const struct candidates *list, uint32_t log, uint64_t leaf)
{
    struct candidate key = {.log = log, .leaf = leaf};
    return list->count == 0
               ? NULL
               : bsearch(&key, list->at, list->count, sizeof *list->at, candidates_by_place);
}

/* Apply replacements, in the order of the log. */
static void
replace(const struct hit *hits, size_t count, struct candidates *out)
{
    for (size_t i = 0; i < count; i++) {
        const struct hit *h = &hits[i];
        if (h->gone || !(h->withdraw || h->correct)) {
            continue;
        }
        struct hit key = {.log = h->log, .leaf = h->replaces};
        const struct hit *target = bsearch(&key, hits, count, sizeof *hits, hits_by_place);
        struct candidate *old = find_candidate(out, h->log, h->replaces);
        struct candidate *own = h->correct ? find_candidate(out, h->log, h->leaf) : NULL;
        if (target == NULL || old == NULL || target->leaf >= h->leaf ||
            memcmp(target->token.bytes, h->token.bytes, TOKEN_BYTES) != 0 ||
            strcmp(target->member, h->member) != 0 || old->state != CANDIDATE_LIVE) {
            out->findings++;
            if (own != NULL) {
                own->state = CANDIDATE_IGNORED;
            }
        } else if (h->disputed && !old->disputed) {
            old->disputed = true;
        } else {
            old->state = h->erased                      ? CANDIDATE_ERASED
                         : h->withdraw && !h->corrected ? CANDIDATE_WITHDRAWN
                                                        : CANDIDATE_REPLACED;
            old->replaced_by = h->leaf;
        }
    }
}

/* What stands before an entry that cannot be read may have been withdrawn by it: it is shown,
 * and not suggested. */
static void
doubt_earlier(const struct hit *hits, size_t count, struct candidates *out)
{
    bool newer = false;
    for (size_t i = count; i-- > 0;) {
        const struct hit *h = &hits[i];
        newer = h->newer || (newer && hits[i + 1].log == h->log);
        struct candidate *c = newer ? find_candidate(out, h->log, h->leaf) : NULL;
        if (c != NULL) {
            c->newer = true;
        }
    }
}

/* Join each withdrawn leaf with the one that has its other results. */
static void
find_rests(struct candidates *out)
{
    for (size_t i = 0; i < out->count; i++) {
        const struct candidate *c = &out->at[i];
        struct candidate *old =
            c->follows == 0 ? NULL : find_candidate(out, c->log, c->follows - 1);
        if (old != NULL && old->state == CANDIDATE_WITHDRAWN && old->replaced_by < c->leaf &&
            old->rest == 0) {
            old->rest = c->leaf;
        }
    }
}

/* A result whose brief does not open is left out of the look-up. Its record would have to be
 * fetched from its author in each look-up of the patient, and so the author would learn of all
 * of them. */
static void
ignore_unreadable(struct candidates *out)
{
    for (size_t i = 0; i < out->count; i++) {
        if (out->at[i].brief_bad && !out->at[i].closed && out->at[i].state == CANDIDATE_LIVE) {
            out->at[i].state = CANDIDATE_IGNORED;
            out->findings++;
        }
    }
}

/* Sort, and keep each leaf once. */
static void
sort_hits(struct candidate_search *s)
{
    s->count = list_sort_distinct(s->at, s->count, sizeof *s->at, hits_by_place);
}

enum status
candidates_find(struct store_txn *txn, const char *network, const struct patient_keys *patients,
                size_t patient_count, uint32_t quarter_first, uint32_t quarter_last,
                struct candidates *out)
{
    return candidates_find_all(txn, network, patients, patient_count, quarter_first,
                               quarter_last, NULL, 0, out);
}

enum status
candidates_find_all(struct store_txn *txn, const char *network,
                    const struct patient_keys *patients, size_t patient_count,
                    uint32_t quarter_first, uint32_t quarter_last, const struct elsewhere *more,
                    size_t more_count, struct candidates *out)
{
    *out = (struct candidates){0};
    struct candidate_search s = {0};
    enum status st = STATUS_OK;
    for (s.patient = 0; s.patient < patient_count; s.patient++) {
        for (uint32_t q = quarter_first; q <= quarter_last && st == STATUS_OK; q++) {
            token_make(&patients[s.patient], q, &s.token);
            s.quarter = q;
            bool older = false;
            st = store_index_newest(txn, s.token.bytes, CANDIDATES_LOG_MAX, take_hit, &s,
                                    &older);
            s.left_out += older;
        }
    }
    st = st == STATUS_OK ? add_elsewhere(&s, txn, patients, patient_count, more, more_count)
                         : st;
    sort_hits(&s);
    keep_newest(&s);
    out->left_out = s.left_out;
    if (st == STATUS_OK) {
        out->at = xcalloc(s.count + 1, sizeof *out->at);
    }
    for (size_t i = 0; st == STATUS_OK && i < s.count; i++) {
        st = read_hit(txn, network, patients, &s.at[i], out);
    }
    if (st == STATUS_OK) {
        replace(s.at, s.count, out);
        doubt_earlier(s.at, s.count, out);
        find_rests(out);
        ignore_unreadable(out);
    } else {
        candidates_free(out);
    }
    free(s.at);
    return st;
}

const struct candidate *
candidates_at(const struct candidates *c, uint32_t log, uint64_t leaf)
{
    return find_candidate(c, log, leaf);
}

/* Read what this entry replaces, without the patient's keys, which its place does not need. */
static enum status
read_place(struct store_txn *txn, struct hit *h, struct candidates *out)
{
    struct view entry;
    struct pb_box box;
    struct parts p;
    enum status st = store_entry_get(txn, h->log, h->leaf, &entry);
    if (st != STATUS_OK) {
        return st;
    }
    st = pub_open(&box, entry);
    h->gone = st != STATUS_OK || !take_apart(box.message, &p);
    if (!h->gone) {
        note_replacement(h, box.message, &p);
        if (!h->withdraw) {
            out->at[out->count++] = (struct candidate){.log = h->log, .leaf = h->leaf};
        }
    }
    pb_close(&box);
    return STATUS_OK;
}

enum status
candidates_counts(struct store_txn *txn, uint32_t log, uint64_t leaf, bool *counts)
{
    struct candidate_search s = {0};
    struct candidates all = {0};
    struct store_log of;
    struct view entry;
    bool more = false;
    enum status st = store_log_get(txn, log, &of);
    st = st == STATUS_OK ? store_entry_get(txn, log, leaf, &entry) : st;
    *counts = false;
    if (st != STATUS_OK || !candidates_handle_of(of.origin, entry, s.token.bytes)) {
        return st;
    }
    st = store_index_newest(txn, s.token.bytes, CANDIDATES_MAX, take_hit, &s, &more);
    st = st == STATUS_OK && (more || s.left_out > 0) ? STATUS_TOO_BIG : st;
    sort_hits(&s);
    all.at = st == STATUS_OK ? xcalloc(s.count + 1, sizeof *all.at) : NULL;
    for (size_t i = 0; st == STATUS_OK && i < s.count; i++) {
        st = read_place(txn, &s.at[i], &all);
    }
    if (st == STATUS_OK) {
        replace(s.at, s.count, &all);
        const struct candidate *own = find_candidate(&all, log, leaf);
        *counts = own != NULL && own->state != CANDIDATE_IGNORED;
    }
    candidates_free(&all);
    free(s.at);
    return st;
}

void
candidates_free(struct candidates *c)
{
    for (size_t i = 0; i < c->count; i++) {
        sodium_memzero(c->at[i].summary_key, KEY_BYTES);
    }
    free(c->at);
    *c = (struct candidates){0};
}

bool
candidate_may_hold(const struct candidate *c, uint32_t number)
{
    const struct brief *b = &c->brief;
    if (c->held || (b->more && (b->count == 0 || number > b->numbers[b->count - 1]))) {
        return true;
    }
    for (uint32_t i = 0; i < c->brief.count; i++) {
        if (c->brief.numbers[i] == number) {
            return true;
        }
    }
    return false;
}
