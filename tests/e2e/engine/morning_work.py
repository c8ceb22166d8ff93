"""The morning's work, with a ledger of all that was acknowledged.  Every sender and caller retries as the manual says."""
import collections
import http.client
import itertools
import os
import random
import re
import socket
import sqlite3
import subprocess
import threading
import time
import urllib.error
import urllib.parse
import urllib.request

import network
from morning_hospitals import COLUMNS, NAMES, PORT, at

now, LOST = time.monotonic, (OSError, http.client.HTTPException)
ROUTES = "mllp", "http", "folder", "database", "import"
ASKERS = dict(county=["tcm", "city"], tcm=["county"], city=["county"])


class Report(network.Patient):
    """A patient's only report: one potassium.  Each version has another normal value, and None withdraws it.  A third state no report time."""

    def __init__(self, serial, issuer, route):
        super().__init__(serial)
        self.issuer, self.route, self.number, self.versions, self.opt_out = issuer, route, f"R{serial}", [], None

    def revise(self, withdraw=False):
        self.versions.append(dict(value=None if withdraw else f"4.{10 + 5 * len(self.versions)}", sent=now(), acknowledged=None))
        return self

    def cells(self):
        value = self.versions[-1]["value"]
        status = "final" if len(self.versions) == 1 else "corrected" if value else "withdrawn"
        return [self.number, status, self.card, self.name, at(-30), at(-29 + len(self.versions) / 10) * (self.serial % 3 > 0), "LAB.K", "钾", value or self.versions[-2]["value"], "mmol/L", "3.5-5.3"]

    def table(self):
        return f"{','.join(COLUMNS)}\n{','.join(self.cells())}\n"

    def message(self):
        cells = self.cells()
        status, examined, reported = dict(final="F", corrected="C", withdrawn="X")[cells[1]], *(re.sub(r"\D", "", one) for one in cells[4:6])
        return (f"MSH|^~\\&|LIS|H|||{at(-20 + len(self.versions) / 10, '%Y%m%d%H%M')}||ORU^R01|{self.serial}-{len(self.versions)}|P|2.5||||||UNICODE UTF-8\rPID|1||{self.card}^^^^NI||{self.name}\r"
                f"OBR|1||{self.number}|^电解质|||{examined}{'|' * 15}{reported}||CH|{status}\rOBX|1|NM|2823-3^钾^LN||{cells[8]}|mmol/L|3.5-5.3||||{status}\r")


class Morning:
    def __init__(self, net, seed):
        self.net, self.seed, self.is_busy, self.ends = net, seed, True, now() + 3600
        # A table of one row is refused if its valid card ends in 000, as Excel may have rounded it.
        self.serials = filter(lambda n: not network.card(n).endswith("000"), itertools.count(1 + seed % 800 * 1000))
        self.reports, self.answers, self.acceptances, self.notices, self.threads, self.lines = [], [], [], [], [], {}
        self.counts, self.surprises, self.unconfirmed, self.cursors = collections.Counter(), [], [], dict.fromkeys(NAMES, "start")

    def spawn(self, work, *arguments):
        def guarded():
            try:
                work(random.Random(f"{self.seed}{work.__name__}{arguments}"), *arguments)
            except Exception as e:
                self.surprises.append((now(), f"{work.__name__}{arguments} gave up: {e!r}"))
        self.threads.append(threading.Thread(target=guarded, daemon=True))
        self.threads[-1].start()

    def begin(self):
        for code in NAMES:
            for route in ROUTES:
                self.spawn(self.feed, code, route)
            for person in "D1", "D2", "D3":
                self.spawn(self.physician, code, person)
            for work in self.registration, self.corrections, self.backups:
                self.spawn(work, code)

    def finish(self, seconds):
        self.is_busy, self.ends = False, now() + seconds
        for thread in self.threads:
            thread.join(max(0, self.ends + 5 - now()))

    def rest(self, seconds):
        ends = now() + seconds
        while self.is_busy and now() < ends:
            time.sleep(min(0.2, seconds))
        return self.is_busy

    def insist(self, what, attempt):
        """Repeat after a lost reply, 429 and 503.  Any other refusal is final."""
        while now() < self.ends:
            try:
                if (said := attempt()) is not None:
                    self.counts[what] += 1
                    return said
            except urllib.error.HTTPError as refusal:
                if refusal.code not in (429, 503):
                    self.surprises.append((now(), f"{what}: {refusal.code} {refusal.read().decode()[:300]}"))
                    return None
            except LOST:
                pass
            self.counts["retries"] += 1
            time.sleep(0.5)
        raise TimeoutError(what)

    # ---- the laboratory ----

    def by_mllp(self, report):
        try:
            line = self.lines.get(report.issuer) or socket.create_connection(("127.0.0.1", PORT[report.issuer] + 2), 10)
            self.lines[report.issuer], answer = line, b""
            line.sendall(b"\x0b" + report.message().encode() + b"\x1c\r")
            while not answer.endswith(b"\x1c\r"):
                answer += line.recv(4096) or line.send(None)
        except (OSError, TypeError):
            self.lines.pop(report.issuer, None)
            return None
        return b"MSA|AA|" in answer or self.surprises.append((now(), f"mllp: {answer.decode()[60:]!r}")) or False

    def by_http(self, report):
        url, token = self.net.system(report.issuer)
        request = urllib.request.Request(url + "/api/v1/results", report.table().encode(), {"Authorization": "Bearer " + token, "Accept": "application/json"})
        said = self.net.browser.open(request, timeout=30).read().decode()
        return not re.search(r'"outcome": ?"(rejected|refused|failed)', said) or self.surprises.append((now(), "results: " + said[:300])) or False

    def by_import(self, report):
        path = self.net.file(f"{report.issuer}.csv", report.table())
        done = subprocess.run([os.environ["HUREN"], "--lang", "en", "--home", self.net.home(report.issuer), "import", path], capture_output=True, text=True, timeout=90)
        return None if done.returncode not in (0, 1) else done.returncode == 0 or self.surprises.append((now(), "import: " + (done.stdout + done.stderr)[:400])) or False

    def by_folder(self, report):
        """The move to `done` acknowledges a file."""
        folder, name = f"{self.net.work}/{report.issuer}.folder", f"{report.number}-{len(report.versions)}.csv"
        os.replace(self.net.file(f"{report.issuer}.folder/.new", report.table()), f"{folder}/{name}")
        report.versions[-1]["file"] = f"{folder}/{name}"
        return False

    def by_database(self, report):
        """Nothing acknowledges a row, so only the end is judged."""
        lis = sqlite3.connect(f"{self.net.work}/{report.issuer}.db", timeout=60)
        with lis:
            changed = lis.execute("SELECT max(changed_at) + 1 FROM results").fetchone()[0]
            lis.execute("DELETE FROM results WHERE report_id = ?", [report.number])
            lis.execute(f"INSERT INTO results VALUES ({'?, ' * len(COLUMNS)} ?)", [*report.cells(), changed])
        lis.close()
        return False

    def send(self, report):
        if self.insist(report.route, lambda: getattr(self, "by_" + report.route)(report)):
            report.versions[-1]["acknowledged"] = now()
        return report

    def new_report(self, issuer, route):
        self.reports.append(report := Report(next(self.serials), issuer, route).revise())
        return self.send(report)

    def feed(self, dice, code, route):
        own = []
        while self.rest(dice.uniform(0, dict(mllp=0.6, http=1.5).get(route, 3))):
            for version in (version for report in own for version in report.versions if "file" in version and not version["acknowledged"]):
                version["acknowledged"] = None if os.path.exists(version["file"]) else now()
            alive = [report for report in own if report.versions[-1]["value"] and len(report.versions) < 5]
            used = [report for report in alive if hasattr(report, "is_used")]
            if alive and dice.random() < 0.5:
                self.send(dice.choice(used if used and dice.random() < 0.7 else alive).revise(withdraw=dice.random() < 0.2))
            else:
                own.append(self.new_report(code, route))

    # ---- the wards and offices ----

    def look_up(self, code, report, **more):
        began = now()
        name = "shi" if "city" in (code, report.issuer) else "xian"
        if said := self.insist("lookup", lambda: self.net.ask(code, "lookup", report, ["LAB.K"], by_report=True, network=name, encounter_id=f"L{report.serial}", **more)):
            rows = [row | dict(doubtful=one.get("doubtful")) for one in said["reports"] for row in one["rows"] if row.get("value")]
            self.answers.append(dict(door="lookup", code=code, report=report, began=began, ended=now(), nothing=said["items"][0]["state"] == "nothing_found", rows=rows, said=said,
                                     shown=[row["value"] for row in rows], advised=[row["value"] for row in rows if row.get("preselected")]))
            return self.answers[-1]

    def order(self, code, person, report, is_hasty=False, visit=None):
        """Launch, open the page, accept, confirm and call `orders`.  A hasty physician clicks twice at once.  If the page is lost, she launches once more."""

        def again():
            return is_first and self.order(code, person, report, False, visit)

        began, is_first, visit = now(), not visit, visit or f"V{next(self.serials)}"
        launched = self.insist("launch", lambda: self.net.ask(code, "launch", report, ["LAB.K"], peek=True, person=person, encounter="outpatient", encounter_id=visit, department="03"))
        if not launched:
            return
        answer = dict(door="launch", code=code, report=report, began=began, ended=now(), nothing=launched["complete"] and not launched["show"], shown=[], advised=[], said=launched)
        self.answers.append(answer)
        desk, values = type("Desk", (), dict(browser=self.net.new_browser(), system=self.net.system)), lambda text: re.findall(r"\b(4\.\d\d) mmol", text)
        try:
            page = network.Order(desk, code, launched)
            if 'name=network value="shi"' in page.html and report.issuer == "city":
                page.switch("shi")
            shown = values(page.text.partition("您的决定")[2])  # A banner above may quote what this hospital once accepted.
            self.answers.append(answer | dict(door="page", ended=now(), nothing=False, shown=shown, advised=shown[:1] * bool(page.preselected()), said=page.text))
            if not page.accepts:
                return
            is_warned = "【数据陈旧】" in page.text
            time.sleep(0.5)  # She reads, so that faults meet open pages.
            action, form = page.action, urllib.parse.urlencode(page.fields | dict.fromkeys(page.accepts, "accept")).encode()

            def click():
                try:
                    desk.browser.open(action, form, 30).read()
                except LOST:
                    pass
            is_hasty and threading.Thread(target=click).start()
            for _ in range(20):
                try:
                    page.load(action, form)
                    break
                except LOST as e:
                    if getattr(e, "code", 503) != 503:
                        raise
                    self.counts["confirmations retried"] += 1
                    time.sleep(0.5)
            accepted = values(page.text.partition("采用外院检查检验结果")[2])
            if "已确认：" not in page.text or not accepted:
                self.unconfirmed.append((now(), code, report, page.text))
                self.counts["pages not confirmed"] += 1
                return
        except LOST as e:
            self.counts[f"pages lost ({getattr(e, 'code', 'connection')})"] += 1
            return again()
        acceptance = dict(code=code, person=person, visit=visit, report=report, value=accepted[0], at=now())
        self.acceptances.append(acceptance)
        self.counts["confirmations"] += 1
        self.counts["double clicks"] += is_hasty
        report.is_used, began = True, now()
        try:
            said = self.net.call(code, "orders", page=launched["page"])
            self.counts["orders"] += 1
            dropped = [acceptance["value"]] * (said["lines"][0]["action"] == "drop" and not is_warned)
            self.answers.append(answer | dict(door="orders", began=began, ended=now(), nothing=False, advised=dropped, said=said))
        except LOST as e:
            self.counts[f"orders lost ({getattr(e, 'code', 'connection')})"] += 1
            again()

    def physician(self, dice, code, person):
        while self.rest(dice.uniform(0.2, 1.2)):
            if known := [report for report in self.reports if code in ASKERS[report.issuer]]:
                changed = [report for report in known if len(report.versions) > 1 or report.opt_out]
                report = dice.choice(dice.choice([known, known[-40:], changed or known]))
                self.look_up(code, report) if dice.random() < 0.4 else self.order(code, person, report, dice.random() < 0.3)

    def refuse_sharing(self, report):
        report.opt_out = dict(sent=now(), acknowledged=None)
        said = self.insist("optout", lambda: self.net.call(report.issuer, "optout", action="out", patient="RI:" + report.card, person="A1"))
        report.opt_out = said and report.opt_out | dict(acknowledged=now())

    def registration(self, dice, code):
        while self.rest(dice.uniform(1, 6)):
            if own := [report for report in self.reports if report.issuer == code and not report.opt_out]:
                self.refuse_sharing(dice.choice(dice.choice([own, own[-3:]])))

    def fetch_notices(self, code):
        for row in self.insist("recall", lambda: self.net.call(code, "recall", cursor=self.cursors[code])) or ():
            self.cursors[code] = row.get("cursor", self.cursors[code])
            self.notices += [use | dict(code=code) for use in row.get("uses", ())]

    def corrections(self, dice, code):
        while self.rest(dice.uniform(4, 8)):
            self.fetch_notices(code)

    def backups(self, dice, code):
        while self.rest(dice.uniform(10, 30)):
            done = subprocess.run([os.environ["HUREN"], "--home", self.net.home(code), "backup", "--scheduled"], capture_output=True, timeout=90)
            self.counts["backups" if done.returncode == 0 else "backups failed"] += 1
