#include "node/app/web/standards/fhir.h"

json_t *
fhir_issue(const char *severity, const char *code, const char *expression, const char *text)
{
    json_t *one = json_pack("{s:s,s:s,s:s}", "severity", severity, "code", code, "diagnostics",
                            text[0] == '\0' ? code : text);
    if (expression != NULL && expression[0] != '\0') {
        json_object_set_new(one, "expression", json_pack("[s]", expression));
    }
    return one;
}

json_t *
fhir_outcome(json_t *issues)
{
    return json_pack("{s:s,s:o}", "resourceType", "OperationOutcome", "issue", issues);
}

void
fhir_give(struct turn *turn, unsigned status, json_t *resource)
{
    turn->a->status = status;
    turn_json(turn, FHIR_TYPE, resource);
}

void
fhir_refuse(struct turn *turn, unsigned status, const char *code, const char *expression,
            const char *text)
{
    fhir_give(turn, status,
              fhir_outcome(json_pack("[o]", fhir_issue("error", code, expression, text))));
}
