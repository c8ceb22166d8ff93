"""Generated patients and orders, and what a physician is shown of them, as facts that two releases can be compared by.

A story has `reports` in the form of further_reports.py, each with its later `versions`, and up to two `orders` of h3."""
import collections
import re
import urllib.parse

from further_reports import AFTER, BEFORE, DANGERS, TESTS, TWISTS, UNRELATED, WITH_DANGER, banners, cards_of, is_examination, row_of, visible
from twins import moment, post, without

VALUES = {test: kind.values + [danger.value for danger in DANGERS.values() if danger.test == test] for test, kind in TESTS.items()}
ODD_VALUES = ["标本溶血", "待复查", "见备注", "---", "阳性", "阴性", "<0.01"]
COLUMNS = without(TWISTS, "report_id", "times") | {"value": ODD_VALUES, "specimen": ["尿液", "胸水", "静脉血", ""], "item_name": ["尿酸", "K+", "血钾"]}
AGES_HOURS = [-10, 3, 20, 20, 30, 72, 72, 150, 200, 700, 2500]
RESULT_FACTS = "item status place preselected critical alarm abnormal contradicted doubtful identity_in_doubt change".split()


def draw_report(dice, tests):
    test = dice.choice(tests)
    hospital = dice.choice([1, 1, 1, 2, 3])

    # Two hospitals never share a time, because their random keys would break the tie.
    hours = dice.choice(AGES_HOURS) + hospital / 4
    report = dict(test=test, value=dice.choice(VALUES[test]), hours=hours, at=f"h{hospital}", wave=dice.choice([BEFORE, WITH_DANGER, AFTER]))
    report |= {column: dice.choice(COLUMNS[column]) for column in dice.sample(list(COLUMNS), dice.choice([0, 0, 0, 1, 1, 2]))}
    if dice.random() < 0.2:
        report["versions"] = [dict(value=dice.choice(VALUES[test]), status=dice.choice(["final", "corrected", "cancelled"]), is_dated=dice.random() < 0.5)
                              for _ in range(dice.choice([1, 1, 2]))]
    return report


def draw_order(dice, tests):
    items = [TESTS[test].item or "LAB.FERR" for test in tests] + [UNRELATED]
    return dict(items=dice.sample(items, dice.choice([1, 1, 2])), visit=dice.choice(["outpatient"] * 4 + ["emergency", "inpatient"]), person=dice.choice("AAAB"))


def draw(dice):
    """Most stories are small, so that an expected difference seldom covers another."""
    tests = dice.sample(list(TESTS), dice.choice([1, 1, 2, 4]))
    reports = [draw_report(dice, tests) for _ in range(dice.choice([1, 2, 2, 3]) * len(tests))]
    return dict(reports=reports, orders=[draw_order(dice, tests) for _ in range(dice.choice([1, 1, 2]))])


def rows_of(patient, number, report):
    """Return one row for each version."""
    rows = [row_of(patient, number, without(report, "versions"))]
    for step, version in enumerate(report.get("versions", []), 1):
        rows.append(row_of(patient, number, without(report, "versions") | without(version, "is_dated")))
        if version["is_dated"]:
            rows[-1]["reported_at"] = f"{moment(report['hours'] - 1 - step / 2):%F %R}"
    return rows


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

    def told_by(channel, text):
        return {(channel, value): True for value in values if re.search(rf"(?<![\w.:+-]){re.escape(value)}(?![\d.:-])", str(text), re.A)}

    facts = facts_of_answer(net.ask("h3", "lookup", patient, order["items"], critical=True, **asker))
    cards = cards_of(net, patient, order["items"][0], order["visit"])
    facts |= {(f"{card['indicator']} card",): True for card in cards} | told_by("card's value", [(card["summary"], card.get("detail")) for card in cards])
    bundle = post(net, "h3", "/fhir/DiagnosticReport/_search", urllib.parse.urlencode({"patient.identifier": patient.card, "code": order["items"][0]}))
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
    cast, files = [(story, net.patient()) for story in stories], collections.defaultdict(list)
    for story, patient in cast:
        for number, report in enumerate(story["reports"]):
            for step, row in enumerate(rows_of(patient, number, report)):
                files[step, report["wave"], report["at"], is_examination(report["test"])].append(row)

    for (_, _, hospital, _), rows in sorted(files.items()):
        net.publish(hospital, rows, codes=(0, 1), settle=False)
    net.settle()
    return [[facts_of_order(net, story, patient, order) for order in story["orders"]] for story, patient in cast]


def differences(before, now):
    """Map each kind of difference between the facts of one order to an example.  A result that only one release has counts once."""
    if ("critical card",) in now:  # A lesser card that is gone has then become critical.
        now = {card: "critical" for card in (("info card",), ("warning card",)) if card in before} | now

    changed = {key for key in before | now if before.get(key) != now.get(key)}
    unpaired = {key[1:] for key in changed if key[0] == "result"}
    return {f"{key[0]}: {before.get(key)} > {now.get(key)}": key[1:] for key in changed if not (key[0].startswith("result's") and key[1:] in unpaired)}
