# Tier: full
# Goal: this release shows, preselects and alarms as the last one does, except for the changes that are listed here.
# Method: both_releases.py tells the same seeded stories in one network of each release, and others in two.  A new LAST_RELEASE empties INTENDED.
import collections
import os
import re
import unittest.mock

import both_releases
from further_reports import TESTS
from network import Network
from second_network import in_two_networks
from twins import seeded

# Each change has the orders that it may concern, and the kinds of difference that it may make there.
INTENDED = {
    "A test that is being repeated is a result": (
        lambda story, number: any(report["value"] == "待复查" for report in story["reports"]), r".*"),
    "The first value of a test without a result corrects nothing": (
        lambda story, number: any(report["value"] in ("标本溶血", "---") and "versions" in report for report in story["reports"]), r".*"),
}
IN_TWO_NETWORKS = {}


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
