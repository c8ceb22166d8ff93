# shellcheck shell=bash
# A database source "lis" at the hospital $h, for the scenarios on lost files and restored settings.
h=$A/h1
add_report() { python3 -S "$lib/laboratory.py" "$work/lis.db" "R$1" "$(card "$1")" "${@:2}"; } # PATIENT CONFIDENTIAL [BYTES]
add_source() { # FIELD of the column "flagged"
    try --home "$h" source add lis --database "Driver=SQLite3;Database=$work/lis.db" --query "SELECT * FROM results" --changed changed \
        --column "flagged=$1" --column changed=- --means held:yes=yes --means held:no=no --yes
    grep -qs flagged "$h/sources.json" || { cat "$work/out" "$work/err"; exit 1; }
}
todo_says() { try --home "$h" todo; grep -q "$1" "$work/out"; }
is_shown() { try --home "$A/h2" --json lookup --patient "RI:$(card "$1")" --item LAB.K; grep -q '"value":"[0-9]' "$work/out"; } # PATIENT
