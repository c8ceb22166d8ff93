#!/usr/bin/env bash
# Put Debian's libraries for another processor into build/ARCH-root, to build packages against: the newest ones each
# time.  Nothing of it is installed on this machine, and nothing of it runs.
# usage: scripts/package/root.sh ARCH
set -euo pipefail
cd "$(dirname "$0")/../.."
root=build/$1-root
mapfile -t wanted < <(scripts/setup.sh --list build | grep -E '.-dev$|^libzbar0$')
wanted+=(libgcc-12-dev) # the start-up files and the runtime that clang links
rm -rf "$root"
mkdir -p build
log=$(mktemp)
trap 'rm -f "$log"' EXIT
mmdebstrap --variant=extract --architectures="$1" --skip=cleanup/apt/cache --include="${wanted[*]}" \
    --hook-dir=/usr/share/mmdebstrap/hooks/merged-usr bookworm "$root" >"$log" 2>&1 || { cat "$log" >&2; exit 1; }
# What dpkg-query needs to tell the package of a file.
for one in "$root"/var/cache/apt/archives/*.deb; do
    dpkg-deb -f "$one" | sed '/^Package:/a Status: install ok unpacked' >>"$root/var/lib/dpkg/status"
    echo >>"$root/var/lib/dpkg/status"
    dpkg-deb --fsys-tarfile "$one" | tar -t | sed 's/^\.//; s/\/$//; s/^$/\/./' \
        >"$root/var/lib/dpkg/info/$(dpkg-deb -W --showformat='${Package}' "$one"):$1.list"
    rm "$one"
done
# Links that lead from the top of a system must lead from the top of this folder.
find "$root/usr/lib" -type l -lname '/*' -print0 | while IFS= read -rd '' link; do
    ln -srnf "$root$(readlink "$link")" "$link"
done
