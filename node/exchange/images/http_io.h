/* images/http_io.h: HTTP requests to this hospital's PACS, with limits on time and size.
 * Redirects are followed only to the same address and port. */
#ifndef NODE_IMAGES_HTTP_IO_H
#define NODE_IMAGES_HTTP_IO_H

#include "proto/base.h"

#include "node/exchange/images/images.h"

struct http; /* a reusable connection, for one thread at a time */

/* Name the files for reaching the PACS, before the process's first request.  `certificate`
 * holds the certificate to trust, and `login` NAME:PASSWORD or a bearer token; "" means no
 * file.  The login is read for each request, so a new password takes effect at once. */
void http_access(const char *certificate, const char *login);

enum {
    URL_CHARS = 1200,
    HTTP_CONNECT_S = 5,
    HTTP_ANSWER_S = 20,
    HTTP_WHOLE_S = 600,
    HTTP_REDIRECTS_MAX = 3
};

/* Return the last request's error text for the operator, in English: for example libcurl's
 * message, or "HTTP 404, text/html". */
const char *http_trouble(const struct http *http);

/* Replace the error text that http_trouble returns. */
void http_blame(struct http *http, const char *trouble);

/* The size limit of one instance, enough for a whole-slide image or a long cine loop. */
#define HTTP_ORIGINAL_BYTES_MAX ((size_t)16 << 30)

struct http *http_open(void); /* Returns NULL if libcurl cannot be used. */
void http_close(struct http *http);

/* GET `url`, requesting and requiring the media type `type`.  On success (IMAGES_SHOWN), *body
 * has *count bytes, at most `most`, followed by a zero byte; the caller frees it.  Status 204
 * gives an empty body.
 *
 * On failure *body is NULL, and the result is IMAGES_SILENT, IMAGES_DENIED (401, 403),
 * IMAGES_NO_STUDY (404, 410), IMAGES_BUSY (429, 503) or IMAGES_BROKEN. */
enum images_reason http_get(struct http *http, const char *url, const char *type, size_t most,
                            uint8_t **body, size_t *count);

/* Download an original instance (WADO-RS) of at most `most` bytes into the file `fd`, without
 * its MIME framing.  Returns the same statuses as http_get. */
enum images_reason http_save(struct http *http, const char *url, size_t most, int fd);

/* Send the instance in the file `fd` (STOW-RS).  Only a query proves that it was stored. */
enum images_reason http_store(struct http *http, const char *url, int fd);

#endif
