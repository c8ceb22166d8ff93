"""The fixed patients of test_order_journeys.py.  h2 orders.  The clinical expectations are model-labelled.

A case yields its rows by hospital, and checks once they are published."""
import csv
import re

from interfaces import ask_cards, ask_fhir, press, unfolded
from messages import WEIGHTS
from network import ago

UNITS = {"K": ("mmol/L", "3.5-5.3"), "CREA": ("umol/L", "41-111"), "PLT": ("10^9/L", "125-350"),
         "HCG": ("mIU/mL", "0-5"), "CKMB.MASS": ("ng/mL", "0-5"), "TNI": ("ng/mL", "0-0.04")}
CASES = []
case = CASES.append


def row(patient, code, value, days, **columns):
    unit, reference = UNITS.get(code, ("", ""))
    usual = {"互认项目代码": "LAB." + code, "单位": unit, "参考范围": reference, "结果状态": "已审核"}
    return patient.report(days, 结果=value, **usual | columns)


def shown_by_each(net, patient, line):
    return {"page": unfolded(net.order("h2", patient, [line])),
            "cards": str(ask_cards(net, "h2", patient, [line])),
            "lookup": str(net.ask("h2", "lookup", patient, [line])),
            "compact": str(net.ask("h2", "lookup", patient, [line], compact=True)),
            "FHIR": str(ask_fhir(net, "h2", patient, line))}


def is_preselected(net, patient, line):
    on_page = bool(net.order("h2", patient, [line]).preselected())
    assert on_page == (net.ask("h2", "lookup", patient, [line])["lines"][0]["offer"] == "preselected")
    return on_page


def indicators(net, patient, line):
    return {card["indicator"] for card in ask_cards(net, "h2", patient, [line])}


def value_page(net, patient, line, index=0):
    return press(net.order("h2", patient, [line]), "/result", row=index)


@case
def no_later_group_ends_a_difference(net, p):
    yield {"h1": [row(p, "ABO", "A型", 300)] + [row(p, "ABO", "B型", days) for days in range(100, 190, 10)],
           "h2": [row(p, "ABO", "B型", 95)]}
    for interface, text in shown_by_each(net, p, "血型").items():
        assert re.search("(血型不一致】|GROUPS DIFFER: )A型.*B型", text), (interface, text)
    assert net.order("h2", p, ["血型"]).launched["interrupt"]
    assert indicators(net, p, "血型") == {"critical"}


@case
def her_own_combined_group_is_compared(net, p):
    yield {"h1": [row(p, "ABO", "O", 2), row(p, "RHD", "+", 2)], "h2": [row(p, "ABO_RH", "O型 Rh(D)阴性", 200)]}
    for line in "血型", "LAB.RHD", "LAB.ABO_RH":
        assert "血型不一致" in unfolded(net.order("h2", p, [line])), line
        assert "suggestions" not in str(ask_cards(net, "h2", p, [line])), line


@case
def an_rhd_group_within_an_abo_result_is_compared(net, p):
    yield {"h1": [row(p, "ABO", "O型RH阴性", 40), row(p, "ABO", "O型RH阳性", 2)]}
    assert indicators(net, p, "血型") == {"critical"}


@case
def only_a_card_about_images_offers_bad_images_as_a_reason(net, p):
    scan = p.examination("胸部CT平扫", "未见异常", 2, 互认项目代码="CT.CHEST.PLAIN", 结果状态="已审核",
                         影像可调阅="是", 序列完整="是", 报告已审核="是")
    yield {"h1": [row(p, "K", "4.2", 1), scan]}
    for line, is_offered in ("钾", False), ("胸部CT平扫", True):
        cards = str(ask_cards(net, "h2", p, [line]))
        assert "NEG.EMERGENCY" in cards, cards
        assert ("NEG.IMAGE_INADEQUATE" in cards) == is_offered, line


@case
def a_notice_does_not_call_no_growth_critical(net, p):
    def bottles(value, reported):
        return [row(p, "BACT.CULT.BLOOD", value, 4, 标本类型=f"静脉血({bottle})", 报告时间=ago(reported))
                for bottle in ("需氧瓶", "厌氧瓶")]

    yield {"h1": bottles("无细菌生长", 3)}
    net.order("h2", p, ["血培养"], person="D7").accept()
    net.publish("h1", bottles("大肠埃希菌", 2))
    text = net.order("h2", p, ["血培养"], person="D7").text
    assert "原为：无细菌生长" in text, text


@case
def a_corrected_group_is_no_difference(net, p):
    yield {"h1": [row(p, "ABO", "A型", 30, 报告时间=ago(29)), row(p, "ABO", "B", 2)]}
    net.publish("h1", [row(p, "ABO", "B型", 30, 报告时间=ago(28), 结果状态="更正")])
    order = net.order("h2", p, ["LAB.ABO"])
    assert not re.search("血型不一致|正常|异常", order.text), order.text
    assert not order.preselected()
    assert order.accept().sign()["lines"][0]["action"] == "drop"


@case
def older_results_under_unmapped_names_still_warn(net, p):
    yield {"h1": [p.row("不规则抗体筛查Ⅰ", "阳性", 200), p.row("ABO反定型", "A型", 100),
                  row(p, "AB_SCREEN", "阴性", 1), row(p, "ABO", "B型", 1)]}
    for line, opposing in ("LAB.AB_SCREEN", "不规则抗体筛查Ⅰ 阳性"), ("LAB.ABO", "ABO反定型 A型"):
        shown = shown_by_each(net, p, line)
        assert opposing in shown["page"], shown["page"]
        assert opposing in shown["cards"], shown["cards"]
        # A plain look-up reads no unmapped names, so it can only name their hospital.
        assert "unseen" in [caveat["kind"] for caveat in net.ask("h2", "lookup", p, [line])["caveats"]]


@case
def a_positive_screen_outlasts_negative_ones(net, p):
    yield {"h1": [row(p, "AB_SCREEN", "阳性", 200)] + [row(p, "AB_SCREEN", "阴性", days) for days in range(1, 90, 10)]}
    for interface, text in shown_by_each(net, p, "LAB.AB_SCREEN").items():
        assert "阳性" in text, (interface, text)


@case
def a_pregnancy_test_is_not_accepted_in_bulk(net, p):
    yield {"h1": [row(p, "HCG", "1.2", 1), row(p, "K", "5.5", 1)]}
    assert not is_preselected(net, p, "LAB.HCG")
    assert press(net.order("h2", p, ["LAB.HCG", "钾"]), "/unwarned").preselected() == ["choice1"]


@case
def acceptance_in_bulk_begins_at_28_days(net, newborn):
    infant = net.patient()
    for child, days in (newborn, 27), (infant, 28):
        digits = "110105" + ago(days + 1)[:10].replace("-", "") + "002"
        child.card = digits + "10X98765432"[sum(int(d) * w for d, w in zip(digits, WEIGHTS)) % 11]
    yield {"h1": [row(newborn, "K", "4.2", 1), row(infant, "K", "4.2", 1)]}
    for child, cause in (newborn, "never_preselected"), (infant, "child"):
        assert not is_preselected(net, child, "钾")
        assert net.ask("h2", "lookup", child, ["钾"])["lines"][0]["cause"] == cause
    assert "/unwarned" not in net.order("h2", newborn, ["钾"]).html
    assert press(net.order("h2", infant, ["钾"]), "/unwarned").preselected() == ["choice0"]
    assert "≥ 7 mmol/L" in value_page(net, newborn, "钾").text


@case
def only_its_own_recheck_ends_the_danger_of_creatinine(net, p):
    recovered, admitted = net.patient(), net.patient()
    yield {"h1": [row(p, "CREA", "903", 5), row(recovered, "CREA", "903", 5), row(recovered, "CREA", "300", 4),
                  *(row(one, "K", "4.2", 2) for one in (p, recovered, admitted))],
           "h2": [row(admitted, "CREA", "903", 3)]}
    assert not is_preselected(net, p, "钾")
    assert not is_preselected(net, admitted, "钾")
    assert is_preselected(net, recovered, "钾")
    assert net.order("h2", p, ["钾"]).text.count("903") == 1, "only the banner quotes the value"


@case
def contradicting_values_end_no_offer(net, p):
    yield {"h1": [row(p, "K", value, days, 采样时间=ago(days)[:10], 报告单号="S" + value)
                  for value, days in (("4.23", 3), ("4.81", 1), ("5.02", 1))]}
    order = net.order("h2", p, ["钾"])
    assert re.search(r"4\.23(?=.*更新 4\.81)(?=.*更新 5\.02)", unfolded(order)), order.text
    assert "4.23" in order.accept().sign()["record"]


@case
def only_a_program_can_recognize_a_rechecked_value(net, p):
    yield {"h1": [row(p, "K", "5.8", 3, 备注="标本溶血")], "h2": [row(p, "K", "4.4", 1)]}
    assert not net.order("h2", p, ["钾"]).launched["interrupt"]
    assert not ask_cards(net, "h2", p, ["钾"])
    assert "value=recognized" not in value_page(net, p, "钾", 1).html
    decision = net.ask("h2", "lookup", p, ["钾"])["results"][1]["decisions"][0]["decided"]
    net.call("h2", "outcome", decision=decision, what="recognized")


@case
def a_card_names_its_order_and_lets_old_values_rest(net, p):
    yield {"h1": [row(p, "PLT", "340", 204), row(p, "PLT", "210", 200), row(p, "K", "4.2", 1), row(p, "TNI", "32", 1)]}
    card = next(card for card in ask_cards(net, "h2", p, ["血钾"]) if "suggestions" in card)
    assert card["summary"].startswith("血钾"), card
    assert "血钾" in card["suggestions"][0]["label"], card
    assert [c["indicator"] for c in ask_cards(net, "h2", p, ["血小板计数"]) if "血小板" in c["summary"]] == ["info"]


@case
def a_plain_lookup_lists_the_other_assay(net, p):
    yield {"h1": [row(p, "CKMB.MASS", "22.75", 1)]}
    item = net.ask("h2", "lookup", p, ["LAB.CKMB.ACT"])["items"][0]
    assert [caveat["kind"] for caveat in item["caveats"]] == ["other_assay"], item
    assert item["state"] == "nothing_found", item
    accesses = net.run("h2", "audit", "who", "--patient", "RI:" + p.card)
    assert any(line.get("what") == "looked_up" and "item" not in line for line in accesses), accesses
    assert "other_assay" in str(ask_fhir(net, "h2", p, "LAB.CKMB.ACT"))


@case
def restricted_reports_share_one_sentence(net, p):
    recent, refusing = net.patient(), net.patient()
    screenings = [one.row("HIV抗体", "阴性", days, 结果状态="已审核") for one, days in ((p, 200), (p, 220), (recent, 2))]
    yield {"h1": screenings + [row(refusing, "CKMB.MASS", "3", 200)]}
    net.run("h1", "optout", "out", "--patient", "RI:" + refusing.card)
    net.settle()
    for patient, line, severity in ((p, "钾", "info"), (refusing, "钾", "info"),
                                    (p, "HIV抗体", "warning"), (recent, "钾", "warning")):
        order = net.order("h2", patient, [line])
        assert re.findall(r'"tell (\w+)">Hospital 1有保密报告', order.html) == [severity], order.text
        assert not re.search("暂不提供|未查到此项|相同项目", order.text), order.text
        assert indicators(net, patient, line) == {severity}
    assert "other_assay" not in str(net.ask("h2", "lookup", refusing, ["LAB.CKMB.ACT"]))


@case
def outcome_accepts_each_reason_that_it_suggests(net, p):
    yield {"h1": [row(p, "K", "4.2", 1)]}
    decision = net.ask("h2", "lookup", p, ["钾"])["results"][0]["decisions"][0]["decided"]
    net.run("h2", "outcome", decision, "repeated", codes=(1, 2))
    suggested = set(re.findall(r"NEG\.\w+", net.last.stdout + net.last.stderr))
    assert "NEG.EMERGENCY" in suggested, net.last
    for code in suggested:
        net.run("h2", "outcome", decision, "repeated", "--code", code, "--note", "see the chart")


@case
def no_advice_maps_the_card_of_a_mother(net, p):
    yield {}
    for kind, is_advised in ("母亲身份证", False), ("本院证件", True):
        report = row(p, "K", "4.2", 1, 证件类型=kind, 报告单号=kind)
        report["证件号码"] = report.pop("身份证号")
        net.publish("h1", [report], "--dry-run", codes=(0, 1), settle=False)
        assert ("are resident IDs" in net.last.stdout + net.last.stderr) == is_advised, net.last


def sign_table(net, rows):
    with open(net.work + "/limits.csv", "w", encoding="utf-8") as out:
        csv.writer(out).writerows([rows[0].keys(), *(one.values() for one in rows)])
    net.official("items", out.name, "--announced")
    net.settle()


def a_page_gives_the_limit_and_a_harmless_department(net, p):
    text = value_page(net, p, "钾").text
    for words in "≤ 2.8、≥ 6.2 mmol/L（本系统内置", "实验室已将此结果标记", "建议时限", "科室：血液净化中心":
        assert words in text, (words, text)
    assert not re.search("科室：|性病|标记为危急值", value_page(net, p, "肌酐").html)


@case
def only_a_changed_limit_is_the_networks(net, p):
    """This case changes the network's table, so it first reads a page with the built-in limit."""
    critical = net.patient()
    yield {"h1": [row(p, "K", "4.2", 1), row(p, "CREA", "70", 1),
                  row(critical, "K", "6.1↑↑", 9, 申请科室="血液净化中心"), row(critical, "CREA", "70", 2, 申请科室="皮肤性病科")]}
    a_page_gives_the_limit_and_a_harmless_department(net, critical)

    with open("policy/catalog/clinical.csv", encoding="utf-8") as built_in:
        table = list(csv.DictReader(built_in))
    potassium = next(one for one in table if one["code"] == "LAB.K")
    potassium["critical_high"] = "6"

    sign_table(net, [potassium])
    assert "≥ 6 mmol/L（本网络签发）" in value_page(net, p, "钾").text
    assert "未经临床审核" in value_page(net, p, "肌酐").text
    assert "其余为本系统的建议值" in net.order("h2", p, ["钾"]).text

    sign_table(net, [one | {"source": "已审核"} for one in table])
    assert "≥ 6 mmol/L（本网络签发）" in value_page(net, p, "钾").text
    assert "本网络已审核" in value_page(net, p, "肌酐").text


def start(net):
    """Publish the rows of all cases, and return the cases, which then wait to check."""
    running = [one(net, net.patient()) for one in CASES]
    tables = [next(one) for one in running]
    for hospital in "h1", "h2":
        net.publish(hospital, [one for table in tables for one in table.get(hospital, [])], codes=(0, 1))
    return running
