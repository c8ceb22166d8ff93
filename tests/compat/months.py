#!/usr/bin/env python3
"""What 0.6.0 and later store: a closed month, the ledger, duties, marks, a clinic's page, a database source and scheduled backups.

    months.py make HUREN FOLDER     writes months.tar.xz and months.json
    months.py check HUREN FOLDER    opens them with another program; prints a line per check, as check.sh does

`make` moves the clock, so LD_PRELOAD must name a build of tests/inject/start_date.c. Both need libsqliteodbc.
An authority, two hospitals and a clinic in Shanxi on loopback, ports 27481 to 27486. All people are made up.
"""
import contextlib
import datetime
import gzip
import http.client
import json
import os
import pathlib
import re
import shutil
import sqlite3
import subprocess
import sys
import time

import urllib3

sys.dont_write_bytecode = True
from county import FOLDER, HERE, card, holds, huren, look, main, results, serve, signs, stop, tidy, until, values, write  # noqa: E402

A, B, X = "140221001", "140221002", "140221101"
KEY = ("--key", "official.key")
CT = "CT.CHEST.PLAIN"
COUNTS = ("prompts", "recognized", "repeated", "unexplained", "unsigned")


def potassium(number, patient, day, value, status="正式", hour=10):
    return number, card(patient), "钾", value, "mmol/L", f"{day} 08:00", f"{day} {hour}:00", status


def sql(statement, *parameters):
    with contextlib.closing(sqlite3.connect("lis.db")) as database, database:
        database.execute(statement, parameters)


def form(month):
    return [[r[count] for count in COUNTS] for r in huren("authority", "audit", "report", "--month", month, must=False) if r.get("institution") == B]


def ledger():
    return sorted([f["id"], f["finding"], f["state"], f.get("note") or ""] for f in huren("authority", "audit", "ledger") if f.get("finding") == "reason")


def signers(month):
    return sorted(case["signer"] for case in huren("b", "figures", "--month", month, "--list", "signed"))


def is_marked(at):
    return [[r["value"], r["preselected"], r.get("being_corrected")] for r in look(7, at, "--item", "钾")[0]["results"]] == [["4.07", False, True]]


def send(port, path, body=None, **headers):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=30)
    connection.request("GET" if body is None else "POST", path, body, {"Content-Type": "application/x-www-form-urlencoded", **headers})
    reply = connection.getresponse()
    return reply, reply.read().decode()


def clinic_page(token):
    cookie = send(27484, "/login", "token=" + token)[0].getheader("Set-Cookie", "").split(";")[0]
    return cookie, send(27484, "/today", Cookie=cookie)[1]


def start():
    for home in ("authority", "a", "b"):
        serve(home)
    return until(lambda: signs("a") and signs("b"), 120)


def make():
    today = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8)))
    then = ((today - datetime.timedelta(days=17)).replace(day=1) - datetime.timedelta(days=1)).replace(day=25)  # in the last month that can be closed
    ahead = os.environ.get("HR_AHEAD_S", "0")
    os.environ["HR_AHEAD_S"] = str(int(ahead) - int((today - then).total_seconds()))
    day, month = str(then.date() - datetime.timedelta(days=1)), f"{then:%Y-%m}"
    write("hospitals.csv", "机构代码,医院名称,等级,性质,托管医院", [f"{A},甲医院,三级甲等,公立,", f"{B},乙医院,三级甲等,公立,", f"{X},丙镇卫生院,一级,公立,甲医院"])
    huren(
        "authority",
        "network",
        "create",
        "--name",
        "某县卫生健康局",
        "--region",
        "140221",
        "--hospitals",
        "hospitals.csv",
        "--alliance",
        "county_group",
        "--listen",
        "tcp://127.0.0.1:27483",
        "--http",
        "127.0.0.1:27486",
        "--no-passphrase",
        "--no-service",
    )
    serve("authority")
    until(lambda: os.path.exists("authority/control"))
    prints = []
    for home, code, port in (("a", A, 27481), ("b", B, 27482)):
        joined = huren(home, "join", f"invitations/{code}.invitation", "--listen", f"tcp://127.0.0.1:{port}", "--http", f"127.0.0.1:{port + 3}", "--no-service")
        prints.append(f"{code}={joined[0]['fingerprint']}")
        with open(f"{home}/config.yaml", "a") as config:
            config.write(
                "imaging: [{modality: CT, model: Scanner, detector_rows: 256, images: yes, images_days: 1095, protocol_complete: yes, reviewed: yes}]\n"
            )
        serve(home)
    until(lambda: huren("authority", "network", "approve", *prints, *KEY))
    write(
        "quality.csv",
        "institution,item,organiser,date,passed",
        [
            f"{code},{item},provincial,{then.date() - datetime.timedelta(days=ago)},yes"
            for code in (A, B, X)
            for item in ("LAB.K", "CT")
            for ago in (5, 180, 360, 540)
        ],
    )
    huren("authority", "network", "quality", "quality.csv", *KEY)
    huren("authority", "network", "renew", "--valid-days", "36500", *KEY)
    assert until(lambda: signs("a") and signs("b"))
    time.sleep(10)

    huren("a", "import", results("first.csv", [potassium(f"K{n}", n, day, f"4.0{n}") for n in range(1, 6)]))
    huren("a", "import", write("ct.csv", "报告单号,身份证号,报告类别,互认项目代码,检查结论,检查时间", [f"C6,{card(6)},imaging,{CT},未见异常,{day} 08:00"]))
    time.sleep(25)

    def decided(patient, item="钾"):
        return huren(
            "b",
            "lookup",
            "--patient",
            "RI:" + card(patient),
            "--item",
            item,
            "--person",
            "D17",
            "--encounter-id",
            f"V{patient}",
            "--purpose",
            "order",
            "--department",
            "03.01",
        )[0]["results"][0]["decisions"][0]["decided"]

    huren("b", "outcome", decided(1), "recognized", "--person", "D17")
    huren(
        "b", "outcome", decided(2), "repeated", "--code", "NEG.EMERGENCY", "--informed", "family", "--title", "chief", "--signer", "CHIEF2", "--person", "D17"
    )
    huren("b", "outcome", decided(3), "repeated", "--code", "NEG.EMERGENCY", "--anyway", "--person", "D17")
    for patient in 4, 5:
        huren("b", "outcome", decided(patient), "repeated", "--anyway", "--person", "D17")
    huren("b", "outcome", decided(6, CT), "recognized", "--assisted", "--person", "D17")
    assert until(lambda: form(month)[0][:3] == [6, 2, 4]), form(month)
    huren("authority", "audit", "nightly", must=False)
    stop()

    os.environ["HR_AHEAD_S"] = ahead
    results("recalled.csv", [potassium("K1", 1, day, "5.01", "更正", 11)])
    day = str(today.date() - datetime.timedelta(days=1))
    os.chmod(write("backup.pass", "correct horse battery", []), 0o600)
    os.mkdir("scheduled")
    with open("a/config.yaml", "a") as config:
        config.write(f"backup:\n  target: {HERE}/scheduled\n  passphrase_file: {HERE}/backup.pass\n")
    assert start()
    huren("a", "import", "recalled.csv", results("second.csv", [potassium(f"K{n}", n, day, f"4.0{n}") for n in (7, 8, 9)]))
    huren("a", "import", results("unreadable.csv", [potassium("K7", 7, day, "4.77", "Z9", 11)]), must=False)
    results("reissued.csv", [potassium("K7", 7, day, "4.77", "更正", 12)])
    sql("CREATE TABLE v (报告单号, 身份证号, 项目名称, 结果, 单位, 采样时间, 报告时间, 报告状态, n INTEGER)")
    sql("INSERT INTO v VALUES (?, ?, ?, ?, ?, ?, ?, ?, 1)", *potassium("K8", 8, day, "4.08"))  # The file has brought it already.
    huren(
        "a",
        "source",
        "add",
        "db",
        "--database",
        "Driver=SQLite3;Database=lis.db",
        "--query",
        "SELECT * FROM v",
        "--changed",
        "n",
        "--means",
        "status:正式=final",
        "--yes",
    )
    until(lambda: huren("a", "source", "run", "db") is not None)
    token = huren("a", "token", "new", "--member", X, "--role", "doctor,operator", "--name", "D21")[0]["token"]
    cookie, page = until(lambda: clinic_page(token))
    table = pathlib.Path(results("day.csv", [potassium("W1", 10, day, "4.44")])).read_text()
    body, kind = urllib3.encode_multipart_formdata({"proof": re.findall(r"name=proof value=(\w+)", page)[0], "file": ("day.csv", table)})
    send(27484, "/today/upload", body, Cookie=cookie, **{"Content-Type": kind})
    assert "4.44" in clinic_page(token)[1]
    revoked = huren("a", "token", "new", "--role", "operator", "--name", "D22")[0]
    huren("a", "token", "revoke", revoked["id"])
    time.sleep(25)
    at = datetime.datetime.now(today.tzinfo).isoformat(timespec="seconds")
    assert is_marked(at)
    unsigned = decided(9)
    huren("b", "outcome", unsigned, "repeated", "--code", "NEG.EMERGENCY", "--anyway", "--person", "D17")
    reader = huren("b", "token", "new", "--role", "integration", "--name", "HIS")[0]["token"]
    assert until(lambda: "5.01" in send(27485, "/api/v1/recall", "{}", Authorization="Bearer " + reader, **{"Content-Type": "application/json"})[1])
    time.sleep(25)
    huren("authority", "audit", "nightly", must=False)
    huren("authority", "audit", "oversight")
    huren("authority", "audit", "ledger", ledger()[0][0], "explained", "--note", "已约谈")
    huren("authority", "audit", "export", "tables")
    until(lambda: huren("a", "backup", "--scheduled") is not None)
    expected = {
        "at": at,
        "month": month,
        "form": form(month),
        "ledger": ledger(),
        "unsigned": unsigned,
        "token": token,
        "revoked": revoked["token"],
        "entries": [log["size"] for log in huren("a", "status", must=False)[0]["networks"][0]["logs"] if log["origin"].endswith(f"/{A}/pub")],
    }
    assert os.path.exists(f"authority/audit/months/{month}.json") and signers(month) == ["CHIEF2"] and len(expected["ledger"]) > 1, expected
    stop()
    if not os.path.exists("tables/parts.json"):  # From 0.7.0 on, the check wants every file that this lists.
        shutil.rmtree("tables/schema")
    tidy()
    (FOLDER / "months.json").write_text(json.dumps(expected, ensure_ascii=False))
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "-cJf", FOLDER / "months.tar.xz", "."], check=True)


def check():
    subprocess.run(["tar", "--warning=no-timestamp", "-xJf", FOLDER / "months.tar.xz"], check=True)
    e = json.loads((FOLDER / "months.json").read_text())
    at, month = e["at"], e["month"]

    def is_kept():
        return all(finding in ledger() for finding in e["ledger"]) and form(month) == e["form"]

    def rereading():
        huren("b", "audit", "export", "again", "exch")
        return re.findall(rb"assisted\W+(\d)", b"".join(gzip.decompress(path.read_bytes()) for path in pathlib.Path("again/entries").rglob("*.gz"))) == [b"1"]

    def publish():
        cookie, page = clinic_page(e["token"])
        send(27484, "/today/act", "&".join(name + "=" + re.findall(rf'name="?{name}"? value="?(\w+)', page)[0] for name in ("proof", "publish")), Cookie=cookie)
        return until(lambda: values(look(10, at, "--item", "钾")) == [["LAB.K", "4.44"]], 30)

    def change_row():
        sql("UPDATE v SET 结果 = '4.88', n = 2")
        huren("a", "source", "run", "db", must=False)
        return until(lambda: values(look(8, at, "--item", "钾")) == [["LAB.K", "4.88"]], 40)

    for home in ("a", "b", "authority"):
        holds(f"Shanxi's {home} is sound", lambda: huren(home, "audit", "verify"))
    holds("a closed month's form, with its unsigned repeats, is the same", lambda: form(month) == e["form"])
    holds("findings keep their IDs, states and notes", lambda: ledger() == e["ledger"])
    holds("also after the next nightly audit", lambda: huren("authority", "audit", "nightly", must=False) and is_kept())
    holds(
        "which finds no proof and no false cache",
        lambda: not [f for f in huren("authority", "audit", "ledger") if f["grade"] == "proof" or f["finding"] == "cache"],
    )
    holds(
        "a finding takes another state",
        lambda: huren("authority", "audit", "ledger", e["ledger"][1][0], "mended") is not None
        and [f[2] for f in ledger() if f[0] == e["ledger"][1][0]] == ["mended"],
    )
    holds("the lists of Oversight are updated", lambda: huren("authority", "audit", "oversight") is not None)
    holds("an export with duties verifies", lambda: huren("authority", "audit", "export", "tables", "--check") is not None)
    holds("the hospital knows who signed a repeat", lambda: signers(month) == ["CHIEF2"])
    holds("a rereading of images is in its log", rereading)
    holds("the patient's sheet says who saw a recall", lambda: "recall_shown" in json.dumps(huren("b", "audit", "who", "--patient", "RI:" + card(1))))
    holds(
        "an encrypted scheduled backup comes back",
        lambda: huren("back", "restore", "scheduled", "--passphrase-file", "backup.pass") and huren("back", "audit", "verify"),
    )
    holds(
        "with its last part",
        lambda: [log["size"] for log in huren("back", "status", must=False)[0]["networks"][0]["logs"] if log["origin"].endswith(f"/{A}/pub")] == e["entries"],
    )
    holds("Shanxi's hospitals sign", start)
    holds("a report is still marked as being corrected", lambda: until(lambda: is_marked(at), 20))
    holds(
        "its new version ends the mark",
        lambda: huren("a", "import", "reissued.csv")
        and until(
            lambda: values(found := look(7, at, "--item", "钾")) == [["LAB.K", "4.77"]]
            and not any(r.get("being_corrected") for r in found[0]["results"] if r.get("value")),
            30,
        ),
    )
    holds("an unsigned repeat takes its signature", lambda: huren("b", "outcome", e["unsigned"], "repeated", "--title", "chief", "--signer", "CHIEF9"))
    holds("the database corrects a report that came by file", change_row)
    holds("a report waits on the clinic's page", lambda: until(lambda: "4.44" in clinic_page(e["token"])[1], 20) and not values(look(10, at, "--all")))
    holds("and is published from there", publish)
    holds("a revoked token stays revoked", lambda: send(27484, "/api/v1/status", "{}", Authorization="Bearer " + e["revoked"])[0].status == 401)
    holds(
        "the scheduled backups go on", lambda: until(lambda: huren("a", "backup", "--scheduled") is not None and huren("a", "verify", "scheduled") is not None)
    )


main(make, check)
