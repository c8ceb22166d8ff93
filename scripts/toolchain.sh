#!/usr/bin/env bash
# Install GCC 16, CMake 4.4 and Node.js 26 from conda-forge, for a Debian that lacks them.  It needs micromamba.
# usage: scripts/toolchain.sh FOLDER   Then put FOLDER/bin first on the PATH.  The system's own tools stay as they are.
set -euo pipefail
[[ $# = 1 && $1 != -* ]] || { sed -n '2,3s/^# //p' "$0" >&2; exit 2; }
command -v micromamba >/dev/null || { echo "toolchain.sh: put conda-forge's micromamba on the PATH first" >&2; exit 2; }
folder=$(realpath -m "$1") machine=$(uname -m)
[ ! -e "$folder" ] || { echo "toolchain.sh: $folder exists already; name a new folder" >&2; exit 2; }
platform=linux-${machine/x86_64/64}

create() { micromamba create --yes --quiet --override-channels --channel conda-forge --prefix "$folder/$1" "${@:2}"; }
# The compiler has an environment of its own, so that it finds none of the libraries that CMake and Node.js bring.
create gcc "gcc_impl_$platform=16" "gxx_impl_$platform=16"
create programs cmake=4.4 nodejs=26
# This file would make every program look for its libraries in the compiler's folder.
rm "$folder"/gcc/lib/gcc/*/*/specs

wrap() { # NAME COMPILER: it uses Debian's headers and libraries in place of conda-forge's.
    printf '#!/bin/bash\nexec %q --sysroot=/ -idirafter /usr/include/%s -B/usr/lib/%s "$@"\n' \
        "$folder/gcc/bin/$machine-conda-linux-gnu-$2" "$machine-linux-gnu" "$machine-linux-gnu" >"$folder/bin/$1"
    chmod 755 "$folder/bin/$1"
}
mkdir "$folder/bin"
wrap cc gcc
wrap gcc gcc
wrap c++ g++
wrap g++ g++
ln -st "$folder/bin" ../programs/bin/{cmake,ctest,node,npm,npx}
echo "Now run: export PATH=$folder/bin:\$PATH"
