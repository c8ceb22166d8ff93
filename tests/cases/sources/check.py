#!/usr/bin/env python3
"""check.py HUREN ISSUER_HOME ASKER_HOME [FOLDER]...

Adds each case of the folders (default: this one) as a source of the issuer, makes its deliveries, and compares
`lookup --all` at the asker with the truth after each. A FOLDER may also be one case. Both daemons run.
A second run needs a fresh alliance. README.md describes the cases. Databases need Debian's libsqliteodbc.

check.py --render TARGET [FOLDER]...   only writes the samples and first databases, with today's dates, to TARGET."""
import csv
import datetime
import glob
import io
import json
import os
import re
import sqlite3
import subprocess
import sys
import tempfile
import time
import zipfile
from xml.sax.saxutils import escape

NOW = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8))).replace(second=0, microsecond=0)
# A wrong proposal is grave if the proposed or the true field is one of these.
GRAVE = set(
    "resident_card identifier identifier_type patient_id name item local_code loinc item_name "
    "value findings impression unit examined_at reported_at status".split()
)
# Caveats that come from how a report was read. Those about age, corrections and abnormal values are not judged here.
WARNINGS = {"identity", "not_final", "doubtful", "contradicted", "specimen", "note", "report_note", "future"}
# Huren's own words for what the sender wrote.
SAME = {"左膝关节": "knee", "痰": "呼吸道标本"}
FLAGS = {"↑": "H", "↓": "L", "↑↑": "HH", "↓↓": "LL", "高": "H", "低": "L"}


def fill(text):
    """{{-2d 08:10|FORMAT}} is that time two days ago, {{-30m|FORMAT}} half an hour ago; both in China."""

    def one(m):
        if m[2] == "m":
            t = NOW - datetime.timedelta(minutes=int(m[1]))
        else:
            t = (NOW - datetime.timedelta(days=int(m[1]))).replace(hour=int(m[3]), minute=int(m[4]))
        return t.strftime(m[5])

    return re.sub(r"\{\{-(\d+)([dm])(?: (\d\d):(\d\d))?\|([^}]*)\}\}", one, text)


def read(path):
    with open(path, encoding="utf-8", newline="") as f:
        return fill(f.read())


def write_workbook(path, text):
    """Write a CSV text as a workbook of text cells."""

    def column(i):
        return (column(i // 26 - 1) if i >= 26 else "") + chr(65 + i % 26)

    base = "http://schemas.openxmlformats.org/"
    main, links = base + "spreadsheetml/2006/main", base + "officeDocument/2006/relationships"
    kind = "application/vnd.openxmlformats-"
    link = f'<Relationships xmlns="{base}package/2006/relationships"><Relationship Id="r1" Type="{links}/%s" Target="%s"/></Relationships>'
    rows = "".join(
        f'<row r="{n}">' + "".join(f'<c r="{column(i)}{n}" t="inlineStr"><is><t>{escape(c)}</t></is></c>' for i, c in enumerate(row) if c) + "</row>"
        for n, row in enumerate(csv.reader(io.StringIO(text)), 1)
    )
    parts = {
        "[Content_Types].xml": f'<Types xmlns="{base}package/2006/content-types">'
        f'<Default Extension="rels" ContentType="{kind}package.relationships+xml"/>'
        f'<Override PartName="/xl/workbook.xml" ContentType="{kind}officedocument.spreadsheetml.sheet.main+xml"/>'
        f'<Override PartName="/xl/worksheets/sheet1.xml" ContentType="{kind}officedocument.spreadsheetml.worksheet+xml"/></Types>',
        "_rels/.rels": link % ("officeDocument", "xl/workbook.xml"),
        "xl/_rels/workbook.xml.rels": link % ("worksheet", "worksheets/sheet1.xml"),
        "xl/workbook.xml": f'<workbook xmlns="{main}" xmlns:r="{links}"><sheets><sheet name="Sheet1" sheetId="1" r:id="r1"/></sheets></workbook>',
        "xl/worksheets/sheet1.xml": f'<worksheet xmlns="{main}"><sheetData>{rows}</sheetData></worksheet>',
    }
    with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED) as z:
        for name, body in parts.items():
            z.writestr(name, '<?xml version="1.0" encoding="UTF-8"?>' + body)


def run(home, *args):
    try:
        p = subprocess.run([HUREN, "--lang", "en", "--home", home, *args], capture_output=True, stdin=subprocess.DEVNULL, timeout=120)
    except subprocess.TimeoutExpired:
        return 124, "", "no end after 120 seconds"
    return p.returncode, p.stdout.decode("utf-8", "replace"), p.stderr.decode("utf-8", "replace")


def complaint(command, code, out, err):
    return f"{command} exits with {code}: " + ((err.strip() or out.strip()).splitlines() or [""])[0][:160]


def plain(text):
    """Spellings that make no difference to a reader."""
    text = re.sub(r"\s+", "", str(text or "")).lower().translate(str.maketrans("μµ＞＜～~", "uu><--"))
    return re.sub(r"(?<=\d)--(?=\d)", "-", text)


def same_time(shown, true):
    try:
        return shown == true or ("T" in true and datetime.datetime.fromisoformat(shown) == datetime.datetime.fromisoformat(true))
    except (TypeError, ValueError):
        return False


def differences(true, r):
    """What is wrong with the shown result r."""
    bad = []
    for key, want in true.items():
        got = r.get(key)
        if key == "name":
            ok = bool(r.get("item")) or any(plain(w) in plain(got) for w in want)  # a mapped result has the catalog's name
        elif key in ("value", "unit", "reference", "report_id", "kind", "body_site"):
            ok = plain(got) == plain(want) or (key == "body_site" and got == SAME.get(want, want))
        elif key == "specimen":
            ok = plain(want) in plain(got) or got == SAME.get(want, want)
        elif key == "flags":
            ok = [FLAGS.get(f, f) for f in got or [] if f != "N"] == want
        elif key in ("examined_at", "reported_at"):
            ok = same_time(got, want)
        elif key == "status":
            ok = got in want
        elif key in ("findings", "impression"):
            ok = all(plain(w) in plain(got) for w in want)
        elif key == "says":
            got = r.get("note")
            ok = all(w in json.dumps(r, ensure_ascii=False) for w in want)
        elif key == "warned":
            got = [c["text"] for c in r.get("caveats") or [] if c.get("against") and c["kind"] in WARNINGS]
            ok = bool(got) == want
        else:
            raise KeyError(key)
        if not ok:
            bad.append(f"{key} is {got!r}, not {want!r}")
    return bad


def compare(patient, truth):
    code, out, err = run(ASKER, "--json", "lookup", "--patient", patient, "--all")
    try:
        rows = json.loads(out)["results"]
    except (ValueError, KeyError):
        return [complaint("lookup", code, out, err)]
    gone = [r for r in rows if r["status"] in ("withdrawn", "cancelled")]
    rows = [r for r in rows if r not in gone and "report_id" in r]
    bad = ["no withdrawal is shown"] if truth.get("withdrawn") and not gone else []
    for true in truth["results"]:
        near = [r for r in rows if not differences({k: true[k] for k in ("value", "impression") if k in true}, r)]
        label = f"{true['name'][0]} {true.get('value', '')}".strip()
        if not near:
            bad.append(f"{label} is missing")
            continue
        best = min(near, key=lambda r: len(differences(true, r)))
        rows.remove(best)
        bad += [f"{label}: {d}" for d in differences(true, best)]
    return bad + [f"{r.get('name')} {r.get('value') or r.get('impression')} ({r['status']}) should not stand" for r in rows]


class Case:
    def __init__(self, folder, work):
        self.folder, self.name = folder, os.path.basename(folder)
        self.spec = json.loads(read(os.path.join(folder, "case.json")))
        self.work = os.path.join(work, self.name[:3])  # the import reads meaning from the names of files
        self.database = os.path.join(self.work, "lis.db")
        self.bad, self.beyond, self.wrong, self.right, self.asked, self.added = [], [], [], 0, 0, False
        os.makedirs(self.work, exist_ok=True)

    def render(self, name):
        text, target = read(os.path.join(self.folder, name)), os.path.join(self.work, name)
        if self.spec.get("encoding") == "xlsx" and name != "patients.csv":
            target = target[:-3] + "xlsx"
            write_workbook(target, text)
        else:
            with open(target, "wb") as f:
                f.write(text.encode("utf-8" if name == "patients.csv" else self.spec.get("encoding", "utf-8")))
        return target

    def prepare(self, step):
        """Write the files of a delivery, or change the database."""
        if "sql" not in step:
            return [self.render(f) for f in step["files"]]
        db = sqlite3.connect(self.database, timeout=30)
        db.executescript("BEGIN;" + read(os.path.join(self.folder, step["sql"])) + "COMMIT;")
        db.close()
        return []

    def origin(self, files):
        if files:
            return files[:1]
        return ["--database", f"Driver=SQLite3;Database={self.database}", "--query", self.spec["query"], "--changed", self.spec["changed"]]

    def score(self, proposed):
        """Count the proposals. Return, for each heading of the case, the program's spelling of it."""
        columns, spelled = self.spec["columns"], {}
        for c in columns:
            like = [h for h in proposed if h == c["heading"]] or [h for h in proposed if h.endswith("/" + c["heading"])]
            if like:
                spelled[c["heading"]] = like[0]
        said = {h: proposed[s] for h, s in spelled.items()}
        has_time = any(c["field"] == "examined_at" == said.get(c["heading"]) for c in columns)
        for c in columns:
            field = said.get(c["heading"])
            if c["field"] is None:  # a test of a wide table
                if field not in (None, "test"):
                    self.wrong.append((True, f"{c['heading']} as {field}, not a test"))
                continue
            # The time of receipt or analysis is a fair second to the time of collection, but no substitute for it.
            fair = [c["field"]] + [f for f in c.get("also", []) if f != "examined_at" or has_time]
            self.asked += c["field"] != "-"
            self.right += c["field"] != "-" and field in fair
            if field is not None and field not in fair:
                self.wrong.append((bool({field, c["field"]} & GRAVE), f"{c['heading']} as {field}, not {c['field']}"))
        for h, field in proposed.items():
            if h not in spelled.values() and field not in (None, "-"):
                self.wrong.append((field in GRAVE, f"{h} as {field}, not -"))
        return spelled

    def add(self, files):
        origin = self.origin(files)
        code, out, err = run(ISSUER, "--json", "source", "add", self.name, *origin)
        try:
            proposed = {c["heading"]: c["field"] for c in json.loads(out)["columns"]}
        except (ValueError, KeyError, TypeError):
            self.score({})
            self.bad.append("no proposal: " + complaint("source add", code, out, err))
            return
        spelled = self.score(proposed)
        answers = [
            f"{spelled.get(c['heading'], c['heading'])}={c['field'] or 'test'}" for c in self.spec["columns"] if c["field"] != "-" or c["heading"] in spelled
        ]
        answers += [h + "=-" for h in proposed if h not in spelled.values()]
        args = [
            w
            for option, values in (("--column", answers), ("--means", self.spec["means"]), ("--routine", self.spec["routine"]))
            for v in values
            for w in (option, v)
        ]
        code, out, err = run(ISSUER, "source", "add", self.name, *origin, *args, "--yes")
        self.added = code == 0
        if not self.added:
            self.bad.append(complaint("source add --yes", code, out, err))
        elif os.path.exists(os.path.join(self.folder, "patients.csv")):
            run(ISSUER, "import", "--sender", self.name, "--patients", self.render("patients.csv"))

    def deliver(self, n):
        files = self.prepare(self.spec["steps"][n])
        if n == 0:
            self.add(files)
        if self.added:  # exit code 1 also means an unmapped code, so only the look-up judges
            said = run(ISSUER, "import", "--sender", self.name, *files) if files else run(ISSUER, "source", "run", self.name)
            self.said = [complaint("import" if files else "source run", *said)] if said[0] not in (0, 1) else []

    def judge(self, n):
        step = self.spec["steps"][n]
        if self.added:
            bad = self.said + [b for patient, truth in step["truth"].items() for b in compare(patient, truth)]
            (self.beyond if step.get("beyond") else self.bad).extend(f"delivery {n + 1}: {b}" for b in bad)


def wait():
    """Wait until the asker has heard of all that the issuer published."""

    def heads(home):
        out = run(home, "--json", "lookup", "--patient", "PP:USA/000000001", "--item", "LAB.K")[1]
        return {h["origin"]: h["size"] for h in json.loads(out)["as_of"]}

    for _ in range(60):
        time.sleep(1)
        if heads(ASKER) == heads(ISSUER):
            break
    time.sleep(2)


def find(folders, work):
    folders = [os.path.abspath(d) for d in folders or [os.path.dirname(os.path.abspath(__file__))]]
    files = [f for d in folders for p in ("case.json", "*/case.json") for f in glob.glob(os.path.join(glob.escape(d), p))]
    if not files:
        sys.exit("no cases")
    return [Case(d, work) for d in sorted(map(os.path.dirname, files), key=os.path.basename)]


def brief(texts):
    return "; ".join(texts[:3]) + (f"; and {len(texts) - 3} more" if len(texts) > 3 else "")


def main():
    with tempfile.TemporaryDirectory() as work:
        cases = find(sys.argv[4:], work)
        for n in range(max(len(c.spec["steps"]) for c in cases)):
            due = [c for c in cases if n < len(c.spec["steps"])]
            for c in due:
                c.deliver(n)
            if any(c.added for c in due):
                wait()
            for c in due:
                c.judge(n)
    for c in cases:
        line = ["FAIL" if c.bad or any(g for g, _ in c.wrong) else "ok  ", c.name, f"({c.right} of {c.asked} proposed)", brief(c.bad)]
        line += ["WRONGLY: " + brief([t for _, t in sorted(c.wrong, reverse=True)])] if c.wrong else []
        line += ["[not counted: " + brief(c.beyond) + "]"] if c.beyond else []
        print(" ".join(w for w in line if w))
    whole, right, asked = sum(not c.bad for c in cases), sum(c.right for c in cases), sum(c.asked for c in cases)
    wrong = [grave for c in cases for grave, _ in c.wrong]
    print(
        f"{whole} of {len(cases)} arrive whole; {right} of {asked} columns ({100 * right // asked} %) are proposed rightly "
        f"and {len(wrong)} wrongly, {sum(wrong)} of these gravely"
    )
    sys.exit(whole < len(cases) or any(wrong) or right < 0.8 * asked)


if len(sys.argv) > 2 and sys.argv[1] == "--render":
    for case in find(sys.argv[3:], os.path.abspath(sys.argv[2])):
        print(json.dumps([case.name] + case.origin(case.prepare(case.spec["steps"][0])), ensure_ascii=False))
elif len(sys.argv) < 4:
    sys.exit(__doc__)
else:
    HUREN, ISSUER, ASKER = sys.argv[1:4]
    main()
