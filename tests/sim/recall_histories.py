"""A node matches recalls with its decisions when notices overtake the log or its digests, also across new network keys.

Usage: recall_histories.py build/sim_machines [HISTORY...]"""
import os
import sys

import care
import operations
import review
from county import temporary_county
from oracle import Pending, Use, values_of

READER, CLINIC, ISSUER, PATIENT = "h1", "c1", "h3", 1
HISTORIES = {
    "same_key": ("digest", "correct"),
    "overtaking": ("digest", "new_key correct look correct"),
    "restricted": ("digest", "new_key opt_out settle correct settle correct"),
    "reader_down": ("digest", "new_key stop_reader opt_out correct correct"),
    "two_keys": ("digest", "new_key opt_out settle new_key opt_in settle correct"),
    "issuer_down": ("index", "new_key stop_issuer opt_out correct correct"),
    "issuer_down_full": ("full", "new_key stop_issuer opt_out correct correct"),
    "lost_grant": ("full", "opt_out settle lose_grant"),
    "restored": ("index", "restore correct"),
    "restored_full": ("full", "restore correct"),
    "restored_digest": ("digest", "restore new_key opt_out settle correct"),
    "restored_clinic": ("index", "restore correct", CLINIC),
    "restored_host": ("full", "restore clinic_looks correct"),
    "confirmed": ("full", "correct settle opt_out opt_in settle correct"),
}


def check_recalls(county, user, decision):
    recalls = county.run(user, "recall", "list", codes=(0, 1)).objects
    review.check_recalls(county, [user])
    if county.lost_uses and not any("decisions_lost_until" in row for row in county.run(user, "recall", "list", "--cursor", "start").objects):
        raise Pending("the poll lacks the recall of the lost decision")
    for recall in recalls:
        if not county.lost_uses and decision not in [use.get("decided") for use in recall["uses"]]:
            raise Pending(f"a recall does not list the decision: {recall}")


def play(county, replication, history, user=READER):
    if user == CLINIC or "clinic" in history:
        county.hosts[CLINIC] = READER
        county.members = list(county.hosts)
    county.replication, county.private = replication, replication != "full"
    county.oracle.has_copies = replication == "full"
    county.found()
    report = care.add_report(county, ISSUER, PATIENT)
    county.settle()
    if "restore" in history:
        county.insist(READER, "backup", f"{READER}.backup", "--unencrypted")
    answer, _ = care.Look(county, user, PATIENT, ("--item", "LAB.K", "--encounter-id", "V1")).judge()
    [result] = values_of(answer)
    decision = result["decisions"][0]["decided"]
    county.oracle.uses.append(Use(user, decision, report.number, PATIENT, result["value"], county.now_s))

    def new_key():
        operations.new_network_key(county)
        county.settle()

    def look():
        county.wait(0.5)
        care.Look(county, READER, PATIENT).judge()

    def lose_grant():
        county.wait(15)
        county.harm(READER, fail_in=1)
        report.granted |= {READER}
        care.change(county, report, "release", *care.about(PATIENT), "--to", READER)
        county.wait(1)
        county.eventually(lambda: care.fetch_attachments(county, READER, PATIENT))

    steps = {"new_key": new_key, "lose_grant": lose_grant, "look": look, "settle": county.settle, "stop_reader": lambda: county.stop(READER, "stop"),
             "clinic_looks": lambda: care.Look(county, CLINIC, PATIENT, ("--item", "LAB.K")).judge(),
             "correct": lambda: care.send(county, report, "C"), "restore": lambda: operations.restore(county, READER, 0),
             "opt_out": lambda: care.opt(county, report, out=True), "opt_in": lambda: care.opt(county, report, out=False), "stop_issuer": lambda: county.stop(ISSUER, "stop")}
    for step in history.split():
        steps[step]()
    county.settle()
    county.eventually(lambda: check_recalls(county, user, decision))


def main():
    program = os.path.abspath(sys.argv[1])
    for name in sys.argv[2:] or HISTORIES:
        with temporary_county(program, 1) as county:
            play(county, *HISTORIES[name])
        print(f"{name}: all is well", flush=True)


if __name__ == "__main__":
    main()
