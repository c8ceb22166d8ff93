#include "node/results/import/cli/remap.h"

#include <stdlib.h>
#include <unistd.h>

#include "node/core/home/progress_io.h"
#include "node/results/import/again.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/source/sighting.h"
#include "proto/memory.h"
#include "proto/pbcheck.h"

/* REPAIR_PREVIEW reads only so many of the newest entries, because the retry that follows it
 * reads them all. */
enum { PREVIEWED_ENTRIES_MAX = 1000 };

enum purpose { TO_SURVEY, TO_COUNT, TO_REPLACE };

/* One walk over the reports of a network. */
struct walk {
    struct remap *remap;
    enum purpose purpose;
    json_t *newest;
    /* For each entry below `size`, whether later walks must read it.  NULL without a survey. */
    bool *is_notable;
    json_int_t first; /* the entry at which it begins */
    json_int_t size;  /* the size of the log before the first walk */
    /* List the reports that cannot be reopened, because a change may affect them. */
    bool lists_closed;
    bool withholds;
    struct repair_counts counts;
    size_t left;       /* counts unrepaired reports that may have to be sent again */
    size_t refusing;   /* counts reports that contradict a changed code map row */
    size_t losing;     /* counts the reports among `counts.withdraws` that only lose an item */
    size_t unmapped;   /* reports that have an unmapped code */
    bool aside_gained; /* A code mapped to "-" (no item) now counts as unmapped. */
    struct published was;
    const json_t *facts; /* the daemon's metadata of the current report */
};

static bool
is_withdrawal(const struct walk *walk)
{
    return walk->was.loses_item || json_flag(walk->facts, "no_patient");
}

static bool
is_changed(const struct walk *walk)
{
    return walk->was.is_changed || json_flag(walk->facts, "other_patient");
}

static enum status
replace_part(void *user, const struct imported *part)
{
    const struct walk *walk = user;
    const bool is_explained_now = walk->was.is_unexplained && !part->uncoded;
    const bool must_wait = walk->withholds && is_withdrawal(walk);
    if (walk->purpose != TO_REPLACE || must_wait || !(is_changed(walk) || is_explained_now)) {
        return STATUS_OK;
    }
    struct imported imported = *part;
    imported.again = (uint64_t)json_number(walk->facts, "leaf") + 1;
    imported.sent_s = json_number(walk->facts, "sent");
    return importer_report(walk->remap->importer, &imported);
}

static void
collect_code(void *user, const struct import_unmapped *unmapped)
{
    const struct walk *walk = user;
    unmapped_add(walk->remap->collects, unmapped);
}

static void
list_for_resending(struct walk *walk, const char *day, const char *number, const char *why)
{
    char shown[200];
    walk->left++;
    if (walk->purpose == TO_REPLACE) {
        text_show(text_view(number), shown, sizeof shown);
        (void)cli_error(walk->remap->importer->cli, CLI_NO,
                        "%.10s report %s is unchanged, because %s", day, shown, why);
    }
}

static void
mark_notable(struct walk *walk, const json_t *facts)
{
    const json_int_t leaf = json_number(facts, "leaf");
    if (walk->purpose == TO_SURVEY && leaf < walk->size) {
        walk->is_notable[leaf] = true;
    }
}

/* Whether the current report is right as it is, and has nothing that the command mentions. */
static bool
is_settled(const struct walk *walk, const struct import_counts *counts)
{
    const struct published *was = &walk->was;
    const bool lacks_item = counts->unmapped > 0 || was->is_unexplained;
    const bool is_in_doubt = was->contradicts || was->is_uncertain;
    return !is_changed(walk) && !is_withdrawal(walk) && !lacks_item && !is_in_doubt;
}

static enum status
visit_report(struct walk *walk, const json_t *facts, struct view packed)
{
    struct remap *remap = walk->remap;
    const struct import_handler handler = {walk, replace_part, NULL,
                                           remap->collects == NULL ? NULL : collect_code};
    struct import_counts counts = {0};
    struct pb_box box;
    enum status st = pb_open(&box, &hr__report__descriptor, packed, REPORT_BYTES_MAX);
    walk->facts = facts;
    walk->was = (struct published){.report = box.message,
                                   .reading = json_object_get(facts, "reading"),
                                   .is_unexplained = json_flag(facts, "uncoded"),
                                   .newest = walk->newest,
                                   .surveys = walk->purpose == TO_SURVEY};
    THEN(st, import_again(remap->options, &walk->was, &handler, &counts));
    if (st == STATUS_OK && json_number(facts, "leaf") < walk->size) {
        if (!is_settled(walk, &counts)) {
            mark_notable(walk, facts);
        }
        walk->counts.published += walk->purpose == TO_SURVEY;
        walk->unmapped += counts.unmapped > 0;
        walk->refusing += walk->was.contradicts;
        walk->counts.withdraws += is_withdrawal(walk);
        walk->losing += walk->was.loses_item && !json_flag(walk->facts, "no_patient");
        walk->counts.corrects += is_changed(walk) && !is_withdrawal(walk);
        walk->aside_gained |=
            counts.unmapped > 0 && !walk->was.is_unexplained && !walk->was.is_changed;
        if (walk->purpose == TO_REPLACE && (counts.unmapped > 0 || walk->was.is_unexplained)) {
            remap->results += counts.results;
            remap->unmapped += counts.unmapped;
        }
        if (walk->was.is_uncertain) {
            list_for_resending(walk, walk->was.report->examined_at, walk->was.report->report_id,
                               _("the changed row may mean another test or sender"));
        }
    }

    pb_close(&box);
    return st;
}

static enum status
ask_for_page(struct importer *im, json_t *args, json_t **page)
{
    importer_forget_blobs(im);
    if (importer_call(im, "uncoded", args, NULL, 0) != CLI_YES) {
        return STATUS_UNAVAILABLE;
    }
    *page = json_incref(json_array_get(im->answers, 0));
    return json_array_size(json_object_get(*page, "reports")) == im->blob_count
               ? STATUS_OK
               : STATUS_NO_MEMORY;
}

enum status
remap_read_page(struct importer *im, const char *which, json_int_t from, json_t **page)
{
    json_auto_t *args = json_pack("{s:s,s:I}", "which", which, "from", from);
    return ask_for_page(im, args, page);
}

/* Fetch the next notable reports, and after the last of them the entries that were appended. */
static enum status
read_notable(const struct walk *walk, json_int_t from, json_t **page)
{
    enum { AT_ONCE = 64 };
    struct importer *im = walk->remap->importer;
    json_auto_t *only = json_array();
    json_int_t leaf = from;
    for (; leaf < walk->size && json_array_size(only) < AT_ONCE; leaf++) {
        if (walk->is_notable[leaf]) {
            (void)json_array_append_new(only, json_integer(leaf));
        }
    }
    if (json_array_size(only) == 0) {
        return remap_read_page(im, "all", leaf, page);
    }

    json_auto_t *args = json_pack("{s:s,s:I,s:O}", "which", "all", "from", from, "only", only);
    return ask_for_page(im, args, page);
}

/* Visit the published reports that `which` selects.  Entries that the walk itself appends are
 * visited too, since a report may need two steps. */
static enum status
walk_reports(struct walk *walk, const char *which, enum purpose purpose)
{
    struct importer *im = walk->remap->importer;
    const bool follows_survey = walk->is_notable != NULL && purpose != TO_SURVEY;
    walk->purpose = purpose;
    walk->counts.corrects = walk->counts.withdraws = 0;
    walk->left = walk->refusing = walk->losing = 0;
    progress_step(purpose == TO_REPLACE ? _("correcting published reports")
                                        : _("comparing published reports"),
                  (uint64_t)(walk->size - walk->first));
    for (json_int_t from = walk->first;;) {
        json_auto_t *page = NULL;
        TRY(follows_survey ? read_notable(walk, from, &page)
                           : remap_read_page(im, which, from, &page));
        const json_int_t next = json_number(page, "next");
        if (next <= from) {
            return STATUS_OK;
        }
        JSON_EACH (facts, json_object_get(page, "reports")) {
            TRY(visit_report(walk, facts, im->blobs[facts_at]));
        }
        JSON_EACH (closed, walk->lists_closed ? json_object_get(page, "closed") : NULL) {
            mark_notable(walk, closed);
            list_for_resending(
                walk, json_text(closed, "day"),
                json_has_text(closed, "day") ? json_text(closed, "report_id") : "?",
                _("an earlier release stored it without the means to reopen it"));
        }
        const bool has_sent = im->count > 0;
        TRY(importer_flush(im) ? STATUS_OK : STATUS_UNAVAILABLE);
        progress_done(next <= walk->size ? (uint64_t)(next - from) : 0);
        if (!has_sent && next >= json_number(page, "size")) {
            return STATUS_OK;
        }
        from = next;
    }
}

/* List the unmapped codes of the newest reports.  Pages can only be read forwards, so step back
 * through the log in ranges of doubling size. */
static enum status
list_newest(struct walk *walk, const char *which)
{
    enum { REPORTS = 1000 };
    struct importer *im = walk->remap->importer;
    walk->purpose = TO_COUNT;
    walk->unmapped = 0;
    for (json_int_t end = walk->size, span = REPORTS; end > 0; end -= span, span *= 2) {
        for (json_int_t from = end > span ? end - span : 0;
             from < end && walk->unmapped < REPORTS;) {
            json_auto_t *page = NULL;
            TRY(remap_read_page(im, which, from, &page));
            JSON_EACH (facts, json_object_get(page, "reports")) {
                if (json_number(facts, "leaf") < end) {
                    TRY(visit_report(walk, facts, im->blobs[facts_at]));
                }
            }
            from = json_number(page, "next") > from ? json_number(page, "next") : end;
        }
    }
    return STATUS_OK;
}

/* Count and print how many reports the change corrects and withdraws.  Set *is_needed if there
 * are any, or if some may have to be sent again. */
static enum status
preview(struct walk *walk, bool *is_needed)
{
    struct cli *cli = walk->remap->importer->cli;
    const struct repair_counts *counts = &walk->counts;
    progress_begin();
    enum status st = walk_reports(walk, "all", TO_SURVEY);
    if (counts->corrects + counts->withdraws + walk->refusing > 0) {
        THEN(st, walk_reports(walk, "all", TO_COUNT));
    }

    progress_end();
    TRY(st);
    if (counts->corrects + counts->withdraws > 0 && !cli->json) {
        cli_print(cli, "This corrects %zu published reports and withdraws %zu.\n",
                  counts->corrects + walk->losing, counts->withdraws - walk->losing);
    }
    if (walk->refusing > 0 && !cli->json) {
        cli_print(cli,
                  "Published reports that contradict the new item keep their old one (%zu in "
                  "all), and new reports like them get none. Undo the change, or map the code "
                  "to - if the old item is wrong.\n",
                  walk->refusing);
    }
    if (walk->left > 0 && !cli->json) {
        cli_print(cli,
                  "huren import --retry lists %zu reports that it cannot repair. Send them "
                  "again if the change concerns them.\n",
                  walk->left);
    }

    walk->withholds = walk->remap->mode != REPAIR_CONFIRMED &&
                      sighting_are_many(counts->withdraws, counts->published);
    if (walk->withholds) {
        walk->remap->is_withheld = true;
        (void)cli_error(cli, CLI_NO,
                        "%zu reports would lose an item or be withdrawn, which needs a "
                        "confirmation; undo the change, or run "
                        "huren import --retry --withdraw",
                        counts->withdraws);
    }

    *is_needed = counts->corrects + counts->withdraws + walk->left > 0;
    return STATUS_OK;
}

/* The older reports are not compared, so the task to retry stays open. */
static enum status
preview_newest(struct walk *walk)
{
    struct cli *cli = walk->remap->importer->cli;
    bool is_needed;
    if (!cli->json) {
        cli_print(cli,
                  "This preview covers only the newest %d reports; the retry may change "
                  "more.\n",
                  PREVIEWED_ENTRIES_MAX);
    }
    walk->first = walk->size - PREVIEWED_ENTRIES_MAX;
    return preview(walk, &is_needed);
}

static enum status
replace_reports(struct walk *walk)
{
    /* Visit the "aside" reports first, because "unexplained" ones may move into that set. */
    if (walk->is_notable == NULL) {
        TRY(walk_reports(walk, "aside", TO_REPLACE));
        return walk_reports(walk, "unexplained", TO_REPLACE);
    }
    /* Show progress, unless the terminal already gets a line for each report. */
    if (walk->remap->importer->is_short || isatty(STDOUT_FILENO) != 1) {
        progress_begin();
    }
    const enum status st = walk_reports(walk, "all", TO_REPLACE);
    progress_end();
    return st;
}

/* Preview the change and make it, and tell the daemon what is settled now.  `state` is that of
 * publish/daemon/meanings.h. */
static enum status
apply_change(struct walk *walk, const json_t *state)
{
    struct remap *remap = walk->remap;
    json_auto_t *done = json_object();
    const bool is_due = walk->lists_closed || json_flag(state, "assumed"),
               has_other_map = remap->options->home_map != NULL;
    bool is_needed = false;
    if (is_due || has_other_map) {
        walk->newest = json_object();
        walk->is_notable = xcalloc((size_t)walk->size + 1, sizeof *walk->is_notable);
        if (remap->mode == REPAIR_PREVIEW && walk->size > PREVIEWED_ENTRIES_MAX) {
            return preview_newest(walk);
        }
        TRY(preview(walk, &is_needed));
    }
    if (remap->mode != REPAIR_PREVIEW) {
        TRY(replace_reports(walk));
        json_set_flag(done, "settled", !walk->aside_gained);
        is_needed = walk->withholds;
    }
    if (is_due && !is_needed && !has_other_map) {
        json_set_number(done, "edition", json_number(state, "edition"));
        const bool only_repeats_list =
            walk->left > 0 && json_flag(state, "resend") && !json_flag(state, "changed");
        if (!only_repeats_list) {
            json_set_flag(done, "resend", walk->left > 0);
        }
    }

    const bool is_noted =
        json_object_size(done) == 0 ||
        importer_call(remap->importer, "uncoded-checked", done, NULL, 0) == CLI_YES;
    return is_noted ? STATUS_OK : STATUS_UNAVAILABLE;
}

static enum status
remap_network(struct remap *remap)
{
    json_auto_t *state = NULL;
    TRY(remap_read_page(remap->importer, "none", 0, &state));
    struct walk walk = {.remap = remap,
                        .size = json_number(state, "size"),
                        .lists_closed =
                            json_flag(state, "changed") || json_flag(state, "resend")};
    if (remap->only_newest) {
        TRY(list_newest(&walk, "unchecked"));
        return list_newest(&walk, "unexplained");
    }
    if (remap->collects != NULL) {
        TRY(walk_reports(&walk, "unchecked", TO_COUNT));
        return walk_reports(&walk, "unexplained", TO_COUNT);
    }

    const enum status st = apply_change(&walk, state);
    json_decref(walk.newest);
    free(walk.is_notable);
    return st;
}

/* A clinic may belong to only some of its host's networks. */
static bool
is_in_network(const json_t *members, const char *clinic, const char *network)
{
    JSON_EACH (row, members) {
        const char *its =
            json_string_value(json_array_get(json_object_get(row, "networks"), 0));
        if (json_says(row, "institution", clinic) && its != NULL && strcmp(its, network) == 0) {
            return true;
        }
    }
    return false;
}

bool
remap_published(struct remap *remap)
{
    struct importer *im = remap->importer;
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    struct view blobs[RETRY_AT_ONCE];
    enum status st = importer_flush(im) ? STATUS_OK : STATUS_UNAVAILABLE;
    im->blobs = blobs;
    const char *named = im->all_networks ? NULL : im->network;
    const bool corrects = remap->collects == NULL && !remap->only_newest;
    json_auto_t *members = NULL, *args = json_object();
    if (im->cli->member[0] != '\0' &&
        importer_call(im, "own-members", args, NULL, 0) == CLI_YES) {
        members = json_incref(json_object_get(json_array_get(im->answers, 0), "members"));
    }

    const bool is_clinic = members != NULL && !json_says(json_array_get(members, 0),
                                                         "institution", im->cli->member);
    im->alone = true;
    THEN(st, named == NULL || corrects
                 ? config_load(im->cli->home, &config, error, sizeof error)
                 : remap_network(remap));
    for (size_t i = 0; config != NULL && i < config->network_count; i++) {
        if (is_clinic && !is_in_network(members, im->cli->member, config->networks[i].name)) {
            continue;
        }
        im->network = config->networks[i].name;

        /* A failure in one network does not stop the others. */
        const enum status of_network = remap_network(remap);
        THEN(st, of_network);
        im->network = named;
    }

    im->alone = false;
    config_free(config);
    importer_forget_blobs(im);
    im->blobs = NULL;
    if (st != STATUS_OK && (st != STATUS_UNAVAILABLE || !im->cli->said)) {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
    }
    return st == STATUS_OK;
}
