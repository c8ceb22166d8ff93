#include "node/exchange/lookup/answer/fields.h"

#include "node/core/charter/charter.h"
#include "proto/json/pbjson.h"

enum { KNOWN_MEMBERS = 509 };

/* The protobuf field descriptors for the `name` and `with` of an answer_member. */
struct member_fields {
    const struct answer_member *member;
    const ProtobufCFieldDescriptor *value, *with;
};

/* Return a member's field descriptors.  Each thread caches them, since every result needs
 * them. */
static struct member_fields
fields_of(const ProtobufCMessage *message, const struct answer_member *member)
{
    static thread_local struct member_fields known[KNOWN_MEMBERS];
    struct member_fields *fields = &known[(uintptr_t)member / sizeof *member % KNOWN_MEMBERS];
    if (fields->member != member) {
        fields->member = member;
        fields->value =
            protobuf_c_message_descriptor_get_field_by_name(message->descriptor, member->name);
        fields->with = member->with == NULL ? NULL
                                            : protobuf_c_message_descriptor_get_field_by_name(
                                                  message->descriptor, member->with);
    }
    return *fields;
}

static const void *
field_at(const ProtobufCMessage *message, unsigned offset)
{
    return (const char *)message + offset;
}

/* Whether JSON would show the field as null, false, "" or [], or, if `or_zero`, as 0. */
static bool
is_empty(const ProtobufCMessage *message, const ProtobufCFieldDescriptor *field,
         enum answer_form form, bool or_zero)
{
    const void *value = field_at(message, field->offset);
    if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        return *(const size_t *)field_at(message, field->quantifier_offset) == 0;
    }
    if (form != ANSWER_PLAIN) {
        const int64_t number = *(const int64_t *)value;
        return form == ANSWER_COUNT ? number < 0 || (or_zero && number == 0) : number == 0;
    }

    switch ((int)field->type) {
    case PROTOBUF_C_TYPE_STRING:
        return *(const char *const *)value != NULL && **(const char *const *)value == '\0';
    case PROTOBUF_C_TYPE_MESSAGE:
        return *(const ProtobufCMessage *const *)value == NULL;
    case PROTOBUF_C_TYPE_BOOL:
        return !*(const protobuf_c_boolean *)value;
    case PROTOBUF_C_TYPE_INT32:
    case PROTOBUF_C_TYPE_UINT32:
        return or_zero && *(const uint32_t *)value == 0;
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_UINT64:
        return or_zero && *(const uint64_t *)value == 0;
    default:
        return false;
    }
}

void
fields_add_formed(struct json_out *out, const char *name, int64_t value, enum answer_form form)
{
    char text[26] = "";
    if (form == ANSWER_COUNT) {
        json_out_new(out, name, value < 0 ? json_null() : json_integer(value));
        return;
    }
    if (value != 0) {
        (form == ANSWER_DAY ? charter_date : charter_time_text)(value, text);
    }
    json_out_string(out, name, text);
}

/* Write a nested message as JSON, using its answer_member table if it has one. */
static void
add_message(struct json_out *out, const char *name, const ProtobufCMessage *message)
{
    const struct answer_object *object =
        message == NULL ? NULL : answer_object_of(message->descriptor);
    if (object == NULL) {
        json_out_new(out, name, message == NULL ? json_null() : pb_json(message, NULL));
        return;
    }
    json_out_object(out, name);
    fields_add(out, message, object->parts[0].members, FIELDS_ALL);
    json_out_close(out);
}

static void
add_field(struct json_out *out, const ProtobufCMessage *message,
          const ProtobufCFieldDescriptor *field, const struct answer_member *member)
{
    const void *value = field_at(message, field->offset);
    const bool is_text = field->type == PROTOBUF_C_TYPE_STRING;

    if (member->form != ANSWER_PLAIN) {
        fields_add_formed(out, member->name, *(const int64_t *)value, member->form);
    } else if (field->type == PROTOBUF_C_TYPE_UINT32 &&
               field->label != PROTOBUF_C_LABEL_REPEATED) {
        json_out_integer(out, member->name, *(const uint32_t *)value);
    } else if (!is_text && field->type != PROTOBUF_C_TYPE_MESSAGE) {
        json_out_new(out, member->name, pb_json_field(message, field, NULL));
    } else if (field->label == PROTOBUF_C_LABEL_REPEATED) {
        json_out_array(out, member->name);
        for (size_t i = 0; i < *(const size_t *)field_at(message, field->quantifier_offset);
             i++) {
            if (is_text) {
                json_out_string(out, NULL, (*(char *const *const *)value)[i]);
            } else {
                add_message(out, NULL, (*(ProtobufCMessage *const *const *)value)[i]);
            }
        }
        json_out_close(out);
    } else if (is_text) {
        json_out_string(out, member->name, *(const char *const *)value);
    } else {
        add_message(out, member->name, *(const ProtobufCMessage *const *)value);
    }
}

void
fields_add(struct json_out *out, const ProtobufCMessage *message,
           const struct answer_member *all, uint64_t chosen)
{
    uint64_t bit = 1;
    for (const struct answer_member *member = all; member->name != NULL; member++, bit <<= 1) {
        assert(bit != 0);
        if ((chosen & bit) == 0 || member->made != NULL ||
            (message == NULL && member->when != ANSWER_OPENED)) {
            continue;
        }
        if (message == NULL) {
            json_out_new(out, member->name, json_null());
            continue;
        }
        const struct member_fields fields = fields_of(message, member);
        const bool empty =
            is_empty(message, fields.value, member->form, member->when == ANSWER_IF_ANY);
        if (empty &&
            (member->when == ANSWER_IF_ANY ||
             (fields.with != NULL && is_empty(message, fields.with, ANSWER_PLAIN, false)))) {
            continue;
        }
        if (empty && member->when == ANSWER_OR_NULL) {
            json_out_new(out, member->name, json_null());
        } else {
            add_field(out, message, fields.value, member);
        }
    }
}

const ProtobufCMessage *
fields_part(const Hr__Answer__Result *result, size_t part)
{
    const Hr__Report *report = result->row == NULL ? NULL : result->row->report;
    if (report == NULL) {
        return part == 0 ? &result->base : NULL;
    }
    const ProtobufCMessage *const parts[ANSWER_PARTS_MAX] = {
        &result->base, &report->items[0]->base, &report->base, &result->row->base};
    return parts[part];
}

const char *
fields_text(const Hr__Answer__Result *result, const struct answer_member *shown)
{
    const struct answer_part *parts = answer_object_of(result->base.descriptor)->parts;
    for (size_t i = 0; i < ANSWER_PARTS_MAX; i++) {
        const ProtobufCMessage *message = fields_part(result, i);
        for (const struct answer_member *member = parts[i].members;
             message != NULL && member->name != NULL; member++) {
            if (member == shown) {
                return *(char *const *)field_at(message,
                                                fields_of(message, member).value->offset);
            }
        }
    }
    return "";
}

/* ---- comparing ---- */

static bool is_same_message(const ProtobufCMessage *one, const ProtobufCMessage *other);

/* Compare element `index` of two arrays.  Values of a type that no answer has count as
 * different, which would only make the answer longer. */
static bool
is_same_element(ProtobufCType type, const void *one, const void *other, size_t index)
{
    switch ((int)type) {
    case PROTOBUF_C_TYPE_STRING: {
        const char *first = ((char *const *)one)[index],
                   *second = ((char *const *)other)[index];
        return first == second ||
               (first != NULL && second != NULL && strcmp(first, second) == 0);
    }
    case PROTOBUF_C_TYPE_BYTES: {
        const ProtobufCBinaryData *first = one, *second = other;
        return view_equal((struct view){first[index].data, first[index].len},
                          (struct view){second[index].data, second[index].len});
    }
    case PROTOBUF_C_TYPE_MESSAGE:
        return is_same_message(((ProtobufCMessage *const *)one)[index],
                               ((ProtobufCMessage *const *)other)[index]);
    case PROTOBUF_C_TYPE_BOOL:
    case PROTOBUF_C_TYPE_ENUM:
    case PROTOBUF_C_TYPE_INT32:
    case PROTOBUF_C_TYPE_UINT32:
        return ((const uint32_t *)one)[index] == ((const uint32_t *)other)[index];
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_UINT64:
        return ((const uint64_t *)one)[index] == ((const uint64_t *)other)[index];
    default:
        return false;
    }
}

static bool
is_same_field(const ProtobufCMessage *one, const ProtobufCMessage *other,
              const ProtobufCFieldDescriptor *field)
{
    const void *first = field_at(one, field->offset), *second = field_at(other, field->offset);
    if (field->label != PROTOBUF_C_LABEL_REPEATED) {
        const bool has_presence = field->quantifier_offset != 0;
        return !has_presence && is_same_element(field->type, first, second, 0);
    }
    const size_t count = *(const size_t *)field_at(one, field->quantifier_offset);
    bool same = count == *(const size_t *)field_at(other, field->quantifier_offset);
    for (size_t i = 0; same && i < count; i++) {
        same = is_same_element(field->type, *(void *const *)first, *(void *const *)second, i);
    }
    return same;
}

static bool
is_same_message(const ProtobufCMessage *one, const ProtobufCMessage *other)
{
    if (one == NULL || other == NULL || one == other) {
        return one == other;
    }
    bool same = true;
    for (unsigned i = 0; same && i < one->descriptor->n_fields; i++) {
        same = is_same_field(one, other, &one->descriptor->fields[i]);
    }
    return same;
}

static bool
is_same_in_all(const ProtobufCMessage *const *messages, size_t count,
               const ProtobufCFieldDescriptor *field)
{
    for (size_t i = 1; field != NULL && i < count; i++) {
        if (!is_same_field(messages[0], messages[i], field)) {
            return false;
        }
    }
    return true;
}

uint64_t
fields_shared(const ProtobufCMessage *const *messages, size_t count,
              const struct answer_member *all)
{
    uint64_t chosen = FIELDS_ALL, bit = 1;
    for (const struct answer_member *member = all; member->name != NULL; member++, bit <<= 1) {
        bool shared = !member->in_row && member->made == NULL;
        if (shared && messages[0] != NULL) {
            const struct member_fields fields = fields_of(messages[0], member);
            shared = is_same_in_all(messages, count, fields.value) &&
                     is_same_in_all(messages, count, fields.with);
        }
        if (!shared) {
            chosen &= ~bit;
        }
    }
    return chosen;
}
