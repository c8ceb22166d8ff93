/* images/copy_io.h: another hospital's instances are filed in the local PACS.
 * Source: DICOM PS3.3, C.12.1.1.9 (Original Attributes).
 *
 * Each instance gets the patient's local number and loses its accession number.  What is
 * replaced is appended to the identifiers and the history that the file already has. */
#ifndef NODE_IMAGES_COPY_IO_H
#define NODE_IMAGES_COPY_IO_H

#include "crypto/sha256.h"
#include "node/exchange/images/pacs_io.h"

struct copy_patient {
    const char *number; /* the patient's number in this hospital */
    const char *issuer; /* the institution code of the hospital that took the images */
};

/* Return whether dcmodify, which a copy needs to edit DICOM files, can be run. */
bool copy_can(void);

/* Ask the PACS who has the patient number `number`, and compare that person with `patient`
 * (agreement_compare). *owner gets the members of agreement_patient_of and "evidence", or is
 * empty if the PACS has no study under that number. */
enum images_reason copy_owner(const struct pacs *pacs, struct http *http, const char *number,
                              const json_t *patient, json_t **owner);

/* Write the patient's local number into at most DCMTK_FILES_MAX files.  They are batched
 * because starting dcmodify takes longer than its work.  `data_sets` is the result of
 * dcmtk_read for these files. */
enum images_reason copy_rename(const int files[], size_t count, const json_t *data_sets,
                               const struct copy_patient *patient);

/* Ask whether the PACS has a study under any patient number but this one. */
enum images_reason copy_filed_elsewhere(const struct pacs *pacs, struct http *http,
                                        const char *number, const char *study, bool *elsewhere);

/* If the PACS has `study` under this patient number, add the study's SOP Instance UIDs as keys
 * to the JSON object `held`. */
enum images_reason copy_held(const struct pacs *pacs, struct http *http, const char *number,
                             const char *study, json_t *held);

/* Compute the SHA-256 of a file.  Returns false if it is empty or cannot be read. */
bool copy_hash(int fd, struct hash *out);

#endif
