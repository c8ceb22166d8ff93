#include "node/live/standards/fhir.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/live/standards/fhir_found.h"
#include "node/live/standards/fhir_patient.h"
#include "proto/words.h"

enum { VALUE_CHARS = 2000, NAME_CHARS = 60 };

/* Names of the parameters that count: those of the patient, and those of the examinations. */
static const char *const patients[] = {"patient.identifier", "subject.identifier",
                                       "patient:Patient.identifier",
                                       "subject:Patient.identifier", NULL};
static const char *const codes[] = {"code", "code:text", NULL};

static bool
is_one(const char *const *names, const char *name)
{
    while (*names != NULL && strcmp(*names, name) != 0) {
        names++;
    }
    return *names != NULL;
}

/* Split "system|value"; without a bar all is the value. */
static const char *
split_token(char *token, const char **system)
{
    char *bar = strchr(token, '|');
    *system = bar == NULL ? "" : token;
    if (bar != NULL) {
        *bar = '\0';
    }
    return bar == NULL ? token : bar + 1;
}

/* Add the examinations that a parameter names, between commas. */
static void
add_items(char *value, json_t *items)
{
    const char *system;
    char *rest;
    for (char *one = strtok_r(value, ",", &rest);
         one != NULL && json_array_size(items) < ASK_ITEMS_MAX;
         one = strtok_r(NULL, ",", &rest)) {
        json_array_append_new(items, json_string(split_token(one, &system)));
    }
}

/* Read one parameter, whose name is `name` and whose value was decoded. */
static void
take(json_t *question, json_t *items, json_t *issues, const char *name, char *value)
{
    char patient[FHIR_PATIENT_CHARS], text[200];
    const char *system;
    if (is_one(patients, name)) {
        const char *number = split_token(value, &system);
        if (fhir_identifier(system, "", number, patient)) {
            json_object_set_new(question, "patient", json_string(patient));
        }
    } else if (is_one(codes, name)) {
        add_items(value, items);
    } else if (strcmp(name, "_format") != 0) { /* JSON is all there is */
        snprintf(text, sizeof text, _("the parameter %.60s does not count here"), name);
        json_array_append_new(issues, fhir_issue("information", "not-supported", NULL, text));
    }
}

/* Read all parameters of a form. */
static void
read_form(struct view form, json_t *question, json_t *issues)
{
    json_t *items = json_array();
    char name[NAME_CHARS], value[VALUE_CHARS];
    for (size_t at = 0; at < form.count;) {
        struct view rest = {form.bytes + at, form.count - at};
        const uint8_t *stop = memchr(rest.bytes, '&', rest.count);
        size_t count = stop == NULL ? rest.count : (size_t)(stop - rest.bytes);
        const uint8_t *sign = memchr(rest.bytes, '=', count);
        size_t length = sign == NULL ? count : (size_t)(sign - rest.bytes);
        struct view one = {rest.bytes, count};
        snprintf(name, sizeof name, "%.*s", (int)(length < sizeof name ? length : 0),
                 (const char *)rest.bytes);
        if (name[0] != '\0' && live_form_value(one, name, 0, value, sizeof value) != NULL) {
            for (char *c = strstr(name, "%3A"); c != NULL; c = strstr(name, "%3A")) {
                *c = ':'; /* code%3Atext */
                memmove(c + 1, c + 3, strlen(c + 3) + 1);
            }
            take(question, items, issues, name, value);
        }
        at += count + 1;
    }
    json_object_set_new(question, "items", items);
}

void
fhir_search(struct turn *t)
{
    const struct site_options *o = &t->site->options;
    json_t *question = json_object(), *issues = json_array(), *answers = NULL;
    char *why = NULL;
    read_form(t->q->post ? t->q->body : t->q->query, question, issues);
    const char *patient = json_string_value(json_object_get(question, "patient"));
    if (patient == NULL) {
        fhir_refuse(t, 400, "required", NULL,
                    _("name the patient: patient.identifier=urn:oid:2.16.156.10011.1.3|NUMBER, "
                      "a valid number of a document that other hospitals know"));
    } else {
        (void)turn_ask(t, "lookup", question, &answers, &why);
        const struct fhir_found f = {json_array_get(answers, 0), patient, o->url, issues,
                                     o->policy(o->ctx)};
        if (f.answer == NULL) {
            fhir_refuse(t, 422, "processing", NULL, why);
        } else {
            turn_body(t, "application/fhir+json; charset=utf-8", fhir_found(&f));
        }
    }
    free(why);
    json_decref(answers);
    json_decref(question);
    json_decref(issues);
}
