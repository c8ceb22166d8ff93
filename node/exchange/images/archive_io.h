/* images/archive_io.h: answers questions about one report's studies from the local PACS.
 *
 * A question names a report, and selects a slice or an instance only by its index, so it cannot
 * reach another report's study.  The structure of a study is cached between questions, and so
 * are its files if the PACS speaks DIMSE.  Several threads may ask at a time, each with its own
 * `struct http`. */
#ifndef NODE_IMAGES_ARCHIVE_IO_H
#define NODE_IMAGES_ARCHIVE_IO_H

#include "node/exchange/images/pacs_io.h"

enum { ARCHIVE_IDLE_S = 20 * 60 };

struct archive; /* a client of the local PACS, with its cache of studies */

/* Create a client for the PACS at `url`.  Returns NULL for a malformed dicom:// address. */
struct archive *archive_open(const char *url);
void archive_close(struct archive *archive);
const struct pacs *archive_pacs(const struct archive *archive);

/* A callback that sends the RPC "images-own" to the daemon, and returns the answer or NULL.  It
 * takes ownership of `args`. */
typedef json_t *archive_ask_fn(void *user, json_t *args);
/* Set the callback by which the archive asks the daemon whether a report is still current, and
 * whether a patient number of this hospital belongs to it. */
void archive_consult(struct archive *archive, archive_ask_fn *ask, void *user);

/* Drop the studies that nobody has asked for in `idle_s` seconds, and those whose report was
 * erased, withdrawn or corrected. */
void archive_expire(struct archive *archive, int64_t idle_s);

/* In the functions below, `question` describes the report by the members {study_uid, accession,
 * name, sex, birth_date, numbers, network, leaf}. */

/* Find the report's studies and verify their patient, without listing their series. */
enum images_reason archive_identify(struct archive *archive, struct http *http,
                                    const json_t *question);

/* Describe the report's studies in *list: {"series": the result of study_manifest, "study":
 * {the members of agreement_patient_of, evidence, instances, others, missing, first}}.  With
 * `fresh`, the PACS is asked again (unless a recent listing was slow), and long series may be
 * only counted.  Without it, every instance is listed. */
enum images_reason archive_list(struct archive *archive, struct http *http,
                                const json_t *question, bool fresh, json_t **list);

/* Render as JPEG the slice that the question's {series, slice, window} select.  The caller
 * frees *picture. */
enum images_reason archive_slice(struct archive *archive, struct http *http,
                                 const json_t *question, uint8_t **picture, size_t *count);

/* Write an original DICOM file to the empty file `fd`.  The question selects it by {instance},
 * counted from 1 across all series, or by {series, slice}.  Nothing is written for a slice that
 * is not the first frame of its instance. */
enum images_reason archive_original(struct archive *archive, struct http *http,
                                    const json_t *question, int fd);

#endif
