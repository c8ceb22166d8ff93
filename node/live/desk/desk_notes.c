/* live/desk/desk_notes.c: what concerns a whole answer, above its results. */
#include <stdio.h>
#include <string.h>

#include "node/live/desk/desk_part.h"
#include "node/live/html.h"
#include "proto/json_read.h"
#include "proto/words.h"

static void
begin_note(const struct desk *d, const char *class, const char *title)
{
    page_put(d->p, "<div class=\"tell %s\"><b>%s</b> ", class, title);
}

/* End a note, with a button that looks up again if that may help. */
static void
end_note(const struct desk *d, bool again)
{
    if (again) {
        page_put(d->p, "<button class=small form=again>%s</button>", _("Look up again"));
    }
    page_put(d->p, "</div>");
}

/* The name of a hospital as far as the answer has it. */
static void
put_hospital(const struct desk *d, const char *code)
{
    static const char *const lists[][3] = {{"results", "issuer", "issuer_name"},
                                           {"unseen", "institution", "name"}};
    for (size_t i = 0; i < 2; i++) {
        const json_t *list = json_object_get(d->v->answer, lists[i][0]);
        for (size_t k = 0; k < json_array_size(list); k++) {
            const json_t *one = json_array_get(list, k);
            if (strcmp(json_text(one, lists[i][1]), code) == 0 &&
                json_text(one, lists[i][2])[0]) {
                html_member(d->p, one, lists[i][2]);
                return;
            }
        }
    }
    html_text(d->p, code);
}

static void
put_unknown(const struct desk *d, const struct desk_plan *plan)
{
    bool any = false;
    for (size_t i = 0; i < plan->line_count; i++) {
        if (plan->lines[i].state == DESK_UNKNOWN) {
            if (!any) {
                begin_note(d, "", _("Not understood"));
            }
            page_html(d->p, "%s%s", any ? _(", ") : "",
                      json_text(plan->lines[i].item, "given"));
            any = true;
        }
    }
    if (any) {
        page_put(d->p, "%s",
                 _(": nobody was asked for it. Write its name or code as in the "
                   "regulation, or order it."));
        end_note(d, false);
    }
}

/* The name of a hospital and its telephone, if the charter has one. */
static void
put_call(const struct desk *d, const char *name, const char *telephone)
{
    html_text(d->p, name);
    if (telephone != NULL && telephone[0] != '\0') {
        page_html(d->p, "%s<b>%s</b>%s", _(" (telephone "), telephone, _(")"));
    }
}

/* Nobody expects an answer of a hospital that left the network; its results say so. */
static bool
has_left(const json_t *answer, const char *code)
{
    const json_t *results = json_object_get(answer, "results");
    bool left = false;
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *r = json_array_get(results, i);
        left = left || (strcmp(json_text(r, "issuer"), code) == 0 &&
                        json_text(r, "issuer_left")[0] != '\0');
    }
    return left;
}

/* Hospitals that did not answer, first of all that the physician reads. */
static void
put_silent(const struct desk *d)
{
    const json_t *silent = json_object_get(d->v->answer, "silent");
    const json_t *names = json_object_get(d->v->answer, "silent_names");
    const json_t *telephones = json_object_get(d->v->answer, "silent_telephones");
    bool any = false;
    for (size_t i = 0; i < json_array_size(silent); i++) {
        const char *code = json_string_value(json_array_get(silent, i));
        const char *name = json_string_value(json_array_get(names, i));
        if (has_left(d->v->answer, code)) {
            continue;
        }
        if (!any) {
            begin_note(d, "", _("Not reached"));
        }
        page_put(d->p, "%s", any ? _(", ") : "");
        put_call(d, name == NULL ? code : name,
                 json_string_value(json_array_get(telephones, i)));
        any = true;
    }
    if (any) {
        page_put(d->p, "%s",
                 _(" did not answer in time; it may hold results. Look up again, "
                   "or ask there."));
        end_note(d, true);
    }
}

/* Members that may hold more than is shown.  On a hospital's first day in a province a thousand
 * were not heard yet: a few are named, so that the results stay in sight. */
static void
put_unasked(const struct desk *d)
{
    const json_t *unseen = json_object_get(d->v->answer, "unseen");
    const json_t *warnings = json_object_get(d->v->answer, "warnings");
    enum { NAMED = 3 };
    size_t unheard = 0;
    for (size_t i = 0; i < json_array_size(unseen); i++) {
        const json_t *one = json_array_get(unseen, i);
        if (strcmp(json_text(one, "why"), "unmapped") != 0 && unheard++ >= NAMED) {
            continue;
        }
        begin_note(d, "quiet", "");
        put_call(d, json_text(one, "name"), json_text(one, "telephone"));
        page_put(d->p, "%s", desk_unseen_words(one));
        end_note(d, false);
    }
    if (unheard > NAMED) {
        begin_note(d, "", "");
        page_put(d->p,
                 _("Of %zu more hospitals it is not known what they hold, or have published "
                   "lately."),
                 unheard - NAMED);
        end_note(d, false);
    }
    for (size_t i = 0; i < json_array_size(warnings); i++) {
        begin_note(d, "quiet", "");
        html_text(d->p, json_string_value(json_array_get(warnings, i)));
        end_note(d, false);
    }
}

/* Name the hospitals of whose results newer ones are known to exist than were searched. */
static void
put_behind(const struct desk *d)
{
    const json_t *as_of = json_object_get(d->v->answer, "as_of");
    for (size_t i = 0; i < json_array_size(as_of); i++) {
        const json_t *log = json_array_get(as_of, i);
        const char *origin = json_text(log, "origin"), *name = strchr(origin, '/');
        if (json_flag(log, "behind")) { /* the origin is NETWORK/HOSPITAL/pub */
            char code[64];
            name = name == NULL ? origin : name + 1;
            snprintf(code, sizeof code, "%.*s", (int)strcspn(name, "/"), name);
            begin_note(d, "quiet", "");
            put_hospital(d, code);
            page_put(d->p, "%s",
                     _(" has newer results that did not arrive here yet. Look up "
                       "again, or ask there."));
            end_note(d, true);
        }
    }
}

/* A number alone does not show that it was copied from the patient before: tell whose results
 * these are. */
static void
put_name(const struct desk *d)
{
    const char *name = desk_reported_name(d);
    if (name[0] != '\0') {
        begin_note(d, "quiet", "");
        page_html(d->p, _("The reports are of %s. Is this your patient?"), name);
        end_note(d, false);
    }
}

/* Tell once, not with each result, that reports name somebody else. */
static void
put_people(const struct desk *d)
{
    const json_t *results = json_object_get(d->v->answer, "results");
    for (size_t i = 0; i < json_array_size(results); i++) {
        const json_t *r = json_array_get(results, i);
        const json_t *person = json_object_get(r, "reported_person");
        bool told = false;
        for (size_t k = 0; k < i; k++) {
            const json_t *before = json_array_get(results, k);
            told = told || (strcmp(json_text(before, "identity_in_doubt"),
                                   json_text(r, "identity_in_doubt")) == 0 &&
                            (person == NULL ||
                             json_equal(json_object_get(before, "reported_person"), person)));
        }
        if (!told && json_text(r, "identity_in_doubt")[0] != '\0') {
            begin_note(d, "stop", "");
            desk_doubt(d, r);
            end_note(d, false);
        }
    }
}

void
desk_notes(const struct desk *d, const struct desk_plan *plan)
{
    desk_form(d, "/again", "again");
    page_put(d->p, "</form>");
    if (json_flag(d->v->answer, "clock_wrong")) {
        begin_note(d, "stop", "");
        page_put(d->p, "%s",
                 _("The clock of this node is wrong: ages and what depends on them "
                   "are doubtful."));
        end_note(d, false);
    }
    put_silent(d);
    for (size_t i = 0; i < json_array_size(json_object_get(d->v->answer, "results")); i++) {
        desk_correction(d, json_array_get(json_object_get(d->v->answer, "results"), i));
    }
    put_name(d);
    put_people(d);
    if (plan != NULL) {
        put_unknown(d, plan);
    }
    put_unasked(d);
    put_behind(d);
}

void
desk_note_age(const struct desk *d)
{
    if (d->s->used_s - d->v->made_s >
        LIVE_FRESH_S) { /* its issuer may have corrected one since */
        begin_note(d, "stop", "");
        page_put(d->p, "%s",
                 _("This answer is more than ten minutes old. Look up again before "
                   "you use a result."));
        end_note(d, true);
    }
}
