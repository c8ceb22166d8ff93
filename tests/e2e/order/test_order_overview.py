# Tier: change
# Goal: an order's page shows or counts every report that is not private, says what was searched, and opens for every danger.
# Method: it has fixed cases, and a seeded part that draws reports and orders, garbles their names, and predicts the page.
# one_story.py asks every interface about the same random histories.
"""HR_PATIENTS sets the number of random patients."""
import collections
import functools
import os
import random
import re
import urllib.parse

import pytest

from harness import WORK, each_case
from interfaces import ask_cards
from network import Network
from one_story import story

Test = collections.namedtuple("Test", "unit reference normal abnormal critical panel")
TESTS = {"钾": Test("mmol/L", "3.5-5.3", 4.21, 5.41, 6.81, "电解质"),
         "肌酐": Test("umol/L", "41-111", 106.1, 113.1, 1013.1, "肾功能"),
         "白细胞计数": Test("10^9/L", "3.5-9.5", 3.61, 3.41, 1.31, "血常规"),
         "丙氨酸氨基转移酶": Test("U/L", "7-40", 38.1, 43.1, 1860.1, "肝功能")}
EXAMINATIONS = ["胸部CT平扫", "常规心电图", "头颅MR平扫"]
CIRCUMSTANCES = [{}, {"whole_lines": True}, {"encounter": "emergency"}, {"whole_lines": True, "encounter": "emergency"}]
UNKNOWN = "某某套餐"
cases = []


@pytest.fixture(scope="module")
def net():
    os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"
    net = Network(WORK)
    for hospital in "h1", "h2":
        net.map_exact_names(hospital)
    return net


@pytest.fixture(scope="module")
def waiting(net):
    """The cases, each after its rows were published."""
    rows, waiting = {"h1": [], "h2": []}, []
    for test in cases:
        waiting.append(test(net, rows, net.patient()))
        next(waiting[-1])
    for hospital, table in rows.items():
        for kind in (True, False), (True, True), (False, False):
            net.publish(hospital, [row for row in table if ("结果" in row, "结果状态" in row) == kind], codes=(0, 1))
    return waiting


def case(test):
    """A case adds its rows, yields until they are published, and then checks."""
    cases.append(test)


def measured(rows, patient, days, name, level="normal", at="h1", spelled=None, **columns):
    test = TESTS[name]
    rows[at].append(patient.row(spelled or name, getattr(test, level, level), days, 单位=test.unit, 参考范围=test.reference, **columns))


def examined(rows, patient, days, name, impression, at="h1"):
    rows[at].append(patient.examination(name, impression, days, 检查类型="心电" if "心电" in name else "影像"))


def interrupts(net, patient, *lines, **more):
    return net.ask("h2", "launch", patient, list(lines), peek=True, **more)["interrupt"]


def listed(html):
    """Return the titles in the list, by their age in days."""
    return {int(days): title for days, title in re.findall(r"<p class=recent><span>(\d+) 天前.*?<button[^>]*>(.*?)<", html)}


def older(order):
    return sum(map(int, re.findall(r"30 天以前另有 (\d+) 份", order.text)))


def accesses(net, patient, hospital="h2"):
    return net.run(hospital, "audit", "who", "--patient", "RI:" + patient.card)


def listings(net, patient):
    return sum(line.get("what") == "looked_up" and not line.get("item") for line in accesses(net, patient))


@case
def nothing_found_says_what_was_searched(net, rows, patient):
    yield
    order = net.order("h2", patient, ["胸部CT"])
    assert not order.launched["show"] and order.launched["reports"] == 0 and listings(net, patient) == 0, order.launched
    assert "<h1>未查到外院的相同项目</h1>" in order.html and "未查到此项" in order.text and "照常开单" in order.text, order.text
    for page in order, net.order("h2", patient, []):
        assert re.search(r"网络 \S+ 近 \d+ 天的报告，1 家外院中已查 1 家", page.text), page.text
    assert "相同项目" not in net.order("h2", patient, [UNKNOWN]).text


@case
def the_list_names_examinations_and_counts_the_rest(net, rows, patient):
    examined(rows, patient, 30, "胸部CT平扫", "右肺上叶占位。")
    for days in 2, 3, 4, 5, 6, 7, 31, 200:
        measured(rows, patient, days, "钾")
        measured(rows, patient, days, "肌酐")
    measured(rows, patient, 9, "钾", at="h2")
    yield
    order = net.order("h2", patient, ["头颅CT增强"])
    assert order.launched["show"] and not order.launched["interrupt"] and order.launched["reports"] == 7, order.launched
    assert listed(order.html.split("<details><summary><i>")[0]) == {30: "胸部CT平扫", **dict.fromkeys((2, 3, 4, 5), "电解质、肾功能")}, order.text
    assert len(listed(order.html)) == 7 and older(order) == 2 and "肌酐" not in order.html and listings(net, patient) == 1, order.text
    assert "肌酐" in order.load(order.action.replace("/take", "/all"), "&".join(map("=".join, order.fields.items())).encode()).text
    assert "肌酐" in listed(net.order("h2", patient, [UNKNOWN]).html)[2]
    assert not {"inventory", "scope", "recent_reports"} & set(net.ask("h2", "lookup", patient, ["胸部CT增强"], critical=True))


@case
def only_a_report_that_is_shown_in_part_is_listed_and_logged(net, rows, patient):
    measured(rows, patient, 2, "钾")
    measured(rows, patient, 2, "肌酐")
    examined(rows, patient, 3, "胸部+上腹部CT平扫", "未见异常。")
    yield
    assert not listed(net.order("h2", patient, ["钾", "肌酐", "胸部CT平扫", UNKNOWN]).html) and listings(net, patient) == 0
    assert list(listed(net.order("h2", patient, ["钾", "胸部CT平扫"]).html)) == [2] and listings(net, patient) == 1


@case
def an_opt_out_empties_the_list(net, rows, patient):
    measured(rows, patient, 9, "钾", "critical")
    measured(rows, patient, 50, "钾")
    yield
    net.run("h1", "optout", "out", "--patient", "RI:" + patient.card)
    net.settle()
    order = net.order("h2", patient, [UNKNOWN])
    assert order.launched["reports"] == older(order) == 0 and not listed(order.html) and "tag red" not in order.html, order.text


@case
def a_finding_past_its_limit_is_not_grey_and_needs_no_answer(net, rows, patient):
    examined(rows, patient, 2, "常规心电图", "急性前壁心肌梗死。")
    rows["h1"].append(patient.row("肌钙蛋白I", "0.4", 3, 单位="ng/mL", 参考范围="0-0.04"))
    yield
    for line in "心电图", "肌钙蛋白I":
        order = net.order("h2", patient, [line], encounter="emergency")
        assert order.launched["interrupt"] and "cells compare" in order.html and "radiogroup" not in order.html, order.text
        assert order.confirm().sign()["settled"]


@case
def what_this_hospital_has_repeated_is_no_danger(net, rows, patient):
    examined(rows, patient, 4, "常规心电图", "急性前壁心肌梗死。")
    examined(rows, patient, 2, "常规心电图", "陈旧性心肌梗死。", at="h2")
    measured(rows, patient, 20, "钾", "critical")
    measured(rows, patient, 10, "钾", at="h2")
    yield
    assert not interrupts(net, patient, "心电图", "钾") and not interrupts(net, patient, "心电图", UNKNOWN)


@case
def another_examination_is_no_newer_result(net, rows, patient):
    examined(rows, patient, 5, "十二导联动态心电图", "心房颤动。")
    examined(rows, patient, 2, "常规心电图", "窦性心律。", at="h2")
    yield
    results = net.ask("h2", "lookup", patient, ["心电图"], critical=True)["results"]
    (holter,) = (result for result in results if result["item"] == "EP.HOLTER")
    assert "NEWER" not in str(holter) and interrupts(net, patient, "动态心电图", "心电图"), holter


@case
def a_lesser_examination_ends_no_danger(net, rows, patient):
    examined(rows, patient, 4, "十八导联心电图", "急性后壁心肌梗死。")
    examined(rows, patient, 2, "常规心电图", "窦性心律。", at="h2")
    yield
    order = net.order("h2", patient, ["心电图"])
    assert order.launched["interrupt"] and "后壁" in order.text, order.text


@case
def a_critical_value_outside_the_panel_interrupts_if_recent_or_of_its_draw(net, rows, recent):
    lone, beside = net.patient(), net.patient()
    rows["h1"] += [patient.row("INR", "7.5", days) for patient, days in ((recent, 5), (lone, 85), (beside, 85))]
    rows["h1"].append(beside.row("纤维蛋白原", "3.0", 85, 单位="g/L"))
    yield
    assert [interrupts(net, patient, "凝血四项") for patient in (recent, lone, beside)] == [True, False, True]
    assert interrupts(net, lone, "凝血功能")


@case
def a_remark_is_no_recheck(net, rows, patient):
    measured(rows, patient, 20, "钾", "critical")
    measured(rows, patient, 19, "钾", "标本溶血")
    yield
    for line in "钾", UNKNOWN:
        order = net.order("h2", patient, [line])
        assert order.launched["interrupt"] and "6.81" in order.text, order.text


@case
def a_critical_value_in_another_report_of_the_draw_needs_an_answer(net, rows, patient):
    measured(rows, patient, 40, "肌酐")
    measured(rows, patient, 40, "钾", "critical", 报告单号="SALTS")
    yield
    for more in CIRCUMSTANCES:
        order = net.order("h2", patient, ["肌酐"], **more)
        assert order.launched["interrupt"] and order.text.count("6.81") == 1 and "radiogroup" in order.html, order.text
    assert not interrupts(net, patient, UNKNOWN)


@case
def an_incomplete_panel_with_a_critical_value_needs_an_answer(net, rows, patient):
    measured(rows, patient, 10, "肌酐", "critical")
    rows["h1"].append(patient.row("尿素", "5.1", 10, 单位="mmol/L", 参考范围="2.6-7.5"))
    yield
    order = net.order("h2", patient, ["肾功能"], whole_lines=True)
    assert order.launched["interrupt"] and not order.confirm().sign()["settled"], order.text
    signed = order.confirm(choice0="repeat", code0="NEG.EMERGENCY").sign()
    assert signed["settled"] and signed["lines"][0]["action"] == "keep", signed


@case
def a_critical_value_of_a_related_test_interrupts_until_it_is_rechecked(net, rows, patient):
    rechecked = net.patient()
    for one in patient, rechecked:
        rows["h1"].append(one.row("肌钙蛋白I", "8.61", 12, 单位="ng/mL", 参考范围="0-0.04"))
    rows["h2"].append(rechecked.row("肌钙蛋白T", "0.01", 9, 单位="ng/mL", 参考范围="0-0.03"))
    rows["h1"].append(patient.row("INR", "7.51", 20))
    measured(rows, patient, 25, "钾", "critical")
    yield
    for line, value in ("肌钙蛋白T", "8.61"), ("高敏肌钙蛋白I", "8.61"), ("凝血四项", "7.51"), ("LAB.BG.K", "6.81"):
        order = net.order("h2", patient, [line])
        assert order.launched["interrupt"] and re.findall(r"8\.61|7\.51|6\.81", order.text)[0] == value, order.text
    assert not interrupts(net, patient, "肝功能") and not interrupts(net, rechecked, "肌钙蛋白T")


@case
def a_later_critical_value_of_a_related_test_ends_the_preselection(net, rows, patient):
    recovered = net.patient()
    for one, days in (patient, 1), (recovered, 3):
        measured(rows, one, 2, "白细胞计数")
        rows["h1"].append(one.row("中性粒细胞绝对值", "0.21", days, 单位="10^9/L", 参考范围="1.8-6.3"))
    yield
    assert ["value=accept checked" in net.order("h2", one, ["白细胞计数"]).html for one in (patient, recovered)] == [False, True]


def cards(net, patient, lines):
    return ask_cards(net, "h2", patient, lines)


@case
def every_interface_heeds_the_critical_value_of_a_related_test(net, rows, _):
    pairs = [("白细胞计数", "5.1", "3.5-9.5", "中性粒细胞绝对值", "0.21", "3.1", "1.8-6.3", "10^9/L"),
             ("钙", "2.3", "2.1-2.6", "离子钙", "0.61", "1.2", "1.1-1.3", "mmol/L")]
    histories = []
    for test, normal, reference, related, critical, recovered, its_reference, unit in pairs:
        for days, at, is_rechecked in (2, "h1", False), (2, "h2", False), (3, "h1", False), (4, "h1", False), (2, "h1", True):
            patient = net.patient()
            rows["h1"].append(patient.row(test, normal, 3, 单位=unit, 参考范围=reference))
            rows[at].append(patient.row(related, critical, days, 单位=unit, 参考范围=its_reference, 报告单号=f"C{patient.serial}"))
            if is_rechecked:
                rows[at].append(patient.row(related, recovered, 1, 单位=unit, 参考范围=its_reference))
            histories += [(patient, lines, normal, critical, is_rechecked or days > 3) for lines in ([test], [test, related])]
    yield
    for patient, lines, normal, critical, is_safe in histories:
        (result,) = (r for r in net.ask("h2", "lookup", patient, lines)["results"] if r["value"] == normal)
        offers = result["preselected"], "ServiceRequest/o0" in str(cards(net, patient, lines)), "choice0" in net.order("h2", patient, lines).preselected()
        assert offers == (is_safe,) * 3 and (critical in str(result["caveats"])) != is_safe, (patient.serial, lines, offers, result["caveats"])


@case
def a_card_follows_the_danger_of_its_line(net, rows, _):
    high, changed, earlier, beside, in_words = patients = [net.patient() for _ in range(5)]
    for patient in patients:
        rows["h1"].append(patient.row("钠", "149" if patient is high else "140", 2, 单位="mmol/L", 参考范围="137-147"))
    measured(rows, high, 2, "钾", "6.01")
    measured(rows, changed, 3, "肌酐", "50.1")
    measured(rows, changed, 2, "肌酐", "105.1")
    rows["h1"].append(earlier.row("INR", "7.51", 20))
    measured(rows, beside, 2, "肌酐", "critical")
    examined(rows, in_words, 3, "胸部CT平扫", "右肺上叶占位。")
    yield
    for patient, line, indicator, said, suggests in [(high, "电解质", "warning", "6.01", True), (changed, "肾功能", "critical", "105.1", False),
                                                     (earlier, "凝血酶原时间", "critical", "7.51", False), (beside, "钠", "critical", "1013.1", True),
                                                     (in_words, "胸部CT平扫", "info", "胸部CT", None)]:
        card = cards(net, patient, [line])[-1]
        assert card["indicator"] == indicator and said in card["summary"] and suggests in (None, "suggestions" in card), card
        assert not any(suggestion["isRecommended"] for suggestion in card.get("suggestions", [])), card
    (card,) = cards(net, changed, ["钠"])
    assert card["indicator"] == "info" and card["suggestions"][0]["isRecommended"], card


@case
def the_other_assay_is_shown_and_interrupts_only_as_a_danger(net, rows, _):
    assays = {"TNI": ("ng/mL", "0-0.04"), "TNT.HS": ("ng/L", "0-14"), "NTPROBNP": ("pg/mL", "0-125"), "CKMB.MASS": ("ng/mL", "0-5"), "CKMB.ACT": ("U/L", "0-25")}
    # Each history has its values, the order, the values that are shown, and the card's indicator.  Only `info` opens no window.
    histories = [([("TNI", "0.31", 2)], "肌钙蛋白T", ["0.31"], "warning"),
                 ([("TNI", "0.011", 2)], "高敏肌钙蛋白T", ["0.011"], "info"),
                 ([("TNI", "0.31", 20)], "肌钙蛋白T", ["0.31"], "info"),
                 ([("TNI", "8.61", 40)], "肌钙蛋白T", ["8.61"], "critical"),
                 ([("TNI", "8.61", 4), ("TNI", "0.012", 3), ("TNI", "0.011", 2)], "肌钙蛋白T", ["0.011"], "info"),
                 ([("TNI", "0.31", 4), ("TNI", "0.011", 2, "初步")], "肌钙蛋白T", ["0.31", "0.011"], "warning"),
                 ([("TNT.HS", "61.1", 2), ("CKMB.ACT", "11.1", 2)], "心梗三项", ["61.1", "11.1"], "warning"),
                 ([("NTPROBNP", "9001", 2)], "BNP", ["9001"], "warning"),
                 ([("CKMB.MASS", "21.1", 0.2), ("CKMB.ACT", "11.1", 0.2)], "LAB.CKMB.ACT", ["21.1", "11.1"], "warning")]
    patients = [net.patient() for _ in histories]
    for patient, (values, *_) in zip(patients, histories):
        rows["h1"] += [patient.row(code, value, days, 互认项目代码="LAB." + code, 单位=assays[code][0], 参考范围=assays[code][1], 结果状态=(*status, "已审核")[0])
                       for code, value, days, *status in values]
    yield
    for patient, (values, line, shown, indicator) in zip(patients, histories):
        order, (card,) = net.order("h2", patient, [line]), cards(net, patient, [line])
        is_answered = line == "LAB.CKMB.ACT"
        assert order.launched["interrupt"] == (indicator != "info") and bool(order.accepts) == is_answered and not order.preselected(), order.text
        assert card["indicator"] == indicator and (is_answered or "suggestions" not in card), card
        for text in order.text, card["detail"]:
            assert [value for _, value, *_ in values if value in text] == shown and "不能代替" in text, text
        assert len(net.ask("h2", "lookup", patient, [line], critical=True)["results"]) == is_answered


@case
def the_banner_of_the_other_assay_claims_neither_the_test_nor_a_recheck(net, rows, patient):
    rows["h1"] += [patient.row("肌钙蛋白I", value, days, 单位="ng/mL", 参考范围="0-0.04", 结果状态=status)
                   for value, days, status in (("8.61", 0.4, "已审核"), ("0.011", 0.2, "初步"))]
    yield
    for lines in ["肌钙蛋白T"], ["肌钙蛋白T", "肌钙蛋白I"]:
        text = net.order("h2", patient, lines).text
        assert "未见已确认的复查结果" in text and ("本次医嘱中有此项" in text) == ("肌钙蛋白I" in lines), text


@case
def the_other_assay_hides_no_unmapped_result(net, rows, patient):
    rows["h1"] += [patient.row(name, "0.011", 2, 单位="ng/mL", 参考范围="0-0.04") for name in ("肌钙蛋白I", "本院自编肌钙蛋白T乙法")]
    yield
    order = net.order("h2", patient, ["肌钙蛋白T"])
    assert "不能代替" in order.text and "未查到此项" not in order.text, order.text


@case
def lines_past_their_limit_share_a_card(net, rows, patient):
    measured(rows, patient, 60, "钾", "abnormal")
    measured(rows, patient, 60, "肌酐")
    rows["h1"].append(patient.row("钠", "140", 61, 单位="mmol/L", 参考范围="137-147"))
    measured(rows, patient, 62, "白细胞计数", "critical")
    measured(rows, patient, 2, "丙氨酸氨基转移酶")
    yield
    old, critical, recent = cards(net, patient, ["电解质", "白细胞计数", "肌酐", "丙氨酸氨基转移酶"])
    assert old["indicator"] == "info" and "电解质、肌酐" in old["summary"] and "5.41" in old["detail"] and "106.1" in old["detail"] and old["links"], old
    assert critical["indicator"] == "critical" and recent["suggestions"][0]["isRecommended"], (critical, recent)


@case
def no_card_suggests_to_drop_a_varying_panel(net, rows, patient):
    for name, value, unit in ("铁蛋白", "90", "ng/mL"), ("叶酸", "12.1", "ng/mL"), ("维生素B12", "400", "pg/mL"):
        rows["h1"].append(patient.row(name, value, 2, 单位=unit, 异常标志="N"))
    yield
    (card,) = cards(net, patient, ["贫血四项"])
    assert "uuid" in card and "suggestions" not in card, card


@case
def the_bulk_button_says_whether_it_takes_abnormal_values(net, rows, patient):
    measured(rows, patient, 2, "钾", "abnormal")
    measured(rows, patient, 2, "肌酐")
    yield
    assert "采用 1 项（含异常值）" in net.order("h2", patient, ["钾", "肌酐"]).text


@case
def no_row_repeats_a_banner(net, rows, _):
    recent, earlier = net.patient(), net.patient()
    for patient, days in (recent, 2), (earlier, 9):
        measured(rows, patient, days + 1, "白细胞计数")
        rows["h1"].append(patient.row("中性粒细胞绝对值", "0.21", days, 单位="10^9/L", 参考范围="1.8-6.3"))
    yield
    for lines in ["白细胞计数"], ["白细胞计数", "中性粒细胞绝对值"]:
        order = net.order("h2", recent, lines)
        assert "tell alarm" in order.html and "相关项目有危急值" not in order.text and not order.preselected(), order.text
    assert "相关项目有危急值" in order.load(order.url + "/print").text, "the sheet has no banner"
    assert "相关项目有危急值" in net.order("h2", earlier, ["白细胞计数"]).text


@case
def laboratory_reports_of_one_day_share_a_row(net, rows, patient):
    for number, name in enumerate(TESTS):
        measured(rows, patient, 3, name, 报告单号=f"D{patient.serial}-{number}")
    measured(rows, patient, 4, "钾")
    examined(rows, patient, 3, "胸部CT平扫", "未见异常。")
    yield
    groups = {"血常规", "肝功能", "肾功能", "电解质"}
    for line, expected in ("腹部彩超", [{"胸部CT平扫"}, groups, {"电解质"}]), (UNKNOWN, [{name} for name in ("胸部CT平扫", *TESTS, "钾")]):
        titles = re.findall("<p class=recent>.*?<button[^>]*>(.*?)<", net.order("h2", patient, [line]).html)
        assert sorted(sorted(title.split("、")) for title in titles) == sorted(map(sorted, expected)), line


@case
def a_value_leads_to_the_other_values_of_its_report(net, rows, patient):
    measured(rows, patient, 2, "钾")
    measured(rows, patient, 2, "肌酐")
    rows["h1"].append(patient.row("HIV抗体", "阴性", 2))
    measured(rows, patient, 2, "白细胞计数", 报告单号=f"W{patient.serial}")
    measured(rows, patient, 1, "肌酐", "99.1")
    yield
    order = net.order("h2", patient, ["钾"])
    order.load(order.url + "/0")
    (row,) = re.findall(r'/all" name=report_of value=(\d+)', order.html)
    order.load(order.action.replace("/take", "/all"), urllib.parse.urlencode(order.fields | {"report_of": row}).encode())
    assert re.search("<h1>钾.*4.21", order.html) and "肌酐 106.1" in order.text, order.text
    assert not any(words in order.text for words in ("HIV", "3.61", "99.1")), order.text


@case
def a_plain_lookup_names_no_unrelated_critical_value(net, rows, patient):
    measured(rows, patient, 3, "肌酐")
    measured(rows, patient, 2, "钾", "critical")
    yield
    answer = net.ask("h2", "lookup", patient, ["肌酐"])
    assert answer["results"][0]["preselected"] and "6.81" not in str(answer), answer


@case
def a_critical_value_that_cannot_be_accepted_must_be_noted(net, rows, patient):
    measured(rows, patient, 10, "白细胞计数", "critical")
    measured(rows, patient, 2, "肌酐", "abnormal")
    yield
    order = net.order("h2", patient, ["血常规", "肾功能"], whole_lines=True)
    assert re.findall(r"name=(choice\d) value=(\w+)", order.html) == [("choice0", "repeat")], order.html
    assert not order.confirm().sign()["settled"] and "勾选本行" in order.text, order.text
    assert not order.confirm(choice0="accept").sign()["settled"]
    signed = order.confirm(choice0="repeat").sign()
    assert signed["settled"] and [line["action"] for line in signed["lines"]] == ["keep", "keep"], signed
    assert net.order("h2", patient, ["血常规"], whole_lines=True, encounter="emergency").confirm().sign()["settled"]


@case
def a_banner_does_not_deny_that_a_test_is_ordered(net, rows, patient):
    measured(rows, patient, 2, "钾", "critical")
    yield
    known, unknown = (re.search(r'tell alarm.*<b>(.*?)</b></span><label', net.order("h2", patient, [line]).html)[1] for line in ("钾", UNKNOWN))
    assert "医嘱" in known and "医嘱" not in unknown, (known, unknown)


@case
def a_treatment_is_no_test(net, rows, patient):
    measured(rows, patient, 2, "肌酐")
    yield
    treatments = ["吸氧", "测血压", "静脉采血", "一级护理", "内科护理常规", "心电监护", "PICC护理", "吸氧 2L/min", "叶酸片", "低盐低脂饮食", "床位费",
                  "二甲双胍片0.5g", "氯化钾缓释片 0.5g tid", "5%葡萄糖注射液 250ml 静滴 qd", "测血氧饱和度", "硝苯地平片", "今日出院", "青霉素皮试"]
    tests = ["动脉采血血气", "静脉采血(肝功)", "采血查钾", "麻醉前检验组合", "吸氧 甲乙丙", "抽血血脂", "钡灌肠", "24小时血压监测", "体检包", "生化丙组",
             "中毒颗粒", "OGTT 75g 口服", "生化丙组 5ml st", "生化丙组 呋塞米 20mg iv", "地塞米松抑制试验 1mg po"]
    unknown = [line for line in tests if not net.ask("h2", "lookup", patient, [line, "钾"])["items"][0].get("item")]
    opened = [line for line in treatments + unknown if interrupts(net, patient, line)]
    assert opened == unknown and len(unknown) > 4, (opened, unknown)
    net.run("h2", "map", "--orders", net.file("orders.csv", "医嘱名称,类别\n甲乙丙采血,检验\n"), codes=(0, 1))
    assert interrupts(net, patient, "甲乙丙采血") and not interrupts(net, patient, "丁戊己采血")


@case
def a_treatment_opens_no_report(net, rows, patient):
    measured(rows, patient, 9, "钾", "critical")
    yield
    for line, opens in ("吸氧", False), (UNKNOWN, True):
        assert interrupts(net, patient, line) == opens
        assert any(access.get("what") == "given" for access in accesses(net, patient, "h1")) == opens, line


@case
def a_dose_is_no_mammography_and_no_magnesium(net, rows, patient):
    examined(rows, patient, 3, "胸部CT平扫", "右肺上叶占位。")
    rows["h1"] += [patient.row("镁", "0.91", 2, 单位="mmol/L"), patient.row("叶酸", "12.1", 2, 单位="ng/mL")]
    yield
    for drug in "阿司匹林肠溶片 100mg qd", "阿司匹林肠溶片100mg", "氨氯地平片 5 mg qd", "叶酸 5mg po", "呋塞米 20mg 静脉注射", "青霉素80万u im bid", "缬沙坦胶囊,80mg,口服", "超声雾化":
        order = net.order("h2", patient, ["钾", drug])
        assert not order.launched["interrupt"] and not order.accepts and listed(order.html) == {2: "电解质等", 3: "胸部CT平扫"}, order.text
        assert "<h1>未查到外院的相同项目" in order.html and "未能识别" not in order.html, order.text
        assert [(line["given"], line["action"]) for line in order.confirm().sign()["lines"]] == [("钾", "keep"), (drug, "keep")]


@case
def a_rechecked_series_hides_no_earlier_critical_value(net, rows, patient):
    measured(rows, patient, 25, "钾", "critical")
    for days in range(10, 20):
        measured(rows, patient, days, "白细胞计数", "critical")
    measured(rows, patient, 9, "白细胞计数")
    yield
    order = net.order("h2", patient, [UNKNOWN])
    assert order.launched["interrupt"] and "6.81" in order.text and "1.31" not in order.text, order.text


@case
def an_unmapped_drug_screen_is_not_counted(net, rows, patient):
    for days, name in enumerate(["尿吗啡筛查", "甲基安非他明(金标)", "尿液氯胺酮初筛", "毒品五联检", "大麻酚酸"], 1):
        rows["h1"].append(patient.row(name, "阳性", days))
    examined(rows, patient, 9, "胸部CT平扫", "氯胺酮镇静、吗啡镇痛下检查，未见异常。")
    yield
    order = net.order("h2", patient, [UNKNOWN])
    assert order.launched["reports"] == 1 and list(listed(order.html)) == [9], order.text


def random_history(net, rows, patient):
    """Each report has a day of its own, by which the page identifies it."""
    dice = random.Random(f"{os.environ['HR_SEED']} {patient.serial}")

    def garbled(name):
        at = dice.randrange(len(name))
        return name[:at] + "".join(dice.sample("戊己庚辛壬癸", 3)) + name[at + 1:] if dice.random() < 0.25 else name

    marks, newest, draws = {}, {}, {}
    for days in sorted(dice.sample([2, 3, 5, 7, 8, 15, 22, 30, 31, 60, 90, 91], dice.randint(1, 9)), reverse=True):
        kind = dice.choice(["laboratory"] * 4 + ["examination"] * 2 + ["sensitive"])
        if kind == "sensitive":
            rows["h1"].append(patient.row("HIV抗体", "阴性", days))
            continue
        for name in dice.sample(sorted(TESTS), dice.randint(1, 3)) if kind == "laboratory" else [dice.choice(EXAMINATIONS)]:
            spelled, level = garbled(name), dice.choice(["normal", "normal", "abnormal", "critical"])
            if kind == "laboratory":
                mark = f"{getattr(TESTS[name], level)}{days:02}1"
                measured(rows, patient, days, name, mark, spelled=spelled)
            else:
                mark, level = f"第{days}号所见。", "words"
                examined(rows, patient, days, spelled, mark)
            marks.setdefault(days, []).append(mark)
            if spelled == name:
                newest[name] = days, level, mark
                draws[mark] = name
    wanted = {name: dice.choice([name, TESTS[name].panel]) if name in TESTS else name for name in dice.sample([*TESTS, *EXAMINATIONS], dice.randint(1, 3))}
    lines = [garbled(line) for line in wanted.values()]
    yield
    has_unknown = lines != list(wanted.values())
    dangers = [mark for name, (days, level, mark) in newest.items()
               if (wanted.get(name) in lines and days <= dict(normal=0, abnormal=7, words=7, critical=90)[level]) or (has_unknown and level == "critical" and days <= 30)]
    recent = {days for days in marks if days <= 30}
    in_trend = {mark for mark, name in draws.items() if name in TESTS and {name, TESTS[name].panel} & set(lines)}
    for more in CIRCUMSTANCES:
        order = net.order("h2", patient, lines, **more)
        about = patient.serial, lines, more, marks, dangers, order.text
        unshown = {days for days in marks if not all(mark in order.text for mark in marks[days])}
        to_list = {days for days in unshown & recent if not all(mark in order.text or mark in in_trend for mark in marks[days])}
        assert to_list <= set(listed(order.html)) <= recent and "HIV" not in order.html, about
        assert len(unshown - recent) <= older(order) <= len(set(marks) - recent), about
        assert order.launched["reports"] == len(recent) and (order.launched["show"] or not recent), about
        assert all(order.launched["interrupt"] and mark in order.text for mark in dangers), about


def one_story(net, rows, patient):
    return story(net, rows, functools.partial(cards, net), functools.partial(listings, net), patient)


cases += [random_history, one_story] * int(os.environ.get("HR_PATIENTS", 24))


@each_case(cases)
def test_case(waiting, number):
    next(waiting[number], None)


def test_a_silent_hospital_is_not_counted_as_searched(net):
    unreachable = net.patient()
    net.publish("h1", [unreachable.row("钾", "6.81", 9, 单位="mmol/L")])
    net.run("h1", "audit", "verify")
    net.stop("h1")
    unanswered = net.order("h2", unreachable, [UNKNOWN])
    assert "1 家外院中已查 0 家" in unanswered.text, unanswered.text
