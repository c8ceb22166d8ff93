#!/usr/bin/env bash
# Tier: change
# Goal: the copy of a log may be behind, after a start or within a second of a correction.  A doctor
# then learns what became of the result, and never sees the old value.
# Method: others take two entries of a member in a day; the correction and the withdrawal that h2
# publishes after that do not reach h1, which then looks up both results.
. tests/e2e/lib/common.sh
HR_SETTINGS="log_entries_day=2" up 2
messages 0 2 --tag P >"$work/p.hl7"
expect 0 --home "$A/h2" import "$work/p.hl7"
wait_status "$A/h1" 60 "log['h2/pub']['size'] == 2"
messages 0 1 --tag P --value 5.00 --status C >"$work/corrected.hl7"
messages 1 1 --tag P --status X >"$work/withdrawn.hl7"
expect 0 --home "$A/h2" import "$work/corrected.hl7" "$work/withdrawn.hl7"
for patient in 0 1; do
    expect 1 --home "$A/h1" --json lookup --patient "RI:$(card $patient)" --item LAB.K
    python3 -c 'import json, sys; print(*[r["status"] for r in json.load(sys.stdin)["results"]])' <"$work/out" >>"$work/became"
done
diff "$work/became" - <<'END' || fail "h1 does not say what became of the results of h2"
corrected, the new version is not here yet
withdrawn
END
wait_status "$A/h1" 5 "log['h2/pub']['size'] == 2" # the copy was behind all the while
