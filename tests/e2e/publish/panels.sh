#!/usr/bin/env bash
# Tier: change
# Goal: full panels, which their issuer stores compressed, reach others as the sealed bytes that the log names; and `audit who` and
# `erase` find all of one patient in an exchange log that is long enough to be indexed.
# Method: the records travel by gossip, bundle, slip and backup; the scenario counts its own look-ups.
. tests/e2e/lib/common.sh
HR_REPLICATION=full up 3
panels() { # FIRST_PATIENT PATIENTS: a blood count and a chemistry of each
    PYTHONPATH=tests/bench python3 -B -c '
import sys, panels
first, count = map(int, sys.argv[1:])
sys.stdout.buffer.write(b"".join(panels.Report(f"R{p}-{i}", p, panel, 5).hl7() for p in range(first, first + count) for i, panel in enumerate(panels.PANELS)))' "$@"
}
order() { # HOME PATIENT [OPTION...]: 30 items, all of which must be found
    expect 0 --home "$1" --json lookup --patient "RI:$(card "$2")" --item 血常规 --item 肝功能 --item 肾功能 --item 电解质六项 --item 血脂四项 --item LAB.GLU "${@:3}"
    [ "$(grep -o '"found":"results"' "$work/out" | wc -l)" = 30 ] || fail "an order at $1 lacks results"
}
PYTHONPATH=tests/bench python3 -B -c 'import panels; print(panels.CODE_MAP, end="")' >"$A/h1/codemap.csv"

# -- records -------------------------------------------------------------------------------------------
scripts/alliance.sh stop "$A/h3"
panels 1 2 >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
expect 0 --home "$A/h2" lookup --patient "RI:$(card 1)" --item LAB.K --evidence "$work/k.hre"
expect 0 --home "$A/h2" verify "$work/k.hre"
has_sealed_bytes() { [ "$(python3 "$lib/record_in.py" "$work/k.hre" "$A/$1")" = 1 ]; } # h
wait_until "h2 has a copy" has_sealed_bytes h2
! has_sealed_bytes h1 || fail "the issuer stores the record uncompressed"
expect 0 --home "$A/h1" report --html --patient "RI:$(card 1)" R1-1 --slip -o "$work/slip.html"

expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
panels 3 1 >"$work/b.hl7"
expect 0 --home "$A/h1" import "$work/b.hl7"
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
expect 0 --home "$work/restored" restore "$work/backup"
expect 0 --home "$work/restored" audit verify
for p in 1 3; do
    expect 0 --home "$work/restored" report --html --patient "RI:$(card $p)" "R$p-1"
    out_has 低密度脂蛋白胆固醇
done

settle
mkdir "$work/stick"
expect 0 --home "$A/h1" bundle create --for h3 --since start -o "$work/stick"

# -- one patient in a long log -----------------------------------------------------------------------------
# Each order logs 30 decisions, so these fill two segments of the index and begin a third.
for i in $(seq 72); do
    order "$A/h2" $((i % 24 == 0 ? 2 : 3)) --encounter-id "E$i"
    [ "$i" != 24 ] || decision=$(python3 -S -c 'import json, sys; print(json.load(sys.stdin)["results"][0]["decisions"][0]["decided"])' <"$work/out")
    [ "$i" != 40 ] || expect 0 --home "$A/h2" outcome "$decision" recognized --note "的确可信"
done
who() { # PATIENT EXPRESSION over the list of encounters
    expect 0 --home "$A/h2" --json audit who --patient "RI:$(card "$1")"
    json "who looked at patient $1" "(lambda seen: $2)([e.get('encounter') for e in o if e['what'] == 'looked_up'])" <"$work/out"
}
who 2 "seen == 30 * ['E24'] + 30 * ['E48'] + 30 * ['E72']"
expect 0 --home "$A/h2" --json erase --patient "RI:$(card 2)" --reason wish --yes
json "90 decisions, an outcome and the list of who looked" "o['texts'] == 92" <"$work/out"
who 2 "seen == 3 * [None]"
who 3 "len(seen) == 69 * 30"

for h in h1 h2 authority regulator; do scripts/alliance.sh stop "$A/$h"; done
expect 0 --home "$A/h3" bundle apply "$work/stick"
order "$A/h3" 3
