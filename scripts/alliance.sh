#!/usr/bin/env bash
# An alliance of hospitals on this machine, for tests and trials.
#
#   scripts/alliance.sh up DIR [N]    N hospitals (default 3) with homes DIR/h1 ..., an authority
#                                     (DIR/authority) and a regulator (DIR/regulator), all running
#                                     on loopback, ready when this returns. The first 14 and
#                                     the regulator are witnesses: a charter names at most 15
#   scripts/alliance.sh down DIR      stop them by their own process ids
#   scripts/alliance.sh ports N       print N loopback ports that no other alliance will take
#
# Everything is made as real institutions would: init, join files, charter commands, sessions.
# Settings, from the environment:
#   HUREN         the binary                         default build/huren
#   HR_NETWORK    name of the network                default yx-county.hb.cn
#   HR_PORT       first port                         default: free ones are looked for
#   HR_ADDRESS    of all homes, HR_ADDRESS_<h> of one   default 127.0.0.1
#   HR_NETNS_<h>  process whose network namespace a hospital runs in   default: ours
#   HR_REPLICATION index, full or digest             default index
#   HR_FORMAT     5: private summaries, unless HR_OFFLINE; 4: before that switch   default 5, beside an older release 4
#   HR_ALLIANCE   so many hospitals share an alliance and a county   default all of them
#   HR_WITNESSES  so many hospitals are witnesses    default 14
#   HR_COSIGN_S   seconds between two offers of a checkpoint to the witnesses   default 1, so that tests wait little
#   HR_ABSENT     so many more hospitals stand in the charter, without a home or an address   default 0
#   HR_HOSTED     hosts of further members without a node: with N = 2, "h1 h1" lets h1 host h3 and h4
#   HR_PEERS_<h>  whom a hospital's gossip dials, e.g. HR_PEERS_h3=h2
#   HR_PACK       packs in force, each ID or ID=ADDRESS of its annex   default hubei-2023
#   HR_TERRITORY  of all hospitals, GB/T 2260        default 420581
#   HR_SETTINGS   more settings of the policy document, each NAME=VALUE
#   HR_LEVEL      of all hospitals but the first   default secondary
#   HR_LANG       language of the daemons' logs, zh or en   default en
#   HR_OFFLINE    1: make homes and charter, but give no home an address and start nothing
#   HR_HTTP       yes: hospitals and regulator answer browsers, at free ports   default yes
#   HR_MLLP       yes: the hospitals take results by MLLP, at free ports   default yes
#   HR_BEFORE_START a command that gets DIR once the homes have their charter, before any daemon starts
#   HR_BEFORE_STOP  a shell command that runs before one daemon is stopped
#   HR_QUALITY    a quality.csv to use instead of the default (all hospitals passed all rounds)
set -euo pipefail
export PATH=/usr/bin:/bin:$PATH # a version manager's python3 takes ten times as long to start
enable -f /usr/lib/bash/sleep sleep 2>/dev/null || true # who waits in a loop starts no program for it
here=$(cd "$(dirname "$0")/.." && pwd)
HUREN=${HUREN:-$here/build/huren}
NETWORK=${HR_NETWORK:-yx-county.hb.cn}
say() { printf '%s\n' "$*" >&2; }
usage() { sed -n '2,35p' "$0" | sed 's/^# \{0,1\}//' >&2; exit 2; }

format_settings() {
    local format=5
    [[ $("$HUREN" --version 2>&1) =~ entry\ [5-9] ]] || format=4
    [[ ${HR_FORMAT:-$format} = 5 && ${HR_SETTINGS:-} != *format=* ]] || return 0
    echo format=5
    [[ -z ${HR_OFFLINE:-} || ${HR_SETTINGS:-} = *open_summaries=* ]] || echo open_summaries=true
}

free_ports() { # COUNT -> that many loopback ports nobody listens on
    python3 - "$1" <<'PY'
# Ports below the ephemeral range are handed out in turn, so that neither another alliance nor an
# outgoing connection takes one before its daemon has started, or while it is stopped.
import fcntl, os, socket, sys
FIRST, COUNT = 10000, 17000
counter = os.open(f"/tmp/huren-ports-{os.getuid()}", os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW, 0o600)
fcntl.flock(counter, fcntl.LOCK_EX)
turn = int.from_bytes(os.read(counter, 4), "big")
ports = []
for turn in range(turn + 1, turn + COUNT):
    with socket.socket() as s:
        try:
            s.bind(("127.0.0.1", FIRST + turn % COUNT))
        except OSError:
            continue
        ports.append(s.getsockname()[1])
    if len(ports) == int(sys.argv[1]):
        break
os.pwrite(counter, (turn % COUNT).to_bytes(4, "big"), 0)
print(*ports)
PY
}

# Run huren; show what it printed only if it failed.
quiet() {
    local log
    log=$("$HUREN" "$@" 2>&1) || { say "alliance.sh: huren $*"; say "$log"; exit 1; }
}

start() { # HOME: run the daemon and wait until it is ready
    local home=$1 pid inside=HR_NETNS_${1##*/}
    : >"$home/serve.log" # or the "ready" of the last start is read before the daemon empties it
    ${!inside:+nsenter --net="/proc/${!inside}/ns/net"} "$HUREN" --lang "${HR_LANG:-en}" --home "$home" serve </dev/null >"$home/serve.log" 2>&1 &
    pid=$!
    echo "$pid" >"$home/serve.pid"
    for _ in {1..1200}; do
        grep -q -e ' ready$' -e ' 已就绪$' "$home/serve.log" && return 0
        kill -0 "$pid" 2>/dev/null || break
        sleep 0.05
    done
    say "alliance.sh: the daemon of $home did not start:"; cat "$home/serve.log" >&2
    return 1
}

stop() { # HOME: end the daemon that start began, if it still runs
    local home=$1 pid
    [ -f "$home/serve.pid" ] || return 0
    pid=$(cat "$home/serve.pid")
    rm -f "$home/serve.pid"
    # The process id must still be that of this home's daemon.
    if [ -r "/proc/$pid/cmdline" ] && tr '\0' ' ' <"/proc/$pid/cmdline" | grep -qF -- "--home $home serve"; then
        kill "$pid" 2>/dev/null || return 0
        for _ in {1..200}; do kill -0 "$pid" 2>/dev/null || return 0; sleep 0.05; done
        kill -9 "$pid" 2>/dev/null || return 0
    fi
}

make_sources() { # DIR N: the authority's sources, as an official would write them
    local dir=$1 n=$2 a=$1/authority i h group hosts nodes=$(($2 + ${HR_ABSENT:-0}))
    read -ra hosts <<<"${HR_HOSTED:-}"
    cat >"$a/root.yaml" <<END
network: $NETWORK
version: 1
valid_days: 365
thresholds: {root: 1, members: 1, quality: 1, policy: 1}
keys:
  - file: li.key.pub
    roles: [root, members, quality, policy]
END
    {
        echo "network: $NETWORK"
        echo "version: 1"
        echo "valid_days: 365"
        echo "members:"
        for i in $(seq $((nodes + ${#hosts[@]}))); do
            h=h$i
            if [ "$i" -le "$nodes" ]; then
                echo "  - join: joins/$h.join"
            else
                printf '  - institution: %s\n    name: Hospital %s\n    host: %s\n' "$h" "$i" "${hosts[i - nodes - 1]}"
            fi
            [ -z "${HR_ALLIANCE:-}" ] || group=$(((i - 1) / HR_ALLIANCE))
            cat <<END
    level: $([ "$i" = 1 ] && echo tertiary || echo "${HR_LEVEL:-secondary}")
    grade: A
    ownership: public
    assessed: yes
    territory: $((${HR_TERRITORY:-420581} + ${group:-0}))
    ${HR_TELEPHONE:+telephone: $HR_TELEPHONE}
    alliances:
      - {id: yx-yigongti${group:+-$group}, kind: county_group}
    roles: $([ "$i" -le "$nodes" ] && [ "$i" -le "${HR_WITNESSES:-14}" ] && echo '[hospital, witness]' || echo '[hospital]')
    listings:
$(for p in ${HR_PACK:-hubei-2023}; do echo "      - {pack: ${p%%=*}, status: listed, from: 2024-01-01}"; done)
END
        done
        cat <<END
  - join: joins/authority.join
    level: none
    ownership: public
    alliances_known: yes
    listings_known: yes
    roles: [authority]
  - join: joins/regulator.join
    level: none
    ownership: public
    alliances_known: yes
    listings_known: yes
    roles: [witness, auditor]
END
    } >"$a/members.yaml"
    if [ -n "${HR_QUALITY:-}" ]; then
        cp "$HR_QUALITY" "$a/quality.csv"
    else
        python3 - $((n + ${#hosts[@]})) "$here/policy/catalog/catalog.csv" >"$a/quality.csv" <<'PY'
import csv, datetime, sys
today = str(datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8))).date())
year = int(today[:4])
print("institution,item,organiser,date,passed")
with open(sys.argv[2], encoding="utf-8") as f:
    items = [row["code"] for row in csv.DictReader(f) if "packs=" in row["notes"]]
for i in range(1, int(sys.argv[1]) + 1):
    for item in items:
        for y in range(year - 3, year + 1):
            for half, day in (("01-01", "03-10"), ("07-01", "09-10")):
                if f"{y}-{half}" <= today: # the round of this half-year is over on any day
                    print(f"h{i},{item},national,{min(f'{y}-{day}', today)},yes")
PY
    fi
    cat >"$a/quality.yaml" <<END
network: $NETWORK
version: 1
valid_days: 190
csv: quality.csv
END
    cat >"$a/policy.yaml" <<END
network: $NETWORK
version: 1
valid_days: 365
packs:
$(for p in ${HR_PACK:-hubei-2023}; do
        a=
        case $p in *=*) a=", annexes: [${p#*=}]" ;; esac
        echo "  - {id: ${p%%=*}, hash: embedded, in_force_from: 2024-01-01$a}"
    done)
settings:
  look_back_days: 400
  cosign_s: ${HR_COSIGN_S:-1}
  replication: ${HR_REPLICATION:-index}
$(for s in $(format_settings) ${HR_SETTINGS:-}; do echo "  ${s%%=*}: ${s#*=}"; done)
END
}

up() {
    local dir=$1 n=$2 i h ports names a
    [ -e "$dir" ] && [ -n "$(ls -A "$dir" 2>/dev/null)" ] && { say "alliance.sh: $dir is not empty"; exit 2; }
    mkdir -p "$dir"
    dir=$(cd "$dir" && pwd)
    a=$dir/authority
    names=()
    for i in $(seq "$n"); do names+=("h$i"); done
    names+=(authority regulator)
    if [ -n "${HR_OFFLINE:-}" ]; then
        ports=()
    elif [ -n "${HR_PORT:-}" ]; then
        ports=($(seq "$HR_PORT" $((HR_PORT + n + 1))))
    else
        ports=($(free_ports $((n + 2))))
    fi
    i=0
    for h in "${names[@]}"; do
        local title="Hospital ${h#h}" address=HR_ADDRESS_$h
        [ "$h" = authority ] && title="Health Commission"
        [ "$h" = regulator ] && title="Quality Control Centre"
        quiet --home "$dir/$h" init --institution "$h" --name "$title" --network "$NETWORK" \
            ${ports[$i]:+--listen "tcp://${!address:-${HR_ADDRESS:-127.0.0.1}}:${ports[$i]}"}
        i=$((i + 1))
    done
    if [ "${HR_HTTP:-yes}" = yes ]; then
        for h in $(seq -f h%g "$n") regulator; do echo "http: 127.0.0.1:0" >>"$dir/$h/config.yaml"; done
    fi
    if [ "${HR_MLLP:-yes}" = yes ]; then
        for i in $(seq "$n"); do echo "mllp: 127.0.0.1:0" >>"$dir/h$i/config.yaml"; done
    fi
    # whom a hospital knows, for trials of hubs
    for h in "${names[@]}"; do
        local peers="HR_PEERS_$h"
        [ -n "${!peers:-}" ] && sed -i "s/^\( *\)\(# \)\{0,1\}peers: .*/\1peers: [${!peers}]/" "$dir/$h/config.yaml"
    done
    # the authority collects the join files and writes the charter
    mkdir -p "$a/joins"
    for h in "${names[@]}"; do cp "$dir/$h/join" "$a/joins/$h.join"; done
    for i in $(seq $((n + 1)) $((n + ${HR_ABSENT:-0}))); do
        quiet --home "$dir/absent" init --institution "h$i" --name "Hospital $i" --network "$NETWORK"
        mv "$dir/absent/join" "$a/joins/h$i.join"
        rm -r "$dir/absent"
    done
    make_sources "$dir" "$n"
    (
        cd "$a"
        quiet --home "$a" charter keygen li -o li.key
        quiet --home "$a" charter build root root.yaml -o root-1.charter
        quiet --home "$a" charter sign root-1.charter --key li.key
        quiet --home "$a" charter adopt root-1.charter
        for kind in members quality policy; do
            quiet --home "$a" charter build $kind $kind.yaml -o $kind-1.charter
            quiet --home "$a" charter sign $kind-1.charter --key li.key
        done
        quiet --home "$a" charter adopt members-1.charter quality-1.charter policy-1.charter
    )
    [ -z "${HR_OFFLINE:-}" ] || return 0
    # the others get root and members by hand, the rest by gossip
    for h in "${names[@]}"; do
        [ "$h" = authority ] || quiet --home "$dir/$h" charter adopt "$a/root-1.charter" "$a/members-1.charter"
    done
    [ -z "${HR_BEFORE_START:-}" ] || "$HR_BEFORE_START" "$dir"
    for h in "${names[@]}"; do start "$dir/$h"; done
    wait_ready "${names[@]/#/$dir/}"
    say "$n hospitals, an authority and a regulator run in $dir (network $NETWORK); stop them with"
    say "  scripts/alliance.sh down $dir"
}

wait_ready() { # HOME...
    local late home
    late=$(HUREN=$HUREN python3 -S "$here/tests/e2e/lib/control.py" ready 120 "$@") && return 0
    say "alliance.sh: not ready after two minutes:"
    while IFS= read -r home; do say "--- $home"; tail -5 "$home/serve.log" >&2; done <<<"$late"
    return 1
}

down() {
    local home
    [ -d "$1" ] || { say "alliance.sh: no such folder: $1"; exit 2; }
    dir=$(cd "$1" && pwd)
    for home in "$dir"/*/; do stop "${home%/}" & done
    wait
}

case "${1:-}" in
    up) [ $# -ge 2 ] || usage; up "$2" "${3:-3}" ;;
    down) [ $# = 2 ] || usage; down "$2" ;;
    start) [ $# = 2 ] || usage; start "$(cd "$2" && pwd)" ;;
    stop)
        [ $# = 2 ] || usage
        bash -c "${HR_BEFORE_STOP:-}" || say "alliance.sh: $2 is stopped before the nodes have settled"
        stop "$(cd "$2" && pwd)" ;;
    ports) [ $# = 2 ] || usage; free_ports "$2" ;;
    *) usage ;;
esac
