/* fixture.h: a site whose commands a test answers, one token of each role, and requests as a
 * browser makes them.  Include after cmocka.h. */
#ifndef TESTS_LIVE_FIXTURE_H
#define TESTS_LIVE_FIXTURE_H

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "node/app/web/session.h"
#include "node/app/web/site.h"
#include "node/core/home/embedded.h"
#include "node/results/import/codes/order_items.h"
#include "proto/text.h"

static struct site *site;
static struct policy_set *policy;
static struct live_tokens tokens;
static char tokens_of[LIVE_ROLES][LIVE_TOKEN_CHARS];
static int64_t now_s;
static uint8_t chance;
static const char *accept = ""; /* header of the next requests */
static char said[8192];         /* all questions and commands since the last request */

/* Note the words of a command, each with "|" behind it; they are returned. */
static inline const char *
hear(const char *const *words)
{
    size_t before = strlen(said);
    for (size_t i = 0; words[i] != NULL; i++) {
        size_t used = strlen(said);
        snprintf(said + used, sizeof said - used, "%s|", words[i]);
    }
    return said + before;
}

/* Note a question, as its name and its members in JSON. */
static inline void
hear_question(const struct ask *a, const json_t *question)
{
    char *text = json_dumps(question, JSON_COMPACT);
    hear((const char *const[]){a->name, text, NULL});
    free(text);
}

static inline const struct live_tokens *
all_tokens(void *ctx)
{
    (void)ctx;
    return &tokens;
}

static inline const struct policy_set *
all_rules(void *ctx)
{
    (void)ctx;
    return policy;
}

static const char *clients_text = "{}";
static char told[300];

static inline const json_t *
all_clients(void *ctx)
{
    static json_t *o;
    (void)ctx;
    json_decref(o);
    o = json_loads(clients_text, 0, NULL);
    return o;
}

static inline void
hear_refusal(void *ctx, const char *line)
{
    (void)ctx;
    snprintf(told, sizeof told, "%s", line);
}

static inline const struct ordered_book *
all_orders(void *ctx)
{
    static struct ordered_book *book;
    (void)ctx;
    if (book == NULL) {
        assert_int_equal(ordered_open(embedded_find("policy/catalog/catalog.csv")->data,
                                      embedded_find("policy/catalog/names.csv")->data,
                                      embedded_find("policy/catalog/orders.csv")->data, &book),
                         STATUS_OK);
    }
    return book;
}

static inline struct cli *
refuse_services(void *ctx, const struct live_token *token, enum site_form form)
{
    (void)ctx, (void)token, (void)form;
    return NULL;
}

static inline struct site_reply
end_refused(void *ctx, struct cli *cli, int code)
{
    (void)ctx, (void)cli;
    return (struct site_reply){.code = code};
}

/* Open the site with the functions in `o` that run commands. */
static inline int
site_begin(struct site_options o)
{
    char error[200];
    live_tokens_clear(&tokens);
    for (unsigned role = LIVE_DOCTOR; role < LIVE_ROLES; role++) {
        uint8_t random[16] = {(uint8_t)role};
        struct live_token t;
        live_token_make(random, tokens_of[role], &t);
        t.role = (enum live_role)role;
        live_tokens_add(&tokens, &t);
    }
    now_s = 1800000000;
    assert_int_equal(policy_set_load_embedded(&policy, error, sizeof error), STATUS_OK);
    o.institution = "县医院";
    o.begin = o.begin != NULL ? o.begin : refuse_services;
    o.end = o.end != NULL ? o.end : end_refused;
    o.policy = o.all_packs = all_rules;
    o.orders = all_orders;
    o.url = o.public_url = "http://127.0.0.1:8420";
    o.english = true;
    o.tokens = all_tokens;
    o.clients = all_clients;
    o.tell = hear_refusal;
    site = site_open(&o);
    return 0;
}

static inline int
end(void **state)
{
    (void)state;
    site_close(site);
    policy_set_free(policy);
    return 0;
}

/* Ask; the caller frees the body. */
static inline struct live_answer
ask(const char *path, const char *cookie, const char *authorization, const char *body)
{
    struct live_request q = {.post = body != NULL,
                             .path = path,
                             .host = "127.0.0.1:8420",
                             .origin = "",
                             .authorization = authorization,
                             .cookie = cookie,
                             .type = body != NULL && strncmp(body, "--xyz", 5) == 0
                                         ? "multipart/form-data; boundary=xyz"
                                         : "",
                             .accept = accept,
                             .languages = "",
                             .now_s = now_s};
    struct live_answer a = {.status = 200};
    memset(q.chance, ++chance, sizeof q.chance);
    q.chance[16] ^= 0x80; /* The secrets of one request differ. */
    q.body = text_view(body == NULL ? "" : body);
    said[0] = '\0';
    site_answer(site, &q, &a);
    return a;
}

static inline void
expect(struct live_answer a, unsigned status, const char *has, const char *lacks)
{
    assert_int_equal(a.status, status);
    assert_true(has == NULL || (a.body != NULL && strstr(a.body, has) != NULL));
    assert_true(lacks == NULL || a.body == NULL || strstr(a.body, lacks) == NULL);
    free(a.body);
}

/* The proof that the forms of a page need. */
static inline void
take_proof(const char *body, char proof[40])
{
    const char *at = strstr(body, "name=proof value=");
    assert_non_null(at);
    snprintf(proof, 40, "%.32s", at + strlen("name=proof value="));
}

/* Sign in with the token of this role. */
static inline void
sign_in(enum live_role role, char cookie[100], char proof[40])
{
    char body[80];
    snprintf(body, sizeof body, "token=%s", tokens_of[role]);
    struct live_answer a = ask("/login", "", "", body);
    assert_int_equal(a.status, 303);
    assert_non_null(strstr(a.cookie, "HttpOnly"));
    snprintf(cookie, 100, "%.*s", (int)strcspn(a.cookie, ";"), a.cookie);
    free(a.body);
    a = ask("/", cookie, "", NULL);
    assert_int_equal(a.status, 200);
    take_proof(a.body, proof);
    free(a.body);
}

#endif
