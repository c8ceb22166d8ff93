#!/usr/bin/env bash
# Make packages that install on any Linux of a processor: they carry their own loader and libraries.
# usage: scripts/package.sh [--arch amd64|arm64] [--binary FILE] [--out DIR] [--sign KEY] [deb|rpm|tar]...
# By default all three, for the processor of this machine, to build/package.
#   deb   Debian, Ubuntu, UOS, Kylin for desktops
#   rpm   openEuler, Kylin for servers, CentOS
#   tar   all others: unpack it anywhere and run bin/huren; its script "install" sets up the service
# --binary FILE takes a program that is built already.  Equal sources and compilers on an equal Debian 12 give equal bytes.
# huren-VERSION-PROCESSOR.debug has the symbols of all three.  Keep it, to resolve the addresses of a crash.
# SHA256SUMS lists the packages in DIR.  --sign KEY signs that list and the .rpm with a GnuPG key.
set -euo pipefail
cd "$(dirname "$0")/.."
arch=$(dpkg --print-architecture) binary='' key='' out=build/package want=()
while [ $# -gt 0 ]; do
    case $1 in
        --arch) arch=$2; shift ;;
        --binary) binary=$2; shift ;;
        --out) out=$2; shift ;;
        --sign) key=$2; shift ;;
        deb | rpm | tar) want+=("$1") ;;
        *) sed -n '2,10s/^# //p' "$0" >&2; exit 2 ;;
    esac
    shift
done
[ ${#want[@]} -gt 0 ] || want=(deb rpm tar)
case $arch in
    amd64) machine=x86_64 ;;
    arm64) machine=aarch64 ;;
    *) echo "package.sh: there are packages for amd64 and arm64, none for $arch" >&2; exit 2 ;;
esac
triplet=$machine-linux-gnu
scripts/setup.sh build package
[[ " ${want[*]} " != *" rpm "* ]] || scripts/setup.sh rpm
if [ -n "$key" ] && ! gpg --list-secret-keys -- "$key" >/dev/null; then
    echo "package.sh: GnuPG has no secret key $key; gpg --list-secret-keys shows those that it has" >&2
    exit 2
fi
preset=package root=/ compiler=(gcc)
if [ "$arch" != "$(dpkg --print-architecture)" ]; then
    [ -e "scripts/presets/$arch.cmake" ] || { echo "package.sh: packages for $arch are made on $arch" >&2; exit 2; }
    scripts/setup.sh "$arch"
    scripts/package/root.sh "$arch"
    scripts/build.sh package compile_rules # runs here and writes what the program embeds
    preset=$arch root=build/$arch-root compiler=(clang-22 "--target=$triplet")
fi
if [ -z "$binary" ]; then
    scripts/build.sh "$preset" huren
    binary=build/$preset/huren
fi
umask 022
mkdir -p "$out"
out=$(cd "$out" && pwd)
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct)}
export SOURCE_DATE_EPOCH LC_ALL=C TZ=UTC
number=$(sed -n 's/^project(huren VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
build=$(date -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M).$(git rev-parse --short=8 HEAD)
version=$number+$build
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

tree() { # ROOT: everything below /usr, the same in all packages
    local usr=$1/usr doc=$1/usr/share/doc/huren
    mkdir -p "$usr/bin" "$usr/lib/huren" "$doc"
    "${compiler[@]}" --sysroot="$root" -std=gnu23 -O2 -Wall -Wextra -Werror -static -s -ffile-prefix-map="$PWD"/= -o "$usr/bin/huren" scripts/package/launch.c
    "$triplet-strip" -o "$usr/lib/huren/program" "$binary"
    # node/exchange/paper/scan_io.c and node/core/home/library_io.c load these with dlopen, so the dynamic section does not name them.
    local late=(libzbar.so.0 libcurl.so.4 libgnutls.so.30 libmicrohttpd.so.12 libcharls.so.2 libopenjp2.so.7)
    # The database drivers of older systems link these parts of glibc, which work only with the libc of the same release.
    local glibc=(libdl.so.2 librt.so.1 libutil.so.1 libpthread.so.0 libm.so.6 libresolv.so.2 libnsl.so.1 libanl.so.1)
    python3 scripts/package/libraries.py "$usr" "$root" "$triplet" "$version" "${late[@]}" "${glibc[@]}"
    python3 scripts/manual.py man "$usr/share/man"
    find "$usr/share/man" -type f -exec gzip -9n {} +
    install -Dm644 scripts/package/completion.bash "$usr/share/bash-completion/completions/huren"
    install -m644 LICENSE scripts/verify_evidence.py scripts/package/copyright "$doc"
    mkdir "$doc/manual"
    cp -r --no-preserve=mode node/manual/{en,zh,pictures,clients} "$doc/manual"
}

service() { # ROOT: what runs the node by systemd
    install -Dm644 scripts/package/huren.service "$1/usr/lib/systemd/system/huren.service"
    sed -f scripts/package/template.sed scripts/package/huren.service >"$1/usr/lib/systemd/system/huren@.service"
    install -Dm644 scripts/package/huren.env "$1/etc/huren/huren.env"
}

as_deb() {
    local root=$work/deb maker="${DEBFULLNAME:-Huren} <${DEBEMAIL:-huren@localhost}>"
    cp -a "$work/tree" "$root"
    service "$root"
    mkdir -p "$root/lib/systemd" "$root/DEBIAN"
    mv "$root/usr/lib/systemd/system" "$root/lib/systemd/" # where all releases of Debian look
    rmdir "$root/usr/lib/systemd"
    printf 'huren (%s) stable; urgency=medium\n\n  * Made from commit %s.\n\n -- %s  %s\n' "$version" \
        "$(git rev-parse HEAD)" "$maker" "$(date -R -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$root/usr/share/doc/huren/changelog.gz"
    install -Dm644 scripts/package/lintian-overrides "$root/usr/share/lintian/overrides/huren"
    install -m755 scripts/package/deb/{config,postinst,prerm,postrm} "$root/DEBIAN"
    install -m644 scripts/package/deb/{conffiles,templates} "$root/DEBIAN"
    sed "s/@VERSION@/$version/; s/@MAINTAINER@/$maker/; s/@ARCHITECTURE@/$arch/; s/@SIZE@/$(du -sk --apparent-size "$root/usr" | cut -f1)/" \
        scripts/package/deb/control >"$root/DEBIAN/control"
    (cd "$root" && find usr lib etc -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    dpkg-deb --root-owner-group -Z"${DPKG_DEB_COMPRESSOR_TYPE:-xz}" --build "$root" "$out/huren_${version}_$arch.deb" >"$work/log" || { cat "$work/log" >&2; exit 1; }
}

as_rpm() {
    local root=$work/rpm
    cp -a "$work/tree" "$root"
    service "$root"
    rpmbuild -bb --quiet --target "$machine" --define "_topdir $work/rpmbuild" --define "_rpmdir $out" --define "tree $root" \
        --define "number $number" --define "build $build" scripts/package/huren.spec >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }
    [ -z "$key" ] || rpmsign --addsign --define "_gpg_name $key" --define "__gpg $(command -v gpg)" "$out/$machine"/*.rpm >&2
    mv "$out/$machine"/*.rpm "$out/"
    rmdir "$out/$machine"
}

as_tar() {
    local name=huren-$version-$machine
    cp -a "$work/tree/usr" "$work/$name"
    install -m755 scripts/package/install.sh "$work/$name/install"
    install -m644 scripts/package/huren.{service,env} "$work/$name/share/doc/huren"
    sed -f scripts/package/template.sed scripts/package/huren.service >"$work/$name/share/doc/huren/huren@.service"
    tar --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" -C "$work" -c "$name" | xz -T1 >"$out/$name.tar.xz"
}

echo "collecting the program, its libraries and the manual" >&2
tree "$work/tree"
"$triplet-objcopy" --only-keep-debug --compress-debug-sections "$binary" "$out/huren-$version-$machine.debug"
for one in "${want[@]}"; do
    echo "compressing the $one package" >&2
    "as_$one"
done
(cd "$out" && shopt -s nullglob && sha256sum -- huren*.{deb,rpm,tar.xz} >SHA256SUMS)
rm -f "$out/SHA256SUMS.asc"
[ -z "$key" ] || gpg --local-user "$key" --armor --detach-sign "$out/SHA256SUMS"
find "$out" -maxdepth 1 -name "*$build*" \( -name "*$arch*" -o -name "*$machine*" \) | sort
