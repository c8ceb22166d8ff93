# Tier: change
# Goal: one bad file stops no watched folder, and no good file is lost.
# Method: a Word document, half a workbook, and a file that ends each process which reads it.
import os
import pathlib
import subprocess
import time
import zipfile

import pytest

from harness import WORK
from hospital import Hospital
from nodes import until


@pytest.fixture(scope="module")
def net():
    subprocess.run(["cc", "-shared", "-fPIC", "-o", WORK + "/deadly.so", "tests/inject/deadly_file.c"], check=True)
    os.environ["LD_PRELOAD"] = f"{WORK}/deadly.so {os.environ.get('LD_PRELOAD', '')}"
    return Hospital(WORK)


def table(net, patient):
    return net.table([patient.row("钾", "4.1", 单位="mmol/L")])


def notices(net):
    return str(net.run("h1", "source", "list")[0]["notices"])


def poll_now(net):
    os.utime(net.home("h1") + "/sources.json")


def test_a_bad_file_stops_no_other(net):
    inbox = pathlib.Path(net.work, "inbox")
    inbox.mkdir()

    net.stop("h1")
    net.run("h1", "source", "add", "lis", table(net, net.patient()), "--folder", str(inbox), "--yes")
    with zipfile.ZipFile(inbox / "notes.docx", "w") as parts:
        parts.writestr("word/document.xml", "<document/>")
    (inbox / "large.docx").write_bytes(b"PK\3\4" + bytes(17 << 20))
    (inbox / "~$open.xlsx").write_bytes(b"\5admin")
    (inbox / "photo.jpg").write_bytes(b"\xff\xd8\xff\xe0JFIF")
    for file in inbox.iterdir():
        os.utime(file, (time.time() - 600,) * 2)
    (inbox / "half.xlsx").write_bytes(b"PK\3\4")
    net.run("h1", "source", "run", "lis", codes=(2,))
    assert sorted(os.listdir(inbox)) == ["done", "half.xlsx", "large.docx", "~$open.xlsx"]
    assert sorted(os.path.basename(r["file"]) for r in net.run("h1", "quarantine", "list")) == ["notes.docx", "photo.jpg"]
    assert notices(net) == "[]" and "2 files that could not be imported" in str(net.todo("h1"))
    for name in "half.xlsx", "large.docx":
        (inbox / name).unlink()

    first, second = net.patient(), net.patient()
    os.rename(table(net, first), inbox / "1.csv")
    os.rename(table(net, second), inbox / "2.csv")
    (inbox / "1.csv").chmod(0o1644)
    net.start("h1")
    until("the death is reported", lambda: "died" in notices(net))
    until("the later file is published", lambda: poll_now(net) or "1 file that could not be imported" in str(net.todo("h1")))
    assert net.values(second) == ["4.1"] and not net.values(first)
    (inbox / "1.csv").chmod(0o644)
    until("the task ends", lambda: poll_now(net) or "that could not be imported" not in str(net.todo("h1")))
    assert net.values(first) == ["4.1"] and notices(net) == "[]"
    assert "1.csv" not in pathlib.Path(net.home("h1"), "serve.log").read_text(), "the name of a file may name a patient"


def test_an_interrupted_file_keeps_its_place(net):
    """The files state no report time, so only their order tells which value is the last."""
    inbox, patient = pathlib.Path(net.work, "inbox"), net.patient()
    net.stop("h1")
    for name, value in ("3.csv", "4.1"), ("4.csv", "4.2"), ("5.csv", "4.3"):
        os.rename(net.table([patient.row("钾", value, 单位="mmol/L")]), inbox / name)
    (inbox / "4.csv").chmod(0o1644)
    net.run("h1", "source", "run", "lis", codes=(2,))
    (inbox / "4.csv").chmod(0o644)
    net.run("h1", "source", "run", "lis")
    net.start("h1")
    assert net.values(patient) == ["4.3"] and not list(inbox.glob("*.csv"))


def test_systemd_does_not_stop_the_node_with_its_child():
    assert "OOMPolicy=continue" in pathlib.Path("scripts/package/huren.service").read_text().splitlines()
