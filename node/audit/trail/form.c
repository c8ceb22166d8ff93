/* audit/trail/form.c: counts for the monthly form what hospitals did with results of others. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/audit/trail/impl.h"
#include "node/audit/trail/trail.h"
#include "proto/bigend.h"
#include "proto/list.h"

enum {
    DAY_MS = 86400000,
    CHINA_MS = 8 * 3600000,
    DEPARTMENTS_MAX = 512, /* of a hospital: the national list has fewer */
    PERSONS_MAX = 8192
};

/* ---- hospitals and their departments ------------------------------------------------------
 */

/* Where a part of a hospital stands, or belongs. */
static size_t
place_of(const struct trail *t, const char *hospital, uint64_t part)
{
    size_t at;
    int d;
    LIST_PLACE(at, t->part_count,
               (d = strcmp(t->parts[at].hospital, hospital)) < 0 ||
                   (d == 0 && t->parts[at].part < part));
    return at;
}

static bool
is_at(const struct trail *t, size_t at, const char *hospital, uint64_t part)
{
    return at < t->part_count && t->parts[at].part == part &&
           strcmp(t->parts[at].hospital, hospital) == 0;
}

/* The counts of a hospital or department; NULL without memory. */
static struct trail_counts *
counts_of(struct trail *t, const struct trail_row *log, const struct trail_fact *f)
{
    const char *hospital = log->hospital;
    uint64_t part = f == NULL || t->options.apart == TRAIL_HOSPITALS ? 0 : f->part;
    size_t most = t->options.apart == TRAIL_PERSONS ? PERSONS_MAX : DEPARTMENTS_MAX;
    size_t low = place_of(t, hospital, part);
    if (!is_at(t, low, hospital, part) &&
        place_of(t, hospital, UINT64_MAX) - place_of(t, hospital, 0) >= most) {
        part = 0; /* no hospital has so many: they are made up */
        low = place_of(t, hospital, part);
    }
    if (is_at(t, low, hospital, part)) {
        return &t->parts[low].counts;
    }
    if (!list_insert(&t->parts, &t->part_count, &t->part_room, low, sizeof *t->parts)) {
        return NULL;
    }
    struct trail_part *new = &t->parts[low];
    *new = (struct trail_part){.hospital = hospital,
                               .part = part,
                               .log = log->origin,
                               .entry = f == NULL ? 0 : f->noted};
    return &new->counts;
}

/* ---- results and reports ---- */

/* Count what the recognized result would have cost on the day of its decision. */
static void
add_price(const struct trail *t, size_t kind, struct trail_counts *c)
{
    const struct trail_fact *f = &t->use.last;
    if (t->options.prices != NULL) {
        int64_t day = ((int64_t)f->entry + CHINA_MS) / DAY_MS;
        int64_t fen = price_of(t->options.prices, f->who, (int32_t)day);
        c->unpriced += fen < 0;
        c->fen[kind] += fen < 0 ? 0 : (uint64_t)fen;
    }
}

/* One result is over: all rules have decided on it, and the last outcome is known. */
static enum status
end_result(struct trail *t)
{
    struct trail_use *u = &t->use;
    const struct trail_row *log = &t->rows[u->last.log];
    if (u->last.topic == 0) {
        return STATUS_OK;
    }
    struct trail_counts *c = counts_of(t, log, &u->last);
    if (c == NULL) {
        return STATUS_NO_MEMORY;
    }
    c->retrievals++;
    c->prompts += u->prompt;
    c->repeated += u->last.codes == USE_REPEATED;
    if (u->last.codes == USE_RECOGNIZED) {
        size_t kind = u->last.item < TRAIL_KINDS ? u->last.item : TRAIL_OTHER_KIND;
        c->recognized[kind]++;
        add_price(t, kind, c);
        c->heeded += u->prompt;
        u->recognized = true;
    }
    c->open += u->prompt && u->last.codes == USE_OPEN &&
               (int64_t)u->last.entry + DAY_MS <= trail_last_ms(t, log->who);
    u->prompt = false;
    return STATUS_OK;
}

/* One report of a visit is over. */
static enum status
end_report(struct trail *t)
{
    struct trail_use *u = &t->use;
    enum status st = end_result(t);
    if (st == STATUS_OK && u->last.topic != 0) {
        struct trail_counts *c = counts_of(t, &t->rows[u->last.log], &u->last);
        c->found++; /* it is there: the result has just been counted */
        c->reports += u->recognized;
    }
    *u = (struct trail_use){.prompt = false};
    return st;
}

enum status
trail_form_fact(struct trail *t, const struct trail_fact *f)
{
    struct trail_use *u = &t->use;
    enum status st = STATUS_OK;
    if (u->last.topic != 0 && memcmp(u->last.key, f->key, sizeof f->key) != 0) {
        st = end_report(t);
    } else if (u->last.topic != 0 && u->last.who != f->who) {
        st = end_result(t);
    }
    u->prompt = u->prompt || (f->flags & FACT_PROMPT) != 0;
    u->last = *f;
    return st;
}

static int
against_order(const void *left, const void *right)
{
    const struct trail_repeats *a = left, *b = right;
    int d = strcmp(a->hospital, b->hospital);
    d = d != 0 ? d : a->part < b->part ? -1 : a->part > b->part;
    d = d != 0 ? d : a->count > b->count ? -1 : a->count < b->count; /* most first */
    return d != 0                ? d
           : a->codes < b->codes ? -1
           : a->codes > b->codes ? 1
                                 : (int)a->note_missing - (int)b->note_missing;
}

bool
trail_against(struct trail *t, size_t i, struct trail_against *out)
{
    size_t size = 0;
    if (i == 0 && t->against_count > 1) {
        qsort(t->against, t->against_count, sizeof *t->against, against_order);
    }
    if (i >= t->against_count) {
        return false;
    }
    const struct trail_repeats *a = &t->against[i];
    *out = (struct trail_against){
        .hospital = a->hospital, .note_missing = a->note_missing, .count = a->count};
    put_be64((uint8_t *)out->department, a->part);
    for (size_t k = 0; k < t->reason_count; k++) {
        if ((a->codes >> k & 1) != 0 && size + t->reasons[k].size + 2 < sizeof out->reasons) {
            size += (size_t)snprintf(out->reasons + size, sizeof out->reasons - size, "%s%.*s",
                                     size == 0 ? "" : " ", (int)t->reasons[k].size,
                                     t->reasons[k].bytes);
        }
    }
    return true;
}

enum status
trail_form(struct trail *t, enum status (*row)(void *ctx, const struct trail_row_of *r),
           void *ctx)
{
    enum status st = end_report(t);
    for (size_t i = 0;
         st == STATUS_OK && t->options.apart == TRAIL_HOSPITALS && i < t->row_count; i++) {
        st = counts_of(t, &t->rows[i], NULL) == NULL ? STATUS_NO_MEMORY : st;
    }
    for (size_t i = 0; st == STATUS_OK && i < t->part_count; i++) {
        const struct trail_part *p = &t->parts[i];
        char network[NETWORK_CHARS_MAX + 1] = "";
        struct trail_row_of r = {.network = network, .counts = p->counts};
        size_t count = strcspn(p->hospital, "/");
        memcpy(network, p->hospital, count);
        r.institution = p->hospital + count + 1;
        r.log = p->log;
        r.entry = p->entry;
        if (t->options.apart == TRAIL_PERSONS && p->part != 0) {
            snprintf(r.part, sizeof r.part, "%016" PRIx64, p->part);
        } else {
            put_be64((uint8_t *)r.part, p->part);
        }
        st = row(ctx, &r);
    }
    return st;
}
