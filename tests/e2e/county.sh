#!/usr/bin/env bash
# Tier: full
# Goal: under load, kills, stops, a network that is cut in two, a member that leaves and one that
# joins, no look-up says anything that is not so, and afterwards all homes hold the same.
# Method: real daemons, and a model of what each look-up must say (lib/county.py).  Every other
# hospital runs in a network namespace of its own side, if this machine allows that.
# A county: bash tests/e2e/county.sh build/huren 30 300 (hospitals, seconds); from 60 seconds on homes
# are lost and restored, too.
export HUREN_LOOKUP_TIMEOUT_MS=400 # the default, which is a part of what is tested
. tests/e2e/lib/common.sh
[ -z "${HR_OWN_NETWORK:-}" ] || export HR_SIDES=yes
if [ -n "${HR_SIDES:-}" ]; then
    unshare -n sleep infinity &
    started+=($!)
    export HR_FAR_SIDE=$! HR_ADDRESS=192.0.2.1
    until [ "$(readlink "/proc/$HR_FAR_SIDE/ns/net")" != "$(readlink /proc/self/ns/net)" ]; do sleep 0.01; done
    ip link set lo up
    ip address add 192.0.2.1/32 dev lo
    ip link add to_far type veth peer name to_near netns "$HR_FAR_SIDE"
    ip link set to_far up
    ip route add 192.0.2.2 dev to_far src 192.0.2.1
    far() { nsenter -t "$HR_FAR_SIDE" -n ip "$@"; }
    far link set lo up
    far address add 192.0.2.2/32 dev lo
    far link set to_near up
    far route add 192.0.2.1 dev to_near src 192.0.2.2
    for i in $(seq 2 2 "${2:-4}"); do export "HR_ADDRESS_h$i=192.0.2.2" "HR_NETNS_h$i=$HR_FAR_SIDE"; done
else
    echo "SKIPPED HERE: this machine allows no network namespaces: the network is not cut in two"
fi
up "${2:-4}"
settle=$([ "${3:-15}" -ge 60 ] && echo 15 || echo 6) # how long news may take
python3 "$lib/county.py" "$A" "${3:-15}" --settle "$settle" || fail "the model and the look-ups differ"
if [ "${3:-15}" -ge 60 ]; then # all that was written is sound
    for home in "$A"/h*/; do expect 0 --home "$home" audit verify; done
fi
