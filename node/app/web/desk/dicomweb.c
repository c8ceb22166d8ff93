#include "node/app/web/desk/dicomweb.h"

#include "proto/base.h"

#include "node/exchange/images/web_request.h"

/* Read the UIDs, offset and limit of a query.  Other filters are ignored, since a handle covers
 * only one patient. */
static void
read_query(struct view query, struct web_request *request)
{
    static const char *const names[][3] = {{"StudyInstanceUID", "0020000D", "studyUID"},
                                           {"SeriesInstanceUID", "0020000E", "seriesUID"},
                                           {"SOPInstanceUID", "00080018", "objectUID"}};
    char value[UID_CHARS_MAX + 1];
    uint32_t number;
    for (size_t level = 0; level <= WEB_INSTANCES; level++) {
        for (size_t k = 0; k < 3 && request->uids[level][0] == '\0'; k++) {
            if (live_form_value(query, names[level][k], 0, value, sizeof value) != NULL) {
                snprintf(request->uids[level], sizeof value, "%s", value);
            }
        }
    }

    if (live_form_value(query, "offset", 0, value, sizeof value) != NULL &&
        text_to_u32(text_view(value), &number)) {
        request->offset = number;
    }
    if (live_form_value(query, "limit", 0, value, sizeof value) != NULL &&
        text_to_u32(text_view(value), &number)) {
        request->limit = number;
    }
}

/* WADO-URI names its media type in the query. */
static void
read_accept(const struct live_request *request, struct web_request *web)
{
    char type_text[256], syntax_text[UID_CHARS_MAX + 1];
    if (web->resource != WEB_FILE) {
        snprintf(web->accept, sizeof web->accept, "%s", request->accept);
        return;
    }
    const char *type =
        live_form_value(request->query, "contentType", 0, type_text, sizeof type_text);
    const char *syntax =
        live_form_value(request->query, "transferSyntax", 0, syntax_text, sizeof syntax_text);
    snprintf(web->accept, sizeof web->accept, "%s; transfer-syntax=%s",
             type == NULL ? "*/*" : type, syntax == NULL ? "*" : syntax);
}

static void
answer(struct turn *turn, const struct web_request *request)
{
    if (request->why == IMAGES_CLOSED || request->why == IMAGES_NO_RESULT) {
        turn_plain(turn, 410,
                   _("These images are no longer open. Open them again from the result."));
    } else if (request->unacceptable) {
        turn_plain(
            turn, 406,
            _("The images cannot be sent in the requested format. Set the viewer to accept "
              "DICOM JSON, and files and frames as they are stored (transfer-syntax=*)."));
    } else if (request->why == IMAGES_NO_STUDY) {
        turn_plain(turn, 404, _("There is no such page."));
    } else if (request->why == IMAGES_UNREACHABLE || request->why == IMAGES_SILENT) {
        turn_plain(turn, 502,
                   _("The hospital that has the images does not answer. Try again later."));
    } else if (request->why != IMAGES_SHOWN) {
        turn_plain(
            turn, request->why == IMAGES_BUSY ? 503 : 502,
            _("The files could not be fetched. Try again; if the preview works, ask IT to "
              "check the memory, the disk space and that dcmtk is installed."));
    } else {
        turn->a->status = request->resource == WEB_VIEWER ? 303 : 200;
        turn->a->file = request->file;
        turn->a->stream = request->stream;
        turn->a->trusted = true;
        snprintf(turn->a->file_type, sizeof turn->a->file_type, "%s", request->type);
        snprintf(turn->a->location, sizeof turn->a->location, "%s", request->location);
        if (request->resource == WEB_ZIP) {
            live_attachment("study.zip", turn->a->disposition);
        }
    }
}

void
dicomweb_answer(struct turn *turn)
{
    char root[LIVE_LOCATION_CHARS];
    struct web_request request;
    if (turn->q->post) {
        turn->a->allow = "GET, HEAD";
        turn_plain(turn, 405, _("These images can only be read."));
        return;
    }
    if (!web_request_read(turn->q->path + strlen(LIVE_DICOMWEB), &request)) {
        turn_plain(turn, 404, _("There is no such page."));
        return;
    }

    read_query(turn->q->query, &request);
    snprintf(root, sizeof root, "%s" LIVE_DICOMWEB "%s", turn->site->options.public_url,
             request.handle);
    request.root = root;
    request.why = IMAGES_BUSY;
    request.may_stream = turn->q->takes_chunks;
    read_accept(turn->q, &request);
    const bool english = words_english();
    struct site_reply reply =
        TURN_SERVICE(turn, SITE_TEXT, images_dicomweb(turn->cli, &request));
    site_reply_free(&reply);
    (void)words_speak(english);
    answer(turn, &request);
}
