/* issuer.h: decides which institution issued a record, at a node that hosts clinics.  The
 * issuer is the institution that the record names, else the owner of its source, else the
 * member for which the caller acts.  A record waits if a clinic sends another member's report.
 * It may also wait if its institution is unknown, or if it came by MLLP from an unassigned
 * sender.  A sender that published before the first clinic arrived belongs to the host.
 * Pure. */
#ifndef NODE_IMPORT_ISSUER_H
#define NODE_IMPORT_ISSUER_H

#include "node/results/import/run.h"

/* How a record names its institution. */
enum issuer_naming {
    ISSUER_UNNAMED,
    ISSUER_FACILITY, /* named in MSH-4, which may instead hold a department */
    ISSUER_HEADING,  /* named in a column that was recognized only by its heading */
    ISSUER_COLUMN    /* named in a column that the operator has confirmed */
};

bool issuer_hosts_clinics(const struct import_options *options);
/* The hosted clinic for which the caller acts, or NULL. */
const char *issuer_acting_clinic(const struct import_options *options);

/* Does this heading usually stand above the issuing institution? */
bool issuer_is_heading(struct view heading);

/* Does the text mean a member, by itself or by the code map? */
bool issuer_is_member(const struct import_run *run, struct view text);
/* Would the text need a code map row to name a member?  True only at a node that hosts clinics,
 * if the caller names no member and the text is no member's code or name. */
bool issuer_is_alias(const struct import_options *options, struct view text);

/* Note a name or code that the sender gives for the institution that requested a report.  Only
 * the daemon knows all members (rules/partners.h). */
void issuer_add_requester(struct import_run *run, Hr__Report *report, struct view text);

/* Set run->issuer, and the clinic of run->sender.  `source` may be NULL. */
void issuer_find(struct import_run *run, const struct profile *source,
                 enum issuer_naming naming, struct view text);

#endif
