#!/usr/bin/env bash
# Tier: change
# Goal: create and join lead to pages under a certificate, a backup and an alarm without editing a file; the settings page
# says what is missing; and a restored hospital's log reaches the authority's list by itself.
# Method: two nodes in a network namespace of their own.  The authority's questions are answered at a terminal.
. tests/e2e/lib/common.sh
[ -n "${HR_OWN_NETWORK:-}" ] || { echo "SKIPPED HERE: no network namespace"; exit 77; }
cd "$work"
ip addr add 10.1.0.2/32 dev lo
ip addr add 10.1.0.5/32 dev lo
serve() { "$HUREN" --home "$1" serve >"$1.log" 2>&1 & started+=($!); }
get() { curl -fsSL --noproxy '*' --cacert h1/pages.pem -b jar -c jar -H 'Accept-Language: en' -o out "https://10.1.0.5:8443$1" "${@:2}"; }
mkdir disk
printf '#!/bin/sh\ncat >>%s/told\n' "$work" >tell && chmod +x tell
printf '%s\n' 机构代码,机构名称,等级,性质 h1,第一医院,二级甲等,公立 >hospitals.csv

printf '%s\n' '' '' '' "$work/unmounted" "$work/disk" "$work/tell" short short "a long passphrase" "a mistyped one" "a long passphrase"{,} W01 |
    python3 -c 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)' "$HUREN" --home authority network create --name 卫健局 \
        --region 420581 --hospitals hospitals.csv --listen tcp://10.1.0.2:7411 --no-service --no-passphrase >out
out_has "unmounted is not a directory"
[ "$(cat authority/backup.pass)" = "a long passphrase" ] || fail "the passphrase of the backups"
out_has "https://10.1.0.2:8420/"
out_has "The invitation for W01"
expect 0 --home authority --json token list
[ "$(wc -l <out)" = 1 ] && grep official out | grep commission | grep -q operator || fail "one named person has the three roles: $(cat out)"
serve authority
wait_status authority 60 "s['backup']['made']"
expect 0 --home authority alarm --test
[ -s told ] || fail "the alarm did not arrive"

join=(--home h1 --json join invitations/h1.invitation --no-service --listen tcp://10.1.0.5:7411 --http 10.1.0.5:8443)
expect 2 "${join[@]}" --alarm nobody
[ ! -e h1 ] || fail "a refused option left a data directory"
expect 0 "${join[@]}"
token=$(grep -oP '"operator":"\K[^"]+' out)
expect 0 --home authority network approve "h1=$(grep -oP '"fingerprint":"[0-9 ]{20}\K[0-9]{4}' out)"
expect 0 --home authority --json charter show members
out_has county_group
serve h1
wait_status h1 60 "n['member'] and s['listen']['http'] and n['charter']['policy'] and n['charter']['quality'] and
    all(g['state'] == 'open' for g in n['signing'].values())"
expect 2 --home h1 lookup --patient "RI:$(card 0)" --item LAB.K
err_has basis
get /login -d "token=$token"
get /setup
out_has "before going live: 5"
token=$("$HUREN" --home h1 token new --role operator --name IT1 --bound 2>/dev/null)
# After a backup, the log of results journals each revocation, which is no first result.
expect 0 --home h1 backup early --unencrypted
for id in $(grep -v ,bound h1/tokens | cut -c1-8); do expect 0 --home h1 token revoke "$id"; done
wait_status h1 60 "log['h1/pub']['size'] > 0"
wait_status authority 60 "log['h1/pub']['size'] > 0"
official=$("$HUREN" --home authority token new --role commission 2>/dev/null)
curl -fsSL --noproxy '*' --cacert authority/pages.pem -c jar2 -H 'Accept-Language: en' -o out https://10.1.0.2:8420/login -d "token=$official"
out_has "Getting started"
expect 0 --home h1 doctor --setup --alarm "$work/tell" --backup none
lacks_physician() { get /login -d "token=$token" && get /setup && grep -q "No physician can sign in" out; }
wait_until "the page asks for a physician" lacks_physician
# A commission has no physicians.
operator=$("$HUREN" --home authority token new --role operator --name W02 --bound 2>/dev/null)
commission() { curl -fsSL --noproxy '*' --cacert authority/pages.pem -b jar -c jar -H 'Accept-Language: en' -o out "https://10.1.0.2:8420$1" "${@:2}"; }
wait_until "the commission's operator signs in" commission /login -d "token=$operator"
commission /setup
out_has "Everybody signs in with a personal account"
! grep -q "No physician" out || fail "the commission is asked to invite a physician"
expect 0 --home h1 token new --role doctor --name D1 --bound
is_ready() { get /login -d "token=$token" && get /setup && grep -q "before going live: 2" out; }
wait_until "only the quality round and the first results are missing" is_ready
expect 0 --home h1 status
! grep healthz h1.log h1/events-* || fail "the node logs its own probe as a refused call"
get /setup/certificate
cmp out h1/pages.pem || fail "the download is not the certificate"

# The first exchange log that a node sees of a member needs no link.
wait_status authority 60 "log['h1/exch']['size'] > 0"
expect 0 --home h1 backup copy --unencrypted
kill "${started[-1]}" && wait "${started[-1]}"
expect 0 --home restored restore copy
serve restored
wait_status authority 60 "n['link_requests']"
try --home authority todo
expect 0 --home authority network link "$(grep -oP 'huren network link \K\S+' out)"
wait_status authority 60 "n['link_requests'] == []"
