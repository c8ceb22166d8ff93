# Tier: change
# Goal: with long histories, a silent hospital, and changes between click and signing, no superseded value is shown as current, no
# test is lost, all interfaces agree, and the page fits one screen.
# Method: it extends the model of a HIS, and reads the pages in Chromium.  HR_ILL sets the number of long histories.
"""The model of a HIS on bad days.  h3 orders, and h4 falls silent.  Each value of a long history is unique, so it names its report.

With SHOTS in the environment, screenshots go to that folder."""
import base64
import collections
import datetime
import json
import os
import pathlib
import random
import re
import subprocess
import urllib.parse

import pytest

import order_data as data
import order_model
from harness import ALLIANCE, HUREN, WORK
from http_node import wait_for
from messages import BEGUN, CHINA, card
from network import Network
from nodes import until
from order_data import Report, normal
from order_model import Page, call, launch, suggestion
from settle import settle

alliance, work = ALLIANCE, WORK
PANELS = {"血常规": data.COUNT + data.DIFFERENTIAL, "钾+钠+氯": data.SALTS, "肾功能": data.KIDNEY, "肝功能": data.LIVER, "凝血功能": data.CLOTTING, "糖化血红蛋白": ["LAB.HBA1C"]}
FOUR = ["血常规", "肾功能", "钾+钠+氯", "糖化血红蛋白"]
ILL = range(100, 100 + int(os.environ.get("HR_ILL", 6)))
NO_ENTRY, OLD_ENTRY, NEW_ENTRY, DRAWN_LATER, NOBODY, ONLY_OLD, RISEN, STEADY, RECHECKED, MIXED, OWN_NEWER = range(50, 61)
HEALTHY = normal(data.COUNT + data.DIFFERENTIAL + data.KIDNEY + data.SALTS)
AIMED = {
    NO_ENTRY: [("h1", 26, HEALTHY)],
    OLD_ENTRY: [("h1", 26, HEALTHY), ("h4", 200 * 24, normal([], ALT=20))],
    NEW_ENTRY: [("h1", 26, HEALTHY), ("h4", 2, normal([], K=2.4))],
    DRAWN_LATER: [("h4", 2, normal([], ALT=20))],
    ONLY_OLD: [("h4", 200 * 24, normal([], ALT=20))],
    RISEN: [("h1", 24 * (6 - n // 2) - n, normal(data.KIDNEY, CREA=value)) for n, value in enumerate((42, *range(60, 69), 71))],
    STEADY: [("h2", 24 * 10, normal(data.KIDNEY, CREA=42)), ("h2", 72, normal(data.KIDNEY, CREA=60)), ("h1", 24, normal(data.KIDNEY, CREA=71))],
    RECHECKED: [("h1", 72, normal(data.LIVER, K=3.1, NA=131, CL=91)), ("h2", 71.99, normal([], NA=140)), ("h2", 24, normal([], K=4.2))],
    MIXED: [("h1", 26, HEALTHY), ("h2", 2, normal([], HGB=131))],
    OWN_NEWER: [("h1", 26, HEALTHY | normal([], WBC=12.3)), ("h3", 2, HEALTHY)]}
Line = collections.namedtuple("Line", "choice text current source past")
LINES = """[...document.querySelectorAll('.line')].map(e => [e.querySelector('input:checked')?.value ?? '', e.innerText,
    [...e.querySelectorAll('.value')].filter(v => v.checkVisibility() && !v.closest('.past') && !/已复查|既往结果/.test(v.closest('tr')?.innerText))
        .map(v => [parseFloat(v.innerText), (v.closest('.beside, .newer, .v:has(small + small)') ?? v.closest('tr')?.querySelector('.source small') ?? e.querySelector('.from p')).innerText]),
    e.querySelectorAll('.from p').length, [...e.querySelectorAll('.past .value')].map(v => parseFloat(v.textContent))])"""


@pytest.fixture(scope="module")
def net(browser):
    return Network(WORK, 4)


@pytest.fixture(scope="module")
def his(net):
    return order_model.connect(net)


def history(patient: int) -> list[Report]:
    """Return 30 reports, the newest first.  A quarter of the patient's tests are abnormal most of the time."""
    dice, reports = random.Random(f"{os.environ['HR_SEED']} ill {patient}"), []
    ailing, used = set(dice.sample(sorted(data.TESTS), len(data.TESTS) // 4)), set()
    for n, hours in enumerate(sorted(dice.sample(range(2, 20 * 24), 30))):
        values = {}
        for code in dice.choice((*PANELS.values(), data.LIVER + data.KIDNEY + data.SALTS, PANELS["血常规"], ["LAB.K"], ["LAB.HGB"])):
            test = data.TESTS[code]
            level = test.high * 1.12 if dice.random() < (0.8 if code in ailing else 0.02) else (test.low + test.high) / 2
            while (value := float(f"{level * dice.uniform(0.95, 1.05):.4g}")) in used:
                pass
            used.add(value)
            values[code] = value
        reports.append(Report(dice.choice(("h1", "h2", "h4") * 5 + ("h3",)), f"R{patient}x{n}", hours, values))
    return reports


def publish(reports: list[tuple[int, Report]], status: str = "F", waits: bool = False, version: int = 1) -> None:
    for hospital in {r.hospital for _, r in reports}:
        text = "".join(data.message(patient, r, version=0 if status == "F" else version)[1].replace("|F\r", f"|{status}\r") for patient, r in reports if r.hospital == hospital)
        subprocess.run([os.environ["HUREN"], "--home", f"{alliance}/{hospital}", "import", "-"], input=text.encode(), check=not waits, capture_output=True)
    assert not settle(work)


def look_up(his, patient: int, items: list[str], **more: object) -> dict:
    return call(his, "lookup", {"patient": "RI:" + card(patient), "items": items, "encounter": "outpatient", "critical": True, **more})


def show(his, browser, phase, patient: int, items: list[str], **more: object) -> tuple[list[Line], str, int]:
    """Return the lines of the Chinese page, its visible text, and its height without the list of other reports."""
    # This physician has no unread correction.
    browser.open(launch(his, patient, items, peek=False, name="王测试", person="2048", **more)["url"])
    if os.environ.get("SHOTS"):
        pathlib.Path(os.environ["SHOTS"], f"{phase}-{patient}.png").write_bytes(base64.b64decode(browser.call("Page.captureScreenshot")["data"]))
    lines = [Line(*one) for one in browser.value(LINES)]
    return lines, *browser.value("[document.body.innerText, document.body.scrollHeight - (document.querySelector('.outside li:has(.recent)')?.offsetHeight ?? 0)]")


def check_agreement(his, patient: int, name: str, line: Line) -> None:
    answer = look_up(his, patient, [name + "+白细胞分类" * (name == "血常规")])
    preselected = line.choice == "accept"
    assert (answer["lines"][0]["offer"] == "preselected") == preselected, ("page and JSON agree", (patient, name, answer["lines"], line))
    assert any(s[0] for s in suggestion(his, patient, {"text": name})[0]) == preselected, ("page and card agree", (patient, name, line))
    chosen = [r for r in answer["results"] if r["preselected"]]
    assert preselected <= len({r["report_id"] for r in chosen}) <= 1, ("preselected values are of one report", (patient, name))
    query = urllib.parse.urlencode({"patient.identifier": "urn:oid:2.16.156.10011.1.3|" + card(patient), "code": name, "visit-kind": "outpatient"})
    bundle = json.loads(his.node.send("POST", "/fhir/DiagnosticReport/_search", query, his.token).text)
    rows = [o for e in bundle["entry"] for o in e["resource"].get("contained", [])]
    values = {o["valueQuantity"]["value"] for o in rows if any(x["valueBoolean"] for x in o.get("extension", []))}
    assert values == {float(r["value"]) for r in chosen if r["item"] not in data.DIFFERENTIAL}, ("FHIR and JSON agree", (patient, name, values))
    assert all("note" in o for o in rows if "interpretation" in o), ("an abnormal Observation has a note", (patient, name))


def check_history(his, browser, phase, patient: int) -> int:
    reports = [r for r in history(patient) if phase == "online" or r.hospital != "h4"]
    newest = {code: r for r in reversed(reports) for code in r.values}
    current = {r.values[code]: r for code, r in newest.items()}
    lines, text, height = show(his, browser, phase, patient, list(PANELS))
    for (name, tests), line in zip(PANELS.items(), lines, strict=True):
        assert line.source <= 1, ("a line has one time and hospital", line)
        assert line.choice != "repeat" or "应当互认" not in line.text, ("a preselected repeat has no verdict beside it", line)
        extremes = {worst((r.values[code] for r in reports if code in r.values), default=0) for code in tests for worst in (min, max)}
        assert set(line.past) <= extremes, ("a past value is its test's worst", (patient, line))
        for value, source in line.current:
            report = current.get(value)
            assert report, ("no superseded value is shown as current", (patient, name, value, line.text))
            if report:
                at = BEGUN - datetime.timedelta(hours=report.hours)
                days = (datetime.datetime.now(CHINA).date() - at.date()).days
                dated = f"{at:%H:%M}" in source or re.search(rf"(?<!\d){days} 天前", source)
                assert dated and ("本院" if report.hospital == "h3" else "Hospital " + report.hospital[1]) in source, \
                    ("a value stands under its own date", (patient, value, source))
        abnormal = {value for code in tests if code in newest and (value := newest[code].values[code]) > data.TESTS[code].high}
        folded = sum(map(int, re.findall(r"另有 (\d+) 项异常", line.text)))
        assert len(abnormal - {value for value, _ in line.current}) == folded and not (abnormal and line.choice == "accept"), \
            ("every current abnormal value is visible or counted", (patient, abnormal, line))
        check_agreement(his, patient, name, line)
    if len(reports) < 30:
        assert text.count("Hospital 4") == 1 and all(x.choice != "accept" for x in lines), ("a silent hospital is named once, and ends preselection", text)
    return height


def check_signing(his, patient: int) -> None:
    """Accept everything, let the issuer change one accepted report, and sign."""
    dice = random.Random(f"{os.environ['HR_SEED']} sign {patient}")
    Page(his, link := launch(his, patient, list(PANELS))).post("/take", {f"choice{i}": "accept" for i in range(len(PANELS))})
    before = call(his, "orders", {"page": link["page"]})
    code = dice.choice(sorted(r["item"] for r in before["recognized"]))
    report = next(r for r in history(patient) if code in r.values and r.hospital != "h3")
    withdrawn = patient % 2 == 0
    publish([(patient, report if withdrawn else report._replace(values=report.values | {code: round(report.values[code] * 1.1, 2)}))], "X" if withdrawn else "C")
    left = wait_for("the change is known", lambda: (now := call(his, "orders", {"page": link["page"]})) != before and now)
    accepted, ordered = {r["item"] for r in left["recognized"]}, {r["item"] or r["given"] for r in left["order"]}
    for tests, was, line in zip(PANELS.values(), before["lines"], left["lines"], strict=True):
        assert code not in tests or (line["action"] == "keep" and line.get("why")), ("a changed line is kept and says why", (patient, line))
        assert set(tests) & set(report.values) or line == was, ("the lines of other reports stay", (patient, line))
        for test in tests:
            assert (test in accepted) != (("白细胞分类" if test in data.DIFFERENTIAL else test) in ordered), \
                ("a test is either accepted or ordered", (patient, test, left))
    quoted = re.findall(r"(?m)^\[.*", left["record"])
    assert not re.search(f"{data.TESTS[code].name} {report.values[code]:g}\\b", "".join(quoted)), ("the record does not quote the old value", left["record"])


def check_waiting_correction(his, patient: int) -> None:
    """After the click, a correction waits at the issuer because its status is unknown."""
    def accept() -> dict:
        Page(his, link := launch(his, patient, ["钾"])).post("/take", {"choice0": "accept"})
        return {"page": link["page"]}
    report = Report("h1", "WAITS", 2, normal([], K=4.1))
    publish([(patient, report)])
    page = accept()
    assert call(his, "orders", page)["lines"][0]["action"] == "drop", "an accepted line is dropped"
    publish([(patient, report._replace(values=normal([], K=6.9)))], "Q7", waits=True)
    line = call(his, "orders", page)["lines"][0]
    assert line["action"] == "keep", ("a value that is being corrected stays ordered", line)
    until("h2 has read that the correction still waits", lambda: "correcting" in call(his, "orders", page)["lines"][0]["why"], 60)
    assert call(his, "orders", accept())["lines"][0]["action"] == "drop", "a physician who has seen the warning may accept"


def check_new_report(his, patient: int) -> None:
    """After the click, another hospital reports a normal and then a critical value."""
    def actions() -> list[str]:
        return [line["action"] for line in call(his, "orders", {"page": link["page"]})["lines"]]

    def lookups() -> int:
        return len({line["lookup"] for line in his.node.run("audit", "who", "--patient", "RI:" + card(patient)) if line.get("what") == "looked_up"})
    publish([(patient, Report("h1", "FIRST", 5, normal([], K=4.1, CL=100)))])
    Page(his, link := launch(his, patient, ["钾", "氯"])).post("/take", {"choice0": "accept", "choice1": "accept"})
    assert actions() == ["drop", "drop"] and lookups() == 1, "without a new report nothing is looked up"
    publish([(patient, Report("h2", "SECOND", 3, normal([], K=4.3)))])
    assert actions() == actions() == ["drop", "drop"] and lookups() == 2, "a normal report is read once"
    publish([(patient, Report("h2", "THIRD", 1, normal([], K=6.9)))])
    assert actions() == ["keep", "drop"] and "6.9" in call(his, "orders", {"page": link["page"]})["lines"][0]["why"], "a new critical value keeps its line"


def check_unread_report(his, patient: int, other: int) -> None:
    """After the click, h2 publishes reports and stops.  The physician has seen its earlier ones."""
    publish([(p, Report(at, f"U{p}", hours, normal([], K=4.1))) for p in (patient, other) for at, hours in (("h1", 5), ("h2", 50))])
    links = [launch(his, p, ["钾"]) for p in (patient, other)]
    for link in links:
        Page(his, link).post("/take", {"choice0": "accept"})
    publish([(patient, Report("h2", "UNREAD", 1, normal([], K=6.9))), (other, Report("h1", "READ", 1, normal([], CL=100)))])
    subprocess.run(["scripts/alliance.sh", "stop", f"{alliance}/h2"], check=True)
    lines = [call(his, "orders", {"page": link["page"]})["lines"][0] for link in links]
    assert [x["action"] for x in lines] == ["keep", "drop"] and "Hospital 2" in lines[0]["why"], ("only a new unreadable report keeps its line", lines)


def check_one_banner(his, patient: int) -> None:
    """A value is viewed in one version of its report, accepted in the next, and corrected in the third."""
    report = Report("h1", "THRICE", 2, normal([], K=4.1, CL=100))
    publish([(patient, report)])
    look_up(his, patient, ["钾"])
    publish([(patient, report._replace(values=normal([], K=4.1, CL=101)))], "C")
    Page(his, launch(his, patient, ["钾"])).post("/take", {"choice0": "accept"})
    publish([(patient, report._replace(values=normal([], K=4.9, CL=101)))], "C", version=2)
    banners = [c["kind"] for c in look_up(his, patient, ["钾"])["caveats"] if "acknowledge" in c]
    assert banners == ["correction"], ("one correction has one banner", banners)


def online(his, browser) -> None:
    phase = "online"
    publish([(p, Report(at, f"A{p}x{n}", hours, values)) for p, reports in AIMED.items() for n, (at, hours, values) in enumerate(reports)] + [(p, r) for p in ILL for r in history(p)])
    for patient, name, choice, has, lacks in (
            (RISEN, "肾功能", "", ["明显升高", "为 42"], ["应当互认", "均在参考区间内"]), (STEADY, "肾功能", "", ["均在参考区间内"], ["升高"]),
            (RECHECKED, "肝功能", "accept", ["91 ↓"], ["3.1", "131"]), (MIXED, "血常规", "", ["Hospital 2", "131"], ["132"]),
            (OWN_NEWER, "血常规", "", ["本院此后已检验", "照常开单", "12.3", "最高 12.3 ↑ 昨天"], ["应当互认"]), (NEW_ENTRY, "钾", "", ["2.4 ↓↓"], ["危急值", "应当互认"])):
        line = show(his, browser, phase, patient, [name])[0][0]
        line = line._replace(text=line.text + browser.value("document.querySelector('.outside')?.innerText ?? ''"))
        assert line.choice == choice and all(line.text.count(x) == 1 for x in has) and not any(x in line.text for x in lacks), \
            (f"the line of patient {patient}", line)
        check_agreement(his, patient, name, line)
    for patient in NOBODY, NO_ENTRY:
        line = show(his, browser, phase, patient, ["血常规"], paper={"hospital": "县医院", "day": f"{BEGUN:%Y-%m-%d}", "number": "L1"})[0][0]
        assert line.choice == "" and len(line.text) < 300, ("a report on paper takes a few lines", line)
    heights = [check_history(his, browser, phase, patient) for patient in ILL]
    print(f"{sum(h <= 768 for h in heights)} of {len(heights)} long histories fit one screen:", sorted(heights))
    assert max(heights) <= 768, "all of them fit"
    for patient in ILL[:2]:
        check_signing(his, patient)
    check_waiting_correction(his, 70)
    check_new_report(his, 71)
    check_one_banner(his, 72)
    Page(his, launch(his, RISEN, ["LAB.CREA"])).post("/take", {"choice0": "repeat", "code0": "changed"})


def silent(his, browser) -> None:
    phase = "silent"
    received = datetime.datetime.fromisoformat(look_up(his, DRAWN_LATER, ["钾"])["results"][0]["received_at"])
    hours = (BEGUN.replace(tzinfo=None) - received.replace(tzinfo=None)).total_seconds() / 3600
    publish([(DRAWN_LATER, Report("h1", "LATER", hours - 2 / 3600, HEALTHY))])
    wait_for("the hospital is missed", lambda: look_up(his, NOBODY, ["钾"])["unseen"])
    for patient, choice, banners in (NO_ENTRY, "accept", 0), (OLD_ENTRY, "accept", 0), (NEW_ENTRY, "", 1), (DRAWN_LATER, "accept", 1):
        lines, text, height = show(his, browser, phase, patient, FOUR)
        assert [x.choice for x in lines] == [choice] * 3 + [""], ("an entry's arrival decides on preselection", (patient, text))
        assert text.count("Hospital 4") == 1 and height <= 650 and "暂未查到" in lines[3].text, ("the page names the hospital once and fits", (height, text))
        assert browser.value("document.querySelectorAll('.tell').length") == text.count("不能排除危急值") == text.count("收到的报告") == banners, \
            ("only a recent report has a banner", text)
        answer, details = look_up(his, patient, FOUR), "".join(c.get("detail", "") for c in suggestion(his, patient, {"text": "血常规"})[1])
        told = "".join(c["text"] for owner in (answer, *answer["items"], *answer["results"]) for c in owner["caveats"])
        assert all((x.count("Hospital 4"), x.count("may hold a critical")) == (1, banners) for x in (told, details)), ("JSON and cards warn once", (told, details))
        assert (answer["items"][-1]["found"], answer["items"][-1]["state"]) == ("none", "not_asked"), \
            ("a test that was never done has no results", answer["items"][-1])
        check_agreement(his, patient, FOUR[1], lines[1])
    for patient, opens in (NOBODY, False), (ONLY_OLD, False), (NEW_ENTRY, True):
        link = launch(his, patient, ["糖化血红蛋白"])
        assert (link["interrupt"], link["show"], link["complete"]) == (opens, True, False), ("only a recent entry opens a window", (patient, link))
    for patient in ILL[2:4]:
        check_history(his, browser, phase, patient)
    check_unread_report(his, 73, 74)


def open_start_page(his, browser):
    browser.call("Network.clearBrowserCookies")
    browser.call("Emulation.setDeviceMetricsOverride", width=1366, height=768, deviceScaleFactor=1, mobile=False)
    browser.open(his.node.url + "/zh")


def the_regulator_counts_the_advised_repeat(net):
    def figures():
        return subprocess.run([HUREN, "--home", net.home("regulator"), "figures"], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True).stdout

    until(lambda: f"the repeat is counted in {figures()}", lambda: "the page advised: 1" in figures())


def test_good_and_bad_days(his, browser, net):
    open_start_page(his, browser)
    online(his, browser)
    the_regulator_counts_the_advised_repeat(net)
    net.stop("h4")
    open_start_page(his, browser)
    silent(his, browser)
