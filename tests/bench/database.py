#!/usr/bin/env python3
"""Measures a database source, for scripts/bench.sh.  The server's own CPU time counts only in the idle poll.

usage: database.py FOLDER ROUNDS PERCENT       The environment and the output are those of real_work.py."""
import contextlib
import json
import os
import pathlib
import signal
import subprocess
import sys
import time
from collections.abc import Iterator

import panels
import real_work
from real_work import Node, say, sql

COLUMNS = ("patient=patient_id card=resident_card name=name hospital=- report=report_id panel=service specimen=specimen collected=examined_at "
           "issued=reported_at code=loinc item=item_name value=value unit=unit reference=reference flag=flags changed=-")
ROWS_PER_REPORT, POLLS = 23, 20
LARGE = 14  # times the small table.  A tenfold one ends just where the first batch of the index is written, so its memory would vary.


def fill(table: str, first_patient: int, reports: int) -> None:
    """The laboratory has finished one report a minute."""
    sql(f"DROP TABLE IF EXISTS {table}, raw; CREATE TABLE raw ({panels.TABLE});"
        + real_work.copy_statement("raw", panels.many("D", first_patient, reports), "h1")
        + f"CREATE TABLE {table} AS SELECT *, now() - substr(report, 2)::int * interval '1 minute' AS changed FROM raw; DROP TABLE raw;"
        f"CREATE INDEX ON {table} (changed); CREATE INDEX ON {table} (report); VACUUM ANALYZE {table}")


def add(node: Node, name: str, *sample: object) -> None:
    connection = f"Driver=PostgreSQL Unicode;Server=127.0.0.1;Port={os.environ['PGPORT']};Database={os.environ['PGDATABASE']};UID={os.environ['PGUSER']}"
    origin = sample or ("--database", connection, "--query", name, "--changed", "changed")
    node.huren("source", "add", name, *origin, *(f"--column={c}" for c in COLUMNS.split()), "--yes")


def check(node: Node, name: str, reports: int) -> None:
    source = json.loads(node.huren("--json", "source", "list"))
    if source["published"] != reports:
        sys.exit(f"database.py: {reports} reports were expected: {source}")
    node.huren("source", "remove", name)


def anonymous_mib(pid: int) -> float:
    """The memory of a process and all its descendants."""
    with contextlib.suppress(OSError, IndexError):
        own = int(pathlib.Path(f"/proc/{pid}/status").read_text().split("RssAnon:")[1].split()[0]) / 1024
        return own + sum(anonymous_mib(int(child)) for child in pathlib.Path(f"/proc/{pid}/task/{pid}/children").read_text().split())
    return 0


def measure(node: Node, *words: object) -> tuple[float, float]:
    """The CPU time and the peak memory of a command; the memory includes the daemon's."""
    before, peak = real_work.commands_cpu_s(), 0.0
    with subprocess.Popen([real_work.HUREN, "--home", node.home, *map(str, words)], stdout=subprocess.DEVNULL) as command:
        while command.poll() is None:
            peak = max(peak, anonymous_mib(command.pid) + anonymous_mib(node.pid()))
            time.sleep(0.02)
    if command.returncode != 0:
        sys.exit(f"database.py: {words}: exit code {command.returncode}")
    return real_work.commands_cpu_s() - before, peak


def idle_s(node: Node, name: str) -> float:
    ours: list[float] = []
    server = real_work.postgres_cpu_s(lambda: ours.extend(measure(node, "source", "run", name, "--quick")[0] for _ in range(POLLS)))
    return (server + sum(ours)) / POLLS


@contextlib.contextmanager
def unpolled(node: Node, name: str) -> Iterator[None]:
    """Add a source while the daemon's poller is stopped, so that only the measured command reads it."""
    sql(f"CREATE OR REPLACE VIEW nothing AS SELECT * FROM {name} LIMIT 1")
    add(node, "nothing")
    children = pathlib.Path(f"/proc/{node.pid()}/task/{node.pid()}/children")
    while not (found := [int(p) for p in children.read_text().split() if "poll" in pathlib.Path(f"/proc/{p}/cmdline").read_text()]):
        time.sleep(0.2)
    os.kill(found[0], signal.SIGSTOP)
    try:
        node.huren("source", "remove", "nothing")
        add(node, name)
        yield
    finally:
        os.kill(found[0], signal.SIGCONT)


def main(folder: pathlib.Path, rounds: int, percent: int) -> None:
    reports = 1000 * percent // ROWS_PER_REPORT + 1
    with real_work.alliance(folder / "database", 1, HR_HTTP="no", HR_MLLP="no") as (node,):
        for turn in range(rounds):
            name, file = f"small{turn}", folder / "rows.csv"
            fill(name, 2 * turn * reports, reports)
            file.write_text(sql(f"SET TIME ZONE 'Asia/Shanghai'; COPY {name} TO STDOUT (FORMAT csv, HEADER)"))
            add(node, f"file{turn}", file)
            say("database", "file", node.cpu_s(lambda: node.huren("import", "--sender", f"file{turn}", file)) / reports)
            check(node, f"file{turn}", reports)
            fill(name, (2 * turn + 1) * reports, reports)
            with unpolled(node, name):
                say("database", "ours", node.cpu_s(lambda: node.huren("source", "run", name)) / reports)
                small = idle_s(node, name)
                check(node, name, reports)
        fill("large", 2 * rounds * reports, LARGE * reports)
        with unpolled(node, "large"):
            say("first_load", "both", measure(node, "source", "run", "large")[1], LARGE * reports * ROWS_PER_REPORT)
            say("idle", "ours", idle_s(node, "large"))
            say("idle", "small", small)
            check(node, "large", LARGE * reports)


main(pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
