#include "node/core/commands/form_revision.h"

#include "node/core/commands/cli.h"

/* A longer text would leave a message no room for the one that has replaced it. */
enum { QUOTED_BYTES_MAX = 600 };

/* A text may be one of our own words, such as "tertiary". */
static const char *
words_of(const char *text)
{
    return text[0] == '\0' ? "" : _(text);
}

int
form_revision_refuse(struct cli *cli, const json_t *seen, const json_t *now)
{
    (void)cli_error(cli, CLI_NO,
                    "Somebody else has changed this meanwhile, or the form was sent twice, so "
                    "it was not saved. Check what holds now.");

    json_auto_t *shown = json_deep_copy(seen);
    for (void *at = json_object_iter(shown); at != NULL;
         at = json_object_iter_next(shown, at)) {
        const char *label = json_object_iter_key(at);
        if (json_equal(json_object_iter_value(at), json_object_get(now, label))) {
            continue;
        }
        if (strlen(json_text(seen, label)) > QUOTED_BYTES_MAX) {
            (void)cli_error(cli, CLI_NO, "%s is now \"%s\".", _(label), json_text(now, label));
        } else if (json_is_string(json_object_iter_value(at))) {
            (void)cli_error(cli, CLI_NO, "%s was \"%s\", and is now \"%s\".", _(label),
                            words_of(json_text(seen, label)), words_of(json_text(now, label)));
        } else {
            (void)cli_error(cli, CLI_NO, "Changed meanwhile: %s.", _(label));
        }
    }
    return CLI_NO;
}

int
form_revision_check(struct cli *cli, const json_t *seen, const json_t *now)
{
    return seen == NULL || json_equal(seen, now) ? CLI_YES
                                                 : form_revision_refuse(cli, seen, now);
}
