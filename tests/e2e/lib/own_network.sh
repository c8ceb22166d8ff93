# shellcheck shell=bash
# Start the scenario again in a network namespace that has only loopback, so that no other machine reaches its servers.
# Source this before anything is started.  HR_OWN_NETWORK is set if the namespace could be made.
if [ -z "${HR_OWN_NETWORK:-}" ] && unshare -rnm ip link set lo up 2>/dev/null; then
    rm -rf "$work"
    HR_OWN_NETWORK=1 exec unshare -rnm bash -c 'ip link set lo up && exec bash "$@"' - "$0" "$HUREN"
fi
[ -z "${HR_OWN_NETWORK:-}" ] || export no_proxy='*'
