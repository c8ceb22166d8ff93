"""A model of a HIS.  It knows the patients' reports and its own codes, and nothing of the node's code."""
import collections
import csv
import datetime
import html
import json
import os
import random
import re
import subprocess
import urllib.parse

import order_data as data
from harness import ALLIANCE, WORK
from http_node import Node, wait_for
from messages import BEGUN, card
from settle import settle

HospitalSystem = collections.namedtuple("HospitalSystem", "node token operator")
LIMIT_DAYS = dict.fromkeys(data.LIVER + ["LAB.HBA1C"], 14)  # No report is between 11 and 103 days old.
with open("policy/catalog/catalog.csv", encoding="utf-8") as catalog:
    SHORT = {row["code"]: row["abbr"] for row in csv.DictReader(catalog)}  # A summary abbreviates.


def call(his, name, body):
    reply = his.node.send("POST", name if name[0] == "/" else "/api/v1/" + name, body, his.token)
    assert reply.status == 200, (name, reply)
    return json.loads(reply.text)


def launch(his, patient, items, **more):
    return call(his, "launch", {"patient": "RI:" + card(patient), "items": items, "person": "1024", "encounter": "outpatient", "peek": True, **more})


class Page:
    def __init__(self, his, link):
        self.his = his
        self.path = his.node.send("GET", link["url"].removeprefix(his.node.url)).headers["Location"]
        self.text = his.node.send("GET", self.path).text
        self.lines = self.text.split("<div class=line")[1:]

    def post(self, action, fields):
        hidden = dict(re.findall(r"type=hidden name=(\w+) value=(\w+)", self.text))
        assert self.his.node.send("POST", self.path.split("/lookup/")[0] + action, urllib.parse.urlencode(hidden | fields)).status == 303
        return html.unescape(self.his.node.send("GET", self.path).text)


def outcomes(his):
    counts = re.findall(r'outcomes\w*\{\w+="(\w+)"\} (\d+)', his.node.send("GET", "/metrics", token=his.operator).text)
    return collections.Counter({what: int(count) for what, count in counts})


def choose(dice, page):
    fields = {}
    for i, line in enumerate(page.lines):
        if "type=radio" in line:
            fields[f"choice{i}"] = dice.choice(("accept", "accept", "repeat"))
            fields[f"code{i}"] = "old" if "<option value=old>" in line else "NEG.EMERGENCY"
        assert not ("value=accept checked" in line and re.search('<td class=r><span class="value (out|bad)', line.split("card outside")[0])), ("an abnormal line is not preselected", line)
    return fields


def is_accepted(test, reports, line, left):
    """The newest value of the test was shown in its line, logged, and written into its report's paragraph."""
    if test == "白细胞分类":
        return all(is_accepted(code, reports, line, left) for code in data.DIFFERENTIAL)
    report = min((r for r in reports if test in r.values), key=lambda r: r.hours, default=None)
    if report is None or [r["item"] for r in left["recognized"]].count(test) != 1:
        return False
    name, value = data.TESTS[test].name, f"{report.values[test]:g}"
    paragraphs = [p for p in left["record"].splitlines() if p.startswith("[") and f"no. {report.number}:" in p]
    shown = re.search(f"({re.escape(name)}|{re.escape(SHORT[test] or name)}) +{value}\\b", re.sub("<[^>]*>", " ", line))
    return bool(shown) and len(paragraphs) == 1 and f"{name} {value}" in paragraphs[0] and "Hospital " + report.hospital[1] in paragraphs[0]


def one_order(his, patient):
    dice, reports = random.Random(f"{os.environ['HR_SEED']} order {patient}"), data.history(patient)
    sent, whole = dice.sample(sorted(data.ORDERS), dice.randint(2, 6)), dice.random() < 0.2
    link, before = launch(his, patient, sent, whole_lines=whole), outcomes(his)
    wanted = {test for code in sent for test in data.ORDERS[code][1]}
    newest = {test: r for r in sorted(reports, key=lambda r: -r.hours) for test in r.values}
    recent = any(r.hours < 24 * LIMIT_DAYS.get(test, 7) for test, r in newest.items() if test in wanted)
    assert link["interrupt"] == recent or (whole and recent), ("a window opens only for recent results", (patient, sent))
    assert link["show"] == any(wanted & set(r.values) or r.hours < 24 * 30 for r in reports), ("any result can be shown", (patient, sent))
    fields, shown = {}, [""] * len(sent)
    if link["interrupt"]:
        page = Page(his, link)
        assert {line["action"] for line in call(his, "orders", {"page": link["page"]})["lines"]} == {"keep"}, "nothing is dropped before the click"
        if dice.random() < 0.3:
            page.post("/take", choose(dice, page))
            page.text = page.post("/undo", {})  # She goes on with the page that the browser now shows.
            before = outcomes(his)
        fields, shown = choose(dice, page), page.lines
        done = page.post("/take", fields)
    left = call(his, "orders", {"page": link["page"]})
    assert left["settled"] and [line["given"] for line in left["lines"]] == sent, ("each line comes back once", (patient, sent, left))
    assert not link["interrupt"] or left["record"] in done, ("the page has the same record", patient)
    assert (outcomes(his) - before)["recognized"] == len(left["recognized"]), ("each accepted item is logged once", patient)
    kept = [test for line in left["lines"] if line["action"] == "keep" for test in data.ORDERS[line["given"]][1]]
    parts = [part["item"] or part["name"] for line in left["lines"] for part in line["parts"]]
    assert len(set(parts)) == len(parts) and not set(parts) & set(kept) and set(parts) <= wanted and not (whole and parts), ("no part is doubled", (patient, left))
    assert sorted(x["item"] or x["given"] for x in left["order"]) == sorted({*kept, *parts}), ("the older member agrees", (patient, left))
    for i, line in enumerate(left["lines"]):
        assert line["action"] == "keep" or fields.get(f"choice{i}") == "accept", ("only an accepted line is changed", (patient, line))
        for test in data.ORDERS[line["given"]][1]:
            assert is_accepted(test, reports, shown[i], left) != (test in kept + parts), ("a test is either accepted or ordered", (patient, test, fields, left))


def send(hospital, text):
    subprocess.run([os.environ["HUREN"], "--home", f"{ALLIANCE}/{hospital}", "import", "-"], input=text.encode(), check=True, capture_output=True)


def sides_and_specimens(his):
    """A report replaces an order unless it states another side or specimen, and the record says what it states."""
    dice, day = random.Random(f"{os.environ['HR_SEED']} subjects"), f"{BEGUN - datetime.timedelta(days=2):%Y-%m-%d %H:%M}"
    sides = {"左": "left side", "右": "right side", "双": "both sides", "": "side not stated"}
    specimens = ["血", "尿", "痰", "脑脊液", "胸水", "腹水", ""]
    stated = {patient: (dice.choice(list(sides)), dice.choice(specimens)) for patient in range(200, 216)}
    head = "报告单号,身份证号,采样时间,互认项目代码,项目名称,"
    send("h1", head + "检查结论,侧别\n" + "".join(f"U{p},{card(p)},{day},US.LEG_VEIN,下肢静脉彩超,未见血栓,{side}\n" for p, (side, _) in stated.items()))
    send("h1", head + "结果,标本类型\n" + "".join(f"B{p},{card(p)},{day},LAB.BACT.ID,细菌鉴定,大肠埃希菌,{specimen}\n" for p, (_, specimen) in stated.items()))
    assert not settle(WORK)
    for patient, (side, specimen) in stated.items():
        wanted = dice.choice("左右双"), dice.choice((specimen or "血", dice.choice(specimens[:-1])))
        Page(his, link := launch(his, patient, [wanted[0] + "下肢静脉彩超", wanted[1] + "培养"])).post("/take", {"choice0": "accept", "choice1": "accept"})
        left = call(his, "orders", {"page": link["page"]})
        usable = [side in ("", "双", wanted[0]), specimen in ("", wanted[1])]
        assert [line["action"] == "drop" for line in left["lines"]] == usable, ("only a contradiction keeps the line", (side, specimen, left))
        headings = re.findall(r"(?m)^\[(.*?)\]", left["record"])
        said = [words for words, used in zip((sides[side], specimen), usable) if used]
        assert len(said) == len(headings) and all(x in h and "culture" not in h for x, h in zip(said, headings)), \
            ("the record says what was examined", (said, headings))


def signing(his):
    """Whatever arrives before or after the click, a preselected line is dropped only if a fresh look-up preselects it."""
    dice, sent, patients = random.Random(f"{os.environ['HR_SEED']} signing"), ["F02", "F03", "F04"], range(300, 324)
    first = {p: data.Report("h1", f"S{p}", 30, data.normal(data.LIVER + data.KIDNEY + data.SALTS)) for p in patients}
    send("h1", "".join(data.message(p, report)[1] for p, report in first.items()))
    assert not settle(WORK)
    links, later, everything = {p: launch(his, p, sent) for p in patients}, collections.defaultdict(str), {f"choice{i}": "accept" for i in range(3)}
    pages = {p: Page(his, link) for p, link in links.items()}
    redone = {}
    for p in patients:
        if p % 3:
            pages[p].post("/take", everything)
        tests, status = dice.choice((data.LIVER, data.KIDNEY, data.SALTS, ["LAB.K"])), dice.choice("FFFFCX")
        code = dice.choice(tests)
        values = data.normal(tests) | {code: round(data.TESTS[code].high * dice.choice((0.99, 0.99, 1.04, 1.5)), 2)}
        report = data.Report(dice.choice(("h1", "h2", "h3")), f"T{p}", dice.choice((2, 2, 2, 50)), values)
        if status != "F":
            report = first[p]._replace(values=first[p].values | values)
        if report.hospital == "h3" and report.hours < first[p].hours:
            redone[p] = set(tests)
        later[report.hospital] += data.message(p, report, version=1)[1].replace("|F\r", f"|{status}\r")
    for hospital, text in later.items():
        send(hospital, text)
    assert not settle(WORK)
    for p in patients:
        if p % 3 == 0:  # The page comes back if a choice was cleared, and she repeats those lines.
            pages[p].text = pages[p].post("/take", everything)
            if "name=rest" in pages[p].text:
                pages[p].post("/take", dict(re.findall(r"name=(choice\d) value=(accept) checked", pages[p].text), rest="NEG.EMERGENCY"))
        lines = call(his, "orders", {"page": links[p]["page"]})["lines"]
        for line, fresh in zip(lines, call(his, "lookup", {"patient": "RI:" + card(p), "items": sent, "encounter": "outpatient", "critical": True})["lines"], strict=True):
            is_redone = bool(redone.get(p, set()) & set(data.ORDERS[line["given"]][1]))  # She accepted a value that is offered no more.
            stands = fresh["offer"] == "preselected" and not is_redone
            assert line["action"] == ("drop" if stands else "keep"), ("signing agrees with a fresh look-up", (p, line, fresh))
            assert p % 3 == 0 or ("why" in line) == (line["action"] == "keep"), ("a line that was taken back says why", (p, line))


def refusals(his):
    good = {"patient": "RI:" + card(data.OUTPATIENT), "items": ["钾"]}
    for wrong in ({"patient": "RI:110105194912310021"}, {"encounter": "门诊"}, {"purpose": "x"}, {"peek": "yes"},
                  {"basis": "consent", "consent_how": "oral", "consent_at": "2026/12/01 08:00"}):
        reply = his.node.send("POST", "/api/v1/launch", good | wrong, his.token)
        assert reply.status in (400, 422) and "--" not in reply.text, ("launch refuses a wrong value", (wrong, reply))
    assert not launch(his, data.UNKNOWN, ["F01"])["show"], "a patient without results needs no window"
    assert not launch(his, data.UNMAPPED, ["F02"])["interrupt"], "an unmapped result of another test needs none"
    assert "NOT SEARCHABLE" in Page(his, launch(his, data.UNMAPPED, ["F05"])).text, "one that could be the test is announced"
    states = [one["state"] for one in call(his, "lookup", {"patient": "RI:" + card(data.UNMAPPED), "items": ["钾", "ALT"], "critical": True})["items"]]
    assert states == ["not_asked", "nothing_found"], ("and leaves only that test in doubt", states)


def suggestion(his, patient, code):
    cards = call(his, "/cds-services/huren-order-sign", {
        "hook": "order-sign", "hookInstance": "1", "extension": {"huren": {"encounter": "outpatient"}},
        "prefetch": {"patient": {"resourceType": "Patient", "id": "p", "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": card(patient)}]}},
        "context": {"patientId": "p", "draftOrders": {"entry": [{"resource": {"resourceType": "ServiceRequest", "id": "1", "code": code}}]}}})["cards"]
    return [(s["isRecommended"], a["type"], a.get("resource", {}).get("code", {}).get("text")) for c in cards for s in c.get("suggestions", []) for a in s["actions"]], cards


def cards(his):
    for patient, code, expected in (
            (data.OUTPATIENT, {"text": "血常规"}, (True, "delete", None)), (data.PICTURED, {"text": "血常规"}, (False, "delete", None)),
            (data.PICTURED, {"text": "肾功能"}, (True, "update", "Uric acid")), (data.OUTPATIENT, {"coding": [{"code": "1742-6"}]}, (True, "delete", None)),
            (data.OUTPATIENT, {"coding": [{"system": "urn:his", "code": "LAB.ALT"}]}, (True, "delete", None))):
        got = suggestion(his, patient, code)
        assert got[0] == [expected], (f"the card of {code}", got)


def correction(his):
    def publish(status, version, **values):
        text = data.message(6, data.Report("h1", "GZ01", 3, data.normal(data.SALTS, **values)), version=version)[1].replace("|F\r", f"|{status}\r")
        send("h1", text)

    def news(cursor):
        *notices, last = call(his, "recall", {"cursor": cursor})
        return sorted({(use["item"], use.get("new_value", "")) for notice in notices for use in notice["uses"]}), last["cursor"]

    publish("F", 0)
    link = wait_for("the report arrives", lambda: (one := launch(his, 6, ["F04"]))["show"] and one)
    Page(his, link).post("/take", {"choice0": "accept"})
    late, before = Page(his, link := launch(his, 6, ["F04"])), outcomes(his)
    publish("C", 1, CL=120)
    wait_for("only the changed value needs telling", lambda: news("start")[0] == [("LAB.CL", "120 mmol/L")])
    assert "120" in late.post("/take", {"choice0": "accept"}), "a corrected value is shown"
    left = call(his, "orders", {"page": link["page"]})
    assert outcomes(his) == before and not left["settled"] and left["lines"][0]["action"] == "keep", ("and nothing of its line is recorded", left)
    cursor = news("start")[1]
    assert news(cursor) == ([], cursor), "a cursor leaves out what was delivered"
    publish("C", 2, CL=90)
    wait_for("a second correction is news", lambda: news(cursor)[0] == [("LAB.CL", "90 mmol/L")])
    assert his.node.send("POST", "/api/v1/recall", {"cursor": cursor[:-1]}, his.token).status == 422, "a cut cursor is refused"


def connect(net):
    """Return the node of h3, with the tokens of its information system and of its operator."""
    node = Node(net.home("h3"))
    return HospitalSystem(node, node.token("integration")["token"], node.token("operator")["token"])
