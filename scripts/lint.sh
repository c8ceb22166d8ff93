#!/usr/bin/env bash
# Lint the files that were added since a release: C by clang-tidy, shell by ShellCheck, Python by flake8 and,
# outside of tests, by mypy.  A file that was only moved is not new.  usage: scripts/lint.sh [SINCE]
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh build lint
since=${1:-6e2e3b35}
git cat-file -e "$since^{commit}" 2>/dev/null || { echo "SKIPPED: this clone does not have $since (git fetch --unshallow): NOTHING WAS LINTED"; exit 77; }
[ -x build/huren ] || scripts/build.sh release huren # clang-tidy needs the generated headers
# Renames are followed commit by commit, so a file that was moved and later rewritten stays old.
added=$({
    git ls-tree -r --name-only "$since" | sed 's/^/old\t/'
    git log --reverse --topo-order --format= --name-status --diff-filter=R -M -l0 "$since..HEAD"
    git diff --name-status --diff-filter=R -M -l0 HEAD
    git ls-files | sed 's/^/now\t/'
} | awk -F'\t' '$1 == "old" { old[$2] } $1 ~ /^R/ && $2 in old { delete old[$2]; old[$3] } $1 == "now" && !($2 in old) { print $2 }')
new() { grep -E "$1" <<<"$added" || true; }
code=0
echo "clang-tidy: $(new '\.c$' | wc -l) files"
new '\.c$' | xargs -r -n4 -P"$(nproc)" clang-tidy -p build --quiet --extra-arg=-w 2>/dev/null || code=1
echo "ShellCheck: $(new '\.sh$' | wc -l) files; flake8 and mypy: $(new '\.py$' | wc -l) files"
# Scenarios share their variables with files that they name by a variable.
new '\.sh$' | xargs -r -n8 -P"$(nproc)" shellcheck --external-sources --severity=warning --exclude=SC2034,SC2154 || code=1
new '\.py$' | xargs -r flake8 --max-line-length=200 || code=1
new '^scripts/.*\.py$' | xargs -r mypy --strict --cache-dir=build/mypy || code=1
exit "$code"
