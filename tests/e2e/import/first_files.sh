#!/usr/bin/env bash
# Tier: change
# Goal: a new user's file is searchable after the one command that the import prints, and the answers have no blanks.
# Method: a network of one hospital; each printed command is run as it stands.
. tests/e2e/lib/common.sh
cd "$work"
export HUREN_HOME=$work/node
huren() { expect 0 "$@"; }
printf '%s\n' institution,name,level,ownership,host h1,Hospital,secondary,public, c1,Clinic,primary,public,h1 >members.csv
huren network create --name Hospital --institution h1 --region 420581 --hospitals members.csv \
    --listen "tcp://127.0.0.1:$(free_port)" --no-passphrase --no-service </dev/null
huren network approve
at="$(day -1) 08:00"
advice() { "$HUREN" import --member h1 "$1" 2>&1 | sed -n 's/.*check and run: //p' || true; }
table() { printf '%s\n' "report_id,name,$1,item_name,value,unit,examined_at" "R$2,Test,$(card "$2"),Potassium,4.$2,mmol/L,$at"; }

table "National ID" 1 >1.csv
echo "{\"reportNo\":\"R2\",\"idCard\":\"$(card 2)\",\"collectedAt\":\"$at\",
    \"tests\":[{\"testName\":\"Potassium\",\"result\":4.2,\"unit\":\"mmol/L\"}]}" >2.json
echo "<report><reportNo>R3</reportNo><idCard>$(card 3)</idCard><collectedAt>$at</collectedAt>
    <test><testName>Potassium</testName><result>4.3</result><unit>mmol/L</unit></test></report>" >3.xml
table ID_NO 6 >6.csv
for file in 1.csv 2.json 3.xml 6.csv; do
    eval "$(advice $file)"
    out_has "0 records in quarantine"
    try lookup --member c1 --patient "$(card "${file%.*}")" --item potassium --evidence $file.hre
    out_has "4.${file%.*} mmol/L"
done
for heading in "Doctor National ID" "Guardian National ID" 母亲身份证号; do
    table "$heading" 4 >4.csv
    [[ $(advice 4.csv) != *resident_card* ]] || fail "$heading is advised as the patient's number"
done

huren verify 2.json.hre
out_has "patient (not in the report), sex (not in the report), born (not in the report)"

printf '%s\n' 报告单号,身份证号,标本类型,项目名称,结果,细菌名称,采样时间 "R5,$(card 1),血液,血培养,大肠埃希菌,大肠埃希菌,$at" >5.csv
huren import --member h1 5.csv
try lookup --member c1 --patient "$(card 1)" --item "blood cultures" --item electrolytes
grep -qE '血培养 +大肠埃希菌  ' "$work/out" || fail "the row does not name its organism once"
