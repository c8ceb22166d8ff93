#!/usr/bin/env python3
"""Measures what a physician waits for at a node with a history, for scripts/bench.sh.

usage: stalls.py FOLDER ROUNDS PERCENT ROW

  stalls   the longest turn of the loop or hold of the lock during the routine jobs, with a million results and arriving look-ups
  recalls  the CPU time of /healthz and of an empty poll, with ten times the acknowledged corrections
  load     the instructions of a first load for each report, in millions, from HL7 and from a table through a saved source
  release  the CPU time of an order, against that of the program $HR_RELEASED

As in the sizing guide, there is one order for four reports, and two thirds are recognized.  One used report in 200 is corrected.
The output is that of real_work.py; standard error names each job that sets a new record."""
import concurrent.futures
import contextlib
import csv
import datetime
import functools
import io
import itertools
import json
import pathlib
import re
import sqlite3
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator
from typing import Any

import openpyxl
import panels
import real_work
import urllib3
from real_work import Node, alliance, order_body, run, say, tree_cpu_s
from releases import side_by_side
from three_servers import HOLDERS, PATIENTS, catch_up, huren_order_s, publish_histories

SETTINGS = {"HR_MLLP": "no", "HUREN_LOOKUP_TIMEOUT_MS": "8000"}
MONTH = f"{panels.NOW:%Y-%m}"
PAGES = ("todo state network recalls doubts quarantine codes sources setup tokens access/emergencies healthz affairs/tables "
         f"affairs/month/{MONTH} affairs/form/{MONTH} affairs/notice/{MONTH} affairs/ledger/{MONTH}")
COMMANDS = "figures --update, status, todo, doctor, recall list, recall list --cursor start, figures, import --unmapped, map --exact, map 770-8 -"
FIELDS = "patient_id resident_card name - report_id service specimen examined_at reported_at loinc item_name value unit reference flags -".split()
HEADINGS = ("报告单号 身份证号 姓名 检验目的 标本类型 采样时间 报告时间 项目代码 项目名称 结果 单位 参考范围 异常标志 "
            "申请科室 病区 申请医生 检验者 审核者 患者类型 临床诊断 费别").split()


def visits(patients: Iterable[int]) -> Iterator[panels.Report]:
    return (panels.Report(f"R{p}-{i}", p, panel, 30) for p in patients for i, panel in enumerate(panels.PANELS))


def publish(node: Node, patients: Iterable[int]) -> None:
    node.huren("import", node.write_file(visits(patients)))


def correct(node: Node, patients: Iterable[int]) -> None:
    path = node.home.with_name("corrections.hl7")
    path.write_bytes(b"".join(panels.correction(f"R{p}-1", p, "5.91") for p in patients))
    node.huren("import", path)


def call(node: Node, name: str, body: str) -> str:
    with contextlib.closing(node.connect()) as connection:
        return node.post(connection, "/api/v1/" + name, body.encode()).decode()


def order(node: Node, patient: int, recognizes: bool) -> None:
    answer = call(node, "lookup", order_body(panels.card(patient), f"E{patient}"))
    first, *others = dict.fromkeys(re.findall(r'"decided":\["([^"]+)"', answer))
    if recognizes:
        call(node, "outcome", json.dumps({"decision": first, "also": others, "what": "recognized", "person": "D1"}))


def orders(node: Node, patients: Iterable[int]) -> None:
    with concurrent.futures.ThreadPoolExecutor(8) as pool:
        list(pool.map(lambda patient: order(node, patient, patient % 3 > 0), patients))


def fetch(node: Node, path: str, body: bytes | None = None, **headers: str) -> str:
    """The page, or the cookie that it sets."""
    with contextlib.closing(node.connect()) as connection:
        connection.request("GET" if body is None else "POST", path, body, {name.replace("_", "-"): value for name, value in headers.items()})
        answer = connection.getresponse()
        if answer.status >= 400:
            sys.exit(f"stalls.py: {path}: {answer.status}")
        return answer.headers.get("Set-Cookie", "").split(";")[0] or answer.read().decode()


# ---- the longest turn or hold ----


def upload(node: Node, cookie: str, count: int) -> None:
    book, file = openpyxl.Workbook(write_only=True), io.BytesIO()
    sheet = book.create_sheet()
    for row in [FIELDS, *(row for report in panels.many("U", 4 * 10**6, count) for row in report.rows(""))]:
        sheet.append([cell for cell, field in zip(row, FIELDS) if field != "-"])
    book.save(file)
    proof = re.findall(r"name=proof value=(\w+)", fetch(node, "/setup", Cookie=cookie))[0]
    body, kind = urllib3.encode_multipart_formdata({"proof": proof, "file": file.getvalue()})
    fetch(node, "/setup/results", body, Cookie=cookie, Content_Type=kind)


def read_backlog(node: Node, count: int) -> None:
    path, table = node.home.with_name("lis.db"), panels.TABLE.replace("timestamptz", "text") + ", changed text"
    with sqlite3.connect(path) as db:
        db.executescript(f"CREATE TABLE t ({table}); CREATE INDEX a ON t (changed); CREATE INDEX b ON t (report)")
        for i, report in enumerate(panels.many("D", 3 * 10**6, count)):
            changed = f"{panels.NOW - datetime.timedelta(minutes=i + 1):%F %T}"
            db.executemany(f"INSERT INTO t VALUES ({'?,' * 15}?)", [[*row, changed] for row in report.rows("h1")])
    columns = (f"--column={column.split()[0]}={field}" for column, field in zip(table.split(","), FIELDS))
    node.huren("source", "add", "lis", "--database", f"Driver=SQLite3;Database={path}", "--query", "t", "--changed", "changed", *columns, "--yes")
    node.huren("source", "run", "lis", ok=(0, 1))
    node.huren("source", "remove", "lis")


@contextlib.contextmanager
def publishing(node: Node, count: int) -> Iterator[None]:
    before = sum(node.log_sizes("pub").values())
    yield
    if (published := sum(node.log_sizes("pub").values()) - before) < count:
        sys.exit(f"stalls.py: only {published} of {count} reports were published")


def jobs(node: Node, issuer: Node, newcomer: Node, percent: int) -> Iterator[str]:
    """Name each job, and then do it."""
    ordered, out = range(PATIENTS, PATIENTS + 10**4 * percent // 92), node.home.with_name("out")
    yield "an import"
    publish(node, range(10**6, 10**6 + 2 * len(ordered)))
    yield "a peer's import"
    publish(issuer, ordered)
    catch_up(node, issuer)
    yield "orders"
    orders(node, ordered)
    yield "corrections"
    correct(issuer, ordered[::100])
    catch_up(node, issuer)
    cookie = fetch(node, "/login", b"token=" + node.huren("token", "new", "--role", "operator,affairs").strip().encode())
    yield "an upload"
    with publishing(node, 50 * percent):
        upload(node, cookie, 50 * percent)
    yield "a source's backlog"
    with publishing(node, 10 * percent):
        read_backlog(node, 10 * percent)
    for command in COMMANDS.split(", "):
        yield command
        node.huren(*command.split(), ok=(0, 1, 2) if command in ("todo", "doctor") else (0, 1))
    for page in PAGES.split():
        yield "/" + page
        fetch(node, "/" + page, Cookie=cookie)
    out.mkdir()
    patient = "--patient", "RI:" + panels.card(ordered[1])
    backup = "backup", out / "backup", "--unencrypted"
    for words in (backup, backup, ("audit", "who", *patient), ("erase", "--yes", "--reason", "wish", *patient),
                  ("bundle", "create", "--for", newcomer.home.name, "-o", out), ("bundle", "create", "--for", "regulator", "--since", "start", "-o", out)):
        yield words[0]
        node.huren(*words)
    yield "a peer's erasure"
    issuer.huren("erase", "--yes", "--reason", "wish", "--patient", "RI:" + panels.card(ordered[2]))
    yield "a member that catches up"
    run("scripts/alliance.sh", "start", newcomer.home, env={"HUREN": str(real_work.HUREN)})
    catch_up(newcomer, node)
    authority = Node(node.home.with_name("authority"))
    for kind, *options in ["members", "--new-epoch"], ["quality"]:
        yield "renewed " + kind
        version = node.status()["networks"][0]["charter"][kind]["version"]
        authority.huren("network", "renew", kind, *options, "--key", authority.home / "li.key")
        while node.status()["networks"][0]["charter"][kind]["version"] == version:
            time.sleep(0.5)
    yield "archive"
    node.huren("archive", "--all")
    time.sleep(5)


def stalls_row(folder: pathlib.Path, _: int, percent: int) -> None:
    with alliance(folder / "stalls", HOLDERS + 2, **SETTINGS) as (node, *issuers, newcomer), concurrent.futures.ThreadPoolExecutor() as pool:
        publish_histories(node, *issuers)
        say("stall", "order", huren_order_s([node, *issuers], 100))
        run("scripts/alliance.sh", "stop", newcomer.home)
        longest, job, over = {"turn": 0.0, "hold": 0.0}, "the first orders", threading.Event()

        def read_metrics() -> None:
            for kind, seconds in re.findall(r'huren_longest_(\w+)_seconds{clock="cpu"} (\S+)', fetch(node, "/metrics")):
                if float(seconds) > longest[kind]:
                    longest[kind] = float(seconds)
                    print(f"  a {kind} of {1000 * longest[kind]:.1f} ms during {job}", file=sys.stderr)

        def physician() -> None:
            looked = 0
            while not over.wait(0.5):
                order(node, (looked := looked + 1) % PATIENTS, False)
                read_metrics()
        looking = pool.submit(physician)
        try:
            for name in jobs(node, issuers[0], newcomer, percent):
                read_metrics()
                job = name
        finally:
            over.set()
        looking.result()
        say("stall", "ours", max(longest.values()))


# ---- acknowledged corrections, and a first load ----


def acknowledge(node: Node, issuer: Node, patients: range) -> None:
    publish(issuer, patients)
    catch_up(node, issuer)
    orders(node, patients)
    correct(issuer, patients)
    unread = {f"E{patient}" for patient in patients}
    while len(rows := json.loads(call(node, "recall", '{"cursor":"start"}'))) > 1 or unread:
        for use in (use for row in rows[:-1] for use in row["uses"] if use["state"] == "changed"):
            call(node, "outcome", json.dumps({"decision": use["decided"], "what": "read"}))
            unread.discard(use["encounter"])
        time.sleep(0.5)


def recalls_row(folder: pathlib.Path, rounds: int, percent: int) -> None:
    """Two networks answer in turn, because the machine's speed drifts by more than the goal allows."""
    calls = 2000
    with alliance(folder / "recalls-small", 2, **SETTINGS) as small, alliance(folder / "recalls", 2, **SETTINGS) as large:
        for (node, issuer), corrections in (small, percent), (large, 10 * percent):
            node.connect().close()
            acknowledge(node, issuer, range(corrections))
            node.huren("figures", "--update")
        askers = {"small": small[0], "ours": large[0]}
        for row in ["healthz", "poll"] * rounds:
            for node in askers.values():
                node.settle()
            before = {who: tree_cpu_s(node.pid()) for who, node in askers.items()}
            for node in [*askers.values()] * calls:
                fetch(node, "/healthz") if row == "healthz" else call(node, "recall", '{"cursor":"start"}')
            for who, node in askers.items():
                say(row, who, (tree_cpu_s(node.pid()) - before[who]) / calls)


def clerical_cells(patient: int) -> list[str]:
    department = ("心血管内科", "呼吸内科", "普通外科", "内分泌科", "急诊科")[patient % 5]
    return [department, f"{department}{patient % 3 + 1}病区", "赵钱孙李周吴"[patient % 6] + "医生", "郑检验", "冯审核", ("门诊", "住院")[patient % 2],
            ("高血压病", "2型糖尿病", "社区获得性肺炎")[patient % 3], ("自费", "居民医保")[patient % 2]]


def write_table(node: Node, reports: Iterable[panels.Report]) -> pathlib.Path:
    """Write the reports as a laboratory's view has them: with the hospital's own codes, and eight clerical columns."""
    path = node.home.with_name("reports.csv")
    with path.open("w", encoding="utf-8", newline="") as file:
        table = csv.writer(file)
        table.writerow(HEADINGS)
        for r in reports:
            head = [r.number, r.card, r.name, r.panel.name, r.panel.specimen, f"{r.collected:%F %R}", f"{r.issued:%F %R}"]
            table.writerows([*head, "T" + code.replace("-", ""), name, value, unit, f"{low}-{high}", flag, *clerical_cells(r.patient)]
                            for code, name, value, unit, low, high, flag in r.results)
    return path


def load_row(folder: pathlib.Path, _rounds: int, percent: int) -> None:
    """The command does the daemon's work too.  The difference of a long and a short file leaves out its start."""
    def instructions(patients: int, write: Callable[[Iterable[panels.Report]], pathlib.Path], *options: str) -> int:
        reports = list(visits(itertools.islice(new_patients, patients)))
        with tempfile.TemporaryDirectory(dir=folder) as profiles, publishing(node, len(reports)):
            run("valgrind", "-q", "--tool=cachegrind", "--cache-sim=no", "--trace-children=yes", f"--cachegrind-out-file={profiles}/%p",
                real_work.HUREN, "--home", node.home, "import", *options, write(reports))
            return sum(int(path.read_text(encoding="utf-8").rsplit("summary:", 1)[1]) for path in pathlib.Path(profiles).iterdir())

    def measure(row: str, *how: Any) -> None:
        short, long = percent // 2, 11 * percent // 2
        before = instructions(short, *how)
        say(row, "ours", (instructions(long, *how) - before) / (len(panels.PANELS) * (long - short)) / 1e6)

    new_patients = itertools.count(6)
    with alliance(folder / "load", 1, **SETTINGS) as (node,):
        run("scripts/alliance.sh", "stop", node.home)
        publish(node, range(1))
        measure("load", node.write_file)
        node.huren("source", "add", "lis", write_table(node, visits(range(6))), "--yes")
        measure("load_source", functools.partial(write_table, node), "--sender", "lis")


def release_row(folder: pathlib.Path, rounds: int, percent: int) -> None:
    def measure(who: str, meet: Callable[[], object]) -> None:
        with alliance(folder / f"release-{who}", HOLDERS + 1, **SETTINGS) as nodes:
            publish_histories(*nodes)
            for _ in range(rounds):
                say("release", who, huren_order_s(nodes, 20 + percent // 2, meet))
    side_by_side(measure)


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    {"stalls": stalls_row, "recalls": recalls_row, "load": load_row, "release": release_row}[sys.argv[4]](pathlib.Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
