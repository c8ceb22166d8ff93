#include "node/live/standards/caller.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "proto/text.h"
#include "proto/words.h"

/* Tell who runs this node of a caller that is refused. */
static unsigned
refuse(const struct turn *t, const char *why)
{
    const struct site_options *o = &t->site->options;
    char line[300];
    (void)words_speak(o->english);
    snprintf(line, sizeof line, _("a call to %.20s was refused: %s"), t->q->path, _(why));
    o->tell(o->ctx, line);
    caller_speak(t);
    return 401;
}

unsigned
caller_find(struct turn *t, struct live_token *out)
{
    static const char bearer[] = "Bearer ";
    const struct site_options *o = &t->site->options;
    const char *text = t->q->authorization, *why, *issuer;
    if (strncasecmp(text, bearer, sizeof bearer - 1) != 0) {
        return refuse(t, N_("it shows no token"));
    }
    text += strspn(text + sizeof bearer - 2, " ") + sizeof bearer - 2;
    const struct live_token *known = live_token_find(o->tokens(o->ctx), text);
    if (known != NULL) {
        *out = *known;
    } else {
        char own[LIVE_PATH_CHARS_MAX + 300], named[sizeof own], outside[sizeof own];
        const char *scheme = strncmp(o->url, "https:", 6) == 0 ? "https" : "http";
        snprintf(own, sizeof own, "%s%s", o->url, t->q->path);
        snprintf(named, sizeof named, "%s://%.290s%s", scheme, t->q->host, t->q->path);
        snprintf(outside, sizeof outside, "%s%s", o->public_url, t->q->path);
        struct jwt_call call = {{own, named, outside}, t->q->now_s};
        issuer = jwt_check(text_view(text), o->clients(o->ctx), &call, &t->site->used, &why);
        if (issuer == NULL) {
            return refuse(t, why);
        }
        live_token_of_client(issuer, out);
    }
    t->a->trusted = out->role == LIVE_INTEGRATION;
    return t->a->trusted ? 0 : 403;
}

void
caller_speak(const struct turn *t)
{
    const char *zh = strstr(t->q->languages, "zh"), *en = strstr(t->q->languages, "en");
    (void)words_speak(en != NULL && (zh == NULL || en < zh));
}
