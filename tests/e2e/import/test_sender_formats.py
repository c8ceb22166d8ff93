# Tier: change
# Goal: every case of tests/cases that a sender's files describe gives the expected answer at another hospital.
# Method: two nodes, whose clock stands shortly after the dates of the cases, and the checker of the cases.
# Start: 2026-12-22 20:00
import os

import pytest

from harness import HUREN, check_cases
from nodes import until

CASES = os.path.abspath("tests/cases")


@pytest.mark.parametrize("cases, checker", [("documents", "senders"), ("senders", "senders"), ("tables", "senders"), ("reports", "reports")])
def test_folder(network, cases, checker):
    net = network(HR_HTTP="no", HR_MLLP="yes")  # The folders share patients, so each gets its own network.
    until("h1 listens", lambda: net.run("h1", "status", codes=(0, 1))[0]["listen"].get("mllp"))
    check_cases(f"{CASES}/{checker}/check.py", HUREN, net.home("h1"), net.home("h2"), f"{CASES}/{cases}")
