/* images/dimse_io.h: talks to a PACS by DIMSE, through the network programs of dcmtk.  After a
 * failure, http_trouble returns the error text.  Source: DICOM PS3.4, annexes A (C-ECHO), B
 * (C-STORE) and C (C-FIND, C-MOVE, C-GET; Study Root). */
#ifndef NODE_IMAGES_DIMSE_IO_H
#define NODE_IMAGES_DIMSE_IO_H

#include "proto/base.h"

#include "node/exchange/images/dcmtk_io.h"
#include "node/exchange/images/http_io.h"

enum { AE_CHARS_MAX = 16, HOST_CHARS_MAX = 253 };

struct dimse_peer {
    char host[HOST_CHARS_MAX + 1], called[AE_CHARS_MAX + 1], calling[AE_CHARS_MAX + 1];
    unsigned port;
    unsigned own_port; /* the local port to which C-MOVE delivers, or 0 to use C-GET */
};

/* Read dicom://[OWN_AE[:OWN_PORT]@]HOST:PORT/PACS_AE.  The own AE title defaults to HUREN. */
bool dimse_parse(const char *url, struct dimse_peer *out);

enum images_reason dimse_echo(const struct dimse_peer *peer, struct http *http);

/* Run a C-FIND query.  `keys` holds the -k options for findscu, and is freed.  The query is
 * cancelled after `most` matches, unless `most` is 0. */
enum images_reason dimse_find(const struct dimse_peer *peer, struct http *http,
                              struct dcmtk_command *keys, size_t most, json_t **found);

/* Retrieve a series, or one instance of it if `instance` is not NULL.  The members of `wanted`
 * are SOP Instance UIDs, each with the value null.  Each wanted file that arrives is appended
 * to `cache`, and its value becomes its data set, with "offset" and "bytes". */
enum images_reason dimse_retrieve(const struct dimse_peer *peer, struct http *http,
                                  const char *study, const char *series, const char *instance,
                                  json_t *wanted, int cache);

/* Send files to the PACS by C-STORE; concurrent calls take turns.  Only a later query proves
 * that the files were stored. */
enum images_reason dimse_store(const struct dimse_peer *peer, struct http *http,
                               const int files[], size_t count);

/* Append `bytes` bytes of a file, from `offset` on, to another. */
bool dimse_copy(int from, uint64_t offset, uint64_t bytes, int to);

#endif
