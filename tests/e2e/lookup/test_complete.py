# Tier: change
# Goal: between real nodes no limit turns an existing result into "no result"; rows mapped to
# "-" raise no warning; a restricted report takes no item's name.
# Method: three hospitals publish seeded random histories, and the story compares the
# answers with its model.  HR_SEED chooses other histories.
"""Random histories of patients, and a model of what a look-up shows of them.

h1 and h2 publish, and h3 asks."""
import csv
import datetime
import json
import pathlib
import random
from typing import NamedTuple

from harness import ALLIANCE, SEED
from messages import card
from network import Network
from nodes import run_at

CHANCE = random.Random(SEED)
HOLDERS = ("h1", "h2")
HISTORY = 5
BURIED, SEPARATE, RESTRICTED = 1, 2, 3  # patients whose history is not random
with open("policy/catalog/catalog.csv", encoding="utf-8") as catalog:
    LABORATORY = [row["code"] for row in csv.DictReader(catalog) if row["code"].startswith("LAB.")]
ITEMS = LABORATORY[:45]
LIVER, BLOOD = ITEMS[13:21], ITEMS[37:45]


class Report(NamedTuple):
    number: int
    hospital: str
    minute: int  # before the last midnight but one
    items: list[str]


def draw() -> dict[int, list[Report]]:
    patients = {
        BURIED: [Report(0, "h1", 40000, LIVER), *(Report(i, "h1", 300 * i, BLOOD) for i in range(1, 100))],
        # 135 reports of one day need three questions to their hospital.
        SEPARATE: [Report(i, "h2", 1 + i, [ITEMS[i % 45]]) for i in range(135)],
        RESTRICTED: [Report(0, "h1", 600, ["LAB.HIVAB"])]}
    for patient, count in enumerate((1, CHANCE.randint(2, 60), 500), 4):
        minutes = CHANCE.sample(range(1, 1440 * CHANCE.choice((3, 300))), count)
        patients[patient] = [Report(i, CHANCE.choice(HOLDERS), minute, CHANCE.choice((BLOOD, BLOOD, LIVER, CHANCE.sample(ITEMS, 2))))
                             for i, minute in enumerate(minutes)]
    return patients


def huren(home: str, *words: str) -> str:
    return run_at(f"{ALLIANCE}/{home}", *words, codes=(0, 1) if "lookup" in words else (0,)).stdout


def message(patient: int, r: Report, midnight: datetime.datetime) -> str:
    at, number = f"{midnight - datetime.timedelta(minutes=r.minute):%Y%m%d%H%M%S}", f"P{patient}-{r.number}"
    rows = [*r.items, *(["RDW"] if r.items == BLOOD else [])]
    return "\r".join([f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{at}||ORU^R01|{number}|P|2.5.1",
                      f"PID|1||{card(patient)}^^^^NI||TEST^PATIENT",
                      f"OBR|1|A{number}|{number}|X^panel^L|||{at}|||||||||||||||{at}||CH|F",
                      *(f"OBX|{i}|NM|x{code}^{code}^L||{r.number}||||||F" for i, code in enumerate(rows, 1)), ""])


def publish(patients: dict[int, list[Report]]) -> None:
    china = datetime.timezone(datetime.timedelta(hours=8))
    midnight = (datetime.datetime.now(china) - datetime.timedelta(days=1)).replace(hour=0, minute=0, second=0)
    codes = "".join(f",,x{code},{code}\n" for code in [*ITEMS, "LAB.HIVAB"])
    for hospital in HOLDERS:
        home = pathlib.Path(ALLIANCE, hospital)
        texts = [message(patient, r, midnight) for patient, reports in patients.items() for r in reports if r.hospital == hospital]
        (home / "codemap.csv").write_text(f"sender,system,local_code,item\n{codes},,xRDW,-\n", encoding="utf-8")
        (home.parent / "reports.hl7").write_bytes("".join(texts).encode())
        huren(hospital, "import", str(home.parent / "reports.hl7"))


def model(reports: list[Report], item: str) -> dict[str, object]:
    have = sorted((r for r in reports if item in r.items), key=lambda r: r.minute)
    newest = {r.hospital: r for r in reversed(have)}.values()
    older = [r.number for r in have if r not in newest]
    return {"state": "results" if have else "nothing_found", "newest": sorted(r.number for r in newest),
            "older": sorted(older[:HISTORY]), "cut": len(older[HISTORY:])}


def look_up(patient: int, items: list[str]) -> dict:
    return json.loads(huren("h3", "--json", "lookup", "--patient", f"RI:{card(patient)}", *(f"--item={item}" for item in items)))


def check_panel(patient: int, reports: list[Report], items: list[str]) -> None:
    answer = look_up(patient, items)
    assert not answer["silent"] and not answer["unseen"], (patient, answer["silent"], answer["unseen"])
    for item, asked in zip(items, answer["items"], strict=True):
        rows = [r for r in answer["results"] if r["asked"] == item]
        got = {"state": asked["state"], "newest": sorted(int(r["value"]) for r in rows if not r.get("older")),
               "older": sorted(int(r["value"]) for r in rows if r.get("older")), "cut": asked.get("older_left_out", 0)}
        assert got == model(reports, item), (patient, item, len(items), got, model(reports, item))
        assert ("item_older" in [c["kind"] for c in asked["caveats"]]) == (got["cut"] > 0), asked


def check(patients: dict[int, list[Report]]) -> None:
    del patients[RESTRICTED]
    answer = look_up(RESTRICTED, ["LAB.NA", "LAB.HIVAB"])
    assert [(r["item"], r["status"]) for r in answer["results"]] == [(None, "held by the issuer")], answer["results"]
    assert [(i["found"], i["state"]) for i in answer["items"]] == [("none", "not_asked")] * 2, answer["items"]
    check_panel(BURIED, patients[BURIED], LABORATORY[:90])  # a large admission order
    for patient, reports in patients.items():
        panel = CHANCE.sample(ITEMS, CHANCE.randint(2, 30))
        for items in (ITEMS, panel, *([item] for item in panel[:4])):
            check_panel(patient, reports, items)


def test_lookups_equal_the_model(work):
    net, patients = Network(work, 3, HR_HTTP="no"), draw()
    publish(patients)
    net.settle()
    check(patients)
