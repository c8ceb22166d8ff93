#!/usr/bin/env bash
# Tier: change
# Goal: files as people and hospital systems save them are read as a person sees them, or refused with their cause.
# Method: the cases of the shared folder, with their own checker.  No daemon runs.
. tests/e2e/lib/common.sh
cases=$(realpath -m "$shared/cases/files")
if [ ! -d "$cases" ]; then
    echo "SKIPPED: no $cases: ITS CASES WERE NOT TRIED"
    exit 77
fi
# Kind 23 compares processor times, which no test here does.
mapfile -t names < <(find "$cases" -name '*.expect' ! -name '23*' | sort)
"$cases/check.sh" "$HUREN" "${names[@]}" || fail "some cases are wrong"

# Without its date format, a day of a workbook that counts from 1904 is ambiguous.
python3 - "$cases/04a_days_from_1904.xlsx" "$work/bare.xlsx" <<'PY'
import sys, zipfile
with zipfile.ZipFile(sys.argv[1]) as old, zipfile.ZipFile(sys.argv[2], "w") as new:
    for name in old.namelist():
        new.writestr(name, old.read(name).replace(b'r="I2" s="1"', b'r="I2"'))
PY
expect 2 --home "$work/none" import --dry-run "$work/bare.xlsx"
err_has "cell I2 is a number of days"
