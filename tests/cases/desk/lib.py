"""Two hospitals on loopback under Hubei's rules: h1 publishes, and a physician at h2 orders.
Each case gets a made-up patient of its own, and returns whether the product was right."""
import csv
import datetime as D
import html
import html.parser
import http.cookiejar
import itertools
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.parse as Q
import urllib.request as U

HUREN, CHECKOUT, *WANTED = sys.argv[1:]
WORK = tempfile.mkdtemp(prefix="desk-")
ENV = dict(os.environ, HUREN=HUREN, HUREN_LOOKUP_TIMEOUT_MS="8000", HR_MLLP="no", HR_BEFORE_START=WORK + "/before")
NOW = D.datetime.now(D.timezone(D.timedelta(hours=8)))
OPENER = U.build_opener(U.ProxyHandler({}), U.HTTPCookieProcessor(http.cookiejar.CookieJar()))
CASES, SERIAL = {}, itertools.count(1)
TESTS = dict(
    K=("钾", "mmol/L", "3.5-5.3"),
    NA=("钠", "mmol/L", "137-147"),
    GLU=("葡萄糖", "mmol/L", "3.9-6.1"),
    UREA=("尿素", "mmol/L", "2.6-7.5"),
    CREA=("肌酐", "umol/L", "41-111"),
    UA=("尿酸", "umol/L", "155-357"),
    HGB=("血红蛋白", "g/L", "115-175"),
    TBIL=("总胆红素", "umol/L", "0-23"),
    TC=("总胆固醇", "mmol/L", "0-5.2"),
    TG=("甘油三酯", "mmol/L", "0-1.7"),
    HDLC=("高密度脂蛋白胆固醇", "mmol/L", "1-3"),
    LDLC=("低密度脂蛋白胆固醇", "mmol/L", "0-3.4"),
    HIVAB=("HIV抗体", "", "阴性"),
)
KIDNEY = dict(UREA=5.1, CREA=66, UA=280)


def case(test):
    CASES[test.__name__] = test


def ago(days):
    return f"{NOW - D.timedelta(days=days):%Y-%m-%d %H:%M}"


def huren(home, *words):
    return subprocess.run([HUREN, "--home", f"{WORK}/a/{home}", *words], env=ENV, capture_output=True, text=True, timeout=150).stdout


def call(path, language="zh", **body):
    headers = {"Authorization": "Bearer " + TOKEN, "Accept-Language": language}
    return json.load(OPENER.open(U.Request(Q.urljoin(URL + "/api/v1/", path), json.dumps(body).encode(), headers), timeout=60))


def publish(home, rows):
    with open(WORK + "/t.csv", "w", encoding="utf-8") as f:
        w = csv.DictWriter(f, list(rows[0]))
        w.writeheader()
        w.writerows(rows)
    huren(home, "import", WORK + "/t.csv")


def wait_for(condition):
    end = time.monotonic() + 60
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError
        time.sleep(0.2)


def settle():
    """Wait until h2 preselects a later report of h1, and so has all earlier ones."""
    probe = Patient()
    publish("h1", probe.rows(1, dict(K=4.0)))
    for _ in range(300):
        if probe.ask("lookup", ["钾"])["lines"][0]["offer"] == "preselected":
            return
        time.sleep(0.2)
    sys.exit("not tried: h2 does not see the reports of h1")


class Patient:
    """A woman who was born on 1 January, 30 years ago."""

    def __init__(self):
        n = self.serial = next(SERIAL)
        body = "4205%02d%d0101%02d2" % (81 + n // 100, NOW.year - 30, n % 100)
        self.card = body + "10X98765432"[sum(int(c) * w for c, w in zip(body, [7, 9, 10, 5, 8, 4, 2, 1, 6, 3, 7, 9, 10, 5, 8, 4, 2])) % 11]

    def head(self, days):
        return dict(报告单号="R%d-%d" % (self.serial, days * 24), 身份证号=self.card, 姓名="林小禾", 采样时间=ago(days))

    def rows(self, days, values, **columns):
        return [{**self.head(days), "互认项目代码": "LAB." + k, **dict(zip(("项目名称", "单位", "参考区间"), TESTS[k])), "结果": v, **columns} for k, v in values.items()]

    def lab(self, days, values, home="h1", **columns):
        """A second report of the same age corrects the first."""
        publish(home, self.rows(days, values, **columns))
        settle()

    def examination(self, days, code, name, impression, **columns):
        publish("h1", [dict(self.head(days), 互认项目代码=code, 项目名称=name, 检查结论=impression, 影像可调阅="是", 序列完整="是", 报告已审核="是", **columns)])
        settle()

    def culture(self, specimen, organism):
        publish("h1", [dict(self.head(3), 互认项目代码="LAB.BACT.ID", 项目名称="细菌鉴定", 结果=organism, 标本类型=specimen)])
        settle()

    def ask(self, path, items, **more):
        return call(path, **{**dict(patient="RI:" + self.card, name="林小禾", items=items, person="D1", purpose="order", basis="treatment"), **more})

    def opens_window(self, line):
        answer = self.ask("launch", [line], peek=True)
        return answer["interrupt"]

    def logged(self):
        return huren("h2", "--json", "audit", "who", "--patient", "RI:" + self.card).count("looked_up")

    def cards(self, **request):
        patient = dict(resourceType="Patient", id="p", identifier=[dict(system="urn:oid:2.16.156.10011.1.3", value=self.card)])
        orders = dict(entry=[dict(resource=dict(resourceType="ServiceRequest", id="1", **request))])
        return call(
            "/cds-services/huren-order-sign",
            hook="order-sign",
            hookInstance="1",
            prefetch=dict(patient=patient),
            context=dict(patientId="p", draftOrders=orders),
        )["cards"]

    def order(self, line, **more):
        return Page(self.ask("launch", line.split(), peek=True, **more))


class Page(html.parser.HTMLParser):
    """The page of an order: its `text`, and the `fields` that a browser would send."""

    def __init__(self, launched):
        super().__init__()
        self.page, self.url = launched["page"], launched["url"]
        self.load()

    def handle_starttag(self, tag, pairs):
        a = dict(pairs)
        if tag == "form" and a.get("action", "").endswith("/take"):
            self.action = Q.urljoin(self.url, a["action"])
        elif tag == "input":
            self.accept = a["name"] if a.get("value") == "accept" else self.accept
            if a.get("type") == "hidden" or "checked" in a:
                self.fields[a["name"]] = a["value"]
        elif tag == "select":
            self.select = a["name"]
        elif tag == "option" and (self.select not in self.fields or "selected" in a):
            self.fields[self.select] = a.get("value", "")

    def load(self, url=None, data=None):
        assert (url or self.url).startswith(URL + "/")
        answer = OPENER.open(U.Request(url or self.url, data, {"Accept-Language": "zh-CN"}), timeout=60)
        raw, self.url, self.fields, self.accept = answer.read().decode(), answer.url, {}, None
        self.feed(raw)
        bare = re.sub(r"<(style|script|svg|select)\b.*?</\1>|<[^>]*>", " ", raw, flags=re.S)
        self.text, self.preselected = " ".join(html.unescape(bare).split()), self.fields.get(self.accept)
        if os.environ.get("VERBOSE"):
            print("   ", self.preselected, self.text)
        return self

    def take(self):
        """Choose Accept and confirm."""
        return self.load(self.action, Q.urlencode({**self.fields, self.accept: "accept"}).encode())

    def post(self, action, **fields):
        return self.load(Q.urljoin(self.action, action), Q.urlencode({**self.fields, **fields}).encode())

    def sign(self):
        """Return the line's action and the text for the record."""
        answer = call("orders", page=self.page)
        return answer["lines"][0]["action"], answer["record"]


def is_not_passed_off(page, examined, ordered):
    """Either the report cannot be accepted, or page and record say what was examined, and the record not what was ordered."""
    if page.accept is None:
        return True
    shown = examined in page.text
    record = page.take().sign()[1]
    return shown and examined in record and ordered not in record


def alliance(*words):
    with open(WORK + "/said", "a") as log:  # no pipe: the daemons outlive the script
        return subprocess.call([CHECKOUT + "/scripts/alliance.sh", *words], env=ENV, stdout=log, stderr=log)


def main():
    global URL, TOKEN
    wrong, names = 0, WANTED or list(CASES)
    try:
        if set(names) - set(CASES):
            sys.exit("the cases are: " + " ".join(CASES))
        port = int(subprocess.check_output([CHECKOUT + "/scripts/alliance.sh", "ports", "1"]))
        URL = f"http://127.0.0.1:{port}"
        with open(WORK + "/before", "w") as f:
            f.write(f'#!/bin/sh\nsed -i "/^http:/d" "$1"/*/config.yaml\necho "http: 127.0.0.1:{port}" >>"$1/h2/config.yaml"\n')
        os.chmod(WORK + "/before", 0o700)
        if alliance("up", WORK + "/a", "2"):
            sys.exit("the network did not start:\n" + open(WORK + "/said").read()[-800:])
        TOKEN = json.loads(huren("h2", "--json", "token", "new", "--role", "integration", "--name", "HIS"))["token"]
        for name in names:
            try:
                right, why = CASES[name](Patient()), ""
            except Exception as e:
                right, why = False, f" ({e!r})"
            wrong += not right
            print("right" if right else "WRONG", f"{name}: {CASES[name].__doc__}{why}", flush=True)
    finally:
        alliance("down", WORK + "/a")
        shutil.rmtree(WORK, ignore_errors=True)
    print(f"{wrong} of {len(names)} wrong")
    sys.exit(wrong > 0)
