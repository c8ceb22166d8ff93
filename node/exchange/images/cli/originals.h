/* Fetches the original files of an opened study through the daemon, by its access handle alone.
 * Only manifests are cached, so access is checked for every file. */
#ifndef NODE_IMAGES_CLI_ORIGINALS_H
#define NODE_IMAGES_CLI_ORIGINALS_H

#include "node/core/home/home_io.h"
#include "node/exchange/images/images.h"

struct originals {
    char control[HOME_IO_PATH_CHARS];
    const char *network; /* the network's name, or NULL if the caller names none */
    char handle[33];
    bool sends_headers; /* true if the issuer can send DICOM headers without the whole files */
};

/* Get the study's series and instances, in the format of study_manifest.  With `fresh`, ask the
 * issuer even if the manifest is cached.  The caller releases *out. */
enum images_reason originals_manifest(const struct originals *originals, bool fresh,
                                      json_t **out);

/* Append the instance with this index, counted from 1 across all series, to the file `fd`. */
enum images_reason originals_fetch(const void *originals, size_t instance, int fd);

/* Get DICOM headers in the format of headers_read.  If the issuer cannot send headers alone,
 * fetch the whole files and read them here. */
enum images_reason originals_headers(struct originals *originals, size_t first, size_t most,
                                     json_t **out);

#endif
