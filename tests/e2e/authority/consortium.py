"""A consortium follows county.md and governing.md, and puts its townships under the duty.

`county` hosts `clinic`, and the township `t1` exchanges by drive.  The second hospital, `t2`, is an auditor of the last release."""
import base64
import os
import pathlib
import re
import shlex
import shutil

import guide
from browser import SIZES, Browser, shown
from drive_county import CODE, NAME, fingerprint, when
from drive_steps import sign, tasks, use_release
from messages import card
from nodes import free_port

PAGE = "".join((guide.MANUAL / f"zh/{page}.md").read_text(encoding="utf-8") for page in ("county", "governing"))
NAME.update(clinic="石桥镇卫生院", t1="柳林镇卫生院", t2="某县中医医院")
K, NA, XRAY = "LAB.K", "LAB.NA", "DR.CHEST"


def printed(words):
    """The guide's command that begins with these words, without `huren`."""
    lines = re.sub(r"\\\n +", "", PAGE).splitlines()
    (line,) = [line for line in lines if line.startswith("huren " + words)]
    return shlex.split(line)[1:]


def found(c, region):
    """Steps 1 to 4, by drive as the guide's last paragraph says.  The last clinic of its list gets a node."""
    CODE.update(office=region + "000", county=region + "001", t2=region + "002", clinic=region + "101", t1=region + "102")
    for name, table in re.findall(r"(?m)^```table (\S+)\n([^`]*)", PAGE.replace("420581", region)):
        rows = [[guide.of_today(cell) for cell in re.split("  +", line)] for line in table.splitlines()]
        if "托管医院" in rows[0]:
            rows[-1].pop()
        guide.write_workbook(f"{c.work}/{name}", rows)

    c.at(-10, 8)
    c.homes = ["office", "county", "t1", "t2"]
    use_release(c, "", "t2")
    create = [region if word == "420581" else word for word in printed("network create")[:-2]]
    c.must("office", *create, "--offline", "--replication", "full", "--alliance", "county_group", "--no-passphrase", "--no-service",
           "--http", f"127.0.0.1:{free_port()}")
    heard = []
    for h in c.homes[1:]:
        joined = c.must(h, "join", shutil.copy(f"{c.work}/invitations/{CODE[h]}.invitation", c.stick), "--no-service")[0]
        heard.append(f"{c.stick}/{CODE[h]}.request={fingerprint(joined)}")
    c.must("office", "network", "approve", *heard)
    c.must("office", "network", "edit", "--table", c.write("roles.csv", ["institution,roles", f"{CODE['t2']},hospital;auditor"]))
    c.must("office", *printed("network quality quality"))


def task_about(c, h):
    """The text of the only task that names this member, or None."""
    c.lang = "en"
    named = [task for task in c.todo("office") if NAME[h] in task["text"] and task["kind"] == "quality"]
    assert len(named) <= 1 and all(task["level"] == "watch" for task in named), named
    return named[0]["text"] if named else None


def publish(c, h, patient):
    c.publish(h, f"R{patient}", patient)
    times = f"{when(c.day, c.hour - 1):%F %T},{when(c.day, c.hour):%F %T}"
    row = f"X{patient},{card(patient)},欧阳测试,胸部正位DR,两肺纹理清晰。,心肺未见异常。,{times},final,是"
    c.must(h, "import", c.write("xray.csv", ["report_id,resident_card,name,检查项目,检查所见,诊断意见,examined_at,reported_at,status,images", row]))


def order(c, h, patient, *items):
    """Returns the results in the order of the items."""
    results = c.look(h, patient, *items, more=("--encounter-id", f"V{patient}-{c.day}", "--purpose", "order"))["results"]
    return sorted(results, key=lambda result: items.index(result["asked"]))


def verdicts(result):
    return {d["pack"]: d["verdict"] for d in result["decisions"]}


def warnings(result):
    return [caveat["text"] for caveat in result["caveats"] if caveat["kind"] == "quality_failed"]


def follow_guide(c, region, province, start=None):
    found(c, region)
    local = "list-" + region
    assert f"no external quality assessment of {CODE['t1']} " in task_about(c, "t1"), c.said
    assert ("No laboratory result binds" in task_about(c, "t1")) == (province != "hubei-2023"), c.said
    c.must("office", *printed("network quality rounds"))
    assert "Sign a list of your own" in task_about(c, "t1"), c.said

    items = printed("network items")
    if start:
        rows = [f"{NAME[h]},,半年评价,{when(-200):%Y}H{1 + (when(-200).month > 6)},合格" for h in ("county", "t2", "clinic")]
        c.must("office", "network", "quality", c.write("halves.csv", ["医院名称,item,组织者,日期,结果", *rows]))
        c.text("office", *items, codes=(1,))
        items[2:4] = start
        assert "--limit" in c.text("office", *items[:4], *items[6:], codes=(1,)), c.said
    else:
        c.text("office", *items[:3], "all", *items[4:], codes=(1,))
    sign(c, *items[1:])
    c.at(0, 8)
    assert not tasks(c, "office", "quality"), c.said

    issuers = {1: "t1", 2: "county", 3: "clinic"}
    for patient, h in issuers.items():
        publish(c, h, patient)
    c.courier(1)
    for asker, patient in ("county", 1), ("t1", 2), ("t1", 3), ("t2", 1):
        potassium, xray = order(c, asker, patient, K, XRAY)
        assert verdicts(potassium)[local] == ("should" if patient == 1 else "must") and potassium["preselected"], potassium
        assert verdicts(xray)[local] == "should", xray
        assert (verdicts(xray)[province] == "should") == (province == "hubei-2023"), xray
        assert patient != 1 or (potassium["marks"], verdicts(potassium)[province]) == (["某县HR"], "may"), potassium
        c.outcome(asker, c.decided(), "recognized")

    c.courier(2)
    failure = c.write("failed.csv", ["医院名称,组织者,日期,钾", f"{NAME['t1']},医共体,{when(1):%F},不合格"])
    assert "in the round that the consortium's leading hospital held" in sign(c, "quality", failure), c.said
    c.at(3, 8)
    c.publish("t1", "R4", 4)
    c.courier(3)
    assert [row["item"] for row in c.json("county", "charter", "impact") if row.get("outcome") == "recognized"] == [K], c.said
    potassium, sodium = order(c, "county", 1, K, NA)
    assert warnings(potassium) and not potassium["preselected"], potassium
    assert not warnings(sodium) and sodium["preselected"], sodium
    assert [result["marks"] for result in order(c, "county", 4, K, NA)] == [[], ["某县HR"]], c.answer

    c.courier(4)
    c.exchange("t2")
    for auditor in "office", "t2":
        summary = c.must(auditor, "audit", "replay")[-1]["summary"]
        assert summary["entries"] > 0 and summary["proofs"] == summary["doubts"] == summary["unknowns"] == 0, summary
        figures = {row.get("hospital"): row for row in c.must(auditor, "figures", "--month", f"{when(1):%Y-%m}")}
        assert [figures[CODE[h]]["recognized"] for h in ("county", "t1")] == [2, 4], figures
        forms = {row.get("institution"): row for row in c.must(auditor, "audit", "report")}
        assert forms[CODE["t1"]]["eqa_provincial"] == 0, forms

    # An authority that went back to the last release keeps the local rounds in its next version.
    wider = c.write("wider.csv", ["医院名称,组织者,日期,钾", f"{NAME['t2']},省级,{when(2):%F},合格"])
    made = c.must("t2", "charter", "quality", "add", wider, "-o", "next.charter")[0]
    difference = c.json("office", "charter", "diff", f"quality:{made['version'] - 1}", "next.charter")[0]
    assert [row["row"] for row in difference["rows"]] == [CODE["t2"] + " LAB.K"], difference


def shanxi(c):
    follow_guide(c, "141024", "shanxi-2021")


def hubei(c):
    follow_guide(c, "420581", "hubei-2023")


def hunan(c):
    follow_guide(c, "430124", "hunan-2025", ["--start", "all", "--limit", "7d"])


def pages(c):
    """The official takes the same steps in Chromium.  SHOTS, in the environment, names a folder for pictures."""
    def look(name, *parts):
        text = browser.value("document.body.innerText")
        assert all(part in text for part in parts), (parts, text)
        assert not (faults := list(shown(browser, "zh", *SIZES[0], False))), faults
        if "SHOTS" in os.environ:
            picture = browser.call("Page.captureScreenshot", captureBeyondViewport=name != "rows")["data"]
            pathlib.Path(os.environ["SHOTS"], name + ".png").write_bytes(base64.b64decode(picture))

    def send(button, **fields):
        for name, text in fields.items():
            field = browser.call("Runtime.evaluate", expression=f"document.querySelector('[name={name}]')")["result"]["objectId"]
            if name in ("file", "key"):
                browser.call("DOM.setFileInputFiles", objectId=field, files=[f"{c.work}/{text}"])
            else:
                browser.value(f"document.querySelector('{button}').form.elements['{name}'].value = '{text}'")
        browser.loaded(lambda: browser.value(f"document.querySelector('{button}').click()"))

    found(c, "430124")
    c.start("office")
    browser = Browser(pathlib.Path(c.work, "profile"))
    try:
        browser.open(c.url("office") + "/zh")
        send("form:has([name=token]) button", token=c.token("office", "official"))
        browser.open(c.url("office") + "/govern/quality")
        look("task", "尚未纳入互认：" + NAME["t1"])
        send(".form > button", file=c.write("round.csv", ["医院名称,日期,钾", f"{NAME['t1']},{when(-30):%F},合格"]), organiser="county")
        look("round", "县级质控中心组织的有 1 条")
        send("button[value=sign]", key="official.key")
        look("rounds", "现行的质评成绩", f"{when(-30):%F}", NAME["t1"], "合格：钾")

        browser.open(c.url("office") + "/govern/items")
        send("button[value=all]", mark="某县HR", citation="第1号")
        look("start", "没有规定时限")
        send("button[value=all]", limit="7天")
        look("rows", "钾", "7 天")
        send("button[name=new_items]")
        look("draft", "430124 新增规则", "本地互认项目清单（430124，标识“某县HR”）")
        send("button[value=sign]", key="official.key")
        look("signed", "已发布")

        for page in "quality", "items":
            browser.open(c.url("office") + "/en")
            browser.open(c.url("office") + "/govern/" + page)
            look(page + "-en", "outside the duty" if page == "quality" else "Put the townships under the duty")
    finally:
        browser.process.terminate()
        browser.process.wait()
