#include "node/exchange/recall/recalls.h"

#include <search.h>
#include <stdlib.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "node/core/charter/charter.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

struct recall_audit {
    char network[NETWORK_CHARS_MAX + 1];
    recall_replaced_fn replaced;
    void *ctx;
    void *tree; /* search tree (tsearch) of the cases */
    struct recall_case **cases;
    size_t count, room;
    struct audited_entry place; /* of the entry that is being read */
    size_t unread_count;
    char unread[MEMBERS_MAX][INSTITUTION_CHARS_MAX + 1]; /* who wrote what cannot be read */
};

static int
compare(const void *a, const void *b)
{
    const struct recall_case *x = a;
    const struct recall_case *y = b;
    int d = strcmp(x->origin, y->origin);
    if (d == 0 && x->leaf != y->leaf) {
        d = x->leaf < y->leaf ? -1 : 1;
    }
    return d != 0 ? d : strcmp(x->who, y->who);
}

struct recall_audit *
recall_audit_open(const char *network, recall_replaced_fn replaced, void *ctx)
{
    struct recall_audit *a = xcalloc(1, sizeof *a);
    strncpy(a->network, network, NETWORK_CHARS_MAX);
    a->replaced = replaced;
    a->ctx = ctx;
    return a;
}

void
recall_audit_close(struct recall_audit *a)
{
    for (size_t i = 0; a != NULL && i < a->count; i++) {
        tdelete(a->cases[i], &a->tree, compare);
        free(a->cases[i]);
    }
    if (a != NULL) {
        free(a->cases);
    }
    free(a);
}

/* Find the case of this leaf and institution, or add it. */
static enum status
find(struct recall_audit *a, const struct recall_case *key, struct recall_case **out)
{
    void *found = tfind(key, &a->tree, compare);
    *out = found == NULL ? NULL : *(struct recall_case **)found;
    if (*out != NULL) {
        return STATUS_OK;
    }
    if (a->count == RECALL_AUDIT_CASES_MAX) {
        return STATUS_TOO_BIG;
    }
    list_grow(&a->cases, &a->room, a->count + 1, sizeof *a->cases);
    struct recall_case *c = xmemdup(key, sizeof *key);
    if (tsearch(c, &a->tree, compare) == NULL) {
        memory_exhausted();
    }
    a->cases[a->count++] = c;
    *out = c;
    return STATUS_OK;
}

/* Make the key of the case about `leaf` and `who`.  False if the leaf is not in a pub log
 * of this network. */
static bool
make_key(const struct recall_audit *a, const Hr__Leaf *leaf, const char *who,
         struct recall_case *out)
{
    struct origin o;
    if (leaf == NULL || strlen(who) > INSTITUTION_CHARS_MAX ||
        strlen(leaf->origin) > ORIGIN_CHARS_MAX ||
        origin_parse(text_view(leaf->origin), &o) != STATUS_OK || o.log != ORIGIN_PUB ||
        strcmp(o.network, a->network) != 0) {
        return false;
    }
    *out = (struct recall_case){.leaf = leaf->index};
    memcpy(out->issuer, o.institution, strlen(o.institution) + 1);
    memcpy(out->who, who, strlen(who) + 1);
    memcpy(out->origin, leaf->origin, strlen(leaf->origin) + 1);
    return true;
}

/* Keep the earliest time and, if `place` is not NULL, the entry that has it. */
static void
earliest(const struct recall_audit *a, uint64_t ms, uint64_t *at, struct audited_entry *place)
{
    if (*at == 0 || ms < *at) {
        *at = ms;
        if (place != NULL) {
            *place = a->place;
        }
    }
}

static enum status
add_recalled(struct recall_audit *a, const char *author, const Hr__Recalled *m)
{
    struct recall_case key;
    struct recall_case *c;
    bool issuer = m->side == 1 || m->side == 3;
    if (!make_key(a, m->old, issuer ? m->institution : author, &key) || m->by == NULL ||
        strcmp(m->by->origin, m->old->origin) != 0 || m->side == 0 || m->side > 3 ||
        strcmp(key.issuer, issuer ? author : m->institution) != 0) {
        return STATUS_OK;
    }
    enum status st = find(a, &key, &c);
    if (st != STATUS_OK) {
        return st;
    }
    if (issuer || c->told_ms == 0) {
        c->by = m->by->index;
    }
    if (m->side == 1) {
        earliest(a, m->at_ms, &c->told_ms, &c->told);
    } else if (m->side == 2) {
        earliest(a, m->at_ms, &c->heard_ms, NULL);
    } else {
        earliest(a, m->at_ms, &c->acknowledged_ms, &c->acknowledged);
    }
    return STATUS_OK;
}

/* Record that `who` relied on a leaf.  This is a case only if the leaf was replaced. */
static enum status
add_relied(struct recall_audit *a, const Hr__Leaf *leaf, const char *who, uint64_t at_ms)
{
    struct recall_case key;
    struct recall_case *c;
    if (!make_key(a, leaf, who, &key) || strcmp(key.issuer, who) == 0 ||
        !a->replaced(a->ctx, key.origin, key.leaf, &key.by)) {
        return STATUS_OK;
    }
    enum status st = find(a, &key, &c);
    if (st == STATUS_OK) {
        earliest(a, at_ms, &c->relied_ms, &c->relied);
    }
    return st;
}

static enum status
add_entry(struct recall_audit *a, const char *author, const Hr__ExchEntry *e)
{
    enum status st = STATUS_OK;
    if (e->what_case == HR__EXCH_ENTRY__WHAT_RECALLED) {
        return add_recalled(a, author, e->recalled);
    }
    if (e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED) {
        for (size_t i = 0; st == STATUS_OK && i < e->answered->n_leaves; i++) {
            st = add_relied(a, e->answered->leaves[i], e->answered->institution,
                            e->answered->at_ms);
        }
    } else if (e->what_case == HR__EXCH_ENTRY__WHAT_RELIED) {
        bool we = e->relied->side == 1;
        st = add_relied(a, e->relied->leaf, we ? author : e->relied->institution,
                        e->relied->at_ms);
    } else if (e->what_case == HR__EXCH_ENTRY__WHAT_DECIDED && e->decided->leaf != NULL) {
        st = add_relied(a, e->decided->leaf, author, e->decided->at_ms);
    }
    return st;
}

static bool
has_unread(const struct recall_audit *a, const char *author)
{
    size_t i = a->unread_count;
    while (i > 0 && strcmp(a->unread[i - 1], author) != 0) {
        i--;
    }
    return i > 0;
}

static void
note_unread(struct recall_audit *a, const char *author)
{
    if (a->unread_count < MEMBERS_MAX && strlen(author) <= INSTITUTION_CHARS_MAX &&
        !has_unread(a, author)) {
        memcpy(a->unread[a->unread_count++], author, strlen(author) + 1);
    }
}

/* Whether a judgement other than closed and waiting is sure: false if the log in which an entry
 * is missing has entries that cannot be read here, as this may be one of them. */
static bool
recall_is_sure(const struct recall_audit *a, const struct recall_case *c,
               enum recall_judgement j)
{
    return !has_unread(a, recall_lacking_node(c, j));
}

enum status
recall_audit_add(struct recall_audit *a, const char *author, struct audited_entry place,
                 const Hr__ExchEntry *e)
{
    a->place = place;
    if (e == NULL) {
        note_unread(a, author);
        return STATUS_OK;
    }
    return add_entry(a, author, e);
}

size_t
recall_audit_count(const struct recall_audit *a)
{
    return a->count;
}

const struct recall_case *
recall_audit_get(const struct recall_audit *a, size_t number)
{
    return a->cases[number];
}

enum recall_judgement
recall_judge(const struct recall_case *c, uint64_t now_ms, uint64_t hours)
{
    uint64_t since = c->told_ms != 0 ? c->told_ms : c->relied_ms;
    uint64_t allowed_ms = hours * UINT64_C(3600000);
    if (c->acknowledged_ms != 0 && c->told_ms != 0) {
        bool late = now_ms >= c->acknowledged_ms && now_ms - c->acknowledged_ms >= allowed_ms;
        return c->heard_ms == 0 && late ? RECALL_UNCONFIRMED : RECALL_CLOSED;
    }
    if (since == 0 || now_ms < since || now_ms - since < allowed_ms) {
        return RECALL_WAITING;
    }
    return c->told_ms != 0 ? RECALL_OVERDUE : RECALL_NOT_TOLD;
}

struct audited_entry
recall_grounds(const struct recall_case *c, enum recall_judgement j)
{
    return j == RECALL_NOT_TOLD ? c->relied : j == RECALL_OVERDUE ? c->told : c->acknowledged;
}

static const char *const judgement_names[] = {[RECALL_CLOSED] = "acknowledged",
                                              [RECALL_WAITING] = "waiting",
                                              [RECALL_OVERDUE] = "overdue",
                                              [RECALL_UNCONFIRMED] = "unconfirmed",
                                              [RECALL_NOT_TOLD] = "not told"};

static json_t *
time_json(uint64_t ms)
{
    char text[CHARTER_TIME_CHARS];
    charter_time_text((int64_t)(ms / 1000), text);
    return ms == 0 ? json_null() : json_string(text);
}

json_t *
recall_case_json(const struct recall_audit *a, const struct recall_case *c,
                 enum recall_judgement j, const char *exch)
{
    return json_pack(
        "{s:s,s:s,s:s,s:s,s:I,s:I,s:o,s:o,s:o,s:o,s:s,s:I,s:b}", "state", judgement_names[j],
        "issuer", c->issuer, "institution", c->who, "origin", c->origin, "leaf",
        (json_int_t)c->leaf, "by", (json_int_t)c->by, "relied_at", time_json(c->relied_ms),
        "told_at", time_json(c->told_ms), "heard_at", time_json(c->heard_ms), "acknowledged_at",
        time_json(c->acknowledged_ms), "exch", exch, "entry",
        (json_int_t)recall_grounds(c, j).entry, "sure", (int)recall_is_sure(a, c, j));
}
