#include "node/results/import/hold.h"

#include <stdio.h>
#include <string.h>

#include "node/results/import/advice.h"
#include "node/results/import/codes/sensitive.h"
#include "node/results/publish/assessment.h"
#include "proto/text.h"
#include "proto/words.h"

static void
mark(struct draft *d, const Hr__Item *item)
{
    if (d->sensitive_count < DRAFT_SENSITIVE_MAX) {
        d->sensitive[d->sensitive_count++] = item;
    } else {
        d->report->held = true; /* the list is full: hold all */
    }
}

void
draft_mark_sensitive(struct import_run *r, struct draft *d, const Hr__Item *item,
                     struct view code, struct view name)
{
    const struct sensitive *list = codemap_sensitive(r->o->map);
    if (sensitive_code(list, code) || sensitive_text(list, name)) {
        mark(d, item);
    }
}

/* What the code map says of a test: yes, no, or nothing. */
static const char *
said_of(struct import_run *r, const Hr__Item *item)
{
    const char *said =
        codemap_field(r->o->map, &r->sender, "sensitive", text_view(item->local_code));
    return said != NULL || item->name[0] == '\0'
               ? said
               : codemap_field(r->o->map, &r->sender, "sensitive", text_view(item->name));
}

static bool
is_marked(const struct draft *d, const Hr__Item *item)
{
    for (size_t i = 0; i < d->sensitive_count; i++) {
        if (d->sensitive[i] == item) {
            return true;
        }
    }
    return false;
}

/* Whether a result may belong to a sensitive test that only a title names.  Beside
 * other tests, a measurement is taken to be theirs, and a critical finding must not be hidden.
 */
static bool
is_implied_by_title(const struct sensitive *list, struct view title, const Hr__Report *report,
                    const Hr__Item *item)
{
    if (item->code[0] != '\0' || !sensitive_in_title(list, title)) {
        return false;
    }

    const struct view unit = text_trim(text_view(item->unit));
    const bool has_unit = unit.count > 0 && !text_is_any(unit, "-|--|—|——|/|／|\\|.|无");
    return sensitive_title(list, title) || (!has_unit && !value_is_flagged(report, item));
}

/* Whether the title of a report or of an order shows that a sensitive test was done. */
static bool
is_telling_title(const struct sensitive *list, const char *title)
{
    return sensitive_text(list, text_view(title)) || sensitive_in_title(list, text_view(title));
}

/* Must this result be held?  Warns of a doubt that the code map does not settle. */
static bool
is_sensitive(struct import_run *r, const struct draft *d, const Hr__Item *item, bool panel)
{
    Hr__Item bare = *item;
    char line[400], code[60];
    bare.note = report_text(r->arena, text_view("")); /* take_lines splits notes */
    const struct sensitive *list = codemap_sensitive(r->o->map);
    enum sensitivity judged =
        is_marked(d, item) ? SENSITIVE_YES : sensitive_result(list, &bare, panel);
    if (judged == SENSITIVE_NO &&
        is_implied_by_title(list, text_view(d->report->service), d->report, item)) {
        judged = SENSITIVE_DOUBT;
    }
    const char *said = judged == SENSITIVE_YES ? NULL : said_of(r, item);
    if (said != NULL) {
        return !text_is_nocase(text_view(said), "no");
    }
    if (judged == SENSITIVE_DOUBT) {
        text_show(text_view(item->local_code[0] != '\0' ? item->local_code : item->name), code,
                  sizeof code);
        snprintf(line, sizeof line,
                 _("may be sensitive and is held; if it is not, the code map needs the row "
                   "*,sensitive,%s,no, so run: %s"),
                 code, advice_command(r, (struct advised_row){"sensitive", code, "no"}, false));
        import_warn(r, (struct place){0}, line, text_view(""));
    }
    return judged != SENSITIVE_NO;
}

void
hold_like(struct import_run *r, struct draft *d, const Hr__Item *derived, const Hr__Item *row)
{
    const size_t warnings = r->warning_count;
    const bool panel =
        sensitive_panel(codemap_sensitive(r->o->map), text_view(d->report->service));
    const bool follows = !is_marked(d, derived) && is_sensitive(r, d, row, panel);
    r->warning_count = warnings;
    if (follows) {
        mark(d, derived);
    }
}

void
hold_by_title(struct import_run *r, struct draft *d, const Hr__Item *item, struct view title)
{
    const bool is_judged_later = text_is(title, d->report->service);
    if (is_judged_later || is_marked(d, item) ||
        !is_implied_by_title(codemap_sensitive(r->o->map), title, d->report, item)) {
        return;
    }

    const char *said = said_of(r, item);
    if (said == NULL || !text_is_nocase(text_view(said), "no")) {
        mark(d, item);
    }
}

/* Move the lines that mention a sensitive test from a note to *taken. */
static char *
take_lines(struct import_run *r, char *note, char **taken)
{
    const struct sensitive *list = codemap_sensitive(r->o->map);
    struct view rest = text_view(note), line;
    if (!sensitive_text(list, rest)) {
        return note;
    }
    char *kept = report_text(r->arena, text_view(""));
    while (text_next_line(&rest, &line)) {
        report_append(r->arena, sensitive_text(list, line) ? taken : &kept, "\n",
                      report_text(r->arena, line));
    }
    if (sensitive_text(list, text_view(kept))) { /* a word that a line break cuts in two */
        *taken = report_join(r->arena, *taken, "\n", kept);
        kept = report_text(r->arena, text_view(""));
    }
    return kept;
}

/* Does a text that cannot be split mention a sensitive test? */
static bool
is_one_text(struct import_run *r, const Hr__Report *report)
{
    const char *const texts[] = {report->findings,  report->impression, report->report_id,
                                 report->placer_id, report->accession,  report->study_uid,
                                 report->corrects};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if (texts[i][0] != '\0' &&
            sensitive_text(codemap_sensitive(r->o->map), text_view(texts[i]))) {
            return true;
        }
    }
    return false;
}

/* The code of a service, unless it names a sensitive test. */
static char *
open_code(struct import_run *r, char *code)
{
    const struct sensitive *list = codemap_sensitive(r->o->map);
    bool speaks = code[0] != '\0' && (sensitive_code(list, text_view(code)) ||
                                      sensitive_text(list, text_view(code)));
    return speaks ? report_text(r->arena, text_view("")) : code;
}

/* The title or code of an order, unless it names a sensitive test. */
static char *
open_title(struct import_run *r, char *title)
{
    if (is_telling_title(codemap_sensitive(r->o->map), title)) {
        return report_text(r->arena, text_view(""));
    }
    return title;
}

/* Remove texts and codes that name a sensitive test from the header of the open report. */
static void
clear_header(struct import_run *r, Hr__Report *open)
{
    char **const texts[] = {&open->department, &open->specimen, &open->body_site,
                            &open->orderer,    &open->author,   &open->reviewer};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++) {
        if ((*texts[i])[0] != '\0' &&
            sensitive_text(codemap_sensitive(r->o->map), text_view(*texts[i]))) {
            *texts[i] = report_text(r->arena, text_view(""));
        }
    }
    open->service = open_title(r, open->service);
    open->service_code = open_title(r, open_code(r, open->service_code));
    for (size_t i = 0; i < open->n_items; i++) {
        Hr__Item *item = open->items[i];
        item->service_code = open_title(r, open_code(r, item->service_code));
        item->specimen_state = open_code(r, item->specimen_state);
        item->organism = open_code(r, item->organism);
        item->performer = open_code(r, item->performer);
    }
}

/* Put each result into one of the two reports.  Returns how many went to `held`. */
static size_t
share_items(struct import_run *r, struct draft *d, Hr__Report *open, Hr__Report *held)
{
    const Hr__Report *all = d->report;
    bool panel = sensitive_panel(codemap_sensitive(r->o->map), text_view(all->service));
    open->items = report_alloc(r->arena, (all->n_items + 1) * sizeof *open->items);
    held->items = report_alloc(r->arena, (all->n_items + 1) * sizeof *held->items);
    open->n_items = held->n_items = 0;
    if (open->items == NULL || held->items == NULL) {
        return 0; /* hand_over finds that the arena failed */
    }
    for (size_t i = 0; i < all->n_items; i++) {
        Hr__Report *to = is_sensitive(r, d, all->items[i], panel) ? held : open;
        to->items[to->n_items++] = all->items[i];
    }
    return held->n_items;
}

bool
hold_concerns(struct import_run *r, const struct draft *d)
{
    const struct sensitive *list = codemap_sensitive(r->o->map);
    const Hr__Report *report = d->report;
    const size_t warnings = r->warning_count;
    const bool panel = sensitive_panel(list, text_view(report->service));
    bool any = report->held || is_one_text(r, report) ||
               sensitive_text(list, text_view(report->note)) ||
               is_telling_title(list, report->service) ||
               sensitive_text(list, text_view(report->department));
    for (size_t i = 0; !any && i < report->n_items; i++) {
        any = is_sensitive(r, d, report->items[i], panel) ||
              sensitive_text(list, text_view(report->items[i]->note));
    }
    r->warning_count = warnings;
    return any;
}

bool
hold_is_certain(struct import_run *r, const struct draft *d)
{
    bool any = d->sensitive_count > 0;
    for (size_t i = 0; !any && i < d->report->n_items; i++) {
        const Hr__Item *item = d->report->items[i];
        const char *said = said_of(r, item);
        any = sensitive_code(codemap_sensitive(r->o->map), text_view(item->code)) ||
              (said != NULL && !text_is_nocase(text_view(said), "no"));
    }
    return any;
}

static void
hold_all(struct import_run *r, struct draft *d, const char *why)
{
    d->report->held = true;
    import_warn(r, (struct place){0}, why, text_view(""));
}

bool
hold_sensitive(struct import_run *r, struct draft *d, struct draft *held)
{
    Hr__Report *open = report_new(r->arena), *apart = report_new(r->arena);
    char line[160], *note = report_text(r->arena, text_view(""));
    if (open == NULL || apart == NULL || d->report->held) {
        return false;
    }
    if (is_one_text(r, d->report)) {
        hold_all(r, d, _("speaks of a sensitive test (HIV, syphilis and the like): held"));
        return false;
    }
    *open = *apart = *d->report;
    size_t count = share_items(r, d, open, apart);
    open->note = take_lines(r, open->note, &note);
    for (size_t i = 0; i < open->n_items; i++) {
        open->items[i]->note = take_lines(r, open->items[i]->note, &note);
    }
    if (count == 0 && note[0] == '\0') {
        clear_header(r, d->report);
        return false;
    }
    if (open->n_items == 0 || strcmp(d->report->kind, "laboratory") != 0) {
        hold_all(r, d, _("is sensitive (HIV, syphilis and the like): held"));
        return false;
    }
    clear_header(r, open);
    apart->note = note;
    apart->held = true;
    *held = *d;
    held->report = apart;
    d->report = open;
    if (count == 0) {
        import_warn(r, (struct place){0}, _("a note speaks of a sensitive test: left out"),
                    text_view(""));
        return false;
    }
    snprintf(
        line, sizeof line,
        _("%zu of %zu results are sensitive (HIV, syphilis and the like): held in a report "
          "of their own"),
        count, open->n_items + count);
    import_warn(r, (struct place){0}, line, text_view(""));
    return true;
}
