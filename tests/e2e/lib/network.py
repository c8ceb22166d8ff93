"""The library of scenarios in Python: it runs nodes, publishes reports and places orders.  tests/README.md has an example."""
import csv
import datetime
import html
import html.parser
import http.cookiejar
import io
import itertools
import json
import os
import pathlib
import re
import urllib.error
import urllib.parse
import urllib.request

from messages import card
from nodes import Nodes, until

CHINA = datetime.timezone(datetime.timedelta(hours=8))
BEGUN = datetime.datetime.now(CHINA)
RECALLS_BANNER = "份已被更正或撤回"  # Any page may count the physician's open recalls in these words, some time after one has arrived.
OLD_IS_0_8 = os.environ.get("HR_OLD") in ("0.8.0", "d863e2e9")  # The full tier chooses this release in place of the last one.


def ago(days):
    return f"{BEGUN - datetime.timedelta(days=days):%Y-%m-%d %H:%M}"


def RI(serial):
    return "RI:" + card(serial)


class Patient:
    """A made-up adult."""

    def __init__(self, serial):
        self.serial, self.card, self.name = serial, card(serial), "林小禾"

    def report(self, days=1, **columns):
        """The columns that every row of a report has.  A second report of the same age corrects the first."""
        return {"报告单号": f"R{self.serial}-{round(days * 24)}", "身份证号": self.card, "姓名": self.name, "采样时间": ago(days), **columns}

    def row(self, test, value, days=1, **columns):
        return self.report(days, 项目名称=test, 结果=value, **columns)

    def examination(self, name, impression, days=1, **columns):
        return self.report(days, 项目名称=name, 检查结论=impression, **columns)


class Network(Nodes):
    """Running hospitals h1, h2 and so on, an authority and a regulator.  `settings` are those of scripts/alliance.sh."""

    def __init__(self, work, hospitals=2, **settings):
        super().__init__(work)
        self.serials, self.systems = itertools.count(1), {}
        self.browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar()))
        if hospitals:
            self.script("up", self.folder, str(hospitals), **{"HR_HTTP": "yes", "HR_MLLP": "no", **settings})

    def stop(self, *names):
        for name in names:
            self.script("stop", self.home(name))

    def clinic_leaves(self, name):
        """The authority adopts the second version of `members`, in which this hosted clinic leaves today."""
        authority = pathlib.Path(self.home("authority"))
        source, built = authority / "members.yaml", authority / "members-2.charter"
        text = source.read_text().replace(f"institution: {name}\n", f"institution: {name}\n    left: {BEGUN:%Y-%m-%d}\n")
        source.write_text(re.sub(r"(?m)^version: .*", "version: 2\nprevious: members-1.charter", text))
        self.run("authority", "charter", "build", "members", source, "-o", built)
        self.run("authority", "charter", "sign", built, "--key", authority / "li.key")
        self.run("authority", "charter", "adopt", built)

    def patient(self):
        return Patient(next(self.serials))

    def publish(self, name, rows, *options, codes=(0,), settle=True):
        """Import the rows as one table, and wait until the other nodes know of them.  Returns the command's objects."""
        text = io.StringIO()
        table = csv.DictWriter(text, list({heading: None for row in rows for heading in row}))
        table.writeheader()
        table.writerows(rows)
        said = self.run(name, "import", self.file("rows.csv", text.getvalue()), *options, codes=codes)
        if settle:
            self.settle()
        return said

    def system(self, name):
        """The address of a hospital's web server, and the token of its information system."""
        if name not in self.systems:
            token = self.run(name, "token", "new", "--role", "integration", "--name", "HIS")[0]["token"]
            url = until("the web server listens", lambda: self.run(name, "status", codes=(0, 1))[0]["listen"]["http"])
            self.systems[name] = url.rstrip("/"), token
        return self.systems[name]

    def call(self, name, path, /, language="zh", **body):
        """Call /api/v1/PATH as the hospital's information system."""
        url, token = self.system(name)
        request = urllib.request.Request(f"{url}/api/v1/{path}", json.dumps(body).encode(), {"Authorization": "Bearer " + token, "Accept-Language": language, "Accept": "application/json"})
        return json.load(self.browser.open(request, timeout=60))

    def ask(self, name, path, patient, lines, /, **more):
        question = dict(patient="RI:" + patient.card, name=patient.name, items=lines, person="D1", encounter="outpatient", purpose="order", basis="treatment")
        return self.call(name, path, **question | more)

    def order(self, name, patient, lines, /, **more):
        return Order(self, name, self.ask(name, "launch", patient, lines, peek=True, **more))


class Order(html.parser.HTMLParser):
    """An order's page.  `launched` is the answer to the hospital's system, `html` and `text` are what the physician sees,
    `accepts` names the fields that offer Accept, and `fields` has what a browser would send."""

    def __init__(self, network, hospital, launched):
        super().__init__()
        self.network, self.hospital, self.launched = network, hospital, launched
        self.load(launched["url"])

    def handle_starttag(self, tag, pairs):
        given = dict(pairs)
        if tag == "form" and given.get("action", "").endswith("/take"):
            self.action = urllib.parse.urljoin(self.url, given["action"])
        elif tag == "input":
            if given.get("value") == "accept":
                self.accepts.append(given["name"])
            if given.get("type") == "hidden" or "checked" in given:
                self.fields[given["name"]] = given["value"]
        elif tag == "select":
            self.select = given["name"]
        elif tag == "option" and (self.select not in self.fields or "selected" in given):
            self.fields[self.select] = given.get("value", "")

    def load(self, url, data=None):
        assert url.startswith(self.network.system(self.hospital)[0] + "/")
        try:
            answer = self.network.browser.open(urllib.request.Request(url, data, {"Accept-Language": "zh-CN"}), timeout=60)
        except urllib.error.HTTPError as refusal:
            if refusal.code != 409:  # That page asks the physician to look again.
                raise
            answer = refusal
        self.html, self.url, self.fields, self.accepts = answer.read().decode(), answer.url, {}, []
        self.feed(self.html)
        self.text = " ".join(html.unescape(re.sub(r"<(style|script|svg|select)\b.*?</\1>|<details class=.paper.*?</details>|<[^>]*>", " ", self.html, flags=re.S)).split())
        return self

    def preselected(self):
        return [name for name in self.accepts if self.fields.get(name) == "accept"]

    def confirm(self, **choices):
        return self.load(self.action, urllib.parse.urlencode(self.fields | choices).encode())

    def accept(self):
        """Accept every line that offers it, and confirm."""
        return self.confirm(**dict.fromkeys(self.accepts, "accept"))

    def switch(self, network):
        """Open the same order in another network."""
        assert f'name=network value="{network}"' in self.html, self.text
        return self.load(self.action.replace("/take", "/again"), urllib.parse.urlencode(self.fields | {"network": network}).encode())

    def sign(self):
        """What the hospital's system is told when the order is signed."""
        return self.network.call(self.hospital, "orders", page=self.launched["page"])
