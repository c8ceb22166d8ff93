# shellcheck shell=bash disable=SC2154
# Sourced after common.sh: starts four hospitals with an invented history, and uses and checks the pages of both offices.
HR_BEFORE_START=tests/e2e/lib/year.sh HR_MONTHS=2 HR_VISITS=250 HR_HTTP=yes up 4
settle
counted() { "$HUREN" --home "$A/$1" figures >/dev/null 2>&1; } # exit code 0: no log is missing
for h in h4 regulator; do
    wait_status "$A/$h" 60 "s['listen']['http']"
    wait_until "the figures of $h" counted "$h"
done
expect 1 --home "$A/regulator" audit nightly --monthly
/usr/bin/python3 "$lib/offices.py" edit "$HUREN" "$A" || fail "the pages of the offices"
