#include "node/results/documents/fhir_unread.h"

#include "proto/base.h"

#include "node/results/documents/resources.h"

/* Elements that cannot change the meaning of a result, at any depth. */
static const char anywhere[] = "id|system|version|userSelected|reference|url";

/* For each resource or element, its children that cannot change the meaning of a result.
 * fhir_parts.c examines `meta.security`, `subject`, `focus` and all modifiers. */
static const char *const irrelevant[][2] = {
    {"Resource", "resourceType|meta|language|text|identifier|subject|focus|basedOn|partOf|"
                 "encounter|context|category|issued|performer|modifierExtension"},
    {"DiagnosticReport", "resultsInterpreter|imagingStudy"},
    {"DiagnosticReport.media", "link"},
    {"DiagnosticReport.effectivePeriod", "end"},
    {"Observation", "derivedFrom"},
    {"Observation.effectivePeriod", "end"},
    {"Observation.device", "identifier|type"},
    {"Observation.note", "time|authorString|authorReference"},
    {"Specimen", "accessionIdentifier|receivedTime|parent|request|processing|container"},
    {"Specimen.collection", "collector|duration|quantity|method"},
    {"Specimen.collection.collectedPeriod", "end"},
    {"Specimen.note", "time|authorString|authorReference"},
    {"ImagingStudy", "modality|referrer|interpreter|endpoint|numberOfSeries|numberOfInstances|"
                     "procedureReference|location|reasonCode|reasonReference|series"},
    {"ImagingStudy.note", "time|authorString|authorReference"}};

enum { PATH_CHARS = 200 };

/* Copy objects and arrays, and share the other values, which no reader changes.  json_deep_copy
 * would take most of its time to look for cycles.  The parser limits the depth. */
static json_t *
copy_containers(json_t *value, const char *left_out)
{
    if (!json_is_object(value) && !json_is_array(value)) {
        return json_incref(value);
    }

    const char *name;
    json_t *member, *copy = json_is_object(value) ? json_object() : json_array();
    JSON_EACH (element, value) {
        json_array_append_new(copy, copy_containers(element, NULL));
    }

    json_object_foreach(value, name, member)
    {
        if (left_out == NULL || strcmp(name, left_out) != 0) {
            json_object_set_new_nocheck(copy, name, copy_containers(member, NULL));
        }
    }
    return copy;
}

json_t *
unread_copy(const json_t *resource)
{
    return copy_containers((json_t *)(uintptr_t)resource, "contained");
}

/* Append at most `max` bytes of `text`, and return the new end. */
static char *
append(char *to, const char *text, size_t max)
{
    size_t count = strnlen(text, max);
    memcpy(to, text, count);
    to[count] = '\0';
    return to + count;
}

const char *
unread_take(struct outline *outline, json_t *at, const char *path)
{
    char parent[PATH_CHARS];
    const char *stroke = strrchr(path, '/'), *name = stroke == NULL ? path : stroke + 1;
    size_t count = stroke == NULL ? 0 : (size_t)(stroke - path);
    (void)append(parent, path, count < PATH_CHARS ? count : PATH_CHARS - 1);
    json_t *owner = (json_t *)(uintptr_t)resource_get(at, parent);
    const char *text = json_string_value(json_object_get(owner, name));
    if (text == NULL) { /* A non-string value is left in place, and later becomes a remark. */
        return "";
    }
    text = report_text(outline->arena, text_trim(text_view(text)));
    json_object_del(owner, name);
    return text;
}

const char *
unread_concept(struct outline *outline, json_t *concept)
{
    const char *words = unread_take(outline, concept, "text"), *code = "";
    json_t *codings = json_object_get(concept, "coding");
    JSON_EACH (coding, codings) {
        const char *display = unread_take(outline, coding, "display");
        code = outline_or(code, unread_take(outline, coding, "code"));
        json_object_del(coding, "code");
        words = outline_contradict(words, display)
                    ? outline_join(outline, words, " / ", display)
                    : outline_or(words, display);
    }
    return outline_or(words, code);
}

void
unread_concepts(struct outline *outline, json_t *list, const char **lines)
{
    JSON_EACH (listed, list) {
        outline_list(outline, lines, unread_concept(outline, listed));
    }
}

static bool
is_irrelevant(const char *path, const char *name)
{
    bool is = text_is_any(text_view(name), anywhere), top = strchr(path, '.') == NULL;
    for (size_t i = 0; !is && i < sizeof irrelevant / sizeof *irrelevant; i++) {
        is = ((i == 0 && top) || strcmp(irrelevant[i][0], path) == 0) &&
             text_is_any(text_view(name), irrelevant[i][1]);
    }
    return is;
}

/* An extension cannot change the meaning (FHIR R4, 2.5.0.2), but a sender's own may hold a
 * sentence for the reader.  Those of HL7 and of ReportStream hold bookkeeping. */
static const char *
words_of_extensions(struct outline *outline, const json_t *list)
{
    static const char *const texts[] = {
        "valueString",          "valueMarkdown",
        "valueAnnotation/text", "valueCodeableConcept/text",
        "valueCoding/display",  "valueCodeableConcept/coding/display"};
    const char *words = "";
    JSON_EACH (one, list) {
        struct view url = text_view(resource_text(one, "url"));
        if (text_has_any(url, "//hl7.org/|.hl7.org/|//reportstream.cdc.gov/")) {
            continue;
        }
        for (size_t k = 0; k < sizeof texts / sizeof *texts; k++) {
            words = outline_join(outline, words, " ", resource_text(one, texts[k]));
        }
        words = outline_join(outline, words, " ",
                             words_of_extensions(outline, json_object_get(one, "extension")));
    }
    return words;
}

/* Return the unread content of a JSON member as text.  The JSON parser bounds the depth of this
 * recursion. */
static const char *
words_of(struct outline *outline, const char *path, const char *name, json_t *value)
{
    char below[PATH_CHARS];
    const char *words = "", *key;
    json_t *member;
    if (is_irrelevant(path, name)) {
        return "";
    }
    if (strcmp(name, "extension") == 0 && json_is_array(value)) {
        return words_of_extensions(outline, value);
    }

    JSON_EACH (element, value) {
        words = outline_join(outline, words, " ", words_of(outline, path, name, element));
    }

    if (json_object_size(value) > 0) {
        (void)append(append(append(below, path, 150), ".", 1), name, 40);
    }

    json_object_foreach(value, key, member)
    {
        words = outline_join(outline, words, " ", words_of(outline, below, key, member));
    }
    if (json_is_boolean(value)) {
        return json_is_true(value) ? "true" : "false";
    }
    return json_is_string(value) ? json_string_value(value) : words;
}

void
unread_remarks(struct outline *outline, json_t *rest, const char *type, const char **notes)
{
    const char *name;
    json_t *member;
    json_object_foreach(rest, name, member)
    {
        const char *words = words_of(outline, type, name, member);
        if (outline_has(words)) {
            outline_list(outline, notes,
                         outline_join(outline, outline_or(name, "?"), ": ", words));
        }
    }
}
