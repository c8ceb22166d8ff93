#!/usr/bin/env bash
# Tier: change
# Goal: each form of the operator's and auditor's pages does what its command does, and the HTTP process imports with
# the code map and the configuration as they are now, although it keeps them between requests.
# Method: two nodes and curl; the command line is the oracle.
. tests/e2e/lib/common.sh
HR_HTTP=yes up 2
wait_status "$A/h1" 30 "s['listen']['http']"
url=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
: "${url:?}"
token() { "$HUREN" --home "$A/h1" token new --role "$1" 2>/dev/null; }
lis=$(token integration) map=$A/h1/codemap.csv
page() { curl -s -b "$work/jar" -c "$work/jar" -H 'Accept-Language: en' "$@" >"$work/out"; }
form() { page -d "proof=$proof&$2" "$url/$1"; }
sign_in() { # ROLE
    page -d "token=$(token "$1")" "$url/login"
    page "$url/"
    proof=$(grep -oE 'name=proof value=[0-9a-f]+' "$work/out" | head -1 | cut -d= -f3)
}
message() { # PATIENT CODE: a result whose time has no zone
    local at
    at=$(day -2 | tr -d -)0800
    printf '%s\r' "MSH|^~\\&|LIS|H|||$at||ORU^R01|M$1|P|2.5" "PID|||$(card "$1")^^^^NI||Name" "OBR|1||R$1|P|||$at||||||||||||||||||F" \
        "OBX|1|NM|$2^Z$2^L||4.1|mmol/L|||||F"
}
upload() { curl -s -H "Authorization: Bearer $lis" -w ' status %{http_code}' --data-binary @- "$url/api/v1/results"; }
potassium() { expect "$1" --home "$A/h1" --json lookup --patient "RI:$(card "$2")" --item LAB.K; }

# Each record is answered under its own number, whatever becomes of it.
{ printf 'MSH|^~\\&|LIS|H|||20260101||ORU^R01|BAD|P|2.5\r'; message 1 X1; } | upload >"$work/out"
out_has '{"record":1,"report":"","outcome":"refused"'
out_has '{"record":2,"report":"R1","outcome":"published"'

# A file that cannot be read is the sender's fault, so it is not asked to send it again.
printf 'PK\003\004 a torn workbook' | upload >"$work/out"
out_has 'status 422'

sign_in operator
page "$url/codes"
out_has 'value="X1 '
form codes "sender0=LIS&system0=L&local_code0=X1&item0=LAB.K&yes0=1"
out_has "Answers saved and in effect: 1"
potassium 0 1
out_has '"value":"4.1"'

# A row that somebody writes by hand holds for the next upload.
message 2 X1 | upload >"$work/out"
expect 0 --home "$A/h1" map --sender LIS --system L X2 LAB.K
message 3 X2 | upload >"$work/out"
potassium 0 3
out_has '"value":"4.1"'

# While the map is broken, each upload is refused with the reason.
cp "$map" "$work/map.csv"
echo 'LIS,L,X3,LAB.NOTHING,,' >>"$map"
for _ in 1 2; do
    message 4 X1 | upload >"$work/out"
    out_has 'status 503'
    out_has codemap.csv
done
cp "$work/map.csv" "$map"

# A changed zone holds for the next upload, too.
message 4 X1 | upload >"$work/out"
out_has '"outcome":"published"'
sed -i '/^zone:/d; s/^networks:/zone: "+06:00"\n&/' "$A/h1/config.yaml"
message 5 X1 | upload >"$work/out"
potassium 0 4
out_has "$(day -2)T08:00:00+08:00"
potassium 0 5
grep -qE "$(day -2)T(08:00:00\+06:00|10:00:00\+08:00)" "$work/out" || fail "the zone of before was used"

# Uploads overlap with each other and with reloads of the map.
senders=()
for i in $(seq 10 25); do
    cp "$work/map.csv" "$map.new"
    mv "$map.new" "$map"
    message "$i" X2 | upload >"$work/upload$i" &
    senders+=($!)
done
wait "${senders[@]}"
for i in $(seq 10 25); do
    grep -qF "\"report\":\"R$i\",\"outcome\":\"published\"" "$work/upload$i" || fail "upload $i: $(cat "$work/upload$i")"
done

expect 0 --home "$A/h1" --json quarantine list
id=$(python3 -c 'import json, sys; print(json.load(sys.stdin)["id"])' <"$work/out")
page "$url/quarantine"
out_has "value=\"$id\""
form quarantine "do=retry"
out_has "NOTHING was published"
form quarantine "do=drop&id="
out_has "too short for an id"
form quarantine "do=drop&id=$id"
out_has "1 record dropped"
page "$url/quarantine"
out_has "No message is in quarantine."

expect 0 --home "$A/h1" --json status
read -r network member < <(python3 -c 'import json, sys
n = json.load(sys.stdin)["networks"][0]
print(n["network"], next(m["institution"] for m in n["members"] if m["connected"]))' <"$work/out")
form network "network=$network&member=$member"
out_has "Charter: in order"
page "$url/state"
grep -q "<pre>[^<]" "$work/out" || fail "the state has no report for engineers"
page "$url/doubts"
out_has "No result is disputed."
form doubts "doubt=none&note="
out_has "class=alert"

sign_in auditor
page "$url/oversight"
! grep -q 'could not be looked up' "$work/out" || fail "a part of the oversight is missing"
settle
expect 0 --home "$A/h1" log checkpoint exch
exch=$(head -1 "$work/out")
form entry.proof "exch=$exch&entry=0"
cp "$work/out" "$work/entry.proof"
expect 0 --home "$A/h1" verify "$work/entry.proof"
page -F "proof=$proof" -F "file=@$work/entry.proof" "$url/verify"
out_has "wrote this entry into its log"
page -F "proof=$proof" -F "file=@$work/map.csv" "$url/verify"
out_has "Not checked: "
form fork.proof "origin=$exch"
out_has "class=alert"
form refused.note "number=7"
out_has "no refused document has the number 7"

# A store that fills up during an upload: the sender must not take the first part for the whole.
scripts/alliance.sh stop "$A/h1"
echo "store_bytes_max: 5242880" >>"$A/h1/config.yaml" # Its first part fits with room to spare.
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 30 "s['listen']['http'] and n['signing']['pub']['state'] == 'open'"
url=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["http"])')
: "${url:?}"
messages 100 8000 --tag F | upload | tail -c 600 >"$work/out"
out_has 'status 503'
wait_status "$A/h1" 5 "log['h1/pub']['size'] > 100"
