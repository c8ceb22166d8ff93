#!/usr/bin/env bash
# Tier: change
# Goal: a regulator that gets its logs by USB drive closes months, takes in a late drive, accuses nobody of silence, and shows the same
# numbers in the ledger as in the figures.  Its page Oversight finds the old use of a result that is corrected later, without reading all logs.
# Method: an offline county whose hospitals keep their reports works in December, and the clock then moves on.
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
printf '%s\n' institution,item,organiser,date,passed h1,LAB.K,national,202{3,4,5,6}-{03,09}-10,yes >"$work/quality.csv"
HR_QUALITY=$work/quality.csv HR_REPLICATION=index scripts/county.sh up "$A" >"$work/up.log" 2>&1 || { cat "$work/up.log"; exit 1; }
r=(--home "$A/regulator")
drive() { for h; do expect 0 --home "$A/$h" bundle exchange "$A/stick"; done; }
look() { expect "$1" --home "$A/h3" lookup --patient "RI:$(card "$2")" --item LAB.K; } # CODE PATIENT
decide() { # PATIENT: sets $decision
    look 0 "$1"
    decision=$(sed -n 's/.*decision \([0-9a-f]*\/[0-9]*\).*/\1/p' "$work/out" | head -1)
}
outcome() { expect 0 --home "$A/h3" outcome "$@"; }
night() { # CODE IMPROPER UNCOUNTED
    drive h3 regulator
    expect "$1" "${r[@]}" audit nightly
    expect 0 "${r[@]}" --json figures --month 2026-12 --by hospital
    json "the figures have $2 improper repeats" "[x['violations'] for x in o[:-1] if x['hospital'] == 'h3'] == [$2]" <"$work/out"
    for group in "reason $2" "uncounted $3"; do
        try "${r[@]}" --json audit ledger "2026-12-h3-${group% *}"
        [ "$(grep -c '"finding"' "$work/out")" = "${group#* }" ] || fail "the ledger should have: $group"
    done
}
oversight() { # CODE WHAT EXPRESSION: o[0] counts what the worker has read, and the list follows.
    expect 0 "${r[@]}" --json audit oversight
    mv "$work/out" "$work/read"
    expect "$1" "${r[@]}" --json recall overdue
    cat "$work/read" "$work/out" | json "$2" "$3"
}

# -- one national pass for each of 123 items, of which HE sections are one ------------------------------
{
    echo 医院,项目,结果
    grep -E ',(lab|pathology),.*packs=' policy/catalog/catalog.csv | cut -d, -f2 | head -123 | sed 's/PATH.HE$/HE切片/; s/.*/h2,&,合格/'
    echo h3,PATH.CYTO,合格
} >"$work/round.csv"
expect 0 --home "$A/authority" network quality "$work/round.csv" --organiser national --date 2026-12-01 --key "$A/authority/li.key"

# -- look-ups that wait for the drive -------------------------------------------------------------------
messages 0 4 >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
drive authority h2 h1 h3
for patient in 0 1 2 3 0; do look 2 $patient; done
drive h3 h1 h3 regulator
expect 0 "${r[@]}" audit find --least 1
expect 0 "${r[@]}" --json audit report --month 2026-12
json "the form counts what was entered" "[x['eqa_national'] for x in o if x.get('institution') == 'h2'] == [123]" <"$work/out"
json "and not the copies for a class's members" "[x['eqa_national'] for x in o if x.get('institution') == 'h3'] == [1]" <"$work/out"

# -- outcomes that change from night to night -----------------------------------------------------------
decide 0
outcome "$decision" repeated --anyway
outcome "$decision" undone
next_day=$decision
decide 1
replaced=$decision
outcome "$replaced" repeated --anyway
night 1 1 0
outcome "$next_day" repeated --anyway
night 1 2 0
expect 0 "${r[@]}" audit ledger 2026-12-h3-reason explained
outcome "$replaced" recognized
night 0 1 1
json "the finding keeps its state" "o['state'] == 'explained'" <"$work/out"
decide 0 # The visit counts once.
outcome "$decision" repeated --anyway
night 1 1 2

# -- a drive that comes after the closing ---------------------------------------------------------------
printf '%s\n' "audit_export: $work/tables" "audit_export_when: closing" >>"$A/regulator/config.yaml"
exported() { gzip -dc "$work"/tables/decisions/*/month=2026-12/h3-* | grep -c ',repeated,'; }
expect 0 "${r[@]}" audit nightly
[ ! -e "$work/tables" ] || fail "an open month is exported"
decide 2
in_january=$decision
decide 3
in_days 6 outcome "$in_january" repeated --anyway
in_days 20 expect 0 "${r[@]}" audit nightly
out_has "the month 2026-12 is closed"
record=$A/regulator/audit/months/2026-12.json
json "December closes without it" "o['closed'] and o['hospitals']['$NET/h3']['violations'] == 1" <"$record"
repeats=$(exported)
in_days 21 outcome "$decision" repeated --anyway
in_days 22 night 1 2 3
json "December closes again" "o['closed'] and o['first_closed'] <= o['audited'] and o['hospitals']['$NET/h3']['violations'] == 2 and o['hospitals'].get('$NET/h1', {}).get('unanswered', 0) == 0" <"$record"
[ "$(exported)" = $((repeats + 1)) ] || fail "the reopened month is not exported again"
for what in verify replay reconcile; do in_days 22 expect 0 "${r[@]}" audit $what exch; done
in_days 22 expect 1 "${r[@]}" --json audit find --all
json "the full audit finds the same" "sorted(x['repeat']['counted'] for x in o[:-1]) == [False] * 3 + [True] * 2" <"$work/out"

# -- Oversight ------------------------------------------------------------------------------------------
in_days 22 oversight 0 "the first run reads everything" "o[0]['entries'] > 30 and len(o) == 2"
messages 1 1 --value 4.60 --status C >"$work/c.hl7"
in_days 23 expect 0 --home "$A/h1" import "$work/c.hl7"
in_days 23 drive h1 regulator
in_days 23 oversight 0 "the recall is not due yet" "o[0]['entries'] < 20 and len(o) == 2 and o[1]['waiting'] == 1"
in_days 30 oversight 1 "it is due" "o[0]['entries'] < 10 and o[1]['relied_at'] and o[2]['overdue'] == 1"
continued=$(head -1 "$work/out")
rm "$A"/regulator/audit/lists-1.*
in_days 30 oversight 1 "it equals the list from all logs" "o[0]['entries'] > 30 and o[1:-1] == [json.loads('$continued')]"
in_days 30 drive h3 h1 regulator
in_days 30 oversight 0 "the recall is acknowledged" "len(o) == 2 and o[1]['acknowledged'] == 1"
in_days 30 oversight 0 "nothing is read again" "o[0]['entries'] == 0"

# -- the export waits for the next closing, unless it is lost -------------------------------------------
cp "$work/tables/logs.csv" "$work/logs.csv"
in_days 30 expect 0 "${r[@]}" --json audit nightly
json "the night has new entries" "o['entries'] > 0" <"$work/out"
cmp "$work/tables/logs.csv" "$work/logs.csv" || fail "an ordinary night exports"
rm -r "$work/tables"
in_days 30 expect 0 "${r[@]}" audit nightly
in_days 30 expect 0 "${r[@]}" audit export "$work/tables" exch --check

# -- a restored regulator -------------------------------------------------------------------------------
in_days 30 expect 0 "${r[@]}" backup "$work/backup" --unencrypted
in_days 30 expect 0 --home "$work/restored" restore "$work/backup"
out_has "since the backup to the ledger"
! grep -E 'laboratory|LIS|code map' "$work/out" || fail "a regulator gets a hospital's advice"
