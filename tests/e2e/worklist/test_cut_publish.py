# Tier: change
# Goal: after a Publish that was cut short, the clinic's page says what other hospitals get, and her Delete takes back only that.
# Method: tests/inject/cut_call.c kills the page's process just before it sends the report, or stores the outcome.
import os
import pathlib

import pytest

from clerk import HEADINGS, Clerk, lines, seen, visitor
from harness import WORK
from network import Network
from nodes import run_command

ORDER = pathlib.Path(WORK, "cut")


@pytest.fixture(scope="module")
def net():
    run_command(["cc", "-shared", "-fPIC", "-o", f"{WORK}/cut_call.so", "tests/inject/cut_call.c"], (0,))
    os.environ.update(HR_CUT_FILE=str(ORDER), LD_PRELOAD=f"{os.environ.get('LD_PRELOAD', '')} {WORK}/cut_call.so")
    return Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1")


@pytest.fixture(scope="module")
def clerk(net):
    return Clerk(net)


def publish_until(clerk, call, count):
    page = clerk.page()
    ORDER.write_text(f"{call} {count}")
    assert clerk.publish(page).status == 500 and not ORDER.exists()


def test_a_report_that_has_left_is_published(net, clerk):
    who = visitor(net)
    clerk.upload(*lines(who, K="4.4"))
    publish_until(clerk, "worklist-put", 2)
    net.settle()
    assert clerk.states(who) == ["published"] and seen(net, who) == [("K", "4.4")]

    clerk.press(clerk.report(who), "remove")
    net.settle()
    assert seen(net, who) == []


def test_deleting_an_unsent_draft_leaves_the_report_of_another_route(net, clerk):
    who = visitor(net)
    net.run("h1", "--member", "h3", "import", net.file("day.csv", "\n".join([HEADINGS, *lines(who, K="4.4")])))
    clerk.upload(*lines(who, K="4.4"))
    publish_until(clerk, "publish", 1)
    assert clerk.states(who) == ["ready"]

    clerk.press(clerk.report(who), "remove")
    net.settle()
    assert seen(net, who) == [("K", "4.4")]
