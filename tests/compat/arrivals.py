#!/usr/bin/env python3
"""What 0.14.0 and later store: a stay's link to its emergency visit, confirmed wordings and names, the order in which versions arrived, and a waiting opt-out.

    arrivals.py make HUREN FOLDER     writes arrivals.tar.xz and arrivals.json
    arrivals.py check HUREN FOLDER    opens them with another program; prints a line per check, as check.sh does

`make` moves the clock, as that of townships.py does, and needs openpyxl.  The hospital `a` issues the results and was restored, and `b` has the ward.
All exchange by drive; the pages use port 27484.  All people are made up.
"""
import datetime
import json
import os
import shutil
import subprocess
import sys
import time

sys.dont_write_bytecode = True
from county import A, FOLDER, HUREN, card, holds, huren, main, serve, tidy, until, write  # noqa: E402
from stays import PAPER, case_file  # noqa: E402
from townships import B, CHINA, NORMAL, courier, look, publish, row, sign  # noqa: E402

ROUTINE, UNANSWERED, OUTSIDE = "未检出苛养菌", "未检出布鲁菌", "某某医学检验所"
CONFIRMED, CONTRADICTING = "血清间接胆红素", "血清直接胆红素测定"


def cultures(name, examined, wordings):
    at = f"{examined:%Y%m%d%H%M}"
    return write(name, "", [line for patient, text in wordings.items() for line in (
        f"MSH|^~\\&|MICRO|H|HUREN||{at}||ORU^R01|{patient}|P|2.5.1||||||UNICODE UTF-8", f"PID|1||{card(patient)}^^^^NI||试验{patient}",
        f"OBR|1||M{patient}|600-7^血培养^LN|||{at}|||||||||||||||{at}|||F", f"OBX|1|ST|600-7^血培养^LN||{text}||||||F")])


def undated(patient, examined, value, status="正式", identified=True):
    """Import a potassium without a report time, and return the outcomes."""
    file = write("u.csv", "报告单号,病历号,身份证号,姓名,项目名称,结果,单位,采样时间,报告状态", [
        f"U{patient},{7000 + patient},{card(patient) * identified},试验{patient},钾,{value},mmol/L,{examined:%F %T},{status}"])
    return [r["outcome"] for r in huren("a", "import", file, must=False)]


def coded(patient, examined, name):
    huren("a", "import", write("coded.csv", "报告单号,身份证号,项目代码,项目名称,结果,单位,采样时间", [f"L{patient},{card(patient)},1002,{name},9,umol/L,{examined:%F %T}"]), must=False)


def measured_outside(patient, examined):
    huren("a", "import", write("sent.csv", "报告单号,身份证号,项目名称,结果,单位,采样时间,检测机构", [f"S{patient},{card(patient)},钠,141,mmol/L,{examined:%F %T},{OUTSIDE}"]))


def confirm_code():
    import openpyxl
    huren("a", "map", "--xlsx", "codes.xlsx")
    book = openpyxl.load_workbook("codes.xlsx")
    head, *rows = book.worksheets[0].iter_rows(min_row=2)
    for cells in ({title.value: cell for title, cell in zip(head, cells)} for cells in rows):
        if cells["code"].value == "1002":
            cells["confirm"].value = "是"
    book.save("codes.xlsx")
    huren("a", "map", "--review", "codes.xlsx", "--yes")
    os.remove("codes.xlsx")


def figures(months):
    return [[r["prompts"], r["recognized"], r["reordered"]] for month in months
            for r in huren("office", "figures", "--month", month, "--by", "hospital", must=False) if r.get("hospital") == B]


def interrupt_recount():
    """End a recount of the office's figures as soon as it has given the newest months."""
    while not os.path.exists("office/figures/logs/recent"):
        shutil.rmtree("office/figures")
        recount = subprocess.Popen(["nice", HUREN, "--home", "office", "figures", "--update"])
        while recount.poll() is None and not os.path.exists("office/figures/overview"):
            pass
        recount.kill()
        recount.wait()
        assert os.path.exists("office/figures/logs/recent.lock"), "no early pass has run"


def make():
    today, ahead = datetime.datetime.now(CHINA), int(os.environ.get("HR_AHEAD_S", "0"))

    def go_to(days, hour):
        then = (today + datetime.timedelta(days=days)).replace(hour=hour, minute=0, second=0, microsecond=0)
        os.environ["HR_AHEAD_S"] = str(ahead + int(then.timestamp() - time.time()))
        return then

    def order(patient, item, kind, visit, *args):
        return [r for r in look("b", patient, item, "--encounter", kind, "--encounter-id", f"{visit}{patient}", "--purpose", "order", *args) if not r.get("own")]

    def accept(*args):
        huren("b", "outcome", order(*args)[0]["decisions"][0]["decided"], "recognized", "--person", "D17")

    founded = go_to(-100, 8)
    os.mkdir("out")
    os.mkdir("stick")
    write("hospitals.csv", "机构代码,医院名称,等级,性质", [f"{A},某县人民医院,二级甲等,公立", f"{B},某县中医医院,二级甲等,公立"])
    huren("office", "network", "create", "--name", "某县卫生健康局", "--region", "420581", "--hospitals", "hospitals.csv", "--alliance", "county_group", "--offline",
          "--replication", "full", "--http", "127.0.0.1:27486", "--no-passphrase", "--no-recovery", "--no-service", "--out", "out")
    prints = []
    for home, code, port in ("a", A, 27483), ("b", B, 27484):
        joined = huren(home, "join", f"out/invitations/{code}.invitation", "--no-service", "--http", f"127.0.0.1:{port}")
        prints.append(f"out/invitations/{code}.request={joined[0]['fingerprint']}")
    sign("approve", *prints)
    sign("quality", write("quality.csv", "医院名称,组织者,日期,钾,钠",
                          [f"{name},省级,{founded - datetime.timedelta(days=ago):%F},合格,合格"
                           for name in ("某县人民医院", "某县中医医院") for ago in (5, 180, 360, 540)]))
    sign("renew", "--valid-days", "36500")
    courier()

    # An old month has most of the entries, so that a recount begins with the newest months.
    long_ago = go_to(-98, 7)
    go_to(-98, 8)
    publish("a", [row(n, "钾", long_ago) for n in (100, 101)])
    courier()
    accept(100, "钾", "outpatient", "M")
    for _ in range(60):
        look("b", 101, "钾")

    # The laboratory confirms one wording, and one name that contradicts its code.
    drawn = go_to(-4, 7)
    go_to(-4, 8)
    publish("a", [row(n, test, drawn) for n in (1, 2) for test in NORMAL])
    sample = cultures("cultures.hl7", drawn, {11: ROUTINE, 12: ROUTINE, 13: UNANSWERED, 14: UNANSWERED})
    huren("a", "source", "add", "micro", sample, "--routine", ROUTINE, "--yes")
    huren("a", "import", "--sender", "micro", sample)
    huren("a", "map", "1002", "LAB.TBIL")
    coded(16, drawn, CONFIRMED)
    confirm_code()
    measured_outside(19, drawn)
    huren("a", "map", OUTSIDE, "outside", "--system", "OBX-15")

    # Versions without times: two that wait, a replaced value that comes again, a reissue, and a withdrawal.
    for patient, *versions in ((21, ("4.20", "正式", False), ("6.80", "正式", False)), (22, ("4.20",), ("4.90",), ("4.20",)),
                               (23, ("4.20",), ("4.20", "作废"), ("4.90",)), (24, ("4.20",), ("4.20", "作废"))):
        for version in versions:
            undated(patient, drawn, *version)
    courier()

    # The emergency department accepts a potassium and a chloride on paper.  Only the first patient is admitted in time.
    go_to(-4, 10)
    for patient in 1, 2:
        accept(patient, "钾", "emergency", "J")
    accept(1, "氯", "emergency", "J", "--paper", json.dumps({"hospital": PAPER, "day": f"{drawn:%F}", "number": "L1"}))
    go_to(-4, 15)
    order(1, "葡萄糖", "inpatient", "V")
    at = go_to(0, 9)
    order(2, "葡萄糖", "inpatient", "V")
    his = huren("b", "token", "new", "--role", "integration")[0]["token"]
    courier()

    # The issuer loses its disk, and takes an opt-out before the drive returns.
    huren("a", "backup", "saved", "--unencrypted")
    for folder in "a", "stick":
        shutil.rmtree(folder)
    os.mkdir("stick")
    huren("a", "restore", "saved")
    shutil.rmtree("saved")
    huren("a", "optout", "out", "--patient", "RI:" + card(2), "--person", "C1")

    months = [f"{long_ago:%Y-%m}", f"{drawn:%Y-%m}"]
    huren("office", "figures", "--update", must=False)
    expected = {"at": at.isoformat(), "drawn": drawn.isoformat(), "months": months, "figures": figures(months), "his": his}
    assert expected["figures"] == [[2, 1, 0], [2, 2, 0]], expected
    interrupt_recount()
    tidy()
    (FOLDER / "arrivals.json").write_text(json.dumps(expected, ensure_ascii=False))
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "-cJf", FOLDER / "arrivals.tar.xz", "."], check=True)


def check():
    subprocess.run(["tar", "--warning=no-timestamp", "-xJf", FOLDER / "arrivals.tar.xz"], check=True)
    e = json.loads((FOLDER / "arrivals.json").read_text())
    at, drawn = ("--at", e["at"]), datetime.datetime.fromisoformat(e["drawn"])
    age = (datetime.datetime.now(CHINA) - drawn).days  # The task about a wording ends after 7 days, and that about a contest after 30.

    def seen(patient, item="钾", mark="doubtful"):
        return sorted([r["value"], bool(r.get(mark))] for r in look("b", patient, item, *at) if r.get("value"))

    def tasks():
        return json.dumps(huren("a", "todo", must=False), ensure_ascii=False)

    for home in "office", "a", "b":
        holds(f"the twelfth set's {home} is sound", lambda: huren(home, "audit", "verify"))
    holds("a recount that had reached only the newest months goes on", lambda: figures(e["months"]) == e["figures"])
    holds("the decisions of an emergency and a stay replay", lambda: huren("office", "audit", "replay"))
    holds("a wording without an answer is still a task, and the confirmed one is none", lambda: ROUTINE not in tasks() and (UNANSWERED in tasks() or age >= 6))
    holds("a contested value is still a task", lambda: "contest" in tasks() or age >= 29)
    courier()  # A restored node signs only after it has heard its witnesses.
    courier()
    write("whose.csv", "病历号,姓名,身份证号", [f"7021,试验21,{card(21)}"])
    huren("a", "import", "--patients", "whose.csv", must=False)
    huren("a", "import", "--due", must=False)
    huren("a", "import", "--sender", "micro", cultures("later.hl7", drawn, {15: ROUTINE}), must=False)
    coded(17, drawn, CONFIRMED)
    coded(18, drawn, CONTRADICTING)
    for patient in 23, 24:
        undated(patient, drawn, "4.20", "作废")
        undated(patient, drawn, "4.20")
    courier()
    holds("the opt-out that waited at the restored node takes effect", lambda: seen(1) == [["4.10", False]] and not seen(2, "钠"))
    holds("a confirmed wording keeps its words and raises no alarm, in old and new messages", lambda: seen(11, "血培养", "critical") == seen(15, "血培养", "critical") == [[ROUTINE, False]])
    holds("the other wording still alarms", lambda: seen(13, "血培养", "critical") == [[UNANSWERED, True]])
    holds("a code's row holds for the confirmed name alone", lambda: [len(seen(patient, "LAB.TBIL")) for patient in (17, 18)] == [1, 0])
    holds("an outside laboratory is still known", lambda: OUTSIDE not in tasks() and OUTSIDE in json.dumps(look("b", 19, "钠", *at), ensure_ascii=False))
    holds("of two versions that waited, the later one stands", lambda: "6.80" in dict(seen(21)) and dict(seen(21)).get("4.20", True))
    holds("both values of a contest are doubtful", lambda: seen(22) == [["4.20", True], ["4.90", True]])
    holds("a repeated withdrawal leaves the reissue, and no withdrawn value returns", lambda: seen(23) == [["4.90", True]] and not seen(24))
    serve("b")
    holds("a stay's case file has what the emergency department accepted, also on paper", lambda: all(text in until(lambda: case_file(e["his"], 1)) for text in ("4.10", PAPER)))
    holds("a stay that began four days later has no such report", lambda: "4.10" not in case_file(e["his"], 2))


if __name__ == "__main__":
    main(make, check)
