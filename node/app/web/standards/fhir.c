#include "node/app/web/standards/fhir.h"

#include "proto/base.h"

#include "node/app/web/standards/caller.h"
#include "node/results/documents/resources.h"
#include "proto/civil.h"
#include "proto/day.h"

static const char *const types[] = {"DiagnosticReport", "Observation", "ImagingStudy"};

static const char no_read[] = N_("results are not kept as FHIR resources, so none can be read "
                                 "by its id: search DiagnosticReport by the patient");

/* ---- importing results ---- */

/* Parse and import the posted resource.  `type` is the resource type in the URL, or "". */
static void
post(struct turn *turn, const char *type)
{
    char text[200];
    size_t at = 0, line = 0;
    json_auto_t *root = NULL;
    enum status st = resources_parse(turn->q->body, &at, &root, &line);
    if (st == STATUS_TOO_BIG) {
        fhir_refuse(turn, 400, "structure", NULL, resources_limits());
    } else if (root == NULL || !text_is_utf8(turn->q->body, NULL)) {
        snprintf(text, sizeof text,
                 _("this is no JSON in UTF-8: there is a mistake in line %zu"), line);
        fhir_refuse(turn, 400, "structure", NULL, text);
    } else if (type[0] != '\0' && !resource_is(root, type)) {
        fhir_refuse(turn, 400, "invalid", "resourceType",
                    _("the address names another resource than the body"));
    } else {
        fhir_take(turn, root);
    }
}

/* ---- the CapabilityStatement ---- */

static void
metadata(struct turn *turn)
{
    struct civil day = civil_from_days((int32_t)(turn->q->now_s / DAY_S));
    json_t *resources = json_array();
    for (size_t i = 0; i < sizeof types / sizeof *types; i++) {
        json_array_append_new(resources, json_pack("{s:s,s:[{s:s}]}", "type", types[i],
                                                   "interaction", "code", "create"));
    }

    json_t *reports = json_array_get(resources, 0);
    json_array_append_new(json_object_get(reports, "interaction"),
                          json_pack("{s:s}", "code", "search-type"));
    json_object_set_new(reports, "searchParam",
                        json_pack("[{s:s,s:s,s:s},{s:s,s:s},{s:s,s:s}]", "name", "patient",
                                  "type", "reference", "documentation", "as patient.identifier",
                                  "name", "code", "type", "token", "name", "_count", "type",
                                  "number"));
    for (const struct fhir_stated *stated = fhir_stated; stated->name != NULL; stated++) {
        json_array_append_new(json_object_get(reports, "searchParam"),
                              json_pack("{s:s,s:s,s:s}", "name", stated->name, "type", "string",
                                        "documentation", stated->about));
    }

    json_t *rest =
        json_pack("{s:s,s:s,s:o,s:[{s:s},{s:s}]}", "mode", "server", "documentation", no_read,
                  "resource", resources, "interaction", "code", "transaction", "code", "batch");
    fhir_give(turn, 200,
              json_pack("{s:s,s:s,s:o,s:s,s:{s:s},s:{s:s,s:o},s:s,s:[s],s:[o]}", "resourceType",
                        "CapabilityStatement", "status", "active", "date",
                        json_sprintf("%04d-%02d-%02d", day.year, day.month, day.day), "kind",
                        "instance", "software", "name", "Huren", "implementation",
                        "description", "Huren", "url",
                        json_sprintf("%s/fhir", turn->site->options.public_url), "fhirVersion",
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

/* Whether the path names a single resource, such as Observation/ID. */
static bool
is_instance(const char *name)
{
    char type[32];
    size_t count = strcspn(name, "/");
    snprintf(type, sizeof type, "%.*s", (int)count, name);
    return is_type(type) && name[count] == '/' && name[count + 1] != '_' &&
           name[count + 1] != '$';
}

/* Whether the parameter _format is absent or allows JSON, the only format that is served. */
static bool
takes_json(const struct turn *turn)
{
    char format[100];
    return live_form_value(turn->q->query, "_format", 0, format, sizeof format) == NULL ||
           strstr(format, "json") != NULL;
}

void
fhir_answer(struct turn *turn, const char *path)
{
    unsigned refused;
    const char *name = path[0] == '/' ? path + 1 : path;
    caller_speak(turn);
    if (!takes_json(turn)) {
        fhir_refuse(turn, 406, "not-supported", NULL,
                    _("_format: this server speaks JSON only"));
    } else if (!turn->q->post && strcmp(name, "metadata") == 0) {
        /* The CapabilityStatement needs no token: it reveals no stored data. */
        metadata(turn);
    } else if ((refused = caller_find(turn)) != 0) {
        fhir_refuse(turn, refused, refused == 401 ? "login" : "forbidden", NULL,
                    refused == 401 ? _("send a valid token: Authorization: Bearer TOKEN")
                                   : _("this call needs a token of the role integration"));
    } else if (!turn->q->head &&
               strcmp(name, turn->q->post ? "DiagnosticReport/_search" : types[0]) == 0) {
        fhir_search(turn);
    } else if (is_instance(name)) {
        turn->a->allow = "OPTIONS";
        fhir_refuse(turn, 405, "not-supported", NULL, _(no_read));
    } else if (name[0] != '\0' && !is_type(name)) {
        fhir_refuse(
            turn, 404, "not-supported", NULL,
            _("there is nothing at this address: GET /fhir/metadata says what there is"));
    } else if (!turn->q->post) {
        turn->a->allow = "POST, OPTIONS";
        fhir_refuse(turn, 405, "not-supported", NULL, _("send results by POST"));
    } else {
        post(turn, name);
    }
}
