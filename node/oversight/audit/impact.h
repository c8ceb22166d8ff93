/* impact.h: finds recognized results that depended on a quality fact that is no longer
 * true.
 *
 * Source: DESIGN 7 (retroactive failure), 8 (a decision can be repeated from its recorded
 * input).  The caller passes the entries of exchange logs in order.  Each recorded decision
 * is repeated with the current quality facts of its issuer and item; the rest of the input
 * stays as recorded.  If the verdict is now weaker, the decision depended on the changed
 * fact.  The result names no patient, because the log does not either.  Pure: no store, no
 * clock. */
#ifndef NODE_AUDIT_IMPACT_H
#define NODE_AUDIT_IMPACT_H

#include "node/core/charter/charter.h"
#include "node/results/rules/rules.h"
#include "proto/log.pb-c.h"

enum { IMPACT_ROWS_MAX = 4096, IMPACT_WHY_CHARS = 200, IMPACT_BEFORE_MAX = 64 };

enum impact_outcome { IMPACT_NO_OUTCOME, IMPACT_RECOGNIZED, IMPACT_REPEATED };

/* One decision that would be weaker today. */
struct impact_row {
    char exch[ORIGIN_CHARS_MAX + 1]; /* exchange log of the deciding institution */
    uint64_t entry;                  /* index of the Decided entry in it */
    struct hash hash;                /* its leaf hash, which Outcome entries name */
    int64_t at_ms;
    char item[CODE_CHARS_MAX + 1];
    char issuer[INSTITUTION_CHARS_MAX + 1];
    char origin[ORIGIN_CHARS_MAX + 1]; /* log and leaf of the result */
    uint64_t leaf;
    char pack[CODE_CHARS_MAX + 1];
    enum hr_verdict before, after;
    char why[IMPACT_WHY_CHARS];      /* for programs: "quality: true > false" */
    char words[2][IMPACT_WHY_CHARS]; /* the same for people, in Chinese and in English */
    enum impact_outcome outcome;
};

struct impact_totals {
    uint64_t entries;    /* entries read in all logs */
    uint64_t count;      /* decisions that would be weaker today */
    uint64_t recognized; /* those in the list whose Outcome says "recognized" */
    uint64_t untold;     /* facts differ, but the recorded pack is missing here */
    uint64_t unreadable;
};

/* A log that was continued by another one after a recovery (`Recovered`). */
struct impact_before {
    char origin[ORIGIN_CHARS_MAX + 1];
    uint64_t size; /* the log had at least this many entries */
};

struct impact; /* opaque */

/* Begin.  `quality` is borrowed until impact_close.  If it has no quality document, every
 * quality fact counts as unknown. */
MUST_USE struct impact *impact_open(const struct charter *quality);
void impact_close(struct impact *m); /* NULL is allowed. */

/* Begin the next exchange log; its entries follow from the first one on. */
void impact_log(struct impact *m, struct view origin);

/* Take the next entry of the log, and what stands in it (NULL: it cannot be read, and is
 * counted).  `policy` is the current set of packs.  STATUS_OK, STATUS_NO_MEMORY. */
MUST_USE enum status impact_entry(struct impact *m, const struct policy_set *policy,
                                  struct view entry, const Hr__ExchEntry *e);

/* Read an entry a second time, only for Outcomes of decisions in logs that were read after
 * it. */
void impact_outcome(struct impact *m, const Hr__ExchEntry *e);
/* Read an outcome, and the leaf hash of its decision.  False: `e` is NULL or another entry. */
bool impact_outcome_of(const Hr__ExchEntry *e, struct hash *decision, enum impact_outcome *out);
const char *impact_outcome_text(enum impact_outcome o);

void impact_totals(const struct impact *m, struct impact_totals *out);
/* The decisions found, in the order of the logs.  At most IMPACT_ROWS_MAX are listed; the
 * rest is only counted. */
const struct impact_row *impact_rows(const struct impact *m, size_t *count);
/* The logs that were continued by those that were read, each once; at most
 * IMPACT_BEFORE_MAX. */
const struct impact_before *impact_before(const struct impact *m, size_t *count);
/* Write one row as text: "h1 LAB.K 2026-11-22 hubei-2023: must > may (quality: true >
 * false) ..." */
enum { IMPACT_LINE_CHARS = 1024 };
void impact_line(const struct impact_row *r, char out[IMPACT_LINE_CHARS]);
json_t *impact_json(const struct impact_row *r);

#endif
