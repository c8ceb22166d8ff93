#!/usr/bin/env python3
"""What 0.5.0 and later store: hosted clinics, private summaries, attachments, source profiles and the archive.

    hosted.py make HUREN FOLDER     writes hosted.tar.xz and hosted.json
    hosted.py check HUREN FOLDER    opens them with another program; prints a line per check, as check.sh does

An authority, two hospitals and a clinic on loopback, ports 27481 to 27486. All people are made up.
"""
import base64
import datetime
import hashlib
import json
import os
import pathlib
import subprocess
import sys
import time

sys.dont_write_bytecode = True
from county import A, B, FOLDER, PANEL, card, form, holds, huren, look, main, panel, results, serve, signs, stop, until, values, write  # noqa: E402

X = "420581101"
KEY = ("--key", "official.key")
ORDER = [word for item in PANEL for word in ("--item", item)]
PDF = b"%PDF-1.4\n%" + base64.b64encode(hashlib.shake_128(b"tracing").digest(6000)) + b"\n%%EOF\n"


def vendor_table(name, number, patient, day, value):
    return write(name, "BGDH,SFZH,XMMC,JG,DW,CYSJ,ZT", [f"{number},{card(patient)},钾,{value},mmol/L,{day} 08:00,3"])


def issuers(answers):
    return sorted({r["issuer"] for answer in answers for r in answer["results"] if r.get("value")})


def who(home, patient, *member):
    return json.dumps(huren(home, "audit", "who", "--patient", "RI:" + card(patient), *member))


def make():
    now = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8)))
    day = [str(now.date() - datetime.timedelta(days=n)) for n in range(4)]
    write("hospitals.csv", "机构代码,医院名称,等级,性质,托管医院", [f"{A},甲医院,三级甲等,公立,", f"{B},乙医院,二级甲等,公立,", f"{X},丙镇卫生院,一级,公立,甲医院"])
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
        "--no-passphrase",
        "--no-service",
    )
    serve("authority")
    until(lambda: os.path.exists("authority/control"))
    prints = []
    for home, code, port in (("a", A, 27481), ("b", B, 27482)):
        joined = huren(home, "join", f"invitations/{code}.invitation", "--listen", f"tcp://127.0.0.1:{port}", "--http", f"127.0.0.1:{port + 3}", "--no-service")
        prints.append(f"{code}={joined[0]['fingerprint']}")
        serve(home)
    until(lambda: huren("authority", "network", "approve", *prints, *KEY))
    rounds = [f"{year}-{date}" for year in (now.year - 1, now.year) for date in ("03-10", "09-10") if f"{year}-{date}" <= day[0]]
    write("quality.csv", "医院名称,组织者,日期," + ",".join(PANEL), [f"{name},省级,{date}" + ",合格" * len(PANEL) for name in ("甲医院", "乙医院", "丙镇卫生院") for date in rounds])
    huren("authority", "network", "quality", "quality.csv", *KEY)
    huren("authority", "network", "renew", "--valid-days", "36500", *KEY)
    assert until(lambda: signs("a") and signs("b"))
    time.sleep(10)

    huren("a", "import", results("first.csv", panel("P1", 1, day[2], 0) + panel("P2", 1, day[1], 1) + panel("P3", 5, day[1], 2)))
    huren("a", "import", "--member", X, results("clinic.csv", panel("P1", 2, day[1], 3) + panel("P2", 3, day[1], 4)))
    when = day[1].replace("-", "") + "0800"
    pathlib.Path("ecg.hl7").write_bytes(
        (
            f"MSH|^~\\&|ECG|{A}|HUREN||{when}||ORU^R01|1|P|2.5.1||||||UNICODE UTF-8\rPID|1||{card(4)}^^^^NNCHN||试验\r"
            f"OBR|1||E1|EP.ECG^心电图|||{when}|||||||||||||||{when}|||F\rOBX|1|TX|EP.ECG^心电图||窦性心律||||||F\r"
            f"OBX|2|ED|PDF^报告||^application^PDF^Base64^{base64.b64encode(PDF).decode()}||||||F\r"
        ).encode()
    )
    huren("a", "import", "ecg.hl7")
    columns = {"BGDH": "report_id", "SFZH": "resident_card", "XMMC": "item_name", "JG": "value", "DW": "unit", "CYSJ": "examined_at", "ZT": "status"}
    huren(
        "a",
        "source",
        "add",
        "lis",
        vendor_table("lis.csv", "V1", 6, day[1], "4.06"),
        "--means",
        "status:3=final",
        "--yes",
        *[word for heading, field in columns.items() for word in ("--column", f"{heading}={field}")],
    )
    huren("a", "import", "--sender", "lis", "lis.csv")
    vendor_table("lis-later.csv", "V2", 7, day[1], "4.07")
    results("corrected.csv", panel("P2", 1, day[1], 1, "更正", 钾="5.01"))
    huren("a", "optout", "out", "--member", X, "--patient", "RI:" + card(3), "--person", "C3")
    time.sleep(25)
    at = datetime.datetime.now(now.tzinfo).isoformat(timespec="seconds")
    answers = look(1, at, *ORDER, "--encounter-id", "V1", "--purpose", "order", "--department", "03.01")
    newest = {}
    for result in answers[0]["results"]:
        newest.setdefault(result["item"], result["decisions"][0]["decided"])
    ids = list(newest.values())
    assert len(ids) == len(PANEL), ids
    huren("b", "outcome", ids[0], "recognized", *[word for other in ids[1:17] for word in ("--also", other)], "--person", "D17")
    huren("b", "outcome", ids[17], "repeated", "--code", "NEG.RAPID_CHANGE", "--informed", "patient", "--person", "D17")
    clinic = look(2, at, *ORDER, "--evidence", "clinic.hre")
    assert issuers(clinic) == [X] and values(look(5, at, "--item", "钾"))
    huren("a", "erase", "--patient", "RI:" + card(5), "--reason", "wish", "--yes")
    huren("a", "token", "new", "--member", X, "--role", "doctor,operator", "--name", "D21", "--bound")
    time.sleep(25)
    for home in ("a", "b", "authority"):
        huren(home, "archive", "--all")
    huren("authority", "audit", "nightly", must=False)
    huren("authority", "figures", "--update")
    huren("a", "backup", "backup-a", "--unencrypted")
    expected = {
        "at": at,
        "values": values(answers),
        "clinic": values(clinic),
        "open": ids[18],
        "month": at[:7],
        "form": form(at[:7]),
        "tokens": [[t["name"], t["roles"]] for t in huren("a", "token", "list")],
    }
    assert expected["form"][0][1:] == [17, 1], expected
    assert all(any(path.is_file() for path in pathlib.Path(home, "archive").rglob("*")) for home in ("a", "b", "authority"))
    stop()
    for path in [*pathlib.Path().glob("*/lock"), *pathlib.Path().glob("*/control")]:
        path.unlink()
    assert subprocess.run(["grep", "-rlaF", os.getcwd(), "."]).returncode == 1, "a path of this machine is in the fixtures"
    (FOLDER / "hosted.json").write_text(json.dumps(expected, ensure_ascii=False))
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "-cJf", FOLDER / "hosted.tar.xz", "."], check=True)


def check():
    subprocess.run(["tar", "-xJf", FOLDER / "hosted.tar.xz"], check=True)
    e = json.loads((FOLDER / "hosted.json").read_text())
    at = e["at"]

    def tracing():
        pathlib.Path("saved").mkdir(exist_ok=True)
        look(4, at, "--all", "--attachments", "saved")
        return [path.read_bytes() for path in pathlib.Path("saved").iterdir()] == [PDF]

    for home in ("a", "b", "authority"):
        holds(f"the archive of {home} and its logs are sound", lambda: huren(home, "archive", "--verify") is not None and huren(home, "audit", "verify"))
    holds("the monthly form of archived outcomes is the same", lambda: form(e["month"]) == e["form"])
    holds("archived decisions replay", lambda: huren("authority", "audit", "replay"))
    holds("evidence of a clinic's private report verifies", lambda: huren("b", "verify", "clinic.hre"))
    holds("the asker knows from its archive who looked", lambda: all(word in who("b", 1) for word in ("D17", "V1", "LAB.K", "LAB.LDH")))
    holds("the clinic's sheet names the asker", lambda: B in who("a", 2, "--member", X))
    holds("an erased patient's sheet still names the asker", lambda: B in who("a", 5))
    holds("a bound token keeps its roles", lambda: [[t["name"], t["roles"]] for t in huren("a", "token", "list")] == e["tokens"])
    holds("a backup with an archive and an attachment comes back", lambda: huren("back", "restore", "backup-a") and huren("back", "audit", "verify"))
    for home in ("authority", "a", "b"):
        serve(home)
    holds("the host and its neighbour sign", lambda: until(lambda: signs("a") and signs("b")))
    holds("two private panels are found", lambda: until(lambda: values(look(1, at, *ORDER)) == e["values"], 20))
    holds("the clinic's panel is the clinic's", lambda: until(lambda: values(found := look(2, at, *ORDER)) == e["clinic"] and issuers(found) == [X], 20))
    holds("the clinic's opt-out holds", lambda: not values(look(3, at, "--item", "钾")) and not values(look(3, at, "--all")))
    holds("the erased patient stays erased", lambda: not values(look(5, at, "--all")))
    holds("an attachment arrives unchanged", lambda: until(tracing, 20))
    holds("a source's result is found", lambda: values(look(6, at, "--item", "钾")) == [["LAB.K", "4.06"]])
    holds(
        "its profile reads the next file",
        lambda: huren("a", "import", "--sender", "lis", "lis-later.csv") and until(lambda: values(look(7, at, "--item", "钾")) == [["LAB.K", "4.07"]], 30),
    )
    holds("an archived decision takes an outcome", lambda: huren("b", "outcome", e["open"], "recognized", "--person", "D17"))
    holds("a value of a private panel is corrected", lambda: [r["outcome"] for r in huren("a", "import", "corrected.csv")] == ["corrected"])
    holds("and the archived use is recalled", lambda: until(lambda: "5.01" in json.dumps(huren("b", "recall", "list", must=False)), 40))


main(make, check)
