#!/usr/bin/env bash
# Tier: change
# Goal: files as people and hospital systems save them are read as a person sees them, or refused with their cause.
# Method: the cases of the shared folder, with their own checker.  No daemon runs.
. tests/e2e/lib/common.sh
cases=$(realpath -m "${HUREN_SHARED:-../shared}/cases/files")
if [ ! -d "$cases" ]; then
    echo "SKIPPED: no $cases: ITS CASES WERE NOT TRIED"
    exit 0
fi
# Kind 23 compares processor times, which no test here does.
mapfile -t names < <(find "$cases" -name '*.expect' ! -name '23*' | sort)
"$cases/check.sh" "$HUREN" "${names[@]}" || fail "some cases are wrong"
