# Tier: change
# Goal: a report that is withdrawn and issued again is a correction, online and by drive, and a doubt reaches full copies.
# A reader of release 0.7.0 cannot follow a reissue, so the issuer is told to telephone it (the story test_older_reader, in the full tier).
# Method: it sends a laboratory's messages, and reads what the hospital's system, the banner and the issuer are told.
"""Reports that are withdrawn and issued again."""
import datetime
import itertools
import os
import subprocess

import pytest

from harness import released
from network import BEGUN, ago
from nodes import until

MINUTES = itertools.count(1)
TESTS = {"K": "2823-3^钾^LN", "NA": "2951-2^钠^LN"}


def stamp(minutes):
    return f"{BEGUN - datetime.timedelta(days=1, minutes=-minutes):%Y%m%d%H%M%S}"


def send(net, patient, status, number=None, drawn=0, **values):
    """Each message is a minute newer than the last.  A value may be a pair with a status of its own.  Returns the file."""
    at = stamp(120 + next(MINUTES))
    rows = [(TESTS[test], *(value if isinstance(value, tuple) else (value, status))) for test, value in values.items()]
    name = net.file(f"{at}.hl7", f"MSH|^~\\&|LIS|H|||{at}||ORU^R01|{at}|P|2.5.1||||||UNICODE UTF-8\rPID|1||{patient.card}^^^^NI||{patient.name}\r"
                    f"OBR|1||R{number or patient.serial}|E^电解质|||{stamp(drawn)}|||||||||||||||{at}||CH|{status}\r"
                    + "".join(f"OBX||NM|{code}||{value}|mmol/L|||||{own}\r" for code, value, own in rows))
    net.run("h1", "import", name, codes=(0, 1))
    return name


def results(net, name, patient, item="LAB.K", *more):
    return net.run(name, "lookup", "--patient", "RI:" + patient.card, "--item", item, *more, codes=(0, 1, 2))[0]["results"]


def recognize(net, patient, item="LAB.K"):
    decision = results(net, "h2", patient, item, "--person", "D1")[0]["decisions"][0]["decided"]
    net.run("h2", "outcome", decision, "recognized", "--person", "D1")
    return decision


def uses(net, *options):
    return {use.get("decided"): use for row in net.run("h2", "recall", "list", *options) for use in row.get("uses", [])}


def told(net, decision, **wanted):
    until(lambda: f"h2 is told {wanted}, and not {uses(net).get(decision)}", lambda: uses(net).get(decision, {}).items() >= wanted.items(), 60)


def calls(net):
    return [row["report_id"] for row in net.run("h1", "recall", "list", codes=(0, 1)) if row["side"] == "telephone"]


def test_online(network):
    """With digests, the reader has no copy of the log, so only a notice can tell it."""
    net = network(HR_REPLICATION=os.environ.get("HR_REPLICATION", "digest"))
    changed, same, part, twice, resent, later, reused, other = patients = [net.patient() for _ in range(8)]
    first = {patient: send(net, patient, "F", K="4.2", NA="140") for patient in patients[:-1]}
    scanned = net.patient()
    net.run("h1", "map", "胸部CT平扫", "CT.CHEST.PLAIN")

    def scan(impression, status, days):
        net.publish("h1", [scanned.examination("胸部CT平扫", impression, 检查类型="CT", 状态=status, 报告时间=ago(days))], codes=(0, 1))

    scan("两肺未见明显异常", "已审核", 0.9)
    until("h2 finds the reports", lambda: results(net, "h2", scanned, "胸部CT平扫"))
    used = {patient: recognize(net, patient) for patient in first}
    sodium = recognize(net, part, "LAB.NA")
    accepted = net.order("h2", scanned, ["胸部CT平扫", "尿酸", "尿酸"], encounter_id="V77", line_ids=["a", "b", "c"]).accept().sign()
    assert [(line["id"], line["action"]) for line in accepted["lines"]] == [("a", "drop"), ("b", "keep"), ("c", "keep")], accepted
    assert "known_until" not in accepted
    used[scanned] = accepted["recognized"][0]["decision"]

    for patient in changed, same, twice, resent:
        send(net, patient, "R", K="4.2", NA="140")
    for patient in later, reused:
        send(net, patient, "X", K="4.2", NA="140")
    send(net, part, "C", K=("4.2", "W"), NA="140")
    scan("两肺未见明显异常", "未审核", 0.8)
    for decision in used.values():
        told(net, decision, state="withdrawn")
        net.run("h2", "outcome", decision, "read", "--person", "D1")

    net.run("h1", "import", first[resent], codes=(0, 1))
    send(net, later, "F", drawn=60, K="6.8", NA="140")
    send(net, other, "F", number=reused.serial, K="6.7")
    send(net, changed, "F", K="6.9", NA="140")
    send(net, same, "F", K="4.2", NA="140")
    send(net, part, "C", K="5.1", NA="140")
    send(net, twice, "F", K="4.4", NA="140")
    send(net, twice, "R", K="4.4", NA="140")
    send(net, twice, "F", K="4.6", NA="140")
    scan("危急值：主动脉夹层", "已审核", 0.7)
    told(net, used[changed], state="changed", new_value="6.9 mmol/L", critical=True, reissued=True, item_name="Potassium")
    told(net, used[same], state="unchanged", reissued=True)
    told(net, used[part], state="changed", new_value="5.1 mmol/L")
    told(net, used[twice], state="changed", new_value="4.6 mmol/L")
    told(net, used[scanned], state="changed", new_impression="危急值：主动脉夹层", critical=True)
    told(net, sodium, state="unchanged", reissued=False)
    net.settle()
    assert all(uses(net)[used[patient]]["state"] == "withdrawn" for patient in (resent, later, reused))
    assert uses(net, "--cursor", "start").keys() - {None} >= {used[patient] for patient in (changed, same, part, twice, scanned)}
    assert [(r.get("value"), r["preselected"]) for r in results(net, "h2", same)] == [("4.2", True)]
    assert not calls(net)

    # Launched pages share a count of recalls that may be ten seconds old.
    until("the banner names the visit", lambda: "V77（危急值）" in net.order("h2", other, ["尿酸"]).text, 60)
    banner = net.order("h2", other, ["尿酸"]).text
    assert "V77（危急值）" in banner and "主动脉夹层" not in banner and "6.9" not in banner, banner
    auditor = net.run("h2", "token", "new", "--role", "auditor", "--name", "A")[0]["token"]
    net.systems["h2"] = net.system("h2")[0], auditor
    hidden = [use for row in net.call("h2", "recall") for use in row.get("uses", []) if use.get("decided") == used[scanned]]
    assert hidden and not any(use["new_impression"] or use["item_name"] for use in hidden), hidden

    send(net, changed, "C", K="4.0", NA="140")
    told(net, used[changed], state="changed", new_value="4.0 mmol/L")
    send(net, same, "X", K="4.2", NA="140")
    told(net, used[same], state="withdrawn")
    moved_times(net)
    net.settle()
    net.run("regulator", "recall", "overdue", "--hours", "0")


def moved_times(net):
    """A correction that moves the collection time doubts the one result that it can mean."""
    moved, two_draws, unmarked, outdated, repeated = patients = [net.patient() for _ in range(5)]
    harmless, backdated = net.patient(), net.patient()

    def row(patient, value, days, status="已审核", reported=0.9):
        return patient.row("钾", value, days, 互认项目代码="LAB.K", 单位="mmol/L", 报告单号=f"M{patient.serial}", 状态=status, 报告时间=ago(reported))

    def shown(patient):
        return sorted((r["value"], r["doubtful"]) for r in results(net, "h1", patient) if r.get("value"))

    first = [row(patient, "4.2", 2, "更正" if patient is outdated else "已审核") for patient in (*patients, harmless, backdated)] + [row(two_draws, "4.4", 2.01)]
    net.publish("h1", first)
    until("h2 finds the report", lambda: results(net, "h2", moved))
    decision = recognize(net, moved)
    recognize(net, harmless)
    net.publish("h1", [row(harmless, "4.6", 2.02, "更正", 0.8)], codes=(0, 1), settle=False)
    second = [row(patient, "6.9", 2.02, "更正", 0.8) for patient in (moved, two_draws, repeated)]
    second += [row(repeated, "4.2", 2, "更正", 0.8), row(unmarked, "6.9", 2.02, reported=0.8), row(outdated, "6.9", 2.02, "更正", 1)]
    second += [row(backdated, "6.9", 2.02, "更正", 1)]
    for rows in second, first, second:  # A resend neither ends the doubt nor publishes a value twice.
        net.publish("h1", rows, codes=(0, 1), settle=False)
        assert shown(moved) == [("4.2", True), ("6.9", False)], shown(moved)
        assert ("4.2", True) in shown(backdated), shown(backdated)
    told(net, decision, state="changed")
    # The recall cannot bring the new value, so no notice reassures, and the issuer must telephone a critical one.
    listed = subprocess.run([os.environ["HUREN"], "--home", net.home("h2"), "--lang", "en", "recall", "list"], capture_output=True, text=True).stdout
    assert "4.2 mmol/L → (in doubt until" in listed, listed
    (answer,) = net.run("h2", "lookup", "--patient", "RI:" + moved.card, "--item", "LAB.K", "--person", "D1", codes=(0, 1))
    assert [caveat["severity"] for caveat in answer["caveats"] if "4.2 mmol/L is in doubt" in caveat["text"]] == ["critical"], answer["caveats"]
    net.settle()
    assert calls(net) == [f"M{moved.serial}"], calls(net)
    assert not [patient.serial for patient in patients[1:] if any(doubtful for _, doubtful in shown(patient))]


def test_by_drive(network):
    """Without copies of the records, the value needs a request and an answer, and the issuer's task lasts as long."""
    net = network(HR_OFFLINE="1", HR_REPLICATION="index")
    os.makedirs(drive := net.work + "/a/drive")

    def visit(*names):
        for name in names:
            net.run(name, "bundle", "exchange", drive, codes=(0, 1))

    def has_value():
        return uses(net).get(decision, {}).get("new_value") == "6.9 mmol/L"

    patient = net.patient()
    net.run("authority", "charter", "export", net.work + "/charter")
    for name in "h1", "h2":
        net.run(name, "charter", "adopt", net.work + "/charter")
    send(net, patient, "F", K="4.2")
    until("h2 gets the report", lambda: visit("h1", "h2") or any(r.get("value") for r in results(net, "h2", patient)))
    decision = recognize(net, patient)
    send(net, patient, "R", K="4.2")
    visit("h2", "h1", "h2", "h1")
    assert uses(net)[decision]["state"] == "withdrawn" and not calls(net)
    send(net, patient, "F", K="6.9")
    for name in ["h1", "h2"] * 4:
        assert has_value() or calls(net) == [f"R{patient.serial}"], f"no task before the drive reaches {name}, which knows {uses(net)}"
        visit(name)
    assert has_value() and uses(net)[decision]["critical"] and not calls(net)

    visit("h1", "h2")
    net.run("h2", "doctor", "--setup", "--http", "127.0.0.1:0")
    net.start("h2")
    order = net.order("h2", net.patient(), ["钾"])
    for said in order.launched, order.sign():
        assert datetime.datetime.fromisoformat(said["known_until"]) <= datetime.datetime.now(BEGUN.tzinfo) and said["known_text"] in order.text, said
    assert not order.launched["interrupt"]


def test_issuer_away(network):
    """The reader gets the entry from other members, and its open summary says that the correction is critical."""
    net = network(3, HR_REPLICATION="index", HR_SETTINGS="open_summaries=true")
    patient = net.patient()
    send(net, patient, "F", K="4.2")
    net.settle()
    decision = recognize(net, patient)
    net.stop("h2")
    send(net, patient, "C", K="6.9")
    net.stop("h1")
    net.start("h2")
    told(net, decision, state="awaited", critical=True)
    net.start("h1")
    told(net, decision, state="changed", new_value="6.9 mmol/L")


def test_disputed(network):
    """With full replication, a third hospital reads only its own copy."""
    net = network(3, HR_REPLICATION="full")
    right, wrong, other = [net.patient() for _ in range(3)]

    def is_offered(patient, item="LAB.K"):
        net.settle()
        return [r["preselected"] for r in results(net, "h3", patient, item) if r.get("value")] == [True]

    for patient, reason in (right, "patient"), (wrong, "value"), (other, "patient"):
        send(net, patient, "F", K="4.2", NA="140")
        assert is_offered(patient)
        net.run("h2", "doubt", results(net, "h2", patient)[0]["decisions"][0]["decided"], reason)
        until("h3 stops preselecting it", lambda: not is_offered(patient))
    send(net, right, "F", K="4.2", NA="140")
    assert not is_offered(right), "a resend is no answer"
    assert not [row for row in net.run("h3", "recall", "list") if row["side"] == "heard"]
    doubt = next(row["doubt"] for row in net.run("h1", "doubt", "list", codes=(1,)) if row["report_id"] == f"R{right.serial}")
    net.run("h1", "doubt", "answer", doubt, "confirmed")
    assert is_offered(right) and not is_offered(wrong, "LAB.NA")
    send(net, wrong, "C", K="4.5")
    until("the correction ends the mark on the rest of the report", lambda: is_offered(wrong, "LAB.NA"))

    def answers():
        return [row["answer"] for name in ("h1", "h2") for row in net.run(name, "doubt", "list", codes=(0, 1)) if row["report"] == f"R{other.serial}"]

    send(net, other, "C", K="4.5")
    until("the correction is marked too", lambda: not is_offered(other))
    assert not is_offered(other, "LAB.NA") and answers() == [None, None], "a correction says nothing about the patient"
    send(net, other, "R", K="4.5", NA="140")
    until("the withdrawal answers the dispute", lambda: answers() == ["withdrawn", "withdrawn"])
    send(net, other, "F", K="4.4", NA="140")
    until("the reissue opens it again", lambda: answers() == [None, None])
    assert not is_offered(other) and not is_offered(other, "LAB.NA")


@pytest.mark.parametrize("replication", ["full", "index"])
def test_dispute_crosses_correction(network, replication):
    """Each report is disputed at h2 and changed at h1 before the drive travels."""
    net = network(HR_OFFLINE="1", HR_REPLICATION=replication)
    os.makedirs(drive := net.work + "/a/drive")

    def visit(*names):
        for name in names:
            net.run(name, "bundle", "exchange", drive, codes=(0, 1))

    def offered():
        return [r["preselected"] for patient in patients for r in results(net, "h2", patient, "LAB.NA") if r.get("value")]

    def open_disputes(name):
        return net.run(name, "doubt", "list", "--open", codes=(0, 1))

    net.run("authority", "charter", "export", net.work + "/charter")
    for name in "h1", "h2":
        net.run(name, "charter", "adopt", net.work + "/charter")
    whole, part, reissued = patients = [net.patient() for _ in range(3)]
    for patient in patients:
        send(net, patient, "F", K="4.1", NA="140")
    until("h2 gets the reports", lambda: visit("h1", "h2") or offered() == [True] * 3)
    for patient, reason in zip(patients, ["patient", "value", "patient"]):
        net.run("h2", "doubt", results(net, "h2", patient, "LAB.NA")[0]["decisions"][0]["decided"], reason)
    send(net, whole, "C", K="4.3", NA="140")
    send(net, part, "C", K="4.3")
    send(net, reissued, "R", K="4.1", NA="140")
    send(net, reissued, "F", K="4.3", NA="140")
    for _ in range(3):
        visit("h1", "h2")
        assert not any(offered())
    assert offered() == [False] * 3 and len(open_disputes("h1")) == len(open_disputes("h2")) == 3

    for dispute in open_disputes("h1"):
        net.run("h1", "doubt", "answer", dispute["doubt"], "confirmed")
    until("the confirmations end the warnings", lambda: visit("h1", "h2") or offered() == [True] * 3)
    assert not open_disputes("h2")


@pytest.mark.variant
def test_older_reader(network):
    """h2 runs release 0.7.0, and so does the auditor.  h3 runs this one.  With full copies, neither reader fetches anything."""
    present, old = os.environ["HUREN"], released("22b6d780")
    os.environ["HUREN"] = old
    net = network(3, HR_REPLICATION=os.environ.get("HR_REPLICATION", "full"))
    net.stop("h1", "h3")
    os.environ["HUREN"] = net.file("huren", f'#!/bin/sh\ncase "$*" in */a/h[13]\\ *) exec "{present}" "$@" ;; esac\nexec "{old}" "$@"\n')
    os.chmod(os.environ["HUREN"], 0o700)
    net.start("h1", "h3")
    until("h1 names the old nodes", lambda: {task["about"] for task in net.todo("h1") if task["kind"] == "old_release"} >= {"h2"})
    at_once, later, corrected = patients = [net.patient() for _ in range(3)]

    def acknowledged(count):
        until(f"{count} notices are acknowledged", lambda: sum(bool(row.get("acknowledged_at")) for row in net.run("h1", "recall", "list", codes=(0, 1))) == count, 60)

    def contacts():
        tasks = [row for row in net.run("h1", "recall", "list", codes=(0, 1)) if row["side"] == "telephone"]
        return {row["report_id"]: [contact["institution"] for contact in row["contacts"]] for row in tasks}, tasks

    for patient in patients:
        send(net, patient, "F", K="4.2")
    net.settle()
    used = [recognize(net, patient) for patient in patients]
    for patient in patients:
        net.run("h3", "outcome", results(net, "h3", patient, "LAB.K", "--person", "D1")[0]["decisions"][0]["decided"], "recognized", "--person", "D1")
    for patient in at_once, later:
        send(net, patient, "R", K="4.2")
    acknowledged(4)
    send(net, at_once, "F", K="6.9")
    send(net, later, "F", K="4.4")
    acknowledged(8)
    send(net, later, "C", K="6.8")
    send(net, corrected, "C", K="6.7")
    acknowledged(12)
    told(net, used[2], new_value="6.7 mmol/L")
    net.settle()
    wanted = {f"R{patient.serial}": ["h2"] for patient in (at_once, later)}
    assert contacts()[0] == wanted, contacts()
    net.stop("h1")
    net.start("h1")
    assert contacts()[0] == wanted, contacts()
    for task in contacts()[1]:
        net.run("h1", "recall", "done", str(task["by"]))
    assert not calls(net)
    net.settle()
    net.run("regulator", "audit", "verify")
    net.run("regulator", "recall", "overdue", "--hours", "0")
