#!/usr/bin/env python3
"""The table of scripts/bench.sh, as it stands in node/docs/PERFORMANCE.md: medians of all rounds, and their range.

usage: bench_table.py COMMAND FOLDER LOAD [PAGE]   PAGE: put it there in place of the one before; in FOLDER, `figures` has lines "ROW WHO RATE [MEDIAN_US P99_US CPU_US]" in the order
measured, and `door` what tests/bench/door.py said"""
import collections
import os
import pathlib
import platform
import re
import statistics
import subprocess
import sys

POSTGRES, REDIS = "PostgreSQL", "Redis"
ROWS = {  # what it is, and the ratio that is wanted
    ("lookup_1", POSTGRES): ("look-ups between nodes, 1 in flight, against SELECT over TLS and two INSERTs", 0.35),
    ("lookup_8", POSTGRES): ("the same, 8 in flight", 0.7),
    ("lookup_64", POSTGRES): ("the same, 64 in flight", 1.7),
    ("wide_64", POSTGRES): ("the same, 64 in flight, 15 witnesses", 1.7),
    ("lookup_256", REDIS): ("256 in flight, against Redis GET over TLS with 8 clients", 0.2),
    ("insert_8", POSTGRES): ("publishing singly, 8 clients, against INSERT", 0.9),
    ("insert_64", POSTGRES): ("the same, 64 clients", 2.3),
    ("publish", POSTGRES): ("publishing and indexing batches of 10,000, against COPY", 0.8),
}
# What bench_audit measures, in its order.
AUDIT = (
    ("`audit verify` of a data directory, against one signature check per entry", 100),
    ("the same, of exported logs", 100),
    ("`audit verify` of a data directory, speed-up on two threads", 1.7),
    ("the same, of exported logs", 1.7),
    ("`audit replay`, decisions per second and core", 30000),
    ("the same, speed-up on two threads", 1.7),
    ("peak memory of an audit, including mapped files, MiB", 256),
)
DOOR = {  # the row of door.py: its name in the table, and its goal
    "HTTP, 1 at once": ("HTTP look-up, 1 client", "3 ms"),
    "HTTP, 64 at once": ("HTTP look-up, 64 clients", "2,000/s"),
    "page from a link": ("clinician page from a link", "3 ms"),
    "huren lookup": ("huren lookup", "6 ms"),
    "huren todo": ("huren todo", "6 ms"),
}
HEADING = ["| measurement | result | goal |", "|---|---|---|"]


table: list[str] = []


def row(what: str, reached: str, goal: object = "") -> None:
    table.append(f"| {what} | {reached} | {goal} |")


def spread(values: list[float]) -> str:
    middle, least, most = (f"{v:,.0f}" if v >= 20 else f"{v:.2f}" for v in (statistics.median(values), min(values), max(values)))
    return f"{middle} ({least}-{most})"


def machine() -> str:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    disk = subprocess.run(["findmnt", "-n", "-o", "FSTYPE", "-T", sys.argv[2]], capture_output=True, text=True, check=False).stdout.strip()
    version = re.search(r"project\(huren VERSION (\S+)", (pathlib.Path(__file__).parents[1] / "CMakeLists.txt").read_text(encoding="utf-8"))
    return f"huren {version[1] if version else '?'}, {os.cpu_count()} cores of {model[1] if model else platform.machine()}, {disk}, initial load {sys.argv[3]}"


def write(page: pathlib.Path) -> None:
    """Replace the rows of the table that begins with HEADING."""
    lines = page.read_text(encoding="utf-8").splitlines()
    first = lines.index(HEADING[0]) + len(HEADING)
    lines[first:lines.index("", first)] = table
    page.write_text("\n".join(lines) + "\n", encoding="utf-8")


def main() -> None:
    folder = pathlib.Path(sys.argv[2])
    rounds = collections.defaultdict(list)
    for line in (folder / "figures").read_text(encoding="ascii").splitlines() if (folder / "figures").exists() else []:
        name, who, *figures = line.split()
        rounds[name, who].append([float(f) for f in figures])
    row(f"**`{sys.argv[1]}`**, {machine()}", "")
    # "HTTP, 1 at once   300/s  median 3.0 ms, CPU 1.20 ms each"
    for line in (folder / "door").read_text(encoding="utf-8").splitlines() if (folder / "door").exists() else []:
        what, reached = re.split(r"\s{2,}", line, maxsplit=1)
        what, wanted = DOOR.get(what, (what, ""))
        row(what, re.sub(r"\s+", " ", reached), wanted)
    for key, (what, goal) in ROWS.items():
        mine, theirs = rounds[key[0], "ours"], rounds[key]
        if mine and theirs:
            rate, _, _, cpu = (statistics.median(column) for column in zip(*mine)) if len(mine[0]) > 1 else (statistics.median(m[0] for m in mine), 0, 0, 0)
            row(f"{what}: {rate:,.0f}/s" + (f", CPU {cpu:.0f} us each" if cpu else ""), spread([a[0] / b[0] for a, b in zip(mine, theirs)]), goal)
    if took := rounds["entries", "both"]:
        row(f"ingesting, verifying and indexing a peer's entries ({statistics.median(t[0] for t in took):.2f} s), against one signature check each",
            spread([t[1] for t in took]), 55)
    for (what, goal), column in zip(AUDIT, zip(*rounds["audit", "both"])):
        row(what, spread(list(column)), goal)
    print(*HEADING, *table, sep="\n")
    if len(sys.argv) > 4:
        write(pathlib.Path(sys.argv[4]))


main()
