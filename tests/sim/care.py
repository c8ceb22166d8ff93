"""The steps of a world in which laboratories, physicians and patients act.  A step returns False if it has no occasion."""
import base64
import dataclasses
import datetime
import hashlib
import pathlib
import shutil

from county import write
from oracle import Pending, Report, Use, Wrong, values_of

REPORTS_MAX = 5  # A look-up shortens a longer history of one patient.


@dataclasses.dataclass
class Message:
    """One version of a report, as the laboratory sent it."""
    issuer: str
    number: str
    patient: int
    examined: str
    attached: bool
    arguments: tuple = ()

    def text(self, value, status, now):
        segments = [f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{now}||ORU^R01|M{now}|P|2.5.1||||||UNICODE UTF-8",
                    f"PID|1||P{self.number}^^^HIS^PI~{card(self.patient)}^^^^NI||欧阳测试",
                    f"OBR|1||{self.number}|24321-2^电解质^LN|||{self.examined}|||||||||||||||{now}||CH|{status}",
                    f"OBX|1|NM|2823-3^钾^LN||{value}|mmol/L|3.5-5.3||||{status}"]
        if self.attached and status != "X":
            segments.append(f"OBX|2|ED|FILE^报告||^application^pdf^Base64^{base64.b64encode(attachment(value)).decode()}||||||{status}")
        return "\r".join(segments) + "\r"


def card(patient):
    digits = f"11010519500101{patient:03}"
    return digits + "10X98765432"[sum(int(digit) << (17 - i) for i, digit in enumerate(digits)) % 11]


def about(patient):
    return "--patient", "RI:" + card(patient)


def attachment(value):
    return f"%PDF-1.4\n1 0 obj<</Title({value})>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n".encode()


def next_second(county):
    county.wait(1)
    return datetime.datetime.fromtimestamp(county.now_s, datetime.timezone(datetime.timedelta(hours=8))).strftime("%Y%m%d%H%M%S")


def some_report(county, fits=lambda report: True):
    """Choose a current report, and prefer one that a physician has used."""
    reports = [report for report in county.oracle.reports.values() if report.value and not report.erased and fits(report)]
    used = {use.number for use in county.oracle.uses}
    return county.dice.choices(reports, [4 if report.number in used else 1 for report in reports])[0] if reports else None


def reports_of(county, issuer, patient):
    return [report for report in county.oracle.reports.values() if (report.issuer, report.patient) == (issuer, patient)]


def some_reader(county, report):
    return county.dice.choice([member for member in county.members if member != report.issuer])


def change(county, report, *arguments, codes=(0,)):
    """Run the command that the oracle's reports already reflect.  Sometimes a physician looks at that very moment."""
    reader = some_reader(county, report)
    look = Look(county, reader, report.patient) if county.is_up(county.hosts[reader]) and county.dice.random() < 0.2 else None
    county.wait(county.dice.uniform(0, 0.02))
    process = county.insist(report.issuer, *arguments, codes=codes)
    if any("waits_in" in answer for answer in process.objects):  # The status is refused until a waiting opt-out is in the log.
        county.insist(report.issuer, "optout", "status", *about(report.patient))
    county.oracle.acknowledged(county.now_s)
    if look:
        look.judge()
    county.wait(0.002)
    return process


# ---- the laboratory ----

def send(county, report, status):
    now, serial = next_second(county), len(county.messages)
    first = next((message for message in county.messages if message.number == report.number), None)
    message = dataclasses.replace(first) if first else Message(report.issuer, report.number, report.patient, now, county.dice.random() < 0.4)
    value = report.value if status == "X" else f"{county.dice.choice((4, 4, 7))}.{serial + 1:02}"
    message.arguments = ("import", write(f"{serial}.hl7", message.text(value, status, now)), *["--hold"] * report.held)
    county.messages.append(message)
    report.value = None if status == "X" else value
    change(county, report, *message.arguments, codes=(0, 1))


def add_report(county, issuer, patient, held=False):
    report = Report(f"R{len(county.oracle.reports)}", issuer, patient, None, held, opted_out=(issuer, patient) in county.opted_out)
    county.oracle.reports[report.number] = report
    send(county, report, "F")
    return report


def publish(county, issuer=None):
    issuer, patient = issuer or county.dice.choice(county.members), county.dice.choice(county.patients)
    if sum(report.patient == patient for report in county.oracle.reports.values()) >= REPORTS_MAX:
        return False
    return add_report(county, issuer, patient, held=county.dice.random() < 0.15)


def correct(county):
    return bool(report := some_report(county)) and send(county, report, "C")


def correct_twice_unheard(county):
    """A hospital that used a value is off during two corrections, so it never fetches the first.  The issuer owes it both recalls."""
    def is_current_and_remote(use):
        report = county.oracle.reports[use.number]
        return report.value == use.value and report.must_be_seen(use.member, use.patient) and county.hosts[use.member] != county.hosts[report.issuer]

    uses = list(filter(is_current_and_remote, county.oracle.uses))
    if not uses or county.restored:
        return False
    use = county.dice.choice(uses)
    report = county.oracle.reports[use.number]

    def owed():
        recalls = county.run(report.issuer, "recall", "list", codes=(0, 1)).objects
        return {recall["by"] for recall in recalls if recall["side"] != "heard" and recall["institution"] == county.hosts[use.member]}

    def check_both():
        if len(owed() - before) < 2:
            raise Pending(f"{use.member} is not told of both corrections of {report}")

    county.settle()
    before = owed()
    county.stop(county.hosts[use.member])
    send(county, report, "C")
    send(county, report, "C")
    county.eventually(check_both)


def withdraw(county):
    return bool(report := some_report(county)) and send(county, report, "X")


def resend(county):
    message = county.dice.choice(county.messages)
    county.insist(message.issuer, *message.arguments, codes=(0, 1))


def move(county):
    """A report turns out to be that of another patient."""
    report = some_report(county, lambda report: not report.opted_out and report.patient in county.patients)
    if not report:
        return False
    report.patient, report.granted = max(100, *(other.patient for other in county.oracle.reports.values())) + 1, frozenset()
    change(county, report, "move", "P" + report.number, "--to", about(report.patient)[1])


# ---- the physician ----

class Look:
    """A look-up that is under way."""

    def __init__(self, county, member, patient, options=("--item", "LAB.K")):
        self.county, self.member, self.patient, self.began_s = county, member, patient, county.now_s
        self.news_s = county.news_s()
        self.process = county.start(member, "lookup", *about(patient), "--person", "D1", *options)

    def judge(self):
        """Return the answer and the reports that it lacks.  A look-up that fails shows an error and misleads nobody."""
        answers = self.county.finish(self.process).objects
        if not answers:
            # A request travels during its commit, so the issuer may have answered it before that commit failed or the asker crashed.
            if any(words in self.process.text for words in ("could not be written to the exchange log", "what was asked may have been done")):
                self.county.oracle.note_disclosure(self.member, self.patient)
            return {"results": []}, [self.process.text]
        return answers[0], self.county.oracle.judge_lookup(self.member, self.patient, answers[0], self.began_s, self.news_s)


def look_up(county):
    report = county.dice.choice(list(county.oracle.reports.values()))
    options = county.dice.choice([("--all",), ("--item", "LAB.K", "--critical"), ("--item", "LAB.K", "--item", "LAB.NA", "--compact"),
                                  ("--item", "LAB.K", "--basis", "emergency", "--emergency-reason", "unconscious")])
    Look(county, county.dice.choice(county.members), report.patient, options).judge()


def decide(county):
    """A physician recognizes a value, repeats the test, or doubts the value."""
    if not (report := some_report(county)):
        return False
    member = some_reader(county, report)
    answer, _ = Look(county, member, report.patient, ("--item", "LAB.K", "--encounter-id", f"V{county.started}")).judge()
    results = [result for result in values_of(answer) if result["issuer"] != member and result["decisions"]]
    for result in results:
        decision = result["decisions"][0]["decided"]
        if int(decision.partition("/")[2]) < 10**12:  # An older value has a long ID, and is not logged.
            county.oracle.uses.append(Use(member, decision, result["report_id"], report.patient, result["value"], county.now_s))
    if not results:
        return False
    result = county.dice.choice(results)
    command, *words = county.dice.choice([("outcome", "recognized")] * 2 + [("outcome", "repeated", "--code", "NEG.CONDITION_CHANGED"), ("doubt", "value", "--note", "haemolysed")])
    county.run(member, command, result["decisions"][0]["decided"], *words, codes=None)
    if command == "doubt":
        county.doubted.add(result["report_id"])
        county.oracle.doubts.add((result["report_id"], county.hosts[member]))


def fetch_attachments(county, member, patient):
    """Raise Wrong for a file of a version that is not shown, and Pending for a report or file that is missing."""
    answer, lacking = Look(county, member, patient, ("--item", "LAB.K", *["--attachments", "saved"] * (not county.offline))).judge()
    saved = {path.read_bytes() for path in pathlib.Path("saved").glob("*")}
    shutil.rmtree("saved", ignore_errors=True)
    attached = {message.number for message in county.messages if message.attached}
    due = {attachment(result["value"]) for result in values_of(answer) if result["report_id"] in attached}
    named = {file["sha256"] for result in values_of(answer) for file in result.get("attachments", [])}
    if saved - due or named - {hashlib.sha256(file).hexdigest() for file in due}:
        raise Wrong(f"{member} gets attachments of patient {patient} that belong to no value shown: {saved - due}")
    if lacking or (due - saved and not county.offline):
        raise Pending(f"{member} does not get {lacking or due - saved}")


def answer_doubts(county):
    if not county.doubted:
        return False
    issuer = county.oracle.reports[county.dice.choice(sorted(county.doubted))].issuer
    for doubt in county.run(issuer, "doubt", "list", "--open", codes=None).objects:
        if doubt["side"] == "received":
            county.run(issuer, "doubt", "answer", doubt["doubt"], "confirmed", "--note", "measured again", codes=None)


# ---- the patient ----

def opt(county, report, out):
    (county.opted_out.add if out else county.opted_out.remove)((report.issuer, report.patient))
    for other in reports_of(county, report.issuer, report.patient):
        other.opted_out = out
        if out:
            other.granted = frozenset()
    change(county, report, "optout", "out" if out else "in", *about(report.patient), "--person", "A1")


def opt_out(county):
    return bool(report := some_report(county)) and opt(county, report, out=True)


def opt_in(county):
    return bool(report := some_report(county, lambda report: report.opted_out)) and opt(county, report, out=False)


def correct_around_opt_out(county):
    """Opting out and in publishes a report again, so the next correction replaces several entries."""
    if not (report := some_report(county)):
        return False
    for out in True, False:
        opt(county, report, out)
        county.wait(3)
        send(county, report, "C")


def grant(county):
    if not (report := some_report(county, lambda report: report.held or report.opted_out)):
        return False
    reader = some_reader(county, report)
    report.granted |= {reader}
    change(county, report, "release", *about(report.patient), "--report", report.number, "--to", reader)


def revoke(county):
    if not (report := some_report(county, lambda report: report.granted)):
        return False
    reader = county.dice.choice(sorted(report.granted))
    report.granted -= {reader}
    change(county, report, "release", *about(report.patient), "--report", report.number, "--to", reader, "--withdraw", codes=(0, 1))


def erase(county):
    if not (report := some_report(county)):
        return False
    next_second(county)
    answer = county.insist(report.issuer, "erase", *about(report.patient), "--reason", "wish", "--yes", "--person", "A1", codes=(0, 1)).objects
    is_unfinished = any(line.get("left") for line in answer)
    for other in reports_of(county, report.issuer, report.patient):
        was_corrected = sum(message.number == other.number for message in county.messages) > 1
        other.erased = True
        is_kept = is_unfinished and (was_corrected or other.number in county.doubted)
        other.retained = county.oracle.needing(other, was_corrected) if is_kept else frozenset()
        if is_unfinished and county.hosts[report.issuer] in county.full_disks:
            other.retained |= {report.issuer}  # A full disk postpones the erasure, and the command says so (erase.md).
    county.oracle.uses = [use for use in county.oracle.uses if (use.member, use.patient) != (report.issuer, report.patient)]
    county.oracle.acknowledged(county.now_s)
    next_second(county)


ROUTINE = {publish: 4, correct: 6, look_up: 5, decide: 8, answer_doubts: 1, opt_in: 1.5, revoke: 1.5}
OCCASIONAL = {correct_twice_unheard: 1, withdraw: 1, resend: 1, move: 1, opt_out: 2, correct_around_opt_out: 1, grant: 3, erase: 1}
