# Tier: change
# Goal: a node tells its own trouble from a sender's.  It refuses what would never succeed, asks for the rest again, announces
# a long outage to the others, and dates nothing by a clock that its peers are about to overrule.
# Method: two real hospitals.  Full disks are in test_morning.py.
import io
import json
import os
import pathlib
import signal
import socket
import urllib.error
import urllib.request
import zipfile

import pytest

from network import ago
from nodes import until

LINE = "镜下见腺体排列规则，细胞无异型。"
POTASSIUM = dict(互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3")


def message(patient, value="4.1", status="F", more="", reported_days=0.9):
    """All messages state the same time of examination."""
    examined, reported = (ago(days).translate(str.maketrans("", "", "- :")) for days in (1, reported_days))
    return (f"MSH|^~\\&|LIS|H|||{reported}||ORU^R01|{patient.serial}-{value}|P|2.5||||||UNICODE UTF-8\rPID|1||{patient.card}^^^^NI||{patient.name}\r"
            f"OBR|1||R{patient.serial}|^电解质|||{examined}{'|' * 15}{reported}||CH|{status}\rOBX|1|NM|2823-3^钾^LN||{value}|mmol/L|3.5-5.3||||{status}\r{more}")


def post(net, name, path, body):
    url, token = net.system(name)
    try:
        answer = net.browser.open(urllib.request.Request(url + path, body.encode(), {"Authorization": "Bearer " + token, "Accept": "application/json"}), timeout=120)
    except urllib.error.HTTPError as refusal:
        answer = refusal
    return answer.status, json.load(answer)


def send(net, text):
    status, outcomes = post(net, "h1", "/api/v1/results", text)
    assert status == 200, outcomes
    return outcomes


def notices(net, visit):
    return [use for row in net.call("h2", "recall", cursor="start") for use in row.get("uses", ()) if use.get("encounter") == visit]


@pytest.mark.parametrize("segments", [
    "OBX|2|TX|X^所见||" + "~".join([LINE] * 3200) + "||||||F\r",
    "OBX|2|NA|X^曲线||" + "~".join(["123"] * 24000) + "||||||F\r",
    "NTE|1||" + "~".join(map(str, range(24000))) + "\r",
    f"NTE|1||{LINE * 2}\r" * 1600 + "NTE|1||好\r" * 400], ids=["text", "curve", "note", "notes"])
def test_many_lines_within_the_limits_are_published(net, segments):
    assert [one["outcome"] for one in send(net, message(net.patient(), more=segments))] == ["published"]


def long_text(patient):
    return message(patient, more="OBX|2|TX|X^所见||" + "~".join([LINE] * 4000) + "||||||F\r")


def note_for_many_orders(patient):
    """Each report gets a copy of the patient's note."""
    head, order = message(patient).split("OBR|1||R")
    return head + "NTE|1||" + "x" * 1_000_000 + "\r" + "".join(f"OBR|{n}||R{n}-{order}" for n in range(1, 101))


@pytest.mark.parametrize("write, limit", [(long_text, "160 KiB"), (note_for_many_orders, "256 MiB")])
def test_a_message_past_a_limit_waits_and_the_next_one_goes_on(net, write, limit):
    waiting = len(net.run("h1", "quarantine", "list", codes=(0, 1)))
    outcomes = {one["outcome"]: one for one in send(net, write(net.patient()) + message(net.patient()))}
    assert set(outcomes) == {"refused", "published"} and limit in outcomes["refused"]["reason"]
    assert len(net.run("h1", "quarantine", "list", codes=(0, 1))) == waiting + 1


def test_a_body_with_too_many_members_is_refused(net):
    status, problem = post(net, "h2", "/cds-services/huren-order-sign", '{"hook":"order-sign","x":[' + "0," * 4_000_000 + "0]}")
    assert status == 413 and "4 million" in problem["detail"]


def test_unreadable_tokens_ask_for_a_retry_and_end_no_page(net):
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "4.1", **POTASSIUM)])
    page, tokens = net.order("h2", patient, ["钾"]), pathlib.Path(net.home("h2"), "tokens")
    tokens.rename(kept := tokens.with_suffix(".kept"))
    tokens.mkdir()
    try:
        assert post(net, "h2", "/api/v1/status", "{}")[0] == 503
        with pytest.raises(urllib.error.HTTPError, match="503"):
            page.accept()
    finally:
        tokens.rmdir()
        kept.rename(tokens)
    assert page.accept().sign()["lines"][0]["action"] == "drop"


@pytest.mark.parametrize("other, critical", [("6.9", True), ("4.6", False)])
def test_a_contradicted_value_causes_a_notice(net, other, critical):
    def notice():
        return [(use.get("new_value"), use["critical"]) for use in notices(net, visit) if use["state"] != "awaited"]

    def telephone_tasks():
        return sum(task["kind"] == "critical_correction" for task in net.todo("h1"))

    patient, visit, both, tasks = net.patient(), "V" + other, f"现已存疑：4.1 mmol/L; {other} mmol/L", telephone_tasks()
    in_english = f"now in doubt: 4.1 mmol/L; {other} mmol/L"
    send(net, message(patient, "4.1", "C"))
    net.settle()
    net.order("h2", patient, ["钾"], encounter_id=visit).accept()
    send(net, message(patient, other, "C"))
    assert until("the notice arrives", notice, 60) == [(in_english, critical)]
    assert telephone_tasks() == tasks + critical
    listed = " ".join(net.text("h2", "--lang", "en", "recall", "list").split())
    assert in_english in listed and "contradicted by another value" in listed
    page = net.order("h2", patient, ["钾"])
    assert ("危急值 钾 6.9" in page.text) == critical and both in page.text and not page.preselected()
    token = net.run("h2", "token", "new", "--role", "doctor", "--name", "D1")[0]["token"]
    url = net.system("h2")[0]
    page.load(url + "/login", f"token={token}".encode()).load(url + "/corrections")
    assert f"4.1 mmol/L → {both}" in page.text, page.text

    # The laboratory settles it for the other value.
    send(net, message(patient, other, "C", reported_days=0.5))
    until("the notice names the right value", lambda: notice() == [(f"{other} mmol/L", critical)], 60)


def test_each_further_value_causes_a_notice_and_is_called_no_correction(net):
    def unread(visit):
        return [(use.get("new_value"), use["critical"]) for use in notices(net, visit)
                if use["outcome"] == "recognized" and use["state"] == "changed" and not use["read_at"]]

    def told():
        return json.dumps(net.ask("h2", "lookup", patient, ["钾"], language="en"))

    patient, unused = net.patient(), net.patient()
    for one, value in (patient, "4.1"), (unused, "4.1"), (unused, "4.6"):
        send(net, message(one, value))
    net.settle()
    first = net.order("h2", patient, ["钾"], encounter_id="first").accept()
    send(net, message(patient, "4.6"))
    until("the first notice arrives", lambda: unread("first"), 60)
    assert "CONTRADICTED, 4.1 mmol/L \\u2192 now in doubt: 4.1 mmol/L; 4.6 mmol/L" in told() and "CORRECTED" not in told()
    assert "数值矛盾" in first.load(first.url).text and "已更正" not in first.text and "更正为" not in first.text
    archive = net.browser.open(urllib.request.Request(first.url + "/chart.zip", headers={"Accept-Language": "zh-CN"}), timeout=60).read()
    assert "采用后出现矛盾的数值" in zipfile.ZipFile(io.BytesIO(archive)).read("accepted.html").decode()
    assert net.text("h2", "--lang", "en", "lookup", "--patient", "RI:" + unused.card, "--item", "LAB.K").count("NOT SUGGESTED") == 2
    assert "已更正" not in net.order("h2", unused, ["钾"]).text.partition("项医嘱")[2]

    # One physician reads the notice, and another accepts the value in spite of its doubt.
    accepted, = [use for use in notices(net, "first") if use["outcome"] == "recognized"]
    net.call("h2", "outcome", decision=accepted["decided"], what="read", person="D1")
    assert not unread("first")
    assert "4.1" in net.order("h2", patient, ["钾"], encounter_id="second", person="D2").accept().sign()["record"]
    send(net, message(patient, "6.9"))
    until("the first physician is told again", lambda: unread("first") == [("now in doubt: 4.1 mmol/L; 4.6 mmol/L; 6.9 mmol/L", True)], 60)
    until("the second is told too", lambda: unread("second") == [("now in doubt: 4.1 mmol/L; 6.9 mmol/L", True)], 60)

    # Five values are too long for a notice, which then names none rather than some.
    send(net, message(patient, "4.7"))
    until("four values are named", lambda: unread("first") == [("now in doubt: 4.1 mmol/L; 4.6 mmol/L; 6.9 mmol/L; 4.7 mmol/L", True)], 60)
    send(net, message(patient, "4.8"))
    until("the list is left out", lambda: unread("first") == [("now in doubt: …", True)], 60)


def test_a_value_in_doubt_is_not_named_as_its_own_rival(net):
    """A further value is linked only to the first one, so the user of the second cannot read it."""
    def notice():
        return [use["new_value"] for use in notices(net, "alone") if use["outcome"] == "recognized" and use["state"] == "changed"]

    patient = net.patient()
    for value in "4.1", "4.6":
        send(net, message(patient, value))
    net.settle()
    second, = [one for one in net.ask("h2", "lookup", patient, ["钾"], encounter_id="alone")["results"] if one.get("value") == "4.6"]
    net.call("h2", "outcome", decision=second["decisions"][0]["decided"], what="recognized", person="D1")
    send(net, message(patient, "4.8"))
    assert until("the notice arrives", notice, 60) == ["now in doubt: …"]


def test_many_values_of_one_time_flood_no_log(net):
    def newest_leaf():
        return max(result["leaf"] for result in net.ask("h1", "lookup", patient, ["钾"])["results"])

    patient = net.patient()
    for hundredths in range(12):
        send(net, message(patient, f"4.{hundredths:02}"))
    before = newest_leaf()
    send(net, message(patient, "4.99"))
    assert newest_leaf() - before == 8 + 1


def test_a_port_that_stays_closed_becomes_a_gap(net, clock):
    def gaps():
        return [one["institution"] for one in net.ask("h2", "lookup", patient, ["LAB.K"]).get("unseen", ()) if one.get("source_unreadable")]

    patient = net.patient()
    with socket.create_server(("127.0.0.1", 0)) as taken:
        net.stop("h1")
        net.configure("h1", f"mllp: 127.0.0.1:{taken.getsockname()[1]}")
        net.start("h1")
        until("the daemon has met the taken port", lambda: "huren mllp ended" in pathlib.Path(net.home("h1"), "serve.log").read_text())
        clock.advance(minutes=6)
        until("the operator is told", lambda: "MLLP listener is down" in str(net.todo("h1")))
        assert gaps() == []
        clock.advance(minutes=5)
        until("the gap is announced", lambda: gaps() == ["h1"], 60)
    until("the gap ends", lambda: gaps() == [])

    # So does a code map that stays faulty.
    codemap = pathlib.Path(net.home("h1"), "codemap.csv")
    codemap.write_text("local_code,item\nK,LAB.NOTHING\n")
    until("the operator is told of the map", lambda: f"{codemap}" in str(net.todo("h1")))
    assert gaps() == []
    clock.advance(minutes=11)
    until("the map's gap is announced", lambda: gaps() == ["h1"], 60)
    codemap.unlink()
    until("the map's gap ends", lambda: gaps() == [])


def sessions(net, name):
    return net.run(name, "status", codes=(0, 1))[0]["wire"]["sessions"]


def test_clock_jumps_leave_no_sessions_behind(net, clock):
    for _ in range(4):
        clock.advance(hours=6)
        until("the new time is agreed", lambda: not any(net.network(name)["clock_wrong"] for name in ("h1", "h2")))
    until("each of three peers has a session in each direction at most", lambda: sessions(net, "h2") <= 6, 60)


@pytest.mark.parametrize("hours", [8, -8])
def test_a_start_with_a_wrong_clock_logs_no_wrong_time(net, clock, hours):
    """A notice awaits h2, and its issuer is the first to connect.  The charter is older than the error."""
    patient, visit, log = net.patient(), f"V{hours}", pathlib.Path(net.home("h2"), "serve.log")
    net.publish("h1", [patient.row("钾", "4.1", days=0, **POTASSIUM)])
    net.order("h2", patient, ["钾"], encounter_id=visit).accept()
    net.stop("h2")
    net.systems.pop("h2")
    net.publish("h1", [patient.row("钾", "4.4", days=0, **POTASSIUM)], settle=False)

    late = [int(pathlib.Path(net.home(name), "serve.pid").read_text()) for name in ("authority", "regulator")]
    try:
        for pid in late:
            os.kill(pid, signal.SIGSTOP)
        net.script("start", net.home("h2"), HR_AHEAD_S=str(3600 * hours))
        until("the issuer disputes the clock", lambda: "the clock of h1 differs" in log.read_text())
    finally:
        for pid in late:
            os.kill(pid, signal.SIGCONT)
    until("the clock is overruled", lambda: "uses the time of the other members" in log.read_text(), 60)
    until("the notice arrives", lambda: notices(net, visit))

    net.stop("h2")
    net.systems.pop("h2")
    net.start("h2")
    net.ask("h2", "lookup", patient, ["LAB.K"])
    net.settle()
    assert [one for one in net.run("h2", "audit", "verify", "exch", codes=None) if one.get("finding") == "time"] == []
