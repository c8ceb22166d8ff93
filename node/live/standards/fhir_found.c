#include "node/live/standards/fhir_found.h"

#include <stdio.h>
#include <string.h>

#include "node/live/desk/desk_plan.h"
#include "node/live/standards/alert.h"
#include "node/live/standards/fhir.h"
#include "node/live/standards/fhir_patient.h"
#include "proto/json_alloc.h"
#include "proto/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

enum { TEXT_BYTES = 16 * 1024, ID_CHARS = 65 };

/* ---- values ---------------------------------------------------------------------------------
 */

/* Before a number that stands in a text, so that it is printed as its issuer wrote it.  No text
 * of others has this character: text_show writes it in words. */
#define NUMBER "\x01"

/* Add a text from outside, if there is one. */
static void
add(json_t *o, const char *name, const char *text)
{
    char shown[TEXT_BYTES];
    if (text != NULL && text[0] != '\0') {
        (void)text_show(text_view(text), shown, sizeof shown);
        json_object_set_new(o, name, json_string(shown));
    }
}

/* Is this a number as JSON writes them? */
static bool
is_number(const char *text)
{
    size_t whole = strspn(text, "0123456789");
    const char *rest = text + whole;
    size_t part = rest[0] == '.' ? strspn(rest + 1, "0123456789") : 0;
    return whole > 0 && (whole == 1 || text[0] != '0') &&
           (rest[0] == '\0' || (part > 0 && rest[1 + part] == '\0'));
}

/* Turn "\u00014.10" into 4.10, in place. */
static void
print_numbers(char *text)
{
    static const char mark[] = "\"\\u0001";
    char *to = text;
    for (const char *from = text; *from != '\0';) {
        if (strncmp(from, mark, sizeof mark - 1) == 0) {
            for (from += sizeof mark - 1; *from != '"'; from++) {
                *to++ = *from;
            }
            from++;
        } else {
            *to++ = *from++;
        }
    }
    *to = '\0';
}

/* Add what was measured: a quantity, or else a text. */
static void
add_value(json_t *o, const json_t *r)
{
    static const char *const comparators[] = {"<=", ">=", "<", ">", ""};
    const char *value = json_text(r, "value");
    size_t i = 0;
    while (strncmp(value, comparators[i], strlen(comparators[i])) != 0) {
        i++;
    }
    const char *number = value + strlen(comparators[i]);
    if (is_number(number)) {
        json_t *q = json_pack("{s:o}", "value", json_sprintf(NUMBER "%s", number));
        add(q, "comparator", comparators[i]);
        add(q, "unit", json_text(r, "unit"));
        json_object_set_new(o, "valueQuantity", q);
    } else {
        add(o, "valueString", value);
    }
}

static json_t *
text_of(struct hr_text t)
{
    return json_stringn(t.bytes, t.size);
}

/* Add the codes of LOINC and of the catalog. */
static void
add_codes(const struct fhir_found *f, const char *code, json_t *codings)
{
    const struct hr_item *item = policy_set_item(f->policy, code);
    if (item != NULL && item->loinc.size > 0) {
        json_array_append_new(codings, json_pack("{s:s,s:o}", "system", "http://loinc.org",
                                                 "code", text_of(item->loinc)));
    }
    if (item != NULL) {
        json_array_append_new(
            codings,
            json_pack("{s:s,s:s,s:o}", "system", "urn:huren:item", "code", code, "display",
                      text_of(words_english() ? item->name_en : item->name_zh)));
    }
}

/* What was examined, by the name that the issuer gave it; of a report that was not opened all
 * that the index names. */
static json_t *
code_of(const struct fhir_found *f, const json_t *r)
{
    const json_t *items = json_object_get(r, "items");
    json_t *codings = json_array(), *o = json_object();
    add_codes(f, json_text(r, "item"), codings);
    for (size_t i = 0; i < json_array_size(items); i++) {
        add_codes(f, json_string_value(json_array_get(items, i)), codings);
    }
    add(o, "text", json_text(r, "name"));
    if (json_array_size(codings) > 0) {
        json_object_set(o, "coding", codings);
    } else if (json_object_size(o) == 0) {
        json_object_set_new(o, "text", json_string(_("an examination without a code")));
    }
    json_decref(codings);
    return o;
}

/* The status of a result, if FHIR has it, too. */
static const char *
status_of(const json_t *r)
{
    static const char *const known[] = {"registered", "preliminary", "final", "amended",
                                        "corrected",  "cancelled",   NULL};
    const char *status = json_text(r, "status");
    for (size_t i = 0; known[i] != NULL; i++) {
        if (strcmp(known[i], status) == 0) {
            return known[i];
        }
    }
    return strcmp(status, "withdrawn") == 0 ? "entered-in-error" : "unknown";
}

/* ---- one report ---- */

static json_t *
subject_of(const struct fhir_found *f)
{
    char type[8];
    const char *value = strchr(f->patient, ':');
    snprintf(type, sizeof type, "%.*s", (int)(value - f->patient), f->patient);
    return json_pack("{s:{s:s,s:s}}", "identifier", "system", fhir_identifier_system(type),
                     "value", value + 1);
}

static json_t *
texts_of(const json_t *list)
{
    json_t *out = json_array();
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *one = json_object();
        add(one, "text", json_string_value(json_array_get(list, i)));
        json_array_append_new(out, one);
    }
    return out;
}

/* A result, with whatever speaks against it, or else what the rules say, as notes, and the name
 * of the decision as an identifier: whoever acts on it records the outcome by that. */
static json_t *
observation(const struct fhir_found *f, const json_t *r, const char *id)
{
    const json_t *d = desk_decision(r);
    const char *verdict = json_text(json_object_get(d, "title"), words_english() ? "en" : "zh");
    json_t *o =
        json_pack("{s:s,s:s,s:s,s:o,s:o}", "resourceType", "Observation", "id", id, "status",
                  status_of(r), "code", code_of(f, r), "subject", subject_of(f));
    add(o, "effectiveDateTime", json_text(r, "examined_at"));
    add_value(o, r);
    if (json_text(r, "reference")[0] != '\0') {
        json_t *range = json_object();
        add(range, "text", json_text(r, "reference"));
        json_object_set_new(o, "referenceRange", json_pack("[o]", range));
    }
    if (json_array_size(json_object_get(r, "flags")) > 0) {
        json_object_set_new(o, "interpretation", texts_of(json_object_get(r, "flags")));
    }
    if (json_text(d, "decided")[0] != '\0') {
        json_object_set_new(o, "identifier",
                            json_pack("[{s:s,s:s}]", "system", "urn:huren:decision", "value",
                                      json_text(d, "decided")));
    }
    json_t *alerts = json_array();
    alerts_add(r, alerts);
    if (json_array_size(alerts) == 0 && verdict[0] != '\0') {
        json_array_append_new(alerts, json_string(verdict));
    }
    if (json_array_size(alerts) > 0) {
        json_object_set_new(o, "note", texts_of(alerts));
    }
    json_decref(alerts);
    return o;
}

/* A report without its results. */
static json_t *
report(const struct fhir_found *f, const json_t *r, const char *id)
{
    json_t *performer = json_object(), *number = json_object();
    json_t *o =
        json_pack("{s:s,s:s,s:s,s:o,s:o}", "resourceType", "DiagnosticReport", "id", id,
                  "status", status_of(r), "code", code_of(f, r), "subject", subject_of(f));
    add(performer, "display", json_text(r, "issuer_name"));
    add(number, "value", json_text(r, "report_id"));
    add(o, "effectiveDateTime", json_text(r, "examined_at"));
    add(o, "issued", json_text(r, "reported_at"));
    add(o, "conclusion", json_text(r, "impression"));
    if (json_object_size(performer) > 0) {
        json_object_set_new(o, "performer", json_pack("[O]", performer));
    }
    if (json_object_size(number) > 0) {
        json_object_set_new(o, "identifier", json_pack("[O]", number));
    }
    json_decref(performer);
    json_decref(number);
    return o;
}

/* Add a result to the report that it stands in: `reports` has that by the hospital and its
 * entry there. */
static void
add_result(const struct fhir_found *f, const json_t *r, json_t *reports)
{
    char id[ID_CHARS], part[24], reference[32];
    snprintf(id, sizeof id, "%.40s.%lld", json_text(r, "issuer"), json_number(r, "leaf"));
    for (char *c = id; *c != '\0'; c++) {
        *c = *c == '_' ? '-' : *c; /* not in an id of FHIR */
    }
    json_t *o = json_object_get(reports, id);
    if (o == NULL) {
        o = report(f, r, id);
        json_object_set_new(reports, id, o);
    }
    if (json_text(r, "value")[0] != '\0') {
        if (json_object_get(o, "contained") == NULL) {
            json_object_set_new(o, "contained", json_array());
            json_object_set_new(o, "result", json_array());
        }
        json_t *contained = json_object_get(o, "contained");
        snprintf(part, sizeof part, "r%zu", json_array_size(contained) + 1);
        snprintf(reference, sizeof reference, "#%s", part);
        json_array_append_new(contained, observation(f, r, part));
        json_array_append_new(json_object_get(o, "result"),
                              json_pack("{s:s}", "reference", reference));
    }
}

/* ---- the Bundle ---- */

/* Add what a person has to know: who was silent, and what else may be missing. */
static void
add_issues(const json_t *answer, json_t *issues)
{
    const json_t *silent = json_object_get(answer, "silent_names");
    json_t *gaps = json_array();
    char text[1200], shown[1000];
    for (size_t i = 0; i < json_array_size(silent); i++) {
        const char *name = json_string_value(json_array_get(silent, i));
        (void)text_show(text_view(name == NULL ? "" : name), shown, sizeof shown);
        snprintf(text, sizeof text, _("No answer in time: %s"), shown);
        json_array_append_new(issues, fhir_issue("warning", "timeout", NULL, text));
    }
    alerts_add_gaps(answer, gaps);
    for (size_t i = 0; i < json_array_size(gaps); i++) {
        const char *one = json_string_value(json_array_get(gaps, i));
        (void)text_show(text_view(one == NULL ? "" : one), shown, sizeof shown);
        json_array_append_new(issues, fhir_issue("warning", "informational", NULL, shown));
    }
    json_decref(gaps);
}

char *
fhir_found(const struct fhir_found *f)
{
    unsigned long failures = json_alloc_failures();
    const json_t *results = json_object_get(f->answer, "results");
    json_t *reports = json_object(), *entries = json_array(), *one;
    const char *id;
    for (size_t i = 0; i < json_array_size(results); i++) {
        add_result(f, json_array_get(results, i), reports);
    }
    json_object_foreach(reports, id, one)
    {
        json_array_append_new(entries,
                              json_pack("{s:o,s:O,s:{s:s}}", "fullUrl",
                                        json_sprintf("%s/fhir/DiagnosticReport/%s", f->url, id),
                                        "resource", one, "search", "mode", "match"));
    }
    add_issues(f->answer, f->issues);
    if (json_array_size(f->issues) > 0) {
        json_array_append_new(entries, json_pack("{s:o,s:{s:s}}", "resource",
                                                 fhir_outcome(json_incref(f->issues)), "search",
                                                 "mode", "outcome"));
    }
    json_t *o = json_pack("{s:s,s:s,s:i}", "resourceType", "Bundle", "type", "searchset",
                          "total", (int)json_object_size(reports));
    if (json_array_size(entries) > 0) {
        json_object_set(o, "entry", entries);
    }
    char *text = json_alloc_dumps(o, JSON_COMPACT, failures);
    if (text != NULL) {
        print_numbers(text);
    }
    json_decref(o);
    json_decref(entries);
    json_decref(reports);
    return text;
}
