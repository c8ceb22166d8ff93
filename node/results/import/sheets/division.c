#include "node/results/import/sheets/division.h"

#include "node/results/clinical/stated.h"
#include "node/results/clinical/subject.h"
#include "node/results/import/measurements.h"
#include "node/results/import/specimen.h"
#include "node/results/publish/identity.h"

static const size_t NONE = SIZE_MAX;

/* The state of one row.  A unit is the rows of one examination, or all those of the laboratory,
 * and is named by its first row. */
struct member {
    size_t title; /* the first row with the same title */
    size_t unit;
    /* These hold for a whole title, and are set in its first row. */
    bool is_exact;       /* The title is an examination of the catalog. */
    bool is_examination; /* The title or one of its rows shows that it is an examination's. */
    bool has_values;
    /* These hold for a whole unit, and are set in its first row. */
    bool is_text_only;
    char *texts;
};

struct division {
    struct import_run *run;
    const struct draft *draft;
    Hr__Item *const *items;
    const struct narrative *texts;
    struct division_row *rows;
    struct member *members;
    size_t count;
};

static bool
has_value(const struct division *division, size_t at)
{
    return division->items[at]->value[0] != '\0';
}

/* A laboratory's report in words has a conclusion too, so its kind is not reliable yet. */
static bool
is_examination_row(const struct division *division, size_t at)
{
    const struct division_row *row = &division->rows[at];
    const Hr__Item *item = division->items[at];
    if (strcmp(row->kind, "imaging") != 0) {
        return strcmp(row->kind, "pathology") == 0;
    }
    const uint32_t specimens = import_specimen(division->run, text_view(row->specimen));
    return (specimens & (SPECIMEN_BLOOD | SPECIMEN_URINE)) == 0 &&
           strstr(item->name, "培养") == NULL && strstr(row->title, "培养") == NULL;
}

bool
division_voids_order(const struct draft *draft, size_t at, const char *title)
{
    const Hr__Item *item = draft->report->items[at];
    return identity_is_withdrawn(item) && item->value[0] == '\0' &&
           item->local_code[0] == '\0' && strcmp(item->name, title) == 0 &&
           draft->row_texts != NULL && draft->row_texts[at].findings[0] == '\0' &&
           draft->row_texts[at].impression[0] == '\0';
}

static void
read_titles(struct division *division)
{
    for (size_t i = 0; i < division->count; i++) {
        const struct division_row *row = &division->rows[i];
        size_t first = 0;
        while (strcmp(division->rows[first].title, row->title) != 0) {
            first++;
        }
        struct member *title = &division->members[first];
        division->members[i].title = first;
        if (first == i) {
            title->is_exact =
                measurements_title_is_examination(division->run, row->title, row->specimen);
        }
        title->is_examination |= title->is_exact || is_examination_row(division, i);
        title->has_values |= has_value(division, i);
    }
}

/* ---- the rows of one examination ---- */

/* Return the name of the row's examination.  Under an exact title, a row may name an organ. */
static const char *
examination_name(const struct division *division, size_t at)
{
    const Hr__Item *item = division->items[at];
    const bool is_organ = division->members[division->members[at].title].is_exact &&
                          item->code[0] == '\0' &&
                          !measurements_title_is_examination(division->run, item->name, "");
    return is_organ ? division->rows[at].title : item->name;
}

static uint64_t
sides_of(const struct division_row *row)
{
    return subject_sides(text_view(row->side)) | subject_sides(text_view(row->site));
}

/* Whether two rows with one name are different examinations.  A pathologist's report covers all
 * its sites, and the sites of 腹部彩超 are only its organs. */
static bool
is_other_site(const struct division *division, size_t one, size_t other)
{
    const struct division_row *a = &division->rows[one], *b = &division->rows[other];
    const bool is_other_side =
        sides_of(a) != 0 && sides_of(b) != 0 && sides_of(a) != sides_of(b);
    const bool is_other_part = stated_differently(a->site, b->site) &&
                               subject_sites(text_view(division->items[one]->name)) == 0;
    return strcmp(a->kind, "pathology") != 0 && (is_other_side || is_other_part);
}

/* Return the unit of a row that has no value, which is `at` if it begins one. */
static size_t
find_text_unit(struct division *division, size_t at, const char **names)
{
    names[at] = examination_name(division, at);
    for (size_t k = 0; k < at; k++) {
        const bool is_same = names[k] != NULL && division->members[k].unit == k &&
                             division->members[k].title == division->members[at].title &&
                             (names[at][0] == '\0' || strcmp(names[k], names[at]) == 0);
        const bool is_organ = names[at] != division->items[at]->name;
        if (is_same && (is_organ || !is_other_site(division, k, at)) &&
            !stated_differently(division->items[k]->examined_at,
                                division->items[at]->examined_at)) {
            return k;
        }
    }
    division->members[at].is_text_only = true;
    return at;
}

/* Without a title, a value is a measurement of the examination above, unless it shows itself to
 * be the laboratory's. */
static bool
is_laboratory_value(const struct division *division, size_t at)
{
    return !is_examination_row(division, at) &&
           (division->items[at]->code[0] != '\0' || division->rows[at].specimen[0] != '\0');
}

static void
find_units(struct division *division, const char **names)
{
    size_t laboratory = NONE, examination = NONE;
    for (size_t i = 0; i < division->count; i++) {
        struct member *member = &division->members[i];
        const struct member *title = &division->members[member->title];
        const bool is_titled = division->rows[i].title[0] != '\0';
        if (!title->is_examination &&
            division_voids_order(division->draft, i, division->rows[i].title)) {
            member->unit = i;
        } else if (is_titled && title->is_examination && title->has_values) {
            member->unit = member->title;
        } else if (is_titled ? title->is_examination
                             : !has_value(division, i) && is_examination_row(division, i)) {
            member->unit = examination = find_text_unit(division, i, names);
        } else if (!is_titled && examination != NONE && !is_laboratory_value(division, i)) {
            member->unit = examination;
            division->members[examination].is_text_only &= !has_value(division, i);
        } else {
            member->unit = laboratory = laboratory == NONE ? i : laboratory;
        }
    }
}

/* ---- examinations with one text ---- */

static void
collect_texts(struct division *division)
{
    struct report_arena *arena = division->run->arena;
    for (size_t i = 0; i < division->count; i++) {
        struct member *unit = &division->members[division->members[i].unit];
        if (unit->texts == NULL) {
            unit->texts = report_text(arena, text_view(""));
        }
        if (unit->is_text_only) {
            report_append(arena, &unit->texts, "\n", division->texts[i].findings);
            report_append(arena, &unit->texts, "\n", division->texts[i].impression);
        }
    }
}

static bool
has_texts(const struct division *division, size_t at)
{
    return division->members[at].is_text_only && division->members[at].texts[0] != '\0';
}

/* Return the first unit with texts if no other has different ones, and otherwise NONE. */
static size_t
find_sole_texts(const struct division *division)
{
    size_t sole = NONE;
    for (size_t i = 0; i < division->count; i++) {
        if (!has_texts(division, i)) {
            continue;
        }
        if (sole != NONE &&
            strcmp(division->members[i].texts, division->members[sole].texts) != 0) {
            return NONE;
        }
        sole = sole == NONE ? i : sole;
    }
    return sole;
}

/* Texts that came once are those of all examinations, and those of a merged cell are those of
 * the rows below it. */
static void
share_texts(struct division *division)
{
    const size_t sole = find_sole_texts(division);
    size_t above = NONE;
    for (size_t i = 0; i < division->count; i++) {
        struct member *unit = &division->members[i];
        const size_t from = division->rows[i].is_merged && above != NONE ? above : sole;
        if (has_texts(division, i)) {
            above = i;
        } else if (unit->is_text_only && from != NONE) {
            unit->texts = division->members[from].texts;
        }
    }
}

/* Return the first unit that has the same texts and study as the unit `at`. */
static size_t
find_joint_unit(const struct division *division, size_t at)
{
    const struct division_row *rows = division->rows;
    for (size_t k = 0; division->members[at].is_text_only && k < at; k++) {
        if (division->members[k].is_text_only &&
            strcmp(division->members[k].texts, division->members[at].texts) == 0 &&
            !stated_differently(rows[k].accession, rows[at].accession) &&
            !stated_differently(rows[k].study_uid, rows[at].study_uid)) {
            return k;
        }
    }
    return at;
}

static size_t
number_reports(struct division *division)
{
    struct division_row *rows = division->rows;
    size_t reports = 0;
    for (size_t i = 0; i < division->count; i++) {
        const size_t unit = division->members[i].unit;
        const size_t first = unit == i ? find_joint_unit(division, i) : unit;
        rows[i].report = first == i ? reports++ : rows[first].report;
        for (size_t k = 0; k < i; k++) {
            if (strcmp(division->items[k]->name, division->items[i]->name) == 0 &&
                is_other_site(division, k, i)) {
                rows[k].needs_site = rows[i].needs_site = true;
            }
        }
    }
    return reports;
}

/* One title without any text is one panel or one examination, as most reports are. */
static bool
is_plainly_one(const struct draft *draft, const struct division_row *rows)
{
    const Hr__Report *report = draft->report;
    for (size_t i = 0; i < report->n_items; i++) {
        if (strcmp(rows[i].title, rows[0].title) != 0 ||
            division_voids_order(draft, i, rows[i].title)) {
            return false;
        }
    }
    return report->findings[0] == '\0' && report->impression[0] == '\0';
}

size_t
division_make(struct import_run *run, const struct draft *draft, struct division_row *rows)
{
    const size_t count = draft->report->n_items;
    if (count < 2 || report_arena_failed(run->arena) || is_plainly_one(draft, rows)) {
        return 1;
    }

    struct division division = {.run = run,
                                .draft = draft,
                                .items = draft->report->items,
                                .texts = draft->row_texts,
                                .rows = rows,
                                .members = xcalloc(count, sizeof *division.members),
                                .count = count};
    const char **names = xcalloc(count, sizeof *names);
    read_titles(&division);
    find_units(&division, names);
    collect_texts(&division);
    share_texts(&division);
    const size_t reports = number_reports(&division);
    free(names);
    free(division.members);
    return reports;
}
