# Tier: change
# Goal: no network of a hospital offers a replaced value or a patient who opted out, and every user of an old value is told.
# Method: it changes reports and the setting at random, with kills and a restore.  HR_SEED and HR_ROUNDS choose the steps.
"""A seeded model of a laboratory whose hospital has two networks.  Odd patients come by MLLP, and even ones from a database."""
import collections
import os
import random
import shutil
import time

from harness import WORK, needs_odbc
from messages import card
from nodes import until
from two_networks import CITY, COUNTY, READERS, TwoNetworks, message

pytestmark = needs_odbc("SQLite3")
BOTH = COUNTY, CITY


class Model:
    def __init__(self, work, seed):
        self.net, self.chance = TwoNetworks(work), random.Random(seed)
        self.truth, self.sent, self.uses, self.opted_out, self.version = {}, [], {}, set(), 0
        self.must_have, self.may_have = collections.defaultdict(set), collections.defaultdict(set)
        self.counts = collections.Counter()
        self.net.join_city("n")
        self.net.approve(CITY, "hospital")
        self.recover()
        assert [task["about"] for task in self.net.tasks("other_network")] == [CITY]
        self.set_fed(BOTH)
        for _ in range(3):
            self.add()
        self.net.connect()
        self.net.poll()
        for network in BOTH:
            self.net.expect(network, self.truth)
        self.use()

    def set_fed(self, networks):
        self.fed = networks
        self.net.publish_to(*networks)
        for network in networks:
            self.may_have[network] |= {patient for patient in self.truth if patient % 2 == 0}

    def send(self, patient, text):
        self.net.feed(text)
        for network in self.fed:
            self.may_have[network].add(patient)

    def issue(self, patient, withdraws=False, meanwhile=None):
        """Each version has a value of its own."""
        self.version += 1
        value, old = f"{3.6 + self.version / 1000:.3f}", self.truth.get(patient)
        self.truth[patient] = None if withdraws else value
        if patient % 2:
            text = message(patient, old or value, self.version, "X") if withdraws else message(patient, value, self.version, "C" if old else "F")
            self.sent.append((patient, text))
            if not (meanwhile and self.net.send(text, meanwhile)):
                self.send(patient, text)
        elif withdraws:
            self.net.sql("DELETE FROM jg WHERE rowid = ?", patient)
        else:
            self.net.put_row(patient, value, self.version)
        for network in self.fed * (not withdraws):
            self.may_have[network].add(patient)
            if patient % 2:
                self.must_have[network].add(patient)

    def pick(self, parity):
        return self.chance.choice([patient for patient in self.truth if patient % 2 == parity])

    def recover(self):
        def is_ready():
            self.net.drive()
            return all(n["member"] and n["signing"]["pub"]["state"] == "open" for n in self.net.status()) and not self.net.tasks("outbox")
        until(lambda: f"both networks publish: {self.net.todo('hospital')}", is_ready)

    # The steps.

    def add(self):
        for _ in range(2):
            self.issue(len(self.truth) + 1)

    def correct(self):
        self.issue(self.pick(0))
        self.issue(self.pick(1))

    def withdraw(self):
        self.issue(self.pick(0), withdraws=True)
        self.issue(self.pick(1), withdraws=True)

    def resend(self):
        for patient, text in self.chance.sample(self.sent, 3):
            self.send(patient, text)

    def change_setting(self):
        self.set_fed(self.chance.choice([networks for networks in (BOTH, (COUNTY,), (CITY,)) if networks != self.fed]))

    def use(self):
        self.net.drive()
        for network in BOTH:
            for patient in self.chance.sample(sorted(self.truth), 5):
                for result in self.net.look(network, patient):
                    if result.get("value") and result.get("decisions"):
                        self.uses[network, result["decisions"][0]["decided"]] = patient, result["value"]

    def opt_out(self):
        self.recover()
        self.opted_out.add(patient := self.chance.choice(sorted(self.truth)))
        self.net.run("hospital", "optout", "out", "--patient", f"RI:{card(patient)}")

    def kill(self):
        delay = self.chance.random() / 100

        def strike():
            time.sleep(delay)
            self.net.kill()
            self.net.start("hospital")
        self.resend()  # The receiver listens now.
        self.issue(self.pick(1), meanwhile=strike)
        self.correct()

    def restore(self):
        """The others have the whole log.  As the manual says, the operator repeats the setting, and the laboratory resends."""
        backup, since, fed = f"{self.net.work}/backup{self.version}", len(self.sent), self.fed
        self.net.run("hospital", "backup", backup, "--unencrypted")
        self.change_setting()
        self.add()
        self.correct()
        self.check()
        self.net.stop()
        shutil.rmtree(self.net.home("hospital"))
        self.net.run("hospital", "restore", backup)
        self.net.start("hospital")
        if CITY in fed and CITY not in self.fed:
            until("the reverted setting pauses the feed", lambda: self.net.tasks("restored_settings"))
            self.counts["paused"] += 1
        self.set_fed(self.fed)
        for patient, text in self.sent[since:]:
            self.send(patient, text)
        self.correct()
        assert self.net.tasks("outbox"), "the county waits for the drive, and the city does not"
        self.kill()
        self.recover()

    # The oracle.

    def check(self):
        self.recover()
        self.net.poll()
        self.net.drive()
        for network in BOTH:
            if network in self.fed:
                self.must_have[network] |= {patient for patient, value in self.truth.items() if patient % 2 == 0 and value}
            due = {patient: None if patient in self.opted_out else value for patient, value in self.truth.items()}
            self.net.expect(network, {patient: due[patient] for patient in self.must_have[network]})
            for patient in due.keys() - self.must_have[network]:
                allowed = [[], [due[patient]]] if patient in self.may_have[network] else [[]]
                until(f"{network} has one of {allowed} for {patient}", lambda: self.net.values(network, patient) in allowed)
            self.counts["checked"] += len(due)

    def check_recalls(self):
        for network in BOTH:
            owed = {decision for (where, decision), (patient, value) in self.uses.items() if where == network and value != self.truth[patient]}

            def untold():
                self.net.drive()
                rows = self.net.run(READERS[network], "recall", "list", codes=(0, 1))
                return owed - {use.get("decided") for row in rows for use in row.get("uses", []) if use["state"] != "unchanged"}
            until(lambda: f"{network} is told of {[self.uses[network, decision] for decision in untold()]}", lambda: not untold())
            self.counts["told"] += len(owed)


def test_both_networks_equal_the_model():
    model = Model(WORK, int(os.environ["HR_SEED"]))
    STEPS = [model.add, model.correct, model.change_setting, model.restore] * 2 + [model.withdraw, model.resend, model.use, model.opt_out, model.kill]
    for _ in range(int(os.environ.get("HR_ROUNDS", 1))):
        for step in model.chance.sample(STEPS, len(STEPS)):
            print(step.__name__, *model.fed, flush=True)
            step()
            model.net.poll(codes=(0, 1, 2))
    model.check()
    model.check_recalls()
    print(dict(model.counts))
    assert model.counts["told"], "the model proves nothing unless a used value was replaced"
