#include "node/results/import/cli/published.h"

#include "node/core/home/config.h"
#include "node/results/import/cli/importer_state.h"
#include "proto/pbcheck.h"

/* A clinic may belong to only some of its host's networks. */
static bool
is_in_network(const json_t *members, const char *clinic, const char *network)
{
    JSON_EACH (row, members) {
        const char *its =
            json_string_value(json_array_get(json_object_get(row, "networks"), 0));
        if (json_says(row, "institution", clinic) && its != NULL && strcmp(its, network) == 0) {
            return true;
        }
    }
    return false;
}

bool
published_each_network(struct importer *im, published_network_fn *each, void *user)
{
    char error[CONFIG_ERROR_CHARS] = "";
    struct config *config = NULL;
    struct view blobs[RETRY_AT_ONCE];
    enum status st = importer_flush(im) ? STATUS_OK : STATUS_UNAVAILABLE;
    json_auto_t *members = NULL, *args = json_object();
    if (im->cli->member[0] != '\0' &&
        importer_call(im, "own-members", args, NULL, 0) == CLI_YES) {
        members = json_incref(json_object_get(json_array_get(im->answers, 0), "members"));
    }

    const bool is_clinic = members != NULL && !json_says(json_array_get(members, 0),
                                                         "institution", im->cli->member);
    const char *named = im->all_networks ? NULL : im->network;
    im->blobs = blobs;
    im->alone = true;
    THEN(st, config_load(im->cli->home, &config, error, sizeof error));
    for (size_t i = 0; config != NULL && i < config->network_count; i++) {
        const char *network = config->networks[i].name;
        if (!is_clinic || is_in_network(members, im->cli->member, network)) {
            im->network = network;
            const enum status of_network = each(user, network);
            THEN(st, of_network);
        }
    }

    im->network = named;
    im->alone = false;
    config_free(config);
    importer_forget_blobs(im);
    im->blobs = NULL;
    if (st != STATUS_OK && (st != STATUS_UNAVAILABLE || !im->cli->said)) {
        (void)cli_error(im->cli, CLI_TROUBLE, "%s", error[0] != '\0' ? error : status_text(st));
    }
    return st == STATUS_OK;
}

enum status
published_fetch(struct importer *im, json_t *args, json_t **page)
{
    importer_forget_blobs(im);
    const int code = importer_call(im, "uncoded", args, NULL, 0);
    json_decref(args);
    if (code != CLI_YES) {
        return STATUS_UNAVAILABLE;
    }
    *page = json_incref(json_array_get(im->answers, 0));
    return json_array_size(json_object_get(*page, "reports")) == im->blob_count
               ? STATUS_OK
               : STATUS_NO_MEMORY;
}

enum status
published_fetch_from(struct importer *im, const char *which, json_int_t from, json_t **page)
{
    return published_fetch(im, json_pack("{s:s,s:I}", "which", which, "from", from), page);
}

enum status
published_read(const struct import_options *options, const json_t *facts, struct view packed,
               struct published *was, const struct import_handler *handler,
               struct import_counts *counts)
{
    struct pb_box box;
    enum status st = pb_open(&box, &hr__report__descriptor, packed, REPORT_BYTES_MAX);
    was->report = box.message;
    was->reading = json_object_get(facts, "reading");
    was->is_unexplained = json_flag(facts, "uncoded");
    THEN(st, import_again(options, was, handler, counts));
    was->report = NULL;
    pb_close(&box);
    return st;
}
