# Tier: change
# Goal: a hospital teaches its order names once, by `map --orders` or on a page, and is asked only for the rest.
"""The order dictionary.  All codes and names are made up."""
import os
import re

import pytest

from harness import WORK
from http_node import Node
from network import Network
from nodes import until
from session import Session

TABLE = """某县医院医嘱字典
医嘱代码;医嘱名称;类别;包含项目;标本;开单次数
J1;血细胞分析(急诊);检验;;;900
J2;肾功5项;检验;尿素、肌酐、尿酸、葡萄糖、β2微球蛋白、静脉采血;;800
J3;肝功3项;检验;;;700
J4;甲胎蛋白(东区);检验;;;5
J5;癌胚抗原(东区);检验;;;5
J6;淀粉酶;检验;;尿液;4
J7;叶酸;检验;;;3
J8;<b>贫血组合;检验;铁蛋白;;2
;;;某某因子;;
Y1;叶酸;西药;;;60
Y2;阿莫西林胶囊;;;;50
"""


@pytest.fixture(scope="module")
def net():
    return Network(WORK, hospitals=1)


@pytest.fixture(scope="module")
def patient(net):
    return net.patient()


def items(net, patient, line):
    answer = net.ask("h1", "lookup", patient, [line, "LAB.LI"])
    return [(one.get("item") or "?").removeprefix("LAB.") for one in answer["items"] if one["ordered"] == 0]


def upload(net, table, codes=(0,)):
    path = net.file("orders.csv", "")
    with open(path, "wb") as out:
        out.write(table.encode("gbk"))
    return net.run("h1", "map", "--orders", path, codes=codes)


def code_map(net):
    with open(net.home("h1") + "/codemap.csv", encoding="utf-8") as rows:
        return rows.read()


def test_a_dictionary_is_surveyed_and_completed(net, patient):
    survey = upload(net, TABLE)[0]
    assert [one["name"] for one in survey["skipped"]] == ["叶酸", "阿莫西林胶囊"], survey
    assert [(one.get("name"), one.get("word"), one["orders"]) for one in survey["questions"]] == [("肝功3项", None, 1), (None, "东区", 2), ("某某因子", None, 1)], survey
    assert items(net, patient, "J2") == items(net, patient, "肾功5项") == ["UREA", "CREA", "UA", "GLU", "B2M"]
    assert items(net, patient, "J6") == ["U.AMY"] and items(net, patient, "淀粉酶") == ["AMY"]
    assert items(net, patient, "J7") == items(net, patient, "叶酸") == ["FOLATE"] and items(net, patient, "Y1") == ["?"]
    assert items(net, patient, "J3") == ["?"] and items(net, patient, "J8") == ["FERR", "?"]

    # The page asks the same questions, and an answer about a name holds for its code.
    operator = Session.of_new_token(Node(net.home("h1")), "operator", "--name", "IT")
    shown = operator.get("/dictionary").text
    assert "answer 3 questions" in shown and "&#60;b&#62;贫血组合" in shown and "<b>贫血组合" not in shown and not re.search("<input[^>]* checked", shown), shown
    assert re.search(rf'action=\S*/dictionary>\s*<input type=hidden name=proof value="?{operator.proof}', shown), shown
    shown = operator.post("/dictionary", name0="肝功3项", means0=["LAB.ALT", "LAB.AST", "GGT"], word1="东区", means1="ignore",
                          name2="某某因子", means2="无此项目").text
    assert "in effect: 2" in shown and "no item or panel" in shown and "answer 1 question" in shown, shown
    assert items(net, patient, "J3") == ["ALT", "AST", "GGT"] and items(net, patient, "J4") == ["AFP"] and items(net, patient, "铁蛋白(东区)") == ["FERR"]
    assert "阿莫西林" not in shown and "fees: 2</button>" in shown, shown
    # The button that lists the skipped rows saves the answers too, and a bad one costs no other.
    shown = operator.post("/dictionary", word0="西区", means0="无此词", name1="某某组合", means1="钾+钠", skipped="1").text
    assert 'name=change value="阿莫西林胶囊"' in shown and "in effect: 1" in shown and shown.count("unknown word") == 1, shown
    assert items(net, patient, "某某组合") == ["K", "NA"] and "西区" not in code_map(net)
    headed = net.order("h1", patient, ["J3", "J2,J4"]).text
    assert headed.count("肝功3项") == 1 and "肾功5项" not in headed, headed

    # The same table adds nothing and keeps a correction.  A changed row replaces its meaning, and a bad table changes nothing.
    net.run("h1", "map", "J1", "血常规+CRP", "--system", "order")
    before = code_map(net)
    upload(net, TABLE)
    upload(net, "代码,价格\n1,2\n", codes=(2,))
    assert "no column of order names" in net.last.stderr and code_map(net) == before
    changed = TABLE.replace("尿素、肌酐、尿酸、葡萄糖、β2微球蛋白、静脉采血", "").replace("J7;叶酸", "J7;某某试验") + "J6;铁蛋白;检验;;;1\n"
    assert "11 orders" in operator.get(operator.upload("/dictionary/file", changed).headers["Location"]).text
    assert "CYSC" in items(net, patient, "J2") and items(net, patient, "J7") == items(net, patient, "J6") == ["?"]
    assert items(net, patient, "J1")[-1] == "CRP" and items(net, patient, "J3") == ["ALT", "AST", "GGT"]

    # Each code of a repeated name counts, and keeps its own category and answer.
    net.run("h1", "map", "N3", "钾", "--system", "order")
    survey = upload(net, "代码,名称,类别\nN1,某甲,检验\nN2,某甲,检验\nN3,某甲,检验\nLAB.NA,某甲,检验\nN4,某甲,西药\nN5,某甲,西药\n")[0]
    assert [one["orders"] for one in survey["questions"]] == [2] and survey["skipped"] == 2 * [{"name": "某甲", "drug": True}], survey
    assert [one["items"] for one in survey["understood"]] == [["LAB.K"], ["LAB.NA"]], survey

    # A name that only resembles another test's gets no choices, and neither does a panel of another specimen.
    UNLIKE = ["HTLV核酸检测", "肿瘤常规6", "彩超(胰脾)", "生化20", "肝功7项(尿)"]
    asked = upload(net, "\n".join(["医嘱名称", "肝功7项", *UNLIKE]))[0]["questions"]
    choices = {one["name"]: one["choices"] for one in asked if "name" in one}
    assert "LAB.ALT" in choices["肝功7项"] and not any(choices[name] for name in UNLIKE), choices
    shown = operator.get("/dictionary").text
    assert "彩超(胰脾)</b> is which examination?" in shown and "肝功7项</b> includes which tests?" in shown, shown

    # A panel whose members vary is asked about, whether it is in the dictionary, within another panel, or only ordered.
    asked = upload(net, "代码,名称,包含项目\nV1,凝血五项(急诊),\nV2,血常规,\nV3,感染三项,CRP、血沉、IL-6\nV4,某某套餐,钾、肝癌三项\nV5,OGTT,\n")[0]["questions"]
    assert [one["name"] for one in asked] == ["凝血五项(急诊)", "肝癌三项的其余项目"], asked
    assert asked[0]["choices"] == ["LAB.PT", "LAB.INR", "LAB.APTT", "LAB.TT", "LAB.FIB", "LAB.DDIMER.ANY"], asked
    net.ask("h1", "lookup", patient, ["V1", "尿常规", "风湿四项"])
    until("a task names the panel", lambda: "风湿四项" in str(net.todo("h1")))
    shown = operator.get("/dictionary").text
    assert shown.count("includes which tests?") == 3 and 'value="LAB.ASO"' in shown and "尿常规" not in str(net.todo("h1")), shown
    shown = operator.post("/dictionary", name0="凝血五项(急诊)", means0=asked[0]["choices"], name1="肝癌三项的其余项目", means1="-",
                          name2="风湿四项", means2=["LAB.ASO", "RF+CRP+抗CCP抗体"]).text
    assert "in effect: 3" in shown and "includes which tests?" not in shown and "?" not in items(net, patient, "V4"), shown
    until("the task no longer names them", lambda: not {"V1", "风湿四项"} & set(net.run("h1", "status", codes=(0, 1))[0]["unknown_orders"]))


def test_another_table_in_between_hides_no_change(net, patient):
    laboratory, radiology = "代码,名称,类别,包含项目\nT1,{},检验,\nT2,某丙组合,检验,{}\nT3,镁,检验,\nT4,某丁,{},\n", "代码,名称\nR1,胸部CT平扫\n"
    upload(net, laboratory.format("血钾", "钾、钠", "西药"))
    os.remove(net.home("h1") + "/dictionary.json")  # Earlier releases kept only the table.
    net.run("h1", "map", "T3", "镁+磷", "--system", "order")

    changed = laboratory.format("奇怪检查", "钾、钠、氯", "检验")
    upload(net, radiology)
    assert [one["name"] for one in upload(net, changed)[0]["questions"]] == ["奇怪检查", "某丁"]
    assert [items(net, patient, code) for code in ("T1", "T2", "T3")] == [["?"], ["K", "NA", "CL"], ["MG", "PHOS"]]

    net.run("h1", "map", "某丁", "钙", "--system", "order")
    upload(net, radiology)
    upload(net, changed)
    assert items(net, patient, "T4") == ["CA"]
