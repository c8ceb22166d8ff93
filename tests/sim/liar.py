"""The last step of some worlds: h3 breaks the rules with its valid keys (machines/lies.c).  The auditor would now have findings."""
import care
import faults
import review
from oracle import Wrong, values_of

LIAR, VICTIM = "h3", "h1"
PATIENT, STRANGER = 51, 52
UNPAID_S_MAX = 120


def withhold_receipts(county):
    """The issuer stops answering, although no session lasts until the receipts are due."""
    county.harm(LIAR, lies=faults.UNPAID)
    until_s = county.now_s + UNPAID_S_MAX
    while not any(caveat["kind"] == "refused" for caveat in care.Look(county, LIAR, PATIENT).judge()[0]["caveats"]):
        if county.now_s > until_s:
            raise Wrong(f"{LIAR} never sends a receipt and is still answered")
        county.reset_connections(LIAR)
        county.wait(8)


def plant_words(county):
    county.harm(LIAR, lies=faults.WORDS)
    care.Look(county, LIAR, PATIENT).judge()
    county.wait(10)
    for row in review.logged_entries(county):
        if "LIE" in str(row):
            raise Wrong(f"{row['node']} has signed the words of {LIAR}: {row}")


def doubt_everything(county):
    care.add_report(county, VICTIM, STRANGER)
    county.settle()
    county.harm(LIAR, lies=faults.DOUBTS_ALL)
    for result in values_of(care.Look(county, LIAR, PATIENT).judge()[0]):
        county.run(LIAR, "doubt", result["decisions"][0]["decided"], "value")
    county.wait(3)
    if any(result["doubted"] for result in values_of(care.Look(county, "h2", STRANGER).judge()[0])):
        raise Wrong(f"{LIAR} has put a result in doubt that it was never given")


def forge_frames(county):
    """The liar's corrections arrive garbled or in the victim's name.  That harms no result of the others."""
    report = care.add_report(county, LIAR, PATIENT)
    county.settle()
    county.harm(LIAR, lies=county.dice.choice((faults.IMPERSONATES, faults.GARBLES)))
    for _ in range(4):
        for member in "h2", LIAR:
            care.Look(county, member, PATIENT).judge()
        care.send(county, report, "C")
        county.wait(1)
    review.check_recalls(county, ["h2"])
    for patient in PATIENT, *county.patients:
        if lacking := [report for report in care.Look(county, "h2", patient).judge()[1] if report.issuer == VICTIM]:
            raise Wrong(f"{LIAR} has hidden {lacking}")


LIES = [withhold_receipts, plant_words, doubt_everything, forge_frames]


def lie(county):
    if county.offline or county.replication != "index":
        return False
    care.add_report(county, VICTIM, PATIENT)
    county.settle()
    county.dice.choice(LIES)(county)
