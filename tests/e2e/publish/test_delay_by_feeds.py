# Tier: full
# Goal: delay changes nothing for the versions that come from a database or by MLLP.
# Method: the seeded stories of late_versions.py, with SQLite and beside tables.
from harness import needs_odbc
from late_versions import DelayChangesNothing
from twins import assert_holds, seeded

pytestmark = needs_odbc("SQLite3")


def test_the_law(network):
    law = DelayChangesNothing(["database", "database", "MLLP", "MLLP", "table", "source"])
    assert_holds(network(HR_MLLP="yes"), law, seeded(law, 400))
