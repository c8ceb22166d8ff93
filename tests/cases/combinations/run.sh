#!/usr/bin/env bash
# Runs the scenarios of this folder: run.sh HUREN CHECKOUT [NAME...]      JOBS at a time (default 3).  Exit 0: all are right.
[ $# -ge 2 ] || { echo "usage: $0 HUREN CHECKOUT [NAME...]" >&2; exit 2; }
here=$(dirname "$(realpath "$0")"); huren=$(realpath "$1"); checkout=$(realpath "$2"); shift 2
mapfile -t all < <(basename -s .sh "$here"/*_x_*.sh)
[ $# -gt 0 ] || set -- "${all[@]}"
said=$(mktemp -d); trap 'rm -rf "$said"' EXIT; wrong=0
printf '%s\n' "$@" | xargs -P "${JOBS:-3}" -I{} bash -c 'timeout 400 bash "$0/$4.sh" "$1" "$2" >"$3/$4" 2>&1; echo $? >"$3/$4.exit"' "$here" "$huren" "$checkout" "$said" {}
for name; do
    case $(cat "$said/$name.exit") in
        0) echo "right      $name"; continue ;;
        1) echo "WRONG      $name" ;;
        *) echo "NOT TRIED  $name (counts as wrong)" ;;
    esac
    wrong=$((wrong + 1)); head -3 "$said/$name" | sed 's/^WRONG: //; s/^/           /'
done
echo "$wrong of $# wrong"
[ $wrong = 0 ]
