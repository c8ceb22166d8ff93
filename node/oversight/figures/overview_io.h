/* figures/overview_io.h: how current and complete the figures are, and what the charter says of
 * each hospital.  Every update of the cache writes this, and any thread may read it. */
#ifndef NODE_FIGURES_OVERVIEW_IO_H
#define NODE_FIGURES_OVERVIEW_IO_H

#include "node/core/charter/document.h"
#include "node/core/home/file_io.h"
#include "proto/base.h"

/* In a daemon with web pages, an update is due after new exchange entries, or this period. */
enum { OVERVIEW_PERIOD_S = 600, OVERVIEW_STALE_S = 3 * OVERVIEW_PERIOD_S };

struct overview_hospital {
    /* the code of the hospital's present host, or its own if it is not hosted */
    const char *node;
    const char *institution, *name, *level, *telephone; /* as in the members document */
    /* the division code of its node's city; "" if unknown */
    const char *city;
    bool own, left;
    /* The month in which the hospital joined or, if earlier, of its first decision; 0 if
     * unknown. */
    int32_t first_month;
    /* Whether any entries of the hospital's exchange logs were read.  For a hosted clinic, this
     * and the counts below cover its hosts' whole logs. */
    bool has_log;
    uint64_t entries;  /* the number of exchange log entries that were read */
    uint64_t unread;   /* how many of `entries` could not be decoded */
    uint64_t misdated; /* how many of `entries` have a wrong date */
    uint64_t missing;  /* the number of entries that exist, but could not be read yet */
    int64_t last_ms;   /* the time of the last entry that was read, or 0 */
    int64_t heard_s;   /* when the hospital was last heard from; 0 if never */
    /* When this node last saw the publication log of `node` grow; 0 if the log is empty, and -1
     * if the time is unknown. */
    int64_t published_s;
    bool by_drive;
    /* The hospital has not left, but has been silent for a day, or its USB drive is late. */
    bool unreachable;
    /* The hospital is reachable and has not left, but its node has published nothing for three
     * days (COVERAGE_DRIVE_S by USB drive).  Only an auditor sets this, and not for its own
     * node. */
    bool feed_silent;
    /* `passed` counts the items or modalities that have passed quality assessment.  `failed`
     * has the codes of those that failed their last round. */
    bool assessed; /* the quality document mentions the hospital */
    size_t passed, failed_count;
    const char **failed;
    const json_t *misdated_months; /* maps "2026-11" to that month's misdated entries */
    /* Maps "2026-11" to the newest totals of the look-up rate from each node that acted for the
     * hospital.  Read it with overview_lookups. */
    const json_t *lookups;
};

/* The patients of a month who count for the look-up rate, as the hospital's node counted them
 * (lookup/headcount.h).  An older node logs no totals, which leaves them unknown. */
struct overview_lookups {
    bool is_known;
    uint64_t looked_up, not_looked_up;
    uint64_t for_others; /* reports that were left out, because other members requested them */
};
struct overview_lookups overview_lookups(const struct overview_hospital *hospital,
                                         int32_t month);

/* The number of misdated entries that concern this month. */
uint64_t overview_misdated(const struct overview_hospital *hospital, int32_t month);

struct overview_document {
    uint64_t version;  /* 0 if the network has no such document */
    int64_t expires_s; /* when the document becomes stale; 0 if never */
};

struct overview {
    const char *network, *authority; /* `authority` is the authority's name, or "". */
    /* maps a territory's division code to the name of its auditor */
    const json_t *auditors;
    int64_t updated_s;   /* the logs were read up to this time */
    int32_t first_month; /* the earliest `first_month` of any member */
    /* The months before this one are still being counted (recent_io.h); 0 if none are. */
    int32_t counted_from;
    size_t count;
    struct overview_hospital *hospitals; /* sorted by institution code */
    /* Maps the codes of members outside this auditor's territory to their names, unless entries
     * were read for them. */
    const json_t *elsewhere;
    /* Maps "2026-11" to the members that were listed otherwise than today.  Read it with
     * overview_listing. */
    const json_t *former;
    struct overview_document documents[CHARTER_KIND_COUNT];
    void *memory;
};

/* Read the overview of `network`, or of the first network if that is NULL.  Call overview_free
 * whatever the status.  Returns STATUS_NOT_FOUND if the cache does not have the network yet;
 * other failures include STATUS_CORRUPT and STATUS_IO. */
MUST_USE enum status overview_read(const char *home, const char *network, struct overview *out,
                                   char error[FILE_ERROR_CHARS]);
void overview_free(struct overview *overview);

/* The hospital with this code, or NULL. */
const struct overview_hospital *overview_hospital(const struct overview *overview,
                                                  const char *code);

/* A hospital as the last member list of a month has it. */
struct overview_listing {
    const char *name, *level;
    int is_member; /* on any day of the month; a flag, as json_unpack writes it */
};
struct overview_listing overview_listing(const struct overview *overview,
                                         const struct overview_hospital *hospital,
                                         int32_t month);

/* The one network whose figures, form, ledger and log an office sees. */
struct overview_choice {
    char network[NETWORK_CHARS_MAX + 1]; /* "" if the node is in no network */
    bool is_main; /* The network is the node's main one, or the member's only one. */
    /* Maps each network that can be chosen to the name of its authority.  NULL unless the node
     * is in several networks. */
    json_t *all;
};

/* Choose one of the networks of the hospital `member` ("" for the node's own hospital, NULL for
 * all of the node's networks).  If `given` is NULL, prefer a network that the hospital has not
 * left, and then the main one.  Returns STATUS_NOT_FOUND if `given` is not among the networks.
 * Release out->all whatever the status. */
MUST_USE enum status overview_choose(const char *home, const char *member, const char *given,
                                     struct overview_choice *out, char error[FILE_ERROR_CHARS]);

#endif
