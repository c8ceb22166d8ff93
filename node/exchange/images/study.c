#include "node/exchange/images/study.h"

#include "proto/base.h"
#include <math.h>

#include "proto/list.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))

/* ---- matching studies to the report ------------------------------------------------------ */

bool
study_is_meant(const json_t *data_set, const json_t *report)
{
    const char *uid = json_text(report, "study_uid");
    return dicom_uid_is_good(dicom_text(data_set, TAG_STUDY)) &&
           (uid[0] != '\0'
                ? strcmp(dicom_text(data_set, TAG_STUDY), uid) == 0
                : view_equal(text_trim(text_view(dicom_text(data_set, TAG_ACCESSION))),
                             text_trim(text_view(json_text(report, "accession")))));
}

enum images_reason
study_choose(json_t *found, const json_t *report, json_t *chosen, enum agreement *evidence)
{
    bool by_uid = json_has_text(report, "study_uid");
    size_t count[AGREEMENT_COUNT] = {0};
    *evidence = AGREEMENT_NUMBER;
    JSON_EACH (data_set, found) {
        if (!study_is_meant(data_set, report)) {
            continue;
        }
        enum agreement is = agreement_compare(data_set, report);
        if (is == AGREEMENT_NAME_AGE && !by_uid) {
            /* Name and age do not suffice without a Study UID, because accession numbers are
             * reused and easily mistyped. */
            is = AGREEMENT_NAME;
        }
        count[is]++;
        if (is > AGREEMENT_NAME && !(by_uid && json_array_size(chosen) > 0)) {
            json_array_append(chosen, data_set);
            *evidence = is < *evidence ? is : *evidence;
        }
    }

    /* Refuse a partial match.  Also refuse a Study UID that another patient has, because a
     * query by that UID would return that patient's series too. */
    if (count[AGREEMENT_CONFLICT] > 0 || (by_uid && count[AGREEMENT_OTHER] > 0)) {
        return IMAGES_OTHER_PATIENT;
    }
    if (count[AGREEMENT_UNKNOWN] + count[AGREEMENT_NAME] > 0) {
        return IMAGES_UNCONFIRMED;
    }
    if (json_array_size(chosen) > 0) {
        return IMAGES_SHOWN;
    }
    return count[AGREEMENT_OTHER] > 0 ? IMAGES_OTHER_PATIENT : IMAGES_NO_STUDY;
}

/* ---- reading ----------------------------------------------------------------------------- */

struct study_series *
study_add_series(struct study *study, const char *study_uid, const json_t *data_set)
{
    if (!dicom_uid_is_good(dicom_text(data_set, TAG_SERIES)) || study->count == SERIES_MAX) {
        return NULL;
    }
    list_grow(&study->at, &study->room, study->count + 1, sizeof *study->at);
    struct study_series *one = &study->at[study->count++];
    *one = (struct study_series){.number = dicom_number(data_set, TAG_SERIES_NUMBER)};
    snprintf(one->study, sizeof one->study, "%s", study_uid);
    snprintf(one->uid, sizeof one->uid, "%s", dicom_text(data_set, TAG_SERIES));
    text_show(text_view(dicom_text(data_set, TAG_MODALITY)), one->modality,
              sizeof one->modality);
    dicom_repair(dicom_text(data_set, TAG_SERIES_TEXT), one->text, sizeof one->text);
    return one;
}

/* Return false if the SOP class (PS3.4, B.5) is a known non-image, such as a report, PDF or
 * waveform, which may occur in a series of any modality.  A missing class counts as an
 * image. */
static bool
has_picture(const json_t *data_set)
{
    static const char storage[] = "1.2.840.10008.5.1.4.1.1.";
    static const char *const without[] = {
        "9.",    "11.",   "66",    "66.1",  "66.2",  "66.3",  "66.5",  "66.6", "67",
        "78.",   "79.",   "80.",   "88.",   "90.",   "104.",  "200.",  "201.", "481.3",
        "481.4", "481.5", "481.6", "481.7", "481.8", "481.9", "481.10"};
    const char *kind = dicom_text(data_set, TAG_CLASS);
    for (size_t i = 0; i < sizeof without / sizeof *without; i++) {
        size_t length = strlen(without[i]);
        if (strncmp(kind, storage, sizeof storage - 1) == 0 &&
            strncmp(kind + sizeof storage - 1, without[i], length) == 0 &&
            (without[i][length - 1] == '.' || kind[sizeof storage - 1 + length] == '\0')) {
            return false;
        }
    }
    return true;
}

double
study_depth(const double position[3], const double orientation[6], double normal[3])
{
    normal[0] = orientation[1] * orientation[5] - orientation[2] * orientation[4];
    normal[1] = orientation[2] * orientation[3] - orientation[0] * orientation[5];
    normal[2] = orientation[0] * orientation[4] - orientation[1] * orientation[3];
    return position[0] * normal[0] + position[1] * normal[1] + position[2] * normal[2];
}

static uint16_t
side_of(const json_t *data_set, enum dicom_tag tag)
{
    int64_t pixels = dicom_number(data_set, tag);
    return (uint16_t)(pixels > 0 && pixels < UINT16_MAX ? pixels : 0);
}

struct study_instance *
study_add_instance(struct study *study, struct study_series *series, const json_t *data_set)
{
    static const char without[] = "SR,PR,KO,SEG,REG,AU,DOC,RTSTRUCT,RTPLAN,RTDOSE";
    const char *kind =
        json_string_value(json_array_get(dicom_values(data_set, TAG_IMAGE_TYPE), 2));
    double position[3], orientation[6];
    int64_t frames = dicom_number(data_set, TAG_FRAMES);
    if (!dicom_uid_is_good(dicom_text(data_set, TAG_INSTANCE)) ||
        study->instances == INSTANCES_MAX) {
        return NULL;
    }

    list_grow(&series->at, &series->room, series->count + 1, sizeof *series->at);
    struct study_instance *one = &series->at[series->count++];
    study->instances++;
    *one = (struct study_instance){.number = dicom_number(data_set, TAG_NUMBER),
                                   .localizer = kind != NULL && strcmp(kind, "LOCALIZER") == 0,
                                   .rows = side_of(data_set, TAG_ROWS),
                                   .columns = side_of(data_set, TAG_COLUMNS)};
    snprintf(one->uid, sizeof one->uid, "%s", dicom_text(data_set, TAG_INSTANCE));
    if (has_picture(data_set) && !text_lists(text_view(without), text_view(series->modality))) {
        one->frames = frames > 1 && frames <= FRAMES_MAX ? (uint32_t)frames : 1;
    }
    if (dicom_decimals(data_set, TAG_CENTRE, &one->window.centre, 1)) {
        (void)dicom_decimals(data_set, TAG_WIDTH, &one->window.width, 1);
    }

    one->placed = dicom_decimals(data_set, TAG_POSITION, position, 3) &&
                  dicom_decimals(data_set, TAG_ORIENTATION, orientation, 6);
    one->depth = one->placed ? study_depth(position, orientation, one->normal) : 0;
    return one;
}

void
study_free(struct study *study)
{
    for (size_t i = 0; i < study->count; i++) {
        free(study->at[i].at);
    }
    free(study->at);
    *study = (struct study){0};
}

/* ---- order ------------------------------------------------------------------------------- */

/* Compare UIDs component by component, as numbers: 1.2.9 sorts before 1.2.10. */
static int
uid_order(const char *a, const char *b)
{
    for (;;) {
        size_t a_length = strcspn(a, "."), b_length = strcspn(b, ".");
        int order = a_length != b_length ? (a_length > b_length) - (a_length < b_length)
                                         : strncmp(a, b, a_length);
        if (order != 0 || a[a_length] == '\0' || b[b_length] == '\0') {
            return order != 0 ? order : (a[a_length] != '\0') - (b[b_length] != '\0');
        }
        a += a_length + 1;
        b += b_length + 1;
    }
}

static int
by_number(const void *a, const void *b)
{
    const struct study_instance *one = a, *other = b;
    int kind = ORDER(one->frames == 0, other->frames == 0),
        depth = ORDER(one->depth, other->depth);
    if (kind != 0) {
        return kind;
    }
    if (one->number != other->number) {
        return ORDER(one->number, other->number);
    }
    return depth != 0 ? depth : uid_order(one->uid, other->uid);
}

static int
by_depth(const void *a, const void *b)
{
    const struct study_instance *one = a, *other = b;
    return ORDER(one->depth, other->depth);
}

/* Sort a series by Instance Number, with non-images last.  If the images are parallel slices at
 * distinct positions, sort them by position instead, in the direction of rising numbers. */
static void
sort_instances(struct study_series *series)
{
    static const double parallel = 0.999, apart_mm = 0.001;
    struct study_instance *at = series->at;
    size_t pictures = 0;
    bool stack = true;
    qsort(at, series->count, sizeof *at, by_number);
    for (; pictures < series->count && at[pictures].frames > 0; pictures++) {
        const double *first_normal = at[0].normal, *normal = at[pictures].normal;
        stack = stack && at[pictures].placed &&
                first_normal[0] * normal[0] + first_normal[1] * normal[1] +
                        first_normal[2] * normal[2] >
                    parallel;
    }
    if (!stack || pictures < 2) {
        return;
    }

    double direction = at[0].depth > at[pictures - 1].depth ? -1 : 1;
    for (size_t i = 0; i < pictures; i++) {
        at[i].depth *= direction;
    }

    qsort(at, pictures, sizeof *at, by_depth);
    for (size_t i = 1; i < pictures; i++) {
        stack = stack && at[i].depth - at[i - 1].depth > apart_mm;
    }

    if (!stack) {
        qsort(at, pictures, sizeof *at, by_number);
    }
}

static int
series_order(const void *a, const void *b)
{
    const struct study_series *one = a, *other = b;
    int kind = ORDER(one->slices == 0, other->slices == 0),
        study = strcmp(one->study, other->study);
    if (kind != 0) {
        return kind;
    }
    if (study != 0) {
        return study;
    }
    return one->number != other->number ? ORDER(one->number, other->number)
                                        : uid_order(one->uid, other->uid);
}

static bool
states_rows(const struct study_series *series)
{
    for (size_t k = 0; k < series->count; k++) {
        if (series->at[k].rows > 0) {
            return true;
        }
    }
    return false;
}

void
study_finish_series(struct study_series *series, bool rows_known, const char *first)
{
    rows_known = rows_known || states_rows(series);
    series->slices = 0;
    for (size_t k = 0; k < series->count; k++) {
        series->at[k].frames = rows_known && series->at[k].rows == 0 ? 0 : series->at[k].frames;
        series->slices += series->at[k].frames;
    }

    if (series->count > 0) {
        sort_instances(series);
    }

    for (size_t k = 1; first != NULL && k < series->count; k++) {
        const struct study_instance one = series->at[k];
        if (one.frames > 0 && strcmp(one.uid, first) == 0) {
            memmove(series->at + 1, series->at, k * sizeof one);
            series->at[0] = one;
        }
    }
}

void
study_replace_series(struct study *study, size_t series_index,
                     const struct study_series *loaded)
{
    assert(study->at[series_index].unloaded && loaded->count <= loaded->stated);
    if (!loaded->unloaded) {
        study->instances = study->instances - study->at[series_index].stated + loaded->count;
        study->missing += loaded->stated - loaded->count;
    }
    free(study->at[series_index].at);
    study->at[series_index] = *loaded;
}

void
study_finish(struct study *study)
{
    bool rows_known = false;
    for (size_t i = 0; i < study->count; i++) {
        rows_known = rows_known || states_rows(&study->at[i]);
    }
    for (size_t i = 0; i < study->count; i++) {
        if (!study->at[i].stack) {
            study_finish_series(&study->at[i], rows_known, NULL);
        }
    }
    list_sort(study->at, study->count, sizeof *study->at, series_order);
}

/* ---- finding ----------------------------------------------------------------------------- */

const struct study_instance *
study_slice(const struct study *study, size_t series, size_t slice, uint32_t *frame)
{
    for (size_t k = 0; series < study->count && k < study->at[series].count; k++) {
        const struct study_instance *one = &study->at[series].at[k];
        if (slice < one->frames) {
            *frame = (uint32_t)slice + 1;
            return one;
        }
        slice -= one->frames;
    }
    return NULL;
}

const struct study_instance *
study_instance(const struct study *study, size_t place, size_t *series)
{
    for (*series = 0; *series < study->count; place -= study->at[(*series)++].count) {
        if (place < study->at[*series].count) {
            return &study->at[*series].at[place];
        }
    }
    return NULL;
}

json_t *
study_manifest(const struct study *study)
{
    json_t *all = json_array();
    for (size_t i = 0; i < study->count; i++) {
        const struct study_series *one = &study->at[i];
        json_t *frames = json_array(), *uids = json_array();
        for (size_t k = 0; one->unloaded && k < one->stated; k++) {
            json_array_append_new(frames, json_integer(1));
        }
        for (size_t k = 0; !one->unloaded && k < one->count; k++) {
            json_array_append_new(frames, json_integer(one->at[k].frames));
            json_array_append_new(uids, json_string(one->at[k].uid));
        }
        json_array_append_new(all, json_pack("{s:s,s:s,s:s,s:s,s:o,s:o}", "study", one->study,
                                             "uid", one->uid, "modality", one->modality, "text",
                                             one->text, "frames", frames, "instances", uids));
    }
    return all;
}

size_t
study_first_series(const struct study *study)
{
    static const char *const words[] = {"ocaliz", "OCALIZ", "cout",  "COUT",
                                        "urvey",  "URVEY",  "opogr", "定位"};

    /* A CT, MR or PET series of at most this many slices counts as a localizer or a dose
     * report. */
    enum { FEW = 3 };
    for (size_t i = 0; i < study->count && study->at[i].slices > 0; i++) {
        const struct study_series *one = &study->at[i];
        bool aside =
            (one->count > 0 && one->at[0].localizer) ||
            (one->slices <= FEW && text_lists(text_view("CT,MR,PT"), text_view(one->modality)));
        for (size_t k = 0; k < sizeof words / sizeof *words; k++) {
            aside = aside || strstr(one->text, words[k]) != NULL;
        }
        if (!aside) {
            return i;
        }
    }
    return 0;
}
