#!/usr/bin/env bash
# Tier: change
# Goal: a physician can do what Hubei and Shanxi require of a recognition and of a repeat, and what is missing is counted.
# Method: one network for each regulation; lib/duties.py goes from the order to the figures, and cites each clause.
. tests/e2e/lib/common.sh
export HR_BEGUN HR_SEED HR_HTTP=yes
for region in ${HR_REGIONS:-hubei-2023:420581 shanxi-2021:140105}; do
    HR_PACK=${region%:*} HR_TERRITORY=${region#*:} up 2
    python3 -B "$lib/duties.py" "$A" publish || fail "the import"
    settle
    python3 -B "$lib/duties.py" "$A" "${region%-*}" || fail "$region"
    scripts/alliance.sh down "$A"
    rm -rf "$A"
done
