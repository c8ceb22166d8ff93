# Tier: change
# Goal: a changed mapping never applies a changed patient table, and commands and pages say what waits and what was released.
# Method: a table gives a published report's patient number to another person.  `map --apply` stands in for the worker.
import subprocess

import pytest
from form_filling import Page
from harness import HUREN
from http_node import Node
from network import Network
from session import Session


@pytest.fixture(scope="module")
def net(work):
    return Network(work, 1)


@pytest.fixture(scope="module")
def operator(net):
    return Session.of_new_token(Node(net.home("h1")), "operator")


def say(net, *words):
    done = subprocess.run([HUREN, "--home", net.home("h1"), "--lang", "en", *words], text=True, stdin=subprocess.DEVNULL, capture_output=True)
    assert done.returncode in (0, 1), done.stderr
    return done.stdout + done.stderr


def items(net, patient):
    results = net.run("h1", "lookup", "--patient", "RI:" + patient.card, "--all", codes=(0, 1, 2))[0]["results"]
    return [one.get("item") or "" for one in results if one.get("value") and not one.get("recalled")]


def tasks(net):
    return " ".join(task["text"] for task in net.todo("h1") if task["kind"] == "meanings")


def row(patient, code, **columns):
    return patient.row("XM" + code, "4.10", 项目代码=code, 单位="mmol/L", **columns)


def numbered(patient, code):
    return row(patient, code, 病历号=f"P{patient.serial}", 身份证号="")


def link(net, *pairs):
    """Give the first patient's number to the second."""
    rows = "".join(f"P{numbered.serial},{holder.card},{holder.name}\n" for numbered, holder in pairs)
    return say(net, "import", "--patients", net.file("patients.csv", "病历号,身份证号,姓名\n" + rows))


def misplace(net, code):
    """Return the patient who has a report, and the one who has its number now."""
    former, present = net.patient(), net.patient()
    net.run("h1", "map", code, "LAB.K")
    link(net, (former, former))
    net.publish("h1", [numbered(former, code)], settle=False)
    link(net, (former, present))
    return former, present


def press(operator):
    return Page(operator, "/todo/mappings").form("/todo/mappings").fill(do="apply").send()


def test_a_mapping_leaves_each_report_with_its_patient(net, operator):
    former, present = misplace(net, "M1")
    said = say(net, "map", "ZZ9", "LAB.NA")
    assert "This corrects" not in said and "patient table concerns 1 published" in said, said
    net.run("h1", "map", "--apply")
    assert (items(net, former), items(net, present)) == (["LAB.K"], [])

    assert "This corrects 1 published" in say(net, "map", "M1", "LAB.UREA")
    net.run("h1", "map", "--apply")
    say(net, "map", "--exact")
    assert (items(net, former), items(net, present)) == (["LAB.UREA"], [])
    assert "patient table" in tasks(net)

    press(operator)
    assert (items(net, former), items(net, present), tasks(net)) == ([], ["LAB.UREA"], "")


def test_held_losses_are_announced_and_their_consent_releases_nothing_else(net, operator):
    patients = [net.patient() for _ in range(60)]
    net.run("h1", "map", "X77", "LAB.K")
    net.publish("h1", [row(patient, "X77") for patient in patients], settle=False)
    former, present = misplace(net, "M2")

    said = say(net, "map", "X77", "-")
    assert "60 published reports would lose" in said and "import --retry --withdraw" in said, said
    assert "within a minute" not in said and "This corrects" not in said, said
    net.run("h1", "map", "--apply")
    codes = Page(operator, "/codes").text
    assert "60 published reports would lose" in codes and "Every code" not in codes, codes
    assert "The changed codes include X77." in tasks(net)
    assert (items(net, patients[0]), items(net, former)) == (["LAB.K"], ["LAB.K"])

    assert "patient table concerns 1 published" in press(operator).text
    assert "LAB.K" not in items(net, patients[0]) and (items(net, former), items(net, present)) == (["LAB.K"], [])
    say(net, "import", "--retry")
    assert (items(net, former), items(net, present), tasks(net)) == ([], ["LAB.K"], "")
    assert "Every code" in Page(operator, "/codes").text


def test_a_table_says_how_many_reports_it_has_released(net):
    patients = [net.patient() for _ in range(5)]
    net.run("h1", "map", "M3", "LAB.K")
    net.publish("h1", [numbered(patient, "M3") for patient in patients], codes=(1,), settle=False)
    said = link(net, *zip(patients[:3], patients))
    waiting = len(net.run("h1", "quarantine", "list"))
    assert waiting > 0 and f"3 waiting reports released, {waiting} records still in quarantine" in said and "0 published" not in said, said
    assert [items(net, patient) for patient in patients] == [["LAB.K"]] * 3 + [[]] * 2
