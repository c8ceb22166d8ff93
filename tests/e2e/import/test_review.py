# Tier: change
# Goal: the operator sees every mapping, confirms or changes it on a page or in a workbook, and the hospitals that used a
# wrong result are told.  A confirmation holds only for the items that she saw, and a hosted clinic has only its own rows.
# Method: h1 publishes and hosts h3, and h2 orders.  openpyxl reads and edits the workbooks.
"""All patients, codes and values are made up."""
import html
import os
import pathlib
import re
import shutil

import pytest

import openpyxl
from harness import ALLIANCE, WORK
from http_node import Node
from network import Network
from nodes import until
from session import Session

HOME = pathlib.Path(ALLIANCE, "h1")


@pytest.fixture(scope="module")
def net():
    net = Network(WORK, HR_HOSTED="h1", HR_WITNESSES="2")

    # 7001 is a blood gas analyzer's potassium, which an earlier release took for serum.  No report has 9999.
    (HOME / "codemap.csv").write_text("sender,system,local_code,item,unit,specimen\n*,*,7001,LAB.K,,blood\n*,*,1002,LAB.NA,,\n*,*,1003,LAB.CL,,\n"
                                      "*,*,0042,LAB.UREA,,\n*,*,9999,LAB.MG,,\nh3,*,K01,LAB.K,,\n", encoding="utf-8")
    net.map_exact_names("h1")
    return net


@pytest.fixture(scope="module")
def host(net):
    return Node(net.home("h1"))


@pytest.fixture(scope="module")
def first(net):
    """The patient whose potassium h2 has accepted.  The reports of three others are published with hers."""
    first, second, third, villager = (net.patient() for _ in range(4))
    net.publish("h1", [result(first, "7001", "钾离子", "4.37", specimen="动脉血", panel="血气", interval="3.5-5.3")]
                + [result(patient, "1002", "钠", "141.3") for patient in (second, third)]
                + [result(second, "1003", "氯", "101.7"), result(second, "0042", "=1+1", "5.19")])
    net.publish("h1", [second.examination("CT平扫", "未见异常。", 2, 检查部位="胸部"), third.examination("彩超(肝胆)", "未见异常。", 2)])
    net.publish("h1", [result(villager, "K01", "血钾", "3.91")], "--member", "h3")
    net.run("h1", "map", "--orders", net.file("orders.csv", "医嘱代码,医嘱名称,类别,开单次数\nJ1,电解质,检验,9\nJ2,肝功3项,检验,70\nY1,阿莫西林胶囊,西药,99\n"
                                              "S1,人工全髋关节置换术,手术项目,1\nQ1,某某套盒,其他,1\nQ2,某某功能项,其他,1\n"))
    net.order("h2", first, ["钾"]).accept()
    return first


class Operator:
    """An operator at the page Codes.  `rows` has the place and the text of each row, by the row's title."""

    def __init__(self, host, *options):
        self.session = Session.of_new_token(host, "operator", "--name", "jyk", *options)

    def load(self, reply):
        self.html = reply.text
        self.text = html.unescape(re.sub("<[^>]*>", " ", self.html))
        self.fields = {name: html.unescape(value) for name, value in re.findall(r'<input type=hidden name=(\w+) value="?([^">]*)', self.html)}
        cells = re.findall(r"<tr><th scope=row>((?:(?!<tr>).)*?name=title(\d+) .*?)(?=<tr>|</table>)", self.html, re.S)
        self.rows = {self.fields["title" + at].strip(): (at, " ".join(html.unescape(re.sub("<[^>]*>", " ", text)).split())) for text, at in cells}
        return self

    def get(self, path):
        return self.load(self.session.get(path))

    def post(self, path, **fields):
        return self.load(self.session.post(path, **fields))

    def show(self, which="laboratory", **fields):
        return self.post("/codes/list", list=which, **fields)

    def save(self, *ticked, changes={}, shown=None):
        rows, fields = shown or (self.rows, self.fields)
        marks = {"ok" + rows[title][0]: "1" for title in ticked} | {"new" + rows[title][0]: item for title, item in changes.items()}
        return self.post("/codes/list", **fields | marks | {"proof": self.session.proof})

    def upload(self, path, content):
        return self.load(self.session.upload(path, content))

    def agree(self):
        return self.load(self.session.post_multipart("/codes/agreed", decisions=self.fields["decisions"]))

    def confirmed(self, which="laboratory"):
        return {title for title, (_, text) in self.show(which).rows.items() if re.search(r"20\d\d-\d\d-\d\d", text)}


def result(patient, code, name, value, unit="mmol/L", specimen="血清", panel="生化", interval=""):
    return patient.row(name, value, 项目代码=code, 单位=unit, 标本类型=specimen, 检查项目=panel, 参考范围=interval)


def code_map():
    return (HOME / "codemap.csv").read_text(encoding="utf-8")


def task(net, kind):
    return " ".join(one["text"] for one in net.todo("h1") if one.get("kind") == kind)


def items(net, patient, *codes):
    return {one["asked"]: one["value"] for one in net.ask("h2", "lookup", patient, list(codes))["results"]}


def codes_are_reviewed_on_the_page(net, host, first):
    # The lists show what the hospital sends, the most frequent first, and a task names the row that is now read otherwise.
    page = Operator(host).get("/codes")
    assert list(page.rows) == ["1002 钠", "0042 =1+1", "1003 氯", "7001 钾离子", "K01 血钾", "9999"], page.text
    assert all(word in page.rows["7001 钾离子"][1] for word in ("血气", "动脉血", "mmol/L 3.5-5.3", " 1 Potassium LAB.K", "now read as", "LAB.BG.K")), page.rows
    assert "7001 钾离子" in task(net, "mappings_disputed") and list(page.show("tasks").rows) == ["7001 钾离子"], net.todo("h1")
    assert list(page.show(search=" sodium").rows) == ["1002 钠"] and list(page.show(search="血气").rows) == ["7001 钾离子"], page.text
    assert "CT.CHEST.PLAIN" in page.show("imaging").rows["CT平扫 CT平扫"][1] and "US.GALLBLADDER" in page.rows["彩超(肝胆) 彩超(肝胆)"][1], page.rows
    assert list(page.show("order").rows) == ["J2 肝功3项", "J1 电解质", "Q1 某某套盒", "Q2 某某功能项"], page.rows

    # A confirmation needs a name and an item, and leaves the code map alone.  So does an answer for a whole category.
    before = code_map()
    assert "J2 肝功3项 is left as it is" in page.save("J1 电解质", "J2 肝功3项").text and page.confirmed("order") == {"J1 电解质"}, page.text
    assert "9999 is left as it is" in page.show().save("1002 钠", "9999").text and code_map() == before, page.text
    assert page.confirmed() == {"1002 钠"} and list(page.rows)[-1] == "1002 钠", page.rows
    assert re.findall(r'name=category value="(.*?)"', page.get("/dictionary").html) == ["其他"], page.text
    assert "in effect: 2" in page.post("/dictionary", category="其他").text, page.text
    assert page.confirmed("order") == {"J1 电解质"} and "no item" in page.rows["Q1 某某套盒"][1], page.rows
    assert "Confirmed: 2 of 11 named tests" in page.get("/setup").text, page.text
    assert "make up 25 % of all results" in page.text, page.text

    # A change waits for her second word, keeps the row's conditions, and reaches the hospital that used the result.
    before = code_map()
    assert "no item of this name" in page.show().save(changes={"7001 钾离子": "某某"}).text and "decisions" not in page.fields, page.text
    assert "gets a notice" in page.save(changes={"7001 钾离子": "全血钾（血气）"}).text and code_map() == before, page.text
    assert "are saved" in page.agree().text and code_map().endswith('\n"","","7001","LAB.BG.K","","血液"\n'), (page.text, code_map())
    net.settle()
    assert items(net, first, "LAB.K", "LAB.BG.K") == {"LAB.BG.K": "4.37"}
    until("h2 has a notice", lambda: net.run("h2", "recall", "list", codes=(0, 1)))
    assert " 1 Potassium in whole blood" in page.get("/codes").rows["7001 钾离子"][1] and not task(net, "mappings_disputed"), page.rows
    assert "LAB.AST" in page.show("order").save(changes={"J2 肝功3项": "丙氨酸氨基转移酶；谷草转氨酶"}).text and page.agree().confirmed("order") == {"J1 电解质", "J2 肝功3项"}, page.text
    assert [one["item"] for one in net.ask("h1", "lookup", first, ["J2"])["items"]] == ["LAB.ALT", "LAB.AST"]

    # A stated serum outranks the confirmed row, and a unit is still checked.
    serum, timed = net.patient(), net.patient()
    net.publish("h1", [result(serum, "7001", "钾离子", "4.4"), result(timed, "1002", "钠", "140", unit="min")], codes=(1,))
    assert items(net, serum, "LAB.K", "LAB.BG.K") == {"LAB.K": "4.4"} and items(net, timed, "LAB.NA") == {}

    # The daemon notices an edit by itself.  A page from before the edit confirms nothing.
    stale = page.show("order").rows, page.fields
    net.run("h1", "map", "电解质", "钾+钠", "--system", "order")
    net.run("h1", "map", "某某套盒", "铁蛋白", "--system", "order")
    until("a task names the row", lambda: "J1 电解质" in task(net, "mappings_lapsed"))
    assert "after this copy" in page.save("Q1 某某套盒", shown=stale).text and page.confirmed("order") == {"J2 肝功3项"}, page.text
    assert page.save("J1 电解质").confirmed("order") == {"J1 电解质", "J2 肝功3项"} and not task(net, "mappings_lapsed")

    # A clinic sees only its own rows, and a key of the host's does nothing.
    clinic = Operator(host, "--member", "h3").get("/codes")
    assert list(clinic.rows) == ["K01 血钾"] and not clinic.show("order").rows, clinic.text
    assert "no such row" in clinic.save("1003 氯", shown=(page.show().rows, page.fields)).text and "1003 氯" not in page.confirmed()
    return page, clinic


def download(net, *options):
    net.run("h1", *options, "map", "--xlsx", net.work + "/list.xlsx")
    return openpyxl.load_workbook(net.work + "/list.xlsx")


def filled(net, book, **cells):
    """Write cells that are named as items_1003, and return the path of the copy."""
    rows = {row[2].value: row for row in book.worksheets[0].iter_rows(min_row=2)}
    for name, value in cells.items():
        column, code = name.split("_")
        rows[code][[cell.value for cell in rows["code"]].index(column)].value = value
    book.save(net.work + "/filled.xlsx")
    return net.work + "/filled.xlsx"


def codes_are_reviewed_in_a_workbook(net, host, first, page, clinic):
    # The workbook keeps texts as they are, and only its marked and changed rows take effect, after a summary.
    old, book = download(net), download(net)
    cells = {cell.value: cell.data_type for row in book.worksheets[0].iter_rows() for cell in row}
    assert cells["=1+1"] == cells["0042"] == "s" and not [text for text in cells for word in (first.card, first.name, "4.37", "141.3") if word in str(text)], cells
    assert net.run("h1", "map", "--review", filled(net, book)) == [{"changes": 0, "confirmations": 0, "refused": 0, "saved": False}]
    before, confirmed = code_map(), page.confirmed()
    path = filled(net, book, confirm_1003="是", items_0042="尿酸", confirm_K01="maybe", confirm_9999="yes")
    assert net.run("h1", "map", "--review", path, codes=(1,)) == [{"changes": 1, "confirmations": 2, "refused": 2, "saved": False}], net.last
    assert "0042 =1+1: Urea LAB.UREA → Uric acid LAB.UA" in page.upload("/codes/upload", pathlib.Path(path).read_bytes()).text, page.text
    assert code_map() == before and Operator(host).confirmed() == confirmed
    assert page.agree().confirmed() == confirmed | {"1003 氯", "0042 =1+1"} and code_map() == before + '"","","0042","LAB.UA","",""\n', code_map()

    # An old copy undoes nothing, whether it confirms a former item or changes a row that was confirmed since.
    before, path = code_map(), filled(net, old, confirm_0042="yes", items_1003="镁")
    assert net.run("h1", "map", "--review", path, "--yes", codes=(1,))[0]["refused"] == 2 and code_map() == before, net.last
    assert "LAB.UA" in page.show().rows["0042 =1+1"][1] and {"1003 氯", "0042 =1+1"} <= page.confirmed(), page.rows

    # A clinic's workbook has its own rows, and the host's workbook changes no other row in the clinic's hands.
    assert [row[2] for row in download(net, "--member", "h3").worksheets[0].iter_rows(min_row=3, values_only=True)] == ["K01"]
    assert "attachment" in clinic.session.get("/codes/workbook").headers["Content-Disposition"]
    path = filled(net, download(net), items_1003="镁", items_K01="-")
    clinic.upload("/codes/upload", pathlib.Path(path).read_bytes()).agree()
    assert code_map() == before + '"h3","","K01","-","",""\n' and clinic.confirmed() == {"K01 血钾"}, (code_map(), clinic.rows)

    # A change against the row's name is refused, and the others take effect.  The way out that the refusal names ends the old item.
    before, path = code_map(), filled(net, download(net), items_1002="镁", items_0042="尿素")
    assert "1002 钠 is left as it is: its name may mean another test." in page.show().save(changes={"1002 钠": "镁"}).text and "decisions" not in page.fields, page.text
    assert net.run("h1", "map", "--review", path, "--yes", codes=(1,))[0] == {"changes": 1, "confirmations": 1, "refused": 1, "saved": True}, net.last
    assert code_map() == before + '"","","0042","LAB.UREA","",""\n' and "LAB.NA" in page.show().rows["1002 钠"][1], code_map()
    later = net.patient()
    net.publish("h1", [result(later, "1003", "氯", "99.5")])
    assert items(net, later, "LAB.CL") == {"LAB.CL": "99.5"}
    assert "are saved" in page.show().save(changes={"1003 氯": "-"}).agree().text, page.text
    net.settle()
    assert "99.5" not in items(net, later, "LAB.CL").values()

    # A suggestion stands in the page's one table and in the workbook, but a yes beside it is no answer.  Nor is an erased item.
    config = HOME / "config.yaml"
    config.write_text(config.read_text().replace("\nmap: exact\n", "\n"))
    patients = [net.patient() for _ in range(3)]
    net.publish("h1", [result(patient, "2001", "总胆固醇", "4.8") for patient in patients]
                + [result(patients[0], "2002", "铁", "18.2"), result(patients[0], "2003", "某某指数", "7", unit="")], codes=(1,))
    assert "Suggestion: Total cholesterol" in page.get("/codes").rows["2001 总胆固醇"][1], page.rows
    assert page.html.count("<table") == 1 and " checked" not in page.html
    assert list(Operator(host).show(search="?").rows) == ["2001 总胆固醇", "2002 铁", "2003 某某指数"]
    book, before = download(net), code_map()
    suggestion, = [row[11] for row in book.worksheets[0].iter_rows(values_only=True) if row[2] == "2001"]
    path = filled(net, book, confirm_2001="是", confirm_0042="是", items_0042=None)
    assert net.run("h1", "map", "--review", path, "--yes", codes=(1,))[0]["refused"] == 2, net.last
    assert "its item was erased" in net.last.stderr and code_map() == before, net.last

    # A ticked suggestion is a change.  The repair prints only its totals, and a row says if it did not help.
    page.fields["suggested" + page.rows["2001 总胆固醇"][0]] = suggestion
    page.save(changes={"2002 铁": "铁", "2003 某某指数": "无"}).agree()
    assert "3 corrected" in page.text and patients[1].report()["报告单号"] not in page.text, page.text
    assert suggestion in page.rows["2001 总胆固醇"][1] and "unmapped" not in page.rows["2001 总胆固醇"][1], page.rows
    assert "still unmapped" in page.rows["2002 铁"][1], page.rows
    assert "no item" in page.rows["2003 某某指数"][1], page.rows
    iron, = [code for code in net.run("h1", "import", "--unmapped") if code["local_code"] == "2002"]
    assert "its unit belongs to another test" in iron["advice"], iron

    # The cache has nothing of a patient and is built again, and a backup has the confirmations.
    kept = "".join(path.read_text(encoding="utf-8") for path in (*HOME.glob("codes/*"), HOME / "confirmations.tsv"))
    assert not [word for word in (first.card, first.name, "4.37", "141.3", "未见异常") if word in kept]
    confirmed = page.confirmed()
    shutil.rmtree(HOME / "codes")
    net.run("h1", "map", "--update")
    assert page.confirmed() == confirmed and "7001 钾离子" in page.rows, page.rows
    net.run("h1", "backup", net.work + "/backup", "--unencrypted")
    net.run("copy", "restore", net.work + "/backup", codes=(0, 1))
    assert pathlib.Path(net.home("copy"), "confirmations.tsv").read_bytes() == (HOME / "confirmations.tsv").read_bytes()
    assert not os.path.exists(net.home("copy") + "/codes")


def test_codes_are_reviewed(net, host, first):
    page, clinic = codes_are_reviewed_on_the_page(net, host, first)
    codes_are_reviewed_in_a_workbook(net, host, first, page, clinic)
