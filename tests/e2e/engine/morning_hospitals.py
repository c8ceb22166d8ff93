"""Three hospitals as they are deployed, and the means to harm them.  It needs mounts and a network of its own.

`county` is in both networks, `tcm` in the county's (an index, or full copies), and `city` in the city's (digests).  Each has pages over TLS, MLLP,
a watched folder, a database source, scheduled backups, a clock of its own, and a small disk.  A thread restarts daemons as systemd does."""
import datetime
import os
import signal
import sqlite3
import ssl
import subprocess
import threading
import time
import urllib.request

import network
import settle
from nodes import until

NAMES = dict(county="县人民医院", tcm="县中医院", city="市中心医院")
MEMBERS, OFFICES = dict(xian=["county", "tcm"], shi=["city", "county"]), dict(xian="office", shi="bureau")
NODES = [*OFFICES.values(), *NAMES]
PORT = {name: 21000 + 10 * n for n, name in enumerate(NODES)}  # Peers use this port, the pages the next, and MLLP the third.
COLUMNS = "report_id status resident_card name examined_at reported_at item item_name value unit reference".split()


def at(hours, form="%Y-%m-%d %H:%M"):
    return (network.BEGUN + datetime.timedelta(hours=hours)).strftime(form)


def passed(hospitals):
    """A table in which the hospitals have passed their quality rounds."""
    rounds = [f"{item},provincial,{at(-24 * days)[:10]}" for item in ("LAB.K", "LAB.CREA") for days in (30, 210, 390)]
    return "institution,item,organiser,date,passed\n" + "".join(f"{name},{row},yes\n" for name in hospitals for row in rounds)


class Deployment(network.Network):
    def __init__(self, work, copies):
        self.copies = copies
        self.daemons, self.is_open = {}, True
        super().__init__(work, 0)
        os.environ.pop("HUREN_LOOKUP_TIMEOUT_MS", None)
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "3650", "-subj", "/CN=pages", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", work + "/tls.key", "-out", work + "/tls.pem"], check=True, capture_output=True)
        self.tls = ssl.create_default_context(cafile=work + "/tls.pem")
        self.browser = self.new_browser()
        for name in NODES:
            os.makedirs(self.home(name), 0o700)
            subprocess.check_call(["mount", "-t", "tmpfs", "-o", "size=200m,mode=700", "disk", self.home(name)])
            self.jump(name, 0)
        self.found()
        threading.Thread(target=self.supervise, daemon=True).start()

    def new_browser(self):
        return urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self.tls), urllib.request.HTTPCookieProcessor())

    def found(self):

        def line(name):
            return ["--no-service", "--listen", f"tcp://127.0.0.1:{PORT[name]}", "--http", f"127.0.0.1:{PORT[name] + 1}"]

        for net, region, copies in ("xian", "420581", self.copies), ("shi", "420500", "digest"):
            os.mkdir(out := f"{self.work}/{net}")
            rows = "".join(f"{code},{NAMES[code]},三级甲等,公立,{'420502' if code == 'city' else '420581'},0717-5550100\n" for code in MEMBERS[net])
            self.run(OFFICES[net], "network", "create", "--name", "卫生健康委" + net, "--institution", OFFICES[net], "--region", region, "--network", net, "--replication", copies,
                     "--hospitals", self.file("list.csv", "institution,医院名称,level,ownership,territory,telephone\n" + rows), "--no-passphrase", "--no-recovery", "--out", out, *line(OFFICES[net]))
            self.start(OFFICES[net])
            heard = [code + "=" + self.run(code, "join", f"{out}/invitations/{code}.invitation", *line(code)[:1 if (net, code) == ("shi", "county") else 9])[0]["fingerprint"].replace(" ", "-")
                     for code in MEMBERS[net]]
            for words in ["approve", *heard], ["quality", self.file("quality.csv", passed(MEMBERS[net]))]:
                self.run(OFFICES[net], "network", *words, "--key", out + "/official.key")
            if net == "xian":
                self.run("county", "join", "--wait")
        for code in NAMES:
            os.mkdir(f"{self.work}/{code}.backup")
            self.configure(code, f"http_certificate: {self.work}/tls.pem\nhttp_key: {self.work}/tls.key\nmllp: 127.0.0.1:{PORT[code] + 2}\n"
                                 f"backup:\n  target: {self.work}/{code}.backup\n  schedule: 1h\n  passphrase_file: ''" + "\npublish_to: [xian, shi]" * (code == "county"))
        self.start(*NAMES)
        until("all are members", lambda: all(one["member"] for code in NAMES for one in self.networks(code).values()), 40)
        for code in NAMES:
            self.system(code)
            self.add_sources(code)
        self.spread()

    def add_sources(self, code):
        sample = ["S0", "final", network.card(900000), "林小禾", at(-5), at(-4), "LAB.K", "钾", "4.1", "mmol/L", "3.5-5.3"]
        os.mkdir(folder := f"{self.work}/{code}.folder")
        self.run(code, "source", "add", "folder", self.file("sample.csv", f"{','.join(COLUMNS)}\n{','.join(sample)}\n"), "--folder", folder, "--yes")
        with sqlite3.connect(path := f"{self.work}/{code}.db") as lis:
            lis.execute(f"CREATE TABLE results ({' TEXT, '.join(COLUMNS)} TEXT, changed_at INTEGER)")
            lis.execute(f"INSERT INTO results VALUES ({'?, ' * len(COLUMNS)} 1)", sample)
        self.run(code, "source", "add", "database", "--database", "Driver=SQLite3;Database=" + path, "--query", "SELECT * FROM results", "--changed", "changed_at", "--yes")

    def spread(self, seconds=60):
        """Wait for everything but countersignatures, which a network with digests gets only once a minute."""
        homes, left = [self.home(name) for name in NODES], set()
        for _ in range(2):
            until(lambda: f"the nodes agree: {left}", lambda: (left.clear(), left.update(settle.pending(homes)), all("cosignatures" in what for what in left))[2], seconds)

    # ---- processes ----

    def log(self, name):
        return open(f"{self.work}/{name}.log", errors="replace").read()

    def launch_daemon(self, name):
        clock = dict(HR_CLOCK_FILE=f"{self.work}/{name}.clock")
        with open(f"{self.work}/{name}.log", "a") as log:
            self.daemons[name] = subprocess.Popen([os.environ["HUREN"], "--lang", "en", "--home", self.home(name), "serve"], stdin=subprocess.PIPE, stdout=log,
                                                  stderr=log, start_new_session=True, env=os.environ | clock)
        self.daemons[name].stdin.close()

    def start(self, *names):
        for name in names:
            self.launch_daemon(name)
        until("the daemons are ready", lambda: all(" ready\n" in self.log(name) for name in names), 40)

    def supervise(self):
        """KillMode=mixed ends the children, and Restart=on-failure starts the daemon again, here after one second."""
        while self.is_open:
            for name, daemon in list(self.daemons.items()):
                if daemon.poll():
                    self.signal(-daemon.pid, signal.SIGKILL)
                    time.sleep(1)
                    self.launch_daemon(name)
            time.sleep(0.1)

    def signal(self, pid, number):
        try:
            os.kill(pid, number)
            return True
        except ProcessLookupError:
            return False

    def processes(self, name):
        """The daemon and its descendants, each with its command word."""
        found, queue = {}, [self.daemons[name].pid]
        for pid in queue:
            try:
                words = open(f"/proc/{pid}/cmdline").read().split("\0")
                found[pid] = next((word for word in ("serve", "console", "mllp", "source", "backup", "import") if word in words), " ".join(words[5:7]) or "zombie")
                queue += [int(child) for task in os.listdir(f"/proc/{pid}/task") for child in open(f"/proc/{pid}/task/{task}/children").read().split()]
            except OSError:
                pass
        return found

    def pid(self, name, word):
        return next((pid for pid, its in self.processes(name).items() if its == word), None)

    def level(self, name):
        """Descriptors and private memory in KiB, by process."""
        levels = {}
        for pid, word in self.processes(name).items():
            try:
                memory = next(int(line.split()[1]) for line in open(f"/proc/{pid}/status") if line.startswith("RssAnon"))
                levels[word + "'" * sum(key.startswith(word) for key in levels)] = len(os.listdir(f"/proc/{pid}/fd")), memory
            except (OSError, StopIteration):
                pass
        return levels

    def jump(self, name, seconds):
        """Set one daemon's clock so far ahead of the others."""
        with open(path := f"{self.work}/{name}.clock.new", "w") as new:
            new.write(f"{seconds:+d}\n")
        os.replace(path, path[:-4])

    def fill_disk(self, name):
        with open(self.home(name) + "/filler", "ab") as filler:
            free = os.statvfs(filler.name)
            try:
                os.posix_fallocate(filler.fileno(), filler.tell(), free.f_bavail * free.f_frsize)
            except OSError:  # The disk is full already, or the node was quicker.
                pass

    def free_disk(self, name):
        os.remove(self.home(name) + "/filler")

    def close(self):
        self.is_open = False
        time.sleep(0.2)
        for daemon in self.daemons.values():
            self.signal(-daemon.pid, signal.SIGKILL)
            daemon.wait()
        for name in NODES:
            subprocess.run(["umount", "-l", self.home(name)])
