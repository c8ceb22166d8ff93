#!/usr/bin/env bash
# Goal: on a bare Debian with GCC and CMake from scripts/toolchain.sh, the README's two commands do all the set-up and pass, and a second run installs nothing.
# Method: debootstrap from this machine's own mirror, and a clone of the present commit inside it.  It shares only the compiler's cache.
# usage: debian.sh SUITE
set -euo pipefail
export PATH=$PATH:/usr/sbin
[ "$(id -u)" = 0 ] || { echo "SKIPPED HERE: only root can make a bare Debian"; exit 77; }
command -v debootstrap >/dev/null || { echo "SKIPPED: no debootstrap (scripts/setup.sh platforms)"; exit 77; }
command -v micromamba >/dev/null || { echo "SKIPPED HERE: no micromamba, which installs the compiler"; exit 77; }
root=$(mktemp -d /var/tmp/huren-debian.XXXXXX)
[ -n "${HR_KEEP:-}" ] || trap 'rm -rf --one-file-system "$root"' EXIT
chmod 755 "$root"
inside() { # COMMAND: its mounts end with it.
    unshare --mount sh -ec 'mount --bind "$0" "$0"; mount -t proc proc "$0/proc"; mount --rbind /dev "$0/dev"; mount --bind "$2" "$0/root/.cache/ccache"
        exec chroot "$0" env -i PATH=/opt/toolchain/bin:/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 ${HR_WERROR:+HR_WERROR=$HR_WERROR} bash -ec "cd /srv/huren; $1"' "$root" "$1" "$cache"
}

mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
debootstrap --variant=minbase "$1" "$root" ${mirror:+"$mirror"} | tail -3
# Debian's installer and images add the security updates, and Debian 12 has Clang 22 only there.
security=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian-Security' | sed -n 1p)
echo "deb ${security:?this machine has no source of security updates} $1-security main" >>"$root/etc/apt/sources.list"
cache=$(ccache --get-config cache_dir)
mkdir -p "$cache" "$root/root/.cache/ccache"
cp /etc/resolv.conf /etc/hosts "$root/etc/"
echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/temporary-system"
scripts/toolchain.sh "$root/opt/toolchain" >/dev/null
mkdir -p "$root${root%/*}"
ln -s / "$root$root" # The tools know their folder by the name that it has outside.
git clone --quiet --no-hardlinks . "$root/srv/huren"
shared=${HUREN_SHARED:-../shared}
[ ! -d "$shared" ] || cp -rL "$shared" "$root/srv/shared"
inside scripts/demo.sh
inside scripts/test.sh
again=$(inside 'scripts/setup.sh build test')
[ -z "$again" ] || { echo "FAILED: a second set-up installs again: $again"; exit 1; }
inside 'apt-get --simulate install $(scripts/setup.sh --list tools lint platforms arm64 bench) >/dev/null'
