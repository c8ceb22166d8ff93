
#include "crypto/tlog/origin.h"
#include "node/exchange/bundle/file.h"
#include "node/exchange/bundle/mail_rows.h"
#include "node/exchange/bundle/statement.h"
#include "proto/base.h"
#include "proto/bigend.h"
#include "store/cursor.h"

/* ---- letters that wait ---- */

static struct view
letter_name(const struct mail_name *at, row_name out)
{
    struct view name = name_of(LETTER, at->to, true, out);
    size_t n = at->to[0] == '\0' ? 1 : name.count;
    if (at->number != 0) {
        size_t from = strlen(at->from) + 1;
        memcpy(out + n, at->from, from);
        put_be64(out + n + from, at->number);
        n += from + 8;
    }
    return (struct view){out, n};
}

/* Read the name of a row.  False: it is of another kind. */
static bool
read_letter_name(struct view v, struct mail_name *out)
{
    if (v.count < 1 + 2 + 8 || v.bytes[0] != LETTER) {
        return false;
    }
    const char *to = (const char *)v.bytes + 1;
    size_t n = strnlen(to, v.count - 1 - 8);
    const char *from = to + n + 1;
    size_t left = v.count - 1 - 8 - n;
    if (n > INSTITUTION_CHARS_MAX || left < 2 || left - 2 > ORIGIN_CHARS_MAX ||
        from[left - 2] != '\0') {
        return false;
    }
    memcpy(out->to, to, n + 1);
    memcpy(out->from, from, left - 1);
    out->number = get_be64(v.bytes + v.count - 8);
    return true;
}

/* Who wrote a letter from this exchange log. */
static void
sender_of(const char *from, char out[INSTITUTION_CHARS_MAX + 1])
{
    struct origin o;
    out[0] = '\0';
    if (origin_parse(text_view(from), &o) == STATUS_OK) {
        memcpy(out, o.institution, sizeof o.institution);
    }
}

static bool
is_our_log(const struct mail_place *p, const char *from)
{
    char sender[INSTITUTION_CHARS_MAX + 1];
    sender_of(from, sender);
    return strcmp(sender, p->institution) == 0;
}

/* Count the bytes of letters between others, of one sender or ("") of all. */
static enum status
count_bytes(struct store_txn *txn, const char *network, const char *sender, int64_t more,
            uint64_t *total)
{
    row_name name;
    uint64_t before = 0;
    struct view row = name_of(BYTES, sender, false, name);
    enum status st = store_kv_get_u64(txn, SPACE_MAIL, text_view(network), row, &before);
    TRY(none_is_fine(st));
    *total = more < 0 && before < (uint64_t)-more ? 0 : before + (uint64_t)more;
    return more == 0 ? STATUS_OK
                     : store_kv_put_u64(txn, SPACE_MAIL, text_view(network), row, *total);
}

static enum status
drop_letter(struct store_txn *txn, const struct mail_place *p, const struct mail_name *at)
{
    char sender[INSTITUTION_CHARS_MAX + 1];
    row_name name;
    struct view head, row = letter_name(at, name);
    uint64_t total;
    enum status st = pieces_begin(txn, SPACE_MAIL, text_view(p->network), row, &head);
    if (st == STATUS_OK && head.count < LETTER_HEAD_BYTES) {
        st = STATUS_CORRUPT;
    }
    int64_t bytes = st == STATUS_OK ? get_be32(head.bytes + DATE_BYTES) : 0;
    st = st == STATUS_OK ? pieces_drop(txn, SPACE_MAIL, text_view(p->network), row) : st;
    sender_of(at->from, sender);
    if (st == STATUS_OK && strcmp(sender, p->institution) != 0) {
        st = count_bytes(txn, p->network, sender, -bytes, &total);
        st = st == STATUS_OK ? count_bytes(txn, p->network, "", -bytes, &total) : st;
    }
    return st;
}

/* Make room for a letter between others. */
static enum status
take_room(struct store_txn *txn, const struct mail_place *p, const struct letter *l,
          int64_t bytes)
{
    uint64_t total, own;
    enum status st = count_bytes(txn, p->network, "", 0, &total);
    st = st == STATUS_OK ? count_bytes(txn, p->network, l->sender, 0, &own) : st;
    if (st == STATUS_OK && (total + (uint64_t)bytes > MAIL_OTHERS_BYTES_MAX ||
                            own + (uint64_t)bytes > MAIL_SENDER_BYTES_MAX)) {
        return STATUS_BUSY;
    }
    st = st == STATUS_OK ? count_bytes(txn, p->network, "", bytes, &total) : st;
    return st == STATUS_OK ? count_bytes(txn, p->network, l->sender, bytes, &own) : st;
}

enum status
mail_keep(struct store_txn *txn, const struct mail_place *p, const struct letter *l)
{
    const struct frame f = {
        .kind = BUNDLE_LETTER, .last = true, .message = l->message, .raw = l->raw};
    struct mail_name at = {.number = l->m->number};
    row_name name;
    size_t count;
    enum status st = STATUS_OK;
    memcpy(at.to, l->m->to, strlen(l->m->to) + 1);
    memcpy(at.from, l->m->from, strlen(l->m->from) + 1);
    if (strcmp(l->sender, p->institution) != 0) {
        bool known;
        st = mail_is_known(txn, p, l->m, &known);
        st = st == STATUS_OK && known ? STATUS_EXISTS : st;
        st = st == STATUS_OK
                 ? take_room(txn, p, l, (int64_t)frame_bytes(&f) - FRAME_LENGTH_BYTES)
                 : st;
    }
    TRY(st);
    uint8_t *bytes = mail_encode(&f, l->m->at_ms, &count);
    st = pieces_put(txn, SPACE_MAIL, text_view(p->network), letter_name(&at, name),
                    (struct view){bytes, count});
    free(bytes);
    return st;
}

enum status
mail_write(struct store_txn *txn, const struct mail_place *p, const struct mail_pen *pen,
           const char *to, struct view sealed)
{
    uint8_t message[LETTER_MESSAGE_BYTES_MAX];
    row_name name;
    size_t count;
    struct letter letter = {.m = NULL};
    Hr__Letter m = HR__LETTER__INIT;
    m.from = (char *)(uintptr_t)pen->exch;
    m.to = (char *)(uintptr_t)to;
    m.at_ms = (uint64_t)p->now_ms;
    enum status st = statement_number(txn, SPACE_MAIL, p->network,
                                      name_of(NUMBER, to, false, name), pen->exch, &m.number);
    st = st == STATUS_OK ? letter_sign(&m, sealed, pen->key, message, &count) : st;
    if (st == STATUS_OK) {
        st = letter_open((struct view){message, count}, sealed, p->network, &letter);
        st = st == STATUS_OK ? mail_keep(txn, p, &letter) : st;
        letter_close(&letter);
    }
    return st;
}

enum status
mail_next(struct store_txn *txn, const char *network, struct mail_name *at)
{
    row_name name, found;
    size_t n;
    enum status st = pieces_next(txn, SPACE_MAIL, text_view(network), letter_name(at, name),
                                 at->number != 0, found, &n);
    return st == STATUS_OK && !read_letter_name((struct view){found, n}, at) ? STATUS_NOT_FOUND
                                                                             : st;
}

enum status
mail_get(struct store_txn *txn, const char *network, const struct mail_name *at,
         uint8_t **bytes, struct frame *out)
{
    row_name name;
    size_t count;
    enum status st =
        pieces_get(txn, SPACE_MAIL, text_view(network), letter_name(at, name), bytes, &count);
    if (st != STATUS_OK) {
        return st;
    }
    if (count < LETTER_HEAD_BYTES ||
        frame_decode((struct view){*bytes + LETTER_HEAD_BYTES, count - LETTER_HEAD_BYTES},
                     out) != STATUS_OK) {
        free(*bytes);
        *bytes = NULL;
        return STATUS_CORRUPT;
    }
    return STATUS_OK;
}

/* When a kept letter was written. */
static enum status
written_at(struct store_txn *txn, const char *network, const struct mail_name *at,
           uint64_t *at_ms)
{
    row_name name;
    struct view head;
    enum status st =
        pieces_begin(txn, SPACE_MAIL, text_view(network), letter_name(at, name), &head);
    *at_ms = st == STATUS_OK && head.count >= 8 ? get_be64(head.bytes) : 0;
    return st;
}

enum status
mail_left(struct store_txn *txn, const struct mail_place *p, const char *to, uint64_t left_ms)
{
    row_name name;
    struct view row = name_of(LEFT, to, false, name);
    enum status st =
        left_ms != 0 ? store_kv_put_u64(txn, SPACE_MAIL, text_view(p->network), row, left_ms)
                     : store_kv_drop(txn, SPACE_MAIL, text_view(p->network), row);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

bool
mail_has_arrived(struct store_txn *txn, const struct mail_place *p, const char *to,
                 uint64_t posted_ms)
{
    struct bundle_state s;
    struct mail_name at = {.number = 0};
    const uint64_t state_ms =
        bundle_state_glance(txn, p->network, to, &s) == STATUS_OK ? s.m->at_ms : 0;
    bundle_state_close(&s);
    strcpy(at.to, to);
    while (mail_next(txn, p->network, &at) == STATUS_OK && strcmp(at.to, to) == 0) {
        uint64_t written_ms = 0;
        if (is_our_log(p, at.from) &&
            (written_at(txn, p->network, &at, &written_ms) != STATUS_OK ||
             written_ms <= state_ms)) {
            return false;
        }
    }
    return state_ms > posted_ms;
}

enum status
mail_waits_since(struct store_txn *txn, const struct mail_place *p, const char *to,
                 uint64_t *at_ms)
{
    struct mail_name at = {.number = 0};
    enum status st;
    *at_ms = 0;
    memcpy(at.to, to, strlen(to) + 1);
    while ((st = mail_next(txn, p->network, &at)) == STATUS_OK && strcmp(at.to, to) == 0) {
        uint64_t written = 0;
        if (is_our_log(p, at.from) &&
            (st = written_at(txn, p->network, &at, &written)) != STATUS_OK) {
            return st;
        }
        /* A letter of tomorrow was written while our clock was wrong.  Nobody takes it yet, and
         * all that was noted since seems older. */
        bool believed = (int64_t)written <= p->now_ms + CHARTER_SKEW_S_MAX * INT64_C(1000);
        *at_ms = believed && written > *at_ms ? written : *at_ms;
    }
    if (st == STATUS_NOT_FOUND || st == STATUS_OK) {
        row_name name;
        uint64_t left_ms = 0;
        st = store_kv_get_u64(txn, SPACE_MAIL, text_view(p->network),
                              name_of(LEFT, to, false, name), &left_ms);
        *at_ms = left_ms != 0 && left_ms < *at_ms ? left_ms : *at_ms;
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* The latest time that another member showed us; 0: none did. */
static enum status
others_clock(struct store_txn *txn, const struct mail_place *p, uint64_t *at_ms)
{
    static const uint8_t row = CLOCK;
    *at_ms = 0;
    enum status st =
        store_kv_get_u64(txn, SPACE_MAIL, text_view(p->network), (struct view){&row, 1}, at_ms);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Is this a letter of ours that nobody would take?  Either its key does not count any more, or
 * it was dated days ahead by a clock that has been set right since. */
static enum status
is_void(struct store_txn *txn, const struct mail_place *p, const struct charter *c,
        const struct frame *f, bool *out)
{
    struct letter l;
    uint64_t others_ms;
    TRY(others_clock(txn, p, &others_ms));
    const int64_t tomorrow_ms = p->now_ms + DAY_MS;
    enum status st = letter_open(f->message, f->raw, p->network, &l);
    const bool ours = st == STATUS_OK && strcmp(l.sender, p->institution) == 0;
    const bool misdated =
        ours && (int64_t)l.m->at_ms > tomorrow_ms && (int64_t)others_ms < tomorrow_ms;
    *out = misdated || (ours && letter_check(&l, c, p->now_ms / 1000) == STATUS_BAD_SIGNATURE);
    letter_close(&l);
    return STATUS_OK; /* a damaged one must not stop the others */
}

/* Take back a letter of ours to this member that is void.  *sealed points into *bytes, which is
 * malloced.  STATUS_NOT_FOUND: there is none. */
static enum status
take_back(struct store_txn *txn, const struct mail_place *p, const struct charter *c,
          const char *to, uint8_t **bytes, struct view *sealed)
{
    struct mail_name at = {.number = 0};
    struct frame f;
    bool found = false;
    enum status st;
    memcpy(at.to, to, strlen(to) + 1);
    while ((st = mail_next(txn, p->network, &at)) == STATUS_OK && strcmp(at.to, to) == 0) {
        if (!is_our_log(p, at.from)) {
            continue;
        }
        if ((st = mail_get(txn, p->network, &at, bytes, &f)) != STATUS_OK) {
            return st;
        }
        st = is_void(txn, p, c, &f, &found);
        if (st == STATUS_OK && found) {
            *sealed = f.raw;
            st = drop_letter(txn, p, &at);
        }
        if (st == STATUS_OK && found) {
            return STATUS_OK;
        }
        free(*bytes);
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_OK ? STATUS_NOT_FOUND : st;
}

enum status
mail_write_again(struct store_txn *txn, const struct mail_place *p, const struct mail_pen *pen,
                 const struct charter *c, const char *to, bool *again)
{
    uint8_t *bytes;
    struct view sealed;
    enum status st;
    *again = false;
    while ((st = take_back(txn, p, c, to, &bytes, &sealed)) == STATUS_OK) {
        st = mail_write(txn, p, pen, to, sealed);
        free(bytes);
        *again = true;
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
mail_waiting_bytes(struct store_txn *txn, const struct mail_place *p, const char *to,
                   uint64_t *bytes)
{
    struct mail_name letter = {.number = 0};
    row_name name;
    struct view begin;
    enum status st;
    *bytes = 0;
    memcpy(letter.to, to, strlen(to) + 1);
    while ((st = mail_next(txn, p->network, &letter)) == STATUS_OK &&
           strcmp(letter.to, to) == 0) {
        st = pieces_begin(txn, SPACE_MAIL, text_view(p->network), letter_name(&letter, name),
                          &begin);
        if (st != STATUS_OK || begin.count < LETTER_HEAD_BYTES) {
            return st == STATUS_OK ? STATUS_CORRUPT : st;
        }
        *bytes += is_our_log(p, letter.from) ? get_be32(begin.bytes + DATE_BYTES) : 0;
    }
    return st == STATUS_OK || st == STATUS_NOT_FOUND ? mail_posted_bytes(txn, p, to, bytes)
                                                     : st;
}

/* Whether the addressee says in its state that it has this letter. */
static bool
is_named(const Hr__State *s, const char *from, uint64_t number)
{
    for (size_t i = 0; i < s->n_mail; i++) {
        const Hr__StateMail *m = s->mail[i];
        if (strcmp(m->from, from) != 0) {
            continue;
        }
        bool named = number <= m->to;
        for (size_t k = 0; k < m->n_also && !named; k++) {
            named = m->also[k] == number;
        }
        return named;
    }
    return false;
}

static enum status
note_clock(struct store_txn *txn, const struct mail_place *p, uint64_t at_ms)
{
    static const uint8_t row = CLOCK;
    uint64_t before;
    enum status st = others_clock(txn, p, &before);
    return st == STATUS_OK && at_ms > before
               ? store_kv_put_u64(txn, SPACE_MAIL, text_view(p->network),
                                  (struct view){&row, 1}, at_ms)
               : st;
}

enum status
mail_acknowledged(struct store_txn *txn, const struct mail_place *p,
                  const struct bundle_state *s)
{
    struct mail_name at = {.number = 0};
    const char *to = s->m->institution;
    enum status st = note_clock(txn, p, s->m->at_ms);
    if (st != STATUS_OK) {
        return st;
    }
    memcpy(at.to, to, strlen(to) + 1);
    while ((st = mail_next(txn, p->network, &at)) == STATUS_OK && strcmp(at.to, to) == 0) {
        if (is_named(s->m, at.from, at.number) &&
            (st = drop_letter(txn, p, &at)) != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* ---- letters that came ---- */

static enum status
get_taken(struct store_txn *txn, const char *network, struct mail_taken *t)
{
    row_name name;
    struct view v;
    enum status st = store_kv_get(txn, SPACE_MAIL, text_view(network),
                                  name_of(TAKEN, t->from, false, name), &v);
    t->at_ms = t->to = t->also_count = 0;
    if (st != STATUS_OK) {
        return st;
    }
    if (v.count < TAKEN_HEAD_BYTES || v.count > TAKEN_HEAD_BYTES + 8 * MAIL_ALSO_MAX) {
        return STATUS_CORRUPT;
    }
    t->at_ms = get_be64(v.bytes);
    t->to = get_be64(v.bytes + 8);
    for (size_t at = TAKEN_HEAD_BYTES; at + 8 <= v.count; at += 8) {
        t->also[t->also_count++] = get_be64(v.bytes + at);
    }
    return STATUS_OK;
}

static enum status
put_taken(struct store_txn *txn, const char *network, const struct mail_taken *t)
{
    row_name name;
    uint8_t value[TAKEN_HEAD_BYTES + 8 * MAIL_ALSO_MAX];
    put_be64(value, t->at_ms);
    put_be64(value + 8, t->to);
    for (size_t i = 0; i < t->also_count; i++) {
        put_be64(value + TAKEN_HEAD_BYTES + 8 * i, t->also[i]);
    }
    return store_kv_put(txn, SPACE_MAIL, text_view(network),
                        name_of(TAKEN, t->from, false, name),
                        (struct view){value, TAKEN_HEAD_BYTES + 8 * t->also_count});
}

static bool
has_taken(const struct mail_taken *t, uint64_t number)
{
    bool has = number <= t->to;
    for (size_t i = 0; i < t->also_count && !has; i++) {
        has = t->also[i] == number;
    }
    return has;
}

/* Count the numbers that follow without a gap. */
static void
close_up(struct mail_taken *t)
{
    size_t gone = 0;
    while (gone < t->also_count && t->also[gone] == t->to + 1) {
        t->to = t->also[gone++];
    }
    t->also_count -= gone;
    memmove(t->also, t->also + gone, t->also_count * sizeof t->also[0]);
}

static void
add_taken(struct mail_taken *t, uint64_t number)
{
    size_t at;
    if (t->also_count == MAIL_ALSO_MAX) {
        /* So many letters came without those in the gap that they never will: their sender
         * gave them up. */
        t->to = t->also[0] - 1;
        close_up(t);
    }
    if (has_taken(t, number)) {
        return;
    }
    for (at = t->also_count; at > 0 && t->also[at - 1] > number; at--) {
        t->also[at] = t->also[at - 1];
    }
    t->also[at] = number;
    t->also_count++;
    close_up(t);
}

static enum status
drop_taken(struct store_txn *txn, const char *network, const char *from)
{
    row_name name;
    return store_kv_drop(txn, SPACE_MAIL, text_view(network),
                         name_of(TAKEN, from, false, name));
}

/* Letters come from a log that had sent none.  A member that begins logs without end makes us
 * forget its own oldest ones, so that old letters of it can come again, and nothing else. */
static enum status
begin_log(struct store_txn *txn, const struct mail_place *p, const char *from)
{
    const size_t member = (size_t)(strrchr(from, '/') - from) + 1; /* network/member/exch/ */
    struct mail_taken t = {.from = ""};
    char oldest[ORIGIN_CHARS_MAX + 1] = "";
    uint64_t oldest_ms = UINT64_MAX;
    size_t count = 0;
    enum status st;
    memcpy(t.from, from, member);
    while ((st = mail_taken_next(txn, p->network, &t)) == STATUS_OK &&
           strncmp(t.from, from, member) == 0) {
        count++;
        if (t.at_ms < oldest_ms) {
            oldest_ms = t.at_ms;
            memcpy(oldest, t.from, sizeof oldest);
        }
    }
    st = st == STATUS_NOT_FOUND ? STATUS_OK : st;
    return st == STATUS_OK && count >= MAIL_LOGS_MAX ? drop_taken(txn, p->network, oldest) : st;
}

enum status
mail_take(struct store_txn *txn, const struct mail_place *p, const char *from, uint64_t number)
{
    struct mail_taken t;
    memcpy(t.from, from, strlen(from) + 1);
    enum status st = get_taken(txn, p->network, &t);
    st = st == STATUS_NOT_FOUND ? begin_log(txn, p, from) : st;
    if (st != STATUS_OK) {
        return st;
    }
    if (has_taken(&t, number)) {
        return STATUS_EXISTS;
    }
    add_taken(&t, number);
    t.at_ms = (uint64_t)p->now_ms;
    return put_taken(txn, p->network, &t);
}

/* Whether the newest state of its addressee names a letter between others. */
static enum status
is_received(struct store_txn *txn, const struct mail_place *p, const Hr__Letter *m,
            bool *received)
{
    struct bundle_state s;
    enum status st = bundle_state_glance(txn, p->network, m->to, &s);
    *received = st == STATUS_OK && is_named(s.m, m->from, m->number);
    bundle_state_close(&s);
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
mail_is_known(struct store_txn *txn, const struct mail_place *p, const Hr__Letter *m,
              bool *known)
{
    enum status st;
    *known = true;
    /* Our own letters are written here: one that comes from outside may be a thief's. */
    if (is_our_log(p, m->from) || (int64_t)m->at_ms < p->now_ms - LETTER_DAYS * DAY_MS) {
        return STATUS_OK;
    }
    if (strcmp(m->to, p->institution) == 0) {
        struct mail_taken t;
        memcpy(t.from, m->from, strlen(m->from) + 1);
        st = get_taken(txn, p->network, &t);
        *known = st == STATUS_OK && has_taken(&t, m->number);
        return st == STATUS_NOT_FOUND ? STATUS_OK : st;
    }
    struct mail_name at = {.number = m->number};
    uint64_t at_ms;
    memcpy(at.to, m->to, strlen(m->to) + 1);
    memcpy(at.from, m->from, strlen(m->from) + 1);
    st = written_at(txn, p->network, &at, &at_ms);
    return st == STATUS_NOT_FOUND ? is_received(txn, p, m, known) : st;
}

enum status
mail_taken_next(struct store_txn *txn, const char *network, struct mail_taken *at)
{
    row_name name;
    struct view found, value;
    TRY(store_kv_next_under(txn, SPACE_MAIL, text_view(network),
                            name_of(TAKEN, at->from, false, name), 1, &found, &value));
    TRY(found.count > 1 + ORIGIN_CHARS_MAX ? STATUS_NOT_FOUND : STATUS_OK);
    memcpy(at->from, found.bytes + 1, found.count - 1);
    at->from[found.count - 1] = '\0';
    return get_taken(txn, network, at);
}

/* ---- age ---- */

static enum status
tidy_letters(struct store_txn *txn, const struct mail_place *p, uint64_t oldest_ms)
{
    struct mail_name at = {.number = 0};
    enum status st;
    while ((st = mail_next(txn, p->network, &at)) == STATUS_OK) {
        uint64_t at_ms;
        st = written_at(txn, p->network, &at, &at_ms);
        st = st == STATUS_OK && at_ms < oldest_ms ? drop_letter(txn, p, &at) : st;
        if (st != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

/* Forget numbers of letters that are too old to be taken (letter_check). */
static enum status
tidy_taken(struct store_txn *txn, const struct mail_place *p, uint64_t oldest_ms)
{
    struct mail_taken t = {.from = ""};
    enum status st;
    while ((st = mail_taken_next(txn, p->network, &t)) == STATUS_OK) {
        if (t.at_ms + DAY_MS < oldest_ms &&
            (st = drop_taken(txn, p->network, t.from)) != STATUS_OK) {
            return st;
        }
    }
    return st == STATUS_NOT_FOUND ? STATUS_OK : st;
}

enum status
mail_tidy(struct store_txn *txn, const struct mail_place *p, uint64_t *oldest_ms)
{
    const uint64_t days_ms = LETTER_DAYS * (uint64_t)DAY_MS;
    uint64_t now_ms;
    enum status st = others_clock(txn, p, &now_ms);
    now_ms = now_ms < (uint64_t)p->now_ms ? now_ms : (uint64_t)p->now_ms;
    *oldest_ms = now_ms < days_ms ? 0 : now_ms - days_ms;
    st = st == STATUS_OK ? tidy_letters(txn, p, *oldest_ms) : st;
    st = st == STATUS_OK ? mail_posted_tidy(txn, p, *oldest_ms) : st;
    return st == STATUS_OK ? tidy_taken(txn, p, *oldest_ms) : st;
}
