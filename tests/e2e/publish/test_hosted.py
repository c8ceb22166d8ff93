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
import re
import subprocess
import sys
import time

from messages import card
from network import Network
from nodes import objects, run_at, until

MEMBERS = ("h1", "h2", "h3", "h4")


def with_nodes(net):
    return [member for member in MEMBERS if os.path.isdir(net.home(member))]


def huren(net, member, *args, codes=(0,)):
    where = [f"{net.folder}/{member}"] if os.path.isdir(f"{net.folder}/{member}") else [f"{net.folder}/h1", "--member", member]
    return objects(run_at(*where, "--json", *args, codes=codes).stdout)


def tell(label, rows, *names):
    for line in sorted(json.dumps([row.get(name) for name in names], ensure_ascii=False) for row in rows):
        print(label, line)


def logs(net, node):
    return {log["origin"]: log for log in huren(net, node, "status", codes=(0, 1))[0]["networks"][0]["logs"]}


def settle(net, kind, readers):
    """Wait until the readers hold every node's log of this kind, with its signatures."""
    sizes = {origin: log["size"] for node in with_nodes(net) for origin, log in logs(net, node).items() if f"/{node}/{kind}" in origin and log["size"] > 0}

    def is_current(log, size):
        return log and min(log["size"], log["head"] or 0) >= size and (kind == "exch" or (log["cosigned_size"] >= size and log["cosigned_by"] >= 2))
    for reader in readers:
        until(f"{reader} has the logs", lambda: all(is_current(held.get(origin), size) for held in [logs(net, reader)] for origin, size in sizes.items()))


def publish(net, member, *options):
    with open(f"{net.folder}/report.hl7", "wb") as file:
        subprocess.run([sys.executable, "-S", os.path.dirname(__file__) + "/../lib/messages.py", *options], stdout=file, check=True)
    huren(net, member, "import", file.name)


def patient(number):
    return "--patient", f"RI:{card(number)}"


def look(net, member, number, *options):
    """Return the results by issuer."""
    answer = huren(net, member, "lookup", *patient(number), "--item", "LAB.K", "--person", "007", "--encounter-id", "V1", *options, codes=(0, 1, 2))[0]
    for row in answer["results"]:
        row["verdicts"] = [d["verdict"] for d in row.get("decisions", [])]
    tell(f"{member} looks at {number}:", answer["results"], "issuer", "issuer_name", "own", "value", "marks", "verdicts", "doubted")
    tell(f"{member} is warned:", answer.get("corrections", []), "issuer", "used_value", "new_value")
    return {row["issuer"]: row for row in answer["results"]}


def decision(row):
    return row["decisions"][0]["decided"]


def doubts(net, member):
    return huren(net, member, "doubt", "list", codes=(0, 1))


def uses(net, member):
    return [{**use, "issuer": row["institution"]} for row in huren(net, member, "recall", "list") if row["side"] == "heard" for use in row["uses"]]


def exchange(net):
    """All members use the same report, patient, visit and staff numbers."""
    for i, member in enumerate(MEMBERS):
        publish(net, member, "0", "2", "--value", f"4.{i}5", "--days", str(5 - i))
    settle(net, "pub", with_nodes(net))
    seen = {member: look(net, member, 0) for member in ("h2", "h3", "h4")}
    assert all({m: row["value"] for m, row in rows.items()} == {"h1": "4.05", "h2": "4.15", "h3": "4.25", "h4": "4.35"} for rows in seen.values())
    huren(net, "h3", "outcome", decision(seen["h3"]["h4"]), "recognized")
    huren(net, "h2", "outcome", decision(seen["h2"]["h4"]), "recognized")
    huren(net, "h4", "outcome", decision(seen["h4"]["h1"]), "repeated", "--code", "NEG.EMERGENCY", "--note", "urgent")
    huren(net, "h3", "outcome", decision(seen["h3"]["h3"]), "recognized", codes=(1,))
    for stranger in ("h1", "h4"):
        huren(net, stranger, "outcome", decision(seen["h3"]["h2"]), "recognized", codes=(1,))
        huren(net, stranger, "doubt", decision(seen["h3"]["h2"]), "value", codes=(1,))
    return seen


def doubt(net, seen):
    for doubter, issuer in (("h4", "h3"), ("h2", "h4"), ("h3", "h2")):
        huren(net, doubter, "doubt", decision(seen[doubter][issuer]), "value", "--note", f"from {doubter}")
        received = until("the doubt arrives", lambda: [d for d in doubts(net, issuer) if d["side"] == "received"])
        huren(net, "h1", "doubt", "answer", received[0]["doubt"], "confirmed", codes=(1,))
        huren(net, issuer, "doubt", "answer", received[0]["doubt"], "confirmed", "--note", "measured twice")
        until("the answer arrives", lambda: all(d["answer"] for d in doubts(net, doubter)))
    for member in MEMBERS:
        tell(f"{member} doubts:", doubts(net, member), "side", "institution", "note", "answer", "answer_note")


def opt_out(net):
    huren(net, "h4", "optout", "out", *patient(1))
    settle(net, "pub", with_nodes(net))
    assert [m for m, row in look(net, "h1", 1).items() if not row.get("value")] == ["h4"]
    for member in MEMBERS:
        for number in (0, 1):
            tell(f"{member} sheet {number}:", huren(net, member, "audit", "who", *patient(number)), "institution", "what", "from", "person", "withheld")


def prove(net):
    look(net, "h3", 0, "--evidence", f"{net.folder}/evidence")
    proven = huren(net, "h2", "verify", f"{net.folder}/evidence")[0]
    assert (proven["issuer"], proven["decisions"][0]["receiver"]) == ("h4", "h3"), proven
    huren(net, "h4", "report", "--html", *patient(0), "R-0", "--slip", "--png", f"{net.folder}/slip", "-o", f"{net.folder}/page.html")
    assert huren(net, "h2", "verify", "--scan", *glob.glob(f"{net.folder}/slip*.png"))[0]["issuer"] == "h4"


def correct(net, seen):
    publish(net, "h4", "0", "1", "--value", "4.90", "--days", "2", "--status", "C")
    publish(net, "h2", "0", "1", "--value", "4.80", "--days", "4", "--status", "C")
    settle(net, "pub", with_nodes(net))
    for member in seen:
        until(f"{member} has the new values", lambda: {use.get("new_value", "")[:4] for use in uses(net, member)} == {"4.80", "4.90"})
    huren(net, "h3", "outcome", decision(seen["h3"]["h2"]), "read", "--person", "007")
    for member in MEMBERS:
        tell(f"{member} recalls:", [{**use, "read": bool(use["read_at"])} for use in uses(net, member)], "issuer", "value", "new_value", "outcome", "read")
        look(net, member, 0)
    assert uses(net, "h1") == []
    if "h4" not in with_nodes(net):
        assert "huren recall list --member h4" in json.dumps(huren(net, "h1", "todo", codes=(0, 1)))
    tell("h4 told:", [row for row in huren(net, "h4", "recall", "list") if row["side"] == "told"], "institution", "what")


def count(net):
    settle(net, "exch", ["regulator"])
    for command in ("verify", "replay", "reconcile"):
        huren(net, "regulator", "audit", command, "exch")
    month = time.strftime("%Y-%m", time.gmtime(time.time() + 8 * 3600))
    for reader, recognized in (("regulator", 2), ("h3", 1)):
        for command in (["figures"], ["audit", "report"]):
            rows = huren(net, reader, *command, "--month", month)
            assert rows[-1]["recognized"] == recognized, rows
            for row in rows if command == ["audit", "report"] else ():
                is_hosted = row.get("institution") in set(MEMBERS) - set(with_nodes(net))
                assert row.pop("host", None) == ("h1" if is_hosted else None), row
            print(reader, *command, *rows, sep="\n")
    print("h3 by person:", [row["name"] for row in huren(net, "h3", "audit", "report", "--month", month, "--by", "person")])
    huren(net, "regulator", "audit", "export", f"{net.folder}/export")
    rows = [row for file in glob.glob(f"{net.folder}/export/decisions/**/*.csv.gz", recursive=True) for row in csv.DictReader(gzip.open(file, "rt", encoding="utf-8"))]
    assert rows
    tell("export:", rows, "hospital", "issuer", "verdict", "answer")


def grant(net):
    """It comes last, because the number of look-ups depends on when a grant arrives."""
    def issuers(member):
        return {row["issuer"] for row in huren(net, member, "lookup", *patient(1), "--item", "LAB.K")[0]["results"] if row["value"]}
    huren(net, "h2", "optout", "out", *patient(1))
    for issuer in ("h2", "h4"):
        huren(net, issuer, "release", *patient(1), "--to", "h3")
    settle(net, "pub", with_nodes(net))
    until("the grants arrive", lambda: issuers("h3") == set(MEMBERS))
    assert issuers("h1") == {"h1", "h3"}
    assert [len(huren(net, member, "release", "--list")) for member in MEMBERS] == [0, 1, 0, 1]


def emergencies(net):
    for member in "h4", "h1", "h4":
        huren(net, member, "lookup", *patient(9), "--all", "--person", "D1", "--basis", "emergency", "--emergency-reason", "coma", codes=(0, 1))
    tasks = [task for node in with_nodes(net) for task in huren(net, node, "--lang", "en", "todo", codes=(0, 1)) if task.get("kind") == "emergency"]
    assert [re.search(r"consent \((\d)\)", task["text"])[1] for task in tasks] == ["1", "2"], "each member has its own task"


def play(folder, hospitals, **settings):
    """Return what the members are told."""
    net = Network(folder, hospitals, HR_HTTP="no", HR_WITNESSES="2", HR_LEVEL="primary", **settings)
    with contextlib.redirect_stdout(io.StringIO()) as told:
        first_results = exchange(net)
        doubt(net, first_results)
        opt_out(net)
        prove(net)
        correct(net, first_results)
        count(net)
        grant(net)
        emergencies(net)
    net.script("down", net.folder)
    return told.getvalue()


def test_hosted_clinics_are_told_the_same(work, folder):
    with_own_nodes = play(work, 4)
    assert play(folder, 2, HR_HOSTED="h1 h1") == with_own_nodes
