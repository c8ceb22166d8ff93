#!/usr/bin/env bash
# Tier: change
# Goal: a patient's sheet is checked and decided on at a hospital that its issuer does not answer; its
# issuer learns of that, and a correction comes back; no other patient's sheet and no altered code counts.
# Method: real daemons; h1 prints the codes and goes off, h3 reads them, h1 comes back and corrects.
. tests/e2e/lib/common.sh
HR_REPLICATION=index up 3
. tests/e2e/lib/members.sh
me=RI:$(card 0)
messages 0 2 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle

# -- on paper -----------------------------------------------------------------------------------
expect 0 --home "$A/h1" report --html --patient "$me" A-0 --slip --png "$work/mine" -o "$work/page.html"
expect 0 --home "$A/h1" report --html --patient "RI:$(card 1)" A-1 --slip --png "$work/other" -o "$work/other.html"
codes=$(ls "$work"/mine-*.png | wc -l)
[ "$(grep -o '<svg ' "$work/page.html" | wc -l)" = "$codes" ] || fail "the page has other codes than the files"
expect 2 --home "$A/h1" report --html "$work/a.hl7" --slip
expect 2 --home "$A/h1" report --html --patient "$me" A-0 --png "$work/x"

# -- read elsewhere -------------------------------------------------------------------------------
expect 0 --home "$A/h2" --json verify --scan "$work"/mine-*.png --witnesses 2 --patient "$me"
json "the sheet" "o['verified'] and o['issuer'] == 'h1' and o['items'][0]['value'] == '4.10'" <"$work/out"
expect 1 --home "$A/h2" verify --scan "$work"/mine-*.png --patient "RI:$(card 1)"
err_has "ANOTHER PATIENT"
expect 0 --home "$A/h2" verify --scan "$work"/other-*.png "$work"/mine-*.png # two sheets in one heap
[ "$(grep -c ': verified$' "$work/out")" = 2 ] || fail "two sheets are two results"
expect 2 --home "$work/none" verify --scan "$work"/mine-*.png
expect 2 --home "$A/h2" verify --scan "$work/a.hl7"
err_has "neither a PNG nor a JPEG"
head -c 3000 "$work/mine-1.png" >"$work/cut.png"
expect 2 --home "$A/h2" verify --scan "$work/cut.png"
err_lines 1
from=()
for f in "$work"/mine-*.png; do from+=(--from "$f"); done

# -- decided on while its issuer is off --------------------------------------------------------------
stop "$A/h2" # Without its daemon it is in contact with nobody.
stop "$A/h1"
on_paper="[(r['value'], r['brought'], r['preselected'], r['old']) for r in o['results']]"
expect 0 --home "$A/h2" --json lookup --patient "$me" --item LAB.K "${from[@]}"
json "decided without a daemon" "$on_paper == [('4.10', True, False, True)]" <"$work/out"
start "$A/h2"
# After a few seconds h3 notices that a correction could not reach it, and preselects nothing of h1.
is_out_of_contact() { try --home "$A/h3" lookup --patient "RI:$(card 9)" --item LAB.K && grep -q "OUT OF CONTACT with Hospital 1" "$work/out"; }
wait_until "h3 misses h1" is_out_of_contact
expect 2 --home "$A/h3" lookup --patient "$me" --item LAB.K
expect 1 --home "$A/h3" lookup --patient "$me" --item LAB.K --from "$work/other-1.png"
err_has "ANOTHER PATIENT"
expect 0 --home "$A/h3" --json lookup --patient "$me" --item LAB.K "${from[@]}"
json "decided on paper" "$on_paper == [('4.10', True, False, True)]" <"$work/out"
decision=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")
expect 0 --home "$A/h3" outcome "$decision" recognized
wait_status "$A/h3" 30 "n['recalls']['relies_open'] == 1"
expect 0 --home "$A/h3" doubt "$decision" value --note "not what we measure"

# -- its issuer learns of it, and its correction comes back ----------------------------------------------
start "$A/h1"
wait_status "$A/h3" 90 "n['recalls']['relies_open'] == 0"
wait_status "$A/h1" 90 "n['doubts']['received'] == 1" # although it never gave h3 the result
messages 0 1 --tag A --value 4.60 --status C >"$work/c.hl7"
expect 0 --home "$A/h1" import "$work/c.hl7"
settle
"$HUREN" --home "$A/h3" --json recall list >"$work/recalls" || true
grep -q "$decision" "$work/recalls" || fail "h3 was not told of the correction: $(head -c 500 "$work/recalls")"
wait_corrected h3 4.60
expect 1 --home "$A/h3" verify --scan "$work"/mine-*.png --standing
out_has "RECALLED: corrected"
expect 0 --home "$A/h3" lookup --patient "$me" --item LAB.K "${from[@]}"
out_has "4.60"
out_has_either "CORRECTED: this replaces the value that was used here on " "CORRECTED: this takes the place of the value that was used here on "
out_has "corrected, the new version counts"
out_has "4.10 mmol/L → 4.60 mmol/L"
grep -v "! .*CORRECTED" "$work/out" | grep -q "4\.10" && fail "the corrected value of the sheet is shown as a result"
expect 0 --home "$A/h3" audit verify

# -- and the auditor does not ask h1 for an answer that it never gave --------------------------------------
settle
for h in h1 h3; do expect 0 --home "$A/$h" log tiles exch "$work/logs/$h"; done
"$HUREN" --home "$A/regulator" --json audit reconcile "$work/logs" --skew 0 >"$work/out" 2>"$work/err" || true
grep -q '"summary"' "$work/out" || fail "the logs were not compared: $(head -c 500 "$work/err")"
[ "$(grep -v '"summary"' "$work/out" | grep -c '"unanswered"')" = 0 ] || fail "an honest hospital is blamed: $(head -c 500 "$work/out")"
