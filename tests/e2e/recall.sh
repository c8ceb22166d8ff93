#!/usr/bin/env bash
# Tier: quick
# Goal: a correction or withdrawal reaches everybody who fetched the result or decided
# on it, is acknowledged, and logged by both; it survives restarts and absences; what
# stays open is listed by the issuer and, from the exchange logs alone, by the
# regulator; later look-ups and verify show it; a result given to the wrong patient is
# recalled, too.
# Method: real daemons on loopback.  h3 gossips with h2 alone; h1 issues.
. tests/e2e/lib/common.sh
HR_PEERS_h3=h2 up 3
me=RI:$(card 0)

recalls() { "$HUREN" --home "$A/$1" --json recall list >"$work/recalls" 2>/dev/null || true; }
# Until the recall list of a home holds.
wait_recall() { wait_rows "$work/recalls" "$2" --home "$A/$1" recall list; } # h EXPRESSION
stop() { HR_BEFORE_STOP= scripts/alliance.sh stop "$A/$1"; }
start() { scripts/alliance.sh start "$A/$1"; }
ask() { settle && expect 0 "$@"; }

# -- used, then corrected ------------------------------------------------------------------
messages 0 6 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
ask --home "$A/h3" --json lookup --patient "$me" --item LAB.K --evidence "$work/k.hre"
json "a decision has a name" "o['results'][0]['leaf'] == 0 and 'recalled' not in o['results'][0] and
    all(d['decided'].split('/')[1].isdigit() for d in o['results'][0]['decisions'])" <"$work/out"
decision=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")
expect 0 --home "$A/h3" outcome "$decision" recognized --note "the doctor's words"
out_has "logged as"
expect 0 --home "$A/h3" verify "$work/k.hre" --standing
out_has "not recalled, as far as this "
wait_status "$A/h3" 90 "n['recalls']['relies_open'] == 0"
messages 0 1 --tag A --value 4.60 --status C >"$work/c.hl7"
expect 0 --home "$A/h1" import "$work/c.hl7"
wait_recall h1 "[(r['side'], r['institution'], r['leaf'], r['by'], r['what']) for r in o] == [('told', 'h3', 0, 6, 'corrected')] and o[0]['acknowledged_at']"
recalls h3
json "h3 was told" "len(o) == 1 and o[0]['side'] == 'heard' and o[0]['institution'] == 'h1' and (o[0]['leaf'], o[0]['by']) == (0, 6) and
    ('LAB.K', 'recognized', '$decision', 32) in [(u['item'], u['outcome'], u['decided'], len(u['question'])) for u in o[0]['uses']]" <<<"[$(paste -sd, "$work/recalls")]"

# -- what was recalled is shown ----------------------------------------------------------------
expect 0 --home "$A/h3" verify "$work/k.hre"
out_has "k.hre: verified"
out_has "RECALLED: corrected by its issuer in entry 6: do not rely on it, look it up again; this "
out_has " was told at"
expect 1 --home "$A/h3" verify "$work/k.hre" --standing
err_has "authentic, and its issuer recalled the result"
expect 0 --home "$A/h3" --json verify "$work/k.hre" --root "$A/authority/root-1.charter"
json "verify --json" "o['verified'] is True and o['recalled']['what'] == 'corrected' and o['recalled']['by'] == 6 and o['recalled']['heard_at']" <"$work/out"
settle
expect 0 --home "$A/h2" verify "$work/k.hre" # was not told: its copy of the log says so
out_has "RECALLED: corrected by its issuer in entry 6"
alone verify "$work/k.hre" --root "$A/authority/root-1.charter" >"$work/out" 2>"$work/err" || fail "verify without a home"
out_has "is not known here"
code=0
alone verify "$work/k.hre" --root "$A/authority/root-1.charter" --standing >"$work/out" 2>"$work/err" || code=$?
[ "$code" = 2 ] || fail "verify --standing without a home: exit $code"
settle
ask --home "$A/h3" --json lookup --patient "$me" --item LAB.K
json "the new value, with a word of the old one" "[(r['value'], r['leaf'], r['correction']) for r in o['results']] == [('4.60', 6, True)] and
    o['results'][0]['recalled']['what'] == 'corrected' and o['results'][0]['recalled']['leaf'] == 0 and
    o['results'][0]['recalled']['used_at'] == o['results'][0]['decided_before']" <"$work/out"
if "$HUREN" --home "$A/h3" --lang en help outcome | has undone; then # an older release knows neither this nor an undo
# -- a physician reads of it -------------------------------------------------------------------
json "whom it concerns" "(r := o['results'][0]['recalled'])['decision'] == '$decision' and (r['outcome'], r['read_at'], r['used_value'][:3]) == ('recognized', None, '4.1')" <"$work/out"
wait_status "$A/h3" 20 "n['recalls']['used']['unread'] == 1"
expect 1 --home "$A/h3" outcome "$(python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")" read
err_has "neither corrected nor withdrawn"
for _ in 1 2; do
    expect 0 --home "$A/h3" --json outcome "$decision" read --person "staff-12"
    cat "$work/out" >>"$work/read"
done
[ "$(sort -u "$work/read" | wc -l)" = 1 ] || fail "what is read twice is logged twice"
wait_status "$A/h3" 20 "n['recalls']['used']['unread'] == 0"
recalls h3
json "who read it" "{u['decided']: bool(u['read_at']) for u in o[0]['uses']}['$decision'] and o[0]['uses'][0]['outcome'] == 'recognized'" <<<"[$(paste -sd, "$work/recalls")]"
fi
ask --home "$A/h3" --json lookup --patient "$me" --item LAB.K
[ ! -f "$work/read" ] || json "the next look-up knows it" "o['results'][0]['recalled']['read_at']" <"$work/out"
ask --home "$A/h3" lookup --patient "$me" --item LAB.K
out_has_either "CORRECTED: this replaces the value that was used here on " "CORRECTED: this takes the place of the value that was used here on "

# -- a withdrawal while the other is away, with restarts of the issuer ---------------------------
two=RI:$(card 2)
ask --home "$A/h3" lookup --patient "$two" --item LAB.K
ask --home "$A/h2" lookup --patient "$two" --item LAB.K
stop h3
messages 2 1 --tag A --status X >"$work/x.hl7"
expect 0 --home "$A/h1" import "$work/x.hl7"
wait_recall h1 "[(r['institution'], r['acknowledged_at'] is not None) for r in o if r['leaf'] == 2] == [('h3', False), ('h2', True)]"
stop h1
expect 0 --home "$A/h1" --json recall list --open # without a daemon, too
json "one is open" "[(r['institution'], r['leaf'], r['what'], r['overdue']) for r in o] == [('h3', 2, 'withdrawn', False)]" <<<"[$(paste -sd, "$work/out")]"
expect 1 --home "$A/h1" recall list --open --hours 0
out_has "told h3: leaf 2 of $NET/h1/pub was withdrawn by leaf 7"
out_has "NOT ACKNOWLEDGED, OVERDUE"
start h1
wait_status "$A/h1" 90 "[n['recalls'][k] for k in ('outstanding', 'overdue', 'left', 'heard', 'relies_open')] == [1, 0, 0, 0, 0]"
# The regulator reads it from h1's exchange log alone.  h2's acknowledgement counts once h2's log has arrived too.
wait_until "h2's log confirms its recall" prints ' 0 unconfirmed, 0 waiting, 2 acknowledged' --home "$A/regulator" recall overdue --hours 0
wait_until "the recall is overdue" prints '"state":"overdue".*"institution":"h3".*"leaf":2' --home "$A/regulator" --json recall overdue --hours 0
[ "$code" = 1 ] || fail "an overdue recall gives the exit code $code"
json "the regulator's list" "[(r['state'], r['issuer'], r['institution'], r['leaf'], r['by'], r['acknowledged_at']) for r in o if r['state'] == 'overdue'] ==
    [('overdue', 'h1', 'h3', 2, 7, None)]" <<<"[$(paste -sd, "$work/out")]"
# The row names the entry that proves it, which anybody can check.
read -r exch entry < <(python3 -c 'import json, sys
print(*[(o["exch"], o["entry"]) for o in map(json.loads, sys.stdin) if o["state"] == "overdue"][0])' <"$work/out")
expect 0 --home "$A/regulator" log prove "$exch" "$entry"
cp "$work/out" "$work/notice.proof"
expect 0 --home "$A/regulator" verify "$work/notice.proof" --standing
err_has "are ignored"
expect 0 --home "$A/regulator" verify "$work/notice.proof"
out_has "entry $entry of the log $exch"
expect 1 --home "$A/h1" --json recall overdue --hours 0
json "the issuer finds it too, and names its report" "[(r['state'], r['institution'], r['leaf'], bool(r['report_id'])) for r in o[:-1]] == [('overdue', 'h3', 2, True)]" <"$work/out"
expect 0 --home "$A/regulator" recall overdue
out_has "0 overdue, 0 not told, 0 unconfirmed, 1 waiting, 2 acknowledged"
start h3
wait_recall h1 "[r['acknowledged_at'] is not None for r in o if r['leaf'] == 2] == [True, True]"
wait_status "$A/h3" 90 "n['recalls']['heard'] == 2 and log['h1/pub']['size'] >= 8"
expect 0 --home "$A/h3" recall list
out_has "used: LAB.K decided"
expect 0 --home "$A/h3" recall list --compact
out_has "Tell these physicians"
out_has "RI:${two:3:4}…${two: -4}"
wait_until "no recall is overdue" exits 0 --home "$A/regulator" recall overdue --hours 0
out_has "0 overdue, 0 not told, 0 unconfirmed, 0 waiting, 3 acknowledged"
expect 1 --home "$A/h3" lookup --patient "$two" --item LAB.K
out_has "WITHDRAWN by its issuer after it was used here, on "

# -- the wrong patient --------------------------------------------------------------------------
wrong=RI:$(card 3)
ask --home "$A/h3" lookup --patient "$wrong" --item LAB.K
messages 3 1 --tag A --value 4.10 --status C | sed "s/$(card 3)/$(card 40)/" >"$work/w.hl7"
expect 0 --home "$A/h1" import "$work/w.hl7"
wait_recall h3 "[(r['what'], r['uses'][0]['item']) for r in o if r['leaf'] == 3] == [('withdrawn', 'LAB.K')]"
settle
expect 1 --home "$A/h3" --json lookup --patient "$wrong" --item LAB.K
json "not this patient's" "[(r['status'], r['preselected'], r['recalled']['what']) for r in o['results']] == [('withdrawn', False, 'withdrawn')]" <"$work/out"
ask --home "$A/h3" lookup --patient "RI:$(card 40)" --item LAB.K

# -- outcomes -----------------------------------------------------------------------------------
expect 0 --home "$A/h3" outcome "$decision" repeated --code NEG.EMERGENCY --code NEG.RAPID_CHANGE
err_has "recognized was logged for this decision before"
expect 1 --home "$A/h3" outcome "$decision" repeated
err_has "want a reason for the repeat"
expect 2 --home "$A/h3" outcome "$decision" repeated --code NEG.NOTHING
expect 1 --home "$A/h3" outcome "$decision" repeated --code SIGNED_NEED --note x # not of this pack
err_has "they accept NEG.CONDITION_CHANGED, "
expect 1 --home "$A/h3" outcome "$decision" repeated --code NEG.OTHER
err_has "needs a note"
expect 0 --home "$A/h3" outcome "$decision" repeated --code NEG.OTHER --anyway
expect 0 --home "$A/h3" outcome "$decision" repeated --code NEG.OTHER --note x --title chief --informed patient \
    --department 03.01 --order "order-4711" --person "staff-4711"
expect 2 --home "$A/h3" outcome "$decision" repeated --code NEG.OTHER --note x --department "Dr Li"
err_has "national list of clinical departments"
if "$HUREN" --home "$A/h3" --lang en help outcome | has undone; then
expect 0 --home "$A/h3" --json outcome "$decision" undone
json "an outcome can be taken back for a minute" "o['outcome'] == 'undone'" <"$work/out"
undone=$(cat "$work/out")
expect 0 --home "$A/h3" --json outcome "$decision" undone
[ "$(cat "$work/out")" = "$undone" ] || fail "an undo that is sent again is logged twice"
expect 0 --home "$A/h3" --json recall list
json "what was undone is no outcome" "'$decision' in [u['decided'] for u in o[0]['uses'] if u['outcome'] is None]" <<<"[$(paste -sd, "$work/out")]"
expect 0 --home "$A/h3" outcome "$decision" repeated --code NEG.EMERGENCY
grep -q before "$work/err" && fail "an outcome that was taken back is told as one before"
fi
expect 1 --home "$A/h3" outcome "${decision%/*}/99999" recognized
err_has "no such decision"
expect 2 --home "$A/h3" recall lost
stop h3
expect 0 --home "$A/h3" recall overdue --hours 0 # without a daemon, and it blames no issuer whose log it lacks
out_has "exchange logs: 1"
# The note, and every patient, stay out of the log and of what is printed.
settle
expect 0 --home "$A/h3" log tiles exch "$work/tiles"
! grep -rqF -e "the doctor's words" -e -4711 -e "$(card 0)" -e "$(card 3)" "$work/tiles" "$A"/h*/serve.log || fail "a log shows a note or a patient"
