/* import/cli/import_content.c: chooses the reader for the content of one file. */
#include "node/results/import/cli/import_state.h"

#include "node/results/documents/open_io.h"
#include "node/results/import/cli/importer_state.h"
#include "node/results/import/cli/refused_document.h"
#include "node/results/import/cli/repair.h"
#include "node/results/source/document/document_io.h"

/* Documents of other systems become messages.  *count is 0 if they gave none, which is told.
 * False: the trouble lies here. */
static bool
read_documents(struct import *im, const struct import_options *options, const char *name,
               uint8_t **bytes, size_t *count)
{
    size_t refused;
    uint8_t *before = *bytes;
    struct problem p = {.kind = PROBLEM_WARNING, .file = name, .raw = {before, *count}};
    char said[DOCUMENTS_SAID_CHARS];
    if (!documents_are(p.raw)) {
        return true;
    }
    enum status st = documents_read(p.raw, bytes, count, &refused, said);
    bool others = st == STATUS_UNSUPPORTED;
    im->refused += (uint32_t)refused + (st != STATUS_OK && !others);
    im->ignored += others;
    im->partly = refused > 0;
    if (st != STATUS_OK) {
        p.kind = others ? PROBLEM_IGNORED : PROBLEM_REFUSED;
        *count = 0;
    }
    if (im->atomic && refused > 0) {
        p.kind = PROBLEM_REFUSED;
    }
    if (st != STATUS_OK || said[0] != '\0') {
        p.reason = said[0] != '\0' ? said : status_text(st);
        st = st == STATUS_NO_MEMORY || st == STATUS_IO ? st : import_take_problem(im, &p);
    }
    const bool stores = st == STATUS_OK && im->importer != NULL && im->collects == NULL;
    if (stores && im->partly && p.kind == PROBLEM_WARNING) {
        p.kind =
            PROBLEM_REFUSED; /* The document is kept for the reports that it did not give. */
        p.reason = said;
        st = importer_problem(im->importer, &p);
    }
    if (stores && p.kind == PROBLEM_REFUSED) {
        THEN(st, refused_document_announce(im->importer, options, p.raw));
    }
    free(before);
    return st == STATUS_OK || cli_fail(im->cli, "%s: %s", name, status_text(st));
}

/* Replace what an earlier profile made of this table.  False: it must not be imported. */
static bool
repair_first(struct import *im, const struct import_options *options, const char *name,
             struct view text)
{
    const struct profile *p = import_profile_of(options);
    struct repair_counts counts;
    const bool stores = im->importer != NULL && im->collects == NULL && !im->patients;
    if (p == NULL || !stores || im->retrying || im->atomic) {
        return true;
    }
    if (!repair_texts(im->importer, options, p, &(struct repair_text){name, .text = text}, 1,
                      REPAIR_GUARDED, &counts)) {
        return false;
    }
    if (counts.are_many) {
        im->needs_source = true;
        (void)cli_error(
            im->cli, CLI_TROUBLE,
            "%s: not imported, because the changed profile would withdraw %zu of its reports; "
            "undo the change, or confirm it: huren source add %s FILE --yes --withdraw",
            name, counts.withdraws, p->name);
    }
    return !counts.are_many;
}

bool
import_text(struct import *im, const struct import_options *options, const char *name,
            struct view text, struct import_more *more)
{
    struct import_counts counts;
    const struct import_handler handler = import_handler_of(im);
    if (im->reader != NULL) {
        return import_bytes(options, name, text, im->reader, &counts) == STATUS_OK;
    }
    if (more == NULL && !repair_first(im, options, name, text)) {
        return false;
    }
    if (im->patients && im->importer != NULL) {
        im->importer->patients = true;
        if (!import_separate_numbers(im, options, name, text)) {
            return false;
        }
    }
    const enum status st =
        more != NULL ? import_more(options, name, text, more, &handler, &counts)
                     : (im->patients ? import_patients : import_bytes)(options, name, text,
                                                                       &handler, &counts);
    import_add_counts(im, &counts);
    return st == STATUS_OK || cli_fail(im->cli, "%s: %s", name, status_text(st));
}

bool
import_is_vendor_document(const struct import_options *options, struct view file)
{
    return import_profile_of(options) != NULL &&
           import_profile_of(options)->kind == PROFILE_DOCUMENT && document_is(file);
}

bool
import_document(struct import *im, const struct import_options *options, const char *name,
                struct view file)
{
    char why[PAYLOAD_ERROR_CHARS];
    struct rows rows = {0};
    size_t count = 0;
    enum status st =
        document_read(file, im->patients ? NULL : import_profile_of(options), &rows, why);
    if (st == STATUS_MALFORMED || st == STATUS_TOO_BIG) {
        im->refused++;
        const struct problem p = {
            .kind = PROBLEM_REFUSED, .file = name, .reason = why, .raw = file};
        return import_take_problem(im, &p) == STATUS_OK;
    }
    if (st != STATUS_OK) {
        return cli_fail(im->cli, "%s: %s", name, status_text(st));
    }
    uint8_t *csv = rows_csv(&rows, &count);
    rows_free(&rows);
    const bool read = import_text(im, options, name, (struct view){csv, count}, NULL);
    free(csv);
    return read;
}

bool
import_content(struct import *im, const struct import_options *options, const char *name,
               uint8_t *bytes, size_t count)
{
    if (import_is_vendor_document(options, (struct view){bytes, count})) {
        const bool read = import_document(im, options, name, (struct view){bytes, count});
        free(bytes);
        return read;
    }
    if (!read_documents(im, options, name, &bytes, &count)) {
        return false;
    }
    if (bytes == NULL) { /* it was told that there is no report */
        return true;
    }
    const bool read = import_text(im, options, name, (struct view){bytes, count}, NULL);
    free(bytes);
    return read;
}
