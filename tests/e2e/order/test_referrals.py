# Tier: change
# Goal: the page serves a patient whose state is changing.  Its buttons say what they do, a recheck hides no critical value,
#       and a diagnosis is printed once and stays.  The patients are made up, and the clinical choices are model-labelled.
import datetime
import os
import pathlib
import re
import urllib.parse
import urllib.request

import pytest

from harness import mixed_program
from messages import card_of
from network import BEGUN, Network, ago
from nodes import until

TESTS = {"WBC": ("白细胞计数", "6.1", "10^9/L", "3.5-9.5"), "RBC": ("红细胞计数", "4.3", "10^12/L", "3.8-5.1"), "HGB": ("血红蛋白", "131", "g/L", "115-150"),
         "HCT": ("红细胞压积", "39.6", "%", "35-45"), "MCV": ("平均红细胞体积", "91", "fL", "82-100"), "PLT": ("血小板计数", "219", "10^9/L", "125-350"),
         "K": ("钾", "4.1", "mmol/L", "3.5-5.3"), "NA": ("钠", "140", "mmol/L", "137-147"), "ALT": ("丙氨酸氨基转移酶", "22", "U/L", "7-40"),
         "CA199": ("CA19-9", "35", "U/mL", "0-37")}
COUNT = "WBC RBC HGB HCT MCV PLT"
LUMP = [("术中冰冻", "PATH.HE.FROZEN", 22, "硬化性腺病，待石蜡确诊"), ("常规病理", "PATH.REPORT", 18, "浸润性癌，Ⅱ级"),
        ("免疫组化", "PATH.IHC", 14, "Ki-67约30%"), ("HER2基因扩增", "PATH.FISH.HER2", 6, "基因有扩增")]
CONCLUSIONS = [conclusion for *_, conclusion in LUMP]


@pytest.fixture(scope="module")
def net(work, old):
    os.environ |= {"HUREN": mixed_program(work, old, "regulator"), "HUREN_LOOKUP_TIMEOUT_MS": "8000"}
    return Network(work)


def draw(patient, days, tests, reference=None, **values):
    return [patient.row(TESTS[test][0], values.get(test, TESTS[test][1]), days, 互认项目代码="LAB." + test, 单位=TESTS[test][2], 参考区间=reference or TESTS[test][3])
            for test in tests.split()]


def pathology(patient, name, item, days, conclusion, reported=None, **columns):
    return patient.examination(name, conclusion, days, 互认项目代码=item, 报告单号=f"B{patient.serial}-{item}-{days}", 报告时间=ago(reported or days), **columns)


def with_results(net, tests="K NA", days=1):
    patient = net.patient()
    net.publish("h1", draw(patient, days, tests))
    return patient


def press(page, path, **fields):
    return page.load(page.action.replace("/take", path), urllib.parse.urlencode(page.fields | fields).encode())


def unfolded(page):
    return " ".join(re.sub(r"</summary>.*?</details>|<(select|svg)\b.*?</\1>|<[^>]*>", " ", page.html, flags=re.S).split())


def actions(page):
    signed = page.sign()
    return signed["settled"] and [line["action"] for line in signed["lines"]]


def day(days):
    """A day as a Chinese page prints it."""
    then = BEGUN - datetime.timedelta(days=days)
    return f"{then.month}月{then.day}日" if then.year == BEGUN.year else f"{then:%F}"


# ---- the buttons ----


def test_the_main_button_follows_the_choices_and_enter_decides_nothing(net, browser):
    def label():
        return browser.value("document.querySelector('.sum .main').innerText")

    def is_blue():
        return browser.value("getComputedStyle(document.querySelector('.sum .main')).backgroundColor") == "rgb(18, 87, 168)"

    page = net.order("h2", with_results(net), ["钾", "钠"])
    assert "采用 2 项结果，取消相应医嘱" in page.text
    launched = net.ask("h2", "launch", with_results(net), ["钾", "钠"])
    browser.call("Network.setExtraHTTPHeaders", headers={"Accept-Language": "en"})
    browser.open(launched["url"])
    until("the order is shown", lambda: browser.value("!!document.querySelector('.line')"))
    assert label() == "Accept 2 results, and drop their orders"
    browser.value("r0.click()")
    assert label() == "Accept 1 result, and drop its order"
    browser.value("r1.click()")
    assert label() == "Confirm, and keep the order"

    browser.value("t1.click(); document.querySelector('[name=code0]').value = 'NEG.RAPID_CHANGE'; document.querySelector('[name=note0]').focus()")
    browser.call("Input.insertText", text="diarrhoea")
    browser.loaded(lambda: browser.key("Enter", 13))
    assert not net.call("h2", "orders", page=launched["page"])["settled"]
    assert browser.value("document.querySelector('[name=note0]').value") == "diarrhoea" and label() == "Accept 1 result, and drop its order"

    patient = with_results(net)
    net.publish("h1", [patient.examination("胸部CT", "未见异常")])
    assert "还有 1 项未选" in unfolded(net.order("h2", patient, ["钾", "胸部CT"]))
    browser.open(net.ask("h2", "launch", patient, ["钾", "胸部CT"])["url"])
    until("the order is shown", lambda: browser.value("!!document.querySelector('.line')"))
    assert label() == "Rows still to answer: 1" and not is_blue()
    browser.value("t1.click()")
    assert label() == "Accept 2 results, and drop their orders" and is_blue()


def test_a_repeat_ends_the_note_of_an_acceptance(net):
    patient = with_results(net, "K")
    net.order("h2", patient, ["钾"], encounter_id="V1").accept()
    colleague = dict(encounter_id="V1", person="D2")
    page = net.order("h2", patient, ["钾"], **colleague)
    assert "本次就诊已采用该项目" in page.text
    page.confirm(choice0="repeat", code0="NEG.RAPID_CHANGE", informed="patient")
    assert "本次就诊已采用该项目" not in page.text

    visit = dict(encounter_id="V2")
    net.order("h2", patient, ["钾"], **visit).accept()
    net.order("h2", patient, ["钾"], **visit).confirm(choice0="repeat", code0="NEG.RAPID_CHANGE", informed="patient")
    assert "本次就诊已采用该项目" not in net.order("h2", patient, ["钾"], **visit).text
    assert "本次就诊已采用该项目" not in net.order("h2", patient, ["钾"], **visit, person="D2").text


@pytest.mark.parametrize("is_correction", [True, False])
def test_the_reason_of_a_reopened_line_follows_the_language(net, is_correction):
    patient = with_results(net, "K")
    page = net.order("h2", patient, ["钾"]).accept()
    net.publish("h1", draw(patient, 1 if is_correction else 0.1, "K", K="6.9"))
    until("the line is reopened", lambda: "6.9" in page.sign()["lines"][0].get("why", ""))
    chinese = page.sign()["lines"][0]["why"]
    assert "重新调阅" not in chinese

    net.browser.open(urllib.request.Request(page.url, headers={"Accept-Language": "en"}), timeout=60).read()
    english = page.sign()["lines"][0]["why"]
    assert ("was corrected by its issuer to 6.9" if is_correction else "now reports") in english and "up again" not in english, english
    assert page.load(page.url).sign()["lines"][0]["why"] == chinese


def test_a_changed_condition_keeps_the_whole_order(net):
    page = net.order("h2", with_results(net), ["钾", "钠", "胸部CT"])
    assert "name=condition_changed" in page.html and len(page.preselected()) == 2
    assert actions(page.confirm(condition_changed="1")) == ["keep"] * 3 and "name=informed value=family" in page.html
    assert "告知" not in page.sign()["record"]
    assert page.confirm(informed="patient").sign()["record"].count("告知") == 2 and "name=informed value=family" not in page.html
    assert [outcome["code"] for outcome in page.sign()["repeated"]] == ["NEG.CONDITION_CHANGED"] * 2

    page = net.order("h2", with_results(net), ["钾", "钠"])
    page.confirm(condition_changed="1", informed="family", choice0="repeat", code0="NEG.MAJOR_DECISION")
    assert [outcome["code"] for outcome in page.sign()["repeated"]] == ["NEG.MAJOR_DECISION", "NEG.CONDITION_CHANGED"]
    assert "name=condition_changed" not in net.order("h2", net.patient(), ["钾"]).html


def test_an_explanation_follows_only_its_own_test(net):
    def told(page):
        return [re.findall("告知(患者家属|家属|患者)", paragraph) for paragraph in page.sign()["record"].splitlines()]

    patient, visit = with_results(net, "K NA ALT"), dict(encounter_id="V1")
    [family] = told(net.order("h2", patient, ["钾"], **visit).confirm(condition_changed="1", informed="family"))
    page = net.order("h2", patient, ["钾", "钠", "丙氨酸氨基转移酶"], **visit).confirm(condition_changed="1")
    assert "家属" in family[0] and told(page) == [family, [], []] and "name=informed value=family" in page.html
    assert told(page.confirm(informed="patient")) == [family, ["患者"], ["患者"]]


def test_what_concerns_a_whole_report_names_the_report(net):
    patient = with_results(net)
    page = net.order("h2", patient, ["钾+钠"], person="D9").accept()
    net.publish("h1", [row | {"结果状态": "cancelled"} for row in draw(patient, 1, "K NA")])
    until("the line is reopened", lambda: "why" in page.sign()["lines"][0])
    assert page.sign()["lines"][0]["why"] == f"Hospital 1 {ago(1)[:10]} 的报告已被出具机构撤回，不能互认"

    other = net.order("h2", net.patient(), ["钾"], person="D9")
    until("her other pages tell of it", lambda: "可能涉及其他患者" in other.load(other.url).text)
    own = net.order("h2", patient, ["钾"], person="D9").text
    assert "已撤回" in own and "可能涉及其他患者" not in own, own


def test_a_dispute_is_told_once_in_the_row_of_another_test(net):
    patient = with_results(net)
    page = net.order("h2", patient, ["钾", "钠"])
    page.load(page.action.replace("/take", "/noted"), urllib.parse.urlencode(page.fields).encode())
    decision = net.ask("h2", "lookup", patient, ["钾"])["results"][0]["decisions"][0]["decided"]
    net.call("h2", "doubt", decision=decision, reason="value")
    until("the lines are reopened", lambda: not page.load(page.url).preselected())
    assert page.text.count("对这份报告中的结果提出疑问") == page.text.count("对这项结果提出疑问") == 1, page.text
    assert page.sign()["lines"][1]["why"].startswith(f"Hospital 1 {ago(1)[:10]} 的报告：【待核实】")


def test_a_changed_condition_asks_for_the_regions_signature(network):
    net = network(HR_PACK="shanxi-2021", HR_TERRITORY="140201")
    page = net.order("h2", with_results(net, "K"), ["钾"])
    assert page.preselected() and not actions(page.confirm(condition_changed="1")) and "签字医师的职称" in page.text, page.text
    assert actions(page.confirm(condition_changed="1", title="chief")) == ["keep"]
    assert actions(net.order("h2", with_results(net, "K"), ["钾"], doctor=dict(title="chief")).confirm(condition_changed="1")) == ["keep"]


# ---- whose values change ----


def cause(net, patient, line="钾", **stated):
    answer = net.ask("h2", "lookup", patient, [line], **stated)
    assert answer["results"] and (answer["lines"][0]["cause"] == "none") == answer["results"][0]["preselected"]
    return answer["lines"][0]["cause"]


def test_a_department_is_known_by_its_code_or_name(net):
    patient = with_results(net, "K")
    pathlib.Path(net.home("h2"), "departments.csv").write_text("code,department,name\n1021,05.02,\n1022,03,肿瘤内科\n1023,-,产前门诊\n1024,03,血液透析室\n")
    for department in "05", "05.02", "07.01", "19", "03.05", "50.09", "1021", "1022", "1023", "儿科急诊", "血液科":
        assert cause(net, patient, department=department) == "department", department
    for department in "03", "03.04", "04.05", "50", "1024", "9999", "心内科", "血液净化中心":
        assert cause(net, patient, department=department) == "none", department
    for name in "乳腺肿瘤外科", "高危妊娠门诊", "ＰＩＣＵ":
        assert cause(net, patient, department="04", department_name=name) == "department", name

    for form in "--full", "--compact":
        assert "Values change fast in this department" in net.text("h2", "--lang", "en", "lookup", "--patient", patient.card, "--item", "钾", "--department", "19", form)


def test_a_child_is_under_fourteen(net):
    birthday = BEGUN.date().replace(year=BEGUN.year - 14, day=min(BEGUN.day, 28))
    children = {born: net.patient() for born in (birthday - datetime.timedelta(days=2), birthday + datetime.timedelta(days=5))}
    for born, patient in children.items():
        patient.card = card_of(born, patient.serial)
    foreigner = net.patient()
    net.publish("h1", [row for patient in children.values() for row in draw(patient, 1, "K")])
    net.publish("h1", [draw(foreigner, 1, "K")[0] | {"身份证号": "", "证件类型": "护照", "证件号码": "USA/123456789", "出生日期": f"{BEGUN.year - 3}-01-01"}])
    assert [cause(net, patient) for patient in children.values()] == ["none", "child"]
    answer = net.call("h2", "lookup", patient="PP:USA/123456789", items=["钾"], encounter="outpatient")
    assert answer["lines"][0]["cause"] == "child"


def test_a_recheck_takes_back_a_carried_acceptance(net):
    patient, visit = with_results(net), dict(encounter_id="V1")
    assert [cause(net, patient, line) for line in ("钾(复查)", "复查钾", "钾(门诊)")] == ["recheck", "recheck", "none"]
    assert actions(net.order("h2", patient, ["钾", "钠"], **visit).confirm()) == ["drop", "drop"]
    assert net.order("h2", patient, ["钾(复查)", "钠"], **visit).preselected() == ["choice1"]


def test_one_button_accepts_the_rows_within_their_intervals(net):
    patient = net.patient()
    net.publish("h1", draw(patient, 1, "K NA ALT", ALT="95"))
    page = net.order("h2", patient, ["钾", "钠", "丙氨酸氨基转移酶"], department="05.02")
    assert not page.preselected() and page.text.count("本科室病情变化快") == page.html.split("</h1>")[0].count("本科室病情变化快") == 1
    assert press(page, "/unwarned").preselected() == ["choice0", "choice1"]


def test_a_justified_repeat_leaves_the_adjusted_rate(net):
    """The regulator runs the last release."""
    def figures(member):
        net.run(member, "figures", "--update")
        rows = net.run(member, "figures", "--by", "department")
        return {row["department"]: [row[name] for name in ("prompts", "justified", "violations", "adjusted_prompts")] for row in rows if row.get("department") in expected}

    expected = {"07.04": [1, 1, 0, 0], "04.02": [1, 1, 0, 0], "04.03": [1, 1, 0, 1], "07.05": [1, 0, 1, 1], "07.06": [1, 0, 0, 1]}
    patients = {code: net.patient() for code in expected}
    net.publish("h1", [row for patient in patients.values() for row in draw(patient, 1, "K")])
    for code, name in ("07.04", ""), ("04.03", "骨科"):
        assert actions(net.order("h2", patients[code], ["钾"], department=code, department_name=name).confirm(condition_changed="1", informed="patient"))
    for code, name, repeat in ("04.02", "脑肿瘤外科", dict(codes=["NEG.RAPID_CHANGE"])), ("07.05", "", dict(anyway=True)), ("07.06", "", None):
        decision = net.ask("h2", "lookup", patients[code], ["钾"], department=code, department_name=name)["results"][0]["decisions"][0]["decided"]
        if repeat:
            net.call("h2", "outcome", decision=decision, what="repeated", **repeat)

    net.settle()
    assert figures("h2") == figures("regulator") == expected
    for kind in "replay", "reconcile":
        summary = net.run("regulator", "audit", kind, codes=(0, 1))[-1]["summary"]
        assert summary["entries"] > 0 and summary["proofs"] == summary["unknowns"] == 0, net.last.stdout


# ---- values ----


def test_a_recheck_ends_the_alarm_but_not_the_fact(net):
    """Eight later draws put the nadir beyond the history that a look-up otherwise opens."""
    patient, course = net.patient(), {40: "0.31", 27: "0.52", 25: "1.43", 23: "41.5"} | {days: "6.1" for days in range(2, 18, 2)}
    net.publish("h1", [row for days, value in course.items() for row in draw(patient, days, COUNT, WBC=value)])
    page = net.order("h2", patient, ["血常规"])
    assert re.findall(r"(最高|最低) ([\d.]+) (\S+) (\S+)", unfolded(page)) == [("最高", "41.5", "↑↑", day(23)), ("最低", "0.52", "↓↓", day(27))], unfolded(page)
    assert "tell alarm" not in page.html and not net.order("h2", patient, ["血脂四项"]).launched["interrupt"]

    shown = unfolded(press(page, "/all"))
    assert re.findall(r"曾危急： 白细胞计数 ([\d.]+)", shown) == ["41.5", "0.52"], shown


def test_a_merged_column_says_so_and_hides_no_critical_value(net):
    patient = net.patient()
    net.publish("h1", [row for days in range(34, 50, 2) for row in draw(patient, days, "K", K={44: "6.81", 46: "6.52"}.get(days, "4.1"))])
    shown = unfolded(press(net.order("h2", patient, ["钾"]), "/all"))
    assert "合并 4 次" in shown and f"{day(44)} 6.81" in shown and f"{day(46)} 6.52" in shown and "曾危急" not in shown, shown


def test_a_value_that_is_gone_is_no_fact(net):
    corrected, withdrawn, restricted, namesake = patients = [net.patient() for _ in range(4)]
    net.publish("h1", [row for patient in patients for row in draw(patient, 1, "K")] + draw(corrected, 9, "K", K="6.87") + draw(withdrawn, 9, "K", K="6.87")
                + [row | {"姓名": "周大海"} for row in draw(namesake, 9, "K", K="6.87")], codes=(0, 1))
    net.publish("h1", draw(restricted, 9, "K", K="6.87"), "--hold")
    net.publish("h1", [draw(corrected, 9, "K")[0] | {"结果状态": "corrected"}, draw(withdrawn, 9, "K", K="6.87")[0] | {"结果状态": "cancelled"}])
    for patient in patients:
        page = net.order("h2", patient, ["钾"])
        assert not re.search("曾危急|最高", page.text) and "曾危急" not in press(page, "/all").text, patient.serial


def test_a_summary_names_intervals_and_the_tests_with_critical_limits(net):
    patient = net.patient()
    net.publish("h1", draw(patient, 2, COUNT + " CA199") + draw(patient, 22, "CA199", "0-27", CA199="24") + draw(patient, 25, "K", "3.50~5.30") + draw(patient, 3, "K"))
    page = net.order("h2", patient, ["血常规", "CA19-9", "钾"])
    summary = re.sub("<[^>]*>", " ", re.search("<summary>.*?</summary>", page.html)[0])
    assert "在参考区间内" in summary and "219" in summary and "4.3" not in summary, summary
    assert re.search(r"24 \W?0-27", page.text) and "3.50~5.30" not in page.text and "正常" not in page.text, page.text


# ---- diagnoses ----


def test_a_diagnosis_stays_for_the_whole_look_back(net):
    patient = net.patient()
    scans = [patient.examination(name, "未见异常", days) for days, name in enumerate("头颅CT平扫 胸部CT平扫 甲状腺彩超 常规心电图 头颅MR平扫 腰椎MR平扫 心脏彩超".split(), 1)]
    net.publish("h1", scans, codes=(0, 1))
    net.publish("h1", [pathology(patient, "肺活检病理", "PATH.BIOPSY.LUNG", 300, "肺腺癌"), pathology(patient, "胃镜活检病理", "PATH.BIOPSY.GASTRIC", 400, "浅表性胃炎"),
                       pathology(patient, "宫颈活检病理", "PATH.BIOPSY.CERVIX", 60, "高级别病变")])
    genes = [("EGFR基因突变", "LAB.EGFR_GENE", "19号外显子缺失", 34), ("KRAS基因突变", "LAB.KRAS", "野生型", 34), ("钾", "LAB.K", "4.77", 34), ("BRAF基因突变", "LAB.BRAF", "V600E", 100)]
    net.publish("h1", [patient.row(name, value, days, 互认项目代码=item) for name, item, value, days in genes], codes=(0, 1))

    page = net.order("h2", patient, ["血脂四项"])
    assert all(words in unfolded(page) for words in ("肺腺癌", "EGFR基因突变 19号外显子缺失", "KRAS基因突变 野生型", "BRAF基因突变 V600E", "名称和结论未显示")), unfolded(page)
    assert not any(words in page.html for words in ("浅表性胃炎", "宫颈", "高级别病变", "4.77")), page.text
    assert "肺腺癌" in unfolded(press(page, "/all"))


def test_a_blood_group_is_never_folded(net):
    patient = net.patient()
    rows = [patient.row(f"自建项目{number}", "5", 2, 参考区间="1-9") for number in range(40)]
    net.publish("h1", rows + [patient.row("Rh(D)血型", "阴性", 2, 互认项目代码="LAB.RHD"), patient.row("自建血型", "B型", 2)], codes=(0, 1))
    shown = unfolded(press(net.order("h2", patient, ["钾"]), "/all"))
    assert "Rh(D)血型" in shown and "自建血型" in shown and shown.count("自建项目") < 40, shown


def printed_conclusions(page):
    return re.findall("|".join(CONCLUSIONS), page.text)


@pytest.mark.parametrize("number, heading", [("P2301", "同一标本的报告"), ("", "可能出自同一标本")])
def test_the_reports_of_a_specimen_form_one_block(net, number, heading):
    patient = net.patient()
    net.publish("h1", [pathology(patient, name, item, 22, conclusion, reported, 病理号=number) for name, item, reported, conclusion in LUMP])
    page = net.order("h2", patient, ["病理会诊", "免疫组化", "HER2基因扩增"])
    assert printed_conclusions(page) == CONCLUSIONS and page.text.count(heading) == 1, page.text
    assert re.findall(r"报告于 (\S+)", page.text) == [day(reported) for _, _, reported, _ in LUMP], page.text

    page = net.order("h2", patient, ["钾"], department="19")
    assert printed_conclusions(page) == CONCLUSIONS[bool(number):], "a paraffin report hides what is surely its frozen section"
    assert page.text.count("看原报告") == 1 and "无法确定" not in page.text and ("可能出自同一标本" in page.text) != bool(number), page.text
    assert printed_conclusions(press(page, "/all")) == CONCLUSIONS and heading in page.text, page.text


def test_two_specimens_form_no_block(net):
    patient = net.patient()
    net.publish("h1", [pathology(patient, "常规病理", "PATH.REPORT", days, conclusion, 病理号=f"P{days}") for days, conclusion in ((20, "慢性炎"), (9, "腺癌"))]
                + [pathology(patient, "免疫组化", "PATH.IHC", 5, "CK7阳性")])
    page = net.order("h2", patient, ["病理会诊"])
    assert "class=specimen" not in page.html and all(words in page.text for words in ("慢性炎", "腺癌", "CK7阳性")), page.text
