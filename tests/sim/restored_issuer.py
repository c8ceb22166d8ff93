"""A question arrives by USB drive at a restored issuer that does not have its log back yet.  The asker still gets the result.

Usage: restored_issuer.py build/sim_machines"""
import os
import sys

import care
import operations
import review
from county import temporary_county

OFFLINE_SEED, ISSUER, PATIENT = 8, "h3", 1

with temporary_county(os.path.abspath(sys.argv[1]), OFFLINE_SEED) as county:
    county.replication, county.patients = "index", [PATIENT]
    county.found()
    county.insist(ISSUER, "backup", f"{ISSUER}.backup")
    backup_s = county.now_s
    care.add_report(county, ISSUER, PATIENT)
    operations.restore(county, ISSUER, backup_s)  # Two look-ups follow the restore at once.
    review.review(county)
print("all is well")
