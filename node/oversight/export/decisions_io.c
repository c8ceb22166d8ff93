/* A report on paper has the answer `paper`.  `duties` has one row for each row of `offers`. */
#include "node/oversight/export/decisions_io.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "node/core/home/temporary_io.h"
#include "node/oversight/audit/sorter_io.h"
#include "node/oversight/audit/trail/trail.h"
#include "proto/bigend.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"

enum { FACTS_IN_MEMORY = 512 * 1024, TEXTS_MAX = 4096, REASONS_CHARS = 400 };
enum { ROLE_DECIDED = 1, ROLE_OUTCOME };
enum { RECOGNIZED = 1, UNDONE = 3 }; /* flags of outcomes */
enum { FREE = 1, UNJUDGED = 2 };     /* flags of decisions */
enum { ACCEPTED, AGAINST, UNKNOWN }; /* `item` of a last outcome; before that: has a note */

struct decisions_of {
    char origin[ORIGIN_CHARS_MAX + 1];
    int32_t must;
};

struct decisions {
    struct decisions_of *logs;
    size_t log_count, log_room;
    FILE *spool; /* the rows: "log index month duties row", and on the next line the offer */
    gzFile rows; /* into and out of it */
    struct sorter *all;  /* decisions and outcomes, by the hash of the decision */
    struct sorter *last; /* last outcomes, in the order of the rows */
    struct trail_fact next;
    struct reasons known;
    /* The reasons that stand in outcomes: there are few different ones.  Of a log that makes up
     * thousands, the rest is written as "?". */
    size_t reason_count;
    char *reasons[TEXTS_MAX];
};

/* Open the spool for writing ("wb1e") or reading. */
static enum status
open_rows(struct decisions *d, const char *mode)
{
    int fd = dup(fileno(d->spool));
    d->rows = fd < 0 || lseek(fd, 0, SEEK_SET) != 0 ? NULL : gzdopen(fd, mode);
    if (d->rows == NULL && fd >= 0) {
        (void)close(fd);
    }
    return d->rows == NULL ? temporary_failure() : STATUS_OK;
}

enum status
decisions_open(const struct policy_set *policy, struct decisions **out)
{
    struct decisions *d = xcalloc(1, sizeof *d);
    *out = d;
    d->all = sorter_open(FACTS_IN_MEMORY, NULL);
    d->last = sorter_open(FACTS_IN_MEMORY, NULL);
    reasons_list(policy, &d->known);
    d->spool = temporary_file();
    return d->spool == NULL ? temporary_failure() : open_rows(d, "wb1");
}

void
decisions_close(struct decisions *d)
{
    if (d == NULL) {
        return;
    }
    if (d->rows != NULL) {
        (void)gzclose(d->rows);
    }
    if (d->spool != NULL) {
        (void)fclose(d->spool);
    }
    for (size_t i = 0; i < d->reason_count; i++) {
        free(d->reasons[i]);
    }
    sorter_close(d->all);
    sorter_close(d->last);
    free(d->logs);
    free(d);
}

void
decisions_log(struct decisions *d, const char *origin, int32_t must)
{
    list_grow(&d->logs, &d->log_room, d->log_count + 1, sizeof *d->logs);
    struct decisions_of *log = &d->logs[d->log_count++];
    log->must = must;
    snprintf(log->origin, sizeof log->origin, "%s", origin);
}

/* ---- taking ---------------------------------------------------------------------------------
 */

static enum status
keep(struct decisions *d, const struct rows_place *at, int role, const uint8_t *decided,
     struct trail_fact *f)
{
    struct view log = text_view(at->log);
    struct hash who;
    /* Decisions and outcomes of one hospital belong together, whatever log they stand in. */
    log.count = (size_t)(strstr(at->log, "/exch/") - at->log);
    sha256(log.bytes, log.count, &who);
    memcpy(&f->who, who.bytes, sizeof f->who);
    memcpy(f->key, decided, sizeof f->key);
    f->topic = TRAIL_DECISION;
    f->role = (uint8_t)role;
    f->log = (uint32_t)(d->log_count - 1);
    f->entry = at->index;
    f->at_ms = at->at_ms;
    return sorter_add(d->all, f);
}

enum status
decisions_row(struct decisions *d, const struct rows_place *at, const Hr__Decided *decided,
              const char *row, const char *offer)
{
    struct trail_fact f;
    struct reasons_accepted accepted;
    const enum status st = reasons_judge(&d->known, decided, &accepted);
    if (st == STATUS_NO_MEMORY) {
        return st;
    }
    memset(&f, 0, sizeof f);
    f.flags = st != STATUS_OK || accepted.unjudged ? UNJUDGED : accepted.free ? FREE : 0;
    f.codes = accepted.plain;
    f.noted = accepted.noted;
    errno = 0;
    if (gzprintf(d->rows, "%zu %" PRIu64 " %" PRId32 " %u ", d->log_count - 1, at->index,
                 trail_month_of(at->at_ms), accepted.duties) <= 0 ||
        gzputs(d->rows, row) < 0 || gzputc(d->rows, '\n') != '\n' ||
        gzputs(d->rows, offer) < 0 || gzputc(d->rows, '\n') != '\n') {
        return temporary_failure();
    }
    return keep(d, at, ROLE_DECIDED, at->leaf.bytes, &f);
}

/* The number of these reasons, from 1; 0: there is none for them. */
static uint32_t
number_of(struct decisions *d, const Hr__Outcome *o)
{
    char text[REASONS_CHARS] = "";
    size_t size = 0, i = 0;
    for (size_t k = 0; k < o->n_codes && size + 2 < sizeof text; k++) {
        size += k == 0 ? 0 : (size_t)snprintf(text + size, sizeof text - size, " ");
        size += text_show(text_view(o->codes[k]), text + size, sizeof text - size);
    }
    while (i < d->reason_count && strcmp(d->reasons[i], text) != 0) {
        i++;
    }
    if (i == d->reason_count && i < TEXTS_MAX) {
        d->reasons[d->reason_count++] = xstrdup(text);
    }
    return i < d->reason_count ? (uint32_t)i + 1 : 0;
}

enum status
decisions_outcome(struct decisions *d, const struct rows_place *at, const Hr__Outcome *o)
{
    struct trail_fact f;
    memset(&f, 0, sizeof f);
    if (o->decided.len != HASH_BYTES || o->what < 1 || o->what > 2) {
        return STATUS_OK;
    }
    f.flags = (uint8_t)o->what;
    f.codes = number_of(d, o);
    f.noted = reasons_given(&d->known, o);
    f.item = o->note.len > 0;
    f.part = reasons_excused(o);
    f.person = reasons_fulfilled(o);
    return keep(d, at, ROLE_OUTCOME, o->decided.data, &f);
}

enum status
decisions_undone(struct decisions *d, const struct rows_place *at, const Hr__Undone *u)
{
    struct trail_fact f;
    memset(&f, 0, sizeof f);
    f.flags = UNDONE;
    return u->decided.len != HASH_BYTES ? STATUS_OK
                                        : keep(d, at, ROLE_OUTCOME, u->decided.data, &f);
}

/* ---- giving ---- */

/* The key of a last outcome: the place of its decision. */
static void
place_key(uint64_t log, uint64_t entry, uint8_t key[16])
{
    put_be64(key, log);
    put_be64(key + 8, entry);
}

static enum status
keep_last(struct decisions *d, const struct trail_fact *decided, struct trail_fact *last)
{
    if (last->topic == 0) {
        return STATUS_OK;
    }
    const uint32_t accepted = last->item ? decided->noted : decided->codes;
    const bool is_excused = last->part != 0;
    if (is_excused || decided->flags == FREE || (last->noted & accepted) != 0) {
        last->item = ACCEPTED;
    } else {
        last->item = decided->flags == UNJUDGED ? UNKNOWN : AGAINST;
    }
    place_key(decided->log, decided->entry, last->key);
    return sorter_add(d->last, last);
}

/* Find the last outcome of each decision. */
static enum status
join(struct decisions *d)
{
    struct trail_fact f, decided = {0}, last = {0};
    enum status st;
    while ((st = sorter_next(d->all, &f)) == STATUS_OK) {
        bool same = decided.topic != 0 && memcmp(decided.key, f.key, sizeof f.key) == 0;
        if (f.role == ROLE_DECIDED && !same) { /* else it was logged twice: the first counts */
            st = keep_last(d, &decided, &last);
            decided = f;
            last.topic = 0;
        } else if (f.role == ROLE_OUTCOME && same && f.who == decided.who &&
                   f.at_ms < trail_due_ms(trail_month_of(decided.at_ms))) {
            last = f;
            last.topic = f.flags == UNDONE ? 0 : f.topic;
        }
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? keep_last(d, &decided, &last) : st;
}

/* Add the last outcome of the decision at this place to its row, and set the last cell of its
 * offer and the duties that it fulfils. */
static enum status
put_outcome(struct decisions *d, uint64_t log, uint64_t entry, struct page *row,
            const char **accepted, unsigned *fulfilled)
{
    static const char *const words[] = {"yes", "no", "unknown"};
    uint8_t key[16];
    enum status st = STATUS_OK;
    place_key(log, entry, key);
    if (d->next.topic == 0) {
        st = sorter_next(d->last, &d->next);
        d->next.topic = st == STATUS_OK ? d->next.topic : 0;
    }
    if (st == STATUS_NOT_FOUND ||
        (st == STATUS_OK && memcmp(d->next.key, key, sizeof key) != 0)) {
        page_put(row, ",,,,,");
        return STATUS_OK;
    }
    if (st == STATUS_OK) {
        const struct trail_fact *o = &d->next;
        page_put(row, ",%s,%" PRId64 ",%s,%" PRIu64 ",",
                 o->flags == RECOGNIZED ? "recognized" : "repeated", o->at_ms,
                 d->logs[o->log].origin, o->entry);
        page_put_csv(row, o->codes == 0 ? "?" : d->reasons[o->codes - 1]);
        *accepted = o->flags == RECOGNIZED ? "" : words[o->item];
        *fulfilled = (unsigned)o->person;
        d->next.topic = 0;
    }
    return st;
}

struct giving {
    struct months *decisions, *offers, *duties;
    unsigned required; /* the duties of the decision in `line` */
    char *line, *error;
    struct page row;
};

/* Give a decision, whose row begins at `begin` of the line, and its offer. */
static enum status
give_row(struct decisions *d, struct giving *g, size_t log, uint64_t index, int32_t month,
         int begin)
{
    const char *accepted = "";
    unsigned fulfilled = 0;
    g->row.size = 0;
    page_put(&g->row, "%s", g->line + begin);
    enum status st = put_outcome(d, log, index, &g->row, &accepted, &fulfilled);
    st = st == STATUS_OK ? months_row(g->decisions, month, index, g->row.bytes, g->error) : st;
    st = st == STATUS_OK && gzgets(d->rows, g->line, ROWS_LINE_BYTES_MAX) == NULL
             ? STATUS_CORRUPT
             : st;
    if (st != STATUS_OK || g->line[0] == '\n') {
        return st;
    }
    char duties[ORIGIN_CHARS_MAX + 40];
    snprintf(duties, sizeof duties, "%s,%" PRIu64 ",%d,%d,%d,%d", d->logs[log].origin, index,
             (g->required & DUTY_EXPLAIN) != 0, (g->required & DUTY_SIGN) != 0,
             (fulfilled & DUTY_EXPLAIN) != 0, (fulfilled & DUTY_SIGN) != 0);
    TRY(months_row(g->duties, month, index, duties, g->error));
    g->row.size = 0;
    page_put(&g->row, "%.*s,%s", (int)strcspn(g->line, "\n"), g->line, accepted);
    return months_row(g->offers, month, index, g->row.bytes, g->error);
}

static enum status
end_log(const struct giving *g)
{
    TRY(months_log_end(g->decisions, g->error));
    TRY(months_log_end(g->offers, g->error));
    return months_log_end(g->duties, g->error);
}

/* Give the rows of the spool to the tables. */
static enum status
give_rows(struct decisions *d, struct giving *g, const struct export_files *checked)
{
    const bool has_offers = checked == NULL || checked->has_offers,
               has_duties = checked == NULL || checked->has_duties;
    size_t now = SIZE_MAX;
    enum status st = STATUS_OK;
    while (st == STATUS_OK && gzgets(d->rows, g->line, ROWS_LINE_BYTES_MAX) != NULL) {
        size_t log;
        uint64_t index;
        int32_t month;
        int begin = 0;
        g->line[strcspn(g->line, "\n")] = '\0';
        if (sscanf(g->line, "%zu %" SCNu64 " %" SCNd32 " %u %n", &log, &index, &month,
                   &g->required, &begin) != 4) {
            return STATUS_CORRUPT;
        }
        if (log != now) {
            st = now == SIZE_MAX ? STATUS_OK : end_log(g);
            months_log(g->decisions, d->logs[log].origin, d->logs[log].must);
            months_log(g->offers, d->logs[log].origin,
                       has_offers ? d->logs[log].must : MONTHS_NONE);
            months_log(g->duties, d->logs[log].origin,
                       has_duties ? d->logs[log].must : MONTHS_NONE);
            now = log;
        }
        st = st == STATUS_OK ? give_row(d, g, log, index, month, begin) : st;
    }
    return st == STATUS_OK && now != SIZE_MAX ? end_log(g) : st;
}

enum status
decisions_write(struct decisions *d, struct months *decisions, struct months *offers,
                struct months *duties, const struct export_files *checked,
                char error[FILE_ERROR_CHARS])
{
    struct giving g = {.decisions = decisions,
                       .offers = offers,
                       .duties = duties,
                       .line = xmalloc(ROWS_LINE_BYTES_MAX),
                       .error = error};
    errno = 0;
    int ended = gzclose(d->rows);
    d->rows = NULL;
    enum status st = ended != Z_OK ? temporary_failure() : STATUS_OK;
    st = st == STATUS_OK ? join(d) : st;
    st = st == STATUS_OK ? open_rows(d, "rb") : st;
    st = st == STATUS_OK ? give_rows(d, &g, checked) : st;
    free(g.row.bytes);
    free(g.line);
    return st;
}
