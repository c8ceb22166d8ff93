#include "crypto/certificate.h"

#include <limits.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include "proto/civil.h"

enum status
certificate_end(struct view pem, int64_t *at_s)
{
    struct tm calendar;
    BIO *in = pem.count > INT_MAX ? NULL : BIO_new_mem_buf(pem.bytes, (int)pem.count);
    X509 *first = in == NULL ? NULL : PEM_read_bio_X509(in, NULL, NULL, NULL);
    const bool good =
        first != NULL && ASN1_TIME_to_tm(X509_get0_notAfter(first), &calendar) == 1;
    if (good) {
        *at_s = (int64_t)civil_days(calendar.tm_year + 1900, calendar.tm_mon + 1,
                                    calendar.tm_mday) *
                    86400 +
                calendar.tm_hour * 3600 + calendar.tm_min * 60 + calendar.tm_sec;
    }

    X509_free(first);
    BIO_free(in);
    ERR_clear_error();
    return good ? STATUS_OK : STATUS_MALFORMED;
}
