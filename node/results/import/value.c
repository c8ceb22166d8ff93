/* OBX-5 -> the value for people (INTERFACES 1.5): read by its type if it fits that, else kept
 * as it was sent.  No value is dropped without a warning. */
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "node/core/vocabulary/own_lines.h"
#include "node/results/import/hl7.h"
#include "node/results/import/markup.h"
#include "node/results/import/quantity.h"
#include "proto/civil.h"
#include "proto/text.h"

/* ---- numbers with signs ---- */

/* Signs before a number, as they are sent and stored. */
static const struct {
    const char *sent, *kept;
} comparators[] = {{"<=", "<="}, {">=", ">="}, {"<>", "<>"}, {"<", "<"},
                   {">", ">"},   {"≤", "≤"},   {"≥", "≥"},   {"≦", "≤"},
                   {"≧", "≥"},   {"〈", "<"},  {"〉", ">"},  {"=", ""}};

/* Bytes of the comparator at the beginning; *kept is how it is written here. */
static size_t
comparator(struct view v, const char **kept)
{
    for (size_t i = 0; i < sizeof comparators / sizeof *comparators; i++) {
        if (text_begins(v, comparators[i].sent)) {
            *kept = comparators[i].kept;
            return strlen(comparators[i].sent);
        }
    }
    *kept = "";
    return 0;
}

/* [comparator] number, as ">= 4.0". */
static bool
is_measure(struct view v)
{
    const char *kept;
    size_t n = comparator(v, &kept);
    return text_is_decimal(text_trim(view_from(v, n)));
}

/* A number written wide (＞１８０) is a number; other text stays as it was sent. */
static char *
narrow_number(struct message *m, char *text)
{
    struct view v = text_view(text);
    if (v.count == 0 || text_is_decimal(v)) {
        return text;
    }
    size_t n = text_narrow(v, m->scratch); /* not longer than a leaf of the message */
    struct view narrow = text_trim((struct view){m->scratch, n});
    const char *kept;
    if (n == v.count || !is_measure(narrow)) {
        return text;
    }
    size_t sign = comparator(narrow, &kept);
    struct view number = text_trim(view_from(narrow, sign));
    return report_join(m->run->arena, report_text(m->run->arena, text_view(kept)), "",
                       report_text(m->run->arena, number));
}

/* ---- types with components ---- */

static char *
coded(struct message *m, struct view rep)
{
    static const uint32_t places[] = {2, 5, 9, 1, 4};
    struct view code = text_trim(hl7_component(&m->d, rep, 1));
    struct view system = text_trim(hl7_component(&m->d, rep, 3));
    if (system.count == 0 && memchr(code.bytes, '.', code.count) != NULL && is_measure(code)) {
        return message_text(m, rep); /* 4.3^mmol/L: no code, but number and unit */
    }
    for (size_t i = 0; i < sizeof places / sizeof places[0]; i++) {
        struct view v = text_trim(hl7_component(&m->d, rep, places[i]));
        if (v.count > 0 && !hl7_is_null(v)) {
            return message_text(m, v);
        }
    }
    return message_text(m, text_view(""));
}

/* comparator ^ number ^ separator ^ number.  Many send it as one text (<0.01, 1:80, 阴性). */
static char *
structured(struct message *m, struct view rep, bool *doubtful)
{
    struct report_arena *a = m->run->arena;
    const char *kept;
    char *parts[4];
    for (uint32_t i = 0; i < 4; i++) {
        parts[i] = narrow_number(m, message_text(m, hl7_component(&m->d, rep, i + 1)));
    }
    size_t n = text_narrow(text_view(parts[0]), m->scratch);
    struct view sign = text_trim((struct view){m->scratch, n});
    bool alone = parts[1][0] == '\0' && parts[2][0] == '\0' && parts[3][0] == '\0';
    if (sign.count > 0 && comparator(sign, &kept) == sign.count) {
        parts[0] = report_text(a, text_view(kept));
        sign.count = 0;
    }
    struct view low = text_view(parts[1]), high = text_view(parts[3]);
    if (text_is(sign, "-") && strcmp(parts[2], "-") == 0 && text_is_decimal(high)) {
        *doubtful = true; /* some say in both places that it is a range */
        parts[0] = report_text(a, text_view(""));
        sign.count = 0;
    }
    if (alone) { /* values like 1:80, 3+ and 2-5 fit this type */
        *doubtful = *doubtful || (strspn(parts[0], "0123456789.:/+-<>= ") < strlen(parts[0]) &&
                                  !quantity_is_ordinary(parts[0]));
        return parts[0];
    }
    /* Two numbers without a sign between them cannot be joined: keep the text as sent. */
    bool odd = (sign.count > 0 && (low.count > 0 || !text_is_decimal(sign))) ||
               (low.count > 0 && !text_is_decimal(low) && !quantity_is_ordinary(parts[1])) ||
               (high.count > 0 && (parts[2][0] == '\0' || !text_is_decimal(high)));
    if (odd) {
        *doubtful = true;
        return message_text(m, rep);
    }
    char *text = report_join(a, parts[0], "", parts[1]);
    return report_join(a, report_join(a, text, "", parts[2]), "", parts[3]);
}

static char *
pair(struct message *m, struct view rep, const char *between)
{
    char *first = message_text(m, hl7_component(&m->d, rep, 1));
    return report_join(m->run->arena, first, between,
                       message_text(m, hl7_component(&m->d, rep, 2)));
}

/* Decode what came as Base64 or in hexadecimal digits; empty: it is neither. */
static struct view
decoded(struct message *m, struct view data, const char *encoding)
{
    size_t count = 0, room = data.count + 1;
    const char *text = (const char *)data.bytes, *ignore = " \r\n\t";
    bool ok =
        strcmp(encoding, "Hex") == 0
            ? sodium_hex2bin(m->scratch, room, text, data.count, ignore, &count, NULL) == 0
            : sodium_base642bin(m->scratch, room, text, data.count, ignore, &count, NULL,
                                sodium_base64_VARIANT_ORIGINAL) == 0 ||
                  sodium_base642bin(m->scratch, room, text, data.count, ignore, &count, NULL,
                                    sodium_base64_VARIANT_ORIGINAL_NO_PADDING) == 0;
    return (struct view){m->scratch, ok ? count : 0};
}

/* The text that these bytes are, whatever their type says; NULL: they are none. */
static char *
text_of_bytes(struct message *m, struct view bytes)
{
    size_t count;
    for (size_t i = 0; i < bytes.count; i++) {
        if (bytes.bytes[i] < ' ' && strchr("\t\n\r", bytes.bytes[i]) == NULL) {
            return NULL;
        }
    }
    if (bytes.count == 0 || text_begins(bytes, "%PDF")) {
        return NULL;
    }
    char *text = charset_read(bytes, &(enum charset){CHARSET_NONE}, &count);
    if (text == NULL) {
        return NULL;
    }
    char *kept = report_text(m->run->arena, text_view(text));
    free(text);
    return markup_to_text(m->run, kept);
}

/* Source ^ type ^ subtype ^ encoding ^ data.  Texts are read, other files only named. */
static char *
attachment(struct message *m, struct view rep)
{
    char type[40], subtype[40], encoding[40];
    struct view data = hl7_component(&m->d, rep, 5);
    text_show(hl7_component(&m->d, rep, 2), type, sizeof type);
    text_show(hl7_component(&m->d, rep, 3), subtype, sizeof subtype);
    text_show(hl7_component(&m->d, rep, 4), encoding, sizeof encoding);
    if (data.count > 0) { /* the data may hold the separator, unescaped */
        data.count = (size_t)(rep.bytes + rep.count - data.bytes);
    }
    if (type[0] == '\0' && subtype[0] == '\0' && data.count == 0) {
        return message_text(m, rep); /* no attachment, whatever its type says */
    }
    bool picture = text_is_any(text_view(type), "Image|IM|AU|audio|video");
    char *text = picture                      ? NULL
                 : strcmp(encoding, "A") == 0 ? message_text(m, data)
                                              : text_of_bytes(m, decoded(m, data, encoding));
    if (text != NULL) {
        return text;
    }
    for (char *c = subtype; *c != '\0'; c++) {
        *c = (char)(*c >= 'a' && *c <= 'z' ? *c - 32 : *c);
    }
    return own_line_with(m->run->arena, OWN_FILE_NOT_SENT, subtype[0] != '\0' ? subtype : type);
}

/* ---- one repetition ---- */

static bool
is_clock(const char *text)
{
    size_t n = strspn(text, "0123456789+-.:");
    return n >= 2 && text[n] == '\0';
}

static bool
is_stars(const char *text)
{
    size_t n = strspn(text, "*.");
    return n >= 2 && text[n] == '\0' && strchr(text, '*') != NULL;
}

static char *
plain(struct message *m, const struct observation *o, struct view rep, bool *doubtful)
{
    char *text = narrow_number(m, message_sentences(m, rep, doubtful));
    if (text_is_any(o->type, "NM")) {
        *doubtful = *doubtful || (text[0] != '\0' && !text_is_decimal(text_view(text)) &&
                                  !quantity_is_ordinary(text));
    } else if (text_is_any(o->type, "TM")) {
        *doubtful = *doubtful || (text[0] != '\0' && !is_clock(text));
    } else if (!(o->type.count == 0 ||
                 text_is_any(o->type, "ST|TX|FT|IS|ID|NA|MA|SI|FN|PN|XPN|XCN|XON|XTN|XAD|AD|TN|"
                                      "CK|CN|CP|MO|CQ"))) {
        *doubtful = true; /* a type that the standard does not know: kept as text */
    }
    *doubtful = *doubtful || is_stars(text);
    return text;
}

static char *
by_type(struct message *m, const struct observation *o, struct view rep, bool *doubtful)
{
    struct civil c;
    if (text_is_any(o->type, "NM")) { /* The commonest type skips the comparisons below. */
        return plain(m, o, rep, doubtful);
    }
    if (text_is_any(o->type, "CE|CWE|CNE|CF")) {
        return coded(m, rep);
    }
    if (text_is_any(o->type, "SN")) {
        return structured(m, rep, doubtful);
    }
    if (text_is_any(o->type, "NR|VR")) {
        return pair(m, rep, "-");
    }
    if (text_is_any(o->type, "DR")) {
        return pair(m, rep, "/");
    }
    if (text_is_any(o->type, "CX|EI|RP")) {
        return message_text(m, hl7_component(&m->d, rep, 1));
    }
    if (text_is_any(o->type, "ED")) {
        return attachment(m, rep);
    }
    if (text_is_any(o->type, "TS|DTM|DT")) {
        rep = text_is_any(o->type, "TS") ? hl7_component(&m->d, rep, 1) : rep;
        char *text = message_text(m, rep);
        *doubtful =
            *doubtful || (text[0] != '\0' && civil_parse(text_view(text), &c) != STATUS_OK);
        return text;
    }
    return plain(m, o, rep, doubtful);
}

/* Does it hold anything but separators and nulls? */
static bool
says_something(const struct message *m, struct view rep)
{
    struct view rest = rep, piece;
    bool started = false;
    while (hl7_next_piece(&rest, m->d.component, &started, &piece)) {
        piece = text_trim(piece);
        if (piece.count > 0 && !hl7_is_null(piece)) {
            return true;
        }
    }
    return false;
}

/* Many senders do not escape the tilde of 4~6mm.  But "2.肝囊肿" begins a numbered line. */
void
join_repetition(struct message *m, struct repetitions *joined, const char *between, char *next)
{
    const size_t digits = strspn(next, "0123456789");
    const bool is_numbered = next[digits] == '.' && (uint8_t)next[digits + 1] > '9';
    const bool is_range = m->d.repetition == '~' && between[0] == '\n' && digits > 0 &&
                          !is_numbered && joined->ends_with_digit;
    report_append(m->run->arena, &joined->text, is_range ? "~" : between, next);
    if (next[0] != '\0') {
        joined->ends_with_digit = text_ends_any(text_view(next), "0|1|2|3|4|5|6|7|8|9") > 0;
    }
}

char *
observation_value(struct message *m, const struct observation *o, const char *between,
                  bool *doubtful)
{
    struct view rest = o->value, rep;
    bool started = false;
    struct repetitions joined = {.text = message_text(m, text_view(""))};
    *doubtful = false;
    if (text_is_any(o->type, "ED")) {
        return attachment(m, rest);
    }
    while (hl7_next_piece(&rest, m->d.repetition, &started, &rep)) {
        char *one = by_type(m, o, rep, doubtful);
        if (one[0] == '\0' && says_something(m, rep)) {
            one = message_text(
                m, rep); /* the value is not where its type has it: keep all as sent */
            *doubtful = true;
        }
        join_repetition(m, &joined, between, one);
    }
    return joined.text;
}

bool
observation_is_number(struct message *m, const struct observation *o)
{
    struct view v = text_trim(hl7_piece(o->value, m->d.repetition, 1));
    return text_is_any(o->type, "NM|SN|NR") || (v.count > 0 && text_is_decimal(v));
}
