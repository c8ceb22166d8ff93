/* publish/outcome.h: what became of an imported record.  The names are part of the public JSON
 * (`huren import --json`) and of the RPC "publish". */
#ifndef NODE_PUBLISH_OUTCOME_H
#define NODE_PUBLISH_OUTCOME_H

#include "proto/base.h"

enum record_outcome {
    RECORD_PUBLISHED, /* the report is new, and was appended */
    RECORD_CORRECTED, /* the report replaces an earlier version */
    RECORD_WITHDRAWN,
    RECORD_REPEAT, /* the record changes nothing that is published */
    RECORD_PAST,   /* this version was published before, and has been replaced */
    RECORD_WAITS,  /* the record is a withdrawal that matches no result for certain */
    RECORD_QUEUED, /* the report is stored until its network can publish */
    RECORD_STALE,  /* a newer version is published, or it was withdrawn since */
    RECORD_NO_IDENTIFIER,
    RECORD_NO_TIME,
    RECORD_MERGED,        /* the patient number was merged into another patient's */
    RECORD_LEFT,          /* this hospital has left the network */
    RECORD_UNSAID,        /* the report has no verified result */
    RECORD_ERASED,        /* the report's patient was erased */
    RECORD_TOO_OLD,       /* the report is older than the retention period */
    RECORD_NOTED,         /* the record links a patient number to a person */
    RECORD_MOVED,         /* a merge of patients was carried out */
    RECORD_UNDECIDED,     /* a merge or report that a person has to decide on */
    RECORD_ROLLED_BACK,   /* another report in the same transaction failed */
    RECORD_NOT_PUBLISHED, /* the importer withheld the report, or no network takes it */
    RECORD_IGNORED,       /* not a patient's result, or left to another network */
    RECORD_REFUSED,
    RECORD_OUTCOMES
};

const char *record_outcome_name(enum record_outcome outcome);
/* Return the outcome with this name, or RECORD_OUTCOMES if there is none. */
enum record_outcome record_outcome_find(const char *name);

/* The outcome of importing one report, or a record that yielded no report.  It is valid only
 * during the callback. */
struct record_result {
    uint32_t record;                /* the number of the message or row in the file, from 1 */
    const char *report_id, *reason; /* each is "" if there is none */
    enum record_outcome outcome;
    bool quarantined;
    bool restricted; /* by the file, or for a sensitive test */
};
typedef void outcome_told(void *user, const struct record_result *result);

#endif
