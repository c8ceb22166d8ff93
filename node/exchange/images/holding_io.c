#include "node/exchange/images/holding_io.h"

#include "proto/base.h"

#include "node/exchange/images/scratch_io.h"

enum { STACK_FILES_MIN = 17 };

#define TRY_PACS(call)                                                                         \
    do {                                                                                       \
        const enum images_reason why_ = (call);                                                \
        if (why_ != IMAGES_SHOWN) {                                                            \
            return why_;                                                                       \
        }                                                                                      \
    } while (0)

void
holding_init(struct holding *holding, const struct pacs *pacs)
{
    *holding = (struct holding){.pacs = pacs, .listed = json_array()};
    pthread_mutex_init(&holding->lock, NULL);
    for (size_t i = 0; i < HOLDING_LANES; i++) {
        pthread_mutex_init(&holding->loading[i], NULL);
    }
}

void
holding_free(struct holding *holding)
{
    if (holding->cache != NULL) {
        (void)fclose(holding->cache);
    }
    study_free(&holding->study);
    json_decref(holding->listed);
    pthread_mutex_destroy(&holding->lock);
    for (size_t i = 0; i < HOLDING_LANES; i++) {
        pthread_mutex_destroy(&holding->loading[i]);
    }
}

/* ---- listing ---- */

static size_t
larger(size_t count, int64_t stated)
{
    return stated > (int64_t)count ? (size_t)stated : count;
}

static size_t
files_stated(const json_t *series)
{
    return larger(json_array_size(json_object_get(series, "instances")),
                  dicom_number(series, TAG_SERIES_INSTANCES));
}

enum images_reason
holding_list(struct holding *holding, struct http *http)
{
    JSON_EACH (study, holding->listed) {
        json_t *all;
        struct pacs_query query = {.study = dicom_text(study, TAG_STUDY)};
        TRY_PACS(pacs_find(holding->pacs, http, query, &all));
        if (json_object_set_new(study, "series", all) != 0 ||
            json_array_size(all) > SERIES_MAX) {
            return IMAGES_BROKEN;
        }
        JSON_EACH (series, all) {
            json_t *instances;
            query.series = dicom_text(series, TAG_SERIES);
            if (files_stated(series) == 0 && dicom_uid_is_good(query.series)) {
                /* The PACS stated no number of instances, so list them to count them. */
                TRY_PACS(pacs_find(holding->pacs, http, query, &instances));
                json_object_set_new(series, "instances", instances);
            }
        }
    }
    return IMAGES_SHOWN;
}

/* ---- loading one series ---- */

static enum images_reason
list_instances(const struct holding *holding, struct http *http,
               const struct study_series *series, json_t **out)
{
    *out = json_incref(json_object_get(series->listed, "instances"));
    if (*out != NULL) {
        return IMAGES_SHOWN;
    }
    return pacs_find(holding->pacs, http,
                     (struct pacs_query){.study = series->study, .series = series->uid}, out);
}

/* Add the listed instances to a series.  With DIMSE their files are retrieved and read, because
 * C-FIND gives neither frames nor positions; a non-NULL `only` then restricts this to the
 * instance with that UID. */
static enum images_reason
add_instances(struct holding *holding, struct http *http, const json_t *instances,
              const char *only, struct study_series *series)
{
    struct study counter = {.instances = 0};
    json_auto_t *wanted = json_object();
    JSON_EACH (instance, instances) {
        const char *uid = dicom_text(instance, TAG_INSTANCE);
        if (!holding->pacs->dimse) {
            (void)study_add_instance(&counter, series, instance);
        } else if (dicom_uid_is_good(uid) && (only == NULL || strcmp(uid, only) == 0)) {
            json_object_set_new(wanted, uid, json_null());
        }
    }

    if (json_object_size(wanted) > 0 && holding->cache_bytes <= HOLDING_BYTES_MAX) {
        TRY_PACS(dimse_retrieve(&holding->pacs->peer, http, series->study, series->uid, only,
                                wanted, fileno(holding->cache)));
    }

    const char *uid;
    json_t *file;
    json_object_foreach(wanted, uid, file)
    {
        struct study_instance *one = study_add_instance(&counter, series, file);
        if (one != NULL) {
            one->offset = (uint64_t)json_number(file, "offset");
            one->bytes = (uint64_t)json_number(file, "bytes");
            holding->cache_bytes += one->bytes;
            dicom_repair(dicom_text(file, TAG_SERIES_TEXT), series->text, sizeof series->text);
        }
    }
    if (holding->cache_bytes > HOLDING_BYTES_MAX) {
        http_blame(http, "the study is larger than the cache of 4 GiB");
        return IMAGES_BROKEN;
    }
    return IMAGES_SHOWN;
}

/* The UID of the one instance with the lowest number, or NULL if several share that number. */
static const char *
lowest_numbered(const json_t *instances)
{
    const char *uid = NULL;
    int64_t lowest = INT64_MAX;
    JSON_EACH (instance, instances) {
        const int64_t number = dicom_number(instance, TAG_NUMBER);
        if (number <= lowest) {
            uid = number < lowest ? dicom_text(instance, TAG_INSTANCE) : NULL;
            lowest = number;
        }
    }
    return uid;
}

/* Load a series into `series`.  With `first_only`, a long series (series->stack) from a DIMSE
 * PACS may get just its first slice.
 *
 * That slice is the one with the lowest Instance Number, which is known without the other
 * files.  It stays first when the rest is sorted by position. */
static enum images_reason
read_series(struct holding *holding, struct http *http, bool first_only,
            struct study_series *series)
{
    json_auto_t *instances = NULL;
    TRY_PACS(list_instances(holding, http, series, &instances));
    const char *first =
        holding->pacs->dimse && series->stack ? lowest_numbered(instances) : NULL;
    if (first_only && first != NULL) {
        TRY_PACS(add_instances(holding, http, instances, first, series));
        if (series->count == 1 && series->at[0].frames == 1 && series->at[0].rows > 0) {
            return IMAGES_SHOWN;
        }
        series->count = 0;
    }

    TRY_PACS(add_instances(holding, http, instances, NULL, series));
    series->stated = larger(series->stated, (int64_t)json_array_size(instances));
    series->unloaded = false;
    study_finish_series(series, false, first);
    return IMAGES_SHOWN;
}

static bool
needs_loading(struct holding *holding, size_t series_index, bool first_only,
              struct study_series *copy)
{
    pthread_mutex_lock(&holding->lock);
    *copy = holding->study.at[series_index];
    pthread_mutex_unlock(&holding->lock);
    return copy->unloaded && !(first_only && copy->count > 0);
}

static enum images_reason
load_series(struct holding *holding, struct http *http, size_t series_index, bool first_only)
{
    struct study_series series;
    enum images_reason why = IMAGES_SHOWN;
    if (!needs_loading(holding, series_index, first_only, &series)) {
        return why;
    }

    pthread_mutex_lock(&holding->loading[series_index % HOLDING_LANES]);
    if (needs_loading(holding, series_index, first_only, &series)) {
        series.at = NULL;
        series.count = series.room = 0;
        why = read_series(holding, http, first_only, &series);
        if (why == IMAGES_SHOWN) {
            pthread_mutex_lock(&holding->lock);
            study_replace_series(&holding->study, series_index, &series);
            pthread_mutex_unlock(&holding->lock);
        } else {
            free(series.at);
        }
    }

    pthread_mutex_unlock(&holding->loading[series_index % HOLDING_LANES]);
    return why;
}

enum images_reason
holding_load_all(struct holding *holding, struct http *http)
{
    for (size_t n = 0; n < holding->study.count; n++) {
        TRY_PACS(load_series(holding, http, n, false));
    }
    return IMAGES_SHOWN;
}

/* ---- opening ---- */

/* Add a study's series to `to`, unloaded.  Files that the PACS counts beyond those series are
 * added to to->missing. */
static void
add_study(struct study *to, const json_t *study)
{
    const json_t *all = json_object_get(study, "series");
    const size_t before = to->instances, count = json_array_size(all);
    size_t stated = larger(count, dicom_number(study, TAG_STUDY_SERIES)) - count;
    JSON_EACH (series, all) {
        struct study_series *study_series =
            study_add_series(to, dicom_text(study, TAG_STUDY), series);
        stated += larger(files_stated(series), study_series == NULL);
        if (study_series != NULL) {
            study_series->listed = series;
            study_series->unloaded = true;
            study_series->slices = study_series->stated = files_stated(series);
            study_series->stack = study_series->stated >= STACK_FILES_MIN &&
                                  text_is_any(text_view(study_series->modality), "CT|MR|PT");
            to->instances += study_series->stated;
        }
    }

    to->missing +=
        larger(stated, dicom_number(study, TAG_STUDY_INSTANCES)) - (to->instances - before);
}

static bool
has_multiframe_files(const struct study *study)
{
    for (size_t n = 0; n < study->count; n++) {
        if (study->at[n].slices > study->at[n].stated) {
            return true;
        }
    }
    return false;
}

enum images_reason
holding_open(struct holding *holding, struct http *http)
{
    struct study *held = &holding->study;
    if (holding->pacs->dimse && (holding->cache = scratch_file()) == NULL) {
        return IMAGES_BUSY;
    }

    JSON_EACH (study, holding->listed) {
        add_study(held, study);
    }

    holding->instances = held->instances;
    if (held->instances > INSTANCES_MAX) {
        return IMAGES_BROKEN;
    }

    for (size_t n = 0; n < held->count; n++) {
        TRY_PACS(held->at[n].stack ? IMAGES_SHOWN : load_series(holding, http, n, false));
    }

    study_finish(held);

    /* Start loading the series that is shown first.  If multi-frame files turn up, file counts
     * are not slice counts, so all series must be loaded. */
    TRY_PACS(held->count == 0 ? IMAGES_SHOWN
                              : load_series(holding, http, study_first_series(held), true));
    if (has_multiframe_files(held)) {
        TRY_PACS(holding_load_all(holding, http));
    }

    study_finish(held);
    if (held->instances == 0) {
        return held->missing > 0 ? IMAGES_BROKEN : IMAGES_NO_STUDY;
    }
    return IMAGES_SHOWN;
}

/* ---- finding ---- */

static enum images_reason
copy_place(const struct study *study, size_t series, const struct study_instance *one,
           struct holding_place *out)
{
    if (one == NULL) {
        return IMAGES_NO_STUDY;
    }
    out->series = study->at[series];
    out->series.at = NULL;
    out->instance = *one;
    return IMAGES_SHOWN;
}

enum images_reason
holding_slice(struct holding *holding, struct http *http, size_t series, size_t slice,
              struct holding_place *out)
{
    if (series >= holding->study.count) {
        return IMAGES_NO_STUDY;
    }
    TRY_PACS(load_series(holding, http, series, slice == 0));
    pthread_mutex_lock(&holding->lock);
    const struct study_instance *one = study_slice(&holding->study, series, slice, &out->frame);
    enum images_reason why = copy_place(&holding->study, series, one, out);
    if (one == NULL && holding->study.at[series].stack &&
        slice < holding->study.at[series].stated) {
        why = IMAGES_BROKEN; /* The PACS counted this slice, but did not deliver it. */
    }
    pthread_mutex_unlock(&holding->lock);
    return why;
}

enum images_reason
holding_instance(struct holding *holding, struct http *http, size_t place,
                 struct holding_place *out)
{
    size_t series;
    /* A fully loaded study no longer changes, so it can be read without the lock. */
    TRY_PACS(holding_load_all(holding, http));
    const struct study_instance *one = study_instance(&holding->study, place, &series);
    out->frame = 1;
    return copy_place(&holding->study, series, one, out);
}

enum images_reason
holding_fetch(struct holding *holding, struct http *http, const struct holding_place *place,
              int fd)
{
    const struct study_instance *one = &place->instance;
    if (holding->cache == NULL) {
        return pacs_fetch(holding->pacs, http, place->series.study, place->series.uid, one->uid,
                          fd);
    }
    return dimse_copy(fileno(holding->cache), one->offset, one->bytes, fd) ? IMAGES_SHOWN
                                                                           : IMAGES_BUSY;
}
