"""A county on simulated machines: how it is founded, how it recovers from faults, and when it has settled."""
import contextlib
import math
import os
import pathlib
import random
import tempfile

from machines import Machines
from oracle import Oracle, Pending, Wrong

AUTHORITY = "gov"
HOSPITALS = ["h1", "h2", "h3"]
NODES = [AUTHORITY, *HOSPITALS]
START_S = 1798416000  # This is 08:00 on 2026-12-28 in China.
NEWS_S = 30
NEWS_WITHOUT_DAEMON_S = 330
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
    def __init__(self, program, seed):
        super().__init__(program, seed, NODES, START_S)
        self.dice = dice = random.Random(seed)
        self.offline = seed % 8 == 0
        self.replication = dice.choice(["index", "full"] if self.offline else ["index"] * 4 + ["full", "digest"])
        self.private = not self.offline and self.replication != "full" and dice.random() < 0.8
        self.hosts = {name: name for name in HOSPITALS} | {f"c{i + 1}": dice.choice(HOSPITALS) for i in range(dice.randrange(3))}
        self.members = list(self.hosts)
        self.oracle = Oracle(has_copies=self.offline or self.replication == "full")
        self.faulty = set(NODES)
        self.messages, self.backups, self.opted_out, self.restored, self.doubted = [], {}, set(), set(), set()
        self.patients, self.carried_s, self.lost_commits = [1, 2], -math.inf, False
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
        for name in HOSPITALS:
            fingerprint = self.run(name, "join", f"invitations/{name}.invitation", *self.addresses(name)).objects[0]["fingerprint"]
            requests.append((f"invitations/{name}.request" if self.offline else name) + "=" + fingerprint.replace(" ", "-"))
            if apart:
                config = pathlib.Path(name, "config.yaml")
                write(config, config.read_text(encoding="utf-8").replace("- name: sim\n", "- name: sim\n    digest_s: 2\n"))
        self.run(AUTHORITY, "network", "approve", *requests)
        if apart:  # A witness would hold every log.
            self.run(AUTHORITY, "network", "witnesses", AUTHORITY, "h2", "h3")
        rows = [f"{name},LAB.K,national,{day},yes\n" for name in self.members for day in ("2025-09-10", "2026-03-10", "2026-09-10")]
        self.run(AUTHORITY, "network", "quality", write("quality.csv", "institution,item,organiser,date,passed\n" + "".join(rows)))
        pathlib.Path("drive").mkdir()
        for name in [] if self.offline else HOSPITALS:
            self.heal(name)
            self.run(name, "join", "--wait")
        self.settle()

    def addresses(self, name):
        listen = [] if self.offline else ["--listen", f"tcp://127.0.0.{NODES.index(name) + 2}:7411"]
        return [*listen, "--http", "127.0.0.1:8420", "--no-service"]

    def start(self, name, *arguments):
        """A clinic's commands run at its host."""
        host = self.hosts.get(name, name)
        return super().start(host, *arguments, *["--member", name] * (host != name))

    def news_s(self, member):
        """For how long may this member's node miss a change without a caveat?  The limits are those of DESIGN's probes."""
        if self.offline or self.replication == "digest":
            return math.inf
        is_heard_by_drive = self.now_s < self.carried_s + NEWS_WITHOUT_DAEMON_S
        host = self.hosts[member]
        has_probed = self.is_up(host) and self.now_s > self.served_s[host] + NEWS_S
        return NEWS_S if has_probed and not is_heard_by_drive else NEWS_WITHOUT_DAEMON_S

    def harm(self, name, **settings):
        self.faulty.add(name)
        self.lost_commits |= bool(settings.keys() & {"crash_in", "fail_in"})
        self.set(name, **settings)

    def heal(self, *names):
        for name in names:
            if name in self.faulty:
                self.faulty.remove(name)
                self.set(name, **HEALTHY, clock_ms=START_S * 1000)
            if not self.offline:
                self.serve(name)

    def eventually(self, check):
        """End all faults, and let time pass until `check` no longer raises Pending."""
        self.heal(*NODES)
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
                self.carry_drive(*NODES)

    def carry_drive(self, *names):
        if self.faulty:  # A bundle is a sign of life of a node that does not answer.
            self.carried_s = self.now_s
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
        statuses = {name: self.status(name) for name in NODES}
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
        for issuer in HOSPITALS:
            origin = statuses[issuer]["pub"]
            for name in NODES:
                if sizes[name].get(origin, 0) != sizes[issuer][origin]:
                    raise Pending(f"{name} lacks entries of {origin}")

    def settle(self):
        self.heal(*NODES)
        self.wait(1)
        self.eventually(self.check_agreement)
        self.oracle.settled()


@contextlib.contextmanager
def temporary_county(program, seed):
    """The county's folder is the current directory while the county exists."""
    with tempfile.TemporaryDirectory(prefix="huren-sim-", dir="/dev/shm" if os.access("/dev/shm", os.W_OK) else None) as folder:
        with contextlib.chdir(folder), contextlib.closing(County(program, seed)) as county:
            yield county
