"""A county with only a USB drive gets all results after a restore or an erasure that meets a question on its way.

Usage: offline_histories.py build/sim_machines [HISTORY...]"""
import os
import sys

import care
import operations
import review
from county import temporary_county

OFFLINE_SEED, READER, ISSUER, PATIENT = 8, "h1", "h3", 1


def early_question(county):
    """Two look-ups follow the restore at once, before the issuer has its log back."""
    county.insist(ISSUER, "backup", f"{ISSUER}.backup", "--unencrypted")
    care.add_report(county, ISSUER, PATIENT)
    operations.restore(county, ISSUER, 0)


def old_keys(county):
    """The restored node signs with a key that has ended, so nobody reads what it lacks."""
    county.insist(ISSUER, "backup", f"{ISSUER}.backup", "--unencrypted")
    care.add_report(county, READER, PATIENT)
    operations.rotate_keys(county, ISSUER)
    operations.pass_days(county)
    operations.restore(county, ISSUER, 0)


def erased_question(county):
    """The reader erases the patient before the answer arrives, and she comes again."""
    care.add_report(county, ISSUER, PATIENT)
    county.settle()
    care.Look(county, READER, PATIENT).judge()
    county.insist(READER, "erase", *care.about(PATIENT), "--reason", "wish", "--yes", "--person", "A1", codes=(0, 1))


def lost_grant(county):
    """The reader is restored from a backup that is older than its grant."""
    county.insist(READER, "backup", f"{READER}.backup", "--unencrypted")
    report = care.add_report(county, ISSUER, PATIENT, held=True)
    report.granted |= {READER}
    care.change(county, report, "release", *care.about(PATIENT), "--report", report.number, "--to", READER)
    operations.restore(county, READER, 0)


HISTORIES = {history.__name__: history for history in (early_question, old_keys, erased_question, lost_grant)}
for name in sys.argv[2:] or HISTORIES:
    with temporary_county(os.path.abspath(sys.argv[1]), OFFLINE_SEED) as county:
        county.replication, county.patients = "index", [PATIENT]
        county.found()
        HISTORIES[name](county)
        review.review(county)
    print(f"{name}: all is well", flush=True)
