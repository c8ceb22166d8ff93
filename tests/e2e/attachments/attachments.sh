#!/usr/bin/env bash
# Tier: change
# Goal: attachments reach another hospital and a hosted clinic unchanged, and follow their report through restriction,
# opt-out, correction, restore and erasure.
# Method: two nodes with private summaries, of which h1 hosts h3; the files that arrive are compared with those sent.
. tests/e2e/lib/common.sh
. "$lib/attachments.sh"
h1() { expect 0 --home "$A/h1" "$@"; }
first=RI:$(card 1)
HR_HTTP=yes HR_HOSTED=h1 up 2

sends "$work"/{ecg,pathology,mixed}.hl7
sends --member h3 "$work"/{fhir.json,cda.xml,table.csv}
! grep -rqF "Chronic gastritis of the antrum" "$A/h1" || fail "a file is stored in the clear"
settle
saves h2 1 ecg.png pathology.pdf
saves h1:h3 1 ecg.png pathology.pdf
saves h2 3 fhir.pdf binary.pdf cda.pdf table.pdf
h1 --json audit who --patient "$first"
for reader in h2 h3; do
    grep '"attachment"' "$work/out" | has "\"$reader\"" || fail "the access of $reader is not logged"
done

# One restricted result restricts the file.
saves h2 2
saves h1:h3 2
h1 release --patient "RI:$(card 2)" --to h3
saves h1:h3 2 mixed.pdf

CLOSED_BY="'$HUREN' --home '$A/h1' optout out --patient $first" on_page h2 "$work"/{ecg.png,pathology.pdf}
saves h2 1
saves h1:h3 1
h1 optout in --patient "$first"

# The backup has the old files, and the sender repeats what came after it.
h1 backup "$work/backup" --unencrypted
sends "$work/corrected.hl7"
settle
saves h2 1 ecg.png corrected.pdf
size=$("$HUREN" --home "$A/h1" --json status | python3 -S -c 'import json, sys; print(max(l["size"] for l in json.load(sys.stdin)["networks"][0]["logs"] if l["origin"].endswith("h1/pub")))')
scripts/alliance.sh stop "$A/h1"
mv "$A/h1" "$work/lost"
h1 restore "$work/backup"
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 60 "log['h1/pub']['size'] >= $size and all(g['state'] == 'open' for g in n['signing'].values())"
sends "$work/corrected.hl7"
settle
saves h2 1 ecg.png corrected.pdf

python3 "$lib/attachments.py" framed "$A/h2" "$(card 1)" "$work"/{ecg.png,corrected.pdf} || fail "a framed page opens no attachment"

stores "$A/h1" 8 || fail "each file is not stored once"
h1 erase --patient "$first" --reason wish --yes
wait_until "the erased files are deleted" stores "$A/h1" 5
saves h2 1

# The sender learns that a file was cut short.
sed -E "s/(Base64\^.{40})[^|]*/\1/; s/\|E1\|/|E2|/; s/\|ecg\|/|cut|/; s/$(card 1)/$(card 4)/" "$work/ecg.hl7" >"$work/cut.hl7"
sends "$work/cut.hl7"
err_has "is not a complete PDF, JPEG or PNG file"
