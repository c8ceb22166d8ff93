# Tier: change
# Goal: a test without a result is never corrected, withdrawn or relied on, and a withdrawal names only the tests that did not come back.
# Method: seeded stories change one test of a report at a time, by each of six sources.  A physician of h2 accepts the first version's
# values, and opens all reports after each step.  The model knows nothing of entries, and its expectations are model-labelled.
import os
import random

import pytest

from clerk import HEADINGS
from harness import HUREN, SEED, needs_odbc
from network import ago
from report_versions import CANCELLED, SOURCES, VOID, WAITS, Laboratories, Report, is_number

pytestmark = needs_odbc("SQLite3")
STORIES, STEPS = int(os.environ.get("HR_ROUNDS", 120 if os.environ.get("HR_ALL_ROUNDS") else 12)), 4

# Every value is normal, and no story uses one twice.
RANGES = dict(K=(3.8, 0.02), NA=(138, 0.1), CL=(100, 0.1), CA=(2.15, 0.01), GLU=(4.4, 0.02), UREA=(4, 0.05))
# These words leave the other results alone.  溶血 does not, because it puts a warning on the whole tube.
NOT_YET, FAILED = ["", "", "未做", "***", "检测中"], ["标本量不足", "漏检"]
BASE = dict(K="4.4", NA="140")


@pytest.fixture(scope="module")
def net(work):
    return Laboratories(work)


class Story:
    """The first steps may be given, so that each run has the ones that matter most."""

    def __init__(self, net, seed, source, given=()):
        self.report, self.dice, self.told, self.given = Report(net, source), random.Random(seed), [source], list(given)
        self.fresh = {code: self.dice.sample(range(30), 30) for code in RANGES}
        has_statuses = source in ("hl7", "fhir")
        self.not_yet, self.failed = NOT_YET + [WAITS] * 2 * has_statuses, FAILED + [CANCELLED] * has_statuses
        self.cells, self.changed, self.removed, self.step = {}, set(), set(), ("first", None)

    def value(self, code):
        low, step = RANGES[code]
        return f"{low + step * self.fresh[code].pop():.2f}"

    def tests(self, fits):
        return [code for code, cell in self.cells.items() if fits(cell)]

    def begin(self):
        codes = self.dice.sample(list(RANGES), 4)
        others = self.dice.choice(self.not_yet), self.dice.choice([self.value(codes[3]), *self.not_yet[-1:], *self.failed])
        self.cells = dict(self.dice.sample(list(zip(codes, (self.value(codes[0]), self.value(codes[1]), *others))), 4))
        self.tell()

    def go_on(self):
        valued, waiting, failed = self.tests(is_number), self.tests(self.not_yet.__contains__), self.tests(self.failed.__contains__)
        unused = [code for code in RANGES if code not in self.cells]
        can_remove = len(valued) > 1 and self.report.source != "bare"
        may = dict(fill=(3, waiting), rerun=(3, failed), add=(2, unused), order=(1, unused), fail=(1, waiting), drop=(1, waiting + failed),
                   correct=(1, valued), remove=(0.5, valued * can_remove), again=(1, valued))
        step = self.given.pop(0) if self.given else None
        if step is None or not may[step][1]:
            step, = self.dice.choices(list(may), [weight * bool(codes) for weight, codes in may.values()])
        code = self.dice.choice(may[step][1])

        self.step = step, code
        if step == "drop":
            del self.cells[code]
        elif step != "again":
            self.cells[code] = self.dice.choice(dict(order=self.not_yet, fail=self.failed, remove=[VOID]).get(step) or [self.value(code)])
        self.changed |= {code} if step == "correct" else set()
        self.removed |= {code} if step == "remove" else set()
        self.tell()

    def tell(self):
        step, code = self.step
        is_page = self.report.source == "page"
        self.told.append(f"{step} {code or ''}: {self.cells}")
        if step == "remove" and is_page:
            self.report.empty_box(code)
        else:  # The page's table no longer lists a test that the clerk has removed.
            self.report.send(self.changed, **{code: cell for code, cell in self.cells.items() if cell != VOID or not is_page})

    def check(self):
        seen, (step, code) = self.report.look(), self.step
        story = "\n".join([*self.told, repr(seen)])
        assert seen.has(**{code: self.cells[code] for code in self.tests(is_number)}), story
        assert seen.reports == 1 and not seen.doubted, story
        assert seen.corrected <= self.changed and (step != "correct" or code in seen.corrected), story
        assert seen.withdrawn <= self.removed and (step != "remove" or code in seen.withdrawn), story


def test_only_real_values_are_corrected_or_withdrawn(net):
    openings = [("fill", "remove"), ("fail", "rerun")]
    stories = [Story(net, f"{SEED} {number}", SOURCES[number % 6], openings[number // 6] if number < 12 else ()) for number in range(STORIES)]
    for story in stories:
        story.begin()
    net.deliver()
    for story in stories:
        story.report.order(*story.tests(is_number)).accept()

    for _ in range(STEPS):
        for story in stories:
            story.go_on()
        net.deliver()
        for story in stories:
            story.check()


def test_a_file_without_any_result_does_not_claim_to_publish_one(net):
    patient = net.patient()
    lines = [f"{number},{patient.card},{patient.name},{ago(1)},钾,LAB.K,{value},mmol/L" for number, value in (("N1", "未做"), ("N2", ""), ("N3", "4.1"))]
    said = net.text("h1", "--lang", "en", "import", net.file("none.csv", "\n".join([HEADINGS, *lines])), codes=(1,))
    assert "1 published" in said and "1 not published" in said and "1 report has no result" in said, said
    assert "N1: published: none of its tests has a result" in said, said


def test_only_a_test_that_is_awaited_or_repeated_ends_an_older_preselection(net):
    rows = [("table", "HBSAG", "阴性", "待复检", False), ("hl7", "K", "4.2", "待复查", False), ("database", "K", "4.2", "复查中", False),
            ("hl7", "K", "4.2", WAITS, False), ("table", "HBSAG", "阴性", "未做", True), ("table", "K", "4.2", "漏检", True)]
    reports = [Report(net, source) for source, *_ in rows]
    for report, (_, code, before, today, _) in zip(reports, rows):
        report.send(drawn=-29, **{code: before})
        report.send(NA="140", **{code: today})
        report.send(NA="140", CL="101", **({} if today == WAITS else {code: today}))
    net.deliver()

    for report, (_, code, _, today, is_preselected) in zip(reports, rows):
        page = report.order(code)
        assert bool(page.preselected()) == is_preselected and ("复" not in today or today in page.text), (today, page.text)


def test_a_test_that_is_awaited_or_repeated_cannot_be_accepted(net):
    report = Report(net, "hl7")
    report.send(K="待复检", NA="复查", HBSAG="复查中", CL=WAITS, CA="2.3")
    net.deliver()
    page = report.order("K", "NA", "HBSAG", "CL")
    assert not page.accepts and all(words in page.text for words in ("待复检", "正在复检", "尚无结果")), page.text
    assert "drop" not in [line["action"] for line in page.sign()["lines"]]

    results = net.ask("h2", "lookup", report.who, ["LAB.K", "LAB.NA", "LAB.HBSAG", "LAB.CL", "LAB.CA"], person=report.doctor)["results"]
    assert len(results) == 5
    for result in results:
        net.run("h2", "outcome", result["decisions"][0]["decided"], "recognized", "--person", report.doctor, codes=(0, 1))
        assert (net.last.returncode == 0) == (result["item"] == "LAB.CA"), (result["item"], net.last.stderr)


def test_a_rerun_on_a_page_is_never_called_corrected(net):
    report = Report(net, "page")
    for cells in dict(GLU="漏检"), dict(GLU="漏检", CA="2.3"), dict(GLU="4.5", CA="2.3"), dict(GLU="4.5", CA="2.3", CL="101"):
        report.send(**BASE, **cells)
        net.deliver()
    report.empty_box("CL")
    net.settle()
    seen = report.look()
    assert seen.has(**BASE, GLU="4.5", CA="2.3") and not seen.corrected, seen


def test_who_saw_an_awaited_test_is_told_only_of_real_corrections(net):
    report = Report(net, "hl7")
    report.send(**BASE, CL=WAITS, HBSAG=WAITS)
    net.deliver()
    report.order("K", "CL", "HBSAG")
    report.look()

    report.send(**BASE, CL="101", HBSAG="阴性")
    report.send({"K"}, K="4.9", NA="140", CL="101", HBSAG="阴性")
    net.deliver()
    assert report.look().corrected == {"K"}


def test_old_and_late_versions_do_not_undo_later_ones(net):
    late, morning, revived = Report(net, "hl7"), Report(net, "bare"), Report(net, "bare")
    for cell in WAITS, "101", CANCELLED:
        late.send(**BASE, CL=cell)
    net.outbox.append(net.outbox.pop(1))
    for one, other in zip(("标本量不足", "101", "标本量不足"), ("101", "标本量不足", "101")):
        morning.send(**BASE, CL=one)
        revived.send(**BASE, CL=other)
    net.deliver()

    assert late.look().has(**BASE), "a delayed value does not outlive its cancellation"
    assert morning.look().has(**BASE, CL="101"), "the morning's file does not withdraw the rerun"
    assert not revived.order("CL").preselected(), "an old file does not revive a cancelled value"


def test_what_the_last_release_listed_gets_its_first_value_unremarked(folder, old):
    os.environ["HUREN"] = old
    net = Laboratories(folder)
    listed = {Report(net, source): cell for source, cell in (("table", ""), ("bare", "未做"), ("hl7", WAITS), ("fhir", "检测中"), ("database", "未做"))}
    for report, cell in listed.items():
        report.send(**BASE, CL=cell, CA=cell)
    net.deliver()
    for report in listed:
        report.order("K", "CL").accept()

    net.stop("h1", "h2")
    os.environ["HUREN"] = HUREN
    net.start("h1", "h2")
    for report, cell in listed.items():
        report.send(**BASE, CL="101", CA=cell)
    net.deliver()
    for report in listed:
        seen = report.look()
        assert seen.has(**BASE, CL="101") and seen.reports == 1 and not seen.doubted | seen.corrected | seen.withdrawn, (report.source, seen)
