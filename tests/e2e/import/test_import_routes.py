# Tier: change
# Goal: cultures, warnings and values look the same to the physician, whichever route, column or spelling brings them.
# Method: two nodes, the cases of tests/cases/inputs, seeded reports by nine routes, and ten columns with meaningless headings.
import pytest

import cases
import cell_cases
import culture_cases
import lib
import without_values
from draw import compare_routes
from harness import SEED, needs_odbc
from renamed_columns import rename_columns

pytestmark = needs_odbc("SQLite3")
CASES = cases.CASES | cell_cases.CASES | culture_cases.CASES | without_values.CASES | without_values.RECALLS


@pytest.fixture(scope="module", autouse=True)
def exact_names(net):
    net.map_exact_names("h1")


@pytest.fixture(scope="module")
def sent(request):
    """Send the reports of all chosen cases.  Each returns its faults, or a function that finds them once h2 has the reports."""
    checks = {}
    for name in [story.callspec.params["name"] for story in request.session.items if story.originalname == "test_case"]:
        try:
            checks[name] = CASES[name]()
        except Exception as error:
            checks[name] = [f"could not be tried: {error!r} {lib.run.said[-200:]}"]
    lib.nodes.settle()
    return checks


@pytest.mark.parametrize("name", CASES)
def test_case(sent, name):
    faults = sent[name]() if callable(sent[name]) else sent[name]
    assert not faults


def test_drawn_reports():
    lib.begin_again()
    compare_routes(SEED, 14)


def test_renamed_columns():
    lib.begin_again()
    rename_columns(SEED, 10)
