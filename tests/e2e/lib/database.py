"""A laboratory's database as a source of the issuer.  The truth is always what the database's own client selects, and it is
compared with the asker's look-ups.

usage: database.py ISSUER ASKER KIND...      plays the story `polling`, on a system without pytest"""
import contextlib
import datetime
import json
import os
import pathlib
import random
import shutil
import signal
import subprocess
import sys

from database_servers import PASSWORD, Database, start
from nodes import run_at, until

HOMES = sys.argv[1:3] if __name__ == "__main__" else [os.environ["HR_WORK"] + home for home in ("/a/h1", "/a/h2")]
ISSUER, ASKER = map(pathlib.Path, HOMES)
NOW = datetime.datetime.now(datetime.timezone(datetime.timedelta(hours=8)))
TESTS = ["钾", "钠", "氯", "钙", "镁"]
COLUMNS = "bgdh=report_id sfzh=resident_card cjsj=examined_at shsj=reported_at bgzt=status xmmc=item_name 结果=value dw=unit gxsj=-"


def huren(*words: object, home: pathlib.Path = ISSUER, ok: tuple[int, ...] = (0,)) -> str:
    done = run_at(home, *words, codes=ok)
    assert PASSWORD not in done.stdout + done.stderr, done
    return done.stdout or done.stderr


def daemon(action: str) -> None:
    subprocess.run(["scripts/alliance.sh", action, str(ISSUER)], check=True)


def card(patient: int) -> str:
    digits = f"11010519700101{patient:03}"
    return digits + "10X98765432"[sum(int(digit) << (17 - i) for i, digit in enumerate(digits)) % 11]


def ago(minutes: float) -> str:
    return f"'{NOW - datetime.timedelta(minutes=minutes):%Y-%m-%d %H:%M:%S}'"


def collected(minutes: int) -> str:
    """A time before yesterday evening.  The day is part of a report's identity, so it must not depend on the hour of the run."""
    return ago(60 * (NOW.hour + 6) + NOW.minute + minutes)


class Laboratory:
    def __init__(self, db: Database, first_patient: int) -> None:
        self.db, self.name, self.count, self.ticks = db, f"lis{first_patient}", 0, 0
        self.chance = random.Random(f"{os.environ.get('HR_SEED')} {db.kind}")
        self.cards = [card(first_patient + i) for i in range(5)]
        when = db.time_type
        db.sql(f"CREATE TABLE jg (id int, bgdh varchar(20), sfzh varchar(18), cjsj {when}, shsj {when}, bgzt varchar(2), xmmc varchar(20), "
               f"结果 varchar(20), dw varchar(20), gxsj {when});" + "".join(self.insert() for _ in range(12)))
        self.secret = ISSUER / "password"
        self.secret.touch(0o600)
        self.secret.write_text(PASSWORD)
        shutil.chown(self.secret, ISSUER.owner())
        huren("source", "add", self.name, "--database", db.connection, "--password-file", self.secret, "--query", "SELECT * FROM jg;", "--changed", "GXSJ",
              *(f"--column={c}" for c in COLUMNS.split()), "--means=status:1=preliminary", "--means=status:2=final", "--means=status:9=withdrawn", "--yes")

    def stamp(self) -> str:
        """The next change time.  A third of the changes are committed ten minutes late."""
        self.ticks += 1
        return ago(60 - self.ticks / 60 + self.chance.choice([0, 0, 10]))

    def value(self, n: int) -> str:
        """Report n has so few values that old ones come back.  No other has them, because a look-up shows equal reports once."""
        return f"'{self.chance.randrange(40, 44) / 10}{n:03}'"

    def insert(self, status: str = "2") -> str:
        """Numbers are reused, for other patients and on other days."""
        self.count += 1
        n = self.count
        head = f"{n}, 'R{n // 2}', '{self.cards[n % 5]}', {collected(1440 * (n % 4 == 0) + 3 * n)}, {ago(200)}, '{status}'"
        return "".join(f"INSERT INTO jg VALUES ({head}, '{test}', {self.value(n)}, 'mmol/L', {self.stamp()});" for test in TESTS[:3])

    def change(self) -> str:
        pick, n = self.chance.choice, self.chance.randint(1, self.count)
        test, update = pick(TESTS), f"UPDATE jg SET gxsj = {self.stamp()},"
        report, row = f"WHERE id = {n};", f"WHERE id = {n} AND xmmc = '{test}';"
        return pick([
            "", "", f"{update} 结果 = {self.value(n)} {row}", f"UPDATE jg SET 结果 = {self.value(n)} {row}",
            f"DELETE FROM jg {row}", f"DELETE FROM jg {report}", f"{update} bgzt = '{pick('12229')}' {report}",
            f"DELETE FROM jg {row} INSERT INTO jg SELECT DISTINCT id, bgdh, sfzh, cjsj, shsj, bgzt, '{test}', {self.value(n)}, dw, shsj FROM jg {report}",
            f"{update} sfzh = '{pick(self.cards)}', bgdh = 'S{n}' {report}", f"{update} sfzh = '{self.cards[(n + pick([0, 2])) % 5]}' {report}",
            f"{update} cjsj = {collected(pick([1, 2880]) + 3 * n)} {report}", f"{update} shsj = {ago(pick([100, 200, 300]))}, 结果 = {self.value(n)} {report}",
        ]) or self.insert(pick("122"))

    def truth(self) -> list[tuple[str, ...]]:
        return sorted(self.db.sql("SELECT sfzh, bgdh, cjsj, xmmc, 结果, bgzt FROM jg WHERE bgzt IN ('1', '2')"))

    def shown(self) -> list[tuple[str, ...]]:
        rows: list[tuple[str, ...]] = []
        for patient in self.cards:
            for r in json.loads(huren("--json", "--lang", "zh", "lookup", "--patient", f"RI:{patient}", "--all", home=ASKER, ok=(0, 1, 2)))["results"]:
                is_stand_in = r.get("report_id", "").startswith("待发布:") and not r["value"]
                if r["status"] not in ("withdrawn", "cancelled") and "report_id" in r and not is_stand_in:
                    status = "doubtful" if r.get("doubtful") else {"preliminary": "1", "final": "2", "corrected": "2"}[r["status"]]
                    rows.append((patient, r["report_id"], r["examined_at"][:19].replace("T", " "), r["name"], r["value"], status))
        return sorted(rows)

    def agree(self, truth: list[tuple[str, ...]] | None = None) -> None:
        def size(home: pathlib.Path) -> int:
            return sum(log["size"] for log in json.loads(huren("--json", "status", home=home, ok=(0, 1)))["networks"][0]["logs"] if "/h1/pub" in log["origin"])
        until("the asker has the issuer's log", lambda: size(ASKER) == size(ISSUER))
        truth, shown = truth or self.truth(), self.shown()
        assert truth and shown == truth, f"missing: {sorted(set(truth) - set(shown))}\nwrong: {sorted(set(shown) - set(truth))}\n{self.state()}"

    def state(self) -> dict:
        return next(s for s in map(json.loads, huren("--json", "source", "list").splitlines()) if s["name"] == self.name)

    def run(self, *options: str, ok: tuple[int, ...] = (0,)) -> str:
        return huren("source", "run", self.name, *options, ok=ok)

    def has_notice(self, kind: str) -> None:
        assert [n["kind"] for n in self.state()["notices"]] == [kind], self.state()
        assert f'"source_{kind}"' in huren("--json", "todo", ok=(0, 1))


def polling(lab: Laboratory) -> None:
    """The daemon loads the database by itself, and a poll finds a late commit and a row that comes apart."""
    until("the daemon has read the database", lambda: lab.state()["published"] == 12)
    lab.db.commit(lab.insert() + f"UPDATE jg SET gxsj = {ago(72)} WHERE id = 13; UPDATE jg SET gxsj = {ago(900)} WHERE id = 1;"
                  "INSERT INTO jg SELECT id, bgdh, sfzh, cjsj, shsj, bgzt, '镁', '0.9', dw, gxsj FROM jg WHERE id = 1 AND xmmc = '钾';"
                  f"UPDATE jg SET gxsj = {ago(60)} WHERE xmmc = '镁';")
    lab.run("--quick")
    lab.agree()
    assert (lab.state()["read"], lab.state()["results"]) == (13, 40), lab.state()


@contextlib.contextmanager
def connected(kind, first_patient):
    signal.signal(signal.SIGTERM, signal.default_int_handler)  # A timeout must also end the server.
    with start(kind) as database:
        laboratory = Laboratory(database, first_patient)
        yield laboratory
        huren("source", "remove", laboratory.name)


if __name__ == "__main__":
    for place, kind in enumerate(sys.argv[3:]):
        with connected(kind, int(os.environ.get("HR_FIRST", "1")) + 10 * place) as lab:
            polling(lab)
