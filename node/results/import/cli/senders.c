#include "node/results/import/cli/senders.h"

#include "proto/base.h"
#include "proto/plural.h"

enum { LINE_CHARS = 300 };

/* Return the slot of this address.  For a new address, return the slot that has been silent
 * longest. */
static struct sender *
find(struct senders *senders, const char *from)
{
    struct sender *out = &senders->all[0];
    for (size_t i = 0; i < SENDERS_MAX; i++) {
        if (strcmp(senders->all[i].from, from) == 0) {
            return &senders->all[i];
        }
        out = senders->all[i].last_s < out->last_s ? &senders->all[i] : out;
    }
    return out;
}

void
senders_note(struct senders *senders, const char *from, const char *where, int64_t now_s)
{
    char line[LINE_CHARS];
    struct sender *one = find(senders, from);
    const bool is_new = strcmp(one->from, from) != 0;
    if (is_new) {
        *one = (struct sender){.hour_s = now_s};
        snprintf(one->from, sizeof one->from, "%s", from);
        snprintf(line, sizeof line, _("%s sends results"), from);
        senders->say(LOG_LEVEL_INFO, line);
    }

    one->last_s = now_s;
    one->taken += where == NULL;
    one->refused += where != NULL;
    if (where != NULL && one->refused == 1) {
        snprintf(line, sizeof line,
                 where[0] == '\0'
                     ? _("%s: a message was refused; huren quarantine list says why")
                     : _("%s: a message was refused for its %s; huren quarantine "
                         "list says why"),
                 from, where);
        senders->say(LOG_LEVEL_WARNING, line);
    }
}

void
senders_turn(struct senders *senders, int64_t now_s)
{
    char line[LINE_CHARS];
    for (size_t i = 0; i < SENDERS_MAX; i++) {
        struct sender *one = &senders->all[i];
        if (one->from[0] == '\0' || now_s - one->hour_s < SENDERS_HOUR_S) {
            continue;
        }
        if (one->taken + one->refused > 0) {
            plural_snprintf(line, sizeof line,
                            _("%s: %lu messages taken in the last hour, %lu refused"),
                            one->from, one->taken, one->refused);
            one->hour_s = now_s;
            one->taken = one->refused = 0;
        } else {
            snprintf(line, sizeof line, _("%s has sent nothing for an hour"), one->from);
            /* Free the slot, so that the sender's next message is logged as a first one. */
            *one = (struct sender){.from = ""};
        }
        senders->say(LOG_LEVEL_INFO, line);
    }
}
