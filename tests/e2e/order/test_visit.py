# Tier: change
# Goal: the node remembers a patient's paper reports, and a visit's scanned codes and disputes, and shows them only where they belong.
# Method: each story takes one door that the seeded visits of test_last_word.py do not.  h2 hosts the clinic h3.
"""The rule of RESULTS.md: losing a page can only make Huren ask again."""
import io
import json
import pathlib
import re
import urllib.error
import urllib.request
import zipfile

import pytest

from last_word import REASON, case_file, choices, enter_paper, own_browser, press, read_codes, restart, result_in_all_reports, rows, tab
from network import Network, Order, ago
from nodes import until


@pytest.fixture(scope="module")
def net(work):
    return Network(work, HR_HOSTED="h2")


def order(net, patient, *lines, **more):
    return net.order("h2", patient, list(lines), **{"encounter_id": "V1"} | more)


def actions(page):
    return [line["action"] for line in page.sign()["lines"]]


def patient_with_results(net):
    patient = net.patient()
    net.publish("h1", rows(patient))
    return patient


def scan(net, page, patient, folder, days=1):
    """h1 prints the patient's report of that age, and she scans its code."""
    net.run("h1", "report", "--html", "--patient", "RI:" + patient.card, patient.report(days)["报告单号"], "--slip", "--png", f"{folder}/qr{days}", "-o", f"{folder}/qr{days}.html")
    assert "二维码已核验" in press(page, "scan", qr=",".join(read_codes(page, pathlib.Path(folder, f"qr{days}-1.png")))).text
    return page


def paper_fields(page):
    return {label: field for field, label in re.findall(r'name=printed(\w+) [^>]*aria-label="(.*?)"', page.html)}


# ---- paper ----

def test_each_panel_of_a_line_takes_its_own_report(net):
    patient = net.patient()
    page = order(net, patient, "肝肾功能", "血常规+尿酸", "甲功三项")
    fields = paper_fields(page)
    assert list(fields) == ["肝功能", "肾功能", "肝肾功能", "血常规", "尿酸", "血常规+尿酸", "甲功三项"]

    page = enter_paper(order(net, patient, "肝肾功能"), fields["肝功能"], "G1", "ALT 25")
    assert actions(page.accept()) == ["keep_parts"]
    page = enter_paper(choices(page), fields["肾功能"], "S2", "肌酐 70")
    assert "ALT 25" in page.text and actions(page.accept()) == ["drop"], page.text
    liver, kidney = page.sign()["record"].splitlines()[1:]
    assert re.fullmatch("【丙氨酸.*白蛋白】医院G1.*：ALT 25。", liver) and re.fullmatch("【尿素、肌酐、尿酸】医院S2.*：肌酐 70。", kidney), (liver, kidney)

    assert {name: [row[1] for row in own] for name, own in case_file(page).items()} == {"肝功能": ["ALT 25"], "肾功能": ["肌酐 70"]}


def test_no_report_replaces_another_and_the_newest_leads(net):
    patient = net.patient()
    enter_paper(order(net, patient, "血常规"), 0, "A2", "WBC 4.53")
    enter_paper(order(net, patient, "血常规", encounter_id=None), 0, "A1", "WBC 0.93", day=ago(5)[:10])
    page = order(net, patient, "血常规", encounter_id="V2")
    assert (page.text.count("WBC 4.53"), page.text.count("WBC 0.93"), page.preselected()) == (1, 1, []), page.text
    assert page.text.count("未经核验】") == 1, "the older report takes one line"
    record = page.accept().sign()["record"]
    assert "4.53" in record and "0.93" not in record and str(case_file(page)).count("WBC") == 1
    assert "WBC" not in str(case_file(order(net, patient, "血常规", encounter_id="V3"))), "another visit has accepted nothing"

    for days, leading in (2, "4.2"), (1, "4.2"), (0, "3.9"):
        page = enter_paper(order(net, patient_with_results(net), "钾"), 0, "P1", "3.9", day=ago(days)[:10])
        assert "4.2" in page.text and "3.9" in page.text and re.findall(r"4\.2|3\.9", page.accept().sign()["record"]) == [leading], days


def test_the_same_header_mends_a_report_but_a_missing_number_does_not(net):
    page = enter_paper(order(net, net.patient(), "甲功三项"), 0, "T1", "TSH 2.11")
    enter_paper(press(page, "again", items="TSH"), 0, "T1", "TSH 21.1")
    assert "21.1" in press(page, "again", items="甲功三项").text and "2.11" not in page.text, page.text

    page = order(net, net.patient(), "尿酸")
    for value in "301", "455", "455":
        enter_paper(page, 0, "", value)
    assert (page.text.count("301"), page.text.count("455")) == (1, 1) and "无编号" in page.text, page.text
    assert "301" not in press(page, "unpaper", item="LAB.UA/1").text and "455" in page.text, page.text


def test_a_part_that_nobody_ordered_is_only_shown(net):
    def enter(number, name, text):
        return press(order(net, patient, "钾"), "paper", hospital="医院", day=ago(2)[:10], report=number, other_name=name, other_text=text)

    patient = net.patient()
    assert "请都填写" in enter("B0", "", "低分化腺癌").text
    assert "只在开立该项目时显示" in enter("B1", "HIV抗体", "待复核").text
    assert "低分化腺癌" in enter("B2", "胃镜病理", "低分化腺癌").text

    other = order(net, patient, "胃镜病理", "钠", person="D2", encounter_id="V2")
    assert "低分化腺癌" in other.text and not other.accepts and not re.search("B1|HIV|待复核", other.text + press(tab(other), "all").text), other.text
    assert "待复核" in order(net, patient, "HIV抗体", encounter_id="V2").text
    assert "低分化腺癌" not in press(other, "unpaper", item="/0").text and "已由 D2 移除" in other.text, other.text


def test_a_removal_asks_first_and_uncovers_no_earlier_acceptance(net):
    patient = net.patient()
    enter_paper(order(net, patient, "尿酸"), 0, "P1", "301").accept()
    page = enter_paper(order(net, patient, "尿酸"), 0, "P2", "455")
    early = order(net, patient, "钠", person="D2", encounter_id="V2")
    assert "455" in page.accept().sign()["record"]

    assert "未删除" in press(early, "unpaper", item="LAB.UA").text and "455" in early.text, early.text
    assert early.html.count("D1 已采用这份报告") == 2
    assert "455" not in press(early, "unpaper", item="LAB.UA").text and "已由 D2 移除" in early.text, early.text
    [row] = case_file(order(net, patient, "钠", person="D3"))["尿酸"]
    assert row[1] == "455" and "纸质报告已移除" in row[-1], row
    assert actions(page) == ["keep"] and "尿酸" not in case_file(page)


def test_a_test_that_the_visit_has_accepted_needs_an_answer(net):
    patient = net.patient()
    page = enter_paper(order(net, patient, "尿酸"), 0, "P1", "301")
    assert order(net, patient, "尿酸", person="D2").confirm().sign()["settled"]
    page.accept()
    assert not order(net, patient, "尿酸", person="D3").confirm().sign()["settled"]


def test_an_outdated_report_displaces_no_result_that_counts(net):
    for days in 40, 400:
        patient = patient_with_results(net)
        enter_paper(order(net, patient, "钾"), 0, "P1", "3.9", day=ago(days)[:10])
        page = order(net, patient, "钾", person="D2")
        assert page.launched["interrupt"] and page.preselected() and "3.9" in page.text, page.text
        record = page.confirm().sign()["record"]
        assert "4.2" in record and "3.9" not in record, record


def test_the_form_refuses_what_cannot_be_an_outside_report(net):
    page = order(net, net.patient(), "尿酸")
    for wrong, words in (dict(hospital=" Hospital 2"), "本院的名称"), (dict(day="0202-03-14"), "年份"), (dict(hospital="院" * 80), "不能过长"):
        assert words in enter_paper(page, 0, "P1", "301", **wrong).text and not page.accepts, page.text
    assert "过长" in enter_paper(page, 0, "P1", "高" * 1001).text and enter_paper(page, 0, "P1", "高" * 1000).accepts


def test_a_sensitive_report_needs_its_order_and_intimate_text_a_click(net):
    patient = net.patient()
    page = order(net, patient, "术前四项", "尿酸", "镁", "钾")
    for line, (number, value) in enumerate([("S1", "阴 阴 阳 阴"), ("S2", "301，HIV 阳性"), ("P3", "0.9，早孕"), ("P4", "4.4 mmol")]):
        enter_paper(page, line, number, value)
    assert "阴 阴 阳 阴" in page.text and "HIV 阳性" in page.text
    page.accept()

    other = order(net, patient, "钠", person="D2")
    assert re.findall(r"医院(\w\d)", other.text) == ["P4", "P3"] and "4.4 mmol" in other.text and "早孕" not in other.html, other.text
    reports = press(other, "all")
    assert re.findall(r"医院(\w\d)", reports.text) == ["P4", "P3"] and "未查到" not in reports.text, reports.text
    assert re.search("<details><summary>[^<]*</summary><p class=text>0.9，早孕", reports.html)

    filed = str(case_file(reports))
    assert "4.4 mmol" in filed and "阴 阳" not in filed and "HIV" not in filed, filed
    partly = order(net, patient, "乙肝表面抗原", person="D2")
    assert partly.accepts and "阴 阳" not in partly.html, "that text also gives the result for HIV"


def test_the_case_file_follows_a_colleagues_mending(net, clock):
    patient = net.patient()
    page = order(net, patient, "尿酸", "镁")
    enter_paper(enter_paper(page, 0, "P1", "310", critical="1"), 1, "P2", "0.9").accept()
    clock.advance(minutes=61)
    colleague = order(net, patient, "尿酸", "镁", person="D2", encounter_id="ｖ１ ")
    press(enter_paper(colleague, 0, "P1", "301"), "unpaper", item="LAB.MG")

    filed = case_file(colleague)
    assert filed["尿酸"][0][1] == "310 有危急值" and "重新录入为：301" in filed["尿酸"][0][-1] and "纸质报告已移除" in filed["镁"][0][-1], filed


def test_the_case_file_takes_no_other_text_for_a_mending(net):
    patient = net.patient()
    enter_paper(enter_paper(order(net, patient, "尿酸", "镁"), 0, "P1", "310"), 1, "P1", "0.9").accept()
    colleague = order(net, patient, "尿酸", "镁", person="D2")
    assert "重新录入" not in str(case_file(colleague)), "each test of the report has its own text"

    filed = case_file(enter_paper(enter_paper(colleague, 0, "P2", "455"), 1, "P1", "0.9，HIV 阳性"))
    assert [filed[test][0][1] for test in ("尿酸", "镁")] == ["310", "0.9"] and "455" not in str(filed) and "HIV" not in str(filed), filed


def test_a_hosted_clinic_has_folders_of_its_own(net):
    clinic, patient = own_browser(net), net.patient()
    token = net.run("h2", "token", "new", "--role", "integration", "--name", "clinic", "--member", "h3")[0]["token"]
    clinic.systems = {"h2": (net.system("h2")[0], token)}
    enter_paper(order(clinic, patient, "尿酸"), 0, "C1", "301")
    assert not order(net, patient, "尿酸").accepts
    enter_paper(order(net, patient, "尿酸"), 0, "H2", "455")
    page = order(clinic, patient, "尿酸", person="D2")
    assert "301" in page.accept().sign()["record"] and "455" not in page.text and case_file(page)["尿酸"][0][1] == "301"

    patient = patient_with_results(net)
    press(result_in_all_reports(order(clinic, patient, "钾"), "钾"), "doubt", reason="value")
    assert "您已对钾" in order(clinic, patient, "钠").text
    page = order(net, patient, "钠")
    assert not page.preselected() and "这份报告中的结果提出疑问" in page.text and "已对钾" not in page.text, page.text


def test_a_child_under_her_mothers_card_has_a_folder_of_her_own(net):
    mother = net.patient()
    assert enter_paper(order(net, mother, "尿酸", name=mother.name + "之女"), 0, "P1", "301").accepts
    assert not order(net, mother, "尿酸").accepts and order(net, mother, "尿酸", name=mother.name + "之女").accepts
    assert not order(net, mother, "尿酸", name=mother.name + "之子").accepts, "her twin has another folder"

    enter_paper(order(net, mother, "镁"), 0, "P2", "0.9")
    for name, shown in (mother.name, ["P2"]), (None, ["P2"]), (mother.name + "之女", ["P1"]), ("欧阳别人", []):
        assert re.findall(r"医院(P\d)", order(net, mother, "钠", name=name, encounter_id="V2").text) == shown, name


def test_a_card_names_the_paper_report(net):
    patient = net.patient()
    enter_paper(order(net, patient, "尿酸"), 0, "P1", "301 umol/L")
    url, token = net.system("h2")
    draft = dict(resourceType="ServiceRequest", id="1", status="draft", intent="order", code=dict(text="尿酸"))
    context = dict(userId="Practitioner/D2", patientId="p", encounterId="V1", draftOrders=dict(resourceType="Bundle", entry=[dict(resource=draft)]))
    person = dict(resourceType="Patient", id="p", identifier=[dict(system="urn:oid:2.16.156.10011.1.3", value=patient.card)])
    body = json.dumps(dict(hook="order-sign", hookInstance="1", context=context, prefetch=dict(patient=person))).encode()
    request = urllib.request.Request(url + "/cds-services/huren-order-sign", body, {"Authorization": "Bearer " + token, "Content-Type": "application/json"})
    cards = json.dumps(json.load(net.browser.open(request, timeout=60)), ensure_ascii=False)
    assert "P1" in cards and "301 umol/L" in cards and '"isRecommended": true' not in cards, cards


# ---- disputes ----

def test_no_interface_accepts_what_was_disputed_after_its_look_up(net):
    patient = patient_with_results(net)

    def decision(test):
        return net.ask("h2", "lookup", patient, [test])["results"][0]["decisions"][0]["decided"]

    sodium, creatinine = decision("钠"), decision("肌酐")
    net.run("h2", "doubt", decision("钾"), "value")
    net.run("h2", "outcome", sodium, "recognized", codes=(1,))
    assert "Sodium was disputed after the look-up" in net.last.stderr
    net.run("h2", "outcome", creatinine, "recognized")
    net.run("h2", "outcome", decision("钠"), "recognized")


def test_a_second_dispute_reopens_her_line_and_a_graver_one_is_sent(net):
    patient = patient_with_results(net)
    press(result_in_all_reports(order(net, patient, "钾", person="D2", encounter_id="V2"), "钾"), "doubt", reason="value", note="first")
    net.settle()
    page = order(net, patient, "钾")
    assert "本院已对钾" in page.text and "已发送" in page.text and actions(page.accept()) == ["drop"], page.text
    assert "说明未发送" in press(result_in_all_reports(page, "钾"), "doubt", reason="images", note="second").text
    assert actions(page) == ["keep"] and actions(choices(page).accept()) == ["drop"], "she may still overrule it"

    press(result_in_all_reports(page, "钠"), "doubt", reason="patient", note="third")
    assert actions(page) == ["keep"] and "您已对钠" in choices(page).text, page.text
    net.settle()
    [heard] = [one for one in net.run("h1", "doubt", "list", "--open", codes=(1,)) if one["report"] == patient.report()["报告单号"]]
    assert (heard["reason"], heard["note"]) == ("patient", "third")

    net.run("h1", "doubt", "answer", heard["doubt"], "confirmed", "--note", "已核对腕带")
    net.settle()
    assert "已核对腕带" in page.load(page.url).text and "已答复疑问" in page.sign()["lines"][0]["why"], page.text
    assert "已核对腕带" in result_in_all_reports(order(net, patient, "钾", person="D3"), "钾").text


def test_a_dispute_tells_no_secret_beside_another_test(net):
    def dispute_potassium(patient):
        press(result_in_all_reports(order(net, patient, "钾"), "钾"), "doubt", reason="value")
        net.settle()

    answered, restricted = patient_with_results(net), net.patient()
    dispute_potassium(answered)
    assert "已对钾" in order(net, answered, "钠").text
    [heard] = [one for one in net.run("h1", "doubt", "list", "--open", codes=(1,)) if one["report"] == answered.report()["报告单号"]]
    net.run("h1", "doubt", "answer", heard["doubt"], "confirmed", "--note", "与 HIV 阳性的标本核对过")
    net.settle()
    assert "HIV" in order(net, answered, "钾").text and "HIV" not in order(net, answered, "钠").html

    net.publish("h1", rows(restricted), "--hold")
    net.run("h1", "release", "--patient", "RI:" + restricted.card, "--to", "h2")
    net.settle()
    dispute_potassium(restricted)
    beside = order(net, restricted, "钠").text
    assert "已对钾" in order(net, restricted, "钾").text and "已对" in beside and "已对钾" not in beside, beside

    refusing = patient_with_results(net)
    dispute_potassium(refusing)
    net.run("h1", "optout", "out", "--patient", "RI:" + refusing.card)
    net.settle()
    assert "已对钾" not in order(net, refusing, "钠").text


def test_a_result_outside_the_rules_can_be_disputed_in_all_reports(net):
    patient = net.patient()
    net.publish("h1", [patient.examination("心电图", "窦性心律。")])
    reports = order(net, patient)
    result = tab(reports, net.system("h2")[0] + re.search(r'href="([^"]*/lookup/\w+/\d+)"', reports.html)[1])
    assert "/doubt" in result.html and not result.fields["decision"]
    assert "您已对" in press(result, "doubt", reason="patient").text, result.text


# ---- pages ----

def test_an_old_tab_says_why_her_repeat_is_gone(net):
    patient = patient_with_results(net)
    old = press(order(net, patient, "钾"), "noted", choice0="repeat", code0=REASON["code"])
    order(net, patient, "钾").accept()
    assert "已在另一页面采用" in old.load(old.url).text, old.text


def test_a_blank_name_raises_no_doubt(net):
    assert order(net, patient_with_results(net), "钾", name=" ").preselected()


def test_a_scanned_restricted_report_opens_only_for_its_tests(net, folder):
    patient = net.patient()
    net.publish("h1", rows(patient), "--hold")
    scan(net, order(net, patient, "钾"), patient, folder)
    assert "141" in order(net, patient, "钠", person="D2").text
    other = order(net, patient, "尿酸", person="D2")
    assert "4.2" not in press(tab(other), "all").text and patient.report()["报告单号"] not in other.html and "报告（2 项）" not in other.text, other.text


def test_the_case_file_has_the_scanned_reports_that_stay_accepted(network, folder):
    net = network()
    patient = patient_with_results(net)
    page = order(net, patient, "钾", "肌酐")
    scan(net, scan(net, page, patient, folder), patient, folder, days=2)
    net.stop("h1")

    def filed():
        with zipfile.ZipFile(io.BytesIO(net.browser.open(page.url + "/chart.zip", timeout=60).read())) as archive:
            return [archive.read(name).decode() for name in archive.namelist() if name.startswith("report-")]

    page.confirm(choice0="accept", choice1="repeat", code1=REASON["code"], informed="patient")
    assert [("4.2" in report, "肌酐" in report) for report in filed()] == [(True, False)]


def test_scanned_codes_and_typed_notes_outlast_a_restart(net, folder):
    patient = patient_with_results(net)
    page = scan(net, order(net, patient, "钾"), patient, folder)

    restart(net)
    with pytest.raises(urllib.error.HTTPError) as ended:
        page.load(net.system("h2")[0] + page.action[page.action.index("/at/"):], b"note0=one&noted1=1&printed0=two")
    assert ">one\ntwo</textarea>" in ended.value.read().decode().replace("&#10;", "\n")

    net.stop("h1")
    try:
        assert "4.2" in order(net, patient, "钾", person="D2").text and "4.2" not in order(net, patient, "钾", encounter_id="V2").text
    finally:
        net.start("h1")
        net.settle()


# ---- time, and the end of a folder ----

def test_erasure_and_audit(net):
    patient = net.patient()
    enter_paper(order(net, patient, "尿酸"), 0, "P1", "only-on-paper").accept()
    net.settle()
    assert not [path for path in pathlib.Path(net.folder).rglob("*") if path.is_file() and b"only-on-paper" in path.read_bytes()]

    net.run("h2", "erase", "--patient", "RI:" + patient.card, "--reason", "wish", "--yes")
    assert "P1" not in order(net, patient, "尿酸", person="D2").text
    for check in "verify", "replay", "reconcile":
        net.run("regulator", "audit", check)


def test_the_days_of_a_stay_and_midnight(net, clock):
    clock.set(ago(0)[:10] + " 23:50")
    stay, day = net.patient(), net.patient()
    page = order(net, stay, "尿酸", "镁", encounter="inpatient")
    enter_paper(enter_paper(page, 0, "P1", "301"), 1, "P2", "0.9").confirm(choice0="accept", choice1="repeat", code1=REASON["code"], informed="patient")
    page = enter_paper(order(net, day, "尿酸", encounter_id=None), 0, "P3", "301")
    net.publish("h2", [stay.row("镁", "0.8", 0, 互认项目代码="LAB.MG", 单位="mmol/L", 参考区间="0.75-1.02")])

    clock.advance(minutes=20)
    assert "301" in page.load(page.url).text and page.accepts, page.text
    restart(net)
    later = order(net, stay, "尿酸", "镁", encounter="inpatient")
    assert not later.launched["interrupt"] and actions(later) == ["keep", "keep"] and "P1" in later.text and "P2" in later.text, later.text

    clock.advance(days=91)
    restart(net)
    until("the folder expires", lambda: "P1" not in order(net, stay, "尿酸", encounter="inpatient").text, 60)
    assert case_file(Order(net, "h2", net.ask("h2", "launch", stay, [], encounter_id="V1")))["尿酸"][0][1] == "301"
