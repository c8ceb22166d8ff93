#!/usr/bin/env python3
"""Times every page and command at a hospital with a year of history, and at one with a tenth of it, for scripts/bench.sh.

usage: sweep.py FOLDER ROUNDS PERCENT ROW

sweep_data.py fills both networks once; a later run with the same FOLDER and PERCENT measures them again.
Each run uses up some corrections and other cases, so delete the networks after a few runs.
The routes come from tests/e2e/lib/routes.txt, and the commands from node/app/commands.h and the manual's usage lines.  The run fails
if one of them was neither timed nor excused in sweep_excuses.py.  Pages are found by following links, and sweep_entries.py has
the forms, calls and commands.  HR_ONLY is a regular expression that limits the run to some of them.

A cost is the CPU time of all daemons, their children and the command, in the cheapest of ROUNDS turns.  An entry grows
if its cost rises at least twice as steeply as the length of its answer.  Standard error lists all costs, and
FOLDER/sweep.json keeps them.  The output is that of real_work.py."""
import contextlib
import json
import os
import pathlib
import re
import signal
import sys
import time
from collections.abc import Callable, Iterator
from typing import NamedTuple

import sweep_data
import sweep_entries
from real_work import HUREN, commands_cpu_s, run, say
from sweep_excuses import EXCUSED, READS_EVERYTHING
from sweep_stage import Stage, Work

sys.path.append("tests/e2e/lib")
import manual  # noqa: E402

ONLY = os.environ.get("HR_ONLY", "")
NOTICEABLE_S, LONG_S = 0.1, 3  # Only a cost between these is measured again.


class Cost(NamedTuple):
    cpu_s: float
    shown_bytes: int


def routes() -> set[str]:
    """Each is written as "GET /todo".  Those that are open to anybody belong to no role, and read no data."""
    rows = (line.partition("#")[0].split() for line in pathlib.Path("tests/e2e/lib/routes.txt").read_text(encoding="utf-8").splitlines())
    return {f"{method} {row[1]}" for row in rows if row[2:] not in ([], ["anybody"]) for method in row[0].split(",")}


def commands() -> set[str]:
    table = re.findall(r"(?m)^COMMAND\((\w+),", pathlib.Path("node/app/commands.h").read_text(encoding="utf-8"))
    described = {" ".join(words) for page in manual.PAGES for words in manual.options(manual.MANUAL / "en" / page)}
    without_verbs = {name for name in table if not any(words.startswith(name + " ") for words in described)}
    return {"huren " + words for words in described | without_verbs}


def entry_of(name: str, entries: set[str]) -> str | None:
    """The longest of the routes or commands with which this name begins."""
    return max((entry for entry in entries if (name + " ").startswith(entry if entry.endswith("/") else entry + " ")), key=len, default=None)


def family(pid: int) -> Iterator[int]:
    yield pid
    for path in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
        for child in path.read_text(encoding="ascii").split():
            yield from family(int(child))


def own_and_ended_cpu_s(pid: int) -> float:
    ticks = pathlib.Path(f"/proc/{pid}/stat").read_text(encoding="ascii").rsplit(")", 1)[1].split()[13:15]
    return time.clock_gettime(~pid << 3 | 2) + sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK")


def all_cpu_s(daemons: list[int]) -> float:
    """A process that ends meanwhile could be counted twice or not at all, so the count is then repeated."""
    while True:
        with contextlib.suppress(OSError):
            processes = [pid for daemon in daemons for pid in family(daemon)]
            total = sum(map(own_and_ended_cpu_s, processes))
            if processes == [pid for daemon in daemons for pid in family(daemon)]:
                return total + commands_cpu_s()


def wait_until_idle(daemons: list[int]) -> None:
    """Work that an earlier entry has left for later must not count for the next one."""
    before = -1.0
    while (now := all_cpu_s(daemons)) - before > 0.003:
        before = now
        time.sleep(0.1)


def cost_of(daemons: list[int], prepare: Callable[[], Work], rounds: int) -> Cost:
    costs = []
    while len(costs) < rounds and (not costs or NOTICEABLE_S < min(costs).cpu_s < LONG_S):
        work = prepare()
        wait_until_idle(daemons)
        before = all_cpu_s(daemons)
        shown = work()
        costs.append(Cost(all_cpu_s(daemons) - before, len(shown.encode())))
    return min(costs)


def measure(filled: pathlib.Path, percent: int, rounds: int) -> dict[str, Cost]:
    """A node would notice a copy, and begin a new log.  So the forms and commands change the data themselves, a little in each run."""
    costs = {}
    try:
        stage = Stage(filled, sweep_data.amounts_of(percent))
        for name, prepare in sweep_entries.entries(stage, routes() - EXCUSED):
            if not re.search(ONLY, name):
                continue
            try:
                costs[name] = cost_of(stage.daemons, prepare, rounds)
            except AssertionError as refusal:
                print(f"sweep.py: {name} failed: {str(refusal)[-600:]}", file=sys.stderr)
    finally:
        run("scripts/alliance.sh", "down", filled / "a")
        run("rm", "-rf", filled / "files")
    return costs


def grows(small: Cost, large: Cost) -> bool:
    answer_ratio = max(1, large.shown_bytes / max(1, small.shown_bytes))
    return large.cpu_s > NOTICEABLE_S and large.cpu_s >= 2 * answer_ratio * small.cpu_s


def remark(name: str, small: Cost, large: Cost) -> str:
    if name in READS_EVERYTHING:
        return "reads everything"
    return "GROWS" if grows(small, large) else ""


def report(small: dict[str, Cost], large: dict[str, Cost]) -> None:
    names = sorted(small.keys() & large.keys(), key=large.__getitem__, reverse=True)
    print("  CPU ms    tenth   answer kB  tenth", file=sys.stderr)
    for name in names:
        costs = f"{1000 * large[name].cpu_s:8.0f} {1000 * small[name].cpu_s:8.0f} {large[name].shown_bytes / 1000:11.1f} {small[name].shown_bytes / 1000:6.1f}"
        print(costs, "", name, remark(name, small[name], large[name]), file=sys.stderr)

    growing = [name for name in names if remark(name, small[name], large[name]) == "GROWS"]
    costliest = next(name for name in names if name not in READS_EVERYTHING)
    print("These grow with data that they do not show:", "; ".join(growing), file=sys.stderr)
    say("sweep_growing", "ours", len(growing))
    say("sweep_costliest", "ours", large[costliest].cpu_s)
    say("sweep_costliest", "small", small[costliest].cpu_s)


def check_coverage(timed: set[str]) -> None:
    entries = routes() | commands()
    covered = {entry_of(name, entries) for name in timed}
    faults = {"are neither timed nor excused": entries - covered - EXCUSED, "are excused, but timed or gone": EXCUSED - (entries - covered)}
    if complaints := [f"sweep.py: these {fault}: {'; '.join(sorted(names))}" for fault, names in faults.items() if names]:
        sys.exit("\n".join(complaints))


def main(folder: pathlib.Path, rounds: int, percent: int) -> None:
    os.environ |= {"HUREN": str(HUREN), "HUREN_LOOKUP_TIMEOUT_MS": "8000"}
    sizes = {folder / f"sweep-{size}": size for size in (max(1, percent // 10), percent)}
    for filled, size in sizes.items():
        if not (filled / "filled").exists():
            run("rm", "-rf", filled)
            sweep_data.fill(filled, size)

    small, large = (measure(filled, size, rounds) for filled, size in sizes.items())
    (folder / "sweep.json").write_text(json.dumps({"small": small, "large": large}), encoding="utf-8")
    report(small, large)
    if not ONLY:
        check_coverage(small.keys() & large.keys())


if __name__ == "__main__":
    if len(sys.argv) != 5:
        sys.exit(__doc__)
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))  # The nodes are then stopped too.
    main(pathlib.Path(sys.argv[1]).resolve(), int(sys.argv[2]), int(sys.argv[3]))
