#include "node/app/web/problem.h"

#include "proto/base.h"

static const struct {
    unsigned status;
    const char *title, *detail;
} usual[] = {
    {400, "Bad Request", "programs could read this request in more than one way"},
    {401, "Unauthorized", "send a valid token: Authorization: Bearer TOKEN"},
    {403, "Forbidden", "this token may not do that"},
    {404, "Not Found", "there is nothing at this address"},
    {405, "Method Not Allowed", "use a method that the header Allow names"},
    {409, "Conflict", "a rule refuses it"},
    {411, "Length Required", "a POST needs Content-Length, or Transfer-Encoding: chunked"},
    {412, "Precondition Failed", "something that the call needs is missing"},
    {413, "Content Too Large", "the body has more than 128 KiB"},
    {414, "URI Too Long", "the address has more than 200 bytes"},
    {421, "Misdirected Request",
     "the header Host is not the address that this node listens at (http in config.yaml); "
     "behind a proxy, set public_url there"},
    {422, "Unprocessable Content", "it could not be done"},
    {429, "Too Many Requests", "too many sign-ins have failed: try again in a second"},
    {501, "Not Implemented", "the only Transfer-Encoding that is read is chunked"},
    {503, "Service Unavailable", "too much is asked at once, or memory is short: try again"},
};

/* Replace the response's body with the JSON of `body`, and release `body`. */
static void
answer_with(struct live_answer *answer, const char *type, json_t *body)
{
    free(answer->body);
    answer->type = type;
    answer->body = body == NULL ? NULL : json_dumps(body, JSON_COMPACT);
    answer->size = answer->body == NULL ? 0 : strlen(answer->body);
    json_decref(body);
}

void
live_problem(struct live_answer *answer, unsigned status, const char *member,
             const char *detail)
{
    const char *title = "Error";
    for (size_t i = 0; i < sizeof usual / sizeof *usual; i++) {
        if (usual[i].status == status) {
            title = usual[i].title;
            detail = detail == NULL ? usual[i].detail : detail;
        }
    }
    detail = detail == NULL ? title : detail;
    json_t *problem =
        json_pack("{s:s,s:s,s:i,s:s,s:s*,s:s}", "type", "about:blank", "title", title, "status",
                  (int)status, "detail", detail, "member", member, "error", detail);
    answer->status = status;
    answer_with(answer, "application/problem+json", problem);
}

void
live_problem_as_outcome(struct live_answer *answer)
{
    json_auto_t *said =
        answer->body == NULL ? NULL : json_loadb(answer->body, answer->size, 0, NULL);
    const char *detail = json_string_value(json_object_get(said, "detail"));
    json_t *outcome = json_pack("{s:s,s:[{s:s,s:s,s:s}]}", "resourceType", "OperationOutcome",
                                "issue", "severity", "error", "code",
                                answer->status >= 500 ? "transient" : "processing",
                                "diagnostics", detail == NULL ? "error" : detail);
    answer_with(answer, "application/fhir+json; charset=utf-8", outcome);
}
