# Tier: change
# Goal: the worker applies a changed mapping newest report first, survives a kill, and corrects each report exactly once.
# Method: a page changes a code that every report has, and the node is killed meanwhile.  HR_ALL_ROUNDS=1 takes 20,000 reports.
import os
import pathlib
import signal

from form_filling import Page
from http_node import Node
from nodes import until
from session import Session

REPORTS = 20000 if os.environ.get("HR_ALL_ROUNDS") else 2500


def log_size(net):
    return next(log["size"] for log in net.network("h1")["logs"] if "/h1/pub" in log["origin"])


def tasks(net):
    return [task["text"] for task in net.todo("h1") if task["kind"] == "meanings"]


def items(net, patient):
    results = net.run("h1", "lookup", "--patient", "RI:" + patient.card, "--all", codes=(0, 1, 2))[0]["results"]
    return [one["item"] for one in results if one.get("value")]


def remap(operator, item):
    listed = Page(operator, "/codes").form("/codes/list", "search").fill(search="1035").send()
    return listed.form("/codes/list", "key0").fill(new0=item).send().form("/codes/agreed").send().text


def test_a_large_change_finishes_after_a_kill(network):
    net = network(1)
    patients = [net.patient() for _ in range(REPORTS)]
    net.run("h1", "map", "1035", "LAB.K")
    net.publish("h1", [patient.row("XM35", "4.10", 项目代码="1035", 单位="mmol/L") for patient in patients], settle=False)
    before = log_size(net)

    said = remap(Session.of_new_token(Node(net.home("h1")), "operator"), "尿素")
    assert "So far: 1000 corrected" in said and "has reached the reports of" in said, said
    assert items(net, patients[-1]) == ["LAB.UREA"], "the page has begun with the newest report"

    until("the worker has gone on", lambda: log_size(net) > before + 1000)
    os.kill(int(pathlib.Path(net.home("h1"), "serve.pid").read_text()), signal.SIGKILL)
    net.stop("h1")
    net.start("h1")
    until("the work has ended", lambda: not tasks(net), 600)
    assert log_size(net) == before + REPORTS
    assert [items(net, patients[n]) for n in (0, REPORTS // 2)] == [["LAB.UREA"]] * 2

    # The oldest reports are at the end of the log now, but the next change still begins with the newest.
    remap(Session.of_new_token(Node(net.home("h1")), "operator"), "葡萄糖")
    assert items(net, patients[-1]) == ["LAB.GLU"]
