#!/usr/bin/env bash
# Fail when a C file is not in the form of .clang-format, or a function is too long.
set -euo pipefail
cd "$(dirname "$0")/.."
scripts/setup.sh lint
git ls-files '*.c' '*.h' | xargs clang-format-22 --dry-run --Werror
python3 scripts/check_functions.py
python3 scripts/check_html.py
