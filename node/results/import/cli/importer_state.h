/* import/cli/importer_state.h: the state of an importer, and the calls that use it directly. */
#ifndef NODE_IMPORT_CLI_IMPORTER_STATE_H
#define NODE_IMPORT_CLI_IMPORTER_STATE_H

#include "node/core/home/file_io.h"
#include "node/results/import/cli/importer.h"
#include "node/results/import/cli/tally.h"
#include "node/results/import/profile.h"
#include "proto/base.h"

enum { RETRY_AT_ONCE = 64, KEPT_AT_ONCE = 64 };

struct importer {
    struct cli *cli;
    struct caller *caller;
    const char *network;
    bool alone;        /* The caller visits each network itself (publish/daemon/dispatch.c). */
    bool all_networks; /* the command names no network */
    size_t network_count; /* the number of networks when config.yaml was last read */
    struct file_seen config_seen;
    /* Reports not yet sent to the daemon: an uninitialized array of ATOMIC_REPORTS entries. */
    struct waiting_report *waiting;
    size_t count, bytes;
    json_t *reports; /* the JSON arguments that go with the waiting reports */
    struct importer_counts counts;
    struct tally tally;
    bool polled;   /* The reports are a database's current state (publish/plan.h). */
    bool patients; /* The input is a patient table, which may still list erased patients. */
    bool is_short; /* Routine outcomes are not printed (short_import.h). */
    bool repairs;  /* During a repair, pack as many reports as possible into a transaction. */
    bool keeps_patients; /* A report that is mapped again stays with its present patient. */
    /* NULL, or the reports that importer_end_files sends again, each as [arguments, blob]. */
    json_t *returning;
    /* The answer to the current call: */
    json_t *answers;    /* the JSON objects in the daemon's answer */
    struct view *blobs; /* records from quarantine, copied with malloc */
    char *names[RETRY_AT_ONCE];
    size_t blob_count, blob_bytes;
    bool blobs_full; /* `blobs` is full; the next call fetches the remaining records */
    /* If set, everything added before the next flush is stored in one commit, or else nothing
     * is stored or quarantined.  Reports that fail only because another one did have the
     * outcome RECORD_ROLLED_BACK. */
    bool atomic;
    bool spoiled; /* a record of an atomic import was refused, so nothing is stored */
    bool lost;    /* a batch of reports could not be stored */
    /* Malloced copies of records that wait for the code map and have yet to be sent to the
     * quarantine. */
    struct view kept[KEPT_AT_ONCE];
    size_t kept_count, kept_bytes;
    char kept_file[400];
    struct kept {
        uint32_t record;
        enum import_wait wait;
        int64_t until_s;
        json_int_t obstacle;
        char clinic[INSTITUTION_CHARS_MAX + 1];
        char remarked_by[PROFILE_NAME_BYTES_MAX + 1]; /* the source, with IMPORT_WAIT_ANSWER */
    } kept_as[KEPT_AT_ONCE];
    /* If set, importer_retry reads this source's kept rows in place of the waiting records. */
    const char *remarked_by;
    size_t retry_max;   /* Unless this is 0, importer_retry ends after about so many records, */
    bool retry_was_cut; /* and sets this if more may follow. */
    /* Unless this is 0, it skips the records that wait for their patient after so many. */
    size_t unnamed_max;
    /* during a retry, the quarantine's metadata of the current record */
    const json_t *waited;
    struct view waited_bytes; /* during a retry, the bytes of the current record */
    const char *retried;      /* --retry: the hash of the record that is being read again */
    /* The --sender of the command, or of the retried record's first import.  NULL if there is
     * none. */
    const char *sender;
    const char *member; /* the --member of the command or of the retried record */
    bool hold;          /* the --hold of the command or of the retried record */
    const char *zone;   /* the --zone of the command or of the retried record */
    /* The network of the record being retried, if it has one.  `network` then points here. */
    char kept_network[NETWORK_CHARS_MAX + 1];
    json_t *settled;    /* hashes of the messages that may leave the quarantine */
    json_t *unsettled;  /* hashes of the messages that must stay in the quarantine */
    json_t *obstacles;  /* The records whose obstacle a retry has changed, as {id, obstacle}. */
    outcome_told *told; /* receives the outcomes of the reports that are added next */
    void *user;
};

/* Call the daemon and return the exit code.  The answer is in im->answers and im->blobs. */
int importer_call(struct importer *im, const char *command, json_t *args,
                  const struct view *blobs, size_t count);
void importer_forget_blobs(struct importer *im);

/* Tell the daemon that all records that are due are about to be retried. */
MUST_USE bool importer_begin_due(struct importer *im);

/* Pack a report that is not to be published, as the daemon takes it.  The caller frees the
 * bytes. */
struct view importer_pack_waiting(const struct importer *im, const struct imported *n);

/* Queue a packed report for the next "publish" RPC, without reporting its outcome. */
MUST_USE enum status importer_add_silent(struct importer *im, struct view packed, json_t *meta);

/* Send a packed report from the quarantine again.  Its outcome decides whether it stays in the
 * quarantine. */
void importer_resend(struct importer *im, const char *file, struct view record);

#endif
