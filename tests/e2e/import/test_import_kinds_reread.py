# Tier: change
# Goal: rereading what an older release published causes no duplicate, and no recall unless it reveals a critical flag.
# Method: only the publisher is updated.  The reader and the auditor stay at that release, and must also follow later corrections.
"""An earlier release publishes and reads.  Then the publisher is upgraded, and imports everything again."""
import collections
import itertools
import os
import time
import urllib.request

import pytest

import kinds_by_routes as kinds
import lib
import without_values
from harness import HUREN, WORK, needs_odbc, old_release
from network import OLD_IS_0_8
from nodes import until

pytestmark = needs_odbc("SQLite3")


@pytest.fixture(scope="module")
def net():
    os.environ["HUREN"] = old_release()
    return kinds.start(WORK)


def upload(net, *reports, sent=None):
    url, token = net.system("h1")
    for r in reports:
        message = lib.hl7(r, "web").replace(f"{r['reported']:%Y%m%d%H%M}", f"{sent or r['reported']:%Y%m%d%H%M}", 1)
        net.browser.open(urllib.request.Request(url + "/api/v1/results", message.encode(), {"Authorization": "Bearer " + token}), timeout=60)


def items_of(r):
    return [x.get("item") or "" for x in lib.seen(r["card"])]


def notices(net):
    return [(row["report_id"], row["what"]) for row in net.run("h1", "recall", "list", codes=(0, 1)) if row and row["side"] != "telephone"]


def test_everything_is_imported_again(net):
    choices = [(kind, "corrected") for kind in (kinds.words, kinds.pdf, kinds.drugs, kinds.imaging)] + [(kinds.imaging, "critical")]
    stories = [kinds.Story(7, *choice, False, route, received=True) for choice, route in itertools.product(choices, kinds.ROUTES)]
    kinds.deliver(net, stories, 0)
    first = lib.count["patient"]
    checks = {name: case() for name, case in without_values.CASES.items() if name.startswith(("drugs-", "remark-", "warning-", "words-in", "words-growth"))}
    for row in lib.result("SG", "比重", "1.015"), lib.result("LEU", "白细胞", "70", "cells/µL"):  # Only the first gets a row in the code map.
        lib.send("database", [strip := lib.report("尿常规", "尿液", [row])], "strip")
    # 0.8.0 took a spot urine for that of a day.  The code map has no row for these.
    urines = [lib.report("检验", "尿液", [lib.result(code, "尿香草扁桃酸", "12")]) for code in ("V1", "V2")]
    study = lib.report("胎儿双肾彩超", "", [], impression="未见异常")
    upload(net, urines[1], study)
    for route in "fhir", "cda", "hl7", "csv":
        lib.send(route, [without_values.electrolytes(impression="标本溶血，建议复查")])
    lib.send("csv", [lib.report("生化", "血清", [lib.result("MG", "镁", "0.9", "mmol/L"), lib.result("CA", "钙", "2.3", "mmol/L")], impression="未见异常")])
    without_values.culture_by_purpose()
    net.settle()
    last, lib.count["patient"] = lib.count["patient"], first
    for card in [lib.patient() for _ in range(first, last)]:
        lib.look(card)  # The reader gets a recall of whatever it has opened.
    for story in stories:
        story.recognize(net)

    withdrawn = lib.report("骨髓细胞学检查", "骨髓", [], findings="增生活跃", impression="缺铁性贫血")
    for message in lib.hl7(withdrawn, "rows"), lib.hl7(withdrawn | dict(status="W", reported=lib.at(1, 12)), "rows").replace("|LAB|X", "|LAB|C"):
        lib.run("h1", "import", lib.save("hl7", message))
    assert "1 withdrawn" in lib.run.said, lib.run.said
    lib.imports.pop()  # Only the original comes again.
    time.sleep(1.1)  # The entry must be younger than the code map.
    lib.send("database", urines[:1], "strip")
    net.settle()
    assert [items_of(r) for r in urines] == [["LAB.U24.VMA" if OLD_IS_0_8 else ""]] * 2

    net.stop("h1")
    earlier = os.environ["HUREN"]
    os.environ["HUREN"] = net.file("huren", f'#!/bin/sh\ncase "$*" in */a/h1\\ *) exec "{HUREN}" "$@" ;; esac\nexec "{earlier}" "$@"\n')
    os.chmod(os.environ["HUREN"], 0o700)
    net.start("h1")
    net.systems.clear()
    lib.run("h1", "source", "run", "database1strip", "--all")
    upload(net, urines[1], study, sent=lib.at(1, 18))
    commands, sizes = list(lib.imports), []
    for _ in range(2):
        for command in commands:
            lib.run("h1", *command, *["--all"] * (command[0] == "source"))
        net.settle()
        sizes.append([log["size"] for log in lib.look(card)["as_of"]])
    assert sizes[0] == sizes[1], "the third reading changes something"
    assert not lib.seen(withdrawn["card"]), "a text that was withdrawn row by row is back"
    assert [r["item"] for r in lib.seen(strip["card"])] == ["LAB.UDIP.WBC"]
    assert [items_of(r) for r in urines] == [[""]] * 2, "a wrong item does not stay"

    # 0.8.0 lost the critical flag of an examination on these routes.
    revealed = [s for s in stories if OLD_IS_0_8 and s.key[1] == "critical" and s.route in ("hl7", "fhir", "cda")]
    kinds.await_recalls(net, revealed)
    assert kinds.uses_of(net).keys() - {None} == {d for s in revealed for d in s.decisions.values()}, kinds.uses_of(net)
    until(lambda: f"only {len(revealed)} notices are listed: {notices(net)}", lambda: len(notices(net)) == len(revealed))
    assert not (wrong := {name: bad for name, check in checks.items() if (bad := check())}), wrong
    for story in stories:
        names = collections.Counter(r["name"] for r in story.results(net, everything=True))
        assert names == collections.Counter([x["name"] for x in story.versions[0]["results"]] or story.lines), (story.key, story.route, names)

    kinds.deliver(net, stories, 2)
    kinds.await_recalls(net, [s for s in stories if 2 in s.versions])
    # The operator's own change still recalls, also if the report is sent again before a retry.
    mapped = {route: lib.report("检验", "血清", [lib.result("Q9", "甲乙", "4.1", "mmol/L")]) for route in ("csv", "database")}
    for item, expected in ("LAB.K", "LAB.K"), ("-", ""):
        lib.run("h1", "map", "Q9", item)
        for route, r in mapped.items():
            lib.send(route, [r], "strip")
        net.settle()
        assert [items_of(r) for r in mapped.values()] == [[expected]] * 2
    until("both are recalled", lambda: {r["number"] for r in mapped.values()} <= {n.get("report_id") for n in net.run("h1", "recall", "list", codes=(0, 1))})
    net.run("regulator", "audit", "verify")
