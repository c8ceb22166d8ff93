#include "node/app/web/standards/caller.h"

#include "proto/base.h"

unsigned
caller_find(struct turn *turn)
{
    turn->a->trusted = turn->token.role == LIVE_INTEGRATION;
    if (turn->a->trusted) {
        return 0;
    }
    return turn->token.role == LIVE_NOBODY ? 401 : 403;
}

void
caller_speak(const struct turn *turn)
{
    const char *zh = strstr(turn->q->languages, "zh"), *en = strstr(turn->q->languages, "en");
    (void)words_speak(en != NULL && (zh == NULL || en < zh));
}
