# Tier: change
# Goal: no report passes for another side, site or specimen; what arrives before signing counts; and no window opens without a use.
# Method: the stories share two hospitals, and each has its own patient.
"""The beginning of a story's name says what must hold:

other    A report of another side, site or specimen cannot be accepted, or page and record say what was really examined.
since    What arrives after the look-up counts at reloading, confirming and signing.
whose    An age or birth date that contradicts the ID card ends preselection.
worth    No window opens without a use, and the page advises no needless draw.
context  The page tells of the previous value, and of a related examination.
name     A digit in a panel's name is read like its numeral.
control  These guard against the opposite faults."""
import os
import pathlib
import re
import signal
import time
import urllib.error

import pytest

from desk import KIDNEY, Page, Patient, call, huren, is_not_passed_off, net, publish, settle
from harness import WORK
from network import ago
from nodes import until

LOST = "失去联系"
ISSUER_PID = pathlib.Path(WORK, "a/h1/serve.pid")


@pytest.fixture(scope="module", autouse=True, name="net")
def start():
    os.environ.update(HUREN_LOOKUP_TIMEOUT_MS="8000", HR_BEFORE_STOP="")
    net.script("up", net.folder, "2", HR_HTTP="yes")
    return net


@pytest.fixture
def p():
    return Patient()


def test_other_side(p):
    "the left leg's ultrasound is not passed off as the right leg's"
    p.examination(2, "US.LEG_VEIN", "下肢静脉彩超", "深静脉血流通畅，未见血栓。", 侧别="左")
    assert is_not_passed_off(p.order("右下肢静脉彩超"), "左", "右")


def test_other_side_stated(p):
    "nor is the left knee, if the HIS states the side in `order`"
    p.examination(2, "MR.KNEE.PLAIN", "膝关节MR平扫", "内侧半月板后角撕裂。", 侧别="左")
    assert is_not_passed_off(p.order("膝关节MRI", order={"side": "right"}), "左", "右")


def test_other_site(p):
    "a film of the wrist is not recorded as one of the ankle"
    p.examination(2, "DR.LIMB_JOINT", "左腕关节正侧位", "骨质未见异常。")
    assert is_not_passed_off(p.order("右踝关节正侧位"), "腕", "踝")


def test_other_specimen(p):
    "a urine culture is not recorded as a blood culture"
    p.culture("尿液", "大肠埃希菌")
    assert is_not_passed_off(p.order("血培养"), "尿", "血培养")


def test_control_same_side(p):
    "the left knee's scan can replace a scan of the left knee"
    p.examination(2, "MR.KNEE.PLAIN", "膝关节MR平扫", "内侧半月板后角撕裂。", 侧别="左")
    assert p.order("左膝关节MRI").take().sign()[0] == "drop"


def test_since_reload(p):
    "a reloaded page does not preselect a value that was corrected"
    p.lab(1, dict(K=4.21))
    page = p.order("钾")
    p.lab(1, dict(K=6.93))
    assert page.load().choice != "accept"


def test_since_confirm(p):
    "confirming shows a critical value that has arrived, also where no HIS calls `orders`"
    p.lab(1, dict(K=4.21))
    page = p.order("钾")
    p.lab(0.05, dict(K=6.93))
    assert "6.93" in page.take().text


def test_since_unordered(p):
    "also if that test was not ordered"
    p.lab(1, KIDNEY)
    page = p.order("肾功能")
    p.lab(0.05, dict(K=6.93))
    assert "6.93" in page.take().text


def test_since_signing(p):
    "an accepted creatinine of 66 drops no line once one of 420 has arrived"
    p.lab(1, KIDNEY)
    page = p.order("肾功能").take()
    p.lab(0.05, dict(KIDNEY, CREA=420))
    assert page.sign()[0] != "drop"


def test_control_since_unrelated(p):
    "a new normal report of another test undoes no choice"
    p.lab(1, KIDNEY)
    page = p.order("肾功能").take()
    p.lab(0.05, dict(GLU=5.2))
    assert page.load().sign()[0] == "drop"


def test_whose_age(p):
    "the report of a patient aged three days is not preselected for the woman whose card it bears"
    p.lab(1, dict(HGB=168), 年龄="3天")
    assert p.order("血红蛋白").choice != "accept"


def test_whose_birth_date(p):
    "the mother's bilirubin is not preselected for a patient who was born three days ago"
    p.lab(1, dict(TBIL=15))
    assert p.order("总胆红素", birth_date=ago(3)[:10]).choice != "accept"


def test_control_nominal_age(p):
    "an age that is two years too high (虚岁) raises no doubt"
    p.lab(1, dict(HGB=132), 年龄="32岁")
    assert p.order("血红蛋白").choice == "accept"


def test_worth_old(p):
    "normal results of 300 days ago open no window"
    p.lab(300, KIDNEY)
    assert not p.opens_window("肾功能")


def test_worth_screening(p):
    "an HIV screening of 250 days ago opens no window for an order of lipids"
    p.lab(250, dict(HIVAB="阴性"))
    assert not p.opens_window("血脂")


def test_worth_own(p):
    "a repeat is not advised for what this hospital measured yesterday"
    p.lab(100, KIDNEY)
    p.lab(1, KIDNEY, home="h2")
    assert p.order("肾功能").choice != "repeat"


def test_worth_fragment(p):
    "the page does not preselect the bilirubin alone of a line whose creatinine is too old, and a kidney panel ages as one"
    p.lab(10, dict(KIDNEY, TBIL=12))
    assert p.order("总胆红素").choice == "accept"
    assert p.order("总胆红素+肌酐").choice != "accept"
    assert p.opens_window("总胆红素+肌酐") and not p.opens_window("肾功能")


def test_control_window(p):
    "a critical value opens a window, although the ordered results are old"
    p.lab(300, KIDNEY)
    p.lab(1, dict(K=6.93))
    assert p.opens_window("肾功能")


def test_context_earlier(p):
    "a creatinine that rose by three quarters in 18 days is not preselected without the earlier value"
    p.lab(20, dict(KIDNEY, CREA=62.3))
    p.lab(2, dict(KIDNEY, CREA=109))
    page = p.order("肾功能")
    assert page.choice != "accept" or "62.3" in page.text


def test_context_related(p):
    "who orders a chest film learns of the chest CT of two days ago"
    p.examination(2, "CT.CHEST.PLAIN", "胸部CT平扫", "两肺未见异常。")
    assert "CT" in p.order("胸片").text


def test_name_digit(p):
    "肾功能3项 is read like 肾功能三项"
    p.lab(1, KIDNEY)
    assert p.order("肾功能3项").choice == "accept"


def test_other_side_is_newer(p):
    "a newer scan of the left leg does not hide that of the right leg"
    p.examination(3, "US.LEG_VEIN", "下肢静脉彩超", "腘静脉血栓。", 侧别="右")
    p.examination(1, "US.LEG_VEIN", "下肢静脉彩超", "未见异常。", 侧别="左")
    page = p.order("右下肢静脉彩超")
    shown, (action, record) = page.text, page.take().sign()
    assert "左侧" in shown and "未见异常" not in shown + record and action == "drop" and "右侧" in record


def test_other_side_on_its_page(p):
    "the report's own page names the side and the method, and cannot accept it either"
    p.examination(2, "US.LEG_VEIN", "下肢静脉彩超", "未见血栓。", 侧别="左", 检测方法="加压法")
    page = p.order("右下肢静脉彩超").post("result", row=0)
    try:
        page.post("outcome", what="recognized")
    except urllib.error.HTTPError as refusal:
        assert refusal.code == 422 and "左侧" in page.text and "加压法" in page.text and page.sign()[0] == "keep"
        return
    pytest.fail("the page accepted it")


def test_other_side_on_a_card(p):
    "a card suggests a change only for the side that was examined"
    p.examination(2, "MR.KNEE.PLAIN", "膝关节MR平扫", "半月板撕裂。", 侧别="左")
    cards = [p.cards(code=dict(text="膝关节MRI"), bodySite=site)[0] for site in ([dict(text="左")], [dict(text="右")], [])]
    assert ["suggestions" in card for card in cards] == [True, False, False]


def test_control_no_side(p):
    "a report without a side says so, and can be accepted"
    p.examination(2, "US.LEG_VEIN", "下肢静脉彩超", "未见血栓。")
    page = p.order("右下肢静脉彩超")
    shown, (action, record) = page.text, page.take().sign()
    assert action == "drop" and "未注明侧别" in shown and "未注明侧别" in record and "右" not in record


def test_since_withdrawal(p):
    "a reloaded page offers no value that was withdrawn"
    p.lab(1, dict(K=4.21))
    page = p.order("钾")
    p.lab(1, dict(K=4.21), 报告状态="作废")
    assert not page.load().accepts


def test_since_same_cause(p):
    "who accepted one abnormal value has not accepted the next"
    p.lab(1, dict(K=5.41))
    page = p.order("钾").take()
    p.lab(0.05, dict(K=5.82))
    assert page.sign()[0] == "keep" and "5.82" in page.load().text


def test_since_own_result(p):
    "a result of this hospital takes an acceptance back"
    p.lab(1, dict(K=4.21))
    page = p.order("钾").take()
    p.lab(0.05, dict(K=4.3), home="h2")
    assert page.sign()[0] == "keep"


def test_since_second_look_up(p):
    "a second look-up takes over an acceptance, unless a later value speaks against it"
    p.lab(1, dict(K=5.41))
    page = p.order("钾").take().post("again")
    kept = page.choice == "accept"
    p.lab(0.05, dict(K=5.82), home="h2")
    assert kept and page.post("again").choice != "accept" and page.post("take").sign()[0] == "keep"


def test_since_release(p):
    "a second look-up takes over no acceptance against which a newly released report speaks"
    p.lab(1, dict(K=4.21))
    p.lab(0.05, dict(K=5.82), 保密="是")
    page = p.order("钾").take().post("again")
    kept = page.sign()[0] == "drop" and "5.82" not in page.text
    huren("h1", "release", "--patient", "RI:" + p.card, "--to", "h2")
    assert kept and "5.82" in page.post("again").text and page.sign()[0] == "keep"


def test_since_release_unasked(p):
    "reloading, confirming and signing notice that a restricted report was released"
    p.lab(1, dict(K=4.21))
    p.lab(0.05, dict(K=5.82), 保密="是")
    reloaded, signed, confirmed = p.order("钾").take(), p.order("钾").take(), p.order("钾")
    kept = signed.sign()[0] == "drop" and "5.82" not in reloaded.load().text
    huren("h1", "release", "--patient", "RI:" + p.card, "--to", "h2")
    settle()
    noticed = "5.82" in reloaded.load().text and signed.sign()[0] == confirmed.take().sign()[0] == "keep"
    reloaded.sign()  # A signature undoes its page's acceptance, and a changed outcome makes each page look once more.
    reloaded.load()
    logged = p.logged()
    assert kept and noticed and reloaded.load().sign()[0] == "keep" and p.logged() == logged


def test_since_release_after_opt_out(p):
    "a page shows what was released in spite of an opt-out"
    p.lab(1, dict(K=4.21))
    huren("h1", "optout", "out", "--patient", "RI:" + p.card)
    settle()
    page = p.order("钾")
    hidden = "4.21" not in page.text
    huren("h1", "release", "--patient", "RI:" + p.card, "--to", "h2")
    settle()
    assert hidden and "4.21" in page.load().text


def test_control_long_scan(p):
    "a scanner's Enter confirms no order, however long its text is"
    p.lab(1, dict(K=4.21))
    assert p.order("钾").post("take", qr="ＨＲ１：" + "Ａ" * 1500).sign()[0] == "keep"


def test_since_outdated_form(p):
    "a form accepts no value that its page did not show, although `orders` has made the order again"
    p.lab(1, dict(K=4.21))
    page = p.order("钾")
    p.lab(0.05, dict(K=5.82))
    page.sign()
    assert page.take().sign()[0] == "keep" and "5.82" in page.text and page.take().sign()[0] == "drop"


def test_since_quiet_launch(p):
    "an unopened page is settled, and tells the HIS of a critical value that has arrived"
    p.lab(300, KIDNEY)
    link = p.ask("launch", ["肾功能"], peek=True)
    before = call("orders", page=link["page"])
    p.lab(0.05, dict(K=6.93))
    after = call("orders", page=link["page"])
    kept = all(x["settled"] and x["lines"][0]["action"] == "keep" for x in (before, after))
    assert link["show"] and kept and "interrupt" not in before and after["interrupt"] and "6.93" in after["record"]


def test_control_since_nothing(p):
    "showing, confirming, printing and signing log no further look-up"
    p.lab(1, KIDNEY)
    page, logged = p.order("肾功能"), p.logged()
    page.load().take().load(page.url + "/print").sign()
    assert p.logged() == logged > 0


def test_control_since_other_value(p):
    "a correction of another value of the report, and a normal new one, undo neither an acceptance nor a repeat"
    p.lab(1, dict(K=4.21, GLU=5.2, UA=280))
    page = p.order("钾 尿酸").post("take", choice1="repeat", code1="NEG.EMERGENCY")
    before = page.sign()
    p.lab(1, dict(K=4.21, GLU=5.4, UA=280))
    corrected = page.sign()
    p.lab(0.05, dict(K=4.3, UA=290))
    assert before[0] == "drop" and "尿酸" in before[1] and before == corrected == page.sign()


def test_control_unknown_order(p):
    "page and card show a critical value, although no line is understood"
    p.lab(1, dict(K=6.93))
    assert p.opens_window("某某套餐") and "6.93" in p.order("某某套餐").text and "6.93" in p.cards(code=dict(text="某某套餐"))[0]["summary"]


def test_control_recall_interrupts(p):
    "a recall opens a window for any order"
    p.lab(300, dict(K=4.21))
    accepted = p.order("钾").take().sign()[0] == "drop"
    p.lab(300, dict(K=4.9))
    assert accepted and p.opens_window("血脂")


def test_context_restricted(p):
    "a restricted examination is not listed, and a listed one shows its impression"
    p.examination(2, "CT.CHEST.PLAIN", "胸部CT平扫", "艾滋病合并肺孢子菌肺炎。")
    p.examination(3, "US.LEG_VEIN", "下肢静脉彩超", "未见血栓。")
    text = p.order("钾").text
    assert "下肢静脉" in text and "CT" not in text and "肺炎" not in text and "未见血栓" in text


def test_context_all_at_once(p):
    "one button accepts only what has no warning, one reason repeats the rest, and nobody is said to have been told"
    p.lab(1, dict(K=6.93, GLU=7.2, UA=280))
    p.examination(2, "CT.CHEST.PLAIN", "胸部CT平扫", "结节 3 mm³，2 µg，𠀀。")
    page = p.order("钾 葡萄糖 尿酸 胸部CT").post("unwarned")
    chosen = [page.fields.get(f"choice{i}") for i in range(4)]
    left = call("orders", page=page.post("take", rest="NEG.EMERGENCY", choice3="accept").page)
    record = left["record"].encode("gbk").decode("gbk")
    decided = [line["action"] for line in left["lines"]] == ["keep", "drop", "drop", "drop"]
    assert chosen == [None, "accept", "accept", None] and left["settled"] and decided and "告知" not in record and "mm^3，2 μg" in record


def test_worth_grey_card(p):
    "the card of a grey row asks for no judgement"
    p.lab(300, KIDNEY)
    p.lab(1, dict(K=5.82))
    panel, single, recent = (p.cards(code=dict(text=name))[0]["summary"] for name in ("肾功能", "肌酐", "钾"))
    assert "仅供参考" in panel and "仅供参考" in single and "请判断" in recent


def test_context_language(p):
    "a page has the browser's language, whichever the HIS asked in, and that takes no second look-up"
    p.lab(1, dict(K=4.21, GLU=5.1))
    p.order("钾").take()
    p.lab(1, dict(K=6.93, GLU=5.1), 标本状态="溶血")
    chinese = p.order("钾 葡萄糖").text
    link = p.ask("launch", ["钾", "葡萄糖"], peek=True, language="en")
    logged = p.logged()
    text = Page(link).text
    assert "溶血" in text and set(re.findall("[A-Za-z]+", text)) == set(re.findall("[A-Za-z]+", chinese)) and p.logged() == logged


def test_context_susceptibilities(p):
    "an order shows each organism with its own susceptibilities, and notices their correction"

    def report(vancomycin):
        tests = ("金黄色葡萄球菌", "苯唑西林", "R"), ("金黄色葡萄球菌", "万古霉素", vancomycin), ("大肠埃希菌", "美罗培南", "S")
        rows = [dict(p.head(2), 标本类型="尿", 细菌名称=germ, 项目名称=drug, 结果=value) for germ, drug, value in tests]
        publish("h1", rows + [dict(rows[0], 标本类型="痰", 项目名称="红霉素")])
        settle()

    report("S")
    page = p.order("尿培养")
    shown = re.search(r"葡萄球菌 \S+ 耐药 苯唑西林 敏感 万古霉素", page.text) and re.search(r"埃希菌 \S+ 敏感 美罗培南", page.text)
    once = page.text.count("美罗培南") == 1 and "红霉素" not in page.text
    report("I")
    assert shown and once and page.take().sign()[0] == "keep" and "中介 万古霉素" in page.text


def test_since_line_hangs(p):
    "a page names a hospital that proves to have been out of contact, unless that had answered it"
    other = Patient()
    other.lab(1, dict(K=4.21))
    answered, pid = other.order("钾"), int(ISSUER_PID.read_text())
    until("the case can go on", lambda second=int(time.time()): time.time() > second + 1)  # Signs of life are dated in whole seconds.
    os.kill(pid, signal.SIGSTOP)
    try:
        page = p.order("钾")
        until("the case can go on", lambda: LOST in page.load().text)
        undisturbed = answered.load().choice == "accept" and LOST not in answered.text
    finally:
        os.kill(pid, signal.SIGCONT)
    until("the case can go on", lambda: LOST not in page.load().text)
    assert undisturbed


def test_since_node_stops(p):
    "a result that is published just after its node has stopped is not missed in silence"
    until("the case can go on", lambda: time.time() > ISSUER_PID.stat().st_mtime + 15)  # The end of a young session may be that of a probe.
    net.stop("h1")
    try:
        publish("h1", p.rows(0.05, dict(K=6.93)))
        assert LOST in p.order("钾").text
    finally:
        net.start("h1")
        settle()


def test_urgent_line_or_visit(p):
    "no interface preselects for an emergency, whose window still opens"
    p.lab(5, KIDNEY)
    ways = ("急诊肾功能", {}), ("肾功能(急查)", {}), ("肾功能", dict(encounter="emergency")), ("肾功能", dict(basis="emergency", emergency_reason="昏迷"))
    for line, more in ways:
        found, link = p.ask("lookup", [line], **more), p.ask("launch", [line], peek=True, **more)
        assert found["lines"][0]["cause"] == "urgent" and not any(r["preselected"] for r in found["results"]), (line, more)
        assert link["interrupt"] and not Page(link).choice, (line, more)
    usual, named, stat = p.cards(code=dict(text="肾功能")), p.cards(code=dict(text="急诊肾功能")), p.cards(code=dict(text="肾功能"), priority="stat")
    recommended = [card[0]["suggestions"][0]["isRecommended"] for card in (usual, named)]
    linked = [Page(dict(page="", url=card[0]["links"][0]["url"])).choice for card in (usual, named, stat)]
    assert recommended == [True, False] and linked == ["accept", None, None]


def test_urgent_confirmed(p):
    "the bulk button passes over an emergency, confirming repeats it with that reason, and the explanation is still asked for"
    p.lab(1, dict(K=4.21, GLU=7.2, UA=400))
    page = p.order("急诊钾 急查葡萄糖 尿酸")
    looks = page.text.count("仍要采用") == 1 and "采用 1 项（含异常值）" in page.text
    asked = "已向患者说明" in page.post("unwarned").post("take").text
    left = call("orders", page=page.post("take", informed="patient").page)
    decided = [line["action"] for line in left["lines"]] == ["keep", "keep", "drop"]
    assert looks and asked and decided and left["record"].count("急诊、急救等紧急情况") == left["record"].count("告知患者") == 2


def test_control_urgent_acceptable(p):
    "the physician of an emergency can accept a normal value"
    p.lab(1, KIDNEY)
    assert p.order("急诊肾功能", encounter="emergency").take().sign()[0] == "drop"


def test_worth_lapsed(p):
    "a result past the network's limit opens no window and says its age once, but can be accepted; programs see it as before"
    p.lab(40, dict(KIDNEY, UA=400))
    link, found = p.ask("launch", ["肾功能"], peek=True), p.ask("lookup", ["肾功能"])
    as_before = found["lines"][0]["offer"] == "repeat" and not any("grey" in r for r in found["results"])
    page = Page(link)
    said_once = page.text.count("40 天") == page.text.count("建议值") == 1 and page.choice is None
    assert link["show"] and not link["interrupt"] and as_before and said_once and page.take().sign()[0] == "drop"


def test_control_lapsed_dangers(p):
    "for 90 days a window opens for a critical value of the report that nothing has replaced, and for a marked change"
    beside, risen, replaced, ancient = (Patient() for _ in range(4))
    reports = [(p, 40, dict(KIDNEY, CREA=1013)), (beside, 40, dict(KIDNEY, K=6.93)), (risen, 43, KIDNEY), (risen, 40, dict(KIDNEY, CREA=108))]
    reports += [(replaced, 60, dict(KIDNEY, CREA=1013, K=6.93)), (replaced, 40, dict(KIDNEY, K=4.2)), (ancient, 100, dict(KIDNEY, CREA=1013, K=6.93))]
    publish("h1", [row for patient, days, values in reports for row in patient.rows(days, values)])
    settle()
    assert [x.opens_window("肾功能") for x in (p, beside, risen, replaced, ancient)] == [True, True, True, False, False]


def test_conclusion_once(p):
    "a conclusion that each row repeats is shown once, with all its lines"
    p.lab(1, KIDNEY, 检查结论="未见异常\n仅供参考")
    texts = p.order("肌酐").text, huren("h2", "lookup", "--patient", "RI:" + p.card, "--item", "LAB.CREA")
    assert all(text.count("未见异常") == text.count("仅供参考") == 1 for text in texts)


def test_conclusion_of_further_row(p):
    "a further row with the same conclusion corrects no value"
    p.lab(1, KIDNEY, 检查结论="未见异常", 报告时间=ago(0.9))
    p.order("肌酐").take().sign()
    recalls = huren("h1", "--json", "recall", "list").count("\n")
    p.lab(1, dict(KIDNEY, K=4.2), 检查结论="未见异常", 报告时间=ago(0.8))
    assert huren("h1", "--json", "recall", "list").count("\n") == recalls
