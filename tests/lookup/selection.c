/* Goal: a look-up opens each report that selection.h and RESULTS.md promise, and no other.
 * Method: tables of a question and an index, in the words of staged.h. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "node/exchange/lookup/selection.h"
#include "tests/lookup/staged.h"

/* Return the use of each report, which is NULL unless the report is selected. */
static struct lookup_use **
select_among(const char *given)
{
    struct lookup *l = stage(given, STAGE_INDEX);
    struct choice *chosen;
    size_t count;
    OK(choose_reports(l, &l->candidates, &chosen, &count));

    struct lookup_use **uses = pb_take(&l->memory, l->candidates.count * sizeof *uses);
    for (size_t i = 0; i < count; i++) {
        assert_true(i == 0 || chosen[i - 1].c < chosen[i].c);
        struct lookup_use *use = pb_take(&l->memory, sizeof *use);
        *use = chosen[i].use;
        uses[chosen[i].c - l->candidates.at] = use;
    }
    free(chosen);
    return uses;
}

/* A report is needed for an item (n), is its history (h), is wanted whole (w), is only
 * displayed (d), is opened for another reason (o), or stays closed (.). */
static char
letter_of(const struct lookup_use *use)
{
    if (use == NULL) {
        return '.';
    }
    if (use->every_item) {
        return 'w';
    }
    if (use->only_displayed) {
        return 'd';
    }
    if (!item_set_is_empty(&use->needed)) {
        return 'n';
    }
    return item_set_is_empty(&use->items) ? 'o' : 'h';
}

static void
see_count(const char *name, size_t count)
{
    if (count > 0) {
        SEE(", %zu %s", count, name);
    }
}

/* See a letter for each report, with a long run as in "(512n)", and then what is only counted.
 */
static void
selected(const char *given)
{
    enum { LONG_RUN = 20 };
    struct lookup_use **uses = select_among(given);
    const struct lookup *l = &staged.l;
    for (size_t i = 0; i < l->candidates.count; i++) {
        size_t run = 1;
        while (i + run < l->candidates.count &&
               letter_of(uses[i + run]) == letter_of(uses[i])) {
            run++;
        }
        if (run >= LONG_RUN) {
            SEE("(%zu%c)", run, letter_of(uses[i]));
            i += run - 1;
        } else {
            SEE("%c", letter_of(uses[i]));
        }
    }

    see_count("older", l->cut[0].older);
    see_count("unread", l->cut[0].unread);
    see_count("left out", l->left_out);
    see_count("critical", l->critical_unread);
    SEE("%s", l->cut[0].of_month ? ", month cut" : "");
}

static void
each_hospitals_newest_final_report_is_needed_with_all_newer_ones(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"another test", "K | NA; K", ".n"},
        {"a backlog is imported last", "K | K 1d; K 9d", "nh"},
        {"reports come in order", "K | K 9d; K 1d", "hn"},
        {"two reports of the newest day", "K | K; K; K 2d", "nnh"},
        {"two hospitals", "K | K 1d; K 9d h1; K 10d h1", "nnh"},
        {"the asker's own report", "K | K own", "n"},
        {"a hospital has two logs", "K | K 1d; K 2d h1; K 3d", "nnh"},
        {"each item of a panel", "K NA | K 1d; NA 2d; K 3d; NA 4d", "nnhh"},
        {"two items answer one order", "CRP | CRP 1d; CRP.HS 2d; CRP 3d; CRP.HS 4d", "nnhh"},
        {"one item answers two orders", "CRP CRP.HS | CRP.HS 3daily", "nhh"},
        {"preliminary reports", "K | K preliminary 2daily; K 3d; K 4d preliminary", "nnnh"},
        {"a corrected report is final", "K | K corrected; K 2d", "nh"},
        {"a withdrawn report", "K | K withdrawn; K 2d", "nn"},
        {"an erased report", "K | K erased; K 2d", "nn"},
        {"a replaced report", "K | K replaced; K 2d", ".n"},
        {"a withdrawn report that we never used", "K | K withdrawn unused", "."},
        {"a report in a forked log", "K | K forked; K 2d", "nn"},
        {"a later release may have replaced it", "K | K before-unknown-entry; K 2d", "nn"},
        {"a report of the future", "K | K -2d; K 2d", "nn"},
        {"the issuer's clock is past midnight", "K | K -1d; K 2d", "nh"},
        {"a panel is repeated daily", "K NA CL | K NA CL 5daily", "nhhhh"},
        {"so are both forms of a test", "CRP | CRP CRP.HS 5daily", "nhhhh"},
    };
    assert_phrases(rows, selected);
}

static void
five_older_reports_are_history_and_the_rest_is_counted(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a long series", "K | K 8daily", "nhhhhh.., 2 older"},
        {"a day is never split", "K | K 5daily; K 6d 2x; K 7d", "nhhhhhh., 1 older"},
        {"the first day of history is long", "K | K 7x preliminary; K; K 2d 2daily",
         "nnnnnnnnhh"},
        {"each hospital's second final day", "K | K 6daily; K h1 10d 3daily",
         "nhhhhhnh., 1 older"},
        {"that day is no preliminary one",
         "K | K 6daily; K h1 10d; K h1 11d preliminary; K h1 12d", "nhhhhhn.h, 1 older"},
        {"that day makes no room for others", "K | K 6daily; K 11d; K h1 10d 2daily",
         "nhhhhh.nh, 1 older"},
        {"a limit of change needs seven days", "CREA | CREA 9daily", "nhhhhhhh., 1 older"},
        {"an old correction", "K | K 6daily; K 20d replaces", "nhhhhhn"},
        {"an old corrected report", "K | K 6daily; K 20d corrected", "nhhhhhn"},
        {"an old withdrawal", "K | K 6daily; K 20d withdrawn", "nhhhhhn"},
        {"an old confirmation", "K | K 6daily; K 20d confirms", "nhhhhh., 1 older"},
        {"nine withdrawals", "K | K withdrawn 9daily", "nnnnnnnn., 1 older"},
        {"every blood group matters", "ABO | ABO 8daily", "nnnnnnnn"},
        {"a withdrawn blood group does not", "ABO | ABO withdrawn 9daily",
         "nnnnnnnn., 1 older"},
        {"a page recalls a critical value of 30 days", "page K | K 6daily; K 30d marked",
         "nhhhhhh"},
        {"one of 31 days", "page K | K 6daily; K 31d marked", "nhhhhh., 1 older"},
        {"one that is not critical is only displayed", "page K | K 6daily; K 30d", "nhhhhhd"},
        {"one that was replaced", "page K | K 6daily; K 30d marked replaced", "nhhhhh."},
        {"one that was withdrawn long ago",
         "page K | K withdrawn 8daily; K 30d marked withdrawn", "nnnnnnnn., 1 older"},
        {"a command does not", "K | K 6daily; K 30d marked", "nhhhhh., 1 older"},
    };
    assert_phrases(rows, selected);
}

static void
a_page_reads_the_months_reliable_draws_up_to_a_bound(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a draw of 31 days", "page K | K 6daily; K 31d", "nhhhhh., 1 older"},
        {"64 further reports", "page K | K 6daily; K 20d 64x", "nhhhhh(64d)"},
        {"the oldest is one too many", "page K | K 6daily; K 21d; K 20d 64x",
         "nhhhhh.(64d), 1 older, month cut"},
        {"a report that is read anyway does not count",
         "page K NA | K 6daily; K NA 21d; K 20d 64x", "nhhhhhn(64d)"},
        {"a preliminary draw", "page K | K 6daily; K 20d preliminary",
         "nhhhhh., 1 older, month cut"},
        {"a disputed one", "page K | K 6daily; K 20d queried", "nhhhhh., 1 older, month cut"},
        {"one that was corrected away", "page K | K 6daily; K 20d replaced", "nhhhhh."},
        {"another test", "page K | K 6daily; NA 20d", "nhhhhh."},
        {"a command reads none", "K | K 6daily; K 20d", "nhhhhh., 1 older"},
    };
    assert_phrases(rows, selected);
}

static void
a_full_summary_may_hide_items_behind_its_last_one(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the item may be behind its end", "TSH | K full; TSH 2d", "nn"},
        {"the item would be before its end", "K | NA full", "."},
        {"only the full summary hides it", "TSH | K full; K 2d", "n."},
        {"it names another ordered item", "K TSH | K; K 2d full", "nn"},
        {"a possible result is no history", "TSH | TSH; K 2d full", "n."},
        {"it names the item, and counts once", "CRP | CRP full withdrawn 8daily", "nnnnnnnn"},
        {"it names only a part of the item", "ABO_RH | ABO 8x withdrawn; ABO 2d full withdrawn",
         "nnnnnnnnn"},
        {"it ends with the last item that answers", "CRP | CRP.HS; CRP.HS full 2d", "nh"},
    };
    assert_phrases(rows, selected);
}

static void
a_result_that_was_published_again_is_not_shown_as_withdrawn(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it is in the rest", "K | K NA withdrawn; K rest", ".n"},
        {"it is not in the rest", "K | K NA withdrawn; NA rest", "n."},
        {"it is in the second part of the rest", "K | K NA withdrawn; NA rest; K rest", "..n"},
        {"another report has its test", "K | K NA withdrawn; NA rest; K", "n.n"},
        {"the rest of another log has its test", "K | K NA withdrawn; NA rest; K rest h1",
         "n.n"},
        {"both summaries are full", "TSH | K full withdrawn; K full rest", ".n"},
        {"both reports are restricted", "K | restricted withdrawn; restricted rest", ".w"},
        {"all reports are asked for", "--all | restricted withdrawn; restricted rest", ".w"},
        {"a list has both entries", "| restricted withdrawn; restricted rest", "ww"},
        {"an open report became restricted", "--all | K withdrawn; restricted rest", "ww"},
    };
    assert_phrases(rows, selected);
}

static void
some_reports_are_selected_whatever_their_items_are(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a list of what others hold", "| K; NA h1; K own", "ww."},
        {"all reports", "--all | K; NA own", "ww"},
        {"restricted reports", "K | restricted 2x", "ww"},
        {"a summary does not open", "K | bad-summary", "w"},
        {"one report is wanted whole", "K | NA whole; NA; NA h1", "w.."},
        {"it is not also counted as history", "K | K 6daily; K 9d whole", "nhhhhhw"},
        {"the newest report without a key stands for all", "K | keyless 3x", "..w"},
        {"it stands only for its own log", "K | keyless; keyless new-log; keyless h1", "www"},
        {"a withdrawn one stands for no other", "K | keyless; keyless withdrawn", "ww"},
        {"nor does one that its issuer calls withdrawn", "K | keyless; keyless said-withdrawn",
         "ww"},
        {"an older one is wanted whole", "K | keyless whole; keyless", "ww"},
        {"an older one is in dispute", "K | keyless queried; keyless", "ww"},
        {"a list has each of them", "| keyless 2x", "ww"},
        {"a consultation may overrule a diagnosis", "PATH.HE | PATH.CONSULT; PATH.HE 9d", "ow"},
        {"every pathology report is a diagnosis", "PATH.HE | PATH.HE 2daily", "ww"},
        {"an examination may be what is ordered", "page unknown | CT.HEAD.PLAIN", "w"},
    };
    assert_phrases(rows, selected);
}

static void
a_page_reads_the_other_assay_of_the_two_latest_days(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"three days", "page TNT | TNI 3daily", "ww."},
        {"two reports a day", "page TNT | TNI 2x 3daily", "wwww.."},
        {"a preliminary day does not count", "page TNT | TNI preliminary; TNI 2d 2daily",
         "www"},
        {"nor does another test", "page TNT | K; TNI 2d 2daily", ".ww"},
        {"nor does a full summary", "page TNT | K full; TNI 2d 2daily", "nww"},
        {"nor does a restricted report", "page TNT | restricted; TNI 2d 2daily", "www"},
        {"a withdrawn report", "page TNT | TNI withdrawn", "."},
        {"a plain look-up", "TNT | TNI", "."},
    };
    assert_phrases(rows, selected);
}

static void
another_assay_is_opened_if_it_may_follow_the_newest_result(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"later, on the same day, and earlier", "K | K 2d; BG.K; BG.K 2d; BG.K 3d", "noo."},
        {"serum follows a blood gas", "BG.K | BG.K 2d; K", "no"},
        {"an alternative", "TNI | TNI 2d; TNT.HS", "no"},
        {"another analyte", "K | K 2d; BG.NA", "n."},
        {"a sugar load", "GLU | GLU 2d; OGTT.2H", "n."},
        {"no result needs it", "K | BG.K", "."},
        {"the two latest days", "K | K 9d; BG.K 3daily", "noo."},
        {"thirty days", "K | K 40d; BG.K 30d 2daily", "no."},
        {"or the network's longer limit", "potassium-lasts-60-days K | K 70d; BG.K 60d 2daily",
         "no."},
        {"a result of another network may need it", "second-network K | BG.K", "o"},
        {"a withdrawn result needs none", "K | K 3d withdrawn; BG.K", "n."},
        {"a full summary may hide it", "K | K 2d; HGB full", "no"},
        {"a withdrawn report", "K | K 2d; BG.K withdrawn", "n."},
        {"another hospital's result is newer", "K | K 3d; BG.K 2d; K h1", "n.n"},
        {"but only preliminary", "K | K 3d; BG.K 2d; K h1 preliminary", "non"},
        {"or only possible", "K | K 3d; BG.K 2d; full h1", "non"},
        {"or dated tomorrow", "K | K 3d; BG.K 2d; K h1 -1d", "non"},
        {"our own result is not offered", "K | K 2d own; BG.K", "n."},
        {"but its alarm may end", "K | K 2d own marked; BG.K", "no"},
        {"the result may end the other's alarm", "K | K; BG.K marked 7d 2daily", "no."},
        {"it may recheck an unordered value", "page TSH | BG.K marked 2d; K; NA", "oo."},
    };
    assert_phrases(rows, selected);
}

static void
unordered_critical_values_of_seven_days_are_opened(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"seven and eight days", "page TSH | K marked 7d; NA marked 8d", "o."},
        {"a program asks for them", "--critical TSH | K marked", "o"},
        {"a plain look-up", "TSH | K marked", "."},
        {"no line of the page is understood", "page | K marked", "o"},
        {"a report without the mark", "page TSH | K", "."},
        {"a withdrawn report", "page TSH | K marked withdrawn", "."},
        {"a corrected report has no room for the mark", "page TSH | K corrected", "o"},
        {"a replacement has room for it", "page TSH | K corrected replaces", "."},
        {"258 reports", "page TSH | K marked 258x", "..(256o), 2 critical"},
        {"ordered reports leave room", "page K | K marked 256x; NA marked 2d", "(256n)o"},
        {"a hospital's limit cuts one", "page K | K 512x; NA marked 2d", "(512n)., 1 critical"},
        {"it cuts an ordinary one", "page K | K 513x", ".(512n), 1 unread, month cut"},
        {"it cuts an older one", "page PT | PT 512x; INR marked 20d", "(512n)."},
        {"recent ones leave room for older ones", "page PT | K marked 8x; INR marked 20d",
         "ooooooooo"},
        {"the network has changed the limit", "page own-limits TSH | NA 3d; K 3d", "o."},
        {"it is one test of several", "page own-limits TSH | K NA CL 3d", "o"},
        {"a full summary may hide that test", "page own-limits K | CL full 3d", "o"},
        {"the issuer knows the limit after a week", "page own-limits TSH | NA 2d", "."},
        {"the report is too old for a banner", "page own-limits TSH | NA 8d", "."},
        {"a marked report is opened or counted", "page own-limits TSH | NA marked 3d 257x",
         ".(256o), 1 critical"},
    };
    assert_phrases(rows, selected);
}

static void
an_older_critical_value_is_opened_if_it_concerns_the_order(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a related test counts for 30 days", "page PT | INR marked 30d 2daily", "o."},
        {"it is one of several tests", "page PT K | NA INR TSH marked 20d", "o"},
        {"a full summary may hide it", "page K | NA full marked 20d", "o"},
        {"nothing is related to an order without tests", "page | NA full marked 20d", "."},
        {"an item of a later catalog", "page K | NET.LAB.X marked 20d", "."},
        {"an unknown line may be any test", "page unknown | K marked 30d 2daily", "o."},
        {"the report has no mark", "page PT | INR 20d", "."},
        {"it was withdrawn", "page PT | INR marked withdrawn 20d", "."},
        {"it is the asker's own", "page PT | INR marked own 20d", "."},
        {"the look-up is for no page", "--critical PT | INR marked 20d", "."},
        {"the same draw counts for 90 days", "page TSH | TSH 90d; K marked 90d; NA 95d", "no."},
        {"the same draw after 91 days", "page TSH | TSH 91d; K marked 91d", "n."},
        {"another day", "page TSH | TSH 40d; K marked 41d", "n."},
        {"another hospital", "page TSH | TSH 40d; K marked 40d h1", "n."},
        {"the draw is only history", "page TSH | TSH; TSH 40d; K marked 40d", "nh."},
        {"a long series leaves room", "page unknown | K marked 10d 9daily; NA marked 20d",
         "oooo.....o"},
        {"one of its tests was not repeated",
         "page unknown | NA marked 10d 4daily; K NA marked 20d", "ooooo"},
        {"unmapped values are never repeated", "page unknown | zinc=9 marked 10d 9daily",
         "oooooooo."},
    };
    assert_phrases(rows, selected);
}

static void
the_two_newest_possible_rechecks_are_opened(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"three later reports", "page TSH | K marked 5d; K 3daily", "ooo."},
        {"another test", "page TSH | K marked 5d; NA", "o."},
        {"an item of a later catalog", "page TSH | NET.LAB.X marked 5d; NET.LAB.X", "oo"},
        {"an earlier report", "page TSH | K marked 5d; K 6d", "o."},
        {"a preliminary report", "page TSH | K marked 5d; K preliminary", "o."},
        {"the same day, before and after it in the log", "page TSH | K; K marked; K", ".oo"},
        {"the same day at another hospital", "page TSH | K marked; K h1", "oo"},
        {"the critical report was imported last", "page TSH | K; K marked 5d", "oo"},
        {"the report is only possibly critical", "page TSH | K corrected 5d; K", "o."},
        {"the critical report is only counted", "page TSH | NA marked 256x; K marked 5d; K",
         "(256o).., 1 critical"},
        {"the recheck is critical, and only counted",
         "page TSH | NA marked 256x; K TSH marked 5d; K marked 3d", "(256o)n., 1 critical"},
        {"rechecks that are opened anyway leave room",
         "page K | K marked 256x 1d; K; NA marked 5d; NA 3d", "(257n)oo"},
        {"each test has its own",
         "page TSH | K NA CL ALT AST marked 5d; K 2daily; NA 2daily; CL 2daily; ALT 2daily; "
         "AST 2daily",
         "ooooooooooo"},
        {"a panel counts once",
         "page TSH | K NA CL CREA ALT AST WBC HGB marked 5d; K NA CL CREA ALT AST WBC HGB "
         "2daily",
         "ooo"},
    };
    assert_phrases(rows, selected);
}

static void
what_may_follow_a_current_or_critical_examination_is_opened(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the asker's later unmapped report may be a second reading",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN 3d; scan= own", "no"},
        {"so may one of the same day", "CT.HEAD.PLAIN | CT.HEAD.PLAIN; scan= own", "no"},
        {"an earlier one cannot", "CT.HEAD.PLAIN | CT.HEAD.PLAIN; scan= own 3d", "n."},
        {"it follows only history", "CT.HEAD.PLAIN | CT.HEAD.PLAIN 2daily; scan= own 2d",
         "nh."},
        {"it is withdrawn", "CT.HEAD.PLAIN | CT.HEAD.PLAIN 3d; scan= own withdrawn", "n."},
        {"another hospital's would disclose more than was asked",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN 3d; scan= h1", "n."},
        {"the asker has examined another part",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN 3d; CT.CHEST.PLAIN own", "n."},
        {"a laboratory value is not read again", "K | K 3d; zinc=1 own", "n."},
        {"plain with contrast may have repeated a critical examination",
         "page TSH | CT.HEAD.PLAIN marked 3d; CT.HEAD.PLAIN_CE own", "oo"},
        {"the critical item is of a later catalog",
         "page TSH | NET.LAB.X marked 3d; CT.HEAD.PLAIN own", "o."},
        {"one hospital's long series stays history beside another's old report",
         "CT.HEAD.PLAIN | CT.HEAD.PLAIN 7daily; CT.HEAD.PLAIN h1 20d", "nhhhhh.n, 1 older"},
        {"immunohistochemistry needs the earlier report on its specimen",
         "PATH.IHC | PATH.IHC; PATH.HE 9d", "wo"},
        {"eight are opened besides one that is open anyway",
         "PATH.HE | PATH.IHC whole; PATH.IHC 2d 9daily; PATH.HE 20d", "woooooooo.w"},
        {"a summary without a key tells nothing", "PATH.HE | PATH.HE 9d; PATH.IHC keyless 2x",
         "w.w"},
    };
    assert_phrases(rows, selected);
}

static void
a_critical_value_that_speaks_against_a_result_is_opened(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a later related value", "PT | PT 5d; INR marked 2d", "no"},
        {"one of the same day", "PT | PT 5d; INR marked 5d", "no"},
        {"an earlier one", "PT | PT 5d; INR marked 6d", "n."},
        {"it counts for 30 days", "PT | PT 40d; INR marked 30d 2daily", "no."},
        {"another network's result may be of any day",
         "second-network PT | INR marked 30d 2daily", "o."},
        {"an unrelated value", "PT | PT 5d; K marked", "n."},
        {"it has no mark", "PT | PT 5d; INR", "n."},
        {"it was withdrawn", "PT | PT 5d; INR marked withdrawn", "n."},
        {"the asker's own result is not offered", "PT | PT 5d own; INR marked", "n."},
        {"the result was repeated since", "PT | PT 1d; PT 5d; INR marked 3d", "nh."},
        {"that repeat was withdrawn", "PT | PT 1d withdrawn; PT 5d; INR marked 3d", "nno"},
        {"another ordered item is older",
         "PT TSH | PT withdrawn; TSH 5d; FT4 marked 3d; INR marked 3d", "nno."},
        {"creatinine of seven days endangers potassium", "K | K; CREA ALT marked 7d 2daily",
         "no."},
        {"so does a later one", "K | K 20d; CREA marked 10d", "no"},
    };
    assert_phrases(rows, selected);
}

static void
a_page_reads_what_the_index_cannot_tell(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"a test of an offered report on its day", "page K | ALT; K ALT; ALT h1", "ono"},
        {"newer reports stand before that day", "page K | NA; K ALT 2d; ALT 2d", ".no"},
        {"a restricted report stands before it", "page K | restricted 2d; NA; K ALT 2d; ALT 2d",
         "w.no"},
        {"another day", "page K | ALT 1d; K ALT 2d; ALT 3d", ".n."},
        {"another test", "page K | K ALT; NA", "n."},
        {"a withdrawn report", "page K | K ALT; ALT withdrawn", "n."},
        {"the report is only history", "page K | K; K ALT 2d; ALT 2d", "nh."},
        {"a plain look-up", "K | K ALT; ALT", "n."},
        {"32 unmapped reports of each hospital", "page K | zinc=1 33daily; zinc=1 40d h1",
         "(32o).o"},
        {"a plain look-up requests none of them", "K | zinc=1", "."},
        {"it does request a stand-in", "K | zinc= stand-in", "o"},
        {"a withdrawn stand-in was never a report", "K | K stand-in withdrawn", "."},
        {"no item could be compared with them", "page | zinc=1", "."},
    };
    assert_phrases(rows, selected);
}

static void
a_limit_keeps_the_most_urgent_reports_and_counts_the_others(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"one hospital floods an item", "K | K 513x; K 9d h1", ".(513n), 1 unread"},
        {"it floods another item", "K NA | NA 512x; K 9d", ".(512n)"},
        {"preliminary reports hide no final one", "K | K 512x preliminary; K 9d",
         ".(512n), 1 unread"},
        {"the older of two equally urgent reports goes",
         "K NA | K 256x 2d; NA 256x; restricted", ".(511n)w, 1 unread"},
        {"five hospitals flood a list", "--all | 410x 2d; 410x h1; 410x h2; 410x own; 409x h4",
         ".(2048w), 1 left out"},
    };
    assert_phrases(rows, selected);
}

/* See for each report how many others are more urgent. */
static void
urgency(const char *given)
{
    struct lookup_use **uses = select_among(given);
    for (size_t i = 0; i < staged.l.candidates.count; i++) {
        unsigned before = 0;
        for (size_t k = 0; k < staged.l.candidates.count; k++) {
            assert_non_null(uses[k]);
            before += uses[k]->rank < uses[i]->rank;
        }
        SEE("%u", before);
    }
}

static void
the_first_report_of_every_series_comes_before_the_second_of_any(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"newest, between, notice and history",
         "K | K 2daily preliminary; K 3d; K 4d; K 5d withdrawn", "02043"},
        {"final reports come before those between", "K | K 2daily preliminary; K 3d 3x",
         "04320"},
        {"a possible result displaces no sure one", "TSH | K full; TSH 2d preliminary", "00"},
        {"a report's most urgent item counts", "K NA | NA; K NA 2d", "00"},
        {"the newest blood group is no mere notice", "ABO K | ABO 2daily; K", "020"},
        {"a list begins with the newest day", "| K 2d; K 1d; K 3d", "102"},
        {"a restricted report may be of today", "| restricted 9d; K; restricted 9d", "120"},
        {"a report without a key displaces no readable one", "| keyless 9d; K; keyless 9d",
         "201"},
        {"history keeps its order if it has unmapped results", "page K | K 3daily; K zinc=1 4d",
         "0123"},
        {"or a test whose limit the network has changed",
         "page own-limits K | K 2daily; K NA 3d", "012"},
        {"or the day of another hospital's newest report",
         "page CREA | CREA 8daily; CREA h1 8d", "023456780"},
    };
    assert_phrases(rows, urgency);
}

/* See the purposes of the last report. */
static void
purposes(const char *given)
{
    struct lookup_use **uses = select_among(given);
    const struct lookup_use *use = uses[staged.l.candidates.count - 1];
    assert_non_null(use);
    if (use->compared) {
        see_word("compared");
    }
    if (use->critical) {
        see_word("critical");
    }
    if (use->related) {
        see_word("related");
    }
    if (!item_set_is_empty(&use->assays)) {
        see_word("assay");
    }
}

static void
later_stages_learn_why_a_report_was_selected(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"it is in the period of a limit of change", "CREA | CREA; CREA 8d", "compared"},
        {"it is before that period", "CREA | CREA; CREA 9d", ""},
        {"there is nothing to compare it with", "CREA | CREA", ""},
        {"its item has no limit of change", "TSH | TSH 2x", ""},
        {"it has a recent critical value", "page K | K marked", "critical"},
        {"it has an older one", "page K | K marked 20d", "critical"},
        {"it has a related one", "PT | PT; INR marked", "critical related"},
        {"it may have a related one", "PT | PT; INR corrected", "related"},
        {"a restricted report tells of no recent one", "page PT | PT; INR marked restricted",
         ""},
        {"nor of an older one", "page PT | INR marked restricted 20d", ""},
        {"nor does a bad summary", "page K | K marked bad-summary", ""},
        {"a list has no banners", "--critical | K marked", ""},
        {"it has another assay", "K | K 2d; BG.K", "assay"},
        {"a restricted report tells of none", "K | K 2d; BG.K restricted", ""},
    };
    assert_phrases(rows, purposes);
}

/* See how each report answers the ordered item. */
static void
named(const char *given)
{
    static const char *const words[] = {
        [HR_ANSWERS_NOT] = "no",          [HR_ANSWERS_PART] = "part",
        [HR_ANSWERS_PERHAPS] = "perhaps", [HR_ANSWERS_CONTAINS] = "contains",
        [HR_ANSWERS_KIND] = "kind",       [HR_ANSWERS_SAME] = "same"};
    struct lookup *l = stage(given, STAGE_INDEX);
    for (size_t i = 0; i < l->candidates.count; i++) {
        enum hr_answer answers[LOOKUP_ITEMS_MAX] = {HR_ANSWERS_PART};
        choose_named(l, &l->candidates.at[i], answers);
        see_word(words[answers[0]]);
    }
}

static void
a_summary_gives_its_best_answer(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"the item and another one", "K | K; NA", "same no"},
        {"a special form", "CRP | CRP.HS; CRP CRP.HS", "kind same"},
        {"a summary is full before the item", "TSH | K full; K", "perhaps no"},
        {"it is full behind the item", "K | NA full", "no"},
        {"it is full before a special form", "CRP | TNI full", "perhaps"},
        {"it is full behind the item's parts", "ABO_RH | TSH full", "perhaps"},
        {"it names nothing", "K | full", "perhaps"},
    };
    assert_phrases(rows, named);
}

static void
selected_without_memory(const char *given)
{
    struct lookup *l = stage(given, STAGE_INDEX);
    struct choice *chosen;
    size_t count;
    pb_arena_init(&l->memory, l->room, 0, 0);
    assert_int_equal(choose_reports(l, &l->candidates, &chosen, &count), STATUS_NO_MEMORY);
    free(chosen);
    SEE("%zu", count);
}

static void
a_selection_past_its_budget_is_an_error(void **state)
{
    (void)state;
    static const struct phrase_row rows[] = {
        {"no part of it is returned", "K | K; restricted", "0"},
    };
    assert_phrases(rows, selected_without_memory);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_hospitals_newest_final_report_is_needed_with_all_newer_ones),
        cmocka_unit_test(five_older_reports_are_history_and_the_rest_is_counted),
        cmocka_unit_test(a_page_reads_the_months_reliable_draws_up_to_a_bound),
        cmocka_unit_test(a_full_summary_may_hide_items_behind_its_last_one),
        cmocka_unit_test(a_result_that_was_published_again_is_not_shown_as_withdrawn),
        cmocka_unit_test(some_reports_are_selected_whatever_their_items_are),
        cmocka_unit_test(a_page_reads_the_other_assay_of_the_two_latest_days),
        cmocka_unit_test(another_assay_is_opened_if_it_may_follow_the_newest_result),
        cmocka_unit_test(unordered_critical_values_of_seven_days_are_opened),
        cmocka_unit_test(an_older_critical_value_is_opened_if_it_concerns_the_order),
        cmocka_unit_test(the_two_newest_possible_rechecks_are_opened),
        cmocka_unit_test(what_may_follow_a_current_or_critical_examination_is_opened),
        cmocka_unit_test(a_critical_value_that_speaks_against_a_result_is_opened),
        cmocka_unit_test(a_page_reads_what_the_index_cannot_tell),
        cmocka_unit_test(a_limit_keeps_the_most_urgent_reports_and_counts_the_others),
        cmocka_unit_test(the_first_report_of_every_series_comes_before_the_second_of_any),
        cmocka_unit_test(later_stages_learn_why_a_report_was_selected),
        cmocka_unit_test(a_summary_gives_its_best_answer),
        cmocka_unit_test(a_selection_past_its_budget_is_an_error),
    };
    return cmocka_run_group_tests(tests, NULL, staged_close);
}
