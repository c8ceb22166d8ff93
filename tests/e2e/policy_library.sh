#!/usr/bin/env bash
# Tier: full
# Goal: a vendor builds, installs and links libhuren-policy with a C compiler and cmake alone, and
# every program gets the answers of `huren policy decide`, whatever its language and its mistakes.
# Method: the library is built on its own, and installed into an empty folder; each program of
# tests/vendor holds the same dialogue.
set -euo pipefail
export LC_ALL=C.UTF-8 # Java reads its source in the encoding of the locale
huren=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fail() { echo "$1"; exit 1; }

# -- built and installed alone ------------------------------------------------------------
# Only Debian's own, older compiler and cmake are found, as at a vendor, and the prefix is not written to.
env -i PATH=/usr/bin:/bin HOME="$work" cmake -S policy -B "$work/build" -DCMAKE_INSTALL_PREFIX=/nowhere >"$work/log" 2>&1 &&
    env -i PATH=/usr/bin:/bin HOME="$work" cmake --build "$work/build" -j2 >>"$work/log" 2>&1 &&
    DESTDIR=$work/stage cmake --install "$work/build" >>"$work/log" 2>&1 || { cat "$work/log"; exit 1; }
[ ! -e /nowhere ] || fail "DESTDIR was not honoured"
mv "$work/stage/nowhere" "$work/usr"
export PKG_CONFIG_PATH=$work/usr/lib/pkgconfig LD_LIBRARY_PATH=$work/usr/lib
flags=$(pkg-config --cflags --libs huren-policy)
rules=$(pkg-config --variable=rules huren-policy)
library=$work/usr/lib/libhuren-policy.so
needed=$(readelf -d "$library" | grep -oP 'NEEDED.*\[\K[^]]*')
[ "$needed" = libc.so.6 ] || fail "the shared library needs more than libc: $needed"
others=$(nm -D --defined-only "$library" | awk '{print $3}' | grep -v '^hr_' || true)
[ -z "$others" ] || fail "symbols that are not ours to export: $others"

# -- rules, vectors and their runner --------------------------------------------------------
check=$work/usr/bin/huren-policy-check
"$check" "$rules"/*.jsonl >"$work/out" || { cat "$work/out"; exit 1; }
[ "$(grep -c 'are right$' "$work/out")" = 5 ] || fail "five packs have vectors"
"$check" --inputs "$rules/hubei-2023.jsonl" | "$huren" policy decide >"$work/answers"
"$check" --answers "$rules/hubei-2023.jsonl" <"$work/answers" >/dev/null || fail "the node and the vectors differ"
# One answer that is wrong is found.
sed '7s/"form":"direct"/"form":"reread_reissue"/' "$work/answers" >"$work/wrong"
! "$check" --answers "$rules/hubei-2023.jsonl" <"$work/wrong" >"$work/out" || fail "a wrong answer is right"
grep -q 'jsonl:7: form is' "$work/out" || fail "the wrong answer is not named"

# -- the same dialogue in each language ---------------------------------------------------------
cat >"$work/expected" <<'T'
血钾：原则上应予互认
  互认后：在病历中记录所采用的外院结果。
胸部CT平扫：原则上应予互认
  请影像科医师确认序列、平面和期相是否齐全（鄂卫通〔2023〕56号 附件2 二、附件2 三、一（三）2）
  互认后：在病历中记录所采用的外院结果。
谷丙转氨酶：可以互认
  报告单应标注“鄂HR”，或在该项目前标注“★”。（鄂卫通〔2023〕56号 一（四）1、一（四）2）
  互认后：在病历中记录所采用的外院结果。
T
talks() { # LANGUAGE COMMAND...
    local language=$1
    shift
    "$@" >"$work/out" || fail "$language: the program failed"
    diff "$work/expected" "$work/out" || fail "$language: another dialogue"
    echo "$language: ok"
}
# shellcheck disable=SC2086
cc -std=c99 -Wall -Wextra -Wshadow -Werror -o "$work/shared" tests/vendor/dialogue.c $flags
# shellcheck disable=SC2046
cc -std=c23 -o "$work/static" tests/vendor/dialogue.c $(pkg-config --cflags huren-policy) "$work/usr/lib/libhuren-policy.a"
# shellcheck disable=SC2086
c++ -std=c++11 -Wall -Wextra -Wshadow -Werror -o "$work/cpp" tests/vendor/dialogue.cpp $flags
talks C "$work/shared" "$rules"
talks "C, static" "$work/static" "$rules"
talks C++ "$work/cpp" "$rules"
with() { # TOOL LANGUAGE COMMAND...: if the tool is here
    if command -v "$1" >/dev/null; then
        talks "${@:2}"
    else
        echo "SKIPPED: $2, for $1 is not installed"
    fi
}
with node Node.js node tests/vendor/dialogue.js "$huren"
with javac Java java tests/vendor/Dialogue.java "$huren"
if command -v mcs >/dev/null; then
    mcs -r:System.Runtime.Serialization -r:System.Xml -r:System.Xml.Linq -out:"$work/dialogue.exe" tests/vendor/Dialogue.cs
fi
with mcs "C#" mono "$work/dialogue.exe" "$huren"

# -- the program of the last release ----------------------------------------------------------------
# With the library of today, and with one that grew in every way that is allowed, it says the same;
# another soname it refuses.
cc -std=c99 -fsanitize=address -o "$work/old" -Itests/vendor/release tests/vendor/release/dialogue.c -L"$work/usr/lib" -lhuren-policy
talks "last release" "$work/old" "$rules"
mkdir "$work/later"
cp -r policy "$work/later/"
python3 - "$work/later/policy/policy.h" <<'P'
import re, sys
text = open(sys.argv[1]).read()
def grow(pattern, more):
    global text
    text, count = re.subn(pattern, more, text, flags=re.S)
    assert count == 1, pattern
grow(r'(X\(HR_ITEM_ASKED, "item_asked"\))', r'\1 X(HR_LATER, "later")')
grow(r'(struct hr_policy_input \{.*?\n)\};', r'\1    int64_t later[9];\n};')
grow(r'(struct hr_decision \{.*?\n)\};', r'\1    int64_t later[9];\n};')
grow(r'(struct hr_rule \{.*?\n)\};', r'\1    int64_t later[9];\n};')
open(sys.argv[1], "w").write(text)
P
cc -shared -fPIC -o "$work/later/libhuren-policy.so.1" -Wl,-soname,libhuren-policy.so.1 \
    -I"$work/later" -I"$work/later/policy" "$work"/later/policy/*.c
LD_LIBRARY_PATH=$work/later talks "last release, later library" "$work/old" "$rules"
mkdir "$work/other"
cp "$work/later/libhuren-policy.so.1" "$work/other/libhuren-policy.so.2"
! LD_LIBRARY_PATH=$work/other "$work/old" "$rules" 2>"$work/err" || fail "another soname was taken"
grep -q 'libhuren-policy.so.1: cannot open' "$work/err" || fail "$(cat "$work/err")"

# -- damage and mistakes -------------------------------------------------------------------------
cp -r "$rules" "$work/bad"
sed 's/^check\tin_force/check\tin_farce/' "$rules/hubei-2023.txt" >"$work/bad/hubei-2023.txt"
! "$work/static" "$work/bad" 2>"$work/err" || fail "a damaged pack was taken"
grep -q 'line [0-9]*: is damaged' "$work/err" || fail "$(cat "$work/err")"
# A program may make any mistake, and every compiler takes the header.
clang-22 -std=c99 -g -O1 -fsanitize=address,undefined -fno-sanitize-recover=all -I. -Ipolicy \
    policy/*.c tests/vendor/mistakes.c -o "$work/mistakes"
"$work/mistakes" "$rules"/catalog.txt "$rules"/*-20??.txt
echo '#include <policy.h>' | tee "$work/header.c" >"$work/header.cc"
for standard in c99 c17 c23 c++11 c++20 c++23; do
    case $standard in c++*) compilers="g++ clang++-22" source=header.cc ;; *) compilers="gcc clang-22" source=header.c ;; esac
    for compiler in $compilers; do
        $compiler -std=$standard -Wall -Wextra -Wshadow -Werror -Ipolicy -fsyntax-only "$work/$source"
    done
done
echo "library: ok"
