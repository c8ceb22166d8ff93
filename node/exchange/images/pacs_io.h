/* images/pacs_io.h: queries, retrieval and storage at the local PACS, by DICOMweb or by DIMSE.
 * Source: DICOM PS3.18: 10.6 (QIDO-RS), 10.4 (WADO-RS), 10.5 (STOW-RS); see dimse_io.h.
 * Each thread uses its own `struct http`, which also keeps what went wrong. */
#ifndef NODE_IMAGES_PACS_IO_H
#define NODE_IMAGES_PACS_IO_H

#include "node/exchange/images/dimse_io.h"
#include "node/exchange/images/study.h"

struct pacs {
    char url[URL_CHARS / 2];
    bool dimse;
    struct dimse_peer peer;
};

/* Set up `pacs` from a DICOMweb or dicom:// URL.  Returns false for a malformed dicom:// URL.
 */
bool pacs_init(struct pacs *pacs, const char *url);

/* A query finds studies by default, a study's series if `study` is set, and a series' instances
 * if `series` is set too. */
struct pacs_query {
    const char *study, *series; /* the UIDs of the study and series to search in, or NULL */
    /* In a search for studies, the attribute that must equal `value`. */
    enum dicom_tag key;
    /* The value to match, or NULL for all. "", a wildcard or a list gives IMAGES_NO_NUMBER. */
    const char *value;
    size_t most; /* the number of matches to ask for, or 0 for all */
};

/* Run a query. *found gets an array of distinct data sets, or NULL after a failure. */
enum images_reason pacs_find(const struct pacs *pacs, struct http *http,
                             struct pacs_query query, json_t **found);

/* Write an original instance to the empty file `fd`. */
enum images_reason pacs_fetch(const struct pacs *pacs, struct http *http, const char *study,
                              const char *series, const char *instance, int fd);

/* Return the data set of one of a study's first files that has a Patient's Name, or NULL.  Some
 * PACS drop Chinese names from their answers to queries, but not from the files. */
json_t *pacs_first_file(const struct pacs *pacs, struct http *http, const char *study);
/* If a query result has no Chinese patient name, take one from the study's file
 * (pacs_first_file), provided that the file has the same patient ID. */
void pacs_complete_name(const struct pacs *pacs, struct http *http, json_t *study);

/* Let a DICOMweb PACS render a frame, counted from 1, as JPEG.  The caller frees *picture. */
enum images_reason pacs_rendered(const struct pacs *pacs, struct http *http,
                                 const struct study_series *series,
                                 const struct study_instance *instance, uint32_t frame,
                                 struct images_window window, uint8_t **picture, size_t *count);

/* Send files to the PACS.  The result may be IMAGES_SHOWN even if it refused some, so only a
 * later query proves that they were stored. */
enum images_reason pacs_store(const struct pacs *pacs, struct http *http, const int files[],
                              size_t count);

#endif
