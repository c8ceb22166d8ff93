/* order/rows.h: the values of an answer, each with the facts that bear on its acceptance. Pure.
 */
#ifndef NODE_ORDER_ROWS_H
#define NODE_ORDER_ROWS_H

#include "node/exchange/order/answer.h"
#include "node/exchange/order/choice.h"
#include "node/exchange/order/offer.h"
#include "node/results/rules/assistance.h"

/* Whether a result is available for acceptance.  Only a ROW_OPEN result is. */
enum row_availability { ROW_UNREAD, ROW_OLDER, ROW_OWN, ROW_BARRED, ROW_OPEN };
enum row_outcome { ROW_UNDECIDED, ROW_WAITING, ROW_ACCEPTED, ROW_REPEATED };
/* Whether a later value of the same test has taken a result's place. */
enum row_succession {
    ROW_LATEST,
    ROW_SUPERSEDED, /* The later value counts as a recheck. */
    /* It is an offered value that a later, unreliable value follows, or is that later value. */
    ROW_CONTESTED
};
enum row_age {
    ROW_FRESH,
    ROW_PAST_ADVICE,    /* It is past the limit of the clinical table or of this hospital. */
    ROW_PAST_REGULATION /* It is past the regulation's own time limit. */
};
enum row_source {
    ROW_OF_OTHER,
    ROW_OF_HOSPITAL, /* This hospital issued it. */
    /* It did so, and the patient is an inpatient.  The laboratory telephones a critical value
     * to the ward. */
    ROW_OF_WARD
};

/* One result, with the facts that bear on its acceptance.  None of its strings is NULL. */
struct order_row {
    /* The message pointers below are never NULL.  They may point to empty messages if the
     * report was not opened or the value was not ordered. */
    const Hr__Answer__Result *result;
    const Hr__Answer__Row *details;
    const Hr__Report *report;
    const Hr__Item *measured;
    const struct lookup_again *verdicts;
    const struct caveat_list *caveats;

    /* The newest report that follows an examination or a pathology result, or NULL. */
    const Hr__Answer__LaterReport *later;
    const struct hr_pack *pack;      /* the rule pack with the strongest verdict, or NULL */
    const struct hr_decision *rules; /* the decision under `pack`, or NULL */
    size_t index;
    const char *item, *asked, *name, *value, *unit, *reference, *impression, *findings;
    const char *specimen, *moment, *status;
    const char *germ; /* the organism that a row of a culture describes */
    const char *issuer, *issuer_name, *telephone, *report_id, *origin, *examined_at;
    char day[CHARTER_DATE_CHARS]; /* This holds `examined_at` of an unopened report. */
    const char *decision;
    /* The ID of the decision under which the outcome is recorded, which may be an earlier
     * one. */
    const char *recorded_as;
    long long leaf;
    int64_t at_ms; /* 0 if the time of the examination is unknown */
    enum row_availability availability;
    enum row_succession succession;
    enum row_age age;
    enum row_source source;
    enum value_side side;
    enum hr_verdict verdict;
    const struct hr_item *catalog_item; /* NULL if the result has none */
    unsigned causes;                    /* a set of enum cause */
    /* The offer for this value by itself; OFFER_NOTHING unless it is offered or stale in a
     * line. */
    enum offer offer;
    /* If only CAUSES_OF_CHANGE keep the value from being preselected, the untranslated words
     * that say so; otherwise NULL. */
    const char *advice;
    /* If several reports are of this one's specimen (specimens.h), a number that they share,
     * and this one's place in the order of reporting, from 1.  Otherwise both are 0. */
    size_t specimen_group, reading;
    bool perhaps_of_specimen; /* The reports do not tell for certain that it is of that one. */
    enum row_outcome outcome;
    struct repeat_reason reason;
    bool opened, laboratory, in_words, abnormal, critical, alarm, corrected, void_value;
    bool family_abnormal, in_doubt, brought;
    bool unclear; /* The value is critical only because it is not plainly negative. */
    bool known;   /* The physician knows of its danger (known.h). */
    /* The issuer did not deliver the report, and it has no critical caveat. */
    bool silent;
    bool unlisted; /* The item is not on the list of the rules. */
    bool partial;  /* The result is only a part of the ordered examination. */
    bool assisted; /* The result was accepted with the help of a department. */
    /* What the rules require of a physician who repeats the test. */
    bool needs_reason, needs_signature, needs_explanation;
    bool decided_alone; /* The outcome was recorded on the result's own page. */
    bool carried;       /* The outcome was recorded on an earlier page (carry.h). */
};

/* Return what a banner or the medical record calls a critical value. */
static inline const char *
row_alarm_label(const struct order_row *row)
{
    return row->unclear ? _("Not plainly negative") : _("Critical value");
}

static inline bool
row_is_too_old(const struct order_row *row)
{
    return row->age != ROW_FRESH;
}

static inline bool
row_is_acceptable(const struct order_row *row)
{
    return row->availability == ROW_OPEN && !row->details->remeasured &&
           !row->result->monitoring;
}

struct order_rows {
    struct order_row *at;
    size_t count;
};

#define ROWS_EACH(row, rows)                                                                   \
    for (const struct order_row *row = (rows).at;                                              \
         row != NULL && row < (rows).at + (rows).count; row++)

struct order_values {
    /* `source` and this copy of the choices keep the rows' strings alive. */
    struct order_answer *source;
    struct order_choices choices;
    const Hr__Answer__Lookup *lookup;
    const struct caveat_list *caveats;
    char at[CHARTER_TIME_CHARS];
    const char *reported_name; /* the name in the reports, if the question had none */
    struct order_rows results;
    /* Current values that nobody ordered: critical ones, and abnormal ones of offered reports.
     */
    struct order_rows critical, abnormal;
    /* Critical values outside `results` that were not measured again (Lookup.unresolved). */
    struct order_rows unresolved;
    /* Non-laboratory examinations as their summaries list them, the newest first. */
    struct order_rows examinations;
    const struct order_row **alarms; /* the values that get a banner (alarms.h) */
    size_t alarm_count;
};

/* Build the rows of an answer.  `choices` may be NULL.  `out` needs
 * order_values_free even after a failure. */
MUST_USE enum status order_values_read(struct order_answer *answer,
                                       const struct order_choices *choices,
                                       struct order_values *out);
void order_values_free(struct order_values *values);

/* Return whether `at_ms` is unknown (0), or at most `days` days before the look-up. */
bool order_is_within(const struct order_values *values, int64_t at_ms, int days);

/* Return the i-th critical value that gets an alarm banner, or NULL past the last. */
const struct order_row *order_alarm_at(const struct order_values *values, size_t index);

struct repeat_reason repeat_reason_read(const json_t *fields);

static inline bool
rows_same_report(const struct order_row *one, const struct order_row *other)
{
    return one->leaf == other->leaf && strcmp(one->origin, other->origin) == 0 &&
           strcmp(one->report_id, other->report_id) == 0;
}

bool rows_same_value(const struct order_row *a, const struct order_row *b);
/* An examination of several body parts has a row for each, and all have the report's text. */
bool rows_same_text(const struct order_row *a, const struct order_row *b);
/* A draw is one report, or the reports that one hospital collected at the same moment. */
bool rows_same_draw(const struct order_row *a, const struct order_row *b);
/* Return whether `other` follows `row`, or is an earlier reading of its study or specimen. */
bool row_belongs_with(const struct order_row *other, const struct order_row *row);
/* Return whether both rows describe one organism of one culture. */
bool rows_same_germ(const struct order_row *a, const struct order_row *b);

/* Return the enum cause bit that a caveat adds to its result, or CAUSE_NONE. */
unsigned row_cause_of(const struct caveat *caveat);
/* Return whether a cause other than the rules' verdict prevents accepting `row` with one
 * click. */
bool row_is_warned(const struct order_row *row);
/* Return the caveat that all restricted reports share, if it is the first caveat of `row`; else
 * NULL. */
const struct caveat *row_restriction(const struct order_row *row);
/* Return whether a caveat still concerns the physician when its value is only history. */
bool row_caveat_outlasts(const struct caveat *caveat);
/* Return the regulation's verdict in words, or "" if there is none or it would contradict a
 * warning.  This hospital's own results get "of this hospital" instead. */
const char *row_verdict_words(const struct order_row *row);
/* List the duties that all rules together attach to an acceptance or a repeat, and count them.
 */
enum { ROW_DUTIES_MAX = LOOKUP_PACKS_MAX * HR_DUTIES_MAX };
size_t row_duties(const struct order_row *row, bool if_recognized,
                  const struct hr_duty *out[ROW_DUTIES_MAX]);
/* Return whether the name of any duty from row_duties begins with `name`. */
bool row_has_duty(const struct order_row *row, bool if_recognized, const char *name);
/* Return the first result of assistance_of, over the row's decisions, that is not
 * ASSISTANCE_NONE, if there is one. */
enum assistance row_assistance(const struct order_row *row, bool wanted);
/* Walk through the facts that belong beside a value and that no caveat quotes, such as the
 * moment in a series.  Begin with *at = 0.  *label ends in a colon.  Return false after the
 * last one. */
bool row_fact(const struct order_row *row, size_t *at, const char **label, const char **text);

#endif
