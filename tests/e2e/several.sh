#!/usr/bin/env bash
# Tier: change
# Goal: two packs over one case are both shown, the strongest first, with their duties
# united; a result that is critical, preliminary, corrected, or of a doubtful identity is
# never pre-selected.
# Method: an alliance of Taiyuan under the packs of the city, which rules on imaging alone,
# and of Shanxi.  That a city's window lowers the province: tests/rules/several.c.
. tests/e2e/lib/common.sh
export HR_PACK="taiyuan-2024 shanxi-2021" HR_TERRITORY=140105
up 2
lookup() { # PATIENT-NUMBER CODE [ARGS]: JSON in $work/out
    local n=$1 code=$2
    shift 2
    expect "$code" --home "$A/h2" "$@" lookup --patient "RI:$(card "$n")" --item LAB.K
}

# -- both packs ---------------------------------------------------------------------------
messages 1 1 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
lookup 1 0 --json
json "strongest first, all kept, united" "[(d['pack'], d['verdict']) for d in o['results'][0]['decisions']] ==
    [('shanxi-2021', 'must'), ('taiyuan-2024', 'no_rule')] and o['results'][0]['marks'] == ['*'] and
    o['results'][0]['obligations'] == {'if_recognized': ['record_in_detail'], 'if_repeated': ['sign_off']} and
    all(d['rules'] and d['document'] for d in o['results'][0]['decisions']) and o['results'][0]['preselected']" <"$work/out"
lookup 1 0 --lang zh
out_has "· 在病历中详细记录所采用的外院结果。"
out_has "· 申请复查前，由中级及以上职称医师签字确认。"
out_has "本系统的理解；也可以理解为："
! grep -qE 'shanxi-2021|must|no_rule|record_in_detail|SX21' "$work/out" || fail "a code stands on a page for people"
[ "$(grep -n '晋卫办医函〔2021〕116号：应当互认' "$work/out" | cut -d: -f1)" -lt "$(grep -n '太原市.*：不在互认范围' "$work/out" | cut -d: -f1)" ] || fail "the weaker verdict comes first"

# -- never pre-selected -----------------------------------------------------------------------
messages 3 1 --tag C --status P >"$work/p.hl7"
messages 4 1 --tag D | sed 's/3.5-5.3||||F/3.5-5.3|HH|||F/' >"$work/critical.hl7"
messages 5 1 --tag E | sed 's/欧阳测试/欧阳他人/' >"$work/name.hl7"
messages 6 1 --tag F --status C >"$work/corrected.hl7"
expect 0 --home "$A/h1" import "$work/p.hl7" "$work/critical.hl7" "$work/name.hl7" "$work/corrected.hl7"
settle
lookup 3 1 --json
json "preliminary" "o['results'][0]['status'] == 'preliminary' and not o['results'][0]['preselected']" <"$work/out"
lookup 4 0 --json
json "critical" "o['results'][0]['critical'] and not o['results'][0]['preselected'] and
    all(d['default'] == 'ask' for d in o['results'][0]['decisions'])" <"$work/out"
expect 0 --home "$A/h2" --json lookup --patient "RI:$(card 5)" --name 欧阳测试 --item LAB.K
json "another name" "o['results'][0]['identity_in_doubt'] and not o['results'][0]['preselected']" <"$work/out"
lookup 6 0 --json
json "corrected" "o['results'][0]['status'] == 'corrected' and not o['results'][0]['preselected'] and
    all(d['default'] == 'ask' for d in o['results'][0]['decisions'])" <"$work/out"
# The same, final and undisputed: it would have been.
lookup 1 0 --json
json "control" "o['results'][0]['preselected']" <"$work/out"
# An unknown is named with what would settle it.
lookup 3 1
out_has "× the report is not issued in its final form"
echo '{"pack":"taiyuan-2024","at":"2026-11-22T09:00:00+08:00","item":"LAB.K"}' >"$work/bare"
expect 0 policy decide "$work/bare"
json "each unknown has what settles it" "len(o['unknown']) > 5 and set(o['settle']) == set(o['unknown']) and
    all(s['zh'] and s['en'] for s in o['settle'].values()) and o['default'] == 'ask'" <"$work/out"

# -- another program decides the same -------------------------------------------------------------
# It has the result, and asks for the facts of the charter.
lookup 1 0 --json
cp "$work/out" "$work/answer"
python3 - "$work/answer" "$work/input" >"$work/asked" <<'P'
import json, sys
answer = json.load(open(sys.argv[1], encoding="utf-8"))
inputs = [d["input"] for d in answer["results"][0]["decisions"]]
open(sys.argv[2], "w", encoding="utf-8").writelines(json.dumps(i) + "\n" for i in inputs)
print(inputs[0]["at"], json.dumps(inputs[0]["result"]), sep="\n")
P
{ read -r at && read -r result; } <"$work/asked"
expect 0 --home "$A/h2" policy facts --issuer h1 --item LAB.K --at "$at" --result "$result"
cp "$work/out" "$work/facts"
for from in facts input; do # the facts of the charter, and what the look-up says that it decided on
    expect 0 policy decide "$work/$from"
    python3 - "$work/answer" "$work/out" <<'P' || fail "$from: another decision than that of the look-up"
import json, sys
wanted = {d["pack"]: d for d in json.load(open(sys.argv[1], encoding="utf-8"))["results"][0]["decisions"]}
got = {d["pack"]: d for d in map(json.loads, open(sys.argv[2], encoding="utf-8"))}
assert got.keys() == wanted.keys() and len(got) == 2, got.keys()
for pack, d in got.items():
    assert "problems" not in d, d["problems"]
    assert all(d[k] == wanted[pack][k] for k in ("verdict", "at_best", "checks", "default", "reason")), (pack, d["checks"])
P
done
# Without a result nothing is known of it, and one pack can be asked for.
expect 0 --home "$A/h2" policy facts --issuer h1 --item LAB.K --pack shanxi-2021
json "no result" "'result' not in o and o['pack'] == 'shanxi-2021' and o['issuer']['territory'] == '140105'" <"$work/out"
# On a day before there was a charter, nobody was a member.
expect 1 --home "$A/h2" policy facts --issuer h1 --item LAB.K --at 2020-01-01T00:00:00+08:00
err_has "h1 was no member on that day"
expect 1 --home "$A/h2" policy facts --issuer h1 --item LAB.NOT_THERE
expect 2 --home "$A/h2" policy facts --issuer h1 --item LAB.K --result '{"stauts":"final"}'
err_has "stauts"
expect 2 --home "$work/nowhere" policy facts --issuer h1 --item LAB.K

# -- what a source claims ----------------------------------------------------------------------
messages 7 1 --tag G | sed 's/\^钾\^/^★*钾^/' >"$work/claim.hl7"
expect 0 --json import --dry-run "$work/claim.hl7"
json "dry run" "o['items'][0]['name'] == '钾' and o['items'][0]['claimed_marks'] == ['★', '*']" <"$work/out"
expect 0 import --dry-run "$work/claim.hl7"
out_has "claims the mark ★, *"
expect 0 --home "$A/h1" import "$work/claim.hl7"
settle
lookup 7 0 --json
json "a claim that holds is a mark, the other stays a claim" "o['results'][0]['marks'] == ['*'] and
    o['results'][0]['claimed_marks'] == ['★'] and o['results'][0]['name'] == '钾'" <"$work/out"
lookup 7 0
out_has "claimed by the source, not confirmed by the rules: ★"
expect 0 --lang zh --home "$A/h1" report --html "$work/claim.hl7" -o "$work/claim.html"
grep -q '原报告自带的标识.*“★”' "$work/claim.html" || fail "the page does not show the claim as one"
! grep -q '“\*”。</p>' "$work/claim.html" || fail "a claim that holds is shown as a claim"
