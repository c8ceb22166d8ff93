"""The steps of a world in which somebody asks for a list or a proof.  They need a county without faults, so they follow the review."""
import care
from county import AUTHORITY, HOSPITALS, write
from oracle import Pending, Wrong, values_of


def open_report(county):
    return care.some_report(county, lambda report: report.patient in county.patients and not report.held and not report.opted_out)


def list_accesses(county):
    """The patient's list at the issuer names everybody who was given the result."""
    if county.replication == "full" or county.offline or not (report := open_report(county)):
        return False
    named = {access.get("institution") for access in county.run(report.issuer, "audit", "who", *care.about(report.patient), "--person", "A1").objects}
    if unnamed := set(county.members) - {report.issuer} - named:
        raise Wrong(f"the list of accesses to {report} lacks {sorted(unnamed)}")


def review_emergencies(county):
    member = county.dice.choice(county.members)
    care.Look(county, member, 1, ("--item", "LAB.K", "--basis", "emergency", "--emergency-reason", "unconscious")).judge()
    accesses = county.run(member, "emergency", "list").objects
    county.run(member, "emergency", "review", *(f"--id={access['id']}" for access in accesses), "--person", "A1", "--note", "justified")
    if left := county.run(member, "emergency", "list").objects:
        raise Wrong(f"reviewed accesses stay on the list: {left}")


def answer_sample(county):
    name = county.dice.choice(HOSPITALS)
    if "no decisions" in county.run(AUTHORITY, "audit", "sample", county.status(name)["exch"], "-n", "10", "-o", "sample", codes=(0, 1)).text:
        return False
    county.run(name, "audit", "open", "sample", "-o", "answer")
    county.run(AUTHORITY, "audit", "sample", "--check", "answer")


def export_log(county):
    name = county.dice.choice(HOSPITALS)
    county.run(name, "log", "tiles", "exch", "tiles")
    county.run(AUTHORITY, "audit", "verify", "tiles")


def bring_evidence(county):
    """The patient carries a result's evidence from one hospital to the next."""
    if county.offline:
        return False
    report = care.add_report(county, county.dice.choice(county.members), 54)
    county.settle()
    first, second = care.some_reader(county, report), care.some_reader(county, report)
    care.Look(county, first, report.patient, ("--item", "LAB.K", "--evidence", "evidence.hre")).judge()
    county.run("h2", "verify", "evidence.hre", "--standing", *care.about(report.patient))
    care.Look(county, second, report.patient, ("--item", "LAB.K", "--from", "evidence.hre")).judge()


def read_corrections(county):
    """A correction stays in the physician's look-ups until the physician has read it."""
    uses = [use for use in county.oracle.uses if (report := county.oracle.reports[use.number]).value != use.value and not report.erased]
    if not uses:
        return False
    use = county.dice.choice(uses)

    def unread():
        return {caveat["acknowledge"] for caveat in care.Look(county, use.member, use.patient).judge()[0]["caveats"] if caveat.get("acknowledge")}
    if not (decisions := unread()):
        raise Wrong(f"the look-up does not mention the correction of {use}")
    for decision in sorted(decisions):
        county.run(use.member, "outcome", decision, "read", "--person", "D1")
    if unread() & decisions:
        raise Wrong(f"the correction of {use} stays after it was read")


def erase_waiting_message(county):
    """A report that is dated in the future waits in the quarantine, where an erasure must find it."""
    name, patient = county.dice.choice(HOSPITALS), 50
    message = care.Message(name, "F0", patient, "20280101080000", attached=False)
    county.run(name, "import", write("future.hl7", message.text("4.00", "F", message.examined)), codes=(1,))
    before = county.run(name, "quarantine", "list").objects
    county.run(name, "erase", *care.about(patient), "--reason", "wish", "--yes", "--person", "A1")
    if len(county.run(name, "quarantine", "list").objects) != len(before) - 1:
        raise Wrong(f"the erasure left the message in the quarantine of {name}")


def fail_quality_round(county):
    """The issuer fails a quality round, so no hospital must recognize its next result."""
    report = care.add_report(county, county.dice.choice(county.members), 53)
    reader = care.some_reader(county, report)
    table = write("failed.csv", f"institution,item,organiser,date,passed\n{report.issuer},LAB.K,national,2026-09-10,no\n")
    county.run(AUTHORITY, "network", "quality", table, "--corrects")

    def check():
        verdicts = [decision["verdict"] for result in values_of(care.Look(county, reader, report.patient).judge()[0]) for decision in result["decisions"]]
        if not verdicts or "must" in verdicts:
            raise Pending(f"{reader} ignores the failed round of {report.issuer}: {verdicts}")
    county.settle()
    county.eventually(check)


STEPS = [list_accesses, review_emergencies, answer_sample, export_log, bring_evidence, read_corrections, erase_waiting_message, fail_quality_round]
