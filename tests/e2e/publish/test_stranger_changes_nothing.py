# Tier: change
# Goal: what a physician sees of a patient does not depend on other patients' reports and requests.
# Method: strangers.py tells seeded and fixed stories for twin patients, alone and among strangers who share numbers, names and times.
import pytest

from strangers import Person, StrangerChangesNothing, beside, hospitals, link
from twins import assert_holds, sampled

WITHDRAWS_TWICE = dict(cardless="stranger", life=["4.2", "void"], again=True)
FIXED = {
    "a stranger's withdrawal comes twice": beside("HL7", "HL7", ["report_id"], 2, **WITHDRAWS_TWICE),
    "it comes again after the stranger's erasure": beside("HL7", "HL7", ["report_id"], 2, act="erase", **WITHDRAWS_TWICE),
    "it comes again after a move": beside("HL7", "HL7", ["report_id"], 2, act="move", **WITHDRAWS_TWICE),
    "the patient's own withdrawal has no card": beside("HL7", "h2", ["report_id"], 0, cardless="patient") | {"life": ["4.2", "void"]},
    "a table has its own patient numbers": beside("HL7", "table", ["name", "patient_id"], 2, cardless="stranger"),
    "so has a clinic": beside("feed", "clinic", ["patient_id"], 0, cardless="patient"),
}


@pytest.fixture(scope="module")
def net(work):
    return hospitals(work)


def test_the_law(net):
    law = StrangerChangesNothing()
    assert_holds(net, law, FIXED | sampled(law, 150))


def test_a_senders_patient_table_says_if_it_counts_for_the_whole_hospital(net):
    def warns(*options):
        net.run("h1", "import", *options, "--patients", net.work + "/patients.csv")
        return "count for the whole institution" in net.last.stderr

    link(net, "HL7", [Person(net, dict(route="HL7"))])
    assert warns("--sender", "feed") and warns("--sender", "feed", "--dry-run") and warns("--sender", "unsaved")
    assert not warns("--sender", "table") and not warns()
