# Tier: change
# Goal: an order leaves routine older reports with their issuers, and the physician still sees the same.
# Method: it makes seeded histories with critical, preliminary and corrected values, and compares each answer
#   by report with the one that fetches all history.  HR_ORDERS is the number of orders.  If HR_EARLIER names another program,
#   a second hospital runs it, and both must give the same JSON, text, FHIR, cards, pages, figures and recalls.
#   A page merges equal warnings of one minute, so about one patient in 200 differs because her look-ups span two minutes.
import collections
import concurrent.futures
import datetime
import json
import os
import pathlib
import random
import re
import subprocess
import urllib.parse
from collections.abc import Iterator
from typing import Any

import pytest

from harness import ALLIANCE, WORK
from http_node import Node, wait_for
from messages import BEGUN, card
from network import Network
from order_data import COUNT, DIFFERENTIAL, KIDNEY, LIVER, SALTS, Report, message, normal

A = pathlib.Path(ALLIANCE)
PATIENTS = range(100, 100 + int(os.environ.get("HR_ORDERS", 40)) // 2)
EARLIER = os.environ.get("HR_EARLIER")
OUTPATIENT = {"encounter": "outpatient"}
SYSTEM = "urn:oid:2.16.156.10011.1.3"
PANELS = {"钾+钠+氯": SALTS, "肾功能": KIDNEY, "转氨酶": LIVER[:2], "血常规": COUNT + DIFFERENTIAL}
STRIKING = {"LAB.K": (6.9, 2.3, 5.6), "LAB.NA": (118, 130), "LAB.CREA": (95, 700), "LAB.HGB": (55, 105), "LAB.PLT": (30, 349), "LAB.ALT": (80,)}
ROUTINE, CRITICAL, RISEN, CONTRADICTED, MISFILED, SHARED = range(1, 7)
Json = dict[str, Any]


@pytest.fixture(scope="module", autouse=True, name="net")
def start():
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    net = Network(WORK, 4 if EARLIER else 3)
    if EARLIER:
        net.stop("h4")
        net.script("start", net.home("h4"), HUREN=EARLIER)
    publish(list(first_versions()))
    net.settle()
    return net


class Hospital(Node):
    def __init__(self, name: str, program: str = os.environ["HUREN"]) -> None:
        super().__init__(str(A / name))
        self.program, self.secret = program, self.token("integration")["token"]

    def post(self, path: str, body: Json | str, **headers: str) -> str:
        reply = self.send("POST", path, body, self.secret, **headers)
        assert reply.status == 200, reply
        return reply.text

    def look_up(self, question: Json, **form: bool) -> Json:
        return json.loads(self.post("/api/v1/lookup", OUTPATIENT | question | form))

    def command(self, *words: str) -> str:
        done = subprocess.run([self.program, "--home", self.home, *words], capture_output=True, text=True, check=False)
        assert done.stdout, done
        return f"{done.stdout}exit code {done.returncode}"

    def page(self, question: Json) -> str:
        """Return the path of the order's page."""
        url = json.loads(self.post("/api/v1/launch", OUTPATIENT | question))["url"]
        return self.send("GET", url.removeprefix(self.url)).headers["Location"]

    def cards(self, question: Json) -> str:
        patient = {"resourceType": "Patient", "id": "p", "identifier": [{"system": SYSTEM, "value": question["patient"][3:]}],
                   "name": [{"text": question["name"]}] if "name" in question else []}
        orders = [{"resource": {"resourceType": "ServiceRequest", "id": f"o{i}", "code": {"text": item}}} for i, item in enumerate(question["items"])]
        return self.post("/cds-services/huren-order-sign", {"hook": "order-sign", "hookInstance": "1", "prefetch": {"patient": patient}, "context": {
            "patientId": "p", "userId": "Practitioner/D1", "draftOrders": {"entry": orders}}, "extension": {"huren": OUTPATIENT}})


# ---- the laboratories ----

def story(patient: int) -> tuple[list[str], list[Report]]:
    dice = random.Random(f"{os.environ['HR_SEED']} {patient}")
    names, reports = dice.sample(sorted(PANELS), dice.choice((1, 2, 2))), []
    for n in range(dice.randrange(2, 15)):
        panel = [code for name in dice.sample(names, dice.randint(1, len(names))) for code in PANELS[name]]
        values = normal([code for code in panel if dice.random() < 0.95] or panel)
        values |= {code: dice.choice(STRIKING[code]) for code in values if code in STRIKING and dice.random() < 0.1}
        day = dice.randrange(dice.choice((4, 15, 90, 90, 90)))
        reports.append(Report(dice.choice(("h1", "h1", "h2")), f"R{patient}x{n}", 24 * day + dice.choice((1, 1, 5)), values))
    return names, reports


def with_status(text: str, status: str) -> str:
    return text.replace("|F\r", f"|{status}\r")


def first_versions() -> Iterator[tuple[str, str]]:
    for patient in ROUTINE, CRITICAL, CONTRADICTED, MISFILED, SHARED:
        for n in range(5):
            potassium = 6.9 if (patient, n) == (CRITICAL, 3) else 4.01 + n / 10
            hospital, text = message(patient, Report("h1", f"E{patient}x{n}", 2 + 480 * n, {"LAB.K": potassium, "LAB.CL": 100}))
            yield hospital, text.replace("王测试", "李别人") if (patient, n) in ((MISFILED, 0), (SHARED, 3)) else text
    yield message(CONTRADICTED, Report("h1", "TWIN", 2, {"LAB.K": 5.1}))
    for day, creatinine in (10, 72), (12, 70), (16, 42), (40, 50):
        yield message(RISEN, Report("h1", f"C{day}", 24 * day, {"LAB.CREA": creatinine}))
    for patient in PATIENTS:
        for report in story(patient)[1]:
            dice = random.Random(f"{os.environ['HR_SEED']} {report.number}")
            hospital, text = message(patient, report, ["NM|X7^血清钾（二号机）^L||4.4|mmol/L|3.5-5.3|"] * (dice.random() < 0.03))
            one_row_preliminary = text.replace("|||F\r", "|||P\r", 1)
            yield hospital, dice.choices((text, with_status(text, "P"), with_status(text, "C"), one_row_preliminary), (88, 6, 2, 4))[0]


def corrections() -> Iterator[tuple[str, str]]:
    for patient in PATIENTS:
        for report in story(patient)[1]:
            dice = random.Random(f"{os.environ['HR_SEED']} {report.number} again")
            if dice.random() < 0.15:
                code = dice.choice(sorted(report.values))
                values = report.values | {code: dice.choice(STRIKING.get(code, (report.values[code] + 1,)))}
                hospital, text = message(patient, report._replace(values=values), version=9)
                yield hospital, with_status(text, dice.choice("CCW"))


def publish(messages: list[tuple[str, str]]) -> None:
    for name in {hospital for hospital, _ in messages}:
        (A / "reports.hl7").write_text("".join(text for hospital, text in messages if hospital == name), newline="")
        Node(str(A / name)).run("import", str(A / "reports.hl7"))


# ---- comparing ----

def same(what: str, ours: str, theirs: str) -> None:
    if ours != theirs:
        at = max(0, len(os.path.commonprefix([ours, theirs])) - 120)
        assert False, (what, f"\n{ours[at:at + 280]}\n{theirs[at:at + 280]}")


def shown(answer: Json, history: bool = False) -> str:
    """Return what an answer by report says, apart from IDs, times and mere history."""
    rows = sorted((report | row for report in answer["reports"] for row in report["rows"]), key=lambda row: row["rank"])
    rows = [row | {"rows": 0, "rank": 0, "decided": len(row["decided"]), "verdict": answer["verdicts"][row["verdict"]],
                   "caveats": [answer["row_caveats"][i] for i in row["caveats"]]}
            for row in rows if history or not row.get("older") or row["critical"] or row.get("recalled") or row.get("identity_in_doubt")]
    return json.dumps(answer | dict.fromkeys(("at", "as_of", "charter", "verdicts", "row_caveats")) | {"reports": rows}, sort_keys=True, ensure_ascii=False)


def order_both_ways(node: Hospital, question: Json) -> Json:
    lean = node.look_up(question, by_report=True)
    same(f"{question} shows the same without history", shown(lean), shown(node.look_up(question, by_report=True, history=True)))
    return lean


# Every report was collected before the scenario's start at 10:00.
VARYING = re.compile(r'\b[0-9a-f]{8}/\d+|2026-12-28[T ]1[\d:]+|\b1\d:\d\d\b|[0-9a-f-]{32,}|\bh[34]\b|Hospital [34]|127.0.0.1:\d+|"age_s": ?\d+|issued \d+ \w+ ago')


def visible(page: str) -> str:
    """Return a page's words and choices.  Its links count rows, of which one program has fewer."""
    return re.sub(r"<[^>]*>", lambda tag: "[x]" if " checked" in tag[0] else "|", page.split("</head>")[-1])


def every_form(node: Hospital, question: Json) -> dict[str, str]:
    forms = {name: node.post("/api/v1/lookup", OUTPATIENT | question | dict.fromkeys(name.split(), True))
             for name in ("", "compact", "by_report", "by_report history", "by_report compact critical")}
    # Whether a time stands in a report or in its rows depends on the second of each look-up.
    forms |= {name: shown(json.loads(text), history=True) for name, text in forms.items() if "by_report" in name}
    search = urllib.parse.urlencode({"patient.identifier": f"{SYSTEM}|{question['patient'][3:]}", "code": "LAB.K,LAB.CREA,LAB.HGB,LAB.ALT", "visit-kind": "outpatient"})
    path = node.page(question)
    forms |= {"text": node.command("lookup", "--patient", question["patient"], *(word for item in question["items"] for word in ("--item", item))),
              "FHIR": node.post("/fhir/DiagnosticReport/_search", search, Content_Type="application/x-www-form-urlencoded"),
              "cards": node.cards(question)}
    for name, part in ("page", ""), ("sheet", "/print"), ("result", "/0"), ("page with history", ""):
        forms[name] = visible(node.send("GET", path + part).text)
    accepted = [row["decisions"][0]["decided"] for row in json.loads(forms["compact"])["results"] if row["preselected"]]
    if accepted:
        node.post("/api/v1/outcome", {"decision": accepted[0], "what": "recognized"})
    return {name: VARYING.sub("*", text) for name, text in forms.items()}


# ---- the steps ----

def test_examples() -> None:
    node, issuer = Hospital("h2"), Node(str(A / "h1"))

    def given(patient: int) -> int:
        """Return how many records of a patient have left the issuer, by its own log."""
        return sum(len(line["results"]) for line in issuer.run("audit", "who", "--patient", "RI:" + card(patient)) if line.get("what") == "given")

    def fetches(patient: int, count: int, text: str, item: str = "LAB.K", **known: str) -> None:
        question, before = {"patient": "RI:" + card(patient), "items": [item], **known}, given(patient)
        node.look_up(question, by_report=True)
        assert (used := given(patient) - before) == count, (f"patient {patient} needs {count} records", used)
        assert text in (answer := shown(order_both_ways(node, question))), (f"patient {patient} shows {text}", answer)

    fetches(ROUTINE, 1, '"results": 5', name="王测试")
    fetches(CRITICAL, 2, "The critical value 6.9", name="王测试")
    fetches(RISEN, 3, "MARKED RISE: it was 42", "LAB.CREA", name="王测试")
    fetches(CONTRADICTED, 6, '"value": "4.11"', name="王测试")
    fetches(MISFILED, 5, '"value": "4.11"', name="王测试")
    fetches(MISFILED, 5, "name differs between results")
    fetches(SHARED, 5, "name differs from the one asked for", name="王测试")
    cards = node.cards({"patient": "RI:" + card(SHARED), "items": ["钾"], "name": "王测试"})
    assert "IDENTITY IN DOUBT" in cards and '"critical"' in cards, ("a card warns that two people used the number", cards)
    question, before = {"patient": "RI:" + card(ROUTINE), "items": ["钾+氯"], "name": "王测试"}, given(ROUTINE)
    path = node.page(question)
    latest = BEGUN - datetime.timedelta(hours=482)
    page, cards = node.send("GET", path).text, node.cards(question)
    assert f"{latest:%m-%d}" in page and "4.11" in page, ("the page has the previous value", page)
    assert "4 earlier reports" in cards and f"{latest:%m-%d %H:%M}" in cards.split("earlier reports")[1], ("the card counts all history", cards)
    assert given(ROUTINE) - before == 4, "each of them fetches two records"
    for _ in range(2):
        course = node.send("GET", path + "/0").text
        assert all(f"4.{n}1" in course for n in range(5)) and "could not be fetched" not in course, ("a result's page has its course", course)
        assert given(ROUTINE) - before == 9, "the course is fetched once"
    assert "4.11" in node.send("GET", path).text, "the previous value stays"
    issuer.run("optout", "out", "--patient", question["patient"])
    assert "could not be fetched" in node.send("GET", path + "/1").text, "a course that cannot be fetched is named"
    path = node.page({"patient": "RI:" + card(CRITICAL), "items": ["钾"], "name": "王测试"})
    hospital, text = message(CRITICAL, Report("h1", f"E{CRITICAL}x0", 2, {"LAB.K": 7.3, "LAB.CL": 100}), version=9)
    publish([(hospital, with_status(text, "C"))])
    wait_for("the correction has arrived", lambda: "7.3" in str([use.get("new_value") for line in node.run("recall", "list") for use in line.get("uses", [])]))
    again = node.send("GET", path + "/0").headers["Location"]
    assert "CORRECTED" in node.send("GET", again).text and not again.startswith(path), "the course of a corrected value leads to the new order"


def order_for(nodes: list[Hospital], patient: int) -> list[str]:
    """Return the cause of each line's offer."""
    question: Json = {"patient": "RI:" + card(patient), "items": story(patient)[0], "person": "D1", "encounter_id": f"E{patient}"}
    question |= {"name": "王测试"} if patient % 3 else {}
    answers = [order_both_ways(node, question | {"critical": patient % 2 == 0}) for node in nodes]
    if EARLIER:
        ours, theirs = (every_form(node, question) for node in nodes)
        for name in ours:
            same(f"patient {patient}, form '{name}'", ours[name], theirs[name])
    return [line["cause"] for line in answers[0]["lines"]]


def order() -> None:
    nodes = [Hospital("h3"), *([Hospital("h4", EARLIER)] if EARLIER else [])]
    wait_for("the corrected values have arrived", lambda: not any("awaited" in str(node.run("recall", "list")) for node in nodes))
    with concurrent.futures.ThreadPoolExecutor(6) as pool:
        causes = collections.Counter(cause for lines in pool.map(lambda patient: order_for(nodes, patient), PATIENTS) for cause in lines)
    print(f"{len(PATIENTS)} orders, with these causes: {dict(causes)}")


def recalls(node: Hospital) -> list[str]:
    """Opening a result's course is a further look-up, so equal uses of a value count once."""
    lines = [{name: sorted({VARYING.sub("*", json.dumps(one)) for one in value}) if isinstance(value, list) else value for name, value in line.items()}
             for line in node.run("recall", "list")]
    return sorted(VARYING.sub("*", json.dumps(line)) for line in lines)


@pytest.fixture(autouse=True)
def settled_afterwards(net):
    yield
    net.settle()


def test_orders():
    order()


def test_corrections():
    publish(list(corrections()))


def test_orders_after_the_corrections():
    order()


def test_compare() -> None:
    if EARLIER:
        nodes = Hospital("h3"), Hospital("h4", EARLIER)
        same("the figures", *(VARYING.sub("*", node.command("--json", "figures")) for node in nodes))
        ours, theirs = map(recalls, nodes)
        same("the recalls", "\n".join(ours), "\n".join(theirs))
        print(f"{len(ours)} recalls were compared")
