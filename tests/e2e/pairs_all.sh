#!/usr/bin/env bash
# Tier: full
# Goal: a restore, an erasure or a wait in quarantine undoes no decision, in any replication mode.
# Method: all shared scenarios, and again those that do not choose a mode themselves.
. tests/e2e/lib/common.sh
# shellcheck source=tests/e2e/lib/pairs.sh
. "$lib/pairs.sh"
export JOBS=6
# upgrade_x_restore uses the fixed ports of the frozen data directories, like frozen.sh.
(flock 9 && pairs upgrade_x_restore) 9<"$pairs/../../compat/check.sh"
mapfile -t names < <(basename -s .sh "$pairs"/*_x_*.sh | grep -v '^upgrade')
pairs "${names[@]}"
mapfile -t names < <(basename -s .sh "$pairs"/{move,hold,waiting,erase,restore}_x_*.sh)
for mode in full digest; do
    HR_REPLICATION=$mode pairs "${names[@]}"
done
