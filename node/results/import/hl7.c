/* HL7 v2 files: batches, character sets, headers (INTERFACES.md 1.2 to 1.8). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/results/clinical/span.h"
#include "node/results/import/continuation.h"
#include "node/results/import/hl7.h"
#include "node/results/import/issuer.h"
#include "proto/civil.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/text.h"
#include "proto/words.h"

/* How many segments of one name there are so far. */
struct name_count {
    char name[4];
    uint32_t count;
};

/* False: the message has too many segments. */
static bool
collect_segments(struct message *m, struct view text)
{
    struct hl7_cursor c;
    struct hl7_segment s;
    struct name_count seen[64];
    size_t names = 0;
    hl7_begin(&c, text, &m->d);
    while (hl7_next_segment(&c, &s)) {
        if (m->count == HL7_SEGMENTS_MAX) {
            return false;
        }
        list_grow(&m->segments, &m->room, m->count + 1, sizeof *m->segments);
        size_t k = 0;
        while (k < names && memcmp(seen[k].name, s.name, 4) != 0) {
            k++;
        }
        if (k == names && names < sizeof seen / sizeof seen[0]) {
            memcpy(seen[names].name, s.name, 4);
            seen[names++].count = 0;
        }
        s.number = k < names ? ++seen[k].count : 0;
        if (s.odd_name) {
            import_warn(m->run, message_place(&s, 0),
                        _("a lower-case or indented name was repaired"), text_view(""));
        }
        if (s.continued && strcmp(s.name, "OBX") != 0 && strcmp(s.name, "NTE") != 0) {
            import_warn(m->run, message_place(&s, 0),
                        _("is followed by lines that are not segments"), text_view(""));
        }
        m->segments[m->count++] = s;
    }
    if (c.ran_in) {
        import_warn(m->run, (struct place){"OBX", 0, 0},
                    _("a segment ran into the line of another; cut apart"), text_view(""));
    }
    m->owner = xmalloc((m->count + 1) * sizeof *m->owner);
    return true;
}

/* What MSH-9 says: NULL = a message of results; else why it is refused. */
static const char *
check_type(struct message *m, char line[200])
{
    const struct hl7_segment *msh = &m->segments[0];
    struct view code = hl7_value(&m->d, msh, 9, 1), event = hl7_value(&m->d, msh, 9, 2);
    struct view structure = hl7_value(&m->d, msh, 9, 3);
    if (code.count == 0) {
        code = hl7_piece(structure, '_', 1);
        event = hl7_piece(structure, '_', 2);
    }
    if (code.count > 3 && code.bytes[3] == '_') { /* ORU_R01 in one piece */
        event = hl7_piece(code, '_', 2);
        code.count = 3;
    }
    if (code.count == 0) {
        return _("no message type (MSH-9); the header is cut off or damaged");
    }
    bool oru = text_is_nocase(code, "ORU");
    bool is_oul = text_is_nocase(code, "OUL") &&
                  (event.count == 0 || text_is_any(event, "R21|R22|R23|R24"));
    if (oru || is_oul) {
        m->specimen_oriented = is_oul && !text_is_nocase(event, "R24");
        return NULL;
    }
    char shown[40], shown_event[40];
    text_show(code, shown, sizeof shown);
    text_show(event, shown_event, sizeof shown_event);
    snprintf(line, 200,
             _("%s%s%s is not a result message; only ORU and OUL^R21 to R24 are read"), shown,
             shown_event[0] == '\0' ? "" : "^", shown_event);
    return line;
}

/* MSH-11 and MSH-16: training, debugging, calibration and quality control. */
static void
check_processing(struct message *m)
{
    const struct hl7_segment *msh = &m->segments[0];
    struct view id = hl7_value(&m->d, msh, 11, 1), kind = hl7_value(&m->d, msh, 16, 1);
    if (text_is_nocase(id, "T")) {
        m->ignored = _("is a training message (MSH-11 T)");
    } else if (text_is_nocase(id, "D")) {
        m->ignored = _("is a debugging message (MSH-11 D)");
    } else if (text_is_nocase(id, "Q") || text_is(kind, "2")) {
        m->ignored = _("is quality control, not a patient's result");
    } else if (text_is(kind, "1")) {
        m->ignored = _("is a calibration, not a patient's result");
    } else if (id.count == 0) {
        import_warn(m->run, (struct place){"MSH", 1, 11},
                    _("no processing id; taken as production"), text_view(""));
    } else if (!text_is_nocase(id, "P")) {
        import_warn(m->run, (struct place){"MSH", 1, 11},
                    _("an unknown processing id; taken as production"),
                    id.count < 8 ? id : text_view(""));
    }
}

/* The time of reporting (OBR-22) of the first order that has one, in this zone; 0: none. */
static int64_t
reported_s(struct message *m, int32_t offset_min)
{
    struct civil c;
    for (uint32_t i = 0; i < m->count; i++) {
        struct view v = strcmp(m->segments[i].name, "OBR") == 0
                            ? hl7_value(&m->d, &m->segments[i], 22, 1)
                            : text_view("");
        if (v.count > 0) {
            return civil_parse(v, &c) == STATUS_OK && !c.has_offset && c.precision >= CIVIL_HOUR
                       ? civil_unix_ms(&c, offset_min) / 1000
                       : 0;
        }
    }
    return 0;
}

/* The zone of times without one: the sender's in the code map, since the hospital knows its
 * systems; else what MSH-7 states (HL7 v2 chapter 2); else the option.  Engines write MSH-7 in
 * UTC around the local times of a laboratory.  So UTC counts only if the report is then of the
 * hour before the message.  Some leave out that it is UTC: the report then seems to be later
 * than its message by the hours of the zone. */
static void
set_zone(struct message *m)
{
    enum { SOON_S = 3600, SKEW_S = 600 };
    struct civil c;
    struct import_run *r = m->run;
    m->offset_min = r->o->offset_min;
    const char *zone = codemap_field(r->o->map, &r->sender, "MSH-7", text_view(""));
    r->zone_known = zone != NULL && civil_parse_offset(text_view(zone), &m->offset_min);
    struct view sent = hl7_value(&m->d, &m->segments[0], 7, 1);
    if (sent.count == 0) {
        import_warn(r, (struct place){"MSH", 1, 7}, _("the message time is missing"),
                    text_view(""));
        return;
    }
    if (civil_parse(sent, &c) != STATUS_OK) {
        import_warn(r, (struct place){"MSH", 1, 7}, _("is not a valid time"), text_view(""));
        return;
    }
    char stated[sizeof r->foreign_zone];
    if (c.has_offset && c.offset_min != r->o->offset_min && time_relabel(r, &c, stated)) {
        r->zone_known = true;
    }
    int64_t sent_s = c.precision < CIVIL_HOUR ? 0 : civil_unix_ms(&c, m->offset_min) / 1000;
    if (c.has_offset && !r->zone_known && c.offset_min != m->offset_min) {
        int64_t ago_s = sent_s - reported_s(m, c.offset_min);
        bool foreign = c.offset_min != 0 || (ago_s >= -SKEW_S && ago_s <= SOON_S);
        m->offset_min = foreign ? c.offset_min : m->offset_min;
    } else if (!c.has_offset && sent_s != 0) {
        int64_t ago_s = sent_s + (int64_t)m->offset_min * 60 - reported_s(m, m->offset_min);
        sent_s += ago_s >= -SKEW_S && ago_s <= SOON_S ? (int64_t)m->offset_min * 60 : 0;
    }
    r->sent_s = sent_s;
}

/* The first name or identifier in MSH-4 that means a member, or else the first of all. */
static struct view
issuer_name(const struct message *m)
{
    struct view rest = hl7_field(&m->d, &m->segments[0], 4), one, first = text_view("");
    for (bool started = false; hl7_next_piece(&rest, m->d.repetition, &started, &one);) {
        for (uint32_t component = 1; component <= 2; component++) {
            const struct view name = text_trim(hl7_component(&m->d, one, component));
            if (name.count > 0 && issuer_is_member(m->run, name)) {
                return name;
            }
            first = first.count > 0 ? first : name;
        }
    }
    return first;
}

static void
set_sender(struct message *m)
{
    struct import_run *r = m->run;
    struct view app = hl7_value(&m->d, &m->segments[0], 3, 1);
    struct view facility = hl7_value(&m->d, &m->segments[0], 4, 1);
    r->sender = (struct codemap_sender){.names = {app, facility, {app.bytes, 0}}};
    if (r->o->sender != NULL) {
        r->sender.names[2] = text_view(r->o->sender);
    }
    issuer_find(r, import_profile(r), ISSUER_FACILITY,
                issuer_hosts_clinics(r->o) ? issuer_name(m) : facility);
    r->issuer.is_indirect = issuer_is_alias(r->o, facility);
}

static enum status
read_message(struct message *m, struct view text)
{
    struct import_run *r = m->run;
    const char *why = NULL;
    char line[200];
    if (hl7_read_delimiters(text, &m->d, &why) != STATUS_OK) {
        return import_refuse(r, (struct place){"MSH", 1, 2}, why);
    }
    if (m->d.repaired) {
        import_warn(r, (struct place){"MSH", 1, 2},
                    _("damaged delimiters; the default ones are used"), text_view(""));
    }
    if (!collect_segments(m, text)) {
        return import_refuse(r, (struct place){0},
                             _("has more segments than a message may have"));
    }
    if (m->count == 0 || strcmp(m->segments[0].name, "MSH") != 0) {
        return import_refuse(r, (struct place){"MSH", 1, 0}, _("cannot be read"));
    }
    set_sender(m);
    why = check_type(m, line);
    if (why == line) {
        bool merges = false;
        check_processing(m);
        if (m->ignored != NULL) {
            return import_ignore(r, (struct place){"MSH", 1, 11}, m->ignored);
        }
        set_zone(m);
        enum status st = message_merges(m, &merges);
        st = st == STATUS_OK && !merges ? message_identities(m, &merges) : st;
        if (st != STATUS_OK || merges) {
            return st;
        }
    }
    if (why != NULL) { /* `line` names a type that is not read: ignored, not refused */
        struct place at = {"MSH", 1, 9};
        return why == line ? import_ignore(r, at, why) : import_refuse(r, at, why);
    }
    if (hl7_value(&m->d, &m->segments[0], 10, 1).count == 0) {
        import_warn(r, (struct place){"MSH", 1, 10}, _("no control id"), text_view(""));
    }
    m->version = hl7_value(&m->d, &m->segments[0], 12, 1);
    if (m->version.count == 0) {
        import_warn(r, (struct place){"MSH", 1, 12}, _("no version"), text_view(""));
    }
    check_processing(m);
    set_zone(m);
    if (!message_group(m)) {
        return import_refuse(r, (struct place){"OBR", 0, 0},
                             _("has more orders than a message may have"));
    }
    return message_report(m);
}

/* The character set that the code map has for this sender.  Its name is read from the header
 * before anything is decoded. */
static enum charset
preferred_charset(const struct import_options *o, struct view raw)
{
    const struct view line = {raw.bytes, span_before_any(raw, "\r|\n")};
    struct codemap_sender sender = {0};
    if (line.count > 5) {
        char field = (char)line.bytes[3], component = (char)line.bytes[4];
        sender.names[0] = text_trim(hl7_piece(hl7_piece(line, field, 3), component, 1));
        sender.names[1] = text_trim(hl7_piece(hl7_piece(line, field, 4), component, 1));
    }
    if (o->sender != NULL) {
        sender.names[2] = text_view(o->sender);
    }
    const char *name = codemap_field(o->map, &sender, "MSH-18", text_view(""));
    return name == NULL ? CHARSET_NONE : charset_named(text_view(name));
}

enum charset
import_charset(const struct import_options *o, struct view message)
{
    struct view name;
    const struct charset_hints hints = {.stated = hl7_stated_charset(message, &name),
                                        .preferred = preferred_charset(o, message),
                                        .usual = charset_usual(message)};
    const bool plain = text_is_ascii(message); /* This does not show what the sender reads. */
    return plain && hints.stated != CHARSET_NONE ? hints.stated
           : plain                               ? hints.preferred
                                                 : charset_choose(message, &hints);
}

/* Decode a message; `text` has room for four times its bytes: the last quarter is a copy in
 * which cut characters are marked. */
static enum status
decode(struct import_run *r, struct view raw, uint8_t *text, size_t *count,
       enum charset *charset)
{
    struct charset_choice choice;
    struct view stated_name;
    char line[100];
    struct charset_hints hints = {.stated = hl7_stated_charset(raw, &stated_name),
                                  .preferred = preferred_charset(r->o, raw),
                                  .usual = r->usual};
    size_t cut = 0;
    if (charset_choose(raw, &hints) == CHARSET_GB18030) {
        uint8_t *copy = text + 3 * raw.count;
        memcpy(copy, raw.bytes, raw.count);
        cut = hl7_mark_cuts(copy, raw.count);
        raw.bytes = copy;
    }
    enum status st = charset_decode(raw, &hints, text, count, &choice);
    if (st != STATUS_OK) {
        return st;
    }
    *charset = choice.charset;
    if (choice.warning != NULL) {
        import_warn(r, (struct place){"MSH", 1, 18}, choice.warning, text_view(""));
    }
    cut = choice.cut > cut ? choice.cut : cut;
    if (cut > 0) {
        snprintf(line, sizeof line, _("%zu characters were cut in half by the sender"), cut);
        import_warn(r, (struct place){0}, line, text_view(""));
    }
    if (stated_name.count > 0 && hints.stated == CHARSET_NONE &&
        !charset_is_known(stated_name)) {
        import_warn(r, (struct place){"MSH", 1, 18},
                    _("names a character set that is not known here"),
                    stated_name.count < 40 ? stated_name : text_view(""));
    }
    return STATUS_OK;
}

/* Does a segment begin here: PID| ? */
static bool
is_segment_start(struct view v, uint8_t separator)
{
    return v.count > 3 && v.bytes[3] == separator && v.bytes[0] >= 'A' && v.bytes[0] <= 'Z' &&
           v.bytes[1] >= 'A' && v.bytes[1] <= 'Z' && v.bytes[2] >= '0' && v.bytes[2] <= 'Z';
}

/* Messages that were copied out of a log or a database have their line ends written out, as \r
 * or <CR>: put back those before a segment, a line end, or at the end.  Returns the length. */
static size_t
put_back_ends(uint8_t *text, size_t count)
{
    static const char ends[] = "\\r\\n|\\r|\\n|<CR><LF>|<CR>|<LF>|&#13;|&#xD;|&#xd;";
    uint8_t separator = count > 3 ? text[3] : 0;
    size_t to = 0;
    for (size_t at = 0; at < count; to++) {
        struct view v = {text + at, count - at};
        bool may_be = text[at] == '\\' || text[at] == '<' || text[at] == '&';
        size_t n = may_be ? text_begins_any(v, ends) : 0;
        v = view_from(v, n);
        bool is_end = n > 0 && (v.count == 0 || v.bytes[0] == '\r' || v.bytes[0] == '\n' ||
                                is_segment_start(v, separator));
        text[to] = is_end ? '\r' : text[at];
        at += is_end ? n : 1;
    }
    return to;
}

static enum status
take_message(struct import_run *r, struct view raw)
{
    struct message m = {.run = r};
    size_t count = 0;
    if (raw.count > HL7_MESSAGE_BYTES_MAX) {
        return import_refuse(
            r, (struct place){0},
            _("is larger than a message may be (16 MiB); send it without its files"));
    }
    uint8_t *text = xmalloc(raw.count * 4 + 1);
    enum status st = decode(r, raw, text, &count, &m.charset);
    if (st != STATUS_OK) {
        st = import_refuse(r, (struct place){"MSH", 1, 18},
                           _("is in no known character set: not the stated one, not UTF-8, not "
                             "GB 18030"));
        goto cleanup;
    }
    struct view decoded = {text, parts_put_back(text, put_back_ends(text, count))};
    m.scratch = xmalloc(HL7_UNESCAPE_ROOM(decoded));
    st = import_within_memory(r, r->arena, read_message(&m, decoded));
cleanup:
    r->issuer.clinic = NULL;
    free(m.segments);
    free(m.owner);
    free(m.orders);
    free(m.scratch);
    free(text);
    return st;
}

/* Warn that the number in BTS-1 or FTS-1 is wrong.  Every message found is still read. */
static enum status
report_count(struct import_run *r, const struct hl7_record *record)
{
    char line[120];
    snprintf(line, sizeof line, _("states %u %s, %u were found"), (unsigned)record->stated,
             strcmp(record->trailer, "BTS") == 0 ? "messages" : "batches",
             (unsigned)record->found);
    struct problem p =
        import_problem(r, PROBLEM_WARNING, (struct place){record->trailer, 0, 1}, line);
    p.record = 0;
    r->counts->warnings++;
    return r->handler->problem(r->handler->user, &p);
}

/* The beginning of a message that came in parts. */
struct begun {
    uint8_t *bytes; /* NULL: none */
    struct view text;
};

/* Nothing continues what was begun: it waits. */
static enum status
end_part(struct import_run *r, struct begun *b)
{
    struct view raw = r->raw;
    enum status st = STATUS_OK;
    if (b->bytes != NULL) {
        r->raw = b->text;
        st = import_refuse_part(r);
        r->raw = raw;
    }
    free(b->bytes);
    *b = (struct begun){0};
    return st;
}

/* Take a message, or a part of one: it is read once the last part has come. */
static enum status
take_part(struct import_run *r, struct begun *b)
{
    struct view raw = r->raw;
    struct part_names names = parts_names(raw), begun = {0};
    if (b->bytes != NULL) {
        begun = parts_names(b->text);
    }
    bool goes_on = begun.behind.count > 0 && view_equal(begun.behind, names.before);
    enum status st = goes_on ? STATUS_OK : end_part(r, b);
    if (st != STATUS_OK || (!goes_on && names.behind.count == 0)) {
        return st != STATUS_OK ? st
               : names.needs   ? import_refuse_part(r)
                               : take_message(r, raw);
    }
    uint8_t *bytes = xmalloc(b->text.count + raw.count + 1);
    struct view whole = {bytes, raw.count};
    if (goes_on) {
        whole.count = parts_join(b->text, raw, bytes);
    } else {
        memcpy(bytes, raw.bytes, raw.count);
    }
    free(b->bytes);
    *b = (struct begun){bytes, whole};
    if (names.behind.count > 0) {
        return STATUS_OK;
    }
    r->raw = whole;
    st = take_message(r, whole);
    free(bytes);
    *b = (struct begun){0};
    return st;
}

enum status
import_hl7(struct import_run *r, struct view file)
{
    struct begun begun = {0};
    struct hl7_batch batch;
    struct hl7_record record;
    enum status st = STATUS_OK;
    r->usual = charset_usual(file);
    hl7_batch_begin(&batch, file);
    while (st == STATUS_OK && hl7_batch_next(&batch, &record)) {
        r->record = record.number;
        r->raw = record.raw;
        r->warning_count = 0;
        r->warnings_cut = 0;
        r->assumed = (struct assumed){0};
        r->foreign_zone[0] = '\0';
        r->sent_s = 0;
        switch (record.kind) {
        case HL7_RECORD_MESSAGE:
            r->counts->records++;
            st = take_part(r, &begun);
            break;
        case HL7_RECORD_JUNK:
            r->counts->records++;
            st = import_refuse(r, (struct place){"MSH", 0, 0},
                               record.number == 0
                                   ? _("text before any message: there is no MSH")
                                   : _("text after a message that belongs to none"));
            break;
        case HL7_RECORD_COUNT:
            st = report_count(r, &record);
            break;
        }
        report_arena_reset(r->arena);
    }
    enum status last = end_part(r, &begun);
    return st != STATUS_OK ? st : last;
}
