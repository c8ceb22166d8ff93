#include "node/live/standards/alert.h"

#include <stdio.h>
#include <string.h>

#include "node/live/desk/desk_plan.h"
#include "node/lookup/alerts.h"
#include "node/lookup/members.h"
#include "node/recall/told.h"
#include "proto/json_read.h"
#include "proto/words.h"

static void
add(json_t *texts, const char *lead, const char *text)
{
    char line[2 * ALERT_CHARS];
    snprintf(line, sizeof line, "%s%s", lead, text);
    json_array_append_new(texts, json_string(line));
}

void
alerts_add(const json_t *r, json_t *texts)
{
    char words[ALERT_CHARS];
    const char *status = json_text(r, "status"), *used_at, *told = recall_told(r, &used_at);
    json_t *alerts = alerts_of(r);
    if (json_text(r, "identity_in_doubt")[0] != '\0') {
        add(texts, _("Is this the same person? "),
            alerts_words(json_text(r, "identity_in_doubt"), words));
    }
    if (told != NULL) {
        add(texts, told, used_at);
    }
    json_array_extend(texts, alerts);
    json_decref(alerts);
    if (json_text(r, "report_id")[0] != '\0') { /* it was opened */
        const char *answers = answer_words(json_text(r, "answers"));
        if (answers[0] != '\0') {
            add(texts, _("This result "), answers);
        }
        if (strcmp(status, "final") != 0 && strcmp(status, "corrected") != 0) {
            add(texts, _("Not a final result: "), _(status));
        }
    }
}

void
alerts_add_gaps(const json_t *answer, json_t *texts)
{
    enum { NAMED = 3 }; /* of those that were not heard: in a province they may be a thousand */
    const json_t *unseen = json_object_get(answer, "unseen");
    const json_t *as_of = json_object_get(answer, "as_of");
    size_t unheard = 0;
    for (size_t i = 0; i < json_array_size(unseen); i++) {
        const json_t *one = json_array_get(unseen, i);
        if (strcmp(json_text(one, "why"), "unmapped") == 0 || unheard++ < NAMED) {
            json_array_append_new(
                texts, json_sprintf("%s%s", json_text(one, "name"), desk_unseen_words(one)));
        }
    }
    if (unheard > NAMED) {
        json_array_append_new(
            texts,
            json_sprintf(
                _("Of %zu more hospitals it is not known what they hold, or have published "
                  "lately."),
                unheard - NAMED));
    }
    for (size_t i = 0; i < json_array_size(as_of); i++) {
        const json_t *log = json_array_get(as_of, i);
        const char *code = strchr(json_text(log, "origin"), '/'); /* NETWORK/HOSPITAL/pub */
        if (json_flag(log, "behind") && code != NULL) {
            json_array_append_new(
                texts,
                json_sprintf("%.*s%s", (int)strcspn(code + 1, "/"), code + 1,
                             _(" has newer results that did not arrive here yet. Look up "
                               "again, or ask there.")));
        }
    }
    (void)json_array_extend(texts, json_object_get(answer, "warnings"));
}
