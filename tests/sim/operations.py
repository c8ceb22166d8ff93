"""The steps of a world in which operators and officials act.  None of them may change what a physician sees."""
import pathlib
import shutil

import care
import lost_uses
from county import AUTHORITY, HOSPITALS, NODES, write


def official(county, *arguments, codes=(0,)):
    county.heal(AUTHORITY)
    county.insist(AUTHORITY, "network", *arguments, codes=codes)


def new_network_key(county):
    official(county, "renew", "members", "--new-epoch")


def rotate_keys(county, name=None):
    name = name or county.dice.choice(HOSPITALS)
    county.heal(name)
    county.insist(name, "keys", "rotate")
    official(county, "edit", name, "--join", f"{name}/join")


def make_summaries_private(county):
    if county.private or county.offline or county.replication == "full":
        return False
    county.settle()
    official(county, "format", "5", "--private-summaries")
    county.private = True


def add_item_list(county):
    if pathlib.Path("items.csv").exists():
        return False
    official(county, "items", write("items.csv", "code,limit_days,citation\nLAB.K,30,annex 1\n"), "--announced")


def archive(county):
    county.run(county.dice.choice(NODES), "archive", "--all", codes=None)


def carry_drive(county):
    return not county.private and county.carry_drive(*county.dice.sample(NODES, 3))


def pass_days(county):
    """All nodes are off for days.  The year and the quarter end on the fourth."""
    county.settle()
    for name in NODES:
        county.stop(name)
    county.wait(county.dice.choice((1, 4)) * 86400)
    county.settle()


def back_up_or_restore(county):
    if county.backups:
        return restore(county, *county.backups.popitem())
    name = county.dice.choice(HOSPITALS)
    county.heal(name)
    county.insist(name, "backup", f"{name}.backup", "--unencrypted")
    county.backups[name] = county.now_s


def restore(county, name, backup_s):
    """Follow the runbook.  The machine dies when the others have its log, because nothing can bring back the rest."""
    county.settle()
    county.stop(name, "kill")
    pathlib.Path(name).rename("dead")
    county.run(name, "restore", f"{name}.backup")
    for seed in pathlib.Path("dead").glob("seed-*"):
        shutil.copy(seed, name)
    shutil.rmtree("dead")
    shutil.rmtree(f"{name}.backup")
    county.restored[name] = county.now_s
    lost = lost_uses.lose(county.oracle, [use for use in county.oracle.uses if county.hosts[use.member] == name and use.at_s >= backup_s])
    # Only the issuer's node remembers such a use, so it must not be the restored one.
    county.lost_uses = [use for use in county.lost_uses + lost if county.hosts[county.oracle.reports[use.number].issuer] != name]
    county.heal(name)
    for pause_s in 0.05, 3:
        county.wait(pause_s)
        care.Look(county, county.dice.choice([member for member in county.members if county.hosts[member] != name]), county.dice.choice(county.patients)).judge()
    county.run(name, "restore", "--missing", codes=(0, 1))
    for message in county.messages:
        if county.hosts[message.issuer] == name:
            county.insist(message.issuer, *message.arguments, codes=(0, 1))
    county.insist(name, "restore", "--missing")
    for log in county.status(name)["logs"]:
        if log["own"] and not log["linked"]:
            official(county, "link", log["origin"])
    county.settle()


ROUTINE = {carry_drive: 3}
OCCASIONAL = {new_network_key: 1.5, rotate_keys: 1, make_summaries_private: 1, add_item_list: 0.5, archive: 2, pass_days: 0.5, back_up_or_restore: 2.5}
