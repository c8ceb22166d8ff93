/* Answers DICOMweb requests for one opened study from its original files.  Bodies are written
 * to a temporary file, in pieces (net/stream.h) if the client accepts chunks. */
#include "proto/base.h"
#include <fcntl.h>
#include <sodium.h>
#include <time.h>
#include <unistd.h>
#include <zlib.h>

#include "node/core/commands/caller.h"
#include "node/core/home/config.h"
#include "node/core/home/file_io.h"
#include "node/core/net/stream.h"
#include "node/core/table/zip_stream.h"
#include "node/exchange/images/cli/originals.h"
#include "node/exchange/images/dimse_io.h"
#include "node/exchange/images/frames_io.h"
#include "node/exchange/images/headers_io.h"
#include "node/exchange/images/media_types.h"
#include "node/exchange/images/render_io.h"
#include "node/exchange/images/services.h"
#include "node/exchange/images/web_request.h"
#include "proto/list.h"

/* A piece of a streamed body ends once it has this many bytes or has taken this many
 * seconds. */
enum { PIECE_BYTES = 1 << 20, PIECE_S = 3 };

/* An instance that the request names. */
struct chosen {
    size_t place; /* the instance's index across all series, from 1 */
    const char *study, *uid;
    /* In a search for studies or series, the number of instances that this entry represents. */
    size_t files;
};

struct serving {
    /* This member must come first, because the callbacks cast its address to `struct serving
     * *`. */
    struct live_stream stream;
    /* A copy of the request.  Its pointers are valid only while the first piece is written. */
    struct web_request request;
    struct originals originals;
    char network[NETWORK_CHARS_MAX + 1];
    json_t *manifest;
    struct chosen *at;
    size_t count, room;
    size_t next, end; /* The instances at[next] to at[end - 1] are still to be written. */
    size_t parts;     /* the number of data sets or MIME parts written so far */
    struct zip_stream zip;
    FILE *body;
    int out;
    char boundary[33];
};

static bool
matches(const char *wanted, const char *uid)
{
    return uid != NULL && (wanted[0] == '\0' || strcmp(wanted, uid) == 0);
}

static void
choose(struct serving *serving, const json_t *manifest)
{
    const struct web_request *request = &serving->request;
    const bool by_study = request->resource == WEB_STUDIES || request->resource == WEB_VIEWER;
    size_t place = 0;
    JSON_EACH (series, manifest) {
        const char *study = json_text(series, "study");
        size_t group = by_study ? 0 : serving->count;
        while (group < serving->count && strcmp(serving->at[group].study, study) != 0) {
            group++;
        }
        JSON_EACH (instance, json_object_get(series, "instances")) {
            const char *uid = json_string_value(instance);
            place++;
            if (!dicom_uid_is_good(study) || !matches(request->uids[WEB_STUDIES], study) ||
                !matches(request->uids[WEB_SERIES], json_text(series, "uid")) ||
                !matches(request->uids[WEB_INSTANCES], uid)) {
                continue;
            }
            if (group < serving->count && (by_study || request->resource == WEB_SERIES)) {
                serving->at[group].files++;
            } else {
                list_grow(&serving->at, &serving->room, serving->count + 1,
                          sizeof *serving->at);
                serving->at[serving->count++] = (struct chosen){place, study, uid, 1};
            }
        }
    }
}

static enum images_reason
written(bool good)
{
    return good ? IMAGES_SHOWN : IMAGES_BUSY;
}

/* Fetch an instance into a new temporary file.  It is requested by its index, which shifts if
 * the study changes in the PACS, so check that the file's first bytes contain the expected
 * UID. */
static enum images_reason
fetch(const struct serving *serving, const struct chosen *one, FILE **out)
{
    uint8_t head[8192];
    if ((*out = scratch_file()) == NULL) {
        return IMAGES_BUSY;
    }
    enum images_reason why = originals_fetch(&serving->originals, one->place, fileno(*out));
    const ssize_t count = pread(fileno(*out), head, sizeof head, 0);
    if (why == IMAGES_SHOWN &&
        (count <= 0 || !text_has((struct view){head, (size_t)count}, one->uid))) {
        why = IMAGES_BROKEN;
    }
    if (why != IMAGES_SHOWN) {
        (void)fclose(*out);
    }
    return why;
}

static bool
append_file(const struct serving *serving, FILE *file)
{
    return dimse_copy(fileno(file), 0, (uint64_t)lseek(fileno(file), 0, SEEK_END),
                      serving->out);
}

static bool
accepts(const struct serving *serving, const char *type, const char *syntax)
{
    const bool multipart =
        serving->request.resource == WEB_FILES || serving->request.resource == WEB_FRAMES;
    return media_is_accepted(serving->request.accept, (struct media){type, syntax, multipart});
}

static enum images_reason
unacceptable(struct serving *serving)
{
    serving->request.unacceptable = true;
    return IMAGES_BROKEN;
}

/* ---- searches and metadata ---- */

static json_t *
modalities_in_study(const json_t *manifest, const char *study)
{
    json_auto_t *seen = json_object();
    json_t *values = json_array();
    JSON_EACH (series, manifest) {
        const char *modality = json_text(series, "modality");
        if (json_says(series, "study", study) && !json_flag(seen, modality)) {
            json_set_flag(seen, modality, true);
            json_array_append_new(values, json_string(modality));
        }
    }
    return json_pack("{s:s,s:o}", "vr", "CS", "Value", values);
}

static bool
put_data_set(struct serving *serving, const struct chosen *one, json_t *data_set)
{
    const enum web_resource level = serving->request.resource;
    if (level == WEB_STUDIES || level == WEB_SERIES) {
        json_object_set_new(
            data_set,
            dicom_tag(level == WEB_STUDIES ? TAG_STUDY_INSTANCES : TAG_SERIES_INSTANCES),
            json_pack("{s:s,s:[I]}", "vr", "IS", "Value", (json_int_t)one->files));
        json_object_set_new(data_set, "00080061",
                            modalities_in_study(serving->manifest, one->study));
    }
    char *text = json_dumps(data_set, HEADERS_JSON);
    const bool good = text != NULL &&
                      dprintf(serving->out, "%s%s", serving->parts++ == 0 ? "" : ",", text) > 0;
    free(text);
    return good;
}

/* Write the data sets of the next batch of consecutive instances.  A missing file fails the
 * request, because a viewer would not notice the gap. */
static enum images_reason
put_data_sets(struct serving *serving)
{
    const struct chosen *batch = &serving->at[serving->next];
    size_t most = 1;
    while (most < DCMTK_FILES_MAX && serving->next + most < serving->end &&
           batch[most].place == batch->place + most) {
        most++;
    }

    json_auto_t *all = NULL;
    enum images_reason why = originals_headers(&serving->originals, batch->place, most, &all);
    const size_t count = json_array_size(all);
    if (why == IMAGES_SHOWN && (count == 0 || count > most)) {
        return IMAGES_BROKEN;
    }

    for (size_t i = 0; why == IMAGES_SHOWN && i < count; i++, serving->next++) {
        json_t *data_set = json_array_get(all, i);
        const bool sound = strcmp(dicom_text(data_set, TAG_INSTANCE), batch[i].uid) == 0;
        why = sound ? written(put_data_set(serving, &batch[i], data_set)) : IMAGES_BROKEN;
    }
    return why;
}

static enum images_reason
begin_data_sets(struct serving *serving)
{
    struct web_request *request = &serving->request;
    const bool limited =
        request->limit > 0 && request->offset + request->limit < serving->count;
    serving->next = request->offset;
    serving->end = limited ? request->offset + request->limit : serving->count;
    strcpy(request->type, "application/dicom+json");
    if (!accepts(serving, request->type, "*") && !accepts(serving, "application/json", "*")) {
        return unacceptable(serving);
    }
    return written(dprintf(serving->out, "[") > 0);
}

/* ---- files and frames ---- */

static bool
begin_part(struct serving *serving, const char *type, const char *syntax)
{
    snprintf(serving->request.type, sizeof serving->request.type,
             "multipart/related; type=\"%s\"; boundary=%s", type, serving->boundary);
    return dprintf(serving->out, "%s--%s\r\nContent-Type: %s%s%s\r\n\r\n",
                   serving->parts++ == 0 ? "" : "\r\n", serving->boundary, type,
                   syntax[0] == '\0' ? "" : "; transfer-syntax=", syntax) > 0;
}

/* Uncompress a file if the client does not accept it as it is stored. */
static bool
make_acceptable(const struct serving *serving, FILE **file)
{
    if (accepts(serving, "application/dicom", "*")) {
        return true;
    }
    json_auto_t *data_set = dcmtk_read_one(fileno(*file));
    if (accepts(serving, "application/dicom", dicom_text(data_set, TAG_SYNTAX))) {
        return true;
    }
    return accepts(serving, "application/dicom", SYNTAX_UNCOMPRESSED) &&
           render_uncompress(file, data_set);
}

static enum images_reason
put_file(struct serving *serving, const struct chosen *one)
{
    FILE *file;
    enum images_reason why = fetch(serving, one, &file);
    if (why != IMAGES_SHOWN) {
        return why;
    }
    if (make_acceptable(serving, &file)) {
        const bool begun = serving->request.resource == WEB_FILE ||
                           begin_part(serving, "application/dicom", "");
        why = written(begun && append_file(serving, file));
    } else {
        why = unacceptable(serving);
    }
    (void)fclose(file);
    return why;
}

/* Open the file's frames in a form that the client accepts.  Only grey frames are uncompressed
 * for that, because uncompressing may change the colour model, which a client takes from the
 * metadata.  The caller closes `frames` in any case. */
static enum images_reason
open_acceptable_frames(struct serving *serving, FILE **file, struct frames *frames)
{
    if (!frames_open(frames, fileno(*file))) {
        return IMAGES_NO_STUDY;
    }
    if (accepts(serving, frames->type, frames->syntax)) {
        return IMAGES_SHOWN;
    }
    json_auto_t *data_set = dcmtk_read_one(fileno(*file));
    const bool grey = dicom_number(data_set, TAG_SAMPLES) == 1;
    if (!grey || !accepts(serving, "application/octet-stream", SYNTAX_UNCOMPRESSED) ||
        !render_uncompress(file, data_set)) {
        return unacceptable(serving);
    }
    frames_close(frames);
    return frames_open(frames, fileno(*file)) ? IMAGES_SHOWN : IMAGES_BROKEN;
}

static enum images_reason
put_frames(struct serving *serving)
{
    struct frames frames;
    FILE *file;
    enum images_reason why = fetch(serving, serving->at, &file);
    if (why != IMAGES_SHOWN) {
        return why;
    }

    why = open_acceptable_frames(serving, &file, &frames);
    for (const char *list = serving->request.frames; why == IMAGES_SHOWN && *list != '\0';
         list += *list == ',') {
        const bool found = begin_part(serving, frames.type, frames.syntax) &&
                           frames_write(&frames, strtoull(list, NULL, 10), serving->out);
        why = found ? IMAGES_SHOWN : IMAGES_NO_STUDY;
        list += strcspn(list, ",");
    }

    frames_close(&frames);
    (void)fclose(file);
    return why;
}

/* ---- ZIP ---- */

static struct zip_time
local_time(void)
{
    const time_t now = time(NULL);
    struct tm calendar = {0};
    (void)localtime_r(&now, &calendar);
    return (struct zip_time){calendar.tm_year + 1900, calendar.tm_mon + 1, calendar.tm_mday,
                             calendar.tm_hour, calendar.tm_min};
}

static bool
put_zipped(struct serving *serving, const char *name, FILE *file)
{
    uint8_t block[65536];
    uLong crc = 0;
    off_t bytes = 0;
    ssize_t count;
    while ((count = pread(fileno(file), block, sizeof block, bytes)) > 0) {
        crc = crc32(crc, block, (uInt)count);
        bytes += count;
    }
    const struct view header =
        zip_stream_add(&serving->zip, name, (uint64_t)bytes, (uint32_t)crc, block);
    return count == 0 && file_put(serving->out, header) && append_file(serving, file);
}

/* Add the next instance to the ZIP file.  If the instance is missing or broken, add a text file
 * with its UID instead. */
static enum images_reason
put_zip_entry(struct serving *serving)
{
    char name[ZIP_NAME_CHARS];
    FILE *file;
    const struct chosen *one = &serving->at[serving->next++];
    enum images_reason why = fetch(serving, one, &file);
    const bool missing = why == IMAGES_BROKEN || why == IMAGES_NO_STUDY;
    if (missing) {
        file = scratch_file();
        why = written(file != NULL);
    }
    if (why != IMAGES_SHOWN) {
        return why;
    }

    snprintf(name, sizeof name, missing ? "缺少文件 MISSING %08zu.txt" : "DICOM/%08zu.dcm",
             serving->next);
    const bool filled = !missing || dprintf(fileno(file), "%s\n", one->uid) > 0;
    why = written(filled && put_zipped(serving, name, file));
    (void)fclose(file);
    return why;
}

/* ---- the hospital's viewer ---- */

/* Expand {dicomweb} and {study} in `url`, the setting pacs_viewer, into
 * serving->request.location. */
static enum images_reason
locate_viewer(struct serving *serving, const char *url)
{
    FILE *out = url[0] == '\0' ? NULL
                               : fmemopen(serving->request.location,
                                          sizeof serving->request.location, "w");
    if (out == NULL) {
        return IMAGES_NO_STUDY;
    }

    while (*url != '\0') {
        if (text_begins(text_view(url), "{dicomweb}")) {
            fputs(serving->request.root, out);
            url += strlen("{dicomweb}");
        } else if (text_begins(text_view(url), "{study}")) {
            for (size_t i = 0; i < serving->count; i++) {
                fprintf(out, "%s%s", i == 0 ? "" : ";", serving->at[i].study);
            }
            url += strlen("{study}");
        } else {
            fputc(*url++, out);
        }
    }
    return fclose(out) == 0 ? IMAGES_SHOWN : IMAGES_BROKEN;
}

/* Write the JSON file from which OHIF's data source `dicomwebproxy` reads a server's address.
 * It selects WADO-URI, which transfers a multi-frame file once, whereas each request for a
 * single frame would fetch the whole file from the issuer. */
static enum images_reason
put_ohif_source(struct serving *serving)
{
    const char *root = serving->request.root;
    json_auto_t *source = json_pack(
        "{s:{s:[{s:s,s:s,s:s,s:s+,s:s,s:s,s:b}]}}", "servers", "dicomWeb", "name", "Huren",
        "qidoRoot", root, "wadoRoot", root, "wadoUriRoot", root, "/wado", "imageRendering",
        "wadouri", "thumbnailRendering", "wadouri", "enableStudyLazyLoad", true);
    strcpy(serving->request.type, "application/json");
    return written(json_dumpfd(source, serving->out, JSON_COMPACT) == 0);
}

/* ---- the service ---- */

/* Select the requested instances and begin the response.  Short bodies are written here; for
 * long ones, put_piece continues with the instances up to serving->end. */
static enum images_reason
begin_body(struct serving *serving, const char *viewer)
{
    const enum images_reason why = originals_manifest(
        &serving->originals, serving->request.resource >= WEB_VIEWER, &serving->manifest);
    if (why != IMAGES_SHOWN) {
        return why;
    }

    serving->originals.sends_headers =
        json_flag(json_array_get(serving->manifest, 0), "headers");
    choose(serving, serving->manifest);
    if (serving->count == 0 && serving->request.resource > WEB_INSTANCES) {
        return IMAGES_NO_STUDY;
    }

    switch (serving->request.resource) {
    case WEB_FILES:
        serving->end = serving->count;
        return IMAGES_SHOWN;
    case WEB_FRAMES:
        return put_frames(serving);
    case WEB_FILE:
        strcpy(serving->request.type, "application/dicom");
        return serving->count == 1 ? put_file(serving, serving->at) : IMAGES_NO_STUDY;
    case WEB_ZIP:
        strcpy(serving->request.type, "application/zip");
        serving->zip.modified = local_time();
        serving->end = serving->count;
        return IMAGES_SHOWN;
    case WEB_VIEWER:
        return locate_viewer(serving, viewer);
    case WEB_OHIF:
        return put_ohif_source(serving);
    case WEB_STUDIES:
    case WEB_SERIES:
    case WEB_INSTANCES:
    case WEB_METADATA:
        break;
    }
    return begin_data_sets(serving);
}

static enum images_reason
continue_body(struct serving *serving)
{
    if (serving->request.resource == WEB_ZIP) {
        return put_zip_entry(serving);
    }
    return serving->request.resource == WEB_FILES
               ? put_file(serving, &serving->at[serving->next++])
               : put_data_sets(serving);
}

static bool
end_body(struct serving *serving)
{
    if (serving->request.resource == WEB_ZIP) {
        return file_put(serving->out, zip_stream_end(&serving->zip));
    }
    if (serving->request.resource <= WEB_METADATA) {
        return dprintf(serving->out, "]") > 0;
    }
    return serving->parts == 0 ||
           dprintf(serving->out, "\r\n--%s--\r\n", serving->boundary) > 0;
}

static enum images_reason
put_piece(struct serving *serving)
{
    const time_t until_s = time(NULL) + PIECE_S;
    while (serving->next < serving->end) {
        const enum images_reason why = continue_body(serving);
        const bool full =
            lseek(serving->out, 0, SEEK_CUR) >= PIECE_BYTES || time(NULL) >= until_s;
        if (why != IMAGES_SHOWN ||
            (serving->request.may_stream && full && serving->next < serving->end)) {
            return why;
        }
    }
    return written(end_body(serving));
}

static enum live_piece
next_piece(struct live_stream *stream)
{
    struct serving *serving = (struct serving *)stream;
    const bool emptied =
        ftruncate(serving->out, 0) == 0 && lseek(serving->out, 0, SEEK_SET) == 0;
    bool lacked_memory = false;
    dcmtk_note_shortage(&lacked_memory);
    const bool is_written = emptied && put_piece(serving) == IMAGES_SHOWN;
    dcmtk_note_shortage(NULL);
    if (!is_written || lacked_memory) {
        return PIECE_FAILED;
    }
    return serving->next < serving->end ? PIECE_MORE : PIECE_LAST;
}

static void
serving_close(struct live_stream *stream)
{
    struct serving *serving = (struct serving *)stream;
    (void)fclose(serving->body);
    json_decref(serving->manifest);
    free(serving->zip.directory);
    free(serving->at);
    free(serving);
}

static struct serving *
serving_open(const char *home, const struct web_request *request)
{
    uint8_t chance[16];
    struct serving *serving = xcalloc(1, sizeof *serving);
    scratch_use(home);
    if (home_io_path(home, "control", serving->originals.control) != STATUS_OK ||
        (serving->body = scratch_file()) == NULL) {
        free(serving);
        return NULL;
    }

    serving->stream = (struct live_stream){next_piece, serving_close};
    serving->request = *request;
    serving->out = fileno(serving->body);
    if (caller_network() != NULL) {
        snprintf(serving->network, sizeof serving->network, "%s", caller_network());
        serving->originals.network = serving->network;
    }

    memcpy(serving->originals.handle, request->handle, sizeof request->handle);
    randombytes_buf(chance, sizeof chance);
    sodium_bin2hex(serving->boundary, sizeof serving->boundary, chance, sizeof chance);
    return serving;
}

/* Return the final status of the request.  An empty answer or a refusal may come from the
 * cached manifest alone, yet reveals which UIDs the study has.  In those cases, first check
 * that the issuer still permits access. */
static enum images_reason
confirm_answer(struct serving *serving)
{
    const bool is_empty =
        serving->request.why == IMAGES_SHOWN && serving->count <= serving->request.offset;
    if (!is_empty && serving->request.why != IMAGES_NO_STUDY &&
        !serving->request.unacceptable) {
        return serving->request.why;
    }
    json_auto_t *manifest = NULL;
    const enum images_reason why = originals_manifest(&serving->originals, true, &manifest);
    serving->request.unacceptable &= why == IMAGES_SHOWN;
    return why == IMAGES_SHOWN ? serving->request.why : why;
}

int
images_dicomweb(struct cli *cli, struct web_request *request)
{
    char error[CONFIG_ERROR_CHARS];
    struct config *config = NULL;
    const bool ready = request->resource != WEB_VIEWER ||
                       config_read(cli->home, &config, error, sizeof error) == STATUS_OK;
    struct serving *serving = ready ? serving_open(cli->home, request) : NULL;
    if (serving == NULL) {
        config_free(config);
        return CLI_TROUBLE;
    }

    caller_leave_turn();
    bool lacked_memory = false;
    dcmtk_note_shortage(&lacked_memory);
    serving->request.why = begin_body(serving, config == NULL ? "" : config->pacs_viewer);
    if (serving->request.why == IMAGES_SHOWN) {
        serving->request.why = put_piece(serving);
    }

    dcmtk_note_shortage(NULL);
    if (lacked_memory) {
        serving->request.why = IMAGES_BUSY;
        serving->request.unacceptable = false;
    }

    serving->request.why = confirm_answer(serving);
    caller_take_turn();
    config_free(config);
    *request = serving->request;
    if (request->why == IMAGES_SHOWN) {
        request->file = fcntl(serving->out, F_DUPFD_CLOEXEC, STDERR_FILENO + 1);
        request->why = written(request->file >= 0);
    }
    if (request->why == IMAGES_SHOWN && serving->next < serving->end) {
        request->stream = &serving->stream;
    } else {
        serving_close(&serving->stream);
    }
    return CLI_YES;
}
