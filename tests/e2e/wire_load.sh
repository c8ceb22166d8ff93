#!/usr/bin/env bash
# Tier: full
# Goal: while strangers and a hostile member do their worst to h1, an honest member's look-ups
# there go on, and are as fast as before soon after; memory, descriptors, the daemon's log and the
# exchange log stay bounded.
# Method: h3 looks up at h1 all the time; attack_wire attacks with nobody's and with h2's keys,
# then HOME/control; then h1 runs with 64 descriptors.
export HUREN_LOOKUP_TIMEOUT_MS=400 # the default, which is a part of what is tested
. tests/e2e/lib/common.sh
attack=$(dirname "$HUREN")/attack_wire
sanitized=$(grep -c __sanitizer_ "$HUREN" || true)
up 3
messages 0 300 --tag A >"$work/a.hl7"
expect 0 --home "$A/h1" import "$work/a.hl7"
settle
scripts/alliance.sh stop "$A/h2"
patients=()
for i in $(seq 20); do patients+=("RI:$(card "$i")"); done
python3 "$lib/honest.py" "$HUREN" "$A/h3" h1 "$work/honest" "${patients[@]}" &
honest=$!
started+=("$honest")

rss_kib() { awk '/^VmRSS/ {print $2}' "/proc/$(cat "$A/h1/serve.pid")/status"; }
# Look-ups that began between two times: "count answered p50 p99", times in ms.
during() { # FROM TO
    python3 - "$work/honest" "$1" "$2" <<'PY'
import sys
rows = [tuple(map(float, line.split())) for line in open(sys.argv[1]) if line.count(" ") == 2 and line.endswith("\n")]
rows = [r for r in rows if float(sys.argv[2]) <= r[0] < float(sys.argv[3])]
ms = sorted(r[1] for r in rows)
print(len(rows), int(sum(r[2] for r in rows)), *(round(ms[min(len(ms) - 1, len(ms) * q // 100)]) if ms else 0 for q in (50, 99)))
PY
}
phase() { # SECONDS KIND...: attack for a while
    local from to n good p50 p99
    from=$EPOCHREALTIME
    "$attack" load "$A/h1" "$A/h2" "$@" >"$work/load" 2>&1 || fail "attack_wire load $*: exit $?"
    to=$EPOCHREALTIME
    read -r n good p50 p99 < <(during "$from" "$to")
    echo "$(paste -sd' ' "$work/load")"
    echo "  honest: $n look-ups, $good answered by h1, p50 $p50 ms, p99 $p99 ms; h1 has $(rss_kib) KiB"
    # They go on; how many come within 400 ms depends on how busy this machine is.
    [ "$n" -lt 6 ] || [ "$good" -gt 0 ] || fail "$*: of $n honest look-ups none was answered"
    all_n=$((all_n + n))
    all_good=$((all_good + good))
}
all_n=0
all_good=0
# Until the look-ups of 3 seconds are all answered and as fast as before.
recover() { # P99 BEFORE
    local begun=$SECONDS n good p50 p99 limit=$((5 * $1 > 1000 ? 5 * $1 : 1000))
    while [ $((SECONDS - begun)) -lt 60 ]; do
        sleep 3
        read -r n good p50 p99 < <(during "$(python3 -c 'import time; print(time.time() - 3)')" "$EPOCHREALTIME")
        if [ "$n" -gt 0 ] && [ "$good" = "$n" ] && [ "$p99" -le "$limit" ]; then
            echo "after, within $((SECONDS - begun)) s: $n look-ups, all answered, p50 $p50 ms, p99 $p99 ms"
            return
        fi
    done
    fail "a minute after the attack: $good of $n answered, p99 $p99 ms, before it $1 ms"
}

# What a child of the daemon would inherit (F26): nothing but what the daemon did itself.
inherited() { # PID
    python3 - "$1" "$$" <<'PY' || fail "descriptors of h1 survive exec"
import os, sys
def links(pid):
    found = {}
    for fd in os.listdir(f"/proc/{pid}/fd"):
        try:
            found[int(fd)] = os.readlink(f"/proc/{pid}/fd/{fd}")
        except OSError:
            pass
    return found
ours = set(links(sys.argv[2]).values()) | {"/dev/null"}
bad = 0
for fd, link in links(sys.argv[1]).items():
    try:
        flags = next(line.split()[1] for line in open(f"/proc/{sys.argv[1]}/fdinfo/{fd}") if line.startswith("flags"))
    except OSError:
        continue
    if fd > 2 and link not in ours and not int(flags, 8) & 0o2000000:
        print(f"descriptor {fd}: {link}")
        bad += 1
sys.exit(bad > 0)
PY
}

# -- load ---------------------------------------------------------------------------------------
has_baseline() { read -r n good p50 quiet < <(during 0 "$EPOCHREALTIME") && [ "$good" -ge 20 ]; }
wait_until "20 look-ups are answered before the attack" has_baseline
echo "before: $n look-ups, $good answered, p50 $p50 ms, p99 $quiet ms; h1 has $(rss_kib) KiB"
phase 3 abort idle drip
phase 3 deaf sessions knocks strangers
phase 3 heads ranges
phase 3 look-ups receipts relies
phase 3 frontiers pushes answers
phase 4 abort idle drip deaf sessions heads ranges look-ups frontiers receipts pushes answers
[ $((4 * all_good)) -ge "$all_n" ] || fail "of $all_n honest look-ups during attacks $all_good were answered"
# One queue of 16 MiB for all sessions of a member, and what there was before.
[ "$sanitized" != 0 ] || [ "$(rss_kib)" -lt $((96 * 1024)) ] || fail "h1 has $(rss_kib) KiB"
recover "$quiet"
[ "$(wc -l <"$A/h1/serve.log")" -lt 300 ] || fail "h1 wrote $(wc -l <"$A/h1/serve.log") lines about it"

# -- HOME/control ---------------------------------------------------------------------------------
"$attack" control nonsense "$A/h1" || fail "nonsense on HOME/control"
for kind in hold deaf; do
    "$attack" control "$kind" "$A/h1" 40 600 >"$work/held" &
    holder=$!
    started+=("$holder")
    for _ in $(seq 300); do
        grep -q held "$work/held" && break
        sleep 0.1
    done
    timeout 60 "$HUREN" --home "$A/h1" status >"$work/out" 2>&1 || fail "40 connections ($kind) keep out commands: $(head -c 300 "$work/out")"
    # A sanitizer has descriptors of its own.
    [ "$sanitized" != 0 ] || inherited "$(cat "$A/h1/serve.pid")"
    kill "$holder"
    wait "$holder" || true
done

# -- 64 descriptors (F25) ---------------------------------------------------------------------------
scripts/alliance.sh stop "$A/h1"
(ulimit -n 64 && scripts/alliance.sh start "$A/h1")
pid=$(cat "$A/h1/serve.pid")
"$attack" load "$A/h1" "$A/h2" 4 idle drip abort sessions || fail "attack_wire load on 64 descriptors"
[ "$pid" = "$(cat "$A/h1/serve.pid")" ] && kill -0 "$pid" || fail "h1 did not survive 64 descriptors"
recover "$quiet"
timeout 60 "$HUREN" --home "$A/h1" --json status >"$work/out" || fail "no status on 64 descriptors"
json "64 descriptors" "o['wire']['accepted'] > 500" <"$work/out"
kill "$honest"
wait "$honest" || true

# -- our exchange log grows by asking, but not as far as anybody likes ---------------------------------
exch_size() {
    "$HUREN" --home "$A/h1" --json status | python3 -c '
import json, sys
n = json.load(sys.stdin)["networks"][0]
print(next(l["size"] for l in n["logs"] if l["origin"] == n["exch"]))'
}
scripts/alliance.sh stop "$A/h1"
sed -i 's/^\( *\)# member_entries_day: .*/\1member_entries_day: 40/' "$A/h1/config.yaml"
scripts/alliance.sh start "$A/h1"
wait_status "$A/h1" 60 "n['signing']['pub']['state'] == 'open'"
before=$(exch_size)
"$attack" load "$A/h1" "$A/h2" 3 look-ups >"$work/load" 2>&1 || fail "attack_wire load look-ups: exit $?"
grown=$(($(exch_size) - before))
echo "$(paste -sd' ' "$work/load"): the exchange log grew by $grown entries"
# Half a day's budget at once, the last request whole, and whatever else is logged meanwhile.
[ "$grown" -ge 64 ] && [ "$grown" -le 110 ] || fail "it grew by $grown entries, not by 64 to 110"
[ "$(grep -c 'h2 asks more than our exchange log takes' "$A/h1/serve.log")" = 1 ] || fail "that is not said once"
expect 0 --home "$A/h1" --json status
json "counted" "[(x['institution'], x['lookups'] > 64) for x in o['networks'][0]['asked_too_much']] == [('h2', True)]" <"$work/out"
expect 0 --home "$A/h1" status
out_has "h2 asks too much (member_entries_day)"
expect 0 --home "$A/h3" --json lookup --patient "RI:$(card 1)" --item LAB.K
json "others are answered" "o['silent'] == [] and o['results'][0]['issuer'] == 'h1'" <"$work/out"
# An honest one that asks too much hears why.
for _ in $(seq 30); do
    "$HUREN" --home "$A/h3" --json lookup --patient "RI:$(card 1)" --item LAB.K >"$work/out" 2>"$work/err" || true
    grep -q "h1 refuses" "$work/out" && break
done
json "why" "o['silent'] == ['h1'] and any('asks more than it takes of one member' in w for w in o['warnings'])" <"$work/out"
