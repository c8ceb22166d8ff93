"""Patients are tested at one member, and then visit another, which treats them by its habit.  The model computes both figures from the
list of what was done, and knows nothing of the nodes' rows."""
import collections
import dataclasses
import datetime
import os
import random
import re
import shutil
import time

import offices
from harness import SEED, WORK
from messages import card
from network import BEGUN, Network
from nodes import until

chance = random.Random(SEED)

NEW = os.environ["HUREN"]
NODE = {"h1": "h1", "h2": "h2", "h3": "h3", "h4": "h1"}  # h4 is a clinic.
HABITS_BY_ROUTE = {"online": {"h2": "same day", "h4": "skips"}, "digests": {"h2": "selects", "h3": "next morning"}, "drive": {"h1": "next morning", "h2": "afterwards"}}
# The scenario begins three days before a new year, and so before a new month and quarter.
FIRST_DAY, EARLY_DAY, LATE_SOURCE_DAY, VISIT_DAY, NEXT_DAY, LAST_DAY = 1, 2, 9, 10, 11, 15
HOUR, DAY = datetime.timedelta(hours=1), datetime.timedelta(days=1)

Exam = collections.namedtuple("Exam", "member patient test at published")
Lookup = collections.namedtuple("Lookup", "member patient at")


def when(day, hour):
    return BEGUN.replace(hour=hour, minute=0, second=0, microsecond=0) + day * DAY


@dataclasses.dataclass
class Model:
    joined: datetime.datetime
    by_drive: bool
    exams: list = dataclasses.field(default_factory=list)
    lookups: list = dataclasses.field(default_factory=list)
    accepted: list = dataclasses.field(default_factory=list)
    drives: list = dataclasses.field(default_factory=list)

    def has_arrived(self, exam, member, at):
        if self.by_drive and NODE[exam.member] != NODE[member]:
            return any(exam.published < drive < at for drive in self.drives)
        return exam.published < at

    def has_other_result(self, own):
        def quarter(exam):
            return exam.at.year * 4 + (exam.at.month - 1) // 3

        return any(other.patient == own.patient and other.member != own.member and quarter(own) - quarter(other) in (0, 1)
                   and self.has_arrived(other, own.member, own.published) for other in self.exams)

    def figures(self, member, month):
        firsts = {}
        for exam in sorted(self.exams, key=lambda exam: exam.at):
            if exam.member == member and f"{exam.at:%Y-%m}" == month and exam.at > self.joined and exam.published - exam.at <= 30 * DAY:
                firsts.setdefault(exam.patient, exam)
        asked = [any(look[:2] == exam[:2] and exam.at - 7 * DAY <= look.at <= exam.at for look in self.lookups)
                 for exam in firsts.values() if self.has_other_result(exam)]
        again = [any(exam[:3] == (member, look.patient, "K") and look.at <= exam.at <= look.at + 3 * DAY for exam in self.exams)
                 for look in self.accepted if look.member == member and f"{look.at:%Y-%m}" == month]
        return asked.count(True), asked.count(False), again.count(True)


class County(Network):
    def __init__(self, route, old):
        self.route, self.old, self.by_drive, self.habits = route, old, route == "drive", HABITS_BY_ROUTE[route]
        self.programs = dict.fromkeys(("h3", "regulator"), self.old) if self.by_drive else {}
        self.plan, self.now, self.ahead_s = collections.defaultdict(list), BEGUN, 0
        self.passports = {}  # by member and patient
        rounds = [f"{member},LAB.K,national,{when(day, 0):%F},yes\n" for member in NODE for day in range(-700, 0, 90)]
        super().__init__(WORK, 0)
        settings = {"online": {}, "digests": {"HR_REPLICATION": "digest", "HR_ALLIANCE": "1", "HR_WITNESSES": "1"},
                    "drive": {"HR_OFFLINE": "1", "HR_REPLICATION": "full", "HUREN": self.old}}[self.route]
        self.script("up", self.folder, "3", HR_HOSTED="h1", HR_HTTP="no", HR_MLLP="no",
                    HR_QUALITY=self.file("quality.csv", "institution,item,organiser,date,passed\n" + "".join(rounds)), **settings)
        self.model = Model(BEGUN, self.by_drive)
        if self.by_drive:
            os.mkdir(WORK + "/stick")
            self.run("authority", "charter", "export", WORK + "/charter")
            for node in "h1", "h2", "h3", "regulator":
                self.run(node, "charter", "adopt", WORK + "/charter")
        else:
            self.stop("authority")

    def run(self, name, *words, codes=(0,)):
        node = NODE.get(name, name)
        os.environ["HUREN"] = self.programs.get(node, NEW)
        try:
            return super().run(node, *(("--member", name) if node != name else ()), *words, codes=codes)
        finally:
            os.environ["HUREN"] = NEW

    def move_to(self, at):
        self.now = at
        self.ahead_s = round(at.timestamp() - time.time())
        os.replace(self.file("clock.new", f"{self.ahead_s:+d}\n"), os.environ["HR_CLOCK_FILE"])

    def has_digests(self, sizes):
        covered = {(node, log["origin"]): log["digests"]["entries"] for node in sizes for log in self.network(node)["logs"] if "digests" in log}
        assert ("h2", self.network("h3")["pub"]) in covered, "h2 holds the whole log of h3"
        return all(count >= sizes[origin.split("/")[1]] for (_, origin), count in covered.items() if origin.split("/")[1] in sizes)

    def spread(self):
        """Every node learns what the others have published."""
        if self.by_drive:
            for node in "h1", "h2", "h3", "h1", "h2", "regulator":
                self.run(node, "bundle", "exchange", WORK + "/stick", codes=(0, 1))
            self.model.drives.append(self.now)
            return

        self.settle()
        if self.route == "digests":
            networks = {node: self.network(node) for node in ("h1", "h2", "h3")}
            sizes = {node: log["size"] for node, one in networks.items() for log in one["logs"] if log["origin"] == one["pub"]}
            self.move_to(self.now + HOUR)
            until("the digests have arrived", lambda: self.has_digests(sizes))

    # ---- planning ----

    def tests(self, member, patient, test, at, published=None):
        exam = Exam(member, patient, test, at, published or at + HOUR)
        self.plan[exam.published].append(exam)

    def looks(self, member, patient, at, outcome=None):
        self.plan[at].append((Lookup(member, patient, at), outcome))

    # ---- doing ----

    def look(self, look, outcome):
        if outcome == "erase":
            self.run(look.member, "erase", "--patient", "RI:" + card(look.patient), "--reason", "wish", "--yes", codes=(0, 1))
            self.model.lookups = [other for other in self.model.lookups if other[:2] != look[:2]]
            return

        patient = "PP:" + self.passports[look.member, look.patient] if look[:2] in self.passports else "RI:" + card(look.patient)
        asked = ("--all",) if outcome == "all" else ("--item", "LAB.K", "--encounter-id", f"V{look.patient}")
        answer = self.run(look.member, "lookup", "--patient", patient, "--person", "D1", *asked, codes=(0, 1))[0]
        if outcome != "all":
            self.model.lookups.append(look)
        if outcome in ("recognized", "repeated"):
            reason = ("--code", "NEG.CONDITION_CHANGED", "--informed", "patient") if outcome == "repeated" else ()
            self.run(look.member, "outcome", answer["results"][0]["decisions"][0]["decided"], outcome, *reason)
        if outcome == "recognized":
            self.model.accepted.append(look)

    def act(self, steps):
        for member in NODE:
            exams = [step for step in steps if isinstance(step, Exam) and step.member == member]
            rows = [{"报告单号": f"R{exam.patient}-{exam.test}-{exam.at:%m%d%H}", "身份证号": card(exam.patient), "姓名": "林小禾", "项目代码": "LAB." + exam.test,
                     "结果": {"K": "4.1", "NA": "140"}[exam.test], "单位": "mmol/L", "参考区间": {"K": "3.5-5.3", "NA": "137-147"}[exam.test],
                     "采样时间": f"{exam.at:%F %T}", "证件类型": "护照" * (exam[:2] in self.passports), "证件号码": self.passports.get(exam[:2], "")} for exam in exams]
            if rows:
                self.publish(member, rows, settle=False)
            self.model.exams += exams
        for step in steps:
            if step == "spread":
                self.spread()
            elif not isinstance(step, Exam):
                self.look(*step)

    def live(self):
        for at in sorted(self.plan):
            self.move_to(at)
            self.act(self.plan.pop(at))

    def figures(self, name, month):
        rows = self.run(name, "figures", "--month", month, codes=(0, 1))
        return {row.get("hospital", "total"): (row["looked_up"], row["not_looked_up"], row["reordered"]) for row in rows}


def tested_elsewhere(county, member, day=LATE_SOURCE_DAY):
    patient = next(county.serials)
    county.tests(chance.choice([other for other in NODE if other != member]), patient, "K", when(day, 7))
    return patient


def visit(county, member, habit):
    """A patient with yesterday's potassium needs potassium and sodium."""
    patient, before, drawn = tested_elsewhere(county, member), when(VISIT_DAY, 9), when(VISIT_DAY, 10)
    again = {"same day": drawn, "next morning": when(NEXT_DAY, 7)}.get(habit)
    accepts = chance.random() < {"same day": 1, "next morning": 1, "selects": 0.2}.get(habit, 0.6)
    is_unasked = chance.random() < 0.9 if habit == "skips" else habit == "selects" and not accepts

    county.tests(member, patient, "NA", drawn)
    if habit == "afterwards":
        county.looks(member, patient, when(VISIT_DAY, 13))
    elif not is_unasked:
        county.looks(member, patient, before, "recognized" if accepts else "repeated")
    if again:
        county.tests(member, patient, "K", again, when(NEXT_DAY, 11))
    elif is_unasked or not accepts:
        county.tests(member, patient, "K", drawn)
    elif chance.random() < 0.4:  # The patient has got worse, days later.
        county.tests(member, patient, "K", when(LAST_DAY, 10))


def plan_edges(county, member):
    """One patient for each limit of the rule."""
    def patient(day=FIRST_DAY):
        return tested_elsewhere(county, member, day)

    county.tests(member, next(county.serials), "K", when(VISIT_DAY, 10))  # a health check

    county.tests(member, one := patient(), "NA", when(EARLY_DAY, 10))  # counts once in each month
    county.tests(member, one, "NA", when(VISIT_DAY, 10))
    county.tests(member, one, "NA", when(NEXT_DAY, 10))
    county.looks(member, one, when(EARLY_DAY, 9))  # which is over a week before January's first

    county.looks(member, one := patient(), when(EARLY_DAY, 9), "all")
    county.tests(member, one, "NA", when(EARLY_DAY, 10))

    county.looks(member, one := patient(), when(EARLY_DAY, 9))  # The week reaches back into December.
    county.tests(member, one, "NA", when(NEXT_DAY, 10))
    county.tests(member, one, "NA", when(EARLY_DAY + 4, 10), when(LAST_DAY, 11))  # The first examination is published last.

    county.looks(member, one := patient(), when(EARLY_DAY, 9))  # An erasure makes the node forget the look-up.
    county.looks(member, one, when(EARLY_DAY, 13), "erase")
    county.tests(member, one, "NA", when(EARLY_DAY + 4, 10))

    county.looks(member, one := patient(), when(EARLY_DAY, 9))  # She is looked up by her passport, and the report has her card too.
    county.tests(member, one, "NA", when(EARLY_DAY, 10))
    county.passports[member, one] = f"E{22345000 + one}"

    county.tests(member, patient(), "NA", when(-1, 10), when(EARLY_DAY, 11))  # from before joining
    county.tests(member, patient(), "NA", when(EARLY_DAY, 10), when(EARLY_DAY + 31, 11))  # published too late

    county.tests(member, one := next(county.serials), "NA", when(VISIT_DAY, 10))  # The other result is two quarters old.
    county.tests("h3", one, "K", when(-100, 7), when(FIRST_DAY, 8))

    county.tests(member, one := next(county.serials), "NA", when(NEXT_DAY, 10))  # No drive has brought the other result yet.
    county.tests("h3", one, "K", when(VISIT_DAY, 10))

    county.tests(member, one := next(county.serials), "NA", when(LAST_DAY, 10))  # The other result comes later.
    county.tests("h3", one, "K", when(LAST_DAY, 7), when(LAST_DAY, 13))


def check_figures(county, month):
    counted = [member for member in NODE if NODE[member] not in county.programs]
    expected = {member: county.model.figures(member, month) for member in counted}

    def differences():
        found = county.figures("regulator", month)
        return {member: (found.get(member), figures) for member, figures in expected.items() if found.get(member, (0, 0, 0)) != figures}

    until(lambda: f"{month} has the model's figures: {differences()}", lambda: not differences(), 0 if county.by_drive else 120)
    print(month, expected)
    for member in "h2", "h4":
        assert county.figures(member, month)["total"] == expected[member], f"{member} sees other figures of its own"


def check_marks(county, month):
    county.stop("regulator")
    with open(county.home("regulator") + "/config.yaml", "r+") as config:
        old = config.read()
        config.seek(0)
        config.write("http: 127.0.0.1:0\n" + old)
    county.start("regulator")
    until("the regulator has pages", lambda: county.run("regulator", "status", codes=(0, 1))[0]["listen"].get("http"))
    offices.HUREN, offices.ALLIANCE = NEW, county.folder
    page = offices.Office("regulator", "commission").get(f"by/{month}/hospital")

    reasons = "It looked up", "of its accepted items again"
    rows = re.findall(r"<th scope=row>Hospital (\d)(.*?)(?=<th scope=row>)", page.html, re.S)
    marked = {("h" + number, reason) for number, row in rows for reason in reasons if reason in row}
    assert marked == {(member, reasons[habit in ("same day", "next morning")]) for member, habit in county.habits.items()}, marked


def check_old_auditor(county):
    """An auditor of the last release finds nothing to say about the totals, and takes them for no access."""
    for audit in ("verify",), ("replay",), ("export", WORK + "/tables"), ("export", WORK + "/tables", "exch", "--check"):
        county.run("regulator", "audit", *audit)
    findings = {row["finding"] for row in county.run("regulator", "audit", "find", codes=(0, 1)) if "finding" in row}
    assert findings <= {"late"}, findings
    shutil.copytree(county.home("h2"), county.home("older"))
    county.run("older", "rollback", "--to", county.run("h3", "version")[0]["version"], "--yes")
    county.programs["older"] = county.old
    county.run("older", "audit", "verify")
    sheet = county.run("older", "audit", "who", "--patient", "RI:" + card(9999), codes=(0, 1))
    assert {row["what"] for row in sheet} <= {"gap", "viewed"}, sheet  # The copy has begun a new log.
    del county.programs["regulator"]


def play(route, old=None):
    """Only the route by drive has nodes of an `old` release.  The caller needs the fixture `clock`."""
    county = County(route, old)
    for member in NODE:
        for _ in range(12 if member in county.habits else 8):
            visit(county, member, county.habits.get(member, "honest"))
    for member in "h2", "h4":
        plan_edges(county, member)
    spreads = [when(day, 16) for day in (FIRST_DAY, LATE_SOURCE_DAY, LAST_DAY, EARLY_DAY + 32)]
    for at in spreads + ([] if county.by_drive else [when(VISIT_DAY, 16), when(LAST_DAY, 11)]):
        county.plan[at].append("spread")
    county.live()

    if county.by_drive:
        check_old_auditor(county)
    december, january = f"{when(EARLY_DAY, 0):%Y-%m}", f"{when(VISIT_DAY, 0):%Y-%m}"
    check_figures(county, december)
    check_figures(county, january)
    check_marks(county, january)
