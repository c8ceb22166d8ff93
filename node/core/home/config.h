/* config.h: HOME/config.yaml.
 *
 * Source: DESIGN 4 (YAML by libcyaml, numbers as strict decimals) and 12.  The
 * file that `huren init` writes is commented and is the documentation. */
#ifndef NODE_HOME_CONFIG_H
#define NODE_HOME_CONFIG_H

#include <stddef.h>
#include <stdint.h>

#include "node/core/home/preselect.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum { CONFIG_ERROR_CHARS = 512, CONFIG_NETWORKS_MAX = 8, CONFIG_BYTES_MAX = 256 * 1024 };
enum { CONFIG_IMAGING_MAX = 256, CONFIG_TEXT_CHARS_MAX = 1024 };
enum { CONFIG_NO_WITNESS = WITNESSES_MAX + 1 };

/* The least value of store_bytes_max: an empty store already takes a tenth of it. */
#define CONFIG_STORE_BYTES_LEAST ((uint64_t)1 << 20)
#define CONFIG_STORE_BYTES_MOST ((uint64_t)1 << 46)
/* Look-ups reach back for a year, mostly, and exchange logs have to answer auditors for longer.
 */
enum { CONFIG_KEEP_YEARS_LEAST = 2, CONFIG_KEEP_YEARS_MOST = 100 };

struct config_network {
    const char *name;       /* origin_vet_network */
    const char *listen;     /* tcp://host:port; "": the node does not listen */
    const char *advertise;  /* the address that other nodes dial; "": the same as listen */
    uint32_t tick_ms;       /* interval of gossip; 0: the default */
    uint32_t digest_s;      /* between digests of our results; 0: the default */
    uint32_t start_wait_ms; /* how long a start waits for witnesses; 0: a minute */
    /* A recall is overdue when it is not acknowledged for so long; 0: default. */
    uint32_t recall_hours;
    /* Cosignatures wanted under a result; 0: a majority; CONFIG_NO_WITNESS. */
    uint32_t witnesses;
    /* How long a result with fewer cosignatures is accepted; 0: default. */
    uint32_t witness_hours;
    /* Entries a day that look-ups of one member may add to our exch log; 0: default. */
    uint32_t entries_day;
    size_t peer_count;        /* number of peers; 0: the node dials all members */
    const char *const *peers; /* institution codes; NULL when there are none */
};

/* What the hospital declares for all its examinations of a modality.  It applies to reports
 * that do not state it themselves.  Answers are 0 not declared, 1 yes, 2 no, as in
 * hr.Report. */
struct config_imaging {
    const char *modality;   /* imaging_is_modality */
    const char *device;     /* as reports name it; "": every other device of the modality */
    const char *model;      /* "": not declared */
    uint32_t detector_rows; /* 0: not declared */
    uint32_t images;        /* whether other hospitals can retrieve the images: 0, 1 or 2 */
    /* Days after the examination during which they can; 0: no end is stated. */
    uint32_t images_days;
    uint32_t protocol_complete, reviewed;
};

enum { CONFIG_BACKUP_KEEP = 7, CONFIG_BACKUP_KEEP_MAX = 366 };

/* The backups that the daemon makes. */
struct config_backup {
    const char *target;          /* an absolute path; "": the daemon makes none */
    const char *passphrase_file; /* relative to the data directory; "": no encryption */
    bool unencrypted;            /* `passphrase_file: ""`: the operator wants no encryption */
    bool external;               /* `target: none`: the hospital backs up by other means */
    uint32_t period_s, offset_s; /* due every period, counted from this time after midnight */
    uint32_t keep;               /* full backups */
};

enum { PUBLIC_URL_CHARS_MAX = 150 };

struct config {
    const char *institution;     /* in lower case */
    const char *name;            /* of the institution, UTF-8 */
    int32_t zone_min;            /* time zone of times that name none, in minutes east of UTC */
    const char *passphrase_file; /* file with the passphrase of the seed; "": none */
    /* Where browsers and the hospital's system reach this node: host:port; "": nowhere.  The
     * files with its certificate and key in PEM, taken relative to the home; "": no TLS. */
    const char *http, *http_certificate, *http_key;
    const char *http_return;  /* where a decided order leads back to the HIS */
    const char *http_frames;  /* origins whose pages may show ours in a frame, between blanks */
    const char *http_origins; /* origins whose programs may call from a browser, likewise */
    const char
        *public_url; /* the address of `http` as callers see it behind a proxy; "": the same */
    const char *http_clients; /* file with the keys of systems that sign their own tokens */
    /* Who is told of what is urgent: a command (/...), an address (http...) to which the JSON
     * of chat robots is posted, or a mail address; "": nobody. */
    const char *alarm;
    const char *alarm_secret; /* signs messages to a DingTalk or Feishu bot; "": unsigned */
    const char *alarm_smtp;   /* smtp://host:port of a mail relay; "": this host */
    const char *audit_export; /* the export that the nightly audit updates; "": none */
    bool exports_at_closing;  /* only when a month has closed, or has closed again */
    const char *archive;      /* the folder for old log entries; "": HOME/archive */
    struct config_backup backup;
    struct {
        uint32_t period_s, offset_s; /* as for backups; period_s 0: never */
    } audit;                         /* when an auditor's node audits the exchange logs */
    /* The DICOMweb service of the hospital's archive of images; "": none. */
    const char *pacs;
    /* Files, taken relative to the home: the certificate of the archive, or of who signed it,
     * in PEM; and NAME:PASSWORD or a token, in one line that nobody else may read.  "": none.
     */
    const char *pacs_certificate, *pacs_login;
    const char
        *pacs_viewer; /* URL of the hospital's viewer, with {dicomweb} and {study}; or "" */
    /* Where laboratory systems send their messages (MLLP): host:port; "": nowhere.  The
     * addresses that may, and the network of config_main_network. */
    const char *mllp, *mllp_network;
    size_t publish_to_count; /* See config_publishes_to. */
    const char *const *publish_to;
    /* Files in PEM, taken relative to the home; "": no TLS.  The third has the certificates
     * that sign those of senders. */
    const char *mllp_certificate, *mllp_key, *mllp_clients;
    size_t mllp_sender_count;
    const char *const *mllp_senders;
    bool
        map_exact; /* `map: exact`: huren import maps the names that are those of the catalog */
    /* Results and texts that are older are erased; 0: all are kept. */
    uint32_t keep_years;
    struct preselect_days preselect_days;
    /* Largest size of the store's file; 0: only the disk limits it. */
    uint64_t store_bytes_max;
    size_t network_count;
    const struct config_network *networks;
    size_t imaging_count;
    const struct config_imaging *imaging;
};

/* Read the text; `file` names it in `error`, one line "file:line: what is wrong".
 * Free the result with config_free.  Pure.
 *
 * STATUS_OK, STATUS_MALFORMED, STATUS_NO_MEMORY */
MUST_USE enum status config_parse(struct view yaml, const char *file, struct config **out,
                                  char *error, size_t error_bytes);
/* NULL does nothing.  The passphrase is wiped. */
void config_free(struct config *c);

/* The network of this name, or NULL. */
const struct config_network *config_network(const struct config *c, const char *name);

/* The network of pages and laboratory systems, which name none: mllp_network, else the first.
 * NULL: this home is in none. */
const char *config_main_network(const struct config *c);
/* Does this network get new results?  Those of publish_to do, or else the main one. */
bool config_publishes_to(const struct config *c, const char *network);

/* Read HOME/config.yaml, and the passphrase from the file that it names, if any (0600).  In
 * home/config_io.c.
 *
 * STATUS_OK, STATUS_NOT_FOUND (no home, or no configuration in it),
 * STATUS_MALFORMED, STATUS_REFUSED (the passphrase file is open to others),
 * STATUS_NO_MEMORY, STATUS_IO */
MUST_USE enum status config_load(const char *home, struct config **out, char *error,
                                 size_t error_bytes);
/* The same without the passphrase, for commands that need no keys. */
MUST_USE enum status config_read(const char *home, struct config **out, char *error,
                                 size_t error_bytes);
/* For who runs on while people edit the file: has it changed since *seen?  (home/file_io.h) */
struct file_seen;
bool config_changed(const char *home, struct file_seen *seen);
/* The passphrase of the seed; count 0: there is none.  The view is valid as long as `c`. */
struct view config_passphrase(const struct config *c);

/* ---- writing -------------------------------------------------------------- */

/* The commented text of a new configuration with these values (zone_min and
 * passphrase_file included), with a zero byte.  STATUS_OK, or STATUS_TOO_BIG when
 * `out` is too small. */
MUST_USE enum status config_write(const struct config *c, char *out, size_t out_bytes,
                                  size_t *count);

#endif
