#include "node/app/web/desk/warning_line.h"

#include "node/app/web/desk/desk_part.h"
#include "node/exchange/lookup/answer/text.h"
#include "proto/list.h"
#include "proto/memory.h"

enum { NAMED_RESULTS = 3 };

struct warning {
    const struct caveat *caveat; /* NULL for plain words */
    const char *text;
    char *of;
    bool warns;
    size_t result_count; /* A caveat of fewer results says more exactly what is wrong. */
};

/* ---- gathering ---- */

static bool
has_text(const struct warning_line *warnings, const char *text)
{
    for (size_t i = 0; i < warnings->count; i++) {
        if (strcmp(warnings->at[i].text, text) == 0) {
            return true;
        }
    }
    return false;
}

/* Plain words come last. */
static bool
comes_before(const struct warning *one, const struct warning *other)
{
    if (one->caveat == NULL || other->caveat == NULL) {
        return one->caveat != NULL;
    }
    if (one->caveat->severity != other->caveat->severity) {
        return one->caveat->severity > other->caveat->severity;
    }
    if (one->caveat->kind != other->caveat->kind) {
        return one->caveat->kind < other->caveat->kind;
    }
    return one->result_count < other->result_count;
}

static void
insert(struct warning_line *warnings, struct warning warning, const char *of)
{
    if (has_text(warnings, warning.text)) {
        return;
    }

    list_grow(&warnings->at, &warnings->room, warnings->count + 1, sizeof *warnings->at);
    size_t at = warnings->count++;
    for (; at > 0 && comes_before(&warning, &warnings->at[at - 1]); at--) {
        warnings->at[at] = warnings->at[at - 1];
    }
    warning.of = xstrdup(of);
    warnings->at[at] = warning;
}

void
warning_line_add(struct warning_line *warnings, const struct caveat *caveat, const char *of)
{
    insert(warnings, (struct warning){caveat, caveat->text, .result_count = SIZE_MAX}, of);
}

void
warning_line_add_remark(struct warning_line *warnings, const char *words, const char *of)
{
    insert(warnings, (struct warning){.text = words}, of);
}

static void
add_tag(struct warning_line *warnings, const char *words, const char *of)
{
    insert(warnings, (struct warning){.text = words, .warns = true}, of);
}

/* Return whether a row prints this caveat.  It omits those shown elsewhere: a newer result is
 * in the table, a current critical value has a banner, and a change stands beside its value.
 * An earlier result keeps only its warnings if the table has it, and else those that outlast
 * it. */
static bool
is_told(const struct glance_value *value, const struct caveat *caveat)
{
    const struct line_entry *entry = value->entry;
    const struct order_row *row = value->row;
    bool is_said_elsewhere =
        caveat->newer != NULL || (caveat->kind == CAVEAT_KIND_critical && row->alarm) ||
        (caveat->kind == CAVEAT_KIND_changed && row->details->changed_from != NULL);
    const bool is_overruled =
        caveat->kind == CAVEAT_KIND_accepted_in_visit && row->outcome == ROW_REPEATED;

    /* A paper report beside the offered result has a tag that says so. */
    is_said_elsewhere |=
        caveat->kind == CAVEAT_KIND_paper && entry->role == ROLE_BESIDE && entry->part->offered;
    if (!desk_is_printed(caveat) || is_said_elsewhere || is_overruled) {
        return false;
    }

    const bool is_warning = caveat->severity == CAVEAT_WARNING && !caveat->only_earlier;
    return entry->role != ROLE_HISTORY || row_caveat_outlasts(caveat) ||
           (value->place != GLANCE_HIDDEN && is_warning);
}

static bool
tells(const struct glance_value *value, const char *text)
{
    CAVEATS_EACH (caveat, value->row->caveats) {
        if (strcmp(caveat->text, text) == 0 && is_told(value, caveat)) {
            return true;
        }
    }
    return false;
}

/* Add a caveat with the names of its results or of their report, unless it applies to the whole
 * row. */
static void
add_with_names(struct warning_line *warnings, const struct desk *desk,
               const struct glance *glance, const struct caveat *caveat)
{
    struct phrase names = {""}, last = {""};
    const struct order_row *first = NULL;
    size_t count = 0, of_report = 0;
    bool is_of_all = true, is_of_one_report = true;
    GLANCE_EACH (value, glance) {
        const bool has = tells(value, caveat->text);
        const bool is_hidden = value->place == GLANCE_HIDDEN;
        is_of_all &= has ? !is_hidden : value->entry->role == ROLE_HISTORY;
        if (!has) {
            continue;
        }
        first = first == NULL ? value->row : first;
        is_of_one_report &= rows_same_report(first, value->row);
        count++;

        struct phrase name = phrase_row(desk, value->row);
        phrase_append(&name, " ", value->entry->role == ROLE_OFFERED ? "" : value->row->value);
        phrase_append(&names, _(", "), strcmp(name.text, last.text) == 0 ? "" : name.text);
        last = name;
    }

    GLANCE_EACH (value, glance) {
        of_report += rows_same_report(first, value->row);
    }
    if (count > NAMED_RESULTS && is_of_one_report && count == of_report) {
        snprintf(names.text, sizeof names.text, "%.10s", first->examined_at);
        phrase_append(&names, " ", desk_hospital(first));
    }

    const bool names_itself = caveat->kind == CAVEAT_KIND_groups_differ;
    insert(warnings, (struct warning){caveat, caveat->text, .result_count = count},
           is_of_all || names_itself ? "" : names.text);
}

/* Return what the rules have against the issuer of a value that stands beside the offered ones,
 * or "".  The decision column tells that of the others. */
static const char *
against_issuer(const struct glance *glance, const struct glance_value *value)
{
    const struct line *line = glance->line;
    const struct order_row *row = value->row,
                           *head = line->lead != NULL ? line->lead : line->draw;
    const bool is_beside =
        value->entry->role == ROLE_BESIDE || value->entry->role == ROLE_STALE;
    if (!is_beside || value->place == GLANCE_WORDS || head == NULL) {
        return "";
    }

    const char *words = text_against_issuer(row->verdicts, row->result);
    const bool is_said = strcmp(row->issuer, head->issuer) == 0 &&
                         strcmp(words, text_against_issuer(head->verdicts, head->result)) == 0;
    return is_said ? "" : words;
}

static void
add_against_issuer(struct warning_line *warnings, const struct desk *desk,
                   const struct glance *glance, const char *words)
{
    struct phrase names = {""};
    GLANCE_EACH (value, glance) {
        if (strcmp(against_issuer(glance, value), words) == 0) {
            phrase_append(&names, _(", "), phrase_row(desk, value->row).text);
        }
    }
    add_tag(warnings, words, names.text);
}

void
warning_line_add_results(struct warning_line *warnings, const struct desk *desk,
                         const struct glance *glance)
{
    const bool is_warned = (glance->line->cause & (CAUSE_WARNING | CAUSE_FAILURE)) != 0;
    GLANCE_EACH (value, glance) {
        const bool is_offered = value->entry->role == ROLE_OFFERED;
        if (is_offered && value->entry->compared.fit == FIT_NOT_STATED) {
            add_tag(warnings, value->entry->compared.words, "");
        }

        const char *objection = against_issuer(glance, value);
        if (objection[0] != '\0' && !has_text(warnings, objection)) {
            add_against_issuer(warnings, desk, glance, objection);
        }

        CAVEATS_EACH (caveat, value->row->caveats) {
            if (!is_told(value, caveat) || has_text(warnings, caveat->text)) {
                continue;
            }
            if (!desk_has_banner(desk, value->row, caveat)) {
                add_with_names(warnings, desk, glance, caveat);
            } else if (is_offered && is_warned) {
                add_tag(warnings, _("see the red banner"), "");
            }
        }
    }
}

/* ---- writing ---- */

/* Only the kinds that are listed here may fold.  A laboratory's notes are not among them. */
static const char *const labels[CAVEAT_KIND_COUNT] = {
    [CAVEAT_KIND_related_critical] = N_("related critical value"),
    [CAVEAT_KIND_unmatched] = N_("compare with the order"),
    [CAVEAT_KIND_withdrawn] = N_("a withdrawal"),
    [CAVEAT_KIND_replaced] = N_("a correction"),
    [CAVEAT_KIND_corrected] = N_("a correction"),
    [CAVEAT_KIND_not_final] = N_("not a final result"),
    [CAVEAT_KIND_not_opened] = N_("a report was not read"),
    [CAVEAT_KIND_newer_value] = N_("a newer result may exist"),
    [CAVEAT_KIND_newer_assay] = N_("see the other assay"),
    [CAVEAT_KIND_birth_date] = N_("birth date not compared"),
    [CAVEAT_KIND_doubted] = N_("an open dispute"),
    [CAVEAT_KIND_changed_elsewhere] = N_("perhaps an outdated copy"),
    [CAVEAT_KIND_twin_warns] = N_("its other report warns"),
    [CAVEAT_KIND_quality_failed] = N_("quality failed"),
    [CAVEAT_KIND_doubtful] = N_("doubted by its issuer"),
    [CAVEAT_KIND_other_test] = N_("probably another test"),
    [CAVEAT_KIND_implausible] = N_("implausible value"),
    [CAVEAT_KIND_beyond_limits] = N_("reaches a critical limit"),
    [CAVEAT_KIND_contradicted] = N_("contradicted value"),
    [CAVEAT_KIND_future] = N_("dated in the future"),
    [CAVEAT_KIND_paper] = N_("on paper, not verified"),
    [CAVEAT_KIND_disputed] = N_("conflicting log"),
    [CAVEAT_KIND_newer_software] = N_("corrections may be missing"),
    [CAVEAT_KIND_old_copy] = N_("corrections may be missing"),
    [CAVEAT_KIND_witnesses] = N_("too few witnesses"),
    [CAVEAT_KIND_clock] = N_("clock wrong"),
    [CAVEAT_KIND_same_measurement] = N_("perhaps the same measurement"),
    [CAVEAT_KIND_also_reported] = N_("reported twice"),
    [CAVEAT_KIND_requested_by] = N_("made for another hospital"),
    [CAVEAT_KIND_report_corrected] = N_("report corrected"),
    [CAVEAT_KIND_former_member] = N_("issuer has left"),
    [CAVEAT_KIND_late] = N_("published late"),
    [CAVEAT_KIND_item_unread] = N_("a report was not read"),
    [CAVEAT_KIND_other_assay] = N_("see the other assay")};

static bool
is_critical(const struct warning *warning)
{
    return warning->caveat != NULL && warning->caveat->severity == CAVEAT_CRITICAL;
}

/* Return the label of a warning that may fold, or NULL.  A button must stay in sight. */
static const char *
label_of(const struct warning *warning)
{
    const struct caveat *caveat = warning->caveat;
    if (caveat == NULL || labels[caveat->kind] == NULL) {
        return NULL;
    }
    const bool has_button = caveat->retry || caveat->see_all || caveat->network != NULL ||
                            caveat->acknowledge != NULL;
    return has_button ? NULL : _(labels[caveat->kind]);
}

static void
put_whole(const struct desk *desk, const struct warning *warning)
{
    const char *colon = warning->of[0] == '\0' ? "" : _(": ");
    if (warning->caveat != NULL) {
        desk_caveat(desk, warning->caveat, warning->of);
    } else if (warning->warns) {
        page_html(desk->p, "<span class=\"tag amber\">%s%s%s</span>", warning->of, colon,
                  warning->text);
    } else {
        page_html(desk->p, "<p class=caveat>%s%s%s</p>", warning->of, colon, warning->text);
    }
    page_html(desk->p, " ");
}

/* Write the labels of the warnings from `first` up to `end`, and fold their texts. */
static void
put_fold(const struct desk *desk, const struct warning *first, const struct warning *end)
{
    json_auto_t *seen = json_object();
    for (const struct warning *warning = first; warning < end; warning++) {
        const char *label = label_of(warning);
        if (label == NULL || !desk_first_time(seen, label)) {
            continue;
        }
        if (json_object_size(seen) == 1) {
            page_html(desk->p, "<details><summary>");
        }
        page_html(desk->p, "<span class=\"tag%s\">%s</span> ",
                  warning->caveat->severity == CAVEAT_INFO ? "" : " amber", label);
    }
    if (json_object_size(seen) == 0) {
        return;
    }

    page_html(desk->p, "<i>%s</i></summary>", _("details"));
    for (const struct warning *warning = first; warning < end; warning++) {
        if (label_of(warning) != NULL) {
            put_whole(desk, warning);
        }
    }
    page_html(desk->p, "</details>");
}

void
warning_line_put(struct warning_line *warnings, const struct desk *desk)
{
    if (warnings->count == 0) {
        return;
    }

    const struct warning *first = warnings->at, *end = warnings->at + warnings->count;
    for (; first < end && (is_critical(first) || desk->printed); first++) {
        put_whole(desk, first);
    }
    if (first < end) {
        page_html(desk->p, "<div class=warnings>");
        for (const struct warning *warning = first; warning < end; warning++) {
            if (warning == first || label_of(warning) == NULL) {
                put_whole(desk, warning);
            }
        }
        put_fold(desk, first + 1, end);
        page_html(desk->p, "</div>");
    }

    for (size_t i = 0; i < warnings->count; i++) {
        free(warnings->at[i].of);
    }
    free(warnings->at);
}
