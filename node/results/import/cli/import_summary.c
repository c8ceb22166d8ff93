/* import/cli/import_summary.c: the counts and the exit code that end an import. */
#include "node/results/import/cli/import_state.h"

#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/outcome.h"

void
import_add_counts(struct import *im, const struct import_counts *counts)
{
    im->reports += counts->reports;
    im->refused += counts->refused;
    im->ignored += counts->ignored;
    im->results += counts->results;
    im->unmapped += counts->unmapped;
}

void
import_print_counts(struct cli *cli, const struct importer_counts *counts, bool has_totals)
{
    if (cli->json) {
        return;
    }
    if (has_totals) {
        cli_print(
            cli,
            "%u published, %u corrected, %u withdrawn, %u unchanged, %u not published, %u "
            "records in quarantine\n",
            (unsigned)(counts->published - counts->without_results),
            (unsigned)counts->corrected, (unsigned)counts->withdrawn, (unsigned)counts->repeats,
            (unsigned)(counts->kept_out + counts->barred), (unsigned)counts->quarantined);
    }
    if (counts->without_results > 0) {
        cli_print(cli,
                  "%u reports have no result. Only the names of the tests are listed, until a "
                  "later file has the values.\n",
                  (unsigned)counts->without_results);
    }
    if (counts->noted > 0) {
        cli_print(cli, "%u patients: local numbers are now linked to ID numbers\n",
                  (unsigned)counts->noted);
    }
    if (counts->refilled > 0) {
        cli_print(cli, "%u reports that were missing since the restore are served again\n",
                  (unsigned)counts->refilled);
    }
    if (counts->merged > 0) {
        cli_print(cli, "%u merges of patients carried out\n", (unsigned)counts->merged);
    }
    if (counts->queued > 0) {
        fprintf(cli->out, "%u %s\n", (unsigned)counts->queued, outcome_words(RECORD_QUEUED));
    }
    if (counts->waiting > 0) {
        fprintf(cli->out,
                _("%u withdrawals of results that have not arrived yet; they are kept and "
                  "applied later\n"),
                (unsigned)counts->waiting);
    }
    if (counts->failed > 0) {
        fprintf(cli->out, _("%u could NOT be stored: import the files again\n"),
                (unsigned)counts->failed);
    }
}

int
import_conclude(const struct import *im, bool ok)
{
    bool kept_out = false;
    if (im->importer != NULL) {
        ok = (!im->retrying || importer_count_quarantine(im->importer)) && ok;
        const struct importer_counts *counts = &im->importer->counts;
        /* A patient table has no reports of its own to count. */
        const bool is_table = im->patients && !im->retrying;
        import_print_counts(im->cli, counts, !im->importer->is_short && !is_table);
        kept_out = counts->kept_out > 0 || counts->incomplete > 0;
    }
    if (im->kept_back > 0 && !im->cli->json) {
        cli_print(im->cli,
                  "%u of %u reports would wait or not be published. A dry run does not check "
                  "them against this node's patients and earlier versions.\n",
                  (unsigned)im->kept_back, (unsigned)im->reports);
    }
    if (im->unmapped > 0 && !im->cli->json) {
        cli_print(im->cli,
                  "%u of %u results could not be matched to the catalog, so look-ups will miss "
                  "them. To list their codes, run: huren import --unmapped\n",
                  (unsigned)im->unmapped, (unsigned)im->results);
    }
    if (im->open > 0 && !im->cli->json) {
        cli_print(im->cli,
                  "%u imaging reports are missing details that recognition may require: "
                  "whether the images are available, complete and reviewed. Declare them in "
                  "%s/config.yaml (huren help import)\n",
                  (unsigned)im->open, im->cli->home);
    }
    ok = fflush(im->cli->out) == 0 && ok;
    /* An empty folder is no mistake: it is looked into every night. */
    if (!ok || im->has_bad_file ||
        (im->reports + im->ignored + im->uncovered == 0 && !im->retrying && !im->folders)) {
        return CLI_TROUBLE;
    }
    return im->refused > 0 || im->unmapped > 0 || kept_out ? CLI_NO : CLI_YES;
}

struct import_totals
import_totals_of(const struct import *im, int exit_code)
{
    const struct importer_counts *counts = &im->importer->counts;
    return (struct import_totals){.published = counts->published,
                                  .corrected = counts->corrected,
                                  .withdrawn = counts->withdrawn,
                                  .unchanged = counts->repeats,
                                  .mended = counts->refilled + counts->merged,
                                  .left_out =
                                      counts->kept_out + counts->barred + counts->failed,
                                  .postponed = counts->queued + counts->waiting,
                                  .quarantined = counts->quarantined,
                                  .unmapped = im->unmapped,
                                  .patients = counts->noted,
                                  .needs_source = im->needs_source,
                                  .has_faults = exit_code != CLI_YES};
}
