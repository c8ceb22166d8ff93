# Tier: change
# Goal: a hosted clinic gets the same verdicts, recalls, doubts, figures and access list as the same clinic with its own node,
# and no act of one member changes what is another's.
# Method: it plays one story in two networks and prints what each member is told.  In the first, four hospitals have
# their own nodes, so it is the oracle.  In the second, h1 hosts h3 and h4.
"""One story for the members h1 to h4 of an alliance.  A member without a data directory is hosted by h1.

The steps print what the members are told, without times, hashes and places in logs."""
import contextlib
import csv
import glob
import gzip
import io
import json
import os
import subprocess
import sys
import time

from messages import card
from network import Network
from nodes import objects, run_at, until

MEMBERS = ("h1", "h2", "h3", "h4")


def huren(member, *args, codes=(0,)):
    where = [f"{ALLIANCE}/{member}"] if os.path.isdir(f"{ALLIANCE}/{member}") else [f"{ALLIANCE}/h1", "--member", member]
    return objects(run_at(*where, "--json", *args, codes=codes).stdout)


def tell(label, rows, *names):
    for line in sorted(json.dumps([row.get(name) for name in names], ensure_ascii=False) for row in rows):
        print(label, line)


def logs(node):
    return {log["origin"]: log for log in huren(node, "status", codes=(0, 1))[0]["networks"][0]["logs"]}


def settle(kind, readers):
    """Wait until the readers hold every node's log of this kind, with its signatures."""
    sizes = {origin: log["size"] for node in NODES for origin, log in logs(node).items() if f"/{node}/{kind}" in origin and log["size"] > 0}

    def is_current(log, size):
        return log and min(log["size"], log["head"] or 0) >= size and (kind == "exch" or (log["cosigned_size"] >= size and log["cosigned_by"] >= 2))
    for reader in readers:
        until(f"{reader} has the logs", lambda: all(is_current(held.get(origin), size) for held in [logs(reader)] for origin, size in sizes.items()))


def publish(member, *options):
    with open(f"{ALLIANCE}/report.hl7", "wb") as file:
        subprocess.run([sys.executable, "-S", os.path.dirname(__file__) + "/../lib/messages.py", *options], stdout=file, check=True)
    huren(member, "import", file.name)


def patient(number):
    return "--patient", f"RI:{card(number)}"


def look(member, number, *options):
    """Return the results by issuer."""
    answer = huren(member, "lookup", *patient(number), "--item", "LAB.K", "--person", "007", "--encounter-id", "V1", *options, codes=(0, 1, 2))[0]
    for row in answer["results"]:
        row["verdicts"] = [d["verdict"] for d in row.get("decisions", [])]
    tell(f"{member} looks at {number}:", answer["results"], "issuer", "issuer_name", "own", "value", "marks", "verdicts", "doubted")
    tell(f"{member} is warned:", answer.get("corrections", []), "issuer", "used_value", "new_value")
    return {row["issuer"]: row for row in answer["results"]}


def decision(row):
    return row["decisions"][0]["decided"]


def doubts(member):
    return huren(member, "doubt", "list", codes=(0, 1))


def uses(member):
    return [{**use, "issuer": row["institution"]} for row in huren(member, "recall", "list") if row["side"] == "heard" for use in row["uses"]]


def exchange():
    """All members use the same report, patient, visit and staff numbers."""
    for i, member in enumerate(MEMBERS):
        publish(member, "0", "2", "--value", f"4.{i}5", "--days", str(5 - i))
    settle("pub", NODES)
    seen = {member: look(member, 0) for member in ("h2", "h3", "h4")}
    assert all({m: row["value"] for m, row in rows.items()} == {"h1": "4.05", "h2": "4.15", "h3": "4.25", "h4": "4.35"} for rows in seen.values())
    huren("h3", "outcome", decision(seen["h3"]["h4"]), "recognized")
    huren("h2", "outcome", decision(seen["h2"]["h4"]), "recognized")
    huren("h4", "outcome", decision(seen["h4"]["h1"]), "repeated", "--code", "NEG.EMERGENCY", "--note", "urgent")
    huren("h3", "outcome", decision(seen["h3"]["h3"]), "recognized", codes=(1,))
    for stranger in ("h1", "h4"):
        huren(stranger, "outcome", decision(seen["h3"]["h2"]), "recognized", codes=(1,))
        huren(stranger, "doubt", decision(seen["h3"]["h2"]), "value", codes=(1,))
    return seen


def doubt(seen):
    for doubter, issuer in (("h4", "h3"), ("h2", "h4"), ("h3", "h2")):
        huren(doubter, "doubt", decision(seen[doubter][issuer]), "value", "--note", f"from {doubter}")
        received = until("the doubt arrives", lambda: [d for d in doubts(issuer) if d["side"] == "received"])
        huren("h1", "doubt", "answer", received[0]["doubt"], "confirmed", codes=(1,))
        huren(issuer, "doubt", "answer", received[0]["doubt"], "confirmed", "--note", "measured twice")
        until("the answer arrives", lambda: all(d["answer"] for d in doubts(doubter)))
    for member in MEMBERS:
        tell(f"{member} doubts:", doubts(member), "side", "institution", "note", "answer", "answer_note")


def opt_out():
    huren("h4", "optout", "out", *patient(1))
    settle("pub", NODES)
    assert [m for m, row in look("h1", 1).items() if not row.get("value")] == ["h4"]
    for member in MEMBERS:
        for number in (0, 1):
            tell(f"{member} sheet {number}:", huren(member, "audit", "who", *patient(number)), "institution", "what", "from", "person", "withheld")


def prove():
    look("h3", 0, "--evidence", f"{ALLIANCE}/evidence")
    proven = huren("h2", "verify", f"{ALLIANCE}/evidence")[0]
    assert (proven["issuer"], proven["decisions"][0]["receiver"]) == ("h4", "h3"), proven
    huren("h4", "report", "--html", *patient(0), "R-0", "--slip", "--png", f"{ALLIANCE}/slip", "-o", f"{ALLIANCE}/page.html")
    assert huren("h2", "verify", "--scan", *glob.glob(f"{ALLIANCE}/slip*.png"))[0]["issuer"] == "h4"


def correct(seen):
    publish("h4", "0", "1", "--value", "4.90", "--days", "2", "--status", "C")
    publish("h2", "0", "1", "--value", "4.80", "--days", "4", "--status", "C")
    settle("pub", NODES)
    for member in seen:
        until(f"{member} has the new values", lambda: {use.get("new_value", "")[:4] for use in uses(member)} == {"4.80", "4.90"})
    huren("h3", "outcome", decision(seen["h3"]["h2"]), "read", "--person", "007")
    for member in MEMBERS:
        tell(f"{member} recalls:", [{**use, "read": bool(use["read_at"])} for use in uses(member)], "issuer", "value", "new_value", "outcome", "read")
        look(member, 0)
    assert uses("h1") == []
    if "h4" not in NODES:
        assert "huren recall list --member h4" in json.dumps(huren("h1", "todo", codes=(0, 1)))
    tell("h4 told:", [row for row in huren("h4", "recall", "list") if row["side"] == "told"], "institution", "what")


def count():
    settle("exch", ["regulator"])
    for command in ("verify", "replay", "reconcile"):
        huren("regulator", "audit", command, "exch")
    month = time.strftime("%Y-%m", time.gmtime(time.time() + 8 * 3600))
    for reader, recognized in (("regulator", 2), ("h3", 1)):
        for command in (["figures"], ["audit", "report"]):
            rows = huren(reader, *command, "--month", month)
            assert rows[-1]["recognized"] == recognized, rows
            for row in rows if command == ["audit", "report"] else ():
                is_hosted = row.get("institution") in set(MEMBERS) - set(NODES)
                assert row.pop("host", None) == ("h1" if is_hosted else None), row
            print(reader, *command, *rows, sep="\n")
    print("h3 by person:", [row["name"] for row in huren("h3", "audit", "report", "--month", month, "--by", "person")])
    huren("regulator", "audit", "export", f"{ALLIANCE}/export")
    rows = [row for file in glob.glob(f"{ALLIANCE}/export/decisions/**/*.csv.gz", recursive=True) for row in csv.DictReader(gzip.open(file, "rt", encoding="utf-8"))]
    assert rows
    tell("export:", rows, "hospital", "issuer", "verdict", "answer")


def grant():
    """It comes last, because the number of look-ups depends on when a grant arrives."""
    def issuers(member):
        return {row["issuer"] for row in huren(member, "lookup", *patient(1), "--item", "LAB.K")[0]["results"] if row["value"]}
    huren("h2", "optout", "out", *patient(1))
    for issuer in ("h2", "h4"):
        huren(issuer, "release", *patient(1), "--to", "h3")
    settle("pub", NODES)
    until("the grants arrive", lambda: issuers("h3") == set(MEMBERS))
    assert issuers("h1") == {"h1", "h3"}
    assert [len(huren(member, "release", "--list")) for member in MEMBERS] == [0, 1, 0, 1]


def play(folder, hospitals, **settings):
    """Return what the members are told."""
    global ALLIANCE, NODES
    net = Network(folder, hospitals, HR_HTTP="no", HR_WITNESSES="2", HR_LEVEL="primary", **settings)
    ALLIANCE, NODES = net.folder, MEMBERS[:hospitals]
    with contextlib.redirect_stdout(io.StringIO()) as told:
        first_results = exchange()
        doubt(first_results)
        opt_out()
        prove()
        correct(first_results)
        count()
        grant()
    net.script("down", net.folder)
    return told.getvalue()


def test_hosted_clinics_are_told_the_same(work, folder):
    with_own_nodes = play(work, 4)
    assert play(folder, 2, HR_HOSTED="h1 h1") == with_own_nodes
