#!/usr/bin/env bash
# Tier: change
# Goal: five steps lead from nothing to a recognized result, over a network and by files.  Reused, expired, altered and
# void invitations and a wrong fingerprint are refused with the reason, and an invitation alone admits nobody.
# Method: the workbooks are those of the guides.  guides.sh runs the guides themselves, from the package.
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
guide() { python3 -S "$source_tree/$lib/guide.py" "$@"; }
member() { python3 -S -c 'import json, sys; print(eval("json.load(sys.stdin)" + sys.argv[1]))' "$1" <"$work/out"; }
declare -A pid
start() { "$HUREN" --home "$1" serve >>"$1.log" 2>&1 & pid[$1]=$! started+=($!); wait_status "$1" 30 "s['running']"; }
stop() { kill "${pid[$1]}"; wait "${pid[$1]}"; }
join() { expect "$1" --home "$2" --json join "$3" --listen "tcp://127.0.0.1:$(free_port)" --http 127.0.0.1:0; } # CODE HOME FILE
refused() { # FILE REASON: nothing is created
    join 1 nobody "$1"
    err_has "$2"
    [ ! -e nobody ] || fail "a refused invitation left a data directory"
}
is_member() { "$HUREN" --home "$1" charter show members:"$2" >/dev/null 2>&1; }
cd "$work"
guide workbooks en .
create=(network create --name 某县卫生健康局 --region 420581 --http 127.0.0.1:0)
listen=(--listen "tcp://127.0.0.1:$(free_port)")

echo "== a faulty list or option creates nothing"
faulty() { # REASON ROWS
    printf '机构代码,医院名称,等级,行政区划\n%b\n' "$2" >faulty.csv
    expect 2 --home a "${create[@]}" "${listen[@]}" --no-passphrase --hospitals faulty.csv
    err_has "$1"
}
faulty "faulty.csv:3: .*earlier row" 'h1,甲医院,二级,\nh1,乙医院,二级,'
faulty "faulty.csv:2: '特级'" 'h1,甲医院,特级,'
faulty "faulty.csv:2: .*4205" 'h1,甲医院,二级,4205'
expect 2 --home a "${create[@]}" "${listen[@]}" --hospitals hospitals.xlsx </dev/null
err_has "give --passphrase-file"
expect 2 --home a "${create[@]}" --listen 10.1.0.2 --no-passphrase
err_has "10.1.0.2"
printf '某县名单\n序号,医院名称,等级,分管领导\n1,甲医院,三甲,x\n2,乙卫生院,一级,y\n某县卫生健康局\n' >loose.csv
expect 0 --home a "${create[@]}" "${listen[@]}" --hospitals loose.csv --dry-run
out_has "420581002  乙卫生院  primary care, ?"
err_has "2 rows; .*not read: 5; columns not read: 分管领导"
[ ! -e a ] && [ ! -e official.key ] || fail "something was created"

echo "== steps 1 and 2"
expect 0 --home a --json "${create[@]}" "${listen[@]}" --no-passphrase --hospitals hospitals.xlsx
json "the proposal" "[p['id'] for p in o['packs']] == ['hubei-2023'] and len(o['invitations']) == 2 and 'official' in o['tokens']" <out
expect 2 --home a "${create[@]}" "${listen[@]}" --no-passphrase
err_has "already"
one=invitations/420581001.invitation two=invitations/420581002.invitation
join 0 h1 $one # the authority is not running yet
json "a request that waits" "o['state'] == 'unsent' and 'doctor' in o['tokens']" <out
first=$(member "['fingerprint']") doctor=$(member "['tokens']['doctor']")
start a
start h1
requested() { "$HUREN" --home a network list | has "admitted: 0; awaiting the telephone call: 1"; }
wait_until "the node has sent its request" requested
expect 0 --home a network list
out_has "0717-5550101; the fingerprint begins with ${first% *}"
! grep -qF "$first" out || fail "the list shows the last group"
expect 1 --home a todo
out_has "Hospitals wait for admission (1)"
! is_member h1 1 || fail "an invitation alone gives the members document"

echo "== refusals"
refused $one "used already"
sed 's/^name .*/name 别的医院/' $two >altered
refused altered "altered or damaged"
for field in "institution 420581009" "root $(printf '%064d' 0)" "expires 9999999999"; do
    guide forge $two "${field% *}" "${field#* }" >altered
    refused altered "does not know this invitation"
done
join 2 h1 $two
err_has "belongs to 某县人民医院"
in_days -8 expect 0 --home a network invite 420581003 --name 某镇卫生院
refused invitations/420581003.invitation "has expired"
join 0 thief $two
stolen=$(member "['fingerprint']")
cp $two old
expect 0 --home a network invite 某县中医医院
refused old "newer invitation"
expect 1 --home thief join
err_has "newer invitation"
expect 1 --home a network approve "420581002=$stolen"
join 0 h2 $two
expect 0 --home a network refuse 420581002 --reason 名称有误
for _ in first again; do
    expect 1 --home h2 join
    err_has "refused the request.*名称有误"
done
expect 0 --home a network invite --hospitals hospitals.xlsx
err_has "left unchanged: 21 of 22 rows"
join 0 h2 $two
second=$(member "['fingerprint']")
expect 1 --home a network approve "420581001=$(printf '%04d' $(((10#${first##* } + 1) % 10000)))"
err_has "not the fingerprint"
! is_member a 2 || fail "somebody was admitted"

echo "== steps 3 to 5"
stop h1
expect 0 --home a network approve "420581001=${first##* }" "420581002=$second"
refused $one "used already"
try --home a todo
! grep -q "wait for admission" out || fail "todo counts admitted hospitals"
expect 0 --home a network quality quality.xlsx
start h1
start h2
for h in h1 h2; do wait_until "$h has the quality round" "$HUREN" --home $h charter show quality:2 >/dev/null 2>&1; done
expect 0 --home h2 join
out_has "is a member"
expect 0 --home h2 backup before-import --unencrypted
expect 0 --home h2 import results.xlsx
out_has "= LAB.K"
out_has "1 published, 0 corrected"
! grep -q "could not be matched" out || fail "a mapped result is called unmapped"
wait_index h1 420581002 1 1
expect 0 --home h1 --json status
guide page "$(member "['listen']['http']" | sed 's|/*$|/|')" "$doctor" "$(card 0)" 钾 >out
out_has 应当互认
out_has 某县中医医院

echo "== after a restore without the code map, the same file brings the report back"
stop h2
rm -r h2
expect 0 --home h2 restore before-import
start h2
lacks_report() { try --home h2 restore --missing; grep -q R001 out; }
wait_until "h2 has fetched its log back" lacks_report
signs() { try --home h2 status; ! grep -q "not signing" out; }
wait_until "h2 signs again" signs
expect 0 --home h2 import results.xlsx
! lacks_report || fail "the report is still missing"

echo "== a hospital that left is not readmitted by its old approval, but by a new one"
expect 0 --home a network remove 420581002
expect 0 --home a network list
out_has "某县中医医院  has left the network"
out_has "admitted: 21;" # with the twenty clinics
expect 0 --home a network invite 420581003
join 0 h3 invitations/420581003.invitation
expect 0 --home a network approve "420581003=$(member "['fingerprint']")"
expect 0 --home h3 join --wait
for document in policy:1 quality:2; do expect 0 --home h3 charter show $document; done # no daemon has run there
expect 0 --home a charter members list
grep -q "^420581002,.*,20[0-9-]\{8\}" out || fail "420581002 has not left: $(cat out)"
expect 0 --home a network invite 420581002
join 0 back $two
expect 0 --home a network approve "420581002=$(member "['fingerprint']")"
expect 0 --home back join --wait
out_has "is a member"

echo "== a restored authority has no invitations, says so, and still admits a hospital"
stop h2 # It would count as a running witness.
expect 0 --home a network invite 420581004 --name 某村卫生室
join 0 h4 invitations/420581004.invitation
expect 0 --home a backup authority --unencrypted
stop a
rm -r a
expect 0 --home a restore authority
out_has "invite again"
start a
try --home h4 join
err_has "restored from a backup; .*ask for a new one"
expect 2 --home a network invite 420581001
err_has "is a member already"
expect 0 --home a network invite 420581004 --name 某村卫生室
expect 0 --home h4 --json join invitations/420581004.invitation
fingerprint=$(member "['fingerprint']")
expect 1 --home a network approve "420581004=$fingerprint" # Most of its witnesses are not running.
err_has "has not heard from its witnesses"
start h3
wait_status a 60 "n['signing']['pub']['state'] == 'open'"
expect 0 --home a network approve "420581004=$fingerprint"
expect 0 --home h4 join --wait

echo "== by files, with two of three officials, and the leading hospital as the authority"
mkdir offline offline/stick
cd offline
expect 0 --home a network create --name 某县人民医院 --region 420581 --hospitals ../hospitals.xlsx --offline --replication full \
    --official li --official wang --official chen --no-passphrase --http 127.0.0.1:0
out_has "signatures needed for a change: 2"
cp invitations/* stick
in_days 8 expect 1 --home late join stick/420581002.invitation
err_has "has expired"
expect 0 --home thief join stick/420581002.invitation --request stolen.request
expect 0 --home h2 --json join stick/420581002.invitation
second=$(member "['fingerprint']")
expect 0 --home h2 join
out_has "exchanges only files"
keys=(--key li.key --key chen.key)
sed 's/^name .*/name x/' stick/420581002.request >altered.request
try --home a network approve "altered.request=$second" "${keys[@]}"
err_has "was altered"
expect 0 --home a network approve "stick/420581002.request=$second" "${keys[@]}"
try --home a network approve "stolen.request=$second" "${keys[@]}"
err_has "another request has used"
expect 0 --home a network quality ../quality.xlsx "${keys[@]}"
expect 0 --home a import ../results.xlsx
expect 0 --home x "${create[@]}" --hospitals ../hospitals.xlsx --offline --no-passphrase --out other # has another root
cp -a h2 y # so it lists the true keys
expect 0 --home y --json join other/invitations/420581002.invitation
expect 0 --home x network approve "other/invitations/420581002.request=$(member "['fingerprint']")" --key other/official.key
expect 0 --home x bundle exchange other
expect 1 --home h2 bundle apply other
err_has "another hash"
! is_member h2 2 || fail "a root that the invitation does not pin was adopted"
expect 0 --home a bundle exchange stick
expect 0 --home h2 bundle exchange stick
expect 0 --home h2 --lang zh lookup --patient "RI:$(card 0)" --item LAB.K
out_has 应当互认
