#!/usr/bin/env bash
# Tier: change
# Goal: a home restored from a backup takes new messages before the laboratory system has sent
# the days since the backup again: a withdrawal and a correction of results that the home has
# forgotten reach them, whoever used the old value is told, and the old reports, when they come
# again, bring nothing back.
# Method: real daemons on loopback; the home is lost, and restored as the manual says.
. tests/e2e/lib/common.sh
up 2
look() { # h N: what a hospital sees of patient N, values, or why there is none, in $work/seen
    "$HUREN" --home "$A/$1" --json lookup --patient "RI:$(card "$2")" --item LAB.K >"$work/out" 2>"$work/err" || true
    python3 -c '
import json, sys
o = json.load(sys.stdin)
print(" ".join(sorted(r["value"] or r["status"] for r in o["results"])), "silent" if o["silent"] else "")' <"$work/out" >"$work/seen"
}
is_seen() { look "$1" "$2" && [ "$(xargs <"$work/seen")" = "$3" ]; }
sees() { wait_until "$1: $2 sees '$4' of patient $3" is_seen "${@:2}"; } # WHEN h N VALUES
told() { # LEAF WHAT: h2, which used that entry of h1
    wait_rows "$work/recalls" "any(r['side'] == 'heard' and (r['leaf'], r['what']) == ($1, '$2') and r['uses'] for r in o)" --home "$A/h2" recall list
}

# -- the backup, more reports, two of them used, and the home is lost ------------------------
messages 1 1 --tag P >"$work/before.hl7"
messages 2 4 --tag P >"$work/since.hl7"
messages 2 1 --tag P --status X >"$work/withdrawal.hl7"
messages 3 1 --tag P --status C --value 5.55 >"$work/correction.hl7"
messages 20 1 --tag P >"$work/new.hl7"
expect 0 --home "$A/h1" import "$work/before.hl7"
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
expect 0 --home "$A/h1" import "$work/since.hl7"
settle
sees "before the loss" h2 2 4.10
sees "before the loss" h2 3 4.10
wait_status "$A/h2" 60 "n['recalls']['relies_open'] == 0"
scripts/alliance.sh stop "$A/h1"
mv "$A/h1" "$work/lost"
expect 0 --home "$A/h1" restore "$work/backup"
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 60 "log['h1/pub']['size'] == 5 and n['signing']['pub']['state'] == 'open'"

# -- new messages, before the old ones come again ----------------------------------------------
expect 0 --home "$A/h1" import "$work/withdrawal.hl7"
expect 0 --home "$A/h1" import "$work/withdrawal.hl7" # sent twice: done
expect 0 --home "$A/h1" import "$work/correction.hl7"
expect 0 --home "$A/h1" import "$work/new.hl7"
sees "live" h2 2 withdrawn
sees "live" h2 3 5.55
sees "live" h2 20 4.10
# h1 forgot whom it answered. Each member looks through what it used, soon after its start and
# every ten minutes, and tells the issuer: a start saves this scenario the wait.
scripts/alliance.sh stop "$A/h2"
scripts/alliance.sh start "$A/h2"
told 1 withdrawn
told 2 corrected

# -- the days since the backup come again ------------------------------------------------------
for round in 1 2; do
    expect 0 --home "$A/h1" import "$work/since.hl7" # everything is as it was
    out_has "P-2: published once, and corrected or withdrawn since: nothing to do"
    summary_has "0 published, 0 corrected, 0 withdrawn, 4 unchanged, 0 not published"
    expect 0 --home "$A/h1" import "$work/withdrawal.hl7"
    expect 0 --home "$A/h1" import "$work/correction.hl7"
    size=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print([l["size"] for n in json.load(sys.stdin)["networks"] for l in n["logs"] if l["origin"].endswith("/h1/pub")][0])')
    echo "round $round: $size entries"
    [ "$size" = 8 ] || fail "round $round: the log has $size entries, expected 8: something was published again"
done
for h in h1 h2; do
    sees "again" $h 2 withdrawn
    sees "again" $h 3 5.55
    sees "again" $h 4 4.10
done
