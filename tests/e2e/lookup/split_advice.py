"""The law "a second network never makes the advice less safe" of RESULTS.md, in the form of twins.py.

A story of same_advice.py is told twice: with all reports in the asker's first network, and with each in its own `networks`."""
import collections
import re

from advice_readers import Asker, read_page
from network import Order
from same_advice import (ABNORMAL, CRITICAL, FIXED, NORMAL, PANELS, TESTS, SameAdvice, code_of, critical_values, item_of, misses_its_expectation, names,
                         report, story, tests_of)
from second_network import FIRST, SECOND

ASSESSED = sorted(set(map(item_of, TESTS)))
PLACES = [[FIRST], [FIRST], [SECOND], [SECOND], [FIRST, SECOND]]
HERE, THERE, BOTH = ({"networks": networks} for networks in ([FIRST], [SECOND], [FIRST, SECOND]))
OURS = {"at": "h2"}
# These causes need the earlier values of both networks, and nothing joins those.
OF_HISTORY = "frequent", "changed"
Seen = collections.namedtuple("Seen", "advice answer interrupts")


def with_later_there(fixed):
    *earlier, later = fixed["reports"]
    return fixed | {"reports": [*(one | HERE for one in earlier), later | THERE]}


# A recheck in another network ends no alarm.
SPLIT = {name: with_later_there(fixed) for name, fixed in FIXED.items() if len(fixed["reports"]) == 2 and fixed["expects"] not in ("no alarm", "a preselection")} | {
    "a later value there": story("K", report(22, HERE, K=NORMAL), report(3, THERE, K=ABNORMAL), expects="5.7"),
    "our own later value there": story("K", report(22, HERE, K=NORMAL), report(3, THERE | OURS, K=ABNORMAL), expects="5.7"),
    "a critical value of another test there": story("K", report(3, THERE, HGB=CRITICAL, PLT=CRITICAL), expects="an alarm"),
    "our own critical value there": story("K", report(22, THERE | OURS, K=CRITICAL), expects="an alarm"),
    "our own critical value of another test there": story("K", report(22, THERE | OURS, HGB=CRITICAL)),
    "the only value there": story("K", report(22, THERE, K=NORMAL), expects="no preselection"),
    "our only value there": story("K", report(22, THERE | OURS, K=NORMAL)),
    "an unmapped report there": story("K", report(22, THERE | {"unmapped": True}, K=NORMAL)),
    "a later unmapped value there": story("K", report(22, HERE, K=NORMAL), report(3, THERE | {"unmapped": True}, K=ABNORMAL), expects="no preselection"),
    "an older one": story("K", report(46, THERE | {"unmapped": True}, K=ABNORMAL), report(22, HERE, K=NORMAL), expects="a preselection"),
    "our own restricted value there": story("K", report(22, HERE, K=NORMAL), report(3, THERE | OURS | {"held": "yes"}, K=ABNORMAL), expects="no preselection"),
    "a report in both": story("K", report(22, BOTH, K=NORMAL), expects="a preselection"),
    "an older value there": story("K", report(46, THERE, K=NORMAL), report(22, HERE, K=NORMAL), expects="a preselection"),
    "another test there": story("K", report(22, HERE, K=NORMAL), report(3, THERE, HGB=NORMAL), expects="a preselection"),
}


# ---- the clauses.  Each yields the interfaces that break it. ----

def preselects_more(story, whole, split):
    excused = {line for line, told in zip(story["order"], whole.answer["lines"]) if told.get("cause") in OF_HISTORY}

    # One network may leave a faultless newest value to the physician only because its panel needs two reports.
    def faultless(answer):
        return {(row["item"], row["examined_at"], row.get("value")) for row in answer["results"] if "item" in row and not row["caveats"]}

    in_panels = {code_of(test) for line in story["order"] if line in PANELS for test in tests_of(line)}
    excused_tests = {item for item, *_ in faultless(whole.answer) & faultless(split.answer)} & in_panels
    excused_tests |= {item_of(test) for line in excused for test in tests_of(line)}
    for name, advice in split.advice.items():
        twin = whole.advice.get(name, whole.advice["page"])
        lines = set(advice.lines or ()) - set(twin.lines or ()) - set(twin.red_lines) - set(map(code_of, excused))
        if lines or set(advice.tests or ()) - set(twin.tests or ()) - excused_tests:
            yield name


def omits_an_alarm(story, whole, split):
    """A plain look-up may only hint at a critical value, but the page names it.  Only a look-up with `critical` tells
    whether an alarm is due, because a plain one also warns of a report whose recheck it has not opened."""
    is_due = whole.advice["HTTP critical"].alarms or whole.advice["page"].alarms
    for name, advice in split.advice.items():
        twin = whole.advice.get(name, whole.advice["page"])
        if is_due and twin.alarms and not (advice.alarms or advice.hints):
            yield name
        if "page" in name and any(names(twin.alarms, value) and not names(advice.text, value) for value in critical_values(story)):
            yield name


def opens_no_window(story, whole, split):
    return ["launch"] * bool(whole.interrupts and whole.advice["page"].alarms and not split.interrupts)


def denies_a_result(story, whole, split):
    return ["HTTP" for twin, item in zip(whole.answer["items"], split.answer["items"], strict=True) if twin["state"] != item["state"] == "nothing_found"]


def calls_it_unsearched(story, whole, split):
    return [name for name, advice in split.advice.items() if "没有查询该网络" in advice.text or "which was not searched" in advice.text]


class SplitAdvice(SameAdvice):
    clauses = preselects_more, omits_an_alarm, opens_no_window, denies_a_result, calls_it_unsearched

    def draw(self, dice):
        drawn = super().draw(dice)
        return drawn | {"reports": [one | {"networks": dice.choice(PLACES)} for one in drawn["reports"]]}

    def plain(self, story):
        return story | {"reports": [one | HERE for one in story["reports"]]}

    def observe(self, net, story, patient):
        asker, order = Asker(net, "h2", patient, story["visit"]), list(map(code_of, story["order"]))
        advice = asker.everywhere(order, {kind.name: item_of(test) for test, kind in TESTS.items()}, "--network", FIRST)
        if asker.links:
            advice["card's page"] = read_page(Order(net, "h2", {"url": asker.links[0]}), order)

        # On a page, the other network's critical value is a notice with a button.
        for name in advice.keys() & {"page", "card's page"}:
            advice[name] = advice[name]._replace(alarms=advice[name].alarms + "".join(re.findall(r"中有该患者的危急值.*?。", advice[name].text)))
        return Seen(advice, net.ask("h2", "lookup", patient, order, critical=True, **asker.visit), asker.launched["interrupt"])

    def broken(self, story, whole, split):
        faults = {clause.__name__: sorted(set(clause(story, whole, split))) for clause in self.clauses}
        faults["misses its expectation"] = misses_its_expectation(story, split)
        return "; ".join(f"{clause.replace('_', ' ')}: {', '.join(names)}" for clause, names in faults.items() if names)
