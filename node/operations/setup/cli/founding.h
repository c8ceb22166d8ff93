/* setup/cli/founding.h: builds the first version of a new network's four charter documents. */
#ifndef NODE_ENROL_CLI_FOUNDING_H
#define NODE_ENROL_CLI_FOUNDING_H

#include "node/oversight/authority/cli/signers.h"
#include "node/oversight/enrol/register_io.h"

enum { FOUNDING_PACKS_MAX = 8 };

struct founding {
    const char *network, *replication;
    struct enrol_hospital authority;
    struct recovery recovery;
    bool basis_required, user_required;
    int64_t now_s;
    bool open_summaries;
    size_t pack_count;
    struct founding_pack {
        char id[INSTITUTION_CHARS_MAX + 1], since[CHARTER_DATE_CHARS], title[ENROL_CELL_CHARS];
        uint8_t hash[HASH_BYTES];
        size_t items;
    } packs[FOUNDING_PACKS_MAX];
};

/* Add to `founding` the built-in rule packs whose territory overlaps the region.  They apply
 * from the day `since`.  If that is NULL, a pack applies from its own start date, or else from
 * 1 January after the year in its id, but then no later than today.  Return false after
 * printing an error. */
MUST_USE bool founding_find_packs(struct cli *cli, struct founding *founding,
                                  const char *region, const char *since);

/* Build, sign and adopt the charter documents.  The authority is the only member, with the keys
 * in the join file `join_path`, and nobody has a quality assessment yet.  Return false after
 * printing an error. */
MUST_USE bool founding_adopt(struct cli *cli, struct founding *founding, struct signers *all,
                             const char *join_path);

#endif
