"""A county whose hospital is in three networks under Hubei's rules.

The county's network copies reports in full.  `county` and `tcm` are online, `town` works by drive, and `county` hosts the clinic `east`.
The city's network has digests, and the members `city`, `county` and `east`.  The third has its own list, and the members `top` and `county`."""
import os

from founded import Founded
from nodes import until
from second_network import FIRST, found_network, sign
from settle import pending, running_homes

CITY, THIRD = "shi", "third"
MEMBERS = {FIRST: ["county", "tcm", "town", "east"], CITY: ["city", "county", "east"], THIRD: ["top", "county"]}
HOSTS = {"east": "county"}
ONLINE = "county", "tcm", "city", "top"
ITEMS = ["LAB.K", "LAB.HGB", "LAB.GLU", "LAB.BACT.CULT.BLOOD"]
OWN_TEST = "甲乙因子"


class County(Founded):
    def __init__(self, work, pacs):
        super().__init__(work, "--replication", "full")
        os.mkdir(work + "/drive")
        for name in "county", "tcm", "town":
            self.invite(name, "420581")
        self.admit("county", "tcm")
        joined = self.run("town", "join", f"{work}/invitations/town.invitation", "--offline", "--no-service")[0]
        self.official("approve", f"{work}/invitations/town.request=" + joined["fingerprint"].replace(" ", "-"))
        self.official("edit", "east", "--new", "--name", "east院", "--host", "county", "--level", "三级甲等", "--ownership", "public", "--territory", "420581")
        self.assess(MEMBERS[FIRST], ITEMS)

        found_network(self, CITY, ["city", "county"], ITEMS, "--replication", "digest", clinics=HOSTS)
        found_network(self, THIRD, MEMBERS[THIRD], ITEMS)
        own_list = self.file("list.csv", f"项目名称,标本\n钾,血清\n血红蛋白,全血\n{OWN_TEST},血清\n")
        sign(self, THIRD, "items", own_list, f"--means={OWN_TEST}=lab", "--new-items", "1", "--limit", "7天", "--territory", "420500", "--mark", "宜昌HR",
             "--citation", "虚构〔2026〕1号", "--announced")

        self.stop(*ONLINE)
        for name in ONLINE:
            self.configure(name, f"pacs: {pacs}" + f"\npublish_to: [{FIRST}, {CITY}]" * (name == "county"))
        self.start(*ONLINE)
        self.run("authority", "bundle", "exchange", work + "/drive", codes=(0, 1))
        self.run("town", "bundle", "exchange", work + "/drive", codes=(0, 1))
        self.spread()

    def at_member(self, name, *words, codes=(0, 1)):
        return self.run(HOSTS.get(name, name), *["--member", name] * (name in HOSTS), *words, codes=codes)

    def system(self, name):
        """A clinic's system has a token of its own."""
        if name in HOSTS and name not in self.systems:
            token = self.at_member(name, "token", "new", "--role", "integration", "--name", "HIS", "--patients", "20000")[0]["token"]
            self.systems[name] = self.system(HOSTS[name])[0], token
        return super().system(name)

    def issue(self, name, rows):
        self.publish(HOSTS.get(name, name), rows, *["--member", name] * (name in HOSTS), codes=(0, 1), settle=False)

    def spread(self):
        """Send the drive round, and wait for all but countersignatures, which a network with digests gets only once a minute."""
        homes = running_homes(self.folder)
        for stops in ("authority", "county", "town", "county", "tcm"), ():
            until(lambda: pending(homes), lambda: all("cosignatures" in what for _ in range(2) for what in pending(homes)))
            for name in stops:
                self.run(name, "bundle", "exchange", self.work + "/drive", "--network", FIRST, codes=(0, 1))
