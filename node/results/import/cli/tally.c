#include "node/results/import/cli/tally.h"

#include <sodium.h>

#include "node/results/source/profiles_io.h"
#include "node/results/source/sighting.h"
#include "proto/hl7/hl7v2.h"
#include "proto/list.h"

enum { CALL_LINES = 1000 };

struct tally_line {
    char source[PROFILE_NAME_BYTES_MAX + 1];
    uint8_t *sighting; /* an encoded struct sighting, whose first byte is its report_fate */
    size_t bytes;
    uint32_t record;  /* the number of an unrestricted report in its file, or 0 */
    bool recounts;    /* The report was counted before, and has been mapped again. */
    json_t *remarked; /* see `remarked` in struct imported */
};

/* Return the profile of `sender` if its reports are tallied, or NULL.  The HTTP process uses
 * the static cache only under its lock. */
static const struct profile *
counted_source(struct tally *tally, struct view sender)
{
    static struct profiles all;
    static struct file_seen seen;
    if (!tally->has_looked) {
        char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
        tally->has_looked = true;
        snprintf(path, sizeof path, "%s/" PROFILES_FILE, tally->home);
        if (file_changed(path, &seen)) {
            profiles_free(&all);
            /* Ignore errors: the import itself reports a broken profiles file. */
            (void)!profiles_read(tally->home, &all, error);
        }
    }

    const struct profile *profile = profiles_find(&all, sender);
    if (profile == NULL || profile->kind == PROFILE_DATABASE) {
        return NULL;
    }

    return tally->member[0] == '\0' || profile_has_field(profile, FIELD_INSTITUTION) ? profile
                                                                                     : NULL;
}

struct source_names
tally_names(const char *sender, struct view raw)
{
    struct source_names names = {0};
    struct hl7_delimiters delimiters;
    struct hl7_cursor cursor;
    struct hl7_segment header;
    const char *why;
    if (sender != NULL) {
        names.at[names.count++] = text_view(sender);
    }
    if (!text_begins(raw, "MSH") || hl7_read_delimiters(raw, &delimiters, &why) != STATUS_OK) {
        return names;
    }

    hl7_begin(&cursor, raw, &delimiters);
    if (hl7_next_segment(&cursor, &header)) {
        names.at[names.count++] = hl7_value(&delimiters, &header, 3, 1);
        names.at[names.count++] = hl7_value(&delimiters, &header, 4, 1);
    }
    return names;
}

static const struct profile *
source_of(struct tally *tally, const char *sender, struct view raw)
{
    const struct source_names names = tally_names(sender, raw);
    const struct profile *profile = NULL;
    for (size_t i = 0; profile == NULL && i < names.count; i++) {
        profile = counted_source(tally, names.at[i]);
    }
    return profile;
}

static size_t
add_line(struct tally *tally, const struct profile *source, struct sighting sighting)
{
    list_grow(&tally->lines, &tally->room, tally->count + 1, sizeof *tally->lines);
    struct tally_line *line = &tally->lines[tally->count];
    *line = (struct tally_line){0};
    snprintf(line->source, sizeof line->source, "%s", source->name);
    line->sighting = sighting_encode(&sighting, true, &line->bytes);
    return ++tally->count;
}

/* Restricted results follow the rest of their report, and their line replaces its line. */
static void
add_open_part(const struct tally *tally, const struct imported *imported,
              struct sighting *sighting)
{
    const struct tally_line *last = tally->count > 0 ? &tally->lines[tally->count - 1] : NULL;
    struct sighting open;
    if (imported->report->held && last != NULL && last->record != 0 &&
        last->record == imported->record &&
        sighting_decode((struct view){last->sighting, last->bytes}, true, &open) &&
        strcmp(open.number, sighting->number) == 0) {
        sighting->counted.results += open.counted.results;
        sighting->counted.unmapped += open.counted.unmapped;
    }
}

size_t
tally_report(struct tally *tally, const char *sender, const struct imported *imported)
{
    json_auto_t *reading = imported->again != 0 && imported->reading != NULL
                               ? json_loads(imported->reading, 0, NULL)
                               : NULL;
    sender = json_has_text(reading, "sender") ? json_text(reading, "sender") : sender;
    const struct profile *source = source_of(
        tally, sender != NULL ? sender : imported->report->sending_application, imported->raw);
    if (source == NULL || imported->action == IMPORT_MERGE ||
        imported->action == IMPORT_PATIENT) {
        return 0;
    }

    struct sighting sighting = sighting_of(imported);
    add_open_part(tally, imported, &sighting);
    const size_t number = add_line(tally, source, sighting);
    tally->lines[number - 1].record = imported->report->held ? 0 : imported->record;
    tally->lines[number - 1].recounts = imported->again != 0;
    tally->lines[number - 1].remarked = json_incref(imported->remarked);
    return sighting.counted.fate == FATE_IN_TRANSIT ? number : 0;
}

void
tally_outcome(struct tally *tally, size_t number, enum report_fate fate)
{
    if (number > 0) {
        assert(number <= tally->count);
        tally->lines[number - 1].sighting[0] = (uint8_t)fate;
    }
}

void
tally_problem(struct tally *tally, const char *sender, const struct problem *problem)
{
    const struct profile *source =
        problem->kind == PROBLEM_REFUSED ? source_of(tally, sender, problem->raw) : NULL;
    if (source != NULL) {
        uint8_t hash[crypto_generichash_BYTES_MIN];
        char number[2 * sizeof hash + 1];
        crypto_generichash(hash, sizeof hash, problem->raw.bytes, problem->raw.count, NULL, 0);
        sodium_bin2hex(number, sizeof number, hash, sizeof hash);
        (void)add_line(tally, source, sighting_of_problem(problem, number));
    }
}

void
tally_forget(struct tally *tally, const char *sender, struct view raw)
{
    /* Report the record as a part of a multi-part message, because such parts are not
     * counted. */
    tally_problem(tally, sender,
                  &(struct problem){.reason = "", .raw = raw, .waits_for = IMPORT_WAIT_REST});
}

void
tally_send(struct tally *tally, struct caller *caller, const char *network)
{
    struct view blobs[CALL_LINES];
    for (size_t i = 0, used = 0; caller != NULL && i < tally->count; i++) {
        const struct tally_line *line = &tally->lines[i];
        blobs[used++] = (struct view){line->sighting, line->bytes};
        if (i == 0 || line->remarked != line[-1].remarked) {
            profiles_ask_columns(tally->home, line->source, line->remarked);
        }
        if (used == CALL_LINES || i + 1 == tally->count ||
            strcmp(line->source, line[1].source) != 0 || line->recounts != line[1].recounts) {
            json_auto_t *args = json_pack("{s:s,s:s*,s:b}", "source", line->source, "network",
                                          network, "recounts", line->recounts);
            (void)caller_run(caller,
                             &(struct call){.command = "source-count",
                                            .args = args,
                                            .blobs = blobs,
                                            .blob_count = used},
                             NULL);
            used = 0;
        }
    }

    for (size_t i = 0; i < tally->count; i++) {
        free(tally->lines[i].sighting);
        json_decref(tally->lines[i].remarked);
    }

    free(tally->lines);
    *tally = (struct tally){.home = tally->home, .member = tally->member};
}
