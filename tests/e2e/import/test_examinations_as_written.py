# Tier: change
# Goal: an examination arrives as its physician wrote it.  The referrer's words are no finding,
# measurements make no laboratory report, and a result keeps its own day.
# Method: h1 imports messages, documents and tables; dry runs and orders at h2 show what it read.
import base64
import csv
import datetime
import io
import json
import pathlib

import pytest

from network import BEGUN
from nodes import run_at, until

PDF = "^application^pdf^Base64^" + base64.b64encode(
    b"%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\ntrailer<</Root 1 0 R>>\nstartxref\n0\n%%EOF\n").decode()
FILE = ("ED", "报告单", PDF)
BLOCK = "三度房室传导阻滞"
ECG = [("NM", "心率", "38", "bpm"), ("NM", "PA", "120", "uV"), ("TX", "分析", BLOCK)]
HISTORY = "患者咳嗽咯血三月余，外院考虑右肺癌，为求进一步诊治来院。"
NOTHING = "未查到此项的外院报告"


def day(days, form="%Y%m%d"):
    return f"{BEGUN - datetime.timedelta(days=days):{form}}"


def code_of(patient, title):
    return f"T{patient.serial}-{len(title)}"


def order(patient, title, rows, section="", referral="", collected=day(1) + "0800", reported=day(1) + "1000", status="F", specimen="", number="R"):
    """The segments of one order.  A row has its type, name and value, and perhaps its unit and time."""
    fields = dict.fromkeys(range(1, 26), "") | {3: f"{number}{patient.serial}", 4: f"{code_of(patient, title)}^{title}", 7: collected, 13: referral,
                                                15: specimen, 22: reported, 24: section, 25: status}
    padded = [(*row, "", "")[:5] for row in rows]
    return ["|".join(["OBR", *fields.values()]), *(f"OBX||{kind}|{name}^{name}||{value}|{unit}|||||{status}|||{at}" for kind, name, value, unit, at in padded)]


def message(patient, *orders, kind="ORU^R01"):
    segments = [segment for one in orders for segment in one]
    control = abs(hash(tuple(segments)))
    return "\r".join([f"MSH|^~\\&|RIS|h1|||{day(1)}1200||{kind}|{control}|P|2.5", f"PID|1||{patient.card}^^^^NNCHN||{patient.name}", *segments]) + "\r"


def as_hl7(patient, title, rows, **fields):
    return message(patient, order(patient, title, rows, **fields))


def as_fhir(patient, title, rows, panel="", **more):
    """With `panel`, the numbers are the components of an Observation of that name."""
    def value(kind, name, text, unit=""):
        return dict(code=dict(text=name)) | (dict(valueQuantity=dict(value=float(text), unit=unit)) if kind == "NM" else dict(valueString=text))

    values = [value(*row) for row in rows if not (panel and row[0] == "NM")]
    if panel:
        values.insert(0, dict(code=dict(text=panel), component=[value(*row) for row in rows if row[0] == "NM"]))
    contained = [dict(resourceType="Observation", id=f"o{i}", status="final", **one) for i, one in enumerate(values)]
    return json.dumps(dict(resourceType="DiagnosticReport", id=f"r{patient.serial}", status="final", code=dict(text=title), contained=contained,
                           subject=dict(identifier=dict(value=patient.card), display=patient.name), effectiveDateTime=day(1, "%F") + "T08:00:00+08:00",
                           result=[dict(reference="#" + one["id"]) for one in contained], **more))


def as_fhir_panel(patient, title, rows):
    return as_fhir(patient, title, rows, panel="测量值")


def table(rows):
    text = io.StringIO()
    csv.writer(text).writerows([rows[0], *(row.values() for row in rows)])
    return text.getvalue()


def as_table(patient, title, rows):
    return table([patient.row(name, value, 单位="".join(unit), 组合名称=title) for _, name, value, *unit in rows])


def as_cda(patient, code, title, body):
    return f"""<ClinicalDocument xmlns="urn:hl7-org:v3"><id root="2.16.156.10011.1.1" extension="D{patient.serial}"/><code code="{code}"/><title>{title}</title>
<recordTarget><patientRole><patient><id root="2.16.156.10011.1.3" extension="{patient.card}"/><name>{patient.name}</name></patient></patientRole></recordTarget>
<component><structuredBody>{body}</structuredBody></component></ClinicalDocument>"""


def element(code, name, value):
    return (f'<entry><observation><code code="{code}" displayName="{name}"/><effectiveTime value="{day(1)}0800"/>'
            f"<value>{value}</value></observation></entry>")


def section(title, content):
    return f"<component><section><title>{title}</title>{content}</section></component>"


def as_laboratory_cda(patient, title, rows):
    results = "".join(element("X" + name, name, value) for _, name, value, *_ in rows)
    return as_cda(patient, "C0007", "检验报告", section("检验", element("DE04.30.018.00", "检验类别", title) + results))


def read(net, content):
    return [one for one in net.run("h1", "import", "--dry-run", net.file("input.txt", content), codes=(0, 1)) if "items" in one]


def report_of(net, content):
    (one,) = read(net, content)
    return one


def texts_of(report):
    return report.get("findings", "") + report.get("impression", "")


def send(net, *contents):
    for content in contents:
        net.run("h1", "import", net.file("input.txt", content), codes=(0, 1))
    net.settle()


def line(net, patient, name):
    """The text of an order's page, without the list of other reports below the order."""
    return net.order("h2", patient, [name]).text.partition("外院近 30 天")[0]


def notices(net, patient):
    return net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all")[0]["corrections"]


@pytest.fixture(scope="module", autouse=True)
def names_are_mapped(net):
    net.map_exact_names("h1")


# ---- the referrer's words ----

@pytest.mark.parametrize("name", ["临床诊断", "临床诊断意见", "简要病史", "临床表现", "检查目的", "术前病理诊断", "Clinical findings", "Reason for study"])
def test_the_referrers_words_are_no_text_of_the_report(net, name):
    patient = net.patient()
    rows = [("TX", name, HISTORY), ("TX", "检查所见", "两肺清晰。")]
    imaging = dict(category=[dict(coding=[dict(code="RAD")])])
    findings = section("检查", element("DE04.30.019.00", "检查项目代码", "胸部CT平扫") + element("DE04.50.131.00", "检查所见", "两肺清晰。"))
    for content in (as_hl7(patient, "胸部CT平扫", rows, section="CT", referral=HISTORY),
                    as_fhir(patient, "胸部CT平扫", rows, **imaging),
                    as_cda(patient, "C0006", "检查报告", section(name, f"<text>{HISTORY}</text>") + findings),
                    as_cda(patient, "C0006", "检查报告", findings + section("其他", element("DE05.01.025.00", name, HISTORY))),
                    table([patient.report(项目名称="胸部CT平扫", 检查所见="两肺清晰。", **{name: HISTORY})])):
        assert texts_of(report_of(net, content)) == "两肺清晰。", content


def test_a_clinical_diagnosis_within_a_text_is_no_impression(net):
    report = report_of(net, as_hl7(net.patient(), "胸部CT平扫", [("TX", "报告", "CLINICAL DIAGNOSIS: cancer. IMPRESSION: clear lungs.")], section="CT"))
    assert report["impression"] == "clear lungs."


def test_a_report_with_only_the_referrers_words_has_no_result(net):
    (one,) = read(net, as_hl7(net.patient(), "胸部CT平扫", [("ST", "临床诊断", "右肺癌")], section="CT", referral="右肺癌"))
    assert one["action"] == "hold"


def test_a_file_is_not_shown_with_the_referrers_suspicion(net):
    patient = net.patient()
    send(net, as_hl7(patient, "胸部CT平扫", [("ST", "临床诊断", "右肺癌"), FILE], section="CT", referral="右肺癌"))
    shown = line(net, patient, "胸部CT")
    assert "PDF" in shown and "右肺癌" not in shown


@pytest.mark.parametrize("rows", [[FILE], []], ids=["file", "status"])
def test_a_later_message_leaves_the_text_alone(net, rows):
    patient = net.patient()
    send(net, as_hl7(patient, "颅脑CT平扫", [("TX", "检查所见", "左额部新月形高密度影。")], section="CT", referral="头晕待查"))
    net.order("h2", patient, ["颅脑CT平扫"]).accept().sign()
    send(net, as_hl7(patient, "颅脑CT平扫", rows, section="CT", referral="头晕待查", reported=day(1) + "1005"))
    assert "左额部新月形高密度影" in line(net, patient, "颅脑CT平扫")
    assert notices(net, patient) == []


# ---- days ----

def result(name, days, time="0800", value="4.1"):
    return "NM", name, value, "mmol/L", day(days) + time


def collection_times(report):
    return {item["name"]: (item.get("collected_at") or report["examined_at"])[:16].translate(str.maketrans("", "", "-T:")) for item in report["items"]}


def test_a_result_of_another_day_keeps_its_time(net):
    patient = net.patient()
    rows = [result("钾", 5), result("钠", 1, "0700"), result("氯", 1, "0900"), result("钙", 5, "0830")]
    expected = {"钾": day(5) + "0830", "钙": day(5) + "0830", "钠": day(1) + "0900", "氯": day(1) + "0900"}
    one_order = as_hl7(patient, "电解质", rows, collected="")
    two_orders = message(patient, order(patient, "电解质", rows[::3], collected=""), order(patient, "电解质二", rows[1:3], collected=""))
    for content in one_order, two_orders:
        report = report_of(net, content)
        assert collection_times(report) == expected
        assert report["examined_at"].startswith(day(1, "%F"))


def test_a_collection_time_wins(net):
    patient = net.patient()
    content = message(patient, order(patient, "电解质", [result("钾", 2)], collected=day(3) + "0600"), order(patient, "电解质二", [result("钠", 1)], collected=""))
    assert collection_times(report_of(net, content)) == {"钾": day(3) + "0600", "钠": day(3) + "0600"}


def test_a_culture_of_several_days_stays_one_specimen(net):
    rows = [("ST", "细菌鉴定", "大肠埃希菌", "", day(3) + "0800"), ("ST", "头孢曲松", "R", "", day(1) + "0800")]
    assert set(collection_times(report_of(net, as_hl7(net.patient(), "尿培养", rows, collected=""))).values()) == {day(1) + "0800"}


def test_an_earlier_normal_value_does_not_end_an_alarm(net):
    patient = net.patient()
    send(net, as_hl7(patient, "电解质", [result("钾", 3, value="6.9")], collected=day(3) + "0800", reported=day(3) + "1000", number="C"),
         as_hl7(patient, "电解质", [result("钾", 5), result("钠", 1, value="140")], collected=""))
    page = net.order("h2", patient, ["钾"])
    assert "请先评估患者" in page.text and not page.preselected()


# ---- titles and measurements ----

FORMATS = [as_hl7, as_fhir, as_fhir_panel, as_table, as_laboratory_cda]


@pytest.mark.parametrize("write", FORMATS)
def test_the_title_decides_the_kind(net, write):
    net.run("h1", "map", "PA", "LAB.PALB", codes=(0, 1))
    titles = {"常规心电图": "EP.ECG", "12 Lead ECG": "EP.ECG", "心脏彩超": "US.HEART", "24小时动态心电图": "EP.HOLTER", "胸部CT平扫": "CT.CHEST.PLAIN"}
    for title, code in titles.items():
        report = report_of(net, write(net.patient(), title, [("NM", "PA", "200", "mg/L"), *ECG[::2]]))
        assert report["kind"] == "imaging", title
        assert [item.get("code", "") for item in report["items"]] == [code, "", "", ""], title
    assert report_of(net, write(net.patient(), "骨密度", [("NM", "T值", "-2.8")]))["kind"] == "imaging"


@pytest.mark.parametrize("write", FORMATS)
def test_a_title_that_only_mentions_an_examination_does_not(net, write):
    for title in "胃镜前检查", "放射免疫", "CT核酸", "心电图室血常规":
        report = report_of(net, write(net.patient(), title, [("NM", "血红蛋白", "131", "g/L")]))
        assert (report["kind"], report["items"][0]["code"]) == ("laboratory", "LAB.HGB"), title


def test_no_laboratory_name_of_the_catalog_is_an_examination(net):
    catalog = pathlib.Path("policy/catalog")
    titles = {row[4] for row in csv.reader((catalog / "catalog.csv").open()) if row[1].startswith("LAB.")}
    titles |= {name for row in csv.reader((catalog / "orders.csv").open()) if row[1].startswith("LAB.") for name in row[0].split("|")}
    patient = net.patient()
    reports = read(net, "".join(as_hl7(patient, title, [("NM", "数值", "1")], number=f"N{i}-") for i, title in enumerate(titles)))
    assert len(reports) == len(titles) > 1000
    assert [one["service"] for one in reports if one["kind"] == "imaging"] == []


def test_a_specimen_or_a_pathologist_overrules_the_title(net):
    assert report_of(net, as_hl7(net.patient(), "HRV", [("NM", "Ct值", "24")], specimen="咽拭子"))["kind"] == "laboratory"
    assert report_of(net, as_hl7(net.patient(), "胃镜", [("TX", "病理诊断", "慢性胃炎")]))["kind"] == "pathology"


def test_a_panel_under_the_same_number_stays_the_laboratorys(net):
    patient = net.patient()
    orders = [order(patient, "常规心电图", ECG), order(patient, "血常规", [("NM", "血红蛋白", "131", "g/L")])]
    rows = [patient.row("心率", "38", 单位="bpm", 组合名称="常规心电图"), patient.row("血红蛋白", "131", 单位="g/L", 组合名称="血常规")]
    for content in message(patient, *orders), message(patient, *orders[::-1]), table(rows), table(rows[::-1]):
        reports = read(net, content)
        assert {(report["kind"], report["items"][0]["code"]) for report in reports} == {("imaging", "EP.ECG"), ("laboratory", "LAB.HGB")}


def test_the_conclusion_of_a_document_is_the_impression(net):
    for panel in "", "测量值":
        assert report_of(net, as_fhir(net.patient(), "常规心电图", ECG, panel, conclusion="急性下壁心肌梗死"))["impression"] == "急性下壁心肌梗死"


# ---- the line ----

@pytest.mark.parametrize("write", FORMATS)
def test_a_line_without_an_impression_lists_the_rows(net, write):
    patient = net.patient()
    send(net, write(patient, "常规心电图", ECG))
    page = net.order("h2", patient, ["心电图"])
    assert page.accepts and f"分析：{BLOCK} 心率：38" in page.text
    assert not any(one.get("findings") for one in net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all")[0]["results"])


@pytest.mark.parametrize("write", [as_hl7, as_table])
def test_a_bone_density_keeps_its_t_score(net, write):
    """The row BMD has the code of the examination itself."""
    patient = net.patient()
    send(net, write(patient, "骨密度", [("NM", "T值", "-3.1"), ("NM", "BMD", "0.68", "g/cm2")]))
    shown = line(net, patient, "骨密度")
    assert shown.count("T值：-3.1") == shown.count("0.68") == 1, shown


def test_a_status_never_stands_for_the_findings(net):
    patient = net.patient()
    send(net, as_hl7(patient, "胸部CT平扫", [FILE]))
    shown = line(net, patient, "胸部CT平扫")
    assert "结果见附件" in shown and "审核" not in shown, shown


def test_a_gross_description_does_not_stand_alone(net):
    patient = net.patient()
    send(net, as_hl7(patient, "冰冻切片", [("TX", "肉眼所见", "甲状腺组织一块"), ("ST", "冰冻报告意向", "乳头状癌")], section="SP"))
    assert "甲状腺组织一块 冰冻报告意向：乳头状癌" in line(net, patient, "冰冻切片")


def test_a_line_with_an_impression_stays_short(net):
    patient = net.patient()
    send(net, as_hl7(patient, "常规心电图", [*ECG[:2], ("TX", "诊断结论", "窦性心动过缓")]))
    shown = line(net, patient, "心电图")
    assert "窦性心动过缓" in shown and "心率" not in shown


def test_whoever_accepted_it_hears_of_a_corrected_row(net):
    patient = net.patient()
    send(net, as_hl7(patient, "常规心电图", [*ECG[:2], ("TX", "分析", "窦性心动过缓")]))
    net.order("h2", patient, ["心电图"]).accept().sign()
    send(net, as_hl7(patient, "常规心电图", ECG, reported=day(1) + "1100", status="C"))
    (notice,) = until("the notice is there", lambda: notices(net, patient))
    assert notice["state"] == "changed"


@pytest.mark.parametrize("title, rows", [("胸部筛查套餐甲", [FILE]), ("胸部筛查套餐乙", [("NM", "剂量长度乘积", "327")])], ids=["file", "measurement"])
def test_an_unmapped_examination_is_shown_and_follows_its_mapping(net, title, rows):
    patient = net.patient()
    send(net, as_hl7(patient, title, rows, section="CT"))
    page = net.order("h2", patient, ["胸部CT"])
    assert page.launched["interrupt"] and not page.accepts and NOTHING not in page.text

    assert title in [one["name"] for one in net.run("h1", "import", "--unmapped", codes=(0, 1))]
    net.run("h1", "map", "--retry", code_of(patient, title), "CT.CHEST.PLAIN", codes=(0, 1))
    net.settle()
    assert net.order("h2", patient, ["胸部CT"]).accepts


def test_a_correction_does_not_withdraw_an_unmapped_examination(net):
    patient = net.patient()
    send(net, as_hl7(patient, "胸部筛查套餐丙", [("NM", "剂量长度乘积", "327")], section="CT"))
    send(net, as_hl7(patient, "胸部筛查套餐丙", [("NM", "剂量长度乘积", "372")], section="CT", reported=day(1) + "1100", status="C"))
    results = net.ask("h2", "lookup", patient, [], all=True)["results"]
    assert {(one["name"], one["status"]) for one in results} == {("胸部筛查套餐丙", "corrected"), ("剂量长度乘积", "corrected")}, results


# ---- similar examinations ----

def test_a_report_of_the_orders_modality_and_region_is_shown(net):
    # Each case has the report, the order, whether the line shows the report, and whether it interrupts.
    cases = [("头颅CTA", "头颅CT", True, True), ("颅脑MRA", "颅脑MRI", True, True), ("肾脏血管彩超", "肾脏彩超", True, True),
             ("腰椎间盘CT", "腰椎CT", True, True), ("头颅CT平扫", "头颅CTA", True, False), ("胸部CT平扫", "胸部CT增强", True, False),
             ("头颅CTA", "胸部CT", False, False), ("头颅CTA", "颅脑MRI", False, False), ("颈部血管彩超", "甲状腺彩超", False, False)]
    patients = [net.patient() for _ in cases]
    net.publish("h1", [patient.examination(case[0], f"第{patient.serial}份印象", days=3) for patient, case in zip(patients, cases)], codes=(0, 1))
    seen = []
    for patient, (report, ordered, *_) in zip(patients, cases):
        page = net.order("h2", patient, [ordered])
        is_shown = f"第{patient.serial}份印象" in page.text.partition("外院近 30 天")[0]
        assert is_shown != (NOTHING in page.text), (report, ordered)
        seen.append((report, ordered, is_shown, page.launched["interrupt"]))
    assert seen == cases


# ---- a source's sample ----

def test_a_source_whose_sample_gives_no_report_is_not_saved(net):
    patient = net.patient()
    unread = net.file("mdm.hl7", message(patient, order(patient, "常规心电图", ECG), kind="MDM^T02"))
    assert "no report was read" in run_at(net.home("h1"), "--lang", "en", "source", "add", "ecg", unread, "--yes", codes=(1,)).stderr
    assert not any(one.get("name") == "ecg" for one in net.run("h1", "source", "list", codes=(0, 1)))

    (trial,) = net.run("h1", "source", "add", "ecg", net.file("oru.hl7", as_hl7(patient, "12 Lead ECG", ECG)), "--yes")
    assert [(test["name"], test["item"] or test["suggestion"]) for test in trial["tests"]] == [("12 Lead ECG", "EP.ECG")]
    assert any(one.get("name") == "ecg" for one in net.run("h1", "source", "list"))
