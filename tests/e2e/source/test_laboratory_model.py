# Tier: change
# Goal: whatever a laboratory does, another hospital sees its value or a caveat, and no withdrawal that it did not make.
# Method: it changes a table at random, and checks after each poll.  HR_SEED and HR_ROUNDS choose the changes.
"""A seeded model of a laboratory.  It begins with HL7 messages, and then connects a rolling view of its table.

The table is the truth.  Each report has a potassium and a sodium, and a patient of its own."""
import collections
import json
import os
import random
import re

import pytest

from database_table import NODES, Table, ago, card, huren, look_up, pass_time
from harness import WORK, needs_odbc
from messages import BEGUN
from network import Network
from nodes import until
from settle import settle

pytestmark = needs_odbc("SQLite3")
TESTS = {"钾": ("2823-3", 3.6), "钠": ("2951-2", 140)}
VOID = "9"


@pytest.fixture(scope="module", autouse=True, name="net")
def start(clock):
    clock.set(f"{BEGUN:%F} 10:00")
    net = Network(WORK, HR_HTTP="no")
    return net


def ask(patient):
    return look_up(patient, "--item", "LAB.K", "--item", "LAB.NA", home="h2")


def warns(answer):
    return any(c["kind"] == "unseen" for part in (answer, *answer["items"]) for c in part.get("caveats", []))


class Model:
    def __init__(self, seed):
        self.chance, self.table = random.Random(seed), Table("lis", loinc="loinc")
        self.counter = 1000 * (seed % 2)  # Odd seeds have a rowversion, and even ones a change time.
        self.ages, self.touched, self.seen, self.counts = {}, set(), set(), collections.Counter()
        self.codes, self.unclear, self.broken = [], set(), False
        for days in (*range(20, 0, -1), 0.3, 0.2, 0.1):
            self.add(days)
        self.view_days, self.stragglers = 18, self.chance.sample(range(1, 7), 2)
        self.table.sql("CREATE TABLE hidden (bgdh)")
        self.table.sql("CREATE VIEW shown AS SELECT * FROM jg WHERE bgdh NOT IN hidden")
        self.send(self.chance.sample(sorted(self.ages), 10))
        self.confirm()

    def stamp(self, days=0):
        if not self.counter:
            return ago(days)
        self.counter += self.chance.randrange(1, 10 ** 6)
        return self.counter

    def value(self, test):
        return f"{TESTS[test][1] + self.chance.randrange(9) / 10:.1f}"

    def pick(self):
        """A report well inside the view.  Half of the picks are recent, because only those can be preselected."""
        oldest = self.chance.choice([1, 10])
        present = [int(number[1:]) for number, in self.table.sql("SELECT DISTINCT bgdh FROM jg ORDER BY 1")]
        patient = self.chance.choice([patient for patient in present if self.ages[patient] <= oldest] or [self.add()])
        self.touched.add(patient)
        return patient

    def update(self, patient, change):
        self.table.sql(f"UPDATE jg SET {change}, shsj = ?, gxsj = ? WHERE bgdh = 'R{patient}'", ago(), self.stamp())

    def new_value(self):
        test = self.chance.choice(list(TESTS))
        return f"jg = IIF(xmmc = '{test}', '{self.value(test)}', jg)"

    def rows(self, patient):
        return self.table.sql(f"SELECT xmmc, jg, cjsj, shsj FROM jg WHERE bgdh = 'R{patient}' AND bgzt != '{VOID}'")

    def send(self, patients, local_codes=None):
        codes = {test: f"{code}^{test}^LN" for test, (code, _) in TESTS.items()} | (local_codes or {})
        text = ""
        for patient in filter(self.rows, patients):
            rows = self.rows(patient)
            collected, reported = (re.sub(r"\D", "", time) for time in rows[0][2:])
            text += (f"MSH|^~\\&|FEED|H|||{reported}||ORU^R01|{patient}-{reported}|P|2.5.1||||||UNICODE UTF-8\rPID|1||{card(patient)}^^^^NI\r"
                     f"OBR|1||R{patient}|E^电解质|||{collected}|||||||||||||||{reported}||CH|F\r"
                     + "".join(f"OBX||NM|{codes[test]}||{value}|mmol/L|||||F\r" for test, value, *_ in rows))
        if text:
            (NODES / "feed.hl7").write_text(text)
            huren("import", NODES / "feed.hl7")

    # The steps.

    def add(self, days=0.01):
        patient, time = len(self.ages) + 1, ago(days)
        self.ages[patient] = days
        self.touched.add(patient)
        for test, (code, _) in TESTS.items():
            self.table.add(patient, cjsj=time, shsj=time, xmmc=test, loinc=code, jg=self.value(test), gxsj=self.stamp(days))
        return patient

    def add_by_message(self):
        self.send([self.add()])

    def correct(self):
        self.update(self.pick(), self.new_value())

    def correct_by_message(self):
        self.update(patient := self.pick(), self.new_value())
        self.send([patient])

    def correct_silently(self):
        self.table.sql(f"UPDATE jg SET {self.new_value()} WHERE bgdh = 'R{self.pick()}'")

    def void_or_revive(self):
        self.update(self.pick(), f"bgzt = IIF(bgzt = '{VOID}', '2', '{VOID}')")

    def reissue(self):
        """A physician uses both values.  The report is voided or leaves the view, and returns, perhaps changed and by message."""
        patient = self.add()
        self.check([patient])
        used = {r["decisions"][0]["decided"]: ({"LAB.K": "钾", "LAB.NA": "钠"}[r["item"]], r["value"]) for r in ask(patient)["results"]}
        assert len(used) == 2, used

        def told():
            rows = map(json.loads, huren("--json", "recall", "list", home="h2").splitlines())
            return {use["decided"]: (use["state"], use.get("new_value")) for row in rows for use in row.get("uses", []) if use.get("decided") in used}

        rows = self.table.sql(f"SELECT * FROM jg WHERE bgdh = 'R{patient}'")
        pass_time(0.05)
        if is_deleted := self.chance.random() < 0.5:
            self.table.delete(patient)
        else:
            self.update(patient, f"bgzt = '{VOID}'")
        self.check([patient])
        until("each use is withdrawn", lambda: told() == dict.fromkeys(used, ("withdrawn", None)))
        pass_time(0.05)
        for row in rows * is_deleted:
            self.table.sql(f"INSERT INTO jg VALUES ({', '.join('?' * len(row))})", *row)
        self.update(patient, f"bgzt = '2', {self.new_value()}")
        self.send([patient] * self.chance.randrange(2))
        self.check([patient])
        truth = dict(row[:2] for row in self.rows(patient))
        due = {decision: ("unchanged" if truth[test] == value else "changed", f"{truth[test]} mmol/L") for decision, (test, value) in used.items()}
        until("each user of the old value has the new one", lambda: told() == due)

    def delete(self):
        self.table.delete(self.pick())

    def delete_row(self):
        self.table.sql(f"DELETE FROM jg WHERE bgdh = 'R{self.pick()}' AND xmmc = '钠'")

    def new_code(self):
        self.codes.append(10 + len(self.codes))
        self.unclear.add(patient := self.pick())
        self.update(patient, f"bgzt = '{self.codes[-1]}', {self.new_value()}")

    def new_column(self):
        column = f"extra{len(self.table.fields)}"
        self.table.fields[column] = "-"
        self.table.sql(f"ALTER TABLE jg ADD {column} DEFAULT '0'")
        self.unclear.add(patient := self.pick())
        self.update(patient, f"{column} = '1', {self.new_value()}")

    def second_report_waits(self):
        """A newer potassium waits for a random reason, and is then mended or voided."""
        patient = self.add(0.05)
        self.check([patient])
        older = dict(row[:2] for row in self.rows(patient))

        def offered():
            self.table.run(ok=(0, 1))
            assert not (pending := settle(NODES.parent)), pending
            answer = look_up(patient, "--item", "LAB.K", "--item", "LAB.NA", "--critical", home="h2")
            return {r["value"] for r in answer["results"] if r.get("preselected")}

        fault = self.chance.choice([{"bgzt": "77"}, {"cjsj": ago(-0.1)}, {"cjsj": "昨天"}])
        self.table.add(patient, 0.01, bgdh="W", loinc=TESTS["钾"][0], jg="4.05", gxsj=self.stamp(), **fault)
        assert (got := offered()) == {older["钠"]}, (fault, got)
        status, potassium = self.chance.choice([("2", "4.05"), (VOID, older["钾"])])
        self.table.sql("UPDATE jg SET bgzt = ?, cjsj = shsj, gxsj = ? WHERE bgdh = 'W'", status, self.stamp())
        assert (got := offered()) == {older["钠"], potassium}, (fault, status, got)
        self.table.sql("DELETE FROM jg WHERE bgdh = 'W'")

    def age(self):
        self.view_days = max(14, self.view_days - self.chance.randint(1, 4))
        for patient, days in self.ages.items():
            if days > self.view_days and patient not in self.stragglers:
                self.table.sql("INSERT INTO hidden VALUES (?)", f"R{patient}")
                self.touched.add(patient)

    def confirm(self):
        self.table.connect(*(f"--means=status:{code}=final" for code in self.codes), f"--means=status:{VOID}=withdrawn", "--yes", query="shown")
        self.touched |= self.unclear
        self.unclear = set()

    def map_wrongly(self):
        """The operator takes potassium for urea, a physician uses such a value, and the operator repairs the row."""
        code = f"X{len(self.ages)}"
        huren("map", code, "LAB.UREA")
        patients = range(len(self.ages) + 1, len(self.ages) + self.chance.randint(2, 4))
        for patient in patients:  # The view does not show them yet, so only the retry can repair them.
            self.table.sql("INSERT INTO hidden VALUES (?)", f"R{patient}")
            self.add(self.chance.choice([0.01, 0.5]))
        self.send(patients, {"钾": f"{code}^{code}^L"})
        assert not (pending := settle(NODES.parent)), pending
        decisions = [look_up(patient, "--item", "LAB.UREA", home="h2")["results"][0]["decisions"][0]["decided"] for patient in patients]
        huren("map", code, "LAB.K")
        assert f"corrects {len(patients)} published" in huren("import", "--retry")

        def recalled():
            rows = map(json.loads, huren("--json", "recall", "list", home="h2").splitlines())
            return {use.get("decided") for row in rows for use in row.get("uses", []) if use["state"] in ("changed", "withdrawn")}

        until("each use of a wrong value has its recall", lambda: recalled() >= set(decisions))
        for patient in patients:
            seen = sorted((r["item"], r["value"]) for r in look_up(patient, home="h2")["results"] if r.get("value"))
            assert seen == sorted(({"钾": "LAB.K", "钠": "LAB.NA"}[test], value) for test, value, *_ in self.rows(patient)), seen
            self.table.sql("DELETE FROM hidden WHERE bgdh = ?", f"R{patient}")

    def rename(self):
        huren("source", "remove", self.table.name)
        self.table.name += "x"
        self.confirm()
        self.touched |= set(self.ages)

    def outage(self):
        """The node allows a database ten minutes for a restart."""
        home = self.table.path
        self.table.path, self.broken = home.rename(home.with_suffix(".away")), True
        self.table.run(ok=(2,))
        self.correct()
        self.add()
        self.delete()
        pass_time(11)
        until("h2 hears of the outage", lambda: warns(ask(999)))
        self.check(self.touched)
        self.table.path, self.broken = self.table.path.rename(home), False
        self.table.run(ok=(0, 1))
        until("the warning ends", lambda: not warns(ask(999)))

    # The oracle.

    def check(self, patients):
        said = self.table.run(ok=(2,) if self.broken else (0, 1))
        assert "withdraw or keep" not in said, said
        assert not (pending := settle(NODES.parent)), pending
        for patient in sorted(patients):
            answer = ask(patient)
            truth, results = dict(row[:2] for row in self.rows(patient)), [r for r in answer["results"] if r.get("value")]
            shown = [({"LAB.K": "钾", "LAB.NA": "钠"}[r["item"]], r["value"]) for r in results]
            warned = warns(answer)
            where = f"R{patient}: the table has {truth}, and h2 sees {shown} {[r.get('caveats') for r in results]}; the poll said {said}"
            assert warned or not self.broken, f"no caveat in an outage: {where}"
            assert all(test in dict(shown) for test in truth if (patient, test) in self.seen), f"withdrawn: {where}"
            self.seen = {pair for pair in self.seen if pair[0] != patient} | {(patient, test) for test, _ in shown}
            for (test, value), result in zip(shown, results):
                stale = truth.get(test) != value
                assert not stale or (not result.get("preselected") and (warned or result.get("doubtful"))), f"stale: {where}"
                self.counts.update(checked=1, stale=stale, preselected=bool(result.get("preselected")))
            if not self.broken and patient not in self.unclear:
                assert sorted(shown) == sorted(truth.items()) and not any(r.get("doubtful") for r in results), f"not equal: {where}"


def test_lookups_equal_the_model():
    model = Model(int(os.environ["HR_SEED"]))
    steps = [model.add, model.add_by_message, model.correct, model.correct_by_message, model.correct_silently, model.void_or_revive, model.reissue,
             model.delete, model.delete_row, model.second_report_waits, model.new_code, model.new_column, model.age, model.confirm, model.map_wrongly,
             model.rename, model.outage]
    for step in [step for _ in range(int(os.environ.get("HR_ROUNDS", 1))) for step in model.chance.sample(steps, len(steps))] + [model.confirm]:
        model.check(model.touched)
        model.touched = set()
        pass_time(0.05)  # Each version has a report time of its own.
        step()
        print(step.__name__, *sorted(model.touched)[:6], flush=True)
    model.check(model.ages)
    print(dict(model.counts))
    assert model.counts["preselected"], "the model proves nothing unless results can be preselected"
