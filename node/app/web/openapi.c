#include "node/app/web/openapi.h"

#include "proto/base.h"

#include "node/core/home/embedded.h"
#include "node/exchange/lookup/answer/members.h"
#include "node/results/questions/ask.h"

static const char about[] =
    "Calls of the hospital's system. Each is a POST with a JSON object. Send `Accept: "
    "application/json`: without it, calls that answer with a list give one object a line. A "
    "body may be UTF-8 or GBK, and members that are null count as absent.";

static json_t *
ref(const char *schema)
{
    return json_pack("{s:o}", "$ref", json_sprintf("#/components/schemas/%s", schema));
}

/* ---- request schemas ---- */

static json_t *
words_schema(const char *words)
{
    json_t *list = json_array();
    for (words += strspn(words, " "); *words != '\0'; words += strspn(words, " ")) {
        size_t count = strcspn(words, " ");
        json_array_append_new(list, json_stringn(words, count));
        words += count;
    }
    return json_pack("{s:s,s:o}", "type", "string", "enum", list);
}

static json_t *
member_schema(const struct ask_member *member)
{
    switch (member->how) {
    case ASK_TEXTS:
    case ASK_ITEMS:
        return json_pack("{s:s,s:o,s:i}", "type", "array", "items",
                         strcmp(member->name, "codes") == 0
                             ? ref("ReasonCode")
                             : json_pack("{s:s}", "type", "string"),
                         "maxItems", (int)ask_list_max(member));
    case ASK_FLAG:
        return json_pack("{s:s}", "type", "boolean");
    case ASK_NUMBER:
        return json_pack("{s:s,s:i,s:I}", "type", "integer", "minimum", 0, "maximum",
                         (json_int_t)UINT32_MAX);
    case ASK_WORD:
        return words_schema(member->words);
    case ASK_TIME:
        return json_pack("{s:s,s:s}", "type", "string", "format", "date-time");
    case ASK_ORDER:
        return ref("Order");
    case ASK_DOCTOR:
        return ref("Doctor");
    case ASK_OBJECT:
        return json_pack("{s:s}", "type", "object");
    case ASK_SEX:
        return json_pack("{s:[s,s]}", "type", "string", "integer");
    case ASK_TEXT:
    case ASK_PATIENT:
    case ASK_PATIENT_IF_ANY:
    case ASK_BIRTH:
    case ASK_ENCOUNTER:
        break;
    }
    return json_pack("{s:s}", "type", "string");
}

/* Return the permitted values, separated by blanks, of a text member that its command validates
 * itself.  Return NULL if none are listed here. */
static const char *
words_of(const struct ask_member *member)
{
    static const char *const known[][2] = {{"what", "recognized repeated undone read"},
                                           {"reason", "patient value images other"},
                                           {"purpose", "order treatment wish quality"},
                                           {"basis", "consent treatment emergency"},
                                           {"consent_how", "written electronic oral guardian"},
                                           {"encounter", "outpatient inpatient emergency"},
                                           {"title", "junior intermediate associate chief"},
                                           {"informed", "patient family nobody"}};
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (strcmp(known[i][0], member->name) == 0) {
            return known[i][1];
        }
    }
    return NULL;
}

static json_t *
question_schema(const struct ask *ask)
{
    json_t *properties = json_object(), *required = json_array();
    for (const struct ask_member *member = ask->members; member->name != NULL; member++) {
        json_t *one =
            words_of(member) != NULL ? words_schema(words_of(member)) : member_schema(member);
        json_set_text(one, "description", member->about);
        json_object_set_new(properties, member->name, one);
        if (ask_needs(member)) {
            json_array_append_new(required, json_string(member->name));
        }
    }
    return json_pack("{s:s,s:b,s:o,s:o}", "type", "object", "additionalProperties", 0,
                     "required", required, "properties", properties);
}

/* The reasons for a repeat that any of the rule packs accepts. */
static json_t *
reason_code_schema(const struct policy_set *packs)
{
    json_t *seen = json_object(), *list = json_array();
    for (size_t i = 0; i < policy_set_count(packs); i++) {
        const struct hr_pack *pack = policy_set_pack(packs, i);
        for (size_t k = 0; k < hr_pack_exception_count(pack); k++) {
            struct hr_text code = hr_pack_exception(pack, k)->code;
            if (json_object_getn(seen, code.bytes, code.size) == NULL) {
                json_object_setn_new(seen, code.bytes, code.size, json_true());
                json_array_append_new(list, json_stringn(code.bytes, code.size));
            }
        }
    }

    json_decref(seen);
    return json_pack(
        "{s:s,s:s,s:o}", "type", "string", "description",
        "A reason for a repeat, from all rule packs of this node. A decision's own "
        "pack accepts only some of them.",
        "enum", list);
}

/* ---- response schemas ---- */

/* Return the schema for a name: "Duties" refers to a schema, "integer" is a type, "[Decision]"
 * is an array, and "" allows any value. */
static json_t *
named_schema(const char *name)
{
    char one[40];
    if (name[0] == '[') {
        snprintf(one, sizeof one, "%.*s", (int)strcspn(name + 1, "]"), name + 1);
        return json_pack("{s:s,s:o}", "type", "array", "items", named_schema(one));
    }
    if (name[0] == '\0') {
        return json_object();
    }
    return name[0] >= 'A' && name[0] <= 'Z' ? ref(name) : json_pack("{s:s}", "type", name);
}

static json_t *
enum_schema(const ProtobufCEnumDescriptor *descriptor)
{
    json_t *list = json_array();
    for (unsigned i = 0; i < descriptor->n_values; i++) {
        json_array_append_new(list, json_string(descriptor->values[i].name));
    }
    return json_pack("{s:s,s:o}", "type", "string", "enum", list);
}

static json_t *
value_schema(const ProtobufCFieldDescriptor *field, enum answer_form form)
{
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        const ProtobufCMessageDescriptor *message = field->descriptor;
        return ref(message->short_name);
    }
    if (field->type == PROTOBUF_C_TYPE_ENUM) {
        return enum_schema(field->descriptor);
    }
    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        return named_schema("boolean");
    }
    if (form == ANSWER_TIME) {
        return json_pack("{s:s,s:s}", "type", "string", "format", "date-time");
    }

    const bool is_text = field->type == PROTOBUF_C_TYPE_STRING || form == ANSWER_DAY;
    return named_schema(is_text ? "string" : "integer");
}

static json_t *
field_schema(const ProtobufCFieldDescriptor *field, enum answer_form form)
{
    json_t *one = value_schema(field, form);
    return field->label != PROTOBUF_C_LABEL_REPEATED
               ? one
               : json_pack("{s:s,s:o}", "type", "array", "items", one);
}

/* The schema of a result's status: the issuer's status, or why the result was not opened
 * (lookup/answer/answer.c). */
static json_t *
result_status_schema(void)
{
    static const char *const all[] = {"final",
                                      "corrected",
                                      "preliminary",
                                      "cancelled",
                                      "registered",
                                      "unknown",
                                      "withdrawn",
                                      "corrected, the new version counts",
                                      "corrected, the new version is not here yet",
                                      "held by the issuer",
                                      "withheld here as restricted",
                                      "issuer silent",
                                      "issuer left the network",
                                      "not given by the issuer",
                                      "unreadable",
                                      "not opened",
                                      "open",
                                      "erased by its hospital"};
    json_t *list = json_array();
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        json_array_append_new(list, json_string(all[i]));
    }

    return json_pack("{s:s,s:s,s:o}", "type", "string", "description",
                     "Later releases may add values.", "enum", list);
}

/* Extend a schema so that it also allows null. */
static json_t *
or_null(json_t *schema)
{
    json_t *type = json_object_get(schema, "type");
    if (type == NULL) {
        return json_pack("{s:[o,{s:s}]}", "anyOf", schema, "type", "null");
    }
    json_object_set_new(schema, "type", json_pack("[O,s]", type, "null"));
    return schema;
}

static json_t *
schema_of_member(const struct answer_object *object, const ProtobufCMessageDescriptor *message,
                 const struct answer_member *member)
{
    if (strcmp(object->name, "Result") == 0 && strcmp(member->name, "status") == 0) {
        return ref("ResultStatus");
    }
    if (member->made != NULL) {
        return named_schema(member->made);
    }
    return field_schema(protobuf_c_message_descriptor_get_field_by_name(message, member->name),
                        member->form);
}

static json_t *
object_schema(const struct answer_object *object)
{
    json_t *properties = json_object(), *required = json_array();
    for (size_t i = 0; i < ANSWER_PARTS_MAX && object->parts[i].message != NULL; i++) {
        for (const struct answer_member *member = object->parts[i].members;
             member->name != NULL; member++) {
            json_t *one = schema_of_member(object, object->parts[i].message, member);
            bool null = member->when == ANSWER_OR_NULL || member->when == ANSWER_OPENED;
            one = null ? or_null(one) : one;
            json_set_text(one, "description", member->about);
            json_object_set_new(properties, member->name, one);
            if (member->when == ANSWER_OPENED ||
                (i == 0 && member->with == NULL && member->when != ANSWER_IF_ANY)) {
                json_array_append_new(required, json_string(member->name));
            }
        }
    }

    return json_pack("{s:s,s:s,s:o,s:o}", "type", "object", "description", object->about,
                     "required", required, "properties", properties);
}

/* Copy into the schema `name` the properties of the schema `from` that it lacks, except those
 * in the NULL-terminated list `omitted`. */
static void
inherit(json_t *schemas, const char *name, const char *from, const char *const *omitted)
{
    json_t *properties = json_object_get(json_object_get(schemas, name), "properties");
    json_object_update_missing(properties,
                               json_object_get(json_object_get(schemas, from), "properties"));
    for (; *omitted != NULL; omitted++) {
        json_object_del(properties, *omitted);
    }
}

/* ---- calls ------------------------------------------------------------------------------ */

/* Add a call to `paths`.  This steals the reference to `sent`, the request's schema, which is
 * NULL for a binary body. */
static void
add_call(json_t *paths, const struct ask *call, json_t *sent)
{
    char path[64], text[500];
    int length = snprintf(text, sizeof text, "%s For tokens of the roles", call->about);
    for (unsigned role = LIVE_DOCTOR; role < LIVE_ROLES; role++) {
        if ((call->roles & 1U << role) != 0 && length > 0 && (size_t)length < sizeof text) {
            length += snprintf(text + length, sizeof text - (size_t)length, " %s",
                               live_role_name((enum live_role)role));
        }
    }

    snprintf(path, sizeof path, "/api/v1/%s", call->name);
    json_t *given = call->rows
                        ? json_pack("{s:s,s:o}", "type", "array", "items", ref(call->name))
                        : ref(call->name);
    bool needed = json_array_size(json_object_get(sent, "required")) > 0;
    json_t *body = sent == NULL
                       ? json_pack("{s:b,s:{s:{s:{s:s,s:s,s:s}}}}", "required", 1, "content",
                                   "application/octet-stream", "schema", "type", "string",
                                   "format", "binary", "description",
                                   "The bytes of the file as they are, not encoded as JSON.")
                       : json_pack("{s:b,s:{s:{s:o}}}", "required", (int)needed, "content",
                                   "application/json", "schema", sent);
    json_t *responses = json_pack("{s:{s:s,s:{s:{s:o}}},s:{s:s}}", "200", "description",
                                  "The answer.", "content", "application/json", "schema", given,
                                  "default", "$ref", "#/components/responses/Problem");
    for (const char *const *status = (const char *const[]){"400", "401", "403", NULL};
         *status != NULL; status++) {
        json_object_set(responses, *status, json_object_get(responses, "default"));
    }

    json_object_set_new(responses, "429",
                        json_pack("{s:s}", "$ref", "#/components/responses/Limited"));
    json_object_set_new(
        paths, path,
        json_pack("{s:{s:s,s:o,s:s,s:o,s:o}}", "post", "operationId", call->name, "summary",
                  json_stringn(call->about, strcspn(call->about, ".:")), "description", text,
                  "requestBody", body, "responses", responses));
    if (call->rows && sent != NULL) {
        /* The header is optional, so that the calls of a regenerated client still compile. */
        json_object_set_new(json_object_get(json_object_get(paths, path), "post"), "parameters",
                            json_pack("[{s:s,s:s,s:b,s:s,s:o}]", "name", "Accept", "in",
                                      "header", "required", 0, "description",
                                      "Without this header, or a cursor in `recall`, the "
                                      "answer is not an array, but one "
                                      "object on each line, or status 204 if there is none.",
                                      "schema", words_schema("application/json")));
    }
}

static json_t *
paths_json(void)
{
    json_t *paths = json_object();
    const struct ask *ask;
    for (size_t i = 0; (ask = ask_at(i)) != NULL; i++) {
        add_call(paths, ask, question_schema(ask));
    }

    json_t *launch = question_schema(ask_find("lookup"));
    json_object_set_new(json_object_get(launch, "properties"), "doctor",
                        json_pack("{s:s}", "description",
                                  "Who will read the page, as a text, or as for a look-up."));
    json_object_set_new(
        json_object_get(launch, "properties"), "patient_number",
        json_pack(
            "{s:s,s:s,s:s}", "type", "string", "pattern", "^[A-Za-z0-9][A-Za-z0-9 ._/-]{0,63}$",
            "description",
            "The patient's number in this hospital's PACS, under which images are copied."));
    json_object_set_new(json_object_get(launch, "properties"), "line_ids",
                        json_pack("{s:s,s:{s:s},s:s}", "type", "array", "items", "type",
                                  "string", "description",
                                  "Your ID for each of the items, of at most 64 bytes. It "
                                  "returns in the lines of the call orders."));
    static const char *const flags[][2] = {
        {"peek", "Look up at once, and say in `interrupt` whether the page has to be opened."},
        {"whole_lines", "The HIS cannot split a line, so a partly covered one is kept whole, "
                        "unless the physician waives the rest."}};
    for (size_t i = 0; i < sizeof flags / sizeof *flags; i++) {
        json_object_set_new(
            json_object_get(launch, "properties"), flags[i][0],
            json_pack("{s:s,s:s}", "type", "boolean", "description", flags[i][1]));
    }

    add_call(
        paths,
        &(struct ask){.name = "launch",
                      .about = "Make a link that opens the results of a patient in a browser.",
                      .roles = 1U << LIVE_INTEGRATION},
        launch);
    add_call(paths,
             &(struct ask){.name = "orders",
                           .about = "What the doctor decided on such a page.",
                           .roles = 1U << LIVE_INTEGRATION},
             json_pack("{s:s,s:b,s:[s],s:{s:{s:s,s:s}}}", "type", "object",
                       "additionalProperties", 0, "required", "page", "properties", "page",
                       "type", "string", "description", "The page, as launch named it."));
    add_call(paths,
             &(struct ask){
                 .name = "results",
                 .about =
                     "Take in results of this hospital: the body is a file as huren "
                     "import reads it, HL7 v2, a document by WS/T 500 or a table. Read the "
                     "outcome of each report: the status is 200 also if one is refused. With "
                     "the header `Prefer: handling=strict` it is 422 if any is.",
                 .roles = 1U << LIVE_INTEGRATION | 1U << LIVE_SOURCE,
                 .rows = true},
             NULL);
    return paths;
}

json_t *
openapi(const char *url, const struct policy_set *packs)
{
    const struct embedded_file *file = embedded_find("web/answers.json");
    json_t *schemas = file == NULL ? NULL
                                   : json_loadb((const char *)file->data.bytes,
                                                file->data.count, JSON_REJECT_DUPLICATES, NULL);
    const struct answer_object *object;
    for (size_t i = 0; (object = answer_object_at(i)) != NULL; i++) {
        json_object_set_new(schemas, object->name, object_schema(object));
    }

    inherit(schemas, "ReportRows", "Result",
            (const char *const[]){"decisions", "obligations", "caveats", "preselected",
                                  "acceptable", NULL});
    inherit(schemas, "ReportRow", "Result",
            (const char *const[]){"decisions", "obligations", NULL});
    inherit(schemas, "SharedDecision", "Decision",
            (const char *const[]){"decided", "input", "rules", "duties", NULL});
    json_object_set_new(schemas, "ReasonCode", reason_code_schema(packs));
    json_object_set_new(schemas, "ResultStatus", result_status_schema());
    json_t *problem =
        json_pack("{s:s,s:{s:{s:o}}}", "description", "Why there is no answer.", "content",
                  "application/problem+json", "schema", ref("Problem"));
    json_t *limited =
        json_pack("{s:s,s:{s:{s:s,s:o}},s:O}", "description",
                  "The token has reached its limit of different patients per hour, or too many "
                  "sign-ins are failing.",
                  "headers", "Retry-After", "description", "Seconds to wait.", "schema",
                  named_schema("integer"), "content", json_object_get(problem, "content"));
    json_t *components = json_pack("{s:{s:{s:s,s:s}},s:{s:o,s:o},s:o}", "securitySchemes",
                                   "token", "type", "http", "scheme", "bearer", "responses",
                                   "Problem", problem, "Limited", limited, "schemas", schemas);
    return json_pack("{s:s,s:{s:s,s:s,s:{s:s,s:s},s:s},s:[{s:s}],s:[{s:[]}],s:o,s:o}",
                     "openapi", "3.1.0", "info", "title", "Huren", "version", "1", "license",
                     "name", "Apache-2.0", "identifier", "Apache-2.0", "description", about,
                     "servers", "url", url, "security", "token", "paths", paths_json(),
                     "components", components);
}
