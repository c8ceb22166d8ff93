# Tier: change
# Goal: a laboratory learns that its negative template alarms others, and one answer ends that without changing a word or silencing a danger.
# Method: h1 issues blood cultures, and a physician at h2 orders potassium.  h3 runs the last release.
import json
import os
import pathlib
import sqlite3

import pytest

from harness import mixed_program, needs_odbc
from network import Network, ago
from terminal import Terminal

TEMPLATE = "五日未见布鲁菌生长"


@pytest.fixture(scope="module")
def net(work, old):
    os.environ["HUREN"] = mixed_program(work, old, "h3")
    return Network(work, 3)


def culture(patient, value=TEMPLATE, **cells):
    return dict(report_id=f"B{patient.serial}", resident_card=patient.card, name=patient.name, examined_at=ago(1), item="LAB.BACT.CULT.BLOOD",
                item_name="血培养", specimen="血液", value=value, flags="", status="final") | cells


def table(net, rows):
    return net.file(f"{next(net.serials)}.csv", "".join(",".join(f'"{cell}"' for cell in line) + "\n" for line in [rows[0], *(row.values() for row in rows)]))


@pytest.fixture
def source(net):
    name = f"lis{next(net.serials)}"
    net.run("h1", "source", "add", name, table(net, [culture(net.patient(), "无菌生长")]), "--yes")
    yield name
    net.run("h1", "source", "remove", name)


def send(net, source, *rows):
    net.publish("h1", rows, "--sender", source)


def alarms(net, patient):
    return net.ask("h2", "launch", patient, ["钾"], peek=True)["interrupt"]


def tasks(net):
    network = net.run("h1", "status", codes=(0, 1))[0]["networks"][0]
    return "".join(warning["text"] for warning in network.get("warnings", []) if warning["kind"] == "source_wordings")


def calls(net, patient):
    rows = net.run("h1", "recall", "list", codes=(0, 1))
    return [row["cause_text"] for row in rows if row.get("side") == "telephone" and row["report_id"] == f"B{patient.serial}"]


def test_one_answer_ends_the_task_and_the_later_alarms(net, source):
    first, second, later, flagged = (net.patient() for _ in range(4))
    earlier = [culture(first), culture(second)]
    send(net, source, earlier[0])
    assert tasks(net) == ""
    send(net, source, *earlier)
    assert f'"{TEMPLATE}" (2 reports)' in tasks(net)

    terminal = Terminal(net.home("h1"), source)
    assert f"{TEMPLATE}=?" in terminal.screen
    assert "means nothing found" in terminal.type(f"{TEMPLATE}=routine")
    terminal.save()
    assert tasks(net) == ""

    send(net, source, *earlier, culture(later), culture(flagged, flags="A"))
    assert [alarms(net, patient) for patient in (first, later, flagged)] == [True, False, True]
    for reader in "h2", "h3":
        assert [result["value"] for result in net.ask(reader, "lookup", later, ["血培养"])["results"]] == [TEMPLATE]


def test_a_wrong_confirmation_is_repaired(net, source):
    patient = net.patient()
    row = culture(patient, "需氧瓶阴性\n" + TEMPLATE)
    path = table(net, [row])
    offered, = net.run("h1", "source", "add", source, path)[0]["wordings"]
    assert offered == dict(text="需氧瓶阴性 " + TEMPLATE, count=1, routine=False, confirmed=False)
    net.run("h1", "source", "add", source, "--routine", offered["text"], "--yes")
    send(net, source, row)
    assert not alarms(net, patient)

    net.run("h1", "source", "add", source, path, "--warning", offered["text"], "--yes")
    net.settle()
    assert alarms(net, patient)


def test_a_finding_is_neither_offered_nor_silenced(net, source):
    patient, finding = net.patient(), "需氧瓶阴性，厌氧瓶报警"
    rows = [culture(patient, finding), culture(net.patient(), finding)]
    assert net.run("h1", "source", "add", source, table(net, rows), "--routine", finding, "--yes")[0]["wordings"] == []
    assert "still alarms as a result" in net.last.stderr
    send(net, source, *rows)
    assert alarms(net, patient) and tasks(net) == ""


def test_only_an_unconfirmed_final_report_needs_a_call(net, source):
    before, after = net.patient(), net.patient()
    rows = [culture(before), culture(after)]
    send(net, source, rows[0] | dict(status="preliminary", value="培养中"), rows[1] | dict(status="preliminary"))
    for patient in before, after:
        net.order("h2", patient, ["血培养"])
    send(net, source, rows[0])
    net.run("h1", "source", "add", source, "--routine", TEMPLATE, "--yes")
    send(net, source, rows[1])
    assert (calls(net, before), calls(net, after)) == (["A culture or similar test has a new unclear result"], [])


@needs_odbc("SQLite3")
def test_a_database_is_counted_and_corrects_nothing(net, folder):
    def insert(patient):
        row = culture(patient, changed_at=ago(0.01))
        with sqlite3.connect(f"{folder}/lis.db") as db:
            db.execute(f"CREATE TABLE IF NOT EXISTS v ({','.join(row)})")
            db.execute(f"INSERT INTO v VALUES ({','.join('?' * len(row))})", list(row.values()))
        return patient

    earlier = [insert(net.patient()) for _ in range(3)]
    net.run("h1", "source", "add", "view", "--database", f"Driver=SQLite3;Database={folder}/lis.db", "--query", "v", "--changed", "changed_at", "--yes")
    net.run("h1", "source", "run", "view", "--all")
    assert "(3 reports)" in tasks(net)

    net.run("h1", "source", "add", "view", "--routine", TEMPLATE, "--yes")
    later = insert(net.patient())
    net.run("h1", "source", "run", "view", "--all")
    net.run("h1", "source", "remove", "view")
    net.settle()
    assert alarms(net, earlier[0]) and not alarms(net, later)
    assert TEMPLATE in net.order("h2", later, ["血培养"]).text


def test_the_page_asks_although_the_same_text_is_a_routine_note(net, source, browser):
    path = pathlib.Path(net.home("h1"), "sources.json")
    profiles = json.loads(path.read_text())
    profiles["sources"][-1]["notes"] = {TEMPLATE: True}  # as the last release stored --routine
    path.write_text(json.dumps(profiles))
    earlier, later = net.patient(), net.patient()
    send(net, source, culture(earlier), culture(net.patient()))
    assert alarms(net, earlier)

    url, token = net.system("h1")[0], net.run("h1", "token", "new", "--role", "operator", "--name", "IT")[0]["token"]
    browser.open(url + "/zh")
    browser.value(f"document.querySelector('[name=token]').value = {json.dumps(token)}")
    browser.click("form button")
    browser.open(url + "/sources")
    assert f"“{TEMPLATE}”（2 份报告）" in browser.value("document.body.innerText")
    browser.click(".notices button")
    assert browser.value("[...document.getElementsByName('wording0')].map(choice => choice.checked)") == [False, False]
    browser.value("document.querySelector('[name=wording0][value=routine]').click()")
    browser.click("[value=confirm]")
    assert TEMPLATE not in browser.value("document.body.innerText")

    send(net, source, culture(later))
    assert not alarms(net, later)
