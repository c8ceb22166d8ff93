#include "node/app/web/desk/kept_tests.h"

#include "proto/json/json_set.h"
#include "proto/patient/identifier.h"
#include "proto/patient/person.h"

/* Say whose order it is, in the terms of the daemon's calls. */
static json_t *
whose_order(const json_t *question)
{
    const char *patient = json_text(question, "patient"), *colon = strchr(patient, ':');
    json_auto_t *type =
        colon == NULL ? json_string("RI") : json_stringn(patient, (size_t)(colon - patient));
    const char *number = colon == NULL ? patient : colon + 1;
    json_t *args = json_pack("{s:s,s:s,s:s,s:s}", "type",
                             identifier_type_of(json_string_value(type), text_view(number)),
                             "value", number, "person_id", json_text(question, "person"),
                             "encounter_id", json_text(question, "encounter_id"));

    char birth[PERSON_DATE_CHARS];
    json_set_stated(args, "name", json_text(question, "name"));
    if (person_birth_date(text_view(json_text(question, "birth_date")), birth)) {
        json_set_text(args, "birth_date", birth);
    }
    return args;
}

void
kept_tests_add(json_t *kept, const struct order_model *order, const json_t *question)
{
    json_object_set_new(kept, "whose", whose_order(question));
    ROWS_EACH (row, order->answer.results) {
        if (row->outcome != ROW_UNDECIDED) {
            json_set_flag(json_object_in(kept, "decided"), row->asked, true);
        }
    }

    LINES_EACH (line, order) {
        LINE_PARTS (part, line) {
            JSON_EACH (code, part->ordered ? part->items : NULL) {
                json_set_flag(json_object_in(kept, "ordered"), json_string_value(code), true);
            }
        }
    }
}

void
kept_tests_tell(struct turn *turn, const json_t *kept, bool is_final)
{
    json_auto_t *items = json_array();
    const char *code;
    json_t *flag;
    json_object_foreach(json_object_get(kept, "ordered"), code, flag)
    {
        if (!json_flag(json_object_get(kept, "decided"), code)) {
            json_array_append_new(items, json_string(code));
        }
    }
    if (json_array_size(items) == 0) {
        return;
    }

    json_t *args = json_pack("{s:O,s:b}", "items", items, "is_final", is_final);
    json_object_update(args, json_object_get(kept, "whose"));
    struct site_reply reply = turn_call(turn, "ordered", args);
    site_reply_free(&reply);
}
