# Tier: change
# Goal: a result is the same, however its laboratory exports it, and also if the last release took the first export.
# Method: exports.py draws a laboratory's day and exports it three times, and export_law.py judges what another hospital sees.
# A run takes a few ways, which depend on HR_SEED.  HR_ALL_ROUNDS=1 takes all, and HR_WAYS names some.
import os
import random

import pytest

from clerk import Clerk
from export_law import Hospitals, assert_holds
from exports import EXPORTS, ON_A_PAGE, WAYS, Laboratory, at
from harness import SEED, needs_odbc

pytestmark = needs_odbc("SQLite3")
TAKES_ALL = "HR_ALL_ROUNDS" in os.environ


@pytest.fixture(scope="module", autouse=True)
def evening(clock):
    clock.set(at(EXPORTS[-1] + 30))


def laboratories(ways, count, always=()):
    others = [name for name in ways if name not in always]
    names = list(ways) if TAKES_ALL else [*always, *random.Random(SEED).sample(others, count)]
    if "HR_WAYS" in os.environ:
        names = [name for name in os.environ["HR_WAYS"].split() if name in ways]
    laboratory = Laboratory(SEED)
    return {name: (ways[name], laboratory.day(2 if TAKES_ALL else 1)) for name in names}


def test_the_law(folder):
    assert_holds(Hospitals(folder), laboratories(WAYS, 2, always=["changed_panels"]))


def test_on_a_clinics_page(folder):
    net = Hospitals(folder, HR_HOSTED="h1")
    net.clerk = Clerk(net)
    assert_holds(net, laboratories(ON_A_PAGE, 1))


def test_across_an_update(folder, old):
    """A source that the last release saved may number its reports otherwise, so a plain import of its table is refused."""
    os.environ["HUREN"] = old
    ways = {name: way for name, way in WAYS.items() if name != "source_then_plain_two_numbers"}
    assert_holds(Hospitals(folder), laboratories(ways, 1, always=["database"]), updates=True)
