#include "node/results/source/document/payload.h"

#include "node/results/documents/resources.h"
#include "node/results/documents/tree.h"
#include "proto/json/json_set.h"
#include "proto/page.h"

/* These elements format a text.  They are not part of the structure of a document. */
static const char formatting[] = "html|div|p|br|span|font|b|i|u|em|strong|sup|sub";

/* The state of parsing one text.  Each document found is appended to `documents`. */
struct reading {
    json_t *documents;
    unsigned depth; /* the text's nesting depth within the outermost document */
    char *error;
    enum status status;
};

static enum status read_text(struct view text, unsigned depth, json_t **documents, char *error);

static enum status
check_depth(unsigned depth, char *error)
{
    if (depth <= PAYLOAD_DEPTH_MAX) {
        return STATUS_OK;
    }
    snprintf(error, PAYLOAD_ERROR_CHARS, _("the document is nested more than %d levels deep"),
             PAYLOAD_DEPTH_MAX);
    return STATUS_TOO_BIG;
}

/* Values such as "<0.5", "[3.5,5.3]" and "<p>text</p>" do not look like documents. */
static bool
looks_like_document(struct view text)
{
    if (text_begins(text, "<") && text.count > 1) {
        struct view rest = view_from(text, 1);
        size_t tag = text_begins_any(rest, formatting);
        bool formatted = tag > 0 && text_begins_any(view_from(rest, tag), " |>|/") > 0;
        return !formatted && (text_has(text, "</") || text_has(text, "/>"));
    }
    if (text_begins(text, "[")) {
        text = text_trim(view_from(text, 1));
    }
    return text_begins(text, "{") && text_begins(text_trim(view_from(text, 1)), "\"");
}

static enum status
convert_text(struct view text, unsigned depth, json_t **out, char *error)
{
    text = text_trim(text);
    if (looks_like_document(text)) {
        return read_text(text, depth + 1, out, error);
    }
    *out = json_stringn_nocheck((const char *)text.bytes, text.count);
    return STATUS_OK;
}

/* Append `value` to the array that `object` has under `name`, stealing the reference. */
static enum status
add_member(json_t *object, const char *name, json_t *value)
{
    return json_array_append_new(json_array_in(object, name), value) == 0 ? STATUS_OK
                                                                          : STATUS_NO_MEMORY;
}

static enum status
add_text(json_t *object, const char *name, const char *text, unsigned depth, char *error)
{
    json_t *value = NULL;
    TRY(convert_text(text_view(text), depth, &value, error));
    return add_member(object, name, value);
}

/* ---- XML ---- */

static bool
is_formatted_text(const struct tree *element)
{
    bool has_text = element->text[0] != '\0';
    for (const struct tree *child = element->first; child != NULL; child = child->next) {
        if (!text_is_any(text_view(child->name), formatting)) {
            return false;
        }
        has_text = has_text || child->before[0] != '\0';
    }
    return has_text && element->first != NULL;
}

static void
write_formatted(const struct tree *element, struct page *out)
{
    for (const struct tree *child = element->first; child != NULL; child = child->next) {
        struct view name = text_view(child->name);
        page_put(out, "%s", child->before);
        if (text_is_any(name, "div|p|br")) {
            page_put(out, "\n");
        } else if (text_is_nocase(name, "sup")) {
            page_put(out, "^");
        }
        write_formatted(child, out);
    }
    page_put(out, "%s", element->text);
}

static enum status
add_formatted(json_t *object, const struct tree *element)
{
    struct page text = {0};
    write_formatted(element, &text);
    const enum status st = add_member(object, "", json_string(text.bytes));
    free(text.bytes);
    return st;
}

/* Add `element` to `parent`.  A generic element, <field name="unit">, goes by its name
 * attribute. */
static enum status
add_element(json_t *parent, const struct tree *element, unsigned depth, char *error)
{
    TRY(check_depth(depth, error));

    /* A .NET DataSet describes its tables in an XML Schema before it lists their rows. */
    if (strcmp(element->name, "schema") == 0 && tree_child(element, "element", NULL) != NULL) {
        return STATUS_OK;
    }

    const char *label = tree_attribute(element, "name");
    bool generic = label[0] != '\0' && text_is_any(text_view(element->name),
                                                   "field|column|col|cell|param|property");
    json_t *object = json_object();
    TRY(add_member(parent, generic ? label : element->name, object));
    for (const struct tree_attribute *attribute = element->attributes; attribute->name != NULL;
         attribute++) {
        if (attribute->qualified || (generic && strcmp(attribute->name, "name") == 0)) {
            continue;
        }
        bool is_content = generic && strcmp(attribute->name, "value") == 0;
        TRY(add_text(object, is_content ? "" : attribute->name, attribute->value, depth,
                     error));
    }
    if (is_formatted_text(element)) {
        return add_formatted(object, element);
    }

    for (const struct tree *child = element->first; child != NULL; child = child->next) {
        if (child->before[0] != '\0') {
            TRY(add_text(object, "", child->before, depth, error));
        }
        TRY(add_element(object, child, depth + 1, error));
    }

    if (element->text[0] != '\0' || element->first == NULL) {
        TRY(add_text(object, "", element->text, depth, error));
    }
    return STATUS_OK;
}

/* Add what a SOAP body carries.  If that is only a document as text, the elements around it are
 * left out, so that the document has the same columns with and without SOAP. */
static enum status
add_soap_body(json_t *model, const struct tree *body, unsigned depth, char *error)
{
    if (tree_child(body, "Fault", NULL) != NULL) {
        snprintf(error, PAYLOAD_ERROR_CHARS,
                 _("the document is a SOAP fault; check the system that sent it"));
        return STATUS_MALFORMED;
    }

    const struct tree *inner = body;
    while (inner->first != NULL && inner->first == inner->last) {
        inner = inner->first;
    }
    if (inner->first == NULL && looks_like_document(text_trim(text_view(inner->text)))) {
        return add_text(model, "", inner->text, depth, error);
    }

    for (const struct tree *child = body->first; child != NULL; child = child->next) {
        TRY(add_element(model, child, depth, error));
    }
    return STATUS_OK;
}

static bool
take_xml(void *user, const struct tree *root)
{
    struct reading *reading = user;
    const struct tree *body = tree_child(root, "Body", NULL);
    json_t *model = json_object();
    json_array_append_new(reading->documents, model);
    if (strcmp(root->name, "Envelope") == 0 && body != NULL) {
        reading->status = add_soap_body(model, body, reading->depth, reading->error);
    } else {
        reading->status = add_element(model, root, reading->depth, reading->error);
    }
    return reading->status == STATUS_OK;
}

static enum status
read_xml(struct reading *reading, struct view text)
{
    const struct tree_sink sink = {NULL, take_xml, reading};
    const char *why = NULL;
    size_t line = 0;
    enum status st = tree_read(text, &sink, &why, &line);
    TRY(reading->status);
    if (st != STATUS_OK && why != NULL) {
        snprintf(reading->error, PAYLOAD_ERROR_CHARS, _("line %zu: %s"), line, why);
    }
    return st;
}

/* ---- JSON ---- */

static enum status add_json(json_t *parent, const char *name, json_t *value, unsigned depth,
                            char *error);

/* Add the array `cells` as a row of a table, whose cells are named by their positions. */
static enum status
add_json_row(json_t *parent, const char *name, json_t *cells, unsigned depth, char *error)
{
    json_t *row = json_object();
    TRY(add_member(parent, name, row));
    JSON_EACH (cell, cells) {
        char position[24];
        snprintf(position, sizeof position, "%zu", cell_at + 1);
        TRY(add_json(row, position, cell, depth + 1, error));
    }
    return STATUS_OK;
}

static enum status
add_json(json_t *parent, const char *name, json_t *value, unsigned depth, char *error)
{
    const char *key;
    json_t *member;
    TRY(check_depth(depth, error));
    if (json_is_array(value)) {
        JSON_EACH (element, value) {
            if (json_is_array(element) && !json_is_object(json_array_get(element, 0))) {
                TRY(add_json_row(parent, name, element, depth, error));
            } else {
                TRY(add_json(parent, name, element, depth + 1, error));
            }
        }
        return STATUS_OK;
    }
    if (json_is_object(value)) {
        json_t *object = json_object();
        TRY(add_member(parent, name, object));
        json_object_foreach(value, key, member)
        {
            TRY(add_json(object, key, member, depth + 1, error));
        }
        return STATUS_OK;
    }
    if (json_is_boolean(value)) {
        return add_text(parent, name, json_is_true(value) ? "true" : "false", depth, error);
    }

    return add_text(parent, name, json_is_string(value) ? json_string_value(value) : "", depth,
                    error);
}

static enum status
read_json(struct reading *reading, struct view text)
{
    if (text_begins(text, "\"")) { /* Some web services serialize their answer twice. */
        json_auto_t *quoted =
            json_loadb((const char *)text.bytes, text.count, JSON_DECODE_ANY, NULL);
        if (quoted != NULL) {
            json_t *inner = NULL;
            TRY(read_text(text_view(json_string_value(quoted)), reading->depth + 1, &inner,
                          reading->error));
            json_array_append_new(reading->documents, inner);
            return STATUS_OK;
        }
    }

    for (size_t at = 0, line = 0;;) {
        json_auto_t *value = NULL;
        enum status st = resources_parse(text, &at, &value, &line);
        if (st == STATUS_MALFORMED) {
            snprintf(reading->error, PAYLOAD_ERROR_CHARS, _("line %zu: this is no JSON"), line);
        } else if (st == STATUS_TOO_BIG) {
            snprintf(reading->error, PAYLOAD_ERROR_CHARS, "%s", resources_limits());
        }
        if (st != STATUS_OK || value == NULL) {
            return st;
        }
        json_t *model = json_object();
        json_array_append_new(reading->documents, model);
        TRY(add_json(model, "", value, reading->depth, reading->error));
    }
}

static enum status
read_text(struct view text, unsigned depth, json_t **documents, char *error)
{
    TRY(check_depth(depth, error));
    json_auto_t *list = json_array();
    struct reading reading = {.documents = list, .depth = depth, .error = error};
    text = text_trim(text);
    TRY(text_begins(text, "<") ? read_xml(&reading, text) : read_json(&reading, text));
    *documents = json_incref(list);
    return STATUS_OK;
}

enum status
payload_read(struct view text, json_t **documents, char error[PAYLOAD_ERROR_CHARS])
{
    error[0] = '\0';
    return read_text(text, 0, documents, error);
}
