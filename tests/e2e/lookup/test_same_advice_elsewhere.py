# Tier: full
# Goal: the interfaces also agree about examinations, under every rule pack, by USB drive, and beside a second network.
# Method: the stories of same_advice.py, with other tests, rules and routes.
import os
import re

import pytest

from harness import expect
from network import BEGUN, ago
from nodes import until
from same_advice import EXAMINATIONS, FIXED, LABORATORY, TWISTS, TESTS, SameAdvice, item_of
from second_network import in_two_networks
from split_advice import ASSESSED, SplitAdvice
from twins import assert_holds, seeded

STORIES = 30
ITEMS = sorted(set(map(item_of, TESTS)))
TERRITORIES = {"hubei-2023": "420581", "shanxi-2021": "140105", "chuanyu-2022": "510105", "hunan-2025": "430102", "taiyuan-2024": "140105"}
KINDS = LABORATORY + EXAMINATIONS * 5
# Nobody falls silent on these routes.
NO_SILENCE = [twist for twist in TWISTS if twist.get("at") != "h3"]
HEARD = {name: story for name, story in FIXED.items() if all(report.get("at") != "h3" for report in story["reports"])}


@pytest.fixture(autouse=True)
def patience(monkeypatch):
    monkeypatch.setenv("HUREN_LOOKUP_TIMEOUT_MS", "8000")


class ByDrive(SameAdvice):
    """Where the drive carries only the index, h2 must ask by letter.  The names in one answer may make it ask again."""

    def __init__(self, letters):
        super().__init__(KINDS, NO_SILENCE)
        self.letters = letters

    def carry(self, net):
        for hospital in "h2", "h1", "h2":
            net.run(hospital, "bundle", "exchange", net.work + "/drive", codes=(0, 1))

    def deliver(self, net, cast):
        self.carry(net)
        for _ in range(self.letters):
            for story, patient in cast:
                self.observe(net, story, patient)
            self.carry(net)


def network_under(network, folder, pack):
    """The item lists of Hunan and Taiyuan are not published, so theirs are made up.  Taiyuan's rules stand beside Shanxi's."""
    settings = dict(HR_HOSTED="h1", HR_TERRITORY=TERRITORIES[pack], HR_LEVEL="tertiary", HR_QUALITY=passed_assessments(folder))
    if pack not in ("hunan-2025", "taiyuan-2024"):
        return network(3, HR_PACK=pack, **settings)

    with open(folder + "/annex.csv", "w") as annex:
        annex.write("code,limit_days,citation\n" + "".join(f"{item},30,made-up list\n" for item in ITEMS))
    built = expect(0, "--json", "policy", "build", "--annex", annex.name, "--pack", pack, "--version", "1", "-o", folder + "/annex.hrpack")
    address = re.search(r'"address":"(\w{64})', built)[1]
    net = network(3, HR_PACK=f"{pack}={address}" + " shanxi-2021" * (pack == "taiyuan-2024"), **settings)
    net.run("authority", "policy", "adopt", folder + "/annex.hrpack")
    until("the list has arrived", lambda: all(one["state"] == "held" for name in ("h1", "h2") for one in net.network(name)["packs"] if one["annex"]))
    return net


def passed_assessments(folder):
    """Write a table in which every hospital has passed all that any pack asks for, and return its path."""
    rounds = [f",inspection,{BEGUN.year - 1}", *(f",half_year,{year}{half}" for year in (BEGUN.year - 1, BEGUN.year) for half in ("H1", "H2"))][:-1]
    rounds += [f"{item},provincial,{ago(days)[:10]}" for item in [*ITEMS, "CT"] for days in (1, 180, 360, 540)]
    with open(folder + "/quality.csv", "w") as table:
        table.write("institution,item,organiser,date,passed\n" + "".join(f"h{number},{one},yes\n" for number in range(1, 5) for one in rounds))
    return table.name


@pytest.mark.parametrize("pack", TERRITORIES)
def test_with_examinations_under_each_pack(network, folder, pack):
    net = network_under(network, folder, pack)
    token = net.run("h1", "token", "new", "--member", "h4", "--role", "doctor", "--name", "T1", "--patients", "20000")[0]["token"]
    law = SameAdvice(KINDS, clinic=token)
    assert_holds(net, law, FIXED | seeded(law, STORIES, pack))


@pytest.mark.parametrize("replication, letters", [("full", 0), ("index", 2)])
def test_by_drive(network, replication, letters):
    net = network(2, HR_OFFLINE="1", HR_REPLICATION=replication)
    os.mkdir(net.work + "/drive")
    net.run("authority", "charter", "export", net.work + "/charter")
    for hospital in "h1", "h2":
        net.run(hospital, "charter", "adopt", net.work + "/charter")
    net.start("h2")

    law = ByDrive(letters)
    assert_holds(net, law, HEARD | seeded(law, STORIES, f"drive with {replication}"))


def test_beside_a_second_network(folder):
    law = SplitAdvice(KINDS)
    assert_holds(in_two_networks(folder, [*ASSESSED, "CT"]), law, seeded(law, 4 * STORIES, "second network"))
