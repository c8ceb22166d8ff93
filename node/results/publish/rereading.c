#include "node/results/publish/rereading.h"

#include "proto/base.h"

#include "node/core/vocabulary/own_lines.h"
#include "node/results/clinical/culture.h"
#include "node/results/clinical/limits.h"
#include "node/results/clinical/reading.h"
#include "node/results/publish/narrative.h"

bool
rereading_adds_condition(const struct result *said, const struct result *stands)
{
    return said->item->specimen_state[0] != '\0' && stands->item->specimen_state[0] == '\0' &&
           identity_same_value(said, stands);
}

struct view
rereading_senders_note(const char *note)
{
    return text_trim(own_note_before(note, OWN_AWAITS | OWN_UNREAD_COLUMN));
}

/* Whether `now` equals `then` but for column headings.  Until 0.8.0, a warning from an unread
 * column was prefixed with its heading, as in "ext1: 溶血". */
static bool
lacks_only_headings(const char *now, const char *then)
{
    while (now[0] != '\0' && then[0] != '\0') {
        const struct view word = {(const uint8_t *)now, strcspn(now, ";")};
        const struct view old = {(const uint8_t *)then, strcspn(then, ";")};
        const struct view heading = {old.bytes, old.count - word.count};
        if (word.count > old.count || !view_equal(view_from(old, heading.count), word) ||
            (heading.count > 0 && text_ends_any(heading, ": ") == 0)) {
            return false;
        }
        now += word.count + strspn(now + word.count, "; ");
        then += old.count + strspn(then + old.count, "; ");
    }
    return now[0] == then[0];
}

Hr__Item
rereading_without_remarks(const struct result *said, const struct result *stands)
{
    Hr__Item item = *said->item;
    if (view_equal(rereading_senders_note(item.note),
                   rereading_senders_note(stands->item->note))) {
        item.note = stands->item->note;
    }
    if (lacks_only_headings(item.specimen_state, stands->item->specimen_state)) {
        item.specimen_state = stands->item->specimen_state;
    }
    if (!text_begins(text_view(item.specimen_state), stands->item->specimen_state)) {
        return item;
    }

    const char *added = item.specimen_state + strlen(stands->item->specimen_state);
    added += strspn(added, "; ");
    if (strstr(stands->report->findings, added) != NULL ||
        strstr(stands->report->impression, added) != NULL) {
        item.specimen_state = stands->item->specimen_state;
    }

    for (size_t i = 0; added[0] != '\0' && i < stands->report->n_items; i++) {
        const Hr__Item *other = stands->report->items[i];
        if (other != stands->item && (strstr(other->note, added) != NULL ||
                                      strstr(other->specimen_state, added) != NULL ||
                                      strstr(other->value, added) != NULL)) {
            item.specimen_state = stands->item->specimen_state;
        }
    }
    return item;
}

/* Whether the published value and conclusion are unchanged.  Text read from an attachment may
 * add the findings, and further sentences around the conclusion. */
static bool
keeps_result(const struct result *said, const struct result *stands)
{
    Hr__Report rest = *said->report;
    const char *kept = strstr(rest.impression, stands->report->impression);
    if (kept != NULL) {
        const struct view before = {(const uint8_t *)rest.impression,
                                    (size_t)(kept - rest.impression)};
        if (before.count == 0 || text_ends_any(text_trim(before), "。|；|：|、|.|;|:") > 0 ||
            kept[-1] == '\n') {
            rest.impression = stands->report->impression;
        }
    }
    rest.findings = stands->report->findings;
    return identity_values_agree(&(struct result){&rest, said->item}, stands);
}

static bool
gains_text(const struct result *said, const struct result *stands)
{
    return own_note_says(stands->report->note, OWN_FORM_NOT_SENT) &&
           !own_note_says(said->report->note, OWN_FORM_NOT_SENT) &&
           said->report->n_attachments == 0 && said->report->held == stands->report->held &&
           keeps_result(said, stands);
}

/* Until 0.6.0, a column such as 药敏结果 gave the note "药敏结果: R" instead of a flag.  Until
 * 0.11.0, so did a further column of values. */
static bool
had_flag_as_note(const struct result *said, const struct result *stands)
{
    const Hr__Item *now = said->item, *then = stands->item;
    char ending[40];
    if (now->n_flags != 1 || then->n_flags != 0 ||
        !reading_is_susceptibility(text_view(now->flags[0]))) {
        return false;
    }
    snprintf(ending, sizeof ending, ": %s", now->flags[0]);
    return text_begins(text_view(then->note), now->note) &&
           text_ends_any(text_view(then->note), ending) > 0 &&
           said->report->held == stands->report->held &&
           (identity_values_agree(said, stands) ||
            (then->value[0] == '\0' && strcmp(now->value, now->flags[0]) == 0));
}

/* Whether `now` only completes the drug row `then`.  Until 0.9.0, a drug could be imported
 * without its MIC value, or with the code of its culture. */
static bool
is_completed_drug(const Hr__Item *now, const Hr__Item *then)
{
    const bool lacked_value =
        then->value[0] == '\0' || reading_is_susceptibility(text_view(then->value));
    const bool gains_value = lacked_value && strpbrk(now->value, "0123456789") != NULL;
    const bool loses_code = now->local_code[0] == '\0' && then->local_code[0] != '\0' &&
                            now->code[0] == '\0' && strcmp(now->value, then->value) == 0;
    return (gains_value || loses_code) && now->critical == then->critical &&
           strstr(then->note, now->note) != NULL;
}

/* Whether the sender's part of the note ends with a further column that holds `value`. */
static bool
ends_with_cell(const char *note, const char *value)
{
    char noted[80];
    snprintf(noted, sizeof noted, ": %s", value);
    return text_ends_any(rereading_senders_note(note), noted) > 0;
}

/* Whether `now` is a better parse of the drug row `then`.  Until 0.8.0, a drug could be
 * imported with the name or verdict of its culture, and until 0.11.0 with its colony count. */
static bool
is_same_drug(const Hr__Item *now, const Hr__Item *then)
{
    const struct view rating = text_view(now->n_flags > 0 ? now->flags[0] : now->value);
    if (!reading_is_susceptibility(rating) ||
        !view_equal(
            reading_flag(rating),
            reading_flag(text_view(then->n_flags > 0 ? then->flags[0] : then->value)))) {
        return false;
    }
    if (is_completed_drug(now, then)) {
        return true;
    }
    if (strcmp(now->value, then->value) == 0) {
        return strcmp(now->name, then->name) != 0 && strcmp(now->note, then->note) == 0;
    }

    const bool had_count =
        culture_is_count(then->value) && ends_with_cell(now->note, then->value);
    return (clinical_is_positive(then->value) || had_count) &&
           (reading_is_susceptibility(text_view(now->value)) ||
            ends_with_cell(then->note, now->value));
}

/* Whether only the item of a urine cell count was fixed.  Until 0.8.0, a test strip's count in
 * cells/µL was mapped to the sediment count. */
static bool
is_same_strip(const struct result *said, const struct result *stands)
{
    return text_is_any(text_view(said->item->code), "LAB.UDIP.WBC|LAB.UDIP.RBC") &&
           text_is_any(text_view(stands->item->code), "LAB.USED.WBC|LAB.USED.RBC") &&
           strcmp(said->item->name, stands->item->name) == 0 &&
           strcmp(said->report->reported_at, stands->report->reported_at) == 0 &&
           identity_same_value(said, stands);
}

/* Until 0.11.0, a value such as "6.9 ± 0.2" kept its uncertainty, which is now a note. */
static bool
had_uncertainty(const struct result *said, const struct result *stands)
{
    const Hr__Item *now = said->item, *then = stands->item;
    const size_t number = strspn(now->value, "<>=-0123456789.");
    return number > 0 && strncmp(now->value, then->value, number) == 0 &&
           text_begins_any(text_trim(text_view(then->value + number)), "±|+/-|+-|(±|（±") > 0 &&
           strcmp(now->unit, then->unit) == 0 &&
           strcmp(said->report->reported_at, stands->report->reported_at) == 0;
}

bool
rereading_is_renamed(const struct result *said, const struct result *stands)
{
    const Hr__Item *now = said->item, *then = stands->item;
    const bool is_narrative = (narrative_is_result(now) && narrative_is_part(then)) ||
                              (narrative_is_part(now) && narrative_is_result(then));
    const bool had_title =
        now->organism[0] != '\0' && strcmp(then->name, said->report->service) == 0 &&
        now->n_flags > 0 && then->n_flags > 0 &&
        reading_is_susceptibility(text_view(then->flags[0])) &&
        (then->organism[0] == '\0' || strcmp(now->organism, then->organism) == 0);
    return (is_narrative || had_title) && identity_same_order(said, stands);
}

bool
rereading_improves(struct report_arena *arena, const struct result *said,
                   const struct result *stands)
{
    if (!narrative_is_result(said->item) || narrative_is_result(stands->item)) {
        return is_same_drug(said->item, stands->item) || is_same_strip(said, stands) ||
               had_uncertainty(said, stands);
    }
    const struct narrative then = narrative_of(arena, stands->report);
    const Hr__Report *now = said->report;
    const bool was_note =
        then.impression[0] == '\0' && strstr(stands->report->note, now->impression) != NULL;
    return strcmp(now->reported_at, stands->report->reported_at) == 0 &&
           (stands->item->value[0] == '\0' || narrative_is_part(stands->item)) &&
           strcmp(now->findings, then.findings) == 0 &&
           (was_note || strcmp(now->impression, then.impression) == 0);
}

/* Whether only the importer's choice between the unchanged findings and conclusion differs. */
static bool
chose_other_text(const struct result *said, const struct result *stands)
{
    const Hr__Report *now = said->report, *then = stands->report;
    const bool is_swapped = (strcmp(said->item->value, now->findings) == 0 &&
                             strcmp(stands->item->value, now->impression) == 0) ||
                            (strcmp(said->item->value, now->impression) == 0 &&
                             strcmp(stands->item->value, now->findings) == 0);
    return narrative_is_result(said->item) && narrative_is_result(stands->item) && is_swapped &&
           strcmp(now->findings, now->impression) != 0 &&
           strcmp(now->findings, then->findings) == 0 &&
           strcmp(now->impression, then->impression) == 0 && now->held == then->held;
}

bool
rereading_is_same(const struct result *said, const struct result *stands,
                  enum version_order order)
{
    /* Each reading of a database is newer than the last, even if its report is not. */
    const bool is_reissued =
        order == VERSION_NEWER &&
        (strcmp(said->report->reported_at, stands->report->reported_at) != 0 ||
         identity_rank(said) != identity_rank(stands));
    return (order == VERSION_SAME && gains_text(said, stands)) ||
           (!is_reissued && (had_flag_as_note(said, stands) || chose_other_text(said, stands)));
}
