/* images/study.h: the series and instances of a report's studies, counted and in order.
 * Source: DICOM PS3.18, 10.6 (QIDO-RS); PS3.3, C.7.6.2 (Image Plane).  Pure. */
#ifndef NODE_IMAGES_STUDY_H
#define NODE_IMAGES_STUDY_H

#include "node/exchange/images/agreement.h"
#include "node/exchange/images/images.h"

enum {
    SERIES_MAX = 1000,     /* the most series of one report; a cardiac MR has about a hundred */
    INSTANCES_MAX = 60000, /* the most instances of one report */
    FRAMES_MAX = 100000,   /* the most frames of one instance */
    SERIES_TEXT_CHARS = 80
};

/* Return whether `study` has a valid UID and matches the report's Study UID, or its accession
 * number if the report has no UID.  A PACS that ignores a filter lists other studies too. */
bool study_is_meant(const json_t *study, const json_t *report);

/* Choose the report's studies from what the PACS found, and append them to `chosen`.  Accession
 * numbers that restart each year lead to other patients' studies, which are left out.
 *
 * IMAGES_SHOWN          `*evidence` is the weakest evidence among them.
 * IMAGES_NO_STUDY       none has the report's number.
 * IMAGES_OTHER_PATIENT  all are of other patients (by Study UID: any), or one partly conflicts.
 * IMAGES_UNCONFIRMED    one may be the patient's, but nothing proves it. */
enum images_reason study_choose(json_t *found, const json_t *report, json_t *chosen,
                                enum agreement *evidence);

struct study_instance {
    char uid[UID_CHARS_MAX + 1];
    /* The number of frames; 0 for a non-image, such as an SR, PDF or raw data. */
    uint32_t frames;
    int64_t number;
    bool placed, localizer;
    /* The position along the normal of the image plane, and that normal.  Valid if `placed` is
     * set.  Sorting may negate `depth`. */
    double depth, normal[3];
    uint16_t rows, columns; /* the size in pixels, or 0 if it is not stated */
    struct images_window window;
    uint64_t offset, bytes; /* the file's location in the cache, if it was retrieved by DIMSE */
};

struct study_series {
    char study[UID_CHARS_MAX + 1], uid[UID_CHARS_MAX + 1];
    char modality[17], text[SERIES_TEXT_CHARS];
    int64_t number;
    struct study_instance *at;
    size_t count, room;
    size_t slices; /* the total number of frames, once study_finish_series has run */
    /* The fields below serve loading on demand (holding_io.h).  An `unloaded` series is assumed
     * to have `stated` slices, and holds at most its first instance. */
    const json_t *listed;
    size_t stated; /* the number of files according to the PACS */
    bool stack, unloaded;
};

struct study {
    struct study_series *at;
    size_t count, room;
    size_t instances; /* the number of instances in all series */
    size_t missing;   /* instances that the PACS counts, but did not list or deliver */
};

/* Add a series or an instance from its data set `data_set`.  Both functions return NULL if it
 * has no valid UID, or a limit is reached. */
struct study_series *study_add_series(struct study *study, const char *study_uid,
                                      const json_t *data_set);
struct study_instance *study_add_instance(struct study *study, struct study_series *series,
                                          const json_t *data_set);
/* Apply study_finish_series to each series not marked `stack`, and sort the series, those with
 * images first. */
void study_finish(struct study *study);
/* Count a series' slices and sort its instances.  `rows_known` means that the PACS states Rows,
 * so an instance without them is no image.  The image with the UID `first`, unless that is
 * NULL, comes before all others. */
void study_finish_series(struct study_series *series, bool rows_known, const char *first);
/* Replace an unloaded series, taking the instances of `loaded`, and correct the counts. */
void study_replace_series(struct study *study, size_t series_index,
                          const struct study_series *loaded);
void study_free(struct study *study);

/* Return the instance that holds a slice, or NULL.  `series` and `slice` count from 0. *frame
 * gets the slice's frame in that instance, from 1. */
const struct study_instance *study_slice(const struct study *study, size_t series, size_t slice,
                                         uint32_t *frame);
/* Return the instance with the index `place`, counted from 0 across all series, or NULL.
 * *series gets the index of its series. */
const struct study_instance *study_instance(const struct study *study, size_t place,
                                            size_t *series);

/* Return the manifest: an array with {study, uid, modality, text, frames: [...], instances:
 * [UID...]} for each series. */
json_t *study_manifest(const struct study *study);
/* Return the index of the first series with images that does not look like a localizer or a
 * dose report, or 0 if there is none. */
size_t study_first_series(const struct study *study);

/* The position of a plane along its normal, from Image Position and Orientation (Patient). */
double study_depth(const double position[3], const double orientation[6], double normal[3]);

#endif
