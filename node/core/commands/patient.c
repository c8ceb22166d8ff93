#include "node/core/commands/patient.h"

#include <ctype.h>
#include <string.h>

#include "proto/patient/identifier.h"
#include "proto/text.h"

enum { RESIDENT_NUMBER_CHARS = 18, OLD_RESIDENT_NUMBER_CHARS = 15 };

bool
patient_split(const char *given, json_t *args)
{
    const char *colon = strchr(given, ':');
    if (strncmp(given, "RI:", 3) == 0) { /* it may be a residence permit, as in the import */
        given = identifier_type_of("RI", text_view(colon + 1));
    }
    return colon != NULL && colon != given && colon[1] != '\0' &&
           json_object_set_new(args, "type", json_stringn(given, strcspn(given, ":"))) == 0 &&
           json_object_set_new(args, "value", json_string(colon + 1)) == 0;
}

bool
patient_argument(struct cli *cli, const char *option, const char *given, json_t *args)
{
    char line[256] = "";
    if (strcmp(given, "-") == 0) {
        if (fgets(line, sizeof line, stdin) == NULL) {
            return cli_fail(cli, "standard input holds no patient");
        }
        line[strcspn(line, "\r\n")] = '\0';
        given = line;
    }
    /* Its check digit and birth date tell a resident number from any other. */
    char number[IDENTIFIER_CHARS_MAX + 1], typed[sizeof "RI:" + IDENTIFIER_CHARS_MAX];
    const struct view bare = text_view(given);
    const char *why = "";
    const bool is_valid =
        identifier_normalise(identifier_type_of("RI", bare), bare, text_view(""),
                             IDENTIFIER_ANY_DAY, number, &why) == STATUS_OK;
    if (is_valid && bare.count == RESIDENT_NUMBER_CHARS) {
        snprintf(typed, sizeof typed, "RI:%s", number);
        given = typed;
    }

    const bool resembles_one = strchr(given, ':') == NULL && isdigit((unsigned char)given[0]) &&
                               bare.count >= OLD_RESIDENT_NUMBER_CHARS;
    if (!is_valid && resembles_one) {
        return cli_fail(cli, "the ID number in %s %s", option, why);
    }
    if (!patient_split(given, args)) {
        return cli_fail(cli, "%s needs TYPE:VALUE, such as RI:11010519491231002X", option);
    }
    return true;
}
