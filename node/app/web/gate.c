#include "node/app/web/gate.h"

#include "proto/base.h"
#include <strings.h>

#include "node/app/web/problem.h"
#include "node/app/web/turn.h"
#include "proto/list.h"
#include "proto/patient/identifier.h"

enum { MINUTE_S = 60, TYPE_CHARS = 8 };

void
gate_clear(struct gate *gate)
{
    for (size_t i = 0; i < gate->quota_count; i++) {
        quota_clear(&gate->quotas[i]);
    }
    free(gate->quotas);
    usage_clear(&gate->usage);
    json_decref(gate->order_names);
    json_decref(gate->attempts);
    gate->order_names = gate->attempts = NULL;
}

/* ---- tokens ---- */

/* Times are kept to the minute, so that a busy token does not cause a write per request. */
static void
stamp(struct usage *usage, int64_t *at_s, int64_t now_s)
{
    if (*at_s / MINUTE_S != now_s / MINUTE_S) {
        *at_s = now_s;
        usage->changed = true;
    }
}

static bool
accept_token(struct turn *turn, const struct live_token *token)
{
    struct gate *gate = &turn->site->gate;
    enum live_token_state state = live_token_state(token, turn->q->now_s);
    memcpy(turn->shown, token->id, sizeof turn->shown);
    if (state != LIVE_TOKEN_VALID && state != LIVE_TOKEN_EXPIRED) {
        turn->refusal = N_("its token was revoked");
        return false;
    }

    size_t row = usage_row(&gate->usage, token->id);
    assert(row != SIZE_MAX);
    list_grow(&gate->quotas, &gate->quota_room, row + 1, sizeof *gate->quotas);
    while (gate->quota_count <= row) {
        gate->quotas[gate->quota_count++] = (struct quota){0};
    }

    stamp(&gate->usage, &gate->usage.tokens[row].used_s, turn->q->now_s);
    if (state == LIVE_TOKEN_EXPIRED) {
        /* The attempt was recorded above, which keeps the warning about this expired token
         * active. */
        turn->expired = true;
        turn->refusal = N_("its token has expired");
        return false;
    }

    turn->token = *token;
    return true;
}

static const struct live_tokens *
tokens_of(struct turn *turn)
{
    const struct live_tokens *tokens = turn->site->options.tokens(turn->site->options.ctx);
    turn->is_unanswered |= tokens->lacks_tokens;
    return tokens;
}

bool
gate_id(struct turn *turn, const char *id)
{
    const struct live_token *token = live_token_by_id(tokens_of(turn), id);
    return token != NULL && accept_token(turn, token);
}

const struct accounts *
gate_accounts(const struct turn *turn)
{
    static const struct accounts none;
    const struct site_options *options = &turn->site->options;
    return options->accounts == NULL ? &none : options->accounts(options->ctx);
}

/* Return why this token cannot authenticate the request by its text alone, or NULL if it
 * can. */
static const char *
refusal_of(const struct turn *turn, const struct live_token *token)
{
    if (token == NULL) {
        return N_("its token is unknown");
    }
    if (token->role == LIVE_PROXY) {
        return N_("a proxy's token only names users");
    }
    const bool is_person = live_token_is_personal(token) && !live_is_health(turn->q->path);
    return is_person && gate_accounts(turn)->level == LEVEL_3
               ? N_("level 3 refuses the tokens of people")
               : NULL;
}

bool
gate_text(struct turn *turn, const char *text)
{
    const struct live_token *token = live_token_by_text(tokens_of(turn), text);
    turn->guessed = token == NULL;
    turn->refusal = refusal_of(turn, token);
    snprintf(turn->shown, sizeof turn->shown, "%s", token == NULL ? "" : token->id);
    return turn->refusal == NULL && accept_token(turn, token);
}

bool
gate_proxy(struct turn *turn, char member[INSTITUTION_CHARS_MAX + 1])
{
    const struct live_token *token = live_token_by_text(tokens_of(turn), turn->q->proxy_token);
    /* Check the proxy's token on a copy of the turn, so that the request never acts with that
     * token. */
    struct turn of_proxy = *turn;
    turn->guessed = token == NULL;
    if (token == NULL || token->role != LIVE_PROXY || !accept_token(&of_proxy, token)) {
        turn->refusal = N_("it names a user without a valid token of a proxy");
        return false;
    }
    memcpy(member, token->member, sizeof token->member);
    return true;
}

/* Authenticate with a JWT, whose audience must be the request's URL.  Behind a proxy the Host
 * header is not used for that URL, because the same host may serve another node under another
 * prefix. */
static bool
accept_jwt(struct turn *turn, const char *text)
{
    const struct site_options *options = &turn->site->options;
    char own[LIVE_PATH_CHARS_MAX + 300], named[sizeof own], outside[sizeof own];
    const char *scheme = strncmp(options->url, "https:", 6) == 0 ? "https" : "http";
    struct live_token token;
    snprintf(own, sizeof own, "%s%s", options->url, turn->q->path);
    snprintf(named, sizeof named, "%s://%.290s%s", scheme, turn->q->host, turn->q->path);
    snprintf(outside, sizeof outside, "%s%s", options->public_url, turn->q->path);
    struct jwt_call call = {{own, outside, options->proxied ? NULL : named}, turn->q->now_s};
    const char *issuer = jwt_check(text_view(text), options->clients(options->ctx), &call,
                                   &turn->site->gate.jwts, &turn->refusal);
    if (issuer == NULL) {
        turn->is_unanswered |= tokens_of(turn)->lacks_clients;
        return false;
    }

    turn->guessed = false;
    live_token_of_client(issuer, &token);
    return accept_token(turn, &token);
}

bool
gate_bearer(struct turn *turn)
{
    static const char bearer[] = "Bearer";
    const char *text = turn->q->authorization;
    size_t scheme = strcspn(text, " \t");
    if (turn->q->admitted[0] != '\0') {
        /* The token was checked before the body arrived.  Use its id, because a JWT is accepted
         * only once. */
        return gate_id(turn, turn->q->admitted);
    }
    if (scheme != strlen(bearer) || strncasecmp(text, bearer, scheme) != 0) {
        turn->refusal = N_("it shows no token");
        return false;
    }

    text += scheme + strspn(text + scheme, " \t");
    return gate_text(turn, text) ||
           (turn->guessed && strncmp(text, "hr_", 3) != 0 && accept_jwt(turn, text));
}

/* ---- the patient limit ---- */

/* Hash a patient's normalized number, so that different spellings of it count once. */
static uint64_t
hash_patient(const struct gate *gate, const char *patient)
{
    char type[TYPE_CHARS], value[IDENTIFIER_CHARS_MAX + 1], normal[sizeof type + sizeof value];
    size_t count = strcspn(patient, ":");
    struct view given = text_view(patient + count + (patient[count] == ':'));
    uint64_t hash;
    snprintf(type, sizeof type, "%.*s", (int)count, patient);
    const char *kind = identifier_type_of(type, given);
    if (identifier_normalise(kind, given, text_view(""), IDENTIFIER_ANY_DAY, value, NULL) ==
        STATUS_OK) {
        snprintf(normal, sizeof normal, "%s:%s", kind, value);
        patient = normal;
    }

    (void)crypto_shorthash((uint8_t *)&hash, (const uint8_t *)patient, strlen(patient),
                           gate->key);
    sodium_memzero(value, sizeof value);
    sodium_memzero(normal, sizeof normal);
    return hash;
}

bool
gate_patient(struct turn *turn, const char *patient)
{
    struct gate *gate = &turn->site->gate;
    if (turn->site->options.count_patient != NULL) {
        turn->a->retry_s = turn->site->options.count_patient(patient);
        return turn->a->retry_s == 0;
    }

    /* Derive the key by hashing, because parts of the random bytes in `chance` become public
     * ids. */
    if (!gate->keyed) {
        (void)crypto_generichash(gate->key, sizeof gate->key, turn->q->chance,
                                 sizeof turn->q->chance, NULL, 0);
        gate->keyed = true;
    }

    size_t row = usage_row(&gate->usage, turn->token.id);
    assert(row < gate->quota_count);
    turn->a->retry_s = quota_take(&gate->quotas[row], hash_patient(gate, patient),
                                  live_token_patients(&turn->token), turn->q->now_s);
    if (turn->a->retry_s > 0) {
        stamp(&gate->usage, &gate->usage.tokens[row].limited_s, turn->q->now_s);
    }
    return turn->a->retry_s == 0;
}

bool
gate_question(struct turn *turn, const struct ask *ask, const json_t *question)
{
    for (const struct ask_member *member = ask->members; member->name != NULL; member++) {
        if (member->how == ASK_PATIENT) {
            return gate_patient(turn, json_text(question, member->name));
        }
    }
    return true;
}

const char *
gate_limit_text(void)
{
    return _(
        "Nothing was looked up: this token has reached its limit of different patients per "
        "hour. Try again later, or ask the IT department to raise the limit.");
}

/* ---- the answer ---- */

/* Only failures are delayed, and no address or token is ever locked.  All users behind a proxy
 * share one address, so a lock would let a stranger keep the physicians out. */
bool
gate_finish(struct turn *turn)
{
    struct gate *gate = &turn->site->gate;
    struct live_answer *answer = turn->a;
    if (answer->retry_s > 0) {
        answer->status = 429;
    } else if (turn->is_unanswered && turn->token.role == LIVE_NOBODY) {
        live_problem(answer, 503, NULL, "the node cannot read its tokens now: try again");
    }
    if (turn->refusal == NULL || turn->token.role != LIVE_NOBODY ||
        (answer->status != 401 && answer->status != 403)) {
        return false;
    }

    if (turn->guessed) {
        gate->failures =
            gate->failure_minute == turn->q->now_s / MINUTE_S ? gate->failures + 1 : 1;
        gate->failure_minute = turn->q->now_s / MINUTE_S;
        answer->delayed = gate->failures > GATE_FREE_FAILURES;
    }
    return true;
}
