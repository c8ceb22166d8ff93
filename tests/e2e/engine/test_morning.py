# Tier: full
# Goal: kills, pauses and shortages during a busy morning lose and double nothing that was acknowledged, and accuse nobody.
# A hospital whose disk is full says so, to its own systems and to the others.
# Method: three deployed hospitals (morning_hospitals.py) work (morning_work.py) under seeded faults (morning_faults.py).
# Nine laws then compare the nodes with all that was acknowledged (morning_laws.py).  HR_SEED fixes the faults, but not their timing.
import json
import os
import random
import urllib.error

import pytest

from morning_faults import FAULTS
from morning_hospitals import NODES, Deployment
from morning_laws import LAWS, play
from morning_work import Morning, Report
from nodes import until

SEED = int(os.environ.get("HR_SEED", 1))


@pytest.fixture(scope="module")
def net(work):
    if "HR_OWN_NETWORK" not in os.environ:
        pytest.skip("HERE: no namespace for disks and ports: NO MORNING WAS PLAYED")
    net = Deployment(work, "full")
    yield net
    net.close()


@pytest.fixture(scope="module")
def violations(net):
    morning, violations = play(net, SEED, 24, [name for name in FAULTS if name != "clock_jumps"], at_once=2, longest_s=5, patience_s=59)
    print(f"seed {SEED}:", morning.history, morning.counts)
    assert morning.counts["confirmations"] and morning.counts["optout"]
    return violations


@pytest.fixture(scope="module")
def later(net):
    """The same hospitals with other patients."""
    return Morning(net, SEED + 400)


@pytest.mark.parametrize("law", LAWS)
def test_law(violations, law):
    assert violations[law] == []


def unsent(morning, issuer):
    return Report(next(morning.serials), issuer, "mllp").revise()


def fill_until_refused(morning, code):
    until("results are refused", lambda: morning.net.fill_disk(code) or morning.by_mllp(unsent(morning, code)) is None)


def test_a_full_copy_that_is_behind_asks_its_issuer(net, later):
    leaving, staying = later.new_report("county", "mllp"), later.new_report("county", "mllp")
    until("the copy has arrived", lambda: later.look_up("tcm", staying)["shown"])
    fill_until_refused(later, "tcm")
    try:
        later.refuse_sharing(leaving)
        until("the value is hidden", lambda: net.fill_disk("tcm") or not later.look_up("tcm", leaving)["shown"], 30)
        for _ in FAULTS["pause"](net, "county", random.Random(SEED)):
            shown = later.look_up("tcm", staying)["shown"]
        assert shown == ["4.10"], "the copy serves while its issuer is silent"
    finally:
        net.free_disk("tcm")


def opt_out_status(net, code, report):
    try:
        net.call(code, "optout", action="out", patient="RI:" + report.card, person="A1")
        return 200
    except urllib.error.HTTPError as refusal:
        return refusal.code


def test_a_hospital_with_a_full_disk_says_so(net, later):
    old, new = later.new_report("city", "mllp"), unsent(later, "city")
    until("the value is advised", lambda: later.look_up("county", old)["advised"])
    fill_until_refused(later, "city")
    try:
        assert later.look_up("county", new)["nothing"], "a short outage is no gap"
        for name in NODES:
            net.jump(name, 900)
        until("the gap is known", lambda: net.fill_disk("city") or '"source_unreadable": true' in json.dumps(later.look_up("county", new)["said"]), 30)
        assert not later.look_up("county", new)["nothing"]
        assert not later.look_up("county", old)["advised"]

        statuses = (net.fill_disk("city") or opt_out_status(net, "city", unsent(later, "city")) for _ in range(2000))
        assert next(status for status in statuses if status != 200) == 503
    finally:
        net.free_disk("city")
    until("the gap ends", lambda: later.look_up("county", new)["nothing"])
