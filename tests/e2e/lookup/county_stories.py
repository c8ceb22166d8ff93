"""Stories for the county of county_networks.py.  The clinical choices are model-labelled.

A story is a generator that gets a Visit.  Its reports travel at each `yield`, and a day passes at the third.  It notes in `saw` what happened,
and returns at once on a route to which it does not apply."""
import base64
import io
import re
import urllib.parse
import zipfile

from founded import words
from network import ago

TESTS = {"钾": ("LAB.K", "mmol/L", "3.5-5.3"), "血红蛋白": ("LAB.HGB", "g/L", "115-150"), "血培养": ("LAB.BACT.CULT.BLOOD", "", "")}
PDF = base64.b64encode(b"%PDF-1.4\n1 0 obj<</Title(report)>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n").decode()
STEPS, NEXT_DAY = 6, 3
STORIES = {}


def story(steps):
    STORIES[steps.__name__] = steps


def study_of(serial):
    return f"1.2.826.0.1.3680043.9.77.{serial}"


class Visit:
    """A patient whose physician works `here`, and whose earlier reports were issued `there`."""

    def __init__(self, net, patient, here, there, outbox):
        self.net, self.patient, self.here, self.there, self.outbox = net, patient, here, there, outbox
        self.doctor, self.saw, self.page, self.texts = f"D{patient.serial}", {}, None, []

    def result(self, test, value, days=1.2, issuer=None, status="final", attachment=""):
        code, unit, interval = TESTS[test]
        row = self.patient.row(test, value, days, 互认项目代码=code, 单位=unit, 参考区间=interval, status=status, attachment=attachment)
        self.outbox[issuer or self.there, "laboratory"].append(row)
        return row["报告单号"]

    def launch(self, kind, *lines):
        self.page = self.net.order(self.here, self.patient, list(lines), person=self.doctor, encounter=kind, encounter_id=f"{kind}{self.patient.serial}")
        return self.page

    def go_through(self, kind, *lines, choice="accept"):
        """Confirm page after page, with the same choice wherever Accept is offered, and sign the order."""
        page, self.texts = self.launch(kind, *lines), []
        while "已确认：" not in page.text:
            assert len(self.texts) < 5, page.text
            self.texts.append(page.text)
            noted = dict(re.findall(r"type=checkbox name=(noted\w+) value=(1)", page.html))
            reasons = {name: "NEG.CONDITION_CHANGED" for name in page.fields if re.fullmatch(r"code\d+", name) and choice == "repeat"}
            page.confirm(**noted, **dict.fromkeys(page.accepts if choice else [], choice), **reasons, informed="patient")

        signed = page.sign()
        self.saw["orders"] = signed["settled"], [line["action"] for line in signed["lines"]], len(signed["recognized"]), len(signed["repeated"])
        return signed

    def has_read(self, value):
        """A notice that leads to another network is not the report."""
        return any(value in re.sub(r"网络 \w+ 中.*?。", "", text) for text in self.texts)

    def discharge(self, *wanted):
        answer = self.net.browser.open(self.launch("inpatient").url + "/chart.zip", timeout=60)
        with zipfile.ZipFile(io.BytesIO(answer.read())) as archive:
            listed = words(archive.read("accepted.html").decode())
            self.saw["case file"] = answer.headers.get_filename(), sorted(archive.namelist()), [listed.count(text) for text in wanted]


@story
def accepted(visit):
    yield visit.result("钾", "4.2")
    visit.go_through("outpatient", "钾", "血糖")


@story
def repeated(visit):
    yield visit.result("钾", "4.2")
    visit.go_through("outpatient", "钾", choice="repeat")


@story
def emergency(visit):
    yield visit.result("钾", "4.2")
    visit.go_through("emergency", "钾", choice=None)


@story
def unordered_critical_value(visit):
    yield visit.result("钾", "6.8", 0.2)
    signed = visit.go_through("outpatient", "血糖")
    visit.saw["danger"] = visit.page.launched["interrupt"], visit.has_read("6.8"), "6.8" in signed["record"]


@story
def positive_culture(visit):
    yield visit.result("血培养", "金黄色葡萄球菌")
    for line in "血培养", "血糖":
        visit.doctor += "b"
        visit.go_through("outpatient", line, choice="repeat")
        visit.saw[line] = visit.page.launched["interrupt"], visit.has_read("金黄色葡萄球菌")


@story
def images(visit):
    if visit.there in ("east", "town"):  # They have no archive, or no connection.
        return
    serial = visit.patient.serial
    visit.outbox[visit.there, "imaging"].append(
        {"检查号": f"E{serial}", "身份证号": visit.patient.card, "病历号": f"L{serial}", "姓名": visit.patient.name, "互认项目代码": "CT.CHEST.PLAIN",
         "检查项目": "胸部CT平扫", "检查结论": "右肺上叶小结节。", "检查时间": ago(1), "StudyInstanceUID": study_of(serial)})
    yield from range(2)

    page = visit.launch("outpatient", "胸部CT平扫")
    for network in re.findall(r'name=network value="(\w+)"', page.html)[:1]:
        page.switch(network)
    impression = "小结节" in page.text
    page.load(page.action.replace("/take", "/images"), urllib.parse.urlencode(page.fields | {"row": 0}).encode())
    visit.saw["images"] = impression, b"JFIF" in visit.net.browser.open(page.url + "/0/0/d", timeout=60).read(20)


@story
def stay(visit):
    number = visit.result("钾", "4.2")
    yield
    visit.go_through("inpatient", "钾")
    yield from range(2)
    visit.saw["monitoring interrupts"] = visit.launch("inpatient", "钾").launched["interrupt"]
    visit.discharge(number, "4.2")


@story
def attachment(visit):
    if visit.there == "town":  # A drive brings attachments only on request.
        return
    number = visit.result("钾", "4.2", attachment=PDF)
    yield
    visit.go_through("inpatient", "钾")
    visit.discharge(number)


@story
def corrected_after_use(visit):
    number = visit.result("钾", "4.2")
    yield
    visit.go_through("inpatient", "钾")
    visit.result("钾", "6.9", status="corrected")
    yield from range(4)
    rows = visit.net.call(visit.here, "recall", cursor="start")
    visit.saw["recalls"] = [use["state"] for row in rows for use in row.get("uses", []) if use.get("encounter") == f"inpatient{visit.patient.serial}"]
    visit.discharge(number, "6.9")


@story
def opted_out(visit):
    yield visit.result("钾", "6.8")
    visit.net.at_member(visit.there, "optout", "out", "--patient", "RI:" + visit.patient.card)
    yield from range(2)
    answer = visit.net.ask(visit.here, "lookup", visit.patient, ["钾"], critical=True)
    visit.saw["leaks"] = "6.8 " in visit.launch("outpatient", "钾").text, "6.8 " in str(answer)


@story
def disputed(visit):
    yield visit.result("钾", "4.2")
    repeat, = visit.go_through("outpatient", "钾", choice="repeat")["repeated"]
    note = f"N{visit.patient.serial}N"
    visit.net.at_member(visit.here, "doubt", repeat["decision"], "value", "--note", note, codes=(0,))
    yield from range(2)
    visit.saw["the issuer hears"] = sum(row.get("note") == note for row in visit.net.at_member(visit.there, "doubt", "list"))
