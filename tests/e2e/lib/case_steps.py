"""Short steps for the cases of tests/cases/known and their like, which need the fixture `fresh_steps`.

A home is named "h1", and a clinic that h1 hosts "h1:h3".  The authority runs only while an official acts."""
import base64
import datetime
import glob
import json
import os
import re
import shutil
import sqlite3
import subprocess
import tempfile
import time

from harness import HUREN, WORK
from messages import CHINA, card
from network import RI
from nodes import objects, run_command

work = WORK + "/story"
A = work + "/a"
KEY = ("--key", A + "/authority/li.key")
ALONE, PATIENCE = os.environ.get("HR_ALONE"), 60
env, program, homes, G = {}, {}, [], {}


class Wrong(AssertionError):
    pass


class Untried(AssertionError):
    pass


def begin():
    os.mkdir(work)
    for state in env, program, homes, G:
        state.clear()
    env.update(os.environ, HUREN_LOOKUP_TIMEOUT_MS="8000", HR_BEFORE_STOP="")
    G.update(usb=False, second=0, files=0)


def end():
    """Stop the nodes, and move their folder out of the next story's way."""
    try:
        if os.path.isdir(A):
            alliance("down", A)
    finally:
        os.rename(work, tempfile.mkdtemp(prefix=os.environ["PYTEST_CURRENT_TEST"].split("::")[1].split()[0] + ".", dir=WORK))


def meet(step, *a, **k):
    return None if ALONE else step(*a, **k)  # HR_ALONE=1 leaves the trap out


def home(h):
    return f"{A}/{h.split(':')[0]}"


def log(*a):
    with open(work + "/said", "a") as f:
        print(f"{time.time() % 1000:.1f}", *a, file=f)


def alliance(*a, using=HUREN, **more):
    log("alliance", *a)
    run_command(["scripts/alliance.sh", *a], (0,), env={**env, "HUREN": using, **more})


def start(h):
    G["usb"] or alliance("start", home(h), using=program.get(h, HUREN))


def stop(h):
    G["usb"] or alliance("stop", home(h))


def command(h, *a):
    return [program.get(h.split(":")[0], HUREN), "--home", home(h), *(["--member", h.split(":")[1]] if ":" in h else []), *map(str, a)]


def text(h, *a, codes=None):
    r = run_command(command(h, *a), env=env, cwd=work)
    run.code, run.out, run.said = r.returncode, r.stdout, (r.stdout + r.stderr).replace(work + "/", "")
    "status" in a or log("$", h, *a, "->", r.returncode, run.said[: 600 if "lookup" in a else 1500])
    assert not codes or r.returncode in codes, (h, a, run.said)
    return run.said


def run(h, *a, codes=None):
    text(h, "--json", *a, codes=codes)
    return objects(run.out)


def must(h, *a):
    return run(h, *a, codes=(0,))


def said(n=220):
    return " / ".join(run.said.split("\n")).strip(" /")[:n]


def carry():
    for h in homes if G["usb"] else ():
        run(h, "bundle", "exchange", A + "/stick")


def within(test, patience=1):
    end, rounds = time.monotonic() + PATIENCE * patience, 0
    while not (got := test()):
        rounds += 1
        if rounds > 6 if G["usb"] else time.monotonic() > end:
            break
        carry() if G["usb"] else time.sleep(min(0.2 * rounds, 1))
    return got


def soon(test, what, patience=1, error=Wrong):
    if not (got := within(test, patience)):
        raise error(what() if callable(what) else what)
    return got


def need(test, what, patience=2):
    return soon(test, what, patience, Untried)


def network(h):
    return run(h.split(":")[0], "status", codes=(0, 1))[0]["networks"][0]


def size(h, of="h1", kind="pub"):
    return sum(one["size"] for one in network(h)["logs"] if f"/{of}/{kind}" in one["origin"])


def spread(of="h1", *to):
    for h in to or [h for h in homes if h not in (of, "authority")]:
        need(lambda: size(h, of) >= size(of, of), f"{h} does not get the log of {of}")


def signs(h, error=Untried):
    soon(lambda: all(g["state"] == "open" for g in network(h)["signing"].values()), h + " does not sign again", 3, error)


def restart(h):
    stop(h)
    start(h)
    signs(h)


def today(days=0):
    return f"{datetime.datetime.now(CHINA) + datetime.timedelta(days=days):%F}"


def up(n=2, usb=False, using=HUREN, **more):
    year, G["usb"] = int(today()[:4]), usb
    homes[:] = ["authority", *(f"h{i + 1}" for i in range(n)), "regulator"]
    days = [d for y in (year - 1, year) for d in (f"{y}-01-01", f"{y}-07-01") if d <= today()]
    env["HR_QUALITY"] = work + "/quality.csv"
    members = range(1, n + 1 + len(more.get("HR_HOSTED", "").split()))
    open(env["HR_QUALITY"], "w").write(
        "institution,item,organiser,date,passed\n" + "".join(f"h{h},LAB.{i},national,{d},yes\n" for h in members for d in days for i in ("K", "NA"))
    )
    alliance("up", A, str(n), using=using, HR_OFFLINE="1" * usb, **more)
    stop("authority")
    if usb:
        os.mkdir(A + "/stick")
        text("authority", "charter", "export", work + "/charter", codes=(0,))
        for h in homes[1:]:
            must(h, "charter", "adopt", work + "/charter")


def everywhere(kind, but=()):
    v = network("authority")["charter"][kind]["version"]
    for h in homes[1:]:
        h in but or need(lambda: network(h)["charter"][kind]["version"] >= v, f"{h} does not get {kind} {v}")


def official(*a, kind="members", codes=(0,), but=()):
    start("authority")
    signs("authority")
    run("authority", "network", *a, *KEY, codes=codes)
    answer = run.said
    everywhere(kind, but)
    stop("authority")
    return answer


def lose(h):
    stop(h)
    shutil.move(home(h), lost := tempfile.mkdtemp(dir=work) + "/lost")
    return lost


def restore(h, source, *options):  # as the runbook says
    spread(h)
    time.sleep(1.5)
    before = size(h, h)
    lose(h)
    must(h, "restore", source, *options)
    answer = run.said
    start(h)
    signs(h)
    need(lambda: size(h, h) >= before, h + " does not come back")
    return answer


def setting(h, line):
    c = home(h) + "/config.yaml"
    old = open(c).read()
    open(c, "w").write(line + "\n" + old)


def now():  # each message has a second of its own
    if int(time.time()) == G["second"]:
        time.sleep(1.01 - time.time() % 1)
    G["second"] = int(time.time())
    return datetime.datetime.fromtimestamp(G["second"], CHINA).strftime("%Y%m%d%H%M%S")


def ago(days, hour=8):
    return today(-days).replace("-", "") + f"{hour:02}0000"


def iso(at):
    return f"{datetime.datetime.strptime(at, '%Y%m%d%H%M%S'):%F %T}"


def pdf(words, padding=0):
    return f"%PDF-1.4\n1 0 obj<</Title({words})>>endobj\n%{'x' * padding}\ntrailer<</Root 1 0 R>>\n%%EOF\n".encode()


def hl7(report, patient, value, status="F", examined=None, at=None, number=None, file=None, code="2823-3^钾^LN", more=(), interval="3.5-5.3"):
    G["files"] += 1
    name, examined = f"{work}/{G['files']}.hl7", examined or ago(1)
    at = at or (ago(1, 9) if status == "F" and examined == ago(1) else now())
    ids = "~".join([f"{number}^^^HIS^PI"] * bool(number) + [f"{card(patient or 0)}^^^^NI"] * bool(patient))
    rows = [f"NM|{code}||{value}|mmol/L|{interval if '钾' in code else ''}", *more] + [
        f"ED|FILE^报告||^application^pdf^Base64^{base64.b64encode(file or b'').decode()}||"
    ] * bool(file)
    open(name, "w", encoding="utf-8").write(
        "\r".join(
            [
                f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{at}||ORU^R01|M{G['files']}|P|2.5.1||||||UNICODE UTF-8",
                f"PID|1||{ids}||欧阳测试",
                f"OBR|1||{report}|24321-2^电解质^LN|||{examined}|||||||||||||||{at}||CH|{status}",
                *(f"OBX|{i + 1}|{r}||||{status}" for i, r in enumerate(rows)),
                "",
            ]
        )
    )
    return name


def publish(h, *a, **k):
    name = hl7(*a, **k)
    run(h, "import", name, codes=(0, 1))
    return name


def look(h, patient, *more):
    look.answer = o = (run(h, "lookup", "--patient", RI(patient), *(more if {"--all", "--item"} & set(more) else ("--item", "LAB.K", *more))) or [{}])[0]
    look.seen = sorted(r["value"] for r in o.get("results", []) if r.get("value") and "附件" not in r["value"])
    return look.seen


def state():
    o = look.answer
    i = (o.get("items") or [{}])[0]
    return (
        (
            i.get("state"),
            look.seen,
            [r.get("status") for r in o.get("results", []) if not r.get("value")],
            [c["kind"] for c in o.get("caveats", []) + i.get("caveats", [])],
        )
        if o
        else said()
    )


def none_found():
    return state()[:1] == ("nothing_found",) and not state()[3]


def sees(h, patient, *values, error=Wrong):
    soon(lambda: look(h, patient) == sorted(values), lambda: f"{h} sees {state()} of patient {patient}, not {list(values)}", 1, error)


def shown(h, patient, *values):
    sees(h, patient, *values, error=Untried)


def decision(value=None):
    return next(r for r in look.answer["results"] if r.get("decisions") and value in (None, r["value"]))["decisions"][0]["decided"]


def recognizes(h, patient, *values):
    shown(h, patient, *values)
    d = decision(values[0])
    must(h, "outcome", d, "recognized")
    return d


def uses(h):
    return [u for r in run(h, "recall", "list") if r.get("side") == "heard" for u in r.get("uses") or [{}]]


def files(h, patient):  # the hashes of the attachments that a look-up saves
    folder = tempfile.mkdtemp(dir=work)
    look(h, patient, "--all", "--attachments", folder)
    return {f[:64] for f in os.listdir(folder)}


def stored(folder):
    return [f for f in glob.glob(folder + "/**/attachments/*/*", recursive=True)]


def todo(h):
    return text(h, "todo")


def erase(h, patient):
    now()
    run(h, "erase", "--patient", RI(patient), "--reason", "wish", "--yes", codes=(0, 1))


def sql(statement, *values):
    with sqlite3.connect(work + "/lis.db", timeout=20) as db:
        db.execute(statement, values)


def row(
    report, patient, value, status="2", examined=None, changed=None, number="", file=None, held="no", test="钾", issuer=None
):  # puts a result into the laboratory's database
    changed = iso(changed or now())
    G.setdefault("table", 0) or sql(
        "CREATE TABLE IF NOT EXISTS jg (bgdh TEXT, blh TEXT, sfzh TEXT, cjsj TEXT, shsj TEXT, bgzt TEXT, xmmc TEXT, jg TEXT, dw TEXT, bm TEXT, attachment BLOB, jgdm TEXT, gxsj TEXT, PRIMARY KEY (bgdh, xmmc))"  # noqa: E501
    )
    sql(
        "INSERT OR REPLACE INTO jg VALUES (?,?,?,?,?,?,?,?,?,?,?,?,?)",
        report,
        number,
        card(patient) if patient else "",
        iso(examined or ago(1)),
        changed,
        status,
        test,
        value,
        "mmol/L",
        held,
        file,
        issuer,
        changed,
    )


def source(h, *more, name="lis"):
    columns = "bgdh=report_id blh=patient_id sfzh=resident_card cjsj=examined_at shsj=reported_at bgzt=status xmmc=item_name jg=value dw=unit bm=held attachment=attachment jgdm=- gxsj=-"
    columns = dict(c.split("=") for c in columns.split() + [m for m in more if not m.startswith("-")])
    run(
        h,
        "source",
        "add",
        name,
        "--database",
        f"Driver=SQLite3;Database={work}/lis.db",
        "--query",
        "SELECT * FROM jg",
        "--changed",
        "gxsj",
        *(f"--column={k}={v}" for k, v in columns.items()),
        "--means=status:2=final",
        "--means=status:9=withdrawn",
        "--means=held:yes=yes",
        "--means=held:no=no",
        *(m for m in more if m.startswith("-")),
        "--yes",
        codes=(0, 1),
    )


def poll(*options, h="h1", name="lis"):
    return text(h, "source", "run", name, *options)


def preselected():
    return [r["value"] for r in look.answer.get("results", []) if r.get("preselected")]


def listen(h):  # the pages and the API of a home
    port = int(os.environ["HR_PORT"]) + 8 if os.environ.get("HR_PORT") else 0
    setting(h, f"http: 127.0.0.1:{port}")
    restart(h)
    G["token"] = must(h, "token", "new", "--role", "integration")[0]["token"]


def http(h, method, path, body=None, token=True):
    from http.client import HTTPConnection

    url = need(lambda: run(h, "status")[0]["listen"].get("http"), h + " has no pages")
    assert re.match(r"http://127\.0\.0\.1:\d+/?$", url), url
    c = HTTPConnection(url[7:].strip("/"), timeout=60)
    c.request(
        method,
        re.sub("^http://[^/]*", "", path),
        json.dumps(body) if isinstance(body, dict) else body,
        {
            "Accept-Language": "en",
            "Accept": "application/json" if "/api/" in path else "text/html",
            **({"Authorization": "Bearer " + (G["token"] if token is True else token)} if token else {}),
        },
    )
    r = c.getresponse()
    http.status, http.to, answer = r.status, r.headers["Location"], r.read().decode(errors="replace")
    log("http", method, path, r.status, answer[:900] if "/api/" in path else "")
    return answer


def api(h, name, **body):
    return json.loads(http(h, "POST", "/api/v1/" + name, body))


def order(h, patient, *items):  # opens the physician's page; returns the HIS's handle, and a function that accepts every line
    link = api(h, "launch", patient=RI(patient), items=list(items), person="D1", encounter="outpatient", peek=True)
    http(h, "GET", link["url"], token=None)
    path = http.to
    page = http(h, "GET", path, token=None)
    fields = dict(re.findall(r"type=hidden name=(\w+) value=(\w+)", page)) | {f"choice{i}": "accept" for i in range(len(items))}
    return link["page"], lambda: http(h, "POST", path.split("/lookup/")[0] + "/take", "&".join(f"{k}={v}" for k, v in fields.items()), token=None)


def write(name, content):
    path = os.path.join(work, name)
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w", encoding="utf-8", newline="") as f:
        f.write(content)
    return path


def edit(path, old, new):
    content = open(path, encoding="utf-8", newline="").read()
    assert old in content, old
    return write(path, content.replace(old, new))


def hours(n):
    return (datetime.datetime.now(CHINA) - datetime.timedelta(hours=n)).strftime("%Y%m%d%H%M00")


def potassium(report, patient, value, **more):
    return {
        "报告单号": report,
        **({"身份证号": card(patient)} if patient else {}),
        "项目代码": "LAB.K",
        "项目名称": "钾",
        "结果": value,
        "单位": "mmol/L",
        "参考区间": "3.5-5.3",
        "采样时间": iso(ago(1)),
        **more,
    }


def table(name, *rows, title=""):
    return write(name, title + "".join(",".join(r) + "\n" for r in [rows[0], *(r.values() for r in rows)]))


def offered(h, patient, value):
    shown(h, patient, value)
    need(lambda: look(h, patient) and preselected() == [value], lambda: f"{value} is not preselected at first: {state()}")


def not_offered(h, patient, value, why):  # asks as the order page does
    def ended():
        look(h, patient, "--critical")
        return look.answer and not look.answer.get("silent") and value not in preselected()

    spread()
    soon(ended, f"{value} is still preselected; {why}", 0.25)


def hidden_from(h, patient, why):
    spread()
    soon(lambda: not look(h, patient, "--all") and look.answer and not look.answer.get("silent"), lambda: f"{h} still reads {look.seen}; {why}", 0.25)


def waiting(h):
    return len(must(h, "quarantine", "list"))


def launch(h, patient, *items):
    return api(h, "launch", patient=RI(patient), items=list(items), person="D1", encounter="outpatient", peek=True)


def page(h, path):  # the visible text; page.path is where the browser ends up
    while (body := http(h, "GET", path, token=None), http.to)[1]:
        path = http.to
    page.path = path
    return re.sub(r"\s+", " ", re.sub(r"<(style|script).*?</\1>|<[^>]+>", " ", body, flags=re.S))


def govern(*a):
    return text("authority", "network", *a, *KEY)  # in a county without daemons


def members():
    return {r["institution"]: r for r in must("authority", "charter", "show", f"members:{network('authority')['charter']['members']['version']}")[0]["rows"]}


def rotates(h, *more):
    must(h, "keys", "rotate")
    govern("edit", h, "--join", home(h) + "/join", *more)
    need(lambda: run.code == 0, said(), 0)
    carry()
    now()


def with_passport():  # one patient: R1 has her card and her passport, R2 only the passport, and both have her patient number
    must(
        "h1",
        "import",
        edit(hl7("R1", 1, "4.10", number="77001234"), "^^^^NI", "^^^^NI~E22345678^^^^PPN"),
        edit(hl7("R2", 1, "140", number="77001234", code="2951-2^钠^LN"), card(1) + "^^^^NI", (card(1) + "^^^^NI~") * bool(ALONE) + "E22345678^^^^PPN"),
    )
    spread()
    return lambda: [r["value"] for r in run("h2", "lookup", "--patient", "PP:E22345678", "--item", "LAB.NA")[0]["results"] if r.get("value")]


def exported():  # an auditor's export with one recognized result
    up(usb=True, HR_REPLICATION="full")
    carry()
    publish("h1", "R1", 1, "4.10")
    recognizes("h2", 1, "4.10")
    carry()
    must("regulator", "audit", "export", work + "/tables")
    must("regulator", "audit", "export", work + "/tables", "exch", "--check")
    return work + "/tables"


def typed(answers, h, *a):  # runs a command at a terminal, and returns what that shows
    ours, theirs = os.openpty()
    os.write(ours, answers.encode())
    subprocess.run(command(h, *a), env=env, stdin=theirs, stdout=theirs, stderr=theirs, timeout=120)
    os.write(theirs, b"\0")
    shown = b""
    while not shown.endswith(b"\0"):
        shown += os.read(ours, 4096)
    return shown.decode()
