# Tier: change
# Goal: a correction is told once for its report.  While its values are awaited, every notice has the telephone number and says
# whether it is critical, and noting it never hides the value that follows.
# Method: it carries a USB drive step by step, and reads pages, commands and JSON after each step.
"""The notices of a corrected panel, by USB drive and without full replication."""
import itertools
import os
import html
import re
import subprocess
import urllib.parse

import pytest

from harness import WORK
from http_node import Node
from network import Network, ago
from nodes import until
from session import Session

TELEPHONE = "0717-5550011"
DRIVE = WORK + "/a/drive"
PANEL = {"K": ("钾", "4.2", "3.5-5.3"), "NA": ("钠", "140", "137-147"), "CL": ("氯", "102", "99-110"), "CA": ("钙", "2.3", "2.1-2.6")}
versions = itertools.count(1)


@pytest.fixture(scope="module")
def net():
    net = Network(WORK, HR_OFFLINE="1", HR_REPLICATION="index", HR_TELEPHONE=TELEPHONE)
    os.makedirs(DRIVE)
    net.run("authority", "charter", "export", WORK + "/charter")
    for hospital in "h1", "h2":
        net.run(hospital, "charter", "adopt", WORK + "/charter")
    net.run("h2", "doctor", "--setup", "--http", "127.0.0.1:0")
    net.start("h2")
    return net


def visit(net, *names):
    for name in names:
        net.run(name, "bundle", "exchange", DRIVE, codes=(0, 1))


def issue(net, patient, status="已审核", **values):
    time = ago(1 - next(versions) / 100)
    net.publish("h1", [patient.row(name, values.get(code, normal), 互认项目代码="LAB." + code, 单位="mmol/L", 参考区间=interval, 状态=status, 报告时间=time)
                       for code, (name, normal, interval) in PANEL.items()], codes=(0, 1), settle=False)
    visit(net, "h1", "h2")


def text(net, *command):
    return subprocess.run([os.environ["HUREN"], "--home", net.home("h2"), *command], capture_output=True, text=True).stdout


def unread(net, cursor="start"):
    rows = net.call("h2", "recall", cursor=cursor)
    return [(use["state"], use["critical"]) for row in rows for use in row.get("uses", []) if use["outcome"] == "recognized"]


def polled(net):
    return [use for row in net.call("h2", "recall", cursor="start") for use in row.get("uses", []) if use["outcome"] == "recognized"]


def expect(net, states, *carried):
    until(lambda: f"{states} are unread, and not {unread(net)}", lambda: visit(net, *carried) or sorted(unread(net)) == states)


def order(net, patient):
    return net.order("h2", patient, ["电解质"])


def note(page):
    (decision,) = re.findall('/read" name=decision value="(.*?)"', page.html)
    return page.load(urllib.parse.urljoin(page.action, "read"), urllib.parse.urlencode(page.fields | {"decision": decision}).encode())


def table(physician, path):
    """Return the page, and a function that presses its one button."""
    shown = physician.get(path).text
    (form,) = re.findall(f"(?s)action=\\S*{path}>(.*?)</form>", shown)
    fields = urllib.parse.urlencode([(name, html.unescape(value)) for name, value in re.findall(r'type=hidden name=(\w+) value="?([^">]*)', form)])

    def press(status=303):
        assert physician.send("POST", path, fields).status == status
    return shown, press


def test_notices_of_a_corrected_panel(net):
    physician = Session.of_new_token(Node(net.home("h2")), "doctor,operator", "--name", "D1")
    patient = net.patient()
    issue(net, patient)
    page = until("the values arrive", lambda: visit(net, "h2", "h1", "h2") or (one := order(net, patient)).accepts and one)
    assert len(page.accept().sign()["recognized"]) == 4

    issue(net, patient, K="4.4")
    expect(net, [("awaited", False)] * 4)
    page, cursor = order(net, patient), net.call("h2", "recall", cursor="start")[-1]["cursor"]
    assert page.text.count("已更正") == 1 and "含【危急值】" not in page.text and "CRITICAL" not in text(net, "todo") + text(net, "recall", "list"), page.text
    assert note(page).text.count("已更正") == 1 and not unread(net), page.text

    issue(net, patient, K="6.9")
    expect(net, [("awaited", True)] * 4)
    assert len(unread(net, cursor)) == 4
    for said in text(net, "todo"), text(net, "recall", "list"):
        assert said.count("CRITICAL") == 1 and said.count(TELEPHONE) == 1, said
    until("the banner says so", lambda: re.search(f"withdrawn 1 report.*critical.*{TELEPHONE}", physician.get("/").text))
    page = order(net, patient)
    assert re.search("Hospital 1.{,30}U 盘", page.text) and "h1" not in page.text, page.text
    (red,) = re.findall(r'<p class="\w+ critical">(.*?)</p>', page.html)
    assert "危急值" in red and TELEPHONE in red and "钠 140" in red, red
    answer = net.ask("h2", "lookup", patient, ["电解质"])
    assert len(answer["corrections"]) == sum("acknowledge" in caveat for caveat in answer["caveats"]) == 4, answer
    tables = table(physician, "/corrections"), table(physician, "/recalls")
    assert all(shown.split("<table")[1].count(words) == 1 for shown, _ in tables for words in (TELEPHONE, "has a critical value")), tables
    assert "corrected it; the notice came on" in tables[1][0], "the node does not know when the issuer acted"

    # The value arrives while these three pages are open, and after a program has polled.
    uses = polled(net)
    expect(net, [("changed", True)], "h2", "h1", "h2")
    for _, press in tables:
        press(409)
    for use in uses:
        net.call("h2", "outcome", decision=use["decided"], what="read", **{name: use[name] for name in use.keys() & {"seen"}})
    assert unread(net) == [("changed", True)]
    assert "→ 6.9" in note(page).text and unread(net) == [("changed", True)], page.text
    assert note(page) and not unread(net)

    issue(net, patient, "未审核", K="6.9")
    expect(net, [("withdrawn", False)] * 4, "h2", "h1", "h2")
    table(physician, "/corrections")[1]()
    assert not unread(net)
    issue(net, patient, K="5.0", NA="145", CL="108", CA="2.5")
    expect(net, [("changed", False)] * 4, "h2", "h1", "h2")
    assert "used 1 result that was later corrected" in text(net, "todo") and text(net, "recall", "list").count("4.2 mmol/L → 5.0") == 1, text(net, "todo") + text(net, "recall", "list")
    page = order(net, patient)
    assert page.text.count("已知悉") == 1 and all("→ " + value in page.text for value in ("5.0", "145", "108", "2.5")), page.text
    use = polled(net)[0]
    net.run("h2", "outcome", use["decided"], "read", "--seen", use["seen"])
    assert len(unread(net)) == 3
    table(physician, "/recalls")[1]()
    assert "later corrected" not in text(net, "todo") and len(unread(net)) == 3, "telling ends the operator's task, but acknowledges nothing"
    table(physician, "/corrections")[1]()
    assert not unread(net)
