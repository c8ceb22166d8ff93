# Tier: change
# Goal: on the pages of medical affairs and the commission, tables add up to what the audit counts, numbers open their cases,
# uploads account for every row, names stay text, edits survive a restore, and the commission sees no physician.
# Method: four hospitals get an invented history; office_work.py uses the pages, and reads the workbooks with openpyxl.
import os

import pytest

from nodes import until
from office_work import edit, kept, start, wait_for_figures
from offices import Office


@pytest.fixture(scope="module")
def net(work):
    return start(work)


def test_the_pages_of_both_offices(net):
    edit()


def test_the_commission_sees_an_outage(net):
    net.run("h4", "backup", f"{net.work}/backup", "--unencrypted")
    net.stop("h4")
    until("the regulator misses h4", lambda: any(m["institution"] == "h4" and m["fails"] for m in net.network("regulator")["members"]), 270)
    assert "so others cannot fetch its results" in Office("regulator", "commission").get("members").text


def test_edits_survive_a_restore(net):
    os.rename(net.home("h4"), f"{net.work}/old")
    net.run("h4", "restore", f"{net.work}/backup")
    net.start("h4")
    wait_for_figures(net, "h4")
    kept(Office("h4", "affairs"))
