# Tier: change
# Goal: a county outside the five regions loads a published list on its pages, and its physicians then read
# 应当互认 under the county's own mark.
# Method: it founds a network in Zhejiang, and does the official's work in Chromium.
"""A county in Zhejiang loads its item list in Chromium.

SHOTS, in the environment: a folder that gets a picture of each page."""
import base64
import os
import pathlib
import subprocess

import pytest

from browser import SIZES, Browser, shown
from harness import SHARED, WORK, needs
from network import Network, ago
from nodes import until

pytestmark = needs("chromium")
work, published_list = WORK, str(SHARED / "cases/names/lists/gangcha-2024.csv")


@pytest.fixture(scope="module")
def net():
    if not os.path.exists(published_list):
        pytest.skip(f"HERE: no {published_list}")
    net = County(work)
    os.mkdir(net.folder)
    return net


@pytest.fixture(scope="module")
def ports():
    return subprocess.check_output(["scripts/alliance.sh", "ports", "6"], text=True).split()


class County(Network):
    def script(self, *words, **settings):
        """The county founds its network itself."""
        return words[0] == "up" or super().script(*words, **settings)


def addresses(ports):
    return "--listen", "tcp://127.0.0.1:" + ports.pop(), "--http", "127.0.0.1:" + ports.pop(), "--no-service"


def says(browser, *parts):
    text = browser.value("document.body.innerText")
    assert all(part in text for part in parts), (parts, text)


def write(browser, name, text):
    assert browser.tab_to(f"input[name={name}]"), name
    browser.call("Input.insertText", text=text)


def choose(browser, name, path, within=""):
    field = browser.call("Runtime.evaluate", expression=f"document.querySelector('{within} input[name={name}]')")["result"]["objectId"]
    browser.call("DOM.setFileInputFiles", objectId=field, files=[path])


def click(browser, selector):
    browser.value(f"document.querySelector(`{selector}`).click()")


def press(browser, selector):
    browser.loaded(lambda: click(browser, selector))


def sign(browser, action="sign"):
    choose(browser, "key", work + "/official.key")
    press(browser, f"button[value={action}]")


def look(browser, name):
    assert not (faults := list(shown(browser, "zh", *SIZES[0], False))), faults
    if "SHOTS" in os.environ:
        pathlib.Path(os.environ["SHOTS"], name + ".png").write_bytes(base64.b64decode(browser.call("Page.captureScreenshot")["data"]))


def admit(net, browser, url, ports):
    for name in "h1", "h2":
        fingerprint = net.run(name, "join", f"{work}/invitations/{name}.invitation", *addresses(ports))[0]["fingerprint"]
        browser.open(url + "/govern")
        write(browser, "heard", fingerprint.split()[-1])
        press(browser, "button[value=approve]")
    sign(browser, "admit")
    press(browser, "button[value=publish]")
    net.start("h1", "h2")


def load_list(net, browser, url):
    browser.open(url + "/")
    press(browser, "main a[href$='govern/items']")
    click(browser, "#list summary")
    choose(browser, "file", net.file("list.csv", pathlib.Path(published_list).read_text() + "52,免疫,氨基末端虚构脑利钠肽前体测定\n"), "#list")
    write(browser, "mark", "淳安HR")
    write(browser, "citation", "淳卫〔2026〕<b>1号")
    write(browser, "limit", "15天")
    click(browser, "#list input[name=announced]")
    look(browser, "upload")
    press(browser, "#list button")
    if not browser.value("document.querySelector('button[name=new_items]') !== null"):
        browser.value("document.querySelectorAll('tr.low [role=group]').forEach(group => group.querySelector('input').click())")
        press(browser, ".acts button")
    says(browser, "目录中的相近项目")
    look(browser, "rows")
    click(browser, "input[value='LAB.NTPROBNP']")
    press(browser, "button[name=new_items]")
    says(browser, "淳卫〔2026〕<b>1号", "应标注“淳安HR”", "急诊、急救", "不涉及收费")
    look(browser, "draft")
    sign(browser)
    says(browser, "已发布")
    net.run("authority", "policy", "items", "虚构", codes=(1,))


def assess(net, browser):
    press(browser, "nav a[href$=quality]")
    choose(browser, "file", net.file("round.csv", f"医院,项目,组织者,日期,结果\n第一医院,钾,省级,{ago(30)[:10]},合格\n"))
    press(browser, ".form > button")
    sign(browser)


def test_a_county_loads_its_list(net, ports):
    hospitals = net.file("hospitals.csv", "机构代码,机构名称\nh1,第一医院\nh2,第二医院\n")
    founded = net.run("authority", "network", "create", "--name", "某县卫生健康局", "--region", "330127", "--hospitals", hospitals, "--no-passphrase", "--out", work, *addresses(ports))
    net.start("authority")
    url = until("the pages answer", lambda: net.run("authority", "status", codes=(0, 1))[0]["listen"]["http"]).rstrip("/")

    browser = Browser(pathlib.Path(work, "profile"))
    try:
        browser.open(url + "/zh")
        write(browser, "token", founded[0]["tokens"]["official"])
        browser.loaded(lambda: browser.key("Enter", 13))
        admit(net, browser, url, ports)
        load_list(net, browser, url)
        assess(net, browser)
        for hospital in "h1", "h2":
            until("the list arrives", lambda: [pack["state"] for pack in net.network(hospital)["packs"]] == ["held"] * 2)
        net.settle()
        patient = net.patient()
        net.publish("h1", [patient.row("钾", "4.1", 项目代码="LAB.K", 单位="mmol/L"), patient.row("钠", "140", 项目代码="LAB.NA", 单位="mmol/L")])
        results = net.ask("h2", "lookup", patient, ["钾", "钠"])["results"]
        assert [(r["marks"], r["decisions"][0]["verdict"]) for r in results] == [(["淳安HR"], "must"), ([], "may")], results
        browser.open(net.ask("h2", "launch", patient, ["钾"], peek=True)["url"])
        press(browser, "button[formaction*='/result']")
        says(browser, "应当互认", "淳安HR")
        assert "LAB.K" in str(net.run("authority", "charter", "notice"))
    finally:
        browser.process.terminate()
        browser.process.wait()
