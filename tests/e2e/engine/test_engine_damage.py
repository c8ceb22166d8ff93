# Tier: change
# Goal: a damaged row fails the call that met it and raises the store's warning, but fails no other call, and a look-up
# keeps its results with a caveat.
# Method: one byte of a stored row is flipped under a running node.
import os
import pathlib
import re

import pytest

from harness import WORK
from network import Network

QUARANTINE, EMERGENCY = b"\x04", b"\x47"  # The key of a row is its space (store/spaces.h), its network, a zero and its name.


@pytest.fixture(scope="module")
def net():
    os.environ["HR_BEFORE_STOP"] = ""  # A damaged node need not settle.
    return Network(WORK, HR_HTTP="no")


def damage(net, home, before):
    """Flip the byte that follows these in every copy of its page, also in one that a commit makes meanwhile."""
    path = pathlib.Path(net.home(home), "store/data.mdb")
    whole = re.findall(re.escape(before) + b".{8}", path.read_bytes(), re.S)
    assert whole, "no such row is stored"
    with path.open("r+b", buffering=0) as file:
        while found := re.search(b"|".join(map(re.escape, whole)), path.read_bytes()):
            file.seek(found.start() + len(before))
            file.write(bytes([found[0][len(before)] ^ 1]))


def fails(net, home, *words):
    assert net.run(home, *words, codes=(2,)) == [] and "stored data is corrupt" in net.last.stderr, net.last


def warns(net, home):
    return any(warning["kind"] == "store" for warning in net.todo(home))


def look_up(net, patient, *options):
    """The number of potassium values, and the kinds of the look-up's caveats."""
    said = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--item", "LAB.K", "--person", "D1", *options)[0]
    return sum(one["value"] == "4.1" for one in said["results"]), [caveat["kind"] for caveat in said["caveats"]]


def test_a_damaged_row_never_passes_for_a_missing_one(net):
    network = net.network("h2")["network"]
    patient = net.patient()
    net.run("h1", "map", "钾", "LAB.K")
    net.publish("h1", [patient.row("钾", "4.1", 单位="mmol/L")])
    for _ in range(3):
        look_up(net, patient, "--basis", "emergency", "--emergency-reason", "昏迷")
    net.run("h1", "import", net.file("broken.hl7", "MSH|^~\\&|LIS||||20261227100000||ORU^R01|1|P|2.4\rOBX|1|NM|K||4.2\r"), codes=(1, 2))
    accesses = net.run("h2", "emergency", "list", codes=(0, 1))
    record = net.run("h1", "quarantine", "list", codes=(0, 1))[0]["id"]
    assert len(accesses) == 3 and not warns(net, "h2") and not warns(net, "h1")

    # The loop that counts these rows ends at the first one that it cannot read.
    at_ms, entry = map(int, accesses[0]["id"].split("-"))
    damage(net, "h2", EMERGENCY + network.encode() + b"\0o" + at_ms.to_bytes(8, "big") + entry.to_bytes(8, "big"))
    fails(net, "h2", "emergency", "list")
    fails(net, "h2", "emergency", "review", "--id", accesses[0]["id"], "--person", "M1")
    assert warns(net, "h2")
    assert net.run("h2", "emergency", "review", "--id", accesses[1]["id"], "--person", "M1")[0]["reviewed_by"] == "M1"
    assert look_up(net, patient) == (1, []), net.last

    # A look-up counts the witnesses of a result by the signed head of its log.
    damage(net, "h2", net.network("h1")["pub"].encode() + b"\n1\n")
    values, caveats = look_up(net, patient)
    assert values == 1 and "contradictions" in caveats, net.last

    damage(net, "h1", QUARANTINE + b"\0" + bytes.fromhex(record))
    fails(net, "h1", "quarantine", "list")
    fails(net, "h1", "quarantine", "drop", record)
    assert warns(net, "h1")
