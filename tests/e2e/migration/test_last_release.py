# Tier: change
# Goal: an update from the last release, a rollback and a second update lose no result, recall, opt-out or erasure, and open nothing confidential.
# Method: it runs both programs in turn on one data directory.
import os
import pathlib
import subprocess

import pytest

from harness import HUREN, WORK
from network import Network, ago
from nodes import run_command, until


@pytest.fixture(scope="module")
def net(old):
    os.environ["HUREN"] = old
    net = Network(WORK)
    net.run("h1", "map", "钾", "LAB.K")
    return net


def run_hospitals(net, program):
    os.environ["HUREN"] = program
    net.start("h1", "h2")
    net.systems.clear()  # The pages have new ports.
    net.settle()


def accept(net, value):
    """h1 publishes a potassium, which a physician of h2 accepts."""
    patient = net.patient()
    net.publish("h1", [patient.row("钾", value, 单位="mmol/L")])
    result, = net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--person", "D1", "--item", "LAB.K")[0]["results"]
    net.run("h2", "outcome", result["decisions"][0]["decided"], "recognized", "--person", "D1")
    return patient


def correct(net, patient, value):
    net.publish("h1", [patient.row("钾", value, 单位="mmol/L", 状态="更正")])


def expect_recalls(net, *changes):
    def told():
        uses = [use for row in net.run("h2", "recall", "list", codes=(0, 1)) for use in row.get("uses", [])]
        return {(use["value"], use["new_value"]) for use in uses if use["outcome"] == "recognized"}
    until(lambda: f"h2 has the recalls {changes}, not {told()}", lambda: told() == {(f"{old} mmol/L", f"{new} mmol/L") for old, new in changes}, 60)


def refusal(program, home, *words):
    return run_command([program, "--home", home, "--lang", "en", *words], (2,)).stderr


def values(net, patient):
    return [result["value"] for result in net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all", codes=(0, 1, 2))[0]["results"] if result.get("value")]


def make_requests(net):
    """One patient opts out, and another is erased.  That also deletes the copies of the store that earlier releases have left."""
    opted_out, erased = patients = net.patient(), net.patient()
    net.publish("h1", [patient.row("钾", "5.1", 单位="mmol/L") for patient in patients])
    assert values(net, opted_out) == values(net, erased) == ["5.1"]
    copies = [pathlib.Path(net.home("h1"), name) for name in ("store-before-upgrade", "store-before-rollback")]
    for copy in copies:
        copy.mkdir()
        (copy / "data.mdb").write_text(erased.card)

    net.run("h1", "optout", "out", "--patient", "RI:" + opted_out.card)
    net.run("h1", "erase", "--patient", "RI:" + erased.card, "--reason", "wish", "--yes")
    until("the copies are gone", lambda: not any(copy.exists() for copy in copies))
    net.settle()
    return patients


def publish_confidential(net):
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "3.9", 单位="mmol/L", 保密="是")])
    return patient


def add_paper_report(net, patient):
    page = net.order("h2", patient, ["钠"], encounter_id="V1")
    page.confirm(hospital="县医院", day=ago(1)[:10], report="L7", on_paper0="1", printed0="139")
    assert "139" in page.text and page.accepts, page.text


def undo_by_signature(net, clock):
    """A withdrawal takes an acceptance back, and the signature undoes it later than a physician may."""
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "4.8", 单位="mmol/L")])
    page = net.order("h2", patient, ["钾"], encounter_id="V1").accept()
    net.publish("h1", [patient.row("钾", "4.8", 单位="mmol/L", 状态="作废")])
    clock.advance(seconds=65)
    assert page.sign()["lines"][0]["action"] == "keep"
    net.settle()


def recognized(net, name, clock):
    rows = net.run(name, "audit", "report", "--month", f"{clock.now():%Y-%m}")
    return next(row["recognized"] for row in rows if row.get("institution") == "h2")


def there_and_back(net, old, first):
    confidential = publish_confidential(net)
    net.stop("h1", "h2")

    version = subprocess.run([old, "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
    run_hospitals(net, HUREN)
    correct(net, first, "4.2")
    second = accept(net, "4.3")
    expect_recalls(net, ("4.1", "4.2"))
    add_paper_report(net, second)
    opted_out, erased = make_requests(net)
    assert values(net, confidential) == []
    assert "version" in refusal(old, net.home("h1"), "status")
    net.stop("h1", "h2")
    assert "goes back only to " + version in refusal(HUREN, net.home("h1"), "rollback", "--to", "0.14.0")
    for name in "h1", "h2":
        assert not os.path.exists(net.home(name) + "/store-before-upgrade"), "the update converts no row, and so copies nothing"
        assert "newer version" in refusal(old, net.home(name), "recall", "list")
        plan, = net.run(name, "rollback")
        assert (plan["release"], plan["losses"], plan["replaces_store"], plan["done"]) == (version, [], False, True), plan

    run_hospitals(net, old)
    assert "start it again" in refusal(HUREN, net.home("h1"), "status")
    net.publish("h1", [opted_out.row("钾", "5.2", 2, 单位="mmol/L"), erased.row("钾", "5.1", 单位="mmol/L")], codes=(0, 1))
    correct(net, confidential, "3.8")
    assert values(net, opted_out) == values(net, erased) == values(net, confidential) == []
    assert net.order("h2", second, ["钾"], encounter_id="V1").accepts, "the visit with the paper report still opens"
    correct(net, second, "4.4")
    third = accept(net, "4.5")
    expect_recalls(net, ("4.1", "4.2"), ("4.3", "4.4"))
    net.stop("h1", "h2")

    run_hospitals(net, HUREN)
    correct(net, third, "4.6")
    expect_recalls(net, ("4.1", "4.2"), ("4.3", "4.4"), ("4.5", "4.6"))


def test_an_update_and_its_rollback(net, old):
    there_and_back(net, old, accept(net, "4.1"))


def test_the_last_release_audits_a_late_undo_and_opens_its_store(net, old, clock):
    net.settle()
    before = recognized(net, "h2", clock)
    undo_by_signature(net, clock)
    net.stop("h2")
    net.run("h2", "rollback")

    os.environ["HUREN"] = old
    try:
        for audit in "verify", "replay", "reconcile", "find":
            assert not [row for row in net.run("regulator", "audit", audit) if "finding" in row], net.last.stdout
        net.run("h2", "audit", "verify")
        assert recognized(net, "h2", clock) == recognized(net, "regulator", clock) == before
        assert "4.8 mmol/L" in [use["value"] for row in net.run("h2", "recall", "list", codes=(0, 1)) for use in row.get("uses", [])]
    finally:
        os.environ["HUREN"] = HUREN
        net.start("h2")


def test_a_peer_before_the_last_release_is_served_and_named(net, old):
    def named():
        return [(task["about"], "0.14.0" in task["text"]) for task in net.todo("h1") if task["kind"] == "old_release"]

    assert [task["about"] for task in net.todo("h1") if task["kind"] == "upgrade" and task["about"] in ("findings", "texts")] == [], "these concern earlier releases"
    assert named() == [], "the authority and the regulator still run the last release"
    version = run_command([HUREN, "--version"]).stdout.split()[1].encode()
    older = pathlib.Path(WORK, "older")
    older.write_bytes(pathlib.Path(HUREN).read_bytes().replace(version + b"\0", b"0.14.0\0"))
    older.chmod(0o755)
    net.stop("h2")
    net.script("start", net.home("h2"), HUREN=str(older))
    until(named, lambda: named() == [("h2", True)], 60)
    assert values(net, accept(net, "4.7")) == ["4.7"]

    net.stop("h2")
    net.start("h2")
    until(named, lambda: named() == [], 60)
