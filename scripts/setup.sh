#!/usr/bin/env bash
# Install what Huren builds and tests with, from Debian's packages.
# usage: scripts/setup.sh [--list] [build|test|lint|package|arm64|bench]...   (default: build test)
# Does nothing, and needs no rights, when all of it is there already.
set -euo pipefail
build="gcc libc6-dev cmake ninja-build pkg-config python3 ccache git gettext protobuf-c-compiler libprotobuf-c-dev
 libsodium-dev libssl-dev liblmdb-dev libnng-dev libyaml-dev libcyaml-dev libjansson-dev libcsv-dev libzstd-dev zlib1g-dev libcmocka-dev
 libmicrohttpd-dev libgnutls28-dev libcurl4-openssl-dev libjs-bootstrap5
 libqrencode-dev libpng-dev libjpeg-dev libzbar0 libexpat1-dev libfreexl-dev libxlsxwriter-dev"
tests="bash-builtins systemd-container g++ clang lld libclang-rt-14-dev clang-format procps gdb libfaketime python3-hl7 python3-jsonschema python3-openpyxl python3-xlwt xlsx2csv openssl iproute2 curl chromium orthanc orthanc-dicomweb dcmtk libgdcm-tools libjpeg-turbo-progs"
lint="clang-tidy shellcheck flake8 mypy"
package="binutils rpm xz-utils libzbar0"
arm64="gcc-aarch64-linux-gnu mmdebstrap"
bench="postgresql postgresql-client redis-server redis-tools openssl wrk"
want=() list=''
[ "${1:-}" != --list ] || { list=yes; shift; }
for set in "${@:-build test}"; do
    for one in $set; do
        case $one in
            build) want+=($build) ;;
            test) want+=($tests) ;;
            lint) want+=($lint) ;;
            package) want+=($package) ;;
            arm64) want+=($arm64) ;;
            bench) want+=($bench) ;;
            *) echo "setup.sh: no set '$one'; there are build, test, lint, package, arm64 and bench" >&2; exit 2 ;;
        esac
    done
done
[ -z "$list" ] || { printf '%s\n' "${want[@]}"; exit 0; }
missing=()
there=$(dpkg-query -W -f='|${Package} ${Status}|' "${want[@]}" 2>/dev/null || true)
for package in "${want[@]}"; do
    [[ $there == *"|$package install ok installed|"* ]] || missing+=("$package")
done
[ ${#missing[@]} = 0 ] && exit 0
run=()
if [ "$(id -u)" != 0 ]; then
    command -v sudo >/dev/null || { echo "setup.sh: needs root (or sudo) to install: ${missing[*]}" >&2; exit 2; }
    run=(sudo)
fi
echo "installing from Debian: ${missing[*]}"
log=$(mktemp)
trap 'rm -f "$log"' EXIT
"${run[@]}" env DEBIAN_FRONTEND=noninteractive apt-get update >"$log" 2>&1 &&
    "${run[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${missing[@]}" >>"$log" 2>&1 || {
    cat "$log" >&2
    echo "setup.sh: could not install the packages above" >&2
    exit 2
}
