#!/usr/bin/env bash
# Tier: full
# Goal: a manual backup replaces a damaged copy at once, and a large scheduled one within 28 days.
# Method: the last of 90 MB of copies is damaged, and a backup is made every fourth day.
. tests/e2e/lib/common.sh
. tests/e2e/lib/laboratory.sh
. tests/e2e/lib/clock.sh
HR_HTTP=no HR_MLLP=no up 1
add_report 0 no
add_source -
for patient in $(seq 10); do add_report "$patient" no 9000000; done
expect 0 --home "$h" source run lis
scripts/alliance.sh stop "$h"
damage() { printf XXXX | dd of="$(find "$1"/archive/*/attachments -type f | sort | tail -1)" bs=1 seek=60 conv=notrunc status=none; }
expect 0 --home "$h" backup "$work/backup" --unencrypted
damage "$work/backup"
expect 0 --home "$h" backup "$work/backup" --unencrypted
expect 0 verify "$work/backup"

mkdir "$work/target"
echo "backup: {target: $work/target}" >>"$h/config.yaml"
expect 0 --home "$h" backup --scheduled
damage "$work/target"
expect 0 --home "$h" backup --scheduled
expect 1 verify "$work/target" # Today's share was read before the damage.
for days in $(seq 4 4 28); do in_days "$days" expect 0 --home "$h" backup --scheduled; done
in_days 28 expect 0 verify "$work/target"
