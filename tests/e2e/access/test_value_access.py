# Tier: change
# Goal: every route and command that gives out a value, a file or an image leaves a line on the patient's sheet, and every such
# route ends with its token or with the clinic's membership.  The role auditor gets none of them.
# Method: the stories try all routes and commands at h1, which hosts the clinic h3, and search the answers for marked data.
# The routes are those of routes.txt, which routes.py keeps complete, and the commands those of node/app/commands.h.
# Each request names the patient in every way that its kind of route knows, so a new route needs no code here.
import base64
import collections
import functools
import json
import pathlib
import re
import subprocess
import tempfile
import urllib.parse

import pytest

from harness import ALLIANCE, HUREN, needs
from http_node import Node
from messages import BEGUN, card
from network import Network
from nodes import until
from order_data import Report, message
from pacs import orthanc

pytestmark = needs("Orthanc", "dcmdump")
A, STUDY = pathlib.Path(ALLIANCE), "1.2.826.0.1.3680043.9.77.87"
node, issuer = Node(str(A / "h1"), running=False), Node(str(A / "h2"), running=False)
NUMBER, PATIENT, CT, SYSTEM = card(1), "RI:" + card(1), "CT.CHEST.PLAIN", "urn:oid:2.16.156.10011.1.3"
PDF = base64.b64encode(b"%PDF-1.4\nmarked file\n%%EOF\n").decode()
TYPED = "77.7777"  # A doubt's note and a refused record have this value.  Operators read those without a line.
# How each kind of data looks, and which lines of the sheet account for it.
MARKS = {"value": r"231\.46[12]|磨玻璃", "file": "marked file|" + PDF[:24], "image": "JFIF|DICM|0020000D"}
LINES = {"value": {"looked_up", "relied", "recall_shown", "printed"}, "file": {"attachment"}, "image": {"images", "images_copied"}}
KNOWN = """/lookup /lookup/ /all /again /images /images/ /attachment/ /recalls /reports /api/v1/lookup /api/v1/recall /api/v1/launch /api/v1/orders
    /cds-services/huren-order-select /cds-services/huren-order-sign /cds-services/huren-patient-view /fhir/DiagnosticReport /fhir/DiagnosticReport/_search"""
RUNS = """lookup --patient {patient} --item LAB.PLT; lookup --patient {patient} --all; lookup --patient {patient} --item LAB.PLT --attachments . --evidence e;
    lookup --waiting; images {log} {leaf} --folder .; report --html --patient {patient} R1; report --html --patient {patient} R1 --slip -o slip.html;
    recall list; recall overdue; doubt list; quarantine list; erase --patient {patient} --reason wish --dry-run; optout status --patient {patient};
    emergency list --all; release --list; audit who --patient {patient} --html sheet.html; audit export tables exch; audit find; figures; log tiles pub tiles;
    import --unmapped; source list; map --exact --dry-run; token log; status; todo; backup copy --unencrypted; bundle create --all -o ."""
NOT_RUN = {"They set up, run or repair the node.": "network join init charter keys serve console mllp archive restore resume rollback doctor alarm ping demo",
           "They read no stored result.": "catalog policy verify help", "They change something, and print no result.": "move outcome"}


def kinds(text):
    return {kind for kind, mark in MARKS.items() if re.search(mark, text)}


def send_report(to, member, value, version=0):
    text = message(1, Report("h1", "R1", 5 if to is issuer else 50, {"LAB.PLT": value}), [f"ED|FILE||^application^pdf^Base64^{PDF}|||"], version=version)[1]
    (A / "report.hl7").write_text(text.replace("|F\r", "|C\r") if version else text, newline="")
    to.run("--member", member, "import", str(A / "report.hl7"))


def result(item):
    return next(r for r in node.run("lookup", "--patient", PATIENT, "--item", item)[0]["results"] if "/h2/" in r["origin"])


def publish():
    for to, member in (issuer, "h2"), (node, "h1"), (node, "h3"):
        send_report(to, member, 231.461)
    (A / "ct.csv").write_text("检查号,身份证号,病历号,姓名,互认项目代码,检查项目,检查结论,检查时间,StudyInstanceUID\n"
                              f"E1,{NUMBER},L1,王测试,{CT},胸部CT平扫,磨玻璃影,{BEGUN:%Y-%m-%d} 00:00,{STUDY}\n")
    issuer.run("import", str(A / "ct.csv"), codes=(0,))
    (A / f"{TYPED}.hl7").write_text(message(2, Report("h1", "R2", -999, {"LAB.PLT": float(TYPED)}))[1], newline="")
    node.run("--member", "h1", "import", str(A / f"{TYPED}.hl7"))


def correct():
    decision = result("LAB.PLT")["decisions"][0]["decided"]
    node.run("outcome", decision, "recognized", codes=(0,))
    node.run("doubt", decision, "value", "--note", "We measured " + TYPED, codes=(0,))
    until("the doubt arrives", lambda: issuer.run("doubt", "list"))
    send_report(issuer, "h2", 231.462, 1)
    until("h2 offers its images", lambda: result(CT).get("images_here"))


@pytest.fixture(scope="module", autouse=True)
def net(work):
    """h2 has published and corrected the marked data, and h1 has used it."""
    with orthanc({1: STUDY}, "size=16", "name=王测试") as pacs:
        started = Network(work, HR_WITNESSES="2", HR_HOSTED="h1")
        started.stop("h2")
        started.configure("h2", "pacs: " + pacs)
        started.start("h2")
        node.connect()
        issuer.connect()
        for step in publish, correct:
            step()
            started.settle()
        yield started


@functools.cache
def api():
    return json.loads(node.send("GET", "/api/v1/openapi.json").text)


class Caller:
    """Has a token of its own for one route, so that the sheet's lines can be told apart."""

    def __init__(self, token):
        self.token, self.requests, self.text = token, [], ""
        self.cookie, self.proof = node.sign_in(token["token"])

    def send(self, method, path, body=None, **headers):
        is_call = re.match("/(api/|fhir|cds-services|healthz|readyz|metrics)", path)
        headers |= {"token": self.token["token"]} if is_call else {"Cookie": self.cookie}
        reply = node.send(method, path, body, **headers)
        self.requests.append((method, path, body, headers))
        self.text += reply.text
        return reply

    def visit(self, *request, **headers):
        """Send a request, and open its redirection and its links to pages, files and images."""
        reply = self.send(*request, **headers)
        links = re.findall(r'(?:"|\d)(/(?:at/|open/|attachment/|images/|dicomweb/|lookup/)[^"#]*)"', reply.text)
        links += [root + "studies" for root in re.findall(r"/dicomweb/\w+/", reply.text)]
        if reply.status == 303:
            links.append(reply.headers["Location"])
        for link in links:
            if not link.endswith(("/", "/zh")) and all(link != earlier[1] for earlier in self.requests) and len(self.requests) < 16:
                self.visit("GET", link)

    def form(self, **more):
        return urllib.parse.urlencode({"proof": self.proof, "type": "RI", "number": NUMBER, "row": 0, "choice0": "accept", **more})

    def try_page(self, method, path, has_order):
        fields = {"items": CT if "images" in path else "LAB.PLT"}
        if has_order:
            fields["view"] = self.send("POST", "/lookup", self.form(**fields)).headers["Location"].split("/")[-1]
        if has_order and path.endswith("/"):
            if path == "/images/":
                self.visit("POST", "/images", self.form(**fields))
            else:
                self.send("POST", "/take", self.form(**fields))
            for part in "", "/print", "/grounds", "/0", "/0/0", "/chart.zip":
                self.send("GET", path + fields["view"] + part)
        else:
            self.visit(method, path, self.form(**fields, report="" if path == "/lookup" else "R1") if method == "POST" else None)

    def try_call(self, path):
        known = {"patient": PATIENT, "items": ["LAB.PLT"], "action": "list"}
        if path.endswith("/orders"):
            link = json.loads(self.send("POST", "/api/v1/launch", {"patient": PATIENT, "items": ["LAB.PLT"]}).text)
            base, view = self.send("GET", link["url"].removeprefix(node.url)).headers["Location"].split("/lookup/")
            proof = re.search(r"name=proof value=(\w+)", node.send("GET", f"{base}/lookup/{view}").text)[1]
            self.send("POST", base + "/take", self.form(proof=proof, view=view))
            known["page"] = link["page"]
        described = json.dumps(api()["paths"][path]["post"]["requestBody"])
        for name in re.findall(r"#/components/schemas/(\w+)", described):
            described += json.dumps(api()["components"]["schemas"][name])
        self.visit("POST", path, {name: value for name, value in known.items() if re.search(f'"{name}": {{', described)})

    def try_route(self, method, path, roles):
        search = urllib.parse.urlencode({"patient.identifier": f"{SYSTEM}|{NUMBER}", "code": "LAB.PLT"})
        if path.startswith("/api/") and method == "POST":
            self.try_call(path)
        elif path.startswith("/fhir"):
            self.visit(method, path + "?" + search, Content_Type="application/x-www-form-urlencoded")
        elif path.startswith("/cds-services/"):
            person = {"resourceType": "Patient", "id": "p", "identifier": [{"system": SYSTEM, "value": NUMBER}]}
            orders = {"entry": [{"resource": {"resourceType": "ServiceRequest", "id": "1", "code": {"text": "LAB.PLT"}}}]}
            context = {"patientId": "p", "userId": "Practitioner/D1", "selections": ["ServiceRequest/1"], "draftOrders": orders}
            self.visit(method, path, {"hook": path.partition("huren-")[2], "hookInstance": "1", "prefetch": {"patient": person}, "context": context})
        else:
            self.try_page(method, path, has_order=roles == ["doctor", "integration"] and path != "/lookup")


def routes():
    """Return the routes that each member and role tries."""
    tried = collections.defaultdict(list)
    for line in (pathlib.Path(__file__).parents[1] / "lib/routes.txt").read_text().splitlines():
        methods, path, *roles = line.partition("#")[0].split() or ["-", ""]
        if "only for clinics" in line:
            tried["h3", "operator"] += [(method, path, roles) for method in ("GET", "POST")]
        for method in methods.split(",") if roles else ():
            for role in {roles[0].replace("anybody", "auditor")} | {"auditor"} & set(roles):
                tried["h1", role].append((method, path, roles))
            if path in ("/lookup/", "/images/", "/api/v1/launch"):
                tried["h3", roles[0]].append((method, path, roles))
    return tried


def tokens(member, role, count):
    if role == "integration":
        return [node.token(role, "--member", member, "--name", "HIS") for _ in range(count)]
    (A / "staff.txt").write_text("".join(f"{role}{n}\n" for n in range(count)))
    return node.run("token", "new", "--role", role, "--member", member, "--staff", str(A / "staff.txt"))


def sheet(member="h1"):
    return node.run("--member", member, "audit", "who", "--patient", PATIENT)


def check_lines(way, got, lines):
    for kind in got:
        assert LINES[kind] & {line["what"] for line in lines}, (f"{way} leaves a line for its {kind}", lines)
    for what in "printed", "recall_shown":
        assert sum(line["what"] == what for line in lines) <= 1, (f"{way} leaves only one line", lines)


def check_ended(way, requests):
    for method, path, body, headers in requests:
        reply = node.send(method, path, body, **headers)
        if method == "GET" and path.endswith(("/en", "/zh")):  # Anybody may choose a language, which only leads back to the page.
            assert reply.status == 303 and not reply.text, (path, reply)
            reply = node.send("GET", reply.headers["Location"], None, **headers)
        assert reply.status >= 400 and not kinds(reply.text), (f"{way} has ended", (path, reply))


def test_each_command_that_gives_out_data_leaves_a_line():
    study = result(CT)
    runs = [run.split() for run in RUNS.format(patient=PATIENT, log=study["origin"], leaf=study["leaf"]).split(";")]
    commands = set(re.findall(r"^COMMAND\((\w+),", pathlib.Path("node/app/commands.h").read_text(), re.M))
    assert commands == {*(run[0] for run in runs), *" ".join(NOT_RUN.values()).split()}, "each command is in RUNS or NOT_RUN"
    ways, before = collections.defaultdict(set), len(sheet())
    for run in runs:
        with tempfile.TemporaryDirectory(dir=A) as folder:
            done = subprocess.run([HUREN, "--home", node.home, *run], cwd=folder, capture_output=True, check=False)
            files = [path.read_bytes() for path in pathlib.Path(folder).rglob("*") if path.is_file()]
        assert done.returncode in (0, 1), (f"{run} works", done.stderr)
        if got := kinds(b"".join([done.stdout, done.stderr, *files]).decode(errors="replace")):
            lines = sheet()
            check_lines(run, got, lines[before:])
            assert len({line["lookup"] for line in lines[before:] if line["what"] == "looked_up"}) <= 1, (f"{run} is one look-up", lines[before:])
            ways[run[0]] |= got
            before = len(lines)
    assert ways == {"lookup": {"value", "file"}, "images": {"image"}, "report": {"value"}, "recall": {"value"}}, ("the search finds the known commands", ways)


@pytest.fixture(scope="module")
def callers():
    """Each route's member, role, path and caller, after the call."""
    tried = []
    for (member, role), listed in routes().items():
        for route, token in zip(listed, tokens(member, role, len(listed)), strict=True):
            caller = Caller(token)
            caller.try_route(*route)
            tried.append((member, role, route[1], caller))
    return tried


def test_an_auditor_sees_nothing(callers):
    texts = [(path, caller.text) for _, role, path, caller in callers if role == "auditor"]
    assert texts
    assert [path for path, text in texts if kinds(text) or TYPED in text or NUMBER in text] == []


def test_the_operator_reads_notes_and_refusals(callers):
    assert {path for _, _, path, caller in callers if TYPED in caller.text} == {"/doubts", "/quarantine"}


def test_each_route_that_gives_out_data_leaves_a_line_and_ends_with_its_token(callers):
    ways = [(member, path, caller) for member, _, path, caller in callers if kinds(caller.text)]
    assert set(KNOWN.split()) - {path for _, path, _ in ways} == set(), "the search finds the known ways"
    sheets = {member: sheet(member) for member in ("h1", "h3")}
    for member in sheets:
        assert kinds("".join(caller.text for at, _, caller in ways if at == member)) == set(MARKS), f"{member} got all kinds of data"
    for member, path, caller in ways:
        check_lines(f"{path} at {member}", kinds(caller.text), [line for line in sheets[member] if line.get("token") == caller.token["id"]])
        if member == "h1":
            node.run("token", "revoke", caller.token["id"], codes=(0,))
            check_ended(path, caller.requests)


def test_each_route_ends_when_the_clinic_leaves(net, callers):
    ways = [(path, caller.requests) for member, _, path, caller in callers if member == "h3" and kinds(caller.text)]
    net.settle()
    net.clinic_leaves("h3")
    net.settle()
    headers = ways[0][1][0][3]
    until("the pages know that the clinic has left", lambda: node.send("GET", "/lookup/", **headers).status == 401)
    for way in ways:
        check_ended(*way)
