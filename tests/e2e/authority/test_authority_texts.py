# Tier: change
# Goal: an item that a list's further sheet excludes, and a failure that only a round's footnote states, reach the physician's verdict.
# So does a sheet of failures.  The second signer sees what the uploader saw.  A second consortium, made on a page, gets its figures.
# Method: a network of two hospitals and two signers, whose officials work in Chromium.
"""SHOTS, in the environment: a folder that gets a picture of each page."""
import base64
import os
import pathlib

import openpyxl
import pytest

from browser import SIZES, Browser, shown
from founded import Founded
from harness import needs
from network import BEGUN, ago
from nodes import until

pytestmark = needs("chromium")
UNITS = {"LAB.K": "mmol/L", "LAB.NA": "mmol/L", "LAB.CYSC": "mg/L", "LAB.CRP": "mg/L"}


@pytest.fixture(scope="module")
def net(work):
    net = Founded(work)
    for name in "h1", "h2":
        net.invite(name, "420581")
    net.admit("h1", "h2")
    net.assess(["h1", "h2"], UNITS)
    net.official("signers", "--add", "wang", "--threshold", "2", "--no-passphrase", "--out", work)
    return net


class Desk(Browser):
    """An official's browser."""

    def __init__(self, net):
        super().__init__(pathlib.Path(net.work, "profile"))
        self.net, self.url = net, net.system("authority")[0].rstrip("/")

    def sign_in(self, language, role="official"):
        self.language = language
        self.call("Network.clearBrowserCookies")
        self.open(f"{self.url}/{language}")
        self.fill(token=self.net.run("authority", "token", "new", "--role", role)[0]["token"])
        self.click("form[action='/login'] button")

    def fill(self, **fields):
        for name, text in fields.items():
            self.value(f"document.querySelector('[name={name}]').value = {text!r}")

    def choose(self, selector, path):
        field = self.call("Runtime.evaluate", expression=f"document.querySelector({selector!r})")["result"]["objectId"]
        self.call("DOM.setFileInputFiles", objectId=field, files=[path])

    def answer(self, text, meaning):
        """Choose an answer to the question about this text, of which none is preselected."""
        number = self.value(f"[...document.querySelectorAll('input[name^=text]')].find(field => field.value.startsWith({text!r})).name")[4:]
        assert self.value(f"document.querySelectorAll('[name=choice{number}]:checked').length") == 0
        self.value(f"document.querySelector('[name=choice{number}][value=\"{meaning}\"]').click()")

    def questions(self):
        return self.value("[...document.querySelectorAll('input[name^=text]')].map(field => field.value)")

    def sign(self, signer):
        self.choose("input[name=key]", f"{self.net.work}/{signer}.key")
        self.click("button[value=sign]")

    def look(self, name):
        """Check the page's layout, and return its text."""
        assert not (faults := list(shown(self, self.language, *SIZES[0], False))), faults
        if "SHOTS" in os.environ:
            picture = self.call("Page.captureScreenshot", captureBeyondViewport=True)["data"]
            pathlib.Path(os.environ["SHOTS"], name + ".png").write_bytes(base64.b64decode(picture))
        return self.value("document.body.innerText")


@pytest.fixture(scope="module")
def desk(net):
    desk = Desk(net)
    yield desk
    desk.close()


def waiting_drafts(net):
    return [task["about"] for task in net.run("authority", "todo", codes=(0, 1)) if task.get("kind") == "draft"]


def second_signer_reads(net, desk, kind):
    """Follow the first page to the draft, sign it, and return the draft's text."""
    until("the draft is a task", lambda: waiting_drafts(net) == [kind])
    desk.sign_in("en")
    assert "a draft waits for you" in desk.look(kind + "-first")
    desk.click(f"main a[href$='#{kind}']")
    text = desk.look(kind + "-second")
    desk.sign("wang")
    until("the task ends", lambda: waiting_drafts(net) == [])
    net.settle()
    return text


def verdicts(net, issuer, asker, *items):
    patient = net.patient()
    net.publish(issuer, [patient.row(item, "4.1", 互认项目代码=item, 单位=UNITS[item], 标本类型="血清") for item in items])
    results = net.ask(asker, "lookup", patient, items)["results"]
    return {result["item"]: "must" in [one["verdict"] for one in result["decisions"]] for result in results}


def test_an_excluded_item_is_not_recognized(net, desk):
    book = openpyxl.Workbook()
    book.remove(book.active)
    for name, item in ("互认项目", "胱抑素C"), ("留院自查", "C反应蛋白"):
        sheet = book.create_sheet(name)
        sheet.append(["序号", "项目名称"])
        sheet.append([1, item])
    book.save(f"{net.work}/list.xlsx")

    desk.sign_in("zh")
    desk.open(desk.url + "/govern/items")
    desk.choose("#list input[name=file]", f"{net.work}/list.xlsx")
    desk.fill(territory="420581", mark="县HR", citation="第1号", limit="15天")
    desk.value("document.querySelector('#list input[name=announced]').click()")
    desk.click("#list button")
    assert desk.questions() == ["留院自查"]
    desk.look("policy-question")
    desk.answer("留院自查", "no")
    desk.click(".acts button")
    desk.look("policy-rows")
    desk.click(".acts button:last-of-type")
    desk.sign("official")

    draft = second_signer_reads(net, desk, "policy").splitlines()
    assert any("留院自查" in line and "C反应蛋白" in line and "NOT recognized" in line for line in draft), draft
    assert any("互认项目" in line and "胱抑素C" in line for line in draft), draft
    until("all hold the list", lambda: all(net.network(name)["packs"] == net.network("authority")["packs"] for name in ("h1", "h2")))
    assert verdicts(net, "h1", "h2", "LAB.CYSC", "LAB.CRP") == {"LAB.CYSC": True, "LAB.CRP": False}


def test_a_footnoted_failure_is_not_recognized(net, desk):
    note = "注：留空者成绩欠佳。"
    desk.sign_in("zh")
    desk.open(desk.url + "/govern/quality")
    desk.choose("input[name=file]", net.file("round.csv", f"单位名称,钾,钠\nh1院,,合格\n外地甲医院,合格,合格\n外地乙医院,合格,合格\n{note}\n"))
    desk.fill(organiser="provincial", date=ago(3)[:10])
    desk.click(".form > button")
    assert "h2院" in desk.look("quality-question"), "the member without a row is not named"
    desk.value("document.querySelector('[name=rest_not_ours]').click()")
    desk.answer(note, "-")
    desk.answer("空白", "no")
    desk.click(".acts button")
    desk.look("quality-draft")
    desk.sign("official")

    draft = second_signer_reads(net, desk, "quality")
    assert note in draft and "h2院" in draft, draft
    assert verdicts(net, "h1", "h2", "LAB.K", "LAB.NA") == {"LAB.K": False, "LAB.NA": True}


def test_a_sheet_of_failures_reaches_the_physician(net, desk):
    def upload(heading):
        book = openpyxl.Workbook()
        book.active.append(["医院名称", "合格项目"])
        book.active.append(["h2院", "钠"])
        sheet = book.create_sheet("附件2")
        for row in ["未过关名单"], ["序号", "医院名称", heading], [1, "h1院", "钠"], ["制表人：何平 审核人：马文静"]:
            sheet.append(row)
        book.save(f"{net.work}/round.xlsx")
        desk.choose("input[name=file]", f"{net.work}/round.xlsx")
        desk.fill(organiser="provincial", date=ago(2)[:10])
        desk.click(".form > button")

    desk.sign_in("zh")
    desk.open(desk.url + "/govern/quality")
    desk.value("document.querySelector('details.upload').open = true")
    upload("项目名称")
    refusal = desk.look("failures-refused")
    assert "工作表“附件2”第 3 行" in refusal and "不合格项目" in refusal, refusal
    upload("不合格项目")
    assert len(desk.questions()) == 1 and "附件2 第 1 行" in " ".join(desk.look("failures-question").split())
    desk.answer("未过关名单", "yes")
    desk.click(".acts button")
    assert "读取了哪些行" in (draft := desk.value("document.body.innerText")) and "表格从" not in draft
    desk.look("failures-draft")
    desk.sign("official")

    desk.sign_in("zh", "official,commission")
    assert "有草稿等待您签署" in desk.look("failures-task")
    desk.click("main a[href$='#quality']")
    assert "h1院 的钠" in desk.look("failures-second")
    desk.sign("wang")
    net.settle()
    assert verdicts(net, "h1", "h2", "LAB.NA") == {"LAB.NA": False}


def test_a_second_consortium_gets_its_figures(net, desk):
    names = {"h1": "城东医共体", "h2": "西乡/南岭 医共体（二）"}
    desk.sign_in("zh", "official,commission")
    for code, name in names.items():
        desk.open(f"{desk.url}/govern/member/{code}")
        desk.fill(new_alliance="甲、乙")
        desk.click("button[value=edit]")
        assert "不能含有" in desk.look("alliance-refused")
        desk.fill(new_alliance=name)
        desk.click("button[value=edit]")
    assert all(name in desk.look("alliance-draft") for name in names.values())
    desk.sign("official")
    desk.sign("wang")
    net.settle()

    patient = net.patient()
    net.publish("h1", [patient.row("胱抑素C", "0.8", 互认项目代码="LAB.CYSC", 单位="mg/L", 标本类型="血清")])
    decision = net.ask("h2", "lookup", patient, ["LAB.CYSC"], person="D1")["results"][0]["decisions"][0]
    net.call("h2", "outcome", decision=decision["decided"], person="D1", what="recognized")

    def is_counted():
        net.run("authority", "figures", "--update", codes=(0, 1))
        rows = net.run("authority", "figures", "--month", f"{BEGUN:%Y-%m}", "--by", "alliance", codes=(0, 1))
        return any(row.get("alliance") == names["h2"] and row["recognized"] == 1 for row in rows)
    until("the acceptance is counted", is_counted)

    desk.open(desk.url + "/commission")
    assert "调整后" not in desk.look("overview")
    desk.click("a[href$='/alliance']")
    link = desk.value(f"[...document.querySelectorAll('tbody th a')].find(a => a.innerText.startsWith({names['h2']!r})).getAttribute('href')")
    desk.click(f"a[href='{link}']")
    assert names["h2"] in desk.look("alliance-figures")
    hospitals = desk.value("[...document.querySelectorAll('tbody th')].map(cell => cell.innerText).join()")
    assert "h2院" in hospitals and "h1院" not in hospitals
    desk.click("tbody a.n")
    assert names["h2"] in (cases := desk.look("alliance-cases")) and "胱抑素" in cases, cases


def test_a_members_remark_governs_its_row(net):
    table = net.file("members.csv", "机构代码,机构名称,医院等级,备注\nh1,h1院,二级甲等,拟于明年调整\nh2,h2院,二级甲等,\n")
    net.run("authority", "network", "edit", "--table", table, "--draft", codes=(2,))
    assert "拟于明年调整" in net.last.stdout + net.last.stderr
    said = net.draft("edit", "--table", table, "--means", "拟于明年调整=no")
    assert "h2院" in said and "h1院" not in said and "拟于明年调整" in said, said
