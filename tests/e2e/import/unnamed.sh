#!/usr/bin/env bash
# Tier: change
# Goal: a result whose patient has only a number of the hospital, a wrong card, or no name yet, is
# kept, and published by itself once it is known whose it is; one that is dated ahead waits for its
# time; a finding in two messages is published whole; a newborn under its mother's number is never the mother.
# Method: h1 imports messages, a table of patients and ADT; h3 looks results up.
. tests/e2e/lib/common.sh
. "$lib/clock.sh"
HR_MLLP=yes up 3
# result NUMBER ID-FIELD NAME BIRTH TIME
result() {
    printf 'MSH|^~\\&|LIS|HOSP|HUREN|HUB|%s||ORU^R01|M%s|P|2.5.1||||||UNICODE UTF-8\r' "$5" "$1"
    printf 'PID|1||%s||%s||%s|\r' "$2" "$3" "$4"
    printf 'OBR|1||R-%s|24321-2^电解质^LN|||%s|||||||||||||||%s||CH|F\r' "$1" "$5" "$5"
    printf 'OBX|1|NM|2823-3^钾^LN||4.%s|mmol/L|3.5-5.3||||F\r' "${1: -1}"
}
adt() { # EVENT PID-3 NAME BIRTH
    printf 'MSH|^~\\&|HIS|HOSP|HUREN|HUB|20261216090000||ADT^%s|A%s|P|2.5.1||||||UNICODE UTF-8\r' "$1" "$1"
    printf 'EVN|%s|20261216090000\rPID|1||%s||%s||%s\r' "$1" "$2" "$3" "$4"
}
count() { # h CARD N
    try --home "$A/$1" --json lookup --patient "RI:$2" --item LAB.K
    json "$3 results of $2" "len([r for r in o['results'] if not r.get('recalled')]) == $3" <"$work/out"
}
published() { # CARD N: by itself, without --retry
    wait_rows "$work/out" "sum('report_id' in r for r in o[0]['results']) == $2" --home "$A/h1" lookup --patient "RI:$1" --item LAB.K
}
one=$(card 1) two=$(card 2) three=$(card 3)
{ result 1001 '1001^^^HIS^PI' 张三 '' 20261215093000
  result 1002 '1002^^^HIS^PI' 无名氏 '' 20261215093000
  result 1003 "1003^^^HIS^PI~${three%?}Y^^^^NNCHN" 李四 '' 20261215093000
  result 1004 '1001^^^HIS^PI' 张三女婴 '' 20261215093000
  result 1005 '1001^^^HIS^PI' 张三 20261214 20261215093000; } >"$work/results.hl7"
expect 1 --home "$A/h1" import "$work/results.hl7"
out_has "0 published"
out_has "5 records in quarantine"
"$HUREN" --home "$A/h1" --lang en todo >"$work/out" || true
out_has "Results are waiting for their patient's identity (5)"
expect 1 --home "$A/h1" import --retry # deletes none of them
expect 0 --home "$A/h1" quarantine list
[ "$(wc -l <"$work/out")" = 5 ] || fail "not 5 records wait"

# A table of the hospital, a message of its patient administration, and the right card at last.
printf '病历号,姓名,身份证号\n1001,张三,%s\n9999,王五,123\n' "$one" >"$work/patients.csv"
expect 1 --home "$A/h1" import --patients "$work/patients.csv"
out_has "1 patient:"
published "$one" 1
adt A08 "1002^^^HIS^PI~$two^^^^NNCHN" 赵六 '' >"$work/adt.hl7"
expect 0 --home "$A/h1" import "$work/adt.hl7"
published "$two" 1
result 1003 "1003^^^HIS^PI~$three^^^^NNCHN" 李四 '' 20261215093000 >"$work/again.hl7"
expect 0 --home "$A/h1" import "$work/again.hl7"
published "$three" 1
# A newborn under the card of its mother waits until it has one of its own.
mother=$(card 4) child=$(python3 - <<'P'
digits = "42058120261214002"
weights = [7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2]
print(digits + "10X98765432"[sum(int(a) * b for a, b in zip(digits, weights)) % 11])
P
)
result 1010 "1010^^^HIS^PI~$mother^^^^NNCHN" 陈娟之子 '' 20261215093000 >"$work/newborn.hl7"
expect 1 --home "$A/h1" import "$work/newborn.hl7"
out_has "1 record in quarantine"
adt A08 "1010^^^HIS^PI~$child^^^^NNCHN" 王小宝 20261214 >"$work/named.hl7"
expect 0 --home "$A/h1" import "$work/named.hl7"
published "$child" 1
count h1 "$mother" 0

# A card that was mistyped where no other number was sent: the right one comes from the patient
# administration.  A newborn with no number at all: its result comes again under its own card.
five=$(card 5)
born=${five:6:8}
result 1011 "${five%?}Y^^^^NNCHN" 周敏 "$born" 20261215093000 >"$work/mistyped.hl7"
result 1012 "$mother^^^^NNCHN" 陈娟之女 20261214 20261215094000 >>"$work/mistyped.hl7"
expect 1 --home "$A/h1" import "$work/mistyped.hl7"
out_has "2 records in quarantine"
adt A08 "$five^^^^NNCHN" 周敏 "$born" >"$work/right.hl7"
result 1012 "$child^^^^NNCHN" 王小宝 20261214 20261215094000 >>"$work/right.hl7"
expect 0 --home "$A/h1" import "$work/right.hl7"
published "$five" 1
published "$child" 2
count h1 "$mother" 0

# A table waits, too, and is read again as of the sender that was named for it.
printf 'sender,system,local_code,item\nXLS,*,K1,LAB.K\n' >"$A/h1/codemap.csv"
printf '报告单号,姓名,病历号,项目代码,项目名称,结果,采样时间\nT1,佚名,1013,K1,钾,4.1,2026-12-15 09:30\n' >"$work/table.csv"
expect 1 --home "$A/h1" import --sender XLS "$work/table.csv"
out_has "1 record in quarantine"
six=$(card 6)
adt A08 "1013^^^HIS^PI~$six^^^^NNCHN" 吴明 '' >"$work/found.hl7"
expect 0 --home "$A/h1" import "$work/found.hl7"
published "$six" 1

# Those of the other newborn are left, which nothing gives to the mother.
two_are_left() { try --home "$A/h1" --lang en quarantine list && [ "$(wc -l <"$work/out")" = 2 ]; }
wait_until "what was published has left the quarantine" two_are_left
count h1 "$one" 1

# What comes later with the number alone is published at once.
result 1006 '1001^^^HIS^PI' 张三 '' 20261216093000 >"$work/later.hl7"
expect 0 --home "$A/h1" import "$work/later.hl7"
out_has "1 published"

# Dated ahead by a few seconds: it waits for its time.
ahead=$(TZ=Asia/Shanghai date -d '+625 seconds' +%Y%m%d%H%M%S) # clocks may differ by ten minutes
result 1007 "1007^^^HIS^PI~$one^^^^NNCHN" 张三 '' "$ahead" >"$work/ahead.hl7"
expect 1 --home "$A/h1" import "$work/ahead.hl7"
out_has "1 record in quarantine"
"$HUREN" --home "$A/h1" --lang en todo >"$work/out" || true
out_has "Results are dated in the future (1)"

# A finding that goes on in a second message (HL7 v2.5.1, 2.10.2) waits for it, also live.
wait_status "$A/h1" 30 "s['listen']['mllp']"
port=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["mllp"].split(":")[1])')
part() { # MSH-14 TEXT: to the address of laboratory systems
    printf 'MSH|^~\\&|RIS|HOSP|HUREN|HUB|20261216090000||ORU^R01|P%s|P|2.5.1||%s||||UNICODE UTF-8\r%b' "$1" "$1" "$2" >"$work/part.hl7"
    timeout 60 mllp_send --loose --file "$work/part.hl7" --port "$port" 127.0.0.1 | tr '\r' '\n' >"$work/out"
    out_has "MSA|AA"
}
part '' "PID|1||$two^^^^NNCHN||赵六\rOBR|1||CT-9|CT.CHEST.PLAIN^胸部CT平扫|||20261215093000|||||||||||||||20261215100000||CT|F\rOBX|1|TX|SJ^检查所见||两肺未见明显异常\rDSC|W4|F\r"
expect 1 --home "$A/h1" --json lookup --patient "RI:$two" --item CT.CHEST.PLAIN
part W4 "ADD|，除右上叶 12 mm 实性结节||||||F\r"
wait_until "the report is published" prints 实性结节 --home "$A/h1" lookup --patient "RI:$two" --item CT.CHEST.PLAIN
out_has "两肺未见明显异常，除右上叶 12 mm 实性结节"

# What was dated ahead is published by itself.
wait_until "the result is published" prints '"value": ?"4.7"' --home "$A/h1" --json lookup --patient "RI:$one" --item LAB.K
json "the result dated ahead is there" "'4.7' in [r['value'] for r in o['results']]" <"$work/out"

# While this machine's clock is behind, results of today seem to lie ahead: their sender keeps them.
scripts/alliance.sh stop "$A/h1"
in_days -3 exec "$HUREN" --home "$A/h1" serve >"$work/behind.log" 2>&1 &
behind=$!
wait_status "$A/h1" 30 "s['listen']['mllp']"
port=$("$HUREN" --home "$A/h1" --json status | python3 -c 'import json, sys; print(json.load(sys.stdin)["listen"]["mllp"].split(":")[1])')
result 1008 "1008^^^HIS^PI~$one^^^^NNCHN" 张三 '' "$(TZ=Asia/Shanghai date -d '-1 hour' +%Y%m%d%H%M%S)" >"$work/today.hl7"
timeout 60 mllp_send --loose --file "$work/today.hl7" --port "$port" 127.0.0.1 >"$work/out" 2>&1 || true
out_has "Connection reset"
kill "$behind"
wait "$behind" || true

# The same holds if only the receiver read the wrong time, because the clock has jumped since.
scripts/alliance.sh start "$A/h1"
port=$(free_port)
in_days -3 exec "$HUREN" --home "$A/h1" mllp --listen "127.0.0.1:$port" >"$work/receiver.log" 2>&1 &
started+=($!)
is_sent() {
    timeout 60 mllp_send --loose --file "$work/today.hl7" --port "$port" 127.0.0.1 >"$work/out" 2>&1 || true
    ! grep -q "Connection refused" "$work/out"
}
wait_until "the receiver listens" is_sent
out_has "Connection reset"
