/* hl7v2.h: reading HL7 v2 messages in their pipe form.
 * Source: INTERFACES.md 1.2, 1.3 and 1.10 (HL7 v2 chapter 2).  No allocation: all
 * answers are views into the message, which must be UTF-8 (proto/encoding/charset.h
 * comes first).  Pure; every byte may be hostile. */
#ifndef PROTO_HL7V2_H
#define PROTO_HL7V2_H

#include "proto/encoding/charset.h"
#include "proto/status.h"
#include "proto/view.h"

struct hl7_delimiters {
    char field, component, repetition, escape, subcomponent, truncation; /* 0 = none */
    bool repaired; /* MSH-2 was damaged; missing delimiters are the usual ones */
};

struct hl7_segment {
    char name[4];     /* upper case */
    struct view text; /* from the name on, without the last line end; may contain line breaks */
    uint32_t number;  /* its number among the segments of this name, from 1 */
    bool continued;   /* contains lines that are not segments themselves */
    bool odd_name;    /* the name was in lower case or had blanks before it */
};

/* Return whether a line begins a message: MSH and two characters that are neither letters
 * nor digits.  Leading blanks, a BOM and lower case are allowed. */
bool hl7_is_header(struct view line);

/* Read the delimiters from a message that begins with MSH.  STATUS_MALFORMED: they cannot be
 * repaired, and *why says what is wrong. */
MUST_USE enum status hl7_read_delimiters(struct view message, struct hl7_delimiters *d,
                                         const char **why);

/* Reads segments one after another.  A line that is not a segment continues the text of the
 * segment before it.  An OBX that follows another segment without a line end becomes a
 * segment of its own (INTERFACES.md 1.10). */
struct hl7_cursor {
    struct view rest;
    const struct hl7_delimiters *d;
    bool ran_in; /* an OBX was cut out of another segment's line */
};
void hl7_begin(struct hl7_cursor *c, struct view message, const struct hl7_delimiters *d);
/* Get the next segment; false at the end.  `number` is left 0: the caller counts. */
bool hl7_next_segment(struct hl7_cursor *c, struct hl7_segment *s);

/* Get field n (from 1) with all its repetitions; empty if it is missing.  MSH-1 is the
 * separator itself, MSH-2 the other delimiters. */
struct view hl7_field(const struct hl7_delimiters *d, const struct hl7_segment *s, uint32_t n);

/* Get the next piece of `*rest` up to `separator` (0: all of it).  Returns false when
 * nothing is left.  Set `*started` to false before the first call: an empty field then has
 * one empty piece. */
bool hl7_next_piece(struct view *rest, char separator, bool *started, struct view *piece);

/* Get piece n (from 1) of `v`; empty if it is missing. */
struct view hl7_piece(struct view v, char separator, uint32_t n);
struct view hl7_component(const struct hl7_delimiters *d, struct view repetition, uint32_t n);

/* Get component c of the first repetition of field n: all that most fields have. */
struct view hl7_value(const struct hl7_delimiters *d, const struct hl7_segment *s, uint32_t n,
                      uint32_t c);

/* Return whether `v` is "" (two quotes), which asks the receiver to delete the value. */
bool hl7_is_null(struct view v);

struct hl7_unescape_notes {
    bool unknown;  /* an unknown escape sequence was kept as it was */
    bool switched; /* a sequence that switches the character set was dropped */
};

/* Replace the escape sequences in a value (a field, component or subcomponent) once:
 * delimiters, \Xhh..\ in the character set `charset` of the message, formatting (\.br\ and
 * its kin become line breaks and blanks), \H\ \N\ dropped, unknown ones kept.  `out` needs
 * HL7_UNESCAPE_ROOM(v) bytes.  Return the length.  The result is UTF-8. */
#define HL7_UNESCAPE_ROOM(v) ((v).count * 3 + 256)
size_t hl7_unescape(const struct hl7_delimiters *d, enum charset charset, struct view v,
                    uint8_t *out, struct hl7_unescape_notes *notes);

/* Escape text for use as a value: the delimiters of `d`, line breaks as \.br\, other control
 * characters as \Xhh\.  `out` needs 5 * v.count bytes.  Return the length. */
size_t hl7_escape(const struct hl7_delimiters *d, struct view v, uint8_t *out);

/* The character set that MSH states, before decoding: from MSH-18, or from a neighbouring
 * field if the name stands there (INTERFACES.md 1.8).  `*name` is the text found, or
 * empty. */
enum charset hl7_stated_charset(struct view raw_message, struct view *name);

/* For a message in GB 18030, before it is decoded.  Fields of fixed width cut characters in
 * half, and the remaining half would be decoded together with the delimiter after it.
 * Overwrite these halves with 0xFF and return how many there were. */
size_t hl7_mark_cuts(uint8_t *message, size_t count);

/* ---- batches ---- */

enum hl7_record_kind {
    HL7_RECORD_MESSAGE, /* raw: one message, from MSH on */
    HL7_RECORD_JUNK,    /* raw: text that belongs to no message */
    HL7_RECORD_COUNT    /* BTS-1 or FTS-1 states another number of messages than was found */
};

struct hl7_record {
    enum hl7_record_kind kind;
    uint32_t number; /* from 1; for other records, that of the last message */
    struct view raw; /* bytes of the file, not decoded */
    char trailer[4]; /* COUNT: BTS or FTS */
    uint32_t stated, found;
};

struct hl7_batch {
    struct view rest;
    uint32_t messages, in_batch, batches;
};

/* Return whether `v` begins with the header of a message or a line around messages (FHS, BHS,
 * BTS, FTS).  A BOM is allowed, blanks are not. */
bool hl7_begins(struct view v);

/* Cut a file into records.  Line ends CR, LF, CRLF in any mix; MLLP bytes (0x1C, and 0x0B where
 * a message begins) end a line and a message; FHS, BHS, BTS and FTS lines belong to no record.
 */
void hl7_batch_begin(struct hl7_batch *b, struct view file);
bool hl7_batch_next(struct hl7_batch *b, struct hl7_record *r);

/* Return whether the file looks like HL7 v2: its first lines are segments. */
bool hl7_is_likely(struct view file);

#endif
