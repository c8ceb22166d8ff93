#!/usr/bin/env bash
# Fail if any source file of the product names a flag that weakens LMDB (node/docs/RELIABILITY.md).
set -euo pipefail
cd "$(dirname "$0")/.."
search() { grep -rnE --include='*.[ch]' "$1" node store crypto proto policy; }
search MDB_NOTLS >/dev/null || { echo "the search does not find a flag that the store uses"; exit 1; }
! search 'MDB_(NOSYNC|NOMETASYNC|MAPASYNC|WRITEMAP|NOLOCK|DUPSORT|DUPFIXED|CURRENT|NOMEMINIT)'
