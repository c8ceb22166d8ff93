# Tier: change
# Goal: whatever a waiting version says against the published one counts at once, and Huren's own doubt is never a correction.
# Method: for each reason for which a version can wait, and each thing that it can change, h2 accepts the first version, the second one
# arrives at h1, and h2 looks again.  The reasons are read from the product's enums, so a new one fails until it is given a way to arise.
import json
import pathlib
import re

import pytest

from harness import mixed_program
from network import BEGUN, Network, ago, until

TREE = pathlib.Path(__file__).parents[3]

# The columns that make the second version wait, and the reason that the quarantine then gives.
WAYS = {
    "IMPORT_WAIT_MENDING": (lambda p: dict(采样时间="", 报告时间=""), "time is missing"),
    "IMPORT_WAIT_ROW": (lambda p: dict(复核标志=0), "the meaning of the new column"),
    "IMPORT_WAIT_TIME": (lambda p: dict(报告时间=ago(-1.25)), "is in the future"),
    "IMPORT_WAIT_PATIENT": (lambda p: dict(身份证号="", 病历号=f"NEW{p.serial}"), "has no patient identifier"),
    "OBSTACLE_LINK_OTHER_AGE": (lambda p: dict(身份证号="", 年龄="2岁"), "linked to somebody of another"),
}
# These reasons only arise from a change of patient, after the report was moved.
AFTER_A_MOVE = {"OBSTACLE_MOVED": "still names the former one", "OBSTACLE_MERGED": "merged into another patient's"}
LIKE_OTHER_AGE = "it ends as PUBLISH_NO_IDENTIFIER, as OBSTACLE_LINK_OTHER_AGE does"
NOT_TRIED = {
    "IMPORT_WAIT_REST": "a part of a message may end within a value, so it says nothing yet",
    "IMPORT_WAIT_ANSWER": "the version is published, and only a copy waits; see test_source_answers.py",
    "OBSTACLE_LINK_WITHOUT_NAME": LIKE_OTHER_AGE,
    "OBSTACLE_LINK_OTHER_NAME": LIKE_OTHER_AGE,
    "OBSTACLE_LINK_SHARED": LIKE_OTHER_AGE,
    "OBSTACLE_CODES": "after a restore, the node cannot open the published version yet; see tests/publish/returned.c",
    "OBSTACLE_OTHER_HOST": "the published version is in another node's log",
    "OBSTACLE_NEW_HOST": "the published version is in another node's log",
}

# What the second version changes, and what h2 must then find.
CHANGES = {
    "nothing": (lambda net: {}, dict(readable=True, told=False, called=False)),
    "value": (lambda net: dict(结果="4.9", 状态="已更正"), dict(readable=True, preselected=False, told=True, called=False)),
    "critical": (lambda net: dict(结果="6.9", 状态="已更正"), dict(readable=True, preselected=False, told=True, called=True)),
    "patient": (lambda net: dict(身份证号=net.patient().card, 姓名="周小山", 状态="已更正"), dict(preselected=False, told=True, called=False)),
    "note": (lambda net: dict(备注="标本溶血，结果不可信"), dict(readable=True, preselected=False, called=False)),
    "secrecy": (lambda net: dict(保密="是"), dict(readable=False, preselected=False)),
    "secret value": (lambda net: dict(结果="4.9", 状态="已更正", 保密="是"), dict(readable=False, preselected=False, told=True)),
}


def enumerators(header, name):
    body = re.search(r"enum %s \{(.*?)\};" % name, re.sub(r"/\*.*?\*/", "", (TREE / header).read_text(), flags=re.S), re.S)[1]
    return set(re.findall(r"\b[A-Z][A-Z_]+\b", body))


def test_every_reason_is_decided():
    reasons = enumerators("node/results/import/import.h", "import_wait") | enumerators("node/results/publish/obstacle.h", "obstacle")
    assert reasons - {"OBSTACLE_NONE"} == WAYS.keys() | AFTER_A_MOVE.keys() | NOT_TRIED.keys()


def first_version(p, **columns):
    return p.row("钾", "4.1", 0.2, 报告单号=f"R2703{p.serial:04}", 病历号=f"M{p.serial}", 年龄="", 单位="mmol/L", 参考区间="3.5-5.3", 报告时间=ago(0.15),
                 状态="已审核", 备注="", 保密="否") | columns


def visit(net, p):
    return net.order("h2", p, ["钾"], person=f"D{p.serial}", encounter_id=f"V{next(net.serials)}")


def accept(net, p):
    assert visit(net, p).accept().sign()["recognized"]


def send_waiting(net, rows, *options):
    """Import rows that must all wait, and return their reasons."""
    def waiting():
        return {record["id"]: record["reason"] for record in net.run("h1", "quarantine", "list", codes=(0, 1))}

    before = waiting()
    net.publish("h1", rows, *options, codes=(1, 2), settle=False)
    reasons = [reason for key, reason in waiting().items() if key not in before]
    assert len(reasons) == len(rows), reasons
    return reasons


def listed(net, name):
    return net.run(name, "recall", "list", codes=(0, 1))


def notices(recalls, p):
    return [text for text in (json.dumps(one, ensure_ascii=False) for one in recalls) if f'"D{p.serial}"' in text]


def is_called(recalls, p):
    return any(one.get("side") == "telephone" and first_version(p)["报告单号"] in json.dumps(one) for one in recalls)


@pytest.fixture(scope="module")
def outcome(work):
    """The network after all second versions, the patients by way and change, and the recalls of both hospitals."""
    net = Network(work)
    net.map_exact_names("h1")
    patients = {(way, change): net.patient() for way in WAYS for change in CHANGES}
    net.publish("h1", [first_version(p) for p in patients.values()], codes=(0, 1))
    for p in patients.values():
        page = visit(net, p)
        assert page.preselected() and page.accept().sign()["recognized"]
    net.settle()

    sample = [first_version(net.patient(), 结果=value) for value in ("3.8", "4.2", "4.4")]
    lines = [sample[0], *(row.values() for row in sample)]
    net.run("h1", "source", "add", "lis", net.file("sample.csv", "".join(",".join(line) + "\n" for line in lines)), "--yes")
    for way, (columns, reason) in WAYS.items():
        rows = [first_version(p, 报告时间=ago(0.1)) | CHANGES[change][0](net) | columns(p) for (its_way, change), p in patients.items() if its_way == way]
        reasons = send_waiting(net, rows, *["--sender", "lis"] * (way == "IMPORT_WAIT_ROW"))
        assert all(reason in given for given in reasons), (way, reasons)
    net.settle()

    def all_are_told():
        recalls = listed(net, "h2")
        return all(notices(recalls, p) for (_, change), p in patients.items() if CHANGES[change][1].get("told")) and recalls

    return net, patients, until("every changed result has its notice", all_are_told, 60), listed(net, "h1")


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("way", WAYS)
def test_what_the_other_hospital_sees(outcome, way, change):
    net, patients, received, issued = outcome
    p = patients[way, change]
    results = net.ask("h2", "lookup", p, ["钾"], encounter_id=f"V{next(net.serials)}")["results"]
    told = notices(received, p)
    seen = dict(readable=any(one.get("value") == "4.1" for one in results), preselected=bool(visit(net, p).preselected()), told=bool(told),
                called=is_called(issued, p))
    expected = CHANGES[change][1]
    assert {key: seen[key] for key in expected} == expected

    assert not any(one.get("value") in ("4.9", "6.9") for one in results), "the second version waits"
    assert not any(re.search(r'"unchanged"|\b[46]\.9\b', text) for text in told)
    assert any("may not be this patient's" in text for text in told) == (change == "patient")
    if change == "nothing":
        assert not any(one.get("correction") or one.get("being_corrected") for one in results)


@pytest.mark.parametrize("way", AFTER_A_MOVE)
def test_a_correction_of_a_moved_report(outcome, way):
    net = outcome[0]
    former, p = net.patient(), net.patient()
    net.publish("h1", [first_version(former)], settle=False)
    if way == "OBSTACLE_MOVED":
        net.publish("h1", [first_version(former, 身份证号=p.card, 病历号=f"M{p.serial}", 状态="已更正", 报告时间=ago(0.12))], settle=False)
        patient = {}
    else:
        net.run("h1", "import", net.file("merge.hl7", f"MSH|^~\\&|HIS||||{BEGUN:%Y%m%d%H%M%S}||ADT^A40|1|P|2.5.1||||||UNICODE UTF-8\r"
                                                      f"PID|1||M{p.serial}^^^^PI~{p.card}^^^^NI||{p.name}\rMRG|M{former.serial}^^^^PI\r"))
        patient = dict(身份证号=net.patient().card, 姓名="周小山")
    net.settle()
    accept(net, p)

    reason, = send_waiting(net, [first_version(former, 结果="6.9", 状态="已更正", 报告时间=ago(0.1), **patient)])
    assert AFTER_A_MOVE[way] in reason
    net.settle()
    assert not visit(net, p).preselected()
    until("the physician is told", lambda: notices(listed(net, "h2"), p), 60)
    assert is_called(listed(net, "h1"), former)


@pytest.mark.parametrize("days", [-0.2, -95])
def test_a_correction_that_is_drawn_in_the_future(outcome, days):
    net = outcome[0]
    p, drawn_again = net.patient(), net.patient()
    net.publish("h1", [first_version(p), first_version(drawn_again)])
    accept(net, p)
    accept(net, drawn_again)

    later = dict(结果="6.8", 采样时间=ago(days), 报告时间=ago(0.1))
    send_waiting(net, [first_version(p, 状态="已更正", **later), first_version(drawn_again, **later)])
    net.settle()
    until("the physician is told", lambda: notices(listed(net, "h2"), p), 60)
    assert is_called(listed(net, "h1"), p) and not visit(net, p).preselected()
    assert not notices(listed(net, "h2"), drawn_again), "an unmarked report is another draw"


def test_a_result_without_a_code_is_not_called_unchanged(outcome):
    net = outcome[0]
    p, test = net.patient(), dict(项目名称="自建项目甲")
    net.publish("h1", [first_version(p, **test)], codes=(0, 1))
    net.run("h2", "lookup", "--patient", "RI:" + p.card, "--all", "--person", f"D{p.serial}", codes=(0, 1))
    net.settle()

    send_waiting(net, [first_version(p, **test, 结果="4.9", 状态="已更正", 报告时间=ago(-1.25))])
    net.settle()
    notice, = until("the physician is told", lambda: notices(listed(net, "h2"), p), 60)
    assert '"awaited"' in notice and '"unchanged"' not in notice


def test_the_last_release_as_receiver_and_auditor(network, folder, old, monkeypatch):
    monkeypatch.setenv("HUREN", mixed_program(folder, old, "h2", "regulator"))
    net = network()
    net.map_exact_names("h1")
    patients = {change: net.patient() for change in CHANGES}
    net.publish("h1", [first_version(p) for p in patients.values()], codes=(0, 1))
    for p in patients.values():
        accept(net, p)
    net.settle()

    send_waiting(net, [first_version(p, 报告时间=ago(-1.25)) | CHANGES[change][0](net) for change, p in patients.items()])
    net.settle()
    for change, p in patients.items():
        expected = CHANGES[change][1]
        assert "preselected" not in expected or not visit(net, p).preselected(), change
        if expected.get("told"):
            told = until("the physician is told", lambda: notices(listed(net, "h2"), p), 60)
            assert not any(re.search(r'"unchanged"|\b[46]\.9\b', text) for text in told), (change, told)
            state = '"restricted"' if change == "secret value" else '"awaited"'
            assert all(state in text for text in told), (change, told)
    assert not notices(listed(net, "h2"), patients["nothing"])
    for name in "h2", "regulator":
        net.run(name, "audit", "verify")
    net.run("regulator", "audit", "replay")
