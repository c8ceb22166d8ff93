#include "node/core/charter/settings_diff.h"

#include "proto/base.h"

enum { VALUE_CHARS = 60 }; /* If a value needs more room, only the setting's name is shown. */

#define ACCESS_SETTINGS "bases|basis_required|user_required"

/* A field as JSON, which can be compared and printed whatever its type. */
static json_t *
value_of(const Hr__NetworkSettings *settings, const ProtobufCFieldDescriptor *field)
{
    const void *at = (const char *)settings + field->offset;
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        const size_t *count = (const void *)((const char *)settings + field->quantifier_offset);
        json_t *list = json_array();
        assert(field->type == PROTOBUF_C_TYPE_STRING);
        for (size_t i = 0; i < *count; i++) {
            json_array_append_new(list, json_string((*(char **const *)at)[i]));
        }
        return list;
    }
    if (field->type == PROTOBUF_C_TYPE_STRING) {
        return json_string(*(char *const *)at);
    }
    if (field->type == PROTOBUF_C_TYPE_BYTES) {
        const ProtobufCBinaryData *binary = at;
        return json_stringn_nocheck(binary->len == 0 ? "" : (const char *)binary->data,
                                    binary->len);
    }
    if (field->type == PROTOBUF_C_TYPE_BOOL) {
        return json_boolean(*(const protobuf_c_boolean *)at);
    }

    const uint64_t number =
        field->type == PROTOBUF_C_TYPE_UINT64 ? *(const uint64_t *)at : *(const uint32_t *)at;
    return number == 0 ? json_string(_("the default")) : json_integer((json_int_t)number);
}

static bool
format_value(const json_t *value, char out[VALUE_CHARS])
{
    const size_t count = json_dumpb(value, out, VALUE_CHARS - 1, JSON_ENCODE_ANY);
    return count > 0 && count < VALUE_CHARS;
}

bool
settings_diff(const Hr__NetworkSettings *before, const Hr__NetworkSettings *after, char *out,
              size_t cap)
{
    const Hr__NetworkSettings defaults = HR__NETWORK_SETTINGS__INIT;
    bool is_only_access = true;
    out[0] = '\0';
    for (unsigned i = 0; i < hr__network_settings__descriptor.n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &hr__network_settings__descriptor.fields[i];
        json_auto_t *one = value_of(before == NULL ? &defaults : before, field);
        json_auto_t *other = value_of(after == NULL ? &defaults : after, field);
        char from[VALUE_CHARS] = "", to[VALUE_CHARS] = "";
        const size_t used = strlen(out);
        if (json_equal(one, other)) {
            continue;
        }
        const bool shown = field->type != PROTOBUF_C_TYPE_BYTES && format_value(one, from) &&
                           format_value(other, to);
        snprintf(out + used, cap - used, shown ? "%s%s (%s → %s)" : "%s%s",
                 used == 0 ? "" : ", ", field->name, from, to);
        is_only_access &= text_is_any(text_view(field->name), ACCESS_SETTINGS);
    }
    return is_only_access;
}

static bool
belong_together(const char *a, const char *b)
{
    static const char *const groups[] = {ACCESS_SETTINGS, "format|open_summaries|replication"};
    for (size_t i = 0; i < sizeof groups / sizeof *groups; i++) {
        if (text_is_any(text_view(a), groups[i])) {
            return text_is_any(text_view(b), groups[i]);
        }
    }
    return strcmp(a, b) == 0;
}

static void
copy_field(Hr__NetworkSettings *to, const Hr__NetworkSettings *from,
           const ProtobufCFieldDescriptor *field)
{
    static const size_t sizes[PROTOBUF_C_TYPE_MESSAGE + 1] = {
        [PROTOBUF_C_TYPE_UINT32] = sizeof(uint32_t),
        [PROTOBUF_C_TYPE_UINT64] = sizeof(uint64_t),
        [PROTOBUF_C_TYPE_BOOL] = sizeof(protobuf_c_boolean),
        [PROTOBUF_C_TYPE_STRING] = sizeof(char *),
        [PROTOBUF_C_TYPE_BYTES] = sizeof(ProtobufCBinaryData)};
    size_t size = sizes[field->type];
    assert(size > 0);
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        memcpy((char *)to + field->quantifier_offset,
               (const char *)from + field->quantifier_offset, sizeof(size_t));
        size = sizeof(void *);
    }
    memcpy((char *)to + field->offset, (const char *)from + field->offset, size);
}

void
settings_merge(Hr__NetworkSettings *to, const Hr__NetworkSettings *before,
               const Hr__NetworkSettings *after, const Hr__NetworkSettings *source)
{
    const ProtobufCMessageDescriptor *descriptor = &hr__network_settings__descriptor;
    for (unsigned i = 0; i < descriptor->n_fields; i++) {
        json_auto_t *one = value_of(before, &descriptor->fields[i]),
                    *other = value_of(after, &descriptor->fields[i]);
        for (unsigned k = 0; k < descriptor->n_fields && !json_equal(one, other); k++) {
            if (belong_together(descriptor->fields[i].name, descriptor->fields[k].name)) {
                copy_field(to, source, &descriptor->fields[k]);
            }
        }
    }
}

void
settings_use_digests(Hr__NetworkSettings *settings)
{
    enum { COSIGN_S = 60 };
    static char digest[] = "digest";
    settings->replication = digest;
    if (settings->cosign_s == 0) {
        settings->cosign_s = COSIGN_S;
    }
}
