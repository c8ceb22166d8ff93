"""After an outage, answers name the hospital until the results that it published meanwhile have arrived.

Usage: outage_histories.py build/sim_machines [HISTORY...]"""
import os
import sys

import care
import faults
from county import NEWS_S, NODES, temporary_county
from oracle import Wrong, admits_gap

READER, ISSUER, PATIENT = "h1", "h3", 1
LOOKS_MAX = 300
HISTORIES = {"restart": (True, 100), "slow_line": (False, 1500)}


def play(county, is_killed, delay_ms):
    county.replication, county.oracle.has_copies = "index", False
    county.found()
    care.add_report(county, ISSUER, PATIENT + 1)  # An empty copy has a warning of its own.
    county.settle()
    county.wait(10)
    faults.cut_off(county, ISSUER)
    care.add_report(county, ISSUER, PATIENT)
    if is_killed:
        county.stop(ISSUER, "kill")
    county.wait(2 * NEWS_S + 10)
    county.heal(*NODES)
    county.harm(ISSUER, delay_ms=delay_ms)
    for _ in range(LOOKS_MAX):
        answer, _ = care.Look(county, READER, PATIENT).judge()
        if answer["results"] or answer["silent"]:
            break
        county.wait(delay_ms / 4000)
    else:
        raise Wrong("the report does not arrive")
    county.settle()
    county.wait(3)
    answer, _ = care.Look(county, READER, PATIENT).judge()
    if admits_gap(answer, ISSUER):
        raise Wrong(f"the warning outlasts the outage: {answer['caveats']}")


for name in sys.argv[2:] or HISTORIES:
    with temporary_county(os.path.abspath(sys.argv[1]), 1) as county:
        play(county, *HISTORIES[name])
    print(f"{name}: all is well", flush=True)
