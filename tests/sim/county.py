"""A county on simulated machines: how it is founded, how it recovers from faults, and when it has settled."""
import contextlib
import os
import pathlib
import random
import re
import tempfile

from machines import Machines
from oracle import Oracle, Pending, Wrong

AUTHORITY = "gov"
HOSPITALS = ["h1", "h2", "h3"]
NODES = [AUTHORITY, *HOSPITALS]
START_S = 1798416000  # This is 08:00 on 2026-12-28 in China.
NEWS_S = 30  # Probes find a silent hospital within this time.
DIGEST_S = 2
SETTLE_S_MAX = 900
DRIVE_ROUNDS_MAX = 8
HEALTHY = {"delay_ms": 5, "deaf_to": 0, "crash_in": 0, "fail_in": 0, "disk_full": 0, "lies": 0}


def write(path, text):
    pathlib.Path(path).write_text(text, encoding="utf-8")
    return path


def known_size(log):
    """A digest stands for the entries that it covers, and is an entry itself."""
    return max(log["size"], log["digests"]["entries"] + 1) if log.get("digests") else log["size"]


class County(Machines):
    def __init__(self, program, seed, hospitals=HOSPITALS):
        super().__init__(program, seed, [AUTHORITY, *hospitals], START_S)
        self.hospitals = hospitals
        self.dice = dice = random.Random(seed)
        self.offline = seed % 8 == 0
        self.replication = dice.choice(["index", "full"] if self.offline else ["index"] * 4 + ["full", "digest"])
        self.private = not self.offline and self.replication != "full" and dice.random() < 0.8
        self.hosts = {name: name for name in self.hospitals} | {f"c{i + 1}": dice.choice(self.hospitals) for i in range(dice.randrange(3))}
        self.members = list(self.hosts)
        self.oracle = Oracle(self.hosts, has_copies=self.offline or self.replication == "full")
        self.faulty = set(self.names)
        self.messages, self.backups, self.opted_out, self.restored, self.doubted = [], {}, set(), {}, set()
        self.lost_uses = []
        self.patients, self.lost_commits = [1, 2], set()
        self.full_disks = set()
        self.note(f"offline={self.offline} replication={self.replication} private={self.private} hosts={self.hosts}")

    def found(self):
        """Follow the county guide."""
        apart = self.replication == "digest"  # Only hospitals of different counties exchange digests.
        rows = [f"{name},Hospital {name},secondary,A,public,yes,{420581 + apart * (host == 'h1')},{host if host != name else ''}\n" for name, host in self.hosts.items()]
        write("hospitals.csv", "institution,name,level,grade,ownership,assessed,territory,host\n" + "".join(rows))
        self.run(AUTHORITY, "network", "create", "--name", "Commission", "--region", "420581", "--hospitals", "hospitals.csv", "--institution", AUTHORITY,
                 "--network", "sim", "--no-passphrase", "--no-recovery", "--replication", self.replication, *self.addresses(AUTHORITY),
                 *["--offline"] * self.offline, *["--open-summaries"] * (not self.private))
        self.heal(AUTHORITY)
        requests = []
        for name in self.hospitals:
            fingerprint = self.run(name, "join", f"invitations/{name}.invitation", *self.addresses(name)).objects[0]["fingerprint"]
            requests.append((f"invitations/{name}.request" if self.offline else name) + "=" + fingerprint.replace(" ", "-"))
            # The simulation starts no web server, and a configured port that stays closed would count as a gap.
            config = pathlib.Path(name, "config.yaml")
            settings = re.sub(r"(?m)^http: .*\n", "", config.read_text(encoding="utf-8"))
            write(config, settings.replace("- name: sim\n", f"- name: sim\n    digest_s: {DIGEST_S}\n") if apart else settings)
        self.run(AUTHORITY, "network", "approve", *requests)
        if apart:  # A witness would hold every log.
            self.run(AUTHORITY, "network", "witnesses", AUTHORITY, "h2", "h3")
        rows = [f"{name},LAB.K,national,{day},yes\n" for name in self.members for day in ("2025-09-10", "2026-03-10", "2026-09-10")]
        self.run(AUTHORITY, "network", "quality", write("quality.csv", "institution,item,organiser,date,passed\n" + "".join(rows)))
        pathlib.Path("drive").mkdir()
        for name in [] if self.offline else self.hospitals:
            self.heal(name)
            self.run(name, "join", "--wait")
        self.settle()

    def addresses(self, name):
        listen = [] if self.offline else ["--listen", f"tcp://127.0.0.{self.names.index(name) + 2}:7411"]
        return [*listen, "--http", "127.0.0.1:8420", "--no-service"]

    def start(self, name, *arguments):
        """A clinic's commands run at its host."""
        host = self.hosts.get(name, name)
        return super().start(host, *arguments, *["--member", name] * (host != name))

    def news_s(self):
        """For how long may a node miss a change without a caveat?  By USB drive, the answer's own date is the limit."""
        return NEWS_S + DIGEST_S * (self.replication == "digest")

    def harm(self, name, **settings):
        self.faulty.add(name)
        if settings.keys() & {"crash_in", "fail_in"}:
            self.lost_commits.add(name)
        if settings.get("disk_full"):
            self.full_disks.add(name)
        self.set(name, **settings)

    def heal(self, *names):
        for name in names:
            if name in self.faulty:
                self.faulty.remove(name)
                self.full_disks.discard(name)
                self.set(name, **HEALTHY, clock_ms=START_S * 1000)
            if not self.offline:
                self.serve(name)

    def eventually(self, check):
        """End all faults, and let time pass until `check` no longer raises Pending."""
        self.heal(*self.names)
        began_s, rounds = self.now_s, 0
        while True:
            try:
                return check()
            except Pending as pending:
                rounds += 1
                self.note(f"pending: {pending}")
                if rounds > DRIVE_ROUNDS_MAX if self.offline else self.now_s - began_s > SETTLE_S_MAX:
                    raise Wrong(f"long after the last fault, {pending}") from None
            self.wait(1.5 ** rounds)
            if self.offline:
                self.carry_drive(*self.names)

    def carry_drive(self, *names):
        for name in names:
            self.run(name, "bundle", "exchange", "drive", codes=None if name in self.faulty else (0, 1))

    def insist(self, name, *arguments, codes=(0,)):
        """Repeat a command until it is acknowledged, as a sender or an operator would."""
        def attempt():
            process = self.run(name, *arguments, codes=None)
            if process.code not in codes:
                raise Pending(f"{process.title} ends with {process.code}: {process.text[-400:]}")
            return process
        try:
            return attempt()
        except Pending:
            return self.eventually(attempt)

    def status(self, name):
        return self.run(name, "status", codes=(0, 1)).objects[0]["networks"][0]

    def check_agreement(self):
        statuses = {name: self.status(name) for name in self.names}
        for name, status in statuses.items():
            if status["forks"]:
                raise Wrong(f"{name} reports a fork: {status['forks']}")
            if any(gate["state"] != "open" for gate in status["signing"].values()):
                raise Pending(f"{name} does not sign: {status['signing']}")
            for kind, document in statuses[AUTHORITY]["charter"].items():
                if (status["charter"] or {}).get(kind, {}).get("version") != document["version"]:
                    raise Pending(f"{name} lacks version {document['version']} of the {kind} document")
            if status["recalls"]["outstanding"] or status["recalls"]["relies_open"]:
                raise Pending(f"{name} has open recalls: {status['recalls']}")
        sizes = {name: {log["origin"]: known_size(log) for log in status["logs"]} for name, status in statuses.items()}
        for issuer in self.hospitals:
            origin = statuses[issuer]["pub"]
            for name in self.names:
                if sizes[name].get(origin, 0) != sizes[issuer][origin]:
                    raise Pending(f"{name} lacks entries of {origin}")

    def settle(self):
        self.heal(*self.names)
        self.wait(1)
        self.eventually(self.check_agreement)
        self.oracle.settled()


@contextlib.contextmanager
def temporary_county(program, seed, hospitals=HOSPITALS):
    """The county's folder is the current directory while the county exists."""
    with tempfile.TemporaryDirectory(prefix="huren-sim-", dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None) as folder:
        with contextlib.chdir(folder), contextlib.closing(County(program, seed, hospitals)) as county:
            yield county
