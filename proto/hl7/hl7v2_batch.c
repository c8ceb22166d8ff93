/* Cuts files of HL7 v2 into messages before they are decoded.  This is safe, because in
 * every character set of HL7 v2 except UTF-16, which is refused, line ends and control bytes
 * are never part of a character. */
#include <string.h>

#include "proto/hl7/hl7v2.h"
#include "proto/hl7/mllp.h"
#include "proto/text.h"

void
hl7_batch_begin(struct hl7_batch *b, struct view file)
{
    *b = (struct hl7_batch){.rest = file};
}

static struct view
without_bom(struct view v)
{
    while (v.count > 0 && (v.bytes[0] == ' ' || v.bytes[0] == '\t')) {
        v.bytes++;
        v.count--;
    }
    if (v.count >= 3 && memcmp(v.bytes, "\xEF\xBB\xBF", 3) == 0) {
        v.bytes += 3;
        v.count -= 3;
    }
    return v;
}

/* Return whether the line is FHS, BHS, BTS or FTS, followed by | or its end: "FHS: 140" and
 * "BTS(-)" are text. */
static bool
is_envelope(struct view line, char name[4])
{
    static const char *const names[] = {"FHS", "BHS", "BTS", "FTS"};
    line = without_bom(line);
    if (line.count < 3 || (line.count > 3 && line.bytes[3] != '|')) {
        return false;
    }
    for (size_t i = 0; i < 4; i++) {
        if (memcmp(line.bytes, names[i], 3) == 0) {
            memcpy(name, names[i], 4);
            return true;
        }
    }
    return false;
}

bool
hl7_begins(struct view v)
{
    char name[4];
    if (v.count >= 3 && memcmp(v.bytes, "\xEF\xBB\xBF", 3) == 0) {
        v = view_from(v, 3);
    }
    return v.count > 0 && v.bytes[0] >= 'A' && v.bytes[0] <= 'z' &&
           (hl7_is_header(v) || is_envelope(v, name));
}

/* Does the text begin with the end of a line? */
static bool
ends_line(struct view v)
{
    uint8_t c = v.bytes[0];
    return c == '\r' || c == '\n' || c == MLLP_END ||
           (c == MLLP_BEGIN && hl7_begins(view_from(v, 1)));
}

static struct view
next_line(struct view v)
{
    struct view rest = v;
    while (rest.count > 0 && !ends_line(rest)) {
        rest = view_from(rest, 1);
    }
    return (struct view){v.bytes, v.count - rest.count};
}

/* Read an envelope line.  Returns true if it states a wrong count. */
static bool
take_envelope(struct hl7_batch *b, struct view line, const char *name, struct hl7_record *r)
{
    uint32_t found = 0;
    if (strcmp(name, "FHS") == 0) {
        b->batches = 0;
        b->in_batch = 0;
        return false;
    }
    if (strcmp(name, "BHS") == 0) {
        b->batches++;
        b->in_batch = 0;
        return false;
    }
    if (strcmp(name, "BTS") == 0) {
        found = b->in_batch;
        b->in_batch = 0;
    } else {
        found = b->batches;
    }
    line = without_bom(line);
    struct view stated = text_trim(hl7_piece(line, '|', 2));
    if (!text_to_u32(stated, &r->stated) || r->stated == found) {
        return false;
    }
    r->kind = HL7_RECORD_COUNT;
    r->number = b->messages;
    r->found = found;
    r->raw = line;
    memcpy(r->trailer, name, 4);
    return true;
}

/* Read a message: from MSH to the next MSH, envelope line or MLLP byte. */
static void
take_message(struct hl7_batch *b, struct hl7_record *r)
{
    struct view start = without_bom(b->rest);
    struct view v = start;
    struct view line = next_line(v);
    char name[4];
    for (;;) {
        v = view_from(v, line.count);
        bool framed = false;
        while (v.count > 0 && ends_line(v)) {
            framed = framed || v.bytes[0] == MLLP_BEGIN || v.bytes[0] == MLLP_END;
            if (framed) {
                break;
            }
            v = view_from(v, 1);
        }
        line = next_line(v);
        if (v.count == 0 || framed || hl7_is_header(line) || is_envelope(line, name)) {
            break;
        }
    }
    b->messages++;
    b->in_batch++;
    r->kind = HL7_RECORD_MESSAGE;
    r->number = b->messages;
    r->raw = (struct view){start.bytes, (size_t)(v.bytes - start.bytes)};
    b->rest = v;
}

bool
hl7_batch_next(struct hl7_batch *b, struct hl7_record *r)
{
    char name[4];
    *r = (struct hl7_record){.number = b->messages};
    while (b->rest.count > 0) {
        if (ends_line(b->rest) || b->rest.bytes[0] == MLLP_BEGIN) {
            b->rest = view_from(b->rest, 1);
            continue;
        }
        struct view line = next_line(b->rest);
        if (hl7_is_header(line)) {
            take_message(b, r);
            return true;
        }
        if (is_envelope(line, name)) {
            b->rest = view_from(b->rest, line.count);
            if (take_envelope(b, line, name, r)) {
                return true;
            }
            continue;
        }
        /* This text belongs to no message: it ends at the next header or envelope line. */
        struct view junk = b->rest;
        size_t solid = 0;
        while (b->rest.count > 0) {
            line = next_line(b->rest);
            if (line.count > 0 && (hl7_is_header(line) || is_envelope(line, name))) {
                break;
            }
            solid += text_trim(without_bom(line)).count;
            b->rest = view_from(b->rest, line.count);
            while (b->rest.count > 0 && ends_line(b->rest)) {
                b->rest = view_from(b->rest, 1);
            }
        }
        if (solid > 0) {
            r->kind = HL7_RECORD_JUNK;
            r->number = b->messages;
            r->raw = (struct view){junk.bytes, junk.count - b->rest.count};
            return true;
        }
    }
    return false;
}

bool
hl7_is_likely(struct view file)
{
    char name[4];
    for (int lines = 0; file.count > 0 && lines < 20;) {
        struct view line = next_line(file);
        struct view v = without_bom(line);
        if (hl7_is_header(v) || is_envelope(v, name)) {
            return true;
        }
        if (v.count > 3 && v.bytes[3] == '|' && v.bytes[0] >= 'A' && v.bytes[0] <= 'Z' &&
            memchr(v.bytes, ',', 3) == NULL) {
            return true;
        }
        lines += line.count > 0;
        file = view_from(file, line.count);
        while (file.count > 0 && ends_line(file)) {
            file = view_from(file, 1);
        }
    }
    return false;
}
