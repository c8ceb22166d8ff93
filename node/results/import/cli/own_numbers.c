/* import/cli/own_numbers.c: a source that gets a patient table counts its own patients. */
#include "node/results/import/cli/import_state.h"

#include "node/results/source/profiles_io.h"

static enum status
note_patient(void *user, const struct imported *imported)
{
    bool *has_patient = user;
    const Hr__Patient *patient = imported->report->patient;
    for (size_t i = 0; patient != NULL && i < patient->n_identifiers; i++) {
        *has_patient |= imported->usable[i];
    }
    return STATUS_OK;
}

static enum status
ignore_problem(void *user, const struct problem *problem)
{
    (void)user, (void)problem; /* The import that follows reports it. */
    return STATUS_OK;
}

bool
import_separate_numbers(struct import *im, const struct import_options *options,
                        const char *name, struct view table)
{
    struct profile *profile = (struct profile *)(uintptr_t)import_profile_of(options);
    if (profile == NULL || profile->own_numbers || profile->kind == PROFILE_MESSAGES) {
        return true;
    }

    char error[FILE_ERROR_CHARS];
    bool has_patient = false;
    struct import_counts counts;
    const struct import_handler handler = {
        .user = &has_patient, .report = note_patient, .problem = ignore_problem};
    profile->own_numbers = true;
    enum status st = import_patients(options, name, table, &handler, &counts);
    if (st != STATUS_OK) {
        snprintf(error, sizeof error, "%s", status_text(st));
    } else if (has_patient) {
        st = profiles_separate_numbers(im->cli->home, profile->name, error);
    }

    im->has_separated = profile->own_numbers = st == STATUS_OK && has_patient;
    return st == STATUS_OK || cli_fail(im->cli, "%s", error);
}
