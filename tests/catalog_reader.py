#!/usr/bin/env python3
"""catalog_reader.py HUREN: a second reader of policy/catalog, which shares no code with the product.

It compares every LOINC code that ../shared/catalog/loinc-top2000-si.csv has with its long name there (component,
specimen, property), verifies all check digits, and checks that the items of the last release keep their meaning."""
import collections
import csv
import hashlib
import json
import os
import re
import subprocess
import sys

LOINC_NAMES = os.path.join(os.environ.get("HUREN_SHARED", "../shared"), "catalog/loinc-top2000-si.csv")
RELEASED_ITEMS, RELEASED_RELATIONS = 249, 202
RELEASED_DIGEST = "5d52e40b6105ff79ab7bcd084f91e617f178fc038450e55d4054889978896323"
# New laboratory items that a pack lists as `narrower`.  The listed item had their names or specimens before.
NEWLY_LISTED = r"LAB\.(GLU\.PP[12]H|BUN\.MASS|HBSA[GB]\.QUANT|CRP\.HS|BACT\.CULT\..*)"
# LOINC's words for a specimen, and what the catalog's specimen must then say.  The first that fits counts.
SPECIMENS = [
    ("urine and serum", "^$"), ("cerebral spinal|cerebrospinal", "cerebrospinal"), ("urine", "urine"), ("stool", "stool"),
    ("arterial blood", "arterial|whole blood"), ("venous blood", "venous|whole blood"), ("pleural", "pleural"),
    ("synovial", "synovial"), ("body fluid", "body fluid"), ("semen", "semen"), ("bone marrow", "marrow"),
    ("sputum", "sputum"), ("throat|nasopharynx|bronch", "respiratory"), ("wound", "wound"),
    ("vagina|genital|cervi|urethra", "genital|cervical|^$"), ("amniotic|catheter", "^$"), ("blood or tissue", "blood|^$"),
    ("platelet poor plasma", "citrated plasma"), ("serum|plasma", "serum|plasma|^blood"), ("tissue", "tissue"),
    ("blood", "blood")]
# Words that tell related components apart: both names have them, or neither.
MARKED = ["igg", "igm", "iga", "ige", "free", "feu", "ddu", "ionized", "trough", "peak", "band", "variant", "indirect"]
FILLER = "a ab ag and for the total cell sp virus identified panel analysis gene mutation found p study finding method report"
# What a component says besides the analyte: a denominator, a second name in brackets, or that a microscope was used.
BESIDES = (r"/100 \w+|/hemoglobin.total|/1.73 sq m.*|actual/\??normal|\((t3|t4|e3|pt|mrsa)\)|immunoglobulin(?= light)|"
           r"(?<=protein )fractions|erythrocyte(?= mean)|microscopic observation")
# The catalog's word for one of LOINC.
SYNONYMS = {"urate": "uric", "follitropin": "fsh", "lutropin": "lh", "choriogonadotropin": "hcg", "cancer": "carbohydrate",
            "hydroxycalciferol": "calciferol", "translocation": "fusion", "fractional": "oxyhemoglobin"}
# Words of single long names that the item's name need not have.
ACCEPTED = {
    "1869-7": "i", "1834-1": "1", "53962-7": "1 tumor marker", "6303-2": "la", "50410-0": "w excess phospholipid",
    "3173-2": "activated partial thromboplastin time", "53553-4": "mean value", "62292-8": "d2 d3", "58448-2": "ug min",
    "12782-9": "protein", "22362-8": "1 2", "29901-6": "1 2", "10466-1": "3", "2713-6": "calculated from partial pressure",
    "33935-8": "igg", "14251-3": "igg", "1007-4": "poly specific reagent", "11279-7": "comments", "2112-1": "beta subunit",
    "21198-7": "beta subunit", "13499-9": "band pattern", "41499-5": "1", "73967-2": "plasma free dna", "35492-8": "dna",
    "14771-0": "fasting", "5794-3": "hemoglobin", "5799-2": "esterase",
    "30167-1": "16 18 31 33 35 39 45 51 52 56 58 59 68", "21440-3": "16 18 31 33 35 45 51 52 56"}


def table(path: str) -> list[dict[str, str]]:
    with open(path, encoding="utf-8", newline="") as f:
        return list(csv.DictReader(f))


def has_right_digit(code: str) -> bool:
    body, digit = code.split("-")
    total = sum(sum(divmod(int(d) * (2 - i % 2), 10)) for i, d in enumerate(reversed(body)))
    return -total % 10 == int(digit)


def words(text: str) -> set[str]:
    return {word.removesuffix("s") if len(word) > 3 else word for word in re.findall(r"[a-z0-9]+", text.lower())}


def problems_of(item: dict[str, str], loinc: str, name: str) -> list[str]:
    """What speaks against this LOINC long name being of this item."""
    name = name.lower()
    component = re.split(r"\[| in | of | by ", name)[0]
    ours = words(f"{item['name_en']} {item['abbr']} {ACCEPTED.get(loinc, '')}")
    theirs = words(re.sub(BESIDES, "", component)) - words(FILLER)
    found = []
    lacking = {w for w in theirs if w not in ours and SYNONYMS.get(w) not in ours}
    if lacking:
        found.append(f"component: {sorted(lacking)}")
    found += [f"component: {w}" for w in MARKED if (w in ours) != (w in words(name))]
    if "troponin" in ours and ours & {"i", "t"} != theirs & {"i", "t"}:
        found.append("another troponin")
    place = name[len(component):]
    wanted = next((mine for said, mine in SPECIMENS if re.search(said, place)), None)
    if wanted and not re.search(wanted, item["specimen"]):
        found.append(f"specimen: {item['specimen']}")
    if ("/time]" in name) != bool(re.search(r"24-hour", item["specimen"])) and "urine" in item["specimen"] and "volume of" not in name:
        found.append("a rate and a concentration")
    unit = (re.search(r"usual_unit=([^;]*)", item["notes"]) or [None, None])[1]
    fraction = re.search(r"/100 |fraction|ratio\]|actual/normal|saturation|/[a-z. ]*total", name)
    if unit and not fraction and "/volume]" in name and (unit in ("%", "{ratio}") or ("[#/" in name) != bool(re.match(r"10\*|/uL", unit))):
        found.append(f"property: {unit}")
    if unit and (fraction and "/" in unit and unit != "mg/g" and "volume" not in name or "[presence]" in name):
        found.append(f"property: {unit}")
    return found


def check_loinc(items: dict[str, dict[str, str]]) -> list[str]:
    known = {row["LOINC #"]: row["Long Common Name"] for row in table(LOINC_NAMES)}
    codes = [(item["loinc"], code) for code, item in items.items() if item["loinc"]]
    codes += [(loinc, row["item"]) for row in table("policy/catalog/names.csv") if row["match"] == "code"
              for loinc in row["text"].split("|")]
    found = [f"{loinc} has a wrong check digit" for loinc, _ in codes if not has_right_digit(loinc)]
    found += [f"{loinc} is of {n} items" for loinc, n in collections.Counter(loinc for loinc, _ in codes).items() if n > 1]
    compared = [(loinc, code) for loinc, code in codes if loinc in known]
    for loinc, code in compared:
        found += [f"{loinc} {known[loinc]} is not {code}: {why}" for why in problems_of(items[code], loinc, known[loinc])]
    for loinc, code in (("6598-7", "LAB.TNI"), ("770-8", "LAB.NEUT.ABS"), ("751-8", "LAB.NEUT.PCT"), ("2828-2", "LAB.K"),
                        ("48066-5", "LAB.DDIMER.FEU"), ("2955-3", "LAB.U24.NA"), ("5126-8", "LAB.CMV.IGG"), ("731-0", "LAB.MONO.ABS")):
        if not problems_of(items[code], loinc, known[loinc]):
            found.append(f"this reader does not notice that {loinc} is not {code}")
    listed = subprocess.run([sys.argv[1], "--json", "catalog"], capture_output=True, check=True).stdout.splitlines()
    if sorted((loinc, o["item"]) for o in map(json.loads, listed) for loinc in o["loinc_codes"]) != sorted(codes):
        found.append("huren catalog lists other codes than the tables have")
    print(f"{len(items)} items, {len(codes)} LOINC codes, {len(compared)} of them compared with their names")
    return found


def check_released(rows: list[dict[str, str]]) -> list[str]:
    """Decisions depend on an item's row, and on its relations to the items that packs list."""
    relations = [(r["code_a"], r["relation"], r["code_b"]) for r in table("policy/catalog/catalog-relations.csv")]
    old = {row["code"] for row in rows[:RELEASED_ITEMS]}
    facts = [[row[k] for k in ("number", "code", "kind", "side", "site", "sensitive", "loinc")] for row in rows[:RELEASED_ITEMS]]
    digest = hashlib.sha256(json.dumps([facts, [r for r in relations if r[0] in old and r[2] in old]]).encode()).hexdigest()
    found = [] if digest == RELEASED_DIGEST else [f"released items or their relations changed: {digest}"]
    for a, relation, b in relations[RELEASED_RELATIONS:]:
        if relation == "component" or (a.startswith("LAB.") and b in old and relation == "narrower" and not re.fullmatch(NEWLY_LISTED, a)):
            found.append(f"{a} {relation} {b} changes what a pack lists")
    return found


def main() -> int:
    rows = table("policy/catalog/catalog.csv")
    found = check_released(rows)
    if os.path.exists(LOINC_NAMES):
        found += check_loinc({row["code"]: row for row in rows})
    else:
        print(f"SKIPPED: no LOINC names at {LOINC_NAMES} (set HUREN_SHARED)")
    print("\n".join(found))
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
