"""The steps of a world in which something breaks.  A fault lasts until the county is healed."""
import pathlib

import care
from county import HOSPITALS, NEWS_S, NODES

REPEATS, UNPAID, WORDS, IMPERSONATES, DOUBTS_ALL, GARBLES = (1 << bit for bit in range(6))  # These are enum lie of machines/lies.c.


def kill(county):
    name = county.dice.choice(NODES)
    county.stop(name, county.dice.choice(("kill", "stop")))
    if county.dice.random() < 0.5:
        county.heal(name)


def crash_at_commit(county):
    county.harm(county.dice.choice(NODES), crash_in=county.dice.randint(1, 12))


def fail_commit(county):
    county.harm(county.dice.choice(NODES), fail_in=county.dice.randint(1, 6))


def crash_in_lookup(county):
    """A request travels during its commit, so the issuer may answer a question that the asker never logged."""
    if not (report := care.some_report(county)):
        return False
    member = care.some_reader(county, report)
    county.harm(county.hosts[member], crash_in=county.dice.randint(1, 4))
    care.Look(county, member, report.patient).judge()
    county.oracle.note_disclosure(member, report.patient)
    county.heal(county.hosts[member])


def fail_in_recall(county):
    """A hospital that used a value cannot store what it hears of the correction."""
    if not county.oracle.uses:
        return False
    use = county.dice.choice(county.oracle.uses)
    if not (report := care.some_report(county, lambda report: report.number == use.number)):
        return False
    care.send(county, report, "C")
    county.harm(county.hosts[use.member], **{county.dice.choice(("fail_in", "fail_in", "crash_in")): county.dice.randint(1, 3)})


def fill_disk(county):
    county.harm(county.dice.choice(HOSPITALS), disk_full=1)


def cut_off(county, lonely=None):
    lonely = lonely or county.dice.choice(NODES)
    for name in NODES:
        county.harm(name, deaf_to=-1 if name == lonely else 1 << NODES.index(lonely))


def cut_one_way(county):
    county.harm(county.dice.choice(NODES), deaf_to=county.dice.getrandbits(len(NODES)))


def slow_down(county):
    county.harm(county.dice.choice(NODES), delay_ms=county.dice.choice((100, 400, 3000)))


def break_connections(county):
    county.reset_connections(county.dice.choice(NODES))


def repeat_frames(county):
    county.harm(county.dice.choice(HOSPITALS), lies=REPEATS)


def jump_clock(county):
    """The clock of one connected node is wrong for some seconds, in which work goes on."""
    if county.offline:
        return False
    county.settle()
    county.wait(10)
    name = county.dice.choice(NODES)
    county.shift_clock(name, county.dice.choice((3600, -3600, 365 * 86400, -86400)))
    county.wait(3)
    care.decide(county)
    county.shift_clock(name, 0)
    county.wait(3)


def damage_drive(county):
    bundles = sorted(pathlib.Path("drive").rglob("*.hrb"))
    if not bundles:
        return False
    path = county.dice.choice(bundles)
    content = path.read_bytes()
    at = county.dice.randrange(len(content))
    path.write_bytes(content[:at] + bytes([content[at] ^ 1]) + county.dice.choice((b"", content[at + 1:])))
    county.run(county.dice.choice(NODES), "bundle", "apply", "drive", codes=None)
    path.unlink()


def wait_and_look(county):
    """The faults last so long that an answer must be right or warn."""
    county.wait(NEWS_S + 1)
    for patient in county.patients:
        care.Look(county, county.dice.choice(county.members), patient).judge()


def publish_unheard(county):
    """Nobody can hear of this report, so their answers must name its hospital."""
    issuer = county.dice.choice(county.members)
    cut_off(county, county.hosts[issuer])
    return care.publish(county, issuer) and wait_and_look(county)


def recover(county):
    county.heal(*NODES)


ROUTINE = {recover: 3, wait_and_look: 0.5, damage_drive: 1}
OCCASIONAL = {kill: 2, crash_at_commit: 2, fail_commit: 1, crash_in_lookup: 1, fail_in_recall: 2, fill_disk: 0.5, cut_off: 1, cut_one_way: 1, slow_down: 1,
              break_connections: 1, repeat_frames: 1, jump_clock: 0.5, publish_unheard: 1}
