# Tier: full
# Goal: outcomes, recalls and figures survive an upgrade from 0.7.0, and their rows expire when they should.
# Method: it compares the answers of both releases, and counts the rows with LMDB's own library.
"""The rows of outcomes, across releases and years."""
import contextlib
import ctypes
import os
import subprocess

import pytest

from harness import WORK, released
from network import Network
from nodes import Nodes, until

FROZEN = os.path.abspath("tests/compat/22b6d780")
PANEL = {"钾": "4.1", "钠": "140", "氯": "101", "钙": "2.3"}
ITEMS = "LAB.K", "LAB.NA", "LAB.CL", "LAB.CA"
REASON = "--code", "NEG.EMERGENCY", "--note", "急腹症", "--anyway"
RECALL, REPEATED, DAY_S = 24, 36, 86400


@pytest.fixture(scope="module")
def old():
    return released("22b6d780")


class Value(ctypes.Structure):
    _fields_ = [("size", ctypes.c_size_t), ("data", ctypes.c_void_p)]


def count_rows(home, space, kind=b""):
    read_only, step = 0x20000, 8
    lmdb, table, key, keys = ctypes.CDLL("liblmdb.so.0"), ctypes.c_uint(), Value(), []
    store, txn, cursor = (ctypes.c_void_p() for _ in range(3))
    assert lmdb.mdb_env_create(ctypes.byref(store)) == lmdb.mdb_env_set_maxdbs(store, 1) == 0
    assert lmdb.mdb_env_open(store, f"{home}/store".encode(), read_only, 0o600) == lmdb.mdb_txn_begin(store, None, read_only, ctypes.byref(txn)) == 0
    assert lmdb.mdb_dbi_open(txn, b"kv", 0, ctypes.byref(table)) == lmdb.mdb_cursor_open(txn, table, ctypes.byref(cursor)) == 0
    while lmdb.mdb_cursor_get(cursor, ctypes.byref(key), ctypes.byref(Value()), step) == 0:
        keys.append(ctypes.string_at(key.data, key.size))
    lmdb.mdb_cursor_close(cursor)
    lmdb.mdb_txn_abort(txn)
    lmdb.mdb_env_close(store)
    return sum(key[0] == space and key.split(b"\0", 1)[1].startswith(kind) for key in keys)


@contextlib.contextmanager
def previous_release(old):
    present, os.environ["HUREN"] = os.environ["HUREN"], old
    yield
    os.environ["HUREN"] = present


def is_within(old, new):
    """A newer release may add members."""
    if isinstance(old, dict):
        return all(name in new and is_within(value, new[name]) for name, value in old.items())
    if isinstance(old, list):
        return len(old) == len(new) and all(map(is_within, old, new))
    return old == new


def answers(nodes, name, month):
    recalls = nodes.run(name, "recall", "list", codes=(0, 1))
    nodes.run(name, "figures", "--rebuild", codes=(0, 1))
    return recalls, nodes.run(name, "figures", "--month", month, "--by", "item", codes=(0, 1))


def outcomes(recalls):
    return {use["decided"]: use["outcome"] for row in recalls for use in row.get("uses", []) if use.get("decided")}


def test_frozen(old):
    for archive, folder, month, names in ("homes", "/a", "2026-12", ["h2"]), ("months", "", "2026-11", ["b", "authority"]):
        nodes = Nodes(f"{WORK}/{archive}")
        nodes.folder = nodes.work + folder
        os.mkdir(nodes.work)
        subprocess.run(["tar", "--no-same-owner", "-m", "-C", nodes.work, "-xJf", f"{FROZEN}/{archive}.tar.xz"], check=True)
        for name in names:
            with previous_release(old):
                before = answers(nodes, name, month)
            assert before[1] and (name == "authority" or "recognized" in outcomes(before[0]).values()), before
            upgraded = answers(nodes, name, month)
            assert is_within(list(before), list(upgraded)), (before, upgraded)
            nodes.run(name, "audit", "verify")


def publish(net, patient, **values):
    net.publish("h1", [patient.row(test, value, 单位="mmol/L", 状态="更正" if values else "正式") for test, value in (PANEL | values).items()])


def decide(net, patient):
    results = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--person", "D1", *(f"--item={test}" for test in PANEL))[0]["results"]
    return [next(r for r in results if r["item"] == code)["decisions"][0]["decided"] for code in ITEMS]


def record(net, decisions, *words):
    return net.run("h2", "outcome", decisions[0], *words, "--person", "D1", *(f"--also={other}" for other in decisions[1:]))[0]["logged"]


def sign(net, decision):
    """The signature takes over the repeat's reason, so stating both logs nothing new."""
    signature = "repeated", "--title", "chief", "--signer", "C1"
    assert record(net, [decision], *signature) == record(net, [decision], *signature, *REASON)


def listed(net):
    return outcomes(net.run("h2", "recall", "list", codes=(0, 1)))


def move_clock(net, days):
    names = "h1", "authority", "regulator", "h2"
    net.stop(*reversed(names))
    net.set_clock(days * DAY_S)
    net.start(*names)


def test_live(old):
    present, os.environ["HUREN"] = os.environ["HUREN"], old
    net = Network(WORK, HR_HTTP="no")
    home, read, unread, later = net.home("h2"), net.patient(), net.patient(), net.patient()
    for test, item in zip(PANEL, ITEMS):
        net.run("h1", "map", test, item)
    for patient in read, unread, later:
        publish(net, patient)
    first, second = decide(net, read), decide(net, unread)
    assert record(net, first, "recognized") == record(net, first, "recognized")
    record(net, first[1:2], "undone")
    record(net, second[:2], "recognized")
    record(net, second[2:], "repeated", *REASON)
    sign(net, second[2])
    assert (count_rows(home, RECALL, b"Y"), count_rows(home, RECALL, b"O"), count_rows(home, REPEATED)) == (0, 8, 7)
    os.environ["HUREN"] = present
    move_clock(net, 0)
    for patient in read, unread:
        publish(net, patient, 钾="4.9")
    expected = dict(zip(first + second, ["recognized", None, "recognized", "recognized", "recognized", "recognized", "repeated", "repeated"]))
    until(lambda: f"h2 lists {expected}, and not {listed(net)}", lambda: listed(net) == expected, 60)
    until("h2 has both new values", lambda: str(net.run("h2", "recall", "list", codes=(0, 1))).count("'state': 'changed'") == 2, 60)
    sign(net, second[3])
    record(net, first[:1], "read")
    record(net, first[2:3], "repeated", "--anyway")  # It now has a row of each format.

    move_clock(net, 2)
    record(net, decide(net, later), "recognized")
    assert count_rows(home, REPEATED) == 11
    move_clock(net, 91)
    until("only the rows of 89 days stay", lambda: count_rows(home, REPEATED) == 4, 60)

    with open(home + "/config.yaml", "a", encoding="utf-8") as config:
        config.write("keep_years: 2\n")
    net.stop("h2")
    net.set_clock(1100 * DAY_S)
    net.start("h2")
    until("h2 doubts its clock", lambda: any("uses their time" in alarm["text"] for alarm in net.network("h2")["alarms"]), 60)
    until("h2 owes nothing", lambda: not net.run("h2", "status", codes=(0, 1))[0]["owes"], 60)
    assert count_rows(home, REPEATED) == 4
    move_clock(net, 1100)
    until("only the outcome with an unread correction stays", lambda: (count_rows(home, RECALL, b"Y"), count_rows(home, RECALL, b"O")) == (0, 1), 60)
    assert {decision: outcome for decision, outcome in listed(net).items() if outcome} == {second[0]: "recognized"}
