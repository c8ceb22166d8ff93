/* review/files_io.h: the files of the review of the mappings.  REVIEW_FOLDER is a cache, and is
 * rebuilt if it is lost.  REVIEW_LIST has one line of JSON followed by the rows of
 * review/list.h.  REVIEW_SUMMARY is read by the daemon. */
#ifndef NODE_IMPORT_REVIEW_FILES_IO_H
#define NODE_IMPORT_REVIEW_FILES_IO_H

#include "proto/base.h"

#define REVIEW_CONFIRMATIONS "confirmations.tsv"
#define REVIEW_FOLDER "codes"
#define REVIEW_LIST "codes/list"
#define REVIEW_SUMMARY "codes/summary"

/* Return a number that changes with the code map, the order dictionary and the confirmations.
 */
json_int_t review_stamp(const char *home);

/* Read the review's summary file.  Return NULL if it is missing or unreadable. */
MUST_USE json_t *review_summary(const char *home);

#endif
