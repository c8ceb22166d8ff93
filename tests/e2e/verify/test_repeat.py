# Tier: change
# Goal: without a node, one file and the root prove a repeat, and an exported log is verified; nothing passes under another root.
# Method: it logs lawful and improper repeats, and takes the auditor's files apart with a protobuf reader of its own.
"""The data directory "none" does not exist."""
import base64
import collections
import hashlib
import os
import pathlib
import random
import re
import shutil

import pytest

import offices
from harness import ALLIANCE, WORK
from network import Network, Patient, ago
from nodes import until

work = pathlib.Path(WORK)
HEAD = b"huren repeat v1\n"
ROOT = "--root", ALLIANCE + "/authority/root-1.charter"
Repeats = collections.namedtuple("Repeats", "cases ids files")


@pytest.fixture(scope="module")
def net():
    net = Network(str(work))
    offices.HUREN, offices.ALLIANCE = os.environ["HUREN"], net.folder
    return net


def varint(number):
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def fields(file):
    """The fields of a file, as [tag, bytes].  All of them have a length."""
    body, found = file[len(HEAD):-32], []
    while body:
        end = next(i for i in range(1, 6) if body[i] < 128) + 1
        count = sum((byte & 127) << 7 * i for i, byte in enumerate(body[1:end]))
        found.append([body[0], body[end:end + count]])
        body = body[end + count:]
    return found


def joined(parts):
    body = HEAD + b"".join(bytes([tag]) + varint(len(value)) + value for tag, value in parts)
    return body + hashlib.sha256(body).digest()


def verify(net, file, *options, codes=(0,), home="none"):
    (work / "given").write_bytes(file)
    return net.run(home, "verify", str(work / "given"), *options, codes=codes)


def lines(proven, label):
    return " ".join(line["text"] for line in proven["statement"] if line["label"] == label)


def order(net, *outcomes, test="钾", unit="mmol/L", pack="hubei-2023"):
    """Look up a new patient's result and record the outcomes.  Returns the decision's entry."""
    patient = net.patient()
    net.run("h2", "catalog", test)
    code = re.search(r"(NET\.)?LAB\.\w+", net.last.stdout)[0]
    net.publish("h1", [patient.row(test, "4.1", days=0, 单位=unit, 项目代码=code)])
    [decided] = [d["decided"] for d in net.ask("h2", "lookup", patient, [code])["results"][0]["decisions"] if d["pack"] == pack]
    for outcome in outcomes:
        net.run("h2", "outcome", decided, *outcome.split())
    return int(decided.split("/")[1])


@pytest.fixture(scope="module")
def repeats(net):
    """The entries of lawful and improper repeats, and the findings and files of the improper ones, by their names."""
    table = net.file("items.csv", "项目名称,互认时限,单位,标本\n测试因子甲,30天,ng/mL,血清\n")
    net.official("items", table, "--territory", "4205", "--mark", "宜昌HR", "--citation", "测试文号", "--announced", "--new-items", "1")
    net.official("quality", net.file("round.csv", "institution,item,organiser,date,passed\n" + "".join(f"h1,测试因子甲,national,{ago(days)[:10]},yes\n" for days in (20, 200, 380))))
    net.settle()
    for name in "h1", "h2", "regulator":
        until(f"{name} holds the list", lambda: net.network(name)["packs"] == net.network("authority")["packs"])
    cases = dict(lawful=order(net, "repeated --code NEG.EMERGENCY"), undone=order(net, "repeated --anyway", "undone"), bare=order(net, "repeated --anyway"),
                 unlisted=order(net, "repeated --code NEG.PATIENT_REQUEST --anyway"), mended=order(net, "repeated --anyway", "repeated --code NEG.EMERGENCY"),
                 local=order(net, "repeated --anyway", test="测试因子甲", unit="ng/mL", pack="list-4205"))
    net.settle()
    findings = {f["other"]["entry"]: f for f in net.run("regulator", "audit", "find", "--evidence", str(work / "files"), codes=(1,)) if f.get("finding") == "reason"}
    ids = {name: findings[entry]["id"] for name, entry in cases.items() if entry in findings}
    assert ids.keys() == {"bare", "unlisted", "mended", "local"} and {f["grade"] for f in findings.values()} == {"doubt"}, findings
    # The figures count the last outcome, so the repeat that got its reason later has no file.
    uncounted = ids.pop("mended")
    offices.Office("regulator", "commission").ask("/commission/evidence/x." + uncounted, status=404)
    assert sorted(os.listdir(work / "files")) == sorted(one + ".repeat" for one in ids.values())
    files = {name: (work / "files" / (one + ".repeat")).read_bytes() for name, one in ids.items()}
    return Repeats(cases, ids, files)


def test_repeats(net, repeats):
    cases, _, files = repeats
    proven = {name: verify(net, file, *ROOT)[0] for name, file in files.items()}
    for name, one in proven.items():
        assert (one["hospital"], one["day"], one["decision"], one["confirmed"], one["improper"]) == ("h2", ago(0)[:10], cases[name], True, True), one
        assert lines(one, "Clause") and "revocation" in one["without_node"]["text"] and len(one["not_proven"]) == 2, one
    assert (proven["bare"]["item"], proven["bare"]["verdict"]) == ("LAB.K", "must") and "一（二）" in lines(proven["bare"], "Clause")
    assert lines(proven["unlisted"], "Reason given") == "Patient's request" and "do not list" in lines(proven["unlisted"], "Why it is not accepted")
    assert lines(proven["local"], "Examination") == "测试因子甲" and "测试文号" in lines(proven["local"], "Verdict, recomputed")
    verify(net, files["bare"], codes=(2,))
    assert "on a node of that network" in net.last.stderr


def roots(net, files):
    """A stranger founds a network of the same name."""
    net.script("up", str(work / "b"), "1", HR_OFFLINE="1")
    foreign = "--root", str(work / "b/authority/root-1.charter")
    log = str(work / "log")
    net.run("h2", "log", "tiles", "exch", log)
    net.settle()
    archive = shutil.make_archive(log, "zip", log)
    net.run("h2", "log", "prove", "exch", "0")
    proof = net.file("proof", net.last.stdout)
    net.run("h2", "log", "vkey", "exch")
    key = "--vkey", net.last.stdout.strip()
    for given in log, archive:
        assert net.run("none", "verify", given, *ROOT)[-1]["summary"]["without_node"]["issued_at"]
        assert "without_node" not in net.run("regulator", "verify", given, *ROOT)[-1]["summary"]
        net.run("none", "verify", given, codes=(2,))
    for home in "none", "regulator":
        verify(net, files["bare"], *foreign, home=home, codes=(1,))
        net.run(home, "verify", archive, *foreign, *key, codes=(1,))
    net.run("regulator", "verify", proof, *ROOT, *key)
    net.run("regulator", "verify", proof, *foreign, codes=(1,))
    net.run("none", "verify", proof, *ROOT, *key, codes=(2,))
    shutil.copy(work / "b/authority/members-1.charter", log + "/charter/members.charter")
    net.run("none", "verify", log, *ROOT, codes=(1,))
    shutil.rmtree(log + "/charter")
    net.run("regulator", "verify", log, *ROOT)
    net.run("regulator", "verify", log, *foreign, codes=(1,))
    net.run("h1", "report", "--html", "--patient", "RI:" + Patient(1).card, "R1-0", "--slip", "--png", str(work / "slip"), "-o", str(work / "slip.html"))
    scan = "verify", "--scan", *map(str, work.glob("slip-*.png"))
    assert net.run("regulator", *scan, *ROOT)[0]["verified"]
    assert net.run("regulator", *scan, *foreign, codes=(1,)) == [{"verified": False}]
    net.run("none", *scan, *ROOT, codes=(2,))
    return archive


def revocation(net, files, archive):
    """The hospital's key turns out to have been stolen before it signed its log."""
    net.stop("h2")
    net.official("edit", "h2", "--revoked", ago(2)[:10])
    until("the regulator knows it", lambda: net.network("regulator")["charter"]["members"] == net.network("authority")["charter"]["members"])
    # Only the node has the newer member list.
    assert verify(net, files["bare"], *ROOT)[0]["without_node"] and net.run("none", "verify", archive, *ROOT)[-1]["sound"]
    assert verify(net, files["bare"], *ROOT, home="regulator", codes=(1,)) == [{"verified": False}]
    assert "revoked" in str(net.run("regulator", "verify", archive, *ROOT, codes=(2,)))
    net.run("regulator", "log", "tiles", fields(files["bare"])[0][1].split(b"\n\n")[1].split()[0].decode(), str(work / "later"))
    assert "revoked" in str(net.run("none", "verify", str(work / "later"), *ROOT, codes=(2,)))
    net.run("regulator", "audit", "find", "--evidence", str(work / "void"), codes=(1,))
    assert not list((work / "void").glob("*.repeat")) and net.last.stderr.count("has no evidence") == len(files), net.last.stderr


def test_forgeries(net, repeats):
    cases, _, files = repeats
    file = files["bare"]
    assert joined(fields(file)) == file
    for at in [0, len(file) - 1, *random.Random(1).sample(range(len(file)), 12)]:
        verify(net, file[:at] + bytes([file[at] ^ 1]) + file[at + 1:], *ROOT, codes=(1, 2))
    # A forger renews the checksum.
    decision, outcome, *rest = fields(file)
    entry = re.search(rb"extra (\S+)", decision[1])[1]
    assert not any(secret.encode() in base64.b64decode(entry) + file for secret in (net.patient().name, net.patient().card[:12]))
    other_test = [10, decision[1].replace(entry, base64.b64encode(base64.b64decode(entry).replace(b"LAB.K", b"LAB.P")))]
    other_row = [[tag, value.replace(b"secondary", b"tertiary_")] for tag, value in rest]
    for parts in [fields(files["unlisted"])[0], outcome, *rest], [outcome, decision, *rest], [decision, *rest], [other_test, outcome, *rest], [decision, outcome, *other_row]:
        assert verify(net, joined(parts), *ROOT, codes=(1,)) == [{"verified": False}]
    verify(net, joined([part for part in fields(files["local"]) if part[0] != 34]), *ROOT, codes=(2,))
    # The genuine entries of a lawful repeat, and of one that was taken back or mended, accuse nobody.
    for name, count in ("lawful", 2), ("undone", 3), ("mended", 3):
        proofs = []
        for index in range(cases[name], cases[name] + 8):
            net.run("h2", "log", "prove", "exch", str(index))
            proofs.append([10, net.last.stdout.encode()])
        own = [proofs[0], *[p for p in proofs[1:] if base64.b64decode(re.search(rb"extra (\S+)", p[1])[1])[0] >> 3 in (5, 6)][:count - 1]]
        [proven] = verify(net, joined([*own, *rest]), *ROOT)
        assert not proven["improper"] and len(proven["outcomes"]) == count - 1, proven
        assert ("changed its choice" in proven["conclusion"]) == (name != "lawful"), proven
        # A file that ends before the change still verifies, and only a node with the log names that change.
        earlier = joined([*own[:2], *rest])
        [alone], [held] = verify(net, earlier, *ROOT), verify(net, earlier, home="regulator")
        assert alone["later_outcome"] is None and held["outcomes"] == alone["outcomes"] and held["improper"] == (name != "lawful"), held
        assert held["later_outcome"] == (proven["outcomes"][1] if count == 3 else None), held
        assert ("holds a later choice, which is not against" in held["conclusion"]) == (count == 3), held
        assert verify(net, joined([*own, *rest]), home="regulator")[0]["later_outcome"] is None


def test_pages(net, repeats):
    cases, ids, _ = repeats
    commission = offices.Office("regulator", "commission")
    link = "/commission/evidence/x." + ids["unlisted"]
    assert link in commission.get("ledger/x." + ids["unlisted"]).html
    page = commission.upload("/verify", commission.ask(link))
    assert all(words in page.text for words in ("Verified: Hospital 2 logged a repeat of Potassium", "一（二）", "Patient's request", "What the chart says")), page.text
    offer = commission.get("/oversight")
    root = work / "offered.charter"
    root.write_bytes(commission.ask(re.search(r'href="(/root/[^"]+)"', offer.html)[1]))
    fingerprint = verify(net, commission.ask(link), "--root", str(root))[0]["root"]["fingerprint"]
    assert fingerprint in offer.text and fingerprint in page.text
    net.run("regulator", "charter", "notice", "--html", str(work / "notice.html"))
    assert fingerprint in (work / "notice.html").read_text()

    net.run("regulator", "figures")
    links = re.findall(r'href="(/commission/cases/[^"]+/x\.\w+)"', commission.get(f"cases/{ago(0)[:7]}").html)
    linked = [verify(net, commission.ask(one), *ROOT)[0]["decision"] for one in links]
    assert sorted(linked) == sorted(cases[name] for name in ids), links
    commission.ask(links[0][:-1], status=404)

    net.run("regulator", "audit", "nightly", codes=(0, 1))
    assert not list(pathlib.Path(net.home("regulator")).rglob("*.repeat"))


def test_revocation(net, repeats):
    revocation(net, repeats.files, roots(net, repeats.files))
