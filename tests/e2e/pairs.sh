#!/usr/bin/env bash
# Tier: change
# Goal: a restore, an erasure or a wait in quarantine undoes no decision.
# Method: four of the shared scenarios, on real nodes.  pairs_all.sh runs the rest.
. tests/e2e/lib/common.sh
# shellcheck source=tests/e2e/lib/pairs.sh
. "$lib/pairs.sh"
pairs move_x_restore hold_x_waiting waiting_x_withdrawal move_x_erase_x_resend
