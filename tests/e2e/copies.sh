#!/usr/bin/env bash
# Tier: change
# Goal: everybody knows of each member whether its results are here; a restart does not forget it,
# and begins no second exchange log while the witnesses are away.
# Method: three hospitals with empty logs, a fourth that is listed and never runs.
. tests/e2e/lib/common.sh
up 3
. tests/e2e/lib/members.sh
member() { # HOME INSTITUTION EXPRESSION over m
    wait_status "$A/$1" 30 "[m for m in n['members'] if m['institution'] == '$2' and $3]"
}

# -- who published nothing has nothing; who was never heard may have anything -------------------
for h in h2 h3; do member h1 $h "m['known'] and m['heard'] and m['connected'] and m['entries'] == 0"; done
expect 1 --home "$A/h1" --json lookup --patient "RI:$(card 1)" --item LAB.K
json "all logs are here, and empty" "o['results'] == [] and o['unseen'] == []" <"$work/out"
h 0 h4 init --institution h4 --name "Hospital 4" --network "$NET"
cp "$A/h4/join" "$a/joins/h4.join"
printf '  - {join: joins/h4.join, level: secondary, grade: A, ownership: public, roles: [hospital]}\n' >>"$a/members.yaml"
members
member h1 h4 "not m['known'] and m['heard'] == ''"
expect 2 --home "$A/h1" --json lookup --patient "RI:$(card 1)" --item LAB.K
json "the log of h4 never came" "[(u['institution'], u['why']) for u in o['unseen']] == [('h4', 'nothing_received')]" <"$work/out"
expect 0 --home "$A/h1" status
out_has "member h4: NEVER HEARD"

# -- a restart forgets neither ------------------------------------------------------------------
messages 1 1 --tag A >"$work/a.hl7"
h 0 h2 import "$work/a.hl7"
member h1 h2 "m['entries'] == 1"
for h in h2 h3 regulator authority; do stop "$A/$h"; done
stop "$A/h1"
rm "$A/h1/last-signed" # as after a restore: it waits for its witnesses
exchange_logs() { "$HUREN" --home "$A/h1" --json status | python3 -c '
import json, sys
print(sum(l["own"] and "/exch/" in l["origin"] for l in json.load(sys.stdin)["networks"][0]["logs"]))'; }
for _ in 1 2 3; do
    start "$A/h1"
    wait_status "$A/h1" 30 "n['signing']['exch']['state'] == 'open' and n['signing']['pub']['state'] != 'open'"
    wait_status "$A/h1" 30 "any(l['origin'] == n['exch'] and l['head'] > 0 for l in n['logs'])"
    [ "$(exchange_logs)" = 2 ] || fail "after an unclean start there are $(exchange_logs) exchange logs, not 2"
    member h1 h2 "not m['connected'] and m['heard'] != '' and m['entries'] == 1"
    stop "$A/h1"
done
expect 0 --home "$A/h1" --json status
start "$A/h1"
expect 2 --home "$A/h1" --json lookup --patient "RI:$(card 1)" --item LAB.K # h2 is off
json "the age of the copy is known" "[l['age_s'] >= 0 for l in o['as_of'] if '/h2/' in l['origin']] == [True]" <"$work/out"
for h in h2 h3 regulator authority; do start "$A/$h"; done
wait_status "$A/h1" 30 "n['signing']['pub']['state'] == 'open'"
for i in $(seq 100 140); do # as a witness it listens to the others for 15 s before it is settled
    grep -q "^log $NET/h1/pub " "$A/h1/last-signed" && break
    messages "$i" 1 --tag C >"$work/c.hl7"
    h 0 h1 import "$work/c.hl7"
    sleep 1
done
stop "$A/h1"
start "$A/h1"
grep -c "not a clean start" "$A/h1/serve.log" >"$work/unclean"
[ "$(cat "$work/unclean")" = 4 ] || fail "a start after the witnesses have answered is not clean"
