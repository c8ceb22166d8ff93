#include "node/app/web/standards/fhir_patient.h"

#include "proto/base.h"
#include "proto/json/json_set.h"
#include <strings.h>

enum { NAME_CHARS = 200 };

/* For each kind of identity document: Huren's type, its code in HL7 table 0203, and its FHIR
 * system.  Only resident cards have a standard system (WS/T 500). */
static const struct {
    const char *type, *code, *system;
} documents[] = {{"RI", "NNCHN", "urn:oid:2.16.156.10011.1.3"},
                 {"PP", "PPN", "urn:huren:PP"},
                 {"HM", "HM", "urn:huren:HM"},
                 {"TW", "TW", "urn:huren:TW"},
                 {"RP", "RP", "urn:huren:RP"}};
enum { DOCUMENTS = sizeof documents / sizeof *documents };

const char *
fhir_identifier_system(const char *type)
{
    for (size_t i = 0; i < DOCUMENTS; i++) {
        if (strcmp(documents[i].type, type) == 0) {
            return documents[i].system;
        }
    }
    return "";
}

bool
fhir_identifier(const char *system, const char *type, const char *value,
                char out[FHIR_PATIENT_CHARS])
{
    char normal[IDENTIFIER_CHARS_MAX + 1];
    const char *wide = NULL;
    for (size_t i = 0; i < DOCUMENTS; i++) {
        bool named = strcmp(system, documents[i].system) == 0 ||
                     strcmp(type, documents[i].type) == 0 ||
                     strcmp(type, documents[i].code) == 0;
        wide = named ? documents[i].type : wide;
    }

    /* Many clients send no type, and no system or a local one.  The check digit then
     * decides. */
    bool open = wide == NULL && (type[0] == '\0' || strcmp(type, "NI") == 0);

    /* Try "RI" and then "RP", because clients send residence permits as resident cards. */
    static const char *const cards[] = {"RI", "RP"};
    for (size_t i = 0; i < sizeof cards / sizeof *cards; i++) {
        const char *tried = wide != NULL && strcmp(wide, "RI") != 0 ? wide : cards[i];
        if ((wide != NULL || open) &&
            identifier_normalise(tried, text_view(value), text_view(""), IDENTIFIER_ANY_DAY,
                                 normal, NULL) == STATUS_OK) {
            snprintf(out, FHIR_PATIENT_CHARS, "%s:%s", tried, normal);
            return true;
        }
    }
    return false;
}

/* Write the patient's official name, or else the first one listed.  Return false if none is
 * usable. */
static bool
find_name(const json_t *patient, char out[NAME_CHARS])
{
    const json_t *names = json_object_get(patient, "name"), *name = json_array_get(names, 0);
    JSON_EACH (one, names) {
        name = json_says(one, "use", "official") ? one : name;
    }

    const char *family = json_text(name, "family");
    const char *given = json_string_value(json_array_get(json_object_get(name, "given"), 0));
    given = given == NULL ? "" : given;
    bool latin = family[0] != '\0' && (unsigned char)family[0] < 0x80;
    if (json_has_text(name, "text")) {
        snprintf(out, NAME_CHARS, "%s", json_text(name, "text"));
    } else {
        snprintf(out, NAME_CHARS, "%s%s%s", family, latin && given[0] != '\0' ? " " : "",
                 given);
    }
    return out[0] != '\0' && text_is_utf8(text_view(out), NULL);
}

bool
fhir_patient(const json_t *patient, json_t *question)
{
    char found[FHIR_PATIENT_CHARS] = "", name[NAME_CHARS];
    const char *gender = json_text(patient, "gender"), *birth = json_text(patient, "birthDate");
    JSON_EACH (one, json_object_get(patient, "identifier")) {
        const json_t *codes = json_object_get(json_object_get(one, "type"), "coding");
        const char *code = json_text(json_array_get(codes, 0), "code");
        if (!json_says(one, "use", "old") &&
            fhir_identifier(json_text(one, "system"), code, json_text(one, "value"), found)) {
            break;
        }
    }
    if (found[0] == '\0') {
        return false;
    }

    json_set_text(question, "patient", found);
    if (find_name(patient, name)) {
        json_set_text(question, "name", name);
    }
    if (strcmp(gender, "male") == 0 || strcmp(gender, "female") == 0) {
        json_object_set_new(question, "sex", json_string(gender[0] == 'm' ? "M" : "F"));
    }

    json_set_stated(question, "birth_date", birth);
    return true;
}
