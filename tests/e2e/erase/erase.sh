#!/usr/bin/env bash
# Tier: change
# Goal: what a hospital holds of a patient is erased: nobody is given it any more, who used it reads why, no alarm is
# raised, every proof still checks, and the laboratory does not bring it back.
# Method: three daemons on loopback.  h1 publishes, h3 recognizes one result and keeps evidence of it.
. tests/e2e/lib/common.sh
HR_PEERS_h3=h2 up 3
me=RI:$(card 0) you=RI:$(card 1)
erase() { # CODE h ARGS...
    local want=$1 h=$2
    shift 2
    expect "$want" --home "$A/$h" --json erase --patient "$me" "$@"
}

messages 0 3 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
expect 0 --home "$A/h3" --json lookup --patient "$me" --item LAB.K --evidence "$work/k.hre"
decision=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")
expect 0 --home "$A/h3" outcome "$decision" recognized --note "的确可信"

# Until no file of a home holds a part of the record that evidence proves.
is_gone() { [ "$(python3 "$lib/record_in.py" "$1" "$A/$2")" = 0 ]; }
wait_gone() { wait_until "no part of the record is in a file of $2" is_gone "$@"; } # EVIDENCE h
[ "$(python3 "$lib/record_in.py" "$work/k.hre" "$A/h1")" = 1 ] || fail "the record is not found where it is"

# a message that nobody can take in, about the same patient
messages 0 1 --tag Z | sed 's/ORU^R01^ORU_R01//' >"$work/z.hl7"
"$HUREN" --home "$A/h1" import "$work/z.hl7" >"$work/out" 2>&1 || true
out_has "1 record in quarantine"

# -- first it is shown, and nothing goes without a yes --------------------------------------------
erase 0 h1 --dry-run
json "what would go" "(o['results'], o['copies'], o['messages'], o['left'], o['others']) == (1, 0, 1, 0, [])" <"$work/out"
erase 2 h1 --reason wish </dev/null
err_has "say --yes"
erase 2 h1 --yes
err_has "expected --patient TYPE:VALUE and --reason"
erase 2 h1 --reason whim --yes
expect 2 --home "$A/h1" erase --patient RI:110105194912310021 --reason wish --yes
err_has "the patient's number"
expect 1 --home "$A/h1" --json erase --patient "RI:$(card 77)" --reason wish --yes
json "of a stranger" "o['results'] == o['texts'] == 0 and 'entry' in o" <"$work/out"

# -- the hospital that published ------------------------------------------------------------------
erase 0 h1 --reason wish --yes
json "what went" "o['results'] == 1 and '/' in o['entry']" <"$work/out"
erase 1 h1 --reason wish --yes # twice the same
wait_gone "$work/k.hre" h1
settle
expect 1 --home "$A/h3" --json lookup --patient "$me" --item LAB.K
json "who used it reads why" "[(r['status'], 'recalled' in r, r.get('value')) for r in o['results']] == [('erased by its hospital', False, None)]" <"$work/out"
expect 1 --home "$A/h2" --json lookup --patient "$me" --item LAB.K
json "nobody else hears of it" "o['results'] == []" <"$work/out"
expect 0 --home "$A/h2" --json lookup --patient "$you" --item LAB.K
json "another patient's stands" "[r['value'] for r in o['results']] == ['4.10']" <"$work/out"
expect 0 --home "$A/h3" verify "$work/k.hre" --standing
settle # Every node has then searched its copies of the logs.
for h in h1 h3; do
    expect 0 --home "$A/$h" --json recall list
    [ ! -s "$work/out" ] || { fail "an alarm at $h"; cat "$work/out"; }
done

# -- the laboratory sends it again, corrects it, and examines the patient once more ---------------
expect 0 --home "$A/h1" --json import "$work/a.hl7"
json "nothing comes back" "sorted(r['outcome'] for r in o if 'outcome' in r) == ['erased', 'repeat', 'repeat']" <"$work/out"
expect 0 --home "$A/h1" import "$work/a.hl7"
out_has "not published: it is from before this patient was erased"
out_has "2 unchanged, 1 not published"
messages 0 1 --tag A --value 5.9 --status C >"$work/c.hl7"
expect 1 --home "$A/h1" import "$work/c.hl7"
out_has "tell whoever may have used it"
messages 0 1 --tag B --value 4.4 --days 0 >"$work/b.hl7"
expect 0 --home "$A/h1" --json import "$work/b.hl7"
json "a new examination" "o['outcome'] == 'published'" <"$work/out"
settle

# -- the hospital that looked the patient up ------------------------------------------------------
expect 0 --home "$A/h3" --json audit who --patient "$me"
json "it knows whom it looked up" "len(o) >= 1" <"$work/out"
erase 0 h3 --dry-run
json "what it holds" "o['results'] == o['copies'] == 0 and o['texts'] >= 4 and [(r['institution'], r['results']) for r in o['others']] == [('h1', 1)]" <"$work/out"
erase 0 h3 --reason wish --yes
entry=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["entry"].split("/")[1])' <"$work/out")
expect 0 --home "$A/h3" --json audit who --patient "$me"
json "who looked remains, without the item" "{r['what'] for r in o} == {'looked_up', 'viewed', 'erasure_previewed', 'erased'} and not any('item' in r for r in o)" <"$work/out"

# -- the auditors understand it -------------------------------------------------------------------
r=(--home "$A/regulator")
wait_status "$A/regulator" 90 "log['h3/exch']['size'] > $entry"
for what in verify replay reconcile find; do
    expect 0 "${r[@]}" audit $what
done
expect 0 "${r[@]}" audit sample h3 -n 50 -o "$work/sample"
expect 0 --home "$A/h3" audit open "$work/sample" -o "$work/answer"
expect 0 "${r[@]}" --json audit sample --check "$work/answer"
json "a sample" "o[-1]['summary']['wrong'] == 0 and o[-1]['summary']['erased'] >= 2 and
    all(e['erased'] for e in o if 'erased' in e)" <"$work/out"
for h in h1 h3; do expect 0 --home "$A/$h" audit verify; done

# -- what somebody doubts stays until that is settled; the next start goes on ----------------------
expect 0 --home "$A/h3" --json lookup --patient "$you" --item LAB.K
decision=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")
expect 0 --home "$A/h3" doubt "$decision" value --note "likely haemolysed"
wait_until "the doubt arrives" prints . --home "$A/h1" --json doubt list --open
doubt=$(python3 -c 'import json, sys; print(json.loads(sys.stdin.readline())["doubt"])' <"$work/out")
expect 0 --home "$A/h1" --json erase --patient "$you" --reason other --yes
json "it stays" "(o['results'], o['left']) == (0, 1)" <"$work/out"
expect 1 --home "$A/h2" --json lookup --patient "$you" --item LAB.K
expect 0 --home "$A/h3" --json lookup --patient "$you" --item LAB.K
asked=$EPOCHSECONDS
is_later() { [ "$EPOCHSECONDS" -gt "$asked" ]; }
wait_until "the answer is later than the erasure" is_later
expect 0 --home "$A/h1" doubt answer "$doubt" confirmed --note "measured again"
scripts/alliance.sh stop "$A/h1"
scripts/alliance.sh start "$A/h1"
wait_until "the erasure ends" exits 1 --home "$A/h1" --json erase --patient "$you" --dry-run
[ "$code" = 1 ] || fail "it is not erased after the answer"

# -- interrupted, and the same without a daemon ---------------------------------------------------
messages 30 1 --tag A >"$work/d.hl7"
expect 0 --home "$A/h1" import "$work/d.hl7"
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
messages 31 1 --tag A >"$work/e.hl7" # of whom the backup knows nothing
expect 0 --home "$A/h1" import "$work/e.hl7"
expect 0 --home "$A/h1" --json erase --patient "RI:$(card 31)" --reason purpose --yes
settle # Evidence needs a signed checkpoint.
expect 0 --home "$A/h1" lookup --patient "RI:$(card 30)" --item LAB.K --evidence "$work/own.hre"
scripts/alliance.sh stop "$A/h1"
expect 0 --home "$A/h1" --json erase --patient "RI:$(card 30)" --reason purpose --yes
json "without a daemon" "o['results'] == 1" <"$work/out"
[ "$(python3 "$lib/record_in.py" "$work/own.hre" "$A/h1")" = 0 ] || fail "a part of the record is still in a file"
scripts/alliance.sh start "$A/h1"

# -- a backup of before brings nobody back --------------------------------------------------------
size=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print(max(l["size"] for l in json.load(sys.stdin)["networks"][0]["logs"] if l["origin"].endswith("h1/pub")))')
settle
scripts/alliance.sh stop "$A/h1"
mv "$A/h1" "$work/lost"
expect 0 --home "$A/h1" restore "$work/backup"
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 60 "log['h1/pub']['size'] == $size and n['signing']['pub']['state'] == 'open'"
settle
expect 1 --home "$A/h1" --json erase --patient "RI:$(card 30)" --dry-run
for who in d e; do
    expect 0 --home "$A/h1" --json import "$work/$who.hl7"
    json "nothing comes back" "o['outcome'] == 'erased'" <"$work/out"
done

# -- keep_years: what is older goes by itself -----------------------------------------------------
messages 40 30 --tag O --days 1500 >"$work/old.hl7"
messages 40 1 --tag Y --days 20 >"$work/young.hl7"
expect 0 --home "$A/h2" import "$work/old.hl7"
expect 0 --home "$A/h2" import "$work/young.hl7"
settle
sed -i '1a keep_years: 1' "$A/h2/config.yaml"
wait_until "h2 has read keep_years" grep -q "keep_years: '1'" "$A/h2/serve.log"
sed -i 's/^keep_years: 1$/keep_years: 3/' "$A/h2/config.yaml"
wait_until "old results are erased" grep -q 'erased 30 results' "$A/h2/serve.log"
grep -q "keep_years: '1' is not a number of years from 2 to 100" "$A/h2/serve.log" || fail "too few years are not refused"
grep -q 'erased 30 results' "$A/h2/serve.log" || fail "old results stay"
wait_index "$A/h3" h2 61 2
expect 0 --home "$A/h2" --json erase --patient "RI:$(card 40)" --dry-run
json "the young one stays" "o['results'] == 1" <"$work/out"
expect 1 --home "$A/h2" --json erase --patient "RI:$(card 41)" --dry-run
expect 0 --home "$A/h2" import "$work/old.hl7"
out_has "older than this hospital keeps results"
expect 0 --home "$A/regulator" audit verify
expect 0 --home "$A/h2" audit verify
