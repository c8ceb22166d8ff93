#!/usr/bin/env python3
"""Load and faults on an alliance, with a model of what each look-up must say.

usage: county.py ALLIANCE SECONDS [--seed N] [--settle SECONDS]

Each patient has one report of one hospital, which is published, corrected or withdrawn.  A look-up may
show a value that the report had since `settle` seconds before it; while one of the two hospitals is
killed, stopped or restored, or cut from the other, any value that it ever had.  It never shows another value, nor two.
An answer that is missing in time is named as such, and is counted and no fault.

At the end all faults stop.  Then all homes must hold the same logs and charter within the time that
is printed, and every look-up must say exactly what the model says."""
import argparse
import collections
import json
import os
import pathlib
import random
import shutil
import signal
import socket
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.dirname(__file__))
import messages  # noqa: E402

HUREN = os.environ["HUREN"]
count = collections.Counter()
failures, lock = [], threading.RLock()


def fail(text):
    with lock:
        failures.append(text)
        print("FAILED:", text, flush=True)


def huren(home, *args, timeout=120):
    """Exit code, output and messages of a command."""
    done = subprocess.run([HUREN, "--home", str(home), *args], capture_output=True, text=True, timeout=timeout)
    return done.returncode, done.stdout, done.stderr


class Hospital:
    def __init__(self, home):
        self.home, self.name = home, home.name
        self.disturbed = 0.0  # until this time; a time in the far future while it is
        self.sent = []        # its messages, as its laboratory system keeps them
        self.left = False
        self.busy = threading.Lock()  # one change at a time
        self.far = f"HR_NETNS_{home.name}" in os.environ  # on the far side of the network

    def pid(self):
        return int((self.home / "serve.pid").read_text())

    def start(self):
        subprocess.run(["bash", "scripts/alliance.sh", "start", str(self.home)], check=True, capture_output=True)


class Report:
    """The values that a patient's report has had: [(begun, acknowledged or None, value, "withdrawn",
    or None: it was never sent)]."""

    def __init__(self, patient, hospital):
        self.patient, self.hospital, self.history = patient, hospital, []

    def allowed(self, begun, quiet, settle):
        """The values that a look-up which began at this time may show; None: no value at all."""
        values = {None}
        for i, (start, acknowledged, value) in enumerate(self.history):
            later = self.history[i + 1][1] if i + 1 < len(self.history) else None
            if quiet and acknowledged and acknowledged < begun - settle:
                values = {value}  # all before it is over
            elif not quiet or later is None or later >= begun - settle:
                values.add(value)
        return values


class County:
    def __init__(self, alliance, seconds, seed, settle):
        self.a, self.settle, self.random = alliance, settle, random.Random(seed)
        self.hospitals = sorted((Hospital(p) for p in alliance.glob("h*") if (p / "seed").exists()),
                                key=lambda h: int(h.name[1:]))
        self.reports, self.over, self.seconds = [], time.time() + seconds, seconds
        self.took = []
        self.cut = 0.0  # until this time the network was in two parts

    def present(self):
        return [h for h in self.hospitals if not h.left]

    # ---- load ----

    def change(self):
        """Publish a new report, or correct or withdraw one, until the hospital acknowledges it."""
        with lock:
            old = [r for r in self.reports if r.history[-1][1] and r.history[-1][2] not in (None, "withdrawn")
                   and not r.hospital.left]
            report = self.random.choice(old) if old and self.random.random() < 0.3 else None
            if report is None:
                report = Report(len(self.reports), self.random.choice(self.present()))
                self.reports.append(report)
                status, value = "F", "%.2f" % self.random.uniform(3.6, 5.2)
                report.history.append([time.time(), None, value])
        h = report.hospital
        with h.busy:
            if h.left:  # meanwhile: a report that was not sent is none
                if not report.history[-1][1]:
                    report.history[-1][1:] = [time.time(), None]
                return
            if report.history[-1][1]:
                status = self.random.choice("CCX")
                value = "%.2f" % self.random.uniform(3.6, 5.2) if status == "C" else "withdrawn"
                report.history.append([time.time(), None, value])
            a = argparse.Namespace(tag="N", value="4.00" if status == "X" else value, status=status, days=2,
                                   charset="utf-8")
            minutes = 9 * 60 + 30 + len(report.history)  # each change is later than the one before
            text = messages.message(report.patient, a).replace("093000", "%02d%02d00" % divmod(minutes, 60))
            h.sent.append(text)
            self.send(h, [text])
            report.history[-1][1] = time.time()
            count["published" if status == "F" else "corrected" if status == "C" else "withdrawn"] += 1

    def send(self, h, texts):
        """As a laboratory system does: again until it is acknowledged."""
        file = self.a / f"{h.name}-{threading.get_ident()}.hl7"
        file.write_text("".join(texts), newline="")
        for _ in range(200):
            code, _, err = huren(h.home, "import", str(file))
            if code == 0:
                return
            if time.time() > h.disturbed:
                fail(f"import at {h.name}: exit {code}: {err[:300]}")
                return
            time.sleep(0.2)
        fail(f"import at {h.name}: never acknowledged: {err[:300]}")

    def seen(self, asker, report):
        """(values shown, names of silent hospitals), or None if the command failed."""
        begun = time.time()
        code, out, err = huren(asker.home, "--json", "lookup", "--patient", "RI:" + messages.card(report.patient),
                               "--item", "LAB.K")
        try:
            o = json.loads(out)
        except ValueError:
            if time.time() > asker.disturbed:
                fail(f"look-up at {asker.name}: exit {code}: {err[:300]}")
            return None
        self.took.append(time.time() - begun)
        # A withdrawn result stays listed as such; without a value, a result was not given in time.
        return ["withdrawn" if r["status"] == "withdrawn" else r["value"] for r in o["results"]], o["silent"]

    def ask(self):
        with lock:
            if not self.reports:
                return
            report = self.random.choice(self.reports[-200:])
            asker = self.random.choice(self.present())
        begun = time.time()
        seen = self.seen(asker, report)
        if seen is None:
            return
        values, silent = seen
        h = report.hospital
        disturbed = max(asker.disturbed, h.disturbed, self.cut if asker.far != h.far else 0)
        quiet = disturbed < begun - self.settle and not h.left
        allowed = report.allowed(begun, quiet, self.settle)
        if not values and "withdrawn" in allowed and h.name in silent:
            values = [None]  # With private summaries, only the issuer can say which test it withdrew.
        count["looked up"] += 1
        count["strictly"] += quiet and len(allowed) == 1
        if len(values) > 1 or any(v is not None and v not in allowed for v in values) or \
                (not values and None not in allowed):
            fail(f"{asker.name} sees {values} of patient {report.patient} of {h.name}, allowed {allowed}, "
                 f"silent {silent}, history {report.history}, now {begun}")
        count["without an answer in time"] += values == [None]

    def work(self):
        while time.time() < self.over and len(failures) < 10:
            try:
                self.change() if self.random.random() < 0.2 else self.ask()
            except Exception as error:  # a thread that ends in silence would hide a fault
                fail(repr(error))

    # ---- faults ----

    def kill(self, h):
        os.kill(h.pid(), signal.SIGKILL)
        time.sleep(self.random.random())
        h.start()

    def stop(self, h):
        pid = h.pid()
        os.kill(pid, signal.SIGSTOP)
        time.sleep(self.random.uniform(1, 6))
        os.kill(pid, signal.SIGCONT)

    def part(self, _):
        """Cut the network in two.  One side waits for answers in vain, the other is told at once."""
        far = ["nsenter", "-t", os.environ["HR_FAR_SIDE"], "-n", "ip"]
        self.cut = time.time() + 1e6
        subprocess.run([*far, "link", "set", "to_near", "down"], check=True)
        time.sleep(self.random.uniform(2, 8))
        subprocess.run([*far, "link", "set", "to_near", "up"], check=True)
        subprocess.run([*far, "route", "replace", "192.0.2.1", "dev", "to_near", "src", "192.0.2.2"], check=True)
        self.cut = time.time()

    def restore(self, h):
        """The home is lost; an old copy comes back, and the laboratory sends everything again."""
        backup = self.a / f"{h.name}.backup"
        if not backup.exists():
            return self.kill(h)
        with h.busy:
            os.kill(h.pid(), signal.SIGKILL)
            time.sleep(0.5)
            shutil.rmtree(h.home)
            code, _, err = huren(h.home, "restore", str(backup))
            if code:
                return fail(f"restore of {h.name}: exit {code}: {err[:300]}")
            h.start()
            shutil.rmtree(backup)
            for _ in range(300):
                _, out, _ = huren(h.home, "--json", "status")
                if json.loads(out)["networks"][0]["signing"]["pub"]["state"] == "open":
                    break
                time.sleep(0.2)
            for text in h.sent:
                self.send(h, [text])

    def disturb(self):
        while time.time() < self.over - 3:
            time.sleep(self.random.uniform(0.5, 2))
            h = self.random.choice(self.present())
            what = self.random.choice([self.kill, self.stop, self.stop] + [self.restore] * (self.seconds >= 60) +
                                      [self.part] * ("HR_FAR_SIDE" in os.environ))
            h.disturbed = time.time() + 1e6 if what != self.part else h.disturbed
            try:
                what(h)
            except Exception as error:
                fail(f"{what.__name__} of {h.name}: {error!r}")
            h.disturbed = time.time() if what != self.part else h.disturbed
            count[what.__name__] += 1

    def new_members(self):
        """One hospital leaves today, another one joins, by one document."""
        a, last, n = self.a / "authority", self.hospitals[-1], len(self.hospitals) + 1
        address = os.environ.get("HR_ADDRESS", "127.0.0.1")
        with socket.socket() as s:
            s.bind((address, 0))
            port = s.getsockname()[1]
        new = Hospital(self.a / f"h{n}")
        commands = [[new.home, "init", "--institution", new.name, "--name", f"Hospital {n}", "--network",
                     "yx-county.hb.cn", "--listen", f"tcp://{address}:{port}"]]
        with last.busy:
            last.left = True
            last.disturbed = 1e12
        rows = (a / "members.yaml").read_text()
        rows = rows.replace("version: 1\n", "version: 2\nprevious: members-1.charter\n", 1)
        here = f"  - join: joins/{last.name}.join\n"
        begin = rows.index(here)
        end = rows.index("  - join:", begin + 1)
        row = rows[begin:end]
        today = time.strftime("%Y-%m-%d", time.gmtime(time.time() + 8 * 3600))
        joined = row.replace(last.name, new.name).replace("[hospital, witness]", "[hospital]")
        rows = rows[:begin] + here + f"    left: {today}\n" + row[len(here):] + joined + rows[end:]
        (a / "members.yaml").write_text(rows)
        commands += [[a, "charter", "build", "members", "members.yaml", "-o", "members-2.charter"],
                     [a, "charter", "sign", "members-2.charter", "--key", "li.key"],
                     [a, "charter", "adopt", "members-2.charter"],
                     [new.home, "charter", "adopt", "root-1.charter", "members-2.charter"]]
        for i, (home, *args) in enumerate(commands):
            done = subprocess.run([HUREN, "--home", str(home), *args], cwd=a, capture_output=True, text=True)
            if done.returncode:
                return fail(f"{args}: exit {done.returncode}: {done.stderr[:300]}")
            if i == 0:
                shutil.copy(new.home / "join", a / "joins" / f"{new.name}.join")
        new.start()
        new.disturbed = time.time()
        with lock:
            self.hospitals.append(new)
        count["left and joined"] += 1

    # ---- the end ----

    def states(self):
        """What each home holds: charter versions, and the size and head of each pub log.  A new member
        never hears of the log of a hospital that left and had published nothing."""
        for h in self.present():
            _, out, _ = huren(h.home, "--json", "status")
            n = json.loads(out)["networks"][0]
            yield h.name, {d: v["version"] for d, v in n["charter"].items()} | {
                log["origin"]: (log["size"], log["head"]) for log in n["logs"] if "/pub" in log["origin"] and log["size"]}

    def settle_down(self):
        begun = time.time()
        while True:
            states = dict(self.states())
            now = time.time() - begun
            if all(s == next(iter(states.values())) for s in states.values()):
                return now
            if now > 60:
                first = next(iter(states.values()))
                for name, s in states.items():
                    odd = {k: (s.get(k), first.get(k)) for k in s.keys() | first.keys()
                           if first.get(k) != s.get(k)}
                    if odd:
                        fail(f"{name} holds other logs than the first hospital after a minute: {odd}")
                return now
            time.sleep(0.2)

    def check_all(self):
        """Every patient, at a random hospital: exactly what the model says."""
        for report in self.reports:
            asker, until = self.random.choice(self.present()), time.time() + 30
            want = [report.history[-1][2]] if report.history[-1][2] else []
            while True:
                seen = self.seen(asker, report)
                if seen and (seen[0] == want or (report.hospital.left and want and seen[0] == [None])):
                    break
                if time.time() > until:
                    fail(f"at last {asker.name} sees {seen} of patient {report.patient} of "
                         f"{report.hospital.name}, expected {want}")
                    break
                time.sleep(0.3)

    def run(self, workers):
        if self.seconds >= 60:
            for h in self.hospitals[:3]:
                huren(h.home, "backup", str(self.a / f"{h.name}.backup"), "--unencrypted")
        threads = [threading.Thread(target=self.work) for _ in range(workers)]
        threads.append(threading.Thread(target=self.disturb))
        for t in threads:
            t.start()
        time.sleep(self.seconds / 3)
        self.new_members()
        for t in threads:
            t.join()
        equal = self.settle_down()
        self.check_all()
        self.took.sort()
        print(", ".join(f"{n} {what}" for what, n in count.items()))
        print(f"look-ups took {1000 * self.took[len(self.took) // 2]:.0f} ms, one in a hundred over "
              f"{1000 * self.took[len(self.took) * 99 // 100]:.0f} ms, command included")
        print(f"all homes held the same {equal:.1f} s after the last fault")
        allowed = 30 * max(1, os.getloadavg()[0] / os.cpu_count() / 2)  # other tests run beside this one
        if equal > allowed:
            fail(f"that took over {allowed:.0f} s")


def main():
    p = argparse.ArgumentParser()
    p.add_argument("alliance", type=pathlib.Path)
    p.add_argument("seconds", type=int)
    p.add_argument("--seed", type=int, default=int(os.environ.get("HR_SEED", 1)))
    p.add_argument("--settle", type=float, default=15)
    p.add_argument("--workers", type=int, default=3)
    a = p.parse_args()
    print("seed", a.seed, flush=True)
    County(a.alliance, a.seconds, a.seed, a.settle).run(a.workers)
    sys.exit(1 if failures else 0)


if __name__ == "__main__":
    main()
