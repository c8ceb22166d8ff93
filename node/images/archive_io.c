/* images/archive_io.c: see archive_io.h. */
#include "node/images/archive_io.h"

#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/images/render_io.h"
#include "node/images/study.h"
#include "proto/encoding/charset.h"
#include "proto/json/json_read.h"
#include "proto/text.h"
#include "proto/words.h"

enum {
    PAGE = 250,          /* instances in one answer: other questions have their turn between */
    KEPT_MAX = 16,       /* reports whose studies are known */
    KEPT_SLICES = 60000, /* of all of them */
    FEW = 8,             /* instances of CT or MR, which may have many frames each */
    FOUND_BYTES_MAX = 16 * 1024 * 1024
};

/* The slices of a series.  Those with one instance a slice are listed by one thread, when the
 * first is wanted. */
enum listed { LISTED_NOT, LISTED_SOON, LISTED };
/* Whether a large series is numbered from 1 without gaps.  Then each slice is found by its
 * number, before all are listed. */
enum numbered { NUMBERED_UNKNOWN, NUMBERED_IN_ORDER, NUMBERED_OTHERWISE };

/* What a report consists of.  Only its lists of slices change once others may see it. */
struct holding {
    unsigned users;
    uint64_t used; /* when it was last asked for, counted in questions */
    json_t *key;   /* what the report says */
    size_t series_count, slice_count;
    struct study_series series[SERIES_MAX];
    struct study_slices slices[SERIES_MAX];
    enum listed listed[SERIES_MAX]; /* with the lock held, as the next */
    enum numbered numbered[SERIES_MAX];
};

struct archive {
    char *url;
    pthread_mutex_t lock;
    pthread_cond_t was_listed;
    uint64_t clock;
    struct holding *kept[KEPT_MAX];
};

struct archive *
archive_open(const char *url)
{
    struct archive *a = calloc(1, sizeof *a);
    if (a != NULL && (a->url = strdup(url)) == NULL) {
        free(a);
        a = NULL;
    }
    for (size_t n = a == NULL ? 0 : strlen(a->url); n > 0 && a->url[n - 1] == '/'; n--) {
        a->url[n - 1] = '\0';
    }
    if (a != NULL) {
        pthread_mutex_init(&a->lock, NULL);
        pthread_cond_init(&a->was_listed, NULL);
    }
    return a;
}

static void
holding_free(struct holding *o)
{
    for (size_t i = 0; o != NULL && i < SERIES_MAX; i++) {
        free(o->slices[i].at);
    }
    if (o != NULL) {
        json_decref(o->key);
    }
    free(o);
}

void
archive_close(struct archive *a)
{
    for (size_t i = 0; a != NULL && i < KEPT_MAX; i++) {
        holding_free(a->kept[i]);
    }
    if (a != NULL) {
        pthread_mutex_destroy(&a->lock);
        pthread_cond_destroy(&a->was_listed);
        free(a->url);
    }
    free(a);
}

/* ---- asking the archive ------------------------------------------------------------------ */

/* Append a value to an address, so that it stays one. */
static void
add_escaped(char url[URL_CHARS], const char *value)
{
    static const char plain[] =
        "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz.-_";
    size_t used = strlen(url);
    for (const char *c = value; *c != '\0' && used + 4 < URL_CHARS; c++) {
        used += (size_t)snprintf(url + used, URL_CHARS - used,
                                 strchr(plain, *c) != NULL ? "%c" : "%%%02X",
                                 (unsigned)(unsigned char)*c);
    }
}

/* Read JSON.  Some archives copy names into it as their modalities wrote them, in GB 18030. */
static json_t *
read_json(const uint8_t *body, size_t count)
{
    const struct view raw = {body, count};
    uint8_t *text = text_is_utf8(raw, NULL) ? NULL : malloc(3 * count);
    size_t size = 0;
    bool decoded = text != NULL && charset_decode_as(CHARSET_GB18030, raw, text, &size);
    json_t *found = json_loadb(decoded ? (char *)text : (const char *)body,
                               decoded ? size : count, 0, NULL);
    free(text);
    return found;
}

/* Get a list in DICOM's JSON.  No body is an empty list. */
static enum images_reason
find(struct http *h, const char *url, json_t **found)
{
    uint8_t *body;
    size_t count;
    enum images_reason why =
        http_get(h, url, "application/dicom+json", FOUND_BYTES_MAX, &body, &count);
    *found = NULL;
    if (why == IMAGES_SHOWN) {
        *found = count == 0 ? json_array() : read_json(body, count);
        why = json_is_array(*found) ? why : IMAGES_BROKEN;
    }
    free(body);
    return why;
}

static enum images_reason
find_studies(const struct archive *a, struct http *h, const json_t *q,
             char uids[STUDIES_MAX][UID_CHARS_MAX + 1], size_t *count)
{
    const struct study_wanted w = {.study_uid = json_text(q, "study_uid"),
                                   .accession = json_text(q, "accession"),
                                   .name = json_text(q, "name"),
                                   .sex = json_text(q, "sex"),
                                   .birth_date = json_text(q, "birth_date"),
                                   .number = json_text(q, "number")};
    char url[URL_CHARS];
    json_t *found;
    bool by_uid = w.study_uid[0] != '\0';
    *count = 0;
    if (by_uid ? !study_uid_is_good(w.study_uid) : w.accession[0] == '\0') {
        return IMAGES_NO_NUMBER;
    }
    snprintf(url, sizeof url, "%s/studies?%s=", a->url,
             by_uid ? "StudyInstanceUID" : "AccessionNumber");
    add_escaped(url, by_uid ? w.study_uid : w.accession);
    enum images_reason why = find(h, url, &found);
    why = why == IMAGES_SHOWN ? study_choose(found, &w, uids, count) : why;
    json_decref(found);
    return why;
}

static enum images_reason
find_series(const struct archive *a, struct http *h, const char *study, struct holding *o)
{
    char url[URL_CHARS];
    json_t *found;
    snprintf(url, sizeof url, "%s/studies/%s/series", a->url, study);
    enum images_reason why = find(h, url, &found);
    if (why == IMAGES_SHOWN && !study_series_read(found, study, o->series, &o->series_count)) {
        why = IMAGES_BROKEN;
    }
    json_decref(found);
    return why;
}

/* What is asked of each instance: frames, and the window that was set when it was taken. */
#define FIELDS "includefield=00280008&includefield=00281050&includefield=00281051"

/* Find the slice that has this number alone.  *one: it is there.  False: the archive does not
 * find instances by their numbers, or several have this one. */
static bool
find_numbered(const struct archive *a, struct http *h, const struct study_series *s,
              size_t number, struct study_slice *out, bool *one)
{
    char url[URL_CHARS];
    json_t *found;
    struct study_slices all = {0};
    size_t got = 0;
    snprintf(url, sizeof url,
             "%s/studies/%s/series/%s/instances?InstanceNumber=%zu&" FIELDS "&limit=2", a->url,
             s->study, s->uid, number);
    bool good = find(h, url, &found) == IMAGES_SHOWN && study_slices_read(found, &all, &got);
    *one = good && got == 1 && all.count == 1 && all.at[0].number == (int64_t)number;
    if (*one) {
        *out = all.at[0];
    }
    json_decref(found);
    free(all.at);
    return good && (*one || got == 0);
}

/* Find all instances of a series, a page at a time.  An archive that knows no pages gives the
 * same ones again; one that gives fewer than were wanted may have more. */
static enum images_reason
find_slices(const struct archive *a, struct http *h, const struct study_series *s,
            struct study_slices *all)
{
    char url[URL_CHARS], first[UID_CHARS_MAX + 1] = "";
    enum images_reason why = IMAGES_SHOWN;
    size_t got = 1;
    for (size_t at = 0; why == IMAGES_SHOWN && got > 0 && all->count < SLICES_MAX &&
                        (at == 0 || s->instances == 0 || at < s->instances);
         at += got) {
        json_t *found;
        size_t before = all->count;
        snprintf(url, sizeof url,
                 "%s/studies/%s/series/%s/instances?" FIELDS "&limit=%d&offset=%zu", a->url,
                 s->study, s->uid, PAGE, at);
        why = find(h, url, &found);
        if (why == IMAGES_NO_STUDY && at > 0) { /* so some say that the list is at its end */
            why = IMAGES_SHOWN;
            found = json_array();
        }
        if (why == IMAGES_SHOWN && !study_slices_read(found, all, &got)) {
            why = IMAGES_BROKEN;
        }
        json_decref(found);
        if (all->count > before && strcmp(all->at[before].uid, first) == 0) {
            all->count = before;
            break;
        }
        snprintf(first, sizeof first, "%s", all->count > before ? all->at[before].uid : "");
    }
    study_slices_sort(all);
    return why;
}

/* Whether each instance is one slice.  Elsewhere only the list of instances says how many
 * frames there are. */
static bool
is_by_slice(const struct study_series *s)
{
    static const char *const kinds[] = {"CT", "MR", "PT"};
    bool is = false;
    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        is = is || strcmp(s->modality, kinds[i]) == 0;
    }
    return is && s->instances > FEW;
}

/* Find out what there is of a report. */
static enum images_reason
look(const struct archive *a, struct http *h, const json_t *q, struct holding *o)
{
    char uids[STUDIES_MAX][UID_CHARS_MAX + 1];
    size_t count;
    enum images_reason why = find_studies(a, h, q, uids, &count);
    for (size_t i = 0; why == IMAGES_SHOWN && i < count; i++) {
        why = find_series(a, h, uids[i], o);
    }
    study_series_sort(o->series, o->series_count);
    size_t kept = 0;
    for (size_t i = 0; why == IMAGES_SHOWN && i < o->series_count; i++) {
        struct study_slices all = {0};
        bool whole = !is_by_slice(&o->series[i]);
        if (whole) {
            why = find_slices(a, h, &o->series[i], &all);
            o->series[i].instances = all.count;
        }
        if (o->series[i].instances > 0) { /* else it has reports or notes alone */
            o->slice_count += o->series[i].instances;
            o->series[kept] = o->series[i];
            o->listed[kept] = whole ? LISTED : LISTED_NOT;
            o->slices[kept++] = all;
        } else {
            free(all.at);
        }
    }
    o->series_count = kept;
    return why == IMAGES_SHOWN && o->slice_count == 0 ? IMAGES_NO_STUDY : why;
}

/* ---- what is kept ------------------------------------------------------------------------ */

/* The report's own part of a question. */
static json_t *
key_of(const json_t *q)
{
    static const char *const names[] = {"study_uid",  "accession", "name",
                                        "birth_date", "sex",       "number"};
    json_t *key = json_object();
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        json_object_set_new(key, names[i], json_string(json_text(q, names[i])));
    }
    return key;
}

static void
release(struct archive *a, struct holding *o)
{
    pthread_mutex_lock(&a->lock);
    bool last = o != NULL && --o->users == 0;
    pthread_mutex_unlock(&a->lock);
    if (last) {
        holding_free(o);
    }
}

/* Give up what was not used for longest, until there is a place and room; with the lock held.
 */
static size_t
make_room(struct archive *a, size_t slices)
{
    for (;;) {
        size_t oldest = KEPT_MAX, free_place = KEPT_MAX, total = slices;
        for (size_t i = 0; i < KEPT_MAX; i++) {
            const struct holding *o = a->kept[i];
            free_place = o == NULL ? i : free_place;
            total += o == NULL ? 0 : o->slice_count;
            if (o != NULL && (oldest == KEPT_MAX || o->used < a->kept[oldest]->used)) {
                oldest = i;
            }
        }
        if (free_place < KEPT_MAX && (total <= KEPT_SLICES || oldest == KEPT_MAX)) {
            return free_place;
        }
        struct holding *o = a->kept[oldest];
        a->kept[oldest] = NULL;
        if (--o->users == 0) {
            holding_free(o);
        }
    }
}

/* What the report consists of, for `release`; the archive is asked unless it is known. `fresh`:
 * it is asked again. */
static enum images_reason
hold(struct archive *a, struct http *h, const json_t *q, bool fresh, struct holding **out)
{
    json_t *key = key_of(q);
    size_t at = KEPT_MAX;
    *out = NULL;
    pthread_mutex_lock(&a->lock);
    a->clock++;
    for (size_t i = 0; i < KEPT_MAX; i++) {
        at = a->kept[i] != NULL && json_equal(a->kept[i]->key, key) ? i : at;
    }
    if (at < KEPT_MAX && !fresh) {
        *out = a->kept[at];
        (*out)->users++;
        (*out)->used = a->clock;
    }
    pthread_mutex_unlock(&a->lock);
    struct holding *o = *out != NULL ? NULL : calloc(1, sizeof *o);
    if (o == NULL) {
        json_decref(key);
        return *out != NULL ? IMAGES_SHOWN : IMAGES_BUSY;
    }
    o->key = key;
    enum images_reason why = look(a, h, q, o);
    if (why != IMAGES_SHOWN) {
        holding_free(o);
        return why;
    }
    pthread_mutex_lock(&a->lock);
    for (size_t i = 0; i < KEPT_MAX; i++) { /* another thread may have found it, too */
        if (a->kept[i] != NULL && json_equal(a->kept[i]->key, key) &&
            --a->kept[i]->users == 0) {
            holding_free(a->kept[i]);
            a->kept[i] = NULL;
        } else if (a->kept[i] != NULL && json_equal(a->kept[i]->key, key)) {
            a->kept[i] = NULL; /* who uses it frees it */
        }
    }
    o->users = 2; /* we, and the list */
    o->used = a->clock;
    a->kept[make_room(a, o->slice_count)] = o;
    pthread_mutex_unlock(&a->lock);
    *out = o;
    return IMAGES_SHOWN;
}

/* ---- answering --------------------------------------------------------------------------- */

static json_t *
list_of(const struct holding *o)
{
    json_t *all = json_array();
    for (size_t i = 0; i < o->series_count; i++) {
        const struct study_series *one = &o->series[i];
        const struct study_slices *slices = &o->slices[i];
        bool frames = o->listed[i] == LISTED && slices->count > 0 && slices->at[0].frame > 0;
        json_array_append_new(all,
                              images_series(one->modality, one->text, one->instances, frames));
    }
    return json_pack("{s:o}", "series", all);
}

/* List the slices of a series, unless that is done; others wait meanwhile. */
static enum images_reason
list_slices(struct archive *a, struct http *h, struct holding *o, size_t n)
{
    enum images_reason why = IMAGES_SHOWN;
    pthread_mutex_lock(&a->lock);
    while (o->listed[n] == LISTED_SOON) {
        pthread_cond_wait(&a->was_listed, &a->lock);
    }
    if (o->listed[n] == LISTED_NOT) {
        struct study_slices all = {0};
        o->listed[n] = LISTED_SOON;
        pthread_mutex_unlock(&a->lock);
        why = find_slices(a, h, &o->series[n], &all);
        pthread_mutex_lock(&a->lock);
        o->listed[n] = why == IMAGES_SHOWN ? LISTED : LISTED_NOT;
        o->slices[n] = why == IMAGES_SHOWN ? all : o->slices[n];
        if (why != IMAGES_SHOWN) {
            free(all.at);
        }
        pthread_cond_broadcast(&a->was_listed);
    }
    pthread_mutex_unlock(&a->lock);
    return why;
}

/* Find one slice of a large series whose list is not there yet, by its number.  False: that is
 * not known to be its place in the list. */
static bool
find_early(struct archive *a, struct http *h, struct holding *o, size_t n, size_t k,
           struct study_slice *out)
{
    const struct study_series *s = &o->series[n];
    bool one = false, none = false;
    pthread_mutex_lock(&a->lock);
    enum numbered is = o->listed[n] == LISTED ? NUMBERED_OTHERWISE : o->numbered[n];
    pthread_mutex_unlock(&a->lock);
    if (is == NUMBERED_UNKNOWN) {
        is = find_numbered(a, h, s, 0, out, &none) && !none &&
                     find_numbered(a, h, s, s->instances, out, &one) && one
                 ? NUMBERED_IN_ORDER
                 : NUMBERED_OTHERWISE;
        pthread_mutex_lock(&a->lock);
        o->numbered[n] = is;
        pthread_mutex_unlock(&a->lock);
    }
    return is == NUMBERED_IN_ORDER && k < s->instances &&
           find_numbered(a, h, s, k + 1, out, &one) && one;
}

/* Find a slice by its place in the series. */
static enum images_reason
find_slice(struct archive *a, struct http *h, struct holding *o, size_t n, size_t k,
           struct study_slice *out)
{
    if (find_early(a, h, o, n, k, out)) {
        return IMAGES_SHOWN;
    }
    enum images_reason why = list_slices(a, h, o, n);
    why = why == IMAGES_SHOWN && k >= o->slices[n].count ? IMAGES_NO_STUDY : why;
    if (why == IMAGES_SHOWN) {
        *out = o->slices[n].at[k];
    }
    return why;
}

/* The window as WADO-RS wants it: a preset, or the one that was set when it was taken, since
 * not all archives use that by themselves. */
static void
add_window(char url[URL_CHARS], const struct study_slice *s, const char *preset)
{
    size_t used = strlen(url);
    if (preset[0] != '\0') {
        snprintf(url + used, URL_CHARS - used, "&window=%s", preset);
    } else if (s->width > 0) {
        snprintf(url + used, URL_CHARS - used, "&window=%g,%g,linear", (double)s->centre,
                 (double)s->width);
    }
}

/* A large picture is reduced to `side` pixels; 0 if it need not be. */
static void
add_size(char url[URL_CHARS], const struct study_slice *s, unsigned side)
{
    unsigned larger = s->rows > s->columns ? s->rows : s->columns;
    size_t used = strlen(url);
    if (larger > side) {
        snprintf(url + used, URL_CHARS - used, "&viewport=%u,%u", s->columns * side / larger,
                 s->rows * side / larger);
    }
}

static enum images_reason
show(struct archive *a, struct http *h, struct holding *o, const json_t *q, uint8_t **picture,
     size_t *count)
{
    const char *window = images_window(json_text(q, "window"));
    json_int_t n = json_number(q, "series"), k = json_number(q, "slice");
    if (n < 0 || (size_t)n >= o->series_count || k < 0 || window == NULL) {
        return IMAGES_NO_STUDY;
    }
    struct study_slice s;
    enum images_reason why = find_slice(a, h, o, (size_t)n, (size_t)k, &s);
    if (why != IMAGES_SHOWN) {
        return why;
    }
    if (s.frame > 0) { /* its Hounsfield units stand where few archives look for them */
        window = "";
    }
    const struct study_series *series = &o->series[n];
    char url[URL_CHARS], instance[URL_CHARS - 200], frame[32] = "";
    snprintf(instance, sizeof instance, "%.600s/studies/%s/series/%s/instances/%s", a->url,
             series->study, series->uid, s.uid);
    if (s.frame > 0) {
        snprintf(frame, sizeof frame, "/frames/%u", (unsigned)s.frame);
    }
    for (unsigned side = IMAGES_SIDE_MAX; side >= IMAGES_SIDE_MAX / 4; side /= 2) {
        snprintf(url, sizeof url, "%s%s/rendered?quality=85", instance, frame);
        add_window(url, &s, window);
        add_size(url, &s, side);
        why = http_get(h, url, "image/jpeg", 8 * IMAGES_PICTURE_BYTES_MAX, picture, count);
        if (why != IMAGES_SHOWN || *count <= IMAGES_PICTURE_BYTES_MAX) {
            break;
        }
        free(*picture); /* it does not fit: a smaller one */
        *picture = NULL;
        why = IMAGES_BROKEN;
    }
    if (why == IMAGES_SHOWN && (*count < 4 || memcmp(*picture, "\xFF\xD8\xFF", 3) != 0)) {
        free(*picture);
        *picture = NULL;
        why = IMAGES_BROKEN;
    }
    /* Some archives render nothing, or no JPEG 2000. */
    return why == IMAGES_BROKEN || why == IMAGES_NO_STUDY
               ? render_fetched(h, instance, s.frame > 0 ? s.frame : 1, window, picture, count)
               : why;
}

enum images_reason
archive_answer(struct archive *a, struct http *h, const json_t *question, json_t **list,
               uint8_t **picture, size_t *count)
{
    bool slice = json_object_get(question, "slice") != NULL;
    struct holding *o;
    *list = NULL;
    *picture = NULL;
    *count = 0;
    enum images_reason why = hold(a, h, question, !slice, &o);
    if (why == IMAGES_SHOWN && slice) {
        why = show(a, h, o, question, picture, count);
    } else if (why == IMAGES_SHOWN) {
        *list = list_of(o);
    }
    release(a, o);
    return why;
}

enum images_reason
archive_instances(struct archive *a, struct http *h, const json_t *question, json_t **list)
{
    struct holding *o;
    json_t *all = json_array();
    enum images_reason why = hold(a, h, question, true, &o);
    for (size_t i = 0; why == IMAGES_SHOWN && i < o->series_count; i++) {
        json_t *frames = json_array();
        why = list_slices(a, h, o, i);
        const struct study_slice *s = o->slices[i].at;
        for (size_t k = 0, n; why == IMAGES_SHOWN && k < o->slices[i].count; k += n) {
            for (n = 1; k + n < o->slices[i].count && strcmp(s[k].uid, s[k + n].uid) == 0;) {
                n++;
            }
            json_array_append_new(frames, json_integer((json_int_t)n));
        }
        json_array_append_new(all, json_pack("{s:s,s:s,s:o}", "modality", o->series[i].modality,
                                             "text", o->series[i].text, "frames", frames));
    }
    release(a, o);
    *list = json_pack("{s:o}", "series", all);
    return why;
}

enum images_reason
archive_original(struct archive *a, struct http *h, const json_t *q, int fd)
{
    struct holding *o;
    char url[URL_CHARS];
    size_t n = (size_t)json_number(q, "series"), k = (size_t)json_number(q, "slice");
    struct study_slice s;
    enum images_reason why = hold(a, h, q, false, &o);
    why = why == IMAGES_SHOWN && n >= o->series_count ? IMAGES_NO_STUDY : why;
    why = why == IMAGES_SHOWN ? find_slice(a, h, o, n, k, &s) : why;
    if (why == IMAGES_SHOWN && s.frame <= 1) {
        snprintf(url, sizeof url, "%s/studies/%s/series/%s/instances/%s", a->url,
                 o->series[n].study, o->series[n].uid, s.uid);
        why = http_save(h, url, HTTP_ORIGINAL_BYTES_MAX, fd);
    }
    release(a, o);
    return why;
}

enum images_reason
archive_store(const struct archive *a, struct http *h, int fd)
{
    char url[URL_CHARS];
    snprintf(url, sizeof url, "%s/studies", a->url);
    return http_store(h, url, fd);
}

void
archive_look_ahead(struct archive *a, struct http *h, const json_t *question)
{
    struct holding *o;
    if (hold(a, h, question, false, &o) == IMAGES_SHOWN && o->series_count > 0) {
        (void)list_slices(a, h, o, 0);
    }
    release(a, o);
}

/* ---- setting it up ----------------------------------------------------------------------- */

enum images_reason
archive_check(struct archive *a, struct http *h, const char **step, const char **why)
{
    char url[URL_CHARS], uids[STUDIES_MAX][UID_CHARS_MAX + 1];
    struct holding *o = calloc(1, sizeof *o);
    struct study_wanted any = {"", "", "", "", "", ""};
    json_t *found = NULL, *q = json_pack("{s:s}", "window", "auto");
    uint8_t *picture = NULL;
    size_t count = 0;
    *step = N_("searching for studies (QIDO-RS)");
    snprintf(url, sizeof url, "%s/studies?limit=1", a->url);
    enum images_reason r = o == NULL ? IMAGES_BUSY : find(h, url, &found);
    const char *uid = r == IMAGES_SHOWN ? study_first_uid(found) : "";
    any.study_uid = uid;
    if (r == IMAGES_SHOWN) {
        *step = N_("finding the slices of a study (QIDO-RS)");
        r = study_choose(found, &any, uids, &count);
        r = r == IMAGES_SHOWN ? find_series(a, h, uids[0], o) : r;
        r = r == IMAGES_SHOWN && o->series_count == 0 ? IMAGES_NO_STUDY : r;
    }
    if (r == IMAGES_SHOWN) {
        r = list_slices(a, h, o, 0);
    }
    if (r == IMAGES_SHOWN) {
        *step = N_("showing a slice as JPEG (WADO-RS, rendered)");
        r = show(a, h, o, q, &picture, &count);
    }
    *why = r == IMAGES_SHOWN ? "" : http_trouble(h);
    free(picture);
    json_decref(found);
    json_decref(q);
    holding_free(o);
    return r;
}
