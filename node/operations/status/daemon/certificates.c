/* status/daemon/certificates.c: reports when the HTTP and MLLP certificates expire, and warns
 * of unusable ones. */
#include "proto/base.h"
#include "proto/day.h"

#include "crypto/certificate.h"
#include "node/core/engine/clock.h"
#include "node/core/engine/parts.h"
#include "node/core/engine/warnings.h"
#include "node/core/home/pages_root_io.h"

enum { PEM_BYTES_MAX = 256 * 1024, URGENT_S = 7 * DAY_S, NOTICE_S = 30 * DAY_S };

/* Return the expiry time of the certificate file `name` in Unix seconds, and write it to `out`
 * as text.  An unreadable file gives 0 and "". */
static int64_t
read_end(const char *base, const char *name, char out[CHARTER_TIME_CHARS])
{
    char path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS];
    uint8_t *pem = NULL;
    size_t count;
    int64_t at_s = 0;
    out[0] = '\0';
    if (file_beside(base, name, path) &&
        file_read(path, PEM_BYTES_MAX, &pem, &count, error) == STATUS_OK &&
        certificate_end((struct view){pem, count}, &at_s) == STATUS_OK) {
        charter_time_text(at_s, out);
    }
    free(pem);
    return at_s;
}

static void
warn_of_expiry(json_t *status, const char *listener, const char *file, int64_t end_s,
               const char *until)
{
    const int64_t left_s = end_s - engine_system_ms() / 1000;
    struct warning warning = {left_s < URGENT_S ? WARNING_NOW : WARNING_SOON, "certificate",
                              .about = listener};
    if (strcmp(file, PAGES_CERTIFICATE) == 0) {
        warning.command = "huren help certificate";
    }
    if (end_s == 0) {
        warning_raise(status, ENDS_IN_SHELL, warning,
                      _("The certificate %s cannot be read: nobody can connect safely."), file);
    } else if (left_s <= 0) {
        warning_raise(status, ENDS_IN_SHELL, warning,
                      _("The certificate %s ended on %.10s, so clients refuse to connect. "
                        "Replace it; no restart is needed."),
                      file, until);
    } else if (left_s < NOTICE_S) {
        warning_raise(status, ENDS_IN_SHELL, warning,
                      _("The certificate %s ends on %.10s: put a new one in its place, which "
                        "is read without a restart."),
                      file, until);
    }
}

/* Warn if the pages' private key is unreadable or does not match their certificate.  A running
 * web server hides this fault, because it keeps its earlier certificate until it stops. */
static void
warn_of_key(const struct engine *engine, json_t *status)
{
    char base[HOME_IO_PATH_CHARS], path[FILE_PATH_CHARS_MAX], error[FILE_ERROR_CHARS] = "";
    char pem[CERTIFICATE_PEM_CHARS];
    const struct config *config = engine->config;
    uint8_t *key;
    size_t count;
    if (config->http_key[0] == '\0' ||
        !pages_root_read(engine->path, config->http_certificate, pem) ||
        home_io_path(engine->path, "config.yaml", base) != STATUS_OK ||
        !file_beside(base, config->http_key, path)) {
        return;
    }

    bool fits = file_read_secret(path, PEM_BYTES_MAX, &key, &count, error) == STATUS_OK;
    if (fits) {
        fits = certificate_has_key(text_view(pem), (struct view){key, count});
        free_secret(key, count);
    }
    if (!fits) {
        warning_raise(status, ENDS_IN_SHELL,
                      (struct warning){WARNING_NOW, "certificate", "http_key",
                                       .command = "huren help certificate"},
                      _("The certificate %s cannot be used with the key %s. %s"),
                      config->http_certificate, config->http_key, error);
    }
}

static void
on_status(const struct engine *engine, json_t *status)
{
    const struct {
        const char *door, *file;
    } all[] = {{"http", engine->config->http_certificate},
               {"mllp", engine->config->mllp_certificate}};
    char base[HOME_IO_PATH_CHARS], until[CHARTER_TIME_CHARS];
    json_t *out = json_array();
    for (size_t i = 0; i < sizeof all / sizeof *all; i++) {
        if (all[i].file[0] != '\0' &&
            home_io_path(engine->path, "config.yaml", base) == STATUS_OK) {
            const int64_t end_s = read_end(base, all[i].file, until);
            warn_of_expiry(status, all[i].door, all[i].file, end_s, until);
            json_array_append_new(out, json_pack("{s:s,s:s,s:s}", "door", all[i].door, "file",
                                                 all[i].file, "until", until));
        }
    }

    json_object_set_new(status, "certificates", out);
    warn_of_key(engine, status);
}

const struct part engine_certificates_part = {.status = on_status};
