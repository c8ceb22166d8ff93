"""One report in several versions from any of six sources, and what a physician of h2 then sees.
Every version is the whole report.  A cell is a value, a word such as 溶血, or one of the statuses below."""
import collections
import json
import re
import sqlite3

from clerk import Clerk, rows_of, visitor
from network import Network, ago

SOURCES = "page", "table", "bare", "hl7", "fhir", "database"  # A bare table has no status and no report time, like the page's.
WAITS, CANCELLED, VOID = "(I)", "(X)", "(D)"  # HL7's statuses: no result yet, none will come, and a wrong result is deleted.
TESTS = dict(K=("钾", "mmol/L", "3.5-5.3"), NA=("钠", "mmol/L", "137-147"), CL=("氯", "mmol/L", "99-110"), CA=("钙", "mmol/L", "2.11-2.52"),
             GLU=("葡萄糖", "mmol/L", "3.9-6.1"), UREA=("尿素", "mmol/L", "2.6-7.5"), HBSAG=("乙型肝炎表面抗原", "", "阴性"))
Version = collections.namedtuple("Version", "report number drawn reported cells marked")


def at(hours):
    return ago(-hours / 24)


def is_number(cell):
    return bool(re.fullmatch(r"\d+(\.\d+)?", cell))


def text_of(cell):
    return "" if cell in (WAITS, CANCELLED, VOID) else cell


def status_of(version, code, waits, cancelled, void, corrected, final):
    return {WAITS: waits, CANCELLED: cancelled, VOID: void}.get(version.cells[code], corrected if code in version.marked else final)


def as_rows(version):
    who = version.report.who
    for code, cell in version.cells.items():
        name, unit, interval = TESTS[code]
        row = dict(报告单号=version.number, 身份证号=who.card, 姓名=who.name, 采样时间=at(version.drawn), 项目名称=name, 结果=text_of(cell), 单位=unit, 参考区间=interval)
        if version.report.source == "table":
            row |= dict(报告时间=at(version.reported), 状态=status_of(version, code, "I", "X", "D", "已更正", "已审核"))
        yield row | (dict(互认项目代码="LAB." + code) if version.report.source == "page" else {})


def as_hl7(version):
    who, drawn, reported = version.report.who, *(re.sub(r"\D", "", at(hours)) for hours in (version.drawn, version.reported))
    lines = [f"MSH|^~\\&|LIS|H|||{reported}||ORU^R01|{version.number}-{reported}|P|2.5", f"PID|1||{who.card}^^^^NNCHN||{who.name}||{who.card[6:14]}",
             f"OBR|1||{version.number}|^生化|||{drawn}{'|' * 15}{reported}|||{'C' if version.marked else 'F'}"]
    for number, (code, cell) in enumerate(version.cells.items(), 1):
        name, unit, interval = TESTS[code]
        kind = "NM" if is_number(cell) or not text_of(cell) else "ST"
        lines.append(f"OBX|{number}|{kind}|^{name}||{text_of(cell)}|{unit}|{interval}||||{status_of(version, code, *'IXDCF')}")
    return "\r".join(lines) + "\r"


def as_fhir(version):
    def observation(code, cell):
        name, unit, interval = TESTS[code]
        status = status_of(version, code, "registered", "cancelled", "entered-in-error", "corrected", "final")
        resource = dict(resourceType="Observation", id=code, status=status, code=dict(text=name), referenceRange=[dict(text=interval)])
        if is_number(cell):
            return resource | dict(valueQuantity=dict(value=float(cell), unit=unit))
        return resource | (dict(valueString=cell) if text_of(cell) else {})

    who, drawn, reported = version.report.who, *(at(hours).replace(" ", "T") + ":00+08:00" for hours in (version.drawn, version.reported))
    return json.dumps(dict(resourceType="DiagnosticReport", id=version.number, status="corrected" if version.marked else "final", code=dict(text="生化"),
                           subject=dict(identifier=dict(value=who.card), display=who.name), effectiveDateTime=drawn, issued=reported,
                           contained=[observation(*one) for one in version.cells.items()], result=[dict(reference="#" + code) for code in version.cells]))


def as_table(versions):
    rows = [row for version in versions for row in as_rows(version)]
    return "".join(",".join(cells) + "\n" for cells in [rows[0], *(row.values() for row in rows)])


class Laboratories(Network):
    """h1 has a laboratory system of each kind, and hosts the clinic h3.  Versions wait in `outbox` until `deliver` sends them together."""

    def __init__(self, work):
        super().__init__(work, HR_WITNESSES="2", HR_HOSTED="h1")
        self.map_exact_names("h1")
        self.clerk, self.outbox, self.sql, self.polls = Clerk(self), [], None, 0

        # A name is mapped only once it has come with a value.
        Report(self, "hl7").send(K="4.1", NA="140", CL="101", CA="2.3", GLU="5.0", UREA="5.0", HBSAG="阴性")
        self.deliver()

    def deliver(self):
        """A file has one version of a report, so later ones follow in further files."""
        while self.outbox:
            first = {version.number: version for version in reversed(self.outbox)}
            for source in SOURCES:
                if versions := [version for version in first.values() if version.report.source == source]:
                    getattr(self, "by_" + source)(versions)
            self.outbox = [version for version in self.outbox if first[version.number] is not version]
        self.settle()

    def by_page(self, versions):
        reply = self.clerk.session.upload("/today/upload", as_table(versions))
        assert reply.status in (200, 303), reply.text
        page = self.clerk.page()
        for row in (row for version in versions for row in rows_of(page, version.report.who)):
            if row.state == "yellow":  # A word in place of a value is yellow until she saves it.
                self.clerk.post("/today/act", save=row.link.rsplit("/", 1)[1])
        self.clerk.publish()
        page = self.clerk.page()
        waiting = [row.html for version in versions for row in rows_of(page, version.report.who) if row.state in ("yellow", "ready")]
        assert not waiting, waiting

    def by_table(self, versions):
        self.run("h1", "import", self.file("lis.csv", as_table(versions)), codes=(0, 1))

    by_bare = by_table

    def by_hl7(self, versions):
        self.run("h1", "import", self.file("lis.hl7", "".join(map(as_hl7, versions))), codes=(0, 1))

    def by_fhir(self, versions):
        self.run("h1", "import", *(self.file(f"r{number}.json", as_fhir(version)) for number, version in enumerate(versions)), codes=(0, 1))

    def by_database(self, versions):
        is_first, self.polls = self.sql is None, self.polls + 1
        if is_first:
            self.sql = sqlite3.connect(self.work + "/lis.db", isolation_level=None, timeout=60)
            self.sql.execute("create table v(report_id, status, changed_at, resident_card, name, examined_at, reported_at, item_name, value, unit, reference)")
            self.store([Version(Report(self, "database"), f"S{number}", -5, -4, dict(K="4.1", NA="140"), ()) for number in range(3)])
            self.run("h1", "source", "add", "lis", "--database", f"Driver=SQLite3;Database={self.work}/lis.db", "--query", "SELECT * FROM v", "--changed", "changed_at", "--yes")
        self.store(versions)
        self.run("h1", "source", "run", "lis", *["--all"] * is_first, codes=(0, 1))

    def store(self, versions):
        for version in versions:
            who = version.report.who
            head = version.number, at(-2 + self.polls / 30) + ":00", who.card, who.name, at(version.drawn), at(version.reported)
            self.sql.execute("delete from v where report_id = ?", [version.number])
            self.sql.executemany("insert into v values(?, 'final', ?, ?, ?, ?, ?, ?, ?, ?, ?)",
                                 [(*head, TESTS[code][0], text_of(cell), *TESTS[code][1:]) for code, cell in version.cells.items() if cell != VOID])


class Report:
    def __init__(self, net, source):
        self.net, self.source, self.who, self.sent = net, source, visitor(net), 0
        self.doctor = f"D{self.who.serial}"

    def send(self, marked=(), drawn=-5, **cells):
        """Send the next version.  The tests that are `marked` have the status "corrected", if the source has one."""
        self.sent += 1
        self.net.outbox.append(Version(self, f"R{self.who.serial}{drawn}", drawn, drawn + 1 + self.sent / 10, cells, set(marked)))

    def empty_box(self, code):
        self.net.clerk.press(self.net.clerk.report(self.who), "save", **{code: ""})
        self.net.clerk.publish()

    def order(self, *codes):
        """The page of an order in a new visit."""
        return self.net.order("h2", self.who, [TESTS[code][0] for code in codes], person=self.doctor, encounter_id=f"V{next(self.net.serials)}")

    def look(self, *codes):
        """Look up these tests, or all reports."""
        items = [word for code in codes for word in ("--item", "LAB." + code)] or ["--all"]
        return Seen(self.net.run("h2", "lookup", "--patient", "RI:" + self.who.card, *items, "--person", self.doctor, codes=(0, 1, 2))[0])


class Seen:
    """A look-up's answer.  Each set holds tests, and a warning about a whole report counts for all the tests that it lists."""

    def __init__(self, answer):
        def tests(row):
            return {item.removeprefix("LAB.") for item in ([row["item"]] if row.get("item") else row.get("items", ()))}

        def having(rows, *kinds):
            return {test for row in rows if any(caveat["kind"] in kinds for caveat in row["caveats"]) for test in tests(row)}

        def told(state):
            return {(one["item"] or "").removeprefix("LAB.") for one in answer.get("corrections", ()) if one["state"] == state}

        rows = answer["results"]
        current = [row for row in rows if row.get("value") and row.get("item")]
        self.values = sorted(((*tests(row), float(row["value"]) if is_number(row["value"]) else row["value"]) for row in current), key=str)
        self.reports = len({(row["origin"], row["leaf"]) for row in current})
        self.doubted = having(current, "doubtful")
        self.corrected = having(current, "corrected", "corrected_after_use", "report_corrected") | told("changed")
        self.withdrawn = having(rows, "withdrawn", "withdrawn_after_use") | told("withdrawn")

    def has(self, **values):
        return self.values == sorted(((code, float(value)) for code, value in values.items()), key=str)

    def __repr__(self):
        return repr(vars(self))
