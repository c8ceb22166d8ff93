# Tier: change
# Goal: the page "Rules" puts each test under its own verdict and clauses, and the order has no empty column.
# The expected clauses are those of Hubei's regulation, which lists haemoglobin and potassium, but not the share of neutrophils.
import html
import re

import pytest

NO_CHARGE, CHARGED, CONSULTATION_ONLY = "不得收费", "按实际提供的医疗服务收费", "只收诊查费"
ORDER = ["血常规", "钾", "糖化血红蛋白"]


def text_of(markup):
    return " ".join(html.unescape(re.sub(r"<[^>]*>", " ", markup)).split())


def groups_of(order):
    """Return each group of the page as (verdict, {line: its summary}, clauses, markup)."""
    page = order.load(order.url + "/grounds").html
    return [(text_of(re.search(r"<h2.*?</h2>", group)[0]),
             {name: text_of(summary) for name, summary in re.findall(r"<h3>(.*?)</h3>.*?<summary>(.*?)</summary>", group)},
             text_of("".join(re.findall(r"<div class=clause>.*?</div>", group))), group)
            for group in re.findall(r"(?s)<section.*?</section>", page)]


def potassium(patient, value, **more):
    return patient.row("钾", value, 互认项目代码="LAB.K", 单位="mmol/L", 参考区间="3.5-5.3", **more)


@pytest.fixture(scope="module")
def patient(net):
    patient = net.patient()
    net.publish("h1", [patient.row("血红蛋白", "130", 互认项目代码="LAB.HGB", 单位="g/L", 参考区间="115-150"),
                       patient.row("中性粒细胞百分比", "85", 互认项目代码="LAB.NEUT.PCT", 单位="%", 参考区间="40-75"),
                       potassium(patient, "4.1")])
    return patient


def test_a_line_with_two_verdicts_stands_in_both_groups(net, patient):
    listed, unlisted, nothing = groups_of(net.order("h2", patient, ORDER))

    verdict, lines, clauses, markup = listed
    assert verdict == "应当互认" and list(lines) == ["血常规", "钾"]
    assert "血红蛋白" in lines["血常规"] and "中性" not in markup
    assert "应互相认可" in clauses and CONSULTATION_ONLY in clauses and NO_CHARGE in clauses and CHARGED not in clauses

    verdict, lines, clauses, markup = unlisted
    assert verdict == "非互认项目" and list(lines) == ["血常规"]
    assert "中性粒细胞百分比" in lines["血常规"] and "血红蛋白" not in markup
    assert CHARGED in clauses and NO_CHARGE not in clauses and "应互相认可" not in clauses
    assert "不在这两家医院之间的互认项目清单内" in clauses and "附件1" in clauses and "颈部CT" not in clauses

    assert "糖化血红蛋白" in nothing[3] and nothing[2] == ""


def test_one_verdict_with_other_clauses_makes_another_group(net):
    patient = net.patient()
    net.publish("h1", [patient.examination("胸部CT平扫", "未见异常", 互认项目代码="CT.CHEST.PLAIN"),
                       patient.examination("头颅CT平扫", "未见异常", days=2, 互认项目代码="CT.HEAD.PLAIN", 影像可调阅="是")])
    groups = groups_of(net.order("h2", patient, ["胸部CT平扫", "头颅CT平扫"]))
    assert {(verdict, *lines, "能够调阅" in clauses) for verdict, lines, clauses, _ in groups} == {
        ("原则上应予互认", "胸部CT平扫", True), ("原则上应予互认", "头颅CT平扫", False)}


def test_a_result_past_hurens_own_limit_has_its_own_group(net):
    patient = net.patient()
    net.publish("h1", [potassium(patient, "4.1"), patient.row("糖化血红蛋白", "5.4", days=120, 互认项目代码="LAB.HBA1C", 单位="%", 参考区间="4-6")])
    order = net.order("h2", patient, ["钾", "糖化血红蛋白"])
    assert "照常开单" in order.text

    fresh, (verdict, lines, clauses, markup) = groups_of(order)
    assert list(fresh[1]) == ["钾"] and NO_CHARGE in fresh[2]
    assert verdict == "已过建议时限" and list(lines) == ["糖化血红蛋白"] and "照常开单" in markup and "本系统" in clauses
    assert not any(promise in clauses for promise in (NO_CHARGE, CHARGED, CONSULTATION_ONLY))


def test_a_result_with_a_warning_is_not_called_due(net):
    patient = net.patient()
    for value in "4.1", "4.6":
        net.publish("h1", [potassium(patient, value)])
    net.publish("h1", [patient.row("血红蛋白", "130", 2, 互认项目代码="LAB.HGB", 单位="g/L", 参考区间="115-150")])
    groups = groups_of(net.order("h2", patient, ["钾", "血红蛋白"]))
    assert {(verdict, *lines, "green" in markup, NO_CHARGE in clauses) for verdict, lines, clauses, markup in groups} == {
        ("应当互认", "血红蛋白", True, True), ("请医师判断", "钾", False, True)}


def test_evidence_files_are_folded_under_their_line(net, patient):
    order = net.order("h2", patient, ORDER)
    markup = groups_of(order)[0][3]
    assert markup.count(".hre") == 2
    assert ".hre" not in re.sub(r"<details>.*?</details>", "", order.html)


def test_the_hospitals_own_result_has_no_clause(net):
    patient = net.patient()
    net.publish("h2", [potassium(patient, "4.1")])
    (_, _, clauses, markup), = groups_of(net.order("h2", patient, ["钾"]))
    assert "钾" in markup and clauses == ""


def test_only_filled_columns_have_a_heading(net, patient):
    def headings(who, lines):
        return text_of(re.search(r'<div class="cells head">.*?</div>', net.order("h2", who, lines).html)[0]).split()

    followed = net.patient()
    net.publish("h1", [potassium(followed, "5.4", days=3), potassium(followed, "5.5")])
    everything = headings(followed, ["钾"])
    assert len(everything) == 6
    ordered, results, reference, _, source, decision = everything
    assert headings(patient, ORDER) == [ordered, results, reference, source, decision]
    assert headings(patient, ["糖化血红蛋白"]) == [ordered, results, decision]
