#include "node/core/tokens/token.h"

#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/core/tokens/staff_number.h"
#include "proto/list.h"
#include "proto/memory.h"
#include "proto/words.h"

enum { LINE_CHARS = 2 * HASH_BYTES + LIVE_ROLES_CHARS + LIVE_TOKEN_NAME_CHARS + 300 };

static const char *const role_names[LIVE_ROLES] = {
    "",           "doctor",   "operator", "auditor", "integration", "affairs",
    "commission", "official", "source",   "clerk",   "proxy"};

const char *
live_role_name(enum live_role role)
{
    return role < LIVE_ROLES ? role_names[role] : "";
}

static enum live_role
find_role(const char *name)
{
    for (unsigned i = 1; i < LIVE_ROLES; i++) {
        if (strcmp(name, role_names[i]) == 0) {
            return (enum live_role)i;
        }
    }
    return LIVE_NOBODY;
}

unsigned
live_token_roles(const struct live_token *t)
{
    return 1U << t->role | t->more_roles;
}

bool
live_token_is_personal(const struct live_token *t)
{
    return (live_token_roles(t) & LIVE_SYSTEM_ROLES) == 0;
}

bool
live_token_is_typed(const struct live_token *t, const char *person)
{
    return live_token_is_personal(t) && person[0] != '\0' && !staff_is_same(person, t->name);
}

bool
live_token_ends_soon(const struct live_token *t, int64_t now_s)
{
    const int64_t left_s = t->expires_s - now_s;
    return t->expires_s != 0 && left_s <= LIVE_NOTICE_S &&
           left_s <= (t->expires_s - t->made_s) / 4;
}

bool
live_token_add_roles(struct live_token *t, const char *names)
{
    do {
        char name[LIVE_ROLES_CHARS];
        const size_t length = strcspn(names, ",");
        snprintf(name, sizeof name, "%.*s", (int)length, names);
        const enum live_role role = find_role(name);
        if (role == LIVE_NOBODY) {
            return false;
        }
        if (t->role == LIVE_NOBODY) {
            t->role = role;
        } else if (role != t->role) {
            t->more_roles |= 1U << role;
        }
        names += length;
    } while (*names++ == ',');
    return t->more_roles == 0 || live_token_is_personal(t);
}

const char *
live_token_role_names(const struct live_token *t, char out[LIVE_ROLES_CHARS])
{
    size_t at = (size_t)snprintf(out, LIVE_ROLES_CHARS, "%s", live_role_name(t->role));
    for (unsigned role = LIVE_DOCTOR; role < LIVE_ROLES; role++) {
        if ((t->more_roles & 1U << role) != 0) {
            at += (size_t)snprintf(out + at, LIVE_ROLES_CHARS - at, ",%s", role_names[role]);
        }
    }
    return out;
}

static void
keep(const char *text, struct live_token *out)
{
    sha256((const uint8_t *)text, strlen(text), &out->hash);
    sodium_bin2hex(out->id, sizeof out->id, out->hash.bytes, 4);
}

void
live_token_make(const uint8_t chance[16], char text[LIVE_TOKEN_CHARS], struct live_token *out)
{
    memset(out, 0, sizeof *out);
    memcpy(text, "hr_", 3);
    sodium_bin2hex(text + 3, LIVE_TOKEN_CHARS - 3, chance, 16);
    keep(text, out);
}

void
live_token_of_client(const char *issuer, struct live_token *out)
{
    *out = (struct live_token){.role = LIVE_INTEGRATION};
    snprintf(out->name, sizeof out->name, "%s", issuer);
    /* Another function than that of tokens, so that no text has this hash. */
    (void)crypto_generichash(out->hash.bytes, HASH_BYTES, (const uint8_t *)issuer,
                             strlen(issuer), NULL, 0);
    sodium_bin2hex(out->id, sizeof out->id, out->hash.bytes, 4);
}

/* Read "doctor,expires=1800000000,patients=500". */
static bool
read_role(char *text, struct live_token *t)
{
    char *rest;
    const char *role = strtok_r(text, ",", &rest);
    t->role = role == NULL ? LIVE_NOBODY : find_role(role);
    for (const char *one; role != NULL && (one = strtok_r(NULL, ",", &rest)) != NULL;) {
        if (strcmp(one, "bound") == 0) {
            t->bound = true;
            continue;
        }
        if (live_token_add_roles(t, one)) {
            continue;
        }
        int end = 0;
        if (sscanf(one, "member=%64s%n", t->member, &end) == 1 && one[end] == '\0') {
            continue;
        }
        bool expires = sscanf(one, "expires=%12" SCNd64 "%n", &t->expires_s, &end) == 1;
        if (!expires && sscanf(one, "patients=%7" SCNu32 "%n", &t->patients, &end) != 1) {
            return false;
        }
        if (one[end] != '\0' || (expires ? t->expires_s <= 0 : t->patients == 0) ||
            t->patients > LIVE_PATIENTS_MAX) {
            return false;
        }
    }
    return t->role != LIVE_NOBODY;
}

/* Read one line, without its end. */
static bool
read_line(const char *line, struct live_token *t)
{
    char hash[2 * HASH_BYTES + 1], role[256];
    int name = 0;
    memset(t, 0, sizeof *t);
    if (sscanf(line, "%64s %255s %" SCNd64 " %" SCNd64 " %n", hash, role, &t->made_s,
               &t->revoked_s, &name) != 4 ||
        name == 0 || strlen(line + name) >= sizeof t->name ||
        sodium_hex2bin(t->hash.bytes, HASH_BYTES, hash, strlen(hash), NULL, NULL, NULL) != 0 ||
        strlen(hash) != 2 * HASH_BYTES || !read_role(role, t)) {
        return false;
    }
    snprintf(t->name, sizeof t->name, "%s", line + name);
    sodium_bin2hex(t->id, sizeof t->id, t->hash.bytes, 4);
    return true;
}

void
live_tokens_add(struct live_tokens *tokens, const struct live_token *t)
{
    if (tokens->places == NULL) {
        tokens->places = json_object();
    }
    list_grow(&tokens->at, &tokens->room, tokens->count + 1, sizeof *t);
    if (json_object_get(tokens->places, t->id) == NULL) {
        json_object_set_new(tokens->places, t->id, json_integer((json_int_t)tokens->count));
    }
    tokens->at[tokens->count++] = *t;
}

void
live_tokens_clear(struct live_tokens *tokens)
{
    free(tokens->at);
    json_decref(tokens->places);
    *tokens = (struct live_tokens){0};
}

enum status
live_tokens_read(struct view file, struct live_tokens *out, size_t *line)
{
    live_tokens_clear(out);
    *line = 0;
    for (size_t at = 0; at < file.count;) {
        const uint8_t *end = memchr(file.bytes + at, '\n', file.count - at);
        size_t count = end == NULL ? file.count - at : (size_t)(end - file.bytes) - at;
        char text[LINE_CHARS];
        struct live_token t;
        ++*line;
        if (count >= sizeof text || out->count == LIVE_TOKENS_MAX) {
            return STATUS_MALFORMED;
        }
        memcpy(text, file.bytes + at, count);
        text[count] = '\0';
        if (strlen(text) != count || !read_line(text, &t)) {
            return STATUS_MALFORMED;
        }
        live_tokens_add(out, &t);
        at += count + 1;
    }
    return STATUS_OK;
}

void
live_tokens_write(const struct live_tokens *tokens, char **out, size_t *size)
{
    size_t room = tokens->count * LINE_CHARS + 1;
    char *text = xmalloc(room);
    *out = text;
    *size = 0;
    for (size_t i = 0; i < tokens->count; i++) {
        const struct live_token *t = &tokens->at[i];
        char hash[2 * HASH_BYTES + 1], expires[32] = "", patients[24] = "";
        char roles[LIVE_ROLES_CHARS];
        sodium_bin2hex(hash, sizeof hash, t->hash.bytes, HASH_BYTES);
        if (t->expires_s != 0) {
            snprintf(expires, sizeof expires, ",expires=%" PRId64, t->expires_s);
        }
        if (t->patients != 0) {
            snprintf(patients, sizeof patients, ",patients=%" PRIu32, t->patients);
        }
        int n =
            snprintf(text + *size, room - *size, "%s %s%s%s%s%s%s %" PRId64 " %" PRId64 " %s\n",
                     hash, live_token_role_names(t, roles), t->bound ? ",bound" : "", expires,
                     patients, t->member[0] != '\0' ? ",member=" : "", t->member, t->made_s,
                     t->revoked_s, t->name);
        *size += (size_t)n;
    }
}

enum live_token_state
live_token_state(const struct live_token *t, int64_t now_s)
{
    return t->revoked_s != 0                            ? LIVE_TOKEN_REVOKED
           : t->expires_s != 0 && now_s >= t->expires_s ? LIVE_TOKEN_EXPIRED
                                                        : LIVE_TOKEN_VALID;
}

uint32_t
live_token_patients(const struct live_token *t)
{
    return t->patients != 0              ? t->patients
           : t->role == LIVE_INTEGRATION ? LIVE_SYSTEM_PATIENTS
                                         : LIVE_PERSON_PATIENTS;
}

const struct live_token *
live_token_by_text(const struct live_tokens *tokens, const char *text)
{
    struct live_token wanted;
    keep(text, &wanted);
    const struct live_token *t = live_token_by_id(tokens, wanted.id);
    return t != NULL && sodium_memcmp(&t->hash, &wanted.hash, sizeof t->hash) == 0 ? t : NULL;
}

struct live_token *
live_token_by_id(const struct live_tokens *tokens, const char *id)
{
    const json_t *place = json_object_get(tokens->places, id);
    return place == NULL ? NULL : &tokens->at[json_integer_value(place)];
}

const char *
live_token_change_words(const char *what)
{
    static const char *const words[][2] = {{"created", N_("created the token")},
                                           {"invited", N_("invited the holder")},
                                           {"changed", N_("changed the token")},
                                           {"revoked", N_("revoked the token")}};
    return list_label(words, sizeof words / sizeof *words, what, _("This line is damaged."));
}
