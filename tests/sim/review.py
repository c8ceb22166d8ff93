"""What must hold at the end of a world, when all faults are over."""
import collections
import csv
import functools
import gzip
import json
import pathlib
import shutil

import care
import lost_uses
from county import AUTHORITY, HOSPITALS, NODES
from oracle import Pending, Wrong, seconds

DOUBT_S = 7 * 86400  # The audit reports a doubt that has waited this long for its answer.
SKEW_S = 3600


def check_recalls(county, members):
    lost_uses.judge(county.oracle, [use for use in county.lost_uses if use.member in members], lambda member: county.run(member, "recall", "list", codes=(0, 1)).objects)
    for member in sorted({use.member for use in county.oracle.uses} & set(members)):
        county.oracle.judge_recalls(member, county.run(member, "recall", "list", codes=(0, 1)).objects)


def check_results(county, members):
    for patient in sorted({report.patient for report in county.oracle.reports.values()}):
        for member in members:
            county.eventually(functools.partial(care.fetch_attachments, county, member, patient))


def check_erased_files(county):
    for name in HOSPITALS:
        reports = [county.oracle.reports[message.number] for message in county.messages if message.attached and county.hosts[message.issuer] == name]
        most, stored = sum(bool(report.retained) or not report.erased for report in reports), len(list(pathlib.Path(name).glob("attachments/*/*")))
        if stored > most:
            raise Pending(f"{name} stores {stored} attachments, but only {most} are not erased")


def check_doubts(county):
    """Both sides list the same open doubts, unless a restore has lost some."""
    members = [member for member in county.members if county.hosts[member] not in county.restored]
    sent, received = set(), set()
    for member in members if county.doubted else []:
        for doubt in county.run(member, "doubt", "list", "--open", codes=(0, 1)).objects:
            if doubt["institution"] in members and doubt["side"] == "received":
                received.add((doubt["institution"], doubt["origin"], doubt["leaf"]))
            elif doubt["institution"] in members:
                sent.add((member, doubt["origin"], doubt["leaf"]))
    if sent != received:
        raise Pending(f"only one side lists the doubts {sorted(sent ^ received)}")


def check_acknowledgements(county):
    """Both logs have each recall.  Only a restored issuer may forget an answer, if no physician got to see it, and only a restored reader a recall from before its restore."""
    for case in county.run(AUTHORITY, "recall", "overdue", "--hours", "0", codes=(0, 1)).objects:
        forgotten = case["state"] == "not told" and case["issuer"] in county.restored
        lost = case["state"] == "unconfirmed" and seconds(case["told_at"]) <= county.restored.get(case["institution"], 0)
        if case["state"] not in ("counts", "asked_in_vain") and not forgotten and not lost:
            raise Pending(f"the auditor lists {case}")


def check_receipts(county):
    """A missing receipt leads to a refusal, which makes its debtor send it or declare it lost."""
    for name in HOSPITALS:
        for debtor in sorted({peer["institution"] for peer in county.status(name)["peers"] if peer["receipts_due"]}):
            reports = [report for report in county.oracle.reports.values() if county.hosts[report.issuer] == name and report.must_be_seen(debtor, report.patient)]
            if reports and county.replication != "full":
                care.Look(county, debtor, reports[0].patient).judge()
                raise Pending(f"{debtor} owes {name} a receipt")


def logged_entries(county):
    """Return the rows of the auditor's export, with the `node` that logged each."""
    county.run(AUTHORITY, "audit", "export", "export")
    texts = [gzip.decompress(path.read_bytes()).decode() for path in sorted(pathlib.Path("export/entries").rglob("*.csv.gz"))]
    shutil.rmtree("export")
    return [row | {"node": row["log"].split("/")[1]} for text in texts for row in csv.DictReader(text.splitlines())]


def check_logged_once(county):
    """Each log has a recall, and a doubt or answer of the other side, only once."""
    sides = {"recalled": (1, 2, 3), "doubted": (2,), "confirmed": (2,)}
    rows = [row for row in logged_entries(county) if row["kind"] in sides and json.loads(row["detail"])["side"] in sides[row["kind"]]]
    for entry, count in collections.Counter(tuple(row[column] for column in ("log", "kind", "other", "refers", "result_log", "result_idx", "detail")) for row in rows).items():
        if count > 1 and not county.restored:
            raise Wrong(f"{entry} is logged {count} times")


def doubt_waits(county):
    """Return the issuer's node and the age of each open doubt, and whether its result was recalled, which the audit takes for an answer."""
    lists = [county.run(member, "doubt", "list", "--open", codes=(0, 1)).objects for member in county.members if county.doubted]
    doubts = [doubt for doubts in lists for doubt in doubts]
    recalled = {(row.get("origin"), row.get("leaf")) for member in county.members if doubts for row in county.run(member, "recall", "list", codes=(0, 1)).objects}
    return [(doubt["origin"].split("/")[1], county.now_s - seconds(doubt["doubted_at"]), (doubt["origin"], doubt["leaf"]) in recalled) for doubt in doubts]


def check_reconciliation(county):
    """Two findings are true of honest nodes: an open doubt that is a week old, and, after a day, a request that is missing at a node whose commit failed."""
    open_doubts = doubt_waits(county)
    allowed = {("doubted", node) for node, age_s, _ in open_doubts if age_s > DOUBT_S} | {("unasked", node) for node in county.lost_commits if county.now_s - county.start_s > 86400}
    required = {("doubted", node) for node, age_s, is_recalled in open_doubts if age_s > DOUBT_S + SKEW_S and not is_recalled and not county.restored}  # A restore leaves a gap in the log.
    audit = county.insist(AUTHORITY, "audit", "reconcile", "--threads", "1", codes=(0, 1) if allowed else (0,))
    findings = {(row["finding"], row.get("other", {}).get("log", "/").split("/")[1]) for row in audit.objects if "finding" in row}
    if audit.code and findings - allowed:
        raise Pending(f"the audit finds {sorted(findings - allowed)}")
    if required - findings:
        raise Pending(f"the audit does not find {sorted(required - findings)}")


def review(county):
    county.settle()
    county.eventually(lambda: check_recalls(county, county.members))  # This comes first, because a look-up would fetch the new values too.
    check_results(county, county.members)
    county.settle()
    for check in check_erased_files, check_doubts, check_receipts, check_acknowledgements:
        county.eventually(functools.partial(check, county))
    county.run(county.dice.choice(NODES), "audit", "verify")
    county.insist(AUTHORITY, "audit", "replay", "--threads", "1")
    county.eventually(lambda: check_reconciliation(county))
    check_logged_once(county)
