/* authority/signature.h: finds the signatures of a table, such as 制表人：王芳.  Pure.
 *
 * A name begins with a known surname and ends where the signature visibly ends, so it never
 * swallows the beginning of a note.  A rare name only costs a question. */
#ifndef NODE_AUTHORITY_SIGNATURE_H
#define NODE_AUTHORITY_SIGNATURE_H

#include "proto/base.h"

/* Return the length of the signer's label, its colon and any names that begin `text`, or 0. */
size_t signature_length(struct view text);

/* Return the length of the Chinese characters that begin `text`. */
size_t han_length(struct view text);

enum { HAN_BYTES = 3 };

#endif
