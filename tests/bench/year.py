#!/usr/bin/env python3
"""A simulated year at an auditor that has sessions for only a fifth of the members.

Every hospital runs a real daemon with an invented history of 30-item orders, two thirds of them recognized.  The program checks that all
logs arrive and that ClickHouse gives the monthly form's numbers, and prints the auditor's disk beside the sizing guide's figures.
Run it at the top of the tree; `history` must be built beside HUREN.
usage: year.py HUREN [HOSPITALS [ORDERS PER MONTH AND HOSPITAL]]"""
import csv
import io
import json
import os
import pathlib
import resource
import subprocess
import sys
import tempfile
import time
from typing import Any

HUREN = pathlib.Path(sys.argv[1]).resolve()
HOSPITALS = int(sys.argv[2]) if len(sys.argv) > 2 else 100
ORDERS = sys.argv[3] if len(sys.argv) > 3 else "10"
ENTRIES_PER_ORDER = 80  # 60 decisions, and 30 outcomes in two of three cases
GUIDE = {"logs": 350 + 850 + 1060 * 2 / 3, "figures": 1800}  # bytes per order, as the sizing guide assumes
OTHER_DESCRIPTORS = 48  # A daemon keeps so many for other things than sessions.
COLUMNS = ["dr", "mr", "ct", "lab", "retrievals", "recognized", "repeated", "open", "prompts", "heeded", "found", "reports"]


def run(*words: Any, **more: Any) -> str:
    return subprocess.run([str(w) for w in words], stdout=subprocess.PIPE, text=True, check=True, **more).stdout


def huren(home: pathlib.Path, *words: str) -> list[Any]:
    done = subprocess.run([HUREN, "--json", "--home", home, *words], stdout=subprocess.PIPE, text=True)
    assert done.returncode in (0, 1), (words, done.stdout)
    return [json.loads(line) for line in done.stdout.splitlines()]


def timed(home: pathlib.Path, *words: str) -> None:
    before = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])
    answer = huren(home, *words)
    print(*words, f"{sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before:.2f} s of CPU", *answer, flush=True)


def folder_bytes(folder: pathlib.Path) -> int:
    return sum(f.stat().st_size for f in folder.rglob("*") if f.is_file())


def found_network(top: pathlib.Path) -> dict[str, int]:
    """Make the data directories, and return the number of entries of each hospital."""
    hook = top.parent / "invent.sh"
    hook.write_text('#!/bin/sh\nfor home in "$1"/h[0-9]*; do\n'
                    '"$HISTORY" "$home" "$1/authority" "$UNTIL" 12 "$ORDERS" 0 33 0 1 panels >"$home.entries" || exit 1\ndone\n'
                    'exit 99\n')  # This ends alliance.sh before it starts the daemons.
    hook.chmod(0o700)
    settings = dict(os.environ, HUREN=str(HUREN), HISTORY=str(HUREN.with_name("history")), UNTIL=str(int(time.time())), ORDERS=ORDERS,
                    HR_MLLP="no", HR_HTTP="no", HR_WITNESSES="2", HR_BEFORE_START=str(hook))
    assert subprocess.run(["scripts/alliance.sh", "up", top, str(HOSPITALS)], env=settings).returncode == 99
    return {file.stem: int(file.read_text()) for file in top.glob("*.entries")}


def collect(top: pathlib.Path, entries: dict[str, int]) -> None:
    """Run the network until the auditor holds every entry."""
    auditor, most, began = top / "regulator", 0, time.time()
    descriptors = OTHER_DESCRIPTORS + max(HOSPITALS // 5, 8)
    with open(auditor / "config.yaml", "a") as config:
        config.write("audit: none\n")
    daemons = []
    try:
        run("scripts/alliance.sh", "start", auditor, env=dict(os.environ, HUREN=str(HUREN)),
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_NOFILE, (descriptors, descriptors)))
        for name in entries:
            daemons.append(subprocess.Popen([HUREN, "--home", top / name, "serve"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))
        waiting = set(entries)
        while waiting:
            assert time.time() < began + 1200, f"these logs did not arrive: {sorted(waiting)}"
            time.sleep(5)
            network = huren(auditor, "status")[0]["networks"][0]
            most = max(most, len(network["peers"]))
            sizes = {log["origin"].split("/")[1]: log["size"] for log in network["logs"] if "/exch/" in log["origin"]}
            waiting = {name for name in waiting if sizes.get(name, 0) < entries[name]}
    finally:
        for daemon in daemons:
            daemon.terminate()
        for daemon in daemons:
            daemon.wait()
        run("scripts/alliance.sh", "stop", auditor)
    print(f"{sum(entries.values())} entries of {len(entries)} hospitals arrived in {time.time() - began:.0f} s, over at most {most} sessions", flush=True)


def compare_disk(auditor: pathlib.Path, orders: float, empty_bytes: int) -> None:
    huren(auditor, "archive", "--all")
    huren(auditor, "figures", "--update")
    store = huren(auditor, "status")[0]["space"]["used_bytes"] - empty_bytes
    used = {"logs": store + folder_bytes(auditor / "archive"), "figures": folder_bytes(auditor / "figures")}
    for part, size in used.items():
        print(f"{part}: {size / orders:.0f} bytes per order, {size / orders / GUIDE[part]:.2f} of the guide", flush=True)
    print(f"the live store has {store / orders:.0f} of them", flush=True)


def compare_forms(auditor: pathlib.Path, tables: pathlib.Path) -> None:
    rows = list(csv.DictReader(io.StringIO(run("bash", "tests/export/load.sh", tables, "clickhouse"))))
    counted = {(f"{row['year']}-{int(row['month']):02}", row["hospital"]): [int(row[c]) for c in COLUMNS] for row in rows}
    forms = {(month, row["institution"]): [row[c] for c in COLUMNS] for month in {month for month, _ in counted}
             for row in huren(auditor, "audit", "report", "--month", month) if row["institution"] != "all" and row["retrievals"] > 0}
    assert len(forms) >= 12 * HOSPITALS and forms == counted, [key for key in forms if forms[key] != counted.get(key)]
    print(f"ClickHouse gives all {len(COLUMNS)} numbers of {len(forms)} hospital months")


def main(folder: pathlib.Path) -> None:
    top = folder / "network"
    auditor = top / "regulator"
    entries = found_network(top)
    empty_bytes = huren(auditor, "status")[0]["space"]["used_bytes"]
    collect(top, entries)
    orders = sum(entries.values()) / ENTRIES_PER_ORDER
    compare_disk(auditor, orders, empty_bytes)
    timed(auditor, "audit", "nightly")
    timed(auditor, "audit", "nightly")
    timed(auditor, "audit", "nightly", "--monthly")
    with open(auditor / "config.yaml", "a") as config:
        config.write(f"audit_export: {folder}/tables\n")
    timed(auditor, "audit", "nightly")
    print(f"export: {folder_bytes(folder / 'tables') / orders:.0f} bytes per order; audit: {folder_bytes(auditor / 'audit')} bytes", flush=True)
    compare_forms(auditor, folder / "tables")


if __name__ == "__main__":
    with tempfile.TemporaryDirectory(prefix="year.") as name:
        main(pathlib.Path(name))
