#!/usr/bin/env bash
# Tier: change
# Goal: a look-up says "nothing found" only while its node can see everything, and a lost seed undoes no opt-out.
# Method: the issuer hangs, comes back, is restored, loses its seed, and is removed.
. tests/e2e/lib/common.sh
up 2
. tests/e2e/lib/members.sh
answers() { # HOME STATE CAVEAT: for a patient without results; an empty CAVEAT means none at all
    try --home "$A/$1" --json lookup --patient "RI:$(card 7)" --item LAB.K
    python3 -S -c 'import json, sys
o = json.load(sys.stdin)
sys.exit(o["items"][0]["state"] != sys.argv[1] or sys.argv[2] not in ([c["kind"] for c in o["caveats"]] or [""]))' "$2" "$3" <"$work/out"
}
messages 1 2 >"$work/a.hl7"
h 0 h1 import "$work/a.hl7"
h 0 h1 optout out --patient "RI:$(card 1)"
settle
wait_until "a complete search" answers h2 nothing_found ""

kill -STOP "$(cat "$A/h1/serve.pid")"
wait_until "the issuer that hangs is named" answers h2 not_asked unseen
kill -CONT "$(cat "$A/h1/serve.pid")"
out_has "OUT OF CONTACT with Hospital 1"
wait_until "the warning ends" answers h2 nothing_found ""

h 0 h1 backup "$work/backup" --unencrypted
messages 3 1 >"$work/b.hl7"
h 0 h1 import "$work/b.hl7"
settle
stop "$A/h1"
rm -r "$A/h1"
h 0 h1 restore "$work/backup"
start "$A/h1"
wait_status "$A/h1" 90 "all(g['state'] == 'open' for g in n['signing'].values())"
lags() { answers h2 not_asked unseen && has "NOT UP TO DATE with Hospital 1" "$work/out"; }
wait_until "the issuer that awaits its reports is named" lags
h 0 h1 import "$work/b.hl7"
wait_until "the resend ends the warning" answers h2 nothing_found ""

# The laboratory moves a report to patient 5, and then corrects it for patient 4.
messages 4 1 >"$work/c.hl7"
messages 4 1 --status C | sed "s/$(card 4)/$(card 5)/; s/093000|/094000|/g" >>"$work/c.hl7"
messages 4 1 --status C --value 6.90 | sed 's/093000|/095000|/g' >>"$work/c.hl7"
try --home "$A/h2" import "$work/c.hl7"
h 0 h2 quarantine list
out_has "still names the former one"

listen=$(sed -n 's/^ *listen: *//p' "$A/h1/config.yaml" | head -1)
stop "$A/h1"
mv "$A/h1" "$work/lost"
h 0 h1 init --institution h1 --name "Hospital 1" --network "$NET" --listen "$listen" --again
cp "$A/h1/join" "$A/authority/joins/h1.join"
field h1 "keys_lost: yes"
members
h 0 h1 charter adopt "$A"/authority/{root-1,members-2}.charter
start "$A/h1"
wait_status "$A/h1" 90 "'journal' in [a['kind'] for a in n['alarms']] and n['charter']['quality'] and n['charter']['policy'] and
    all(g['state'] == 'open' for g in n['signing'].values())"
answers h1 not_asked journal_lost || fail "the look-up does not name the journal"
h 2 h1 import "$work/a.hl7"
err_has "/h1 optout confirm"
h 0 h1 optout out --patient "RI:$(card 1)"
h 0 h1 optout confirm
h 0 h1 import "$work/a.hl7" "$work/b.hl7"
# h1 does not cosign the old heads of others under its new key, so the nodes never settle.
wait_status "$A/h1" 60 "log['h1/pub']['head'] == log['h1/pub']['size']"
wait_index "$A/h2" h1 "$("$HUREN" --home "$A/h1" log checkpoint pub | sed -n 2p)" 2
look h2 1
json "the opt-out holds" "[r['status'] for r in o['results']] == ['held by the issuer']" <"$work/out"
look h2 2
json "the other patient is shared" "[r['value'] for r in o['results']] == ['4.10']" <"$work/out"
h 0 h1 restore --missing

field h1 "left: $(day)"
members
wait_until "the removal is named" answers h1 not_asked removed
