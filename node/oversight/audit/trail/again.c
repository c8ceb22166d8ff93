/* audit/trail/again.c: examinations that were made again, compared with the publications at
 * hand. */
#include <stdio.h>
#include <string.h>

#include "crypto/tlog/origin.h"
#include "crypto/token.h"
#include "node/core/upgrade/entry.h"
#include "node/oversight/audit/trail/impl.h"
#include "proto/bigend.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/words.h"

/* The time of a result may be some days after that of its report, which chose the token. */
enum { MARGIN_MS = 7 * 86400000 };

/* Under what a result was published. */
struct published {
    uint8_t token[TOKEN_BYTES];
    uint32_t epoch;
};

/* Read the entry of an exchange log again. */
static enum status
read_fact(const struct trail *t, const struct trail_fact *f, int kind, struct pb_box *box)
{
    struct view bytes;
    pb_box_init(box);
    enum status st = t->options.read(t->options.ctx, t->rows[f->log].origin, f->entry, &bytes);
    st = st == STATUS_OK ? exch_open(box, bytes) : st;
    const Hr__ExchEntry *e = box->message;
    return st == STATUS_OK && (int)e->what_case != kind ? STATUS_MALFORMED : st;
}

/* STATUS_MALFORMED: no result stands there; else as trail_options.read says. */
static enum status
read_published(const struct trail *t, const Hr__Leaf *leaf, struct published *out)
{
    struct view bytes;
    struct pb_box box;
    ProtobufCBinaryData token = {0, NULL};
    enum status st = t->options.read(t->options.ctx, leaf->origin, leaf->index, &bytes);
    if (st != STATUS_OK) {
        return st;
    }
    st = pub_open(&box, bytes);
    const Hr__PubEntry *e = box.message;
    if (st == STATUS_OK && e->what_case == HR__PUB_ENTRY__WHAT_PUBLISH) {
        token = e->publish->token;
        out->epoch = e->publish->epoch;
    } else if (st == STATUS_OK && e->what_case == HR__PUB_ENTRY__WHAT_CORRECT) {
        token = e->correct->token;
        out->epoch = e->correct->epoch;
    }
    if (token.len == TOKEN_BYTES) {
        memcpy(out->token, token.data, TOKEN_BYTES);
    }
    pb_close(&box);
    return st == STATUS_OK && token.len != TOKEN_BYTES ? STATUS_MALFORMED : st;
}

/* Under what the result was published that a decision is on, and when the patient was examined.
 */
static enum status
read_first(const struct trail *t, const struct trail_fact *decided, struct published *out,
           int64_t *examined_ms)
{
    struct pb_box box;
    enum status st = read_fact(t, decided, HR__EXCH_ENTRY__WHAT_DECIDED, &box);
    if (st == STATUS_OK) {
        const Hr__Decided *d = ((const Hr__ExchEntry *)box.message)->decided;
        bool dated = d->leaf != NULL && d->input != NULL && d->input->result != NULL &&
                     d->input->result->examined_at != NULL;
        st = dated ? read_published(t, d->leaf, out) : STATUS_NOT_FOUND;
        *examined_ms = dated ? d->input->result->examined_at->second * 1000 : 0;
    }
    pb_close(&box);
    return st;
}

static bool
in_one_quarter(int64_t from_ms, int64_t to_ms)
{
    uint16_t first, last;
    return token_day_of_ms(from_ms - MARGIN_MS, &first) == STATUS_OK &&
           token_day_of_ms(to_ms + MARGIN_MS, &last) == STATUS_OK &&
           token_quarter_of_day(first) == token_quarter_of_day(last);
}

static bool
is_of_author(const struct trail_row *log, const Hr__Leaf *leaf)
{
    struct origin o;
    char hospital[2 * ORIGIN_CHARS_MAX];
    if (leaf == NULL || origin_parse(text_view(leaf->origin), &o) != STATUS_OK ||
        o.log != ORIGIN_PUB) {
        return false;
    }
    snprintf(hospital, sizeof hospital, "%s/%s", o.network, o.institution);
    return strcmp(hospital, log->hospital) == 0;
}

/* Whether an examination that was made again, `f`, is a published one of the same patient. */
static void
check_again(struct trail *t, const struct trail_fact *decided, const struct trail_fact *f,
            bool late)
{
    const struct trail_row *log = &t->rows[f->log];
    struct published own, first;
    struct pb_box box;
    int64_t examined_ms;
    struct trail_finding told = {.at_ms = f->at_ms,
                                 .code = TRAIL_REPEAT,
                                 .grade = TRAIL_DOUBT,
                                 .at = {log->origin, true, f->entry}};
    const char *what = NULL;
    if (read_fact(t, f, HR__EXCH_ENTRY__WHAT_REPEATED, &box) != STATUS_OK) {
        return;
    }
    const Hr__Leaf *leaf = ((const Hr__ExchEntry *)box.message)->repeated->leaf;
    bool theirs = is_of_author(log, leaf);
    enum status st = theirs ? read_published(t, leaf, &own) : STATUS_MALFORMED;
    if (st == STATUS_MALFORMED) {
        told.grade = theirs ? TRAIL_DOUBT : TRAIL_PROOF; /* publications may be damaged here */
        what = _("what it names is no result of this hospital");
    } else if (st == STATUS_NOT_FOUND && late) {
        what = _("the hospital has not published the result that it names");
    } else if (st == STATUS_OK && read_first(t, decided, &first, &examined_ms) == STATUS_OK &&
               first.epoch == own.epoch && in_one_quarter(examined_ms, f->at_ms) &&
               memcmp(first.token, own.token, sizeof own.token) != 0) {
        what = _("the result that it names is another patient's");
    }
    if (what != NULL) {
        told.other = theirs ? (struct trail_place){leaf->origin, true, leaf->index}
                            : (struct trail_place){NULL, false, 0};
        snprintf(told.what, sizeof told.what, "%s", what);
        trail_report(t, &told);
    }
    pb_close(&box);
}

/* Whether the hospital published anything of the patient in the quarter of the result. */
static bool
has_again(struct trail *t, const struct trail_fact *decided)
{
    struct published first;
    int64_t examined_ms;
    return t->options.published != NULL &&
           read_first(t, decided, &first, &examined_ms) == STATUS_OK &&
           t->options.published(t->options.ctx, trail_hospital_of(t, decided), first.token);
}

/* The queued fact is a copy of the repeat's, or else of the decision's.  Its key is the place
 * of the decision, and its flags are `is_late`. */
void
trail_queue_again(struct trail *trail, const struct trail_fact *decided,
                  const struct trail_fact *repeated, bool is_late)
{
    if (trail->options.read == NULL || night_defers_repeats(trail, decided)) {
        return;
    }

    struct trail_fact queued = repeated == NULL ? *decided : *repeated;
    queued.topic = TRAIL_AGAIN;
    queued.flags = is_late;
    /* The sorter is fastest where the first seven bytes decide. */
    put_be64(queued.key, (uint64_t)decided->log << 48 | decided->entry << 8);
    put_be64(queued.key + 8, decided->entry);
    THEN(trail->trouble, trail->options.keep_form(trail->options.ctx, &queued));
}

void
trail_take_again(struct trail *trail, const struct trail_fact *queued)
{
    if (queued->role == ROLE_REPEATED) {
        const struct trail_fact decided = {.log = get_be16(queued->key),
                                           .entry = get_be64(queued->key + 8)};
        check_again(trail, &decided, queued, queued->flags != 0);
    } else if (has_again(trail, queued)) {
        struct trail_month *month = trail_month_at(trail, queued, queued->at_ms);
        assert(month != NULL);
        month->omitted++;
        month->remade++;
    }
}
