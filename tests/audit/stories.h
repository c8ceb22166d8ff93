/* audit/stories.h: short stories of what a few hospitals logged, and what an auditor makes of
 * them.  A story lists the facts of its entries, which are numbered from 1. */
#ifndef TESTS_AUDIT_STORIES_H
#define TESTS_AUDIT_STORIES_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <inttypes.h>
#include <stdio.h>

#include "crypto/tlog/origin.h"
#include "node/oversight/audit/trail/impl.h"
#include "proto/base.h"
#include "proto/bigend.h"
#include "tests/whole/rows.h"

#define OK(x) assert_int_equal((x), STATUS_OK)

/* A story's times count from 2027-01-15, 16:00 in China. */
#define TODAY_MS INT64_C(1800000000000)
#define MINUTE INT64_C(60000)
#define HOUR (60 * MINUTE)
#define DAY (24 * HOUR)
#define DUE (31 * DAY + 8 * HOUR) /* The 16th of February begins. */
#define YEAR_1970 (-TODAY_MS)

/* Each hospital has a log.  One of them may have a second log, which findings call "h1b". */
enum { H0, H1, H2, H3, H4, H5, H6, H7, H8, SECOND, STORY_LOGS };
enum { STORY_SAID_MAX = 12, STORY_FACTS_MAX = 1100, STORY_CHARS = 600 };

struct story_log {
    int64_t from_ms, to_ms; /* 0: a hundred days before today, or after it */
    bool is_empty, has_hole, has_unread, is_restored;
    /* These members describe the log SECOND. */
    bool exists, has_first_name;
    unsigned of;
};

struct said {
    uint8_t topic, role, flags, item;
    unsigned log, peer;
    uint32_t subject; /* Facts of one topic and subject are compared. */
    uint32_t content; /* the results, the encounter, the dispute or the ordered item */
    uint64_t number;  /* the look-up, the visit, or the size of a publication log */
    int64_t at_ms;
    int64_t since_ms; /* when the witness looked before, or when the patient was examined */
    uint32_t codes, noted;
    bool has_later_results; /* The deciding hospital published results of the patient. */
};

struct story {
    const char *situation;
    struct said said[STORY_SAID_MAX];
    const char *findings; /* "waits" is a reminder for the next month's closing. */
    const char *words;    /* part of the last finding's sentence; NULL: not checked */
    const char *counted;  /* the states of January's cases; NULL: nobody asks for them */
    struct story_log logs[STORY_LOGS];
    unsigned by;           /* 0: verify, replay, reconcile and find */
    bool has_usual_limits; /* Otherwise a single case makes a pattern. */
    bool tolerates_no_skew, is_closing, is_month_closed;
    bool lacks_named_result;
};

static struct audit_of_story {
    const struct story *story;
    const struct said *said, *read_last;
    char origins[STORY_LOGS][ORIGIN_CHARS_MAX + 1];
    uint32_t numbers[STORY_LOGS];
    size_t use_count, case_count, reads;
    char findings[STORY_CHARS], counted[STORY_CHARS], words[TRAIL_WHAT_CHARS];
} told;
static struct trail_fact story_uses[STORY_FACTS_MAX];
static struct trail_case story_cases[STORY_FACTS_MAX];
static struct policy_set *story_policy;

static inline int
stories_set_up(void **state)
{
    (void)state;
    story_policy = policy_set_load_catalog();
    return 0;
}

static inline int
stories_tear_down(void **state)
{
    (void)state;
    policy_set_free(story_policy);
    return 0;
}

/* ---- what the auditor reports ---- */

static inline void
story_append(char text[STORY_CHARS], const char *separator, const char *more)
{
    const size_t used = strlen(text);
    snprintf(text + used, STORY_CHARS - used, "%s%s", used == 0 ? "" : separator, more);
}

static inline void
story_name_place(const char *preposition, const struct trail_place *p)
{
    char name[64] = "publications";
    if (p->log == NULL) {
        return;
    }
    for (unsigned i = 0; i < STORY_LOGS; i++) {
        if (strcmp(told.origins[i], p->log) == 0) {
            const bool is_second = i == SECOND;
            snprintf(name, sizeof name, "h%u%s", is_second ? told.story->logs[i].of : i,
                     is_second ? "b" : "");
        }
    }
    story_append(told.findings, " ", preposition);
    story_append(told.findings, " ", name);
    if (p->has_entry) {
        snprintf(name, sizeof name, "%" PRIu64, p->entry);
        story_append(told.findings, "#", name);
    }
}

static inline void
story_found(void *ctx, const struct trail_finding *f)
{
#define STORY_CODE(code, name, by) [code] = (name),
    static const char *const codes[] = {TRAIL_CODES(STORY_CODE)};
    static const char *const grades[] = {"proof", "doubt", "unknown"};
    char share[ORIGIN_CHARS_MAX + 64];
    (void)ctx;
    memcpy(told.words, f->what, sizeof told.words);
    story_append(told.findings, "; ", codes[f->code]);
    if (f->hospital != NULL) {
        snprintf(share, sizeof share, "%" PRIu64 " of %" PRIu64 " at %s", f->count, f->base,
                 f->hospital + strlen("yx/"));
        story_append(told.findings, " ", share);
        return;
    }

    story_append(told.findings, " ", grades[f->grade]);
    story_name_place("at", &f->at);
    story_name_place("against", &f->other);
    if (f->count > 1) {
        snprintf(share, sizeof share, "%" PRIu64 " times", f->count);
        story_append(told.findings, ", ", share);
    }
    if (f->repeat.undone) {
        story_append(told.findings, ", ", "undone");
    }
}

static inline void
story_carry(void *ctx, const struct trail_fact *f)
{
    (void)ctx;
    if (f->role == ROLE_REMINDER) {
        story_append(told.findings, "; ", "waits");
    }
}

static inline enum status
story_count(void *ctx, const struct trail_case *c)
{
    static const char *const states[] = {"heeded",     "justified",  "improper",
                                         "unrecorded", "unprompted", "ineligible"};
    (void)ctx;
    assert_true(told.case_count < STORY_FACTS_MAX);
    story_cases[told.case_count++] = *c;
    story_append(told.counted, ", ", states[trail_state_of(c)]);
    if (c->reordered) {
        story_append(told.counted, " ", "and done again");
    }
    if (c->inpatient) {
        story_append(told.counted, " ", "on a ward");
    }
    if (c->monitored) {
        story_append(told.counted, " ", "and monitored");
    }
    return STATUS_OK;
}

/* ---- what the auditor has at hand ---- */

static inline enum status
story_ignore(void *ctx, const struct trail_fact *f)
{
    (void)ctx;
    (void)f;
    return STATUS_OK;
}

static inline enum status
story_keep_use(void *ctx, const struct trail_fact *f)
{
    (void)ctx;
    assert_true(told.use_count < STORY_FACTS_MAX);
    story_uses[told.use_count++] = *f;
    return STATUS_OK;
}

/* All results are one patient's.  Decisions are on a result of h1, and h0 repeats it. */
static inline enum status
story_read(void *ctx, const char *origin, uint64_t index, struct view *entry)
{
    static uint8_t bytes[256], token[TOKEN_BYTES];
    static char first[] = "yx/h1/pub", own[] = "yx/h0/pub";
    (void)ctx;
    told.reads++;
    if (strcmp(origin, first) == 0 || strcmp(origin, own) == 0) {
        Hr__Publish publish = HR__PUBLISH__INIT;
        Hr__PubEntry e = HR__PUB_ENTRY__INIT;
        publish.token = (ProtobufCBinaryData){sizeof token, token};
        e.what_case = HR__PUB_ENTRY__WHAT_PUBLISH;
        e.publish = &publish;
        *entry = (struct view){bytes, hr__pub_entry__pack(&e, bytes)};
        return told.story->lacks_named_result ? STATUS_NOT_FOUND : STATUS_OK;
    }

    Hr__Decision__Moment examined = HR__DECISION__MOMENT__INIT;
    Hr__Decision__Result result = HR__DECISION__RESULT__INIT;
    Hr__Decision__Input input = HR__DECISION__INPUT__INIT;
    Hr__Leaf leaf = HR__LEAF__INIT;
    Hr__Decided decided = HR__DECIDED__INIT;
    Hr__Repeated repeated = HR__REPEATED__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    examined.second = TODAY_MS / 1000;
    result.examined_at = &examined;
    input.result = &result;
    decided.input = &input;
    decided.leaf = repeated.leaf = &leaf;
    told.read_last = &told.said[index - 1];
    if (told.read_last->role == ROLE_DECIDED) {
        leaf.origin = first;
        e.what_case = HR__EXCH_ENTRY__WHAT_DECIDED;
        e.decided = &decided;
    } else {
        leaf.origin = own;
        e.what_case = HR__EXCH_ENTRY__WHAT_REPEATED;
        e.repeated = &repeated;
    }
    *entry = (struct view){bytes, hr__exch_entry__pack(&e, bytes)};
    return STATUS_OK;
}

static inline bool
story_is_published(void *ctx, const char *hospital, const uint8_t token[TOKEN_BYTES])
{
    (void)ctx;
    (void)hospital;
    (void)token;
    return told.read_last->has_later_results;
}

static inline bool
story_is_open(void *ctx, int32_t month)
{
    (void)ctx;
    (void)month;
    return !told.story->is_month_closed;
}

static inline void
story_pass_fact(void *ctx, const struct trail_fact *f)
{
    (void)ctx;
    (void)f;
}

static inline void
story_pass_sums(void *ctx, const char *hospital, int32_t month, const struct night_sums *sums)
{
    (void)ctx;
    (void)hospital;
    (void)month;
    (void)sums;
}

static inline void
story_add_entry(struct trail *part, uint64_t index, int64_t at_ms, bool is_restore)
{
    uint8_t bytes[64];
    Hr__Recovered recovered = HR__RECOVERED__INIT;
    Hr__Seen seen = HR__SEEN__INIT;
    Hr__ExchEntry e = HR__EXCH_ENTRY__INIT;
    recovered.at_ms = seen.at_ms = (uint64_t)(TODAY_MS + at_ms);
    if (is_restore) {
        e.what_case = HR__EXCH_ENTRY__WHAT_RECOVERED;
        e.recovered = &recovered;
    } else {
        e.what_case = HR__EXCH_ENTRY__WHAT_SEEN;
        e.seen = &seen;
    }
    const struct view entry = {bytes, hr__exch_entry__pack(&e, bytes)};
    OK(trail_entry(part, index, entry, &(struct hash){{0}}));
}

/* Read a log's first and last entry, which tell how far it goes. */
static inline void
story_add_log(struct trail *t, const struct trail_options *o, unsigned which)
{
    const struct story_log *log = &told.story->logs[which];
    char hospital[16];
    uint32_t name = 2;
    if (which == SECOND) {
        name = log->has_first_name ? 1 : 3;
    }
    snprintf(hospital, sizeof hospital, "h%u", which == SECOND ? log->of : which);
    origin_exch("yx", hospital, name, told.origins[which]);

    struct trail *part;
    struct trail_log_part whole = {.origin = told.origins[which], .vouched = true};
    OK(trail_log(t, whole.origin, &whole.number));
    told.numbers[which] = whole.number;
    OK(trail_part(o, &whole, &part));
    if (!log->is_empty) {
        story_add_entry(part, 0, log->from_ms != 0 ? log->from_ms : -100 * DAY,
                        log->is_restored);
        story_add_entry(part, log->has_hole ? 2 : 1, log->to_ms != 0 ? log->to_ms : 100 * DAY,
                        false);
    }
    if (log->has_unread) {
        OK(trail_entry(part, 2, text_view("\xff"), &(struct hash){{0}}));
    }
    OK(trail_log_end(part));
    trail_take(t, whole.number, part, true);
}

static inline uint64_t
story_who(unsigned hospital)
{
    char code[16];
    snprintf(code, sizeof code, "h%u", hospital);
    return trail_who("yx", text_view(code));
}

/* Lay out a fact as the reader of a log does. */
static inline struct trail_fact
story_fact(const struct said *s, uint64_t entry)
{
    struct trail_fact f = {.topic = s->topic,
                           .role = s->role,
                           .flags = s->flags,
                           .item = s->item,
                           .log = told.numbers[s->log],
                           .who = s->number,
                           .at_ms = TODAY_MS + s->at_ms,
                           .entry = entry,
                           .codes = s->codes,
                           .noted = s->noted};
    put_be32(f.key, s->subject);
    put_be32(f.digest + 4, s->content);

    const bool has_peer =
        s->topic == TRAIL_ASKING || s->topic == TRAIL_DOUBTS || s->topic == TRAIL_ISSUERS;
    if (has_peer && !(s->topic == TRAIL_ASKING && s->role == ROLE_UNREAD)) {
        f.who = story_who(s->peer);
    }
    if (s->topic == TRAIL_ISSUERS) {
        f.part = story_who(s->role == ROLE_LISTED ? s->log : s->peer);
    }
    if (s->topic == TRAIL_DATED) {
        f.who = UINT64_MAX - s->number;
        f.entry = (uint64_t)(TODAY_MS + s->since_ms);
    }
    if (s->topic == TRAIL_DATED && s->content != 0) { /* It is a use, and no head. */
        f.digest[0] = 1;
        put_be64(f.digest + 8, story_who(s->peer));
        f.entry /= 1000;
    }
    return f;
}

static inline struct trail_options
story_options(const struct story *s)
{
    struct trail_options o = {.by = s->by,
                              .limits = trail_limits_default,
                              .now_ms = TODAY_MS + 200 * DAY,
                              .replay = {.policy = story_policy},
                              .found = story_found,
                              .keep = story_ignore,
                              .month = trail_month_of(TODAY_MS),
                              .keep_form = story_keep_use,
                              .counted = s->counted != NULL ? story_count : NULL,
                              .read = story_read,
                              .published = story_is_published};
    struct trail_limits *l = &o.limits;
    if (o.by == 0) {
        o.by = TRAIL_VERIFY | TRAIL_REPLAY | TRAIL_RECONCILE | TRAIL_FIND;
    }
    if (!s->has_usual_limits) {
        l->other = l->own = l->moment = l->late = l->reordered = l->backdated = 0;
        l->altered = l->omitted = l->open = l->silent = 0;
    }
    if (s->tolerates_no_skew) {
        l->skew_ms = 0;
    }
    return o;
}

/* Audit a story whose entries are `said`, and compare the result with what it expects. */
static inline void
story_check(const struct story *row, const struct said *said, size_t count)
{
    static struct trail_fact facts[STORY_FACTS_MAX];
    const struct trail_options o = story_options(row);
    const struct night_closing february = {.due = o.month + 1,
                                           .due_before = o.month,
                                           .is_open = story_is_open,
                                           .fact = story_pass_fact,
                                           .sum = story_pass_sums};
    struct trail *t = trail_open(&o);
    told = (struct audit_of_story){.story = row, .said = said};
    for (unsigned i = 0; i < SECOND; i++) {
        story_add_log(t, &o, i);
    }
    if (row->logs[SECOND].exists) {
        story_add_log(t, &o, SECOND);
    }
    told.findings[0] = '\0'; /* The reader has reported the entries that it cannot read. */
    if (row->is_closing) {
        night_begin(t, &(struct night_options){.closing = &february, .carry = story_carry});
    }

    assert_true(count <= STORY_FACTS_MAX);
    for (size_t i = 0; i < count; i++) {
        facts[i] = story_fact(&said[i], i + 1);
    }
    qsort(facts, count, sizeof *facts, trail_fact_order);
    for (size_t i = 0; i < count; i++) {
        trail_fact(t, &facts[i]);
    }
    OK(trail_end(t));
    qsort(story_uses, told.use_count, sizeof *story_uses, trail_fact_order);
    for (size_t i = 0; i < told.use_count; i++) {
        OK(trail_form_fact(t, &story_uses[i]));
    }
    OK(trail_form_end(t));
    trail_close(t);

    assert_row_text(told.findings, row->findings);
    if (row->words != NULL) {
        assert_row(strstr(told.words, row->words) != NULL, true);
    }
    if (row->counted != NULL && row->counted[0] != '*') {
        assert_row_text(told.counted, row->counted);
    }
}

/* As the member `counted`, this only collects the cases in story_cases. */
#define ANY_STATES "*"

static inline void
story_tell(const struct story *row)
{
    size_t count = 0;
    while (count < STORY_SAID_MAX && row->said[count].topic != 0) {
        count++;
    }
    story_check(row, row->said, count);
}

/* Define a cmocka case that tells each story of a table. */
#define STORIES_CASE(name, stories)                                                            \
    static void name(void **state)                                                             \
    {                                                                                          \
        (void)state;                                                                           \
        FOR_ROWS (stories) {                                                                   \
            story_tell(row);                                                                   \
        }                                                                                      \
    }

/* Other macros list entries with this one. */
#define ENTRY(...) {__VA_ARGS__}
/* These designators begin a struct said, and a member of `logs`. */
#define SAYS(topic_, role_, log_) .topic = (topic_), .role = (role_), .log = (log_)
#define RESTORED(hospital) .exists = true, .of = (hospital), .is_restored = true

#endif
