# Tier: full
# Goal: the same logs give an auditor the same figures, forms and findings, in whichever order they arrive.
# Method: three hospitals work on some days of three months.  Copies of one auditor get their logs by seeded stories, and are compared.
"""The law "arrival changes no figure" for twins.py.  RELIABILITY.md states it, with its exception.

A story maps the number of a day to what its auditor does then: "online" runs the daemon until it has all logs, "h2" applies that day's drive
of h2, "old h2" the drive of two working days before, and the others are CHORES.  In the end, every auditor gets all logs."""
import collections
import datetime
import itertools
import os
import random
import shutil
import urllib.error

from harness import SEED, own_folder
from network import BEGUN, Network
from nodes import until
from twins import assert_holds, seeded, without

HOSPITALS = "h1", "h2", "h3"
DAYS = [(0, 6, 10), (0, 20, 10), (1, 0, 23.8), (1, 1, 9), (1, 17, 10), (1, 25, 10), (2, 3, 10), (2, 18, 10)]  # (month, day, hour); day 0 ends the month before
CHORES = {"audit": ["audit", "nightly"], "close": ["audit", "nightly", "--monthly"], "count": ["figures", "--update"], "recount": ["figures", "--rebuild"],
          "archive": ["archive", "--all"]}
ORDERS_A_DAY = 10  # of each hospital
OUTCOMES = {"recognized": {"what": "recognized"}, "justified": {"what": "repeated", "codes": ["NEG.CONDITION_CHANGED"], "note": "病情变化"},
            "other": {"what": "repeated", "codes": ["NEG.OTHER"], "note": "另有原因"}, "improper": {"what": "repeated", "anyway": True}, "none": None}


def when(month, day, hour):
    """Month 0 follows that of the start."""
    first = BEGUN.replace(day=1, hour=0, minute=0, second=0, microsecond=0)
    for _ in range(month + 1):
        first = (first + datetime.timedelta(days=32)).replace(day=1)
    return first + datetime.timedelta(days=day - 1, hours=hour)


def drive_day(day, step):
    return max(0, day - 2) if step.startswith("old") else day


class County(Network):
    def __init__(self, work, clock):
        self.clock = clock
        self.set_time(BEGUN)
        super().__init__(work, 3)
        self.run("authority", "network", "items", self.file("list.csv", "项目名称,互认时限\n钾,3天\n"), "--territory", "420581", "--mark", "县HR", "--citation", "第1号",
                 "--announced", "--key", self.home("authority") + "/li.key")
        until("all hold the county's list", lambda: all(self.network(name)["packs"] == self.network("authority")["packs"] for name in (*HOSPITALS, "regulator")))
        self.stop("regulator", "authority")
        self.shown = collections.Counter()  # the month and verdict of each result, as its physician saw it
        self.dice, self.later, self.turns = random.Random(SEED), [], itertools.count()
        self.habits = {name: [self.dice.randint(1, 6) for _ in OUTCOMES] for name in HOSPITALS}

    def set_time(self, now):
        self.now = now
        self.clock.set(f"{now:%F %T}")

    def rows(self, patient, examined, number, status="final", potassium="4.2"):
        return [dict(report_id=f"{number}{patient.serial}", resident_card=patient.card, name=patient.name, item=item, value=value, unit="mmol/L", status=status,
                     examined_at=f"{examined:%F %R}", reported_at=f"{self.now:%F %T}") for item, value in (("LAB.K", potassium), ("LAB.NA", "140"))]

    def answer(self, name, decision, day):
        """The habits are seeded.  But h2 gives only the reason "other" in the first month, and h1 gives it to 2 in 5 repeats early in the second."""
        kind = self.dice.choices(list(OUTCOMES), self.habits[name])[0]
        month, date, _ = DAYS[day]
        if name == "h2" and day < 3:
            kind = "other"
        if name == "h1" and month == 1 and date > 0:
            kind = "other" if date < 20 and next(self.turns) % 5 in (0, 3) else "justified"
        if outcome := OUTCOMES[kind]:
            try:
                self.call(name, "outcome", decision=decision, person="D1", **outcome)
            except urllib.error.HTTPError as refusal:
                assert refusal.code in (409, 422), refusal  # The result was corrected meanwhile.

    def work_on(self, day):
        """Publish and order.  Some orders get a later outcome, a repeated test or a correction, on this day or the next."""
        self.set_time(when(*DAYS[day]))
        dice = self.dice
        orders = [(asker, dice.choice([one for one in HOSPITALS if one != asker]), self.patient(), self.now - datetime.timedelta(hours=dice.choice([5, 5, 5, 100])))
                  for asker in HOSPITALS for _ in range(ORDERS_A_DAY)]  # The older potassium is past the county's limit, and within the province's.
        for name in HOSPITALS:
            self.publish(name, [row for _, issuer, patient, examined in orders if issuer == name for row in self.rows(patient, examined, "R")], settle=False)
        self.settle()

        due, self.later = self.later, []
        for asker, issuer, patient, examined in orders:
            answer = self.ask(asker, "lookup", patient, ["LAB.K", "LAB.NA"], encounter_id=f"V{patient.serial}", department=dice.choice(["03", "04"]),
                              encounter=dice.choice(["outpatient"] * 4 + ["inpatient"]))
            self.shown.update((f"{self.now:%Y-%m}", result["decisions"][0].get("shown", result["decisions"][0]["verdict"])) for result in answer["results"])
            decisions = [dice.choice(result["decisions"])["decided"] for result in answer["results"]]
            for decision in decisions:
                self.answer(asker, decision, day)
            if sequel := dice.choice([None, None, "outcome", "outcome", "again", "again", "correction"]):
                dice.choice([due, self.later]).append((sequel, asker, issuer, patient, decisions[-1], examined))

        self.set_time(self.now + datetime.timedelta(minutes=8))
        self.follow_up(due, day)
        self.write_drives(day)

    def follow_up(self, due, day):
        files = {name: [] for name in HOSPITALS}
        for sequel, asker, issuer, patient, decision, examined in due:
            if sequel == "outcome":
                self.answer(asker, decision, day)
            elif sequel == "again":
                files[asker] += self.rows(patient, self.now - datetime.timedelta(minutes=2), "N")
            else:
                files[issuer] += self.rows(patient, examined, "R", "corrected", "4.9")
        for name, rows in files.items():
            if rows:
                self.publish(name, rows, settle=False)

    def write_drives(self, day):
        self.settle()
        for name in HOSPITALS:
            os.makedirs(drive := f"{self.work}/drive-{day}-{name}")
            self.run(name, "bundle", "create", "--for", "regulator", "--since", "start", "-o", drive)

    def do(self, auditor, day, step):
        if step in CHORES:
            self.run(auditor, *CHORES[step], codes=(0, 1, 2))
        elif step == "online":  # Every auditor is the same member, so only one runs at a time.
            self.start(auditor)
            wanted = {log["origin"]: log["head"] for name in HOSPITALS for log in self.network(name)["logs"] if f"/{name}/" in log["origin"]}
            until("the auditor has all logs", lambda: all(self.sizes(auditor).get(origin, 0) >= size for origin, size in wanted.items()))
            self.stop(auditor)
        else:
            self.run(auditor, "bundle", "apply", f"{self.work}/drive-{drive_day(day, step)}-{step[-2:]}", codes=(0, 1))

    def sizes(self, auditor):
        return {log["origin"]: log["size"] for log in self.network(auditor)["logs"]}

    def observe(self, auditor):
        """Map the name of each figure and finding to its value."""
        self.run(auditor, *CHORES["audit"], codes=(0, 1))
        seen = {}
        for month in (f"{when(month, 1, 0):%Y-%m}" for month in range(3)):
            seen[f"figures of {month}"] = self.run(auditor, "figures", "--month", month, "--by", "hospital", "--by", "department", "--by", "item", codes=(0, 1))
            eligible = self.run(auditor, "audit", "report", "--month", month, codes=(0, 1))[-1]["prompts"]
            assert eligible == self.shown[month, "should"] + self.shown[month, "must"] and self.shown[month, "may"] > 0, (month, eligible, self.shown)
            seen[f"form of {month}"] = self.text(auditor, "audit", "report", "--month", month, "--csv")
        for finding in self.run(auditor, "audit", "ledger"):
            seen[f"finding {finding['finding']} {finding['id']}"] = without(finding, "seen", "changed")
        return seen


def difference(plain, seen):
    if isinstance(plain, dict) and isinstance(seen, dict):
        return {key: difference(plain.get(key), seen.get(key)) for key in plain | seen if plain.get(key) != seen.get(key)}
    if isinstance(plain, list) and isinstance(seen, list) and len(plain) == len(seen):
        return next(difference(*pair) for pair in zip(plain, seen) if pair[0] != pair[1])
    return f"{seen} instead of {plain}"


def closed_too_early(story):
    """Yield each hospital and month that was closed while the auditor's copy of that log ended inside the month."""
    newest = {}
    for day, steps in story.items():
        for step in steps:
            if step in ("audit", "close", "online"):
                months = {name: DAYS[known][0] - (DAYS[known][1] == 0) for name, known in newest.items()}
                yield from ((name, f"{when(month, 1, 0):%Y-%m}") for name, month in months.items() if (month + 1, 16) <= DAYS[day][:2])
            for name in HOSPITALS:
                if step == "online" or step.endswith(name):
                    newest[name] = max(newest.get(name, 0), drive_day(day, step))


class ArrivalChangesNoFigure:
    def __init__(self, clock):
        self.clock = clock

    def draw(self, dice):
        lag, story = {name: dice.choice([0.1, 0.5, 0.9]) for name in HOSPITALS}, {}
        for day in range(len(DAYS)):
            drives = [dice.choice(["", "", "old "]) + name for name in dice.sample(HOSPITALS, 3) if dice.random() > lag[name]]
            chores = [chore for chore, share in dict(count=0.4, archive=0.15, recount=0.1, audit=0.7, close=0.05).items() if dice.random() < share]
            story[day] = (["online"] if dice.random() < 0.15 else drives) + chores
        return {day: steps for day, steps in story.items() if steps}

    def plain(self, story):
        return {}

    def smaller(self, story):
        return [without(story, day) for day in story]

    def play(self, work, stories):
        with own_folder(work) as folder:
            county = County(folder, self.clock)
            auditors = {f"auditor{number}": story for number, story in enumerate(stories)}
            for auditor in auditors:
                shutil.copytree(county.home("regulator"), county.home(auditor), ignore=shutil.ignore_patterns("control"))
            for day in range(len(DAYS)):
                county.work_on(day)
                for auditor, story in auditors.items():
                    for step in story.get(day, []):
                        county.do(auditor, day, step)

            county.set_time(when(3, 17, 10))
            county.write_drives(len(DAYS))
            county.stop(*HOSPITALS)
            for auditor, name in itertools.product(auditors, HOSPITALS):
                county.do(auditor, len(DAYS), name)
            return [county.observe(auditor) for auditor in auditors]

    def broken(self, story, plain, seen):
        if not any(name.startswith("finding other") and what["hospital"].endswith("/h2") for name, what in plain.items()):
            return "even with all logs at once, nobody finds that h2 gave only the reason 'other'"
        excepted = set(closed_too_early(story))
        seen = {name: what for name, what in seen.items() if name in plain or "limit" not in what or (what["hospital"][-2:], what["month"]) not in excepted}
        return "; ".join(f"{name}: {what}" for name, what in difference(plain, seen).items())


def test_the_law(work, clock):
    law = ArrivalChangesNoFigure(clock)
    every_night = {day: [*HOSPITALS, "count", "audit"] for day in range(len(DAYS))}
    assert_holds(work, law, {"every night": every_night} | seeded(law, 4))
