/* web/desk/rules_page.c: the page "Rules", which says for each line of an order why its results
 * are recognized, and what accepting and repeating mean for the fee.
 *
 * Results form one group only if their verdict and all their clauses read the same, so no
 * clause stands under a test to which it does not apply. */
#include "proto/base.h"

#include "node/app/web/access/basis_form.h"
#include "node/app/web/desk/desk_part.h"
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
put_clause(struct page *page, const char *label, const char *sign, const struct hr_rule *rule)
{
    page_html(page, "<div class=clause><span class=s>%s</span><p>%s", label, sign);
    desk_rule(page, rule);
    page_html(page, "</p></div>");
}

/* Return the strongest clause that binds the two hospitals, or NULL.  One is reason enough. */
static const struct hr_rule *
binding_scope(const struct order_row *row)
{
    const struct hr_rule *found = NULL;
    enum hr_verdict strongest = HR_SHOULD;
    for (size_t i = 0; i < hr_pack_scope_count(row->pack); i++) {
        enum hr_verdict force;
        const struct hr_rule *rule = hr_pack_scope_rule(row->pack, i, &force);
        if (row->rules->scopes[i] == HR_TRUE && force >= strongest) {
            found = rule;
            strongest = force;
        }
    }
    return found;
}

static bool
limits_verdict(const struct hr_decision *decision, unsigned check)
{
    const bool is_unmet =
        decision->checks[check] == HR_FALSE || decision->checks[check] == HR_UNKNOWN;
    return is_unmet && decision->verdict < HR_MUST &&
           decision->caps[check] == decision->verdict;
}

/* The clause of the item list may name other items, so it is cited and not quoted. */
static void
put_unlisted(struct page *page, const char *label, const struct hr_rule *rule)
{
    page_html(page, "<div class=clause><span class=s>%s</span><p>%s <small>", label,
              _("This test is not on the list of recognized items for these hospitals."));
    page_put_html(page, rule_view(rule->citation));
    page_html(page, "</small></p></div>");
}

/* Write the clauses that keep the verdict from being stronger.  If the item list is one of
 * them, the others only follow from it. */
static void
put_obstacles(struct page *page, const struct order_row *row)
{
    const struct hr_decision *decision = row->rules;
    const char *label = decision->shown >= HR_SHOULD ? _("However") : _("Grounds");
    const struct hr_rule *list_rule = hr_pack_check_rule(row->pack, HR_ITEM_LISTED);
    if (list_rule != NULL && decision->checks[HR_ITEM_LISTED] == HR_FALSE &&
        limits_verdict(decision, HR_ITEM_LISTED)) {
        put_unlisted(page, label, list_rule);
        return;
    }

    for (unsigned check = 0; check < HR_CHECK_COUNT; check++) {
        const struct hr_rule *rule = hr_pack_check_rule(row->pack, (enum hr_check)check);
        if (rule != NULL && limits_verdict(decision, check)) {
            put_clause(page, label,
                       decision->checks[check] == HR_FALSE ? _("not met: ") : _("not known: "),
                       rule);
        }
    }
}

static void
put_clauses(struct page *page, const struct order_row *row)
{
    const struct hr_rule *scope = binding_scope(row);
    if (row->rules->shown >= HR_SHOULD && scope != NULL) {
        put_clause(page, _("Grounds"), "", scope);
    }
    put_obstacles(page, row);

    if (row->rules->fee_if_recognized == NULL) {
        page_html(page, "<div class=clause><span class=s>%s</span><p>%s</p></div>",
                  _("The fee"), _("No clause on the fee applies."));
        return;
    }
    put_clause(page, _("If you accept"), "", &row->rules->fee_if_recognized->rule);
    put_clause(page, _("If you repeat"), "", &row->rules->fee_if_repeated->rule);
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
colour_of(const struct order_row *row)
{
    if (row->verdict == HR_MUST && !row_is_warned(row)) {
        return "green";
    }
    return row->verdict >= HR_SHOULD ? "amber" : "";
}

static struct ground
ground_of(const struct line *line, const struct line_entry *entry)
{
    const struct order_row *row = entry->row;
    const bool is_judged = row->availability == ROW_OPEN || row->availability == ROW_BARRED;
    const bool is_past = entry->role == ROLE_HISTORY || row->details->remeasured;
    struct page heading = {0}, clauses = {0};
    int rank = RANK_UNDECIDED;

    if (row->availability == ROW_OPEN && !is_past && row->age == ROW_PAST_ADVICE) {
        const bool stays_ordered = !line_has_choice(line) && line->choice != LINE_ACCEPT;
        rank = RANK_TOO_OLD;
        page_html(&heading, "<h2 class=tag>%s</h2><p>%s</p>", phrase_too_old(row),
                  stays_ordered ? _("Order as usual") : _("Accepting is not suggested."));
        put_own_limit(&clauses, row);
    } else if (is_judged && !is_past) {
        rank = (int)row->rules->shown;
        page_html(&heading, "<h2 class=\"tag %s\">%s</h2><p>%s</p>", colour_of(row),
                  desk_verdict(row), hr_verdict_words(row->rules->shown, words_english()));
        put_clauses(&clauses, row);
    } else {
        page_html(&heading, "<h2 class=tag>%s</h2>",
                  is_judged ? _("earlier result") : desk_verdict(row));
    }
    return (struct ground){line, row, rank, page_take(&heading), page_take(&clauses)};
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
    const struct ground *one = left, *other = right;
    const int by_group = compare_groups(one, other);
    if (by_group != 0) {
        return by_group;
    }
    return one->line != other->line ? (int)(one->line - other->line)
                                    : (int)(one->row - other->row);
}

/* Write the tests and hospitals of one line's results. */
static void
put_summary(const struct desk *desk, const struct ground *first, const struct ground *end)
{
    json_auto_t *seen = json_object();
    const char *separator = "";
    (void)desk_first_time(seen, end - first == 1 ? phrase_heading(desk, first->line).text : "");
    for (const struct ground *ground = first; ground < end; ground++) {
        if (desk_first_time(seen, phrase_row(desk, ground->row).text)) {
            page_html(desk->p, "%s%s", separator, phrase_row(desk, ground->row).text);
            separator = _(", ");
        }
    }

    for (const struct ground *ground = first; ground < end; ground++) {
        if (desk_first_time(seen, desk_hospital(ground->row))) {
            page_html(desk->p, " <span class=s>%s</span>", desk_hospital(ground->row));
        }
    }
}

/* Write one line of a group, with its results and their evidence files folded under it. */
static void
put_line(const struct desk *desk, const struct ground *first, const struct ground *end)
{
    page_html(desk->p, "<div class=ruled><h3>%s</h3><details><summary><span>",
              phrase_heading(desk, first->line).text);
    put_summary(desk, first, end);
    page_html(desk->p, "</span> <i>%s</i></summary><ul>", _("Details and evidence"));

    for (const struct ground *ground = first; ground < end; ground++) {
        page_html(desk->p, "<li><a href=\"");
        desk_link(desk, ground->row);
        page_html(desk->p, "\">%s</a> <span class=s>", phrase_row(desk, ground->row).text);
        desk_source(desk, ground->row);
        page_html(desk->p, "</span>");
        if (ground->row->result->has_evidence) {
            page_html(desk->p, " <a href=\"");
            desk_link(desk, ground->row);
            page_html(desk->p, ".hre\">%s</a>", _("Download the evidence file"));
        }
    }
    page_html(desk->p, "</ul></details></div>");
}

/* Write the group that begins at `first` in a sorted list, and return where it ends. */
static const struct ground *
put_group(const struct desk *desk, const struct ground *first, const struct ground *end)
{
    page_html(desk->p, "<section class=\"card rules\"><div class=hd>");
    page_markup(desk->p, first->heading);
    page_html(desk->p, "</div>");

    const struct ground *ground = first;
    while (ground < end && compare_groups(ground, first) == 0) {
        const struct ground *of_line = ground;
        while (ground < end && ground->line == of_line->line &&
               compare_groups(ground, first) == 0) {
            ground++;
        }
        put_line(desk, of_line, ground);
    }

    page_markup(desk->p, first->clauses);
    page_html(desk->p, "</section>");
    return ground;
}

static void
put_groups(const struct desk *desk)
{
    struct ground *all = NULL;
    size_t count = 0, room = 0;
    LINES_EACH (line, desk->lines) {
        LINE_ENTRIES (entry, line) {
            if (entry->row->rules != NULL) {
                list_grow(&all, &room, count + 1, sizeof *all);
                all[count++] = ground_of(line, entry);
            }
        }
    }

    list_sort(all, count, sizeof *all, compare_grounds);

    for (size_t at = 0; at < count;) {
        at = (size_t)(put_group(desk, all + at, all + count) - all);
    }

    for (size_t i = 0; i < count; i++) {
        free(all[i].heading);
        free(all[i].clauses);
    }
    free(all);
}

/* Name the lines that are in no group. */
static void
put_lines_without_verdict(const struct desk *desk)
{
    size_t count = 0;
    LINES_EACH (line, desk->lines) {
        bool has_verdict = false;
        LINE_ENTRIES (entry, line) {
            has_verdict |= entry->row->rules != NULL;
        }
        if (has_verdict) {
            continue;
        }

        if (count++ == 0) {
            page_html(desk->p,
                      "<section class=\"card rules\"><div class=hd><h2 class=tag>%s</h2><p>",
                      _("no result with a verdict"));
        }
        page_html(desk->p, "%s%s", count == 1 ? "" : _(", "), phrase_heading(desk, line).text);
    }

    if (count > 0) {
        page_html(desk->p, "</p></div></section>");
    }
}

void
desk_grounds(const struct desk *desk)
{
    page_html(desk->p,
              "<div class=sum><h1>%s</h1><a class=btn href=\"%s/lookup/%s\">← %s</a></div>",
              _("The rules for this order"), desk->s->base, desk->v->id, _("Back"));
    basis_line_put(desk->p, desk->a->lookup->basis);
    put_groups(desk);
    put_lines_without_verdict(desk);
    page_html(desk->p, "<p class=s>%s %s</p>", desk_whose_limits(desk),
              _("An evidence file lets a regulator verify the result. It holds the patient's "
                "whole report, so restricted and sensitive reports have none."));
}
