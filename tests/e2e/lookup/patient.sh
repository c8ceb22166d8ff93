#!/usr/bin/env bash
# Tier: change
# Goal: `lookup --all` and the patient's page show every report except sensitive ones, count what they cut, and are no
# prompt; an order names other critical values; large records arrive in further rounds.
# Method: three hospitals publish made-up reports (whole_patient.py, which also checks the pages).
. tests/e2e/lib/common.sh
. tests/e2e/lib/members.sh
HR_HTTP=yes up 3
reports() { HR_BEGUN=$HR_BEGUN python3 "$beside/whole_patient.py" "$@"; }
publish() { # HOME PART CARD
    reports "$2" "$(card "$3")" >"$work/reports.hl7"
    try --home "$A/$1" import "$work/reports.hl7"
    [ "$code" -le 1 ] || fail "import of $2: $(head -c 500 "$work/err")"
}
all() { h "$1" h3 --json lookup --patient "RI:$(card "$2")" --all; }
named() { echo "[r for r in o['results'] if r.get('name') == '$1']"; }
printf '%s\n' sender,system,local_code,item '*,sensitive,RPRX,no' >"$A/h1/codemap.csv"
publish h1 recent 1
publish h2 earlier 1
publish h3 own 1
publish h1 large 2
publish h1 long 3
publish h2 corrected 1
settle

all 0 1
json "an unmapped result is readable, and has no verdict" "[(r['value'], r['item'], r['decisions']) for r in $(named 某院自建指数)] == [('7.5', None, []), ('6.5', None, [])]" <"$work/out"
json "another unmapped test is not its newer value" "not any(c['kind'] == 'newer_value' and 'held by the issuer' not in c['text'] for c in $(named 某院自建指数)[0]['caveats'] + $(named 某院旧指数)[0]['caveats'])" <"$work/out"
json "a result outside the rules has no verdict" "[r['decisions'] for r in $(named 高敏肌钙蛋白I)] == [[]]" <"$work/out"
json "a listed one has" "$(named 钠)[0]['decisions'] != []" <"$work/out"
json "own results are there" "[r['value'] for r in o['results'] if r.get('own') and r['value']] == ['4.5']" <"$work/out"
json "an unmapped examination is whole" "any(r.get('impression', '').endswith('建议立即转上级医院。') for r in o['results'])" <"$work/out"
json "nothing is preselected or unseen" "o['all'] and not o['unseen'] and not any(r['preselected'] for r in o['results'])" <"$work/out"
json "restricted and doubtful reports are counted" "sorted(r['status'] for r in o['results'] if r['value'] is None) == ['held by the issuer'] * 2 + ['withheld here as restricted']" <"$work/out"
! grep -qE 'HIV|SECRET' "$work/out" || fail "a sensitive result is shown"
h 0 h3 lookup --patient "RI:$(card 1)" --all
out_has "某院自建指数 7.5"
h 2 h3 lookup --patient "RI:$(card 1)" --all --item LAB.K
all 1 4

h 0 h3 --json lookup --patient "RI:$(card 1)"
json "the list still opens nothing" "'all' not in o and all(r['value'] is None for r in o['results'])" <"$work/out"

all 0 3
json "of 500 reports, each result is shown or counted" "len(o['results']) + o['older_left_out'] == 500 * 11 and o['older_left_out'] > 0" <"$work/out"
json "the oldest critical value stays" "any(r['critical'] for r in o['results'])" <"$work/out"
all 0 2
json "30 reports of 90 kB arrive" "len([r for r in o['results'] if r['value']]) == 30 * 30" <"$work/out"

size() { "$HUREN" --home "$A/$1" --json status | python3 -c 'import json, sys
print(next(l["size"] for l in json.load(sys.stdin)["networks"][0]["logs"] if sys.argv[1] in l["origin"]))' "/$1/exch"; }
for x in h1 h2 h3; do wait_status "$A/regulator" 90 "log['$x/exch']['size'] >= $(size $x)"; done
h 0 regulator --json audit report --month "$(day 0 | cut -c1-7)"
json "it is no prompt" "all(x.get('prompts', 0) == 0 for x in o) and any('prompts' in x for x in o)" <"$work/out"
for step in verify replay reconcile; do h 0 regulator audit $step; done
h 0 regulator audit export "$work/tables" exch
h 0 regulator audit export "$work/tables" exch --check
h 0 h3 audit who --patient "RI:$(card 1)"
out_has "all recent reports"

try --home "$A/h3" --json lookup --patient "RI:$(card 1)" --item LAB.NA --critical
json "an order names other critical values" "[c['value'] for c in o['critical_values']] == ['1860', '6.9'] and {r['item'] for r in o['results']} == {'LAB.NA', None}" <"$work/out"
json "and leads to unmapped reports" "any(c['kind'] == 'unseen' and c['see_all'] for c in o['caveats'])" <"$work/out"

url=$("$HUREN" --home "$A/h3" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
token=$("$HUREN" --home "$A/h3" token new --role integration 2>/dev/null)
reports pages "$(card 1)" "${url:?}" "$token" || fail "the pages"

try --home "$A/h1" lookup --patient "RI:$(card 1)" --item LAB.NA
out_has "of this hospital, so the rules of mutual recognition do not apply"

stop "$A/h1"
try --home "$A/h3" --json lookup --patient "RI:$(card 1)" --item LAB.NA --critical
cp "$work/out" "$work/order"
all 0 1
if [ -z "${HR_SETTINGS:-}" ]; then # Only the issuer can open a private summary.
    json "a silent issuer may have newer results" "o['silent'] == ['h1'] and not any(r['preselected'] for r in o['results'])" <"$work/order"
    json "its reports are listed without items" "{bool(r.get('items')) for r in o['results'] if r['issuer'] == 'h1'} == {False}" <"$work/out"
else
    json "a silent issuer's critical report is named" "[c['opened'] for c in o['critical_values']] == [False] * 2" <"$work/order"
    json "and its reports are listed" "o['silent'] == ['h1'] and any('LAB.K' in r.get('items', []) for r in o['results'])" <"$work/out"
fi
