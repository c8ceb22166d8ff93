#!/usr/bin/env bash
# Tier: change
# Goal: `erase` names the node's other networks that have data of the patient, and only those.
# Method: one hospital in two networks, with two patients in the first.
. tests/e2e/lib/common.sh
up 2
HR_OFFLINE=1 HR_NETWORK=city.hb.cn scripts/alliance.sh up "$work/city" 2 2>"$work/up.log"
A=$work/city . tests/e2e/lib/members.sh
scripts/alliance.sh stop "$A/h1"
h 0 h1 init --network city.hb.cn
h 0 h1 init --network city.hb.cn --listen tcp://127.0.0.1:7499
err_has "the new address is ignored"
cp "$A/h1/join.city.hb.cn" "$a/joins/h1.join"
field h1 "keys_lost: yes"
A=$work/city members
h 0 h1 charter adopt "$a"/{root-1,members-1,members-2,quality-1,policy-1}.charter
start "$A/h1"
wait_status "$A/h1" 90 "[n['signing']['pub']['state'] for n in s['networks'] if n['network'] == '$NET'] == ['open']"
messages 1 2 >"$work/two.hl7"
h 0 h1 import --network "$NET" "$work/two.hl7"

erase() { h "$1" h1 "${@:4}" erase --network "$2" --patient "RI:$(card "$3")" --reason wish --dry-run; }
erase 1 city.hb.cn 1
out_has "repeat the command with --network $NET"
erase 0 "$NET" 1 --json
json "nothing in the city" "o['results'] == 1 and o['also_in'] == []" <"$work/out"
h 0 h1 --json erase --network "$NET" --patient "RI:$(card 1)" --reason wish --yes
json "erased" "o['results'] == 1 and o['also_in'] == []" <"$work/out"
erase 1 city.hb.cn 1 --json
json "gone from both" "o['also_in'] == []" <"$work/out"
erase 1 city.hb.cn 2 --json
json "the other patient stays" "o['also_in'] == ['$NET']" <"$work/out"
