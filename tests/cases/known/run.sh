#!/usr/bin/env bash
# Runs the cases of this folder: run.sh HUREN CHECKOUT [NAME...]      JOBS at a time (default 3).  Exit 0: all are right.
[ $# -ge 2 ] || { echo "usage: $0 HUREN CHECKOUT [NAME...]" >&2; exit 2; }
here=$(dirname "$(realpath "$0")"); huren=$(realpath "$1"); checkout=$(realpath "$2"); shift 2
mapfile -t all < <(basename -s .py "$here"/*.py | grep -vx lib)
[ $# -gt 0 ] || set -- "${all[@]}"
said=$(mktemp -d); trap 'rm -rf "$said"' EXIT; wrong=0
printf '%s\n' "$@" | PATH=/usr/bin:/bin:$PATH xargs -P "${JOBS:-3}" --process-slot-var=SLOT -I{} bash -c '[ -z "${HR_PORT:-}" ] || HR_PORT=$((HR_PORT + 10 * SLOT))
    timeout 300 python3 -B "$0/$4.py" "$1" "$2" >"$3/$4" 2>&1; echo $? >"$3/$4.exit"' "$here" "$huren" "$checkout" "$said" {}
for name; do
    if [ "$(cat "$said/$name.exit")" = 0 ]; then echo "right      $name"; continue; fi
    grep -q '^WRONG:' "$said/$name" && echo "WRONG      $name" || echo "NOT TRIED  $name (counts as wrong)"
    wrong=$((wrong + 1)); grep -v '^note:' "$said/$name" | tail -12 | sed 's/^WRONG: *//; s/^/           /'
done
echo "$wrong of $# wrong"
[ $wrong = 0 ]
