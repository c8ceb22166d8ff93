#!/usr/bin/env bash
# Tier: full
# Goal: the county and hospital guides, typed as they are printed, lead from the package to a recognized result in at most
# 10 commands and without YAML, in both languages, and every node comes back after a power cut.  The runbook
# brings back the first hospital with its twenty clinics.
# Method: three systems under systemd, each in its own network namespace, on a bridge that exists in a fourth one.  The
# commands are typed at a terminal, with the umask 027 of a hardened system.
# Only the second hospital's code and the fingerprints that were heard are filled in.
. tests/e2e/lib/system.sh
guide() { python3 -S "$lib/guide.py" "$@"; }
unshare -n sleep infinity >/dev/null 2>&1 &
hub=$!
started+=("$hub")
has_own_network() { [ "$(readlink "/proc/$hub/ns/net")" != "$(readlink /proc/self/ns/net)" ]; }
until has_own_network; do sleep 0.05; done
bridge() { nsenter -t "$hub" -n ip "$@"; }
bridge link add county up type bridge
bridge addr add 10.1.0.99/24 dev county # the physician's PC

declare -A address=([authority]=10.1.0.2 [one]=10.1.0.5 [two]=10.1.0.6) code=([one]=420581001 [two]=420581002) running token heard
at() { # MACHINE: `inside` and the like now mean this one
    machine=$1 system=$top/$language-$1
    read -r first nspawn group <<<"${running[$1]:-}"
}
power_on() { # the address comes after the boot, as by DHCP
    boot
    running[$machine]="$first $nspawn $group"
    bridge link add "port$first" up master county type veth peer name eth0 netns "$first"
    inside ip addr add "${address[$machine]}/24" dev eth0
    inside ip link set eth0 up
}
power_off() { cut_power || true; running[$machine]=''; }
all_off() { # keeps $? for `finish`
    local status=$? one
    for one in "${!running[@]}"; do at "$one" && power_off; done
    return "$status"
}
trap 'all_off && :; finish' EXIT
types() { # COMMAND
    BACKUP=/mnt/backup ALARM=/bin/cat TYPED=$work/answers guide type nsenter -t "$first" -a env -i PATH=/usr/sbin:/usr/bin "LANG=$locale" bash -ec "umask 027; cd /made; $1" >"$work/out" ||
        { fail "at $machine: $1"; cat "$work/out"; }
}
fingerprint() { sed -n 's/ //g; /^[0-9]\{20\}$/p' "$work/out"; }
step() { # NUMBER COMMAND
    local one typed
    for one in $([[ $1 == [25] ]] && echo one two || echo authority); do
        at "$one"
        typed=${2//=4821-0736-9154-2680-1177/=${heard[one]:-}} typed=${typed//=3305-8142-6079-5513-9024/=${heard[two]:-}}
        if [ "$1" = 2 ]; then
            typed=${typed//420581001/${code[$one]}}
            cp "$top/$language-authority/made/invitations/${code[$one]}.invitation" "$system/made"
            echo "$one" >>"$work/carried"
        fi
        echo "$typed" >>"$work/commands"
        types "$typed"
        [[ $1 != [12] ]] || is enabled enabled "after step $1"
        if [ "$1" = 2 ]; then
            heard[$one]=$(fingerprint) token[$one]=$(inside huren token new --role doctor 2>/dev/null)
            [ "$one" = one ] || { power_off && power_on; } # before the approval
        fi
    done
    # People take longer to reach the next step than the documents take to arrive.
    [ "$1" != 4 ] || for one in one two; do
        at "$one"
        wait_until "$one has the quality round" inside sh -c 'huren charter show quality:2 >/dev/null 2>&1'
    done
}
recognizes() { # CARD HOSPITAL: the page says so of a result of that hospital
    SSL_CERT_FILE=$system/var/lib/huren/pages.pem nsenter -t "$hub" -n python3 -S "$lib/guide.py" page "https://${address[$machine]}:8420/" "${token[$machine]}" "$1" 钾 2>&1 | tr -d '\n' >"$work/page" &&
        grep -q 应当互认 "$work/page" && grep -q "$2" "$work/page"
}
will_recognize() { # CARD HOSPITAL
    local before=$failed
    wait_until "$machine recognizes the result of $2" recognizes "$@"
    [ "$failed" = "$before" ] || { tr -s ' ' <"$work/page"; inside huren todo; exit 1; }
}
signs() { inside huren --json status | python3 -S -c '
import json, sys
n = json.load(sys.stdin)["networks"][0]
sys.exit(not any(l["origin"].split("/")[1:3] == ["420581002", "pub"] and l["cosigned_size"] >= 2 and l["cosigned_by"] == 2 for l in n["logs"]))'; }

follow_runbook() {
    echo "== the host of twenty clinics dies, and the runbook brings them back"
    at one
    cp "$top/$language-two/made/next.csv" "$system/made"
    clinics=$(seq 420581101 420581120)
    for one in $clinics; do must huren import --member "$one" /made/next.csv; done
    token[one]=$(inside huren token new --member 420581102 --role doctor --name D1 2>/dev/null)
    will_recognize "$(card 1)" 石桥镇卫生院
    must huren backup --scheduled
    power_off
    new_system "$language-spare"
    cp -a "$top/$language-one/mnt/backup" "$system/mnt/backup"
    cp "$work"/made/*.deb "$system/made"
    power_on
    mapfile -t steps < <(guide runbook "$language")
    for line in "${steps[@]}"; do types "$line"; done
    will_recognize "$(card 1)" 石桥镇卫生院
    at two
    sees_all() { [ "$(inside huren --json lookup --patient "RI:$(card 1)" --item LAB.K --person D1 --basis emergency --emergency-reason test |
        python3 -S -c 'import json, sys; print(len({r["issuer"] for r in json.load(sys.stdin)["results"] if r.get("value")}))')" = 21 ]; }
    wait_until "the results of all twenty clinics are served again" sees_all
}

for language in zh en; do
    echo "== $language"
    locale=$([ $language = zh ] && echo zh_CN.UTF-8 || echo C.UTF-8)
    rm -f "$work"/{commands,answers,carried}
    mkdir "$work/$language" # Both hospitals get the same time of collection, so that neither result supersedes the other.
    guide workbooks $language "$work/$language"
    for one in authority one two; do
        at $one
        new_system "$language-$one"
        cp "$work"/made/*.deb "$system/made/huren.deb"
        mkdir -p "$system/mnt/backup"
        cp "$work/$language"/* "$system/made"
        power_on
        must dpkg --no-triggers --force-unsafe-io -i /made/huren.deb
    done
    mapfile -t steps < <({ guide steps $language county && guide steps $language hospital; } | sort -sn)
    for line in "${steps[@]}"; do step "${line%% *}" "${line#* }"; done
    at one
    will_recognize "$(card 0)" 某县中医医院
    at two
    will_recognize "$(card 0)" 某县人民医院
    echo "commands: $(wc -l <"$work/commands"); answers typed: $(wc -l <"$work/answers"); files carried: $(wc -l <"$work/carried")"
    [ "$(wc -l <"$work/commands")" -le 10 ] && ! grep -i yaml "$work/commands" || fail "more than 10 commands, or YAML"

    for one in authority one two; do at $one && power_off; done
    for one in authority one two; do at $one && power_on; done
    printf '报告单号,身份证号,项目名称,结果,单位,采样时间\nR2,%s,钾,4.4,mmol/L,%s\n' "$(card 1)" "$(TZ=Asia/Shanghai date -d '-1 hour' '+%F %R')" >"$system/made/next.csv"
    types "huren import next.csv"
    at one
    wait_until "both witnesses cosign after the power cut" signs
    will_recognize "$(card 1)" 某县中医医院

    wait_until "a backup is made" inside sh -c 'ls /mnt/backup/huren/*/BACKUP >/dev/null 2>&1'
    must huren alarm --test
    follow_runbook
    if [ $language = zh ]; then all_off; fi
done

echo "== a clinic's node on the second hospital's machine"
at authority
types "huren --home /made/other network create --name x --region 420581 --dry-run"
out_has "tcp://10.1.0.2:7412"
types "huren network invite 420581003 --name 某镇卫生院"
cp "$system/made/invitations/420581003.invitation" "$top/en-two/made"
at two
types "huren join 420581003.invitation --home /var/lib/huren-420581003"
out_has "tcp://10.1.0.6:7412"
out_has "https://10.1.0.6:8421/"
clinic=$(fingerprint)
power_off
at authority
types "huren network approve 420581003=$clinic"
at two
power_on
wait_until "the clinic is a member" inside sh -c 'huren --home /var/lib/huren-420581003 charter show members:3 >/dev/null 2>&1'
must dpkg --no-triggers --purge huren
out_has "/var/lib/huren-420581003 stay"
[ -z "$(inside pgrep -x huren)" ] || fail "a removed program still runs"
inside test ! -L /etc/systemd/system/multi-user.target.wants/huren@420581003.service || fail "the clinic's service is still enabled"
