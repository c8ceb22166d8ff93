#include "node/live/desk/film.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/live/html.h"
#include "proto/json/json_read.h"
#include "proto/words.h"

enum {
    TOGETHER_MAX = 6, /* slices under way: others need answers, too, if an archive is slow */
    NUMBER_CHARS = 24
};

/* The result in this row of an answer that is kept; NULL: the browser was told that it is gone.
 */
static json_t *
find_result(struct turn *t, const char *view, size_t row)
{
    struct live_view *v = live_view_find(t->session, view);
    json_t *r = v == NULL ? NULL : json_array_get(json_object_get(v->answer, "results"), row);
    if (r == NULL) {
        turn_say(t, 404, _("This answer is no longer kept. Look up again."));
    }
    return r;
}

void
film_post(struct turn *t, struct live_view *v)
{
    char row[NUMBER_CHARS], path[100], *why;
    size_t at = strtoul(turn_field(t, "row", row, sizeof row), NULL, 10);
    json_t *r = find_result(t, v->id, at);
    if (r == NULL) {
        return;
    }
    const char *person = json_text(v->asked, "person");
    snprintf(path, sizeof path, "/images/%s/%zu", v->id, at);
    bool by_stick = !json_flag(r, "images_here");
    json_t *args = json_pack("{s:s,s:s,s:I,s:s*}", "do", by_stick ? "ask" : "open", "origin",
                             json_text(r, "origin"), "leaf", (json_int_t)json_number(r, "leaf"),
                             "person_id", person[0] == '\0' ? NULL : person);
    json_incref(r); /* the session may end meanwhile */
    json_t *lines = turn_rows(turn_call(t, "images", args), &why);
    json_t *door = json_array_get(lines, 0);
    if (why != NULL || door == NULL) {
        turn_say(t, 502, why == NULL ? "" : why);
    } else if (t->session == NULL) {
        turn_go(t, "/");
    } else if (by_stick) {
        turn_say(t, 200,
                 _("The question goes with the next stick, and the images come with one "
                   "after that. Then they open from this result: look up again."));
    } else {
        json_object_set(r, "film", door);
        turn_go(t, path);
    }
    json_decref(lines);
    json_decref(r);
    free(why);
}

void
film_keep(struct turn *t, struct live_view *v)
{
    char row[NUMBER_CHARS], number[80], *why;
    size_t at = strtoul(turn_field(t, "row", row, sizeof row), NULL, 10);
    json_t *r = find_result(t, v->id, at), *film = json_object_get(r, "film");
    if (r == NULL) {
        return;
    }
    snprintf(t->back, sizeof t->back, "/images/%s/%zu", v->id, at);
    turn_field(t, "number", number, sizeof number);
    json_incref(film);
    json_t *lines = turn_rows(TURN_SERVICE(t, SITE_OBJECTS,
                                           images_copy(t->cli, json_text(r, "origin"),
                                                       json_number(r, "leaf"), number)),
                              &why);
    if (why != NULL) {
        turn_say(t, 422, why);
    } else {
        json_object_set(film, "task", json_object_get(json_array_get(lines, 0), "task"));
        turn_go(t, t->back);
    }
    json_decref(lines);
    json_decref(film);
    free(why);
}

/* ---- one slice --------------------------------------------------------------------------- */

/* Say in plain text why there is no slice: the page shows it in its place. */
static void
say_plain(struct turn *t, unsigned status, const char *text)
{
    t->a->status = status;
    turn_body(t, "text/plain; charset=utf-8", strdup(text == NULL ? "" : text));
}

static void
get_slice(struct turn *t, const json_t *film, const char *rest)
{
    static unsigned under_way; /* one thread at a time is here, but while it waits */
    char series[NUMBER_CHARS] = "", slice[NUMBER_CHARS] = "", window[16] = "";
    if (sscanf(rest, "/%9[0-9]/%9[0-9]/%15[a-z]", series, slice, window) != 3) {
        say_plain(t, 404, _("There is no such page."));
        return;
    }
    if (under_way >= TOGETHER_MAX) { /* the page asks again */
        say_plain(t, 503, "");
        return;
    }
    json_t *args = json_pack("{s:s,s:s,s:s,s:I,s:I,s:s}", "do", "slice", "institution",
                             json_text(film, "institution"), "door", json_text(film, "door"),
                             "series", (json_int_t)strtol(series, NULL, 10), "slice",
                             (json_int_t)strtol(slice, NULL, 10), "window", window);
    under_way++;
    struct site_reply r = turn_call(t, "images", args);
    under_way--;
    if (r.code == 0 && r.size > 0) {
        t->a->type = "image/jpeg";
        t->a->body = r.text;
        t->a->size = r.size;
        r.text = NULL;
    } else if (r.code == 1) { /* the hospital gives no more at a time */
        say_plain(t, 503, "");
    } else {
        say_plain(t, 502, turn_reason(r.why));
    }
    site_reply_free(&r);
}

/* ---- the page ---------------------------------------------------------------------------- */

/* Windows are set in Hounsfield units, which CT alone has, by the slice. */
static void
put_series(struct page *p, const json_t *all)
{
    page_put(p, "<p class=series>");
    for (size_t i = 0; i < json_array_size(all); i++) {
        const json_t *s = json_array_get(all, i);
        long long slices = json_number(s, "slices");
        page_html(p, "<button type=button class=small data-series=%zu data-slices=%lld%s>%s %s",
                  i, slices,
                  strcmp(json_text(s, "modality"), "CT") == 0 && !json_flag(s, "frames")
                      ? " data-ct"
                      : "",
                  json_text(s, "modality"), json_text(s, "text"));
        page_put(p, _(" (%lld)"), slices);
        page_put(p, "</button> ");
    }
    page_put(p, "</p>");
}

static void
put_windows(struct page *p)
{
    static const char *const windows[][2] = {{"auto", N_("as taken")},
                                             {"lung", N_("lung")},
                                             {"soft", N_("soft tissue")},
                                             {"bone", N_("bone")},
                                             {"brain", N_("brain")}};
    page_put(p, "<p class=windows>%s", _("Window: "));
    for (size_t i = 0; i < sizeof windows / sizeof *windows; i++) {
        page_html(p, "<button type=button class=small data-window=%s>%s</button> ",
                  windows[i][0], _(windows[i][1]));
    }
    page_put(p, "</p>");
}

/* Say how far the copy is, for the page. */
static void
get_kept(struct turn *t, const json_t *film)
{
    char *why;
    json_t *args = json_pack("{s:I}", "task", (json_int_t)json_number(film, "task"));
    json_t *lines = turn_rows(turn_call(t, "images-kept", args), &why);
    const json_t *o = json_array_get(lines, 0);
    const char *state = json_text(o, "state");
    struct page p = {0};
    char *text = NULL;
    page_put(&p, _("%lld of %lld images copied. "), json_number(o, "done"),
             json_number(o, "total"));
    page_put(&p, "%s",
             strcmp(state, "done") == 0      ? _("All are in the archive of this hospital.")
             : strcmp(state, "copying") == 0 ? ""
             : strcmp(state, "no_archive") == 0
                 ? _("Stopped: the archive of this hospital takes no more. Tell radiology.")
                 : _("Stopped. Look up again, and copy once more."));
    if (page_finish(&p, &text) != STATUS_OK) {
        text = NULL;
    }
    t->a->status = strcmp(state, "copying") == 0 ? 202 : 200;
    turn_body(t, "text/plain; charset=utf-8", text);
    json_decref(lines);
    free(why);
}

/* The form that copies the images, or how far that is. */
static void
put_keep(struct turn *t, struct page *p, const char *view, size_t row, const json_t *film)
{
    if (json_object_get(film, "task") != NULL) {
        page_put(p, "<p class=kept role=status></p>");
    } else if (json_flag(film, "can_keep")) {
        page_html(p, "<form class=\"ask keep\" method=post action=\"%s/keep\">",
                  t->session->base);
        html_proof(p, t->session);
        page_html(p,
                  "<input type=hidden name=view value=%s><input type=hidden name=row value=%zu>"
                  "<label class=short>%s<input name=number required maxlength=64 "
                  "autocomplete=off></label><button class=second>%s</button></form>",
                  view, row, _("Number of the patient in our archive"),
                  _("Copy the images to our PACS"));
    }
}

static void
get_page(struct turn *t, const char *view, size_t row, const json_t *r)
{
    const json_t *film = json_object_get(r, "film");
    const char *base = t->session->base;
    const struct live_view *v = live_view_find(t->session, view);
    struct page p = {0};
    turn_begin_for(t, &p, _("Images"), v->asked);
    page_html(
        &p,
        "<div class=film data-at=\"%s/images/%s/%zu\"><p class=sum><b>%s</b> <span class=s>",
        base, view, row, json_text(r, "name"));
    html_time(&p, json_text(r, "examined_at"));
    page_html(&p,
              " %s</span> <strong class=alert>%s</strong> <a href=\"%s/lookup/%s\">%s</a></p>",
              json_text(film, "name"), _("For viewing, not for diagnosis"), base, view,
              _("Back to the results"));
    put_series(&p, json_object_get(film, "series"));
    put_windows(&p);
    page_put(&p,
             "<div class=light tabindex=0 aria-label=\"%s\" data-wait=\"%s\" data-lost=\"%s\">"
             "<img alt=\"\"><p class=alert hidden></p></div>"
             "<label class=place><output>1</output><input type=range min=0 value=0 max=0 "
             "aria-label=\"%s\"></label><p class=note>%s</p>",
             _("Slice"), _("This slice is on its way ..."),
             _("You are signed out. Sign in again, and open the images from the result."),
             _("Slice"),
             _("Scroll by wheel, finger or arrow keys; Page Up and Page Down go ten slices."));
    put_keep(t, &p, view, row, film);
    page_put(&p, "</div><script src=/film.js></script>");
    t->a->scripts = true;
    turn_page(t, &p);
}

void
film_get(struct turn *t, const char *path)
{
    char view[LIVE_ID_CHARS], *end = NULL;
    size_t count = strcspn(path, "/");
    snprintf(view, sizeof view, "%.*s", (int)count, path);
    size_t row = path[count] == '/' ? strtoul(path + count + 1, &end, 10) : SIZE_MAX;
    const json_t *r = find_result(t, view, row);
    const json_t *film = json_object_get(r, "film");
    if (r == NULL) {
        return;
    }
    if (film == NULL || end == path + count + 1) {
        turn_say(t, 404, _("These images were not opened. Open them from the result."));
    } else if (*end == '\0') {
        get_page(t, view, row, r);
    } else if (strcmp(end, "/kept") == 0) {
        get_kept(t, film);
    } else {
        get_slice(t, film, end);
    }
}
