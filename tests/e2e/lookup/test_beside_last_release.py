# Tier: full
# Goal: this release shows, preselects and alarms as the last one does, except for the changes that are listed here.
# Method: both_releases.py tells the same seeded stories in one network of each release.  A new LAST_RELEASE empties INTENDED.
import collections
import itertools
import os
import re
import unittest.mock

import both_releases
from further_reports import TESTS, is_examination
from network import Network
from twins import seeded

CULTURES = "blood", "spinal", "urine", "smear"
MORE_IS_TOLD = (r"(banner's value|card's value|page's value|critical value|critical card|caveat unordered_critical|result's alarm): None > True"
                r"|launch's interrupt: False > True|(info|warning) card: True > critical|line's offer: .* > \('shown', 'critical'\)")
STANDS_BESIDE = r"result's (place|contradicted|caveat contradicted|caveat same_measurement): .*|info card: True > (None|critical)|warning card: None > True"
IS_UNMAPPED = r"(result|FHIR's report|page's value|card's value): True > None|result's caveat too_old: None > True"
ANYTHING = r".*"


def pairs(story):
    """Return each two reports of one test."""
    return [(one, other) for one, other in itertools.permutations(story["reports"], 2) if one["test"] == other["test"]]


def values_of(report):
    return [version["value"] for version in [report, *report.get("versions", [])]]


def has_words(report):
    return not is_examination(report["test"]) and any(not re.fullmatch(r"<?[\d.]+", value) for value in values_of(report))


def is_inpatient(story, number):
    return story["orders"][number]["visit"] == "inpatient"


def was_confirmed(story, number):
    return number > 0 and story["orders"][0]["person"] == story["orders"][number]["person"]


def has_own_fresh_draw(story, number):
    return story["orders"][number]["visit"] == "emergency" and any(report["at"] == "h3" and report["hours"] < 0 for report in story["reports"])


def follows_emergency(story, number):
    return [order["visit"] for order in story["orders"][:number + 1]] == ["emergency", "inpatient"]


def has_later_words(story, number):
    return any(later["hours"] < one["hours"] and (one["test"] in CULTURES or has_words(later)) for one, later in pairs(story))


def has_equal_words(story, number):
    return any(has_words(one) and set(values_of(one)) & set(values_of(other)) for one, other in pairs(story))


def has_second_report(story, number):
    return any(one["hours"] == other["hours"] for one, other in pairs(story))


def has_short_name(story, number):
    return any(report.get("name") == "林小" for report in story["reports"])


def has_name_of_other_test(story, number):
    return any(report.get("item_name") and TESTS[report["test"]].item for report in story["reports"])


def has_undated_comeback(story, number):
    """A replaced value comes again, or a version follows a withdrawal or a refused specimen."""
    def comes_back(report):
        *earlier, last = [report, *report.get("versions", [])]
        is_reissued = any(version.get("status") == "cancelled" or version["value"] == "标本溶血" for version in earlier)
        return is_reissued or (len(earlier) == 2 and earlier[0]["value"] == last["value"] != earlier[1]["value"])
    return any(map(comes_back, story["reports"]))


# Each change has the orders that it may concern, and the kinds of difference that it may make there.
INTENDED = {
    "An inpatient gets no preselection": (is_inpatient, r"(page's preselection|result's preselected): True > .*|line's offer: .* 'inpatient'\)"),
    "A confirmed danger opens no second window": (was_confirmed, r"launch's interrupt: True > False"),
    "An emergency's own fresh value opens no window": (has_own_fresh_draw, r"launch's interrupt: True > False"),
    "The ward monitors what the emergency accepted": (follows_emergency, r"launch's interrupt: True > False|page's Accept: True > None|line's offer: .*|signed line: drop > keep"),
    "Fewer later results end an alarm": (has_later_words, MORE_IS_TOLD),
    "Equal findings share a banner": (has_equal_words, r"(critical value|result's alarm): True > None"),
    "A second report hides no finding or alarm of the first": (has_second_report, f"{MORE_IS_TOLD}|{STANDS_BESIDE}"),
    "A shortened name suggests no newborn": (has_short_name, ANYTHING),
    "A name outweighs a code, and the result still alarms": (has_name_of_other_test, f"{MORE_IS_TOLD}|{IS_UNMAPPED}"),
    "An undated value is doubtful instead of lost": (has_undated_comeback, ANYTHING),
}


def facts_by(program, folder, stories):
    os.mkdir(folder)
    with unittest.mock.patch.dict(os.environ, HUREN=program, HR_BEFORE_STOP="", HUREN_LOOKUP_TIMEOUT_MS="8000"):
        net = Network(folder, 3)
        try:
            return both_releases.play(net, stories)
        finally:
            net.script("down", net.folder)


def test_only_intended_changes_make_a_difference(work, old):
    stories = seeded(both_releases, 300)
    before, now = (facts_by(program, f"{work}/{name}", stories.values()) for name, program in (("old", old), ("new", os.environ["HUREN"])))

    explained, unexplained = collections.defaultdict(set), []
    for (name, story), old_orders, new_orders in zip(stories.items(), before, now, strict=True):
        for number, facts in enumerate(zip(old_orders, new_orders, strict=True)):
            for kind, example in both_releases.differences(*facts).items():
                change = next((change for change, (concerns, kinds) in INTENDED.items() if concerns(story, number) and re.fullmatch(kinds, kind)), None)
                if change:
                    explained[change].add(name)
                else:
                    unexplained.append(f"{name}, order {number}: {kind} {example}\n    {story}")

    print(*(f"\n{len(names):4} of {len(stories)} stories: {change}" for change, names in explained.items()))
    assert not unexplained, "\n".join(unexplained)
    assert len(set().union(*explained.values())) < len(stories) / 3, "most stories are told alike"
