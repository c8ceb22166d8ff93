#!/usr/bin/env bash
# Tier: full
# Goal: each side of a look-up shows the other that its exchange log holds it.  Who does not gets no
# more answers, whatever sessions it begins and whenever the other side starts anew.  An honest
# hospital is never refused: not while it waits for its witnesses, nor after a power failure.
# Method: the witnesses are off, and h1 starts anew, so that it may not sign for a minute.  It looks
# up at h2 all the while.  Beside it attack_wire asks h2 with the keys of h4, and shows nothing.
. tests/e2e/lib/common.sh
attack=$(dirname "$HUREN")/attack_wire
up 4
messages 0 8 --tag P >"$work/p.hl7"
expect 0 --home "$A/h2" import "$work/p.hl7"
settle
for home in h3 h4 regulator; do scripts/alliance.sh stop "$A/$home"; done

harvest() { # SECONDS: with a new session every eight seconds
    "$attack" harvest "$A/h2" "$A/h4" "$1" 8 >"$work/harvest" 2>&1 || fail "attack_wire: exit $?"
    cat "$work/harvest"
}
lookup() { # WHEN
    expect 0 --home "$A/h1" --json lookup --patient "RI:$(card 2)" --item LAB.K
    json "h1 is answered $1" "[r['status'] for r in o['results']] == ['final'] and o['silent'] == []" <"$work/out"
}

# -- a kill while a question travels --------------------------------------------------------------
# h2 answers, and will wait for a receipt that cannot come: h1 is killed before it has logged the
# question.  A minute later h2 would refuse it, which the look-ups below would see.
scripts/alliance.sh stop "$A/h1"
LD_PRELOAD=$(dirname "$HUREN")/fail_store.so:${LD_PRELOAD:-} HR_HOLD_COMMIT=$work/hold "$HUREN" --home "$A/h1" serve </dev/null >"$A/h1/serve.log" 2>&1 &
held=$!
started+=("$held")
wait_status "$A/h1" 60 "any(p['institution'] == 'h2' for p in n['peers'])"
lookup "before the kill"
wait_status "$A/h2" 30 "[p['receipts_due'] for p in n['peers'] if p['institution'] == 'h1'] == [0]"
settle # A deferred write must not be the commit that is held.
touch "$work/hold"
"$HUREN" --home "$A/h1" --json lookup --patient "RI:$(card 2)" --item LAB.K >"$work/killed" 2>&1 &
asking=$!
wait_status "$A/h2" 30 "[p['receipts_due'] for p in n['peers'] if p['institution'] == 'h1'] == [1]"
kill -9 "$held"
wait "$asking" && fail "a look-up is shown that was not logged"
[ ! -s "$work/killed" ] || ! grep -q '"results"' "$work/killed" || fail "results are shown that no log has"
rm "$work/hold"

# -- a minute without witnesses -----------------------------------------------------------------
scripts/alliance.sh start "$A/h1"
harvest 85 &
harvester=$!
for second in $(seq 0 3 78); do
    lookup "$second s after its start"
    sleep 3
done
wait "$harvester"
expect 0 --home "$A/h2" --json status
json "the question that the kill took is written off" "[(m['institution'], m['receipts']) for m in o['networks'][0]['receipts_lost']] == [('h1', 1)]" <"$work/out"
python3 - "$work/harvest" <<'PY' || fail "who shows no receipts is answered"
import re, sys
answered, refused, reason, last = map(int, re.search(r"(\d+) answered.* (\d+) refused \(reason (\d+)\).* (\d+) ms", open(sys.argv[1]).read()).groups())
sys.exit(not (answered > 0 and reason == 2 and last > 5000))
PY

# -- the holder starts anew ------------------------------------------------------------------------
kill -9 "$(cat "$A/h2/serve.pid")"
scripts/alliance.sh start "$A/h2"
harvest 3
grep -q " 0 answered" "$work/harvest" || fail "h2 forgot what h4 owes"
lookup "after h2 started anew"

# -- a power failure ----------------------------------------------------------------------------------
# h1 starts anew, and may not sign; it asks, and its next start is not clean: a new log begins.
scripts/alliance.sh stop "$A/h1"
scripts/alliance.sh start "$A/h1"
lookup "before the power failure"
kill -9 "$(cat "$A/h1/serve.pid")"
rm "$A/h1/last-signed"
scripts/alliance.sh start "$A/h1"
lookup "after a power failure"
expect 0 --home "$A/h2" --json status
json "few receipts are written off, and shown" "[(m['institution'], 0 < m['receipts'] < 5) for m in o['networks'][0]['receipts_lost']] == [('h1', True)]" <"$work/out"
sleep 11
lookup "later"
