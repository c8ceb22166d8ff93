/* import/remap_job.h: the stored state of applying changed mappings to a network's published
 * reports.  The daemon's worker, commands and pages all advance the same job.  Pure.
 *
 * A job compares the reports, newest first, and corrects each at once.  It only counts those
 * that would lose an item or their patient without anybody's consent.  If these are few, it
 * goes back and applies them; otherwise they are held.  Last it reads the entries that it has
 * appended, since a report may need two steps.  Reading a report twice does no harm, so a job
 * that is interrupted or lost costs only time.
 *
 * A job gives a report another patient, or none, only while the patient tables are those that
 * the operator has asked to apply.  Otherwise it applies the mappings alone. */
#ifndef NODE_IMPORT_REMAP_JOB_H
#define NODE_IMPORT_REMAP_JOB_H

#include "proto/base.h"
#include "proto/page.h"

/* These numbers are stored. */
enum remap_stage {
    REMAP_NONE,
    REMAP_COMPARING,
    REMAP_RELEASING,
    REMAP_FOLLOWING,
    REMAP_UNCONFIRMED,
    REMAP_DONE
};

enum { REMAP_LEFT_NAMED = 100, REMAP_CODE_CHARS = 100 };

struct remap_job {
    enum remap_stage stage;
    int64_t edition, mappings, stamp, updated_s; /* the remap_facts when it began */

    bool compares_all; /* Otherwise it reads only the reports with an unmapped result, */
    bool reads_aside;  /* and those with a code that is mapped to "-". */
    bool only_adds;    /* It follows an update, and holds every change but a gained item. */
    /* The edition whose losses the operator has confirmed as a whole, or 0. */
    int64_t released;
    /* The edition of the patient tables that the operator has asked to apply, or 0.  The next
     * job inherits it. */
    int64_t tables;

    int64_t floor, position; /* The leaves between these are still to be read in this stage. */
    int64_t top;             /* The entries from this leaf on came after the job began. */
    bool has_appended;       /* Some of them are its own. */
    uint32_t day; /* of the examination that it has reached, since 1970; 0: unknown */

    uint32_t compared, corrected, withdrawn; /* reports */
    uint32_t held;                           /* reports whose change waits for consent, */
    int64_t held_floor, held_top;            /* and the leaves between which they lie */
    char held_code[REMAP_CODE_CHARS]; /* a local code that would lose its item, or empty */
    uint32_t unmoved;  /* reports that wait for a changed patient table to be applied */
    uint32_t refusing; /* reports that keep an item, as they contradict the new one */
    uint32_t results, unmapped; /* results of the reports that still lack an item */
    bool aside_gained;          /* A code that is mapped to "-" now counts as unmapped. */
    uint32_t left;              /* reports that may have to be sent again, */
    int64_t left_leaves[REMAP_LEFT_NAMED]; /* and the first of them */
};

/* What decides whether a network needs a job (publish/daemon/meanings.h). */
struct remap_facts {
    int64_t edition, mappings, updated_s;
    int64_t stamp; /* review_stamp */
    int64_t size;  /* of the log */
    bool is_changed, is_remapped, is_assumed, awaits_resending;
    bool has_unexplained, is_aside_unchecked;
};

/* What the operator has asked for.  All zero: only what is due anyway. */
struct remap_wish {
    /* Also apply what no worker begins by itself: the differences after an update, and a new
     * comparison of the reports that are held or left. */
    bool is_asked;
    bool applies_tables;      /* With `is_asked`: apply the patient tables as they are now. */
    bool releases_any;        /* --withdraw: apply all losses of the present edition. */
    int64_t releases_edition; /* Apply the losses that were held under this edition. */
};

bool remap_job_is_running(const struct remap_job *job);
/* Whether a new job must take the place of `job`, although nobody asks for one. */
bool remap_job_is_superseded(const struct remap_job *job, const struct remap_facts *facts);
/* Replace `job` by a new one if the facts or the wish call for that, and return whether they
 * do.  `has_consents` says that the operator has just changed rows. */
bool remap_job_renew(struct remap_job *job, const struct remap_facts *facts,
                     struct remap_wish wish, bool has_consents);
/* Go on to the next stage after the present one has read its leaves.  The log has `size`
 * entries now. */
void remap_job_end_stage(struct remap_job *job, const struct remap_facts *facts, int64_t size);

/* Whether the job may apply the present patient tables. */
bool remap_job_may_move(const struct remap_job *job, const struct remap_facts *facts);
/* Whether the job may take an item from a result without consent, and a report from a patient
 * whom the patient table no longer has. */
bool remap_job_may_unmap(const struct remap_job *job);
bool remap_job_may_withdraw(const struct remap_job *job, const struct remap_facts *facts);

MUST_USE json_t *remap_job_encode(const struct remap_job *job);
/* A missing or damaged object gives REMAP_NONE. */
struct remap_job remap_job_decode(const json_t *stored);

/* Write what the job has changed and how far it has come, and why a held one waits. */
void remap_job_put_counts(struct page *page, const struct remap_job *job);
void remap_job_put_unconfirmed(struct page *page, const struct remap_job *job);
/* Write how many reports wait for a patient table. */
void remap_job_put_unmoved(struct page *page, const struct remap_job *job);

#endif
