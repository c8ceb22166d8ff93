/* lookup/answer/caveat_list.c: adds caveats to a list, the most severe first. */
#include "proto/base.h"

#include "node/exchange/lookup/answer/caveat_find.h"
#include "proto/plural.h"

static bool
comes_before(const struct caveat *a, const struct caveat *b)
{
    return a->severity != b->severity ? a->severity > b->severity : a->kind < b->kind;
}

static struct caveat *
insert(struct caveat_list *list, struct caveat *caveat)
{
    struct caveat **at = &list->first;
    while (*at != NULL && !comes_before(caveat, *at)) {
        at = &(*at)->next;
    }
    caveat->next = *at;
    return *at = caveat;
}

struct caveat *
caveat_add(struct caveat_list *list, enum caveat_kind kind, const char *format, ...)
{
    /* A dummy to return if the arena is exhausted, in which case the whole answer fails. */
    static thread_local struct caveat lost;

    /* Most texts fit here, and need formatting only once. */
    char usual[512] = "";
    va_list arguments;
    va_start(arguments, format);
    int length = plural_vsnprintf(usual, sizeof usual, format, arguments);
    va_end(arguments);

    size_t bytes = length < 0 ? 1 : (size_t)length + 1;
    struct caveat *caveat = pb_take(list->memory, sizeof *caveat + bytes);
    list->against = list->against || caveat_class(kind)->against;
    if (caveat == NULL) {
        return &lost;
    }

    *caveat = (struct caveat){.kind = kind,
                              .severity = caveat_class(kind)->severity,
                              .against = caveat_class(kind)->against};
    caveat->only_earlier = kind == CAVEAT_KIND_history || kind == CAVEAT_KIND_newer_value ||
                           kind == CAVEAT_KIND_newer_critical ||
                           kind == CAVEAT_KIND_newer_assay || kind == CAVEAT_KIND_too_old;
    if (bytes <= sizeof usual) {
        memcpy(caveat->text, usual, bytes - 1); /* pb_take zeroed the terminating byte. */
    } else {
        va_start(arguments, format);
        plural_vsnprintf(caveat->text, bytes, format, arguments);
        va_end(arguments);
    }
    return insert(list, caveat);
}

struct caveat *
caveat_lower(struct caveat_list *list, struct caveat *caveat, enum caveat_severity to)
{
    for (struct caveat **at = &list->first; *at != NULL; at = &(*at)->next) {
        if (*at == caveat) {
            *at = caveat->next;
            caveat->severity = to;
            return insert(list, caveat);
        }
    }
    return caveat; /* `caveat` is not in the list, because the arena was exhausted. */
}

const char *
caveat_hospital(struct pb_arena *memory, const char *name, const char *telephone)
{
    size_t bytes = strlen(name) + strlen(telephone) + 32;
    char *out = telephone[0] == '\0' ? NULL : pb_take(memory, bytes);
    if (out == NULL) {
        return name;
    }
    snprintf(out, bytes, _("%s (telephone %s)"), name, telephone);
    return out;
}
