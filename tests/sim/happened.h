/* happened.h: counts the faults that struck in a sweep, so that one that never strikes is
 * noticed. */
#ifndef TESTS_SIM_HAPPENED_H
#define TESTS_SIM_HAPPENED_H

#define HAPPENED_MAP(X)                                                                        \
    X(HAPPENED_LOST, "frames lost")                                                            \
    X(HAPPENED_PUSH_LOST, "pushed heads lost, when nothing else was")                          \
    X(HAPPENED_TWICE, "frames doubled")                                                        \
    X(HAPPENED_LATE, "frames minutes late")                                                    \
    X(HAPPENED_OVERTAKEN, "frames that overtook another")                                      \
    X(HAPPENED_CHANGED, "bytes of streams changed on the way")                                 \
    X(HAPPENED_PAIRS, "times pairs were cut")                                                  \
    X(HAPPENED_ONE_WAY, "times some were heard by nobody")                                     \
    X(HAPPENED_MINORITY, "times a minority was alone")                                         \
    X(HAPPENED_FLAPPING, "phases with flapping links")                                         \
    X(HAPPENED_CRASH, "kills")                                                                 \
    X(HAPPENED_REFUSED_STORE, "stores that refused")                                           \
    X(HAPPENED_CLOCK_HOUR, "clocks an hour or less off")                                       \
    X(HAPPENED_CLOCK_YEARS, "clocks ten years off")                                            \
    X(HAPPENED_CLOCK_STUCK, "clocks standing still")                                           \
    X(HAPPENED_CLOCK_BACK, "clocks running backwards")                                         \
    X(HAPPENED_KEY, "new keys")                                                                \
    X(HAPPENED_REVOKED, "keys stolen and revoked")                                             \
    X(HAPPENED_THEFT, "heads by a stolen key, shown to somebody")                              \
    X(HAPPENED_ROOT, "new roots")                                                              \
    X(HAPPENED_LEFT, "members that left")                                                      \
    X(HAPPENED_BACK, "members that came back")                                                 \
    X(HAPPENED_EPOCH, "network keys that ended")                                               \
    X(HAPPENED_LATE_ENTRY, "entries under an ended key, late")                                 \
    X(HAPPENED_CLOSED_ENTRY, "entries under an ended key, 60 days later")                      \
    X(HAPPENED_WITNESSES_OFF, "times all witnesses were off, for hours")                       \
    X(HAPPENED_AUTHOR_OFF, "times a liar alone had the newest entries of who was off")         \
    X(HAPPENED_RESTORE, "homes put back to an old copy")                                       \
    X(HAPPENED_ROLLBACK, "restores that lost signed entries")                                  \
    X(HAPPENED_FORGED, "forged frames")                                                        \
    X(HAPPENED_REPLAYED, "replayed frames")                                                    \
    X(HAPPENED_FLOOD, "frames of a flood")                                                     \
    X(HAPPENED_ROSTER, "rosters that nobody signed")                                           \
    X(HAPPENED_ROSTER_REFUSED, "charter documents refused")                                    \
    X(HAPPENED_LIE_NAMES, "logs named that nobody signed")                                     \
    X(HAPPENED_LIE_SIZES, "logs called larger than they are")                                  \
    X(HAPPENED_LIE_DOCUMENTS, "charter documents that do not exist, or given late")            \
    X(HAPPENED_LIE_REFUSED, "ranges refused by who claimed to have them")                      \
    X(HAPPENED_LIE_SLOW, "ranges given late, some entry by entry")                             \
    X(HAPPENED_LIE_RECONNECT, "sessions ended again and again")                                \
    X(HAPPENED_LIE_LOGS, "heads of logs that members does not name")                           \
    X(HAPPENED_LIE_SPY, "questions about what only others may read")                           \
    X(HAPPENED_LIE_ROSTER, "rosters that nobody signed, by a liar")                            \
    X(HAPPENED_LIE_HELD, "held reports under patients of others")                              \
    X(HAPPENED_LIE_PLANT, "hundreds of entries under a patient of others")                     \
    X(HAPPENED_LIE_GROW, "thousands of entries at once")                                       \
    X(HAPPENED_LIE_NOISE, "entries that are none")                                             \
    X(HAPPENED_FORK, "forks told")

#define HAPPENED_ENUM(name, text) name,
enum happened { HAPPENED_MAP(HAPPENED_ENUM) HAPPENED_COUNT };
enum { HAPPENED_LIES = HAPPENED_LIE_NAMES }; /* the first thing that a liar does (liar.h) */

#endif
