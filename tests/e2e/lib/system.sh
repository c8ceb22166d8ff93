# shellcheck shell=bash
# Sourced in place of common.sh: this machine's own system under an overlay ($system), which `boot` starts with systemd and
# no network but loopback, and the package in $work/made.
if [ -z "${INSTALLED_INSIDE:-}" ]; then
    command -v systemd-nspawn >/dev/null || { echo "SKIPPED: no systemd-nspawn: NO PACKAGE WAS INSTALLED"; exit 77; }
    if [ "$(id -u)" != 0 ] || ! unshare -m true 2>/dev/null; then
        echo "SKIPPED HERE: no right to mount: NO PACKAGE WAS INSTALLED"
        exit 77
    fi
    INSTALLED_INSIDE=1 exec unshare -m --propagation private bash "$0" "$@"
fi
export HR_START=now # The booted system reads the machine's clock.
. tests/e2e/lib/common.sh
top=/mnt # seen by this scenario alone
mount -t tmpfs none "$top"
mount -t cgroup2 none /sys/fs/cgroup
new_system() { # NAME: it becomes $system
    system=$top/$1
    mkdir "$system" "$system.upper" "$system.work"
    mount -t overlay none -o "lowerdir=/,upperdir=$system.upper,workdir=$system.work" "$system"
    rm -rf "$system"/etc/systemd/system/*.wants
    : >"$system/etc/fstab"
    : >"$system/etc/machine-id"
    mkdir "$system/made"
}
new_system system

inside() { nsenter -t "$first" -a env -i HOME=/root PATH=/usr/sbin:/usr/bin:/sbin:/bin LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive "$@"; }
boot() { # until systemd has started everything
    group=$(mktemp -d /sys/fs/cgroup/huren.XXXXXX) # its control groups are made in this one
    (
        echo "$BASHPID" >"$group/cgroup.procs"
        exec systemd-nspawn -D "$system" --private-network --register=no --keep-unit --machine="huren-$$-${system##*/}" --console=pipe --boot
    ) </dev/null >>"$work/boot.log" 2>&1 &
    nspawn=$!
    for _ in $(seq 300); do
        first=$(pgrep -P "$nspawn" -x systemd || true)
        [ -n "$first" ] && inside systemctl is-system-running 2>/dev/null | has -E "running|degraded" && return 0
        sleep 0.1
    done
    echo "systemd did not start"; cat "$work/boot.log"; exit 1
}
cut_power() {
    local status=$?
    [ -z "${first:-}" ] || kill -9 "$first" 2>/dev/null || true
    [ -z "${nspawn:-}" ] || wait "$nspawn" 2>/dev/null || true
    first=''
    [ -z "${group:-}" ] || find "$group" -depth -type d -exec rmdir {} + || true
    return "$status"
}
trap 'cut_power; finish' EXIT
says() { # WORDS: the service, within a minute, as `systemctl status` shows it
    for _ in $(seq 600); do
        inside systemctl show -p StatusText huren | has -F -- "$1" && return 0
        sleep 0.1
    done
    fail "the service never said: $1"
    inside systemctl status huren --no-pager | head -30
}
must() { inside "$@" >"$work/out" 2>&1 || { fail "$*"; cat "$work/out"; }; }
is() { [ "$(inside systemctl "is-$1" huren 2>/dev/null)" = "$2" ] || fail "the service is not $2 $3"; }

DPKG_DEB_COMPRESSOR_TYPE=none scripts/package.sh --binary "$HUREN" --out "$work/made" deb >"$work/log" 2>&1 || { cat "$work/log"; exit 1; }
