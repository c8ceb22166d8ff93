#!/usr/bin/env bash
# Tier: change
# Goal: whoever reads Chinese gets no English sentence, and whoever reads English no Chinese one,
# from any command, with good and bad input; programs read the same in both.
# Method: the same command lines in both languages, to homes with and without a daemon, whose
# daemon writes its log in Chinese; a script looks for sentences of the other language.
. tests/e2e/lib/common.sh
export HR_LANG=zh
up 2
unset LC_ALL LC_MESSAGES LANGUAGE
auth=$A/authority
messages 1 3 --tag A >"$work/a.hl7"
"$HUREN" --home "$A/h1" import "$work/a.hl7" >/dev/null
settle
"$HUREN" --home "$A/h2" lookup --patient "RI:$(card 1)" --item LAB.K --evidence "$work/k.hre" >/dev/null
printf 'MSH|^~\\&|||||||||||\r' >"$work/cut.hl7"
printf 'report_id,resident_card,item,value,examined_at\n"unclosed' >"$work/quote.csv"
printf 'a,b,c\n1,2,3\n' >"$work/header.csv"
head -c 300 "$auth/members-1.charter" >"$work/cut.charter"
sed 's/network: /netwark: /' "$auth/root.yaml" >"$work/bad.yaml"
mkdir "$work/typo" && sed 's/^institution/instution/' "$A/h1/config.yaml" >"$work/typo/config.yaml"
# Messages with odd parts, each of which import has a sentence for.
python3 - "$work" "$(card 1)" <<'P'
import sys
folder, card = sys.argv[1:]
def message(number, patient, order, *results, kind="ORU^R01"):
    return "\r".join([f"MSH|^~\\&|LIS|L|X|Y|20261101080000||{kind}|{number}|P|2.5", patient, order, *results]) + "\r"
pid = f"PID|1||{card}^^^H^NI||张三||19491231|F"
with open(f"{folder}/odd.hl7", "w") as f:
    f.write(message(1, "PID|1||7^^^H^ZZ||张三||19491231|F", "OBR|1||Q1|K^K^L|||20261101070000", "OBX|1|NM|K^钾^L||4.1|mmol/L|3.5-5.3|N|||F"))
    f.write(message(2, pid, "OBR|1||Q2|K^K^L|||20991101070000", "OBX|1|NM|K^钾^L||4.1|mmol/L|3.5-5.3|N|||R"))
    f.write(message(3, pid, "OBR|1||Q3|HIV^HIV抗体^L|||20261101070000", "OBX|1|ST|HIV^HIV抗体^L||阴性||||||F", "OBX|2|NM|K^钾^L|||mmol/L|||||Z", "nonsense"))
    f.write(message(4, "PID|1||1^^^H^PI||李四", "MRG|2^^^H^PI", kind="ADT^A40"))
    f.write(message(5, pid, "ORC|1", kind="ORM^O01"))
with open(f"{folder}/odd.csv", "w") as f:
    f.write("report_id,resident_card,name,item,value,examined_at\n"
            f"R1,{card},张三,K,1-Feb,2026-13-01\nR1,1.10105E+17,张三,K,4.1,########\n,{card},张三,K,4.1,2026-11-01 08:00\nR2,{card},张三,K,4.1,8:30\n")
with open(f"{folder}/inputs", "w") as f:
    f.write('{"pack":"hubei-2023","at":"2026-11-22T09:30:00+08:00"}\n{"pack":"nope"}\n{"pack":\n')
P

# Run each line in both languages; all output goes to one file, after the line itself.
lines() { # LANGUAGE FILE <LINES
    local line
    while read -r line; do
        [ -n "$line" ] || continue
        echo "### $line" >>"$2"
        eval "LANG=$1 timeout 60 \"\$HUREN\" $line" >>"$2" 2>&1 </dev/null || true
    done
}
cat >"$work/lines" <<'L'
status
--home $A/h1 status
--home $A/authority status
--home $A/h1 keys
--home $A/h1 keys nothing
--home $A/h1 resume
--home $A/h1 resume now
--home $A/h1 log checkpoint nothing
--home $A/h1 log prove pub 99999
--home $A/h1 log retire pub
--home $A/h1 log fork yx-county.hb.cn/h2/pub $work/fork
--home $A/h1 log tiles pub $work/tiles-$RANDOM
--home $A/h1 log
--home $A/h1 --network nope.cn log vkey pub
--home $A/h1 import $work/a.hl7
--home $A/h1 import $work/a.hl7 --network nope.cn
--home $A/h1 import $work/cut.hl7 $work/quote.csv $work/header.csv $work/missing.hl7 $A
--home $A/h1 import $work/a.hl7 --dry-run
--home $A/h1 import --retry
--home $A/h1 import --zone here $work/a.hl7
--home $A/h1 import --unmapped $work/a.hl7
--home $A/h1 import
--home $A/h1 quarantine list
--home $A/h1 quarantine show abcdef
--home $A/h1 quarantine drop --all
--home $A/h2 lookup --patient RI:$(card 1) --item LAB.K
--home $A/h2 lookup --patient RI:$(card 2) --item LAB.NA
--home $A/h2 lookup --patient RI:123 --item LAB.K
--home $A/h2 lookup --patient RI:$(card 1) --item NOTHING
--home $A/h2 lookup
--home $A/h2 outcome 1 recognized
--home $A/h2 outcome 99999 recognized
--home $A/h2 outcome 1 repeated
--home $A/h2 outcome 1 repeated --code NOTHING
--home $A/h2 outcome 1
--home $A/h1 release --list
--home $A/h1 release --patient RI:$(card 1) --to h2
--home $A/h1 release --patient RI:$(card 1) --to h9
--home $A/h1 release --patient RI:12 --to h2
--home $A/h2 recall list
--home $A/regulator recall overdue
--home $A/h2 recall
--home $A/h2 verify $work/k.hre
--home $A/h2 verify $work/k.hre --standing
--home $work/none verify $work/k.hre --root $auth/root-1.charter
--home $A/h2 verify $work/a.hl7
--home $A/h1 charter show
--home $A/h1 charter show members:7
--home $A/h1 charter adopt $auth/members-1.charter
--home $A/h1 charter adopt $work/cut.charter
--home $A/h1 charter adopt $work
--home $A/h1 charter refused
--home $A/h1 charter impact
--home $A/h1 charter impact --network nope.cn
--home $A/h1 charter diff members:1 quality:1
--home $A/h1 charter diff members:1 members:1
--home $auth charter build root $work/bad.yaml -o $work/bad.charter
--home $auth charter build root $work/missing.yaml -o $work/bad.charter
--home $auth charter sign $auth/members-1.charter --key $work/a.hl7
--home $A/h1 charter
--home $A/h1 charter nothing
--home $A/h1 policy list
--home $A/h1 policy adopt $work/a.hl7
--home $A/h1 policy
--home $A/h1 backup $A/h2 --unencrypted
--home $work/none restore $work
--home $work/none init
--home $work/none init --institution '!' --name a
--home $A/h1 serve
--home $work/none serve
audit verify $work
--home $A/regulator audit verify exch
--home $A/regulator audit replay
--home $A/regulator audit report --month 2026-11
--home $A/regulator audit report --csv
--home $A/regulator audit report --month May
--home $A/regulator audit find $work
--home $A/regulator audit ledger
--home $A/regulator audit ledger 12 new
--home $A/regulator audit ledger 12
--home $A/h2 audit verify --threads 99
--home $A/h1 report --html $work/a.hl7 --only NOTHING
--home $work/none charter keygen test-$RANDOM -o $work/key-$RANDOM
--home $work/none charter keygen previous
--home $work/none charter export $work/files
--home $auth charter build quality $auth/quality.yaml -o $work/quality.charter
--home $auth charter build members $auth/members.yaml -o $work/members.charter
--home $auth charter build policy $auth/root.yaml -o $work/policy.charter
--home $auth charter sign $work/quality.charter --key $auth/li.key --again
--home $auth charter merge $work/quality.charter $auth/members-1.charter -o $work/merged
--home $auth charter show
--home $auth charter diff $auth/quality-1.charter $work/quality.charter
policy check policy/packs/hubei-2023
policy check $work
policy explain hubei-2023
policy explain nothing
policy build $work -o $work/x.hrpack
policy export nothing
policy simulate --pack policy/packs/hubei-2023 --log $work
--home $A/h1 move
--home $A/h1 move --patient RI:$(card 1)
--home $A/h1 move --help
--home $A/h1 backup $work/copy-$RANDOM --unencrypted
--home $A/h1 restore $work/nothing
--home $A/h1 audit verify
--home $work/new-$RANDOM init --institution h7 --name Seven --network x.cn
--home $A/h1 import $work/odd.hl7 $work/odd.csv
--home $A/h1 quarantine list
--home $A/h1 import --dry-run $work/odd.hl7 $work/odd.csv
--home $A/h1 report --html $work/a.hl7 --only A-1 -o $work/form.html
--home $A/h2 lookup --patient RI:$(card 1) --item LAB.K --item NOPE --item LAB.NA
--home $A/h2 lookup --patient RI --item LAB.K
--home $A/h2 policy explain $work/inputs
--home $A/h2 policy explain --table $work/inputs
--home $A/h1 move 12 --to XX:12
--home $work/typo status
charter new members
help
help nothing
nothing
--lang fr status
--nothing
L
for l in zh_CN.UTF-8 C; do lines "$l" "$work/$l" <"$work/lines"; done
cat "$A"/h*/serve.log >>"$work/zh_CN.UTF-8"
python3 "$lib/language.py" zh "$work/zh_CN.UTF-8" >"$work/found" || { fail "English sentences for who reads Chinese:"; head -c 6000 "$work/found"; }
python3 "$lib/language.py" en "$work/C" >"$work/found" || { fail "Chinese sentences for who reads English:"; head -c 6000 "$work/found"; }

# -- programs --------------------------------------------------------------------------------
for l in zh_CN.UTF-8 C; do
    LANG=$l "$HUREN" --home "$A/h1" --json status >"$work/status.$l"
    json "$l" "all(t['text'].isascii() for t in o['networks'][0]['signing'].values()) and all(a['text'].isascii() for a in o['networks'][0]['alarms'])" <"$work/status.$l"
done
