#!/usr/bin/env bash
# Run a scenario on the fixed start date, and in a network namespace that has only loopback.  common.sh calls this.
# usage: isolation.sh SCENARIO BINARY [ARGUMENT...]
#   HR_START   another start, in China's time and the words of date(1); "now" leaves the clock alone
#   HR_HEAD    the file that has the scenario's lines "# npm:" and "# Start:", if that is not SCENARIO
# The scenario finds HR_OWN_NETWORK set if the system allowed the namespace.
set -euo pipefail
[ -z "${FAKETIME:-}" ] || unset FAKETIME LD_PRELOAD # scripts/at.sh has also set HR_START.
HR_ISOLATED=$(mktemp -d "${TMPDIR:-/tmp}/huren-run.XXXXXX") # common.sh removes it.
export HR_ISOLATED HR_ISOLATED_PID=$$
chmod 755 "$HR_ISOLATED" # Some servers run as another user.

# The namespace reaches no registry, so the packages of a line "# npm: FOLDER" are installed first.
packages=$(sed -n 's/^# npm: //p' "${HR_HEAD:-$1}")
if [ -n "$packages" ] && command -v npm >/dev/null; then
    cp -r "tests/e2e/$packages" "$HR_ISOLATED/npm"
    (cd "$HR_ISOLATED/npm" && timeout 300 npm ci --engine-strict --ignore-scripts --no-audit --no-fund --prefer-offline >../npm.log 2>&1) ||
        { tail -5 "$HR_ISOLATED/npm.log" && rm -rf "$HR_ISOLATED/npm"; }
fi

# A scenario whose cases need a certain date names it in a line "# Start: YYYY-MM-DD HH:MM".
start=$(sed -n 's/^# Start: //p' "${HR_HEAD:-$1}")
[ -z "$start" ] || export HR_START=$start
if [ "${HR_START:=2026-12-28 10:00}" != now ]; then
    offset=$(($(TZ=Asia/Shanghai date -d "$HR_START" +%s) - $(date +%s)))
    export HR_DATE_LIBRARY=$HR_ISOLATED/start_date@$offset.so
    if [ ! build/start_date.so -nt tests/inject/start_date.c ]; then # Scenarios that begin together may each compile it.
        mkdir -p build
        cc -shared -fPIC -o "build/start_date.$$.so" tests/inject/start_date.c
        mv "build/start_date.$$.so" build/start_date.so
    fi
    install -m 755 build/start_date.so "$HR_DATE_LIBRARY"
    export LD_PRELOAD=${LD_PRELOAD:+$LD_PRELOAD:}$HR_DATE_LIBRARY
fi

namespace=(unshare --net --mount) rights=()
if [ "$(id -u)" != 0 ]; then # An ordinary user stays one, and may only configure the namespace.
    namespace+=(--map-current-user --keep-caps)
    rights=(setpriv '--ambient-caps=-all,+net_admin,+sys_admin')
fi
"${namespace[@]}" ip link set lo up 2>/dev/null || exec bash "$@"
HR_OWN_NETWORK=1 exec "${namespace[@]}" "${rights[@]}" bash -c 'ip link set lo up && exec bash "$@"' - "$@"
