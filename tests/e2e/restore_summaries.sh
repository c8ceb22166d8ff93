#!/usr/bin/env bash
# Tier: change
# Goal: a resumed copy publishes no open summary before it knows the policy, and an open network stays open afterwards.
# Method: h1 is moved and resumed twice while the others are down.  The second time it has missed the switch to private summaries.
. tests/e2e/lib/common.sh
HR_FORMAT=4 up 2
. tests/e2e/lib/members.sh
others() { for node in authority h2 regulator; do scripts/alliance.sh "$1" "$A/$node"; done; }
resume_copy() {
    others stop
    mv "$A/h1" "$work/old" && cp -a "$work/old" "$A/h1" && rm -r "$work/old"
    start "$A/h1"
    wait_until "the node signs" "$HUREN" --home "$A/h1" resume
}
publishes() { # PATIENT OPEN_SUMMARIES
    messages "$1" 1 >"$work/in.hl7"
    h 0 h1 import "$work/in.hl7"
    wait_status "$A/h1" 30 "log['h1/pub']['head'] == $1"
    h 0 h1 log tiles "$NET/h1/pub" "$work/tiles$1"
    python3 "$lib/curious.py" "$a/network-keys-$NET" "$NET/h1/pub" "$work/tiles$1" "$(card "$1")" >"$work/out"
    json "patient $1 has $2 open summaries" "len(o['days']) == $2 and len(o['shapes']) == 1 - $2" <"$work/out"
}
reconnect() {
    : >"$A/h1/serve.log"
    others start
    wait_until "h1 knows the policy" grep -q "the policy is current" "$A/h1/serve.log"
}
publishes 1 1
stop "$A/h1"
sed -i 's/^  - name: .*/&\n    start_wait_ms: 1/' "$A/h1/config.yaml"
resume_copy
publishes 2 0
reconnect
publishes 3 1

stop "$A/h1"
h 0 authority network format 5 --key "$a/li.key"
for node in h2 regulator; do wait_status "$A/$node" 30 "n['charter']['policy']['version'] == 2"; done
resume_copy
stop "$A/h1"
start "$A/h1"
wait_until "the node signs" "$HUREN" --home "$A/h1" resume
publishes 4 0
reconnect
publishes 5 0
