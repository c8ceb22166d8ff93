#!/usr/bin/env bash
# Tier: quick
# Goal: a doctor's browser and the hospital's system get what the command line gives, each with a
# token of its own; requests that two programs could read differently, that are too large or that
# never end are refused; the patient's number stands in no log.
# Method: real nodes; curl for honest requests, plain sockets for the others (lib/live.py).
. tests/e2e/lib/common.sh
HR_HTTP=yes up 2
messages 1 1 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
wait_status "$A/h2" 30 "s['listen']['http']"
url_of() { "$HUREN" --home "$1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])'; }
url=$(url_of "$A/h2")
token() { "$HUREN" --home "$A/h2" token new --role "$1" 2>/dev/null; }
doctor=$(token doctor) operator=$(token operator) his=$(token integration)
expect 0 --home "$A/h2" --json lookup --patient "RI:$(card 1)" --item LAB.K --encounter outpatient
python3 "$lib/live.py" "$url" "$doctor" "$operator" "$his" "$(card 1)" "$work/out" || fail "the pages and calls"
# What was recognized on paper stands in the tables of an auditor.
expect 0 --home "$A/h2" audit export "$work/tables" exch
find "$work/tables/decisions" -name '*.gz' -exec zcat {} + | has ',paper,recognized,' || fail "no table has the report on paper"
# In the order of the log: the calls gave one decision four outcomes, the twenty forms one, and the paper one.
find "$work/tables/entries" -name '*.gz' -exec zcat {} + >"$work/entries.csv"
outcomes=$(awk -F, '$6 == "outcome" { print $8 }' "$work/entries.csv" | uniq -c | awk '{ printf $1 }')
[ "$outcomes" = 411 ] || fail "twenty forms, one entry: the decisions have these numbers of outcomes: $outcomes"
# The forms logged nothing else: their outcome, the fifth, stands between its decision and the next look-up.
around=$(awk -F, 'n == 5 { print before, $6; exit } $6 == "outcome" && ++n == 5 { next } { before = $6 }' "$work/entries.csv")
[ "$around" = "decided asked" ] || fail "twenty forms, one entry: its neighbours in the log are: $around"
# An operator sees what is held of a patient, and deletes it.
page() { curl -s -b "$work/jar" -c "$work/jar" -H 'Accept-Language: en' "$@" >"$work/out"; }
page -d "token=$operator" "$url/login"
page "$url/erase"
proof=$(grep -oE 'name=proof value=[0-9a-f]+' "$work/out" | head -1 | cut -d= -f3)
for step in "" "&do=erase"; do
    page -d "proof=$proof&type=RI&number=$(card 1)&reason=wish$step" "$url/erase"
    [ -n "$step" ] && out_has "Deleted." || out_has "The following will be deleted permanently:"
    out_has "Look-ups, notes and disputes: "
done
page -d "proof=$proof&type=RI&number=$(card 1)&reason=wish&do=erase" "$url/erase"
out_has "This hospital has no data of this patient to delete."
# A token ends at once.
expect 0 --home "$A/h2" token list
id=$(awk '$2 == "operator" {print $1}' "$work/out")
expect 0 --home "$A/h2" token revoke "$id"
[ "$(curl -s -o /dev/null -w '%{http_code}' -H "Authorization: Bearer $operator" -d '{}' "$url/api/v1/status")" = 401 ] ||
    fail "a revoked token is accepted"
# A changed configuration is in force without a restart, and a mistake in it changes nothing.
sed -i 's/^name: .*/name: "New Name Hospital"/; s/^networks:/store_bytes_max: many\n&/' "$A/h2/config.yaml"
wait_until "h2 has read the mistake" grep -q store_bytes_max "$A/h2/serve.log"
url=$(url_of "$A/h2")
curl -s "$url/" | has 'New Name Hospital' && fail "a configuration that cannot be read is in force"
sed -i '/^store_bytes_max: many/d; s/^http: .*/&\nhttp_frames: https:\/\/his.example/' "$A/h2/config.yaml"
wait_status "$A/h2" 30 "s['listen']['http'] and s['listen']['http'] != '$url'"
url=$(url_of "$A/h2")
cp "$A/h2/config.yaml" "$work/config.yaml"
curl -s "$url/" | has 'New Name Hospital' || fail "the pages have the name of before"
curl -s -D - -o /dev/null "$url/" | has 'frame-ancestors.*https://his.example' || fail "the pages have the frames of before"
sed -i 's/^http: /#&/' "$A/h2/config.yaml"
wait_status "$A/h2" 30 "not s['listen']['http']"
sed -i 's/^#http: /http: /; s/^    listen: .*/    listen: tcp:\/\/127.0.0.1:1/' "$A/h2/config.yaml"
wait_until "the line is printed" grep -q 'restart huren serve' "$A/h2/serve.log"
grep -q 'restart huren serve' "$A/h2/serve.log" || fail "nobody is told that another address needs a restart"
cp "$work/config.yaml" "$A/h2/config.yaml"
wait_status "$A/h2" 30 "s['listen']['http']"
url=$(url_of "$A/h2")
# Tokens that are made at one time are all kept, and none that was revoked comes back.
before=$("$HUREN" --home "$A/h2" token list | wc -l)
makers=()
for _ in $(seq 8); do token doctor >/dev/null & makers+=($!); done
wait "${makers[@]}"
[ "$("$HUREN" --home "$A/h2" token list | wc -l)" = $((before + 8)) ] || fail "a token was lost"
# The process dies before its daemon when memory is short, is started again, and ends with it.
pid=$(pgrep -P "$(cat "$A/h2/serve.pid")" -f ' console$')
[ "$(cat "/proc/$pid/oom_score_adj")" = 1000 ] || fail "the daemon may be killed for the memory of the console"
kill -9 "$pid"
wait_status "$A/h2" 30 "s['listen']['http'] and s['listen']['http'] != '$url'"
pid=$(pgrep -P "$(cat "$A/h2/serve.pid")" -f ' console$')
kill -9 "$(cat "$A/h2/serve.pid")"
wait_until "the process ends" has_ended "$pid"
kill -0 "$pid" 2>/dev/null && fail "the console outlives its daemon"
# A home is in several networks: a command has to name one, and pages ask in the first.
sed -i 's/^http: /  - name: other.hb.cn\nhttp: /' "$A/h2/config.yaml"
expect 0 --home "$A/h2" init --network other.hb.cn
scripts/alliance.sh start "$A/h2"
wait_status "$A/h2" 30 "s['listen']['http'] and len(s['networks']) == 2"
expect 2 --home "$A/h2" lookup --patient "RI:$(card 1)" --item LAB.K
curl -s -m 60 -H "Authorization: Bearer $doctor" -d "{\"patient\":\"RI:$(card 1)\",\"items\":[\"LAB.K\"]}" \
    "$(url_of "$A/h2")/api/v1/lookup" >"$work/out"
out_has '"found":'
# A daemon ends when it is told to, though a call still waits for it; so does its console.
wait_status "$A/h1" 30 "s['listen']['http']"
url=$(url_of "$A/h1")
his=$("$HUREN" --home "$A/h1" token new --role integration 2>/dev/null)
daemon=$(cat "$A/h1/serve.pid")
pid=$(pgrep -P "$daemon" -f ' console$')
kill -STOP "$daemon"
curl -si -m 300 -H "Authorization: Bearer $his" -d "{\"patient\": \"RI:$(card 1)\", \"peek\": true}" "$url/api/v1/launch" >"$work/timeout" &
timed_out=$!
# While it hangs, pages that need nothing of it are answered, though more calls wait for it than
# there are threads to answer.
for _ in $(seq 40); do
    curl -s -o /dev/null -m 300 -H "Authorization: Bearer $his" -d '{}' "$url/api/v1/status" &
done
has_calls() { [ "$(grep -c " $A/h1/control\$" /proc/net/unix)" -gt "$1" ]; }
wait_until "ten calls wait for the daemon" has_calls 10
[ "$(curl -s -o /dev/null -m 120 -w '%{http_code}' "$url/")" = 200 ] || fail "a daemon that hangs blocks all pages"
wait "$timed_out"
grep -q '^HTTP/1.1 503' "$work/timeout" && grep -q '^Retry-After: ' "$work/timeout" || fail "a timeout is not 503: $(cat "$work/timeout")"
(while kill -0 "$daemon" 2>/dev/null; do # each call gives up after some seconds
    curl -s -o /dev/null -m 300 -H "Authorization: Bearer $his" -d '{}' "$url/api/v1/status" || sleep 0.1
done) &
wait_until "a call reaches the daemon" has_calls 1
kill "$daemon"
kill -CONT "$daemon"
wait_until "the daemon ends" has_ended "$daemon"
if kill -0 "$daemon" 2>/dev/null; then
    fail "a call that waits keeps the daemon from ending"
    kill -9 "$daemon" "$pid"
fi
kill -0 "$pid" 2>/dev/null && fail "the console outlives its daemon"
wait || true
# Where somebody starts the pages by hand, no call waits for what is typed there.
mkfifo "$work/terminal"
"$HUREN" --home "$A/h1" console --http 127.0.0.1:0 <>"$work/terminal" >"$work/url" 2>/dev/null &
started+=($!)
wait_until "the line is printed" grep -q http "$work/url"
[ "$(curl -s -o /dev/null -m 60 -w '%{http_code}' -H "Authorization: Bearer $his" -d '{"patient":"-"}' \
    "$(cat "$work/url")/api/v1/lookup")" = 422 ] || fail "a call waits for a terminal"
grep -rl "$(card 1)" "$A/h2/serve.log" "$A/h2/tokens" && fail "a patient's number stands in a log"
true
