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

FASTING, AFTER_MEAL = "空腹血糖", "餐后2小时血糖"


def misfits(report, order):
    """Whether the order has a line whose condition this report contradicts."""
    is_fed = report.get("item_name") == "随机血糖" or report.get("assay") == "LAB.GLU.PP2H"
    return is_fed and FASTING in order["items"] or report.get("item_name") == FASTING and AFTER_MEAL in order["items"]


def has_misfit(story, number):
    return any(misfits(report, story["orders"][number]) for report in story["reports"])


def has_misfit_beside_glucose(story, number):
    return has_misfit(story, number) and any(report["test"] == "GLU" and not misfits(report, story["orders"][number]) for report in story["reports"])


def follows_misfit(story, number):
    return number > 0 and has_misfit(story, number - 1)


def is_restricted(report):
    return report.get("restricted") or report.get("held")


def has_closed_report(story, number):
    return any(report["at"] != "h3" and (is_restricted(report) or report["test"] == "HIV") for report in story["reports"])


def has_our_own_restricted(story, number):
    return any(report["at"] == "h3" and is_restricted(report) for report in story["reports"])


def has_two_values_of_one_time(story, number):
    return any(not later["is_dated"] and later["status"] == earlier.get("status", "final") and later["value"] != earlier["value"]
               for report in story["reports"] for earlier, later in itertools.pairwise([report, *report.get("versions", [])]))


# Each change has the orders that it may concern, and the kinds of difference that it may make there.
INTENDED = {
    "A result that contradicts its line is not offered": (
        has_misfit, r"result's caveat unmatched: None > True|result's preselected: True > False|(page's (Accept|preselection|value)): True > None"
                    r"|signed line: drop > keep|launch's interrupt: True > False|line's offer: .* > \('(nothing', 'no_result|repeat', 'too_old)'\)"),
    "A card names it": (has_misfit, r"card's value: None > True"),
    "It turns no fitting result into history": (
        has_misfit_beside_glucose, r"page's Accept: None > True|signed line: keep > drop|line's offer: \('nothing', 'no_result'\) > \('shown', 'newer'\)"),
    "A later order finds it unaccepted": (follows_misfit, r"result's caveat accepted_in_visit: True > None"),
    "A closed report ends a preselection": (
        has_closed_report, r"result's caveat newer_value: None > True|result's preselected: True > False|page's preselection: True > None"
                           r"|line's offer: .* > \('shown', 'unread'\)|info card: True > (warning|critical)"),
    "A restricted report that opens announces its critical value": (
        has_our_own_restricted, r"(caveat unordered_critical|critical card|(critical|card's|page's|banner's) value): None > True"),
    "Two values of one time and status are both doubtful": (
        has_two_values_of_one_time, r"result's doubtful: False > True|result's change: none > unknown|result's caveat (doubtful|note|report_corrected): None > True"),
}


def has_second_network(story, number):
    return any(SECOND in report["networks"] for report in story["reports"])


def has_our_own_there(story, number):
    return any(SECOND in report["networks"] and report["at"] == "h3" for report in story["reports"])


IN_TWO_NETWORKS = {
    "No card says that the other network was not searched": (lambda story, number: True, r"info card: True > (None|warning|critical)"),
    "Cards and programs are told what the other network has": (
        has_second_network, r"(caveat (unseen|unordered_critical)|result's caveat (newer_value|newer_assay|related_critical)|(warning|critical) card): None > True"
                            r"|warning card: True > critical|item's state: nothing_found > not_asked"),
    "Its later value ends their preselection": (has_second_network, r"result's preselected: True > (False|None)|line's offer: .* > \('shown', '(newer|warning)'\)"),
    "Its values are named": (has_second_network, r"(card's|page's) value: None > True"),
    "Our own critical value there opens the window": (has_our_own_there, r"launch's (show|interrupt): False > True|launch's complete: True > False"),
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
