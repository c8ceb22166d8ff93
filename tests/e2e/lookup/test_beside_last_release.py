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
from second_network import SECOND, in_two_networks
from twins import seeded

AFTER_MEAL = "LAB.GLU.PP2H"
ALARM = r"(banner's value|card's value|page's value|critical value|critical card|caveat unordered_critical|result's alarm)"
MORE_IS_TOLD = (rf"{ALARM}: None > True|result's caveat related_critical: None > True|launch's interrupt: False > True"
                r"|(info|warning) card: True > critical|line's offer: .* > \('shown', 'critical'\)")
ALARM_ENDS = rf"{ALARM}: True > None|launch's interrupt: True > False|(info|warning) card: None > True|line's offer: \('shown', 'critical'\) > .*"
IS_VETOED = (r"(result's caveat newer_assay|card's value|page's value|warning card): None > True|info card: True > None"
             r"|(page's preselection|result's preselected): True > .*|line's offer: .* > \('shown', 'newer'\)")
# The reissue is no longer seen, so any fact may go.  But it must cause no preselection, and show no further value.
IS_HIDDEN = r"(?!(page's preselection|result's preselected|result): \w+ > True).*"


def successions(story):
    """Return the assays of each two reports of one test that differ in their assay, the earlier one first."""
    return [(earlier.get("assay"), later.get("assay")) for earlier, later in itertools.permutations(story["reports"], 2)
            if earlier["test"] == later["test"] and earlier.get("assay") != later.get("assay") and later["hours"] <= earlier["hours"]]


def has_later_assay(story, number):
    return any(AFTER_MEAL not in assays for assays in successions(story))


def has_glucose_after_meal(story, number):
    return any(AFTER_MEAL in assays for assays in successions(story))


def has_restricted_reissue(story, number):
    return any(report.get("restricted") and [version["status"] for version in report["versions"]] == ["corrected", "cancelled", "final"]
               for report in story["reports"])


# Each change has the orders that it may concern, and the kinds of difference that it may make there.
INTENDED = {
    "Another assay's newer value is named, and ends a preselection": (has_later_assay, IS_VETOED),
    "Another assay ends an alarm": (has_later_assay, ALARM_ENDS),
    "A glucose after a meal and another one do not recheck each other": (has_glucose_after_meal, MORE_IS_TOLD),
    "A corrected report stays restricted when it is reissued": (has_restricted_reissue, IS_HIDDEN),
}


def has_second_network(story, number):
    return any(SECOND in report["networks"] for report in story["reports"])


def has_our_own_there(story, number):
    return any(SECOND in report["networks"] and report["at"] == "h3" for report in story["reports"])


def has_closed_report(story, number):
    return any(report.get("restricted") or report.get("held") or report["test"] == "HIV" for report in story["reports"])


IN_TWO_NETWORKS = {
    "No card says that the other network was not searched": (lambda story, number: True, r"info card: True > (None|critical)"),
    "Cards and programs are told what the other network has": (
        has_second_network, r"(caveat (unseen|unordered_critical)|result's caveat (newer_value|newer_assay|related_critical)|(warning|critical) card): None > True"
                            r"|warning card: True > critical|item's state: nothing_found > not_asked"),
    "Its later value ends their preselection": (has_second_network, r"result's preselected: True > (False|None)|line's offer: .* > \('shown', '(newer|warning)'\)"),
    "Its values are named": (has_second_network, r"(card's|page's) value: None > True"),
    "Our own critical value there opens the window": (has_our_own_there, r"launch's (show|interrupt): False > True|launch's complete: True > False"),
    "A closed report ends a preselection": (has_closed_report, r"page's preselection: True > None|line's offer: .* > \('shown', 'unread'\)"),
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
                change = next((change for change, (concerns, kinds) in intended.items() if concerns(story, number) and re.fullmatch(kinds, kind)), None)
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
