# Tier: change
# Goal: a name that is not understood hides no report, and no pathology report hides one of another specimen.
# The suspension of an issuer, or its failed quality round, stands beside the verdict.
# Method: it publishes reports at one hospital, and reads the page, JSON, text and cards at another.  A seeded part spoils names.
"""Rows without a verdict: examinations whose names are not understood, pathology, and unknown order names."""
import json
import os
import random
import subprocess
import urllib.request

import pytest

from harness import SEED, WORK, each_case
from interfaces import press
from network import BEGUN, Network
from nodes import until

EMBOLISM, CANCER, NAEVUS = "右肺下叶肺动脉栓塞。", "浸润性癌。", "皮内痣。"
cases = []


@pytest.fixture(scope="module")
def net():
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    net = Network(WORK)
    net.map_exact_names("h1")
    return net


@pytest.fixture(scope="module")
def waiting(net):
    """The cases, each after its rows were published."""
    rows, waiting = [], []
    for test in cases:
        waiting.append(test(net, rows, net.patient()))
        next(waiting[-1])
    laboratory = [row for row in rows if "结果" in row]
    net.publish("h1", laboratory, settle=False, codes=(0, 1))
    net.publish("h1", [row for row in rows if row not in laboratory], codes=(0, 1))
    return waiting


@pytest.fixture(scope="module")
def unreachable(net):
    """A patient with an old result of h1, which the last story stops."""
    patient = net.patient()
    net.publish("h1", [patient.row("钾", "4.1", 9, 单位="mmol/L")], codes=(0, 1))
    return patient


def case(test):
    """A case adds its rows, yields until they are published, and then checks."""
    cases.append(test)


def examined(rows, patient, name, impression, days=3, kind="CT", **columns):
    rows.append(patient.examination(name, impression, days, 检查类型=kind, **columns))


def cards(net, patient, name):
    url, token = net.system("h2")
    body = {"hook": "order-sign", "hookInstance": "1", "extension": {"huren": {"encounter": "outpatient"}},
            "prefetch": {"patient": {"resourceType": "Patient", "id": "p", "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": patient.card}]}},
            "context": {"patientId": "p", "draftOrders": {"entry": [{"resource": {"resourceType": "ServiceRequest", "id": "1", "code": {"text": name}}}]}}}
    request = urllib.request.Request(url + "/cds-services/huren-order-sign", json.dumps(body).encode(), {"Authorization": "Bearer " + token, "Accept-Language": "zh"})
    return json.load(net.browser.open(request, timeout=60))["cards"]


def text(net, patient, *words):
    command = [os.environ["HUREN"], "--home", net.home("h2"), "--lang", "zh", "lookup", "--patient", "RI:" + patient.card, *words]
    return subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL).stdout


def says_nothing(order):
    return "未查到" in order.text


@case
def a_scan_that_does_not_state_its_contrast_may_have_had_it(net, rows, patient):
    examined(rows, patient, "胸部CT", EMBOLISM)
    yield
    order = net.order("h2", patient, ["胸部CT增强"])
    assert order.launched["interrupt"] and not order.accepts and not says_nothing(order) and EMBOLISM in order.text, order.text


@case
def an_unknown_word_is_shown_everywhere(net, rows, patient):
    examined(rows, patient, "CTA(肺动脉)甲乙丙", EMBOLISM)
    yield
    order = net.order("h2", patient, ["肺动脉CTA"])
    assert order.launched["interrupt"] and not order.launched["complete"] and not order.accepts and not says_nothing(order), order.text
    assert order.text.count("CTA(肺动脉)甲乙丙") == 1 and EMBOLISM in order.text and "请核对是否同一检查" in order.text, order.text
    assert order.confirm().sign()["lines"][0]["action"] == "keep"
    (result,) = net.ask("h2", "lookup", patient, ["肺动脉CTA"], critical=True)["results"]
    assert result["unjudged"] and not result["decisions"] and not result["marks"] and result["impression"] == EMBOLISM, result
    assert net.ask("h2", "lookup", patient, ["肺动脉CTA"])["items"][0]["state"] == "not_asked"
    (card,) = cards(net, patient, "肺动脉CTA")
    assert EMBOLISM in card["detail"] and "未查到" not in card["detail"] and "suggestions" not in card, card
    for form in "--full", "--compact":
        assert EMBOLISM in text(net, patient, "--item", "肺动脉CTA", "--critical", form)
    other = net.order("h2", patient, ["头颅MR平扫"])
    assert not other.launched["interrupt"] and "CTA(肺动脉)甲乙丙" in other.text and not other.accepts and "同一检查" not in other.text, other.text


@case
def a_newer_report_that_may_be_the_same_stands_once(net, rows, patient):
    examined(rows, patient, "胸部CT平扫", "未见异常。", 5)
    examined(rows, patient, "胸部CT甲乙丙", EMBOLISM, 2)
    yield
    order = net.order("h2", patient, ["胸部CT平扫"])
    assert order.accepts and order.text.count(EMBOLISM) == 1 and "未见异常" in order.text, order.text
    assert net.ask("h2", "lookup", patient, ["胸部CT平扫"], critical=True)["lines"][0]["cause"] == "newer"


@case
def no_part_of_a_line_reads_as_not_found(net, rows, patient):
    examined(rows, patient, "头颅CT平扫", "未见异常。", 5)
    examined(rows, patient, "胸部CT甲乙丙", EMBOLISM, 2)
    rows.append(patient.row("钾", "4.1", 4, 单位="mmol/L"))
    yield
    order = net.order("h2", patient, ["头颅CT平扫+胸部CT平扫", "钾 某某项目"])
    assert EMBOLISM in order.text and "4.1" in order.text and not says_nothing(order), order.text


@case
def a_line_that_is_no_test_lists_nothing(net, rows, patient):
    rows.append(patient.row("钾", "4.1", 2, 单位="mmol/L"))
    yield
    net.run("h2", "map", "某某护理", "-", "--system", "order")
    order = net.order("h2", patient, ["某某护理"])
    assert not order.launched["interrupt"] and "不是检验检查项目" in order.text and "无法识别" not in order.text, order.text


@case
def an_unlisted_item_reads_the_same_everywhere(net, rows, patient):
    rows.append(patient.row("C反应蛋白", "3", 1, 单位="mg/L", 参考范围="0-8"))
    yield
    views = [net.order("h2", patient, ["C反应蛋白"]).text, text(net, patient, "--item", "C反应蛋白", "--compact"), cards(net, patient, "C反应蛋白")[0]["detail"]]
    for view in views:
        assert "非互认项目" in view and "可以互认" not in view, view


@case
def the_alarm_of_a_nameless_value_has_the_name_of_the_catalog(net, rows, patient):
    net.publish("h1", [patient.report(1, item="LAB.CREA", 结果="900", 单位="umol/L")], settle=False)
    yield
    order = net.order("h2", patient, ["钾"])
    assert "肌酐 900" in order.text and "LAB.CREA" not in order.text, order.text
    assert "肌酐 900" in text(net, patient, "--item", "钾", "--critical", "--compact")
    (alarm,) = net.ask("h2", "lookup", patient, ["钾"], critical=True)["critical_values"]
    assert (alarm["name"], alarm["item"]) == ("Creatinine", "LAB.CREA"), alarm


@case
def the_alarm_of_a_bottle_names_its_culture(net, rows, patient):
    rows.append(patient.row("需氧瓶", "金黄色葡萄球菌", 2, 检查项目="血培养"))
    yield
    order = net.order("h2", patient, ["血常规"])
    assert "需氧瓶（血培养）" in order.text, order.text


@case
def a_sensitive_report_is_not_shown(net, rows, patient):
    examined(rows, patient, "胸部CT甲乙丙", "HIV感染，肺孢子菌肺炎可能。")
    yield
    for line in "胸部CT", "胸部CT丁戊己", "钾":
        order = net.order("h2", patient, [line])
        assert "HIV" not in order.text and "甲乙丙" not in order.text, order.text


@case
def each_specimen_is_listed(net, rows, patient):
    examined(rows, patient, "常规病理", CANCER, 90, "病理", 标本类型="左乳肿物")
    for days in range(10, 17):
        examined(rows, patient, "常规病理", f"第{days}号{NAEVUS}", days, "病理")
    examined(rows, patient, "常规病理", "同日另一标本。", 10, "病理", 报告单号="SAME-DAY")
    examined(rows, patient, "免疫组化", "ER阳性。", 80, "病理")
    yield
    for line in "病理检查", "病理会诊", "胃镜活检病理", "某某病理":
        order = net.order("h2", patient, [line])
        assert order.text.count(CANCER) == 1 and order.text.count(NAEVUS) == 7 and order.launched["interrupt"], (line, order.text)
        assert all(words in order.text for words in ("左乳肿物", "同日另一标本", "ER阳性")) and "同一次" not in order.text, (line, order.text)
    assert CANCER in text(net, patient, "--item", "病理检查", "--compact")
    (card,) = cards(net, patient, "病理检查")
    assert CANCER in card["detail"] and "suggestions" not in card, card


@case
def unmapped_pathology_is_not_newer_than_another_specimen(net, rows, patient):
    examined(rows, patient, "甲乙丙病理", CANCER, 20, "病理")
    examined(rows, patient, "甲乙丙病理", NAEVUS, 5, "病理")
    yield
    for line in "病理检查", "病理会诊":
        order = net.order("h2", patient, [line])
        assert order.text.count(CANCER) == order.text.count(NAEVUS) == 1 and "更新的结果" not in order.text, order.text


@case
def accepting_drops_pathology_only_without_a_new_specimen(net, rows, patient):
    examined(rows, patient, "常规病理", CANCER, 20, "病理", 报告单号="BREAST")
    examined(rows, patient, "常规病理", NAEVUS, 8, "病理", 报告单号="SKIN")
    yield
    for line, fields, action in ("病理检查", {}, "keep"), ("病理检查", {"same_specimen0": 1}, "drop"), ("病理会诊", {"same_specimen0": 1}, "keep"):
        order = net.order("h2", patient, [line])
        assert ("name=same_specimen0" in order.html) == (line == "病理检查")
        signed = order.confirm(choice0="accept", **fields).sign()
        (left,) = signed["lines"]
        assert signed["settled"] and left["action"] == action and CANCER in signed["record"], (line, signed)
        assert {report["report_id"] for report in left.get("reports", [])} == ({"BREAST", "SKIN"} if action == "keep" else set()), left


@case
def a_corrected_diagnosis_stands_once(net, rows, patient):
    examined(rows, patient, "常规病理", NAEVUS, 8, "病理")
    yield
    net.publish("h1", [patient.examination("常规病理", "黑色素瘤。", 8, 检查类型="病理", 状态="已更正")])
    order = net.order("h2", patient, ["病理会诊"])
    assert order.text.count("黑色素瘤") == 1 and NAEVUS not in order.text, order.text


def adopt(net, *words):
    net.official(*words)
    until("h2 has the new charter", lambda: net.network("h2")["charter"] == net.network("authority")["charter"])


def listings(net, patient):
    """Count the logged look-ups of a patient that name no item."""
    return sum(line.get("what") == "looked_up" and not line.get("item") for line in net.run("h2", "audit", "who", "--patient", "RI:" + patient.card))


@case
def an_unknown_order_lists_recent_reports(net, rows, patient):
    rows.extend([patient.row("钾", "4.1", 2, 单位="mmol/L"), patient.row("本院自编甲项", "7.7", 3), patient.row("HIV抗体", "阴性", 4)])
    yield
    order = net.order("h2", patient, ["钠", "某某套餐"])
    assert order.launched["interrupt"] and "钾" in order.text and order.html.count("class=recent") == 2, order.text
    assert not any(words in order.text for words in ("4.1", "自编", "HIV")), order.text
    assert listings(net, patient) == 1
    recent = net.ask("h2", "lookup", patient, ["钠", "某某套餐"], critical=True)["recent_reports"]
    assert [(r["items"], r["unmapped"]) for r in recent] == [(["LAB.K"], False), ([], True)], recent
    assert "钾" in text(net, patient, "--item", "钠", "--item", "某某套餐", "--critical")
    assert any("某某套餐" in card["summary"] and "钾" in card["detail"] for card in cards(net, patient, "某某套餐"))


@case
def only_news_of_a_week_interrupts(net, rows, patient):
    rows.extend([patient.row("钾", "4.1", 9, 单位="mmol/L"), patient.row("本院自编甲项", "7.7", 12)])
    yield
    order = net.order("h2", patient, ["某某套餐"])
    assert order.launched["show"] and not order.launched["interrupt"] and "钾" in order.text and not says_nothing(order), order.text


@case
def a_report_on_the_page_is_no_news(net, rows, patient):
    rows.append(patient.row("肌钙蛋白I", "0.01", 6, 单位="ng/mL", 参考范围="0-0.04"))
    yield
    assert not net.order("h2", patient, ["肌钙蛋白I", "某某套餐"]).launched["interrupt"]


@case
def a_patient_without_reports_lights_no_button(net, rows, patient):
    yield
    launched = net.ask("h2", "launch", patient, ["某某套餐"], peek=True)
    assert launched["complete"] and not launched["show"] and not launched["interrupt"], launched
    assert cards(net, patient, "某某套餐") == []


def spoiled_name(net, rows, patient):
    """One part of the report's or the order's name is nonsense, or nonsense is added to it."""
    modality, region, method = dice.choice(KNOWN)
    parts = [modality, region, method]
    clean = region + modality + method
    at = dice.randrange(4)
    parts[at:at + 1] = ["".join(dice.sample("甲乙丙丁戊己庚辛壬癸", 3))]
    dice.shuffle(parts)
    spoiled = dice.choice(["", " ", "+", "-", ",", ":"]).join(filter(None, parts))
    published, ordered = (spoiled, clean) if dice.random() < 0.75 else (clean, spoiled)
    examined(rows, patient, published, EMBOLISM, kind="影像")
    yield
    order = net.order("h2", patient, [ordered])
    told = EMBOLISM in order.text or (ordered == spoiled and "class=recent" in order.html)
    assert told and order.launched["interrupt"] and not says_nothing(order), (SEED, published, ordered, order.text)


KNOWN = [("CT", "胸部", "平扫"), ("CT", "上腹部", "增强"), ("MR", "头颅", "平扫"), ("MR", "腰椎", "平扫"), ("MR", "左膝关节", "平扫"), ("DR", "胸部", "正位"), ("彩超", "甲状腺", "")]
dice = random.Random(SEED)


cases += [spoiled_name] * int(os.environ.get("HR_NAMES", 24))


@each_case(cases)
def test_case(waiting, number):
    next(waiting[number], None)


def test_an_unknown_order_is_placed_as_usual(net, unreachable):
    net.settle()
    net.run("h1", "audit", "verify")
    assert "照常开单" in net.order("h2", unreachable, ["某某套餐"]).text


def test_that_no_name_hides_a_warning(net):
    """This name contains that of the program, as the advice for an operator does."""
    patient, name = net.patient(), "Shuren Hospital"
    adopt(net, "edit", "h1", "--name", name)
    net.publish("h1", [patient.row("血清钾（二号机）", "4.4", 单位="mmol/L")], codes=(0, 1))
    page = net.order("h2", patient, ["钾"]).text
    assert "【无法按项目调阅】" + name in page, page


def test_reasons_about_the_issuer(net):
    """This changes the standing of h1, so it comes after the cases."""
    patient, failed, suspended = net.patient(), "质量评价不合格", "被暂停互认"
    net.publish("h1", [patient.row(test, value, 单位="mmol/L", 参考范围=normal) for test, value, normal in [("钾", "4.1", "3.5-5.3"), ("钠", "140", "137-147")]])

    def views(*lines):
        order = net.order("h2", patient, list(lines))
        items = [word for line in lines for word in ("--item", line)]
        return [order.text, text(net, patient, *items, "--compact"), text(net, patient, *items, "--full")]

    assert not any(failed in view or suspended in view for view in views("钾", "钠"))
    last_round = min(f"{BEGUN:%Y}-{'03' if BEGUN.month < 7 else '09'}-10", f"{BEGUN:%F}")
    adopt(net, "quality", net.file("round.csv", f"institution,item,organiser,date,passed\nh1,LAB.K,national,{last_round},no\n"), "--corrects")
    for view in views("钾") + views("钠+钾"):
        assert failed in view and suspended not in view, view
    assert not any(failed in view for view in views("钠"))
    assert any(failed in card["detail"] for card in cards(net, patient, "钠+钾"))
    later = net.patient()  # A result from after the failure has no mark, and may be accepted.
    net.publish("h1", [later.row(test, value, 单位="mmol/L", 参考范围=normal) for test, value, normal in [("钾", "4.1", "3.5-5.3"), ("氯", "115", "99-110")]])
    order = net.order("h2", later, ["钾", "氯"])
    assert len(order.accepts) == 2 and not order.preselected()
    assert press(order, "/unwarned").preselected() == ["choice1"], "the button for rows without a warning leaves the failed test"
    adopt(net, "edit", "h1", "--standing", "suspended", "--reason", "late")
    page, table, full = views("钠")
    assert f"不要求互认 出具机构已退出、{suspended}" in page and f"不要求互认：出具机构已退出、{suspended}" in table, (page, table)
    assert suspended in full, full
    unordered = net.order("h2", patient, []).text
    assert f"不要求互认 出具机构已退出、{suspended}" in unordered, unordered
    assert suspended not in net.order("h1", patient, ["钠"]).text


def test_a_silent_hospital_keeps_the_order(net, unreachable):
    net.stop("h1")
    unanswered = net.order("h2", unreachable, ["某某套餐"]).text
    assert "照常开单" not in unanswered and "保留医嘱" in unanswered, unanswered
