/* web/desk/rules_page.c: the page "Rules", which says for each line of an order why its results
 * are recognized, and what accepting and repeating mean for the fee.
 *
 * Results form one group only if their verdict and all their clauses read the same, so no
 * clause stands under a test to which it does not apply. */
#include "proto/base.h"

#include "node/app/web/access/basis_form.h"
#include "node/app/web/desk/desk_part.h"
#include "node/exchange/lookup/answer/alerts.h"
#include "proto/list.h"

/* One result in one line of the order. */
struct ground {
    const struct line *line;
    const struct order_row *row;
    int rank;      /* the verdict, or one of the ranks below */
    char *heading; /* the markup above the group's lines */
    char *clauses; /* the markup below them */
};

enum {
    RANK_TOO_OLD = -1,  /* The result is past an age limit that is not the regulation's. */
    RANK_UNDECIDED = -2 /* The physician does not decide on it, as on this hospital's own. */
};

/* ---- the clauses of one result ---- */

static void
put_clause(struct page *p, const char *label, const char *sign, const struct hr_rule *rule)
{
    page_html(p, "<div class=clause><span class=s>%s</span><p>%s", label, sign);
    desk_rule(p, rule);
    page_html(p, "</p></div>");
}

/* Return the strongest clause that binds the two hospitals, or NULL.  One is reason enough. */
static const struct hr_rule *
binding_scope(const struct order_row *r)
{
    const struct hr_rule *found = NULL;
    enum hr_verdict strongest = HR_SHOULD;
    for (size_t i = 0; i < hr_pack_scope_count(r->pack); i++) {
        enum hr_verdict force;
        const struct hr_rule *rule = hr_pack_scope_rule(r->pack, i, &force);
        if (r->rules->scopes[i] == HR_TRUE && force >= strongest) {
            found = rule;
            strongest = force;
        }
    }
    return found;
}

static bool
limits_verdict(const struct hr_decision *d, unsigned check)
{
    const bool is_unmet = d->checks[check] == HR_FALSE || d->checks[check] == HR_UNKNOWN;
    return is_unmet && d->verdict < HR_MUST && d->caps[check] == d->verdict;
}

/* Write the clauses that keep the verdict from being stronger.  If the item list is one of
 * them, the others only follow from it. */
static void
put_obstacles(struct page *p, const struct order_row *r)
{
    const struct hr_decision *d = r->rules;
    const bool is_unlisted =
        d->checks[HR_ITEM_LISTED] == HR_FALSE && limits_verdict(d, HR_ITEM_LISTED);
    for (unsigned check = 0; check < HR_CHECK_COUNT; check++) {
        const struct hr_rule *rule = hr_pack_check_rule(r->pack, (enum hr_check)check);
        if (rule != NULL && limits_verdict(d, check) &&
            (!is_unlisted || check == HR_ITEM_LISTED)) {
            put_clause(p, d->shown >= HR_SHOULD ? _("However") : _("Grounds"),
                       d->checks[check] == HR_FALSE ? _("not met: ") : _("not known: "), rule);
        }
    }
}

static void
put_clauses(struct page *p, const struct order_row *r)
{
    const struct hr_rule *scope = binding_scope(r);
    if (r->rules->shown >= HR_SHOULD && scope != NULL) {
        put_clause(p, _("Grounds"), "", scope);
    }
    put_obstacles(p, r);

    if (r->rules->fee_if_recognized == NULL) {
        page_html(p, "<div class=clause><span class=s>%s</span><p>%s</p></div>", _("The fee"),
                  _("No clause on the fee applies."));
        return;
    }
    put_clause(p, _("If you accept"), "", &r->rules->fee_if_recognized->rule);
    put_clause(p, _("If you repeat"), "", &r->rules->fee_if_repeated->rule);
}

static void
put_own_limit(struct page *page, const struct order_row *row)
{
    page_html(page, "<div class=clause><span class=s>%s</span><p>%s</p></div>", _("Grounds"),
              row->details->hospital_limit
                  ? _("These results are past this hospital's own age limit, which is not the "
                      "regulation's.")
                  : _("These results are past the age limit in Huren's clinical table, which "
                      "is not the regulation's."));
    page_html(page, "<div class=clause><span class=s>%s</span><p>%s</p></div>", _("The fee"),
              _("This limit does not decide the fee. If in doubt, ask medical affairs."));
}

static const char *
colour_of(enum hr_verdict verdict)
{
    if (verdict == HR_MUST) {
        return "green";
    }
    return verdict == HR_SHOULD ? "amber" : "";
}

static struct ground
ground_of(const struct line *l, const struct line_entry *e)
{
    const struct order_row *r = e->row;
    const bool is_judged = r->standing == ROW_OPEN || r->standing == ROW_BARRED;
    const bool is_past = e->role == ROLE_HISTORY || r->details->remeasured;
    struct page heading = {0}, clauses = {0};
    int rank = RANK_UNDECIDED;

    if (r->standing == ROW_OPEN && !is_past && r->too_old && !r->past_regulation) {
        const bool stays_ordered = !line_has_choice(l) && l->choice != LINE_ACCEPT;
        rank = RANK_TOO_OLD;
        page_html(&heading, "<h2 class=tag>%s</h2><p>%s</p>", phrase_too_old(r),
                  stays_ordered ? _("Order as usual") : _("Accepting is not suggested."));
        put_own_limit(&clauses, r);
    } else if (is_judged && !is_past) {
        rank = (int)r->rules->shown;
        page_html(&heading, "<h2 class=\"tag %s\">%s</h2><p>%s</p>", colour_of(r->rules->shown),
                  alerts_verdict(r->rules), hr_verdict_words(r->rules->shown, words_english()));
        put_clauses(&clauses, r);
    } else {
        page_html(&heading, "<h2 class=tag>%s</h2>",
                  is_judged ? _("earlier result") : desk_verdict(r));
    }
    return (struct ground){l, r, rank, page_take(&heading), page_take(&clauses)};
}

/* ---- groups ---- */

static int
compare_groups(const struct ground *a, const struct ground *b)
{
    if (a->rank != b->rank) {
        return b->rank - a->rank;
    }
    const int by_heading = strcmp(a->heading, b->heading);
    return by_heading != 0 ? by_heading : strcmp(a->clauses, b->clauses);
}

static int
compare_grounds(const void *left, const void *right)
{
    const struct ground *a = left, *b = right;
    const int by_group = compare_groups(a, b);
    if (by_group != 0) {
        return by_group;
    }
    return a->line != b->line ? (int)(a->line - b->line) : (int)(a->row - b->row);
}

/* Write the tests and hospitals of one line's results, and why the physician may not follow the
 * verdict. */
static void
put_summary(const struct desk *d, const struct ground *first, const struct ground *end)
{
    json_auto_t *seen = json_object();
    const char *separator = "";
    (void)desk_first_time(seen, end - first == 1 ? phrase_heading(d, first->line).text : "");
    for (const struct ground *g = first; g < end; g++) {
        if (desk_first_time(seen, phrase_row(d, g->row).text)) {
            page_html(d->p, "%s%s", separator, phrase_row(d, g->row).text);
            separator = _(", ");
        }
    }

    for (const struct ground *g = first; g < end; g++) {
        if (desk_first_time(seen, desk_hospital(g->row))) {
            page_html(d->p, " <span class=s>%s</span>", desk_hospital(g->row));
        }
    }

    for (const struct ground *g = first; g < end && g->rank >= HR_SHOULD; g++) {
        const char *caution = g->row->too_old ? phrase_too_old(g->row) : _("for you to judge");
        if ((g->row->too_old || row_is_warned(g->row)) && desk_first_time(seen, caution)) {
            page_html(d->p, " <span class=\"tag amber\">%s</span>", caution);
        }
    }
}

/* Write one line of a group, with its results and their evidence files folded under it. */
static void
put_line(const struct desk *d, const struct ground *first, const struct ground *end)
{
    page_html(d->p, "<div class=ruled><h3>%s</h3><details><summary><span>",
              phrase_heading(d, first->line).text);
    put_summary(d, first, end);
    page_html(d->p, "</span> <i>%s</i></summary><ul>", _("Details and evidence"));

    for (const struct ground *g = first; g < end; g++) {
        page_html(d->p, "<li><a href=\"");
        desk_link(d, g->row);
        page_html(d->p, "\">%s</a> <span class=s>", phrase_row(d, g->row).text);
        desk_source(d, g->row);
        page_html(d->p, "</span>");
        if (g->row->result->has_evidence) {
            page_html(d->p, " <a href=\"");
            desk_link(d, g->row);
            page_html(d->p, ".hre\">%s</a>", _("Download the evidence file"));
        }
    }
    page_html(d->p, "</ul></details></div>");
}

/* Write the group that begins at `first` in a sorted list, and return where it ends. */
static const struct ground *
put_group(const struct desk *d, const struct ground *first, const struct ground *end)
{
    page_html(d->p, "<section class=\"card rules\"><div class=hd>");
    page_markup(d->p, first->heading);
    page_html(d->p, "</div>");

    const struct ground *g = first;
    while (g < end && compare_groups(g, first) == 0) {
        const struct ground *of_line = g;
        while (g < end && g->line == of_line->line && compare_groups(g, first) == 0) {
            g++;
        }
        put_line(d, of_line, g);
    }

    page_markup(d->p, first->clauses);
    page_html(d->p, "</section>");
    return g;
}

static void
put_groups(const struct desk *d)
{
    struct ground *all = NULL;
    size_t count = 0, room = 0;
    LINES_EACH (l, d->lines) {
        LINE_ENTRIES (e, l) {
            if (e->row->rules != NULL) {
                list_grow(&all, &room, count + 1, sizeof *all);
                all[count++] = ground_of(l, e);
            }
        }
    }
    list_sort(all, count, sizeof *all, compare_grounds);

    for (size_t at = 0; at < count;) {
        at = (size_t)(put_group(d, all + at, all + count) - all);
    }

    for (size_t i = 0; i < count; i++) {
        free(all[i].heading);
        free(all[i].clauses);
    }
    free(all);
}

/* Name the lines that are in no group. */
static void
put_lines_without_verdict(const struct desk *d)
{
    size_t count = 0;
    LINES_EACH (l, d->lines) {
        bool has_verdict = false;
        LINE_ENTRIES (e, l) {
            has_verdict |= e->row->rules != NULL;
        }
        if (has_verdict) {
            continue;
        }

        if (count++ == 0) {
            page_html(d->p,
                      "<section class=\"card rules\"><div class=hd><h2 class=tag>%s</h2><p>",
                      _("no result with a verdict"));
        }
        page_html(d->p, "%s%s", count == 1 ? "" : _(", "), phrase_heading(d, l).text);
    }
    if (count > 0) {
        page_html(d->p, "</p></div></section>");
    }
}

void
desk_grounds(const struct desk *d)
{
    page_html(d->p,
              "<div class=sum><h1>%s</h1><a class=btn href=\"%s/lookup/%s\">← %s</a></div>",
              _("The rules for this order"), d->s->base, d->v->id, _("Back"));
    basis_line_put(d->p, d->a->lookup->basis);
    put_groups(d);
    put_lines_without_verdict(d);
    page_html(d->p, "<p class=s>%s %s</p>", desk_whose_limits(d),
              _("An evidence file lets a regulator verify the result. It holds the patient's "
                "whole report, so restricted and sensitive reports have none."));
}
