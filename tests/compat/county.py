#!/usr/bin/env python3
"""What 0.4.0 and later store in a network that was founded in five steps.

    county.py make HUREN FOLDER     writes county.tar.xz and county.json
    county.py check HUREN FOLDER    opens them with another program; prints a line per check, as check.sh does

An authority and two hospitals on loopback, ports 27481 to 27483. All people are made up.
"""
import datetime
import http.client
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import time

mode, HUREN, FOLDER = sys.argv[1], os.path.realpath(sys.argv[2]), pathlib.Path(sys.argv[3]).resolve()
A, B, C = "420581001", "420581002", "420581003"
HERE = "/proc/self/cwd"  # a full path that names nothing of this machine
PANEL = {
    "钾": "mmol/L",
    "钠": "mmol/L",
    "氯": "mmol/L",
    "钙": "mmol/L",
    "镁": "mmol/L",
    "尿素": "mmol/L",
    "肌酐": "umol/L",
    "尿酸": "umol/L",
    "总蛋白": "g/L",
    "白蛋白": "g/L",
    "总胆固醇": "mmol/L",
    "甘油三酯": "mmol/L",
    "总胆红素": "umol/L",
    "直接胆红素": "umol/L",
    "丙氨酸氨基转移酶": "U/L",
    "天冬氨酸氨基转移酶": "U/L",
    "碱性磷酸酶": "U/L",
    "淀粉酶": "U/L",
    "肌酸激酶": "U/L",
    "乳酸脱氢酶": "U/L",
}
NORMAL = dict(zip(PANEL, [4, 140, 101, 2.3, 0.9, 5, 70, 300, 70, 44, 4, 1, 12, 3, 20, 22, 80, 60, 90, 170]))
OWN_ITEM = "某某试验因子"
daemons = []
os.environ["HUREN_LOOKUP_TIMEOUT_MS"] = "8000"


def huren(home, *args, must=True):
    done = subprocess.run([HUREN, "--lang", "en", "--json", "--home", home, *args], capture_output=True, text=True, timeout=90, stdin=subprocess.DEVNULL)
    if must and done.returncode:
        raise RuntimeError(f"{args[0]} ended with {done.returncode}: {(done.stderr + done.stdout)[-300:]}")
    return [json.loads(line) for line in done.stdout.splitlines() if line.startswith("{")]


def serve(home):
    daemons.append(subprocess.Popen([HUREN, "--home", home, "serve"], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL))


def stop():
    while daemons:
        daemon = daemons.pop()
        daemon.terminate()
        daemon.wait()


def until(test, seconds=60):
    end = time.time() + seconds
    while True:
        try:
            if result := test():
                return result
        except (RuntimeError, LookupError, OSError):
            if time.time() > end:
                raise
        if time.time() > end:
            return None
        time.sleep(0.5)


def signs(home):
    return all(log["state"] == "open" for log in huren(home, "status", must=False)[0]["networks"][0]["signing"].values())


def card(n):
    digits = f"42058119710408{n:03d}"
    return digits + "10X98765432"[sum(int(c) * pow(2, 17 - i, 11) for i, c in enumerate(digits)) % 11]


def write(name, head, rows):
    pathlib.Path(name).write_text("\n".join([head, *rows]) + "\n", encoding="utf-8")
    return name


def results(name, rows):
    return write(name, "报告单号,身份证号,项目名称,结果,单位,采样时间,报告时间,报告状态", [",".join(row) for row in rows])


def panel(number, patient, day, step, status="正式", **other):
    return [
        (
            number,
            card(patient),
            item,
            other.get(item, f"{NORMAL[item] * (1 + step / 100):.2f}"),
            unit,
            f"{day} 08:00",
            f"{day} {'11' if other else '10'}:00",
            status,
        )
        for item, unit in PANEL.items()
    ]


def look(patient, at, *args):
    return huren("b", "lookup", "--patient", "RI:" + card(patient), "--at", at, "--basis", "treatment", "--person", "D17", *args, must=False)


def values(answers):
    return sorted([r["item"], r["value"]] for answer in answers for r in answer["results"] if r.get("value"))


def form(month):
    return [
        [r["prompts"], r["recognized"], r["repeated"]] for r in huren("authority", "audit", "report", "--month", month, must=False) if r.get("institution") == B
    ]


def holds(what, test):
    try:
        good, why = test(), ""
    except (RuntimeError, LookupError, OSError) as error:
        good, why = False, "\n           " + re.sub(r"\s+", " ", repr(error))[:150]
    print("ok      " if good else "MISSING ", what + why, flush=True)


def tidy():
    for path in [*pathlib.Path().glob("*/lock"), *pathlib.Path().glob("*/control")]:
        path.unlink()
    for history in pathlib.Path().glob("*/.last-backup"):
        history.write_text(history.read_text().replace(os.getcwd(), HERE))
    assert subprocess.run(["grep", "-rlaF", os.getcwd(), "."]).returncode == 1, "a path of this machine is in the fixtures"


def make():
    now = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8)))
    day = [str(now.date() - datetime.timedelta(days=n)) for n in range(5)]
    write("hospitals.csv", "机构代码,医院名称,等级,性质", [f"{A},甲医院,三级甲等,公立", f"{B},乙医院,二级甲等,公立", f"{C},丙医院,二级甲等,公立"])
    pathlib.Path("pass").write_text("correct horse battery\n")
    os.chmod("pass", 0o600)
    key = ("--key", "official.key", "--passphrase-file", "pass")
    huren(
        "authority",
        "network",
        "create",
        "--name",
        "某县卫生健康局",
        "--region",
        "420581",
        "--hospitals",
        "hospitals.csv",
        "--alliance",
        "county_group",
        "--listen",
        "tcp://127.0.0.1:27483",
        "--http",
        "127.0.0.1:27486",
        "--passphrase-file",
        "pass",
        "--no-service",
    )
    serve("authority")
    until(lambda: os.path.exists("authority/control"))
    prints = []
    for home, code, port in (("a", A, 27481), ("b", B, 27482)):
        joined = huren(home, "join", f"invitations/{code}.invitation", "--listen", f"tcp://127.0.0.1:{port}", "--http", f"127.0.0.1:{port + 3}", "--no-service")
        prints.append(f"{code}={joined[0]['fingerprint']}")
        serve(home)
    until(lambda: huren("authority", "network", "approve", *prints, *key))
    rounds = [f"{year}-{date}" for year in (now.year - 1, now.year) for date in ("03-10", "09-10") if f"{year}-{date}" <= day[0]]
    write("quality.csv", "医院名称,组织者,日期," + ",".join(PANEL), [f"{name},省级,{date}" + ",合格" * len(PANEL) for name in ("甲医院", "乙医院") for date in rounds])
    huren("authority", "network", "quality", "quality.csv", *key)
    write("items.csv", "项目名称,互认时限,类别,标本类型,单位", [f"{item},30天,检验,血清,{unit}" for item, unit in {**PANEL, OWN_ITEM: "ng/mL"}.items()])
    huren("authority", "network", "items", "items.csv", "--announced", "--means", f"{OWN_ITEM}=new", "--new-items", "1", "--citation", "某县 1 号", *key)
    huren("authority", "network", "access", "--require-basis", "--require-user", *key)
    huren("authority", "network", "renew", "--valid-days", "36500", *key)
    assert until(lambda: signs("a") and signs("b"))
    time.sleep(10)

    huren(
        "a",
        "import",
        results(
            "first.csv",
            panel("P1", 1, day[3], 0)
            + panel("P2", 1, day[2], 1)
            + panel("P3", 1, day[1], 2)
            + panel("P4", 2, day[1], 3)
            + panel("P5", 3, day[1], 4)
            + [("P6", card(4), OWN_ITEM, "12.5", "ng/mL", f"{day[1]} 08:00", f"{day[1]} 10:00", "正式")],
        ),
    )
    results("corrected.csv", panel("P3", 1, day[1], 2, "更正", 钾="5.01"))
    results("after-optout.csv", panel("P7", 2, day[1], 5))
    huren("a", "optout", "out", "--patient", "RI:" + card(2), "--person", "C3")
    time.sleep(25)
    at = datetime.datetime.now(now.tzinfo).isoformat(timespec="seconds")
    order = [word for item in PANEL for word in ("--item", item)]
    answers = look(1, at, *order, "--encounter-id", "V1", "--purpose", "order", "--department", "03.01")
    by_item = {}
    for result in answers[0]["results"]:
        by_item.setdefault(result["item"], []).append(result["decisions"][0]["decided"])
    ids = list(by_item.values())
    assert len(ids) == len(PANEL) and all(len(item) == 3 for item in ids), ids
    huren("b", "outcome", ids[0][0], "recognized", *[word for item in ids[1:17] for word in ("--also", item[0])], "--person", "D17")
    huren("b", "outcome", ids[17][0], "repeated", "--code", "NEG.RAPID_CHANGE", "--informed", "patient", "--person", "D17")
    look(4, at, "--item", OWN_ITEM, "--evidence", "own-item.hre")
    huren("b", "lookup", "--patient", "RI:" + card(3), "--all", "--basis", "emergency", "--emergency-reason", "昏迷", "--person", "D18")
    token = huren("b", "token", "new", "--role", "integration", "--name", "HIS", "--expires", "2126-01-01")[0]["token"]
    huren("authority", "network", "quality", write("round.csv", "医院名称,组织者,日期,钾", [f"甲医院,国家级,{day[2]},合格"]), "--draft", *key)
    time.sleep(25)
    huren("authority", "figures", "--update")
    huren("a", "backup", "backup-a", "--unencrypted")
    expected = {
        "at": at,
        "order": order,
        "values": values(answers),
        "open": ids[18][0],
        "older": ids[19][1],
        "token": token,
        "month": at[:7],
        "form": form(at[:7]),
    }
    assert expected["form"][0][1:] == [17, 1], expected
    stop()
    tidy()
    (FOLDER / "county.json").write_text(json.dumps(expected, ensure_ascii=False))
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "-cJf", FOLDER / "county.tar.xz", "."], check=True)


def check():
    subprocess.run(["tar", "-xJf", FOLDER / "county.tar.xz"], check=True)
    e = json.loads((FOLDER / "county.json").read_text())
    at, key = e["at"], ("--key", "official.key", "--passphrase-file", "pass")

    def call(token):
        connection = http.client.HTTPConnection("127.0.0.1", 27485, timeout=30)
        body = {"patient": "RI:" + card(4), "items": [OWN_ITEM], "at": at, "basis": "treatment", "person": "D17"}
        connection.request("POST", "/api/v1/lookup", json.dumps(body), {"Authorization": "Bearer " + token, "Content-Type": "application/json"})
        return connection.getresponse().read().decode()

    for home in ("a", "b", "authority"):
        holds(f"the county's {home} is sound", lambda: huren(home, "audit", "verify"))
    holds("the monthly form of a panel's outcomes is the same", lambda: form(e["month"]) == e["form"])
    holds("evidence of the network's own item verifies", lambda: huren("b", "verify", "own-item.hre"))
    holds("its decisions replay", lambda: huren("authority", "audit", "replay"))
    holds(
        "who looked is known",
        lambda: all(word in json.dumps(huren("b", "audit", "who", "--patient", "RI:" + card(1))) for word in ("D17", "V1", "LAB.K", "LAB.LDH")),
    )
    holds("an emergency access waits for its review", lambda: "昏迷" in json.dumps(huren("b", "emergency", "list"), ensure_ascii=False))
    holds("a backup with compressed records and an opt-out comes back", lambda: huren("back", "restore", "backup-a"))
    holds("a draft is signed with the official's key", lambda: huren("authority", "network", "sign", *key)[-1]["state"] == "published")
    holds("the encrypted network keys open", lambda: huren("authority", "network", "invite", C))
    for home in ("authority", "a", "b"):
        serve(home)
    holds("the county's hospitals sign", lambda: until(lambda: signs("a") and signs("b")))
    holds("three panels of 20 values are found", lambda: until(lambda: values(look(1, at, *e["order"])) == e["values"], 20))
    holds("the network's own item is found", lambda: until(lambda: [v for _, v in values(look(4, at, "--item", OWN_ITEM))] == ["12.5"], 20))
    holds("a token with an expiry opens the API", lambda: until(lambda: '"12.5"' in call(e["token"]), 20))
    holds(
        "a look-up without a basis is still refused",
        lambda: not values(huren("b", "lookup", "--patient", "RI:" + card(1), "--item", "钾", "--at", at, must=False)),
    )
    holds("the opt-out holds", lambda: not values(look(2, at, "--item", "钾")) and not values(look(2, at, "--all")))
    holds("also for a new result", lambda: huren("a", "import", "after-optout.csv") and not until(lambda: values(look(2, at, "--all")), 4))
    holds("an open decision takes an outcome", lambda: huren("b", "outcome", e["open"], "recognized", "--person", "D17"))
    holds("so does that of an older value", lambda: huren("b", "outcome", e["older"], "recognized", "--person", "D17"))
    holds("a value of a recognized panel is corrected", lambda: [r["outcome"] for r in huren("a", "import", "corrected.csv")] == ["corrected"])
    holds("and its doctor is told", lambda: until(lambda: "5.01" in json.dumps(huren("b", "recall", "list", must=False)), 40))


def main(make, check):
    with tempfile.TemporaryDirectory() as work:
        os.chdir(work)
        try:
            make() if mode == "make" else check()
        finally:
            stop()


if __name__ == "__main__":
    main(make, check)
