# Tier: change
# Goal: when an allocation fails in the daemon, the web server or an import, and the node is started again, no acknowledged
# report is lost or doubled, and no command or HTTP call has succeeded with a wrong answer (F7).
# Method: tests/inject/fail_alloc.c fails one allocation of one process while reports are published and looked up.
"""PLACES allocations fail in each process"""
import http.client
import mmap
import os
import pathlib
import random
import re

import pytest

from harness import HUREN, WORK
from network import Network

work, library, places = WORK, os.path.dirname(HUREN) + "/libfail_alloc.so", int(os.environ.get("HR_PLACES", 4))
NEVER = 2  # The allocation that makes a count 1 fails.
ACCEPTING = 1  # If this allocation of an idle daemon fails, nng forgets the command's connection without closing it.


@pytest.fixture(scope="module")
def counts():
    """The number of allocations of each process, in a file that the library shares."""
    if not os.path.exists(library):
        pytest.skip(f"{library} is not built: NO ALLOCATION FAILED")
    if re.search(rb"lib[at]san|__[at]san_init", pathlib.Path(HUREN).read_bytes()):
        pytest.skip("HERE: a sanitizer has its own malloc: NO ALLOCATION FAILED")
    os.mkdir(f"{work}/counts")
    counts = {}
    for process in "serve", "console", "import":
        with open(f"{work}/counts/{process}", "w+b") as file:
            file.truncate(8)
            counts[process] = memoryview(mmap.mmap(file.fileno(), 8)).cast("q")
        counts[process][0] = NEVER

    return counts


@pytest.fixture(scope="module")
def net(counts):
    net = Network(work)
    net.stop("h1")
    os.environ.update(HR_FAIL_COUNTS=f"{work}/counts", HR_FAIL_TRACE=f"{work}/place", LD_PRELOAD=f"{library}:{os.environ.get('LD_PRELOAD', '')}")
    net.start("h1")
    return net


@pytest.fixture(scope="module")
def seen_at_h1(net):
    """A patient of h2, whom h1 looks up."""
    seen_at_h1 = net.patient()
    net.publish("h2", rows_of(seen_at_h1))
    net.system("h1")
    return seen_at_h1


def rows_of(patient):
    return [patient.row("钾", f"4.{patient.serial:02}", 单位="mmol/L", 互认项目代码="LAB.K")]


def values(answer):
    return [result["value"] for result in answer["results"]]


def publish(net, patient):
    """Whether the report was acknowledged."""
    said = net.publish("h1", rows_of(patient), codes=(0, 2), settle=False)
    acknowledged = any(line.get("outcome") == "published" for line in said)
    assert acknowledged or net.last.returncode == 2, net.last
    return acknowledged


def look_up(net, seen_at_h1):
    """An answer without a caveat has the value of the other hospital."""
    try:
        answer = net.ask("h1", "lookup", seen_at_h1, ["LAB.K"])
    except (OSError, http.client.HTTPException):
        return
    assert answer["caveats"] or values(answer) == [rows_of(seen_at_h1)[0]["结果"]], answer


def work_once(net, seen_at_h1, sent):
    patient = net.patient()
    sent[patient] = publish(net, patient)
    look_up(net, seen_at_h1)


def restart(net):
    log = pathlib.Path(net.home("h1"), "serve.log").read_text(errors="replace")
    net.script("stop", net.home("h1"), HR_BEFORE_STOP="")
    net.start("h1")
    net.systems.clear()
    net.system("h1")
    net.settle()
    return log


def test_a_failed_allocation_loses_nothing(net, counts, seen_at_h1):
    draw, exits, sent = random.Random(int(os.environ["HR_SEED"])), 0, {}
    for process, count in counts.items():
        before = count[0]
        work_once(net, seen_at_h1, sent)
        allocations = count[0] - before
        assert allocations > 100, f"{process} does not count its allocations"
        net.settle()
        drawn = [int(allocations * (part + draw.random()) / places) for part in range(places)]
        for place in [ACCEPTING, *drawn] if process == "serve" else drawn:
            count[0] = -place
            for _ in range(20):
                work_once(net, seen_at_h1, sent)
                if count[0] > 0:
                    break
            assert count[0] > 0, f"no allocation of {process} failed"
            exits += "huren: out of memory\n" in net.last.stderr + restart(net)
    assert exits > 0, "no process said that it lacked memory"

    # The acknowledged reports are there before anything is sent again, and a laboratory resends the others.
    for patient, acknowledged in sent.items():
        if not acknowledged:
            net.publish("h1", rows_of(patient))
        assert values(net.ask("h2", "lookup", patient, ["LAB.K"])) == [rows_of(patient)[0]["结果"]], (patient.serial, acknowledged)
    [log] = [log for log in net.network("h1")["logs"] if log["origin"].endswith("/h1/pub")]
    assert log["size"] == len(sent), (log, len(sent))
    net.run("h1", "audit", "verify")
    print(f"{len(sent)} reports, {sum(sent.values())} acknowledged at once; {exits} of {3 * places + 1} faults ended a process")
