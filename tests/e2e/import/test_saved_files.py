# Tier: change
# Goal: files as people and hospital systems save them are read as a person sees them, or refused with their cause.
# Method: the cases of tests/cases/files, with their own checker.  No daemon runs.
import zipfile

from harness import HUREN, check_cases
from nodes import run_at


def test_cases():
    check_cases("tests/cases/files/check.py", HUREN)


def test_a_day_from_1904_is_ambiguous_without_its_format(work):
    with zipfile.ZipFile("tests/cases/files/04a_days_from_1904.xlsx") as old, zipfile.ZipFile(f"{work}/bare.xlsx", "w") as new:
        for name in old.namelist():
            new.writestr(name, old.read(name).replace(b'r="I2" s="1"', b'r="I2"'))
    assert "cell I2 is a number of days" in run_at(f"{work}/none", "import", "--dry-run", f"{work}/bare.xlsx", codes=(2,)).stderr
