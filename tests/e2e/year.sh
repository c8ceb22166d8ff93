#!/usr/bin/env bash
# Tier: full
# Goal: an official founds a network and runs it for a year without an accident: after each document every
# hospital's look-ups give what the documents say, and nobody is cut off.
# Method: eight hospitals whose clocks are moved; two of three people sign.
. tests/e2e/lib/common.sh
lib=$PWD/$lib
. "$lib/clock.sh"
fail() { # each month needs the one before
    echo "FAILED: $*"
    failed=$((failed + 1))
    [ ! -f "$work/out" ] || head -c 1500 "$work/out"
    exit 1
}
moving_clock
year=$(($(date -u +%Y) + 1))
day() { # MM-DD: nine in the morning of that day, for everybody
    today=$year-$1
    clock "$today 09:00"
    sleep 1.2 # daemons do what is due once a second
}
hospitals=(h1 h2 h3 h4 h5 h6 h7 h8)
a() { expect 0 --home "$A/authority" "$@"; }
sign() { # FILE KEY...
    a charter sign "$1" $(printf -- '--key %s.key ' "${@:2}")
}
issue() { # FILE: signed by two of the three, adopted by the authority and one hospital; the others hear of it
    sign "$1" "${signers[@]}"
    a charter adopt "$1"
    for _ in $(seq 20); do "$HUREN" --home "$A/h1" charter adopt "$1" >/dev/null 2>&1 && break; sleep 0.5; done # until its clock has moved
    expect 0 --home "$A/h1" charter adopt "$1"
}
everywhere() { # KIND VERSION
    for h in "${members[@]}"; do wait_status "$A/$h" 60 "n['charter']['$1']['version'] == $2"; done
}
patient=0
told() { # ISSUER=yes|no...: what all are told of new results of these hospitals
    patient=$((patient + 1))
    for one in "$@"; do
        PROGRAM=/usr/bin/python3 "$HUREN" "$lib/messages.py" $patient 1 --tag "${one%=*}" --days 1 >"$work/one.hl7"
        expect 0 --home "$A/${one%=*}" import "$work/one.hl7"
        out_has "1 published"
    done
    python3 "$lib/verdicts.py" "$A" "$(card $patient)" "$(IFS=,; echo "${members[*]}")" "$@" || fail "$today: $*"
}
row() { echo "$1.join,secondary,A,public,yes,420581,yx:county_group,$2,hubei-2023:${3:-listed}:$year-01-01,${4:-}"; }

# ---- February: the network is founded by two of three people -------------------------------------------
mkdir -p "$A/authority"
day 02-01
ports=($(python3 -c '
import socket
held = [socket.socket() for _ in range(8)]
for s in held: s.bind(("127.0.0.1", 0))
print(*[s.getsockname()[1] for s in held])'))
a init --institution authority --name Authority --network "$NET"
cd "$A/authority"
for i in 1 2 3 4 5 6 7 8; do
    expect 0 --home "$A/h$i" init --institution h$i --name "Hospital $i" --network "$NET" --listen "tcp://127.0.0.1:${ports[$((i - 1))]}"
    cp "$A/h$i/join" h$i.join
done
for key in li wang zhao chen; do expect 0 charter keygen $key -o $key.key; done
root() { # VERSION KEY...
    printf 'network: %s\nversion: %s\nvalid_days: 365\nthresholds: {root: 2, members: 2, quality: 2, policy: 2}\nkeys:\n' "$NET" "$1"
    for key in "${@:2}"; do echo "  - {file: $key.key.pub, roles: [root, members, quality, policy]}"; done
}
signers=(li wang)
root 1 li wang zhao >root-1.yaml
head='join,level,grade,ownership,assessed,territory,alliances,roles,listings,left'
{ echo $head; for h in h1 h2 h3 h4 h5 h6 h7; do row $h "hospital$([[ $h > h4 ]] || echo ';witness')"; done; } >members.csv
{ echo institution,item,organiser,date,passed; for h in "${hospitals[@]}"; do echo "$h,LAB.K,national,$((year - 1))-11-10,yes"; done; } >quality.csv
printf 'network: %s\nversion: 1\nvalid_days: 365\npacks:\n  - {id: hubei-2023, hash: embedded, in_force_from: 2024-01-01}\nsettings: {cosign_s: 1}\n' "$NET" >policy.yaml
a charter build root root-1.yaml -o root.charter
a charter build members members.csv -o members.charter --network "$NET" --version 1 --valid-days 365
a charter build quality quality.csv -o quality.charter --network "$NET" --version 1 --valid-days 365
a charter build policy policy.yaml -o policy.charter
for f in root members quality policy; do sign $f.charter "${signers[@]}"; done
a charter adopt root.charter members.charter quality.charter policy.charter
members=(h1 h2 h3 h4 h5 h6 h7)
start() { # HOSPITAL MEMBERS: the rest comes from the others
    expect 0 --home "$A/$1" charter adopt root.charter "$2"
    "$HUREN" --home "$A/$1" serve </dev/null >"$A/$1/serve.log" 2>&1 &
    started+=($!)
}
for h in "${members[@]}"; do start $h members.charter; done
expect 0 --home "$A/h1" charter adopt quality.charter policy.charter
wait_status "$A/h1" 60 "n['signing']['pub']['state'] == 'open'"
wait_status "$A/h2" 60 "n['signing']['pub']['state'] == 'open'"
told h1=yes h2=yes

# ---- March: one joins ----------------------------------------------------------------------------------
day 03-01
{ echo $head; row h8 hospital; } >join.csv
a charter members add join.csv -o members-2.charter
issue members-2.charter
start h8 members-2.charter
members+=(h8)
wait_status "$A/h8" 60 "n['signing']['pub']['state'] == 'open'"
told h8=yes

# ---- May: the spring round, in which one fails -----------------------------------------------------------
day 05-20
{ echo 医院名称,钾; for i in 1 2 3 4 5 6 7 8; do echo "Hospital $i,$([ $i = 2 ] && echo 不合格 || echo 合格)"; done; } >spring.csv
a charter quality add spring.csv --organiser provincial --date "$year-05-10" -o quality-2.charter
issue quality-2.charter
told h1=yes h2=no

# ---- August: it passed in summer; another one is suspended -------------------------------------------------
day 08-20
{ echo 医院名称,钾; echo "Hospital 2,通过"; } >summer.csv
a charter quality add summer.csv --organiser provincial --date "$year-08-10" -o quality-3.charter
issue quality-3.charter
{ echo $head; row h3 'hospital;witness' suspended; } >suspend.csv
a charter members add suspend.csv -o members-3.charter
issue members-3.charter
members=(h1 h2 h4 h5 h6 h7 h8) # who is suspended is told other things
told h2=yes h3=no
members=("${hospitals[@]}")

# ---- October: the suspension ends; one is marked as left by mistake, and is back the same day -----------------
day 10-08
{ echo $head; row h3 'hospital;witness'; row h4 'hospital;witness' listed "$today"; } >october.csv
a charter members add october.csv -o members-4.charter
issue members-4.charter
members=(h1 h2 h3 h5 h6 h7 h8) # who has left looks up nothing
told h3=yes
members=("${hospitals[@]}")
{ echo $head; row h4 'hospital;witness' listed -; } >back.csv
a charter members add back.csv -o members-5.charter
issue members-5.charter
told h4=yes

# ---- November: Zhao lost the key; the new root has Chen, and the documents in force are signed again ------------
day 11-10
{ root 2 li wang chen; echo "previous: root.charter"; } >root-2.yaml
a charter build root root-2.yaml -o root-2.charter
issue root-2.charter
told h5=yes

# ---- December: rules that were announced by mistake are withdrawn ------------------------------------------------
day 12-01
sed "s/^version: .*/version: 2/; s/^settings:/  - {id: taiyuan-2024, hash: embedded, in_force_from: $year-12-10}\n&/" policy.yaml >policy-2.yaml
a charter build policy policy-2.yaml -o policy-2.charter
issue policy-2.charter
hash=$("$HUREN" --json charter show policy-2.charter --home "$A/authority" | python3 -c 'import json, sys; print(json.load(sys.stdin)["hash"])')
{ root 3 li wang chen; printf 'previous: root-2.charter\nvoid:\n  - {kind: policy, hash: %s}\n' "$hash"; } >root-3.yaml
a charter build root root-3.yaml -o root-3.charter
issue root-3.charter
everywhere policy 1
day 12-20
{ echo 医院名称,钾; for i in 1 2 3 4 5 6 7 8; do echo "Hospital $i,合格"; done; } >winter.csv
a charter quality add winter.csv --organiser national --date "$year-12-10" -o quality-4.charter
issue quality-4.charter
told h6=yes
for h in "${members[@]}"; do
    wait_status "$A/$h" 60 "n['member'] and len([m for m in n['members'] if m['connected']]) == 7"
done
expect 0 --home "$A/h7" charter calendar
out_has "root 3 runs out on"
