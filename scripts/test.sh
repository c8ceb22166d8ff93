#!/usr/bin/env bash
# Install what the tests need, build them, and run each once.  The last line counts them.
#
#   scripts/test.sh                  the quick tier: unit tests, checks of the tree, 20 simulated worlds, the main job
#   scripts/test.sh --all [PART...]  everything, or these parts of it; a missing tool is a failure
#   scripts/test.sh --release        the parts that .ci/run leaves out; each takes less than 90 minutes on two cores
#   scripts/test.sh MODULE [--list]  the unit tests and scenarios of a module, such as lookup; --list only shows their goals
#   scripts/test.sh PRESET...        all tiers in this build: release, dev, asan, tsan
#
# The parts of .ci/run:                               The parts of --release:
#   tree     the checks that need no build              lint         the linters, on unchanged files too
#   quick    see above                                  asan         the other unit tests under sanitizers
#   change   other scenarios, sampled faults            tsan         threads under ThreadSanitizer
#   demo     scripts/demo.sh                            unoptimized  the main job, built with gcc -O0
#   parsers  the unit tests of the libraries and        full         faults, load, packages, older releases,
#            parsers, under AddressSanitizer and UBSan               large simulations, all generated stories
#   fuzz     2,000 seeded inputs for each fuzz target   platforms    bare Debian 12 and 13, and an ARM node
#
# CTEST_ARGS is passed on to ctest.  HR_SEED replaces the fixed seed of the scenarios and unit tests.
# HR_KEEP=1 keeps the folders of scenarios.  HUREN_SHARED names the folder of vectors and samples (default ../shared).
set -uo pipefail
cd "$(dirname "$0")/.." || exit 2
. tests/e2e/lib/released.sh
# With these, ccache also finds what another checkout has compiled.
export CCACHE_BASEDIR=$PWD CCACHE_NOHASHDIR=1
in_release=(lint asan tsan unoptimized full platforms)
all=(tree quick change demo parsers fuzz "${in_release[@]}")
counts=$(mktemp)
trap 'rm -f "$counts"' EXIT
[[ ${HR_SEED:-1} =~ ^[0-9]+$ ]] || { echo "test.sh: HR_SEED is a number" >&2; exit 2; }
read -ra ctest_args <<<"${CTEST_ARGS:-}"

# `counts` has a line "PASSED FAILED SKIPPED NAME..." for each step, and a line "again: COMMAND" that repeats what failed in it.
count() { # COMMAND...: one check that is no test of ctest
    "$@"
    case $? in
        0) echo "1 0 0" ;;
        *) echo "failed: $*" >&2 && printf '%s\n' "0 1 0 ($*)" "again: $*" ;;
    esac >>"$counts"
}
run() { # PRESET TARGETS CTEST_ARGUMENT...
    local dir=build/$1 before failed
    [ "$1" != release ] || dir=build
    # shellcheck disable=SC2086
    if ! scripts/build.sh "$1" $2; then
        echo "failed: the build of $1"
        printf '%s\n' "0 1 0 (the build of $1)" "again: scripts/build.sh $1 $2" >>"$counts"
        return
    fi
    before=$(wc -l <"$counts")
    python3 scripts/run_tests.py "$dir" "$counts" "${@:3}" "${ctest_args[@]}"
    [ "$(wc -l <"$counts")" -gt "$before" ] || echo "0 1 0 (run_tests.py)" >>"$counts" # the runner itself crashed
    read -r _ _ _ failed < <(tail -1 "$counts")
    [ -z "$failed" ] || echo "again: CTEST_ARGS='-R ^(${failed// /|})\$' scripts/test.sh $this_part" >>"$counts"
}
need() { scripts/setup.sh build "$@" || exit 2; }
names() { ctest --test-dir build -C all -N "$@" 2>/dev/null | sed -n 's/^ *Test *#[0-9]*: //p'; }

part_tree() { need; run release measure -L '^tree$'; }
part_quick() { need test; run release quick -L '^quick$'; }
part_change() { need test tools; run release all -L '^change$'; }
part_full() {
    local -x HR_RELEASED_PRESET=unoptimized
    need test tools platforms arm64
    [ ${#ctest_args[@]} -gt 0 ] || HUREN=$PWD/build/huren build_releases
    run release all -L '^full$' -LE '^platforms$'
}
part_platforms() { need test tools platforms arm64; run release huren -L '^platforms$'; }
part_demo() { count scripts/demo.sh; }
part_lint() {
    count scripts/check_format.sh
    count scripts/lint.sh
}
# The preset fuzz has the sanitizers of asan, so one build serves these three parts.
part_parsers() { need test tools; run fuzz parsers -L '^parsers$'; }
part_asan() { need test tools; run fuzz "quick test_export_engines" -R '^(test_|sim)' -LE '^parsers$'; }
part_fuzz() { count env HR_RUNS=2000 scripts/fuzz.sh 20; }
part_tsan() { need test clang; run tsan threads -L '^threads$'; }
part_unoptimized() { need test; run unoptimized huren -R '^e2e_(alliance|live)$'; }
part_module() {
    local tests targets=all
    need test tools
    tests=$(python3 scripts/module_tests.py "$1")
    [ -f build/Makefile ] || targets="huren $(sed 's|^|test_prep/|' <<<"$tests")" # Only Ninja has these targets.
    run release "$targets" -R "^($(paste -sd'|' <<<"$tests"))\$"
}
part_preset() { need test tools; run "$1" all; }

sum() { awk -v from="$1" 'NR > from { p += $1; f += $2; s += $3 } END { printf "%d passed, %d failed, %d skipped", p, f, s }' "$counts"; }
timed() { # NAME COMMAND...
    local TIMEFORMAT counted this_part=${all_option:+--all }$1
    counted=$(wc -l <"$counts")
    echo "== $1"
    TIMEFORMAT="== $1: %0R s wall, %0U s user and %0S s system CPU time"
    time "${@:2}"
    echo "== $1: $(sum "$counted")"
}

more='' all_option=''
[ "$*" != --release ] || set -- --all "${in_release[@]}"
if [ $# = 0 ]; then
    all_option=yes timed quick part_quick
    [ ! -f build/CTestTestfile.cmake ] ||
        more="; $(names -LE '^quick$' | wc -l) more tests in scripts/test.sh --all, besides linters, sanitizers and fuzzing"
elif [ "$1" = --all ]; then
    export HR_STRICT=1
    all_option=yes
    shift
    [ $# -gt 0 ] || set -- "${all[@]}"
    for part; do
        [[ " ${all[*]} " = *" $part "* ]] || { echo "test.sh: no part '$part'; there are: ${all[*]}" >&2; exit 2; }
    done
    for part; do timed "$part" "part_$part"; done
elif [ "${2:-}" = --list ]; then
    exec python3 scripts/module_tests.py "$1" --list
elif [ $# = 1 ] && python3 scripts/module_tests.py "$1" >/dev/null 2>&1; then
    timed "$1" part_module "$1"
else
    for preset; do
        [[ " ${all[*]} " != *" $preset "* || -f scripts/presets/$preset.cmake ]] ||
            { echo "test.sh: '$preset' is a part; run scripts/test.sh --all $preset" >&2; exit 2; }
        [ -f "scripts/presets/$preset.cmake" ] || { sed -n '2,/^set /s/^# \{0,1\}//p' scripts/test.sh; [ "$preset" = --help ] && exit 0 || exit 2; }
    done
    for preset; do timed "$preset" part_preset "$preset"; done
fi
[ -z "${HR_TEST_COUNTS:-}" ] || cat "$counts" >>"$HR_TEST_COUNTS"
sed -En 's/^([0-9]+ ){3}/failed: /p; s/^again:/repeat with:/p' "$counts"
echo "$(sum 0)$more"
[[ $(sum 0) = *", 0 failed"* ]]
