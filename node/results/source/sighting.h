/* source/sighting.h: what the node remembers of each report that a source delivered, so that it
 * counts the report once, and notices when a database changes or drops it.  Pure. */
#ifndef NODE_SOURCE_SIGHTING_H
#define NODE_SOURCE_SIGHTING_H

#include "node/results/import/import.h"
#include "node/results/source/state.h"

enum {
    /* A key is the ledger's handle for the report's number and day, then a hash of the
     * patient. */
    SIGHTING_KEY_BYTES = 24,
    /* A place is a sighting's position `last`, followed by its key. */
    SIGHTING_PLACE_BYTES = 8 + SIGHTING_KEY_BYTES,
    /* the size of a stored sighting, not counting its `shape` */
    SIGHTING_BYTES = 61,
    /* the most that one result adds to a shape */
    SIGHTING_RESULT_BYTES = 28,
};

struct sighting {
    /* The members from `clinic` to `detail` are sent to the daemon, but are not part of the
     * stored sighting.  Those that identify the report are hashed into its key. */
    const char *clinic; /* the issuing clinic; NULL or "" for the node's own institution */
    const char *number;
    bool withdraws;
    /* Another time stands in for the collection time, so this report may be a new version of an
     * earlier day's report. */
    bool may_replace;
    uint16_t day;
    uint16_t drugs;           /* the number of results that are drug susceptibilities */
    const char *id_type, *id; /* the patient's identifier; the type is "" for a local number */
    const char *wording;      /* its first unconfirmed wording (wordings.h), or NULL */
    const char *detail;       /* why the report is not published */

    struct counted counted;
    /* The lowest and highest position (database/sql.h) of the report's rows.  For a report from
     * a file or message, `last` is the time when it was counted. */
    int64_t first, last;
    uint32_t group; /* a hash of the key columns of the report's rows */
    /* A hash of the report's content; 0 forces it to be sent again.  For a report from a file
     * or message, it covers only `wording`. */
    uint64_t digest;
    int64_t sent_s, reported_s;
    /* Four-byte hashes that tell which results the report has, and the rank of each
     * (preliminary, final or corrected). */
    struct view shape;
};

/* The daemon's answer to "source-compare" for one sighting (daemon/source_calls.c). */
struct compared {
    uint8_t key[SIGHTING_KEY_BYTES];
    /* the message time to publish with; 0 if the report is unchanged, held back or deferred */
    int64_t sent_s;
    int64_t fate;
    /* 1 if the change was held back, because the report lost rows or a new profile would
     * withdraw it */
    int64_t kept_back;
    /* If `earlier` is not 0, the report is deferred until a comparison shows whether an earlier
     * report has vanished.  `earlier` is the last 8 bytes of that report's key, and
     * `earlier_at` its position. */
    uint64_t earlier;
    int64_t earlier_at;
};
struct recent {
    uint8_t place[SIGHTING_PLACE_BYTES];
    /* The lowest position of the report's rows, and its day since 1970 (that of the
     * examination, if the ledger has it). */
    int64_t first, day;
    uint32_t group, published;
};

/* Describe a report, without positions, digest and shape.  The texts are borrowed. */
struct sighting sighting_of(const struct imported *imported);
/* Describe rows that yielded a problem instead of a report.  The caller makes up their report
 * `number`. */
struct sighting sighting_of_problem(const struct problem *problem, const char *number);

/* Write the hashes of the report's results (sighting.shape) to `out`, and return their size, at
 * most SIGHTING_RESULT_BYTES * (n_items + 1). */
size_t sighting_shape(const Hr__Report *report, uint8_t *out);

/* Count the hashes of the shape, of which a report that has lost rows has fewer. */
size_t sighting_size(const struct sighting *sighting);

/* Return whether a release up to 0.17.0 made `before` of the same rows as `next`.  Its time
 * points and sites may be wrong, and the publisher mends those without a withdrawal. */
bool sighting_is_reread(const struct sighting *before, const struct sighting *next);

/* Return whether publishing `next` would leave a result of `before` current.  The publisher
 * keeps results that a message omits and ignores older versions, whereas a database always
 * delivers the whole report. */
bool sighting_drops_results(const struct sighting *before, const struct sighting *next);

/* Return whether every result of `next` is in `before` with the same rank, and the report time
 * has not gone back. */
bool sighting_is_part(const struct sighting *before, const struct sighting *next);

/* Are so many of the compared reports gone that a fault is likelier than their withdrawal? */
bool sighting_are_many(size_t vanished, size_t compared);

/* Serialize a sighting.  `named` adds the members from `clinic` to `detail`, which RPCs need
 * and the store omits.  The caller frees the bytes. */
MUST_USE uint8_t *sighting_encode(const struct sighting *sighting, bool named, size_t *count);
/* Decode the output of sighting_encode; return false if it is malformed. *out points into
 * `bytes`. */
MUST_USE bool sighting_decode(struct view bytes, bool named, struct sighting *out);

#endif
