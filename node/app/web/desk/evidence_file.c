/* web/desk/evidence_file.c: hands out the evidence of one result.
 *
 * It looks up again, as `huren lookup --evidence` does.  So both hospitals log the access, and
 * the daemon decides anew whether the report may be given out. */
#include "node/app/web/desk/doctor.h"

#include "proto/base.h"

void
evidence_file_get(struct turn *t, const char *path)
{
    char id[LIVE_ID_CHARS], name[200];
    const size_t length = strcspn(path, "/");
    snprintf(id, sizeof id, "%.*s", (int)length, path);
    const struct live_view *v = live_view_find(t->session, id);
    const size_t row = path[length] == '/' ? strtoul(path + length + 1, NULL, 10) : SIZE_MAX;
    if (v == NULL || row >= v->answer->told.answer->n_results) {
        turn_say(t, 404, _("This look-up has expired. Look up the patient again."));
        return;
    }
    const Hr__Answer__Result *result = v->answer->told.answer->results[row];
    snprintf(t->back, sizeof t->back, "/lookup/%s/grounds", v->id);
    if (!result->has_evidence) {
        turn_say(t, 403, _("There is no evidence file for this result."));
        return;
    }
    snprintf(name, sizeof name, _("evidence-%.64s-%llu.hre"), result->issuer,
             (unsigned long long)result->leaf);
    json_auto_t *question = doctor_question(t, v->question);
    json_object_del(question, "critical");
    json_object_set_new(
        question, "items",
        json_pack("[s]", result->asked[0] != '\0' ? result->asked : result->item));
    struct site_reply r = turn_ask(t, "lookup", question,
                                   json_pack("{s:O*,s:{s:s,s:I,s:s}}", "prompts",
                                             json_object_get(v->question, "prompts"),
                                             "evidence_of", "origin", result->origin, "leaf",
                                             (json_int_t)result->leaf, "item", result->item));
    if (r.size > 0 && t->session != NULL) {
        turn_download(t, "application/octet-stream", name, r.text, r.size);
        r.text = NULL;
    } else {
        json_auto_t *why = json_sprintf(
            _("The evidence cannot be given out now (%s). The result may have changed, or its "
              "hospital does not provide it. Look up again."),
            turn_reason(r.why));
        turn_say(t, 409, json_string_value(why));
    }
    site_reply_free(&r);
}
