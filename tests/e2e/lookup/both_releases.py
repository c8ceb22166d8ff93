"""Generated patients and orders, and what a physician is shown of them, as facts that two releases can be compared by.

A story has `reports` in the form of further_reports.py, each with its later `versions`, and up to two `orders` of h3.
A report may be measured by a second `assay`, be `restricted` by a label in its first version alone, and arrive as HL7 (`is_hl7`).
Its last version may have to wait (`waits_for`).  A story may state the patient's `age` in years, and an order its `department`.
Reports with one `report_id` are the panels of a tube, each with its `service`, and a report with `is_copy` repeats another member's.
In the stories of InTwoNetworks, it also names its `networks`."""
import collections
import re
import urllib.parse

from further_reports import AFTER, BEFORE, DANGERS, TESTS, TWISTS, UNRELATED, WITH_DANGER, banners, cards_of, is_examination, row_of, visible
from same_advice import CHANGING, STEADY, patient_of
from second_network import FIRST, SECOND
from twins import moment, post, without

VALUES = {test: kind.values + [danger.value for danger in DANGERS.values() if danger.test == test] for test, kind in TESTS.items()}
ODD_VALUES = ["标本溶血", "待复查", "见备注", "---", "阳性", "阴性", "<0.01"]
COLUMNS = without(TWISTS, "report_id", "times") | {"value": ODD_VALUES, "specimen": ["尿液", "胸水", "静脉血", ""], "item_name": ["尿酸", "K+", "血钾"]}
AGES_HOURS = [-10, 3, 20, 20, 30, 72, 72, 150, 200, 700, 2500]
PANELS = {"K": "电解质", "NA": "电解质", "CREA": "肾功能", "ALT": "肝功能", "GLU": "空腹血糖", "CRP": "C反应蛋白"}
PENDING = ["", "检测中", "未做"]
ASSAYS = {"K": {"LAB.BG.K": "全血钾"}, "NA": {"LAB.BG.NA": "全血钠"}, "HGB": {"LAB.BG.HGB": "血红蛋白(血气)"},
          "GLU": {"LAB.GLU.BLD": "末梢血糖", "LAB.GLU.PP2H": "餐后2小时血糖"}}
# A glucose and its order may state a condition in their names.
CONDITIONS = "空腹血糖", "随机血糖"
HL7_STATUS = {"final": "F", "corrected": "C", "preliminary": "P", "cancelled": "X", "未审核": "R"}
# These columns make a version wait at its issuer.
WAITS_FOR = {"time": lambda: dict(reported_at=f"{moment(-100):%F %R}"), "patient": lambda: dict(resident_card="")}
RESULT_FACTS = "item status place preselected critical alarm abnormal contradicted doubtful identity_in_doubt change".split()


def draw_version(dice, test):
    return dict(value=dice.choice(VALUES[test]), status=dice.choice(["final", "corrected", "cancelled"]), is_dated=dice.random() < 0.5)


def draw_report(dice, tests):
    test = dice.choice(tests)
    hospital = dice.choice([1, 1, 1, 2, 3])

    # Two hospitals never share a time, because their random keys would break the tie.
    hours = dice.choice(AGES_HOURS) + hospital / 4
    report = dict(test=test, value=dice.choice(VALUES[test]), hours=hours, at=f"h{hospital}", wave=dice.choice([BEFORE, WITH_DANGER, AFTER]))
    report |= {column: dice.choice(COLUMNS[column]) for column in dice.sample(list(COLUMNS), dice.choice([0, 0, 0, 1, 1, 2]))}
    if test in ASSAYS and dice.random() < 0.4:
        report["assay"] = dice.choice(list(ASSAYS[test]))
    elif test == "GLU" and dice.random() < 0.7:
        report["item_name"] = dice.choice(CONDITIONS)
    if not is_examination(test) and dice.random() < 0.25:
        report["is_hl7"] = True

    if dice.random() < 0.06:
        # The statuses of a correction, a withdrawal and a reissue follow each other, or some of them do.
        statuses = [status for status in ("corrected", "cancelled", "final") if dice.random() < 0.8]
        report |= dict(restricted=True, versions=[draw_version(dice, test) | {"status": status} for status in statuses])
    elif dice.random() < 0.2:
        report["versions"] = [draw_version(dice, test) for _ in range(dice.choice([1, 1, 2]))]
    elif dice.random() < 0.06:
        value = dice.choice([report["value"], *VALUES[test]])
        report["versions"] = [dict(value=value, status=dice.choice(["final", "corrected"]), is_dated=True, waits_for=dice.choice(list(WAITS_FOR)))]
    return report


def draw_tube(dice):
    """A later panel may be corrected or withdrawn, or may lack its result at first."""
    hospital = dice.choice([1, 1, 2])
    tube = dict(report_id="tube", hours=dice.choice(AGES_HOURS[1:7]) + hospital / 4, at=f"h{hospital}", wave=BEFORE)
    reports = [tube | dict(test=test, value=dice.choice(TESTS[test].values), service=PANELS[test]) for test in dice.sample(list(PANELS), 3)]
    last, fate = reports[-1], dice.choice(["stays", "stays", "changes", "pending", "comes"])
    if fate == "changes":
        last["versions"] = [draw_version(dice, last["test"])]
    elif fate == "comes":
        last["versions"] = [dict(value=last["value"], status="final", is_dated=True)]
    if fate in ("pending", "comes"):
        last["value"] = dice.choice(PENDING)
    return reports


def copy_of(report):
    """The other of h1 and h2 publishes the first version, a little later."""
    return without(report, "versions") | dict(at="h2" if report["at"] == "h1" else "h1", hours=report["hours"] - 0.1, report_id="copy", is_copy=True)


def draw_order(dice, tests):
    items = [TESTS[test].item or "LAB.FERR" for test in tests] + [UNRELATED]
    items = [dice.choice([item, *CONDITIONS, "空腹血糖", "空腹血糖", "餐后2小时血糖"]) if item == "LAB.GLU" else item for item in items]
    order = dict(items=dice.sample(items, dice.choice([1, 1, 2])), visit=dice.choice(["outpatient"] * 4 + ["emergency", "inpatient"]), person=dice.choice("AAAB"))
    return order | dice.choices([{}, dict(department=dice.choice(CHANGING)), dict(department=dice.choice(STEADY))], [7, 1, 2])[0]


def draw(dice):
    """Most stories are small, so that an expected difference seldom covers another."""
    tests = dice.sample(list(dice.choice([TESTS, TESTS, TESTS, ASSAYS])), dice.choice([1, 1, 2, 4]))
    if "GLU" not in tests and dice.random() < 0.15:
        tests[0] = "GLU"
    reports = [draw_report(dice, tests) for _ in range(dice.choice([1, 2, 2, 3]) * len(tests))]
    if dice.random() < 0.2:
        tube = draw_tube(dice)
        tests = [report["test"] for report in tube]
        reports = tube + [draw_report(dice, tests) for _ in range(dice.choice([0, 0, 1]))] + list(map(copy_of, tube)) * (dice.random() < 0.4)
    story = dict(reports=reports, orders=[draw_order(dice, tests) for _ in range(dice.choice([1, 1, 2]))])
    return story | (dict(age=dice.choice([3, 13, 14])) if dice.random() < 0.15 else {})


class InTwoNetworks:
    """Every hospital is in both networks, and h3 orders in the first."""

    @staticmethod
    def draw(dice):
        story = draw(dice)
        networks = collections.defaultdict(lambda: dice.choice([[FIRST], [FIRST], [SECOND], [FIRST, SECOND]]))
        return story | {"reports": [report | {"networks": networks[report.get("report_id", number)]} for number, report in enumerate(story["reports"])]}


def rows_of(patient, number, report):
    """Return one row for each version."""
    columns = without(report, "versions", "assay", "restricted", "is_hl7", "is_copy", "networks")
    if "assay" in report:
        columns = dict(item=report["assay"], item_name=ASSAYS[report["test"]][report["assay"]], specimen="全血") | columns

    rows = [row_of(patient, number, columns)]
    if report.get("restricted"):
        rows[0]["held"] = "yes"
    for step, version in enumerate(report.get("versions", []), 1):
        rows.append(row_of(patient, number, columns | without(version, "is_dated", "waits_for")))
        if version["is_dated"]:
            rows[-1]["reported_at"] = f"{moment(report['hours'] - 1 - step / 2):%F %R}"
        if "waits_for" in version:
            rows[-1] |= WAITS_FOR[version["waits_for"]]()
    return rows


def segment(name, fields):
    return "|".join([name, *(fields.get(number, "") for number in range(1, max(fields) + 1))])


def message_of(row):
    """Return a laboratory's row as an HL7 message."""
    examined, reported = (re.sub(r"\D", "", row[column]) for column in ("examined_at", "reported_at"))
    test, status = f"{row['item']}^{row['item_name']}", HL7_STATUS[row["status"]]
    segments = [
        f"MSH|^~\\&|LIS|H|HUREN||{reported}||ORU^R01|{row['report_id']}|P|2.5.1||||||UNICODE UTF-8",
        segment("PID", {1: "1", 3: f"{row['resident_card']}^^^^NI", 5: row["name"], 8: {"男": "M", "女": "F"}.get(row.get("sex"), "")}),
        segment("ORC", {1: "RE", 28: "R" if row.get("held") else ""}),
        segment("OBR", {1: "1", 3: row["report_id"], 4: test, 7: examined, 15: row["specimen"], 22: reported, 25: status}),
        segment("OBX", {1: "1", 2: "ST", 3: test, 5: row["value"], 6: row["unit"].replace("^", "*"), 7: row["reference"],
                        8: "AA" if row.get("critical") else row.get("flags", ""), 11: status})]
    if "note" in row:
        segments.append(segment("NTE", {1: "1", 3: row["note"]}))
    return "\r".join(segments) + "\r"


def facts_of_answer(answer):
    facts = {("item's state", one["given"]): one["state"] for one in answer["items"]}
    facts |= {("line's offer", line["given"]): (line["offer"], line.get("cause")) for line in answer["lines"]}
    facts |= {(f"caveat {caveat['kind']}",): True for caveat in answer["caveats"]}
    facts |= {("critical value", one.get("report_id"), one.get("value")): True for one in answer.get("critical_values", [])}
    facts["closed results", ] = sorted(result["status"] for result in answer["results"] if "report_id" not in result)
    for result in (result for result in answer["results"] if "report_id" in result):
        name = result["report_id"], result.get("value") or result.get("impression")
        facts["result", *name] = True
        facts |= {(f"result's {fact}", *name): result.get(fact) for fact in RESULT_FACTS}
        facts |= {(f"result's caveat {caveat['kind']}", *name): True for caveat in result["caveats"]}
        facts["result's verdict", *name] = [decision["verdict"] for decision in result.get("decisions", [])]
    return facts


def facts_of_order(net, story, patient, order):
    values = {version["value"] for report in story["reports"] for version in [report, *report.get("versions", [])]}
    asker = dict(person=f"{order['person']}{patient.serial}", encounter=order["visit"], encounter_id=f"V{patient.serial}")
    asker |= {"department": order["department"]} if "department" in order else {}

    def told_by(channel, text):
        return {(channel, value): True for value in values if re.search(rf"(?<![\w.:+-]){re.escape(value)}(?![\d.:-])", str(text), re.A)}

    facts = facts_of_answer(net.ask("h3", "lookup", patient, order["items"], critical=True, **asker))
    cards = cards_of(net, patient, order["items"][0], order["visit"])
    facts |= {(f"{card['indicator']} card",): True for card in cards} | told_by("card's value", [(card["summary"], card.get("detail")) for card in cards])
    search = {"patient.identifier": patient.card, "code": order["items"][0], "visit-kind": order["visit"]}
    bundle = post(net, "h3", "/fhir/DiagnosticReport/_search", urllib.parse.urlencode(search))
    facts |= {("FHIR's report", number): True for number in re.findall(r'"(R\d+-\d+)"', bundle)}

    page = net.order("h3", patient, order["items"], **asker)
    facts |= {(f"launch's {flag}",): page.launched[flag] for flag in ("show", "interrupt", "complete", "reports")}
    facts |= {("page's Accept", name): True for name in page.accepts} | {("page's preselection", name): True for name in page.preselected()}
    facts |= told_by("page's value", visible(page.html)) | told_by("banner's value", banners(page))

    if hasattr(page, "action"):
        page.accept()
    return facts | {("signed line", line["given"]): line["action"] for line in page.sign()["lines"]}


def play(net, stories):
    """Return the facts of each order of each story."""
    cast, files = [(story, patient_of(net, story)) for story in stories], collections.defaultdict(list)
    for story, patient in cast:
        for number, report in enumerate(story["reports"]):
            for step, row in enumerate(rows_of(patient, number, report)):
                for network in report.get("networks", [""]):
                    files[step, report["wave"], report["at"], is_examination(report["test"]), "is_hl7" in report, network].append(row)

    for (_, _, hospital, _, is_hl7, network), rows in sorted(files.items()):
        options = ["--network", network] * bool(network)
        if is_hl7:
            net.run(hospital, "import", net.file("messages.hl7", "".join(map(message_of, rows))), *options, codes=(0, 1))
        else:
            net.publish(hospital, rows, *options, codes=(0, 1), settle=False)
    net.settle()
    return [[facts_of_order(net, story, patient, order) for order in story["orders"]] for story, patient in cast]


def differences(before, now):
    """Map each kind of difference between the facts of one order to an example.  A result that only one release has counts once."""
    if ("critical card",) in now:  # A lesser card that is gone has then become critical.
        now = {card: "critical" for card in (("info card",), ("warning card",)) if card in before} | now
    elif ("warning card",) in now and ("info card",) in before:
        now = {("info card",): "warning"} | now

    changed = {key for key in before | now if before.get(key) != now.get(key)}
    unpaired = {key[1:] for key in changed if key[0] == "result"}
    return {f"{key[0]}: {before.get(key)} > {now.get(key)}": key[1:] for key in changed if not (key[0].startswith("result's") and key[1:] in unpaired)}
