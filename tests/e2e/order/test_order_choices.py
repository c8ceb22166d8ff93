# Tier: change
# Goal: a physician may accept an incomplete panel or a report on paper, unless it was recalled, and the record says exactly what she accepted.
# Method: it posts the forms of launched pages, and reads what the hospital's system is told.
# changed_orders.py adds orders that change afterwards, also in seeded visits; HR_PATIENTS sets their number.
# recent_examinations.py reads the impressions below an order.
"""Choices that only the physician can make on an order's page."""
import io
import itertools
import pathlib
import re
import urllib.parse
import urllib.request
import zipfile

import changed_orders
import recent_examinations
from last_word import read_codes
from network import ago
from nodes import until

NORMAL = {"K": ("钾", "4.2", "3.5-5.3"), "NA": ("钠", "140", "137-147"), "CL": ("氯", "102", "99-110"), "CA": ("钙", "2.3", "2.1-2.6"),
          "UREA": ("尿素", "5.1", "2.6-7.5"), "PHOS": ("磷", "1.1", "0.85-1.51"), "MG": ("镁", "0.9", "0.75-1.02")}


def rows(patient, codes, days=1):
    return [patient.row(*NORMAL[code][:2], days, 互认项目代码="LAB." + code, 单位="mmol/L", 参考区间=NORMAL[code][2]) for code in codes.split()]


def press(page, button, **fields):
    return page.load(urllib.parse.urljoin(page.action, button), urllib.parse.urlencode(page.fields | fields).encode())


def actions(page):
    return [" ".join([line["action"], *(part["name"] for part in line.get("waived", []))]) for line in page.sign()["lines"]]


def test_chinese_record(net):
    studies = [("右侧膝关节磁共振平扫", "", "右膝关节MR平扫", "膝"), ("左大腿正侧位DR", "", "左股骨DR", "左"), ("DR正侧位", "左小腿", "左胫腓骨DR", "小腿|胫腓骨"),
               ("胸部CT平扫", "CHEST", "胸部CT", "【胸部CT平扫】")]
    patients = [net.patient() for _ in studies]
    net.run("h1", "map", "DR正侧位", "DR.LIMB_JOINT")
    net.publish("h1", [p.examination(name, "未见异常。", 检查部位=site, 补充报告="随访。") for p, (name, site, _, _) in zip(patients, studies)], codes=(0, 1), settle=False)
    assert "not read" not in net.last.stdout + net.last.stderr, net.last
    net.run("h1", "map", "--exact", codes=(0, 1))
    net.settle()
    for patient, (_, _, ordered, said) in zip(patients, studies):
        record = net.order("h2", patient, [ordered]).accept().sign()["record"]
        assert re.search(said, record) and "随访" in record and not re.search("[A-Za-z]{3}", record.replace("Hospital", "")), (ordered, record)


def test_incomplete_panels(net):
    most, half, stale = (net.patient() for _ in range(3))
    net.publish("h1", rows(most, "K NA CL") + rows(half, "K NA") + rows(stale, "K NA CL") + rows(stale, "CA", 60))

    def order(patient, *others, **more):
        return net.order("h2", patient, ["电解质", *others], whole_lines=True, **more)

    assert not order(half).accepts
    for patient in most, stale:
        page = order(patient)
        assert not page.launched["interrupt"] and not page.preselected() and "仍要采用" in page.text and "放弃检测：钙" in page.text, page.text
        assert actions(page.accept()) == ["drop 钙"] and "放弃检测：钙" in page.text, page.text
        signed = page.sign()
        assert "不检测的项目：钙" in signed["record"] and "复查" not in signed["record"] and len(signed["recognized"]) == 3 and not signed["order"], signed
        english = net.browser.open(urllib.request.Request(page.url, headers={"Accept-Language": "en"}), timeout=60).read().decode()
        assert "[Electrolytes]" in english and "Waived in Electrolytes" in english, english
        assert actions(press(page, "undo")) == ["keep"]
    for page in press(order(most), "unwarned").confirm(), order(most).confirm(rest="NEG.EMERGENCY"), order(most, encounter="emergency").confirm():
        assert actions(page) == ["keep"] and "已确认" in page.text and not page.sign()["record"], page.text
    page = order(most, "钙").accept()
    assert actions(page) == ["drop", "keep"] and "不检测" not in page.sign()["record"]

    # The log has the acceptance, so clearing the box asks for a reason.
    page = order(most).accept().confirm()
    assert actions(page) == ["keep"] and "value=repeat" in page.html
    assert not page.confirm(choice0="repeat", code0="NEG.EMERGENCY").sign()["recognized"]

    page = order(most).accept()
    net.publish("h1", rows(most, "K NA CL CA"))
    assert actions(page) == ["keep"], "a late member neither splits the line nor is dropped unseen"


def test_varying_panels(net):
    whole, partial = net.patient(), net.patient()
    net.publish("h1", rows(whole, "K NA CL CA PHOS MG") + rows(partial, "K NA CL CA PHOS"))
    for more in {}, {"whole_lines": True}:
        page = net.order("h2", whole, ["电解质七项", "吸氧"], **more)
        assert page.accepts and not page.preselected() and "/unwarned" not in page.html and re.search("仅涵盖：钾、钠、.*镁", page.text), page.text
        assert not press(page, "unwarned").preselected() and actions(page) == ["keep", "keep"]
        signed = page.accept().sign()
        assert actions(page) == ["drop", "keep"] and len(signed["recognized"]) == 6 and "其余项目" not in str(signed) + page.text, signed
        assert actions(press(page, "undo")) == ["keep", "keep"]
    page = net.order("h2", partial, ["电解质七项"])
    assert "仅涵盖" not in page.text and [part["name"] for part in page.accept().sign()["lines"][0]["parts"]] == ["镁", "电解质七项的其余项目"]
    assert [part["name"] for part in net.order("h2", whole, ["电解质七项+尿素"]).accept().sign()["lines"][0]["parts"]] == ["尿素"]

    # A repeat keeps the whole panel, although another line accepts its members.
    page = net.order("h2", whole, ["电解质七项", "电解质六项"]).confirm(choice0="repeat", code0="NEG.EMERGENCY", choice1="accept")
    assert page.sign()["settled"] and actions(page)[0] == "keep", page.sign()


def test_corrected_to_critical(net):
    patient = net.patient()
    reported = rows(patient, "K NA")
    net.publish("h1", [row | {"报告时间": ago(0.9)} for row in reported])
    net.order("h2", patient, ["钾", "钠"], person="D7").accept().sign()
    net.publish("h1", [row | {"结果": value, "结果状态": "更正", "报告时间": ago(0.5)} for row, value in zip(reported, ("6.9", "141"))])

    def unread():
        return [use for row in net.call("h2", "recall", cursor="start") for use in row.get("uses", []) if use["outcome"] == "recognized" and use["person"] == "D7"]

    until("both values are recalled", lambda: len(unread()) == 2)
    page = net.order("h2", patient, ["钾"], person="D7")
    (banner,) = re.findall(r'<(?:p|aside) class="tell (?:alarm|critical).*?</(?:p|aside)>', page.html)
    assert page.text.count("已知悉") == 1 and "→ 6.9" in banner and "→ 141" in banner and "tag red" in banner, page.text
    press(page, "read", decision=re.search('name=decision value="(.*?)"', banner)[1])
    log = pathlib.Path(net.home("h2"), "serve.log")
    assert not unread() and re.search("critical value noted: .* person D7", log.read_text()) and "name=noted" not in page.html, page.text


def test_optional_lines(net):
    """Hubei's list has no ECG."""
    patient, critical = net.patient(), net.patient()
    net.publish("h1", rows(patient, "K NA"), settle=False)
    net.publish("h1", [patient.examination("常规心电图", "窦性心律。"), critical.examination("常规心电图", "急性心肌梗死。", 危急值="是")])

    def order(who, **more):
        return net.order("h2", who, ["心电图", "钾"], **more)

    assert "不选则" not in net.order("h2", patient, ["钾", "钠"]).text
    page = order(patient)
    assert "不选则保留医嘱" in page.text and "choice0" not in page.fields, page.text
    for page in page, order(patient, encounter="emergency"):
        signed = page.confirm(choice1="accept").sign()
        assert signed["settled"] and actions(page) == ["keep", "drop"] and "心电图" not in signed["record"], signed
    assert actions(order(patient).accept()) == ["drop", "drop"]
    signed = order(patient).confirm(choice0="repeat").sign()
    assert signed["settled"] and "复查：心电图" in signed["record"], signed

    page = order(critical).confirm()
    assert not page.sign()["settled"] and page.confirm(choice0="repeat").sign()["settled"], page.text


def test_changed_orders(net):
    changed_orders.check(net)


def test_recent_examinations(net):
    recent_examinations.check(net)


def accepted_list(net, patient, visit):
    page = net.order("h2", patient, [], purpose="quality", encounter_id=visit)
    link = urllib.parse.urljoin(page.url, re.search(r'href="([^"]*chart.zip)"', page.html)[1])
    reply = net.browser.open(urllib.request.Request(link, headers={"Accept-Language": "en"}), timeout=60)
    return zipfile.ZipFile(io.BytesIO(reply.read())).read("accepted.html").decode()


def test_recalled_paper(net):
    corrected, withdrawn, filed, other_day, misfiled = (net.patient() for _ in range(5))

    def with_paper(patient):
        page = net.order("h2", patient, ["钾"], encounter_id="V1")
        return press(page, "paper", hospital="Hospital 1", day=ago(1)[:10], report=patient.report()["报告单号"], printed0="4.2")

    # The papers come first, because a signed result of the same day would lead.
    repeated = with_paper(corrected).confirm(choice0="repeat", code0="NEG.EMERGENCY")
    accepted = with_paper(withdrawn).accept()
    assert actions(accepted) == ["drop"] and "纸质" in accepted.sign()["record"]
    assert actions(with_paper(filed).accept()) == actions(with_paper(other_day).accept()) == ["drop"]
    net.publish("h1", rows(corrected, "K NA") + rows(withdrawn, "K") + rows(filed, "K") + rows(other_day, "K", 3) + rows(misfiled, "K"))
    net.run("h1", "move", "RI:" + misfiled.card, "--to", "RI:" + net.patient().card)
    net.publish("h1", [row | {"结果状态": "作废"} for row in rows(withdrawn, "K")]
                + [row | {"结果": "5.9", "结果状态": "更正"} for row in rows(corrected, "K") + rows(filed, "K") + rows(other_day, "K", 3)])

    assert "Corrected since: results that may be on this paper" in accepted_list(net, filed, "V1")
    assert "Corrected since" not in accepted_list(net, other_day, "V1")
    page = with_paper(misfiled)
    assert not page.accepts and "出具机构已撤回部分结果" in page.text, page.text

    assert "Withdrawn since: results that may be on this paper" in accepted_list(net, withdrawn, "V1")
    assert actions(accepted) == ["keep"] and "不能采用这份纸质报告" in accepted.sign()["lines"][0]["why"]
    page = with_paper(withdrawn)
    assert not page.accepts and "出具机构已撤回部分结果" in page.text, page.text

    for page in press(repeated.load(repeated.url), "undo"), with_paper(corrected):
        assert "出具机构已更正部分结果" in page.text and "此后已复查" not in page.text, page.text
        record = page.accept().sign()["record"]
        assert "5.9" in record and "纸质" not in record, record


def test_what_is_known_here_counts_while_the_issuer_is_silent(net):
    disputed, accepted, corrected, withdrawn, unchanged = patients = [net.patient() for _ in range(5)]
    net.publish("h1", [row for patient in patients for row in rows(patient, "K")])
    net.publish("h1", [rows(withdrawn, "K")[0] | {"结果状态": "作废"}, rows(corrected, "K")[0] | {"结果": "6.9", "结果状态": "更正"}])
    chosen = net.order("h2", disputed, ["钾"], encounter_id="V1")
    order_url = chosen.url
    press(chosen, "result", row="0")
    confirmed = net.order("h2", accepted, ["钾"], encounter_id="V1").accept()
    decision = confirmed.sign()["recognized"][0]["decision"]

    net.stop("h1")
    try:
        press(chosen, "doubt", reason="patient")
        assert not chosen.load(order_url).preselected() and "疑为另一位患者" in chosen.text, chosen.text
        assert actions(chosen.confirm()) == ["keep"]

        net.run("h2", "doubt", decision, "patient")
        assert actions(confirmed) == ["keep"] and "疑为另一位患者" in confirmed.sign()["lines"][0]["why"]

        for patient in corrected, withdrawn, unchanged:
            page = press(net.order("h2", patient, ["钾"]), "paper", hospital="Hospital 1", day=ago(1)[:10], report=patient.report()["报告单号"], printed0="4.2")
            assert bool(page.accepts) == (patient is unchanged) == ("不能采用这份纸质报告" not in page.text), page.text
    finally:
        net.start("h1")
        net.settle()


def test_unchanged_value_of_a_scanned_report(net, folder):
    patient = net.patient()
    net.publish("h1", rows(patient, "K NA"))
    net.run("h1", "report", "--html", "--patient", "RI:" + patient.card, patient.report()["报告单号"], "--slip", "--png", f"{folder}/qr", "-o", f"{folder}/qr.html")
    codes = read_codes(net.order("h2", patient, ["钾", "钠"]), pathlib.Path(folder, "qr-1.png"))
    page = net.order("h2", patient, ["钾", "钠"], qr_codes=codes).accept()
    net.publish("h1", [row | {"结果": value, "结果状态": "更正"} for row, value in zip(rows(patient, "K NA"), ["5.0", "140"])])

    assert actions(page) == ["keep", "drop"]
    potassium, _, sodium = page.load(page.url + "/print").text.partition("钠 钠")
    assert "更正" in potassium and "140" in sodium and "更正" not in sodium, page.text
    answer = net.ask("h2", "lookup", patient, ["钠"], qr_codes=codes)
    assert ["recalled" in row for row in answer["results"]] == [False, False] and answer["results"][1]["change"] == "unchanged"
    assert not [caveat for row in answer["results"] for caveat in row["caveats"] if caveat["against"]]


def test_no_reference_interval_is_claimed_where_the_report_has_none(net):
    for interval in "", "3.5-5.3":
        patient = net.patient()
        potassium, *others = rows(patient, "K NA CL CA")
        net.publish("h1", [potassium | {"参考区间": interval}, *others])
        page = net.order("h2", patient, ["电解质"])
        assert ("按常用范围判断" in page.text) == (not interval), page.text
        assert ("均在参考区间内" in page.accept().text) == bool(interval), page.text


def test_paper(net):
    patient = net.patient()
    net.publish("h1", rows(patient, "K NA UREA", 2))
    report = dict(hospital="<b>县医院", day=ago(1)[:10], report="L7")
    typed = report | dict(on_paper0="1", printed0="WBC 5.1×10⁹/L\n<i>余正常", printed4="5.55")

    visits = itertools.count()

    def order():
        return net.order("h2", patient, ["血常规", "钾", "钠", "肝功能", "尿素", "本院套餐甲"], whole_lines=True, encounter_id=f"V{next(visits)}")

    page = order()
    assert page.html.count("name=hospital") == 1 and "on_paper4" in page.html and "on_paper5" not in page.html
    assert "请勾选" in press(page, "paper", **report, choice2="repeat", code2="NEG.EMERGENCY").text
    for field, words in ("hospital", "出具机构"), ("day", "检查日期"):
        assert "请填写纸质报告的" + words in press(page, "paper", **typed | {field: ""}).text
    assert "不能晚于今天" in press(page, "paper", **typed | dict(day=ago(-2)[:10])).text
    assert "role=alert" in page.html and 'value="5.55"' in page.html and "choice0" not in page.accepts, page.text

    page.confirm(**typed)  # This is what Enter does.
    assert page.accepts == ["choice0", "choice1", "choice2", "choice4"] and page.preselected() == ["choice1"], page.text
    assert (page.fields["choice2"], page.fields["code2"]) == ("repeat", "NEG.EMERGENCY") and not page.sign()["recognized"]
    assert "<i>余" not in page.html and "<b>县" not in page.html and "尿素 5.1" in page.text, page.text
    page.confirm(**typed, choice0="accept", choice4="accept")
    net.publish("h1", rows(patient, "CL", 3))  # The order is made again when it is signed.
    assert actions(page) == ["drop", "drop", "keep", "keep", "drop", "keep"], page.sign()
    source = f"<b>县医院，{report['day']}，报告单号 L7，纸质，未经核验"
    said = [line for line in page.sign()["record"].splitlines() if "纸质" in line]
    assert said == [f"【血常规】{source}：WBC 5.1×10^9/L <i>余正常。", f"【尿素】{source}：5.55。"], said

    page = press(order(), "paper", **typed)
    assert "choice0" in press(page, "again").accepts and "choice3" not in page.accepts
    assert "choice0" not in press(page, "unpaper", item="LAB.UREA").accepts and "L7" not in page.text
    shared = press(net.order("h2", patient, ["尿酸", "尿酸"]), "paper", **report, on_paper0="1")
    assert len(shared.accept().sign()["recognized"]) == 1
    page = press(order(), "paper", **typed, critical="1")
    assert "危急值" in page.text and "\n危急值：" not in page.accept().sign()["record"], "the paper does not say which value is critical"
    net.settle()
    net.run("regulator", "audit", "verify")
