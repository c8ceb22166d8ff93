# Tier: change
# Goal: a word that Huren does not know never hides a result, and what is not understood is never preselected.
# Method: two nodes, and seeded reports whose rows and unread columns are renamed to nonsense.
import json
import random

import pytest

from harness import SEED
from network import ago

REMARK, USUAL = "未识别的字段", ("照常", "正常开")
REPORTS = {
    ("电解质", "血清"): "钾,4.1,mmol/L,3.5-5.3;钠,140,mmol/L,137-147;氯,101,mmol/L,99-110;钙,2.3,mmol/L,2.11-2.52",
    ("血常规", "全血"): (
        "白细胞计数,5.2,10^9/L,3.5-9.5;红细胞计数,4.4,10^12/L,3.8-5.1;血红蛋白,135,g/L,115-150;红细胞压积,42,%,35-45;"
        "平均红细胞体积,90,fL,82-100;平均血红蛋白量,30,pg,27-34;平均血红蛋白浓度,330,g/L,316-354;血小板计数,210,10^9/L,125-350"),
    ("血脂", "血清"): "总胆固醇,4.1,mmol/L,0-5.2;甘油三酯,1.0,mmol/L,0-1.7",
    ("C反应蛋白", "血清"): "C反应蛋白,2.4,mg/L,0-6",
    ("血培养", "全血"): "培养时间,2天,,;血培养,金黄色葡萄球菌,,",
    ("尿培养", "尿液"): "尿培养,培养2天无细菌生长,,",
}
ELECTROLYTES, BLOOD_COUNT = list(REPORTS)[:2]


@pytest.fixture(scope="module")
def rng():
    return random.Random(SEED)


def nonsense(rng):
    return "".join(rng.choices("魑魅魍魉饕餮貔貅", k=4))


def rows(patient, kind, rename=lambda name: name, **columns):
    return [patient.row(rename(name), value, 报告名称=kind[0], 标本类型=kind[1], 单位=unit, 参考范围=reference, **columns)
            for name, value, unit, reference in (text.split(",") for text in REPORTS[kind].split(";"))]


def connect(net, name, **columns):
    sample = [row for kind in REPORTS for row in rows(net.patient(), kind, **columns)]
    path = net.file("sample.csv", "\n".join(",".join(line) for line in [sample[0], *(row.values() for row in sample)]))
    net.run("h1", "source", "add", name, path, "--column=报告名称=service", "--yes")


def results(net, patient):
    return [r for r in net.run("h2", "lookup", "--patient", "RI:" + patient.card, "--all")[0]["results"] if r.get("value")]


def tasks(net):
    return [task["text"] for task in net.todo("h1") if "has a new value" in task["text"]]


def test_renamed_reports(net, rng):
    unread = {nonsense(rng): "", nonsense(rng): "0"}
    connect(net, "lis", **unread)
    drawn, table = [], []
    for kind in REPORTS:
        for renames in True, False:
            patient = net.patient()
            new = {heading: rng.choice(["1", "7", "Y", nonsense(rng)]) for heading in unread} if not renames or rng.random() < 0.5 else unread
            table += rows(patient, kind, (lambda name: nonsense(rng)) if renames else str, **new)
            drawn.append((patient, kind[0], renames, new))
    net.publish("h1", table, "--sender", "lis", codes=(1,))  # Some names have no item.
    for patient, title, renames, new in drawn:
        page, shown = net.order("h2", patient, [title]), results(net, patient)
        assert not any(words in page.text for words in USUAL) and not page.preselected(), (title, page.text)
        assert shown and all((REMARK in (r.get("note") or "")) == (new is not unread) for r in shown), shown
        assert not any(len(cell) > 1 and cell in json.dumps(shown, ensure_ascii=False) for cell in new.values()), "a long cell is not repeated"
        assert any(r["critical"] for r in shown) == (title == "血培养"), shown
    assert any(words in net.order("h2", drawn[0][0], ["血培养"]).text for words in USUAL), "another test is ordered as usual"


def test_one_unmapped_row(net, rng):
    patient = net.patient()
    whole = rows(patient, BLOOD_COUNT)
    net.publish("h1", [*whole, whole[0] | {"项目名称": nonsense(rng)}], "--sender", "lis", codes=(1,))
    page = net.order("h2", patient, ["血常规"])
    assert page.preselected() and "无法" not in page.text and "不完整" not in page.text, page.text


def test_urgent_flag(net):
    """The flag is set on a report that a physician has used, and the operator then declines its column."""
    connect(net, "urgent", JZBZ="0")
    patient = net.patient()
    net.publish("h1", rows(patient, ELECTROLYTES, JZBZ="0"), "--sender", "urgent")
    net.order("h2", patient, ["钾"]).accept().sign()
    net.publish("h1", rows(patient, ELECTROLYTES, JZBZ="1"), "--sender", "urgent")
    page = net.order("h2", patient, ["钠"])
    assert REMARK in page.text and "JZBZ" not in page.text and not page.preselected(), page.text
    assert any("JZBZ" in text for text in tasks(net)), tasks(net)
    assert [c["heading"] for c in net.run("h1", "source", "add", "urgent")[0]["columns"] if c.get("suggestion")] == ["JZBZ"]
    net.run("h1", "source", "add", "urgent", "--column=JZBZ=-", "--yes")
    assert not any("JZBZ" in text for text in tasks(net)), tasks(net)
    net.publish("h1", rows(patient, ELECTROLYTES, JZBZ="1"), "--sender", "urgent")
    assert net.order("h2", patient, ["钠"]).preselected()
    assert [r["value"] for r in results(net, patient)] == ["4.1", "140", "101", "2.3"], results(net, patient)
    assert not [r for r in net.run("h2", "recall", "list", codes=(0, 1)) if "4.1" in str(r)], net.last.stdout


def test_waiting_reports(net):
    """Two patients share a report number, and a third one's age belongs to a child."""
    first, second, child = net.patient(), net.patient(), net.patient()
    table = [row | {"报告单号": "7"} for patient in (first, second) for row in rows(patient, ELECTROLYTES, 保密级别="1")]
    net.publish("h1", table, "--sender", "lis", codes=(1,))
    for patient in first, second:
        text = net.order("h2", patient, ["钾"]).text
        assert "尚未发布" in text and not any(words in text for words in (*USUAL, "保密", "暂不提供", "4.1")), text
    net.publish("h1", rows(child, ELECTROLYTES, 年龄="3"), "--sender", "lis", codes=(1,))
    assert any("age" in task["text"].split() and "no valid ID" not in task["text"] for task in net.todo("h1") if task["kind"] == "patients"), net.todo("h1")


def test_stale_age_under_a_hospital_number(net):
    patient = net.patient()
    age = int(ago(1)[:4]) - int(patient.card[6:10]) + 6
    net.publish("h1", [patient.row("钠", "140", days=2, 患者编号="P77")], codes=(0, 1))
    net.publish("h1", [patient.row("钾", "4.1", 患者编号="P77", 年龄=str(age)) | {"身份证号": ""}], codes=(0, 1))
    assert {r["value"]: r["doubtful"] for r in results(net, patient)} == {"140": False, "4.1": True}, results(net, patient)


def test_nested_preview(net):
    drugs = [{"antibiotic": name, "outcome": rating} for name, rating in (("青霉素", "耐药"), ("万古霉素", "敏感"))]
    test = {"项目名称": "尿培养", "结果": "阳性", "organisms": [{"细菌名称": "屎肠球菌", "drugs": drugs}]}
    path = net.file("nested.json", json.dumps(net.patient().report(标本类型="尿液", tests=[test])))
    answers = "--column=antibiotic=item_name", "--column=outcome=value", "--column=细菌名称=organism", "--column=项目名称=item_name", "--column=结果=value"
    preview = net.run("h1", "source", "add", "nested", path, *answers, "--yes")[0]["preview"][0]["results"]
    published = net.run("h1", "import", "--sender", "nested", path, "--dry-run", codes=(0, 1))[0]["items"]
    assert [(r["name"], r["value"]) for r in preview] == [(r["name"], r["value"]) for r in published] and "万古霉素" in str(preview), (preview, published)
