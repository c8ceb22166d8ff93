#include "node/live/desk/desk.h"

#include <string.h>

#include "node/live/desk/desk_part.h"
#include "node/live/html.h"
#include "proto/json/json_read.h"
#include "proto/words.h"

/* ---- the question ------------------------------------------------------------------------ */

/* A field of the form, as it was typed before. */
static void
put_typed(struct page *p, const char *title, const char *field, const char *typed)
{
    page_put(p, "<label>%s<input %s autocomplete=off value=\"", title, field);
    page_html(p, "%s\"></label>", typed);
}

static void
put_tick(struct page *p, const char *title, const char *name, bool ticked)
{
    page_put(p, "<label class=tick><input type=checkbox name=%s value=1%s> %s</label>", name,
             ticked ? " checked" : "", title);
}

/* Fields for a report that the patient brings. */
static void
put_paper_fields(struct page *p, const json_t *paper)
{
    const char *mark = json_string_value(json_array_get(json_object_get(paper, "marks"), 0));
    page_put(p, "<details class=paper%s><summary>%s</summary><div>",
             paper == NULL ? "" : " open", _("The patient brings a report on paper or film"));
    put_typed(p, _("Hospital that issued it"), "name=hospital maxlength=200",
              json_text(paper, "hospital"));
    put_typed(p, _("Day of the examination"), "name=day type=date", json_text(paper, "day"));
    put_typed(p, _("Number of the report"), "name=report maxlength=64",
              json_text(paper, "number"));
    put_typed(p, _("Mark of recognition printed on it"), "name=mark maxlength=32",
              mark == NULL ? "" : mark);
    put_tick(p, _("the images are at hand"), "film", json_flag(paper, "film"));
    put_tick(p, _("it has a critical value"), "critical", json_flag(paper, "critical"));
    page_put(p, "</div></details>");
}

void
desk_ask(struct page *p, const struct live_session *s, const json_t *asked)
{
    page_put(p, "<form class=ask method=post action=/lookup>");
    html_proof(p, s);
    page_put(p, "<label class=short>%s<select name=type>", _("Document"));
    for (size_t i = 0; html_card(i) != NULL; i++) {
        page_put(p, "<option value=%s%s>%s", html_card(i),
                 strcmp(json_text(asked, "type"), html_card(i)) == 0 ? " selected" : "",
                 html_card_name(html_card(i)));
    }
    page_html(p,
              "</select></label><label class=short>%s<input name=number required maxlength=64 "
              "autocomplete=off spellcheck=false%s value=\"%s\"></label>",
              _("Its number"),
              asked == NULL || json_text(asked, "number")[0] != '\0' ? " autofocus" : "",
              json_text(asked, "number"));
    put_typed(p, _("Name of the patient"), "name=name maxlength=100", json_text(asked, "name"));
    page_html(p,
              "<label class=long>%s<input name=items maxlength=2000 autocomplete=off "
              "placeholder=\"%s\" value=\"%s\"></label><button>%s</button>",
              _("Examinations to be ordered"),
              _("as in the order: CBC, potassium, chest CT; empty: all reports"),
              json_text(asked, "items"), _("Look up"));
    put_paper_fields(p, json_object_get(asked, "paper"));
    page_put(p, "</form>");
}

/* ---- what must still be ordered ---------------------------------------------------------- */

/* Name the examinations that no result spares.  A panel that is ordered whole has one name. */
static void
put_orders(const struct desk *d, const struct desk_plan *plan)
{
    const char *between = "";
    for (const struct desk_group *g = plan->groups; g < plan->groups + plan->group_count; g++) {
        const struct desk_line *lines = &plan->lines[g->first];
        bool whole = g->panel != NULL;
        for (size_t i = 0; i < g->count; i++) {
            whole = whole && lines[i].state != DESK_TAKEN;
        }
        if (whole) {
            page_html(d->p, "%s%s", between, g->panel);
            between = _(", ");
        }
        for (size_t i = 0; !whole && i < g->count; i++) {
            if (lines[i].leads && !desk_plan_has(plan, lines[i].item, DESK_TAKEN)) {
                page_put(d->p, "%s", between);
                desk_name(d, lines[i].item);
                between = _(", ");
            }
        }
    }
}

/* Was every item searched for, with no warning that something may be missing? */
static bool
is_surely_nothing(const json_t *answer)
{
    const json_t *items = json_object_get(answer, "items");
    bool sure = caveat_worst(answer) == CAVEAT_INFO;
    for (size_t i = 0; i < json_array_size(items); i++) {
        const json_t *item = json_array_get(items, i);
        sure = sure && strcmp(json_text(item, "state"), "nothing_found") == 0 &&
               caveat_worst(item) == CAVEAT_INFO;
    }
    return sure;
}

static void
put_sum(const struct desk *d, const struct desk_plan *plan)
{
    size_t asked = plan->taken + plan->take + plan->ask + plan->order;
    bool open = false;
    for (size_t i = 0; i < plan->line_count; i++) {
        open = open || plan->lines[i].state == DESK_TAKE || plan->lines[i].state == DESK_ASK;
    }
    page_put(d->p, "<div class=sum><h1>");
    if (plan->taken + plan->repeated > 0) {
        page_put(d->p, _("<em>%zu results recognized</em>"), plan->taken);
        if (plan->repeated > 0) {
            page_put(d->p, _(", %zu recorded as repeats"), plan->repeated);
        }
        if (plan->taken < asked) {
            page_put(d->p, _(", %zu to order: "), asked - plan->taken);
            page_put(d->p, "<small>");
            put_orders(d, plan);
            page_put(d->p, "</small>");
        }
    } else if (json_array_size(json_object_get(d->v->answer, "results")) == 0) {
        page_put(d->p, "%s",
                 !is_surely_nothing(d->v->answer)
                     ? _("No result of another hospital was found so far")
                     : _("No result of another hospital was found: order as usual"));
    } else {
        page_put(d->p, _("Of %zu examinations <em>%zu can be recognized</em>"), asked,
                 plan->take);
        if (plan->ask > 0) {
            page_put(d->p, _(", %zu are yours to judge"), plan->ask);
        }
        if (plan->order > 0) {
            page_put(d->p, _(", %zu to order"), plan->order);
        }
    }
    page_put(d->p, "</h1>");
    desk_undo(d);
    if (open || plan->ask > 0 || (plan->taken + plan->repeated > 0 && !d->v->settled)) {
        desk_form(d, "/take", "take");
        page_put(d->p, "<button%s%s>%s</button></form>", d->v->settled ? " class=second" : "",
                 d->v->draft != NULL ? " name=confirmed value=1" : "",
                 _("Recognize what is ticked, order the rest"));
    }
    page_put(d->p, "</div>");
}

/* ---- the answer ---------------------------------------------------------------------------
 */

void
desk_answer(const struct desk *d)
{
    struct desk_plan plan;
    if (desk_plan(d->v->answer, d->v->done, d->policy, &plan) != STATUS_OK) {
        d->p->failed = true;
        return;
    }
    put_sum(d, &plan);
    if (d->v->draft != NULL) {
        page_html(d->p, "<div class=\"tell critical\" role=alert>%s</div>",
                  json_text(d->v->draft, "why"));
    }
    desk_notes(d);
    desk_table(d, &plan);
    desk_foot(d);
    desk_plan_free(&plan);
}
