#!/usr/bin/env bash
# Tier: change
# Goal: the physician who recognized a value is told of its correction, with both values, in every look-up of the
# patient until he acknowledges it.  Values that did not change raise nothing, and a corrected one cannot be recognized.
# Method: h1 issues panels, h3 uses them, h2 never does.  First with daemons, then by bundles alone; both with
# replication: index, so h3 has to ask for each new value.
. tests/e2e/lib/common.sh
HR_REPLICATION=index up 3
K=(--item LAB.K) panel=(--item LAB.K --item LAB.NA --item LAB.CL)

issue() { # PATIENT VERSION VALUES...
    HR_BEGUN=$HR_BEGUN python3 -B "$lib/panel.py" "$@" >"$work/panel.hl7"
    expect 0 --home "$A/h1" import "$work/panel.hl7"
}
look() { # h PATIENT ARGS...
    local h=$1 n=$2
    shift 2
    "$HUREN" --home "$A/$h" --json lookup --patient "RI:$(card "$n")" "$@" >"$work/out" 2>"$work/err" || true
}
is() { json "$1" "(by := {r['item']: r for r in reversed(o['results'])}) is not None and ($2)" <"$work/out"; }
told() { is "$1" "[(c['item'], c['state'], c['used_value'], c['new_value'], c['critical']) for c in o['corrections']] == [$2]"; }
decision() { python3 -c 'import json, sys; print([r for r in json.load(sys.stdin)["results"] if r["item"] == sys.argv[1]][0]["decisions"][0]["decided"])' "$1" <"$work/out"; }
use_is() { # DECISION EXPRESSION over u, its row in `recall list`
    "$HUREN" --home "$A/h3" --json recall list | python3 -c '
import json, sys
uses = [u for line in sys.stdin for u in json.loads(line).get("uses", []) if u["decided"] == sys.argv[1]]
sys.exit(0 if uses and all(eval(sys.argv[2]) for u in uses) else 1)' "$1" "$2"
}
unread() { wait_status "$A/h3" 20 "n['recalls']['used']['unread'] == $1"; }
high="('LAB.K', 'changed', '4.7 mmol/L', '6.9 mmol/L', True)"

# -- D017 recognizes potassium and sodium; the issuer corrects potassium ---------------------------
for n in 0 1 2; do issue $n 0; done
settle
look h3 0 "${panel[@]}" --person D017
k=$(decision LAB.K) na=$(decision LAB.NA) cl=$(decision LAB.CL)
for d in "$k" "$na"; do expect 0 --home "$A/h3" outcome "$d" recognized --person D017; done
issue 0 1 K=6.9:HH NA=140
wait_until "the node gets the new value by itself" use_is "$k" "u.get('new_value') == '6.9 mmol/L' and u['critical']"
use_is "$na" "u['state'] == 'unchanged'" || fail "140.0 and 140 are the same value"
expect 0 --home "$A/h3" recall list
out_has "4.7 mmol/L → 6.9 mmol/L CRITICAL VALUE"
unread 1

look h3 0 --item LAB.GLU --person D017
told "a look-up of another item" "$high"
is "as a caveat" "[(c['severity'], c['acknowledge']) for c in o['caveats'] if '4.7 mmol/L → 6.9 mmol/L, treated as a CRITICAL' in c['text']] == [('critical', '$k')]"
look h3 0 --person D017
told "a look-up without items" "$high"
is "the report in the list" "(r := o['results'][0])['recalled']['used_value'] == '4.7 mmol/L' and r['recalled']['used_at'] == r['decided_before']"

# -- unchanged values stay as they were, also where the first version was never seen ---------------
settle
for h in h3 h2; do
    look $h 0 "${panel[@]}" --person D017
    is "$h: only potassium changed" "{i: r['change'] for i, r in by.items()} == {'LAB.K': 'changed', 'LAB.NA': 'unchanged', 'LAB.CL': 'unchanged'}"
    is "$h: no mark on the others" "all(r['preselected'] and not r['caveats'] and 'recalled' not in r for r in (by['LAB.NA'], by['LAB.CL'])) and not by['LAB.K']['preselected']"
done
told "nobody at h2 used it" ""
expect 1 --home "$A/h3" outcome "$k" recognized
err_has "Potassium was corrected by its issuer to 6.9 mmol/L, treated as a CRITICAL VALUE"
expect 0 --home "$A/h3" outcome "$cl" recognized

# -- only his own acknowledgement clears it ---------------------------------------------------------
expect 0 --home "$A/h3" outcome "$k" read --person D099
look h3 0 --person D099
told "D099 has read it" ""
look h3 0 --person D017
told "D017 has not" "$high"
use_is "$k" "u['read_at'] is None" || fail "another physician's acknowledgement counts for the operator"
expect 0 --home "$A/h3" outcome "$k" read # the operator has told him
unread 0
look h3 0 --person D017
told "the operator cannot acknowledge for him" "$high"
expect 0 --home "$A/h3" outcome "$k" read --person D017
look h3 0 --person D017
told "D017 has read it" ""

# -- a chain: he is told again only of what changes again ------------------------------------------
issue 0 2 K=6.9:HH NA=140 CL=101:H
wait_until "a changed flag is a change" use_is "$cl" "u['state'] == 'changed'"
wait_until "potassium is compared again" use_is "$k" "u['state'] == 'changed'"
look h3 0 --person D017
is "chloride alone" "{c['item'] for c in o['corrections']} == {'LAB.CL'} and any('101 mmol/L is in doubt' in c['text'] for c in o['caveats'])"
issue 0 3 K=5.0 NA=140 CL=101:H
wait_until "the third value" use_is "$k" "u.get('new_value') == '5.0 mmol/L' and u['read_at'] is None"

# -- one row is withdrawn, and the others stand ------------------------------------------------------
look h3 1 "${panel[@]}" --person D017
k=$(decision LAB.K) cl=$(decision LAB.CL)
expect 0 --home "$A/h3" outcome "$cl" recognized --person D017
issue 1 1 CL=101::W
wait_until "potassium stands" use_is "$k" "u['state'] == 'unchanged'"
look h3 1 --person D017
told "a withdrawal" "('LAB.CL', 'withdrawn', '101 mmol/L', None, False)"
expect 1 --home "$A/h3" outcome "$cl" recognized
err_has "withdrawn"
expect 0 --home "$A/h3" outcome "$k" recognized

# -- a new note on the report is a correction of all rows, unless it comes with a changed one ---------
for n in 3 4; do issue $n 0; done
wait_until "patient 4 has arrived" eval 'look h3 4 "${K[@]}" --person D017; grep -q decided "$work/out"'
explained=$(decision LAB.K)
look h3 3 "${K[@]}" --person D017
k=$(decision LAB.K)
issue 3 1 NOTE=标本溶血，结果不可靠
issue 4 1 NOTE=钠已复查 NA=138
wait_until "the note changes the potassium" use_is "$k" "u['state'] == 'changed'"
wait_until "the note is about the sodium" use_is "$explained" "u['state'] == 'unchanged'"
expect 1 --home "$A/h3" outcome "$k" recognized
issue 4 2 NOTE=钠已复查 NA=138 NAME=另一人
wait_until "another name is a change" use_is "$explained" "u['state'] == 'changed'"

# -- erasing the patient erases both values -----------------------------------------------------------
look h3 2 "${K[@]}"
k=$(decision LAB.K)
issue 2 1 K=5.1
wait_until "the value of patient 2" use_is "$k" "u.get('new_value') == '5.1 mmol/L'"
expect 0 --home "$A/h3" erase --patient "RI:$(card 2)" --reason wish --yes
use_is "$k" "not {'value', 'new_value', 'patient'} & set(u)" || fail "a value outlives its patient"
for h in h1 h3; do expect 0 --home "$A/$h" audit verify; done

# -- by bundles: the request travels, and until it is answered the node says so ------------------------
online=$A A=$work/county
HR_REPLICATION=index scripts/county.sh up "$A" >"$work/county.log" 2>&1 || { tail "$work/county.log"; fail "county.sh up"; }
round() { for h in "$@"; do expect 0 --home "$A/$h" bundle exchange "$A/stick"; done; }
issue 0 0
round h1 h3
look h3 0 "${K[@]}"
round h3 h1 h3
look h3 0 "${K[@]}" --person D017
k=$(decision LAB.K)
expect 0 --home "$A/h3" outcome "$k" recognized --person D017
issue 0 1 K=6.9:HH
round h1 h3
expect 0 --home "$A/h3" recall list
out_has "4.7 mmol/L → (the new value has not arrived yet)"
look h3 0 --person D017
told "before the answer" "('LAB.K', 'awaited', '4.7 mmol/L', None, True)"
expect 1 --home "$A/h3" outcome "$k" recognized
expect 0 --home "$A/h3" outcome "$k" read --person D017
round h3 h1 h3
use_is "$k" "u.get('new_value') == '6.9 mmol/L'" || fail "the bundle did not bring the new value"
look h3 0 --person D017
told "he acknowledged it without the value, so he is told again" "$high"
A=$online
