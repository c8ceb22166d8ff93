# Tier: change
# Goal: every case of tests/cases/ordinary gives the expected answer at another hospital, with one named exception.
# Method: two nodes, whose clock stands on the day after the cases, and the checker of the cases.
# Start: 2026-12-27 12:00
import os
import re

from harness import check_cases

CASES = os.path.abspath("tests/cases")
# Case 04a wants CRP preselected, but the rules of this network (Hubei) do not list CRP.  The rest of that case must hold.
UNLISTED = "FAIL 04a_below_the_limit_typed_as_number LAB.CRP: suggested [], not ['<0.5']"


def test_ordinary_cases(network):
    net = network(HR_HTTP="no")
    said = check_cases(f"{CASES}/senders/check.py", f"{CASES}/ordinary/exact.sh", net.home("h1"), net.home("h2"), f"{CASES}/ordinary", known=[UNLISTED])
    assert re.search(r"(?m)^[01] of [1-9][0-9]* fail$", said)
