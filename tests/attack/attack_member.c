/* What a member with valid keys can say and ask, in few messages.  Each attack prints the
 * result, and the scenario checks it.
 *
 * usage: names   NODE_HOME MEMBER_HOME VICTIM COUNT   name logs of VICTIM that nobody signed
 *        leaves  NODE_HOME MEMBER_HOME TEXT COUNT     ask for leaves of a log called TEXT
 *        harvest NODE_HOME MEMBER_HOME SECONDS EVERY_S  ask for records, never show a
 *                receipt, and open a new session every so many seconds
 *        head    NODE_HOME MEMBER_HOME ORIGIN         ask for the head of a log
 *        records NODE_HOME MEMBER_HOME ORIGIN COUNT   ask for the first records of a log */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "attack.h"
#include "crypto/tlog/checkpoint.h"
#include "crypto/tlog/origin.h"
#include "proto/bigend.h"
#include "proto/log.pb-c.h"
#include "proto/pbcheck.h"
#include "proto/text.h"
#include "proto/wire.pb-c.h"

static struct party node, me;
static uint8_t message[128 * 1024];
static char **names;
static size_t name_count;

static void
reopen(struct mate *m)
{
    if (!mate_open(m, &me, &node, 0)) {
        die("a member cannot open a session");
    }
}

/* ---- names of logs ---- */

/* The frontier has a line for each name, with a size and root that nobody signed. */
static bool
tell_names(struct mate *m, const struct frame *f)
{
    Hr__Frontier t;
    if (f->kind != FRAME_FRONTIER) {
        return false;
    }
    hr__frontier__init(&t);
    t.lines = names;
    t.n_lines = name_count;
    t.all = true;
    struct frame answer = {
        .request = f->request, .kind = FRAME_FRONTIER | FRAME_ANSWER, .last = true};
    answer.message = (struct view){message, hr__frontier__pack(&t, message)};
    m->answered += mate_send_frame(m, &answer);
    return true;
}

static int
tell(const char *victim, size_t count)
{
    struct mate m;
    struct frame f;
    int why;
    names = calloc(count + 1, sizeof *names);
    reopen(&m);
    for (size_t i = 0; names != NULL && i < count; i++) {
        char origin[ORIGIN_CHARS_MAX + 1], line[ORIGIN_CHARS_MAX + 80];
        struct origin o = {.log = ORIGIN_PUB, .numbered = true, .number = (uint32_t)i + 1};
        Hr__HeadTell t;
        snprintf(o.network, sizeof o.network, "%s", me.network);
        snprintf(o.institution, sizeof o.institution, "%s", victim);
        origin_write(&o, origin);
        snprintf(line, sizeof line, "%s 7 %.43s=", origin,
                 "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA");
        names[name_count++] = strdup(line);
        hr__head_tell__init(&t);
        t.origin = origin;
        f = (struct frame){.kind = FRAME_HEAD, .last = true};
        f.message = (struct view){message, hr__head_tell__pack(&t, message)};
        (void)mate_send_frame(&m, &f);
    }
    m.serve = tell_names;
    for (int64_t end = now_ms() + 4000; now_ms() < end;) {
        (void)mate_frame(&m, 100, &f, &why);
    }
    printf("names: %zu logs of %s\n", count, victim);
    return 0;
}

/* ---- look-ups ---- */

struct told {
    unsigned answered, refused, records;
    uint32_t reason; /* of the last refusal */
};

static void
take_tell(const struct frame *f, struct told *told)
{
    Hr__LookupTell *t = hr__lookup_tell__unpack(NULL, f->message.count, f->message.bytes);
    if (t == NULL) {
        die("the node sent an answer that cannot be read");
    }
    told->refused += t->refused != 0;
    told->reason = t->refused != 0 ? t->refused : told->reason;
    for (size_t i = 0; i < t->n_answered; i++) {
        Hr__ExchEntry *e =
            hr__exch_entry__unpack(NULL, t->answered[i].len, t->answered[i].data);
        if (e != NULL && e->what_case == HR__EXCH_ENTRY__WHAT_ANSWERED) {
            told->answered++;
            told->records += (unsigned)e->answered->n_leaves;
        } else if (e != NULL && e->what_case == HR__EXCH_ENTRY__WHAT_REFUSED) {
            told->refused++;
            told->reason = e->refused->reason;
        }
        if (e != NULL) {
            hr__exch_entry__free_unpacked(e, NULL);
        }
    }
    hr__lookup_tell__free_unpacked(t, NULL);
}

/* Send one request; false if the session ended. */
static bool
ask(struct mate *m, const char *origin, uint64_t first, size_t leaves, struct told *told)
{
    static uint32_t request;
    struct frame f = {.request = ++request, .kind = FRAME_LOOKUP, .last = true}, answer;
    f.message = (struct view){
        message, ask_leaves(message, MESSAGE_BYTES_MAX, &me, &node, 1, leaves, origin, first)};
    if (!mate_send_frame(m, &f) || !mate_answer(m, f.request, &answer)) {
        return false;
    }
    take_tell(&answer, told);
    return true;
}

static int
ask_text(const char *text, unsigned count)
{
    struct mate m;
    struct told told = {0};
    unsigned closed = 0;
    reopen(&m);
    for (unsigned i = 0; i < count; i++) {
        if (!ask(&m, text, i, 1, &told)) {
            closed++;
            mate_close(&m);
            reopen(&m);
        }
    }
    printf("leaves: %u asked, %u answered, %u refused (reason %u), the session ended %u "
           "times\n",
           count, told.answered, told.refused, told.reason, closed);
    return 0;
}

static int
harvest(int seconds, int every_s)
{
    struct mate m;
    struct told told = {0};
    char origin[ORIGIN_CHARS_MAX + 1];
    int64_t end = now_ms() + 1000 * seconds, opened = now_ms();
    int64_t refused_ms = 0;
    origin_pub(node.network, node.institution, origin);
    reopen(&m);
    while (now_ms() < end) {
        unsigned before = told.answered;
        if (now_ms() - opened > 1000 * every_s || !ask(&m, origin, 0, 8, &told)) {
            mate_close(&m);
            reopen(&m);
            opened = now_ms();
        }
        refused_ms = told.answered > before ? 0 : refused_ms == 0 ? now_ms() : refused_ms;
        sleep_ms(200);
    }
    printf("harvest: %u answered with %u records, %u refused (reason %u), refused for the "
           "last %d ms\n",
           told.answered, told.records, told.refused, told.reason,
           refused_ms == 0 ? 0 : (int)(now_ms() - refused_ms));
    return 0;
}

/* ---- what it reads ---- */

static int
head(const char *origin)
{
    struct mate m;
    struct frame f = {.request = 1, .kind = FRAME_HEAD, .last = true}, answer;
    reopen(&m);
    f.message = (struct view){message, ask_head(message, sizeof message, origin)};
    if (!mate_send_frame(&m, &f) || !mate_answer(&m, 1, &answer)) {
        die("no answer");
    }
    Hr__HeadTell *t = hr__head_tell__unpack(NULL, answer.message.count, answer.message.bytes);
    printf("head: %s\n", t != NULL && t->note.len + t->cosigned.len > 0 ? "told" : "not told");
    return 0;
}

static int
records(const char *origin, uint32_t count)
{
    struct mate m;
    struct frame f = {.request = 1, .kind = FRAME_RANGE, .last = true}, answer;
    uint32_t got = 0;
    reopen(&m);
    f.message =
        (struct view){message, ask_range(message, sizeof message, origin, 3, 0, 0, count)};
    if (!mate_send_frame(&m, &f) || !mate_answer(&m, 1, &answer)) {
        die("no answer");
    }
    uint32_t status = range_status(&answer, &got);
    printf("records: status %u:", status);
    const uint8_t *at = answer.raw.bytes;
    for (uint32_t i = 0; i < got; i++) {
        uint32_t bytes = get_be32(at);
        printf(" %s", bytes > 0 ? "given" : "none");
        at += 4 + bytes;
    }
    printf("\n");
    return 0;
}

int
attack_member(int argc, char **argv)
{
    if (argc < 4) {
        die("usage: %s NODE_HOME MEMBER_HOME ...", argv[0]);
    }
    party_read(argv[1], &node);
    party_read(argv[2], &me);
    int number = argc > 4 ? atoi(argv[4]) : 0;
    switch (argv[0][0]) {
    case 'n':
        return tell(argv[3], (size_t)number);
    case 'l':
        return ask_text(argv[3], (unsigned)number);
    case 'r':
        return records(argv[3], (uint32_t)number);
    default:
        return strcmp(argv[0], "head") == 0 ? head(argv[3]) : harvest(atoi(argv[3]), number);
    }
}
