"""What a physician may see, given what the laboratories sent and what the patients decided.

The oracle knows nothing of logs or nodes.  It reads only the JSON of `huren lookup` and `huren recall list`.
Every version of a report has a potassium value of its own, so a value tells which version was shown.
"""
import dataclasses
import datetime
import math


class Wrong(Exception):
    """The product did what it must never do."""


class Pending(Wrong):
    """The product has not done something yet.  That is wrong only if it lasts."""


@dataclasses.dataclass
class Report:
    number: str
    issuer: str
    patient: int
    value: str  # It is None after a withdrawal.
    held: bool = False
    opted_out: bool = False
    granted: frozenset = frozenset()
    erased: bool = False
    retained: frozenset = frozenset()  # An erasure spares a result while a doubt or recall is open, and only these members may still see it.

    def is_open_to(self, member):
        return member in self.granted or not (self.held or self.opted_out)

    def must_be_seen(self, member, patient):
        return self.patient == patient and self.value is not None and not self.erased and self.is_open_to(member)

    def may_be_seen(self, member, patient):
        return self.patient == patient and (member in self.retained or not self.erased) and (member == self.issuer or self.is_open_to(member))


@dataclasses.dataclass
class Use:
    member: str
    decision: str
    number: str
    patient: int
    value: str
    at_s: float


def is_critical(value):
    return float(value) > 6.5


def seconds(time):
    return datetime.datetime.fromisoformat(time).timestamp()


def values_of(answer):
    return [result for result in answer["results"] if result.get("item") == "LAB.K" and result.get("value")]


def admits_gap(answer, issuer):
    """Does the answer say that results of this issuer may be missing?"""
    unopened = any(result["issuer"] == issuer and not result.get("value") for result in answer["results"])
    caveats = [caveat for owner in (answer, *answer["items"]) for caveat in owner["caveats"]]
    no_excuse = ("correction", "correction_seen", "unordered_critical", "older", "item_older", "by_drive", "drive_late")
    return unopened or any(caveat["kind"] not in no_excuse for caveat in caveats)


def covered_s(answer, issuer):
    """An answer need not know what happened after the date that it states for a USB drive."""
    dated = any(caveat["kind"] in ("by_drive", "drive_late") for caveat in answer["caveats"])
    return min((seconds(drive["known_until"]) for drive in answer.get("drives", []) if dated and drive["institution"] == issuer), default=math.inf)


class Oracle:
    def __init__(self, hosts, has_copies):
        """Only a node that answers from its copies of reports has an excuse for an earlier value."""
        self.hosts, self.has_copies = hosts, has_copies
        self.reports, self.uses = {}, []
        self.doubts, self.shown = set(), set()  # Both hold pairs of a report number and a node.
        self.history = [(math.inf, {})]  # These are the states of all reports, each with the time at which it ended.
        self.once_restricted = set()  # This has the numbers of the reports that were restricted at some time.

    def acknowledged(self, now_s):
        """The issuer has confirmed the changes that the caller made to `reports`."""
        self.history[-1] = (now_s, self.history[-1][1])
        self.history.append((math.inf, {number: dataclasses.replace(report) for number, report in self.reports.items()}))
        self.once_restricted |= {number for number, one in self.reports.items() if one.held or one.opted_out or one.erased}

    def settled(self):
        """Every node has heard of every change."""
        del self.history[:-1]

    def needing(self, report, was_corrected):
        """Who may see a result that an erasure has to keep?  The issuer cannot withhold a copy that was delivered before."""
        parties = self.doubts | (self.shown if was_corrected else set())
        return frozenset(member for member, node in self.hosts.items() if self.has_copies or member == report.issuer or (report.number, node) in parties)

    def note_disclosure(self, member, patient):
        """An issuer cannot know that its answer was lost, so it owes the asker the recalls all the same."""
        self.shown |= {(report.number, self.hosts[member]) for report in self.reports.values() if report.must_be_seen(member, patient)}

    def versions(self, number, since_s):
        return [reports.get(number) for until_s, reports in self.history if until_s >= since_s]

    def judge_lookup(self, member, patient, answer, began_s, news_s):
        """Raise Wrong for a misleading answer, and return the reports that it lacks with an excuse.

        The node may be unaware of the changes of the last `news_s` seconds without saying so.
        """
        shown = [result["report_id"] for result in values_of(answer)]
        if len(set(shown)) < len(shown):
            raise Wrong(f"{member} sees a report twice: {shown}")
        for result in values_of(answer):
            self.judge_value(member, patient, result, answer, began_s - news_s if self.has_copies else began_s)
        self.shown |= {(number, self.hosts[member]) for number in shown}
        lacking = [report for report in self.reports.values() if report.must_be_seen(member, patient) and report.number not in shown]
        for report in lacking:
            since_s = min(began_s - news_s, covered_s(answer, report.issuer))
            is_old_news = all(version and version.must_be_seen(member, patient) for version in self.versions(report.number, since_s))
            says_nothing_found = any(item["state"] == "nothing_found" for item in answer["items"] if item["item"] == "LAB.K")
            if is_old_news and (says_nothing_found or not admits_gap(answer, report.issuer)):
                raise Wrong(f"{member} is not told that its answer lacks {report}")
        return lacking

    def judge_value(self, member, patient, result, answer, since_s):
        report = self.reports[result["report_id"]]
        names = [f"Hospital {name}" for name in (report.issuer, self.hosts[report.issuer])]
        is_named = any(name in caveat["text"] for caveat in answer["caveats"] if caveat["kind"] in ("unseen", "silent") for name in names)
        is_warned_copy = self.has_copies and is_named and not result["preselected"]
        versions = self.versions(report.number, -math.inf if is_warned_copy else min(since_s, covered_s(answer, report.issuer)))
        if not any(version and version.value == result["value"] and version.may_be_seen(member, patient) for version in versions):
            raise Wrong(f"{member} sees {result['value']} for patient {patient}, but the truth is {report}")
        if result["issuer"] != report.issuer:
            raise Wrong(f"{member} sees {result['issuer']} as the issuer of {report}")
        if result["critical"] != is_critical(result["value"]) or (result["critical"] and result["preselected"]):
            raise Wrong(f"{member} sees {result['value']} with critical={result['critical']} and preselected={result['preselected']}")

    def judge_recalls(self, member, recalls):
        """Each use of a value that has changed needs a recall with the new value, and no other use may have one."""
        told = {use.get("decided"): use for recall in recalls if recall["side"] == "heard" for use in recall["uses"]}
        for use in self.uses:
            report, recall = self.reports[use.number], told.get(use.decision, {"state": None})
            if use.member != member or report.erased:
                continue
            if report.value is None or report.patient != use.patient:
                right = recall["state"] == "withdrawn"
            elif report.value == use.value:
                right = recall["state"] in (None, "unchanged")
            else:
                # An operator does not learn the value of a version that was published as restricted.
                shown = None if use.number in self.once_restricted and recall.get("item") == "restricted" else f"{report.value} mmol/L"
                right = recall["state"] == "changed" and recall["new_value"] == shown and recall["critical"] == is_critical(report.value)
                right = right or (recall["state"] == "restricted" and not report.is_open_to(member))
            if not right:
                raise Pending(f"{use} has a recall that is {recall['state']} with {recall.get('new_value')}, but the truth is {report}")
