#include "tests/sim/restore.h"

#include "tests/sim/node.h"

/* May `n` be restored from its backup? Only if most witnesses hold what it has shown:
 * otherwise nobody could give it back (DESIGN 10). */
static bool
may_restore(struct world *w, const struct node *n)
{
    size_t have = 0, of = 0;
    if (!n->has_backup || !node_honest(n) || n->restored || w->members[n->member].left) {
        return false;
    }
    for (int i = 0; i < w->count; i++) {
        const struct node *o = &w->nodes[i];
        if (o != n && w->members[o->member].witness) {
            of++;
            have += node_honest(o) && o->largest[n->member] >= n->history->signed_size &&
                    !o->restored;
        }
    }
    return have > of / 2;
}

/* A restored witness signs only heads above those that others had cosigned. What it alone had
 * cosigned is lost with its disk, so the checks must forget it. */
static void
forget_cosigned(struct world *w, struct node *n)
{
    for (int m = 0; m < w->member_count; m++) {
        uint64_t most = 0;
        for (int i = 0; i < w->count; i++) {
            if (i != n->number && w->nodes[i].cosigned[m] > most) {
                most = w->nodes[i].cosigned[m];
            }
        }
        n->cosigned[m] = n->cosigned[m] < most ? n->cosigned[m] : most;
        n->cosigned_time_s[m] = 0;
    }
}

bool
restore_try(struct world *w, struct node *n)
{
    bool allowed = n != NULL && may_restore(w, n);
    if (allowed) {
        node_restore(w, n);
        forget_cosigned(w, n);
    }
    return allowed;
}
