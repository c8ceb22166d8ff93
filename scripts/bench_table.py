#!/usr/bin/env python3
"""Prints the figures of scripts/bench.sh as medians of all rounds.  Every ratio is a cost, so a smaller one is better.

usage: bench_table.py COMMAND FOLDER LOAD [PAGE]

In FOLDER, `figures` has lines "ROW WHO FIGURE...", and `door`, `charter.json` and `months.json` have the output of door.py, charter.py
and figures.py in tests/bench.  In PAGE, the rows that were measured are replaced, and the others keep their figures.
PAGE gets no limits, and no comparison with an earlier release.

A row's limit is either a goal, which it can miss, or a guard, which marks it as worse than the last release."""
import collections
import json
import os
import pathlib
import platform
import re
import statistics
import subprocess
import sys
from typing import NamedTuple

Figures = dict[tuple[str, str], list[float]]


class Unit(NamedTuple):
    form: str
    scale: float = 1
    is_rate: bool = False
    slack: float = 1.1  # A guard allows this multiple of the last release's cost.


class Row(NamedTuple):
    name: str
    task: str
    unit: Unit
    baseline: str = ""  # This is the WHO of the figures to compare with.  "released" is the last release, and makes the row a guard.
    goal: float = 0  # It applies to the ratio, or without a baseline to the figure itself.
    last: float = 0  # This guards a row in which the last release does not run.  It is that release's ratio or figure, at full size.


DRIFT = 1.3  # Times vary more than counts do.
CPU, WAIT, RATE = Unit("{} ms CPU", 1000, slack=DRIFT), Unit("{} ms", slack=DRIFT), Unit("{} a second", is_rate=True, slack=DRIFT)
KB, MB, MIB, COUNT, MILLIONS = Unit("{} kB", 1e-3), Unit("{} MB", 1e-6), Unit("{} MiB"), Unit("{}"), Unit("{} million")
GB, CORE, CHECKS = Unit("{} GB", 1e-9), Unit("{} % of a core", 100, slack=DRIFT), Unit("{} signature checks", slack=DRIFT)
BASELINES = {"small": "a tenth", "trip": "a round trip", "HL7": "its HL7 text", "order": "an order", "walk": "one walk", "store": "the store",
             "servers": "three PostgreSQL servers", "single": "one HTTP client", "compact": "the compact answer", "file": "a file",
             "first": "a first audit", "released": "the last release"}
PUBLISHED = (
    Row("launch_10", "Launch a physician's order, with 10 reports", CPU),
    Row("launch_300", "Launch it with 300 reports", CPU, "released"),
    Row("launch_returning", "Launch it with 10 reports, after 20 acceptances", CPU),
    Row("confirmation", "Confirm it", CPU, "released"),
    Row("load", "A first load from HL7: instructions per report", MILLIONS, last=3.4),
    Row("load_source", "The same from a table, through a saved source", MILLIONS, last=6.07),
    Row("order", "Answer orders of 30 tests, 64 at a time", RATE, "PostgreSQL", last=6.31),
    Row("three", "An order of 30 tests, at three hospitals", CPU, "servers", last=2.88),
    Row("lone_wait", "Answer one over a slow line and disk", WAIT, "trip", last=4.73),
    Row("stall", "The longest stall during routine jobs", CPU, goal=250),
    Row("disk", "Store a report of about 23 values", KB, "HL7", 1.3),
    Row("slice", "Draw a CT slice for the first time", CPU, "Orthanc", 0.9),
    Row("slice_jpeg", "The same in lossless JPEG", CPU, "Orthanc", 1.25),
    Row("slice_jpeg_ls", "The same in JPEG-LS", CPU, "Orthanc", 1.25),
    Row("slice_jpeg_2000", "The same in JPEG 2000", CPU, "Orthanc", 1.25),
    Row("first_load", "Load 1.4 million rows: peak memory", MIB, goal=256),
    Row("day_hospital_cpu", "A city's hospital: processes", CORE, "released"),
    Row("day_hospital_writes", "A city's hospital: disk writes in a day", GB, "released"),
    Row("day_hospital_traffic", "A city's hospital: traffic in a day", GB, "released"),
    Row("county_hospital_writes", "A county's hospital: disk writes in a day", GB, "released"),
    Row("county_hospital_traffic", "A county's hospital: traffic in a day", GB, "released"),
)
OTHERS = (
    Row("launch_10_instructions", "The asker's instructions for a launch, with 10 reports", MILLIONS, "released"),
    Row("launch_returning_instructions", "The same with 10 reports, after 20 acceptances", MILLIONS, "released"),
    Row("confirmation_commits", "Commits of a confirmation", COUNT, "released"),
    Row("release", "An order of 30 tests", CPU, "released"),
    Row("instructions", "The asker's instructions for it", MILLIONS, last=18.8),
    Row("lone_commits", "Its commits, at two orders a second", COUNT, last=8.47),
    Row("only_commits", "Its commits, with no other order within seconds", COUNT),
    Row("recognized", "Its 60 recognized values in the store, archived and after 90 days", KB, last=8.96),
    Row("recognized_recent", "The same in the first 90 days", KB),
    Row("answer", "Its answer by report", KB, "compact"),
    Row("stall", "The longest stall, in orders", CPU, "order"),
    Row("backup", "A backup", CPU, "released"),
    Row("backup_seeks", "Seeks of an encrypted backup", COUNT, "walk", last=1.26),
    Row("verify", "`audit verify` of an entry", CHECKS, last=0.022),
    Row("audit_update", "An auditor's first night after an update", CPU, "first", 0.05),
    Row("recount_update", "The recount of its figures before that night", CPU, "first"),
    Row("audit_cpu", "A year's first audit, on all threads", CPU, "released"),
    Row("audit_serial", "Its serial part", CPU, "released"),
    Row("audit_temporary", "Its temporary files", MB, last=28.5),
    Row("audit_reconcile", "`audit reconcile` of that year", CPU, "released"),
    Row("closing_cpu", "Closing its last month", CPU, "released"),
    Row("closing_serial", "A closing's serial part", CPU, "released"),
    Row("export_night", "A night with `audit_export_when`", CPU, "released"),
    Row("figures_first", "Counting a month of 4,000 orders from nothing", CPU, "released"),
    Row("figures_page", "The commission's overview of that month", CPU, "released"),
    Row("figures_hospital", "One hospital's departments in that month", CPU, "released"),
    Row("power_cut", "Reads before the first answer after a power cut", MB, "small", last=1.03),
    Row("idle", "An idle poll of a database", CPU, "small", last=1.01),
    Row("healthz", "`/healthz`, with acknowledged corrections", CPU, "small", 1.1),
    Row("poll", "An empty poll for recalls, with the same", CPU, "small", 1.1),
    Row("who", "`audit who`", CPU, "small", 2),
    Row("erase", "`erase`", CPU, "small", 2),
    Row("closing", "Closing a month", CPU, "small", 1.2),
    Row("office_page", "The office page that grows most", CPU, "small", 1.2),
    Row("figures_pass", "Updating the figures of 40,000 orders after ten more and a late outcome", CPU, "small", 2),
    Row("lists", "Instructions of `policy list` at a hospital with 17 local lists", MILLIONS, "released"),
    Row("sweep_costliest", "The costliest page or command that need not read everything", CPU, "small"),
    Row("sweep_growing", "Pages and commands that grow with data that they do not show", COUNT),
    Row("history_growing", "Rarer tasks that grow with a hospital's history, or fail", COUNT, goal=0.5),
    Row("day_values", "A working day: values that were checked, and right", COUNT),
    Row("day_recalls", "A working day: recalls that were due, and arrived", COUNT),
    Row("county_recalls", "The same in a county", COUNT),
    *(Row(f"day_{role}_{cost}", f"A working day: {words} of the {role}", unit) for role in ("witness", "auditor")
      for cost, words, unit in (("cpu", "processes", CORE), ("writes", "disk writes", GB), ("traffic", "traffic", GB))),
    Row("dictionary", "Instructions for saving ten answers about a dictionary of 20,000 orders", MILLIONS, "released"),
    Row("review_page", "Showing the page Codes with 20,000 mappings", CPU, goal=300),
    Row("review_confirm", "Confirming ten of them", CPU, goal=300),
    Row("index_faults", "Major page faults while 1,000 cold entries are indexed", COUNT),
    Row("file", "A report of a file, against COPY", CPU, "PostgreSQL"),
    Row("mllp", "A report by MLLP, against INSERT", CPU, "PostgreSQL"),
    Row("fhir", "A report by FHIR, against INSERT", CPU, "PostgreSQL"),
    Row("database", "A report from PostgreSQL by ODBC", CPU, "file"),
    Row("disk", "A stored report", KB, "PostgreSQL"),
    Row("metadata", "Traffic for the metadata of 120 slices", KB, "Orthanc"),
    Row("wipe", "The background wipe after an erasure", CPU, "small"),
    Row("backup_reads", "Reads of an encrypted backup", MB, "store"),
    Row("adopt_stall_file", "Share of adopting a large quality document from a file that stalls the event loop", COUNT),
    Row("adopt_stall_gossip", "The same by gossip", COUNT),
    Row("status_members", "`status` without a daemon with that charter, in multiples of one with 3 members", COUNT),
    Row("HTTP, 1 at once", "A look-up of one test by HTTP", CPU),
    Row("HTTP, 64 at once", "The same with 64 clients", CPU, "single"),
    Row("page from a link", "The same as a page", CPU, "single"),
    Row("huren lookup", "`huren lookup`", CPU, "single"),
    Row("huren todo", "`huren todo`", CPU, "single"),
    Row("lookup_1", "Look-ups between nodes, against SELECT over TLS and two INSERTs", RATE, "PostgreSQL"),
    Row("lookup_8", "The same, 8 at a time", RATE, "PostgreSQL"),
    Row("lookup_64", "The same, 64 at a time", RATE, "PostgreSQL"),
    Row("wide_64", "The same with 15 witnesses", RATE, "PostgreSQL"),
    Row("insert_8", "Publishing singly with 8 clients, against INSERT", RATE, "PostgreSQL"),
    Row("insert_64", "The same with 64 clients", RATE, "PostgreSQL"),
    Row("publish", "Publishing and indexing batches of 10,000, against COPY", RATE, "PostgreSQL"),
    Row("entries", "Ingesting, verifying and indexing a peer's entry", CHECKS),
    Row("verify_export", "`audit verify` of an exported entry", CHECKS),
    Row("replay", "Decisions of `audit replay`, on one core", RATE),
    Row("audit_memory", "Peak memory of an audit, including mapped files", MIB),
)


def read_figures(folder: pathlib.Path) -> Figures:
    def text(name: str) -> str:
        return (folder / name).read_text(encoding="utf-8") if (folder / name).exists() else ""

    figures: Figures = collections.defaultdict(list)
    for name, who, *words in map(str.split, text("figures").splitlines()):
        numbers = list(map(float, words))
        found = {name: numbers[0]}
        if name == "entries":  # These two programs count the entries that take as long as one signature check.
            found = {name: 1 / numbers[1]}
        elif name == "audit":
            found = {"verify": 1 / numbers[0], "verify_export": 1 / numbers[1], "replay": numbers[2], "audit_memory": numbers[3]}
        for row, figure in found.items():
            figures[row, "ours" if who == "both" else who].append(figure)
    for name, cpu_ms in re.findall(r"(?m)^(.+?) {2,}.+, CPU +(\S+) ms each$", text("door")):
        figures[name, "ours"].append(float(cpu_ms) / 1000)
        figures[name, "single"] = figures["HTTP, 1 at once", "ours"]
    for name, figure in json.loads(text("charter.json") or "{}").items():
        figures[name, "ours"] = [figure]
    if costs := json.loads(text("months.json") or "{}"):
        costs["office_page"] = max((costs[name] for name in costs if name.endswith("_page")), key=lambda cost: float(cost["ratio"]))
        for name in "closing", "office_page":
            figures[name, "ours"], figures[name, "small"] = [costs[name]["ten"] / 1000], [costs[name]["one"] / 1000]
    return figures


def number(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 else f"{value:.{3 if value >= 1 else 2}g}"


def compare(row: Row, figures: Figures) -> tuple[list[str], list[float]]:
    """Return a row's cells up to its ratio, and each round's ratio, or its figure if the row has no baseline."""
    ours, theirs = ([row.unit.scale * figure for figure in figures[row.name, who]] for who in ("ours", row.baseline))
    cells = [row.task, row.unit.form.format(number(statistics.median(ours)))]
    if not row.baseline:
        return [*cells, "", ""], ours
    ratios = [b / a if row.unit.is_rate else a / b for a, b in zip(ours, theirs)]
    label = BASELINES.get(row.baseline, row.baseline)
    return [*cells, f"{label}: {number(statistics.median(theirs))}", number(statistics.median(ratios))], ratios


def limit_cell(row: Row, results: list[float]) -> str:
    if row.goal:
        limit, mark = row.goal, "missed"
    elif row.last:
        limit, mark = row.last * row.unit.slack, "worse"
    elif row.baseline == "released":
        limit, mark = row.unit.slack, "worse"
    else:
        return ""
    return number(limit) + (f", **{mark}**" if statistics.median(results) > limit else "")


def line(*cells: str) -> str:
    return f"| {' | '.join(cells)} |"


def machine(folder: str) -> str:
    model = re.search(r"model name\s*: (.*)", pathlib.Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    disk = subprocess.run(["findmnt", "-n", "-o", "FSTYPE", "-T", folder], capture_output=True, text=True, check=False).stdout.strip()
    return f"{os.cpu_count()} cores of {model[1] if model else platform.machine()}, {disk}"


def write(page: pathlib.Path, rows: dict[str, str]) -> None:
    lines = page.read_text(encoding="utf-8").splitlines()
    for task, new in rows.items():
        places = [at for at, old in enumerate(lines) if old.startswith(line(task))]
        if len(places) != 1:
            sys.exit(f"bench_table.py: {page} needs exactly one row that begins with {line(task)}")
        has_baseline_column = lines[places[0]].count("|") == new.count("|")
        lines[places[0]] = new if has_baseline_column else new.removesuffix("  |  |")
    page.write_text("\n".join(lines) + "\n", encoding="utf-8")


def main(command: str, folder: str, load: str, page: str = "") -> None:
    figures, published = read_figures(pathlib.Path(folder)), {}
    version = re.findall(r"project\(huren VERSION (\S+)", (pathlib.Path(__file__).parents[1] / "CMakeLists.txt").read_text(encoding="utf-8"))[0]
    print(f"`{command}`, huren {version}, {machine(folder)}, initial load {load}\n")
    print(line("Task", "Huren", "Baseline", "Ratio", "Range", "Limit"), "|---" * 6 + "|", sep="\n")
    for row in (row for row in PUBLISHED + OTHERS if figures[row.name, "ours"]):
        cells, results = compare(row, figures)
        print(line(*cells, f"{number(min(results))} to {number(max(results))}" if len(results) > 1 else "", limit_cell(row, results)))
        if row in PUBLISHED:
            published[row.task] = line(*cells[:2], "", "") if row.baseline == "released" else line(*cells)
    if page:
        write(pathlib.Path(page), published)


if __name__ == "__main__":
    if len(sys.argv) not in (4, 5):
        sys.exit(__doc__)
    main(*sys.argv[1:])
