#!/usr/bin/env python3
"""What 0.16.0 and later store: obeyed and declined flag columns, several paper reports, lasting disputes, a table without an erased patient, and a report before the policy.

    secrecy.py make HUREN FOLDER     writes secrecy.tar.xz and secrecy.json
    secrecy.py check HUREN FOLDER    opens them with another program; prints a line per check, as check.sh does

`make` moves the clock, as that of townships.py does.  The hospital `a` issues the results, `b` uses them, and `c` has the list of members but no policy.
All exchange by drive; the pages use port 27484.  All people are made up.
"""
import datetime
import glob
import json
import os
import shutil
import subprocess
import sys
import time

sys.dont_write_bytecode = True
from county import A, C, FOLDER, HERE, HUREN, card, holds, huren, main, serve, tidy, until, write  # noqa: E402
from stays import case_file  # noqa: E402
from townships import B, CHINA, courier, look, publish, row, sign  # noqa: E402

PAPERS = {"钠": "邻县医院", "氯": "市中心医院"}


def flagged(name, examined, headings, flags):
    """Write a potassium for each patient, with her cells under the further headings."""
    return write(name, "报告单号,身份证号,项目名称,结果,单位,采样时间," + headings, [
        f"F{patient},{card(patient)},钾,4.{patient},mmol/L,{examined:%F %T},{cells}" for patient, cells in flags.items()])


def sends(patient, examined, value, status="正式", hour=1, test="钾"):
    huren("a", "import", write("report.csv", "报告单号,身份证号,项目名称,结果,单位,采样时间,报告时间,报告状态", [
        f"P{patient},{card(patient)},{test},{value},mmol/L,{examined:%F %T},{examined + datetime.timedelta(hours=hour):%F %T},{status}"]), must=False)


def message(number, examined, value):
    """Import a potassium of patient 33.  All such messages state one time."""
    at = f"{examined:%Y%m%d%H%M%S}"
    huren("a", "import", write("same.hl7", f"MSH|^~\\&|LIS|H|HUREN||{at}||ORU^R01|{number}|P|2.5.1||||||UNICODE UTF-8", [
        f"PID|1||{card(33)}^^^^NI", f"OBR|1||P33|2823-3^钾^LN|||{at}|||||||||||||||{at}|||F", f"OBX|1|NM|2823-3^钾^LN||{value}|mmol/L|3.5-5.3||||F"]), must=False)


def film(examined, impression, status="正式"):
    return [r["outcome"] for r in huren("a", "import", write("film.csv", "报告单号,身份证号,报告类别,检查项目,检查结论,检查时间,报告状态", [
        f"X41,{card(41)},imaging,胸部正位DR,{impression},{examined:%F %T},{status}"]), must=False)]


def figures(month):
    huren("office", "figures", "--update", must=False)
    return [[r[name] for name in ("prompts", "recognized", "unrecorded")] for r in huren("office", "figures", "--month", month, "--by", "hospital", must=False) if r.get("hospital") == B]


def disputes(home):
    return sorted(r["doubt"] for r in huren(home, "doubt", "list", "--open", must=False))


def uses(decided):
    return [use for r in huren("b", "recall", "list", must=False) for use in r.get("uses", []) if use.get("decided") == decided]


def tasks(home):
    return {task["kind"] for task in huren(home, "todo", must=False)}


def make():
    today, ahead = datetime.datetime.now(CHINA), int(os.environ.get("HR_AHEAD_S", "0"))

    def go_to(days, hour):
        then = (today + datetime.timedelta(days=days)).replace(hour=hour, minute=0, second=0, microsecond=0)
        os.environ["HR_AHEAD_S"] = str(ahead + int(then.timestamp() - time.time()))
        return then

    def order(patient, item, *args):
        return look("b", patient, item, "--encounter", "outpatient", "--encounter-id", f"V{patient}", "--purpose", "order", *args)[0]["decisions"][0]["decided"]

    def accept(*args):
        huren("b", "outcome", decided := order(*args), "recognized", "--person", "D17")
        return decided

    def join(home, code, port):
        joined = huren(home, "join", f"out/invitations/{code}.invitation", "--no-service", "--http", f"127.0.0.1:{port}")
        return f"out/invitations/{code}.request={joined[0]['fingerprint']}"

    founded = go_to(-10, 8)
    for folder in "out", "stick", "target":
        os.mkdir(folder)
    write("hospitals.csv", "机构代码,医院名称,等级,性质", [f"{A},某县人民医院,二级甲等,公立", f"{B},某县中医医院,二级甲等,公立", f"{C},某县妇幼保健院,二级甲等,公立"])
    huren("office", "network", "create", "--name", "某县卫生健康局", "--region", "420581", "--hospitals", "hospitals.csv", "--alliance", "county_group", "--offline",
          "--replication", "full", "--http", "127.0.0.1:27486", "--no-passphrase", "--no-recovery", "--no-service", "--out", "out")
    sign("approve", join("a", A, 27483), join("b", B, 27484), join("c", C, 27485))
    sign("quality", write("quality.csv", "医院名称,组织者,日期,钾,葡萄糖", [f"某县人民医院,省级,{founded - datetime.timedelta(days=ago):%F},合格,合格" for ago in (5, 180, 360, 540)]))
    sign("renew", "--valid-days", "36500")
    courier()
    os.mkdir("charter")
    huren("office", "charter", "export", "charter")
    huren("c", "charter", "adopt", *sorted(glob.glob("charter/*-root-*")), *glob.glob("charter/*-members-*"))
    shutil.rmtree("charter")

    # One source's flags count without an answer, and the operator declines those of another.
    drawn = go_to(-2, 7)
    go_to(-2, 9)
    huren("a", "source", "add", "obeyed", flagged("obeyed.csv", drawn, "BMBZ,WJZBZ", {11: "1,0", 12: "0,1", 13: "0,0"}), "--yes")
    huren("a", "source", "add", "declined", flagged("declined.csv", drawn, "保密标志", {16: "1", 17: "0"}), "--column", "保密标志=-", "--yes")
    for source in "obeyed", "declined":
        huren("a", "import", "--sender", source, source + ".csv")

    # A table with unknown headings waits, and one of its patients is erased.
    huren("a", "import", write("unknown.csv", "q1,q2,q3,q4,q5,q6", [f"W{n},{card(n)},钾,4.{n},mmol/L,{drawn:%F %T}" for n in (21, 22, 23)]), must=False)
    os.remove("unknown.csv")
    huren("a", "erase", "--patient", "RI:" + card(22), "--reason", "wish", "--yes", must=False)

    publish("a", [row(1, "钾", drawn)])
    for patient in 31, 32:
        sends(patient, drawn, "4.10")
    message(1, drawn, "4.10")
    sends(42, drawn, "9.0", test="随机血糖")
    film(drawn, "未见异常")
    publish("c", [row(51, "钾", drawn)])
    courier()

    # One visit accepts a result and two paper reports.  Another orders a fasting glucose, which a random one does not answer.
    go_to(-2, 10)
    accept(1, "钾")
    for test, hospital in PAPERS.items():
        accept(1, test, "--paper", json.dumps({"hospital": hospital, "day": f"{drawn:%F}", "number": "L1"}))
    order(42, "空腹血糖")
    used = {"contradicted": accept(33, "钾"), "film": accept(41, "胸部正位DR")}

    # A dispute about the patient outlasts a correction, and so does one about a value that crosses its correction on the drive.
    huren("b", "doubt", order(31, "钾"), "patient", "--note", "请核对姓名")
    courier()
    huren("b", "doubt", order(32, "钾"), "value", "--note", "疑似溶血")
    for patient in 31, 32:
        sends(patient, drawn, "4.30", "更正", 2)
    message(2, drawn, "5.20")
    courier()
    courier()
    shutil.rmtree("stick")  # The bundles have arrived, and do not compress.
    os.mkdir("stick")
    with open("a/config.yaml", "a") as config:
        config.write(f'backup:\n  target: {HERE}/target\n  passphrase_file: ""\n')

    at = go_to(-1, 9)
    expected = {"at": at.isoformat(), "drawn": drawn.isoformat(), "figures": figures(f"{at:%Y-%m}"), "used": used, "disputes": disputes("b"),
                "his": huren("b", "token", "new", "--role", "integration")[0]["token"]}
    assert len(expected["disputes"]) == len(disputes("a")) == 2 and uses(used["contradicted"]) and "outbox" in tasks("c"), (expected, disputes("a"), tasks("c"))
    tidy()
    (FOLDER / "secrecy.json").write_text(json.dumps(expected, ensure_ascii=False))
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "-cJf", FOLDER / "secrecy.tar.xz", "."], check=True)


def check():
    subprocess.run(["tar", "--warning=no-timestamp", "-xJf", FOLDER / "secrecy.tar.xz"], check=True)
    e = json.loads((FOLDER / "secrecy.json").read_text())
    at, month, drawn = ("--at", e["at"]), e["at"][:7], datetime.datetime.fromisoformat(e["drawn"])

    def seen(patient, mark="critical"):
        return sorted([r["value"], bool(r.get(mark))] for r in look("b", patient, "钾", *at) if r.get("value"))

    def obeys(secret, critical, plain):
        own = huren("a", "report", "--html", "--patient", "RI:" + card(secret), f"F{secret}", "-o", f"{secret}.html") is not None
        return own and [seen(secret), seen(critical), seen(plain)] == [[], [[f"4.{critical}", True]], [[f"4.{plain}", False]]]

    def waiting():
        shown = [HUREN, "--home", "a", "quarantine", "show", huren("a", "quarantine", "list", must=False)[0]["id"]]
        return subprocess.run(shown, capture_output=True, text=True).stdout

    def recount():
        shutil.rmtree("office/figures")
        return figures(month)

    def backs_up():
        huren("a", "backup", "--scheduled")
        return "backup_unencrypted" not in tasks("a") and huren("back", "restore", "target")

    for home in "office", "a", "b":
        holds(f"the fourteenth set's {home} is sound", lambda: huren(home, "audit", "verify"))
    holds("a result that contradicts its order is not eligible, also in a recount", lambda: figures(month) == e["figures"] == recount())
    holds("its decision replays, as do those on paper", lambda: huren("office", "audit", "replay"))
    holds("an unanswered column of secrecy is an urgent task, and a declined one is none",
          lambda: [[task["about"], task["level"]] for task in huren("a", "todo", must=False) if task["kind"] == "source_secrecy"] == [["obeyed", "now"]])
    holds("a waiting table has all its rows but the erased patient's", lambda: [card(n) in waiting() for n in (21, 22, 23)] == [True, False, True])
    holds("two disputes outlast their corrections at both hospitals", lambda: disputes("b") == e["disputes"] and len(disputes("a")) == 2)
    holds("their corrected values are not preselected", lambda: seen(31, "preselected") == seen(32, "preselected") == [["4.30", False]])
    holds("whoever accepted a contradicted value has a notice that names both", lambda: [all(v in use["new_value"] for v in ("4.10", "5.20")) for use in uses(e["used"]["contradicted"])] == [True])
    for _ in range(2):  # An unpacked node signs only after it has heard its witnesses.
        courier()
        huren("c", "bundle", "exchange", "stick", must=False)
    huren("a", "import", "--sender", "obeyed", flagged("obeyed.csv", drawn, "BMBZ,WJZBZ", {61: "1,0", 62: "0,1", 63: "0,0"}), must=False)
    huren("a", "import", "--sender", "declined", flagged("declined.csv", drawn, "保密标志", {66: "1"}), must=False)
    for dispute in disputes("a"):
        huren("a", "doubt", "answer", dispute, "confirmed", must=False)
    corrected = film(drawn, "右下肺炎", "更正")
    for _ in range(2):
        huren("c", "bundle", "exchange", "stick", must=False)
        courier()
    holds("a source's flags restrict and alarm, in old and new rows", lambda: obeys(11, 12, 13) and obeys(61, 62, 63))
    holds("a declined flag restricts neither old nor new rows", lambda: [seen(16), seen(66)] == [[["4.16", False]], [["4.66", False]]])
    holds("confirming both disputes ends them", lambda: disputes("a") == disputes("b") == [])
    holds("a frontal chest film is corrected, and not withdrawn", lambda: corrected == ["corrected"] and [use["state"] for use in uses(e["used"]["film"])] == ["changed"])
    holds("a report from before the network's policy is published when that arrives", lambda: seen(51) == [["4.10", False]])
    holds("backups that were chosen unencrypted go on without a task", backs_up)
    serve("b")
    holds("a visit's case file names both paper reports", lambda: all(text in until(lambda: case_file(e["his"], 1)) for text in ("4.10", *PAPERS.values())))


if __name__ == "__main__":
    main(make, check)
