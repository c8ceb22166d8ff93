# Tier: change
# Goal: if any one file of a data directory or a backup is lost, damaged or reverted, the physician gets the right answer or the
# operator an alarm, and a restore works.
# HR_SEED chooses the walk; the full tier runs 50.
"""A seeded walk over real nodes in which any one file is lost, damaged or reverted.

Hospital 1 publishes by messages and from a database, and hospital 2 asks.  The faults know no file by name, so they also strike the
files of later releases.  After a fault, no answer may mislead (tests/sim/oracle.py), and whatever is missing needs an alarm.
At the end the hospital is restored from its backup, and then nothing may be missing, and a correction must reach every earlier use."""
import base64
import datetime
import hashlib
import os
import pathlib
import random
import re
import shutil
import sqlite3
import tempfile
import time

import pytest

import lost_uses
from harness import SEED, WORK
from http_node import Node
from messages import CHINA, card
from nodes import Nodes, until
from oracle import Oracle, Pending, Report, Use, values_of
from session import Session
from settle import answers, settle

EDITED_BY_OPERATORS = ("config.yaml", "codemap.csv", "departments.csv")
COLUMNS = ("report_id", "resident_card", "examined_at", "reported_at", "item", "value", "unit")


class Laboratory:
    """Hospital 1's laboratory and patients.  Each report has a patient of its own."""

    def __init__(self, nodes, oracle, draw):
        self.nodes, self.oracle, self.draw = nodes, oracle, draw
        self.days, self.versions, self.messages, self.files, self.has_secrets = 0, 0, [], {}, False
        self.examined = datetime.datetime.now(CHINA) - datetime.timedelta(days=1)
        self.database = sqlite3.connect(f"{WORK}/lis.db", isolation_level=None)
        self.database.execute(f"CREATE TABLE results ({' TEXT, '.join(COLUMNS)} TEXT, bm TEXT, changed TEXT, PRIMARY KEY (report_id))")

    def connect(self, secrets):
        meanings = ["--column=bm=held", "--means=held:a=no", "--means=held:b=no", "--means=held:c=yes"] if secrets else ["--column=bm=-"]
        self.nodes.run("h1", "source", "add", "lis", "--database", f"Driver=SQLite3;Database={WORK}/lis.db", "--query", "SELECT * FROM results",
                       "--changed", "changed", "--column=changed=-", *(f"--column={c}={c}" for c in COLUMNS), *meanings, "--yes", codes=(0, 1))
        self.has_secrets = secrets

    def new_report(self, channel, held=False):
        patient = len(self.oracle.reports) + 1
        return self.oracle.reports.setdefault(f"{channel}{patient}", Report(f"{channel}{patient}", "h1", patient, None, held=held))

    def issue(self, report, status="F"):
        self.versions += 1
        value, at = f"{3.6 + self.versions / 100:.2f}", self.examined + datetime.timedelta(minutes=self.versions)
        report.value = None if status == "X" else value
        if report.number.startswith("D"):
            changed = datetime.datetime.now(CHINA) + datetime.timedelta(days=self.days)
            self.database.execute("REPLACE INTO results VALUES (?, ?, ?, ?, 'LAB.K', ?, 'mmol/L', ?, ?)", (
                report.number, card(report.patient), f"{self.examined:%F %T}", f"{at:%F %T}", value, "c" if report.held else "ab"[report.patient % 2], f"{changed:%F %T}"))
            return
        pdf = f"%PDF-1.4\n1 0 obj<</Title({value})>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n".encode()
        self.files[report.number] = hashlib.sha256(pdf).hexdigest()
        self.messages.append(self.nodes.file(f"{self.versions}.hl7", "\r".join([
            f"MSH|^~\\&|HIS|H1|||{at:%Y%m%d%H%M%S}||ORU^R01|{self.versions}|P|2.5.1", f"PID|1||{card(report.patient)}^^^^NI",
            f"OBR|1||{report.number}|24321-2^^LN|||{self.examined:%Y%m%d%H%M%S}|||||||||||||||{at:%Y%m%d%H%M%S}||CH|{status}",
            f"OBX|1|NM|2823-3^^LN||{value}|mmol/L|3.5-5.3||||{status}", f"OBX|2|ED|FILE||^application^pdf^Base64^{base64.b64encode(pdf).decode()}||||||{status}", ""])))
        self.nodes.run("h1", "import", self.messages[-1], codes=(0, 1))

    def poll(self, codes=(0, 1)):
        self.nodes.run("h1", "source", "run", "lis", codes=codes)

    def step(self, kind):
        standing = [report for report in self.oracle.reports.values() if report.must_be_seen("h2", report.patient)]
        report = self.draw.choice(standing) if len(standing) > 2 else None
        print(kind, report and report.number, flush=True)
        if kind == "secret":
            self.connect(secrets=True)
            self.issue(self.new_report("D", held=True))
        elif kind == "correct" and report:
            self.issue(report, "C")
        elif kind == "withdraw" and report and report.number in self.files:
            self.issue(report, "X")
        elif kind == "opt_out" and report:
            self.nodes.run("h1", "optout", "out", "--patient", "RI:" + card(report.patient))
            report.opted_out = True
        elif kind == "erase" and report:
            self.nodes.settle()  # An erasure keeps a result whose recall is on its way.
            self.nodes.run("h1", "erase", "--patient", "RI:" + card(report.patient), "--reason", "wish", "--yes")
            report.erased = True
        else:
            self.issue(self.new_report("D" if kind == "row" else "M"))
        self.poll()


class Walk:
    """The nodes, the model of what they hold, and the seeded choices.  The faults strike `victim`, whose restore loses the `forgotten` uses."""

    def __init__(self):
        self.nodes, self.oracle, self.draw = Nodes(WORK), Oracle({"h1": "h1", "h2": "h2"}, has_copies=False), random.Random(SEED)
        self.lab = Laboratory(self.nodes, self.oracle, self.draw)
        self.victim, self.forgotten = self.draw.choice(("h1", "h1", "h1", "h2")), []


@pytest.fixture
def walk():
    return Walk()


def lacking(walk):
    """Judge what hospital 2 sees of every patient, and return what it lacks."""
    walk.oracle.acknowledged(0)
    walk.oracle.settled()
    lacks = []
    for report in walk.oracle.reports.values():
        folder = tempfile.mkdtemp(dir=WORK)
        answer = walk.nodes.run("h2", "lookup", "--patient", "RI:" + card(report.patient), "--item", "LAB.K", "--attachments", folder, codes=(0, 1, 2))
        files = {hashlib.sha256(path.read_bytes()).hexdigest() for path in pathlib.Path(folder).iterdir()}
        due = {walk.lab.files[report.number]} if report.number in walk.lab.files and report.must_be_seen("h2", report.patient) else set()
        assert files <= due, f"hospital 2 gets a wrong file of {report}"
        assert answer or walk.nodes.last.stderr, "the look-up fails without a word"
        if not answer or walk.oracle.judge_lookup("h2", report.patient, answer[0], 0, 0) or files != due:
            lacks.append(report.number)
        for result in values_of(answer[0]) if answer else []:
            if result["decisions"] and all(use.value != result["value"] for use in walk.oracle.uses):
                walk.oracle.uses.append(Use("h2", result["decisions"][0]["decided"], report.number, report.patient, result["value"], 0))
    return lacks


def missing_recall(walk):
    try:
        lost_uses.judge(walk.oracle, walk.forgotten, lambda name: walk.nodes.run(name, "recall", "list", codes=(0, 1)))
        return walk.oracle.judge_recalls("h2", walk.nodes.run("h2", "recall", "list", codes=(0, 1)))
    except Pending as pending:
        return str(pending)


def check_recalls(walk):
    until(lambda: f"this has ended: {missing_recall(walk)}", lambda: not missing_recall(walk))


def alarms(walk, name):
    if not answers(walk.nodes.home(name)):
        return {pathlib.Path(walk.nodes.home(name), "serve.log").read_text(errors="replace").splitlines()[-1]}
    tasks = walk.nodes.run(name, "todo", codes=(0, 1, 2))
    return {task["kind"] for task in tasks if task["level"] != "watch"} | ({walk.nodes.last.stderr} if walk.nodes.last.returncode == 2 else set())


def back_up_next_day(walk):
    """The nodes are stopped.  Returns whether the backup says that it succeeded."""
    walk.lab.days += 1
    walk.nodes.set_clock(walk.lab.days * 86400 + walk.lab.days * 60)
    walk.nodes.run(walk.victim, "backup", "--scheduled", codes=(0, 1, 2))
    return walk.nodes.last.returncode == 0


def type_a_draft(walk):
    """This puts the file of saved reports into the backup target, so that the faults strike it too."""
    host = Node(walk.nodes.home(walk.victim))
    clerk = Session.of_new_token(host, "operator")
    clerk.post("/today/type", patient="A", number=card(999), time=f"{walk.lab.examined:%F}", **{"LAB.K": "4.1"})
    until("the draft is saved", lambda: os.path.exists(f"{WORK}/target/{walk.victim}.reports"))


def work_a_day(walk, steps):
    walk.nodes.start("regulator", "h1", "h2")
    walk.nodes.settle()
    if os.path.exists(f"{WORK}/target"):
        type_a_draft(walk)
    for kind in steps:
        walk.lab.step(kind)
    walk.nodes.settle()
    check_recalls(walk)  # This comes first, because a look-up would fetch the new values too.
    assert not lacking(walk)
    walk.nodes.run(walk.victim, "archive", "--all")
    walk.nodes.settle()
    usual = alarms(walk, walk.victim)
    walk.nodes.script("down", walk.nodes.folder)
    return usual


def files_of(folder):
    return {path: path.read_bytes() for path in sorted(pathlib.Path(folder).rglob("*")) if path.is_file() and not path.name.startswith("serve.")}


def one_of_each_kind(walk, folder):
    """Rare kinds of file are struck as often as common ones."""
    kinds = {}
    for path in files_of(folder):
        kinds.setdefault(re.sub(r"\b[0-9a-f]{2,}\b|\d+", "#", str(path.relative_to(folder))), []).append(path)
    return [walk.draw.choice(kinds[kind]) for kind in sorted(kinds)]


def strike(walk, path, earlier):
    content = path.read_bytes()
    can_revert = earlier.get(path, content) != content and path.name not in EDITED_BY_OPERATORS
    fault = walk.draw.choice(["lose"] + ["cut", "garble"] * bool(content) + ["revert"] * 2 * can_revert)
    at = int(walk.draw.random() * len(content))
    print(fault, path.relative_to(WORK), flush=True)
    if fault == "lose":
        path.unlink()
        return
    garbled = content[:at] + bytes(byte ^ 0x95 for byte in content[at:at + 64]) + content[at + 64:]
    path.write_bytes({"cut": content[:at], "garble": garbled, "revert": earlier.get(path)}[fault])


def survives_fault(walk, earlier, usual):
    """Strike the data directory.  Returns false if the node then needs its restore."""
    strike(walk, walk.draw.choice(one_of_each_kind(walk, walk.nodes.home(walk.victim))), earlier)
    walk.nodes.start(*sorted({"regulator", "h1", "h2"} - {walk.victim}))
    walk.nodes.script("start", walk.nodes.home(walk.victim), check=False)
    settle(walk.nodes.folder, 20)
    if walk.lab.has_secrets and answers(walk.nodes.home("h1")):
        walk.lab.issue(walk.lab.new_report("D", held=True))
        walk.lab.poll(codes=(0, 1, 2))
        settle(walk.nodes.folder, 20)
    until(lambda: f"{lacking(walk)} are back, or an alarm is raised", lambda: not lacking(walk) or alarms(walk, walk.victim) - usual)
    raised = alarms(walk, walk.victim) - usual
    print("alarms:", raised, flush=True)
    walk.nodes.script("down", walk.nodes.folder)
    return not raised


def strike_backups(walk, earlier):
    """Strike each file in turn.  If the next backup then says that it succeeded, it must restore whole."""
    target, intact = f"{WORK}/target", f"{WORK}/intact"
    assert back_up_next_day(walk), walk.nodes.last
    shutil.copytree(target, intact)
    paths = list(files_of(target))
    for path in walk.draw.sample(paths, len(paths)):
        shutil.rmtree(target)
        shutil.copytree(intact, target)
        strike(walk, path, earlier)
        walk.lab.days = 2
        is_checked = back_up_next_day(walk)
        assert is_checked or walk.nodes.last.stderr, "the backup fails without a word"
        if is_checked:
            walk.nodes.run("trial", "restore", target)
            shutil.rmtree(walk.nodes.home("trial"))
    return is_checked


def restore(walk, uses_in_backup, options):
    shutil.rmtree(walk.nodes.home(walk.victim))
    walk.nodes.run(walk.victim, "restore", f"{WORK}/target", *options)
    if walk.victim == "h2":
        walk.forgotten.extend(lost_uses.lose(walk.oracle, walk.oracle.uses[uses_in_backup:]))
    walk.nodes.start("regulator", "h1", "h2")
    walk.nodes.settle()
    if walk.lab.has_secrets:  # The laboratory does not wait until the operator has read her tasks.
        walk.lab.issue(walk.lab.new_report("D", held=True))
    walk.lab.poll(codes=(0, 1, 2))
    walk.nodes.settle()
    lacking(walk)
    walk.nodes.run("h1", "import", *walk.lab.messages, codes=(0, 1))
    walk.nodes.settle()
    is_told_of_source = any(task["about"] == "lis" for task in walk.nodes.todo("h1"))
    if is_told_of_source:
        walk.lab.connect(walk.lab.has_secrets)
        until("the source resumes", lambda: all(task["kind"] != "restored_settings" for task in walk.nodes.todo("h1")))
        walk.lab.poll()
    if walk.lab.has_secrets:
        walk.lab.issue(walk.lab.new_report("D", held=True))
        walk.lab.poll()
    walk.nodes.settle()
    until(lambda: f"{lacking(walk)} are back after the restore", lambda: not lacking(walk))
    for report in walk.oracle.reports.values():
        if report.must_be_seen("h2", report.patient):
            walk.lab.issue(report, "C")
    walk.lab.poll()
    check_recalls(walk)


def some_steps(walk, *more):
    return [*walk.draw.choices(("message", "row", "correct", "correct", "withdraw", "opt_out", "erase"), k=4), *more]


def test_a_walk(walk):
    in_backup = walk.draw.random() < 0.4
    rounds = "".join(f"h1,LAB.K,national,{time.strftime('%F', time.gmtime(time.time() - days * 86400))},yes\n" for days in (30, 365))
    walk.nodes.script("up", walk.nodes.folder, "2", HR_HTTP="yes", HR_QUALITY=walk.nodes.file("quality.csv", "institution,item,organiser,date,passed\n" + rounds))
    walk.lab.issue(walk.lab.new_report("D"))
    walk.lab.issue(walk.lab.new_report("D"))
    walk.lab.connect(secrets=False)
    walk.nodes.script("down", walk.nodes.folder)
    work_a_day(walk, ["message", *some_steps(walk)])
    os.mkdir(f"{WORK}/target")
    config = pathlib.Path(walk.nodes.home(walk.victim), "config.yaml")
    config.write_text(f"backup:\n  target: {WORK}/target\n" + config.read_text())
    assert back_up_next_day(walk), walk.nodes.last
    uses_in_backup = len(walk.oracle.uses)
    yesterday = files_of(walk.nodes.home(walk.victim)) | files_of(f"{WORK}/target")
    usual_alarms = work_a_day(walk, some_steps(walk, *["secret"] * (walk.draw.random() < 0.7)))
    if in_backup:
        restore(walk, uses_in_backup, [] if strike_backups(walk, yesterday) else ["--partly"])
    else:
        all(survives_fault(walk, yesterday, usual_alarms) for _ in range(3))
        restore(walk, uses_in_backup, [])
