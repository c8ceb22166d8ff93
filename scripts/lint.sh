#!/usr/bin/env bash
# Lint the files that were added since a release: C by clang-tidy, shell by ShellCheck, Python by flake8 and,
# outside of tests, by mypy.  A file that was only moved is not new.
#
#   scripts/lint.sh [SINCE]               all files that were added since then (default 6e2e3b35)
#   scripts/lint.sh --changed [COMMIT]    those of them that differ from COMMIT (default: the last release).  Every C file that
#                                         differs, old or new, also meets clang-format and clang's warnings.  Run it before a commit.
set -euo pipefail
cd "$(dirname "$0")/.."
. tests/e2e/lib/released.sh
since=6e2e3b35 mode=all base=$(release_commit "${2:-$LAST_RELEASE}")
case ${1:-} in
    --changed) mode=changed ;;
    -*) sed -n '2,/^set /s/^# \{0,1\}//p' scripts/lint.sh && exit 2 ;;
    ?*) since=$1 ;;
esac
scripts/setup.sh build clang lint
added=$(scripts/younger_files.sh "$since")
scripts/build.sh dev hr_schema translations >/dev/null # clang needs its own flags, and the generated files.

untracked=$(git ls-files --others --exclude-standard)
changed=$(git diff --name-only --diff-filter=d "$base" -- && echo "$untracked")
[ "$mode" != changed ] || added=$(grep -Fxf <(echo "$changed") <<<"$added" || true)
new() { grep -E "$1" <<<"$added" || true; }
differing() { grep -E "$1" <<<"$changed" || true; }

code=0
if [ "$mode" = changed ]; then
    echo "clang-format and clang -fsyntax-only: $(differing '\.[ch]$' | wc -l) files"
    differing '\.[ch]$' | xargs -r clang-format-22 --dry-run --Werror || code=1
    differing '\.[ch]$' | xargs -r python3 scripts/check_syntax.py build/dev || code=1
fi
echo "clang-tidy: $(new '\.c$' | wc -l) files"
tidy() { xargs -r -n4 -P"$(nproc)" clang-tidy-22 -p build/dev --quiet --extra-arg=-w "$@" 2>/dev/null; }
new '^(node|store|crypto|proto|policy)/.*\.c$' | tidy || code=1
# Tests may have parameters of one letter, and nested conditional expressions.
new '^(tests|scripts)/.*\.c$' | tidy '--checks=-readability-*' || code=1
echo "ShellCheck: $(new '\.sh$' | wc -l) files; flake8 and mypy: $(new '\.py$' | wc -l) files"
# Scenarios share their variables with files that they name by a variable.
new '\.sh$' | xargs -r -n8 -P"$(nproc)" shellcheck --external-sources --severity=warning --exclude=SC2034,SC2154 || code=1
new '\.py$' | xargs -r flake8 --max-line-length=200 || code=1
new '^scripts/.*\.py$' | xargs -r mypy --strict --cache-dir=build/mypy || code=1
exit "$code"
