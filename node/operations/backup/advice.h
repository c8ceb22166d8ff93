/* backup/advice.h: what both `huren restore` and its task tell a hospital's operator. */
#ifndef NODE_BACKUP_ADVICE_H
#define NODE_BACKUP_ADVICE_H

#include "proto/words.h"

static inline const char *
restore_advice(void)
{
    return _("The restore may have undone opt-outs, opt-ins, erasures, grants, revocations and "
             "moves since the backup. Repeat the opt-outs now, and the others once this node "
             "can sign. Until then, telephone critical corrections to the hospitals that may "
             "have used the result.");
}

#endif
