/* web/clinic/obstacles.c: tells the doctor why a draft cannot be published. */
#include "node/app/web/advice.h"
#include "node/app/web/clinic/pages.h"
#include "node/results/publish/outcome.h"

/* Whether the node has declined a draft for a cause that may pass, such as a move to a new host
 * whose operator has not confirmed it yet.  An outdated version stays outdated. */
static bool
may_try_again(const json_t *entry)
{
    const bool is_clear =
        json_number(json_object_get(entry, "view"), "obstacle") == ENTRY_CLEAR;
    if (!json_flag(entry, "declined") || !is_clear) {
        return false;
    }
    const enum record_outcome outcome = record_outcome_find(json_text(entry, "outcome"));
    return outcome == RECORD_UNDECIDED || outcome == RECORD_MERGED || outcome == RECORD_LEFT ||
           outcome == RECORD_ROLLED_BACK;
}

static const char *
obstacle_of(const json_t *entry)
{
    if (may_try_again(entry)) {
        return _("It was not published. Once the following cause is removed, press Save and "
                 "publish again:");
    }

    static const char *const words[] = {
        [ENTRY_UNREVIEWED] =
            N_("This report has not been reviewed. Upload it again after the review."),
        [ENTRY_NEEDS_HOST] =
            N_("The table has a new column or code. Ask the IT department to confirm it."),
        [ENTRY_UNREADABLE] =
            N_("These rows cannot be read, or have no result. Delete the report here, and "
               "upload a corrected table."),
        [ENTRY_WITHDRAWN] =
            N_("This report was withdrawn, and a table has it again. It stays withdrawn unless "
               "you press Save. Check its patient and values first, or delete it here."),
        [ENTRY_RETURNED] = N_(
            "A table has brought back a value that was replaced, so it may be an old file. "
            "Open the report and enter the right value, or press Save if this one is right."),
        [ENTRY_EMPTIED] =
            N_("A published result or text cannot be left empty. Write what holds now, or "
               "withdraw the report."),
        [ENTRY_DELETED] =
            N_("You deleted this report, and a table has it again. It is not published unless "
               "you press Save. Check its patient and values first, or delete it again."),
        [ENTRY_NEAR_TWIN] =
            N_("Another report of this patient and hour has these values too, but one or more "
               "differ. If both are of one sample, correct the wrong value, or delete or "
               "withdraw the wrong report. If this is a second sample, press Save."),
        [ENTRY_OTHER_PATIENT] = N_(
            "Another patient's report has this number and day, and the same results. "
            "Publishing this one withdraws that one, or makes both doubtful. Check whose "
            "results they are. Delete this report, or press Save if they are this patient's."),
        [ENTRY_TWIN] = N_("Another report of this patient and day has the same values, so both "
                          "may be of one sample. If this is a second sample, press Save."),
        [ENTRY_OTHER_NAME] =
            N_("Another report has this ID number and time, but another name. Withdraw or "
               "delete the wrong one."),
        [ENTRY_TWO_NAMES] = N_(
            "Another report has this ID number, but another name. Compare both with the "
            "card, and correct or withdraw the wrong one. If this one is right, press Save."),
        [ENTRY_RIVALS] = N_("Open the report, and empty the box of the wrong value."),
        [ENTRY_NUMBER_TAKEN] =
            N_("A published report has this number, but its patient, times, specimen or tests "
               "differ, so this one cannot replace it. If that report is wrong, withdraw it "
               "first. If both are right, press Save."),
        [ENTRY_NUMBER_SHARED] =
            N_("Another unpublished report has this number, day and test. It may be another "
               "sample, or another version of this report. Delete the wrong one. If both are "
               "right, press Save for each."),
        [ENTRY_BEFORE_RESTORE] =
            N_("This draft is older than the restore, and you may have changed or published "
               "it since. Check it, and then save or delete it."),
        [ENTRY_CLEAR] =
            N_("It was not accepted. A newer version may have been published or withdrawn. If "
               "this one is right, delete it here, and type it into the form.")};
    const size_t obstacle = (size_t)json_number(json_object_get(entry, "view"), "obstacle");
    /* A later release may have stored an obstacle that this one does not know. */
    return _(words[obstacle < sizeof words / sizeof *words ? obstacle : ENTRY_CLEAR]);
}

bool
today_asks_to_save(const json_t *entry)
{
    if (json_flag(entry, "published")) {
        return false;
    }
    switch (json_number(json_object_get(entry, "view"), "obstacle")) {
    case ENTRY_WITHDRAWN:
    case ENTRY_DELETED:
    case ENTRY_TWIN:
    case ENTRY_NEAR_TWIN:
    case ENTRY_OTHER_PATIENT:
    case ENTRY_RETURNED:
    case ENTRY_NUMBER_TAKEN:
    case ENTRY_NUMBER_SHARED:
    case ENTRY_TWO_NAMES:
        return true;
    default:
        return json_flag(entry, "held") || may_try_again(entry);
    }
}

/* The earlier values of a restricted report are not disclosed. */
static void
put_returned(struct page *page, const json_t *entry)
{
    const bool is_restricted = json_flag(json_object_get(entry, "view"), "restricted");
    const char *cell;
    json_t *returned;
    json_object_foreach(json_object_get(entry, "returned"), cell, returned)
    {
        page_html(page, "<br>%s %s", json_text(returned, "name"), json_text(returned, "value"));
        if (json_has_text(returned, "was") && !is_restricted) {
            page_html(page, _(" (before this table: %s)"), json_text(returned, "was"));
        }
    }
}

static void
put_twin(struct page *page, const json_t *entry)
{
    const json_t *twin = json_object_get(json_object_get(entry, "view"), "twin");
    if (twin == NULL) {
        return;
    }

    page_html(page, _("<br>The other report is %s of %s, sampled at "),
              json_text(twin, "report_id"), json_text(twin, "name"));
    html_time(page, json_text(twin, "examined_at"));
    if (json_flag(twin, "can_merge")) {
        page_html(page, "<br><button class=small name=merge value=\"%s\">%s</button>",
                  json_text(entry, "id"), _("One sample: merge them"));
    } else if (json_number(json_object_get(entry, "view"), "obstacle") == ENTRY_TWIN) {
        page_html(page, "<br>%s", _("If it is the same sample, delete one of the two."));
    }
}

void
today_put_obstacle(struct page *page, const json_t *entry)
{
    const json_t *view = json_object_get(entry, "view");
    const bool has_mistakes = json_object_size(json_object_get(view, "mistakes")) > 0;
    const bool is_clear = json_number(view, "obstacle") == ENTRY_CLEAR;
    if (has_mistakes && (is_clear || !today_asks_to_save(entry))) {
        return;
    }

    page_html(page, "<p class=\"ask hint\">%s ", obstacle_of(entry));
    advice_put(page, json_text(entry, "said"));
    put_returned(page, entry);
    put_twin(page, entry);
    page_html(page, "</p>");
}
