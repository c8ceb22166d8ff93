#include "node/exchange/images/copy_io.h"

#include "proto/base.h"
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>

bool
copy_can(void)
{
    struct dcmtk_command command = {0};
    dcmtk_add_words(&command, "dcmodify --version");
    return dcmtk_run(&command, NULL, 0, NULL) == 0;
}

/* ---- what the local PACS has ------------------------------------------------------------- */

enum images_reason
copy_owner(const struct pacs *pacs, struct http *http, const char *number,
           const json_t *patient, json_t **owner)
{
    /* The most studies whose files are read to get the patient's name. */
    enum { FILES_MAX = 3 };
    json_t *found, *chosen = NULL;
    enum agreement best = AGREEMENT_UNKNOWN;
    size_t count = 0;
    enum images_reason why =
        pacs_find(pacs, http, (struct pacs_query){.key = TAG_PATIENT, .value = number}, &found);
    for (size_t i = 0; best >= AGREEMENT_UNKNOWN && i < json_array_size(found); i++) {
        json_t *data_set = json_array_get(found, i);
        if (strcmp(dicom_text(data_set, TAG_PATIENT), number) != 0) {
            continue;
        }
        if (count++ < FILES_MAX) {
            pacs_complete_name(pacs, http, data_set);
        }
        enum agreement is = agreement_compare(data_set, patient);

        /* Keep the best match, except that one conflicting study overrides all matches. */
        if (chosen == NULL || is < AGREEMENT_UNKNOWN || is > best) {
            chosen = data_set;
            best = is;
        }
    }

    *owner = chosen == NULL ? json_object() : agreement_patient_of(chosen);
    if (chosen != NULL) {
        json_set_text(*owner, "evidence", agreement_name(best));
    }

    json_decref(found);
    return why;
}

enum images_reason
copy_filed_elsewhere(const struct pacs *pacs, struct http *http, const char *number,
                     const char *study, bool *elsewhere)
{
    json_auto_t *found = NULL;
    const enum images_reason why =
        pacs_find(pacs, http, (struct pacs_query){.key = TAG_STUDY, .value = study}, &found);
    *elsewhere = false;
    JSON_EACH (data_set, found) {
        *elsewhere |= strcmp(dicom_text(data_set, TAG_STUDY), study) == 0 &&
                      strcmp(dicom_text(data_set, TAG_PATIENT), number) != 0;
    }
    return why == IMAGES_NO_STUDY ? IMAGES_SHOWN : why;
}

enum images_reason
copy_held(const struct pacs *pacs, struct http *http, const char *number, const char *study,
          json_t *held)
{
    json_auto_t *studies = NULL, *all = NULL;
    struct pacs_query query = {.study = study};
    bool filed = false;
    enum images_reason why =
        pacs_find(pacs, http, (struct pacs_query){.key = TAG_STUDY, .value = study}, &studies);
    JSON_EACH (data_set, studies) {
        filed = filed || (strcmp(dicom_text(data_set, TAG_STUDY), study) == 0 &&
                          strcmp(dicom_text(data_set, TAG_PATIENT), number) == 0);
    }

    why = filed ? pacs_find(pacs, http, query, &all) : why;
    for (size_t i = 0; why == IMAGES_SHOWN && i < json_array_size(all); i++) {
        json_auto_t *instances = NULL;
        query.series = dicom_text(json_array_get(all, i), TAG_SERIES);
        why = pacs_find(pacs, http, query, &instances);
        JSON_EACH (data_set, instances) {
            const char *whose = dicom_text(data_set, TAG_PATIENT),
                       *uid = dicom_text(data_set, TAG_INSTANCE);
            if (uid[0] != '\0' && (whose[0] == '\0' || strcmp(whose, number) == 0)) {
                json_object_set_new(held, uid, json_true());
            }
        }
    }
    return why == IMAGES_NO_STUDY ? IMAGES_SHOWN : why;
}

/* ---- changing the files ------------------------------------------------------------------ */

static void
set(struct dcmtk_command *command, const char *item, const char *tag, const char *value)
{
    dcmtk_add_words(command, "-i");
    dcmtk_add(command, "%s%s=%s", item, tag, value);
}

/* Build the dcmodify command, without its file arguments, that files the data set `data_set`
 * under the local patient. */
static void
add_changes(struct dcmtk_command *command, const json_t *data_set,
            const struct copy_patient *patient, const char *now)
{
    const json_t *requests = dicom_values(data_set, TAG_REQUESTS);
    const char *number = dicom_bytes(data_set, TAG_PATIENT),
               *issuer = dicom_bytes(data_set, TAG_ISSUER);
    char other[40], history[40], before[80], request[40], old_request[120];
    snprintf(other, sizeof other, "(0010,1002)[%zu].",
             json_array_size(dicom_values(data_set, TAG_OTHER_PATIENTS)));
    snprintf(history, sizeof history, "(0400,0561)[%zu].",
             json_array_size(dicom_values(data_set, TAG_HISTORY)));
    snprintf(before, sizeof before, "%s(0400,0550)[0].", history);
    dcmtk_add_words(command, "dcmodify -nb -q");
    if (number[0] != '\0') {
        set(command, other, "(0010,0020)", number);
        set(command, other, "(0010,0021)", issuer[0] != '\0' ? issuer : patient->issuer);
        set(command, other, "(0010,0022)", "TEXT");
    }

    set(command, before, "(0010,0020)", number);
    set(command, before, "(0010,0021)", issuer);
    set(command, before, "(0008,0050)", dicom_bytes(data_set, TAG_ACCESSION));
    JSON_EACH (requested, requests) {
        const char *accession = dicom_bytes(requested, TAG_ACCESSION);
        snprintf(request, sizeof request, "(0040,0275)[%zu].", requested_at);
        snprintf(old_request, sizeof old_request, "%s%s", before, request);
        if (accession[0] != '\0') {
            set(command, old_request, "(0008,0050)", accession);
            set(command, request, "(0008,0050)", "");
        }
    }

    set(command, history, "(0400,0562)", now);
    set(command, history, "(0400,0563)", "huren");
    set(command, history, "(0400,0564)", patient->issuer);
    set(command, history, "(0400,0565)", "COERCE");

    /* Clear the Accession Number, which could match another patient's order in this
     * hospital. */
    set(command, "", "(0008,0050)", "");

    /* Clear the Issuer of Patient ID: at that issuer, the new number would mean another
     * patient. */
    set(command, "", "(0010,0021)", "");
    set(command, "", "(0010,0020)", patient->number);
}

static bool
needs_the_same(const struct dcmtk_command *command, const json_t *data_set,
               const struct copy_patient *patient, const char *now)
{
    struct dcmtk_command dcmtk_command = {0};
    add_changes(&dcmtk_command, data_set, patient, now);
    bool same = dcmtk_command.count == command->count;
    for (size_t i = 0; same && i < dcmtk_command.count; i++) {
        same = strcmp(dcmtk_command.argv[i], command->argv[i]) == 0;
    }
    dcmtk_free(&dcmtk_command);
    return same;
}

enum images_reason
copy_rename(const int files[], size_t count, const json_t *data_sets,
            const struct copy_patient *patient)
{
    const time_t now_s = time(NULL);
    struct tm at;
    char now[32];
    bool good = true;
    strftime(now, sizeof now, "%Y%m%d%H%M%S+0000", gmtime_r(&now_s, &at));
    for (size_t from = 0, n; good && from < count; from += n) {
        struct dcmtk_command command = {.grant.writes = true};
        add_changes(&command, json_array_get(data_sets, from), patient, now);
        n = 1;
        while (from + n < count &&
               needs_the_same(&command, json_array_get(data_sets, from + n), patient, now)) {
            n++;
        }
        good = dcmtk_run(&command, files + from, n, NULL) == 0;
    }
    return good ? IMAGES_SHOWN : IMAGES_BROKEN;
}

bool
copy_hash(int fd, struct hash *out)
{
    struct stat file;
    bool good = fstat(fd, &file) == 0 && file.st_size > 0;
    void *bytes = good ? mmap(NULL, (size_t)file.st_size, PROT_READ, MAP_PRIVATE, fd, 0) : NULL;
    good = good && bytes != MAP_FAILED;
    if (good) {
        sha256(bytes, (size_t)file.st_size, out);
        (void)munmap(bytes, (size_t)file.st_size);
    }
    return good;
}
