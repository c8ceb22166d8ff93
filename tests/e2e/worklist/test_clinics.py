# Tier: change
# Goal: a clinic's staff do their work in a browser; no route gives a token of one clinic the data of another; every input
# reaches the right issuer; and one restore brings all clinics back with what their patients decided.
# Method: h1 hosts h3 and h4, whose report and patient numbers are equal.  All that is h4's or h1's bears a marker word.
import os
import pathlib
import re
import shutil
import socket
import sqlite3
import subprocess
import time

import pytest

from harness import ALLIANCE, WORK
from http_node import Node, wait_for
from messages import card
from network import Network
from session import Session

A = pathlib.Path(ALLIANCE)
HEAD = "报告单号,病历号,身份证号,项目代码,结果,单位,采样时间"
MARKER = "ZZFOREIGN"
STAFF = "doctor,operator,affairs"
TAKEN = time.strftime("%Y-%m-%d %H:%M", time.gmtime(int(os.environ["HR_BEGUN"]) + 6 * 3600))


@pytest.fixture(scope="module")
def net():
    return Network(WORK, HR_MLLP="yes", HR_WITNESSES="2", HR_HOSTED="h1 h1")


@pytest.fixture(scope="module")
def host(net):
    return Node(net.home("h1"))


@pytest.fixture(scope="module")
def other(net):
    return Node(net.home("h2"))


@pytest.fixture(scope="module")
def clinic(host):
    """The staff of h3."""
    return staff_of(host, "h3")


def staff_of(host, member):
    return Session.of_new_token(host, STAFF, "--member", member, "--name", "D1")


def upload(staff, *lines):
    return staff.upload("/setup/results", "\n".join(lines))


def row(patient, value, number="R1", code="LAB.K", named=True):
    return f"{number},P{patient:06},{card(patient) if named else ''},{code},{value},mmol/L,{TAKEN}"


def file_of(*lines):
    (A / "table.csv").write_text("\n".join(lines) + "\n")
    return str(A / "table.csv")


def of(host, member, *words, codes=(0, 1)):
    return host.run("--member", member, *words, codes=codes)


def who(patient):
    return "--patient", f"RI:{card(patient)}"


def will_show(other, what, patient, **values):
    """Wait until the other hospital sees exactly these potassium values."""
    def shown():
        answer = other.run("lookup", *who(patient), "--item", "LAB.K", codes=(0, 1, 2))[0]
        return {r["issuer"]: r["value"] for r in answer["results"] if r.get("value")}
    try:
        wait_for(what, lambda: shown() == values)
    except SystemExit:
        print("shown:", shown())
        raise


def inputs(host, other, staff):
    host.run("import", file_of("机构名称," + HEAD, "h1," + row(1, 4.1), "h4," + row(1, 4.4), "东乡," + row(1, 4.3)))
    will_show(other, "a column names the issuers", 1, h1="4.1", h4="4.4")
    host.run("map", "--system", "member", "东乡", "h3")
    host.run("import", "--retry")
    will_show(other, "another spelling is explained", 1, h1="4.1", h3="4.3", h4="4.4")

    host.run("map", "K01", "LAB.NA")
    upload(staff, HEAD, row(2, 3.9, "R2", "K01"))
    assert "K01" in staff.get("/codes").text, "the host's codes do not explain a clinic's"
    of(host, "h3", "map", "K01", "LAB.K")
    staff.post("/quarantine", do="retry")
    will_show(other, "a clinic maps its own code", 2, h3="3.9")
    assert "only its own" in upload(staff, "机构," + HEAD, "h4," + row(2, 9.9, "R2")).text, "a clinic cannot publish as another"
    outcome = of(host, "h4", "import", file_of(HEAD, row(2, 5.0, "R3", named=False)))[0]
    assert outcome["quarantined"], ("a patient number of one clinic names nobody at another", outcome)

    stamp = re.sub(r"\D", "", TAKEN)
    message = (f"MSH|^~\\&|LIS|LAB|||{stamp}||ORU^R01|1|P|2.5.1\rPID|1||{card(3)}^^^^NI\rOBR|1||M1|K|||{stamp}\r"
               "OBX|1|NM|2823-3^K^LN||4.6|mmol/L|||||F\r")
    port = int(host.run("status")[0]["listen"]["mllp"].rsplit(":", 1)[1])
    with socket.create_connection(("127.0.0.1", port), timeout=60) as line:
        line.sendall(b"\x0b" + message.encode() + b"\x1c\r")
        line.recv(1000)
    assert any("no institution" in r["reason"] for r in host.run("quarantine", "list")), "an unassigned sender waits"
    host.run("map", "--sender", "127.0.0.1", "--system", "member", "*", "h4")
    host.run("import", "--retry")
    will_show(other, "the sender is assigned", 3, h4="4.6")


def mark(host, member):
    """Give a member one of everything, and return the form fields that name these things."""
    of(host, member, "import", file_of(HEAD, row(1, 1, MARKER, MARKER), row(9, 4.0, MARKER + "2", named=False)))
    found = of(host, member, "lookup", *who(3 if member == "h1" else 2), "--item", "LAB.K", "--person", MARKER, "--basis", "emergency", "--emergency-reason", MARKER)[0]
    decided = found["results"][0]["decisions"][0]["decided"]
    waiting = next(r["id"] for r in of(host, member, "quarantine", "list") if r.get("member", "h1") == member)
    return {"decided": decided, "revoke": host.token("doctor", "--member", member, "--name", MARKER)["id"],
            "ids": [waiting, of(host, member, "emergency", "list")[0]["id"]]}


def state_of(host, member):
    return [[r["id"] for r in of(host, member, "quarantine", "list") if r.get("member", "h1") == member], of(host, member, "emergency", "list"),
            [t["revoked"] for t in of(host, member, "token", "list") if t["name"] == MARKER], of(host, member, "optout", "status", *who(1))]


OPEN = re.compile(r"/(access/|affairs|codes|doubt|erase|quarantine|recalls|reports|setup/(results|patients)|sources$|tokens|lookup|images|a(ll|gain|ttachment)|take|read$|"
                  r"corrections|today|unwarned|scan|photo|(un)?paper|(en|zh)$|result|grounds|noted|undo|outcome|basis|cds-services|fhir|api/v1/(?!status|todo|charter))")


def every_route(host, staff, member):
    theirs = mark(host, member)
    before = state_of(host, member)
    owner = staff_of(host, member)
    for path in "/quarantine", "/codes", "/tokens", "/access/emergencies":
        assert MARKER in owner.get(path).text, f"{member} sees its own data at {path}"
    view = owner.post("/lookup", type="RI", number=card(1), items="LAB.K", encounter="outpatient").headers["Location"]
    assert owner.get(view).status == 200 and staff.get(view).status != 200, "another session's answer stays closed"
    tokens = staff.token, host.token("integration", "--member", "h3")["token"]
    rows = [line.partition("#")[0].split() for line in (pathlib.Path(__file__).parents[1] / "lib/routes.txt").read_text().splitlines()]
    for methods, path, *roles in [r for r in rows if r]:
        if methods == "-" or "anybody" in roles or path == "/logout":
            continue
        if re.match(r"/(api/|fhir|cds-services|healthz|readyz|metrics)", path):
            bodies = {}, {"member": member}, {"action": "list"}, {"action": "review", "ids": theirs["ids"][1:]}
            replies = [host.send(m, path, b if m == "POST" else None, t) for m in methods.split(",") for t in tokens for b in bodies]
        else:
            replies = [staff.get(path)] if "GET" in methods else []
            replies += [staff.post(path, member=member, type="RI", number=card(8), do="drop", person="D1", id=one, revoke=theirs["revoke"], decision=theirs["decided"])
                        for one in theirs["ids"] if "POST" in methods]
        assert not any(MARKER in r.text for r in replies), f"{path} shows nothing of {member}"
        assert all("Only the host" in r.text for r in replies) != bool(OPEN.match(path)), (f"{path} is {'open' if OPEN.match(path) else 'closed'}", replies[0].text)
    outcome = {"decision": theirs["decided"], "what": "recognized"}
    assert host.send("POST", "/api/v1/outcome", outcome, tokens[0]).status != 200, "a clinic cannot record another's outcome"
    reply = host.send("POST", "/api/v1/outcome", outcome, owner.token)
    assert reply.status == 200, ("its owner can", reply.text)
    assert staff.post("/reports", type="RI", number=card(1), report=MARKER).status == 422, "a clinic cannot print another's report"
    assert MARKER not in staff.post("/access/patient", type="RI", number=card(2)).text, "the patient's sheet names nobody of another member"
    staff.post("/tokens", member=member, role="doctor", name="sneaked")
    assert {t["member"] for t in host.run("token", "list") if t["name"] == "sneaked"} == {"h3"}, "a clinic creates only its own tokens"
    assert state_of(host, member) == before, f"nothing of {member} has changed"


def pages(host, staff):
    name = host.run("status")[0]["networks"][0]["clinics"][0]["name"]
    for path in set(re.findall(r'<a[^>]* href="?(/[a-z/]*)', staff.get("/sources").text)):
        page = staff.get(path)
        assert page.status == 303 or (page.status == 200 and name in page.text and "only the host" not in page.text), \
            (f"{path} works for a clinic", page.text[-600:])
    paper = wait_for("the slip is printed", lambda: (r := staff.post("/reports", type="RI", number=card(1), report="R1", slip=1)).status == 200 and r.text)
    assert name in paper and "<svg" in paper and re.findall(r">(4\.\d)<", paper) == ["4.3"], ("the report is the clinic's own", paper[-600:])
    prints = [[r["token"] for r in of(host, m, "audit", "who", *who(1)) if r["what"] == "printed"] for m in ("h3", "h4")]
    assert prints == [[staff.token_id], []], ("the print stands in this clinic's list of accesses", prints)
    printer = staff_of(host, "h3")
    of(host, "h3", "token", "set", printer.token_id, "--patients", "1", codes=(0,))
    prints = [printer.post("/reports", type="RI", number=card(n), report="R1") for n in (1, 2)]
    assert [r.status for r in prints] == [200, 429] and int(prints[1].headers["Retry-After"]) > 3000, ("printing counts its patients", prints[1])
    of(host, "h3", "import", "--hold", file_of(HEAD, row(7, 4.7, "H1")), codes=(0,))
    refused = staff.post("/reports", type="RI", number=card(7), report="H1")
    assert refused.status == 422 and "is restricted" in refused.text, ("a restricted report is not printed", refused.text[-600:])


def test_commands_that_a_clinic_lacks(host):
    of(host, "h2", "token", "new", "--role", "doctor", codes=(2,))
    of(host, "h3", "token", "new", "--role", "commission", codes=(2,))
    of(host, "h3", "backup", str(A / "refused"), "--unencrypted", codes=(2,))


def test_database(host, other):
    with sqlite3.connect(A / "lis.db", isolation_level=None) as db:
        db.execute(f"CREATE TABLE t (JGDM TEXT, {HEAD.replace(',', ' TEXT,')} TEXT, id INTEGER PRIMARY KEY)")
        for member, value in ("h3", 3.3), ("h4", 3.4):
            db.execute("INSERT INTO t VALUES (?,?,?,?,?,?,?,?,NULL)", [member, *row(4, value, "D1").split(",")])
        host.run("source", "add", "shared", "--database", f"Driver=SQLite3;Database={A}/lis.db", "--query", "SELECT * FROM t", "--changed", "id", "--yes")
        host.run("source", "run", "shared")
        will_show(other, "one database feeds two clinics", 4, h3="3.3", h4="3.4")
        db.execute("DELETE FROM t WHERE JGDM = 'h3'")
        host.run("source", "run", "shared")
        will_show(other, "a deleted row withdraws one clinic's report", 4, h4="3.4")
        host.run("source", "remove", "shared")
    # A second clinic that chose the same name would overwrite the first one's columns.
    add = "source", "add", "lis", file_of(HEAD, row(4, 3.5, "D2")), "--yes"
    for member, code in ("h3", 0), ("h4", 2), ("h3", 0):
        of(host, member, *add, codes=(code,))
    host.run("source", "remove", "lis")


def restore(host, other):
    host.run("backup", str(A / "backup"), "--unencrypted", codes=(0,))
    late = file_of("机构," + HEAD, "h3," + row(5, 3.6, "L1"), "h4," + row(5, 3.7, "L1"))
    of(host, "h4", "optout", "out", *who(1), codes=(0,))
    of(host, "h3", "erase", *who(1), "--reason", "wish", "--yes", codes=(0,))
    of(host, "h3", "move", "P000002", "--to", f"RI:{card(6)}", codes=(0,))
    host.run("import", late, codes=(0,))
    will_show(other, "the last reports have arrived", 5, h3="3.6", h4="3.7")
    will_show(other, "an opt-out and an erasure leave the host's result", 1, h1="4.1")
    subprocess.run(["scripts/alliance.sh", "stop", host.home], check=True)
    shutil.rmtree(A / "h1")
    host.run("restore", str(A / "backup"))
    subprocess.run(["scripts/alliance.sh", "start", host.home], check=True)
    wait_for("the log is back", lambda: host.run("restore", "--missing")[-1]["complete"])
    assert {r["member"] for r in host.run("restore", "--missing") if r.get("report") == "L1"} == {"h3", "h4"}, "the list names who must resend"
    assert {r["outcome"] for r in host.run("import", late)} == {"repeat"}, "resent reports are recognized"
    will_show(other, "resent reports are served", 5, h3="3.6", h4="3.7")
    will_show(other, "the move has survived", 6, h3="3.9")
    assert [of(host, m, "optout", "status", *who(1))[0]["opted_out"] for m in ("h1", "h3", "h4")] == [False, False, True], "the opt-out is back, for its clinic"
    assert of(host, "h3", "import", file_of(HEAD, row(1, 4.3)))[0]["outcome"] == "erased", "the erasure is back"
    will_show(other, "the host's result is still there", 1, h1="4.1")
    host.run("optout", "out", *who(5), "--with-clinics", codes=(0,))
    will_show(other, "one opt-out covers all clinics", 5)


def test_a_clinic_works_and_is_restored(host, other, clinic):
    """The pages, the routes and the restore work on the reports that `inputs` has published."""
    inputs(host, other, clinic)
    pages(host, clinic)
    every_route(host, clinic, "h4")
    every_route(host, clinic, "h1")
    restore(host, other)
