#include "node/exchange/images/cli/download.h"

#include "proto/base.h"

struct receiver {
    struct download *download;
    enum images_reason why;
    bool failed;
};

static void
take_object(void *ctx, struct view json)
{
    const struct receiver *receiver = ctx;
    if (receiver->download->object != NULL) {
        json_decref(*receiver->download->object);
        *receiver->download->object = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    }
}

static void
take_note(void *ctx, struct view json)
{
    struct receiver *receiver = ctx;
    json_auto_t *note = json_loadb((const char *)json.bytes, json.count, 0, NULL);
    const char *reason = json_text(note, "reason");
    if (text_begins(text_view(reason), "images_")) {
        receiver->why = images_reason_find(reason + strlen("images_"));
    }
}

static void
take_part(void *ctx, const char *name, struct view bytes)
{
    struct receiver *receiver = ctx;
    const struct download *download = receiver->download;
    (void)name;
    receiver->failed = receiver->failed || download->write == NULL ||
                       !download->write(download->target, bytes);
}

static void
take_code(void *ctx, int code)
{
    struct receiver *receiver = ctx;
    receiver->failed = receiver->failed || code != 0;
}

enum images_reason
download_call(struct download *download, const char *control, const struct call *call)
{
    struct receiver receiver = {.download = download, .why = IMAGES_UNREACHABLE};
    struct call_sink sink = {&receiver, take_object, take_note, take_part, take_code};
    download->answered = call->args != NULL && control_call(control, call, &sink) == STATUS_OK;
    return download->answered && !receiver.failed ? IMAGES_SHOWN : receiver.why;
}
