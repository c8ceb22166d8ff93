/* What the node knows of one report's studies, and the files that it has retrieved by DIMSE.
 *
 * Opening lists the series.  A stack (a long CT, MR or PET series) is only counted then, and is
 * loaded when it is first needed.  Other series are loaded at once, because only their files
 * tell how many frames they have.  After holding_open, several threads may use a holding. */
#ifndef NODE_IMAGES_HOLDING_IO_H
#define NODE_IMAGES_HOLDING_IO_H

#include <pthread.h>

#include "node/exchange/images/pacs_io.h"

#define HOLDING_BYTES_MAX ((uint64_t)4 << 30)

enum { HOLDING_LANES = 32 };

struct holding {
    const struct pacs *pacs;
    json_t *listed; /* the studies as the PACS found them, each with its "series" */
    FILE *cache;
    _Atomic uint64_t cache_bytes;
    _Atomic size_t instances;
    pthread_mutex_t lock; /* This lock guards `study`, and is not held during PACS requests. */
    struct study study;
    /* Series n is loaded under loading[n % HOLDING_LANES], so that no series is retrieved
     * twice. */
    pthread_mutex_t loading[HOLDING_LANES];
};

void holding_init(struct holding *holding, const struct pacs *pacs);
void holding_free(struct holding *holding);

/* Query the PACS for the series of each study in holding->listed. */
enum images_reason holding_list(struct holding *holding, struct http *http);
/* Build holding->study from the result of holding_list.  Long CT, MR and PET series may stay
 * unloaded. */
enum images_reason holding_open(struct holding *holding, struct http *http);
/* Load every series that is still unloaded. */
enum images_reason holding_load_all(struct holding *holding, struct http *http);

/* One instance, as a copy that stays valid while other series are loaded. */
struct holding_place {
    struct study_series series; /* a copy of the instance's series, with `at` set to NULL */
    struct study_instance instance;
    uint32_t frame;
};

/* Find a slice within a series, or an instance across all series, loading series as needed.
 * Indexes start at 0.  Both functions return IMAGES_NO_STUDY for an index out of range. */
enum images_reason holding_slice(struct holding *holding, struct http *http, size_t series,
                                 size_t slice, struct holding_place *out);
enum images_reason holding_instance(struct holding *holding, struct http *http, size_t place,
                                    struct holding_place *out);

/* Write the instance to the empty file `fd`. */
enum images_reason holding_fetch(struct holding *holding, struct http *http,
                                 const struct holding_place *place, int fd);

#endif
