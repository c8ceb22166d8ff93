#include "node/exchange/lookup/answer/caveat.h"

#include "proto/base.h"

const struct caveat_class *
caveat_class(enum caveat_kind kind)
{
    /* Each column has its own names, so a word in the wrong column does not compile. */
    enum { BLIND_NO, BLIND_BLIND_SPOT };
    enum { WINDOW_NO, WINDOW_INTERRUPTS };
    enum { CASE_FILE_NO, CASE_FILE_HIDES_ACCEPTANCE };
    static const struct caveat_class classes[] = {
#define X(name, severity, against, scope, blind, window, case_file)                            \
    {#name,           CAVEAT_##severity,    against, CAVEAT_OF_##scope, BLIND_##blind,         \
     WINDOW_##window, CASE_FILE_##case_file},
        CAVEAT_KINDS(X)
#undef X
    };
    assert(kind < CAVEAT_KIND_COUNT);
    return &classes[kind];
}

const char *
caveat_severity_name(enum caveat_severity severity)
{
    static const char *const names[] = {"info", "warning", "critical"};
    return names[severity];
}

enum caveat_severity
caveat_worst(const struct caveat_list *list)
{
    return list->first == NULL ? CAVEAT_INFO : list->first->severity;
}

bool
caveats_have_text(const struct caveat_list *list, const char *text)
{
    CAVEATS_EACH (caveat, list) {
        if (strcmp(caveat->text, text) == 0) {
            return true;
        }
    }
    return false;
}
