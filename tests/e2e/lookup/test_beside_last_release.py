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
from same_advice import CHANGING
from second_network import in_two_networks
from twins import seeded


def is_changing(story, number):
    return story["orders"][number].get("department") in CHANGING or story.get("age", 70) < 14


def has_later_version(story, number):
    return any(report.get("versions") for report in story["reports"])


def has_waiting_version(story, number):
    return any("waits_for" in version for report in story["reports"] for version in report.get("versions", []))


def has_restricted_culture_with_versions(story, number):
    return any(".CULT." in TESTS[report["test"]].item and report.get("restricted") and report["versions"] for report in story["reports"])


def has_own_restricted_report_without_a_code(story, number):
    return any(report.get("restricted") and report.get("item") == "" and report["at"] == "h3" for report in story["reports"])


# Each change has the orders that it may concern, and the kinds of difference that it may make there.
INTENDED = {
    "Nothing is preselected for a child, or in a department whose patients change quickly": (
        is_changing, r"line's offer: \('preselected', 'none'\) > \('acceptable', '(department|child)'\)"
                     r"|page's preselection: True > None|result's preselected: True > False"),
    "The page prints a critical value that was rechecked": (lambda story, number: len(story["reports"]) > 1, r"page's value: None > True"),
    "A result says that its correction waits at the issuer": (has_waiting_version, r"result's caveat note: None > True"),
    "A version whose value the log confirms is unchanged": (has_later_version, r"result's change: none > unchanged|result's caveat corrected: True > None"),
    "A label restricts the later versions of a culture too": (
        has_restricted_culture_with_versions, r"closed results: .* > \[('(held by the issuer|withdrawn)'(, )?)+\]"
                                              r"|(result|FHIR's report): True > None|item's state: not_asked > nothing_found|launch's complete: False > True"),
    "A restricted report that may be opened counts as unmapped if it has no code": (
        has_own_restricted_report_without_a_code, r"(caveat unseen|warning card): None > True|launch's (show|interrupt): False > True|launch's complete: True > False"),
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
