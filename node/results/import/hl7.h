/* import/hl7.h: what the HL7 files of the normaliser share; see
 * import/run.h.  Pure. */
#ifndef NODE_IMPORT_HL7_H
#define NODE_IMPORT_HL7_H

#include "node/results/import/run.h"

enum { NO_SEGMENT = INT32_MAX }; /* index of a segment that is not there */

/* One OBR with what belongs to it; all members are indexes of segments. */
struct order {
    uint32_t pid, orc, obr, spm; /* NO_SEGMENT = none */
    uint32_t first, last;        /* segments that may belong to it lie in [first, last] */
    bool has_results;
};

struct message {
    struct import_run *run;
    struct hl7_delimiters d;
    enum charset charset;
    struct hl7_segment *segments;
    uint32_t *owner; /* order of each segment, or NO_SEGMENT */
    uint32_t count;
    size_t room;
    struct order *orders;
    uint32_t order_count;
    size_t order_room;
    uint8_t *scratch; /* HL7_UNESCAPE_ROOM of the whole message */
    int32_t offset_min;
    struct view version;
    uint32_t specimens;     /* kinds, of the current order (import/specimen.h) */
    bool specimen_oriented; /* OUL^R21, R22, R23: SPM comes before its orders */
    const char *ignored;    /* why this is no patient's result, or NULL */
};

/* ---- import/hl7.c ---- */

/* The text of a leaf: escapes undone, blanks trimmed, "" (null) empty. */
char *message_text(struct message *m, struct view leaf);
/* The text of a field with sentences: without markup.  If its sender cut it (HL7 v2.7: it ends
 * with the truncation character of MSH-2), it says so, and *cut is set. */
char *message_sentences(struct message *m, struct view leaf, bool *cut);
/* First repetition, component c of field n. */
char *message_value(struct message *m, const struct hl7_segment *s, uint32_t n, uint32_t c);
struct place message_place(const struct hl7_segment *s, uint32_t field);
const struct hl7_segment *segment_at(const struct message *m, uint32_t i); /* or NULL */

/* ---- import/order.c: segments -> orders ---- */
/* False: the message has too many orders. */
MUST_USE bool message_group(struct message *m);

/* ---- import/item.c: OBX ---- */

/* What an OBX says, fields put back where they belong. */
struct observation {
    struct view type, id, sub_id, value, unit, reference, flags, status, time;
    uint32_t flags_field;
    struct view code, system, name;                   /* of OBX-3, first coding */
    struct view other_code, other_name, other_system; /* alternate coding */
    struct view suffix;                               /* &IMP, &GDT of a service code */
};
void read_observation(struct message *m, const struct hl7_segment *obx, struct observation *o);

/* ---- import/texts.c ---- */

/* Add a line to a text. */
void add_text(struct message *m, char **to, char *more);

/* Texts of imaging and pathology go into the report; true when this one did.  `service`: the
 * code of the examination. */
bool take_text(struct message *m, struct draft *d, const struct observation *o,
               struct view service);

/* Is this a row for remarks on the report: 备注? */
bool is_remark(struct message *m, const struct observation *o);

/* Some laboratories send a remark on a number as a further result of the same test.  Returns
 * its text; NULL: this is a result of its own.  Short words such as 阳性 are results. */
char *remark_on(struct message *m, const struct observation *last, const struct observation *o);

/* ---- import/value.c ---- */

/* The value for people, repetitions joined by `between`. */
char *observation_value(struct message *m, const struct observation *o, const char *between,
                        bool *doubtful);
bool observation_is_number(struct message *m, const struct observation *o);

const struct catalog_item *observation_item(struct message *m, const struct hl7_segment *obx,
                                            const struct observation *o, struct view unit);

/* Add an item for an OBX. */
void add_result(struct message *m, struct draft *d, const struct hl7_segment *obx,
                const struct observation *o);

/* ---- import/qualifiers.c ---- */

/* SPM-2: the filler's number of the specimen, else the placer's. */
char *specimen_number(struct message *m, const struct hl7_segment *spm);

/* Set the laboratory that made this result, if it is not the hospital's own. */
void add_performer(struct message *m, Hr__Item *item, const struct hl7_segment *obx);

/* Return the value of the result in `r` that the order names in OBR-26 as test^sub-ID.  Without
 * that field, return the report's only organism.  NULL: there is none. */
char *parent_result(struct message *m, const struct order *o, const Hr__Report *r);

/* Say of the items of an order, from `first` on, what tells them apart and what qualifies them.
 * `service` is the name of what was ordered, and `parent` the report of its parent, or NULL. */
void tell_apart(struct message *m, const struct order *o, Hr__Report *r, size_t first,
                struct view service, const Hr__Report *parent);

/* ---- import/unread_fields.c ---- */

/* Add a remark for each field of an OBX, OBR or SPM that is neither read nor irrelevant. */
void unread_fields(struct message *m, const struct hl7_segment *s, char **note);

/* The same for an order, and for the segments around it that no other part reads. */
void unread_order(struct message *m, struct draft *d, const struct order *o);

/* Does the segment restrict who may see the results: PD1-12, PV2-22, ARV? */
bool unread_restricts(struct message *m, const struct hl7_segment *s);

/* ---- import/pid.c ---- */

/* Add the identifiers, name, sex and birth date of `pid` (NULL: there is none). */
void message_patient(struct message *m, struct draft *d, const struct hl7_segment *pid);

/* Add the identifiers and name of the patient that an MRG segment gives up. */
void message_old_patient(struct message *m, struct draft *d, const struct hl7_segment *mrg);

/* ---- import/patients.c ---- */

/* Hand over whose numbers a message of the patient administration names; *any: it names some.
 */
enum status message_identities(struct message *m, bool *any);

/* ---- import/merge.c ---- */

/* Hand over the merges of patients that a message holds; *any: there were some. */
enum status message_merges(struct message *m, bool *any);

/* Chinese, Japanese or Korean letters: family name first, nothing between. */
bool name_is_chinese(struct view v);

/* ---- import/report.c: orders -> reports ---- */
enum status message_report(struct message *m);

/* The repetitions of a text field that have been joined so far.  Begin with an empty text. */
struct repetitions {
    char *text;
    bool ends_with_digit;
};
void join_repetition(struct message *m, struct repetitions *joined, const char *between,
                     char *next);

/* Read OBX-8 into the flags of an item, and note whether one is critical. */
void add_flags(struct message *m, Hr__Item *item, struct view flags);

#endif
