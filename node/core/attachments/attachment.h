/* attachment.h: recognizes the files that a report may keep, and names them.  Pure. */
#ifndef NODE_ATTACHMENTS_ATTACHMENT_H
#define NODE_ATTACHMENTS_ATTACHMENT_H

#include "proto/base.h"
#include "proto/report.h"

enum {
    /* A file of this size still fits into one message in Base64. */
    ATTACHMENT_BYTES_MAX = 10 * 1024 * 1024,
    ATTACHMENTS_MAX = 32, /* the most attachments of one report */
    ATTACHMENT_HASH_CHARS = 2 * HASH_BYTES + 1
};

/* The HL7 segment in which the document readers hand an attached file to the importer. */
#define ATTACHMENT_SEGMENT "ZHA"

struct attachment_type {
    const char *media_type, *extension, *label;
};

/* Recognize a file by its content, whatever its sender says.  NULL: it is of no allowed type.
 */
const struct attachment_type *attachment_type_of(struct view content);
const struct attachment_type *attachment_type_named(const char *media_type);

/* Whether the text begins like a PDF, JPEG or PNG file that is encoded in Base64, in
 * hexadecimal or as a data URL. */
bool attachment_is_encoded(struct view text);
/* Decode a file in Base64, in hexadecimal or in a data URL into `out`, which has room for
 * text.count bytes.  Returns an empty view if the encoding is invalid. */
struct view attachment_decode(struct view text, uint8_t *out);

void attachment_hash(struct view content, char out[ATTACHMENT_HASH_CHARS]);
/* Whether `content` is of an allowed file type and has the hexadecimal hash `sha256`. */
bool attachment_matches(struct view content, const char *sha256);
/* Whether an attachment's description has a well-formed hash, an allowed size and a known media
 * type, so that it is safe in a page and in a file name. */
bool attachment_is_valid(const Hr__Attachment *attachment);
bool attachment_is_listed(const Hr__Report *report, const char *sha256);
/* The name under which a file is stored.  It does not reveal the hash. */
void attachment_name(const char *network, const char *sha256, char out[ATTACHMENT_HASH_CHARS]);

/* Whether `line` is a notice that an attachment "was not carried over".  Reports have this
 * notice even if the file was carried over, because it is true for readers with an earlier
 * release. */
bool attachment_is_notice(struct view line);
/* Count the attachment notices (attachment_is_notice) in a report's note and values. */
size_t attachment_notices(const Hr__Report *report);
/* Copy `note` to `out` without its attachment notices.  `out` must have room for the whole
 * note. */
char *attachment_strip_notices(const char *note, char *out);

#endif
