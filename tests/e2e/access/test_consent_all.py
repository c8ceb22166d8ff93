# Tier: full
# Goal: test_consent.py holds under each kind of policy, beside a hospital and an auditor of the last release.
# Method: the matrix of basis, user, opt-out and interface under five policies.  h3 and the regulator are made by that release.
import os

from consent import play
from harness import mixed_program
from network import Network


def test_consent_beside_an_older_release(work, old):
    os.environ["HUREN"] = mixed_program(work, old, "a/h3", "a/regulator")
    Network(work, 3)
    play(is_mixed=True)
