/* images/cli/keep.c: copies the images of a result into the archive of this hospital, in
 * the process that asks that archive.  After a break it goes on with the next image. */
#include "node/images/cli/keep.h"

#include <pthread.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "crypto/tlog/origin.h"
#include "node/images/copy_io.h"
#include "node/images/dcmtk_io.h"
#include "proto/json/json_read.h"
#include "proto/text.h"

/* LANES: while images are on their way, those before them are changed and stored. */
enum { PAUSE_S = 2, TRIES = 150, LANES = 2, TOGETHER_BYTES = 32 * 1024 * 1024 };

/* Some images at a time. */
struct keeping;
struct lane {
    struct keeping *k;
    struct http *h;
    json_t *film;                 /* as it was when the image was asked for */
    size_t series, slice;         /* its place */
    FILE *files[DCMTK_FILES_MAX]; /* that came and are not stored yet: they have no names */
    size_t count, bytes;
};

/* The task; what lanes change, with its lock held. */
struct keeping {
    const struct worker *w;
    json_t *order; /* {task, origin, leaf, number, network} */
    pthread_mutex_t lock;
    json_t *film;         /* the answer of "open", or NULL */
    size_t done, total;   /* slices */
    size_t series, slice; /* the next that nobody fetches yet */
    unsigned lanes;       /* that still work */
    enum images_reason why;
    struct lane lane[LANES];
};

/* What a call answers: the file gets its blobs. */
struct answer {
    FILE *file;
    json_t *object;
    enum images_reason why;
    bool failed;
};

static void
take_object(void *ctx, struct view json)
{
    struct answer *a = ctx;
    json_decref(a->object);
    a->object = json_loadb((const char *)json.bytes, json.count, 0, NULL);
}

static void
take_note(void *ctx, struct view json)
{
    static const char mark[] = "images_";
    struct answer *a = ctx;
    json_t *o = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    const char *reason = json_string_value(json_object_get(o, "reason"));
    if (reason != NULL && strncmp(reason, mark, sizeof mark - 1) == 0) {
        a->why = images_reason_find(reason + sizeof mark - 1);
    }
    json_decref(o);
}

static void
take_blob(void *ctx, const char *name, struct view bytes)
{
    struct answer *a = ctx;
    (void)name;
    a->failed = a->failed || a->file == NULL ||
                fwrite(bytes.bytes, 1, bytes.count, a->file) != bytes.count;
}

static void
take_code(void *ctx, int code)
{
    struct answer *a = ctx;
    a->failed = a->failed || code != 0;
}

/* Make a call to the daemon; takes `args`.  IMAGES_SHOWN: it was answered. */
static enum images_reason
ask(const struct keeping *k, const char *name, json_t *args, struct answer *a)
{
    struct call_sink sink = {a, take_object, take_note, take_blob, take_code};
    const struct call call = {.command = name, .args = args};
    a->why = IMAGES_UNREACHABLE;
    bool good = args != NULL && control_call(k->w->control, &call, &sink) == STATUS_OK;
    json_decref(args);
    return good && !a->failed ? IMAGES_SHOWN : a->why;
}

/* Say how far it is; `hash` of an image that was stored, or NULL. */
static enum images_reason
tell(struct keeping *k, const char *state, const struct hash *hash)
{
    struct answer a = {0};
    char hex[2 * HASH_BYTES + 1];
    pthread_mutex_lock(&k->lock);
    json_t *args =
        json_pack("{s:O,s:I,s:I,s:s}", "task", json_object_get(k->order, "task"), "done",
                  (json_int_t)k->done, "total", (json_int_t)k->total, "state", state);
    pthread_mutex_unlock(&k->lock);
    if (hash != NULL) {
        json_object_set_new(
            args, "hash",
            json_string(sodium_bin2hex(hex, sizeof hex, hash->bytes, HASH_BYTES)));
    }
    enum images_reason why = ask(k, "images-stored", args, &a);
    json_decref(a.object);
    return why == IMAGES_SHOWN ? why : IMAGES_NOT_LOGGED;
}

/* Open the images, also again after a break; with the lock held. */
static enum images_reason
open_film(struct keeping *k)
{
    struct answer a = {0};
    json_t *args = json_pack("{s:s,s:O,s:O,s:O}", "do", "open", "origin",
                             json_object_get(k->order, "origin"), "leaf",
                             json_object_get(k->order, "leaf"), "network",
                             json_object_get(k->order, "network"));
    enum images_reason why = ask(k, "images", args, &a);
    k->film = a.object;
    k->total = 0;
    for (size_t i = 0; i < json_array_size(json_object_get(k->film, "series")); i++) {
        const json_t *s = json_array_get(json_object_get(k->film, "series"), i);
        k->total += (size_t)json_number(s, "slices");
    }
    return why;
}

static void
count_done(struct keeping *k)
{
    pthread_mutex_lock(&k->lock);
    k->done++;
    pthread_mutex_unlock(&k->lock);
}

/* Fetch one image, to be stored with others. */
static enum images_reason
fetch_one(struct lane *l)
{
    struct keeping *k = l->k;
    struct answer a = {.file = tmpfile()};
    json_t *args =
        json_pack("{s:s,s:s,s:s,s:I,s:I,s:O}", "do", "original", "institution",
                  json_text(l->film, "institution"), "door", json_text(l->film, "door"),
                  "series", (json_int_t)l->series, "slice", (json_int_t)l->slice, "network",
                  json_object_get(k->order, "network"));
    enum images_reason why = ask(k, "images", args, &a);
    json_decref(a.object);
    if (a.file == NULL || fflush(a.file) != 0) {
        why = IMAGES_NOT_LOGGED;
    }
    long bytes = a.file == NULL ? 0 : ftell(a.file);
    if (why == IMAGES_SHOWN && bytes > 0) {
        l->files[l->count++] = a.file;
        l->bytes += (size_t)bytes;
        return why;
    }
    if (why == IMAGES_SHOWN) { /* a frame of the image before */
        count_done(k);
    }
    if (a.file != NULL) {
        (void)fclose(a.file);
    }
    return why;
}

/* Store one image, once the archive of here takes it, and say so. */
static enum images_reason
store_one(const struct lane *l, FILE *file, const struct hash *hash)
{
    enum images_reason why = IMAGES_BUSY;
    for (int tries = 0; tries < TRIES && (why == IMAGES_BUSY || why == IMAGES_SILENT);
         tries++) {
        sleep(tries == 0 ? 0 : PAUSE_S);
        why = archive_store(l->k->w->archive, l->h, fileno(file));
    }
    if (why != IMAGES_SHOWN) {
        return IMAGES_NO_ARCHIVE;
    }
    count_done(l->k);
    return tell(l->k, "copying", hash);
}

/* Give the images that came the patient's number of here, and store them. */
static enum images_reason
store_all(struct lane *l)
{
    struct hash hashes[DCMTK_FILES_MAX];
    int files[DCMTK_FILES_MAX];
    struct origin taken; /* by whom, also when a stick brought them */
    bool known = origin_parse(text_view(json_text(l->k->order, "origin")), &taken) == STATUS_OK;
    const struct copy_patient patient = {json_text(l->k->order, "number"),
                                         known ? taken.institution : ""};
    enum images_reason why = IMAGES_SHOWN;
    for (size_t i = 0; i < l->count; i++) {
        files[i] = fileno(l->files[i]);
        why = copy_hash(files[i], &hashes[i]) ? why : IMAGES_BROKEN;
    }
    if (why == IMAGES_SHOWN && l->count > 0) {
        why = copy_rename(files, l->count, &patient);
    }
    for (size_t i = 0; i < l->count; i++) {
        why = why == IMAGES_SHOWN ? store_one(l, l->files[i], &hashes[i]) : why;
        (void)fclose(l->files[i]);
    }
    l->count = l->bytes = 0;
    return why;
}

/* Take the next image; false: there is none. */
static bool
take_next(struct lane *l)
{
    struct keeping *k = l->k;
    const json_t *all = json_object_get(k->film, "series");
    while (k->series < json_array_size(all) &&
           k->slice >= (size_t)json_number(json_array_get(all, k->series), "slices")) {
        k->slice = 0;
        k->series++;
    }
    l->series = k->series;
    l->slice = k->slice++;
    return l->series < json_array_size(all);
}

static bool
may_pass(enum images_reason why)
{
    return why == IMAGES_UNREACHABLE || why == IMAGES_SILENT || why == IMAGES_BUSY ||
           why == IMAGES_CLOSED;
}

/* Have the images open for this lane; `lost`: it could not use them any more. */
static enum images_reason
hold_film(struct lane *l, bool lost)
{
    struct keeping *k = l->k;
    enum images_reason why = IMAGES_SHOWN;
    if (lost && k->film == l->film) { /* no other lane opened them again */
        json_decref(k->film);
        k->film = NULL;
    }
    if (k->film == NULL) {
        why = open_film(k);
    }
    json_decref(l->film);
    l->film = why == IMAGES_SHOWN ? json_incref(k->film) : NULL;
    return why;
}

/* All lanes end with the first reason. */
static void
end_with(struct keeping *k, enum images_reason why)
{
    pthread_mutex_lock(&k->lock);
    k->why = k->why == IMAGES_SHOWN ? why : k->why;
    pthread_mutex_unlock(&k->lock);
}

/* Fetch the next image, however often the line breaks.  False: there is none, or it ended. */
static bool
fetch_next(struct lane *l)
{
    struct keeping *k = l->k;
    enum images_reason why = IMAGES_SHOWN;
    bool taken = false, lost = false;
    for (int tries = 0; tries < TRIES; tries++) {
        pthread_mutex_lock(&k->lock);
        bool ended = k->why != IMAGES_SHOWN;
        why = ended ? k->why : hold_film(l, lost);
        taken = taken || (why == IMAGES_SHOWN && take_next(l));
        pthread_mutex_unlock(&k->lock);
        if (ended || (why == IMAGES_SHOWN && !taken)) {
            return false;
        }
        why = why == IMAGES_SHOWN ? fetch_one(l) : why;
        if (why == IMAGES_SHOWN || !may_pass(why)) {
            break;
        }
        lost = why != IMAGES_BUSY; /* the door is closed, or its hospital is away */
        sleep(PAUSE_S);
    }
    end_with(k, why);
    return why == IMAGES_SHOWN;
}

static void
end_lane(struct lane *l)
{
    struct keeping *k = l->k;
    json_decref(l->film);
    http_close(l->h);
    pthread_mutex_lock(&k->lock);
    bool last = --k->lanes == 0;
    pthread_mutex_unlock(&k->lock);
    if (last) {
        (void)tell(k, k->why == IMAGES_SHOWN ? "done" : images_reason_name(k->why), NULL);
        pthread_mutex_destroy(&k->lock);
        json_decref(k->film);
        json_decref(k->order);
        free(k);
    }
}

static void *
keep(void *ctx)
{
    struct lane *l = ctx;
    for (bool more = true; more;) {
        more = fetch_next(l);
        if (!more || l->count == DCMTK_FILES_MAX || l->bytes > TOGETHER_BYTES) {
            enum images_reason why = store_all(l);
            end_with(l->k, why);
            more = more && why == IMAGES_SHOWN;
        }
    }
    end_lane(l);
    return NULL;
}

static void
begin_lane(struct keeping *k, struct lane *l)
{
    pthread_t thread;
    l->k = k;
    l->h = http_open();
    if (l->h != NULL && pthread_create(&thread, NULL, keep, l) == 0) {
        (void)pthread_detach(thread);
        return;
    }
    pthread_mutex_lock(&k->lock);
    k->why = IMAGES_BUSY;
    pthread_mutex_unlock(&k->lock);
    end_lane(l);
}

void
images_keep(const struct worker *w, json_t *order)
{
    struct keeping *k = calloc(1, sizeof *k);
    if (k == NULL) {
        return;
    }
    k->w = w;
    k->order = json_incref(order);
    k->lanes = LANES;
    pthread_mutex_init(&k->lock, NULL);
    for (int i = 0; i < LANES; i++) { /* the last one frees all */
        begin_lane(k, &k->lane[i]);
    }
}
