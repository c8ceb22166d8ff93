#include "node/results/documents/resources.h"

#include "proto/base.h"

enum { NAME_CHARS = 80, ADDRESS_CHARS = 600, VALUES_MAX = 4000000 };

/* ---- reading -------------------------------------------------------------------------------
 */

/* Put quotes around each number, so that it is kept as written.  Syntax errors are left for the
 * parser to find. */
static char *
quote_numbers(struct view text, size_t *count)
{
    char *out = xmalloc(2 * text.count + 1);
    size_t length = 0;
    bool string = false, number = false;
    for (size_t i = 0; i < text.count; i++) {
        char character = (char)text.bytes[i];
        bool part = number && character != '\0' && strchr("0123456789+-.eE", character) != NULL;
        bool begins =
            !string && !number && (character == '-' || (character >= '0' && character <= '9'));
        if (begins || (number && !part)) {
            out[length++] = '"';
            number = begins;
        }
        out[length++] = character;
        if (string && character == '\\' && i + 1 < text.count) {
            out[length++] = (char)text.bytes[++i];
        } else if (character == '"') {
            string = !string;
        }
    }

    if (number) {
        out[length++] = '"';
    }

    *count = length;
    return out;
}

/* Return the offset after the closing bracket of the JSON value at `at`.  Add an upper bound of
 * its number of values to *values. */
static size_t
end_of(struct view text, size_t at, size_t *values)
{
    size_t depth = 0;
    bool string = false;
    for (; at < text.count; at++) {
        uint8_t byte = text.bytes[at];
        if (string) {
            at += byte == '\\';
            string = byte != '"';
        } else if (byte == '"') {
            string = true;
        } else if (byte == '{' || byte == '[') {
            depth++;
            ++*values;
        } else if (byte == ',') {
            ++*values;
        } else if ((byte == '}' || byte == ']') && depth > 0 && --depth == 0) {
            return at + 1;
        }
    }
    return text.count;
}

bool
resources_have_too_many(struct view text)
{
    size_t values = 0;
    (void)end_of(text, 0, &values);
    return values > VALUES_MAX;
}

enum status
resources_parse(struct view text, size_t *at, json_t **out, size_t *line)
{
    static const uint8_t mark[] = {0xef, 0xbb, 0xbf};
    json_error_t wrong = {.line = 1};
    size_t begin = *at, count;
    *out = NULL;
    if (begin == 0 && text.count > sizeof mark && memcmp(text.bytes, mark, sizeof mark) == 0) {
        begin = sizeof mark;
    }

    while (begin < text.count && strchr(" \t\r\n", (char)text.bytes[begin]) != NULL &&
           text.bytes[begin] != '\0') {
        begin++;
    }
    if (begin == text.count) {
        *at = begin;
        return STATUS_OK;
    }

    size_t values = 0;
    *at = end_of(text, begin, &values);
    if (*at - begin > RESOURCES_BYTES_MAX || values > VALUES_MAX) {
        return STATUS_TOO_BIG;
    }

    char *quoted = quote_numbers((struct view){text.bytes + begin, *at - begin}, &count);
    *out = json_loadb(quoted, count, JSON_REJECT_DUPLICATES, &wrong);
    free(quoted);
    if (*out != NULL) {
        return STATUS_OK;
    }
    if (json_error_code(&wrong) == json_error_stack_overflow) {
        return STATUS_TOO_BIG;
    }

    *line = (size_t)wrong.line;
    for (size_t i = 0; i < begin; i++) {
        *line += text.bytes[i] == '\n';
    }
    return STATUS_MALFORMED;
}

const char *
resources_limits(void)
{
    static_assert(JSON_PARSER_MAX_DEPTH == 2048, "the message names jansson's limit");
    return _("a JSON value has more than 64 MiB or 4 million members, or is nested more than "
             "2048 levels deep: "
             "write several smaller ones, one after another");
}

/* ---- members ---- */

const json_t *
resource_get(const json_t *resource, const char *path)
{
    while (resource != NULL && path[0] != '\0') {
        const size_t count = strcspn(path, "/");
        resource = json_is_array(resource) ? json_array_get(resource, 0) : resource;
        resource = json_object_getn(resource, path, count);
        path += count + (path[count] == '/');
    }
    return resource;
}

const char *
resource_text(const json_t *resource, const char *path)
{
    const json_t *value = resource_get(resource, path);
    const char *text =
        json_string_value(json_is_array(value) ? json_array_get(value, 0) : value);
    return text == NULL ? "" : text;
}

bool
resource_is(const json_t *resource, const char *type)
{
    return strcmp(resource_text(resource, "resourceType"), type) == 0;
}

/* ---- references ---- */

/* Return the "Type/id" at the end of an address, without any version, or NULL if there is
 * none. */
static const char *
relative(const char *address, char out[ADDRESS_CHARS])
{
    snprintf(out, ADDRESS_CHARS, "%s", address);
    char *version = strstr(out, "/_history/");
    if (version != NULL) {
        *version = '\0';
    }
    char *id = strrchr(out, '/');
    if (id == NULL) {
        return NULL;
    }
    *id = '\0';
    char *type = strrchr(out, '/');
    *id = '/';
    return type == NULL ? out : type + 1;
}

/* Two copies of one Patient may differ in anything but their identifiers, and those of an
 * Organization or Practitioner in anything at all. */
static bool
is_copy(const json_t *a, const json_t *b)
{
    return json_equal(a, b) || resource_is(a, "Organization") ||
           resource_is(a, "Practitioner") ||
           (resource_is(a, "Patient") &&
            json_equal(json_object_get(a, "identifier"), json_object_get(b, "identifier")));
}

static void
add_address(struct resources *resources, const char *address, const json_t *resource)
{
    const json_t *known = json_object_get(resources->index, address);
    if (known == NULL || !is_copy(known, resource)) {
        json_object_set(resources->index, address,
                        known == NULL ? (json_t *)(uintptr_t)resource : json_null());
    }
}

/* Return the key under which the index stores the base URL of a resource's server. */
static const char *
server_key(const json_t *resource, char out[NAME_CHARS])
{
    snprintf(out, NAME_CHARS, "\n%p", (const void *)resource);
    return out;
}

/* Return the base URL of a resource's server, with its final slash, or "" if it is unknown. */
static const char *
server_of(const struct resources *resources, const json_t *resource)
{
    char key[NAME_CHARS];
    return json_text(resources->index, server_key(resource, key));
}

void
resources_open(json_t *root, struct resources *out)
{
    char address[ADDRESS_CHARS], place[RESOURCES_PLACE_CHARS];
    const json_t *one;
    *out = (struct resources){root, json_object()};
    for (size_t i = 0; (one = resources_at(out, i, place)) != NULL; i++) {
        const char *url =
            resource_is(root, "Bundle")
                ? resource_text(json_array_get(json_object_get(root, "entry"), i), "fullUrl")
                : "";
        const char *id = resource_text(one, "id");
        snprintf(address, sizeof address, "%s/%s", resource_text(one, "resourceType"), id);
        if (url[0] != '\0') {
            add_address(out, url, one);
        }
        if (id[0] != '\0') {
            add_address(out, address, one);
        }
        const char *end = strncmp(url, "http", 4) == 0 ? relative(url, address) : NULL;
        if (end != NULL &&
            strncmp(end, resource_text(one, "resourceType"), strcspn(end, "/")) == 0) {
            char key[NAME_CHARS];
            json_object_set_new(out->index, server_key(one, key),
                                json_stringn_nocheck(address, (size_t)(end - address)));
        }
    }
}

void
resources_close(struct resources *resources)
{
    json_decref(resources->index);
    resources->index = NULL;
}

const json_t *
resources_at(const struct resources *resources, size_t index, char place[RESOURCES_PLACE_CHARS])
{
    if (!resource_is(resources->root, "Bundle")) {
        snprintf(place, RESOURCES_PLACE_CHARS, "%.60s",
                 resource_text(resources->root, "resourceType"));
        return index == 0 ? resources->root : NULL;
    }
    const json_t *entry = json_array_get(json_object_get(resources->root, "entry"), index);
    const json_t *one = json_object_get(entry, "resource");
    snprintf(place, RESOURCES_PLACE_CHARS, "Bundle.entry[%zu].resource", index);
    return entry != NULL && one == NULL ? entry : one;
}

const json_t *
resources_find(const struct resources *resources, const json_t *owner, const json_t *reference)
{
    char address[ADDRESS_CHARS];
    const char *text = json_is_string(reference) ? json_string_value(reference)
                                                 : resource_text(reference, "reference");
    if (text[0] == '#') {
        const json_t *contained = json_object_get(owner, "contained");
        JSON_EACH (one, contained) {
            if (strcmp(resource_text(one, "id"), text + 1) == 0) {
                return one;
            }
        }
        return NULL;
    }

    const char *end = relative(text, address);
    if (end == NULL) {
        const json_t *found = json_object_get(resources->index, text);
        return json_is_object(found) ? found : NULL;
    }

    char whole[2 * ADDRESS_CHARS];
    snprintf(whole, sizeof whole, "%s%s", end == address ? server_of(resources, owner) : "",
             address);
    const json_t *found = json_object_get(resources->index, whole);
    /* Fall back to "Type/id", unless that resource is on another server. */
    if (found == NULL) {
        found = json_object_get(resources->index, end);
        const char *server = server_of(resources, found);
        found = strcmp(whole, end) == 0 || strncmp(whole, server, strlen(server)) == 0 ? found
                                                                                       : NULL;
    }
    return json_is_object(found) ? found : NULL;
}

const json_t *
resources_find_in(const struct resources *resources, const json_t *container,
                  const json_t *owner, const json_t *reference)
{
    bool local = resource_text(reference, "reference")[0] == '#';
    const json_t *found = local || server_of(resources, owner)[0] != '\0'
                              ? resources_find(resources, owner, reference)
                              : NULL;
    return found != NULL || (!local && server_of(resources, owner)[0] != '\0')
               ? found
               : resources_find(resources, container, reference);
}
