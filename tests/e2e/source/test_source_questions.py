# Tier: change
# Goal: an operator who answers only what Huren asks publishes nothing wrongly.
# Method: two nodes, and the checker of tests/cases/questions.
import pathlib

from harness import HUREN, check_cases, needs_odbc

pytestmark = needs_odbc("SQLite3")
CASES = pathlib.Path("tests/cases").absolute()


def test_only_questions_are_answered(network):
    net = network(HR_HTTP="no")
    net.map_exact_names("h1")
    layouts = [next(CASES.glob(f"sources/{name}-*")) for name in ("d01", "d06", "d08", "p04", "p10")]
    check_cases(CASES / "questions/check.py", HUREN, net.home("h1"), net.home("h2"), CASES / "questions", *layouts)
