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
 * on the result, and its scope.  Caveats of equal severity are shown in this order.  The last
 * three columns concern caveats of a whole look-up, and each has its word or NO:
 *
 *   BLIND_SPOT        After the daemon's warning of this kind, no item says "nothing found".
 *                     Silent and unseen hospitals are no warnings, and are judged by item.
 *   INTERRUPTS        It opens the physician's window, unless it is a footnote.  A critical
 *                     caveat does so without this word.
 *   HIDES_ACCEPTANCE  The case file may lack an acceptance.  A silent hospital hides some if
 *                     this node has no copy of its log. */
#define CAVEAT_KINDS(X)                                                                        \
    X(critical, CRITICAL, true, RESULT, NO, NO, NO)                                            \
    X(newer_critical, CRITICAL, true, RESULT, NO, NO, NO)                                      \
    X(corrected_after_use, CRITICAL, true, RESULT, NO, NO, NO)                                 \
    X(withdrawn_after_use, CRITICAL, true, RESULT, NO, NO, NO)                                 \
    X(identity, CRITICAL, true, RESULT, NO, NO, NO)                                            \
    X(groups_differ, CRITICAL, true, RESULT, NO, NO, NO)                                       \
    X(related_critical, WARNING, true, RESULT, NO, NO, NO)                                     \
    X(unmatched, WARNING, true, RESULT, NO, NO, NO)                                            \
    X(withdrawn, WARNING, true, RESULT, NO, NO, NO)                                            \
    X(replaced, WARNING, true, RESULT, NO, NO, NO)                                             \
    X(corrected, WARNING, true, RESULT, NO, NO, NO)                                            \
    X(not_final, WARNING, true, RESULT, NO, NO, NO)                                            \
    X(not_opened, WARNING, true, RESULT, NO, NO, NO)                                           \
    X(newer_value, WARNING, true, RESULT, NO, NO, NO)                                          \
    X(newer_assay, WARNING, true, RESULT, NO, NO, NO)                                          \
    X(changed, WARNING, true, RESULT, NO, NO, NO)                                              \
    X(birth_date, WARNING, true, RESULT, NO, NO, NO)                                           \
    X(doubted, WARNING, true, RESULT, NO, NO, NO)                                              \
    X(changed_elsewhere, WARNING, true, RESULT, NO, NO, NO)                                    \
    X(twin_warns, WARNING, true, RESULT, NO, NO, NO)                                           \
    X(quality_failed, WARNING, true, RESULT, NO, NO, NO)                                       \
    X(doubtful, WARNING, true, RESULT, NO, NO, NO)                                             \
    X(other_test, WARNING, true, RESULT, NO, NO, NO)                                           \
    X(implausible, WARNING, true, RESULT, NO, NO, NO)                                          \
    X(beyond_limits, WARNING, true, RESULT, NO, NO, NO)                                        \
    X(contradicted, WARNING, true, RESULT, NO, NO, NO)                                         \
    X(specimen, WARNING, true, RESULT, NO, NO, NO)                                             \
    X(note, WARNING, true, RESULT, NO, NO, NO)                                                 \
    X(report_note, WARNING, true, RESULT, NO, NO, NO)                                          \
    X(too_old, WARNING, true, RESULT, NO, NO, NO)                                              \
    X(future, WARNING, true, RESULT, NO, NO, NO)                                               \
    X(paper, WARNING, true, RESULT, NO, NO, NO)                                                \
    X(disputed, WARNING, true, RESULT, NO, NO, NO)                                             \
    X(newer_software, WARNING, true, RESULT, NO, NO, NO)                                       \
    X(old_copy, WARNING, true, RESULT, NO, NO, NO)                                             \
    X(witnesses, WARNING, true, RESULT, NO, NO, NO)                                            \
    X(clock, WARNING, true, RESULT, NO, NO, NO)                                                \
    X(related_abnormal, INFO, true, RESULT, NO, NO, NO)                                        \
    X(history, INFO, true, RESULT, NO, NO, NO)                                                 \
    X(accepted_in_visit, INFO, false, RESULT, NO, NO, NO)                                      \
    X(same_measurement, INFO, false, RESULT, NO, NO, NO)                                       \
    X(also_reported, INFO, false, RESULT, NO, NO, NO)                                          \
    X(requested_by, INFO, false, RESULT, NO, NO, NO)                                           \
    X(report_corrected, INFO, false, RESULT, NO, NO, NO)                                       \
    X(former_member, INFO, false, RESULT, NO, NO, NO)                                          \
    X(late, INFO, false, RESULT, NO, NO, NO)                                                   \
    X(item_unread, WARNING, false, ITEM, NO, NO, NO)                                           \
    X(other_assay, INFO, false, ITEM, NO, NO, NO)                                              \
    X(item_older, INFO, false, ITEM, NO, NO, NO)                                               \
    X(relative, CRITICAL, false, LOOKUP, BLIND_SPOT, NO, HIDES_ACCEPTANCE)                     \
    X(correction, CRITICAL, false, LOOKUP, NO, NO, NO)                                         \
    X(unordered_critical, CRITICAL, false, LOOKUP, NO, NO, NO)                                 \
    X(own_behind, CRITICAL, false, LOOKUP, BLIND_SPOT, NO, HIDES_ACCEPTANCE)                   \
    X(correction_seen, WARNING, false, LOOKUP, NO, NO, NO)                                     \
    X(silent, WARNING, false, LOOKUP, NO, INTERRUPTS, HIDES_ACCEPTANCE)                        \
    X(refused, WARNING, false, LOOKUP, NO, INTERRUPTS, NO)                                     \
    X(unseen, WARNING, false, LOOKUP, NO, NO, NO)                                              \
    X(removed, WARNING, false, LOOKUP, BLIND_SPOT, INTERRUPTS, HIDES_ACCEPTANCE)               \
    X(no_key, WARNING, false, LOOKUP, BLIND_SPOT, INTERRUPTS, HIDES_ACCEPTANCE)                \
    X(journal_lost, WARNING, false, LOOKUP, BLIND_SPOT, INTERRUPTS, HIDES_ACCEPTANCE)          \
    X(clock_wrong, WARNING, false, LOOKUP, NO, NO, NO)                                         \
    X(no_policy, WARNING, false, LOOKUP, NO, NO, NO)                                           \
    X(no_pack, WARNING, false, LOOKUP, NO, NO, NO)                                             \
    X(no_annex, WARNING, false, LOOKUP, NO, NO, NO)                                            \
    X(left_out, WARNING, false, LOOKUP, BLIND_SPOT, INTERRUPTS, HIDES_ACCEPTANCE)              \
    X(contradictions, WARNING, false, LOOKUP, BLIND_SPOT, INTERRUPTS, HIDES_ACCEPTANCE)        \
    X(unlinked, WARNING, false, LOOKUP, BLIND_SPOT, NO, NO)                                    \
    X(stale, WARNING, false, LOOKUP, NO, NO, NO)                                               \
    X(posted, WARNING, false, LOOKUP, NO, INTERRUPTS, NO)                                      \
    X(travels, WARNING, false, LOOKUP, NO, INTERRUPTS, NO)                                     \
    X(uncovered, WARNING, false, LOOKUP, BLIND_SPOT, NO, NO)                                   \
    X(drive_late, WARNING, false, LOOKUP, NO, NO, NO)                                          \
    X(by_drive, INFO, false, LOOKUP, NO, NO, NO)                                               \
    X(distant, INFO, false, LOOKUP, NO, NO, NO)                                                \
    X(other_network, INFO, false, LOOKUP, NO, NO, NO)                                          \
    X(issuer_left, INFO, false, LOOKUP, NO, NO, NO)                                            \
    X(older, INFO, false, LOOKUP, NO, NO, NO)                                                  \
    X(behind, INFO, false, LOOKUP, NO, NO, NO)

enum caveat_kind {
#define X(name, ...) CAVEAT_KIND_##name,
    CAVEAT_KINDS(X)
#undef X
        CAVEAT_KIND_COUNT
};

struct caveat_class {
    const char *name;
    enum caveat_severity severity;
    bool against;
    enum caveat_scope scope;
    bool is_blind_spot, interrupts, hides_acceptance;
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
