"""Two hospitals on loopback under Hubei's rules: h1 publishes, and a physician at h2 orders.
The clinical choices are model-labelled."""
import itertools
import json
import subprocess
import urllib.parse
import urllib.request

from founded import words
from harness import HUREN, WORK
from network import BEGUN, Network, Order, ago
from nodes import until

net = Network(WORK, hospitals=0)  # The scenario starts the hospitals.
SERIAL = itertools.count(1)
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


def huren(home, *words):
    return subprocess.run([HUREN, "--home", net.home(home), *words], capture_output=True, text=True, timeout=150).stdout


def call(path, language="zh", **body):
    url, token = net.system("h2")
    headers = {"Authorization": "Bearer " + token, "Accept-Language": language}
    return json.load(net.browser.open(urllib.request.Request(urllib.parse.urljoin(url + "/api/v1/", path), json.dumps(body).encode(), headers), timeout=60))


def publish(home, rows):
    net.publish(home, rows, codes=(0, 1), settle=False)


def settle():
    """Wait until h2 preselects a later report of h1, and so has all earlier ones."""
    probe = Patient()
    publish("h1", probe.rows(1, dict(K=4.0)))
    until("h2 sees the reports of h1", lambda: probe.ask("lookup", ["钾"])["lines"][0]["offer"] == "preselected")


class Patient:
    """A woman who was born on 1 January, 30 years ago."""

    def __init__(self):
        n = self.serial = next(SERIAL)
        body = "4205%02d%d0101%02d2" % (81 + n // 100, BEGUN.year - 30, n % 100)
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
        return call(path, **{**dict(patient="RI:" + self.card, name="林小禾", items=items, person="D1", encounter="outpatient", purpose="order", basis="treatment"), **more})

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
            extension=dict(huren=dict(encounter="outpatient")),
            context=dict(patientId="p", draftOrders=orders),
        )["cards"]

    def order(self, line, **more):
        return Page(self.ask("launch", line.split(), peek=True, **more))


class Page(Order):
    """The page of an order for one line.  Its `text` includes the form for paper, and `choice` is what Accept's field holds."""

    def __init__(self, launched):
        super().__init__(net, "h2", launched)
        self.page = launched["page"]

    def load(self, url=None, data=None):
        super().load(url or self.url, data)
        self.text = words(self.html)
        self.choice = self.fields.get(self.accepts[-1]) if self.accepts else None
        return self

    def take(self):
        """Choose Accept and confirm."""
        return self.confirm(**dict.fromkeys(self.accepts[-1:], "accept"))

    def post(self, action, **fields):
        return self.load(urllib.parse.urljoin(self.action, action), urllib.parse.urlencode(self.fields | fields).encode())

    def sign(self):
        """Return the line's action and the text for the record."""
        answer = call("orders", page=self.page)
        return answer["lines"][0]["action"], answer["record"]


def is_not_passed_off(page, examined, ordered):
    """Either the report cannot be accepted, or page and record say what was examined, and the record not what was ordered."""
    if not page.accepts:
        return True
    shown = examined in page.text
    record = page.take().sign()[1]
    return shown and examined in record and ordered not in record
