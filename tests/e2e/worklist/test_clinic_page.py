# Tier: change
# Goal: a clinic's doctor uploads a sheet with mistakes, corrects them in place, types a blood count, publishes and prints.
# Her reports stay hers, are erased with their patient, and are asked for again after the host's restore.
# A second clinic mends each kind of mistake after another hospital has accepted or disputed the report.
# Method: h1 hosts h3 and h4; Chromium fills in the page, and h2 looks up.  HR_PICTURES=FOLDER keeps screenshots.
import datetime
import io
import pathlib
import re
import shutil
import subprocess
import zipfile

import pytest

import mending
from harness import ALLIANCE, WORK
from http_node import Node, wait_for
from messages import BEGUN, card
from network import Network
from screen import click, element, fill, look, upload
from session import Session
from settle import settle

A, DAY = pathlib.Path(ALLIANCE), f"{BEGUN - datetime.timedelta(days=1):%F}"
WRONG = card(1)[:16] + str((int(card(1)[16]) + 1) % 10) + card(1)[17]
SHEET = [f"王秀英,{WRONG},{DAY} 08:05,血常规,全血,血红蛋白,128,g/L,115-150,",
         f"李建国,{card(2)},{DAY} 08:20,血糖,血清,葡萄糖,7.8,,3.9-6.1,",
         f"周玉梅,{card(4)},{DAY} 08:40,肾功能,血清,尿素,5.1,mmol/L,2.6-7.5,A4",
         ",,,,,肌酐,8..1,umol/L,57-97,",
         f"<i>刘长河,{card(5)},{DAY} 08:10,电解质,血清,钾,2.4,mmol/L,3.5-5.3,A5",
         f"<i>刘长河,{card(5)},{DAY} 08:10,电解质,血清,钠,140,mmol/L,137-147,A5"]


@pytest.fixture(scope="module")
def net():
    net = Network(WORK, HR_WITNESSES="2", HR_HOSTED="h1 h1")
    net.map_exact_names("h1")
    return net


@pytest.fixture(scope="module")
def host(net):
    return Node(net.home("h1"))


@pytest.fixture(scope="module")
def other(net):
    return Node(net.home("h2"))


@pytest.fixture(scope="module")
def token(host):
    return host.token("doctor,operator", "--member", "h3", "--name", "A001")["token"]


@pytest.fixture(scope="module")
def browser(host, token, browser):
    """The doctor of h3 has signed in, and opened her page."""
    sign_in(host, browser, token)
    return browser


def says(browser, *words):
    text = browser.value("document.body.innerText")
    assert all(w in text for w in words), (f"the page says {words}", text)
    assert not re.search(r"huren|LAB\.|HTTP|yaml|--|/tmp", text), ("it has no word of a program", text)


def others_see(other, patient, *values, doubtful=False):
    assert not settle(A)
    results = other.run("lookup", "--patient", f"RI:{card(patient)}", "--all")[0]["results"]
    seen = {f"{r.get('item')} {r['value']} {r['unit']}" for r in results if r.get("value")}
    assert seen == set(values), (f"another hospital sees {values}", seen)
    assert any(r.get("doubtful") for r in results if r.get("value")) == doubtful, (f"doubtful is {doubtful}", results)


def sign_in(host, browser, token):
    browser.open(host.url + "/")
    fill(browser, "[name=token]", token)
    click(browser, "[action='/login'] button")
    browser.open(host.url + "/zh")
    click(browser, "nav [href='/today']")


@pytest.fixture(scope="module")
def headings(browser):
    """The first two lines of the page's template."""
    data = browser.value("fetch('/today/template').then(r => r.arrayBuffer()).then(x => [...new Uint8Array(x)])")
    book = zipfile.ZipFile(io.BytesIO(bytes(data)))
    title, *headings = sorted(re.findall(r"<t>(.*?)</t>", book.read("xl/sharedStrings.xml").decode()), key=lambda t: "每个结果" not in t)
    return title + "\n" + ",".join(headings)


def correct_a_sheet(host, other, browser, headings):
    upload(browser, "a,b,c", "1,2,3")
    says(browser, "没有找到报告")
    browser.open(host.url + "/today")
    upload(browser, "报告单号,身份证号,项目名称,结果", "1,2,钾,4.1")
    says(browser, "没有找到报告", "采样时间")
    browser.open(host.url + "/today")
    upload(browser, headings, *SHEET)
    says(browser, "3 份请修改", "号码有误", "没有填单位", "不是数字", "危急值", "<i>刘长河　钾 2.4 ↓↓")
    assert "2.4 ↓↓" in browser.value("[...document.querySelectorAll('td b.bad')].map(e => e.innerText).join()"), "a critical value is red"
    look(browser, "mistakes")
    others_see(other, 5)
    neighbour = Session.of_new_token(host, "operator", "--member", "h4")
    for path in "/today", browser.value(element(browser, "td a") + ".pathname"):
        assert "王秀英" not in neighbour.get(path).text, "another clinic sees nothing"
    fill(browser, ".wrong", card(1), "王秀英")
    click(browser, "[name=publish]")
    says(browser, "1 份已发布", "1 份待发布")
    fill(browser, ".wrong", "mmol/L", "李建国")
    fill(browser, ".wrong", "81", "周玉梅")
    browser.value(element(browser, ".wrong", "周玉梅") + ".focus()")
    browser.loaded(lambda: browser.key("Enter", 13))
    says(browser, "3 份待发布")
    click(browser, "[name=publish]")
    upload(browser, headings, *SHEET)
    says(browser, "4 份报告", "4 份已发布")
    others_see(other, 1, "LAB.HGB 128 g/L")
    others_see(other, 2, "LAB.GLU 7.8 mmol/L")
    others_see(other, 4, "LAB.UREA 5.1 mmol/L", "LAB.CREA 81 umol/L")


def type_and_print(host, other, browser):
    for name, text in ("patient", "黄桂芳"), ("number", card(3)), ("LAB.WBC", "6.8"), ("LAB.HGB", "108"):
        fill(browser, f"#typing [name='{name}']", text)
    assert "↓" in browser.value(element(browser, "#typing") + ".innerText"), "the clinic's interval marks the value"
    look(browser, "typing")
    click(browser, "#typing button")
    click(browser, "a.btn", "黄桂芳")
    says(browser, "108 ↓", "115-150")
    browser.open(host.url + "/today")
    click(browser, "[name=publish]")
    others_see(other, 3, "LAB.WBC 6.8 10^9/L", "LAB.HGB 108 g/L")
    click(browser, "[form=paper]", "黄桂芳")
    assert all(w in browser.value("document.body.innerText") for w in ("黄桂芳", "108")), ("the published report opens for printing", browser.value("document.body.innerText"))
    browser.open(host.url + "/today")


def correct_and_withdraw(host, other, browser, headings):
    for old, new in ("108", "118"), ("118", "108"):
        click(browser, "td a", "黄桂芳")
        fill(browser, f"[value='{old}']", new)
        look(browser, "report")
        click(browser, ".main")
        others_see(other, 3, "LAB.WBC 6.8 10^9/L", f"LAB.HGB {old} g/L", doubtful=True)
        click(browser, "[name=publish]")
        others_see(other, 3, "LAB.WBC 6.8 10^9/L", f"LAB.HGB {new} g/L")
    click(browser, "td a", "黄桂芳")
    click(browser, "[name=remove]")
    others_see(other, 3)
    host.run("--member", "h3", "erase", "--patient", f"RI:{card(1)}", "--reason", "wish", "--yes", codes=(0,))
    browser.open(host.url + "/today")
    says(browser, "3 份报告")
    upload(browser, headings, SHEET[0].replace(WRONG, card(1)))
    says(browser, "未收录")
    browser.open(host.url + "/today")
    upload(browser, headings, *SHEET)
    fill(browser, ".wrong", card(1), "王秀英")
    click(browser, "[name=save]")
    says(browser, "未收录")
    browser.open(host.url + "/today")
    says(browser, "3 份报告")


def restore(host, other, browser, token, headings):
    late = f"孙福生,{card(6)},{DAY} 09:15,肾功能,血清,尿酸,486,umol/L,208-428,L6"
    host.run("backup", str(A / "backup"), "--unencrypted", codes=(0,))
    upload(browser, headings, late)
    click(browser, "[name=publish]")
    host.run("--member", "h3", "erase", "--patient", f"RI:{card(2)}", "--reason", "wish", "--yes", codes=(0,))
    assert not settle(A)
    subprocess.run(["scripts/alliance.sh", "stop", host.home], check=True)
    shutil.rmtree(host.home)
    host.run("restore", str(A / "backup"))
    subprocess.run(["scripts/alliance.sh", "start", host.home], check=True)
    wait_for("the log is back", lambda: host.run("restore", "--missing")[-1]["complete"])
    host.url = wait_for("the pages are back", lambda: host.run("status")[0]["listen"].get("http"))
    assert not settle(A)
    sign_in(host, browser, token)
    says(browser, "请重做一次", f"{DAY} 采样：1 份", "2 份已发布")
    upload(browser, headings, late)
    click(browser, "[name=publish]")
    assert "已丢失" not in browser.value("document.body.innerText"), "nothing is missing any more"
    others_see(other, 6, "LAB.UA 486 umol/L")


def correct_a_unit(other, browser, headings):
    upload(browser, headings, f"赵德明,{card(7)},{DAY} 09:20,电解质,血清,钾,4.1,g/L,3.5-5.3,U7")
    says(browser, "不太可能")
    fill(browser, "[value='g/L']", "mmol/L", "赵德明")
    click(browser, "button", "赵德明")
    click(browser, "[name=publish]")
    others_see(other, 7, "LAB.K 4.1 mmol/L")


def type_without_interval_and_in_words(other, browser, headings):
    for name, text in ("patient", "钱守仁"), ("number", card(8)), ("panel", "4"), ("LAB.CA", "1.9"):
        fill(browser, f"#typing [name='{name}']", text)
    assert "↓" in browser.value(element(browser, "#typing") + ".innerText"), "the usual interval marks the value"
    for name, text in ("panel", "2"), ("LAB.TP", "70"):
        fill(browser, f"#typing [name='{name}']", text)
    browser.value(element(browser, "#usual:not([hidden]) input") + ".click()")
    for name, text in ("panel", "7"), ("EP.ECG.findings", "心率 72，\n\"P\" 波规律"), ("EP.ECG.impression", "窦性心律"), ("US.URINARY.impression", "左肾结石"):
        fill(browser, f"#typing [name='{name}']", text)
    look(browser, "examination")
    click(browser, "#typing button")
    upload(browser, headings, *(f"冯春兰,{card(9)},{DAY} 09:30,,血清,{test},1.5,mmol/L,0-5,T9" for test in ("总胆固醇", "甘油三酯")))
    says(browser, "1.9 ↓", "5 份待发布")
    assert browser.value(element(browser, "td a", "冯春兰") + ".innerText") == "血脂", "an upload is named after its panel"
    click(browser, "[name=publish]")
    assert not settle(A)
    found = {r["item"]: r for r in other.run("lookup", "--patient", f"RI:{card(8)}", "--all")[0]["results"]}
    assert [found[item]["impression"] for item in ("EP.ECG", "US.URINARY")] == ["窦性心律", "左肾结石"], ("the reports in words arrive", found)
    assert not found["LAB.CA"].get("reference"), ("the usual interval is not published", found)
    assert found["LAB.TP"].get("reference"), ("that of an adopted panel is", found)
    look(browser, "published")


def test_a_day_of_a_clinic(host, other, browser, token, headings):
    correct_a_sheet(host, other, browser, headings)
    type_and_print(host, other, browser)
    correct_and_withdraw(host, other, browser, headings)
    restore(host, other, browser, token, headings)
    correct_a_unit(other, browser, headings)
    type_without_interval_and_in_words(other, browser, headings)


def test_a_clerk_mends_her_mistakes(net, host, browser):
    mending.mend_mistakes(net, host, browser)
