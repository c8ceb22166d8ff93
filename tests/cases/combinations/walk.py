#!/usr/bin/env python3
"""A seeded random walk over real nodes, with a model of what stands.

usage: walk.py HUREN CHECKOUT SEED [--steps N] [--replication index|full] [--without OP,OP...]

h1 issues panels of two results.  After each step h2 must see exactly what stands, and must have been told of what changed.
At the end the regulator's audit must accuse nobody.  Exit: 0 no fault, 1 a fault (the steps are printed), 2 it could not be tried.
"""
import argparse
import datetime
import json
import os
import random
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time

WEIGHTS = dict(publish=6, hold=2, correct=5, withdraw=2, resend=4, release=1, move=2, erase=1, backup=2, restore=2, kill=1, outcome=2, rotate=0.5, epoch=0.5)
ITEMS = {"LAB.K": "2823-3^钾^LN", "LAB.NA": "2951-2^钠^LN"}
PATIENTS = range(1, 5)
p = argparse.ArgumentParser()
p.add_argument("huren", type=os.path.abspath)
p.add_argument("checkout", type=os.path.abspath)
p.add_argument("seed", type=int)
p.add_argument("--steps", type=int, default=40)
p.add_argument("--replication", default="index")
p.add_argument("--without", default="")
args = p.parse_args()
sys.dont_write_bytecode = True
sys.path.insert(0, args.checkout + "/tests/e2e/lib")
from messages import CHINA, card  # noqa: E402

dice, work = random.Random(args.seed), tempfile.mkdtemp(prefix="huren-walk.")
A, env = work + "/a", dict(os.environ, HUREN=args.huren, LC_ALL="C.UTF-8", HR_HTTP="no", HR_MLLP="no", HR_REPLICATION=args.replication)
reports, sent, steps, erased = [], [], [], set()  # sent: (file, options)
owner = {n: n for n in PATIENTS}  # the hospital's number -> whose it is
backups = []  # Each has the number of messages before it, and the releases then.


class Fault(Exception):
    pass


def alliance(*a):
    subprocess.run([args.checkout + "/scripts/alliance.sh", *a], env=env, check=True, capture_output=True)


def run(home, *a, codes=(0,)):
    r = subprocess.run([args.huren, "--home", f"{A}/{home}", "--json", *a], env=env, capture_output=True, text=True, stdin=subprocess.DEVNULL)
    if r.returncode not in codes:
        raise Fault(f"{home}: {' '.join(a)}: exit {r.returncode}: {(r.stdout + r.stderr)[:400]}")
    return [json.loads(one) for one in r.stdout.splitlines() if one.startswith("{")]


def soon(test, what, seconds=25):
    end = time.monotonic() + seconds
    while not test():
        if time.monotonic() > end:
            raise Fault(what())
        time.sleep(0.25)


def network(home):
    return run(home, "status", codes=(0, 1))[0]["networks"][0]


def size(home):
    return sum(one["size"] for one in network(home)["logs"] if one["origin"].endswith("/h1/pub"))


def signs():
    soon(lambda: all(g["state"] == "open" for g in network("h1")["signing"].values()), lambda: "h1 does not sign again", 100)


def heard():
    return sum(r["side"] == "heard" for r in run("h2", "recall", "list", codes=(0, 1)))


def members(who, line):
    a = A + "/authority"
    text = open(a + "/members.yaml").read()
    v = int(re.search(r"^version: (\d+)", text, re.M)[1])
    text = re.sub(r"^version: .*\n(previous: .*\n)?", f"version: {v + 1}\nprevious: members-{v}.charter\n", text, flags=re.M)
    if line:
        text = re.sub(rf"(joins/{who}.join\n)(    {line.split()[0]} .*\n)?", rf"\1    {line}\n", text)
    open(a + "/members.yaml", "w").write(text)
    new = f"{a}/members-{v + 1}.charter"
    run("authority", "charter", "build", "members", a + "/members.yaml", "-o", new)
    run("authority", "charter", "sign", new, "--key", a + "/li.key")
    run("authority", "charter", "adopt", new)
    for h in ("h1", "h2"):
        soon(lambda: network(h)["charter"]["members"]["version"] == v + 1, lambda: h + " gets no charter")


def now():
    time.sleep(1 - time.time() % 1)  # each message has a second of its own
    return datetime.datetime.now(CHINA).strftime("%Y%m%d%H%M%S")


def send(r, status, items, options=()):
    at, name = now(), f"{work}/{len(sent)}.hl7"
    r.setdefault("examined", at)
    lines = [
        f"MSH|^~\\&|LIS|HOSP|HUREN|HUB|{at}||ORU^R01|M{len(sent)}|P|2.5.1||||||UNICODE UTF-8",
        f"PID|1||70000{r['number']}^^^HIS^PI~{card(owner[r['number']])}^^^^NI||欧阳测试",
        f"OBR|1||{r['id']}|24321-2^电解质^LN|||{r['examined']}|||||||||||||||{at}||CH|{status}",
    ]
    lines += [f"OBX|{i + 1}|NM|{ITEMS[k]}||{r['values'][k]}|mmol/L|||||{status}" for i, k in enumerate(items)]
    open(name, "w", encoding="utf-8").write("\r".join(lines) + "\r")
    sent.append((name, options))
    run("h1", "import", *options, name)


def value(item):
    return f"{4 if item == 'LAB.K' else 140}.{len(sent):03}"


def lookup(n):
    return run("h2", "lookup", "--patient", "RI:" + card(n), "--item", "LAB.K", "--item", "LAB.NA", codes=(0, 1, 2))[0]["results"]


def given(r):
    return r["stands"] and (not r["held"] or r["released"])


def check(patients):
    soon(lambda: size("h2") == size("h1"), lambda: "h2 does not get the log of h1")
    for n in patients:
        want = sorted(v for r in reports if owner[r["number"]] == n and given(r) for v in r["values"].values())

        def seen():
            return sorted(r["value"] for r in lookup(n) if r.get("value"))

        soon(lambda: seen() == want, lambda: f"h2 sees {seen()} of patient {n}, what stands is {want}", 12)


def step(op):
    """Returns what was done and the patients concerned, or None if it is not possible now."""
    live = [r for r in reports if r["stands"]]
    r = dice.choice(live) if live else None
    n = dice.choice(PATIENTS)
    if op in ("publish", "hold"):
        r = dict(id=f"R{len(reports)}", number=n, values={k: value(k) for k in ITEMS}, stands=True, held=op == "hold", released=False)
        reports.append(r)
        send(r, "F", ITEMS, ("--hold",) * r["held"])
        return f"{r['id']} of number {n}", [owner[n]]
    if op in ("correct", "withdraw") and r:
        before, relied = heard(), given(r)
        items = dice.sample(list(ITEMS), dice.randint(1, 2)) if op == "correct" else list(ITEMS)
        if op == "correct":
            r["values"].update({k: value(k) for k in items})
        steps.append(f"{op} {r['id']}")
        send(r, "C" if op == "correct" else "X", items)
        r["stands"] = op == "correct"
        if relied and r.get("forgotten"):  # h2 reminds a restored issuer every ten minutes, and after a start
            soon(lambda: size("h2") == size("h1"), lambda: "h2 does not get the log of h1")
            alliance("stop", A + "/h2")
            alliance("start", A + "/h2")
        if relied:
            soon(lambda: heard() > before, lambda: "h2 was given it, and is not told")
        steps.pop()
        return f"{r['id']} {' '.join(items)}", [owner[r["number"]]]
    if op == "resend" and sent:
        i = dice.randrange(len(sent))
        run("h1", "import", *sent[i][1], sent[i][0], codes=(0, 1))
        return f"message {i}", PATIENTS
    if op == "release" and r and r["held"]:
        run("h1", "release", "--patient", "RI:" + card(owner[r["number"]]), "--report", r["id"], "--to", "h2")
        r["released"] = True
        return r["id"], [owner[r["number"]]]
    if op == "move" and r and n != owner[r["number"]] and n not in erased:
        now()
        run("h1", "move", f"70000{r['number']}", "--to", "RI:" + card(n))
        owner[r["number"]] = n
        for x in reports:
            x["released"] &= x["number"] != r["number"]
        for x in reports:  # whether a release goes along is not said anywhere
            if x["number"] == r["number"] and x["held"] and x["stands"]:
                run("h1", "release", "--patient", "RI:" + card(n), "--report", x["id"], "--to", "h2", "--withdraw")
        return f"number {r['number']} to patient {n}", PATIENTS
    if op == "erase" and r:
        n = owner[r["number"]]
        soon(lambda: network("h1")["recalls"]["outstanding"] == 0, lambda: "a recall is not acknowledged")
        run("h1", "erase", "--patient", "RI:" + card(n), "--reason", "wish", "--yes")
        erased.add(n)
        for x in reports:
            x["stands"] &= owner[x["number"]] != n
        return f"patient {n}", [n]
    if op == "backup":
        run("h1", "backup", work + "/backup", "--unencrypted")
        backups.append((len(sent), {x["id"] for x in reports if x["released"]}))
        return "", []
    if op == "restore" and backups:  # as `huren help restore` says
        soon(lambda: size("regulator") == size("h1"), lambda: "the regulator does not get the log")
        time.sleep(2)
        alliance("stop", A + "/h1")
        shutil.move(A + "/h1", lost := tempfile.mkdtemp(dir=work) + "/h1")
        run("h1", "restore", work + "/backup")
        for seed in os.listdir(lost):
            if seed.startswith("seed-"):
                shutil.copy2(f"{lost}/{seed}", A + "/h1")  # from the safe
        alliance("start", A + "/h1")
        signs()
        soon(
            lambda: network("h1")["charter"] and network("h1")["charter"]["members"]["version"] == network("h2")["charter"]["members"]["version"],
            lambda: "h1 gets no charter",
        )
        for name, options in sent[backups[-1][0]:]:
            run("h1", "import", *options, name, codes=(0, 1))
        for x in reports:  # releases are made again by hand
            x["forgotten"] = True
            if x["held"] and x["stands"]:
                run(
                    "h1",
                    "release",
                    "--patient",
                    "RI:" + card(owner[x["number"]]),
                    "--report",
                    x["id"],
                    "--to",
                    "h2",
                    *["--withdraw"] * (not x["released"]),
                    codes=(0, 1),
                )
        members("h1", "linked: [%s]" % ", ".join(sorted({one["origin"] for h in ("h1", "regulator") for one in network(h)["logs"] if "/h1/exch/" in one["origin"]})))
        return f"and messages from {backups[-1][0]} again", PATIENTS
    if op == "kill":
        h = dice.choice(("h1", "h2"))
        os.kill(int(open(f"{A}/{h}/serve.pid").read()), signal.SIGKILL)
        time.sleep(0.3)
        alliance("start", f"{A}/{h}")
        signs()
        return h, PATIENTS
    if op == "outcome" and r and given(r):
        name = next(x for x in lookup(owner[r["number"]]) if x.get("value"))["decisions"][0]["decided"]
        undo = dice.random() < 0.5
        for what in ["recognized"] + ["undone"] * undo:
            run("h2", "outcome", name, what)
        return r["id"] + " undone" * undo, []
    if op == "rotate":
        run("h1", "keys", "rotate")
        shutil.copy(A + "/h1/join", A + "/authority/joins/h1.join")
        members("h1", "")
        signs()
        return "", PATIENTS
    if op == "epoch" and network("h1")["network_keys"] == 1:
        members("h3", "left: " + str(datetime.datetime.now(CHINA).date()))
        alliance("stop", A + "/h3")
        return "h3 leaves", PATIENTS


code = 2
try:
    env["HR_WITNESSES"] = "2"
    alliance("up", A, "3")
    ops = [op for op in WEIGHTS if op not in args.without.split(",")]
    while len(steps) < args.steps:
        op = dice.choices(ops, [WEIGHTS[o] for o in ops])[0]
        if done := step(op):
            steps.append(f"{op} {done[0]}")
            check(done[1])
    op = "audit"
    time.sleep(4)
    for what in ("verify", "replay", "reconcile"):
        run("regulator", "audit", what)
    for h in ("h1", "h2"):
        run(h, "audit", "verify")
    run("regulator", "recall", "overdue", "--hours", "0")
    print(f"seed {args.seed}: no fault in {len(steps)} steps")
    code = 0
except Fault as fault:
    print(*(f"{i + 1:3} {s}" for i, s in enumerate(steps)), f"seed {args.seed}: FAULT at step {len(steps)} ({op}): {fault}", sep="\n")
    code = 1
finally:
    if os.path.isdir(A):
        alliance("down", A)
    print("kept:", work) if os.environ.get("HR_KEEP") else shutil.rmtree(work)
sys.exit(code)
