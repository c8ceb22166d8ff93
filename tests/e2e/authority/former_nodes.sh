#!/usr/bin/env bash
# Tier: change
# Goal: a hospital that has moved to a host is never chosen as a witness, and the official is warned once when a draft
# makes others depend on its former node.
# Method: an offline network of five hospitals, of which two move to a host.
. tests/e2e/lib/common.sh
cd "$work"
export HUREN_HOME=$work/authority
warning="is also a witness or a host"
no_warning() { ! grep -F "$warning" out || fail "a needless warning: $1"; }

{ echo 机构代码,机构名称,等级,性质; for n in 1 2 3 4 5; do echo "h$n,第${n}医院,二级甲等,公立"; done; } >hospitals.csv
expect 0 network create --name 卫健委 --region 430102 --hospitals hospitals.csv --offline --no-service --no-passphrase
requests=()
for n in 1 2 3 4 5; do
    expect 0 --home "h$n" --json join "invitations/h$n.invitation" --no-service --listen "tcp://127.0.0.1:1$n"
    requests+=("invitations/h$n.request=$(grep -oP '"fingerprint":"[0-9 ]{20}\K[0-9]{4}' out)")
done
expect 0 network approve "${requests[@]}"
expect 0 network witnesses 430102000 h1 h2 h5
expect 0 network edit h2 --host h1
no_warning "a witness moves, and loses that role"

expect 0 network remove h5
out_has "第3医院 becomes a witness"
no_warning "a witness is replaced"

expect 0 network witnesses 430102000 h1 h2
out_has "第2医院 has a host, but $warning"
expect 0 network witnesses 430102000 h1 h3
no_warning "it is no witness any more"
expect 0 network edit c1 --new --name 某卫生院 --host h2
out_has "第2医院 has a host, but $warning"
expect 0 network edit c1 --telephone '+86 700 5550102'
no_warning "nothing new depends on it"

expect 0 network edit c1 --host h4
no_warning "the clinic moves to a hospital with a node"
expect 0 network edit h4 --host h1
out_has "第4医院 has a host, but $warning"
