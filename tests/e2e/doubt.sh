#!/usr/bin/env bash
# Tier: quick
# Goal: a doubt about a result reaches its issuer, also one that was off; the answer comes back;
# meanwhile all who look the result up see that it is in doubt, and both list it; no log and no
# stranger learns the words.
# Method: real daemons on loopback.  h1 issues, h2 and h3 look up.
. tests/e2e/lib/common.sh
up 3
secret="Wang Xiaoming's tube"

# Until the list of doubts of a home holds.
wait_doubts() { wait_rows "$work/doubts" "$2" --home "$A/$1" doubt list; } # h EXPRESSION
first() { python3 -c 'import json, sys; print(json.loads(sys.stdin.readline())[sys.argv[1]])' "$1"; }
decision() { # h PATIENT: what a look-up decided
    expect 0 --home "$A/$1" --json lookup --patient "RI:$(card "$2")" --item LAB.K >&2
    python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out"
}

messages 0 3 --tag D >"$work/d.hl7"
expect 0 --home "$A/h1" import "$work/d.hl7"
settle
one=$(decision h3 0)
two=$(decision h3 1)

# -- the issuer looks again: it was right ---------------------------------------------------------
expect 2 --home "$A/h3" doubt "$one" strange
expect 2 --home "$A/h3" doubt "$one" other
err_has "say in words what is wrong"
expect 1 --home "$A/h3" doubt "${one%/*}/99999" value
"$HUREN" --home "$A/h3" --json lookup --patient "RI:$(card 50)" --item LAB.K \
    --paper "{\"hospital\":\"x\",\"day\":\"$(day)\",\"number\":\"L1\"}" >"$work/out" 2>/dev/null || true
paper=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")
expect 1 --home "$A/h3" doubt "$paper" value
err_has "nobody to tell"
expect 0 --home "$A/h3" doubt "$one" patient --note "$secret"
expect 1 --home "$A/h3" doubt "$one" value
err_has "has not answered yet"
wait_doubts h1 "[(r['side'], r['institution'], r['reason'], r['item'], r['note'], r['answer']) for r in o] ==
    [('received', 'h3', 'patient', 'LAB.K', \"$secret\", None)] and o[0]['report'].startswith('D')"
name=$(first doubt <"$work/doubts")
expect 1 --home "$A/h1" doubt list --open
out_has "it seems to be another patient's: $secret"
# Whoever looks it up meanwhile sees it, who doubts it too; the rules decide as before.
seen() { python3 -c 'import json, sys; r = json.load(sys.stdin)["results"][0]; print(r["doubted"], r["preselected"], r["decisions"][0]["verdict"])' <"$work/out"; }
for h in h1 h2 h3; do
    decision $h 0 >/dev/null
    [ "$(seen)" = "patient False must" ] || fail "$h sees $(seen)"
done
decision h2 1 >/dev/null
[ "$(seen)" = "None True must" ] || fail "another result is in doubt, too: $(seen)"
wait_status "$A/h1" 60 "(n['doubts']['received'], n['doubts']['sent']) == (1, 0)"
wait_status "$A/h3" 60 "(n['doubts']['received'], n['doubts']['sent']) == (0, 1)"
expect 0 --home "$A/h1" status
grep -qE "(DISPUTED|DOUBTED) by other hospitals: 1 result" "$work/out" || fail "the status lacks the dispute" # Older releases say DOUBTED.
expect 2 --home "$A/h1" doubt answer "$name" withdrawn
expect 0 --home "$A/h1" doubt answer "$name" confirmed --note "the label was checked"
expect 1 --home "$A/h1" doubt answer "$name" confirmed
wait_doubts h3 "[(r['side'], r['institution'], r['answer'], r['answer_note']) for r in o] ==
    [('sent', 'h1', 'confirmed', 'the label was checked')]"
decision h2 0 >/dev/null
[ "$(seen)" = "None True must" ] || fail "a confirmed result is still in doubt: $(seen)"

# -- it was wrong, and the issuer was off when it was doubted ---------------------------------------
"$PWD/scripts/alliance.sh" stop "$A/h1"
expect 0 --home "$A/h3" doubt "$two" value
expect 0 --home "$A/h3" doubt list --open
out_has "NOT ARRIVED YET"
"$PWD/scripts/alliance.sh" start "$A/h1"
wait_doubts h1 "[r['reason'] for r in o if r['answer'] is None] == ['value']"
messages 1 1 --tag D --value 4.60 --status C >"$work/c.hl7"
expect 0 --home "$A/h1" import "$work/c.hl7"
for h in h1 h3; do
    wait_doubts $h "sorted(r['answer'] for r in o) == ['confirmed', 'corrected']"
    wait_status "$A/$h" 60 "(n['doubts']['received'], n['doubts']['sent']) == (0, 0)"
done
expect 1 --home "$A/h3" doubt "$two" value
err_has "corrected or withdrawn this result already"
expect 1 --home "$A/h1" doubt "$(decision h1 2)" value
err_has "a result of this hospital itself"

# -- nobody else learns it ------------------------------------------------------------------------------
settle
for h in h1 h3; do # a running node could give the other a receipt for more than it has handed over
    "$PWD/scripts/alliance.sh" stop "$A/$h"
    expect 0 --home "$A/$h" log tiles exch "$work/$h"
done
expect 0 --home "$A/regulator" audit reconcile "$work/h1" "$work/h3" # both logs say the same
! grep -rqF -e "$secret" -e "the label" "$work/h1" "$work/h3" "$A"/h*/serve.log || fail "a log shows what was said"
! grep -rqaF "$secret" "$A/h2" "$A/regulator" || fail "the words came to somebody else"
