#include "node/results/import/cli/refused_document.h"

#include "node/results/documents/open_io.h"

struct refused {
    struct importer *importer;
    struct view document;
};

static enum status
on_report(void *user, const struct imported *imported)
{
    const struct refused *refused = user;
    struct imported waiting = *imported;
    waiting.raw = refused->document;
    return importer_pending(refused->importer, &waiting, false);
}

static enum status
on_problem(void *user, const struct problem *problem)
{
    return problem->legible == NULL ? STATUS_OK : on_report(user, problem->legible);
}

enum status
refused_document_announce(struct importer *im, const struct import_options *import_options,
                          struct view document)
{
    struct refused refused = {im, document};
    struct import_counts counts;
    uint8_t *text = NULL;
    size_t bytes = 0;
    enum status st = documents_read_refused(document, &text, &bytes);
    if (st != STATUS_OK) {
        return st == STATUS_NO_MEMORY || st == STATUS_IO ? st : STATUS_OK;
    }
    struct import_options options = *import_options;
    options.is_refused = true;
    st = import_bytes(&options, "", (struct view){text, bytes},
                      &(struct import_handler){&refused, on_report, on_problem, NULL}, &counts);
    free(text);
    return st;
}
