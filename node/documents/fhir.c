#include "node/documents/fhir.h"

#include <stdio.h>
#include <string.h>

#include "node/documents/fhir_parts.h"
#include "node/documents/fhir_range.h"
#include "proto/json/json_alloc.h"
#include "proto/patient/identifier.h"
#include "proto/text.h"
#include "proto/words.h"

enum { TIME_CHARS = 32, VALUE_CHARS = 400 };

/* One document on its way to messages. */
struct translation {
    struct resources resources;
    struct message_writer *w;
    const struct fhir_reading *reading;
    json_t *used;            /* resources that belong to a report, by their place in memory */
    const json_t *container; /* the resource of the Bundle that is being written */
    char place[RESOURCES_PLACE_CHARS]; /* its own */
    const json_t *patient;             /* its subject, or NULL */
    const char *time;                  /* when it was examined */
    bool confidential;
};

bool
fhir_is(struct view file)
{
    enum { LOOK_BYTES = 64 * 1024 };
    struct view start = {file.bytes, file.count < LOOK_BYTES ? file.count : LOOK_BYTES};
    return text_begins(text_trim(start), "{") && text_has(start, "\"resourceType\"");
}

/* ---- what refers to what ---- */

static const json_t *
find(const struct translation *t, const json_t *owner, const json_t *reference)
{
    const json_t *found = resources_find(&t->resources, owner, reference);
    return found != NULL ? found : resources_find(&t->resources, t->container, reference);
}

static void
key_of(const json_t *resource, char out[24])
{
    snprintf(out, 24, "%p", (const void *)resource);
}

/* Note that the parts of this resource need no message of their own. */
static void
mark_parts(const struct translation *t, const json_t *resource)
{
    static const char *const members[] = {"result", "hasMember", "imagingStudy"};
    char key[24];
    for (size_t m = 0; m < sizeof members / sizeof *members; m++) {
        const json_t *list = json_object_get(resource, members[m]);
        for (size_t i = 0; i < json_array_size(list); i++) {
            const json_t *part = find(t, resource, json_array_get(list, i));
            key_of(part, key);
            if (part != NULL && part != resource) {
                json_object_set_new(t->used, key, json_true());
            }
        }
    }
}

/* ---- small values ---- */

static void
put(const struct translation *t, uint32_t field, uint32_t component, const char *value)
{
    message_put(t->w, field, component, text_view(value));
}

/* A time as HL7 writes it: 2026-12-22T08:05:00.5+08:00 is 20261222080500+0800. */
static struct view
hl7_time(const char *time, char out[TIME_CHARS])
{
    size_t n = 0;
    bool fraction = false, zone = false;
    for (; *time != '\0' && n + 6 < TIME_CHARS; time++) {
        zone = zone || *time == '+' || (*time == '-' && n > 8);
        fraction = !zone && (fraction || *time == '.');
        if (*time == 'Z') {
            memcpy(out + n, "+0000", 5);
            n += 5;
        } else if (!fraction &&
                   ((*time >= '0' && *time <= '9') || *time == '+' || (*time == '-' && zone))) {
            out[n++] = *time;
        }
    }
    return (struct view){(const uint8_t *)out, n};
}

static void
put_time(const struct translation *t, uint32_t field, const char *time)
{
    char out[TIME_CHARS];
    message_put(t->w, field, 1, hl7_time(time, out));
}

/* The first of these members that says something. */
static const char *
first_text(const json_t *o, const char *const *paths)
{
    const char *text = "";
    for (size_t i = 0; text[0] == '\0' && paths[i] != NULL; i++) {
        text = resource_text(o, paths[i]);
    }
    return text;
}

/* Write a CodeableConcept as code, name and system: that of LOINC first, in whatever order they
 * come. */
static void
put_code(const struct translation *t, uint32_t field, const json_t *concept)
{
    static const char loinc[] = "http://loinc.org";
    const json_t *codings = json_object_get(concept, "coding"), *best = NULL;
    for (size_t i = 0; i < json_array_size(codings); i++) {
        const json_t *one = json_array_get(codings, i);
        best = best == NULL || (strcmp(resource_text(one, "system"), loinc) == 0 &&
                                strcmp(resource_text(best, "system"), loinc) != 0)
                   ? one
                   : best;
    }
    const char *name = resource_text(concept, "text");
    put(t, field, 1, resource_text(best, "code"));
    put(t, field, 2, name[0] != '\0' ? name : resource_text(best, "display"));
    put(t, field, 3, strcmp(resource_text(best, "system"), loinc) == 0 ? "LN" : "");
}

static const char *
name_of_concept(const json_t *concept)
{
    static const char *const paths[] = {"text", "coding/display", "coding/code", NULL};
    return first_text(concept, paths);
}

/* The name of whom a reference means: a person or an institution. */
static const char *
name_of(const struct translation *t, const json_t *owner, const json_t *reference)
{
    static const char *const paths[] = {"name/text", "name/family", "name", NULL};
    const json_t *who = find(t, owner, reference);
    const char *name = resource_text(reference, "display");
    return name[0] != '\0' ? name : first_text(who, paths);
}

/* The first performer that is, or is not, an institution. */
static const char *
performer(const struct translation *t, const json_t *resource, bool institution)
{
    const json_t *list = json_object_get(resource, "performer");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *one = json_array_get(list, i);
        one = json_object_get(one, "actor") != NULL ? json_object_get(one, "actor") : one;
        bool is = strstr(resource_text(one, "reference"), "Organization") != NULL ||
                  resource_is(find(t, resource, one), "Organization");
        if (is == institution) {
            return name_of(t, resource, one);
        }
    }
    return "";
}

/* ---- the patient ---- */

static void
put_identifier(const struct translation *t, const json_t *id, bool more)
{
    static const char oid[] = "urn:oid:";
    char normal[IDENTIFIER_CHARS_MAX + 1];
    const char *system = resource_text(id, "system"), *value = resource_text(id, "value");
    const char *type = resource_text(id, "type/coding/code");
    type = type[0] != '\0' ? type : resource_text(id, "type/text");
    if (value[0] == '\0') {
        return;
    }
    if (more) {
        message_repeat(t->w);
    }
    bool number = strncmp(system, oid, sizeof oid - 1) == 0;
    if (type[0] == '\0' && !number) { /* few name one: the check digit of a card tells */
        type = identifier_normalise("RI", text_view(value), text_view(""), IDENTIFIER_ANY_DAY,
                                    normal, NULL) == STATUS_OK
                   ? "RI"
                   : "PI";
    }
    put(t, 3, 1, value);
    if (number && strcmp(system + sizeof oid - 1, "2.16.156.10011.1.3") == 0) {
        type = "RI";
    }
    put(t, 3, 5, type);
}

/* Write whose result it is; a reference can say that itself. */
static void
write_patient(const struct translation *t, const json_t *resource)
{
    const json_t *subject = json_object_get(resource, "subject");
    const json_t *patient = find(t, resource, subject);
    const json_t *list = json_object_get(patient, "identifier");
    const char *gender = resource_text(patient, "gender");
    const char *name = resource_text(patient, "name/text");
    message_segment(t->w, "PID");
    for (size_t i = 0; i < json_array_size(list); i++) {
        if (strcmp(resource_text(json_array_get(list, i), "use"), "old") != 0) {
            put_identifier(t, json_array_get(list, i), t->w->field == 3);
        }
    }
    if (t->w->field < 3) {
        put_identifier(t, json_object_get(subject, "identifier"), false);
    }
    put(t, 5, 1, name[0] != '\0' ? name : resource_text(patient, "name/family"));
    put(t, 5, 2, name[0] != '\0' ? "" : resource_text(patient, "name/given"));
    if (patient == NULL) {
        put(t, 5, 1, resource_text(subject, "display"));
    }
    put_time(t, 7, resource_text(patient, "birthDate"));
    put(t, 8, 1,
        strcmp(gender, "male") == 0     ? "M"
        : strcmp(gender, "female") == 0 ? "F"
        : strcmp(gender, "other") == 0  ? "O"
                                        : "");
}

/* ---- status ---- */

/* Statuses of all three resources, with the letter that HL7 v2 has (table 0085). */
static const char *const statuses[][2] = {
    {"registered", "I"}, {"partial", "P"},   {"preliminary", "P"},      {"final", "F"},
    {"amended", "A"},    {"corrected", "C"}, {"appended", "A"},         {"cancelled", "X"},
    {"available", "F"},  {"unknown", ""},    {"entered-in-error", "W"}, {NULL, NULL}};

/* NULL: it is none. */
static const char *
status_letter(const char *status)
{
    size_t i = 0;
    while (statuses[i][0] != NULL && strcmp(statuses[i][0], status) != 0) {
        i++;
    }
    return statuses[i][1];
}

/* ---- a result ---- */

/* The value of a result as text, letter by letter; `out` has room for what is put together. */
static const char *
value_of(const json_t *o, char out[VALUE_CHARS])
{
    static const char *const plain[] = {"valueString",
                                        "valueInteger",
                                        "valueDecimal",
                                        "valueTime",
                                        "valueDateTime",
                                        "valueCodeableConcept/text",
                                        "valueCodeableConcept/coding/display",
                                        "valueCodeableConcept/coding/code",
                                        NULL};
    const char *number = resource_text(o, "valueQuantity/value");
    const char *low = resource_text(o, "valueRange/low/value");
    const char *high = resource_text(o, "valueRange/high/value");
    const char *part = resource_text(o, "valueRatio/numerator/value");
    const json_t *truth = json_object_get(o, "valueBoolean");
    out[0] = '\0';
    if (number[0] != '\0') {
        snprintf(out, VALUE_CHARS, "%s%s", resource_text(o, "valueQuantity/comparator"),
                 number);
    } else if (low[0] != '\0' || high[0] != '\0') {
        snprintf(out, VALUE_CHARS, "%s-%s", low, high);
    } else if (part[0] != '\0') {
        snprintf(out, VALUE_CHARS, "%s:%s", part,
                 resource_text(o, "valueRatio/denominator/value"));
    } else if (json_is_boolean(truth)) {
        return json_is_true(truth) ? "true" : "false";
    }
    return out[0] != '\0' ? out : first_text(o, plain);
}

/* A reference range as it is printed, or made of its ends. */
static const char *
range_text(const json_t *range, char out[VALUE_CHARS])
{
    const char *text = resource_text(range, "text");
    const char *low = resource_text(range, "low/value"),
               *high = resource_text(range, "high/value");
    out[0] = '\0';
    if (low[0] != '\0' && high[0] != '\0') {
        snprintf(out, VALUE_CHARS, "%s-%s", low, high);
    } else if (low[0] != '\0' || high[0] != '\0') {
        snprintf(out, VALUE_CHARS, "%s%s",
                 low[0] != '\0' ? ">=" : "<=", low[0] != '\0' ? low : high);
    }
    return text[0] != '\0' ? text : out;
}

static void
write_note(const struct translation *t, const char *text)
{
    if (text[0] != '\0') {
        message_segment(t->w, "NTE");
        put(t, 3, 1, text);
    }
}

static void
write_notes(const struct translation *t, const json_t *resource)
{
    const json_t *notes = json_object_get(resource, "note");
    for (size_t i = 0; i < json_array_size(notes); i++) {
        write_note(t, resource_text(json_array_get(notes, i), "text"));
    }
}

/* Name all reference ranges in a note, since none is known to be the patient's. */
static void
write_ranges(const struct translation *t, const json_t *ranges)
{
    for (size_t i = 0; i < json_array_size(ranges); i++) {
        const json_t *one = json_array_get(ranges, i);
        char text[VALUE_CHARS];
        json_t *line = json_sprintf(
            "参考区间（未确定是否适用）：%s %s %s%s%s%s %s",
            name_of_concept(json_object_get(one, "type")),
            name_of_concept(json_object_get(one, "appliesTo")),
            resource_text(one, "age/low/value"), json_object_get(one, "age") == NULL ? "" : "~",
            resource_text(one, "age/high/value"),
            resource_text(one, resource_get(one, "age/high") == NULL ? "age/low/unit"
                                                                     : "age/high/unit"),
            range_text(one, text));
        write_note(t, line == NULL ? "" : json_string_value(line));
        json_decref(line);
    }
}

/* An Observation, and those that it is a member of: their notes hold for it, too. */
struct lineage {
    const json_t *observation;
    const struct lineage *above;
};

/* Codes of LOINC for the parts of an examination's report, by the names that laboratories use.
 */
static const char *
part_name(const json_t *code)
{
    static const char *const parts[][2] = {
        {"59776-5", "检查所见"}, {"18782-3", "检查所见"}, {"19005-8", "检查结论"}};
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        if (strcmp(resource_text(code, "coding/code"), parts[i][0]) == 0) {
            return parts[i][1];
        }
    }
    return NULL;
}

/* Write an Observation or a component of one, which has its time and status from it. */
static void
write_result(const struct translation *t, const json_t *o, const struct lineage *line,
             const char *status)
{
    const json_t *whole = line->observation, *ranges = json_object_get(o, "referenceRange");
    const json_t *range = fhir_range_choose(ranges, t->patient, t->time);
    char made[VALUE_CHARS], interval[VALUE_CHARS];
    const char *value = value_of(o, made), *part = part_name(json_object_get(o, "code"));
    const char *unit = resource_text(o, "valueQuantity/unit");
    const json_t *flags = json_object_get(o, "interpretation");
    message_segment(t->w, "OBX");
    put(t, 2, 1, text_is_decimal(text_view(value)) ? "NM" : part != NULL ? "TX" : "ST");
    if (part != NULL) {
        put(t, 3, 2, part);
    } else {
        put_code(t, 3, json_object_get(o, "code"));
    }
    put(t, 5, 1, value);
    put(t, 6, 1, unit[0] != '\0' ? unit : resource_text(o, "valueQuantity/code"));
    put(t, 7, 1, range_text(range, interval));
    for (size_t i = 0; i < json_array_size(flags); i++) {
        const char *flag = resource_text(json_array_get(flags, i), "coding/code");
        flag = flag[0] != '\0' ? flag : resource_text(json_array_get(flags, i), "text");
        if (t->w->field == 8) {
            message_repeat(t->w);
        }
        put(t, 8, 1, flag);
    }
    put(t, 11, 1, status);
    static const char *const times[] = {"effectiveDateTime", "effectiveInstant",
                                        "effectivePeriod/start", NULL};
    put_time(t, 14, first_text(whole, times));
    put(t, 17, 2, name_of_concept(json_object_get(whole, "method")));
    put(t, 23, 1, performer(t, whole, true));
    write_ranges(t, range == NULL ? ranges : NULL);
    for (; line != NULL; line = line->above) {
        write_notes(t, line->observation);
    }
}

/* Write an Observation with its components and members. */
static void
write_observation(const struct translation *t, const json_t *o, const struct lineage *group,
                  const char *above, int depth)
{
    const struct lineage line = {o, group};
    char value[VALUE_CHARS];
    const json_t *components = json_object_get(o, "component");
    const json_t *members = json_object_get(o, "hasMember");
    const char *letter = status_letter(resource_text(o, "status"));
    letter = letter == NULL ? above : letter;
    if (value_of(o, value)[0] != '\0' ||
        json_array_size(components) + json_array_size(members) == 0) {
        write_result(t, o, &line, letter);
    }
    for (size_t i = 0; i < json_array_size(components); i++) {
        write_result(t, json_array_get(components, i), &line, letter);
    }
    for (size_t i = 0; depth < FHIR_PARTS_DEPTH_MAX && i < json_array_size(members); i++) {
        const json_t *one = find(t, o, json_array_get(members, i));
        if (resource_is(one, "Observation")) {
            write_observation(t, one, &line, letter, depth + 1);
        }
    }
}

/* ---- a report ---- */

/* "RAD" for examinations, else the section as table 0074 has it, or "LAB". */
static const char *
section_of(const json_t *resource)
{
    static const char *const imaging[] = {"imaging", "RAD", "LP29684-5", "CT",  "CUS", "IMG",
                                          "NMR",     "NMS", "RUS",       "VUS", "XRC", NULL};
    const json_t *list = json_object_get(resource, "category");
    const char *code = "";
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *codings = json_object_get(json_array_get(list, i), "coding");
        for (size_t k = 0; k < json_array_size(codings); k++) {
            code = resource_text(json_array_get(codings, k), "code");
            for (size_t m = 0; imaging[m] != NULL; m++) {
                if (strcmp(code, imaging[m]) == 0) {
                    return "RAD";
                }
            }
        }
    }
    return json_array_size(json_object_get(resource, "imagingStudy")) > 0 ||
                   resource_is(resource, "ImagingStudy")
               ? "RAD"
           : strcmp(code, "laboratory") == 0 || strlen(code) > 3 || code[0] == '\0' ? "LAB"
                                                                                    : code;
}

static const json_t *
specimen_of(const struct translation *t, const json_t *resource)
{
    const json_t *reference = json_object_get(resource, "specimen");
    reference = json_is_array(reference) ? json_array_get(reference, 0) : reference;
    return find(t, resource, reference);
}

/* The first result of a report, whose specimen and time count if the report names none. */
static const json_t *
first_result(const struct translation *t, const json_t *resource)
{
    return find(t, resource, json_array_get(json_object_get(resource, "result"), 0));
}

/* When it was examined, or the specimen taken; "": nobody says. */
static const char *
time_of(const struct translation *t, const json_t *resource)
{
    static const char *const own[] = {"effectiveDateTime", "effectivePeriod/start",
                                      "effectiveInstant", "started", NULL};
    static const char *const taken[] = {"collection/collectedDateTime",
                                        "collection/collectedPeriod/start", "receivedTime",
                                        NULL};
    const char *time = first_text(specimen_of(t, resource), taken);
    time = time[0] != '\0' ? time : first_text(resource, own);
    const json_t *first = time[0] != '\0' ? NULL : first_result(t, resource);
    return first != NULL && first != resource ? time_of(t, first) : time;
}

/* The number of an order, an examination or a report: that of an identifier of this type, or of
 * any other. */
static const char *
number_of(const json_t *resource, const char *type, bool other)
{
    const json_t *list = json_object_get(resource, "identifier");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *one = json_array_get(list, i);
        bool is = strcmp(resource_text(one, "type/coding/code"), type) == 0;
        if (is != other && strcmp(resource_text(one, "system"), "urn:dicom:uid") != 0) {
            return resource_text(one, "value");
        }
    }
    return "";
}

/* The study's UID is an identifier like urn:oid:1.2.3. */
static void
write_study(const struct translation *t, const json_t *study)
{
    static const char oid[] = "urn:oid:";
    const json_t *list = json_object_get(study, "identifier");
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *one = json_array_get(list, i);
        const char *uid = resource_text(one, "value");
        if (strcmp(resource_text(one, "system"), "urn:dicom:uid") == 0) {
            message_segment(t->w, "OBX");
            put(t, 2, 1, "ST");
            put(t, 3, 1, "113014");
            put(t, 3, 2, "Study Instance UID");
            put(t, 3, 3, "DCM");
            put(t, 5, 1, uid + (strncmp(uid, oid, sizeof oid - 1) == 0 ? sizeof oid - 1 : 0));
            put(t, 11, 1, "F");
        }
    }
}

static void
write_specimen(const struct translation *t, const json_t *resource)
{
    const json_t *s = specimen_of(t, resource);
    const json_t *first = s == NULL ? first_result(t, resource) : NULL;
    s = first == NULL ? s : specimen_of(t, first);
    if (s != NULL) {
        const char *number = resource_text(s, "accessionIdentifier/value");
        message_segment(t->w, "SPM");
        put(t, 2, 2, number[0] != '\0' ? number : resource_text(s, "identifier/value"));
        put(t, 4, 2, name_of_concept(json_object_get(s, "type")));
        put(t, 8, 2, name_of_concept(resource_get(s, "collection/bodySite")));
        put_time(t, 17, resource_text(s, "collection/collectedDateTime"));
        const json_t *conditions = json_object_get(s, "condition");
        for (size_t i = 0; i < json_array_size(conditions); i++) {
            if (t->w->field == 24) {
                message_repeat(t->w);
            }
            put(t, 24, 2, name_of_concept(json_array_get(conditions, i)));
        }
        write_notes(t, s);
    }
}

/* When the report was issued, or else its document made; "": nobody says. */
static const char *
issued_at(const struct translation *t, const json_t *resource)
{
    static const char *const paths[] = {"issued", "meta/lastUpdated", NULL};
    const char *time = first_text(resource, paths);
    return time[0] != '\0' ? time : resource_text(t->resources.root, "timestamp");
}

/* Write what was ordered and examined: one resource of any of the three types. */
static void
write_order(const struct translation *t, const json_t *resource, const json_t *study)
{
    const json_t *based = json_array_get(json_object_get(resource, "basedOn"), 0);
    const json_t *order = find(t, resource, based), *code = json_object_get(resource, "code");
    const json_t *reader = json_array_get(json_object_get(resource, "resultsInterpreter"), 0);
    const char *number = number_of(resource, "ACSN", true);
    const char *placer = resource_text(based, "identifier/value");
    if (resource_is(resource, "ImagingStudy")) {
        code = json_array_get(json_object_get(resource, "procedureCode"), 0);
        number = number_of(resource, "ACSN", false);
    }
    message_segment(t->w, "OBR");
    put(t, 2, 1, placer[0] != '\0' ? placer : number_of(order, "", true));
    put(t, 3, 1, number[0] != '\0' ? number : resource_text(resource, "id"));
    put_code(t, 4, code);
    if (name_of_concept(code)[0] == '\0') {
        put(t, 4, 2, resource_text(resource, "description"));
    }
    put_time(t, 7, time_of(t, resource));
    put(t, 18, 1, number_of(study, "ACSN", false));
    put_time(t, 22, issued_at(t, resource));
    put(t, 24, 1, section_of(resource));
    put(t, 25, 1, status_letter(resource_text(resource, "status")));
    put(t, 32, 1, reader == NULL ? "" : name_of(t, resource, reader));
    put(t, 33, 1, performer(t, resource, false));
}

static void
write_text(const struct translation *t, const char *name, const char *text, const char *status)
{
    if (text[0] != '\0') {
        message_segment(t->w, "OBX");
        put(t, 2, 1, "TX");
        put(t, 3, 2, name);
        put(t, 5, 1, text);
        put(t, 11, 1, status);
    }
}

static void
write_report(const struct translation *t, const json_t *resource)
{
    const json_t *studies = json_object_get(resource, "imagingStudy");
    const json_t *results = json_object_get(resource, "result");
    const json_t *study = resource_is(resource, "ImagingStudy")
                              ? resource
                              : find(t, resource, json_array_get(studies, 0));
    const char *status = status_letter(resource_text(resource, "status"));
    const char *conclusion = resource_text(resource, "conclusion");
    bool imaging = strcmp(section_of(resource), "RAD") == 0;
    const char *id = resource_text(resource, "id"), *issued = issued_at(t, resource);
    char made[TIME_CHARS];
    message_begin(t->w, "FHIR", text_view(performer(t, resource, true)), hl7_time(issued, made),
                  text_view(id[0] != '\0' ? id : number_of(resource, "ACSN", true)));
    write_patient(t, resource);
    if (t->confidential) {
        message_segment(t->w, "ORC");
        put(t, 1, 1, "RE");
        put(t, 28, 1, "R");
    }
    write_order(t, resource, study);
    write_note(t, imaging ? "" : conclusion);
    write_notes(t, study);
    write_specimen(t, resource);
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *one = find(t, resource, json_array_get(results, i));
        if (resource_is(one, "Observation")) {
            write_observation(t, one, NULL, status, 0);
        }
    }
    if (resource_is(resource, "Observation")) {
        write_observation(t, resource, NULL, status, 0);
    }
    write_text(t, "检查结论", imaging ? conclusion : "", status);
    write_study(t, study);
    message_segment(t->w, ""); /* the line end */
}

/* ---- what cannot be taken ---- */

static void
refuse(const struct translation *t, const char *member, const char *code, const char *text)
{
    json_array_append_new(t->reading->problems,
                          json_pack("{s:o,s:s,s:s}", "expression",
                                    json_sprintf("%s%s", t->place, member), "code", code,
                                    "text", text));
}

/* Is a reference of a report to nothing in this document?  Then its result would be missing. */
static bool
lacks_result(const struct translation *t, const json_t *resource)
{
    const json_t *results = json_object_get(resource, "result");
    for (size_t i = 0; i < json_array_size(results); i++) {
        if (find(t, resource, json_array_get(results, i)) == NULL) {
            char member[40];
            snprintf(member, sizeof member, ".result[%zu]", i);
            refuse(t, member, "not-found",
                   N_("this result is not sent with the report: send it in the same Bundle, or "
                      "contained"));
            return true;
        }
    }
    return false;
}

/* Say what a resource lacks; true: it can be taken. */
static bool
is_whole(const struct translation *t, const json_t *resource)
{
    const json_t *subject = json_object_get(resource, "subject");
    const json_t *patient = find(t, resource, subject);
    bool named = patient != NULL || resource_get(subject, "identifier/value") != NULL;
    const json_t *code = json_object_get(
        resource, resource_is(resource, "ImagingStudy") ? "procedureCode" : "code");
    code = json_is_array(code) ? json_array_get(code, 0) : code;
    if (status_letter(resource_text(resource, "status")) == NULL) {
        refuse(t, ".status",
               resource_text(resource, "status")[0] == '\0' ? "required" : "code-invalid",
               N_("the status is missing, or none of FHIR R4: final, corrected, "
                  "entered-in-error ..."));
    } else if (!named || (patient != NULL && !resource_is(patient, "Patient"))) {
        refuse(t, ".subject", subject == NULL ? "required" : "not-found",
               N_("whose result is it? Send the Patient in the same Bundle or contained, or an "
                  "identifier in the subject"));
    } else if (name_of_concept(code)[0] == '\0' &&
               resource_text(resource, "description")[0] == '\0') {
        refuse(t, ".code", "required",
               N_("what was examined? The code has no text and no code"));
    } else if (time_of(t, resource)[0] == '\0') {
        refuse(t, resource_is(resource, "ImagingStudy") ? ".started" : ".effective", "required",
               N_("when was it examined, or the specimen taken?"));
    } else {
        return !lacks_result(t, resource);
    }
    return false;
}

/* ---- all of a document ---- */

/* Is it a result of a laboratory or an examination?  Observations are also what was asked or
 * seen at the bedside. */
static bool
is_result(const json_t *resource)
{
    static const char *const others[] = {"social-history", "vital-signs", "survey",   "exam",
                                         "therapy",        "activity",    "procedure"};
    const char *category = resource_text(resource, "category/coding/code");
    bool other = false;
    for (size_t i = 0; i < sizeof others / sizeof *others; i++) {
        other = other || strcmp(category, others[i]) == 0;
    }
    return resource_is(resource, "DiagnosticReport") || resource_is(resource, "ImagingStudy") ||
           (resource_is(resource, "Observation") && !other);
}

/* Write the resource at this place, if it is a result that no report has. */
static void
take(struct translation *t, const json_t *entry, const json_t *resource)
{
    char key[24];
    key_of(resource, key);
    if (strcmp(resource_text(entry, "request/method"), "DELETE") == 0) {
        refuse(t, "", "not-supported",
               N_("results are not deleted: send them again with the status entered-in-error"));
    } else if (text_is_any(text_view(resource_text(entry, "request/method")),
                           "GET|HEAD|PATCH")) {
        refuse(t, "", "not-supported", N_("an entry can only send a result, by POST or PUT"));
    } else if (is_result(resource) && json_object_get(t->used, key) == NULL &&
               is_whole(t, resource)) {
        struct fhir_parts parts = fhir_parts_check(&t->resources, entry, resource);
        if (parts.text != NULL) {
            refuse(t, "", parts.code, parts.text);
            return;
        }
        t->confidential = parts.confidential;
        t->patient = find(t, resource, json_object_get(resource, "subject"));
        t->time = time_of(t, resource);
        write_report(t, resource);
        json_array_append_new(t->reading->records, json_string(t->place));
    }
}

enum status
fhir_write(json_t *root, struct message_writer *w, const struct fhir_reading *reading)
{
    unsigned long failures = json_alloc_failures();
    struct translation t = {.w = w, .reading = reading, .used = json_object()};
    const json_t *one, *entries = json_object_get(root, "entry");
    enum status st = resources_open(root, &t.resources);
    for (size_t i = 0;
         st == STATUS_OK && (one = resources_at(&t.resources, i, t.place)) != NULL; i++) {
        t.container = one;
        mark_parts(&t, one);
    }
    for (size_t i = 0;
         st == STATUS_OK && (one = resources_at(&t.resources, i, t.place)) != NULL; i++) {
        t.container = one;
        take(&t, json_array_get(entries, i), one);
    }
    if (st == STATUS_OK) {
        resources_close(&t.resources);
    }
    json_decref(t.used);
    return w->failed || json_alloc_failures() != failures ? STATUS_NO_MEMORY : st;
}
