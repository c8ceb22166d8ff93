# Tier: change
# Goal: from the emergency visit through the stay, each physician gets one window for each outside danger, monitoring is never dropped
# or held against the ward, and the case file holds exactly what was accepted.
# Method: a model predicts seeded stays across a month's end, with a restart each day.  The regulator runs the last release.
import collections
import datetime
import html
import io
import json
import os
import random
import re
import shutil
import urllib.parse
import urllib.request
import zipfile

import pytest

from harness import mixed_program
from network import Network
from nodes import until

Analyte = collections.namedtuple("Analyte", "name reference normal abnormal")
TESTS = {"LAB.K": Analyte("钾", "3.5-5.3", "4.2", "5.7"),
         "LAB.NA": Analyte("钠", "137-147", "145.1", "148.1"),
         "LAB.CL": Analyte("氯", "99-110", "104.3", "112.3")}
EMERGENCY_HEADING = "Accepted in the emergency department before the admission"
CaseFile = collections.namedtuple("CaseFile", "name rows text reports")
PANEL = "钾+钠+氯"
NODES = "h1", "h2", "authority", "regulator"


@pytest.fixture(scope="module")
def net(work, old):
    os.environ["HUREN"] = mixed_program(work, old, "regulator")
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    return Network(work)


def move_to(net, clock, moment):
    net.stop(*NODES)
    clock.set(f"{moment:%Y-%m-%d %H:%M}")
    net.start(*NODES)
    net.systems.clear()
    net.settle()


class Stay:
    """An inpatient of h2.  `accepted` maps a test to the value that was accepted."""

    def __init__(self, net, clock):
        self.net, self.clock, self.patient, self.accepted = net, clock, net.patient(), {}
        self.visit = {"encounter": "inpatient", "encounter_id": f"ZY{self.patient.serial}"}
        self.emergency = {"encounter": "emergency", "encounter_id": f"JZ{self.patient.serial}", "person": "E1"}
        self.report, self.drawn = f"R{self.patient.serial}", clock.now() - datetime.timedelta(days=1)

    def row(self, item, value, **columns):
        columns = {"报告单号": self.report, "采样时间": f"{self.drawn:%Y-%m-%d %H:%M}", **columns}
        return self.patient.row(TESTS[item].name, value, 互认项目代码=item, 单位="mmol/L", 参考范围=TESTS[item].reference) | columns

    def own_row(self, item, value, minutes=2):
        drawn = self.clock.now() + datetime.timedelta(minutes=minutes)
        return self.row(item, value, 报告单号=f"W{self.patient.serial}-{drawn:%d}", 采样时间=f"{drawn:%Y-%m-%d %H:%M}")

    def danger_row(self, organism, number=1, **columns):
        """A positive blood culture, which no later result ends."""
        return self.patient.row("血培养", organism) | {"报告单号": f"M{self.patient.serial}-{number}", "互认项目代码": "LAB.BACT.CULT.BLOOD",
                                                    "采样时间": f"{self.drawn + datetime.timedelta(hours=number):%Y-%m-%d %H:%M}", **columns}

    def order(self, lines, **more):
        return self.net.order("h2", self.patient, lines, **self.visit | more)

    def launch(self, lines, **more):
        return self.net.ask("h2", "launch", self.patient, lines, peek=True, **self.visit | more)

    def post(self, path, body):
        url, token = self.net.system("h2")
        request = urllib.request.Request(url + path, json.dumps(body).encode(), {"Authorization": "Bearer " + token, "Content-Type": "application/json"})
        return json.load(self.net.browser.open(request, timeout=60))

    def cards(self, line, **extension):
        patient = {"resourceType": "Patient", "id": "p", "identifier": [{"system": "urn:huren:RI", "value": self.patient.card}]}
        order = {"resourceType": "ServiceRequest", "id": "o", "status": "draft", "intent": "order", "code": {"text": line}}
        context = {"userId": "Practitioner/D3", "patientId": "p", "encounterId": self.visit["encounter_id"],
                   "draftOrders": {"resourceType": "Bundle", "entry": [{"resource": order}]}}
        call = {"hook": "order-sign", "hookInstance": "1", "context": context, "prefetch": {"patient": patient}, "extension": {"huren": extension}}
        return self.post("/cds-services/huren-order-sign", call)["cards"]

    def case_file(self, **more):
        """Return the download's name, the cells of its list, that list's text, and the text of its reports."""
        page = self.order([], person="B1", purpose="quality", **more)
        link = urllib.parse.urljoin(page.url, re.search(r'href="([^"]*chart.zip)"', page.html)[1])
        reply = self.net.browser.open(urllib.request.Request(link, headers={"Accept-Language": "en"}), timeout=60)
        files = zipfile.ZipFile(io.BytesIO(reply.read()))
        listed = files.read("accepted.html").decode()
        rows = [[html.unescape(re.sub("<[^>]*>", " ", cell)).strip() for cell in row.split("<td>")]
                for row in listed.partition("</table>")[0].replace(EMERGENCY_HEADING, "").split("<tr><th scope=row>")[1:]]
        reports = "".join(files.read(name).decode() for name in files.namelist() if name.startswith("report-"))
        return CaseFile(reply.headers.get_filename(), rows, html.unescape(listed), reports)


def meet_danger(stay, **who):
    """The physician's first unrelated order opens a window for an outside danger, and her second opens none."""
    if stay.has_danger:
        page = stay.order(["血糖"], **who)
        assert page.launched["interrupt"] and "金黄色葡萄球菌" in page.text
        assert page.confirm().sign()["settled"]
    assert not stay.launch(["血糖"], **who)["interrupt"]


def order_again(stay, dice):
    """Place a later day's order as a standing order or on a page, and return the tests that are drawn."""
    monitored, person = sorted(stay.accepted), dice.choice(["D1", "D2", "N1"])
    meet_danger(stay, person=person)
    if dice.random() < 0.5:
        launched = stay.launch([TESTS[item].name for item in monitored], person=person)
        signed = stay.net.call("h2", "orders", page=launched["page"])
        assert not launched["interrupt"] and signed["settled"]
    else:
        whole_lines = dice.random() < 0.3
        page = stay.order([PANEL], person=person, whole_lines=whole_lines)
        fresh = {} if whole_lines else {item: value for item, value in stay.outside.items() if item not in monitored}
        assert bool(page.accepts) == bool(fresh), page.text
        signed = page.accept().sign()
        assert {one["item"] for one in signed["recognized"]} == set(fresh)
        stay.accepted |= fresh
    drawn = {test["item"] for test in signed["order"]}
    assert drawn >= set(monitored)
    stay.outside = {item: value for item, value in stay.outside.items() if item not in drawn}
    return sorted(drawn)


def figures(net, name, months):
    rows = [row for month in months for row in net.run(name, "figures", "--month", month) if row.get("total")]
    return {key: sum(row[key] for row in rows) for key in ("recognized", "unprompted", "unrecorded", "violations", "reordered")}


def test_seeded_stays_from_the_emergency_visit_to_the_case_file(net, clock):
    dice = random.Random(f"{os.environ['HR_SEED']} stays")
    new_month = (clock.now().replace(day=1, hour=9) + datetime.timedelta(days=33)).replace(day=1)
    move_to(net, clock, max(clock.now(), new_month - datetime.timedelta(days=1)))
    months = [f"{clock.now():%Y-%m}", f"{new_month:%Y-%m}"]

    stays = [Stay(net, clock) for _ in range(int(os.environ.get("HR_PATIENTS", 8)))]
    for stay in stays:
        stay.outside = {item: dice.choice([test.normal, test.normal, test.abnormal]) + "7" for item, test in TESTS.items()}
        stay.has_danger = stay is stays[1] or dice.random() < 0.25
    net.publish("h1", [stay.row(item, value) for stay in stays for item, value in stay.outside.items()]
                + [stay.danger_row("金黄色葡萄球菌") for stay in stays if stay.has_danger])
    for stay in stays:
        stay.accepted = {item: stay.outside[item] for item in dice.sample(sorted(TESTS), dice.randint(1, 3))}
        lines = [TESTS[item].name for item in stay.accepted]
        stay.in_emergency = dice.randint(stay is stays[1], len(lines))
        for who, ordered in (stay.emergency, lines[:stay.in_emergency]), ({"person": dice.choice(["D1", "E1"])}, lines[stay.in_emergency:]):
            meet_danger(stay, **who)
            if ordered:
                page = stay.order(ordered, **who)
                assert page.launched["interrupt"] and not page.preselected()
                signed = page.accept().sign()
                assert not signed["order"] and signed["record"].count(f"报告单号 {stay.report}") == 1
                assert not any(r["preselected"] for r in net.ask("h2", "lookup", stay.patient, ordered, **stay.visit | who | {"person": "D2"})["results"])

    for day in range(2):
        move_to(net, clock, new_month + datetime.timedelta(days=day))
        net.publish("h2", [stay.own_row(item, TESTS[item].normal) for stay in stays for item in order_again(stay, dice)])

    corrected = stays[0]
    item = min(corrected.accepted)
    values = {other: corrected.accepted.get(other, test.normal) for other, test in TESTS.items()} | {item: TESTS[item].normal + "9"}
    net.publish("h1", [corrected.row(other, value, 结果状态="更正") for other, value in values.items()])
    for stay in stays:
        found = stay.case_file()
        assert found.name == "chart.zip"
        flagged = [f"{value} mmol/L" + " ↑ abnormal" * value.startswith(TESTS[test].abnormal) for test, value in stay.accepted.items()]
        assert sorted(" ".join(row[1].split()) for row in found.rows) == sorted(flagged)
        assert sorted(re.findall(r"<td>([\d.]+) mmol", found.text.partition(EMERGENCY_HEADING)[2])) == sorted(list(stay.accepted.values())[:stay.in_emergency])
        assert all("Hospital 2" in text and stay.visit["encounter_id"] in text for text in (found.text, found.reports)) and "signature" in found.text
        assert [row[4] for row in found.rows if row[4]] == [f"Corrected since: {values[item]} mmol/L"] * (stay is corrected)
        assert all(value in found.reports for value in (values if stay is corrected else stay.accepted).values())
        assert f"W{stay.patient.serial}-" not in found.reports

    net.settle()
    for name in "h2", "regulator":
        counted = figures(net, name, months)
        assert counted.pop("recognized") + counted.pop("unprompted") == sum(len(stay.accepted) for stay in stays)
        assert counted["violations"] == counted["reordered"] == 0
        assert figures(net, name, months[:1])["unrecorded"] == 0
        net.run(name, "audit", "find")


def admit(net, clock, value="4.2", **columns):
    stay = Stay(net, clock)
    net.publish("h1", [stay.row("LAB.K", value, **columns)])
    assert not stay.order(["钾"]).accept().sign()["order"]
    return stay


def test_past_midnight_her_choice_is_carried_and_a_colleague_monitors(net, clock):
    move_to(net, clock, clock.now().replace(hour=23, minute=56))
    stay, critical, by_card = admit(net, clock), admit(net, clock, "6.9"), Stay(net, clock)
    net.publish("h1", [by_card.row("LAB.K", "4.2")])
    assert not by_card.cards("钾", encounter="emergency")[0]["suggestions"][0]["isRecommended"]
    card, = by_card.cards("钾", encounter="inpatient")
    assert not card["suggestions"][0]["isRecommended"]
    accepted = {"card": card["uuid"], "outcome": "accepted", "acceptedSuggestions": [{"id": card["suggestions"][0]["uuid"]}]}
    assert by_card.post("/cds-services/huren-order-sign/feedback", {"feedback": [accepted]})["recorded"] == 1
    clock.advance(minutes=5)

    # A call that states no kind of visit continues the stay.
    assert by_card.cards("钾", encounter="inpatient") == by_card.cards("钾") == stay.cards("钾") == []
    assert "6.9" in critical.cards("钾")[0]["summary"]
    assert by_card.cards("钾", encounter="outpatient")[0]["suggestions"]

    assert stay.order(["钾", "钠"]).sign()["lines"][0]["action"] == "drop"
    page = stay.order(["钾"], person="D2")
    assert not page.launched["interrupt"] and not page.accepts
    assert "医师 D1），再次开立属于监测" in page.text
    assert critical.launch(["钾"], person="D2")["interrupt"]

    answer = net.ask("h2", "lookup", stay.patient, ["钾"], person="D2", **stay.visit)
    assert answer["lines"][0]["cause"] == "monitoring" and answer["results"][0]["monitoring"]
    net.call("h2", "outcome", decision=answer["results"][0]["decisions"][0]["decided"], what="recognized")
    assert len(stay.case_file().rows) == 1


def test_her_own_hospitals_critical_value_opens_no_window_on_the_ward(net, clock):
    stay = Stay(net, clock)
    net.publish("h2", [stay.own_row("LAB.K", "6.9", minutes=-60)])
    for line in "钾", "钠":
        page = stay.order([line])
        assert not page.launched["interrupt"] and "危急值" in page.text and "6.9" in page.text
        assert stay.launch([line], encounter="outpatient")["interrupt"]
        assert not stay.launch([line], **stay.emergency)["interrupt"]


def test_one_button_accepts_what_an_outpatient_has_preselected(net, clock):
    stay, lines = Stay(net, clock), ["钾", "钠", "氯"]
    net.publish("h1", [stay.row("LAB.K", "5.7", 报告单号="P1"), stay.row("LAB.NA", "141"), stay.row("LAB.CL", "104")])
    clinic = {"encounter": "outpatient", "encounter_id": "MZ1"}
    page = stay.order(lines)
    assert not page.preselected() and "采用无警示的 2 项" in page.text
    page.load(page.action.replace("/take", "/unwarned"), urllib.parse.urlencode(page.fields).encode())
    assert page.preselected() == stay.order(lines, **clinic).preselected() == ["choice1", "choice2"]
    result, = net.ask("h2", "lookup", stay.patient, ["钠"], **stay.visit)["results"]
    assert result["acceptable"] and not result["preselected"]

    stay.order(["钠"], **clinic).confirm()
    assert stay.order(["钠+氯"], **clinic).preselected() and not stay.order(["钠+氯"], person="D2", **clinic).preselected()


def test_an_emergency_demands_a_choice_only_for_a_grave_row(net, clock):
    stay = Stay(net, clock)
    net.publish("h1", [stay.row("LAB.NA", "148"), stay.row("LAB.CL", "112"), stay.own_row("LAB.K", "6.9", minutes=-3000)])
    page = stay.order(["钾", "钠", "氯"], **stay.emergency)
    assert page.html.count("<div class=cells>") == 1 and "1 项请您决定" in page.text and page.text.count("确认后照常开立") == 1
    assert not any(markup in page.html for markup in ("name=rest", '"verdict', "<span class=tag>急诊"))
    assert page.confirm().sign()["record"].count("急诊、急救等紧急情况") == 3

    mixed = stay.order(["急查钠", "氯"])
    assert mixed.html.count("<div class=cells>") == mixed.html.count('"verdict') == mixed.html.count("name=rest") == 1


def test_only_what_she_confirmed_opens_no_second_window(net, clock):
    stay = Stay(net, clock)
    net.publish("h1", [stay.danger_row("金黄色葡萄球菌")])
    page = stay.order(["血糖"])
    assert stay.launch(["血糖"])["interrupt"]

    # A value arrives in the same banner while she reads the page, and is later corrected.
    net.publish("h1", [stay.danger_row("大肠埃希菌", 2)])
    page.confirm(noted0="1")
    page = stay.order(["血糖"])
    assert page.launched["interrupt"] and page.html.count("name=noted") == 1
    page.confirm(noted0="1")
    page = stay.order(["血糖"])
    assert not page.launched["interrupt"] and page.launched["show"] and "大肠埃希菌" in page.text and "name=noted" not in page.html
    quiet = stay.launch(["血糖"])
    assert "interrupt" not in net.call("h2", "orders", page=quiet["page"])
    net.publish("h1", [stay.danger_row("肺炎克雷伯菌", 2, 结果状态="更正")])
    assert net.call("h2", "orders", page=quiet["page"])["interrupt"] and stay.launch(["血糖"])["interrupt"]

    for nobody in {"person": ""}, {"encounter_id": ""}:
        stay.order(["血糖"], **nobody).confirm(noted0="1")
        assert stay.launch(["血糖"], **nobody)["interrupt"]


def test_an_examination_opens_one_window_for_each_emergency_physician(net, clock):
    stay = Stay(net, clock)
    for name in "头颅CT平扫", "胸部CT平扫":
        net.publish("h1", [stay.patient.examination(name, "未见异常") | {"报告单号": name, "采样时间": f"{stay.drawn:%Y-%m-%d %H:%M}"}])
        page = stay.order(["血糖"], **stay.emergency)
        assert page.launched["interrupt"] and page.confirm().sign()["settled"]
        assert not stay.launch(["血糖"], **stay.emergency)["interrupt"]
    assert stay.launch(["血糖"], **stay.emergency | {"person": "E2"})["interrupt"]


def test_one_danger_needs_one_noted(net, clock):
    stay = Stay(net, clock)
    net.publish("h1", [stay.row("LAB.K", "6.9")])
    for person, box in ("D1", {"noted0": "1"}), ("D2", {"choice0": "repeat"}):
        page = stay.order([PANEL], person=person, whole_lines=True)
        assert not page.confirm().sign()["settled"]
        assert page.confirm(**box).sign()["settled"] and "name=noted" not in page.html
        assert not stay.launch(["血糖"], person=person)["interrupt"]


def test_a_stay_keeps_its_own_emergency_visit_until_an_erasure(net, clock):
    move_to(net, clock, (clock.now() + datetime.timedelta(days=1)).replace(hour=9))
    stay, sent_home = Stay(net, clock), Stay(net, clock)
    net.publish("h1", [one.row("LAB.K", "4.2") for one in (stay, sent_home)] + [stay.row("LAB.NA", "141")])
    for one in stay, sent_home:
        one.order(["钾"], **one.emergency).accept()
    paper = {"hospital": "县医院", "number": "Z78", "day": f"{stay.drawn:%Y-%m-%d}"}
    answer = net.ask("h2", "lookup", stay.patient, ["氯"], paper=paper, encounter="emergency")
    net.call("h2", "outcome", decision=answer["results"][0]["decisions"][0]["decided"], what="recognized")

    # Both are drawn on the same day, but only the ward has ordered that.
    month = [f"{clock.now():%Y-%m}"]
    before = figures(net, "h2", month)["reordered"]
    stay.launch(["钾"])
    net.publish("h2", [one.own_row("LAB.K", "4.0") for one in (stay, sent_home)])
    assert figures(net, "h2", month)["reordered"] == before + 1

    move_to(net, clock, clock.now() + datetime.timedelta(hours=73))
    assert stay.order(["钠"], **stay.emergency | {"encounter_id": "later"}).accept().sign()["recognized"]
    assert len(stay.case_file().rows) == 2 and not sent_home.case_file().rows
    stay.visit["encounter"] = None
    assert all(text in stay.case_file().text.partition(EMERGENCY_HEADING)[2] for text in ("4.2 mmol/L", "Z78"))

    # Only without the stored admission does the same number begin a new stay.
    net.run("h2", "erase", "--patient", "RI:" + stay.patient.card, "--reason", "wish", "--yes")
    assert not stay.case_file().rows
    stay.order(["钠"], **stay.emergency | {"encounter_id": "last"}).accept()
    assert [row[1] for row in stay.case_file(encounter="inpatient").rows] == ["141 mmol/L"]


def test_a_baby_never_gets_the_mothers_results(net, clock):
    mother, in_ward, in_nicu = (Stay(net, clock) for _ in range(3))
    net.publish("h1", [mother.row("LAB.K", "4.27"), in_ward.row("LAB.K", "4.37", 科室="检验科", 病区="新生儿病区"), in_nicu.row("LAB.K", "4.47", 科室="NICU")], codes=(0, 1))
    for baby in {"name": "林小禾之子"}, {"birth_date": f"{mother.drawn:%Y-%m-%d}"}:
        for lines in ["钾"], []:
            page = mother.order(lines, **baby)
            assert page.launched["interrupt"] and not page.launched["complete"]
            assert "4.27" not in page.html and "可能是家长的" in page.text and "已查 0 家" in page.text

    # Only her report shows that these names are hers with a suffix.
    for name in "林小禾B", "林小禾宝":
        page = mother.order(["钾"], name=name)
        assert page.launched["interrupt"] and not page.launched["complete"]
        assert "4.27" not in page.html and "可能是家长的" in page.text
        assert not net.ask("h2", "lookup", mother.patient, [], all=True, name=name)["results"]
    card = mother.patient.card
    for adult in {"name": "林小禾禾"}, {"name": "林小禾B", "birth_date": f"{card[6:10]}-{card[10:12]}-{card[12:14]}"}:
        page = mother.order(["钾"], **adult)
        assert "4.27" in page.text and not page.preselected()

    assert "4.37" not in in_ward.order(["钾"]).html
    page = in_nicu.order(["钾"])
    assert "4.47" in page.text and not page.preselected()
    assert "身份存疑" in mother.order(["钾"], name="林晓禾").accept().sign()["record"]

    # The issuer logged that it gave reports which the asker never judged, and that is no fault.
    net.settle()
    net.run("regulator", "audit", "find")


def test_the_case_file_has_a_scan_that_the_emergency_accepts_after_the_admission(net, clock):
    stay = Stay(net, clock)
    net.publish("h1", [stay.patient.examination("头颅CT平扫", "未见异常") | {"采样时间": f"{stay.drawn:%Y-%m-%d %H:%M}"}])
    stay.launch(["血糖"])
    assert stay.order(["头颅CT平扫"], **stay.emergency).accept().sign()["recognized"]

    found = stay.case_file()
    assert [row[1] for row in found.rows] == ["Read the report"] and "未见异常" in found.reports


def test_the_case_file_names_no_sensitive_test(net, clock):
    stay = Stay(net, clock)
    net.publish("h1", [stay.row("LAB.K", "阴性") | {"项目名称": "HIV抗体", "互认项目代码": "LAB.HIVAB", "单位": "", "参考范围": "阴性"}])
    release = "release", "--patient", "RI:" + stay.patient.card, "--to", "h2"
    net.run("h1", *release)
    net.settle()
    answer = net.ask("h2", "lookup", stay.patient, ["LAB.HIVAB"], **stay.visit)
    net.call("h2", "outcome", decision=answer["results"][0]["decisions"][0]["decided"], what="recognized")
    net.run("h1", *release, "--withdraw")
    net.settle()

    found = stay.case_file()
    assert [row[:2] for row in found.rows] == [["A sensitive test", ""]] and "restricted" in found.rows[0][4]
    assert "HIV" not in found.text + found.reports


def test_the_case_file_says_what_it_lacks(net, clock):
    opted_out, erased, withdrawn, erased_here, silent = (admit(net, clock) for _ in range(5))
    on_paper = Stay(net, clock)
    paper = {"hospital": "县医院", "number": "Z77", "day": f"{on_paper.drawn:%Y-%m-%d}"}
    answer = net.ask("h2", "lookup", on_paper.patient, ["钾"], paper=paper, **on_paper.visit)
    net.call("h2", "outcome", decision=answer["results"][0]["decisions"][0]["decided"], what="recognized")

    net.run("h1", "optout", "out", "--patient", "RI:" + opted_out.patient.card)
    for name, stay in ("h1", erased), ("h2", erased_here):
        net.run(name, "erase", "--patient", "RI:" + stay.patient.card, "--reason", "wish", "--yes")
    net.publish("h1", [withdrawn.row("LAB.K", "4.2", 结果状态="作废")])

    for stay, name, words in [(opted_out, "chart-incomplete.zip", "opted out"), (erased, "chart-incomplete.zip", "has erased it"),
                              (withdrawn, "chart.zip", "Withdrawn since"), (on_paper, "chart.zip", "On paper")]:
        found = stay.case_file()
        assert (found.name, len(found.rows), found.reports) == (name, 1, "") and words in found.rows[0][4]
    found = erased_here.case_file()
    assert found.name == "chart-incomplete.zip" and not found.rows and "has erased the patient's data" in found.text
    assert not silent.case_file(encounter_id="another").rows

    net.run("h2", "backup", f"{net.work}/backup", "--unencrypted")
    lost = admit(net, clock)
    net.stop("h2")
    shutil.rmtree(net.home("h2"))
    net.run("h2", "restore", f"{net.work}/backup")
    net.start("h2")
    net.systems.clear()
    until("the restore is told", lambda: "Acceptances between" in lost.case_file().text)

    net.stop("h1")
    found = silent.case_file()
    assert found.rows[0][1] == "4.2 mmol/L" and "cannot be fetched now" in found.rows[0][4]


def test_a_case_file_by_usb_drive_says_how_recent_it_is(network, folder, clock):
    net = network(HR_OFFLINE="1", HR_REPLICATION="full")
    stay, drive = Stay(net, clock), f"{folder}/drive"
    os.mkdir(drive)
    net.run("authority", "bundle", "exchange", drive)
    root = net.run("h1", "bundle", "apply", drive, codes=(2,))[0]["root"]
    net.run("h1", "bundle", "exchange", drive, "--root", root)
    net.publish("h1", [stay.row("LAB.K", "4.2")], settle=False)
    for name in "h2", "h1", "h2":
        net.run(name, "bundle", "exchange", drive, "--root", root)

    net.start("h2")
    assert not stay.order(["钾"]).accept().sign()["order"]
    found = stay.case_file()
    assert found.name == "chart.zip" and "4.2" in found.reports
    assert "Results that come by USB drive are known up to" in found.text
