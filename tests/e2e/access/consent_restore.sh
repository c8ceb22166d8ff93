#!/usr/bin/env bash
# Tier: change
# Goal: a restored node gives nothing out before it knows the opt-outs since its backup, and the patient's list of accesses
# covers both identifiers of a report, never a wrong patient's, and says where a restore may have lost some.
# Method: two hospitals and a regulator without daemons, and one folder that all exchange.
. tests/e2e/lib/common.sh
HR_OFFLINE=1 up 2
mkdir "$work/stick"
for h in h1 h2 regulator; do expect 0 --home "$A/$h" charter adopt "$A"/authority/*-1.charter; done
round() { for h in "$@"; do expect 0 --home "$A/$h" bundle exchange "$work/stick"; done; }
ask() { try --home "$A/h2" --json lookup --patient "$1" --item LAB.K; }
values() { json "$1" "[r['value'] for r in o['results']] == $2" <"$work/out"; }
lists() { # WHAT PATIENT KINDS: h1's list, without the rows for making it
    expect 0 --home "$A/h1" --json audit who --patient "$2"
    got=$(python3 -c 'import json, sys; print(*sorted({json.loads(line)["what"] for line in sys.stdin} - {"viewed"}))' <"$work/out")
    [ "$got" = "$3" ] || fail "$1: the list has '$got', expected '$3'"
}
{
    messages 1 2
    messages 3 1 | sed 's/\^NI/^NI~E12345678^^^^PPN/'
    messages 4 1 | sed 's/\^NI/^NI~44^^^^MR/'
} >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
round h1 h2 regulator h1 h2

# -- two identifiers
ask PP:E12345678
ask "RI:$(card 4)"
round h2 h1 h2
try --home "$A/h1" lookup --patient PP:E12345678 --all
lists "accesses by passport, listed by resident card" "RI:$(card 3)" "given looked_up"
messages 3 1 --status C --value 5.10 | sed 's/\^NI/^NI~E12345678^^^^PPN/' >"$work/corrected.hl7"
expect 0 --home "$A/h1" import "$work/corrected.hl7"
lists "also after a correction" "RI:$(card 3)" "given looked_up"
expect 0 --home "$A/h1" move 44 --to PP:E87654321
lists "a moved report takes its accesses along" PP:E87654321 given
lists "and they stay listed for the first patient" "RI:$(card 4)" given

# -- an opt-out after the backup
expect 0 --home "$A/h1" backup "$work/backup" --unencrypted
expect 0 --home "$A/h1" optout out --patient "RI:$(card 1)"
round h1 h2 regulator h1
rm -r "${A:?}/h1" "$work"/stick/*
expect 0 --home "$A/h1" restore "$work/backup"
out_has "end again when the log is back"
expect 2 --home "$A/h1" optout in --patient "RI:$(card 1)"
err_has "cannot read or lift one"
expect 0 --home "$A/h1" bundle create --all -o "$work/stick" # the request arrives after a restart
rm "$work"/stick/*
for _ in 1 2 3; do
    for _ in 1 2; do # a look-up that shows a refusal does not send the request again
        ask "RI:$(card 1)"
        values "the patient has opted out" "[None]"
        ask "RI:$(card 2)"
    done
    for h in h2 h1 regulator h2; do
        try --home "$A/$h" bundle exchange "$work/stick"
        [ "$code" -lt 2 ] || fail "$h: $(cat "$work/err")" # 1: its own entries are still missing
    done
done
ask "RI:$(card 1)"
json "the opt-out is back" "[r['status'] for r in o['results']] == ['held by the issuer']" <"$work/out"
ask "RI:$(card 2)"
values "other patients' results are given again" "['4.10']"
lists "the lost accesses" "RI:$(card 1)" gap
lists "accesses before and after the restore" "RI:$(card 3)" "gap given looked_up"
tail -n 1 "$work/out" | has '"gap"' || fail "the list is not in the order of time"
