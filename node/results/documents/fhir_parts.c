#include "node/results/documents/fhir_parts.h"

#include "proto/base.h"

static const char modifier_refusal[] =
    N_("it has a modifierExtension or implicitRules, which may change its meaning "
       "and is not understood here");

struct walk {
    const struct resources *all;
    const json_t *report;
    json_t *seen; /* the set of visited resources, keyed by address */
    struct fhir_parts found;
};

static const json_t *
find(const struct walk *walk, const json_t *owner, const json_t *reference)
{
    return resources_find_in(walk->all, walk->report, owner, reference);
}

static void
refuse(struct walk *walk, const char *code, const char *text)
{
    if (walk->found.text == NULL) {
        walk->found.code = code;
        walk->found.text = text;
    }
}

bool
fhir_is_confidential(const json_t *resource)
{
    const json_t *labels = resource_get(resource, "meta/security");
    bool held = labels != NULL && !json_is_array(labels);
    JSON_EACH (label, labels) {
        held = held || !text_is_any(text_view(resource_text(label, "code")), "U|L|M|N|TREAT");
    }
    return held;
}

/* Does the value contain a modifierExtension or implicitRules?  The JSON parser bounds the
 * depth of this recursion. */
static bool
has_modifier(const json_t *value)
{
    const char *name;
    json_t *member;
    const json_t *modifiers = json_object_get(value, "modifierExtension");
    bool has =
        (modifiers != NULL && (!json_is_array(modifiers) || json_array_size(modifiers) > 0)) ||
        json_object_get(value, "implicitRules") != NULL;
    json_object_foreach((json_t *)(uintptr_t)value, name, member)
    {
        has = has || has_modifier(member);
    }
    for (size_t i = 0; !has && i < json_array_size(value); i++) {
        has = has_modifier(json_array_get(value, i));
    }
    return has;
}

/* ---- comparing subjects ---- */

/* Return identifier `index` of a subject.  Index 0 is the Reference's own, which may be NULL,
 * and the Patient's follow. */
static const json_t *
identifier_at(const json_t *subject, const json_t *patient, size_t index)
{
    return index == 0 ? json_object_get(subject, "identifier")
                      : json_array_get(json_object_get(patient, "identifier"), index - 1);
}

static size_t
identifier_count(const json_t *patient)
{
    enum { COMPARED_MAX = 32 };
    size_t count = json_array_size(json_object_get(patient, "identifier"));
    return 1 + (count < COMPARED_MAX ? count : COMPARED_MAX);
}

/* Is this resource about the report's patient?  It must name the same subject, or none. */
static bool
is_same_subject(const struct walk *walk, const json_t *part)
{
    const json_t *ours = json_object_get(walk->report, "subject"),
                 *its = json_object_get(part, "subject");
    const json_t *one = find(walk, walk->report, ours), *other = find(walk, part, its);
    const char *reference = resource_text(its, "reference");
    if (its == NULL ||
        (one != NULL && one == other && json_object_get(its, "identifier") == NULL)) {
        return true;
    }
    if (reference[0] == '\0' && json_object_get(its, "identifier") == NULL) {
        const char *name = resource_text(its, "display");
        return strcmp(name, resource_text(ours, "display")) == 0 ||
               strcmp(name, resource_text(one, "name/text")) == 0;
    }

    bool same = one == other &&
                (one != NULL || (reference[0] != '\0' &&
                                 strcmp(reference, resource_text(ours, "reference")) == 0));
    for (size_t i = 0; i < identifier_count(one); i++) {
        for (size_t k = 0; k < (one == other ? 1 : identifier_count(other)); k++) {
            const json_t *first = identifier_at(ours, one, i),
                         *second = identifier_at(its, other, k);
            const char *xs = resource_text(first, "system"),
                       *ys = resource_text(second, "system");
            bool equal =
                strcmp(resource_text(first, "value"), resource_text(second, "value")) == 0;
            if (resource_text(first, "value")[0] == '\0' ||
                resource_text(second, "value")[0] == '\0' ||
                strcmp(resource_text(first, "use"), "old") == 0 ||
                strcmp(resource_text(second, "use"), "old") == 0) {
                continue;
            }
            if (!equal && strcmp(xs, ys) == 0 && (xs[0] != '\0' || i + k == 0)) {
                return false;
            }
            same = same || (equal && (xs[0] == '\0' || ys[0] == '\0' || strcmp(xs, ys) == 0));
        }
    }
    return same;
}

/* ---- all parts ---- */

static void
visit(struct walk *walk, const json_t *part, int depth)
{
    static const char *const members[] = {"result",  "hasMember", "specimen", "imagingStudy",
                                          "basedOn", "subject",   "parent"};
    char key[24];
    snprintf(key, sizeof key, "%p", (const void *)part);
    if (json_object_get(walk->seen, key) != NULL) {
        return;
    }

    json_object_set_new(walk->seen, key, json_true());
    walk->found.confidential = walk->found.confidential ||
                               (!resource_is(part, "Observation") &&
                                !resource_is(part, "Specimen") && fhir_is_confidential(part));
    if (has_modifier(part)) {
        refuse(walk, "extension", modifier_refusal);
    }

    /* A withdrawal skips the remaining checks, so that a report published by mistake can be
     * withdrawn as it was sent. */
    if (text_is_any(text_view(resource_text(walk->report, "status")),
                    "entered-in-error|cancelled")) {
        return;
    }

    if (json_object_get(part, "focus") != NULL) {
        refuse(walk, "not-supported",
               N_("a result has a focus, so it is not about the patient but, for example, a "
                  "fetus or a donor"));
    } else if (part != walk->report && !is_same_subject(walk, part)) {
        refuse(walk, "business-rule",
               N_("a result, specimen, study or order of this report names another subject "
                  "than the report"));
    }

    for (size_t m = 0; m < sizeof members / sizeof *members; m++) {
        const json_t *list = json_object_get(part, members[m]);
        size_t count = json_is_array(list) ? json_array_size(list) : list != NULL;
        for (size_t i = 0; i < count; i++) {
            const json_t *one =
                find(walk, part, json_is_array(list) ? json_array_get(list, i) : list);
            if (one != NULL && depth < FHIR_PARTS_DEPTH_MAX + 2) {
                visit(walk, one, depth + 1);
            }
            if (strcmp(members[m], "hasMember") == 0 &&
                (one == NULL || depth >= FHIR_PARTS_DEPTH_MAX)) {
                refuse(walk, "not-found",
                       N_("a member of a result (hasMember) is not sent with it, or is nested "
                          "too deeply"));
            }
        }
    }
}

struct fhir_parts
fhir_parts_check(const struct resources *all, const json_t *entry, const json_t *report)
{
    struct walk walk = {.all = all, .report = report, .seen = json_object()};
    walk.found.confidential = fhir_is_confidential(all->root);
    if (has_modifier(entry) || json_object_get(all->root, "implicitRules") != NULL ||
        json_object_get(all->root, "modifierExtension") != NULL) {
        refuse(&walk, "extension", modifier_refusal);
    }
    visit(&walk, report, 0);
    json_decref(walk.seen);
    return walk.found;
}
