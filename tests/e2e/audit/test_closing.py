# Tier: change
# Goal: a regulator closes months, works on groups of findings, notices a rewritten cache and a hospital that does not answer,
# and gets the same figures from a ClickHouse cluster.
# Method: three hospitals get an invented history, and one is switched off while another asks it.  shards.py types the
# commands of clickhouse.md.
import collections
import json
import os
import pathlib
import re
import struct
import sys
import zlib

import pytest

import offices
from form_filling import Page
from harness import ALLIANCE, HUREN, import_messages
from http_node import Node
from network import RI, Network
from nodes import run_at, run_command, until
from offices import Office, huren
from session import Session

offices.HUREN, offices.ALLIANCE = HUREN, ALLIANCE
HOME = pathlib.Path(ALLIANCE, "regulator")


@pytest.fixture(scope="module", autouse=True)
def net(work):
    """h1 has asked h2 twenty times, and got four answers."""
    def look_up(times):
        return [started.text("h1", "lookup", "--patient", RI(0), "--item", "LAB.K") for _ in range(times)]

    started = Network(work, 3, HR_BEFORE_START="tests/e2e/lib/year.sh", HR_MONTHS="3", HR_VISITS="80", HR_REORDERED="20")
    import_messages(started, "h2", 0, 1)
    decision = re.search(r"decision ([0-9a-f]+/\d+)", look_up(4)[-1])[1]
    started.run("h1", "outcome", decision, "repeated", "--anyway")
    started.run("h1", "outcome", decision, "recognized")
    started.stop("h2")
    look_up(16)
    started.start("h2")
    started.settle()
    Node(HOME)  # This waits until the web server listens.
    rows(0, "figures", "--update")
    return started


@pytest.fixture(scope="module")
def commission():
    return Office("regulator", "commission")


def rows(code, *words):
    return [json.loads(line) for line in run_at(HOME, "--json", *words, codes=(code,)).stdout.splitlines()]


def ledger(kind):
    return [row for row in rows(0, "audit", "ledger") if row["finding"] == kind]


def test_a_closed_month_is_not_read_again():
    rows(1, "audit", "nightly")
    assert not ledger("verdict"), "the invented history does not replay"
    paths = sorted(HOME.glob("audit/months/*.json"))
    records = [json.loads(path.read_text()) for path in paths]
    assert [(r["month"], r["closed"]) for r in records] == [("2026-09", True), ("2026-10", True), ("2026-11", True), ("2026-12", False)]
    origin, size, root = huren("h1", "log", "checkpoint", "exch").splitlines()[:3]
    assert records[0]["logs"][origin]["checkpoint"].startswith(f"{origin}\n{size}\n{root}\n")
    files = paths[:3] + list(HOME.glob("figures/months/*/2026-10/*"))
    written = [path.stat().st_mtime_ns for path in files]
    assert rows(0, "audit", "nightly", "--monthly")[0]["entries"] == 0
    assert written == [path.stat().st_mtime_ns for path in files]


def test_a_rewritten_cache_is_found_and_mended():
    """One hospital gets the file of another, under its own stamp and with a fitting checksum."""
    for number, (month, ending, by) in enumerate([("2026-09", "sums", "item"), ("2026-12", "cases", "department")], 1):
        ours, theirs = (next(HOME.glob(f"figures/months/*/{month}/{h}.{ending}")) for h in ("h2", "h1"))
        question = "figures", "--month", month, "--by", "hospital", "--by", by
        right, data, stamp = rows(0, *question), theirs.read_bytes(), ours.read_bytes()[8:16]
        version, checksum, their_stamp, items, rest = struct.unpack_from("=II8sQQ", data)
        checksum ^= zlib.crc32(stamp + bytes(items + rest)) ^ zlib.crc32(their_stamp + bytes(items + rest))
        ours.write_bytes(struct.pack("=II8s", version, checksum, stamp) + data[16:])
        assert rows(0, *question) != right
        rows(1, "audit", "nightly", "--monthly")
        assert len(ledger("cache")) == number and any(f["month"] == month and f["hospital"].endswith("/h2") for f in ledger("cache"))
        assert rows(0, *question) == right
    rows(0, "audit", "nightly")


def test_a_hospital_that_does_not_answer_is_named(commission):
    row, = commission.get("members/2026-12").rows("Unanswered look-ups")
    assert list(row.values())[1:] == ["20", "16", "80.0%"], row
    assert "Unanswered look-ups: 16 Hospital 2 has the highest share, 80.0%." in commission.get("month/2026-12").text
    assert "No look-up went unanswered" in commission.get("members/2026-11").text
    finding, = [f for f in rows(1, "audit", "find") if f.get("finding") == "silent"]
    assert (finding["hospital"][-3:], finding["count"], finding["base"]) == ("/h2", 16, 20), finding
    rows(0, "audit", "reconcile", "--skew", "0")


def open_groups(commission):
    numbers = {re.search(r"Ledger of problems:? ?Newly found (\d+)", commission.get(page).text)[1] for page in ("month/2026-11", "audit", "ledger")}
    assert len(numbers) == 1, numbers
    return int(numbers.pop())


def test_the_ledger_groups_findings(commission):
    names = collections.Counter({f"{month}-{row['hospital']}-reason": row["violations"] for month in ("2026-09", "2026-10", "2026-11", "2026-12")
                                 for row in rows(0, "figures", "--month", month, "--by", "hospital")[:-1] if row["violations"]})
    assert {name: len(rows(0, "audit", "ledger", name)) for name in names} == names
    uncounted = [f for f in ledger("reason") if not f["repeat"]["counted"]]
    assert len(uncounted) == len(ledger("reason")) - names.total()
    assert "do not count as improper" in commission.get(f"ledger/x.{uncounted[0]['id']}").text
    (name, count), = names.most_common(1)
    before = open_groups(commission)
    listed = huren("regulator", "audit", "ledger")
    assert len(listed.splitlines()) == before and re.search(rf"{count} case{'s' * (count != 1)} \(huren --home \S+ audit ledger {name}\)", listed)
    entries = [entry for row in commission.get(f"ledger/x.{name}").rows("Cases") for entry in re.findall(r"\d+", row["Evidence"])]
    assert sorted(map(int, entries)) == sorted(f["entry"] for f in rows(0, "audit", "ledger", name)) and len(entries) == count
    stale = Page(Session.of_new_token(Node(str(HOME)), "commission"), f"/commission/ledger/x.{name}").form("/commission/ledger", "measure")
    huren("regulator", "audit", "ledger", name, "mended", "--note", "已培训")
    changes = re.findall(r'was "(.*?)", and is now "(.*?)"', stale.fill(measure="待查").send().text)
    assert changes == [("", "已培训"), ("Newly found", "Rectified")], "a stale form names only what has changed"
    assert len(rows(0, "audit", "ledger", "--state", "mended")) == count and open_groups(commission) == before - 1
    hospital = name.split("-")[2]
    everything = commission.get("ledger").rows("Ledger of problems")
    assert name not in commission.get("ledger").text and name in commission.get(f"ledger/x.{name}").text
    for path, column, word in ("mended", "Progress", "Rectified"), ("new", "Progress", "Newly found"), (f"h.{hospital}", "Responsible", f"Hospital {hospital[1]}"):
        assert commission.get(f"ledger/{path}").rows("Ledger of problems") == [row for row in everything if row[column] == word], path
    assert "No problem matches" in commission.get(f"ledger/h.{hospital}/referred").text

    # A finding that was settled when it had fewer cases opens again, and keeps its note.
    pattern = ledger("other")[0]
    proofs = [dict(id=digit * 16, finding="verdict", grade="proof", log="n/h1/exch/00000001", state="new", seen=1796054400) for digit in "ab"]
    with open(HOME / "findings", "a") as file:
        for row in dict(pattern, count=1, state="mended", note="kept"), *proofs:
            print(json.dumps(row), file=file)
    (HOME / "audit/positions").unlink()
    assert rows(1, "audit", "nightly")[0]["new"] == 1
    assert [ledger("other")[0][key] for key in ("count", "state", "note")] == [pattern["count"], "new", "kept"]

    # Each proof stands alone, but a workbook of release 0.5 has both in one row.
    assert open_groups(commission) == before + 1
    commission.upload("ledger/2026-12/upload", b"Problem ID,Progress,Revision\n2026-12-h1-verdict,Referred,1\n")
    assert [f["state"] for f in ledger("verdict")] == ["referred"] * 2 and open_groups(commission) == before - 1


def test_the_daemon_makes_the_lists_of_oversight():
    auditor = Office("regulator", "auditor")
    until("the daemon makes the lists", lambda: "is being made" not in auditor.get("/oversight").text, 90)
    logs = rows(0, "recall", "overdue")[-1]["logs"]
    assert auditor.get("/oversight").text.count(f"Exchange logs checked: {logs}.") == 2


def test_a_clickhouse_cluster_gives_the_same_figures(net):
    net.script("down", ALLIANCE)
    done = run_command(["bash", "tests/export/cluster.sh", "env", "HUREN_PRELOAD=" + os.environ.get("LD_PRELOAD", ""),
                        sys.executable, "tests/e2e/audit/shards.py", HUREN, HOME, net.work], (0, 77))
    if done.returncode == 77:
        pytest.skip("no ClickHouse")
    print(done.stdout)  # With HR_DECISIONS and -s, these are the measurements.
