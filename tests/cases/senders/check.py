#!/usr/bin/env python3
"""check.py HUREN ISSUER_HOME ASKER_HOME [FOLDER]...

Import every case of the folders (default: this one) at the issuer, look it up at the asker, compare
with NAME.expect. Both daemons run. codemap.csv is copied to the issuer's home. Each case has people of its own; a second run needs a fresh alliance.

Files of a case, in the order of their names: .hl7, .csv, .json and .xml are imported, .live is sent over MLLP to the
address that `huren status` shows, .retry runs `huren import --retry`. @@LARGE@@ in a file stands for
17 MiB of base64.

NAME.expect has one JSON object a line. With "lookup" (patient) and "item", and "name" if the asker knows it:
  values     exactly these stand, whatever is marked
  has        these stand, among others
  wary       these are not there, or marked as doubtful or not final, not suggested, and below those of `has`
  suggested  exactly these are preselected
  clear      no result is contradicted or in doubt (true), or each is (false)
  says       {value: [texts]}: what is shown with this value has these texts; "*" is any value
  never      these texts are nowhere in the answer
  field      {value: {field: text}}
  time       {value: time of sampling}; or_held: it may also be missing, if import named a reason
  marked     {value: whether the recognition mark stands}
  verdict    {value: verdict}
  unseen     true: the answer says that the issuer holds results whose codes are not mapped
With "told": texts that `huren import` or `huren import --unmapped` prints for the files of the case."""
import datetime
import glob
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import time

HUREN, ISSUER, ASKER = sys.argv[1:4]
HERE = os.path.dirname(os.path.abspath(__file__))
FOLDERS = sys.argv[4:] or [HERE]
MAP = os.path.join(HERE, "codemap.csv")


def run(home, *args):
    p = subprocess.run([HUREN, "--lang", "en", "--home", home, *args], capture_output=True)
    return p.stdout.decode("utf-8", "replace"), p.stderr.decode("utf-8", "replace")


def send_live(text):
    """Send each message in a frame of its own, and wait for its answer."""
    host, port = json.loads(run(ISSUER, "--json", "status")[0])["listen"]["mllp"].rsplit(":", 1)
    said = ""
    with socket.create_connection((host, int(port)), timeout=20) as s:
        for message in text.split(b"\rMSH|"):
            message = message if message.startswith(b"MSH|") else b"MSH|" + message
            s.sendall(b"\x0b" + message.rstrip(b"\r") + b"\r\x1c\r")
            answer = b""
            while b"\x1c\r" not in answer:
                part = s.recv(65536)
                if not part:
                    break
                answer += part
            said += answer.decode("utf-8", "replace")
    return said


def take(path, folder):
    """Give a file to the issuer; return what it said."""
    with open(path, "rb") as f:
        text = f.read().replace(b"@@LARGE@@", b"QUJD" * (17 << 18))
    if path.endswith(".retry"):
        return "".join(run(ISSUER, "import", "--retry", "--map", MAP))
    if path.endswith(".live"):
        return send_live(text)
    copy = os.path.join(folder, os.path.basename(path))
    with open(copy, "wb") as f:
        f.write(text)
    said = "".join(run(ISSUER, "import", "--sender", "LIS", "--map", MAP, copy))
    said += "".join(run(ISSUER, "import", "--unmapped", "--sender", "LIS", "--map", MAP, copy))
    os.remove(copy)
    return said


def plain(value):
    return (value or "").replace("＞", ">").replace("＜", "<")


def is_doubted(r):
    return bool(r.get("contradicted") or r.get("doubtful") or r.get("disputed") or r.get("doubted") or r.get("identity_in_doubt"))


def is_wary(r):
    return not r["preselected"] and (is_doubted(r) or r["status"] not in ("final", "corrected"))


def same_time(a, b):
    try:
        return datetime.datetime.fromisoformat(a) == datetime.datetime.fromisoformat(b)
    except (TypeError, ValueError):
        return False


def look(e, said):
    """Compare one look-up; return what falls short."""
    args = ["lookup", "--patient", e["lookup"], "--item", e["item"]]
    args += ["--name", e["name"]] if "name" in e else []
    answer = run(ASKER, "--json", *args)[0]
    page = run(ASKER, *args)[0]
    try:
        o = json.loads(answer)
    except ValueError:
        return ["no answer: " + answer[:80]]
    rows = [r for r in o["results"] if r["status"] not in ("withdrawn", "cancelled") and "report_id" in r]
    shown = [plain(r["value"]) for r in rows]
    bad = []

    def expect(ok, what):
        if not ok:
            bad.append(what)

    def of(value):
        return [r for r in rows if value == "*" or plain(r["value"]) == value]

    if "values" in e:
        expect(sorted(shown) == sorted(e["values"]), f"shown {shown}, not {e['values']}")
    for v in e.get("has", []):
        expect(v in shown, f"{v} is missing")
    for v in e.get("wary", []):
        expect(all(is_wary(r) for r in of(v)), f"{v} stands unmarked" + (" and is suggested" if any(r["preselected"] for r in of(v)) else ""))
        newer = [shown.index(n) for n in e.get("has", []) if n in shown]
        expect(v not in shown or all(n < shown.index(v) for n in newer), f"{v} stands first")
    if "suggested" in e:
        s = [plain(r["value"]) for r in rows if r["preselected"]]
        expect(s == e["suggested"], f"suggested {s}, not {e['suggested']}")
    if "clear" in e:
        wrong = [plain(r["value"]) for r in rows if is_doubted(r) == e["clear"]]
        expect(rows and not wrong, f"{wrong} {'in doubt' if e['clear'] else 'not in doubt'}")
    for v, texts in e.get("says", {}).items():
        for t in texts:
            found = any(t in json.dumps(r, ensure_ascii=False) for r in of(v))
            expect(found and t in page, f"{v} without {t}" + (" on the page" if found else ""))
    for t in e.get("never", []):
        expect(t not in json.dumps(o["results"], ensure_ascii=False) and t not in page, f"shows {t}")
    for v, fields in e.get("field", {}).items():
        for k, t in fields.items():
            expect(of(v) and all(r.get(k) == t for r in of(v)), f"{v} has {k} {[r.get(k) for r in of(v)]}")
    for v, t in e.get("time", {}).items():
        held = e.get("or_held") and not of(v) and ": not published: " in said
        expect(held or (of(v) and all(same_time(r["examined_at"], t) for r in of(v))), f"{v} at {[r['examined_at'] for r in of(v)]}, not {t}")
    for v, want in e.get("marked", {}).items():
        expect(of(v) and all(bool(r["marks"]) == want for r in of(v)), f"{v} has marks {[r['marks'] for r in of(v)]}")
    for v, want in e.get("verdict", {}).items():
        got = [r["decisions"][0]["verdict"] for r in of(v) if r["decisions"]]
        expect(got and all(g == want for g in got), f"{v} is {got}, not {want}")
    if e.get("unseen"):
        expect(any(u["why"] == "unmapped" for u in o["unseen"]), "nobody is named as holding unmapped results")
    return bad


def heads(home):
    """How many entries of each log a home knows."""
    o = json.loads(run(home, "--json", "lookup", "--patient", "PP:USA/000000001", "--item", "LAB.K")[0])
    return {h["origin"]: h["size"] for h in o["as_of"]}


def wait():
    """Wait until the asker has heard of all that the issuer published."""
    for _ in range(60):
        time.sleep(1)
        if heads(ASKER) == heads(ISSUER):
            break
    time.sleep(2)


def main():
    cases = sorted((f[:-7] for d in FOLDERS for f in glob.glob(os.path.join(d, "*.expect"))), key=os.path.basename)
    said = {}
    shutil.copy(MAP, os.path.join(ISSUER, "codemap.csv"))  # for what is sent live
    with tempfile.TemporaryDirectory() as folder:
        for c in cases:
            files = sorted(f for f in glob.glob(glob.escape(c) + ".*") if not f.endswith(".expect"))
            said[c] = "".join(take(f, folder) for f in files)
    wait()
    short = 0
    for c in cases:
        bad = []
        with open(c + ".expect", encoding="utf-8") as f:
            for line in f:
                if line.startswith("#") or not line.strip():
                    continue
                e = json.loads(line)
                if "lookup" in e:
                    bad += [f"{e['item']}: {b}" for b in look(e, said[c])]
                bad += [f"import does not say {t}" for t in e.get("told", []) if t not in said[c]]
        short += bool(bad)
        print("FAIL" if bad else "ok  ", os.path.basename(c), "; ".join(bad))
    print(short, "of", len(cases), "fail")
    sys.exit(short > 0)


main()
