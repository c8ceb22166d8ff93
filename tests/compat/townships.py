#!/usr/bin/env python3
"""What 0.12.0 and later store: the look-up rate, repeats within three days, local rounds, a consortium's list, and a clinic's mended reports.

    townships.py make HUREN FOLDER     writes townships.tar.xz and townships.json
    townships.py check HUREN FOLDER    opens them with another program; prints a line per check, as check.sh does

`make` moves the clock, so LD_PRELOAD must name a build of tests/inject/start_date.c, and the date must be after the 20th of its month.
The county hospital `a` hosts a clinic, and `b` is a township.  All exchange by drive; the clinic's page uses port 27483.  All people are made up.
"""
import contextlib
import datetime
import html
import http.client
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import time
import urllib.parse

import urllib3

sys.dont_write_bytecode = True
from county import A, FOLDER, card, holds, huren, main, serve, stop, tidy, until, write  # noqa: E402

B, X = "420581102", "420581101"
CHINA = datetime.timezone(datetime.timedelta(hours=8))
MARK, CT = "某县HR", "CT.CHEST.PLAIN"
FINDINGS = "心率72次/分，\n" + "各导联波形如前。" * 40 + "完。"
TABLE = "报告单号,身份证号,姓名,项目名称,结果,单位,参考区间,采样时间,报告时间,报告状态"
NORMAL = {"钾": ("4.10", "3.5-5.3"), "钠": ("140", "137-147")}


def sign(*args):
    return huren("office", "network", *args, "--key", "out/official.key")


def courier():
    for home in "office", "a", "b", "a", "office":
        huren(home, "bundle", "exchange", "stick", must=False)


def row(patient, test, examined, value=None):
    return f"{examined:%d%H}-{patient}-{list(NORMAL).index(test)},{card(patient)},试验{patient},{test},{value or NORMAL[test][0]},mmol/L,{NORMAL[test][1]},{examined:%F %T},,正式"


def scans(name, examined, studies):
    return write(name, "报告单号,身份证号,报告类别,互认项目代码,检查结论,检查时间,study_uid", [
        f"C{patient},{card(patient)},imaging,{CT},未见异常,{examined:%F %T},1.2.826.0.1.3680043.9.7.{study}" for patient, study in studies.items()])


def publish(home, rows, *member):
    return huren(home, "import", *member, write("k.csv", TABLE, rows))


def look(home, patient, item, *args):
    return huren(home, "lookup", "--patient", "RI:" + card(patient), "--item", item, "--person", "D17", *args, must=False)[0]["results"]


def figures(month, home="office"):
    """Return, for each hospital, the patients who were looked up, those who were not, and the accepted items that were done again."""
    huren(home, "figures", "--update", must=False)
    return {r["hospital"]: [r["looked_up"], r["not_looked_up"], r["reordered"]] for r in huren(home, "figures", "--month", month, "--by", "hospital", must=False) if "hospital" in r}


class Clerk:
    """The clinic's clerk in her browser."""

    def __init__(self, token):
        self.cookie = ""
        self.send("/login", urllib.parse.urlencode({"token": token}))
        self.proof = self.field("proof", self.send("/today"))

    def send(self, path, body=None, kind="application/x-www-form-urlencoded"):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 27483, timeout=60)) as connection:
            connection.request("GET" if body is None else "POST", path, body, {"Content-Type": kind, "Cookie": self.cookie, "Accept-Language": "en"})
            reply = connection.getresponse()
            self.cookie = self.cookie or reply.getheader("Set-Cookie", "").split(";")[0]
            return reply.read().decode()

    @staticmethod
    def field(name, page):
        return re.findall(rf'name="?{name}"? value="?([^" >]+)', page)[0]

    def post(self, path, *fields):
        self.send(path, urllib.parse.urlencode([("proof", self.proof), *fields]))

    def types(self, patient, examined, **texts):
        self.post("/today/type", ("patient", f"试验{patient}"), ("number", card(patient)), ("time", f"{examined:%F %R}"), *[("EP.ECG." + part, text) for part, text in texts.items()])

    def uploads(self, *rows):
        self.send("/today/upload", *urllib3.encode_multipart_formdata({"proof": self.proof, "file": ("day.csv", "\n".join([TABLE, *rows]))}))

    def publishes(self):
        for seen in re.findall(r'name="?publish"? value="?(\d+)', self.send("/today"))[:1]:
            self.post("/today/act", ("publish", seen))

    def report(self, patient):
        """Open the report to which the patient's row or dispute leads."""
        return self.send(re.findall(r"/today/report/[\w/]+", self.send("/today").split(f"试验{patient}", 1)[1])[0].removesuffix("/print"))

    def concludes(self, patient, text):
        cell = re.findall(r'name="?cell"? value="([^"]*impression[^"]*)"', self.report(patient))[0]
        self.post("/today/act", ("cell", cell), ("text", text))

    def withdraws(self, patient, button="remove"):
        self.post("/today/act", (button, self.field(button, self.report(patient))))


def open_page(token):
    serve("a")
    return until(lambda: Clerk(token))


def make():
    today, ahead = datetime.datetime.now(CHINA), int(os.environ.get("HR_AHEAD_S", "0"))

    def go_to(days, hour):
        then = (today + datetime.timedelta(days=days)).replace(hour=hour, minute=0, second=0, microsecond=0)
        os.environ["HR_AHEAD_S"] = str(ahead + int(then.timestamp() - time.time()))
        return then

    def use(patient, item, *outcome):
        decided = look("a", patient, item, "--encounter-id", f"V{patient}", "--purpose", "order")[0]["decisions"][0]["decided"]
        if outcome:
            huren("a", "outcome", decided, *outcome, "--person", "D17")
        return decided

    founded = go_to(-18, 8)
    os.mkdir("out")
    os.mkdir("stick")
    write("hospitals.csv", "机构代码,医院名称,等级,性质,托管医院", [f"{A},某县人民医院,二级甲等,公立,", f"{B},柳林镇卫生院,一级,公立,", f"{X},石桥镇卫生院,一级,公立,某县人民医院"])
    huren("office", "network", "create", "--name", "某县卫生健康局", "--region", "420581", "--hospitals", "hospitals.csv", "--alliance", "county_group", "--offline",
          "--replication", "full", "--http", "127.0.0.1:27486", "--no-passphrase", "--no-recovery", "--no-service", "--out", "out")
    prints = []
    for home, code, port in ("a", A, 27483), ("b", B, 27484):
        joined = huren(home, "join", f"out/invitations/{code}.invitation", "--no-service", "--http", f"127.0.0.1:{port}")
        prints.append(f"out/invitations/{code}.request={joined[0]['fingerprint']}")
    sign("approve", *prints)
    before = [f"{founded - datetime.timedelta(days=ago):%F}" for ago in (5, 180, 360, 540)]
    sign("quality", write("quality.csv", "医院名称,组织者,日期,钾,钠", [f"某县人民医院,省级,{day},合格,合格" for day in before]
                          + [f"柳林镇卫生院,县级,{before[0]},合格,合格", f"石桥镇卫生院,市级,{before[0]},合格,合格"]))
    sign("items", "--start", "province", "--mark", MARK, "--citation", "某卫发 1 号")
    sign("renew", "--valid-days", "36500")
    courier()

    # The township examines twelve patients.  The county hospital asks for some of them, and draws again.
    drawn = go_to(-6, 7)
    go_to(-6, 8)
    publish("b", [row(n, test, drawn) for n in range(1, 13) for test in NORMAL])
    huren("b", "import", scans("ct.csv", drawn, {9: 1, 10: 2}))
    courier()
    go_to(-6, 9)
    for patient, item in (1, "钾"), (2, "钾"), (9, CT), (10, CT):
        use(patient, item, "recognized")
    for patient in 3, 4, 5:
        use(patient, "钠")
    look("a", 6, "钠", "--member", X)
    soon = go_to(-6, 10)
    go_to(-6, 11)
    publish("a", [row(n, "钠", soon) for n in (3, 7)])
    publish("a", [row(n, "钠", soon) for n in (6, 8)], "--member", X)
    late = go_to(-2, 8)
    go_to(-2, 9)
    publish("a", [row(1, "钾", soon), row(2, "钾", late)])  # Both are logged after 72 hours, so only the entry's own field tells them apart.

    # The clinic's clerk mends her mistakes, and the township fails a round.
    token = huren("a", "token", "new", "--member", X, "--role", "doctor,operator", "--name", "C1")[0]["token"]
    clerk = open_page(token)
    for patient in 21, 22, 23:
        clerk.types(patient, late, findings=FINDINGS, impression="窦性心律")
    clerk.uploads(row(24, "钾", late))
    clerk.publishes()
    stop()
    courier()
    go_to(-2, 10)
    huren("b", "outcome", misfiled := look("b", 22, "EP.ECG")[0]["decisions"][0]["decided"], "recognized", "--person", "D17")
    huren("b", "doubt", look("b", 23, "EP.ECG")[0]["decisions"][0]["decided"], "patient", "--note", "请核对姓名")
    sign("quality", write("failed.csv", "医院名称,组织者,日期,钾", [f"柳林镇卫生院,医共体,{late:%F},不合格"]))
    courier()
    go_to(-2, 11)
    clerk = open_page(token)
    clerk.concludes(21, "心房颤动")
    clerk.publishes()
    clerk.withdraws(22, "misfiled")
    clerk.withdraws(24)
    clerk.types(25, late, findings=FINDINGS, impression="窦性心律")
    clerk.concludes(25, "窦性心动过缓")
    stop()
    courier()
    shutil.rmtree("stick")  # The bundles have arrived, and do not compress.
    os.mkdir("stick")

    month, at = f"{soon:%Y-%m}", go_to(-1, 9)
    expected = {"at": at.isoformat(), "late": late.isoformat(), "figures": figures(month), "token": token, "misfiled": misfiled}
    publish("a", [row(4, "钠", soon)])
    open_page(token)  # The daemon counts that patient at once, but would log the totals only tomorrow.
    time.sleep(15)
    stop()
    publish("a", [row(5, "钠", soon)])  # This one waits in the queue.
    scans("ct.csv", soon, {9: 1, 10: 3})  # a second reading, and a new study
    write("again.csv", TABLE, [row(7, "钾", late)])
    assert expected["figures"][A] == [3, 1, 1] and expected["figures"][X][:2] == [1, 1], expected
    version = huren("a", "version")[0]
    assert f"{version['version']} {version['commit']}".encode() in b"".join(path.read_bytes() for path in pathlib.Path("a").rglob("data.mdb")), "no pack is recorded as tested"
    tidy()
    (FOLDER / "townships.json").write_text(json.dumps(expected, ensure_ascii=False))
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "-cJf", FOLDER / "townships.tar.xz", "."], check=True)


def check():
    subprocess.run(["tar", "--warning=no-timestamp", "-xJf", FOLDER / "townships.tar.xz"], check=True)
    e = json.loads((FOLDER / "townships.json").read_text())
    at, month, late = ("--at", e["at"]), e["at"][:7], datetime.datetime.fromisoformat(e["late"])
    age = (datetime.datetime.now(CHINA) - late).days  # A clinic's page forgets a report after 14 days, and later the month is closed.

    def texts(patient):
        return [[r["findings"], r["impression"]] for r in look("b", patient, "EP.ECG", *at) if r.get("impression")]

    def township(test):
        (result,) = look("a", 12, test, *at)
        return [result["marks"], [d["verdict"] for d in result["decisions"] if d["pack"] == "list-420581"], "quality_failed" in [c["kind"] for c in result["caveats"]]]

    def recount():
        shutil.rmtree("office/figures")
        return figures(month)

    def added(file):
        before = figures(month)[A]
        huren("a", "import", file)
        for home in "a", "office":
            huren(home, "bundle", "exchange", "stick", must=False)
        return [after - earlier for after, earlier in zip(figures(month)[A], before)]

    def uploaded(value, saves=False):
        clerk.uploads(row(24, "钾", late, value))
        for draft in re.findall(r'name="?save"? value="?(\w+)', clerk.send("/today")) if saves else []:
            clerk.post("/today/act", ("save", draft))
        clerk.publishes()
        return [r["value"] for r in look("a", 24, "钾", *at) if r.get("value")]

    for home in "office", "a", "b":
        holds(f"the tenth set's {home} is sound", lambda: huren(home, "audit", "verify"))
    holds("the look-up rates, and the one repeat within three days, are the same", lambda: figures(month) == e["figures"])
    holds("a recount from the logs agrees", lambda: recount() == e["figures"])
    holds("decisions under a consortium's list replay", lambda: huren("office", "audit", "replay"))
    holds("a list whose vectors an earlier program ran is in use", lambda: {p["state"] for p in huren("a", "status", must=False)[0]["networks"][0]["packs"]} == {"held"})
    holds("a county's round still earns the list's mark", lambda: township("钠") == [[MARK], ["should"], False])
    holds("a consortium's failed round still warns", lambda: township("钾")[2])
    holds("no local round counts as a provincial one", lambda: [r["eqa_provincial"] for r in huren("office", "audit", "report", "--month", month, must=False) if r.get("institution") == B] == [0])
    holds("a notice says that a report was another patient's", lambda: [bool(use.get("misfiled")) for r in huren("b", "recall", "list", must=False)
                                                                        for use in r.get("uses", []) if use.get("decided") == e["misfiled"]] == [True])
    holds("only an edited conclusion is found, with its whole findings", lambda: texts(21) == [[FINDINGS, "心房颤动"]] and not texts(22))
    courier()  # An unpacked node signs only after it has heard its witnesses.
    courier()
    # An unpacked node is a restored one, which may leave out the queued examination.
    holds("totals that were counted but not logged reach the auditor", lambda: figures(month)[A] in ([4, 1, 1], [5, 1, 1]) and figures(month)[X] == e["figures"][X])
    holds("a patient's second examination of the month adds nothing", lambda: added("again.csv") == [0, 0, 0])
    holds("of two CTs, the one with an accepted study's UID is no repeat", lambda: added("ct.csv")[2] in ([1] if age < 14 else [0, 1]))
    clerk = None
    with contextlib.suppress(LookupError, OSError):
        clerk = open_page(e["token"])
    holds("a dispute is on the clinic's page, and leads to its report", lambda: clerk and "请核对姓名" in clerk.send("/today") and card(23) in clerk.report(23))
    if clerk:
        holds("a draft keeps its edited conclusion", lambda: all(text in html.unescape(clerk.report(25)) for text in (FINDINGS, "窦性心动过缓")))
        holds("a withdrawn report's unchanged row revives nothing", lambda: uploaded(None) == [])
        holds("its changed row is published only once she has saved it", lambda: [uploaded("4.40"), uploaded("4.40", saves=True)] == [[], ["4.40"]] or age >= 14)
        holds("the disputed report can be withdrawn", lambda: clerk.withdraws(23, "misfiled") or until(lambda: "请核对姓名" not in clerk.send("/today"), 20))
    stop()
    courier()
    holds("the draft and the withdrawal reach the township", lambda: texts(25) == [[FINDINGS, "窦性心动过缓"]] and not texts(23))


if __name__ == "__main__":
    main(make, check)
