#!/usr/bin/env python3
"""An official's year in Chromium, by keyboard, with two of three signatures.  Prints what is wrong.

usage: official.py URL TOKEN     in the folder of tests/e2e/authority/govern_pages.sh
SHOTS, in the environment: a folder that gets a picture of each page."""
import base64
import json
import os
import pathlib
import subprocess
import sys

from browser import SIZES, Browser, shown
from nodes import run_command, until

url, token = sys.argv[1:]
here = pathlib.Path.cwd()
browser = Browser(here / "profile")
browser.call("Browser.setDownloadBehavior", behavior="allow", downloadPath=str(here / "downloads"))
wrong = []


def huren(*words):
    return run_command([os.environ["HUREN"], *words], (0,)).stdout


def version(kind, home="authority"):
    return json.loads(huren("--home", home, "--json", "charter", "show", kind))["version"]


def text():
    return browser.value("document.querySelector('main').innerText")


def says(*parts):
    assert all(part in text() for part in parts), (parts, text())


def focus(selector):
    assert browser.tab_to(selector), (f"Tab does not reach {selector}", text())


def write(selector, value):
    focus(selector)
    browser.call("Input.insertText", text=value)


def choose(selector, name):
    focus(selector)
    field = browser.call("Runtime.evaluate", expression="document.activeElement")["result"]["objectId"]
    browser.call("DOM.setFileInputFiles", objectId=field, files=[str(here / name)])


def press(selector):
    focus(selector)
    browser.loaded(lambda: browser.key("Enter", 13))


def do(action, within=""):
    press(f"{within} button[value={action}]")


def unfold(selector):
    focus(selector)
    browser.key("Enter", 13)


def download(selector, name):
    focus(selector)
    browser.key("Enter", 13)
    until(name + " is downloaded", (here / "downloads" / name).exists)
    return f"downloads/{name}"


def use_key(official, action="sign", within="", passphrase=None):
    choose(f"{within} input[name=key]", official + ".key")
    write(f"{within} input[name=passphrase]", passphrase or (here / f"{official}.pass").read_text().strip())
    do(action, within)


def look(name, language="zh"):
    if "SHOTS" in os.environ:
        browser.call("Emulation.setDeviceMetricsOverride", width=1366, height=768, deviceScaleFactor=1, mobile=False)
        height = browser.value("document.documentElement.scrollHeight")
        shot = browser.call("Page.captureScreenshot", captureBeyondViewport=True,
                            clip={"x": 0, "y": 0, "width": 1366, "height": height, "scale": 1})
        pathlib.Path(os.environ["SHOTS"], f"{name}-{language}.png").write_bytes(base64.b64decode(shot["data"]))
    folded = "[...document.querySelectorAll('details')]"
    was_open = json.dumps(browser.value(folded + ".map(e => e.open)"))
    for width, height in reversed(SIZES):
        wrong.extend(f"{name}, {language}, {width}: {fault}" for fault in shown(browser, language, width, height, False))
    browser.value(f"{folded}.forEach((e, i) => e.open = {was_open}[i])")


def join(code, invitation):
    joined = json.loads(huren("--home", code, "--json", "join", invitation, "--no-service", "--http", "127.0.0.1:9",
                              "--listen", "tcp://127.0.0.1:" + os.environ["PORT_" + code]))
    return joined["fingerprint"].split()


def sign_and_publish(kind, within="", second="wang"):
    before = version(kind)
    use_key("li", within=within)
    assert version(kind) == before
    use_key(second, within=within)
    says("已发布")


def edit(code):
    press("nav a[href$='govern/members']")
    press(f"a[href$='/member/{code}#edit']")


def remove(code):
    edit(code)
    do("remove")


def admit():
    hostile = "<img src=x onerror=alert(1)>医院"
    for code, name in ("h2", hostile), ("h3", "枫渡县妇幼保健院"), ("h4", "望川县妇幼保健院"):
        write("input[name=name]", name)
        write("input[name=institution]", code)
        focus("select[name=level]")
        browser.key("ArrowDown", 40)
        write("input[name=telephone]", "0700-555 0172")
        do("invite")
        says("邀请函已生成", name)
    heard = {"h1": join("h1", "invitations/h1.invitation")}
    heard["h2"] = join("h2", download("a[href$='/h2']", "h2.invitation"))
    for code, groups in heard.items():
        browser.open(url + "/govern")
        assert browser.value("[...document.querySelector('.code').children].map(e => e.innerText)") == groups[:4] + [""]
        assert " ".join(groups) not in browser.value("document.documentElement.outerHTML")
        write("input[name=heard]", f"{(int(groups[4]) + 1) % 10000:04}")
        do("approve")
        says("不一致")
        assert browser.value("document.querySelector('[role=alert]') !== null")
        write("input[name=heard]", groups[4])
        write("input[name=note]", "信息科")
        browser.loaded(lambda: browser.key("Enter", 13))
        says("申请已通过核对")
    look("approved")
    use_key("chen", "admit", passphrase="not the passphrase")
    says("密码不对")
    use_key("stranger", "admit", passphrase="none")
    says("有权签署成员名册")
    use_key("li", "admit")
    says("入网医院由 0 家变为 2 家", "已有 1 人", hostile + "（h2）入网")
    join("h3", download("a[href$='/h3']", "h3.invitation"))
    look("admission")
    use_key("li")
    says("li 已经签署过")
    # Even a forged form cannot publish with one signature.
    browser.value("document.querySelector('button[value=discard]').value = 'publish'")
    do("publish")
    says("已有 1 人签署，须 2 人签署")
    unfold(".draft summary")
    carried = download(".draft details a", "members-draft.charter")
    assert browser.value("document.querySelector('.draft code:last-of-type').innerText") in huren(
        "--home", "none", "charter", "sign", carried, "--key", "wang.key", "--passphrase-file", "wang.pass")
    choose(".draft input[name=file]", carried)
    assert version("members") == 1
    do("merge")
    assert version("members") == 2
    do("refuse", ".call")
    assert "枫渡县妇幼保健院" not in text()


def enter_quality():
    press("nav a[href$=quality]")
    look("upload")
    choose("input[name=file]", "li.key.pub")
    press(".form > button")
    assert browser.value("document.querySelector('[role=alert]') !== null") and version("quality") == 1
    choose("input[name=file]", "round.xlsx")
    press(".form > button")
    says("1 处请您确认", "二院")
    look("names")
    unfold("[role=group] summary")
    browser.value("document.querySelector('details input[name=choice0][value=h2]').focus()")
    browser.call("Input.dispatchKeyEvent", type="keyDown", key=" ", text=" ", windowsVirtualKeyCode=32)
    browser.call("Input.dispatchKeyEvent", type="keyUp", key=" ", windowsVirtualKeyCode=32)
    press(".acts button")
    says("合格 2，不合格 1", "松岚县人民医院 的钠")
    look("quality")
    sign_and_publish("quality")
    assert version("quality") == 2
    says("现行的质评成绩", "不合格：钠")


def draft_clinical_table():
    press("nav a[href$=items]")
    says("内置临床参数表")
    unfold("a[href$=xlsx]")
    until("the table is downloaded", (here / "downloads/clinical.xlsx").exists)
    edit = "import openpyxl; b = openpyxl.load_workbook('downloads/clinical.xlsx'); next(r for r in b.active if r[1].value == 'LAB.K')[15].value = 6; b.save('own.xlsx')"
    subprocess.run(["/usr/bin/python3", "-c", edit], check=True)
    unfold("#clinical summary")
    assert "文号（" not in text(), "a task unfolds only its own fields"
    choose("#clinical input[name=file]", "own.xlsx")
    press("#clinical button")
    says("危急值高限 6.2 → 6")
    look("clinical")
    do("discard")

    # Without the critical limits of all tests up to potassium, its lost alarm is the last of many cautions.
    edit = ("import openpyxl; b = openpyxl.load_workbook('own.xlsx'); rows = [r for r in b.active if 'LAB.' < str(r[1].value) <= 'LAB.K']\n"
            "for r in rows: r[14].value = r[15].value = None\n"
            "b.save('silent.xlsx')")
    subprocess.run(["/usr/bin/python3", "-c", edit], check=True)
    press("nav a[href$=items]")
    unfold("#clinical summary")
    choose("#clinical input[name=file]", "silent.xlsx")
    press("#clinical button")
    cautions = [line for line in text().splitlines() if "不再" in line]
    assert len(cautions) > 8 and "LAB.K" in cautions[-1], cautions
    do("discard")


def enter_items():
    press("nav a[href$=items]")
    unfold("#list summary")
    choose("#list input[name=file]", "items.csv")
    press("#list button")
    says("已识别 2 项，新项目 1 个", "2 处请您确认", "6小时 氯")
    look("items")
    focus("input[name=choice0]")
    browser.call("Input.dispatchKeyEvent", type="keyDown", key=" ", text=" ", windowsVirtualKeyCode=32)
    browser.call("Input.dispatchKeyEvent", type="keyUp", key=" ", windowsVirtualKeyCode=32)
    press(".acts button")
    says("已识别 3 项", "1 处请您确认")
    write("input[name=typed1]", "1天")
    press(".acts button")
    says("已识别 4 项，新项目 1 个")
    press("button[name=new_items]")
    says("5 项列入清单", "低密度脂蛋白胆固醇")
    sign_and_publish("policy")
    says("第 5 版已发布，将于")  # Each discarded draft has used a number.


def remove_and_renew():
    remove("h2")
    says("（h2）于", "启用新的网络密钥")
    do("discard")
    remove("h2")
    says("该密钥已加密")
    look("retry")
    use_key("li", "remove", ".tell")
    says("（h2）于")
    look("removal")
    huren("--home", "authority", "charter", "renew", "members", "-o", "other.charter",
          "--key", "li.key", "--passphrase-file", "li.pass")
    for official in "li", "chen":
        huren("--home", "authority", "charter", "sign", "other.charter", "--key", official + ".key",
              "--passphrase-file", official + ".pass")
    huren("--home", "authority", "charter", "adopt", "other.charter")
    use_key("li")
    says("草稿已过时")
    look("outdated")
    do("discard")
    remove("h2")
    sign_and_publish("members")
    says("1 家医院")
    press("nav a[href$=documents]")
    for row, kind in (1, "root"), (3, "quality"):
        do("renew", f"tbody tr:nth-child({row})")
    look("renewal")
    for kind in "root", "quality":
        sign_and_publish(kind, "#" + kind)
    assert (version("root"), version("members"), version("quality")) == (2, 5, 3)


def set_access():
    press("nav a[href$='govern/members']")
    press("a[href$='/access']")
    browser.value("document.querySelector('input[name=user_required]').click()")
    do("access")
    look("access")
    sign_and_publish("policy")
    assert json.loads(huren("--home", "authority", "--json", "charter", "show", "policy"))["rows"][0]["settings"]["user_required"]


def edit_members():
    edit("h1")
    look("editor")
    for field, key, code in ("level", "ArrowUp", 38), ("alliances", "ArrowDown", 40), ("witness", "ArrowDown", 40):
        focus(f"select[name={field}]")
        browser.key(key, code)
    do("edit")
    says("三级", "改属医联体 430102")
    use_key("li")
    press("a[href$='/clinic']")
    look("clinic")
    write("input[name=subject]", "c1")
    write("input[name=name]", "青石乡卫生院")
    do("add")
    says("青石乡卫生院由松岚县人民医院托管", "已有 0 人")  # The change has voided the signature.
    unfold("#restored summary")
    write("#restored input[name=subject]", "huren-430102/h1/exch/0000aaaa")
    do("link")
    look("members")
    sign_and_publish("members")


def replace_official():
    """Wang, who signed the waiting item list, has left with her key."""
    (here / "wang.key").rename(here / "gone.key")
    press("a[href$='/signer/wang']")
    write("input[name=successor]", "xu")
    for repeated in "mistyped", (here / "xu.pass").read_text().strip():  # A refused form stays open, and keeps the name.
        write("input[name=passphrase]", (here / "xu.pass").read_text().strip())
        write("input[name=repeated]", repeated)
        look("successor")
        do("successor")
    says("xu 成为签署人", "wang 现有的密钥随即失效", "施行的版本也一并重签")
    look("succession")
    (here / download("a[download]", "xu.key")).rename(here / "xu.key")
    sign_and_publish("root", second="chen")
    browser.open(url + "/govern")
    groups = join("h4", download("a[href$='/h4']", "h4.invitation"))
    browser.open(url + "/govern")
    write("input[name=heard]", groups[4])
    do("approve")
    use_key("xu", "admit")
    use_key("chen")
    says("已发布")


try:
    browser.open(url + "/zh")
    write("input[name=token]", token)
    browser.loaded(lambda: browser.key("Enter", 13))
    browser.open(url + "/govern")
    says("医院入网", "松岚县人民医院")
    for step in admit, enter_quality, set_access, draft_clinical_table, enter_items, remove_and_renew, edit_members, replace_official:
        step()
    for page in "", "/members", "/items", "/quality", "/documents", "/access":
        browser.open(f"{url}/govern{page}/en")
        look("last" + page[1:], "en")
finally:
    browser.process.terminate()
    browser.process.wait()
print("\n".join(wrong), end="")
sys.exit(bool(wrong))
