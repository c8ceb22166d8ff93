#!/usr/bin/env python3
"""The benchmark's table: every ratio is a cost, a missed goal and a broken guard are marked, and a row that was not measured stays as it is."""
import json
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "scripts"))
import bench_table  # noqa: E402

FIGURES = """order ours 10 0 0 9000
order PostgreSQL 800 0 0 2000
launch_10_instructions released 40
launch_10_instructions ours 10
launch_10 ours 0.001
launch_300 released 1.0
launch_300 ours 1.4
lone_commits ours 100
recognized ours 1000
first_load both 300 1000040
entries both 1.2 25
audit both 200 40 40000 67
"""
# These figures are unlike any that the page may have, so that each of their rows changes.
PUBLISHED = ("| 10 a second | PostgreSQL: 800 | 80 |", "| 1 ms CPU |", "| 1,400 ms CPU |", "| 300 MiB |  |  |")
PRINTED = ("| 10 million | the last release: 40 | 0.25 |  | 1.1 |", "| the last release: 1,000 | 1.4 |  | 1.3, **worse** |",
           "| 300 MiB |  |  |  | 256, **missed** |", "month | 11 ms CPU | a tenth: 10 | 1.1 |  | 1.2 |",
           "most | 30 ms CPU | a tenth: 10 | 3 |  | 1.2, **missed** |", "| 12 ms CPU | one HTTP client: 2 | 6 |",
           "| 0.005 signature checks |", "| 0.04 signature checks |", "members | 9.7 |")
MONTHS = {name: {"one": 10, "ten": ten, "ratio": ten / 10} for name, ten in {"closing": 11, "form_page": 30, "audit_page": 20}.items()}

before = (ROOT / "node/docs/PERFORMANCE.md").read_text(encoding="utf-8")
assert [row.task for row in bench_table.PUBLISHED if before.count(f"\n| {row.task} |") != 1] == []
with tempfile.TemporaryDirectory() as folder:
    files = {"figures": FIGURES, "page": before, "months.json": json.dumps(MONTHS), "charter.json": '{"status_members": 9.7}',
             "door": "HTTP, 1 at once   300/s, median 3.0 ms, CPU 2.00 ms each\nhuren todo   60/s, median 15.0 ms, CPU 12.00 ms each\n"}
    for name, text in files.items():
        pathlib.Path(folder, name).write_text(text, encoding="utf-8")
    printed = subprocess.check_output([sys.executable, ROOT / "scripts/bench_table.py", "bench", folder, "0", f"{folder}/page"], text=True)
    after = pathlib.Path(folder, "page").read_text(encoding="utf-8")
changed = [new for old, new in zip(before.splitlines(), after.splitlines(), strict=True) if old != new]
assert len(changed) == len(PUBLISHED) and all(any(new.endswith(cells) for new in changed) for cells in PUBLISHED), changed
assert all(cells in printed for cells in PRINTED), printed
worse = [line.split(" | ")[1] for line in printed.splitlines() if "**worse**" in line]
assert worse == ["1,400 ms CPU", "10 a second", "100"], printed

# The page has no row that `--write` would leave behind.
tables = re.findall(r"(?m)^\| Task \| Huren .*\n.*\n((?:\|.*\n)+)", before)
assert "".join(tables).count("\n") == len(bench_table.PUBLISHED)
