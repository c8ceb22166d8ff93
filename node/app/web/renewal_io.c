#include "node/app/web/renewal.h"

#include "proto/base.h"
#include "proto/day.h"
#include <sodium.h>
#include <time.h>

#include "crypto/keys.h"
#include "crypto/self_signed.h"
#include "node/core/home/file_io.h"
#include "node/core/net/gnutls_io.h"

enum { PEM_BYTES_MAX = 256 * 1024, RENEW_S = 30 * DAY_S };

/* A list of TLS credentials, newest first.  Earlier ones are kept, at a few kilobytes each,
 * because open connections may still use them. */
struct credentials {
    gnutls_certificate_credentials_t tls;
    struct credentials *earlier;
};

struct renewal {
    struct credentials *_Atomic newest;
    struct file_seen certificate, key;
    time_t loaded_s; /* the time of the last load, or 0 if it failed */
};

static bool
add_credentials(struct renewal *renewal, char *certificate, char *key)
{
    const gnutls_datum_t chain = {(uint8_t *)certificate, (unsigned)strlen(certificate)},
                         secret = {(uint8_t *)key, (unsigned)strlen(key)};
    struct credentials *credentials = xcalloc(1, sizeof *credentials);
    if (gnutls_certificate_allocate_credentials(&credentials->tls) == 0) {
        if (gnutls_certificate_set_x509_key_mem(credentials->tls, &chain, &secret,
                                                GNUTLS_X509_FMT_PEM) >= 0) {
            credentials->earlier = renewal->newest;
            renewal->newest = credentials;
            return true;
        }
        gnutls_certificate_free_credentials(credentials->tls);
    }
    free(credentials);
    return false;
}

static bool
load(struct renewal *renewal, char *certificate, char *key)
{
    if (certificate_kind(text_view(certificate)) != CERTIFICATE_ROOT) {
        return add_credentials(renewal, certificate, key);
    }
    struct certificate_pair issued;
    const bool good =
        certificate_issue(text_view(certificate), text_view(key), time(NULL), &issued) &&
        add_credentials(renewal, issued.text, issued.key);
    sodium_memzero(&issued, sizeof issued);
    return good;
}

enum status
renewal_update(struct renewal **renewal, const char *certificate, const char *key,
               char error[LIVE_ERROR_CHARS])
{
    if (*renewal == NULL && library_load(LIBRARY_GNUTLS)) {
        *renewal = xcalloc(1, sizeof **renewal);
    }

    struct renewal *current = *renewal;
    if (current == NULL) {
        snprintf(error, LIVE_ERROR_CHARS, _("%s cannot be loaded"), "GnuTLS");
        return STATUS_UNAVAILABLE;
    }

    const time_t now_s = time(NULL);
    const bool is_due = now_s < current->loaded_s || now_s - current->loaded_s >= RENEW_S;
    const bool has_new_key = file_changed(key, &current->key);
    if (!file_changed(certificate, &current->certificate) && !has_new_key && !is_due) {
        return STATUS_OK;
    }

    uint8_t *chain = NULL, *secret = NULL;
    size_t count = 0;
    enum status st = file_read(certificate, PEM_BYTES_MAX, &chain, &count, error);
    THEN(st, file_read_secret(key, PEM_BYTES_MAX, &secret, &count, error));
    if (st == STATUS_OK && !load(current, (char *)chain, (char *)secret)) {
        snprintf(error, LIVE_ERROR_CHARS, _("%s and %s are no certificate and its key in PEM"),
                 certificate, key);
        st = STATUS_MALFORMED;
    }

    current->loaded_s = st == STATUS_OK ? now_s : 0;
    free_secret(secret, count);
    free(chain);
    return st;
}

void
renewal_apply(const struct renewal *renewal, void *session)
{
    (void)gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, renewal->newest->tls);
}

void
renewal_close(struct renewal *renewal)
{
    while (renewal != NULL && renewal->newest != NULL) {
        struct credentials *credentials = renewal->newest;
        renewal->newest = credentials->earlier;
        gnutls_certificate_free_credentials(credentials->tls);
        free(credentials);
    }
    free(renewal);
}
