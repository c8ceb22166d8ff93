#!/usr/bin/env python3
"""check.py HUREN ISSUER_HOME ASKER_HOME: import every case at the issuer (daemon running),
look it up at the asker, compare with NAME.expect.  Each case has people of its own; a second
run needs a fresh alliance."""
import glob
import json
import os
import subprocess
import sys
import time

B, I, A = sys.argv[1:4]
D = os.path.dirname(os.path.abspath(__file__)) + "/"


def run(home, *a):
    p = subprocess.run([B, "--home", home, *a], capture_output=True)
    return p.returncode, p.stdout.decode("utf-8", "replace"), p.stderr.decode("utf-8", "replace")


def values(e):
    o = run(A, "--json", "lookup", "--patient", e["lookup"], "--item", e["item"])[1]
    try:
        rs = json.loads(o)["results"]
    except Exception:
        return ["?" + o[:80]]
    return sorted(r["value"] or "" for r in rs if r["status"] not in ("withdrawn", "cancelled") and r["value"])


def norm(v):
    return sorted(x.replace("＞", ">").replace("＜", "<") for x in v)


def dry(files):
    out = []
    for f in files:
        out += [json.loads(one) for one in run(I, "--json", "import", "--dry-run", "--sender", "LIS", "--map", D + "codemap.csv", f)[1].splitlines()]
    return out


cases = sorted(f[:-7] for f in glob.glob(D + "*.expect"))
files = {c: sorted(f for f in glob.glob(c + ".*") if not f.endswith(".expect")) for c in cases}
for c in cases:
    for f in files[c]:
        run(I, "import", "--sender", "LIS", "--map", D + "codemap.csv", f)
time.sleep(6)
bad = 0
for c in cases:
    said = []
    ok = True
    for one in open(c + ".expect", encoding="utf-8"):
        if one.startswith("#"):
            continue
        e = json.loads(one)
        if "lookup" in e:
            g = values(e)
            k = norm(g) == norm(e["values"])
            said.append(f"{e['item']} {g} want {e['values']}")
        elif "either" in e:
            k = any(all(norm(values(x)) == norm(x["values"]) for x in way) for way in e["either"])
            said.append("either way" if k else str([values(x) for x in e["either"][0]]))
        else:
            w = e["dry"]
            rs = dry(files[c])
            k = True
            if "no_action" in w:
                k = all(r["action"] != w["no_action"] for r in rs)
                said.append(str([r["action"] for r in rs]))
            if "name" in w:
                k = all(r["patient"]["name"] == w["name"] for r in rs)
                said.append(str([r["patient"]["name"] for r in rs]))
            if "held_or_no" in w:
                k = all(r.get("held") or r["action"] == "hold" or not any(w["held_or_no"] in i["name"] for i in r["items"]) for r in rs)
                said.append(str([r["action"] for r in rs]))
            if "item" in w:
                it = [i for r in rs for i in r["items"] if i["value"] == w["item"]]
                k = bool(it) and all(it[0].get(x) == w[x] for x in w if x != "item")
                said.append(str([{x: i.get(x) for x in w if x != "item"} or i["value"] for i in it]))
        ok = ok and k
    mark = "look" if not said else "ok  " if ok else "FAIL"
    bad += mark == "FAIL"
    print(mark, os.path.basename(c), "; ".join(said))
print(bad, "fail")
