#!/usr/bin/env bash
# Tier: change
# Goal: one draft replaces officials without losing a waiting item list or the network keys; the recovery key replaces
# the only official; members and witnesses are edited; and no two chosen witnesses share a machine.
# Method: an offline network whose officials change four times.  network_keys.py decrypts the keys without the product.
. tests/e2e/lib/common.sh
. tests/e2e/lib/clock.sh
cd "$work"
lib=$source_tree/$lib
export HUREN_HOME=$work/authority
opens() { python3 "$beside/network_keys.py" "$HUREN_HOME/network-keys-huren-430102" "$1.key" "$HUREN_HOME" | json "key of $1" "o == {'opened': $2, 'found': []}"; }
witnesses() { [ "$("$HUREN" charter members list | grep witness | grep -oE '\bh[0-9]\b' | xargs)" = "$1" ] || fail "the witnesses are not $1"; }

{ echo 机构代码,机构名称,等级,性质; for n in 1 2 3 4; do echo "h$n,第${n}医院,二级甲等,公立"; done; } >hospitals.csv
expect 0 --json network create --name 卫健委 --region 430102 --hospitals hospitals.csv --offline --no-service --no-passphrase
(umask 077 && grep -oP '"passphrase":"\K[^"]+' out >recovery.pass)
heard=()
for node in 1:127.0.0.2 2:127.0.0.2 3:127.0.0.22 4:127.0.0.4; do
    n=${node%:*}
    expect 0 --home "h$n" --json join "invitations/h$n.invitation" --no-service --listen "tcp://${node#*:}:1$n"
    heard[n]=invitations/h$n.request=$(grep -oP '"fingerprint":"[0-9 ]{20}\K[0-9]{4}' out)
done

echo "== members and witnesses"
expect 0 network approve "${heard[@]:1:3}"
witnesses "h1 h3"
expect 0 network witnesses 430102000 h1 第2医院
out_has "shares its machine with another witness"
witnesses "h1 h2"
expect 2 network edit h2
expect 1 network edit h9 --level 三级
expect 2 network edit h2 --level 特级
expect 0 network edit h2 --name '第二"中心",医院' --level 三级乙等 --telephone '+86 700 5550102' --alliances yx:county_group
out_has 'belongs to the alliance yx'
expect 0 charter members list
out_has '第二""中心"",医院",tertiary,B'
expect 1 network edit h3 --new --name 某卫生院 --host h1
expect 0 network edit c1 --new --name 某卫生院 --host h1
out_has "is hosted by 第1医院"
expect 0 network edit c1 --host h3
out_has "moves to 第3医院"
expect 1 network witnesses c1
expect 0 charter export first
expect 0 --home h1 charter adopt first
expect 0 --home h1 keys rotate
expect 0 network edit h1 --join h1/join
out_has "its keys"

echo "== the only key is lost while a list waits"
printf '%s\n' 互认项目清单 项目名称,互认时限 钾,3天 >items.csv
expect 0 network items items.csv --from "$(day 5)"
mkdir lost && mv official.key* lost
expect 1 network renew quality --key recovery.key --passphrase-file recovery.pass
expect 0 network discard
expect 0 network signers --remove official --add li --no-passphrase
expect 1 network publish # The successor alone appoints nobody.
opens li '[]'
expect 0 network sign --key recovery.key --passphrase-file recovery.pass
out_has "is published"
opens li '[1]'
opens lost/official '[]'

echo "== two of three, and a draft that is discarded"
expect 1 network signers --threshold 2
expect 1 network signers --remove nobody
expect 0 network signers --add wang --add chen --threshold 2 --no-passphrase
out_has "is published"
expect 0 network signers --add stranger --no-passphrase --key chen.key
expect 0 network discard
opens stranger '[]'

echo "== a document is published between two signatures, and one key is offline"
expect 0 charter keygen xu
mv xu.key offline.key
expect 0 network signers --remove chen --add xu --key li.key
expect 0 network renew quality --key wang.key --key chen.key
expect 0 network sign --key wang.key
expect 1 network publish
expect 0 network draft -o carried
expect 0 --home none charter sign carried.quality-3 --key offline.key
expect 0 network sign --file carried.quality-3
out_has "is published"
opens offline '[1]'

echo "== all who signed the list leave on the eve of its day"
in_days 4 "$HUREN" network signers --remove li --remove wang --add sun --add zhao --no-passphrase --key li.key --key wang.key >out
out_has "is published"
in_days 4 "$HUREN" network approve "${heard[4]}" --key sun.key --key zhao.key >out
out_has "is published"
in_days 6 "$HUREN" --json status | json "no old signatures" "all(a['kind'] != 'signatures' for a in o['networks'][0]['alarms'])"
"$HUREN" --json charter show policy | json "the list took effect" "o['version'] == 2"
