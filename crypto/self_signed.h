/* self_signed.h: the root certificate of a node's pages, and the certificates under it.  Unlike
 * the rest of this module, making one is not deterministic: OpenSSL draws the key. */
#ifndef CRYPTO_SELF_SIGNED_H
#define CRYPTO_SELF_SIGNED_H

#include "proto/status.h"
#include "proto/view.h"

enum { CERTIFICATE_PEM_CHARS = 16384, CERTIFICATE_FINGERPRINT_CHARS = 96 };

/* A private key and its certificate (`text`), both in PEM.  Wipe the struct after use. */
struct certificate_pair {
    char key[CERTIFICATE_PEM_CHARS], text[CERTIFICATE_PEM_CHARS];
};

enum certificate_kind {
    CERTIFICATE_FOREIGN,
    /* self-signed by an earlier release, and not a root */
    CERTIFICATE_PLAIN,
    CERTIFICATE_ROOT
};

/* Make a root for 20 years that is constrained to `host`: an IP address, or a name and its
 * subdomains. */
MUST_USE bool certificate_make_root(const char *host, int64_t now_s,
                                    struct certificate_pair *out);
/* Issue a server certificate under a root from certificate_make_root, for that root's host. */
MUST_USE bool certificate_issue(struct view root, struct view root_key, int64_t now_s,
                                struct certificate_pair *out);

/* These three functions examine the first certificate of a PEM file. */
enum certificate_kind certificate_kind(struct view pem);
bool certificate_names(struct view pem, const char *host);
bool certificate_has_key(struct view pem, struct view key);
/* Write the first certificate's hash as hexadecimal pairs with colons.  `algorithm` is a name
 * such as "SHA256". */
MUST_USE bool certificate_fingerprint(struct view pem, const char *algorithm,
                                      char out[CERTIFICATE_FINGERPRINT_CHARS]);
/* Copy only the first certificate of a PEM file, which may also hold a private key. */
MUST_USE bool certificate_export(struct view pem, char out[CERTIFICATE_PEM_CHARS]);

#endif
