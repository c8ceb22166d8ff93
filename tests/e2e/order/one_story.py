"""Asks the page, launch, lookup, the cards and FHIR about the same random histories, for test_order_overview.py.

None may alarm for a rechecked value, and none may be silent about another hospital's unrechecked critical value of the last seven days.
"""
import collections
import json
import os
import random
import re
import urllib.parse
import urllib.request

from network import ago

# Each test has its unit, its interval, a normal and a critical value.  None is related to another.
TESTS = {"钾": ("mmol/L", "3.5-5.3", "4.2", "6.8"), "肌酐": ("umol/L", "41-111", "88.1", "1013.1"), "白细胞计数": ("10^9/L", "3.5-9.5", "5.6", "1.3")}
Value = collections.namedtuple("Value", "test days hospital level status text")


def draw(dice):
    """Each report has a day of its own, which the last digits of its values name."""
    values = []
    for days in dice.sample([1, 2, 3, 4, 6, 7, 8, 20, 40], dice.randint(2, 5)):
        hospital, status = dice.choice(["h1"] * 4 + ["h2"]), dice.choice(["已审核"] * 3 + ["初步"])
        for test in dice.sample(sorted(TESTS), dice.randint(1, 3)):
            level = dice.choice(["normal"] * 5 + ["critical"] * 3 + ["remark"])
            text = "标本溶血" if level == "remark" else f"{TESTS[test][2 + (level == 'critical')]}{days:02}1"
            values.append(Value(test, days, hospital, level, status, text))
    return values


def later_finals(values, value):
    return sorted((v for v in values if v.test == value.test and v.days < value.days and v.status == "已审核"), key=lambda v: v.days)


def objects(tree):
    if isinstance(tree, dict):
        yield tree
        tree = list(tree.values())
    for branch in tree if isinstance(tree, list) else ():
        yield from objects(branch)


def fhir_caveats(net, patient, test):
    url, token = net.system("h2")
    form = urllib.parse.urlencode({"patient.identifier": patient.card, "code": test, "visit-kind": "outpatient"}).encode()
    request = urllib.request.Request(url + "/fhir/DiagnosticReport/_search", form, {"Authorization": "Bearer " + token, "Accept-Language": "zh-CN"})
    for one in objects(json.load(net.browser.open(request, timeout=60))):
        for extension in one.get("extension", []):
            if extension["url"] == "urn:huren:caveat":
                facts = {fact["url"]: fact.get("valueCode") for fact in extension["extension"]}
                yield {**facts, "text": one.get("text") or one["diagnostics"]}


def check_program(caveats, values, test, current, rechecked):
    alarms = [c for c in caveats if c["severity"] == "critical"]
    omitted = [c for c in caveats if c["kind"] == "unordered_critical"]
    assert not [v for v in rechecked if v.text in str(alarms)], "an alarm for a rechecked value"
    assert all(v.text in str(alarms) for v in current if v.test == test), "no alarm for an ordered value"
    hidden = [v for v in current if v.test != test]
    assert len(omitted) <= 1 and not [v for v in values if v.test != test and v.text in str(omitted)], "a value that was not ordered"
    assert omitted or not hidden, "silence"
    # Without opening a later final report, nobody can tell that it has only a remark.
    assert all(later_finals(values, v) for v in hidden) or omitted[0] in alarms, "no alarm for an omitted value"
    opened = {v.days for v in values if v.test == test and v.level != "remark"}  # Beside values, a remark is no result.
    unopened = [v for v in values if v.level == "critical" and v.hospital == "h1" and v.days <= 7 and v.days not in opened]
    assert all(any(ago(v.days)[:10] in c["text"] for v in hidden + unopened) for c in omitted if c in alarms), "an alarm for no report"


def story(net, rows, cards, listings, patient):
    dice = random.Random(f"{os.environ['HR_SEED']} story {patient.serial}")
    values, test = draw(dice), dice.choice(sorted(TESTS))
    for v in values:
        rows[v.hospital].append(patient.row(v.test, v.text, v.days, 单位=TESTS[v.test][0], 参考范围=TESTS[v.test][1], 结果状态=v.status))
    yield
    critical = [v for v in values if v.level == "critical"]
    standing = [v for v in critical if all(later.level == "remark" for later in later_finals(values, v))]
    current = [v for v in standing if v.hospital == "h1" and v.days <= 7]
    # Of a test that is not ordered, only the two newest final reports are opened as its rechecks.
    rechecked = [v for v in critical if v not in standing and (v.test == test or any(later.level != "remark" for later in later_finals(values, v)[:2]))]
    try:
        looked_up = [one for one in objects(net.ask("h2", "lookup", patient, [test])) if "severity" in one]
        assert listings(patient) == any(c["kind"] == "unordered_critical" for c in looked_up), "the log"
        for caveats in looked_up, list(fhir_caveats(net, patient, test)):
            check_program(caveats, values, test, current, rechecked)
        order, shown = net.order("h2", patient, [test]), cards(patient, [test])
        banners = str(re.findall(r'class="tell alarm.*?</label>|class="(?:caveat|tell) critical.*?</p>', order.html, flags=re.S))
        carded = str([line for card in shown if card["indicator"] == "critical" for line in card.get("detail", "").splitlines() if "⚠⚠" in line])
        for alarms in banners, carded:
            assert all(v.text in alarms for v in current), ("silence", alarms)
            assert not [v for v in rechecked if v.text in alarms], ("an alarm for a rechecked value", alarms)
        assert order.launched["interrupt"] or not current, "the window stays shut"
        if critical == rechecked and all(v.days > 7 for v in values if v.test == test):
            assert not any(card["indicator"] == "critical" for card in shown) and "危急值" not in banners, "an alarm without a value"
    except AssertionError as fault:
        raise AssertionError(f"patient {patient.serial}, order {test}, {values}") from fault
