/* tokens/token.h: who may use the pages and the HTTP interface.
 *
 * A token is 32 random hex digits behind "hr_".  Whoever shows it has its role.  HOME/tokens
 * keeps only its SHA-256, which is enough because nobody can guess 128 random bits.  Pure. */
#ifndef NODE_TOKENS_TOKEN_H
#define NODE_TOKENS_TOKEN_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "crypto/sha256.h"
#include "proto/limits.h"
#include "proto/status.h"
#include "proto/view.h"

enum live_role {
    LIVE_NOBODY,
    LIVE_DOCTOR,      /* looks up patients and records what was done */
    LIVE_OPERATOR,    /* sees the state of the node, and no patient */
    LIVE_AUDITOR,     /* the same, and recalls and refused documents */
    LIVE_INTEGRATION, /* the hospital's system: like a doctor, and opens pages for one */
    LIVE_AFFAIRS,     /* a hospital's medical affairs office (医务科) */
    LIVE_COMMISSION,  /* the health commission (卫健委) */
    LIVE_OFFICIAL,    /* an official who signs for the network's authority */
    LIVE_SOURCE,      /* only posts results; the token's name is that of the source */
    LIVE_CLERK,       /* only exchanges the USB drive */
    LIVE_PROXY,       /* only names the account of a user whom it has signed in */
    LIVE_ROLES
};

enum {
    LIVE_TOKENS_MAX = 100000,
    LIVE_CLINIC_TOKENS_MAX = 500, /* A hosted clinic may have so many valid ones, */
    LIVE_CLINIC_LINES_MAX = 2000, /* and so many with the revoked and expired ones. */
    LIVE_TOKEN_CHARS = 36,        /* "hr_", 32 digits, the zero byte */
    LIVE_TOKEN_ID_CHARS = 9,      /* 8 digits of the hash, and the zero byte */
    LIVE_TOKEN_NAME_CHARS = 64,
    LIVE_ROLES_CHARS = 80, /* all names of roles, with commas */
    LIVE_TOKENS_BYTES_MAX = 384 * LIVE_TOKENS_MAX,
    /* Different patients per hour: several times what a busy physician or hospital sees. */
    LIVE_PERSON_PATIENTS = 300,
    LIVE_SYSTEM_PATIENTS = 20000,
    LIVE_PATIENTS_MAX = 1000000,
    LIVE_NOTICE_S = 14 * 86400
};

/* The roles that a hosted clinic cannot give, because they concern the node or the network. */
enum {
    LIVE_HOST_ROLES =
        1U << LIVE_AUDITOR | 1U << LIVE_COMMISSION | 1U << LIVE_OFFICIAL | 1U << LIVE_CLERK
};

/* The roles of programs, which are neither combined nor bound. */
enum { LIVE_SYSTEM_ROLES = 1U << LIVE_INTEGRATION | 1U << LIVE_SOURCE | 1U << LIVE_PROXY };

enum live_token_state { LIVE_TOKEN_VALID, LIVE_TOKEN_EXPIRED, LIVE_TOKEN_REVOKED };

struct live_token {
    char id[LIVE_TOKEN_ID_CHARS];
    enum live_role role;
    unsigned more_roles;       /* a person's further roles, as bits 1 << role */
    int64_t made_s, revoked_s; /* Unix time; 0: it is valid */
    int64_t expires_s;         /* Unix time; 0: never */
    uint32_t patients;         /* different patients per hour; 0: the role's default */
    char name[LIVE_TOKEN_NAME_CHARS];
    bool bound;                             /* it acts only as the person whom `name` names */
    char member[INSTITUTION_CHARS_MAX + 1]; /* the hosted clinic that it acts for, or "" */
    struct hash hash;
};

/* Set all members to zero first. */
struct live_tokens {
    size_t count, room;
    struct live_token *at;
    json_t *places; /* by ID: the index of the first token that has it */
    /* The file of tokens, or that of clients' keys, cannot be read, so an unknown caller may be
     * a valid one. */
    bool lacks_tokens, lacks_clients;
};

/* Append a copy of a token. */
void live_tokens_add(struct live_tokens *tokens, const struct live_token *t);
void live_tokens_clear(struct live_tokens *tokens);

/* "doctor" and so on; "" for LIVE_NOBODY.  Static. */
const char *live_role_name(enum live_role role);

/* Give the token a role, or those of a list such as "commission,official".  False: a name is
 * unknown, or a system's role would be combined with another role. */
MUST_USE bool live_token_add_roles(struct live_token *t, const char *names);
/* All its roles as bits 1 << role, and as such a list. */
unsigned live_token_roles(const struct live_token *t);
const char *live_token_role_names(const struct live_token *t, char out[LIVE_ROLES_CHARS]);

bool live_token_is_personal(const struct live_token *t);
/* Was this staff number merely typed by somebody who held the token? */
bool live_token_is_typed(const struct live_token *t, const char *person);
/* Is it time to warn of its expiry?  A short-lived token has a quarter of its life left then.
 */
bool live_token_ends_soon(const struct live_token *t, int64_t now_s);

/* Make a token from 16 random bytes: its text, and what is kept of it. */
void live_token_make(const uint8_t chance[16], char text[LIVE_TOKEN_CHARS],
                     struct live_token *out);

/* The token of another system that signs its own (web/standards/jwt.h): it has an id and the
 * role LIVE_INTEGRATION like any other, but no text that somebody could show. */
void live_token_of_client(const char *issuer, struct live_token *out);

/* Read HOME/tokens: a line each, "HASH ROLE MADE REVOKED NAME".  ROLE may go on with further
 * roles,
 * ",bound", ",member=CODE", ",expires=TIME" and ",patients=N", so a release that cannot enforce
 * them refuses the file. STATUS_MALFORMED: *line is the number of the wrong one. */
MUST_USE enum status live_tokens_read(struct view file, struct live_tokens *out, size_t *line);
/* Write the same; the caller frees *out. */
void live_tokens_write(const struct live_tokens *tokens, char **out, size_t *size);

/* Translate the `what` of a line of the token log (changes_io.h). */
const char *live_token_change_words(const char *what);

enum live_token_state live_token_state(const struct live_token *t, int64_t now_s);
/* Its limit of different patients per hour. */
uint32_t live_token_patients(const struct live_token *t);

/* The token with this text, valid or not, or NULL. */
const struct live_token *live_token_by_text(const struct live_tokens *tokens, const char *text);
/* The token with this id, valid or not, or NULL. */
struct live_token *live_token_by_id(const struct live_tokens *tokens, const char *id);

#endif
