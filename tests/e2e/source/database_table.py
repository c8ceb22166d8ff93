"""A laboratory's table in SQLite, connected to the node h1 of a scenario that has a moving clock.  $A is the folder of the nodes."""
import contextlib
import datetime
import json
import pathlib
import sqlite3

from harness import ALLIANCE
from messages import CHINA, card
from nodes import run_at

NODES = pathlib.Path(ALLIANCE)
CLOCK = NODES.parent / "clock"
FIELDS = {"bgdh": "report_id", "sfzh": "resident_card", "cjsj": "examined_at", "shsj": "reported_at", "bgzt": "status", "xmmc": "item_name",
          "jg": "value", "dw": "unit", "gxsj": "-"}


def huren(*words, home="h1", ok=(0, 1)):
    done = run_at(NODES / home, *words, codes=ok)
    return done.stdout if "--json" in words else done.stdout + done.stderr


def ago(days=0.0):
    ahead = int(CLOCK.read_text())
    return f"{datetime.datetime.now(CHINA) + datetime.timedelta(days=-days, seconds=ahead):%F %T}"


def pass_time(minutes):
    CLOCK.with_suffix(".new").write_text(f"{int(CLOCK.read_text()) + round(60 * minutes):+d}\n")
    CLOCK.with_suffix(".new").replace(CLOCK)


def look_up(patient, *options, home="h1"):
    return json.loads(huren("--json", "lookup", "--patient", f"RI:{card(patient)}", *(options or ["--all"]), home=home, ok=(0, 1, 2)).splitlines()[0])


def values(patient):
    return sorted(r["value"] for r in look_up(patient)["results"] if r.get("value"))


class Table:
    """`more` names further columns, with their fields."""

    def __init__(self, name, **more):
        self.name, self.path, self.fields = name, NODES.parent / f"{name}.db", FIELDS | more
        self.sql(f"CREATE TABLE jg ({', '.join(column + ' BLOB' * (column == 'attachment') for column in self.fields)})")

    def sql(self, statement, *parameters):
        with contextlib.closing(sqlite3.connect(self.path, timeout=60)) as db, db:
            return db.execute(statement, parameters).fetchall()

    def add(self, patient, days=0.1, **cells):
        cells = dict(zip(FIELDS, (f"R{patient}", card(patient), ago(days), ago(days), "2", "钾", "4.1", "mmol/L", ago(days)))) | cells
        self.sql(f"INSERT INTO jg ({','.join(cells)}) VALUES ({','.join('?' * len(cells))})", *cells.values())

    def delete(self, *patients):
        self.sql(f"DELETE FROM jg WHERE sfzh IN ({','.join('?' * len(patients))})", *map(card, patients))

    def connect(self, *options, connection=None, query="jg", ok=(0,)):
        return huren("source", "add", self.name, "--database", connection or f"Driver=SQLite3;Database={self.path}", "--query", query, "--changed", "gxsj",
                     *(f"--column={column}={field}" for column, field in self.fields.items()), "--means=status:2=final", *(options or ["--yes"]), ok=ok)

    def run(self, *options, ok=(0,)):
        return huren("source", "run", self.name, *options, ok=ok)
