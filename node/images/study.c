/* images/study.c: see study.h. */
#include "node/images/study.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "proto/list.h"
#include "proto/patient/name.h"
#include "proto/text.h"

/* ---- members of DICOM's JSON ------------------------------------------------------------- */

static const json_t *
value_of(const json_t *o, const char *tag)
{
    return json_array_get(json_object_get(json_object_get(o, tag), "Value"), 0);
}

static const char *
text_at(const json_t *o, const char *tag)
{
    const char *text = json_string_value(value_of(o, tag));
    return text == NULL ? "" : text;
}

/* Archives write numbers as numbers or as texts. */
static int64_t
number_at(const json_t *o, const char *tag)
{
    const json_t *v = value_of(o, tag);
    return json_is_string(v) ? strtoll(json_string_value(v), NULL, 10)
           : json_is_real(v) ? (int64_t)json_real_value(v)
                             : (int64_t)json_integer_value(v);
}

static float
decimal_at(const json_t *o, const char *tag)
{
    const json_t *v = value_of(o, tag);
    double d = json_is_string(v) ? strtod(json_string_value(v), NULL) : json_number_value(v);
    return d > -1e5 && d < 1e5 ? (float)d : 0;
}

bool
study_uid_is_good(const char *uid)
{
    size_t n = strspn(uid, "0123456789.");
    return n > 0 && n <= UID_CHARS_MAX && uid[n] == '\0' && strstr(uid, "..") == NULL &&
           uid[0] != '.';
}

static bool
take_uid(const json_t *o, const char *tag, char out[UID_CHARS_MAX + 1])
{
    const char *uid = text_at(o, tag);
    bool good = study_uid_is_good(uid);
    snprintf(out, UID_CHARS_MAX + 1, "%s", good ? uid : "");
    return good;
}

/* Compare UIDs part by part, as numbers: 1.2.9 stands before 1.2.10. */
static int
uid_order(const char *a, const char *b)
{
    for (;;) {
        size_t n = strcspn(a, "."), k = strcspn(b, ".");
        int order = n != k ? (n > k) - (n < k) : strncmp(a, b, n);
        if (order != 0 || a[n] == '\0' || b[k] == '\0') {
            return order != 0 ? order : (a[n] != '\0') - (b[k] != '\0');
        }
        a += n + 1;
        b += k + 1;
    }
}

/* ---- whose study it is ------------------------------------------------------------------- */

static bool
is_chinese(const char *name)
{
    struct view v = text_view(name);
    uint32_t point;
    for (size_t at = 0, n; at < v.count && (n = text_next(v, at, &point)) > 0; at += n) {
        if (point >= 0x3400 && point <= 0x9FFF) {
            return true;
        }
    }
    return false;
}

/* How the archive's patient compares with the report's: what agrees, and whether anything
 * contradicts.  Names are compared in Chinese only: many archives spell them in Latin letters.
 */
static unsigned
compare(const json_t *o, const struct study_wanted *w, bool *contradicts)
{
    static const char *const forms[] = {"Ideographic", "Alphabetic", "Phonetic"};
    const char *sex = text_at(o, "00100040"), *birth = text_at(o, "00100030");
    char date[16];
    unsigned same = 0;
    for (size_t i = 0; i < sizeof forms / sizeof *forms; i++) {
        const char *name =
            json_string_value(json_object_get(value_of(o, "00100010"), forms[i]));
        if (name != NULL && is_chinese(name) && is_chinese(w->name)) {
            bool is = name_same(name, w->name);
            same += is;
            *contradicts = *contradicts || !is;
        }
    }
    if ((sex[0] == 'M' || sex[0] == 'F') && (w->sex[0] == 'M' || w->sex[0] == 'F')) {
        *contradicts = *contradicts || sex[0] != w->sex[0];
    }
    if (strlen(birth) == 8 && strlen(w->birth_date) >= 4) {
        snprintf(date, sizeof date, "%.4s-%.2s-%.2s", birth, birth + 4, birth + 6);
        size_t n = strlen(w->birth_date) < 10 ? strlen(w->birth_date) : 10;
        bool is = strncmp(date, w->birth_date, n) == 0;
        same += is && n == 10;
        *contradicts = *contradicts || !is;
    }
    return same + (w->number[0] != '\0' && strcmp(text_at(o, "00100020"), w->number) == 0);
}

enum images_reason
study_choose(const json_t *found, const struct study_wanted *w,
             char uids[STUDIES_MAX][UID_CHARS_MAX + 1], size_t *count)
{
    const struct view accession = text_trim(text_view(w->accession));
    bool by_uid = w->study_uid[0] != '\0', doubtful = false, other = false;
    *count = 0;
    for (size_t i = 0; i < json_array_size(found) && *count < STUDIES_MAX; i++) {
        const json_t *o = json_array_get(found, i);
        char uid[UID_CHARS_MAX + 1];
        bool contradicts = false;
        bool meant =
            take_uid(o, "0020000D", uid) &&
            (by_uid ? strcmp(uid, w->study_uid) == 0
                    : view_equal(text_trim(text_view(text_at(o, "00080050"))), accession));
        if (!meant) { /* an archive that knows no filter lists them all */
            continue;
        }
        unsigned same = compare(o, w, &contradicts);
        doubtful = doubtful || (contradicts && same > 0);
        other = other || contradicts; /* of another year, if nothing agrees */
        if (!contradicts && (by_uid || same > 0)) {
            memcpy(uids[(*count)++], uid, sizeof uid);
        }
    }
    if (doubtful || (other && *count == 0)) {
        *count = 0;
        return IMAGES_OTHER_PATIENT;
    }
    return *count > 0 ? IMAGES_SHOWN : IMAGES_NO_STUDY;
}

const char *
study_first_uid(const json_t *found)
{
    const char *uid = text_at(json_array_get(found, 0), "0020000D");
    return study_uid_is_good(uid) ? uid : "";
}

/* ---- series and slices ------------------------------------------------------------------- */

bool
study_series_read(const json_t *found, const char *study, struct study_series *all,
                  size_t *count)
{
    static const char *const without[] = {"SR", "PR",  "KO",       "SEG",    "REG",
                                          "AU", "DOC", "RTSTRUCT", "RTPLAN", "RTDOSE"};
    for (size_t i = 0; i < json_array_size(found) && *count < SERIES_MAX; i++) {
        const json_t *o = json_array_get(found, i);
        struct study_series *s = &all[*count];
        const char *modality = text_at(o, "00080060");
        bool pictures = take_uid(o, "0020000E", s->uid);
        for (size_t k = 0; k < sizeof without / sizeof *without; k++) {
            pictures = pictures && strcmp(modality, without[k]) != 0;
        }
        if (pictures) {
            snprintf(s->study, sizeof s->study, "%s", study);
            text_show(text_view(modality), s->modality, sizeof s->modality);
            text_show(text_view(text_at(o, "0008103E")), s->text, sizeof s->text);
            s->number = number_at(o, "00200011");
            int64_t instances = number_at(o, "00201209");
            s->instances = instances > 0 && instances <= SLICES_MAX ? (size_t)instances : 0;
            (*count)++;
        }
    }
    return json_is_array(found);
}

static int
series_order(const void *a, const void *b)
{
    const struct study_series *x = a, *y = b;
    int study = strcmp(x->study, y->study);
    return study != 0               ? study
           : x->number != y->number ? (x->number > y->number) - (x->number < y->number)
                                    : uid_order(x->uid, y->uid);
}

void
study_series_sort(struct study_series *all, size_t count)
{
    qsort(all, count, sizeof *all, series_order);
}

static bool
add_slice(struct study_slices *all, const struct study_slice *s)
{
    if (!list_grow(&all->at, &all->room, all->count + 1, sizeof *all->at)) {
        return false;
    }
    all->at[all->count++] = *s;
    return true;
}

/* Whether an instance is a picture, by its SOP class (PS3.4, B.5): reports, PDF files, notes
 * and curves lie in series of any modality.  An archive may not say it. */
static bool
has_picture(const json_t *o)
{
    static const char storage[] = "1.2.840.10008.5.1.4.1.1.";
    static const char *const without[] = {
        "9.",    "11.",   "66",    "66.1",  "66.2",  "66.3",  "66.5",  "66.6", "67",
        "78.",   "79.",   "80.",   "88.",   "90.",   "104.",  "200.",  "201.", "481.3",
        "481.4", "481.5", "481.6", "481.7", "481.8", "481.9", "481.10"};
    const char *kind = text_at(o, "00080016");
    for (size_t i = 0; i < sizeof without / sizeof *without; i++) {
        size_t n = strlen(without[i]);
        if (strncmp(kind, storage, sizeof storage - 1) == 0 &&
            strncmp(kind + sizeof storage - 1, without[i], n) == 0 &&
            (without[i][n - 1] == '.' || kind[sizeof storage - 1 + n] == '\0')) {
            return false;
        }
    }
    return true;
}

bool
study_slices_read(const json_t *found, struct study_slices *all, size_t *instances)
{
    bool good = json_is_array(found);
    *instances = json_array_size(found);
    for (size_t i = 0; good && i < *instances; i++) {
        const json_t *o = json_array_get(found, i);
        int64_t frames = number_at(o, "00280008"), rows = number_at(o, "00280010"),
                columns = number_at(o, "00280011");
        struct study_slice s = {
            .number = number_at(o, "00200013"),
            .rows = (uint16_t)(rows > 0 && rows < UINT16_MAX ? rows : 0),
            .columns = (uint16_t)(columns > 0 && columns < UINT16_MAX ? columns : 0)};
        s.centre = decimal_at(o, "00281050");
        s.width = decimal_at(o, "00281051");
        bool named = take_uid(o, "00080018", s.uid) && has_picture(o);
        for (int64_t f = 1;
             named && good && f <= (frames > 1 ? frames : 1) && all->count < SLICES_MAX; f++) {
            s.frame = frames > 1 ? (uint32_t)f : 0;
            good = add_slice(all, &s);
        }
    }
    return good;
}

static int
slice_order(const void *a, const void *b)
{
    const struct study_slice *x = a, *y = b;
    int uid = uid_order(x->uid, y->uid);
    return x->number != y->number ? (x->number > y->number) - (x->number < y->number)
           : uid != 0             ? uid
                                  : (x->frame > y->frame) - (x->frame < y->frame);
}

void
study_slices_sort(struct study_slices *all)
{
    if (all->count > 0) {
        qsort(all->at, all->count, sizeof *all->at, slice_order);
    }
}
