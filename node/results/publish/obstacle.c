#include "node/results/publish/obstacle.h"

#include <stddef.h>

#include "proto/words.h"

static const char *const texts[] = {
    [OBSTACLE_MOVED] =
        N_("it corrects a report that was moved to another patient, but still names the "
           "former one; have the laboratory send it for the right patient"),
    [OBSTACLE_CODES] =
        N_("before the restore this report was published with items that the code map "
           "now lacks; map its codes again, then run huren import --retry"),
    [OBSTACLE_OTHER_HOST] =
        N_("it was examined on a day on which another node served this institution; send "
           "it to that node"),
    [OBSTACLE_NEW_HOST] =
        N_("this institution has moved here from another node: repeat its opt-outs and "
           "erasures, then run huren optout confirm and huren import --retry, for a "
           "clinic with --member CODE"),
    [OBSTACLE_MERGED] = N_("its patient number was merged into another patient's; say whose "
                           "the number is with huren move, then run huren import --retry"),
    [OBSTACLE_LINK_WITHOUT_NAME] =
        N_("its patient number was linked without a name, which must agree too; import the "
           "patient table again with the column name"),
    [OBSTACLE_LINK_OTHER_NAME] =
        N_("its patient number is linked to somebody of another name; correct the patient "
           "table, or send the report again with the patient's own ID number"),
    [OBSTACLE_LINK_OTHER_AGE] =
        N_("its patient number is linked to somebody of another sex or another age, perhaps a "
           "relative; send the report again with the patient's own ID number"),
    [OBSTACLE_LINK_SHARED] = N_("its patient number was used for several people; send the "
                                "report again with the patient's own ID number")};

const char *
obstacle_text(long long obstacle)
{
    const bool is_known =
        obstacle > OBSTACLE_NONE && (size_t)obstacle < sizeof texts / sizeof *texts;
    return is_known ? _(texts[obstacle]) : "";
}
