/* lookup/answer/caveat.h: what a doctor has to know about a result, an ordered item or a
 * look-up.
 *
 * caveat_find.h computes the caveats from the typed answer.  The JSON answer carries them as
 * `caveats` in each result, in each entry of `items` and in the look-up itself, the most severe
 * first.  An interface prints each text according to its severity.  It thus needs no change to
 * show a new kind. */
#ifndef NODE_LOOKUP_CAVEAT_H
#define NODE_LOOKUP_CAVEAT_H

#include "proto/answer.pb-c.h"
#include "proto/base.h"

enum caveat_severity { CAVEAT_INFO, CAVEAT_WARNING, CAVEAT_CRITICAL };
enum caveat_scope { CAVEAT_OF_RESULT, CAVEAT_OF_ITEM, CAVEAT_OF_LOOKUP };

/* Each row gives a caveat kind's name, its highest severity, whether it is a reason not to rely
 * on the result, and its scope.  Caveats of equal severity are shown in this order. */
#define CAVEAT_KINDS(X)                                                                        \
    X(critical, CRITICAL, true, RESULT)                                                        \
    X(newer_critical, CRITICAL, true, RESULT)                                                  \
    X(corrected_after_use, CRITICAL, true, RESULT)                                             \
    X(withdrawn_after_use, CRITICAL, true, RESULT)                                             \
    X(identity, CRITICAL, true, RESULT)                                                        \
    X(groups_differ, CRITICAL, true, RESULT)                                                   \
    X(related_critical, WARNING, true, RESULT)                                                 \
    X(unmatched, WARNING, true, RESULT)                                                        \
    X(withdrawn, WARNING, true, RESULT)                                                        \
    X(replaced, WARNING, true, RESULT)                                                         \
    X(corrected, WARNING, true, RESULT)                                                        \
    X(not_final, WARNING, true, RESULT)                                                        \
    X(not_opened, WARNING, true, RESULT)                                                       \
    X(newer_value, WARNING, true, RESULT)                                                      \
    X(changed, WARNING, true, RESULT)                                                          \
    X(birth_date, WARNING, true, RESULT)                                                       \
    X(doubted, WARNING, true, RESULT)                                                          \
    X(quality_failed, WARNING, true, RESULT)                                                   \
    X(doubtful, WARNING, true, RESULT)                                                         \
    X(other_test, WARNING, true, RESULT)                                                       \
    X(implausible, WARNING, true, RESULT)                                                      \
    X(beyond_limits, WARNING, true, RESULT)                                                    \
    X(contradicted, WARNING, true, RESULT)                                                     \
    X(specimen, WARNING, true, RESULT)                                                         \
    X(note, WARNING, true, RESULT)                                                             \
    X(report_note, WARNING, true, RESULT)                                                      \
    X(too_old, WARNING, true, RESULT)                                                          \
    X(future, WARNING, true, RESULT)                                                           \
    X(paper, WARNING, true, RESULT)                                                            \
    X(disputed, WARNING, true, RESULT)                                                         \
    X(newer_software, WARNING, true, RESULT)                                                   \
    X(old_copy, WARNING, true, RESULT)                                                         \
    X(witnesses, WARNING, true, RESULT)                                                        \
    X(clock, WARNING, true, RESULT)                                                            \
    X(related_abnormal, INFO, true, RESULT)                                                    \
    X(history, INFO, true, RESULT)                                                             \
    X(accepted_in_visit, INFO, false, RESULT)                                                  \
    X(same_measurement, INFO, false, RESULT)                                                   \
    X(report_corrected, INFO, false, RESULT)                                                   \
    X(former_member, INFO, false, RESULT)                                                      \
    X(late, INFO, false, RESULT)                                                               \
    X(item_unread, WARNING, false, ITEM)                                                       \
    X(other_assay, INFO, false, ITEM)                                                          \
    X(item_older, INFO, false, ITEM)                                                           \
    X(relative, CRITICAL, false, LOOKUP)                                                       \
    X(correction, CRITICAL, false, LOOKUP)                                                     \
    X(unordered_critical, CRITICAL, false, LOOKUP)                                             \
    X(own_behind, CRITICAL, false, LOOKUP)                                                     \
    X(correction_seen, WARNING, false, LOOKUP)                                                 \
    X(silent, WARNING, false, LOOKUP)                                                          \
    X(refused, WARNING, false, LOOKUP)                                                         \
    X(unseen, WARNING, false, LOOKUP)                                                          \
    X(removed, WARNING, false, LOOKUP)                                                         \
    X(no_key, WARNING, false, LOOKUP)                                                          \
    X(journal_lost, WARNING, false, LOOKUP)                                                    \
    X(clock_wrong, WARNING, false, LOOKUP)                                                     \
    X(no_policy, WARNING, false, LOOKUP)                                                       \
    X(no_pack, WARNING, false, LOOKUP)                                                         \
    X(no_annex, WARNING, false, LOOKUP)                                                        \
    X(left_out, WARNING, false, LOOKUP)                                                        \
    X(contradictions, WARNING, false, LOOKUP)                                                  \
    X(unlinked, WARNING, false, LOOKUP)                                                        \
    X(stale, WARNING, false, LOOKUP)                                                           \
    X(posted, WARNING, false, LOOKUP)                                                          \
    X(travels, WARNING, false, LOOKUP)                                                         \
    X(uncovered, WARNING, false, LOOKUP)                                                       \
    X(drive_late, WARNING, false, LOOKUP)                                                      \
    X(by_drive, INFO, false, LOOKUP)                                                           \
    X(distant, INFO, false, LOOKUP)                                                            \
    X(other_network, INFO, false, LOOKUP)                                                      \
    X(issuer_left, INFO, false, LOOKUP)                                                        \
    X(older, INFO, false, LOOKUP)                                                              \
    X(behind, INFO, false, LOOKUP)

enum caveat_kind {
#define X(name, severity, against, scope) CAVEAT_KIND_##name,
    CAVEAT_KINDS(X)
#undef X
        CAVEAT_KIND_COUNT
};

struct caveat_class {
    const char *name;
    enum caveat_severity severity;
    bool against;
    enum caveat_scope scope;
};

const struct caveat_class *caveat_class(enum caveat_kind kind);

/* "info", "warning" or "critical". */
const char *caveat_severity_name(enum caveat_severity severity);

struct caveat {
    struct caveat *next;
    enum caveat_kind kind;
    enum caveat_severity severity;
    bool against;
    bool only_earlier; /* The caveat says only that the result is old or not the latest. */
    bool retry;        /* Looking up again may help. */
    bool see_all;      /* A look-up of all reports shows more. */
    /* The caveat is about a hospital that is out of reach or has left, or about an undelivered
     * report that is not recent. */
    bool footnote;
    /* The caveat concerns a whole report, so a page shows it once, at the top. */
    bool once;
    bool since_lookup; /* The caveat was added while a page was showing the answer. */
    /* Programs get a caveat for each corrected value, but people read one notice for its
     * report. */
    bool in_notice;      /* Another caveat already tells people of this. */
    const char *notice;  /* If not NULL, this is shown to people instead of `text`. */
    const char *network; /* another network that is worth searching, or NULL */
    /* The ID of a decision, or NULL.  To acknowledge this caveat, record the outcome `read`
     * for that decision. */
    const char *acknowledge;
    /* A caveat of the kind `related_critical` quotes this value, and one of the kind
     * `unordered_critical` may.  The item is empty if its report could not be read. */
    struct quoted_value {
        const char *origin, *item;
        uint64_t leaf;
    } quoted;
    const Hr__Answer__Result *newer; /* the newer result that the caveat refers to, or NULL */
    char text[]; /* The complete message.  It may quote a sender's text, so escape it. */
};

static inline const char *
caveat_words(const struct caveat *caveat)
{
    return caveat->notice != NULL ? caveat->notice : caveat->text;
}

/* A list is sorted by severity, then by kind. */
struct caveat_list {
    struct pb_arena *memory;
    struct caveat *first;
    bool against;
    /* `rechecked`, `lasts` and `superseded` are set only in the caveat list of a result. */
    bool rechecked; /* A later result has ended any danger that this result showed. */
    bool lasts;     /* The result matters for a transfusion, so no later one replaces it. */
    /* The answer has a later value of the same test that counts as a recheck. */
    bool superseded;
};

#define CAVEATS_EACH(one, list)                                                                \
    for (const struct caveat *one = (list)->first; one != NULL; one = one->next)

/* Return the highest severity in the list, or CAVEAT_INFO if the list is empty. */
enum caveat_severity caveat_worst(const struct caveat_list *list);

bool caveats_have_text(const struct caveat_list *list, const char *text);

#endif
