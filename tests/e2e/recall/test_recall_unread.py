# Tier: change
# Goal: status, the poll and the list know which recalls somebody must still hear of, through acknowledgements, late outcomes,
# second corrections and restarts, and the list begins with them.
# Method: it compares them after each step with a walk over all uses in the whole list.
import json
import os
import pathlib
import re
import subprocess

import pytest

import panels
from harness import ALLIANCE
from http_node import Node, wait_for
from session import Session

A = pathlib.Path(ALLIANCE)
PATIENTS = range(12)  # The list takes several turns.


@pytest.fixture(scope="module")
def asker(net):
    return Node(net.home("h1"))


@pytest.fixture(scope="module")
def issuer(net):
    return Node(net.home("h2"))


@pytest.fixture(scope="module")
def his(asker):
    return asker.token("integration")["token"]


def api(asker, his, name, **body):
    reply = asker.send("POST", "/api/v1/" + name, body, his, Accept="application/json")
    assert reply.status == 200, reply
    return reply.text


def publish(issuer, messages):
    (A / "reports.hl7").write_bytes(b"".join(messages))
    issuer.run("import", str(A / "reports.hl7"), codes=(0,))


def look_up(asker, his, patient):
    return re.findall(r'"decided":\["([^"]+)"', api(asker, his, "lookup", patient="RI:" + panels.card(patient), items=["LAB.K"], by_report=True, person="D1", encounter_id=f"VISIT{patient}"))


def uses(rows):
    return [(row["leaf"], use) for row in rows for use in row.get("uses", [])]


def correct(asker, issuer, his, patients, value, hours):
    publish(issuer, (panels.correction(f"R{p}", p, value, hours) for p in patients))
    wait_for("the new values are here", lambda: set(patients) == {
        int(use["encounter"][5:]) for _, use in uses(json.loads(api(asker, his, "recall", action="list"))) if value in use.get("new_value", "")})


def expect(asker, step, patients):
    whole = asker.run("recall", "list")
    unread = [(leaf, use) for leaf, use in uses(whole) if use["state"] == "changed" and not use["read_at"] and use["outcome"] != "repeated"]
    firsts = {use["decided"]: leaf for leaf, use in reversed(unread)}  # The text names each use once, and each patient has one report.
    leaves = set(firsts.values())
    status = asker.run("status")[0]["networks"][0]["recalls"]
    assert {int(use["encounter"][5:]) for _, use in unread} == set(patients), (f"{step}: the walk finds them", unread)
    polled = [use for _, use in uses(asker.run("recall", "list", "--cursor", "start"))]
    assert polled == list({use["decided"]: use for _, use in unread}.values()), (f"{step}: the poll has each once", polled)
    assert (status["used"]["unread"], status["heard"], status["used"]["results"]) == (len(patients), len(whole), len(whole)), (f"{step}: status counts them", status)
    assert whole == sorted(whole, key=lambda row: row["leaf"]), f"{step}: programs get the order of the log"
    text = subprocess.run([os.environ["HUREN"], "--home", asker.home, "recall", "list"], capture_output=True, text=True, check=True).stdout
    assert set(map(int, re.findall(r": leaf (\d+) of", text)[:len(leaves)])) == leaves, (f"{step}: the text begins with them", text)
    assert text.count("marked as read") == len({use["decided"] for _, use in uses(whole) if use["read_at"]}), (f"{step}: the text marks what was read", text)


def test_the_unread_recalls(asker, issuer, his):
    publish(issuer, (panels.Report(f"R{p}", p, panels.PANELS[1], 30).hl7() for p in PATIENTS))
    decisions = [wait_for("a result", lambda: look_up(asker, his, p))[0] for p in PATIENTS]
    for p in PATIENTS[:-1]:
        api(asker, his, "outcome", decision=decisions[p], what="recognized", person="D1")
    correct(asker, issuer, his, PATIENTS, "5.61", 10)
    expect(asker, "corrected", PATIENTS)
    api(asker, his, "outcome", decision=decisions[5], what="read", person="D1")
    visits = re.findall(r"VISIT\d+", Session.of_new_token(asker, "operator").get("/recalls").text)
    assert len(visits) > 10 and visits[-1] == "VISIT5", ("the page ends with what was read", visits)
    for p in PATIENTS[:-2]:
        api(asker, his, "outcome", decision=decisions[p], what="read", person="D1")
    expect(asker, "acknowledged", [10, 11])
    api(asker, his, "outcome", decision=decisions[11], what="repeated", codes=["NEG.OTHER"], note="ordered again", person="D1")
    expect(asker, "repeated", [10])
    api(asker, his, "outcome", decision=decisions[11], what="undone", person="D1")
    expect(asker, "a late outcome", [10, 11])
    correct(asker, issuer, his, [3], "5.72", 20)
    wait_for("the second notice", lambda: len(asker.run("recall", "list")) > len(PATIENTS))
    expect(asker, "corrected again", [3, 10, 11])
    api(asker, his, "outcome", decision=decisions[3], what="read", person="D1")
    expect(asker, "acknowledged again", [10, 11])
    [between] = look_up(asker, his, 4)
    correct(asker, issuer, his, [4], "7.21", 20)
    wait_for("both uses have the new value", lambda: sum("7.21" in use.get("new_value", "") for _, use in uses(asker.run("recall", "list"))) == 3)
    api(asker, his, "outcome", decision=decisions[4], what="read", person="D1")
    expect(asker, "a value between two corrections is unread", [4, 10, 11])
    api(asker, his, "outcome", decision=between, what="read", person="D1")
    for action in "stop", "start":
        subprocess.run(["scripts/alliance.sh", action, asker.home], check=True)
        expect(asker, action, [10, 11])
