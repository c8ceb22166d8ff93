/* territory.h: where members lie, and which of them an auditor oversees.
 *
 * A code of GB/T 2260 has two digits each for the province, the city and the county.  Trailing
 * pairs of zeros stand for the whole: 420200 and 4202 both contain 420281.  Pure. */
#ifndef NODE_CHARTER_TERRITORY_H
#define NODE_CHARTER_TERRITORY_H

#include "node/core/charter/charter.h"

enum { TERRITORY_CHARS = 7 };

/* Copy a territory code to `out` without its trailing pairs of zeros.  Returns false unless the
 * code has 2, 4 or 6 digits. */
bool territory_read(const char *code, char out[TERRITORY_CHARS]);

/* Whether the territory `code` lies in `area`.  An empty `area` contains every code, and an
 * empty `code` lies only in the empty area. */
bool territory_contains(const char *area, const char *code);

/* Whether the code names a whole province.  Municipalities such as Beijing count as cities. */
bool territory_is_province(const char *code);

/* The city in which a code lies, as territory_read writes it; "" if it names none. */
void territory_city(const char *code, char out[TERRITORY_CHARS]);

/* Whether two members are known to lie in different cities, and share no alliance. */
bool charter_are_distant(const Hr__MemberRow *a, const Hr__MemberRow *b);
/* Whether a node and all clinics that it ever hosts are distant from `us`.  False if `us` is
 * NULL. */
bool charter_is_distant_node(const struct charter *charter, const Hr__MemberRow *us,
                             const Hr__MemberRow *node);
/* Whether two members have the same territory, usually a county, or share an alliance. */
bool charter_are_neighbours(const Hr__MemberRow *a, const Hr__MemberRow *b);

/* Whether `auditor`, which may be NULL, gets the exchange logs, samples and figures of `node`.
 * A hosted clinic's entries are in its host's log, so pass the host (charter_node_at). */
bool charter_oversees(const struct charter *charter, const Hr__MemberRow *auditor,
                      const char *node);

/* Whether `us`, which may be NULL, is an auditor whose territory excludes this other node.  It
 * may still hold that node's older entries, which then belong in no audit and no figure. */
bool charter_excludes(const struct charter *charter, const Hr__MemberRow *us, const char *node);

#endif
