# Tier: change
# Goal: a hospital updates from the last release, works, goes back to it by default, and updates again, without losing a result or a recall.
# Method: it runs both programs in turn on one data directory.
import os
import pathlib
import subprocess

import pytest

from harness import HUREN, WORK
from network import Network
from nodes import until


@pytest.fixture(scope="module")
def net(old):
    os.environ["HUREN"] = old
    net = Network(WORK, HR_HTTP="no")
    net.run("h1", "map", "钾", "LAB.K")
    return net


def run_hospitals(net, program):
    os.environ["HUREN"] = program
    net.start("h1", "h2")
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


def there_and_back(net, old, first):
    net.stop("h1", "h2")

    version = subprocess.run([old, "--version"], capture_output=True, text=True, check=True).stdout.split()[1]
    run_hospitals(net, HUREN)
    correct(net, first, "4.2")
    second = accept(net, "4.3")
    expect_recalls(net, ("4.1", "4.2"))
    net.stop("h1", "h2")
    for name in "h1", "h2":
        assert os.path.exists(net.home(name) + "/store-before-upgrade/data.mdb")
        refused = subprocess.run([old, "--home", net.home(name), "--lang", "en", "recall", "list"], capture_output=True, text=True)
        assert refused.returncode == 2 and "newer version" in refused.stderr, refused
        plan, = net.run(name, "rollback")
        assert (plan["release"], plan["losses"], plan["replaces_store"], plan["done"]) == (version, [], False, True), plan

    run_hospitals(net, old)
    correct(net, second, "4.4")
    third = accept(net, "4.5")
    expect_recalls(net, ("4.1", "4.2"), ("4.3", "4.4"))
    net.stop("h1", "h2")

    run_hospitals(net, HUREN)
    correct(net, third, "4.6")
    expect_recalls(net, ("4.1", "4.2"), ("4.3", "4.4"), ("4.5", "4.6"))


def a_rollback_names_its_losses(net, first):
    # What 0.9.0 would refuse or ignore is named first.
    net.run("h1", "optout", "out", "--patient", "RI:" + first.card)
    network = net.network("h1")["network"]
    net.stop("h1")
    assert net.run("h1", "rollback", "--to", "0.9.0", "--dry-run")[0]["losses"] == []
    config = pathlib.Path(net.home("h1"), "config.yaml")
    config.write_text(config.read_text().replace(network, "other.example") + "audit_export_when: closing\n")
    assert net.run("h1", "rollback", "--to", "0.10.0", "--dry-run")[0]["losses"] == []
    plan, = net.run("h1", "rollback", "--to", "0.9.0", codes=(1,))
    assert [(loss["kind"], loss["subject"]) for loss in plan["losses"]] == [("setting", "audit_export_when"), ("deleted_network", network)] and not plan["done"], plan


def test_an_update_and_its_rollbacks(net, old):
    first = accept(net, "4.1")
    there_and_back(net, old, first)
    a_rollback_names_its_losses(net, first)
