#include "node/operations/verify/cli/verify.h"

#include <inttypes.h>
#include <stdlib.h>
#include <time.h>

#include "crypto/tlog/origin.h"
#include "node/core/home/file_io.h"
#include "proto/text.h"
#include "proto/words.h"

static int
find_keys(struct cli *cli, const char *path, const char *log, const struct demands *more,
          struct audit_keys *out)
{
    struct origin o;
    struct trust t = {0};
    int code = origin_parse(text_view(log), &o) == STATUS_OK
                   ? trust_find(cli, path, o.network, false, more, &t)
                   : CLI_YES;
    code = code == CLI_YES ? trust_keys(cli, path, t.node, log, more, out) : code;
    charter_free(t.node);
    return code;
}

static void
print(struct cli *cli, const char *path, const struct logfile *l, size_t cosigned, json_t *what)
{
    if (cli->json) {
        json_t *o = json_pack("{s:b,s:s,s:I,s:I}", "verified", 1, "log", l->origin, "size",
                              (json_int_t)l->size, "cosigned_by", (json_int_t)cosigned);
        if (l->proof) {
            json_object_set_new(o, "index", json_integer((json_int_t)l->index));
            json_object_set(o, "entry", what);
        }
        cli_answer_new(cli, o);
        return;
    }
    if (!l->proof) {
        cli_print(cli, "%s: verified: %s signed that its log %s had %" PRIu64 " entries\n",
                  path, _("its hospital"), l->origin, l->size);
    } else {
        cli_print(cli,
                  "%s: verified: entry %" PRIu64 " of the log %s, which had %" PRIu64
                  " entries\n",
                  path, l->index, l->origin, l->size);
    }
    cli_print(cli, "  seen by %zu witnesses\n", cosigned);
    if (json_text(what, "verdict")[0] != '\0') {
        cli_print(cli, "  a decision of %s on %s: %s\n", json_text(what, "at"),
                  json_text(what, "item"), json_text(what, "verdict"));
    } else if (json_flag(what, "repeated")) {
        cli_print(cli, "  an outcome of %s: repeated; reasons given: %lld\n",
                  json_text(what, "at"), json_number(what, "reasons"));
    } else if (json_says(what, "kind", "outcome")) {
        cli_print(cli, "  an outcome of %s: recognized\n", json_text(what, "at"));
    }
}

int
verify_log(struct cli *cli, const char *path, const struct logfile *file,
           const struct demands *more)
{
    char error[FILE_ERROR_CHARS];
    struct audit_keys keys;
    struct view given = {NULL, 0};
    uint8_t *bytes = NULL;
    json_t *what = NULL;
    size_t cosigned = 0;
    const int code = find_keys(cli, path, file->origin, more, &keys);
    if (code != CLI_YES) {
        return code;
    }
    if (more->entry != NULL &&
        file_read(more->entry, ENTRY_BYTES_MAX, &bytes, &given.count, error) != STATUS_OK) {
        return cli_error(cli, CLI_TROUBLE, "%s", error);
    }
    given.bytes = bytes;
    enum status st = logfile_check(file, &keys, given, (int64_t)time(NULL), &cosigned, &what);
    free(bytes);
    if (st == STATUS_OK) {
        print(cli, path, file, cosigned, what);
        json_decref(what);
        return cosigned >= more->witnesses
                   ? CLI_YES
                   : cli_error(cli, CLI_NO,
                               "%s: cosigned by %zu witnesses, %" PRIu64 " are wanted", path,
                               cosigned, more->witnesses);
    }
    if (st == STATUS_UNAVAILABLE) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s: no key of the log %s is known: name one with --vkey, or a data "
                         "directory whose "
                         "charter has it with --home",
                         path, file->origin);
    }
    if (st == STATUS_NOT_FOUND) {
        return cli_error(cli, CLI_TROUBLE,
                         "%s proves an entry that it does not hold: name its file with --entry",
                         path);
    }
    return verify_refuse(cli, path,
                         st == STATUS_REFUSED
                             ? _("its key is revoked, and too few witnesses saw it before that")
                             : status_text(st));
}
