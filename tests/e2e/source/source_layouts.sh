#!/usr/bin/env bash
# Tier: full
# Goal: the real layouts of tests/cases/sources are proposed rightly and arrive whole, waiting rows are
# published once they are covered but never replace a later value, and a restored node has its profiles.
# Method: two nodes, the checker of the cases, and then one small source.
. tests/e2e/lib/common.sh
up 2
python3 "$source_tree/tests/cases/sources/check.py" "$HUREN" "$A/h1" "$A/h2" >"$work/out" || fail "the cases"
grep -v '^ok ' "$work/out"

h1=(--home "$A/h1")
write_row() { # PATIENT VALUE STATUS
    printf 'BGDH,SFZH,CJSJ,XMMC,LOINC,JG,DW,BGZT\nB%s,%s,%s 07:30,钾,2823-3,%s,mmol/L,%s\n' "$1" "$(card "$1")" "$(day -1)" "$2" "$3" >"$work/lis.csv"
}
deliver() { # EXIT_CODE PATIENT VALUE STATUS
    write_row "$2" "$3" "$4"
    try "${h1[@]}" import --sender lis "$work/lis.csv"
    [ "$code" = "$1" ] || fail "import of $*: exit code $code"
}
shows() { # PATIENT VALUES
    try "${h1[@]}" --json lookup --patient "RI:$(card "$1")" --all
    json "patient $1 has $2" "sorted(r['value'] for r in o['results'] if not r['report_id'].startswith('待发布:')) == '$2'.split()" <"$work/out"
}
write_row 1 4.1 3
expect 2 "${h1[@]}" source add lis "$work/lis.csv" --routine 标本轻度溶血 --yes
expect 2 "${h1[@]}" source add lis "$work/lis.csv" --column JG=- --yes
expect 2 "${h1[@]}" source add lis "$work/lis.csv" --folder "$A/h1" --yes
expect 0 "${h1[@]}" source add lis "$work/lis.csv" --means status:3=final --yes
deliver 1 1 4.1 4
deliver 0 2 4.2 3
deliver 1 2 4.3 4
deliver 1 3 4.4 4
deliver 0 3 4.5 3
expect 0 "${h1[@]}" --json source add lis
json "the waiting rows are the sample" "o['counts']['waiting'] == 3 and o['codes'][0]['text'] == '4' and o['tests'][0]['item'] == 'LAB.K'" <"$work/out"
expect 0 "${h1[@]}" source add lis --means status:4=final --yes
shows 1 4.1
shows 2 4.3
shows 3 "4.4 4.5"
json "both values warn" "all(any(c['kind'] == 'contradicted' for c in r['caveats']) for r in o['results'])" <"$work/out"

# Erasure also finds a waiting row that names the patient only by a number of its source.
printf 'BRID,CJSJ,XMMC,JG,ZT\n7300451,%s 07:30,钾,4.1,3\n7300451,%s 09:30,钾,4.2,4\n' "$(day -1)" "$(day -1)" >"$work/own.csv"
printf 'BRID,SFZH\n7300451,%s\n' "$(card 4)" >"$work/patients.csv"
expect 0 "${h1[@]}" source add own "$work/own.csv" --means status:3=final --yes
try "${h1[@]}" import --sender own "$work/own.csv"
expect 0 "${h1[@]}" import --sender own --patients "$work/patients.csv"
shows 4 4.1
json "the proposed item is confirmed with the profile" "o['results'][0]['item'] == 'LAB.K'" <"$work/out"
try "${h1[@]}" quarantine list
out_has own.csv
expect 0 "${h1[@]}" erase --patient "RI:$(card 4)" --reason wish --yes
try "${h1[@]}" quarantine list
! grep -q own.csv "$work/out" || fail "the erased patient's row still waits"

# A possible collection time is still asked about after saving, and its reports wait.
printf 'BGDH,SFZH,qux_time,BGSJ,XMMC,JG\nT1,%s,%s 07:30,%s 09:30,钾,4.1\n' "$(card 5)" "$(day -3)" "$(day -1)" >"$work/time.csv"
expect 0 "${h1[@]}" source add time "$work/time.csv" --yes
expect 1 "${h1[@]}" import --sender time "$work/time.csv"
expect 0 "${h1[@]}" source add time
out_has "qux_time=examined_at"
expect 0 "${h1[@]}" source add time --column qux_time=examined_at --yes
shows 5 4.1

# A result whose value stands in a note is not reported as absent.
deliver 0 6 见备注 3
settle
try --home "$A/h2" --json lookup --patient "RI:$(card 6)" --item LAB.K
json "the look-up points to the report" "o['items'][0]['state'] == 'not_asked' and 'unmapped' in [u['why'] for u in o['unseen']]" <"$work/out"

try "${h1[@]}" backup "$work/backup" --unencrypted
try --home "$work/restored" restore "$work/backup"
cmp "$A/h1/sources.json" "$work/restored/sources.json" || fail "the restored profiles"
