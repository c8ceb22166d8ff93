#include "node/live/standards/fhir.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/documents/fhir.h"
#include "node/live/standards/caller.h"
#include "proto/civil.h"
#include "proto/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

static const char *const types[] = {"DiagnosticReport", "Observation", "ImagingStudy"};

/* ---- results in ---- */

/* What became of one report, in the words of FHIR.  `line` is that of `huren import --json`;
 * NULL: it could not be read. */
static json_t *
issue_of(const json_t *line, const char *expression)
{
    static const char *const done[] = {"published", "corrected", "withdrawn", "repeat",
                                       "past",      "waits",     NULL};
    const char *outcome = json_text(line, "outcome"), *reason = json_text(line, "reason");
    for (size_t i = 0; done[i] != NULL; i++) {
        if (strcmp(outcome, done[i]) == 0) {
            return fhir_issue("information", "informational", expression, outcome);
        }
    }
    if (line == NULL || strcmp(outcome, "refused") == 0) {
        return fhir_issue("error", "processing", expression,
                          reason[0] != '\0' ? reason : _("It could not be read."));
    }
    return fhir_issue("warning", "incomplete", expression, /* others do not see it */
                      reason[0] != '\0' ? reason : outcome);
}

/* The line of the import about this message: its source ends with the number. */
static const json_t *
line_of(const json_t *lines, size_t record)
{
    char end[24];
    size_t count = (size_t)snprintf(end, sizeof end, ":%zu", record);
    for (size_t i = 0; i < json_array_size(lines); i++) {
        const char *source = json_text(json_array_get(lines, i), "source");
        if (strlen(source) > count && strcmp(source + strlen(source) - count, end) == 0) {
            return json_array_get(lines, i);
        }
    }
    return NULL;
}

static bool
is_a(const json_t *issue, const char *severity)
{
    return strcmp(json_text(issue, "severity"), severity) == 0;
}

/* Answer a transaction or batch with an entry for each of its own. */
static json_t *
response(const json_t *root, json_t *issues)
{
    json_t *entries = json_array();
    size_t count = json_array_size(json_object_get(root, "entry"));
    for (size_t i = 0; i < count; i++) {
        char place[40];
        json_t *own = json_array();
        const char *status = "200 OK";
        size_t size = (size_t)snprintf(place, sizeof place, "Bundle.entry[%zu].", i);
        for (size_t k = 0; k < json_array_size(issues); k++) {
            json_t *one = json_array_get(issues, k);
            const char *at =
                json_string_value(json_array_get(json_object_get(one, "expression"), 0));
            if (at != NULL && strncmp(at, place, size) == 0) {
                status = is_a(one, "error")         ? "422 Unprocessable Entity"
                         : is_a(one, "information") ? "201 Created"
                                                    : status;
                json_array_append(own, one);
            }
        }
        json_t *r = json_pack("{s:s}", "status", status);
        if (json_array_size(own) > 0) {
            json_object_set_new(r, "outcome", fhir_outcome(own));
        } else {
            json_decref(own);
        }
        json_array_append_new(entries, json_pack("{s:o}", "response", r));
    }
    bool batch = strcmp(json_text(root, "type"), "batch") == 0;
    json_t *o = json_pack("{s:s,s:s}", "resourceType", "Bundle", "type",
                          batch ? "batch-response" : "transaction-response");
    if (count > 0) {
        json_object_set(o, "entry", entries);
    }
    json_decref(entries);
    json_decref(issues);
    return o;
}

/* Import the messages, and add what became of each to the issues.  False: the node did not
 * answer, so the sender has to send again. */
static bool
import(struct turn *t, struct view messages, const json_t *records, json_t *issues)
{
    const struct site_options *o = &t->site->options;
    char *why = NULL;
    json_t *lines = o->import(o->ctx, messages, false, &why);
    bool answered = json_array_size(lines) > 0;
    for (size_t i = 0; answered && i < json_array_size(records); i++) {
        const char *place = json_string_value(json_array_get(records, i));
        json_array_append_new(issues, issue_of(line_of(lines, i + 1), place));
    }
    if (!answered) {
        json_array_append_new(issues, fhir_issue("error", "transient", NULL, turn_reason(why)));
    }
    json_decref(lines);
    free(why);
    return answered;
}

/* How many issues are of this severity. */
static size_t
count_of(const json_t *issues, const char *severity)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(issues); i++) {
        count += is_a(json_array_get(issues, i), severity);
    }
    return count;
}

/* Take in what the resource says, and answer as its kind asks for. */
static void
take(struct turn *t, json_t *root)
{
    const char *type = json_text(root, "type");
    bool bundle = resource_is(root, "Bundle"), whole = strcmp(type, "transaction") == 0;
    bool entries = bundle && (whole || strcmp(type, "batch") == 0), answered = true;
    struct fhir_reading reading = {json_array(), json_array()};
    struct message_writer w = {0};
    json_t *issues = json_array();
    size_t i;
    json_t *one;
    if (fhir_write(root, &w, &reading) != STATUS_OK) {
        turn_body(t, "", NULL);
        goto done;
    }
    json_array_foreach(reading.problems, i, one)
    {
        json_array_append_new(issues, fhir_issue("error", json_text(one, "code"),
                                                 json_text(one, "expression"),
                                                 _(json_text(one, "text"))));
    }
    size_t wrong = json_array_size(reading.problems),
           reports = json_array_size(reading.records);
    if (wrong + reports == 0) {
        json_array_append_new(issues,
                              fhir_issue("error", "not-supported", "resourceType",
                                         _("there is no DiagnosticReport, Observation or "
                                           "ImagingStudy in it")));
    } else if (reports > 0 && !(whole && wrong > 0)) { /* a transaction is taken whole */
        answered = import(t, (struct view){w.text, w.count}, reading.records, issues);
    }
    size_t errors = count_of(issues, "error"), done = count_of(issues, "information");
    if (!answered) {
        fhir_give(t, 503, fhir_outcome(json_incref(issues)));
    } else if (entries && !(whole && errors > 0)) {
        fhir_give(t, 200, response(root, json_incref(issues)));
    } else {
        fhir_give(t,
                  errors == json_array_size(issues) ? 422
                  : bundle || done == 0             ? 200
                                                    : 201,
                  fhir_outcome(json_incref(issues)));
    }
done:
    json_decref(issues);
    json_decref(reading.records);
    json_decref(reading.problems);
    free(w.text);
}

/* Read the body.  `type`: the resource that the address names, or "". */
static void
post(struct turn *t, const char *type)
{
    char text[200];
    size_t at = 0, line = 0;
    json_t *root = NULL;
    enum status st = resources_parse(t->q->body, &at, &root, &line);
    if (st == STATUS_NO_MEMORY) {
        turn_body(t, "", NULL);
    } else if (root == NULL || !text_is_utf8(t->q->body, NULL)) {
        snprintf(text, sizeof text,
                 _("this is no JSON in UTF-8: there is a mistake in line %zu"), line);
        fhir_refuse(t, 400, "structure", NULL, text);
    } else if (type[0] != '\0' && !resource_is(root, type)) {
        fhir_refuse(t, 400, "invalid", "resourceType",
                    _("the address names another resource than the body"));
    } else {
        take(t, root);
    }
    json_decref(root);
}

/* ---- what this node can do ---- */

static void
metadata(struct turn *t)
{
    enum { DAY_S = 86400 };
    struct civil day = civil_from_days((int32_t)(t->q->now_s / DAY_S));
    json_t *resources = json_array();
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        json_array_append_new(resources, json_pack("{s:s,s:[{s:s}]}", "type", types[i],
                                                   "interaction", "code", "create"));
    }
    json_t *reports = json_array_get(resources, 0);
    json_array_append_new(json_object_get(reports, "interaction"),
                          json_pack("{s:s}", "code", "search-type"));
    json_object_set_new(reports, "searchParam",
                        json_pack("[{s:s,s:s,s:s},{s:s,s:s}]", "name", "patient", "type",
                                  "reference", "documentation", "as patient.identifier", "name",
                                  "code", "type", "token"));
    json_t *rest = json_pack("{s:s,s:o,s:[{s:s},{s:s}]}", "mode", "server", "resource",
                             resources, "interaction", "code", "transaction", "code", "batch");
    fhir_give(t, 200,
              json_pack("{s:s,s:s,s:o,s:s,s:{s:s},s:{s:s,s:s},s:s,s:[s],s:[o]}", "resourceType",
                        "CapabilityStatement", "status", "active", "date",
                        json_sprintf("%04d-%02d-%02d", day.year, day.month, day.day), "kind",
                        "instance", "software", "name", "Huren", "implementation",
                        "description", "Huren", "url", t->site->options.url, "fhirVersion",
                        "4.0.1", "format", "application/fhir+json", "rest", rest));
}

/* ---- routes ---- */

static bool
is_type(const char *name)
{
    bool is = false;
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        is = is || strcmp(types[i], name) == 0;
    }
    return is;
}

void
fhir_answer(struct turn *t, const char *path)
{
    struct live_token token;
    unsigned refused;
    const char *name = path[0] == '/' ? path + 1 : path;
    caller_speak(t);
    if (!t->q->post && strcmp(name, "metadata") == 0) { /* it tells nothing of this node */
        metadata(t);
    } else if ((refused = caller_find(t, &token)) != 0) {
        fhir_refuse(t, refused, refused == 401 ? "login" : "forbidden", NULL,
                    refused == 401 ? _("send a valid token: Authorization: Bearer TOKEN")
                                   : _("this call needs a token of the role integration"));
    } else if (!t->q->head &&
               strcmp(name, t->q->post ? "DiagnosticReport/_search" : types[0]) == 0) {
        fhir_search(t);
    } else if (name[0] != '\0' && !is_type(name)) {
        fhir_refuse(
            t, 404, "not-supported", NULL,
            _("there is nothing at this address: GET /fhir/metadata says what there is"));
    } else if (!t->q->post) {
        t->a->allow = "POST, OPTIONS";
        fhir_refuse(t, 405, "not-supported", NULL, _("send results by POST"));
    } else {
        post(t, name);
    }
}
