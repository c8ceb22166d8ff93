# Tier: full
# Goal: reading again the cultures and specimens that 0.10.0 published recalls nothing, and their changes still find them.
# Method: 0.10.0 imports seeded lives of cultures, and this release repeats each import.
"""An earlier release publishes cultures and coded specimens, and this one reads them again."""
import json
import os
import subprocess

import pytest

import lib
from culture_walk import DATABASES, FILES, Life, deliver
from harness import HUREN, WORK, needs_odbc, released
from lib import at, nodes, report, result
from network import Network

pytestmark = needs_odbc("SQLite3")


@pytest.fixture(scope="module")
def old():
    return released("6f5d9500")


@pytest.fixture(scope="module")
def net(old):
    os.environ["HUREN"] = old
    net = Network(WORK, 2, HR_HTTP="no")
    net.map_exact_names("h1")
    return net


def order(old, life):
    """The physician's hospital keeps the old release."""
    command = [old, "--home", lib.ALLIANCE + "/h2", "--json", "lookup", "--patient", "RI:" + life.patient.card]
    return json.loads(subprocess.run([*command, "--item", "血培养"], capture_output=True).stdout)


def values(r):
    answer = json.loads(lib.run("h1", "--json", "lookup", "--compact", "--patient", "RI:" + r["card"], "--all"))
    return [x.get("value") for x in answer["results"] if x["status"] != "withdrawn"]


def potassium(value):
    return [result("K", "钾", value, "mmol/L")]


def test_cultures_are_read_again(net, old):
    lives = [Life(n, route, False) for n in range(3) for route in FILES + DATABASES]
    for step in range(3):
        deliver(lives, step)
    resent, corrected, cancelled, gone, coded = (report("电解质", "01^血清", potassium("4.1")) for _ in range(5))
    CANCELLATION = dict(results=[], status="W", reported=at(1, 15))
    lib.send("hl7", [resent, corrected, cancelled, gone, gone | CANCELLATION])

    nodes.settle()
    for life in lives:
        assert order(old, life)["results"], str(life)

    os.environ["HUREN"] = HUREN
    nodes.script("stop", nodes.home("h1"))
    nodes.script("start", nodes.home("h1"))
    for command in list(lib.imports):
        lib.run("h1", *command, *["--all"] * (command[0] == "source"))
    nodes.settle()
    recalled = [str(life) for life in lives if order(old, life).get("corrections")]
    assert not recalled, "\n".join(recalled)
    assert values(resent) == ["4.1"], values(resent)
    assert values(gone) == [], values(gone)

    lib.send("hl7", [corrected | dict(results=potassium("5.2"), reported=at(1, 15)), cancelled | CANCELLATION, coded])
    lib.send("hl7", [coded | CANCELLATION | dict(specimen="01")])
    assert values(corrected) == ["5.2"], values(corrected)
    assert values(cancelled) == [], values(cancelled)
    assert values(coded) == [], "a cancellation with only the code misses its report"

    deliver(lives, 3)
    nodes.settle()
    untold = [str(life) for life in lives if life.has_changed and not order(old, life).get("corrections")]
    assert not untold, "\n".join(untold)
