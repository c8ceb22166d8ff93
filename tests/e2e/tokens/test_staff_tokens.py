# Tier: change
# Goal: a hospital has a token for each of 10,000 staff, a clinic has a quota, and rights end with a token or a membership.
# Prints and recalls leave one line on the patient's sheet, which is written for her, and an auditor sees no value.
# Method: h1 hosts the clinic h3, and the stories act as their staff.
import json
import os
import pathlib
import re
import subprocess

import pytest

from harness import ALLIANCE, HUREN, expect
from http_node import Node
from messages import BEGUN, card
from network import Network
from nodes import run_at, until
from order_data import Report, message

A = pathlib.Path(ALLIANCE)
host, asker = Node(str(A / "h1"), running=False), Node(str(A / "h2"), running=False)
PATIENT = "RI:" + card(1)


@pytest.fixture(scope="module", autouse=True)
def net(work):
    started = Network(work, HR_WITNESSES="2", HR_HOSTED="h1")
    host.connect()
    asker.connect()
    return started


def staff(text, *options, codes=(0,), encoding="utf-8-sig"):
    (A / "staff.csv").write_bytes(text.encode(encoding))
    return host.run("token", "new", "--role", "doctor", "--staff", str(A / "staff.csv"), *options, codes=codes)


def numbers(count):
    return "".join(f"{n:06}\r\n" for n in range(count))


def works(token):
    return host.send("POST", "/api/v1/catalog", {"word": "HbA1c"}, token).status == 200


def publish(value, version):
    text = message(1, Report("h1", "R1", 24, {"LAB.PLT": value}), version=version)[1]
    (A / "report.hl7").write_text(text.replace("|F\r", "|C\r") if version else text, newline="")
    host.run("--member", "h1", "import", str(A / "report.hl7"), codes=(0,))


def lines(node, what):
    return [line for line in node.run("audit", "who", "--patient", PATIENT) if line["what"] == what]


def test_prints_and_recalls_leave_one_line_and_an_auditor_sees_no_value(net):
    system, auditor = asker.token("integration"), asker.token("auditor")

    def call(name, body, token=system):
        return json.loads(asker.send("POST", "/api/v1/" + name, body, token["token"], Accept="application/json").text)

    def uses(token, **more):
        return [use for row in call("recall", {"action": "list", **more}, token) for use in row.get("uses", [])]

    publish(231, 0)
    result = until("h2 reads the report", lambda: [r for r in call("lookup", {"patient": PATIENT, "items": ["LAB.PLT"]})["results"] if r.get("value")])[0]
    call("outcome", {"decision": result["decisions"][0]["decided"], "what": "recognized"})
    publish(9, 1)
    use = until("the recall arrives", lambda: [u for u in uses(auditor) if u["state"] == "changed"])[0]
    assert [use[name] for name in ("value", "new_value", "patient")] == [None] * 3, ("an auditor gets nulls", use)
    page = asker.send("GET", "/recalls", Cookie=asker.sign_in(auditor["token"])[0]).text
    assert "Platelet" in page and "/L" not in page and not lines(asker, "recall_shown"), ("an auditor's page has no value", page)
    for more in {"cursor": "start"}, {"cursor": "start"}, {}:
        assert uses(system, **more)[0]["value"] == "231 10*9/L", "a system gets the values"
        assert [line["token"] for line in lines(asker, "recall_shown")] == [system["id"]], "polling leaves one line"
    for words in ("recall", "list"), ("lookup", "--patient", PATIENT, "--item", "LAB.PLT"):
        shown = net.text("h2", *words)
        assert "231×10⁹/L → 9×10⁹/L" in shown and "10*9" not in shown, ("counts are written with ×", shown)
    assert len(lines(asker, "recall_shown")) == 2, "the command leaves its own line"

    net.text("h1", "--lang", "zh", "report", "--html", "--patient", PATIENT, "R1", "--person", "D7", "-o", str(A / "report.html"))
    assert [line["person"] for line in lines(host, "printed")] == ["D7"], "a print leaves one line"
    paper = (A / "report.html").read_text()
    assert "9×10⁹/L" in paper and "危急" in paper and "评估患者" not in paper, "the report speaks to the patient"
    asker.run("audit", "who", "--patient", PATIENT, "--html", str(A / "sheet.html"))
    sheet = (A / "sheet.html").read_text()
    assert "(Hospital 1)" in sheet and "(h1)" not in sheet and system["id"] not in sheet, "the sheet has names and no IDs"


def test_a_post_counts_only_for_the_members_own_source():
    def table(member):
        return f"机构名称,报告单号,身份证号,项目代码,结果,单位,采样时间\n{member},S1,{card(2)},LAB.K,4.1,mmol/L,{BEGUN:%Y-%m-%d} 00:00\n".encode()

    (A / "table.csv").write_bytes(table("h1"))
    host.run("source", "add", "lis", str(A / "table.csv"), "--yes", codes=(0,))
    before = host.run("source", "list")
    for member in "h3", "h1":
        token = host.token("source", "--member", member, "--name", "lis")
        reply = host.send("POST", "/api/v1/results", table(member), token["token"])
        assert reply.status == 200 and (host.run("source", "list") == before) == (member == "h3"), (f"a post of {member} counts only for its own source", (reply, before))
        host.run("token", "revoke", token["id"])


@pytest.fixture(scope="module")
def clinic_session():
    """The token and the cookie of the clinic's last employee within its quota."""
    made = staff(numbers(500), "--member", "h3")
    staff("X1", "--member", "h3", codes=(2,))
    host.run("token", "revoke", made[0]["id"], codes=(0,))
    token = host.token("doctor,operator", "--member", "h3", "--name", "X1")["token"]
    return token, host.sign_in(token)[0]


def test_a_clinic_has_a_quota(clinic_session):
    token, cookie = clinic_session
    assert works(token)
    assert host.send("GET", "/tokens", Cookie=cookie).status == 200


def test_each_of_10000_staff_gets_a_token():
    made = staff("工号\r\n" + numbers(10000) + "\r\n000007")
    assert [t["name"] for t in made] == numbers(10000).split() and len({t["id"] for t in made}) == 10000, "each person gets one token"
    assert all(works(t["token"]) for t in made[::1111]), "the tokens work"
    reply = host.send("POST", "/api/v1/lookup", {"patient": PATIENT, "person": "000001"}, made[-1]["token"])
    assert "bound to another person" in reply.text, ("they are bound", reply)
    for wrong in "", "N1\nN2,王", "N1\n=1+1", "N1\n" + "9" * 64:
        staff(wrong, codes=(2,))
    (A / "staff.csv").write_text("N1")
    reader, broken_pipe = os.pipe()
    os.close(reader)
    for output in broken_pipe, os.open("/dev/full", os.O_WRONLY):
        command = [HUREN, "--home", host.home, "token", "new", "--role", "doctor", "--staff", A / "staff.csv"]
        lost = subprocess.run(command, stdout=output, stderr=subprocess.PIPE, check=False)
        assert lost.returncode == 2 and b"were revoked" in lost.stderr, ("tokens that nobody received are revoked", lost)
    assert [t["name"] for t in staff("工号\n000001\nN1\n", encoding="gbk")] == ["N1"], "only newcomers get one"
    cookie, proof = host.sign_in(host.token("operator")["token"])
    page = host.send("POST", "/tokens", f"proof={proof}&search=1&find=000777", Cookie=cookie).text
    assert re.findall(r'name=revoke value="(\w+)', page) == [made[777]["id"]], ("the page finds a holder", page)
    host.run("token", "revoke", made[777]["id"], codes=(0,))
    assert not works(made[777]["token"]) and works(made[778]["token"]), "a revocation ends one token"
    host.token("integration", "--name", "HIS")


def test_rights_end_when_the_clinic_leaves(net, clinic_session):
    token, cookie = clinic_session
    source = A / "authority/members.yaml"  # The next story reads this change of the same version.
    source.write_text(re.sub(r"(h2\.join.*?roles:[^\n]*witness)", r"\1, auditor", source.read_text(), count=1, flags=re.S))
    net.clinic_leaves("h3")
    until("the clinic's token ends", lambda: not works(token))
    assert host.send("GET", "/tokens", Cookie=cookie).status == 401
    assert host.send("POST", "/login", "token=" + token).status == 401
    host.run("--member", "h3", "audit", "who", "--patient", PATIENT, codes=(0,))


def test_a_hospital_that_is_the_auditor_causes_a_warning(net, work):
    authority, warning = A / "authority", "h2 is a hospital and an auditor"
    assert warning in net.text("authority", "charter", "diff", authority / "members-1.charter", authority / "members-2.charter")
    first = authority / "first.yaml"
    first.write_text((authority / "members.yaml").read_text().replace("version: 2\nprevious: members-1.charter", "version: 1"))
    assert warning in run_at(f"{work}/none", "charter", "build", "members", first, "--network-keys", f"{work}/keys", "-o", f"{work}/first.charter").stderr
    hospitals = net.file("list.csv", "机构名称,级别,所有制\n某县人民医院,二级,公立\n某县中医院,二级,公立\n")
    plan = expect(0, "--home", f"{work}/none", "network", "create", "--name", "某县人民医院", "--region", "420581", "--offline", "--hospitals", hospitals, "--dry-run", "--auditor")
    assert "WARNING: a hospital that is the auditor" in plan
