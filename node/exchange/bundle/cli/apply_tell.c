/* bundle/cli/apply_tell.c: tells what came of bundles that were applied. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "node/exchange/bundle/cli/apply.h"
#include "proto/text.h"
#include "proto/words.h"

static const char *const outcomes[] = {"used", "nothing_new", "parked", "refused", "not_ours"};

static void
tell_json(struct run *r, const struct applied *f)
{
    json_t *o = json_pack(
        "{s:s,s:s,s:s,s:s,s:i,s:I,s:I,s:I,s:O,s:I,s:O,s:I,s:b,s:O,s:s}", "file", f->file.path,
        "state", outcomes[f->outcome == NOT_OURS ? REFUSED : f->outcome], "maker", f->maker,
        "set", f->file.label.set, "part", (int)f->file.label.part, "entries",
        (json_int_t)f->entries, "records", (json_int_t)f->records, "letters",
        (json_int_t)f->letters, "charter", f->charter, "refused", (json_int_t)f->refused,
        "letters_refused", f->bad_letters, "damaged", (json_int_t)f->damaged, "cut", f->cut,
        "missing", f->missing, "reason", f->reason);
    cli_answer_new(r->cli, o);
}

/* The values of a list with commas between them. */
static void
tell_list(FILE *out, const json_t *list)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const json_t *value = json_array_get(list, i);
        fputs(i == 0 ? "" : ", ", out);
        if (json_is_integer(value)) {
            fprintf(out, "%" PRId64, (int64_t)json_integer_value(value));
        } else {
            fputs(json_string_value(value), out);
        }
    }
}

static void
tell_gap(FILE *out, const json_t *gap)
{
    const json_t *parts = json_object_get(gap, "parts"), *ask = json_object_get(gap, "ask");
    int64_t from = json_number(gap, "from");
    int64_t to = json_number(gap, "to");
    if (strcmp(json_text(gap, "what"), "entries") == 0) {
        fprintf(out, _("  missing: entries %" PRId64 " to %" PRId64 " of %s"), from, to,
                json_text(gap, "origin"));
    } else {
        fprintf(out, _("  missing: %" PRId64 " reports of %s"),
                (int64_t)json_number(gap, "count"), json_text(gap, "origin"));
    }
    if (json_array_size(parts) > 0) {
        fputs(_("; they are in a part of this bundle that was not there: part "), out);
        tell_list(out, parts);
    }
    if (json_array_size(ask) > 0) {
        fputs(_("; they are on the next USB drive of "), out);
        tell_list(out, ask);
    }
    fputs("\n", out);
}

static void
tell_text(struct run *r, const struct applied *f)
{
    FILE *out = r->cli->out;
    const struct bundle_label *l = &f->file.label;
    const char *maker = f->maker[0] != '\0' ? f->maker : l->maker;
    size_t i;
    json_t *m;
    if (f->outcome == REFUSED || f->outcome == NOT_OURS) {
        char path[FILE_PATH_CHARS_MAX],
            reason[FILE_ERROR_CHARS]; /* a stranger named the file */
        text_show(text_view(f->file.path), path, sizeof path);
        text_show(text_view(f->reason), reason, sizeof reason);
        fprintf(out, _("%s: not used: %s\n"), path, reason);
        return;
    }
    if (f->outcome == NOTHING_NEW && f->revoked) {
        fprintf(out, _("%s of %s: its keys are revoked\n"), maker, l->day);
    } else if (f->outcome == NOTHING_NEW) {
        fprintf(out, _("%s of %s: nothing new\n"), maker, l->day);
    } else {
        fprintf(out,
                _("%s of %s: %" PRIu64 " new entries, %" PRIu64 " reports, %" PRIu64
                  " letters%s\n"),
                maker, l->day, f->entries, f->records, f->letters,
                f->outcome == PARKED ? _("; a part is kept here until what is missing has come")
                                     : "");
    }
    json_array_foreach(f->charter, i, m)
    {
        fprintf(out, _("  adopted: version %" PRId64 " of the document %s\n"),
                (int64_t)json_number(m, "version"), json_text(m, "kind"));
    }
    if (f->maker[0] == '\0') {
        fprintf(out, _("  who made it is not known; what it holds was checked\n"));
    }
    if (f->refused > 0) {
        fprintf(out,
                _("  %" PRIu64 " parts of it are not what their members signed, and were not "
                  "used\n"),
                f->refused);
    }
    json_array_foreach(f->bad_letters, i, m)
    {
        fprintf(out, _("  a letter of %s is not used, or not all of it: %s\n"),
                json_text(m, "from"), json_text(m, "why"));
    }
    if (f->damaged > 0 || f->cut) {
        fprintf(out, _("  the file is %s; what could be read was used\n"),
                f->cut ? _("cut short") : _("damaged"));
    }
    json_array_foreach(f->missing, i, m)
    {
        tell_gap(out, m);
    }
}

/* Whether all files are of networks in which this home is not.  *other: one of these. */
static bool
is_wrong_stick(const struct run *r, const char **other)
{
    *other = NULL;
    for (size_t i = 0; i < r->count; i++) {
        if (!r->files[i].foreign && !r->files[i].kept) {
            return false;
        }
        *other = r->files[i].foreign ? r->files[i].file.label.network : *other;
    }
    return *other != NULL;
}

void
apply_tell(struct run *r)
{
    size_t known = 0, told = 0;
    json_auto_t *warned = json_object();
    const char *other;
    for (size_t i = 0; i < r->count; i++) {
        struct applied *f = &r->files[i];
        bool bad = f->outcome == REFUSED || (f->outcome == NOT_OURS && f->named) ||
                   f->refused + f->damaged + json_array_size(f->bad_letters) > 0 || f->cut ||
                   json_array_size(f->missing) > 0;
        bool quiet = (f->outcome == NOT_OURS && !f->named) || !f->done ||
                     (f->kept && f->outcome != USED);
        if (quiet) {
            continue;
        }
        worse(r, bad ? CLI_NO : CLI_YES);
        told++;
        if (f->revoked && !json_flag(warned, f->file.label.maker)) {
            json_set_flag(warned, f->file.label.maker, true);
            (void)cli_error(r->cli, CLI_YES,
                            "the keys of %s are revoked, so its new results are not accepted",
                            f->file.label.maker);
        }
        if (r->cli->json) {
            tell_json(r, f);
        } else if (f->outcome == NOTHING_NEW && !f->named && !bad && !f->revoked) {
            known++; /* a line for each would hide the others */
        } else {
            tell_text(r, f);
        }
    }
    if (known > 0) {
        fprintf(r->cli->out, _("files with nothing new: %zu\n"), known);
    } else if (told == 0 && r->code == CLI_YES && is_wrong_stick(r, &other)) {
        r->stop = true; /* nothing of ours is written to it either */
        worse(r,
              cli_error(r->cli, CLI_NO,
                        "only files of %s are there: is it the wrong USB drive?  If not, begin "
                        "with huren bundle create --all -o FOLDER",
                        other));
    } else if (told == 0 && r->code == CLI_YES && !r->cli->json) {
        fprintf(r->cli->out, _("the drive has no file for this node\n"));
    }
}
