/* enrol/register_io.h: the invitations that an authority issued, and the requests that answer
 * them.
 *
 * Each invitation is the JSON file HOME/invitations/ID (mode 0600), and its request is the join
 * file HOME/invitations/ID.join.  The daemon, commands and pages may all call these functions:
 * every change holds a lock on the directory.  A failure writes one line to `error`. */
#ifndef NODE_ENROL_REGISTER_IO_H
#define NODE_ENROL_REGISTER_IO_H

#include "node/core/charter/charter.h"
#include "node/core/home/file_io.h"
#include "node/core/home/invitation.h"
#include "node/core/table/sheet_builder.h"

enum { ENROL_ERROR_CHARS = 1024, ENROL_CELL_CHARS = 512, ENROL_WORD_CHARS = 32 };
/* With four or more witnesses, results are still cosigned while one of them is down. */
enum { ENROL_WITNESSES_WANTED = 5 };

/* The authority's data about an invited hospital.  The fields take the values of a table of
 * members (`huren charter members add`).  Only the code and the name are required. */
struct enrol_hospital {
    char institution[INSTITUTION_CHARS_MAX + 1], name[JOINFILE_NAME_BYTES_MAX + 1];
    char telephone[ENROL_CELL_CHARS]; /* from the authority's own list, never from a request */
    char level[ENROL_WORD_CHARS], grade[ENROL_WORD_CHARS], ownership[ENROL_WORD_CHARS];
    char assessed[ENROL_WORD_CHARS], viewer[ENROL_CELL_CHARS];
    /* The division code. "" defaults to that of the host, or else of the authority. */
    char territory[ENROL_WORD_CHARS];
    char oversees[ENROL_WORD_CHARS];  /* an auditor's territory; "" means the whole network */
    char alliances[ENROL_CELL_CHARS]; /* ID:KIND pairs, separated by ";"; may be "" */
    /* If this is "", a first-time member is listed under the policy's rule packs. */
    char listings[ENROL_CELL_CHARS];
    /* If this is "", a hospital with a node gets the role "hospital", and may also become a
     * witness while there are too few. */
    char roles[ENROL_CELL_CHARS];
    /* The code or name of the hosting hospital; "" if this hospital runs its own node. */
    char host[JOINFILE_NAME_BYTES_MAX + 1];
};

enum enrol_state {
    ENROL_INVITED,   /* no request has arrived */
    ENROL_EXPIRED,   /* the invitation expired before a request arrived */
    ENROL_REQUESTED, /* an official has to compare the fingerprint */
    /* the hospital is approved, but its admission is not yet in force */
    ENROL_APPROVED,
    ENROL_ADMITTED, /* the members document lists the request's keys, or the hosted clinic */
    ENROL_REFUSED,
    ENROL_WITHDRAWN,
    ENROL_REPLACED /* the hospital was invited again */
};

struct enrol_record {
    char id[INVITATION_ID_CHARS + 1];
    enum enrol_state state;
    struct enrol_hospital hospital;
    struct invitation invitation;              /* includes the secret and the time of expiry */
    int64_t invited_s, requested_s, decided_s; /* Unix times; 0 until the event happens */
    /* The members document already had a row for the hospital when it was invited, as a former
     * or hosted member. */
    bool returns;
    bool new_keys;           /* the members document does not list the keys of the request */
    uint64_t approved_under; /* the members document's version when an official decided */
    /* `fingerprint` and `address` are "" until a request has arrived. */
    char fingerprint[FINGERPRINT_CHARS + 1]; /* such as "4821 0736 9154 2680 1177" */
    /* the address of the hospital's node; "" if it is offline */
    char address[ADDRESS_CHARS_MAX + 1];
    /* The official's note: who answered the telephone, or the reason for a refusal. */
    char note[ENROL_CELL_CHARS];
};

/* The newest invitation of every hospital in the network of `charter`, in the order of their
 * codes. The caller frees *out. */
MUST_USE enum status enrol_list(const char *home, const struct charter *charter, int64_t now_s,
                                struct enrol_record **out, size_t *count,
                                char error[ENROL_ERROR_CHARS]);
/* Find the newest invitation of the hospital with this code or name.  Returns STATUS_NOT_FOUND
 * if it was not invited, and STATUS_MALFORMED if several hospitals match. */
MUST_USE enum status enrol_find(const char *home, const struct charter *charter,
                                const char *hospital, int64_t now_s, struct enrol_record *out,
                                char error[ENROL_ERROR_CHARS]);

/* Invite `count` hospitals, and void their earlier invitations and requests.  Nothing is
 * written unless all are valid.  `authority` is the institution of this data directory.
 * invitation_encode makes the file for a hospital; a hosted clinic needs none, because it is
 * approved at once.  Returns STATUS_EXISTS for a member that has a node, or a clinic to be
 * hosted that has a row already, and STATUS_MALFORMED if a field is not valid. */
MUST_USE enum status enrol_invite_all(const char *home, const struct charter *charter,
                                      const char *authority,
                                      const struct enrol_hospital *hospitals, size_t count,
                                      int64_t now_s, struct enrol_record *out,
                                      char error[ENROL_ERROR_CHARS]);

/* Store a join request that came over a session or as a file.  Repeating a request is not an
 * error. *out is set whenever the invitation is known.  Returns STATUS_NOT_FOUND for an unknown
 * invitation, STATUS_EXISTS if another request used it, STATUS_REFUSED if it is expired or
 * void, and STATUS_MALFORMED for an invalid request. */
MUST_USE enum status enrol_receive(const char *home, const struct charter *charter,
                                   struct view request, int64_t now_s, struct enrol_record *out,
                                   char error[ENROL_ERROR_CHARS]);

/* Mark a request as approved.  `heard` is the fingerprint as the hospital read it out: all of
 * it, or its last group.  `note` may be NULL.  Approving twice is no error.
 * STATUS_BAD_KEY: the fingerprint differs.  STATUS_REFUSED: no request is waiting. */
MUST_USE enum status enrol_approve(const char *home, const struct charter *charter,
                                   const char *id, const char *heard, const char *note,
                                   int64_t now_s, char error[ENROL_ERROR_CHARS]);
/* Refuse a request, even an approved one, or withdraw an unused invitation.  The hospital is
 * shown `note`, which may be NULL.  Returns STATUS_REFUSED in any other state, as when the
 * hospital is admitted already. */
MUST_USE enum status enrol_refuse(const char *home, const struct charter *charter,
                                  const char *id, const char *note, int64_t now_s,
                                  char error[ENROL_ERROR_CHARS]);

/* Fill the empty `table` with the approved hospitals that can be admitted now, for
 * charter_members_next.  Empty fields get the defaults that struct enrol_hospital describes.
 * The rows name their join files relative to the returned `path`. *count gets the number of
 * hospitals. */
MUST_USE enum status enrol_approved_table(const char *home, const struct charter *charter,
                                          const char *authority, int64_t now_s,
                                          struct sheet_builder *table,
                                          char path[FILE_PATH_CHARS_MAX], size_t *count,
                                          char error[ENROL_ERROR_CHARS]);

/* The state in the user's language. */
const char *enrol_state_text(enum enrol_state state);

#endif
