"""The nodes of refusals.py, and what happens to all of its patients.

h1 issues the reports, and hosts the clinic h3.  h2 reads online.  `town` reads by drive in a second network, which h1 joins on the way."""
import contextlib
import functools
import gzip
import os
import pathlib
import re
import shutil
import sqlite3

from late_versions import send_by_mllp
from network import Network
from nodes import run_command, until
from row_formats import as_fhir, as_hl7, as_table
from twins import moment, post

FIRST, SECOND = "yx-county.hb.cn", "town-network"
ORDER = ["new_key", "backup", "restore", "join", "archive", "restart"]  # Each names a method of World.
MARKER = r"4\.[0-9]{6}7"
COLUMNS = "report_id patient_id resident_card identifier identifier_type name local_code item_name value unit reference status examined_at reported_at held attachment".split()


def shuffled_order(dice):
    """In every order, the restore has an earlier backup of the same networks."""
    while True:
        order = dice.sample(ORDER, len(ORDER))
        between = order[order.index("backup"):order.index("restore")]
        if between and "join" not in between:
            return order


class World(Network):
    def __init__(self, work, replication, has_mllp):
        super().__init__(work, 2, HR_HOSTED="h1", HR_REPLICATION=replication, HR_MLLP="yes" if has_mllp else "no")
        self.readers, self.changes, self.files = ["h2"], 0, 0
        self.maps_since_backup, self.input_since_backup = [], []
        self.sql(f"CREATE TABLE results ({', '.join(COLUMNS)}, changed INTEGER, UNIQUE (report_id))")
        sample = self.patient()
        self.store([dict(report_id="S1", patient_id="L1", resident_card=sample.card, name=sample.name, local_code="T", item_name="钾", value="4.1", unit="mmol/L",
                         reference="3.5-5.3", status="final", examined_at=f"{moment(29):%F %R}", reported_at=f"{moment(20):%F %R}")])
        self.run("h1", "source", "add", "db", "--database", f"Driver=SQLite3;Database={work}/lis.db", "--query", "results", "--changed", "changed",
                 *(f"--column={column}={column}" for column in COLUMNS), "--column=changed=-", "--yes")
        self.map("T")
        if has_mllp:  # A node that hosts a clinic must be told whose sender this is.
            self.run("h1", "map", "--sender", "127.0.0.1", "--system", "member", "*", "h1")

    def connect_pacs(self, address):
        self.stop("h1")
        self.configure("h1", "pacs: " + address)
        self.boot()

    def sql(self, statement, rows=((),)):
        with contextlib.closing(sqlite3.connect(f"{self.work}/lis.db", timeout=60)) as database, database:
            database.executemany(statement, rows)

    def store(self, rows):
        """The database keeps one row of each report."""
        self.changes += 1
        self.sql(f"REPLACE INTO results VALUES ({'?,' * len(COLUMNS)} {self.changes})", [[row.get(column, "") for column in COLUMNS] for row in rows])

    def command(self, *words):
        return functools.partial(self.run, "h1", *words, codes=(0, 1, 2))

    def map(self, code):
        for sender in [], ["--sender", "h3"]:
            self.maps_since_backup.append(self.command("map", code, "LAB.K", *sender))
            self.maps_since_backup[-1]()

    def feed(self, action):
        """Give h1 some input, which must come again after a restore."""
        self.input_since_backup.append(action)
        action()

    def send(self, route, options, messages):
        """MLLP and FHIR take no options, so those need a file."""
        if route == "database":
            self.store(sum(messages, []))
        elif route == "MLLP" and not options:
            self.feed(lambda: send_by_mllp(self, map(as_hl7, messages)))
        elif route == "FHIR" and not options:
            self.feed(lambda: [post(self, "h1", "/fhir", as_fhir(message)) for message in messages])
        else:
            self.feed(self.command("import", *self.exports(route, messages), *["--member", "h3"] * (route == "clinic"), *options))

    def exports(self, route, messages):
        if route == "FHIR":
            texts = map(as_fhir, messages)
        elif route in ("HL7", "MLLP"):
            texts = ["".join(map(as_hl7, messages))]
        else:
            texts = ["".join(messages) if route == "ADT" else as_table(sum(messages, []))]
        for text in texts:
            self.files += 1
            yield self.file(f"export{self.files}", text)

    def catch_up(self):
        self.run("h1", "source", "run", "db", "--withdraw", "--all", codes=(0, 1))
        self.feed(self.command("import", "--retry", "--withdraw"))

    def carry_drive(self):
        for name in ("office", "town", "h1", "town") if "town" in self.readers else ():
            self.run(name, "bundle", "exchange", self.work + "/drive", "--network", SECOND, codes=(0, 1))

    def rest(self):
        self.run("h1", "source", "run", "db", "--withdraw", codes=(0, 1))
        self.settle()
        self.carry_drive()

    def boot(self):
        def signs():
            self.carry_drive()
            return all(network["signing"]["pub"]["state"] == "open" for network in self.networks("h1").values())

        self.start("h1")
        self.systems.pop("h1", None)  # The port or the token may have changed.
        self.carry_drive()
        until("h1 signs", signs)

    def restart(self):
        self.stop("h1")
        self.boot()

    def archive(self):
        for name in "h1", *self.readers:
            self.run(name, "archive", "--all")

    def new_key(self):
        self.official("renew", "members", "--new-epoch")

    def backup(self):
        self.run("h1", "backup", self.work + "/backup", "--unencrypted")
        self.maps_since_backup, self.input_since_backup = [], []

    def restore(self):
        """Follow disaster.md.  Other members have copied every request, so none is repeated."""
        self.stop("h1")
        shutil.rmtree(self.home("h1"))
        self.run("h1", "restore", self.work + "/backup")
        self.boot()
        for action in self.maps_since_backup + self.input_since_backup:
            action()

    def join(self):
        out = self.work + "/town"
        os.mkdir(out)
        os.mkdir(self.work + "/drive")
        roster = self.file("roster.csv", "institution,name,level,ownership\nh1,甲医院,三级,公立\ntown,乙医院,二级,公立\n")
        ports = run_command(["scripts/alliance.sh", "ports", "2"], (0,)).stdout.split()
        self.run("office", "network", "create", "--name", "office", "--institution", "office", "--region", "420500", "--network", SECOND, "--hospitals", roster,
                 "--offline", "--replication", "full", "--no-passphrase", "--no-recovery", "--no-service", "--out", out, "--http", "127.0.0.1:" + ports[0])
        self.stop("h1")
        for name, options in ("town", ["--http", "127.0.0.1:" + ports[1]]), ("h1", []):
            joined = self.run(name, "join", f"{out}/invitations/{name}.invitation", "--no-service", *options)[0]
            self.run("office", "network", "approve", f"{out}/invitations/{name}.request=" + joined["fingerprint"].replace(" ", "-"), "--key", out + "/official.key")

        config = pathlib.Path(self.home("h1"), "config.yaml")
        config.write_text(f"publish_to: [{FIRST}, {SECOND}]\n" + re.sub(r"(?m)^publish_to: .*\n", "", config.read_text()))
        self.readers.append("town")
        self.carry_drive()
        self.boot()
        self.start("town")

    def traces(self):
        """Yield the name and the text of all that the other institutions print and store, and of the drive."""
        for name in *self.readers, "regulator":
            self.run(name, "audit", "export", f"{self.work}/export-{name}", codes=(0, 1, 2))
            for words in ["recall", "list", "--full"], ["todo"], ["status"]:
                yield f"{words[0]} at {name}", self.text(name, *words) + self.text(name, "--json", *words[:2])
            for path in pathlib.Path(self.work, f"export-{name}").rglob("*.gz"):
                yield f"export at {name}", gzip.decompress(path.read_bytes()).decode()

        homes = [f"a/{name}" for name in (*self.readers, "regulator", "authority", "office")]
        for place in *homes, "a/h1/serve.log", "drive", *(f"export-{name}" for name in self.readers):
            yield f"the bytes of {place}", run_command(["grep", "-raohE", MARKER, f"{self.work}/{place}"], env=os.environ | {"LC_ALL": "C"}).stdout
