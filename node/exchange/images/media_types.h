/* Compares the header Accept of a DICOMweb request with what can be sent.  Pure.
 * Source: RFC 9110, 12.5.1; DICOM PS3.18, 8.7. */
#ifndef NODE_IMAGES_MEDIA_TYPES_H
#define NODE_IMAGES_MEDIA_TYPES_H

#include "proto/base.h"

#define SYNTAX_UNCOMPRESSED "1.2.840.10008.1.2.1" /* Explicit VR Little Endian */

struct media {
    const char *type;   /* the media type; for a multipart body, that of its parts */
    const char *syntax; /* The transfer syntax; "*" if it is unknown or does not apply. */
    bool multipart;
};

/* Return whether the Accept header allows `media`.  An empty header accepts everything.  A
 * range without a transfer syntax accepts every syntax of its type, except that
 * application/octet-stream then means uncompressed pixels. */
bool media_is_accepted(const char *accept, struct media media);

#endif
