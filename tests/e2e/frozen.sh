#!/usr/bin/env bash
# Tier: change
# Goal: what 84ed75c and 6e2e3b35 stored opens whole: results, corrections, decisions, backups, evidence and charter.
# Method: their frozen homes, which the shared folder has, run with the new program, and each value is compared.  The
# addresses in these homes are fixed (ports 27481 to 27484), so one release comes after the other.
. tests/e2e/lib/common.sh
frozen=$(realpath -m "${HUREN_SHARED:-../shared}/compat")
[ -f "$frozen/check.sh" ] || { echo "SKIPPED: no frozen homes at $frozen: NOTHING THAT AN OLDER RELEASE STORED WAS OPENED"; exit 0; }
for release in 84ed75c 6e2e3b35; do
    bash "$frozen/check.sh" "$HUREN" "$frozen/$release" >"$work/said" 2>&1 && continue
    fail "what $release stored does not open whole"
    grep -v '^ok ' "$work/said"
done
