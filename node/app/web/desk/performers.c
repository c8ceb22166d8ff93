#include "node/app/web/desk/performers.h"

#include "proto/json/json_set.h"

void
performers_add(json_t *performers, const struct order_row *row)
{
    json_set_flag(json_object_in(performers, row->measured->performer), row->measured->name,
                  true);
}

static struct phrase
list_of(json_t *tests)
{
    struct phrase list = {""};
    const char *name;
    json_t *unused;
    json_object_foreach(tests, name, unused)
    {
        phrase_append(&list, _(", "), name);
    }
    return list;
}

struct phrase
performers_phrase(json_t *performers)
{
    struct phrase phrase = {""};
    const char *laboratory;
    json_t *tests;
    json_object_foreach(performers, laboratory, tests)
    {
        if (laboratory[0] == '\0') {
            continue;
        }

        phrase_append(&phrase, _("; "), _("tested by: "));
        phrase_append(&phrase, "", laboratory);
        const struct phrase list = list_of(tests);
        if (json_object_size(performers) > 1 && list.text[0] != '\0') {
            phrase_append(&phrase, _(" ("), list.text);
            phrase_append(&phrase, "", _(")"));
        }
    }
    return phrase;
}
