# Tier: change
# Goal: no other hospital sees what an opt-out, an erasure, a restriction or a revoked grant protects, whatever happens afterwards.
# Method: refusals.py tells seeded and fixed stories.  h1 is restored after step 2, and joins a second network after step 3.
from harness import needs_odbc
from refusals import RefusalIsNeverUndone, story
from twins import assert_holds, sampled

pytestmark = needs_odbc("SQLite3")

BOTH = ["h2", "town"]
FIXED = {
    "it is corrected after joining": story("table", "hold", 1, {4: "correct"}),
    "it is corrected, and read again after joining": story("HL7", "label", 1, {2: "correct", 4: "again"}),
    "it is corrected in a database": story("database", "revoke", 1, {2: "correct"}),
    "another program sends a copy": story("table", "label", 0, {4: "copy"}),
    "it is corrected, withdrawn and reissued": story("clinic", "hold", 0, {3: "correct", 4: "void", 5: "correct"}),
    "the new network gets the reissue first": story("table", "hold", 0, {1: "correct", 3: "void", 4: "correct in town"}),
    "a correction omits the label": story("table", "label", 1, {2: "stale", 3: "correct", 4: "out and in"}, granted=True),
    "a correction follows a copy without a card": story("table", "hold", 1, {2: "cardless", 3: "correct", 5: "out and in", 6: "stale"}),
    "it gains a test": story("table", "hold", 1, {2: "added"}),
    "the sender mends its card": story("HL7", "hold", 0, {3: "correct", 4: "mend"}),
    "it is moved and reissued": story("table", "hold", 0, {1: "correct", 3: "move", 4: "void", 5: "correct"}),
    "the patient opted out before joining": story("table", "optout", 1, {4: "late"}),
    "nobody refuses": story("database", "none", 0, {2: "correct"}, shown=BOTH),
    "the patient opts in": story("table", "optout", 1, {4: "again", 5: "opt in"}, shown=BOTH),
    "a correction follows the opt-in": story("table", "optout", 1, {4: "correct", 5: "opt in", 6: "correct"}, shown=["h2"]),
    "a reissue follows the opt-in": story("HL7", "optout", 1, {3: "void", 4: "opt in", 5: "correct"}, shown=BOTH),
    "the report is granted": story("HL7", "hold", 1, {2: "correct", 4: "grant"}, shown=["h2"]),
    "an examination follows the erasure": story("clinic", "erase", 1, {4: "new"}, shown=["h2"]),
    "a sensitive report gains an ordinary test": story("table", "sensitive", 0, {4: "added"}, shown=BOTH),
}


def test_the_law(work):
    law = RefusalIsNeverUndone()
    assert_holds(work, law, FIXED | sampled(law, 50))
