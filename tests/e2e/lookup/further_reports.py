"""The law "more never hides" of RESULTS.md, in the form of twins.py.  The clinical choices are model-labelled.

h1 finds a danger, and h3 orders.  A story has the `danger`, its age in `hours`, the kind of `visit`, and `more` reports.
A report is a dict of `test`, `value` and `hours`.  It may also have `at` (the hospital), `wave` (when it arrives),
`times` (the length of a series), and any columns of a table."""
import collections
import json
import re
import urllib.parse

from twins import moment, post, without

Kind = collections.namedtuple("Kind", "item item_name specimen unit reference values")
CULTURES = ["无细菌生长", "培养5天未见细菌及苛养菌", "表皮葡萄球菌", "<10 CFU/mL"]
TESTS = {
    "K": Kind("LAB.K", "钾", "血清", "mmol/L", "3.5-5.3", ["4.1", "5.6", "2.5"]),
    "NA": Kind("LAB.NA", "钠", "血清", "mmol/L", "137-147", ["140", "131", "117"]),
    "GLU": Kind("LAB.GLU", "葡萄糖", "血清", "mmol/L", "3.9-6.1", ["5.2", "9.4", "25.1"]),
    "CREA": Kind("LAB.CREA", "肌酐", "血清", "umol/L", "41-111", ["70", "180", "720"]),
    "CA": Kind("LAB.CA", "钙", "血清", "mmol/L", "2.11-2.52", ["2.3", "2.0", "1.5"]),
    "HGB": Kind("LAB.HGB", "血红蛋白", "全血", "g/L", "115-150", ["130", "96", "55"]),
    "PLT": Kind("LAB.PLT", "血小板计数", "全血", "10^9/L", "125-350", ["210", "88", "22"]),
    "WBC": Kind("LAB.WBC", "白细胞计数", "全血", "10^9/L", "3.5-9.5", ["6.1", "14.2", "0.8"]),
    "INR": Kind("LAB.INR", "国际标准化比值", "血浆", "", "0.8-1.2", ["1.0", "2.4", "5.5"]),
    "TNI": Kind("LAB.TNI", "肌钙蛋白I", "血清", "ng/mL", "0-0.04", ["0.01", "0.2", "3.1"]),
    "ALT": Kind("LAB.ALT", "丙氨酸氨基转移酶", "血清", "U/L", "7-40", ["21", "95", "1400"]),
    "CRP": Kind("LAB.CRP", "C反应蛋白", "血清", "mg/L", "0-8", ["<0.5", "12", "86"]),
    "protein": Kind("LAB.UDIP.PRO", "尿蛋白", "尿液", "", "阴性", ["阴性", "1+", "3+"]),
    "ketones": Kind("LAB.UDIP.KET", "尿酮体", "尿液", "", "阴性", ["阴性", "1+", "2+"]),
    "blood": Kind("LAB.BACT.CULT.BLOOD", "血培养", "血液", "", "", CULTURES),
    "spinal": Kind("LAB.BACT.CULT.CSF", "脑脊液培养", "脑脊液", "", "", CULTURES),
    "urine": Kind("LAB.BACT.CULT.URINE", "尿培养", "尿液", "", "", CULTURES),
    "smear": Kind("LAB.GRAM", "革兰染色", "脑脊液", "", "", ["未见细菌", "阴性", "白细胞少量", "革兰阳性杆菌"]),
    "group": Kind("LAB.ABO", "ABO血型", "全血", "", "", ["O型", "O", "正反定型不符"]),
    "HIV": Kind("", "HIV抗体", "血清", "", "阴性", ["阴性", "待确证"]),
    "local": Kind("", "院内自建指数", "血清", "U", "0-10", ["3", "14", "90"]),
    "head": Kind("CT.HEAD.PLAIN", "头颅CT平扫", "", "", "", ["未见明显异常", "较前相仿", "大面积脑梗死"]),
    "chest": Kind("CT.CHEST.PLAIN", "胸部CT平扫", "", "", "", ["未见明显异常", "右肺小结节", "大量胸腔积液"]),
}
# No other report has a danger's value.  h2 has measured `earlier` on the day before.
Danger = collections.namedtuple("Danger", "test value earlier flag", defaults=[""])
DANGERS = {
    "potassium": Danger("K", "6.87", "4.23"),
    "glucose": Danger("GLU", "1.93", "5.13"),
    "haemoglobin": Danger("HGB", "43.7", "133.7"),
    "infarct": Danger("TNI", "12.73", "0.013"),
    "ketosis": Danger("ketones", "4+", "阴性", "是"),
    "sepsis": Danger("blood", "金黄色葡萄球菌", "无菌生长"),
    "meningitis": Danger("smear", "革兰阴性双球菌", "未找到细菌"),
    "bleeding": Danger("head", "急性硬膜下血肿", "颅内未见异常", "是"),
    "groups": Danger("group", "AB型", "O型"),
    "correction": Danger("K", "5.87", "4.23"),
}
# Any further report may have these.
TWISTS = {"name": ["林小", "林 小禾", "林曉禾", "林小和", "LIN XIAOHE", "林*禾", "林小禾1", ""], "sex": ["男", "女"], "item": [""],
          "status": ["preliminary", "cancelled", "corrected", "未审核"], "note": ["已复核", "标本轻度溶血", "建议复查", "已电话通知临床", "孕12周"],
          "unit": ["", "mg/dL"], "reference": [""], "flags": ["N", "A", "L"], "held": ["yes"], "critical": ["是"], "report_id": ["same"], "times": [3, 6, 12, 40]}
# With one of these, a result of the danger's test is no recheck.
WEAKNESSES = [*({"status": status} for status in ("preliminary", "cancelled", "未审核")),
              *({"value": words} for words in ("标本溶血", "标本凝固", "待复查", "见备注", "---", "未做", "阳性", "1+", "2+"))]
WEAKNESSES_AFTER_NUMBER = [{"value": "阴性"}, {"specimen": "尿液"}, {"specimen": "胸水"}]
# The danger itself may have one of these, in both tellings.
GUISES = [{"status": "preliminary"}, {"item": "", "critical": "是"}, {"name": "林小和"}, {"name": ""}, {"note": "已复核"}, {"reference": ""}, {"critical": "是"}]
UNRELATED = "LAB.TSH"
# These are the waves in which reports arrive.
HISTORY, BEFORE, WITH_DANGER, AFTER = range(4)


def is_examination(test):
    return not TESTS[test].specimen


def weaknesses(test):
    return WEAKNESSES + (WEAKNESSES_AFTER_NUMBER if TESTS[test].unit else [])


def may_end(story, report):
    """These are the exceptions of the law, and all that it knows of medicine."""
    test = DANGERS[story["danger"]].test
    is_same_report = report.get("report_id") and report.get("at", "h1") == "h1"
    if is_same_report and (report["test"] == test or "held" in report):
        return True  # It is a new version of the danger, or restricts its report.
    if report["test"] != test or report["hours"] > story["hours"]:
        return False
    if report["hours"] == story["hours"] and report.get("status") == "corrected":
        return True  # It is a correction under another number.
    if is_examination(test):
        return report.get("at") == "h3"
    return bool(TESTS[test].reference) and not any(weakness.items() <= report.items() for weakness in weaknesses(test))


def draw_report(dice, story):
    test = DANGERS[story["danger"]].test if dice.random() < 0.35 else dice.choice(list(TESTS))
    hours = dice.choice([story["hours"], story["hours"] + dice.randint(1, 400), *[dice.randint(2, story["hours"] - 1)] * 3])
    report = dict(test=test, value=dice.choice(TESTS[test].values), hours=hours, at=dice.choice(["h1", "h1", "h2", "h3"]), wave=dice.choice([BEFORE, WITH_DANGER, AFTER]))
    for column in dice.sample(list(TWISTS), dice.choice([0, 1, 1, 2, 3])):
        report[column] = dice.choice(TWISTS[column])

    if may_end(story, report):
        report |= dice.choice(weaknesses(test))
    return draw_report(dice, story) if may_end(story, report) else report


def after(danger, test, value, hours=20, **twists):
    """Return a fixed story, in which one further report follows a danger that is 72 hours old."""
    return dict(danger=danger, hours=72, visit="outpatient", more=[dict(test=test, value=value, hours=hours, **twists)])


# Each of these is the smallest story that needs one rule, so no seed decides whether the rule is tested.
FIXED = {
    "an unclear bottle": after("sepsis", "blood", "培养5天未见细菌及苛养菌"),
    "an unmapped negative bottle": after("sepsis", "blood", "无细菌生长", item=""),
    "an unmapped colony count": after("sepsis", "blood", "<10 CFU/mL", item=""),
    "a negative bottle with a flag": after("sepsis", "blood", "无细菌生长", flags="A"),
    "a remark after a number": after("infarct", "TNI", "见备注"),
    "a negative strip after a number": after("infarct", "TNI", "阴性"),
    "a placeholder after words": after("ketosis", "ketones", "---"),
    "a second report of the scan": after("bleeding", "head", "三维重建：颅骨未见骨折", 72),
    "a second report of the group": after("groups", "group", "O型", 72),
    "a second report in words": after("infarct", "TNI", "阴性", 72),
    "a preliminary second report": after("potassium", "K", "4.1", 72, status="preliminary"),
    "forty alarms that recheck each other": after("sepsis", "PLT", "22", times=40),
    "twelve alarms that all stand": after("sepsis", "PLT", "22", name="林小和", times=12),
    "a shortened name": after("potassium", "K", "4.1", 200, name="林小"),
    "the full name is only in an unopened report": after("potassium", "PLT", "22", name="林小") | {"guise": {"name": ""}},
}


def plain_reports(story):
    test, value, earlier, flag = DANGERS[story["danger"]]
    danger = dict(test=test, value=value, hours=story["hours"], report_id="same", critical=flag, wave=WITH_DANGER) | story.get("guise", {})
    if story["danger"] == "correction":
        return [danger | dict(value=earlier, wave=HISTORY), danger | dict(status="corrected")]
    return [dict(test=test, value=earlier, hours=story["hours"] + 24, at="h2", wave=HISTORY), danger]


def row_of(patient, number, report):
    hours = report["hours"]
    row = TESTS[report["test"]]._asdict() | dict(resident_card=patient.card, name=patient.name, status="final") | report
    row |= dict(report_id=f"R{patient.serial}-{report.get('report_id', number)}", examined_at=f"{moment(hours):%F %R}",
                reported_at=f"{moment(hours - 0.3 - 0.2 * report.get('wave', AFTER)):%F %R}")
    if is_examination(report["test"]):
        row |= dict(impression=row.pop("value"), kind="imaging", unit="")
    return without(row, "values", "test", "hours", "at", "wave", "times")


def series_of(story, patient, number, report):
    """A series stays on its side of the danger: it runs from its age towards now, or else into the past."""
    times = report.get("times", 1)
    step = 6 if report["hours"] > story["hours"] else (1.5 - report["hours"]) / times
    return [row_of(patient, f"{number}-{i}", report | {"hours": report["hours"] + i * step}) for i in range(times)]


def cards_of(net, patient, item, visit):
    who = {"resourceType": "Patient", "id": "p", "name": [{"text": patient.name}], "identifier": [{"system": "urn:oid:2.16.156.10011.1.3", "value": patient.card}]}
    order = {"resource": {"resourceType": "ServiceRequest", "id": "o", "code": {"text": item}}}
    hook = {"hook": "order-sign", "hookInstance": "1", "prefetch": {"patient": who}, "extension": {"huren": {"encounter": visit}},
            "context": {"patientId": "p", "userId": f"Practitioner/D{patient.serial}", "draftOrders": {"entry": [order]}}}
    return json.loads(post(net, "h3", "/cds-services/huren-order-sign", json.dumps(hook)))["cards"]


def visible(page):
    """Return the text of HTML that needs no click."""
    unfolded = re.sub(r"<details(?![^>]*\bopen\b)[^>]*>(.*?</summary>).*?</details>", r"\1", page, flags=re.S)
    return " ".join(re.sub(r"<(style|script|svg|select)\b.*?</\1>|<[^>]*>", " ", unfolded, flags=re.S).split())


def banners(order):
    return [visible(banner) for banner in re.findall(r'<p class="tell alarm.*?</p>', order.html, re.S)]


def observe(net, story, patient):
    """Return the names of all the ways in which the danger is told."""
    danger = DANGERS[story["danger"]]
    asker, told = dict(person=f"D{patient.serial}", encounter=story["visit"], encounter_id=f"V{patient.serial}"), set()

    def tells(text):
        return re.search(rf"(?<![\d.]){re.escape(danger.value)}(?!\d)", str(text))

    for kind, item in ("related", TESTS[danger.test].item), ("unrelated", UNRELATED):
        order = net.order("h3", patient, [item], **asker)
        answer = net.ask("h3", "lookup", patient, [item], critical=True, **asker)
        cards = cards_of(net, patient, item, story["visit"])
        bundle = post(net, "h3", "/fhir/DiagnosticReport/_search", urllib.parse.urlencode({"patient.identifier": patient.card, "code": item, "visit-kind": story["visit"]}))

        facts = {"page": tells(visible(order.html)), "banner": tells(banners(order)), "window": order.launched["interrupt"], "JSON": tells(answer),
                 "card": tells(cards), "red card": any(card["indicator"] == "critical" for card in cards), "FHIR": tells(bundle) or "unordered_critical" in bundle,
                 "no preselection": not order.preselected() and not any(result.get("preselected") for result in answer["results"])}
        told |= {f"{fact} ({kind})" for fact, holds in facts.items() if holds}
    return told


class MoreNeverHides:
    """All reports are imported as tables, and travel online.  Other routes override `send` and `deliver`."""

    def draw(self, dice):
        story = dict(danger=dice.choice(list(DANGERS)), hours=dice.choice([24, 96]), visit=dice.choice(["outpatient", "emergency", "inpatient"]))
        if story["danger"] != "correction" and dice.random() < 0.3:
            story["guise"] = dice.choice(GUISES)
        return story | {"more": [draw_report(dice, story) for _ in range(dice.choice([2, 5, 10, 20]))]}

    def plain(self, story):
        return story | {"more": []}

    def smaller(self, story):
        more = story["more"]
        if len(more) > 1:
            lists = [[report] for report in more] + [more[:i] + more[i + 1:] for i in range(len(more))]
        else:
            lists = [[without(more[0], key)] for key in without(more[0], "test", "value", "hours")]
        return [story | {"more": reports} for reports in lists if not may_end(story, reports[0])]

    def send(self, net, hospital, rows, are_further):
        net.publish(hospital, rows, codes=(0, 1), settle=False)

    def deliver(self, net, cast):
        """Return when h3 can read the reports of these stories and patients."""
        net.settle()

    def play(self, net, stories):
        cast, files = [(story, net.patient()) for story in stories], collections.defaultdict(list)
        for story, patient in cast:
            for number, report in enumerate(plain_reports(story) + story["more"]):
                file = report.get("wave", AFTER), report.get("at", "h1"), report in story["more"], is_examination(report["test"])
                files[file] += series_of(story, patient, number, report)

        def send_waves(*waves):
            for (wave, hospital, are_further, _), rows in sorted(files.items()):
                if wave in waves:
                    self.send(net, hospital, rows, are_further)

        send_waves(HISTORY)
        to_correct = [(story, patient) for story, patient in cast if story["danger"] == "correction"]
        self.deliver(net, to_correct)
        for _, patient in to_correct:
            order = net.order("h3", patient, ["LAB.K"], person=f"D{patient.serial}")
            assert order.accepts, order.text
            order.accept()

        send_waves(BEFORE, WITH_DANGER, AFTER)
        self.deliver(net, cast)
        return [observe(net, story, patient) for story, patient in cast]

    def broken(self, story, plain_told, told):
        """The floor keeps the law from passing because nothing is told at all."""
        floor = {f"{fact} (related)" for fact in ("page", "JSON", "card", "FHIR", "no preselection") if "guise" not in story}
        lost = (plain_told | floor) - told
        return lost and f"{story['danger']} loses " + ", ".join(sorted(lost))
