/* lookup/compact.c: the rule texts, which the shorter forms of an answer state only once. */
#include "node/exchange/lookup/answer/show.h"
#include "proto/base.h"
#include "proto/json/json_set.h"

void
lookup_move_rules(json_t *decision, json_t *rules)
{
    static const char *const members[] = {"rules", "duties"};
    json_t *pack = json_object_in(rules, json_text(decision, "pack"));
    json_t *scopes = json_object_get(decision, "scopes"),
           *texts = json_object_in(pack, "scopes");
    for (size_t i = 0; i < sizeof members / sizeof *members; i++) {
        json_object_update_missing(json_object_in(pack, members[i]),
                                   json_object_get(decision, members[i]));
        json_object_del(decision, members[i]);
    }

    JSON_EACH (scope, scopes) {
        const char *id = json_text(scope, "id");
        json_t *brief = json_pack("{s:s,s:s,s:s}", "id", id, "value", json_text(scope, "value"),
                                  "force", json_text(scope, "force"));
        json_object_del(scope, "value");
        json_object_del(scope, "force");
        json_object_set_new(texts, id, json_copy(scope));
        json_array_set_new(scopes, scope_at, brief);
    }
}
