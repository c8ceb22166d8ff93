# Tier: full
# Goal: this release shows, preselects and alarms as the last one does, except for the changes that are listed here.
# Method: both_releases.py tells the same seeded stories in one network of each release, and others in two.  A new LAST_RELEASE empties INTENDED.
import collections
import itertools
import os
import re
import unittest.mock

import both_releases
from further_reports import TESTS
from network import Network
from second_network import in_two_networks
from twins import seeded

# These are kinds of difference, by their direction.  Only a change that names ENDS_ALARM may silence a danger,
# and only one that names BEGINS_OFFER may preselect more.
SHOWN = r"(result|page's value|card's value|FHIR's report|info card|warning card|(result's )?caveat (?!unordered_critical)\w+)"
ALARM = r"(banner's value|critical value|critical card|caveat unordered_critical|result's alarm|launch's interrupt)"
OFFER = r"(result's preselected|page's preselection|page's Accept)"
GAINED, LOST = r": (None|False) > True", r": True > (None|False)"
LINES = r"(line's offer|item's state|launch's reports|launch's complete|launch's show|closed results): .*"
SHOWS_MORE, SHOWS_LESS = SHOWN + GAINED, SHOWN + LOST
BEGINS_ALARM, ENDS_ALARM = ALARM + GAINED + r"|(info|warning) card: True > (warning|critical)", ALARM + LOST
BEGINS_OFFER, ENDS_OFFER = OFFER + GAINED + "|signed line: keep > drop", OFFER + LOST + "|signed line: drop > keep"
NO_RESULT = "标本溶血", "---", "见备注", *both_releases.PENDING


def any_report(condition):
    return lambda story, number: any(map(condition, story["reports"]))


def is_changed(report):
    return "versions" in report or report.get("status") in ("corrected", "cancelled")


def any_pair(condition):
    """The condition gets two reports of one test."""
    return lambda story, number: any(one["test"] == other["test"] and condition(one, other) for one, other in itertools.permutations(story["reports"], 2))


def are_near(one, other):
    return one["at"] != other["at"] and abs(one["hours"] - other["hours"]) < 48


def may_be_twins(one, other):
    return other.get("is_copy") or (both_releases.is_examination(one["test"]) and are_near(one, other))


def gets_first_value(report):
    return report["value"] in NO_RESULT and "versions" in report


def has_undated_void(report):
    """Such a void has the report time of the first version, which a correction has passed."""
    return any(first["is_dated"] and not then["is_dated"] and then["status"] == "cancelled" for first, then in itertools.pairwise(report.get("versions", [])))


def orders_again(story, number):
    return number > 0 and set(story["orders"][0]["items"]) & set(story["orders"][number]["items"])


# Each change has the orders that it may concern, and the kinds of difference that it may make there.
INTENDED = {
    "A test that is being repeated is a result": (
        any_report(lambda report: report["value"] == "待复查"), [SHOWS_MORE, LINES, ENDS_OFFER, "launch's interrupt" + GAINED]),
    "The first value of a test without a result corrects nothing": (
        any_report(gets_first_value), [r"result's change: (none > unchanged|changed > none)", "result's caveat corrected" + LOST, LINES, BEGINS_OFFER]),
    "That value then rechecks an earlier one": (
        any_pair(lambda one, other: gets_first_value(one) and one["hours"] < other["hours"]), [ENDS_ALARM, SHOWS_LESS]),
    "A later panel of a tube has its own title": (
        any_report(lambda report: report.get("service") == "空腹血糖"), ["result's caveat unmatched" + GAINED, "page's value" + LOST, LINES, ENDS_OFFER]),
    "A later panel of a tube is corrected or withdrawn": (
        any_report(lambda report: "service" in report and "versions" in report and report["value"] not in NO_RESULT),
        [r"result's change: none > (un)?changed", SHOWS_MORE, SHOWS_LESS, LINES, BEGINS_ALARM, ENDS_ALARM, BEGINS_OFFER, ENDS_OFFER]),
    "A void that repeats the value needs no later time": (
        any_report(has_undated_void), [SHOWS_MORE, SHOWS_LESS, LINES, ENDS_ALARM, ENDS_OFFER, "info card: True > warning"]),
    "Two members' reports of one tube or study are one result": (
        any_pair(may_be_twins),
        [SHOWS_LESS, "result's caveat also_reported" + GAINED, r"result's verdict: .* > \[\]", "critical value" + LOST, LINES, BEGINS_ALARM, BEGINS_OFFER]),
    "Another member's correction puts a value in doubt, so that it rechecks nothing": (
        any_pair(lambda one, other: is_changed(one) and are_near(one, other)),
        [SHOWS_MORE, "(page|card)'s value" + LOST, LINES, BEGINS_ALARM, ENDS_OFFER, "page's Accept" + GAINED, "signed line: keep > drop"]),
    "An order asks about a test that its visit has accepted": (orders_again, ["launch's interrupt" + GAINED]),
    "A row compares with the month's values, and not with the previous one": (
        any_pair(lambda one, other: one["hours"] < other["hours"] <= 30 * 24), ["page's value" + GAINED, "page's value" + LOST]),
}
IN_TWO_NETWORKS = {
    "The other network finds twins too, or has only the copy": (
        any_report(lambda report: "is_copy" in report), ["(result's caveat newer_value|warning card)" + GAINED, "caveat unordered_critical" + LOST]),
}


def facts_by(program, folder, found, stories):
    os.mkdir(folder)
    with unittest.mock.patch.dict(os.environ, HUREN=program, HR_BEFORE_STOP="", HUREN_LOOKUP_TIMEOUT_MS="8000"):
        net = found(folder)
        try:
            return both_releases.play(net, stories)
        finally:
            net.script("down", net.folder)


def compare(folder, old, found, stories, intended):
    """Fail for any unintended difference.  Return this release's facts, and the stories that each change explains."""
    before, now = (facts_by(program, f"{folder}/{name}", found, stories.values()) for name, program in (("old", old), ("new", os.environ["HUREN"])))

    explained, unexplained = collections.defaultdict(set), []
    for (name, story), old_orders, new_orders in zip(stories.items(), before, now, strict=True):
        for number, facts in enumerate(zip(old_orders, new_orders, strict=True)):
            for kind, example in both_releases.differences(*facts).items():
                change = next((change for change, (concerns, kinds) in intended.items() if concerns(story, number) and re.fullmatch("|".join(kinds), kind)), None)
                if change:
                    explained[change].add(name)
                else:
                    unexplained.append(f"{name}, order {number}: {kind} {example}\n    {story}")

    print(*(f"\n{len(names):4} of {len(stories)} stories: {change}" for change, names in explained.items()))
    assert not unexplained, "\n".join(unexplained)
    return now, explained


def test_only_intended_changes_make_a_difference(folder, old):
    stories = seeded(both_releases, 300)
    now, explained = compare(folder, old, lambda path: Network(path, 3), stories, INTENDED)
    assert any(facts.get(("result's preselected", f"R{serial}-{number}", report["value"]))
               for serial, (story, orders) in enumerate(zip(stories.values(), now), 1) for facts in orders
               for number, report in enumerate(story["reports"]) if "is_hl7" in report), "no message was understood"
    assert len(set().union(*explained.values())) < len(stories) / 3, "most stories are told alike"


def test_so_it_is_in_two_networks(folder, old):
    stories = seeded(both_releases.InTwoNetworks, 120, "split")
    items = [kind.item for kind in TESTS.values() if kind.item.startswith("LAB.")]
    now, _ = compare(folder, old, lambda path: in_two_networks(path, items), stories, IN_TWO_NETWORKS | INTENDED)
    assert any(fact[0] == "page's preselection" for orders in now for facts in orders for fact in facts), "nothing was preselected"
