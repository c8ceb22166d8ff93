# Tier: change
# Goal: an operator connects a database, a vendor's XML and HL7 messages, and answers a notice, without a shell.
# A confirmed note lets another hospital preselect the result.
# Method: two nodes; it fills in the forms in Chromium.  HR_PICTURES=FOLDER keeps screenshots.
"""Sets up three sources in a browser."""
import base64
import json
import os
import pathlib
import re
import sqlite3
from xml.sax.saxutils import escape

import pytest

from harness import WORK, needs_odbc
from http_node import Node, wait_for
from messages import card
from network import ago

pytestmark = needs_odbc("SQLite3")
NOTE, PASSWORD = "报告可在<b>二楼</b>领取", "pw-4711"
CARDS, DAY = [card(n) for n in range(1, 8)], ago(1)[:10]
work = pathlib.Path(WORK)


@pytest.fixture(scope="module")
def issuer(net):
    return Node(net.home("h1"))


@pytest.fixture(scope="module")
def asker(net):
    return Node(net.home("h2"))


@pytest.fixture(scope="module")
def browser(issuer, browser):
    """The operator of h1 has signed in."""
    browser.open(issuer.url + "/zh")
    fill(browser, token=issuer.token("operator")["token"])
    click(browser, "form button")
    return browser


def text(browser):
    return browser.value("document.body.innerText")


def click(browser, selector):
    element = f"document.querySelector({json.dumps(selector)})"
    assert browser.value(f"!!{element}"), (selector, text(browser))
    browser.loaded(lambda: browser.value(f"{{const e={element}; if (e.form) e.form.noValidate=true; e.click()}}"))


def choose(browser, selector, value):
    element = f"document.querySelector({json.dumps(selector)})"
    assert browser.value(f"{element}.value={json.dumps(value)}; {element}.value") == value, (selector, text(browser))


def fill(browser, **fields):
    for name, value in fields.items():
        choose(browser, f"[name={name}]", value)


def attach(browser, content):
    browser.value(f"{{const d=new DataTransfer(); d.items.add(new File([{json.dumps(content)}], 'sample')); document.querySelector('[type=file]').files=d.files}}")


def picture(browser, name):
    if "HR_PICTURES" in os.environ:
        browser.call("Emulation.setDeviceMetricsOverride", width=1366, height=1100, deviceScaleFactor=1, mobile=False)
        pathlib.Path(os.environ["HR_PICTURES"], name + ".png").write_bytes(base64.b64decode(browser.call("Page.captureScreenshot")["data"]))


def confirm(browser):
    browser.value("document.querySelectorAll('[value=routine]').forEach(e => e.click())")
    click(browser, "[value=confirm]")
    assert browser.value("location.pathname") == "/sources", text(browser)


def wait_for_page(browser, issuer, path, words):
    wait_for(words, lambda: browser.open(issuer.url + path) or words in text(browser))


def open_source(browser, issuer, name):
    wait_for_page(browser, issuer, "/sources/of/" + name.encode().hex(), name)


def potassium(asker, patient):
    def found():
        answer = asker.run("lookup", "--patient", "RI:" + CARDS[patient], "--item", "LAB.K", codes=(0, 1, 2))
        return [r for r in answer[0]["results"] if r.get("value") == "4.3" and r["decisions"]]
    return wait_for(f"the result of patient {patient} arrives", found)[0]


def insert(patient, status, note):
    with sqlite3.connect(work / "lis.db") as db:
        db.execute("CREATE TABLE IF NOT EXISTS V (BGDH, XM, SFZH, BBMC, CJSJ, SHSJ, BGZT, XMMC, JYJG, JLDW, CKFW, BGBZ, XGSJ)")
        for test in ("钾", "4.3", "mmol/L", "3.5-5.3"), ("钠", "140", "mmol/L", "137-147"), ("院内指数", "2", "", "1-3"):
            db.execute("INSERT INTO V VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?)",
                       (f"R{patient}", "王建国", CARDS[patient], "血清", f"{DAY} 07:30:00", f"{DAY} 09:00:00", status, *test, note, f"{DAY} 09:0{patient}:00"))


def connect_a_database(browser, issuer, asker):
    for patient, note in enumerate([NOTE, NOTE, "标本轻度溶血"]):
        insert(patient, "3", note)
    browser.open(issuer.url + "/sources")
    click(browser, "a.main")
    fill(browser, name="检验系统", driver="SQLite3", address=str(work / "lis.db"), query="V", password=PASSWORD)
    click(browser, ".fields button")
    assert "参考区间 3.5-5.3" in text(browser) and "huren source" not in text(browser), ("the preview comes before the answers", text(browser))
    click(browser, "[value=confirm]")
    assert "尚未保存" in text(browser), ("open questions prevent the confirmation", text(browser))
    choose(browser, "[aria-label='报告状态 3']", "final")
    fill(browser, changed="XGSJ")
    click(browser, "[value=refresh]")
    picture(browser, "source")
    html = browser.value("document.documentElement.outerHTML")
    assert not any(secret in html for secret in (PASSWORD, "王建国", *CARDS)), "the page shows no password or patient"
    assert "文本编码" in text(browser) and "UTF-8" in text(browser), ("the encoding is shown", text(browser))
    assert all(words in text(browser) for words in (NOTE, "可发布 3", "3.5-5.3", "一律提醒医师")), ("the trial is shown", text(browser))
    choose(browser, "[aria-label=钠]", "no")
    confirm(browser)
    wait_for("a routine note allows preselection", lambda: potassium(asker, 0)["preselected"])
    assert "报告可在二楼领取" in json.dumps(potassium(asker, 0), ensure_ascii=False), "the routine note is shown, without its markup"
    shown = asker.run("lookup", "--patient", "RI:" + CARDS[0], "--all")[0]["results"]
    assert [bool(r.get("item")) for r in shown if r.get("value") == "140"] == [False], ("a declined mapping is not made", shown)
    assert not potassium(asker, 2)["preselected"], "haemolysis prevents preselection"


def new_status(browser, issuer, asker):
    insert(3, "4", "患者自述服用补钾剂")
    open_source(browser, issuer, "检验系统")
    click(browser, "[value=read]")
    wait_for_page(browser, issuer, "/sources", "读取 4 份报告 = 已发布 3 + 等待 1 + 拒收 0")
    picture(browser, "sources")
    click(browser, ".tell button")
    choose(browser, "[aria-label='报告状态 4']", "final")
    click(browser, "[value=confirm]")
    wait_for_page(browser, issuer, "/sources", "已发布 4 + 等待 0")
    assert not potassium(asker, 3)["preselected"], "a note that nobody confirmed prevents preselection"


def faults(browser, issuer, asker):
    def change(sql, notice):
        with sqlite3.connect(work / "lis.db") as db:
            db.executescript(f"BEGIN; {sql}; COMMIT;")
        open_source(browser, issuer, "检验系统")
        click(browser, "[value=read]")
        wait_for_page(browser, issuer, "/sources", notice)
    change("DELETE FROM V WHERE BGDH > 'R0'", "3 份已发布的报告消失")
    click(browser, "[value=keep]")
    wait_for_page(browser, issuer, "/sources", "1 个正常")
    assert potassium(asker, 1)["status"] == "final", "a kept report stands"
    change("ALTER TABLE V DROP COLUMN CKFW; ALTER TABLE V RENAME TO W", "无法读取数据库")
    click(browser, ".tell button")
    fill(browser, query="W")
    click(browser, ".fields button")
    assert "CKFW" in text(browser), ("a lost column is named", text(browser))
    fill(browser, further_code="9", further_meaning="status=withdrawn")
    confirm(browser)
    change("UPDATE W SET BGZT = '9'", "1 个正常")
    wait_for("a code that the sample lacked withdraws the report", lambda: {"withdrawn"} == {
        r["status"] for r in asker.run("lookup", "--patient", "RI:" + CARDS[0], "--all", codes=(0, 1, 2))[0]["results"]})


def sample(browser, issuer, name, content, folder=""):
    browser.open(issuer.url + "/sources/new/file")
    fill(browser, name=name, folder=folder)
    attach(browser, content)
    click(browser, ".fields button")


def document(browser, issuer, asker):
    def report(patient):
        return (f"<Report><ReportNo>X{patient}</ReportNo><PatientId>P{patient}</PatientId><PatientName>王建国</PatientName><SampleType>血清</SampleType>"
                f"<CollectTime>{DAY} 07:30:00</CollectTime><Item ItemName='钾' Result='4.3' Unit='mmol/L' RefRange='3.5-5.3'/></Report>")
    sample(browser, issuer, "检验系统", report(4))
    assert "已有同名" in text(browser), ("a source is not replaced by mistake", text(browser))
    sample(browser, issuer, "外送", report(4), os.path.abspath(issuer.home) + "/store")
    assert "数据目录之外" in text(browser), ("the data directory cannot be watched", text(browser))
    sample(browser, issuer, "外送", report(4))
    confirm(browser)
    open_source(browser, issuer, "外送")
    click(browser, "[value=token]")
    token = re.search(r"hr_\w+", text(browser))[0]
    soap = f"<s:Envelope xmlns:s='urn:x'><s:Body><Send>{escape(report(5))}</Send></s:Body></s:Envelope>".encode("gb18030")
    reply = issuer.send("POST", "/api/v1/results", soap, token)
    assert reply.status == 200 and "X5" in reply.text, ("the token posts for its source", reply)
    stray = issuer.token("source", "--name", "other")["token"]
    assert issuer.send("POST", "/api/v1/results", soap, stray).status == 503, "a token without a source stores nothing"
    open_source(browser, issuer, "外送")
    picture(browser, "one")
    attach(browser, f"病历号,姓名,身份证号\nP5,王建国,{CARDS[5]}\n")
    click(browser, "[value=patients]")
    assert "等待中报告 1 份" in text(browser), ("the patient table is accepted", text(browser))
    assert potassium(asker, 5)["report_id"] == "X5", "the posted report arrives"


def messages(browser, issuer, asker):
    stamp = DAY.replace("-", "")
    message = (f"MSH|^~\\&|LIS2|H1|||{stamp}100000||ORU^R01|1|P|2.5.1\rPID|1||{CARDS[6]}^^^^RI||王建国\r"
               f"OBR|1||M1|P1^生化|||{stamp}073000||||||||血清||||||||||F\rNTE|1||周日照常取单\rOBX|1|NM|2823-3^钾^LN||4.3|mmol/L|3.5-5.3|N|||F\r")
    sample(browser, issuer, "LIS2", message)
    confirm(browser)
    issuer.send("POST", "/api/v1/results", message.encode(), issuer.token("integration")["token"])
    wait_for("the profile of MSH-3 makes the note routine", lambda: potassium(asker, 6)["preselected"])
    open_source(browser, issuer, "LIS2")
    click(browser, "[value=remove]")
    assert "该来源已删除" in text(browser), ("the removal is reported as done", text(browser))
    wait_for_page(browser, issuer, "/sources/of/" + b"LIS2".hex(), "没有这个数据来源")
    wait_for_page(browser, issuer, "/sources", "2 个数据来源")


def test_three_sources_are_set_up(browser, issuer, asker):
    connect_a_database(browser, issuer, asker)
    new_status(browser, issuer, asker)
    faults(browser, issuer, asker)
    document(browser, issuer, asker)
    messages(browser, issuer, asker)


def test_culture(browser, issuer):
    rows = "".join(f"C1,{CARDS[0]},王建国,{DAY} 07:30,痰,痰培养,痰培养,肺炎克雷伯菌,阳性,{drug}\n" for drug in ("头孢他啶,R", "亚胺培南,S"))
    sample(browser, issuer, "微生物", "报告单号,身份证号,姓名,采样时间,标本类型,检验目的,项目名称,细菌名称,结果,drugNameCn,grade\n" + rows)
    picture(browser, "culture")
    assert "未读取的列：drugNameCn, grade" in text(browser) and "看起来就在这一列" in text(browser), ("lost drugs are counted and asked about", text(browser))
    choose(browser, "[aria-label=drugNameCn]", "item_name")
    choose(browser, "[aria-label=grade]", "flags")
    click(browser, "[value=refresh]")
    assert "未读取的列" not in text(browser) and "看起来就在这一列" not in text(browser), ("the answers bring the drugs", text(browser))


def test_the_table_of_meanings(browser, issuer):
    findings, impression = "右侧基底节区见团片状高密度影，周围见水肿带。", "右侧基底节区脑出血。"
    rows = "".join(f"S{n},{CARDS[n]},王建国,{DAY} 07:30,头颅CT平扫,{findings},{impression},{n}\n" for n in (0, 1))
    sample(browser, issuer, "放射", "报告单号,身份证号,姓名,检查时间,检查项目,检查结论,检查所见,is_warn\n" + rows)
    assert f"检查所见 {impression}" in text(browser) and "检出的细菌" not in text(browser) and not browser.value("!!document.querySelector('td .tag.red')"), text(browser)
    choose(browser, "[aria-label=危急值标志]", "7")
    choose(browser, "[aria-label=检查所见（描述）]", "5")
    choose(browser, "[aria-label=检查结论（诊断）]", "6")
    click(browser, "[value=confirm]")
    assert browser.value("location.pathname") == "/sources/draft", ("a changed table is shown before it is saved", text(browser))
    assert f"检查所见 {findings}" in text(browser), ("the texts have changed places", text(browser))
    click(browser, "[value=next]")
    assert browser.value("document.querySelector('td .tag.red').innerText") == "危急值", text(browser)
    picture(browser, "meanings")
    confirm(browser)
    fields = {column["heading"]: column["field"] for column in issuer.run("source", "add", "放射")[0]["columns"]}
    assert [fields[heading] for heading in ("检查结论", "检查所见", "is_warn")] == ["findings", "impression", "critical"]
