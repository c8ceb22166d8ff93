# Tier: change
# Goal: identifying a patient reads only her messages, also after an update, and a full share of the quarantine drops only what nobody could find.
# Method: the node is stopped where a story counts what `import --due` reads.  Padded messages fill a share of 8 MiB.
import datetime
import os
import time

import panels
import pytest
from form_filling import Page
from harness import HUREN
from http_node import Node
from mllp import Line, msa
from network import Network, ago
from nodes import until
from session import Session

OLD_DAYS, MIB = 600, 1024 * 1024


@pytest.fixture(scope="module")
def net(work):
    net = Network(work, 1, HR_MLLP="yes")
    net.stop("h1")
    net.configure("h1", "store_bytes_max: 67108864")
    return net


def name_of(patient):
    return "林小" + chr(ord("一") + patient)


def named(patient, days=1, number=None):
    """The patients' names differ, because a namesake with the same birthday is a candidate for a mistyped card."""
    report = panels.Report(number or f"Q{patient:05}", patient, panels.PANELS[1], 24 * days)
    report.name, report.results = name_of(patient), report.results[:2]
    return report.hl7().decode()


def unnamed(patient, days=1, number=None):
    return named(patient, days, number).replace(f"{panels.card(patient)}^^^^NI~", "")


def load(net, *messages):
    return net.run("h1", "import", net.file("messages.hl7", "".join(messages)), codes=(0, 1, 2))


def link(net, patient, name=None):
    """A message identifies her, because a patient table would release her reports at once."""
    header = f"MSH|^~\\&|HIS|HOSP|||{time.strftime('%Y%m%d%H%M%S')}||ADT^A08|1|P|2.5.1||||||UNICODE UTF-8"
    net.run("h1", "import", net.file("patient.hl7", f"{header}\rPID|1||P{patient:08}^^^^MR~{panels.card(patient)}^^^^NI||{name or name_of(patient)}\r"))


def due(net):
    """The reports that the worker's command reads, each with whether it is published now."""
    return sorted((said["report_id"], said["outcome"] == "published") for said in net.run("h1", "import", "--due", codes=(0, 1)))


def counts(net):
    return net.run("h1", "status", codes=(0, 1))[0]["quarantine"]


def empty(net):
    net.run("h1", "quarantine", "drop", "--all")
    assert counts(net)["records"] == 0 and due(net) == []


def test_identifying_a_patient_reads_only_her_messages(net):
    load(net, *map(unnamed, range(30)), unnamed(7, 2, "second"))
    assert due(net) == []

    link(net, 7)
    assert due(net) == [("Q00007", True), ("second", True)]
    assert due(net) == [] and counts(net)["patient"] == 29

    link(net, 8, "别人")
    assert due(net) == [("Q00008", False)] and due(net) == [], "a message that still waits is not read for ever"
    link(net, 8)
    assert due(net) == [("Q00008", True)]

    load(net, named(9, 3, "later"))
    assert due(net) == [("Q00009", True)], "a result with both numbers identifies her too"
    empty(net)


def test_a_waiting_correction_is_read_when_its_report_comes(net):
    load(net, unnamed(40).replace("|CH|F|", "|CH|C|").replace("|||F|||", "|||C|||").replace("P00000040", "X1"))
    assert due(net) == []
    load(net, named(40).replace(name_of(40), "王小二").replace("OBX|2", "ZZZ|2"))
    assert [report for report, _ in due(net)] == ["Q00040"]
    empty(net)


def later(text, status):
    """Another version of a report, three hours later, with a critical potassium."""
    segments = [segment.split("|") for segment in text.split("\r")]
    msh, _, obr, obx = segments[:4]
    msh[6] = obr[22] = f"{datetime.datetime.strptime(msh[6], '%Y%m%d%H%M%S') + datetime.timedelta(hours=3):%Y%m%d%H%M%S}"
    obx[5], obx[8] = "99", "HH"
    obr[25] = obx[11] = segments[4][11] = status
    return "\r".join(map("|".join, segments))


def collected(text):
    return text.split("\r")[2].split("|")[7]


def offered(net, card):
    """Whether each of the patient's results carries a doubt."""
    answer, = net.run("h1", "lookup", "--patient", "RI:" + card, "--all", codes=(0, 1))
    return [bool(result.get("doubtful")) for result in answer["results"] if result.get("value")]


@pytest.mark.parametrize("patient, status, is_dated", [(80, "R", True), (81, "X", False), (82, "D", False), (83, "W", False), (84, "R", False)])
def test_a_result_that_is_taken_back_while_it_waits_is_never_published(net, patient, status, is_dated):
    original, other = unnamed(patient), unnamed(patient, 2, f"K{patient:05}")
    load(net, original, other)
    load(net, later(original, status).replace(collected(original), collected(original) if is_dated else ""))
    link(net, patient)
    assert [report for report, is_published in due(net) if is_published] == [f"K{patient:05}"]
    assert offered(net, panels.card(patient)) == [False] * 2
    net.run("h1", "quarantine", "drop", "--all", codes=(0, 1))


def test_a_version_that_is_verified_again_and_another_patient_s_namesake_are_published(net):
    unverified = later(unnamed(85), "R")
    load(net, unnamed(85), unnamed(86, 1, "Q00085"))
    load(net, unverified)
    load(net, later(unverified, "F"))
    link(net, 85)
    link(net, 86)
    due(net)
    assert len(offered(net, panels.card(85))) == len(offered(net, panels.card(86))) == 2
    net.run("h1", "quarantine", "drop", "--all", codes=(0, 1))


def test_a_table_takes_back_a_waiting_row(net):
    patient = net.patient()
    for value, days, status in ("4.1", 0.9, ""), ("6.8", 0.8, "未审核"):
        row = patient.row("钾", value, 互认项目代码="LAB.K", 单位="mmol/L", 身份证号="", 病历号="T1", 报告时间=ago(days), 状态=status)
        net.publish("h1", [row], codes=(0, 1), settle=False)
    net.run("h1", "import", "--patients", net.file("patients.csv", f"病历号,身份证号,姓名\nT1,{patient.card},{patient.name}\n"))
    assert counts(net)["records"] == 0, "the table has released the row"
    assert offered(net, patient.card) == []
    net.run("h1", "quarantine", "drop", "--all", codes=(0, 1))


@pytest.mark.parametrize("patient, fault", [(90, "status"), (91, "future"), (92, "same file")])
def test_a_correction_that_waits_counts_as_soon_as_its_original_is_published(net, patient, fault):
    correction = later(unnamed(patient), "C" if fault == "future" else "Q")
    if fault == "future":
        correction = correction.replace(correction.split("|")[6], "20280109130000")
    if fault == "same file":
        load(net, correction, named(patient))
    else:
        load(net, unnamed(patient))
        load(net, correction)
        link(net, patient)
    due(net)
    assert offered(net, panels.card(patient)) == [True] * 2
    assert due(net) == [] and counts(net)["records"] == 1
    empty(net)


@pytest.mark.parametrize("statuses, is_doubtful", [(("", "待定Z"), True), (("待定Z", ""), False)])
def test_the_order_of_arrival_decides_between_waiting_rows_without_a_time(net, statuses, is_doubtful):
    patient = net.patient()
    for status in statuses:
        row = patient.row("钾", "6.8" if status else "4.1", 互认项目代码="LAB.K", 单位="mmol/L", 身份证号="", 病历号=f"T{patient.serial}", 状态=status)
        net.publish("h1", [row], codes=(0, 1), settle=False)
    net.run("h1", "import", "--patients", net.file("patients.csv", f"病历号,身份证号,姓名\nT{patient.serial},{patient.card},{patient.name}\n"))
    due(net)
    answer, = net.run("h1", "lookup", "--patient", "RI:" + patient.card, "--all", codes=(0, 1))
    assert [bool(result.get("doubtful")) for result in answer["results"] if result.get("value")] == [is_doubtful]
    empty(net)


def test_what_the_last_release_added_and_dropped_is_in_the_queue(net, old):
    load(net, unnamed(50), unnamed(51))
    net.run("h1", "rollback")
    os.environ["HUREN"] = old
    try:
        load(net, unnamed(52), unnamed(53))
        link(net, 50)
        assert ("Q00050", True) in due(net)
    finally:
        os.environ["HUREN"] = HUREN

    assert counts(net)["patient"] == len(net.run("h1", "quarantine", "list")) == 3
    assert due(net) == [("Q00051", False), ("Q00052", False), ("Q00053", False)] and due(net) == []
    link(net, 52)
    assert due(net) == [("Q00052", True)]
    empty(net)


def test_an_old_code_is_listed_behind_a_thousand_newer_reports(net):
    def row(serial, code):
        return net.patient().row(f"本院项目{code}", "21", 项目代码=code, 单位="U/L", 报告单号=f"U{serial}")

    net.publish("h1", [row(0, "T1")], codes=(1,), settle=False)
    net.publish("h1", [row(serial, "T2") for serial in range(1, 1101)], codes=(1,), settle=False)
    assert {code["local_code"]: code["results"] for code in net.run("h1", "import", "--unmapped")} == {"T1": 1, "T2": 1100}


def test_an_old_fault_is_counted_and_shown_behind_newer_messages(net):
    load(net, "MSH|^~\\&|LIS||||20261227100000||ORU^R01|1|P|2.4\rOBX|1|NM|K||4.2\r")
    time.sleep(1.1)  # Arrivals are ordered by their second.
    load(net, *map(unnamed, range(1000, 1250)))
    net.start("h1")
    listed = net.run("h1", "quarantine", "list")
    assert len(listed) == 251 and listed[-1]["at"] == counts(net)["since"] and listed[-1]["waits"] != "patient"

    page = Page(Session.of_new_token(Node(net.home("h1")), "operator"), "/quarantine")
    assert "Messages: 251" in page.text and page.html.count("name=id") == 201 and listed[-1]["id"] in page.html, page.text
    net.run("h1", "quarantine", "drop", listed[-1]["id"][:9], listed[-1]["id"])
    assert counts(net)["records"] == counts(net)["patient"] == 250
    empty(net)


def test_a_full_share_drops_only_old_messages_that_lack_nothing_but_an_identity(net):
    port = int(until("the node listens", lambda: net.run("h1", "status", codes=(0, 1))[0]["listen"]["mllp"]).split(":")[1])

    def send(text, padding=MIB * 3 // 4):
        try:
            return msa(Line(port).ask(text.encode() + b"ZPD|" + b"x" * padding + b"\r")) is not None
        except ConnectionResetError:
            return False

    def waiting():
        return {record["reason"].split()[1].rstrip(":") for record in net.run("h1", "quarantine", "list")}

    def tasks():
        return [(task["kind"], task["level"]) for task in net.todo("h1") if task["kind"].startswith("quarantine_")]

    load(net, named(63, 900))
    precious = {"Q00060": unnamed(60, 900).replace("|CH|F|", "|CH|C|"),
                "Q00061": unnamed(61, 900).replace("|||F|||", "|||W|||", 1),
                "Q00062": unnamed(62, 900).replace("OBR|", "ORC|RE" + "|" * 27 + "R\rOBR|"),
                "Q00063": unnamed(63, 900).replace("P00000063", "X63").replace(name_of(63), "刘小二").replace("OBX|2", "ZZZ|2"),
                "Q00064": unnamed(64, 340)}
    assert all(map(send, precious.values())) and all(send(unnamed(patient)) for patient in (65, 66, 67))
    assert tasks() == [] and counts(net)["patient"] == 8

    assert send(unnamed(68))
    assert tasks() == [("quarantine_share", "soon")]
    assert send(unnamed(70, OLD_DAYS)) and send(unnamed(71, OLD_DAYS + 1))
    before = waiting()
    assert len(before) == 11 and tasks() == [("quarantine_share", "watch")] and counts(net)["full"] == []

    assert send(unnamed(71, OLD_DAYS + 1)) and counts(net)["dropped"] == 0, "a repeated message needs no room"
    assert send(unnamed(72))
    assert waiting() == before - {"Q00071"} | {"Q00072"}
    assert send(unnamed(73))
    assert not send(unnamed(74))
    assert waiting() == before - {"Q00070", "Q00071"} | {"Q00072", "Q00073"} and counts(net)["dropped"] == 2
    assert tasks() == [("quarantine_full", "now")] and send(named(75), 0)

    link(net, 65)
    until("her message has left", lambda: "Q00065" not in waiting())
    assert send(unnamed(74)) and "Q00074" in waiting()
